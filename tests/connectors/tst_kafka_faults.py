"""Faults that one real Kafka broker cannot produce on demand, with the stand-in broker."""
import json
import os
import threading
import time
from unittest import mock

from broker_source import BrokerSourceTest, rows
from brokers import Kafka
from kafka_broker import KafkaBroker
from sinks import STREAM, SinkTest, main

ONE_SHARD = (*STREAM[:6], "--shards", "1")


class Source(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.broker = KafkaBroker(self)
        self.broker.create("t", 2)
        self.kafka = Kafka(self, brokers=self.broker.address)
        self.source = f"kafka:{self.broker.address}/t"

    def send(self, values, partition=0):
        for value in values:
            self.kafka.send("t", value, partition)
        self.kafka.flush()

    def test_partition_without_a_leader_is_named_while_the_others_are_read(self):
        self.send(rows(5), partition=1)
        engine = self.follow(self.source + "?refresh=50")
        self.wait_for_records(5)
        self.broker.topics["t"][1].has_leader = False
        self.wait_for_trouble("t/1 has no leader")
        self.send(rows(5, 7))
        self.wait_for_records(7)
        self.broker.topics["t"][1].has_leader = True
        self.send(rows(7, 9), partition=1)
        self.wait_for_records(9)
        self.stop(engine)
        self.assert_each_once(range(9))

    def test_end_from_a_replaced_leader_is_no_truncation(self):
        self.send(rows(5))
        self.take(self.source)
        self.broker.topics["t"][0].outdated_end = 3
        self.broker.requests.clear()
        engine = self.follow(self.source + "?refresh=30000")
        self.wait_for(lambda: self.broker.requests["list_offsets"] > 8 or engine.poll())
        self.assertIsNone(engine.poll(), self.read("said"))
        self.send(rows(5, 7))
        self.wait_for_records(2)
        self.stop(engine)
        self.assert_each_once(range(7))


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

    def lose_markers(self, *topics):
        """Of the next transaction, whose commit is not confirmed until the event is set."""
        self.broker.create("out", 3)
        self.engine(stream=ONE_SHARD)
        self.delivered(100)
        for topic in topics:
            for partition in self.broker.topics[topic]:
                partition.loses_markers = 1
        reached, resume = self.pause_after("end_txn")
        self.feed(100)
        self.wait_for(reached.is_set)
        for partition in self.broker.topics["out"]:
            partition.loses_markers = 0
        return resume

    def test_unconfirmed_transaction_without_markers_is_committed_once(self):
        self.replace(self.lose_markers("out", "out.foreshard").set)
        repaired, reported = threading.Event(), threading.Event()

        def hold_the_next_fence(name):
            """The repair is a sink problem only until the sink has started again."""
            if name == "end_txn":
                repaired.set()
            elif name == "init_producer_id" and repaired.is_set():
                reported.wait()
        self.broker.before_response = hold_the_next_fence
        self.addCleanup(reported.set)
        self.engine(stream=ONE_SHARD)
        self.wait_for(lambda: "KAFKA-20734" in self.read("said"))
        reported.set()
        self.delivered()
        self.assert_each_once()

    def test_confirmed_transaction_without_markers_becomes_visible(self):
        self.lose_markers("out", "out.foreshard").set()
        self.wait_for(lambda: len(self.outputs()) == self.fed)
        self.delivered()
        self.assert_each_once()

    def test_transaction_with_only_some_markers_is_reported_and_not_repeated(self):
        self.replace(self.lose_markers("out.foreshard").set)
        committed = self.outputs()
        self.engine(stream=ONE_SHARD)
        self.until(lambda status: "its outcome is unknown" in status["sink"]["problem"])
        self.assertEqual(self.outputs(), committed)

    def test_progress_from_a_replaced_leader_repeats_no_rows(self):
        self.engine()
        self.delivered(100)
        progress = self.broker.topics["out.foreshard"][0]
        before = progress.high_watermark
        reached, resume = self.pause_after("end_txn")
        self.feed(100)
        self.wait_for(reached.is_set)
        self.replace(resume.set)
        progress.outdated_end = before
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
