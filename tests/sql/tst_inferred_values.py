"""An inferred column keeps the meaning of its values."""
import json
import unittest

from program import ProgramTest

TABLE = "CREATE TABLE t WITH (path = 'a.csv');"


class InferredValues(ProgramTest):
    def test_dates_with_month_names(self):
        dates = ("9 Jan 2026", "9-Jan-26", "January 9, 2026", "Friday, 9th January 2026",
                 "09JAN2026", "2026-Jan-09", "jan. 9 2026", "09.01.2026", "2026-01-09")
        values = *dates, "Jan 9, 2026, 1:05 PM", "May", "Fri, 09 Jan 2026 13:05:00 GMT"
        self.append("a.jsonl", json.dumps({f"c{i}": value for i, value in enumerate(values)}))
        self.finish("--query", "CREATE TABLE t WITH (path = 'a.jsonl'); SELECT * FROM t")
        moment = "2026-01-09T13:05:00.000Z"
        self.assertEqual(self.results()[1], ["2026-01-09"] * len(dates) + [moment, "May", moment])

    def test_dates_that_stay_texts_are_named(self):
        self.append("a.csv", "a,b,c", "9. Okt 2026,Jan 2026,Mary", "9. Jan 2026,Feb 2026,Jan")
        said = self.finish("--query", TABLE + "SELECT * FROM t").stderr
        self.assertRegex(said, "column a is TEXT .* time_format.*\n.*column b is TEXT")
        self.assertNotIn("column c", said)

    def test_a_query_may_treat_a_date_as_text(self):
        self.append("a.csv", "day", "9 Jan 2026")
        done = self.finish("--query", TABLE + "SELECT split_part(day, ' ', 2) AS m FROM t")
        self.assertEqual(self.results()[1:], [["Jan"]])
        self.assertIn("as TEXT instead of DATE", done.stderr)

    def test_a_double_is_not_given_more_digits_than_it_holds(self):
        exact = "1.123456789012345678"
        self.append("a.csv", "d,x", f"0.30000000000000004,{exact}", "1.5e3,2.5e-1")
        self.finish("--query", TABLE + "SELECT * FROM t")
        self.append("a.csv", f"{exact},1", "9007199254740993,2", "0.10000000000000000555,3")
        done = self.finish("--query", TABLE + "SELECT * FROM t", code=None)
        self.assertIn("is not a valid DOUBLE, which was inferred", done.stderr)
        self.call("set-aside", "--data", "data")
        self.assertEqual(sorted(self.results()[1:]),
                         [["0.1", "3"], ["0.30000000000000004", exact], ["1500", "0.25"]])


if __name__ == "__main__":
    unittest.main()
