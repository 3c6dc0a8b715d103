"""The SQL of dashboards gives PostgreSQL's answers, in views that follow changes and in queries.

The cases are in the folder dashboard_sql. An indented line continues the one before it.
"""
import itertools
import json
import os
import pathlib
import random
import re
import unittest
from decimal import Decimal

import psycopg
from postgres import Postgres
from program import SKIP_ERRORS
from serving import ServingTest

SETTINGS = "SET dialect = 'postgresql'; SET time_zone = 'Europe/Berlin';"
TIMES = ["2024-01-31 08:00:00", "2024-02-29 12:00:00.25", "2024-03-30 02:30:00",
         "2021-01-03 00:07:09.125", "2000-12-31 23:00:01", "2023-10-28 02:15:00"]
VALUES = {
    "g TEXT": ["a", "b"], "k INT": [1, 2, 3, 5, 8], "n INT": [-2, 0, 1, 2, 3, 6],
    "d DECIMAL(9, 2)": [0, 0.5, -0.25, 12.75, -1234.5, 98765.43],
    "f FLOAT8": [0.1, -1.75, 2.5, 100, 12345.678], "p BOOLEAN": [True, False],
    "s TEXT": ["", "a,b,,c", " Hello  World ", "Grüße 12 €34", "it's \\ \"x\"", "order",
               "abab_1"],
    "t TIMESTAMP": TIMES, "u TIMESTAMPTZ": [time + "+01" for time in TIMES],
    "tags TEXT[]": [[], ["x"], ["x", None, "y z", "x"]], "sizes INT[]": [[], [3], [1, 2, None, 2]],
    "j JSONB": [{}, {"a": 1, "b": {"c": [1, "x", None]}}, {"a": "q\"ü", "b": None, "long": [2.5]},
                {"a": [{"v": 1}, {"v": 4, "w": True}], "b": 3}],
    "l JSONB": [[], [1, 2, 3.5], ["x", None, {"a": 2}, [4, 5]]],
}
COLUMNS = ", ".join(["id INT PRIMARY KEY", *VALUES])
ROWS = 40


def cases(name):
    text = (pathlib.Path(__file__).parent / "dashboard_sql" / f"{name}.txt").read_text("utf-8")
    lines = re.sub(r"\n +", " ", text).splitlines()
    return [line for line in lines if line and not line.startswith("--")]


def expressions(name):
    return [one for line in cases(name) for one in line.split("; ")]


def comparable(value):
    if isinstance(value, (list, tuple)):
        return [comparable(part) for part in value]
    if isinstance(value, dict):
        return {name: comparable(part) for name, part in sorted(value.items())}
    if isinstance(value, (float, Decimal)):
        value = float(f"{value:.12g}")
        return int(value) if value.is_integer() else value
    return f"{value.timestamp()} UTC" if getattr(value, "tzinfo", None) else value


def unordered(rows):
    return sorted(comparable(rows), key=repr)


