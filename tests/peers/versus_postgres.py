"""Lookups by key through --pg-listen and in PostgreSQL, with pgbench as the client of both.

Each server in turn has the same keys in memory, and applies the same number of updates a second.
Exits with 1 if Foreshard has less than 0.3 of PostgreSQL's rate.
"""
import argparse
import concurrent.futures
import contextlib
import os
import random
import re
import statistics
import subprocess
import sys
import time
import types

import psycopg
from measuring import output_of, work_folder
from postgres import BIN, USER, Postgres
from program import reserve_port
from serving import conninfo

JOB = """CREATE TABLE t (id BIGINT, amount BIGINT) WITH (path = 't.csv');
    CREATE MATERIALIZED VIEW accounts AS SELECT id, sum(amount) AS balance FROM t GROUP BY id"""
BATCHES_A_SECOND = 20


class Contender:
    """Subclasses add 1 to the balances of some keys in add()."""

    def __init__(self, address, keys):
        while subprocess.call([BIN / "pg_isready", "-qd", address]):
            time.sleep(0.1)
        self.address, self.total = address, keys
        self.db = psycopg.connect(address, autocommit=True)

    def await_total(self):
        end = time.monotonic() + 120
        while self.db.execute("SELECT sum(balance) FROM accounts").fetchone() != (self.total,):
            assert time.monotonic() < end, "the balances lack updates"
            time.sleep(0.1)

    def measure(self, options, mode):
        """Lookups and updates a second, and the seconds until all updates were visible."""
        script = (f"\\set id random(0, {options.keys - 1})\n"
                  "SELECT balance FROM accounts WHERE id = :id \\gset\n")
        before, begin = self.total, time.monotonic()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            report = pool.submit(output_of, BIN / "pgbench", "-n", "-f-", f"-M{mode}",
                                 f"-c{options.clients}", f"-T{options.seconds}", self.address,
                                 input=script)
            while not report.done():
                keys = random.sample(range(options.keys), options.rate // BATCHES_A_SECOND)
                self.add(keys)
                self.total += len(keys)
                time.sleep(max(0, begin + (self.total - before) / options.rate - time.monotonic()))
        end = time.monotonic()
        self.await_total()
        return (float(re.search(r"tps = ([\d.]+)", report.result())[1]),
                (self.total - before) / (end - begin), time.monotonic() - end)


class Foreshard(Contender):
    def __init__(self, options, cleanups):
        folder, port = work_folder(cleanups), reserve_port()
        self.input = cleanups.enter_context(open(folder / "t.csv", "w", buffering=1))
        self.input.write("id,amount\n")
        self.add(range(options.keys))
        engine = cleanups.enter_context(subprocess.Popen(
            [options.program, "run", "--data", "data", "--query", JOB, "--follow", "--pg-listen",
             f"127.0.0.1:{port}"], cwd=folder))
        cleanups.callback(engine.kill)
        super().__init__(conninfo(port), options.keys)

    def add(self, keys):
        self.input.write("".join(f"{key},1\n" for key in keys))


class PostgreSQL(Contender):
    def __init__(self, options, cleanups):
        server = Postgres(types.SimpleNamespace(addClassCleanup=cleanups.callback))
        server.stop()
        server.process = subprocess.Popen([*server.process.args, "--shared_buffers=512MB"],
                                          user=USER, cwd="/", stderr=subprocess.DEVNULL)
        super().__init__(server.conninfo, options.keys)
        self.db.execute(f"""CREATE TABLE accounts WITH (fillfactor = 90) AS
            SELECT id::bigint, 1::bigint AS balance FROM generate_series(0, {options.keys - 1}) id;
            ALTER TABLE accounts ADD PRIMARY KEY (id)""")
        self.db.execute("VACUUM ANALYZE accounts")

    def add(self, keys):
        self.db.execute("UPDATE accounts SET balance = balance + 1 WHERE id = ANY(%s::bigint[])",
                        [str(set(keys))])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    for name, default in dict(keys=1_000_000, rate=10_000, clients=4, seconds=3, rounds=3).items():
        parser.add_argument(f"--{name}", type=int, default=default)
    options, lookups, modes = parser.parse_args(), {}, ("simple", "extended", "prepared")
    for kind in Foreshard, PostgreSQL:
        with contextlib.ExitStack() as cleanups:
            server = kind(options, cleanups)
            server.await_total()
            for mode in modes:
                rounds = [server.measure(options, mode) for _ in range(options.rounds)]
                lookups[kind, mode], updates, lag = map(statistics.median, zip(*rounds))
                print(f"{kind.__name__:10} {mode:8} {lookups[kind, mode]:9,.0f} lookups/s, "
                      f"{updates:,.0f} updates/s, all summed {lag:.2f} s later", flush=True)
    ratios = {mode: lookups[Foreshard, mode] / lookups[PostgreSQL, mode] for mode in modes}
    print("Foreshard / PostgreSQL:", ", ".join(f"{mode} {ratios[mode]:.2f}" for mode in modes))
    return min(ratios.values()) < 0.3


if __name__ == "__main__":
    sys.exit(main())
