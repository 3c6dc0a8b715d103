"""Running, explaining, resuming and changing a SQL job, and the flags that build one."""
import json
import shutil
import unittest
from fractions import Fraction

from program import ProgramTest

TABLE = "CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 't.csv');\n"
SUMS = "SELECT k, sum(v) AS total FROM t GROUP BY k"


class JobTest(ProgramTest):
    def lines(self, *arguments):
        return [",".join(row) for row in self.results(*arguments)]

    def explain(self, *arguments):
        return json.loads(self.call("explain", "--json", *arguments).stdout)


class SqlJobs(JobTest):
    def setUp(self):
        super().setUp()
        self.append("t.csv", "k,v", "a,1", "b,2", "a,3")

    def sql(self, text, *arguments, code=0):
        (self.folder / "job.sql").write_text(text)
        return self.finish("--sql", "job.sql", *arguments, code=code)

    def test_a_job_resumes_after_a_change_of_layout(self):
        status = json.loads(self.sql(TABLE + SUMS).stdout)
        self.assertEqual([shard["stage"] for shard in status["shards"]], [0, 1, 1, 1, 1])
        stored = self.explain("--data", "data")
        self.assertEqual(stored, self.explain("--sql", "job.sql"))
        self.assertEqual(stored["stages"][0]["inputs"], [{"source": "t", "key": ["k"]}])
        self.append("t.csv", "b,5")
        self.sql(TABLE + SUMS.lower().replace(" ", " -- note\n"), "--shards", 4)
        self.assertEqual(self.lines(), ["k,total", "a,4", "b,7"])
        self.assertEqual(self.explain("--data", "data"), stored)
        self.assertIn("4 shards per stage", self.sql(TABLE + SUMS, "--shards", 2, code=2).stderr)

    def test_a_changed_query_needs_reprocessing(self):
        self.finish("--source", "csv:t.csv", "--key", "k")
        self.sql(TABLE + SUMS, "--reprocess")
        changed = TABLE + f"SELECT max(total) AS most FROM ({SUMS}) AS s"
        self.assertRegex(self.sql(changed, code=2).stderr, "different query.*--reprocess")
        self.assertIn("needs --reprocess", self.sql(changed, "--dry-run").stdout)
        self.assertEqual(self.lines(), ["k,total", "a,4", "b,2"])
        self.append("t.csv", "b,5")
        self.sql(changed, "--reprocess")
        self.assertEqual(self.lines(), ["most", "7"])

    def test_a_job_with_two_sources_and_a_lookup_is_reprocessed(self):
        self.append("u.jsonl", '{"k": "a", "w": 10}')
        self.append("l.csv", "k,name", "a,Ann")
        tables = TABLE + """CREATE TABLE u WITH (path = 'u.jsonl');
            CREATE TABLE l WITH (path = 'l.csv');"""
        self.sql(tables + "SELECT v FROM t JOIN u ON t.k = u.k")
        self.assertIn("stored input of u is deleted", self.sql(tables + SUMS, code=2).stderr)
        self.assertIn("other tables",
                      self.sql(tables + "SELECT k FROM l", "--reprocess", code=2).stderr)
        self.append("t.csv", "a,5")
        self.sql(tables + """SELECT name, v * w FROM u
            JOIN l FOR SYSTEM_TIME AS OF proctime() ON l.k = u.k JOIN t ON t.k = u.k""",
                 "--reprocess")
        self.assertEqual(self.lines()[1:], ["Ann,10", "Ann,30", "Ann,50"])

    def test_windows_are_reprocessed(self):
        self.append("w.csv", "ts", *(f"2026-03-01 10:0{minute}:00" for minute in range(6)))
        query = """CREATE TABLE w (ts TIMESTAMP, WATERMARK FOR ts AS ts) WITH (path = 'w.csv');
            SELECT count(*) FROM tumble(w, ts, INTERVAL '{}' MINUTE) GROUP BY window_start"""
        self.sql(query.format(1))
        self.sql(query.format(4), "--reprocess")
        self.assertEqual(self.lines()[1:], ["2", "4"])

    def test_rejected_rows_are_corrected_by_reprocessing(self):
        self.append("t.csv", "b,0.5")
        self.assertIn("correct the table", self.finish("--query", TABLE + SUMS, code=1).stderr)
        retried = self.call("retry", "--rejects", "--data", "data")
        self.assertIn("1 still rejected as column-type", retried.stderr)
        self.sql(TABLE.replace("BIGINT", "DECIMAL(9, 1)") + SUMS, "--reprocess")
        self.assertEqual(self.lines()[1:], ["a,4.0", "b,2.5"])

    def test_a_moved_file_must_be_adopted(self):
        self.append("job.sql", TABLE + SUMS)
        self.append("job.toml", "[run]", 'sql = "job.sql"')
        self.finish("--config", "job.toml")
        (self.folder / "t.csv").rename(self.folder / "new.csv")
        self.append("new.csv", "b,1")
        moved = TABLE.replace("t.csv", f"file://{self.folder}/new.csv") + SUMS
        self.assertIn("--adopt-source", self.sql(moved, code=2).stderr)
        self.sql(moved, "--adopt-source")
        self.assertEqual(self.lines()[1:], ["a,4", "b,3"])

    def test_mistakes_are_refused_before_anything_is_stored(self):
        for options, message in [
                ("pth = 't.csv'", "job.sql:1:.*no option 'pth'.*did you mean 'path'"),
                ("connector = 'kafak'", "did you mean 'kafka'"),
                ("connector = 'kafka', topic = 't'", "'brokers' is missing"),
                ("path = 't.csv', format = 'avro'", "'avro' is not supported"),
                ("path = 't.dat'", "'format' is missing"),
                ("path = 't.csv', idle = 'soon'", "not a duration"),
                ("path = '${NO_SUCH_NAME}.csv'", "NO_SUCH_NAME is not set")]:
            text = TABLE.replace("path = 't.csv'", options) + SUMS
            self.assertRegex(self.sql(text, code=2).stderr, message)
        for flag in ("--key", "--source", "--delimiter", "--unnest", "--operator"):
            self.assertIn(f"{flag} conflicts", self.sql(TABLE + SUMS, flag, "x", code=2).stderr)
        two_stages = TABLE + f"SELECT max(total) FROM ({SUMS}) AS s"
        self.assertIn("up to 8192", self.sql(two_stages, "--shards", 9000, code=2).stderr)
        self.assertIn("1 MiB", self.sql(TABLE + SUMS + " " * 2**20, code=2).stderr)
        self.assertIn("missing", self.finish("--sql", "other.sql", code=2).stderr)
        self.assertFalse((self.folder / "data").exists())

    def test_columns_are_inferred(self):
        self.append("a.csv", "n;x;zip;day;at;ok;note", '1;2;01;2026-03-01;2026-03-01;true;"a\nb"',
                    ";2.5;12;;2026-03-01 10:00:00;false;")
        self.append("a.json", '[{"n": 1, "x": 2, "s": "}"},', '{"x": 0.5, "o": {"a": []}}]')
        for path, types in [("a.csv", "BIGINT NUMERIC TEXT DATE TIMESTAMP BOOLEAN TEXT"),
                            ("a.json", "BIGINT NUMERIC TEXT JSON")]:
            self.sql(f"CREATE TABLE a WITH (path = '{path}'); SELECT * FROM a")
            columns = self.explain("--data", "data")["outputs"][0]["columns"]
            self.assertEqual([column["type"] for column in columns], types.split())
            self.assertEqual(len(self.lines()), 3)
            shutil.rmtree(self.folder / "data")
        missing = self.sql("CREATE TABLE a WITH (path = 'b.csv'); SELECT * FROM a", code=2)
        self.assertIn("b.csv is missing", missing.stderr)

    def test_a_cluster_stores_the_statements_but_no_password(self):
        init = ("cluster", "init", "--data", "data", "--address", "127.0.0.1:7001",
                "--checkpoints", f"dir:{self.folder}/checkpoints", "--sql")
        self.append("secret.sql", TABLE.replace("path", "password = 'sesame', path") + SUMS)
        self.assertIn("${NAME}", self.call(*init, "secret.sql", code=2).stderr)
        self.append("job.sql", TABLE + SUMS, "-- password = 'sesame'")
        self.call(*init, "job.sql")
        self.assertIn(SUMS, self.read("data/roster"))
        self.assertNotIn("sesame", self.read("data/roster"))

    def init_with_unused_table(self, options, data, code):
        self.append(f"{data}.sql", f"CREATE TABLE u (k TEXT) WITH ({options}); {TABLE}{SUMS}")
        return self.call("cluster", "init", "--data", data, "--address", "127.0.0.1:7001",
                         "--checkpoints", f"dir:{self.folder}/{data}.checkpoints",
                         "--sql", f"{data}.sql", code=code).stderr

    def test_a_cluster_accepts_addresses_without_a_password(self):
        for number, options in enumerate((
                "url = 'postgresql://ann@localhost:1/d'", "url = 'jdbc:postgresql://ann@[::1]:1/d'",
                "url = 'postgres://localhost:1/d?user=ann@shop'", "url = 'host=::1 user=ann@shop'",
                "url = 'postgres://ann:${P}@localhost/d'", "url = 'user=ann password=${P}'",
                "'properties.sasl.oauthbearer.token.endpoint.url' = 'https://localhost:1/token'")):
            with self.subTest(options):
                self.init_with_unused_table(options, f"data{number}", 0)

    def test_a_cluster_refuses_a_password_in_an_address(self):
        for number, options in enumerate((
                "url = 'postgres://ann:sesame@localhost/d'", "url = 'nats://sesame@localhost'",
                "url = 'postgres://ann:sesame@${HOST}/d'", "url = 'host=${H} password = sesame'",
                "uri = 'nats:localhost/S?auth.token=sesame'", "password 'sesame' user = 'ann'",
                "'properties.bearer.auth.token' = 'sesame'")):
            with self.subTest(options):
                said = self.init_with_unused_table(options, f"data{number}", 2)
                self.assertIn("${NAME}", said)
                self.assertNotIn("sesame", said)

    def test_an_error_in_the_options_shows_no_password(self):
        for options in ("password 'sesame'", "password sesame", "pasword 'sesame'",
                        "password: 'sesame'", "password:sesame", "'password=sesame'",
                        "password'sesame'", "password = 'a' 'sesame'", "password = a,sesame",
                        "password = 'it'sesame''", "password == 'sesame'", 'password "sesame"',
                        "password 1sesame", "url 'postgres://ann:sesame@localhost/d'",
                        "user = 'ann, password = 'sesame', table = t'",
                        "connector = 'postgres://ann:sesame@localhost/d'",
                        "'properties.sasl.password' 'sesame'"):
            with self.subTest(options):
                query = f"{TABLE} CREATE TABLE o WITH ({options}); INSERT INTO o SELECT k FROM t"
                said = self.call("explain", "--query", query, code=2).stderr
                self.assertRegex(said, r":\d+:\d+: ")
                self.assertNotIn("sesame", said.lower())


