"""Three brokers, three machines and FORESHARD_FAULTS (100) random faults under load.

FORESHARD_SEED fixes the input and the kinds, order and durations of the faults.
"""
import collections
import contextlib
import os
import random
import signal
import statistics
import time
import unittest

from kafka_cluster import QUICK_FAILOVER, KafkaCluster
from order_job import SEED, OrderJobTest, report
from partitioned import worker_pids

FAULT_COUNT = int(os.environ.get("FORESHARD_FAULTS", 100))
# Some freezes end before Kafka elects new leaders; others outlast a log append's timeout.
FREEZE_SECONDS = (1, 6)
DOWN_SECONDS = (0, 1)
FAULTS = (("kill", "source leader"), ("kill", "log leader"), ("kill", "coordinator"),
          ("kill", "controller"), ("freeze", "log leader"), ("freeze", "coordinator"),
          ("kill", "worker"), ("kill", "worker"), ("freeze", "worker"), ("kill", "machine"))


class Faults(OrderJobTest):
    def wait_for_transaction(self, matches):
        """Transactions are short, so a fault at a random time would rarely interrupt one."""
        deadline = time.monotonic() + 2
        while time.monotonic() < deadline and not any(
                one.state == "Ongoing" and matches(name, one)
                for name, one in self.client.transactions().items()):
            time.sleep(0.005)

    def disturb_broker(self, action, role, choose, seconds):
        self.wait_for_replicas()
        broker = choose({
            "source leader": lambda: self.leaders("orders"),
            "log leader": lambda: self.leaders("foreshard-"),
            "coordinator": self.coordinators,
            "controller": lambda: [self.kafka.brokers[self.client.controller()]],
        }[role]())
        if role == "coordinator":
            self.wait_for_transaction(lambda _, one: one.coordinator == broker.node_id)
        getattr(broker, action)()
        time.sleep(seconds)
        self.kafka.restore()

    def disturb_worker(self, action, choose, seconds):
        workers = self.wait_for(lambda: sorted(
            pair for machine in self.machines for pair in worker_pids(machine).items()))
        partition, pid = choose(workers)
        self.wait_for_transaction(lambda name, _: name.endswith(str(partition)))
        if action == "kill":
            os.kill(pid, signal.SIGKILL)
            return
        os.kill(pid, signal.SIGSTOP)
        time.sleep(seconds)
        with contextlib.suppress(ProcessLookupError):  # A machine kills a worker that hangs.
            os.kill(pid, signal.SIGCONT)

    def inject(self, action, target, chance):
        seconds = chance.uniform(*FREEZE_SECONDS if action == "freeze" else DOWN_SECONDS)
        if target == "worker":
            self.disturb_worker(action, chance.choice, seconds)
        elif target == "machine":
            machine = chance.choice(self.machines)
            machine.end()
            time.sleep(seconds)
            machine.start()
        else:
            self.disturb_broker(action, target, chance.choice, seconds)

    def test_kafka_and_postgres_receive_exact_results(self):
        self.prepare_job(KafkaCluster(self.addCleanup, size=3, settings=QUICK_FAILOVER))
        self.start_job()
        self.publisher.start()
        self.wait_for_progress()
        chance, recoveries = random.Random(SEED), collections.defaultdict(list)
        schedule = []
        while len(schedule) < FAULT_COUNT:
            schedule += chance.sample(FAULTS, len(FAULTS))

        for number, (action, target) in enumerate(schedule[:FAULT_COUNT], 1):
            report(f"fault {number}: {action} {target}")
            self.inject(action, target, random.Random(chance.random()))
            seconds = self.wait_for_progress()
            recoveries[f"{action} {target}"].append(seconds)
            report(f"    new output after {seconds:.1f} s; {len(self.consumed)} rows consumed")
            self.assertTrue(all(machine.runs() for machine in self.machines))

        self.assert_output_is_exact()
        for fault, seconds in sorted(recoveries.items()):
            report(f"{len(seconds)} times {fault}: new output after a median of "
                   f"{statistics.median(seconds):.1f} s, at most {max(seconds):.1f} s")
        aborted = sum(len(self.client.read(topic, "read_uncommitted"))
                      - len(self.client.read(topic)) for topic in ("paid", "tiers"))
        report(f"seed {SEED}: {FAULT_COUNT} faults, {len(self.consumed)} orders, all exact; "
               f"{aborted} rows were in aborted transactions")


if __name__ == "__main__":
    unittest.main()
