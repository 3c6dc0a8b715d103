"""Each table has its own watermark, and a quiet input holds it."""
import os
import signal
import unittest

from broker_source import SMALL, BrokerSourceTest, row
from brokers import NatsServer

START = 1_700_000_040  # of a minute
UNION = "CREATE VIEW ab AS SELECT n FROM a UNION ALL SELECT n FROM b;"


def table(name, uri, options=""):
    return f"CREATE TABLE {name} (n TIMESTAMP, WATERMARK FOR n AS n) WITH (uri = '{uri}'{options});"


def minutes(name):
    return f"""CREATE MATERIALIZED VIEW of_{name} AS SELECT window_start, count(*) AS c
        FROM tumble({name}, n, INTERVAL '1' MINUTE) GROUP BY window_start;"""


class WindowTest(BrokerSourceTest):
    def closed(self, name):
        return [int(line[1]) for line in self.results("--view", f"of_{name}")[1:]]


class Files(WindowTest):
    """The inputs 0 and 1 are read as two tables, or together as one."""

    def setUp(self):
        super().setUp()
        self.uris, self.both = ["jsonl:0.in", "jsonl:1.in"], "jsonl:*.in"
        self.slow = str(self.folder / "1.in")
        self.short_idle = ""  # a file can be given an old modification time instead

    def send(self, place, *offsets):
        self.append(f"{place}.in", *(row(START + int(60 * minute)) for minute in offsets))

    def tables(self, options=""):
        return table("a", self.uris[0], options) + table("b", self.uris[1])

    def begin(self, query):
        self.send(0, 0, 1, 3)
        self.send(1, 0.5)
        engine = self.start(*SMALL, "--query", query)
        self.wait_for_records(4)
        return engine

    def wait_for_holder(self, name, quiet_ms):
        self.wait_for_status(lambda status: any(
            one["held_by"] == name and one["quiet_ms"] >= quiet_ms
            for one in status["source"]["watermarks"]))

    def rerun(self, *job, between=()):
        self.send(0, 0, 3)
        self.send(1, 0.5)
        self.finish(*SMALL, *job, "--keep-open")
        self.finish(*SMALL, *job, "--keep-open", *between)
        self.send(1, 0.75, 1)
        self.finish(*SMALL, *job)

    def test_a_stalled_input_holds_the_watermark_through_a_restart_with_a_shorter_idle(self):
        engine = self.begin(table("a", self.both, ", idle = '1h'") + minutes("a"))
        self.wait_for_holder(self.slow, 700)
        self.assertIn(f"watermark of a: held back by {self.slow}", self.ctl("status").stdout)
        self.send(1, 0.75, 1)
        self.wait_for(lambda: self.closed("a") == [3])
        engine.kill()
        engine.wait()
        self.start(*SMALL, "--query", table("a", self.both, ", idle = '200ms'") + minutes("a"))
        self.wait_for(lambda: self.closed("a") == [3, 2, 1])

    def test_a_quiet_table_holds_only_the_views_that_read_it(self):
        self.begin(self.tables() + UNION + minutes("a") + minutes("ab"))
        self.wait_for(lambda: self.closed("a") == [1, 1])
        self.send(1, 0.75, 1)
        self.wait_for(lambda: self.closed("ab") == [3])

    def test_idle_does_not_close_the_windows_of_an_unrelated_table(self):
        self.begin(self.tables(", idle = '200ms'") + minutes("a") + minutes("b"))
        self.wait_for(lambda: self.closed("a") == [1, 1, 1])
        self.send(1, 0.75, 1)
        self.wait_for(lambda: self.closed("b") == [2])

    def test_unrelated_tables_drop_the_same_rows_as_alone(self):
        self.send(0, 10, 12, 10.5, 13)
        self.send(1, 0)
        job = (*SMALL, "--query", self.tables() + minutes("a") + minutes("b"))
        self.finish(*job, "--keep-open")
        self.assertEqual(self.closed("a"), [1, 1])
        self.finish(*job)
        self.send(1, 5)
        self.finish(*job)
        self.assertEqual((self.closed("a"), self.closed("b")), ([1, 1, 1], [1, 1]))

    def test_keep_open_waits_for_the_slower_table_also_after_reprocessing(self):
        self.rerun("--query", self.tables() + UNION + minutes("ab"), between=["--reprocess"])
        self.assertEqual(self.closed("ab"), [3, 1, 1])

    def test_keep_open_waits_for_the_slower_input_also_after_reprocessing(self):
        self.rerun("--query", table("a", self.both, ", idle = '1h'") + minutes("a"),
                   between=["--reprocess"])
        self.assertEqual(self.closed("a"), [3, 1, 1])

    def test_keep_open_waits_for_the_slower_source_of_flags(self):
        self.rerun("--source", "a=" + self.uris[0], "--source", "b=" + self.uris[1], "--key", "key",
                   "--time", "n", "--agg", "count", "--operator", "window:tumbling?size=1m")
        self.assertEqual(sum(int(line[3]) for line in self.results()[1:]), 5)

    def test_keep_open_does_not_wait_for_an_input_that_has_long_been_quiet(self):
        job = (*SMALL, "--query", table("a", self.both, self.short_idle) + minutes("a"),
               "--keep-open")
        self.send(1, 0)
        self.finish(*job)
        for path in self.folder.glob("*.in"):
            os.utime(path, (START, START))
        self.send(0, 1, 2)
        self.finish(*job)
        self.assertEqual(self.closed("a"), [1, 1])

    def test_keep_open_waits_at_the_time_of_an_input_that_stalls_for_a_whole_run(self):
        job = (*SMALL, "--query", table("a", self.both, ", idle = '1h'") + minutes("a"))
        self.send(0, 0)
        self.send(1, 1.5)
        self.finish(*job, "--keep-open")
        self.send(0, 3)
        self.finish(*job, "--keep-open")
        self.assertEqual(self.closed("a"), [1])
        self.send(1, 1.75)
        self.finish(*job)
        self.assertEqual(self.closed("a"), [1, 2, 1])

    def test_a_backlog_is_not_idle_while_a_rate_delays_it(self):
        self.send(0, *(n / 20 for n in range(16)))
        self.finish(*SMALL, "--query", table("a", self.uris[0], ", idle = '20ms'") + minutes("a"),
                    "--rate", 16)
        self.assertEqual(self.closed("a"), [16])

    def test_a_slower_table_keeps_rows_from_being_late_only_in_the_views_that_read_it(self):
        self.send(0, 10, 12, 10.5, 13)
        self.send(1, 0)
        job = (*SMALL, "--query", self.tables() + UNION + minutes("a") + minutes("ab"),
               "--keep-open")
        self.finish(*job)
        self.send(1, 14)
        self.finish(*job)
        self.assertEqual(self.closed("a"), [1, 1])
        self.assertEqual(self.closed("ab"), [1, 2, 1])


