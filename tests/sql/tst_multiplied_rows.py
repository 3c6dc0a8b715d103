"""The rows that steps make of one block are not all in memory at once."""
import json
import os
import subprocess
import unittest

from program import PROGRAM, SANITIZED, ProgramTest

TABLES = """CREATE TABLE t (k BIGINT, items BIGINT[], ts TIMESTAMP) WITH (path = 't.jsonl');
    CREATE TABLE l (k BIGINT, v BIGINT) WITH (path = 'l.csv');"""
PAIRS = "UNNEST(items) AS a, UNNEST(items) AS b"
LOOKUP = "JOIN l FOR SYSTEM_TIME AS OF proctime() USING (k)"


class MultipliedRows(ProgramTest):
    def fill(self, rows, items):
        self.append("t.jsonl", *(json.dumps({"k": 1, "items": [*range(n, n + items)],
                                             "ts": "2026-03-01"}) for n in range(rows)))

    def assert_bounded(self, query, answer):
        with subprocess.Popen([PROGRAM, "run", "--data", "data", "--until-end", "--predictor",
                               "off", "--state-memory", "200MB", "--query", TABLES + query],
                              cwd=self.folder) as engine:
            _, status, usage = os.wait4(engine.pid, 0)
        self.assertEqual((status, self.results()[1:]), (0, [[str(answer)]]))
        if not SANITIZED:
            self.assertLess(usage.ru_maxrss, 200 * 1024)

    def test_pairs_of_one_large_array(self):
        self.fill(1, 2000)
        self.assert_bounded(f"SELECT count(*) FROM t, {PAIRS} WHERE a < b", 1000 * 1999)

    def test_pairs_after_the_last_aggregate(self):
        self.fill(1, 2000)
        self.assert_bounded(f"""SELECT a FROM (SELECT array_agg(e) AS items
            FROM t, UNNEST(items) AS e), {PAIRS} WHERE a + b = 3998""", 1999)

    def test_a_lookup_with_many_matches_and_then_windows(self):
        self.fill(200, 0)
        self.append("l.csv", "k,v", *["1,2"] * 3000)
        self.assert_bounded(f"""SELECT sum(v)
            FROM hop((SELECT ts, v FROM t {LOOKUP}), ts, '1s', '10s')""", 12_000_000)

    def test_the_inputs_of_a_union_keep_the_order_of_their_records(self):
        self.fill(12, 200)
        self.finish("--query", TABLES + f"""SELECT count(*), count(*) FILTER (WHERE back) FROM (
            SELECT n < lag(n) OVER (ORDER BY proctime()) AS back FROM (
                SELECT items[1] AS n FROM t, {PAIRS} WHERE a = b
                UNION ALL SELECT items[1] FROM t))""")
        self.assertEqual(self.results()[1:], [["2412", "0"]])


if __name__ == "__main__":
    unittest.main()
