"""Measures a shuffling job on three brokers, whose replication delays appends and trims."""
import os
import statistics
import time
import unittest

from kafka_cluster import KafkaCluster
from order_job import OrderJobTest, report

BACKLOG = int(os.environ.get("FORESHARD_RECORDS", 200_000))
LATENCY_SAMPLES = 60


class Shuffle(OrderJobTest):
    def seconds_for(self, count):
        start = time.monotonic()
        for sent in range(0, count, 10_000):
            self.publisher.send(min(10_000, count - sent))
        while len(self.consume()) < len(self.publisher.orders):
            self.assertLess(time.monotonic() - start, 600)
        return time.monotonic() - start

    def test_latency_and_throughput(self):
        self.prepare_job(KafkaCluster(self.addCleanup, size=3))
        self.start_job()
        self.seconds_for(1000)

        latencies = [1000 * self.seconds_for(10) for _ in range(LATENCY_SAMPLES)]
        report(f"producer to read_committed consumer: median {statistics.median(latencies):.0f} ms,"
               f" at most {max(latencies):.0f} ms")
        report(f"{2 * BACKLOG / self.seconds_for(BACKLOG):.0f} input messages per second")

        self.assert_output_is_exact()
        logs = [topic for topic in self.client.topics() if topic.startswith("foreshard-")]
        self.assertEqual({len(one.replicas) for one in self.client.partitions(*logs)}, {3})
        self.wait_for(lambda: any(self.client.offsets(topic)[0].start for topic in logs))


if __name__ == "__main__":
    unittest.main()
