"""An output is right, or it says that it is in error."""
import collections
import json
import unittest

from program import ProgramTest, rows_of

SALES = "CREATE TABLE sales (shop TEXT, total BIGINT) WITH (path = 'sales.csv');"
TOTALS = "SELECT shop, sum(total) AS total FROM sales GROUP BY shop"
ACCOUNTS = """CREATE TABLE accounts (id BIGINT PRIMARY KEY, shop TEXT, amount TEXT)
    WITH (path = 'accounts.jsonl', envelope = 'upsert');"""


class FailedRowsTest(ProgramTest):
    def error_of(self, *view):
        done = self.call("results", "--data", "data", *view, code=1)
        self.assertEqual(done.stdout, "")
        return done.stderr

    def set_aside(self, *words, code=0):
        return self.call("set-aside", "--data", "data", *words, code=code)


class RejectedRows(FailedRowsTest):
    def setUp(self):
        super().setUp()
        self.append("sales.csv", "shop,total", "north,20", "", "north,$5", "south,7")

    def test_the_run_and_the_results_name_the_row_until_it_is_set_aside(self):
        cause = r"view result is in error: .* line 4 .*\(north,\$5\).* not a valid BIGINT"
        for _ in range(2):
            self.assertRegex(self.finish("--query", SALES + TOTALS, code=1).stderr, cause)
            self.assertRegex(self.error_of(), cause)
        self.assertIn("no view or sink other", self.set_aside("other", code=2).stderr)
        self.assertEqual(self.set_aside().stdout, "result: 1 row is set aside\n")
        self.append("sales.csv", "south,1")
        self.finish("--query", SALES + TOTALS)
        done = self.call("results", "--data", "data")
        self.assertEqual(done.stdout, "shop,total\nnorth,20\nsouth,8\n")
        self.assertIn("skipped 1 row", done.stderr)

    def test_a_retry_ends_the_error_of_many_rows(self):
        self.append("sales.csv", *(f"west,${n}" for n in range(100)), *["west,0"] * 200)
        self.assertIn("because of 101 rows", self.finish("--query", SALES + TOTALS, code=1).stderr)
        self.call("retry", "--rejects", "--data", "data", "--let", "total=ltrim(total, '$')")
        done = self.call("results", "--data", "data")
        self.assertEqual(done.stdout, "shop,total\nnorth,25\nsouth,7\nwest,4950\n")
        self.assertNotIn("skipped", done.stderr)

    def test_each_way_to_tolerate_them_tells_the_reader(self):
        ways = [("SET on_error = 'skip';" + SALES, []), (SALES, ["--max-rejects", 1]),
                (SALES.replace("path", "on_error = 'skip', path"), [])]
        for number, (table, flags) in enumerate(ways):
            with self.subTest(table):
                self.call("run", "--data", number, "--until-end", "--query", table + TOTALS, *flags)
                done = self.call("results", "--data", number)
                self.assertEqual(done.stdout, "shop,total\nnorth,20\nsouth,7\n")
                self.assertIn("skipped 1 row", done.stderr)

    def test_a_limit_that_is_added_later_is_named_as_the_change(self):
        self.finish("--query", SALES + TOTALS, code=1)
        job = "--query", SALES + TOTALS, "--max-rejects", 1
        self.assertIn("max-rejects changes", self.finish(*job, code=2).stderr)
        self.finish(*job, "--reprocess")
        self.assertEqual(self.results(), [["shop", "total"], ["north", "20"], ["south", "7"]])

    def test_a_job_keeps_skipping_until_its_sql_says_otherwise(self):
        self.finish("--query", "SET on_error = 'skip';" + SALES + TOTALS)
        self.finish("--query", SALES + TOTALS)
        self.finish("--query", "SET on_error = 'fail';" + SALES + TOTALS, "--reprocess", code=1)
        self.assertIn("is in error", self.error_of())

    def test_reprocessing_does_not_empty_a_sink(self):
        sink = "CREATE TABLE out WITH (path = 'out.csv'); INSERT INTO out " + TOTALS
        self.finish("--query", "SET on_error = 'skip';" + SALES + sink)
        before = self.read("out.csv")
        done = self.finish("--query", "SET on_error = 'fail';" + SALES + sink, "--reprocess",
                           code=2)
        self.assertIn("in the new job, sink out is in error", done.stderr)
        self.assertEqual(self.read("out.csv"), before)


