"""A cluster that was created without --partitions is backed up, changed and divided."""
import json
import signal
import unittest

from machines import Feed, is_live
from partitioned import NatsOrders
from tst_backups import SPENT, BackupTest


class Undivided(BackupTest):
    def start(self, roles, *flags, **job):
        job = {"source": None, "key": None, "value": None, "shards": 2, **job}
        self.found(self.hosts(len(roles)), roles, *flags, **job)
        return self.machines[0]

    def use_nats(self):
        self.use(NatsOrders(self, keyed=False))
        return "--replica", f"jetstream:{self.orders.server.address}"

    def test_a_running_job_gets_a_sink_and_is_divided(self):
        replica, log = self.use_nats(), f"jsonl:{self.folder}/out.jsonl"
        job = {"query": self.table + SPENT, "sink": f"sqlite:{self.folder}/out.db?table=o"}
        edge = self.start(("edge", "node"), *replica, **job)
        self.orders.send(200)
        self.assert_soon(self.in_sink, self.spent())
        both = self.write_job(**job | {"sink": [job["sink"], log]})
        edge.call("cluster", "settings", "--config", both)
        self.orders.send(100)
        self.assert_soon(lambda: {row["customer"]: (row["customer"], row["orders"], row["spent"])
                                  for row in map(json.loads, self.read("out.jsonl").splitlines())
                                  }.values(), self.spent())
        self.assertNotIn(b"ORDERS", (self.machines[1].data / "roster").read_bytes())

        self.assertIn("add --partitions",
                      edge.call("cluster", "settings", "--reprocess", check=False).stderr)
        edge.call("cluster", "settings", "--partitions", 2, "--timeout", 90)
        self.running(lambda status: {one["machine"] for one in status["partitions"]}
                     == {"m0", "m1"})
        self.orders.send(200)
        self.assert_soon(self.in_sink, self.spent())

    def test_a_backup_continues_the_sink_in_a_new_cluster_and_in_a_run(self):
        replica = self.use_nats()
        job = {"query": self.table + self.sink + f"CREATE MATERIALIZED VIEW v AS {SPENT};"}
        edge = self.start(("edge,node",), *replica, **job)
        self.orders.send(200)
        self.assert_soon(self.in_sink, self.spent())
        edge.call("backup", "--stop", "--to", self.backup)
        self.until(lambda status: "has stopped the source" in (status["source"]["problem"] or ""))
        self.assertEqual(edge.end(signal.SIGTERM), 0)
        self.lose_cluster()
        self.assertIn(f"explain --data {self.backup}", self.init_messages(
            "--from", self.backup, *replica, query=self.table + "SELECT count(*) FROM t"))
        self.assertEqual(list(self.folder.glob("new/*")), [])

        self.orders.send(100)
        edge = self.start(("edge,node",), "--from", self.backup, *replica, **job)
        self.assert_soon(self.in_sink, self.spent())
        edge.call("backup", "--stop", "--to", self.folder / "second")
        self.assertEqual(edge.end(signal.SIGTERM), 0)
        self.call("restore", "--from", self.folder / "second", "--data", "alone")
        self.orders.send(100)
        self.run_to_end("alone", **job)
        self.assert_soon(self.in_sink, self.spent())

    def test_a_default_backup_rewrites_a_sink_that_is_ahead(self):
        replica = self.use_nats()
        job = {"query": self.table + self.sink, "policy": "fixed:100"}
        edge = self.start(("edge,node",), *replica, **job)
        for _ in range(20):  # more batches than recovery needs
            self.orders.send(10)
            self.assert_soon(self.in_sink, self.spent())
        edge.call("backup", "--to", self.backup)
        self.orders.send(100)
        self.assert_soon(self.in_sink, self.spent())
        self.lose_cluster()
        edge = self.add(self.hosts(1)[0], "edge,node", "--from", self.backup, *replica,
                        source=None, key=None, value=None, shards=2, **job)
        edge.call("resink")
        edge.start()
        self.assert_soon(self.in_sink, self.spent())

    def test_a_job_without_a_broker_is_backed_up_on_its_edge(self):
        self.found(self.hosts(2), ("edge", "node"))
        feed = Feed(self, 500)
        self.goes_on()
        self.assert_exact(feed)
        self.machines[0].call("backup", "--to", self.folder / "backup")
        self.lose_cluster()
        self.found(self.hosts(1), ["edge,node"], "--from", self.folder / "backup")
        self.until(lambda status: is_live(status) and status["records_applied"] == len(feed.lines))
        self.assert_holds(self.machines[0], feed.lines)


if __name__ == "__main__":
    unittest.main()
