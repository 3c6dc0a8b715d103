"""Real clients list and read views."""
import datetime
import pathlib
import subprocess
import unittest
import uuid
from decimal import Decimal

from postgres import Postgres
from serving import PASSWORD, ServingTest, connect

ORDERS = ["1,ann,20.50,2026-03-01 10:00:05", "2,bob,35.00,2026-03-01 10:00:40",
          "3,ann,10.25,2026-03-01 10:01:10", "4,,0.05,2026-03-01 10:01:30"]
COLUMNS = "id BIGINT, customer TEXT, total DECIMAL(9, 2), ts TIMESTAMPTZ"
VIEWS = """
    CREATE MATERIALIZED VIEW sales AS SELECT * FROM orders;
    CREATE MATERIALIZED VIEW spent AS SELECT customer, count(*) AS orders, sum(total) AS total
        FROM orders GROUP BY customer ORDER BY total DESC"""
JDBC = pathlib.Path("/usr/share/java/postgresql.jar")


class Clients(ServingTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.append("orders.csv", "id,customer,total,ts", *ORDERS)
        self.serve(f"CREATE TABLE orders ({COLUMNS}) WITH (path = 'orders.csv'); {VIEWS}")
        self.await_rows("SELECT sum(orders), (SELECT count(*) FROM sales) FROM spent", [(4, 4)])

    def test_psql_describes_views_and_status_tables(self):
        views = "public|sales|view|foreshard\npublic|spent|view|foreshard\n"
        tables = "".join(f"foreshard|{name}|table|foreshard\n"
                         for name in ("checkpoints", "findings", "forecasts", "freshness",
                                      "incidents", "shards"))
        for command, expected in {
                r"\dv": views, r"\dt": tables, r"\d": tables + views, r"\di": "", r"\df": "",
                r"\d spent": "customer|text|||\norders|bigint|||\ntotal|numeric|||\n",
                r"\d+ public.spent": "customer|text||||plain|key\n",
                r"\d forecasts": "horizon_ms|bigint|||\n", r"\dv+": "public|spent|view|",
                r"\dn": "public|foreshard\n", r"\l": "foreshard|foreshard|UTF8|"}.items():
            with self.subTest(command):
                self.assertIn(expected, self.psql(command))

    def test_psql_reads_copies_and_points_at_errors(self):
        rows = "bob|1|35.00\nann|2|30.75\n|1|0.05\n"
        self.assertEqual(self.psql("TABLE spent"), rows)
        self.assertEqual(self.psql(r"\set FETCH_COUNT 2", "SELECT * FROM spent"), rows)
        self.assertEqual(self.psql(r"\copy spent TO stdout CSV HEADER"),
                         "customer,orders,total\n" + rows.replace("|", ","))
        self.assertEqual(self.psql(r"COPY (SELECT E'a\tb', NULL) TO STDOUT"), "a\\tb\t\\N\n")
        self.assertIn("LINE 2: totl FROM spent\n        ^",
                      self.psql("SELECT 'ä',\ntotl FROM spent", code=1))

    def test_queries_give_the_rows_of_postgresql(self):
        oracle = Postgres(type(self))
        values = ",".join(str(tuple(line.split(","))).replace("''", "NULL") for line in ORDERS)
        oracle.sql(f"CREATE TABLE orders ({COLUMNS}); INSERT INTO orders VALUES {values}; {VIEWS}")
        for query in """
                SELECT 1, 'a', NULL, true, 1.50
                SELECT * FROM sales ORDER BY ts DESC
                SELECT id FROM public.sales ORDER BY customer NULLS FIRST, -total OFFSET 1
                SELECT id FROM sales ORDER BY total DESC LIMIT 2 OFFSET 1
                SELECT 1 FROM sales LIMIT 3
                SELECT id FROM (SELECT * FROM sales ORDER BY total DESC) AS wrapped LIMIT 3
                WITH top AS (SELECT id FROM sales ORDER BY id DESC LIMIT 3) TABLE top
                SELECT * FROM sales s FULL JOIN spent p ON s.customer = p.customer ORDER BY id
                SELECT customer FROM sales GROUP BY 1 HAVING min(total) > 1 ORDER BY count(*)
                SELECT count(*), max(total), count(DISTINCT customer) FROM sales WHERE id > 9
                SELECT DISTINCT orders FROM spent ORDER BY 1
                SELECT id, sum(total) OVER (ORDER BY ts), count(*) OVER () FROM sales ORDER BY 1
                SELECT id FROM sales WHERE total > (SELECT avg(total) FROM sales) ORDER BY 1
                SELECT id FROM sales WHERE id NOT IN (SELECT orders FROM spent) ORDER BY 1
                SELECT id FROM sales EXCEPT SELECT orders FROM spent ORDER BY 1
                SELECT 8 / count(*), string_agg(customer, '+' ORDER BY id) FROM sales
                WITH spent AS (SELECT 'ann' AS customer) SELECT * FROM spent WHERE customer = 'ann'
                SELECT count(*) FROM spent s WHERE s.customer = 'nobody'
                SELECT orders FROM spent WHERE customer = 'ann' OR orders = 1 ORDER BY 1
                SELECT total FROM spent WHERE customer IN ('ann', 'bob', NULL) AND orders = 1
                SELECT total FROM spent WHERE customer IS NULL
                SELECT count(*) FROM sales WHERE ts > now() - INTERVAL '30000 days' OR id = 1
                SET TIME ZONE 'Asia/Kolkata'; SELECT ts, date_trunc('day', ts) FROM sales ORDER BY 1
                """.strip().splitlines():
            with self.subTest(query):
                self.assertEqual(self.psql(r"\set QUIET on", query), oracle.sql(query))

    def test_psycopg_exchanges_every_type_as_text_and_binary(self):
        moment = datetime.datetime(1999, 3, 1, 10, 0, 5, 250)
        for value in (None, True, -7, 2**40, 10**30, -1.5e-7, "", "it's $1 \\ ä", b"\0\xff",
                      Decimal("-12345.00678"), Decimal("0.00001"), Decimal(0), Decimal(10000),
                      moment, moment.replace(tzinfo=datetime.timezone.utc), moment.date(),
                      moment.time(), datetime.timedelta(2, 3, 4), -datetime.timedelta(1, 5),
                      uuid.UUID(int=2**100 + 171)):
            for binary in False, True:
                with self.subTest(value=value, binary=binary):
                    self.assertEqual(self.rows("SELECT %t, %b", value, value, binary=binary),
                                     [(value, value)])
        self.assertEqual(self.rows("""SELECT '{"a": 1}'::jsonb, ARRAY[1, 2]""", binary=True),
                         [({"a": 1}, [1, 2])])
        self.assertEqual(self.rows("SELECT id FROM sales WHERE id = ANY(%s) AND customer = ANY(%b) "
                                   "LIMIT %s", [2, 3], ["ann", 'x"'], 5), [(3,)])

    def test_psycopg_prepares_and_recovers_from_errors(self):
        self.db = connect(self, self.port, autocommit=False)
        lookup = "SELECT orders FROM spent WHERE customer = %s"
        for customer, rows in [("ann", [(2,)]), ("bob", [(1,)]), ("cy", []), (None, [])] * 3:
            self.assertEqual(self.rows(lookup, customer), rows)
        self.assert_fails("22012", "SELECT 1 / (orders - 1) FROM spent")
        self.assert_fails("25P02", lookup, "ann")
        self.db.rollback()
        with self.db.cursor("paged") as cursor:
            cursor.execute("SELECT id FROM sales WHERE id > %s ORDER BY id", [1])
            self.assertEqual((cursor.fetchmany(2), cursor.fetchall()), ([(2,), (3,)], [(4,)]))
        self.db.pgconn.prepare(b"typed", b"SELECT id FROM sales WHERE total > $1 AND id IN ($2,$3)")
        described = self.db.pgconn.describe_prepared(b"typed")
        self.assertEqual([described.param_type(i) for i in range(3)], [1700, 20, 20])
        self.assertEqual(self.rows("SELECT viewname FROM pg_views ORDER BY 1"),
                         [("sales",), ("spent",)])
        self.assert_fails("25006", "DELETE FROM sales")

    def test_pandas_lists_and_reads_through_sqlalchemy(self):
        import pandas
        import sqlalchemy
        engine = sqlalchemy.create_engine(
            f"postgresql://foreshard:{PASSWORD}@127.0.0.1:{self.port}/foreshard")
        self.addCleanup(engine.dispose)
        self.assertCountEqual(sqlalchemy.inspect(engine).get_view_names(), ["sales", "spent"])
        frame = pandas.read_sql("SELECT * FROM sales ORDER BY id", engine)
        self.assertEqual(list(frame.total), [20.5, 35, 10.25, 0.05])
        self.assertEqual(frame.ts[0], pandas.Timestamp("2026-03-01 10:00:05Z"))
        self.assertEqual(list(pandas.read_sql_table("spent", engine).orders), [1, 2, 1])

    def test_jdbc_lists_and_reads(self):
        lines = subprocess.check_output(
            ["java", "-XX:TieredStopAtLevel=1", "-Duser.timezone=Europe/Berlin", "-cp", JDBC,
             pathlib.Path(__file__).with_name("ReadViews.java"),
             f"jdbc:postgresql://127.0.0.1:{self.port}/foreshard", PASSWORD], text=True)
        self.assertEqual(lines.splitlines(), [
            "true public 2", "[foreshard]", "[foreshard, pg_catalog, public]", "[sales, spent]",
            "[customer, text, orders, int8, total, numeric]", "[]",
            *["[bob, 35.00, 2026-03-01 11:00:40.0, {}]"] * 8, "timestamptz", "[1, 2, 3, 4]",
            "true 1"])

    def test_the_statements_of_grafana(self):
        path = "string_to_array(current_setting('search_path'),',')"
        visible = f"""quote_ident(table_schema) IN (SELECT CASE WHEN trim(s[i]) = '"$user"' THEN
            user ELSE trim(s[i]) END FROM generate_series(array_lower({path},1),
            array_upper({path},1)) as i, {path} s)"""
        name, schema = "quote_ident(table_name)", "quote_ident(table_schema)"
        self.assertEqual(self.psql(
            "-- ping", "SELECT current_setting('server_version_num')::int/100 as version",
            "SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'"), "1500\n")
        self.assertEqual(self.psql(f"""SELECT CASE WHEN {visible} THEN {name} ELSE {schema} || '.'
            || {name} END AS "table" FROM information_schema.tables WHERE {schema} NOT IN
            ('information_schema', 'pg_catalog') ORDER BY CASE WHEN {visible} THEN 0 ELSE 1 END, 1
            """).split(), ["checkpoints", "findings", "forecasts", "freshness", "incidents",
                           "sales", "shards", "spent"])
        self.assertEqual(self.psql(r"\set QUIET on", "SET search_path = public", f"""SELECT {name}
            FROM information_schema.tables WHERE {visible} ORDER BY 1"""), "sales\nspent\n")
        for table in "'spent'", "'public.spent'":
            parts = f"parse_ident({table})"
            self.assertCountEqual(self.psql(f"""SELECT quote_ident(column_name) AS "column",
                data_type AS "type" FROM information_schema.columns WHERE CASE WHEN
                array_length({parts},1) = 2 THEN {schema} = ({parts})[1] AND {name} = ({parts})[2]
                ELSE {name} = {table} AND {visible} END""").split(),
                                  ["customer|text", "orders|bigint", "total|numeric"])
        self.assertEqual(self.psql("""SELECT floor(extract(epoch from ts)/60)*60 AS "time",
            sum(total) FROM sales WHERE ts BETWEEN '2026-03-01T10:00:00.123Z' AND
            '2026-03-01T10:01:20Z' GROUP BY 1 ORDER BY 1"""),
                         "1772359200|55.50\n1772359260|10.25\n")

    def test_the_status_is_readable_as_tables(self):
        shards = [(one["id"],) for one in self.wait_for(self.status)["shards"]]
        self.assertEqual(self.rows("SELECT shard FROM foreshard.shards ORDER BY 1"), shards)
        self.await_rows("SELECT count(*) > 0 FROM checkpoints JOIN shards USING (shard) "
                        "WHERE bytes > 0 AND taken_at > now() - INTERVAL '1' HOUR", [(True,)])
        self.await_rows("SELECT DISTINCT horizon_ms FROM forecasts WHERE p10 <= p90 ORDER BY 1",
                        [(100,), (500,), (1000,), (3000,)])


if __name__ == "__main__":
    unittest.main()
