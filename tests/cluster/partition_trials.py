"""The long trials of a partitioned cluster, with hosts as network namespaces. Root only.

`./dev cluster NAME` runs one. Variables, beside those of trials.py: FORESHARD_RECORDS, and
FORESHARD_CAP, the share of a processor that each host gets.
"""
import collections
import contextlib
import ctypes
import itertools
import json
import os
import random
import signal
import sqlite3
import statistics
import threading
import time
import unittest
import zlib

import trials
from brokers import Kafka, NatsClient
from cpu_group import CpuGroup, cpu_seconds
from hosts import Namespace, has_namespaces
from kafka_cluster import KafkaCluster
from machines import Service, reviews
from partition_cost import TwoShufflesTest
from partitioned import KafkaOrders, NatsOrders, PartitionedTest, worker_pids
from program import PROGRAM, rows_of
from trials import asked, spread, tell

INPUTS = 4
DECLARED = "&partitioned-by=vendorId&partitioner=crc32"
TOTALS = 'SELECT "vendorId", count(*) AS reviews, sum(rating) AS stars FROM t GROUP BY "vendorId"'
TWO_STAGES = (f"SELECT stars % 10 AS digit, count(*) AS vendors, sum(reviews) AS total "
              f"FROM ({TOTALS}) v GROUP BY stars % 10")


def table(uri):
    return f"""CREATE TABLE t ("vendorId" TEXT, rating BIGINT, n BIGINT) WITH (uri = '{uri}');"""


def by_input(lines, keyed):
    inputs = collections.defaultdict(list)
    for line in lines:
        row = json.loads(line)
        place = zlib.crc32(str(row["vendorId"]).encode()) if keyed else row["n"]
        inputs[place % INPUTS].append(line.strip())
    return inputs.items()


def texts(rows):
    return sorted(list(map(str, row)) for row in rows)


def computed(query, lines, times=1):
    """By SQLite."""
    with contextlib.closing(sqlite3.connect(":memory:")) as oracle:
        oracle.execute("CREATE TABLE t (vendorId TEXT, rating, n)")
        oracle.executemany("INSERT INTO t VALUES (:vendorId, :rating, :n)", map(json.loads, lines))
        return texts([key, *(value * times for value in values)]
                     for key, *values in oracle.execute(query))


class Publisher(threading.Thread):
    """Sends reviews at a steady rate."""

    def __init__(self, test, rate, keyed, every=0.05):
        super().__init__(daemon=True)
        self.send, self.rate, self.keyed, self.every = test.send, rate, keyed, every
        self.lines, self.stream, self.stopped = [], reviews(), threading.Event()
        test.addCleanup(self.stopped.set)
        self.start()

    def run(self):
        began = time.monotonic()
        while not self.stopped.wait(self.every):
            due = int((time.monotonic() - began) * self.rate) - len(self.lines)
            lines = list(itertools.islice(self.stream, due))
            for place, some in by_input(lines, self.keyed):
                self.send(place, some)
            self.lines += lines

    def finish(self):
        assert self.is_alive()
        self.stopped.set()
        self.join()
        return self.lines


