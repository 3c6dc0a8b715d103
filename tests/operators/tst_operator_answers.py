"""What is wrong with an operator or an expression gets an answer; and how time reaches a shard."""
import json
import shutil
import subprocess
import unittest

from program import ROOT, ProgramTest

FLAGS = ["--source", "csv:a.csv", "--key", "k", "--time", "t"]
MINUTES = ["--operator", "window:tumbling?size=1m"]
JOIN = ["--source", "a=csv:a.csv", "--source", "b=csv:b.csv", *FLAGS[2:],
        "--operator", "join?within=5s&kind=left&select=a.v,b.v"]


class OperatorAnswers(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("a.csv", "k,t,v,zip", "x,1,4,01067", "y,2,0,10115", "z,3,n/a,1067", "x,4,2,")

    def figures(self):
        return self.wait_for(self.status)["operators"][0]

    def test_what_makes_no_sense_is_refused_with_its_cause(self):
        for flag, value, said in [
                ("--where", "v >", "is incomplete"),
                ("--where", "v > 'a", "is not closed"),
                ("--where", "1) OR (1", "parentheses"),
                ("--where", "zap = 1", "did you mean 'zip'"),
                ("--where", "random() > 0", "not a supported function"),
                ("--where", "load_extension('x')", "not a supported function"),
                ("--where", "v IN (SELECT 1)", "is not allowed"),
                ("--where", "1; DROP TABLE x", "is not allowed"),
                ("--where", "max(v) > 1", "two or more arguments"),
                ("--where", "t < date('now')", "clock"),
                ("--where", "substr(zip, 1, 2) > 10", "returns text"),
                ("--where", "substr(zip, 1, 2) IN (9, 10)", "returns text"),
                ("--where", "10 = substr(zip, 1, 2)", "returns text"),
                ("--where", "(substr(zip, 1, 2)) > -1", "returns text"),
                ("--where", "substr(zip, 1, 2) NOT BETWEEN 9 AND 17", "returns text"),
                ("--let", "w=v + 'a'", "is text"),
                ("--let", "v * 2", "NAME=EXPRESSION"),
                ("--agg", "avg(v) mean", "AS NAME may follow"),
                ("--max-late", "many", "invalid value"),
                ("--set", "b.key=k", "NAME.OPTION=VALUE"),
                ("--source", "csv:a.csv", "a unique name"),
                ("--operator", "window:tumbling", "size is missing"),
                ("--operator", "window:tumbling?size=0s", "not a duration"),
                ("--operator", "window:session?gap=1y", "a year is 365d"),
                ("--operator", "window:session?size=1s", "its parameters are gap"),
                ("--operator", "window:sliding?size=1d&every=1ms", "86400000 windows"),
                ("--operator", "topk?by=sum", "not one of its columns"),
                ("--operator", "dedup?within=1s&select=v,v", "two of its columns"),
                ("--operator", "join?within=1s", "two sources")]:
            with self.subTest(value):
                shutil.rmtree(self.folder / "data", ignore_errors=True)
                self.assertIn(said, self.finish(*FLAGS, flag, value, code=2).stderr)
        self.assertIn("--time", self.finish(*FLAGS[:4], *MINUTES, code=2).stderr)
        self.assertIn("keyed", self.finish(*FLAGS, *MINUTES, "--routing", "class", code=2).stderr)

    def test_division_by_zero_and_mixed_types_reject_their_rows_by_name(self):
        said = self.finish(*FLAGS, "--let", "w=8 / v", "--agg", "sum(w)").stderr
        self.assertIn("line 3: an expression is null, e.g. after a division by zero", said)
        self.assertIn("line 4: a field used in arithmetic is not numeric", said)
        self.assertEqual(self.results()[1:], [["x", "6"]])

    def test_field_is_text_or_number_as_it_is_used(self):
        self.finish(*FLAGS, "--agg", "first(zip)")
        for where, keys in [("= '01067'", "x"), ("= 1067", "xz"), ("IN ('10115')", "y"),
                            ("> 2000", "y"), ("LIKE '0%'", "x"), ("< '2'", "xyz")]:
            rows = self.results("--where", "first(zip) " + where)[1:]
            self.assertEqual("".join(row[0] for row in rows), keys, where)

    def test_type_of_a_field_follows_through_brackets_and_functions(self):
        self.append("b.csv", "k,a,b,tiny,z,version,yes,none", "x,09,10,1e-7,12345,1.10,true,n/a")
        cases = {"a < b": "1", "tiny < b": "1", "b BETWEEN a AND 99": "1", "max(a, b)": "10",
                 "(a) > 100": "0", "nullif(a, 'n/a') > 100": "0", "nullif(none, 'n/a') > 1": "",
                 "nullif(z, '12345')": "", "coalesce(z, a) = '12345'": "1", "lower(z) = z": "1",
                 "iif(b > 0, z, a) = '12345'": "1", "coalesce(version, k)": "1.10", "yes": "true",
                 "CASE WHEN yes THEN version WHEN 1 THEN a END": "1.10", "7 / 2.0": "3.5",
                 "z IS NOT DISTINCT FROM '12345'": "1", "'12345' IS DISTINCT FROM z": "0",
                 "z IN (a, '12345')": "1", "b IN (b, 'x')": "1", "'095' BETWEEN a AND b": "1",
                 "10 = substr(b, 1, 2) + 0": "1", "length(substr(z, 2)) IN (4)": "1"}
        self.finish("--source", "csv:b.csv", "--key", "k", "--where", "yes",
                    *(f"--let=x{i}={text}" for i, text in enumerate(cases)),
                    "--agg", ",".join(f"last(x{i})" for i in range(len(cases))))
        self.assertEqual(dict(zip(cases, self.results()[1][1:])), cases)
        for where in "(none) > 100", "none > b", "datetime('n' || 'ow') > k":
            shutil.rmtree(self.folder / "data")
            self.finish("--source", "csv:b.csv", "--key", "k", "--where", where, code=1)

    def test_results_compare_times_and_know_who_is_in_a_top_list(self):
        self.finish(*FLAGS, "--operator", "topk?k=1&size=2s")
        self.assertIn("top list", self.call("results", "--data", "data", "--key", "z", code=1).stderr)
        for where in ("= '1970-01-01 00:00:02'",
                      "BETWEEN '1970-01-01T01:00:01+01' AND '1970-01-01T00:00:02Z'"):
            rows = self.results("--where", "window_start " + where)[1:]
            self.assertEqual([row[0] for row in rows], ["y"])

    def test_one_timer_puts_out_no_more_than_a_message_holds(self):
        self.append("a.csv", "x" * 8000 + ",5,1,", "y,9,1,")
        self.finish(*FLAGS, "--where", "t >= 5", "--sink", "csv:out.csv", "--shards", "2",
                    "--operator", "window:sliding?size=10000s&every=1s&early=1s&keep=0")
        self.assertEqual(self.read("out.csv").count(",final,"), 20_000)

    def test_script_that_wants_gigabytes_fails_its_record(self):
        self.append("big.lua", "columns = {{n = 0}} function apply(state, record)",
                    "state.n = #string.rep('abc', record.key == 'y' and 1e9 or 1) end")
        said = self.finish(*FLAGS, "--operator", "lua:big.lua").stderr
        self.assertIn("1 records are in the dead-letter log", said)

    def test_plugin_that_calls_exit_has_crashed(self):
        example = (ROOT / "resources/examples/rises.c").read_text()
        self.append("exits.c", "#include <stdlib.h>", example.replace("raise(SIGSEGV)", "exit(0)"))
        subprocess.run(["cc", "-shared", "-fPIC", f"-I{ROOT}/resources/include", "-o", "exits.so",
                        "exits.c"], cwd=self.folder, check=True, umask=0o022)
        done = self.finish(*FLAGS, "--let", "value=t", "--let", "note=k",
                           "--operator", "plugin:exits.so?config=crash:y")
        self.assertIn("1 records are in the dead-letter log", done.stderr)

    def test_late_records_are_said_with_the_lateness_that_takes_them(self):
        self.append("a.csv", "x,600,1,", "x,30,1,")
        self.assertIn("&lateness=10m", self.finish(*FLAGS, *MINUTES).stderr)
        self.assertIn("1 record was late", self.call("results", "--data", "data").stderr)

    def test_more_late_records_than_allowed_fail_the_run(self):
        self.append("a.csv", "x,600,1,", "x,30,1,")
        for most, code in ("1", 0), ("0", 1), ("20%", 0), ("10%", 1):
            said = self.finish(*FLAGS, *MINUTES, "--max-late", most, code=code).stderr
        self.assertIn("1 of 6 records were late, more than --max-late 10%", said)

    def test_script_that_fails_on_most_records_fails_the_run(self):
        self.append("a.csv", *(f"k{i},5,1," for i in range(20)))
        self.append("typo.lua", "columns = {{n = 0}} function apply(state, record)",
                    "if record.key ~= 'x' then state.n = record.missing + 1 end end")
        said = self.finish(*FLAGS, "--operator", "lua:typo.lua", code=1).stderr
        self.assertIn("failed on most records, 22 of 24", said)

    def test_closing_of_windows_is_forecast_before_it_begins(self):
        self.append("a.csv", *(f"k{i},{50 + i / 10_000},1," for i in range(98_000)),
                    *(["x,59.999,1,"] * 1000))
        self.start(*FLAGS, *MINUTES, "--rate", "50000")
        self.wait_for(lambda: any(shard["closing"] > 0
                                  for shard in self.wait_for(self.status)["shards"]))
        self.assertEqual(self.figures()["closed"], 0)

    def test_session_gap_of_a_year_works_and_says_what_it_means(self):
        done = self.finish(*FLAGS, "--operator", "window:session?gap=365d")
        self.assertIn("a session closes 730 days", done.stderr)
        self.assertEqual(self.results("--key", "x")[1][2:], ["1971-01-01T00:00:04.000Z", "2"])

    def test_window_of_a_silent_shard_closes_and_a_stop_closes_none(self):
        engine = self.start(*FLAGS, *MINUTES, "--sink", "csv:out.csv")
        self.wait_for(lambda: self.figures()["open"] == 3)
        self.assertIn("omit --over", self.ctl("isolate", "x", "--over", "2").stderr)
        self.append("a.csv", "x,60,1,")
        self.wait_for(lambda: self.read("out.csv").count(",final,") == 3)
        self.wait_for(lambda: self.figures()["watermark_ms"] == 60_000)
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.assertEqual(self.read("out.csv").count(",final,"), 3)

    def test_window_that_the_end_has_closed_stays_closed(self):
        for _ in range(3):
            self.finish(*FLAGS, *MINUTES)
        self.append("a.csv", "x,5,1,", "x,61,1,")
        self.assertIn("1 record was late", self.finish(*FLAGS, *MINUTES).stderr)
        self.assertEqual([row[-1] for row in self.results("--key", "x")[1:]], ["2", "1"])
        self.call("verify", "--data", "data")
        self.assertIn("was created with", self.finish(*FLAGS, code=2).stderr)

    def test_keep_bounds_the_state(self):
        self.append("a.csv", *(f"k{i},{i},1," for i in range(5, 50_000)))
        done = self.finish(*FLAGS, "--operator", "window:tumbling?size=1s&keep=0")
        figures = json.loads(done.stdout)["operators"][0]
        self.assertEqual((figures["closed"], figures["state_bytes"]), (49_999, 0))

    def test_end_of_the_source_makes_no_row_too_old(self):
        self.append("a.csv", "x,700,1,")
        self.finish(*FLAGS, "--operator", "w=window:tumbling?size=1s&keep=10m",
                    "--operator", "s=window:session?gap=30m")
        self.assertEqual([row[1] for row in self.results("--operator", "w")[1:]],
                         ["1970-01-01T00:11:40.000Z"])

    def test_blank_key_is_not_the_empty_one_whatever_the_flags(self):
        self.append("b.csv", "k,v", " ,1", ",1")
        for flags in [], ["--where", "1"]:
            shutil.rmtree(self.folder / "data", ignore_errors=True)
            self.finish("--source", "csv:b.csv", "--key", "k", "--agg", "count", *flags)
            self.assertEqual(self.results()[1:], [["", "1"], [" ", "1"]])

    def test_memory_of_a_script_does_not_depend_on_the_record_before(self):
        self.append("b.csv", "k,v", "a,50", "a,80")
        self.append("m.lua", "columns = {{n = 0}} numbers = {'v'} function apply(state, record)",
                    "local all = {} for i = 1, record.v do all[i] = string.rep('x', 1e6) .. i end",
                    "end")
        said = self.finish("--source", "csv:b.csv", "--key", "k", "--operator", "lua:m.lua").stderr
        self.assertIn("1 records are in the dead-letter log", said)

    def test_silent_source_holds_the_time_back(self):
        self.append("a.csv", "x,1000,9,")
        self.append("b.csv", "k,t,v")
        self.start(*JOIN)
        self.wait_for(lambda: self.figures()["open"] == 5)
        self.append("b.csv", "y,3,7", "q,2000,0")
        self.wait_for(lambda: self.figures()["closed"] == 4)
        self.assertEqual([row[-1] for row in self.results()[1:]], ["", "", "7", ""])

    def test_second_source_that_was_replaced_is_refused(self):
        self.append("b.csv", "k,t,v", "y,3,7")
        self.finish(*JOIN)
        (self.folder / "b.csv").write_text("k,t,v\ny,3,8\ny,4,1\n")
        self.assertIn("b.csv", self.finish(*JOIN, code=5).stderr)

    def test_256_sources_are_one_stream(self):
        sources = [f"--source=s{i}=csv:a.csv" for i in range(257)]
        self.assertIn("256 sources", self.finish(*sources, *FLAGS[2:], code=2).stderr)
        self.finish(*sources[1:], *FLAGS[2:], *MINUTES)
        self.assertEqual([row[-1] for row in self.results()[1:]], ["512", "256", "256"])

    def test_options_of_a_source_stand_in_the_configuration(self):
        self.append("b.csv", "id,at,v", "y,3,7")
        self.append("job.toml", "[run]", 'b.key = "id"', 'b.time = "at"')
        self.finish(*JOIN, "--config", "job.toml")
        self.assertEqual(self.results("--key", "y")[1][-1], "7")


if __name__ == "__main__":
    unittest.main()
