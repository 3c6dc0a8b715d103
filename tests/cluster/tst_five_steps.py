"""`start`, `deploy`, `status`, `backup`, `restore` and `stop`."""
import json
import os
import subprocess
import unittest
from unittest import mock

from postgres_source import logical_server
from program import PROGRAM, ProgramTest
from walkthrough import stop_clusters

JOB = """CREATE TABLE orders (customer TEXT, total INT) WITH (path = 'orders.csv');
CREATE MATERIALIZED VIEW spent AS SELECT customer, sum(total) AS spent FROM orders GROUP BY 1;
"""
FILE_SINK = "CREATE TABLE o WITH (path = 'out.jsonl'); INSERT INTO o SELECT * FROM orders;"


class FiveSteps(ProgramTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(stop_clusters, self)
        (self.folder / "orders.csv").write_text("customer,total\nann,20\n")
        (self.folder / "job.sql").write_text(JOB)

    def await_total(self, total, *origin):
        self.wait_for(lambda: self.call("results", *origin, code=None).stdout
                      == f"customer,spent\nann,{total}\n")

    def test_without_a_cluster_each_command_names_the_next_step(self):
        for command in ["status"], ["deploy", "job.sql"], ["ctl", "shards"], ["results"]:
            self.assertIn("`foreshard start`", self.call(*command, code=2).stderr)
        self.assertIn("does not exist", self.call("status", "--data", "typo", code=1).stderr)
        self.assertIn("no cluster", self.call("status", "--data", ".", code=1).stderr)
        self.assertIn("--data", self.call("stop", code=1).stderr)
        self.assertEqual(self.call("explain", "job.sql").stdout,
                         self.call("explain", "--sql", "job.sql").stdout)
        self.assertIn("--data", self.call("backup", "--to", "b", code=2).stderr)
        self.assertIn("neither", self.call("restore", "--from", ".", code=2).stderr)
        self.assertCountEqual([path.name for path in self.folder.iterdir()],
                              ["orders.csv", "job.sql"])

    def test_a_run_is_watched_backed_up_stopped_and_restored_by_its_directory(self):
        run = subprocess.Popen([PROGRAM, "run", "--sql", "job.sql", "--data", "d", "--listen",
                                "ipc://d/ctl.sock"], cwd=self.folder, stderr=subprocess.DEVNULL)
        self.addCleanup(run.wait)
        self.addCleanup(run.kill)
        self.await_total(20, "--data", "d")
        self.wait_for(lambda: self.call("status", "--data", "d").stdout.startswith("Caught up\n"))
        self.call("backup", "--data", "d", "--to", "b", "--stop", code=2)
        self.call("backup", "--data", "d", "--to", "b")
        self.assertIn("the run has stopped", self.call("stop", "--data", "d").stderr)
        self.assertEqual(run.wait(60), 0)
        self.assertIn("nothing is running", self.call("status", "--data", "d", code=1).stderr)
        self.assertIn("--data is required", self.call("restore", "--from", "b", code=2).stderr)
        self.append("orders.csv", "ann,5")
        self.call("restore", "--from", "b", "--sql", "job.sql", "--partitions", 2)
        self.await_total(25)

    def test_a_refused_restore_creates_nothing_and_keeps_the_old_cluster(self):
        (self.folder / "job.sql").write_text(JOB + FILE_SINK)
        self.call("start", "--sql", "job.sql", "--machines", 1)
        self.await_total(20)
        self.call("backup", "--to", "b")
        self.append("orders.csv", "ann,5")
        self.wait_for(lambda: sum(len(file.read_text().splitlines())
                                  for file in self.folder.glob("out*.jsonl")) == 2)
        self.call("stop")
        restore = ("restore", "--from", "b", "--machines", 1)
        self.assertIn("already has a cluster", self.call(*restore, code=2).stderr)
        self.assertIn("--accept-repeats", self.call(*restore, "--data", "r", code=2).stderr)
        (self.folder / "orders.csv").rename(self.folder / "away")
        refused = self.call(*restore, "--data", "r", "--accept-repeats", code=1)
        self.assertIn("orders.csv does not exist", refused.stderr)
        self.assertFalse((self.folder / "r").exists())
        (self.folder / "away").rename(self.folder / "orders.csv")
        self.call("start")
        self.await_total(25)

    def test_a_cluster_keeps_its_folder_private_and_reads_files_as_they_were_saved(self):
        self.addCleanup(os.umask, os.umask(0o022))
        for name in "c", "b":
            (self.folder / name).mkdir()
        self.call("start", "--data", "c", "--machines", 1)
        (self.folder / "spy.sql").write_text(JOB.replace("'orders.csv'",
                                                         "'c/nats.conf', format = 'csv'"))
        self.assertIn("own folder", self.call("deploy", "--data", "c", "spy.sql", code=2).stderr)
        (self.folder / "orders.csv").write_text("customer;total\nann;15.000\n")
        self.assertIn("ambiguous", self.call("deploy", "--data", "c", "job.sql", code=2).stderr)
        (self.folder / "orders.csv").write_text("customer,total\nann,20\nann,5")
        os.utime(self.folder / "orders.csv", (1, 1))
        self.call("deploy", "--data", "c", "job.sql")
        self.await_total(25, "--data", "c")
        self.call("backup", "--data", "c", "--to", "b")
        paths = [self.folder / "c", self.folder / "c/nats", self.folder / "b",
                 *self.folder.glob("b/**/*"), *self.folder.glob("c/nats/jetstream")]
        self.assertEqual([path for path in paths if path.stat().st_mode & 0o077], [])

    def test_a_start_without_a_variable_of_the_job_fails_at_once(self):
        (self.folder / "job.sql").write_text(JOB.replace("orders.csv", "${INPUT}"))
        with mock.patch.dict(os.environ, INPUT="orders.csv"):
            self.call("start", "--sql", "job.sql", "--machines", 1)
            self.append("orders.csv", "bob")
            self.wait_for(lambda: "partition 0: offset 2, line 3: too-few-fields: bob"
                          in self.call("rejects", code=None).stdout)
        self.assertNotIn("stopping", self.call("backup", "--to", "b", "--stop", code=2).stderr)
        self.call("stop")
        refused = self.call("start", code=1).stderr
        self.assertIn("the environment variable INPUT is not set", refused)
        self.assertNotIn("--timeout", refused)
        with mock.patch.dict(os.environ, INPUT="orders.csv"):
            self.call("start")
            self.wait_for(lambda: "rejected line 3" in self.call("results", code=None).stderr)
            self.call("set-aside")
            self.await_total(20)

    def test_a_backup_with_any_damaged_file_is_refused(self):
        self.call("start", "--sql", "job.sql", "--machines", 1, "--partitions", 2)
        self.await_total(20)
        backup = self.folder / "b"
        (backup / "partitions/7").mkdir(parents=True)  # of a backup that was killed
        (backup / "LOCK").touch()
        self.call("backup", "--to", "b", "--stop")
        self.assertFalse((backup / "partitions/7").exists())
        self.call("cluster", "resume")
        self.append("orders.csv", "ann,5")
        self.await_total(25)
        self.call("stop")
        self.assertIn("`foreshard start", self.call("results", code=1).stderr)
        restore = ("restore", "--from", "b", "--data", "r", "--machines", 1)
        for file in [backup / "BACKUP", *backup.glob("partitions/1/*/**/*.seg")]:
            whole = file.read_bytes()
            for damaged in whole[:-1], whole[:len(whole) // 2], whole[:-9] + b"damaged!\n":
                file.write_bytes(damaged)
                self.assertIn(str(file), self.call(*restore, code=4).stderr)
            file.write_bytes(whole)
        self.assertFalse((self.folder / "r").exists())
        self.call(*restore)
        self.await_total(25, "--data", "r")

    def test_a_job_pauses_and_a_refusal_has_its_code_and_values(self):
        self.call("start", "--sql", "job.sql", "--machines", 1, "--partitions", 2)
        self.await_total(20)
        self.call("ctl", "job", "pause")
        self.wait_for(lambda: self.call("status").stdout.startswith("Paused\n"))
        self.call("ctl", "job", "resume")
        shards = json.loads(self.call("status", "--json").stdout)["shards"]
        missing = max(shard["id"] for shard in shards) + 50  # of the second partition
        reply = json.loads(self.call("ctl", "--json", "rewind", missing, 1, code=1).stdout)
        self.assertEqual([reply[key] for key in ("error", "reason", "values", "advice")],
                         ["not-found", "no-such-shard", {"shard": str(missing)}, "see `shards`"])

    def test_a_job_that_its_database_refuses_is_not_deployed(self):
        server = logical_server(type(self))
        server.sql("CREATE TABLE orders (customer text PRIMARY KEY, total int);"
                   "INSERT INTO orders VALUES ('ann', 20);"
                   "CREATE PUBLICATION shop FOR TABLE orders")
        url = f"postgres://test@127.0.0.1:{server.port}"
        job = (f"CREATE TABLE orders WITH (connector = 'postgres-cdc', url = '{url}/postgres', "
               "publication = 'shop');" + JOB.splitlines()[1])
        self.call("start", "--machines", 1)
        (self.folder / "job.sql").write_text(
            f"{job} CREATE TABLE t WITH (connector = 'postgres', url = '{url}/typo');"
            "INSERT INTO t SELECT * FROM spent;")
        self.assertIn('"typo" does not exist', self.call("deploy", "job.sql", code=2).stderr)
        self.assertTrue(self.call("status").stdout.startswith("no job yet"))
        (self.folder / "job.sql").write_text(job)
        self.call("deploy", "job.sql")
        (self.folder / "job.sql").write_text(job.replace("'shop'", "'typo'"))
        self.assertIn("publication typo does not exist",
                      self.call("deploy", "job.sql", "--reprocess", code=2).stderr)
        server.sql("UPDATE orders SET total = 25")
        self.await_total(25)


if __name__ == "__main__":
    unittest.main()