@unittest.skipUnless(has_namespaces(), "network namespaces need root, nft, ip and tc")
class Trial(PartitionedTest):
    NAMESPACES = True
    POLL_SECONDS_MAX = 0.05  # Recovery times are measured by polling.

    def setUp(self):
        """Moves the test itself into the clients' namespace."""
        super().setUp()
        enter = ctypes.CDLL(None).setns
        self.addCleanup(enter, self.enterContext(open("/proc/self/ns/net")).fileno(), 0)
        with open(f"/proc/{self.clients.enter[2]}/ns/net") as namespace:
            self.assertEqual(enter(namespace.fileno(), 0), 0)
        self.client = None

    def start_nats(self, replicas):
        """Three servers on hosts of their own. Returns the source's URI."""
        hosts = [Namespace(self, f"broker{n}", self.clients) for n in range(3)]
        servers = self.jetstream(hosts).removeprefix("jetstream:")
        for n in range(INPUTS):
            self.with_nats(lambda nats: nats.stream(f"IN{n}", f"in.{n}", num_replicas=replicas))
        return f"nats:{servers}/IN{{0..{INPUTS - 1}}}?format=json"

    def with_nats(self, work):
        def attempt():
            try:
                if not self.client:
                    self.client = NatsClient(4222, {}, random.choice(self.brokers).host.address)
                    self.addCleanup(self.client.close)
                    self.client.socket.settimeout(3)
                return [work(self.client)]
            except (OSError, ValueError, AssertionError):
                self.client = None
        return self.wait_for(attempt, 110)[0]

    def send(self, place, lines):
        self.with_nats(lambda nats: nats.api("INFO"))  # an idle connection is closed
        self.client.publish(f"in.{place}", *lines)

    def balanced(self, hosts):
        return self.running(
            lambda status: len({one["machine"] for one in status["partitions"]}) == hosts)

    def assert_reaches(self, read, expected):
        end = time.monotonic() + 90
        while (rows := texts(read())) != expected and time.monotonic() < end:
            time.sleep(1)
        self.assertTrue(rows == expected, f"{len(rows)} rows, {len(expected)} expected: "
                        f"{rows[:10]} against {expected[:10]}")

    def view(self):
        return rows_of(self.machines[0].call("results", check=False).stdout)[1:]


class PartitionScaling(Trial):
    def window(self, applied, pids):
        """Returns the rate, and the CPU microseconds per record of Foreshard."""
        def sample():
            return (applied(), time.monotonic(), [cpu_seconds(pid) for pid in pids],
                    sum(cpu_seconds(one.process.pid) for one in self.brokers))
        time.sleep(1)
        first = last = sample()
        while last[0] < 0.6 * self.records and last[1] < first[1] + 12:
            time.sleep(3)
            last = sample()
        records, seconds = last[0] - first[0], last[1] - first[1]
        self.assertTrue(seconds >= 3 and last[0] < 0.9 * self.records,
                        "raise FORESHARD_RECORDS")
        costs = [(after - before) * 1e6 / records for before, after in zip(first[2], last[2])]
        tell(f"  {records / seconds:,.0f} records/s over {seconds:.0f} s; CPU us/record: "
             f"{sum(costs):.2f}, busiest process {max(costs):.2f}, "
             f"brokers {(last[3] - first[3]) * 1e6 / records:.2f}")
        return records / seconds, sum(costs)

    def cluster(self, count, cap, partitions=INPUTS):
        tell(f"{count} hosts, {partitions} partitions, cap {cap}")
        hosts, groups, self.machines = [], [], []
        for _ in range(count):
            name = f"host{self.clients.wired}"
            groups.append(CpuGroup(self, name))
            groups[-1].limit(max(asked("CAP", 0.15), 0.2))  # so that little is read in advance
            hosts.append(Namespace(self, name, self.clients))
            hosts[-1].enter = (*groups[-1].enter, *hosts[-1].enter)
        self.start_cluster(roles=("edge", "edge", "edge", "node")[:count], hosts=hosts,
                           partitions=partitions, query=self.query)
        for host, group in zip(hosts, groups):
            host.enter = host.enter[len(group.enter):]
            group.limit(cap or os.cpu_count())
        figures = self.window(lambda: self.until(bool)["records_applied"],
                              [pid for group in groups for pid in group.pids()])
        if not cap:
            self.until(lambda status: status["records_applied"] == self.records)
            self.assert_reaches(self.view, self.expected)
        for machine in self.machines:
            machine.end()
        return figures

    def alone(self, run):
        tell("one process")
        engine = Service(self.clients, "alone", [
            PROGRAM, "run", "--config", self.folder / "stream.toml", "--data",
            self.folder / f"alone{run}", "--listen", self.endpoint]).start()
        self.wait_for(lambda: self.ctl("status").returncode == 0)
        figures = self.window(
            lambda: json.loads(self.ctl("status", "--json").stdout)["records_applied"],
            [engine.process.pid])
        engine.end()
        return figures

    def fill(self, place, lines, times):
        """Waits only for every 2000th acknowledgement."""
        chunks = [(lines[first], "".join(f"PUB in.{place} {len(line)}\r\n{line}\r\n"
                                         for line in lines[first + 1:first + 2000]).encode())
                  for first in range(0, len(lines), 2000)]
        self.send(place, [])
        for line, commands in chunks * times:
            self.client.socket.sendall(commands)
            self.client.publish(f"in.{place}", line)

    def compare(self, keyed, query=TOTALS):
        uri = self.start_nats(replicas=1)
        lines = list(itertools.islice(reviews(), 200_000))
        times = asked("RECORDS", 5_000_000) // len(lines)
        self.records, self.expected = times * len(lines), computed(query, lines, times)
        for place, some in by_input(lines, keyed):
            self.fill(place, some, times)
        self.query = table(uri + DECLARED * keyed) + query
        cap, gains, costs = asked("CAP", 0.15), [], []
        divided = self.cluster(1, cap)[0]
        for run in range(asked("RUNS", 3)):
            one = max(divided, self.cluster(1, cap, partitions=1)[0])
            gains.append(round(self.cluster(4, cap)[0] / one, 2))
            costs.append(round(self.cluster(4, None)[1] / self.alone(run)[1], 2))
        tell(f"four hosts: {sorted(gains)} times the best of one host")
        tell(f"CPU per record: {sorted(costs)} times one process")

    def test_partitioned_input(self):
        self.compare(keyed=True)

    def test_shuffle(self):
        self.compare(keyed=False)

    def test_shuffle_of_every_row(self):
        """A key recurs only after 200,000 records, so pre-aggregation removes nothing."""
        self.compare(keyed=False, query=TOTALS.replace("vendorId", "n"))


