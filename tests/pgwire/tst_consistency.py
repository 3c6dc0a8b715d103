"""Under pgbench, the totals of accounts, tellers and branches agree in every read and commit."""
import random
import subprocess
import sys
import time
import unittest

from partitioned import NatsOrders, PartitionedTest
from postgres_source import Database, logical_server
from program import THOROUGH, rows_of
from serving import ServingTest

TABLES = ("pgbench_accounts", "pgbench_tellers", "pgbench_branches")
GAPS = """SELECT a.total - t.total AS tellers, a.total - b.total AS branches, a.total FROM
    (SELECT sum(abalance) AS total FROM pgbench_accounts) a,
    (SELECT sum(tbalance) AS total FROM pgbench_tellers) t,
    (SELECT sum(bbalance) AS total FROM pgbench_branches) b"""
# Its rows are in different shards, and add up to zero.
LEDGER = """SELECT part, sum(amount) AS amount FROM (
    SELECT aid % 20 AS part, 2 * abalance AS amount FROM pgbench_accounts
    UNION ALL SELECT 100 + tid, -tbalance FROM pgbench_tellers
    UNION ALL SELECT 200 + bid, -bbalance FROM pgbench_branches) s GROUP BY part"""
AUDITED_SINK = """
    CREATE TABLE written (part bigint PRIMARY KEY, amount bigint);
    CREATE TABLE commits (id xid8 PRIMARY KEY, gap numeric);
    CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO commits SELECT pg_current_xact_id(), sum(amount) FROM written
            ON CONFLICT DO NOTHING;
        RETURN NULL; END $$;
    CREATE CONSTRAINT TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON written
        INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION audit()"""


class Bank:
    """pgbench's own tables and transaction."""

    def __init__(self, test):
        self.test, self.db = test, Database(test, test.server)
        test.assertEqual(self.db.spawn("pgbench", "-i", self.db.url,
                                       stderr=subprocess.DEVNULL).wait(120), 0)
        self.bench = self.db.spawn("pgbench", "-nc3", "-R200", "-T1500", self.db.url)

    def close(self):
        self.test.assertIsNone(self.bench.poll())
        self.bench.kill()
        self.test.wait_for(lambda: not self.db.sql(
            "SELECT pid FROM pg_stat_activity WHERE application_name = 'pgbench'"))


