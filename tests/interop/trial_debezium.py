"""Views over real Debezium topics equal PostgreSQL's own answers.

FORESHARD_SEED fixes the statements and the order of the FORESHARD_FAULTS (8) kills.
"""
import os
import random
import subprocess
import threading
import unittest

from debezium import Debezium, logical_postgres
from kafka_cluster import QUICK_FAILOVER, KafkaCluster
from order_job import SEED, report
from partitioned import PartitionedTest
from program import FLINK, rows_of

FAULT_COUNT = int(os.environ.get("FORESHARD_FAULTS", 8))
# Random digits do not compress, so PostgreSQL stores these texts out of line.
LARGE = """CREATE FUNCTION large(seed bigint) RETURNS text LANGUAGE sql
    AS 'SELECT string_agg(md5((seed * 1000 + n)::text), $$$$) FROM generate_series(1, 150) n'"""
TABLES = {
    "customers": "id BIGINT PRIMARY KEY, region BIGINT NOT NULL, note TEXT NOT NULL",
    "orders": "id BIGINT PRIMARY KEY, customer BIGINT, total DECIMAL(9, 2), note TEXT",
    "stock": "id BIGINT PRIMARY KEY, region BIGINT, total DECIMAL(9, 2)",
}
VIEWS = {
    "joined": """SELECT o.id, region, total, o.note, c.note AS profile
        FROM orders o LEFT JOIN customers c ON customer = c.id""",
    "regions": """SELECT region, count(*) AS n, sum(total) AS total, sum(length(o.note)) AS bytes
        FROM orders o JOIN customers c ON customer = c.id GROUP BY region""",
    "stocks": "SELECT region, count(*) AS n, max(total) AS most FROM stock GROUP BY region",
}
ISO = """to_char(least(greatest({}, '0001-01-01'), '9999-12-31 23:59:59.999'),
    'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')"""
MICROS = "'2024-05-17 13:05:09.123456'"
PRECISE = """to_char({}, 'YYYY-MM-DD"T"HH24:MI:SS.US')"""
TEXT, JSON, FINITE = "{}::text", "to_json({})", "nullif(nullif({}, 'NaN'), 'Infinity')"
TIMES = ("'1969-07-20 20:17:40.5'", "'9999-12-31'", "'infinity'", "'-infinity'")
MANY = "(SELECT array_agg({}) FROM generate_series(1, 3000) n)"
# PostgreSQL's type, Foreshard's type, PostgreSQL's expression for the expected text, and values.
TYPES = [
    ("boolean", "BOOLEAN", TEXT, "true", "false"),
    ("smallint", "BIGINT", TEXT, "-32768"),
    ("integer", "BIGINT", TEXT, "2147483647"),
    ("bigint", "BIGINT", TEXT, "9223372036854775807"),
    ("oid", "BIGINT", TEXT, "7"),
    ("real", "DOUBLE", FINITE, "0.1", "'NaN'"),
    ("float8", "DOUBLE", FINITE, "-2.5", "'Infinity'"),
    ("numeric(12, 3)", "DECIMAL(12, 3)", TEXT, "-1234.567", "0"),
    ("numeric", "DECIMAL(18, 4)", "round({}, 4)", "1.5", "-1e9"),
    ("numeric", "BIGINT", TEXT, "12345678901234"),
    ("numeric(38, 10)", "DECIMAL(38, 10)", TEXT, "-1234567890123456789012345678.0123456789", "0"),
    ("numeric", "NUMERIC", TEXT, "1e40", "-0.000000000000000000001"),
    ("money", "DECIMAL(18, 2)", "{}::numeric", "12.34"),
    ("text", "TEXT", TEXT, "large(1)", "''", """e'a "b"\\n\\\\'"""),
    ("varchar(9)", "TEXT", TEXT, "'NaN'"),
    ("char(3)", "TEXT", "{}", "'a'"),
    ("bytea", "TEXT", "replace(encode({}, 'base64'), e'\\n', '')", "large(2)::bytea"),
    ("char(3)", "CHAR(3)", TEXT, "'a'"),
    ("bytea", "BYTEA", TEXT, "large(6)::bytea", "''", "'\\x00ff'"),
    ("uuid", "UUID", TEXT, "md5('a')::uuid"),
    ("mood", "TEXT", TEXT, "'good'"),
    ("inet", "TEXT", TEXT, "'192.0.2.0/24'"),
    ("macaddr", "TEXT", TEXT, "'02:00:00:00:00:01'"),
    ("int4range", "TEXT", TEXT, "'[1,5)'"),
    ("xml", "TEXT", TEXT, "'<a/>'"),
    ("bit(1)", "BOOLEAN", "{}::int::boolean::text", "'1'"),
    ("json", "JSON", TEXT, "'[1, null]'"),
    ("jsonb", "JSON", TEXT, "jsonb_build_object('a', large(3))", "'\"a\"'"),
    ("jsonb", "JSONB", TEXT, "jsonb_build_object('b', 1, 'a', large(7))"),
    ("hstore", "JSON", "replace(to_json({})::text, ' ', '')", "hstore('a', large(4))"),
    ("date", "DATE", "least(greatest({}, '0001-01-01'), '9999-12-31')", *TIMES),
    ("timestamp(3)", "TIMESTAMP", ISO, *TIMES),
    ("timestamp", "TIMESTAMP", ISO, *TIMES),
    ("timestamptz", "TIMESTAMPTZ", ISO, *TIMES),
    ("timestamp", "TIMESTAMP WITHOUT TIME ZONE", PRECISE, MICROS),
    ("timestamptz", "TIMESTAMPTZ", PRECISE + " || 'Z'", MICROS),
    ("time", "TIME", TEXT, "'01:02:03.456789'", "'00:00'"),
    ("time(3)", "TIME(3)", TEXT, "'01:02:03.456'"),
    ("time", "TEXT", TEXT, "'01:02:03.456789'", "'24:00'"),
    ("timetz", "TEXT", "({} AT TIME ZONE 'UTC')::time || 'Z'", "'03:02:01+01'"),
    ("interval", "INTERVAL", TEXT, "'90 s'", "'2 days 03:00'", "'-1 hour'"),
    ("text[]", "TEXT[]", JSON, "ARRAY[large(5)]", "'{a,NULL}'"),
    ("integer[]", "BIGINT[]", JSON, MANY.format("hashint4(n)"), "'{}'"),
    ("bigint[]", "BIGINT[]", JSON, MANY.format("hashint4(n)")),
    ("uuid[]", "TEXT[]", JSON, MANY.format("md5(n::text)::uuid")),
    ("date[]", "DATE[]", JSON, MANY.format("date '2000-01-01' + hashint4(n) % 99999")),
    ("numeric(5, 2)[]", "DECIMAL(5, 2)[]", JSON, "'{1.50,NULL}'"),
]


