"""A database whose tables a job reads with the connector postgres-cdc."""
import itertools
import subprocess

from postgres import BIN, Postgres
from program import ProgramTest, rows_of

BANK_TABLES = ("pgbench_accounts", "pgbench_tellers", "pgbench_branches", "pgbench_history")
BANK_TOTALS = """SELECT kind, count(*) AS n, sum(amount) AS total FROM (
    SELECT 'a' AS kind, abalance AS amount FROM pgbench_accounts
    UNION ALL SELECT 't', tbalance FROM pgbench_tellers
    UNION ALL SELECT 'b', bbalance FROM pgbench_branches
    UNION ALL SELECT 'h', delta FROM pgbench_history) x GROUP BY kind"""


def logical_server(test_class):
    return Postgres(test_class, "wal_level=logical", "max_replication_slots=100", "autovacuum=off")


class Database:
    numbers = itertools.count()

    def __init__(self, test, server):
        self.test, self.server, self.name = test, server, f"d{next(self.numbers)}"
        self.version = int((server.folder / "PG_VERSION").read_text())
        server.sql(f"CREATE DATABASE {self.name}" + " STRATEGY file_copy" * (self.version >= 15))
        self.url = f"postgres://test@127.0.0.1:{server.port}/{self.name}"

    def sql(self, *transactions):
        """Returns the output of the last one."""
        return [self.server.sql(text, self.url) for text in transactions][-1].strip()

    def rows(self, query):
        return sorted(rows_of(self.sql(f"COPY ({query}) TO STDOUT CSV")))

    def tables(self, *names, options=""):
        """Their CREATE TABLE statements for a job. A name may be followed by columns."""
        return "".join(
            f"CREATE TABLE {name} WITH (connector = 'postgres-cdc', url = '{self.url}'{options});"
            for name in names)

    def slot(self, what):
        return self.sql(f"SELECT {what} FROM pg_replication_slots WHERE database = '{self.name}'")

    def spawn(self, program, *arguments, **how):
        process = self.test.enterContext(subprocess.Popen(
            [BIN / program, *map(str, arguments)], stdout=subprocess.DEVNULL, text=True, **how))
        self.test.addCleanup(process.kill)
        return process

    def start_bank(self, accounts=500):
        """Runs pgbench's transactions on small tables. Returns a function that ends them."""
        self.sql(f"""
            CREATE TABLE pgbench_accounts (aid int PRIMARY KEY, abalance int DEFAULT 0);
            CREATE TABLE pgbench_tellers (tid int PRIMARY KEY, tbalance int DEFAULT 0);
            CREATE TABLE pgbench_branches (bid int PRIMARY KEY, bbalance int DEFAULT 0);
            CREATE TABLE pgbench_history (delta int);
            ALTER TABLE pgbench_history REPLICA IDENTITY FULL;
            INSERT INTO pgbench_accounts SELECT generate_series(1, {accounts});
            INSERT INTO pgbench_tellers SELECT generate_series(1, 10);
            INSERT INTO pgbench_branches SELECT generate_series(1, 3)""")
        script = self.test.folder / "bank.sql"
        script.write_text(f"""\\set n random(1, {accounts})\n\\set delta random(-5000, 5000)
            BEGIN; INSERT INTO pgbench_history VALUES (:delta);
            UPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :n;
            UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE tid = 1 + :n % 10;
            UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = 1 + :n % 3;
            END;""")
        bench = self.spawn("pgbench", "-n", "-c", 3, "-R", 100, "-T", 900, "-f", script, self.url)

        def stop():
            self.test.assertIsNone(bench.poll())
            bench.kill()
            self.test.wait_for(lambda: not self.sql(
                "SELECT pid FROM pg_stat_activity WHERE application_name = 'pgbench'"))
        return stop


class PostgresSourceTest(ProgramTest):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.server = logical_server(cls)

    def setUp(self):
        super().setUp()
        self.db = Database(self, self.server)
        self.sql = self.db.sql
        self.sql("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2)")
        self.define("SELECT id, v FROM t")

    def define(self, query, *tables, options="", more="", setting=""):
        self.query = query
        self.job = ("--nodes", "1", "--shards", "2", "--query",
                    setting + self.db.tables(*tables or ["t"], options=options) + more + query)

    def assert_caught_up(self, *flags):
        """Runs the job to the end, and compares its view with the query in PostgreSQL."""
        self.finish(*self.job, *flags)
        self.assertEqual(sorted(self.results()[1:]), self.db.rows(self.query))

    def assert_refused(self, text, code=2):
        self.assertIn(text, self.finish(*self.job, code=code).stderr)

    def live_rows(self):
        done = self.call("results", "--connect", self.endpoint, code=None)
        return sorted(rows_of(done.stdout)[1:]) if done.returncode == 0 else None

    def wait_for_view(self):
        expected = self.db.rows(self.query)
        self.wait_for(lambda: self.live_rows() == expected)

    def source(self, condition):
        """Waits until the source's status meets the condition, and returns it."""
        return self.wait_for(
            lambda: (status := self.status()) and condition(status["source"]) and status["source"])

    def events(self, op):
        """How many the job has stored."""
        return self.call("rebuild", "--data", "data").stdout.count(f'{{"op":"{op}"')
