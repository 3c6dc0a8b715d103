"""A job outlives its cluster, through a backup or one machine, and its sinks keep their rows."""
import contextlib
import json
import shutil
import signal
import sqlite3
import unittest

from brokers import NatsServer
from partitioned import PartitionedTest, worker_pids

TOTALS = "SELECT k, sum(v) AS n FROM t GROUP BY k"


class LostCluster(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.server, self.minute = NatsServer(self), 0
        self.client = self.server.client()
        self.client.stream("IN", "in.*")
        sink = f"WITH (connector = 'sqlite', path = '{self.folder}/out.db')"
        self.query = f"""CREATE TABLE t (k TEXT, v BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts)
                WITH (uri = 'nats:{self.server.address}/IN?subject=in.{{0..1}}');
            CREATE TABLE totals (k TEXT PRIMARY KEY, n BIGINT) {sink};
            CREATE TABLE minutes (w TIMESTAMP PRIMARY KEY, n BIGINT) {sink};
            INSERT INTO totals {TOTALS};
            INSERT INTO minutes SELECT window_start, count(*)
                FROM tumble(t, ts, INTERVAL '1' MINUTE) GROUP BY window_start;"""

    def found_cluster(self, *flags):
        return self.add(self.hosts(1)[0], "edge,node", "--replica",
                        f"jetstream:{self.server.address}", *flags, query=self.query,
                        **dict.fromkeys(["source", "key", "value", "shards"]))

    def send(self, key, value):
        """Twice, in a new minute."""
        for subject in "in.0", "in.1":
            self.client.publish(subject, json.dumps(
                {"k": key, "v": value, "ts": f"2026-03-01 10:{self.minute:02}:30"}))
        self.minute += 1

    def sql(self, statement):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return sink.execute(statement).fetchall()
        return []

    def assert_tables(self, **totals):
        def tables():
            return dict(self.sql("SELECT k, n FROM totals")), self.sql("SELECT n FROM minutes")
        expected = totals, [(2,)] * (self.minute - 1)
        try:
            self.wait_for(lambda: tables() == expected)
        finally:
            self.assertEqual(tables(), expected)

    def test_keyed_tables_continue_after_a_restore_with_any_number_of_partitions(self):
        machine = self.found_cluster("--partitions", 2).start()
        self.send("a", 1)
        self.send("a", 1)
        self.assert_tables(a=4)
        machine.call("backup", "--to", self.folder / "backup")
        for table in "totals", "minutes":
            self.sql(f"""CREATE TRIGGER keep_{table} BEFORE DELETE ON {table}
                BEGIN SELECT raise(ABORT, 'deleted'); END""")
        self.assertEqual(len(self.sql("SELECT 1 FROM sqlite_master WHERE type = 'trigger'")), 2)
        for restores, flags in enumerate([(), ("--partitions", 1), ()], 1):
            self.send("a", 5)
            self.send("b", 1)
            self.assert_tables(a=14, b=2 * restores)
            self.lose_cluster()
            self.send("a", -5)  # The restored job may see no change of this key.
            machine = self.found_cluster("--from", self.folder / "backup", *flags)
            self.assertIn(("a", 4), self.sql("SELECT k, n FROM totals"))
            machine.start()
            self.assert_tables(a=4, b=2 * restores)

    def test_a_table_whose_keys_come_from_a_lookup_is_not_set_back(self):
        self.append("names.csv", "k,name", "a,x")
        self.query = (f"CREATE TABLE d (k TEXT, name TEXT) WITH (path = '{self.folder}/names.csv');"
                      + self.query.replace(TOTALS, """SELECT name, sum(v) FROM t
            JOIN d FOR SYSTEM_TIME AS OF proctime() ON d.k = t.k GROUP BY name"""))
        machine = self.found_cluster("--partitions", 1).start()
        self.send("a", 1)
        self.assert_tables(x=2)
        machine.call("backup", "--to", self.folder / "backup")
        self.send("a", 1)
        self.assert_tables(x=4)
        self.lose_cluster()

        machine = self.found_cluster("--from", self.folder / "backup").start()

        self.wait_for(lambda: "foreshard resink" in machine.said())
        self.assert_tables(x=4)
        machine.end(signal.SIGTERM)
        machine.call("resink", "--from-checkpoints", "--sink",
                     f"sqlite:{self.folder}/out.db?table=totals")
        machine.start()
        self.send("a", 1)
        self.assert_tables(x=6)

    def test_one_machine_and_the_broker_recover_a_job(self):
        self.found_cluster("--partitions", 2).start()
        for host in self.hosts(2):
            survivor = self.add(host, "edge,node").start()
        self.send("a", 1)
        self.assert_tables(a=2)
        self.until(lambda status: [one["role"] != "learner" for one in status["raft"]["members"]]
                   == [True] * 3)
        init = "cluster", "init", "--data", "new", "--address", "127.0.0.1:1", "--from"
        self.assertIn("is running", self.call(*init, survivor.data, code=None).stderr)
        survivor.end()
        self.wait_for(lambda: not worker_pids(survivor))
        shutil.move(survivor.data, self.folder / "survivor")
        self.leader()
        self.assertIn("still has a leader", self.call(*init, "survivor", code=None).stderr)
        self.send("a", 1)
        self.lose_cluster()

        self.found_cluster("--from", self.folder / "survivor").start()

        self.add(self.hosts(1)[0], "node").start()
        self.send("a", 1)
        self.assert_tables(a=6)


if __name__ == "__main__":
    unittest.main()
