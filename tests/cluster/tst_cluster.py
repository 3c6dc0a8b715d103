"""Machines as processes on the loopback: who joins and leaves, and what goes on without whom."""
import json
import shutil
import signal
import unittest

from machines import Feed, Machine, Service, is_live, owners
from partitioned import PartitionedTest
from program import PROGRAM

ALL = "edge,node"


class Cluster(PartitionedTest):
    def test_a_node_may_only_look_and_leave(self):
        self.found(self.hosts(3), ("edge", "node", "node,predictor"),
                   sink=f"jsonl:{self.folder}/out.jsonl")
        edge, other, leaving = self.machines
        feed = Feed(self, 500)
        self.goes_on()
        for refused in (leaving.ctl("checkpoint", 0, check=False),
                        leaving.call("cluster", "token", check=False),
                        leaving.call("cluster", "leave", other.name, check=False)):
            self.assertEqual(refused.returncode, 5, refused.stderr)
        self.until(lambda status: status["refused_messages"] == 3)
        self.ask_to_move(0, leaving.name)
        self.until(lambda status: owners(status) == {leaving.name})
        leaving.call("cluster", "leave")
        self.assertEqual(leaving.process.wait(30), 0)
        for command in "serve", "results":
            self.assertIn("has left", leaving.call(command, check=False).stderr)
        self.until(lambda status: len(status["nodes"]) == 2)
        self.assert_exact(feed)
        self.wait_for(lambda: self.read("out.jsonl").count("\n") >= len(feed.lines))
        for machine in other, edge:
            self.assertEqual(machine.end(signal.SIGTERM), 0)
        self.assertEqual(len(self.read("out.jsonl").splitlines()), len(feed.lines))
        audit = edge.call("history", "--kind", "command").stdout
        self.assertIn(f"m2 leaves, requested by m2 (key {leaving.key()[:8]})", audit)
        self.assertIn("joins as node", audit)

    def test_a_restored_default_cluster_has_its_input_and_continues_its_file_sink(self):
        job, backup = {"sink": f"jsonl:{self.folder}/out.jsonl"}, self.folder / "backup"
        lines = []
        for flags in (), ("--from", backup):
            self.found(self.hosts(1), [ALL], *flags, **job)
            machine, feed = self.machines[0], Feed(self, 500)
            self.until(lambda status: status["records_applied"] > len(lines))
            self.assertEqual(feed.finish(), 0)
            lines += feed.lines
            self.wait_for(lambda: self.read("out.jsonl").count("\n") >= len(lines))
            self.assertEqual(self.read("out.jsonl").count("\n"), len(lines))
            self.assert_holds(machine, lines)
            if not flags:
                machine.call("backup", "--stop", "--with-history", "--to", backup)
                self.lose_cluster()
                shutil.rmtree(self.clients.folder / "producer")  # it knows the lost machine's key
        self.assertEqual([path.name for path in self.folder.glob("out*.jsonl")], ["out.jsonl"])

    def test_another_edge_goes_on_and_every_machine_answers_for_it(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, ALL, "control"), "--replica", self.jetstream(hosts[:1]))
        feed = Feed(self, 500)
        self.goes_on()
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
        term = self.goes_on(without=[second])["raft"]["term"]
        second.process.send_signal(signal.SIGCONT)
        self.whole()
        seen = self.wait_for(lambda: second.call("cluster", "status", "--json", check=False).stdout)
        self.assertGreaterEqual(json.loads(seen)["raft"]["term"], term)
        if self.leader() is self.machines[0]:
            self.assertEqual(self.machines[0].end(signal.SIGTERM), 0)
            self.goes_on()
            self.machines[0].start()
        self.add(self.hosts(1)[0], "predictor").start()  # its token names the first machine alone
        self.whole()
        self.assertEqual(self.leader().end(signal.SIGTERM), 0)
        self.goes_on()
        self.assert_exact(feed)

    def test_an_operator_transfers_leadership_drills_a_failover_and_changes_machines(self):
        hosts = self.hosts(3)
        self.found(hosts, (ALL, ALL, "control"), "--replica", self.jetstream(hosts[:1]))
        feed, voter = Feed(self, 200), self.machines[2]

        def ask(*command):
            """An overloaded host may have elections of its own, which drop a command."""
            return voter.ctl(*command, check=False)

        def repeat(command, condition):
            return self.until(lambda status: condition(status) or not ask(*command))

        first = self.goes_on()["raft"]["leader"]
        target = (first + 2) % 3  # normally the machine that only has the role control
        repeat(("transfer-leader", target), lambda status: status["raft"]["leader"] == target)
        self.whole()
        self.wait_for(lambda: "control resumed after" in ask("drill", "kill-leader").stdout, 200)
        self.assertLessEqual({first, target},
                             {term["leader"] for term in self.whole()["raft"]["terms"]})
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

    @unittest.skipUnless(shutil.which("etcd"), "etcd is not installed")
    def test_the_control_log_may_be_in_etcd(self):
        hosts = self.hosts(2)
        url, peers = (f"http://{hosts[0].at(purpose)}" for purpose in ("etcd", "etcd-peers"))
        Service(hosts[0], "etcd", [
            "etcd", "--data-dir", hosts[0].folder / "etcd", "--listen-client-urls", url,
            "--advertise-client-urls", url, "--listen-peer-urls", peers]).start()
        self.found(hosts, (ALL, ALL), "--replica", self.jetstream(hosts[:1]), "--etcd", url)
        feed = Feed(self, 500)
        self.goes_on()
        self.wait_for(lambda: self.machines[1].ctl("split", 0, check=False).returncode == 0)
        self.until(lambda status: len(status["shards"]) == 9)
        self.leader().end()  # one of two is no majority, and needs none
        self.goes_on()
        self.until(lambda status: len(status["shards"]) == 9)
        leader, other = sorted(self.machines, key=lambda one: not one.runs())
        other.start()
        self.whole()
        leader.call("cluster", "leave", other.name)
        self.assertEqual(other.process.wait(30), 0)  # else etcd would elect it
        self.assert_exact(feed)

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

    def test_who_may_join_and_as_what(self):
        hosts = self.hosts(2)
        self.append("in.csv", "vendor_id,rating", "1,2")
        with self.assertRaisesRegex(AssertionError, "vendor_id"):
            self.add(hosts[0], ALL, source=f"csv:{self.folder}/in.csv")
        self.found(hosts[:1], [ALL], "--replica", self.jetstream(hosts[:1]), nodes=7)
        first, late = self.machines[0], Machine(hosts[1], "late", "node")

        def refused(token, *flags):
            return late.call("cluster", "join", "--token", token.strip(), "--timeout", 3, *flags,
                             check=False).stderr

        address = ("--address", hosts[1].at("machines"))
        for_nodes = first.call("cluster", "token", "--roles", "node").stdout
        self.assertIn("invalid or incomplete", refused(self.token[:-9]))
        self.assertIn("m0 already", refused(self.token, "--name", "m0"))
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
        self.wait_for(lambda: "partition 0 failed on m0" in first.said())
        first.call(*other, self.write_settings(standby="all"))
        newer.start()
        self.until(lambda status: any(shard.get("standby") is not None for shard in status["shards"]))


if __name__ == "__main__":
    unittest.main()
