"""Seeded sequences of changes to a cluster's job, with kills and freezes at any step.

Every sink must equal the model, and a plan may announce a loss only if the source lacks input.
FORESHARD_SEEDS=A..B selects the sequences.
"""
import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import random
import signal
import time
import unittest

from brokers import Kafka
from change_model import OUTPUTS, SHOPS, TOTAL_MAX, Model, Order
from partitioned import NatsOrders, PartitionedTest, worker_pids
from postgres import Postgres

STEPS = 5
INPUTS = 2


def ask_about_job(machine, words, *flags):
    """Runs `deploy`, or another action with `ctl job`."""
    if words[0] == "deploy":
        return machine.deploy(*flags, *words[1:], check=False)
    return machine.ctl(*flags, "job", *words, check=False)


def processes_naming(*words):
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            if all(str(word) in path.read_text("latin-1") for word in words):
                yield int(path.parent.name)


def send_signal(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


class ChangingCluster(PartitionedTest):
    """The cluster with its source and sinks, and faults."""

    @classmethod
    def setUpClass(cls):
        cls.database = Postgres(cls)

    def begin(self, seed):
        self.random, self.table, self.story = random.Random(seed), f"totals{seed}", []
        self.source, self.kafka = NatsOrders(self, INPUTS), Kafka(self)
        # A savepoint would have to take back the rows of a topic, so some jobs have none.
        self.outputs = OUTPUTS if seed % 3 else ("totals", "lines")
        self.model = Model(dict.fromkeys(OUTPUTS, 5) | {"topic": self.kafka.topic(2)})
        self.addCleanup(self.kill_tasks)
        self.send()
        self.create(self.random.randint(1, 2))

    def note(self, text):
        self.story.append(text.strip())

    def create(self, partitions, *flags):
        self.start_cluster(*flags, roles=("edge",) * 3, partitions=partitions,
                           query=self.sql(self.model.job), shards=2)

    def sql(self, job):
        url = f"postgresql://test@127.0.0.1:{self.database.port}/postgres"
        events = f"""
            CREATE TABLE events WITH (uri = 'kafka:{self.kafka.brokers}/{job["topic"]}');
            INSERT INTO events SELECT n FROM t WHERE total >= {job["events"]};"""
        return f"""
            CREATE TABLE t (n BIGINT, shop TEXT, total BIGINT) WITH (uri = '{self.source.uri}');
            CREATE TABLE totals (shop TEXT PRIMARY KEY, orders BIGINT, numbers BIGINT)
                WITH (connector = 'postgres', url = '{url}', table = '{self.table}');
            CREATE TABLE lines WITH (uri = 'jsonl:{self.folder}/lines.jsonl');
            INSERT INTO totals SELECT shop, count(*), sum(n) FROM t
                WHERE total >= {job["totals"]} GROUP BY shop;
            {events if "events" in self.outputs else ""}
            INSERT INTO lines SELECT n FROM t WHERE total >= {job["lines"]};"""

    def send(self, ordinary=24):
        """Each input ends with orders that pass every filter, so the sinks show what was read."""
        totals = [self.random.randint(1, TOTAL_MAX) for _ in range(ordinary)] + [TOTAL_MAX] * SHOPS
        orders = [Order(n, f"s{n % SHOPS}", total)
                  for n, total in enumerate(totals, len(self.model.sent) + 1)]
        for order in orders:
            self.source.write(order.n % INPUTS, [json.dumps(order._asdict())])
        self.model.add(orders)

    def read(self, output):
        if output == "events":
            return collections.Counter(json.loads(message.value)["n"]
                                       for message in self.kafka.read(self.model.job["topic"]))
        rows = collections.Counter()
        if output == "lines":
            for path in self.folder.glob("lines.p*.jsonl"):
                with contextlib.suppress(FileNotFoundError):
                    rows.update(json.loads(line)["n"] for line in path.read_text().split("\n")[:-1])
        elif self.database.sql(f"SELECT to_regclass('{self.table}')").strip():
            for line in self.database.sql(f"TABLE {self.table}").split():
                shop, count, numbers = line.split("|")
                rows.update({(shop, "count"): int(count), (shop, "sum"): int(numbers)})
        return rows

    def await_sink(self, output, is_right):
        end = time.monotonic() + 90
        while not is_right(rows := self.read(output)):
            expected = self.model.rows[output]
            self.assertLess(time.monotonic(), end,
                            f"{output} lacks {expected - rows}, and has {rows - expected} too")
            time.sleep(0.4)
        return rows

    def check_sinks(self):
        self.send()
        for output in reversed(self.outputs):
            self.await_sink(output, self.model.rows[output].__eq__)

    def checkpoint(self):
        wanted = {one["id"]: one["applied_n"] for one in self.running()["shards"]}

        def has_all(status):
            missing = [one["id"] for one in status["shards"]
                       if (one["last_checkpoint"] or {"n": 0})["n"] < wanted.get(one["id"], 0)]
            for shard in missing:
                self.machines[0].ctl("checkpoint", shard, check=False)
            return not missing
        self.until(has_all)

    def kill_tasks(self):
        send_signal(processes_naming("cluster\0task", self.folder), signal.SIGKILL)

    def cause_fault(self):
        machine = self.leader() if self.random.random() < 0.5 else self.random.choice(self.machines)
        kind = self.random.choice(["kill task", "kill workers", "kill machine", "freeze"])
        self.note(f"  fault: {kind}, {machine.name}")
        if kind == "kill task":
            self.kill_tasks()
        elif kind == "kill workers":
            send_signal(worker_pids(machine).values(), signal.SIGKILL)
        elif kind == "kill machine":
            send_signal(list(processes_naming(machine.data)), signal.SIGKILL)
            machine.end()
            time.sleep(self.random.uniform(0, 3))
            machine.start()
        else:
            frozen = list(processes_naming(machine.data))
            send_signal(frozen, signal.SIGSTOP)
            time.sleep(self.random.choice([0.5, 2, 4, 12]))
            send_signal(frozen, signal.SIGCONT)

    def idle_job(self):
        self.wait_for(lambda: not any(processes_naming("cluster\0task", self.folder)), 150)
        return self.until(lambda status: status["job"].get("task", {}).get("state") != "running",
                          150)["job"]

    def run_task(self, *words, is_done, seconds=5, sends=True):
        """The first attempt usually has a fault within `seconds`. Returns the task's outcome."""
        for attempt in range(4):
            with concurrent.futures.ThreadPoolExecutor() as pool:
                command = pool.submit(ask_about_job, self.random.choice(self.machines), words)
                concurrent.futures.wait([command], self.random.uniform(0, seconds))
                if sends:
                    self.send(ordinary=0)
                if attempt == 0 and self.random.random() < 0.7:
                    self.cause_fault()
            done, job = command.result(), self.idle_job()
            self.note(f"  exit code {done.returncode}: {done.stderr[:80]!r}: "
                      + (done.stdout or done.stderr[-300:]))
            if is_done(job, done):
                return done
            self.assertNotEqual(done.returncode, 0, "the command has reported a false success")
            if "--accept-partial" not in words:
                self.running()
        return self.fail("the task fails without a fault")


class Sequences(ChangingCluster):
    def run_sequence(self, seed):
        self.begin(seed)
        self.versions, self.backup, self.stream_start = {}, None, 0
        steps = [self.edit, self.edit, self.from_now, self.from_now, self.repartition,
                 self.repartition, self.back_up, self.back_up, self.expire, self.recreate]
        try:
            self.check_sinks()
            if "events" not in self.outputs:
                self.return_to_savepoint()
            for _ in range(STEPS):
                step = self.random.choice(steps + [self.restore] * (8 if self.backup else 0)
                                          + [self.roll_back] * (3 if self.versions else 0))
                self.note(step.__name__)
                step()
                self.check_sinks()
        finally:
            print(f"seed {seed}:", *self.story, sep="\n  ", flush=True)

    def plan(self, *words):
        def answer():
            done = ask_about_job(self.leader(), words, "--json", "--dry-run")
            return "try again in a moment" not in done.stderr and done
        done = self.wait_for(answer)
        self.assertEqual(done.returncode, 0, done.stderr)
        plan = json.loads(done.stdout)
        self.note(f"  {plan['method']}: " + "; ".join(plan["notes"]))
        if plan["partial"]:
            self.assertGreater(self.model.retained, min(self.model.counted, self.stream_start),
                               "the loss is avoidable")
        return plan

    def change(self, job, *words, saved=None):
        """Confirms exactly what the plan asks for, and gives the model the plan's origins."""
        model, plan, version = self.model, self.plan(*words), self.idle_job()["version"]
        if plan["method"] == "nothing":
            return plan
        flags = ["--reprocess"] * plan["discards"] + ["--accept-partial"] * plan["partial"]
        self.versions[version], before = model.save(), len(model.sent)
        self.run_task(*words, *flags, is_done=lambda now, _: now["version"] > version)
        model.job = job
        if plan["method"] == "reprocess":
            model.counted = (model.retained if plan["partial"]
                             else min(model.counted, self.stream_start))
        for output in self.outputs:
            phrase = next((one for one in plan["notes"] if one.startswith(output + " ")), "")
            if "savepoint" in phrase:
                model.rows[output], model.counted = model.continued(saved, output), saved.counted
                if plan["partial"] and output == "lines":
                    self.adopt_partial_rows(output, len(model.sent))
            elif "computed" in phrase:
                model.rows[output] = model.since(model.counted, output)
                if plan["partial"] and plan["method"] != "reprocess":
                    self.adopt_partial_rows(output, before)
            else:
                continue
            self.assertTrue(plan["discards"])
            self.backup = None
        return plan

    def adopt_partial_rows(self, output, first):
        """The model does not know how much of the input before `first` is stored."""
        model = self.model
        self.running()
        self.send()
        seen = []

        def has_settled(rows):
            seen.append(rows)
            return model.since(first, output) <= rows <= model.rows[output] and (
                seen[-12:] == [rows] * 12)
        model.rows[output] = self.await_sink(output, has_settled)

    def deploy(self, job, *flags):
        (self.folder / "job.sql").write_text(self.sql(job))
        return self.change(job, "deploy", self.folder / "job.sql", *flags)

    def other_thresholds(self, count):
        job = self.model.job
        return job | {output: 1 + (job[output] + self.random.randrange(10)) % (TOTAL_MAX - 1)
                      for output in self.random.sample(self.outputs, min(count, len(self.outputs)))}

    def edit(self):
        job = self.other_thresholds(self.random.randint(1, 3))
        if job["events"] != self.model.job["events"]:
            job["topic"] = self.kafka.topic(2)
        self.assertTrue(self.deploy(job)["discards"])

    def from_now(self):
        plan = self.deploy(self.other_thresholds(self.random.randint(1, 3)), "--from-now")
        self.assertEqual((plan["method"], plan["discards"]), ("continue", False))

    def repartition(self):
        count = 1 + (len(self.running()["partitions"]) + self.random.randrange(2)) % 3
        self.assertFalse(self.change(self.model.job, "repartition", count)["discards"])

    def roll_back(self):
        """The rows of a topic cannot be taken back."""
        job = self.model.job
        usable = [one for one in self.versions.items() if one[1].job["topic"] == job["topic"]]
        if not usable:
            return self.from_now()
        version, saved = self.random.choice(usable)
        flags = ["--from-now"] * (saved.job["events"] != job["events"])
        return self.change(saved.job, "roll-back", version, *flags, saved=saved)

    def return_to_savepoint(self):
        """Neither the source nor the stored input can give the first version's rows."""
        for step in self.expire, self.from_now, self.repartition:
            self.note(step.__name__)
            step()
            self.check_sinks()
        plan = self.change(self.versions[1].job, "roll-back", 1, saved=self.versions[1])
        self.assertEqual(plan["method"], "savepoint")
        self.check_sinks()

    def back_up(self):
        done = self.run_task("backup", is_done=lambda _, done: done.returncode == 0, seconds=1,
                             sends=False)
        path = pathlib.Path(done.stdout.split()[-1]).rename(self.folder / f"b{len(self.story)}")
        self.backup = path, self.model.save(), len(self.running()["partitions"])

    def restore(self):
        path, saved, partitions = self.backup
        self.lose_cluster()
        self.versions = {}
        self.model.restore(saved)
        self.create(self.random.choice([partitions, self.random.randint(1, 3)]), "--from", path,
                    "--accept-repeats", *["--resink"] * self.random.randrange(2))
        self.note("  " + self.init.stderr)
        self.assertEqual(self.init.stderr.count("may repeat"), len(self.outputs) - 1)
        self.cause_fault()

    def expire(self):
        """Only input that two checkpoints cover, as a broker's retention would."""
        kept = len(self.model.sent)
        for _ in range(3):
            self.check_sinks()
            self.checkpoint()
        self.source.client.api("STREAM.PURGE.ORDERS", seq=kept - self.stream_start + 1)
        self.model.retained, self.backup = kept, None

    def recreate(self):
        self.source.client.api("STREAM.DELETE.ORDERS")
        self.source.client.stream("ORDERS", "orders.*")
        self.model.retained = self.stream_start = len(self.model.sent)
        self.send(ordinary=self.random.choice([4, 400]))
        self.until(lambda status: any(one["state"] == "failing" for one in status["partitions"]))
        job = self.other_thresholds(self.random.randint(1, 3)) | {"topic": self.kafka.topic(2)}
        self.assertTrue(self.deploy(job)["partial"], "the plan hides the loss")


first_seed, last_seed = map(int, os.environ.get("FORESHARD_SEEDS", "1..1").split(".."))
for number in range(first_seed, last_seed + 1):
    setattr(Sequences, f"test_seed_{number}", lambda self, seed=number: self.run_sequence(seed))

if __name__ == "__main__":
    unittest.main()
