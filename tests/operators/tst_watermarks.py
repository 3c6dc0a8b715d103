"""Watermarks on real input: several files, wrong times, filtered rows and the repeated hour."""
import datetime
import gzip
import json
import os
import random
import shutil
import subprocess
import unittest
import zoneinfo

from program import PROGRAM, THOROUGH, ProgramTest

START = 1_500_000_000
DAY = 86_400
YEAR = 365 * DAY
MINUTES = "window:tumbling?size=1m"
OPERATORS = [MINUTES, "window:sliding?size=2m&every=30s", "window:session?gap=9s&lateness=0",
             "dedup?within=20s&lateness=0&select=v"]


class WatermarkTest(ProgramTest):
    def job(self, source, operator=MINUTES):
        return ["--source", source, "--key", "k", "--time", "at", "--operator", operator,
                "--agg", "count, first(v), last(v)", "--nodes", "1", "--shards", "2"]

    def fresh(self, *job):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.finish(*job)
        return self.results()

    def write(self, name, times):
        (self.folder / name).write_text("at,k,v\n" + "".join(f"{at},a,{at}\n" for at in times))

    def listed(self, *flags):
        found = json.loads(self.call("rejects", "--data", "data", "--json", *flags).stdout)
        return [(os.path.basename(row["origin"]), row["line"], row["reason"])
                for row in found["late" if flags else "rejects"]]


class MergedFiles(WatermarkTest):
    def split(self, draw, rows, files):
        shutil.rmtree(self.folder / "in", ignore_errors=True)
        (self.folder / "in").mkdir()
        lines = [(START + i, f"k{draw.randrange(9)}", i) for i in range(rows)]
        (self.folder / "all").write_text("at,k,v\n" + "".join("%d,%s,%d\n" % x for x in lines))
        parts, part, stays = [[] for _ in range(files)], 0, draw.choice([0, 0.9, 0.999])
        for line in lines:
            part = part if draw.random() < stays else draw.randrange(files)
            parts[part].append(line)
        for number, part in enumerate(parts):
            form = "{0},{1},{2}\n" if number % 2 else "{2};{0};{1}\r\n"
            text = "".join(form.format(*line) for line in [("at", "k", "v"), *part]).encode()
            (self.folder / f"in/host{number}x").write_bytes(
                gzip.compress(text) if number % 5 == 4 else text)

    def test_any_split_gives_the_windows_of_the_whole(self):
        splits = list(enumerate([1, 2, 3, 7, 20, 70, 200, 1500]))
        # The shorter list also has every operator.
        for seed, files in splits if THOROUGH else [splits[n] for n in (0, 2, 5, 7)]:
            with self.subTest(seed=seed):
                self.split(random.Random(seed), 20_000, files)
                operator = OPERATORS[seed % len(OPERATORS)]
                self.assertTrue(self.fresh(*self.job("csv:in", operator))
                                == self.fresh(*self.job("csv:all", operator)))

    def test_kills_lose_and_repeat_no_row(self):
        for files in 3, 150:
            self.split(random.Random(files), 60_000, files)
            whole = self.fresh(*self.job("csv:all"))
            shutil.rmtree(self.folder / "data")
            for point in "batch.durable:3", "source.taken:5", "batch.appended:9", "batch.durable:1":
                killed = subprocess.run(
                    [PROGRAM, "run", "--data", "data", "--rate", "3000", *self.job("csv:in")],
                    cwd=self.folder, env={**os.environ, "FORESHARD_CRASH_AT": point},
                    capture_output=True, timeout=60)
                self.assertEqual(killed.returncode, -9, killed.stderr)
            self.finish(*self.job("csv:in"))
            self.assertTrue(self.results() == whole)

    def test_reprocessing_merges_files_that_were_read_one_by_one(self):
        for files in 3, 100:
            self.split(random.Random(files), 5000, files)
            whole = self.fresh(*self.job("csv:all"))
            counts = [row[:2] for row in self.fresh(*self.job("csv:in", "aggregate"))]
            self.finish(*self.job("csv:in"), "--reprocess")
            self.assertTrue(self.results() == whole)
            self.finish(*self.job("csv:in", "aggregate"), "--reprocess")
            self.assertEqual([row[:2] for row in self.results()], counts)

    def test_rows_are_named_by_file_and_line_also_after_reprocessing(self):
        self.write("a.in", [START, "never", START + 200, START + 400])
        self.write("b.in", [START + 1, START + 2 * YEAR, START + 201, START + 2, START + 401])
        self.write("c.in", [START + 90 * YEAR, START + 90 * YEAR])
        for flags in [], ["--reprocess"]:
            self.finish(*self.job("csv:*.in"), *flags)
            self.assertEqual(self.listed(), [("a.in", 3, "time-not-a-time"),
                                             ("b.in", 3, "future-time"),
                                             ("c.in", 2, "future-time"),
                                             ("c.in", 3, "future-time")])
            self.assertEqual(self.listed("--late"), [("b.in", 5, "late")])

    def test_reprocessing_waits_for_a_file_that_is_still_unread(self):
        self.write("a.in", range(START, START + 600))
        self.finish(*self.job("csv:*.in"))
        self.write("b.in", range(START + 1, START + 601))
        self.finish(*self.job("csv:*.in"), "--reprocess")
        self.assertEqual(sum(int(row[3]) for row in self.results()[1:]), 1200)

    def test_a_file_that_is_deleted_with_unmerged_rows_is_reported(self):
        self.write("a.in", range(START, START + 9000))
        self.write("b.in", [START, START + 8999])
        engine = self.start(*self.job("csv:*.in"), "--rate", "50")
        self.wait_for(lambda: (status := self.status()) and status["records_in"] > 3)
        engine.kill()
        engine.wait()
        (self.folder / "b.in").unlink()
        self.finish(*self.job("csv:*.in"))
        self.assertEqual(self.listed(), [("b.in", 3, "lost-input")])


