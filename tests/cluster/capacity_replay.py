"""Replays a load trace against an autoscaled cluster of real processes, with and without the
forecast. The weeks before --start seed the load history. Prints one JSON object per run."""
import argparse
import bisect
import collections
import csv
import datetime
import json
import math
import signal
import sys
import threading
import time
import zlib

from partitioned import NatsOrders, PartitionedTest
from program import rows_of

KEYS = 20011
RECORD = '{"key":"%05d","value":%d}\n'
RECORD_SECONDS = 20e-6 + 20e-9 * len(RECORD % (0, 0))  # of the `work` operator at scale 1


def minute_of(text):
    moment = datetime.datetime.fromisoformat(text)
    return moment.replace(tzinfo=moment.tzinfo or datetime.timezone.utc).timestamp() / 60


def text_of(minute):
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(minute * 60))


class Trace:
    """Load in nodes by the minute, interpolated between the rows of a CSV file."""

    def __init__(self, path, column, mean_nodes):
        with open(path, newline="") as file:
            header, *rows = filter(None, csv.reader(file))
        index = header.index(column) if column else -1
        self.minutes, values = zip(*sorted((minute_of(row[0]), float(row[index])) for row in rows))
        scale = mean_nodes * len(values) / sum(values)
        self.loads = [value * scale for value in values]

    def at(self, minute):
        after = min(max(bisect.bisect(self.minutes, minute), 1), len(self.minutes) - 1)
        share = (minute - self.minutes[after - 1]) / (self.minutes[after] - self.minutes[after - 1])
        return max(0, self.loads[after - 1] * (1 - share) + self.loads[after] * share)


class Replay(PartitionedTest):
    def __init__(self, options, trace, forecast):
        super().__init__()
        self.options, self.trace, self.forecast = options, trace, forecast
        self.start = int(minute_of(options.start))
        self.end = self.start + 60 * options.hours
        self.begin = self.start - 60 * options.warm_up
        self.sent = collections.defaultdict(lambda: [0, 0])

    def start_job(self):
        options = self.options
        settings = dict(
            key="key", value="value", shards=options.shards // options.partitions,
            operator=f"work?mode=wait&scale={options.cost / 1000 / RECORD_SECONDS:.2f}",
            predictor=None if self.forecast else "off", autoscale=f"1..{options.max_nodes}",
            max_wait=options.max_wait, late_share=options.late_share, policy="fixed:5000",
            provision_delay=f"{options.lead * 60000 // options.speed}ms",
            capacity_clock=f"{options.speed}x@{text_of(self.begin)}")
        self.input = NatsOrders(self, inputs=options.partitions)
        self.start_cluster(roles=["edge,node"], partitions=options.partitions, **settings,
                           source=self.input.uri + "&partitioned-by=key&partitioner=crc32")
        first = max(math.ceil(self.trace.minutes[0]), self.begin - 1440 * options.history)
        self.append("seed.csv", "timestamp,load", *(
            f"{text_of(minute)},{self.trace.at(minute + 0.5):.4f}"
            for minute in range(first, self.begin)))
        self.machines[0].ctl("load-history", "import", self.folder / "seed.csv", "--unit", "nodes")

    def synchronize(self):
        """Returns the engine's capacity clock, in minutes."""
        ahead = max(self.until(bool)["capacity"]["now_ms"] / 1000
                    - time.monotonic() * self.options.speed for _ in range(5))
        return lambda: (ahead + time.monotonic() * self.options.speed) / 60

    def feed(self, send, clock):
        due, count, last = 0, 0, time.monotonic()
        while clock() < self.end:
            time.sleep(0.025)
            now = time.monotonic()
            due += self.trace.at(clock()) * (now - last) * 1000 / self.options.cost
            records = [(n % KEYS, n % 10) for n in range(count, int(due))]
            count, last = int(due), now
            for key, value in records:
                self.sent[key][0] += 1
                self.sent[key][1] += value
            send(records)

    def publish(self, records):
        by_input = collections.defaultdict(list)
        for record in records:
            place = zlib.crc32(b"%05d" % record[0]) % self.options.partitions
            by_input[place].append((RECORD % record).strip())
        for place, lines in by_input.items():
            self.input.write(place, lines)

    def play(self, send):
        """Returns the status samples of the scored period."""
        clock = self.synchronize()
        feeder = threading.Thread(target=self.feed, args=(send, clock), daemon=True)
        feeder.start()
        samples = []
        while feeder.is_alive():
            ahead = (self.start - clock()) * 60 / self.options.speed
            feeder.join(ahead if 0 < ahead < 1 else 1)
            sample = self.until(bool)["capacity"]
            sample["trace"] = self.trace.at(sample["now_ms"] / 60000)
            if clock() >= self.start:
                samples.append(sample)
            if self.options.verbose:
                print(text_of(sample["now_ms"] / 60000), sample["forecast"]["gate"], *(
                    f"{key}={sample[key]:.5g}" for key in (
                        "trace", "offered_load", "wanted", "reactive_wanted", "live", "draining",
                        "late_records")), file=sys.stderr)
        return samples

    def measure(self):
        self.start_job()
        samples = self.play(self.publish)
        total = sum(count for count, _ in self.sent.values())
        status = self.until(lambda status: status["records_applied"] >= total)
        self.assertEqual(self.machines[0].end(signal.SIGTERM), 0)
        results = rows_of(self.machines[0].call("results").stdout)[1:]
        first, last = samples[0], samples[-1]
        peak = max(range(len(samples)), key=lambda n: samples[n]["trace"])

        def share(condition):
            return round(sum(map(condition, samples)) / len(samples), 3)
        return {
            "forecast": self.forecast,
            "records": status["capacity"]["records"] - first["records"],
            "late_records": status["capacity"]["late_records"] - first["late_records"],
            "node_seconds": round((last["node_seconds"] - first["node_seconds"])
                                  / self.options.speed),
            "node_hours_saved": round(last["node_hours_saved"] - first["node_hours_saved"], 2),
            "gate_open_share": share(lambda one: one["forecast"]["gate"] == "open"),
            "overloaded_share": share(lambda one: one["live"] < one["trace"]),
            "live_before_peak": samples[max(peak - 1, 0)]["live"] >= samples[peak]["trace"],
            "lead_minutes": round(last["lead_ms"] / 60000, 1),
            "moves": status["moves"],
            "restores": status["recovery_count"] + status["restore_count"],
            "exact": self.sent == {int(row[0]): [int(row[1]), float(row[2])] for row in results}}


