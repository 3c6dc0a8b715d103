"""Database sinks fit the tables that users have, and do not harm them."""
import contextlib
import json
import sqlite3

from postgres import Postgres
from sinks import SinkTest, main

SUMS = "SELECT k, sum(v)::bigint AS n FROM t GROUP BY k"
LARGE_SUMS = "SELECT k, sum(v)::bigint AS n FROM t WHERE v > 1 GROUP BY k"
COUNTS = "SELECT v AS g, count(*) AS n FROM t GROUP BY v"
KEYLESS = "SELECT sum(v) AS n FROM t GROUP BY k"
COPY = "SELECT k, v AS n FROM t"
FLAGS = ("--source", "csv:in.csv", "--key", "k", "--nodes", "1", "--shards", "1")


class AnyDatabase:
    """A subclass gives `connector`, `sink`, execute() and rows(). The sink's table is `o`."""

    def setUp(self):
        super().setUp()
        self.options = ""
        self.append("in.csv", "a,1", "a,2", "b,1")

    def run_job(self, query, *flags, code=0):
        done = self.finish("--nodes", 1, "--shards", 1, *flags, "--query", f"""
            CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 'in.csv');
            CREATE TABLE o WITH ({self.connector}{self.options}); INSERT INTO o {query}""",
                           code=code)
        return done.stdout + done.stderr

    def rewrite(self, *flags, code=0):
        return self.resink("--sink", self.sink, *flags, code=code).stderr

    def assert_rows(self, *rows, of="* FROM o"):
        self.assertCountEqual(self.rows("SELECT " + of), rows)

    def test_a_rewrite_says_what_it_deletes_and_keeps_the_definition(self):
        self.execute("""CREATE TABLE o (note text DEFAULT 'x', "N" int, k varchar(9) PRIMARY KEY);
            CREATE INDEX mine ON o (note); CREATE VIEW board AS SELECT * FROM o""")
        self.run_job(SUMS)
        for said in (self.run_job(LARGE_SUMS, "--dry-run"), self.rewrite("--dry-run"),
                     self.rewrite("--force"), self.run_job(LARGE_SUMS, "--reprocess")):
            self.assertRegex(said, r'deletes all rows of table .*"o" \(2 rows\).*"note"')
        self.assert_rows("x|2|a", of="* FROM board")
        self.execute("DROP INDEX mine")

    def test_the_old_job_stays_if_the_table_cannot_take_the_new_one(self):
        self.execute("CREATE TABLE o (k text PRIMARY KEY, n bigint CHECK (n <> 2))")
        self.run_job(SUMS)
        self.assertIn('add "g"', self.run_job(COUNTS, "--reprocess", code=2))
        self.assertIn('{"k":"a","n":2}, column n', self.run_job(LARGE_SUMS, "--reprocess", code=2))
        self.append("in.csv", "b,4")
        self.run_job(SUMS)
        self.assert_rows("a|3", "b|5")

    def test_a_created_table_follows_the_job_and_keeps_what_the_user_added(self):
        self.run_job(SUMS)
        self.execute("""ALTER TABLE o ADD note text DEFAULT 'x, y'; CREATE INDEX mine ON o (n);
            CREATE VIEW board AS SELECT n, note FROM o; CREATE VIEW shops AS SELECT k FROM o""")
        self.assertIn("used by view shops", self.run_job(COUNTS, "--reprocess", code=2))
        self.execute("DROP VIEW shops")
        self.assertIn('removes its columns "k"', self.run_job(COUNTS, "--reprocess"))
        self.assert_rows("2|x, y", "1|x, y", of="* FROM board")
        self.execute("DROP INDEX mine")

    def test_a_rewrite_deletes_what_the_user_added_only_with_force(self):
        for added, named in (("INSERT INTO o (k, n) VALUES ('mine', 7)", "1 row that the job has"),
                             ("UPDATE o SET note = 'seen' WHERE k = 'b'", '"note" in 1 row')):
            self.run_job(SUMS, "--reprocess")
            self.append("in.csv", "b,1")
            self.run_job(SUMS)
            if "INSERT" in added:
                self.execute("ALTER TABLE o ADD note text DEFAULT 'new'")
            self.execute(added)
            before = self.rows("SELECT * FROM o")
            self.assertIn(named, self.run_job(LARGE_SUMS, "--reprocess", code=2))
            self.assertIn(named, self.rewrite(code=2))
            self.assert_rows(*before)
            self.rewrite("--force")
            self.run_job(LARGE_SUMS, "--reprocess")
            self.assert_rows("a|2|new")

    def test_long_decimals_keep_their_digits(self):
        numbers = ["1234567890123456.78", "0.123456789012345678", "1.5" + "0" * 24 + "1",
                   "12345678.12345678", "-0.12345678901234567891"]
        self.run_job(f"""SELECT {numbers[0]}::numeric(18, 2) AS a,
            {numbers[1]}::numeric(38, 18) AS b, {numbers[2]}::numeric AS c,
            {numbers[3]}::numeric AS d, {numbers[4]}::numeric AS e FROM t WHERE v = 2""")
        self.assert_rows("|".join(numbers),
                         of=", ".join(f"CAST({name} AS text)" for name in "abcde") + " FROM o")

    def test_a_created_table_of_a_flag_job_gets_another_primary_key(self):
        self.finish(*FLAGS, "--agg", "count", "--sink", self.sink)
        self.execute("ALTER TABLE o ADD note text DEFAULT 'x'")
        self.finish(*FLAGS[:3], "k,v", "--agg", "count", "--sink", self.sink, "--reprocess")
        self.assert_rows("a|1|1|x", "a|2|1|x", "b|1|1|x", of="k, v, count, note FROM o")

    def test_a_table_that_the_user_created_again_is_the_users(self):
        self.run_job(SUMS)
        self.execute("DROP TABLE o; CREATE TABLE o (k text, n bigint, g bigint)")
        self.run_job(COUNTS, "--reprocess")
        self.assert_rows("|2|1", "|1|2")

    def test_a_table_without_a_record_only_gains_columns(self):
        self.run_job(SUMS)
        self.execute("DELETE FROM foreshard_progress WHERE name = 'o:tables'")
        self.run_job(COUNTS, "--reprocess")
        self.assert_rows("|2|1", "|1|2")

    def test_progress_without_a_record_does_not_claim_a_table_of_the_user(self):
        job = (*FLAGS, "--value", "v", "--sink", self.sink, "--operator", "aggregate")
        self.finish(*job, "--operator", "topk")
        self.execute("""DELETE FROM foreshard_progress WHERE name = 'o:tables';
            CREATE TABLE o (k text); INSERT INTO o VALUES ('mine')""")
        self.assertIn("has 1 row", self.finish(*job, "--reprocess", code=2).stderr)
        self.assert_rows("mine")

    def test_the_types_of_a_table_without_a_record_do_not_alter_new_values(self):
        self.run_job("SELECT k, v AS n, DATE '2026-03-01' AS d FROM t")
        self.execute("DELETE FROM foreshard_progress WHERE name = 'o:tables'")
        codes = "SELECT k, '00' || CAST(v AS TEXT) AS n FROM t"
        self.assertIn('values in its column "n"', self.run_job(codes, "--reprocess", code=2))
        self.execute("ALTER TABLE o DROP n")
        self.run_job(codes, "--reprocess")
        self.assert_rows("001", "002", "001", of="n FROM o")

    def test_a_renamed_table_keeps_its_index_and_the_new_one_gets_its_own(self):
        self.run_job(SUMS)
        self.execute("ALTER TABLE o RENAME TO backup")
        self.rewrite()
        self.run_job(COUNTS, "--reprocess")
        self.execute("INSERT INTO backup VALUES ('a', 0) ON CONFLICT (k) DO NOTHING;"
                     "INSERT INTO o (g, n) VALUES (1, 0) ON CONFLICT (g) DO NOTHING")
        self.assert_rows("1|2", "2|1", of="g, n FROM o")

    def test_a_rewrite_is_refused_if_the_table_keeps_its_rows(self):
        self.run_job(COPY)
        self.execute(self.ignore_deletions)
        self.assertIn("keeps its rows", self.rewrite(code=2))
        self.assert_rows("a|1", "a|2", "b|1")

    def test_a_deletion_that_finds_no_equal_row_is_refused(self):
        self.execute("CREATE TABLE o (n int)")
        self.run_job(KEYLESS)
        self.execute("UPDATE o SET n = n * 100")
        self.append("in.csv", "a,1")
        self.assertIn('delete the row {"n":3}: no row has', self.run_job(KEYLESS, code=2))
        self.execute("ALTER TABLE o ADD _hash text")
        self.rewrite()
        self.run_job(KEYLESS)
        self.assert_rows("4", "1", of="n FROM o")

    def test_a_changed_job_does_not_empty_a_table_that_it_never_wrote(self):
        self.execute("CREATE TABLE o_b (mine text); INSERT INTO o_b VALUES ('x')")
        self.finish(*FLAGS, "--sink", self.sink)
        done = self.finish(*FLAGS, "--operator", "a=aggregate", "--operator", "b=aggregate",
                           "--sink", self.sink, "--reprocess", code=2)
        self.assertIn('"o_b" has 1 row', done.stderr)
        self.assert_rows("x", of="* FROM o_b")

    def test_rows_of_others_are_refused_or_survive_every_rewrite(self):
        self.execute("CREATE TABLE o (k text, n bigint); INSERT INTO o VALUES ('old', 7)")
        self.append("in.csv", ",1")
        self.assertRegex(self.run_job(SUMS, code=2), "1 row .*'keep'.*--force` deletes")
        self.options = ", existing_rows = 'keep'"
        self.run_job(SUMS)
        self.execute("INSERT INTO o VALUES ('new', 8)")
        self.assertIn("the job's 3 rows", self.rewrite("--force"))
        self.append("in.csv", "a,2")
        self.run_job(LARGE_SUMS, "--reprocess")
        self.assert_rows("old|7", "new|8", "a|4")

    def test_a_flag_job_keeps_rows_of_others(self):
        self.execute("""CREATE TABLE o (key text PRIMARY KEY, count int, _offset bigint);
            INSERT INTO o VALUES ('old', 7, NULL), ('a', 9, NULL)""")
        self.finish(*FLAGS, "--agg", "count", "--sink", self.sink + "&existing-rows=keep")
        self.assertIn("the job's 2 rows", self.rewrite())
        self.assert_rows("old|7", "a|2", "b|1", of="key, count FROM o")

    def test_appended_rows_among_those_of_others_are_not_rewritten(self):
        self.execute("CREATE TABLE o (k text, n bigint); INSERT INTO o VALUES ('old', 7)")
        self.options = ", existing_rows = 'keep'"
        self.run_job(COPY)
        self.assertIn("cannot be told", self.rewrite("--force", code=2))
        self.assert_rows("old|7", "a|1", "a|2", "b|1")

    def test_a_refused_row_is_named_and_then_set_aside_once(self):
        self.execute("CREATE TABLE o (k text NOT NULL, n bigint)")
        self.append("in.csv", ",5", "c,6")
        self.assertRegex(self.run_job(COPY, code=2), '(?i){"k":null,"n":5}, column k: .*not.null')
        self.options = ", on_refused = 'skip'"
        for step in (lambda: self.run_job(COPY), lambda: self.run_job(COPY), self.rewrite):
            self.assertIn("1 refused row has been set aside", step())
            self.assert_rows("a|1", "a|2", "b|1", "c|6")
            self.assert_rows('{"k":null,"n":5}|k',
                             of="row_json, column_name FROM foreshard_refused")

    def test_without_a_hash_one_equal_row_is_deleted(self):
        self.execute("CREATE TABLE o (n int, _rowid_ int DEFAULT 0)")
        for lines in (["c,1", "d,1"], ["b,1", "c,1"]):
            self.append("in.csv", *lines)
            self.run_job(KEYLESS)
        self.assert_rows("3|0", "2|0", "2|0", "1|0")

    def test_the_key_of_the_table_turns_a_retraction_into_an_update(self):
        self.execute("CREATE TABLE o (k text PRIMARY KEY, n int, note text)")
        query = "SELECT upper(k) AS k, n FROM (" + SUMS + ")"
        self.run_job(query)
        self.execute("UPDATE o SET note = 'x'")
        self.append("in.csv", "b,1")
        self.run_job(query)
        self.assert_rows("A|3|x", "B|2|x")

    def test_an_emptied_table_is_noticed_also_after_a_deletion(self):
        query = SUMS + " HAVING sum(v) < 4"
        self.run_job(query)
        self.append("in.csv", "a,1")
        self.run_job(query)
        self.execute("DELETE FROM o")
        self.assertIn("it was emptied", self.run_job(query, code=3))
        self.rewrite()
        self.assert_rows("b|1")


