"""`foreshard compare` finds the rows in which a job differs from its database, and no others."""
import re
import shlex
import unittest

from postgres_source import BANK_TABLES, BANK_TOTALS, PostgresSourceTest
from program import FLINK, rows_of
from random_migrations import RECOPY


class Compare(PostgresSourceTest):
    def compare(self, *flags, code=0):
        return self.call("compare", "--data", "data", *flags, code=code)

    def test_each_kind_of_table_is_compared_by_its_key(self):
        self.sql("""ALTER TABLE t ADD at timestamptz DEFAULT '2020-01-01';
            CREATE TABLE bag AS SELECT 1 AS v FROM t; ALTER TABLE bag REPLICA IDENTITY FULL""")
        self.define("""SELECT t.v FROM log JOIN t FOR SYSTEM_TIME AS OF log.at ON t.id = log.v
            UNION ALL SELECT v FROM bag""", "t (WATERMARK FOR at AS at)", "bag",
                    more=self.db.tables("log (WATERMARK FOR at AS at)",
                                        options=", table = 't', insert_only = 'true'"))
        self.finish(*self.job)
        self.assertEqual(self.compare().stderr.count("2 rows, 0 different"), 3)
        self.sql("""INSERT INTO bag VALUES (1); UPDATE t SET id = 3 WHERE id = 2;
            UPDATE t SET v = NULL WHERE id = 1; ALTER TABLE t RENAME v TO w""")
        done = self.compare(code=3)
        self.assertIn("the job is stopped", done.stderr)
        self.assertEqual(sorted(rows_of(done.stdout)[1:]), [["bag", "v=1", "3", "2", ""]] + [
            [table, *row] for table in ("log", "t")
            for row in (("id=1", "1", "1", "v"), ("id=2", "0", "1", ""), ("id=3", "1", "0", ""))])

    def test_a_change_that_bypasses_the_wal_is_found_and_repaired(self):
        self.sql("ALTER TABLE t ADD s text DEFAULT 'old'")
        self.define("SELECT id, s FROM t")
        self.start(*self.job)
        self.wait_for_view()
        self.sql("UPDATE pg_attribute SET atthasmissing = false WHERE attrelid = 't'::regclass")
        done = self.compare(code=3)
        self.assertIn("t,id=1,1,1,s", done.stdout)
        self.call(*shlex.split(re.search(RECOPY, done.stderr)[1]))
        self.wait_for_view()
        self.compare()

    def test_places_that_the_job_lacks_are_not_rounded_away(self):
        self.sql("ALTER TABLE t ADD d numeric(5, 2) DEFAULT 1.23")
        self.define("SELECT id, d FROM t")
        self.assert_caught_up()
        self.sql("ALTER TABLE t ALTER d TYPE numeric(6, 3)")
        self.compare()
        self.sql("UPDATE t SET d = 1.234")
        self.assertIn("more digits than the job keeps", self.compare(code=2).stderr)

    def test_migrations_that_the_job_follows_are_compared(self):
        self.sql("""CREATE TYPE mood AS ENUM ('a', 'b');
            ALTER TABLE t ADD m mood DEFAULT 'a', ADD f real DEFAULT 0.5""")
        self.define("SELECT id, m, f FROM t", setting=FLINK)
        self.assert_caught_up()
        self.sql("ALTER TYPE mood RENAME VALUE 'a' TO 'z'; ALTER TABLE t ALTER f TYPE float8")
        self.assert_caught_up()
        self.assertEqual(self.compare().stdout, "")

    def test_concurrent_writes_are_no_difference(self):
        self.db.start_bank()
        self.define(BANK_TOTALS, *BANK_TABLES)
        self.start(*self.job)
        self.wait_for(self.live_rows)
        self.assertEqual(self.compare().stdout, "")

    def test_errors_name_the_next_step(self):
        self.sql("CREATE USER guarded SUPERUSER PASSWORD 'x'")
        self.define(self.query, options=", user = 'guarded', password = 'x'")
        self.finish(*self.job)
        self.assertIn("PGPASSWORD", self.compare(code=2).stderr)
        self.assertIn("postgres://USER", self.compare("--url", "junk", code=2).stderr)
        self.assertIn("use one of t", self.compare("--table", "u", code=2).stderr)
        self.assertNotIn("slot", self.compare("--url", self.db.url).stderr)
        self.append("f.csv", "k", "a")
        self.call("run", "--data", "file", "--source", "csv:f.csv", "--key", "k", "--until-end",
                  "--predictor", "off")
        self.assertIn("nothing to compare", self.call("compare", "--data", "file", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
