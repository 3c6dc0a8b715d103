"""A Parquet sink of release 0.4.0, whose staging log is inside its folder, goes on exactly once."""
import shutil
import tarfile
import unittest

from parquet_peers import assert_folder, needs_parquet, order_rows, read_folder
from program import ROOT, ProgramTest
from write_parquet_sink import send_orders


@needs_parquet
class ReleasedParquetSink(ProgramTest):
    def setUp(self):
        super().setUp()
        with tarfile.open(ROOT / "tests/compatibility/released/parquet/096060b0.tar.xz") as archive:
            archive.extractall(self.folder)
        self.out = self.folder / "out"
        self.log = self.out / "_foreshard/0"
        self.assertEqual(read_folder(self.out), order_rows(100))

    def assert_continues(self):
        send_orders(self.folder, 200)
        self.finish("--sql", "job.sql")
        assert_folder(self, self.out, order_rows(300))

    def test_the_job_resumes_with_its_types(self):
        self.append("days.csv", "9 Mar 2026")
        self.assert_continues()
        self.assertEqual(read_folder(self.out, "n, ns"), [(n, f"[{n}]") for n in range(300)])
        self.assertEqual(self.results("--view", "latest")[1:], [["9 Mar 2026"]])

    def move_and_restore_old_entries(self):
        """Returns the empty entry that has committed the move."""
        shutil.copytree(self.log, self.folder / "old")
        self.finish("--sql", "job.sql")
        (committing,) = self.log.glob("0*")
        shutil.copytree(self.folder / "old", self.log, dirs_exist_ok=True)
        return committing

    def test_a_move_that_was_not_committed_is_repeated(self):
        self.move_and_restore_old_entries().unlink()
        self.assert_continues()

    def test_a_committed_move_is_completed(self):
        self.move_and_restore_old_entries()
        self.assert_continues()


if __name__ == "__main__":
    unittest.main()
