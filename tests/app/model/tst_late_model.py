"""An engine loads its model only after 5 s. These hold with and without LibTorch."""
import json
import pathlib
import shutil
import subprocess
import time
import unittest

from program import PROGRAM, ROOT, ProgramTest

SHIPPED = ROOT / "resources/model/shard_predictor"
RUN = ("run", "--source", "csv:in.csv", "--key", "k", "--data", "data", "--until-end", "--verbose")
LOAD_ENDED = "predictor=predictor "  # followed by "ready" or "unavailable"


class LateModel(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("in.csv", "k", *(f"k{n % 7}" for n in range(600)))
        for suffix in (".pt", ".json"):
            shutil.copyfile(SHIPPED.with_suffix(suffix), self.folder / f"model{suffix}")

    def gate_after_a_second(self):
        done = self.call(*RUN, "--model", "model.pt", "--rate", "600", "--report", "-")
        return json.loads(done.stdout)["predictor"]["gate"]

    def test_short_run_ends_before_the_model_is_loaded(self):
        self.assertEqual(self.gate_after_a_second(), "reactive (model loading)")

    def test_damaged_model_is_reported_by_a_short_run(self):
        (self.folder / "model.pt").write_bytes(b"damaged")
        self.assertIn("model.pt", self.gate_after_a_second())

    def test_missing_model_is_refused_at_the_start(self):
        self.assertIn("none.pt", self.call(*RUN, "--model", "none.pt", code=2).stderr)

    def test_long_run_opens_the_module_late_and_at_normal_priority(self):
        began = time.monotonic()
        with open(self.folder / "log", "w") as log:
            engine = subprocess.Popen([PROGRAM, *RUN, "--model", "model.pt", "--rate", "10"],
                                      cwd=self.folder, stderr=log)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        self.wait_for(lambda: LOAD_ENDED in self.read("log"))
        self.assertGreater(time.monotonic() - began, 5)
        nice = {(task / "comm").read_text().strip():
                int((task / "stat").read_text().rpartition(")")[2].split()[16])
                for task in pathlib.Path(f"/proc/{engine.pid}/task").iterdir()}
        self.assertNotIn("fs-learner", nice)  # at its low priority, it would block other threads
        self.assertEqual(nice["fs-model"], nice["fs-control"])


if __name__ == "__main__":
    unittest.main()
