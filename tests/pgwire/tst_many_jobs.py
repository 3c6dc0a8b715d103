"""The jobs and tables of a catalog stay exact while machines and the broker fail."""
import collections
import contextlib
import itertools
import json
import signal
import threading
import unittest.mock

import psycopg
from catalog_cluster import JobsTest
from machines import Machine
from program import reserve_port
from tst_monitoring import get

TOTALS = "SELECT writer, count(*), sum(n) FROM events GROUP BY writer"


class Writer(threading.Thread):
    """Inserts numbered rows, and repeats a statement with its key until it is acknowledged."""

    def __init__(self, test, number, rows=5, pause=0.02):
        super().__init__(daemon=True)
        self.test, self.number, self.rows, self.pause = test, number, rows, pause
        self.sent, self.ending = 0, threading.Event()
        self.start()

    def run(self):
        for machine in itertools.islice(itertools.cycle(self.test.machines), self.number, None):
            try:
                with self.test.open(machine) as connection:
                    return self.write(connection)
            except psycopg.OperationalError:
                self.ending.wait(0.05)

    def write(self, connection):
        while True:
            values = ", ".join(f"({self.number}, {self.sent + i})" for i in range(self.rows))
            connection.execute(f"SET idempotency_key = '{self.number}-{self.sent}';"
                               f"INSERT INTO events VALUES {values}")
            self.sent += self.rows
            if self.ending.wait(self.pause):
                return

    def finish(self):
        self.ending.set()
        self.join(120)
        assert not self.is_alive()
        return self.number, self.sent, sum(range(self.sent))


class EventsTest(JobsTest):
    def sunk(self, name):
        """How often the sink's files have each row."""
        return collections.Counter(
            (row["writer"], row["n"]) for path in self.folder.glob(f"{name}*.jsonl")
            for line in path.read_text().splitlines(True) if line.endswith("\n")
            for row in [json.loads(line)])

    def assert_exact(self, writers, views, sinks):
        totals = [writer.finish() for writer in writers]
        self.assertEqual(self.rows(TOTALS + " ORDER BY 1"), totals)
        for view in views:
            self.await_rows(f"TABLE {view} ORDER BY 1", totals)
        rows = collections.Counter((writer, n) for writer, sent, _ in totals for n in range(sent))
        for sink in sinks:
            self.wait_for(lambda name=sink: self.sunk(name).total() >= rows.total())
            self.assertEqual(self.sunk(sink), rows)


