"""How SQL tables read their sources: types, dialects, rejects and changelogs."""
import json
import unittest

from brokers import Kafka
from program import ProgramTest

DEBEZIUM = "connector = 'file', format = 'debezium-json', path = 't.json'"


def change(op, before=None, after=None, schema=None):
    event = {"before": before, "after": after, "source": {"op": "x"}, "op": op}
    envelope = {"type": "struct", "fields": [{"field": "after", "fields": schema}]}
    return json.dumps(event if schema is None else {"schema": envelope, "payload": event})


class SourceTables(ProgramTest):
    maxDiff = None

    def select(self, columns, options, query="SELECT * FROM t"):
        self.log = self.finish("--max-rejects", "100", "--query",
                               f"CREATE TABLE t ({columns}) WITH ({options}); {query}").stderr
        return sorted("|".join(row) for row in self.results()[1:])

    def assert_rejects(self, *expected):
        rejects = json.loads(self.call("rejects", "--data", "data", "--json").stdout)["rejects"]
        self.assertEqual(len(rejects), len(expected), rejects)
        self.assertIn(f" {len(expected)} rejected", self.log)
        for reject, words in zip(rejects, expected):
            self.assertIn(words, f"{reject['reason']}: {reject['detail']}")

    def test_csv_values_are_exact_and_rejects_name_their_column(self):
        self.append("t.csv", "ID,Note,ts,doc", '9223372036854775807,"",1772359200123,[1]',
                    "-1,,2026-03-01 10:00:00.5,", "9223372036854775808,,,", ",a,,",
                    "2,,2026-02-30 10:00:00,", "3,,,[1")
        self.assertEqual(self.select("id BIGINT NOT NULL, note TEXT, ts TIMESTAMPTZ, doc JSON",
                                     "uri = 'csv:t.csv'",
                                     "SELECT id, note IS NULL, ts, doc FROM t"),
                         ["-1|true|2026-03-01T10:00:00.500Z|",
                          "9223372036854775807|false|2026-03-01T10:00:00.123Z|[1]"])
        self.assert_rejects("column-type: column id: '9223372036854775808' is not a valid BIGINT",
                            "column-null: column id", "column ts", "column doc")

    def test_json_names_ignore_case_and_nested_values_are_json(self):
        self.append("t.json", '{"E":1,"Doc":{"A":[true]},"ok":true}', '{"E":9,"e":2,"doc":"7"}',
                    '{"e":3,"E":9,"doc":null}', '{"e":[4]}')
        self.assertEqual(self.select('e BIGINT, doc JSON, "doc.a" JSON, ok BOOLEAN',
                                     "uri = 'jsonl:t.json'"),
                         ['1|{"A":[true]}|[true]|true', '2|"7"||', "3|||"])
        self.assert_rejects("column e: '[4]'")

    def test_each_table_has_its_own_dialect(self):
        self.append("t.csv", "n;ts;day", "1.234,5;01.03.2026 00:30;01.03.2026 00:00", "-;-;-")
        self.append("u.csv", "day,ts,n", "2026-03-01,2026-03-01 00:30,1.25")
        columns = "n DECIMAL(9, 2), ts TIMESTAMPTZ, day DATE"
        self.assertEqual(self.select(
            columns, """uri = 'csv:t.csv', delimiter = ';', decimal = ',', thousands = '.',
                "null" = '-', time_format = '%d.%m.%Y %H:%M', time_zone = 'Europe/Berlin'""",
            f"""CREATE TABLE u ({columns}) WITH (uri = 'csv:u.csv');
                SELECT * FROM t UNION ALL SELECT * FROM u"""),
            ["1.25|2026-03-01T00:30:00.000Z|2026-03-01",
             "1234.50|2026-02-28T23:30:00.000Z|2026-03-01", "||"])

    def test_debezium_without_a_key_needs_the_old_row(self):
        a, b, c = ({"g": "x", "n": n} for n in (1, 20, 300))
        self.append("t.json", change("r", None, a), change("c", None, b, []), change("u", b, c),
                    change("c", None, b), change("d", a, None, []), change("u", None, a),
                    change("u", b, {"n": "many"}), change("x"), json.dumps(a), change("c"))
        self.assertEqual(self.select("g TEXT, n BIGINT", DEBEZIUM,
                                     "SELECT g, sum(n), min(n) FROM t GROUP BY g"), ["x|320|20"])
        self.assert_rejects('invalid-change: "before" is missing', "column n", "op 'x'",
                            "not a Debezium", '"after" is not an object')

    def test_debezium_with_a_key_needs_only_the_key(self):
        unlogged = {"id": 4, "v": "__debezium_unavailable_value"}
        self.append("t.json", *(change("c", None, {"id": n, "v": "old"}) for n in range(1, 5)),
                    change("u", None, {"id": 1, "v": "new"}), change("d", {"id": 2, "v": None}),
                    change("u", {"id": 3}, {"id": 5, "v": "moved"}),
                    change("u", {"id": 4, "v": "old"}, unlogged), change("u", None, unlogged))
        self.assertEqual(self.select("id BIGINT PRIMARY KEY, v TEXT NOT NULL", DEBEZIUM),
                         ["1|new", "4|old", "5|moved"])
        self.assert_rejects()

    def test_debezium_times_and_decimals(self):
        schema = [{"field": "ts", "name": "io.debezium.time.MicroTimestamp"},
                  {"field": "n", "name": "org.apache.kafka.connect.data.Decimal",
                   "parameters": {"scale": "1"}}]
        self.append("t.json", change("c", None, {"n": "+y4=", "ts": 5000, "day": -1}, schema), *(
            change("c", None, row) for row in (
                {"n": "1.5", "ts": 1772359200123456, "day": 20513}, {"n": 2, "ts": 5000},
                {"n": {"scale": 2, "value": "AU0="}, "ts": "2026-03-01T11:00:00+01:00"},
                {"n": "BNI="})))
        self.assertEqual(self.select("n DECIMAL(9, 2), ts TIMESTAMPTZ, day DATE", DEBEZIUM), [
            "-123.40|1970-01-01T00:00:00.005Z|1969-12-31",
            "1.50|2026-03-01T10:00:00.123456Z|2026-03-01", "2.00|1970-01-01T00:00:00.005Z|",
            "3.33|2026-03-01T10:00:00.000Z|"])
        self.assert_rejects("decimal.handling.mode=string")

    def test_metadata_of_messages(self):
        kafka = Kafka(self)
        topic = kafka.topic()
        for key in "ab":
            kafka.send(topic, '{"n": 7}', 0, key=key)
        kafka.flush()
        self.finish("--query", f"""CREATE TABLE t (n BIGINT, k TEXT METADATA FROM 'key',
            `offset` BIGINT METADATA VIRTUAL, sent TIMESTAMP_LTZ(3) METADATA FROM 'timestamp',
            WATERMARK FOR sent AS sent - INTERVAL '1' MINUTE)
            WITH (connector = 'kafka', brokers = '{kafka.brokers}', topic = '{topic}');
            SELECT k, max(`offset`), sum(n), year(window_end) > 2000 FROM tumble(t, sent, '1h')
            GROUP BY k, window_start, window_end""")
        self.assertEqual(self.results()[1:], [["a", "0", "7", "true"], ["b", "1", "7", "true"]])

    def upsert_topic(self, *messages):
        kafka = Kafka(self)
        topic = kafka.topic()
        for key, value in messages:
            kafka.send(topic, value, key=key)
        kafka.flush()
        return (f"connector = 'kafka', brokers = '{kafka.brokers}', topic = '{topic}', "
                "envelope = 'upsert'")

    def test_tombstones_delete_by_any_form_of_key(self):
        keys = ("1", '"2"', '{"ID":3}', '{"schema":{},"payload":{"id":4}}', '{"payload":5}', None)
        options = self.upsert_topic(*((n, f'{{"id":{n},"v":1}}') for n in range(7)),
                                    (6, '{"v":2}'), *((key, None) for key in keys))
        self.assertEqual(self.select("id BIGINT PRIMARY KEY, v BIGINT NOT NULL", options),
                         ["0|1", "6|2"])
        self.assert_rejects("column id has no value")

    def test_csv_upserts_with_a_key_of_two_columns(self):
        one, two = '{"a":1,"b":"x"}', '{"b":"y","a":1}'
        options = self.upsert_topic((one, "1,5"), (two, "1,6"), (one, None))
        self.assertEqual(self.select("a BIGINT, b TEXT, v BIGINT, PRIMARY KEY (a, b)",
                                     options + ", format = 'csv', columns = 'a,v'"), ["1|y|6"])


if __name__ == "__main__":
    unittest.main()
