"""One SQL job with a shuffle, from `run` to a restored cluster, while its input keeps arriving."""
import contextlib
import os
import pathlib
import signal
import unittest

from changing import BY_SHOP, GenerationTest
from partitioned import KafkaOrders, NatsOrders
from program import rows_of


class WholeStory(GenerationTest):
    AUTOSCALING = {"autoscale": "1..3", "capacity_clock": "60x", "predictor": None}

    def sized(self, machines):
        def met(status):
            owners = {one["machine"] for one in status["partitions"] if one["state"] == "running"}
            capacity = status["capacity"]
            return (len(status["machines"]) == len(owners) == capacity["live"] == machines
                    and not capacity["draining"]
                    and all(one["state"] == "running" for one in status["partitions"]))
        return self.until(met, 120)

    def serve_pid(self, name):
        """Of a machine that the local provisioner of this test's cluster has started."""
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                words = path.read_text("latin-1").split("\0")
                if f"--name={name}" in words and any(
                        word.startswith(f"--data={self.folder}/") for word in words):
                    return int(path.parent.name)
        return self.fail(f"no process of {name}")

    def becomes_a_cluster(self, store):
        [host] = self.hosts(1)
        self.orders.send(500)
        self.call("run", "--config", self.job(self.QUERY), "--data", host.folder / "m0",
                  "--until-end", "--keep-open", "--nodes", 1)
        self.assertEqual(sum(row[1] for row in self.sunk()), 500)
        self.start_input()
        self.start_cluster(*store, roles=("edge,node",), partitions=4, hosts=[host],
                           **self.settings(self.QUERY, **self.AUTOSCALING))
        self.progresses()

    def splits_a_shard_and_loses_its_machine(self, status):
        partition, home = next((n, one["machine"]) for n, one in enumerate(status["partitions"])
                               if one["machine"] != "m0")
        guest = next(one["name"] for one in status["machines"] if one["name"] not in ("m0", home))
        there, last = self.node_named(guest), max(self.shards(partition))
        self.accepted(partition, "split", last, there)
        self.shards(partition, lambda shards: shards.get(last + 1, {}).get("node") == there)
        self.progresses()
        os.kill(self.serve_pid(guest), signal.SIGKILL)
        self.until(lambda now: now["recovery_count"] > status["recovery_count"])
        self.progresses()

    def peak_arrives(self):
        """Returns the status with three machines."""
        self.until(lambda status: status["capacity"]["wanted"] and status["capacity"]["records"]
                   and status["capacity"]["history_minutes"] >= 2)
        self.machines[0].ctl("expect", "1000x", "--in", "0", "--for", "7d")
        return self.sized(3)

    def peak_passes(self):
        self.machines[0].ctl("expect", "--cancel", "1")

    def tell(self, orders, *store):
        self.orders = orders
        self.becomes_a_cluster(store)
        machine = self.machines[0]
        self.splits_a_shard_and_loses_its_machine(self.peak_arrives())
        self.peak_passes()
        self.sized(1)
        self.assert_all_counted()

        self.start_input()
        self.change("--config", self.job(BY_SHOP, **self.AUTOSCALING), "--reprocess")
        self.shops_progress()
        machine.call("backup", "--stop", "--to", self.folder / "backup")
        # The kill must not take the last outputs with it, or the restore would need `resink`.
        self.wait_for(lambda: rows_of(machine.call("results", check=False).stdout)[1:]
                      == [list(map(str, row)) for row in self.shops_in_sink()])
        self.lose_cluster()
        self.start_cluster("--from", self.folder / "backup", *store, roles=("edge", "node"),
                           partitions=3, **self.settings(BY_SHOP))
        self.shops_progress()
        self.assert_shops_counted()

    def test_on_jetstream(self):
        self.tell(NatsOrders(self, inputs=4, keyed=False))

    def test_on_kafka(self):
        self.tell(KafkaOrders(self, inputs=4, keyed=False),
                  "--checkpoints", f"dir:{self.folder}/checkpoints")


if __name__ == "__main__":
    unittest.main()
