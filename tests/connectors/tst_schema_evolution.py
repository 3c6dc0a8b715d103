"""Avro schema resolution, Protobuf editions, column types, and the registry client's options."""
import json
import os
import unittest
from unittest import mock

from broker_source import SMALL, BrokerSourceTest
from brokers import NatsServer
from program import SKIP_ERRORS
from registry import Registry, avro, field, protobuf, record, record_of

OLD = record("Trip", key="string", fare=record("Fare", cents="long"))
NEW = record("Trip", key="string", fare=record_of(
    "Price", field("minor", "long", aliases=["cents"]), field("unit", "string", default="EUR"),
    aliases=["Fare"]))
FARES = '"fare.cents" BIGINT, "fare.minor" BIGINT, "fare.unit" TEXT'
GOOGLE_TYPES = dict(
    calendar_period="CalendarPeriod", color="Color", date="Date", datetime="DateTime",
    dayofweek="DayOfWeek", decimal="Decimal", expr="Expr", fraction="Fraction",
    interval="Interval", latlng="LatLng", localized_text="LocalizedText", money="Money",
    month="Month", phone_number="PhoneNumber", postal_address="PostalAddress",
    quaternion="Quaternion", timeofday="TimeOfDay")


def logical(kind, name, **attributes):
    return {"type": kind, "logicalType": name, **attributes}