class PartitionFailover(Trial):
    def lose(self, victim, publisher):
        """Returns the seconds until the lag is below 0.7 s, and the survivors' p99 ratio."""
        def survivors(status):
            return [status["partitions"][n] for n in others]
        before = self.running()
        others = [one["partition"] for one in before["partitions"] if one["machine"] != victim.name]
        workers = {one: worker_pids(one) for one in self.machines if one is not victim}
        victim.host.drop("output")
        began = time.monotonic()
        victim.end()
        time.sleep(1)
        self.running(lambda status: time.sleep(0.1) or status["records_applied"]
                     >= len(publisher.lines) - publisher.rate * 0.7)
        back = time.monotonic() - began
        time.sleep(max(0, 6 - back))
        after = self.running()
        for machine, pids in workers.items():
            self.assertLessEqual(pids.items(), worker_pids(machine).items())
        self.assertEqual(*([(one["epoch"], one["restores"]) for one in survivors(status)]
                           for status in (before, after)))
        calm, hit = (max(one["p99_us"] for one in survivors(status)) for status in (before, after))
        tell(f"{victim.name} with {INPUTS - len(others)} partitions: caught up after {back:.1f} s; "
             f"p99 of the others {calm / 1000:.1f} ms, then {hit / 1000:.1f} ms; none restored")
        victim.host.mend()
        victim.start()
        return back, hit / calm

    def test_edges_and_the_leader_are_killed(self):
        uri = self.start_nats(replicas=3)
        self.start_cluster(roles=["edge"] * 3 + ["node"], partitions=INPUTS,
                           query=table(uri + DECLARED) + TOTALS)
        publisher, runs = Publisher(self, 5000, keyed=True), []
        for run in range(asked("RUNS", 5)):
            time.sleep(11)  # the p99 covers 10 s
            followers = [one for one in self.machines if one is not self.leader()]
            runs.append(self.lose(followers[run % 3], publisher))
            self.balanced(4)
        time.sleep(11)
        self.lose(self.leader(), publisher)
        self.assert_reaches(self.view, computed(TOTALS, publisher.finish()))
        backs, ratios = zip(*runs)
        tell(f"caught up: {spread(backs)}; p99 ratio: median {statistics.median(ratios):.1f}, "
             f"most {max(ratios):.1f}")


