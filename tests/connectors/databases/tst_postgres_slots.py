"""A job reads PostgreSQL exactly once through failures, and looks after its replication slot."""
import json
import os
import shutil
import signal
import subprocess
import unittest
import urllib.request

from postgres import Postgres
from postgres_source import BANK_TABLES, BANK_TOTALS, PostgresSourceTest
from program import PROGRAM, THOROUGH, reserve_port, rows_of

FILL = "COPY log (n) FROM PROGRAM 'seq {}'"  # the rows of a page share one LSN


class Failures(PostgresSourceTest):
    def use_log(self):
        """Without a key, a repeated row would count twice."""
        self.sql("""CREATE TABLE log (n int, pad text DEFAULT repeat('x', 1000));
            ALTER TABLE log REPLICA IDENTITY FULL""")
        self.define("SELECT count(*) AS n, sum(n) AS total FROM log", "log")

    def kill_after(self, records, *flags):
        engine = self.start(*self.job, *flags)
        self.wait_for(lambda: (self.status() or {}).get("records_in", 0) >= records)
        engine.kill()
        engine.wait()

    def test_pgbench_through_kills(self):
        stop = self.db.start_bank()
        self.define(BANK_TOTALS, *BANK_TABLES)
        points = ("source.taken", "batch.appended", "batch.durable")
        for n in range(30 if THOROUGH else 6):
            crashed = subprocess.run(
                [PROGRAM, "run", "--data", "data", "--predictor", "off", *self.job], timeout=120,
                cwd=self.folder, capture_output=True,
                env=dict(os.environ, FORESHARD_CRASH_AT=f"{points[n % 3]}:{1 + n}"))
            self.assertEqual(crashed.returncode, -signal.SIGKILL, crashed.stderr)
        self.kill_after(100)
        stop()
        self.assert_caught_up()
        self.define(BANK_TOTALS.replace("sum(amount)", "sum(-amount)"), *BANK_TABLES)
        self.assert_caught_up("--reprocess")
        self.assertEqual(self.db.slot("count(*)"), "1")
        self.assertEqual(self.db.rows("SELECT tablename FROM pg_publication_tables"),
                         sorted([name] for name in BANK_TABLES))

    def test_no_output_splits_a_snapshot_or_a_transaction_even_beside_a_file(self):
        self.use_log()
        self.sql("DELETE FROM t", FILL.format(800) + "; INSERT INTO t VALUES (1, -800)")
        self.append("f.csv", "v", "0")
        self.define("""SELECT sum(v) AS difference FROM (SELECT 1 AS v FROM log
            UNION ALL SELECT v FROM t UNION ALL SELECT v FROM f) x""", "log", "t",
                    more="CREATE TABLE f (v INT) WITH (path = 'f.csv');")
        self.job += ("--sink", "jsonl:out.jsonl")
        for _ in "snapshot", "transaction":
            self.kill_after(100, "--rate", "10")
            self.append("f.csv", "0")
            self.finish(*self.job, "--rate", "1000")
            self.sql(FILL.format(800) + "; UPDATE t SET v = v - 800")
        self.sql("UPDATE t SET v = v + 1")
        self.finish(*self.job)
        written = {json.loads(line)["difference"] for line in self.read("out.jsonl").splitlines()}
        self.assertEqual(written, {0, 1})

    def test_a_change_of_the_job_does_not_end_an_open_transaction(self):
        self.use_log()
        self.define("SELECT count(*) AS n FROM log", "log")
        self.finish(*self.job, "--sink", "jsonl:out.jsonl")
        self.sql(FILL.format(2000))
        self.job += ("--sink", "jsonl:out.jsonl")
        self.kill_after(100, "--rate", "10")
        self.finish(*self.job, "--reprocess")
        written = {json.loads(line)["n"] for line in self.read("out.jsonl").splitlines()}
        self.assertEqual(written - {0}, {2000})

    def test_an_interrupted_snapshot_starts_again_and_a_transaction_resumes(self):
        self.use_log()
        self.sql(FILL.format(2000))
        self.kill_after(100, "--rate", "10")
        self.sql("DELETE FROM log WHERE n < 50")
        self.assert_caught_up()
        self.assertEqual(self.events("t"), 2)
        self.sql(FILL.format(2000))
        self.kill_after(100, "--rate", "10")
        self.assertLess(self.events("c"), 2000)
        self.assert_caught_up()

    def test_a_transaction_that_began_earlier_and_commits_later_is_read(self):
        self.assert_caught_up()
        slow = self.db.spawn("psql", "-Xq", self.db.url, stdin=subprocess.PIPE)
        print("BEGIN; INSERT INTO t VALUES (3, 3);", file=slow.stdin, flush=True)
        self.wait_for(lambda: self.sql("SELECT 1 FROM pg_stat_activity WHERE backend_xid <> 0"))
        self.sql("INSERT INTO t VALUES (4, 4)")
        self.assert_caught_up()
        slow.communicate("COMMIT;")
        self.assert_caught_up()

    def test_a_server_crash_moves_the_slot_back_and_repeats_nothing(self):
        self.use_log()
        self.assert_caught_up()
        self.sql(FILL.format(5))
        engine = self.start(*self.job)
        self.wait_for_view()
        self.server.restart()
        self.sql(FILL.format(7))
        self.wait_for_view()
        # A clean shutdown waits until the job has confirmed all WAL.
        self.addCleanup(self.server.start)
        self.sql("DELETE FROM t")
        self.server.process.send_signal(signal.SIGINT)
        self.assertEqual(self.server.process.wait(60), 0)
        engine.kill()
        engine.wait()
        self.start(*self.job)
        self.source(lambda source: "refused" in source["waiting_for"])
        self.server.start()
        self.sql(FILL.format(9))
        self.wait_for_view()

    def test_a_blocked_reader_keeps_answering_and_confirms_only_what_is_stored(self):
        self.use_log()
        self.assert_caught_up()
        self.sql(FILL.format(6000))
        end = self.sql("SELECT pg_current_wal_flush_lsn()")
        self.sql(f"ALTER DATABASE {self.db.name} SET wal_sender_timeout = '5s'")
        self.start(*self.job, "--rate", "1")
        self.wait_for(lambda: self.sql("""SELECT 1 FROM pg_stat_replication
            WHERE state <> 'startup' AND backend_start < now() - interval '7s'"""))
        self.assertEqual(self.db.slot(f"active AND confirmed_flush_lsn < '{end}'"), "t")

    def test_a_second_reader_waits_until_the_first_has_gone(self):
        self.assert_caught_up()
        self.wait_for(lambda: self.db.slot("active") == "f")
        slot = self.db.slot("slot_name")
        first = self.db.spawn("pg_recvlogical", "-d", self.db.url, "-S", slot, "--start", "-f-",
                              "-F0", "-s0", "-oproto_version=1", f"-opublication_names={slot}")
        self.wait_for(lambda: self.db.slot("active") == "t")
        first.send_signal(signal.SIGSTOP)
        self.sql("DELETE FROM t WHERE id = 1")
        self.start(*self.job)
        self.source(lambda source: "is in use" in source["waiting_for"])
        first.kill()
        self.wait_for_view()


