"""`foreshard backtest` on files and on a topic."""
import json
import math
import random
import time
import unittest

from brokers import NatsServer
from program import ProgramTest

START = 1700006400  # a midnight
TABLE = ("CREATE TABLE t (k TEXT, at TIMESTAMP{}) WITH ({});"
         "SELECT k, count(*) AS n FROM t GROUP BY k")
WATERMARK = ", WATERMARK FOR at AS at"


def times(days):
    """20 records in five minutes, and 100 from 9 to 12 o'clock."""
    noise = random.Random(1)
    for step in range(days * 288):
        count = round((100 if 108 <= step % 288 < 144 else 20) * noise.uniform(0.95, 1.05))
        for n in range(count):
            yield time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(START + 300 * (step + n / count)))


class Backtest(ProgramTest):
    def backtest(self, *arguments, code=0):
        done = self.call("backtest", "--capacity-model", "linear", "--step", "5m", *arguments,
                         code=code)
        return done.stderr if code else done.stdout

    def write(self, days, *more):
        self.append("in.csv", "k,at", *(f"a,{at}" for at in times(days)), *more)

    def test_a_daily_peak_is_forecast_in_records_per_second(self):
        self.write(10, "a,never", "a,1999-01-01 00:00:00", "a,2099-01-01 00:00:00")
        query = TABLE.format(WATERMARK, "path = 'in.csv'")
        report = json.loads(self.backtest("--query", query, "--node-rate", "0.02", "--json"))
        self.assertEqual(report["records_without_time"], 1)
        self.assertAlmostEqual(report["node_records_per_second"], 0.02)
        self.assertGreater(report["saved_share"], 0.1)
        self.assertLess(report["unattended"]["forecast"]["late_share"], 0.01)
        rises = [step for step in report["steps"] if step["time_ms"] % 86400000 == 9 * 3600000]
        self.assertEqual(len(rises), 4)
        for step in rises:
            self.assertTrue(math.isclose(step["records_per_second"], 100 / 300, rel_tol=0.06))
            self.assertTrue(math.isclose(step["forecast_peak_records_per_second"], 100 / 300,
                                         rel_tol=0.3), step)
            self.assertGreater(step["nodes"] * 0.02, step["records_per_second"])
        self.assertEqual(sorted(path.name for path in self.folder.iterdir()), ["in.csv"])

        text = self.backtest("--source", "csv:in.csv", "--time", "at", "--node-rate", "0.02")
        self.assertIn(f"{100 * report['saved_share']:.1f} % fewer node-hours", text)
        self.assertRegex(text, r"1 rejected or without a time \(line \d+: ")
        self.assertNotIn("Note:", text)

    def test_notes_name_what_limits_the_result(self):
        self.write(3)
        text = self.backtest("--source", "csv:in.csv", "--time", "at", "--node-rate", "50000",
                             "--lead", "1m")
        self.assertIn("is rounded up to whole steps", text)
        self.assertIn("one node is always enough", text)
        self.assertRegex(text, r"\nforecast +\d+ +\d+\.\d{3} ")

    def test_no_saving_is_claimed_without_a_node_rate(self):
        self.write(3)
        text = self.backtest("--source", "csv:in.csv", "--time", "at")
        self.assertIn("pass --node-rate", text)
        self.assertNotIn("node-hours", text)

    def test_a_long_lead_does_not_inflate_the_node_count(self):
        self.write(4)
        report = json.loads(self.backtest("--source", "csv:in.csv", "--time", "at", "--json",
                                          "--lead", "12h"))
        peak = max(step["records_per_second"] for step in report["steps"])
        self.assertLess(max(step["nodes"] for step in report["steps"]),
                        3 * peak / report["node_records_per_second"])

    def test_a_stream_is_read_without_leaving_a_consumer(self):
        server = NatsServer(self)
        client = server.client()
        client.stream("IN", "in")
        lines = [json.dumps({"k": "a", "at": at}) for at in list(times(4))[::5]]
        client.publish("in", *lines)
        uri = f"uri = 'nats:nats://127.0.0.1:{server.port}/IN?consumer=job'"
        report = json.loads(self.backtest("--query", TABLE.format(WATERMARK, uri), "--json"))
        self.assertEqual(report["records"], len(lines))
        self.assertNotIn("job", client.api("CONSUMER.NAMES.IN")["consumers"] or [])

    def test_unusable_input_is_explained(self):
        self.write(2)
        flags = "--source", "csv:in.csv", "--time"
        for arguments, advice in (
                ((*flags, "at"), "at least 3 days"),
                ((*flags, "k"), "valid event time"),
                ((*flags, "at", "--where", "k = 'b'"), "check --where"),
                ((*flags, "at", "--node-rate", "nan"), "--node-rate"),
                (flags[:2], "add --time"),
                ((*flags, "at", "--lead", "soon"), "--lead"),
                (("--source", "synth:mixed", "--time", "time"), "use a file or a topic"),
                (("--query", TABLE.format("", "path = 'in.csv'")), "WATERMARK FOR")):
            self.assertIn(advice, self.backtest(*arguments, code=2))


if __name__ == "__main__":
    unittest.main()
