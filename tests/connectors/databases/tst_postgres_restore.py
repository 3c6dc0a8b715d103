"""A postgres-cdc table keeps its values, and a restored job needs no command for its slot."""
import shutil
import unittest

from postgres_source import PostgresSourceTest


class PostgresRestore(PostgresSourceTest):
    def test_a_restored_run_copies_its_tables_again(self):
        self.assert_caught_up()
        self.call("backup", "--data", "data", "--to", "saved")
        for value in (5, 6):
            self.sql(f"UPDATE t SET v = {value} WHERE id = 1; DELETE FROM t WHERE id = 2")
            self.assert_caught_up()
        shutil.rmtree(self.folder / "data")

        self.call("restore", "--from", "saved", "--data", "data")

        self.assert_caught_up()
        self.assertEqual(self.db.slot("count(*)"), "1")

    def test_a_restored_run_asks_for_its_slot_with_the_password_of_its_sql(self):
        self.sql("CREATE ROLE reader LOGIN SUPERUSER PASSWORD 'secret'")
        self.append("job.sql", self.job[-1].replace("//test@", "//reader:secret@"))
        self.job = "--sql", "job.sql"
        self.assert_caught_up()
        self.call("backup", "--data", "data", "--to", "saved")
        for value in (5, 6):
            self.sql(f"UPDATE t SET v = {value} WHERE id = 1")
            self.assert_caught_up()
        shutil.rmtree(self.folder / "data")

        self.call("restore", "--from", "saved", "--data", "data", *self.job)

        self.assert_caught_up()

    def test_a_restored_cluster_copies_its_tables_again(self):
        self.assert_caught_up()
        self.call("backup", "--data", "data", "--to", "saved")
        for value in (5, 6):
            self.sql(f"UPDATE t SET v = {value} WHERE id = 1")
            self.assert_caught_up()
        self.append("job.sql", self.job[-1])
        self.addCleanup(self.call, "stop", "--data", "new", code=None)

        self.call("restore", "--from", "saved", "--data", "new", "--sql", "job.sql",
                  "--partitions", 1, "--machines", 1)

        self.wait_for(lambda: "1,6" in self.call("results", "--data", "new", code=None).stdout)

    def test_a_declared_scale_never_rounds_a_value(self):
        self.sql("ALTER TABLE t ALTER v TYPE numeric(9, 2)")
        self.define("SELECT sum(v) FROM t", "t (id INT PRIMARY KEY, v DECIMAL(9, 2))")
        self.assert_caught_up()
        self.sql("ALTER TABLE t ALTER v TYPE numeric(12, 4)", "INSERT INTO t VALUES (3, 0.0049)")
        done = self.finish(*self.job, code=None)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("column v: '0.0049' has more places", done.stderr)

    def test_the_first_snapshot_is_the_version_of_all_earlier_times(self):
        self.append("f.csv", "id,at", "1,2020-01-02 00:00:00")
        self.define("SELECT v FROM f LEFT JOIN t FOR SYSTEM_TIME AS OF f.at ON t.id = f.id",
                    """t (id INT PRIMARY KEY, v INT, WATERMARK FOR at AS at,
                        at TIMESTAMPTZ METADATA FROM 'source.timestamp')""",
                    more="""CREATE TABLE f (id INT, at TIMESTAMPTZ, WATERMARK FOR at AS at)
                        WITH (path = 'f.csv');""")
        self.finish(*self.job)
        self.assertEqual(self.results()[1:], [["1"]])


if __name__ == "__main__":
    unittest.main()
