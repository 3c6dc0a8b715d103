"""The archived data directories of released programs, and what must hold for each of them."""
import atexit
import collections
import contextlib
import csv
import functools
import hashlib
import io
import json
import os
import pathlib
import shutil
import sqlite3
import subprocess
import tempfile
import unittest
from typing import Any, Optional

from program import FLINK, PROGRAM, rows_of

RELEASED = pathlib.Path(__file__).resolve().with_name("released")
STAMP = "foreshard data format 6\n"


@functools.cache
def extracted(archive: str) -> pathlib.Path:
    """A folder with the archive's cases. Tests change only copies of them."""
    folder = pathlib.Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, folder)
    subprocess.run(["tar", "-xJf", RELEASED / f"{archive}.tar.xz", "-C", folder,
                    "--no-same-owner"], check=True)
    return folder


def cases_in(pattern: str) -> list[str]:
    """As "ARCHIVE/CASE"."""
    archives = [path.name.removesuffix(".tar.xz") for path in RELEASED.glob(f"{pattern}.tar.xz")]
    return sorted(f"{archive}/{path.parent.name}"
                  for archive in archives for path in extracted(archive).glob("*/args"))


def number_or_text(cell: Any) -> float | str | None:
    try:
        return float(cell)
    except ValueError:
        return str(cell) or None  # CSV prints NULL as an empty field