class RegistryTest(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.maxDiff = None
        self.registry, self.server = Registry(self), NatsServer(self)
        self.client = self.server.client()
        self.client.stream("S", "s")
        self.source = f"nats:{self.server.address}/S?format=avro&registry={self.registry.url}"

    def send(self, *values):
        self.client.publish("s", *values)

    def take(self, source, code=0):
        """These messages have no field to aggregate."""
        return super().take(source, "--agg", "count", code=code)

    def stored(self):
        return [json.loads(line) for line in self.rebuilt()]

    def select(self, columns, options="format = 'avro'", setting=""):
        self.finish(*SMALL, "--query", f"""{setting} CREATE TABLE t ({columns}) WITH (
            connector = 'nats', url = '{self.server.address}', stream = 'S',
            registry = '{self.registry.url}', {options}); SELECT * FROM t""")
        return sorted(",".join(row) for row in self.results()[1:])

    def trips(self, subject="S-value"):
        return (*self.registry.avro(OLD, {"key": "k", "fare": {"cents": 1}}, subject=subject),
                *self.registry.avro(NEW, {"key": "k", "fare": {"minor": 2, "unit": "USD"}},
                                    subject=subject))


class Resolution(RegistryTest):
    def test_old_and_new_messages_have_both_names_and_the_default(self):
        self.send(*self.trips())
        self.assertEqual(self.select(FARES), ["1,1,EUR", "2,2,USD"])

    def test_the_subject_may_be_named_after_the_record(self):
        self.registry.add(record("Other"), subject="S-value")
        self.send(*self.trips("Trip"))
        self.assertEqual(self.select(FARES), ["1,1,EUR", "2,2,USD"])

    def test_a_login_without_access_to_subjects_reads_as_written(self):
        self.registry.forbidden = ("subjects",)
        self.send(*self.trips())
        self.assertEqual(self.select(FARES), ["1,,", "2,2,USD"])

    def test_resolution_can_be_disabled(self):
        self.send(*self.trips())
        self.assertEqual(self.select(FARES, "reader_schema = 'writer'"), ["1,,", "2,2,USD"])

    def test_the_reader_schema_can_be_pinned(self):
        old, new = self.trips(None)
        self.send(old)
        pinned = f"reader_schema = '{int.from_bytes(new[:5], 'big')}'"
        self.assertEqual(self.select(FARES, pinned), ["1,1,EUR"])

    def test_a_missing_reader_schema_stops_the_job(self):
        self.send(*self.trips())
        said = self.take(self.source + "&reader-schema=7&on-loss=skip", code=2).stderr
        self.assertIn("reader-schema=7", said)

    def test_a_running_job_follows_a_new_version(self):
        old, = self.registry.avro(OLD, {"key": "k", "fare": {"cents": 1}}, subject="S-value")
        self.send(old)
        engine = self.start(*SMALL, "--source", self.source, "--agg", "count")
        self.wait_for_records(1)
        self.send(self.trips()[1], old)
        self.wait_for_records(3)
        self.stop(engine)
        self.assertEqual([row["fare"].get("unit") for row in self.stored()], [None, "USD", "EUR"])

    def test_defaults_of_every_type_symbols_and_promotions(self):
        state = {"type": "enum", "name": "State", "symbols": ["GONE", "OTHER"]}
        defaults = dict(
            a=("boolean", True, True), b=("float", 0.1, 0.1), c=("long", -2**63, -2**63),
            d=(["null", "int"], None, None), e=(["null", "int", "string"], "5", "5"),
            f=("bytes", "\0\xff", "AP8="), g=(logical("bytes", "decimal", scale=1), "\xf1", -1.5),
            h=(logical("int", "date"), 1, "1970-01-02"), i=("State", "OTHER", "OTHER"),
            j=({"type": "map", "values": {"type": "array", "items": "int"}}, *[{"x": [1, 2]}] * 2),
            k=(record_of("In", field("n", "int", default=3)), {}, {"n": 3}))
        self.registry.add(record_of(
            "R", field("key", "string"),
            field("state", ["null", dict(state, symbols=["OTHER"], default="OTHER")]),
            field("wrong", "int", default="x"),
            *(field(name, one[0], default=one[1]) for name, one in defaults.items())),
            subject="S-value")
        self.send(*self.registry.avro(record("R", key="bytes", state=state),
                                      {"key": b"k", "state": "GONE"}))
        self.take(self.source)
        self.assertEqual(self.stored(), [{"key": "k", "state": "OTHER"}
                                         | {name: one[2] for name, one in defaults.items()}])

    def test_defaults_that_multiply_are_refused(self):
        kind = record("L0")
        for level in range(1, 30):
            kind = record_of(f"L{level}", field("a", kind, default={}),
                             field("b", kind["name"], default={}))
        self.registry.add(record_of("Trip", field("x", kind, default={})), subject="S-value")
        self.send(self.trips(None)[0])
        self.assertIn("too large", self.take(self.source, code=2).stderr)

    def test_a_debezium_column_is_renamed(self):
        def events(row, *values):
            return self.registry.avro(record("Envelope", before=["null", row], op="string",
                                             after=["null", "Value"]), *values, subject="S-value")
        renamed = record_of("Value", field("id", "int"), field("b", "int", aliases=["a"]))
        self.send(*events(record("Value", id="int", a="int"), dict(op="c", after=dict(id=1, a=5))),
                  *events(renamed, dict(op="c", after=dict(id=2, b=6))))
        self.assertEqual(self.select("id BIGINT PRIMARY KEY, a BIGINT, b BIGINT",
                                     "format = 'debezium-avro'"), ["1,5,5", "2,6,6"])

    def test_records_with_equal_fields_keep_their_names(self):
        events = [record("shop.Paid", n="int"), record("shop.Refunded", n="int")]
        nested, union = self.registry.add(record("Log", event=events)), self.registry.add(events)
        self.send(nested + b"\0\2", nested + b"\2\2", union + b"\2\2",
                  self.registry.add(events[0]) + b"\2",
                  self.registry.add("package p; message M {}", "PROTOBUF") + b"\0")
        self.assertEqual(self.select('_type TEXT, "event._type" TEXT'), [
            "Log,shop.Paid", "Log,shop.Refunded", "p.M,", "shop.Paid,", "shop.Refunded,"])


class Values(RegistryTest):
    def test_a_logical_time_fits_a_column_of_its_underlying_type(self):
        counts = {"date": [-1, 0, 20000], "time-millis": [0, 86399999], "time-micros": [1001],
                  "timestamp-millis": [-1, 1790000000001, 2**63 - 1],
                  "local-timestamp-micros": [-1001], "timestamp-nanos": [1 - 2**63, 2**63 - 1]}
        for name, values in counts.items():
            head = self.registry.add(record("R", n=logical("long", name)))
            self.send(*(head + body for body in avro("long", *values)))
        self.assertEqual(self.select("n BIGINT"), sorted(map(str, sum(counts.values(), []))))

    def test_nan_and_infinity_are_null(self):
        head = self.registry.add(record("R", n="int", x="float"))
        self.send(head + b"\2\0\0\xc0\x7f", head + b"\4\0\0\x80\x7f", head + b"\6\0\0\x80\xff")
        self.assertEqual(self.select("n BIGINT, x DOUBLE", setting=SKIP_ERRORS), ["1,", "2,", "3,"])

    def test_bytes_without_a_length_and_json_after_blanks(self):
        self.send(self.registry.add("bytes") + b"\2x",
                  self.registry.add("{}", "JSON") + b' \n{"n": 1}')
        self.assertEqual(self.select("n BIGINT, _value TEXT"), [",Ang=", "1,"])

    def test_the_reader_schema_does_not_change_the_framing_of_bytes(self):
        old = self.registry.add("bytes", subject="S-value") + b"abc"
        self.send(old, self.registry.add("string", subject="S-value") + b"\2x")
        self.assertEqual(self.select("_value TEXT"), ["YWJj", "x"])

    def test_durations_fit_an_interval(self):
        text = """syntax = "proto3"; import "google/protobuf/duration.proto";
            message M { google.protobuf.Duration d = 1; }"""
        self.append("m.proto", text)
        fixed = record("R", d=logical("fixed", "duration", size=12) | {"name": "D"})
        self.send(self.registry.add(fixed) + b"\0\0\0\0\2\0\0\0\5\0\0\0",
                  self.registry.add(text, "PROTOBUF") + b"\0"
                  + protobuf(self.folder, "m.proto", "M", "d {seconds: -90 nanos: -500000000}"))
        self.assertEqual(self.select("d INTERVAL"), ["-00:01:30.500", "2 days 00:00:00.005"])

    def test_every_google_type_is_built_in(self):
        imports = "".join(f'import "google/type/{name}.proto";' for name in GOOGLE_TYPES)
        fields = "".join(f"google.type.{kind} f{n} = {n};"
                         for n, kind in enumerate(GOOGLE_TYPES.values(), 1))
        for first in ('syntax = "proto3";', 'edition = "2023";'):
            self.send(self.registry.add(f"{first} {imports} message M {{{fields}}}", "PROTOBUF")
                      + b"\0\x28\x07\x32\x06\x0a\x041.25")
        self.assertEqual(self.select("f5 TEXT, f6 DECIMAL(9, 2)"), ["SUNDAY,1.25"] * 2)

    def test_editions(self):
        self.registry.add("""// Shared types
            edition = "2024"; import option "other.proto";
            option features = { field_presence: IMPLICIT message_encoding: DELIMITED };
            export enum E { A = 0; B = 1; reserved C, D; }
            message In { bool zero = 1; E first = 2; In group = 3; map<int32, E> by = 4;
                         string unset = 5 [features.field_presence = EXPLICIT]; }""",
                          "PROTOBUF", "in.proto")
        edition, proto3 = (self.registry.add(one, "PROTOBUF", references=["in.proto"]) for one in (
            """edition = "2023"; import "in.proto"; message M { reserved 9 to max; string key = 1;
               int32 unset = 2; E given = 3 [default = B]; repeated E all = 4; In in = 5; }""",
            """syntax = "proto3"; import "in.proto";
               message M { string key = 1; E e = 2; optional E unset = 3; }"""))
        self.send(edition + b"\0\x0a\1k\x22\3\1\7\0\x2a\x08\x1b\x1c\x22\4\x08\2\x10\1",
                  proto3 + b"\0\x0a\1k")
        self.take(self.source)
        empty = {"zero": False, "first": "A", "group": None, "by": {}, "unset": None}
        self.assertEqual(self.stored(), [
            {"key": "k", "unset": None, "given": "B", "all": ["B", 7, "A"],
             "in": dict(empty, group=empty, by={"2": "B"})}, {"key": "k", "e": "A", "unset": None}])


class Client(RegistryTest):
    def test_the_next_url_is_tried_and_kept(self):
        closed, failing = Registry(self), Registry(self)
        closed.outage, failing.outage = "closed", 503
        self.send(*self.trips())
        self.registry.url = f"{closed.url}/, {failing.url},{self.registry.url}"
        self.assertEqual(self.select(FARES), ["1,1,EUR", "2,2,USD"])
        self.assertEqual((len(closed.requests), len(failing.requests)), (1, 1))

    def test_a_bearer_token_is_sent_and_not_stored(self):
        self.registry.login = "Bearer hunter2"
        old, new = self.trips()
        self.send(old)
        said = self.take(self.source + "&bearer.auth.token=hunter2x", code=2).stderr
        self.assertIn("FORESHARD_REGISTRY_TOKEN", said)
        self.take(self.source + "&bearer.auth.token=hunter2")
        self.send(new)
        with mock.patch.dict(os.environ, FORESHARD_REGISTRY_TOKEN="hunter2\n"):
            self.take(self.source)
        self.assertEqual(len(self.stored()), 2)
        self.assert_nowhere("hunter2", said)

    def test_the_subject_selects_the_context_of_an_id_and_its_references(self):
        self.send(self.registry.add(record("Wrong", other="int")) + b"\2")
        self.registry.add(record("Right", n="int"), subject=":.east:right")
        self.registry.pages["schemas", "ids", "300", "S-value"] = {
            "subject": ":.east:S-value", "schema": '"Right"',
            "references": [{"name": "Right", "subject": "right", "version": 1}]}
        self.assertEqual(self.select("n BIGINT"), ["1"])


if __name__ == "__main__":
    unittest.main()
