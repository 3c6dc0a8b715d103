"""A plan never turns a passing fault into a loss, and offers no savepoint that cannot resume."""
import json
import os
import signal
import unittest

from partitioned import NatsOrders, PartitionedTest, worker_pids


class PlansInFaults(PartitionedTest):
    def job(self, least):
        query = f"""CREATE TABLE t (n BIGINT) WITH (uri = '{self.orders.uri}');
            CREATE TABLE lines WITH (uri = 'jsonl:{self.folder}/lines.jsonl');
            CREATE MATERIALIZED VIEW total AS SELECT count(*) AS c FROM t WHERE n >= {least};
            INSERT INTO lines SELECT n FROM t;"""
        (self.folder / "job.sql").write_text(query)
        return query

    def begin(self, *roles):
        self.orders = NatsOrders(self, 2, keyed=False)
        self.start_cluster(roles=roles, partitions=1, query=self.job(0), shards=1)
        self.send()

    def send(self):
        self.orders.send(20)
        self.assert_results(f"c\n{len(self.orders.lines)}\n")

    def plan(self, *words):
        return json.loads(self.machines[0].ctl("--json", "--dry-run", "job", *words).stdout)

    def test_a_frozen_machine_that_locks_a_sink_does_not_force_reprocessing(self):
        self.begin("edge", "node")
        self.ask_to_move(0, "m1")
        self.running(lambda status: status["partitions"][0]["machine"] == "m1")
        frozen = self.machines[1]
        for pid in [frozen.process.pid, *worker_pids(frozen).values()]:
            os.kill(pid, signal.SIGSTOP)
            self.addCleanup(os.kill, pid, signal.SIGKILL)
        self.wait_for(lambda: "failing" in self.machines[0].ctl("partitions").stdout)

        self.job(5)
        planned = self.machines[0].deploy(self.folder / "job.sql", "--json", "--dry-run")
        self.assertEqual(json.loads(planned.stdout)["method"], "edit")

    def test_a_savepoint_is_not_offered_after_its_next_input_has_expired(self):
        self.begin("edge")
        self.job(-1)
        self.machines[0].ctl("job", "repartition", 2)
        self.machines[0].deploy(self.folder / "job.sql", "--from-now")
        self.send()
        self.machines[0].ctl("job", "repartition", 1)
        self.orders.client.api("STREAM.PURGE.ORDERS", seq=10)
        self.assertEqual(self.plan("roll-back", 2)["method"], "savepoint")

        self.orders.client.api("STREAM.PURGE.ORDERS", seq=35)
        self.assertEqual(self.plan("roll-back", 2)["method"], "edit")


if __name__ == "__main__":
    unittest.main()
