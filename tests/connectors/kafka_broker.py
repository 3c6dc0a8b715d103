"""A stand-in for Kafka, only for faults that a real broker cannot produce on demand: a response
that is held back, late or lost transaction markers, and a missing or outdated leader.

Its three nodes share one state in memory. Other tests use Apache Kafka: see ../interop.
"""
import collections
import contextlib
import socketserver
import threading

from kafka_log import Partition, Producer
from kafka_protocol import UNKNOWN_TOPIC_OR_PARTITION, Connection

TOPIC_AUTHORIZATION_FAILED = 29


class Listener(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, test, broker):
        super().__init__(("127.0.0.1", 0), Connection)
        self.broker = broker
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)


class KafkaBroker:
    def __init__(self, test):
        self.changed = threading.Condition()  # guards the state
        self.topics, self.configs, self._producers = {}, {}, {}
        self.requests = collections.Counter()  # by the name of their handler in Connection
        # A test may change the following at any time.
        self.forbidden = set()  # topics that the user has no permission for
        self.announced_after = 0  # so many metadata responses deny that a new topic exists
        self.denials = collections.Counter()  # that are left, by topic
        self.topic_policy = None  # the reason for which every new topic is refused
        self.trim_error = 0  # the code that answers DeleteRecords
        self.tokens = []  # of the logins with OAUTHBEARER; the token "wrong" is refused
        self.before_response = lambda request: None

        self.nodes = [(node, *Listener(test, self).server_address) for node in (1, 2, 3)]
        self.address = ",".join(f"{host}:{port}" for _, host, port in self.nodes)

    def create(self, topic, partitions=1, config=None):
        with self.changed:
            self.topics[topic] = [Partition() for _ in range(partitions)]
            self.configs[topic] = config or {}

    def find(self, topic, index):
        """Returns an error code and the partition."""
        if topic in self.forbidden:
            return TOPIC_AUTHORIZATION_FAILED, None
        if index >= len(self.topics.get(topic, ())):
            return UNKNOWN_TOPIC_OR_PARTITION, None
        return 0, self.topics[topic][index]

    def describe(self, topic):
        """Returns an error code and the configuration."""
        error = self.find(topic, 0)[0]
        return error, {} if error else self.configs[topic]

    def producer(self, transactional_id):
        return self._producers.setdefault(transactional_id, Producer(len(self._producers) + 1))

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
