"""What checkpoint intervals per shard write, beside one fixed interval.

`./dev cluster IntervalGain` and `./dev cluster IntervalStorm` run the trials.
Variables: FORESHARD_MEGABYTES of state, FORESHARD_SECONDS for each policy, FORESHARD_RUNS of the
drill, FORESHARD_FIXED intervals in ms, and FORESHARD_BUSY processes that compete for the CPU.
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


class IntervalGain(Backlog):
    """Two partitions with a shuffle. The keys follow Zipf's law, and the hot ones change every
    20 s. The rate varies from 2,000 to 10,000 rows/s within a minute."""

    def start_with_state(self):
        self.keys, chance = asked("MEGABYTES", 200) * 1_000_000 // KEY_BYTES, random.Random(1)
        for first in range(0, self.keys, 2000):
            self.send({"k": k, "pad": chance.randbytes(PAD // 2).hex()}
                      for k in range(first, min(self.keys, first + 2000)))
        self.start_cluster(roles=("edge", "node"), partitions=2, predictor=None, query=f"""
            CREATE TABLE t (k BIGINT, pad TEXT) WITH (uri = '{self.orders.uri}');
            SELECT k, n, bytes FROM (
              SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k)
            WHERE length(replace(repeat(CAST(n % 2 AS TEXT), {asked("COST", 4000)}), '2', '')) = 0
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
        """Returns the p99 of the records that the worst partition would apply again, and the
        checkpoint bytes per second."""
        time.sleep(15)
        looks, end = [], time.monotonic() + asked("SECONDS", 600)
        while time.monotonic() < end:
            looks.append((time.monotonic(), [self.status_of(0), self.status_of(1)]))
            time.sleep(random.uniform(0.1, 0.3))
        replays = sorted(max(sum(shard["buffered_records"] for shard in one["shards"]
                                 if shard["stage"] > 0) for one in both) for _, both in looks)
        (began, first), (ended, last) = looks[0], looks[-1]
        written, count = (sum(b["checkpoints"][key] - a["checkpoints"][key]
                              for a, b in zip(first, last)) / (ended - began)
                          for key in ("bytes", "count"))
        replay = replays[len(replays) * 99 // 100]
        tell(f"{policy}: replay p99 {replay:,} records, {written / 1e3:,.0f} kB/s, "
             f"{count:.1f} checkpoints/s")
        gains = [one["checkpoints"]["gain"] for _, both in looks for one in both]
        if gains := [gain for gain in gains if gain]:
            own, single = (sum(gain[key] for gain in gains)
                           for key in ("bytes_per_second", "single_interval_bytes_per_second"))
            tell(f"  the status estimates {own / single:.2f} of a single interval's bytes")
        return replay, written

    def drill(self, policy):
        """Returns the share of the drills that met the default target."""
        times = []
        for run in range(asked("RUNS", 100)):
            time.sleep(random.uniform(2, 5))
            [node] = {shard["node"] for shard in self.shards(run % 2).values()}
            self.accepted(run % 2, "drill", "kill-node", node)
            times.append(self.status_of(run % 2)["drills"][-1]["total_ms"])
        tell(f"{policy}: recovery in ms: {sorted(times)}")
        return sum(ms <= 1000 for ms in times) / len(times)

    def set_policy(self, policy):
        for partition in 0, 1:
            self.accepted(partition, "policy", policy)

    def test_against_fixed_intervals(self):
        self.start_with_state()
        default = self.status_of(0)["policy"]
        replay, written = self.measure(default)
        fixed = {}
        for ms in map(int, asked("FIXED", "1000,2000").split(",")):
            self.set_policy(f"fixed:{ms}")
            fixed[ms] = self.measure(f"fixed:{ms}")
        short, long = min(fixed), max(fixed)
        part = math.log(replay / fixed[short][0]) / math.log(fixed[long][0] / fixed[short][0])
        ratio = written / (fixed[short][1] * (fixed[long][1] / fixed[short][1]) ** part)
        equal = f"fixed:{round(short * (long / short) ** part)}"
        tell(f"the default policy writes {ratio:.2f} of {equal}, which has the same replay")
        met = []
        for policy in equal, default:
            self.set_policy(policy)
            met.append(self.drill(policy))
        self.assertLessEqual(ratio, 0.6)
        self.assertGreaterEqual(min(met), 0.99)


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
