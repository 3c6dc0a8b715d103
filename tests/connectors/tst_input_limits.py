"""Input at and beyond the limits of docs/reference/limits.md."""
import gzip
import json
import os
import subprocess

from counting import CountingTest, rows
from program import PROGRAM
from sinks import main

X = "'" + "x" * 1024 + "'"
MEBIBYTE = f"z=replace({X},'x',{X})"
QUOTED = 'k,v,at\na,1,5\n"' + 'false,1,5\n""q"",1,5\n\n' * 2000 + 'a,b",1,5\nb,1,6\n'


class LongRows(CountingTest):
    def test_an_endless_line_stops_the_run_until_it_is_removed(self):
        line = gzip.compress(b"x" * 2**20) * 70
        for form, first, last in (("csv", b"k,v\na,1\n", b"b,1\n"),
                                  ("jsonl", b'{"k":"a","v":1}\n\n', b'{"k":"b","v":1}\n')):
            said = self.anew(form, gzip.compress(first) + line, code=2).stderr
            self.assertIn("line 3 is longer than 64 MiB", said)
            self.assertNotIn("x", self.rebuilt())
            self.write("in", gzip.compress(first + last))
            self.count(f"{form}:in")
            self.assert_once(2)

    def test_a_long_quoted_field_is_one_reject(self):
        for limit in (64, 4096):
            self.anew("csv", QUOTED, "--record-max", limit)
            self.assertEqual(self.reasons(), [(3, "too-long")])
            self.assertEqual(self.rebuilt(), QUOTED)
            self.assert_once(2)

    def test_a_restart_does_not_resume_inside_a_long_quoted_field(self):
        self.write("in/a.csv", QUOTED)
        job = ("csv:in", "--record-max", "64", "--time", "at", "--file-order", "event-time")
        engine = self.start(*self.flags(*job, "--rate", "20"))
        self.wait_until(lambda status: status["source"]["records_rejected"] > 0)
        self.stop(engine)
        self.count(*job)
        self.assertEqual(self.reasons(), [(3, "too-long")])
        self.assert_once(2)

    def test_two_distant_stray_quotes_do_not_swallow_the_rows_between_them(self):
        self.anew("csv", 'k,v\n"12,1\n' + rows("a", 500) + 'bad\n9",1\n', "--record-max", 64)
        self.assertEqual([line for line, _ in self.reasons()], [2, 503])
        self.assert_once(501)

    def test_an_unclosed_quote_does_not_block_a_live_source_for_good(self):
        self.write("in", 'k,v\n"12,1\n' + rows("a", 100))
        engine = self.start(*self.flags("csv:in", "--record-max", "64"))
        self.wait_applied(100)
        self.stop(engine)
        self.assertEqual(self.reasons(), [(2, "unclosed-quote")])


class Expressions(CountingTest):
    def peak_megabytes(self, count, *job):
        self.write("in", "k,v\n" + "a,1\n" * count)
        engine = subprocess.Popen(
            [PROGRAM, "run", "--data", f"d{count}", "--until-end", "--predictor", "off",
             *self.flags("csv:in", "--let", MEBIBYTE, *job)], cwd=self.folder,
            env={**os.environ,
                 "ASAN_OPTIONS": os.environ.get("ASAN_OPTIONS", "") + " quarantine_size_mb=1"})
        _, engine.returncode, usage = os.wait4(engine.pid, 0)
        self.assertEqual(engine.returncode, 0)
        return usage.ru_maxrss / 1024

    def assert_bounded(self, result, *job):
        self.assertLess(self.peak_megabytes(600, *job) - self.peak_megabytes(1, *job), 450)
        self.assertEqual(self.call("results", "--data", "d600").stdout.split()[1], result)

    def test_a_let_that_is_not_kept_does_not_stay_in_memory(self):
        self.assert_bounded("a,72000", "--let", "v=unicode(z)")

    def test_a_let_that_is_kept_makes_batches_shorter(self):
        self.assert_bounded("a,600,1", "--agg", "count, distinct(z)")

    def test_a_computed_modifier_cannot_use_the_time_zone(self):
        for let in ("time(at, how)", "strftime('%H:%M:%S', at, '+0 days', trim(how, ',') || '')"):
            self.anew("csv", "at,how,v\n10:00,LocalTime,1\n10:00,utc,1\n"
                      + "10:00,+1 hour,1\n" * 3, "--let", f"k={let}")
            self.assertEqual(self.sums(), {"11:00:00": 3})
            self.assertEqual(self.reasons(), [(2, "no-value"), (3, "no-value")])


class Shards(CountingTest):
    def test_a_new_directory_takes_20000_shards(self):
        self.write("in", "k,v\n" + rows("a", 50))
        done = self.finish("--source", "csv:in", "--key", "k", "--agg", "sum(v)", "--shards", 20000)
        self.assertEqual(len(json.loads(done.stdout)["shards"]), 20000)
        self.assert_once(50)

    def test_the_limit_does_not_depend_on_the_nodes(self):
        self.write("in", "k,v\na,1\n")
        job = ("run", "--source", "csv:in", "--key", "k", "--data", "data", "--nodes", 256,
               "--dry-run")
        self.call(*job, "--shards", 131072)
        self.assertIn("131072", self.call(*job, "--shards", 131073, code=2).stderr)


class ManyFiles(CountingTest):
    def box_bytes_per_file(self, files):
        for i in range(files):
            self.write(f"in/{i}.csv", f"k,v\nc{i},1\n")
        self.call("run", "--data", files, "--until-end", *self.flags("csv:in"))
        return sum(path.stat().st_size for path in self.folder.glob(f"{files}/box/*/*")) / files

    def test_a_file_of_a_large_set_takes_no_more_space(self):
        self.assertGreater(1.5 * self.box_bytes_per_file(300), self.box_bytes_per_file(3000))

    def test_files_that_share_a_batch_keep_their_names_lines_and_headers(self):
        for name, text in (("a", "k,v\na,1\n"), ("b", "v,k\n1,b\nbad,x\n"), ("c", "k,v\nc,1\n")):
            self.write(f"in/{name}.csv", text)
        self.assertRegex(self.count("csv:in").stderr, r"line 3 of \S*b.csv")
        self.assertEqual(self.reasons(), [(3, "value-not-a-number")])
        self.assertIn("b.csv", json.dumps(self.rejects()))
        self.count("csv:in", "--where", "k <> 'a'", "--reprocess")
        self.assertEqual(self.sums(), {"b": 1, "c": 1})

    def test_files_before_an_unreadable_one_are_counted_once(self):
        self.write("in/a.csv", "k,v\na,1\n")
        self.write("in/b.csv", "other,v\nb,1\n")
        self.count("csv:in", code=2)
        self.write("in/b.csv", "k,v\nb,1\n")
        self.count("csv:in")
        self.assert_once(2)


if __name__ == "__main__":
    main(lanes=2)
