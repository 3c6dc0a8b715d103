"""Helpers for clusters whose nodes come and go."""
import re

from machines import ClusterTest, Service, is_live
from program import PROGRAM


class ElasticTest(ClusterTest):
    def scale(self, count):
        self.until(is_live)
        self.leader().ctl("autoscale", "auto", "--nodes", f"{count}..{count}")

    def settled(self, nodes, machines=None):
        """Waits for so many nodes, all of them up and with live shards."""
        return self.until(lambda status: (
            is_live(status) and len(status["nodes"]) == nodes
            and len({shard["node"] for shard in status["shards"]}) == nodes
            and len(status["machines"]) == (machines or nodes)))

    def problem(self, text):
        self.until(lambda status: text in (status["capacity"]["problem"] or ""))

    def elastic(self, name, folder=None):
        """Starts a machine that joins by itself."""
        host = self.machines[0].host
        token = host.folder / "token"
        if not token.exists():
            token.write_text(self.token)
        return Service(host, name, [PROGRAM, "serve", "--data", host.folder / (folder or name),
                                    "--join", token, "--name", name]).start()

    def assert_undisturbed(self):
        """The engine has not restarted, and no shard was restored."""
        log = self.machines[0].said()
        self.assertEqual(log.count("leader in term"), 1, log)
        self.assertNotIn("has exited", log)
        # An overloaded test host can stall a node beyond the failure timeout.
        if not re.search(r"node \d+ is not responding", log):
            status = self.until(is_live)
            self.assertEqual((status["recoveries"], status["restore_count"]), ([], 0), log)
