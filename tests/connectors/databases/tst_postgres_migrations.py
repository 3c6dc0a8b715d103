"""A view follows its table through migrations, restores and failovers, or the job says why."""
import os
import signal
import subprocess
import unittest

from postgres_source import PostgresSourceTest
from program import PROGRAM
from random_migrations import RandomMigrations


class Migrations(PostgresSourceTest):
    def test_ordinary_migrations_need_no_copy(self):
        self.sql("""CREATE TYPE mood AS ENUM ('a'); ALTER TABLE t ADD m mood DEFAULT 'a',
            ADD s varchar(3) DEFAULT 'x', ADD d numeric(5, 2) DEFAULT 1.5""")
        self.sql("VACUUM FULL t")  # the first rewrite also alters columns added with a default
        self.define("SELECT id, m, s, d FROM t")
        self.assert_caught_up()
        for change in ("ALTER TABLE t ALTER s TYPE text, ALTER d TYPE numeric(9, 2), DROP v",
                       "ALTER TABLE t ALTER d SET NOT NULL; GRANT SELECT (s) ON t TO PUBLIC",
                       "ALTER TYPE mood ADD VALUE 'b'", "UPDATE t SET m = 'b' WHERE id = 1"):
            self.sql("UPDATE t SET d = d + 1", change)
        self.assert_caught_up()
        self.sql("ALTER TABLE t RENAME TO u", "VACUUM FULL u", "DELETE FROM u WHERE id = 2")
        self.query = "SELECT id, m, s, d FROM u"
        self.assert_caught_up()
        self.define("SELECT id, m, s, d FROM t", options=", table = 'u'")
        self.assert_refused("--adopt-source")
        self.query = "SELECT id, m, s, d FROM u"
        self.assert_caught_up("--adopt-source")
        self.assert_caught_up()
        self.assertEqual(self.events("t"), 1)

    def test_undeclared_columns_are_neither_stored_nor_need_privileges(self):
        self.sql("""ALTER TABLE t ADD note text DEFAULT 'private'; CREATE PUBLICATION p FOR TABLE t;
            CREATE USER reader REPLICATION PASSWORD 'x'; GRANT SELECT (id, v) ON t TO reader""")
        self.define(self.query, "t (id INT PRIMARY KEY, v INT)",
                    options=", user = 'reader', password = 'x', publication = 'p'")
        self.assertIn("created replication slot", self.finish(*self.job).stderr)
        self.sql("GRANT SELECT ON t TO reader; INSERT INTO t VALUES (3, 3)")
        self.assert_caught_up()
        self.assertNotIn("private", self.call("rebuild", "--data", "data").stdout)

    def test_a_failed_start_leaves_nothing_on_the_server(self):
        self.sql("ALTER TABLE t ADD s text DEFAULT 'word'")
        self.define("SELECT s FROM t", "t (id INT PRIMARY KEY, s INT)")
        self.assert_refused("not a valid")
        self.assertEqual(self.db.slot("1") + self.sql("TABLE pg_publication"), "")

    def test_generated_columns_and_new_partitions_do_not_block_updates(self):
        self.sql("""ALTER TABLE t ADD g int GENERATED ALWAYS AS (v) STORED, REPLICA IDENTITY FULL;
            CREATE TABLE p (v int) PARTITION BY LIST (v); ALTER TABLE p REPLICA IDENTITY FULL""")
        self.define("SELECT v FROM t UNION ALL SELECT v FROM p", "t", "p")
        self.assert_caught_up()
        self.sql("CREATE TABLE q PARTITION OF p DEFAULT; INSERT INTO p VALUES (1)",
                 "UPDATE p SET v = 5; UPDATE t SET v = 6")
        self.assert_refused("ALTER TABLE public.q REPLICA IDENTITY FULL")
        for change in "ALTER TABLE q REPLICA IDENTITY FULL", "UPDATE p SET v = 7":
            self.sql(change)
            self.assert_caught_up()

    def test_reprocessing_alone_recovers_from_another_type_or_key(self):
        self.sql("CREATE EXTENSION citext; ALTER TABLE t ADD s text DEFAULT 'Word'")
        self.define("SELECT count(DISTINCT s) AS n, max(id) AS id FROM t")
        self.job += ("--sink", "jsonl:out.jsonl")
        self.assert_caught_up()
        for n, change in enumerate(("ALTER s TYPE citext USING (ARRAY['a', 'A'])[1 + id % 2]",
                                    "ALTER s DROP DEFAULT, ALTER s TYPE int USING id",
                                    "DROP CONSTRAINT t_pkey, ADD k serial PRIMARY KEY")):
            self.sql(f"INSERT INTO t VALUES ({n + 3}); DELETE FROM t WHERE id = {n + 1}")
            self.assert_caught_up()
            self.sql(f"ALTER TABLE t {change}")
            self.assert_refused("--reprocess")
            self.assert_caught_up("--reprocess")

    def test_following_one_table_skips_no_bad_change_of_another(self):
        self.sql("CREATE TABLE u (id int PRIMARY KEY, s text); INSERT INTO u VALUES (1, '1')")
        self.define("SELECT id FROM t UNION ALL SELECT s::int FROM u",
                    "t", "u (id INT PRIMARY KEY, s INT)")
        self.assert_caught_up()
        self.sql("UPDATE u SET s = 'word'")
        self.assert_refused("not a valid")
        self.sql("ALTER TABLE t ADD w int")
        self.assertIn("not a valid", self.finish(*self.job, "--reprocess", code=2).stderr)

    def test_a_widening_beyond_the_plan_is_announced(self):
        self.sql("ALTER TABLE t ADD d numeric(5, 2)")
        self.job = "--query", f"SET dialect = 'postgresql'; {self.db.tables('t')} TABLE t"
        self.finish(*self.job)
        self.sql("ALTER TABLE t ALTER v TYPE bigint, ALTER d TYPE numeric")
        self.assertRegex(self.finish(*self.job).stderr,
                         "(?s)column v of public.t is now BIGINT.*--reprocess")
        self.assertIn("more places than NUMERIC(5, 2)", self.finish(*self.job).stderr)

    def test_a_server_that_withholds_changes_is_reported(self):
        self.start(*self.job)
        self.wait_for_view()
        sender = int(self.wait_for(lambda: self.sql(
            "SELECT pid FROM pg_stat_replication WHERE state = 'streaming'")))
        os.kill(sender, signal.SIGSTOP)
        try:
            self.sql("UPDATE t SET v = 9")
            self.source(lambda now: "sends none" in str(now))
        finally:
            os.kill(sender, signal.SIGCONT)
        self.wait_for_view()
        self.source(lambda now: "sends none" not in str(now))

    def test_removing_the_last_table_of_a_database_names_its_slot(self):
        self.append("f.csv", "v", "1")
        kept = """CREATE TABLE f (v INT) WITH (path = 'f.csv');
            CREATE MATERIALIZED VIEW w AS SELECT v FROM f;"""
        self.define(self.query, more=kept)
        self.finish(*self.job)
        self.assertIn(f"--slot {self.db.slot('slot_name')}`",
                      self.finish("--query", kept, "--reprocess").stderr)


class InOneProcess(RandomMigrations, PostgresSourceTest, seeds="1..2"):
    DATA = "data"

    def start_job(self, *flags):
        with open(self.folder / "log", "w") as log:
            self.engine = self.enterContext(subprocess.Popen(
                [PROGRAM, "run", "--data", "data", "--predictor", "off", "--listen", self.endpoint,
                 "--query", self.sql_text, *flags], cwd=self.folder, stderr=log))
        self.addCleanup(self.engine.kill)
        self.wait_for(lambda: self.engine.poll() is not None or self.db.slot("active") == "t")

    def stop_job(self, draw):
        draw.choice([self.engine.kill, self.engine.terminate])()
        self.engine.wait(120)

    def await_view(self):
        expected = self.db.rows(self.query)
        self.wait_for(lambda: self.engine.poll() is not None or self.live_rows() == expected)
        self.assertIn(self.engine.poll(), (None, 2, 3), self.read("log"))
        return self.engine.returncode and self.read("log")

    def catch_up(self):
        self.job = "--query", self.sql_text
        self.assert_caught_up()

    def reprocess(self):
        self.start_job("--reprocess")


if __name__ == "__main__":
    unittest.main()
