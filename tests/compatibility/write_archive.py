"""Writes data directories with a released program, for tst_released_directories.

Usage: write_archive.py FORESHARD ARCHIVE.tar.xz [CASE...]

A case is a folder with the data directory `d`, the input `in.csv`, the flags `args`, and the
`results.csv` of an uninterrupted run. `sink.count` has the number of lines that its sink must end
with, and `partial` marks a stream whose start retention has removed. `NAME.view` has the results
of a further view of a SQL job, and `expected.json` the rows that SQLite computes for its outputs.
A case that reads JSON has `in.jsonl` instead of `in.csv`.

The archive of 096060b0 has views as `view.NAME.csv`, the flags of `rebuild` in `rebuild.args`, and
the rows of the query `table.sql` on `out.db` in `table.txt`.
"""
import json
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time

from archive_cases import CASES, ROWS, STREAM, Case, change_events, expected_rows, input_text

QUIET = ["--predictor", "off", "--until-end"]


def arguments_of(case: Case) -> list[str]:
    own = case.flags.split()
    stream = [] if case.sql else STREAM.split()
    kept = [word for pair in zip(stream[::2], stream[1::2]) if pair[0] not in own for word in pair]
    return kept + own


def wait_for_offset(ctl: list[str], folder: pathlib.Path, offset: int) -> None:
    """Also waits for a checkpoint, so that the case has stored state."""
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        done = subprocess.run([*ctl, "status", "--json"], cwd=folder, capture_output=True)
        status = json.loads(done.stdout) if done.returncode == 0 else None
        if (status and offset <= status["source"]["next_offset"] and not status["source"]["end"]
                and any(shard.get("last_checkpoint") for shard in status["shards"])):
            return
        time.sleep(0.05)
    sys.exit(f"write {folder.name}: the engine was not seen at offset {offset}: see its message")


def run(program: str, folder: pathlib.Path, flags: list[str], killed: bool,
        command: str = "") -> None:
    with open(next(folder.glob("in.*"))) as stream:
        engine = subprocess.Popen(
            [program, "run", "--data", "d", "--listen", "ipc://ctl", *flags, *QUIET], cwd=folder,
            stdin=stream)
    if killed:
        ctl = [program, "ctl", "--connect", "ipc://ctl"]
        try:
            if command:
                wait_for_offset(ctl, folder, ROWS // 5)
                subprocess.run([*ctl, *command.split()], cwd=folder, check=True)
            wait_for_offset(ctl, folder, ROWS // 2)
        finally:
            engine.kill()
    if engine.wait() != (-9 if killed else 0):
        sys.exit(f"write {folder.name}: the engine ended with {engine.returncode}: see its message")


def write_case(program: str, folder: pathlib.Path, case: Case) -> None:
    reference = folder / "reference"
    reference.mkdir(parents=True)
    arguments = arguments_of(case)
    for place in (folder, reference):
        if case.events:
            (place / "in.jsonl").write_text(change_events())
        else:
            (place / "in.csv").write_text(input_text())
        if case.sql:
            (place / "job.sql").write_text(case.sql)
    (folder / "args").write_text("\n".join(arguments) + "\n")
    if case.sql.count("CREATE TABLE") > 1:
        (folder / "rebuild.args").write_text("--source\norders\n")
    if case.expected:
        (folder / "expected.json").write_text(json.dumps(expected_rows(case)))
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
    if "--state-memory" in arguments and not any(folder.glob("d/state/*")):
        sys.exit(f"write {folder.name}: no state was spilled: give the case more state")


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
