"""The random migrations of a PostgreSQL source, on the cluster of `start`."""
import json
import re
import unittest

from postgres_source import PostgresSourceTest
from program import rows_of
from random_migrations import RandomMigrations


class OnACluster(RandomMigrations, PostgresSourceTest, seeds="1..1"):
    DATA = "up/m0"

    def setUp(self):
        super().setUp()
        self.addCleanup(self.call, "stop", "--data", "up", code=None)

    def start_job(self):
        (self.folder / "job.sql").write_text(self.sql_text)
        job = () if (self.folder / "up").exists() else ("--sql", "job.sql", "--partitions", 3)
        self.call("start", "--data", "up", "--keep-failing", *job)

    def stop_job(self, draw=None):
        self.call("stop", "--data", "up")

    def failure(self):
        status = self.call("cluster", "status", "--data", self.DATA, "--json", code=None).stdout
        return "".join(one["problem"] for one in json.loads(status or "{}").get("partitions", [])
                       if re.search("--reprocess|recopy --", one["problem"]))

    def await_view(self):
        expected = self.db.rows(self.query)
        outcome = self.wait_for(lambda: expected == sorted(rows_of(
            self.call("results", "--data", self.DATA, code=None).stdout)[1:]) or self.failure())
        return None if outcome is True else outcome

    def catch_up(self):
        self.start_job()
        cause = self.await_view()
        self.stop_job()
        return cause

    def reprocess(self):
        done = self.call("cluster", "settings", "--data", self.DATA, "--reprocess")
        self.assertIn("dropped replication slot", done.stderr)


if __name__ == "__main__":
    unittest.main()
