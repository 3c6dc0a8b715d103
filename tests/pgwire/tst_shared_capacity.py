"""One predictor and one autoscaler serve all jobs of a catalog."""
import json
import threading
import unittest

from catalog_cluster import CatalogTest
from program import PROGRAM


class SharedCapacity(CatalogTest):
    def until(self, condition, *flags):
        def met():
            done = self.ctl(*flags, "status", "--json")
            return done.returncode == 0 and condition(json.loads(done.stdout))
        self.wait_for(met)

    def start_jobs(self):
        self.rows("CREATE TABLE t (n int); CREATE MATERIALIZED VIEW a AS SELECT count(*) FROM t;"
                  "CREATE MATERIALIZED VIEW b AS SELECT sum(n) FROM t")
        ending, writer = threading.Event(), self.connect()

        def write():
            while not ending.wait(0.05):
                writer.execute("INSERT INTO t SELECT 2 FROM generate_series(1, 20)")
        thread = threading.Thread(target=write)
        thread.start()

        def finish():
            ending.set()
            thread.join()
        self.addCleanup(finish)
        return finish

    @unittest.skipUnless(PROGRAM.with_name("libforeshard_predictor.so").exists(), "needs LibTorch")
    def test_one_process_predicts_for_every_job(self):
        self.start_jobs()
        for job in "ab":
            self.until(lambda status: status["predictor"]["model"].startswith("shard_predictor")
                       and status["predictor"]["answered"] > 10, "--job", job)
        self.assertEqual(self.read("foreshard-cluster/m0.log").count("started the predictor"), 1)

    def machines_in_use(self):
        return {job.machines for job in self.jobs().values() if job.state == "running"}

    def test_a_declared_peak_gets_the_jobs_a_machine_which_is_drained_afterwards(self):
        finish = self.start_jobs()
        self.until(lambda status: status["capacity"]["records"])
        self.operate("autoscale", "auto", "--nodes", "1..2")
        self.operate("expect", "1000x", "--in", "0", "--for", "1d")
        self.wait_for(lambda: self.machines_in_use() == {"m0", "autoscale-0"})
        self.until(lambda status: status["capacity"]["lead_measured"])
        self.operate("autoscale", "--nodes", "1..1")
        self.until(lambda status: len(status["machines"]) == 1)
        for job in "ab":
            self.until(lambda status: status["recovery_count"] == 0, "--job", job)
        finish()
        [(count,)] = self.rows("SELECT count(*) FROM t")
        self.await_rows("SELECT * FROM a, b", [(count, 2 * count)])


if __name__ == "__main__":
    unittest.main()
