"""Clients of --pg-listen. Importing this module gives the programs of a test their password."""
import collections
import os
import subprocess

import psycopg
from postgres import BIN
from program import ProgramTest, reserve_port

PASSWORD = os.environ["FORESHARD_PG_PASSWORD"] = "secret"


def conninfo(port):
    return f"host=127.0.0.1 port={port} user=foreshard password={PASSWORD} dbname=foreshard"


def connect(test, port, **options):
    """Waits until the server listens."""
    test.wait_for(lambda: subprocess.call([BIN / "pg_isready", "-qd", conninfo(port)]) == 0)
    connection = psycopg.connect(conninfo(port), **{"autocommit": True} | options)
    test.addCleanup(connection.close)
    return connection


class Subscription:
    """Applies the changes of a view to `rows`."""

    def __init__(self, connection, view):
        self.connection, self.rows = connection, collections.Counter()
        connection.execute(f"DECLARE changes CURSOR WITH HOLD FOR SUBSCRIBE {view}")

    def next_commit(self):
        changes = self.connection.execute("FETCH ALL changes").fetchall()
        assert [row[2] for row in changes] == [False] * (len(changes) - 1) + [True], changes
        for _, diff, _, *row in changes:
            self.rows[tuple(row)] += diff
            assert self.rows[tuple(row)] >= 0, row
        self.rows = +self.rows
        return sorted(self.rows.elements())


class ServingTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.port = reserve_port()

    def serve(self, query, *flags):
        self.engine = self.start("--query", query, "--follow", "--nodes", "2", "--pg-listen",
                                 f"127.0.0.1:{self.port}", *map(str, flags))
        self.db = connect(self, self.port)

    def rows(self, query, *values, **how):
        return self.db.execute(query, values or None, **how).fetchall()

    def await_rows(self, query, expected):
        self.wait_for(lambda: self.rows(query) == expected)

    def psql(self, *commands, code=0):
        done = subprocess.run(
            [BIN / "psql", "-XAt", conninfo(self.port), *(f"--command={one}" for one in commands)],
            capture_output=True, encoding="utf-8", timeout=120)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def assert_fails(self, state, query, *values):
        with self.assertRaises(psycopg.Error) as raised:
            self.rows(query, *values)
        self.assertEqual(raised.exception.sqlstate, state, raised.exception)
        return str(raised.exception)
