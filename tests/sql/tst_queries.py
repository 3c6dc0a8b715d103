"""Queries that SQLite cannot check, because they depend on arrival or on expiry."""
import unittest

from program import ProgramTest

TABLE = """CREATE TABLE t (k TEXT, v BIGINT, ts TIMESTAMP, arrived AS proctime(),
    WATERMARK FOR ts AS ts) WITH (path = 't.csv');
"""
RANKED = """(SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY k ORDER BY {}) AS n FROM t)
    WHERE n = 1)"""


class Queries(ProgramTest):
    def check(self, expected, setup=""):
        """Runs the queries as the views of one job."""
        self.append("t.csv", "k,v,ts", "a,3,2026-03-01 10:00:00", "b,9,2026-03-01 10:00:01",
                    "b,2,2026-03-01 10:00:01", "a,1,2026-03-01 12:00:00")
        views = (f"CREATE MATERIALIZED VIEW v{n} AS {query};" for n, query in enumerate(expected))
        self.finish("--query", TABLE + setup + "".join(views), "--shards", 2)
        for number, (query, rows) in enumerate(expected.items()):
            found = self.results("--view", f"v{number}")[1:]
            self.assertEqual(" ".join(map(",".join, found)), rows, query)

    def test_rows_are_counted_without_reading_a_column(self):
        self.check({"SELECT count(*) FROM t": "4", "SELECT count(*) FROM t a, t b": "16",
                    "SELECT 1 FROM t LIMIT 2": "1 1",
                    "SELECT row_number() OVER () FROM t": "1 2 3 4",
                    "SELECT count(*) FROM t WHERE false": "0"})

    def test_a_view_is_shown_in_its_order(self):
        self.check({"SELECT k, v FROM t ORDER BY v DESC": "b,9 a,3 b,2 a,1",
                    "SELECT v, k FROM t ORDER BY 2 DESC, v LIMIT 3": "2,b 9,b 1,a",
                    "SELECT k FROM t ORDER BY v DESC LIMIT 2": "a b",
                    "SELECT * FROM (SELECT v FROM t ORDER BY ts DESC) s": "1 2 3 9"})

    def test_a_subquery_with_several_rows_is_a_reported_error(self):
        self.append("t.csv", "k,v", "a,1", "b,2", "b,3")
        done = self.finish("--query", """CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 't.csv');
            SELECT k, (SELECT v FROM t WHERE k = o.k) FROM t o""", code=1)
        self.assertIn("a subquery used as a value has several rows", done.stderr)
        self.call("set-aside", "--data", "data")
        self.assertEqual(self.results(), [["k", "v"], ["a", "1"], ["b", ""], ["b", ""]])

    def test_subqueries_beside_windows_and_keys(self):
        self.check({
            "SELECT v, rank() OVER (ORDER BY v) IN (SELECT v FROM t) FROM t":
                "1,true 2,true 3,true 9,false",
            "SELECT v IN (SELECT v + 1 FROM t), count(*) FROM t "
            "GROUP BY v IN (SELECT v + 1 FROM t)": "false,2 true,2",
            "SELECT 1 a, 1 b, count(*) FROM t GROUP BY ROLLUP (a)": "1,1,4 ,1,4",
            "SELECT v FROM t o WHERE NOT EXISTS (SELECT FROM t WHERE v > o.v)": "9"})

    def test_a_guarded_subquery_reports_no_error(self):
        self.append("t.csv", "v", "1", "2")
        done = self.finish("--query", """CREATE TABLE t (v BIGINT) WITH (path = 't.csv');
            SELECT coalesce(v, (SELECT v FROM t)) FROM t""")
        self.assertNotIn("several rows", done.stderr)
        self.assertEqual(self.results()[1:], [["1"], ["2"]])

    def test_declared_functions(self):
        self.check({"SELECT twice(v), label(k, NULL), known(k, NULL) FROM t WHERE v > 2":
                    "6,a6, 18,b6,",
                    "SELECT twice(sum(twice(v))::bigint) FROM t": "60"}, setup="""
            CREATE FUNCTION twice(n INT) RETURNS BIGINT IMMUTABLE RETURN 2 * n;
            CREATE FUNCTION label(name TEXT, n INT) RETURNS TEXT LANGUAGE SQL
                AS 'SELECT name || twice(coalesce(n, 3))';
            CREATE FUNCTION known(name TEXT, n INT) RETURNS TEXT STRICT RETURN label(name, n);""")

    def test_group_windows_and_constant_rows(self):
        self.check({
            "SELECT extract(hour FROM tumble_end(ts, '1h')), sum(v) FROM t "
            "GROUP BY tumble(ts, '1h')": "11,14 13,1",
            "SELECT k, count(*) FROM t GROUP BY k, session(ts, '1m')": "a,1 a,1 b,2",
            "SELECT k, sum(v) FROM t GROUP BY hop(ts, '1h', '2h'), CUBE (k)":
                "a,1 a,1 a,3 a,3 b,11 b,11 ,1 ,1 ,14 ,14",
            "SELECT (SELECT sum(x::BIGINT) FROM unnest(ARRAY[v, 10]) x) FROM t": "11 12 13 19",
            "VALUES (2, 'b'), (1, NULL)": "1, 2,b"})

    def test_order_of_arrival_decides(self):
        self.check({
            "SELECT k, v FROM " + RANKED.format("arrived"): "a,3 b,9",
            "SELECT k, v FROM " + RANKED.format("arrived DESC"): "a,1 b,2",
            "SELECT k, v FROM " + RANKED.format("ts DESC"): "a,1 b,2",
            "SELECT sum(v) OVER (ORDER BY arrived ROWS 1 PRECEDING) FROM t": "3 3 11 12",
            f"SELECT sum(v) FROM tumble({RANKED.format('arrived')}, ts, '1m') "
            "GROUP BY window_end": "12"})

    def test_windows_of_processing_time_close_through_several_stages(self):
        self.check({"""SELECT sum(n) FROM (SELECT sum(n) AS n FROM (
            SELECT window_end, count(*) AS n FROM tumble(t, arrived, '1h') GROUP BY k, window_end
            ) GROUP BY window_end)""": "4"})

    def test_join_forgets_rows_after_their_time_to_live(self):
        self.check({"SELECT x.v, y.v w FROM t x JOIN t y ON x.k = y.k AND x.v < y.v": "2,9"},
                   setup="SET join_ttl = '1 hour';")


if __name__ == "__main__":
    unittest.main()