class Flags(JobTest):
    def test_a_job_of_flags_is_explained_as_one_stage(self):
        flags = ("--source", "csv:t.csv", "--key", "a,b", "--agg", "sum(v)", "--where", "v > 1")
        stage, = self.explain(*flags)["stages"]
        self.assertEqual(stage["inputs"][0]["key"], ["a", "b"])
        self.assertRegex(self.call("explain", *flags).stdout, r"(?s)t.csv.*sum\(v\).*v > 1")

    def test_unnest_equals_the_same_flags_on_flat_rows(self):
        for n in range(40):
            order = {"at": 1_772_359_200 + n * n, "user": {"id": f"u{n % 2}"}}
            items = [{"sku": f"s{i}", "price": n * i % 17 + 0.5} for i in range(n % 4)]
            self.append("nested", json.dumps({**order, "items": items}))
            self.append("flat", *(json.dumps({**order, "items": item}) for item in items))
        for operator in ("aggregate", "window:tumbling?size=5m&offset=1m",
                         "window:sliding?size=4m&every=2m", "window:session?gap=99s"):
            results = []
            for source in (["jsonl:flat"], ["jsonl:nested", "--unnest", "items"]):
                self.finish("--source", *source, "--key", "user.id,items.sku", "--time", "at",
                            "--operator", operator, "--let", "twice=items.price*2",
                            "--where", "items.price<12.5 AND items.sku != 's0'", "--agg",
                            "count,sum(twice),max(at),distinct(items.price),last(items.price),"
                            "count(*) FILTER (WHERE twice >= 10) AS big")
                results.append(self.lines())
                shutil.rmtree(self.folder / "data")
            self.assertEqual(*results)

    def test_unnest_sums_decimals_exactly_and_narrows_no_other_number(self):
        values = {"cents": ["1.10", "2.20"], "huge": ["1e300", "1e300"], "tiny": ["1e-12", "1e-12"],
                  "long": ["0.1234567890123456", "0"], "mixed": ["1e30", "0.1", "-1e30", "0.2"],
                  "over 18 digits": ["999999999999999"] * 10_000 + ["0.000000001"]}
        for half in (0, 1):
            self.append("in", *(f'{{"k": "{key}", "v": [{",".join(numbers[half::2])}]}}'
                                for key, numbers in values.items()))
            self.finish("--source", "jsonl:in", "--unnest", "v", "--key", "k",
                        "--agg", "sum(v),avg(v)")
        self.assertIn("cents,3.3,1.65", self.lines())
        self.assertEqual({key: float(total) for key, total, _ in self.results()[1:]},
                         {key: float(sum(map(Fraction, texts))) for key, texts in values.items()})

    def test_a_deleted_decimal_leaves_an_exact_sum(self):
        self.append("in", *(json.dumps({"op": "c", "after": {"c": "a", "v": value}})
                            for value in (1.1, 0.7, 2.2)),
                    json.dumps({"op": "d", "before": {"c": "a", "v": 0.7}}))
        self.finish("--source", "jsonl:in", "--envelope", "debezium", "--key", "c",
                    "--agg", "sum(v)")
        self.assertEqual(self.lines()[1:], ["a,3.3"])

    def test_nested_arrays_of_scalars_are_unnested(self):
        self.append("in", '{"a": [{"tags": ["x", "y"]}, {"tags": ["x"]}, {}]}')
        job = ("--source", "jsonl:in", "--unnest", "a", "--unnest", "a.tags", "--key", "a.tags")
        self.finish(*job)
        self.assertEqual(self.lines(), ["key,count", "x,2", "y,1"])
        self.assertIn("--sql", self.finish(*job, "--operator", "topk", code=2).stderr)

    def test_change_events_correct_the_aggregates(self):
        low, high, moved = {"c": "a", "v": 1}, {"c": "a", "v": 9}, {"c": "b", "v": 8}
        for events in ([("c", None, low), ("c", None, high)], [("u", high, moved)]):
            self.append("in", *(json.dumps(dict(zip(("op", "before", "after"), event)))
                                for event in events))
            done = self.finish("--source", "jsonl:in", "--envelope", "debezium", "--key", "c",
                               "--value", "v")
        self.assertIn("no PRIMARY KEY", done.stderr)
        self.assertEqual(self.lines(), ["key,count,sum,min,max", "a,1,1,1,1", "b,1,8,8,8"])


if __name__ == "__main__":
    unittest.main()