class ReleasedTest(unittest.TestCase):
    def unpack(self, case: str) -> None:
        """Makes a fresh copy of the case the current one."""
        archive, name = case.split("/")
        scratch = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, scratch)
        subprocess.run(["cp", "-a", extracted(archive) / name, scratch], check=True)
        self.folder, self.data = scratch / name, scratch / name / "d"
        self.input = next(self.folder.glob("in.*"))
        self.arguments = self.read("args").replace("--predictor\noff\n", "").splitlines()

    def call(self, *arguments: str, code: Optional[int] = 0, crash_at: str = "",
             **how: Any) -> subprocess.CompletedProcess[str]:
        crash = {"FORESHARD_CRASH_AT": crash_at} if crash_at else {}
        with open(self.input) as stream:
            done = subprocess.run([PROGRAM, *arguments, "--data", "d"], cwd=self.folder,
                                  stdin=stream, capture_output=True, text=True, timeout=120,
                                  env={**os.environ, **crash}, **how)
        if code is not None:
            self.assertEqual(done.returncode, code, f"{arguments}: {done.stderr}")
        return done

    def resume(self, **how: Any) -> subprocess.CompletedProcess[str]:
        return self.call("run", *self.arguments, "--until-end", "--adopt-source",
                         "--predictor", "off", **how)

    def files(self) -> dict[str, str]:
        """A digest of each file but the lock, which names its last holder."""
        return {str(path.relative_to(self.data)): hashlib.sha256(path.read_bytes()).hexdigest()
                for path in self.data.rglob("*") if path.is_file() and path.name != "LOCK"}

    def read(self, name: str) -> str:
        return (self.folder / name).read_text()

    def assert_resumes_exactly(self) -> None:
        self.call("verify")
        self.resume()
        self.assertEqual(self.read("d/FORMAT"), STAMP)
        self.call("verify")
        self.assertEqual(self.call("results").stdout, self.read("results.csv"))
        for view in *self.folder.glob("*.view"), *self.folder.glob("view.*.csv"):
            self.assertEqual(self.call("results", "--view", view.stem.removeprefix("view.")).stdout,
                             view.read_text())
        if (self.folder / "table.sql").exists():
            with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
                self.assertEqual(list(map(str, database.execute(self.read("table.sql")))),
                                 self.read("table.txt").splitlines())
        if (self.folder / "partial").exists():
            begin = self.call("rebuild", code=3).stderr.split("--from ")[1].split()[0]
            self.assertEqual(self.call("rebuild", "--from", begin).stdout.splitlines(),
                             self.input.read_text().splitlines()[int(begin):])
        else:
            flags = self.folder / "rebuild.args"
            source = flags.read_text().split() if flags.exists() else []
            self.assertEqual(self.call("rebuild", *source).stdout, self.input.read_text())
        if (self.folder / "sink.count").exists():
            self.assert_sink_is_exact()
        if (self.folder / "expected.json").exists():
            for output, rows in json.loads(self.read("expected.json")).items():
                self.assertCountEqual(
                    [tuple(map(number_or_text, row)) for row in self.rows_in(*output.split())],
                    map(tuple, rows), output)

    def rows_in(self, kind: str, name: str = "") -> list[Any]:
        """Of an output that `Case.expected` names, without the columns that a sink adds."""
        if kind in ("results", "view"):
            return rows_of(self.call("results", *(["--view", name] if name else [])).stdout)[1:]
        if kind == "file":
            rows = list(map(json.loads, self.read(name).splitlines()))
        else:
            with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
                database.row_factory = sqlite3.Row
                rows = list(map(dict, database.execute(f"SELECT * FROM {name}")))
        return [[row[column] for column in row if not column.startswith("_")] for row in rows]

    def assert_rows_count_up(self, rows: list[Any]) -> None:
        """Each record has one row, and the rows of a key count up in stream order."""
        self.assertEqual(len({row["offset"] for row in rows}), len(rows))
        counts: collections.Counter[str] = collections.Counter()
        sums = {}
        for row in sorted(rows, key=lambda row: int(row["offset"])):
            counts[row["key"]] += 1
            self.assertEqual(int(row["count"]), counts[row["key"]], row)
            sums[row["key"]] = float(row["sum"])
        results = csv.DictReader(io.StringIO(self.call("results").stdout))
        self.assertEqual(sums, {row["key"]: float(row["sum"]) for row in results})

    def assert_windows_are_the_results(self, rows: list[Any]) -> None:
        lines = self.call("results", "--format", "jsonl").stdout.splitlines()
        results = list(map(json.loads, lines))
        self.assertCountEqual([{name: row[name] for name in results[0]} for row in rows], results)

    def assert_rows_are_those_of_a_new_job(self, name: str, rows: list[Any]) -> None:
        def content(row: dict[str, Any]) -> str:
            return str([cell for cell in row.items()
                        if cell[0].lstrip("_") not in ("shard", "n", "i", "of", "crc")])
        fresh = shutil.copytree(self.folder, self.folder.with_name("fresh"),
                                ignore=shutil.ignore_patterns("d", "out.*"))
        if (fresh / "job.sql").exists():  # a new job has other defaults
            (fresh / "job.sql").write_text(f"{FLINK} SET on_error = 'skip'; {self.read('job.sql')}")
        subprocess.run([PROGRAM, "run", "--data", "d", *self.arguments, "--until-end",
                        "--predictor", "off"], cwd=fresh, check=True, capture_output=True)
        expected = map(json.loads, (fresh / name).read_text().splitlines())
        self.assertCountEqual(map(content, rows), map(content, expected))

    def assert_sink_is_exact(self, more_rows: int = 0) -> None:
        name = "out.jsonl" if (self.folder / "out.jsonl").exists() else "out.csv"
        lines = self.read(name).splitlines()
        self.assertEqual(len(lines), int(self.read("sink.count")) + more_rows)
        rows = list(map(json.loads, lines) if name == "out.jsonl" else csv.DictReader(lines))
        if "window_start" in rows[0] and "shard" in rows[0]:
            self.assert_windows_are_the_results(rows)
        elif "count" in rows[0]:
            self.assert_rows_count_up(rows)
        else:
            self.assert_rows_are_those_of_a_new_job(name, rows)
        if (self.folder / f"{name}.progress").exists() and not {"crc", "_crc"} & set(rows[0]):
            return  # a plain file has no checksums
        checked = subprocess.run([PROGRAM, "sink", "--verify", name], cwd=self.folder,
                                 capture_output=True, text=True)
        self.assertEqual(checked.returncode, 0, checked.stdout + checked.stderr)
