"""Concurrent transfers between pushed tables, while machines are killed and NATS servers restart.

FORESHARD_SEEDS=A..B selects the runs, which share one cluster.
"""
import collections
import contextlib
import csv
import itertools
import os
import random
import signal
import sys
import threading
import time
import unittest

import psycopg
from catalog_cluster import JobsTest

ACCOUNTS, OPENING = 8, 1_000_000
# A receipt is committed after its transfer, so no state has one without it.
STATE = """
    SELECT sum(cash) AS cash, sum(saved) AS saved, sum(moved) AS moved, sum(early) AS early FROM (
        SELECT balance AS cash, 0 AS saved, 0 AS moved, 0 AS early FROM cash
        UNION ALL SELECT 0, balance, 0, 0 FROM savings
        UNION ALL SELECT 0, 0, amount, 0 FROM ledger
        UNION ALL SELECT 0, 0, 0, 1 FROM receipts r
            WHERE NOT EXISTS (SELECT * FROM ledger l WHERE l.id = r.id)) AS parts"""
PARTS = ["SELECT sum(balance) FROM cash", "SELECT sum(balance) FROM savings",
         "SELECT coalesce(sum(amount), 0) FROM ledger"]
# A conflict, bad values, a timeout, and a job or broker that is unavailable.
REFUSALS = {"40001", "22P02", "23502", "57014", "55000"}


def existed(cash, saved, moved, early=0):
    return (cash + moved, saved, early) == (ACCOUNTS * OPENING, moved, 0)


class Client(threading.Thread):
    """Repeats step() on a random machine, and on another one after a lost connection."""

    def __init__(self, test, name):
        super().__init__(daemon=True)
        self.test, self.draw, self.done = test, random.Random(name), 0
        self.ending, self.failure, self.last_error = threading.Event(), None, None
        self.start()

    def run(self):
        try:
            while not self.ending.is_set():
                with contextlib.suppress(psycopg.OperationalError):
                    self.use(self.test.open(self.draw.choice(self.test.machines)))
                self.ending.wait(0.05)
        except Exception as error:  # the test's thread raises it
            self.failure = error

    def use(self, connection):
        with contextlib.closing(connection):
            connection.execute("SET statement_timeout = '2s'")
            while not self.ending.wait(0.03):
                try:
                    self.step(connection)
                except psycopg.Error as error:
                    self.last_error = f"port {connection.pgconn.port}: {error}"
                    if connection.broken:
                        return
                    assert error.sqlstate in REFUSALS | {"08007"}, (error.sqlstate, error)
                    self.test.seen[error.sqlstate] += 1
                    connection.execute("ROLLBACK")


class Writer(Client):
    def step(self, connection):
        number, draw = next(self.test.numbers), self.draw
        source, target = draw.randrange(ACCOUNTS), draw.randrange(ACCOUNTS)
        amount, rows = draw.randrange(1, 50), draw.choice([1, 1, 1, 1, 3, 40])
        statements = [
            f"UPDATE cash SET balance = balance - {amount * rows} WHERE id = {source}",
            f"UPDATE savings SET balance = balance + {amount * rows} WHERE id = {target}",
            "INSERT INTO ledger VALUES "
            + ", ".join([f"({number}, {source}, {target}, {amount})"] * rows)]
        draw.shuffle(statements)
        if draw.random() < 0.1:
            statements.insert(draw.randrange(1, 4), draw.choice([
                "UPDATE savings SET balance = NULL", "INSERT INTO receipts VALUES ('x')"]))
        try:
            self.send(connection, statements)
        except psycopg.Error as error:
            if error.sqlstate in REFUSALS and not connection.broken:
                self.test.answers[number] = 0
            raise
        self.test.answers[number] = rows
        self.test.seen["transfers"] += 1
        self.done += 1
        connection.execute(f"INSERT INTO receipts VALUES ({number})")

    def send(self, connection, statements):
        way = self.draw.choice(["message", "batch", "block"])
        if way == "message":
            connection.execute(";".join(statements))
            return
        if way == "block":
            statements = ["BEGIN", *statements, "COMMIT"]
        with connection.pipeline() if way == "batch" else contextlib.nullcontext():
            for statement in statements:
                connection.execute(statement)


class Reader(Client):
    def step(self, connection):
        way = self.draw.choice(["query", "snapshot", "view"])
        if way == "snapshot":
            connection.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            state = []
            for query in PARTS:
                state += connection.execute(query).fetchone()
                time.sleep(0.02)
            connection.execute("COMMIT")
        else:
            state, = connection.execute(STATE if way == "query" else "TABLE state").fetchall()
        assert existed(*state), f"a {way} shows {state}"
        self.test.seen[way] += 1
        self.done += 1