class FutureTimes(WatermarkTest):
    def rejected(self, times, *flags):
        self.write("in", times)
        self.fresh(*self.job("csv:in"), *flags)
        return [line - 2 for _, line, _ in self.listed()]

    def test_wrong_times_are_set_aside_wherever_they_stand_and_at_any_speed(self):
        for wrong, ahead in (([0], 90 * YEAR), ([29], 90 * YEAR), (range(5, 17), 90 * YEAR),
                             ([7], 2 * DAY), ([0, 1], YEAR), ([3, 4, 20], 30 * DAY)):
            times = [START + 60 * i + ahead * (i in wrong) for i in range(30)]
            for rate in "max", "200":
                with self.subTest(wrong=wrong, rate=rate):
                    self.assertEqual(self.rejected(times, "--rate", rate), list(wrong))
                    self.assertEqual(self.listed("--late"), [])

    def test_real_jumps_pass(self):
        for times in ([START + i + 31 * DAY * (i > 9) for i in range(20)],
                      [START + YEAR * i for i in range(5)], [START, 0],
                      [START + 90 * YEAR + 9 * DAY * i for i in range(5)]):
            self.assertEqual(self.rejected(times, "--max-future", "1d"), [])

    def test_unsorted_input_is_late_and_not_rejected(self):
        self.assertEqual(self.rejected([START - 9 * DAY * i for i in range(20)]), [])

    def test_the_flag_sets_the_bound(self):
        times = [START, START + 7200, START + 1, START + 2]
        self.assertEqual(self.rejected(times), [])
        self.assertEqual(self.rejected(times, "--max-future", "1h"), [1])
        self.assertEqual(self.rejected([START, 3 * START, START], "--max-future", "off"), [])
        self.assertIn("30d", self.finish(*self.job("csv:in"), "--max-future", "x", code=2).stderr)

    def test_retry_takes_the_row_only_once_it_is_corrected(self):
        self.assertEqual(self.rejected([START, START + YEAR, START + 1], "--keep-open"), [1])
        retry = ["retry", "--rejects", "--data", "data"]
        self.assertEqual(self.call(*retry).stdout, "0 reprocessed\n")
        self.assertEqual(self.call(*retry, "--dry-run", "--max-future", "off").stdout[0], "1")
        self.call(*retry, "--let", f"at=at - {YEAR}")
        self.assertEqual([row[3] for row in self.results()[1:]], ["3"])

    def test_reprocessing_counts_a_corrected_row_in_its_closed_window(self):
        self.assertEqual(self.rejected([START, START + YEAR, START + 1]), [1])
        corrected = f"at={START} + (at - {START}) % {YEAR}"
        self.finish(*self.job("csv:in"), "--let", corrected, "--reprocess")
        self.assertEqual([row[3] for row in self.results()[1:]], ["3"])

    def test_a_wrong_last_row_is_named_once_it_makes_rows_late(self):
        self.assertEqual(self.rejected([START, START + YEAR], "--keep-open"), [])
        self.write("in", [START, START + YEAR, START + 1, START + 2])
        self.assertIn("the time at offset 2 is wrong", self.finish(*self.job("csv:in")).stderr)
        self.finish(*self.job("csv:in"), "--reprocess")
        self.assertEqual([row[3] for row in self.results()[1:]], ["3"])

    def test_a_live_row_is_judged_by_the_clock(self):
        self.write("in", [START + 90 * YEAR])
        self.start(*self.job("csv:in"))
        self.wait_for(lambda: (now := self.status()) and now["source"]["records_rejected"] == 1)
        self.append("in", f"{START},a,1")
        self.wait_for(lambda: self.status()["operators"][0]["watermark_ms"] == START * 1000)

    def test_a_wrong_time_does_not_block_one_side_of_a_join(self):
        times = [START + 60 * i for i in range(9)]
        self.write("a", times)
        self.write("b", [times[0], START + YEAR, *times[1:]])
        pairs = self.fresh(*self.job("a=csv:a", "join?within=1s"), "--source", "b=csv:b")
        self.assertEqual((len(pairs), self.listed()), (10, [("b", 3, "future-time")]))


