"""kafka: as a sink."""
import json

from brokers import Kafka
from handbook import blocks, run_page
from sinks import APPENDIX, PAGES, OfEveryServer, OfEveryStore, SinkTest, main

PRODUCE, LIST_OFFSETS, INIT_PRODUCER, END_TRANSACTION = 0, 2, 22, 26
NOT_LEADER, TOO_LARGE, OLD_FORMAT, INVALID_EPOCH, ID_FORBIDDEN = 6, 10, 43, 47, 53


class KafkaSink(OfEveryServer, OfEveryStore, SinkTest):
    def setUp(self):
        super().setUp()
        self.use(Kafka(self))

    def use(self, kafka):
        self.kafka, self.topic = kafka, kafka.topic(16)
        self.sink = f"kafka:{kafka.brokers}/{self.topic}"
        if kafka.mock:  # the mock cluster does not implement CreateTopics
            kafka.topic(name=self.topic + ".foreshard")

    def outputs(self):
        messages = self.kafka.read(self.topic)
        if self.kafka.mock:
            # The mock cluster hides nothing. There a transaction counts as committed once its last
            # message, the progress, has arrived: for the sink as for this reader.
            name = "foreshard-transaction"
            ended = {note.headers[name] for note in self.kafka.read(self.topic + ".foreshard")}
            messages = [message for message in messages if message.headers[name] in ended]
        rows = [json.loads(message.value) for message in messages]
        self.assertTrue([row["key"].encode() for row in rows] == [m.key for m in messages])
        return rows

    def test_each_output_is_there_once_after_lost_connections(self):
        self.use(Kafka(self, mock=True))
        self.survive(lambda: (self.kafka.down(), self.kafka.up()))

    def test_a_commit_in_doubt_is_looked_up_and_a_refusal_is_final(self):
        self.use(Kafka(self, mock=True))
        self.engine()
        self.delivered(300)
        self.kafka.fail(END_TRANSACTION, INVALID_EPOCH)
        self.delivered(300)
        self.kafka.fail(PRODUCE, TOO_LARGE)
        self.feed(300)
        self.assert_refused(self.process, "max.message.bytes")
        self.complete()
        self.assert_each_once()

    def test_resink_waits_for_the_leader_of_a_new_partition(self):
        self.feed(300)
        self.complete()
        self.use(Kafka(self, mock=True))
        for _ in range(8):
            self.kafka.fail(LIST_OFFSETS, NOT_LEADER)
        self.resink("--sink", self.sink)
        self.assert_each_once()

    def test_resink_fills_an_empty_topic_only(self):
        self.feed(300)
        self.complete()
        self.assertIn("already has messages", self.resink("--force", code=2).stderr)
        self.use(self.kafka)
        self.sink += "?sasl.password=sesame"
        self.resink("--sink", self.sink)
        self.feed(300)
        done = self.complete()
        self.assert_secret("sesame", done.stdout, done.stderr)
        self.assert_each_once()

    def test_a_refused_resink_fences_nobody_and_old_brokers_are_not_waited_for(self):
        self.use(Kafka(self, mock=True))
        self.engine()
        self.delivered()
        self.kafka.fail(PRODUCE, OLD_FORMAT)
        self.feed(1)
        self.assert_refused(self.process, "the brokers lack")
        self.kafka.fail(INIT_PRODUCER, ID_FORBIDDEN)
        self.assertIn("already has messages", self.resink("--force", code=2).stderr)

    def test_the_progress_counts_offsets_that_are_no_rows(self):
        self.feed(10)
        self.complete()
        self.kafka.send(self.topic, "in place of a marker")
        self.kafka.flush()
        self.complete()
        words = self.kafka.read(self.topic + ".foreshard")[-1].value.split()
        self.assertGreater(int(words[words.index(b"offsets") + 1]), 10)

    def test_a_progress_topic_that_forgets_is_refused(self):
        self.kafka.topic(name=self.topic + ".foreshard")
        self.assertIn("cleanup.policy", self.complete(code=2).stderr)

    def test_recreated_topic_is_a_loss(self):
        self.feed(10)
        self.complete()
        self.kafka.java.delete(self.topic)
        self.kafka.java.create(self.topic)
        self.assertIn("foreshard resink", self.complete(code=3).stderr)

    def test_its_page_runs_as_printed(self):
        page, topic = PAGES / "kafka_sink.md", self.topic + "-new"
        run_page(self, page, {"sums": topic}, BROKERS=self.kafka.brokers)
        newest = self.kafka.read(topic)[-1]
        self.assertIn(f"`{newest.key.decode()}`", page.read_text())
        self.assertIn(("json", newest.value.decode() + "\n"), blocks(page))

    def test_its_appendix_runs_as_printed(self):
        run_page(self, APPENDIX / "kafka_sink.md", {"sums": self.topic + "-new"},
                 BROKERS=self.kafka.brokers)


if __name__ == "__main__":
    main()
