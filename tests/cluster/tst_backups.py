"""Backups of clusters and runs, restores with any number of partitions, and the take-over of a run.
Every expected row is computed here."""
import collections
import concurrent.futures
import contextlib
import json
import os
import random
import shutil
import signal
import sqlite3
import unittest

from partitioned import KafkaOrders, NatsOrders, PartitionedTest, worker_pids
from program import PROGRAM, rows_of

START = 1_700_000_000
WINDOW = 50
TABLE = """CREATE TABLE t (n BIGINT, customer TEXT, shop TEXT, total BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '5' SECOND) WITH (uri = '{uri}');"""
SPENT = "SELECT customer, count(*) AS orders, sum(total) AS spent FROM t GROUP BY customer"
VIEWS = f"""
CREATE MATERIALIZED VIEW sizes AS SELECT orders, count(*) AS customers FROM ({SPENT})
    GROUP BY orders;
CREATE MATERIALIZED VIEW windows AS SELECT shop, min(n) AS first_n, count(DISTINCT customer) AS seen
    FROM tumble(t, ts, INTERVAL '{WINDOW}' SECOND) GROUP BY shop, window_start;
CREATE MATERIALIZED VIEW pairs AS SELECT a.n, b.n AS later FROM t AS a LEFT JOIN
    (SELECT n, n - 130 AS earlier FROM t) AS b ON a.n = b.earlier;"""
SINK = "CREATE TABLE o WITH (connector = 'sqlite', path = '{path}', table = 'o'); INSERT INTO o "


def text_rows(rows):
    return sorted([str(cell) for cell in row] for row in rows)


