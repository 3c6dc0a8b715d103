"""Lints every source file that is not listed in .ci/unlinted.txt.

Usage: lint.py ROOT BUILD_FOLDER JOBS [--bounded] [--changed]. `./dev lint` installs the tools and
builds first.
A check that passed is recorded under a hash of its inputs, and is skipped until they change.
"""
import concurrent.futures
import hashlib
import os
import pathlib
import subprocess
import sys
import threading
from typing import Iterator

from changes import changed_files
from lint_check import Check
from tidy_units import tidy_checks

EXEMPTIONS = pathlib.Path(".ci/unlinted.txt")
# The static analyzer allocates heavily, and is faster with huge pages.
ALLOCATOR = {"LD_PRELOAD": "libjemalloc.so.2", "MALLOC_CONF": "thp:always"}


def project_files() -> Iterator[str]:
    for folder, children, names in os.walk("."):
        if folder == ".":
            children[:] = [name for name in children if name not in (".git", ".cache", "build")
                           and not name.startswith("build-")]
        yield from (os.path.normpath(os.path.join(folder, name)) for name in names)


def new_files() -> list[str]:
    exempt = {line for line in EXEMPTIONS.read_text().splitlines() if not line.startswith("#")}
    present = set(project_files())
    if missing := sorted(exempt - present):
        sys.exit(f"lint: {EXEMPTIONS} lists files that were moved or deleted: update or remove "
                 f"their lines: {', '.join(missing)}")
    return sorted(present - exempt)


def is_shell_script(path: str) -> bool:
    if pathlib.Path(path).suffix:
        return path.endswith(".sh")
    with open(path, "rb") as file:
        first = file.readline(200).strip()
    return first.startswith(b"#!") and first.endswith(b"sh")


def text_checks(files: list[str]) -> Iterator[Check]:
    """The checks that need no compiler flags."""
    python = [path for path in files if path.endswith(".py")]
    for command, paths in (
            ("clang-format --dry-run -Werror",
             [path for path in files if path.endswith((".c", ".cpp", ".h"))]),
            ("flake8 --max-line-length=100", python),
            ("mypy --strict --cache-dir=/dev/null",
             [path for path in python if not path.startswith("tests/")]),
            ("shellcheck", [path for path in files if is_shell_script(path)])):
        if paths:
            yield Check(command, command.split() + paths, [".clang-format", *paths])


def cache_folder() -> pathlib.Path:
    home = os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache"
    folder = pathlib.Path(home) / "foreshard-lint"
    folder.mkdir(parents=True, exist_ok=True)
    return folder


class Runner:
    def __init__(self, checks: list[Check], cache: pathlib.Path) -> None:
        self.cache = cache
        self.versions = {tool: subprocess.check_output([tool, "--version"])
                         for tool in {check.command[0] for check in checks}}
        self.locks = {check.precompile: threading.Lock() for check in checks}
        self.precompiled: set[tuple[str, ...]] = {()}

    def precompile(self, command: tuple[str, ...]) -> None:
        """Runs once per lint run, because the system's headers may have changed."""
        with self.locks[command]:
            if command not in self.precompiled:
                # After a failure, the checks run without these headers and report the error.
                pathlib.Path(command[-1]).unlink(missing_ok=True)
                subprocess.run(command, capture_output=True, env={**os.environ, **ALLOCATOR})
                self.precompiled.add(command)

    def stamp(self, check: Check) -> pathlib.Path:
        digest = hashlib.sha256(self.versions[check.command[0]])
        digest.update("\0".join(check.command).replace(os.getcwd(), "").encode())
        for path in check.inputs:
            digest.update(hashlib.sha256(pathlib.Path(path).read_bytes()).digest())
        return self.cache / digest.hexdigest()

    def run(self, check: Check) -> str:
        """Returns "cached", "passed" or "failed"."""
        stamp = self.stamp(check)
        if stamp.exists():
            return "cached"
        self.precompile(check.precompile)
        allocator = ALLOCATOR if check.command[0].startswith("clang-tidy") else {}
        done = subprocess.run(check.command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, errors="replace", env={**os.environ, **allocator})
        if "-include-pch" in check.command and "Error while processing" in done.stdout:
            # A concurrent run replaces the precompiled headers, and a source may clash with them.
            at = check.command.index("-include-pch")
            return self.run(check._replace(command=check.command[:at] + check.command[at + 2:]))
        if done.returncode != 0:
            print(f"--- {check.name} failed\n{done.stdout}", flush=True)
            return "failed"
        stamp.touch()
        return "passed"


def main(root: str, build: str, jobs: str, *options: str) -> int:
    os.chdir(root)
    files = new_files()
    changed = changed_files() if "--changed" in options else None
    # The other linters take seconds for all files.
    tidied = [path for path in files
              if changed is None or path in changed or ".clang-tidy" in changed]
    checks = [*text_checks(files),
              *tidy_checks(tidied, pathlib.Path(build), bounded="--bounded" in options)]
    with concurrent.futures.ThreadPoolExecutor(int(jobs)) as pool:
        outcomes = list(pool.map(Runner(checks, cache_folder()).run, checks))
    print("lint: " + ", ".join(f"{outcomes.count(outcome)} {outcome}"
                               for outcome in ("passed", "cached", "failed")))
    return 1 if "failed" in outcomes else 0


if __name__ == "__main__":
    valid = len(sys.argv) >= 4 and set(sys.argv[4:]) <= {"--bounded", "--changed"}
    sys.exit(main(*sys.argv[1:]) if valid else __doc__)
