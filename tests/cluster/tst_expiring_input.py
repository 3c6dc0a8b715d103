"""The source's broker has deleted input that a partition had read, and no checkpoint covers it."""
import json
import shutil
import time
import unittest

from partitioned import KafkaOrders, NatsOrders, PartitionedTest, worker_pids

DAY_MS = 86_400_000
RARELY = {"policy": "fixed:600000"}


class ExpiringInputTest(PartitionedTest):
    def begin(self, orders, *flags, **job):
        self.start_cluster(*flags, roles=("edge",), **{"partitions": 1} | RARELY | job)
        self.machine, = self.machines
        self.feed(orders)

    def counted(self, check=False):
        lines = self.machine.call("results", check=check).stdout.splitlines()[1:]
        return sum(int(line.split(",")[1]) for line in lines)

    def feed(self, orders):
        """`results` reads the worker's disk, which can be ahead of the partition log. A record is
        applied only after the log has it."""
        before, applied = self.counted(), self.until(bool)["records_applied"]
        orders.send(300)
        self.wait_for(lambda: self.counted() == before + 300)
        self.until(lambda status: status["records_applied"] >= applied + 300)

    def lose_disk(self):
        self.machine.end()
        self.wait_for(lambda: not worker_pids(self.machine))
        shutil.rmtree(self.machine.data / "partitions")

    def limit(self, orders, **limits):
        orders.client.api("STREAM.UPDATE.ORDERS", name="ORDERS", subjects=["orders.*"], **limits)

    def check_resumes_exactly(self, orders):
        self.lose_disk()
        orders.client.api("STREAM.PURGE.ORDERS")
        self.machine.start()
        orders.send(300)
        self.wait_for(lambda: self.counted() == len(orders.lines))

    def test_stream_with_a_size_limit_is_copied(self):
        orders = NatsOrders(self, inputs=1)
        self.limit(orders, max_bytes=1 << 20)
        self.begin(orders, source=orders.uri, key="customer")
        self.check_resumes_exactly(orders)

    def test_later_limit_causes_checkpoints_and_copies(self):
        orders = NatsOrders(self, inputs=1)
        self.begin(orders, source=orders.uri + "&refresh=100", key="customer")
        before = self.status()["checkpoints"]["count"]
        self.limit(orders, max_msgs=1000)
        self.until(lambda status: status["checkpoints"]["count"] >= before + 2)
        self.feed(orders)
        self.check_resumes_exactly(orders)

    def check_kafka_copy(self, config, age_ms):
        orders = KafkaOrders(self, inputs=1)
        orders.kafka.java.configure(orders.topic, {"retention.ms": str(7 * DAY_MS)} | config)

        def write(_, lines):
            for line in lines:
                orders.kafka.send(orders.topic, line, time=int(1000 * time.time()) - age_ms)
            orders.kafka.flush()
        orders.write = write
        self.begin(orders, "--checkpoints", f"dir:{self.folder}/saved", source=orders.uri,
                   key="customer")
        self.lose_disk()
        orders.kafka.java.delete(orders.topic)
        self.assertEqual(self.counted(check=True), 300)

    def test_topic_with_a_size_limit_is_copied(self):
        self.check_kafka_copy({"retention.bytes": "1000000"}, 0)

    def test_backfill_near_the_age_limit_is_copied(self):
        self.check_kafka_copy({}, 7 * DAY_MS - 3_600_000)

    def check_accepted_loss(self, orders, job):
        def says(text):
            return lambda status: text in json.dumps(status["partitions"])
        self.lose_disk()
        orders.client.api("STREAM.PURGE.ORDERS")
        self.machine.start()
        self.until(says("add on-loss=skip"))

        self.machine.call("cluster", "settings", "--config", self.write_job(**RARELY, **job))

        self.running(says("records are lost"))
        self.assertIn("lost-input", self.machine.call("rejects", "--partition", 0).stdout)
        self.machine.call("verify")
        self.feed(orders)

    def test_loss_is_reported_and_can_be_accepted(self):
        orders = NatsOrders(self, inputs=1)
        job = {"key": "customer", "sink": f"sqlite:{self.folder}/out.db?table=t"}
        self.begin(orders, source=orders.uri, **job)
        self.check_accepted_loss(orders, job | {"source": orders.uri + "&on-loss=skip"})
        self.assertEqual(self.counted(), 300)

    def test_shuffling_sql_job_keeps_what_it_had_passed_on(self):
        orders = NatsOrders(self, inputs=1)
        query = f"""CREATE TABLE orders (shop TEXT)
            WITH (connector = 'nats', url = '{orders.server.address}', stream = 'ORDERS' %s);
            CREATE MATERIALIZED VIEW shops AS SELECT shop, count(*) FROM orders GROUP BY shop"""
        self.begin(orders, partitions=2, query=query % "")
        self.check_accepted_loss(orders, {"query": query % ", on_loss = 'skip'"})
        self.assertEqual(self.counted(), 600)

    def feed_and_purge(self, orders):
        self.running()
        self.feed(orders)
        orders.client.api("STREAM.PURGE.ORDERS")
        self.feed(orders)

    def test_job_is_changed_repartitioned_and_backed_up_with_all_rows(self):
        orders = NatsOrders(self, inputs=1)
        query = f"""CREATE TABLE orders (shop TEXT)
            WITH (connector = 'nats', url = '{orders.server.address}', stream = 'ORDERS');
            CREATE MATERIALIZED VIEW shops AS SELECT shop, count(*) FROM orders %s GROUP BY shop"""
        changed = query % "WHERE shop <> 'closed'"
        self.append("changed.sql", changed)
        self.begin(orders, query=query % "")

        self.feed_and_purge(orders)
        self.machine.deploy(self.folder / "changed.sql", "--from-now")
        self.feed_and_purge(orders)
        self.machine.call("cluster", "settings", "--partitions", 2)
        self.feed_and_purge(orders)
        self.machine.call("backup", "--to", self.folder / "backup")
        self.feed(orders)

        self.lose_cluster()
        self.start_cluster("--from", self.folder / "backup", roles=("edge",), partitions=2,
                           query=changed, **RARELY)
        self.machine, = self.machines
        self.wait_for(lambda: self.counted() == len(orders.lines))


if __name__ == "__main__":
    unittest.main()
