"""Shards and partitions move between machines while a SQL job runs."""
import signal
import subprocess
import unittest

from moving import MovingTest
from partitioned import worker_pids


class LiveMovesTest(MovingTest):
    def test_partition_moves_with_its_state_in_memory(self):
        self.start_job(roles=("edge", "node"))
        for _ in range(2):
            before = self.owner(0)
            row = self.move(0)["partitions"][0]
            self.assertEqual((row["restores"], row["restarts"]), (0, 0))
            self.assertEqual({one["node"] for one in self.shards(0).values()},
                             {self.node_of(self.owner(0))})
            self.wait_for(lambda: 0 not in worker_pids(before))
            self.progresses()
        self.assertEqual(self.running()["recovery_count"], 0)
        self.assert_all_counted()

    def test_shards_run_on_a_machine_that_only_the_leader_reaches(self):
        self.start_job(roles=("edge", "node", "node"), partitions=3)
        home, guest = self.machines[1:]
        [partition] = (n for n in range(3) if self.owner(n) is home)
        here, there = self.node_of(home), self.node_of(guest)
        last = max(self.shards(partition))
        self.assertIn("dry run", self.accepted(partition, "--dry-run", "move", last, there))
        self.accepted(partition, "move", last, there)
        self.shards(partition, lambda shards: shards[last]["node"] == there)
        self.progresses()
        # Before the split, whose new shard may count as restored.
        self.assertEqual(self.running()["partitions"][partition]["restores"], 0)
        self.accepted(partition, "split", last, here)
        self.shards(partition, lambda shards: shards.get(last + 1, {}).get("node") == here)
        self.progresses()
        self.accepted(partition, "undo")
        self.shards(partition, lambda shards: last + 1 not in shards
                    and shards[last]["node"] == there)
        refused = self.ctl_of(partition, "move", last, 7, check=False)
        self.assertIn("no such node", refused.stderr)
        worker = worker_pids(home)[partition]
        guest.end()
        self.shards(partition, lambda shards: shards[last]["node"] == here)
        self.assertEqual(worker_pids(home)[partition], worker)
        self.assert_all_counted()

    def test_a_split_to_node_0_works_after_its_machine_is_drained(self):
        self.start_job(roles=("edge", "node"))
        self.assertEqual(self.node_of(self.machines[0]), 0)
        self.leader().ctl("drain", 0)
        self.wait_for(lambda: not worker_pids(self.machines[0]))
        last = max(self.shards(0))
        self.accepted(0, "split", last, 0)
        self.shards(0, lambda shards: shards.get(last + 1, {}).get("node") == 1)
        self.assert_all_counted()

    def test_standby_is_on_another_machine_until_that_is_drained(self):
        self.start_job(roles=("edge", "node"), standby="all")
        guest = self.machines[1]
        partition = 0 if self.owner(1) is guest else 1
        there = self.node_of(guest)
        self.shards(partition, lambda shards: all(
            one["standby"] == {"node": there, "ready": True} for one in shards.values()))
        self.leader().ctl("drain", there)
        self.wait_for(lambda: not worker_pids(guest))
        self.assert_all_counted()

    def test_the_machine_with_the_standbys_takes_over_without_loading_them(self):
        self.start_job(roles=("edge",) * 3, partitions=1, standby="all")
        shards = self.shards(0, lambda shards: all(
            (one["standby"] or {}).get("ready") for one in shards.values()))
        [there] = {one["standby"]["node"] for one in shards.values()}
        guest = next(one for one in self.machines if self.node_of(one) == there)
        workers = worker_pids(guest)

        self.owner(0).end()

        self.assertIs(self.owner(0), guest)
        self.assertEqual(worker_pids(guest), workers)
        self.assertEqual(self.running()["partitions"][0]["restores"], 0)
        self.assert_all_counted()

    def test_command_to_a_partition_ends_when_the_relaying_leader_dies(self):
        self.start_job(roles=("edge",) * 3)
        leader = self.leader()
        partition = 0 if self.owner(1) is leader else 1
        owner, shard = self.owner(partition), max(self.shards(partition))
        # The command cannot be committed, and so gets no reply, while the broker is frozen.
        broker = self.orders.server.process
        self.stopped.set()
        self.publisher.join()
        broker.send_signal(signal.SIGSTOP)
        command = self.clients.spawn(
            self.program, "ctl", "--connect", f"ipc://{owner.data}/ctl.sock", "--partition",
            partition, "interval", shard, 700, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.wait_for(lambda: f"command: partition {partition}: " in leader.said()
                      or command.poll() is not None)
        # A new leader would relay the reply, so none may be elected before the worker has sent it.
        [voter] = (one.process for one in self.machines if one not in (leader, owner))
        voter.send_signal(signal.SIGSTOP)
        leader.end()
        broker.send_signal(signal.SIGCONT)
        self.wait_for(lambda: "interval 700 ms, committed" in owner.said()
                      or command.poll() is not None)
        voter.send_signal(signal.SIGCONT)
        self.assertNotEqual(command.wait(60), 0)


if __name__ == "__main__":
    unittest.main()