class Sqlite(AnyDatabase, SinkTest):
    connector = "connector = 'sqlite', path = 'out.db'"
    sink = "sqlite:out.db?table=o"
    ignore_deletions = "CREATE TRIGGER keep BEFORE DELETE ON o BEGIN SELECT raise(IGNORE); END"

    def execute(self, script):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
            database.executescript(script)

    def rows(self, query):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
            return ["|".join("" if value is None else str(value) for value in row)
                    for row in database.execute(query)]

    def test_a_null_key_does_not_become_a_new_id(self):
        self.execute("CREATE TABLE o (g INTEGER PRIMARY KEY, n int)")
        self.append("in.csv", "c,")
        self.assertIn('{"g":null,"n":1}, column g', self.run_job(COUNTS, code=2))

    def test_a_row_for_which_an_expression_fails_is_set_aside(self):
        self.execute("CREATE TABLE o (k, n, a AS (k ->> 'a') STORED)")
        self.append("in.csv", "[],5")
        self.options = ", on_refused = 'skip'"
        self.run_job(COPY)
        self.assert_rows("[]|5|")

    def test_a_virtual_table_gets_no_index(self):
        self.execute("CREATE VIRTUAL TABLE o USING fts5(k, n)")
        self.run_job(SUMS)
        self.append("in.csv", "a,1")
        self.run_job(SUMS)
        self.assert_rows("a|4", "b|1")

    def test_a_quotient_is_a_number(self):
        self.append("in.csv", "a,2")
        self.run_job("SELECT k, avg(v) * 2 AS a, sum(v) / 3 AS b, variance(v) AS c FROM t "
                     "WHERE k = 'a' GROUP BY k")
        self.assert_rows("real|real|real", of="typeof(a), typeof(b), typeof(c) FROM o")


