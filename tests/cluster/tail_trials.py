"""Random faults of a cluster whose broker loses acknowledged messages: `./dev cluster LostTails`.

Kafka, PostgreSQL and file sinks must stay exact. Variables: FORESHARD_FAULTS and FORESHARD_SEED.
"""
import collections
import contextlib
import json
import os
import random
import shutil
import signal
import threading
import time
import unittest

from brokers import Kafka, NatsServer
from kafka_cluster import KafkaCluster
from partitioned import NatsOrders, PartitionedTest, worker_pids
from postgres import Postgres
from trials import asked, spread, tell

JOB = """CREATE TABLE t (n BIGINT, shop TEXT) WITH (uri = '{source}');
CREATE TABLE topic WITH (uri = 'kafka:{kafka}/copies');
CREATE TABLE lines WITH (uri = 'jsonl:{folder}/copies.jsonl');
CREATE TABLE shops WITH (uri = 'postgres:{database}?table=shops');
INSERT INTO topic SELECT n FROM t;
INSERT INTO lines SELECT DISTINCT n FROM t;
INSERT INTO shops SELECT shop, count(*) AS orders FROM t GROUP BY shop;"""


def signal_all(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class LostTails(PartitionedTest):
    POLL_SECONDS_MAX = 0.1

    def setUp(self):
        super().setUp()
        self.database, self.broker = Postgres(type(self)), NatsServer(self)
        self.kafka = Kafka(self, brokers=KafkaCluster(self.addCleanup).address)
        self.orders = NatsOrders(self, keyed=False)
        self.start_cluster(
            "--replica", f"jetstream:{self.broker.address}", roles=("edge",) * 3,
            query=JOB.format(source=self.orders.uri, kafka=self.kafka.brokers, folder=self.folder,
                             database=self.database.conninfo))
        self.stopped, self.sender = threading.Event(), threading.Thread(target=self.send)
        self.sender.start()
        self.addCleanup(self.stop_input)

    def send(self):
        while not self.stopped.wait(0.1):
            self.orders.send(3)

    def stop_input(self):
        self.stopped.set()
        self.sender.join()

    def written(self):
        return sorted(json.loads(line)["n"] for path in self.folder.glob("copies.p?.jsonl")
                      for line in path.read_text().split("\n")[:-1])

    def await_outputs(self):
        sent = list(range(len(self.orders.lines)))
        self.wait_for(lambda: self.written()[:len(sent)] == sent, 180)

    def kill_workers(self, machine, _):
        signal_all(worker_pids(machine).values(), signal.SIGKILL)

    def kill_machine(self, machine, seconds):
        machine.end()
        self.kill_workers(machine, 0)
        time.sleep(seconds)
        machine.start()

    def freeze(self, machine, seconds):
        pids = [machine.process.pid, *worker_pids(machine).values()]
        signal_all(pids, signal.SIGSTOP)
        time.sleep(seconds)
        signal_all(pids, signal.SIGCONT)

    def lose_tail(self, _, seconds, meanwhile=lambda: None):
        """The sinks get the rows of these seconds before the broker loses them."""
        self.broker.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.broker.process.pid, os.WUNTRACED)
        shutil.copytree(self.broker.folder / "jetstream", self.folder / "synced")
        self.broker.process.send_signal(signal.SIGCONT)
        time.sleep(seconds)
        self.broker.kill()
        meanwhile()
        shutil.rmtree(self.broker.folder / "jetstream")
        shutil.move(self.folder / "synced", self.broker.folder / "jetstream")
        self.broker.start()

    def lose_tail_and_machine(self, machine, seconds):
        self.lose_tail(machine, seconds, lambda: self.kill_machine(machine, 0))

    def test_the_sinks_stay_exact(self):
        seed, pauses = asked("SEED", random.randrange(1 << 30)), collections.defaultdict(list)
        chance = random.Random(seed)
        for number in range(asked("FAULTS", 100)):
            fault = chance.choice([self.kill_workers, self.kill_machine, self.freeze,
                                   self.lose_tail, self.lose_tail_and_machine])
            tell(f"seed {seed}, fault {number}: {fault.__name__}")
            fault(chance.choice(self.machines), chance.uniform(0.2, 2.5))
            ended = time.monotonic()
            time.sleep(0.2)
            self.await_outputs()
            pauses[fault.__name__].append(time.monotonic() - ended)
        self.stop_input()
        self.await_outputs()

        rows = list(range(len(self.orders.lines)))
        shops = collections.Counter(json.loads(line)["shop"] for line in self.orders.lines)
        self.wait_for(lambda: sorted(f"{shop}:{n}" for shop, n in shops.items()) == sorted(
            self.database.sql("SELECT shop || ':' || orders FROM shops").split()), 120)
        self.wait_for(lambda: len(self.kafka.read("copies")) >= len(rows), 120)
        self.assertEqual(sorted(json.loads(one.value)["n"] for one in self.kafka.read("copies")),
                         rows)
        self.assertEqual(self.written(), rows)
        for name, seconds in pauses.items():
            tell(f"{name}, from its end until the file is up to date: {spread(seconds)}")


if __name__ == "__main__":
    unittest.main()
