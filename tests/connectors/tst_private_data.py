"""What a job may name, who can read its folders, and what a restore may delete."""
import contextlib
import os
import shutil
import sqlite3
import unittest
from unittest import mock

from program import ProgramTest, reserve_port

INPUT = "CREATE TABLE t (k TEXT, v INT) WITH (path = 'in.csv');"


class JobOptions(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("in.csv", "k,v", "a,1")
        self.kafka = f"connector = 'kafka', brokers = '127.0.0.1:{reserve_port()}', topic = 't'"
        # The files by which a local cluster and a machine are recognised.
        for folder in "c", "machine/keys":
            (self.folder / folder).mkdir(parents=True)
        for name in "c/up.lock", "c/layout", "c/nats.conf", "machine/roster":
            self.append(name, "k,v", "secret,1")

    def refusal(self, options, use="source"):
        query = {"source": "SELECT k FROM x", "sink": "INSERT INTO x SELECT * FROM t",
                 "lookup": "SELECT x.v FROM t JOIN x FOR SYSTEM_TIME AS OF proctime() ON t.k = x.k"}
        return self.finish("--query", f"{INPUT} CREATE TABLE x (k TEXT, v INT) WITH ({options});"
                           + query[use], code=2).stderr

    def test_no_path_leads_into_the_folder_of_a_cluster(self):
        os.symlink("c/nats.conf", self.folder / "link")
        os.symlink("c/new", self.folder / "dangling")
        os.symlink("machine/keys", self.folder / "keys")
        for path in "c/nats.conf", "link", "dangling", "keys/../roster", "no/../link":
            for use in "source", "sink", "lookup":
                self.assertIn("cluster's own folder",
                              self.refusal(f"path = '{path}', format = 'csv'", use))
        for options in ("uri = 'lines:*/*.conf'", "uri = 'csv:c'",
                        "uri = 'zmq:ipc://machine/ctl.sock'",
                        f"{self.kafka}, settings = 'c/nats.conf'",
                        f"{self.kafka}, 'properties.ssl.key.location' = 'keys/own'",
                        "connector = 'nats', url = '127.0.0.1:1', stream = 's', "
                        "'properties.auth.creds' = 'link'"):
            self.assertIn("cluster's own folder", self.refusal(options))
        for options in ("connector = 'sqlite', path = 'c/x.db'",
                        "connector = 'postgres', url = 'postgres://127.0.0.1:1/d?passfile=link'"):
            self.assertIn("cluster's own folder", self.refusal(options, "sink"))

    def test_a_link_in_a_folder_of_input_is_not_followed_there(self):
        (self.folder / "in").mkdir()
        os.symlink("../c/nats.conf", self.folder / "in/a.csv")
        self.assertIn("cluster's own folder", self.refusal("path = 'in', format = 'csv'"))

    def test_no_path_leads_into_a_backup_or_a_checkpoint_repository(self):
        self.finish("--query", INPUT + "SELECT k, sum(v) FROM t GROUP BY k",
                    "--checkpoints", "dir:repo")
        self.call("backup", "--data", "data", "--to", "b")
        shutil.rmtree(self.folder / "data")
        (self.folder / "scripts").mkdir()
        self.append("scripts/a.csv", "k,v", "a,1")
        self.append("scripts/catalog.sql", r"\set ON_ERROR_STOP on", "secret,1")
        checkpoint = next(self.folder.glob("repo/*/*"))
        os.symlink(checkpoint, self.folder / "checkpoint")
        for path, place in ((checkpoint, "checkpoint repository"),
                            ("checkpoint", "checkpoint repository"),
                            ("b/partitions/0/stream.schema", "backup"),
                            ("scripts/catalog.sql", "backup")):
            for use in "source", "sink", "lookup":
                self.assertIn(f"it is in the {place}",
                              self.refusal(f"path = '{path}', format = 'csv'", use))
        for pattern in "repo/*/*", "b/*/0/*", "scripts/*":
            self.assertIn("it is in the", self.refusal(f"uri = 'lines:{pattern}'"))

        (self.folder / "0123456789abcdef").mkdir()
        for path in "b/own.csv", "0123456789abcdef/2026-03-01.csv":
            shutil.copy(self.folder / "in.csv", self.folder / path)
            self.finish("--query", INPUT.replace("in.csv", path) + "SELECT k FROM t")
            self.assertEqual(self.results()[1:], [["a"]])
            shutil.rmtree(self.folder / "data")

    def test_kafka_settings_that_run_code_are_refused(self):
        kerberos = "security.protocol=sasl_plaintext", "sasl.mechanism=GSSAPI"
        for name, value in (("sasl.kerberos.kinit.cmd", "touch marker"),
                            ("sasl.kerberos.principal", "a;touch marker"),
                            ("plugin.library.paths", "x.so"), ("ssl.engine.location", "x.so"),
                            ("topic.offset.store.path", ".")):
            (self.folder / "settings").write_text("\n".join([*kerberos, f"{name}={value}"]))
            for options in f"'properties.{name}' = '{value}'", "settings = 'settings'":
                for use in "source", "sink":
                    self.assertIn(f"{name} is refused",
                                  self.refusal(f"{self.kafka}, {options}", use))
        self.assertFalse((self.folder / "marker").exists())

    def test_no_spelling_changes_a_fixed_kafka_setting(self):
        for name, value in (("topic.auto.offset.reset", "latest"),
                            ("topic.enable.auto.commit", "true")):
            self.assertIn(f"{name} cannot be changed",
                          self.refusal(f"{self.kafka}, 'properties.{name}' = '{value}'"))

    def test_the_settings_of_the_machine_reach_librdkafka(self):
        self.append("own", "plugin.library.paths=./missing.so")
        with mock.patch.dict(os.environ, FORESHARD_KAFKA_SETTINGS="own"):
            self.assertIn("plugin.library.paths is refused: the value is invalid",
                          self.refusal(self.kafka))


class Backups(ProgramTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0o022))
        self.append("in.csv", "k,v", "a,1")

    def write_job(self, path):
        (self.folder / "job.sql").write_text(INPUT.replace("in.csv", path) + """
            CREATE TABLE o WITH (connector = 'sqlite', path = 'out.db');
            CREATE MATERIALIZED VIEW sums AS SELECT k, sum(v) AS s FROM t GROUP BY k;
            INSERT INTO o SELECT * FROM sums""")

    def table(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
            return dict(database.execute("SELECT k, s FROM o"))

    def restore(self, code):
        shutil.rmtree(self.folder / "data")
        return self.call("restore", "--from", "b", "--data", "data", "--sql", "job.sql", "--resink",
                         code=code).stderr

    def test_folders_that_existed_become_private(self):
        self.write_job("in.csv")
        for name in "data", "b":
            (self.folder / name).mkdir()
        self.finish("--sql", "job.sql")
        self.call("backup", "--data", "data", "--to", "b")
        paths = [*self.folder.glob("data/**/*"), *self.folder.glob("b/**/*"),
                 self.folder / "data", self.folder / "b"]
        self.assertEqual([path for path in paths if path.stat().st_mode & 0o077], [])

    def test_resink_waits_until_the_input_has_all_that_the_table_reflects(self):
        self.write_job("in.csv")
        self.finish("--sql", "job.sql")
        self.call("backup", "--data", "data", "--to", "b")
        self.append("in.csv", "a,2", "b,4")
        self.finish("--sql", "job.sql")
        for later in "", "a,2\n", "a,2\nc,5\nd,6\n":
            (self.folder / "in.csv").write_text("k,v\na,1\n" + later)
            self.assertIn("lacks input that the sink reflects", self.restore(3))
            self.finish("--sql", "job.sql", code=3)
            self.assertEqual(self.table(), {"a": 3, "b": 4})
        (self.folder / "in.csv").write_text("k,v\na,1\na,2\nb,4\nc,5\n")
        self.restore(0)
        self.finish("--sql", "job.sql")
        self.assertEqual(self.table(), {"a": 3, "b": 4, "c": 5})

    def test_resink_notices_a_lost_file_of_a_pattern(self):
        self.write_job("in*.csv")
        os.utime(self.folder / "in.csv", (1, 1))
        self.finish("--sql", "job.sql")
        self.call("backup", "--data", "data", "--to", "b")
        self.append("in2.csv", "k,v", "b,4")
        self.finish("--sql", "job.sql")
        (self.folder / "in2.csv").rename(self.folder / "away")
        self.restore(3)
        self.assertEqual(self.table(), {"a": 1, "b": 4})
        (self.folder / "away").rename(self.folder / "in2.csv")
        self.restore(0)

    def read_files(self, numbers):
        """Each file of the folder has one row, and is newer than those before it."""
        (self.folder / "in").mkdir(exist_ok=True)
        for n in numbers:
            self.append(f"in/{n}.csv", "k,v", f"k{n},{n}")
            os.utime(self.folder / f"in/{n}.csv", (n, n))
        self.write_job("in/*.csv")
        self.finish("--sql", "job.sql")

    def assert_restore_needs_only_later_files(self, count):
        self.read_files([1, 2])
        self.call("backup", "--data", "data", "--to", "b")
        self.read_files(range(3, count + 1))
        rows = {f"k{n}": n for n in range(1, count + 1)}
        (self.folder / "in/4.csv").rename(self.folder / "away")
        self.append("in/later.csv", "k,v", "later,0")

        self.assertIn("lacks input that the sink reflects", self.restore(3))
        self.assertEqual(self.table(), rows)

        (self.folder / "away").rename(self.folder / "in/4.csv")
        (self.folder / "in/1.csv").unlink()
        self.restore(0)
        self.finish("--sql", "job.sql")
        self.assertEqual(self.table(), rows | {"later": 0})

    def test_resink_notices_an_older_file_that_is_lost(self):
        self.assert_restore_needs_only_later_files(5)

    def test_resink_notices_a_lost_file_among_more_than_the_sink_records(self):
        self.assert_restore_needs_only_later_files(40)

    def test_resink_notices_a_file_that_was_deleted_before_the_last_commit(self):
        self.read_files([1])
        self.call("backup", "--data", "data", "--to", "b")
        self.read_files([2])
        (self.folder / "in/2.csv").unlink()
        self.read_files([3])

        self.assertIn("lacks input that the sink reflects", self.restore(3))
        self.assertEqual(self.table(), {"k1": 1, "k2": 2, "k3": 3})


if __name__ == "__main__":
    unittest.main()
