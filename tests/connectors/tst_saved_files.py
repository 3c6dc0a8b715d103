"""Files as people and spreadsheets save them give the result of the clean file, without flags."""
import unittest

from program import ProgramTest

ROWS = [["at", "shop", "total"], ["2026-03-13 10:00", "north", "1234.5"],
        ["2026-03-13 11:00", "south", "2"], ["2026-03-14 10:00", "north", "0.25"]]
JOB = ["--key", "shop", "--time", "at", "--agg", "sum(total)",
       "--operator", "window:tumbling?size=1d", "--keep-open"]
CLEAN = [["north", "2026-03-13", "1234.5"], ["north", "2026-03-14", "0.25"],
         ["south", "2026-03-13", "2"]]


def saved(delimiter=",", above=(), cell=str, changes=()):
    lines = [delimiter.join(map(cell, row)) for row in ROWS]
    for old, new in changes:
        lines = [line.replace(old, new) for line in lines]
    return [*above, *lines]


FORMS = {
    "semicolons": saved(";"),
    "tabs": saved("\t"),
    "quoted": saved(";", cell='"{}"'.format),
    "sep line": saved("|", ["sep=|"]),
    "title": saved(";", ["Sales, March 2026;;", ";;", ""]),
    "blank lines": saved(",", ["", ""]),
    "capitals": saved(changes=[("at,shop,total", "At,SHOP,Total")]),
    "blanks": saved(", "),
    "bare delimiters": saved() + [",,", ",,"],
    "decimal commas": saved(";", changes=[(".", ",")]),
    "thousands points": saved(";", changes=[(".", ","), ("1234", "1.234")]),
    "thousands commas": saved(changes=[("1234.5", '"1,234.5"')]),
    "dotted dates": saved(changes=[("2026-03-13", "13.03.2026"), ("2026-03-14", "14.3.2026")]),
    "US dates": saved(changes=[("2026-03-13", "3/13/2026"), ("2026-03-14", "03/14/2026"),
                               (":00", ":00 AM")]),
}


