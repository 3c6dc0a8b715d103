"""Scalar functions agree with PostgreSQL, where an error stands for NULL."""
import json
import math
import random
import re
import unittest

from postgres import Postgres
from program import FLINK, SKIP_ERRORS, ProgramTest

TEXTS = ["", " ", "a", "Ab", "a,b,,c", "  Hello World ", "Grüße, ÄÖÜ €😀", "a%b_c", "12", "aaa",
         "https://x.org/a/b/c?q=1&channel_id=77", "@AZ[`az{ line\nfeed", "-3.255", "2024-02-29"]
TIMES = ["1969-12-31 23:59:59.999", "2024-02-29 12:00:00", "2021-01-03 00:07:09.125",
         "2021-01-03 00:07:59", "2023-10-29 01:30:00", "2000-12-31 23:00:01", "2024-01-31 08:00:00"]
VALUES = {
    "a BIGINT": [0, 1, -1, 7, -7, 15, 123456, 2 ** 40, 2 ** 62 + 1, 2 ** 63 - 1],
    "n INT": [-3, -1, 0, 1, 2, 3, 5, 9],
    "d DECIMAL(12, 2)": [0, 0.5, -0.5, 1.25, -2.75, 7, 1234.56],
    "f DOUBLE PRECISION": [0, 0.29, -1.75, 1.005, 2.5, 100, 12345.678],
    "p BOOLEAN": [True, False], "q BOOLEAN": [True, False],
    "s TEXT": TEXTS, "w TEXT": ["", "a", ",", "aa", "ü", "/", "%a%", "_b", "l o", "("],
    "t TIMESTAMP": TIMES, "u TIMESTAMP": TIMES,
    "j JSON": [{"a": 1, "b": {"c": [1, "x]", None]}}, {"a": "q\"ü\n", "b": None}, [1, [2], "z"],
               [], {}],
}
COLUMNS = ", ".join(["id BIGINT", *VALUES])
TABLE = f"CREATE TABLE x ({COLUMNS}) WITH (uri = 'jsonl:x.jsonl');"
SHARED = r"""
a + a; n - a / 2; a * n; a / n; a % n; -a; abs(a); a & 6; a | n; a >> 2; gcd(a, n); sign(d)
d + n; d - 0.125; d * d; d * n; d / n; d % 0.4; f + d; f * n; f / n; n ^ 2; sqrt(f); ln(f); log(f)
round(d); round(d, 1); round(d, n); trunc(d, 1); floor(d); ceil(d); floor(f); exp(n); atan2(f, n)
width_bucket(f, 0, 100, 5); a < d; a >= 0.5; d = n; f > d; s < w; s = w; s <> 'a'; t <= u
p AND q; p OR q; NOT p; p AND (q OR n > 0) AND a > 0; p IS TRUE; p IS NOT FALSE; s IS NULL
s IS DISTINCT FROM w; n IN (1, 3, 9); n IN (1, NULL); n NOT IN (a, 2); s IN ('a', '', 'Ab')
n BETWEEN d AND 5; coalesce(s, w, 'z'); coalesce(n, d); nullif(s, w); nullif(n, 1)
greatest(n, d, 1); least(s, w); least(f, -1); CASE n WHEN 1 THEN 'one' WHEN 2 THEN s END
CASE WHEN p THEN CASE WHEN q OR n > 1 THEN lower(s) ELSE w END WHEN n < 0 THEN lower(s) END
d::bigint; f::bigint; f::decimal(12, 2); d::decimal(12, 1); s::bigint; s::decimal(12, 2); t::date
p::int; s || w; s || n; concat(s, n, w); concat_ws(w, s, n, 'x'); length(s); octet_length(s)
lower(s); upper(s); initcap(s); substring(s FROM n); substring(s FROM n FOR 3); substr(s, 2, n)
left(s, n); right(s, n); position(w IN s); trim(s); trim(LEADING w FROM s); rtrim(s, 'a😀')
lpad(s, n, w); rpad(s, 9); repeat(w, n); reverse(s); replace(s, w, '<>'); replace(s, 'a', '')
replace(s, 'l', 'L'); translate(s, 'aüb', '€x'); overlay(s PLACING w FROM n); split_part(s, w, n)
split_part(s, '/', 4); starts_with(s, w); ascii(reverse(s)); chr(n * 1000 + 3100); md5(s); to_hex(a)
s LIKE w; s LIKE 'a%'; s LIKE '%a%b%'; s LIKE 'aa%aa'; s LIKE 'Gr__e%'; s NOT LIKE '%\%%'
s LIKE 'a!%b!_c' ESCAPE '!'; s ILIKE '%äö%'; s SIMILAR TO '(a|A)_*'; s ~ w; s ~* '^a'; s !~ '\d'
regexp_like(s, 'WORLD', 'i'); substring(s FROM 'id=(\d+)'); regexp_substr(s, '[a-z]+')
regexp_replace(s, '(a)(.)', '\2\1\&'); regexp_replace(s, 'a*', '-', 'g'); regexp_count(s, '[ab]')
t + INTERVAL '90' MINUTE; t - INTERVAL '1 day 02:00:00'; t + INTERVAL '1' MONTH; t > '2021-01-03'
t - INTERVAL '1 year'; t + n * INTERVAL '1 hour'; t::date + n; t::date - u::date
extract(EPOCH FROM t - u); extract(HOUR FROM t - u); extract(DAY FROM t - u); extract(YEAR FROM t)
extract(QUARTER FROM t); extract(WEEK FROM t); extract(ISOYEAR FROM t); extract(DOW FROM t)
extract(DOY FROM t); extract(HOUR FROM t); extract(SECOND FROM t); extract(EPOCH FROM t)
date_part('milliseconds', t); date_trunc('week', t); date_trunc('quarter', t); date_trunc('hour', t)
date_trunc('day', t::timestamptz, 'Europe/Berlin')::timestamp; make_date(2023, n, 29)
date_bin('15 minutes', t, '2001-01-01 00:05'); t::timestamptz AT TIME ZONE 'Europe/Berlin'
to_char(t, 'YYYY-MM-DD'); to_char(t, 'HH24:MI'); to_char(t, 'Dy, FMDD Month YY HH12:MI:SS.MS am')
to_char(t, 'IYYY"W"IW-ID DDD Q MON FMday'); to_timestamp(n * 1000)::timestamp
to_timestamp(to_char(t, 'DD Mon YYYY HH12MI PM'), 'DD Mon YYYY HH12MI PM')::timestamp
j ->> 'a'; j -> 'b' -> 'c' ->> 1; j ->> n; j #>> '{b,c,0}'; json_typeof(j -> 'b')
json_array_length(j); json_extract_path_text(j, 'b', 'c', '2'); (j ->> 'a')::bigint
json_build_object('k', s) ->> 'k'; array_to_string(string_to_array(s, ','), '|')
"""
OWN = {
    "regexp_extract('a=1&b=22', '(&|^)b=([^&]*)', 2)": "22",
    "regexp_extract('ab', '(x)?b', 1)": None,
    "split_index('a/b', '/', 1)": "b",
    "split_index('a/b', '/', 2)": None,
    "locate('a', 'banana', 3)": "4",
    "if(1 > 2, 'x', ifnull(NULL, 'y'))": "y",
    "round(1.005::double precision, 2)": "1.01",
    "trunc(0.29::double precision, 2)": "0.29",
    "1.5 * 0.20": "0.300",
    "date_format('2024-05-17 13:05:09', 'EEE, d MMM yy h:mm a')": "Fri, 17 May 24 1:05 PM",
    "to_timestamp('17.05.2024 13:05 +0200', 'dd.MM.yyyy HH:mm Z')": "2024-05-17 11:05:00",
    "date_format('2021-01-03', 'YYYYww')": "202053",
    "to_date('2023-02-29', 'YYYY-MM-DD')": None,
    "from_unixtime(86400)": "1970-01-02 00:00:00",
    "unix_timestamp('1970-01-02 00:00:01')": "86401",
    "to_timestamp_ltz(1500, 3)": "1970-01-01 00:00:01.500",
    "convert_tz('2024-07-01 12:00', 'Europe/Berlin', 'UTC')": "2024-07-01 10:00:00",
    "timestampadd(MONTH, 1, TIMESTAMP '2024-01-31')": "2024-02-29 00:00:00",
    "timestampdiff(MONTH, TIMESTAMP '2024-01-15', TIMESTAMP '2024-03-14')": "1",
    "TIMESTAMP '9999-12-31' + INTERVAL '1' DAY": None,
    "TIMESTAMP '2024-01-01' - TIMESTAMP '2024-01-03 01:00'": "-2 days -01:00:00",
    """json_value('{"a b":[1,{"c":2}]}', '$["a b"][1].c')""": "2",
    """json_value('{"a":[1]}', '$.a')""": None,
    """json_exists('{"a":null}', '$.a')""": "true",
    """json_valid('1,"x":2')""": "false",
    """('{"a":3.5}'::json -> 'a') > 3""": "true",
    """json_value('{"a":2.5}', '$.a' RETURNING DOUBLE) * 2""": "5",
    "json_object(KEY 'a' VALUE 1, 'b' VALUE abs(-2))": '{"a":1,"b":2}',
    "(ARRAY[4, 5])[2] + 1": "6",
    "5 = ANY(ARRAY[4, 5])": "true",
    "left(sha256('abc'), 8)": "ba7816bf",
    "repeat('ab', 1000000)": None,
    "lpad('', 9223372036854775807, 'x')": None,
    "replace(repeat('a', 2000), 'a', repeat('b', 2000))": None,
    "regexp_replace(repeat('a', 2000), 'a', repeat('b', 2000), 'g')": None,
}


