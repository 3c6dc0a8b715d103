"""Hosts as network namespaces, for root only: the handbook's page, as printed."""
import json
import os
import signal
import unittest

from handbook import blocks
from hosts import SBIN, has_namespaces
from machines import ClusterTest, is_live
from program import PROGRAM, ROOT

PAGE = ROOT / "docs/operating/clusters.md"


@unittest.skipUnless(has_namespaces(), "network namespaces need root, nft, ip and tc")
class Handbook(ClusterTest):
    NAMESPACES = True

    def follow(self, host, text, variables):
        """What it prints. The packages are those of this build; installer/smoke_install.sh installs."""
        out = self.folder / "printed"
        with open(out, "w") as printed, open(self.folder / f"{host.name}.log", "a") as log:
            shell = host.spawn("bash", "-e", "-c", f"apt-get() {{ :; }}; cd {host.folder}\n{text}",
                               stdout=printed, stderr=log, start_new_session=True,
                               env=dict(os.environ, HERE=host.address, **variables))
        if "&" in text:
            self.addCleanup(os.killpg, shell.pid, signal.SIGKILL)
        self.assertEqual(shell.wait(120), 0, self.read(f"{host.name}.log"))
        return out.read_text()

    def status(self, without=()):
        done = self.named["C"].run(PROGRAM, "cluster", "status", "--json", "--data",
                                   self.named["C"].folder / "orders", check=False)
        return json.loads(done.stdout) if done.returncode == 0 else None

    def test_its_page_runs_as_printed(self):
        self.named = dict(zip("ABC", self.hosts(3)))
        self.append("orders.csv", "customer,total", *(f"c{n % 7},{n}" for n in range(1000)))
        variables = {name: host.address for name, host in self.named.items()}
        variables.update(ORDERS=str(self.folder / "orders.csv"), PATH=f"{PROGRAM.parent}:{SBIN['PATH']}")
        steps = [text for _, text in blocks(PAGE) if text.startswith("# on ")]
        for text in steps:
            if "rebalance" in text:
                self.until(lambda status: is_live(status)
                           and [node["state"] for node in status["nodes"]] == ["up"] * 3)
            for name in sorted(set(text.splitlines()[0]) & set("ABC")):
                variables.setdefault("TOKEN", "")
                printed = self.follow(self.named[name], text, variables)
                variables["TOKEN"] = variables["TOKEN"] or printed.strip()
        self.until(lambda status: status["records_applied"] == 1000
                   and all(node["shards"] > 0 for node in status["nodes"]))
        commands = [line for text in steps for line in text.replace("\\\n", "").splitlines()]
        self.assertLessEqual(sum(not line.startswith("#") for line in commands), 10)


if __name__ == "__main__":
    unittest.main()
