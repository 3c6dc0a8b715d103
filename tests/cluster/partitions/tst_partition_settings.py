"""`cluster settings` changes the sinks, lateness and keep of a running partitioned cluster."""
import collections
import contextlib
import csv
import json
import os
import shutil
import signal
import sqlite3
import unittest

from partitioned import NatsOrders, PartitionedTest, worker_pids

SELECT = "SELECT customer, count(*) AS orders, sum(total) AS spent FROM t GROUP BY customer"


class SettingsTest(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.job = {"query": "CREATE TABLE t (customer TEXT, total BIGINT) "
                             f"WITH (uri = '{self.orders.uri}');" + SELECT}
        self.table, self.file = f"sqlite:{self.folder}/out.db", f"csv:{self.folder}/out.csv"

    def change(self, *flags, check=True, **more):
        """Returns when the machine's own copy of the settings is the new one."""
        machine = self.machines[0]
        before = (machine.data / "roster").read_bytes()
        done = machine.call("cluster", "settings", "--config", self.write_job(**self.job | more),
                            *flags, check=check)
        if done.returncode == 0 and not flags:
            self.wait_for(lambda: (machine.data / "roster").read_bytes() != before)
        return done

    def place(self, partition, machine):
        """The command is refused until a restarted machine is heard."""
        def is_placed():
            self.machines[0].ctl("move-partition", partition, machine.name, check=False)
            return self.owner(partition) is machine
        self.wait_for(is_placed)

    def expected(self):
        sums = collections.defaultdict(lambda: [0, 0])
        for row in map(json.loads, self.orders.lines):
            sums[row["customer"]][0] += 1
            sums[row["customer"]][1] += row["total"]
        return sorted((customer, *values) for customer, values in sums.items())

    def in_table(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return sorted(sink.execute("SELECT customer, orders, spent FROM results"))
        return []

    def files(self):
        return {path.name: path.read_text() for path in self.folder.glob("out.p?.csv")}

    @staticmethod
    def summed(changes):
        """A change that is missing or repeated leaves a row with a count other than 1."""
        rows = collections.Counter()
        for row in changes:
            key = row["customer"], int(row["orders"]), int(row["spent"])
            rows[key] += 1 if row["_op"] == "insert" else -1
        return sorted(key if count == 1 else (*key, count) for key, count in rows.items() if count)

    def in_files(self):
        return self.summed(row for text in self.files().values()
                           for row in csv.DictReader(text[:text.rfind("\n") + 1].splitlines()))

    def in_subjects(self):
        return self.summed(json.loads(one.value) for one in self.orders.client.read("OUT"))

    def send_and_expect(self, *sinks, count=200):
        self.orders.send(count)
        for read in sinks:
            try:
                self.wait_for(lambda: read() == self.expected())
            finally:
                self.assertEqual(read(), self.expected())

    def checkpoint(self):
        def shards(partition):
            status = self.machines[0].ctl("--partition", partition, "status", "--json").stdout
            return json.loads(status)["shards"]
        self.running()
        for partition in range(2):
            for shard in shards(partition):
                self.machines[0].ctl("--partition", partition, "checkpoint", shard["id"])

    def send_and_expect_results(self):
        self.orders.send(200)
        self.assert_results("customer,orders,spent\n" + "".join(
            f"{key},{orders},{spent}\n" for key, orders, spent in self.expected()))


class SinkChanges(SettingsTest):
    def test_added_sinks_get_every_output_once_and_a_removed_one_is_left_alone(self):
        self.orders.client.stream("OUT", "out.*")
        subjects = f"nats:{self.orders.server.address}/out?mode=immediate"
        self.table, self.file = (one + "?mode=immediate" for one in (self.table, self.file))
        self.start_cluster(roles=("edge",), partitions=2, **self.job)
        self.send_and_expect_results()
        self.change(sink=self.file)
        for _ in range(20):
            self.send_and_expect(self.in_files, count=20)
        # A new machine restores only the newest batches.
        self.checkpoint()
        node = self.add(self.hosts(1)[0], "node").start()
        self.running(lambda status: len({one["machine"] for one in status["partitions"]}) == 2)

        self.change(sink=[self.file, self.table, subjects])
        self.send_and_expect(self.in_files, self.in_table, self.in_subjects)
        self.assertIn("restoring earlier records from the broker", node.said())
        self.assertNotIn("only new outputs", node.said())
        node.end()

        self.assertIn("is detached", self.change(sink=[self.table, subjects]).stderr)
        self.wait_for(lambda: self.machines[0].said().count("receives no further outputs") == 2)
        left = self.files()
        node.start()
        self.send_and_expect(self.in_table, self.in_subjects)
        self.place(0, node)
        os.kill(worker_pids(self.owner(1))[1], signal.SIGKILL)
        self.send_and_expect(self.in_table, self.in_subjects)
        self.assertEqual(self.files(), left)

        self.change(sink=[self.table, subjects, self.file])
        self.send_and_expect(self.in_files, self.in_table, self.in_subjects)
        for name, text in left.items():
            self.assertTrue(self.files()[name].startswith(text))

    def test_another_machine_completes_a_change_whose_workers_are_killed(self):
        self.start_cluster(partitions=2, sink=self.file, **self.job)
        self.send_and_expect(self.in_files)
        edge, node = self.machines
        node.end(signal.SIGTERM)
        node.environment = dict(node.host.environment, FORESHARD_CRASH_AT="change.sink.filled:1")
        node.start()
        self.place(0, node)
        self.send_and_expect(self.in_files)
        self.change(sink=[self.file, self.table])
        self.wait_for(lambda: "killed by signal 9" in node.said())
        self.send_and_expect(self.in_files, self.in_table)
        self.assertIs(self.owner(0), edge)

    def test_omitting_an_added_sink_that_refuses_rows_resumes_the_job(self):
        self.start_cluster(roles=("edge",), partitions=2, sink=self.file, **self.job)
        self.send_and_expect(self.in_files)
        with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as sink:
            sink.executescript("CREATE TABLE results (customer TEXT PRIMARY KEY, orders INTEGER, "
                               "spent INTEGER CHECK (spent < 0))")
        self.change(sink=[self.file, self.table])
        self.until(lambda status: "add sink sqlite:" in json.dumps(status["partitions"]))
        self.change(sink=self.file)
        self.send_and_expect(self.in_files)

    def start_and_delete_the_first_input(self):
        self.start_cluster(roles=("edge",), partitions=2, **self.job)
        self.send_and_expect_results()
        self.send_and_expect_results()
        machine = self.machines[0]
        machine.end(signal.SIGTERM)
        self.orders.client.api("STREAM.PURGE.ORDERS", keep=200)
        shutil.rmtree(machine.data / "partitions")
        machine.start()
        self.running()
        return machine

    def test_the_outputs_after_a_shuffle_do_not_need_the_input(self):
        self.start_and_delete_the_first_input()
        self.change(sink=self.file)
        self.send_and_expect(self.in_files)

    def test_without_the_earlier_records_a_table_gets_the_results_and_a_file_the_rest(self):
        self.orders.keyed = True
        self.job["query"] = self.job["query"].replace("');", self.orders.declared + "');")
        machine = self.start_and_delete_the_first_input()
        earlier = self.expected()
        self.change(sink=[self.table, self.file])
        self.wait_for(lambda: machine.said().count("receives only new outputs") == 2)
        self.assertEqual(self.in_table(), earlier)
        self.send_and_expect(self.in_table, count=303)
        # Every customer has a new order, which retracts a row that the files never had.
        self.wait_for(lambda: self.in_files() == sorted(
            self.expected() + [(*row, -1) for row in earlier]))
        self.change(sink=self.table)
        self.assertIn("retention has deleted records",
                      self.change(sink=[self.table, self.file], check=False).stderr)

    def test_a_refused_change_leaves_the_job_and_the_sinks_as_they_are(self):
        self.start_cluster(roles=("edge",), partitions=2, sink=self.table, **self.job)
        self.send_and_expect(self.in_table)
        workers = worker_pids(self.machines[0])
        (self.folder / "mine.p1.csv").write_text("mine\n")
        with contextlib.closing(sqlite3.connect(self.folder / "mine.db")) as mine:
            mine.executescript("CREATE TABLE results (customer TEXT, orders, spent);"
                               "INSERT INTO results VALUES ('mine', 1, 1)")
        before = (self.folder / "mine.db").read_bytes()
        for more, cause in [
                ({"sink": [self.table, f"csv:{self.folder}/mine.csv"]}, "has other contents"),
                ({"sink": [self.table, f"sqlite:{self.folder}/mine.db"]}, "mine.db"),
                ({"sink": [self.table, f"csv:{self.folder}/missing/out.csv"]}, "folder is missing"),
                ({"sink": self.file}, "none of the previous sinks remains"),
                ({"sink": self.table + "?mode=immediate"}, "another mode"),
                ({"sink": self.table, "query": self.job["query"].replace("sum(", "max(")},
                 "a different job")]:
            with self.subTest(cause):
                done = self.change(check=False, **more)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(cause, done.stderr)
        self.assertRegex(self.change("--dry-run", sink=[self.table, self.file]).stdout,
                         "^apply: sink csv:.* is added")
        self.assertRegex(self.change("--dry-run", sink=self.table).stdout, "^resume: ")
        self.send_and_expect(self.in_table)
        self.assertEqual(worker_pids(self.machines[0]), workers)
        self.assertEqual(self.files(), {})
        self.assertEqual((self.folder / "mine.p1.csv").read_text(), "mine\n")
        self.assertEqual((self.folder / "mine.db").read_bytes(), before)


class LimitChanges(SettingsTest):
    def test_a_longer_lateness_applies_from_the_change_on_after_a_move_too(self):
        def send(*seconds):
            self.orders.write(0, [json.dumps({"customer": "ann", "ts": 1_700_000_040 + n})
                                  for n in seconds])

        def assert_counts(*expected):
            def counts():
                rows = csv.DictReader(self.machines[0].call("results").stdout.splitlines())
                return tuple(int(row["count"]) for row in rows)
            try:
                self.wait_for(lambda: counts() == expected)
            finally:
                self.assertEqual(counts(), expected)

        def applied(count):
            self.running(lambda status: status["records_applied"] >= count)
        window = "window:tumbling?size=1m&lateness="
        self.orders = NatsOrders(self, inputs=1)
        self.job = {"source": self.orders.uri, "key": "customer", "time": "ts", "agg": "count"}
        self.start_cluster(partitions=1, operator=window + "0s", **self.job)
        send(1, 70, 2)
        applied(3)
        before = worker_pids(self.owner(0))
        self.assertIn("applies from now on", self.change(operator=window + "10m").stderr)
        self.running(lambda status: any(worker_pids(one) not in ({}, before) and worker_pids(one)
                                        for one in self.machines))
        # The first window stays closed, and the second now outlasts the third.
        send(3, 130, 71)
        assert_counts(1, 2, 1)
        self.move(0)
        send(4, 72)
        assert_counts(1, 3, 1)


if __name__ == "__main__":
    unittest.main()
