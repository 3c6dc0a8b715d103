"""The long trials of a cluster: hosts as network namespaces, three nats-server, real faults. Root
only. Each prints its figures; `./dev cluster NAME` runs one.

FORESHARD_FAULTS, FORESHARD_RUNS: how many; FORESHARD_SECONDS: how long strangers misbehave (beside
Faults only when it is given); FORESHARD_HOSTS: 3 or 5;
FORESHARD_SEED; FORESHARD_ACK; FORESHARD_LOGS: a folder that gets all messages."""
import collections
import datetime
import json
import os
import pathlib
import random
import signal
import statistics
import sys
import time
import unittest

from hosts import has_namespaces
from machines import REVIEWS, ClusterTest, Feed, delayed, is_live
from program import PROGRAM

HERE = pathlib.Path(__file__).resolve().parent


def asked(name, usual):
    return type(usual)(os.environ.get(f"FORESHARD_{name}", usual))


def tell(text):
    print(f"{datetime.datetime.now():%H:%M:%S} {text}", file=sys.stderr, flush=True)


def spread(seconds):
    return f"median {statistics.median(seconds):.2f} s, most {max(seconds):.2f} s of {len(seconds)}"


@unittest.skipUnless(has_namespaces(), "network namespaces need root, nft, ip and tc")
class Trial(ClusterTest):
    NAMESPACES = True
    POLL_SECONDS_MAX = 0.05  # Recovery times are measured by polling.

    def cluster(self, count, hosts=None, **more):
        """Three hosts with an edge, a node and a nats-server each; the others have a node."""
        hosts = hosts or self.hosts(count)
        roles = ["edge,node"] * 3 + ["node"] * (count - 3)
        self.found(hosts, roles, "--replica", self.jetstream(hosts[:3]),
                   "--ack", asked("ACK", "replicated"), **{"shards": 16, **more})
        self.level()

    def services_of(self, host):
        return [one for one in self.machines + self.brokers if one.host is host]

    def strangers(self, *kinds, seconds):
        """Each a way to misbehave and its keys, at every port of the first three machines."""
        ports = [f"{one.host.at(purpose)}={one.key()}" for one in self.machines[:3]
                 for purpose in ("machines", "clients", "producers")]
        return [self.clients.spawn("nice", sys.executable, "-B", HERE / "stranger.py", how, seconds,
                                   keys, *ports) for how, keys in kinds if seconds]

    def level(self):
        """Shards that a failure has put together are spread again."""
        count = len(self.whole()["nodes"])
        for shard in self.status()["shards"]:
            if shard["node"] != shard["id"] % count:
                self.leader().ctl("move", shard["id"], shard["id"] % count, check=False)
        self.whole()


