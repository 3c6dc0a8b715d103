"""A reprocessed job equals a fresh run of that job, also through kills."""
import contextlib
import json
import os
import random
import shutil
import sqlite3
import subprocess
import time
import unittest

from program import PROGRAM, THOROUGH, ProgramTest

SMALL = ["--nodes", "2", "--shards", "4", "--predictor", "off", "--until-end"]
OLD = ["--key", "k", "--agg", "count", "--where", "v > 50"]
NEW_JOBS = [
    ["--key", "k", "--agg", "count, sum(v), last(c)"],
    ["--key", "c,k", "--agg", "min(v)", "--where", "v % 2 = 0"],
    ["--key", "c", "--time", "at", "--agg", "sum(v)", "--operator", "window:tumbling?size=1m"],
    ["--key", "k", "--time", "at", "--operator", "dedup?within=30s"],
]


def rows(first, count, seed=1):
    draw = random.Random(seed + first)
    return [f"{1_700_000_000 + i},k{draw.randrange(20)},{draw.choice('xyz')},"
            + ("bad" if i % 97 == 96 else str(draw.randrange(100)))
            for i in range(first, first + count)]


class ReprocessTest(ProgramTest):
    source = ["--source", "csv:in.csv"]

    def run_job(self, job, *more, data="data", code=0):
        return self.call("run", "--data", data, *self.source, *SMALL, *job, *more, code=code)

    def fresh(self, job):
        shutil.rmtree(self.folder / "fresh", ignore_errors=True)
        self.run_job(job, data="fresh")
        return self.call("results", "--data", "fresh").stdout

    def stored(self):
        return self.call("results", "--data", "data").stdout

    def begin(self, count=500, *more):
        self.append("in.csv", "at,k,c,v", *rows(0, count))
        self.run_job(OLD, *more)

    def test_each_change_equals_a_fresh_run_and_continues_in_the_source(self):
        self.begin()
        for number, job in enumerate(NEW_JOBS):
            self.append("in.csv", *rows(500 + 100 * number, 100))
            self.assertIn("--reprocess", self.run_job(job, code=2).stderr)
            self.assertTrue(self.run_job(job, "--dry-run").stdout.startswith("reprocess:"))
            self.run_job(job, "--reprocess")
            self.assertEqual(self.stored(), self.fresh(job))
            self.assertTrue(self.run_job(job, "--dry-run").stdout.startswith("resume:"))
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("in.csv"))
        self.call("verify", "--data", "data")

    def test_files_of_a_set_keep_their_headers_and_lines(self):
        self.source = ["--source", "csv:*.in"]
        self.append("1.in", "at,k,c,v", *rows(0, 200))
        self.append("2.in", "v;k;c;at", "7;k1;x;1700000300", "bad;k1;x;1700000301")
        self.run_job(OLD)
        self.append("1.in", *rows(400, 10))
        self.run_job(OLD)
        self.run_job(["--key", "k", "--agg", "sum(nowhere)"], "--reprocess", code=2)
        self.run_job(NEW_JOBS[0], "--reprocess")
        self.assertEqual([line.split(",")[:3] for line in self.stored().splitlines()],
                         [line.split(",")[:3] for line in self.fresh(NEW_JOBS[0]).splitlines()])
        self.assertRegex(self.call("rejects", "--data", "data").stdout, "line 3 of .*2.in")

    def test_join_gets_another_span(self):
        self.source = ["--source", "a=csv:a.csv", "--source", "b=csv:b.csv"]
        for seed, name in enumerate(("a.csv", "b.csv")):
            self.append(name, "at,k,c,v", *rows(0, 200, seed))
        job = ["--key", "k", "--time", "at", "--operator"]
        self.run_job([*job, "join?within=1s"])
        self.run_job([*job, "join?within=9s&kind=left"], "--reprocess")
        self.assertEqual(self.stored(), self.fresh([*job, "join?within=9s&kind=left"]))

    def test_kills_leave_the_old_job_or_the_new_one(self):
        self.begin(30_000, "--sink", "csv:out.csv")
        old, new = self.stored(), self.fresh(NEW_JOBS[2])
        job = [*NEW_JOBS[2], "--sink", "csv:out.csv", "--reprocess"]
        draw = random.Random(41)
        for attempt in range(12) if THOROUGH else (2, 5, 8, 11):
            command = [PROGRAM, "run", "--data", "data", *self.source, *SMALL, *job]
            engine = subprocess.Popen(command, cwd=self.folder, stderr=subprocess.DEVNULL)
            time.sleep(draw.uniform(0, 0.04 * (attempt + 1)))
            engine.kill()
            engine.wait()
            self.assertIn(self.stored(), (old, new))
        self.run_job(job)
        self.assertEqual(self.stored(), new)
        self.assertEqual(self.read("out.csv").count(",final,"), len(new.splitlines()) - 1)
        self.call("verify", "--data", "data")

    def test_each_crash_point_leaves_the_old_job_or_the_new_one(self):
        sinks = ["--sink", "csv:out.csv", "--sink", "jsonl:out.jsonl"]
        self.begin(500, *sinks)
        old, new = self.stored(), self.fresh(NEW_JOBS[0])
        points = [word for word in self.call("crash-points").stdout.split()
                  if word.startswith("change.")]
        self.assertTrue(points)
        for point in [f"{name}:1" for name in points] + ["change.new.moved:4"]:
            killed = subprocess.run(
                [PROGRAM, "run", "--data", "data", *self.source, *SMALL, *NEW_JOBS[0], *sinks,
                 "--reprocess"], cwd=self.folder, env={**os.environ, "FORESHARD_CRASH_AT": point},
                capture_output=True)
            self.assertEqual(killed.returncode, -9, point)
            self.assertEqual(self.stored(), old if point == "change.built:1" else new)
            self.run_job(OLD if point == "change.built:1" else NEW_JOBS[0], *sinks)
            self.assertEqual(len(self.read("out.jsonl").splitlines()),
                             sum(int(row[1]) for row in self.results()[1:]))
            self.run_job(OLD, *sinks, "--reprocess")

    def test_the_next_command_completes_a_committed_switch(self):
        self.begin()
        new = self.fresh(NEW_JOBS[0])
        (self.folder / "fresh").rename(self.folder / "data/reprocess.committed")
        shutil.rmtree(self.folder / "data/box")
        self.assertEqual(self.stored(), new)

    def test_sqlite_sink_is_added_and_then_rewritten(self):
        self.begin()
        for job, column in (OLD, "count"), (NEW_JOBS[0], "sum(v)"):
            self.run_job(job, "--sink", "sqlite:out.db?table=t", "--reprocess")
            header, *wanted = self.results()
            with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
                self.assertEqual(dict(database.execute(f'SELECT key, "{column}" FROM t')),
                                 {row[0]: float(row[header.index(column)]) for row in wanted})

    def test_a_change_that_cannot_work_leaves_the_old_job(self):
        self.begin()
        old = self.stored()
        self.run_job(["--key", "k", "--agg", "sum(c)"], "--reprocess", code=1)
        self.run_job(["--key", "nowhere"], "--reprocess", code=2)
        self.append("other.csv", "precious")
        self.run_job(NEW_JOBS[0], "--reprocess", "--sink", "csv:other.csv", code=2)
        self.assertEqual(self.stored(), old)
        self.run_job(OLD)

    def test_rows_that_were_late_after_the_end_of_a_run_are_recovered(self):
        self.append("in.csv", "at,k,c,v", *rows(0, 10))
        self.run_job(NEW_JOBS[2])
        self.append("in.csv", *rows(10, 10))
        self.assertIn("--reprocess", self.run_job(NEW_JOBS[2]).stderr)
        self.run_job(NEW_JOBS[2], "--reprocess", "--keep-open")
        self.assertEqual(self.stored(), self.fresh(NEW_JOBS[2]))

    def test_dry_run_prints_the_same_answer_as_json(self):
        def action(job, *more):
            answer = json.loads(self.run_job(job, "--dry-run", "--json", *more).stdout)
            self.assertEqual(self.run_job(job, "--dry-run", *more).stdout,
                             f"{answer['action']}: {answer['message']}\n")
            self.assertEqual([answer[key] for key in ("ok", "partial", "releases_savepoints")],
                             [True, False, False])
            return answer["action"]

        self.append("in.csv", "at,k,c,v", *rows(0, 50))
        self.run_job(OLD, "--json", code=2)
        self.assertEqual(action(OLD), "new")
        self.run_job(OLD)
        self.assertEqual(action(OLD), "resume")
        self.assertEqual(action(OLD, "--sink", "jsonl:out"), "apply")
        self.assertEqual(action(NEW_JOBS[0]), "reprocess")

    def test_dry_run_prints_an_error_as_json(self):
        self.append("job.sql", "SELECT 1", "FROM nowhere;")
        ran = self.call("run", "--data", "data", "--sql", "job.sql", "--dry-run", "--json", code=2)
        error = json.loads(ran.stdout)
        self.assertEqual([error[key] for key in ("ok", "code", "line", "column")],
                         [False, "invalid", 2, 6])
        self.assertEqual(error["message"], "job.sql:2:6: " + error["detail"])
        self.assertEqual(ran.stderr, f"foreshard: {error['message']}\n")

    def test_retention_must_be_confirmed(self):
        self.begin(6000, "--rate", "4000", "--segment-bytes", "8192", "--retain-bytes", "40000")
        said = self.run_job(NEW_JOBS[0], "--reprocess", code=3).stderr
        first = int(said.split("from offset ")[1].split(":")[0])
        self.append("in.csv", *rows(6000, 10))
        self.run_job(NEW_JOBS[0], "--reprocess", "--accept-partial")
        self.run_job(NEW_JOBS[0], "--reprocess")
        kept = self.read("in.csv").splitlines()[first:]
        self.assertEqual(sum(int(row[1]) for row in self.results()[1:]),
                         sum(not line.endswith("bad") for line in kept))


