"""Backups restore, with either version of their manifest.

Each archive has job.sql, orders.csv, and backups from after the first two orders.
"""
import tarfile
import unittest

from program import ROOT, ProgramTest, rows_of

TOTALS = [["ann", "25"], ["bob", "35"]]


class ReleasedBackups(ProgramTest):
    def unpack(self, name):
        with tarfile.open(ROOT / "tests/compatibility/released" / name) as archive:
            archive.extractall(self.folder)
        self.append("orders.csv", "ann,5")

    def assert_run_restores(self, backup):
        self.call("restore", "--from", backup, "--data", "data", "--sql", "job.sql")
        self.finish("--sql", "job.sql")
        self.assertEqual(self.results()[1:], TOTALS)

    def test_version_2_lists_its_files(self):
        self.unpack("backup-2.tar.xz")
        segment, = self.folder.glob("backup/partitions/0/box/0/*.seg")
        whole = segment.read_bytes()
        segment.write_bytes(whole[:-1])
        self.call("restore", "--from", "backup", "--data", "data", code=4)
        segment.write_bytes(whole)
        self.assert_run_restores("backup")

    def test_a_run_of_096060b0_restores(self):
        self.unpack("backups-096060b0.tar.xz")
        self.assert_run_restores("run-backup")

    def test_a_cluster_of_096060b0_restores(self):
        self.unpack("backups-096060b0.tar.xz")
        self.addCleanup(self.call, "stop", "--data", "c", code=None)
        self.call("restore", "--from", "cluster-backup", "--data", "c", "--sql", "job.sql")
        self.wait_for(lambda: TOTALS == sorted(
            rows_of(self.call("results", "--data", "c/m0", code=None).stdout)[1:]))


if __name__ == "__main__":
    unittest.main()