class OneProcess(ServingTest):
    @classmethod
    def setUpClass(cls):
        cls.server = logical_server(cls)

    def serve_bank(self):
        self.serve(self.job, "--shards", 2)
        self.assertEqual(len(self.rows("TABLE ledger")), 31)  # waits for the snapshot

    def read_until_changed(self, count):
        known, end = len(self.totals), time.monotonic() + 120
        count += self.reads
        while self.reads < count or len(self.totals) < known + 3:
            self.assertLess(time.monotonic(), end, "the view does not advance")
            [(tellers, branches, total)] = self.rows("TABLE gaps")
            self.assertEqual((tellers, branches), (0, 0))
            self.assertEqual(self.rows("SELECT sum(amount) FROM ledger"), [(0,)])
            self.totals.add(total)
            self.reads += 1
            time.sleep(0.001)

    def change_shards(self, command, stage):
        own = [one for one in self.wait_for(self.status)["shards"]
               if one["stage"] == stage and one["slots"]]
        self.chance.shuffle(own)
        others = {"split": [], "move": [1 - own[0]["node"]], "merge": [own[-1]["id"]]}[command]
        return self.ctl(command, own[0]["id"], *others).returncode == 0

    def test_reads_and_commits_through_kills_moves_splits_and_merges(self):
        bank = Bank(self)
        bank.db.sql(AUDITED_SINK)
        self.job = bank.db.tables(*TABLES) + f"""
            CREATE TABLE written WITH (connector = 'postgres', url = '{bank.db.url}');
            CREATE TABLE history WITH (path = 'history.csv');
            CREATE MATERIALIZED VIEW gaps AS {GAPS};
            INSERT INTO history SELECT * FROM gaps;
            CREATE MATERIALIZED VIEW ledger AS {LEDGER};
            INSERT INTO written {LEDGER}"""
        self.chance, self.reads, self.totals = random.Random(1), 0, set()
        self.serve_bank()
        stages = [one["stage"] for one in self.wait_for(self.status)["stages"]]
        for stage in stages if THOROUGH else (stages[0], *stages[-2:]):
            for command in "split", "move", "merge":
                self.wait_for(lambda: self.change_shards(command, stage))
                self.read_until_changed(400 if THOROUGH else 50)
            self.wait_for(lambda: self.ctl("drill", "kill-node", stage % 2).returncode == 0)
            self.read_until_changed(50)
            self.engine.kill()
            self.engine.wait()
            self.assertEqual(sum(int(row[1]) for row in self.results("--view", "ledger")[1:]), 0)
            self.serve_bank()
            self.read_until_changed(50)

        bank.close()
        self.await_rows("TABLE gaps", [tuple(map(int, row)) for row in bank.db.rows(GAPS)])
        self.wait_for(lambda: bank.db.rows("TABLE written") == bank.db.rows(LEDGER))
        commits = bank.db.rows("SELECT gap FROM commits")
        self.assertEqual({gap for gap, in commits}, {"0"})
        self.engine.terminate()
        self.assertEqual(self.engine.wait(60), 0)
        header, *history = rows_of(self.read("history.csv"))
        self.assertEqual({row[header.index(name)] for row in history
                          for name in ("tellers", "branches")}, {"0"})
        print(f"{self.reads} reads of {len(self.totals)} totals; {len(commits)} commits; "
              f"{len(history)} changes; {len(stages)} stages", file=sys.stderr)


class Cluster(PartitionedTest):
    @classmethod
    def setUpClass(cls):
        cls.server = logical_server(cls)

    def start_job(self, tables, totals, alarm, *flags):
        self.start_cluster(*flags, partitions=2, shards=1, query=f"""{tables}
            CREATE TABLE alarms WITH (path = '{self.folder}/alarms.jsonl');
            CREATE TABLE history WITH (path = '{self.folder}/history.jsonl');
            CREATE VIEW totals AS {totals};
            INSERT INTO history SELECT * FROM totals;
            INSERT INTO alarms SELECT * FROM totals WHERE {alarm}""")

    def written(self, sink):
        return [line for path in self.folder.glob(f"{sink}*.jsonl")
                for line in path.read_text().splitlines()]

    def assert_no_alarm(self, feed):
        def advances():
            wanted = len(self.written("history")) + (400 if THOROUGH else 20)
            self.wait_for(lambda: feed() or len(self.written("history")) > wanted)
        advances()
        self.move(0)
        advances()
        self.move(1)
        advances()
        self.machines[1].end()
        self.running(lambda status: status["source"]["shuffle"]["rows_sent"] > 0)
        advances()
        self.assertEqual(self.written("alarms"), [])

    def test_transactions_cross_the_shuffle_whole(self):
        self.start_job(Bank(self).db.tables(*TABLES), GAPS, "tellers <> 0 OR branches <> 0",
                       "--replica", self.jetstream([self.clients]))
        self.assert_no_alarm(lambda: None)

    def test_two_groupings_of_a_partitioned_topic_never_differ(self):
        orders = NatsOrders(self, inputs=2, keyed=False)
        self.start_job(
            f"CREATE TABLE o (customer TEXT, total BIGINT) WITH (uri = '{orders.uri}');",
            """SELECT * FROM
               (SELECT sum(s) AS x FROM (SELECT sum(total) AS s FROM o GROUP BY customer) a) a,
               (SELECT sum(s) AS y FROM (SELECT sum(total) AS s FROM o GROUP BY total) b) b""",
            "x <> y")
        self.assert_no_alarm(lambda: orders.send(10))


if __name__ == "__main__":
    unittest.main()
