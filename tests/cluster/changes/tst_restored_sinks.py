"""A restored job continues sinks that are ahead of its backup, as its plan has announced."""
import contextlib
import json
import os
import shutil
import sqlite3
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from partitioned import NatsOrders, PartitionedTest
from program import PROGRAM


class RestoredSinks(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, keyed=False)
        self.query = f"""
            CREATE TABLE t (n BIGINT, shop TEXT) WITH (uri = '{self.orders.uri}');
            CREATE TABLE shops WITH (connector = 'sqlite', path = '{self.folder}/out.db');
            CREATE TABLE lines WITH (uri = 'jsonl:{self.folder}/lines.jsonl');
            INSERT INTO shops SELECT shop, count(*) AS orders FROM t GROUP BY shop;
            INSERT INTO lines SELECT n FROM t;"""
        self.append("job.sql", self.query)
        self.run_over(30, "first")
        self.call("backup", "--data", "first", "--to", "backup")
        self.run_over(20, "first")

    def run_over(self, count, data, code=0):
        self.orders.send(count)
        return self.call("run", "--sql", "job.sql", "--data", data, "--until-end", "--keep-open",
                         "--predictor", "off", code=code)

    def restore(self, data, *flags, code=0):
        return self.call("restore", "--from", "backup", "--data", data, "--sql", "job.sql", *flags,
                         code=code)

    def counted(self):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as table:
            return table.execute("SELECT sum(orders) FROM shops").fetchone()[0]

    def lines(self):
        text = (self.folder / "lines.jsonl").read_text()
        rows = [json.loads(line) for line in text.split("\n")[:-1]]
        self.assertEqual(len({(row["_shard"], row["_n"], row["_i"]) for row in rows}), len(rows))
        return sorted(row["n"] for row in rows)

    def test_one_backup_is_restored_twice_with_the_announced_repeats(self):
        plan = self.restore("second", "--dry-run").stdout
        self.assertRegex(plan, "out.db.*without --resink, no row is deleted.*again by their keys\n"
                               ".*lines.jsonl.*--accept-repeats")
        self.assertFalse((self.folder / "second").exists())
        self.assertEqual(self.counted(), 50)

        for data in ("second", "third"):
            self.assertIn("may repeat", self.restore(data, "--accept-repeats").stderr)
            self.run_over(5, data)
            self.run_over(5, data)

        self.assertEqual(self.counted(), 70)
        self.assertEqual(self.lines(), sorted([*range(50), *range(30, 60), *range(30, 70)]))
        self.call("sink", "--verify", "lines.jsonl")
        self.call("verify", "--data", "third")

    def test_nothing_is_restored_while_the_old_job_writes(self):
        self.orders.send(1)
        engine = subprocess.Popen([PROGRAM, "run", "--sql", "job.sql", "--data", "first",
                                   "--predictor", "off"], cwd=self.folder)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        self.wait_for(lambda: self.counted() == 51)
        for cluster in [], ["--partitions", 1]:
            with ThreadPoolExecutor() as pool:
                restore = pool.submit(self.call, "restore", "--from", "backup", "--data", "second",
                                      "--sql", "job.sql", "--accept-repeats", *cluster, code=5)
                while not restore.done():
                    self.orders.send(1)
                    time.sleep(0.05)
            self.assertIn("a running job is writing to sink", restore.result().stderr)
            self.assertFalse((self.folder / "second").exists())
        self.wait_for(lambda: self.counted() == len(self.orders.lines))

    def test_without_the_flag_no_row_repeats(self):
        self.assertIn("cannot start yet", self.restore("second", code=3).stderr)
        self.assertIn("resink", self.run_over(5, "second", code=3).stderr)
        self.assertEqual(self.lines(), list(range(50)))

    def test_a_backup_is_not_run_in_place_or_restored_without_its_list_of_sinks(self):
        self.assertIn("is a backup", self.run_over(0, "backup", code=2).stderr)
        for path in self.folder.glob("backup/partitions/0/stream.sink*"):
            path.unlink()
        self.call("restore", "--from", "backup", "--data", "second", "--sql", "job.sql", code=4)
        self.assertEqual(self.counted(), 50)

    def test_a_table_is_not_set_back_if_the_source_has_lost_the_later_input(self):
        self.orders.client.api("STREAM.PURGE.ORDERS", seq=45)
        self.assertIn("has deleted input",
                      self.restore("second", "--accept-repeats", code=3).stderr)
        self.assertEqual(self.counted(), 50)

    def test_a_sink_that_the_backup_lacks_keeps_rows_whose_input_is_lost(self):
        def run(data, code=0):
            return self.call("run", "--sql", "job.sql", "--data", data, "--until-end", "--sink",
                             "jsonl:more.jsonl?view=lines", "--predictor", "off", code=code)
        run("first")
        self.orders.client.api("STREAM.PURGE.ORDERS")
        self.restore("second", code=3)

        self.assertIn("would lose rows", run("second", code=3).stderr)
        self.assertEqual((self.folder / "more.jsonl").read_text().count("\n"), 50)

    def test_a_damaged_backup_or_replaced_file_sets_no_table_back(self):
        for path in [*self.folder.glob("out.db*"), *self.folder.glob("lines.*")]:
            path.unlink()
        shutil.rmtree(self.folder / "backup")
        (self.folder / "job.sql").write_text(
            self.query.replace(self.orders.uri, f"jsonl:{self.folder}/in.jsonl"))
        self.append("in.jsonl", *self.orders.lines[:30])
        self.run_over(0, "files")
        self.call("backup", "--data", "files", "--to", "backup")
        self.append("in.jsonl", *self.orders.lines[30:])
        self.run_over(0, "files")
        self.assertIn("restore rewinds", self.restore("second", "--dry-run").stdout)

        os.truncate(self.folder / "in.jsonl", 0)
        self.append("in.jsonl", *reversed(self.orders.lines))
        self.assertIn("differs from the file", self.restore("second", code=3).stderr)
        os.truncate(self.folder / "backup/partitions/0/source.fingerprint", 16)
        self.call("restore", "--from", "backup", "--data", "third", "--sql", "job.sql", code=4)
        self.assertEqual(self.counted(), 50)

    def test_a_default_cluster_continues_the_sinks(self):
        self.add(self.hosts(1)[0], "edge,node", "--from", self.folder / "backup",
                 "--accept-repeats", query=self.query,
                 **dict.fromkeys(["source", "key", "value", "shards"])).start()
        self.orders.send(5)
        self.wait_for(lambda: self.counted() == 55 and len(self.lines()) >= 75)
        self.assertEqual(self.lines(), sorted([*range(50), *range(30, 55)]))


if __name__ == "__main__":
    unittest.main()
