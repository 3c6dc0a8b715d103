"""Transactions, compression and partitioning, with Java's producer and consumer."""
import collections
import json
import unittest

from broker_source import BrokerSourceTest, rows
from brokers import shared_brokers, shared_java_client
from partitioned import PartitionedTest
from program import rows_of

CODECS = ("gzip", "snappy", "lz4", "zstd")


def table_options(topic):
    return f"connector = 'kafka', brokers = '{shared_brokers()}', topic = '{topic}'"


class OneProcess(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.client = shared_java_client()
        self.topic = self.client.create()
        self.source = f"kafka:{shared_brokers()}/{self.topic}?refresh=50"

    def write(self, values, transaction=None):
        self.client.send(self.topic, values, transaction=transaction and self.topic + transaction)

    def end(self, transaction, committed):
        self.client.end(self.topic + transaction, committed)

    def test_interleaved_transactions_count_only_if_committed_across_restarts(self):
        for first in (0, 10, 20):
            for half in (first, first + 5):
                self.write(rows(100, 103), "failing")
                self.write(rows(half, half + 5), "working")
            self.end("working", committed=True)
            self.end("failing", committed=False)
            self.take(self.source)
        self.assert_each_once(range(30))

    def test_until_end_names_an_open_transaction_and_waits_for_it(self):
        self.write(rows(2))
        self.write(rows(2, 4), "first")
        self.write(rows(100, 101), "second")
        self.write(rows(4, 9))
        engine = self.follow(self.source, "--until-end")
        self.wait_for(lambda: "open transaction holds back offsets 2 to 9" in self.read("said"))
        self.write(rows(200, 203))
        self.write(rows(300, 303), "begun after the start")
        self.end("first", committed=True)
        self.wait_for_trouble("offsets 4 to 9")
        self.end("second", committed=False)
        self.assertEqual(engine.wait(60), 0, self.read("said"))
        self.assert_each_once(range(9))

    def test_start_at_latest_keeps_a_transaction_that_commits_later(self):
        self.write(rows(100, 103))
        self.write(rows(3), "open")
        self.take(self.source + "&start=latest")
        self.end("open", committed=True)
        self.take(self.source + "&start=latest")
        self.assert_each_once(range(3))

    def test_every_codec_is_read_and_written(self):
        query = f"CREATE TABLE input (n BIGINT) WITH ({table_options(self.topic)});"
        for n, codec in enumerate(CODECS):
            self.client.send(self.topic, rows(500 * n, 500 * (n + 1)),
                             config={"compression.type": codec})
            query += f"""CREATE TABLE {codec} WITH ({table_options(self.topic + codec)},
                                                    'properties.compression.type' = '{codec}');
                         INSERT INTO {codec} SELECT n FROM input;"""
        self.finish("--query", query)
        for codec in CODECS:
            self.wait_for(lambda: list(range(2000)) == sorted(
                json.loads(one.value)["n"] for one in self.client.read(self.topic + codec)))

    def test_timestamp_format_applies_to_keys_and_values(self):
        def copy(timestamp_format, code=0):
            return self.finish("--query", f"""
                CREATE TABLE input (t TIMESTAMP, s TEXT) WITH ({table_options(self.topic)});
                CREATE TABLE output WITH ({table_options(self.topic + "-out")},
                                          timestamp_format = '{timestamp_format}');
                INSERT INTO output SELECT t, max(s) AS s FROM input GROUP BY t""", code=code)
        self.write(['{"t": "2026-03-01T10:00:05.25Z", "s": "TZ"}'])
        self.assertIn("iso or sql", copy("epoch", code=2).stderr)
        copy("sql")
        message, = self.wait_for(lambda: self.client.read(self.topic + "-out"))
        self.assertEqual(json.loads(message.key), {"t": "2026-03-01 10:00:05.250"})
        self.assertEqual(json.loads(message.value), {"t": "2026-03-01 10:00:05.250", "s": "TZ"})


class Cluster(PartitionedTest):
    def test_partitioned_by_agrees_with_javas_producer_as_the_topic_grows(self):
        client, counts = shared_java_client(), collections.Counter()
        topic = client.create(partitions=3)
        keys = ["", *(f"{'kü東😀'[n % 4] * (n % 7)}{n}" for n in range(300))]
        self.start_cluster("--checkpoints", f"dir:{self.folder}/shared", roles=("edge",), query=f"""
            CREATE TABLE t (k TEXT) WITH ({table_options(topic)}, partitioned_by = 'k');
            SELECT k, count(*) AS n FROM t GROUP BY k""")
        self.assertNotIn("shuffle by", self.machines[0].call("explain").stdout)
        for partitions in 6, 9:
            client.grow(topic, partitions)
            client.send(topic, [(key, json.dumps({"k": key})) for key in keys])
            counts.update(keys)
        self.wait_for(lambda: counts == {
            key.encode("latin-1").decode(): int(count)
            for key, count in rows_of(self.machines[0].call("results", check=False).stdout)[1:]})


if __name__ == "__main__":
    unittest.main()
