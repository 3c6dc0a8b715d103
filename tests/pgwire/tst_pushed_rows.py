"""Rows that clients push into tables without a connector: INSERT, UPDATE, DELETE, COPY and HTTP."""
import asyncio
import contextlib
import datetime
import decimal
import http.client
import json
import random
import socket
import ssl
import subprocess
import unittest
import uuid

import asyncpg
import psycopg
from brokers import NATS_SERVER
from catalog_cluster import CatalogTest
from postgres import Postgres
from program import PROGRAM

TYPED = {
    "boolean": ["true", "'no'"],
    "smallint": ["-32768", "'7'", "1.5"],
    "bigint": ["9223372036854775807", "2 * 3"],
    "real": ["1.1", "-3e20"],
    "float8": ["0.1", "1e-300", "1.0 / 3"],
    "numeric(9, 2)": ["1.005", "-7"],
    "numeric": ["123456789012345678901234567890.125", "0"],
    "text": ["''", "' a\"b\\c''\n\té '", "E'x\\ty'", "'__debezium_unavailable_value'", "'null'"],
    "varchar(3)": ["'abc'", "'ab   '"],
    "char(3)": ["'a'"],
    "bytea": ["'\\x00ff10'", "''", "'abcd'"],
    "uuid": ["'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11'"],
    "date": ["'2026-02-28'", "date '1969-12-31'", "'0001-01-01'"],
    "time": ["'23:59:59.999999'", "'00:00'"],
    "timestamp": ["'2026-03-01 10:00:00.123456'", "'1900-01-01 00:00+02'"],
    "timestamptz": ["'2026-03-01 10:00:00.000001+05:30'", "'2026-07-01 12:00'"],
    "interval": ["'1 year 2 months 3 days 04:05:06.7'", "'-90 minutes'"],
    "jsonb": ["'{\"b\": [1, null], \"a\": \"x\"}'", "'\"text\"'", "'7'", "'\"{}\"'"],
    "int[]": ["'{1,NULL,3}'", "array[4, 5]", "'{}'"],
    "text[]": ["'{\"a b\",\"\",\"c\\\"\"}'"],
}