class BackupTest(PartitionedTest):
    def use(self, orders):
        self.orders, self.backup = orders, self.folder / "backup"
        self.table = TABLE.format(uri=orders.uri)
        self.sink = SINK.format(path=self.folder / "out.db") + SPENT + ";"

    def sent(self):
        return [json.loads(line) for line in self.orders.lines]

    def spent(self):
        totals = collections.defaultdict(list)
        for row in self.sent():
            totals[row["customer"]].append(row["total"])
        return [(customer, len(own), sum(own)) for customer, own in totals.items()]

    def expected_views(self):
        rows, windows = self.sent(), collections.defaultdict(list)
        for row in rows[:len(rows) - WINDOW]:  # the newest window is open
            windows[row["shop"], (row["ts"] - START) // WINDOW].append(row)
        return {"sizes": collections.Counter(orders for _, orders, _ in self.spent()).items(),
                "windows": [(shop, own[0]["n"], len({row["customer"] for row in own}))
                            for (shop, _), own in windows.items()],
                "pairs": [(n, n + 130 if n + 130 < len(rows) else "") for n in range(len(rows))]}

    def assert_soon(self, read, expected):
        seen = []

        def matches():
            seen[:] = text_rows(read())
            return seen == text_rows(expected)
        try:
            self.wait_for(matches)
        finally:
            self.assertEqual(seen, text_rows(expected))

    def shown(self, *flags):
        machine = next(one for one in self.machines if one.runs())
        return rows_of(machine.call("results", *flags, check=False).stdout)[1:]

    def assert_views(self):
        for view, expected in self.expected_views().items():
            self.assert_soon(lambda name=view: self.shown("--view", name), expected)

    def in_sink(self):
        with contextlib.suppress(sqlite3.OperationalError), contextlib.closing(
                sqlite3.connect(f"file:{self.folder}/out.db?mode=ro", uri=True)) as sink:
            return sink.execute("SELECT customer, orders, spent FROM o").fetchall()
        return []

    def start_one(self, partitions, *flags, **job):
        self.start_cluster(*flags, roles=("edge",), partitions=partitions, predictor="off", **job)
        return self.machines[0]

    def run_to_end(self, data, **job):
        self.call("run", "--config", self.write_job(predictor="off", **job), "--data", data,
                  "--until-end", "--keep-open", "--nodes", 1)

    def init_messages(self, *flags, data="new", **job):
        return self.call("cluster", "init", "--data", data, "--address", "127.0.0.1:1",
                         "--config", self.write_job(**job), *flags, code=None).stderr


class Backups(BackupTest):
    def setUp(self):
        super().setUp()
        self.use(NatsOrders(self, keyed=False))

    def test_a_backup_under_load_with_a_killed_worker_restores_exactly(self):
        job = {"query": self.table + VIEWS}
        machine = self.start_one(2, **job)
        self.orders.send(200)
        # The savepoint cannot complete without this worker, which is killed meanwhile.
        frozen = worker_pids(machine)[1]
        os.kill(frozen, signal.SIGSTOP)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            backup = pool.submit(machine.call, "backup", "--to", self.backup)
            self.wait_for(lambda: "of the whole job" in machine.said())
            self.orders.send(100)
            os.kill(frozen, signal.SIGKILL)
            while not concurrent.futures.wait([backup], 0.05).done:
                if len(self.orders.lines) < 1500:
                    self.orders.send(10)
            self.assertIn("the sources paused for", backup.result().stderr)
        self.orders.send(100 - len(self.orders.lines) % 100)
        self.assert_views()
        self.assertIn("is not empty", machine.call("backup", "--to", self.backup,
                                                   check=False).stderr)
        self.assertIn("another query", self.init_messages(
            "--from", self.backup, query=self.table + SPENT))

        for partitions in (2, 3):
            self.lose_cluster()
            self.start_one(partitions, "--from", self.backup, **job)
            self.orders.send(200)
            self.assert_views()

    def test_a_run_goes_to_4_and_3_partitions_and_keeps_its_sink(self):
        job = {"query": self.table + VIEWS + self.sink}
        hosts = self.hosts(1)
        self.orders.send(300)
        self.run_to_end(hosts[0].folder / "m0", **job)
        self.orders.client.api("STREAM.PURGE.ORDERS")
        machine = self.start_one(4, hosts=hosts, **job)
        self.assertIn("cluster", machine.call("run", "--config", self.folder / "stream.toml",
                                              check=False).stderr)
        self.orders.send(200)
        self.assert_soon(self.in_sink, self.spent())
        self.assert_views()

        machine.call("backup", "--stop", "--to", self.backup)
        self.orders.send(100)
        self.until(lambda status: "has stopped the source" in status["partitions"][0]["problem"])
        self.lose_cluster()
        machine = self.start_one(3, "--from", self.backup, **job)
        self.assertNotIn("resink", self.init.stderr)
        self.orders.send(200)
        self.assert_soon(self.in_sink, self.spent())
        self.assert_views()
        machine.call("verify")

    def test_a_sink_that_is_ahead_needs_resink_and_a_stop_lasts_until_resume(self):
        # With HAVING, the job may delete keys, so the table cannot simply continue.
        job = {"query": self.table + self.sink.replace(SPENT, SPENT + " HAVING count(*) < 1000")}
        machine = self.start_one(2, **job)
        self.orders.send(100)
        self.assert_soon(self.in_sink, self.spent())
        machine.call("backup", "--stop", "--with-history", "--to", self.backup)
        before = self.in_sink()
        self.orders.send(100)
        for pid in worker_pids(machine).values():
            os.kill(pid, signal.SIGKILL)
        machine.call("backup", "--to", self.folder / "second")
        self.assertEqual(self.in_sink(), before)
        machine.call("cluster", "resume")
        self.assert_soon(self.in_sink, self.spent())

        self.lose_cluster()
        for part in "control", "repository":
            damaged = shutil.copytree(self.backup, self.folder / f"without-{part}")
            shutil.rmtree(damaged / "partitions/1" / part)
            self.assertIn(f"partitions/1/{part} is missing",
                          self.init_messages("--from", damaged, **job))
        self.assertIn("has outputs from after the savepoint", self.init_messages(
            "--from", self.backup, "--partitions", 3, **job))
        machine = self.add(self.hosts(1)[0], "edge", "--from", self.backup, source=None, key=None,
                           value=None, shards=None, **job).start()
        self.wait_for(lambda: "foreshard resink" in machine.said())
        machine.end(signal.SIGTERM)
        machine.call("resink")
        machine.start()
        self.orders.send(100)
        self.assert_soon(self.in_sink, self.spent())

    def test_a_run_is_backed_up_while_it_runs(self):
        job = {"query": self.table + VIEWS, "predictor": "off"}
        host, = self.hosts(1)
        run = host.spawn(PROGRAM, "run", "--config", self.write_job(**job), "--data",
                         self.folder / "data", "--listen", self.endpoint)
        self.orders.send(200)
        self.wait_for(lambda: len(rows_of(self.call(
            "results", "--data", "data", "--view", "pairs", code=None).stdout)) == 201)
        self.orders.send(100)
        self.call("backup", "--data", "data", "--to", self.backup)
        run.kill()
        self.assertIn("is not empty", self.call("restore", "--from", self.backup, "--data", "data",
                                                code=2).stderr)
        self.orders.client.api("STREAM.PURGE.ORDERS", seq=201)
        self.call("restore", "--from", self.backup, "--data", "copy")
        self.orders.send(100)
        self.run_to_end("copy", query=job["query"])
        for view, expected in self.expected_views().items():
            shown = rows_of(self.call("results", "--data", "copy", "--view", view).stdout)[1:]
            self.assertEqual(text_rows(shown), text_rows(expected))
        self.call("verify", "--data", "copy")

    def test_spilled_state_is_divided_backed_up_and_restored(self):
        keys, chance = range(30000), random.Random(1)
        job = {"state_memory": "16MB", "shards": 1, "query": f"""
            CREATE TABLE t (k BIGINT, pad TEXT) WITH (path = '{self.folder}/in.jsonl');
            SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k"""}
        self.append("in.jsonl", *(json.dumps({"k": k, "pad": chance.randbytes(600).hex()})
                                  for k in keys))
        self.run_to_end("data", **job)
        self.assertTrue(list(self.folder.glob("data/state/*")))
        self.append("in.jsonl", *(json.dumps({"k": k, "pad": ""}) for k in keys))
        replica = ("--replica", f"jetstream:{self.orders.server.address}")
        machine = self.start_one(1, "--from", self.folder / "data", *replica, **job)
        self.wait_for(lambda: any(
            ".state" in subject for name in self.orders.client.api("STREAM.NAMES")["streams"]
            for subject in self.orders.client.api(f"STREAM.INFO.{name}", subjects_filter=">")[
                "state"].get("subjects", ())))
        machine.call("backup", "--to", self.backup)
        self.lose_cluster()
        self.start_one(1, "--from", self.backup, *replica, **job)
        self.assert_soon(self.shown, [(k, 2, 1200) for k in keys])

    def test_keys_with_a_time_to_live_are_divided(self):
        query = self.table + "SET state_ttl = '1 hour';" + SPENT
        self.orders.send(100)
        self.run_to_end("data", query=query)
        self.start_one(2, "--from", self.folder / "data", query=query)
        self.orders.send(100)
        self.assert_soon(self.shown, self.spent())

    def test_state_that_cannot_be_divided_is_refused_and_the_run_stays(self):
        query = self.table + """SELECT total FROM (SELECT total,
            row_number() OVER (PARTITION BY customer ORDER BY total) AS place FROM t)
            WHERE place = 1"""
        self.orders.send(100)
        self.run_to_end("data", query=query)
        self.assertIn("lack the columns of their GROUP BY",
                      self.init_messages("--partitions", 2, data="data", query=query))
        self.assertIn("neither a complete backup",
                      self.init_messages("--from", "none", query=query))
        self.run_to_end("data", query=query)


class FlagJobOnKafka(BackupTest):
    def test_a_run_is_taken_over_and_restored_with_the_same_and_another_count(self):
        self.use(KafkaOrders(self, keyed=False))
        job = {"source": self.orders.uri, "key": "customer", "agg": "count,sum(total)"}
        store = ("--checkpoints", f"dir:{self.folder}/checkpoints")
        self.orders.send(100)
        self.run_to_end("data", **job)
        self.call("backup", "--data", "data", "--to", "backup0")
        for n, partitions in enumerate((2, 2, 1)):
            backup = self.folder / f"backup{n}"
            machine = self.start_one(partitions, "--from", backup, *store, **job)
            self.orders.send(100)
            machine.call("backup", "--to", self.folder / f"backup{n + 1}")
            self.assert_soon(self.shown, self.spent())
            self.lose_cluster()


if __name__ == "__main__":
    unittest.main()
