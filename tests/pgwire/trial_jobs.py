"""Twenty jobs on three machines: how long one job's trouble pauses the others, and what an idle
job costs. `./dev bench jobs` runs this on a release build."""
import collections
import contextlib
import os
import pathlib
import signal
import threading
import time
import unittest

import psycopg
from postgres import Postgres
from tst_many_jobs import TOTALS, EventsTest, Writer

VIEWS, SINKS = [f"view{n}" for n in range(16)], [f"sink{n:02}" for n in range(4)]
PAUSE_MAX, IDLE_CORE_MAX, IDLE_BYTES_MAX = 1.0, 0.005, 40e6
PHASE_SECONDS, IDLE_SECONDS = 8, 30


class Watch(threading.Thread):
    """Notes when `changes` yields."""

    def __init__(self, changes):
        super().__init__(daemon=True)
        self.changes, self.times = changes, []
        self.start()

    def run(self):
        with contextlib.suppress(psycopg.Error, OSError):
            for _ in self.changes:
                self.times.append(time.monotonic())

    def longest_pause(self, began, ended):
        times = [began, *(one for one in self.times if began < one < ended), ended]
        return max(later - earlier for earlier, later in zip(times, times[1:]))


def growth(folder, name):
    size = 0
    while True:
        time.sleep(0.02)
        before, size = size, sum(path.stat().st_size for path in folder.glob(f"{name}*.jsonl"))
        if size > before:
            yield


class TwentyJobs(EventsTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def usage(self):
        """Processor seconds and private bytes of the machines, their workers and the broker."""
        used = collections.Counter()
        parents = {one.process.pid for one in self.machines} | {self.broker.process.pid}
        for path in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                fields = (path / "stat").read_text().rpartition(")")[2].split()
                if parents & {int(path.name), int(fields[1])}:
                    used["seconds"] += sum(int(task.read_text().split()[0]) / 1e9
                                           for task in path.glob("task/*/schedstat"))
                    used["bytes"] += sum(
                        1024 * int(line.split()[1])
                        for line in (path / "status").read_text().splitlines()
                        if line.startswith("RssAnon"))
        return used

    def idle_cost(self):
        before = self.usage()
        time.sleep(IDLE_SECONDS)
        after = self.usage()
        return (after["seconds"] - before["seconds"]) / IDLE_SECONDS, after["bytes"]

    def create_jobs(self):
        self.rows("CREATE TABLE events (writer int, n int); INSERT INTO events VALUES (9, 0)")
        for view in VIEWS:
            self.rows(f"CREATE MATERIALIZED VIEW {view} AS {TOTALS}")
        for sink in SINKS:
            self.rows(f"CREATE SINK {sink} FROM events WITH (path = '{self.folder}/{sink}.jsonl')")
        self.await_running()

    def test_an_idle_job_costs_little(self):
        empty = self.idle_cost()
        self.create_jobs()
        time.sleep(IDLE_SECONDS)
        cores, size = ((full - own) / 20 for full, own in zip(self.idle_cost(), empty))
        print(f"\nan idle job: {cores:.2%} of a core, {size / 1e6:.0f} MB")
        self.assertLessEqual(cores, IDLE_CORE_MAX)
        self.assertLessEqual(size, IDLE_BYTES_MAX)

    def disturbances(self):
        """Yields the name of each after causing it."""
        yield "none"
        self.rows(f"CREATE MATERIALIZED VIEW extra AS {TOTALS}")
        yield "created"
        self.rows(f"CREATE OR REPLACE MATERIALIZED VIEW extra AS {TOTALS} HAVING count(*) > 1")
        yield "changed"
        self.rows("DROP MATERIALIZED VIEW extra")
        yield "dropped"
        self.rows("""
            CREATE FUNCTION slow(n bigint) RETURNS bigint LANGUAGE lua AS $$
                local x = n for i = 1, 100000 do x = (x * 7 + i) % 1009 end return x $$;
            CREATE TABLE numbers AS SELECT n FROM generate_series(1, 200000) AS g (n);
            CREATE MATERIALIZED VIEW heavy AS SELECT sum(slow(n)) FROM numbers""")
        yield "overloaded"
        self.assertGreater(self.jobs()["heavy"].lag_records, 0)
        self.rows(f"""DROP TABLE numbers CASCADE; CREATE SINK stuck FROM events
            WITH (connector = 'postgres', url = '{self.postgres.conninfo}')""")
        self.await_running()
        self.postgres.send(signal.SIGSTOP)
        yield "blocked by its sink"
        self.postgres.send(signal.SIGCONT)
        self.append("changes.jsonl", '{"op": "c", "after": {"id": "x"}}')
        self.rows(f"""DROP SINK stuck; CREATE TABLE changes (id int PRIMARY KEY)
            WITH (path = '{self.folder}/changes.jsonl', format = 'debezium-json');
            CREATE MATERIALIZED VIEW broken AS TABLE changes""")
        yield "stopped by bad input"
        self.assertIn("cannot apply the change", self.jobs()["broken"].problem)
        self.rows("DROP TABLE changes CASCADE")
        self.append("in.csv", "n", *map(str, range(100_000)))
        for name, total in [("deployed", "sum(n)"), ("reprocessed", "sum(n + 1)")]:
            self.append(f"{name}.sql", f"CREATE TABLE i WITH (path = '{self.folder}/in.csv');",
                        f"CREATE MATERIALIZED VIEW deployed AS SELECT {total} AS total FROM i")
            self.machines[0].deploy(self.folder / f"{name}.sql", "--reprocess")
            yield name

    def test_the_trouble_of_one_job_does_not_pause_the_others(self):
        self.create_jobs()
        writers = [Writer(self, 0, pause=0.05)]
        watches = [Watch(self.open(self.machines[n % 3]).cursor().stream(f"SUBSCRIBE {view}"))
                   for n, view in enumerate(VIEWS)]
        watches += [Watch(growth(self.folder, sink)) for sink in SINKS]
        self.wait_for(lambda: all(len(watch.times) > 5 for watch in watches))
        pauses, began = {}, time.monotonic()
        for name in self.disturbances():
            time.sleep(PHASE_SECONDS)
            ended = time.monotonic()
            pauses[name] = max(watch.longest_pause(began, ended) for watch in watches)
            print(f"\n{name}: longest pause {pauses[name]:.2f} s, load {os.getloadavg()[0]:.1f}",
                  end="", flush=True)
            began = ended

        lost, began = self.leader(), time.monotonic()
        lost.end()
        self.db = self.client(next(one for one in self.machines if one.runs()))
        self.await_running()
        print(f"\nall jobs run {time.monotonic() - began:.1f} s after the leader was killed")
        self.assert_exact([*writers, FirstRow], VIEWS, SINKS)
        self.assertLessEqual(max(pauses.values()), PAUSE_MAX)


class FirstRow:
    @staticmethod
    def finish():
        return 9, 1, 0


if __name__ == "__main__":
    unittest.main(defaultTest="TwentyJobs")
