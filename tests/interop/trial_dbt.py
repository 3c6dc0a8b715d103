"""Unmodified dbt-postgres seeds, builds, tests and rebuilds a project, in Foreshard and in
PostgreSQL."""
import shutil
import subprocess
import unittest

from jvm import HERE
from postgres import BIN, Postgres
from program import ProgramTest
from trial_clients import python_with_clients

MODELS = ["stg_orders", "stg_customers", "stg_payments", "order_totals", "customer_orders",
          "daily_revenue", "top_customers", "unpaid_orders", "country_report", "first_orders"]
SOURCES = """
    CREATE SCHEMA raw;
    CREATE TABLE raw.orders (id int PRIMARY KEY, customer_id int, ordered_at timestamp,
                             status text);
    CREATE TABLE raw.payments (order_id int, cents int);
    INSERT INTO raw.orders VALUES (1, 1, '2026-03-01 10:00', 'placed'),
        (2, 2, '2026-03-01 11:00', 'shipped'), (3, 1, '2026-03-02 09:00', 'placed');
    INSERT INTO raw.payments VALUES (1, 1050), (1, 200), (2, 3500);"""
NEW_INPUT = """
    INSERT INTO raw.orders VALUES (4, 3, '2026-03-03 08:00', 'placed');
    INSERT INTO raw.payments VALUES (3, 999), (4, 5000);
    UPDATE raw.orders SET status = 'returned' WHERE id = 2;"""


class Dbt(ProgramTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.oracle = Postgres(cls, "timezone=UTC")

    def setUp(self):
        super().setUp()
        self.addCleanup(self.call, "stop")
        self.call("start")
        _, port, _, user, password = self.read("foreshard-cluster/pgpass").strip().split(":")
        # With several threads, dbt's DROP ... CASCADE can deadlock in PostgreSQL.
        self.logins = {"foreshard": (port, user, password, 4),
                       "postgres": (self.oracle.port, "test", "unused", 1)}
        self.project = shutil.copytree(HERE / "clients/dbt", self.folder / "project")
        (self.project / "profiles.yml").write_text("shop:\n  outputs:\n" + "".join(
            f"    {name}: {{type: postgres, host: 127.0.0.1, port: {port}, user: {user}, password: "
            f"'{password}', dbname: postgres, schema: analytics, threads: {threads}}}\n"
            for name, (port, user, password, threads) in self.logins.items()))

    def output_of(self, *command):
        done = subprocess.run(command, cwd=self.project, capture_output=True, text=True,
                              timeout=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def psql(self, target, statements):
        port, user, password, _ = self.logins[target]
        return self.output_of(BIN / "psql", "-XAtqc", statements,
                              f"postgresql://{user}:{password}@127.0.0.1:{port}/postgres")

    def dbt(self, *arguments, targets=("postgres", "foreshard")):
        # The environment has been renamed, so the first line of its script `dbt` is wrong.
        program = [python_with_clients("dbt-requirements.txt", "/usr/bin/python3"), "-c",
                   "from dbt.cli.main import cli; cli(prog_name='dbt')"]
        return [self.output_of(*program, *arguments, "--target", target) for target in targets][-1]

    def assert_same(self):
        def rows(target):
            return {model: sorted(self.psql(target, f"TABLE analytics.{model}").splitlines())
                    for model in MODELS}
        expected = rows("postgres")
        try:
            self.wait_for(lambda: rows("foreshard") == expected)
        finally:
            self.assertEqual(rows("foreshard"), expected)
        return expected

    def test_a_project_is_built_and_follows_its_input(self):
        for target in self.logins:
            self.psql(target, SOURCES)
        self.dbt("seed")
        self.dbt("run")
        self.assertIn("PASS=8 WARN=0 ERROR=0", self.dbt("test"))
        before = self.assert_same()

        self.append("project/seeds/customers.csv", "4,dee,FR,2026-02-01,true")
        self.dbt("build")
        self.assert_same()
        self.dbt("build", "--full-refresh")
        self.dbt("docs", "generate")
        self.assertIn('"daily_revenue"', self.read("project/target/catalog.json"))
        self.assertEqual(len(self.psql("foreshard", "SHOW JOBS").splitlines()), 5)

        # Only PostgreSQL needs another run. The one table keeps its rows in both.
        for target in self.logins:
            self.psql(target, NEW_INPUT)
        self.dbt("run", "--select", "config.materialized:materialized_view", targets=["postgres"])
        after = self.assert_same()
        self.assertEqual([model for model in MODELS if before[model] == after[model]],
                         ["first_orders"])


if __name__ == "__main__":
    unittest.main()
