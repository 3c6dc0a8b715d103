"""Parameters, arrays and encodings behave on the wire as they do in PostgreSQL."""
import asyncio
import datetime
import json
import os
import random
import subprocess
import unittest
from decimal import Decimal

import asyncpg
import psycopg
from postgres import Postgres
from program import PROGRAM
from serving import PASSWORD, ServingTest, connect

DIALECT = "SET dialect = 'postgresql';"
COLUMNS = """id BIGINT, n BIGINT, d DECIMAL(9, 2), f FLOAT8, s TEXT, t TIMESTAMPTZ, b BOOLEAN,
    j JSONB, tags TEXT[], sizes BIGINT[]"""
WORDS = ["a", "b c", "ä", "", 'x"y', "NULL", "7"]
START = datetime.datetime(2026, 3, 1, tzinfo=datetime.timezone.utc)
# Each ? is a parameter, and each name in capitals is one of its forms.
GRAMMAR = {
    "WHOLE": ["n", "id", "(WHOLE + ?)", "(? * WHOLE)", "coalesce(n, ?)", "sizes[?]",
              "greatest(?, WHOLE)", "CASE WHEN TEST THEN WHOLE ELSE ? END", "?::int8"],
    "EXACT": ["d", "(EXACT * WHOLE)", "(EXACT - ?)", "round(EXACT, ?)", "nullif(d, ?)"],
    "REAL": ["f", "(REAL * ?)", "abs(?)", "(WHOLE + f)"],
    "WORD": ["s", "(WORD || ?)", "left(WORD, ?)", "replace(WORD, ?, ?)", "(j ->> ?)"],
    "MOMENT": ["t", "(MOMENT + ?)", "least(t, ?)"],
    "TEST": ["b", "(WHOLE > ?)", "(? <= EXACT)", "(REAL < ?)", "(WORD = ?)", "(WORD LIKE ?)",
             "(MOMENT >= ?)", "(t::date = ?)", "(EXACT BETWEEN ? AND ?)", "(WHOLE IN (?, ?))",
             "(WHOLE = ANY(?))", "(s = ANY(?))", "(d = ANY(?))", "(? = ANY(sizes))", "(tags && ?)",
             "(TEST OR ?)", "(b = ?)", "(d / id > ?)", "(j @> ?)"]}
QUERIES = ["SELECT WHOLE, EXACT, WORD FROM v WHERE TEST ORDER BY id LIMIT ?",
           "SELECT REAL, MOMENT, TEST, TEST FROM v ORDER BY id OFFSET ?",
           "SELECT b, max(EXACT) FROM v GROUP BY b HAVING count(*) > ? OR sum(d) < ? ORDER BY b",
           "SELECT string_agg(s, ? ORDER BY id), count(*) FILTER (WHERE TEST) FROM v WHERE id > ?",
           "SELECT id FROM v WHERE ? IN (SELECT d FROM v) UNION SELECT ? ORDER BY 1",
           "SELECT lag(d, ?) OVER (ORDER BY id), TEST FROM v ORDER BY id"]


def value_of(name, chance):
    if name.endswith("[]"):
        return [value_of(name[:-2], chance) for _ in range(chance.randrange(4))]
    n = chance.randrange(6)
    return {"int8": n, "numeric": Decimal(chance.randrange(600)) / 100, "float8": n / 4,
            "text": chance.choice(WORDS), "bool": n < 3, "jsonb": json.dumps({"a": n}),
            "timestamptz": START + datetime.timedelta(hours=9 * n),
            "date": START.date(), "interval": datetime.timedelta(minutes=n)}[name]


def expanded(form, chance, depth):
    for name, forms in GRAMMAR.items():
        while name in form:
            part = chance.choice(forms) if depth else forms[0]
            form = form.replace(name, expanded(part, chance, depth - 1), 1)
    return form


def parameter_types(statement):
    return [one.name.replace("int4", "int8") for one in statement.get_parameters()]


