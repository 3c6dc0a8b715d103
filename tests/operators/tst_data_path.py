"""Blocks that are parsed by several workers give the results and the stream of one worker."""
import collections
import decimal
import json
import os
import random
import subprocess
import unittest

from program import PROGRAM, SKIP_ERRORS, ProgramTest, rows_of

ROWS = 150_000  # several blocks


def draw_rows(seed):
    draw = random.Random(seed)
    for i in range(ROWS):
        key = f"c{int(draw.paretovariate(0.7)) % 5000}"
        amount = "n/a" if draw.random() < 0.001 else f"{draw.randrange(-999, 99999) / 100:.2f}"
        note = draw.choice(['say "hi"', "two\nlines"]) if draw.random() < 0.002 else "x" * (i % 20)
        yield key, 1_700_000_000_000 + 10 * i - draw.randrange(3000), amount, note


def quoted(text):
    return '"' + text.replace('"', '""') + '"'


class DataPath(ProgramTest):
    def setUp(self):
        super().setUp()
        self.rows = list(draw_rows(1))
        self.append("in.csv", "k,t,amount,note",
                    *(f"{k},{t},{amount},{quoted(note)}" for k, t, amount, note in self.rows))

    def run_on(self, processors, data, *arguments):
        """The report. There is a worker for each processor that the program may use."""
        done = subprocess.run(
            [PROGRAM, "run", "--data", data, "--predictor", "off", "--until-end", "--report", "-",
             "--key", "k", *arguments],
            cwd=self.folder, capture_output=True, text=True, timeout=120,
            preexec_fn=lambda: os.sched_setaffinity(0, processors))
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def test_one_worker_and_several_give_the_same_results_and_stream(self):
        allowed = os.sched_getaffinity(0)
        job = ["--source", "csv:in.csv", "--time", "t", "--let", "cents=amount*100",
               "--where", "amount > 5", "--agg", "count,sum(amount),max(cents),last(note)",
               "--operator", "window:sliding?size=60s&every=20s&lateness=1s"]
        outcomes = []
        for data, processors in [("one", {min(allowed)}), ("all", allowed)]:
            report = self.run_on(processors, data, *job)
            self.assertGreater(report["operators"][0]["late"], 0)
            self.assertEqual(self.call("rebuild", "--data", data).stdout, self.read("in.csv"))
            outcomes.append((self.call("results", "--data", data).stdout,
                             report["operators"][0]["late"], report["source"]["rejects"]["lines"],
                             report["source"]["filtered"]))
        self.assertEqual(outcomes[0], outcomes[1])

    def test_decimals_sum_exactly_and_few_rows_take_the_slow_path(self):
        self.append("in.jsonl", *(json.dumps({"k": k, "amount": amount, "note": note})
                                  for k, _, amount, note in self.rows))
        sums = collections.defaultdict(decimal.Decimal)
        for key, _, amount, _ in self.rows:
            if amount != "n/a":
                sums[key] += decimal.Decimal(amount)
        for source, slow in [("csv:in.csv", lambda row: row[2] == "n/a" or "\n" in row[3]),
                             ("jsonl:in.jsonl", lambda row: row[2] == "n/a")]:
            data = source.split(":")[0]
            report = self.run_on(os.sched_getaffinity(0), data, "--source", source,
                                 "--agg", "sum(amount)")["source"]
            results = rows_of(self.call("results", "--data", data).stdout)[1:]
            self.assertEqual({key: decimal.Decimal(total) for key, total in results}, sums)
            self.assertIn(report["instruction_set"],
                          ["AVX-512", "AVX2", "SSE4", "SSSE3", "NEON", "portable"])
            self.assertEqual(report["slow_path_rows"], sum(map(slow, self.rows)))

    def test_a_sql_table_is_read_by_the_vector_scan(self):
        done = self.finish("--query", SKIP_ERRORS + """
            CREATE TABLE t (k TEXT, amount DECIMAL(9, 2)) WITH (path = 'in.csv');
            SELECT k, sum(amount) AS spent FROM t GROUP BY k""")
        sums = collections.defaultdict(decimal.Decimal)
        for key, _, amount, _ in self.rows:
            if amount != "n/a":
                sums[key] += decimal.Decimal(amount)
        self.assertEqual({key: decimal.Decimal(total) for key, total in self.results()[1:]}, sums)
        self.assertEqual(json.loads(done.stdout)["source"]["slow_path_rows"],
                         sum("\n" in note for *_, note in self.rows))

    def test_second_source_that_is_cut_during_the_run_is_named_alone(self):
        self.append("a.csv", "t,k", "1,x")
        self.append("b.csv", "t,k", "1,x", "2,x")
        engine = subprocess.Popen(
            [PROGRAM, "run", "--data", "data", "--listen", self.endpoint, "--key", "k", "--time",
             "t", "--agg", "count", "--source", "a=csv:a.csv", "--source", "b=csv:b.csv"],
            cwd=self.folder, stderr=subprocess.PIPE, text=True)
        self.addCleanup(engine.kill)
        self.wait_for(lambda: (now := self.status()) and now["source"]["next_offset"] == 5)
        os.truncate(self.folder / "b.csv", 4)
        message = engine.communicate(timeout=60)[1]
        self.assertIn("read csv:b.csv", message)
        self.assertNotIn("read csv:a.csv", message)

    def test_damage_anywhere_in_a_long_sealed_segment_is_refused(self):
        self.append("long.csv", "k,note", *(f"{i % 99},{'x' * 200}" for i in range(100_000)))
        job = ["--source", "csv:long.csv", "--key", "k", "--agg", "count", "--nodes", "1"]
        self.finish(*job)
        segment = next(self.folder.glob("data/box/0/*.seg"))
        whole = segment.read_bytes()
        for at in [len(whole) // 3, len(whole) - 1000]:
            segment.write_bytes(whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1:])
            self.call("verify", "--data", "data", code=4)
            self.assertIn(segment.name, self.finish(*job, code=4).stderr)
            self.assertEqual(segment.stat().st_size, len(whole))
        segment.write_bytes(whole)
        self.finish(*job)
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("long.csv"))


if __name__ == "__main__":
    unittest.main()
