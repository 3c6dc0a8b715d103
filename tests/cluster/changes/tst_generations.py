"""`cluster settings --partitions` and `--reprocess` while input keeps arriving. Every expected row
is computed here."""
import contextlib
import csv
import json
import os
import signal
import sqlite3
import threading
import time
import unittest

from changing import BY_SHOP, GenerationTest
from kafka_broker import KafkaBroker
from machines import Machine
from partitioned import NatsOrders, worker_pids


class Repartitioning(GenerationTest):
    def test_a_command_that_is_killed_before_or_after_the_switch_loses_nothing(self):
        self.start_job(("edge", "node"), partitions=2)
        # The command passes this point before and after it fences the old logs.
        self.assert_ends(self.start_change("change.built:2", "--partitions", 3), -signal.SIGKILL)
        abandoned = self.generations_in_broker()
        self.assertIn("is changing the partitions",
                      self.machines[0].call("cluster", "resume", check=False).stderr)
        self.runs_with(2)
        self.killed_change("change.committed", "--partitions", 4)
        self.machines[0].end()
        self.machines[0].start()
        self.runs_with(4)
        self.assertEqual((len(abandoned), len(abandoned & self.generations_in_broker())), (2, 1))
        self.change("--partitions", 3)
        self.runs_with(3)
        self.assert_all_counted()
        for machine in self.machines:
            self.wait_for(lambda data=machine.data: len(list(data.glob("generations/*"))) == 1
                          and not (data / "partitions").exists())

    def test_a_frozen_machine_loses_its_worker_and_follows_the_switch(self):
        self.start_job(("edge", "node"), partitions=2)
        late = self.machines[1]
        self.assertEqual(len(worker_pids(late)), 1)
        command = self.start_change("change.built:2:stop", "--partitions", 3)
        self.await_stop(command)
        late.process.send_signal(signal.SIGSTOP)
        self.addCleanup(late.process.send_signal, signal.SIGCONT)
        command.send_signal(signal.SIGCONT)
        self.assert_ends(command, 0)
        self.progresses()
        late.process.send_signal(signal.SIGCONT)
        self.running(lambda status: late.name in {one["machine"] for one in status["partitions"]})
        self.runs_with(3)
        self.assert_all_counted()

    def test_an_input_that_was_never_read_starts_at_its_first_message(self):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        client, self.orders.uri = self.orders.client, f"nats:{self.orders.server.address}/S{{0..1}}"
        client.api("STREAM.DELETE.ORDERS")
        client.stream("S0", "orders.0")
        self.orders.send(1)
        # The second partition waits for its stream, so it has no position.
        machine = Machine(self.hosts(1)[0], "m0", "edge", self.program)
        machine.call("cluster", "init", "--config", self.job(self.QUERY), "--partitions", 2,
                     *machine.identity(), "--ignore-refusals")
        self.machines.append(machine)
        machine.start()
        self.wait_for(self.sunk)
        command = self.start_change("change.built:2:stop", "--partitions", 3)
        self.await_stop(command)
        client.stream("S1", "orders.1")
        command.send_signal(signal.SIGCONT)
        self.assert_ends(command, 0)
        self.start_input()
        self.runs_with(3)
        self.assert_all_counted()

    def restart_worker_during_change(self, point):
        """The restart advances the processing time, which closes a window after the savepoint."""
        self.orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, **self.settings(
            "SELECT min(n) AS first_n, count(*) AS orders FROM tumble(t, p, INTERVAL '1' SECOND) "
            "GROUP BY window_start", columns="n BIGINT, p AS proctime()",
            sink=f"csv:{self.folder}/out.csv?mode=immediate"))
        self.start_input()
        self.wait_for(self.windows)
        command = self.start_change(f"{point}:stop", "--partitions", 2)
        self.await_stop(command)
        before = self.windows()
        # After the fence, the worker is restarting anyway, and may not exist at this moment.
        for pid in worker_pids(self.machines[0]).values():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        return command, before

    def windows(self):
        return sorted((int(row["first_n"]), int(row["orders"]))
                      for path in self.folder.glob("out.p*.csv")
                      for row in csv.DictReader(path.read_text().splitlines()))

    def assert_each_row_is_in_one_window(self):
        sent = len(self.stop_input())
        self.wait_for(lambda: any(first + orders == sent for first, orders in self.windows()))
        self.assertEqual(sum(orders for _, orders in self.windows()), sent)

    def test_a_batch_after_the_savepoint_abandons_the_change(self):
        command, before = self.restart_worker_during_change("change.built:1")
        self.wait_for(lambda: self.windows() != before)
        command.send_signal(signal.SIGCONT)
        self.await_line(command, "the log does not end at the savepoint")
        self.assertNotEqual(command.wait(), 0)
        self.assertEqual(len(self.generations_in_broker()), 1)
        self.assert_each_row_is_in_one_window()

    def test_a_worker_cannot_append_between_the_check_and_the_switch(self):
        command, before = self.restart_worker_during_change("change.built:2")
        self.wait_for(lambda: self.machines[0].said().count("restarting the worker") >= 4
                      or self.windows() != before)
        command.send_signal(signal.SIGCONT)
        command.communicate(timeout=200)  # on a slow machine, the change may have expired
        self.assert_each_row_is_in_one_window()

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
        self.shops_progress()
        self.assert_shops_counted()

    def await_listed(self, *jobs):
        def listed():
            done = self.machines[0].ctl("--json", "jobs", check=False)
            return done.returncode == 0 and jobs == tuple(
                (one["name"], one["machines"]) for one in json.loads(done.stdout)["jobs"])
        self.wait_for(listed)

    def test_the_new_job_runs_in_the_cluster_and_ends_with_its_command(self):
        self.start_job(("edge", "edge", "edge"), partitions=2)
        never_caught_up = self.job("""
            CREATE FUNCTION slow(n BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
                for i = 1, 1000000 do n = (n * 7 + i) % 1009 end return n $$;
            SELECT sum(slow(total)) FROM t""")
        command = self.start_change(None, "--config", never_caught_up, "--reprocess")
        reprocessing = ("foreshard.reprocessing", ["m0", "m0"])
        self.await_listed(reprocessing)
        self.assertIn("cannot be changed", self.machines[0].ctl(
            "--job", reprocessing[0], "policy", "fixed:77", check=False).stderr)
        self.machines[0].end()
        starts = self.machines[0].said().count("reprocessing: partition 1: partition=1")
        self.machines[0].start()
        self.wait_for(lambda: self.machines[0].said().count(
            "reprocessing: partition 1: partition=1") > starts)
        self.await_listed(reprocessing)
        command.kill()
        self.await_listed()
        self.runs_with(2)
        self.change("--config", self.job(BY_SHOP), "--reprocess")
        self.assertEqual(len(self.generations_in_broker()), 2)
        self.await_listed()
        self.assert_shops_counted()

    def test_a_reader_of_the_table_sees_the_old_rows_and_then_the_new_ones(self):
        self.start_job(("edge",), partitions=2)
        before = sum(row[1] for row in self.sunk())
        command = self.start_change(None, "--config", self.job(BY_SHOP), "--reprocess")
        while command.poll() is None:
            with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
                [(orders,)] = sink.execute("SELECT total(orders) FROM results")
            self.assertGreaterEqual(orders, before)
            time.sleep(0.01)
        self.assert_ends(command, 0)
        self.assert_shops_counted()

    def test_topics_that_kafka_announces_late_or_refuses_for_a_while_only_delay_the_change(self):
        kafka = KafkaBroker(self)
        self.start_on(kafka, partitions=1)
        kafka.announced_after = 20
        self.change("--partitions", 2)
        self.runs_with(2)
        self.assertNotIn("Leader not available", self.machines[0].said())

        kafka.announced_after, old = 0, set(kafka.topics)
        allowed = threading.Event()

        def refuse_new_topics(_request):
            with kafka.changed:
                kafka.forbidden = set() if allowed.is_set() else set(kafka.topics) - old
        kafka.before_response = refuse_new_topics
        command = self.start_change(None, "--config", self.job(BY_SHOP), "--reprocess")
        self.await_line(command, "the new job is retrying")
        allowed.set()
        self.assert_ends(command, 0)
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
        self.assertEqual(len(self.generations_in_broker()), 1)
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
