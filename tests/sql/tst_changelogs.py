"""A changelog table equals its source table, or the job stops at a change that it cannot apply."""
import base64
import json
import shutil
import unittest

from brokers import Kafka, NatsServer
from change_stream import COLUMNS, PLACEHOLDER, ChangeStream, key_text
from program import SKIP_ERRORS, THOROUGH, ProgramTest

FILE = "format = 'debezium-json', path = 't.jsonl'"
KEYED = "id BIGINT PRIMARY KEY, v TEXT"
SKIP = ("--on-bad-change", "skip")
DECIMAL = {"name": "org.apache.kafka.connect.data.Decimal", "parameters": {"scale": "2"}}


def event(op, key=None, v=None, **source):
    return {"op": op, "before" if op == "d" else "after": {"id": key, "v": v}, "source": source}


def snapshot_row(key, lsn, marker="true"):
    return event("r", key, "x", lsn=lsn, sequence=f'[null,"{lsn}"]', snapshot=marker) | {
        "ts_ms": lsn}


def tombstone(key, **fields):
    return {"_key": key, "_tombstone": True} | fields


def at(offset, message, partition=0):
    return message | {"_topic": "t", "_partition": partition, "_offset": offset}


def wrapped(payload, **types):
    fields = [{"field": name} | described for name, described in types.items()]
    return {"schema": {"type": "struct", "fields": fields}, "payload": payload}


class ChangelogTest(ProgramTest):
    maxDiff = None

    def declare(self, columns=KEYED, options=FILE, query="SELECT * FROM t"):
        """Begins a new job with an empty input."""
        self.sql = f"CREATE TABLE t ({columns}) WITH ({options}); {query}"
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        (self.folder / "t.jsonl").write_text("")

    def apply(self, *events, flags=()):
        self.append("t.jsonl", *map(json.dumps, events))
        self.log = self.finish("--query", self.sql, *flags).stderr
        return ["|".join(row) for row in self.results()[1:]]

    def assert_stops(self, pattern, *events):
        self.append("t.jsonl", *map(json.dumps, events))
        self.assertRegex(self.finish("--query", self.sql, code=2).stderr,
                         f"table t cannot apply the change at {pattern}.*--on-bad-change skip")


