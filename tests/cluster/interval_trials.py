"""What checkpoint intervals per shard write, beside one fixed interval.

`./dev cluster IntervalGain` and `./dev cluster IntervalStorm` run the trials.
Variables: FORESHARD_MEGABYTES of state, FORESHARD_COST of a row, FORESHARD_SECONDS for each policy,
FORESHARD_RUNS of the drill, FORESHARD_FIXED intervals in ms, and FORESHARD_BUSY processes that
compete for the CPU.
"""
import collections
import itertools
import json
import math
import random
import subprocess
import sys
import threading
import time
import unittest

from brokers import NatsServer
from move_trials import KEY_BYTES, PAD, Backlog
from program import PROGRAM, ProgramTest
from trials import asked, tell

Measured = collections.namedtuple("Measured", "replay bytes_per_second")


def chain_rate(checkpoints):
    """The bytes per second of one shard's whole chains, or None before the first has ended. A rate
    over a fixed time would depend on how many of the rare full checkpoints fall into it."""
    ordered = sorted(checkpoints.values(), key=lambda one: one["id"])
    fulls = [n for n, one in enumerate(ordered) if one["kind"] == "full"]
    if len(fulls) < 2:
        return None
    chains = ordered[fulls[0]:fulls[-1] + 1]
    return (1000 * sum(one["bytes"] for one in chains[1:])
            / (chains[-1]["wall_ms"] - chains[0]["wall_ms"]))


