// KafkaPipe BROKERS INPUT OUTPUT sends each line "PARTITION VALUE" of standard input to the topic
// INPUT. It prints "ready", and then each value of OUTPUT as soon as it is committed.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class KafkaPipe {
    public static void main(String[] arguments) {
        String brokers = arguments[0], input = arguments[1], output = arguments[2];
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", brokers),
                                           new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", brokers, "auto.offset.reset", "earliest",
                                   "isolation.level", "read_committed"),
            new StringDeserializer(), new StringDeserializer());
        consumer.assign(consumer.partitionsFor(output).stream()
            .map(one -> new TopicPartition(output, one.partition())).toList());
        new Thread(() -> new BufferedReader(new InputStreamReader(System.in)).lines()
            .map(line -> line.split(" ", 2))
            .forEach(words -> producer.send(
                new ProducerRecord<>(input, Integer.valueOf(words[0]), null, words[1])))).start();
        System.out.println("ready");
        while (true)
            for (var record : consumer.poll(Duration.ofSeconds(1)))
                if (record.value() != null) System.out.println(record.value());
    }
}
