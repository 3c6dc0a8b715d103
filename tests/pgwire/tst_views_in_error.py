"""What clients of a cluster see of rejected rows and failed values."""
import unittest

import psycopg
from catalog_cluster import CatalogTest


class ViewsInError(CatalogTest):
    MACHINES = 2

    def setUp(self):
        super().setUp()
        self.notices = []
        self.db.add_notice_handler(lambda notice: self.notices.append(notice.message_primary))

    def await_failure(self, query):
        def failure():
            try:
                self.rows(query)
            except psycopg.Error as error:
                return str(error)
        return self.wait_for(failure)

    def test_a_view_fails_with_its_row_and_recovers_with_it(self):
        totals = "AS SELECT shop, sum(amount::int) FROM sales GROUP BY shop"
        self.rows("CREATE TABLE sales (id int PRIMARY KEY, shop text, amount text)")
        self.rows(f"CREATE MATERIALIZED VIEW totals WITH (partitions = 2) {totals}")
        self.rows(f"CREATE MATERIALIZED VIEW lenient WITH (on_error = 'skip') {totals}")
        self.rows("INSERT INTO sales VALUES (1, 'a', '20'), (2, 'b', '7')")
        right = [("a", 20), ("b", 7)]
        for correction in "UPDATE sales SET amount = NULL", "DELETE FROM sales":
            self.rows("INSERT INTO sales VALUES (3, 'a', '$5') ON CONFLICT (id) DO UPDATE "
                      "SET amount = excluded.amount")
            self.assertRegex(self.assert_fails("22P02", "TABLE totals"), r"in error.*'\$5'.*row \(")
            self.wait_for(lambda: "$5" in (self.jobs()["totals"].problem or ""))
            self.rows(correction + " WHERE id = 3")
            self.assertEqual(sorted(self.rows("TABLE totals")), right)
            self.assertNotIn("is in error", "".join(self.notices))

        self.notices.clear()
        self.assertEqual(sorted(self.rows("TABLE lenient")), right)
        self.assertRegex("\n".join(self.notices), "lenient has skipped")

        self.rows("INSERT INTO sales VALUES (4, 'b', 'x'), (5, 'b', '1')")
        self.assert_fails("22P02", "TABLE totals")
        self.restart_cluster()
        self.assert_fails("22P02", "TABLE totals")
        self.assertEqual(self.call("set-aside", "totals").stdout, "totals: 1 row is set aside\n")
        self.db.add_notice_handler(lambda notice: self.notices.append(notice.message_primary))
        self.assertEqual(sorted(self.rows("TABLE totals")), [("a", 20), ("b", 8)])
        self.assertRegex(self.notices[-1], "totals has skipped 1 row")

    def test_a_reader_learns_of_late_rows(self):
        self.rows("""CREATE TABLE taps (at timestamptz, WATERMARK FOR at AS at);
            CREATE MATERIALIZED VIEW hourly AS
                SELECT count(*) FROM tumble(taps, at, interval '1 hour') GROUP BY window_start""")
        self.rows("INSERT INTO taps VALUES ('2026-03-01 10:00Z'), ('2026-03-01 12:00Z')")
        self.await_rows("TABLE hourly", [(1,)])
        self.assertEqual(self.notices, [])
        self.rows("INSERT INTO taps VALUES ('2026-03-01 10:30Z')")
        self.wait_for(lambda: self.rows("TABLE hourly") == [(1,)] and self.notices)
        self.assertIn("hourly has dropped 1 late row", self.notices[-1])
        self.wait_for(lambda: self.jobs()["hourly"].late_rows == 1)

    def test_a_deployed_job_names_a_rejected_row_and_a_limit_stops_reading(self):
        path = self.folder / "sales.csv"
        table = f"CREATE TABLE sales (shop text, total int) WITH (path = '{path}');"
        self.append("sales.csv", "shop,total", "a,1", "b,x", "b,2")
        self.append("job.sql", table, "CREATE MATERIALIZED VIEW totals AS "
                                      "SELECT shop, sum(total) FROM sales GROUP BY shop")
        self.call("deploy", "job.sql")
        self.assertIn("rejected line 3", self.await_failure("TABLE totals"))
        self.assertIn("rejected line 3", self.call("results", code=1).stderr)
        self.wait_for(lambda: "is in error" in self.call("status", code=None).stdout)
        self.assertEqual(self.call("set-aside").stdout, "totals: 1 row is set aside\n")
        self.assertEqual(sorted(self.rows("TABLE totals")), [("a", 1), ("b", 2)])

        self.rows(table.replace("TABLE sales", "TABLE copied"))
        self.rows("CREATE MATERIALIZED VIEW limited WITH (max_rejects = 1) AS "
                  "SELECT sum(total) FROM copied")
        self.await_rows("TABLE limited", [(3,)])
        self.append("sales.csv", "c,y")
        self.wait_for(lambda: "more than max-rejects 1" in (self.jobs()["limited"].problem or ""))

    def test_a_query_names_the_failure_of_a_deployed_job_without_waiting(self):
        self.append("changes.jsonl", '{"op": "c", "after": {"id": "x"}}')
        self.append("job.sql", f"""CREATE TABLE changes (id int PRIMARY KEY)
            WITH (path = '{self.folder}/changes.jsonl', format = 'debezium-json');
            CREATE MATERIALIZED VIEW broken AS TABLE changes""")
        self.call("deploy", "job.sql", code=None)
        self.wait_for(lambda: "is failing" in self.call("status", code=None).stdout)
        self.rows("SET statement_timeout = '50s'")

        def outcome(query):
            try:
                return self.rows(query)
            except psycopg.Error as error:
                self.assertNotEqual(error.sqlstate, "57014")
                return "cannot apply the change" in str(error)
        # Whether or not a worker has listed the view, the error names the cause once this machine
        # knows it. A worker may also live long enough to load the view, which is still empty.
        self.wait_for(lambda: outcome("TABLE broken") in (True, []))
        self.wait_for(lambda: outcome("TABLE foreshard.freshness") is True)


if __name__ == "__main__":
    unittest.main()
