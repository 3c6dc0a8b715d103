"""Formulas and column names in file sinks."""
import json
import unittest

from counting import CountingTest
from program import rows_of

FORMULAS = ["=1+1", "@SUM(A1,A2)", "+1+1", "-A1", "-inf", "\tx"]
HARMLESS = ["-5", "+1.5e3", "-.5", "a=b"]


class SinkText(CountingTest):
    def write_cells(self, sink):
        text = "k,v\n" + "".join(f'"{cell}",-1\n' for cell in FORMULAS + HARMLESS)
        done = self.anew("csv", text, "--agg", "last(k), sum(v)", "--sink", sink)
        return done.stderr, sorted(row[5:8] for row in rows_of(self.read("out.csv"))[1:])

    def test_formulas_are_written_unchanged_with_one_warning(self):
        said, cells = self.write_cells("csv:out.csv")
        self.assertEqual(said.count("escape-formulas=true"), 1)
        self.assertEqual(cells, sorted([cell, cell, "-1"] for cell in FORMULAS + HARMLESS))

    def test_formulas_are_escaped_on_request(self):
        said, cells = self.write_cells("csv:out.csv?escape-formulas=true")
        self.assertNotIn("formula", said)
        wanted = ["'" + cell for cell in FORMULAS] + HARMLESS
        self.assertEqual(cells, sorted([cell, cell, "-1"] for cell in wanted))
        self.call("sink", "--verify", "out.csv")

    def test_retry_warns_about_a_formula(self):
        self.anew("csv", "k,v\nb,1\n+a,x\n", "--sink", "csv:out.csv")
        retried = self.call("retry", "--rejects", "--data", "data", "--let", "v=1")
        self.assertIn("escape-formulas=true", retried.stderr)

    def test_an_alias_does_not_repeat_a_column(self):
        self.anew("csv", "k,v\na,7\n", "--agg", "sum(v) AS n, count AS n_, max(v) AS crc",
                  "--sink", "jsonl:out.jsonl", "--sink", "csv:out.csv")
        members = json.loads(self.read("out.jsonl"), object_pairs_hook=list)
        self.assertEqual(members[6:-1], [("n_", 7), ("n__", 1), ("crc_", 7)])
        self.assertEqual(rows_of(self.read("out.csv"))[0], list(dict(members)))


if __name__ == "__main__":
    unittest.main()
