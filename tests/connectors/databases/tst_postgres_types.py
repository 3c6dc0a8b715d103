"""PostgreSQL's types keep their values, order and equality in a job."""
import unittest

from postgres_source import PostgresSourceTest
from program import FLINK

SCHEMA = """CREATE EXTENSION citext; CREATE TYPE size AS ENUM ('s', 'm', 'it''s, big');
    CREATE TABLE x (id int PRIMARY KEY, e size, c citext, p interval, ip inet, m money,
        es size[], cs citext[], tiny numeric(2, 5), huge numeric(3, -30), fine numeric(90, 85),
        r int4range, nr numrange, t timestamptz DEFAULT '2026-01-30 23:30Z');
    INSERT INTO x VALUES
        (1, 's', 'Ann', '1 month', '10.0.0.9', 9, '{m,s}', '{Q}', 0.00012, 1e31, 1e-85, '[1,5]'),
        (2, 'm', 'ann', '30 days', '10.0.0.10', 1000, '{s}', '{q}', 0, 0, NULL, '[1,6)'),
        (3, 'it''s, big', 'Bob', '1 year 2 mons 3 days 04:05:06', '::1', -2, '{}', '{}', NULL,
         NULL, NULL, NULL);
    INSERT INTO x (id) VALUES (4)"""
CHANGES = """DELETE FROM x WHERE id = 1; UPDATE x SET c = 'BOB', e = 's' WHERE id = 3;
    INSERT INTO x VALUES (5, 'm', 'bob', '2 months', '10.0.0.10/8', 0.5)"""
QUERIES = [
    """SELECT id, (e >= 'm')::text a, greatest(e, 'm') b, (e::text < 'n')::text c,
        (es[1] > e)::text d, tiny, huge, fine, p, ip, m, r FROM x""",
    """SELECT id, (c = 'ANN')::text a, (c <= 'ANN')::text b, (c IN ('BOB', 'z'))::text c,
        (c LIKE 'A%')::text d, (c !~ 'N$')::text e, strpos(c, 'O'), nullif(c, 'aNN') f,
        (c = lower(c))::text g, (c = ANY('{ANN}'))::text h, (cs @> '{q}')::text i,
        regexp_replace(c, 'N', '-'), split_part(c, '@', 1), (ip = '10.0.0.9/32')::text j,
        (m > '10')::text k FROM x""",
    """SELECT id, to_char(t + p, 'YYYY-MM-DD HH24:MI') a, (t::date - p)::date b, p * 1.5 c,
        p + INTERVAL '1 year' d, (p = INTERVAL '1 month')::text e, extract(month FROM p) f,
        extract(epoch FROM p)::int8 g, coalesce(p, t - t) h, (p > INTERVAL '40 days')::text i
        FROM x""",
    """SELECT min(e) a, max(e) b, lower(max(c)) c, count(DISTINCT c) d, count(DISTINCT p) e,
        sum(p), avg(p), min(ip) f, max(m) g, string_agg(id::text, '' ORDER BY c, id DESC) h,
        count(DISTINCT r) i FROM x""",
    """SELECT id, (c = 'ann'::text)::text a, (lower('ANN') <> c)::text b, strpos(c, 'O'::text),
        (c = 'ann'::citext)::text c, (c LIKE 'a' || '%')::text d, nullif(c, 'ann'::text)::text e
        FROM x""",
    "SELECT id FROM x WHERE t - INTERVAL '9 years' < now() - p",
    "SELECT id FROM x WHERE now() - t > p OR r = 'empty'",
    "SELECT lower(c), count(*) FROM x GROUP BY c",
    "SELECT a.id, b.id other FROM x a JOIN x b USING (c)",
    "SELECT id, rank() OVER (ORDER BY c), count(*) OVER (PARTITION BY p) FROM x",
    "SELECT id FROM x ORDER BY e DESC NULLS LAST, ip LIMIT 2"]