class PushedRows(CatalogTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def oracle(self):
        connection = self.enterContext(psycopg.connect(self.postgres.conninfo, autocommit=True))
        connection.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        return connection

    def test_tables_and_views_have_postgresqls_values_of_every_type(self):
        oracle = self.oracle()
        columns = ", ".join(f"c{i} {kind}" for i, kind in enumerate(TYPED))
        rows = ", ".join(
            f"({n}, {', '.join((values + ['NULL'] * 5)[n] for values in TYPED.values())})"
            for n in range(6))
        for connection in (oracle, self.db):
            connection.execute("SET TIME ZONE 'Europe/Berlin'")
            for table, key in (("plain", ""), ("keyed", "PRIMARY KEY")):
                connection.execute(f"CREATE TABLE {table} (n int {key}, {columns})")
                connection.execute(f"INSERT INTO {table} VALUES {rows}")
                connection.execute(f"CREATE MATERIALIZED VIEW of_{table} AS TABLE {table}")
            connection.execute("CREATE TABLE copied AS SELECT * FROM keyed")
        for form in ("text", "csv", "binary"):
            self.rows(f"CREATE TABLE from_{form} (n int, {columns})")
            with (oracle.cursor().copy(f"COPY plain TO STDOUT (FORMAT {form})") as source,
                  self.db.cursor().copy(f"COPY from_{form} FROM STDIN (FORMAT {form})") as target):
                for block in source:
                    target.write(block)
        expected = self.rows("SELECT * FROM plain ORDER BY n", on=oracle)
        for name in ("plain", "keyed", "of_plain", "of_keyed", "copied", "from_text", "from_csv",
                     "from_binary"):
            with self.subTest(name):
                found = self.rows(f"SELECT * FROM {name} ORDER BY n")
                self.assertEqual([(kind, ours, theirs) for row in zip(found, expected, strict=True)
                                  for kind, ours, theirs in zip(["n", *TYPED], *row, strict=True)
                                  if ours != theirs], [])

    def test_random_statements_and_transactions_agree_with_postgresql(self):
        oracle, draw = self.oracle(), random.Random(1)
        totals = "SELECT v % 3 AS r, count(*), sum(v) FROM t GROUP BY 1"
        for connection in (oracle, self.db):
            connection.execute("CREATE TABLE t (k int PRIMARY KEY, v int NOT NULL DEFAULT 5)")
        self.rows(f"CREATE MATERIALIZED VIEW totals AS {totals}")

        def outcome(connection, statement):
            try:
                return self.rows(statement, on=connection)
            except psycopg.Error as error:
                return error.sqlstate
        for step in range(400):
            a, b = draw.randrange(12), draw.randrange(12)
            statement = draw.choice([
                f"INSERT INTO t VALUES ({a}, {b}), ({b + 12}, DEFAULT)",
                f"INSERT INTO t (k) SELECT v FROM t WHERE k < {a} ON CONFLICT DO NOTHING",
                f"INSERT INTO t VALUES ({a}, {b}) ON CONFLICT (k) DO UPDATE SET v = EXCLUDED.v",
                f"UPDATE t SET v = nullif(v + {b}, 9) WHERE k <= {a}",
                f"UPDATE t AS x SET k = {a} WHERE x.k = {b}",
                f"DELETE FROM t WHERE k IN (SELECT v FROM t) OR k = {a + 12}",
                f"DELETE FROM t USING t AS u WHERE t.k = u.v + {b}",
                "BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT s", "ROLLBACK TO s",
                "SELECT * FROM t ORDER BY k", f"SELECT v FROM t WHERE k = {a}"])
            is_idle = oracle.info.transaction_status == psycopg.pq.TransactionStatus.IDLE
            if statement.endswith(" s") and is_idle:
                continue
            self.assertEqual(outcome(self.db, statement), outcome(oracle, statement), statement)
            if is_idle and step % 10 == 0 and statement != "BEGIN":
                self.assertEqual(self.rows("TABLE totals ORDER BY 1"),
                                 self.rows(totals + " ORDER BY 1", on=oracle))

    def test_a_session_reads_its_own_writes_and_others_only_committed_ones(self):
        self.rows("CREATE TABLE t (k int PRIMARY KEY, v int)")
        self.rows("CREATE MATERIALIZED VIEW total AS SELECT sum(v) FROM t")
        for n in range(1, 11):
            self.rows("INSERT INTO t VALUES (%s, 1)", n)
            self.assertEqual(self.rows("TABLE total"), [(n,)])
        other = self.connect()
        self.rows("BEGIN; UPDATE t SET v = 2 WHERE k = 1")
        self.assertEqual(self.rows("SELECT v FROM t WHERE k = 1", on=other), [(1,)])
        self.rows("UPDATE t SET v = v + 10 WHERE k = 1", on=other)
        self.assert_fails("40001", "COMMIT")
        self.assertEqual(self.rows("SELECT v FROM t WHERE k = 1"), [(11,)])
        self.assert_fails("25006", "BEGIN READ ONLY; DELETE FROM t")

    def test_a_refused_statement_stores_nothing(self):
        self.rows("CREATE TABLE t (k int PRIMARY KEY, s varchar(2) NOT NULL DEFAULT 'a')")
        self.rows("CREATE TABLE log (n int); CREATE VIEW v AS TABLE t")
        for state, statement in [
                ("23505", "INSERT INTO t VALUES (1, 'a'), (1, 'b')"),
                ("23502", "INSERT INTO t VALUES (1, 'a'), (2, NULL)"),
                ("23502", "INSERT INTO t (s) VALUES ('a')"),
                ("22001", "INSERT INTO t VALUES (1, 'a'), (2, 'abc')"),
                ("22001", "INSERT INTO t SELECT 1, 'ab' || 'c'"),
                ("22003", "INSERT INTO t VALUES (1), (3000000000)"),
                ("22P02", "INSERT INTO t VALUES (1), ('x')"),
                ("22012", "INSERT INTO t VALUES (1), (1 / 0)"),
                ("42601", "INSERT INTO t VALUES (1, 'a', 2)"),
                ("42601", "INSERT INTO t VALUES (1,"),
                ("42601", "INSERT INTO t VALUES (1), (2, 'a')"),
                ("42601", "UPDATE t SET s = 'a', s = 'b'"),
                ("42703", "INSERT INTO t (x) VALUES (1)"),
                ("42809", "INSERT INTO v VALUES (1)"),
                ("42P01", "INSERT INTO missing VALUES (1)"),
                ("0A000", "INSERT INTO t VALUES (1) RETURNING k"),
                ("0A000", "DELETE FROM log")]:
            with self.subTest(statement):
                self.assert_fails(state, statement)
        with self.assertRaisesRegex(psycopg.Error, "row 2: column \"k\" cannot hold 'x'"):
            with self.db.cursor().copy("COPY t FROM STDIN") as copy:
                copy.write("1\ta\nx\tb\n")
        with self.assertRaises((KeyError, psycopg.errors.QueryCanceled)):  # by psycopg's version
            with self.db.cursor().copy("COPY t FROM STDIN") as copy:
                copy.write("1\ta\n")
                raise KeyError
        self.assertEqual(self.rows("TABLE t"), [])

    def test_drivers_pass_typed_parameters(self):
        self.rows("CREATE TABLE t (k bigint PRIMARY KEY, u uuid, d numeric, at timestamptz, "
                  "note text)")
        rest = (uuid.UUID(int=7), decimal.Decimal("1.25"),
                datetime.datetime(2026, 1, 2, 3, tzinfo=datetime.timezone.utc))
        self.db.cursor().executemany("INSERT INTO t VALUES (%s, %s, %s, %s)",
                                     [(k, *rest) for k in range(3)])

        async def use_asyncpg():
            client = await asyncpg.connect(host="127.0.0.1", port=self.port, user="operator",
                                           password=self.password)
            await client.execute("INSERT INTO t VALUES ($1, $2, $3, $4)", 3, *rest)
            await client.copy_records_to_table("t", records=[(4, *rest, None)])
            await client.execute("UPDATE t SET k = $1 WHERE k = $2", 5, 0)
            await client.execute("DELETE FROM t WHERE k = $1 AND at = $2", 1, rest[2])
            await client.close()
        asyncio.run(use_asyncpg())
        self.assertEqual(self.rows("SELECT k, u, d, at FROM t ORDER BY 1"),
                         [(k, *rest) for k in range(2, 6)])

    def test_large_inserts_and_truncation(self):
        self.rows("CREATE TABLE t (n int, s text)")
        self.rows("CREATE MATERIALIZED VIEW counted AS SELECT count(*), sum(n) FROM t")
        values = ", ".join(f"({n}, '{'x' * 60}')" for n in range(20_000))
        self.assertEqual(self.rows(f"INSERT INTO t VALUES {values}"), "INSERT 0 20000")
        self.assertEqual(self.rows("TABLE counted"), [(20_000, sum(range(20_000)))])
        self.assert_fails("54000", "INSERT INTO t VALUES (1, 'a'), (2, %s)", "x" * 300_000)
        self.rows("BEGIN; TRUNCATE t; INSERT INTO t VALUES (7); COMMIT")
        self.assertEqual(self.rows("TABLE counted"), [(1, 7)])

    def test_http_takes_json_and_csv_once_for_each_key(self):
        self.rows("CREATE SCHEMA web")
        self.rows("CREATE TABLE web.clicks (page text, ms int DEFAULT 3, x jsonb)")
        lines = '{"page": "/", "ms": 1, "x": {"a": [1]}}\n[{"page": "é"}, {"PAGE": null}]'
        for _ in range(2):
            self.assertEqual(self.post("web.clicks", lines, Idempotency_Key="a"),
                             (200, {"rows": 3}))
            self.restart_cluster()
        csv = '\ufeffms,page\r\n4,"a,""b"""\r\n\r\n'
        self.assertEqual(self.post("web.clicks", csv, "text/csv"), (200, {"rows": 1}))
        self.rows("SET idempotency_key = 'b'")
        for _ in range(2):
            self.assertEqual(self.rows("INSERT INTO web.clicks VALUES ('sql')"), "INSERT 0 1")
        stored = [("/", 1, {"a": [1]}), ('a,"b"', 4, None), ("sql", 3, None), ("é", 3, None),
                  (None, 3, None)]
        self.assertEqual(self.rows("SELECT * FROM web.clicks ORDER BY 1"), stored)

        good = json.dumps({"page": "new"}) + "\n"
        for status, part, arguments, more in [
                (400, "already used", (good,), {"Idempotency_Key": "a"}),
                (400, "row 2: the table has no column", (good + '{"pages": 1}',), {}),
                (400, "row 2: column \"ms\"", (good + '{"ms": "slow"}',), {}),
                (400, "row 2: it is not a JSON object", (good + '{"page": ',), {}),
                (400, "a quote does not end", ('page\n"a', "text/csv"), {}),
                (415, "Content-Type", (good, "text/plain"), {}),
                (401, "login failed", (good,), {"login": "operator:wrong"}),
                (401, "login failed", (good,), {"login": "nobody:" + self.password})]:
            with self.subTest(part):
                code, reply = self.post("web.clicks", *arguments, **more)
                self.assertEqual(code, status, reply)
                self.assertIn(part, reply["error"])
        self.assertEqual(self.post("clicks", good)[0], 404)
        self.assertEqual(self.rows("SELECT * FROM web.clicks ORDER BY 1"), stored)
        self.assertIn("--http-listen: login failed", self.read("foreshard-cluster/m0.log"))

    def test_http_refuses_an_oversized_or_incomplete_body(self):
        self.rows("CREATE TABLE t (n int)")
        status, reply = self.post("t", "", Content_Length=str(17 << 20))
        self.assertEqual(status, 413, reply)
        with socket.create_connection(("127.0.0.1", self.http_port), timeout=60) as client:
            client.sendall(b"POST /tables/t HTTP/1.1\r\nHost: a\r\nContent-Type: text/csv\r\n"
                           b"Authorization: " + self.authorization().encode()
                           + b"\r\nContent-Length: 99\r\n\r\nn\n1\n")
            client.shutdown(socket.SHUT_WR)
            self.assertEqual(client.makefile("rb").readline(), b"")
        self.assertEqual(self.rows("TABLE t"), [])

    def test_http_stores_values_unchanged_or_refuses_them(self):
        self.rows("CREATE TABLE t (s text, day date, at timestamptz)")
        for body in [r'{"s": "a\u0000b"}', r'{"s": "cut \ud83d"}', '{"day": 45293}',
                     '{"at": "45293.5"}']:
            with self.subTest(body):
                self.assertEqual(self.post("t", body)[0], 400)
        self.assert_fails("22007", "INSERT INTO t (day) VALUES ('45293')")
        self.assertEqual(self.post("t", r'{"s":""}{"s":"}\""}[{"s":"b"}][]'), (200, {"rows": 3}))
        self.assertEqual(self.post("t", 's\n5" pipe\n6" pipe\n', "text/csv"), (200, {"rows": 2}))
        self.assertCountEqual(self.rows("SELECT s FROM t"),
                              [("",), ('}"',), ("b",), ('5" pipe',), ('6" pipe',)])

    def reconnects(self):
        with contextlib.suppress(psycopg.OperationalError):
            self.db = self.connect()
            return self.rows("TABLE t") == []

    def test_https_uses_the_certificate_of_the_sql_port(self):
        self.rows("CREATE TABLE t (n int)")
        certificate, key = self.folder / "cert.pem", self.folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj",
                        "/CN=a", "-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate,
                        "-keyout", key], check=True, capture_output=True)
        self.call("stop")
        for command in [
                [NATS_SERVER, "--config", self.cluster / "nats.conf", "--jetstream", "--store_dir",
                 self.cluster / "nats"],
                [PROGRAM, "serve", "--data", self.cluster / "m0", "--pg-cert", certificate,
                 "--pg-key", key, "--pg-operators", self.cluster / "operators", "--pg-listen",
                 f"127.0.0.1:{self.port}", "--http-listen", f"127.0.0.1:{self.http_port}"]]:
            server = subprocess.Popen(command, stderr=subprocess.DEVNULL)
            self.addCleanup(server.wait)
            self.addCleanup(server.terminate)
        self.wait_for(self.reconnects)
        client = http.client.HTTPSConnection("127.0.0.1", self.http_port, timeout=120,
                                             context=ssl.create_default_context(cafile=certificate))
        self.addCleanup(client.close)
        for n in (1, 2):
            client.request("POST", "/tables/t", json.dumps({"n": n}),
                           {"Content-Type": "application/json",
                            "Authorization": self.authorization()})
            self.assertEqual(json.load(client.getresponse()), {"rows": 1})
        self.assertEqual(self.rows("TABLE t ORDER BY n"), [(1,), (2,)])

    def test_an_update_of_keys_is_whole_after_a_timeout(self):
        self.rows("CREATE TABLE t (k int PRIMARY KEY, v int)")
        self.rows("CREATE MATERIALIZED VIEW sums AS SELECT count(*), sum(k * v) FROM t")
        self.rows("INSERT INTO t SELECT i, i % 7 FROM generate_series(1, 5000) i")
        rows = self.rows("TABLE t ORDER BY k")
        for timeout in (50, 100, 200, 400, 0):
            with self.connect(options=f"-c statement_timeout={timeout}") as hasty:
                with contextlib.suppress(psycopg.errors.QueryCanceled):
                    hasty.execute("UPDATE t SET k = k + 1000")
                    rows = [(k + 1000, v) for k, v in rows]
            self.assertEqual(self.rows("TABLE t ORDER BY k"), rows)
        self.await_rows("TABLE sums", [(5000, sum(k * v for k, v in rows))])
        self.rows("SET idempotency_key = 'a'")
        self.assert_fails("0A000", "UPDATE t SET v = v + 1")


if __name__ == "__main__":
    unittest.main()
