"""A job on three brokers with Kafka's default timeouts continues while one broker stays away."""
import time
import unittest

from kafka_cluster import KafkaCluster
from order_job import OrderJobTest, report

# Kafka itself needs 9 s to replace a leader.
PAUSE_SECONDS_MAX = 45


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


if __name__ == "__main__":
    unittest.main()
