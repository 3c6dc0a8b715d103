"""Jobs of several stages give exact results through crashes, moves, splits and merges."""
import collections
import contextlib
import json
import os
import random
import signal
import sqlite3
import sys
import unittest
from unittest import mock

from program import ROOT, SKIP_ERRORS, ProgramTest, rows_of

sys.path.append(str(ROOT / "tests/cluster"))
from machines import ClusterTest, Feed  # noqa: E402

START = 1_772_359_200_000
TABLE = """CREATE TABLE t (id BIGINT, k BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = 'csv:t.csv'{});
"""
# A retraction that is lost, repeated or early changes this result.
COUNTS = """SELECT n, count(*) AS keys FROM (SELECT {0}, count(*) AS n FROM t GROUP BY {0}) AS c
    GROUP BY n"""
# So does a watermark that overtakes a row.
PEAKS = """WITH w AS (SELECT k, window_start, window_end, count(*) AS n, min(id) AS id
    FROM tumble(t, ts, INTERVAL '2' SECOND) GROUP BY k, window_start, window_end
), peak AS (SELECT window_start, window_end, max(n) AS n, sum(n) AS total FROM w
    GROUP BY window_start, window_end)
SELECT w.id, w.n, total FROM w JOIN peak p
    ON w.window_start = p.window_start AND w.window_end = p.window_end AND w.n >= p.n"""
VIEWS = f"""CREATE MATERIALIZED VIEW counts AS {COUNTS.format("k")};
CREATE MATERIALIZED VIEW peaks AS {PEAKS};"""
JOB = ("--query", TABLE.format("") + VIEWS, "--shards", "2", "--nodes", "2")


def counts_of(keys):
    return sorted(collections.Counter(collections.Counter(keys).values()).items())


def numbers_in(rows):
    return sorted(tuple(map(int, row)) for row in rows[1:])


