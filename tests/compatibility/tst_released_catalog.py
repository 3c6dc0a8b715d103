"""The local cluster in released/catalog resumes, with its pushed tables, views, sink and job.

Its keys and passwords were made for the archive, and protect nothing.
"""
import os
import socket
import subprocess
import unittest

from archived_cluster import ORDERS_HOME, enter_namespaces
from program import ProgramTest
from released_cases import RELEASED

ISOLATED = __name__ == "__main__" and enter_namespaces(own_host=True)
ANSWERS = {
    "SELECT * FROM shop.spent ORDER BY 1":
        ["Oslo,941.00", "c0,3990.00", "c1,4776.00", "c2,3970.00", "c9,2373.00", ",4194.00"],
    "TABLE shop.top": ["4776.00"],
    "SELECT * FROM shop.days ORDER BY 1":
        ["2026-03-01,128", "2026-03-02,206", "2026-03-03,66", "2026-03-04,1", "2026-03-05,1"],
    # The deployed job has Flink's dialect, in which 7,321 / 44 has no fraction.
    "SELECT mean FROM takings WHERE shop = 's0'": ["166"],
}


@unittest.skipUnless(ISOLATED, "mount and network namespaces are not available")
class ReleasedCatalog(ProgramTest):
    def setUp(self):
        self.folder = ORDERS_HOME
        socket.sethostname("orders")
        subprocess.run(["tar", "-xJf", RELEASED / "catalog/e40478d1.tar.xz", "-C", self.folder,
                        "--no-same-owner"], check=True)
        self.call("start", "--data", "c")

    def psql(self, *statements, check=False):
        done = subprocess.run(
            ["psql", "-XAtq", "-F,", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", "5434",
             "-U", "operator", "foreshard", *(f"--command={one}" for one in statements)],
            env={**os.environ, "PGPASSFILE": str(self.folder / "c/pgpass")},
            capture_output=True, text=True, timeout=120)
        self.assertFalse(check and done.returncode, done.stderr)
        return done.stdout.splitlines()

    def rows_in_sink(self):
        return sum(path.read_text().count('"total"') for path in self.folder.glob("large*.jsonl"))

    def test_it_takes_new_rows_and_keeps_its_idempotency_keys_and_dialect(self):
        self.psql("SET idempotency_key = 'batch-1'",
                  "INSERT INTO shop.orders VALUES (1, 99, '2026-03-04 00:00+00')", check=True)
        self.psql("INSERT INTO shop.customers (id) VALUES (24)",
                  "INSERT INTO shop.orders VALUES (24, 95, '2026-03-04 16:00+00')", check=True)
        self.append("sales.csv", "s0,1000")
        for query, rows in ANSWERS.items():
            self.wait_for(lambda: self.psql(query) == rows)
        self.wait_for(lambda: self.rows_in_sink() == 42)

        done = self.call("deploy", "job.sql", "--data", "c")
        self.assertNotIn("dialect", done.stdout + done.stderr)
        self.append("job.sql", "", "CREATE MATERIALIZED VIEW overall AS",
                    "SELECT sum(paid) / count(*) AS mean FROM sales WHERE shop = 's0';")
        done = self.call("deploy", "job.sql", "--data", "c")
        self.assertIn("keeps Flink's dialect", done.stdout + done.stderr)
        self.wait_for(lambda: self.psql("SELECT mean FROM overall") == ["166"])


if __name__ == "__main__":
    unittest.main()
