"""Retention, compaction and recreation of a topic overtake a job."""
import functools
import json
import os
import signal
import time
import unittest
from unittest import mock

from broker_source import GAP, BrokerSourceTest, rows
from java_client import compacted
from kafka_cluster import KafkaCluster
from partitioned import PartitionedTest
from program import rows_of

EAGER_COMPACTION = {"segment.ms": 100, "min.cleanable.dirty.ratio": "0.001"}
# With refresh = 100, the source tolerates being behind for 3 s, whatever delete.retention.ms is.
OVERDUE_SECONDS = 4


@functools.cache
def local_kafka():
    """Its cleaners run every second, unlike those of a cluster in FORESHARD_KAFKA."""
    return KafkaCluster(unittest.addModuleCleanup)


class UpsertTopic:
    def create(self, config):
        self.client = local_kafka().client
        self.topic = self.client.create(config={"cleanup.policy": "compact"} | config)
        self.put(a=1, b=2, c=3)

    def put(self, transaction=None, **values):
        self.client.send(self.topic, [(key, value and json.dumps({"k": key, "v": value}))
                                      for key, value in values.items()], transaction=transaction)

    def query(self, on_loss="stop"):
        return f"""CREATE TABLE t (k TEXT PRIMARY KEY, v BIGINT)
                   WITH (connector = 'upsert-kafka', brokers = '{local_kafka().address}',
                         topic = '{self.topic}', refresh = '100', on_loss = '{on_loss}');
                   SELECT k, v FROM t"""

    def expected(self):
        return sorted([row["k"], str(row["v"])] for row in compacted(self.client.read(self.topic)))

    def delete_and_compact(self, key, remaining):
        def is_compacted():
            self.put(filler=1)  # The newest segment is never compacted.
            return remaining == [m.value for m in self.client.read(self.topic) if m.key == key]
        self.put(**{key: None})
        self.wait_for(is_compacted)


class OneProcess(UpsertTopic, BrokerSourceTest):
    def assert_catches_up(self):
        self.finish("--query", self.query())
        self.assertEqual(sorted(self.results()[1:]), self.expected())

    def test_compaction_within_the_tombstones_retention_loses_nothing(self):
        self.create(EAGER_COMPACTION)
        self.assert_catches_up()
        self.put(a=4, c=5)
        self.delete_and_compact("c", remaining=[None])
        self.assert_catches_up()

    def test_expired_tombstone_stops_the_job_unless_the_loss_is_accepted(self):
        self.create(EAGER_COMPACTION | {"delete.retention.ms": 1000 * OVERDUE_SECONDS})
        self.assert_catches_up()
        self.delete_and_compact("b", remaining=[])
        time.sleep(1)  # The source counts whole seconds.
        loss = f"deletions in {self.topic}/0 from offset 3 on may be lost"
        self.assertIn(loss, self.finish("--query", self.query(), code=GAP).stderr)

        self.finish("--query", self.query("skip"))
        self.assertIn(loss, self.call("rebuild", "--data", "data").stdout)
        self.assertIn(["filler", "1"], self.results())

        (self.folder / "data").rename(self.folder / "old")
        self.assert_catches_up()

    def test_gaps_of_transactions_after_a_long_outage_are_no_loss(self):
        self.create({"delete.retention.ms": 1000})
        self.assert_catches_up()
        for value, committed in (4, True), (5, False), (6, True), (7, False):
            self.put(self.topic, a=value, b=None)
            self.client.end(self.topic, committed)
        time.sleep(OVERDUE_SECONDS)
        self.assert_catches_up()

    def test_topic_that_is_recreated_between_two_requests_is_read_again(self):
        # jemalloc overwrites freed memory, which turns librdkafka's bug #4964 into a crash.
        self.enterContext(mock.patch.dict(os.environ, MALLOC_CONF="junk:true"))
        client = local_kafka().client
        topic = client.create()
        client.send(topic, rows(10))
        engine = self.follow(f"kafka:{local_kafka().address}/{topic}?refresh=100&on-loss=reread")
        self.wait_for_records(10)
        # A pause of over a second makes the source check its position. After a shorter one, only
        # the topic id shows that the longer topic is new.
        for new, pause in (range(10, 15), 1.5), (range(15, 40), 1.5), (range(40, 70), 0):
            engine.send_signal(signal.SIGSTOP)
            client.delete(topic)
            client.send(client.create(topic), rows(new.start, new.stop))
            time.sleep(pause)
            engine.send_signal(signal.SIGCONT)
            self.wait_for_status(lambda status: status["records_applied"] >= new.stop)
        self.stop(engine)
        self.assert_each_once(range(70))


class Cluster(UpsertTopic, PartitionedTest):
    def run_and_stop(self):
        self.start_cluster("--checkpoints", f"dir:{self.folder}/checkpoints", roles=("edge",),
                           partitions=2, query=self.query())
        self.wait_for(lambda: self.expected() == sorted(
            rows_of(self.machines[0].call("results", check=False).stdout)[1:]))
        self.machines[0].end(signal.SIGTERM)

    def assert_names_and_skips(self, loss):
        machine = self.machines[0].start()
        self.until(lambda status: loss in status["partitions"][0]["problem"])
        self.put(z=9)
        machine.call("cluster", "settings", "--config", self.write_job(query=self.query("skip")))
        self.wait_for(lambda: "z,9" in machine.call("results", check=False).stdout)

    def test_stopped_partition_names_what_retention_deleted(self):
        self.create({"cleanup.policy": "delete"})
        self.run_and_stop()
        self.put(d=4, e=5)
        self.client.configure(self.topic, {"retention.ms": 1})
        self.wait_for(lambda: self.client.offsets(self.topic)[0].start == 5)
        self.client.configure(self.topic, {"retention.ms": -1})
        self.assert_names_and_skips(f"of {self.topic}/0 were deleted")

    def test_stopped_partition_names_an_expired_tombstone(self):
        self.create(EAGER_COMPACTION | {"delete.retention.ms": 1000 * OVERDUE_SECONDS})
        self.run_and_stop()
        self.delete_and_compact("b", remaining=[])
        time.sleep(1)  # The source counts whole seconds.
        self.assert_names_and_skips(f"deletions in {self.topic}/0 from offset 3 on may be lost")


if __name__ == "__main__":
    unittest.main()
