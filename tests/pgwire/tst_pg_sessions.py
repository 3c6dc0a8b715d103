"""Isolation levels, COPY and qualified names of --pg-listen."""
import asyncio
import subprocess
import unittest

import asyncpg
import psycopg
from postgres import BIN, Postgres
from serving import PASSWORD, ServingTest, connect, conninfo

TOTALS = "SELECT shop, count(*) AS n, sum(total) AS total FROM orders GROUP BY shop"
COLUMNS = "shop TEXT, total DECIMAL(9, 2)"


class Sessions(ServingTest):
    def setUp(self):
        super().setUp()
        self.append("orders.csv", "shop,total", "north,20.50", "south,", "north,1.25")
        self.serve(f"""CREATE TABLE orders ({COLUMNS}) WITH (path = 'orders.csv');
            CREATE MATERIALIZED VIEW totals AS {TOTALS}""", "--pg-query-memory", "16MB")
        self.await_rows("SELECT sum(n) FROM totals", [(3,)])
        self.other = connect(self, self.port)

    def add_orders(self, *shops):
        def count():
            return self.other.execute("SELECT sum(n) FROM totals").fetchone()[0]
        wanted = count() + len(shops)
        self.append("orders.csv", *(f"{shop},1" for shop in shops))
        self.wait_for(lambda: count() == wanted)

    def north(self):
        """By a lookup and by a scan."""
        return (self.rows("SELECT n FROM totals WHERE shop = 'north'")
                + self.rows("SELECT n FROM totals WHERE shop LIKE 'n%'"))

    def test_each_way_to_ask_for_repeatable_reads(self):
        for begin in ("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                      "START TRANSACTION; SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
                      "BEGIN; SET transaction_isolation = 'repeatable read'",
                      "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ"):
            with self.subTest(begin):
                self.assertEqual(self.rows("SHOW transaction_isolation"), [("read committed",)])
                self.db.execute(begin)
                self.db.execute("BEGIN")
                self.assertEqual(self.rows("SHOW transaction_isolation"), [("repeatable read",)])
                before = self.north()
                self.add_orders("north")
                self.assertEqual(self.north(), before)
                self.db.execute("SAVEPOINT a; ROLLBACK TO a; RESET ALL")
                self.assertEqual(self.north(), before)
                self.db.execute("COMMIT")
                self.assertEqual(self.north(), [(before[0][0] + 1,)] * 2)

    def test_read_committed_sees_new_rows_and_cannot_change_after_a_query(self):
        self.db.execute("BEGIN")
        self.assertEqual(self.north(), [(2,)] * 2)
        self.add_orders("north")
        self.assertEqual(self.north(), [(3,)] * 2)
        self.assertIn("before the first query", self.assert_fails(
            "0A000", "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))
        self.db.execute("ROLLBACK")
        self.assertIn("REPEATABLE READ",
                      self.assert_fails("0A000", "BEGIN ISOLATION LEVEL SERIALIZABLE"))

    def test_snapshots_count_as_query_memory_until_their_transactions_end(self):
        self.add_orders(*(f"{n:01000}" for n in range(10_000)))
        lookup = "SELECT n FROM totals WHERE shop = 'north'"
        self.other.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        self.other.execute(lookup)

        self.db.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        self.assertIn("--pg-query-memory", self.assert_fails("53200", lookup))

        self.other.execute("COMMIT")
        self.db.execute("ROLLBACK; BEGIN ISOLATION LEVEL REPEATABLE READ")
        self.assertEqual(self.rows(lookup), [(2,)])

    def test_binary_copy_has_the_bytes_of_postgresql(self):
        oracle = Postgres(type(self))
        oracle.sql(f"""CREATE TABLE orders ({COLUMNS}); CREATE VIEW totals AS {TOTALS};
            INSERT INTO orders VALUES ('north', 20.5), ('south', NULL), ('north', 1.25)""")
        for statement in ("COPY (SELECT * FROM totals ORDER BY n) TO STDOUT (FORMAT binary)",
                          "COPY (SELECT n FROM totals WHERE n > 9) TO STDOUT WITH BINARY",
                          """COPY (SELECT true, 1.5::float8, DATE '1999-03-01', ''::bytea,
                             TIMESTAMPTZ '2026-03-01 10:00:05Z') TO STDOUT (FORMAT "binary")"""):
            with self.subTest(statement):
                ours, theirs = (subprocess.check_output([BIN / "psql", "-Xq", to, "-c", statement])
                                for to in (conninfo(self.port), oracle.conninfo))
                self.assertEqual(ours, theirs)
        self.assertIn("remove one", self.psql("COPY totals TO STDOUT (FORMAT binary, HEADER)",
                                              code=1))

    def test_errors_have_the_codes_of_postgresql(self):
        oracle = Postgres(type(self))
        oracle.sql(f"""CREATE TABLE orders ({COLUMNS}); CREATE VIEW totals AS {TOTALS};
            INSERT INTO orders VALUES ('north', 20.5), ('south', NULL), ('north', 1.25)""")
        theirs = self.enterContext(psycopg.connect(oracle.conninfo, autocommit=True))
        for query in """
                TABLE missing
                SELECT t.n FROM totals
                SELECT missing FROM totals
                SELECT n FROM totals a, totals b
                SELECT 1 FROM totals, totals
                SELECT missing(n) FROM totals
                SELECT lower(n, n) FROM totals
                SELECT n FROM totals WHERE n = true
                SELECT n FROM totals WHERE n
                SELECT n, count(*) FROM totals
                SELECT n FROM totals WHERE count(*) > 1
                SELECT n::missing FROM totals
                SELECT n FROM
                SELECT 'n
                SELEKT 1
                SELECT $1
                SHOW missing
                SET statement_timeout = 'never'
                SELECT n / (n - 1) FROM totals
                SELECT total % 0 FROM totals
                SELECT n * 9223372036854775807 FROM totals
                SELECT 'x'::bigint
                SELECT shop::bigint FROM totals
                SELECT shop::jsonb FROM totals
                SELECT shop::date FROM totals
                """.strip().splitlines():
            with self.subTest(query):
                with self.assertRaises(psycopg.Error) as raised:
                    theirs.execute(query)
                self.assert_fails(raised.exception.sqlstate, query)

    def test_the_default_isolation_level_outlasts_a_local_setting(self):
        self.db.execute("""BEGIN; SET LOCAL jit = on;
            SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ; COMMIT""")
        self.assertEqual(self.rows("SHOW transaction_isolation") + self.rows("SHOW jit"),
                         [("repeatable read",), ("off",)])

    def test_copy_takes_a_list_of_columns(self):
        self.assertCountEqual(self.psql('COPY public.totals(n, "shop") TO STDOUT CSV').split(),
                              ["2,north", "1,south"])
        self.assertIn("unknown column", self.psql("COPY totals (m) TO STDOUT", code=1))

    def test_names_may_begin_with_the_database_of_the_connection(self):
        self.db = connect(self, self.port, dbname="shop")
        self.assertEqual(self.rows('''SELECT shop.public.totals.n FROM "shop"."public"."totals"
            WHERE shop = 'north' '''), [(2,)])
        self.assertEqual(self.rows("SELECT count(*) FROM shop.information_schema.views"), [(1,)])
        self.assert_fails("42P01", "SELECT * FROM other.public.totals")

    def test_a_pool_of_asyncpg_resets_its_connection(self):
        async def count_twice():
            async with asyncpg.create_pool(host="127.0.0.1", port=self.port, user="foreshard",
                                           password=PASSWORD, min_size=1, max_size=1) as pool:
                return [await pool.fetchval("SELECT count(*) FROM totals") for _ in range(2)]
        self.assertEqual(asyncio.run(count_twice()), [2, 2])


if __name__ == "__main__":
    unittest.main()