def parse_options():
    parser = argparse.ArgumentParser(prog="./dev replay", description=__doc__,
                                     formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("trace", help="CSV file with a header; the first column is an ISO time")
    parser.add_argument("--start", required=True, help="start of the scored period, in the trace")
    parser.add_argument("--column", help="column with the load, instead of the last one")
    for flag, default, text in (
            ("--hours", 24, "scored hours of the trace"),
            ("--warm-up", 3, "hours that are replayed before --start"),
            ("--history", 21, "days that seed the load history"),
            ("--speed", 240, "speed of the capacity clock"),
            ("--lead", 30, "start-up delay of a node, in minutes of the trace"),
            ("--mean-nodes", 6.0, "mean load of the trace, in nodes"),
            ("--max-nodes", 16, "upper limit of autoscaling"),
            ("--partitions", 4, "partitions, which read from JetStream"),
            ("--shards", 64, "number of shards, over all partitions"),
            ("--cost", 12.0, "milliseconds that a node sleeps for each record"),
            ("--max-wait", "2m", "wait after which a record is late, on the trace's clock"),
            ("--late-share", "1%", "share of records that may be late")):
        parser.add_argument(flag, type=type(default), default=default, help=text)
    parser.add_argument("--only", choices=("forecast", "reactive"), help="skip the other run")
    parser.add_argument("--verbose", action="store_true", help="print a status line every second")
    return parser.parse_args()


def main():
    options = parse_options()
    trace = Trace(options.trace, options.column, options.mean_nodes)
    exact = True
    for name in [options.only] if options.only else ["forecast", "reactive"]:
        replay = Replay(options, trace, name == "forecast")
        if not trace.minutes[0] < replay.begin < replay.end <= trace.minutes[-1]:
            sys.exit("--start: the replay is not within the trace: choose another time")
        replay.setUp()
        try:
            outcome = replay.measure()
        finally:
            replay.tearDown()
            replay.doCleanups()
        print(json.dumps(outcome), flush=True)
        exact = exact and outcome["exact"]
    return 0 if exact else 1


if __name__ == "__main__":
    sys.exit(main())
