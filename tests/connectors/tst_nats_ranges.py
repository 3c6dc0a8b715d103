"""JetStream partitions, written as a range of streams or subjects, in one process."""
import json
import unittest

from broker_source import APPENDIX, PAGES, BrokerSourceTest, messages_of, rows
from brokers import NatsServer
from handbook import run_page


class NatsRanges(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.server = NatsServer(self)
        self.nats = self.server.client()
        self.at = f"nats:{self.server.address}"

    def publish(self, first, end):
        for n in range(first, end, 10):
            self.nats.publish(f"s.{n // 10 % 3}.x", *rows(n, n + 10))

    def survive_kills(self, source):
        self.publish(0, 200)
        engine = self.follow(source)
        self.wait_for_records(200)
        self.server.kill()
        self.server.start()
        self.nats = self.server.client()
        self.publish(200, 400)
        parts = self.wait_for_status(lambda status: status["records_in"] == 400
                                     and status["source"]["lag"] == 0)["source"]["parts"]
        self.publish(400, 600)
        engine.kill()
        engine.wait()
        self.take(source)
        self.assert_each_once(range(600))
        return sorted(part["name"] for part in parts)

    def test_streams_are_read_once(self):
        for n in range(3):
            self.nats.stream(f"S-{n + 8:02}", f"s.{n}.*")
        self.assertEqual(self.survive_kills(self.at + "/S-{08..10}"), ["S-08", "S-09", "S-10"])

    def test_subjects_are_read_once_and_acknowledged(self):
        self.nats.stream("S", "s.>")
        source = self.at + "/S?subject=s.{0..3}.>&consumer=C&keep=_partition"
        self.assertEqual(self.survive_kills(source), ["S/0", "S/1", "S/2", "S/3"])
        for row in map(json.loads, self.rebuilt()):
            self.assertEqual(row["_partition"], row["n"] // 10 % 3)
        self.follow(source)
        self.wait_for(lambda: not any(one["num_pending"] + one["num_ack_pending"]
                                      for one in self.nats.api("CONSUMER.LIST.S")["consumers"]))

    def test_watermark_waits_for_a_backlog_but_not_for_an_idle_subject(self):
        self.nats.stream("S", "s.*")
        for subject, step in ("s.0", 1000), ("s.1", 1):
            self.nats.publish(subject, *(json.dumps({"key": "k", "n": 1, "t": 1_700_000_000 + t})
                                         for t in range(0, 10_001, step)))
        self.follow(self.at + "/S?subject=s.{0..2}", "--time", "t", "--sink", "jsonl:out",
                    "--operator", "window:tumbling?size=1000s")
        self.wait_for_records(10_012)
        self.wait_for(lambda: self.read("out").count("\n") >= 10)
        self.assertEqual([json.loads(line)["count"] for line in self.read("out").splitlines()],
                         [1001] * 10)

    def test_page(self):
        page = APPENDIX / "partitioned_input.md"
        self.nats.stream("ORDERS", "orders.>")
        for n, message in enumerate(messages_of(PAGES / "nats_source.md")):
            self.nats.publish(f"orders.{n}.x", message)
        run_page(self, page, NATS=self.server.address)


if __name__ == "__main__":
    unittest.main()
