"""Each output of a SQL job reaches its own sink exactly once, including its retractions."""
import collections
import contextlib
import csv
import io
import json
import os
import random
import sqlite3
import unittest
from unittest import mock

from brokers import Kafka, NatsServer
from postgres import Postgres
from sinks import SinkTest

TABLE = "CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 'in.csv');\n"
# Keys come and go, and one is NULL. `bag` has no key, and many equal rows.
QUERIES = {"keyed": "SELECT k, sum(v) AS n FROM t GROUP BY k HAVING sum(v) % 3 > 0",
           "bag": "SELECT nullif(sum(v) % 5, 0) AS n FROM t GROUP BY k",
           "plain": "SELECT k, v AS n FROM t"}
TYPES = """SELECT CAST(v AS DECIMAL(9, 2)) AS d, v > 0 AS b, DATE '2026-03-01' AS day,
    TIMESTAMPTZ '2026-03-01 10:00:00' AS ts, CAST('[1]' AS JSON) AS j, 9007199254740992 + v AS n,
    '' AS e, k FROM t"""


def values_of(row):
    return tuple("" if value is None else str(value)
                 for name, value in row.items() if not name.startswith("_"))


class PipelineSink(SinkTest):
    """A subclass gives the options() of a table, and the rows or changes that it has stored()."""

    def setUp(self):
        super().setUp()
        self.chance = random.Random(1)
        self.oracle = sqlite3.connect(":memory:")
        self.addCleanup(self.oracle.close)
        self.oracle.row_factory = sqlite3.Row
        self.oracle.execute("CREATE TABLE t (k, v)")

    def feed(self, count):
        rows = [(self.chance.choice([None, *"abcdefghijklmnop"]), self.chance.randrange(9))
                for _ in range(count)]
        self.oracle.executemany("INSERT INTO t VALUES (?, ?)", rows)
        self.append("in.csv", *(f"{key or ''},{value}" for key, value in rows))
        self.fed += count

    def job(self, queries=QUERIES):
        return ("--nodes", "2", "--shards", "2", "--query", TABLE + "".join(
            f"CREATE TABLE {name} WITH ({self.options(name)}, mode = 'immediate');"
            f"INSERT INTO {name} {query};" for name, query in queries.items())
            + "CREATE MATERIALIZED VIEW unsent AS SELECT count(*) FROM t")

    def delivered_rows(self, engine, count):
        self.feed(count)
        self.wait_for(lambda: self.assertIsNone(engine.poll())
                      or len(self.stored("plain")) == self.fed)

    def assert_exact(self, queries=QUERIES):
        for name, query in queries.items():
            rows = collections.Counter()
            for row in self.stored(name):
                rows[values_of(row)] += {"insert": 1, "delete": -1}[row.get("_op", "insert")]
                self.assertGreaterEqual(rows[values_of(row)], 0)
            wanted = (values_of(dict(row)) for row in self.oracle.execute(query))
            self.assertEqual(+rows, collections.Counter(wanted), name)


class EverySink:
    def test_each_change_is_applied_once_through_kills(self):
        for _ in range(3):
            engine = self.start(*self.job())
            self.delivered_rows(engine, 40)
            self.feed(10)
            engine.kill()
            engine.wait()
        done = self.finish(*self.job())
        self.assert_exact()
        self.assert_secret("sesame", done.stdout, done.stderr,
                           self.call("explain", "--data", "data", "--json").stdout)


class EveryRewritableSink(EverySink):
    def test_reprocessing_rewrites_it(self):
        self.feed(50)
        self.finish(*self.job({"keyed": QUERIES["plain"]}))
        self.feed(20)
        self.finish(*self.job(), "--reprocess")
        self.assert_exact()


class EveryDatabase(EveryRewritableSink):
    def test_a_table_may_become_empty_and_a_key_may_be_long(self):
        key = self.chance.randbytes(4000).hex()
        queries = {"keyed": QUERIES["keyed"]}
        for rows in ([(key, 1)], [(key, 2)], [], [(key, 4)]):
            self.append("in.csv", f"{key},1")
            self.finish(*self.job(queries))
            self.assertEqual([(row.get("_whole_k", row["k"]), row["n"])
                              for row in self.stored("keyed")], rows)

    def test_columns_have_their_types(self):
        self.append("in.csv", ",1")
        self.finish(*self.job({"plain": TYPES}))
        row, = self.stored("plain")
        self.assertRegex(row.pop("ts"), "^2026-03-01T10:00:00")
        self.assertEqual(row, {"d": 1, "b": True, "day": "2026-03-01", "j": "[1]",
                               "n": 2**53 + 1, "e": "", "k": None})


