"""SQL jobs that keep their output, beside DuckDB's query time or a database's own bulk load."""
import contextlib
import importlib
import shutil
import statistics
import subprocess
import sys
import tempfile
import time

from measuring import (cost_of, median_cost, output_of, parse_arguments, print_row, print_summary,
                       work_folder)
import jvm
import postgres
from program import FLINK, reserve_port

DUCKDB = "duckdb==2.0.1"
ORDER_COLUMNS = {"id": "BIGINT", "ts": "TIMESTAMP", "customer": "TEXT", "product": "BIGINT",
                 "state": "TEXT", "total": "DECIMAL(9, 2)", "note": "TEXT"}
# A thousand orders a second, from 100,000 customers with Zipf frequencies.
ORDERS = """
    SELECT i AS id, TIMESTAMP '2026-03-01' + to_milliseconds(i) AS ts,
           'c' || floor(pow(100000, hash(i, 'c') / 2e19))::INT AS customer,
           hash(i, 'p') % 20000 AS product,
           ['new', 'paid', 'sent', 'lost'][1 + (hash(i, 's') % 4)::INT] AS state,
           (hash(i, 't') % 100000 / 100)::DECIMAL(9, 2) AS total,
           substr('please-leave-the-parcel-with-the-neighbour-on-the-left-side',
                  1 + i % 16, 40) note
    FROM range({rows}) AS numbers(i)"""
TABLES = {  # file, columns, rows
    "orders": ("orders.csv", ORDER_COLUMNS, ORDERS),
    "events": ("events.jsonl", ORDER_COLUMNS, ORDERS),
    "customers": ("customers.csv", {"customer": "TEXT", "country": "TEXT"},
                  "SELECT 'c' || i customer, 'land' || i % 50 country FROM range(1, 100001) t(i)"),
    "products": ("products.csv", {"product": "BIGINT", "category": "TEXT"},
                 "SELECT i product, 'kind' || i % 30 category FROM range(20000) t(i)"),
}
FIGURES = "count(*) AS orders, sum(total) AS spent, min(total) AS least, max(total) AS most"
PAID = "SELECT id, ts, customer, total FROM orders WHERE state = 'paid'"
JOBS = {  # where the rows go, and the query
    "group": ("view", f"SELECT customer, {FIGURES} FROM orders GROUP BY 1"),
    "json": ("view", f"SELECT customer, {FIGURES} FROM events GROUP BY 1"),
    "many-keys": ("view", f"SELECT customer, product, {FIGURES} FROM orders GROUP BY 1, 2"),
    "distinct": ("view", "SELECT product, count(DISTINCT customer) AS n FROM orders GROUP BY 1"),
    "star-join": ("view", f"SELECT country, category, {FIGURES} FROM orders JOIN customers "
                          "USING (customer) JOIN products USING (product) GROUP BY 1, 2"),
    "top-3": ("view", "SELECT * FROM (SELECT product, id, total, row_number() OVER (PARTITION BY "
                      "product ORDER BY total DESC, id) AS place FROM orders) t WHERE place <= 3"),
    "window": ("csv", f"SELECT customer, window_start, {FIGURES} FROM tumble(orders, ts, "
                      "INTERVAL '1' MINUTE) GROUP BY customer, window_start, window_end"),
    "to-csv": ("csv", "SELECT id, ts, upper(customer) AS name, total * 2 AS doubled, note "
                      "FROM orders WHERE state <> 'lost'"),
    "to-sqlite": ("sqlite", PAID),
    "to-postgres": ("postgres", PAID),
}
PEER_TABLE = "CREATE TABLE loaded (id BIGINT, ts TIMESTAMP, customer TEXT, total NUMERIC)"


def import_duckdb():
    def install(folder):
        jvm.run_tool(sys.executable, "-m", "pip", "install", "--quiet", "--target", folder, DUCKDB)
    sys.path.append(str(jvm.fill_once(jvm.cache_path("duckdb", DUCKDB, sys.version), install)))
    return importlib.import_module("duckdb")


def start_postgres(cleanups):
    """With the default durability, unlike the server of the tests."""
    folder = cleanups.enter_context(tempfile.TemporaryDirectory(dir="/var/tmp"))
    as_owner = {"user": postgres.USER, "cwd": "/"}
    if postgres.USER:
        shutil.chown(folder, postgres.USER)
    output_of(postgres.BIN / "initdb", "-U", "test", "-E", "UTF8", "--no-locale", folder,
              **as_owner)
    port = reserve_port()
    server = cleanups.enter_context(subprocess.Popen(
        [postgres.BIN / "postgres", "-D", folder, "-h", "127.0.0.1", "-k", "", "-p", str(port)],
        stderr=subprocess.DEVNULL, **as_owner))
    cleanups.callback(server.terminate)
    address = f"host=127.0.0.1 port={port} dbname=postgres user=test"
    while subprocess.run([postgres.BIN / "pg_isready", "-q", "-d", address]).returncode != 0:
        if server.poll() is not None:
            sys.exit("PostgreSQL did not start")
        time.sleep(0.1)
    return address


