"""What the tests of the sources kafka: and nats: share."""
import json
import os
import random
import signal
import subprocess

from handbook import blocks
from program import PROGRAM, ROOT, ProgramTest

KILLS = int(os.environ.get("FORESHARD_KILLS", 4))
PAGES = ROOT / "docs/reference/connectors"
APPENDIX = ROOT / "docs/appendix/connectors"
SMALL = ("--nodes", "1", "--shards", "2")
GAP, STALE = 3, 5  # exit codes


def row(n):
    return f'{{"key":"k{n % 7}","n":{n}}}'


def rows(*numbers):
    return [row(n) for n in range(*numbers)]


def messages_of(page):
    return next(text for language, text in blocks(page) if language == "json").splitlines()


class BrokerSourceTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.random = random.Random(1)

    def take(self, source, *job, code=0):
        return self.finish(*SMALL, "--source", source, *(job or ("--value", "n")), code=code)

    def follow(self, source, *more):
        with open(self.folder / "said", "a") as said:
            engine = subprocess.Popen(
                [PROGRAM, "run", "--data", "data", "--predictor", "off", "--listen", self.endpoint,
                 *SMALL, "--source", source, "--value", "n", *more], cwd=self.folder, stderr=said)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        return engine

    def stop(self, engine):
        engine.send_signal(signal.SIGTERM)
        self.assertEqual(engine.wait(30), 0, self.read("said"))

    def wait_for_status(self, condition):
        return self.wait_for(lambda: (status := self.status()) and condition(status) and status)

    def wait_for_records(self, count):
        """Since this start."""
        return self.wait_for_status(lambda status: status["records_in"] >= count)

    def wait_for_trouble(self, words):
        self.wait_for_status(lambda status: words in status["source"]["waiting_for"])

    def rebuilt(self):
        lines = self.call("rebuild", "--data", "data").stdout.split("\n")
        return [line for line in lines if line]

    def counts(self):
        return {key: int(count) for key, count, *_ in self.results()[1:]}

    def assert_each_once(self, numbers):
        """In the boxes and in the state. Gives them in the order of the stream."""
        taken = [json.loads(line)["n"] for line in self.rebuilt() if line.startswith("{")]
        self.assertTrue(sorted(taken) == sorted(numbers), f"{len(taken)} of {len(numbers)}")
        totals = [sum(int(line[column]) for line in self.results()[1:]) for column in (1, 2)]
        self.assertEqual(totals, [len(numbers), sum(numbers)])
        return taken

    def assert_nowhere(self, secret, *texts):
        files = [path for path in (self.folder / "data").rglob("*") if path.is_file()]
        for text in [*texts, *(path.read_text("latin-1") for path in files)]:
            self.assertFalse(secret in text)
