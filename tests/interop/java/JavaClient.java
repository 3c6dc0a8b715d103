// The process behind ../java_client.py: one JSON request per input line, one response per output
// line. The only argument is the list of brokers.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public final class JavaClient {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String brokers;
    private final Admin admin;
    private final Map<Map<String, String>, Producer<String, String>> producers = new HashMap<>();
    private final Map<String, Producer<String, String>> openTransactions = new HashMap<>();
    private final Map<String, KafkaConsumer<String, String>> followers = new HashMap<>();
    private final List<Future<RecordMetadata>> deliveries = new ArrayList<>();

    private JavaClient(String brokers) {
        this.brokers = brokers;
        admin = Admin.create(settings(Map.of()));
    }

    public static void main(String[] arguments) throws Exception {
        var json = new ObjectMapper();
        var client = new JavaClient(arguments[0]);
        var input = new BufferedReader(new InputStreamReader(System.in));
        System.err.println("ready for requests");
        for (String line; (line = input.readLine()) != null;) {
            Map<String, Object> response;
            try {
                response = Map.of("result", client.handle(json.readTree(line)));
            } catch (Exception failure) {
                response = Map.of("error", failure.toString());
            }
            System.out.write(json.writeValueAsBytes(response));
            System.out.println();
        }
        System.exit(0);
    }

    private Object handle(JsonNode request) throws Exception {
        String topic = request.path("topic").asText();
        return switch (request.get("command").asText()) {
            case "topics" -> topics();
            case "config" -> config(topic);
            case "partitions" -> partitions(texts(request.get("topics")));
            case "offsets" -> offsets(topic);
            case "read" -> read(topic, request.get("isolation").asText());
            case "follow" -> poll(
                followers.computeIfAbsent(topic, name -> consumer(name, "read_committed")));
            case "transactions" -> transactions();
            case "controller" -> admin.describeMetadataQuorum().quorumInfo().get().leaderId();
            default -> {
                change(topic, request);
                yield true;
            }
        };
    }

    private void change(String topic, JsonNode request) throws Exception {
        int count = request.path("partitions").asInt();
        String id = request.path("id").asText();
        var config = new HashMap<String, String>();
        for (var entry : request.path("config").properties())
            config.put(entry.getKey(), entry.getValue().asText());

        switch (request.get("command").asText()) {
            case "create" -> {
                var wanted = new NewTopic(topic, Optional.of(count), Optional.empty());
                admin.createTopics(List.of(wanted.configs(config))).all().get();
                await(() -> offsets(topic).size() == count);
            }
            case "grow" -> {
                admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(count))).all().get();
                await(() -> offsets(topic).size() == count);
                closeIdleProducers();
            }
            case "delete" -> {
                closeIdleProducers();
                admin.deleteTopics(List.of(topic)).all().get();
                await(() -> !topics().contains(topic));
            }
            case "deleteRecords" -> {
                var records = RecordsToDelete.beforeOffset(request.get("before").asLong());
                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), records)).all().get();
            }
            case "configure" -> configure(topic, config);
            case "send" -> send(producer(config), topic, request);
            case "flush" -> flush();
            case "end" -> end(id, request.get("committed").asBoolean());
            case "addUser" -> addUser(request);
            case "acls" -> changeAcls(request);
            default -> throw new IllegalArgumentException("unknown command");
        }
    }

    private Map<String, Object> settings(Map<String, String> more) {
        var all = new HashMap<String, Object>(Map.of(
            "bootstrap.servers", brokers, "enable.metrics.push", false, "retry.backoff.ms", 20,
            "request.timeout.ms", 5000, "delivery.timeout.ms", 600_000));
        all.putAll(more);
        return all;
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    // Brokers apply a change some time after the controller has acknowledged it.
    private static void await(Callable<Boolean> condition) throws Exception {
        for (var end = Instant.now().plus(TIMEOUT); Instant.now().isBefore(end); Thread.sleep(10)) {
            try {
                if (condition.call()) return;
            } catch (ExecutionException failure) {
                if (!(failure.getCause() instanceof RetriableException)) throw failure;
            }
        }
        throw new TimeoutException("the brokers did not reach the expected state");
    }

    private Set<String> topics() throws Exception {
        return admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    }

    private Map<String, String> config(String topic) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        var values = new HashMap<String, String>();
        for (var one : admin.describeConfigs(List.of(resource)).all().get().get(resource).entries())
            values.put(one.name(), one.value());
        return values;
    }

    private void configure(String topic, Map<String, String> wanted) throws Exception {
        var changes = new ArrayList<AlterConfigOp>();
        wanted.forEach((name, value) -> changes.add(
            new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        admin.incrementalAlterConfigs(Map.of(resource, changes)).all().get();
        await(() -> config(topic).entrySet().containsAll(wanted.entrySet()));
    }

    private List<Object> partitions(List<String> topics) throws Exception {
        var descriptions = admin.describeTopics(topics).allTopicNames().get();
        var rows = new ArrayList<Object>();
        for (String topic : topics) {
            for (var one : descriptions.get(topic).partitions()) {
                rows.add(List.of(one.leader() == null ? -1 : one.leader().id(),
                                 one.replicas().stream().map(Node::id).toList(),
                                 one.isr().stream().map(Node::id).toList()));
            }
        }
        return rows;
    }

    private List<TopicPartition> partitionIds(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()
            .stream().map(one -> new TopicPartition(topic, one.partition())).toList();
    }

    private List<List<Long>> offsets(String topic) throws Exception {
        var rows = new ArrayList<List<Long>>();
        for (var id : partitionIds(topic))
            rows.add(List.of(offset(id, OffsetSpec.earliest()), offset(id, OffsetSpec.latest())));
        return rows;
    }

    private long offset(TopicPartition id, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(id, which)).partitionResult(id).get().offset();
    }

    private Producer<String, String> producer(Map<String, String> config) {
        String id = config.get("transactional.id");
        var producer = producers.get(config);
        if (producer == null) {
            var text = new StringSerializer();
            producer = new KafkaProducer<>(settings(config), text, text);
            if (id != null) producer.initTransactions();
            producers.put(config, producer);
        }
        if (id != null && openTransactions.put(id, producer) == null) producer.beginTransaction();
        return producer;
    }

    // A producer caches the partitions of a topic, and would create a deleted topic again.
    private void closeIdleProducers() {
        for (var producer : producers.values())
            if (!openTransactions.containsValue(producer)) producer.close();
        producers.values().retainAll(openTransactions.values());
    }

    private void send(Producer<String, String> producer, String topic, JsonNode request) {
        var partition = (Integer) request.get("partition").numberValue();
        for (var pair : request.get("messages")) {
            deliveries.add(producer.send(new ProducerRecord<>(
                topic, partition, pair.get(0).textValue(), pair.get(1).textValue())));
        }
    }

    private void flush() throws Exception {
        var pending = List.copyOf(deliveries);
        deliveries.clear();
        for (var delivery : pending) delivery.get();
    }

    private void end(String id, boolean committed) throws Exception {
        var producer = openTransactions.remove(id);
        if (committed) producer.commitTransaction();
        else producer.abortTransaction();
        await(() -> admin.describeTransactions(List.of(id)).description(id).get().state().name()
            .startsWith("COMPLETE"));
    }

    private KafkaConsumer<String, String> consumer(String topic, String isolation) {
        var config = settings(Map.of(
            "isolation.level", isolation, "auto.offset.reset", "earliest",
            "allow.auto.create.topics", "false", "fetch.max.wait.ms", "100",
            "max.poll.records", "50000"));
        var text = new StringDeserializer();
        var consumer = new KafkaConsumer<>(config, text, text);
        consumer.assign(consumer.partitionsFor(topic).stream()
            .map(one -> new TopicPartition(topic, one.partition())).toList());
        return consumer;
    }

    private static List<Object> poll(KafkaConsumer<String, String> consumer) {
        var rows = new ArrayList<Object>();
        for (var one : consumer.poll(Duration.ofMillis(20)))
            rows.add(Arrays.asList(one.partition(), one.offset(), one.key(), one.value()));
        return rows;
    }

    private List<Object> read(String topic, String isolation) throws Exception {
        var rows = new ArrayList<Object>();
        try (var consumer = consumer(topic, isolation)) {
            var ends = consumer.endOffsets(partitionIds(topic));
            await(() -> {
                rows.addAll(poll(consumer));
                return ends.keySet().stream().allMatch(id -> consumer.position(id) >= ends.get(id));
            });
        }
        return rows;
    }

    private Map<String, Object> transactions() throws Exception {
        var rows = new HashMap<String, Object>();
        admin.listTransactions().allByBrokerId().get().forEach((broker, listings) -> {
            for (var one : listings)
                rows.put(one.transactionalId(), List.of(broker, one.state().toString()));
        });
        return rows;
    }

    private void addUser(JsonNode request) throws Exception {
        String user = request.get("user").asText();
        var kind = new ScramCredentialInfo(
            ScramMechanism.fromMechanismName(request.get("mechanism").asText()), 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
            user, kind, request.get("password").asText()))).all().get();
        await(() -> admin.describeUserScramCredentials().users().get().contains(user));
    }

    private void changeAcls(JsonNode request) throws Exception {
        String name = request.get("name").asText();
        boolean isPrefix = name.length() > 1 && name.endsWith("*");
        boolean adds = request.get("add").asBoolean();
        var pattern = new ResourcePattern(ResourceType.valueOf(request.get("resource").asText()),
                                          isPrefix ? name.substring(0, name.length() - 1) : name,
                                          isPrefix ? PatternType.PREFIXED : PatternType.LITERAL);
        for (String operation : texts(request.get("operations"))) {
            var acl = new AclBinding(pattern, new AccessControlEntry(
                "User:" + request.get("user").asText(), "*", AclOperation.valueOf(operation),
                AclPermissionType.ALLOW));
            if (adds) admin.createAcls(List.of(acl)).all().get();
            else admin.deleteAcls(List.of(acl.toFilter())).all().get();
            await(() -> admin.describeAcls(acl.toFilter()).values().get().isEmpty() != adds);
        }
    }
}
