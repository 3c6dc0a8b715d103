"""A default cluster has a recovery target, and its outputs wait for no checkpoint."""
import contextlib
import json
import unittest

from partitioned import NatsOrders, PartitionedTest


class RecoveryTarget(PartitionedTest):
    def begin(self, **settings):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.start_cluster(partitions=2, sink=f"jsonl:{self.folder}/out.jsonl", query=f"""
            CREATE TABLE t (n BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT DISTINCT n FROM t""", **settings)

    def assert_each_row_arrives_once(self):
        def rows():
            return sorted(json.loads(line)["n"] for path in self.folder.glob("out.p?.jsonl")
                          for line in path.read_text().split("\n")[:-1])
        self.orders.send(50)
        self.wait_for(lambda: len(rows()) >= len(self.orders.lines))
        self.assertEqual(rows(), list(range(len(self.orders.lines))))

    def test_outputs_without_any_checkpoint_survive_the_loss_of_a_machine(self):
        self.begin(policy="fixed:600000")
        # A shard that has rows before it has its interval would take a checkpoint.
        self.running(lambda status: all(one["shards"] for one in status["partitions"]) and all(
            (one["state"], one["interval_ms"]) == ("live", 600_000) for one in status["shards"]))
        self.assert_each_row_arrives_once()
        self.assertEqual(self.running()["checkpoints"]["count"], 0)

        self.orders.send(50)
        self.machines[1].end()

        self.assert_each_row_arrives_once()

    def test_the_status_reports_a_target_that_no_failover_can_meet(self):
        self.begin()
        self.assert_each_row_arrives_once()
        status = self.running(
            lambda status: any(shard["interval_ms"] >= 10_000 for shard in status["shards"]))
        self.assertEqual(status["policy"], "target:5s")
        self.assertIn("the recovery target of 5 s is met", self.leader().ctl("status").stdout)

        self.leader().ctl("policy", "target:1s")

        self.wait_for(lambda: "RECOVERY TARGET MISSED: the target is 1 s: detecting the loss"
                      in self.leader().ctl("status").stdout)

    def test_a_partition_rehearses_its_recovery_and_stays_exact(self):
        self.orders = NatsOrders(self, inputs=1)
        self.start_cluster(partitions=1, query=f"""
            CREATE TABLE t (n BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT count(*) AS c FROM t""")
        for shard in self.running(lambda status: status["shards"])["shards"]:
            self.wait_for(lambda shard=shard: not self.leader().ctl(
                "interval", shard["id"], 600_000, check=False).returncode)
        self.running(lambda status: all(one["interval_ms"] == 600_000 for one in status["shards"]))
        owner = self.owner(0)

        for _ in range(20):
            self.orders.send(10_000)

        self.wait_for(lambda: "rehearsed a recovery" in (owner.data / "machine.log").read_text())
        self.assertFalse((owner.data / "partitions/0/rehearsal").exists())
        self.move(0)
        self.orders.send(1)
        self.assert_results("c\n200001\n")

    def test_an_unchanged_shard_uploads_no_state_and_still_recovers(self):
        self.orders = NatsOrders(self, inputs=2)
        self.orders.send(500)
        self.start_cluster(partitions=2, policy="fixed:600000", query=f"""
            CREATE TABLE t (n BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT n / 1000 AS k, count(DISTINCT n) AS c FROM t GROUP BY 1""")
        self.assert_results("k,c\n0,500\n")

        def checkpoints():
            return {one["id"]: one["last_checkpoint"] for one in self.running()["shards"]}

        def new_checkpoint(shard, after):
            self.wait_for(
                lambda: not self.leader().ctl("checkpoint", shard, check=False).returncode)
            self.wait_for(lambda: (checkpoints().get(shard) or {"id": 0})["id"] > after)
            return checkpoints()[shard]

        def used(status):
            return [one for one in status["shards"] if one["records_applied"] > 10]
        status = self.running(
            lambda status: sum(one["records_applied"] for one in used(status)) >= 1000)
        before = {one["id"]: new_checkpoint(one["id"], 0) for one in used(status)}
        # An earlier checkpoint may already have the keys, so the stage is asked for them.
        self.running(lambda now: max(one["state_entries"] for one in now["stages"]) > 10)
        self.machines[1].end()
        self.running()

        for shard, old in before.items():
            # An unchanged state is written at most once more, which `old` may already be.
            after = old["id"] if old["keys"] > 0 else old["id"] - 1
            self.assertEqual(new_checkpoint(shard, after)["keys"], 0)
        self.orders.send(1)
        self.assert_results("k,c\n0,501\n")

    def test_compressed_checkpoints_are_restored_and_their_damage_is_found(self):
        self.orders = NatsOrders(self, inputs=2)
        self.orders.send(4000)
        self.start_cluster("--checkpoints", f"dir:{self.folder}/objects", partitions=2,
                           policy="fixed:50", query=f"""
            CREATE TABLE t (n BIGINT) WITH (uri = '{self.orders.uri}');
            SELECT count(DISTINCT n) AS c FROM t""")
        self.assert_results("c\n4000\n")
        self.running(lambda status: status["shards"] and all(
            (one["last_checkpoint"] or {"n": 0})["n"] == one["applied_n"]
            for one in status["shards"]))
        self.machines[1].end()
        self.orders.send(1)
        self.assert_results("c\n4001\n")
        self.assertNotIn("is invalid", self.leader().ctl("events").stdout)

        for path in self.folder.glob("objects/*/[0-9]*[0-9]"):
            with contextlib.suppress(FileNotFoundError):
                if (content := path.read_bytes()).startswith(b"\x28\xb5\x2f\xfd"):
                    path.write_bytes(content[:-9])

        self.wait_for(lambda: "is invalid" in self.leader().ctl("events").stdout)

    def test_a_promise_keeps_its_released_limits(self):
        self.begin(policy="promise")
        self.assertEqual(self.running(lambda status: status["shards"])["policy"], "promise:1s,4MB")

    def test_an_unusable_latency_budget_is_refused(self):
        self.append("in.csv", "n", "1")
        job = "--query", "CREATE TABLE t WITH (path = 'in.csv'); SELECT * FROM t"
        for budget, advice in ("2s", "up to 500ms"), ("soon", "up to 500ms"), ("50ms", "Kafka"):
            self.assertIn(advice, self.finish(*job, "--latency-budget", budget, code=2).stderr)


if __name__ == "__main__":
    unittest.main()