class Faults(Trial):
    DISK = "300m"
    KINDS = ("kill", "kill_two", "kill_host", "cut", "cut_in", "cut_out", "pause", "loss", "slow",
             "late", "fill", "skew")

    def kill(self, _, count=1):
        victims = self.chance.sample(self.machines + self.brokers, count)
        for one in victims:
            one.end()
        return ", ".join(one.name for one in victims), lambda: [one.start() for one in victims]

    def kill_two(self, host):
        return self.kill(host, 2)

    def kill_host(self, host):
        host.drop("output")  # a machine that is gone closes no connection
        for one in self.services_of(host):
            one.end()
        return host.name, lambda: [host.mend(), *(one.start() for one in self.services_of(host))]

    def cut(self, host, hooks=("input", "output"), which=""):
        for hook in hooks:
            host.drop(hook, which)
        return host.name, host.mend

    def cut_in(self, host):
        return self.cut(host, ["input"])

    def cut_out(self, host):
        return self.cut(host, ["output"])

    def loss(self, host):
        return self.cut(host, which=f"numgen random mod 100 < {self.chance.choice((2, 10, 30))}")

    def pause(self, host):
        victim = self.chance.choice(self.services_of(host))
        victim.process.send_signal(signal.SIGSTOP)
        return victim.name, lambda: victim.process.send_signal(signal.SIGCONT)

    def slow(self, host):
        host.limit("1mbit")
        return host.name, host.mend

    def late(self, _):
        delay = self.chance.choice(self.delays)
        delay.write_text(str(self.chance.choice((0.02, 0.1, 0.4))))
        return delay.stem, lambda: delay.write_text("0")

    def fill(self, host):
        host.run("sh", "-c", f"cat /dev/zero > {host.folder}/filler", check=False)

        def make_room():
            (host.seen / "filler").unlink()
            # nats-server turns JetStream off for good when it has found its disk full.
            for broker in set(self.brokers) & set(self.services_of(host)):
                broker.end()
                broker.start()
        return host.name, make_room

    def skew(self, host):
        host.skew(self.chance.choice((-3600, 3600)))
        return host.name, lambda: host.skew(0)

    def revive(self):
        """As a service manager would; only a full disk may have ended one."""
        for one in self.machines + self.brokers:
            if one.runs():
                continue
            tell(f"  {one.name} has ended with {one.process.returncode}: {one.said()[-300:]!r}")
            self.assertTrue(one in self.brokers or one.process.returncode == 1, one.said()[-3000:])
            self.ended += 1
            one.start()

    def status(self, without=()):
        if self.supervised:
            self.revive()
        return super().status(without)

    def test_random_faults(self, count=None):
        seed = asked("SEED", random.randrange(1 << 30))
        self.chance, self.delays, self.supervised, self.ended = random.Random(seed), [], False, 0
        hosts = self.hosts(asked("HOSTS", 3))
        for host in hosts:
            host.own_clock()
        self.cluster(len(hosts), hosts,
                     prepare=lambda machine: machine.control and self.delays.append(delayed(machine)))
        feed, done, waits = Feed(self, 500, every=0.05), collections.Counter(), []
        self.goes_on()
        fuzzers = self.strangers(("noise", "-"), ("noise", self.keys_for("viewer")),
                                 seconds=asked("SECONDS", 0))
        self.supervised = True
        for number in range(count or asked("FAULTS", 300)):
            kind = self.chance.choice(self.KINDS)
            whom, mend = getattr(self, kind)(self.chance.choice(hosts))
            seconds = 5 if kind == "pause" else self.chance.uniform(0.2, 4)
            tell(f"seed {seed}, fault {number}: {kind} {whom} for {seconds:.1f} s")
            time.sleep(seconds)
            mend()
            done[kind] += 1
            if self.chance.random() < 0.3:  # the next one meets the recovery
                self.revive()
                continue
            began = time.monotonic()
            status = self.goes_on(120)
            waits.append(time.monotonic() - began)
            shard = self.chance.choice(status["shards"])["id"]
            self.machines[0].ctl("move", shard, self.chance.randrange(len(hosts)), check=False)
        self.assertFalse(any(one.wait() for one in fuzzers))
        self.goes_on(120)
        lost = self.assert_exact(feed, asked("ACK", "replicated") == "local")
        tell(f"seed {seed}, {len(hosts)} hosts: {sum(done.values())} faults {dict(done)}; "
             f"{len(feed.lines) - lost} records exact, {lost} named as lost; {self.ended} processes "
             f"ended by themselves; going on after a fault's end: {spread(waits or [0])}")


class Failover(Trial):
    def lose(self, host, feed):
        """Seconds until somebody has noticed, and until it is less than half a second behind."""
        machine = next(one for one in self.machines if one.host is host)
        others = [one for one in self.machines if one is not machine]
        node = self.machines.index(machine)
        signs = lambda: sum(one.said().count(f"node {node} is not responding")
                            + one.said().count("leader in term") for one in others)
        before, noticed = signs(), None
        host.drop("output")
        began, fed = time.monotonic(), len(feed.lines)
        due = lambda: fed + (time.monotonic() - began - 0.5) * feed.rate
        for one in self.services_of(host):
            one.process.kill()
        while signs() == before:
            self.assertLess(time.monotonic() - began, 60)
            time.sleep(0.005)
        noticed = time.monotonic() - began
        self.until(lambda status: is_live(status) and status["records_applied"] >= due(),
                   without=[machine])
        back = time.monotonic() - began
        host.mend()
        for one in self.services_of(host):
            one.end()
            one.start()
        time.sleep(2)
        self.level()
        return noticed, back

    def test_a_host_is_lost(self):
        self.cluster(4, predictor=None)  # a new leader loads the model, as it usually does
        feed, figures = Feed(self, 5000, every=0.01), collections.defaultdict(list)
        for run in range(asked("RUNS", 20)):
            self.goes_on()
            leader = self.leader()
            follower = next(one for one in self.machines[run % 2:] if one is not leader)
            kind, victim = (("the leader", leader), ("another edge", follower))[run % 2]
            for kind, victim in ((kind, victim), ("only a node", self.machines[3])):
                figures[kind].append(self.lose(victim.host, feed))
                tell(f"{kind}: noticed %.2f s, caught up %.2f s" % figures[kind][-1])
        self.assert_exact(feed)
        for kind, runs in figures.items():
            noticed, back = zip(*runs)
            tell(f"{kind}: noticed: {spread(noticed)}; caught up: {spread(back)}")


