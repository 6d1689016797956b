// The same worker with Kafka's share consumer for Java. The payments of customer 13 fail.
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Worker {
  public static void main(String[] args) {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", System.getenv().getOrDefault("WEIR_BOOTSTRAP", "127.0.0.1:9092"),
        "group.id", "orders",
        "share.acknowledgement.mode", "explicit");
    long chargedCount = 0;
    try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      // The first record may take longer, because the group has to form.
      var deadline = Instant.now().plusSeconds(30);
      while (Instant.now().isBefore(deadline)) {
        for (var order : consumer.poll(Duration.ofSeconds(1))) {
          boolean isPaid = !order.key().equals("customer-13");
          consumer.acknowledge(order, isPaid ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
          if (isPaid) chargedCount++;
          deadline = Instant.now().plusSeconds(5);
        }
        consumer.commitSync();
      }
    }
    System.out.println("orders charged: " + chargedCount);
  }
}
