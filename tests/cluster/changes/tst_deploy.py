"""A client deploys, rolls back, rescales and stops a cluster's job over its connection."""
import collections
import contextlib
import fcntl
import json
import os
import pathlib
import signal
import sqlite3
import subprocess
import types
import time
import unittest
import unittest.mock
from unittest import mock

from partitioned import NatsOrders, worker_pids
from program import PROGRAM, ProgramTest, reserve_port


class Deploy(ProgramTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.orders.send(60)
        self.cluster = self.folder / "c"
        self.machine = "m0"
        self.output = "INSERT INTO shops"
        self.addCleanup(self.call, "stop", "--data", self.cluster)

    def up(self, *settings, machines=1, partitions=1):
        self.append("settings.toml", "[run]", 'predictor = "off"', *settings)
        self.call("start", "--no-job", "--data", self.cluster, "--config", "settings.toml",
                  "--machines", machines, "--partitions", partitions)

    def ctl(self, *words, code=0):
        return self.call("ctl", "--connect", f"ipc://{self.cluster}/{self.machine}/ctl.sock",
                         *words, code=code)

    def deploy(self, *words, code=0):
        return self.call("deploy", "--connect", f"ipc://{self.cluster}/{self.machine}/ctl.sock",
                         *words, code=code)

    def json(self, *words):
        return json.loads(self.ctl("--json", *words, code=None).stdout or "{}")

    def refusal(self, action, *words):
        done = (self.deploy(*words, code=None) if action == "deploy"
                else self.ctl("job", action, *words, code=None))
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def job(self, aggregate="sum", more="", options=""):
        (self.folder / "job.sql").write_text(f"""-- Per shop.
            CREATE TABLE t (shop TEXT, total BIGINT) WITH (connector = 'nats', stream = 'ORDERS',
                url = '{self.orders.server.address}', subject = '{self.orders.subjects}'{options});
            CREATE TABLE shops (shop TEXT PRIMARY KEY, n BIGINT)
                WITH (connector = 'sqlite', path = '{self.folder}/out.db');
            {self.output} SELECT shop, {aggregate}(total) AS n FROM t GROUP BY shop; {more}""")
        return "job.sql"

    def sink(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return dict(sink.execute("SELECT shop, n FROM shops"))
        return {}

    def assert_sink(self, aggregate):
        totals = collections.defaultdict(list)
        for row in map(json.loads, self.orders.lines):
            totals[row["shop"]].append(row["total"])
        expected = {shop: aggregate(values) for shop, values in totals.items()}
        try:
            self.wait_for(lambda: self.sink() == expected)
        finally:
            self.assertEqual(self.sink(), expected)

    def changes(self):
        return [(one["change"], one["actor"]) for one in self.json("job", "versions")["versions"]]

    def kill(self, machine):
        os.kill(int((self.cluster / machine / "LOCK").read_text().split()[0]), signal.SIGKILL)

    def await_bookmarks(self):
        """A reader stores only after up to 12 s that it has passed another subject's messages."""
        time.sleep(13)

    def await_partitions(self, condition):
        self.wait_for(lambda: (rows := self.json("status").get("partitions"))
                      and all(map(condition, rows)))

    def test_a_job_is_deployed_changed_and_rolled_back_while_the_leader_stays_dead(self):
        self.up(machines=3, partitions=2)
        self.assertIn("no job yet", self.call("cluster", "status", "--data", "c/m0").stdout)
        self.assertIn("no job yet", self.refusal("pause"))
        self.assertIn("line 6", self.refusal("deploy", self.job("summ")))
        self.assertEqual(self.deploy(self.job()).stdout, "version 1 is running\n")
        self.assert_sink(sum)
        leader = next(one["name"] for one in self.json("status")["machines"] if one["leads"])
        self.kill(leader)
        self.machine = "m1" if leader == "m0" else "m0"
        self.await_partitions(lambda row: row["state"] == "running" and row["machine"] != leader)

        self.assertIn("--reprocess", self.refusal("deploy", self.job("count")))
        self.deploy("job.sql", "--reprocess")
        self.orders.send(40)
        self.assert_sink(len)
        self.await_bookmarks()
        self.ctl("job", "roll-back", 1, "--reprocess")
        self.assert_sink(sum)
        self.assertEqual([(change, actor.split()[0]) for change, actor in self.changes()],
                         [("first version", "ctl"), ("change query", "ctl"),
                          ("roll back to version 1", "ctl")])
        audit = self.call("history", "--data", self.cluster / self.machine, "--kind", "command")
        self.assertIn("roll back to version 1", audit.stdout)
        self.orders.client.api("STREAM.PURGE.ORDERS")
        self.assertIn("savepoint", self.ctl("job", "roll-back", 2, "--reprocess").stderr)
        self.assert_sink(len)
        self.assertRegex(self.refusal("roll-back", 1, "--reprocess"),
                         "savepoint of that version cannot be used.*--accept-partial")

    def test_a_savepoint_makes_a_rollback_exact_after_the_source_has_deleted_input(self):
        self.output = "CREATE MATERIALIZED VIEW totals AS"
        self.up(f'sink = "sqlite:{self.folder}/out.db?table=shops"', 'policy = "fixed:60000"',
                partitions=2)
        self.deploy(self.job())
        self.assert_sink(sum)
        self.orders.send(80)  # after the checkpoints of the start
        self.assert_sink(sum)
        self.await_bookmarks()
        self.deploy(self.job("count"), "--reprocess")
        self.orders.client.api("STREAM.PURGE.ORDERS")
        self.orders.send(40)
        self.assert_sink(len)
        self.assertIn("--accept-partial",
                      self.refusal("roll-back", 1, "--reprocess", "--no-savepoint"))

        self.assertIn("savepoint", self.ctl("job", "roll-back", 1, "--reprocess").stderr)

        self.assert_sink(sum)
        self.orders.send(20)
        self.assert_sink(sum)

    def test_a_job_is_stopped_backed_up_edited_and_rescaled(self):
        self.up()
        self.call("cluster", "settings", "--data", "c/m0", "--config", "settings.toml", "--sql",
                  self.job())
        self.assert_sink(sum)
        self.ctl("job", "pause")
        self.orders.send(10)
        backup = pathlib.Path(self.ctl("job", "backup").stdout.split()[-1])
        self.assertTrue((backup / "BACKUP").exists())
        status = self.json("status")
        self.assertEqual((status["job"]["phase"], status["records_applied"]), ("stopped", 60))
        self.assertIn("resume it first", self.refusal("repartition", 2))
        self.ctl("job", "resume")

        edited = self.job(more="CREATE MATERIALIZED VIEW everything AS SELECT count(*) FROM t;")
        self.assertIn("shops is kept", self.deploy(edited).stderr)
        self.ctl("job", "repartition", 2)

        self.orders.send(10)
        self.assert_sink(sum)
        self.assertEqual(len(self.json("status")["partitions"]), 2)
        self.assertEqual(self.changes(), [("first version", "command line"),
                                          ("change query", "ctl"), ("change partitions", "ctl")])

    def test_a_failing_job_can_be_replaced(self):
        self.up()
        self.deploy(self.job())
        self.assert_sink(sum)
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as sink:
            sink.execute("""CREATE TRIGGER bound BEFORE INSERT ON shops WHEN new.n > 100
                BEGIN SELECT raise(ABORT, 'too large'); END""")
        self.orders.send(100)
        self.await_partitions(lambda row: row["state"] == "failing")

        self.deploy(self.job("count"), "--reprocess")

        self.assert_sink(len)

    def file_job(self, name, source="in.csv"):
        (self.folder / "job.sql").write_text(f"""
            CREATE TABLE t (shop TEXT, n BIGINT) WITH (path = '{self.folder}/{source}');
            CREATE TABLE {name} (shop TEXT PRIMARY KEY, n BIGINT)
                WITH (connector = 'sqlite', path = '{self.folder}/out.db');
            CREATE TABLE f (n BIGINT) WITH (path = '{self.folder}/{name}.csv');
            INSERT INTO {name} SELECT shop, sum(n * {len(name)}) FROM t GROUP BY shop;
            INSERT INTO f SELECT n * {len(name)} FROM t;""")
        return "job.sql"

    def test_a_stopped_job_that_fails_is_replaced_and_a_blocked_rollback_completes_later(self):
        self.append("in.csv", "shop,n", "a,1")
        self.up()
        self.deploy(self.file_job("shops"))
        self.wait_for(lambda: self.sink() == {"a": 5})
        self.ctl("job", "pause")
        lock, = self.folder.glob("shops*.csv.lock")
        lock.unlink()
        lock.mkdir()
        self.serve()
        self.await_partitions(lambda row: row["state"] == "failing" and row["restarts"] > 1)

        replace = "--reprocess", "--accept-partial"
        said = self.deploy(self.file_job("x"), *replace).stderr
        self.assertIn("x.csv receives only new outputs if", said)
        self.append("in.csv", "a,2")
        self.refusal("roll-back", 1, "--no-savepoint", *replace)
        self.await_partitions(lambda row: row["state"] == "failing" and row["restarts"] > 1)
        self.refusal("repartition", 2)
        lock.rmdir()

        self.await_partitions(lambda row: row["state"] == "running")
        self.wait_for(lambda: len(self.read(lock.stem).splitlines()) == 3)
        self.assertEqual(self.sink(), {"a": 15})

    def test_a_rollback_rewrites_detached_sinks_and_notices_a_truncated_file(self):
        job = self.file_job
        self.append("in.csv", "shop,n", "a,1", "a,2")
        self.up(partitions=2)
        self.deploy(job("shops"))
        self.wait_for(lambda: self.sink() == {"a": 15})
        self.assertIn("does not exist", self.refusal("deploy", job("x", "no.csv"), "--reprocess"))
        self.deploy(job("x"), "--reprocess")
        self.append("in.csv", "a,3")
        detached = self.read("shops.p0.csv")
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT="change.built:1"):
            self.serve()
        self.await_partitions(lambda row: row["state"] == "running")
        self.assertIn("interrupted", self.refusal("roll-back", 1, "--reprocess"))
        self.assertEqual((self.sink(), self.read("shops.p0.csv")), ({"a": 15}, detached))
        self.serve()
        self.await_partitions(lambda row: row["state"] == "running")

        self.ctl("job", "roll-back", 1, "--reprocess")

        self.wait_for(lambda: self.sink() == {"a": 30})
        self.wait_for(lambda: len((self.folder / "shops.p0.csv").read_text().splitlines()) == 4)
        (self.folder / "in.csv").write_text("shop,n\na,3\n")
        self.wait_for(lambda: "failing" in self.ctl("partitions", code=None).stdout)
        for change in ("deploy", job("x")), ("roll-back", 2, "--no-savepoint"):
            self.assertRegex(self.refusal(*change, "--reprocess"), "lost rows.*--accept-partial")
        self.assertIn("has changed since", self.refusal("roll-back", 2, "--reprocess"))
        self.assertEqual(self.sink(), {"a": 30})

    def test_a_file_is_in_doubt_after_a_single_exit_of_its_worker(self):
        self.append("in.csv", "shop,n", "a,1")
        self.up()
        self.deploy(self.file_job("shops"))
        plan = "--dry-run", self.file_job("x"), "--reprocess"
        self.assertNotIn("lost rows", str(self.deploy(*plan)))

        os.kill(worker_pids(types.SimpleNamespace(data=self.cluster / "m0"))[0], signal.SIGKILL)
        self.await_partitions(lambda row: row["restarts"] > 0)

        self.assertIn("in.csv may have lost rows", str(self.deploy(*plan)))

    def test_a_file_that_is_replaced_before_its_worker_notices_loses_no_rows(self):
        self.append("in.csv", "shop,n", "a,1", "a,2")
        self.up("rate = 1")
        self.append("in.csv", *["b,0"] * 1000)  # a backlog, which the worker reads first
        self.deploy(self.file_job("shops"))
        self.wait_for(lambda: self.json("status").get("records_applied", 0) > 3)
        self.append("new.csv", "shop,n", "c,1")
        (self.folder / "new.csv").replace(self.folder / "in.csv")

        refusal = self.refusal("deploy", self.file_job("x"), "--reprocess")

        self.assertRegex(refusal, "has lost rows that the job has read.*--accept-partial")
        self.append("in.csv", *["c,0"] * 1001)  # its old size
        self.assertRegex(self.refusal("deploy", self.file_job("x"), "--reprocess"),
                         "differs from the file that the job has read.*--accept-partial")
        self.assertEqual(self.json("status")["job"]["version"], 1)

    def test_the_second_of_two_files_is_compared_with_what_the_job_has_read(self):
        self.append("a.csv", "shop,n", "a,0")
        self.append("b.csv", "shop,n", *["b,0"] * 1000)
        self.up("rate = 4")
        for name in ("sum", "max"):
            self.append(f"{name}.sql", *(f"""
                CREATE TABLE {table} (shop TEXT, n BIGINT)
                    WITH (path = '{self.folder}/{table}.csv');
                CREATE MATERIALIZED VIEW of_{table} AS
                    SELECT shop, {name}(n) FROM {table} GROUP BY shop;""" for table in "ab"))
        self.deploy("sum.sql")
        self.wait_for(lambda: "b,0" in self.call("results", "--data", self.cluster / "m0",
                                                 "--view", "of_b").stdout)
        self.append("new.csv", "shop,n", *["c,1"] * 1000)
        (self.folder / "new.csv").replace(self.folder / "b.csv")

        refusal = self.refusal("deploy", "max.sql", "--reprocess")

        self.assertIn("b.csv differs from the file", refusal)
        self.assertNotIn("a.csv", refusal)

    def test_a_new_table_whose_broker_fails_before_it_is_loaded_can_be_removed(self):
        other = NatsOrders(self, inputs=1, keyed=False)
        other.send(20_000)
        self.up("rate = 100")
        self.deploy(self.job())
        self.assert_sink(sum)
        self.deploy(self.job(more=f"""
            CREATE TABLE u (shop TEXT) WITH (uri = '{other.uri}');
            CREATE MATERIALIZED VIEW unknown AS SELECT DISTINCT t.shop FROM t
                LEFT JOIN u ON u.shop = t.shop WHERE u.shop IS NULL"""))
        other.server.kill()
        self.await_partitions(lambda row: row["state"] == "failing")

        self.deploy(self.job(), "--reprocess", "--accept-partial")

        self.orders.send(5)
        self.assert_sink(sum)

    def test_a_cluster_starts_with_a_failing_job_so_that_it_can_be_replaced(self):
        self.append("in.csv", "shop,n", "a,1", "a,2")
        self.up()
        self.deploy(self.file_job("shops"))
        self.wait_for(lambda: self.sink() == {"a": 15})
        self.call("stop", "--data", self.cluster)
        (self.folder / "in.csv").write_text("shop,n\na,4\n")

        started = self.call("start", "--keep-failing", "--data", self.cluster)

        self.assertIn("in.csv has changed", started.stderr)
        self.await_partitions(lambda row: row["state"] == "failing" and row["restarts"] > 1)
        self.deploy(self.file_job("x"), "--reprocess", "--accept-partial")
        self.await_partitions(lambda row: row["state"] == "running")

    def serve(self, *flags):
        self.kill("m0")
        # Under load, the killed process keeps its lock for longer than its successor waits.
        with open(self.cluster / "m0/LOCK") as lock:
            fcntl.flock(lock, fcntl.LOCK_SH)
        machine = self.enterContext(subprocess.Popen([PROGRAM, "serve", "--data", "c/m0", *flags],
                                                     cwd=self.folder, stderr=subprocess.DEVNULL))
        self.addCleanup(machine.terminate)
        self.wait_for(lambda: self.json("status").get("job"))

    def test_a_comment_without_an_end_does_not_drop_the_rest_of_the_job(self):
        self.up()
        job = self.job(more="/* Next:\nCREATE MATERIALIZED VIEW lost AS SELECT count(*) FROM t;")
        self.assertIn("the comment does not end", self.refusal("deploy", job))
        self.assertIn("the comment does not end",
                      self.call("start", "--data", "other", "--sql", job, code=2).stderr)

    def test_results_need_no_variable_that_only_the_machines_have(self):
        with unittest.mock.patch.dict(os.environ, SHOP_PASSWORD="sesame"):
            self.up(machines=2, partitions=2)
        self.deploy(self.job(
            more="CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM t",
            options=", user = 'reader', password = '${SHOP_PASSWORD}'"))
        self.await_partitions(lambda row: row["state"] == "running")
        self.wait_for(lambda: self.call("results", "--data", self.cluster, code=None).stdout
                      == f"n\n{len(self.orders.lines)}\n")

    def test_only_an_operator_deploys_and_sees_the_connections(self):
        self.up(machines=2)
        on_node = self.call("deploy", "--connect", f"ipc://{self.cluster}/m1/ctl.sock",
                            self.job(), code=None)
        self.assertIn("read-only", on_node.stderr)
        for role in "viewer", "operator":
            self.call("keys", "new", role)
            self.call("keys", "allow", "c/m0/keys", role, f"an-{role}", f"{role}/curve.pub")
            self.call("keys", "allow", role, "control", "m0", "c/m0/keys/curve.pub")
        address = f"tcp://127.0.0.1:{reserve_port()}"
        self.serve("--listen", address)

        def remote(role, *words, code=0, command="ctl"):
            return self.call(command, "--connect", address, "--keys", role, *words, code=code)
        self.assertIn("contains a password", self.refusal(
            "deploy", self.job(options=", user = 'reader', password = 'hunter2'")))
        self.assertIn("copy it to that path on every machine", self.refusal(
            "deploy", self.job(options=", settings = '/missing/login.secret'")))
        self.job(options=", user = 'reader', password = '${HOME}'")
        self.assertIn("read-only", remote("viewer", "job.sql", command="deploy", code=None).stderr)
        remote("operator", "job.sql", command="deploy")
        self.assertIn("read-only", remote("viewer", "job", "pause", code=None).stderr)
        versions = json.loads(remote("operator", "--json", "job", "versions").stdout)["versions"]
        self.assertEqual(versions[0]["sql"], (self.folder / "job.sql").read_text())
        seen = remote("viewer", "--json", "job", "versions").stdout
        self.assertNotRegex(seen, "HOME|Per shop")
        self.assertRegex(seen, "(?s)an-operator.*GROUP BY shop")
        self.serve("--no-deploy")
        self.assertIn("--no-deploy", self.refusal("pause"))


if __name__ == "__main__":
    unittest.main()
