"""Closed windows in row files, and queries whose cost follows the question."""
import json
import os
import re
import sqlite3
import subprocess
import unittest

from program import PROGRAM, SANITIZED, ProgramTest

KEYS = [f"{n:02}" + "k" * 200 for n in range(40)]
WINDOWS = ("--source", "csv:in.csv", "--key", "k", "--time", "at", "--agg", "sum(v)",
           "--operator", "window:tumbling?size=1s", "--shards", "2", "--policy", "fixed:100")


class RowFileTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.seconds = 0
        self.append("in.csv", "at,k,v")
        self.grow()

    def grow(self):
        first, self.seconds = self.seconds, self.seconds + 400
        self.append("in.csv", *(f"{1_700_000_000 + second},{key},{second % 97}"
                                for second in range(first, self.seconds) for key in KEYS))

    def row_files(self):
        return sorted((self.folder / "data/rows").iterdir())

    def assert_exact(self):
        rows = self.results()[1:]
        self.assertTrue([(row[0], int(row[3])) for row in rows]
                        == [(key, second % 97) for key in KEYS for second in range(self.seconds)])
        self.assertEqual(self.results("--key", KEYS[7])[1:],
                         [row for row in rows if row[0] == KEYS[7]])
        self.assertEqual(self.results("--limit", 10)[1:], rows[:10])
        self.assertEqual(
            self.results("--where", "sum(v) < 50", "--order-by", "sum(v) desc", "--limit", 30)[1:],
            [row for row in rows if row[3] == "49"][:30])

    def reshard_and_kill(self, *flags):
        engine = self.start(*WINDOWS, *flags)
        for command in (("split", 0), ("merge", 1, 2), ("split", 1)):
            self.wait_for(lambda: (self.status() or {}).get("records_applied", 0)
                          >= (self.seconds - 1) * len(KEYS))
            self.wait_for(lambda: self.ctl(*command).returncode == 0)
            self.grow()
        engine.kill()
        engine.wait()
        self.finish(*WINDOWS, *flags)
        self.assert_exact()
        self.call("verify", "--data", "data")

    def test_rows_survive_splits_merges_and_a_kill(self):
        self.reshard_and_kill()
        self.assertGreater(len(self.row_files()), 8)

    def test_rows_go_to_the_repository(self):
        self.reshard_and_kill("--checkpoints", f"dir:{self.folder}/store")
        self.assertGreater(len(list(self.folder.glob("store/*/rows-*"))), 8)

    def test_damaged_file_is_named_and_repaired(self):
        self.finish(*WINDOWS)
        damaged = self.row_files()[0]
        damaged.write_bytes(damaged.read_bytes()[:-1] + b"!")
        self.assertIn(damaged.name, self.call("verify", "--data", "data", code=4).stderr)
        self.assert_exact()
        self.finish(*WINDOWS, "--reprocess")
        self.call("verify", "--data", "data")
        self.assert_exact()

    def test_missing_file_without_input_is_an_error(self):
        self.finish(*WINDOWS, "--retain-bytes", 100_000, "--rate", 8000)
        self.assert_exact()
        missing = self.row_files()[0]
        missing.unlink()
        self.assertIn(missing.name, self.call("results", "--data", "data", code=4).stderr)

    def test_resink_keeps_the_table_if_a_file_is_missing(self):
        self.finish(*WINDOWS, "--sink", "sqlite:out.db")
        self.call("resink", "--data", "data", "--from-checkpoints")
        self.row_files()[0].unlink()
        self.call("resink", "--data", "data", "--from-checkpoints", code=4)
        database = sqlite3.connect(self.folder / "out.db")
        self.addCleanup(database.close)
        self.assertEqual(database.execute("SELECT count(*) FROM results").fetchone(),
                         (self.seconds * len(KEYS),))
        self.finish(*WINDOWS, "--sink", "sqlite:out.db")


