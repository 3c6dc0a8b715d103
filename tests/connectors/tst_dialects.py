"""Rows as other programs write them: dialects, encodings, compression, JSON, logs and times."""
import csv
import gzip
import io
import json
import random
import subprocess
import unittest

from counting import CountingTest, rows
from program import PROGRAM

TEXT = "k,v\nKöln,1\nb,2\n"


def zstd(data):
    return subprocess.run(["zstd"], input=data, capture_output=True, check=True).stdout


class Dialects(CountingTest):
    def test_what_the_csv_module_writes_is_read(self):
        chance = random.Random(1)
        keys = {f"{i}" + "".join(chance.choices("a,;\t|\"'\\\n ", k=6)) + "z": i for i in range(500)}
        for form, flags in (
                (dict(delimiter=";"), ("--delimiter", ";")),
                (dict(delimiter="\t", quotechar="'"), ("--delimiter", "tab", "--quote", "'")),
                (dict(escapechar="\\", doublequote=False), ("--escape", "\\")),
                (dict(delimiter=" ", escapechar="\\", quotechar=None, quoting=csv.QUOTE_NONE),
                 ("--delimiter", "space", "--escape", "\\", "--quote", "none"))):
            with self.subTest(flags):
                text = io.StringIO()
                csv.writer(text, **form).writerows(
                    [("none", "k", "v"), *(("", key, value) for key, value in keys.items())])
                self.anew("csv", text.getvalue(), *flags)
                self.assertEqual(self.sums(), keys)

    def test_headers_and_comments_hold_through_a_restart(self):
        for text, flags in (("# a \"b\n\nk,v\na,1\n#c\n\ufeffk,v\n", ("--comment", "#")),
                            ("x,x\na,1\n", ("--columns", "k,v")),
                            ("a,1\n", ("--no-header", "--columns", "k,v")),
                            ("#\na,1\n", ("--no-header", "--comment", "#", "--key", "column1",
                                          "--agg", "sum(column2)"))):
            with self.subTest(flags):
                self.anew("csv", text, *flags)
                self.write("in", "b,2\nc,1,5\n", "ab")
                self.count("csv:in", *flags)
                self.assertEqual(self.sums(), {"a": 1, "b": 2})
                self.assertEqual(self.reasons(), [(text.count("\n") + 2, "too-many-fields")])

    def test_numbers_of_another_country_are_not_guessed_at(self):
        self.anew("csv", "k;v\n1.000;-1.234,5\nb;N/A\nc;1,5e1\nd;12.34.567\nx;1.5\ny;0.500\nz;0,5\n",
                  "--delimiter", ";", "--decimal", ",", "--thousands", ".", "--null", "N/A",
                  "--where", "k != 'z' OR v > 0.6")
        self.assertEqual(self.sums(), {"1.000": -1234.5, "b": 0, "c": 15, "d": 1234567})
        self.assertEqual(self.reasons(), [(6, "mixed-types"), (7, "mixed-types")])
        self.anew("csv", "k;v\na;1\nb;1\nx;1.5\ny;0.500\n", "--delimiter", ";", "--decimal", ",",
                  "--thousands", ".")
        self.assertEqual(self.reasons(), [(4, "value-not-a-number"), (5, "value-not-a-number")])

    def test_expressions_keep_to_the_numbers_of_the_dialect(self):
        german = ("--delimiter", ";", "--decimal", ",")
        self.anew("csv", "k;v\na;$1.000\nb;$2,50\nc;1,234\n", *german, "--thousands", ".",
                  "--let", "v=ltrim(v,'$')")
        self.assertEqual(self.sums(), {"a": 1000, "b": 2.5, "c": 1.234})
        for let, factor in ("v=v*2", 2), ("v=v", 1):
            self.anew("csv", "k;v\na;1.000\nb;1,5\nc;1,50\n", *german, "--let", let)
            self.assertEqual(self.sums(), {"b": 1.5 * factor, "c": 1.5 * factor})

    def test_objects_within_a_damaged_json_item_are_no_items(self):
        self.anew("json", '[\n{"k":1,"v":1},\n{"k":"b,"items":[\n{"k":8,"v":1},\n{"k":9,"v":1}],'
                          '"v":1},\n{"k":2,"v":1}\n]')
        self.assertEqual(self.sums(), {"1": 1, "2": 1})

    def test_bytes_are_recognised_and_go_on_where_they_stood(self):
        forms = [(lambda text, name=name: text.encode(name), mark, ())
                 for name, mark in (("utf-16-le", "\ufeff"), ("utf-16-be", ""), ("utf-32-le", "\ufeff"))]
        forms += [(lambda text: text.encode("latin-1"), "", ("--encoding", "latin1")),
                  (lambda text: text.replace("\n", "\r"), "", ()),
                  (lambda text: zstd(text.encode()), "", ()),
                  (lambda text: gzip.compress(text.encode("utf-16-le")), "", ())]
        for number, (encode, mark, flags) in enumerate(forms):
            with self.subTest(number):
                self.anew("csv", encode(mark + TEXT + "é,1\n" * 50_000), *flags)
                self.write("in", encode("b,5\n"), "ab")
                self.count("csv:in", *flags)
                self.assertEqual(self.sums(), {"Köln": 1, "b": 7, "é": 50_000})

    def test_compressed_file_goes_on_behind_a_kill(self):
        text = "k,v\n" + rows("a", 60_000)
        self.write("in", gzip.compress(text.encode()))
        engine = self.start(*self.flags("csv:in", "--rate", "50000"))
        self.wait_applied(20_000)
        engine.kill()
        engine.wait()
        self.count("csv:in")
        self.assertTrue(self.rebuilt() == text)

    def test_compressed_pipe_is_read(self):
        subprocess.run([PROGRAM, "run", "--data", "data", "--until-end", "--predictor", "off",
                        *self.flags("csv:-")], input=gzip.compress(TEXT.encode()), cwd=self.folder,
                       check=True, capture_output=True)
        self.assertEqual(self.sums(), {"Köln": 1, "b": 2})

    def test_damaged_compressed_file_is_named(self):
        whole = gzip.compress(TEXT.encode())
        for data in (whole[:-3], whole[:-8] + bytes(8), whole + b"more", zstd(TEXT.encode())[:-2]):
            self.assertIn("cat FILE", self.anew("csv", data, code=2).stderr)

    def test_json_arrays_and_paths(self):
        items = [{"a": [{"k": "no"}, {"k": key}], "b": {"v": [i]}}
                 for i, key in enumerate(('}],"{\\', 2 ** 64 + 1, "c"))]
        for text in (json.dumps(items), "\ufeff" + json.dumps(items, indent=1) + "\n",
                     "".join(json.dumps(item, indent=1) for item in items)):
            self.anew("json", text, "--key", "a[1].k", "--agg", "sum(b.v[0])")
            self.assertEqual(self.sums(), {'}],"{\\': 0, str(2 ** 64 + 1): 1, "c": 2})
            self.assertEqual(self.rejects(), [])
        self.anew("json", '[{"k":1,"v":1},\n"{",\n{"k":2,"v":9007199254740993},\n{"k":', code=1)
        self.assertEqual(self.reasons(), [(2, "not-json"), (3, "value-inexact"), (4, "not-json")])
        self.assertIn("--record-max", self.anew("json", json.dumps({"all": items}),
                                                "--record-max", "64", code=2).stderr)

    def test_damaged_json_array_costs_one_item_and_is_named(self):
        done = self.anew("json", '[{"k":1,"v":1,\n{"k":2,"v":1},\n{"k":3,"v":1},\n')
        self.assertIn("ends inside its JSON array", done.stderr)
        self.assertEqual(self.reasons(), [(1, "not-json")])
        self.assert_once(2)

    def test_header_in_another_order_stops_the_run(self):
        self.assertIn("line 3", self.anew("csv", "k,v\n1,10\nv,k\n30,3\n", code=2).stderr)

    def test_last_letter_of_an_encoding_with_accents_is_read(self):
        self.anew("csv", "v,k\n1,cd", "--encoding", "CP1258")
        self.assertEqual(self.sums(), {"cd": 1})

    def test_last_record_of_several_lines_does_not_wait_for_ever(self):
        self.write("in", " stray\n1 a\n at x\n took 5\n2 b\n took 7\n")
        engine = self.start(*self.flags("lines:in", "--record-start", r"^\d", "--pattern",
                                        r"(?s)^\d (?<k>\w)$.*took (?<v>\d)"))
        self.wait_applied(2)
        self.stop(engine)
        self.assertEqual(self.sums(), {"a": 5, "b": 7})
        self.assertEqual(self.reasons(), [(1, "pattern-mismatch")])

    def test_times(self):
        noon = "2024-05-01T12:30:00.000Z"
        berlin = ("--time-zone", "Europe/Berlin")
        for flags, times in (
                ((), {"Wed, 01 May 2024 12:30:00 GMT": noon, "1 May 2024 14:30 +0200": noon,
                      "2024-W18-3T12:30Z": noon, "2024-122T12:30": noon, "2024-W53-1": None,
                      "2024-05-01T14:30+02:00[Europe/Paris]": noon, "05/01/2024 12:30": None,
                      "2024-04-30T24:00:00-12:30": noon, "2024-05-01 14:30 UTC+02": noon,
                      "20240501123000": noon, "20240501": "2024-05-01T00:00:00.000Z",
                      "202405011230": noon, "20240501123000000": noon, "20240501T1230Z": noon,
                      "20240501123000Z": noon, "Wed, 01 May 2024 07:30:00 EST": noon,
                      "2024-05-01 14:30:00 GMT+2": noon, "1714566600.0009": noon,
                      "1714566600000999999": noon, "1714566600.123": "2024-05-01T12:30:00.123Z",
                      "2024-05-01 14:30:00 +0200 CEST": noon}),
                (berlin, {"2024-05-01 14:30": noon, "2024-05-01 12:30Z": noon, "1714566600": noon,
                          "2024-10-27 02:30:00.5": "2024-10-27T00:30:00.500Z"}),
                (("--time-format", "%d.%m.%Y %T,%f", "--time-format", "%b %e %T", "--time-year",
                  "2023-07", "--time-format", "%Y%m%d%H%M%z", *berlin),
                 {"01.05.2024 14:30:00,123": "2024-05-01T12:30:00.123Z", "May  1 14:30:00": noon,
                  "202405011230Z": noon, "30.02.2024 14:30:00,0": None}),
                (("--time-format", "%m/%d/%y %I:%M %p", "--time-zone", "+05:30"),
                 {"5/1/24 6:00 PM": noon}),
                (("--time-format", "ms"), {"1500": "1970-01-01T00:00:01.500Z"})):
            with self.subTest(flags):
                self.anew("csv", "k,v\n" + "".join(f'"{time}",1\n' for time in times), "--time", "k",
                          "--operator", "window:tumbling?size=1ms&lateness=1000d", *flags)
                self.assertEqual({row[0]: row[1] for row in self.results()[1:]},
                                 {text: time for text, time in times.items() if time})

    def test_unreadable_time_costs_no_record_of_an_aggregate(self):
        done = self.anew("csv", TEXT, "--time", "k", "--time-format", "s")
        self.assertEqual(json.loads(done.stdout)["source"]["times_unreadable"], 2)
        self.assertEqual(len(self.sums()), 2)

    def test_flags_that_make_no_sense_are_named(self):
        for flag, value in (("--delimiter", "ab"), ("--delimiter", '"'), ("--thousands", "."),
                            ("--encoding", "none"), ("--time-zone", "Mars"), ("--columns", "k"),
                            ("--time-format", "%b %e"), ("--time-format", "%F %Z"),
                            ("--time-format", "%Y %d"), ("--time-format", "%F%-"),
                            ("--record-start", "a"),
                            ("--max-rejects", "few"), ("--file-order", "size")):
            self.assertIn(flag, self.anew("csv", TEXT, flag, value, code=2).stderr)
        self.assertIn("--delimiter ';'", self.anew("csv", "k;v\n", "--delimiter", ",", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
