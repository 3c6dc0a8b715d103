"""Real faults during moves, savepoints, sink changes and switches of generation, on loopback.

`./dev cluster ChangeFaults` runs it. Variables: FORESHARD_SEED, FORESHARD_FAULTS, FORESHARD_SECONDS
and FORESHARD_CHANGES, a comma-separated list of ChangeFaults.CHANGES.
"""
import collections
import contextlib
import csv
import json
import os
import random
import signal
import sqlite3
import subprocess
import threading
import time
import unittest

from brokers import NatsClient, NatsServer
from moving import MovingTest
from partitioned import Orders, worker_pids
from trials import asked, tell

# `words` start it. After the command has succeeded, `has_ended()` tells whether the cluster has
# followed. If `is_repeated`, the trial does what the manual says and repeats a failed command.
Change = collections.namedtuple("Change", "words has_ended is_repeated", defaults=(None, True))


class PatientOrders(Orders):
    """Publishes each order once to one of four streams, also through outages of the broker."""

    def __init__(self, test):
        super().__init__(inputs=4, keyed=False)
        self.server = NatsServer(test)
        self.client = self.server.client()
        for place in range(4):
            self.client.stream(f"ORDERS{place}", f"orders.{place}")
        self.uri = f"nats:{self.server.address}/ORDERS{{0..3}}?format=json"

    def write(self, place, lines):
        while True:
            try:
                self.client = self.client or NatsClient(self.server.port, {})
                return self.client.publish_once(
                    f"orders.{place}", {json.loads(line)["n"]: line for line in lines})
            except (OSError, ValueError, AssertionError):
                if self.client:
                    self.client.close()
                self.client = None
                if self.server.test.stopped.wait(0.2):
                    return None


