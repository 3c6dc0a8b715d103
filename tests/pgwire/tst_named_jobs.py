"""Jobs that `deploy --job` creates, and what the commands do with the job of a view."""
import collections
import json
import threading
import unittest

from catalog_cluster import CatalogTest
from program import rows_of

ORDERS = "CREATE TABLE orders (customer TEXT, total INT) WITH (path = '{}');\n"
SPENT = """CREATE MATERIALIZED VIEW spent AS
    SELECT customer, sum(total) AS spent FROM orders WHERE total > {} GROUP BY customer;\n"""
LARGEST = "CREATE MATERIALIZED VIEW largest AS SELECT max(total) AS total FROM orders;\n"
COPY = """CREATE TABLE copy WITH (path = '{}', format = 'jsonl');
    INSERT INTO copy SELECT customer, total FROM orders;\n"""


class NamedJobTest(CatalogTest):
    def setUp(self):
        super().setUp()
        self.append("orders.csv", "customer,total", "ann,20", "bob,35", "ann,5")

    def deploy(self, job, sql, *flags, code=0):
        file = self.folder / f"{job}.sql"
        file.write_text(ORDERS.format(self.folder / "orders.csv") + sql)
        return self.call("deploy", file, "--job", job, *flags, code=code)

    def job(self, name, *words):
        return self.operate("--job", name, "job", *words)

    def await_spent(self, job, **expected):
        self.await_rows(f"SELECT * FROM {job}.spent ORDER BY 1", list(expected.items()))

    def copied(self, name):
        return collections.Counter(
            json.loads(line)["total"] for path in self.folder.glob(f"{name}*.jsonl")
            for line in path.read_text().splitlines(True) if line.endswith("\n"))


class OneMachine(NamedJobTest):
    def test_a_job_is_edited_reprocessed_rolled_back_and_dropped(self):
        self.assertEqual(self.deploy("shop", SPENT.format(0), "--dry-run").stdout.strip(), "start")
        self.assertEqual(self.jobs(), {})
        self.assertEqual(self.deploy("shop", SPENT.format(0)).stdout, "version 1 is running\n")
        self.await_spent("shop", ann=25, bob=35)
        self.assertIn("unchanged", self.deploy("shop", SPENT.format(0)).stdout)

        self.assertIn("spent is kept", self.deploy("shop", SPENT.format(0) + LARGEST).stderr)
        self.await_rows("TABLE shop.largest", [(35,)])
        refused = self.deploy("shop", SPENT.format(10), code=2)
        self.assertIn("--reprocess", refused.stderr)
        self.deploy("shop", SPENT.format(10), "--reprocess")
        self.await_spent("shop", ann=20, bob=35)
        self.assert_fails("42P01", "TABLE shop.largest")

        self.append("orders.csv", "bob,1")
        self.job("shop", "roll-back", 1, "--reprocess")
        self.await_spent("shop", ann=25, bob=36)
        versions = json.loads(self.operate("--job", "shop", "--json", "job", "versions"))
        self.assertEqual([one["version"] for one in versions["versions"]], [1, 2, 3, 4])

        self.restart_cluster()
        self.await_spent("shop", ann=25, bob=36)
        self.assertEqual(rows_of(self.call("results", "--job", "shop").stdout),
                         [["customer", "spent"], ["ann", "25"], ["bob", "36"]])
        self.call("verify", "--data", self.cluster, "--job", "shop")
        self.assertIn("total > 0", self.rows("SHOW CREATE JOB shop")[0][1])

        self.job("shop", "drop")
        self.assert_fails("42P01", "TABLE shop.spent")
        self.wait_for(lambda: not list(self.cluster.glob("m0/jobs/*")))
        self.wait_for(lambda: not list(self.cluster.glob("nats/jetstream/*/streams/FS_*")))

    def test_bad_jobs_and_names_are_refused(self):
        self.assertIn("nosuch", self.deploy("bad", "SELECT nosuch FROM orders", code=2).stderr)
        self.assertIn("the name is empty", self.deploy("", SPENT.format(0), code=2).stderr)
        self.deploy("shop", SPENT.format(0) + COPY.format(self.folder / "out.jsonl"))
        self.wait_for(lambda: self.copied("out") == {20: 1, 35: 1, 5: 1})
        for flags in [], ["--reprocess"]:
            other = self.deploy("other", COPY.format(self.folder / "out.jsonl"), *flags, code=2)
            self.assertIn('job "shop" writes there', other.stderr)
        self.rows("CREATE TABLE t (n int)")
        self.assertIn("already exists",
                      self.assert_fails("42710", "CREATE MATERIALIZED VIEW shop AS TABLE t"))
        self.assert_fails("42P06", "CREATE SCHEMA shop")
        self.assertIn('belongs to job "shop"',
                      self.assert_fails("42P07", "DROP MATERIALIZED VIEW shop.spent"))
        self.assertIn("there is no job", self.call("results", "--job", "t", code=None).stderr)
        self.assertEqual(list(self.jobs()), ["shop"])

    def test_a_backup_creates_the_job_again(self):
        self.deploy("shop", SPENT.format(0))
        self.deploy("shop", SPENT.format(10) + LARGEST, "--reprocess")
        self.assertIn("read their sources again", self.call("backup", "--to", "saved").stderr)
        self.job("shop", "drop")
        self.psql(self.read("saved/catalog.sql") + self.read("saved/sinks.sql"))
        self.await_spent("shop", ann=20, bob=35)
        self.await_rows("TABLE shop.largest", [(35,)])

    def test_rejected_rows_of_a_view_are_listed(self):
        self.append("orders.csv", "eve,many")
        self.rows(ORDERS.format(self.folder / "orders.csv") + SPENT.format(0))
        self.wait_for(lambda: "eve,many" in self.call("rejects", "--job", "spent",
                                                      code=None).stdout)
        self.assertIn("a statement defines", self.deploy("spent", LARGEST, code=2).stderr)

    def test_both_kinds_of_job_have_the_same_diagnosis_and_their_own_incidents(self):
        def codes(job):
            diagnosis = json.loads(self.operate("--job", job, "--json", "diagnosis"))["diagnosis"]
            return [one["code"] for one in diagnosis["findings"] if one["severity"] == "error"]

        self.deploy("shop", SPENT.format(0))
        self.rows(ORDERS.format(self.folder / "orders.csv") + SPENT.format(0))
        self.await_rows("TABLE spent ORDER BY 1", [("ann", 25), ("bob", 35)])
        self.wait_for(lambda: self.call("status").stdout.startswith("Caught up"))

        self.append("orders.csv", "eve,many")

        self.wait_for(lambda: codes("shop") == codes("spent") == ["output-in-error"])
        self.assertRegex(self.call("status").stdout, '^job "(shop|spent)": Needs attention')
        for job, other in ("shop", "spent"), ("spent", "shop"):
            incidents = self.operate("--job", job, "incidents")
            self.assertEqual(incidents.count(f'output-in-error: job "{job}": '), 1)
            self.assertNotIn(f'job "{other}"', incidents)
        self.await_rows("SELECT count(*) FROM foreshard.incidents WHERE code = 'output-in-error'",
                        [(2,)])