class Slots(PostgresSourceTest):
    def slots(self, command, *flags, code=0):
        return self.call("pg-slots", command, "--url", self.db.url, *flags, code=code)

    def assert_loss(self, cause):
        self.sql("DELETE FROM t WHERE id = 1")
        slots = self.db.slot("confirmed_flush_lsn")
        self.assert_refused(cause, code=3)
        self.assertEqual(self.db.slot("confirmed_flush_lsn"), slots)
        self.define(self.query, options=", on_loss = 'copy'")
        self.assert_caught_up()
        self.define(self.query)
        self.sql("INSERT INTO t VALUES (9, 9)")
        self.assert_caught_up()

    def test_an_idle_table_releases_the_wal_and_the_rest_is_shown(self):
        address = f"127.0.0.1:{reserve_port()}"
        engine = self.start(*self.job, "--metrics", address)
        self.wait_for_view()
        end = self.sql("CREATE TABLE other AS SELECT generate_series(1, 40000)",
                       "SELECT pg_current_wal_flush_lsn()")
        self.wait_for(lambda: self.db.slot(f"confirmed_flush_lsn >= '{end}'") == "t")

        def retained():
            return self.db.slot("pg_current_wal_lsn() - restart_lsn")
        self.source(lambda source: str(source["retained_wal_bytes"]) == retained())
        self.assertRegex(self.ctl("status").stdout, r"retains \d+ bytes of WAL")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        self.wait_for(lambda: f"\nforeshard_source_retained_wal_bytes {retained()}\n"
                      in opener.open(f"http://{address}/metrics").read().decode())
        engine.kill()
        engine.wait()
        self.assert_caught_up()

    def test_the_command_drops_an_unused_slot_and_its_publication(self):
        engine = self.start(*self.job)
        self.source(lambda source: [one["state"] for one in source["parts"]] == ["streaming"])
        (name, state, _, tables), = rows_of(self.slots("list").stdout)[1:]
        self.assertEqual((state, tables), ("in use", "t"))
        self.assertIn("stop its job", self.slots("drop", "--slot", name, code=None).stderr)
        self.wait_for_view()
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.wait_for(lambda: self.db.slot("active") == "f")
        self.slots("drop", "--slot", name)
        self.assertEqual(self.db.slot("1") + self.sql("TABLE pg_publication"), "")
        self.assertIn("no such slot", self.slots("drop", "--slot", name, code=None).stderr)
        self.assert_loss("it was dropped")

    def test_a_slot_ahead_of_the_job_is_a_loss(self):
        self.assert_caught_up()
        self.sql("UPDATE t SET v = 5")
        self.wait_for(lambda: self.db.slot("active") == "f")
        self.db.slot("pg_replication_slot_advance(slot_name, pg_current_wal_flush_lsn())")
        self.assert_loss("it is already at")

    def test_removed_wal_is_a_loss(self):
        self.assert_caught_up()
        self.sql("ALTER SYSTEM SET max_slot_wal_keep_size = 0", "SELECT pg_reload_conf()")

        def is_lost():
            self.sql("UPDATE t SET v = v + 1; SELECT pg_switch_wal()", "CHECKPOINT")
            return self.db.slot("wal_status") == "lost"
        self.wait_for(is_lost)
        self.sql("ALTER SYSTEM RESET max_slot_wal_keep_size", "SELECT pg_reload_conf()")
        self.assert_loss("max_slot_wal_keep_size")

    def test_a_reader_without_ownership_uses_the_owners_publication(self):
        self.sql("""CREATE USER reader REPLICATION PASSWORD 'hush'; GRANT SELECT ON t TO reader;
            CREATE PUBLICATION mine FOR TABLE t WHERE (id > 1)""")
        login = ", user = 'reader', password = 'hush', slot = 'reports'"
        self.define(self.query, options=login)
        self.assert_refused("let their owner create a publication")
        self.define(self.query, options=login + ", publication = 'mine'")
        self.assert_refused("omits some of its changes")
        self.sql("ALTER PUBLICATION mine DROP TABLE t")
        self.assert_refused("publication mine does not list the table")
        self.sql("ALTER PUBLICATION mine SET TABLE t; ALTER TABLE t ENABLE ROW LEVEL SECURITY")
        self.assert_refused("row-level security")
        self.sql("ALTER USER reader BYPASSRLS; CREATE PUBLICATION reports")
        self.assert_caught_up()
        for path in (self.folder / "data").rglob("*"):
            self.assertFalse(path.is_file() and b"hush" in path.read_bytes(), path)
        shutil.rmtree(self.folder / "data")
        self.assert_refused("it belongs to another job")
        self.wait_for(lambda: self.db.slot("active") == "f")
        self.slots("drop", "--slot", "reports")
        self.assertEqual(self.sql("SELECT count(*) FROM pg_publication"), "2")

    def test_a_server_without_logical_wal_is_refused(self):
        self.db.url = Postgres(type(self)).conninfo
        self.define(self.query)
        self.assert_refused("ALTER SYSTEM SET wal_level = logical")


if __name__ == "__main__":
    unittest.main()