class SavedFilesTest(ProgramTest):
    def days(self, data="data"):
        rows = self.call("results", "--data", data).stdout.splitlines()[1:]
        return [[row[0], row[1][:10], row[3]] for row in (line.split(",") for line in rows)]

    def test_each_form_gives_the_clean_result_also_when_resumed(self):
        for number, (name, lines) in enumerate(FORMS.items()):
            with self.subTest(name):
                run = ["run", "--source", f"csv:{number}.csv", "--data", number, "--until-end",
                       "--shards", 1, "--nodes", 1, "--max-rejects", 0, *JOB]
                last = max(i for i, line in enumerate(lines) if "north" in line)
                self.append(f"{number}.csv", *lines[:last])
                self.call(*run)
                self.append(f"{number}.csv", *lines[last:])
                self.assertNotIn("detected", self.call(*run).stderr)
                self.assertEqual(self.days(number), CLEAN)
                self.assertEqual(self.call("rebuild", "--data", number).stdout,
                                 self.read(f"{number}.csv"))

    def test_detection_is_reported(self):
        self.append("in.csv", *saved(";", ["Sales"], changes=[(".", ",")]))
        self.assertIn("detected the delimiter ';'; the header in line 2; decimal commas",
                      self.finish("--source", "csv:in.csv", *JOB).stderr)

    def test_ambiguous_values_are_named_with_their_flag(self):
        self.append("in.csv", "at;shop;total", "01/03/2026;north;1,235")
        said = self.finish("--source", "csv:in.csv", *JOB, code=1).stderr
        self.assertRegex(said, "01/03/2026 is ambiguous.*--time-format")
        self.assertRegex(said, "1,235 is ambiguous.*--decimal")

    def sums(self, name, lines, *flags):
        """The sum of each key, and the run's messages."""
        self.append(f"{name}.csv", *lines)
        done = self.call("run", "--source", f"csv:{name}.csv", "--key", "k", "--agg", "sum(v)",
                         "--data", name, "--until-end", "--shards", 1, *flags)
        return self.call("results", "--data", name).stdout.split()[1:], done.stderr

    def test_stray_commas_do_not_reject_points_after_the_sample(self):
        for name, delimiter, strays, flags in (
                ("one", ",", ["1,5"], []), ("several", ",", ["1,5", "1.234,5"] * 10, []),
                ("given", ";", ["1,5"] * 9, ["--delimiter", ";"])):
            with self.subTest(name):
                rows = [("k", "v"), *(("a", f'"{stray}"') for stray in strays),
                        *[("a", "1")] * 40_000, *[("b", "0.25")] * 10]
                sums, said = self.sums(name, map(delimiter.join, rows), *flags)
                self.assertEqual(sums, ["a,40000", "b,2.5"])
                self.assertRegex(said, "is ambiguous.*--decimal")

    def test_a_point_that_may_separate_thousands_needs_a_flag(self):
        self.append("in.csv", "k;v", "a;15.000")
        job = ("--source", "csv:in.csv", "--key", "k", "--agg", "sum(v)")
        self.assertRegex(self.finish(*job, code=2).stderr, "15.000 is ambiguous.*--decimal")
        self.finish(*job, "--decimal", ".")
        self.assertEqual(self.results()[1:], [["a", "15"]])

    def test_one_decimal_comma_counts_if_the_sample_is_the_whole_file(self):
        self.assertEqual(self.sums("one", ["k,v", 'a,"2,5"', *["a,1"] * 1000])[0], ["a,1002.5"])

    def test_one_decimal_comma_counts_beside_detected_semicolons(self):
        lines = ["k;v", "a;0,75", *["a;1"] * 40_000]
        self.assertEqual(self.sums("rare", lines)[0], ["a,40000.75"])

    def test_a_value_that_equals_a_misspelt_column_is_no_header(self):
        self.append("in.csv", "level,n", "info,1", "error,2", "info,3")
        said = self.finish("--source", "csv:in.csv", "--key", "error", code=2).stderr
        self.assertIn("'error' not found", said)

    def test_spreadsheet_serials_are_named_and_can_be_read(self):
        self.append("in.csv", "at,shop,total", "46094.45833,north,1")
        self.assertIn("--time-format excel", self.finish("--source", "csv:in.csv", *JOB).stderr)
        self.call("run", "--source", "csv:in.csv", "--key", "shop", "--time", "at", "--data", "x",
                  "--time-format", "excel", "--agg", "max(at)", "--until-end")
        self.assertIn("north,2026-03-13T11:00:00.000Z", self.call("results", "--data", "x").stdout)

    def test_a_column_may_be_missing_from_a_file_only_on_request(self):
        self.append("1.csv", "k,v", "a,1")
        self.append("2.csv", "Discount;v;k", "3;2;a")
        flags = ["--source", "csv:*.csv", "--key", "k", "--agg",
                 "sum(v), sum(discount), count(discount)"]
        self.assertRegex(self.finish(*flags, code=2).stderr,
                         "1.csv.*'discount' not found.*--union-by-name")
        self.finish(*flags, "--union-by-name")
        self.assertEqual(self.results()[1:], [["a", "3", "3", "1"]])

    def test_dates_of_a_json_file_are_detected(self):
        self.append("in.jsonl", '{"k":"a","at":"03/13/2026 10:00"}', '{"k":"a","at":"04/01/2026"}')
        self.finish("--source", "jsonl:in.jsonl", "--key", "k", "--time", "at", "--agg", "max(at)")
        self.assertEqual(self.results()[1], ["a", "2026-04-01T00:00:00.000Z"])

    def test_access_log_preset(self):
        self.append("log", '::1 - ann [13/Mar/2026:10:00:00 +0100] "GET /a?q=1 HTTP/1.1" 200 12 '
                    '"-" "Bot \\"x\\""', '::1 - - [13/Mar/2026:10:00:01 +0100] "-" 408 - "-" "-"')
        self.finish("--source", "lines:log", "--pattern", "combined", "--key", "status",
                    "--time", "time", "--agg", "sum(bytes), last(path), last(agent)")
        self.assertEqual(self.results()[1:],
                         [["200", "12", "/a", 'Bot \\"x\\"'], ["408", "0", "", "-"]])

    def test_syslog_preset(self):
        self.append("log", "Mar  3 10:00:00 web sshd[7]: Accepted key",
                    "2026-03-04T10:00:00.5+01:00 web sshd[8]: Closed")
        self.finish("--source", "lines:log", "--pattern", "syslog", "--key", "program",
                    "--time", "time", "--time-year", "2026", "--agg", "min(time), last(message)")
        self.assertEqual(self.results()[1:], [["sshd", "2026-03-03T10:00:00.000Z", "Closed"]])


if __name__ == "__main__":
    unittest.main()
