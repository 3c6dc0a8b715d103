"""Lookup joins read CSV files, SQLite and PostgreSQL, wait for them, and log what they read."""
import contextlib
import json
import sqlite3
import unittest

from postgres import Postgres
from program import FLINK, ProgramTest, rows_of

JOIN = "JOIN names FOR SYSTEM_TIME AS OF proctime() AS n ON n.id = o.k"


class OfEveryTable:
    def job(self, query=f"SELECT o.seq, n.name FROM o {JOIN}", columns="id BIGINT, name TEXT"):
        return ("--shards", "2", "--query", f"""
            CREATE TABLE o (seq BIGINT, k BIGINT, s TEXT) WITH (uri = 'csv:o.csv');
            CREATE TABLE names ({columns}) WITH ({self.options}); {query}""")

    def shows(self, *rows):
        self.wait_for(lambda: [",".join(row) for row in rows_of(
            self.call("results", "--data", "data", code=None).stdout)[1:]] == list(rows))

    def test_a_left_join_has_every_match_and_keeps_other_rows(self):
        self.fill((1, "a"), (2, "b"), (2, "c,\nd"), (2, "x"), (3, "x"))
        self.append("o.csv", "seq,k,s", "1,2,", "2,,", "3,3,", "4,1,", "5,99999999999,", "6,1,")
        self.finish(*self.job(f"SELECT o.seq, n.name FROM o LEFT {JOIN} AND n.name <> 'x'"))
        self.shows("1,b", "1,c,\nd", "2,", "3,", "4,a", "5,", "6,a")

    def test_a_key_of_two_columns_with_more_values_than_one_query_takes(self):
        self.fill(*((i, f"n\\{i % 3}") for i in range(2500)))
        self.append("o.csv", "seq,k,s", *(f"{i},{i},n\\1" for i in range(2500)))
        self.finish(*self.job(f"SELECT o.seq FROM o {JOIN} AND n.name = o.s"))
        self.shows(*map(str, range(1, 2500, 3)))

    def test_a_replay_after_a_kill_agrees_although_the_table_changed(self):
        job = (*self.job(f"SELECT n.name, sum(o.seq) FROM o {JOIN} GROUP BY n.name"),
               "--policy", "fixed:60000")
        self.fill((1, "first"))
        self.append("o.csv", "seq,k,s", "1,1,")
        engine = self.start(*job)
        self.shows("first,1")
        self.fill((1, "second"))
        self.append("o.csv", "2,1,")
        self.shows("first,1", "second,2")
        engine.kill()
        engine.wait()
        self.fill((1, "third"))
        self.append("o.csv", "4,1,")
        self.finish(*job)
        self.shows("first,1", "second,2", "third,4")

    def test_an_outage_is_reported_and_loses_no_row(self):
        self.fill((1, "a"), (2, "b"))
        self.append("o.csv", "seq,k,s", "1,1,")
        self.start(*self.job())
        self.shows("1,a")
        with self.outage():
            self.append("o.csv", "2,2,")
            self.wait_for(lambda: "lookup table names" in json.dumps(self.status()))
        self.shows("1,a", "2,b")

    def test_a_wrong_column_or_option_is_refused_at_the_start(self):
        self.fill((1, "a"))
        self.append("o.csv", "seq,k,s")
        job = self.job(f"SELECT nme FROM o {JOIN}", "id BIGINT, nme TEXT")
        self.assertIn("did you mean 'Name'", self.finish(*job, code=2).stderr)
        self.options += ", cash = '1'"
        self.assertIn("unknown option 'cash'", self.finish(*self.job(), code=2).stderr)


class Csv(OfEveryTable, ProgramTest):
    options = "connector = 'file', path = 'names.csv'"

    def fill(self, *rows):
        self.append("new.csv", "Name;id", *(f'"{name}";{key}' for key, name in rows))
        (self.folder / "new.csv").replace(self.folder / "names.csv")

    @contextlib.contextmanager
    def outage(self):
        away = (self.folder / "names.csv").rename(self.folder / "away")
        yield
        away.rename(self.folder / "names.csv")

    def test_a_file_that_is_changed_in_place_is_read_again(self):
        self.fill((1, "a"))
        self.append("o.csv", "seq,k,s", "1,1,")
        self.start(*self.job())
        self.shows("1,a")
        self.append("names.csv", "b;2")
        self.wait_for(lambda: self.append("o.csv", "2,2,") or ["2", "b"] in self.results())

    def test_a_broken_or_huge_file_is_refused(self):
        self.append("names.csv", "id,name", "1,a", "2,b,c")
        self.append("o.csv", "seq,k,s")
        self.assertIn("line 3", self.finish(*self.job(), code=2).stderr)
        with open(self.folder / "names.csv", "w") as file:
            file.truncate(513 << 20)
        self.assertIn("512 MiB", self.finish(*self.job(), code=2).stderr)


