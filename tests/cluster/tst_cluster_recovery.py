"""What survives a change of leader, and what happens when a store has gone back in time."""
import itertools
import json
import shutil
import signal
import unittest

from machines import ClusterTest, Service, reviews

ALL = "edge,node"


class Recovery(ClusterTest):
    def test_every_member_has_the_audit_log_after_a_change_of_leader(self):
        hosts = self.hosts(3)
        self.found(hosts, ("edge", "edge", "control,node"), "--replica", self.jetstream(hosts[:1]))
        node = self.machines[2]
        self.wait_for(lambda: node.ctl("checkpoint", 1, check=False).returncode == 0)
        self.wait_for(lambda: "checkpoint shard 1" in node.call("history").stdout)
        leader = self.leader()
        leader.end()
        self.whole()
        leader.start()
        self.whole()
        self.wait_for(lambda: node.ctl("checkpoint", 2, check=False).returncode == 0)
        for machine in self.machines:
            self.wait_for(lambda: "checkpoint shard 2" in machine.call("history").stdout)
            audit = machine.call("history", "--kind", "command").stdout
            self.assertIn("checkpoint shard 1", audit)
            self.assertEqual(audit.count(" joins as "), 2)
            self.assertNotIn("not permitted", machine.said())

    def test_a_sink_that_is_ahead_of_a_restored_directory_is_refused(self):
        job = ("--source", "csv:in.csv", "--key", "k", "--sink", "jsonl:out.jsonl",
               "--sink", "sqlite:out.db")
        self.append("in.csv", "k", "a")
        self.finish(*job)
        shutil.copytree(self.folder / "data", self.folder / "backup")
        self.append("in.csv", "a")
        self.finish(*job)
        shutil.rmtree(self.folder / "data")
        (self.folder / "backup").rename(self.folder / "data")
        self.append("in.csv", "a")
        for sink in job[5::2]:
            self.assertIn("the sink would miss outputs", self.finish(*job, code=3).stderr)
            self.call("resink", "--data", "data", "--sink", sink)
        self.finish(*job)
        self.assertEqual([json.loads(row)["count"] for row in self.read("out.jsonl").splitlines()],
                         [1, 2, 3])

    def test_retry_and_run_leave_a_stopped_machine_unchanged(self):
        self.append("in.csv", "vendorId,rating", "a,1", 'a,"2,5"')
        self.found(self.hosts(1), [ALL], source=f"csv:{self.folder}/in.csv")
        self.until(lambda status: status["source"]["next_offset"] == 3)
        edge = self.machines[0]
        self.assertEqual(edge.end(signal.SIGTERM), 0)

        def files():
            return {path: hash(path.read_bytes()) for path in edge.data.rglob("*")
                    if path.is_file() and path.name != "LOCK"}
        before = files()
        for code, *command in ([1, "retry", "--rejects", "--decimal", ","],
                               [5, "run", "--config", "stream.toml", "--until-end"]):
            self.assertIn("belongs to a partitioned cluster",
                          self.call(*command, "--data", edge.data, code=code).stderr)
            self.assertEqual(files(), before)

    @unittest.skipUnless(shutil.which("etcd") and shutil.which("etcdctl"), "etcd is not installed")
    def test_a_run_moves_to_etcd_which_is_then_restored_from_a_snapshot(self):
        hosts = self.hosts(2)
        url, peers = (f"http://{hosts[0].at(purpose)}" for purpose in ("etcd", "etcd-peers"))
        member = ["--data-dir", self.folder / "etcd", "--initial-advertise-peer-urls", peers,
                  "--initial-cluster", f"default={peers}"]
        etcd = Service(hosts[0], "etcd", ["etcd", *member, "--listen-client-urls", url,
                                          "--advertise-client-urls", url,
                                          "--listen-peer-urls", peers]).start()
        lines = list(itertools.islice(reviews(), 300))
        source = f"jsonl:{self.folder}/in.jsonl"
        self.append("in.jsonl", *map(str.strip, lines[:100]))
        self.call("run", "--config", self.write_settings(source=source), "--until-end",
                  "--data", hosts[0].folder / "m0", "--checkpoints", "dir:own")
        self.found(hosts, (ALL, ALL), "--replica", self.jetstream(hosts[:1]), "--etcd", url,
                   source=source, follow=True)
        shutil.rmtree(self.folder / "own")
        hosts[0].run("etcdctl", "--endpoints", url, "snapshot", "save", self.folder / "old.db")
        behind = self.leader()
        first = self.until(lambda status: status["shards"])["shards"][0]["id"]
        self.until(lambda status: len(status["shards"]) > 8
                   or not behind.ctl("split", first, check=False))
        behind.end(signal.SIGTERM)
        self.append("in.jsonl", *map(str.strip, lines[100:200]))
        shards = self.until(lambda status: status["records_applied"] == 200
                            and len(status["shards"]) > 8)["shards"]
        ahead = self.leader()
        ahead.end()
        etcd.end()
        shutil.rmtree(self.folder / "etcd")
        hosts[0].run("etcdctl", "snapshot", "restore", self.folder / "old.db", *member)
        etcd.start()
        self.assertEqual(ahead.start().process.wait(60), 3)
        self.wait_for(lambda: "cluster recover-etcd" in ahead.said())

        behind.call("cluster", "recover-etcd")
        self.assertIn("copied", ahead.call("cluster", "recover-etcd").stderr)
        self.assertIn("already has", behind.call("cluster", "recover-etcd").stderr)
        self.append("in.jsonl", *map(str.strip, lines[200:]))
        behind.start()
        ahead.start()
        self.whole()
        self.until(lambda status: (status["records_applied"], len(status["shards"]))
                   == (300, len(shards)))
        self.assert_holds(self.leader(), lines)


if __name__ == "__main__":
    unittest.main()
