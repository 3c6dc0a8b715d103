"""What a live move costs, and what a second machine gains. Run them on an idle machine.

`./dev cluster Move...` runs one. Variables: FORESHARD_MEGABYTES of state in the partition,
FORESHARD_RUNS, and FORESHARD_CAP, the share of a processor that each machine gets.
MoveUpgrade needs FORESHARD_OLD, the path of a foreshard of data format 5.
"""
import itertools
import json
import os
import pathlib
import random
import signal
import statistics
import threading
import time
import unittest

from cpu_group import CpuGroup
from moving import MovingTest
from partitioned import NatsOrders, worker_pids
from program import PROGRAM, rows_of
from trials import asked, spread, tell

RATE = 5000
PAD = 400  # bytes of text in each key
KEY_BYTES = 450  # in a checkpoint, at least


class Backlog(MovingTest):
    POLL_SECONDS_MAX = 0.5

    def setUp(self):
        super().setUp()
        self.orders, self.sent = NatsOrders(self, inputs=2, keyed=False), 0

    def send(self, rows):
        """Waits only for the last acknowledgement."""
        lines = [json.dumps(row) for row in rows]
        self.orders.client.socket.sendall("".join(
            f"PUB orders.{n % 2} {len(line)}\r\n{line}\r\n"
            for n, line in enumerate(lines[1:], self.sent + 1)).encode())
        self.orders.client.publish(f"orders.{self.sent % 2}", lines[0])
        self.sent += len(lines)


