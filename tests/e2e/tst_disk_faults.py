"""A SQL job on disks that fail, are slow or are full.

The program stops with a clear message or waits, and its results are exact once the disk works.
The preloaded library of disk_faults.cpp injects the errors and delays.
"""
import contextlib
import os
import subprocess
import unittest

from orders_job import Orders, OrdersTest, survives
from program import PROGRAM

LIBRARY = PROGRAM.parent / "../tests/libdisk_faults.so"
LAYOUT = "--nodes 3 --shards 2 --policy fixed:50 --segment-bytes 65536"
ORDERS = Orders(4000, seed=11)
# CALL:ERROR:N fails the Nth call, and all later ones, on the files whose paths contain the text.
ERRORS = [
    ("fdatasync:EIO:1", "/box/"), ("fdatasync:EIO:20", "/box/"), ("pwrite:EIO:25", "/box/"),
    ("fdatasync:EIO:5", "/checkpoint/"), ("pwrite:EIO:5", "/checkpoint/"),
    ("fdatasync:EIO:3", "/control/"), ("fdatasync:EIO:5", "/control/"),
    ("pwrite:EIO:5", "/control/"), ("fsync:EIO:4", "/data"), ("fdatasync:EIO:60", "/data/"),
    ("fdatasync:EIO:3", "/shares.jsonl"), ("pwrite:EIO:3", "/shares.jsonl"),
]


def spawn_with_fault(job, flags, fault, path):
    job.begin(ORDERS)
    return job.spawn(f"{LAYOUT} {flags}", LD_PRELOAD=str(LIBRARY), FORESHARD_DISK_FAULT=fault,
                     FORESHARD_DISK_FAULT_PATH=path)


def start_on_slow_disk(job, flags, delay_ms):
    """Returns the check of the run."""
    process = spawn_with_fault(job, flags, f"fdatasync:sleep:{delay_ms}", "/data/")

    def check():
        report = job.assert_ends_exactly(process)
        job.assertGreater(report["seconds"], 5 * delay_ms / 1000, "the disk was not slow")
        job.assertNotIn("node silent", [recovery["cause"] for recovery in report["recoveries"]])
    return check


class DiskFaults(OrdersTest):
    @classmethod
    def setUpClass(cls):
        # This job waits for its disk for over a minute, so it runs beside the other tests.
        job = OrdersTest()
        job.setUp()
        cls.addClassCleanup(job.doCleanups)
        cls.check_very_slow_run = staticmethod(start_on_slow_disk(job, "", delay_ms=2000))

    def test_a_failing_disk_is_named_and_loses_nothing(self):
        for fault, path in ERRORS:
            with self.subTest(fault=fault, path=path):
                process = spawn_with_fault(self, "--rate 500 --drill move:80", fault, path)
                self.assert_ends(process, 1)
                self.assert_error("input/output error", path.strip("/"))
                self.assert_finishes_exactly(LAYOUT)

    def test_a_slow_disk_changes_no_result_and_kills_no_node(self):
        start_on_slow_disk(self, "--rate 8000", delay_ms=200)()
        self.check_very_slow_run()

    @contextlib.contextmanager
    def small_disk(self, name, size):
        folder = self.folder / name
        folder.mkdir(exist_ok=True)
        done = subprocess.run(
            ["mount", "-t", "tmpfs", "-o", f"size={size},mode=700", "disk", folder],
            capture_output=True, text=True, env=os.environ | {"LC_ALL": "C"})
        if "permission denied" in done.stderr or "superuser" in done.stderr:
            self.skipTest("mounting a tmpfs needs root")
        self.assertEqual(done.returncode, 0, done.stderr)
        try:
            yield folder
        finally:
            subprocess.check_call(["umount", "--lazy", folder])

    def survive_full_disk(self, disk, flags, message):
        """The job waits, is killed twice while it does, and resumes when the disk has grown."""
        for is_killed in (True, True, False):
            process = self.spawn(f"{LAYOUT} --verbose {flags}")
            self.wait_for(lambda: message in self.read("errors")
                          or self.assertIsNone(process.poll(), self.read("errors")))
            self.assertTrue(survives(process, 0.7), self.read("errors"))
            if is_killed:
                process.kill()
                process.wait()
        subprocess.check_call(["mount", "-o", "remount,size=64m", disk])
        self.assert_ends_exactly(process)

    def test_a_full_data_disk_is_waited_for_and_loses_nothing(self):
        self.begin(Orders(30_000, seed=12))
        with self.small_disk("data", "1m") as disk:
            self.survive_full_disk(disk, "--disk-reserve 65536", "the disk of data is full")

    def test_a_full_sink_disk_is_waited_for_and_loses_nothing(self):
        for sink in ("shares.jsonl", "shares.csv"):
            with self.subTest(sink):
                self.begin(ORDERS, "immediate", sink)
                with self.small_disk("out", "64k") as disk:
                    self.survive_full_disk(disk, "", "is not accepting rows: the disk of")
                    self.assertIn("the sink accepts rows again", self.read("errors"))


if __name__ == "__main__":
    unittest.main()