class Calm(Trial):
    def p99(self):
        return self.until(is_live)["latency_10s_us"]["p99"] / 1000

    def test_rolling_upgrade(self):
        self.cluster(4)
        feed = Feed(self, 5000, every=0.01)
        time.sleep(15)
        tell(f"undisturbed: p99 {self.p99():.1f} ms")
        leader = self.leader()
        for machine in sorted(self.machines, key=lambda one: one is leader):
            node = self.machines.index(machine)
            leader.ctl("drain", node)
            self.until(lambda status: is_live(status) and status["nodes"][node]["shards"] == 0)
            began = time.monotonic()
            self.assertEqual(machine.end(signal.SIGTERM), 0)
            machine.start("--protocol", 2)
            self.goes_on()
            took = time.monotonic() - began
            self.whole()
            leader.ctl("cordon", "--lift", node)
            time.sleep(7)
            tell(f"{machine.name}{' (the leader)' * (machine is leader)}: applying again after "
                 f"{took:.1f} s; p99 of all shards around it {self.p99():.1f} ms")
        for broker in self.brokers:
            broker.end(signal.SIGINT)
            broker.start()
            time.sleep(9)
            tell(f"{broker.name}: p99 of all shards around it {self.p99():.1f} ms")
        self.assert_exact(feed)
        tell(f"{len(feed.lines)} records exact")

    def test_strangers(self):
        self.cluster(3)
        feed = Feed(self, 5000, every=0.01)
        viewer, seconds = self.keys_for("viewer"), asked("SECONDS", 600)
        thief = self.add(self.clients, "node")  # its key is let in, and its node never comes
        self.until(lambda status: len(status["machines"]) == 4 and is_live(status))
        calm = [time.sleep(12) or self.p99() for _ in range(3)]
        tell(f"undisturbed: p99 median {statistics.median(calm):.1f} ms, most {max(calm):.1f} ms")
        strangers = self.strangers(("crowd", "-"), ("noise", "-"), ("noise", viewer), ("deaf", viewer),
                                   ("haste", viewer), ("noise", thief.data / "keys"), seconds=seconds)
        before, seen = self.status(), []
        while any(one.poll() is None for one in strangers):
            time.sleep(10)
            seen.append(self.p99())
        after = self.status()
        self.assertEqual([one.returncode for one in strangers], [0] * len(strangers))
        self.assertTrue(all(one.runs() for one in self.machines[:3]))
        tell(f"beside strangers for {seconds} s: p99 median {statistics.median(seen):.1f} ms, most "
             f"{max(seen):.1f} ms; {after['refused_messages']} messages refused; terms "
             f"{before['raft']['term']} to {after['raft']['term']}")
        self.assertEqual([shard["slots"] for shard in after["shards"]],
                         [shard["slots"] for shard in before["shards"]])
        feed.rate *= 10
        time.sleep(15)
        tell(f"at ten times the rate: p99 {self.p99():.1f} ms")
        self.assert_exact(feed)


