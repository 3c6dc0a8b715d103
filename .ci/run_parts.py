"""Runs ctest's suites one by one, so that a long run can stop between them and be resumed.

Arguments that are not listed here select suites, as for ctest.
"""
import argparse
import concurrent.futures
import hashlib
import json
import math
import os
import pathlib
import re
import subprocess
import sys
import threading
import time
from typing import Iterable, NamedTuple

SANITIZER_FINDING = re.compile(rb"(ERROR|WARNING): [A-Za-z]+Sanitizer:|runtime error:")
# With other values, a suite runs other tests.
SWITCHES = ("FORESHARD_NO_JAVA", "FORESHARD_PARQUET", "FORESHARD_POSTGRES_VERSIONS",
            "FORESHARD_THOROUGH")


class Suite(NamedTuple):
    name: str
    command: list[str]
    runs_alone: bool


def list_suites(ctest: list[str], selection: list[str]) -> list[Suite]:
    """Those that ctest starts first come first."""
    listed = subprocess.check_output([*ctest, "--show-only=json-v1", *selection], text=True)
    suites = []
    for test in json.loads(listed[listed.index("{"):])["tests"]:
        properties = {one["name"]: one["value"] for one in test.get("properties", [])}
        suite = Suite(test["name"], test.get("command", []), properties.get("RUN_SERIAL", False))
        suites.append((-properties.get("COST", 0), suite))
    return [suite for _, suite in sorted(suites)]


def versions_of(paths: Iterable[pathlib.Path]) -> list[tuple[str, int, int]]:
    return sorted((str(path), path.stat().st_size, path.stat().st_mtime_ns)
                  for path in paths if os.path.isfile(path))


class Run:
    def __init__(self, ctest: list[str], build: pathlib.Path, deadline: float) -> None:
        self.ctest, self.build, self.deadline = ctest, build, deadline
        self.record = build / "Testing/passed"
        self.record.mkdir(parents=True, exist_ok=True)
        helpers = [path for path in pathlib.Path("tests").rglob("*.py")
                   if not path.name.startswith("tst_")]
        self.shared = (versions_of([*build.glob("bin/*"), *helpers]),
                       [os.environ.get(name) for name in SWITCHES])
        self.printing = threading.Lock()

    def stamp_of(self, suite: Suite) -> str:
        inputs = self.shared, suite.command, versions_of(map(pathlib.Path, suite.command))
        return hashlib.sha256(repr(inputs).encode()).hexdigest()

    def has_passed(self, suite: Suite) -> bool:
        record = self.record / suite.name
        return record.exists() and record.read_text() == self.stamp_of(suite)

    def has_findings_since(self, start: float) -> bool:
        return any(path.stat().st_mtime >= start - 1 and SANITIZER_FINDING.search(path.read_bytes())
                   for path in self.build.glob("reports/*"))

    def run(self, suite: Suite) -> str:
        """Returns "passed", "failed" or "not started"."""
        start = time.time()
        if start >= self.deadline:
            return "not started"
        (self.record / suite.name).unlink(missing_ok=True)
        done = subprocess.run([*self.ctest, "-R", f"^{suite.name}$"], stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              errors="replace")
        outcome = "failed" if done.returncode else "passed"
        # A finding fails the whole run afterwards, and does not name its suite.
        if outcome == "passed" and not self.has_findings_since(start):
            (self.record / suite.name).write_text(self.stamp_of(suite))
        with self.printing:
            print(done.stdout if done.returncode else "", end="")
            print(f"{suite.name:.<50} {outcome} in {time.time() - start:.0f} s", flush=True)
        return outcome

    def run_all(self, suites: list[Suite], jobs: int) -> dict[str, str]:
        outcomes: dict[str, str] = {}
        for alone in False, True:
            group = [suite for suite in suites if suite.runs_alone == alone]
            with concurrent.futures.ThreadPoolExecutor(1 if alone else jobs) as pool:
                outcomes.update(zip((suite.name for suite in group), pool.map(self.run, group)))
        return outcomes


def parse_part(text: str) -> slice:
    number, count = map(int, text.split("/"))
    if not 1 <= number <= count:
        raise ValueError(text)
    return slice(number - 1, None, count)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("preset")
    parser.add_argument("build", type=pathlib.Path)
    parser.add_argument("-j", type=int, default=1, help="suites that run at once")
    parser.add_argument("-C", default="", help="ctest's configuration")
    parser.add_argument("--resume", action="store_true",
                        help="skip the suites that have passed with the same programs")
    parser.add_argument("--minutes", type=float, default=math.inf,
                        help="start no suite after this time")
    parser.add_argument("--part", type=parse_part, default=slice(None), metavar="K/N",
                        help="run the K-th of N parts")
    parser.add_argument("--only", nargs="*", help="run these suites, in this order")
    options, selection = parser.parse_known_args()
    ctest = ["ctest", "--preset", options.preset, *(["-C", options.C] if options.C else [])]
    suites = list_suites(ctest, selection)
    if options.only is not None:
        suites = [suite for name in options.only for suite in suites if suite.name == name]
    if not suites:
        sys.exit("no suite matches the selection: see `ctest -N` for their names")
    chosen = {suite.name for suite in sorted(suites)[options.part]}
    run = Run(ctest, options.build, time.time() + 60 * options.minutes)
    pending = [suite for suite in suites
               if suite.name in chosen and not (options.resume and run.has_passed(suite))]
    outcomes = run.run_all(pending, options.j)
    names = {kind: [name for name, outcome in outcomes.items() if outcome == kind]
             for kind in ("passed", "failed", "not started")}
    print("Suites: " + ", ".join(f"{len(names[kind])} {kind}" for kind in names)
          + f", {len(chosen) - len(pending)} passed earlier")
    if names["failed"]:
        print("Failed:", *names["failed"])
    if names["not started"]:
        print("The time was up; repeat the command with --resume to run:", *names["not started"])
    return 1 if names["failed"] else 0


if __name__ == "__main__":
    sys.exit(main())