class Bench:
    def __init__(self, cleanups, arguments):
        self.program, self.duckdb = arguments.program, import_duckdb()
        self.folder = work_folder(cleanups)
        self.out = self.folder / "out"
        self.postgres = start_postgres(cleanups)
        for file, _, rows in TABLES.values():
            self.duckdb.sql(f"COPY ({rows.format(rows=arguments.rows)}) TO '{self.folder / file}'")

    def psql(self, statement):
        return postgres.BIN / "psql", "-XqAt", self.postgres, "-c", statement

    def clear(self):
        shutil.rmtree(self.out, ignore_errors=True)
        self.out.mkdir()
        output_of(*self.psql("DROP SCHEMA public CASCADE; CREATE SCHEMA public"))

    def run_peer(self, target, query):
        """Returns the seconds and the number of rows."""
        query = query.replace("tumble(orders, ts, INTERVAL '1' MINUTE)", "(SELECT *, 0 window_end, "
                              "date_trunc('minute', ts) window_start FROM orders)")
        file = self.out / "peer.csv"
        with self.duckdb.connect() as peer:
            for name, (source, columns, _) in TABLES.items():
                reader = "read_csv" if source.endswith("csv") else "read_json"
                peer.sql(f"CREATE VIEW {name} AS FROM {reader}('{self.folder / source}', "
                         f"columns = {columns})")
            begin = time.monotonic()
            rows, = peer.execute(f"CREATE TABLE result AS {query}" if target == "view"
                                 else f"COPY ({query}) TO '{file}'").fetchone()
            seconds = time.monotonic() - begin
        if target == "sqlite":
            seconds = cost_of("sqlite3", self.out / "peer.db", PEER_TABLE,
                              f".import --csv --skip 1 {file} loaded").seconds
        if target == "postgres":
            output_of(*self.psql(PEER_TABLE))
            seconds = cost_of(*self.psql(rf"\copy loaded FROM '{file}' CSV HEADER")).seconds
        return seconds, rows

    def run_job(self, target, query, settings=""):
        """Returns the cost and the number of rows."""
        watermark = ", WATERMARK FOR ts AS ts - INTERVAL '1' SECOND" * ("tumble" in query)
        sql = "".join(
            f"CREATE TABLE {name} ({', '.join(map(' '.join, columns.items()))}{watermark}) "
            f"WITH (path = '{file}');\n" for name, (file, columns, _) in TABLES.items()
            if f"FROM {name}" in query or f"JOIN {name}" in query or f"({name}" in query)
        sinks = {"csv": "path = 'out/kept.csv'", "sqlite": "connector = 'sqlite', path = 'out/db'",
                 "postgres": f"connector = 'postgres', url = '{self.postgres}'"}
        if target != "view":
            sql += f"CREATE TABLE kept WITH ({sinks[target]});\nINSERT INTO kept "
        cost = self.run("--query", FLINK + settings + sql + query)
        count = "SELECT count(*) FROM kept"
        if target in ("sqlite", "postgres"):
            ask = self.psql(count) if target == "postgres" else ("sqlite3", self.out / "db", count)
            return cost, int(output_of(*ask))
        text = ((self.out / "kept.csv").read_text() if target == "csv" else
                output_of(self.program, "results", "--data", self.out / "data"))
        return cost, text.count("\n") - 1

    def run(self, *job):
        return cost_of(self.program, "run", *job, "--data", "out/data", "--until-end",
                       cwd=self.folder)

    def compare(self, name, rounds):
        ours, theirs, megabytes = [], [], []
        for _ in range(rounds):
            self.clear()
            seconds, expected = self.run_peer(*JOBS[name])
            cost, rows = self.run_job(*JOBS[name])
            if rows != expected:
                sys.exit(f"{name}: Foreshard has {rows} rows, and its peer {expected}")
            ours.append(cost)
            theirs.append(seconds)
            megabytes.append(int(output_of("du", "-sm", self.out / "data").split()[0]))
        own, peer = median_cost(ours), statistics.median(theirs)
        print_row(name, own.seconds, own.cpu, round(own.peak_mb),
                  round(statistics.median(megabytes)), peer, peer / own.seconds)
        return peer / own.seconds

    def compare_with_flags(self, rounds):
        ratios = []
        for _ in range(rounds):
            self.clear()
            flags = self.run("--source", "csv:orders.csv", "--key", "customer", "--value", "total")
            self.clear()
            ratios.append(self.run_job(*JOBS["group"])[0].cpu / flags.cpu)
        print(f"CPU time of group against its flag-defined form: {statistics.median(ratios):.2f}")


def main():
    arguments = parse_arguments(
        __doc__, JOBS, lambda parser: parser.add_argument("--rows", type=int, default=3_000_000))
    with contextlib.ExitStack() as cleanups:
        bench = Bench(cleanups, arguments)
        print_row("Job", "Foreshard, s", "CPU, s", "Peak memory, MB", "Data directory, MB",
                  "Peer, s", "Ratio")
        print_summary([bench.compare(name, arguments.rounds) for name in arguments.only])
        if "group" in arguments.only:
            bench.compare_with_flags(arguments.rounds)


if __name__ == "__main__":
    main()
