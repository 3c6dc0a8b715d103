"""Views share joins and subqueries, joins are reordered, and a job can be large."""
import json
import random
import sqlite3
import unittest

from postgres import Postgres
from program import ProgramTest, rows_of

COLUMNS = {"sales": "id BIGINT PRIMARY KEY, buyer BIGINT, item BIGINT, total BIGINT, note TEXT",
           "buyers": "buyer BIGINT PRIMARY KEY, land TEXT",
           "items": "item BIGINT PRIMARY KEY, kind TEXT"}
TABLES = "".join(f"CREATE TABLE {name} ({columns}) WITH (path = '{name}.jsonl', "
                 "envelope = 'upsert');" for name, columns in COLUMNS.items())
LANDS = "SELECT land, count(*) AS n, sum(total) AS s FROM {} GROUP BY land"
JOINED = "sales JOIN buyers USING (buyer)"
SPENT = "(SELECT buyer, sum(total) AS s FROM sales GROUP BY buyer) b"
VIEWS = {
    "large": LANDS.format(JOINED + " WHERE total > 60"),
    "small": LANDS.format("buyers b JOIN sales s ON s.buyer = b.buyer WHERE total < 20"),
    "noted": LANDS.format(JOINED + " WHERE note LIKE 'a%'"),
    "guarded": LANDS.format(JOINED + " WHERE total <> 0 AND 100 / total > 3"),
    "odd": "SELECT id, land FROM sales LEFT JOIN buyers USING (buyer) WHERE total % 2 = 1",
    "cheap": "SELECT id, land FROM sales LEFT JOIN buyers USING (buyer) WHERE total < 9",
    "most": f"SELECT max(s) AS s FROM {SPENT}",
    "rich": f"SELECT count(*) AS n FROM {SPENT} WHERE s > 300",
    "kinds": """SELECT a.buyer, count(*) AS n FROM sales a JOIN sales b USING (total)
        JOIN items i ON i.item = b.item WHERE kind = 'k1' GROUP BY a.buyer"""}


def job_of(views, setting=""):
    return "--query", setting + TABLES + "".join(
        f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in views.items())


