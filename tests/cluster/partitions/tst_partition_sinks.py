"""Partitions whose sink is locked, not prepared or lost."""
import contextlib
import json
import os
import re
import shutil
import signal
import sqlite3
import time
import unittest
import zlib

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

    def alter_sink(self, script):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            sink.executescript(script)

    def has_confirmed_outputs(self):
        """Of partition 1. Until then, its checkpoint has the outputs and can repair a sink."""
        status = json.loads(self.machines[0].ctl("--partition", 1, "status", "--json").stdout)
        return status["records_applied"] > 0 and status["sink"]["pending_bytes"] == 0

    def send_one(self, partition):
        key = next(key for key in "abcdef" if zlib.crc32(key.encode()) % 2 == partition)
        self.orders.write(partition, [json.dumps({"customer": key, "total": 1})])

    def stop_with_rows_of_partition_1(self):
        self.start_cluster(roles=("edge",), partitions=2, sink=f"sqlite:{self.folder}/out.db",
                           **self.job)
        self.send_one(1)
        self.wait_for(lambda: self.counted() == 1 and self.has_confirmed_outputs())
        self.send_one(1)
        self.wait_for(lambda: self.counted() == 2)
        self.assertEqual(self.machines[0].end(signal.SIGTERM), 0)
        return self.machines[0]

    def assert_loss_is_reported_until_resink(self, machine, report):
        self.send_one(0)
        machine.start()
        self.wait_for(lambda: re.search(report, machine.said()))
        machine.end(signal.SIGTERM)
        machine.call("resink")
        machine.start()
        self.wait_for(lambda: self.counted() == 3)

    def test_first_row_of_a_partition_does_not_hide_an_emptied_table(self):
        machine = self.stop_with_rows_of_partition_1()
        self.alter_sink("DELETE FROM results")
        self.assert_loss_is_reported_until_resink(machine, "partition 0: .*has lost its rows")

    def test_a_new_owner_commits_no_input_before_it_has_checked_the_sink(self):
        machine = self.stop_with_rows_of_partition_1()
        shutil.rmtree(machine.data / "partitions/1")
        self.send_one(1)
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            sink.execute("BEGIN EXCLUSIVE")
            machine.start()

            self.wait_for(lambda: "until the sinks have been checked" in machine.said())
            before = len(machine.said())
            os.kill(worker_pids(machine)[1], signal.SIGKILL)

            restored = re.compile(r"partition=1 \S+ restored \S+ offset=(\d+) ")
            self.wait_for(lambda: restored.search(machine.said(), before))
            self.assertEqual(restored.search(machine.said(), before)[1], "2")

        self.wait_for(lambda: self.counted() == 3)

    def test_resink_that_fails_in_one_partition_changes_nothing(self):
        machine = self.stop_with_rows_of_partition_1()
        for change in ("INSERT", "UPDATE"):
            self.alter_sink(f"""CREATE TRIGGER on_{change} BEFORE {change} ON foreshard_progress
                WHEN new.name = 'results.p1' BEGIN SELECT raise(ABORT, 'fault'); END""")
        self.assertIn("resink partition 1", machine.call("resink", check=False).stderr)
        self.alter_sink("DROP TRIGGER on_INSERT; DROP TRIGGER on_UPDATE")
        self.assertEqual(self.counted(), 2)
        self.send_one(1)
        machine.start()
        self.wait_for(lambda: self.counted() == 3)

    def test_partitions_of_a_sql_job_share_a_table_of_the_user(self):
        server = Postgres(type(self))
        server.sql("""CREATE SCHEMA shop; CREATE TABLE shop.totals (
                id serial, shop varchar(3) PRIMARY KEY CHECK (shop <> 's0'), n int);
            INSERT INTO shop.totals (shop, n) VALUES ('old', 1000);
            CREATE VIEW board AS SELECT sum(n) FROM shop.totals""")
        self.start_cluster(roles=("edge",), partitions=2, query=f"""
            CREATE TABLE t (shop TEXT) WITH (uri = '{self.orders.uri}');
            CREATE TABLE o WITH (connector = 'postgres', url = '{server.conninfo}',
                table = 'shop.totals', existing_rows = 'keep', on_refused = 'skip');
            INSERT INTO o SELECT shop, count(*) AS n FROM t GROUP BY shop""")
        machine, = self.machines
        self.orders.send(70)
        self.wait_for(lambda: server.sql("TABLE board") == "1060\n")
        self.assertEqual(machine.end(signal.SIGTERM), 0)

        self.assertIn("deletes the job's 6 rows", machine.call("resink").stderr)

        self.orders.send(70)
        machine.start()
        self.wait_for(lambda: server.sql("TABLE board") == "1120\n")
        self.wait_for(lambda: "1\n" == server.sql(
            "SELECT count(*) FROM shop.foreshard_refused WHERE row_json LIKE '%:20}'"))
        server.sql("TRUNCATE shop.totals")
        self.wait_for(lambda: re.search("emptied.*stop all machines first", machine.said()))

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

        (self.folder / "out.p1.jsonl.progress").write_text("")
        self.assertIn("is damaged or unreadable", self.call(*init, code=2).stderr)

        self.assertEqual(self.read("out.p1.jsonl").count("\n"), 10)
        for path in self.folder.glob("out.p1.*"):
            path.unlink()
        self.call(*init)

    def test_init_and_resink_warn_of_a_relative_path(self):
        job = self.write_job(sink="csv:out.csv", **self.job)
        init = self.call("cluster", "init", "--data", "new", "--config", job, "--partitions", 2,
                         "--address", "127.0.0.1:7400")
        for done in (init, self.call("resink", "--data", "new")):
            self.assertIn("sink out.csv is a relative path", done.stderr)

    def test_only_a_long_wait_for_partition_0_is_a_problem(self):
        path = self.folder / "out.db"
        with contextlib.closing(sqlite3.connect(path, timeout=60)) as sink:
            machine = self.add(self.hosts(1)[0], "edge", "--partitions", 2, shards=None,
                               sink=f"sqlite:{path}", **self.job)
            sink.executescript("CREATE TABLE results (other); INSERT INTO results VALUES (1)")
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

    def test_interrupted_resink_of_postgres_keeps_the_rows_and_can_be_repeated(self):
        server = Postgres(type(self))
        self.orders.send(300)
        self.start_cluster(roles=("edge",), partitions=2,
                           sink=f"postgres:{server.conninfo}?table=results", **self.job)
        machine, = self.machines

        def is_complete():
            return server.sql("SELECT sum(count) FROM results") == f"{len(self.orders.lines)}\n"

        self.wait_for(lambda: server.sql("SELECT to_regclass('results')").strip() and is_complete())
        self.wait_for(self.has_confirmed_outputs)
        self.orders.send(300)
        self.wait_for(is_complete)
        self.assertEqual(machine.end(signal.SIGTERM), 0)
        key = json.loads(self.orders.by_input[1][0])["customer"]
        server.sql(f"ALTER TABLE results ADD CONSTRAINT fault CHECK (key <> '{key}') NOT VALID")
        self.assertIn("resink partition 1", machine.call("resink", check=False).stderr)
        server.sql("ALTER TABLE results DROP CONSTRAINT fault")
        self.assertTrue(is_complete())

        machine.call("resink")
        self.assertTrue(is_complete())
        self.orders.send(300)
        machine.start()
        self.wait_for(is_complete)


if __name__ == "__main__":
    unittest.main()