class LateRows(FailedRowsTest):
    JOB = """CREATE TABLE taps (ts timestamptz, n int, WATERMARK FOR ts AS ts)
            WITH (path = 'taps.csv');
        CREATE MATERIALIZED VIEW hourly AS
            SELECT sum(6 / n) AS s FROM tumble(taps, ts, interval '1 hour') GROUP BY window_start;
        CREATE MATERIALIZED VIEW total AS SELECT sum(6 / n) AS s FROM taps"""

    def run_on(self, *rows):
        self.append("taps.csv", "ts,n", *(f"2026-03-01T{time}:00Z,{n}" for time, n in rows))
        self.finish("--query", self.JOB, code=1)

    def test_the_errors_of_late_rows_affect_only_the_views_that_keep_them(self):
        self.run_on(("10:00", 1), ("12:00", 2), *[("10:30", 0), ("10:40", "x")] * 20)
        self.assertCountEqual(self.results("--view", "hourly")[1:], [["6"], ["3"]])
        self.assertIn("because of 40 rows", self.error_of("--view", "total"))

    def test_a_row_behind_the_watermark_is_an_error_while_its_window_is_open(self):
        self.run_on(("12:30", 1), *[("10:30", 0)] * 20, ("12:10", 0), ("12:20", "x"))
        self.assertIn("because of 2 rows", self.error_of("--view", "hourly"))

    def test_the_correction_of_a_late_row_does_not_end_the_error_of_another(self):
        self.run_on(("12:30", 1), ("12:40", "x"), ("10:30", "$2"))
        self.call("retry", "--rejects", "--data", "data", "--let", "n=ltrim(n, '$')", code=None)
        self.assertIn("line 3", self.error_of("--view", "hourly"))