class AdvancingTime(WatermarkTest):
    def test_filtered_rows_advance_time_unless_their_time_is_wrong(self):
        self.append("in", "t,k,v", f"{START},a,1", f"{3 * START},b,1", "never,b,1",
                    f"{START + 90},b,1")
        report = self.finish(*self.job("csv:in"), "--where", "k = 'a'", "--let", "at=t + 0",
                             "--keep-open")
        window = json.loads(report.stdout)["operators"][0]
        self.assertEqual((window["closed"], window["watermark_ms"]), (1, (START + 90) * 1000))
        self.assertEqual(self.listed(), [])

    def test_an_idle_source_stops_holding_back_a_busy_one(self):
        self.write("a", range(START, START + 9000))
        self.write("b", [START])
        self.start(*self.job("a=csv:a", MINUTES + "&idle=300ms"), "--source", "b=csv:b",
                   "--rate", "100")
        self.wait_for(lambda: (status := self.status()) and status["operators"][0]["closed"] > 0)

    def test_local_times_through_the_repeated_hour_equal_their_instants(self):
        for name, day, step in (("Europe/Berlin", "2025-10-25", 1800),
                                ("America/New_York", "2025-11-01", 77),
                                ("Australia/Lord_Howe", "2025-04-04", 600)):
            first = int(datetime.datetime.fromisoformat(day + "T12:00+00:00").timestamp())
            times = range(first, first + 2 * DAY, step)
            local = [f"{datetime.datetime.fromtimestamp(at, zoneinfo.ZoneInfo(name)):%F %T}"
                     for at in times]
            for file, rows in ("instants", times), ("a.in", local), ("b.in", local):
                self.write(file, rows)
            wanted = [row[1] for row in self.fresh(*self.job("csv:instants"))]
            for source in "csv:a.in", "csv:*.in":
                got = self.fresh(*self.job(source), "--time-zone", name, "--allow-copies")
                self.assertEqual([row[1] for row in got], wanted)
                self.assertEqual(self.listed("--late"), [])

    def test_disorder_within_the_lateness_does_not_start_the_second_hour(self):
        self.write("in", [f"2025-10-26 02:{minute:02}:00" for minute in (5, 20, 9, 55, 5, 30)])
        job = self.job("csv:in", "window:tumbling?size=1h&lateness=30m")
        got = self.fresh(*job, "--time-zone", "Europe/Berlin")
        self.assertEqual([row[3] for row in got[1:]], ["4", "2"])


if __name__ == "__main__":
    unittest.main()
