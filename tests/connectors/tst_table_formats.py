"""Folders whose files are governed by a log are refused."""
import shutil
import unittest

from parquet_peers import Lake, needs_parquet, write_file
from program import ProgramTest

# A name, a file of the log, and the folder of a data file.
FORMATS = (("Delta Lake", "_delta_log/00000000000000000000.json", "day=1"),
           ("Iceberg", "metadata/v1.metadata.json", "data/day=1"),
           ("Hudi", ".hoodie/hoodie.properties", "2026/03/01"),
           ("Spark", "_spark_metadata/0", "day=1"))


def count_job(path, form, columns="(n INT)", options=""):
    return ("--query", f"CREATE TABLE t {columns} WITH (path = '{path}', format = '{form}'"
            f"{options}); SELECT count(n) AS c FROM t")


class TableFormats(ProgramTest):
    def create(self, name, line="{}"):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        self.append(name, line)

    def fresh(self, job, code=0):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        return self.finish(*job, code=code)

    def assert_refused(self, job, name):
        with self.subTest(job[1]):
            self.assertRegex(self.fresh(job, 2).stderr, f" is .*{name}.*: export the current rows")

    def assert_one_row(self, job):
        self.fresh(job)
        self.assertEqual(self.results()[1:], [["1"]])

    def assert_stops_after(self, job, change):
        engine = self.start(*job)
        self.wait_for(lambda: (self.status() or {}).get("records_applied"))
        change()
        self.assertEqual(engine.wait(120), 2)

    @needs_parquet
    def test_any_path_into_a_table_is_refused_except_a_single_file(self):
        lake = Lake(self)
        for i, (name, log, part) in enumerate(FORMATS):
            write_file(self.folder / f"{i}/t/{part}/a.parquet", {"n": [1]})
            self.create(f"{i}/t/{log}")
            lake.upload(self.folder / str(i))
            lake.create(f"{i}/t/{log}", b"{}")
            for path in i, f"{i}/t", f"{i}/t/{part}", f"{i}/*/{part}/*.parquet":
                self.assert_refused(count_job(path, "parquet", ""), name)
                self.assert_refused(
                    count_job(f"s3://bucket/{path}", "parquet", "", ", " + lake.options), name)
        (self.folder / "link").symlink_to("0/t/day=1")
        self.assert_refused(count_job("link", "parquet"), "Delta")
        self.assert_one_row(count_job("0/t/day=1/a.parquet", "parquet"))

    @needs_parquet
    def test_a_parquet_job_runs_beside_a_table_until_its_own_folder_gets_a_log(self):
        write_file(self.folder / "in/data/a.parquet", {"n": [1]})
        self.create("in/metadata/notes.json")
        self.create("in2/_delta_log/0.json")
        self.assert_stops_after(count_job("in", "parquet"), lambda: self.create("in/_delta_log/0"))

    def test_text_folders_are_refused_too(self):
        self.create("in/day=1/a.json", '{"n": 1}')
        self.assert_stops_after(count_job("in/day=1", "json"),
                                lambda: self.create("in/_spark_metadata/0"))
        self.assert_refused(count_job("in/*/*.json", "json", ""), "Spark")
        self.assert_refused(count_job("in", "csv"), "Spark")

    def test_the_log_itself_can_be_read(self):
        self.create("in/_delta_log/0.json", '{"n": 1}')
        self.assert_one_row(count_job("in/_delta_log", "json"))


if __name__ == "__main__":
    unittest.main()
