"""Helpers for clusters whose nodes come and go."""
import re

from machines import Service, is_live, owners
from moving import MovingTest
from program import PROGRAM


class ElasticTest(MovingTest):
    def start_alone(self, host, **settings):
        """One machine, with a partition for each of the two that will join."""
        self.start_job(["edge,node"], partitions=3, hosts=[host], **settings)
        return self.machines[0]

    def scale(self, count):
        self.until(is_live)
        self.leader().ctl("autoscale", "auto", "--nodes", f"{count}..{count}")

    def settled(self, nodes, machines=None):
        """Waits for so many nodes that are up and run a partition."""
        return self.until(lambda status: (
            is_live(status) and len(owners(status)) == nodes
            and sum(node["state"] == "up" for node in status["nodes"]) == nodes
            and len(status["machines"]) == (machines or nodes)))

    def problem(self, text):
        self.until(lambda status: text in (status["capacity"]["problem"] or ""))

    def elastic(self, name, folder=None, flags=()):
        """Starts a machine that joins by itself."""
        host = self.machines[0].host
        token = host.folder / "token"
        if not token.exists():
            token.write_text(self.token)
        return Service(host, name, [PROGRAM, "serve", "--data", host.folder / (folder or name),
                                    "--join", token, "--name", name]).start(*flags)

    def assert_undisturbed(self):
        """No worker has failed, and no shard was restored."""
        log = self.machines[0].said()
        self.assertEqual(log.count("leader in term"), 1, log)
        self.assertNotIn(" failed on ", log)
        # An overloaded test host can stall a node beyond the failure timeout.
        if not re.search(r"node \d+ is not responding", log):
            status = self.until(is_live)
            self.assertEqual((status["recovery_count"], status["restore_count"]), (0, 0), log)
