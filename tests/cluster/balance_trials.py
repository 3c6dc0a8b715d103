"""A SQL job with skewed keys and an expensive function, on three machines with CPU quotas.

Run `./dev cluster Balance` as root on an idle machine. Variables: FORESHARD_CORES of each machine,
FORESHARD_RATE of the rows, FORESHARD_DEMAND of the busy machine, and FORESHARD_PREDICTOR.
FORESHARD_LENGTH fixes the length of the expensive reviews, so that runs can be compared.
"""
import contextlib
import json
import random
import resource
import sqlite3
import subprocess
import threading
import time
import unittest

from cpu_group import CpuGroup
from partitioned import NatsOrders, PartitionedTest
from trials import asked, tell

SCORE = """CREATE FUNCTION score(review TEXT) RETURNS BIGINT LANGUAGE lua AS $$
    local hash = 0
    for i = 1, 100 * #review do hash = (hash * 31 + i) % 1000003 end
    return hash $$;"""
JOB = """CREATE TABLE t (buyer BIGINT, review TEXT) WITH (uri = '{uri}');
CREATE TABLE buyers WITH (connector = 'sqlite', path = '{folder}/out.db');
{score}
INSERT INTO buyers SELECT buyer, count(*) AS n, max(score(review)) AS best FROM t GROUP BY buyer;"""
# Half of the rows belong to one buyer, and nine tenths to the buyers of one input partition.
BUYERS, WEIGHTS = [0, 3, 6, 9, 12, 15, 18, 1, 2], [50, 12, 8, 6, 5, 5, 4, 5, 5]
BUSY_SHARE, SHORT_REVIEW = 0.9, 40
CAUGHT_UP_SECONDS, BEHIND_SECONDS = 1, 5


class Balance(PartitionedTest):
    POLL_SECONDS_MAX = 0.5

    def begin(self, is_announced=False, **settings):
        self.orders, self.sent, self.length = NatsOrders(self), [], SHORT_REVIEW
        self.rate, self.peak_lag, hosts = asked("RATE", 400), 0, self.hosts(3)
        length = asked("LENGTH", 0) or self.overloading_length()
        groups = [CpuGroup(self, host.name) for host in hosts]
        self.start_cluster(roles=("edge",) * 3, hosts=hosts, shards=None,
                           query=JOB.format(uri=self.orders.uri, folder=self.folder, score=SCORE),
                           predictor=asked("PREDICTOR", "") or None, **settings)
        for machine, group in zip(self.machines, groups):
            for pid in subprocess.check_output(["pgrep", "-f", f"{machine.data}[ /]"]).split():
                (group.path / "cgroup.procs").write_bytes(pid)
            group.limit(asked("CORES", 0.5))
        self.sender = threading.Thread(target=self.send, daemon=True)
        self.sender.start()
        self.addCleanup(self.stop_input)
        time.sleep(25)
        self.raise_cost(length, is_announced)

    def send(self):
        chance, due = random.Random(1), time.monotonic()
        while rate := self.rate:
            buyers = chance.choices(BUYERS, WEIGHTS, k=rate // 10)
            self.sent += [time.monotonic()] * len(buyers)
            for place in range(3):
                self.orders.write(place, [json.dumps({"buyer": one, "review": "x" * self.length})
                                          for one in buyers if one % 3 == place])
            due += 0.1
            time.sleep(max(0, due - time.monotonic()))

    def stop_input(self):
        self.rate = 0
        self.sender.join()

    def overloading_length(self):
        """The reviews for which the function and the engine overload only the busy machine."""
        rows, long_review, seconds = 200, 10_000, []
        for length in SHORT_REVIEW, long_review:
            self.append(f"{length}.jsonl", *[json.dumps({"review": "x" * length})] * rows)
            before = resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
            self.call("run", "--data", f"cost-{length}", "--until-end", "--predictor", "off",
                      "--query", f"CREATE TABLE t (review TEXT) WITH (path = '{length}.jsonl');"
                      f"{SCORE} SELECT max(score(review)) AS best FROM t")
            seconds.append(resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - before)
        per_character = (seconds[1] - seconds[0]) / rows / (long_review - SHORT_REVIEW)
        busy_rate = self.rate * BUSY_SHARE
        return round(asked("DEMAND", 1.15) * asked("CORES", 0.5) / busy_rate / per_character)

    def raise_cost(self, length, is_announced):
        self.report("short reviews")
        factor = length / SHORT_REVIEW
        if is_announced:
            self.leader().ctl("expect", f"{factor:.1f}x", "--in", "20s", "--for", "10m")
            time.sleep(20)
        self.length = length
        self.peak_lag = 0
        tell(f"the reviews grow from {SHORT_REVIEW} to {self.length} characters")

    def counted(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as table:
            return table.execute("SELECT coalesce(sum(n), 0) FROM buyers").fetchone()[0]

    def lag(self):
        """How long ago the producer had sent as many rows as the sink counts."""
        missing = self.sent[self.counted():][:1]
        seconds = time.monotonic() - missing[0] if missing else 0
        self.peak_lag = max(self.peak_lag, seconds)
        return seconds

    def report(self, what):
        loads = ", ".join(f"{node['load']:.0%}" for node in self.until(bool)["nodes"])
        tell(f"{what}: lag {self.lag():.1f} s, at most {self.peak_lag:.1f} s; loads {loads}")

    def await_relief(self):
        began = behind = time.monotonic()
        while time.monotonic() - behind < 15:
            self.assertLess(behind - began, 120, "the job does not catch up")
            if self.lag() > CAUGHT_UP_SECONDS:
                behind = time.monotonic()
            time.sleep(0.25)
        self.report(f"caught up after {behind - began:.0f} s")
        self.stop_input()
        self.wait_for(lambda: self.counted() == len(self.sent))

    def test_one_move(self):
        self.begin()
        self.wait_for(lambda: self.lag() > BEHIND_SECONDS, 120)
        self.report("behind")
        status = self.running()
        node, *_, busiest = sorted(status["nodes"], key=lambda one: one["load"])
        shard = max((one for one in status["shards"] if one["node"] == busiest["id"]),
                    key=lambda one: one["actual"])
        tell(self.leader().ctl("move", shard["id"], node["id"]).stdout.strip())
        self.await_relief()

    def test_automatic_balancing(self):
        self.begin(balance="auto")
        self.await_relief()
        tell(self.leader().ctl("plans").stdout.strip())

    def test_an_announced_peak(self):
        self.begin(is_announced=True, balance="auto")
        self.await_relief()
        self.assertLess(self.peak_lag, BEHIND_SECONDS)


if __name__ == "__main__":
    unittest.main()
