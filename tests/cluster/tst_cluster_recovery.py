"""What survives a change of leader, and what happens when a store has gone back in time."""
import fcntl
import itertools
import json
import shutil
import signal
import unittest

from machines import ClusterTest, Feed, Service, is_live, reviews

ALL = "edge,node"
TWO_STAGES = """
CREATE TABLE reviews ("vendorId" TEXT, rating INT) WITH (uri = 'zmq:tcp://127.0.0.1:1');
CREATE MATERIALIZED VIEW total AS SELECT sum(n) AS n
FROM (SELECT "vendorId", count(*) AS n FROM reviews GROUP BY "vendorId") vendors;
"""


class Recovery(ClusterTest):
    def test_a_new_leader_restores_no_shard_and_every_member_has_the_audit_log(self):
        hosts = self.hosts(3)
        self.found(hosts, ("edge", "edge", "control,node"), "--replica", self.jetstream(hosts[:1]),
                   query=TWO_STAGES, source=None, key=None, value=None, shards=2)
        feed, node = Feed(self, 1000), self.machines[2]

        def fails_over_without_restores():
            self.goes_on()
            self.wait_for(lambda: node.ctl("checkpoint", 1, check=False).returncode == 0)
            self.wait_for(lambda: "checkpoint shard 1" in node.call("history").stdout)
            leader = self.leader()
            leader.end()
            status = self.goes_on()
            leader.start()
            self.whole()
            return status["recovery_count"] + status["restore_count"] == 0

        # On an overloaded host, the node itself may be taken for dead.
        self.wait_for(fails_over_without_restores, 120)
        self.wait_for(lambda: node.ctl("checkpoint", 2, check=False).returncode == 0)
        self.assertEqual(feed.finish(), 0)
        self.wait_for(lambda: self.leader().call("results", check=False).stdout
                      == f"n\n{len(feed.lines)}\n")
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

    def test_a_leader_that_lacks_what_the_sink_has_stops_and_nodes_restore(self):
        """The control log stays, as after a power cut. Only the boxes lose their end."""
        lines = [line.strip() for line in itertools.islice(reviews(), 300)]
        self.append("in.jsonl", *lines[:100])
        self.found(self.hosts(2), ("edge", "node"), source=f"jsonl:{self.folder}/in.jsonl",
                   follow=True, sink=f"jsonl:{self.folder}/out.jsonl?mode=immediate",
                   policy="fixed:600000")
        edge = self.machines[0]
        self.wait_for(lambda: self.read("out.jsonl").count("\n") == 100)
        shutil.copytree(edge.data / "box", self.folder / "box")
        self.append("in.jsonl", *lines[100:200])
        self.wait_for(lambda: self.read("out.jsonl").count("\n") == 200)
        edge.end()
        shutil.rmtree(edge.data / "box")
        (self.folder / "box").rename(edge.data / "box")
        self.append("in.jsonl", *lines[200:])
        self.assertEqual(edge.start().process.wait(60), 3)
        with open(self.folder / "out.jsonl.lock") as lock:  # The worker has exited first.
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        self.wait_for(lambda: "the sink would miss outputs" in edge.said())
        edge.call("resink")
        edge.start()
        self.until(lambda status: is_live(status) and status["records_applied"] == 300)
        self.wait_for(lambda: self.read("out.jsonl").count("\n") >= 300)
        self.assertCountEqual([json.loads(row)["offset"]
                               for row in self.read("out.jsonl").splitlines()], range(300))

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
        for command in (["retry", "--rejects", "--decimal", ","],
                        ["run", "--config", "stream.toml", "--until-end"]):
            self.assertIn("belongs to a cluster machine",
                          self.call(*command, "--data", edge.data, code=2).stderr)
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
        self.until(lambda status: len(status["shards"]) > 8
                   or not behind.ctl("split", 0, check=False))
        behind.end(signal.SIGTERM)
        self.append("in.jsonl", *map(str.strip, lines[100:200]))
        shards = self.until(lambda status: status["records_applied"] == 200)["shards"]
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
        behind.start()  # gives way to the last leader, and must remain a candidate
        self.wait_for(lambda: "waiting up to 30 s" in behind.said())
        ahead.start()
        self.assertEqual(len(self.whole()["shards"]), len(shards))
        self.until(lambda status: status["records_applied"] == 300)
        self.assert_holds(self.leader(), lines)


if __name__ == "__main__":
    unittest.main()
