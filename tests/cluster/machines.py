"""A cluster of real processes for the tests beside this file, and a stream that is pushed into it."""
import collections
import csv
import datetime
import itertools
import json
import os
import pathlib
import signal
import subprocess
import sys
import threading
import time

from brokers import NATS_SERVER, wait_for_private_broker
from hosts import Loopback, Namespace
from program import PROGRAM, ROOT, SLOWDOWN, ProgramTest, polling_pauses, rows_of

REVIEWS = ROOT.parent / "shared/data/streams/reviews.csv"
KEYED = {"key": "vendorId", "value": "rating"}


def reviews():
    """Without an end: real ones where they are there. No two lines are the same."""
    rows = [{"vendorId": n * n % 211, "rating": 1 + n % 5} for n in range(1000)]
    if REVIEWS.exists():
        rows = (dict(row, rating=int(row["rating"]))
                for row in csv.DictReader(REVIEWS.read_text().splitlines()))
    return (json.dumps(dict(row, n=n)) + "\n" for n, row in enumerate(itertools.cycle(rows)))


class Service:
    """A program that can be started again."""

    def __init__(self, host, name, command, environment=None):
        self.host, self.name, self.command, self.process = host, name, command, None
        self.environment, self.log = environment, host.test.folder / f"{name}.log"

    def start(self, *more):
        reading, writing = os.pipe()
        self.process = self.host.spawn(*self.command, *more, stderr=writing, stdout=writing,
                                       env=self.environment or self.host.environment)
        os.close(writing)
        self.scribe = threading.Thread(target=self.note, args=(reading, open(self.log, "ab", 0)),
                                       daemon=True)
        self.scribe.start()
        return self

    @staticmethod
    def note(pipe, log):
        with open(pipe, "rb") as lines, log:
            for line in lines:
                log.write(f"{datetime.datetime.now():%H:%M:%S.%f}"[:-3].encode() + b" " + line)

    def runs(self):
        return self.process is not None and self.process.poll() is None

    def end(self, how=signal.SIGKILL):
        self.process.send_signal(how)
        self.scribe.join(60)
        return self.process.wait(60)

    def said(self):
        return self.log.read_text("latin-1") if self.log.exists() else ""


class Machine(Service):
    def __init__(self, host, name, roles, program=PROGRAM):
        self.data, self.roles = host.folder / name, roles
        self.control = "edge" in roles or "control" in roles
        self.is_node = "edge" in roles or "node" in roles
        command = [program, "serve", "--data", self.data, "--verbose"]
        if self.control:
            command += ["--listen", f"tcp://{host.at('clients')}"]
        if "edge" in roles:
            command += ["--producers", f"tcp://{host.at('producers')}"]
        super().__init__(host, name, command)

    def call(self, *arguments, **how):
        return self.host.run(self.command[0], *arguments, "--data", self.data, **how)

    def identity(self):
        address = ("--address", self.host.at("machines")) if self.control else ()
        return ("--name", self.name, "--host", self.host.name, "--roles", self.roles, *address)

    def ctl(self, *arguments, **how):
        return self.host.run(PROGRAM, "ctl", "--connect", f"ipc://{self.data}/ctl.sock", *arguments,
                             **how)

    def deploy(self, *arguments, **how):
        return self.host.run(PROGRAM, "deploy", "--connect", f"ipc://{self.data}/ctl.sock",
                             *arguments, **how)

    def key(self):
        return (self.host.seen / self.name / "keys/curve.pub").read_text().strip()


