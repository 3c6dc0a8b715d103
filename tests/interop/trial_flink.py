"""Upsert topics from Flink to a Foreshard cluster and back."""
import collections
import datetime
import json
import random
import unittest

from java_client import compacted
from jvm import Jvm
from kafka_cluster import KafkaCluster
from order_job import SEED
from partitioned import PartitionedTest
from program import FLINK

COLUMNS = """(customer STRING, shop BIGINT, orders BIGINT, spent DECIMAL(18, 2),
              latest TIMESTAMP(3), first_day DATE, PRIMARY KEY (customer, shop) NOT ENFORCED)"""
# HAVING makes keys disappear and return, so the topics have tombstones.
TOTALS = """SELECT customer, shop, count(*), CAST(sum(total) AS DECIMAL(18, 2)), max(placed),
                   min(CAST(placed AS DATE))
            FROM orders GROUP BY customer, shop HAVING count(*) % 3 <> 0"""


class Flink(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.kafka = KafkaCluster(self.addCleanup)
        self.client, self.random = self.kafka.client, random.Random(SEED)
        self.client.create("orders", 3)
        for topic in "totals", "copy":
            self.client.create(topic, 3, {"cleanup.policy": "compact"})
        self.orders = collections.defaultdict(list)

    def orders_table(self):
        return f"""
            CREATE TABLE orders (customer STRING, shop BIGINT, total DECIMAL(9, 2),
                                 placed TIMESTAMP(3))
            WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json',
                  'properties.bootstrap.servers' = '{self.kafka.address}',
                  'scan.startup.mode' = 'earliest-offset');\n"""

    def upsert_table(self, topic, more=""):
        return f"""
            CREATE TABLE {topic}_topic {COLUMNS}
            WITH ('connector' = 'upsert-kafka', 'topic' = '{topic}', 'key.format' = 'json',
                  'properties.bootstrap.servers' = '{self.kafka.address}',
                  'value.format' = 'json'{more});\n"""

    def flink_sink(self, topic):
        # Flink asks for a timeout of an hour by default, and brokers allow 15 minutes.
        return self.upsert_table(topic, """, 'sink.delivery-guarantee' = 'exactly-once',
            'sink.transactional-id-prefix' = 'flink',
            'properties.transaction.timeout.ms' = '60000'""")

    def start_jobs(self, flink, foreshard):
        self.flink = Jvm(self.addCleanup, "flink", "FlinkSql", heap="2g")
        (self.folder / "flink.sql").write_text(flink)
        self.flink.spawn(self.folder / "flink.sql",
                         options=["-Dorg.slf4j.simpleLogger.defaultLogLevel=error"])
        self.start_cluster("--checkpoints", f"dir:{self.folder}/checkpoints",
                           query=FLINK + foreshard)

    def send_orders(self, count):
        messages = []
        for _ in range(count):
            key = self.random.choice(["ann", "Zoë", '"q"', "東京", ""]), self.random.randrange(40)
            cents = self.random.choice([10_000, self.random.randint(-500, 50_000)])
            placed = datetime.datetime(2026, 3, 1) + datetime.timedelta(
                milliseconds=250 * self.random.randrange(10**7))
            self.orders[key].append((cents, placed))
            messages.append(json.dumps({"customer": key[0], "shop": key[1], "total": cents / 100,
                                        "placed": placed.isoformat(" ", "milliseconds")}))
        self.client.send("orders", messages)

    def expected(self):
        return sorted((*key, len(orders), sum(cents for cents, _ in orders),
                       max(at for _, at in orders), str(min(at for _, at in orders).date()))
                      for key, orders in self.orders.items() if len(orders) % 3)

    def copied(self):
        self.assertTrue(self.flink.is_running(), self.flink.output()[-5000:])
        return sorted((row["customer"], row["shop"], row["orders"], round(100 * row["spent"]),
                       datetime.datetime.fromisoformat(row["latest"]).replace(tzinfo=None),
                       row["first_day"]) for row in compacted(self.client.read("copy")))

    def assert_copy_follows(self):
        for _ in range(3):
            self.send_orders(700)
            self.wait_for(lambda: self.copied() == self.expected(), seconds=120)
            self.move(0)
        totals, copies = self.client.read("totals"), self.client.read("copy")
        self.assertIn(None, [message.value for message in totals])
        # Both systems serialise a key to the same bytes, and choose the same partition for it.
        self.assertLessEqual({(one.key, one.partition) for one in copies},
                             {(one.key, one.partition) for one in totals})

    def test_foreshard_reads_what_flink_writes(self):
        self.start_jobs(
            flink=self.orders_table() + self.flink_sink("totals")
            + f"INSERT INTO totals_topic {TOTALS};",
            foreshard=self.upsert_table("totals") + self.upsert_table("copy")
            + "INSERT INTO copy_topic SELECT * FROM totals_topic;")
        self.assert_copy_follows()

    def test_flink_reads_what_foreshard_writes(self):
        committed = ", 'properties.isolation.level' = 'read_committed'"
        self.start_jobs(
            foreshard=self.orders_table()
            + self.upsert_table("totals", ", timestamp_format = 'sql'")
            + f"INSERT INTO totals_topic {TOTALS};",
            flink=self.upsert_table("totals", committed) + self.flink_sink("copy")
            + "INSERT INTO copy_topic SELECT * FROM totals_topic;")
        self.assert_copy_follows()


if __name__ == "__main__":
    unittest.main()
