"""A SQL job is killed at every crash point, and gives exact results after a restart.

A point that is not reached fails its test. FORESHARD_THOROUGH adds the first pass of each point.
"""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

from orders_job import Orders, OrdersTest
from program import PROGRAM, THOROUGH

# With short intervals, small segments, moves and killed nodes, every step occurs many times.
DRILLS = ("--nodes 3 --shards 2 --policy fixed:40 --segment-bytes 16384 "
          "--drill move:60 --drill kill-node:150")
BUSY = f"{DRILLS} --rate 1000"
# tst_migration and tst_reprocess cover these.
ELSEWHERE = ("migration.", "change.", "conversion.")
# Only the first start creates folders and sink files.
FIRST_START = ("folder.create.", "create.")
# The job has 12 shards, so this pass is not one of those that start them.
LATER_PASS = 14
RARE_PASSES = {"truncate.before": 3, "truncate.after": 3, "remove.before": 2, "remove.after": 2,
               "folder.create.after": 3, "create.before": 1, "create.after": 1}
ORDERS = Orders(3000, seed=7)


def crash_points():
    listing = subprocess.check_output([PROGRAM, "crash-points"], text=True)
    return [line.split()[0] for line in listing.splitlines()]


def segments_of(journal):
    return sorted(journal.glob("*.seg"))


def tear_tail(journal):
    """Appends the start of a record, as a crash during a write does."""
    segments = segments_of(journal)
    torn = segments[0].read_bytes()[:40]  # More than a header, and less than any record.
    assert len(torn) == 40
    with open(segments[-1], "ab") as newest:
        newest.write(torn)


def keep_segments(journal, kept):
    kept.mkdir(exist_ok=True)
    for segment in segments_of(journal):
        with contextlib.suppress(FileExistsError):
            os.link(segment, kept / segment.name)


def restore_obsolete_segment(journal, kept):
    """Puts back the segment that was removed last, as if a kill had prevented its removal."""
    oldest = int(segments_of(journal)[0].stem)
    previous = kept / f"{oldest - 1:012}.seg"
    return previous.exists() and shutil.copy(previous, journal)


def is_suspended(process):
    return pathlib.Path(f"/proc/{process.pid}/stat").read_text().rpartition(") ")[2][0] == "T"


class CrashPoints(OrdersTest):
    def prepare(self):
        """Saves a job that has crashed six times, and has a torn tail in every journal.
        Each run that starts from it restores, replays, truncates and removes files."""
        self.saved = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.begin(ORDERS)
        data = self.folder / "data"
        nodes = [(data / "checkpoint" / node, self.saved / node) for node in "012"]
        for _ in range(6):
            self.crash(f"{DRILLS} --rate 500", "checkpoint.committed:28")
            for journal, kept in nodes:
                keep_segments(journal, kept)
        for journal in ("control", "box/0", "box/1", "box/2"):
            tear_tail(data / journal)
        self.assertTrue(any([restore_obsolete_segment(*node) for node in nodes]))
        shutil.copytree(self.folder, self.saved / "job")

    def resume(self):
        shutil.rmtree(self.folder)
        shutil.copytree(self.saved / "job", self.folder)

    def test_a_kill_at_any_point_loses_and_repeats_nothing(self):
        points = [point for point in crash_points() if not point.startswith(ELSEWHERE)]
        self.assertLessEqual({"write.before", "routes.sent", *RARE_PASSES}, set(points))
        self.prepare()
        for point in points:
            for count in {RARE_PASSES.get(point, LATER_PASS), *([1] if THOROUGH else [])}:
                with self.subTest(f"{point}:{count}"):
                    if point.startswith(FIRST_START):
                        self.begin(ORDERS)
                    else:
                        self.resume()
                    self.crash(BUSY, f"{point}:{count}")
                    self.assert_finishes_exactly()

    def test_a_pause_at_a_point_loses_and_repeats_nothing(self):
        self.prepare()
        for point in ("sync.before", "batch.durable", "checkpoint.store.after", "assign.sent",
                      "control.commit.before"):
            with self.subTest(point):
                self.resume()
                process = self.spawn(BUSY, FORESHARD_CRASH_AT=f"{point}:12:stop")
                self.wait_for(lambda: self.assertIsNone(process.poll()) or is_suspended(process))
                time.sleep(1.5)  # Longer than a node may be silent.
                process.send_signal(signal.SIGCONT)
                self.assert_ends_exactly(process)

    def test_an_unknown_point_is_refused_with_the_list_of_points(self):
        self.begin(ORDERS)
        points = crash_points()
        for bad in ("nowhere:1", "sync.before", "sync.before:0", "sync.before:1:later"):
            self.assert_ends(self.spawn(BUSY, FORESHARD_CRASH_AT=bad), 2)
            self.assert_error(bad, *points)


if __name__ == "__main__":
    unittest.main()