class Feed(threading.Thread):
    """`foreshard produce`, with so many lines a second until finish(). It writes a chunk `every`
    so many seconds; the cluster's processor time depends more on the chunks than on the lines."""

    def __init__(self, test, rate, every=0.1):
        super().__init__(daemon=True)
        self.every = every
        edges = [one for one in test.machines if "edge" in one.roles]
        to = ",".join(f"tcp://{one.name}@{one.host.at('producers')}" for one in edges)
        self.log = test.folder / "produce.log"
        with open(self.log, "a") as log:
            self.process = test.clients.spawn(
                PROGRAM, "produce", "--to", f"zmq:{to}", "--keys", test.keys_for("producer"),
                "--patience", "0", "-", stdin=subprocess.PIPE, stderr=log, bufsize=0)
        self.rate, self.lines, self.goes_on, self.stream = rate, [], True, reviews()
        self.start()

    def run(self):
        last, owed = time.monotonic(), 0
        while self.goes_on:
            time.sleep(self.every)
            now = time.monotonic()
            owed, last = min(owed + (now - last) * self.rate, 60 * self.rate), now
            lines = list(itertools.islice(self.stream, int(owed)))
            owed -= len(lines)
            self.lines += lines
            try:
                self.process.stdin.write("".join(lines).encode())
            except (OSError, ValueError):
                return
        self.process.stdin.close()

    def finish(self):
        self.goes_on = False
        return self.process.wait(120)


