"""Kafka to Kafka in one Foreshard process, in a cluster of three machines and in Flink, exactly
once everywhere, on one real broker."""
import contextlib
import shutil
import statistics
import subprocess
import sys
import time
import uuid

from cpu_group import cpu_seconds
from kafka_cluster import KafkaCluster
from measuring import (Cost, Flink, LocalCluster, cost_of, java_command, median_cost, output_of,
                       parse_arguments, print_row, work_folder)

PARTITIONS = 4
RATE = 20_000
CUSTOMERS = 1000  # as in KafkaLoad.java
WINDOW_MS = 1000
DELAY_MS = 100
SHARED_COLUMNS = "id BIGINT, sent BIGINT, ts TIMESTAMP(3)"
WATERMARK = f"WATERMARK FOR ts AS ts - INTERVAL '{DELAY_MS / 1000}' SECOND"
JOBS = {  # the sink's columns, and the query
    "window": ("customer STRING, orders BIGINT, cents BIGINT, sent BIGINT",
               "SELECT customer, count(*), sum(cents), max(sent) "
               "FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' SECOND)) "
               "GROUP BY customer, window_start, window_end"),
    "join": ("id BIGINT, customer STRING, cents BIGINT, paid_by STRING, sent BIGINT",
             "SELECT o.id, o.customer, o.cents, p.`method`, p.sent FROM orders o JOIN payments p "
             "ON p.id = o.id AND p.ts BETWEEN o.ts AND o.ts + INTERVAL '5' SECOND"),
}


