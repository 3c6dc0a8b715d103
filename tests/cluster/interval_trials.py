"""Whether the forecast multiplies the checkpoints after a catch-up: `./dev cluster IntervalStorm`.

Variables: FORESHARD_SECONDS, and FORESHARD_BUSY processes that compete for the CPU.
"""
import collections
import json
import random
import subprocess
import sys
import time
import unittest

from brokers import NatsServer
from program import PROGRAM, ProgramTest
from trials import asked, tell


class IntervalStorm(ProgramTest):
    """Five stages catch up on 20,000 messages, then receive 200 a second, beside busy processes."""
    SQL = """
        CREATE TABLE o (c BIGINT, total BIGINT, at TIMESTAMP, WATERMARK FOR at AS at)
          WITH (uri = 'nats:{0}/ORDERS');
        CREATE TABLE r (c BIGINT, region BIGINT) WITH (uri = 'nats:{0}/REGIONS');
        CREATE VIEW spent AS SELECT c, sum(total) AS total FROM o GROUP BY c;
        CREATE VIEW regions AS
          SELECT region, sum(total) AS total FROM spent JOIN r ON r.c = spent.c GROUP BY region;
        CREATE MATERIALIZED VIEW top AS SELECT * FROM regions ORDER BY total DESC LIMIT 3;
        CREATE MATERIALIZED VIEW recent AS SELECT window_start, count(*) AS n
          FROM TABLE(TUMBLE(TABLE o, DESCRIPTOR(at), INTERVAL '10' SECOND)) GROUP BY window_start"""

    def start_job(self, name, *flags):
        server, chance = NatsServer(self), random.Random(1)
        client = server.client()

        def send(count):
            at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
            client.publish("orders", *(
                json.dumps({"c": chance.randrange(500), "total": 3, "at": at})
                for _ in range(count)))
        client.stream("ORDERS", "orders")
        client.stream("REGIONS", "regions")
        client.publish("regions", *(json.dumps({"c": c, "region": c % 9}) for c in range(500)))
        send(20_000)
        engine = subprocess.Popen(
            [PROGRAM, "run", "--query", self.SQL.format(server.address), "--data", name,
             "--listen", f"ipc://{self.folder}/{name}.sock", *flags], cwd=self.folder,
            stdout=subprocess.DEVNULL)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        return send, f"ipc://{self.folder}/{name}.sock"

    def test_the_forecast_at_most_doubles_the_checkpoints(self):
        for _ in range(asked("BUSY", 8)):
            busy = subprocess.Popen([sys.executable, "-c", "while True: pass"])
            self.addCleanup(busy.wait)
            self.addCleanup(busy.kill)
        jobs = {"on": self.start_job("on"), "off": self.start_job("off", "--predictor", "off")}
        began, sent = time.monotonic(), collections.Counter()
        while (elapsed := time.monotonic() - began) < asked("SECONDS", 180):
            for name, (send, _) in jobs.items():
                send(due := int(200 * elapsed) - sent[name])
                sent[name] += due
            time.sleep(0.1)
        counts = {}
        for name, (_, endpoint) in jobs.items():
            status = json.loads(self.call("ctl", "--connect", endpoint, "status", "--json").stdout)
            counts[name] = status["checkpoints"]["count"]
            tell(f"predictor {name}: {counts[name]} checkpoints; {status['predictor']['gate']}")
        self.assertLessEqual(counts["on"], 2 * counts["off"])


if __name__ == "__main__":
    unittest.main()
