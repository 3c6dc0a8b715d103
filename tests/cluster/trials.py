"""The long trials of a cluster: hosts as network namespaces, three nats-server, real faults. Root
only. Each prints its figures; `./dev cluster NAME` runs one.

FORESHARD_FAULTS, FORESHARD_RUNS: how many; FORESHARD_SECONDS: how long strangers misbehave (beside
Faults only when it is given); FORESHARD_HOSTS: 3 or 5;
FORESHARD_SEED; FORESHARD_LOGS: a folder that gets all messages."""
import collections
import datetime
import os
import pathlib
import random
import signal
import statistics
import sys
import time
import unittest

from hosts import has_namespaces
from machines import ClusterTest, Feed, delayed, is_live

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
        self.found(hosts, roles, "--replica", self.jetstream(hosts[:3]), **{"shards": 16, **more})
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
        """Spreads the partition's shards over all machines."""
        count = len(self.whole()["nodes"])
        for shard in self.until(lambda status: status["shards"])["shards"]:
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
            self.goes_on(120)
            waits.append(time.monotonic() - began)
            shard = self.chance.randrange(16)
            self.machines[0].ctl("move", shard, self.chance.randrange(len(hosts)), check=False)
        self.assertFalse(any(one.wait() for one in fuzzers))
        self.goes_on(120)
        self.assert_exact(feed)
        tell(f"seed {seed}, {len(hosts)} hosts: {sum(done.values())} faults {dict(done)}; "
             f"{len(feed.lines)} records exact; {self.ended} processes "
             f"ended by themselves; going on after a fault's end: {spread(waits or [0])}")


class Strangers(Trial):
    def p99(self):
        return self.until(is_live)["latency_10s_us"]["p99"] / 1000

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


if __name__ == "__main__":
    unittest.main()
