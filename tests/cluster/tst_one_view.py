"""Any machine of a partitioned cluster shows and changes all shards, and answers queries."""
import collections
import json
import time
import unittest

from partitioned import NatsOrders, PartitionedTest
from program import PROGRAM

SECOND = 1_000_000  # the first shard of partition 1


class OneView(PartitionedTest):
    def start_job(self, roles):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.totals = collections.Counter()
        self.start_cluster(roles=roles, partitions=2, query=f"""
            CREATE TABLE t (customer TEXT, total BIGINT) WITH (uri = '{self.orders.uri}');
            CREATE MATERIALIZED VIEW spending AS
            SELECT customer, sum(total) AS spent FROM t GROUP BY customer""")

    def send(self, *customers):
        for place, order in enumerate((customers, customers[::-1])):
            self.orders.write(place, [json.dumps({"customer": one, "total": len(one)})
                                      for one in order])
        for one in customers:
            self.totals[one] += 2 * len(one)

    def ctl(self, *words, **how):
        """Through the machine that joined last."""
        return next(one for one in self.machines[::-1] if one.runs()).ctl(*words, **how)

    def listed(self, part):
        return json.loads(self.ctl(part, "--json").stdout)[part]

    def shards(self, condition=lambda shards: True):
        """By number, once all are live and meet the condition."""
        def met():
            shards = {one["id"]: one for one in self.listed("shards")}
            live = all(one["state"] == "live" for one in shards.values())
            return {0, SECOND} <= set(shards) and live and condition(shards) and shards
        return self.wait_for(met)

    def accepted(self, *words):
        """Repeats a command while the engine is busy."""
        def met():
            done = self.ctl(*words, check=False)
            self.assertIn(done.returncode, (0, 5), done.stderr)
            return done.returncode == 0 and done.stdout
        return self.wait_for(met)

    def refusal(self, *words):
        done = self.ctl(*words, check=False)
        self.assertNotEqual(done.returncode, 0, done.stdout)
        return done.stderr

    def view(self, *words, **how):
        """A client that has only a viewer's key."""
        if not hasattr(self, "viewer"):
            self.viewer = self.keys_for("viewer")
        machine = next(one for one in self.machines if one.control and one.runs())
        return self.clients.run(
            PROGRAM, words[0], "--connect", f"tcp://{machine.name}@{machine.host.at('clients')}",
            "--keys", self.viewer, *words[1:], **how)

    def assert_served(self):
        expected = "customer,spent\n" + "".join(
            f"{customer},{spent}\n" for customer, spent in sorted(self.totals.items()))
        self.wait_for(lambda: self.view("results", check=False).stdout == expected)

    def check_moves(self):
        shards = self.shards()
        self.assertEqual(sorted(shards), [*range(5), *range(SECOND, SECOND + 5)])
        home, away = shards[SECOND]["node"], shards[0]["node"]
        self.assertNotEqual(home, away)
        last = SECOND + 4
        self.assertIn(f"dry run: shard {last}: node {home} to node {away}",
                      self.accepted("--dry-run", "move", last, away))
        self.assertEqual(self.shards()[last]["node"], home)
        self.accepted("move", last, away)
        self.shards(lambda shards: shards[last]["node"] == away)
        plan = self.listed("plans")[-1]
        self.assertEqual((plan["index"] // SECOND, plan["reason"]),
                         (1, f"move shard {last} to node {away}"))
        self.assertIn(last, [one["shard"] for one in self.until(bool)["moves_recent"]])
        self.wait_for(lambda: not self.listed("plans")[-1]["obstacle"])
        self.accepted("undo")
        self.shards(lambda shards: shards[last]["node"] == home)
        self.accepted("split", last, away)
        self.shards(lambda shards: shards.get(last + 1, {}).get("node") == away)
        self.send("ann", "bob")
        self.assert_served()
        self.assertIn("different partitions", self.refusal("merge", 4, last))
        self.accepted("merge", last, last + 1)
        self.shards(lambda shards: last + 1 not in shards)

    def check_checkpoints(self):
        self.accepted("policy", "fixed:700")
        self.accepted("interval", SECOND + 3, 300)
        self.shards(lambda shards: all(one["interval_ms"] == (300 if id == SECOND + 3 else 700)
                                       for id, one in shards.items()))
        self.accepted("checkpoint", SECOND + 3)
        self.wait_for(lambda: {one["shard"] // SECOND for one in
                               self.listed("checkpoints")["recent"]} == {0, 1})
        self.assertIn(f"shard {SECOND + 9}: no such shard", self.refusal("checkpoint", SECOND + 9))
        self.assertIn("no such shard", self.refusal("checkpoint", 2 * SECOND))
        self.assertIn("no such plan", self.refusal("cancel"))
        own = json.loads(self.ctl("--partition", 1, "shards", "--json").stdout)["shards"]
        self.assertEqual([one["id"] for one in own], list(range(5)))

    def check_queries(self):
        self.assert_served()
        for flags in (("--order-by", "spent desc", "--limit", 7), ("--format", "jsonl"),
                      ("--view", "spending", "--where", "customer LIKE 'c1%'")):
            self.assertEqual(self.view("results", *flags).stdout,
                             self.machines[0].call("results", *flags).stdout)
        self.assertIn("spending", self.view("results", "--view", "other", check=False).stderr)
        self.assertIn("read-only", self.view("ctl", "checkpoint", SECOND, check=False).stderr)
        self.assertIn("--partition", self.view("locate", "--offset", 3, check=False).stderr)
        receivers = set()
        for offset in range(1, 9):
            hits = json.loads(
                self.view("locate", "--partition", 1, "--offset", offset, "--json").stdout)["hits"]
            self.assertEqual([hit.get("stage", 0) for hit in hits], [0, 1, 2])
            self.assertEqual(hits[0]["shard"], SECOND)
            self.assertIn(f'customer="{json.loads(hits[0]["line"])["customer"]}"', hits[2]["line"])
            receivers.add(hits[2]["shard"] // SECOND)
        self.assertEqual(receivers, {0, 1})

    def check_hot_key(self):
        def stages():
            self.send(*["hot"] * 20)
            return {(one["id"] // SECOND, one["stage"]) for one in self.listed("shards")
                    if (one["busiest_key"] or {}).get("key") == "hot"}
        self.wait_for(lambda: len(stages()) == 3)
        self.assertIn("stages 1, 2: add --stage", self.refusal("isolate", "hot"))
        self.assertIn("not the hottest key", self.refusal("isolate", "cold"))
        self.assertIn("isolate 'hot'", self.accepted("isolate", "hot", "--stage", 2))

        def isolated():
            stages()
            return [one for one in self.listed("shards") if one["stage"] == 2
                    and (one["busiest_key"] or {}).get("key") == "hot"
                    and one["slots"][0][1] - one["slots"][0][0] == 1 and one["records_applied"]]
        self.wait_for(isolated)

    def test_all_shards_are_listed_changed_and_read_through_one_machine(self):
        self.start_job(("edge", "edge"))
        self.send(*(f"c{n}" for n in range(60)))
        self.check_queries()
        self.check_moves()
        self.check_checkpoints()
        self.check_hot_key()
        self.assert_served()

    def test_events_and_samples_survive_the_leader(self):
        self.start_job(("edge", "edge", "control"))
        self.send("ann", "bob")
        self.accepted("interval", SECOND + 3, 300)
        leader = self.leader()
        others = [one for one in self.machines if one is not leader]
        event = f"partition 1: shard {SECOND + 3}: interval 300 ms"

        def history(machine):
            return machine.call("history").stdout.count(event)
        self.wait_for(lambda: all(map(history, others)))
        self.wait_for(lambda: all(one.call("history", "--kind", "sample").stdout for one in others))
        status = self.running()
        estimates = [one["recovery_estimate_ms"] for one in status["partitions"]]
        self.assertGreater(min(estimates), 1000)
        self.assertGreater(self.shards()[SECOND]["recovery_estimate_ms"], 1000)
        killed_ms = time.time() * 1000
        leader.end()
        self.running()
        self.assertEqual(self.ctl("events").stdout.count(event), 1)
        past = json.loads(self.ctl("samples", "--json").stdout)["samples"]
        self.assertLess(past[0]["wall_ms"], killed_ms)
        self.assertEqual([history(one) for one in others], [1, 1])
        self.assertEqual(self.shards()[SECOND + 3]["interval_ms"], 300)
        self.send("cy")
        self.assert_served()


if __name__ == "__main__":
    unittest.main()
