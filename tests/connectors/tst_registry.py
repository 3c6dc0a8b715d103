"""Avro and Protobuf messages with a schema registry."""
import datetime
import json
import os
import unittest
from decimal import Decimal
from unittest import mock

from broker_source import APPENDIX, PAGES, SMALL, BrokerSourceTest
from brokers import Kafka, NatsServer
from handbook import run_page
from registry import Registry, avro, protobuf, record

COUNTED = record("Counted", key="string", n="long")
MONEY = {"type": "bytes", "logicalType": "decimal", "precision": 18, "scale": 2}
PLACE = 'syntax = "proto3"; package geo; message Place { string city = 1; }'
DECIMAL = """syntax = "proto3"; package confluent.type;
message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"""
SHOP = """syntax = "proto3";
import "geo/place.proto"; import "confluent/type/decimal.proto";
import "google/protobuf/timestamp.proto"; import "google/protobuf/wrappers.proto";
import "google/protobuf/struct.proto";
message First { string key = 1; sint64 n = 2; }
message Outer {
  map<string, string> labels = 1;
  message Order {
    string key = 1; int64 n = 2; uint64 big = 3 [jstype = JS_STRING];
    geo.Place place = 4; repeated float sizes = 5;
    map<int32, string> names = 6; State state = 7; optional int32 unset = 8;
    oneof choice { bool yes = 9; bytes blob = 10; }
    google.protobuf.Timestamp at = 11; google.protobuf.Int32Value wrapped = 12;
    confluent.type.Decimal total = 13; google.protobuf.Struct more = 14;
    enum State { NEW = 0; PAID = 1; }
  }
}"""


