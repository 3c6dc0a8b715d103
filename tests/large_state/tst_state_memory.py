"""--state-memory changes no result, through restarts, reshards, damage and a repository."""
import collections
import json
import pathlib
import random
import shutil
import tarfile
import unittest

from program import ProgramTest

SHAPE = ("--nodes", "2", "--shards", "2", "--policy", "fixed:300")
JOB = ("--source", "csv:in.csv", "--key", "k", *SHAPE)
SUM = (*JOB, "--agg", "sum(v)")
SESSIONS = (*SUM, "--time", "at", "--time-format", "s", "--operator", "window:session?gap=2h")
LIMIT = ("--state-memory", "1MB")
LUA = """columns = { {total = 0}, {seen = ""} }
numbers = { "v" }
function apply(state, record)
    state.total = state.total + record.v
    state.seen = state.seen .. " " .. record.v
end"""
SQL = """CREATE TABLE t (at TIMESTAMP, k TEXT, v BIGINT, WATERMARK FOR at AS at)
    WITH (uri = 'csv:in.csv');
CREATE VIEW hours AS SELECT k, window_end, sum(v) AS v FROM tumble(t, at, INTERVAL '2' HOUR)
    GROUP BY k, window_start, window_end;
CREATE MATERIALIZED VIEW joined AS
    SELECT t.k, count(DISTINCT t.v) AS n, max(hours.v) AS most
    FROM t JOIN hours ON t.k = hours.k GROUP BY t.k;"""


class StateMemory(ProgramTest):
    def setUp(self):
        super().setUp()
        self.random = random.Random(1)
        self.sums = collections.Counter()
        self.rows = 0
        self.append("in.csv", "at,k,v")

    def write(self, count):
        lines = []
        for self.rows in range(self.rows + 1, self.rows + count + 1):
            key, value = f"k{self.random.randrange(15_000)}", self.random.randrange(100)
            self.sums[key] += value
            lines.append(f"{1_700_000_000 + self.rows},{key},{value}")
        self.append("in.csv", *lines)

    def assert_exact(self):
        self.assertTrue({key: int(total) for key, total in self.results()[1:]} == dict(self.sums))

    def spilled_after(self, *flags):
        nodes = json.loads(self.finish(*flags).stdout)["nodes"]
        return sum(node["state_spilled_bytes"] for node in nodes)

    def state_files(self):
        return list(self.folder.glob("data/state/*"))

    def test_a_directory_opens_with_another_limit_or_none(self):
        for limit, spills in (("1GB", False), ("1MB", True), ("2MB", True), ("0", False)):
            self.write(10_000)
            self.assertEqual(self.spilled_after(*SUM, "--state-memory", limit) > 0, spills, limit)
            self.assert_exact()
        self.call("verify", "--data", "data")

    def test_sessions_lua_and_sql_equal_the_run_in_memory(self):
        self.write(25_000)
        self.append("job.lua", LUA)
        for job in SESSIONS, (*JOB, "--operator", "lua:job.lua"), ("--query", SQL, *SHAPE):
            results = []
            for limit in (), LIMIT:
                self.finish(*job, *limit)
                self.assertEqual((self.folder / "data/state").exists(), bool(limit))
                results.append(self.results())
                shutil.rmtree(self.folder / "data")
            self.assertGreater(len(results[0]), 10_000)
            self.assertTrue(results[0] == results[1])

    def test_reshards_a_savepoint_and_a_kill_lose_nothing(self):
        engine = self.start(*SUM, *LIMIT, "--standby", "all")
        for words in ("split 0", "move 1 0", "savepoint create 1 kept", "drill kill-node 0",
                      "savepoint rewind kept", "merge 0 2"):
            self.write(8000)
            self.wait_for(lambda: (self.status() or {}).get("records_applied") == self.rows)
            self.wait_for(lambda: self.ctl(*words.split()).returncode == 0)
        self.wait_for(lambda: len(self.status()["shards"]) == 2)
        self.assertIn("MB spilled", self.ctl("nodes").stdout)
        self.write(8000)
        engine.kill()
        engine.wait()
        self.finish(*SUM, *LIMIT)
        self.assert_exact()

    def test_a_repository_gets_only_new_files_and_replaces_the_local_ones(self):
        flags = (*SUM, "--state-memory", "2MB", "--checkpoints", f"dir:{self.folder}/store")

        def stored_bytes():
            return sum(path.stat().st_size for path in self.folder.glob("store/**/state-*"))
        self.write(20_000)
        self.finish(*flags)
        growth = []
        for _ in range(4):  # a compaction may rewrite a shard in one of the runs
            before = stored_bytes()
            shutil.rmtree(self.folder / "data/state")
            self.write(10)
            spilled = self.spilled_after(*flags)
            growth.append(stored_bytes() - before)
        self.assertLess(min(growth), spilled / 20)
        shutil.rmtree(self.folder / "data/state")
        self.assert_exact()
        self.call("verify", "--data", "data")

    def test_damaged_files_are_reported_and_the_input_is_replayed(self):
        self.write(20_000)
        spilled = self.spilled_after(*SUM, *LIMIT)
        intact = json.loads(self.call("verify", "--data", "data", "--json").stdout)
        self.assertGreater(intact["bytes"], spilled)
        for path in self.state_files():
            path.write_bytes(path.read_bytes()[:-1])
        verified = self.call("verify", "--data", "data", code=4)
        self.assertRegex(verified.stdout + verified.stderr, r"state/\w+ is damaged")
        self.write(100)
        self.finish(*SUM, *LIMIT)
        self.assert_exact()

    def test_state_files_of_version_1_resume_with_their_timers(self):
        """The fixture is SESSIONS with LIMIT and --keep-open after the first 1,200 rows."""
        self.write(1200)
        with tarfile.open(pathlib.Path(__file__).with_name("state-files-1.tar.xz")) as fixture:
            fixture.extractall(self.folder)
        self.assertTrue(self.state_files())
        self.call("verify", "--data", "data")
        self.write(1000)
        self.assertNotIn("invalid", self.finish(*SESSIONS, *LIMIT, "--adopt-source").stderr)
        resumed = self.results()
        shutil.rmtree(self.folder / "data")
        self.finish(*SESSIONS)
        self.assertTrue(resumed == self.results())

    def test_the_limit_bounds_the_segments_whose_indexes_are_in_memory(self):
        self.append("in.csv", *(f"1,k,{self.random.randbytes(500).hex()}" for _ in range(24_000)))
        self.finish(*JOB, *LIMIT)
        sizes = [path.stat().st_size for path in self.folder.glob("data/box/*/*.seg")]
        self.assertLess(max(sizes), 6 << 20)

    def test_a_job_file_takes_a_size_with_a_unit(self):
        self.write(5000)
        self.append("job.toml", "[run]", 'state-memory = "1MB"')
        self.assertGreater(self.spilled_after(*SUM, "--config", "job.toml"), 0)

    def test_an_unusable_size_is_refused(self):
        for size in "512", "much", "-1":
            refused = self.finish(*SUM, f"--state-memory={size}", code=2)
            self.assertIn("--state-memory", refused.stderr)
        self.assertIn("1536MB", self.finish(*SUM, "--state-memory=1.5GB", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
