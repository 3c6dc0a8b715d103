"""Reprocessing asks for confirmation if retention deletes records that a file sink needs."""
import contextlib
import csv
import json
import os
import signal
import subprocess
import time
import types
import unittest

from brokers import NatsServer
from partitioned import worker_pids
from program import PROGRAM, ProgramTest

RATE = 100  # rows per second
BACKLOG_ROWS = 10 * RATE
NEW_JOB = "--job", "foreshard.reprocessing"


class RetainedOutputs(ProgramTest):
    def setUp(self):
        super().setUp()
        broker = NatsServer(self)
        self.nats = broker.client()
        self.machine = types.SimpleNamespace(data=self.folder / "c/m0")
        self.connect = "ctl", "--connect", f"ipc://{self.machine.data}/ctl.sock"
        self.rows = 0
        self.append("in.csv", "n,padding")
        self.append("settings.toml", "[run]", 'predictor = "off"', "retain-bytes = 1",
                    f"rate = {RATE}", 'policy = "fixed:100"')
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--no-job", "--data", "c", "--config", "settings.toml",
                  "--machines", 1, "--partitions", 1, "--replica", f"jetstream:{broker.address}")

    def status(self, *job):
        return json.loads(self.call(*self.connect, "--json", *job, "status", code=None).stdout
                          or "{}")

    def deploy(self, factor):
        """The arguments of that command."""
        (self.folder / "job.sql").write_text(f"""
            CREATE TABLE t (n BIGINT, padding TEXT) WITH (path = '{self.folder}/in.csv');
            CREATE TABLE f (n BIGINT) WITH (path = '{self.folder}/out.csv');
            INSERT INTO f SELECT n * {factor} FROM t;""")
        return "deploy", "--data", self.machine.data, "job.sql"

    def add_rows(self, count, width):
        self.append("in.csv", *(f"1,{os.urandom(width // 2).hex()}" for _ in range(count)))
        self.rows += count

    def written(self):
        return [row["n"] for row in csv.DictReader(self.read("out.p0.csv").splitlines())]

    def logs(self):
        return {stream["config"]["name"]: stream["state"]
                for stream in self.nats.api("STREAM.LIST")["streams"]
                if stream["config"]["name"].endswith("p-0")}

    def start_change(self, rows):
        """Deploys a job, and starts to reprocess its rows with another query."""
        self.add_rows(rows, width=2)
        self.call(*self.deploy(2))
        self.wait_for(self.written)
        self.old_logs = set(self.logs())
        self.old_worker = worker_pids(self.machine)[0]
        self.change = self.enterContext(subprocess.Popen(
            [PROGRAM, *self.deploy(3), "--reprocess"], cwd=self.folder, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True))
        self.addCleanup(self.change.kill)

    @contextlib.contextmanager
    def paused(self, worker):
        os.kill(worker, signal.SIGSTOP)
        try:
            yield
        finally:
            with contextlib.suppress(ProcessLookupError):  # the machine replaces a silent worker
                os.kill(worker, signal.SIGCONT)

    def keep_backlog(self):
        """Returns the new job's status."""
        status = self.status(*NEW_JOB)
        # A log is trimmed after 256 messages or 1 MiB. Wide rows depend less on the machine.
        self.add_rows(max(0, status.get("records_applied", 0) + BACKLOG_ROWS - self.rows), 10_000)
        return status

    def feed_until_trimmed(self):
        """Keeps the new job from catching up until its log has lost the first records."""
        self.wait_for(lambda: self.keep_backlog().get("records_applied"))
        name, = set(self.logs()) - self.old_logs
        end = self.logs()[name]["last_seq"]
        self.wait_for(lambda: self.keep_backlog() and self.logs()[name]["first_seq"] > end)

    def assert_refused(self):
        output = self.change.communicate(timeout=300)[0]
        self.assertNotEqual(self.change.returncode, 0, output)
        self.assertIn("only new outputs", output)
        kept = self.status()["job"]
        self.assertEqual((kept["version"], kept["task"]["needs_partial"]), (1, True))

    def test_log_that_is_trimmed_during_the_catch_up(self):
        self.start_change(BACKLOG_ROWS // 2)
        self.wait_for(lambda: self.keep_backlog().get("records_applied"))
        # The new job repeats its status, as on a busy machine, although it has not caught up.
        flags = [*NEW_JOB, "--job-data", str(self.machine.data / "next")]
        with self.paused(worker_pids(self.machine, flags)[0]):
            time.sleep(2.5)
        self.feed_until_trimmed()

        self.assert_refused()
        done = self.call(*self.deploy(3), "--reprocess", "--accept-partial")
        self.assertEqual(done.stdout, "version 2 is running\n")

    def test_log_that_is_trimmed_by_the_last_rows(self):
        self.start_change(RATE)
        # The change cannot finish while the old job's sources cannot be stopped.
        self.wait_for(lambda: self.status(*NEW_JOB).get("partitions"))
        with self.paused(self.old_worker):
            self.wait_for(lambda: "has caught up" in json.dumps(self.status()["job"]["task"]))
            self.keep_backlog()
        self.feed_until_trimmed()

        self.assert_refused()
        self.wait_for(lambda: self.written() == ["2"] * self.rows)


if __name__ == "__main__":
    unittest.main()
