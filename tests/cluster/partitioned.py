"""A cluster with several partitions, and orders in JetStream, Kafka or files for it."""
import collections
import contextlib
import json
import pathlib
import shutil
import zlib

from brokers import Kafka, NatsServer, wait_for_private_broker
from machines import ClusterTest

NO_JOB = dict.fromkeys(["source", "key", "value", "shards"])


class Orders:
    """Subclasses have a `uri`, to which a test may append `declared` if the input is `keyed`."""
    declared = "&partitioned-by=customer&partitioner=crc32"

    def __init__(self, inputs, keyed):
        self.inputs, self.keyed = inputs, keyed
        self.lines, self.by_input = [], collections.defaultdict(list)

    def send(self, count):
        new = collections.defaultdict(list)
        for n in range(len(self.lines), len(self.lines) + count):
            row = {"n": n, "customer": f"c{n * n % 101}", "shop": f"s{n % 7}", "total": 1 + n % 13,
                   "ts": 1_700_000_000 + n}
            self.lines.append(json.dumps(row))
            place = zlib.crc32(row["customer"].encode()) if self.keyed else n
            new[place % self.inputs].append(self.lines[-1])
        for place, lines in new.items():
            self.by_input[place] += lines
            self.write(place, lines)


class NatsOrders(Orders):
    def __init__(self, test, inputs=3, keyed=True):
        super().__init__(inputs, keyed)
        self.server = NatsServer(test)
        self.client = self.server.client()
        self.client.stream("ORDERS", "orders.*")
        self.subjects = f"orders.{{0..{inputs - 1}}}"
        self.uri = f"nats:{self.server.address}/ORDERS?subject={self.subjects}"

    def write(self, place, lines):
        self.client.publish(f"orders.{place}", *lines)


class KafkaOrders(Orders):
    def __init__(self, test, inputs=3, keyed=True):
        super().__init__(inputs, keyed)
        self.kafka = Kafka(test)
        self.topic = self.kafka.topic(inputs)
        self.uri = f"kafka:{self.kafka.brokers}/{self.topic}?format=json"

    def write(self, place, lines):
        for line in lines:
            self.kafka.send(self.topic, line, place)
        self.kafka.flush()


class FileOrders(Orders):
    def __init__(self, test, inputs=13):
        super().__init__(inputs, keyed=False)
        self.test, self.uri = test, f"jsonl:{test.folder}/orders-*.jsonl"

    def write(self, place, lines):
        self.test.append(f"orders-{place}.jsonl", *lines)


def worker_pids(machine, job_flags=()):
    """By partition."""
    pids = {}
    flags = ["--data", str(machine.data), *job_flags, "--worker"]
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            words = path.read_text("latin-1").split("\0")
            if words[2:2 + len(flags)] == flags:
                pids[int(words[2 + len(flags)])] = int(path.parent.name)
    return pids


class PartitionedTest(ClusterTest):
    def write_job(self, **job):
        return self.write_settings(**NO_JOB | job)

    def start_cluster(self, *flags, roles=("edge", "node"), partitions=3, hosts=None, **job):
        """`flags` are for `cluster init`, and `job` is the [run] section."""
        for host, own in zip(hosts or self.hosts(len(roles)), roles):
            first = () if self.machines else ("--partitions", partitions, *flags)
            machine = self.add(host, own, *first, **NO_JOB | job)
            if not self.NAMESPACES:
                machine.command += ["--metrics", host.at("metrics")]
            machine.start()
        owners = min(partitions, sum(own != "control" for own in roles))
        voters = sum(one.control for one in self.machines)
        return self.running(
            lambda status: len({one["machine"] for one in status["partitions"]}) == owners
            and sum(one["role"] != "learner" for one in status["raft"]["members"]) >= voters)

    def running(self, condition=lambda status: True):
        """Waits until every partition runs on a live machine, and returns the status."""
        live = {one.name for one in self.machines if one.runs()}
        return self.until(lambda status: status["partitions"] and condition(status) and all(
            one["state"] in ("running", "done") and one["machine"] in live
            for one in status["partitions"]))

    def owner(self, partition):
        name = self.running()["partitions"][partition]["machine"]
        return next(one for one in self.machines if one.name == name)

    def move(self, partition):
        before = self.owner(partition)
        to = next(one for one in self.machines
                  if one.runs() and one is not before and one.roles != "control")
        epoch = self.running()["partitions"][partition]["epoch"]
        self.ask_to_move(partition, to.name)
        return self.running(lambda status: status["partitions"][partition]["epoch"] > epoch)

    def ask_to_move(self, partition, name):
        def is_accepted():
            """A machine that has just started is refused until its first report."""
            done = self.leader().ctl("move-partition", partition, name, check=False)
            self.assertTrue(done.returncode == 0 or "is unreachable" in done.stderr, done.stderr)
            return done.returncode == 0
        self.wait_for(is_accepted)

    def lose_cluster(self):
        """Nothing but the input and the sinks is left for the next cluster."""
        for machine in self.machines:
            if machine.runs():
                machine.end()
            self.wait_for(lambda one=machine: not worker_pids(one))
            wait_for_private_broker(machine.data)
            shutil.rmtree(machine.host.folder, ignore_errors=True)
        self.machines, self.token = [], None

    def assert_results(self, expected, *flags):
        """Waits until `results` prints `expected`."""
        machine, seen = next(one for one in self.machines if one.runs()), []

        def matches():
            seen[:] = [machine.call("results", *flags, check=False)]
            return seen[0].stdout == expected
        try:
            self.wait_for(matches)
        finally:
            self.assertEqual(seen[0].stdout, expected, seen[0].stderr)

    def run_alone(self):
        """Runs the cluster's job file in one process, up to the present end of the input."""
        self.call("run", "--config", self.folder / "stream.toml", "--data", "alone", "--until-end",
                  "--keep-open", "--nodes", 1, "--sink", "null:")

    def assert_as_alone(self, *flags):
        expected = self.call("results", "--data", "alone", *flags).stdout
        self.assertGreater(expected.count("\n"), 1)
        self.assert_results(expected, *flags)
