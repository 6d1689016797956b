// The same worker in Java, with Kafka's own share consumer, beside those in JavaScript:
// java -cp 'PATH/TO/kafka-clients/*' Worker.java
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Worker {
  public static void main(String[] args) {
    String bootstrap = System.getenv().getOrDefault("WEIR_BOOTSTRAP", "127.0.0.1:9092");
    Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "group.id", "orders", "share.acknowledgement.mode", "explicit");
    long count = 0;
    try (var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      while (true) {
        for (var order : consumer.poll(Duration.ofSeconds(1))) {
          boolean isPaid = !order.key().equals("customer-13");
          consumer.acknowledge(order, isPaid ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
          if (isPaid && ++count % 100 == 0) System.out.println(count + " orders");
        }
        consumer.commitSync();
      }
    }
  }
}