def signal_all(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class ChangeFaults(MovingTest):
    CHANGES = "move_partition,move_shard,back_up,change_sinks,repartition,reprocess"
    VICTIMS = "worker", "machine", "leader", "command", "broker"

    def job(self):
        return {"query": "CREATE TABLE t (customer TEXT, shop TEXT, total BIGINT) WITH (uri = "
                         f"'{self.orders.uri}'); SELECT {self.key} AS name, count(*) AS orders, "
                         f"sum(total) AS spent FROM t GROUP BY {self.key}",
                "sink": [f"csv:{self.folder}/changes.csv",
                         *(f"sqlite:{self.folder}/{name}.db" for name in self.tables)]}

    def publish(self):
        while not self.stopped.wait(0.25):
            with self.sending:
                self.orders.send(0 if self.stopped.is_set() else 6)

    def in_table(self, name):
        with contextlib.suppress(sqlite3.OperationalError), contextlib.closing(
                sqlite3.connect(f"file:{self.folder}/{name}.db?mode=rw", 0.1, uri=True)) as sink:
            return sorted(sink.execute("SELECT name, orders, spent FROM results"))
        return []

    def sunk(self):
        return self.in_table("out")

    def in_files(self):
        """A change that is missing or repeated leaves a row with a count other than 1."""
        rows = collections.Counter()
        for path in self.folder.glob("changes.p*.csv"):
            text = path.read_text()
            for row in csv.DictReader(text[:text.rfind("\n") + 1].splitlines()):
                key = row["name"], int(row["orders"]), int(row["spent"])
                rows[key] += 1 if row["_op"] == "insert" else -1
        return sorted(key if count == 1 else (*key, count) for key, count in rows.items() if count)

    def expected(self):
        totals = collections.defaultdict(list)
        for row in map(json.loads, self.orders.lines):
            totals[row[self.key]].append(row["total"])
        return sorted((name, len(own), sum(own)) for name, own in totals.items())

    def assert_exact(self, *reads):
        expected = self.expected()
        for read in reads:
            try:
                self.wait_for(lambda: read() == expected)
            finally:
                self.assertEqual(read(), expected)

    def assert_tables_exact(self):
        with self.sending:
            self.assert_exact(*(lambda name=name: self.in_table(name) for name in self.tables))

    def in_results(self):
        lines = self.machines[-1].call("results", check=False).stdout.splitlines()
        return sorted((name, int(orders), int(spent))
                      for name, orders, spent in csv.reader(lines[1:]))

    def ctl_words(self, *words):
        return "ctl", "--connect", f"ipc://{self.here.data}/ctl.sock", *words

    def settings(self, *flags):
        return "cluster", "settings", "--data", self.here.data, *flags

    def move_partition(self, partitions):
        row = partitions[self.partition]
        to = self.chance.choice([one.name for one in self.machines if one.name != row["machine"]])

        def has_ended():
            status = self.status()
            now = status["partitions"][self.partition] if status and status["partitions"] else row
            return now["epoch"] > row["epoch"] and now["state"] == "running"
        return Change(self.ctl_words("move-partition", self.partition, to), has_ended, False)

    def move_shard(self, _):
        before = self.shards(self.partition)
        shard = self.chance.choice(sorted(before)[len(before) // 2:])
        to = self.chance.choice([node for node in range(3) if node != before[shard]["node"]])
        verb = self.chance.choice(["move", "split"]) if len(before) < 12 else "move"
        moved = shard if verb == "move" else max(before) + 1

        def has_ended():
            done = self.ctl_of(self.partition, "status", "--json", check=False)
            return any((one["id"], one["node"], one["state"]) == (moved, to, "live")
                       for one in json.loads(done.stdout or "{}").get("shards", []))
        return Change(self.ctl_words("--partition", self.partition, verb, shard, to), has_ended,
                      False)

    def back_up(self, partitions):
        folder = self.folder / f"backup{len(self.backups)}"
        self.backups.append((folder, self.key, len(partitions)))
        return Change(("backup", "--data", self.here.data, "--to", folder), None, False)

    def change_sinks(self, _):
        """Replaces the second table by a new one."""
        self.tables[1:] = [f"added{len(self.orders.lines)}"]
        sent = len(self.orders.lines)
        return Change(self.settings("--config", self.write_job(**self.job())),
                      lambda: sum(row[1] for row in self.in_table(self.tables[1])) > sent)

    def repartition(self, partitions):
        count = self.chance.choice([n for n in (1, 2, 3, 4) if n != len(partitions)])
        return Change(self.settings("--partitions", count))

    def reprocess(self, _):
        self.key = "shop" if self.key == "customer" else "customer"
        return Change(self.settings("--config", self.write_job(**self.job()), "--reprocess",
                                    "--partitions", self.chance.choice([2, 3])))

    def start_command(self, change):
        with open(self.folder / "commands.log", "a") as log:
            print(time.strftime("%T"), *change.words, file=log, flush=True)
            self.said_before = log.tell()
            return self.clients.spawn(self.program, *change.words, stdin=subprocess.DEVNULL,
                                      stdout=log, stderr=log)

    def command_said(self):
        return self.read("commands.log")[self.said_before:]

    @staticmethod
    def is_under_way(change, command):
        if command.poll() is None:
            return True
        return command.returncode == 0 and change.has_ended and not change.has_ended()

    def strike(self, victim, kills, machine, command):
        """Returns how to end the fault, or None if there is no such victim."""
        if victim == "worker":
            workers = [pid for one in self.machines for partition, pid in worker_pids(one).items()
                       if partition == self.partition]
            pids = [self.chance.choice(workers)] if workers else []
        elif victim == "command":
            pids = [command.pid] if command.poll() is None else []
        elif victim == "broker":
            pids = [self.orders.server.process.pid]
        else:
            pids = [machine.process.pid, *worker_pids(machine).values()]
        if not pids:
            return None
        signal_all(pids, signal.SIGKILL if kills else signal.SIGSTOP)
        if not kills:
            return lambda: signal_all(pids, signal.SIGCONT)
        if victim == "broker":
            return lambda: self.orders.server.kill() or self.orders.server.start()
        if victim in ("machine", "leader"):
            return lambda: machine.process.wait() and machine.start()
        return lambda: None

    def disturb(self, kind, change, command, leader):
        """Injects up to four faults, but only while the change is under way."""
        for number in range(4):
            victim, kills = self.chance.choice(self.VICTIMS), self.chance.random() < 0.5
            leader = self.leader() if number and victim == "leader" else leader
            machine = leader if victim == "leader" else self.chance.choice(
                [one for one in self.machines if one is not leader])
            # The long ones outlast the leases of a change and of a worker.
            seconds = 12 if self.chance.random() < 0.04 else self.chance.uniform(0.1, 2)
            time.sleep(self.chance.uniform(0, self.seconds[kind] / (1 + 2 * number)))
            if not self.is_under_way(change, command):
                self.seconds[kind] *= 1 if number else 0.5
                return
            if not (mend := self.strike(victim, kills, machine, command)):
                continue
            fault = f"{'kill' if kills else 'freeze'} {victim}"
            self.faults[kind, fault] += 1
            tell(f"  fault {self.faults.total()}: {fault}, {seconds:.1f} s; machine {machine.name}")
            try:
                time.sleep(0 if kills and victim in ("worker", "command") else seconds)
            finally:
                mend()

    def complete(self, change, command):
        """Once the faults are over, only a passing obstacle may fail a repeated command."""
        for repeats in range(4):
            if command.wait(180) == 0:
                return
            said = self.command_said()
            tell(f"  exit {command.returncode}: {said.strip().splitlines()[-1:]}")
            if not change.is_repeated or "the cluster has switched" in said:
                return
            if repeats > 0:
                self.assertRegex(said, "try again|repeat the command|again after")
            self.running()
            self.progresses()
            command = self.start_command(change)
        self.fail(f"the command keeps failing: {self.command_said()}")

    def change_once(self, kind):
        """The first change of each kind is not disturbed, and shows how long one takes."""
        status = self.running(lambda status: any(one["leads"] for one in status["machines"]))
        [leader] = (one for one in self.machines for row in status["machines"]
                    if row["leads"] and row["name"] == one.name)
        self.here = self.chance.choice(self.machines)
        self.partition = self.chance.randrange(len(status["partitions"]))
        change = getattr(self, kind)(status["partitions"])
        tell(f"{kind} on {self.here.name}, partition {self.partition}, leader {leader.name}")
        began, command = time.monotonic(), self.start_command(change)
        if kind in self.seconds:
            self.disturb(kind, change, command, leader)
        else:
            self.wait_for(lambda: not self.is_under_way(change, command), 120)
            self.assertEqual(command.returncode, 0, self.command_said())
            self.seconds[kind] = time.monotonic() - began
        self.complete(change, command)
        self.progresses()
        self.assert_tables_exact()
        for machine in self.machines:
            self.assertTrue(machine.runs(), machine.said()[-2000:])
            self.assertNotRegex(machine.said(), r"killed by signal (?!9\b)|check failed")

    def restore_backups(self):
        """The newest complete ones, into clusters without sinks."""
        complete = [one for one in self.backups if (one[0] / "BACKUP").exists()]
        for folder, self.key, partitions in complete[-3:]:
            self.lose_cluster()
            self.start_cluster("--from", folder, roles=("edge",), partitions=partitions,
                               query=self.job()["query"])
            self.assert_exact(self.in_results)
        return len(complete[-3:])

    def test_jetstream(self):
        seed = asked("SEED", random.randrange(1 << 30))
        tell(f"seed {seed}")
        self.chance, self.faults, self.seconds = random.Random(seed), collections.Counter(), {}
        self.key, self.tables, self.backups = "customer", ["out"], []
        self.orders, self.sending = PatientOrders(self), threading.Lock()
        self.start_cluster(roles=["edge"] * 3, partitions=2, **self.job())
        self.start_input()
        self.progresses()
        kinds, end = asked("CHANGES", self.CHANGES).split(","), time.monotonic() + asked(
            "SECONDS", 3600)
        while self.faults.total() < asked("FAULTS", 200) and time.monotonic() < end:
            for kind in self.chance.sample(kinds, len(kinds)):
                self.change_once(kind)
            with self.sending:
                self.assert_exact(self.in_files, self.in_results)
            tell(f"exact after {self.faults.total()} faults")
        with self.sending:
            self.stopped.set()
        self.publisher.join()
        restored = self.restore_backups()
        for kind in kinds:
            own = {fault: count for (of, fault), count in sorted(self.faults.items()) if of == kind}
            tell(f"{kind}: {sum(own.values())} faults {own}")
        tell(f"seed {seed}: {self.faults.total()} faults; results, sinks and {restored} restored "
             f"backups exact for {len(self.orders.lines)} records")


if __name__ == "__main__":
    unittest.main()
