"""Debezium tables on a partitioned cluster."""
import json
import unittest

from brokers import Kafka
from change_stream import COLUMNS, PLACEHOLDER, ChangeStream
from partitioned import PartitionedTest


class PartitionChanges(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.kafka = Kafka(self)
        self.topic = self.kafka.topic(3)
        self.stream = ChangeStream(1, partitions=3)
        table = (f"({COLUMNS}) WITH (connector = 'kafka', brokers = '{self.kafka.brokers}', "
                 f"topic = '{self.topic}', format = 'debezium-json')")
        # The first table is sharded, and the second is not, because its texts are used.
        self.query = (f"CREATE TABLE numbers {table}; CREATE TABLE texts {table}; "
                      "SELECT id, numbers.n, texts.a FROM numbers FULL JOIN texts USING (id)")
        self.start_cluster("--checkpoints", f"dir:{self.folder}/checkpoints", query=self.query)

    def send(self, count):
        self.stream.change(count)
        for partition, key, value, headers in self.stream.take():
            self.kafka.send(self.topic, value and json.dumps(value), partition, key,
                            headers=headers)
        self.kafka.flush()

    def assert_equals_source(self):
        rows = [["id", "n", "a"], *self.stream.expected("n", "a")]
        self.assert_results("".join(",".join(row) + "\n" for row in rows))

    def test_the_tables_equal_their_source_after_a_machine_is_lost(self):
        self.send(300)
        self.stream.truncate()
        self.send(40)
        self.assert_equals_source()
        self.send(300)
        self.machines[1].end()
        self.send(40)
        self.assert_equals_source()
        self.stream.snapshot_again()
        self.send(10)
        self.assert_equals_source()

    def test_new_settings_resume_after_bad_changes(self):
        self.send(50)
        self.assert_equals_source()
        unknown = {"op": "u", "after": {"id": 999, "a": PLACEHOLDER}}
        for event in (unknown, {"op": "d", "before": {"id": 999}}):
            self.kafka.send(self.topic, json.dumps(event))
        self.kafka.flush()
        self.until(lambda status: "table texts cannot apply the change at partition 0, offset"
                   in json.dumps(status["partitions"]))
        self.kafka.send(self.topic, "not an event", 1)
        self.send(50)
        self.machines[0].call("cluster", "settings", "--config",
                              self.write_job(query=self.query, on_bad_change="skip"))
        self.assert_equals_source()


if __name__ == "__main__":
    unittest.main()
