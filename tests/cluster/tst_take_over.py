"""`cluster init` on the data directory of a run, after which the first machine is lost."""
import contextlib
import itertools
import json
import shutil
import signal
import subprocess
import unittest

from machines import ClusterTest, Machine, reviews
from program import PROGRAM, ROOT

ALL = "edge,node"


def files_in(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


class TakeOver(ClusterTest):
    def setUp(self):
        super().setUp()
        self.enterContext(contextlib.chdir(self.folder))
        self.places = self.hosts(3)
        self.replica = self.jetstream(self.places[:1])
        self.first = Machine(self.places[0], "m0", ALL)

    def refusal(self, *flags, **settings):
        done = self.first.call("cluster", "init", "--config", self.write_settings(**settings),
                               *self.first.identity(), "--replica", self.replica, *flags,
                               check=False)
        self.assertNotEqual(done.returncode, 0)
        return done.stderr

    def take_over_and_lose_the_first(self, **settings):
        self.found(self.places, (ALL, ALL, "control"), "--replica", self.replica, **settings)
        self.machines[0].end()
        self.assertIn("belongs to a partitioned cluster", self.first.call(
            "run", "--config", "stream.toml", "--until-end", check=False).stderr)
        shutil.rmtree(self.first.data)
        self.whole()
        return self.machines[1]

    def test_state_savepoint_source_and_sink_continue(self):
        job = {"source": "jsonl:in.jsonl", "follow": True, "sink": "jsonl:out.jsonl"}
        lines = list(itertools.islice(reviews(), 2000))
        self.append("in.jsonl", *map(str.strip, lines[:1000]))
        run = self.places[0].spawn(PROGRAM, "run", "--config", self.write_settings(**job),
                                   "--data", self.first.data, "--listen", self.endpoint)
        self.wait_for(lambda: self.read("out.jsonl").count("\n") == 1000)
        self.wait_for(lambda: self.ctl("savepoint", "create", 0, "kept").returncode == 0)
        self.assertIn("held by", self.refusal(**job))
        run.send_signal(signal.SIGTERM)
        self.assertEqual(run.wait(60), 0)

        before = files_in(self.first.data)
        self.assertIn("a different job", self.refusal(**job, key="n"))
        self.assertIn("the same --sink", self.refusal(**{**job, "sink": None}))
        self.assertEqual(files_in(self.first.data), before)
        self.assertIn("another query", self.refusal("--partitions", 2, **job, key="n"))
        lock = {self.first.data / "LOCK": b""}  # names the last process that held it
        self.assertTrue(files_in(self.first.data) | lock == before | lock)
        # The last step before the commit fails, and the run can still use the directory.
        (self.first.data / "keys").write_text("")
        self.assertIn("copying the checkpoints", self.refusal(**job))
        (self.first.data / "keys").unlink()
        self.append("in.jsonl", *map(str.strip, lines[1000:1500]))
        self.first.call("run", "--config", self.write_settings(**{**job, "follow": None}),
                        "--until-end")

        second = self.take_over_and_lose_the_first(**job)
        self.append("in.jsonl", *map(str.strip, lines[1500:]))
        self.wait_for(
            lambda: second.ctl("savepoint", "rewind", "kept", check=False).returncode == 0)
        self.wait_for(lambda: self.read("out.jsonl").count("\n") >= len(lines))
        self.assertCountEqual([json.loads(row)["offset"]
                               for row in self.read("out.jsonl").splitlines()], range(len(lines)))
        self.assert_holds(second, lines)

    def continue_released(self, archive, case):
        subprocess.run(["tar", "-xJf", ROOT / f"tests/compatibility/released/{archive}.tar.xz",
                        "--no-same-owner", "--strip-components=1", case], check=True)
        (self.folder / "d").rename(self.first.data)
        job = {"source": None, "key": None, "value": None, "adopt-source": True}
        for flag in ("\n" + self.read("args")).split("\n--")[1:]:
            name, *value = flag.splitlines()
            value = int(value[0]) if "".join(value).isdigit() else "".join(value) or True
            job[name] = job.get(name, []) + [value] if name in ("sink", "operator") else value
        second = self.take_over_and_lose_the_first(**job)
        lines = self.read("in.csv").count("\n")
        self.until(lambda status: status["source"]["next_offset"] == lines)
        self.assertEqual(second.end(signal.SIGTERM), 0)
        second.call("verify")
        self.assertEqual(second.call("results").stdout, self.read("results.csv"))

    def test_an_earlier_plan_is_divided_among_partitions_twice(self):
        subprocess.run(["tar", "-xJf", ROOT / "tests/compatibility/released/plan-4.tar.xz",
                        "--no-same-owner", "--strip-components=1"], check=True)
        self.call("run", "--sql", "job.sql", "--data", "d", "--predictor", "off", "--until-end",
                  "--keep-open", "--adopt-source")
        self.found(self.places[:1], (ALL,), "--replica", self.replica, "--partitions", 2,
                   "--from", "d", source=None, key=None, value=None, sql="job.sql", follow=True)
        machine, line = self.machines[0], self.read("in.csv").splitlines()[-1]
        before = int(self.read("results.csv").split()[1].split(",")[0])

        def count_one_more(rows):
            self.append("in.csv", line)
            self.wait_for(lambda: f"\n{rows}," in machine.call("results", check=False).stdout)
        count_one_more(before + 1)
        machine.call("cluster", "settings", "--partitions", 3)
        count_one_more(before + 2)

    def test_a_trimmed_directory_of_format_1(self):
        self.continue_released("77feb7e", "trimmed")

    def test_resharded_sessions_with_three_members_of_format_2(self):
        self.continue_released("accdd02", "sessions-resharded")


if __name__ == "__main__":
    unittest.main()
