"""Event time of postgres-cdc tables: temporal joins, and windows of insert-only tables."""
import unittest

from postgres_source import PostgresSourceTest

RATES = "rates (WATERMARK FOR since AS since)"
AS_OF = "FROM orders o LEFT JOIN rates FOR SYSTEM_TIME AS OF o.ts r USING (k)"
INSERT_ONLY = ", insert_only = 'true'"


class PostgresTime(PostgresSourceTest):
    def setUp(self):
        super().setUp()
        self.sql("""CREATE TABLE rates (k int PRIMARY KEY, rate int, since timestamptz);
            CREATE TABLE orders (id serial PRIMARY KEY, k int, ts timestamptz);
            INSERT INTO rates VALUES (1, 7, '2020-01-01')""")

    def answer(self, *flags):
        self.finish(*self.job, *flags)
        return " ".join(map(",".join, self.results()[1:]))

    def copy_again(self, table, change="SELECT"):
        publication = self.db.slot("slot_name")
        self.sql(f"ALTER PUBLICATION {publication} DROP TABLE {table}", change)

    def test_changing_rows_get_the_version_of_their_time(self):
        self.sql("""INSERT INTO orders (k, ts) VALUES (1, '2019-01-01'), (1, '2020-02-01'),
            (1, '2020-04-01'), (1, NULL), (NULL, '2020-02-01')""")
        self.define(f"SELECT id, rate {AS_OF}", "orders", RATES)
        self.assertEqual(self.answer(), "1, 2,7 3,7 4, 5,")
        self.sql("UPDATE rates SET rate = 8, since = '2020-03-01'",
                 "DELETE FROM orders WHERE id = 1; UPDATE orders SET k = 1 WHERE id = 5")
        self.assertEqual(self.answer(), "2,7 3,8 4, 5,7")
        self.copy_again("rates", "UPDATE orders SET ts = '2200-01-01' WHERE id = 4")
        self.assertEqual(self.answer(), "2,7 3,8 4,8 5,7")
        self.sql("DELETE FROM rates")
        self.assertEqual(self.answer(), "2,7 3,8 4, 5,7")

    def test_a_version_corrects_more_rows_than_fit_a_frame(self):
        self.sql("""ALTER TABLE rates ADD note text DEFAULT repeat('a', 1500);
            INSERT INTO orders (k, ts) SELECT 1, '2020-02-01'::date + n
            FROM generate_series(1, 4000) n""")
        self.define(f"SELECT sum(rate), count(note) {AS_OF}", "orders", RATES)
        self.assertEqual(self.answer(), "28000,4000")
        self.sql("UPDATE rates SET rate = 8; UPDATE rates SET rate = 9")
        self.assertEqual(self.answer(), "36000,4000")

    def test_a_quiet_table_neither_holds_a_file_back_nor_makes_it_late(self):
        self.append("o.csv", "k,ts", "1,2020-02-01")
        self.define(f"SELECT rate {AS_OF}", RATES, more="""CREATE TABLE orders (k INT,
            ts TIMESTAMPTZ, WATERMARK FOR ts AS ts) WITH (path = 'o.csv', max_future = 'off');""")
        self.assertEqual(self.answer(), "7")
        self.append("o.csv", "1,2020-02-02", "1,2020-02-03")
        self.start(*self.job)
        self.wait_for(lambda: self.live_rows() == [["7"], ["7"]])

    def test_windows_close_while_the_database_is_quiet(self):
        self.sql("""INSERT INTO orders (k, ts) SELECT 1, '2020-02-01'::date - n / 3000
            FROM generate_series(0, 5999) n;
            INSERT INTO orders (k, ts) VALUES (1, now() + '2s'), (1, now() + '1h')""")
        self.define("""SELECT count(*) FROM tumble(orders, ts, '1s')
            GROUP BY window_start, window_end""", "orders (WATERMARK FOR ts AS ts)",
                    options=INSERT_ONLY)
        engine = self.start(*self.job)
        self.wait_for(lambda: self.live_rows() == [["1"], ["3000"], ["3000"]])
        engine.kill()
        engine.wait()
        self.copy_again("orders")
        self.assertEqual(self.answer("--keep-open"), "1 3000 3000")

    def test_a_new_copy_adds_only_new_rows_and_reports_missing_ones(self):
        self.sql("""CREATE TABLE log (v int, unused int); ALTER TABLE log REPLICA IDENTITY FULL;
            INSERT INTO log VALUES (1), (1), (2)""")
        self.define("SELECT v FROM log", "log", options=INSERT_ONLY)
        self.assert_caught_up()
        self.copy_again("log", "INSERT INTO log VALUES (1), (3)")
        self.assert_caught_up()
        self.sql("UPDATE log SET unused = 1")
        self.assert_caught_up()
        self.copy_again("log", "DELETE FROM log WHERE v = 2")
        self.assert_refused("rows are missing")
        self.assertEqual(self.answer("--on-bad-change", "skip"), "1 1 1 2 3")

    def test_an_update_or_a_deletion_stops_the_job_until_the_option_is_removed(self):
        self.define("SELECT id, v FROM t", options=INSERT_ONLY)
        self.assert_caught_up()
        self.sql("UPDATE t SET v = 2")
        self.assert_refused("column v of a row has changed, but the table is insert-only")
        self.sql("DELETE FROM t WHERE id = 2")
        self.define(self.query)
        self.assert_caught_up("--reprocess")
        self.define(self.query, options=INSERT_ONLY)
        self.assertIn("a row was deleted", self.finish(*self.job, "--reprocess", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
