"""The same SQL aggregates over the same rows, from a CSV file and from a Parquet file."""
import contextlib
import shutil
import sys

from measuring import (cost_of, median_cost, output_of, parse_arguments, print_row, print_summary,
                       work_folder)
from parquet_peers import duck
from versus_duckdb import FIGURES, JOBS as PEER_JOBS, ORDER_COLUMNS, ORDERS

BY_STATE = f"SELECT state, {FIGURES} FROM orders GROUP BY 1"
JOBS = {  # the columns of the files, and the query
    "few-keys": (ORDER_COLUMNS, BY_STATE),
    "group": (ORDER_COLUMNS, PEER_JOBS["group"][1]),
    "window": (ORDER_COLUMNS, PEER_JOBS["window"][1].replace("customer", "state")),
    "all-columns": (("state", "total"), BY_STATE),
}
FORMATS = "csv", "parquet"


def measure(arguments, folder, names, query):
    """Returns the median cost for each format."""
    columns = ", ".join(f"{name} {ORDER_COLUMNS[name]}" for name in names)
    columns += ", WATERMARK FOR ts AS ts - INTERVAL '1' SECOND" * ("tumble" in query)
    costs, results, data = {kind: [] for kind in FORMATS}, set(), folder / "data"
    for kind in FORMATS * arguments.rounds:
        file = folder / f"{len(names)}.{kind}"
        if not file.exists():
            duck(f"COPY (SELECT {', '.join(names)} FROM ({ORDERS.format(rows=arguments.rows)})) "
                 f"TO '{file}'")
        costs[kind].append(cost_of(
            arguments.program, "run", "--data", data, "--until-end", "--query",
            "SET dialect = 'flink';"
            f"CREATE TABLE orders ({columns}) WITH (path = '{file}'); {query}"))
        results.add(output_of(arguments.program, "results", "--data", data))
        shutil.rmtree(data)
    if len(results) != 1:
        sys.exit(f"the results differ: {query}")
    return [median_cost(costs[kind]) for kind in FORMATS]


def main():
    arguments = parse_arguments(
        __doc__, JOBS, lambda parser: parser.add_argument("--rows", type=int, default=10_000_000))
    with contextlib.ExitStack() as cleanups:
        folder, ratios = work_folder(cleanups), []
        print_row("Job", "CSV, s", "CPU, s", "Parquet, s", "CPU, s", "Speed of Parquet")
        for job in arguments.only:
            csv, parquet = measure(arguments, folder, *JOBS[job])
            ratios.append(csv.seconds / parquet.seconds)
            print_row(job, csv.seconds, csv.cpu, parquet.seconds, parquet.cpu, ratios[-1])
        print_summary(ratios)


if __name__ == "__main__":
    main()
