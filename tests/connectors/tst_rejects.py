"""Rejected rows are counted, listed, bounded, and can be fed again."""
import json
import unittest

from counting import CountingTest, rows

TEXT = 'k,v\na,1\n"x\ny",\x1b[2J\na,"2,500"\nb,$4\nb\na,1\nb,1\nb,1\n'


class Rejects(CountingTest):
    def retry(self, *flags):
        return json.loads(self.call("retry", "--rejects", "--data", "data", "--json", *flags).stdout)

    def test_they_are_in_report_history_and_list(self):
        samples = json.loads(self.anew("csv", TEXT).stdout)["source"]["rejects"]["samples"]
        self.assertEqual([sample["line"] for sample in samples], [3, 6, 7])
        self.assertIn("rejected 3 in this run: value is not a number",
                      self.call("history", "--data", "data").stdout)
        self.assertEqual(self.call("rejects", "--data", "data", "--limit", "1").stdout,
                         'offset 2, lines 3-4: value-not-a-number: "x\\x0ay",\\x1b[2J\n')
        self.assertEqual(self.call("rejects", "--data", "data", "--reason", "too-few-fields").stdout,
                         "offset 5, line 7: too-few-fields: b\n")
        self.call("rejects", "--data", "data", "--reason", "bad", code=2)

    def test_limit_decides_the_exit_code_and_stops_a_service(self):
        for limit, code in (("4", 0), ("3", 1), ("50%", 0), ("49%", 1)):
            self.anew("csv", TEXT, "--max-rejects", limit, code=code)
        self.write("in", "bad\n", "ab")
        self.assertEqual(self.start(*self.flags("csv:in", "--max-rejects", "0")).wait(60), 1)

    def test_retry_counts_each_once_and_leaves_the_stream_as_it_was(self):
        self.anew("csv", TEXT, "--sink", "jsonl:out")
        self.assertEqual(self.retry("--decimal", ",", "--dry-run")["fed"], 1)
        self.assertEqual(self.retry("--delimiter", "$", "--columns", "k,v", "--dry-run")["fed"], 1)
        self.assertEqual([self.retry("--decimal", ",")["fed"] for _ in range(2)], [1, 0])
        self.assertEqual(self.retry("--let", "v=ltrim(v, '$')")["fed"], 1)
        self.write("in", "c,1\nbad\n", "ab")
        self.count("csv:in", "--sink", "jsonl:out")
        self.assertEqual(self.sums(), {"a": 4.5, "b": 6, "c": 1})
        self.assertEqual([line for line, _ in self.reasons()], [3, 7, 12])
        self.assertEqual(self.read("out").count("\n"), 7)
        self.assertEqual(self.rebuilt(), self.read("in"))
        self.call("verify", "--data", "data")

    def test_row_is_named_and_retried_by_its_own_file(self):
        self.write("in/a.csv", b"k,v\n" + rows("a", 5).encode() + b"K\xf6ln,1\n")
        self.write("in/b.csv", b"v,k\n1,G\xf6teborg\n")
        self.count("csv:in")
        self.assertEqual([(row["origin"][-5:], row["line"]) for row in self.rejects()],
                         [("a.csv", 7), ("b.csv", 2)])
        self.retry("--encoding", "latin1")
        self.count("csv:in")
        self.assert_once(7)
        self.assertIn("Göteborg", self.sums())


if __name__ == "__main__":
    unittest.main()
