"""With --from-now, a changed query keeps its state and its sinks' rows."""
import contextlib
import csv
import json
import os
import random
import signal
import sqlite3
import unittest
from unittest import mock

from brokers import NatsServer
from program import ProgramTest

TABLE = """CREATE TABLE t (id BIGINT, k TEXT, v BIGINT, w BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts) WITH (path = 't.csv');"""
MINUTES = "tumble(t, ts, INTERVAL '1' MINUTE)"
BUSY = f"SELECT min(id) AS id, count(*) AS n FROM {MINUTES} GROUP BY window_start, k HAVING "
# SQLite runs the same queries, with a filter that depends on when each row arrived.
QUERIES = {
    "plain": "SELECT id, k FROM t {}",
    "grouped": "SELECT k, count(*) AS n, sum(w) AS s FROM t {} GROUP BY k",
    "total": "SELECT count(*) AS n FROM t {}",
    "twice": "SELECT n, count(*) FROM (SELECT k, max(w) AS n FROM t {} GROUP BY k) x GROUP BY n",
    "joined": "SELECT a.id, b.k FROM (SELECT * FROM t {}) a JOIN t b ON b.id = a.w",
    "best": "SELECT id, w FROM t {} ORDER BY w DESC, id LIMIT 3",
    "different": "SELECT DISTINCT w, k FROM t {}",
}
FILTERS = ["", "v > 3", "v > 6", "w < 5", "k <> 'k1' AND v < 8", "id % 2 = 0 OR w = 1"]


class FromNow(ProgramTest):
    def setUp(self):
        super().setUp()
        self.rows, self.random = [], random.Random(int(os.environ.get("FORESHARD_SEED", 1)))
        self.append("t.csv", "id,k,v,w,ts")

    def feed(self, count, minute=0, key=None):
        for _ in range(count):
            self.rows.append((len(self.rows), key or f"k{self.random.randrange(5)}",
                              self.random.randrange(10), self.random.randrange(10)))
            self.append("t.csv", "%d,%s,%d,%d," % self.rows[-1] + f"2026-03-01 10:{minute:02}:30")

    @staticmethod
    def job(**views):
        return "--nodes", "2", "--shards", "2", "--query", TABLE + "".join(
            f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in views.items())

    def sql(self, *flags, code=0, **views):
        return self.finish("--keep-open", *self.job(**views), *flags, code=code)

    def model(self, query):
        with contextlib.closing(sqlite3.connect(":memory:")) as model:
            model.execute("CREATE TABLE t (id, k, v, w)")
            model.executemany("INSERT INTO t VALUES (?, ?, ?, ?)", self.rows)
            return sorted(list(map(str, row)) for row in model.execute(query))

    def sunk(self, column):
        return sorted(int(row[column]) for row in csv.DictReader(self.read("out.csv").split()))

    def test_each_row_passes_the_filter_of_its_time(self):
        passed = {name: [] for name in QUERIES}
        for _ in range(6):
            first, views = len(self.rows), {}
            self.feed(20)
            for name, query in QUERIES.items():
                condition = self.random.choice(FILTERS)
                views[name] = query.format(condition and "WHERE " + condition)
                passed[name].append(f"id BETWEEN {first} AND {first + 19} AND ({condition or 1})")
            self.sql("--from-now", **views)
        for name, query in QUERIES.items():
            self.assertEqual(sorted(self.results("--view", name)[1:]),
                             self.model(query.format("WHERE " + " OR ".join(passed[name]))), name)
        self.call("verify", "--data", "data")
        self.sql("--reprocess", **views)
        self.assertEqual(sorted(self.results("--view", "plain")[1:]), self.model(views["plain"]))

    def test_a_sink_continues_through_kills_and_resink_repeats_both_definitions(self):
        sink = "--sink", "csv:out.csv"
        self.feed(3)
        self.sql(*sink, v="SELECT id AS x FROM t")
        self.feed(3)
        changed = "SELECT 10 * id AS x FROM t WHERE id <> 4"
        plan = json.loads(self.sql(*sink, "--from-now", "--dry-run", "--json", v=changed).stdout)
        self.assertEqual((plan["action"], plan["kept"]), ("apply", ["v"]))
        for point in "change.built", "change.committed":
            with mock.patch.dict(os.environ, FORESHARD_CRASH_AT=point + ":1"):
                self.sql(*sink, "--from-now", code=-signal.SIGKILL, v=changed)
        self.sql(*sink, "--from-now", "--reprocess", v=changed)
        self.assertEqual(self.sunk("x"), [0, 1, 2, 30, 50])
        self.call("resink", "--data", "data")
        self.assertEqual(self.sunk("x"), [0, 1, 2, 30, 50])

    def test_a_new_threshold_applies_to_open_windows_and_not_to_undelivered_closed_ones(self):
        server = NatsServer(self)
        sink = "--sink", f"nats:{server.address}/out"
        self.feed(2, 0, "a")
        self.sql(*sink, v=BUSY + "count(*) > 1")
        server.kill()
        self.feed(2, 1, "a")
        self.feed(2, 1, "b")
        engine = self.start(*self.job(v=BUSY + "count(*) > 1"), *sink, "--policy", "fixed:600000")
        self.wait_for(lambda: self.status() and self.results()[1:] == [["0", "2"]])
        engine.kill()
        engine.wait()
        server.start()
        self.feed(1, 1, "b")
        self.feed(1, 2)

        self.sql(*sink, "--from-now", v=BUSY + "count(*) > 2")

        self.assertEqual(sorted(json.loads(one.value)["id"] for one in server.client().read("out")),
                         [0, 4])
        self.assertEqual(sorted(self.results()[1:]), [["0", "2"], ["4", "3"]])
        self.call("verify", "--data", "data")
        self.call("resink", "--data", "data", "--sink", "csv:out.csv", code=3)
        refused = self.sql(*sink, "--from-now", code=2, v=BUSY + "sum(w) > 2")
        self.assertIn("cannot continue because its keys, aggregates", refused.stderr)

    def test_a_threshold_between_two_stages_changes_after_merges_and_splits(self):
        total = f"SELECT sum(n) AS n FROM ({BUSY} count(*) > %d) x"
        engine = self.start(*self.job(v=total % 1))
        for minute, shards in enumerate((1, 3)):
            for key in "abcdef":
                self.feed(2, minute, key)
            self.wait_for(lambda: self.ctl("reshard", shards).returncode == 0)
            self.wait_for(lambda: len(self.status()["shards"]) == 1 + 2 * shards)
        self.wait_for(lambda: self.status()["records_applied"] == 24)
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.feed(1, 1, "a")
        self.feed(1, 2)

        self.finish(*self.job(v=total % 2)[-2:], "--from-now")

        self.assertEqual(self.results()[1:], [["15"]])
        self.call("verify", "--data", "data")

    def test_a_change_that_the_state_cannot_follow_is_refused_with_its_cause(self):
        stored = "SELECT v AS x, sum(w) AS n FROM t GROUP BY 1"
        self.feed(20)
        self.sql(a=stored)
        for changed, cause in ((stored.replace("v AS", "id AS"), "keys, aggregates"),
                               (stored.replace("(w)", "(2 * w)"), "keys, aggregates"),
                               (stored.replace("AS n", "AS n, min(k)"), "its columns"),
                               (stored + " HAVING sum(w) > 9", "updated or deleted")):
            self.assertRegex(self.sql("--from-now", code=2, a=changed).stderr,
                             f"cannot continue because .*{cause}.*--reprocess")
        self.assertEqual(sorted(self.results()[1:]), self.model(stored))


if __name__ == "__main__":
    unittest.main()
