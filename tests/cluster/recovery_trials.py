"""The costs of a SQL job with a sink on a default cluster, and its pause when a machine is lost.

Run `./dev cluster Recovery` on an idle machine. Variables: FORESHARD_RATE at the peak,
FORESHARD_CYCLES of the input that are measured, FORESHARD_RUNS of the kill, FORESHARD_POLICY,
FORESHARD_PREDICTOR, and for the trial of a large state, FORESHARD_KEYS.
"""
import bisect
import collections
import contextlib
import json
import math
import os
import pathlib
import random
import signal
import socket
import statistics
import subprocess
import threading
import time
import unittest

from brokers import NatsServer
from cpu_group import cpu_seconds
from program import ProgramTest
from trials import asked, tell

CYCLE_SECONDS, SENDS_PER_SECOND, PROBES, TARGET_SECONDS = 150, 50, 12, 5
JOB = """CREATE TABLE orders (buyer TEXT, item BIGINT, shop BIGINT, cents BIGINT, sent DOUBLE)
    WITH (connector = 'nats', url = '{0}', stream = 'ORDERS{{0..2}}');
CREATE TABLE probes WITH (connector = 'nats', url = '{0}', subject = 'out.probes');
CREATE MATERIALIZED VIEW buyers AS
    SELECT buyer, count(*) AS n, sum(cents) AS cents, max(sent) AS sent FROM orders GROUP BY buyer;
CREATE MATERIALIZED VIEW items AS
    SELECT item, count(*) AS n, sum(cents) AS cents FROM orders GROUP BY item;
CREATE MATERIALIZED VIEW shelves AS
    SELECT shop, item, sum(cents) AS cents FROM orders GROUP BY shop, item;
CREATE MATERIALIZED VIEW leaders AS
    SELECT shop, count(*) AS items FROM shelves s JOIN items i USING (item)
    WHERE s.cents * 2 > i.cents GROUP BY shop;
INSERT INTO probes SELECT buyer, n, sent FROM buyers WHERE buyer LIKE 'probe%';"""

# `latencies`: of each order that the total adds. `age`: of the probe's previous total.
Output = collections.namedtuple("Output", "at latencies age")


class Orders:
    """Publishes skewed orders. The totals of a few buyers, the probes, show the sink's delay."""

    def __init__(self, server):
        self.client, self.listener = server.client(), server.client()
        for n in range(3):
            self.client.stream(f"ORDERS{n}", f"orders{n}")
        self.count = self.checkpoint_bytes = 0
        self.times, self.newest = collections.defaultdict(list), {}
        self.outputs, self.false_rows = [], []
        self.stopped, self.publisher = threading.Event(), threading.Thread(target=self.publish)
        threading.Thread(target=self.listen, daemon=True).start()

    def publish_distinct(self, count):
        """Each order has a buyer and an item of its own, and so adds five keys to the state."""
        for first in range(0, count, 1000):
            numbers = range(first, min(first + 1000, count))
            self.client.publish(f"orders{first % 3}", *(
                f'{{"buyer":"new{n}","item":{-1 - n},"shop":{n % 20},"cents":{n % 9973}}}'
                for n in numbers))
            self.count += len(numbers)

    def stop(self):
        self.stopped.set()
        self.publisher.join()

    def publish(self):
        chance, began, step, peak = random.Random(1), time.monotonic(), 0, asked("RATE", 2000)

        def order(stream, buyer):
            body = (f'{{"buyer":"{buyer}","item":{int(50_000 ** chance.random())},"sent":{now},'
                    f'"shop":{chance.randrange(20)},"cents":{chance.randrange(10_000)}}}')
            return f"PUB orders{stream % 3} {len(body)}\r\n{body}\r\n"
        while not self.stopped.wait(began + step / SENDS_PER_SECOND - time.monotonic()):
            rate = peak * (5 - 3 * math.cos(math.tau * step / SENDS_PER_SECOND / CYCLE_SECONDS)) / 8
            step, now = step + 1, time.time()
            orders = [order(n, f"b{int(1_000_000 ** chance.random())}")
                      for n in range(round(rate / SENDS_PER_SECOND))]
            for n in range(step % 3, PROBES, 3):
                self.times[f"probe{n}"].append(now)
                orders.append(order(n, f"probe{n}"))
            self.client.socket.sendall("".join(orders).encode() + b"PONG\r\n")
            self.count += len(orders)

    def listen(self):
        with contextlib.suppress(OSError, ValueError):  # the trial has ended
            for message in self.listener.subscribe("out.>", "foreshard.ck.>"):
                if message.subject.startswith("foreshard"):
                    self.checkpoint_bytes += len(message.value)
                elif (row := json.loads(message.value)).get("sent"):
                    self.note(row)

    def note(self, row):
        buyer, sent, now = row["buyer"], row["sent"], time.time()
        if bisect.bisect(self.times[buyer], sent) != row["n"]:
            self.false_rows.append(row)
        if sent > self.newest.get(buyer, 0):
            first = bisect.bisect(self.times[buyer], self.newest.get(buyer, 0))
            self.outputs.append(Output(now, [now - at for at in self.times[buyer][first:row["n"]]],
                                       now - self.newest.get(buyer, now)))
            self.newest[buyer] = sent

    def outputs_since(self, moment):
        return [one for one in self.outputs if one.at > moment]


