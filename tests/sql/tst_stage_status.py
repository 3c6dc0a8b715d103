"""What the status, metrics and history say about stages, and the commands that change them."""
import json
import unittest
import urllib.request

from program import SKIP_ERRORS, ProgramTest, reserve_port

START = 1_772_359_200_000
JOB = ("--shards", "2", "--nodes", "2", "--query", SKIP_ERRORS + """
CREATE TABLE t (k BIGINT, v BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '1' SECOND)
    WITH (uri = 'csv:t.csv');
SELECT n, count(*) AS windows FROM (
    SELECT k, sum(10 / v) AS n FROM tumble(t, ts, INTERVAL '2' SECOND)
    GROUP BY k, window_start, window_end) AS w GROUP BY n""")


class StageStatus(ProgramTest):
    def setUp(self):
        super().setUp()
        # Twenty windows close. One value cannot be computed, and the last row is late.
        self.append("t.csv", "k,v,ts", *(f"{k},1,{START}" for k in range(20)), f"1,0,{START}",
                    f"1,1,{START + 9000}", f"2,1,{START}")

    def until(self, condition):
        return self.wait_for(lambda: (status := self.status()) and condition(status) and status)

    def succeed(self, *command):
        self.wait_for(lambda: self.ctl(*command).returncode == 0)

    def test_the_summary_names_late_rows_and_value_errors(self):
        for _ in range(2):
            done = self.finish(*JOB)
            self.assertRegex(done.stderr, "23 records applied.* 1 late row, 1 value error")
            self.assertRegex(done.stderr, "stage 1 .* dropped 1 late row")
            self.assertRegex(done.stderr, "stage 1 .* the first: .*division by zero")
            first, second = json.loads(done.stdout)["stages"]
            self.assertEqual((first["rows_in"], first["rows_out"], second["rows_in"]), (23, 21, 21))
            self.assertEqual(first["inputs"], [{"name": "t", "stage": 0}])
            self.assertEqual((second["shards"], second["output"]), ([3, 4], "result"))
        self.assertIn("1 of 23 rows were late", self.finish(*JOB, "--max-late", 0, code=1).stderr)
        self.assertIn("stages 1 and 2",
                      self.call("rehearse", "--data", "data", "merge 2 3", code=2).stderr)

    def test_a_running_job_shows_its_stages(self):
        address = f"127.0.0.1:{reserve_port()}"
        self.start(*JOB, "--metrics", address)
        status = self.until(lambda status: status["records_applied"] == 23)
        self.assertEqual([shard["stage"] for shard in status["shards"]], [0, 1, 1, 2, 2])
        self.assertLessEqual({"rows-late", "value-errors"},
                             {event["code"] for event in status["events"]})
        self.until(lambda status: status["stages"][0]["watermark_ms"] == START + 8000)
        self.assertIn("reads stage 1; writes view result; shards 3 4", self.ctl("stages").stdout)
        self.assertIn("backpressure", self.ctl("status").stdout)
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        series = 'foreshard_stage_late_rows{stage="1",name="%s"} 1' % status["stages"][0]["name"]
        self.wait_for(lambda: series in direct.open(f"http://{address}/metrics").read().decode())
        self.assertRegex(direct.open(f"http://{address}/metrics").read().decode(),
                         r'foreshard_stage_failed_rows{stage="2".*} 0')
        self.wait_for(lambda: '"value_errors": 1' in self.ctl("samples", "--json").stdout)

    def test_a_restore_and_a_rescale_repeat_no_row_and_a_stop_drains_all_stages(self):
        engine = self.start(*JOB, "--policy", "fixed:50")
        self.succeed("savepoint", "create", 1, "early")
        self.append("t.csv", *(f"{k},2,{START + 20_000}" for k in range(30)),
                    f"1,1,{START + 30_000}")
        self.until(lambda status: status["stages"][1]["rows_in"] == 51)
        self.succeed("savepoint", "rewind", "early")
        self.succeed("reshard", 1)
        self.until(lambda status: len(status["shards"]) == 3)
        self.append("t.csv", f"1,1,{START + 40_000}")
        self.until(lambda status: status["records_in"] == 55)
        self.succeed("stop")
        self.assertEqual(engine.wait(120), 0)
        self.assertEqual(self.results(), [["n", "windows"], ["5", "30"], ["10", "22"]])


if __name__ == "__main__":
    unittest.main()
