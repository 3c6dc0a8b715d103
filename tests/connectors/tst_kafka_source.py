"""The source kafka:. Tests that inject errors or need several clusters use librdkafka's mock."""
import json
import signal
import time
import unittest

from broker_source import (APPENDIX, GAP, KILLS, PAGES, STALE, BrokerSourceTest, messages_of, row,
                           rows)
from brokers import Kafka
from handbook import run_page
from postgres import Postgres
from program import ROOT
from walkthrough import follow

OFFSET_COMMIT, FETCH = 8, 1
CORRUPT_MESSAGE, REBALANCE_IN_PROGRESS = 2, 27
MINUTES = ("--time", "n", "--operator", "window:tumbling?size=1m")
START = 1_700_000_040  # of a minute


class KafkaSource(BrokerSourceTest):
    def cluster(self, partitions=1, mock=False):
        self.kafka, self.partitions = Kafka(self, mock), partitions
        self.topic = self.kafka.topic(partitions, "t" if mock else None)
        self.source = f"kafka:{self.kafka.brokers}/{self.topic}?refresh=50"

    def send(self, values, topic=None, **message):
        for i, value in enumerate(values):
            self.kafka.send(topic or self.topic, value, i % self.partitions, **message)
        self.kafka.flush()

    def test_keep_open_waits_for_a_partition_whose_last_message_is_recent(self):
        self.cluster(3, mock=True)
        job = ("--time", "n", "--operator", "window:tumbling?size=1m&idle=1h", "--agg", "count",
               "--key", "k", "--keep-open", "--sink", "jsonl:out")

        def run(*rows):
            for partition, seconds, sent_ms in rows:
                self.kafka.send(self.topic, json.dumps({"k": 1, "n": START + seconds}), partition,
                                time=sent_ms)
            self.kafka.flush()
            self.take(self.source, *job)
            return [json.loads(line)["count"] for line in self.read("out").splitlines()]
        now_ms = int(time.time() * 1000)
        self.assertEqual(run((0, 0, now_ms), (1, 90, now_ms), (2, 1, now_ms - 7_200_000)), [])
        self.assertEqual(run((0, 180, now_ms)), [2])
        self.assertEqual(run((1, 100, now_ms), (1, 180, now_ms)), [2, 2])

    def test_kills_of_the_engine_leave_each_message_once(self):
        self.cluster(5)
        for kill in range(KILLS):
            self.send(rows(kill * 2000, (kill + 1) * 2000))
            engine = self.follow(self.source, "--rate", "4000")
            self.wait_for_status(lambda status: status["records_in"] or kill % 4 == 3)
            time.sleep(self.random.random() / 10)
            engine.kill()
            engine.wait()
        self.take(self.source)
        taken = self.assert_each_once(range(KILLS * 2000))
        self.assertEqual([n for n in taken if n % 5 == 3], list(range(3, KILLS * 2000, 5)))

    def test_reprocessing_makes_no_partition_late_and_resumes_in_the_topic(self):
        self.cluster(3)
        self.send(rows(START, START + 600))
        self.take(self.source)
        self.assertIn("message fields",
                      self.take(self.source, "--key", "_key", "--reprocess", code=2).stderr)
        self.send([row(3 * START), *rows(START + 600, START + 900)])
        for _ in range(2):
            self.take(self.source, *MINUTES, "--reprocess")
            self.assertEqual(sum(int(line[3]) for line in self.results()[1:]), 900)
            self.assertIn("future-time", self.call("rejects", "--data", "data").stdout)

    def test_csv_messages_are_reprocessed(self):
        self.cluster()
        self.send(["a,1", '"b\nc",2', None, "a,4"])
        source = self.source + "&format=csv&columns=key,n"
        self.take(source, "--agg", "count")
        self.send(["a,8"])
        self.take(source, "--agg", "sum(n)", "--reprocess")
        self.assertEqual(self.counts(), {"a": 13, "b\nc": 2})

    def test_offsets_of_the_group_are_committed_and_not_trusted(self):
        self.cluster(2)
        self.send(rows(5))
        engine = self.follow(f"{self.source}&group={self.topic}")
        self.wait_for(lambda: self.kafka.committed(self.topic, self.topic) == [3, 2])
        self.stop(engine)
        (self.folder / "data").rename(self.folder / "other")
        self.take(f"{self.source}&group={self.topic}")
        self.assert_each_once(range(5))

    def test_lag_is_shown_and_the_end_is_that_of_the_start(self):
        self.cluster(2)
        self.send(rows(1000))
        engine = self.follow(self.source, "--rate", "20", "--until-end")
        self.wait_for_records(1)
        self.send(rows(1000, 1010))
        source = self.wait_for_records(self.status()["records_in"] + 6)["source"]
        self.stop(engine)
        self.assertEqual([(part["name"], part["end"]) for part in source["parts"]],
                         [(f"{self.topic}/0", 500), (f"{self.topic}/1", 500)])
        self.assertEqual(source["lag"], sum(500 - part["position"] for part in source["parts"]))
        self.assertGreater(source["lag"], 0)

    def test_fields_of_the_message_serve_like_those_of_its_value(self):
        self.cluster()
        self.kafka.java.configure(self.topic, {"message.timestamp.after.max.ms": 2**63 - 1})
        self.send(['{\n"n": 4,\n"t": "a\nb"\n}\n', " { } "], key='a"b', time=4102444801000,
                  headers=[("via", "fax"), ("via", "web")])
        self.send(['{"n":9}'], key="c", time=4102444802000, headers=[("via", "app")])
        self.take(self.source + "&keep=_topic,_partition,_offset", "--key", "_key",
                  "--time", "_timestamp", "--where", "_header.via = 'web'",
                  "--agg", "count,sum(n)", "--operator", "window:tumbling?size=1m")
        self.assertEqual(self.results()[1:], [
            ['a"b', "2100-01-01T00:00:00.000Z", "2100-01-01T00:01:00.000Z", "2", "4"]])
        self.assertEqual([json.loads(line) for line in self.rebuilt()][0], {
            "_topic": self.topic, "_partition": 0, "_offset": 0, "_key": 'a"b',
            "_timestamp": 4102444801000, "_header.via": "web", "n": 4, "t": "a\nb"})

    def test_csv_has_one_header_through_restarts(self):
        self.cluster()
        for values in (["x;1\n"], ['"two\nlines";2', "y;4", "a;1\nb;2"]):
            self.send(values, key='k;"')
            self.take(self.source + "&format=csv&columns=text,n",
                      "--delimiter", ";", "--key", "_key", "--value", "n")
        self.assertEqual(self.results()[1][:3], ['k;"', "3", "7"])
        self.assertEqual(self.rebuilt()[:3], ['"_key";"text";"n"', '"k;""";x;1', '"k;""";"two'])

    def test_bytes_are_kept_whatever_they_are(self):
        self.cluster()
        self.send([bytes(range(256)), b""], key=b"\0\xff")
        self.take(self.source + "&format=bytes", "--key", "_key_hex")
        self.assertEqual(self.counts(), {"00ff": 2})
        self.assertEqual(json.loads(self.rebuilt()[0])["_value"].encode("latin-1"),
                         bytes(range(256)))

    def test_unusable_messages_are_kept_with_their_origin(self):
        self.cluster()
        self.send([None, "no\njson", '{"key":"a"}', '{"key":"' + "x" * 5000, *rows(9)])
        report = json.loads(self.take(self.source, "--value", "n", "--record-max", 1024).stdout)
        self.assertEqual((report["source"]["blank"], report["source"]["records_rejected"]), (1, 3))
        verified = json.loads(self.call("verify", "--data", "data", "--json").stdout)
        self.assertEqual(verified["rejected"], 3)
        lines = self.rebuilt()
        self.assertEqual([json.loads(line) for line in lines[:3]], [
            {"_value": None}, {"_at": f"{self.topic}/0@1", "_value": "no\njson"},
            {"_at": f"{self.topic}/0@2", "key": "a"}])
        self.assertEqual(lines[4:], rows(9))
        self.call("verify", "--data", "data")

    def test_backlog_of_one_partition_makes_no_other_late(self):
        self.cluster(3)
        self.send(rows(1_700_000_000, 1_700_003_000))
        self.take(self.source, "--time", "n", "--operator", "window:tumbling?size=1m")
        self.assertEqual(sum(int(line[3]) for line in self.results()[1:]), 3000)

    def test_pattern_finds_a_new_topic_and_reads_it_from_its_start(self):
        self.cluster(2)
        self.send(rows(100, 104))
        self.send(rows(200, 204), self.kafka.topic(2))
        source = f"kafka:{self.kafka.brokers}/^{self.topic}.*?refresh=50&start=latest"
        self.take(source)
        self.send(rows(4))
        engine = self.follow(source)
        self.wait_for_records(4)
        self.send(rows(4, 10), self.kafka.topic(2, self.topic + "-new"))
        self.wait_for_records(10)
        self.stop(engine)
        self.assert_each_once(range(10))

    def test_trouble_of_the_cluster_is_said_and_waited_for(self):
        self.cluster(2, mock=True)
        self.send(rows(10))
        for _ in range(3):
            self.kafka.fail(FETCH, CORRUPT_MESSAGE)
        engine = self.follow(self.source)
        self.wait_for_records(10)
        self.send([row(10)])
        self.wait_for_records(11)
        self.kafka.down()
        self.wait_for_trouble("is not responding")
        self.kafka.up()
        self.wait_for_status(lambda status: not status["source"]["waiting_for"])
        for _ in range(200):
            self.kafka.fail(OFFSET_COMMIT, REBALANCE_IN_PROGRESS)
        self.send(rows(11, 20))
        self.wait_for_records(20)
        self.wait_for_trouble("rebalance")
        self.kafka.down()
        self.stop(engine)
        self.assert_each_once(range(20))

    def test_what_retention_took_is_named(self):
        self.cluster()
        self.send(rows(3))
        self.take(self.source)
        self.send(rows(3, 11))
        self.kafka.java.delete_records(self.topic, before=6)
        lost = f"offsets 3 to 5 of {self.topic}/0 were deleted"
        self.assertIn(lost, self.take(self.source, code=GAP).stderr)
        self.take(self.source + "&on-loss=skip")
        self.assertIn(lost, self.rebuilt()[3])
        self.assert_each_once([0, 1, 2, *range(6, 11)])

    def test_topic_made_anew_is_noticed_however_long_it_is(self):
        self.cluster()
        self.send(rows(3))
        self.take(self.source)
        self.kafka.java.delete(self.topic)
        self.kafka = Kafka(self)
        self.kafka.topic(name=self.topic)
        for more in (rows(3, 5), rows(5, 6), rows(6, 9)):
            self.send(more)
            self.assertIn(f"{self.topic}/0 is not the log that was read",
                          self.take(self.source + "&on-loss=skip", code=STALE).stderr)
        self.take(self.source + "&on-loss=reread")
        self.assert_each_once(range(9))

    def test_same_messages_on_other_brokers_go_on_and_a_deleted_partition_is_named(self):
        self.cluster(2, mock=True)
        self.send(rows(2), time=1)
        self.take(self.source)
        self.cluster(1, mock=True)
        self.send([row(0), *rows(2, 5)], time=1)
        self.assertIn("t/1 is missing", self.take(self.source, code=GAP).stderr)
        self.take(self.source + "&on-loss=skip", code=None)
        self.take(self.source)
        self.assert_each_once(range(5))

    def test_too_many_partitions_are_refused(self):
        self.cluster(4097, mock=True)
        self.assertIn("up to 4096 partitions", self.take(self.source, code=2).stderr)

    def test_settings_reach_the_library_and_nothing_else(self):
        self.cluster(mock=True)
        self.send(rows(2))
        done = self.take(self.source + "&sasl.password=hunter2")
        self.append("login", "# ours", "security.protocol = sasl_plaintext", "sasl.mechanism=PLAIN",
                    "sasl.username=ann", "sasl.password=hunter2")
        said = self.take(self.source + "&settings=login", code=2).stderr
        self.assertIn("SASL", said)  # which the mock cluster does not have
        self.assert_nowhere("hunter2", done.stdout, done.stderr, said)

    def test_mistakes_are_named(self):
        for rest, words in (("", "the name after the servers is missing"), ("/t?password=hunter2", "no parameter"),
                            ("/t?format=avro", "registry="),
                            ("/t?format=xml", "json|csv"), ("/t?format=csv", "columns"),
                            ("/t?sasl.pasword=hunter2", "no such setting exists"), ("/^(", "RE2"),
                            ("/t?auto.offset.reset=latest", "cannot be changed"),
                            ("/t?keep=_nothing", "unknown message field")):
            said = self.take("kafka:127.0.0.1:1" + rest, code=2).stderr
            self.assertIn(words, said)
            self.assert_nowhere("hunter2", said)
        self.assertIn("another source reads standard input",
                      self.take("a=csv:-", "--source", "b=csv:-", code=2).stderr)

    def test_only_the_source_itself_chooses_the_isolation_level(self):
        self.cluster()
        self.append("shared", "isolation.level=none")
        self.take(self.source + "&settings=shared")
        self.assertIn("isolation.level is refused",
                      self.take(self.source + "&isolation.level=none", code=2).stderr)

    def test_backlog_behind_a_stall_makes_nothing_late(self):
        self.cluster(3)
        self.send(rows(START, START + 3))
        engine = self.follow(self.source.replace("refresh=50", "refresh=60000"), *MINUTES)
        self.wait_for_records(3)
        engine.send_signal(signal.SIGSTOP)
        self.send(rows(START + 3, START + 1800))
        engine.send_signal(signal.SIGCONT)
        self.wait_for_records(1800)
        self.stop(engine)
        self.assertEqual(sum(int(line[3]) for line in self.results()[1:]), 1800)

    def test_time_goes_on_when_the_partition_that_held_it_is_at_its_end(self):
        self.cluster(2)
        self.send([row(START + 600)])
        for value in [row(START)] * 5 + [None]:
            self.kafka.send(self.topic, value, 1)
            self.kafka.flush()
        engine = self.follow(self.source, *MINUTES)
        status = self.wait_for_status(lambda status: status["operators"][0]["closed"])
        self.stop(engine)
        self.assertEqual(status["operators"][0]["late"], 0)
        self.assertEqual(sorted(line[3] for line in self.results()[1:]), ["1", "5"])
        self.call("verify", "--data", "data")

    def run_with_messages_of_the_guide(self, page):
        self.cluster()
        self.send(messages_of(PAGES / page.name))
        run_page(self, page, {"orders": self.topic}, BROKERS=self.kafka.brokers)

    def test_page_of_the_handbook(self):
        self.run_with_messages_of_the_guide(PAGES / "kafka_source.md")

    def test_page_of_the_appendix(self):
        self.run_with_messages_of_the_guide(APPENDIX / "kafka_source.md")

    def test_page_on_changelogs(self):
        self.run_with_messages_of_the_guide(PAGES / "changelogs.md")

    def test_page_from_kafka_to_postgres(self):
        self.cluster()
        follow(self, ROOT / "docs/jobs/kafka-to-postgres.md",
               {"127.0.0.1:9092": self.kafka.brokers, "topic = 'orders'": f"topic = '{self.topic}'",
                "127.0.0.1:5432": f"127.0.0.1:{Postgres(type(self)).port}"},
               send=self.send, PGUSER="test")


if __name__ == "__main__":
    unittest.main()