class Dashboards(ServingTest):
    maxDiff = 1500

    @classmethod
    def setUpClass(cls):
        cls.oracle = psycopg.connect(Postgres(cls, "timezone='Europe/Berlin'").conninfo,
                                     autocommit=True)
        cls.addClassCleanup(cls.oracle.close)
        columns = re.sub(r"TEXT(\[])?", r'\g<0> COLLATE "C.utf8"', COLUMNS)
        cls.oracle.execute(f"CREATE TABLE v ({columns})")

    def change_rows(self, keys, deleted=()):
        rows = [{column.split()[0]: self.chance.choice([None, *values, *values])
                 for column, values in VALUES.items()} | {"id": key} for key in keys]
        gone = [{"_key": json.dumps({"id": key}), "_tombstone": True} for key in deleted]
        self.append("in.jsonl", *map(json.dumps, rows + gone))
        self.oracle.execute("DELETE FROM v WHERE id = ANY(%s)", [[*keys, *deleted]])
        self.oracle.execute("INSERT INTO v SELECT * FROM json_populate_recordset(NULL::v, %s)",
                            [json.dumps(rows)])

    def serve_views(self, queries=(), settings=SETTINGS):
        """Each view has seen insertions, updates and deletions when this returns."""
        self.chance = random.Random(1)
        self.oracle.execute("TRUNCATE v")
        self.change_rows(range(ROWS))
        views = "".join(f"CREATE MATERIALIZED VIEW v{n} AS {query};\n"
                        for n, query in enumerate(queries))
        (self.folder / "job.sql").write_text(
            f"{settings} CREATE TABLE e ({COLUMNS}) WITH (path = 'in.jsonl', envelope = 'upsert');"
            f"CREATE MATERIALIZED VIEW v AS SELECT * FROM e;\n{views}", "utf-8")
        self.call("explain", "--sql", "job.sql")
        self.serve((self.folder / "job.sql").read_text("utf-8"), "--shards", 1)
        self.db.execute("SET timezone = 'Europe/Berlin'")
        self.await_rows("SELECT count(*) FROM v", [(ROWS,)])
        self.change_rows(range(0, ROWS, 3), deleted=[1, 7, 20])
        self.await_rows("SELECT count(*) FROM v", [(ROWS - 3,)])

    def compare_queries(self, queries):
        """One that begins with ? is only a client's query."""
        in_jobs = [query for query in queries if not query.startswith("?")]
        self.serve_views(in_jobs)
        for query in queries:
            with self.subTest(query=query):
                form = comparable if re.search(r"ORDER BY [^()]*$", query) else unordered
                theirs = self.oracle.execute(query.lstrip("?"))
                expected = theirs.fetchall()
                self.assertTrue(expected)
                self.assertEqual(form(self.rows(query.lstrip("?"))), form(expected))
                if query in in_jobs:
                    ours = self.db.execute(f"SELECT * FROM v{in_jobs.index(query)}")
                    self.assertEqual(unordered(ours.fetchall()), unordered(expected))
                    self.assertEqual(ours.description[0].name, theirs.description[0].name)

    def assert_refused(self, advice_by_query):
        for query, advice in advice_by_query.items():
            with self.subTest(query=query), self.assertRaisesRegex(psycopg.Error, advice):
                self.rows(query)

    def test_functions_that_return_rows(self):
        self.compare_queries(cases("row_functions"))
        self.assertEqual(self.rows("SELECT sum(g) FROM generate_series(%s, %s) g", "2", "4"),
                         [(9,)])
        hours = "generate_series(now() - INTERVAL '6 hours', now(), '1 hour')"
        self.assertEqual(self.rows(f"SELECT count(*) FROM {hours}"), [(7,)])
        self.assert_refused({
            "SELECT generate_series(1, 5, 0)": "the step is zero",
            "SELECT * FROM generate_series(1, 100000001)": "more than 100000000 values",
            "SELECT generate_series(1, 1000001), unnest(ARRAY[1])": "more than 1000000 values",
            "SELECT * FROM generate_series('a', 'b')": "exact numbers",
            "SELECT * FROM v WHERE unnest(tags) = 'x'": "call it in FROM",
            "SELECT sum(unnest(sizes)) FROM v": "call it in FROM",
            "SELECT unnest(sizes) IN (SELECT k FROM v) FROM v": "call it in FROM",
            "SELECT unnest(sizes), count(*) FROM v": "not grouped",
            "SELECT * FROM v RIGHT JOIN unnest(tags) ON true": "use JOIN or LEFT JOIN",
            "SELECT * FROM jsonb_each('[1]')": "jsonb_each: .* is not an object",
            "SELECT * FROM json_to_record('{}')": "needs its columns"})

    def test_row_values(self):
        self.compare_queries(cases("row_values"))
        self.assertEqual(self.rows("SELECT id FROM v WHERE (id, 0) < (%s, %s)", "1", "0"), [(0,)])
        self.assert_refused({"SELECT (1, 2) = (1, 2, 3)": "the same number",
                             "SELECT (1, 2) + (1, 2)": "apply it to their columns"})

    def test_recursion(self):
        self.compare_queries(cases("recursion"))
        start = "WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL "
        self.assertEqual(self.rows(f"{start} SELECT n + 1 FROM r WHERE n < %s) TABLE r", "2"),
                         [(1,), (2,)])
        chain = ", ".join(f"r{i + 1}(n) AS (TABLE r{i} UNION TABLE r{i + 1})" for i in range(33))
        self.assert_refused({
            f"{start} SELECT a.n FROM r a, r b) TABLE r": "only next reads it, once",
            "WITH RECURSIVE r AS (TABLE r) TABLE r": "first UNION",
            f"{start} SELECT n FROM r LIMIT 3) TABLE r": "move it to the query",
            f"{start} SELECT n, n FROM r) TABLE r": "select the same number",
            f"{start} SELECT n > 0 FROM r) TABLE r": "add a CAST",
            "WITH RECURSIVE r(a) AS (SELECT ARRAY[1] UNION SELECT ARRAY[a] FROM r) TABLE r":
                "change in each round",
            f"SELECT ({start} SELECT k FROM r) SELECT max(n) FROM r) FROM v": "an outer query",
            f"{start} (WITH RECURSIVE s(n) AS (TABLE r UNION TABLE s) TABLE s)) TABLE r":
                "the one around it",
            f"WITH RECURSIVE r0(n) AS (SELECT 1), {chain} TABLE r33": "more than 32 recursive",
            f"{start} SELECT n * 1000 FROM r) TABLE r": "not a valid INT"})

    def test_an_endless_recursion_ends_at_the_limits_of_its_query(self):
        self.serve_views()
        start = "WITH RECURSIVE r(s) AS (SELECT repeat('x', 100000) UNION ALL"
        self.assert_fails("53200", f"{start} SELECT s FROM r, generate_series(1, 9)) TABLE r")
        self.db.execute("SET statement_timeout = 50")
        self.assert_fails("57014", f"{start} SELECT '' FROM r) TABLE r")

    def test_window_functions(self):
        self.compare_queries(cases("windows"))
        self.assert_refused({
            "SELECT ntile(0) OVER () FROM v": "a constant of at least 1",
            "SELECT nth_value(k) OVER () FROM v": "a constant of at least 1",
            "SELECT ntile(2) FROM v": "add OVER",
            "SELECT sum(k) OVER (GROUPS 1 PRECEDING) FROM v": "add ORDER BY",
            "SELECT sum(k) OVER (w ORDER BY k) FROM v WINDOW w AS (ORDER BY n)": "that it lacks",
            "SELECT sum(k) OVER w FROM v WINDOW w AS (w)": "unknown window"})

    def test_every_kind_of_frame(self):
        chance = random.Random(int(os.environ.get("FORESHARD_SEED", 1)))
        bounds = ["UNBOUNDED PRECEDING", "{} PRECEDING", "CURRENT ROW", "{} FOLLOWING",
                  "UNBOUNDED FOLLOWING"]
        queries = []
        for unit, start, end, excludes in itertools.product(
                ["ROWS", "RANGE", "GROUPS"], range(4), range(1, 5), [False, True]):
            if start > end:
                continue
            frame = f"{bounds[start]} AND {bounds[end]}".format(*chance.choices(range(4), k=2))
            order = chance.choice(["k", "k DESC", "n NULLS FIRST"]) + ", id" * (unit == "ROWS")
            excluded = f"EXCLUDE {chance.choice(['CURRENT ROW', 'GROUP', 'TIES'])}" * excludes
            # Peers have no order among them, but they have the same sort key.
            value = "id" if unit == "ROWS" else order[0]
            queries.append("?" * (len(queries) % 16 != 15) + f"""SELECT id, count(*) OVER w AS a,
                sum(id) OVER w AS b, min(s) OVER w AS c, first_value({value}) OVER w AS e,
                last_value({value}) OVER w AS h, nth_value({value}, 3) OVER w AS i FROM v
                WINDOW w AS (PARTITION BY g ORDER BY {order} {unit} BETWEEN {frame} {excluded})""")
        self.compare_queries(queries)

    def test_aggregates(self):
        self.compare_queries(cases("aggregates"))
        self.assert_refused({"SELECT corr(s, k) FROM v": "with two numbers",
                             "SELECT mode(k) FROM v": "WITHIN GROUP",
                             "SELECT bit_or(d) FROM v": "integer",
                             "SELECT json_object_agg(g, k) FROM v": "a name is NULL",
                             "SELECT rank(1, 2) WITHIN GROUP (ORDER BY k) FROM v": "one key for"})

    def compare_expressions(self, listed):
        """Where PostgreSQL fails for a row, a tolerant view has NULL."""
        self.serve_views([f"SELECT id, {one} AS x FROM v" for one in listed],
                         SETTINGS + SKIP_ERRORS)
        self.oracle.execute("""CREATE OR REPLACE FUNCTION fails(e TEXT, i INT) RETURNS BOOLEAN
            LANGUAGE plpgsql AS $$ BEGIN EXECUTE format('SELECT %s FROM v WHERE id = %s', e, i);
            RETURN false; EXCEPTION WHEN data_exception OR feature_not_supported
            OR program_limit_exceeded THEN RETURN true; END $$""")
        for n, one in enumerate(listed):
            with self.subTest(expression=one):
                failed = self.oracle.execute("SELECT id FROM v WHERE fails(%s, id)", [one])
                failed = [row[0] for row in failed]
                query = f"SELECT id, {one} FROM v WHERE id <> ALL('{{{str(failed)[1:-1]}}}')"
                expected = dict(comparable(self.oracle.execute(query).fetchall()))
                self.assertTrue(any(value is not None for value in expected.values()))
                self.assert_same_values(dict(comparable(self.rows(query))), expected)
                self.assert_same_values(dict(comparable(self.rows(f"SELECT * FROM v{n}"))),
                                        expected | dict.fromkeys(failed))

    def assert_same_values(self, ours, theirs):
        self.assertEqual(ours.keys(), theirs.keys())
        self.assertEqual({(repr(ours[key]), repr(value)) for key, value in theirs.items()
                          if ours[key] != value}, set())

    def compare_constants(self, function, tuples):
        """Both servers give the same value or an error for each tuple of arguments."""
        def answer(connection, query):
            try:
                return comparable(connection.execute(query).fetchall())
            except (psycopg.DataError, psycopg.ProgrammingError):
                return "an error"

        wrong, valid = [], 0
        for arguments in tuples:
            query = f"SELECT {function.format(*arguments)}"
            ours, theirs = answer(self.db, query), answer(self.oracle, query)
            valid += theirs != "an error"
            if ours != theirs:
                wrong.append(f"{query}: {ours}, not {theirs}")
        self.assertFalse(len(wrong), "\n".join(wrong[:20]))
        self.assertGreater(valid, len(tuples) / 3)

    def test_text_functions(self):
        self.compare_expressions(expressions("texts"))
        self.assert_refused({
            "SELECT format('%d', 1)": "write %s, %I, %L or %%",
            "SELECT format('%s %s', 1)": "too few arguments",
            "SELECT format('%2000000s', 1)": "too large",
            "SELECT format('%1000000s%1$1000000s', 1)": "more than 1 MiB",
            "SELECT to_char(1, '9.9.9')": "to_char: the format has more than one point",
            "SELECT to_char(1, repeat('9', 1001))": "more than 1000 bytes",
            "SELECT to_number('1', '9V9')": "cannot be read",
            "SELECT regexp_like('a', '[^b]', 'n')": "use the flag w",
            "SELECT to_number(1)": r"write to_number\(text, format\)"})

    def test_random_number_formats(self):
        self.serve_views()
        chance = random.Random(int(os.environ.get("FORESHARD_SEED", 1)))

        def number_format(others):
            def some(parts, most):
                return "".join(chance.choices(parts, k=chance.randint(0, most)))
            return (some(["FM", "FM", "S", "MI", "SG", "PL", "L", "$", '"n="'], 2)
                    + some("999900,G", 6) + chance.choice("90")
                    + chance.choice(["", "", "." + some("990", 4), "D" + some("90", 2), *others])
                    + some(["S", "MI", "PR", "PL", "th", "TH", "%", " ", "L"], 1))

        numbers = ["0", "1", "-1", "0.5", "-0.04", "12", "-12.345", "113", "999.996", "1234.5",
                   "-98765.43", "100000", "0.001"]
        self.compare_constants("to_char(({})::{}, '{}')", [
            (chance.choice(numbers), chance.choice(["numeric", "numeric", "float8", "real", "int"]),
             number_format(["V9", "V99"])) for _ in range(1500)])
        formats = [one for one in (number_format([]) for _ in range(1000))
                   if len(re.findall("SG|S|MI|PL|PR", one)) < 2]
        self.compare_constants("to_number(to_char({}, '{}'), '{}')", [
            (chance.choice(numbers), chance.choice([one, one, chance.choice(formats)]), one)
            for one in formats])

    def test_time_functions(self):
        self.compare_expressions(expressions("times"))
        self.assertEqual(self.rows("SELECT make_interval(mins => %s)::text", "90"), [("01:30:00",)])
        self.assert_refused({
            "SELECT age(t) FROM v": "CURRENT_DATE as the later time",
            "SELECT make_interval(minutes => 1)": "mins or secs",
            "SELECT make_interval(1, years => 1)": "given twice",
            "SELECT make_interval(days => 1.5)": "with integers",
            "SELECT to_char(t - t, 'Day') FROM v": "an interval lacks a field",
            "SELECT to_char(INTERVAL '1 day' + INTERVAL '30h', 'HH24')": "apply justify_hours",
            "SELECT date_trunc('week', t - t) FROM v": "other than week",
            "SELECT to_date('2024 12', 'YYYY WW')": "cannot be read"})

    def test_array_functions(self):
        self.compare_expressions(expressions("arrays"))
        self.assert_refused({"SELECT array_fill(NULL, ARRAY[1])": "a typed single value",
                             "SELECT width_bucket('[]'::jsonb, ARRAY['1'::jsonb])": "not numbers",
                             "SELECT array_fill(1, ARRAY[1000, 1000])": "more than 1 MiB",
                             "SELECT array_fill(1, ARRAY[1, 1, 1, 1, 1, 1, 1])": "six dimensions",
                             "SELECT array_positions(ARRAY['a'::citext], 'A')": "cannot compare"})

    def test_json_functions(self):
        self.compare_expressions(expressions("json"))
        deep, wide = "[" * 190 + "]" * 190, list(range(3000))
        self.assert_refused({
            "SELECT jsonb_path_exists('1', '$.a b')": "the path is invalid at 'b'",
            "SELECT jsonb_path_exists('1', '$.datetime()')": "is not supported",
            "SELECT jsonb_path_exists('1', '$ ? (@ == $x)', '{}', true)": "has no value",
            f"SELECT jsonb_path_exists('1', '{'(' * 101}$')": "more than 100 parts",
            f"SELECT jsonb_path_query_array('{deep}', '$.**{{180}} ? ($.** == 1)')": "too deeply",
            f"SELECT jsonb_path_exists('{wide}', '$[*] ? ($[*] == -1)')": "too many steps",
            f"SELECT jsonb_path_query_array('{deep}', 'strict $.**.**')": "more than 1 MiB",
            f"SELECT jsonb_insert('[]', '{{{str(wide)[1:-1]}}}', '1')": "too long",
            "SELECT jsonb_set_lax(j, '{a}', NULL, true, 'x') FROM v": "the treatment"})

    def test_random_json_paths(self):
        self.serve_views()
        chance = random.Random(int(os.environ.get("FORESHARD_SEED", 1)))
        rules = {
            "P": ["$S", "$SS", "$SSS", "$S O V", "-$S", "T"],
            "S": [".a", ".a", ".b", '."v"', ".*", "[*]", "[*]", "[0]", "[last]", "[1 to 2, 0]",
                  "[last - 1]", ".**", ".**{1 to 2}", ".**{last}", " ? (F)", " ? (F)", ".M()"],
            "M": ["type", "size", "double", "abs", "floor", "ceiling"],
            "O": ["+", "-", "*", "/", "%"],
            "V": ["1", "2", "2.5", "0", '"x"', "null", "true", "$x", "$.b"],
            "C": ["==", "!=", "<", "<=", ">", ">="],
            "T": ["$S C V", "exists($SS)"],
            "F": ["@ C V", "@ C V", "@S C V", "@S C V", "@ O 2 C V", "exists(@S)", "!(F)", "F && F",
                  "F || F", "(F) is unknown", '@ starts with "x"', '@ like_regex "^x.?$" flag "i"']}

        def expand(text):
            return re.sub("[A-Z]", lambda rule: expand(chance.choice(rules[rule[0]])), text)

        values = [*VALUES["j JSONB"], *VALUES["l JSONB"][1:], 2, "xy", {"a": [-1.5, "3"], "b": 2},
                  [[1, 2], [{"a": 3, "b": "Xz"}], {"a": [2]}]]
        self.compare_constants("jsonb_path_{}('{}', '{}', '{{\"x\": 3}}', {})", [
            (chance.choice(["query_array", "query_array", "query_first", "exists", "match"]),
             json.dumps(chance.choice(values)), chance.choice(["", "", "strict "]) + expand("P"),
             chance.random() < 0.3) for _ in range(2500)])

    def test_functions_in_the_default_dialect(self):
        self.serve_views(settings="SET time_zone = 'Europe/Berlin';")
        for one in ["format('%s %L', k, s)", "to_char(d, 'FM990.00')", "to_number('1,5', '9,9')",
                    "extract(month FROM age(u, '2001-02-03'))", "to_char(u - t, 'HH24:MI')",
                    "make_timestamptz(2024, 7, k, 0, 0, 0)", "u + make_interval(hours => k)",
                    "to_jsonb(array_replace(sizes, 2, k))", "j @? '$.a ? (@ > 0)'"]:
            with self.subTest(expression=one):
                query = f"SELECT id, {one} FROM v WHERE j ? 'a'"
                self.assertEqual(unordered(self.rows(query)),
                                 unordered(self.oracle.execute(query).fetchall()))


if __name__ == "__main__":
    unittest.main()
