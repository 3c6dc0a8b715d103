"""The engine diagnoses its job, keeps incidents and notifies. alert_trials.py has more faults."""
import json
import os
import signal
import time
import unittest

from alerting import AlertingTest
from partitioned import worker_pids


def spoil(row):
    return row | {"buyer": "canary-value"} if row["n"] % 2 else row


class OneProcess(AlertingTest):
    def test_an_incident_is_delivered_after_retries_and_outlives_the_process(self):
        self.webhook.status, self.rate, self.change = 503, 50, spoil
        self.begin(predictor="off", alert_name="shop<!channel>")
        self.wait_for(lambda: "HTTP 503" in self.ctl("status").stdout)
        self.assertIn("HTTP 503", self.ctl("test-alert").stderr)

        self.webhook.status = 200
        first = self.notified("rows-rejected")

        self.assertRegex(first["text"], "^shop&lt;!channel&gt;: .* of the new rows are rejected")
        self.assertIn("was delivered", self.ctl("test-alert").stdout)
        self.assertEqual(self.webhook.received[-1]["state"], "test")
        self.assert_bundle_is_clean()
        self.wait_for(lambda: (self.own_hosts[0].folder / "data/incidents").exists())
        self.engine.kill()
        self.engine.wait()
        self.start_engine()
        incidents = self.wait_for(lambda: self.ask("incidents"))["incidents"]
        self.assertIn(first["incident"]["id"], [one["id"] for one in incidents])

    def assert_bundle_is_clean(self):
        self.assertIn("canary-value", self.ctl("status", "--json").stdout)
        self.assertEqual(self.ctl("support-bundle", "bundle.json").returncode, 0)
        bundle = self.read("bundle.json")
        for secret in "canary-value", "secret-path", "SELECT":
            self.assertNotIn(secret, bundle)
        self.assertIn("rows-rejected", bundle)
        self.assertTrue(json.loads(bundle)["logs"]["engine"])

    def test_a_command_learns_of_a_failure_before_the_engine_exits(self):
        self.append("in.csv", "k,v", "a,1", "b,many", "c,more")
        self.finish("--source", "csv:in.csv", "--key", "k", "--value", "v", "--max-rejects", 1,
                    "--alert-to", "exec:cat >> alerts.jsonl", code=1)
        alert = json.loads(self.read("alerts.jsonl").splitlines()[-1])
        self.assertEqual(alert["job"], "data")
        self.assertEqual(alert["incident"]["causes"][0]["code"], "engine-failed")

    def test_bad_settings_are_refused_without_repeating_the_target(self):
        self.append("in.csv", "k", "a")
        for flag, value in ("--alert-to", "ftp://u:hunter2@h"), ("--alert-lag", "soon"):
            said = self.finish("--source", "csv:in.csv", "--key", "k", flag, value, code=2).stderr
            self.assertIn(flag, said)
            self.assertNotIn("hunter2", said)

    def test_backtest_scores_the_warnings_on_a_trace(self):
        self.append("short.csv", "rate", *["100"] * 600)
        self.assertIn("too short", self.call("backtest", "--trace", "short.csv", "--step", "1m",
                                             code=2).stderr)
        self.append("daily.csv", "rate", *[str(100 + 10 * abs(n % 96 - 48)) for n in range(2000)])
        done = self.call("backtest", "--trace", "daily.csv", "--step", "15m", "--json")
        scores = json.loads(done.stdout)["warnings"]
        self.assertEqual(scores["halvings_noticed_share"], 1)
        self.assertEqual(scores["low_input_warnings_per_week"], 0)
        self.assertLess(scores["disk_time_error_p90"], 0.05)


class Cluster(AlertingTest):
    ON_CLUSTER = True

    def test_a_frozen_worker_is_late_from_its_last_report(self):
        self.rate = 20
        self.begin(predictor="off")
        self.running()
        os.kill(next(pid for one in self.machines for pid in worker_pids(one).values()),
                signal.SIGSTOP)
        frozen_ms = time.time() * 1000

        self.wait_for(lambda: "behind" in self.ctl("diagnosis").stdout.partition("\n")[0])
        incident = self.notified("worker-failed")["incident"]
        self.assertLess(incident["began_ms"], frozen_ms + 3000)

    def test_maintenance_and_the_loss_of_the_quorum(self):
        self.rate = 20
        self.begin(predictor="off")
        first = self.leader()
        self.wait_for(lambda: (self.ask("prepare-stop", first.name) or {}).get("ready_to_stop"), 90)
        self.assertNotIn(first.name, [one["machine"] for one in self.running()["partitions"]])
        first.end(signal.SIGTERM)
        second, survivor = (one for one in self.machines if one is not first)
        self.wait_for(lambda: "no quorum" in self.ctl("safe-to-stop", second.name).stderr)

        second.end()

        incident = self.notified("no-quorum")["incident"]
        self.assertEqual(self.ask("diagnosis")["diagnosis"]["survivor"], survivor.name)
        self.assertIn(incident["id"], [one["id"] for one in self.ask("incidents")["incidents"]])
        self.assertIn("alert: no-quorum", self.ctl("logs").stdout)
        self.assertNotEqual(self.ctl("status").returncode, 0)


if __name__ == "__main__":
    unittest.main()
