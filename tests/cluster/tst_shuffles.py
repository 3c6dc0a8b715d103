"""Jobs with a shuffle and event time give the results of one process.

FORESHARD_NEXMARK_QUERIES chooses the Nexmark queries; the windows of q12 depend on the clock.
"""
import json
import os
import unittest

from brokers import NatsServer
from partitioned import NatsOrders, PartitionedTest
from program import ROOT, THOROUGH

QUERIES = (os.environ.get("FORESHARD_NEXMARK_QUERIES", "").split()
           or ("q3 q4 q5 q7 q8 q11 q15 q18 q19" if THOROUGH else "q5").split())


class Shuffles(PartitionedTest):
    def test_explain_shows_the_shuffles(self):
        source = f"nats:{self.clients.at('unused')}/S{{0..1}}"
        flags = ("explain", "--key", "customer", "--partitions", 2, "--source")
        self.assertIn("shuffle by customer", self.call(*flags, source).stdout)
        self.assertNotIn("shuffle by", self.call(
            *flags, source + "?partitioned-by=customer&partitioner=nats").stdout)
        flags = ("explain", "--json", "--query", """
            CREATE TABLE t (k TEXT) WITH (connector = 'file', format = 'csv', path = 't.csv');
            SELECT k, count(*) AS n FROM t GROUP BY k""", "--partitions")
        for partitions, shuffles in (1, [None]), (2, [["k"], None]):
            stages = json.loads(self.call(*flags, partitions).stdout)["stages"]
            self.assertEqual([stage.get("shuffle") for stage in stages], shuffles)

    def test_collecting_temporal_and_clock_operators_through_a_move(self):
        orders = NatsOrders(self, keyed=False)
        orders.send(900)
        views = {
            "collected": """SELECT shop, median(total), string_agg(customer, '' ORDER BY n),
                avg(total / 7.0) FROM o GROUP BY shop""",
            "cumulated": """SELECT shop, window_end, percentile(total, 0.9)
                FROM cumulate(o, ts, '1m', '5m') GROUP BY shop, window_start, window_end""",
            "counted": """SELECT shop, window_end, count(*), sum(total / 7.0)
                FROM tumble(o, ts, '5m') GROUP BY shop, window_start, window_end""",
            "versioned": """SELECT a.n, b.n AS since FROM o a JOIN o FOR SYSTEM_TIME AS OF a.ts b
                ON b.customer = 'c' || a.total""",
            "recent": """SELECT shop, count(*) FROM o WHERE ts > now() - INTERVAL '30000' DAY
                GROUP BY shop""",
            "expiring": "SELECT customer, count(DISTINCT shop) FROM o GROUP BY customer"}
        self.start_cluster(partitions=2, query=f"""SET state_ttl = '1 day';
            CREATE TABLE o (n BIGINT, customer TEXT PRIMARY KEY, shop TEXT, total BIGINT,
                ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '1' MINUTE)
                WITH (uri = '{orders.uri}', idle = '1h');""" + "".join(
            f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in views.items()))
        self.move(0)
        orders.send(900)
        self.run_alone()
        for name in views:
            self.assert_as_alone("--view", name)
        self.assert_as_alone("--view", "cumulated", "--open-windows")
        self.assert_as_alone("--view", "counted", "--open-windows")
        self.assertIn('shop="s3"', self.machines[0].call("locate", "--key", "s3").stdout)

    def test_windows_close_despite_an_empty_partition(self):
        orders = NatsOrders(self, inputs=2, keyed=False)
        large = {"customer": "big", "total": 5, "ts": 1_700_000_000, "note": "x" * 600_000}
        orders.write(0, [json.dumps(large)])
        orders.write(1, ["not JSON", json.dumps(large)])
        orders.send(600)
        self.start_cluster(roles=("edge",), source=orders.uri, key="customer", value="total",
                           time="ts", where="total > 2",
                           operator=["window:tumbling?size=1m&lateness=2m"])
        self.run_alone()
        self.assert_as_alone()
        rejects = [self.machines[0].call("rejects", "--partition", n).stdout for n in range(3)]
        self.assertEqual([text.count("not JSON") for text in rejects], [0, 1, 0])
        self.assertEqual(self.machines[0].call("rejects").stdout, "partition 1: " + rejects[1])
        listed = json.loads(self.machines[0].call("rejects", "--json").stdout)
        self.assertEqual([row["partition"] for row in listed["rejects"]], [1])
        self.assertIn("not JSON", listed["rejects"][0]["text"])
        self.assertEqual(listed["from_offsets"]["1"], 0)
        alone = sum(json.loads(line)["total"] > 2 for line in orders.lines) + 2
        status = self.running(lambda status: status["records_applied"] == alone
                              and status["operators"][0]["closed"] > 0
                              and not status["source"]["shuffle"]["busy"])
        shuffle = status["source"]["shuffle"]
        self.assertGreater(shuffle["rows_sent"], alone / 2)

    def test_subqueries_and_totals_cross_partitions(self):
        orders = NatsOrders(self, inputs=2, keyed=False)
        orders.send(300)
        self.start_cluster(roles=("edge",), partitions=2, query=f"""
            CREATE TABLE t (customer TEXT, total BIGINT) WITH (uri = '{orders.uri}');
            SELECT customer, sum(total) AS total,
                   (SELECT count(*) FROM t WHERE customer = o.customer AND total > 5) AS large
            FROM t o GROUP BY ROLLUP (customer)
            UNION ALL SELECT 'none', count(*), max(total) FROM t WHERE total < -1000
            ORDER BY total DESC""")
        self.run_alone()
        wanted = self.call("results", "--data", "alone").stdout
        self.assertEqual(wanted.splitlines()[-1], "none,0,")
        self.wait_for(lambda: wanted == self.machines[0].call("results", check=False).stdout)

    def check_nexmark(self, name):
        self.call("bench", "nexmark", "--generate", ".", "--events", 6000)
        sql = "".join((ROOT / f"resources/nexmark/{part}.sql").read_text()
                      for part in ("tables", name)).replace("path = '", f"path = '{self.folder}/")
        if name in ("q18", "q19"):  # Their ties depend on the order of arrival.
            sql = sql.replace("DESC) AS place", "DESC, extra, date_time) AS place")
        for table in "person", "auction", "bid":
            head, *rows = self.read(f"{table}.csv").splitlines()
            # A later row closes the windows.
            later = rows[-1].replace("-03-01 23:", "-03-02 01:")
            for part in range(5):
                self.append(f"{table}-{part}.csv", head, *rows[part::5], later)
            sql = sql.replace(f"/{table}.csv", f"/{table}-*.csv")
        self.start_cluster("--replica", f"jetstream:{NatsServer(self).address}", roles=("edge",),
                           follow=True, query=sql)
        self.run_alone()
        wanted = sorted(self.call("results", "--data", "alone").stdout.splitlines())
        self.assertGreater(len(wanted), 1)
        self.wait_for(lambda: wanted == sorted(
            self.machines[0].call("results", check=False).stdout.splitlines()))


for query in QUERIES:
    setattr(Shuffles, f"test_nexmark_{query}", lambda self, name=query: self.check_nexmark(name))

if __name__ == "__main__":
    unittest.main()