class PostgreSql(AnyDatabase, SinkTest):
    ignore_deletions = "CREATE RULE keep AS ON DELETE TO o DO INSTEAD NOTHING"

    @classmethod
    def setUpClass(cls):
        cls.server = Postgres(cls)
        cls.server.sql("CREATE USER writer PASSWORD 'sesame';"
                       "ALTER DATABASE postgres SET client_min_messages = error;"
                       "ALTER DATABASE postgres SET timezone = 'America/New_York';"
                       "ALTER DATABASE postgres SET datestyle = 'German'")
        cls.server.sql("CREATE PUBLICATION everything FOR ALL TABLES")
        cls.connector = f"connector = 'postgres', url = '{cls.server.conninfo}'"
        cls.sink = f"postgres:{cls.server.conninfo}?table=o"

    def setUp(self):
        super().setUp()
        self.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public;"
                     "GRANT USAGE ON SCHEMA public TO writer")

    def execute(self, script):
        self.server.sql(script)

    def rows(self, query):
        return self.server.sql(query).splitlines()

    def test_values_are_written_and_found_again_in_the_types_of_the_table(self):
        time, uuid = "TIMESTAMPTZ '2026-03-01 00:30'", "0a1b2c3d-0000-4000-8000-00000000abcd"
        columns = [("uuid", f"'{uuid.upper()}'", uuid), ("mood", "'paid'", "paid"),
                   ("jsonb", "CAST('[1]' AS JSON)", [1]), ("json", "'[2]'", [2]),
                   ("int[]", "CAST('[1,null]' AS JSON)", [1, None]), ("char(3)", "'ab'", "ab "),
                   ("timestamp", time, "2026-03-01T00:30:00"), ("date", time, "2026-03-01"),
                   ("time", time, "00:30:00"), ("text", time, "2026-03-01T00:30:00.000Z"),
                   ("timestamptz", "DATE '2026-03-01'", "2026-03-01T00:00:00+00:00"),
                   ("interval", "INTERVAL '90' SECOND", "00:01:30"), ("inet", "'::1'", "::1"),
                   ("numeric(5,1)", "1.26", 1.3), ("real", "CAST(0.1 AS DOUBLE)", 0.1),
                   ("smallint", "3.00", 3), ("int", "true", 1), ("text", "true", "true"),
                   ("uuid", "CAST(NULL AS TEXT)", None), ("code", "7", "7"),
                   ("numeric(2,1)[]", "'[1.26]'", [1.3]), ("numeric(2,1)[]", "'{1.26}'", [1.3]),
                   ("int GENERATED ALWAYS AS IDENTITY", "count(*)", 4)]
        self.execute("CREATE TYPE mood AS ENUM ('paid'); CREATE DOMAIN code AS varchar(3);"
                     f"CREATE TABLE o ({','.join(f'c{i} {c[0]}' for i, c in enumerate(columns))})")
        query = f"SELECT {','.join(f'{c[1]} AS c{i}' for i, c in enumerate(columns))} FROM t"
        self.run_job(query)
        self.append("in.csv", "c,1")
        self.run_job(query)
        row, = self.rows("SELECT row_to_json(o) FROM o")
        self.assertEqual(list(json.loads(row).values()), [column[2] for column in columns])

    def test_conversions_and_deferred_constraints_name_their_column(self):
        self.execute("""CREATE DOMAIN code AS varchar(3); CREATE TABLE shops (k text PRIMARY KEY);
            INSERT INTO shops VALUES ('a'), ('too');
            CREATE TABLE o (k code REFERENCES shops INITIALLY DEFERRED, n smallint)""")
        self.options = ", on_refused = 'skip'"
        self.run_job(COPY)
        self.append("in.csv", "toolong,1", "a,99999")
        self.run_job(COPY)
        self.assert_rows("a|1", "a|2")
        self.assert_rows("b|k", "toolong|k", "a|n",
                         of="row_json::json ->> 'k', column_name FROM foreshard_refused")

    def test_a_role_that_may_only_write_is_told_what_it_needs(self):
        self.execute('''CREATE SCHEMA "Reports"; GRANT USAGE ON SCHEMA "Reports" TO writer;
            CREATE TABLE "Reports"."Totals" (k text PRIMARY KEY, n int)''')
        self.options = ", user = 'writer', password = 'sesame', table = 'Reports.Totals'"
        advice = self.run_job(SUMS, code=2).split("administrator run ")[1]
        self.execute(advice.replace("the role", "writer"))
        self.assertIn("the role lacks INSERT", self.run_job(SUMS, code=2))
        self.execute('GRANT SELECT, INSERT, UPDATE, DELETE ON "Reports"."Totals" TO writer')
        self.run_job(SUMS)
        self.run_job(LARGE_SUMS, "--reprocess")
        self.assert_rows("a|2", of='* FROM "Reports"."Totals"')

    def test_a_role_that_may_only_insert_keeps_its_progress_elsewhere(self):
        self.execute("CREATE TABLE o (k text, n int); GRANT INSERT ON o TO writer;"
                     "CREATE SCHEMA jobs AUTHORIZATION writer")
        self.options = ", user = 'writer', password = 'sesame', progress_schema = 'jobs'"
        for _ in range(2):
            self.run_job(COPY)
        self.assert_rows("a|1", "a|2", "b|1")

    def follow_advice(self, said, after):
        self.execute(said.split(after)[1].replace("the role", "writer"))

    def test_a_role_without_create_rewrites_its_rows_among_those_of_others(self):
        self.execute("""CREATE TABLE o (k text PRIMARY KEY, n int); GRANT ALL ON o TO writer;
            INSERT INTO o VALUES ('old', 7)""")
        self.options = ", user = 'writer', password = 'sesame', existing_rows = 'keep'"
        for table in ("foreshard_progress", "o:keys"):
            said = self.run_job(SUMS, code=2)
            self.assertIn(table, said)
            self.follow_advice(said, "administrator run ")
        self.run_job(SUMS)
        self.run_job(LARGE_SUMS, "--reprocess")
        self.assert_rows("old|7", "a|2")
        self.execute("INSERT INTO o VALUES ('b', 8)")
        self.run_job(LARGE_SUMS.replace("sum", "count"), "--reprocess")
        self.assert_rows("old|7", "a|1", "b|8")

    def test_published_partitions_get_a_replica_identity_before_the_first_row(self):
        self.execute("""CREATE TABLE o (n bigint, _hash text) PARTITION BY LIST (n);
            CREATE TABLE o1 PARTITION OF o FOR VALUES IN (1); GRANT ALL ON o TO writer;
            CREATE TABLE o2 PARTITION OF o DEFAULT; ALTER TABLE o2 OWNER TO writer;
            GRANT CREATE ON SCHEMA public TO writer""")
        self.addCleanup(self.execute, "ALTER PUBLICATION everything "
                                      "SET (publish_via_partition_root = false)")
        self.options = ", user = 'writer', password = 'sesame'"
        for by_root in (False, True):
            self.execute(f"ALTER PUBLICATION everything SET (publish_via_partition_root={by_root})")
            said = self.run_job(KEYLESS, code=2)
            self.assertIn('run ALTER TABLE "public"."o1" REPLICA IDENTITY FULL\n', said)
        self.follow_advice(said, "as its owner, run ")
        self.run_job(KEYLESS)
        self.append("in.csv", "a,1", "b,1")
        self.run_job(KEYLESS)
        self.assert_rows("4", "2", of="n FROM o")

    def test_a_retraction_deletes_from_one_partition(self):
        self.execute("""CREATE TABLE o (n bigint, _hash text) PARTITION BY LIST (n);
            CREATE TABLE o1 PARTITION OF o FOR VALUES IN (1); ALTER TABLE o1 REPLICA IDENTITY FULL;
            CREATE TABLE o2 PARTITION OF o DEFAULT; ALTER TABLE o2 REPLICA IDENTITY FULL""")
        self.run_job(KEYLESS)
        self.append("in.csv", "b,1")
        self.run_job(KEYLESS)
        self.assert_rows("3", "2", of="n FROM o")

    def test_a_rewrite_does_not_cascade_to_other_tables(self):
        self.run_job(SUMS)
        self.execute("""CREATE TABLE notes (k text PRIMARY KEY REFERENCES o (k) ON DELETE CASCADE);
            INSERT INTO notes VALUES ('a')""")
        self.assertIn("would also change notes", self.run_job(LARGE_SUMS, "--reprocess", code=2))
        self.execute("ALTER TABLE notes DROP CONSTRAINT notes_k_fkey,"
                     "ADD FOREIGN KEY (k) REFERENCES o (k) INITIALLY DEFERRED")
        self.run_job(LARGE_SUMS, "--reprocess")
        self.assert_rows("a|2", of="* FROM notes JOIN o USING (k)")

    def test_a_rewrite_does_not_cascade_through_a_view_and_a_partition(self):
        self.execute("""CREATE TABLE whole (k text PRIMARY KEY, n int) PARTITION BY LIST (k);
            CREATE TABLE part PARTITION OF whole DEFAULT; CREATE VIEW o AS TABLE whole;
            CREATE TABLE notes (k text PRIMARY KEY REFERENCES part ON DELETE CASCADE)""")
        self.run_job(SUMS)
        self.assertIn("would also change notes:", self.rewrite(code=2))

    def test_a_rewrite_does_not_cascade_to_rows_of_others(self):
        self.execute("""CREATE TABLE o (k text PRIMARY KEY, n int,
            parent text REFERENCES o ON DELETE CASCADE)""")
        self.options = ", existing_rows = 'keep'"
        self.run_job(SUMS)
        self.rewrite()
        self.execute("INSERT INTO o VALUES ('mine', 0, 'a')")
        self.assertIn("would also change the rows of others", self.rewrite(code=2))

    def test_a_rewrite_does_not_empty_a_table_that_hides_the_jobs(self):
        self.run_job(SUMS)
        self.addCleanup(self.execute, "DROP SCHEMA test CASCADE")
        self.execute("CREATE SCHEMA test; CREATE TABLE test.o AS SELECT 'mine' AS k, 0 AS n")
        self.assertIn('"test"."o" has 1 row', self.rewrite(code=2))

    def test_row_level_security_cannot_ignore_changes(self):
        self.execute("""CREATE TABLE o (k text, n int); GRANT ALL ON o TO writer;
            ALTER TABLE o REPLICA IDENTITY FULL, ENABLE ROW LEVEL SECURITY;
            GRANT CREATE ON SCHEMA public TO writer; CREATE POLICY others ON o TO test USING (true);
            CREATE POLICY "INSERT" ON o FOR INSERT WITH CHECK (n < 9)""")
        self.options = ", user = 'writer', password = 'sesame'"
        for command in ("SELECT", "UPDATE", "DELETE"):
            self.assertIn(f"create a policy FOR {command}", self.run_job(SUMS, code=2))
            self.execute(f'CREATE POLICY "{command}" ON o FOR {command} TO writer USING (true)')
        self.run_job(SUMS)
        self.append("in.csv", "c,9")
        self.assertIn('refused the row {"k":"c","n":9}', self.run_job(SUMS, code=2))
        self.execute('DROP POLICY "DELETE" ON o')
        self.assertIn("create a policy FOR DELETE", self.run_job(SUMS, code=2))

    def test_rows_are_set_aside_whatever_the_error_code_also_in_a_rewrite(self):
        self.execute("""CREATE TABLE known (n int PRIMARY KEY); INSERT INTO known VALUES (1), (2);
            CREATE TABLE o (k tsquery, n int REFERENCES known INITIALLY DEFERRED);
            CREATE FUNCTION veto() RETURNS trigger LANGUAGE plpgsql
                AS $$BEGIN RAISE 'veto' USING ERRCODE = 'AB123'; END$$;
            CREATE TRIGGER veto BEFORE INSERT ON o FOR EACH ROW WHEN (new.n = 2)
                EXECUTE FUNCTION veto()""")
        self.append("in.csv", "a &,1", "c,3")
        self.options = ", on_refused = 'skip'"
        for step in (lambda: self.run_job(COPY), self.rewrite):
            step()
            self.assert_rows("'a'|1", "'b'|1")
            self.assert_rows("3", of="count(*) FROM foreshard_refused")

    def test_a_changed_table_keeps_its_grants_and_the_order_of_the_query(self):
        self.run_job(SUMS)
        self.execute("GRANT SELECT ON o TO writer")
        self.run_job(COUNTS.replace("v AS g", "v * 10 AS g, v"), "--reprocess")
        self.assert_rows("10|1|2|t", "20|2|1|t",
                         of="*, has_table_privilege('writer', 'o', 'SELECT') FROM o")


if __name__ == "__main__":
    main(lanes=2)
