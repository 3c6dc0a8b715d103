"""A broker that is full, has limits or forbids what a cluster needs."""
import base64
import os
import signal
import subprocess
import time
import unittest

from brokers import NatsServer
from partitioned import PartitionedTest, worker_pids
from postgres import BIN, Postgres

MB = 1 << 20


def account(limits="", permissions=""):
    return f"""accounts {{ A {{ jetstream {{ {limits} }}
        users: [{{user: a, password: a, permissions: {{ {permissions} }} }}] }} }}
        no_auth_user: a"""


class BrokerLimitsTest(PartitionedTest):
    def start_nats(self, config):
        (self.folder / "nats.conf").write_text(config + "\n")
        self.server = NatsServer(self, "-c", self.folder / "nats.conf")
        self.nats = self.server.client()
        self.replica = f"jetstream:{self.server.address}"
        (self.folder / "in.csv").write_text("k,note\n")
        self.rows = 0
        self.job = {"source": f"csv:{self.folder}/in.csv", "key": "k"}

    def write(self, rows, keys=20):
        """A row has 1 kB that does not compress."""
        self.append("in.csv", *(f"k{i % keys},{base64.b64encode(os.urandom(750)).decode()}"
                                for i in range(rows)))
        self.rows += rows

    def counted(self):
        lines = self.machines[0].call("results", check=False).stdout.splitlines()[1:]
        return sum(int(line.split(",")[1]) for line in lines)

    def feed(self, megabytes):
        """In small batches, because recovery always needs the last 16."""
        def logged():
            return sum(one["state"]["last_seq"] for one in self.streams("_p-"))
        for _ in range(10 * megabytes):
            before = logged()
            self.write(100)
            self.wait_for(lambda: logged() > before)
        self.wait_for(lambda: self.counted() == self.rows)

    def streams(self, part=""):
        found = self.nats.api("STREAM.LIST")["streams"] or []
        return [one for one in found if part in one["config"]["name"]]

    def stored(self, part):
        return sum(one["state"]["bytes"] for one in self.streams(part))

    def try_init(self, *flags, code=2, **job):
        done = self.call("cluster", "init", "--data", "new", "--address", self.clients.at("unused"),
                         "--config", self.write_job(**self.job, **job), *flags, code=code)
        self.assertEqual((self.folder / "new").exists(), code == 0)
        return done.stderr

    def check_history(self, config, options=""):
        self.start_nats(config)
        self.start_cluster("--replica", self.replica + options, roles=("edge",), partitions=1,
                           policy="fixed:50", **self.job)
        self.feed(16)
        self.assertLess(self.stored("_p-"), 12 * MB)
        self.assertNotIn("short of space", self.machines[0].said())

    def test_history_fits_the_limit_of_the_server(self):
        self.check_history("jetstream { max_file_store: 24MB }")

    def test_history_fits_the_limit_of_the_account(self):
        self.check_history(account("max_file: 24MB"))

    def test_options_apply_to_logs_and_checkpoints(self):
        self.check_history(account("max_bytes_required: true", 'publish: ["$JS.>", "a.b.>"]'),
                           "?prefix=a.b&replicas=1&max-bytes=24MiB")
        self.assertEqual([(one["config"]["name"][:4], one["config"]["max_bytes"])
                          for one in self.streams()], [("a_b_", 24 * MB)] * 2)
        self.until(lambda status: status["partitions"][0]["log_replicas"] == 1)
        self.assertIn("replication factor of 1", self.machines[0].call("cluster", "status").stdout)

    def test_worker_starts_on_a_broker_that_another_program_has_filled(self):
        self.start_nats("jetstream { max_file_store: 24MB }")
        self.start_cluster("--replica", self.replica, roles=("edge",), partitions=1,
                           policy="fixed:50", retain_age="7d", **self.job)
        self.feed(12)
        self.machines[0].end(signal.SIGTERM)
        self.nats.stream("OTHER", "other")
        for size in 200_000, 1000, 1:
            with self.assertRaisesRegex(AssertionError, "resource"):
                for _ in range(1000):
                    self.nats.publish("other", "x" * size)

        self.machines[0].start()

        self.feed(2)
        self.assertIn("short of space", self.machines[0].said())
        self.nats.publish("other", "x" * 200_000)

    def test_backlog_may_be_larger_than_the_broker(self):
        self.start_nats("jetstream { max_file_store: 56MB }")
        self.write(1000)
        self.write(69_000, keys=1)  # the idle shards must not hold the log

        self.start_cluster("--replica", self.replica, roles=("edge",), partitions=1,
                           policy="fixed:60000", **self.job)

        self.until(lambda status: status["records_applied"] == self.rows)
        self.assertEqual(self.counted(), self.rows)

    def check_inbox(self, options, **job):
        self.start_cluster("--replica", self.replica + options, "--checkpoints",
                           f"dir:{self.folder}/checkpoints", roles=("edge",), partitions=2,
                           policy="fixed:50", **job)
        # The machine is frozen too, because it would replace a worker that hangs.
        frozen = [worker_pids(self.machines[0])[1], self.machines[0].process.pid]
        for pid in frozen:
            os.kill(pid, signal.SIGSTOP)
        try:
            self.write(60_000)
            self.wait_for(lambda: self.stored("_s-") > 10 * MB)
            stored = 0
            while stored != (stored := self.stored("_s-")):
                self.assertLess(stored, 20 * MB)
                time.sleep(1)
        finally:
            for pid in frozen:
                os.kill(pid, signal.SIGCONT)
        self.wait_for(lambda: self.counted() == self.rows)

    def test_sender_waits_for_a_frozen_receiver(self):
        self.start_nats("")
        self.check_inbox("?max-bytes=40MiB", **self.job)

    def test_sender_of_a_sql_job_waits_for_a_frozen_receiver(self):
        # A SQL job logs each row several times, so its log needs more than a stream's share.
        self.start_nats("jetstream { max_file_store: 176MB }")
        self.check_inbox("", query=f"""
            CREATE TABLE t (k TEXT, note TEXT) WITH (path = '{self.folder}/in.csv');
            CREATE MATERIALIZED VIEW v AS SELECT k, count(note), count(DISTINCT left(note, 1)) AS d
            FROM t GROUP BY k""")

    def test_init_quotes_a_refusal_and_leaves_nothing(self):
        for config, options, answer in [
                (account("max_bytes_required: true"), "", "max bytes set: add max-bytes="),
                (account("max_streams: 5"), "", "needs 6 streams"),
                (account("max_file: 24MB"), "?max-bytes=10MB", "use a lower max-bytes"),
                (account("", 'publish: ["$JS.>"]'), "", "Permissions Violation"),
                (account("", 'publish: ["$JS.>", "fs.>"]'), "", "foreshard.ck."),
                (account(), "?auth.user=a&auth.password=b", "auth.*"),
                ("", "?replicas=3", "non-clustered"),
                ("", "?prefix=a..b", "prefix is invalid"),
                ("", "?max-bytes=lots", "max-bytes is invalid"),
                ("", "?replica=3", "the options are")]:
            with self.subTest(answer):
                self.start_nats(config)
                self.assertIn(answer, self.try_init("--partitions", 2, "--replica",
                                                    self.replica + options))
                self.assertEqual(self.streams(), [])

    def test_default_cluster_is_checked_and_takes_the_options(self):
        self.start_nats(account("max_bytes_required: true", 'publish: ["$JS.>", "own.>"]'))
        self.assertIn("max bytes", self.try_init("--replica", self.replica))
        self.assertIn("max bytes",
                      self.try_init("--replica", self.replica, "--ignore-refusals", code=0))
        self.write(100)
        self.add(*self.hosts(1), "edge,node", "--replica",
                 self.replica + "?prefix=own&max-bytes=8MB", value=None, **self.job).start()
        self.until(lambda status: status["records_applied"] == 100)

    def test_servers_that_are_down_are_only_warnings(self):
        self.start_nats("")
        self.server.kill()
        sink = f"postgres:host=127.0.0.1 port={self.server.port} dbname=x?table=t"
        said = self.try_init("--partitions", 1, "--replica", self.replica, sink=sink, code=0)
        self.assertIn("the broker is not usable yet", said)
        self.assertIn("a sink is not usable yet", said)

    def test_init_refuses_a_table_that_does_not_fit_but_needs_no_password(self):
        self.start_nats("")
        server = Postgres(type(self))
        subprocess.run([BIN / "psql", "-qd", server.conninfo, "-c", "CREATE TABLE t (other int)"],
                       check=True)
        self.assertIn("a sink cannot be used",
                      self.try_init("--partitions", 1, "--replica", self.replica,
                                    sink=f"postgres:{server.conninfo}?table=t"))
        self.assertIn("no password supplied",
                      self.try_init("--partitions", 1, "--replica", self.replica, code=0,
                                    sink=f"postgres:{server.conninfo} user=ann?table=t"))


if __name__ == "__main__":
    unittest.main()