class MovePause(Backlog):
    """The longest time without new rows in the sink of the partition that changes."""

    def start_with_state(self, mode):
        keys, chance = 2 * asked("MEGABYTES", 200) * 1_000_000 // KEY_BYTES, random.Random(1)
        for first in range(0, keys, 2000):
            self.send({"k": k, "pad": chance.randbytes(PAD // 2).hex()}
                      for k in range(first, min(keys, first + 2000)))
        self.start_cluster(
            roles=("edge", "edge", "edge"), partitions=2, shards=1, predictor=None,
            sink=f"csv:{self.folder}/out.csv?mode={mode}", query=f"""
                CREATE TABLE t (k BIGINT, pad TEXT) WITH (uri = '{self.orders.uri}');
                SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k""")
        self.until(lambda status: status["records_applied"] >= keys, 600)
        self.keys, self.growths, self.stopped = keys, [], threading.Event()
        self.threads = [threading.Thread(target=work) for work in (self.publish, self.watch)]
        for thread in self.threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(self.stopped.set)
        self.until(lambda status: status["partitions"][0]["state_bytes"] >= keys // 2 * KEY_BYTES)
        time.sleep(asked("SECONDS", 20))
        tell(f"{mode}: {self.running()['partitions'][0]['state_bytes'] / 1e6:.0f} MB; "
             f"undisturbed: {spread([self.pause(lambda: time.sleep(1)) for _ in range(3)])}")

    def publish(self):
        began, before, chance = time.monotonic(), self.sent, random.Random(2)
        while not self.stopped.wait(0.01):
            if due := int((time.monotonic() - began) * RATE) - (self.sent - before):
                self.send({"k": chance.randrange(self.keys), "pad": ""} for _ in range(due))

    def watch(self):
        size = 0
        while not self.stopped.wait(0.003):
            if (now := os.stat(self.folder / "out.p0.csv").st_size) > size:
                self.growths.append(time.monotonic())
            size = now

    def pause(self, change):
        """From the command until 2 s after the change is complete."""
        began, first = time.monotonic(), len(self.growths) - 1
        change()
        self.took = time.monotonic() - began
        time.sleep(2)
        times = self.growths[first:] + [time.monotonic()]
        gap, at = max((b - a, a) for a, b in itertools.pairwise(times))
        tell(f"  pause {gap:.3f} s after {at - began:.1f} s of {self.took:.1f} s")
        return gap

    def move_partition(self):
        self.assertEqual(self.move(0)["partitions"][0]["restores"], 0)

    def move_shard(self):
        shard = max(self.shards(0).values(), key=lambda one: one["last_checkpoint"]["bytes"]
                    if self.shard is None else one["id"] == self.shard)
        self.shard = shard["id"]
        spare = next(one for one in self.machines if one not in (self.owner(0), self.owner(1)))
        nodes = {self.node_of(spare), self.node_of(self.owner(0))}
        to = min(nodes - {shard["node"]})
        self.accepted(0, "move", self.shard, to)
        self.shards(0, lambda shards: shards[self.shard]["node"] == to)

    def measure(self, mode):
        self.start_with_state(mode)
        self.shard, pauses = None, {}
        for name, change in ("partition", self.move_partition), ("shard", self.move_shard):
            pauses[name] = []
            for _ in range(asked("RUNS", 5)):
                # The first checkpoint after a move is still part of that move.
                for shard in self.shards(0):
                    self.accepted(0, "checkpoint", shard)
                self.shards(0, lambda shards: all(
                    one["last_checkpoint"]["epoch"] == one["epoch"] for one in shards.values()))
                time.sleep(3)
                pauses[name].append(self.pause(change))
            tell(f"{mode}, a {name} moves: {spread(pauses[name])}")
        seconds = self.took
        calm = [self.pause(lambda: time.sleep(seconds)) for _ in range(3)]
        tell(f"{mode}, nothing moves for as long as the last move took: {spread(calm)}")
        self.stopped.set()
        self.threads[0].join()
        self.until(lambda status: status["records_applied"] >= self.sent)
        rows = self.wait_for(lambda: (rows := rows_of(self.machines[0].call("results").stdout)[1:])
                             and sum(int(row[1]) for row in rows) == self.sent and rows, 300)
        self.assertEqual((len(rows), {row[2] for row in rows}), (self.keys, {str(PAD)}))
        return {name: statistics.median(some) for name, some in pauses.items()}

    def test_immediate(self):
        medians = self.measure("immediate")
        self.assertLessEqual(medians["partition"], 0.5)
        self.assertLessEqual(medians["shard"], 0.2)

    def test_committed(self):
        """The sink receives rows with each checkpoint, so there is no target."""
        self.measure("committed")


class MoveHotShards(Backlog):
    """Two partitions on four capped machines, before and after `ctl balance auto`."""

    def rate(self, seconds=15):
        def sample():
            stages = self.until(bool)["stages"]
            return time.monotonic(), stages[1]["rows_in"]
        first = sample()
        time.sleep(seconds)
        last = sample()
        return (last[1] - first[1]) / (last[0] - first[0])

    def test_two_machines_for_each(self):
        for first in range(0, asked("RECORDS", 300_000), 2000):
            self.send({"k": k} for k in range(first, first + 2000))
        hosts = self.hosts(4)
        groups = [CpuGroup(self, host.name) for host in hosts]
        self.addCleanup(lambda: [one.end() for one in self.machines])
        self.start_cluster(roles=("edge", "node", "node", "node"), hosts=hosts, partitions=2,
                           predictor=None, query=f"""
            CREATE TABLE t (k BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT k, n FROM (SELECT k, count(*) AS n FROM t GROUP BY k)
            WHERE length(replace(repeat(CAST(n AS TEXT), 20000), '1', 'ab')) <> 40000""")
        for machine, group in zip(self.machines, groups):
            group.limit(asked("CAP", 0.35))
            for pid in machine.process.pid, *worker_pids(machine).values():
                (group.path / "cgroup.procs").write_text(str(pid))
        time.sleep(5)
        before = self.rate()
        self.leader().ctl("balance", "auto")
        began = time.monotonic()
        for partition in 0, 1:
            self.shards(partition, lambda shards: len({one["node"] for one in shards.values()}) > 1)
        tell(f"spread after {time.monotonic() - began:.0f} s")
        time.sleep(10)
        after = self.rate()
        tell(f"{before:,.0f} rows/s, then {after:,.0f}: {after / before:.2f} times")
        self.assertGreaterEqual(after / before, 1.7)


@unittest.skipUnless(asked("OLD", ""), "FORESHARD_OLD names no earlier program")
class MoveUpgrade(MovingTest):
    def test_a_partitioned_cluster_upgrades_one_machine_at_a_time(self):
        self.program = pathlib.Path(asked("OLD", "")).resolve()
        self.start_job(("edge", "edge", "edge", "node"), partitions=4)
        old_format = self.running()["data_format"]
        self.assertEqual(old_format, 5)
        for machine in self.machines:
            self.assertEqual(self.running()["data_format"], old_format)
            self.assertEqual(machine.end(signal.SIGTERM), 0, machine.said()[-2000:])
            self.progresses()
            machine.command[0] = PROGRAM
            machine.start()
            self.until(lambda status: all(0 <= (one["last_heard_ms"] or 0) < 500
                                          for one in status["machines"]))
            self.progresses()
        self.running(lambda status: status["data_format"] == 6)
        self.move(0)
        self.assert_all_counted()
        tell(f"{len(self.orders.lines)} records exact")


if __name__ == "__main__":
    unittest.main()