class ThreeMachines(NamedJobTest):
    MACHINES = 3

    def test_a_manual_placement_survives_a_change(self):
        def machines():
            status = json.loads(self.operate("--job", "v", "--json", "status"))
            return [one["machine"] for one in status["partitions"] if one["state"] == "running"]

        self.rows("CREATE TABLE t (k int); CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t")
        chosen = "m1" if self.wait_for(machines) == ["m2"] else "m2"
        self.operate("--job", "v", "move-partition", 0, chosen)
        self.wait_for(lambda: machines() == [chosen])
        self.job("v", "repartition", 2)
        self.wait_for(lambda: len(machines()) == 2)
        self.assertEqual(machines()[0], chosen)

    def test_a_view_is_repartitioned_and_paused_with_its_state(self):
        self.rows("CREATE TABLE t (k int, n int);"
                  "CREATE MATERIALIZED VIEW v AS SELECT k, sum(n) FROM t GROUP BY k")
        for step, partitions in enumerate((3, 2), 1):
            self.rows("INSERT INTO t SELECT i % 5, 1 FROM generate_series(1, 100) i")
            self.assertIn(f"version {step + 1} is", self.job("v", "repartition", partitions))
            self.assertEqual(self.jobs()["v"].partitions, partitions)
            self.rows("INSERT INTO t VALUES (0, 0)")
            self.assertEqual(self.rows("TABLE v ORDER BY 1"), [(k, 20 * step) for k in range(5)])
        self.assertEqual([row[0] for row in self.rows("SHOW VERSIONS v")], [1, 2, 3])
        self.job("v", "pause")
        self.connect().execute("INSERT INTO t VALUES (9, 9)")
        self.assertEqual(self.rows("TABLE v ORDER BY 1"), [(k, 40) for k in range(5)])
        self.job("v", "resume")
        self.await_rows("SELECT * FROM v WHERE k = 9", [(9, 9)])

    def test_two_jobs_change_at_once_and_their_sinks_stay_exact(self):
        def change(job):
            sql = COPY.format(self.folder / f"{job}.jsonl")
            self.deploy(job, sql)
            self.deploy(job, sql + SPENT.format(0))
            self.job(job, "repartition", 2)
            changed.append(job)

        changed, totals = [], [20, 35, 5]
        threads = [threading.Thread(target=change, args=[job]) for job in ("north", "south")]
        for thread in threads:
            thread.start()
        while any(thread.is_alive() for thread in threads):
            totals.append(100 + len(totals))
            self.append("orders.csv", f"eve,{totals[-1]}")
            threads[0].join(0.05)
            threads[1].join(0.05)
        self.assertCountEqual(changed, ["north", "south"])
        for job in changed:
            self.await_spent(job, ann=25, bob=35, eve=sum(totals[3:]))
            self.wait_for(lambda: self.copied(job) == collections.Counter(totals))


if __name__ == "__main__":
    unittest.main()
