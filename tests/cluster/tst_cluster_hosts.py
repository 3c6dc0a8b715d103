"""Hosts as network namespaces, for root only: the manual's set-ups of three machines, as printed.

A block that begins with "# on A" or "# on B and C" runs on those hosts.
"""
import fcntl
import json
import os
import shutil
import signal
import unittest

from handbook import blocks
from hosts import SBIN, has_namespaces
from machines import ClusterTest, is_live
from program import PROGRAM, ROOT

CLUSTERS = ROOT / "docs/operating/clusters.md"
SECURITY = ROOT / "docs/operating/security.md"
UNDIVIDED = ROOT / "docs/appendix/undivided.md"
COMMANDS_MAX = 10


def steps_of(page):
    return [text for _, text in blocks(page) if text.startswith("# on ")]


def command_count(steps):
    lines = "".join(steps).replace("\\\n", "").splitlines()
    return sum(not line.startswith("#") for line in lines)


@unittest.skipUnless(has_namespaces(), "network namespaces need root, nft, ip and tc")
class Handbook(ClusterTest):
    NAMESPACES = True

    def setUp(self):
        super().setUp()
        self.named = dict(zip("ABC", self.hosts(3)))
        self.addCleanup(self.wait_for, self.have_all_exited)
        self.orders = self.folder / "orders.csv"
        self.append("orders.csv", "customer,total", *(f"c{n % 7},{n}" for n in range(1000)))
        self.variables = {name: host.address for name, host in self.named.items()}
        self.variables.update(ORDERS=str(self.orders), TLS=str(self.folder / "tls"),
                              PATH=f"{PROGRAM.parent}:{SBIN['PATH']}", PSQLRC=os.devnull)
        job = next(text for language, text in blocks(CLUSTERS) if language == "sql")
        (self.named["A"].folder / "job.sql").write_text(job.replace("orders.csv", str(self.orders)))

    def have_all_exited(self):
        """Workers outlive their killed machine for a moment, and write into the folder. They
        inherit its standard error, and with that its lock."""
        for host in self.named.values():
            with open(self.folder / f"{host.name}.log", "a") as log:
                try:
                    fcntl.flock(log, fcntl.LOCK_EX | fcntl.LOCK_NB)
                except BlockingIOError:
                    return False
        return True

    def run_on(self, host, text):
        """What it prints. The packages are those of this build; smoke_install.sh installs them."""
        out, log = self.folder / "printed", f"{host.name}.log"
        out.unlink(missing_ok=True)  # a background process may still write to the previous file
        with open(out, "w") as printed, open(self.folder / log, "a") as errors:
            fcntl.flock(errors, fcntl.LOCK_SH)
            shell = host.spawn("bash", "-e", "-c", f"apt-get() {{ :; }}; cd {host.folder}\n{text}",
                               stdout=printed, stderr=errors, start_new_session=True,
                               env=dict(os.environ, HERE=host.address, **self.variables))
        if "&\n" in text:
            self.addCleanup(os.killpg, shell.pid, signal.SIGKILL)
        self.assertEqual(shell.wait(120), 0, self.read(log))
        return out.read_text()

    def follow(self, steps):
        """What the last step prints. The hosts share $TLS; the token is copied."""
        for text in steps:
            for name in sorted(set(text.splitlines()[0]) & set("ABC")):
                if "--token token" in text:
                    shutil.copy(self.named["A"].folder / "token", self.named[name].folder)
                printed = self.run_on(self.named[name], text)
        return printed

    def on_c(self, *command):
        host = self.named["C"]
        return host.run(PROGRAM, *command, "--data", host.folder / "orders", check=False)

    def status(self, without=()):
        done = self.on_c("cluster", "status", "--json")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def assert_deploys(self):
        self.assertRegex(self.follow(steps_of(CLUSTERS)[-1:]), "version 1 is running\n$")
        expected = "customer,spent\n" + "".join(
            f"c{key},{sum(range(key, 1000, 7))}\n" for key in range(7))
        self.wait_for(lambda: self.on_c("results").stdout == expected)
        self.until(lambda status: len({one["machine"] for one in status["partitions"]}) == 3)

    def test_the_guide_runs_as_printed(self):
        steps = steps_of(CLUSTERS)
        self.follow(steps[:-1])
        self.assert_deploys()
        self.assertLessEqual(command_count(steps), COMMANDS_MAX)

    def test_the_secure_set_up_runs_as_printed_and_requires_tls(self):
        self.assertIn("SSL connection", self.follow(steps_of(SECURITY)))
        self.assert_deploys()
        address = self.named["B"].address
        to_client, to_route = (self.run_on(self.named["A"], f"head -1 < /dev/tcp/{address}/{port}")
                               for port in (4223, 6223))
        self.assertTrue(json.loads(to_client.removeprefix("INFO "))["tls_required"])
        self.assertNotIn("INFO", to_route)  # a route's greeting follows the TLS handshake
        server = f"host={address} port=5434 user=admin sslmode=disable"
        plain = self.clients.run("psql", "-w", "-c", "SELECT 1", server, check=False)
        self.assertRegex(plain.stderr, "TLS|SSL")

    def test_the_undivided_set_up_runs_as_printed(self):
        steps = steps_of(UNDIVIDED)
        self.follow(steps[:-1])
        self.until(lambda status: is_live(status)
                   and [node["state"] for node in status["nodes"]] == ["up"] * 3)
        self.follow(steps[-1:])
        self.until(lambda status: status["records_applied"] == 1000
                   and all(node["shards"] > 0 for node in status["nodes"]))
        self.assertLessEqual(command_count(steps), COMMANDS_MAX)


if __name__ == "__main__":
    unittest.main()
