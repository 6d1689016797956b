// A Java reader for run.mjs: Read BOOTSTRAP KIND GROUP TOPIC... prints "TOPIC OFFSET" for each record.
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

public class Read {
  public static void main(String[] args) {
    Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0], "group.id", args[2]));
    List<String> topics = List.of(args).subList(3, args.length);
    Function<Duration, ConsumerRecords<String, String>> poll;
    if (args[1].equals("share")) {
      var consumer = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
      consumer.subscribe(topics);
      poll = consumer::poll;
    } else {
      config.putAll(Map.of("group.protocol", args[1], "auto.offset.reset", "earliest",
          "isolation.level", "read_committed", "auto.commit.interval.ms", 200));
      var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
      consumer.subscribe(topics);
      poll = consumer::poll;
    }
    while (true) {
      for (var record : poll.apply(Duration.ofMillis(200))) System.out.println(record.topic() + " " + record.offset());
    }
  }
}
