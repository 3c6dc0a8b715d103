"""Spilled state follows a partition to another machine."""
import json
import unittest

from partitioned import NatsOrders, PartitionedTest


class PartitionSpillTest(PartitionedTest):
    def feed(self, orders):
        """Sends one order for each of 6,000 customers."""
        lines = [json.dumps({"customer": f"customer-{n}", "total": len(orders.lines) + n})
                 for n in range(6000)]
        orders.lines += lines
        orders.write(0, lines[::2])
        orders.write(1, lines[1::2])
        self.running(lambda status: status["records_applied"] == len(orders.lines))

    def test_a_failover_fetches_the_state_files(self):
        orders = NatsOrders(self, inputs=2)
        self.start_cluster(partitions=2, source=orders.uri, key="customer", value="total",
                           state_memory="1MB", policy="fixed:500")
        first, second = self.machines
        self.feed(orders)
        self.feed(orders)
        lost = 0 if self.owner(0) is second else 1

        def has_spilled_checkpoint():
            done = first.ctl("--partition", lost, "shards", "--json", check=False)
            return done.returncode == 0 and any(
                (shard["last_checkpoint"] or {}).get("spilled_bytes")
                for shard in json.loads(done.stdout)["shards"])

        def state_files(machine):
            return {path.name for path in machine.data.glob(f"partitions/{lost}/**/state/*")}
        self.wait_for(has_spilled_checkpoint)
        second.end()
        self.wait_for(lambda: state_files(first) & state_files(second))
        self.feed(orders)

        rows = sorted(f"customer-{n},3,{3 * n + 18_000},{n},{n + 12_000}\n" for n in range(6000))
        self.assert_results("key,count,sum,min,max\n" + "".join(rows))
        self.assertEqual(json.loads(first.call("verify", "--json").stdout)["problems"], [])


if __name__ == "__main__":
    unittest.main()
