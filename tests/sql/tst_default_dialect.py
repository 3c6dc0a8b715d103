"""New jobs have PostgreSQL's dialect, and stored jobs keep theirs."""
import unittest

from program import FLINK, ProgramTest

POSTGRES = "SET dialect = 'postgresql';"
TABLE = "CREATE TABLE t (paid BIGINT, j JSONB, day DATE) WITH (path = 't.jsonl');"
SHARE = TABLE + "CREATE MATERIALIZED VIEW share AS SELECT sum(paid) / count(*) AS n FROM t;"
MORE = "CREATE MATERIALIZED VIEW more AS SELECT sum(paid) / 4 AS n FROM t;"
NOTICE = "keeps Flink's dialect"


class DefaultDialect(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("t.jsonl", '{"paid": 1, "j": [7, 8], "day": "2026-03-01 23:30:00-05:00"}',
                    '{"paid": 0}')

    def run_job(self, text, *flags, code=0):
        return self.finish("--query", text, "--shards", 1, "--nodes", 1, *flags, code=code).stderr

    def value(self, view):
        return self.results("--view", view)[1][0]

    def plan_of(self, text):
        return self.call("run", "--data", "data", "--query", text, "--dry-run").stdout

    def test_a_new_job_has_the_values_of_postgresql(self):
        said = self.run_job(SHARE + "SELECT j[0], round(2.5::float8), day FROM t WHERE paid = 1")
        self.assertNotIn("dialect", said)
        self.assertEqual(self.value("share"), "0.5")
        self.assertEqual(self.results("--view", "result")[1], ["7", "2", "2026-03-01"])

    def test_stating_or_omitting_the_stored_dialect_is_no_change(self):
        self.run_job(FLINK + SHARE)
        for setting in "", FLINK, "SET dialect TO 'default';":
            self.assertIn("the job is unchanged", self.plan_of(setting + SHARE))
            self.assertNotIn(NOTICE, self.run_job(setting + SHARE))
        self.run_job(SHARE, "--reprocess")
        self.assertEqual(self.value("share"), "0")

    def test_an_edit_keeps_the_dialect_and_says_so(self):
        self.run_job(FLINK + SHARE)
        self.assertIn(NOTICE, self.run_job(SHARE + MORE))
        self.assertEqual([self.value("share"), self.value("more")], ["0", "0"])
        self.assertNotIn(NOTICE, self.run_job(SHARE + MORE))
        self.assertIn(NOTICE, self.run_job(SHARE + MORE.replace("4", "5"), "--reprocess"))
        self.assertEqual(self.value("more"), "0")

    def test_another_dialect_needs_reprocessing_and_is_then_kept(self):
        self.run_job(FLINK + SHARE)
        self.assertIn("--reprocess", self.run_job(POSTGRES + SHARE, code=2))
        self.run_job(POSTGRES + SHARE, "--reprocess")
        self.assertNotIn("dialect", self.run_job(SHARE + MORE))
        self.assertEqual([self.value("share"), self.value("more")], ["0.5", "0.25"])

    def test_a_restored_run_keeps_its_dialect(self):
        self.run_job(FLINK + SHARE)
        self.call("backup", "--data", "data", "--to", "backup")
        (self.folder / "data").rename(self.folder / "lost")
        self.append("job.sql", SHARE)
        self.call("restore", "--from", "backup", "--data", "data", "--sql", "job.sql")
        self.append("t.jsonl", '{"paid": 3}')
        self.run_job(SHARE)
        self.assertEqual(self.value("share"), "1")

    def test_an_error_names_the_setting_only_if_it_helps(self):
        for query, helps in ("SELECT now() FROM t", True), ("SELECT typo FROM t", False):
            said = self.call("explain", "--query", TABLE + query, code=2).stderr
            self.assertEqual("SET dialect = 'flink'" in said, helps, said)
        self.assertIn("use 'postgresql' or 'flink'",
                      self.run_job("SET dialect = 'mysql';" + SHARE, code=2))

    def test_flinks_syntax_needs_no_setting(self):
        self.append("c.jsonl", *(
            f'{{"userId": "ann", "tags": ["a"], "m": {{"k": 1}}, "ts": "2026-03-01 10:00:{n}"}}'
            for n in (10, 20)))
        self.run_job("""CREATE TABLE clicks (userId STRING, tags ARRAY<STRING>, m MAP<STRING, INT>,
                ts TIMESTAMP(3), `first` AS tags[1], WATERMARK FOR ts AS ts - INTERVAL '5' SECOND
            ) WITH ('connector' = 'filesystem', 'path' = 'c.jsonl', 'format' = 'json');
            SELECT userId, `first`, window_end, COUNT(*)
            FROM TABLE(TUMBLE(TABLE clicks, DESCRIPTOR(ts), INTERVAL '1' MINUTES))
            GROUP BY userId, `first`, window_start, window_end""")
        self.assertEqual(self.results()[1:], [["ann", "a", "2026-03-01T10:01:00.000", "2"]])

    def test_a_local_time_with_a_watermark_stays_local_in_a_time_zone(self):
        # Berlin's clocks skip the second time.
        times = ["2026-03-28T23:30:00.000", "2026-03-29T02:30:00.000", "2026-03-30T00:00:00.000"]
        self.append("u.csv", "at", *times)
        self.run_job("""SET time_zone = 'Europe/Berlin';
            CREATE TABLE u (at TIMESTAMP, WATERMARK FOR at AS at) WITH (path = 'u.csv');
            SELECT at FROM u;
            SELECT window_start, count(*) FROM tumble(u, at, INTERVAL '1' DAY)
            GROUP BY window_start, window_end""", "--keep-open")
        self.assertEqual(self.results("--view", "result")[1:], [[at] for at in times])
        self.assertEqual(self.results("--view", "result_2")[1:],
                         [["2026-03-28T00:00:00.000", "1"], ["2026-03-29T00:00:00.000", "1"]])

    def test_a_temporal_join_compares_local_times_in_a_time_zone(self):
        self.append("u.csv", "k,at", "1,2026-03-01 10:15", "1,2026-03-01 10:45")
        self.append("v.jsonl", '{"k": 1, "at": "2026-03-01 10:00"}',
                    '{"k": 1, "at": "2026-03-01 10:30"}')
        table = "CREATE TABLE {} (k INT {}, at TIMESTAMP, WATERMARK FOR at AS at) WITH ({});"
        self.run_job("SET time_zone = 'America/Bogota';" + table.format("u", "", "path = 'u.csv'")
                     + table.format("v", "PRIMARY KEY", "path = 'v.jsonl', envelope = 'upsert'")
                     + """SELECT to_char(u.at, 'HH24:MI') AS at, to_char(v.at, 'HH24:MI') AS since
                          FROM u JOIN v FOR SYSTEM_TIME AS OF u.at USING (k)""")
        self.assertEqual(self.results()[1:], [["10:15", "10:00"], ["10:45", "10:30"]])


if __name__ == "__main__":
    unittest.main()