class PartitionFaults(Trial):
    DISK = "300m"
    services_of, kill_host, cut, fill, revive = (
        getattr(trials.Faults, name)
        for name in ("services_of", "kill_host", "cut", "fill", "revive"))

    def signal_all(self, pids, number):
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def kill_workers(self, host):
        self.signal_all(worker_pids(*self.services_of(host)).values(), signal.SIGKILL)
        return host.name, lambda: None

    def pause(self, host):
        [machine] = self.services_of(host)
        pids = [machine.process.pid, *worker_pids(machine).values()]
        self.signal_all(pids, signal.SIGSTOP)
        return host.name, lambda: self.signal_all(pids, signal.SIGCONT)

    def cut_from_leader(self, host):
        """Its workers still reach the broker, which has to fence them."""
        host.drop("output", "tcp dport 7400")
        return self.cut(host, ["output"], "tcp sport 7400")

    def kill_broker(self, _):
        return self.kill_host(self.chance.choice(self.brokers).host)

    def survive(self, uri, sink, *flags):
        """Returns the lines that were sent."""
        seed = asked("SEED", random.randrange(1 << 30))
        self.chance, self.ended, done = random.Random(seed), 0, collections.Counter()
        hosts, database = self.hosts(3), self.folder / "out.db"
        self.start_cluster(*flags, roles=["edge"] * 3, hosts=hosts, partitions=INPUTS,
                           sink=f"sqlite:{database}", query=(
                               f"{table(uri)} CREATE TABLE copies WITH (uri = '{sink}');"
                               f"INSERT INTO copies SELECT n FROM t; {TWO_STAGES}"))
        publisher = Publisher(self, 100, keyed=False, every=0.25)
        kinds = 3 * ["kill_host", "kill_workers", "cut", "cut_from_leader", "pause", "fill"]
        end = time.monotonic() + asked("SECONDS", 480)
        for number in range(asked("FAULTS", 100)):
            if time.monotonic() > end:
                break
            kind = self.chance.choice(kinds + ["kill_broker"] * bool(self.brokers))
            whom, mend = getattr(self, kind)(self.chance.choice(hosts))
            tell(f"seed {seed}, fault {number}: {kind} {whom}")
            time.sleep(self.chance.uniform(0.2, 3))
            mend()
            done[kind] += 1
            self.revive()
            sent = len(publisher.lines)
            if kind == "kill_broker" or self.chance.random() < 0.5:  # else the faults overlap
                self.wait_for(lambda: self.revive() or time.sleep(0.3)
                              or (self.status() or {}).get("records_applied", 0) > sent, 120)
        lines = publisher.finish()
        expected = computed(TWO_STAGES, lines)
        self.assert_reaches(lambda: self.revive() or self.view(), expected)
        with contextlib.closing(sqlite3.connect(database, timeout=60)) as stored:
            self.assert_reaches(
                lambda: stored.execute("SELECT digit, vendors, total FROM results"), expected)
        tell(f"seed {seed}: {done.total()} faults {dict(done)}; "
             f"results and table exact for {len(lines)} records")
        return lines

    def assert_copied_once(self, read, lines):
        self.assert_reaches(lambda: ([json.loads(one)["n"]] for one in read()),
                            computed("SELECT n FROM t", lines))

    def send(self, place, lines):
        if self.brokers:
            return self.with_nats(lambda nats: nats.publish_once(
                f"in.{place}", {json.loads(line)["n"]: line for line in lines}))
        for line in lines:
            self.kafka.send("in", line, place)
        self.kafka.flush()

    def test_jetstream(self):
        lines = self.survive(self.start_nats(replicas=3), f"jsonl:{self.folder}/copies.jsonl")
        self.assert_copied_once(lambda: (line for path in self.folder.glob("copies.p?.jsonl")
                                         for line in path.read_text().splitlines()), lines)

    def test_kafka(self):
        cluster = KafkaCluster(self.addCleanup, host=self.clients.address)
        self.kafka = Kafka(self, brokers=cluster.address)
        self.kafka.topic(INPUTS, "in")
        brokers = f"kafka:{self.kafka.brokers}"
        lines = self.survive(f"{brokers}/in?format=json", f"{brokers}/copies",
                             "--checkpoints", f"dir:{self.folder}/checkpoints")
        self.assert_copied_once(lambda: (one.value for one in self.kafka.read("copies")), lines)


