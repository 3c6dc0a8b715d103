"""Calendar windows against Python's zoneinfo, and the ways in which windows close."""
import collections
import datetime
import random
import time
import unittest
import zoneinfo

from program import ProgramTest
from reference import iso

ZONES = ["Europe/Berlin", "America/New_York", "America/Santiago", "America/Havana", "Asia/Kolkata",
         "Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Chatham", "Africa/Casablanca", "UTC"]
DAY = datetime.timedelta(days=1)
FLAGS = ["--source", "csv:in.csv", "--key", "k", "--time", "at"]


def midnight(date):
    return datetime.datetime(date.year, date.month, date.day)


def month_after(start, months):
    index = start.year * 12 + start.month - 1 + months
    return datetime.datetime(index // 12, index % 12 + 1, 1)


def days_of(local):
    return [(midnight(local), midnight(local) + DAY)]


def shifts_of(local):
    offset = datetime.timedelta(hours=6)
    return [(start + offset, end + offset) for start, end in days_of(local - offset)]


def weeks_of(local):
    monday = midnight(local) - local.weekday() * DAY
    return [(monday, monday + 7 * DAY)]


WINDOWS = {
    "tumbling?size=1d": days_of,
    "tumbling?size=1d&offset=6h": shifts_of,
    "tumbling?size=1w": weeks_of,
    "tumbling?size=1mo": lambda local: [(month_after(local, 0), month_after(local, 1))],
    "sliding?size=3d&every=1d": lambda local: [
        (midnight(local) - i * DAY, midnight(local) + (3 - i) * DAY) for i in range(3)],
    "sliding?size=3mo&every=1mo": lambda local: [
        (month_after(local, -i), month_after(local, 3 - i)) for i in range(3)],
}


def quarter_days(seconds, zone):
    """Counts by the local start of six hours. No bound of WINDOWS lies within such a period."""
    times = (datetime.datetime.fromtimestamp(second, zone) for second in seconds)
    return collections.Counter(
        datetime.datetime(one.year, one.month, one.day, one.hour // 6 * 6) for one in times)


def expected_windows(periods, zone, windows_of):
    counts = collections.Counter()
    for local, count in periods.items():
        for bounds in windows_of(local):
            counts[bounds] += count
    return [["a", *(iso(int(bound.replace(tzinfo=zone).timestamp()) * 1000) for bound in bounds),
             str(count)] for bounds, count in sorted(counts.items())]


class CalendarWindowsTest(ProgramTest):
    def test_windows_equal_zoneinfo_over_a_year(self):
        draw = random.Random(41)
        start = int(datetime.datetime(2024, 1, 1, tzinfo=datetime.timezone.utc).timestamp())
        seconds = [start + step * 1800 + draw.choice([0, 899, 900, 1799])
                   for step in range(366 * 48)]
        self.append("in.csv", "at,k", *(f"{second},a" for second in seconds))
        operators = [word for i, text in enumerate(WINDOWS)
                     for word in ("--operator", f"w{i}=window:{text}")]
        for number, zone in enumerate(ZONES):
            periods = quarter_days(seconds, zoneinfo.ZoneInfo(zone))
            self.call("run", "--data", number, "--until-end", "--shards", 1, "--nodes", 1, *FLAGS,
                      "--predictor", "off", "--time-zone", zone, *operators)
            for i, (text, windows_of) in enumerate(WINDOWS.items()):
                with self.subTest(zone=zone, window=text):
                    got = self.call("results", "--data", number, "--operator", f"w{i}").stdout
                    self.assertEqual([line.split(",") for line in got.splitlines()[1:]],
                                     expected_windows(periods, zoneinfo.ZoneInfo(zone), windows_of))

    def test_hours_follow_a_zone_with_a_half_hour_offset(self):
        self.append("in.csv", "at,k", "2026-03-01 10:10,a", "2026-03-01 10:50,a")
        self.finish(*FLAGS, "--time-zone", "+05:30", "--operator", "window:tumbling?size=1h")
        self.assertEqual(self.results()[1:],
                         [["a", "2026-03-01T04:30:00.000Z", "2026-03-01T05:30:00.000Z", "2"]])

    def test_bad_calendar_parameters_are_refused(self):
        self.append("in.csv", "at,k")
        for text, cause in [("tumbling?size=1d&zone=Mars/Base", "unknown time zone"),
                            ("tumbling?size=1d&offset=soon", "offset=soon"),
                            ("sliding?size=1mo&every=1d", "mix months with a duration")]:
            self.assertIn(cause, self.finish(*FLAGS, "--operator", "window:" + text, code=2).stderr)

    def run_twice(self, *flags):
        flags = [*FLAGS, "--operator", "window:tumbling?size=1d", *flags]
        self.append("in.csv", "at,k", "2026-03-01 08:00,a")
        self.finish(*flags)
        self.append("in.csv", "2026-03-01 17:00,a", "2026-03-02 08:00,a")
        return self.finish(*flags).stderr

    def test_keep_open_continues_the_window_in_the_next_run(self):
        self.run_twice("--keep-open", "--sink", "csv:out.csv")
        self.assertEqual([row[3] for row in self.results()[1:]], ["2", "1"])
        self.assertEqual(self.read("out.csv").count("final"), 1)

    def test_grown_source_names_keep_open(self):
        self.assertIn("--keep-open", self.run_twice())

    def test_late_rows_are_listed_by_line(self):
        self.append("in.csv", "at,k", "2026-03-01 08:30,a", "2026-03-01 08:10,a",
                    "2026-03-01 07:59,b")
        self.finish(*FLAGS, "--operator", "window:tumbling?size=1h")
        self.assertEqual(self.call("rejects", "--late", "--data", "data").stdout,
                         "offset 3, line 4: late: 2026-03-01 07:59,b\n")

    def test_idle_closes_an_old_window_once_through_a_kill(self):
        flags = [*FLAGS, "--operator", "window:tumbling?size=1h&idle=200ms", "--sink", "csv:o.csv"]
        self.append("in.csv", "at,k", "2020-03-01 08:00,a")
        engine = self.start(*flags)
        self.wait_for(lambda: "final" in self.read("o.csv"))
        engine.kill()
        engine.wait()
        self.append("in.csv", "2020-03-01 08:30,a")
        self.finish(*flags)
        self.assertEqual([self.read("o.csv").count(kind) for kind in (",final,", ",late,")], [1, 1])

    def test_idle_leaves_the_current_window_open(self):
        flags = [*FLAGS, "--operator", "window:session?gap=1h&idle=50ms"]
        self.append("in.csv", "at,k", f"{int(time.time())},a")
        self.start(*flags)

        def watermark():
            operators = (self.status() or {}).get("operators")
            return operators[0]["watermark_ms"] if operators else None
        self.wait_for(watermark)
        time.sleep(0.5)
        self.append("in.csv", f"{int(time.time())},a")
        self.wait_for(lambda: self.status()["records_applied"] == 2)
        self.assertEqual([row[3] for row in self.results()[1:]], ["2"])


if __name__ == "__main__":
    unittest.main()
