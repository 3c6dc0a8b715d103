"""Autoscaling through the command line, in one process on a compressed capacity clock."""
import json
import unittest

from program import ProgramTest

JOB = ("--source", "synth:mixed?rate=200", "--shards", "6", "--nodes", "1",
       "--capacity-clock", "60x@2030-01-07T00:00")


class Autoscale(ProgramTest):
    def capacity(self, condition):
        def met():
            status = self.status()
            return status and condition(status["capacity"]) and status["capacity"]
        return self.wait_for(met)

    def tell(self, *arguments, code=0):
        done = self.ctl(*arguments)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def test_declared_load_is_proposed_ordered_and_explained(self):
        engine = self.start(*JOB, "--operator", "work?mode=wait&scale=5", "--autoscale", "1..3",
                            "--autoscale-mode", "propose")
        self.capacity(lambda now: now["wanted"] and now["offered_load"] > 0.01
                      and now["records"] > 400)
        self.tell("expect", "1000x", "--in", "0", "--for", "1d")
        self.assertEqual(self.capacity(lambda now: now["wanted"] == 3)["actions"], [])
        self.tell("autoscale", "accept")
        self.capacity(lambda now: now["live"] == 3 and now["lead_measured"] and now["records"])
        self.assertIn("scale from 1 to 3 nodes", self.tell("capacity"))
        self.assertIn("saved against the reactive rule (estimate)", self.tell("status"))
        self.tell("expect", "--cancel", "1")
        self.tell("autoscale", "auto", "--nodes", "2..2")
        self.capacity(lambda now: (now["live"], now["draining"]) == (2, 0))
        self.tell("stop")
        self.assertEqual(engine.wait(60), 0)
        why = json.loads(self.call("why", "--data", "data", "--capacity", "--json").stdout)
        self.assertEqual([(one["kind"], one["to_nodes"]) for one in why["actions"]],
                         [("order", 3), ("release", 2)])
        self.assertLessEqual({"capacity-proposed", "nodes-ordered", "load-expected"},
                             {one["code"] for one in why["events"]})
        self.assertGreater(why["node_seconds"], 0)

    def test_acknowledged_changes_survive_a_kill(self):
        self.append("job.toml", "[run]", 'autoscale = "1..3"', 'max-wait = "20s"')
        engine = self.start(*JOB, "--config", "job.toml")
        self.assertEqual(self.capacity(lambda now: now["wanted"])["max_wait_ms"], 20000)
        self.assertIn("at most 3 nodes", self.tell("autoscale", "--nodes", "1..9", code=2))
        self.tell("autoscale", "propose", "--late-share", "5%")
        for at, start in (("20:00", "07 20:00"), ("00:30+01:00", "07 23:30"),
                          ("2030-01-09T08:15", "09 08:15")):
            self.assertIn(f"from 2030-01-{start}:00 UTC for 1 h",
                          self.tell("expect", "3x", "--at", at, "--for", "1h"))
        engine.kill()
        engine.wait()
        self.start(*JOB, "--config", "job.toml")
        now = self.capacity(lambda now: now["wanted"])
        self.assertEqual((now["mode"], now["late_share"], len(now["expectations"])),
                         ("propose", 0.05, 3))

    def test_invalid_arguments_are_named(self):
        for flag, value in (("--autoscale", "3..2"), ("--autoscale", "0..2"), ("--autoscale", "4"),
                            ("--autoscale-mode", "auto"), ("--max-wait", "10"),
                            ("--late-share", "0.01"), ("--late-share", "nan%")):
            self.assertIn(f"{flag} {value}:", self.finish(*JOB, flag, value, code=2).stderr)
        self.assertIn("--at or --in", self.tell("expect", "3x", "--for", "1h", code=2))
        self.assertIn("--at 25:00", self.tell("expect", "3", "--at", "25:00", "--for=1h", code=2))
        self.assertIn("--shard", self.call("why", "--data", "data", code=2).stderr)


if __name__ == "__main__":
    unittest.main()
