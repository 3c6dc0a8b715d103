"""What a job reads of PostgreSQL's tables: types, kinds of change, and changed definitions."""
import unittest

from handbook import run_page
from postgres_source import Database, PostgresSourceTest
from program import FLINK, ROOT

# The type, a value, and how `results` prints that value.
VALUES = [
    ("bool", "t", "true"), ("int2", "-7", "-7"),
    ("int8", "9223372036854775807", "9223372036854775807"),
    ("float8", "0.30000000000000004", "0.30000000000000004"), ("float4", "NaN", ""),
    ("price", "1.5", "1.50"), ("numeric(3, -2)", "1200", "1200"),
    ("numeric", "123456789012345678901234.000000001", "123456789012345678901234.000000001"),
    ("text", 'a "b"\n\\', 'a "b"\n\\'), ("char(4)", "ab", "ab  "),
    ("mood", "good", "good"),
    ("varchar(40)", "__debezium_unavailable_value", "__debezium_unavailable_value"),
    ("date", "2026-03-01", "2026-03-01"), ("date", "infinity", "9999-12-31"),
    ("time", "10:00:01.000002", "10:00:01.000002"),
    ("timestamp", "2026-03-01 10:00:00.123456", "2026-03-01T10:00:00.123456"),
    ("timestamptz", "2026-03-01 10:00:00.123456+02", "2026-03-01T08:00:00.123456Z"),
    ("interval", "-1 hour -2.5 seconds", "-01:00:02.5"), ("bytea", "\\x00ff", "\\x00ff"),
    ("uuid", "A0EEBC999C0B4EF8BB6D6BB9BD380A11", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"),
    ("json", '"text"', '"text"'), ("jsonb", "[1]", "[1]"), ("inet", "10.0.0.1", "10.0.0.1"),
    ("int[]", "[0:1][1:1]={{1},{NULL}}", "[[1],[null]]"), ("bool[]", "{t,f}", "[true,false]"),
    ("text[]", r'{1,"NULL","a,\"}",""}', r'["1","NULL","a,\"}",""]'), ("price[]", "{}", "[]")]


class Rows(PostgresSourceTest):
    def test_types_come_from_the_catalog_whatever_the_session_formats(self):
        self.sql("CREATE DOMAIN price AS numeric(9, 2); CREATE TYPE mood AS ENUM ('good');"
                 "CREATE TABLE every (id serial PRIMARY KEY, "
                 + ", ".join(f"c{n} {one[0]}" for n, one in enumerate(VALUES)) + ");" + "".join(
                     f"ALTER DATABASE {self.db.name} SET {setting};" for setting in (
                         "DateStyle = German", "TimeZone = 'Asia/Kolkata'", "bytea_output = escape",
                         "IntervalStyle = postgres_verbose", "extra_float_digits = -3")))
        self.define("SELECT * FROM every", "every")
        for _ in "snapshot", "stream":
            self.sql("INSERT INTO every DEFAULT VALUES; INSERT INTO every VALUES (DEFAULT, "
                     + ", ".join(f"'{one[1]}'" for one in VALUES) + ")")
            self.assertIn("NaN or infinity", self.finish(*self.job, code=1).stderr)
            self.call("set-aside", "--data", "data")
        self.assertEqual([row[1:] for row in sorted(self.results()[1:])],
                         [[""] * len(VALUES), [one[2] for one in VALUES]] * 2)

    def test_names_may_need_quotes_and_the_key_may_be_an_index(self):
        self.sql('''CREATE SCHEMA s; CREATE TABLE s."It's" ("Id" int NOT NULL, "a.b ""c" text,
            "order" int NOT NULL, password text); CREATE UNIQUE INDEX i ON s."It's" ("order", "Id")
            INCLUDE (password); ALTER TABLE s."It's" REPLICA IDENTITY USING INDEX i;
            INSERT INTO s."It's" VALUES (1, 'x', 1, 'p'), (1, 'y', 2, 'q');
            CREATE VIEW odd AS SELECT *, "order" * 2 AS twice FROM s."It's"''')
        self.define("SELECT * FROM odd", 'odd (twice AS "order" * 2)',
                    options=""", table = 's."It''s"'""")
        self.assert_caught_up()
        self.sql("UPDATE odd SET \"order\" = 3 WHERE password = 'p'")
        self.assert_caught_up()

    def test_updates_deletions_and_truncations_with_and_without_a_key(self):
        self.sql("CREATE TABLE u AS TABLE t; ALTER TABLE u REPLICA IDENTITY FULL")
        self.define("SELECT id, v FROM t UNION ALL SELECT -id, v FROM u", "t", "u (id INT, v INT)")
        for changes in (
                "INSERT INTO {0} SELECT n, n % 3 FROM generate_series(3, 40) n",
                "UPDATE {0} SET v = NULL WHERE v = 1; DELETE FROM {0} WHERE v = 2;"
                "UPDATE {0} SET id = id + 100; INSERT INTO u TABLE u",
                "INSERT INTO {0} VALUES (7, 7), (8, 8); TRUNCATE {0};"
                "INSERT INTO {0} VALUES (7, 1); DELETE FROM {0}; INSERT INTO {0} VALUES (7, 2)"):
            self.sql(changes.format("t"), changes.format("u"), "BEGIN; TRUNCATE t; ROLLBACK")
            self.assert_caught_up()
        self.assertEqual(self.db.slot("count(*)"), "1")

    def test_unchanged_toast_values_survive_updates_and_key_changes(self):
        self.sql("""ALTER TABLE t ADD big text, ALTER big SET STORAGE EXTERNAL;
            UPDATE t SET big = repeat(id::text, CASE id WHEN 1 THEN 9000 ELSE 1100000 END);
            CREATE TABLE u (LIKE t INCLUDING STORAGE); INSERT INTO u SELECT * FROM t WHERE id = 1;
            ALTER TABLE u REPLICA IDENTITY FULL""")
        self.define("SELECT id, v, length(big) AS n FROM t UNION ALL "
                    "SELECT -id, v, length(big) FROM u", "t", "u")
        self.assert_caught_up()
        for table in "tu":
            self.sql(f"UPDATE {table} SET v = 5", f"UPDATE {table} SET id = id + 10;" * 2
                     + f"UPDATE {table} SET id = 23 - id")
        self.assert_caught_up()

    def test_a_partitioned_table_is_read_under_its_own_name(self):
        self.sql("""CREATE TABLE p (LIKE t INCLUDING ALL) PARTITION BY RANGE (id);
            CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (10); INSERT INTO p TABLE t""")
        self.define("SELECT * FROM p", "p")
        self.assert_caught_up()
        self.sql("CREATE TABLE p2 PARTITION OF p DEFAULT", "UPDATE p SET id = 11 WHERE id = 1")
        self.assert_caught_up()
        self.assertEqual(self.events("t"), 1)
        for silent in "DROP TABLE p1", "TRUNCATE p2":
            self.sql(silent)
            self.assert_caught_up()

    def test_two_databases_and_a_file_are_joined_and_reprocessed(self):
        other = Database(self, self.server)
        other.sql("CREATE TABLE u (id int PRIMARY KEY, w int); INSERT INTO u VALUES (1, 10)")
        self.append("f.csv", "id,name", "1,a", "2,b")
        more = other.tables("u") + "CREATE TABLE f WITH (path = 'f.csv');"
        query = "SELECT name, {} AS n FROM f JOIN t USING (id) JOIN u USING (id)"
        self.define(query.format("v + w"), more=more)
        self.finish(*self.job)
        self.assertEqual(self.results()[1:], [["a", "11"]])
        other.sql("INSERT INTO u VALUES (2, 20)")
        self.define(query.format("v * w"), more=more)
        self.finish(*self.job, "--reprocess")
        self.assertEqual(self.results()[1:], [["a", "10"], ["b", "40"]])

    def test_metadata_describes_the_commit(self):
        self.define("SELECT at, lsn FROM t WHERE id = 3", """t (id INT PRIMARY KEY,
            at TIMESTAMPTZ METADATA FROM 'source.timestamp',
            lsn BIGINT METADATA FROM 'source.lsn')""")
        self.finish(*self.job)
        start, first = self.sql("INSERT INTO t VALUES (3) RETURNING "
                                "date_trunc('second', now()), pg_current_wal_lsn()").split("|")
        self.assertNotIn("--where", self.finish(*self.job).stderr)
        at, lsn = self.results()[1]
        self.assertEqual(self.sql(f"""SELECT '{at}'::timestamptz BETWEEN '{start}' AND now()
            AND '0/0'::pg_lsn + {lsn} BETWEEN '{first}' AND pg_current_wal_lsn()"""), "t")

    def test_a_temporal_join_sees_the_versions_of_a_row(self):
        self.sql("ALTER TABLE t ADD at timestamptz DEFAULT '2020-01-01'")
        self.append("f.csv", "id,at")
        self.define("SELECT v FROM f JOIN t FOR SYSTEM_TIME AS OF f.at ON t.id = f.id",
                    "t (WATERMARK FOR at AS at)", more="""CREATE TABLE f (id INT, at TIMESTAMPTZ,
                        WATERMARK FOR at AS at) WITH (path = 'f.csv');""")
        self.finish(*self.job, "--keep-open")
        self.sql("UPDATE t SET v = 5, at = '2020-01-03'")
        self.append("f.csv", "1,2020-01-02 00:00:00", "1,2020-01-04 00:00:00")
        self.finish(*self.job)
        self.assertEqual(self.results()[1:], [["1"], ["5"]])


class Definitions(PostgresSourceTest):
    def test_unused_columns_may_change_until_the_job_uses_them(self):
        self.sql("ALTER TABLE t ADD w int DEFAULT 3")
        self.define("SELECT id, w FROM t")
        self.assert_caught_up()
        self.sql("UPDATE t SET w = 4 WHERE id = 1", "ALTER TABLE t DROP v, ADD x int DEFAULT 9",
                 "INSERT INTO t VALUES (3, 5, 6)", "VACUUM FREEZE t")
        self.assert_caught_up()
        self.assertEqual(self.events("t"), 1)
        self.define("SELECT id, x FROM t")
        self.assert_caught_up("--reprocess")

    def test_tables_join_and_leave_the_slot_when_the_job_changes(self):
        self.sql("CREATE TABLE u (LIKE t INCLUDING ALL); INSERT INTO u TABLE t")
        for names, *flags in ["t"], ["ut"], ["u", "--reprocess"], ["ut"]:
            self.sql("UPDATE t SET v = v + 1; UPDATE u SET v = v + 2")
            self.define("".join(f"CREATE MATERIALIZED VIEW of_{name} AS SELECT * FROM {name};"
                                for name in names), *names)
            self.finish(*self.job, *flags)
            for name in names:
                self.assertEqual(self.results("--view", f"of_{name}")[1:],
                                 self.db.rows(f"TABLE {name}"))
            self.assertEqual(self.db.slot("count(*)"), "1")
            self.assertCountEqual(
                self.sql("SELECT tablename FROM pg_publication_tables").split(), names)

    def test_a_silent_rewrite_copies_only_that_table_again(self):
        self.sql("CREATE TABLE u AS SELECT 1 AS id; ALTER TABLE u REPLICA IDENTITY FULL")
        self.define("SELECT id, v FROM t JOIN u USING (id)", "t", "u", setting=FLINK)
        engine = self.start(*self.job)
        self.wait_for_view()
        self.sql("ALTER TABLE t ALTER v TYPE int USING v * 10")
        self.wait_for_view()
        engine.kill()
        engine.wait()
        self.sql("INSERT INTO u VALUES (2); UPDATE t SET v = v + 1",
                 "ALTER TABLE t ALTER v TYPE bigint USING v * 10000000000")
        self.assert_caught_up()
        self.assertEqual(self.events("r"), 1 + 3 * 2)
        self.assertEqual(self.db.slot("count(*)"), "1")

    def test_a_renamed_column_is_followed_and_a_missing_or_retyped_one_stops_the_job(self):
        self.assert_caught_up()
        self.sql("ALTER TABLE t RENAME v TO w", "UPDATE t SET w = 7")
        self.assertIn("under its new name w", self.finish(*self.job).stderr)
        self.assertEqual(self.results()[1:], self.db.rows("TABLE t"))
        self.assertEqual(self.events("t"), 1)
        self.sql("ALTER TABLE t DROP w")
        self.assert_refused("column v of public.t cannot be read: it does not exist")
        self.sql("ALTER TABLE t ADD v int DEFAULT 7")
        self.assert_caught_up()
        self.sql("ALTER TABLE t ALTER v TYPE numeric(9, 2) USING v / 2.0")
        self.assert_refused("its type has changed")
        self.assert_caught_up("--reprocess")

    def test_the_manual_runs_as_printed(self):
        for page in ("reference/connectors/postgres_source.md",
                     "appendix/connectors/postgres_time.md"):
            run_page(self, ROOT / "docs" / page, PG=self.db.url)

    def test_a_dropped_key_stops_the_job_instead_of_merging_rows(self):
        self.sql("ALTER TABLE t REPLICA IDENTITY FULL")
        self.assert_caught_up()
        self.sql("ALTER TABLE t DROP CONSTRAINT t_pkey; INSERT INTO t VALUES (1, 9)")
        self.assert_refused("its key has changed")
        self.assert_caught_up("--reprocess")

    def test_the_advice_helps_if_the_stored_rows_lack_the_new_key(self):
        self.assert_caught_up()
        self.sql("ALTER TABLE t ADD z int DEFAULT 4, DROP CONSTRAINT t_pkey",
                 "ALTER TABLE t ADD PRIMARY KEY (id, z)")
        self.assert_refused("once with --reprocess")
        self.assert_caught_up("--reprocess")

    def test_a_replaced_or_unpublished_table_is_copied_again(self):
        self.assert_caught_up()
        for change in ("DROP TABLE t; CREATE TABLE t (v int, id int PRIMARY KEY)",
                       f"DROP PUBLICATION {self.db.slot('slot_name')}"):
            self.sql(change, "INSERT INTO t (id, v) SELECT count(*), 8 FROM t")
            self.assert_caught_up()

    def test_unreadable_tables_are_refused_before_anything_is_created(self):
        self.sql("""ALTER TABLE t ADD g int GENERATED ALWAYS AS (v * 2) STORED;
            CREATE TABLE bare (v int); CREATE UNLOGGED TABLE fast (v int PRIMARY KEY);
            CREATE TABLE late (v int PRIMARY KEY DEFERRABLE)""")
        for table, text in (("t", "does not send generated columns"), ("gone", "no such table"),
                            ("bare", "ALTER TABLE public.bare REPLICA IDENTITY FULL"),
                            ("late", "REPLICA IDENTITY FULL"), ("fast", "unlogged"),
                            ("t (id INT, v INT)", 'declare PRIMARY KEY ("id")')):
            self.define(f"SELECT * FROM {table.split()[0]}", table)
            self.assert_refused(text)
        self.assertEqual(self.db.slot("1") + self.sql("TABLE pg_publication"), "")
        self.define("SELECT id, v FROM t")
        self.assert_caught_up()


if __name__ == "__main__":
    unittest.main()
