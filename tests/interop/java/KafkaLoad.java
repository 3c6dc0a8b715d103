// The producer and the read_committed consumer of the Kafka benchmark.
//   fill BROKERS ORDERS PAYMENTS COUNT              writes COUNT orders and their payments
//   count BROKERS TOPIC                             prints the number of committed messages
//   live BROKERS ORDERS PAYMENTS OUTPUT RATE SECONDS WINDOW_MS DELAY_MS
//       writes RATE records a second, and prints the number of outputs and their p50 and p99 in ms.
//       A row is due when its last record was sent, or else DELAY_MS after the end of its window.
// PAYMENTS is "-" for a job that reads only orders.
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class KafkaLoad {
    private static final long WARM_UP_MS = 10_000;
    private static final SplittableRandom RANDOM = new SplittableRandom(1);

    private static KafkaProducer<String, String> producer(String brokers) {
        return new KafkaProducer<>(
            Map.of("bootstrap.servers", brokers, "linger.ms", "5", "batch.size", "262144"),
            new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String brokers, String topic) {
        var consumer = new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", brokers, "isolation.level", "read_committed",
                                   "auto.offset.reset", "earliest", "max.poll.records", "10000"),
            new StringDeserializer(), new StringDeserializer());
        consumer.assign(consumer.partitionsFor(topic).stream()
            .map(one -> new TopicPartition(topic, one.partition())).toList());
        return consumer;
    }

    private static void send(KafkaProducer<String, String> to, String[] topics, long id, long ms) {
        String key = Long.toString(id);
        String time = Instant.ofEpochMilli(ms).toString().replace('T', ' ').replace("Z", "");
        String head = "{\"id\":" + id + ",\"sent\":" + ms + ",\"ts\":\"" + time + "\",";
        to.send(new ProducerRecord<>(topics[2], key, head + "\"customer\":\"c"
            + RANDOM.nextInt(1000) + "\",\"cents\":" + RANDOM.nextInt(100_000) + "}"));
        if (!topics[3].equals("-"))
            to.send(new ProducerRecord<>(topics[3], key, head + "\"method\":\"card\"}"));
    }

    private static void fill(String[] arguments) {
        try (var producer = producer(arguments[1])) {
            for (long id = 0; id < Long.parseLong(arguments[4]); ++id)
                send(producer, arguments, id, 1_772_323_200_000L + id / 20);
        }
    }

    private static void count(String[] arguments) {
        try (var consumer = consumer(arguments[1], arguments[2])) {
            var ends = consumer.endOffsets(consumer.assignment());
            long count = 0;
            while (ends.keySet().stream().anyMatch(one -> consumer.position(one) < ends.get(one)))
                count += consumer.poll(Duration.ofMillis(100)).count();
            System.out.println(count);
        }
    }

    private static void produceLive(String[] arguments, long beginMs, long endMs) {
        long rate = Long.parseLong(arguments[5]) / (arguments[3].equals("-") ? 1 : 2);
        try (var producer = producer(arguments[1])) {
            long id = 0;
            for (long now; (now = System.currentTimeMillis()) < endMs; Thread.sleep(1))
                while (id < (now - beginMs) * rate / 1000) send(producer, arguments, id++, now);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private static void live(String[] arguments) throws InterruptedException {
        long windowMs = Long.parseLong(arguments[7]);
        List<Long> latencies = new ArrayList<>();
        try (var consumer = consumer(arguments[1], arguments[4])) {
            long beginMs = System.currentTimeMillis();
            long lastDueMs = beginMs + WARM_UP_MS + 1000 * Long.parseLong(arguments[6]);
            var producing = new Thread(() -> produceLive(arguments, beginMs, lastDueMs + 4000));
            producing.start();
            while (producing.isAlive()) {
                var records = consumer.poll(Duration.ofMillis(100));
                long now = System.currentTimeMillis();
                for (var record : records) {
                    int at = record.value().indexOf("\"sent\":") + 7;
                    long due = Long.parseLong(record.value(), at, at + 13, 10);
                    if (windowMs > 0)
                        due = (due / windowMs + 1) * windowMs + Long.parseLong(arguments[8]);
                    if (due >= beginMs + WARM_UP_MS && due < lastDueMs) latencies.add(now - due);
                }
            }
        }
        Collections.sort(latencies);
        int size = latencies.size();
        System.out.println(size + " " + latencies.get(size / 2) + " " + latencies.get(size * 99 / 100));
    }

    public static void main(String[] arguments) throws Exception {
        switch (arguments[0]) {
            case "fill" -> fill(arguments);
            case "count" -> count(arguments);
            default -> live(arguments);
        }
    }
}
