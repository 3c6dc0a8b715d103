"""Jobs stay exact on the paths that only large blocks and large states take."""
import contextlib
import csv
import json
import os
import random
import re
import signal
import sqlite3
import unittest
from unittest import mock

from postgres import Postgres
from program import SKIP_ERRORS, ProgramTest, rows_of

START = 1_772_359_200_000
ROTATED = "plain=true&rotate=1kB"
TABLE = """CREATE TABLE t (id BIGINT, ts TIMESTAMP, k TEXT, v BIGINT, note TEXT{})
    WITH (path = 'in.csv');"""
TIMED = TABLE.format(", WATERMARK FOR ts AS ts - INTERVAL '1' SECOND")
FIGURES = "count(*), count(v), sum(v), min(v), max(note), count(*) FILTER (WHERE v > 50)"


class LargeBlocks(ProgramTest):
    def setUp(self):
        super().setUp()
        self.chance, self.count = random.Random(1), 0
        self.oracle = sqlite3.connect(":memory:")
        self.addCleanup(self.oracle.close)
        self.oracle.execute("CREATE TABLE t (id, ts, k, v, note)")
        self.append("in.csv", "id,ts,k,v,note")

    def feed(self, count):
        rows = [(n, START + n + self.chance.randrange(900), self.chance.choice([None, *"abcdefg"]),
                 self.chance.choice([None, self.chance.randrange(100)]),
                 self.chance.randbytes(30).hex()) for n in range(self.count, self.count + count)]
        self.count += count
        self.oracle.executemany("INSERT INTO t VALUES (?, ?, ?, ?, ?)", rows)
        with open(self.folder / "in.csv", "a") as file:
            csv.writer(file, lineterminator="\n").writerows(rows)

    def assert_rows(self, rows, query):
        wanted = (["" if one is None else str(one) for one in row]
                  for row in self.oracle.execute(query))
        self.assertTrue(sorted(rows) == sorted(wanted), query)

    def view(self, name):
        return self.results("--view", name)[1:]

    def crash_at(self, point, *job):
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT=point):
            engine = self.start(*job)
        self.assertEqual(engine.wait(120), -signal.SIGKILL, point)

    def megabytes(self, folder):
        return sum(path.stat().st_size for path in (self.folder / folder).rglob("*.seg")) / 1e6

    def test_aggregates_that_differ_by_filter_share_their_grouping(self):
        self.feed(30_000)
        filters = ["v > 50", "v < 10", "k = 'a'", "v > 100", "v > 0", "id % 2 = 0"]
        queries = [f"SELECT {key}, {FIGURES} FROM t WHERE {where} GROUP BY 1"
                   for key in ("k", "id / 2") for where in filters]
        # The filters of the first two guard the division. The third one's rows cause value errors.
        queries += [f"SELECT 100 / v, count(*) FROM t WHERE v > {v} GROUP BY 1" for v in (0, 5)]
        queries += [f"SELECT 200 / v, count(*) FROM t WHERE v >= {v} GROUP BY 1" for v in (0, 5)]
        job = "--query", SKIP_ERRORS + TABLE.format("") + "".join(
            f"CREATE MATERIALIZED VIEW v{i} AS {query};" for i, query in enumerate(queries))
        self.crash_at("frame.apply.after:3", *job)
        stages = json.loads(self.finish(*job).stdout)["stages"]
        for i, query in enumerate(queries):
            self.assert_rows(self.view(f"v{i}"), query)
        [(zeros,)] = self.oracle.execute("SELECT count(*) FROM t WHERE v = 0")
        self.assertEqual([stage["value_errors"] for stage in stages], [0] * 14 + [zeros, 0])
        [(large,)] = self.oracle.execute("SELECT count(*) FROM t WHERE v > 50")
        self.assertEqual(stages[0]["rows_in"], large)

    def test_workers_pre_aggregate_without_changing_results_counts_or_trails(self):
        self.feed(30_000)
        job = "--query", TIMED + f"""
            CREATE MATERIALIZED VIEW keyed AS SELECT k, {FIGURES} FROM t GROUP BY k;
            CREATE MATERIALIZED VIEW overall AS SELECT {FIGURES} FROM t;
            CREATE MATERIALIZED VIEW tumbling AS SELECT k, {FIGURES}
                FROM tumble(t, ts, INTERVAL '2' SECOND) GROUP BY k, window_start, window_end;
            CREATE MATERIALIZED VIEW hopping AS SELECT {FIGURES}
                FROM hop(t, ts, INTERVAL '2' SECOND, INTERVAL '4' SECOND)
                GROUP BY window_start, window_end"""
        self.crash_at("frame.apply.after:3", *job)
        stages = json.loads(self.finish(*job).stdout)["stages"]
        self.assertEqual({(stage["rows_in"], stage["late"]) for stage in stages}, {(30_000, 0)})
        self.assert_rows(self.view("keyed"), f"SELECT k, {FIGURES} FROM t GROUP BY k")
        self.assert_rows(self.view("overall"), f"SELECT {FIGURES} FROM t")
        self.assert_rows(self.view("tumbling"), f"SELECT k, {FIGURES} FROM t GROUP BY k, ts / 2000")
        self.assert_rows(self.view("hopping"), f"""SELECT {FIGURES} FROM t,
            (SELECT 0 AS back UNION SELECT 1) GROUP BY ts / 2000 - back""")
        trail = self.call("locate", "--data", "data", "--offset", 12_345).stdout
        self.assertEqual(trail.count("(pre-aggregated)"), 4, trail)

    def test_a_block_with_a_late_row_is_not_pre_aggregated(self):
        self.feed(10_000)
        self.append("in.csv", f"-1,{START},a,1,late")
        self.feed(10_000)
        done = self.finish("--query", TIMED + """SELECT count(*)
            FROM tumble(t, ts, INTERVAL '2' SECOND) GROUP BY window_start, window_end""")
        self.assertEqual(json.loads(done.stdout)["stages"][0]["late"], 1)
        self.assert_rows(self.view("result"), "SELECT count(*) FROM t GROUP BY ts / 2000")

    def test_texts_are_stored_once_and_replayed_from_their_source_records(self):
        job = "--query", TABLE.format("") + """CREATE TABLE o WITH (path = 'o.csv', plain = 'true');
            INSERT INTO o SELECT note, id, k FROM t"""
        for point in "batch.durable:1", "frame.apply.after:4", "write.half:9", "sync.after:14":
            self.feed(20_000)
            self.crash_at(point, *job)
        self.finish(*job)
        header, *rows = rows_of(self.read("o.csv"))
        self.assertEqual(header, ["note", "id", "k"])
        self.assert_rows(rows, "SELECT note, id, k FROM t")
        size = len(self.read("in.csv")) / 1e6
        self.assertLess(self.megabytes("data/box"), 1.5 * size)
        self.call("verify", "--data", "data")
        self.assertIn("no checksums", self.call("sink", "--verify", "o.csv", code=2).stderr)
        self.call("resink", "--data", "data", "--sink", "csv:o.csv?plain=true")
        self.assert_rows(rows_of(self.read("o.csv"))[1:], "SELECT note, id, k FROM t")

    def test_plain_json_has_only_the_columns_and_a_file_keeps_its_form(self):
        self.append("in.csv", f'1,{START},"a""b",,x')
        job = "--query", TABLE.format("") + "SELECT k, v AS _n, ts FROM t", "--sink"
        self.finish(*job, "jsonl:o.jsonl?plain=true")
        self.assertEqual(self.read("o.jsonl"),
                         '{"k":"a\\"b","_n":null,"ts":"2026-03-01T10:00:00.000"}\n')
        self.assertIn("contains plain jsonl", self.finish(*job, "jsonl:o.jsonl", code=2).stderr)

    def test_rewriting_a_plain_sink_replaces_its_rotated_files_and_keeps_its_form(self):
        self.feed(2000)
        for form in "csv", "jsonl":
            def ids(form=form):
                return sorted(int(one) for file in self.folder.glob(f"o*.{form}") for one in
                              re.findall(r'(?m)^(?:{"id":)?(\d+)}?$', file.read_text()))
            query = TABLE.format("") + "SELECT id FROM t"
            run = "run", "--until-end", "--data", form, "--sink", f"{form}:o.{form}?{ROTATED}"
            self.call(*run, "--query", query)
            self.assertTrue((self.folder / f"o.000001.{form}").exists())
            self.call(*run, "--query", query + " WHERE id < 1500", "--reprocess")
            self.assertEqual(ids(), list(range(1500)))
            self.call("resink", "--data", form)
            self.assertEqual(ids(), list(range(1500)))

    def test_a_table_keyed_by_rank_is_exact_when_over_works_in_portions(self):
        query = "SELECT row_number() OVER (ORDER BY id DESC) AS place, id, note FROM t"
        job = "--query", TABLE.format("") + f"""CREATE TABLE o (place BIGINT PRIMARY KEY, id BIGINT,
            note TEXT) WITH (connector = 'sqlite', path = 'o.db'); INSERT INTO o {query}"""
        for rows in 40_000, 10:
            self.feed(rows)
            self.finish(*job)
        with contextlib.closing(sqlite3.connect(self.folder / "o.db")) as sink:
            rows = sink.execute("SELECT place, id, note FROM o").fetchall()
        self.assert_rows([list(map(str, row)) for row in rows], query)

    def test_a_variance_recovers_when_a_huge_value_leaves_its_frame(self):
        self.feed(5)
        self.finish("--query", SKIP_ERRORS + TABLE.format("") + """SELECT id, var_samp(CASE id
            WHEN 0 THEN 1e155::float8 ELSE id END) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t""")
        self.assertEqual([row[1] for row in self.view("result")], ["", "", "0.5", "0.5", "0.5"])

    def test_large_checkpoints_of_shards_that_share_a_node_restore(self):
        query = "SELECT note, id, count(*) FROM t GROUP BY 1, 2"
        job = "--nodes", "1", "--shards", "2", "--query", TABLE.format("") + query
        self.feed(130_000)
        self.crash_at("checkpoint.store.before:2", *job, "--policy", "fixed:500")
        self.finish(*job)
        self.assertGreater(self.megabytes("data/checkpoint"), 12)
        self.feed(10)
        self.finish(*job)
        self.call("verify", "--data", "data")
        self.assert_rows(self.view("result"), query)

    def test_the_status_names_the_stage_and_key_that_multiply_rows(self):
        self.append("in.csv", *(f"{n},{START},{'hot' if n % 2 else n},1,x" for n in range(1000)))
        query = TABLE.format("") + "SELECT count(*) FROM t JOIN t u USING (k)"
        done = self.finish("--query", query)
        self.assertEqual(self.view("result"), [["250500"]])
        stage = json.loads(done.stdout)["stages"][0]
        self.assertEqual((stage["multiplies_rows"], stage["fan_out_key"]), (True, "hot"))
        self.assertRegex(done.stderr, "join-1.* multiplies rows.* key hot")


