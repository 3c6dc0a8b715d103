"""With --resink, tables whose keys the job deletes are exact after a restore."""
import concurrent.futures
import contextlib
import json
import random
import sqlite3
import time
import unittest

from partitioned import NatsOrders, PartitionedTest

SHOPS = "SELECT shop, count(*) AS n, sum(total) AS s FROM t GROUP BY shop"
# The first column is the table's key.
QUERIES = {
    "copied": "SELECT id, total FROM t WHERE total > 300",
    "odd": "SELECT shop, sum(total) FROM t GROUP BY shop HAVING count(*) % 2 = 1",
    "best": """SELECT id, r FROM (SELECT id, row_number() OVER (ORDER BY total, id) AS r FROM t) x
               WHERE r <= 40""",
    "summed": "SELECT id, sum(total) OVER (ORDER BY id) FROM t",
    "joined": f"SELECT id, s FROM t JOIN ({SHOPS}) x USING (shop)",
    "paired": f"SELECT t.id, n FROM t LEFT JOIN ({SHOPS}) x ON t.id = x.shop",
}


class RestoredTables(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.source, self.random, self.rows = NatsOrders(self, 2), random.Random(1), {}
        self.query = f"""CREATE TABLE t (id BIGINT PRIMARY KEY, shop BIGINT, total BIGINT)
                         WITH (uri = '{self.source.uri}', envelope = 'debezium');"""
        for name, select in QUERIES.items():
            self.query += f"""CREATE TABLE {name} (k BIGINT PRIMARY KEY, v BIGINT)
                              WITH (connector = 'sqlite', path = '{self.folder}/{name}.db');
                              INSERT INTO {name} {select};"""
        self.append("job.sql", self.query)

    def change(self, count):
        for _ in range(count):
            key = self.random.randrange(120)
            before = self.rows.pop(key, None)
            if before is None or self.random.random() < 0.3:
                self.rows[key] = {"id": key, "shop": self.random.randrange(30),
                                  "total": self.random.randrange(1000)}
            after = self.rows.get(key)
            kind = "u" if before and after else "d" if before else "c"
            self.source.write(key % 2, [json.dumps({"op": kind, "before": before, "after": after})])

    def expected(self):
        with contextlib.closing(sqlite3.connect(":memory:")) as model:
            model.execute("CREATE TABLE t (id, shop, total)")
            model.executemany("INSERT INTO t VALUES (:id, :shop, :total)", self.rows.values())
            return {name: dict(model.execute(select)) for name, select in QUERIES.items()}

    def table(self, name):
        with contextlib.closing(sqlite3.connect(self.folder / f"{name}.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):  # not created yet
                return dict(sink.execute(f"SELECT k, v FROM {name}"))
        return None

    def tables(self):
        return {name: self.table(name) for name in QUERIES}

    def change_and_await(self, count):
        self.change(count)
        try:
            self.wait_for(lambda: self.tables() == self.expected())
        finally:
            self.assertEqual(self.tables(), self.expected())

    def run_over(self, count, data):
        self.change(count)
        self.call("run", "--sql", "job.sql", "--data", data, "--until-end", "--keep-open",
                  "--predictor", "off")
        self.assertEqual(self.tables(), self.expected())

    def restore(self, backup, data, *flags, code=0):
        return self.call("restore", "--from", backup, "--data", data, "--sql", "job.sql", *flags,
                         code=code)

    def test_only_the_flag_deletes_rows(self):
        self.run_over(200, "first")
        self.call("backup", "--data", "first", "--to", "backup")
        saved = self.expected()
        self.run_over(200, "first")

        blocked = self.restore("backup", "second", code=3)
        self.assertEqual(blocked.stderr.count("--resink"), len(QUERIES))
        plan = self.restore("backup", "third", "--resink", "--dry-run").stdout
        self.assertEqual(plan.count("deletes all rows"), len(QUERIES))
        self.assertEqual(self.tables(), self.expected())

        self.restore("backup", "third", "--resink")
        self.assertEqual(self.tables(), saved)
        self.run_over(200, "third")

    def test_backups_with_rows_between_the_stages(self):
        engine = self.start("--sql", "job.sql")
        self.change_and_await(100)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            backups = [pool.submit(self.call, "backup", "--data", "data", "--to", f"backup{n}")
                       for n in range(4)]
            while not backups[-1].done():
                self.change(5)
                time.sleep(0.002)
        self.change_and_await(100)
        engine.terminate()
        engine.wait()

        for n in reversed(range(len(backups))):
            backups[n].result()
            self.restore(f"backup{n}", f"restored{n}", "--resink")
            self.run_over(0, f"restored{n}")

    def test_a_cluster_with_shuffles(self):
        self.start_cluster(roles=("edge",), partitions=2, query=self.query, shards=1)
        self.change_and_await(200)
        self.machines[0].call("backup", "--to", self.folder / "backup")
        self.change_and_await(200)
        self.lose_cluster()

        self.start_cluster("--from", self.folder / "backup", "--resink", roles=("edge",),
                           partitions=2, query=self.query, shards=1)
        self.change_and_await(200)


if __name__ == "__main__":
    unittest.main()
