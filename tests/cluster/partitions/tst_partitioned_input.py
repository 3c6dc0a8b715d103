"""Shares, partitioned-by and recovery from the source, with the brokers' own partitioners."""
import collections
import json
import random
import shutil
import unittest

from brokers import Kafka, NatsServer
from kafka_cluster import KafkaCluster
from partitioned import PartitionedTest, worker_pids

PADDING = 2000  # random bytes in each message, which a copy cannot compress


class PartitionedInput(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.counts, self.random = collections.Counter(), random.Random(1)

    def start_counting(self, source):
        self.start_cluster("--checkpoints", f"dir:{self.folder}/checkpoints", roles=("edge",),
                           partitions=2, source=source + "partitioned-by=id", key="id",
                           agg="count", policy="fixed:600000")

    def messages(self):
        for n in range(200):
            key = f"k{n % 40:02}"
            self.counts[key] += 1
            yield key, json.dumps({"id": key, "pad": self.random.randbytes(PADDING).hex()})

    def wait_for_all(self):
        self.running(lambda status: status["records_applied"] == self.counts.total())

    def lose_local_data(self):
        machine = self.machines[0]
        machine.end()
        self.wait_for(lambda: not worker_pids(machine))
        shutil.rmtree(machine.data / "partitions")
        return machine

    def assert_recovers(self):
        self.lose_local_data().start()
        self.wait_for_all()
        self.assert_results("key,count\n" + "".join(
            f"{key},{count}\n" for key, count in sorted(self.counts.items())))

    def test_mapped_subjects_are_read_again_instead_of_copied(self):
        config = self.folder / "nats.conf"
        config.write_text('mappings: {"s.*": "s.{{partition(3,1)}}.{{wildcard(1)}}"}\n')
        server = NatsServer(self, "-c", config)
        nats = server.client()
        nats.stream("S", "s.>")
        for key, message in self.messages():
            nats.publish(f"s.{key}", message)
        for subject in "s.0.x", "s.1.x":  # one of them is the wrong partition
            nats.publish(subject, '{"id": "stray"}')
        self.counts["stray"] = 1
        self.start_counting(f"nats:{server.address}/S?subject=s.{{0..2}}.>&")
        self.wait_for_all()
        logged = sum(one["state"]["bytes"] for one in nats.api("STREAM.LIST")["streams"]
                     if one["config"]["name"] != "S")
        self.assertLess(logged, 100 * PADDING)
        self.assert_recovers()

    def test_topic_grows_and_is_copied_only_if_compacted(self):
        broker = KafkaCluster(self.addCleanup)
        kafka = Kafka(self, brokers=broker.address)

        def send(topic):
            for key, message in self.messages():
                kafka.send(topic, message, -1, key)
            kafka.flush()
            self.wait_for_all()

        broker.client.create("in-a", 2)
        self.start_counting(f"kafka:{broker.address}/^in-?refresh=100&partitioner=crc32&")
        broker.client.grow("in-a", 3)
        self.until(lambda status: "needs a multiple of 2" in json.dumps(status))
        broker.client.grow("in-a", 4)
        send("in-a")
        broker.client.send("in-a", ['{"id": "aborted"}'], transaction="t")
        broker.client.end("t", committed=False)
        send("in-a")
        self.assert_recovers()

        broker.client.create("in-b", 2, {"cleanup.policy": "compact"})
        send("in-b")
        self.wait_for(lambda: sum(kafka.committed("foreshard", "in-b")) == 200)
        logged = sum(len(message.value) for topic in broker.client.topics()
                     if topic.startswith("foreshard-") for message in kafka.read(topic))
        self.assertGreater(logged, 200 * PADDING)
        self.assert_recovers()


if __name__ == "__main__":
    unittest.main()
