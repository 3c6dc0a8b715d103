"""Files as people save them give the same rows when declared, inferred or looked up."""
import csv
import io
import shutil
import unittest

from program import ProgramTest

SPELLINGS = {
    "plain": "id,day,total\n1,2026-03-01,1234.50\n2,2026-03-13,0.25\n",
    "semicolons": "id;day;total\r\n1;01.03.2026;1.234,50\r\n2;13.03.2026;0,25\r\n",
    "tabs": "id\tday\ttotal\n1\t03/01/2026\t1,234.50\n2\t03/13/2026\t0.25\n",
    "title": "Sales report\n\nid,day,total\n1,01/03/2026,1234.50\n2,13/03/2026,0.25\n",
    "empty rows": "\ufeffid,day,total\n1,2026-03-01,1234.50\n,,\n2,2026-03-13,0.25\n,,\n",
    "sep line": "sep=|\nid|day|total\n1|2026-03-01|1234.50\n2|2026-03-13|0.25\n",
}
DECLARED = "CREATE TABLE t (id BIGINT, day DATE, total DECIMAL(9, 2)) WITH (path = 't.csv');"
INFERRED = "CREATE TABLE t WITH (path = 't.csv');"
SELECTED = "SELECT t.id, day + 1, round(total * 2, 2) FROM "
USES = {"declared": DECLARED + SELECTED + "t", "inferred": INFERRED + SELECTED + "t",
        "lookup": DECLARED + "CREATE TABLE ids (id BIGINT) WITH (path = 'ids.csv');" + SELECTED
        + "ids JOIN t FOR SYSTEM_TIME AS OF proctime() ON t.id = ids.id"}
# By type: a field, and the text of its value in Europe/Berlin. None: the row is rejected.
FIELDS = {
    "timestamptz": {"2026-10-25 02:30:00": "2026-10-25 02:30:00+01",
                    "2026-10-25 00:30:00Z": "2026-10-25 02:30:00+02",
                    "2026-07-01 23:59:59.9999996-0930": "2026-07-02 11:30:00+02",
                    "1782892800": "2026-07-01 10:00:00+02",
                    "2026-07-01 10:00 UTC+2": None, "07/04/2026": None},
    "timestamp": {"2026-07-01 10:00:00.1234567-05": "2026-07-01 10:00:00.123457"},
    "date": {"2026-02-28 24:00:00": "2026-02-28", "2026-03-01 23:30-05:00": "2026-03-01"},
    "time": {"10:00:00.1234567": "10:00:00.123457"},
    "float8": {"0.0": "0", "0e5": "0", "1e-400": None},
    "numeric(5, 2)": {"1.005": "1.01"},
    "int[]": {"{1,Null}": "{1,NULL}", "[1, 2]": "{1,2}", "{1,{2}}": None, "{{1},{2,3}}": None,
              "[[1], [2, 3]]": None, "[1, [2]]": None, "[[1], [null]]": "{{1},{NULL}}"},
    "float8[]": {"[0.0, 1.5]": "{0,1.5}", "[1e-400]": None, "{1e-400}": None},
    "text[]": {r"{a\,b,c}": '{"a,b",c}'},
    "date[]": {"{45293}": None, "[45293]": None},
    "timestamptz[]": {'{"2026-10-25 02:30"}': '{"2026-10-25 02:30:00+01"}',
                      '["2026-07-01 10:00 UTC+2"]': '{"2026-07-01 14:00:00+02"}',
                      '["2026-10-25 02:30"]': '{"2026-10-25 02:30:00+01"}'},
}


