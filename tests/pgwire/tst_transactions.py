"""The boundaries of transactions, their settings, and what a client learns if the broker fails."""
import asyncio
import contextlib
import logging
import random
import shutil
import signal
import sqlite3
import subprocess
import threading
import time
import unittest

import asyncpg
import psycopg
from brokers import NatsServer
from catalog_cluster import CatalogTest, JobsTest
from postgres import Postgres

# The driver logs each batch that fails.
logging.getLogger("psycopg").setLevel(logging.ERROR)
TABLES = "CREATE TABLE a (k int PRIMARY KEY, v int NOT NULL); CREATE TABLE b (k int PRIMARY KEY)"


class Transactions(CatalogTest):
    def test_random_messages_and_batches_agree_with_postgresql(self):
        postgres, draw = Postgres(type(self)), random.Random(1)
        oracle = self.enterContext(psycopg.connect(postgres.conninfo, autocommit=True))

        def statement():
            n = draw.randrange(8)
            return draw.choice([
                f"INSERT INTO a VALUES ({n}, 1)", f"INSERT INTO b VALUES ({n})",
                f"UPDATE a SET v = nullif(v + 1, 3) WHERE k >= {n}", f"DELETE FROM a WHERE k < {n}",
                f"DELETE FROM b WHERE k > {n}", f"SET application_name = 'n{n}'",
                f"SET LOCAL application_name TO local{n}", "RESET application_name",
                f"SELECT set_config('application_name', 'c{n}', {n < 4})", "BEGIN",
                "START TRANSACTION", "COMMIT", "END WORK", "ROLLBACK", "ABORT",
                "COMMIT AND CHAIN", "ROLLBACK AND CHAIN", "COMMIT AND NO CHAIN",
                f"SAVEPOINT s{n % 2}", f"RELEASE s{n % 2}", f"ROLLBACK TO SAVEPOINT s{n % 2}"])

        def outcome(connection, statements, is_batch):
            seen = []
            try:
                with connection.pipeline() if is_batch else contextlib.nullcontext():
                    for text in statements if is_batch else [";".join(statements)]:
                        connection.execute(text, prepare=False)
            except psycopg.Error as error:
                seen.append(error.sqlstate)
            seen.append(connection.info.transaction_status)
            if seen[-1] != psycopg.pq.TransactionStatus.INERROR:
                seen.append(connection.info.parameter_status("application_name"))
                seen += [connection.execute(query, prepare=False).fetchall() for query in (
                    "TABLE a ORDER BY k", "TABLE b ORDER BY k")]
            return seen
        for connection in (oracle, self.db):
            connection.execute(TABLES)
        for _ in range(600):
            statements = [statement() for _ in range(draw.randrange(1, 5))]
            is_batch = draw.random() < 0.3
            self.assertEqual(outcome(self.db, statements, is_batch),
                             outcome(oracle, statements, is_batch), (statements, is_batch))

    def test_statements_of_the_session_are_parsed_completely(self):
        self.rows(TABLES)
        for state, statement in [
                ("42601", "BEGIN\nINSERT INTO b VALUES (1)"), ("42601", "COMMIT now"),
                ("42601", "SET application_name = 'a'\nDELETE FROM b"), ("42601", "RESET ALL b"),
                ("42601", "BEGIN; SAVEPOINT a b"), ("42601", "BEGIN ISOLATION LEVEL READ"),
                ("0A000", "BEGIN; INSERT INTO b VALUES (1); COMMIT PREPARED 'x'"),
                ("0A000", "BEGIN; SET TRANSACTION SNAPSHOT '1'"), ("0A000", "SET ROLE other"),
                ("25001", "BEGIN; DISCARD ALL")]:
            with self.subTest(statement):
                self.assert_fails(state, statement)
            self.rows("ROLLBACK")
        self.assertEqual(self.rows("TABLE b"), [])
        for statement, name, value in [
                ("SET extra_float_digits = -1", "extra_float_digits", "-1"),
                ("SET statement_timeout TO 0", "statement_timeout", "0"),
                ("SET TIME ZONE CET", "timezone", "CET"),
                ("SET TIME ZONE LOCAL", "timezone", "UTC"),
                ("SET search_path = A, \"B\", 'c d'", "search_path", 'a, "B", "c d"'),
                ("SET SESSION AUTHORIZATION DEFAULT", "session_authorization", "operator")]:
            self.rows(statement)
            self.assertEqual(self.rows(f"SHOW {name}"), [(value,)])

    def test_a_conflict_in_one_table_leaves_all_unchanged(self):
        self.rows(TABLES + "; INSERT INTO a VALUES (1, 0)")
        other = self.connect()
        for conflict in ("UPDATE a SET v = v + 10", "INSERT INTO b VALUES (1)"):
            self.rows("BEGIN; SET application_name = 'lost';"
                      "UPDATE a SET v = v + 1; INSERT INTO b VALUES (1)")
            self.rows(conflict, on=other)
            self.assert_fails("40001", "COMMIT AND CHAIN")
            self.assertEqual(self.db.info.transaction_status, psycopg.pq.TransactionStatus.IDLE)
        self.assertEqual(self.rows("SELECT v, b.k, current_setting('application_name') FROM a, b"),
                         [(10, 1, "")])

    def test_a_drivers_batch_is_atomic_and_runs_again_after_a_conflict(self):
        self.rows(TABLES + "; INSERT INTO a VALUES (1, 0), (2, 0)")

        async def add(times):
            client = await asyncpg.connect(host="127.0.0.1", port=self.port, user="operator",
                                           password=self.password)
            with self.assertRaises(asyncpg.UniqueViolationError):
                await client.executemany("INSERT INTO b VALUES ($1)", [(1,), (2,), (1,)])
            for _ in range(times):
                await client.executemany("UPDATE a SET v = v + 1 WHERE k = $1", [(1,), (2,)])
                await client.execute("UPDATE a SET v = v + $1", 1)
            await client.close()

        async def compete():
            await asyncio.gather(*(add(15) for _ in range(4)))
        asyncio.run(compete())
        self.assertEqual(self.rows("SELECT v FROM a") + self.rows("TABLE b"), [(120,), (120,)])

    def test_repeatable_read_has_one_moment_for_all_tables(self):
        self.rows(TABLES + "; INSERT INTO a VALUES (1, 0)")
        self.rows("BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY; TABLE a")
        other = self.connect()
        self.rows("UPDATE a SET v = 1; INSERT INTO b VALUES (1)", on=other)
        self.assertEqual(self.rows("TABLE b", on=other), [(1,)])
        self.assertEqual(self.rows("TABLE b") + self.rows("TABLE a"), [(1, 0)])
        self.rows("COMMIT AND CHAIN")
        self.assertEqual(self.rows("TABLE b"), [(1,)])
        self.assertEqual(self.rows("SHOW transaction_isolation"), [("repeatable read",)])
        self.assert_fails("25006", "DELETE FROM b")

    def test_definitions_commit_only_with_the_rows_of_new_tables(self):
        self.rows(TABLES)
        self.assertIn('existing table "b"', self.assert_fails(
            "0A000", "CREATE TABLE c (n int); INSERT INTO c VALUES (1); INSERT INTO b VALUES (1)"))
        self.assert_fails("23505", "DROP TABLE a; CREATE TABLE c (n int PRIMARY KEY);"
                                   "INSERT INTO c VALUES (1), (1)")
        self.assertEqual(self.rows("TABLE b") + [row[0] for row in self.rows("SHOW OBJECTS")],
                         ["a", "b"])
        self.rows("CREATE TABLE c (n int); COMMIT; INSERT INTO b VALUES (1); INSERT INTO c TABLE b")
        self.assertEqual(self.rows("SELECT * FROM b, c"), [(1, 1)])

    def test_a_new_view_of_empty_tables_has_its_row_at_once(self):
        self.rows(TABLES)
        for n, (query, rows) in enumerate([
                ("SELECT count(*) FROM a", [(0,)]), ("SELECT count(*) FROM a HAVING false", []),
                ("SELECT max(v), (SELECT count(*) FROM b) FROM a", [(None, 0)]), ("TABLE a", [])]):
            self.rows(f"CREATE MATERIALIZED VIEW v{n} AS {query}")
            self.assertEqual(self.rows(f"TABLE v{n}"), rows)

    def test_a_sink_never_commits_a_part_of_a_large_transaction(self):
        self.rows(TABLES + "; INSERT INTO a SELECT i, 100 FROM generate_series(1, 3000) i")
        self.rows(f"""CREATE SINK audit WITH (path = '{self.folder}/audit.csv', plain = 'true') AS
            SELECT sum(v) AS total, sum(n) AS n
            FROM (SELECT v, 0 AS n FROM a UNION ALL SELECT 1, 1 FROM b) AS parts""")

        def commits():
            return [line.split(",")[1:] for path in self.folder.glob("audit*.csv")
                    for line in path.read_text().splitlines(True)
                    if line.startswith("insert") and line.endswith("\n")]
        for n in range(1, 5):
            self.rows(f"UPDATE a SET v = v - 1; INSERT INTO b SELECT k + {3000 * n} FROM a")
            self.wait_for(lambda last=f"{3000 * n}\n": commits() and commits()[-1][1] == last)
        self.assertEqual({total for total, _ in commits()}, {"300000"})

    def test_no_partition_commits_a_part_of_a_transaction(self):
        self.rows(TABLES + "; INSERT INTO a SELECT i, 100 FROM generate_series(1, 6000) i;"
                           "CREATE TABLE c (k int, v int); INSERT INTO c VALUES (0, 0), (1, 0)")
        for name, table in ("keyed", "a"), ("plain", "c"):
            self.rows(f"""CREATE SINK {name} WITH (path = '{self.folder}/{name}.csv',
                partitions = 2, plain = 'true') AS
                SELECT k % 2 AS r, sum(v), count(*) FROM {table} GROUP BY 1""")

        def commits(name):
            return [line.split(",")[2:] for path in self.folder.glob(f"{name}*.csv")
                    for line in path.read_text().splitlines(True)
                    if line.startswith("insert") and line.endswith("\n")]
        for n in range(1, 4):
            self.rows(f"""UPDATE a SET v = v + CASE WHEN k BETWEEN 1 AND 3000 THEN 1
                    WHEN k > 3000 THEN -1 ELSE 0 END;
                INSERT INTO a VALUES ({-2 * n}, 0);
                INSERT INTO c SELECT i, CASE WHEN i <= 3000 THEN 1 ELSE -1 END
                    FROM generate_series(1, 6000) i""")
            self.wait_for(lambda n=n: ["300000", f"{3000 + n}\n"] in commits("keyed")
                          and ["0", f"{3000 * n + 1}\n"] in commits("plain"))
        self.assertEqual([{total for total, _ in commits(name)} for name in ("keyed", "plain")],
                         [{"300000"}, {"0"}])

    def test_a_sink_with_several_partitions_commits_a_transaction_at_once(self):
        self.rows(TABLES + "; INSERT INTO a SELECT i, 100 FROM generate_series(1, 64) i;"
                           "INSERT INTO b SELECT k FROM a")
        queries = {"grouped": "SELECT k, sum(v) AS v FROM a GROUP BY k", "copied": "TABLE a",
                   "joined": "SELECT k, v FROM a JOIN b USING (k)"}
        for name, query in queries.items():
            self.rows(f"""CREATE SINK {name} WITH (connector = 'sqlite', table = 'rows',
                path = '{self.folder}/{name}.db', partitions = 3) AS {query}""")
        seen = set()

        def have_moved(amount):
            states = []
            for name in queries:
                with contextlib.closing(sqlite3.connect(self.folder / f"{name}.db")) as db:
                    with contextlib.suppress(sqlite3.OperationalError):
                        states += db.execute("SELECT sum(v), max(v) FROM rows HAVING count(*) > 0")
            seen.update(total for total, _ in states)
            return states == [(6400, 100 + amount)] * len(queries)
        for amount in range(6):
            deadline = time.monotonic() + 120
            while not have_moved(amount):
                self.assertLess(time.monotonic(), deadline)
                time.sleep(0.002)
            self.rows("UPDATE a SET v = v + CASE WHEN k % 2 = 0 THEN 1 ELSE -1 END")
        self.assertEqual(seen, {6400})

    @unittest.skipUnless(shutil.which("strace"), "needs strace")
    def test_the_private_broker_is_synced_before_a_commit_is_acknowledged(self):
        self.rows(TABLES + "; INSERT INTO b VALUES (0)")
        machine = subprocess.check_output(["pgrep", "-f", f"serve .*{self.cluster}/m0"], text=True)
        with subprocess.Popen(["strace", "-fy", "-e", "fdatasync", "-o", self.folder / "calls",
                               "-p", machine.split()[0]], stderr=subprocess.PIPE) as tracer:
            self.assertIn(b"attached", tracer.stderr.readline())
            self.rows("INSERT INTO b VALUES (1)")
            tracer.terminate()
        self.assertRegex(self.read("calls"),
                         r"(?s)FS_table_\d+/msgs/1\.blk.*FS_table_commits/msgs/1\.blk")


