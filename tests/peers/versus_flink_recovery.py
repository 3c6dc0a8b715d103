"""The job of cluster/recovery_trials.py from Kafka to Kafka, exactly once, in clusters of Foreshard
and Flink: its costs, its latency, and its pause when a machine is killed. Use an idle machine."""
import argparse
import contextlib
import json
import os
import pathlib
import re
import signal
import statistics
import subprocess
import sys
import time
import types
import urllib.request

from cpu_group import cpu_seconds
from kafka_cluster import KafkaCluster
from measuring import LocalCluster, java_command, output_of, print_row, work_folder
from program import FLINK, reserve_port
from recovery_trials import JOB, PROBES, Orders

MACHINES = 3
WAIT_SECONDS_MAX = 240
QUERIES = JOB[JOB.index("CREATE MATERIALIZED VIEW"):]
ORDERS = "orders (buyer STRING, item BIGINT, shop BIGINT, cents BIGINT, sent DOUBLE)"
VIEWS = {"buyers": "buyer STRING, n BIGINT, cents BIGINT, sent DOUBLE",
         "items": "item BIGINT, n BIGINT, cents BIGINT",
         "shelves": "shop BIGINT, item BIGINT, cents BIGINT",
         "leaders": "shop BIGINT, items BIGINT"}
FLINK_SETTINGS = {
    "parallelism.default": MACHINES,
    "taskmanager.numberOfTaskSlots": 2,
    "taskmanager.load-balance.mode": "SLOTS",
    "state.backend.type": "rocksdb",
    "execution.checkpointing.incremental": "true",
    "execution.state-recovery.from-local": "true",
    # The first undeliverable heartbeat reveals a killed process, so the timeout can be generous.
    "heartbeat.interval": "500ms",
    "heartbeat.rpc-failure-threshold": 1,
    "heartbeat.timeout": "10s",
    "restart-strategy.type": "fixed-delay",
    "restart-strategy.fixed-delay.attempts": 1000,
    "restart-strategy.fixed-delay.delay": "500ms",
    "pipeline.object-reuse": "true",
    "table.exec.mini-batch.enabled": "true",
    "table.exec.mini-batch.allow-latency": "250ms",
    "table.exec.mini-batch.size": 5000,
    # Computes each view once. That plan has no batch timer: checkpoints end the mini-batches.
    "table.optimizer.reuse-optimize-block-with-digest-enabled": "true",
    # Flink's start scripts would derive these from the size of the process.
    "taskmanager.cpu.cores": 2,
    **{f"taskmanager.memory.{name}": f"{megabytes}m" for name, megabytes in {
        "task.heap.size": 896, "task.off-heap.size": 0, "managed.size": 1024,
        "framework.heap.size": 128, "framework.off-heap.size": 128, "network.min": 128,
        "network.max": 128, "jvm-metaspace.size": 256, "jvm-overhead.min": 256,
        "jvm-overhead.max": 256}.items()},
    "execution.target": "remote",
    **dict.fromkeys(("jobmanager.rpc.address", "jobmanager.bind-host", "taskmanager.host",
                     "taskmanager.bind-host", "rest.address", "rest.bind-address"), "127.0.0.1"),
}


def wait_for(what, condition):
    deadline = time.monotonic() + WAIT_SECONDS_MAX
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"Timed out waiting for {what}")
        time.sleep(0.5)


def spawn(cleanups, command, **options):
    process = subprocess.Popen(command, **options)
    cleanups.callback(process.wait)
    cleanups.callback(process.kill)
    return process