class Comparison(ServingTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.oracle = Postgres(cls, "timezone=UTC")
        chance = random.Random(1)
        types = "int8 numeric float8 text timestamptz bool jsonb text[] int8[]".split()
        with psycopg.connect(cls.oracle.conninfo) as db:
            db.execute(f"CREATE TABLE v ({COLUMNS}); INSERT INTO v VALUES (12)")
            for key in range(1, 12):
                db.execute(f"INSERT INTO v VALUES ({key}{', %s' * len(types)})",
                           [value_of(name, chance) for name in types])

    def serve_rows(self, setting):
        (self.folder / "in.jsonl").write_text(self.oracle.sql("SELECT to_json(v) FROM v"), "utf-8")
        self.serve(f"""{setting} CREATE TABLE e ({COLUMNS}) WITH (path = 'in.jsonl');
            CREATE MATERIALIZED VIEW v AS SELECT * FROM e""")
        self.await_rows("SELECT count(*) FROM v", [(12,)])

    async def compare_random_queries(self, seed):
        chance = random.Random(int(os.environ.get("FORESHARD_SEED", seed)))
        ours = await asyncpg.connect(f"postgresql://foreshard:{PASSWORD}@127.0.0.1:{self.port}")
        theirs = await asyncpg.connect(f"postgresql://test@127.0.0.1:{self.oracle.port}/postgres")
        for form in QUERIES * 15:
            query = expanded(form, chance, 2)
            for number in range(1, query.count("?") + 1):
                query = query.replace("?", f"${number}", 1)
            expected = await theirs.prepare(query)
            values = [value_of(name, chance) for name in parameter_types(expected)]
            with self.subTest(query=query, values=values):
                actual = await ours.prepare(query)
                self.assertEqual(parameter_types(actual), parameter_types(expected))
                self.assertEqual(list(map(tuple, await actual.fetch(*values))),
                                 list(map(tuple, await expected.fetch(*values))))
        await ours.set_type_codec("jsonb", schema="pg_catalog", encoder=str, decoder=json.loads)
        self.assertEqual(await ours.fetchval("SELECT '[1]'::jsonb"), [1])
        await asyncio.gather(ours.close(), theirs.close())

    def test_random_parameters_in_the_flink_dialect(self):
        self.serve_rows("SET dialect = 'flink';")
        asyncio.run(self.compare_random_queries(1))
        self.assertEqual(self.psql("SELECT ARRAY[1, 2]"), "[1,2]\n")
        self.assertEqual(self.rows("SELECT id FROM v WHERE id < %s AND t - %s < now() + %s",
                                   "1.5", "1 day", "100 years"), [(1,)])

    def test_random_parameters_in_the_postgresql_dialect(self):
        self.serve_rows(DIALECT)
        asyncio.run(self.compare_random_queries(2))

    def test_the_postgresql_dialect_sends_arrays_and_declared_types(self):
        self.serve_rows(DIALECT)
        oracle = self.enterContext(psycopg.connect(self.oracle.conninfo))
        for columns in ("tags, sizes", "ARRAY[d, NULL], ARRAY[t], ARRAY[b], ARRAY[f]",
                        "ARRAY[ARRAY[n, id], ARRAY[id, n]]", r"ARRAY['\x00ff'::bytea]",
                        "n::int2, n::int4, f::real, s::char(4), ARRAY[1, 2], t::timestamp"):
            query = f"SELECT {columns} FROM v ORDER BY id"
            with self.subTest(columns):
                for command in query, f"COPY ({query}) TO STDOUT":
                    self.assertEqual(self.psql(command), self.oracle.sql(command))
                ours, theirs = (one.execute(query, binary=True) for one in (self.db, oracle))
                self.assertEqual(ours.fetchall(), theirs.fetchall())
                self.assertEqual(*([column.type_code for column in one.description]
                                   for one in (ours, theirs)))
        grid = [[1, None], [3, 4]]
        self.assertEqual(self.rows("SELECT %t, %b", grid, grid), [(grid, grid)])
        self.assertIn("sizes|bigint[]|", self.psql(r"\d v", r"\dv+", r"\l"))
        self.assertEqual(self.rows("""SELECT data_type, udt_name FROM information_schema.columns
            WHERE column_name = 'tags'"""), [("ARRAY", "_text")])
        self.assertIn("differ in length", self.assert_fails(
            "22000", "SELECT '[[1], [2, 3]]'::json::int8[]"))


class Borders(ServingTest):
    JOB = """CREATE TABLE e (s TEXT) WITH (path = 'in.jsonl');
        CREATE MATERIALIZED VIEW v AS SELECT * FROM e"""

    def setUp(self):
        super().setUp()
        self.append("in.jsonl", '{"s": "na\xefve"}')

    def test_text_is_valid_in_the_encoding_of_the_client(self):
        self.serve(self.JOB)
        self.await_rows("TABLE v", [("na\ufffdve",)])
        self.assertEqual(self.rows("TABLE v", binary=True), [("na\ufffdve",)])
        self.assertEqual(self.psql("COPY v TO STDOUT"), "na\ufffdve\n")
        for encoding, letter in ("WIN1252", "€"), ("latin2", "ř"), ("SJIS", "表"):
            self.db = connect(self, self.port, client_encoding=encoding)
            for binary in False, True:
                cursor = self.db.execute(
                    f"""SELECT '{letter}' || %t || %b AS "{letter}", ascii(%s)""", [letter] * 3,
                    binary=binary)
                self.assertEqual((cursor.description[0].name, *cursor.fetchone()),
                                 (letter, letter * 3, ord(letter)))
            self.assertIn(letter, self.assert_fails("42P01", f'TABLE "{letter}"'))
            self.assertIn("set client_encoding", self.assert_fails("22P05", "TABLE v"))
        self.assert_fails("0A000", "SET client_encoding = 'EBCDIC'")
        self.db.execute("SET NAMES 'utf-8'")
        self.assertEqual(self.rows("TABLE v"), [("na\ufffdve",)])

    def test_the_columns_of_a_view_keep_their_declared_sizes(self):
        self.append("s.csv", "c,r,n", "a,0.1,1")
        self.serve(DIALECT + """CREATE TABLE s (c CHAR(3), r REAL, n INT) WITH (path = 's.csv');
            CREATE MATERIALIZED VIEW v AS SELECT * FROM s""")
        self.await_rows("SELECT c, c LIKE 'a', r = 0.1 FROM v", [("a  ", False, False)])
        self.assertEqual([column.type_code for column in self.db.execute("TABLE v").description],
                         [1042, 700, 23])

    def test_internal_functions_are_unknown_to_clients_and_jobs(self):
        self.serve(self.JOB)
        lua = "('f', 'function() return 1 end')"
        for query in (f'"$lua_text"{lua}', f"pg_catalog.`$LUA_number`{lua}",
                      rf'U&"\0024lua_text"{lua}', '"$sum"(1)', '"$avg"(1) OVER ()', '"="(1, 1)',
                      "is_null(1)", '* FROM unnest("$array_of_size"(3))',
                      '* FROM v JOIN "$lookup"(v, 1) w ON true'):
            with self.subTest(query):
                self.assertIn("the function", self.assert_fails("42883", f"SELECT {query}"))
                self.assertIn("the function", self.call(
                    "explain", "--query", f"{self.JOB}; SELECT {query}", code=2).stderr)

    def test_failed_logins_are_logged_up_to_a_limit(self):
        with open(self.folder / "log", "w") as log:
            engine = self.enterContext(subprocess.Popen(
                [PROGRAM, "run", "--data", "data", "--predictor", "off", "--query", self.JOB,
                 "--follow", "--verbose", "--pg-listen", f"127.0.0.1:{self.port}"],
                cwd=self.folder, stderr=log))
        self.addCleanup(engine.kill)
        connect(self, self.port)
        self.assertNotIn("login failed", self.read("log"))
        for _ in range(33):
            with self.assertRaises(psycopg.OperationalError):
                psycopg.connect(host="127.0.0.1", port=self.port, user="ann", password="mistyped")
        self.assertIn("from=127.0.0.1 cause=authentication failures=1 user=ann", self.read("log"))
        self.assertEqual(self.read("log").count("login failed"), 30)
        self.assertNotIn("mistyped", self.read("log"))

    def test_a_client_sorts_an_enum_only_by_known_labels(self):
        self.append("e.csv", "e,c,p", "high,b,1 mon 2 days", "low,B,1 day")
        self.serve("""CREATE TABLE t (e OPEN_ENUM('low', 'high'), c CITEXT, p CALENDAR_INTERVAL)
            WITH (path = 'e.csv'); CREATE MATERIALIZED VIEW v AS SELECT * FROM t;
            CREATE MATERIALIZED VIEW g AS SELECT c, count(*) FROM t GROUP BY c""")
        self.await_rows("SELECT e FROM v ORDER BY c, e DESC", [("high",), ("low",)])
        self.await_rows("SELECT * FROM g WHERE c = 'b'", [("B", 2)])
        self.assertEqual(self.rows("SELECT p FROM v WHERE e > %s", "low", binary=True),
                         [(datetime.timedelta(32),)])
        self.assert_fails("0A000", "SELECT 'a'::ENUM('a')")
        self.append("e.csv", "medium,,")
        self.await_rows("SELECT count(*) FROM v WHERE e = 'medium'", [(1,)])
        self.assertIn("--reprocess", self.assert_fails("22000", "SELECT max(e) FROM v"))


if __name__ == "__main__":
    unittest.main()
