"""A SQL job with a shuffle whose input keeps arriving, for tests of live moves."""
import collections
import contextlib
import json
import re
import sqlite3
import threading
import time

from partitioned import NatsOrders, PartitionedTest
from program import SLOWDOWN


class MovingTest(PartitionedTest):
    QUERY = "SELECT customer, count(*) AS orders, sum(total) AS spent FROM t GROUP BY customer"

    def start_job(self, roles, partitions=2, **settings):
        self.orders = NatsOrders(self, inputs=partitions, keyed=False)
        self.start_cluster(
            roles=roles, partitions=partitions, sink=f"sqlite:{self.folder}/out.db", **settings,
            query=f"CREATE TABLE t (customer TEXT, total BIGINT) WITH (uri = '{self.orders.uri}');"
            + self.QUERY)
        self.start_input()
        self.progresses()

    def start_input(self):
        self.stopped = threading.Event()
        self.publisher = threading.Thread(target=self.publish)
        self.publisher.start()
        self.addCleanup(self.publisher.join)
        self.addCleanup(self.stopped.set)

    def publish(self):
        while not self.stopped.wait(0.1 * SLOWDOWN):
            self.orders.send(20)

    def sunk(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return sorted(sink.execute("SELECT customer, orders, spent FROM results"))
        return []

    def progresses(self):
        sent = len(self.orders.lines)
        self.wait_for(lambda: sum(row[1] for row in self.sunk()) > sent)

    def ctl_of(self, partition, *words, **how):
        machine = next(one for one in self.machines if one.runs())
        return machine.ctl("--partition", partition, *words, **how)

    def accepted(self, partition, *words):
        """Repeats a command that is refused while the partition or a guest starts."""
        end = time.monotonic() + 60
        while (done := self.ctl_of(partition, *words, check=False)).returncode != 0:
            self.assertLess(time.monotonic(), end, done.stderr)
            time.sleep(0.2)
        return done.stdout

    def shards(self, partition, condition=lambda shards: True):
        """By number, once all are live and meet the condition."""
        def met():
            done = self.ctl_of(partition, "status", "--json", check=False)
            shards = {one["id"]: one for one in json.loads(done.stdout or "{}").get("shards", [])}
            live = all(one["state"] == "live" for one in shards.values())
            return shards and live and condition(shards) and shards
        return self.wait_for(met)

    def node_of(self, machine):
        return self.node_named(machine.name)

    def node_named(self, name):
        [row] = (one for one in self.until(bool)["machines"] if one["name"] == name)
        return int(re.search(r"node (\d+)", row["roles"])[1])

    def assert_all_counted(self):
        self.stopped.set()
        self.publisher.join()
        sums = collections.defaultdict(lambda: [0, 0])
        for row in map(json.loads, self.orders.lines):
            sums[row["customer"]][0] += 1
            sums[row["customer"]][1] += row["total"]
        expected = sorted((customer, *values) for customer, values in sums.items())
        try:
            self.wait_for(lambda: self.sunk() == expected)
        finally:
            self.assertEqual(self.sunk(), expected)
        self.assert_results("customer,orders,spent\n"
                            + "".join(f"{key},{count},{total}\n" for key, count, total in expected))
