"""`run --metrics` as Prometheus sees it, with the dashboard and the alerting rules."""
import http.client
import json
import re
import socket
import subprocess
import unittest
import urllib.parse

from program import ROOT, ProgramTest, reserve_port
from tst_zmq import by_hand, chunk, row

RULES = ROOT / "resources/prometheus/alerts.yml"
SYNTH = ("--source", "synth:uniform?rate=200")


def free_address():
    return f"127.0.0.1:{reserve_port()}"


def get(address, path):
    """Empty unless the answer is 200."""
    connection = http.client.HTTPConnection(address, timeout=30)
    try:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.read().decode() if answer.status == 200 else ""
    except (ConnectionError, http.client.IncompleteRead):
        return ""
    finally:
        connection.close()


class Monitoring(ProgramTest):
    def setUp(self):
        super().setUp()
        self.address = free_address()

    def series(self):
        lines = (line.rpartition(" ") for line in get(self.address, "/metrics").splitlines())
        return {name: float(value) for name, _, value in lines if not name.startswith("#")}

    def promtool(self, *arguments, text=""):
        done = subprocess.run(["promtool", *arguments], input=text, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def start_prometheus(self):
        self.prometheus = free_address()
        self.append("prometheus.yml", json.dumps({
            "rule_files": [str(RULES)],
            "scrape_configs": [{"job_name": "foreshard", "scrape_interval": "500ms",
                                "static_configs": [{"targets": [self.address]}]}]}))
        server = subprocess.Popen(
            ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb",
             "--log.level=error", f"--web.listen-address={self.prometheus}"], cwd=self.folder)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)

    def ask(self, expression):
        answer = get(self.prometheus, "/api/v1/query?query=" + urllib.parse.quote(expression))
        return answer and [float(one["value"][1]) for one in json.loads(answer)["data"]["result"]]

    def test_prometheus_has_the_figures_and_all_that_dashboard_and_rules_ask_for(self):
        source = f"zmq:ipc://{self.folder}/in"
        self.start("--source", source, "--key", "k", "--time", "t", "--metrics", self.address,
                   "--operator", "w=window:tumbling?size=10s&keep=1d", "--sink", "csv:out.csv")
        self.start_prometheus()
        self.wait_for(lambda: self.ask('foreshard_shards{state="live"}') == [16])
        rows = [json.dumps({"k": i % 5, "t": f"2026-03-01T10:00:{i:02}Z"}) for i in range(60)]
        self.append("in.jsonl", *rows, rows[0], "junk", "junk", '{"t": "2026-03-01T10:00:59Z"}')
        self.call("produce", "--to", source, "in.jsonl")
        self.wait_for(lambda: self.ask("foreshard_sink_rows_total") == [26])
        self.assertEqual(self.ctl("drill", "kill-node", "1").returncode, 0)
        for expression, value in {
            "foreshard_source_records_total": 61,
            "foreshard_applied_records": 61,
            'foreshard_source_rejected_records_total{reason="not-json"}': 2,
            "sum(foreshard_source_rejected_records_total)": 3,
            'foreshard_source_lag{unit="chunks"}': 0,
            "foreshard_source_parts": 1,
            'foreshard_operator_final_rows{operator="w"}': 25,
            "foreshard_operator_late_records": 1,
            "foreshard_operator_watermark_timestamp_seconds": 1772359259,
            "sum(foreshard_node_shards)": 16,
            "sum(foreshard_raft_member_leads)": 1,
            "foreshard_recoveries_total >= bool 4": 1,
            "foreshard_checkpoints_total > bool 0": 1,
            "foreshard_heartbeat_timestamp_seconds > bool process_start_time_seconds": 1,
            'sum(resets(foreshard_source_records_total[1h]))': 0,
        }.items():
            with self.subTest(expression):
                self.wait_for(lambda: self.ask(expression) == [value])
        self.promtool("check", "metrics", text=get(self.address, "/metrics"))
        dashboard = json.loads((ROOT / "resources/grafana/foreshard.json").read_text())
        asked = [one["expr"] for panel in dashboard["panels"] for one in panel.get("targets", [])]
        named = RULES.read_text() + json.dumps(dashboard["templating"])
        # Only a partitioned cluster has this series; tst_partitions checks it.
        named = named.replace("foreshard_partition_load_ratio[", "[")
        # Only a SQL job has this one; tst_stage_status checks it.
        named = named.replace("foreshard_stage_failed_rows >", ">")
        # Only the jobs of the catalog have these; tst_many_jobs checks them.
        named = re.sub(r"foreshard_job_(up|lag_seconds)\b", "", named)
        for expression in asked + re.findall(r"\b(?:foreshard|process)_\w+(?:{.*?})?", named):
            filled = expression.replace("$instance", self.address).replace("$__rate_interval", "1m")
            with self.subTest(expression):
                self.wait_for(lambda: self.ask(f"last_over_time(({filled})[5m:500ms])"))

    def test_every_alert_fires_when_it_should(self):
        cases = ROOT / "tests/connectors/alert_cases.yml"
        self.promtool("test", "rules", cases)
        self.assertEqual(re.findall(r'alertname="(\w+)', cases.read_text()),
                         re.findall(r"alert: (\w+)", RULES.read_text()))

    def test_series_are_few_however_many_shards_there_are(self):
        self.start(*SYNTH, "--shards", "5000", "--members", "3", "--metrics", self.address)
        self.wait_for(lambda: self.series().get('foreshard_shards{state="live"}') == 5000)
        self.wait_for(lambda: 'foreshard_raft_member_leads{member="2"}' in self.series())
        self.assertLess(len(self.series()), 150)

    def test_series_are_few_however_many_parts_the_source_has(self):
        door = f"ipc://{self.folder}/in"
        self.start("--source", f"zmq:{door}", "--key", "who", "--metrics", self.address)
        by_hand(door, *(chunk(who, 1, row(who, 0)) for who in range(1, 101)))
        self.wait_for(lambda: self.series().get("foreshard_source_parts") == 100)
        positions = [value for name, value in self.series().items() if "part_position" in name]
        self.assertEqual(positions, [1] * 64)

    def test_hostile_clients_keep_out_neither_a_scrape_nor_the_end(self):
        engine = self.start(*SYNTH, "--metrics", self.address)
        self.wait_for(self.series)

        def client(request):
            connection = socket.create_connection(self.address.split(":"), timeout=30)
            self.addCleanup(connection.close)
            connection.sendall(request)
            return connection

        first = client(b"")
        for request in 25 * [b"", b"GET /met", bytes(9000), b"GET /metrics HTTP/1.1\r\n\r\n"]:
            client(request)
        self.assertEqual(first.recv(1), b"")
        for request, code in {b"GET /../etc/passwd HTTP/1.0": b"404", b"GET ": b"400",
                              b"POST /metrics HTTP/1.1": b"501",
                              b"HEAD /metrics?a=b HTTP/1.1": b"200"}.items():
            self.assertEqual(client(request + b"\r\n\r\n").recv(12), b"HTTP/1.1 " + code)
        self.assertEqual(client(b"\xff\0\r\n\r\n").recv(12), b"")
        self.assertTrue(self.series())
        engine.terminate()
        self.assertEqual(engine.wait(30), 0)

    def test_metrics_go_on_after_a_start_in_place(self):
        self.append("in.csv", "k", "a")
        self.append("run.toml", "[run]", f'metrics = "{self.address}"')
        self.start("--source", "csv:in.csv", "--key", "k", "--config", "run.toml",
                   "--operator", "aggregate?poison=crash:b")
        started = self.wait_for(self.series)["process_start_time_seconds"]
        self.append("in.csv", "b")
        self.wait_for(lambda: self.series().get("foreshard_dead_letters") == 1)
        self.assertGreater(self.series()["process_start_time_seconds"], started)

    def test_address_that_cannot_be_used_is_refused_before_there_is_a_directory(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            done = self.finish(*SYNTH, "--metrics", "localhost:%d" % taken.getsockname()[1], code=5)
        self.assertIn("another program uses this address", done.stderr)
        for address in "9464", ":9464", "127.0.0.1:0", "127.0.0.1:70000", "a.example:1", "[::1]":
            self.assertIn("--metrics", self.finish(*SYNTH, "--metrics", address, code=2).stderr)
        self.assertFalse((self.folder / "data").exists())


if __name__ == "__main__":
    unittest.main()
