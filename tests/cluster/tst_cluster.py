"""Machines as processes on the loopback: who joins and leaves, and what goes on without whom."""
import json
import shutil
import signal
import time
import unittest

from machines import ClusterTest, Feed, Machine, Service, is_live, reviews
from program import PROGRAM, rows_of

ALL = "edge,node"


class Cluster(ClusterTest):
    def test_shards_outlive_their_node_and_only_its_machine_may_speak_for_it(self):
        self.found(self.hosts(3), ("edge", "node", "node,predictor"), standby="high",
                   sink=f"jsonl:{self.folder}/out.jsonl")
        edge, lost, kept = self.machines
        feed = Feed(self, 500)
        self.goes_on()
        self.assertEqual(kept.ctl("stop", check=False).returncode, 5)  # a node may only look
        self.assertEqual(kept.call("cluster", "token", check=False).returncode, 5)
        self.assertEqual(kept.call("cluster", "leave", lost.name, check=False).returncode, 5)
        self.assertNotIn(b"vendorId", (kept.data / "roster").read_bytes())
        edge.ctl("split", 0)
        lost.end()
        shutil.rmtree(lost.data / "node")
        status = self.until(lambda status: is_live(status)
                            and {shard["node"] for shard in status["shards"]} == {1})
        self.assertEqual(status["refused_messages"], 3)
        lost.start()
        self.whole()
        edge.ctl("drain", 1)
        self.until(lambda status: {shard["node"] for shard in status["shards"]} == {0})
        kept.call("cluster", "leave")
        self.assertEqual(kept.process.wait(30), 0)
        for command in "serve", "results":
            self.assertIn("has left", kept.call(command, check=False).stderr)
        self.until(lambda status: len(status["nodes"]) == 1)
        self.assert_exact(feed)
        self.until(lambda status: status["sink"]["caught_up"])
        self.assertEqual(edge.end(signal.SIGTERM), 0)
        self.assertEqual(len(self.read("out.jsonl").splitlines()), len(feed.lines))
        audit = edge.call("history", "--kind", "command").stdout
        self.assertIn(f"m2 leaves, requested by m2 (key {kept.key()[:8]})", audit)
        self.assertIn("joins as node", audit)

    def test_another_edge_goes_on_and_every_machine_answers_for_it(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, ALL, "control"), "--replica", self.jetstream(hosts[:1]))
        feed = Feed(self, 500)
        self.goes_on()
        self.until(lambda status: "with 1 replica:" in status["source"]["acknowledgement"])
        everywhere = ",".join(f"tcp://{one.name}@{one.host.at('clients')}" for one in self.machines)
        keys = self.keys_for("operator")
        first = self.leader()
        first.end()
        self.goes_on()
        refused = self.machines[2].call("cluster", "leave", check=False)
        self.assertIn(f"unreachable: {first.name}", refused.stderr)
        self.clients.run(PROGRAM, "ctl", "--connect", everywhere, "--keys", keys, "checkpoint", 0)
        first.start("--protocol", 2)
        self.whole()
        second = self.leader()
        second.process.send_signal(signal.SIGSTOP)
        self.goes_on(without=[second])
        second.process.send_signal(signal.SIGCONT)
        self.whole()
        self.assertIn("no longer the leader", second.said())
        if self.leader() is self.machines[0]:
            self.assertEqual(self.machines[0].end(signal.SIGTERM), 0)
            self.goes_on()
            self.machines[0].start()
        self.add(self.hosts(1)[0], "predictor").start()  # its token names the first machine alone
        self.whole()
        self.assertEqual(self.leader().end(signal.SIGTERM), 0)
        self.goes_on()
        self.assert_exact(feed)

    @unittest.skipUnless(shutil.which("etcd"), "etcd is not installed")
    def test_an_operator_transfers_leadership_drills_a_failover_and_changes_machines(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, ALL, "control"), "--replica", self.jetstream(hosts[:1]))
        feed, voter = Feed(self, 200), self.machines[2]

        def ask(*command):
            """An overloaded host may have elections of its own, which drop a command."""
            return voter.ctl(*command, check=False)

        def repeat(command, condition):
            return self.until(lambda status: condition(status) or not ask(*command))

        self.wait_for(lambda: "role edge" in ask("transfer-leader", 2).stderr)
        target = 1 - self.goes_on()["raft"]["leader"]
        repeat(("transfer-leader", target), lambda status: status["raft"]["leader"] == target)
        self.whole()
        self.wait_for(lambda: "control resumed after" in ask("drill", "kill-leader").stdout, 200)
        self.assertLessEqual({0, 1}, {term["leader"] for term in self.whole()["raft"]["terms"]})
        self.token = self.wait_for(lambda: ask("join-token").stdout)
        extra = Machine(self.hosts(1)[0], "extra", "control")
        refused = extra.call("cluster", "join", "--token", "-", *extra.identity(),
                             input=self.token, check=False)
        self.assertIn("the token is for the roles node", refused.stderr)
        added = self.add(extra.host, "node")
        added.start()
        self.whole()
        repeat(("remove-machine", added.name), lambda status: len(status["machines"]) == 3)
        self.assert_exact(feed)

    def test_the_control_log_may_be_in_etcd(self):
        hosts = self.hosts(2)
        url, peers = (f"http://{hosts[0].at(purpose)}" for purpose in ("etcd", "etcd-peers"))
        Service(hosts[0], "etcd", [
            "etcd", "--data-dir", hosts[0].folder / "etcd", "--listen-client-urls", url,
            "--advertise-client-urls", url, "--listen-peer-urls", peers]).start()
        self.found(hosts, (ALL, ALL), "--replica", self.jetstream(hosts[:1]), "--etcd", url)
        feed = Feed(self, 500)
        self.goes_on()
        self.machines[1].ctl("split", 0)
        self.leader().end()  # one of two is no majority, and needs none
        self.assertEqual(len(self.goes_on()["shards"]), 9)
        leader, other = sorted(self.machines, key=lambda one: not one.runs())
        other.start()
        self.whole()
        leader.call("cluster", "leave", other.name)
        self.assertEqual(other.process.wait(30), 0)  # else etcd would elect it
        self.assert_exact(feed)

    def test_a_stop_loses_nothing_that_only_the_leader_has_acknowledged(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, "edge", "edge"), "--replica", self.jetstream(hosts[:1]),
                   "--ack", "local", sink=f"jsonl:{self.folder}/out.jsonl")
        feed = Feed(self, 2000, every=0.01)
        self.goes_on()
        leader = self.leader()
        self.brokers[0].process.send_signal(signal.SIGSTOP)
        self.assertEqual(feed.finish(), 0)
        leader.process.send_signal(signal.SIGTERM)
        self.wait_for(lambda: "stopping" in leader.said())
        self.brokers[0].process.send_signal(signal.SIGCONT)
        self.assertEqual(leader.process.wait(60), 0)
        leader.start()
        self.assert_exact(feed)

    def test_what_a_killed_leader_alone_had_is_named_by_its_lines(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, "edge", "edge"), "--replica", self.jetstream(hosts[:1]),
                   "--ack", "local")
        feed = Feed(self, 2000, every=0.01)
        self.assertEqual(self.goes_on()["policy"], "promise:3s")
        leader = self.leader()
        self.brokers[0].end()
        # The status counts only replicated records. After more appends than the eight batches
        # that can be in flight, some are on the leader's disk and acknowledged.
        sizes = set()

        def has_appended_often():
            sizes.add(sum(len(path.read_bytes().rstrip(b"\0"))
                          for path in leader.data.glob("box/*/*.seg")))
            return len(sizes) > 16
        self.wait_for(has_appended_often)
        leader.end()
        self.brokers[0].start()
        self.wait_for(lambda: self.named_as_lost(feed))
        leader.start()
        self.assertGreater(self.assert_exact(feed, but_for_what_is_named=True), 0)

    def test_a_node_that_cannot_use_the_repository_is_named_by_the_leader(self):
        hosts = self.hosts(2)
        (self.folder / "login").write_text("")
        self.found(hosts[:1], [ALL], "--replica", self.jetstream(hosts[:1]), "--checkpoints",
                   f"jetstream:nats://{hosts[0].at('nats')}?settings={self.folder}/login",
                   policy="fixed:100")
        Feed(self, 200)
        self.add(hosts[1], "node")
        self.until(lambda status: len(status["machines"]) == 2 and is_live(status))
        (self.folder / "login").write_text("tls.required = true\n")
        self.machines[1].start()
        self.whole()
        self.machines[0].ctl("move", 0, 1, check=False)
        self.wait_for(lambda: "(machine m1) can neither restore" in self.machines[0].said())
        self.assertIn("is waiting for the repository", self.machines[1].said())

    def test_after_a_power_cut_the_last_leader_refills_what_jetstream_has_lost(self):
        hosts = self.hosts(3)
        self.found(hosts, [ALL] * 3, "--replica", self.jetstream(hosts[:1]), policy="fixed:100",
                   retain_bytes=20000, segment_bytes=16384)
        feed = Feed(self, 2000, every=0.01)
        self.goes_on()
        leader = self.leader()
        leader.ctl("rebalance", check=False)
        self.until(lambda status: status["records_applied"] > 4000 and is_live(status))
        self.assertEqual(feed.finish(), 0)
        self.until(lambda status: status["records_applied"] == len(feed.lines))
        others = [one for one in self.machines if one is not leader]
        for one in self.machines + self.brokers:
            one.process.kill()
        for one in self.machines + self.brokers:
            one.end()
        shutil.rmtree(hosts[0].folder / "nats")
        for one in self.brokers + others:
            one.start()
        self.wait_for(lambda: any("for the previous leader" in one.said() for one in others))
        others[0].end()
        leader.start()
        self.wait_for(lambda: "the broker has lost acknowledged" in leader.said())
        time.sleep(1.5)  # longer than a node is usually waited for
        others[0].start()
        self.whole()
        self.wait_for(lambda: len(feed.lines) == sum(
            int(row[1]) for row in rows_of(leader.call("results", check=False).stdout)[1:]))

    def test_a_record_that_ends_a_nodes_process_becomes_a_dead_letter(self):
        stream = reviews()
        lines = [next(stream) for _ in range(500)]
        poison = json.dumps({"vendorId": "poison", "rating": 1}) + "\n"
        (self.folder / "in.jsonl").write_text("".join(lines[:250] + [poison] + lines[250:]))
        self.found(self.hosts(2), ("edge", "node"), source=f"jsonl:{self.folder}/in.jsonl",
                   operator=["aggregate?poison=crash:poison"])
        self.until(lambda status: status["dead_letters"] == 1 and status["records_applied"] >= 500)
        self.assertEqual(self.machines[1].said().count("the operator crashed"), 3)

    def test_who_may_join_and_as_what(self):
        hosts = self.hosts(2)
        self.append("in.csv", "vendor_id,rating", "1,2")
        with self.assertRaisesRegex(AssertionError, "vendor_id"):
            self.add(hosts[0], ALL, source=f"csv:{self.folder}/in.csv")
        self.found(hosts[:1], [ALL], nodes=7)
        first, late = self.machines[0], Machine(hosts[1], "late", "node")

        def refused(token, *flags):
            return late.call("cluster", "join", "--token", token.strip(), "--timeout", 3, *flags,
                             check=False).stderr

        address = ("--address", hosts[1].at("machines"))
        for_nodes = first.call("cluster", "token", "--roles", "node").stdout
        self.assertIn("invalid or incomplete", refused(self.token[:-9]))
        self.assertIn("m0 already", refused(self.token, "--name", "m0"))
        self.assertIn("without --replica", refused(self.token, "--roles", "edge", *address))
        self.assertIn("specify --address", refused(self.token, "--roles", "control"))
        self.assertIn("for the roles node", refused(for_nodes, "--roles", "control", *address))
        self.assertIn("only edge", first.call("cluster", "leave", check=False).stderr)
        self.keys_for("operator")
        refused(for_nodes, "--name", "operator")
        self.wait_for(lambda: "\nnode machine-" in (first.data / "keys/allowed").read_text())
        self.assertIn("operator operator ", (first.data / "keys/allowed").read_text())
        first.call("cluster", "leave", "operator")
        shutil.rmtree(late.data)
        first.call("cluster", "token", "--revoke")
        self.assertRegex(refused(self.token), "expired or was revoked|no leader responds")
        self.token = first.call("cluster", "token").stdout
        newer = self.add(hosts[1], "node").start("--protocol", 3)
        self.wait_for(lambda: "only adjacent versions" in first.said())
        newer.end()
        other = ("cluster", "settings", "--config")
        self.assertEqual(first.call(*other, self.write_settings(key="n"), check=False).returncode, 2)
        self.assertEqual(first.call(*other, self.write_settings(shards=3), check=False).returncode, 2)
        first.call(*other, self.write_settings(predictor="tcp://nobody@127.0.0.1:9"))
        self.wait_for(lambda: "the engine failed to start" in first.said())
        first.call(*other, self.write_settings(standby="all"))
        newer.start()
        self.until(lambda status: any(shard.get("standby") is not None for shard in status["shards"]))


if __name__ == "__main__":
    unittest.main()