class Recovery(ProgramTest):
    def pids(self, machine=""):
        return list(map(int, subprocess.check_output(
            ["pgrep", "-f", f"{self.folder}/c/{machine}"]).split()))

    def totals(self):
        pids = self.pids()
        written = [line.split()[1] for pid in pids
                   for line in pathlib.Path(f"/proc/{pid}/io").read_text().splitlines()
                   if line.startswith("write_bytes")]
        return self.orders.checkpoint_bytes, sum(map(cpu_seconds, pids)), sum(map(int, written))

    def load(self):
        loads = []
        for _ in range(10):
            time.sleep(1)
            loads += [one["load"] for one in self.status()["partitions"]]
        return statistics.mean(loads)

    def measure(self, cycles):
        """Begins at a peak of the input."""
        began, before, loads = time.time(), self.totals(), []
        for half in range(1, 2 * cycles + 1):
            time.sleep(began + half * CYCLE_SECONDS / 2 - 11 - time.time())
            loads.append(self.load())
        seconds = time.time() - began
        saved, cores, written = ((new - old) / seconds for old, new in zip(before, self.totals()))
        latency = statistics.quantiles((1000 * delay for one in self.orders.outputs_since(began)
                                        for delay in one.latencies), n=100)
        intervals = sorted(shard["interval_ms"] / 1000 for shard in self.status()["shards"])
        tell(f"checkpoints {saved / 1e3:.0f} kB/s, every {intervals[0]} to {intervals[-1]} s; "
             f"{cores:.2f} cores; disk {written / 1e6:.1f} MB/s; "
             f"latency p50 {latency[49]:.0f} ms, p99 {latency[98]:.0f} ms; "
             f"load {statistics.mean(loads[::2]):.1%} at the trough, "
             f"{statistics.mean(loads[1::2]):.1%} at the peak")

    def kill(self, leader):
        """Returns for how many seconds the sink was out of date."""
        status = self.status()
        leads = {one["name"]: one["leads"] for one in status["machines"]}
        victim = max(status["partitions"], key=lambda one: leads[one["machine"]] == leader)
        began = time.time()
        for pid in self.pids(victim["machine"]):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        self.wait_for(lambda: min(self.orders.newest.values()) > began + 10)
        age = max(one.age for one in self.orders.outputs_since(began))
        tell(f"{'leader' if leads[victim['machine']] else 'follower'}: the sink was "
             f"{age:.1f} s out of date; estimated {victim['recovery_estimate_ms'] / 1000:.1f} s")
        return age

    def begin(self):
        server = NatsServer(self)
        self.orders, self.endpoint = Orders(server), f"ipc://{self.folder}/c/m0/ctl.sock"
        self.addCleanup(self.orders.listener.socket.shutdown, socket.SHUT_RDWR)
        self.append("job.sql", JOB.format(server.address))
        self.append("job.toml", "[run]", 'sql = "job.sql"', *(
            f'{name} = "{value}"' for name in ("policy", "predictor")
            if (value := asked(name.upper(), ""))))
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--config", "job.toml", "--data", "c", "--partitions", 3)

    def start_input(self):
        self.orders.publisher.start()
        self.addCleanup(self.orders.stop)

    def assert_exact_probes(self):
        self.orders.stop()
        self.wait_for(lambda: all(self.orders.newest[buyer] == times[-1]
                                  for buyer, times in self.orders.times.items()))
        self.assertEqual(self.orders.false_rows, [])

    def test_three_groupings_and_a_join(self):
        self.begin()
        self.start_input()
        time.sleep(CYCLE_SECONDS / 2)
        self.measure(asked("CYCLES", 2))
        for run in range(asked("RUNS", 4)):
            self.kill(leader=run % 2 == 0)
            self.call("start", "--data", "c")
            time.sleep(20)

        self.assert_exact_probes()
        self.wait_for(lambda: self.orders.count == sum(
            int(line.split(",")[1]) for line in
            self.call("results", "--data", "c/m0", "--view", "items").stdout.splitlines()[1:]))

    def test_a_large_state_meets_the_target_or_is_reported_beforehand(self):
        self.begin()
        total = asked("KEYS", 3_000_000)
        self.orders.publish_distinct(total)
        for count in range(0, total + 1, 100_000):  # each wait has a time limit
            self.wait_for(lambda count=count: count <= sum(
                one["records_applied"] for one in self.status()["partitions"]))
        self.start_input()
        time.sleep(60)
        size = sum(one["state_bytes"] for one in self.status()["partitions"])
        warnings = [line for line in self.ctl("status").stdout.splitlines() if "MISSED" in line]
        tell(f"{size / 2**20:.0f} MiB of state; the status says: {warnings}")

        age = self.kill(leader=False)

        self.assertTrue(age <= TARGET_SECONDS or warnings)
        self.assert_exact_probes()


if __name__ == "__main__":
    unittest.main()
