"""Lua calls run in shards, with the results of the same function in SQL, which the edge runs."""
import random
import unittest

from program import ProgramTest

TABLE = """CREATE TABLE t (k BIGINT, v BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '2' SECOND) WITH (path = 't.csv');"""
IN_LUA = "CREATE FUNCTION f(n BIGINT) RETURNS BIGINT LANGUAGE lua AS $$ return n * 7 % 10 $$;"
IN_SQL = "CREATE FUNCTION f(n BIGINT) RETURNS BIGINT RETURN n * 7 % 10;"
IN_SHARDS = [
    "SELECT v, f(v) FROM t WHERE f(k) > 2",
    "SELECT max(f(v)), count(*) FROM t",
    "SELECT f(v), sum(v) FROM t WHERE k > 0 GROUP BY 1",
    "SELECT k, first_value(f(v)), last_value(f(v)) FROM t GROUP BY k",
    "SELECT window_start, k, sum(f(v)) FROM tumble(t, ts, '5s') GROUP BY 1, 2, window_end",
    "SELECT window_start, sum(f(v)) FROM tumble(t, ts, '5s') GROUP BY 1, window_end",
    "SELECT window_start, k, sum(f(v)) FROM hop(t, ts, '2s', '6s') GROUP BY 1, 2, window_end",
    "SELECT window_end, k, sum(f(v)) FROM cumulate(t, ts, '2s', '6s') GROUP BY 1, 2, window_start",
    """SELECT window_start, k, count(DISTINCT f(v)) FROM tumble(t, ts, '2s')
       GROUP BY 1, 2, window_end""",
    "SELECT v, sum(f(v)) OVER (PARTITION BY k ORDER BY ts, v) FROM t",
    "SELECT a.k, count(*) FROM t a JOIN t b USING (v) WHERE f(a.k) > 3 GROUP BY 1",
    """WITH g AS (SELECT k, count(*) AS n FROM t GROUP BY k)
       SELECT f(n), count(*) FROM g GROUP BY 1 UNION ALL SELECT k, n FROM g""",
]


class FunctionStages(ProgramTest):
    def setUp(self):
        super().setUp()
        self.count, self.random = 0, random.Random(1)
        self.append("t.csv", "k,v,ts")
        self.add_rows(6000)

    def add_rows(self, count):
        """Many of them are late."""
        rows = []
        for v in range(self.count, self.count + count):
            minute, second = divmod(v // 50 + self.random.randrange(9), 60)
            rows.append(f"{self.random.randrange(7)},{v},2026-03-01 10:{minute:02}:{second:02}")
        self.append("t.csv", *rows)
        self.count += count

    def answer(self, data, function, query, *flags):
        self.call("run", "--query", TABLE + function + query, "--data", data, "--until-end",
                  "--predictor", "off", *flags)
        return sorted(self.call("results", "--data", data).stdout.splitlines()[1:])

    def has_function_stage(self, query):
        return "Stage function-" in self.call("explain", "--query", TABLE + IN_LUA + query).stdout

    def test_order_and_lateness_are_kept(self):
        for n, query in enumerate(IN_SHARDS):
            with self.subTest(query):
                self.assertTrue(self.has_function_stage(query))
                self.assertEqual(self.answer(f"lua{n}", IN_LUA, query),
                                 self.answer(f"sql{n}", IN_SQL, query))

    def test_without_a_plain_key_a_call_stays_on_the_edge_if_the_order_matters(self):
        self.assertFalse(self.has_function_stage(
            "SELECT window_start, sum(f(v)) FROM hop(t, ts, '2s', '4s') GROUP BY 1, window_end"))
        self.assertFalse(self.has_function_stage("SELECT f(v), last_value(v) FROM t GROUP BY 1"))

    def test_a_filter_changes_from_now_on(self):
        query = "SELECT k, sum(v) FROM t WHERE {} GROUP BY k"
        for n, filters in enumerate([("f(v) > 2", "f(v) > 6"), ("v > 2", "f(v) > 6")]):
            for condition, flags in zip(filters, [(), ("--from-now",)]):
                self.add_rows(300)
                self.assertEqual(self.answer(f"lua{n}", IN_LUA, query.format(condition), *flags),
                                 self.answer(f"sql{n}", IN_SQL, query.format(condition), *flags))

    def test_an_added_view_is_computed_from_the_stored_input(self):
        kept = "; CREATE MATERIALIZED VIEW kept AS SELECT k, sum(f(v)) FROM t GROUP BY k"
        self.answer("lua", IN_LUA, kept[1:])
        self.assertEqual(self.answer("lua", IN_LUA, IN_SHARDS[4] + kept),
                         self.answer("sql", IN_SQL, IN_SHARDS[4]))


if __name__ == "__main__":
    unittest.main()
