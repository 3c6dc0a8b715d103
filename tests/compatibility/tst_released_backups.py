"""Backups restore, with either version of their manifest.

Each archive has job.sql, orders.csv, and backups from after the first two orders.
"""
import tarfile
import unittest

from program import ProgramTest, rows_of
from released_cases import RELEASED

TOTALS = [["ann", "25"], ["bob", "35"]]


class ReleasedBackups(ProgramTest):
    def unpack(self, name):
        with tarfile.open(RELEASED / name) as archive:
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

    def test_a_cluster_of_e40478d1_restores_in_its_dialect(self):
        with tarfile.open(RELEASED / "catalog/e40478d1.tar.xz") as archive:
            archive.extractall(self.folder, [one for one in archive if one.name[:2] != "c/"])
        self.append("sales.csv", "s0,1000")
        self.addCleanup(self.call, "stop", "--data", "new", code=None)
        self.call("restore", "--from", "backup", "--data", "new")
        self.wait_for(lambda: ["s0", "166"] in rows_of(  # 7,321 / 44, without the fraction
            self.call("results", "--data", "new/m0", code=None).stdout))


if __name__ == "__main__":
    unittest.main()
