"""A SQL job under load is killed at random moments, and must then finish with exact results.

The rounds vary the formats, the sink mode, the layout and the checkpoint policy.
FORESHARD_KILLS is the number of kills, and FORESHARD_E2E_SEED selects them.
"""
import itertools
import os
import random
import signal
import time
import unittest

from orders_job import FORMATS, SEED, Orders, OrdersTest, survives
from program import THOROUGH

KILLS = int(os.environ.get("FORESHARD_KILLS", 60 if THOROUGH else 30))
KILLS_PER_ROUND = 10
ROWS = 12_000
# The input lasts longer than the runs of a round.
PACE = f"--rate {ROWS // 6}"


class RandomKills(OrdersTest):
    def setUp(self):
        super().setUp()
        self.chance = random.Random(SEED)

    def random_layout(self):
        chance = self.chance
        return (f"--nodes {chance.randint(1, 5)} --shards {chance.randint(1, 5)} "
                f"--segment-bytes {8192 << chance.randrange(8)} "
                f"--policy {chance.choice(['fixed:30', 'fixed:100', 'classes', 'promise'])}")

    def random_drills(self):
        drills = (f"--drill move:{self.chance.randrange(40, 340)}",
                  f"--drill kill-node:{self.chance.randrange(60, 360)}")
        return " ".join(drill for drill in drills if self.chance.random() < 0.5)

    def run_and_kill(self, layout, before_kill):
        """False if the program has ended by itself, which it must do without an error."""
        process = self.spawn(f"{layout} {PACE} {self.random_drills()}")
        first, second = (self.chance.uniform(0.05, 0.4) for _ in range(2))
        pause = self.chance.uniform(0.02, 1.5)
        if survives(process, first):
            if before_kill == "pause":
                process.send_signal(signal.SIGSTOP)
                time.sleep(pause)
                process.send_signal(signal.SIGCONT)
                survives(process, second)
            elif before_kill == "stop":
                process.terminate()
                survives(process, second / 10)
        process.kill()
        # SIGTERM ends a program that has not yet installed its handler.
        self.assertIn(process.wait(), (0, -signal.SIGKILL, -signal.SIGTERM), self.read("errors"))
        return process.returncode == -signal.SIGKILL

    def kill_repeatedly(self, layout, kills):
        # On a busy machine, every random kill may come before the first record.
        self.crash(f"{layout} {PACE}", "batch.durable:3")
        kinds = self.chance.sample(["pause", "stop", *[None] * (KILLS_PER_ROUND - 2)], kills)
        for kind in kinds:
            self.assertTrue(self.run_and_kill(layout, kind) or self.run_and_kill(layout, None),
                            "the input ended before the kills")
        self.call("verify", "--data", "data")

    def test_random_kills_lose_and_repeat_nothing(self):
        inputs = itertools.cycle([Orders(ROWS, SEED, name) for name in FORMATS])
        modes = itertools.cycle(self.chance.sample(["committed", "immediate"], 2))
        for done in range(0, KILLS, KILLS_PER_ROUND):
            orders, mode, layout = next(inputs), next(modes), self.random_layout()
            sink = self.chance.choice(["shares.jsonl", "shares.csv"])
            with self.subTest(f"seed {SEED}, kill {done}: {orders.path} {mode} {sink} {layout}"):
                self.begin(orders, mode, sink)
                self.kill_repeatedly(layout, min(KILLS_PER_ROUND, KILLS - done))
                self.assert_finishes_exactly(layout)

    def test_killed_nodes_and_moved_shards_lose_and_repeat_nothing(self):
        self.begin(Orders(ROWS, SEED))
        report = self.assert_finishes_exactly(
            f"--nodes 4 --shards 4 --rate {ROWS // 3} --drill kill-node:400 --drill move:50")
        causes = [recovery["cause"] for recovery in report["recoveries"]]
        self.assertGreaterEqual(causes.count("node killed"), 4)
        self.assertGreaterEqual(report["moves"], 20)


if __name__ == "__main__":
    unittest.main()
