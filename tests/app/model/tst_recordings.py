"""`predictor --record` and `predict train --recording`."""
import csv
import subprocess
import unittest

from program import PROGRAM, ProgramTest
from tst_capacity_model import needs_libtorch


@needs_libtorch
class Recordings(ProgramTest):
    def spawn(self, *arguments):
        process = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def test_a_recording_has_the_row_sizes_of_a_sql_job(self):
        endpoint = f"ipc://{self.folder}/predictor"
        predictor = self.spawn("predictor", "--listen", endpoint, "--record", "ticks.csv")
        self.append("in.csv", "k", "a")
        self.spawn("run", "--data", "data", "--predictor", endpoint, "--listen", self.endpoint,
                   "--query", "CREATE TABLE t WITH (path = 'in.csv'); SELECT DISTINCT k FROM t")
        self.wait_for(self.status)
        self.wait_for(lambda: self.append("in.csv", "x" * 100)
                      or self.status()["predictor"]["answered"] > 20)
        predictor.terminate()
        self.assertEqual(predictor.wait(), 0)

        lines = self.read("ticks.csv").splitlines()
        self.assertGreater(sum(int(row["records2"]) for row in csv.DictReader(lines)), 0)
        self.assertIn("the file exists", self.call(
            "predictor", "--listen", endpoint, "--record", "ticks.csv", code=2).stderr)
        self.append("cut.csv", *lines, "1,2")
        self.assertIn('cut.csv is not a complete recording: the column "bytes"', self.call(
            "predict", "train", "--out", "m.pt", "--recording", "ticks.csv", "cut.csv",
            code=2).stderr)


if __name__ == "__main__":
    unittest.main()