class PartitionCost(TwoShufflesTest):
    """24 idle partitions on one machine. FORESHARD_KAFKA may name the Kafka cluster."""

    def measure(self, orders, *flags):
        self.start_job(orders(self, inputs=24, keyed=False), *flags)
        time.sleep(15)  # for the last checkpoints and trims
        cost = self.cost(30)
        print(f"per partition: {cost}")
        self.assertLessEqual(cost.connections, 12)
        self.assertLessEqual(cost.threads, 60)
        self.assertLessEqual(cost.percent, 1)
        self.assert_counts_more()

    def test_jetstream(self):
        self.measure(NatsOrders)

    def test_kafka(self):
        self.measure(KafkaOrders, "--checkpoints", f"dir:{self.folder}/checkpoints")


class PartitionLoad(PartitionedTest):
    """Compares the reported load of two partitions with the CPU time of their workers."""

    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2, keyed=False)

    def start_sql(self):
        self.start_cluster(roles=("edge",), partitions=2, query=f"""
            CREATE TABLE t (n BIGINT, total BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT n % 5000 AS k, count(*) AS c, sum(total) AS s FROM t GROUP BY n % 5000""")

    def publish(self, rate):
        def run():
            began = time.monotonic()
            while not stopped.wait(0.02):
                self.orders.send(int((time.monotonic() - began) * rate) - len(self.orders.lines))
        stopped, thread = threading.Event(), threading.Thread(target=run)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(stopped.set)

    def compare(self, name, waits=0.0, records=float("inf")):
        """For 8 s, or up to `records`. `waits`: the share of time that each operator waits."""
        time.sleep(3)  # the load covers 2 s
        pids, loads = worker_pids(self.machines[0]), []
        began, before = time.monotonic(), {n: cpu_seconds(pid) for n, pid in pids.items()}
        while time.monotonic() < began + 8:
            time.sleep(0.4)
            status = self.running()
            loads.append([one["load"] for one in status["partitions"]])
            if status["records_applied"] >= records:
                break
        span = time.monotonic() - began
        self.assertGreater(span, 2, "raise FORESHARD_RECORDS")
        ratios = []
        for n, pid in sorted(pids.items()):
            used = (cpu_seconds(pid) - before[n]) / span
            reported = statistics.mean(one[n] for one in loads)
            ratios.append(reported / (used + waits))
            tell(f"{name}, partition {n}, {span:.0f} s: reported {reported:.1%}, CPU {used:.1%}, "
                 f"waiting {waits:.0%}, ratio {ratios[-1]:.2f}")
        for ratio in ratios:
            self.assertAlmostEqual(ratio, 1, delta=0.25)

    def test_steady_rate(self):
        self.start_sql()
        self.publish(5000)
        self.compare("5,000 rows/s")

    def test_backlog(self):
        self.orders.send(10_000)
        times = asked("RECORDS", 3_000_000) // 10_000
        chunk = "".join(f"PUB orders.{place} {len(line)}\r\n{line}\r\n"
                        for place, lines in self.orders.by_input.items() for line in lines).encode()
        for _ in range(times - 1):
            self.orders.client.socket.sendall(chunk)
            self.orders.write(0, self.orders.lines[:1])  # waits for the broker
        self.start_sql()
        self.compare("backlog", records=0.8 * times * 10_000)

    def test_operator_that_waits(self):
        """A total is 7 on average, so each record waits for 1.4 ms."""
        self.start_cluster(roles=("edge",), partitions=2, source=self.orders.uri, key="n",
                           value="total", operator="work?mode=wait&cost=value&scale=200")
        self.publish(700)
        self.compare("700 waiting records/s", waits=350 * 0.0014)


if __name__ == "__main__":
    unittest.main()
