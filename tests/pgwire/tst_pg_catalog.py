"""pg_catalog and information_schema answer as those of PostgreSQL do."""
import contextlib
import sqlite3
import subprocess
import unittest

from catalog_cluster import CatalogTest
from postgres import BIN, Postgres
from serving import PASSWORD, ServingTest, conninfo

COLUMNS = """id BIGINT, small SMALLINT, name VARCHAR(12), code CHAR(3), total DECIMAL(9, 2),
    ratio REAL, at TIMESTAMP(3), day DATE, tags TEXT[], extra JSONB"""
ROW = '{"id": 1, "name": "ann", "total": 20.5, "day": "2026-03-01", "tags": ["a b", "c"]}'
VIEWS = """CREATE MATERIALIZED VIEW sales AS SELECT * FROM orders;
    CREATE MATERIALIZED VIEW "Names" AS SELECT name FROM orders"""


class Catalog(ServingTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.oracle = Postgres(cls)
        cls.oracle.sql(f"""CREATE SCHEMA source; CREATE TABLE source.orders ({COLUMNS});
            INSERT INTO source.orders SELECT * FROM json_populate_record(NULL::source.orders,
            '{ROW}'); SET search_path = public, source; {VIEWS.replace("MATERIALIZED", "")}""")

    def serve_orders(self, dialect="SET dialect = 'postgresql';"):
        self.append("orders.jsonl", ROW)
        self.serve(f"{dialect} CREATE TABLE orders ({COLUMNS}) WITH (path = 'orders.jsonl');"
                   + VIEWS)
        self.await_rows("SELECT count(*) FROM sales", [(1,)])

    def assert_same(self, queries):
        for query in queries.split(";"):
            with self.subTest(query):
                expected = self.oracle.sql(query)
                self.assertNotEqual(expected, "")
                self.assertEqual(self.psql(query), expected)

    def test_columns_have_their_declared_types(self):
        self.serve_orders()
        self.assert_same("""
            SELECT attname, attnum, atttypid, atttypmod, attlen, attnotnull, atttypid::regtype,
                format_type(atttypid, atttypmod) FROM pg_attribute
                WHERE attrelid = 'sales'::regclass AND attnum > 0 ORDER BY attnum;
            SELECT column_name, ordinal_position, is_nullable, data_type, udt_name,
                character_maximum_length, numeric_precision, numeric_precision_radix,
                numeric_scale, datetime_precision FROM information_schema.columns
                WHERE table_schema = 'public' AND table_name = 'sales' ORDER BY 2""")

    def test_names_and_oids_convert_in_the_default_dialect(self):
        self.serve_orders("")
        self.assert_same("""
            SELECT 'pg_class'::regclass, 'pg_catalog.pg_type'::regclass::oid, 1249::regclass;
            SELECT 'public.sales'::regclass, to_regclass('"Names"'), to_regclass('none') IS NULL;
            SELECT c.oid::regclass, relnamespace::regnamespace, c.tableoid::regclass, relkind,
                'x' || c.oid::regclass, relname[0], pg_table_is_visible(c.oid) FROM pg_class c
                WHERE relnamespace = 'public'::regnamespace ORDER BY relname;
            SELECT to_regclass(quote_ident(viewname)), ('public.' || quote_ident(viewname))
                ::regclass::text FROM pg_views WHERE schemaname = 'public' ORDER BY viewname;
            SELECT r FROM (SELECT oid::regclass AS r FROM pg_class) c WHERE r::text = 'sales';
            SELECT 'int'::regtype, 'Varchar(3)[]'::regtype, 'timestamp with time zone'::regtype
                ::oid, to_regtype('pg_catalog._int8'), to_regtype('hstore'), 0::regtype;
            SELECT oid, typname, typlen, typtype, typcategory, typelem, typarray, typinput,
                typoutput, typreceive::text, typsend FROM pg_type
                WHERE typname IN ('int8', '_int8', 'text', 'uuid', 'numeric', 'date') ORDER BY 1;
            SELECT count(*) FROM pg_type WHERE typinput = 'array_in'::regproc AND oid = 1009;
            SELECT count(*), max(tgname), pg_get_triggerdef(0) FROM pg_trigger
                WHERE tgrelid = 'sales'::regclass;
            SELECT array_agg(relname ORDER BY relname) FROM pg_class WHERE relnamespace = 2200;
            SELECT * FROM pg_options_to_table(ARRAY['a=b=c']);
            SELECT has_table_privilege('sales', 'SELECT'), pg_size_pretty(123456789::bigint)""")
        self.assert_fails("42P01", "SELECT 'none'::regclass")
        self.assert_fails("42704", "SELECT 'none'::regtype")
        self.assertEqual(self.rows("SELECT has_table_privilege('sales', 'INSERT')"), [(False,)])
        described = self.db.execute("SELECT relkind, relname, relacl, relnatts FROM pg_class")
        self.assertEqual([column.type_code for column in described.description], [18, 25, 1009, 21])

    def test_each_table_has_the_columns_of_postgresql_15(self):
        if not self.oracle.sql("SHOW server_version").startswith("15."):
            self.skipTest("needs PostgreSQL 15")
        self.serve_orders()
        for name in "am attribute class constraint depend index namespace proc rewrite".split():
            theirs = self.oracle.sql(f"""SELECT attname FROM pg_attribute
                WHERE attrelid = 'pg_{name}'::regclass AND attnum > 0 ORDER BY attnum""")
            ours = self.db.execute(f"SELECT * FROM pg_{name}").description
            self.assertEqual([column.name for column in ours], theirs.split())

    def test_set_config_changes_a_setting(self):
        self.serve_orders()
        self.assertEqual(self.rows("SELECT set_config('search_path', %s, false)", ""), [("",)])
        self.assert_fails("42P01", "TABLE sales")
        self.assertEqual(self.rows("SELECT 'public.sales'::regclass, current_schemas(true)"),
                         [("public.sales", ["pg_catalog"])])
        with self.db.transaction():
            self.rows("SELECT set_config('search_path', 'none, public', true)")
            self.assertEqual(self.rows("SELECT current_schema, id FROM sales"), [("public", 1)])
        self.assert_fails("42P01", "TABLE sales")
        self.assert_fails("0A000", "SELECT set_config(name, '1', false) FROM pg_settings")
        self.assert_fails("22023", "SELECT set_config('statement_timeout', 'x', false)")

    def test_lock_accepts_only_the_mode_of_a_reader(self):
        self.serve_orders()
        self.db.execute('LOCK TABLE public.sales, "Names" IN ACCESS SHARE MODE')
        self.assert_fails("42P01", "LOCK sales, none IN ACCESS SHARE MODE")
        self.assert_fails("0A000", "LOCK sales")

    def test_psql_lists_every_kind_of_object(self):
        self.serve_orders()
        for command in "dp du df+ dT dn+ dx di dm db ds dD dE dy ddp dRp l+".split():
            with self.subTest(command):
                self.assertNotIn("ERROR", self.psql("\\" + command))

    def test_a_reader_has_only_its_own_role_and_those_that_read(self):
        self.serve_orders()
        self.assertEqual(self.rows("""SELECT pg_has_role('pg_read_all_stats', 'USAGE'),
            pg_has_role('foreshard', 'foreshard', 'MEMBER'),
            pg_has_role('pg_write_all_data', 'USAGE')"""), [(True, True, False)])

    def test_a_view_shows_its_query(self):
        self.append("orders.jsonl", ROW)
        self.serve("""CREATE TABLE orders (id BIGINT) WITH (path = 'orders.jsonl');
            CREATE MATERIALIZED VIEW Ids (n) AS SELECT (id) -- the key
                FROM orders; SELECT count(*) FROM orders""")
        self.assertEqual(self.rows("SELECT definition FROM pg_views ORDER BY viewname"),
                         [(" SELECT (id)\n    FROM orders;",), (" SELECT count(*) FROM orders;",)])

    def test_pg_dump_writes_the_views(self):
        for dialect in "SET dialect = 'flink';", "":
            with self.subTest(dialect):
                self.setUp()
                self.serve_orders(dialect)
                dump = subprocess.check_output([BIN / "pg_dump", "-sO", conninfo(self.port)],
                                               text=True)
                self.assertEqual(
                    [line for line in dump.splitlines()
                     if line and not line.startswith(("--", "SET ", "SELECT pg_", "\\"))],
                    ['CREATE VIEW public."Names" AS', " SELECT name FROM orders;",
                     "CREATE VIEW public.sales AS", " SELECT * FROM orders;"])

    def test_postgres_fdw_imports_and_reads(self):
        self.serve_orders()
        self.oracle.sql(f"""CREATE EXTENSION postgres_fdw; CREATE SCHEMA remote;
            CREATE SERVER ours FOREIGN DATA WRAPPER postgres_fdw
                OPTIONS (host '127.0.0.1', port '{self.port}');
            CREATE USER MAPPING FOR test SERVER ours
                OPTIONS (user 'foreshard', password '{PASSWORD}');
            IMPORT FOREIGN SCHEMA public FROM SERVER ours INTO remote""")
        for query in ("SELECT * FROM {}.sales WHERE total > 1 AND name IN ('ann', 'bob')",
                      'SELECT name, sum(total) FROM {0}.sales JOIN {0}."Names" USING (name) '
                      "GROUP BY 1",
                      "SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute "
                      "WHERE attrelid = '{}.sales'::regclass AND attnum > 0 ORDER BY attnum"):
            self.assertEqual(self.oracle.sql(query.format("remote")),
                             self.oracle.sql(query.format("public")))


class CreatedObjects(CatalogTest):
    OBJECTS = f"""CREATE SCHEMA mart;
        CREATE TABLE orders ({COLUMNS}, PRIMARY KEY (day, id));
        CREATE TABLE mart."Notes" (id int, note text);
        CREATE VIEW mart.noted AS SELECT id, total, note FROM orders JOIN mart."Notes" USING (id);
        CREATE MATERIALIZED VIEW mart.notes AS SELECT note, total FROM mart.noted;
        CREATE VIEW early AS SELECT note FROM mart.notes"""

    def test_pg_dump_restores_what_the_statements_create_in_postgresql(self):
        def dump(conninfo):
            lines = subprocess.check_output([BIN / "pg_dump", "-sO", conninfo], text=True)
            return [line for line in lines.splitlines(True) if not line.startswith("\\")]

        self.rows(self.OBJECTS)
        ours = dump(f"host=127.0.0.1 port={self.port} user=operator password={self.password}")
        oracle = Postgres(type(self))
        oracle.sql(self.OBJECTS)
        expected = dump(oracle.conninfo)
        oracle.sql("DROP SCHEMA mart CASCADE; DROP TABLE orders")
        oracle.script("".join(ours))
        self.assertEqual(dump(oracle.conninfo), expected)

    def test_a_function_may_have_the_name_of_one_in_pg_catalog(self):
        self.rows("CREATE FUNCTION acldefault(n int) RETURNS int RETURN n + 1")
        self.assertEqual(self.rows("SELECT acldefault(1)"), [(2,)])


class Freshness(ServingTest):
    def test_a_view_tells_that_its_job_waits_for_a_sink(self):
        self.append("orders.csv", "id", "1")
        self.serve("""CREATE TABLE orders (id BIGINT) WITH (path = 'orders.csv');
            CREATE TABLE copies (id BIGINT) WITH (uri = 'sqlite:copies.db');
            INSERT INTO copies TABLE orders; CREATE MATERIALIZED VIEW sales AS TABLE orders""")
        current = """SELECT view_name, state, lag_ms, waiting_records, problem FROM freshness
            WHERE measured_at > now() - INTERVAL '1' MINUTE"""
        self.await_rows("TABLE sales", [(1,)])
        self.await_rows(current, [("sales", "running", 0, 0, "")])
        with contextlib.closing(sqlite3.connect(self.folder / "copies.db", timeout=60)) as sink:
            sink.execute("BEGIN EXCLUSIVE")
            self.append("orders.csv", "2")
            self.await_rows("SELECT problem <> '' FROM freshness", [(True,)])
        self.await_rows(current, [("sales", "running", 0, 0, "")])


if __name__ == "__main__":
    unittest.main()
