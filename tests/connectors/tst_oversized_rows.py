"""Broker sinks set aside the rows that no message can hold."""
import collections
import json
import unittest

from brokers import Kafka, NatsServer
from program import ProgramTest

LARGE = {0: 600_000, 7: 600_000, 8: 700_000, 19: 600_000}  # each is written twice


class Oversized:
    """Subclasses have the table's `options`, `delivered()`, and `pieces()` by name."""

    def sql(self, more="", code=0):
        return self.finish("--nodes", 1, "--shards", 1, "--query", f"""
            CREATE TABLE t (id BIGINT, note TEXT) WITH (path = 't.csv');
            CREATE TABLE notes (id BIGINT, note TEXT, loud TEXT) WITH ({self.options}{more});
            INSERT INTO notes SELECT id, note, upper(note) FROM t""", code=code)

    def assert_set_aside(self, sizes):
        self.append("t.csv", "id,note", *(f"{i},{'x' * sizes.get(i, 1)}" for i in range(20)))
        self.assertIn("on_refused = 'skip'", self.sql(code=2).stderr)

        self.assertIn("set aside", self.sql(", on_refused = 'skip'").stderr)

        self.append("t.csv", "20,x")
        self.sql()
        self.assertEqual([json.loads(one.value)["id"] for one in self.delivered()],
                         [i for i in range(21) if i not in sizes])
        rows = collections.defaultdict(bytes)
        for name, piece in self.pieces().items():
            rows[name.rsplit("/", 1)[0]] += piece
        self.assertEqual({row["id"]: len(row["loud"]) for row in map(json.loads, rows.values())},
                         sizes)

    def test_the_first_the_last_and_adjacent_rows_are_kept_whole(self):
        self.assert_set_aside(LARGE)

    def test_another_value_of_the_option_is_refused(self):
        self.append("t.csv", "id,note")
        self.assertIn("stop or skip", self.sql(", on_refused = 'drop'", code=2).stderr)


class Nats(Oversized, ProgramTest):
    def setUp(self):
        super().setUp()
        self.server = NatsServer(self)
        self.options = f"connector = 'nats', url = '{self.server.address}', subject = 'out'"

    def delivered(self):
        return self.server.client().read("out")

    def pieces(self):
        return {one.subject: one.value for one in self.server.client().read("KV_foreshard")
                if "out/refused/" in one.subject}

    def test_the_limit_of_a_stream_applies_in_the_middle_of_a_frame(self):
        self.server.client().stream("out", "out", max_msg_size=2000)
        self.assert_set_aside({5: 1000, 11: 1000, 19: 1000})


class KafkaTopic(Oversized, ProgramTest):
    def setUp(self):
        super().setUp()
        self.kafka = Kafka(self)
        self.topic = self.kafka.topic()
        for suffix in (".foreshard", ".refused") if self.kafka.mock else ():
            self.kafka.topic(name=self.topic + suffix)
        self.options = (f"connector = 'kafka', brokers = '{self.kafka.brokers}', "
                        f"topic = '{self.topic}'")

    def delivered(self):
        return self.kafka.read(self.topic)

    def pieces(self):
        return {one.key.decode(): one.value for one in self.kafka.read(self.topic + ".refused")}


if __name__ == "__main__":
    unittest.main()
