"""Long trials of a default cluster under steady input: `./dev cluster Overload` or `Storage`.

Overload needs root. FORESHARD_MINUTES sets the length, and FORESHARD_CORES each machine's share.
"""
import json
import os
import random
import subprocess
import threading
import time
import unittest

from cpu_group import CpuGroup
from partitioned import NatsOrders, PartitionedTest
from program import PROGRAM
from trials import asked, tell

JOB = """CREATE TABLE t (buyer BIGINT, shop BIGINT, cents BIGINT, note TEXT)
    WITH (uri = '{uri}');
CREATE TABLE shops WITH (connector = 'sqlite', path = '{folder}/out.db');
CREATE MATERIALIZED VIEW buyers AS SELECT buyer, count(*) AS n FROM t GROUP BY buyer;
INSERT INTO shops SELECT shop, sum(cents) AS cents FROM t WHERE cents >= {least} GROUP BY shop;"""


class SteadyInput(PartitionedTest):
    POLL_SECONDS_MAX = 1

    def begin(self, hosts, rate, padding=0):
        self.orders, self.rate, self.sent = NatsOrders(self), rate, 0
        self.start_cluster(roles=("edge",) * 3, hosts=hosts, query=self.job(0), predictor=None)
        self.sender = threading.Thread(target=self.send, args=[padding], daemon=True)
        self.sender.start()
        self.addCleanup(self.stop_input)

    def job(self, least):
        return JOB.format(uri=self.orders.uri, folder=self.folder, least=least)

    def send(self, padding):
        draw, link, due = random.Random(1), self.orders.client.socket, time.monotonic()
        rows = [json.dumps({"buyer": draw.randrange(10_000), "shop": n % 20, "cents": n % 100,
                            "note": draw.randbytes(padding // 2).hex()})
                for n in range(max(6000, 6 * self.rate))]
        messages = [f"PUB orders.{n % 3} {len(row)}\r\n{row}\r\n".encode()
                    for n, row in enumerate(rows)]
        while count := self.rate // 10:
            first = draw.randrange(len(messages) - count)
            link.sendall(b"".join(messages[first:first + count]) + b"PONG\r\n")
            self.sent, due = self.sent + count, due + 0.1
            time.sleep(max(0, due - time.monotonic()))

    def stop_input(self):
        self.rate = 0
        self.sender.join()

    def assert_all_counted(self):
        self.stop_input()
        machine = next(one for one in self.machines if one.runs())
        self.until(lambda status: status["records_applied"] >= self.sent, 1800)
        self.wait_for(lambda: self.sent == sum(
            int(line.split(",")[1]) for line in
            machine.call("results", "--view", "buyers").stdout.splitlines()[1:]))
        tell(f"{self.sent} rows exact")


class Overload(SteadyInput):
    def offer_twice_the_throughput(self, seconds):
        """Returns the rows sent and applied."""
        sent, applied, began = self.sent, self.until(bool)["records_applied"], time.monotonic()
        while time.monotonic() - began < seconds:
            time.sleep(30)
            done = self.until(bool)["records_applied"] - applied
            self.rate = max(1000, int(2 * done / (time.monotonic() - began)))
        return self.sent - sent, done

    def test_an_overloaded_cluster_keeps_its_leader_and_is_changed(self):
        hosts = self.hosts(3)
        groups = [CpuGroup(self, host.name) for host in hosts]
        self.begin(hosts, asked("RATE", 10_000))
        for machine, group in zip(self.machines, groups):
            for pid in subprocess.check_output(["pgrep", "-f", f"{machine.data}[ /]"]).split():
                (group.path / "cgroup.procs").write_bytes(pid)
            group.limit(asked("CORES", 0.1))
        self.clients.spawn(f"{PROGRAM}-console", "--connect",
                           f"ipc://{self.machines[0].data}/ctl.sock", stderr=subprocess.DEVNULL,
                           env=os.environ | {"HOME": str(self.folder),
                                             "QT_QPA_PLATFORM": "offscreen"})
        term = self.until(bool)["raft"]["term"]
        sent, applied = self.offer_twice_the_throughput(60 * asked("MINUTES", 15))
        elections = self.until(bool)["raft"]["term"] - term
        tell(f"{sent} rows sent, {applied} applied, {elections} elections")

        began = time.monotonic()
        (self.folder / "job.sql").write_text(self.job(5))
        subprocess.run([PROGRAM, "deploy", "--connect", f"ipc://{self.machines[0].data}/ctl.sock",
                        self.folder / "job.sql", "--from-now"], check=True)
        tell(f"deployed in {time.monotonic() - began:.0f} s")

        time.sleep(30)
        self.leader().end()
        began = time.monotonic()
        self.leader()
        replaced = time.monotonic() - began
        self.running()
        tell(f"leader replaced in {replaced:.1f} s, all run in {time.monotonic() - began:.1f} s")
        for group in groups:
            group.limit(os.cpu_count())
        self.assert_all_counted()
        self.assertGreater(sent, 1.8 * applied)
        self.assertLessEqual(elections, 2)
        self.assertLess(replaced, 30)


class Storage(SteadyInput):
    def job(self, least):
        """Wide rows in the shuffles and checkpoints reach every bound within minutes."""
        return super().job(least) + """CREATE MATERIALIZED VIEW notes AS
            SELECT buyer % 400 AS k, count(*) AS n, max(note) AS note FROM t GROUP BY 1;"""

    def mebibytes(self):
        """Of each machine, and of the broker's internal streams."""
        streams = self.orders.server.client().api("STREAM.LIST")["streams"]
        sizes = subprocess.run(["du", "-sm", *(one.data for one in self.machines)],
                               capture_output=True).stdout.split()[::2]
        return [*map(int, sizes), sum(one["state"]["bytes"] for one in streams
                                      if one["config"]["name"] != "ORDERS") >> 20]

    def test_the_disks_and_the_internal_streams_level_off(self):
        self.begin(self.hosts(3), asked("RATE", 400), padding=8000)
        tell(self.running()["retained_input_max"])
        samples = []
        for minute in range(1, asked("MINUTES", 9) + 1):
            time.sleep(60)
            self.orders.server.client().api("STREAM.PURGE.ORDERS", keep=120 * self.rate)
            samples.append(self.mebibytes())
            tell(f"minute {minute}: {samples[-1]} MiB")
        self.assert_all_counted()
        for sizes in zip(*samples):
            self.assertLess(max(sizes), 1.1 * max(sizes[:len(sizes) * 3 // 4]))


if __name__ == "__main__":
    unittest.main()
