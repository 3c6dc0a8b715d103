"""`foreshard start` and `stop`: a complete cluster on this computer."""
import collections
import contextlib
import json
import os
import pathlib
import re
import shlex
import signal
import socket
import subprocess
import time
import unittest
import urllib.request
from base64 import b64encode

from partitioned import NatsOrders
from postgres import BIN
from program import PROGRAM, ProgramTest, reserve_port, rows_of

QUERY = "SELECT customer, count(*) AS orders, sum(total) AS spent FROM orders GROUP BY customer;"


def totals(orders):
    sums = collections.defaultdict(list)
    for customer, total in orders:
        sums[customer].append(total)
    return [["customer", "orders", "spent"],
            *([name, str(len(sums[name])), str(sum(sums[name]))] for name in sorted(sums))]


class ClusterUp(ProgramTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.cluster = self.folder / "foreshard-cluster"
        self.addCleanup(self.down, code=None)
        (self.folder / "orders").mkdir()
        self.orders = []
        self.send(300)
        self.write_job("path = 'orders', format = 'jsonl'")

    def write_job(self, options, query=QUERY):
        (self.folder / "job.sql").write_text(
            f"CREATE TABLE orders (customer TEXT, total INTEGER) WITH ({options});\n{query}\n")

    def send(self, count):
        for n in range(len(self.orders), len(self.orders) + count):
            self.orders.append((f"c{n * n % 31}", 1 + n % 13))
            row = dict(zip(("customer", "total"), self.orders[-1]))
            self.append(f"orders/{n % 7}.jsonl", json.dumps(row))

    def up(self, *flags, code=0):
        return self.call("start", *flags, code=code)

    def start_up(self, *flags, folder=None):
        process = self.enterContext(subprocess.Popen(
            [PROGRAM, "start", *map(str, flags)], cwd=folder or self.folder, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.terminate)
        return process

    def finish_up(self, process, code=0):
        errors = process.communicate(timeout=120)[1]
        self.assertEqual(process.returncode, code, errors)
        return errors

    def down(self, code=0):
        done = self.call("stop", "--data", self.cluster, code=code)
        self.wait_for(lambda: not self.processes())
        return done

    def processes(self):
        """The ids of the machines and of the broker, by their file in the cluster's folder."""
        found = {}
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                words = path.read_text("latin-1").split("\0")
                files = [word for word in words if word.startswith(f"{self.cluster}/")]
                if files and "--worker" not in words:
                    found[pathlib.Path(files[0]).name] = int(path.parent.name)
        return found

    def script(self, text):
        path = self.folder / "broker"
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return path

    def assert_results(self, orders):
        seen = []

        def matches():
            seen[:] = rows_of(self.call("results", "--data", self.cluster / "m0", code=None).stdout)
            return seen == totals(orders)
        try:
            self.wait_for(matches)
        finally:
            self.assertEqual(seen, totals(orders))

    def test_a_shuffling_job_is_exact_across_down_and_up(self):
        done = self.up("--sql", "job.sql")
        self.assertIn("the job shuffles", done.stderr)
        printed = {label: shlex.split(command)
                   for label, command in re.findall(r"(?m)^  (\w+): +(.*)$", done.stdout)}
        status = json.loads(self.call(*printed["Status"][1:], "--json").stdout)
        self.assertCountEqual([(one["machine"], one["state"]) for one in status["partitions"]],
                              [("m0", "running"), ("m1", "running"), ("m2", "running")])
        self.assertEqual([one["epoch"] for one in status["partitions"]], [1] * 3)  # none has moved
        self.assertEqual(printed["Results"][1:], ["results"])
        self.assertEqual(printed["Console"][1:], ["--connect", f"ipc://{self.cluster}/m0/ctl.sock"])
        self.assert_results(self.orders)
        running = self.processes()
        self.assertCountEqual(running, ["m0", "m1", "m2", "nats.conf"])
        self.assertEqual([os.getsid(pid) for pid in running.values()], list(running.values()))

        self.up("--sql", "job.sql", "--machines", 3)
        self.assertEqual(self.processes(), running)

        self.assertNotIn("killed", self.call(*printed["Stop"][1:]).stderr)
        self.wait_for(lambda: not self.processes())
        self.send(200)
        # The job's relative path still starts where the cluster was created.
        self.finish_up(self.start_up("--data", self.cluster, folder=self.folder / "orders"))
        self.assert_results(self.orders)

    def serve(self, data):
        process = self.enterContext(
            subprocess.Popen([PROGRAM, "serve", "--data", data], cwd=self.folder))
        self.addCleanup(process.terminate)
        return process

    def partition_count(self):
        return len(json.loads(self.call("status", "--json").stdout)["partitions"])

    def test_a_single_file_gets_one_partition(self):
        self.write_job("path = 'orders/0.jsonl'")
        self.up("--sql", "job.sql", "--machines", 2)
        self.assertEqual(self.partition_count(), 1)

    def test_the_first_deployed_job_gets_a_partition_for_each_machine_that_can_read(self):
        self.up("--machines", 2)
        self.call("deploy", "job.sql")
        self.assert_results(self.orders)
        self.assertEqual(self.partition_count(), 2)

    def test_the_first_machine_keeps_an_encrypted_broker_running(self):
        first, second = self.cluster / "m0", self.cluster / "m1"
        self.cluster.mkdir()
        token = self.call("cluster", "init", "--data", first, "--name", "m0", "--sql", "job.sql",
                          "--address", f"127.0.0.1:{reserve_port()}").stdout.strip()
        machine = self.serve(first)
        self.call("cluster", "join", "--data", second, "--name", "m1", "--token", token)
        self.assert_results(self.orders)
        port = re.search(r"@127.0.0.1:(\d+)", (first / "broker/address").read_text())[1]
        with socket.create_connection(("127.0.0.1", int(port))) as client:
            greeting = json.loads(client.makefile().readline().removeprefix("INFO"))
        self.assertTrue(greeting["tls_required"] and greeting["auth_required"])
        self.assertIn("runs the cluster's private broker",
                      self.call("cluster", "leave", "--data", first, code=2).stderr)

        os.kill(int((first / "broker/nats.pid").read_text()), signal.SIGKILL)
        self.send(100)
        self.assert_results(self.orders)

        machine.kill()
        machine.wait()
        self.wait_for(lambda: not self.processes())
        machine = self.serve(first)
        self.send(100)
        self.assert_results(self.orders)
        machine.terminate()
        self.assertEqual(machine.wait(120), 0)
        self.assertRaises(ConnectionRefusedError, socket.create_connection,
                          ("127.0.0.1", int(port)))

    def push(self, host, port, number):
        """Whether the machine has stored the row."""
        password = self.read("foreshard-cluster/pgpass").strip().split(":")[-1]
        request = urllib.request.Request(
            f"http://{host}:{port}/tables/t", json.dumps({"n": number}).encode(),
            {"Content-Type": "application/json", "Idempotency-Key": str(number),
             "Authorization": "Basic " + b64encode(f"operator:{password}".encode()).decode()})
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with contextlib.suppress(OSError), direct.open(request, timeout=120) as reply:
            return reply.status == 200
        return False

    def test_the_printed_address_survives_a_machine_and_a_restart_keeps_the_listeners(self):
        def start(*flags):
            done = self.call("start", *flags)
            return re.search(r"SQL: +(.*)", done.stdout)[1], done.stderr

        def await_answer(command, statement, answer):
            words = command.replace(" psql ", f" {BIN}/psql ") + " -XAtq -v ON_ERROR_STOP=1"
            self.wait_for(lambda: subprocess.run(
                words, shell=True, input=statement, capture_output=True, text=True,
                timeout=120).stdout == f"{answer}\n")

        port, total = reserve_port(), "SELECT sum(n) FROM t"
        printed, _ = start("--http-listen", f"127.0.0.1:{port}")
        hosts = re.search(r" -h (\S+)", printed)[1]
        self.assertEqual(hosts, "127.0.0.1,127.1.0.1,127.2.0.1")
        await_answer(printed, "CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (1);"
                     + total, 1)

        os.kill(self.processes()["m0"], signal.SIGKILL)
        self.wait_for(lambda: "m0" not in self.processes())
        await_answer(printed, "INSERT INTO t VALUES (2) ON CONFLICT DO NOTHING;" + total, 3)
        self.wait_for(lambda: self.push("127.2.0.1", port, 4))

        again, warnings = start("--pg-listen", f"127.0.0.1:{reserve_port()}")
        self.assertEqual(again, printed)
        self.assertIn("--pg-listen is not applied", warnings)
        self.wait_for(lambda: self.push("127.0.0.1", port, 8))
        await_answer(printed.replace(hosts, "127.0.0.1"), total, 15)

        self.down()
        self.assertEqual(start()[0], printed)
        self.wait_for(lambda: self.push("127.1.0.1", port, 16))
        await_answer(printed, total, 31)
        self.down()
        start("--http-listen", "off")
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", port))

    def test_a_machine_without_the_role_control_takes_rows_and_refuses_definitions(self):
        printed = re.search(r"SQL: +(.*)", self.call("start", "--machines", 2).stdout)[1]

        def run(host, statement):
            words = printed.replace(" psql -h 127.0.0.1,127.1.0.1 ", f" {BIN}/psql -h {host} ")
            return subprocess.run(words + " -XAtq", shell=True, input=statement,
                                  capture_output=True, text=True, timeout=120)

        self.assertEqual(run("127.0.0.1", "CREATE TABLE t (n int PRIMARY KEY)").stderr, "")
        self.wait_for(lambda: run("127.1.0.1", "INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING;"
                                  "TABLE t").stdout == "1\n")
        self.assertIn("lacks the role control", run("127.1.0.1", "DROP TABLE t").stderr)

    def test_a_start_that_is_interrupted_during_a_join_resumes(self):
        process = self.start_up("--sql", "job.sql")
        while not (self.cluster / "m1").exists() and process.poll() is None:
            time.sleep(0.002)
        process.send_signal(signal.SIGINT)
        process.communicate(timeout=120)
        self.up()
        self.assert_results(self.orders)

    def test_only_missing_processes_start_and_nothing_is_overwritten(self):
        self.up("--sql", "job.sql", "--machines", 2, "--partitions", 1)
        running = self.processes()
        os.kill(running.pop("m1"), signal.SIGKILL)
        self.wait_for(lambda: self.processes() == running)
        self.write_job("path = 'orders', format = 'jsonl'", QUERY.replace("sum(", "max("))
        for flags, cause in ((("--sql", "job.sql"), "a different job"),
                             (("--machines", 3), "has --machines 2"),
                             (("--partitions", 2), "has --partitions 1"),
                             (("--replica", f"jetstream:127.0.0.1:{reserve_port()}"),
                              "another broker")):
            self.assertIn(cause, self.up(*flags, code=2).stderr)
        self.assertEqual(self.processes(), running)

        self.up()
        restarted = self.processes()
        self.assertTrue(restarted.pop("m1"))
        self.assertEqual(restarted, running)
        self.assert_results(self.orders)

    def test_a_reused_pid_is_left_alone_and_a_failed_start_is_undone(self):
        self.up("--sql", "job.sql", "--machines", 1)
        status = self.call("cluster", "status", "--json", "--data", self.cluster / "m0").stdout
        host, port = json.loads(status)["machines"][0]["address"].split(":")
        self.down()
        bystander = self.enterContext(subprocess.Popen(["cat"], stdin=subprocess.PIPE))
        for name in "m0/LOCK", "nats.pid":
            (self.cluster / name).write_text(f"{bystander.pid}\n")

        self.assertIn("is not running", self.down().stderr)
        with socket.create_server((host, int(port))):
            errors = self.up(code=1).stderr
        self.assertRegex(errors, rf"machine m0 exited with code \d \(.*{port}.*\): see .*/m0\.log")
        self.assertEqual(self.processes(), {})
        bystander.communicate()
        self.assertEqual(bystander.returncode, 0)

    def test_concurrent_calls_start_one_cluster_on_the_broker_of_the_source(self):
        orders = NatsOrders(self, inputs=1)
        self.addCleanup(self.down)  # before that broker stops
        orders.send(50)
        self.write_job(f"uri = '{orders.uri}'")
        for process in [self.start_up("--sql", "job.sql", "--machines", 1) for _ in range(2)]:
            self.finish_up(process)
        self.assertEqual(list(self.processes()), ["m0"])
        self.assert_results([(row["customer"], row["total"])
                             for row in map(json.loads, orders.lines)])

    def test_invalid_input_creates_nothing(self):
        self.assertIn("install the package nats-server",
                      self.up("--nats-server", "missing", code=2).stderr)
        self.assertIn("install the package nats-server",
                      self.up("--sql", "job.sql", "--nats-server", "missing", code=2).stderr)
        self.assertIn("was not created by",
                      self.up("--sql", "job.sql", "--data", "orders", code=2).stderr)
        self.write_job("path = 'orders', format = 'jsonl'", "SELECT unknown_column FROM orders;")
        self.assertIn("unknown_column", self.up("--sql", "job.sql", code=2).stderr)
        self.assertIn("there is no cluster", self.down(code=None).stderr)
        self.assertFalse(self.cluster.exists())
        self.assertEqual(len(list((self.folder / "orders").iterdir())), 7)

    def test_a_broker_that_fails_or_hangs_is_quoted(self):
        flags = ("--sql", "job.sql", "--nats-server")
        self.assertIn("nats-server exited with code 7 (no space)",
                      self.up(*flags, self.script("echo no space; exit 7"), code=1).stderr)
        hanging = self.script("echo loading; exec sleep 600")
        self.assertRegex(self.up(*flags, hanging, "--timeout", 1, code=1).stderr,
                         r"nats-server is not listening.*: see .*/nats\.log")

    def test_an_interrupt_stops_what_has_started(self):
        hanging = self.script("echo loading; exec sleep 600")
        process = self.start_up("--sql", "job.sql", "--nats-server", hanging)
        self.wait_for(lambda: self.read("foreshard-cluster/nats.log")
                      and self.read("foreshard-cluster/nats.pid"))
        broker = int(self.read("foreshard-cluster/nats.pid"))
        process.send_signal(signal.SIGINT)
        self.assertIn("interrupted", self.finish_up(process, code=1))
        self.assertFalse(pathlib.Path(f"/proc/{broker}").exists())

    def test_down_kills_a_process_that_outlasts_the_timeout(self):
        stubborn = self.script("trap '' TERM; echo loading; exec sleep 600")
        process = self.start_up("--sql", "job.sql", "--nats-server", stubborn)
        self.wait_for(lambda: self.read("foreshard-cluster/nats.log")
                      and self.read("foreshard-cluster/nats.pid"))
        process.kill()
        process.wait()
        self.assertIn("nats-server did not stop within --timeout and is killed",
                      self.call("stop", "--timeout", 1).stderr)
        self.assertIn("is not running", self.down().stderr)


if __name__ == "__main__":
    unittest.main()
