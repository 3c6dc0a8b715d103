"""Kafka's own producer, consumer and admin client. They share no code with Foreshard."""
import collections
import json
import subprocess
import threading
import uuid

from jvm import Jvm

Message = collections.namedtuple("Message", "partition offset key value")
Partition = collections.namedtuple("Partition", "leader replicas in_sync")
Transaction = collections.namedtuple("Transaction", "coordinator state")


class KafkaError(Exception):
    pass


def unique_name():
    return f"foreshard-test-{uuid.uuid4().hex[:12]}"


def compacted(messages):
    """The JSON rows that remain of an upsert topic."""
    latest = {message.key: message.value for message in messages}
    return [json.loads(value) for value in latest.values() if value is not None]


class JavaClient:
    """Thread-safe. Keys and values are text or None. A change is visible when its call returns."""

    def __init__(self, add_cleanup, address):
        self._lock = threading.Lock()
        self._jvm = Jvm(add_cleanup, "kafka", "JavaClient", heap="1g")
        self._jvm.spawn(address, options=["-Dorg.slf4j.simpleLogger.defaultLogLevel=error"],
                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
        self._jvm.wait_for_log("ready for requests")

    def _call(self, command, **arguments):
        with self._lock:
            print(json.dumps({"command": command, **arguments}), file=self._jvm.process.stdin,
                  flush=True)
            line = self._jvm.process.stdout.readline()
        response = json.loads(line) if line else {"error": self._jvm.output()[-4000:]}
        if "error" in response:
            raise KafkaError(f"{command}: {response['error']}")
        return response["result"]

    def create(self, topic=None, partitions=1, config=None):
        """Returns the topic's name."""
        topic = topic or unique_name()
        self._call("create", topic=topic, partitions=partitions, config=config or {})
        return topic

    def delete(self, topic):
        self._call("delete", topic=topic)

    def delete_records(self, topic, before):
        """In partition 0."""
        self._call("deleteRecords", topic=topic, before=before)

    def grow(self, topic, partitions):
        self._call("grow", topic=topic, partitions=partitions)

    def topics(self):
        return self._call("topics")

    def config(self, topic):
        return self._call("config", topic=topic)

    def configure(self, topic, config):
        self._call("configure", topic=topic, config=config)

    def partitions(self, *topics):
        """A partition without a leader has leader -1."""
        return [Partition(*fields) for fields in self._call("partitions", topics=topics)]

    def offsets(self, topic):
        """The range from the log start to the high watermark, for each partition."""
        return [range(*pair) for pair in self._call("offsets", topic=topic)]

    def send(self, topic, messages, partition=None, transaction=None, config=None, wait=True):
        """A message is a value or a pair of key and value. `transaction` is a transactional id,
        whose transaction stays open until end(). `config` has settings of the producer."""
        pairs = [one if isinstance(one, tuple) else (None, one) for one in messages]
        config = (config or {}) | ({"transactional.id": transaction} if transaction else {})
        self._call("send", topic=topic, messages=pairs, partition=partition, config=config)
        if wait:
            self.flush()

    def flush(self):
        """Raises if any message could not be delivered."""
        self._call("flush")

    def end(self, transaction, committed):
        self._call("end", id=transaction, committed=committed)

    def read(self, topic, isolation="read_committed"):
        """All messages up to the present end, ordered by partition and offset."""
        return sorted(Message(*one) for one in self._call("read", topic=topic, isolation=isolation))

    def follow(self, topic):
        """The next messages of one long-lived read_committed consumer; possibly none."""
        return [Message(*one) for one in self._call("follow", topic=topic)]

    def transactions(self):
        """By transactional id."""
        return {name: Transaction(*fields) for name, fields in self._call("transactions").items()}

    def controller(self):
        return self._call("controller")

    def add_user(self, user, password, mechanism="SCRAM-SHA-512"):
        self._call("addUser", user=user, password=password, mechanism=mechanism)

    def allow(self, user, resource, name, *operations):
        """allow("ann", "TOPIC", "orders*", "READ"): a name that ends in * is a prefix."""
        self._call("acls", user=user, resource=resource, name=name, operations=operations, add=True)

    def revoke(self, user, resource, name, *operations):
        self._call("acls", user=user, resource=resource, name=name, operations=operations,
                   add=False)
