"""A Kafka cluster for tests: three nodes on the loopback that share one state in memory.

It has what librdkafka's mock cluster lacks: transaction markers, aborted ranges, last stable
offsets, fencing, topic configurations, permissions and SCRAM. It has no replication, retention,
compaction or transaction timeouts.
"""
import collections
import contextlib
import socketserver
import threading

from kafka_log import Partition, Producer
from kafka_protocol import Connection
from kafka_wire import TRANSACTIONAL, make_batch

UNKNOWN_TOPIC_OR_PARTITION, TOPIC_AUTHORIZATION_FAILED = 3, 29


class Listener(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, test, broker, host):
        super().__init__((host, 0), Connection)
        self.broker = broker
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)


class KafkaBroker:
    def __init__(self, test, host="127.0.0.1"):
        self.changed = threading.Condition()  # guards the state
        self.topics, self.configs, self.group_offsets, self._producers = {}, {}, {}, {}
        self.requests = collections.Counter()  # by the name of their handler in Connection
        # A test may change the following at any time.
        self.defaults = {"cleanup.policy": "delete", "retention.ms": "604800000",
                         "retention.bytes": "-1", "max.message.bytes": "1048588"}
        self.forbidden = set()  # topics that the user has no permission for
        self.hides_configs = False
        self.password, self.exact_nonce = None, True
        self.before_response = lambda request: None

        self.nodes = [(node, *Listener(test, self, host).server_address) for node in (1, 2, 3)]
        self.address = ",".join(f"{host}:{port}" for _, host, port in self.nodes)

    def create(self, topic, partitions=1, config=None):
        """Replaces an existing topic."""
        with self.changed:
            self.topics[topic] = [Partition() for _ in range(partitions)]
            self.configs[topic] = self.defaults | (config or {})

    def delete(self, topic):
        with self.changed:
            del self.topics[topic]

    def find(self, topic, index):
        """Returns an error code and the partition."""
        if topic in self.forbidden:
            return TOPIC_AUTHORIZATION_FAILED, None
        if index >= len(self.topics.get(topic, ())):
            return UNKNOWN_TOPIC_OR_PARTITION, None
        return 0, self.topics[topic][index]

    def describe(self, topic):
        """Returns an error code and the configuration."""
        error = TOPIC_AUTHORIZATION_FAILED if self.hides_configs else self.find(topic, 0)[0]
        return error, {} if error else self.configs[topic]

    def producer(self, transactional_id):
        return self._producers.setdefault(transactional_id, Producer(len(self._producers) + 1))

    def write(self, topic, values, transaction=None):
        """Appends a batch to partition 0. A named transaction stays open until end()."""
        records = [(b"", value.encode()) for value in values]
        with self.changed:
            partition = self.topics[topic][0]
            if transaction:
                producer = self.producer(transaction)
                producer.add(producer.epoch, partition)
                partition.append(make_batch(records, TRANSACTIONAL, producer.number))
            else:
                partition.append(make_batch(records, 0, -1))

    def end(self, transaction, committed):
        with self.changed:
            producer = self.producer(transaction)
            producer.end(producer.epoch, committed)

    @contextlib.contextmanager
    def markers_held(self, topic):
        """Commits succeed, but the topic gets their markers only after the block."""
        for partition in self.topics[topic]:
            partition.holds_markers = True
        yield
        with self.changed:
            for partition in self.topics[topic]:
                partition.holds_markers = False
            for producer in self._producers.values():
                producer.write_markers()