class Bench:
    def __init__(self, cleanups, arguments):
        self.arguments = arguments
        self.folder = work_folder(cleanups)
        self.kafka = KafkaCluster(cleanups.callback)
        self.flink = Flink(cleanups, self.folder)

    def topic(self):
        return self.kafka.client.create(partitions=PARTITIONS)

    def load(self, command, *words):
        return output_of(*java_command("kafka", "KafkaLoad"), command, self.kafka.address,
                         *map(str, words)).split()

    def sql(self, job, inputs, output, source="", sink=""):
        def options(topic):
            return (f"'connector' = 'kafka', 'topic' = '{topic}', 'format' = 'json', "
                    f"'properties.bootstrap.servers' = '{self.kafka.address}'")
        tables = {"orders": "customer STRING, cents BIGINT", "payments": "`method` STRING"}
        columns, query = JOBS[job]
        return "".join(
            f"CREATE TABLE {name} ({SHARED_COLUMNS}, {own}, {WATERMARK}) WITH ({options(topic)}, "
            f"'scan.startup.mode' = 'earliest-offset'{source});\n"
            for (name, own), topic in zip(tables.items(), inputs) if topic != "-"
        ) + (f"CREATE TABLE results ({columns}) WITH ({options(output)}{sink});\n"
             f"INSERT INTO results {query};\n")

    def flink_sql(self, job, inputs, output, bounded):
        return self.sql(
            job, inputs, output,
            ", 'properties.isolation.level' = 'read_committed'"
            + ", 'scan.bounded.mode' = 'latest-offset'" * bounded,
            ", 'sink.delivery-guarantee' = 'exactly-once'"
            f", 'sink.transactional-id-prefix' = '{uuid.uuid4()}'"
            ", 'properties.transaction.timeout.ms' = '60000'")

    def command(self, job, inputs, output):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        return [self.arguments.program, "run", "--query",
                "SET dialect = 'flink';" + self.sql(job, inputs, output),
                "--data", self.folder / "data"]

    def inputs(self, job):
        return self.topic(), self.topic() if job == "join" else "-"

    def cluster_cost(self, job, inputs, output):
        """From the start until the sink has committed the outputs of all records."""
        with contextlib.ExitStack() as cleanups:
            begin = time.monotonic()
            cluster = LocalCluster(cleanups, self.arguments.program, self.sql(job, inputs, output))
            while ((status := cluster.status())["records_applied"] < self.arguments.records
                   or status["diagnosis"]["lag_ms"] or status["sink"]["pending_bytes"]):
                if time.monotonic() > begin + 600:
                    sys.exit(f"{job}: the cluster has not caught up in 10 minutes")
                time.sleep(0.5)
            return Cost(time.monotonic() - begin, sum(map(cpu_seconds, cluster.pids())))

    def check_counts(self, job, outputs):
        alone, cluster, peer = (int(self.load("count", topic)[0]) for topic in outputs)
        # A cluster's input does not end, so its last two windows stay open.
        still_open = 2 * CUSTOMERS * (job == "window")
        if alone != peer or not peer - still_open <= cluster <= peer:
            sys.exit(f"{job}: one process wrote {alone} rows, the cluster {cluster}, Flink {peer}")

    def backlog(self, job):
        inputs, records = self.inputs(job), self.arguments.records
        self.load("fill", *inputs, records // (2 if job == "join" else 1))
        self.flink.run(self.flink_sql(job, inputs, self.topic(), True))  # warms the JVM up
        rounds = []
        for _ in range(self.arguments.rounds):
            outputs = self.topic(), self.topic(), self.topic()
            rounds.append((cost_of(*self.command(job, inputs, outputs[0]), "--until-end"),
                           self.cluster_cost(job, inputs, outputs[1]),
                           self.flink.run(self.flink_sql(job, inputs, outputs[2], True))))
            self.check_counts(job, outputs)
        costs = [median_cost(engine) for engine in zip(*rounds)]
        print_figures(job, "records per CPU second", [records / cost.cpu for cost in costs])
        print_figures(job, "records per second", [records / cost.seconds for cost in costs])

    def percentiles(self, job, inputs, output):
        seconds, is_window = self.arguments.seconds, job == "window"
        rows, *milliseconds = map(int, self.load("live", *inputs, output, RATE, seconds,
                                                 WINDOW_MS * is_window, DELAY_MS))
        if rows < 0.99 * seconds * (1000 if is_window else RATE / 2):
            sys.exit(f"{job}: only {rows} rows arrived in time: use an idle machine")
        return milliseconds

    def start_process(self, cleanups, job, inputs, output):
        engine = subprocess.Popen(self.command(job, inputs, output), stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL)
        cleanups.callback(cleanups.enter_context(engine).terminate)

    def start_cluster(self, cleanups, job, inputs, output):
        LocalCluster(cleanups, self.arguments.program, self.sql(job, inputs, output))

    def start_flink(self, cleanups, job, inputs, output):
        self.flink.start(self.flink_sql(job, inputs, output, False))
        cleanups.callback(self.flink.cancel)

    def latency(self, job, start):
        inputs, output = self.inputs(job), self.topic()
        with contextlib.ExitStack() as cleanups:
            start(cleanups, job, inputs, output)
            return self.percentiles(job, inputs, output)

    def live(self, job):
        starts = self.start_process, self.start_cluster, self.start_flink
        rounds = [[self.latency(job, start) for start in starts]
                  for _ in range(self.arguments.rounds)]
        for i, name in enumerate(("p50, ms", "p99, ms")):
            print_figures(job, name, [statistics.median(one[i] for one in engine)
                                      for engine in zip(*rounds)])


def print_figures(job, name, figures):
    alone, cluster, peer = figures
    print_row(job, name, *map(round, figures), alone / peer, cluster / peer)


def add_arguments(parser):
    parser.add_argument("--records", type=int, default=2_000_000)
    parser.add_argument("--seconds", type=int, default=20, help="of each latency measurement")


def main():
    arguments = parse_arguments(__doc__, JOBS, add_arguments)
    with contextlib.ExitStack() as cleanups:
        bench = Bench(cleanups, arguments)
        print_row("Job", "Measurement", "One process", "Cluster", "Flink", "One process / Flink",
                  "Cluster / Flink")
        for job in arguments.only:
            bench.backlog(job)
            bench.live(job)


if __name__ == "__main__":
    main()
