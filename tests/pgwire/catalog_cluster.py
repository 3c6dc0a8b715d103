"""A cluster without a job, and its operator's connections."""
import json
import re
import subprocess
import unittest.mock
import urllib.error
import urllib.request
from base64 import b64encode

import psycopg
from brokers import NatsServer
from machines import Machine
from partitioned import PartitionedTest
from postgres import BIN
from program import ProgramTest, reserve_port


class OperatorClient:
    """For a test that has a connection `db`."""

    def rows(self, query, *values, on=None):
        cursor = (on or self.db).execute(query, values or None)
        return cursor.fetchall() if cursor.description else cursor.statusmessage

    def await_rows(self, query, expected):
        try:
            self.wait_for(lambda: self.rows(query) == expected)
        finally:
            self.assertEqual(self.rows(query), expected)

    def assert_fails(self, state, query, *values, on=None):
        with self.assertRaises(psycopg.Error) as raised:
            self.rows(query, *values, on=on)
        self.assertEqual(raised.exception.sqlstate, state, raised.exception)
        return str(raised.exception)

    def jobs(self):
        cursor = self.db.cursor(row_factory=psycopg.rows.namedtuple_row)
        return {job.name: job for job in cursor.execute("SHOW JOBS")}


class CatalogTest(OperatorClient, ProgramTest):
    """Uses `foreshard start`."""
    maxDiff = None
    MACHINES = 1

    def setUp(self):
        super().setUp()
        self.cluster, self.http_port = self.folder / "foreshard-cluster", reserve_port()
        self.endpoint = f"ipc://{self.cluster}/m0/ctl.sock"
        self.addCleanup(self.call, "stop")
        self.start_cluster()

    def start_cluster(self, *flags):
        self.printed = self.call("start", "--machines", self.MACHINES, "--http-listen",
                                 f"127.0.0.1:{self.http_port}", *flags).stdout
        _, self.port, _, _, self.password = self.read("foreshard-cluster/pgpass").strip().split(":")
        self.db = self.connect()

    def operate(self, *words, command="ctl"):
        """The output of a command that must succeed.

        A new worker answers queries before its first report has reached the coordinator, which
        refuses commands for the partition until then.
        """
        def answer():
            done = self.call(command, "--connect", self.endpoint, *words, code=None)
            return "is starting: try again in a moment" not in done.stderr and done
        done = self.wait_for(answer)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def restart_cluster(self):
        self.call("stop")
        self.start_cluster()

    def connect(self, user="operator", password=None, **options):
        connection = psycopg.connect(host="127.0.0.1", port=self.port, user=user, dbname="shop",
                                     password=password or self.password,
                                     **{"autocommit": True} | options)
        self.addCleanup(connection.close)
        return connection

    def psql(self, script):
        """Runs the command that `start` has printed."""
        command = re.search(r"SQL: +(.*)", self.printed)[1].replace(" psql ", f" {BIN}/psql ")
        done = subprocess.run(command + " -XAtq -v ON_ERROR_STOP=1", shell=True, input=script,
                              capture_output=True, text=True, timeout=120, cwd=self.folder)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def authorization(self, login=None):
        return "Basic " + b64encode((login or f"operator:{self.password}").encode()).decode()

    def post(self, table, body, kind="application/json", login=None, **headers):
        """The status and the reply."""
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.http_port}/tables/{table}", body.encode(),
            {"Content-Type": kind, "Authorization": self.authorization(login)} | headers)
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(request, timeout=120) as reply:
                return reply.status, json.load(reply)
        except urllib.error.HTTPError as refusal:
            with refusal:
                return refusal.code, json.load(refusal)


class JobsTest(OperatorClient, PartitionedTest):
    """Machines that a test can kill one by one, on a broker of their own."""
    MACHINES = 3

    def start_broker(self, hosts):
        """Its URI."""
        self.broker = NatsServer(self)
        return f"jetstream:{self.broker.address}"

    def setUp(self):
        super().setUp()
        operators = self.folder / "operators"
        operators.touch(0o600)
        operators.write_text("admin:secret\n")
        start = Machine.start
        self.enterContext(unittest.mock.patch.object(Machine, "start", lambda one: start(
            one, "--pg-listen", one.host.at("pg"), "--pg-operators", operators)))
        hosts = self.hosts(self.MACHINES)
        replica = self.start_broker(hosts)
        for host in hosts:
            if self.machines:
                self.add(host, "edge,node").start()
                continue
            machine = Machine(host, "m0", "edge,node")
            self.token = machine.call("cluster", "init", "--no-job", "--partitions", 1, "--replica",
                                      replica, *machine.identity()).stdout
            self.machines.append(machine.start())
        self.whole()
        self.db = self.client(self.machines[0])

    def whole(self, seconds=60):
        return self.until(lambda status: sum(one["role"] != "learner"
                                             for one in status["raft"]["members"])
                          == self.MACHINES)

    @staticmethod
    def open(machine):
        return psycopg.connect(host="127.0.0.1", port=machine.host.port("pg"), user="admin",
                               password="secret", autocommit=True)

    def client(self, machine):
        def attempt():
            try:
                return self.open(machine)
            except psycopg.OperationalError:
                return None
        return self.enterContext(self.wait_for(attempt))

    def await_running(self):
        live = {one.name for one in self.machines if one.runs()}
        self.wait_for(lambda: all(job.state == "running" and set(job.machines.split(", ")) <= live
                                  for job in self.jobs().values()))