class RegistryFormats(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.maxDiff = None
        self.registry, self.kafka = Registry(self), Kafka(self)
        self.topic = self.kafka.topic()
        self.parameters = f"?refresh=50&format=avro&registry={self.registry.url}"
        self.source = f"kafka:{self.kafka.brokers}/{self.topic}{self.parameters}"

    def send(self, *values, key=None):
        for value in values:
            self.kafka.send(self.topic, value, key=key)
        self.kafka.flush()

    def counted(self, *numbers):
        return self.registry.avro(COUNTED, *({"key": "k", "n": n} for n in range(*numbers)))

    def stored(self):
        return [json.loads(line, parse_float=Decimal) for line in self.rebuilt()]

    def select(self, columns, options):
        self.finish(*SMALL, "--query", f"""CREATE TABLE t ({columns}) WITH (connector = 'kafka',
            brokers = '{self.kafka.brokers}', topic = '{self.topic}',
            registry = '{self.registry.url}', {options}); SELECT * FROM t""")
        return sorted(self.results()[1:])

    def run_with_two_orders(self, page):
        self.send(*self.registry.avro(record("Order", customer="string", total="int"),
                                      *({"customer": "ann", "total": n} for n in (10, 20))))
        run_page(self, page, {"orders": self.topic}, BROKERS=self.kafka.brokers,
                 REGISTRY=self.registry.url)

    def test_the_page(self):
        self.run_with_two_orders(PAGES / "registry.md")

    def test_the_page_of_the_appendix(self):
        self.run_with_two_orders(APPENDIX / "registry.md")

    def test_avro_types_and_references(self):
        place = record("geo.Place", city="string")
        fields = dict(
            key="string", n="int", big="long", ok="boolean", size="float", none=["null", "double"],
            tags={"type": "map", "values": {"type": "array", "items": ["null", "string"]}},
            state={"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}, total=MONEY,
            blob={"type": "fixed", "name": "Two", "size": 2},
            day={"type": "int", "logicalType": "date"},
            at={"type": "long", "logicalType": "timestamp-micros"})
        value = dict(key='a"\n', n=-3, big=-2**63, ok=True, none=None, tags={"a": ["x", None]},
                     state="PAID", total=Decimal("-1234567890123456.78"), place={"city": "Ulm"})
        self.registry.add(place, subject="geo.Place")
        head = self.registry.add(record("Order", **fields, place="geo.Place"),
                                 references=["geo.Place"])
        at = datetime.datetime(1969, 12, 31, 23, 59, 59, 999001, datetime.timezone.utc)
        self.send(head + avro(record("Order", **fields, place=place), dict(
            value, size=0.1, blob=b"\0\xff", day=datetime.date(2026, 3, 1), at=at))[0])
        self.take(self.source)
        self.assertEqual(self.stored(), [dict(value, size=Decimal("0.1"), blob="AP8=",
                                              day="2026-03-01", at="1969-12-31T23:59:59.999001Z")])

    def test_protobuf_types_references_and_message_indexes(self):
        for name, text in (("geo/place.proto", PLACE), ("confluent/type/decimal.proto", DECIMAL),
                           ("shop.proto", SHOP)):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            self.append(name, text)
        self.registry.add(PLACE, "PROTOBUF", "geo/place.proto")
        head = self.registry.add(SHOP, "PROTOBUF", references=["geo/place.proto"])
        self.send(head + b"\0" + protobuf(self.folder, "shop.proto", "First", "key: 'a' n: -2"),
                  head + b"\4\2\0" + protobuf(self.folder, "shop.proto", "Outer.Order", r"""
            key: 'b' big: 18446744073709551615 place {city: 'Ulm'} sizes: [1.5, nan] state: PAID
            names {key: 7 value: 'x'} blob: '\377' at {seconds: 1772359200 nanos: 5000000}
            wrapped {} total {value: '\004\322' scale: 2}
            more {fields {key: 'l' value {list_value {values {bool_value: true}}}}}"""))
        self.assertEqual(self.select("key TEXT, n BIGINT, total DECIMAL(9, 2)",
                                     "format = 'protobuf'"), [["a", "-2", ""], ["b", "0", "12.34"]])
        self.assertEqual(self.stored()[1], dict(
            key="b", n=0, big=2**64 - 1, place={"city": "Ulm"}, sizes=[1.5, "NaN"], state="PAID",
            names={"7": "x"}, unset=None, yes=None, blob="/w==", wrapped=0, more={"l": [True]},
            at="2026-03-01T10:00:00.005000000Z", total=Decimal("12.34")))

    def test_an_upsert_table_follows_schema_changes_and_avro_keys(self):
        keys = self.registry.avro(record("Key", id="int"), *({"id": n} for n in range(3)))
        old, = self.registry.avro(record("V", gone="string", n="int"), {"gone": "x", "n": 1})
        renamed = record("V", note="string", amount="long")
        renamed["fields"][1]["aliases"] = ["n"]
        new, = self.registry.avro(renamed, {"note": "y", "amount": 2**40})
        for key, values in zip(keys, ([old], [old, new], [new, None])):
            self.send(*values, key=key)
        self.assertEqual(self.select("id BIGINT PRIMARY KEY, n BIGINT, note TEXT",
                                     "format = 'avro', envelope = 'upsert'"),
                         [["0", "1", ""], ["1", str(2**40), "y"]])
        self.assertEqual([path[0] for path in self.registry.requests].count("schemas"), 3)

    def test_debezium_in_avro(self):
        row = record("Value", total=MONEY,
                     day={"type": "int", "connect.name": "io.debezium.time.Date"})
        one, two = ({"total": Decimal(total), "day": 1} for total in ("1.50", "2.25"))
        self.send(*self.registry.avro(
            record("Envelope", before=["null", row], after=["null", "Value"], op="string"),
            {"after": one, "op": "c"}, {"before": one, "after": two, "op": "u"}), None)
        self.assertEqual(self.select("total DECIMAL(9, 2), day DATE", "format = 'debezium-avro'"),
                         [["2.25", "1970-01-02"]])

    def check_outage(self, source, send):
        send(*self.counted(10))
        engine = self.follow(source)
        self.wait_for_records(10)
        self.registry.outage = "closed"
        send(*self.counted(10, 20))
        self.wait_for_trouble("cannot be reached")
        self.stop(engine)
        self.registry.outage = 503
        engine = self.follow(source)
        self.wait_for_trouble('HTTP 503 ("Store error")')
        self.registry.outage = None
        self.wait_for_records(10)
        self.wait_for_status(lambda status: not status["source"]["waiting_for"])
        self.stop(engine)
        self.assert_each_once(range(20))

    def test_an_outage_loses_nothing_from_kafka(self):
        self.check_outage(self.source, self.send)

    def test_an_outage_loses_nothing_from_nats(self):
        server = NatsServer(self)
        client = server.client()
        client.stream("S", "s")
        self.check_outage(f"nats:{server.address}/S{self.parameters}",
                          lambda *values: client.publish("s", *values))

    def test_the_login_comes_from_a_file_or_the_environment_and_is_not_stored(self):
        self.registry.login = "ann:hunter2"
        first, second = self.counted(2)
        self.send(first)
        said = [self.take(source, code=2).stderr
                for source in (self.source, self.source.replace("//", "//ann:hunter2@"))]
        self.assertTrue(all("FORESHARD_REGISTRY_AUTH" in text for text in said), said)
        self.append("login", "basic.auth.user.info=ann:hunter2")
        self.take(self.source + "&settings=login")
        self.send(second)
        with mock.patch.dict(os.environ, FORESHARD_REGISTRY_AUTH="ann:hunter2"):
            self.take(self.source)
        self.assert_each_once(range(2))
        self.assert_nowhere("hunter2", *said)

    def test_bad_messages_are_rejected_and_reprocessing_needs_no_registry(self):
        good = self.counted(10)
        names = [f"n{i}" for i in range(101)]
        for name in names:
            self.registry.add("int", subject=name)
        bad = {"does not exist": b"\0\0\0\0\7", "zero byte": b"{}", "truncated": good[0][:-1],
               "bytes follow": good[0] + b"x", "not defined": self.registry.add("Nothing"),
               "1 MiB": self.registry.add("x" * 2**20),
               "100 other": self.registry.add("int", references=names)}
        self.send(*good, *bad.values(), self.registry.add("{}", "JSON") + b'{"key":"k","n":1}')
        self.assertIn("check registry=", self.take(self.source + "/wrong", code=2).stderr)
        stopped = self.take(self.source, code=None)
        self.assertNotEqual(stopped.returncode, 0)
        self.assertIn("@10: schema 7 cannot be used", stopped.stderr)
        self.take(self.source + "&on-loss=skip", "--value", "n", "--max-rejects", "7")
        self.registry.outage = 503
        self.take(self.source, "--agg", "sum(n)", "--reprocess")
        self.assertEqual(self.counts(), {"k": 46})
        listed = json.loads(self.call("rejects", "--data", "data", "--json").stdout)
        self.assertEqual(listed["by_reason"], {"undecodable": len(bad)})
        for reject, (words, message) in zip(listed["rejects"], bad.items()):
            self.assertIn(words, reject["text"])
            self.assertEqual(json.loads(reject["text"])["_value_hex"], message.hex())


if __name__ == "__main__":
    unittest.main()
