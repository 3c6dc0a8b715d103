"""NULL keys, aggregate syntax, timestamps in expressions, and jobs that are spelled differently."""
import json
import unittest

from program import ProgramTest

TIMED = ["--source", "csv:in.csv", "--key", "k", "--time", "at"]


class SqlSemanticsTest(ProgramTest):
    def write(self, name, form, rows):
        """`rows`: second, key and label. Returns the source."""
        if form == "csv":
            self.append(name, "at,k,id",
                        *(f"{1_700_000_000 + s},{k or ''},{i}" for s, k, i in rows))
        else:
            self.append(name, *(json.dumps({"at": 1_700_000_000 + s, "k": k, "id": i})
                                for s, k, i in rows))
        return f"{form}:{name}"

    def left_join(self, form, left, right, *flags):
        self.finish("--source", "a=" + self.write("a", form, left),
                    "--source", "b=" + self.write("b", form, right), "--time", "at",
                    "--operator", "join?within=10s&kind=left&select=a.id,b.id", *flags)
        return sorted((row[-3], row[-1]) for row in self.results()[1:])

    def check_null_keys(self, form, *flags):
        pairs = self.left_join(form, [(1, None, "a1"), (2, "", "a2"), (3, "x", "a3")],
                               [(1, None, "b1"), (2, "", "b2"), (3, "x", "b3")], *flags)
        self.assertEqual(pairs, [("a1", ""), ("a2", ""), ("a3", "b3")])

    def test_null_csv_keys_join_nothing(self):
        self.check_null_keys("csv", "--key", "k")

    def test_null_json_keys_join_nothing(self):
        self.check_null_keys("jsonl", "--key", "k")

    def test_keys_with_a_null_part_join_nothing(self):
        self.check_null_keys("jsonl", "--let", "one=1", "--key", "one,k,at")

    def test_late_left_records_join_or_stay_unmatched(self):
        pairs = self.left_join("csv", [(100, "y", "a1"), (78, "x", "a2"), (5, "x", "a3")],
                               [(85, "x", "b1")], "--key", "k")
        self.assertEqual(pairs, [("a1", ""), ("a2", "b1"), ("a3", "")])
        late = json.loads(self.call("rejects", "--late", "--json", "--data", "data").stdout)["late"]
        self.assertEqual([(row["origin"], row["line"]) for row in late], [("a", 3), ("a", 4)])

    def test_null_keys_are_no_duplicates(self):
        rows = [(1, None, "1"), (2, None, "2"), (3, "x", "3"), (4, "x", "4")]
        self.finish("--source", self.write("in", "jsonl", rows), "--key", "k", "--time", "at",
                    "--operator", "dedup?within=1m&select=id")
        self.assertEqual([row[2] for row in self.results()[1:]], ["1", "2", "3"])

    def test_aggregates_as_sql_spells_them(self):
        self.append("in.csv", "at,k,v,note", "2026-03-01T10:30:00+01:00,a,2,x",
                    '2026-03-01T10:10:00Z,a,5,"a), (b"', "2026-03-01T10:20:00Z,a,7,")
        self.finish(*TIMED, "--agg", "COUNT(*), count(note), Sum(v) AS total, MIN(at) as first, "
                    "count(*) FILTER (WHERE v > 2) AS big, max(at) filter (where v < 6) as at5, "
                    "sum(v) FILTER (WHERE note = 'a), (b') AS \"odd, one\"")
        self.assertEqual(self.results(), [
            ["key", "COUNT(*)", "count(note)", "total", "first", "big", "at5", "odd, one"],
            ["a", "3", "2", "14", "2026-03-01T09:30:00.000Z", "2", "2026-03-01T10:10:00.000Z",
             "5"]])

    def test_time_field_is_a_timestamp_in_expressions(self):
        self.append("in.csv", "at,k", "2026-03-01T10:59:00Z,a", "1772362800,a",
                    "01/Mar/2026:23:30:00 +0000,a")
        self.finish("--source", "csv:in.csv", "--time", "at", "--time-zone", "Europe/Berlin",
                    "--let", "day=date(at)", "--key", "day", "--agg", "count",
                    "--where", "at BETWEEN '2026-03-01 12:00' AND '2026-03-03'")
        self.assertEqual(self.results()[1:], [["2026-03-01", "2"]])

    def test_date_functions_treat_the_time_field_like_other_fields(self):
        self.append("in.csv", "at,k,end", "13.03.2026 10:00,a,",
                    "13.04.2026 10:00,a,2026-04-13 10:10")
        self.finish(*TIMED, "--time-zone", "Europe/Berlin", "--where", "at >= '2026-04'",
                    "--let", 'took=unixepoch("end") - unixepoch(at)', "--agg", "count, sum(took)")
        self.assertEqual(self.results()[1:], [["a", "1", "600"]])

    def test_cast_reads_decimal_commas(self):
        self.append("in.csv", "k;v", "a;19,90", "a;1.234,50")
        self.finish(*TIMED[:4], "--let", "c=CAST(v AS REAL)", "--agg", "sum(c)")
        self.assertEqual(self.results()[1:], [["a", "1254.4"]])

    def test_json_containers_are_text(self):
        self.append("in", '{"k":"a","items":[1,[2],{"x":3}],"after":{"id":1}}',
                    '{"k":"a","items":[1],"after":null}')
        self.finish("--source", "jsonl:in", "--key", "k", "--let", "n=json_array_length(items)",
                    "--agg", "sum(n), count(after), first(after)")
        self.assertEqual(self.results()[1:], [["a", "4", "1", '{"id":1}']])

    def test_job_resumes_under_another_spelling(self):
        self.append("in.csv", "at,k,v", "2026-03-01 10:00:01,a,1")
        self.finish(*TIMED, "--keep-open", "--agg", "count, sum(v)", "--where", "v>0 and k!='b'",
                    "--operator", "window:tumbling?size=60s&lateness=0")
        self.append("in.csv", "2026-03-01 10:00:02,a,2")
        same = ["--agg", "COUNT(*),SUM(v)", "--operator", "window:tumbling?size=1m&idle=1h"]
        self.finish(*TIMED, *same, "--where", "v > 0 AND k <> 'B'", code=2)
        self.finish(*TIMED, *same, "--where", "v > 0 AND \"k\" <> 'b'")
        self.assertEqual([row[3:] for row in self.results()], [["count", "sum(v)"], ["2", "3"]])


if __name__ == "__main__":
    unittest.main()
