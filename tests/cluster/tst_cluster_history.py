"""Every control machine knows the cluster's past, also after a failure and a deployment."""
import json
import signal
import time
import unittest

from partitioned import NatsOrders, PartitionedTest

SECOND = 1_000_000  # the first shard of partition 1


def rows(machine, kind):
    found = machine.call("history", "--kind", kind, "--limit", 100_000, "--json")
    return json.loads(found.stdout)["rows"]


def milestones(status, kind):
    return [one for one in status["milestones"] if one["kind"] == kind and one["ended_ms"]]


class ClusterHistory(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, keyed=False)
        self.job = {"policy": "fixed:500", "predictor": "off", "query": f"""
            CREATE TABLE t (customer TEXT, total BIGINT) WITH (uri = '{self.orders.uri}');
            CREATE MATERIALIZED VIEW spending AS
            SELECT customer, sum(total) AS spent FROM t GROUP BY customer;"""}

    def kill_leader(self):
        """Returns the former leader once it is back with what it has missed, and the failure."""
        leader = self.leader()
        leader.end()
        killed_ms = time.time() * 1000

        def recorded(status):
            return [one for one in milestones(status, "machine-failure")
                    if one["machine"] == leader.name and one["ended_ms"] > killed_ms]
        failure, = recorded(self.until(recorded))
        self.assertLess(failure["wall_ms"], failure["detected_ms"])
        self.assertLessEqual(failure["detected_ms"], failure["ended_ms"])
        self.assertTrue(failure["partitions"])
        self.assertNotIn(leader.name, failure["targets"])
        self.wait_for(lambda: any(one["wall_ms"] > killed_ms
                                  for one in rows(self.leader(), "sample")))
        back_ms = time.time() * 1000
        leader.start()
        self.wait_for(lambda: any(killed_ms < one["wall_ms"] < back_ms
                                  for one in rows(leader, "sample")))
        self.wait_for(lambda: any("detail" in one for one in rows(leader, "recovery")))
        return leader, failure

    def deploy(self, **changes):
        """The restart counts neither as a failure nor as a recovery."""
        before = self.until(lambda status: milestones(status, "machine-return"))
        self.leader().call("cluster", "settings", "--config", self.write_job(**self.job | changes))
        after = self.until(lambda status: milestones(status, "deployment"))
        self.assertEqual([one for one in after["recoveries"] if one["cause"] == "start"], [])
        self.assertEqual(milestones(after, "worker-failure"), milestones(before, "worker-failure"))
        self.until(lambda status: milestones(status, "deployment")[-1]["version"] > 0)
        return after

    def test_the_history_survives_a_failover_and_a_deployment(self):
        self.start_cluster(roles=("edge,node",) * 3, **self.job)
        self.orders.send(300)
        for machine in self.machines:
            for kind in ("checkpoint", "sample", "decision"):
                self.wait_for(lambda: {one["shard"] // SECOND for one in rows(machine, kind)
                                       if "shard" in one} == {0, 1, 2})
        former, failure = self.kill_leader()
        shard = failure["partitions"][0] * SECOND
        self.wait_for(lambda: "node silent" in former.call("why", "--shard", shard).stdout)

        more = "CREATE MATERIALIZED VIEW n AS SELECT total, count(*) FROM t GROUP BY total;"
        self.assertIn(failure, self.deploy(query=self.job["query"] + more)["milestones"])
        samples = json.loads(former.ctl("samples", "--json").stdout)["samples"]
        self.assertLess(samples[0]["wall_ms"], failure["wall_ms"])

        stopped = self.leader()
        self.assertEqual(stopped.end(signal.SIGTERM), 0)
        stopped_ms = time.time() * 1000
        status = self.running(lambda now: any(one["state"] == "dead" for one in now["nodes"]))
        self.assertEqual([one for one in milestones(status, "machine-failure")
                          if one["machine"] == stopped.name and one["ended_ms"] > stopped_ms], [])


if __name__ == "__main__":
    unittest.main()
