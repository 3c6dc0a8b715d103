"""The shard model with SQL jobs. Variables: FORESHARD_SECONDS and FORESHARD_SEED.

`./dev cluster ModelRecording` saves training data in the folder FORESHARD_OUT, and scores the
bundled model or FORESHARD_MODEL. `./dev cluster ModelLoading` measures output pauses.
"""
import json
import math
import os
import random
import statistics
import subprocess
import sys
import threading
import time
import unittest

from brokers import NatsServer
from program import PROGRAM, ProgramTest
from trials import asked, tell

JOB = """CREATE TABLE t (buyer BIGINT, item BIGINT, review TEXT, at TIMESTAMP,
    WATERMARK FOR at AS at) WITH (connector = 'nats', url = '{0}', stream = 'ORDERS{{0..1}}');
CREATE TABLE offers (item BIGINT, shop BIGINT)
    WITH (connector = 'nats', url = '{0}', stream = 'OFFERS');
CREATE FUNCTION score(review TEXT) RETURNS BIGINT LANGUAGE lua AS $$
    local hash = 0
    for i = 1, 5 * #review do hash = (hash * 31 + i) % 1000003 end
    return hash $$;
CREATE MATERIALIZED VIEW scores AS SELECT item, max(score(review)) AS best FROM t GROUP BY item;
CREATE MATERIALIZED VIEW levels AS SELECT n, count(*) AS buyers
    FROM (SELECT count(*) AS n FROM t GROUP BY buyer) b GROUP BY n;
CREATE MATERIALIZED VIEW shops AS
    SELECT shop, count(*) AS n FROM t JOIN offers USING (item) GROUP BY shop;
CREATE MATERIALIZED VIEW recent AS SELECT window_start, item, max(review) AS review
    FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(at), INTERVAL '5' SECOND)) GROUP BY window_start, item;"""


class ModelTrial(ProgramTest):
    def spawn(self, *command):
        process = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process


class ModelRecording(ModelTrial):
    def send(self, client, chance):
        """The rate, the size of the rows and the hot item each change every few seconds."""
        rate, target, size, hot = 400, 400, 40, 0
        while not self.stopped.wait(chance.uniform(0.01, 0.04)):
            if chance.random() < 0.004:
                target = 50 * 30 ** chance.random()
                rate = chance.choice([rate, target])
            if chance.random() < 0.003:
                size = 10 * 80 ** chance.random()
            if chance.random() < 0.003:
                hot = chance.randrange(200)
            rate += (target - rate) / 200
            at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime())
            rows = [json.dumps({"buyer": int(50_000 ** chance.random()), "at": at,
                                "item": (hot + int(200 ** chance.random() ** 2)) % 200,
                                "review": "x" * round(size * chance.lognormvariate(0, 0.5))})
                    for _ in range(round(chance.gauss(rate / 40, math.sqrt(rate / 40))))]
            client.publish(f"orders{chance.randrange(2)}", *rows)

    def prepare(self, name):
        server, predictor = NatsServer(self), f"ipc://{self.folder}/{name}.predictor"
        client, model = server.client(), asked("MODEL", "")
        for stream in "ORDERS0", "ORDERS1", "OFFERS":
            client.stream(stream, stream.lower())
        client.publish("offers", *(json.dumps({"item": item, "shop": shop}) for item in range(200)
                                   for shop in range(1 if item % 5 else item // 4)))
        self.spawn(PROGRAM, "predictor", "--listen", predictor, "--record",
                   os.path.abspath(f"{asked('OUT', str(self.folder))}/sql-{name}.csv"),
                   *(["--model", os.path.abspath(model)] if model else []))
        self.append(f"{name}.sql", JOB.format(server.address))
        self.append(f"{name}.toml", "[run]", f'sql = "{name}.sql"', f'predictor = "{predictor}"')
        sender = threading.Thread(
            target=self.send, args=(client, random.Random(f"{name}{asked('SEED', 1)}")))
        sender.start()
        self.addCleanup(sender.join)
        self.addCleanup(self.stopped.set)
        return f"{name}.toml"

    def test_one_process_and_a_cluster(self):
        self.stopped = threading.Event()
        self.spawn(PROGRAM, "run", "--config", self.prepare("process"), "--data", "p",
                   "--shards", "4", "--listen", self.endpoint)
        settings = self.prepare("cluster")
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--config", settings, "--data", "c", "--machines", 2, "--partitions", 2)
        ratios = {self.endpoint: [], f"ipc://{self.folder}/c/m0/ctl.sock": []}
        time.sleep(20)
        for _ in range(asked("SECONDS", 300) // 10):
            time.sleep(10)
            for self.endpoint, seen in ratios.items():
                seen.append(self.status()["predictor"]["mae_ratio"])
        for name, seen in zip(("one process", "cluster"), ratios.values()):
            self.assertGreater(statistics.median(seen), 0)
            tell(f"{name}: the model's error is {statistics.median(seen):.2f} of the reactive one")


class ModelLoading(ModelTrial):
    def test_output_pauses_beside_sixteen_busy_loops(self):
        self.append("in.jsonl", '{"k":0}')
        for _ in range(16):
            self.spawn(sys.executable, "-c", "while True: pass")
        for name, flags in ("on", ["--listen", self.endpoint]), ("off", ["--predictor", "off"]):
            self.spawn(PROGRAM, "run", "--data", name, "--checkpoints", f"dir:{name}.checkpoints",
                       "--sink", f"jsonl:{name}.jsonl", *flags, "--query",
                       "CREATE TABLE t (k BIGINT) WITH (path = 'in.jsonl');"
                       "SELECT k, count(*) AS n FROM t GROUP BY k")
        self.wait_for(lambda: self.read("on.jsonl") and self.read("off.jsonl"))
        seen, pauses, began = {}, {"on": 0, "off": 0}, time.monotonic()
        while (now := time.monotonic()) < began + asked("SECONDS", 90):
            self.append("in.jsonl", *(f'{{"k":{k}}}' for k in range(50)))
            for name, longest in pauses.items():
                size = (self.folder / f"{name}.jsonl").stat().st_size
                pauses[name] = max(longest, now - seen.setdefault((name, size), now))
            time.sleep(0.02)
        tell(f"longest pause: {pauses['on']:.2f} s; with --predictor off: {pauses['off']:.2f} s")
        self.assertGreater(self.status()["predictor"]["answered"], 0)
        self.assertLess(pauses["on"], pauses["off"] + 1)


if __name__ == "__main__":
    unittest.main()
