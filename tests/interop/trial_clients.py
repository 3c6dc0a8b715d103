"""Current clients from their registries see the same in Foreshard as in PostgreSQL."""
import json
import os
import shutil
import subprocess
import sys
import unittest

from jvm import (DOWNLOAD_ATTEMPTS, HERE, QUICK_START, cache_path, class_path, fill_once,
                 run_tool)
from postgres import BIN, Postgres
from program import ProgramTest, reserve_port

CLIENTS = HERE / "clients"
PASSWORD = os.environ["FORESHARD_PG_PASSWORD"] = "secret"
COLUMNS = "id BIGINT, customer TEXT, total DECIMAL(9, 2), ts TIMESTAMPTZ, tags TEXT[]"
ORDERS = [dict(zip(("id", "customer", "total", "ts", "tags"), row)) for row in (
    (1, "ann", 20.5, "2026-03-01T10:00:05Z", ["gift", "a b"]),
    (2, "bob", 35, "2026-03-01T10:00:40Z", []),
    (3, "ann", 10.25, "2026-03-01T10:01:10Z", ["rush"]))]
VIEWS = """
    CREATE MATERIALIZED VIEW sales AS SELECT * FROM orders;
    CREATE MATERIALIZED VIEW spent AS
        SELECT customer, count(*) AS orders, sum(total) AS total FROM orders GROUP BY customer"""


def python_with_clients(name="requirements.txt", python=sys.executable):
    requirements = CLIENTS / name

    def install(folder):
        run_tool(python, "-m", "venv", "--without-pip", folder)
        run_tool(sys.executable, "-m", "pip", "--python", folder / "bin/python", "install",
                 "--requirement", requirements, attempts=DOWNLOAD_ATTEMPTS)
    folder = cache_path("clients", requirements.read_text(), python, sys.version)
    return fill_once(folder, install) / "bin/python"


def built_copy(name, *command):
    """A copy of the folder clients/NAME, in which the command has run."""
    if not shutil.which(command[0]):
        raise unittest.SkipTest(f"{command[0]} is not installed")

    def build(folder):
        shutil.copytree(CLIENTS / name, folder, dirs_exist_ok=True)
        run_tool(*command, attempts=DOWNLOAD_ATTEMPTS, cwd=folder)
    sources = [path.read_text() for path in sorted((CLIENTS / name).iterdir())]
    return fill_once(cache_path(name, sources), build)


class Clients(ProgramTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.oracle = Postgres(cls, "timezone=UTC")
        # Clients see a job's views as plain views, and do not see its tables.
        cls.oracle.sql(f"""CREATE SCHEMA source; CREATE TABLE source.orders ({COLUMNS});
            INSERT INTO source.orders
            SELECT * FROM json_populate_recordset(NULL::source.orders, '{json.dumps(ORDERS)}');
            SET search_path = public, source; {VIEWS.replace("MATERIALIZED", "")}""")

    def setUp(self):
        super().setUp()
        self.port = reserve_port()
        self.url = f"postgresql://foreshard:{PASSWORD}@127.0.0.1:{self.port}/postgres"
        self.append("orders.jsonl", *map(json.dumps, ORDERS))
        self.start("--query", f"""SET dialect = 'postgresql'; CREATE TABLE orders ({COLUMNS})
            WITH (path = 'orders.jsonl'); {VIEWS}""", "--follow", "--pg-listen",
                   f"127.0.0.1:{self.port}")
        count = "SELECT sum(orders) + (SELECT count(*) FROM sales) FROM spent"
        self.wait_for(lambda: subprocess.run([BIN / "psql", "-XAtc", count, self.url],
                                             capture_output=True, text=True).stdout == "6\n")

    def output_of(self, *command):
        done = subprocess.run(command, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def assert_same(self, *command, urls=None):
        ours, theirs = urls or (
            self.url, f"postgresql://test@127.0.0.1:{self.oracle.port}/postgres")
        expected = self.output_of(*command, theirs)
        self.assertIn("20.5", expected)
        self.assertEqual(self.output_of(*command, ours), expected)

    def assert_same_in_python(self, client):
        self.assert_same(python_with_clients(), CLIENTS / "read_views.py", client)

    def test_sqlalchemy_reflects_with_psycopg(self):
        self.assert_same_in_python("psycopg")

    def test_sqlalchemy_reflects_with_psycopg2(self):
        self.assert_same_in_python("psycopg2")

    def test_pandas(self):
        self.assert_same_in_python("pandas")

    def test_polars_with_adbc(self):
        self.assert_same_in_python("adbc")

    def test_polars_with_connectorx(self):
        self.assert_same_in_python("connectorx")

    def test_asyncpg_with_a_pool(self):
        self.assert_same_in_python("asyncpg")

    def test_pgx(self):
        self.assert_same(built_copy("pgx", "go", "build", "-o", "client") / "client")

    def test_node_postgres(self):
        self.assert_same("node", built_copy("node", "npm", "ci") / "read_views.js")

    def test_jdbc(self):
        self.assert_same(
            "java", *QUICK_START, "-cp", class_path("jdbc", "ListViews"), "ListViews", urls=(
                f"jdbc:postgresql://127.0.0.1:{self.port}/postgres?user=foreshard"
                f"&password={PASSWORD}",
                f"jdbc:postgresql://127.0.0.1:{self.oracle.port}/postgres?user=test"))


class Keys(ProgramTest):
    def test_sqlalchemy_and_jdbc_find_the_keys_of_created_tables(self):
        self.addCleanup(self.call, "stop")
        self.call("start", "--machines", 1)
        _, port, _, user, password = self.read("foreshard-cluster/pgpass").strip().split(":")
        url = f"postgresql://{user}:{password}@127.0.0.1:{port}/postgres"
        oracle = Postgres(type(self), "timezone=UTC")
        for conninfo in url, oracle.conninfo:
            oracle.sql(f"""CREATE TABLE sales ({COLUMNS}, PRIMARY KEY (ts, id));
                INSERT INTO sales VALUES (1, 'ann', 20.5, '2026-03-01 10:00:05Z', '{{gift}}');
                CREATE MATERIALIZED VIEW spent AS SELECT customer, total FROM sales""", conninfo)
        for command, ours, theirs in (
                ([python_with_clients(), CLIENTS / "read_views.py", "psycopg"], url,
                 f"postgresql://test@127.0.0.1:{oracle.port}/postgres"),
                (["java", *QUICK_START, "-cp", class_path("jdbc", "ListViews"), "ListViews"],
                 f"jdbc:postgresql://127.0.0.1:{port}/postgres?user={user}&password={password}",
                 f"jdbc:postgresql://127.0.0.1:{oracle.port}/postgres?user=test")):
            expected = subprocess.check_output([*command, theirs], text=True)
            self.assertIn("sales_pkey", expected)
            self.assertEqual(subprocess.check_output([*command, ours], text=True), expected)


if __name__ == "__main__":
    unittest.main()