def p99_replay(looks):
    """The records that the partition with most would apply again, in all its stages."""
    replays = sorted(max(sum(shard["buffered_records"] for shard in one) for one in both)
                     for both in looks)
    return replays[len(replays) * 99 // 100]


def at_equal_replay(own, fixed):
    """Interpolates between two fixed intervals, on logarithmic scales. Returns the interval, and
    the share of its bytes that `own` writes."""
    (short, first), (long, last) = sorted(fixed.items())
    part = math.log(own.replay / first.replay) / math.log(last.replay / first.replay)
    written = first.bytes_per_second * (last.bytes_per_second / first.bytes_per_second) ** part
    return round(short * (long / short) ** part), own.bytes_per_second / written


class IntervalGain(Backlog):
    """Two partitions with a shuffle. The keys follow Zipf's law, and the hot ones change every
    20 s. The rate varies from 2,000 to 10,000 rows/s within a minute."""

    def start_with_state(self, predictor=None):
        self.keys, chance = asked("MEGABYTES", 200) * 1_000_000 // KEY_BYTES, random.Random(1)
        for first in range(0, self.keys, 2000):
            self.send({"k": k, "pad": chance.randbytes(PAD // 2).hex()}
                      for k in range(first, min(self.keys, first + 2000)))
        self.start_cluster(roles=("edge", "node"), partitions=2, predictor=predictor, query=f"""
            CREATE TABLE t (k BIGINT, pad TEXT) WITH (uri = '{self.orders.uri}');
            SELECT k, n, bytes FROM (
              SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k)
            WHERE length(replace(repeat(CAST(n % 2 AS TEXT), {asked("COST", 8000)}), '2', '')) = 0
            """)
        self.until(lambda status: status["records_applied"] >= self.keys, 600)
        self.stopped = threading.Event()
        thread = threading.Thread(target=self.publish)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(self.stopped.set)

    def publish(self):
        weights = list(itertools.accumulate(rank ** -1.2 for rank in range(1, self.keys + 1)))
        chance, last, due = random.Random(2), time.monotonic(), 0
        while not self.stopped.wait(0.02):
            now = time.monotonic()
            due += (now - last) * (6000 + 4000 * math.sin(now * math.tau / 60))
            ranks = chance.choices(range(self.keys), cum_weights=weights, k=int(due))
            last, due = now, due - len(ranks)
            if ranks:
                self.send({"k": (rank + int(now / 20) * 7919) % self.keys, "pad": ""}
                          for rank in ranks)

    def status_of(self, partition):
        return json.loads(self.accepted(partition, "status", "--json"))

    def measure(self, policy):
        time.sleep(10)
        began, looks, estimates = time.time(), [], collections.Counter()
        checkpoints = {(n, shard): {} for n in (0, 1) for shard in self.shards(n)}
        while (time.time() < began + asked("SECONDS", 120)
               or not all(map(chain_rate, checkpoints.values()))):
            both = [self.status_of(0), self.status_of(1)]
            looks.append([status["shards"] for status in both])
            for n, status in enumerate(both):
                estimates.update(status["checkpoints"]["gain"] or {})
                for one in status["checkpoints"]["recent"]:
                    if one["wall_ms"] > 1000 * began:
                        checkpoints[n, one["shard"]][one["id"]] = one
            time.sleep(random.uniform(0.1, 0.3))
        measured = Measured(p99_replay(looks), sum(map(chain_rate, checkpoints.values())))
        tell(f"{policy}: replay p99 {measured.replay:,} records; "
             f"{measured.bytes_per_second / 1e3:,.0f} kB/s over {time.time() - began:.0f} s")
        if estimates:
            share = estimates["bytes_per_second"] / estimates["single_interval_bytes_per_second"]
            tell(f"  the status estimates {share:.2f} of a single interval's bytes")
        return measured

    def drill(self, policy):
        """Returns the share of the drills that met the default target."""
        times = []
        for run in range(asked("RUNS", 100)):
            time.sleep(random.uniform(1, 3))
            [node] = {shard["node"] for shard in self.shards(run % 2).values()}
            self.accepted(run % 2, "drill", "kill-node", node)
            drill = self.status_of(run % 2)["drills"][-1]
            times.append(drill["total_ms"])
            if times[-1] > 1000:
                tell(f"  slow: {drill}")
        tell(f"{policy}: recovery in ms: {sorted(times)}")
        return sum(ms <= 1000 for ms in times) / len(times)

    def set_policy(self, policy):
        for partition in 0, 1:
            self.accepted(partition, "policy", policy)

    def test_against_fixed_intervals(self):
        self.start_with_state()
        default = self.status_of(0)["policy"]
        own, fixed = self.measure(default), {}
        for ms in map(int, asked("FIXED", "900,1800").split(",")):
            self.set_policy(f"fixed:{ms}")
            fixed[ms] = self.measure(f"fixed:{ms}")
        ms, ratio = at_equal_replay(own, fixed)
        tell(f"at equal replay, the default policy writes {ratio:.2f} of fixed:{ms}")
        met = []
        for policy in f"fixed:{ms}", default:
            self.set_policy(policy)
            met.append(self.drill(policy))
        self.assertLessEqual(ratio, 0.6)
        self.assertGreaterEqual(min(met), 0.99)

    def test_without_the_predictor(self):
        self.start_with_state(predictor="off")
        self.measure("--predictor off")
        self.assertGreaterEqual(self.drill("--predictor off"), 0.99)


class IntervalStorm(ProgramTest):
    """Five stages catch up on 20,000 messages, then receive 200 a second, beside busy processes."""
    SQL = """
        CREATE TABLE o (c BIGINT, total BIGINT, at TIMESTAMP, WATERMARK FOR at AS at)
          WITH (uri = 'nats:{0}/ORDERS');
        CREATE TABLE r (c BIGINT, region BIGINT) WITH (uri = 'nats:{0}/REGIONS');
        CREATE VIEW spent AS SELECT c, sum(total) AS total FROM o GROUP BY c;
        CREATE VIEW regions AS
          SELECT region, sum(total) AS total FROM spent JOIN r ON r.c = spent.c GROUP BY region;
        CREATE MATERIALIZED VIEW top AS SELECT * FROM regions ORDER BY total DESC LIMIT 3;
        CREATE MATERIALIZED VIEW recent AS SELECT window_start, count(*) AS n
          FROM TABLE(TUMBLE(TABLE o, DESCRIPTOR(at), INTERVAL '10' SECOND)) GROUP BY window_start"""

    def start_job(self, name, *flags):
        server, chance = NatsServer(self), random.Random(1)
        client = server.client()

        def send(count):
            at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
            client.publish("orders", *(
                json.dumps({"c": chance.randrange(500), "total": 3, "at": at})
                for _ in range(count)))
        client.stream("ORDERS", "orders")
        client.stream("REGIONS", "regions")
        client.publish("regions", *(json.dumps({"c": c, "region": c % 9}) for c in range(500)))
        send(20_000)
        engine = subprocess.Popen(
            [PROGRAM, "run", "--query", self.SQL.format(server.address), "--data", name,
             "--listen", f"ipc://{self.folder}/{name}.sock", *flags], cwd=self.folder,
            stdout=subprocess.DEVNULL)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        return send, f"ipc://{self.folder}/{name}.sock"

    def test_the_forecast_at_most_doubles_the_checkpoints(self):
        for _ in range(asked("BUSY", 8)):
            busy = subprocess.Popen([sys.executable, "-c", "while True: pass"])
            self.addCleanup(busy.wait)
            self.addCleanup(busy.kill)
        jobs = {"on": self.start_job("on"), "off": self.start_job("off", "--predictor", "off")}
        began, sent = time.monotonic(), collections.Counter()
        while (elapsed := time.monotonic() - began) < asked("SECONDS", 180):
            for name, (send, _) in jobs.items():
                send(due := int(200 * elapsed) - sent[name])
                sent[name] += due
            time.sleep(0.1)
        counts = {}
        for name, (_, endpoint) in jobs.items():
            status = json.loads(self.call("ctl", "--connect", endpoint, "status", "--json").stdout)
            counts[name] = status["checkpoints"]["count"]
            tell(f"predictor {name}: {counts[name]} checkpoints; {status['predictor']['gate']}")
        self.assertLessEqual(counts["on"], 2 * counts["off"])


if __name__ == "__main__":
    unittest.main()
