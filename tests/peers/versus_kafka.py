"""Kafka to Kafka in Foreshard and in Flink, exactly once on both sides, on one real broker."""
import contextlib
import shutil
import statistics
import subprocess
import sys
import uuid

from measuring import (Flink, cost_of, java_command, median_cost, output_of, parse_arguments,
                       print_row, work_folder)
from kafka_cluster import KafkaCluster

PARTITIONS = 4
RATE = 20_000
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
        return [self.arguments.program, "run", "--query", self.sql(job, inputs, output),
                "--data", self.folder / "data"]

    def inputs(self, job):
        return self.topic(), self.topic() if job == "join" else "-"

    def backlog(self, job):
        inputs, records = self.inputs(job), self.arguments.records
        self.load("fill", *inputs, records // (2 if job == "join" else 1))
        self.flink.run(self.flink_sql(job, inputs, self.topic(), True))  # warms the JVM up
        ours, theirs = [], []
        for _ in range(self.arguments.rounds):
            outputs = self.topic(), self.topic()
            ours.append(cost_of(*self.command(job, inputs, outputs[0]), "--until-end"))
            theirs.append(self.flink.run(self.flink_sql(job, inputs, outputs[1], True)))
            counts = [self.load("count", topic)[0] for topic in outputs]
            if counts[0] != counts[1]:
                sys.exit(f"{job}: Foreshard wrote {counts[0]} rows, and Flink {counts[1]}")
        own, peer = median_cost(ours), median_cost(theirs)
        print_row(job, "records per CPU second", round(records / own.cpu),
                  round(records / peer.cpu), peer.cpu / own.cpu)
        print_row(job, "records per second", round(records / own.seconds),
                  round(records / peer.seconds), peer.seconds / own.seconds)

    def percentiles(self, job, inputs, output):
        seconds, is_window = self.arguments.seconds, job == "window"
        rows, *milliseconds = map(int, self.load("live", *inputs, output, RATE, seconds,
                                                 WINDOW_MS * is_window, DELAY_MS))
        if rows < 0.99 * seconds * (1000 if is_window else RATE / 2):
            sys.exit(f"{job}: only {rows} rows arrived in time: use an idle machine")
        return milliseconds

    def live(self, job):
        ours, theirs = [], []
        for _ in range(self.arguments.rounds):
            inputs, output = self.inputs(job), self.topic()
            with subprocess.Popen(self.command(job, inputs, output), stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL) as engine:
                try:
                    ours.append(self.percentiles(job, inputs, output))
                finally:
                    engine.terminate()
            inputs, output = self.inputs(job), self.topic()
            self.flink.start(self.flink_sql(job, inputs, output, False))
            theirs.append(self.percentiles(job, inputs, output))
            self.flink.cancel()
        for name, own, peer in zip(("p50, ms", "p99, ms"), zip(*ours), zip(*theirs)):
            own, peer = statistics.median(own), statistics.median(peer)
            print_row(job, name, round(own), round(peer), own / peer)


def add_arguments(parser):
    parser.add_argument("--records", type=int, default=2_000_000)
    parser.add_argument("--seconds", type=int, default=20, help="of each latency measurement")


def main():
    arguments = parse_arguments(__doc__, JOBS, add_arguments)
    with contextlib.ExitStack() as cleanups:
        bench = Bench(cleanups, arguments)
        print_row("Job", "Measurement", "Foreshard", "Flink", "Ratio")
        for job in arguments.only:
            bench.backlog(job)
            bench.live(job)


if __name__ == "__main__":
    main()
