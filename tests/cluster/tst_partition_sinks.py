"""What a partition reports while another worker keeps it from its sink."""
import contextlib
import json
import os
import signal
import sqlite3
import time
import unittest

from partitioned import NatsOrders, PartitionedTest, worker_pids


class PartitionSinksTest(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2)
        self.job = {"source": self.orders.uri + self.orders.declared, "key": "customer",
                    "value": "total"}

    def test_the_successor_of_a_frozen_worker_says_who_has_the_file(self):
        self.start_cluster(partitions=2, sink=f"jsonl:{self.folder}/out.jsonl", **self.job)
        frozen = self.machines[1]
        (partition, pid), = worker_pids(frozen).items()
        self.orders.send(100)

        frozen.process.send_signal(signal.SIGSTOP)
        os.kill(pid, signal.SIGSTOP)
        try:
            status = self.until(lambda status: "lock" in str(
                status["partitions"][partition]["problem"]), without=[frozen])
        finally:
            os.kill(pid, signal.SIGKILL)
            frozen.end()

        self.assertRegex(status["partitions"][partition]["problem"],
                         f"process {pid}: .*previous worker.*kill -9")
        self.orders.send(100)
        sink = self.folder / f"out.p{partition}.jsonl"
        self.wait_for(lambda: sink.read_text().count("\n") == len(self.orders.by_input[partition]))

    def test_only_a_long_wait_for_partition_0_is_a_problem(self):
        path = self.folder / "out.db"
        with contextlib.closing(sqlite3.connect(path, timeout=60)) as sink:
            sink.executescript("CREATE TABLE totals (other); INSERT INTO totals VALUES (1)")
            machine = self.add(self.hosts(1)[0], "edge", "--partitions", 2, shards=None,
                               sink=f"sqlite:{path}?table=totals", **self.job)
            started = time.monotonic()
            machine.start()

            self.wait_for(lambda: "partition 0 has not prepared" in machine.said())
            self.assertGreaterEqual(time.monotonic() - started, 10)

            sink.executescript("DROP TABLE totals")
            self.orders.send(100)
            self.running(lambda status: "has not prepared" not in json.dumps(status["partitions"]))
            self.wait_for(
                lambda: sink.execute("SELECT sum(count) FROM totals").fetchone() == (100,))


if __name__ == "__main__":
    unittest.main()
