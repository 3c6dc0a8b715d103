"""`bench capacity` and `predict train --capacity`."""
import json
import pathlib
import random
import unittest

from program import PROGRAM, ProgramTest

needs_libtorch = unittest.skipUnless(
    pathlib.Path(PROGRAM).with_name("libforeshard_predictor.so").exists(), "needs LibTorch")


class CapacityModel(ProgramTest):
    def trace(self, name, seed, scale=1):
        noise = random.Random(seed)
        loads = [(25 if step % 12 == 6 else 10) * noise.uniform(0.95, 1.05) for step in range(1440)]
        self.append(name, "time,load", *(f"{1700000100 + 300 * step},{scale * load}"
                                         for step, load in enumerate(loads)))
        return name

    def bench(self, trace, *arguments, code=0):
        done = self.call("bench", "capacity", "--trace", trace, "--json", *arguments, code=code)
        return done.stderr if code else json.loads(done.stdout)

    def test_linear_model_saves_node_hours_on_an_hourly_job(self):
        hours = self.bench(self.trace("a.csv", 1), "--capacity-model", "linear")["node_hours"]
        self.assertLess(hours["oracle"], hours["forecast"])
        for rival in ("fixed", "flink", "flink_tuned", "hpa", "reactive"):
            self.assertLess(hours["forecast"], 0.8 * hours[rival], rival)

    def test_unattended_figures_lead_and_the_score_follows_from_them(self):
        trace = self.trace("a.csv", 1)
        report = self.bench(trace, "--capacity-model", "linear")
        figures = report["unattended"]
        self.assertEqual(list(figures), ["forecast", "reactive", "flink", "hpa"])
        for one in figures.values():
            penalty = 1 + 20 * max(0, one["late_share"] - 0.01)
            self.assertAlmostEqual(
                one["score"] / penalty * 20 * 24 * report["scored_days"] / one["node_hours"], 1, 2)
        self.assertEqual(min(figures, key=lambda name: figures[name]["score"]), "forecast")
        self.assertGreater(figures["forecast"]["starts_per_day"], 24)
        text = self.call("bench", "capacity", "--trace", trace, "--capacity-model", "linear").stdout
        self.assertLess(text.index("Unattended"), text.index("With hindsight"))

    def test_bad_options_are_named(self):
        self.trace("a.csv", 1)
        for flag, value in (("--lead", "0"), ("--step", "1m"), ("--column", "lod"),
                            ("--late-share", "1"), ("--fault", "x"), ("--mean-nodes", "-1")):
            self.assertIn(flag, self.bench("a.csv", flag, value, code=2))

    @needs_libtorch
    def test_bundled_network_runs(self):
        report = self.bench(self.trace("a.csv", 1))
        self.assertEqual(report["network"], "capacity_predictor 1")
        self.assertLess(report["relative_without_gate"]["network"], 0.8)

    @needs_libtorch
    def test_own_model_is_scored_only_on_other_traces(self):
        self.call("predict", "train", "--capacity", "--trace", self.trace("a.csv", 1),
                  "--out", "own.pt")
        own = ("--capacity-model", "own.pt")
        self.assertIn("was trained on this trace",
                      self.bench(self.trace("copy.csv", 1, scale=3), *own, code=2))
        report = self.bench(self.trace("b.csv", 2), *own)
        self.assertEqual(report["network"], "capacity_predictor 1")
        self.assertLess(report["relative_without_gate"]["network"], 0.9)


if __name__ == "__main__":
    unittest.main()
