"""Writes a postgres-cdc job with a released program, for tst_released_postgres.

Usage: PYTHONPATH=../operators:../connectors write_postgres_job.py FORESHARD ARCHIVE.tar.xz

A server's files fit only one version of PostgreSQL, so the archive has none. Beside the data
directory `data` and `job.sql`, it has `server.json`: statements that give a new server the same
tables, publication and slot, and a log that ends after the job's position.
"""
import json
import os
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import unittest

from postgres import BIN
from postgres_source import logical_server

TABLES = """CREATE TYPE stage AS ENUM ('open', 'paid');
    CREATE TABLE customers (id int PRIMARY KEY, name text, tags text[]);
    CREATE TABLE orders (id int PRIMARY KEY, customer int, total numeric(9, 2), stage stage);
    INSERT INTO customers SELECT i, 'c' || i, '{a,b}' FROM generate_series(0, 4) i;
    INSERT INTO orders SELECT i, i % 5, i * 1.25, 'open' FROM generate_series(1, 40) i"""
CHANGES = """UPDATE orders SET stage = 'paid' WHERE id % 3 = 0; DELETE FROM orders WHERE id > 35;
    INSERT INTO customers VALUES (5, 'c5')"""
# The port comes from PGPORT, because the job stores its address.
SOURCE = "WITH (connector = 'postgres-cdc', url = 'postgres://test@127.0.0.1/postgres')"
JOB = f"""CREATE TABLE customers {SOURCE[:-1]}, insert_only = 'true');
CREATE TABLE orders {SOURCE};
SELECT name, stage, count(*) AS n, sum(total) AS total
FROM orders JOIN customers ON customers.id = customer GROUP BY name, stage
"""
NEXT_LOG_SEGMENT = "SELECT pg_create_restore_point('gap'), pg_switch_wal()"


class ServerOwner(unittest.TestCase):
    """Its class cleanups stop the server."""


def write_job(program: pathlib.Path, folder: pathlib.Path) -> None:
    server = logical_server(ServerOwner)
    (folder / "job.sql").write_text(JOB)
    # The position must follow these transactions in the log of any new server too.
    for _ in range(2):
        server.sql(NEXT_LOG_SEGMENT)
    for transaction in TABLES, CHANGES:
        server.sql(transaction)
        subprocess.run([program, "run", "--data", "data", "--sql", "job.sql", "--until-end",
                        "--predictor", "off", "--nodes", "1", "--shards", "2"], cwd=folder,
                       env={**os.environ, "PGPORT": str(server.port)}, check=True)
    schema = subprocess.check_output([BIN / "pg_dump", "-s", server.conninfo], text=True)
    publication = [line for line in schema.splitlines() if " PUBLICATION " in line
                   and not line.startswith("--")]
    slots = [f"SELECT pg_create_logical_replication_slot('{name}', 'pgoutput')"
             for name in server.sql("SELECT slot_name FROM pg_replication_slots").split()]
    (folder / "server.json").write_text(
        json.dumps([TABLES, *publication, *slots, CHANGES, *[NEXT_LOG_SEGMENT] * 3], indent=1))


def main(program: str, archive: str) -> None:
    with tempfile.TemporaryDirectory() as scratch, tarfile.open(archive, "w:xz") as tar:
        try:
            write_job(pathlib.Path(program).resolve(), pathlib.Path(scratch))
        finally:
            ServerOwner.doClassCleanups()
        tar.add(scratch, ".")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
