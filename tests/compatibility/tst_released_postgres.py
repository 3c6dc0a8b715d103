"""A postgres-cdc job in released/postgres resumes, and its view equals the database's."""
import json
import os
import re
import shlex
import subprocess
import unittest
from unittest import mock

from postgres_source import logical_server
from program import ProgramTest, rows_of
from random_migrations import RECOPY
from released_cases import RELEASED


class ReleasedPostgres(ProgramTest):
    def assert_catches_up(self, server):
        self.finish("--sql", "job.sql")
        query = self.read("job.sql").split(";")[-1]
        self.assertCountEqual(self.results()[1:],
                              rows_of(server.sql(f"COPY ({query}) TO STDOUT CSV")))

    def copied_rows(self):
        events = self.call("rebuild", "--data", "data", "--source", "orders").stdout
        return events.count('{"op":"r"')

    def unpack(self, name):
        subprocess.run(["tar", "-xJf", RELEASED / f"postgres/{name}.tar.xz", "-C", self.folder,
                        "--no-same-owner"], check=True)
        server = logical_server(type(self))
        self.enterContext(mock.patch.dict(os.environ, PGPORT=str(server.port)))
        for statement in json.loads(self.read("server.json")):
            server.sql(statement)
        return server

    def test_format_5_notices_another_server_and_remembers_its_inserted_rows(self):
        server = self.unpack("format-5")
        self.call("compare", "--data", "data")
        cause = self.finish("--sql", "job.sql", code=3).stderr
        self.assertIn("another system identifier", cause)
        self.call(*shlex.split(re.search(RECOPY, cause)[1]))
        server.sql("INSERT INTO customers VALUES (6, 'c6'); INSERT INTO orders VALUES (50, 6, 9)")
        self.assert_catches_up(server)

    def test_the_position_of_096060b0_resumes_with_at_most_one_copy(self):
        server = self.unpack("096060b0")
        server.sql("""DELETE FROM orders WHERE id <= 6;
                      INSERT INTO orders VALUES (50, 5, 9, 'paid');
                      UPDATE customers SET name = 'renamed' WHERE id = 2""")
        self.assert_catches_up(server)
        copied = self.copied_rows()
        self.assertIn(copied, (40, 40 + 30))

        server.sql("UPDATE orders SET total = total + 1, stage = 'paid' WHERE id % 2 = 0")
        self.assert_catches_up(server)
        self.assertEqual(self.copied_rows(), copied)
        self.assertEqual(server.sql("SELECT count(*) FROM pg_replication_slots"), "1\n")
        self.call("verify", "--data", "data")


if __name__ == "__main__":
    unittest.main()