class OfDatabases(OfEveryTable):
    def fill(self, *rows):
        values = ", ".join(f"({key}, '{name}')" for key, name in rows)
        self.execute('BEGIN; DROP TABLE IF EXISTS names; CREATE TABLE names (id INT, "Name" TEXT);'
                     f"INSERT INTO names VALUES {values}; COMMIT")

    def joined(self, kind, keys, value="v BIGINT", table="names"):
        """The value that each key finds, or an empty text."""
        name = f"run{len(list(self.folder.iterdir()))}"
        self.append(f"{name}.jsonl", *(json.dumps({"seq": n, "k": k}) for n, k in enumerate(keys)))
        self.call("run", "--data", name, "--until-end", "--nodes", 1, "--shards", 1, "--query", f"""
            {FLINK} CREATE TABLE o (seq BIGINT, k {kind}) WITH (path = '{name}.jsonl');
            CREATE TABLE names (k {kind}, {value}) WITH ({self.options}, table = '{table}');
            SELECT seq, v FROM o LEFT JOIN names n ON n.k = o.k""")
        return [row[1] for row in rows_of(self.call("results", "--data", name).stdout)[1:]]

    def check_keys(self, *cases):
        for column, stored, declared, equal, different in cases:
            with self.subTest(column=column, declared=declared):
                self.execute(f"""DROP TABLE IF EXISTS names; CREATE TABLE names (k {column}, v INT);
                                 INSERT INTO names VALUES ('{stored}', 1)""")
                self.assertEqual(self.joined(declared, different + equal),
                                 [""] * len(different) + ["1"] * len(equal))

    def test_values_keep_their_types(self):
        uuid = "0f8fad5b-d9cb-469f-a165-70867728950e"
        columns = "f DOUBLE PRECISION, d DECIMAL(9, 2), b BOOLEAN, t TIMESTAMP, j JSON, e TEXT"
        self.execute(f"""DROP TABLE IF EXISTS names; CREATE TABLE names (id UUID, {columns});
            INSERT INTO names VALUES ('{uuid}', 0.30000000000000004, 1.5, true,
                '2024-05-17 10:05:00', '{{"a": 7}}', NULL)""")
        self.append("o.csv", "seq,k,s", f"1,1715940300,{uuid}", "2,1,it's no uuid")
        self.finish(*self.job("""SELECT f, d, b, t, j ->> 'a' AS a, e IS NULL AS e
            FROM o JOIN names n ON n.id = o.s AND n.t = to_timestamp(k)""",
                              "id TEXT, " + columns.replace("TIMESTAMP", "TIMESTAMPTZ")))
        self.assertEqual(self.results()[1:], [
            ["0.30000000000000004", "1.50", "true", "2024-05-17T10:05:00.000Z", "7", "true"]])


class Sqlite(OfDatabases, ProgramTest):
    options = "uri = 'sqlite:n.db?cache_ttl=0'"

    def connect(self):
        return contextlib.closing(sqlite3.connect(self.folder / "n.db", timeout=60))

    def execute(self, script):
        with self.connect() as database:
            database.executescript(script)

    @contextlib.contextmanager
    def outage(self):
        with self.connect() as database:
            database.execute("BEGIN EXCLUSIVE")
            yield

    def test_keys_are_compared_as_the_column_does(self):
        self.check_keys(("TEXT", "a", "TEXT", ["a"], ["A", "a\0", "a\0b"]),
                        ("TEXT COLLATE NOCASE", "Ann", "TEXT", ["ANN", "ann"], ["an"]),
                        ("INTEGER", "7", "TEXT", ["7", "007"], ["7x"]),
                        ("TEXT", "7", "BIGINT", [7], [8]),
                        ("REAL", "0.1", "DOUBLE", [0.1], [0.2]))

    def test_trailing_blanks_do_not_count_with_collate_rtrim(self):
        self.check_keys(("TEXT COLLATE RTRIM", "a ", "TEXT", ["a", "a ", "a  "], [" a", "A"]))

    def test_fractions_that_are_stored_as_text_are_compared_as_numbers(self):
        long = "1234567890123456.7"
        self.check_keys(("TEXT", "1.50", "DECIMAL(9, 2)", [1.5], [1.51]),
                        ("", "2", "DECIMAL(9, 2)", [2], [0]),
                        ("TEXT", "1.50", "DOUBLE", [1.5], [1]),
                        ("TEXT", "none", "DOUBLE", [], [0]),
                        ("TEXT", long + "8", "DECIMAL(18, 2)", [long + "8"], [long + "9"]))

    def test_a_missing_database_is_not_created(self):
        self.append("o.csv", "seq,k,s")
        self.assertIn("n.db", self.finish(*self.job(), code=2).stderr)
        self.assertFalse((self.folder / "n.db").exists())


