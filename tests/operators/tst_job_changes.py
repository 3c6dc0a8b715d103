"""Changes that apply without reprocessing: lateness, keep and sinks."""
import contextlib
import sqlite3
import unittest

from program import ProgramTest, rows_of

START = 1_500_000_000
JOB = ["--source", "csv:in", "--key", "k", "--time", "at", "--agg", "count", "--nodes", "1",
       "--shards", "2", "--keep-open"]


class JobChanges(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("in", "at,k")

    def feed(self, *seconds):
        self.append("in", *(f"{START + second},a" for second in seconds))

    def windows(self, limits, *more):
        self.finish(*JOB, "--operator", "window:tumbling?size=1m" + limits, *more)
        return [int(row[3]) for row in self.results()[1:]]

    def sinks(self, *names, more=(), code=0):
        return self.finish(*JOB, *(f"--sink={name}" for name in names), *more, code=code)

    def counts_in(self, name):
        return [int(row[-2]) for row in rows_of(self.read(name))[1:]]

    def test_lateness_applies_from_now_on_and_a_replay_agrees(self):
        self.feed(0, 70, 1)
        self.assertEqual(self.windows("", "--sink", "csv:live"), [1, 1])
        self.feed(2, 130, 71, 900)
        self.assertEqual(self.windows("&lateness=10m", "--sink", "csv:live"), [1, 2, 1, 1])
        self.feed(970, 901, 2000)
        self.assertEqual(self.windows("", "--sink", "csv:live"), [1, 2, 1, 1, 1, 1])
        late = self.call("rejects", "--late", "--data", "data").stdout
        self.assertEqual([int(row[-12:-2]) - START for row in late.splitlines()], [1, 2, 901])
        self.call("resink", "--data", "data", "--sink", "csv:replayed")
        self.assertEqual(self.read("replayed"), self.read("live"))
        self.call("verify", "--data", "data")
        self.assertEqual(self.windows("&lateness=10m", "--reprocess"), [3, 2, 1, 2, 1, 1])

    def test_reprocessing_removes_the_old_checkpoints_from_the_history(self):
        def checkpoints():
            with contextlib.closing(sqlite3.connect(self.folder / "data/history.sqlite")) as db:
                return set(db.execute("SELECT wall_ms, text FROM checkpoint"))
        self.feed(0, 70)
        self.windows("")
        old = checkpoints()
        self.assertTrue(old)
        self.windows("&lateness=10m", "--reprocess")
        self.assertFalse(old & checkpoints())

    def test_keep_applies_to_rows_that_close_later(self):
        self.feed(0, 70, 71)
        self.windows("")
        dry = self.finish(*JOB, "--operator", "window:tumbling?keep=0&size=60s", "--dry-run")
        self.assertTrue(dry.stdout.startswith("apply:"))
        self.feed(130, 131, 132)
        self.assertEqual(self.windows("&keep=0"), [1, 3])

    def test_sinks_are_added_detached_and_added_again(self):
        steps = [[], ["csv:a"], ["csv:b", "csv:a"], ["csv:b"], ["csv:a", "csv:b", "csv:c"]]
        for step, names in enumerate(steps):
            self.feed(step)
            self.sinks(*names)
            for name in names:
                self.assertEqual(self.counts_in(name[4:]), list(range(1, step + 2)))
        self.assertIn("resink", self.sinks("csv:other", code=2).stderr)
        (self.folder / "c").unlink()
        self.call("resink", "--data", "data", "--sink", "csv:c")
        self.assertEqual(self.sinks(*steps[-1], more=["--dry-run"]).stdout[:7], "resume:")
        self.assertEqual(self.read("c"), self.read("a"))

    def test_unusable_sinks_are_refused_and_change_nothing(self):
        self.feed(0)
        self.sinks("csv:a")
        self.append("mine", "precious")
        for other in "csv:mine", "csv:in", "csv:./a", "jsonl:a", "null:", "csv:b?mode=immediate":
            self.sinks("csv:a", other, code=2)
        self.sinks(*(f"csv:s{n}" for n in range(65)), code=2)
        self.assertEqual((self.read("mine"), self.counts_in("a")), ("precious\n", [1]))
        self.sinks("csv:a")

    def test_after_retention_tables_get_the_results_and_files_the_new_outputs(self):
        self.append("in", *(f"{START},k{i % 50}" for i in range(6000)))
        self.sinks("csv:a", more=["--rate=4000", "--segment-bytes=8192", "--retain-bytes=20000"])
        self.append("in", f"{START},k1")
        self.assertIn("only new outputs", self.sinks("csv:a", "csv:b", "sqlite:db").stderr)
        self.assertEqual(self.counts_in("b"), [121])
        with contextlib.closing(sqlite3.connect(self.folder / "db")) as database:
            self.assertEqual(database.execute("SELECT sum(count) FROM results").fetchone(), (6001,))


if __name__ == "__main__":
    unittest.main()
