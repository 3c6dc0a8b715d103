"""Which partition of a topic the Kafka sink chooses."""
import json
import unittest
import zlib

from brokers import Kafka
from program import ProgramTest

PARTITIONS = 6


class KafkaPartitioner(ProgramTest):
    def write_topic(self, select, options="", code=0):
        self.kafka = Kafka(self)
        self.topic = self.kafka.topic(PARTITIONS)
        self.append("in.jsonl", *(json.dumps({"n": n}) for n in range(600)))
        return self.call("run", "--data", "d", "--until-end", "--predictor", "off", "--query", f"""
            CREATE TABLE t (n BIGINT) WITH (path = 'in.jsonl');
            CREATE TABLE o WITH (connector = 'kafka', brokers = '{self.kafka.brokers}',
                                 topic = '{self.topic}' {options});
            INSERT INTO o {select}""", code=code)

    def test_rows_without_a_key_reach_all_partitions(self):
        self.write_topic("SELECT n FROM t")
        messages = self.kafka.read(self.topic)
        self.assertCountEqual([json.loads(one.value)["n"] for one in messages], range(600))
        self.assertEqual({one.partition for one in messages}, set(range(PARTITIONS)))

    def test_settings_without_a_dot_reach_the_client(self):
        self.write_topic("SELECT n, count(*) AS c FROM t GROUP BY n",
                         ", 'properties.partitioner' = 'consistent', 'properties.acks' = 'all'")
        messages = self.kafka.read(self.topic)
        self.assertEqual(len(messages), 600)
        self.assertEqual([one.partition for one in messages],
                         [zlib.crc32(one.key) % PARTITIONS for one in messages])

    def test_murmur2_keeps_rows_without_a_key_in_one_partition(self):
        self.write_topic("SELECT n FROM t", ", 'properties.partitioner' = 'murmur2'")
        self.assertEqual(len({one.partition for one in self.kafka.read(self.topic)}), 1)

    def test_an_unknown_partitioner_is_refused(self):
        done = self.write_topic("SELECT n FROM t", ", 'properties.partitioner' = 'best'", code=2)
        self.assertIn("setting partitioner is refused", done.stderr)


if __name__ == "__main__":
    unittest.main()