def agrees(ours, theirs):
    if ours == theirs or ours is None or theirs is None:
        return ours == theirs
    numbers = all(re.fullmatch(r"-?\d+(\.\d+)?(e.\d+)?", text) for text in (ours, theirs))
    return (numbers and ("." in ours + theirs or theirs == "-0")
            and math.isclose(float(ours), float(theirs), rel_tol=1e-14))


class Functions(ProgramTest):
    def select(self, rows, expressions, where="true"):
        self.append("x.jsonl", *(json.dumps({"id": i, **row}) for i, row in enumerate(rows)))
        columns = ",\n".join(f"CAST({text} AS TEXT) AS c{i}" for i, text in enumerate(expressions))
        self.done = self.finish(
            "--query", f"{FLINK}{SKIP_ERRORS}{TABLE} SELECT id,\n{columns} FROM x WHERE {where}")
        text = self.call("results", "--data", "data", "--format", "jsonl").stdout
        return [list(json.loads(line).values())[1:] for line in text.encode("latin-1").splitlines()]

    def test_shared_functions_agree_with_postgresql(self):
        chance = random.Random(1)
        rows = [{column.split()[0]: chance.choice([None, *values])
                 for column, values in VALUES.items()} | {"id": i} for i in range(150)]
        expressions = re.split(r"; |\n", SHARED.strip())
        theirs = json.loads(Postgres(type(self)).sql(f"""
            CREATE TABLE x ({COLUMNS.replace('TEXT', 'TEXT COLLATE "C.utf8"')});
            INSERT INTO x SELECT * FROM json_populate_recordset(NULL::x, $${json.dumps(rows)}$$);
            CREATE FUNCTION try(e TEXT, i BIGINT, OUT r TEXT) LANGUAGE plpgsql AS $$ BEGIN
                EXECUTE format('SELECT CAST(%s AS TEXT) FROM x WHERE id = %s', e, i) INTO r;
                EXCEPTION WHEN data_exception THEN r = NULL; END $$;
            SELECT json_agg((SELECT json_agg(try(e, id)) FROM json_array_elements_text(
                $${json.dumps(expressions)}$$) e) ORDER BY id) FROM x"""))
        ours = self.select(rows, expressions)
        self.assertEqual(len(ours), len(rows))
        wrong = {text: f"{text}: {a!r}, not {b!r}, for {row}"
                 for row, *answers in zip(rows, ours, theirs)
                 for text, a, b in zip(expressions, *answers) if not agrees(a, b)}
        self.assertFalse(list(wrong), "\n".join(wrong.values()))

    def test_flink_functions_and_limits(self):
        self.maxDiff = None
        self.assertEqual(dict(zip(OWN, self.select([{}], OWN)[0])), OWN)

    def test_only_the_chosen_branch_can_fail(self):
        guarded = ["CASE WHEN n <> 0 THEN 6 / n END", "n = 0 OR 6 / n = 3", "coalesce(n, 6 / n)"]
        rows = self.select([{"n": 0}, {"n": 2}], [*guarded, "7 % n"], "n = 0 OR 6 / n > 0")
        self.assertEqual(rows, [[None, "true", "0", None], ["3", "true", "2", "1"]])
        stages = json.loads(self.done.stdout)["stages"]
        self.assertEqual(sum(stage["value_errors"] for stage in stages), 1)
        self.assertIn("operator %: division by zero", self.done.stdout)

    def test_more_texts_and_patterns_than_the_caches_hold(self):
        rows = [{"s": f"{'x' * 900}={i // 2}", "w": f"%={i % 300}"} for i in range(12_000)]
        number = r"regexp_extract(s, '=(\d*[1-9])$', 1)"
        self.assertEqual(self.select(rows, [number, "s LIKE w"], f"{number} IS NOT NULL"),
                         [[str(i // 2), str(i // 2 == i % 300).lower()]
                          for i in range(len(rows)) if i // 2 % 10])

    def test_mistakes_are_refused_with_advice(self):
        for text, advice in {"lowr(s)": "lower", "lower(n)": "it takes (TEXT)", "s = n": "CAST",
                             "s ~ '(?=a)'": "RE2", "regexp_extract(s, 'a', 1)": "no group 1",
                             "to_char(t, 'HHh')": "YYYY-MM-DD", "date_format(t, '%Y')": "yyyy",
                             "date_trunc('fortnight', t)": "week", "t > 'soon'": "2024-05-17",
                             "t AT TIME ZONE 'Mars'": "Europe/Berlin",
                             "json_value(j, '$.a[*]')": "wildcards"}.items():
            done = self.call("explain", "--query", f"{TABLE} SELECT {text} FROM x", code=2)
            self.assertIn(advice, done.stderr)


if __name__ == "__main__":
    unittest.main()
