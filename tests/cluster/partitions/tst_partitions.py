"""Partitioned clusters on the loopback give the results of one process."""
import collections
import contextlib
import json
import os
import signal
import sqlite3
import unittest
import urllib.error
import urllib.request

from brokers import NatsServer
from partitioned import FileOrders, KafkaOrders, NatsOrders, PartitionedTest, worker_pids

KEYED = {"key": "customer", "value": "total"}


def get(machine, path):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with direct.open(f"http://{machine.host.at('metrics')}{path}", timeout=30) as answer:
            return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, ""


class PartitionsTest(PartitionedTest):
    def feed(self, orders, count=300):
        orders.send(count)
        return self.running(lambda status: status["records_applied"] == len(orders.lines))

    def test_init_refuses_what_partitions_cannot_do(self):
        broker = self.clients.at("unused")
        nats = {"source": f"nats:{broker}/S{{0..1}}"}
        for job, flags, reason in [
                ({"source": "synth:uniform"}, [], "a synth: source"),
                ({"source": "jsonl:-"}, [], "standard input"),
                ({"source": f"kafka:{broker}/orders"}, [], "--checkpoints is required"),
                ({**nats, "sink": f"zmq:tcp://{broker}"}, [], "a zmq: sink"),
                ({**nats, "autoscale": "4..1"}, [], "--autoscale 4..1"),
                ({**nats, "provisioner": "exec:"}, [], "--provisioner"),
                (nats, ["--replica", "dir:/replica"], "--replica")]:
            with self.subTest(reason):
                done = self.call("cluster", "init", "--data", "m", "--partitions", 2, "--address",
                                 broker, "--config", self.write_job(**KEYED, **job), *flags, code=2)
                self.assertIn(reason, done.stderr)
                self.assertFalse((self.folder / "m").exists())

    def test_init_names_what_limits_the_scaling(self):
        broker = self.clients.at("unused")
        job = self.write_job(**KEYED, source=f"nats:{broker}/S{{0..2}}?partitioned-by=typo")
        said = self.call("cluster", "init", "--data", "m", "--partitions", 8, "--address", broker,
                         "--config", job).stderr
        self.assertIn("only 3 of 8 partitions read", said)
        self.assertIn("partitioned-by=typo has no effect", said)
        for flags in ["--data", "m"], ["--config", job, "--partitions", 8]:
            self.assertIn("shuffle by customer", self.call("explain", *flags).stdout)

    def test_declared_input_and_its_sink_survive_kills_and_moves(self):
        orders = NatsOrders(self)
        job = {"source": orders.uri + orders.declared, **KEYED,
               "sink": f"sqlite:{self.folder}/out.db?table=totals"}
        self.start_cluster(**job)
        self.assertIn("without a shuffle", self.init.stderr)
        first, second = self.machines
        self.feed(orders)
        os.kill(worker_pids(self.owner(0))[0], signal.SIGKILL)
        self.feed(orders)
        orders.send(300)
        left = self.owner(1).data / "partitions/1"
        self.move(1)
        self.feed(orders)
        self.assertTrue(left.exists())
        for path in left.rglob("*"):
            os.utime(path, (0, 0))
        self.check_commands(orders)
        self.wait_for(lambda: not left.exists() and not left.with_name("removed").exists())
        self.check_settings(job)

        orders.send(300)
        second.end()
        self.wait_for(lambda: not worker_pids(second))
        self.feed(orders)
        self.run_alone()
        self.assert_as_alone()
        self.assert_as_alone("--order-by", "sum desc", "--limit", 5, "--format", "jsonl")
        self.assert_as_alone("--key", "c4")
        counts = collections.Counter(json.loads(line)["customer"] for line in orders.lines)
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            self.wait_for(lambda: dict(sink.execute("SELECT key, count FROM totals")) == counts)
        # The directories of the killed machine are out of date.
        expected = first.call("results").stdout
        self.assertEqual(first.end(signal.SIGTERM), 0)
        self.assertEqual(second.call("results").stdout, expected)
        run, worker = ["run", "--config", "stream.toml", "--until-end"], first.data / "partitions/0"
        for command, data in (run, first.data), (run, worker), (["resink"], worker):
            self.assertIn("belongs to a partitioned cluster",
                          self.call(*command, "--data", data, code=5).stderr)

    def check_commands(self, orders):
        first, second = self.machines
        self.assertRegex(second.ctl("partitions").stdout, r"\n2 +m\d +\d+ +running")
        for machine in self.machines:
            # Older programs refuse this envelope type, and so never see the partition table.
            self.assertEqual((machine.data / "roster").read_bytes()[4:6], bytes([142, 0]))
        self.assertRegex(first.ctl("shards").stdout, r"\n +2000001 ")
        self.assertIn("0 to 2", first.call("rebuild", check=False).stderr)
        self.assertNotEqual(first.ctl("--partition", 3, "status", check=False).returncode, 0)
        self.assertEqual(second.ctl("--partition", 1, "split", 0, check=False).returncode, 5)
        first.ctl("--partition", 1, "split", 0)
        self.wait_for(lambda: 3 == len(json.loads(
            second.ctl("--partition", 1, "shards", "--json").stdout)["shards"]))
        for machine in self.machines:
            rebuilt = machine.call("rebuild", "--partition", 1).stdout
            # Blank lines are the bookmarks of a subject filter.
            self.assertEqual(list(filter(None, rebuilt.splitlines())), orders.by_input[1])
        verified = json.loads(first.call("verify", "--json").stdout)
        self.assertEqual(verified["problems"], [])
        self.assertGreaterEqual(verified["records"], len(orders.lines))
        key = json.loads(orders.by_input[2][0])["customer"]
        self.assertRegex(second.call("locate", "--key", key).stdout, "^partition 2: ")
        self.assertIn("no rows were rejected", second.call("rejects", "--partition", 0).stderr)
        self.wait_for(lambda: 'foreshard_partition_up{partition="2"} 1'
                      in get(first, "/metrics")[1])
        # The alerting rules rely on both.
        metrics = get(first, "/metrics")[1]
        self.assertIn('foreshard_partition_load_ratio{partition="2"}', metrics)
        self.assertNotIn("foreshard_shards{", metrics)

    def check_settings(self, job):
        def change(**more):
            return self.machines[0].call("cluster", "settings", "--config",
                                         self.write_job(**job | more), check=False)
        for more in {"key": "shop"}, {"sink": None}, {"source": job["source"].split("&")[0]}:
            self.assertIn("a different job", change(**more).stderr)
        before = self.all_workers()
        self.assertEqual(change(operator_timeout=20).returncode, 0)
        self.wait_for(lambda: len(self.all_workers() - before) == 3)

    def all_workers(self):
        return {pid for machine in self.machines for pid in worker_pids(machine).values()}

    def test_workers_run_on_through_a_leader_change_and_without_a_leader(self):
        orders = NatsOrders(self, inputs=2)
        self.start_cluster(roles=("edge", "control", "control"), partitions=2,
                           source=orders.uri + orders.declared, **KEYED)
        edge, *controls = self.machines
        before, workers = self.feed(orders), self.all_workers()

        def other_leader():
            edge.ctl("transfer-leader", 1, check=False)
            return self.leader() is controls[0]
        self.wait_for(other_leader)
        controls[0].end()
        after = self.feed(orders)
        self.assertGreater(after["raft"]["term"], before["raft"]["term"])
        self.assertEqual(*[[(one["epoch"], one["restores"]) for one in status["partitions"]]
                           for status in (before, after)])
        self.wait_for(lambda: get(edge, "/readyz")[0] == 200)
        for machine in edge, controls[1]:  # one of them is a follower
            self.wait_for(lambda: "\nforeshard_raft_has_leader 1" in get(machine, "/metrics")[1])

        self.assertNotIn("keys allow", "".join(one.said() for one in self.machines))
        controls[1].end()
        orders.send(300)
        self.run_alone()
        self.assert_as_alone()
        self.wait_for(lambda: get(edge, "/readyz")[0] == 503)
        self.assertEqual(get(edge, "/healthz")[0], 200)
        self.wait_for(lambda: "\nforeshard_raft_has_leader 0" in get(edge, "/metrics")[1])
        self.assertEqual(self.all_workers(), workers)

    def test_a_worker_restarts_after_an_operator_crash(self):
        orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, source=orders.uri, **KEYED,
                           operator=["aggregate?poison=crash:poison"])
        self.feed(orders)
        orders.write(0, ['{"customer": "poison", "total": 1}'])
        self.feed(orders)
        self.running(lambda status: status["dead_letters"] == 1)
        self.assertIn("key poison", self.machines[0].call("deadletter", "--partition", 0).stdout)
        self.assertRegex(self.machines[0].call("deadletter").stdout, "^partition 0: .*key poison")

    def test_status_begins_with_the_partitions_that_are_down(self):
        orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, source=orders.uri, **KEYED)
        orders.server.kill()
        self.wait_for(lambda: self.machines[0].ctl("status", check=False).stdout.startswith(
            "1 of 1 partitions are down"))

    def test_files_are_shuffled_and_top_lists_merged(self):
        orders = FileOrders(self)
        orders.send(600)
        self.start_cluster("--replica", f"jetstream:{NatsServer(self).address}", source=orders.uri,
                           follow=True, key="customer", agg="count, sum(total)",
                           operator=["topk?k=7&by=count"])
        self.assertIn("shuffles", self.init.stderr)
        self.assertNotIn("partitioned-by", self.init.stderr)
        self.running(lambda status: all(one["input_count"] for one in status["partitions"]))
        self.feed(orders)
        self.assertEqual(self.machines[1].end(signal.SIGTERM), 0)
        self.feed(orders)
        self.run_alone()
        self.assert_as_alone()
        self.assert_as_alone("--order-by", "key desc", "--limit", 2)

    def test_sql_on_kafka_shuffles_its_second_stage(self):
        orders = KafkaOrders(self, inputs=4)
        self.start_cluster("--checkpoints", f"dir:{self.folder}/shared", partitions=2, query=f"""
            CREATE TABLE orders (customer TEXT, shop TEXT, total BIGINT)
            WITH (connector = 'kafka', brokers = '{orders.kafka.brokers}', topic = '{orders.topic}',
                  partitioned_by = 'customer', partitioner = 'crc32');
            CREATE MATERIALIZED VIEW shops AS
            SELECT shop, count(*) AS customers, max(spent) AS best, sum(spent) AS revenue
            FROM (SELECT customer, shop, sum(total) AS spent FROM orders GROUP BY 1, 2) AS visits
            GROUP BY shop;
            CREATE MATERIALIZED VIEW everything AS SELECT count(*) AS n FROM orders""")
        orders.send(500)
        self.running(lambda status: status["records_applied"] > 0)
        same = self.machines[0].call("cluster", "settings", "--config", self.folder / "stream.toml")
        self.assertIn("already in effect", same.stderr)
        self.assertIn("shuffle", self.machines[1].call("explain").stdout)
        orders.send(500)
        self.machines[1].end()
        orders.send(500)
        self.run_alone()
        self.running()
        self.assert_as_alone("--view", "shops")
        self.assert_results("n\n1500\n", "--view", "everything")


if __name__ == "__main__":
    unittest.main()