class BrokerFaults(JobsTest):
    MACHINES = 2

    def start_broker(self, hosts):
        limits = self.folder / "limits.conf"
        limits.write_text("max_payload: 65536\nno_auth_user: a\n"
                          "accounts { A { jetstream { max_streams: 12 }, users: [{user: a}] } }\n")
        self.broker = NatsServer(self, "-c", limits)
        return f"jetstream:{self.broker.address}"

    def limit_streams(self, **limits):
        client = self.broker.client()
        for name in client.api("STREAM.NAMES")["streams"]:
            if name.startswith("FS_table_") and name != "FS_table_commits":
                config = client.api(f"STREAM.INFO.{name}")["config"]
                client.api(f"STREAM.UPDATE.{name}", **config | limits)

    def test_refusals_name_their_cause_and_store_nothing(self):
        self.rows("CREATE TABLE t (k int PRIMARY KEY, s text); CREATE TABLE log (n int)")
        insert = "INSERT INTO log VALUES (1); INSERT INTO t SELECT i, repeat('x', {}) " \
                 "FROM generate_series(1, {}) i"
        self.assertIn("max_payload", self.assert_fails("54000", insert.format(70_000, 1)))
        self.limit_streams(max_bytes=100_000, max_msg_size=20_000)
        self.assertIn("max_bytes", self.assert_fails("53100", insert.format(1000, 100)))
        self.assertIn("max_msg_size", self.assert_fails("54000", insert.format(25_000, 1)))
        self.rows(insert.format(1000, 80))
        self.assertIn("maximum bytes", self.assert_fails(
            "53100", "INSERT INTO log VALUES (2); INSERT INTO t VALUES (0, repeat('x', 15000))"))
        self.assertEqual(self.rows("SELECT count(*), sum(n) FROM t, log"), [(80, 80)])
        self.assertIn("max_streams", self.assert_fails(
            "54000", ";".join(f"CREATE TABLE t{n} (n int)" for n in range(12))))
        self.rows("CREATE TABLE room (n int)")

    def test_a_silent_broker_fails_a_commit_that_has_not_begun(self):
        self.rows(TABLES)
        self.rows("SET statement_timeout = 300; BEGIN; INSERT INTO b VALUES (1)")
        self.broker.process.send_signal(signal.SIGSTOP)
        resume = threading.Timer(10, self.broker.process.send_signal, [signal.SIGCONT])
        resume.start()
        self.assert_fails("57014", "COMMIT")
        resume.cancel()
        self.broker.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.rows("TABLE b"), [])

    def test_every_machine_reports_lost_rows_until_the_loss_is_accepted(self):
        self.rows(TABLES + "; INSERT INTO a VALUES (1, 1), (2, 1); UPDATE a SET v = 2 WHERE k = 2;"
                           "CREATE MATERIALIZED VIEW total AS SELECT sum(v) FROM a")
        self.broker.process.send_signal(signal.SIGSTOP)
        synced = shutil.copytree(self.broker.folder, self.folder / "synced")
        self.broker.process.send_signal(signal.SIGCONT)
        self.rows("INSERT INTO a VALUES (3, 10)")
        self.assertEqual(self.rows("TABLE total"), [(13,)])
        self.broker.kill()
        for stream in synced.glob("jetstream/*/streams/FS_table_*"):
            shutil.rmtree(place := self.broker.folder / stream.relative_to(synced))
            shutil.copytree(stream, place)
        self.broker.start()
        other = self.client(self.machines[1])
        self.rows("INSERT INTO a VALUES (4, 100)", on=other)
        for connection in (self.db, other):
            for statement in ("TABLE a", "INSERT INTO a VALUES (4, 0)"):
                self.assertIn("ACCEPT DATA LOSS",
                              self.assert_fails("XX001", statement, on=connection))
        self.wait_for(lambda: "has lost committed rows" in self.jobs()["total"].problem)
        self.rows("INSERT INTO b VALUES (1)")
        self.rows("ALTER TABLE a ACCEPT DATA LOSS")
        self.assertEqual(self.rows("TABLE a ORDER BY k") + self.rows("TABLE total"),
                         [(1, 1), (2, 2), (4, 100), (103,)])


if __name__ == "__main__":
    unittest.main()
