"""What scripts written for 77feb7e rely on."""
import json
import socket
import subprocess
import unittest

from program import PROGRAM, ProgramTest

STREAM = ("--source", "csv:in.csv", "--key", "k")
WARNING = "has no keys: every local user can connect"


class FirstReleaseScripts(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("in.csv", "k", "a", "b")

    def free_endpoint(self):
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return "tcp://%s:%d" % holder.getsockname()

    def test_engine_listens_on_the_loopback_without_keys(self):
        self.endpoint = self.free_endpoint()
        engine = self.start(*STREAM)
        self.wait_for(lambda: (self.status() or {}).get("records_applied") == 2)
        self.assertEqual(self.ctl("stop").returncode, 0)
        self.assertEqual(engine.wait(60), 0)

    def test_it_warns_unless_insecure_is_given(self):
        listen = ("--listen", self.free_endpoint())
        self.assertIn(WARNING, self.finish(*STREAM, *listen).stderr)
        self.assertNotIn(WARNING, self.finish(*STREAM, *listen, "--insecure").stderr)
        self.assertNotIn(WARNING, self.finish(*STREAM, "--listen", self.endpoint).stderr)

    def test_sink_listens_on_the_loopback_without_keys(self):
        endpoint = self.free_endpoint()
        with open(self.folder / "log", "w") as log:
            sink = subprocess.Popen([PROGRAM, "sink", "--listen", endpoint, "--out", "jsonl:out"],
                                    cwd=self.folder, stderr=log)
        self.addCleanup(sink.wait)
        self.addCleanup(sink.kill)
        self.finish(*STREAM, "--sink", f"zmq:{endpoint}")
        self.assertEqual(len(self.read("out").splitlines()), 2)
        self.assertIn(WARNING, self.read("log"))

    def test_keyless_listen_does_not_open_the_port_for_producers(self):
        done = self.call("run", "--data", "data", "--source", f"zmq:{self.free_endpoint()}",
                         "--key", "k", "--listen", self.free_endpoint(), code=2)
        self.assertIn("--insecure", done.stderr)

    def test_latency_is_an_object_even_when_nothing_was_measured(self):
        short, idle = (json.loads(self.finish(*STREAM).stdout)["latency_us"] for _ in range(2))
        self.assertEqual(idle, {"p50": 0, "p90": 0, "p99": 0, "p999": 0, "max": 0})
        self.assertEqual(short.keys(), idle.keys())


if __name__ == "__main__":
    unittest.main()
