"""A partitioned cluster applies the watermark rule of one process."""
import json
import unittest
import zlib

from partitioned import NatsOrders, PartitionedTest
from program import rows_of

START = 1_700_000_040  # of a minute
KEYS = {zlib.crc32(key.encode()) % 2: key for key in "abcdefgh"}


def windows(name, uri, options=""):
    return f"""CREATE TABLE {name} (customer TEXT, ts TIMESTAMP, WATERMARK FOR ts AS ts)
        WITH (uri = '{uri}'{options});
    CREATE MATERIALIZED VIEW of_{name} AS SELECT customer, count(*) AS n
        FROM tumble({name}, ts, INTERVAL '1' MINUTE) GROUP BY customer, window_start;"""


class ClusterWatermarks(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2)
        self.send(0, 0, 180)
        self.send(1, 1)

    def send(self, place, *seconds):
        self.orders.write(
            place, [json.dumps({"customer": KEYS[place], "ts": START + one}) for one in seconds])

    def wait_for_slow_key(self, wanted, *flags, column=1):
        self.wait_for(lambda: wanted == [
            int(line[column])
            for line in rows_of(self.machines[0].call("results", *flags, check=False).stdout)
            if line[0] == KEYS[1]])

    def stall(self):
        """Longer than a worker without input takes to follow the others."""
        self.running(lambda status: any(one["held_by"] == "ORDERS/1" and one["quiet_ms"] > 3000
                                        for one in status["source"]["watermarks"]))
        self.assertIn("held back by ORDERS/1", self.machines[0].call("cluster", "status").stdout)
        self.send(1, 2, 60)

    def test_a_shuffle_waits_for_a_stalled_input_but_not_for_an_unrelated_table(self):
        self.orders.client.stream("EMPTY", "empty")
        self.start_cluster(roles=("edge",), query=(
            windows("t", self.orders.uri, ", idle = '1h'")
            + windows("u", f"nats:{self.orders.server.address}/EMPTY")))
        self.stall()
        self.wait_for_slow_key([2], "--view", "of_t")

    def test_the_shuffle_of_flags_waits_for_a_stalled_input(self):
        self.start_cluster(roles=("edge",), source=self.orders.uri, key="customer", time="ts",
                           agg="count", operator=["window:tumbling?size=1m&idle=1h"])
        self.stall()
        self.running(lambda status: status["operators"][0]["closed"] == 2)
        self.wait_for_slow_key([2, 1], column=3)

    def test_a_quiet_partition_without_a_shuffle_follows_and_closes_its_window_once(self):
        self.start_cluster(partitions=2, query=windows("t", self.orders.uri + self.orders.declared))
        self.wait_for_slow_key([1])
        self.move(1)
        self.send(1, 2, 200, 201, 300)
        self.wait_for_slow_key([1, 2])

    def test_idle_closes_the_last_windows_of_a_quiet_cluster(self):
        self.send(1, 200, 201)
        self.start_cluster(roles=("edge",), query=windows("t", self.orders.uri, ", idle = '500ms'"))
        self.wait_for_slow_key([1, 2])


if __name__ == "__main__":
    unittest.main()