class FailedValues(FailedRowsTest):
    def put(self, *rows):
        self.append("accounts.jsonl", *(
            json.dumps(dict(zip(("id", "shop", "amount"), row)) if len(row) > 1 else
                       {"_key": json.dumps({"id": row[0]}), "_tombstone": True}) for row in rows))

    def outputs(self):
        stages = (self.status() or {}).get("stages", [])
        return {stage["output"]: stage for stage in stages if stage["output"]}

    def await_failed_rows(self, count):
        self.wait_for(lambda: self.outputs().get("out", {}).get("failed_rows") == count)

    def written(self):
        header, *changes = rows_of(self.read("out.csv")) or [[]]
        rows = collections.Counter()
        for change in changes:
            row = dict(zip(header, change))
            rows[row["shop"], row["total"]] += -1 if "delete" in change else 1
        return dict((+rows).keys())

    def check_that_the_sink_waits(self, total, bad_amount, cause):
        """`total` is the sum of the amounts, unless a shop has only `bad_amount`."""
        job = ("--shards", "3", "--nodes", "2", "--query", ACCOUNTS + f"""
            CREATE TABLE out WITH (path = 'out.csv');
            INSERT INTO out SELECT shop, {total} AS total FROM accounts GROUP BY shop;
            CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM accounts""")
        shops = [f"s{n}" for n in range(12)]
        self.put(*((n, shop, "1") for n, shop in enumerate(shops)))
        engine = self.start(*job)
        right = dict.fromkeys(shops, "1")
        self.wait_for(lambda: self.written() == right)

        self.put((0, "s0", bad_amount), *((n, shops[n], "2") for n in range(1, 12)),
                 (20, "s1", "3"))
        self.await_failed_rows(1)
        self.assertRegex(self.outputs()["out"]["failure"], cause)
        self.wait_for(lambda: "output-in-error" in self.ctl("diagnosis", "--json").stdout)
        self.wait_for(lambda: self.results("--view", "counted") == [["count"], ["13"]])
        for shard in self.outputs()["out"]["shards"]:
            self.wait_for(lambda: self.ctl("split", shard).returncode == 0)
        engine.kill()
        engine.wait()
        self.start(*job)
        self.put((21, "s2", "5"))
        self.wait_for(lambda: self.results("--view", "counted") == [["count"], ["14"]])
        self.await_failed_rows(1)
        self.assertEqual(self.written(), right)

        self.put((0, "s0", "4"))
        right = dict.fromkeys(shops, "2") | {"s0": "4", "s1": "5", "s2": "7"}
        self.wait_for(lambda: self.written() == right)
        self.await_failed_rows(0)
        self.assertNotIn(",s0,\n", self.read("out.csv"))
        return right

    def test_a_sink_waits_for_a_failed_cast(self):
        right = self.check_that_the_sink_waits("sum(amount::int)", "$5", r"'\$5' .* row \(.*s0")
        self.put((30, "s3", "x"), (31, "s4", "10"))
        self.await_failed_rows(1)
        done = self.call("set-aside", "--connect", self.endpoint, "out")
        self.assertEqual(done.stdout, "out: 1 row is set aside\n")
        self.wait_for(lambda: self.written() == right | {"s4": "12"})
        # Deleting the row that was set aside does not end the error of another one.
        self.put((32, "s5", "y"), (30,))
        self.wait_for(lambda: self.outputs()["out"]["set_aside_rows"] == 0)
        self.await_failed_rows(1)

    def test_a_sink_waits_for_a_division_in_its_own_stage(self):
        self.check_that_the_sink_waits("sum(amount::int) + 0 / sum(amount::int)", "0",
                                       "division by zero")

    def test_an_aggregate_is_in_error_while_it_overflows(self):
        job = ("--query", "SET dialect = 'flink';" + ACCOUNTS
               + "SELECT shop, sum(amount::bigint) AS total FROM accounts GROUP BY shop")
        self.put((1, "a", str(2 ** 62)), (2, "a", str(2 ** 62)))
        self.assertIn("out of range for its type, in the group (a)",
                      self.finish(*job, code=1).stderr)
        self.put((3, "a", "1"))
        self.finish(*job, code=1)
        self.put((2,))
        self.finish(*job)
        self.assertEqual(self.results(), [["shop", "total"], ["a", str(2 ** 62 + 1)]])

    def test_try_cast_tolerates_only_its_own_value(self):
        job = ("--query",
               ACCOUNTS + "SELECT id, try_cast(amount AS int), 6 / id AS part FROM accounts")
        self.put((1, "a", "x"), (2, "a", "3"))
        self.finish(*job)
        done = self.call("results", "--data", "data")
        self.assertEqual(done.stdout, "id,amount,part\n1,,6\n2,3,3\n")
        self.assertIn("skipped 1 row", done.stderr)
        self.put((0, "a", "x"))
        self.assertIn("division by zero", self.finish(*job, code=1).stderr)

    def test_try_cast_of_an_invalid_constant_is_null(self):
        self.append("sales.csv", "shop,total", "north,20")
        self.call("run", "--data", "constant", "--until-end", "--query", SALES + """
            SELECT shop, try_cast('x' AS int) AS a, try_cast('x'::text AS date) AS b,
                try_cast('7' AS int) AS c FROM sales""")
        self.assertEqual(self.call("results", "--data", "constant").stdout,
                         "shop,a,b,c\nnorth,,,7\n")

    def test_nan_in_a_database_table_is_an_error_until_its_row_changes(self):
        def row(key, level):
            return {"id": key, "level": level}
        steps = [(None, row(1, 1.5), "1.5"), (None, row(2, "NaN"), None),
                 (row(2, "NaN"), row(2, "Infinity"), None),
                 (row(2, "Infinity"), row(2, None), "1.5"), (row(1, 1.5), row(1, "NaN"), None),
                 (row(1, "NaN"), None, "")]
        for name, key in ("keyed", "PRIMARY KEY"), ("plain", ""):
            job = f"""CREATE TABLE t (id BIGINT {key}, level DOUBLE PRECISION)
                WITH (path = '{name}.jsonl', format = 'debezium-json'); SELECT sum(level) FROM t"""
            for before, after, total in steps:
                op = "c" if not before else "u" if after else "d"
                self.append(f"{name}.jsonl",
                            json.dumps({"op": op, "before": before, "after": after}))
                code = int(total is None)
                self.call("run", "--data", name, "--until-end", "--query", job, code=code)
                done = self.call("results", "--data", name, code=code)
                if total is None:
                    self.assertIn("NaN or infinity in table t, in the row (", done.stderr)
                else:
                    self.assertEqual(done.stdout.splitlines()[1].strip('"'), total)

    def test_a_late_row_is_no_error(self):
        self.append("t.csv", "v,at", "1,2026-03-01 10:00:00", "2,2026-03-01 12:00:00",
                    "4,2026-03-01 10:01:00")
        self.finish("--query", """
            CREATE TABLE t (v INT, at TIMESTAMP, WATERMARK FOR at AS at) WITH (path = 't.csv');
            SELECT sum(v) FROM tumble(t, at, INTERVAL '1' HOUR) GROUP BY window_start""")
        self.assertEqual(self.results(), [["sum"], ["1"], ["2"]])


if __name__ == "__main__":
    unittest.main()