@unittest.skipUnless(REVIEWS.exists(), "the stream of reviews is not there")
class Throughput(Trial):
    def setUp(self):
        super().setUp()
        head, rows = REVIEWS.read_text().split("\n", 1)
        (self.folder / "all.csv").write_text(head + "\n" + rows * 50)
        self.records = rows.count("\n") * 50

    def rate(self, roles, *flags, hosts):
        """Records a second, from when the file appears."""
        (self.folder / "in").mkdir()
        self.found(hosts, roles, *flags, source=f"csv:{self.folder}/in", shards=16)
        self.level()
        began = time.monotonic()
        (self.folder / "all.csv").rename(self.folder / "in/all.csv")
        while (self.status() or {}).get("records_applied", 0) < self.records:
            self.assertLess(time.monotonic() - began, 280)
            time.sleep(0.1)
        self.seconds = time.monotonic() - began
        return self.records / self.seconds

    def compare(self, name, roles, replica, *flags):
        alone = json.loads(self.finish("--source", "csv:all.csv", "--key", "vendorId", "--value",
                                       "rating", "--nodes", 3).stdout)["records_per_second_run"]
        hosts = self.hosts(3)
        uri = ("--replica", self.jetstream(hosts)) if replica else ()
        rate = self.rate(roles, *uri, *flags, hosts=hosts)
        tell(f"{name}: {rate:,.0f} records/s, {rate / alone:.2f} of one process ({alone:,.0f})")
        if not replica:
            return
        boxes = self.status()["box_bytes"] / self.seconds
        for machine in self.machines:
            machine.end()
        raw = float(hosts[0].run(sys.executable, "-B", HERE / "publish.py", hosts[0].address).stdout)
        tell(f"  frames: {boxes / 1e6:.0f} MB/s, {boxes / raw:.2f} of raw publishing ({raw / 1e6:.0f})")

    def test_one_copy(self):
        self.compare("three nodes, no replica", ["edge,node", "node", "node"], False)

    def test_local(self):
        self.compare("three nodes, --ack local", ["edge,node", "node", "node"], True, "--ack", "local")

    def test_replicated(self):
        self.compare("three nodes, --ack replicated", ["edge,node", "node", "node"], True)

    def test_replicated_with_three_edges(self):
        self.compare("three nodes and edges, --ack replicated", ["edge,node"] * 3, True)


@unittest.skipUnless(asked("OLD", ""), "FORESHARD_OLD names no program of format 5")
class Upgrade(ClusterTest):
    """On the loopback, so it needs no root."""

    def restart(self, machine, program):
        if machine.runs():
            self.assertEqual(machine.end(signal.SIGTERM), 0, machine.said()[-2000:])
        machine.command[0] = program
        machine.start()
        self.whole()
        self.goes_on()

    def format_seen_by(self, machine):
        def answer():
            done = machine.call("cluster", "status", "--json", check=False)
            return done.returncode == 0 and json.loads(done.stdout)["data_format"]
        return self.wait_for(answer)

    def start_with_the_old_program(self):
        self.program = pathlib.Path(asked("OLD", "")).resolve()
        hosts = self.hosts(4)
        self.found(hosts, ["edge,node"] * 3 + ["node"], "--replica", self.jetstream(hosts[:1]),
                   sink=f"jsonl:{self.folder}/out.jsonl")
        return Feed(self, 300, every=0.01)

    def test_one_machine_at_a_time(self):
        feed = self.start_with_the_old_program()
        old_format = self.goes_on()["data_format"]
        self.assertEqual(old_format, 5)
        first = self.machines[0]
        for machine in self.machines[1:]:
            self.restart(machine, PROGRAM)
            self.assertEqual(self.format_seen_by(machine), old_format)
        self.assertIs(self.leader(), first)
        tell("all machines but the leader are upgraded; one goes back and forth")
        self.restart(self.machines[1], self.program)
        self.restart(self.machines[1], PROGRAM)
        began = time.monotonic()
        self.restart(first, PROGRAM)
        tell(f"the leader is upgraded, and the job runs again after {time.monotonic() - began:.1f} s")
        self.wait_for(lambda: all(self.format_seen_by(one) == 6 for one in self.machines))
        tell("the cluster writes format 6; its leader is killed")
        leader = self.leader()
        leader.end()
        self.goes_on()
        self.assertEqual(self.format_seen_by(self.leader()), 6)
        self.restart(leader, PROGRAM)
        self.assert_exact_in_the_sink(feed)

    def assert_exact_in_the_sink(self, feed):
        self.assert_exact(feed)
        self.wait_for(lambda: self.read("out.jsonl").count("\n") >= len(feed.lines))
        offsets = [json.loads(row)["offset"] for row in self.read("out.jsonl").splitlines()]
        self.assertCountEqual(offsets, range(len(feed.lines)))
        tell(f"{len(feed.lines)} records exact")


if __name__ == "__main__":
    unittest.main()
