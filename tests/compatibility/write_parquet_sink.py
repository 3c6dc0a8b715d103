"""Usage: write_parquet_sink.py FORESHARD ARCHIVE. Stores a Parquet sink with its data directory,
after a kill: 100 rows are in files, and 100 are only staged."""
import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile
import time

from parquet_peers import orders, write_file

JOB = """CREATE TABLE t WITH (path = 'in', format = 'parquet');
CREATE TABLE days WITH (path = 'days.csv');
CREATE TABLE o WITH (path = 'out', format = 'parquet', partition_by = 'shop', rotate = '1h');
INSERT INTO o SELECT * FROM t;
CREATE MATERIALIZED VIEW latest AS SELECT max(day) AS day FROM days;
"""


def send_orders(folder, first):
    numbers = range(first, first + 100)
    write_file(folder / f"in/{first}.parquet", orders(numbers) | {"ns": [[n] for n in numbers]})


def staged_rows(program, endpoint):
    done = subprocess.run([program, "ctl", "--connect", endpoint, "status", "--json"],
                          capture_output=True, check=False)
    return json.loads(done.stdout)["sink"]["rows"] if done.returncode == 0 else 0


def record(program, folder):
    (folder / "job.sql").write_text(JOB)
    (folder / "days.csv").write_text("day\n9 Jan 2026\n")
    run = [program, "run", "--data", "data", "--sql", "job.sql", "--predictor", "off"]
    send_orders(folder, 0)
    subprocess.run([*run, "--until-end", "--shards", "2"], cwd=folder, check=True)
    send_orders(folder, 100)
    endpoint = f"ipc://{folder}/engine"
    with subprocess.Popen([*run, "--listen", endpoint], cwd=folder) as engine:
        while staged_rows(program, endpoint) < 100:
            if engine.poll() is not None:
                sys.exit("the engine has ended")
            time.sleep(0.2)
        engine.kill()


def main(program, path):
    with tempfile.TemporaryDirectory() as folder, tarfile.open(path, "w:xz") as archive:
        record(pathlib.Path(program).resolve(), pathlib.Path(folder))
        archive.add(folder, ".")


if __name__ == "__main__":
    main(*sys.argv[1:])