class ClusterTest(ProgramTest):
    NAMESPACES = False
    DISK = None  # bytes of each host's own, in memory
    program = PROGRAM  # with which new machines join and start

    def setUp(self):
        super().setUp()
        self.clients = (Namespace if self.NAMESPACES else Loopback)(self, "clients")
        self.machines, self.brokers, self.token = [], [], None
        self.addCleanup(self.wait_for_workers)

    def wait_for_workers(self):
        """Workers and the private broker outlive their killed machine, and write its files."""
        for machine in self.machines:
            if machine.process:
                machine.scribe.join(10)
                wait_for_private_broker(machine.data)

    def tearDown(self):
        if kept := os.environ.get("FORESHARD_LOGS"):
            (pathlib.Path(kept) / self.id()).mkdir(parents=True, exist_ok=True)
            for log in self.folder.glob("*.log"):
                (pathlib.Path(kept) / self.id() / log.name).write_bytes(log.read_bytes())

    def wait_for(self, condition, seconds=60):
        end = time.monotonic() + seconds * SLOWDOWN
        pauses = polling_pauses(self.POLL_SECONDS_MAX)
        while not (answer := condition()):
            if time.monotonic() > end:
                self.fail("it never came\n" + "".join(
                    f"--- {one.name}\n{one.said()[-2000:]}" for one in self.machines))
            time.sleep(next(pauses))
        return answer

    def hosts(self, count):
        names = [f"host{n}" for n in range(len(self.machines), len(self.machines) + count)]
        if self.NAMESPACES:
            return [Namespace(self, name, self.clients, self.DISK) for name in names]
        return [Loopback(self, name) for name in names]

    def jetstream(self, hosts):
        """Its URI."""
        routes = ",".join(f"nats://{host.at('routes')}" for host in hosts)
        # As the handbook says: else a server that is gone without a word holds the others up.
        (self.folder / "nats.conf").write_text('write_deadline: "1s"\nping_interval: "1s"\n')
        for host in hosts:
            command = [NATS_SERVER, "-c", self.folder / "nats.conf", "-js", "-sd", host.folder / "nats", "-n", host.name,
                       "-a", host.address, "-p", host.port("nats")]
            if len(hosts) > 1:
                command += ["--cluster_name", "test", "--cluster", f"nats://{host.at('routes')}",
                            "--routes", routes]
            self.brokers.append(Service(host, f"nats-{host.name}", command, dict(os.environ)).start())
        return "jetstream:" + ",".join(f"nats://{host.at('nats')}" for host in hosts)

    def write_settings(self, **settings):
        usual = {"source": "zmq:tcp://127.0.0.1:1", "predictor": "off", "shards": 8, **KEYED}
        lines = [f"{name.replace('_', '-')} = {json.dumps(value)}\n"
                 for name, value in {**usual, **settings}.items() if value is not None]
        (self.folder / "stream.toml").write_text("[run]\n" + "".join(lines))
        return self.folder / "stream.toml"

    def add(self, host, roles, *flags, **settings):
        """The first one founds the cluster with `flags` and `settings`. It is not started yet."""
        machine = Machine(host, f"m{len(self.machines)}", roles, self.program)
        if self.token:
            machine.call("cluster", "join", "--token", "-", *machine.identity(), *flags,
                         input=self.token)
        else:
            self.init = machine.call("cluster", "init", "--config", self.write_settings(**settings),
                                     *machine.identity(), *flags)
            self.token = self.init.stdout
        self.machines.append(machine)
        return machine

    def found(self, hosts, roles, *flags, prepare=lambda machine: None, **settings):
        for host, own in zip(hosts, roles):
            machine = self.add(host, own, *flags, **settings)
            prepare(machine)
            machine.start()
            flags, settings = (), {}
        return self.whole()

    def keys_for(self, role):
        """Of a client that all machines with the role control let in."""
        keys = self.clients.folder / role
        if not keys.exists():
            self.clients.run(PROGRAM, "keys", "new", keys)
        for machine in self.machines:
            if machine.control:
                machine.host.run(PROGRAM, "keys", "allow", machine.data / "keys", role, role,
                                 (keys / "curve.pub").read_text().strip())
                self.clients.run(PROGRAM, "keys", "allow", keys, "control", machine.name,
                                 machine.key())
        return keys

    def status(self, without=()):
        """By way of any machine; None when no leader answers."""
        for machine in self.machines:
            if machine.runs() and machine not in without:
                done = machine.call("cluster", "status", "--json", check=False)
                if done.returncode == 0:
                    return json.loads(done.stdout)
        return None

    def until(self, condition, seconds=60, without=()):
        def met():
            status = self.status(without)
            return status if status and condition(status) else None
        return self.wait_for(met, seconds)

    def whole(self, seconds=60):
        """Every machine that runs is heard, with its node and its vote, and the job runs."""
        def is_whole(status):
            running = [one for one in self.machines if one.runs()]
            heard = {one["name"] for one in status["machines"]
                     if one["last_heard_ms"] is not None and 0 <= one["last_heard_ms"] < 500}
            up = [node for node in status["nodes"] if node["state"] == "up"]
            voters = [one for one in status["raft"]["members"] if one["role"] != "learner"]
            return (heard >= {one.name for one in running} and is_live(status)
                    and owners(status) <= {one.name for one in running}
                    and len(up) == sum(one.is_node for one in running)
                    and len(voters) >= sum(one.control for one in running))
        return self.until(is_whole, seconds)

    def leader(self):
        status = self.until(lambda status: any(one["leads"] for one in status["machines"]))
        name = next(one["name"] for one in status["machines"] if one["leads"])
        return next(one for one in self.machines if one.name == name)

    def goes_on(self, seconds=60, without=()):
        """Until every partition runs, and records are applied."""
        before = self.until(is_live, seconds, without)["records_applied"]
        return self.until(lambda status: is_live(status) and status["records_applied"] > before,
                          seconds, without)

    def assert_exact(self, feed):
        self.assertEqual(feed.finish(), 0, feed.log.read_text())
        self.until(lambda status: is_live(status) and status["records_applied"] >= len(feed.lines))
        self.assert_holds(next(one for one in self.machines if one.runs() and one.is_node),
                          feed.lines)

    def assert_holds(self, machine, lines):
        rebuilt = machine.call("rebuild").stdout
        self.assertEqual(rebuilt.count("\n"), len(lines))
        self.assertTrue(rebuilt == "".join(lines), "the stream is another")
        expected = collections.defaultdict(lambda: [0, 0])
        for row in map(json.loads, lines):
            expected[str(row["vendorId"])][0] += 1
            expected[str(row["vendorId"])][1] += row["rating"]
        results = rows_of(machine.call("results").stdout)[1:]
        self.assertEqual({row[0]: [int(row[1]), int(float(row[2]))] for row in results}, expected)


def is_live(status):
    return {one["state"] for one in status["partitions"]} in ({"running"}, {"done"})


def owners(status):
    return {one["machine"] for one in status["partitions"] if one["state"] in ("running", "done")}


def delayed(machine):
    """Puts a proxy in front of it; gives the file in which that reads its delay."""
    host = machine.host
    seconds = host.test.folder / f"{machine.name}.delay"
    seconds.write_text("0")
    machine.command += ["--bind", host.at("behind")]
    host.spawn(sys.executable, "-B", pathlib.Path(__file__).with_name("delay.py"), host.address,
               host.port("machines"), host.port("behind"), seconds, env=dict(os.environ))
    return seconds