class SingleFiles(WindowTest):
    def test_reprocessing_keeps_the_watermarks_of_the_tables_apart(self):
        self.append("a.in", *(row(START + seconds) for seconds in (600, 720, 630, 780)))
        self.append("b.in", row(START))
        job = (*SMALL, "--query",
               table("a", "jsonl:a.in") + table("b", "jsonl:b.in") + minutes("a") + minutes("b"))
        self.finish(*job, "--keep-open")
        self.finish(*job, "--keep-open", "--reprocess")
        self.assertEqual(self.closed("a"), [1, 1])
        self.finish(*job, "--reprocess")
        self.append("b.in", row(START + 300))
        self.finish(*job)
        self.assertEqual(self.closed("b"), [1, 1])


class Streams(Files):
    def setUp(self):
        super().setUp()
        self.server = server = NatsServer(self)
        self.nats = server.client()
        for place in 0, 1:
            self.nats.stream(f"S{place}", f"s{place}", f"other{place}")
        *self.uris, self.both = (f"nats:{server.address}/S{one}" for one in (0, 1, "{0..1}"))
        self.slow, self.short_idle = "S1", ", idle = '1ms'"

    def send(self, place, *offsets):
        self.nats.publish(f"s{place}", *(row(START + int(60 * minute)) for minute in offsets))

    def test_a_broker_that_has_not_answered_since_the_start_is_not_idle(self):
        job = (*SMALL, "--query", table("a", self.uris[0], ", idle = '100ms'") + minutes("a"))
        self.send(0, 0)
        self.finish(*job, "--keep-open")
        self.send(0, 0.5, 1)
        self.server.process.send_signal(signal.SIGSTOP)
        self.start(*job)
        self.wait_for_trouble("not responding")
        self.server.process.send_signal(signal.SIGCONT)
        self.wait_for(lambda: len(self.closed("a")) == 2)
        self.assertEqual(self.closed("a"), [2, 1])

    def test_messages_of_other_subjects_are_no_backlog(self):
        self.send(0, 0)
        engine = self.start(*SMALL, "--query", table(
            "a", self.uris[0] + "?subject=s0&refresh=600000", ", idle = '100ms'") + minutes("a"))
        self.wait_for(lambda: self.status() and self.closed("a") == [1])
        engine.send_signal(signal.SIGSTOP)
        self.nats.publish("other0", "{}")
        self.send(0, 10)
        self.nats.publish("other0", "{}")
        engine.send_signal(signal.SIGCONT)
        self.wait_for(lambda: self.closed("a") == [1, 1])
        self.assertEqual(self.status()["source"]["lag"], 0)


if __name__ == "__main__":
    unittest.main()