class KafkaAsNats:
    """The parts of a NATS server and its client that Orders uses. A stream becomes a partition."""

    def __init__(self, cleanups, brokers):
        command = java_command("kafka", "KafkaPipe", "-Xmx256m", "-XX:TieredStopAtLevel=1")
        self.pipe = spawn(cleanups, [*command, brokers, "orders", "probes"],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        if self.pipe.stdout.readline() != b"ready\n":
            sys.exit("The Kafka client did not start")

    def client(self):
        return types.SimpleNamespace(socket=self, subscribe=self.subscribe, stream=lambda *_: None)

    def sendall(self, commands):
        orders = re.findall(rb"PUB orders(\d) \d+\r\n(.*)\r\n", commands)
        self.pipe.stdin.writelines(b"%s %s\n" % order for order in orders)
        self.pipe.stdin.flush()

    def subscribe(self, *_):
        return (types.SimpleNamespace(subject="probes", value=line) for line in self.pipe.stdout)


class Foreshard(LocalCluster):
    def __init__(self, cleanups, arguments, brokers):
        kafka = f"connector = 'kafka', brokers = '{brokers}'"
        super().__init__(cleanups, arguments.program,
                         f"{FLINK} CREATE TABLE {ORDERS} WITH ({kafka}, topic = 'orders');\n"
                         f"CREATE TABLE probes WITH ({kafka}, topic = 'probes');\n{QUERIES}\n")
        self.title, self.checkpoints = "Foreshard", self.folder / "c/checkpoints"

    def checkpointing(self):
        intervals = [shard["interval_ms"] / 1000 for shard in self.status()["shards"]]
        return f"every {min(intervals)} to {max(intervals)} s"

    def victim(self, run):
        status = self.status()
        leads = {one["name"]: one["leads"] for one in status["machines"]}
        name = max((one["machine"] for one in status["partitions"]),
                   key=lambda name: leads[name] == (run % 2 == 0))
        return "the leader" if leads[name] else "a follower", self.pids(name)

    def replace_victim(self):
        self.call("start", "--data", "c")


def flink_statements(brokers):
    kafka = f"'properties.bootstrap.servers' = '{brokers}'"
    yield (f"CREATE TABLE {ORDERS} WITH ('connector' = 'kafka', 'topic' = 'orders', {kafka}, "
           "'format' = 'json', 'scan.startup.mode' = 'earliest-offset', "
           "'properties.isolation.level' = 'read_committed')")
    yield ("CREATE TABLE probes (buyer STRING PRIMARY KEY NOT ENFORCED, n BIGINT, sent DOUBLE) "
           f"WITH ('connector' = 'upsert-kafka', 'topic' = 'probes', {kafka}, "
           "'key.format' = 'json', 'value.format' = 'json', "
           "'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 'flink', "
           "'sink.transaction-naming-strategy' = 'POOLING', "
           "'properties.transaction.timeout.ms' = '600000')")
    yield from QUERIES.replace("MATERIALIZED", "TEMPORARY").split(";")[:-1]
    for view, columns in VIEWS.items():
        yield f"CREATE TABLE all_{view} ({columns}) WITH ('connector' = 'blackhole')"
        yield f"INSERT INTO all_{view} SELECT * FROM {view}"


class Flink:
    """A standalone session cluster. Its JobManager is never killed."""

    def __init__(self, cleanups, arguments, brokers):
        self.cleanups, self.folder, self.port = cleanups, work_folder(cleanups), reserve_port()
        self.checkpoints, self.processes = self.folder / "checkpoints", {}
        settings = FLINK_SETTINGS | {
            "rest.port": self.port, "jobmanager.rpc.port": reserve_port(),
            "execution.checkpointing.dir": self.checkpoints.as_uri(),
            "execution.checkpointing.interval": f"{round(1000 * arguments.checkpoint_interval)}ms",
        } | dict(one.split("=", 1) for one in arguments.flink_setting)
        self.title = (f"Flink ({settings['state.backend.type']}, checkpoints every "
                      f"{arguments.checkpoint_interval:g} s)")
        (self.folder / "config.yaml").write_text(
            "".join(f"{name}: {value}\n" for name, value in settings.items()))
        self.log = cleanups.enter_context(open(self.folder / "flink.log", "a"))
        cleanups.push(self.show_log_after_failure)
        self.start("jobmanager", "entrypoint.StandaloneSessionClusterEntrypoint")
        self.add_task_managers(MACHINES)
        self.job = "jobs/" + output_of(*self.java("FlinkSubmit", "-XX:TieredStopAtLevel=1"),
                                       self.folder, *flink_statements(brokers)).split()[-1]
        wait_for("a checkpoint", lambda: self.get(f"{self.job}/checkpoints")["counts"]["completed"])

    def show_log_after_failure(self, failure, *_):
        if failure:
            lines = (self.folder / "flink.log").read_text().splitlines()
            print("\n".join(one for one in lines if one[:1] != "\t")[-3000:], file=sys.stderr)

    def java(self, main_class, *options):
        packages = "lang", "io", "net", "nio", "time", "util", "util.concurrent.atomic"
        return java_command(
            "flink", main_class, "-Xms1g", "-Xmx1g", f"-Djava.io.tmpdir={self.folder}", *options,
            "-Dorg.slf4j.simpleLogger.log.org.apache.flink.runtime.taskmanager=warn",
            *(f"--add-opens=java.base/java.{name}=ALL-UNNAMED" for name in packages))

    def start(self, name, main_class, *options):
        command = *self.java(f"org.apache.flink.runtime.{main_class}"), "--configDir", self.folder
        self.processes[name] = spawn(self.cleanups, command + options, cwd=self.folder,
                                     stdout=self.log, stderr=self.log)

    def add_task_managers(self, count):
        def are_registered():
            with contextlib.suppress(OSError):  # the JobManager is starting
                return self.get("overview")["taskmanagers"] == MACHINES
        for _ in range(count):
            name = f"taskmanager{len(self.processes)}"
            self.start(name, "taskexecutor.TaskManagerRunner", f"-Dtaskmanager.resource-id={name}")
        wait_for("the TaskManagers", are_registered)

    def get(self, path):
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(f"http://127.0.0.1:{self.port}/{path}", timeout=60) as response:
            return json.load(response)

    def pids(self):
        return [one.pid for one in self.processes.values() if one.poll() is None]

    def checkpointing(self):
        report = self.get(f"{self.job}/checkpoints")
        counts, summary = report["counts"], report["summary"]
        return (f"{counts['completed']} so far, on average "
                f"{summary['checkpointed_size']['avg'] / 1e3:.0f} kB in "
                f"{summary['end_to_end_duration']['avg']} ms; {counts['restored']} restored")

    def victim(self, _):
        name = min(one["id"] for one in self.get("taskmanagers")["taskmanagers"]
                   if one["freeSlots"] < one["slotsNumber"])
        return "a TaskManager", [self.processes[name].pid]

    def replace_victim(self):
        self.add_task_managers(1)


def file_versions(folder):
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                status = os.stat(f"{parent}/{name}")
                yield status.st_ino, status.st_mtime_ns, status.st_size


def bytes_added(folder, seconds, pause):
    """A file counts once two scans find it unchanged, even if it is deleted later."""
    old = previous = set(file_versions(folder))
    complete, end = set(), time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(pause)
        present = set(file_versions(folder))
        complete |= present & previous
        previous = present
    return sum(size for _, _, size in complete - old)


def usage(pids):
    """CPU seconds, and megabytes written to disk."""
    written = (re.search(r"\nwrite_bytes: (\d+)", pathlib.Path(f"/proc/{pid}/io").read_text())[1]
               for pid in pids)
    return sum(map(cpu_seconds, pids)), sum(map(int, written)) / 1e6


def measure(engine, broker, orders, arguments):
    pids = engine.pids()
    began, before = time.time(), usage(pids) + usage([broker.pid])
    saved = bytes_added(engine.checkpoints, arguments.seconds,
                        min(0.25, arguments.checkpoint_interval / 4))
    seconds, after = time.time() - began, usage(pids) + usage([broker.pid])
    delays = [1000 * delay for one in orders.outputs_since(began) for delay in one.latencies]
    if not delays:
        sys.exit("No probe arrived during the measurement: use an idle machine")
    print_row("checkpoints", engine.checkpointing())
    print_row("checkpoints, kB/s", round(saved / seconds / 1e3))
    names = "engine, cores", "engine, disk MB/s", "broker, cores", "broker, disk MB/s"
    for name, old, new in zip(names, before, after):
        print_row(name, (new - old) / seconds)
    for rank in 50, 99:
        print_row(f"latency p{rank}, ms", round(statistics.quantiles(delays, n=100)[rank - 1]))


def kill(engine, orders, run):
    role, pids = engine.victim(run)
    began = time.time()
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    wait_for("the recovery", lambda: min(orders.newest.values()) > began + 10)
    print_row(f"sink out of date after killing {role}, s",
              max(one.age for one in orders.outputs_since(began)))


def benchmark(cleanups, engine_class, arguments):
    kafka = KafkaCluster(cleanups.callback)  # a new one, so that neither engine finds it warm
    for topic in "orders", "probes":
        kafka.client.create(topic, partitions=MACHINES)
    orders = Orders(KafkaAsNats(cleanups, kafka.address))
    engine = engine_class(cleanups, arguments, kafka.address)
    orders.publisher.start()
    cleanups.callback(orders.stop)
    time.sleep(arguments.warm_up)
    wait_for("the first total of every probe", lambda: len(orders.newest) == PROBES)

    print_row("Measurement", engine.title)
    measure(engine, kafka.brokers[1].process, orders, arguments)
    for run in range(arguments.kills):
        if run > 0:
            engine.replace_victim()
            time.sleep(20)
        kill(engine, orders, run)

    orders.stop()
    wait_for("the last total of every probe",
             lambda: all(orders.newest[buyer] == sent[-1] for buyer, sent in orders.times.items()))
    if orders.false_rows:
        sys.exit(f"{len(orders.false_rows)} totals are false, such as {orders.false_rows[0]}")
    print("All probe totals are exact.\n", flush=True)


def main():
    engines = {"foreshard": Foreshard, "flink": Flink}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--rate", type=int, default=2000, help="rows a second at the peak")
    parser.add_argument("--warm-up", type=int, default=75, metavar="SECONDS")
    parser.add_argument("--seconds", type=int, default=300, help="of the measurement")
    parser.add_argument("--kills", type=int, default=3)
    parser.add_argument("--only", choices=engines)
    parser.add_argument("--checkpoint-interval", type=float, default=1, metavar="SECONDS",
                        help="of Flink, whose outputs wait for a checkpoint")
    parser.add_argument("--flink-setting", action="append", default=[], metavar="NAME=VALUE")
    arguments = parser.parse_args()
    os.environ["FORESHARD_RATE"] = str(arguments.rate)  # for Orders
    for name in [arguments.only] if arguments.only else engines:
        with contextlib.ExitStack() as cleanups:
            benchmark(cleanups, engines[name], arguments)


if __name__ == "__main__":
    main()
