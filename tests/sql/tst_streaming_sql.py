"""SQL whose results depend on event time, the calendar or the wall clock."""
import contextlib
import datetime
import json
import sqlite3
import time
import unittest

from program import FLINK, SKIP_ERRORS, ProgramTest, rows_of

EVENTS = """CREATE TABLE t (k TEXT, v BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts)
    WITH (path = 't.csv', max_future = 'off');"""


def joined(rows):
    return " ".join(map(",".join, rows[1:]))


class StreamingSql(ProgramTest):
    def answer(self, query, *flags):
        self.finish("--query", query, "--shards", 2, *flags)
        return joined(self.results())

    def wait_for_rows(self, expected, *flags):
        self.wait_for(lambda: expected == joined(rows_of(
            self.call("results", "--data", "data", *flags, code=None).stdout)))

    def test_cumulating_windows(self):
        self.append("t.csv", "k,v,ts", "a,1,2026-03-01 10:00:05", "a,2,2026-03-01 10:02:00",
                    "a,4,2026-03-01 10:05:59")
        self.assertEqual(self.answer(EVENTS + """SELECT minute(window_start), minute(window_end),
            sum(v), median(v) FROM cumulate(t, ts, '1m', '3m')
            GROUP BY window_start, window_end"""), "0,1,1,1 0,2,1,1 0,3,3,1.5 3,6,4,4")

    def test_days_weeks_and_months_are_local(self):
        self.append("t.csv", "k,v,ts", "a,1,2026-03-28 23:59:59", "a,2,2026-03-29 00:00:00",
                    "a,4,2026-03-29 23:59:59", "a,8,2026-03-30 00:00:00",
                    "a,16,2026-04-01 00:30:00")
        instants = EVENTS.replace("TIMESTAMP", "TIMESTAMPTZ")
        sizes = {"day": "'1' DAY", "week": "'1 week'", "month": "'1' MONTH"}
        self.finish("--query", "SET time_zone = 'Europe/Berlin';" + instants + "".join(
            f"""CREATE MATERIALIZED VIEW per_{name} AS SELECT date(window_start), sum(v),
            timestampdiff(HOUR, window_start, window_end) FROM tumble(t, ts, INTERVAL {size})
            GROUP BY window_start, window_end;""" for name, size in sizes.items()))
        self.assertEqual([joined(self.results("--view", f"per_{name}")) for name in sizes], [
            "2026-03-28,1,24 2026-03-29,6,23 2026-03-30,8,24 2026-04-01,16,24",
            "2026-03-23,7,167 2026-03-30,24,168", "2026-03-01,15,743 2026-04-01,16,720"])

    def test_expressions_follow_the_zone_of_the_job(self):
        self.append("z.csv", "ts,d,s", "2026-03-28T23:30:00Z,2026-03-29,2026-03-29 00:30:00")
        same = "2026-03-28T23:30:00.000Z"
        expected = {
            "date_trunc('month', ts) + INTERVAL '1 month'": "2026-03-31T22:00:00.000Z",
            "date_trunc('day', ts) + INTERVAL '1 day'": "2026-03-29T22:00:00.000Z",
            "timestampadd(MONTH, -1, FLOOR(ts TO MONTH))": "2026-01-31T23:00:00.000Z",
            "d + INTERVAL '1 day'": "2026-03-29T22:00:00.000Z", "d + 1": "2026-03-30",
            "ts::text": "2026-03-29 00:30:00+01", "to_char(ts, 'HH24:MI TZH:TZM')": "00:30 +01:00",
            "from_unixtime(unix_timestamp(s))": "2026-03-29 00:30:00",
            "ts::text::timestamptz": same,
            "to_timestamp(s)": same, "to_timestamp(s, 'yyyy-MM-dd HH:mm:ss')": same,
            "to_timestamp(s || '+01', 'yyyy-MM-dd HH:mm:ssX')": same,
            "make_timestamp(2026, 3, 29, 0, 30, 0)": same, "d + TIME '00:30'": same}
        self.answer(f"""{FLINK} SET time_zone = 'Europe/Berlin';
            CREATE TABLE z (ts TIMESTAMPTZ, d DATE, s TEXT) WITH (path = 'z.csv');
            SELECT {", ".join(expected)} FROM z""")
        self.assertEqual(dict(zip(expected, self.results()[1])), expected)

    def test_sqlite_keeps_wide_keys_apart(self):
        self.append("t.csv", "k,v,ts", *(f"a,{n},2026-03-01 10:00:05" for n in (1, 2, 1)))
        self.finish("--rate", "20", "--query", EVENTS + """
            CREATE TABLE o WITH (connector = 'sqlite', path = 'o.db');
            INSERT INTO o SELECT 100000000000000000000 + v AS whole, 1 + v * 0.000000000000000001
                ::numeric AS part, count(*) AS n, sum(v) / 3.0 AS share FROM t GROUP BY 1, 2""")
        with contextlib.closing(sqlite3.connect(self.folder / "o.db")) as database:
            rows = database.execute("SELECT whole, part, n, round(share, 2) FROM o ORDER BY 1")
            self.assertEqual(rows.fetchall(), [
                (b"100000000000000000001", b"1.000000000000000001", 2, 0.67),
                (b"100000000000000000002", b"1.000000000000000002", 1, 0.67)])
        self.finish("--reprocess", "--query", EVENTS + """
            CREATE TABLE o (whole NUMERIC, n BIGINT) WITH (connector = 'sqlite', path = 'o.db');
            SELECT v, n FROM t JOIN o ON whole = 100000000000000000000 + v""")
        self.assertEqual(joined(self.results()), "1,2 1,2 2,1")

    def test_a_watermark_on_a_computed_column(self):
        self.append("t.csv", "day,second", "2026-03-01,5", "2026-03-01,70", "2026-03-01,6")
        self.assertEqual(self.answer("""CREATE TABLE t (day DATE, second BIGINT,
            ts AS timestampadd(SECOND, second, CAST(day AS TIMESTAMP)), WATERMARK FOR ts AS ts)
            WITH (path = 't.csv');
            SELECT minute(window_start), count(*) FROM tumble(t, ts, '1m')
            GROUP BY window_start, window_end"""), "0,1 1,1")

    def test_a_temporal_join_sees_updates_and_deletions(self):
        self.append("t.csv", "k,v,ts", *(f"a,{n},2026-03-01 10:0{n}:30" for n in range(6)))
        start = 1_772_359_200_000

        def change(op, minute, rate):
            row = {"k": "a", "rate": rate, "since": start + 60_000 * minute}
            source = {"table": "r", "lsn": minute, "ts_ms": row["since"]}
            side = {"before": {"k": "a"}} if op == "d" else {"after": row}
            return json.dumps({"op": op, "source": source, **side})
        self.append("r.jsonl", change("c", 1, 10), change("u", 2, 20), change("d", 4, 0),
                    change("c", 5, 50))
        self.assertEqual(self.answer(EVENTS + """
            CREATE TABLE r (k TEXT PRIMARY KEY, rate BIGINT, since TIMESTAMP(3),
                WATERMARK FOR since AS since) WITH (path = 'r.jsonl', envelope = 'debezium');
            SELECT v, rate FROM t LEFT JOIN r FOR SYSTEM_TIME AS OF t.ts ON r.k = t.k"""),
                         "0, 1,10 2,20 3,20 4, 5,50")

    def test_a_version_that_arrives_after_the_watermark_is_reported(self):
        job = "--keep-open", "--query", EVENTS + """
            CREATE TABLE r (k TEXT PRIMARY KEY, rate BIGINT, since TIMESTAMP,
                WATERMARK FOR since AS since) WITH (path = 'r.jsonl', envelope = 'upsert');
            SELECT v, rate FROM t JOIN r FOR SYSTEM_TIME AS OF t.ts ON r.k = t.k"""

        def report_after(*versions):
            self.append("r.jsonl", *(json.dumps({"k": k, "rate": rate, "since": f"2026-03-0{day}"})
                                     for k, rate, day in versions))
            return self.finish(*job).stderr
        self.append("t.csv", "k,v,ts", "a,1,2026-03-03", "b,2,2026-03-09")
        self.assertNotIn("value error", report_after(("a", 10, 1), ("b", 10, 9)))
        self.assertNotIn("value error", report_after(("a", 10, 1)))
        self.assertIn("arrived after the watermark", report_after(("a", 20, 2)))

    def test_metadata_of_a_change(self):
        self.append("r.jsonl", json.dumps({"op": "c", "after": {"k": 1},
                                           "source": {"table": "r", "ts_ms": 1_772_359_200_000}}))
        self.assertEqual(self.answer("""CREATE TABLE r (k BIGINT PRIMARY KEY,
            name TEXT METADATA FROM 'value.source.table' VIRTUAL,
            changed TIMESTAMP_LTZ(3) METADATA FROM 'source.timestamp' VIRTUAL)
            WITH (path = 'r.jsonl', envelope = 'debezium'); SELECT * FROM r"""),
                         "1,r,2026-03-01T10:00:00.000Z")

    def test_a_retraction_withdraws_what_was_looked_up(self):
        query = """CREATE TABLE u (id BIGINT PRIMARY KEY, k TEXT)
            WITH (path = 'u.jsonl', envelope = 'upsert');
            CREATE TABLE names (k TEXT, name TEXT) WITH (path = 'names.csv');
            SELECT id, name FROM u JOIN names FOR SYSTEM_TIME AS OF proctime() n ON n.k = u.k"""
        self.append("names.csv", "k,name", "a,old", "a,older")
        self.append("u.jsonl", '{"id": 1, "k": "a"}', '{"id": 2, "k": "a"}')
        self.assertEqual(self.answer(query), "1,old 1,older 2,old 2,older")
        (self.folder / "names.csv").write_text("k,name\na,changed\nb,new\n")
        self.append("u.jsonl", '{"id": 1, "k": "b"}')
        self.assertEqual(self.answer(query), "1,new 2,old 2,older")

    def test_rows_appear_and_expire_by_the_clock(self):
        def after(seconds):
            now = datetime.datetime.now(datetime.timezone.utc)
            return (now + datetime.timedelta(seconds=seconds)).isoformat()
        self.append("t.csv", "k,ts", f"old,{after(-7200)}", f"expiring,{after(-3598)}",
                    f"recent,{after(-5)}", f"soon,{after(2)}", f"later,{after(3000)}")
        job = ("--query", """CREATE TABLE t (k TEXT, ts TIMESTAMP) WITH (path = 't.csv');
            SELECT k FROM t WHERE ts > now() - INTERVAL '1' HOUR AND ts <= now()""")
        self.finish(*job)
        self.start(*job)
        self.wait_for_rows("recent soon")

    def test_an_idle_group_starts_again(self):
        query = ("SET state_ttl = '{}';" + EVENTS
                 + "SELECT k, sum(v), count(DISTINCT v), array_agg(v) FROM t GROUP BY k")
        self.append("t.csv", "k,v,ts", "a,1,2026-03-01 10:00:00", "b,2,2026-03-01 10:00:00")
        self.answer(query.format("1s"))
        time.sleep(1.1)
        self.append("t.csv", "a,1,2026-03-01 10:00:01")
        self.assertEqual(self.answer(query.format("1s")), "a,1,1,[1] b,2,1,[2]")
        self.assertEqual(self.answer(query.format("1h"), "--reprocess"), "a,2,1,[1,1] b,2,1,[2]")

    def test_groups_of_a_changelog_stay_exact_with_a_time_to_live(self):
        query = """SET state_ttl = '1ms'; CREATE TABLE u (id BIGINT PRIMARY KEY, k TEXT)
            WITH (path = 'u.jsonl', envelope = 'upsert'); SELECT k, sum(id) FROM u GROUP BY k"""
        self.append("u.jsonl", '{"id": 1, "k": "a"}', '{"id": 2, "k": "a"}')
        self.answer(query)
        self.append("u.jsonl", '{"id": 10, "k": "a"}', '{"id": 1, "k": "b"}')
        self.assertEqual(self.answer(query), "a,12 b,1")

    def test_the_watermark_of_a_row(self):
        self.append("t.csv", "k,v,ts", "a,1,2026-03-01 10:00:05", "a,2,2026-03-01 10:00:01",
                    "a,3,2026-03-01 10:00:06")
        self.assertEqual(self.answer(EVENTS + "SELECT v FROM t WHERE ts <= current_watermark(ts)"),
                         "2")

    def test_open_windows_and_keys_on_request(self):
        self.append("t.csv", "k,v,ts", "a,1,2026-03-01 10:00:05", "b,2,2026-03-01 10:01:00")
        self.start("--query", EVENTS + """SELECT k, sum(v) FROM tumble(t, ts, '1m')
            GROUP BY k, window_start, window_end""")
        self.wait_for_rows("a,1 b,2", "--open-windows")
        self.assertEqual(joined(self.results()), "a,1")
        hits = json.loads(self.call("locate", "--data", "data", "--key", "b", "--json").stdout)
        self.assertEqual([hit["line"].split(",")[0] for hit in hits["hits"]], ['insert k="b"'])

    def test_a_rejected_row_is_explained_and_retried(self):
        self.append("t.csv", "k,v,ts", "a,1,2026-03-01 10:00:05", "a,$2,2026-03-01 10:00:06")
        self.finish("--query", EVENTS + "SELECT k, sum(v) FROM t GROUP BY k", code=1)
        self.assertRegex(self.call("rejects", "--data", "data").stdout, r"v.*'\$2'.*BIGINT")
        self.call("retry", "--rejects", "--data", "data", "--let", "v=ltrim(v, '$')")
        self.assertEqual(joined(self.results()), "a,3")

    def test_lua_functions_keep_no_state_and_report_errors(self):
        self.append("t.csv", "k,v,ts", *(f"a,{n},2026-03-01 10:00:05" for n in (1, 2, 3)))
        done = self.finish("--query", SKIP_ERRORS + EVENTS + """
            CREATE FUNCTION f(n BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
                if n == 2 then while true do end end
                return n * 10 $$;
            CREATE FUNCTION g(n BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
                if n == 2 then math.calls = 2 end
                return math.calls $$;
            SELECT v, f(v), coalesce(g(v), 1) FROM t""")
        self.assertEqual(joined(self.results()), "1,10,1 2,,1 3,30,1")
        self.assertIn("f()", done.stderr)
        done = self.call("explain", "--query", """CREATE FUNCTION f() RETURNS BIGINT LANGUAGE lua
            AS $$ calls = 1 $$; SELECT f()""", code=2)
        self.assertRegex(done.stderr, r": f:1: .*'calls'.*: make it local")


if __name__ == "__main__":
    unittest.main()
