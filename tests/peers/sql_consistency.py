"""The jobs of versus_duckdb.py with consistent and with eventual results, and their latency."""
import contextlib
import json
import statistics
import sys

from measuring import median_cost, output_of, parse_arguments, print_row, print_summary
from versus_duckdb import JOBS, Bench

LEVELS = "eventual", "prefix"
TWO_STAGES = """CREATE TABLE orders (customer TEXT) WITH (path = 'some.csv');
    SELECT n, count(*) FROM (SELECT count(*) AS n FROM orders GROUP BY customer) c GROUP BY n"""


def compare_speed(bench, job, rounds):
    costs, counts = {level: [] for level in LEVELS}, set()
    for level in LEVELS * rounds:
        bench.clear()
        cost, rows = bench.run_job(*JOBS[job], f"SET consistency = '{level}';")
        costs[level].append(cost)
        counts.add(rows)
    if len(counts) != 1:
        sys.exit(f"{job}: the numbers of rows differ")
    eventual, prefix = (median_cost(costs[level]) for level in LEVELS)
    ratio = eventual.seconds / prefix.seconds
    print_row(job, eventual.seconds, eventual.cpu, prefix.seconds, prefix.cpu, ratio)
    return ratio


def measure_latency(bench, rounds):
    """From when a record is due until a file sink has synced its result."""
    bench.duckdb.sql(f"COPY (FROM '{bench.folder}/orders.csv' LIMIT 500000) "
                     f"TO '{bench.folder}/some.csv'")
    reports = {level: [] for level in LEVELS}
    for level in LEVELS * rounds:
        bench.clear()
        reports[level].append(json.loads(output_of(
            bench.program, "run", "--data", "out/data", "--until-end", "--rate", "100000",
            "--query", f"SET consistency = '{level}'; {TWO_STAGES}", "--sink", "csv:out/kept.csv",
            "--report", "-", cwd=bench.folder))["output_latency_us"])
    print_row("Two stages", "p50, µs", "p99, µs", "Worst p99, µs")
    for level, runs in reports.items():
        print_row(level, *(statistics.median(run[at] for run in runs) for at in ("p50", "p99")),
                  max(run["p99"] for run in runs))


def main():
    arguments = parse_arguments(
        __doc__, JOBS, lambda parser: parser.add_argument("--rows", type=int, default=3_000_000))
    with contextlib.ExitStack() as cleanups:
        bench = Bench(cleanups, arguments)
        print_row("Job", "Eventual, s", "CPU, s", "Consistent, s", "CPU, s", "Speed")
        print_summary([compare_speed(bench, job, arguments.rounds) for job in arguments.only])
        measure_latency(bench, arguments.rounds)


if __name__ == "__main__":
    main()