class Files(EveryRewritableSink, PipelineSink):
    def options(self, name):
        return f"path = '{name}.csv'"

    def stored(self, name):
        return list(csv.DictReader(io.StringIO(self.read(f"{name}.csv"))))

    def test_a_lost_file_is_noticed_and_regenerated(self):
        # Outputs that a checkpoint still holds are simply sent again. So the last checkpoint has to
        # follow a confirmation.
        engine = self.start(*self.job())
        self.delivered_rows(engine, 50)
        self.wait_for(lambda: self.stored("bag") and (status := self.status())
                      and status["records_applied"] == 50 and status["sink"]["caught_up"])
        self.delivered_rows(engine, 50)
        self.stop(engine)
        for path in self.folder.glob("bag.*"):
            path.unlink()
        self.assertIn("resink", self.finish(*self.job(), code=3).stderr)
        self.assertIn("not one of", self.resink("--sink", "csv:other.csv", code=2).stderr)
        self.resink("--sink", "csv:bag.csv")
        self.feed(20)
        self.finish(*self.job())
        self.assert_exact()
        self.call("sink", "--verify", "bag.csv")

    def test_retractions_stay_in_order_through_splits_also_when_regenerated(self):
        engine = self.start(*self.job())
        self.delivered_rows(engine, 50)
        shards = len(self.wait_for(self.status)["shards"])
        for shard in range(1, shards, 2):
            self.feed(20)
            self.wait_for(lambda: self.ctl("split", shard).returncode == 0)
        self.delivered_rows(engine, 50)
        self.stop(engine)
        self.finish(*self.job())
        self.assert_exact()
        for name in QUERIES:
            self.resink("--sink", f"csv:{name}.csv")
        self.assert_exact()

    def test_views_get_sinks_one_after_another(self):
        job = ["--query", TABLE + "".join(f"CREATE MATERIALIZED VIEW {name} AS {query};"
                                          for name, query in QUERIES.items())]
        self.assertIn("view=NAME", self.finish(*job, "--sink", "csv:x", code=2).stderr)
        for name in QUERIES:
            self.feed(30)
            job += ["--sink", f"csv:{name}.csv?view={name}"]
            self.finish(*job)
        self.assert_exact()

    def test_rows_have_the_declared_columns(self):
        self.append("in.csv", ",1")
        self.finish("--query", TABLE + TYPES, "--sink", "csv:a", "--sink", "jsonl:b")
        self.assertIn("_shard,_n,_i,_of,d,b,day,ts,j,n,e,k,_crc\n", self.read("a"))
        self.assertIn(',1.00,true,2026-03-01,2026-03-01T10:00:00.000Z,[1],9007199254740993,"",,',
                      self.read("a"))
        self.assertIn('"j":[1],"n":9007199254740993,"e":"","k":null,"_crc"', self.read("b"))
        self.call("sink", "--verify", "b")


class Sqlite(EveryDatabase, PipelineSink):
    def options(self, name):
        return "connector = 'sqlite', path = 'out.db'"

    def stored(self, name):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as database:
            database.row_factory = sqlite3.Row
            exists = database.execute(f"PRAGMA table_info({name})").fetchall()
            return exists and list(map(dict, database.execute(f"SELECT * FROM {name}")))

    def test_a_sink_process_writes_the_log_of_changes(self):
        endpoint = f"ipc://{self.folder}/sink"
        self.spawn("sink", "--listen", endpoint, "--out", "sqlite:out.db?table=keyed&form=log")
        for _ in range(2):
            self.feed(30)
            self.finish("--query", TABLE + QUERIES["keyed"], "--sink", f"zmq:{endpoint}")
        self.assert_exact({"keyed": QUERIES["keyed"]})
        self.assertEqual({row["_op"] for row in self.stored("keyed")}, {"insert", "delete"})


class PostgreSql(EveryDatabase, PipelineSink):
    @classmethod
    def setUpClass(cls):
        cls.server = Postgres(cls)
        cls.server.sql("CREATE USER writer SUPERUSER PASSWORD 'sesame &?'")

    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, WRITER_PASSWORD="sesame &?"))
        self.server.sql("SET client_min_messages = error;"
                        "DROP TABLE IF EXISTS keyed, bag, plain, foreshard_progress")

    def options(self, name):
        password = "sesame &?" if name == "bag" else "${WRITER_PASSWORD}"
        return (f"connector = 'postgres', user = 'writer', password = '{password}',"
                f"url = 'postgresql://127.0.0.1:{self.server.port}/postgres'")

    def stored(self, name):
        exists = self.server.sql(f"SELECT to_regclass('{name}')").strip()
        rows = exists and self.server.sql(f"SELECT row_to_json(r) FROM {name} r")
        return list(map(json.loads, rows.splitlines()))


class KafkaTopics(EverySink, PipelineSink):
    def setUp(self):
        super().setUp()
        self.kafka = Kafka(self)
        self.topics = {name: self.kafka.topic(2) for name in QUERIES}

    def options(self, name):
        return (f"connector = 'kafka', brokers = '{self.kafka.brokers}',"
                f"topic = '{self.topics[name]}', 'properties.sasl.password' = 'sesame'")

    def stored(self, name):
        messages = self.kafka.read(self.topics[name])
        if name != "keyed":
            return [json.loads(message.value) for message in messages]
        self.assertIn(None, [message.value for message in messages])
        compacted = {json.loads(message.key)["k"]: message.value for message in messages}
        return [json.loads(value) for value in compacted.values() if value is not None]


class NatsSubjects(EverySink, PipelineSink):
    def setUp(self):
        super().setUp()
        self.server = NatsServer(self, "--auth", "sesame")
        self.client = self.server.client(auth_token="sesame")
        self.client.stream("plain", "plain")

    def options(self, name):
        return f"connector = 'nats', url = 'sesame@{self.server.address}', subject = '{name}'"

    def stored(self, name):
        return [json.loads(message.value) for message in self.client.read(name)]


if __name__ == "__main__":
    unittest.main()