class Workload:
    """Transactions of random statements, from one thread for each table."""

    def __init__(self, postgres):
        self.transactions = 0
        self._postgres, self._stopped, self._threads = postgres, threading.Event(), []
        self._random = {table: random.Random(f"{SEED} {table}") for table in TABLES}

    def _statement(self, table):
        draw = self._random[table]
        key, other = draw.sample(range(300), 2)
        known = {"region": draw.randrange(7), "customer": draw.randrange(300),
                 "total": draw.randrange(-10**5, 10**6) / 100,
                 "note": draw.choice([f"large({draw.randrange(10**9)})"] * 3 + ["'short'"])}
        values = {name: str(value) for name, value in known.items() if name in TABLES[table]}
        name = draw.choice(list(values))
        insert = (f"INSERT INTO {table} (id, {', '.join(values)}) "
                  f"VALUES ({key}, {', '.join(values.values())}) ON CONFLICT DO NOTHING")
        return draw.choice([
            insert, insert, f"DELETE FROM {table} WHERE id = {key}",
            f"UPDATE {table} SET {name} = {values[name]} WHERE id BETWEEN {key} AND {key + 2}",
            *[f"UPDATE {table} SET id = {other} WHERE id = {key} "
              f"AND NOT EXISTS (SELECT FROM {table} WHERE id = {other})"] * 3])

    def commit(self, table, statements):
        self._postgres.sql(";".join(self._statement(table) for _ in range(statements)))
        self.transactions += 1

    def _run(self, table):
        while not self._stopped.wait(0.2):
            try:
                self.commit(table, 20)
            except subprocess.CalledProcessError:
                report("a transaction was interrupted")

    def start(self):
        self._stopped.clear()
        self._threads = [threading.Thread(target=self._run, args=[table]) for table in TABLES]
        for thread in self._threads:
            thread.start()

    def stop(self):
        self._stopped.set()
        for thread in self._threads:
            thread.join()


class DebeziumTrial(PartitionedTest):
    def start_servers(self, partitions):
        self.kafka = KafkaCluster(self.addCleanup,
                                  settings=QUICK_FAILOVER | {"num.partitions": partitions})
        self.postgres = logical_postgres(type(self))
        self.postgres.sql(LARGE)

    def start_connect(self, tables, settings=None):
        """Returns the CREATE TABLE statements for the topics."""
        self.connect = Debezium(self.addCleanup, self.kafka.address, self.postgres,
                                settings=settings)
        self.wait_for(lambda: {f"db.public.{name}" for name in tables}
                      <= set(self.kafka.client.topics()))
        return "".join(f"CREATE TABLE {name} ({columns}) WITH (connector = 'kafka', brokers = "
                       f"'{self.kafka.address}', topic = 'db.public.{name}', "
                       "format = 'debezium-json');" for name, columns in tables.items())

    def answer(self, query):
        return sorted(rows_of(self.postgres.sql(f"COPY ({query}) TO STDOUT (FORMAT csv)")))

    def view(self, name):
        done = (self.machines[0].call("results", "--view", name, check=False) if self.machines
                else self.call("results", "--data", "data", "--view", name, code=None))
        return sorted(rows_of(done.stdout)[1:])

    def assert_views(self, views):
        for name, query in views.items():
            expected = self.answer(query)
            self.assertTrue(expected)
            try:
                self.wait_for(lambda: self.view(name) == expected, seconds=150)
            except AssertionError:
                found = self.view(name)
                cells = [(row[0], a[:40], b[:40]) for row, other in zip(found, expected)
                         for a, b in zip(row, other) if a != b]
                self.fail(f"{name}: {len(found)} of {len(expected)} rows; differences {cells[:20]}")