class Postgresql(OfDatabases, ProgramTest):
    @classmethod
    def setUpClass(cls):
        cls.server = Postgres(cls)
        cls.server.sql("CREATE USER reader PASSWORD 'sesame' IN ROLE pg_read_all_data")
        cls.options = (f"connector = 'postgres', url = 'postgres://127.0.0.1:{cls.server.port}"
                       "/postgres', user = 'reader', password = 'sesame', cache_ttl = '0'")

    def execute(self, script):
        self.server.sql("SET client_min_messages = error; " + script)

    @contextlib.contextmanager
    def outage(self):
        self.server.stop()
        try:
            yield
        finally:
            self.server.start()

    def test_keys_are_compared_as_the_column_does(self):
        self.execute("""CREATE SCHEMA extensions; CREATE EXTENSION citext SCHEMA extensions;
            CREATE TYPE "Mood" AS ENUM ('up', 'down'); CREATE DOMAIN feeling AS "Mood";
            CREATE DOMAIN code AS char(2) NOT NULL CHECK (VALUE > 'a'); CREATE DOMAIN own code""")
        uuid = "0f8fad5b-d9cb-469f-a165-70867728950e"
        self.check_keys(
            ("text", "a", "TEXT", ["a"], ["A", "a\0", "a "]),
            ("uuid", uuid, "UUID", [uuid, uuid.upper(), uuid.replace("-", "")], ["", "x", "\0"]),
            ("extensions.citext", "Ann", "TEXT", ["ANN", "ann"], ["an"]),
            ("varchar(2)", "ab", "TEXT", ["ab"], ["abc"]),
            ("own", "ab", "TEXT", ["ab", "ab "], ["a", "abc"]),
            ("feeling", "up", "TEXT", ["up"], ["down", "sideways"]),
            ("inet", "::1", "TEXT", ["0::1"], ["::2", "home"]),
            ("real", "0.1", "DOUBLE", [0.1], [0.2, 1e300]),
            ("numeric(4, 1)", "1.5", "DECIMAL(9, 2)", [1.5], [1.54, 99999]),
            ("smallint", "7", "TEXT", ["7", "07"], ["70000", "seven"]),
            ("int", "7", "DOUBLE", [7], [7.2, 1e300]),
            ("text", "7", "BIGINT", [7], [8]),
            ("point", "(1,2)", "TEXT", ["(1,2)"], ["x"]),
            ("date", "2024-05-17", "TIMESTAMP", ["2024-05-17T00:00:00Z"], ["2024-05-17T01:00:00Z"]))

    def test_results_do_not_depend_on_the_settings_of_the_server(self):
        self.addCleanup(self.execute, "ALTER ROLE reader RESET ALL")
        for setting in ("TimeZone = 'Asia/Tokyo'", "DateStyle = 'German, DMY'",
                        "IntervalStyle = iso_8601", "extra_float_digits = -5"):
            self.execute(f"ALTER ROLE reader SET {setting}")
        self.execute("""CREATE VIEW styles AS SELECT timestamptz '2024-05-07 00:00Z' AS k,
            ROW(date '2024-05-07', interval '90s', 0.1::float8 + 0.2)::text AS v""")
        for kind in ("TIMESTAMP", "DATE", "TEXT"):
            self.assertEqual(self.joined(kind, ["2024-05-07 00:00:00"], "v TEXT", "styles"),
                             ["(2024-05-07,00:01:30,0.30000000000000004)"])

    def test_schemas_name_case_partitions_and_views(self):
        self.execute("""CREATE SCHEMA "Sales";
            CREATE TABLE "Sales"."All Parts" ("K" INT, "V" INT) PARTITION BY LIST ("K");
            CREATE TABLE part_one PARTITION OF "Sales"."All Parts" FOR VALUES IN (1);
            CREATE TABLE part_two PARTITION OF "Sales"."All Parts" FOR VALUES IN (2);
            INSERT INTO "Sales"."All Parts" VALUES (1, 10), (2, 20);
            CREATE VIEW "Parts" AS TABLE "Sales"."All Parts";
            CREATE MATERIALIZED VIEW stock AS TABLE "Parts" """)
        for table in ('"Sales"."All Parts"', "Sales.All Parts", "parts", "PUBLIC.STOCK"):
            self.assertEqual(self.joined("BIGINT", [1, 2, 3], table=table), ["10", "20", ""])

    def test_an_index_is_used(self):
        for number, (column, declared) in enumerate((
                ("char(8)", "TEXT"), ("varchar(8)", "TEXT"), ("int", "TEXT"), ("int", "DOUBLE"),
                ("numeric", "DOUBLE"))):
            table = f"indexed{number}"
            self.execute(f"""CREATE TABLE {table} (k {column} PRIMARY KEY, v INT);
                INSERT INTO {table} SELECT n, n FROM generate_series(1, 5000) n; ANALYZE {table}""")
            self.assertEqual(self.joined(declared, ["7"], table=table), ["7"])
        self.wait_for(lambda: self.server.sql("""SELECT count(*) FROM pg_stat_user_tables
            WHERE relname LIKE 'indexed%' AND idx_scan > 0 AND seq_tup_read = 0""") == "5\n")


if __name__ == "__main__":
    unittest.main()
