"""The default demo prepares its own history, and autoscales even if no forecast arrives."""
import json
import signal
import statistics
import time
import unittest

from program import ProgramTest


class DailyPeak(ProgramTest):
    def is_prepared(self):
        done = self.ctl("capacity", "--json")
        capacity = json.loads(done.stdout)["capacity"] if done.returncode == 0 else None
        return capacity and capacity["history_minutes"] >= 6 * 1440 and capacity["mode"] == "auto"

    def earlier_days(self):
        """An election can undo the import, until the demo repeats it."""
        done = self.ctl("load-history", "export", "--json")
        minutes = json.loads(done.stdout)["minutes"] if done.returncode == 0 else []
        return len(minutes) >= 6 * 1440 and minutes

    def test_three_members_and_a_peak_on_each_earlier_day(self):
        self.start("--scenario", "daily-peak", "--source", "synth:shop?rate=200")
        self.wait_for(self.is_prepared)
        # During an election, the status lists one member.
        self.wait_for(lambda: len(self.wait_for(self.status)["raft"]["members"]) == 3)
        minutes = self.wait_for(self.earlier_days)
        for day in range(5):
            loads = [minute["load"] for minute in minutes[1440 * day:1440 * (day + 1)]]
            self.assertGreater(max(loads), 2 * statistics.median(loads))

    def test_autoscaling_begins_also_during_an_election(self):
        engine = self.start("--scenario", "daily-peak", "--source", "synth:shop?rate=200")
        self.wait_for(lambda: "autoscaling: off" in self.ctl("capacity").stdout)
        self.ctl("drill", "kill-leader", "--no-wait")
        engine.send_signal(signal.SIGSTOP)
        time.sleep(15)  # the demo waits this long for a forecast
        engine.send_signal(signal.SIGCONT)
        self.wait_for(self.is_prepared)


if __name__ == "__main__":
    unittest.main()
