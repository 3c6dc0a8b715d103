"""`results`, `locate`, `verify` and `rebuild` read the data directory of a SQL job."""
import json
import sqlite3
import unittest

from program import ProgramTest

START = 1_772_359_200_000
TABLE = """CREATE TABLE t (id BIGINT, k BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = 'csv:t.csv');
"""
WINDOWS = """SELECT k, window_end, count(*) AS n FROM tumble(t, ts, INTERVAL '10' SECOND)
    GROUP BY k, window_start, window_end"""


class Views(ProgramTest):
    def add_rows(self, first, end):
        """Row n has the offset n + 1, the key n % 5 and the time n seconds."""
        header = [] if first else ["id,k,ts"]
        self.append("t.csv", *header,
                    *(f"{n},{n % 5},{START + 1000 * n}" for n in range(first, end)))

    def run_query(self, query, rows, *flags):
        self.add_rows(0, rows)
        self.finish("--query", TABLE + query, *flags)

    def refusal(self, *arguments):
        return self.call(*arguments, "--data", "data", code=2).stderr

    def locate(self, offset):
        return json.loads(
            self.call("locate", "--data", "data", "--offset", offset, "--json").stdout)

    def test_rows_are_exact_sorted_and_selected_by_their_types(self):
        self.append("t.csv", "id,price,name,day,ts,paid",
                    "9007199254740993,1234567890123456.79,10,2026-03-02,2026-03-02 10:00:00,true",
                    ",0.10,,,,",
                    "9007199254740992,1234567890123456.78,9,2026-03-01,2026-03-02 09:00:00,false",
                    '-5,,"a,b",2026-03-03,2026-03-03 00:00:00,true')
        self.finish("--query", """CREATE TABLE t (id BIGINT, price DECIMAL(18, 2), name TEXT,
            day DATE, ts TIMESTAMPTZ, paid BOOLEAN) WITH (uri = 'csv:t.csv'); SELECT * FROM t""")
        low, high = "9007199254740992", "9007199254740993"
        for flags, ids in [((), ["-5", low, high, ""]),
                           (("--limit", 2), ["-5", low]),
                           (("--order-by", "ID desc"), [high, low, "-5", ""]),
                           (("--order-by", "price desc", "--limit", 1), [high]),
                           (("--order-by", "name"), [high, low, "-5", ""]),
                           (("--where", "price > 1234567890123456.78"), [high]),
                           (("--where", "ts < '2026-03-02 09:30:00'"), [low]),
                           (("--where", "paid AND day < '2026-03-03'", "--limit", 5), [high]),
                           (("--where", "name IS NULL"), [""]),
                           (("--where", "false"), [])]:
            self.assertEqual([row[0] for row in self.results(*flags)], ["id", *ids], flags)
        self.assertRegex(self.call("results", "--data", "data", "--format", "jsonl").stdout,
                         '{"id":9007199254740993,"price":1234567890123456.79,"name":"10",'
                         '"day":"2026-03-02","ts":"2026-03-02T10:00:00.*Z","paid":true}')
        self.assertIn("price", self.refusal("results", "--where", "prise > 1"))
        self.assertIn("zero", self.refusal("results", "--where", "1 / (id + 5) = 1"))
        for rest in "GROUP BY id", "ORDER BY id DESC", "LIMIT 1":
            self.assertIn("one row", self.refusal("results", "--where", "paid " + rest))

    def test_a_condition_has_the_dialect_of_its_job(self):
        self.append("t.csv", "n,Region", "1,North", "2,South")
        for dialect, rows in ("postgresql", "1,North\n"), ("flink", ""):
            self.call("run", "--data", dialect, "--until-end", "--query",
                      f"SET dialect = '{dialect}'; CREATE TABLE t WITH (path = 't.csv'); TABLE t")
            condition = "Region <> '' AND round(n::float8 / 2) = 0"
            self.assertEqual(self.call("results", "--data", dialect, "--where", condition).stdout,
                             "n,Region\n" + rows)

    def test_a_condition_reads_times_in_the_zone_of_its_job(self):
        self.append("t.csv", "n,seen", "1,2026-03-01 23:30:00Z", "2,2026-03-02 09:30:00Z")
        settings = ["SET TIME ZONE 'Asia/Tokyo'", "SET timezone = '-09:00'",
                    "SET dialect = 'flink'; SET 'table.local-time-zone' = 'Asia/Tokyo'"]
        for data, setting in enumerate(settings):
            with self.subTest(setting):
                self.call("run", "--data", data, "--until-end", "--query", f"""{setting};
                    CREATE TABLE t (n int, seen timestamptz) WITH (path = 't.csv'); TABLE t""")
                condition = "seen BETWEEN '2026-03-02 08:00:00' AND '2026-03-02 10:00:00'"
                found = self.call("results", "--data", data, "--where", condition).stdout
                self.assertEqual([line[0] for line in found.splitlines()], ["n", "1"])

    def test_view_is_chosen_by_name_and_other_queries_are_refused(self):
        self.run_query("""CREATE MATERIALIZED VIEW "Total" AS SELECT count(*) AS n FROM t;
            CREATE MATERIALIZED VIEW ones AS SELECT nullif(k, 0) AS k FROM t WHERE k < 2""", 10)
        first = self.call("results", "--data", "data")
        self.assertEqual(first.stdout, "n\n10\n")
        self.assertIn("views Total, ones: select another with --view", first.stderr)
        self.assertEqual(self.results("--view", "ONES"), [["k"], ["1"], ["1"], [""], [""]])
        self.assertIn("did you mean 'ones'", self.refusal("results", "--view", "one"))
        self.assertIn("use --where", self.refusal("results", "--key", "1"))
        self.assertIn("rebuild --to 3", self.refusal("results", "--as-of", "3"))
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("t.csv"))
        self.assertIn("11 records", self.call("verify", "--data", "data").stdout)

    def test_job_without_a_view_says_where_its_rows_are(self):
        self.run_query("""CREATE TABLE nowhere (k BIGINT) WITH (connector = 'blackhole');
            INSERT INTO nowhere SELECT k FROM t""", 3)
        self.assertIn("read the sink", self.refusal("results"))

    def test_windows_are_replayed_after_a_split_a_merge_and_a_kill(self):
        self.add_rows(0, 25)
        engine = self.start("--query", TABLE + WINDOWS, "--shards", "1", "--policy", "fixed:60000",
                            "--sink", "jsonl:out.jsonl?mode=immediate")
        for rows, command in ((25, ["split", 1]), (45, ["merge", 1, 2])):
            self.wait_for(lambda: self.ctl(*command).returncode == 0)
            self.add_rows(rows, rows + 20)
            self.wait_for(lambda: len(self.results()) == 1 + (rows + 20) // 10 * 5)
        self.wait_for(lambda: "n=2" in self.ctl("tail").stdout)
        self.assertIn("stage 1, ", self.ctl("locate", "--offset", 3).stdout)
        engine.kill()
        engine.wait()
        self.assertEqual([row[::2] for row in self.results()[1:]],
                         [[str(k), "2"] for k in range(5) for _ in range(6)])
        self.call("verify", "--data", "data")

    def test_large_output_of_one_frame_arrives_completely(self):
        self.run_query("""SELECT count(*), count(DISTINCT a), sum(b) FROM (
            SELECT a.text AS a, b.id AS b
            FROM (SELECT k, repeat('x', 1000 + id) AS text FROM t) a JOIN t b ON a.k = b.k) p""",
                       300, "--shards", 1)
        self.assertEqual(self.results()[1], ["18000", "300", str(9000 * 299)])

    def test_lost_table_is_refilled_from_the_checkpoints_of_a_view(self):
        self.run_query("SELECT k, count(*) AS n FROM t GROUP BY k", 10,
                       "--sink", "sqlite:out.db?table=result")
        (self.folder / "out.db").unlink()
        self.call("resink", "--data", "data", "--from-checkpoints")
        database = sqlite3.connect(self.folder / "out.db")
        self.addCleanup(database.close)
        self.assertCountEqual(database.execute("SELECT k, n FROM result"),
                              [(k, 2) for k in range(5)])

    def test_spilled_rows_are_verified_and_recomputed_if_lost(self):
        self.run_query("SELECT id, repeat('x', 1000) AS text FROM t", 2500, "--shards", 1)
        wanted = [[str(n), "x" * 1000] for n in range(2500)]
        self.assertEqual(self.results()[1:], wanted)
        self.assertEqual(self.results("--limit", 2)[1:], wanted[:2])
        lost = next((self.folder / "data/rows").iterdir())
        lost.unlink()
        self.assertIn(lost.name, self.call("verify", "--data", "data", code=4).stderr)
        self.assertEqual(self.results()[1:], wanted)

    def test_locate_follows_a_record_that_an_aggregate_merged(self):
        self.run_query("""SELECT total, count(*) FROM (
            SELECT sum(id) AS total FROM t WHERE id > 0 GROUP BY k) sums GROUP BY total""", 20)
        hits = self.locate(3)["hits"]
        self.assertEqual([(hit.get("stage"), hit["first_offset"], hit["records"]) for hit in hits],
                         [(None, 3, 1), (1, 3, 1), (2, 18, 1)])
        self.assertRegex(hits[2]["line"], r"^insert \S+=38$")
        self.assertIn("no stage has the record", self.locate(1)["message"])

    def test_locate_follows_a_record_through_its_window(self):
        self.run_query(f"""CREATE VIEW w AS {WINDOWS};
            CREATE MATERIALIZED VIEW a AS SELECT n, max(k), max(window_end) FROM w GROUP BY n""",
                       40)
        hit = self.locate(13)["hits"][-1]
        self.assertEqual((hit["stage"], hit["records"]), (2, 1))
        self.assertRegex(hit["line"], "k=2.*10:00:20")

    def test_locate_tells_apart_the_joined_rows_of_windows_that_close_together(self):
        self.run_query(f"""SELECT w.k, max(window_end) FROM (SELECT id FROM t WHERE id < 5) ids
            JOIN ({WINDOWS}) w ON w.k = ids.id GROUP BY w.k""", 40)
        hits = [hit for hit in self.locate(33)["hits"] if hit.get("stage") == 3]
        self.assertEqual([(hit["first_offset"], hit["records"]) for hit in hits], [(40, 1)])
        self.assertRegex(hits[0]["line"], "k=2.*10:00:40")

    def test_locate_says_where_it_cannot_follow(self):
        self.run_query(f"SELECT max(n) FROM ({WINDOWS}) w", 40)
        self.assertIn("not followed from stage", self.locate(13)["message"])

    def test_locate_follows_a_bounded_number_of_rows(self):
        self.run_query("SELECT id FROM hop(t, ts, INTERVAL '1' SECOND, INTERVAL '100' SECOND)"
                       " GROUP BY id, window_end + INTERVAL '1' SECOND", 1)
        self.assertIn("only the first rows", self.locate(1)["message"])


if __name__ == "__main__":
    unittest.main()
