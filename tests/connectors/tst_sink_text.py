"""Formulas and column names in file sinks."""
import json
import unittest

from counting import CountingTest
from program import rows_of

FORMULAS = ["=1+1", "@SUM(A1,A2)", "+1+1", "-A1", "-inf", "\tx", "-2+3", "  =A1"]
HARMLESS = ["-5", "+1.5e3", "-.5", "a=b", "-", " -5", "-1 days +02:00:00"]


class SinkText(CountingTest):
    def write_cells(self, sink):
        text = "k,v\n" + "".join(f'"{cell}",-1\n' for cell in FORMULAS + HARMLESS)
        self.anew("csv", text, "--agg", "last(k), sum(v)", "--sink", sink)
        return sorted(row[5:8] for row in rows_of(self.read("out.csv"))[1:])

    def test_formulas_are_written_unchanged_on_request(self):
        self.assertEqual(self.write_cells("csv:out.csv?escape-formulas=false"),
                         sorted([cell, cell, "-1"] for cell in FORMULAS + HARMLESS))

    def test_formulas_are_escaped(self):
        wanted = ["'" + cell for cell in FORMULAS] + HARMLESS
        self.assertEqual(self.write_cells("csv:out.csv"),
                         sorted([cell, cell, "-1"] for cell in wanted))
        self.call("sink", "--verify", "out.csv")

    def test_retry_escapes_a_formula(self):
        self.anew("csv", "k,v\nb,1\n+a,x\n", "--sink", "csv:out.csv")
        self.call("retry", "--rejects", "--data", "data", "--let", "v=1")
        self.assertIn(",'+a,", self.read("out.csv"))

    def test_a_file_that_was_begun_with_raw_text_continues_after_a_kill(self):
        def job(option):
            return ("--query", "CREATE TABLE t (k TEXT) WITH (path = 'in.csv');"
                    f"CREATE TABLE o WITH (path = 'out.csv'{option});"
                    "CREATE TABLE p WITH (path = 'new.csv', plain = 'true');"
                    'INSERT INTO o SELECT k AS "@k" FROM t; INSERT INTO p SELECT k AS "@k" FROM t')
        self.append("in.csv", "k", "=1")
        engine = self.start(*job(", escape_formulas = 'false'"))
        self.wait_for(lambda: "=1" in self.read("out.csv"))
        engine.kill()
        engine.wait()
        self.append("in.csv", "=2")
        self.finish(*job(""))
        self.assertEqual([row[4] for row in rows_of(self.read("out.csv"))], ["@k", "=1", "'=2"])
        self.assertEqual(self.read("new.csv"), "'@k\n'=1\n'=2\n")
        self.call("sink", "--verify", "out.csv")

    def test_an_alias_does_not_repeat_a_column(self):
        self.anew("csv", "k,v\na,7\n", "--agg", "sum(v) AS n, count AS n_, max(v) AS crc",
                  "--sink", "jsonl:out.jsonl", "--sink", "csv:out.csv")
        members = json.loads(self.read("out.jsonl"), object_pairs_hook=list)
        self.assertEqual(members[6:-1], [("n_", 7), ("n__", 1), ("crc_", 7)])
        self.assertEqual(rows_of(self.read("out.csv"))[0], list(dict(members)))


if __name__ == "__main__":
    unittest.main()