class Rows(ChangelogTest):
    def check_random_stream(self, seed, columns):
        stream = ChangeStream(seed, partitions=1 + seed % 4)
        self.declare(COLUMNS, query=f"SELECT id, {', '.join(columns)} FROM t")
        for disturb in (stream.snapshot_again, stream.truncate, lambda: None):
            stream.change(300)
            disturb()
            stream.change(40)
            lines = stream.take_lines()
            for part in (lines[:len(lines) // 2], lines[len(lines) // 2:]):
                self.append("t.jsonl", *part)
                self.finish("--query", self.sql, "--shards", 3)
            self.assertEqual(self.results()[1:], stream.expected(*columns))

    def test_any_order_of_partitions_with_repeats_gives_the_source_table(self):
        for seed in range(60 if THOROUGH else 3):
            with self.subTest(seed=seed):
                self.check_random_stream(seed, "n" if seed % 3 == 2 else "nab")

    def test_rows_survive_resharding_and_a_kill(self):
        for columns in ("n", "nab"):
            stream = ChangeStream(7, partitions=3, keys=400)
            self.declare(COLUMNS, query=f"SELECT id, {', '.join(columns)} FROM t")
            engine = self.start("--query", self.sql, "--shards", "2")
            for shards in (5, 3):
                stream.change(500)
                self.append("t.jsonl", *stream.take_lines())
                self.wait_for(lambda: (self.status() or {}).get("records_applied"))
                self.wait_for(lambda: self.ctl("reshard", shards).returncode == 0)
                self.wait_for(lambda: len(self.status()["shards"]) == 1 + 2 * shards)
            engine.kill()
            engine.wait()
            for _ in range(2):
                stream.change(100)
                self.append("t.jsonl", *stream.take_lines())
                self.apply()
                self.assertEqual(self.results()[1:], stream.expected(*columns))
                stream.truncate()

    def test_every_placeholder_keeps_the_stored_value(self):
        raw = PLACEHOLDER.encode()
        binary, pairs = base64.b64encode(raw).decode(), {PLACEHOLDER: PLACEHOLDER}
        forms = [PLACEHOLDER, binary, raw.hex(), [PLACEHOLDER], [binary], list(raw), pairs,
                 json.dumps(pairs), ["b68a35a7-17ad-35b3-af2a-ae46edb4545a"]]
        keys = range(len(forms))
        self.declare("id BIGINT PRIMARY KEY, v JSON NOT NULL")
        expected = self.apply(*(event("c", key, [key]) for key in keys))
        self.assertEqual(len(expected), len(forms))
        self.assertEqual(self.apply(*map(event, "u" * len(forms), keys, forms)), expected)
        self.declare(options=FILE + ", unavailable_value = 'same'")
        self.assertEqual(self.apply(event("c", 1, "x"), event("u", 1, "same")), ["1|x"])

    def test_a_flattened_event_keeps_the_stored_value(self):
        self.declare(KEYED + ", n BIGINT", "path = 't.jsonl', envelope = 'upsert'")
        same = {"id": 1, "v": PLACEHOLDER}
        self.assertEqual(self.apply({"id": 1, "v": "x"}, same | {"n": 1}), ["1|x|1"])
        self.assertEqual(self.apply(same | {"n": 2}), ["1|x|2"])

    def test_a_key_change_needs_neither_headers_nor_positions(self):
        self.declare()
        moves = [event("u", 1, PLACEHOLDER), event("d", 1), event("c", 2, PLACEHOLDER),
                 event("u", 3, PLACEHOLDER) | {"before": {"id": 2}}]
        self.assertEqual(self.apply(event("c", 1, "x"), *moves), ["3|x"])
        self.assertEqual(self.apply(*moves), ["3|x"])

    def test_a_key_change_survives_compaction(self):
        self.declare()
        self.assertEqual(self.apply(
            event("c", 1, "x", lsn=1),
            tombstone(key_text(1)) | {"_header.__debezium.newkey": key_text(2)},
            event("c", 2, PLACEHOLDER, lsn=2) | {"_header.__debezium.oldkey": key_text(1)}),
            ["2|x"])

    def test_a_compacted_key_change_needs_no_order_of_partitions(self):
        def insertion(old, new):
            return event("c", new, PLACEHOLDER, lsn=new) | {
                "_header.__debezium.oldkey": key_text(old), "_partition": 1}

        def remains(old, new):
            return tombstone(key_text(old), _partition=0) | {
                "_header.__debezium.newkey": key_text(new)}
        self.declare()
        self.assertEqual(self.apply(
            event("c", 1, "x", lsn=1), event("c", 2, "y", lsn=2), insertion(1, 11),
            remains(1, 11), remains(2, 12), event("d", 3, lsn=20), insertion(2, 12)),
            ["11|x", "12|y"])
        self.assert_stops(".*no earlier row", insertion(4, 14), remains(4, 14))

    def test_rows_of_an_incremental_snapshot_are_ordered_by_the_connectors_time(self):
        def incremental(key, ms):
            return event("r", key, "x", snapshot="incremental", ts_ms=ms) | {"ts_ms": ms}
        self.declare()
        self.assertEqual(self.apply(incremental(1, 1), snapshot_row(2, 5, "last")), ["2|x"])
        self.assertEqual(self.apply(event("t", lsn=6, ts_ms=6) | {"ts_ms": 8},
                                    incremental(3, 7), incremental(4, 9)), ["4|x"])

    def test_a_repeated_snapshot_replaces_a_table_without_a_key(self):
        self.declare("v TEXT", query="SELECT count(*) FROM t")
        self.assertEqual(self.apply(snapshot_row(1, 1), snapshot_row(1, 5),
                                    snapshot_row(2, 1), snapshot_row(2, 5, "last")), ["2"])
        self.assert_stops(".*declare a PRIMARY KEY", event("c", 3, "x", lsn=9) | {"ts_ms": 9},
                          snapshot_row(1, 7, "last"))

    def test_a_later_commit_with_a_lower_lsn_is_applied(self):
        self.declare()
        self.assertEqual(self.apply(event("t", lsn=80, ts_ms=1),
                                    event("c", 1, "x", lsn=90, ts_ms=1),
                                    event("u", 1, "y", lsn=5, ts_ms=2)), ["1|y"])

    def test_only_the_initial_snapshot_of_a_later_run_deletes_rows(self):
        def snapshot(sequence, run_start_ms):
            run = f"00000000-{run_start_ms:04x}-7000-8000-000000000000"
            return (event("r", 2, "y", lsn=5, sequence=sequence, snapshot="last")
                    | {"ts_ms": 40, "_header.__debezium.context.runId": run})
        self.declare()
        self.assertEqual(self.apply(event("c", 1, "x", lsn=1) | {"ts_ms": 20},
                                    snapshot('[null,"5"]', 10), snapshot('["4","5"]', 30)),
                         ["1|x", "2|y"])
        self.assertEqual(self.apply(snapshot('[null,"5"]', 30)), ["2|y"])

    def test_a_truncation_empties_a_table_without_a_key(self):
        events = [event("c", 1), event("c", 1), event("c", 2), {"op": "t"}, event("c", 1)]
        self.declare("id BIGINT", query="SELECT count(*) FROM t")
        self.assertEqual(self.apply(*events[:3]), ["3"])
        self.assertEqual(self.apply(*events[3:]), ["1"])
        self.declare("id BIGINT", FILE + ", state = 'none'")
        self.assert_stops("line 4.*truncation", *events)

    def test_the_memory_of_deleted_keys_is_bounded(self):
        self.declare()
        remembered = 2**18
        self.append("t.jsonl", *(f'{{"op":"d","before":{{"id":{key}}}}}'
                                 for key in range(remembered + 1)))
        self.assertEqual(self.apply(), [])
        self.assertEqual(self.apply(event("u", 1, PLACEHOLDER)), [])
        self.assert_stops("record offset", event("u", 0, PLACEHOLDER))


class Tables(ChangelogTest):
    def test_a_second_table_stops_the_job_also_in_a_later_run(self):
        self.declare("id BIGINT PRIMARY KEY")
        self.apply(event("c", 1, table="orders"))
        self.assert_stops(".*both orders and users", event("c", 2, table="users"))
        self.sql = self.sql.replace(FILE, FILE + ", source_table = 'users'")
        self.assertEqual(self.apply(flags=["--reprocess"]), ["2"])

    def test_a_filter_also_applies_to_truncations_and_tombstones(self):
        self.declare(options=FILE + ", source_table = 'shop.orders_*, extra'")
        users = {"schema": "shop", "table": "users"}
        both = ["1|x", "2|y"]
        self.assertEqual(self.apply(
            event("c", 1, "x", schema="shop", table="orders_1"), event("c", 2, "y", table="extra"),
            event("c", 3, "z", schema="shop", table="orders_2"), event("t", **users),
            event("t", schema="shop", table="orders_2"),
            event("d", 1, **users) | {"_key": "1"}, tombstone("1"),
            event("d", 2, **users) | {"_key": "2", "_offset": 7}), both)
        routed = '{"id":1,"__dbz__physicalTableIdentifier":"db.shop.%s"}'
        self.assertEqual(self.apply(tombstone("2", _offset=8), tombstone(routed % "users")), both)
        self.assertEqual(self.apply(tombstone(routed % "orders_1")), ["2|y"])
        self.assert_stops(".*does not name its table", tombstone("2"))

    def test_selected_tables_must_not_share_a_key(self):
        self.declare(options=FILE + ", source_table = 'orders'")
        east, west = ({"schema": name, "table": "orders"} for name in ("east", "west"))
        self.assertEqual(self.apply(event("c", 1, "x", **east), event("d", 1, **east),
                                    event("c", 1, "y", **west)), ["1|y"])
        self.assert_stops(".*east.orders inserts a key", event("c", 1, "z", **east))

    def test_a_filter_that_matches_nothing_is_named(self):
        self.declare(options=FILE + ", source_table = 'order'")
        self.apply(event("c", 1, table="orders"))
        self.assertIn("source.table = order'", self.log)
        self.apply(event("c", 1, table="orders"), event("c", 1, table="order"))
        self.assertNotIn("source.table", self.log)

    def test_other_messages_of_debezium_are_no_changes(self):
        self.declare()
        self.assertEqual(self.apply(
            event("c", 1, "x"), event("u", 1, "y"), None, {"schema": None, "payload": None},
            {"ts_ms": 1}, {"status": "BEGIN", "event_count": None}, {"op": "m"},
            {"source": {}, "ddl": "DROP TABLE u"}), ["1|y"])

    def test_a_column_that_no_event_has_is_named(self):
        self.declare(KEYED + ", w TEXT")
        self.apply(event("c", 1))
        self.assertIn("no record so far has the field 'w':", self.log)

    def test_a_column_that_later_events_lack_is_named(self):
        self.declare()
        self.apply(event("c", 1, "x", table="t"),
                   event("u", table="t") | {"after": {"id": 1, "renamed": "x"}})
        self.assertIn("lack the column v", self.log)


class BadChanges(ChangelogTest):
    def test_the_job_stops_at_every_start_until_the_user_skips(self):
        for pattern, bad in (("line 2.*'x' is not a valid BIGINT", event("c", "x")),
                             ("line 2", "not an event"),
                             ("record offset 1: column v", event("u", 5, PLACEHOLDER)),
                             ("record offset 1: the key", tombstone("Struct{id=1}"))):
            self.declare()
            self.assert_stops(pattern, event("c", 1, "x"), bad, event("c", 2, "y"))
            self.assert_stops(pattern)
            self.assertEqual(self.apply(flags=SKIP), ["1|x", "2|y"])
            self.assertEqual(self.apply(event("d", 1)), ["2|y"])

    def test_a_sharded_table_stops_at_a_key_change_without_values(self):
        self.declare(options=FILE + ", state = 'sharded'")
        self.assert_stops(".*state = 'single'", event("c", 1, "x"), event("d", 1),
                          event("c", 2, PLACEHOLDER))

    def test_a_large_event_is_applied_after_the_limit_is_raised(self):
        self.declare(query="SELECT length(v) FROM t")
        self.assert_stops("line 1.*raise --record-max", event("c", 1, "x" * 2**21))
        self.assertEqual(self.apply(flags=["--record-max", "4MB"]), [str(2**21)])

    def test_a_flattened_event_without_a_stored_value_stops_the_job(self):
        self.declare(options="path = 't.jsonl', envelope = 'upsert'")
        self.assert_stops("record offset 1: column v", {"id": 1, "v": "x"},
                          {"id": 2, "v": PLACEHOLDER})
        self.finish("--query", self.sql, "--max-rejects", 0, code=2)
        self.assertEqual(self.apply(flags=SKIP), ["1|x"])

    def test_a_table_without_a_key_stops_at_the_deletion_of_an_unknown_row(self):
        for place in ({}, {"_key": "1", "_partition": 0, "_offset": 0}):
            self.declare("id BIGINT, v TEXT")
            self.assert_stops(".*REPLICA IDENTITY FULL", event("c", 1, "x"), event("d", 1) | place)
        # A message without a key can overtake the insertion.
        self.declare("id BIGINT, v TEXT")
        self.assertEqual(self.apply(event("d", 1) | {"_partition": 1}, event("c", 1)), [])

    def test_a_message_is_named_by_its_offset(self):
        kafka = Kafka(self)
        topic = kafka.topic()
        for key, value in ((1, event("c", 1, "x")), (2, event("c", 2, "y")), (1, None), (3, 5)):
            kafka.send(topic, value and json.dumps(value), key=json.dumps(wrapped({"id": key})))
        kafka.flush()
        self.declare(options=f"connector = 'kafka', brokers = '{kafka.brokers}', "
                             f"topic = '{topic}', format = 'debezium-json'")
        self.assert_stops(f"topic {topic}, partition 0, offset 3")
        self.assertEqual(self.apply(flags=SKIP), ["2|y"])


class Gaps(ChangelogTest):
    """Compaction has removed the messages at the missing offsets."""

    MISSING = "partition 0, offset [0-9]+: column v has a placeholder, and messages .* are missing"

    def test_a_placeholder_after_a_gap_stops_the_job(self):
        first, second = at(5, event("c", 1, "x")), at(7, event("u", 1, PLACEHOLDER))
        for state in ("single", "sharded"):
            for earlier_run in ([], [first]):
                self.declare(options=f"{FILE}, state = '{state}'")
                self.apply(*earlier_run)
                self.assert_stops(self.MISSING, *[first, second][len(earlier_run):])
        self.assertEqual(self.apply(flags=SKIP), ["1|x"])
        self.assertIn("may differ from the source table", self.log)
        self.assertNotIn("NULLIF", self.log)

    def test_the_gaps_of_a_transactional_topic_can_be_ignored(self):
        self.declare()
        self.assert_stops(".*offset_gaps = 'ignore'", at(0, event("c", 1, "x")),
                          at(2, event("u", 1, PLACEHOLDER)))
        self.sql = self.sql.replace(FILE, FILE + ", offset_gaps = 'ignore'")
        self.assertEqual(self.apply(flags=["--reprocess"]), ["1|x"])

    def test_other_subjects_of_a_nats_stream_are_no_gaps(self):
        server = NatsServer(self)
        client = server.client()
        self.addCleanup(client.close)
        client.stream("DB", "db.*")
        for subject, message in (("db.t", event("c", 1, "x")), ("db.other", {}),
                                 ("db.t", event("u", 1, PLACEHOLDER))):
            client.publish(subject, json.dumps(message))
        self.declare(options=f"connector = 'nats', url = '{server.address}', stream = 'DB', "
                             "subject = 'db.t', format = 'debezium-json'")
        self.assertEqual(self.apply(), ["1|x"])

    def test_a_value_from_after_the_gap_is_kept(self):
        self.declare()
        self.assertEqual(self.apply(
            at(0, event("c", 1, "old")), at(5, event("c", 2, "y")),
            at(6, event("u", 1, PLACEHOLDER) | {"before": {"id": 1, "v": "x"}}),
            at(7, event("u", 2, PLACEHOLDER))), ["1|x", "2|y"])
        self.apply(at(8, {"ts_ms": 1}))
        self.assertEqual(self.apply(at(9, event("u", 1, PLACEHOLDER))), ["1|x", "2|y"])

    def test_a_key_change_may_lose_its_deletion_but_nothing_else(self):
        def key_change(offset, old, new):
            return (at(offset, tombstone(key_text(old)))
                    | {"_header.__debezium.newkey": key_text(new)},
                    at(offset + 1, event("c", new, PLACEHOLDER, lsn=new))
                    | {"_header.__debezium.oldkey": key_text(old)})
        self.declare()
        self.assertEqual(self.apply(at(0, event("c", 1, "x", lsn=1)), *key_change(2, 1, 2)),
                         ["2|x"])
        self.assert_stops(self.MISSING, *key_change(6, 2, 3))

    def test_a_key_change_without_its_first_half_stops_the_job(self):
        self.declare()
        self.assert_stops("partition 0, offset 3.*lost the old key's deletion",
                          at(3, event("c", 2, PLACEHOLDER, lsn=2))
                          | {"_header.__debezium.oldkey": key_text(1)})


class WithoutKey(ChangelogTest):
    """Partition 1 overtakes partition 0."""

    def setUp(self):
        super().setUp()
        self.declare("id BIGINT", query="SELECT count(*) FROM t")

    def change(self, op, key, time, partition, has_lsn=True):
        return (event(op, key, lsn=time if has_lsn else None, ts_ms=time)
                | {"ts_ms": time, "_partition": partition, "_offset": time})

    def test_a_deletion_must_not_cancel_a_row_from_before_a_truncation(self):
        self.apply(self.change("c", 1, 1, 0), self.change("d", 1, 4, 1))
        self.assert_stops("partition 0, offset 2: equal rows .* truncation",
                          self.change("t", None, 2, 0), self.change("c", 1, 3, 0))

    def test_a_deletion_must_not_cancel_a_row_from_before_a_snapshot(self):
        self.assert_stops(".*equal rows .* snapshot", self.change("c", 1, 1, 0),
                          self.change("d", 1, 9, 1), snapshot_row(1, 5, "last"))

    def test_overtaking_is_noticed_without_lsns(self):
        self.assert_stops(".*equal rows .* truncation", self.change("c", 1, 1, 0, False),
                          self.change("c", 1, 3, 1, False), self.change("t", None, 2, 0, False))

    def lives(self, times, partition):
        return [self.change(op, 1, time + step, partition)
                for time in times for step, op in enumerate("cd")]

    def test_rows_that_lived_on_one_side_of_a_truncation_do_no_harm(self):
        self.apply(*self.lives(range(200, 260, 2), 1), *self.lives(range(2, 100, 2), 0))
        self.assertEqual(self.apply(self.change("c", 2, 120, 0), self.change("t", None, 150, 0),
                                    self.change("c", 1, 160, 0)), ["1"])

    def test_the_bounded_memory_of_cancelled_rows_errs_towards_a_stop(self):
        self.assert_stops(".*equal rows", self.change("c", 1, 1, 0), self.change("d", 1, 4, 1),
                          *self.lives(range(10, 100, 2), 1), self.change("t", None, 2, 0))


class Values(ChangelogTest):
    def values(self, sql_type, *values, query="v"):
        self.declare(f"id BIGINT PRIMARY KEY, v {sql_type}", query=f"SELECT id, {query} FROM t")
        rows = self.apply(*(event("c", key, value) for key, value in enumerate(values)))
        return [row.split("|")[1] for row in rows]

    def test_a_column_has_one_time_unit(self):
        far = 253402214400000
        for sql_type, counts, years in (
                ("TIMESTAMP(3)", [far], "9999"), ("TIMESTAMP(6)", [far, 10**12], "1978 1970"),
                ("TIMESTAMP(9)", [far], "1970"), ("TIMESTAMP", [far, 1772359200000], "9999 2026"),
                ("TIMESTAMP(3)", [far, 1772359200000000], "1978 2026"),
                ("TIMESTAMP", [9223372036825200000, "-infinity"], "9999 1"),
                ("DATE", ["2024-01-05Z", 2146033979], "2024 9999")):
            self.assertEqual(self.values(sql_type, *counts, query="year(v)"), years.split())
        self.declare("v TIMESTAMP")
        self.assert_stops("line 1.*unit", event("c", 1, far))

    def test_the_unit_of_a_column_does_not_change_between_blocks(self):
        for sql_type, micros in (("TIMESTAMP(3)", 170 * 10**12), ("TIMESTAMP", 2 * 10**12)):
            self.assertEqual(self.values(sql_type, 1772359200000000, query="year(v)"), ["2026"])
            self.apply(event("c", 1, 0))
            self.assert_stops(".*column v has counts in two units", event("c", 1, micros))
        self.sql = self.sql.replace("TIMESTAMP", "TIMESTAMP(6)")
        self.assertEqual(self.apply(flags=["--reprocess"]), ["0|2026", "1|1970"])

    def test_intervals_and_special_numbers(self):
        self.assertEqual(self.values("INTERVAL", 90_000_000, "P0Y0M1DT2H3M4.5S", "P1M", "PT-1M"),
                         ["00:01:30", "1 day 02:03:04.500", "1 mon", "-00:01:00"])
        self.assertEqual(self.values("BIGINT", {"scale": 1, "value": "ZA=="}), ["10"])
        self.declare("id BIGINT PRIMARY KEY, v DOUBLE", query="SELECT v FROM t")
        self.sql = SKIP_ERRORS + self.sql
        changes = (event("c", key, v) for key, v in enumerate(("NaN", "-Infinity", 1.5)))
        self.assertEqual(sorted(self.apply(*changes)), ["", "", "1.5"])
        self.assertIn("NaN or infinity", self.log)

    def test_special_numbers_of_an_upsert_table_become_null(self):
        self.declare("id BIGINT PRIMARY KEY, v DOUBLE, w TEXT",
                     "path = 't.jsonl', envelope = 'upsert'")
        self.sql = SKIP_ERRORS + self.sql
        self.assertEqual(self.apply({"id": 1, "v": 1}, wrapped({"id": 1, "v": "NaN", "w": "NaN"}),
                                    {"id": 2, "v": float("-inf")}), ["1||NaN", "2||"])

    def test_only_the_key_is_read_from_before(self):
        self.declare("id BIGINT PRIMARY KEY, v BIGINT NOT NULL")
        self.assertEqual(self.apply(event("c", 1, 1), event("d", 1, "many"),
                                    event("u", 2, 2) | {"before": {"id": 2, "v": []}}), ["2|2"])

    def test_connect_envelopes_are_unwrapped_in_values_and_keys(self):
        types = {"day": {"name": "org.apache.kafka.connect.data.Date"}, "total": DECIMAL,
                 "at": {"name": "io.debezium.time.MicroTimestamp"}}
        rows = [wrapped({"day": day, "total": "AU0=", "at": 5 * 10**6}, **types) for day in (1, 2)]
        self.declare("day DATE PRIMARY KEY, total DECIMAL(9, 2)",
                     "path = 't.jsonl', envelope = 'upsert'")
        self.assertEqual(self.apply(*rows, tombstone(json.dumps(wrapped({"day": 1}, **types)))),
                         ["1970-01-03|3.33"])
        self.declare("total DECIMAL(9, 2), at TIMESTAMP, WATERMARK FOR at AS at",
                     "path = 't.jsonl'", "SELECT window_start, sum(total) FROM tumble(t, at, '1s') "
                     "GROUP BY window_start, window_end")
        self.assertEqual(self.apply(*rows, {"total": 1, "at": "1970-01-01T00:00:05Z"}),
                         ["1970-01-01T00:00:05.000|7.66"])
        self.declare('"payload.day" BIGINT', "path = 't.jsonl'")
        self.assertEqual(self.apply(*rows), ["1", "2"])

    def test_an_envelope_without_a_payload_is_a_tombstone(self):
        rows = [wrapped({"id": 1, "v": "x"}), wrapped({"id": 2, "v": "y"}),
                wrapped(None) | {"_key": "1"}]
        self.declare(options="path = 't.jsonl', envelope = 'upsert'")
        self.assertEqual(self.apply(*rows), ["2|y"])
        self.declare("id BIGINT", "path = 't.jsonl'")
        self.assertEqual(self.apply(*rows), ["1", "2"])

    def test_a_null_column_named_payload_is_not_the_envelopes_payload(self):
        self.declare("id BIGINT, payload TEXT", "path = 't.jsonl'")
        self.assertEqual(self.apply(wrapped({"id": 1, "payload": "x"}),
                                    wrapped({"id": 2, "payload": None})), ["1|x", "2|"])


if __name__ == "__main__":
    unittest.main()
