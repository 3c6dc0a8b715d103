"""Hosts as network namespaces, for root only: the manual's set-ups of three machines, as printed.

A block that begins with "# on A" or "# on B and C" runs on those hosts.
"""
import fcntl
import json
import os
import shutil
import signal
import unittest

from brokers import wait_for_private_broker
from handbook import blocks
from hosts import SBIN, has_namespaces
from machines import ClusterTest, is_live
from program import PROGRAM, ROOT

CLUSTERS = ROOT / "docs/operating/clusters.md"
SECURITY = ROOT / "docs/operating/security.md"
COMMANDS_MAX = 10
# The set-up without --partitions, from the manual of release 0.5.0.
DEFAULT_INIT = """# on A
echo "CREATE TABLE orders (customer TEXT, total DECIMAL(9, 2)) WITH (path = '$ORDERS'); \\
    SELECT customer, sum(total) AS spent FROM orders GROUP BY customer;" > orders.sql
foreshard cluster init --data orders --sql orders.sql --address "$HERE:7400" {} > token
foreshard serve --data orders &
"""
DEFAULT_JOIN = """# on B and C
foreshard cluster join --data orders --address "$HERE:7400" --token token {}
foreshard serve --data orders &
"""
DEFAULT_BALANCE = """# on A
foreshard cluster status --data orders --timeout 60
foreshard ctl --data orders rebalance
"""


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
        self.addCleanup(wait_for_private_broker, self.named["A"].folder / "orders")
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

    def assert_spent(self, count, form="d"):
        expected = "customer,spent\n" + "".join(
            f"c{key},{sum(range(key, count, 7)):{form}}\n" for key in range(7))
        self.wait_for(lambda: self.on_c("results").stdout == expected)

    def assert_deploys(self):
        self.assertRegex(self.follow(steps_of(CLUSTERS)[-1:]), "version 1 is running\n$")
        self.assert_spent(1000)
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

    def set_up_without_partitions(self, init_flags, join_flags=""):
        self.follow([DEFAULT_INIT.format(init_flags), DEFAULT_JOIN.format(join_flags)])
        self.until(lambda status: is_live(status)
                   and [node["state"] for node in status["nodes"]] == ["up"] * 3)
        self.follow([DEFAULT_BALANCE])
        self.assert_spent(1000, ".2f")

    def test_a_cluster_needs_no_number_of_partitions(self):
        self.follow(steps_of(CLUSTERS)[:1])  # starts the broker
        self.set_up_without_partitions(
            '--replica "jetstream:nats://$A:4223,nats://$B:4223,nats://$C:4223"')

    def test_a_cluster_needs_no_broker_and_survives_a_kill_of_its_own(self):
        self.set_up_without_partitions(f"--checkpoints dir:{self.folder}/checkpoints",
                                       "--roles control,node")
        pid = (self.named["A"].folder / "orders/broker/nats.pid").read_text()
        os.kill(int(pid), signal.SIGKILL)
        self.append("orders.csv", *(f"c{n % 7},{n}" for n in range(1000, 1100)))
        self.assert_spent(1100, ".2f")


if __name__ == "__main__":
    unittest.main()
