"""Slow streams and idle shards do not fill the disk, and retained input repairs lost state."""
import os
import random
import signal
import unittest
from unittest import mock

from program import ProgramTest

TABLE = "CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 'in.csv');"
SUMS = "--query", TABLE + "SELECT k, sum(v) FROM t GROUP BY k"


class DiskBounds(ProgramTest):
    def setUp(self):
        super().setUp()
        self.chance, self.keys = random.Random(1), []
        self.append("in.csv", "k,v")

    def feed(self, count):
        keys = [self.chance.randbytes(100).hex() for _ in range(count)]
        self.keys += keys
        self.append("in.csv", *(f"{key},1" for key in keys))

    def segments(self):
        return sorted((self.folder / "data/box").rglob("*.seg"))

    def stop(self, engine):
        engine.send_signal(signal.SIGINT)
        self.assertEqual(engine.wait(120), 0)

    def assert_exact(self):
        self.assertTrue(sorted(self.results()[1:]) == [[key, "1"] for key in sorted(self.keys)])

    def test_segments_of_short_frames_are_compressed_and_stay_readable(self):
        job = *SUMS, "--nodes", "1", "--segment-bytes", "65536", "--rate", "100"
        engine = self.start(*job)
        self.feed(200)
        self.wait_for(lambda: self.feed(20) or any(
            path.read_bytes()[1:7] == b"FSPACK" for path in self.segments()))
        engine.kill()
        engine.wait()
        self.finish(*job[:-2])
        self.assert_exact()
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("in.csv"))

    def test_a_slow_stream_through_three_stages_takes_at_most_four_times_its_size(self):
        self.append("in.csv", *(f"{self.chance.randbytes(40).hex()},{self.chance.randrange(300)}"
                                for _ in range(1500)))
        self.finish("--rate", "100", "--query", TABLE + """SELECT n, count(*) AS c FROM
            (SELECT v, count(*) AS n FROM t GROUP BY v) GROUP BY n ORDER BY c DESC, n LIMIT 5""")
        self.assertLessEqual(sum(path.stat().st_size for path in self.segments()),
                             4 * len(self.read("in.csv")))

    def test_idle_shards_do_not_suspend_retention(self):
        self.feed(10)
        self.start("--query", TABLE + "SELECT max(k) FROM t", "--retain-bytes", "300kB", "--nodes",
                   "1", "--policy", "fixed:100")
        first, = self.wait_for(self.segments)
        self.wait_for(lambda: self.feed(300) or not first.exists())
        self.assertLess(self.status()["seconds"], 55)  # an idle shard repeats after a minute

    def test_an_age_limit_applies_to_a_slow_stream(self):
        engine = self.start(*SUMS, "--retain-age", "1s", "--policy", "fixed:100")
        first = self.wait_for(self.segments)[0]
        self.wait_for(lambda: self.feed(5) or not first.exists())
        engine.kill()
        engine.wait()
        self.finish(*SUMS, "--retain-age", "1s")
        self.assert_exact()

    def test_derived_rows_expire_and_source_records_stay(self):
        # UNNEST would begin with small blocks, which mix source records into the second segment.
        copies = " UNION ALL ".join(f"SELECT k, v, {n} AS n FROM t" for n in range(8))
        job = ("--query", f"{TABLE} SELECT k, sum(v) FROM (SELECT DISTINCT * FROM ({copies})) "
               "GROUP BY k",
               "--nodes", "1", "--segment-bytes", "65536", "--policy", "fixed:100",
               "--sink", "csv:o.csv")
        self.feed(300)
        self.finish(*job)
        derived = self.segments()[1]  # the first has the source records
        size = derived.stat().st_size
        for point in "rename.before:9", None:
            with mock.patch.dict(os.environ, {"FORESHARD_CRASH_AT": point} if point else {}):
                engine = self.start(*job, "--retain-derived", "1s")
            self.wait_for(lambda e=engine: self.feed(20) or e.poll() is not None
                          or (not point and derived.stat().st_size < size / 30))
        self.stop(engine)
        self.finish(*job)
        wanted = [[key, "8"] for key in sorted(self.keys)]
        self.assertTrue(sorted(self.results()[1:]) == wanted)
        self.call("verify", "--data", "data")
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("in.csv"))
        self.assertIn("deleted by --retain-derived",
                      self.call("locate", "--data", "data", "--offset", 5).stdout)
        resink = "resink", "--data", "data", "--sink", "csv:o.csv"
        self.assertIn("deleted by retention", self.call(*resink, code=3).stderr)
        self.finish(*job, "--reprocess")
        self.call(*resink)
        self.assertTrue(sorted(self.results()[1:]) == wanted)

    def test_damaged_state_files_are_replayed_across_a_split_and_a_merge(self):
        job = (*SUMS, "--nodes", "2", "--shards", "2", "--state-memory", "1MB",
               "--policy", "fixed:100")
        self.feed(6000)
        for command in ("split", 1), ("merge", 3, 2):
            engine = self.start(*job)
            self.wait_for(lambda: (status := self.status())
                          and status["stages"][0]["rows_in"] == len(self.keys))
            self.wait_for(lambda: self.ctl(*command).returncode == 0)
            self.wait_for(lambda: self.feed(20)
                          or not self.ctl("savepoint", "create", 3, "s").returncode)
            self.ctl("savepoint", "release", "s")
            self.stop(engine)
            for path in (self.folder / "data/state").iterdir():
                path.write_bytes(path.read_bytes()[::-1])
            self.feed(100)
            self.assertIn("replays the frames of the shards", self.finish(*job).stderr)
            self.assert_exact()


if __name__ == "__main__":
    unittest.main()