class DeletedHeader(ReprocessTest):
    JOB = ["--key", "k", "--agg", "count, sum(v)", "--rate", "6000", "--segment-bytes", "8192",
           "--retain-bytes", "40000"]
    ROWS = ["k,v,w"] + [f"k{i % 50},1,100" for i in range(9000)]

    def assert_reprocesses(self):
        self.run_job(self.JOB, "--reprocess", "--accept-partial")
        results = self.results()[1:]
        self.assertIn(sum(int(row[1]) for row in results), range(2, 9000))
        self.assertEqual([row[1] for row in results], [row[2] for row in results])

    def test_a_rotated_file_keeps_its_own_header(self):
        self.source = ["--source", "csv:in.csv", "--follow"]
        self.append("in.csv", *self.ROWS)
        self.run_job(self.JOB)
        (self.folder / "in.csv").rename(self.folder / "in.csv.1")
        self.append("in.csv", "k,w,v", "z,100,1")
        said = self.run_job(self.JOB, "--reprocess", "--accept-partial", code=3).stderr
        self.assertIn("missing or replaced", said)
        self.run_job(self.JOB)
        self.assert_reprocesses()

    def test_standard_input_has_its_header_in_the_directory(self):
        self.source = ["--source", "csv:-"]
        subprocess.run([PROGRAM, "run", "--data", "data", *self.source, *SMALL, *self.JOB],
                       input="\n".join(self.ROWS) + "\n", text=True, cwd=self.folder,
                       capture_output=True, check=True)
        self.assert_reprocesses()


if __name__ == "__main__":
    unittest.main()
