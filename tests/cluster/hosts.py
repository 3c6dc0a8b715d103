"""Where the processes of a cluster run: all on the loopback, or each host in a network namespace
with a disk and a clock of its own. Everything belongs to a test and ends with it."""
import os
import pathlib
import shutil
import socket
import struct
import subprocess

from program import PROGRAM

SBIN = {"PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"}


def has_namespaces():
    tools = all(shutil.which(tool, path=SBIN["PATH"]) for tool in ("nft", "ip", "tc", "nsenter"))
    return tools and subprocess.run(["unshare", "-n", "-m", "true"],
                                    stderr=subprocess.DEVNULL).returncode == 0


class Loopback:
    """A host that is this machine."""
    address = "127.0.0.1"
    enter = ()

    def __init__(self, test, name):
        self.test, self.name, self.ports = test, name, {}
        self.folder = self.seen = test.folder / name
        self.folder.mkdir()
        self.environment = dict(os.environ)

    def port(self, purpose):
        """It stays bound, so that nobody gets it by chance; it can be listened at."""
        if purpose not in self.ports:
            holder = self.test.enterContext(socket.socket())
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            holder.bind(("127.0.0.1", 0))
            self.ports[purpose] = holder.getsockname()[1]
        return self.ports[purpose]

    def at(self, purpose):
        return f"{self.address}:{self.port(purpose)}"

    def spawn(self, *command, **how):
        how.setdefault("env", self.environment)
        process = subprocess.Popen([*self.enter, *map(str, command)], **how)
        self.test.addCleanup(process.__exit__, None, None, None)
        self.test.addCleanup(process.kill)
        return process

    def run(self, *command, check=True, **how):
        done = subprocess.run([*self.enter, *map(str, command)], capture_output=True, timeout=300,
                              encoding="latin-1", env=dict(os.environ, **SBIN), **how)
        assert not check or done.returncode == 0, (command, done.stderr)
        return done


class Namespace(Loopback):
    """Without a `switch` it is one: the host of the clients, to whose bridge the others are wired.
    Nothing is done to the network of this machine."""
    PORTS = {"machines": 7400, "clients": 7401, "producers": 7402, "behind": 7403, "nats": 4222,
             "routes": 6222, "etcd": 2379, "etcd-peers": 2380}

    def __init__(self, test, name, switch=None, disk=None):
        super().__init__(test, name)
        holder = self.spawn("unshare", "-n", "-m", "-u", "sh", "-c", f"hostname {name}; echo; exec cat",
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        holder.stdout.readline()
        self.enter = ("nsenter", "-t", str(holder.pid), "-n", "-m", "-u")
        self.seen = pathlib.Path(f"/proc/{holder.pid}/root{self.folder}")
        self.clock = test.folder / f"{name}.clock"
        self.switch, self.wired = switch, 0
        if disk:
            self.run("mount", "-t", "tmpfs", "-o", f"size={disk},mode=700", "disk", self.folder)
        if switch:
            switch.wired += 1
            self.address, self.link = f"10.77.0.{switch.wired}", f"host{switch.wired}"
            switch.sh(f"ip link add {self.link} master wire type veth peer wire netns {holder.pid};"
                      f"ip link set {self.link} up")
        else:
            self.address = "10.77.0.254"
            self.sh("ip link add wire type bridge")
        self.sh(f"ip link set lo up; ip address add {self.address}/24 dev wire; ip link set wire up")

    def port(self, purpose):
        return self.PORTS[purpose]

    def sh(self, script):
        return self.run("sh", "-e", "-c", script)

    def drop(self, hook, which=""):
        """Of the packets on its wire, until mend()."""
        side = "iifname" if hook == "input" else "oifname"
        self.sh(f"nft 'add table ip faults; add chain ip faults {hook} {{ type filter hook {hook} "
                f"priority 0; }}; add rule ip faults {hook} {side} wire {which} drop'")

    def limit(self, rate):
        for host, link in ((self, "wire"), (self.switch, self.link)):
            host.sh(f"tc qdisc add dev {link} root tbf rate {rate} burst 32kb latency 200ms")

    def mend(self):
        self.sh("nft flush ruleset; tc qdisc del dev wire root || true")
        self.switch.sh(f"tc qdisc del dev {self.link} root || true")

    def own_clock(self):
        """For what is started from now on."""
        self.clock.write_bytes(bytes(8))
        self.environment.update(LD_PRELOAD=str(PROGRAM.parents[1] / "tests/libskewed_clock.so"),
                                FORESHARD_SKEW=str(self.clock))

    def skew(self, seconds):
        with open(self.clock, "r+b") as file:
            file.write(struct.pack("q", seconds))
