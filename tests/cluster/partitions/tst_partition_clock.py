"""Results that a cluster must produce while no row arrives."""
import unittest

from partitioned import PartitionedTest
from postgres_source import Database, logical_server
from program import rows_of


class PartitionClock(PartitionedTest):
    def run_job(self, query):
        self.start_cluster("--replica", self.jetstream([self.clients]), partitions=2, shards=1,
                           query=query)

    def wait_for_view(self, view, *rows):
        self.wait_for(lambda: list(rows) == rows_of(self.call(
            "results", "--data", self.machines[0].data, "--view", view, code=None).stdout)[1:])

    def test_the_clock_of_a_quiet_database_reaches_every_partition(self):
        db = Database(self, logical_server(type(self)))
        db.sql("""CREATE TABLE rates (k int PRIMARY KEY, rate int, since timestamptz);
            CREATE TABLE orders (k int PRIMARY KEY, ts timestamptz);
            INSERT INTO rates SELECT generate_series(1, 20), 7, '2020-01-01';
            INSERT INTO orders SELECT generate_series(1, 20), now() + '4s'""")
        self.run_job(
            db.tables("orders (WATERMARK FOR ts AS ts)", options=", insert_only = 'true'")
            + db.tables("rates (WATERMARK FOR since AS since)") + """
            SELECT sum(rate) FROM tumble((SELECT ts, rate FROM orders o
                JOIN rates FOR SYSTEM_TIME AS OF o.ts USING (k)), ts, '1s')
            GROUP BY window_start, window_end;
            SELECT sum(rate) FROM (SELECT k, max(ts) AS ts FROM orders GROUP BY k
                HAVING max(ts) < now()) o JOIN rates FOR SYSTEM_TIME AS OF o.ts USING (k)""")
        for view in "result", "result_2":
            self.wait_for_view(view, ["140"])

    def test_an_empty_input_has_its_count(self):
        self.append("a.jsonl")
        self.run_job(f"""CREATE TABLE t (v INT) WITH (path = '{self.folder}/*.jsonl');
            SELECT count(*) FROM t""")
        self.wait_for_view("result", ["0"])
        self.move(0)
        self.append("a.jsonl", '{"v": 1}')
        self.wait_for_view("result", ["1"])


if __name__ == "__main__":
    unittest.main()
