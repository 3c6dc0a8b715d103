"""Conditions on now() follow the clock."""
import datetime
import time
import unittest

from program import FLINK, ProgramTest

TABLE = "CREATE TABLE t (k TEXT, ts TIMESTAMPTZ) WITH (path = 't.csv');"
POSTGRES = "SET dialect = 'postgresql';" + TABLE
CUTOFF = "now() - INTERVAL '1' HOUR"


class CurrentTime(ProgramTest):
    def setUp(self):
        super().setUp()
        self.expiry = time.time() + 3
        self.append("t.csv", "k,ts", "none,", *(
            f"{k},{datetime.datetime.fromtimestamp(self.expiry - age, datetime.timezone.utc)}"
            for k, age in (("old", 999_999), ("aging", 3600), ("aging", 3600), ("new", 9))))

    def assert_views_after_expiry(self, head, expected):
        job = "--nodes", 1, "--shards", 1, "--query", head + "".join(
            f"CREATE MATERIALIZED VIEW v{n} AS {query};" for n, query in enumerate(expected))
        self.finish(*job)
        time.sleep(max(0, self.expiry - time.time()))
        self.finish(*job)
        for n, (query, rows) in enumerate(expected.items()):
            got = sorted(map(",".join, self.results("--view", f"v{n}")[1:]))
            self.assertEqual(" ".join(got), rows, query)

    def test_having_and_on_in_flinks_dialect(self):
        self.assert_views_after_expiry(FLINK + TABLE, {
            f"SELECT k FROM t GROUP BY k HAVING max(ts) < {CUTOFF}": "aging old",
            f"SELECT t.k FROM t JOIN t u ON t.k = u.k AND least(t.ts, u.ts) > {CUTOFF}": "new",
            f"SELECT t.k, u.k AS j FROM t LEFT JOIN t u ON t.k = u.k AND u.ts > {CUTOFF}":
                "aging, aging, new,new none, old,",
            f"""SELECT count(*), count(t.k) FROM t FULL JOIN t u
                ON t.k = u.k AND t.ts > {CUTOFF}""": "9,5",
            f"SELECT k FROM t WHERE ts NOT BETWEEN {CUTOFF} AND now()": "aging aging old"})

    def test_everywhere_in_the_postgresql_dialect(self):
        self.assert_views_after_expiry(POSTGRES + f"""
            CREATE FUNCTION fresh(ts TIMESTAMPTZ) RETURNS BOOLEAN RETURN ts > {CUTOFF};
            CREATE VIEW aged AS SELECT k, now() - ts AS age FROM t;""", {
            f"SELECT count(*) FILTER (WHERE ts > {CUTOFF}), count(*) FROM t": "1,5",
            "SELECT fresh(ts), count(*) FROM t GROUP BY 1": ",1 false,3 true,1",
            "SELECT k, CASE WHEN fresh(max(ts)) THEN 'up' ELSE 'down' END FROM t GROUP BY k":
                "aging,down new,up none,down old,down",
            "SELECT k FROM aged WHERE extract(epoch FROM age) / 60 < 60": "new",
            f"WITH p AS (SELECT {CUTOFF} AS cut) SELECT k FROM t, p WHERE ts > cut": "new",
            """SELECT count(*) FILTER (WHERE ts::date IN (current_date, current_date - 1)),
                count(*) FILTER (WHERE ts < date_trunc('day', localtimestamp) - INTERVAL '2 days')
                FROM t""": "3,1"})

    def test_a_value_that_keeps_changing_is_refused(self):
        for query in ("SELECT now() FROM t", "SELECT avg(current_date - ts::date) FROM t",
                      "SELECT k FROM t WHERE hour(ts) = hour(now())",
                      "SELECT 1 FROM tumble((SELECT now() AS n FROM t), n, '1m')",
                      "SELECT 1 FROM t LEFT JOIN t u ON least(t.ts, u.ts) < now()",
                      "SELECT 1 FROM t LEFT JOIN (SELECT now() AS n) u ON k = 'a' WHERE ts < n"):
            self.assertRegex(self.call("explain", "--query", POSTGRES + query, code=2).stderr,
                             r"now\(\).* is not supported")

    def test_flinks_dialect_selects_the_time_of_arrival(self):
        start = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(seconds=1)
        self.finish("--query", FLINK + TABLE + "SELECT k, now() FROM t")
        self.assertEqual([datetime.datetime.fromisoformat(at) > start
                          for _, at in self.results()[1:]], [True] * 5)


if __name__ == "__main__":
    unittest.main()
