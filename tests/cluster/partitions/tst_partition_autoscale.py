"""The predictor and autoscaling of a partitioned cluster, with a SQL job that shuffles."""
import contextlib
import os
import pathlib
import signal
import unittest

from machines import Service, owners
from moving import MovingTest
from program import PROGRAM, rows_of


def has_libtorch(pid):
    with contextlib.suppress(OSError):
        return "libtorch" in pathlib.Path(f"/proc/{pid}/maps").read_text("latin-1")
    return False


class PartitionAutoscale(MovingTest):
    def libtorch_processes(self):
        """The command lines of this test's processes that have loaded LibTorch, by pid."""
        found = {}
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                words = path.read_text("latin-1")
                if str(self.folder) in words and has_libtorch(path.parent.name):
                    found[int(path.parent.name)] = words
        return found

    def predicts_on(self, machine):
        """Waits until the only predictor is that machine's and both partitions use its model.
        Returns its pid."""
        def only():
            found = self.libtorch_processes()
            return len(found) == 1 and f"{machine.data}/ask.sock" in str(found) and found
        [pid] = self.wait_for(only, 120)
        before = self.until(bool)["predictor"]["answered"]
        self.until(lambda status: status["predictor"]["answered"] > before + 10
                   and status["predictor"]["model"].startswith("shard_predictor"), 120)
        for partition in 0, 1:
            self.wait_for(lambda: "shard_predictor" in self.ctl_of(
                partition, "status", "--json", check=False).stdout)
        return pid

    def sized(self, machines):
        def met(status):
            capacity = status["capacity"]
            return (len(status["machines"]) == machines and len(owners(status)) == min(machines, 2)
                    and (capacity["live"], capacity["draining"]) == (machines, 0))
        return self.until(met, 120)

    @unittest.skipUnless(PROGRAM.with_name("libforeshard_predictor.so").exists(), "needs LibTorch")
    def test_one_process_predicts_for_all_partitions_and_is_replaced(self):
        self.start_job(("edge,node", "node", "node,predictor"), predictor=None)
        leader, _, predictor = self.machines
        first = self.predicts_on(predictor)
        self.assertIn("\npredictor: ", leader.ctl("status").stdout)
        os.kill(first, signal.SIGKILL)
        self.until(lambda status: "killed by signal 9" in status["predictor"]["gate"])
        predictor.end()
        self.predicts_on(leader)
        self.assert_all_counted()

    def test_a_declared_peak_gets_a_machine_which_is_drained_afterwards(self):
        self.start_job(("edge,node",), autoscale="1..2", capacity_clock="60x")
        leader = self.machines[0]
        self.until(lambda status: status["capacity"]["wanted"] and status["capacity"]["records"]
                   and status["capacity"]["history_minutes"] >= 2)
        self.assertIn("remove --partition",
                      self.ctl_of(0, "autoscale", "off", check=False).stderr)
        shard = 1_000_000 + max(self.shards(1))
        self.wait_for(lambda: f"shard {shard} at " in leader.call(
            "why", "--shard", shard, check=False).stdout)
        self.assertIn("partition 7 does not run on this machine",
                      leader.call("why", "--shard", 7_000_001, check=False).stderr)
        leader.ctl("expect", "1000x", "--in", "0", "--for", "1d")
        self.assertEqual(owners(self.sized(2)), {"m0", "autoscale-0"})
        self.until(lambda status: status["capacity"]["lead_measured"])
        self.assertIn("scale from 1 to 2 nodes", leader.ctl("capacity").stdout)
        self.wait_for(lambda: "scale from 1 to 2" in leader.call("why", "--capacity").stdout)
        self.progresses()
        leader.ctl("expect", "--cancel", "1")
        self.assertEqual(self.sized(1)["recovery_count"], 0)
        self.assert_all_counted()

    def test_a_new_leader_keeps_the_settings_the_history_and_the_machines(self):
        request = self.folder / "request"
        self.start_job(("edge", "edge"), provisioner=(
            f"exec:echo $FORESHARD_NODE_COUNT $FORESHARD_TOKEN_FILE > {request}.new; "
            f"mv {request}.new {request}"))
        first, second = sorted(self.machines, key=lambda one: one is not self.leader())

        def requested(count):
            self.wait_for(lambda: request.exists() and request.read_text().startswith(f"{count} "))
            return request.read_text().split()[1]
        self.append("load.csv", "timestamp,load", *(
            f"2020-01-06T{minute // 60:02}:{minute % 60:02}:00,0.25" for minute in range(120)))
        first.ctl("load-history", "import", self.folder / "load.csv", "--unit", "nodes")
        first.ctl("autoscale", "auto", "--nodes", "3..3")
        host = first.host
        node = Service(host, "autoscale-0", [PROGRAM, "serve", "--data", host.folder / "node",
                                             "--join", requested(1), "--name", "autoscale-0"])
        node.start()
        self.sized(3)
        self.ask_to_move(0, "autoscale-0")
        self.until(lambda status: "autoscale-0" in owners(status))
        # An overloaded host may have had an election meanwhile.
        first, second = sorted((first, second), key=lambda one: one is not self.leader())
        request.unlink()
        member = next(one["member"] for one in self.until(bool)["machines"]
                      if one["name"] == second.name)
        self.until(lambda status: status["raft"]["leader"] == member
                   or not first.ctl("transfer-leader", member, check=False))
        # The former leader may have repeated its request before the transfer.
        self.wait_for(lambda: str(second.data) in requested(1))
        history = rows_of(second.ctl("load-history", "export").stdout)
        self.assertEqual(sum(row[1] != "" and float(row[1]) == 0.25 for row in history[1:]), 120)
        second.ctl("autoscale", "--nodes", "2..2")
        requested(0)
        self.assertNotIn("autoscale-0", {one["machine"] for one in self.until(bool)["partitions"]})
        node.end()
        self.assertEqual(self.sized(2)["recovery_count"], 0)
        self.assert_all_counted()


if __name__ == "__main__":
    unittest.main()