class Types(PostgresSourceTest):
    def setUp(self):
        super().setUp()
        self.sql(SCHEMA)

    def compare_views(self, setting):
        job = setting + "SET time_zone = 'Europe/Berlin';" + self.db.tables("x") + "".join(
            f"CREATE MATERIALIZED VIEW v{n} AS {query};" for n, query in enumerate(QUERIES))
        for changes in "SELECT", CHANGES:
            self.sql(changes)
            self.finish("--nodes", 1, "--shards", 1, "--query", job)
            for n, query in enumerate(QUERIES):
                with self.subTest(query):
                    expected = self.sql(f"SET TimeZone = 'Europe/Berlin'; {query}").splitlines()
                    self.assertCountEqual(map("|".join, self.results("--view", f"v{n}")[1:]),
                                          expected)

    def test_views_equal_those_of_the_database_in_flinks_dialect(self):
        self.compare_views(FLINK)

    def test_views_equal_those_of_the_database_in_its_dialect(self):
        self.compare_views("")

    def test_the_dialect_converts_addresses_and_joins_dimensions(self):
        self.sql("ALTER TABLE x ADD grid int[] DEFAULT '{{1,2}}', ADD line int[] DEFAULT '{3,4}'")
        self.query = """SELECT ip::text a, ip || '!' b, concat(ip, '!') c, (grid || line)::text d,
            (line || grid)::text e, (grid || grid)::text f, '\n{5,\n6}'::int[]::text g FROM x"""
        self.job = "--query", f"SET dialect = 'postgresql'; {self.db.tables('x')} {self.query}"
        self.assert_caught_up()

    def test_what_only_the_database_can_compare_is_refused(self):
        for query, cause in {"r FROM x ORDER BY r": "order of the database's type int4range",
                             "id FROM x WHERE r = '[1,5]'": "comparing a constant",
                             "DISTINCT nr FROM x": "equality of the database's type numrange",
                             "e > 'xl' FROM x": "no place in the order",
                             "replace(c, 'a', '') FROM x": "ignore their case"}.items():
            self.define(f"SELECT {query}", "x")
            self.assert_refused(cause)

    def test_intervals_work_wherever_fixed_ones_do(self):
        self.define("INSERT INTO o SELECT p FROM x", "x",
                    more="CREATE TABLE o (p INTERVAL) WITH (path = 'o.csv');")
        self.finish(*self.job)
        self.assertIn("1 mon", self.read("o.csv"))
        function = """CREATE FUNCTION f(i INTERVAL) RETURNS DOUBLE
            AS $$ SELECT extract(day FROM i) $$ LANGUAGE sql;"""
        for value, result in ("f(p)", "30"), ("cardinality(array_agg(DISTINCT p))", "1"):
            self.define(f"SELECT {value} FROM x WHERE id = 2", "x", more=function, setting=FLINK)
            done = self.finish(*self.job, "--reprocess")
            self.assertEqual(self.results()[1:], [[result]])
        self.assertIn("months of a fixed length", done.stderr)

    def test_json_elements_are_json_and_other_bounds_are_reported(self):
        self.sql("""ALTER TABLE t ADD js json[] DEFAULT ARRAY[E'{"k":\\n1}'::json, '2'],
            ADD shifted int[] DEFAULT '[0:1]={7,8}'""")
        self.define("SELECT js[1] ->> 'k' AS k, json_typeof(js[2]), cardinality(shifted) FROM t")
        self.assertIn("column shifted of public.t has an array", self.finish(*self.job).stderr)
        self.assert_caught_up()

    def test_new_labels_do_not_stop_a_job_that_ignores_their_order(self):
        self.define("SELECT e, count(*) FROM x WHERE e <> 's' GROUP BY e", "x")
        self.assert_caught_up()
        self.sql("ALTER TYPE size ADD VALUE 'xs' BEFORE 's'", "INSERT INTO x VALUES (9, 'xs')",
                 "ALTER TYPE size RENAME VALUE 'm' TO 'medium'")
        self.assert_caught_up()

    def test_only_a_new_order_stops_a_job_that_depends_on_it(self):
        self.define("SELECT min(e), max(e) FROM x", "x")
        self.assert_caught_up()
        self.sql("ALTER TYPE size ADD VALUE 'huge'", "INSERT INTO x VALUES (8, 'huge')")
        self.assert_caught_up()
        self.sql("ALTER TYPE size ADD VALUE 'xs' BEFORE 's'", "INSERT INTO x VALUES (9, 'xs')")
        self.assert_refused("--reprocess")
        self.assert_caught_up("--reprocess")

    def test_declared_columns_reach_a_lookup_and_a_sink(self):
        self.sql("""CREATE TABLE l (c citext PRIMARY KEY, e size, p interval, ip inet);
            INSERT INTO l VALUES ('ANN', 'm', '1 year', '::2'), ('bOb', 's', '1 day', '::3');
            CREATE TABLE s (LIKE l INCLUDING ALL)""")
        options = f"WITH (connector = 'postgres', url = '{self.db.url}', table ="
        query = "SELECT x.c, max(l.e) e, sum(x.p + l.p) p, min(l.ip) ip FROM x JOIN l"
        query += " ON l.c = x.c GROUP BY x.c"
        self.define(f"INSERT INTO s {query}",
                    "x (id INT PRIMARY KEY, c CITEXT, p INTERVAL)", more=f"""
            CREATE TABLE l (c CITEXT, e ENUM('s', 'm'), p CALENDAR_INTERVAL, ip INET)
            {options} 'l'); CREATE TABLE s {options} 's');""")
        for changes in "SELECT", CHANGES:
            self.sql(changes)
            self.finish(*self.job)
            self.assertEqual(*(self.db.rows(f"SELECT lower(c), e, p, ip FROM ({one}) q")
                               for one in ("TABLE s", query)))

    def test_a_sink_keeps_money_and_refuses_to_merge_two_keys(self):
        self.sql("CREATE TABLE s (c citext PRIMARY KEY, m money); DELETE FROM x WHERE id <> 2")
        self.define("INSERT INTO s SELECT c::text, max(m) AS m FROM x GROUP BY 1", "x",
                    more=f"CREATE TABLE s WITH (connector = 'postgres', url = '{self.db.url}');")
        self.finish(*self.job)
        self.sql("INSERT INTO x (id, c, m) VALUES (7, 'ANN', 1)")
        self.assertIn("another letter case", self.finish(*self.job, code=None).stderr)
        self.assertEqual(self.sql("TABLE s"), "ann|$1,000.00")


if __name__ == "__main__":
    unittest.main()
