"""The Kafka source and sink with transactions, permissions and limits that the test controls."""
import ctypes
import json
import os
import threading
import time
from unittest import mock

from broker_source import BrokerSourceTest, rows
from brokers import Kafka
from kafka_broker import KafkaBroker
from program import PROGRAM
from sinks import SinkTest, main


class Source(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.broker = KafkaBroker(self)
        self.broker.create("t")
        self.source = f"kafka:{self.broker.address}/t?refresh=50"
        self.pattern = f"kafka:{self.broker.address}/^t.*?refresh=50&on-loss=skip"

    def losses(self):
        return sum("t/0 is missing" in line for line in self.rebuilt())

    def test_interleaved_transactions_count_only_if_committed_across_restarts(self):
        for first in (0, 10, 20):
            for half in (first, first + 5):
                self.broker.write("t", rows(100, 103), "failing")
                self.broker.write("t", rows(half, half + 5), "working")
            self.broker.end("working", committed=True)
            self.broker.end("failing", committed=False)
            self.take(self.source)
        self.assert_each_once(range(30))

    def test_until_end_names_an_open_transaction_and_waits_for_it(self):
        self.broker.write("t", rows(2))
        self.broker.write("t", rows(2, 4), "first")
        self.broker.write("t", rows(100, 101), "second")
        self.broker.write("t", rows(4, 9))
        engine = self.follow(self.source, "--until-end")
        self.wait_for(lambda: "open transaction holds back offsets 2 to 9" in self.read("said"))
        self.broker.write("t", rows(200, 203))
        self.broker.write("t", rows(300, 303), "begun after the start")
        self.broker.end("first", committed=True)
        self.wait_for_trouble("offsets 4 to 9")
        self.broker.end("second", committed=False)
        self.assertEqual(engine.wait(60), 0, self.read("said"))
        self.assert_each_once(range(9))

    def test_start_at_latest_keeps_a_transaction_that_commits_later(self):
        self.broker.write("t", rows(100, 103))
        self.broker.write("t", rows(3), "open")
        self.take(self.source + "&start=latest")
        self.broker.end("open", committed=True)
        self.take(self.source + "&start=latest")
        self.assert_each_once(range(3))

    def test_hidden_topic_resumes_at_its_position(self):
        self.broker.write("t", rows(5))
        engine = self.follow(self.pattern)
        self.wait_for_records(5)
        self.broker.forbidden = {"t"}
        self.wait_for_status(lambda status: status["source"]["records_rejected"])
        self.broker.write("t", rows(5, 8))
        self.broker.forbidden = set()
        self.wait_for_records(8)
        self.stop(engine)
        self.assert_each_once(range(8))

    def test_hidden_topic_keeps_its_position_across_restarts_and_each_absence_is_one_loss(self):
        self.broker.write("t", rows(5))
        self.take(self.pattern)
        for absences in (1, 2):
            self.broker.forbidden = {"t"}
            self.take(self.pattern, code=None)
            self.take(self.pattern)
            self.broker.forbidden = set()
            self.take(self.pattern)
            self.assertEqual(self.losses(), absences)
        self.assert_each_once(range(5))

    def test_topic_recreated_after_a_recorded_deletion_is_read_from_its_start(self):
        self.broker.write("t", rows(5))
        self.take(self.pattern)
        for shorter_then_longer in (rows(5, 7), rows(7, 20)):
            self.broker.delete("t")
            self.take(self.pattern, code=None)
            self.broker.create("t")
            self.broker.write("t", shorter_then_longer)
            self.take(self.pattern)
        self.assertEqual(self.losses(), 2)
        self.assert_each_once(range(20))

    def test_scram_login_works_or_names_the_library_that_kafka_4_needs(self):
        self.broker.write("t", rows(3))
        self.broker.password, self.broker.exact_nonce = "sesame", False
        self.append("login", "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=SCRAM-SHA-512",
                    "sasl.username=ann", "sasl.password=sesame")
        source = self.source + "&settings=login"
        self.take(source)
        self.assert_each_once(range(3))

        self.broker.exact_nonce = True
        bundled = PROGRAM.with_name("librdkafka.so.1")
        library = ctypes.CDLL(str(bundled) if bundled.exists() else bundled.name)
        is_old = library.rd_kafka_version() < 0x02060100
        code = 2 if is_old else 0
        self.append("in.csv", "key", "a")
        to_sink = ("run", "--data", "other", "--predictor", "off", "--until-end", "--key", "key",
                   "--source", "csv:in.csv",
                   "--sink", f"kafka:{self.broker.address}/out?settings=login")
        for done in (self.take(source, code=code), self.call(*to_sink, code=code)):
            for advice in ("needs librdkafka 2.6.1", "install the foreshard package"):
                self.assertEqual(advice in done.stderr, is_old, done.stderr)


class Sink(SinkTest):
    def setUp(self):
        super().setUp()
        self.broker = KafkaBroker(self)
        self.sink = f"kafka:{self.broker.address}/out"

    def outputs(self):
        messages = Kafka(self, brokers=self.broker.address).read("out")
        return [json.loads(message.value) for message in messages]

    def pause_after(self, request):
        """Holds back the responses to such requests. Returns the events `reached` and `resume`."""
        reached, resume = threading.Event(), threading.Event()

        def pause(name):
            if name == request:
                reached.set()
                resume.wait()
        self.broker.before_response = pause
        self.addCleanup(resume.set)
        return reached, resume

    def test_rows_of_a_killed_writer_are_aborted_and_written_again(self):
        self.engine()
        self.delivered(100)
        reached, resume = self.pause_after("produce")
        self.feed(100)
        self.wait_for(reached.is_set)
        self.replace(resume.set)
        self.complete()
        self.assertTrue(self.broker.topics["out"][0].aborted)
        self.assert_each_once()

    def test_writer_that_is_fenced_inside_a_transaction_writes_each_row_once(self):
        self.engine()
        self.delivered(100)
        reached, resume = self.pause_after("produce")
        self.feed(100)
        self.wait_for(reached.is_set)
        with self.broker.changed:
            self.broker.producer("foreshard-out").initialise()
        resume.set()
        self.delivered()
        self.assertTrue(self.broker.topics["out"][0].aborted)
        self.assert_each_once()

    def test_late_markers_are_no_loss(self):
        def after_more(request, count):
            goal = self.broker.requests[request] + count
            self.until(lambda _: self.broker.requests[request] >= goal)

        def after_a_comparison():
            # The idle sink fetches its progress before each comparison of the end offsets.
            for _ in range(2):
                after_more("list_offsets", 4)
                after_more("fetch", 1)
        self.engine()
        self.delivered()
        after_a_comparison()
        with self.broker.markers_held("out"):
            self.delivered()  # One row only: a second transaction would wait for the markers.
            after_a_comparison()
        with self.broker.markers_held("out.foreshard"):
            self.delivered()
            after_more("init_producer_id", 2)
        self.delivered()
        self.assert_each_once()

    def test_recreated_topic_is_a_loss(self):
        self.feed(10)
        self.complete()
        self.broker.create("out")
        self.assertIn("foreshard resink", self.complete(code=3).stderr)

    def test_batches_fit_the_limit_of_a_new_and_of_an_existing_topic(self):
        self.broker.defaults["max.message.bytes"] = "4096"
        for _ in range(2):
            self.feed(1000)
            self.complete()
        self.assert_each_once()

    def test_advice_for_a_limit_that_cannot_be_read_works(self):
        self.broker.defaults["max.message.bytes"] = "4096"
        self.broker.hides_configs = True
        self.feed(1000)
        self.assertIn("batch.size=", self.complete(code=2).stderr)
        self.sink += "?batch.size=4096"
        self.complete()
        self.assert_each_once()

    def test_permission_lost_between_two_commits_is_an_error_and_no_crash(self):
        # jemalloc overwrites freed memory, which turns a double free into a crash.
        self.enterContext(mock.patch.dict(os.environ, MALLOC_CONF="junk:true"))
        self.sink += "?topic.metadata.refresh.interval.ms=100"
        self.engine()
        self.delivered()
        reached, resume = self.pause_after("end_txn")
        self.feed(1)
        self.wait_for(reached.is_set)
        self.broker.forbidden = {"out"}
        self.feed(100)
        time.sleep(1.5)  # Only the chance of meeting the fault depends on this duration.
        resume.set()
        self.assertEqual(self.process.wait(60), 2, self.read("said"))
        self.assertIn("Topic authorization failed", self.read("said"))


if __name__ == "__main__":
    main()
