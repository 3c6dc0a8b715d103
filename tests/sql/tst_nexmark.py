"""Every Nexmark query equals SQLite's answer, through moves, splits, node failures and a kill.

FORESHARD_NEXMARK_EVENTS sets the number of events; FORESHARD_NEXMARK_QUERIES chooses queries.
"""
import collections
import json
import os
import shutil
import unittest

from nexmark_oracle import Oracle, value_of
from program import ROOT, THOROUGH, ProgramTest

EVENTS = int(os.environ.get("FORESHARD_NEXMARK_EVENTS", 15_000))
QUERIES = os.environ.get("FORESHARD_NEXMARK_QUERIES", "").split() or [f"q{n}" for n in range(23)]
FLAGS = ("--sql", "job.sql", "--nodes", "2", "--shards", "2")
# Other queries have the same kinds of state, or none, so only the thorough run gives these faults.
WITHOUT_FAULTS = () if THOROUGH else ("q1", "q2", "q10", "q14", "q16", "q20", "q21", "q22")


def sql_of(name):
    return (ROOT / "resources/nexmark" / f"{name}.sql").read_text()


def counted(name, rows):
    if name != "q12":
        return collections.Counter(rows)
    bids = collections.Counter()  # The clock decides the windows, but not their length or total.
    for bidder, count, start, end in rows:
        bids[bidder, start % 10_000, end - start] += count
    return bids


class Nexmark(ProgramTest):
    def write_input(self, share):
        for name, lines in self.lines.items():
            end = len(lines) if share == 1 else int(len(lines) * share)
            self.append(name, *lines[self.written[name]:end])
            self.written[name] = end

    def command(self, *words):
        self.wait_for(lambda: self.ctl(*words).returncode == 0)

    def start_afresh(self):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.written = collections.Counter()
        for name in self.lines:
            (self.folder / name).unlink()

    def run_without_faults(self):
        self.write_input(1)
        self.finish(*FLAGS)

    def run_with_faults(self):
        """Each fault follows a further part of the input, so that it meets rows in flight."""
        self.write_input(0.2)
        engine = self.start(*FLAGS, "--policy", "fixed:100")
        try:
            shards = self.wait_for(lambda: (self.status() or {}).get("shards"))
            stages = {shard["stage"]: shard for shard in shards if shard["stage"] > 0}
            for step, shard in enumerate(stages.values()):
                self.write_input(0.3 + 0.4 * step / len(stages))
                self.command("split", shard["id"])
                self.write_input(0.3 + 0.4 * (step + 0.5) / len(stages))
                self.command("move", shard["id"], 1 - shard["node"])
            self.write_input(0.8)
            self.command("drill", "kill-node", 0)
            self.write_input(0.9)
            self.command("merge", *[shard["id"] for shard in shards if shard["stage"] == 1])
            self.write_input(1)
        finally:
            engine.kill()
            engine.wait()
        self.finish(*FLAGS)

    def test_each_query_equals_sqlite_through_faults(self):
        self.call("bench", "nexmark", "--generate", ".", "--events", EVENTS)
        oracle = Oracle(self.folder)
        self.lines = {name: self.read(name).splitlines()
                      for name in ("person.csv", "auction.csv", "bid.csv")}
        for name in QUERIES:
            with self.subTest(name):
                (self.folder / "job.sql").write_text(sql_of("tables") + sql_of(name))
                self.start_afresh()
                if name in WITHOUT_FAULTS:
                    self.run_without_faults()
                else:
                    self.run_with_faults()
                got = counted(name, [tuple(map(value_of, row)) for row in self.results()[1:]])
                wanted = counted(name, oracle.rows(sql_of(name)))
                self.assertTrue(wanted)
                self.assertEqual((list(wanted - got)[:3], list(got - wanted)[:3]), ([], []))

    def test_the_benchmark_reports_the_chosen_query(self):
        flags = ("bench", "nexmark", "--events", 1000, "--rounds", 1, "--directory", ".", "--query")
        report = json.loads(self.call(*flags, "q5", "--json").stdout)
        self.assertEqual([figure["name"] for figure in report["figures"]], ["q5"])
        self.assertIn("q0 to q22", self.call(*flags, "q23", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
