"""The dialect postgresql gives PostgreSQL's values."""
import json
import shutil
import unittest

from postgres import Postgres
from program import FLINK, SKIP_ERRORS, ProgramTest

SETTING = "SET dialect = 'postgresql';"
MADRID = "SET TIME ZONE 'Europe/Madrid';"
COLUMNS = """id INT, big BIGINT, r REAL, d DOUBLE PRECISION, price DECIMAL(5, 2), code CHAR(4),
    word TEXT, day DATE, wall TIMESTAMP, coarse TIMESTAMP(1), at TIMESTAMPTZ, doc JSONB"""
TABLE = f"CREATE TABLE t ({COLUMNS}) WITH (path = 't.jsonl');"
ROWS = [
    {"id": 1, "big": 9007199254740993, "r": 0.1, "d": 2.5, "price": 1.5, "code": "a",
     "word": "Grüße ab", "day": "2026-02-10", "wall": "2026-03-28 12:00:00.25+05:00",
     "coarse": "2026-03-28 12:00:00.96", "at": "2026-03-28 12:00:00.123456Z", "doc": [10, "a", 9]},
    {"id": 2, "big": -2, "r": 16777217, "d": -4.5, "price": -999.99, "code": "abcd", "word": "ab",
     "day": "2026-10-25 23:30:00-05:00", "wall": "2026-10-25 02:30:00",
     "coarse": "1999-12-31 23:59:59.95", "at": "2026-10-25 11:00:00.5Z", "doc": ["b", {"a": 1}]},
    {"id": 4, "big": 2},
]
NUMBERS = """trim_scale(id / 1e3); 1.50e1; round(d); floor(id) / 8; round(id, 2); round(price, 4);
    sign(d) / 2; price::numeric; r; r * r; r * 3; r = 0.1; r = '0.1'; r IN (0.1, 7); r::float8;
    coalesce(r, 0.7) + d; r::numeric(20, 9); d * 1e20; id::bigint * 2000000000; id / 3"""
TIMES = """day; wall; coarse; at; at::timestamp; wall::timestamptz; at::timestamptz(0);
    at::timestamp(4); at::time(1); day::timestamp AT TIME ZONE 'Asia/Tokyo';
    day AT TIME ZONE 'Asia/Tokyo'; at AT TIME ZONE '+05:30'; wall AT TIME ZONE 'UTC-3';
    date_trunc('day', at, '-02:00'); date_trunc('month', day); TIMESTAMP '2026-01-01 10:00+02';
    wall = '2026-03-28 12:00:00.25-01'; wall::text::timestamptz; at::text::timestamp;
    at + INTERVAL '1 day'; at + INTERVAL '24 hours'; at - INTERVAL '1 day 2 hours'; at + '1 week';
    at - id * INTERVAL '1 day'; at + INTERVAL '1 month'; day + INTERVAL '1 month';
    day + INTERVAL '30 hours'; day + TIME '10:00'; at - wall; make_timestamp(2026, id, 1, 0, 0, 1);
    CASE WHEN id = 1 THEN day ELSE at END; extract(epoch FROM at); extract(epoch FROM day);
    extract(second FROM at); extract(milliseconds FROM at); trim_scale(extract(hour FROM at) / 5);
    date_part('month', day) / 3; date_part('milliseconds', at); 'at ' || at; to_jsonb(at);
    jsonb_build_array(wall, day); extract(epoch FROM at - wall)"""
TEXTS = r"""concat(code, '|', id = 1); code || '|'; octet_length(code); code LIKE 'a';
    to_jsonb(code); concat(word::char(3), '|'); word::varchar(3); substring(word FROM 'a|ab');
    substring(word FROM '\w+'); regexp_replace(word, '[^[:alpha:]]', '_', 'g'); word ~ '^\w+\s';
    regexp_replace(word, 'G.*?e', ''); doc -> 0 < doc -> 1; doc -> 0 > '9'; doc > '[1, 2]';
    doc - 1; doc - -1; doc - 7; doc - ARRAY['a', 'b']; doc -> 1; doc[0]; word || (doc -> 0);
    rank() OVER (ORDER BY doc -> 1); greatest(doc -> 0, doc -> 2)"""
IN_BOTH_DIALECTS = r"""concat(id = 1, id = 2); concat_ws('-', true, id); word SIMILAR TO 'a\"b\"';
    word SIMILAR TO '%#"a|x#"b' ESCAPE '#'; json_object(ARRAY['a', 'b'], ARRAY[word, NULL]);
    json_object('{a,1,b,2}'); jsonb_object('{b,a}', '{1,2}')"""
AGGREGATES = """trim_scale(sum(big) / 7); sum(id) / count(*); trim_scale(sum(id::bigint) / 3);
    sum(CASE WHEN id = 1 THEN 1 ELSE 0 END) / count(*); trim_scale(avg(big)); trim_scale(avg(id));
    trim_scale(variance(big)); trim_scale(stddev(id)); trim_scale(stddev_pop(price)); sum(r);
    trim_scale(var_pop(DISTINCT big % 10)); trim_scale(stddev(id) FILTER (WHERE id = 1)); avg(r)"""


