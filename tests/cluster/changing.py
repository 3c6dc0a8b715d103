"""A running SQL job whose partition count or query changes."""
import collections
import contextlib
import json
import os
import signal
import sqlite3
import subprocess

from moving import MovingTest
from partitioned import NatsOrders

BY_SHOP = "SELECT shop, count(*) AS orders, max(total) AS top FROM t GROUP BY shop"


class GenerationTest(MovingTest):
    def start_on(self, kafka, partitions):
        """With the logs in a stand-in for Kafka."""
        self.orders = NatsOrders(self, inputs=partitions, keyed=False)
        self.start_cluster("--replica", f"kafka:{kafka.address}", "--checkpoints",
                           f"dir:{self.folder}/checkpoints", roles=("edge",),
                           partitions=partitions, **self.settings(self.QUERY))
        self.start_input()
        self.progresses()

    def change(self, *flags, check=True):
        return self.machines[0].call("cluster", "settings", "--timeout", 90, *flags, check=check)

    def start_change(self, crash_at, *flags):
        command = subprocess.Popen(
            [self.program, "cluster", "settings", "--data", self.machines[0].data, "--timeout",
             "90", *map(str, flags)], stderr=subprocess.PIPE, text=True,
            env=os.environ | ({"FORESHARD_CRASH_AT": crash_at} if crash_at else {}))
        self.addCleanup(command.__exit__, None, None, None)
        self.addCleanup(command.kill)
        return command

    @staticmethod
    def await_stop(command):
        os.waitid(os.P_PID, command.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def generations_in_broker(self):
        """Those that have a JetStream log or repository."""
        client = self.orders.server.client()
        names = [name.split("_") for name in client.api("STREAM.NAMES")["streams"]]
        logs = {int(words[1], 16) for words in names if words[0] == "FS"}
        for words in names:
            if words[0] == "FORESHARD" and all(abs(int(words[2], 16) - one) > 99 for one in logs):
                logs.add(int(words[2], 16))
        return logs

    def await_line(self, command, text):
        said = ""
        while text not in said:
            line = command.stderr.readline()
            self.assertTrue(line, said)
            said += line

    def assert_ends(self, command, code):
        said = command.communicate(timeout=200)[1]
        self.assertEqual(command.returncode, code, said)

    def killed_change(self, point, *flags):
        self.assert_ends(self.start_change(f"{point}:1", *flags), -signal.SIGKILL)

    def runs_with(self, partitions):
        self.running(lambda status: len(status["partitions"]) == partitions)
        self.progresses()

    def settings(self, query, columns="customer TEXT, shop TEXT, total BIGINT", **settings):
        return {"sink": f"sqlite:{self.folder}/out.db", **settings,
                "query": f"CREATE TABLE t ({columns}) WITH (uri = '{self.orders.uri}');{query}"}

    def job(self, query, **settings):
        return self.write_job(**self.settings(query, **settings))

    def shops_progress(self):
        sent = len(self.orders.lines)
        self.wait_for(lambda: sum(row[1] for row in self.shops_in_sink()) > sent)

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
