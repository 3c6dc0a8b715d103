"""A job on three brokers with Kafka's default timeouts continues while one broker stays away."""
import threading
import time
import unittest
from unittest import mock

from broker_source import BrokerSourceTest, rows
from brokers import Kafka
from kafka_broker import KafkaBroker
from kafka_cluster import KafkaCluster
from kafka_protocol import Connection
from order_job import OrderJobTest, report

# Kafka itself needs 9 s to replace a leader.
PAUSE_SECONDS_MAX = 45
# Longer than librdkafka caches leaders by default, which is three refresh intervals.
SLOW_ELECTION_SECONDS = 16


class Failover(OrderJobTest):
    def setUp(self):
        super().setUp()
        self.prepare_job(KafkaCluster(self.addCleanup, size=3))
        self.start_job()
        self.publisher.start()
        self.wait_for_progress()

    def continue_without(self, action):
        for role, brokers in (("a coordinator", self.coordinators),
                              ("a log leader", lambda: self.leaders("foreshard-"))):
            getattr(brokers()[0], action)()
            pauses = [self.wait_for_progress() for _ in range(10)]
            report(f"{action} {role}: new output after {pauses[0]:.1f} s, "
                   f"then within {max(pauses[1:]):.1f} s")
            self.assertLess(max(pauses), PAUSE_SECONDS_MAX)
            self.kafka.restore()
            self.wait_for_replicas()
        self.assert_output_is_exact()

    def test_killed_broker(self):
        self.continue_without("kill")

    def test_frozen_broker(self):
        self.continue_without("freeze")

    def test_too_few_replicas_pause_the_job_with_a_reason(self):
        # Killing two brokers would also end the controller quorum, so the minimum rises instead.
        for prefix in "foreshard-", "paid":
            topics = [topic for topic in self.client.topics() if topic.startswith(prefix)]
            for topic in topics:
                self.client.configure(topic, {"min.insync.replicas": 3})
            self.kafka.brokers[1].kill()
            start = time.monotonic()
            self.until(lambda status: "in-sync replicas" in str(status), seconds=90)
            report(f"{prefix}*: the status has the cause after {time.monotonic() - start:.1f} s")
            self.kafka.restore()
            self.wait_for_replicas()
            self.wait_for_progress()
            for topic in topics:
                self.client.configure(topic, {"min.insync.replicas": 2})
        self.assert_output_is_exact()

    def test_all_brokers_killed(self):
        self.kafka.kill()
        self.until(lambda status: all(one["problem"] for one in status["partitions"]))
        self.kafka.restore()
        report(f"all brokers: new output {self.wait_for_progress():.1f} s after their start")
        self.assert_output_is_exact()


class HangingLeader(BrokerSourceTest):
    """The fetcher's only connection is to the leader that hangs. In the job above, chance decides
    whether that happens."""

    def send(self, broker, values):
        kafka = Kafka(self, brokers="{1}:{2}".format(*broker.nodes[0]))
        for value in values:
            kafka.send("t", value)
        kafka.flush()

    def hang(self, port):
        dispatch, ended = Connection._dispatch, threading.Event()
        self.addCleanup(ended.set)

        def hang_or_dispatch(connection, *request):
            if connection.server.server_address[1] == port:
                ended.wait()
            return dispatch(connection, *request)
        self.enterContext(mock.patch.object(Connection, "_dispatch", hang_or_dispatch))

    def test_source_continues_with_the_new_leader(self):
        broker = KafkaBroker(self)
        broker.create("t")
        _, host, port = broker.nodes[0]
        self.send(broker, rows(5))
        engine = self.follow(f"kafka:{host}:{port}/t?refresh=100")
        self.wait_for_records(5)

        self.hang(port)
        start = time.monotonic()
        self.wait_for_trouble("is not responding")
        time.sleep(SLOW_ELECTION_SECONDS)
        broker.nodes = broker.nodes[1:]
        self.send(broker, rows(5, 7))
        while self.status()["records_in"] < 7:
            self.assertLess(time.monotonic() - start, PAUSE_SECONDS_MAX)
            time.sleep(0.25)
        report(f"a hanging leader: new input after {time.monotonic() - start:.1f} s")
        self.stop(engine)
        self.assert_each_once(range(7))


if __name__ == "__main__":
    unittest.main()