class SavedFiles(ProgramTest):
    def run_on(self, text, query, code=0):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        (self.folder / "t.csv").write_bytes(text.encode())
        return self.finish("--query", query, code=code)

    def test_every_spelling_gives_the_same_rows(self):
        self.append("ids.csv", "id", "1", "2")
        for spelling, text in SPELLINGS.items():
            for use, query in USES.items():
                with self.subTest(spelling=spelling, use=use):
                    self.run_on(text, query)
                    self.assertEqual(self.results()[1:], [["1", "2026-03-02", "2469.00"],
                                                          ["2", "2026-03-14", "0.50"]])

    def test_an_ambiguous_date_names_the_option(self):
        for table in DECLARED, INFERRED:
            done = self.run_on("id,day,total\n1,01/03/2026,1\n", table + "SELECT day FROM t", None)
            self.assertIn("time_format", done.stderr)

    def test_a_point_that_may_separate_thousands_needs_an_option(self):
        self.append("ids.csv", "id", "1")
        text, options = "id;day;total\n1;2026-03-01;15.000\n", "decimal = ',' and thousands = '.'"
        for query in USES.values():
            self.assertIn(options, self.run_on(text, query, 2).stderr)
            self.run_on(text, query.replace("'t.csv'", "'t.csv', decimal = '.'"))
            self.assertEqual(float(self.results()[1][2]), 30)
            self.run_on(text, query.replace("'t.csv'", "'t.csv', " + options.replace(" and", ",")))
            self.assertEqual(float(self.results()[1][2]), 30_000)

    def test_a_repeated_local_time_is_the_later_instant_as_in_postgresql(self):
        self.run_on("seen\n2026-03-29 02:30:00\n2026-10-25 02:30:00\n", """
            CREATE TABLE t (seen TIMESTAMP WITHOUT TIME ZONE) WITH (path = 't.csv');
            SELECT seen AT TIME ZONE 'Europe/Berlin' FROM t""")
        self.assertEqual([seen[:16] for seen, in self.results()[1:]],
                         ["2026-03-29T01:30", "2026-10-25T01:30"])

    def test_a_field_has_the_value_that_insert_gives_it_or_is_rejected(self):
        cases = [(i, *case) for i, fields in enumerate(FIELDS.values()) for case in fields.items()]
        names = [f"c{i}" for i in range(len(FIELDS))]
        text = io.StringIO()
        csv.writer(text).writerows([["n", *names]] + [
            [n, *(field if name == names[i] else "" for name in names)]
            for n, (i, field, _) in enumerate(cases)])
        columns = ", ".join(f"{name} {kind}" for name, kind in zip(names, FIELDS))
        self.run_on(text.getvalue(), f"""SET time_zone = 'Europe/Berlin'; SET on_error = 'skip';
            CREATE TABLE t (n int, {columns}) WITH (path = 't.csv');
            SELECT n, coalesce({"::text, ".join(names)}::text) AS v FROM t""", None)
        values = dict(self.results()[1:])
        self.assertEqual([(field, values.get(str(n))) for n, (_, field, _) in enumerate(cases)],
                         [(field, value) for _, field, value in cases])

    def test_an_array_in_a_json_file_has_the_rules_of_insert_unless_the_dialect_is_flink(self):
        self.append("t.jsonl", '{"n": 1, "v": [[1.5], [2]]}', '{"n": 2, "v": [[1e-400]]}',
                    '{"n": 3, "v": [[1], [2, 3]]}')
        for dialect, kept in ("postgresql", ["1"]), ("flink", ["1", "2", "3"]):
            self.run_on("", f"""SET dialect = '{dialect}'; SET on_error = 'skip';
                CREATE TABLE t (n int, v float8[][]) WITH (path = 't.jsonl'); TABLE t""", None)
            self.assertCountEqual([n for n, _ in self.results()[1:]], kept)

    def test_an_event_time_in_a_repeated_hour_follows_the_order_of_its_rows(self):
        times = ["00:59:59.9999996", "02:20:00", "02:50:00", "02:10:00"]
        self.run_on("ts\n" + "".join(f"2025-10-26 {time}\n" for time in times), """
            SET time_zone = 'Europe/Berlin';
            CREATE TABLE t (ts timestamptz, WATERMARK FOR ts AS ts) WITH (path = 't.csv');
            SELECT min(ts)::text AS first, count(*) FROM tumble(t, ts, interval '1 hour')
            GROUP BY window_start""")
        self.assertCountEqual(self.results()[1:], [["2025-10-26 01:00:00+02", "1"],
                                                   ["2025-10-26 02:20:00+02", "2"],
                                                   ["2025-10-26 02:10:00+01", "1"]])

    def test_day_numbers_of_a_spreadsheet_name_the_option(self):
        self.append("ids.csv", "id", "1")
        text = "id,day,total\n1,46082,1\n"
        for query in USES["lookup"], DECLARED.replace("DATE", "TIMESTAMP") + "SELECT day FROM t":
            self.assertIn("time_format = 'excel'", self.run_on(text, query, None).stderr)
        self.run_on(text, USES["lookup"].replace("'t.csv'", "'t.csv', time_format = 'excel'"))
        self.assertEqual(self.results()[1:], [["1", "2026-03-02", "2.00"]])

    def test_a_type_error_names_the_value_that_made_a_column_text(self):
        done = self.run_on("total\n1.5\n#DIV/0!\n2\n", INFERRED + "SELECT total * 2 FROM t", 2)
        self.assertIn("column total is TEXT because of '#DIV/0!'", done.stderr)

    def test_inference_reads_the_whole_file_and_prints_its_choice(self):
        rows = "".join(f"{n},{n},1.10\n" for n in range(40_000))
        done = self.run_on(f"n,code,total\n{rows}0.5,007,2.20\n",
                           INFERRED + "SELECT sum(n), min(code), sum(total) FROM t")
        self.assertRegex(done.stderr, r"CREATE TABLE t \(n NUMERIC, code TEXT, total NUMERIC\)")
        self.assertEqual(self.results()[1:], [["799980000.5", "0", "44002.2"]])

    def test_a_header_without_the_final_delimiter_is_no_title(self):
        done = self.run_on("name,code\nann,12E3,\nbob,4E1,\ncy,7,\n",
                           INFERRED + "SELECT * FROM t", None)
        self.assertNotIn("(ann", done.stderr)
        self.run_on("name,code\nann,12E3\n", INFERRED + "SELECT code FROM t")
        self.assertEqual(self.results()[1:], [["12E3"]])

    def test_a_later_value_is_not_changed_to_fit(self):
        query = INFERRED + "SELECT code FROM t"
        self.run_on("code\n7\n", query)
        self.append("t.csv", "007", "8")
        self.assertIn("007", self.finish("--query", query, code=1).stderr)
        self.call("set-aside", "--data", "data")
        self.assertEqual(self.results()[1:], [["7"], ["8"]])


if __name__ == "__main__":
    unittest.main()
