"""How long a change of the partition count pauses the sink: `./dev cluster Repartition`.

Run it on an idle machine. Variables: FORESHARD_MEGABYTES of state in the job, and FORESHARD_RUNS.
"""
import collections
import csv
import itertools
import os
import random
import statistics
import threading
import time
import unittest

import move_trials
from move_trials import PAD
from trials import asked, spread, tell


class Repartition(move_trials.Backlog):
    publish = move_trials.MovePause.publish

    def setUp(self):
        """Two streams, because nats-server 2.9 is very slow to deliver one subject's backlog."""
        super().setUp()
        self.orders.client.api("STREAM.DELETE.ORDERS")
        for n in range(2):
            self.orders.client.stream(f"ORDERS-{n}", f"orders.{n}")
        self.orders.uri = f"nats:{self.orders.server.address}/ORDERS-{{0..1}}"

    def send(self, rows):
        rows = list(rows)
        self.counts.update(row["k"] for row in rows)
        super().send(rows)

    def sink_files(self):
        return list(self.folder.glob("out.p*.csv"))

    def watch(self):
        size = 0
        while not self.stopped.wait(0.02):
            before, size = size, sum(path.stat().st_size for path in self.sink_files())
            # A new file begins with a header.
            if size > before + 200:
                self.growths.append(time.monotonic())

    def pause(self, partitions):
        began, before = time.monotonic(), os.times()
        self.machines[0].call("cluster", "settings", "--partitions", partitions, "--timeout", 120)
        ended, after = time.monotonic(), os.times()
        used = (after.children_user + after.children_system
                - before.children_user - before.children_system)
        tell(f"  the command took {ended - began:.1f} s, and {used:.1f} s of CPU time")
        self.wait_for(lambda: self.growths[-1] > ended + 5)
        times = [began] + [one for one in self.growths if one > began]
        return max(later - earlier for earlier, later in itertools.pairwise(times))

    def counts_in_sink(self):
        counts = collections.Counter()
        for path in self.sink_files():
            for row in csv.DictReader(path.read_text().splitlines()):
                counts[int(row["k"])] = max(counts[int(row["k"])], int(row["n"] or 0))
        return counts

    def test_from_one_to_four_to_three(self):
        self.counts, self.growths = collections.Counter(), []
        self.keys, chance = asked("MEGABYTES", 200) * 1_000_000 // PAD, random.Random(1)
        for first in range(0, self.keys, 2000):
            self.send({"k": k, "pad": chance.randbytes(PAD // 2).hex()}
                      for k in range(first, min(self.keys, first + 2000)))
        self.start_cluster(
            roles=("edge", "edge", "edge"), partitions=1, sink=f"csv:{self.folder}/out.csv",
            query=f"""CREATE TABLE t (k BIGINT, pad TEXT) WITH (uri = '{self.orders.uri}');
                SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k""")
        self.until(lambda status: status["records_applied"] >= self.keys, 600)
        self.stopped = threading.Event()
        threads = [threading.Thread(target=work) for work in (self.publish, self.watch)]
        for thread in threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(self.stopped.set)
        state = self.until(lambda status: status["partitions"][0]["state_bytes"] >= self.keys * PAD)
        tell(f"{state['partitions'][0]['state_bytes'] / 1e6:.0f} MB")
        pauses = {4: [], 3: [], 1: []}
        for partitions in (list(pauses) * asked("RUNS", 5))[:-1]:
            pauses[partitions].append(self.pause(partitions))
            tell(f"  to {partitions}: {pauses[partitions][-1]:.1f} s")
        tell(f"from 1 to 4: {spread(pauses[4])}; from 4 to 3: {spread(pauses[3])}")
        self.stopped.set()
        threads[0].join()
        self.wait_for(lambda: self.counts_in_sink() == self.counts, 300)
        self.assertLessEqual(max(statistics.median(pauses[4]), statistics.median(pauses[3])), 30)


if __name__ == "__main__":
    unittest.main()
