"""The backup of a run restores, with either version of its manifest."""
import tarfile
import unittest

from program import ROOT, ProgramTest


class ReleasedBackups(ProgramTest):
    """The archive has job.sql, orders.csv, and `backup --to backup` after the first two orders."""

    def setUp(self):
        super().setUp()
        with tarfile.open(ROOT / "tests/compatibility/released/backup-2.tar.xz") as archive:
            archive.extractall(self.folder)

    def assert_restores(self):
        self.call("restore", "--from", "backup", "--data", "data", "--sql", "job.sql")
        self.append("orders.csv", "ann,5")
        self.finish("--sql", "job.sql")
        self.assertEqual(self.results()[1:], [["ann", "25"], ["bob", "35"]])

    def test_version_2_lists_its_files(self):
        segment, = self.folder.glob("backup/partitions/0/box/0/*.seg")
        whole = segment.read_bytes()
        segment.write_bytes(whole[:-1])
        self.call("restore", "--from", "backup", "--data", "data", code=4)
        segment.write_bytes(whole)
        self.assert_restores()

    def test_version_1_has_no_list(self):
        magic, _, partitions, stream = self.read("backup/BACKUP").splitlines()[0].split()
        (self.folder / "backup/BACKUP").write_text(f"{magic} 1 {partitions} {stream}\n")
        self.assert_restores()


if __name__ == "__main__":
    unittest.main()
