"""A SQL job with steady input and a webhook, in one process or on a cluster."""
import contextlib
import http.server
import json
import os
import subprocess
import threading
import time
import unittest.mock

from machines import Machine
from partitioned import NatsOrders, PartitionedTest
from postgres import BIN

TABLE = """CREATE TABLE t (n BIGINT, buyer BIGINT, cost BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (uri = '{uri}', idle = '1h');
"""
COUNTS = "SELECT buyer, count(*) AS orders FROM t GROUP BY buyer"


class Webhook(http.server.ThreadingHTTPServer):
    """Answers with `status`, and keeps the notifications that it has accepted."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            status = self.server.status
            (self.server.received if status == 200 else self.server.refused).append(body)
            self.send_response(status)
            self.end_headers()

        def log_message(self, *_):
            pass

    def __init__(self, test):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.status, self.received, self.refused = 200, [], []
        self.url = f"http://127.0.0.1:{self.server_port}/secret-path"
        threading.Thread(target=self.serve_forever, daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def about(self, code, state="firing"):
        return [one for one in self.received if one["state"] == state
                and code in [cause["code"] for cause in one["incident"]["causes"]]]


class AlertingTest(PartitionedTest):
    ON_CLUSTER = False
    JOB: tuple[str, ...] = ()  # the flags that select the job

    def setUp(self):
        super().setUp()
        self.webhook, self.orders = Webhook(self), NatsOrders(self, inputs=3)
        self.rate, self.inputs, self.sent, self.own_hosts = 200, [0, 1, 2], 0, self.hosts(3)
        self.change = lambda row: row

    def begin(self, query=COUNTS, **settings):
        self.settings = {"query": TABLE.format(uri=self.orders.uri) + query, "predictor": None,
                         "sink": f"jsonl:{self.folder}/out.jsonl", "alert_to": self.webhook.url,
                         "alert_name": "shop"} | settings
        if self.ON_CLUSTER:
            self.start_job()
        else:
            self.start_engine()
        self.sender = threading.Thread(target=self.send, daemon=True)
        self.sender.start()
        self.addCleanup(self.stop_input)
        self.wait_for(lambda: (self.ask("status") or {}).get("records_applied"))

    def start_job(self):
        self.start_cluster(roles=("edge",) * 3, hosts=self.own_hosts, **self.settings)

    def start_engine(self):
        self.engine = self.clients.spawn(
            self.program, "run", "--config", self.write_job(**self.settings), "--listen",
            self.endpoint, "--data", self.own_hosts[0].folder / "data")

    def send(self):
        due = time.monotonic()
        with contextlib.suppress(OSError):  # a test may kill the broker
            while rate := self.rate:
                numbers = range(self.sent, self.sent + rate // 10)
                rows = [self.change({"n": n, "buyer": n, "cost": 1, "ts": int(time.time())})
                        for n in numbers]
                inputs = self.inputs
                for first, place in enumerate(inputs):
                    self.orders.write(place, list(map(json.dumps, rows[first::len(inputs)])))
                self.sent, due = numbers.stop, due + 0.1
                time.sleep(max(0, due - time.monotonic()))

    def stop_input(self):
        self.rate = 0
        self.sender.join()

    def ctl(self, *words):
        if not self.ON_CLUSTER:
            return super().ctl(*words)
        if words[0] == "status":
            words = (*self.JOB, *words)
        return next(one for one in self.machines if one.runs()).ctl(*words, check=False)

    def ask(self, *words):
        done = self.ctl(*words, "--json")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def notified(self, code, state="firing"):
        return self.wait_for(lambda: self.webhook.about(code, state), 90)[0]


class NamedJobAlerting(AlertingTest):
    """The job has the name `watched`, and runs beside a deployed job without input."""
    ON_CLUSTER = True
    FROM_FILE = True

    def start_job(self):
        operators = self.folder / "operators"
        operators.touch(0o600)
        operators.write_text("admin:secret\n")
        start = Machine.start
        self.enterContext(unittest.mock.patch.object(Machine, "start", lambda one: start(
            one, "--pg-listen", one.host.at("pg"), "--pg-operators", operators)))
        statements = self.statements()
        self.orders.client.stream("IDLE", "idle.*")
        idle = self.orders.uri.replace("ORDERS", "IDLE").replace("orders.", "idle.")
        self.settings |= {"query": TABLE.format(uri=idle) + COUNTS,
                          "sink": f"jsonl:{self.folder}/idle.jsonl"}
        super().start_job()
        address = f"host=127.0.0.1 port={self.own_hosts[0].port('pg')} user=admin"
        subprocess.run([f"{BIN}/psql", "-Xq", address, "-c", statements], check=True,
                       env=os.environ | {"PGPASSWORD": "secret"})
        self.JOB = ("--job", "watched")

    def statements(self):
        declarations, _, query = self.settings["query"].rpartition(";\n")
        options, sink = "partitions = 3", f"uri = '{self.settings['sink']}'"
        if memory := self.settings.get("state_memory"):
            options += f", state_memory = '{memory}'"
        if not self.FROM_FILE:
            return f"{declarations}; CREATE SINK watched WITH ({sink}, {options}) AS {query}"
        text = f"{declarations};\nCREATE TABLE sunk WITH ({sink}); INSERT INTO sunk {query}"
        return f"CREATE JOB watched WITH ({options}) AS '" + text.replace("'", "''") + "'"
