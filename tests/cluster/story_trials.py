"""The whole story with a forecast peak, on JetStream and on Kafka: `./dev cluster Story`.

Run it on an idle machine.
"""
import calendar
import json
import math
import random
import time
import unittest

import tst_whole_story
from trials import tell


class Story(tst_whole_story.WholeStory):
    """Three weeks of history have a peak every day, and the input follows it. A second is a minute
    on the capacity clock."""
    QUERY = ("SELECT customer, count(*) AS orders, sum(total) AS spent FROM t "
             "WHERE length(replace(repeat(customer, 10000), 'c', 'ab')) > 0 GROUP BY customer")
    AUTOSCALING = {"autoscale": "1..1", "capacity_clock": "60x@2030-01-28T08:00", "predictor": None,
                   "provision_delay": "10s", "max_wait": "2m"}
    MIDNIGHT = calendar.timegm((2030, 1, 28, 0, 0, 0)) // 60
    PEAK = range(11 * 60, 12 * 60 + 30)  # minutes of the day
    peak_from = None  # on this process's clock
    base_rows, peak_rows = 10, 0  # twice a second

    def publish(self):
        while not self.stopped.wait(0.5):
            minute = self.PEAK.start + time.monotonic() - (self.peak_from or math.inf)
            self.orders.send(self.base_rows + round(self.peak_rows * self.height(minute)))

    def height(self, minute):
        """From 0 to 1: the load rises for half an hour before the peak."""
        return max(0, min(1, 1 + (minute - self.PEAK.start) / 30)) if minute < self.PEAK.stop else 0

    def minute(self, moment_ms):
        return moment_ms / 60000 - self.MIDNIGHT

    def warm_up(self):
        """Lets the cluster measure its lead, and sets a peak that needs about two machines."""
        self.machines[0].ctl("autoscale", "--nodes", "2..2")
        self.until(lambda status: status["capacity"]["lead_measured"], 120)
        self.machines[0].ctl("autoscale", "--nodes", "1..1")
        self.sized(1)
        loads = []
        for self.base_rows in 500, 10:
            time.sleep(8)
            loads.append(self.until(bool)["capacity"]["offered_load"])
        self.peak_rows = round(1.4 * 490 / (loads[0] - loads[1]))
        tell(f"the peak has {2 * self.peak_rows} rows/s")

    def peak_arrives(self):
        self.warm_up()
        chance = random.Random(1)
        self.append("history.csv", "timestamp,load", *(
            time.strftime("%Y-%m-%dT%H:%M:%S,", time.gmtime(minute * 60))
            + f"{(0.3 + 2.7 * self.height(minute % 1440)) * chance.gauss(1, 0.03):.3f}"
            for minute in range(self.MIDNIGHT - 21 * 1440, self.MIDNIGHT + 8 * 60)))
        self.machines[0].ctl("load-history", "import", self.folder / "history.csv", "--unit",
                             "nodes")
        now = self.minute(self.until(bool)["capacity"]["now_ms"])
        self.peak_from = time.monotonic() + self.PEAK.start - now
        self.machines[0].ctl("autoscale", "propose", "--nodes", "1..3")
        self.assert_soon(lambda: self.until(bool)["capacity"]["forecast"]["gate"], "open")
        self.machines[0].ctl("autoscale", "auto")
        self.until(lambda status: status["capacity"]["wanted"] == 3, 180)
        capacity = self.sized(3)["capacity"]
        early = self.PEAK.start - self.minute(capacity["now_ms"])
        tell(f"three machines run {early:.0f} minutes before the peak, "
             f"at a load of {capacity['offered_load']:.2f}")
        self.assertGreater(early, 0)
        order = next(one for one in self.actions() if one["to_nodes"] == 3)
        self.assertEqual(order["cause"], "forecast")
        status = self.until(
            lambda status: self.minute(status["capacity"]["now_ms"]) > self.PEAK.start + 10, 180)
        tell(f"at the peak, the load is {status['capacity']['offered_load']:.2f}")
        self.assertGreater(status["capacity"]["offered_load"], 1)
        return self.sized(3)

    def actions(self):
        answer = json.loads(self.machines[0].ctl("capacity", "--json").stdout)
        return answer["capacity"]["actions"]

    def peak_passes(self):
        self.assertLess(time.monotonic() - self.peak_from, len(self.PEAK), "the peak is over")
        self.until(lambda status: status["capacity"]["wanted"] == 1, 600)
        tell(f"one machine is wanted after {len(self.orders.lines):,} rows")


if __name__ == "__main__":
    unittest.main()