class DialectTest(ProgramTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.append("t.jsonl", "\n".join(map(json.dumps, ROWS)))

    def run_job(self, text, *flags, code=0):
        return self.finish("--query", text, "--shards", 1, "--nodes", 1, *flags, code=code)

    def rows(self):
        printed = self.call("results", "--data", "data", "--format", "jsonl").stdout
        return [json.loads(line) for line in printed.encode("latin-1").splitlines()]


class Values(DialectTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def compare(self, expressions, zone="", setting=SETTING, key="id"):
        listed = [one.strip() for one in expressions.split(";")]
        texts = ", ".join(f"({one})::text AS c{n}" for n, one in enumerate(listed))
        query = f"SELECT {key} AS k, {texts} FROM t ORDER BY 1"
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.run_job(setting + zone + TABLE + query)
        expected = json.loads(self.postgres.sql(f"""{zone}
            CREATE TEMP TABLE t ({COLUMNS.replace('TEXT', 'TEXT COLLATE "C.utf8"')});
            INSERT INTO t SELECT * FROM json_populate_recordset(NULL::t, '{json.dumps(ROWS)}');
            SELECT json_agg(q) FROM ({query}) q"""))
        found = self.rows()
        for n, one in enumerate(listed):
            with self.subTest(one, zone=zone):
                self.assertEqual([row[f"c{n}"] for row in found],
                                 [row[f"c{n}"] for row in expected])

    def test_numbers(self):
        self.compare(NUMBERS)

    def test_times(self):
        for zone in ("", MADRID, "SET TIME ZONE '+05:30';"):
            self.compare(TIMES, zone)

    def test_texts_and_json(self):
        self.compare(TEXTS + ";" + IN_BOTH_DIALECTS)

    def test_aggregates(self):
        self.compare(AGGREGATES, key="count(*)")

    def test_functions_that_are_alike_in_flinks_dialect(self):
        self.compare(IN_BOTH_DIALECTS, setting=FLINK)


class Jobs(DialectTest):
    def test_names_are_folded_and_chars_are_padded_in_views_and_sinks(self):
        self.append("u.csv", "UserId,Code\n1,a")
        self.run_job(SETTING + """CREATE TABLE U (UserId INT, "Code" CHAR(3)) WITH (path = 'u.csv');
            CREATE TABLE o WITH (path = 'out', format = 'json');
            INSERT INTO o SELECT * FROM u; SELECT *, UserId AS Again FROM u""")
        self.assertEqual(self.rows(), [{"userid": 1, "Code": "a  ", "again": 1}])
        self.assertEqual(json.loads((self.folder / "out").read_text())["Code"], "a  ")

    def test_view_is_ordered_by_jsonb_types(self):
        self.append("u.jsonl", '{"j": 10}\n{"j": true}\n{"j": 9}\n{"j": {}}\n{"j": "z"}')
        self.run_job(SETTING + """CREATE TABLE u (j JSONB) WITH (path = 'u.jsonl');
            SELECT j FROM u GROUP BY j ORDER BY j""")
        self.assertEqual([row["j"] for row in self.rows()], ["z", 9, 10, True, {}])

    def test_source_rejects_values_beyond_their_types(self):
        lines = ["32767,9.9,ab ,,Z", "32768,,,,", ",10,,,", ",,abc,,", ",,,x,", ",,,,-05"]
        self.append("u.csv", "n,p,v,u,at\n" + "\n".join(
            ",2026-01-01 10:00".join(line.rsplit(",", 1)) for line in lines))
        done = self.run_job(SKIP_ERRORS + """CREATE TABLE u (n SMALLINT, p DECIMAL(2, 1),
            v VARCHAR(2), u UUID,
            at TIMESTAMP, WATERMARK FOR at AS at) WITH (path = 'u.csv');
            SELECT n, p, v, u FROM tumble(u, at, INTERVAL '1' HOUR)
            GROUP BY n, p, v, u, window_start, window_end""", code=None)
        self.assertEqual(self.rows(), [{"n": 32767, "p": 9.9, "v": "ab", "u": None}])
        self.assertIn("'32768' is not a valid SMALLINT", done.stderr)

    def test_values_that_postgres_refuses_or_that_are_ambiguous_are_counted(self):
        done = self.run_job(SKIP_ERRORS + MADRID + TABLE + """SELECT id + 2147483647, big::int,
            price::decimal(2, 2), word::uuid, (doc -> 0) - 1, at + (id || ' day')::interval
            FROM t WHERE id = 1""")
        self.assertEqual(list(self.rows()[0].values()), [None] * 6)
        self.assertEqual(sum(one["value_errors"] for one in json.loads(done.stdout)["stages"]), 6)

    def test_expressions_that_would_differ_are_refused(self):
        for expression, advice in {"'' || price / 3": "trim_scale",
                                   "r IN (SELECT d FROM t)": "EXISTS",
                                   "substring(word FROM '.*?b+')": "quantifiers"}.items():
            job = f"{SETTING}{TABLE} SELECT {expression} FROM t"
            self.assertIn(advice, self.call("explain", "--query", job, code=2).stderr)

    def test_calendar_days_bound_a_watermark_and_an_interval_join(self):
        self.append("u.csv", "n,at\n1,2026-03-28 12:00\n2,2026-03-29 12:00\n3,2026-03-29 12:30")
        job = SETTING + MADRID + """CREATE TABLE u (n INT, at TIMESTAMPTZ,
            WATERMARK FOR at AS at - INTERVAL '1' DAY) WITH (path = 'u.csv');
            SELECT b.n FROM u a JOIN u b ON a.n / 9 = b.n / 9
                AND b.at BETWEEN a.at AND a.at + INTERVAL '1 day' WHERE a.n = 1"""
        self.run_job(job)
        self.assertEqual(self.rows(), [{"n": 1}, {"n": 2}])
        self.assertIn("interval", self.call("explain", "--query", job).stdout)


if __name__ == "__main__":
    unittest.main()
