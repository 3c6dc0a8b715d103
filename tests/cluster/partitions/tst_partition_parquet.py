"""A partitioned cluster that reads and writes Parquet."""
import contextlib
import json
import os
import signal
import unittest

from brokers import NatsServer
from changing import GenerationTest
from parquet_peers import assert_folder, needs_parquet, order_rows, orders, read_folder, write_file
from partitioned import NatsOrders, worker_pids


@needs_parquet
class PartitionParquet(GenerationTest):
    def setUp(self):
        super().setUp()
        self.out, self.sent = self.folder / "out", 0
        self.sink = f"parquet:{self.out}?partition-by=shop&rotate=200ms"

    def send_files(self):
        for _ in range(8):
            write_file(self.folder / f"in/{self.sent}.parquet",
                       orders(range(self.sent, self.sent + 100)))
            self.sent += 100

    def await_rows(self, expected):
        def has_them():
            with contextlib.suppress(OSError, ValueError):  # files are being deleted
                return read_folder(self.out) == expected
        try:
            self.wait_for(has_them)
        finally:
            assert_folder(self, self.out, expected)

    def test_files_are_copied_once_through_a_kill_a_move_reprocessing_and_resink(self):
        query = (f"CREATE TABLE t WITH (path = '{self.folder}/in/*.parquet');"
                 "SELECT DISTINCT n, shop, total FROM t")
        self.send_files()
        self.start_cluster("--replica", f"jetstream:nats://{NatsServer(self).address}",
                           partitions=2, query=query, sink=self.sink)
        self.await_rows(order_rows(self.sent))
        self.send_files()
        os.kill(self.wait_for(lambda: worker_pids(self.owner(1)).get(1)), signal.SIGKILL)
        self.await_rows(order_rows(self.sent))
        self.send_files()
        self.move(0)
        self.await_rows(order_rows(self.sent))
        self.assertEqual({path.name.split("-")[2] for path in self.out.rglob("*.parquet")},
                         {"p0", "p1"})

        self.change("--reprocess", "--accept-partial", "--config",
                    self.write_job(query=query + " WHERE n >= 50", sink=self.sink))
        self.send_files()
        self.await_rows(order_rows(self.sent)[50:])

        for machine in reversed(self.machines):
            machine.end(signal.SIGTERM)
        next(self.out.rglob("*.parquet")).unlink()
        self.machines[0].call("resink")
        # The last machine stops without a quorum, so rows may follow its newest checkpoints.
        self.assertTrue(read_folder(self.out))
        for machine in self.machines:
            machine.start()
        self.await_rows(order_rows(self.sent)[50:])

    def test_a_replaced_file_is_not_reprocessed_without_confirmation(self):
        path = self.folder / "in.parquet"
        query = f"CREATE TABLE t WITH (path = '{path}'); SELECT DISTINCT n, shop, total FROM t"
        write_file(path, orders(range(100)))
        self.start_cluster("--replica", f"jetstream:nats://{NatsServer(self).address}",
                           roles=("edge",), partitions=1, query=query, sink=self.sink)
        self.await_rows(order_rows(100))
        self.assertNotIn("differs", str(self.change("--reprocess", "--dry-run")))

        write_file(path, orders(range(100, 300)))

        self.assertIn("differs from the file", self.change("--reprocess", check=False).stderr)
        self.await_rows(order_rows(100))

    def test_the_sink_continues_with_fewer_partitions(self):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.start_cluster(roles=("edge",), partitions=2, **self.settings(
            "SELECT * FROM t", "n BIGINT, shop TEXT, total BIGINT", sink=self.sink))
        self.orders.send(100)
        self.wait_for(lambda: read_folder(self.out))
        self.orders.send(100)
        self.change("--partitions", 1)
        self.orders.send(100)
        self.await_rows([(row["n"], row["shop"], row["total"])
                         for row in map(json.loads, self.orders.lines)])


if __name__ == "__main__":
    unittest.main()
