"""A cluster reads its sources again, ends its tasks and deletes its old generations by itself."""
import json
import os
import signal
import subprocess
import types
import unittest

from partitioned import KafkaOrders, NatsOrders, worker_pids
from program import PROGRAM, ProgramTest, rows_of

COLUMNS = "(n BIGINT, shop TEXT, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)"


class Upkeep(ProgramTest):
    def setUp(self):
        super().setUp()
        self.orders, self.data = NatsOrders(self, keyed=False), self.folder / "c/m0"
        self.orders.send(300)
        self.append("job.sql", f"CREATE TABLE t {COLUMNS} WITH (uri = '{self.orders.uri}');",
                    "CREATE MATERIALIZED VIEW a AS SELECT count(*) FROM t;")
        self.addCleanup(self.call, "stop", "--data", "c")

    def up(self, *flags):
        self.call("start", "--data", "c", "--sql", "job.sql", "--machines", 1,
                  "--partitions", 1, *flags)
        self.await_view("a", [["300"]])

    def settings(self, *flags):
        return self.call("cluster", "settings", "--data", self.data, *flags)

    def await_view(self, view, expected):
        def rows():
            done = self.call("results", "--data", self.data, "--view", view, code=None)
            return sorted(rows_of(done.stdout)[1:])
        try:
            self.wait_for(lambda: rows() == expected)
        finally:
            self.assertEqual(rows(), expected)

    def test_new_views_get_the_input_that_only_the_brokers_have(self):
        others = KafkaOrders(self, keyed=False)
        others.send(300)
        self.append("job.sql", f"CREATE TABLE u {COLUMNS} WITH (uri = '{others.uri}');",
                    "CREATE MATERIALIZED VIEW b AS SELECT count(*) FROM u;")
        self.up("--replica", f"jetstream:nats://{self.orders.server.address}")
        self.await_view("b", [["300"]])
        self.settings("--partitions", 4)
        for view, query in {
                "windows": "SELECT min(n), count(*) FROM tumble(u, ts, INTERVAL '100' SECOND) "
                           "GROUP BY window_start",
                "pairs": "SELECT count(*) FROM t JOIN u USING (n)"}.items():
            self.append("job.sql", f"CREATE MATERIALIZED VIEW {view} AS {query};")
            self.assertIn(f"{view} is computed from the source of",
                          self.settings("--sql", "job.sql").stderr)
            self.orders.send(75)
            others.send(75)

        for view in ("a", "b", "pairs"):
            self.await_view(view, [["450"]])
        self.await_view("windows", [[str(first), "100"] for first in range(0, 400, 100)])

    def test_only_three_replaced_generations_stay(self):
        def generations():
            names = self.orders.client.api("STREAM.NAMES")["streams"]
            return {name.split("_")[1] for name in names if name.startswith("FS_")}
        self.up()
        first, = generations()
        for count in (2, 1, 2):
            self.settings("--partitions", count)
        self.assertIn(first, generations())

        self.settings("--partitions", 1)

        self.wait_for(lambda: first not in generations())
        self.assertEqual(len(generations()), 4)
        self.await_view("a", [["300"]])
        status = json.loads(self.call("cluster", "status", "--data", self.data, "--json").stdout)
        self.assertEqual(set(status["retained_input_max"].values()), {256 << 20})

    def test_a_task_ends_with_the_cluster_and_its_half_backup_is_deleted(self):
        self.up()
        os.kill(worker_pids(types.SimpleNamespace(data=self.data))[0], signal.SIGSTOP)
        back_up = ["ctl", "--connect", f"ipc://{self.data}/ctl.sock", "job", "backup"]
        client = self.enterContext(subprocess.Popen([PROGRAM, *back_up], stderr=subprocess.DEVNULL))
        self.addCleanup(client.kill)
        self.wait_for(lambda: any(self.data.glob("backups/*/LOCK")))
        lock, = self.data.glob("tasks/*/lock")
        os.kill(int(lock.read_text()), signal.SIGSTOP)

        self.call("stop", "--data", "c", "--timeout", 5)

        self.assertEqual(subprocess.call(["flock", "-n", lock, "true"]), 0)
        self.call("start", "--data", "c")
        self.assertEqual(client.wait(120), 1)
        self.call(*back_up)
        self.assertEqual([(one / "BACKUP").exists() for one in self.data.glob("backups/*v1")],
                         [True])


if __name__ == "__main__":
    unittest.main()
