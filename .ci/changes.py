"""Finds what has changed, and the suites that `./dev test` skips but the change needs.

Usage, in the repository's root: changes.py base | suites | needs
`base` prints the commit, or nothing if it is unknown. `suites` prints the most relevant first.
`needs` prints which of kafka, lint, parquet and postgres the suites and the changed files need.
"""
import collections
import fnmatch
import itertools
import os
import pathlib
import re
import subprocess
import sys

# A longer pause between two commits ends a series of them.
SERIES_GAP_SECONDS = 3 * 3600
SERIES_COMMITS_MAX = 500

SEEDS = "engine/simulation/*"
ONE_PROCESS = "e2e/* operators/*"
CLUSTERS = "cluster/tst_cluster* cluster/tst_whole_story* cluster/partitions/tst_partitions.*"
EVERYTHING = "*"
# The first pattern that matches a changed file applies. It names suites by their paths in tests/.
LAYERS = {
    "docs/*": "docs/* sql/tst_sql_docs*",
    "*.md": "",
    "LICENSE": "",
    ".ci/unlinted.txt": "",
    "tests/*_tests.txt": "",
    ".c*": "lint/*",
    "dev": "lint/*",
    "installer/*": "connectors/tst_units* cluster/tst_kubernetes*",
    "engine/storage/*": f"{SEEDS} {ONE_PROCESS} compatibility/* {CLUSTERS}",
    "engine/query/operator/*": f"{SEEDS} operators/* e2e/*operators* e2e/tst_aggregates*",
    "engine/query/state/*": f"{SEEDS} large_state/* compatibility/* sql/tst_disk_bounds*",
    "engine/query/*": "engine/query/* sql/* pgwire/tst_dashboard_sql* pgwire/tst_pg_types* "
                      "compatibility/tst_released_directories*",
    "engine/connectors/parquet/*": "*parquet*",
    "engine/connectors/postgres/*": "connectors/databases/* *postgres*",
    "engine/connectors/broker/*": "*kafka* *nats* *broker* cluster/partitions/*",
    "engine/connectors/*": "connectors/* e2e/tst_sinks* e2e/tst_bad_input* sql/tst_sql_sinks*",
    "engine/dataflow/*": f"{SEEDS} {ONE_PROCESS} sql/tst_stage_faults* cluster/tst_shuffles* "
                         f"{CLUSTERS}",
    "engine/control/*": f"{SEEDS} engine/control/* e2e/* {CLUSTERS}",
    "engine/cluster/*": f"{SEEDS} engine/cluster/* cluster/* compatibility/*",
    "engine/forecast/*": "engine/forecast/* app/model/* *model* *autoscale* e2e/tst_predictor*",
    "engine/job/*": f"{SEEDS} cluster/changes/* compatibility/* *reprocess* sql/tst_job_edits*",
    "engine/simulation/*": SEEDS,
    "engine/server/catalog/*": "pgwire/* compatibility/* app/console/*",
    "engine/server/pgwire/*": "pgwire/*",
    "engine/server/tables/*": "pgwire/* compatibility/*",
    "engine/server/views/*": "pgwire/*",
    "engine/server/sql/*": "sql/* connectors/databases/*",
    "engine/server/backup/*": "*backup* *restore* compatibility/*",
    "engine/server/*": "cluster/* compatibility/* e2e/tst_ctl*",
    "app/bench/*": "app/bench/* sql/tst_nexmark*",
    "app/cli/cluster/*": "cluster/* compatibility/*",
    "app/console/*": "app/console/* ui/* desktop/*",
    "app/*": "app/* e2e/* docs/* compatibility/*",
    "resources/nexmark/*": "app/bench/* sql/tst_nexmark*",
    "resources/*": "app/* ui/*",
    "ui/*": "app/console/* ui/* desktop/*",
    "tests/support/*": "ui/* app/* engine/*",
    "tests/CMakeLists.txt": EVERYTHING,
}
# How a suite's path or text shows a download. `./dev test` skips the tests that need one.
DOWNLOADS = {"kafka": r"tst_kafka|from kafka_|\bKafka[A-Z(]|import .*\bKafka",
             "parquet": r"parquet_peers|tst_\w*parquet"}


