"""`cluster settings --partitions` and `--reprocess` while input keeps arriving. Every expected row
is computed here."""
import collections
import contextlib
import csv
import json
import os
import signal
import sqlite3
import subprocess
import unittest

from moving import MovingTest
from partitioned import NatsOrders, worker_pids

BY_SHOP = "SELECT shop, count(*) AS orders, max(total) AS top FROM t GROUP BY shop"


class GenerationTest(MovingTest):
    def change(self, *flags, check=True):
        return self.machines[0].call("cluster", "settings", "--timeout", 90, *flags, check=check)

    def start_change(self, crash_at, *flags):
        command = subprocess.Popen(
            [self.program, "cluster", "settings", "--data", self.machines[0].data, "--timeout",
             "90", *map(str, flags)], stderr=subprocess.PIPE, text=True,
            env=os.environ | {"FORESHARD_CRASH_AT": crash_at})
        self.addCleanup(command.__exit__, None, None, None)
        self.addCleanup(command.kill)
        return command

    def assert_ends(self, command, code):
        said = command.communicate(timeout=200)[1]
        self.assertEqual(command.returncode, code, said)

    def killed_change(self, point, *flags):
        self.assert_ends(self.start_change(f"{point}:1", *flags), -signal.SIGKILL)

    def runs_with(self, partitions):
        self.running(lambda status: len(status["partitions"]) == partitions)
        self.progresses()

    def job(self, query, columns="customer TEXT, shop TEXT, total BIGINT", **settings):
        return self.write_job(
            **{"sink": f"sqlite:{self.folder}/out.db"} | settings,
            query=f"CREATE TABLE t ({columns}) WITH (uri = '{self.orders.uri}');{query}")

    def shops_in_sink(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return sorted(sink.execute("SELECT shop, orders, top FROM results"))
        return []

    def stop_input(self):
        self.stopped.set()
        self.publisher.join()
        return [json.loads(line) for line in self.orders.lines]

    def assert_soon(self, read, expected):
        try:
            self.wait_for(lambda: read() == expected)
        finally:
            self.assertEqual(read(), expected)

    def assert_shops_counted(self):
        totals = collections.defaultdict(list)
        for row in self.stop_input():
            totals[row["shop"]].append(row["total"])
        expected = sorted((shop, len(own), max(own)) for shop, own in totals.items())
        self.assert_soon(self.shops_in_sink, expected)
        self.assert_results("shop,orders,top\n" + "".join("%s,%d,%d\n" % row for row in expected))


class Repartitioning(GenerationTest):
    def test_a_command_that_is_killed_before_or_after_the_switch_loses_nothing(self):
        self.start_job(("edge", "node"), partitions=2)
        self.killed_change("change.built", "--partitions", 3)
        self.assertIn("is changing the partitions",
                      self.machines[0].call("cluster", "resume", check=False).stderr)
        self.runs_with(2)
        self.killed_change("change.committed", "--partitions", 4)
        self.machines[0].end()
        self.machines[0].start()
        self.runs_with(4)
        self.change("--partitions", 3)
        self.runs_with(3)
        self.assert_all_counted()
        for machine in self.machines:
            self.assertEqual(len(list((machine.data / "generations").iterdir())), 1)
            self.assertFalse((machine.data / "partitions").exists())

    def test_a_frozen_machine_loses_its_worker_and_follows_the_switch(self):
        self.start_job(("edge", "node"), partitions=2)
        late = self.machines[1]
        command = self.start_change("change.built:1:stop", "--partitions", 3)
        os.waitid(os.P_PID, command.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        late.process.send_signal(signal.SIGSTOP)
        self.addCleanup(late.process.send_signal, signal.SIGCONT)
        self.assertEqual(len(worker_pids(late)), 1)
        command.send_signal(signal.SIGCONT)
        self.assert_ends(command, 0)
        self.progresses()
        late.process.send_signal(signal.SIGCONT)
        self.running(lambda status: late.name in {one["machine"] for one in status["partitions"]})
        self.runs_with(3)
        self.assert_all_counted()

    def test_state_that_cannot_be_divided_resumes_the_old_partitions(self):
        self.orders = NatsOrders(self, inputs=2)
        self.orders.send(100)
        self.start_cluster(roles=("edge",), partitions=2, key="customer", value="total",
                           source=self.orders.uri + self.orders.declared)
        self.until(lambda status: sum(one["records_applied"] for one in status["partitions"]))
        refused = self.change("--partitions", 1, check=False)
        self.assertIn("cannot be divided", refused.stderr)
        self.assertNotEqual(refused.returncode, 0)
        self.orders.send(100)
        self.run_alone()
        self.assert_as_alone()


class Reprocessing(GenerationTest):
    def test_a_command_that_is_killed_before_or_after_the_switch_loses_nothing(self):
        self.start_job(("edge", "node"), partitions=2)
        job = self.job(BY_SHOP)
        self.assertIn("add --reprocess", self.change("--config", job, check=False).stderr)
        self.assertRegex(self.change("--config", job, "--reprocess", "--dry-run").stdout,
                         "^reprocess: .*deletes")
        self.killed_change("change.built", "--config", job, "--reprocess")
        self.runs_with(2)
        self.killed_change("change.committed", "--config", job, "--reprocess", "--partitions", 3)
        self.machines[0].end()
        self.machines[0].start()
        self.running(lambda status: len(status["partitions"]) == 3)
        sent = len(self.orders.lines)
        self.wait_for(lambda: sum(row[1] for row in self.shops_in_sink()) > sent)
        self.assert_shops_counted()

    def test_files_get_every_output_of_the_new_job_once(self):
        self.start_job(("edge",), partitions=2)
        sink = f"csv:{self.folder}/rows.csv"
        self.change("--reprocess", "--config", self.job("SELECT customer FROM t", sink=sink))
        detached = self.sunk()
        self.assertTrue(detached)
        self.change("--reprocess", "--partitions", 1, "--config",
                    self.job("SELECT n FROM t", columns="n BIGINT", sink=sink))

        def numbers():
            return sorted(int(row["n"]) for path in self.folder.glob("rows.p*.csv")
                          for row in csv.DictReader(path.read_text().splitlines()))
        self.assert_soon(numbers, [row["n"] for row in self.stop_input()])
        self.assertEqual(self.sunk(), detached)

    def test_a_job_that_cannot_be_exact_is_refused(self):
        self.start_job(("edge",), partitions=2)
        job = self.job("SELECT sum(customer) AS n FROM t", columns="customer BIGINT")
        self.assertIn("the new job rejects",
                      self.change("--config", job, "--reprocess", check=False).stderr)
        self.progresses()
        self.stop_input()
        self.assert_all_counted()
        self.orders.client.api("STREAM.PURGE.ORDERS", seq=11)
        job = self.job(BY_SHOP)
        self.assertIn("--accept-partial",
                      self.change("--config", job, "--reprocess", check=False).stderr)
        self.change("--config", job, "--reprocess", "--accept-partial")
        self.assert_soon(lambda: sum(row[1] for row in self.shops_in_sink()),
                         len(self.orders.lines) - 10)


if __name__ == "__main__":
    unittest.main()
