"""One table of changes gives the same rows through `run`, `cluster settings` and `ctl job`."""
import collections
import contextlib
import json
import sqlite3
import unittest

from partitioned import NatsOrders
from program import ProgramTest

SUM = "SELECT shop, sum(total) AS n FROM t GROUP BY shop"
COUNT = "SELECT shop, count(*) AS n FROM t GROUP BY shop"
MOST = "SELECT shop, max(total) + count(*) AS n FROM t GROUP BY shop"

# `action` is the word of `run` and `cluster settings`, and `method` that of `ctl job`. With
# `expires`, the broker first deletes its oldest messages. `model` replaces the queries for SQLite.
Change = collections.namedtuple("Change", "outputs flags action method expires model",
                                defaults=(False, None))
CHANGES = {
    "unchanged": Change({"a": SUM}, [], "resume", "nothing"),
    "only output changed": Change({"a": COUNT}, ["--reprocess"], "reprocess", "reprocess"),
    "output added": Change({"a": COUNT, "b": SUM}, [], "apply", "edit"),
    "one of two changed": Change({"a": COUNT, "b": MOST}, ["--reprocess"], "reprocess", "edit"),
    "output removed": Change({"a": COUNT}, ["--reprocess"], "reprocess", "edit"),
    "only output changed after retention":
        Change({"a": SUM}, ["--reprocess"], "reprocess", "edit", expires=True),
    "filter added from now":
        Change({"a": SUM.replace("GROUP", "WHERE total > 6 GROUP")}, ["--from-now"], "apply",
               "continue", model={"a": SUM.replace("GROUP", "WHERE n < :now OR total > 6 GROUP")}),
}


class Table:
    """Subclasses have `begin()`, `change(*flags)` and `assert_plan(change)`."""

    def write_job(self, outputs):
        (self.folder / "job.sql").write_text(
            f"CREATE TABLE t (shop TEXT, total BIGINT) WITH (uri = '{self.orders.uri}');" + "".join(
                f"""CREATE TABLE {name} (shop TEXT PRIMARY KEY, n BIGINT)
                    WITH (connector = 'sqlite', path = '{self.folder}/{name}.db');
                INSERT INTO {name} {query};""" for name, query in outputs.items()))

    def sink(self, name):
        with contextlib.closing(sqlite3.connect(self.folder / f"{name}.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return dict(sink.execute(f"SELECT shop, n FROM {name}"))
        return {}

    def send(self):
        self.orders.send(30)

    def assert_sinks_after_more_input(self, queries):
        now = len(self.orders.lines)
        self.send()
        with contextlib.closing(sqlite3.connect(":memory:")) as model:
            model.execute("CREATE TABLE t (n, shop, total)")
            model.executemany("INSERT INTO t VALUES (:n, :shop, :total)",
                              map(json.loads, self.orders.lines))
            expected = [dict(model.execute(query, {"now": now})) for query in queries.values()]
        try:
            self.wait_for(lambda: list(map(self.sink, queries)) == expected)
        finally:
            self.assertEqual(list(map(self.sink, queries)), expected)

    def assert_plan(self, change):
        self.assertEqual(self.change("--dry-run", *change.flags).stdout.split(":")[0],
                         change.action)

    def test_every_change_has_its_plan_and_its_rows(self):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.write_job({"a": SUM})
        self.begin()
        self.assert_sinks_after_more_input({"a": SUM})
        for name, change in CHANGES.items():
            print(name, flush=True)
            if change.expires:
                self.orders.client.api("STREAM.PURGE.ORDERS", seq=20)
            self.write_job(change.outputs)
            self.assert_plan(change)
            if change.flags:
                self.change(code=2)
            self.change(*change.flags)
            self.assert_sinks_after_more_input(change.model or change.outputs)


class Run(Table, ProgramTest):
    def begin(self):
        self.change()

    def change(self, *flags, code=0):
        return self.finish("--sql", "job.sql", "--nodes", 1, "--shards", 2, *flags, code=code)

    def send(self):
        super().send()
        self.change()


class ClusterSettings(Table, ProgramTest):
    JOB = "--config", "settings.toml", "--sql", "job.sql"

    def begin(self):
        self.append("settings.toml", "[run]", 'predictor = "off"')
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--data", "c", "--machines", 1, "--partitions", 2, *self.JOB)

    def change(self, *flags, code=0):
        return self.call("cluster", "settings", "--data", "c/m0", *self.JOB, *flags, code=code)


class Deploy(ClusterSettings):
    def change(self, *flags, code=0, before=()):
        return self.call("deploy", "--connect", f"ipc://{self.folder}/c/m0/ctl.sock", *before,
                         "job.sql", *flags, code=code)

    def begin(self):
        super().begin()
        self.change()  # The version then has the SQL as it was written.

    def assert_plan(self, change):
        plan = json.loads(self.change(*change.flags, before=("--dry-run", "--json")).stdout)
        self.assertEqual((plan["method"], plan["discards"], plan["partial"]),
                         (change.method, change.action == "reprocess", False), plan)


if __name__ == "__main__":
    unittest.main()