class ManyJobs(EventsTest):
    def setUp(self):
        start = Machine.start
        self.enterContext(unittest.mock.patch.object(Machine, "start", lambda one, *more: start(
            one, *more, "--metrics", one.host.at("metrics"))))
        super().setUp()

    def await_series(self, *beginnings):
        def is_published():
            pages = "".join(get(one.host.at("metrics"), "/metrics") for one in self.machines)
            return all(f"\n{beginning}" in pages for beginning in beginnings)
        self.wait_for(is_published)

    def progress(self, writers):
        before = [writer.sent for writer in writers]
        self.wait_for(lambda: all(one.sent > sent + 20 for one, sent in zip(writers, before)))

    def test_jobs_stay_exact_through_the_loss_of_machines_and_the_broker(self):
        self.rows(f"""
            CREATE TABLE events (writer int, n int);
            CREATE MATERIALIZED VIEW early AS {TOTALS};
            CREATE MATERIALIZED VIEW divided WITH (partitions = 2) AS {TOTALS};
            CREATE SINK copy FROM events WITH (path = '{self.folder}/copy.jsonl')""")
        self.await_running()
        used = {name for job in self.jobs().values() for name in job.machines.split(", ")}
        self.assertEqual(used, {"m0", "m1", "m2"})
        writers = [Writer(self, number) for number in range(3)]
        self.progress(writers)

        lost = self.leader()
        lost.end()
        self.db = self.client(next(one for one in self.machines if one.runs()))
        self.rows(f"CREATE MATERIALIZED VIEW late AS {TOTALS}")
        self.await_running()
        lost.start()
        self.broker.kill()
        self.broker.start()
        self.progress(writers)

        self.db = self.client(lost)
        stopped = next(one for one in self.machines if one is not lost)
        self.assertEqual(stopped.end(signal.SIGTERM), 0)
        self.await_running()
        self.assert_exact(writers, ["early", "divided", "late"], ["copy"])

        # The alerting rules rely on these series.
        self.rows("CREATE SINK down FROM events WITH (connector = 'postgres', "
                  f"url = 'postgres://app@127.0.0.1:{reserve_port()}/shop')")
        self.await_series('foreshard_job_up{name="down"} 0', 'foreshard_job_up{name="early"} 1',
                          'foreshard_job_lag_seconds{name="early"} ',
                          'foreshard_state{state="running"} 1',
                          'foreshard_partition_up{partition="1",job_name="divided"} 1',
                          'foreshard_lag_seconds{job_name="early"} ')

    def stored_bytes(self):
        return sum(path.stat().st_size for path in
                   self.broker.folder.rglob("FS_table_*/msgs/*.blk"))

    def test_a_machine_that_fails_during_a_write_leaves_none_of_its_rows(self):
        self.rows(f"""
            CREATE TABLE events (writer int, n int);
            CREATE MATERIALIZED VIEW early AS {TOTALS};
            CREATE SINK copy FROM events WITH (path = '{self.folder}/copy.jsonl')""")
        self.await_running()
        lost = self.machines[1]
        client = self.client(lost)
        self.wait_for(lambda: len(self.rows("SHOW OBJECTS", on=client)) == 3)

        def insert():
            with contextlib.suppress(psycopg.OperationalError):
                client.execute("INSERT INTO events SELECT 7, n FROM generate_series(1, 300000) n")
        thread = threading.Thread(target=insert)
        thread.start()
        self.wait_for(lambda: self.stored_bytes() > 100_000)
        lost.end()
        thread.join()
        self.rows(f"CREATE MATERIALIZED VIEW late AS {TOTALS}")
        self.assertEqual(self.rows("TABLE late") + self.rows("TABLE events"), [])
        self.assert_exact([Writer(self, 0)], ["early", "late"], ["copy"])
        self.rows("INSERT INTO events VALUES (8, 1)")
        self.assertEqual(self.rows("SELECT count FROM late WHERE writer = 8"), [(1,)])

    def test_machines_agree_on_keys_and_names(self):
        self.rows("CREATE TABLE counters (k int PRIMARY KEY, n int);"
                  "INSERT INTO counters VALUES (1, 0), (2, 0), (3, 0)")
        outcomes = collections.Counter()

        def compete(connection):
            for n in range(30):
                connection.execute("UPDATE counters SET n = n + 1")
                outcomes[self.rows("SELECT count(DISTINCT n) FROM counters", on=connection)[0]] += 1
                for statement in (f"INSERT INTO taken VALUES ({n})", f"CREATE SCHEMA s{n}"):
                    try:
                        connection.execute(statement)
                    except psycopg.Error as error:
                        outcomes[error.sqlstate] += 1
        self.rows("CREATE TABLE taken (k int PRIMARY KEY)")
        clients = [self.client(machine) for machine in self.machines]
        for client in clients:
            self.wait_for(lambda one=client: len(self.rows("SHOW OBJECTS", on=one)) == 2)
        threads = [threading.Thread(target=compete, args=(client,)) for client in clients]
        for step in (threading.Thread.start, threading.Thread.join):
            for thread in threads:
                step(thread)
        self.assertEqual(outcomes, {(1,): 90, "23505": 60, "42P06": 60})
        self.assertEqual(self.rows("SELECT n FROM counters"), [(90,)] * 3)


if __name__ == "__main__":
    unittest.main()