class LostFileTest(ProgramTest):
    JOB = ("--source", "csv:in.csv", "--key", "k", "--segment-bytes", 16384)

    def setUp(self):
        super().setUp()
        self.append("in.csv", "k")
        for _ in range(4):
            self.append("in.csv", *(f"{n * 7919 ** 5:x}" for n in range(10_000)))
            self.finish(*self.JOB)
        self.segments = sorted(self.folder.glob("data/box/0/*.seg"))

    def test_missing_last_segment_is_the_one_named(self):
        self.segments[-1].unlink()
        self.assertIn(self.segments[-1].name, self.call("results", "--data", "data", code=3).stderr)

    def test_advice_for_a_missing_index_works(self):
        self.segments[0].with_suffix(".idx").unlink()
        self.assertIn("delete the index and SEAL", self.finish(*self.JOB, code=3).stderr)
        (self.folder / "data/SEAL").unlink()
        self.finish(*self.JOB)
        self.assertTrue(self.segments[0].with_suffix(".idx").exists())

    def test_advice_for_a_gap_leads_past_it(self):
        (self.folder / "data/SEAL").unlink()
        self.segments[1].unlink()
        advice = self.call("rebuild", "--data", "data", code=3).stderr
        rest = self.call("rebuild", "--data", "data", "--from",
                         re.search(r"--from (\d+)", advice)[1]).stdout
        self.assertTrue(rest and self.read("in.csv").endswith(rest))


class QueryTest(ProgramTest):
    def cost(self, *arguments):
        """Returns the bytes that `results` read, and its peak memory in KiB."""
        script = '/usr/bin/time -f %M "$@" 2>&1 >/dev/null && head -1 /proc/$$/io && true'
        memory, _, read = subprocess.check_output(
            ["sh", "-c", script, "-", PROGRAM, "results", "--data", "data", *arguments],
            cwd=self.folder, env={**os.environ, "MALLOC_CONF": "thp:never"}).split()
        return int(read), int(memory)

    def test_one_key_reads_one_shard_and_a_top_list_holds_one(self):
        self.append("in.csv", "k,v", *(f"c{n},{n}" for n in range(500_000)))
        self.finish("--source", "csv:in.csv", "--key", "k", "--value", "v",
                    "--segment-bytes", 65536)
        read_by_all, memory_of_all = self.cost()
        self.assertLess(self.cost("--key", "c7")[0], read_by_all / 2)
        top = ("--order-by", "sum desc", "--limit", "2")
        if not SANITIZED:
            self.assertLess(self.cost(*top)[1], memory_of_all / 2)
        self.assertEqual([row[0] for row in self.results(*top)[1:]], ["c499999", "c499998"])

    def test_formulas_are_escaped_unless_raw_text_is_wanted(self):
        self.append("in.csv", "k", "+1+1", "-5", "=A1")
        self.finish("--source", "csv:in.csv", "--key", "k")
        lines = self.call("results", "--data", "data").stdout.split()[1:]
        self.assertEqual([line.split(",")[0] for line in lines], ["'+1+1", "-5", "'=A1"])
        self.assertEqual([row[0] for row in self.results("--escape-formulas=false")[1:]],
                         ["+1+1", "-5", "=A1"])

    def test_rejects_name_all_lines_of_a_long_quoted_field(self):
        self.append("in.csv", "k,note", "a,x", 'b,"', *["text"] * 100, '"', "c,x")
        self.finish("--source", "csv:in.csv", "--key", "k", "--record-max", 64)
        self.assertIn("lines 3-104:", self.call("rejects", "--data", "data").stdout)

    def test_json_members_have_distinct_names(self):
        self.append("in.csv", "at,who,key", "2026-03-01 10:00:00,ann,door")
        self.finish("--source", "csv:in.csv", "--key", "who", "--time", "at",
                    "--operator", "dedup?within=1m&select=key")
        row = json.loads(self.call("results", "--data", "data", "--format", "jsonl").stdout)
        self.assertEqual((row["key"], row["key_"]), ("ann", "door"))

    def test_growth_benchmark_covers_every_dimension(self):
        report = self.call("bench", "growth", "--seconds", 0.003, "--rounds", 1,
                           "--directory", self.folder).stdout
        for dimension in ("rows", "keys", "files", "frames", "closed windows"):
            self.assertRegex(report, dimension + r", start .* MB")


if __name__ == "__main__":
    unittest.main()
