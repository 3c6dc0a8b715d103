"""Partitions whose sink is locked, not prepared or lost."""
import contextlib
import json
import os
import signal
import sqlite3
import time
import unittest

from partitioned import NatsOrders, PartitionedTest, worker_pids
from postgres import Postgres


class PartitionSinksTest(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2)
        self.job = {"source": self.orders.uri + self.orders.declared, "key": "customer",
                    "value": "total"}

    def counted(self):
        """None while the table does not exist."""
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return sink.execute("SELECT sum(count) FROM results").fetchone()[0]

    def test_the_successor_of_a_frozen_worker_says_who_has_the_file(self):
        self.start_cluster(partitions=2, sink=f"jsonl:{self.folder}/out.jsonl", **self.job)
        frozen = self.machines[1]
        (partition, pid), = worker_pids(frozen).items()
        self.orders.send(100)

        frozen.process.send_signal(signal.SIGSTOP)
        os.kill(pid, signal.SIGSTOP)
        try:
            status = self.until(lambda status: "lock" in str(
                status["partitions"][partition]["problem"]), without=[frozen])
        finally:
            os.kill(pid, signal.SIGKILL)
            frozen.end()

        self.assertRegex(status["partitions"][partition]["problem"],
                         f"process {pid}: .*previous worker.*kill -9")
        self.orders.send(100)
        sink = self.folder / f"out.p{partition}.jsonl"
        self.wait_for(lambda: sink.read_text().count("\n") == len(self.orders.by_input[partition]))

    def test_init_refuses_the_files_of_another_job(self):
        self.orders.send(10)
        self.call("run", "--source", self.orders.uri, "--key", "customer", "--data", "earlier",
                  "--until-end", "--sink", "jsonl:out.p1.jsonl")
        job = self.write_job(sink=f"jsonl:{self.folder}/out.jsonl", **self.job)
        init = ("cluster", "init", "--data", "new", "--config", job, "--partitions", 2,
                "--address", "127.0.0.1:7400")

        self.assertIn("out.p1.jsonl cannot be used", self.call(*init, code=2).stderr)

        self.assertEqual(self.read("out.p1.jsonl").count("\n"), 10)
        for path in self.folder.glob("out.p1.*"):
            path.unlink()
        self.call(*init)

    def test_only_a_long_wait_for_partition_0_is_a_problem(self):
        path = self.folder / "out.db"
        with contextlib.closing(sqlite3.connect(path, timeout=60)) as sink:
            sink.executescript("CREATE TABLE results (other); INSERT INTO results VALUES (1)")
            machine = self.add(self.hosts(1)[0], "edge", "--partitions", 2, shards=None,
                               sink=f"sqlite:{path}", **self.job)
            started = time.monotonic()
            machine.start()

            self.wait_for(lambda: "partition 0 has not prepared" in machine.said())
            self.assertGreaterEqual(time.monotonic() - started, 10)

            sink.executescript("DROP TABLE results")
            self.orders.send(100)
            self.running(lambda status: "has not prepared" not in json.dumps(status["partitions"]))
            self.wait_for(lambda: self.counted() == 100)

    def test_resink_rebuilds_lost_sinks_or_accepts_the_loss(self):
        files, table = f"jsonl:{self.folder}/out.jsonl", f"sqlite:{self.folder}/out.db"
        self.job["source"] += "&on-loss=skip"  # the purge also hits unread, foreign subjects
        self.orders.send(300)
        self.start_cluster(roles=("edge",), sink=[files, table], **self.job)  # partition 2 is idle
        machine, = self.machines

        def resink(*flags, code=0):
            return self.call("resink", "--data", machine.data, *flags, code=code).stderr

        def offsets(partition):
            lines = (self.folder / f"out.p{partition}.jsonl").read_text().split("\n")[:-1]
            return sorted(json.loads(line)["offset"] for line in lines)

        def finish(lost=0):
            total = len(self.orders.lines)
            self.running()
            self.wait_for(lambda: len(offsets(0) + offsets(1)) == total - lost)
            self.wait_for(lambda: self.counted() == total)
            self.assertIn("on all machines", resink("--sink", table, code=5))
            self.assertEqual(machine.end(signal.SIGTERM), 0)

        finish()
        before = offsets(1)
        for path in [*self.folder.glob("out.p1.*"), *self.folder.glob("out.db*")]:
            path.unlink()
        self.assertIn(files, resink(code=2))
        self.assertIn("omit --partition", resink("--sink", table, "--partition", 1, code=2))
        resink("--sink", files, "--partition", 1)
        resink("--sink", table)
        self.assertEqual((offsets(1), self.counted()), (before, 300))

        self.orders.client.api("STREAM.PURGE.ORDERS")
        self.assertIn("--start-empty", resink("--sink", table, code=3))
        self.assertEqual(self.counted(), 300)
        resink("--sink", table, "--from-checkpoints")
        self.assertEqual(self.counted(), 300)
        lost = len(offsets(0))
        resink("--sink", files, "--partition", 0, "--start-empty")
        self.orders.send(300)
        machine.start()
        finish(lost)

    def test_interrupted_resink_of_postgres_is_reported_and_can_be_repeated(self):
        server = Postgres(type(self))
        self.orders.send(300)
        self.start_cluster(roles=("edge",), partitions=2,
                           sink=f"postgres:{server.conninfo}?table=results", **self.job)
        machine, = self.machines

        def is_complete():
            return server.sql("SELECT sum(count) FROM results") == f"{len(self.orders.lines)}\n"

        def is_confirmed():
            status = json.loads(machine.ctl("--partition", 1, "status", "--json").stdout)
            return status["records_applied"] > 0 and status["sink"]["pending_bytes"] == 0

        self.wait_for(lambda: server.sql("SELECT to_regclass('results')").strip() and is_complete())
        # A checkpoint keeps unconfirmed outputs, with which the worker would repair the table.
        self.wait_for(is_confirmed)
        self.orders.send(300)
        self.wait_for(is_complete)
        self.assertEqual(machine.end(signal.SIGTERM), 0)
        key = json.loads(self.orders.by_input[1][0])["customer"]
        server.sql(f"ALTER TABLE results ADD CONSTRAINT fault CHECK (key <> '{key}') NOT VALID")
        self.assertIn("resink partition 1", machine.call("resink", check=False).stderr)
        server.sql("ALTER TABLE results DROP CONSTRAINT fault")
        self.assertFalse(is_complete())

        machine.start()
        self.wait_for(lambda: "stop all machines first" in machine.said())
        machine.end(signal.SIGTERM)
        machine.call("resink")
        self.assertTrue(is_complete())
        self.orders.send(300)
        machine.start()
        self.wait_for(is_complete)


if __name__ == "__main__":
    unittest.main()