class Types(DebeziumTrial):
    def test_a_table_of_every_type(self):
        self.start_servers(1)
        self.postgres.sql("CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('good')")
        theirs, ours = ("id BIGINT PRIMARY KEY, "
                        + ", ".join(f"c{n} {one[side]}" for n, one in enumerate(TYPES))
                        for side in (0, 1))

        def insert(first):
            for row in range(5):
                values = (one[3 + row] if 3 + row < len(one) else "NULL" for one in TYPES)
                self.postgres.sql(f"INSERT INTO t VALUES ({first + row}, {', '.join(values)})")
        self.postgres.sql(f"CREATE TABLE t ({theirs})")
        insert(0)
        self.start("--query", FLINK + self.start_connect({"t": ours})
                   + "CREATE MATERIALIZED VIEW v AS SELECT * FROM t")
        texts = ", ".join(f"CASE WHEN c{n} IS NOT NULL THEN {one[2].format(f'c{n}')} END"
                          for n, one in enumerate(TYPES))
        views = {"v": f"SELECT id, {texts} FROM t"}
        insert(10)
        self.assert_views(views)
        for change in ("c1 = 1", "id = id + 100"):
            self.postgres.sql(f"UPDATE t SET {change}")
            self.assert_views(views)


class RandomChanges(DebeziumTrial):
    def prepare(self, partitions, settings=None):
        self.start_servers(partitions)
        self.postgres.sql("CREATE TABLE signals (id text PRIMARY KEY, type text, data text)")
        self.workload = Workload(self.postgres)
        self.addCleanup(self.workload.stop)
        for name, columns in TABLES.items():
            self.postgres.sql(f"CREATE TABLE {name} ({columns})")
            self.workload.commit(name, 600)
        self.query = self.start_connect(TABLES, settings) + "".join(
            f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in VIEWS.items())

    def start_process(self):
        self.engine = self.start("--query", self.query, "--shards", "4")

    def restart(self, target, chance):
        if target == "PostgreSQL":
            self.postgres.restart()
        elif target == "Kafka":
            self.kafka.brokers[1].kill()
            self.kafka.restore()
        elif target == "Connect":
            self.connect.kill()
            self.connect.start()
        elif self.machines:
            machine = chance.choice(self.machines)
            machine.end()
            machine.start()
        else:
            self.assertIsNone(self.engine.poll())
            self.engine.kill()
            self.engine.wait()
            self.start_process()

    def wait_for_transactions(self, count):
        goal = self.workload.transactions + count
        self.wait_for(lambda: self.workload.transactions >= goal)

    def check_kills(self):
        self.wait_for(self.connect.has_stored_offsets)
        chance, schedule = random.Random(SEED), []
        while len(schedule) < FAULT_COUNT:
            schedule += chance.sample(["Foreshard", "Connect", "Kafka", "PostgreSQL"], 4)
        for target in schedule[:FAULT_COUNT]:
            self.workload.start()
            self.wait_for_transactions(30)
            self.restart(target, chance)
            self.wait_for_transactions(15)
            self.workload.stop()
            self.assert_views(VIEWS)
            report(f"equal after a kill of {target} and {self.workload.transactions} transactions")
        messages = self.kafka.client.read("db.public.orders")
        moves = sum('"op":"c"' in text and "__debezium_unavailable_value" in text
                    for text in (one.value or "" for one in messages))
        report(f"{len(messages)} messages of orders, {moves} key changes with a placeholder")
        self.assertGreater(moves, 0)

    def test_one_process(self):
        self.prepare(partitions=1)
        self.start_process()
        self.check_kills()

    def test_cluster(self):
        self.prepare(partitions=3)
        self.start_cluster("--checkpoints", f"dir:{self.folder}/checkpoints", query=self.query)
        self.check_kills()

    def change_all_tables(self):
        for table in TABLES:
            self.workload.commit(table, 200)

    def test_snapshots_and_truncations(self):
        self.prepare(3, {"skipped.operations": "none", "signal.data.collection": "public.signals"})
        self.start_process()
        self.postgres.sql("""INSERT INTO signals VALUES ('1', 'execute-snapshot',
            '{"type": "blocking", "data-collections": ["public.stock"], "additional-conditions":
            [{"data-collection": "public.stock", "filter": "SELECT * FROM stock LIMIT 3"}]}')""")
        self.connect.wait_for_log("Streaming resumed")
        self.change_all_tables()
        self.assert_views(VIEWS)

        self.connect.kill()
        (self.connect.folder / "offsets").unlink(missing_ok=True)
        self.change_all_tables()
        self.connect.start()
        self.assert_views(VIEWS)

        self.change_all_tables()
        self.postgres.sql("TRUNCATE orders, stock")
        self.change_all_tables()
        self.assert_views(VIEWS)


if __name__ == "__main__":
    unittest.main()