class StageFaults(ProgramTest):
    def setUp(self):
        super().setUp()
        self.rows, self.chance = [], random.Random(1)
        self.append("t.csv", "id,k,ts")

    def add_rows(self, count):
        rows = [(n, self.chance.randrange(1 + n % 97), START + 20 * n + self.chance.randrange(900))
                for n in range(len(self.rows), len(self.rows) + count)]
        self.rows += rows
        self.append("t.csv", *(",".join(map(str, row)) for row in rows))

    def peaks(self):
        windows = collections.defaultdict(lambda: collections.defaultdict(list))
        for number, key, time in self.rows:
            windows[time // 2000][key].append(number)
        return sorted((ids[0], len(ids), sum(map(len, keys.values())))
                      for keys in windows.values() for ids in keys.values()
                      if len(ids) == max(map(len, keys.values())))

    def view(self, name="result"):
        done = self.call("results", "--data", "data", "--view", name, code=None)
        return numbers_in(rows_of(done.stdout))

    def until(self, condition):
        return self.wait_for(lambda: (status := self.status()) and condition(status) and status)

    def stop(self, engine):
        engine.send_signal(signal.SIGINT)
        self.assertEqual(engine.wait(120), 0)

    def assert_finishes_exactly(self):
        stages = json.loads(self.finish(*JOB).stdout)["stages"]
        self.assertEqual(self.view("counts"), counts_of(row[1] for row in self.rows))
        self.assertEqual(self.view("peaks"), self.peaks())
        self.assertEqual({(stage["late"], stage["unmatched"]) for stage in stages}, {(0, 0)})
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("t.csv"))
        self.call("verify", "--data", "data")

    def reshard(self, command, stage, shards):
        self.add_rows(300)
        own = [shard["id"] for shard in self.wait_for(self.status)["shards"]
               if shard["stage"] == stage and shard["slots"]]
        if len(own) == (3 if command == "split" else 2):
            return True
        return self.ctl(command, *self.chance.sample(own, shards)).returncode == 0

    def test_splits_merges_moves_and_kills(self):
        for command, shards in (("split", 1), ("merge", 2)):
            engine = self.start(*JOB, "--rate", "3000", "--policy", "fixed:100",
                                "--drill", "move:150")
            for stage in self.until(lambda status: status["shards"])["stages"]:
                self.wait_for(lambda: self.reshard(command, stage["stage"], shards))
                if stage["stage"] == 3:
                    self.wait_for(lambda: self.ctl("drill", "kill-node", 1).returncode == 0)
            self.assertIsNone(engine.poll())
            engine.kill()
            engine.wait()
        self.assert_finishes_exactly()

    def test_a_stop_drains_every_stage_and_leaves_windows_open(self):
        self.add_rows(5000)
        engine = self.start(*JOB, "--rate", "3000")
        self.until(lambda status: status["records_applied"] > 500)
        self.stop(engine)
        read = self.call("rebuild", "--data", "data").stdout.count("\n") - 1
        self.assertEqual(self.view("counts"), counts_of(row[1] for row in self.rows[:read]))
        watermark = max(row[2] for row in self.rows[:read]) - 1000
        self.assertEqual(self.view("peaks"), [peak for peak in self.peaks()
                                              if self.rows[peak[0]][2] // 2000 < watermark // 2000])
        self.assert_finishes_exactly()

    def test_low_disk_space_holds_outputs_back_until_a_stop(self):
        self.add_rows(300)
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT="batch.durable:1"):
            self.finish(*JOB, "--rate", "max", code=-signal.SIGKILL)
        engine = self.start(*JOB, "--disk-reserve", str(1 << 49))
        self.until(lambda status: status["source"]["problem_code"] == "disk-low"
                   and status["stages"][0]["rows_out"] > 0)
        self.assertEqual(self.view("counts"), [])
        self.stop(engine)
        self.assertEqual(self.view("counts"), counts_of(row[1] for row in self.rows))

    def test_an_idle_source_closes_the_windows_of_every_stage(self):
        self.add_rows(500)
        self.start("--query", TABLE.format(", idle = '100ms'") + PEAKS)
        self.wait_for(lambda: self.view() == self.peaks())

    def test_arrival_windows_lose_no_row_after_the_end_of_an_earlier_run(self):
        job = ("--query", TABLE.format("") + """
            WITH received AS (SELECT k, proctime() AS arrival FROM t)
            SELECT sum(n) FROM (SELECT count(*) AS n
                FROM tumble(received, arrival, INTERVAL '0.2' SECOND)
                GROUP BY k, window_start, window_end) AS w""")
        self.add_rows(300)
        self.finish(*job)
        self.assertEqual(self.view(), [(300,)])
        self.add_rows(900)
        self.start(*job, "--rate", "3000")
        self.wait_for(lambda: self.view() == [(1200,)])

    def test_value_errors_are_counted_once_across_restarts(self):
        for _ in range(2):
            self.add_rows(200)
            job = SKIP_ERRORS + TABLE.format("") + "SELECT sum(id / k) FROM t"
            report = self.finish("--query", job).stdout
        stage = json.loads(report)["stages"][0]
        self.assertEqual(stage["value_errors"], sum(row[1] == 0 for row in self.rows))
        self.assertIn("zero", stage["first_value_error"])

    def change_labels(self, script):
        with contextlib.closing(sqlite3.connect(self.folder / "labels.db", 60)) as database:
            database.executescript(script)

    def survive_an_outage_of_the_lookup(self, rows, during):
        """Rows that were looked up before the outage keep their values."""
        self.change_labels("""CREATE TABLE labels AS WITH RECURSIVE n(id) AS (
            SELECT 0 UNION SELECT id + 1 FROM n WHERE id < 999) SELECT id, 1 AS label FROM n""")
        job = ("--query", TABLE.format("") + f"""CREATE TABLE labels (id BIGINT, label BIGINT)
            WITH (connector = 'sqlite', path = 'labels.db', table = 'labels');
            SELECT label, count(*) FROM {rows} AS r JOIN labels l ON l.id = r.id GROUP BY label""")
        self.add_rows(100)
        engine = self.start(*job)
        self.wait_for(lambda: self.view() == [(1, 100)])
        self.change_labels("ALTER TABLE labels RENAME TO hidden")
        self.add_rows(200)
        status = self.until(lambda status: status["source"]["problem_code"] == "lookup-unavailable")
        self.assertIn("labels", status["source"]["problem"])
        during(engine)
        self.change_labels("UPDATE hidden SET label = 2; ALTER TABLE hidden RENAME TO labels")
        if engine.poll() is not None:
            self.start(*job)
        self.wait_for(lambda: self.view() == [(1, 100), (2, 200)])
        self.until(lambda status: not status["source"]["problem"])

    def test_source_rows_wait_for_their_lookup(self):
        self.survive_an_outage_of_the_lookup("t", lambda engine: None)

    def test_a_stop_leaves_those_rows_to_the_next_run(self):
        self.survive_an_outage_of_the_lookup("t", self.stop)

    def test_outputs_of_a_stage_wait_for_their_lookup(self):
        self.survive_an_outage_of_the_lookup(
            "(SELECT a.id FROM t a JOIN t b ON a.id = b.id)", lambda engine: None)


class StagesInACluster(ClusterTest):
    def test_a_new_leader_resumes_the_exchange_from_the_replica(self):
        hosts = self.hosts(3)
        query = """CREATE TABLE t (vendorId TEXT) WITH (uri = 'zmq:tcp://127.0.0.1:1');
            """ + COUNTS.format("vendorId")
        self.found(hosts, ("edge,node", "edge,node", "control"),
                   "--replica", self.jetstream(hosts[:1]),
                   query=query, shards=2, source=None, key=None, value=None)
        feed = Feed(self, 1000)
        self.goes_on()
        self.leader().end()
        self.goes_on()
        self.assertEqual(feed.finish(), 0)
        wanted = counts_of(json.loads(line)["vendorId"] for line in feed.lines)
        self.wait_for(lambda: wanted == numbers_in(rows_of(
            self.leader().call("results", check=False).stdout)))


if __name__ == "__main__":
    unittest.main()
