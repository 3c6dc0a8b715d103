"""The Nexmark queries in Foreshard and in Flink, on the same CSV files. Both discard their rows."""
import contextlib
import os
import re
import shutil

from measuring import (Flink, cost_of, median_cost, output_of, parse_arguments, print_row,
                       print_summary, work_folder)

# Flink cannot run q6, whose OVER window reads retractions.
QUERIES = [f"q{number}" for number in range(23) if number != 6]
TUNING = """SET 'table.exec.mini-batch.enabled' = 'true';
SET 'table.exec.mini-batch.allow-latency' = '1s';
SET 'table.exec.mini-batch.size' = '50000';
SET 'table.optimizer.agg-phase-strategy' = 'TWO_PHASE';
"""
TO_FLINK = [
    (r"(?m)^--.*\n", ""),
    (r"SET dialect.*\n", ""),
    (r"\bTEXT\b", "STRING"),
    (r"\bTIMESTAMP\b", "TIMESTAMP(3)"),
    (r"connector = 'file', format = 'csv', path = '(.*?)\.csv'",
     r"'connector' = 'filesystem', 'format' = 'csv', 'path' = '\1'"),
    (r"\b(tumble|hop)\((\w+), (\w+), (.*)\)", r"TABLE(\1(TABLE \2, DESCRIPTOR(\3), \4))"),
    (r"session\(bid, (\w+), (.*)\)",
     r"TABLE(session(TABLE bid PARTITION BY bidder, DESCRIPTOR(\1), \2))"),
    (r"to_char\((\w+), 'YYYY-MM-DD'\)", r"date_format(\1, 'yyyy-MM-dd')"),
    (r"to_char\((\w+), 'HH24:MI'\)", r"date_format(\1, 'HH:mm')"),
    (r"split_part\(url, '/', (\d)\)", r"split_index(url, '/', \1 - 1)"),
    # The file connector has no lookups, so q13 is a regular join.
    (r" FOR SYSTEM_TIME AS OF proctime\(\)", ""),
    # A join's result may have only one time attribute.
    (r"a\.date_time AS opened", "CAST(a.date_time AS TIMESTAMP(3)) AS opened"),
]


def split_for_flink(folder):
    """Flink reads a CSV file in one task, so each table gets a file for each processor."""
    tasks = len(os.sched_getaffinity(0))
    for table in folder.glob("*.csv"):
        parts = table.with_suffix("")
        parts.mkdir()
        with contextlib.ExitStack() as files, open(table) as rows:
            outputs = [files.enter_context(open(parts / str(i), "w")) for i in range(tasks)]
            next(rows)
            for number, row in enumerate(rows):
                outputs[number % tasks].write(row)


def flink_job(program, job):
    """Flink needs the columns of the sink, which `explain` prints."""
    columns = re.search(r"sink: output \((.*)\)", output_of(program, "explain", "--sql", job))[1]
    columns = re.sub(r"DECIMAL\(\d+,|NUMERIC\(\d+,", "DECIMAL(38,", columns)
    columns = re.sub(r"NUMERIC|DOUBLE PRECISION", "DOUBLE", columns)
    sql = job.read_text().replace("output WITH (connector = 'blackhole')",
                                  f"output ({columns}) WITH ('connector' = 'blackhole')")
    for pattern, replacement in TO_FLINK:
        sql = re.sub(pattern, replacement, sql)
    return TUNING + sql


def main():
    arguments = parse_arguments(
        __doc__, QUERIES, lambda parser: parser.add_argument("--events", default="2000000"))
    with contextlib.ExitStack() as cleanups:
        folder = work_folder(cleanups)
        output_of(arguments.program, "bench", "nexmark", "--events", arguments.events,
                  "--generate", folder)
        split_for_flink(folder)
        flink = Flink(cleanups, folder)
        for warm_up in "q0", "q17":
            flink.run(flink_job(arguments.program, folder / f"{warm_up}.sql"))
        print_row("Query", "Foreshard, s", "Flink, s", "Ratio", "Ratio of CPU time")
        ratios = []
        for query in arguments.only:
            job, ours, theirs = folder / f"{query}.sql", [], []
            for _ in range(arguments.rounds):
                ours.append(cost_of(arguments.program, "run", "--sql", job, "--data",
                                    folder / "data", "--until-end"))
                shutil.rmtree(folder / "data")
                theirs.append(flink.run(flink_job(arguments.program, job)))
            own, peer = median_cost(ours), median_cost(theirs)
            ratios.append(peer.seconds / own.seconds)
            print_row(query, own.seconds, peer.seconds, ratios[-1], peer.cpu / own.cpu)
        print_summary(ratios)


if __name__ == "__main__":
    main()
