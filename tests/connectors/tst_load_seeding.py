"""The load history of the real program: import, export, backfill and restart."""
import datetime
import json
import unittest

from counting import CountingTest
from program import rows_of

CLOCK = ("--capacity-clock", "1x@2024-01-08T00:00")  # a Monday
OLD_MONDAY = datetime.datetime(2014, 10, 6)


def stamp(minute):
    return (OLD_MONDAY + datetime.timedelta(minutes=minute)).isoformat()


class LoadSeeding(CountingTest):
    def running(self, *arguments):
        engine = self.start(*arguments)
        self.wait_for(lambda: self.ctl("load-history", "export").returncode == 0)
        return engine

    def history(self, *arguments, code=0):
        return self.call("ctl", "--connect", self.endpoint, "load-history", *arguments, code=code)

    def seeded(self):
        header, *rows = rows_of(self.history("export").stdout)
        self.assertEqual(header, ["timestamp", "load"])
        return {time: float(load) for time, load in rows if time < "2024-01-08"}

    def test_an_old_trace_is_shifted_held_and_survives_a_kill(self):
        self.append("in", "k,v")
        steps = (f"{stamp(30 * i)},{i % 336 + 1}" for i in range(6 * 336 + 17))
        self.append("trace.csv", "time,rides", *steps)
        flags = self.flags("csv:in", *CLOCK)
        engine = self.running(*flags)
        self.assertIn("--unit nodes", self.history("import", "trace.csv", code=5).stderr)
        command = ("import", "trace.csv", "--unit", "nodes")
        for wrong in (("--scale", "0"), ("--scale", "50"), ("--step", "x"), ("--column", "x")):
            self.assertIn(wrong[0], self.history(*command, *wrong, code=2).stderr)
        self.assertIn("peak of 336", self.history(*command, "--dry-run").stdout)
        self.assertEqual(self.seeded(), {})
        self.assertTrue(json.loads(self.history(*command, "--scale", "0.1", "--json").stdout)["ok"])
        engine.kill()
        engine.wait()
        self.running(*flags)
        loads = self.seeded()
        self.assertGreater(len(loads), 50_000)
        self.assertEqual([loads[f"2024-01-01T00:{minute}:00Z"] for minute in ("00", "29", "30")],
                         [0.1, 0.1, 0.2])
        self.write("export.csv", self.history("export").stdout)
        self.history("import", "export.csv", "--scale", "2")
        self.assertEqual(self.seeded()["2024-01-07T23:59:00Z"], 67.2)

    def test_records_are_converted_by_their_cost(self):
        self.running("--source", "synth:uniform?rate=200&types=1", "--operator", "work?scale=20",
                     *CLOCK)
        self.append("trace.csv", "time,count", f"{stamp(0)},6000", f"{stamp(5)},12000")
        self.wait_for(lambda: self.history("import", "trace.csv", code=None).returncode == 0)
        loads = self.seeded()
        low, high = loads["2024-01-01T00:04:00Z"], loads["2024-01-01T00:05:00Z"]
        self.assertGreater(low, 20 * 200e-6)  # 20 records a second, at 300 us or more
        self.assertAlmostEqual(high / low, 2, delta=0.03)

    def test_a_backfill_seeds_the_history_before_the_run_ends(self):
        self.append("in", "k,v,t", *(f"k{i},1,{stamp(minute)}" for minute in range(120)
                                     for i in range(200 if minute < 60 else 600)))
        flags = ("--source", "csv:in", "--key", "k", "--time", "t", "--operator", "work", *CLOCK)
        self.finish(*flags)
        self.running(*flags)
        loads = self.seeded()
        self.assertEqual(len(loads), 118)
        self.assertAlmostEqual(loads["2024-01-01T01:30:00Z"] / loads["2024-01-01T00:30:00Z"], 3,
                               delta=0.5)

    def test_an_invalid_clock_is_refused(self):
        for clock in ("0x", "601x", "60", "60x@", "60x@soon", "-1x"):
            done = self.finish("--source", "synth:uniform", f"--capacity-clock={clock}", code=2)
            self.assertIn("--capacity-clock", done.stderr)


if __name__ == "__main__":
    unittest.main()