class Copy(ProgramTest):
    @classmethod
    def setUpClass(cls):
        cls.server = Postgres(cls)

    def load(self, table, *notes):
        with open(self.folder / "in.csv", "w") as file:
            csv.writer(file).writerows([("id", "note"), *enumerate(notes)])
        self.finish("--query", f"""CREATE TABLE t (id BIGINT, note TEXT) WITH (path = 'in.csv');
            CREATE TABLE {table} WITH (connector = 'postgres', url = '{self.server.conninfo}');
            INSERT INTO {table} SELECT * FROM t""")

    def test_texts_arrive_unchanged(self):
        self.server.sql("""CREATE TABLE texts (id int, note text, command text
            DEFAULT substr(current_query(), 1, 4))""")
        notes = "a\tb", "\\N", "\\.", "line\nbreak", "back\\slash", "Zoë"
        self.load("texts", *notes)
        stored = self.server.sql("SELECT jsonb_agg(ARRAY[command, note] ORDER BY id) FROM texts")
        self.assertEqual(json.loads("".join(stored)), [["COPY", note] for note in notes])

    def test_a_rule_still_applies(self):
        self.server.sql("""CREATE TABLE ruled (id int, note text); CREATE TABLE seen (note text);
            CREATE RULE also AS ON INSERT TO ruled DO ALSO INSERT INTO seen VALUES (NEW.note)""")
        self.load("ruled", "x")
        self.assertEqual("".join(self.server.sql("SELECT note FROM seen")).strip(), "x")


if __name__ == "__main__":
    unittest.main()