class SharedTest(ProgramTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def setUp(self):
        super().setUp()
        self.chance, self.tables = random.Random(1), {name: {} for name in COLUMNS}
        self.change(400)

    def put(self, table, key, row):
        self.tables[table][row[key]] = line = row
        if self.chance.random() < 0.15:
            del self.tables[table][row[key]]
            line = {"_key": json.dumps({key: row[key]}), "_tombstone": True}
        self.append(f"{table}.jsonl", json.dumps(line))

    def change(self, count):
        below = self.chance.randrange
        for _ in range(count):
            self.put("sales", "id", {"id": below(300), "buyer": below(40), "item": below(12),
                                     "total": below(100), "note": "ab"[below(2)] * 200})
        for _ in range(count // 8):
            self.put("buyers", "buyer", {"buyer": below(40), "land": f"l{below(5)}"})
        for _ in range(count // 20):
            self.put("items", "item", {"item": below(12), "kind": f"k{below(3)}"})

    def answer(self, query):
        script = "".join(
            f"""CREATE TEMP TABLE {name} ({COLUMNS[name]}); INSERT INTO {name} SELECT * FROM
            json_populate_recordset(NULL::{name}, $j${json.dumps(list(rows.values()))}$j$);"""
            for name, rows in self.tables.items())
        rows = rows_of(self.postgres.script(f"{script} COPY ({query}) TO STDOUT (FORMAT csv);"))
        self.assertTrue(rows)
        return rows

    def assert_views(self, views):
        for name, query in views.items():
            self.assertCountEqual(self.results("--view", name)[1:], self.answer(query), name)


class Sharing(SharedTest):
    def explain(self, setting=""):
        return self.call("explain", *job_of(VIEWS, setting)).stdout

    def test_explain_gives_the_reasons(self):
        for reason in ("computes 4 equal joins once; their differing filters follow it",
                       "computes 2 equal joins once", "computes 2 equal subqueries once",
                       "ordered by table sizes and filters"):
            self.assertIn("reason: " + reason, self.explain())
        self.assertNotIn("reason:", self.explain("SET plan = 'written';"))
        self.assertIn("'optimized'",
                      self.call("explain", *job_of(VIEWS, "SET plan = 'x';"), code=2).stderr)

    def test_results_stay_exact_through_splits_moves_and_a_kill(self):
        job = *job_of(VIEWS), "--shards", "1", "--nodes", "2", "--policy", "fixed:50"
        engine = self.start(*job)
        shards = self.wait_for(lambda: (self.status() or {}).get("shards"))
        for shard in shards[1:]:
            self.change(20)
            command = ("split", shard["id"]) if shard["id"] % 2 else (
                "move", shard["id"], 1 - shard["node"])
            self.wait_for(lambda c=command: self.ctl(*c).returncode == 0)
        engine.kill()
        engine.wait()
        self.change(100)
        report = json.loads(self.finish(*job).stdout)
        self.assertEqual({(stage["first_value_error"], stage["unmatched"])
                          for stage in report["stages"]}, {("", 0)})
        self.assert_views(VIEWS)
        self.call("verify", "--data", "data")

    def test_shared_stages_spill(self):
        job = *job_of(VIEWS), "--state-memory", "2MB"
        for n in range(300, 20_000):
            self.put("sales", "id", {"id": n, "buyer": n % 5000, "item": 12, "total": 100 + n,
                                     "note": "a" * 200})
        self.finish(*job)
        self.change(100)
        nodes = json.loads(self.finish(*job).stdout)["nodes"]
        self.assertTrue(any(node["state_spilled_bytes"] for node in nodes))
        self.assert_views(VIEWS)

    def test_a_plan_outlives_the_sizes_that_it_was_chosen_for(self):
        views = {"kinds": VIEWS["kinds"]}
        self.finish(*job_of(views))
        for _ in range(20_000):
            self.put("items", "item", {"item": self.chance.randrange(12), "kind": "k1"})
        self.assertIn("unchanged", self.finish(*job_of(views), "--dry-run").stdout)
        self.finish(*job_of(views))
        self.assert_views(views)

    def test_views_join_and_leave_a_shared_stage(self):
        for names in (["large"], ["large", "small"], ["large", "small", "noted"],
                      ["small", "noted"], ["noted"]):
            views = {name: VIEWS[name] for name in names}
            self.change(40)
            self.finish(*job_of(views), *([] if "large" in names else ["--reprocess"]))
            self.assert_views(views)

    def test_a_job_with_the_written_plan_keeps_it(self):
        views = {name: VIEWS[name] for name in ("large", "small")}
        before = json.loads(self.finish(*job_of(views, "SET plan = 'written';")).stdout)["stages"]
        self.change(40)
        self.assertEqual(len(json.loads(self.finish(*job_of(views)).stdout)["stages"]), len(before))
        self.assert_views(views)


class OnCluster(SharedTest):
    def test_a_plan_that_needs_compression_runs_through_shuffles(self):
        views = VIEWS | {f"v{n}": LANDS.format(f"{JOINED} WHERE total > {n}") for n in range(80)}
        self.append("job.sql", job_of(views)[1])
        self.append("job.toml", "[run]", 'sql = "job.sql"', 'predictor = "off"')
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--config", "job.toml", "--data", "c", "--machines", 1,
                  "--partitions", 2)
        self.change(100)
        for name in *VIEWS, "v0", "v79":
            wanted = sorted(self.answer(views[name]))
            self.wait_for(lambda n=name, rows=wanted: rows == sorted(rows_of(self.call(
                "results", "--connect", "ipc://c/m0/ctl.sock", "--view", n, code=None).stdout)[1:]))


class Appended(ProgramTest):
    def test_locate_and_rebuild_follow_a_shared_join(self):
        self.append("t.csv", "k,v", "1,5", "2,50", "3,500")
        self.finish("--query", """CREATE TABLE t (k BIGINT, v BIGINT) WITH (path = 't.csv');
            CREATE MATERIALIZED VIEW a AS SELECT sum(y.v) FROM t x JOIN t y USING (k) WHERE x.v > 9;
            CREATE MATERIALIZED VIEW b AS SELECT max(y.k) FROM t x JOIN t y USING (k) WHERE x.v < 99
            """)
        for offset, stages in (1, {1, 3}), (2, {1, 2, 3}), (3, {1, 2}):
            found = json.loads(
                self.call("locate", "--data", "data", "--offset", offset, "--json").stdout)
            self.assertEqual({hit.get("stage") for hit in found["hits"]} - {None}, stages)
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("t.csv"))

    def test_a_filter_after_a_shared_join_cannot_change_from_now_on(self):
        self.append("t.csv", "k,v", "1,1", "1,9")
        job = """CREATE TABLE t (k BIGINT, v BIGINT) WITH (path = 't.csv');
            CREATE MATERIALIZED VIEW a AS SELECT x.v FROM t x JOIN t y USING (k) WHERE x.v > {};
            CREATE MATERIALIZED VIEW b AS SELECT x.v FROM t x JOIN t y USING (k)"""
        self.finish("--query", job.format(5))
        self.assertIn("a join that other outputs share",
                      self.finish("--query", job.format(0), "--from-now", code=2).stderr)

    def test_the_status_of_many_views_counts_records_at_once(self):
        self.append("t.csv", "k,v", "1,1")
        table = "CREATE TABLE t (k BIGINT, v BIGINT) WITH (path = 't.csv');"
        self.start("--query", table + "".join(
            f"CREATE MATERIALIZED VIEW v{n} AS SELECT sum(v + {n}) FROM t;" for n in range(400)))
        # Two reports of the edge for each stage would take longer than wait_for() does.
        self.wait_for(lambda: (self.status() or {}).get("records_applied"))

    def test_a_job_has_256_stages_200_sources_and_64_sinks(self):
        text = ""
        for n in range(200):
            self.append(f"t{n}.csv", "k,v", f"a,{n}")
            text += f"""CREATE TABLE t{n} (k TEXT, v BIGINT) WITH (path = 't{n}.csv');
                CREATE MATERIALIZED VIEW v{n} AS SELECT k, sum(v) AS v FROM t{n} GROUP BY k;"""
        for n in range(136, 200):
            text += f"""CREATE TABLE out{n} WITH (uri = 'sqlite:out{n}.db?table=result');
                INSERT INTO out{n} SELECT max(v) AS v FROM t{n};"""
        self.append("job.sql", text)
        self.finish("--sql", "job.sql")
        self.append("t199.csv", "a,1000")
        self.assertEqual(len(json.loads(self.finish("--sql", "job.sql").stdout)["stages"]), 264)
        for n, total in (0, 0), (31, 31), (64, 64), (199, 1199):
            self.assertEqual(self.results("--view", f"v{n}")[1:], [["a", str(total)]])
        for n, most in (136, 136), (199, 1000):
            database = sqlite3.connect(self.folder / f"out{n}.db")
            self.addCleanup(database.close)
            self.assertEqual(list(database.execute("SELECT v FROM result")), [(most,)])
        self.call("verify", "--data", "data")


if __name__ == "__main__":
    unittest.main()
