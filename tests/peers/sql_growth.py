"""SQL jobs with hot keys or long frames, at two sizes and with --state-memory 200MB."""
import contextlib
import json
import random
import shutil

from measuring import cost_of, median_cost, parse_arguments, print_row, work_folder

COLUMNS = "id BIGINT, ts TIMESTAMP, shop BIGINT, k BIGINT, v BIGINT, note TEXT"
TABLES = f"""
    SET dialect = 'flink';
    CREATE TABLE t ({COLUMNS}, WATERMARK FOR ts AS ts) WITH (path = 't.csv');
    CREATE TABLE shops (shop BIGINT PRIMARY KEY, name TEXT)
      WITH (path = 'shops.jsonl', format = 'debezium-json');
    """
DIMENSION = "SELECT name, count(*), sum(v), max(note) FROM t JOIN shops USING (shop) GROUP BY name"
DAYS = "hop(t, ts, INTERVAL '1' MINUTE, INTERVAL '1' DAY) GROUP BY window_start, window_end"
PAIRS = "SELECT count(*), max(a.v + b.v) FROM t a JOIN t b ON a.shop = b.shop"
JOBS = {  # the smaller number of rows, and the query
    "group": (50_000, "SELECT k, count(*), sum(v) FROM t GROUP BY k"),
    "dimension": (50_000, DIMENSION),
    "dimension-update": (50_000, DIMENSION),
    "self-join": (500, PAIRS),
    "interval-join": (50_000, PAIRS + " AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '2' SECOND"),
    "distinct": (100_000, "SELECT count(DISTINCT note) FROM t"),
    "retractions": (50_000, "SELECT min(v), max(v), count(DISTINCT v) FROM (SELECT max(v) AS v "
                            "FROM t GROUP BY id % {fifth})"),
    "running-sum": (50_000, "SELECT id, sum(v) OVER (ORDER BY ts) FROM t"),
    "unordered-over": (50_000, "SELECT id, sum(v) OVER (PARTITION BY k) FROM t"),
    "moving-average": (5000, "SELECT id, avg(v) OVER (ORDER BY ts ROWS {fifth} PRECEDING) FROM t"),
    "top-n": (50_000, "SELECT id, v, note FROM t ORDER BY v DESC, id LIMIT {fifth}"),
    "sessions": (50_000, "SELECT k, window_start, count(*) FROM session(t, ts, INTERVAL '10' "
                         "MINUTE) GROUP BY k, window_start, window_end"),
    "hop": (50_000, f"SELECT k % 100, window_end, count(*), sum(v) FROM {DAYS}, k % 100"),
    "hop-distinct": (5000, f"SELECT window_end, count(DISTINCT v) FROM {DAYS}"),
    "unnest": (50_000, "SELECT word, count(*) FROM t, unnest(string_to_array(note, ' ')) "
                       "AS words(word) GROUP BY word"),
}


def write_rows(path, count):
    chance = random.Random(1)
    with open(path, "w") as file:
        file.write("id,ts,shop,k,v,note\n")
        file.writelines(
            f"{i},{1_700_000_000 + i},1,{chance.randrange(1000)},{chance.randrange(10**9)},"
            f"leave parcel {i:09} with the next neighbour\n" for i in range(count))


def measure(program, folder, name, rows):
    def run(*shops):
        (folder / "shops.jsonl").write_text("".join(json.dumps(one) + "\n" for one in shops))
        return cost_of(program, "run", "--query", TABLES + JOBS[name][1].format(fifth=rows // 5),
                       "--data", "data", "--until-end", "--state-memory", "200MB",
                       "--predictor", "off", cwd=folder)
    shutil.rmtree(folder / "data", ignore_errors=True)
    opened = {"op": "c", "before": None, "after": {"shop": 1, "name": "old"}}
    cost = run(opened)
    if name != "dimension-update":
        return cost
    return run(opened, {"op": "u", "before": opened["after"], "after": {"shop": 1, "name": "new"}})


def main():
    arguments = parse_arguments(__doc__, JOBS)
    with contextlib.ExitStack() as cleanups:
        folder = work_folder(cleanups)
        print_row("Job", "Rows", "CPU, s", "Ten times the rows: CPU, s", "Peak memory, MB")
        for name in arguments.only:
            costs = []
            for rows in JOBS[name][0], 10 * JOBS[name][0]:
                write_rows(folder / "t.csv", rows)
                costs.append(median_cost([measure(arguments.program, folder, name, rows)
                                          for _ in range(arguments.rounds)]))
            print_row(name, f"{JOBS[name][0]:,}", costs[0].cpu, costs[1].cpu,
                      round(costs[1].peak_mb))


if __name__ == "__main__":
    main()