def git(*arguments: str) -> str:
    """The output, which is empty after a failure."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else ""


def files_since(base: str) -> list[str]:
    names = (git("diff", "--name-only", "--no-renames", "-z", base) + "\0"
             + git("ls-files", "--others", "--exclude-standard", "-z"))
    return sorted(set(names.split("\0")) - {""})


def commit_before_series() -> str:
    log = git("log", "--first-parent", f"-{SERIES_COMMITS_MAX}", "--format=%H %ct")
    for (_, later), (commit, earlier) in itertools.pairwise(map(str.split, log.splitlines())):
        if int(later) - int(earlier) >= SERIES_GAP_SECONDS:
            return commit
    return ""


def find_base() -> str:
    """The commit with which the change is compared; empty if it is unknown."""
    if given := os.environ.get("FORESHARD_BASE"):
        return git("rev-parse", "--verify", f"{given}^{{commit}}") or sys.exit(
            f"FORESHARD_BASE: {given} is not a commit here: fetch it, or unset the variable")
    upstream = git("merge-base", "HEAD", "@{upstream}")
    return upstream if upstream and files_since(upstream) else commit_before_series()


def changed_files() -> list[str] | None:
    """None: unknown."""
    base = find_base()
    return files_since(base) if base else None


class Suites:
    """The suites of a checkout, by the names that ctest uses."""

    def __init__(self, root: pathlib.Path) -> None:
        tests = root / "tests"
        self.texts = {str(path.relative_to(tests)): path.read_text() for path in tests.rglob("*")
                      if path.suffix in (".py", ".cpp")}
        self.paths = {pathlib.Path(path).stem: path for path in self.texts
                      if pathlib.Path(path).name.startswith("tst_")}
        self.slow = [line for line in (tests / "slow_tests.txt").read_text().splitlines()
                     if not line.startswith("#")]
        for name in self.slow:
            self.paths.setdefault(name, self.paths.get(name.removesuffix("_serial"),
                                                       SEEDS.replace("*", name)))

    def uses(self, name: str, download: str) -> bool:
        path = self.paths[name]
        return bool(path.endswith(".py") and not path.startswith("lint/")
                    and re.search(DOWNLOADS[download], f"{path} {self.texts[path]}"))

    def importers(self, helper: str) -> list[str]:
        """The Python file, and those that import it directly or not."""
        found = [helper]
        for path in found:
            module = re.escape(pathlib.Path(path).stem)
            statement = re.compile(rf"^\s*(from|import) {module}\b", re.MULTILINE)
            found += [other for other, text in self.texts.items()
                      if other not in found and other.endswith(".py") and statement.search(text)]
        return found

    def patterns_for(self, changed: str) -> list[str]:
        for pattern, suites in LAYERS.items():
            if fnmatch.fnmatch(changed, pattern):
                return suites.split()
        if not changed.startswith("tests/"):
            return [EVERYTHING]
        path = changed.removeprefix("tests/")
        if path.endswith(".py"):
            return self.importers(path)
        return [path] if path in self.paths.values() else [path.split("/")[0] + "/*"]

    def needed_for(self, changed: list[str] | None) -> list[str]:
        """Changed suites come first, and then those that the most changed files select."""
        skipped = [name for name in sorted(self.paths) if name in self.slow
                   or any(self.uses(name, download) for download in DOWNLOADS)]
        if changed is None:
            return skipped
        votes: collections.Counter[str] = collections.Counter()
        for file in changed:
            patterns = self.patterns_for(file)
            votes.update(name for name in skipped
                         if any(fnmatch.fnmatch(self.paths[name], one) for one in patterns))
        edited = {file.removeprefix("tests/") for file in changed}
        return sorted(votes, key=lambda name: (self.paths[name] not in edited, -votes[name], name))

    def needs_of(self, changed: list[str] | None) -> list[str]:
        names = self.needed_for(changed)
        files = ["parquet"] if changed is None else changed
        needs = {"kafka": any(self.uses(name, "kafka") for name in names),
                 "lint": any(not file.endswith(".md") for file in files),
                 "parquet": any(self.uses(name, "parquet") for name in names)
                 or any("parquet" in file for file in files),
                 "postgres": "tst_postgres_versions" in names}
        return [need for need, is_needed in needs.items() if is_needed]


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["base"]:
            print(find_base())
        case ["suites"]:
            print(*Suites(pathlib.Path()).needed_for(changed_files()))
        case ["needs"]:
            print(*Suites(pathlib.Path()).needs_of(changed_files()))
        case _:
            sys.exit(__doc__)