class Transfers(JobsTest):
    def start_broker(self, hosts):
        return self.jetstream(hosts)

    def setUp(self):
        super().setUp()
        self.numbers, self.answers, self.seen = itertools.count(), {}, collections.Counter()
        self.rows(f"""
            CREATE TABLE cash (id int PRIMARY KEY, balance int NOT NULL);
            CREATE TABLE savings (id int PRIMARY KEY, balance int NOT NULL);
            CREATE TABLE ledger (id int, source int, target int, amount int);
            CREATE TABLE receipts (id int);
            INSERT INTO cash SELECT i, {OPENING} FROM generate_series(0, {ACCOUNTS - 1}) i;
            INSERT INTO savings SELECT id, 0 FROM cash;
            CREATE MATERIALIZED VIEW state AS {STATE};
            CREATE SINK audit WITH (path = '{self.folder}/audit.csv', plain = 'true') AS {STATE}""")
        self.await_running()

    def progress(self, clients):
        def has_progressed():
            for client in clients:
                if client.failure:
                    raise client.failure
            return all(one.done >= done + 2 for one, done in zip(clients, before))
        before = [one.done for one in clients]
        try:
            self.wait_for(has_progressed, 120)
        except AssertionError as failure:
            for one, done in zip(clients, before):
                failure.add_note(f"{type(one).__name__}, {one.done - done} steps: {one.last_error}")
            raise

    def audited(self):
        """The row of each commit of the sink."""
        return [tuple(map(int, row[1:])) for path in self.folder.glob("audit*.csv")
                for row in csv.reader(path.read_text().rpartition("\n")[0].splitlines())
                if row[0] == "insert"]

    def view_state(self):
        """A job that has restarted while the broker was unavailable counts as failing at first."""
        with contextlib.suppress(psycopg.errors.ObjectNotInPrerequisiteState):
            return self.rows("TABLE state")

    def check_tables(self):
        self.db = self.client(self.machines[0])
        # The writers have ended, and this commit ends any offer of theirs that is still under way.
        self.rows("UPDATE cash SET balance = balance")
        ledger = self.rows("TABLE ledger")
        stored = collections.Counter(row[0] for row in ledger)
        self.assertEqual({number: (rows, stored[number]) for number, rows in self.answers.items()
                          if rows != stored[number]}, {})
        cash, savings = [OPENING] * ACCOUNTS, [0] * ACCOUNTS
        for _, source, target, amount in ledger:
            cash[source] -= amount
            savings[target] += amount
        self.assertEqual(self.rows("TABLE cash ORDER BY id"), list(enumerate(cash)))
        self.assertEqual(self.rows("TABLE savings ORDER BY id"), list(enumerate(savings)))
        final = (sum(cash), sum(savings), sum(savings), 0)
        self.wait_for(lambda: self.view_state() == [final], 120)
        self.wait_for(lambda: self.audited()[-1:] == [final], 120)
        self.assertEqual([state for state in self.audited() if not existed(*state)], [])
        self.db.close()

    def run_seed(self, seed):
        draw = random.Random(seed)
        clients = [kind(self, f"{seed}-{n}") for n, kind in enumerate([Writer] * 3 + [Reader])]
        try:
            self.progress(clients)
            victims = [(draw.choice(self.machines), signal.SIGKILL),
                       (draw.choice(self.brokers), draw.choice([signal.SIGKILL, signal.SIGTERM]))]
            draw.shuffle(victims)
            for victim, how in victims:
                time.sleep(draw.random() / 4)
                victim.end(how)
                time.sleep(draw.random())
                victim.start()
            self.progress(clients)
        finally:
            for client in clients:
                client.ending.set()
            for client in clients:
                client.join(120)
        self.assertEqual([(one.is_alive(), one.failure) for one in clients], [(False, None)] * 4)
        self.check_tables()

    def test_every_reader_sees_only_whole_transactions(self):
        first, last = map(int, os.environ.get("FORESHARD_SEEDS", "1..2").split(".."))
        for seed in range(first, last + 1):
            print(f"seed {seed}", end=": ", file=sys.stderr, flush=True)
            self.run_seed(seed)
            print(dict(self.seen), len(self.audited()), "commits of the sink", file=sys.stderr)


if __name__ == "__main__":
    unittest.main()
