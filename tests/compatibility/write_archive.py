"""Writes data directories with a released program, for tst_released_directories.

Usage: write_archive.py FORESHARD ARCHIVE.tar.xz [CASE...]

A case is a folder with the data directory `d`, the input `in.csv`, the flags `args`, and the
`results.csv` of an uninterrupted run. `sink.count` has the number of lines that its sink must end
with, and `partial` marks a stream whose start retention has removed. `NAME.view` has the results
of a further view of a SQL job.
"""
import dataclasses
import pathlib
import random
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time

ROWS = 3000
STREAM = "--source csv:in.csv --key customer --nodes 2 --shards 4 --policy fixed:200"
QUIET = ["--predictor", "off", "--until-end"]
SINK = "--value total --sink jsonl:out.jsonl"
# Windows, top-N, a join, OVER, an append-only view and a changing one.
PIPELINE = """CREATE TABLE orders (at TIMESTAMP, customer TEXT, region TEXT, item TEXT,
    total DECIMAL(10, 2), WATERMARK FOR at AS at - INTERVAL '1' SECOND) WITH (uri = 'csv:in.csv');
CREATE VIEW minutes AS
    SELECT customer, window_end, count(DISTINCT item) AS items, sum(total) AS total
    FROM hop(orders, at, INTERVAL '1' MINUTE, INTERVAL '2' MINUTE)
    GROUP BY customer, window_start, window_end;
CREATE VIEW best AS SELECT * FROM (
    SELECT *, row_number() OVER (PARTITION BY customer ORDER BY total DESC, window_end) AS place
    FROM minutes) ranked WHERE place <= 3;
CREATE VIEW visits AS SELECT customer, count(*) AS orders
    FROM session(orders, at, INTERVAL '20' SECOND) GROUP BY customer, window_start, window_end;
CREATE MATERIALIZED VIEW summary AS
    SELECT items, count(*) AS pairs, max(total) AS most, sum(orders) AS orders
    FROM best JOIN visits USING (customer) GROUP BY items;
CREATE MATERIALIZED VIEW recent AS SELECT at, sum(total) OVER (
    PARTITION BY item ORDER BY at ROWS BETWEEN 2 PRECEDING AND CURRENT ROW) AS total FROM orders;
"""


@dataclasses.dataclass
class Case:
    flags: str
    killed: bool = False
    first_run: str = ""  # flags of the archived run only
    command: str = ""  # for `ctl`, before the archived run is killed
    sql: str = ""  # replaces STREAM
    views: tuple[str, ...] = ()  # besides the first


CASES = {
    "finished": Case("--value total"),
    "killed-with-sink": Case(SINK, killed=True),
    "trimmed": Case("--value total --retain-bytes 50000 --segment-bytes 16384",
                    first_run="--rate 1000"),
    "trimmed-killed": Case(f"{SINK} --retain-bytes 20000 --segment-bytes 16384", killed=True),
    "moved-csv-sink": Case("--value total --sink csv:out.csv?mode=immediate", killed=True,
                           first_run="--drill move:150"),
    "few-keys": Case(f"{SINK} --key region", killed=True),
    "no-value": Case("", killed=True),
    "by-class": Case("--value total --routing class", killed=True),
    "dead-letters": Case(f"{SINK} --operator aggregate?poison=throw:c40", killed=True),
    "standard-input": Case("--value total --source csv:-", killed=True),
    "compressed": Case("--value total --compress --segment-bytes 16384", first_run="--rate 2000"),
    "windows-killed": Case("--time at --agg count,sum(total),distinct(item),last(item) "
                           "--operator window:sliding?size=2m&every=1m&lateness=2s", killed=True),
    "merged-killed": Case("--source csv:in*.csv --time at --value total --sink jsonl:out.jsonl "
                          "--sink sqlite:out.db --operator window:tumbling?size=1m", killed=True),
    "row-files-killed": Case("--time at --key item --agg count --shards 1 --segment-bytes 16384 "
                             "--operator window:sliding?size=20s&every=300ms", killed=True),
    "savepoint-killed": Case(SINK, killed=True, first_run="--listen ipc://ctl",
                             command="savepoint create 0 early"),
    "pipeline-killed": Case("--sql job.sql --nodes 2 --shards 2 --policy fixed:200", killed=True,
                            sql=PIPELINE, views=("recent",)),
    "sessions": Case("--time at --value total --members 3 "
                     "--operator window:session?gap=20s&lateness=5s"),
}


def input_text() -> str:
    chance = random.Random(1)
    lines = ["at,customer,region,item,total"]
    for n in range(ROWS):
        customer = 40 if n % 400 == 7 else int(chance.paretovariate(0.7)) % 40
        total = "none" if n % 1000 == 500 else str(chance.randrange(4000) / 4)
        lines.append(f"{1772359200000 + 250 * n},c{customer},r{n % 2},i{n % 30},{total}")
    return "\n".join(lines) + "\n"


def arguments_of(case: Case) -> list[str]:
    own = case.flags.split()
    stream = [] if case.sql else STREAM.split()
    kept = [word for pair in zip(stream[::2], stream[1::2]) if pair[0] not in own for word in pair]
    return kept + own


def run(program: str, folder: pathlib.Path, flags: list[str], killed: bool,
        command: str = "") -> None:
    with open(folder / "in.csv") as stream:
        engine = subprocess.Popen([program, "run", "--data", "d", *flags, *QUIET], cwd=folder,
                                  stdin=stream)
    if killed:
        time.sleep(1)
        if command:
            subprocess.run([program, "ctl", "--connect", "ipc://ctl", *command.split()], cwd=folder,
                           check=True)
        time.sleep(1.5)
        engine.kill()
    if engine.wait() != (-9 if killed else 0):
        sys.exit(f"write {folder.name}: the engine ended with {engine.returncode}: see its message")


def write_case(program: str, folder: pathlib.Path, case: Case) -> None:
    reference = folder / "reference"
    reference.mkdir(parents=True)
    arguments = arguments_of(case)
    for place in (folder, reference):
        (place / "in.csv").write_text(input_text())
        if case.sql:
            (place / "job.sql").write_text(case.sql)
    (folder / "args").write_text("\n".join(arguments) + "\n")
    run(program, reference, arguments, killed=False)
    (folder / "results.csv").write_bytes(
        subprocess.check_output([program, "results", "--data", reference / "d"]))
    for view in case.views:
        (folder / f"{view}.view").write_bytes(subprocess.check_output(
            [program, "results", "--data", reference / "d", "--view", view]))
    for sink in (reference / "out.jsonl", reference / "out.csv"):
        if sink.exists():
            (folder / "sink.count").write_text(f"{len(sink.read_bytes().splitlines())}\n")
    shutil.rmtree(reference)
    if "--retain-bytes" in arguments:
        (folder / "partial").touch()
    pace = ["--rate", "600"] if case.killed else []
    run(program, folder, arguments + pace + case.first_run.split(), case.killed, case.command)


def main(program: str, archive: str, *names: str) -> None:
    with tempfile.TemporaryDirectory() as scratch, tarfile.open(archive, "w:xz") as tar:
        for name in names or CASES:
            folder = pathlib.Path(scratch, name)
            write_case(str(pathlib.Path(program).resolve()), folder, CASES[name])
            tar.add(folder, name)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
