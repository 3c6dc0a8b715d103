"""sqlite: and postgres:, and `resink` of them."""
import contextlib
import datetime
import json
import random
import re
import signal
import sqlite3

from handbook import run_page
from postgres import Postgres
from sinks import (APPENDIX, KEYS, PAGES, STREAM, OfEveryFile, OfEveryServer, OfEveryStore,
                   SinkTest, immediate, main)

OPERATORS = {"total": "aggregate", "slide": "window:sliding?size=4s&every=2s&early=1s&lateness=1s",
             "visit": "window:session?gap=1s&early=500ms&lateness=3s",
             "best": "topk?k=3&of=v&select=at", "once": "dedup?within=2s&select=v"}
JOB = ("--source", "csv:job.csv", "--key", "a,b", "--time", "at", "--shards", "3",
       "--agg", "count, avg(v), last(v)",
       *(word for name, text in OPERATORS.items() for word in ("--operator", f"{name}={text}")))


def comparable(rows):
    def plain(value):
        if isinstance(value, str) and re.match(r"\d{4}-.*T", value):
            return datetime.datetime.fromisoformat(value).timestamp()
        return float(value) if isinstance(value, int) else value
    return sorted(str({name: plain(value) for name, value in row.items() if name[0] != "_"})
                  for row in rows)


class OfTables(OfEveryStore):
    """A subclass gives `tables`, the sink without form=log, and select() and execute()."""

    def outputs(self):
        return self.select("SELECT * FROM t ORDER BY shard, n, i")

    def assert_results(self, table, *arguments):
        lines = self.call("results", "--data", "data", "--format", "jsonl", *arguments).stdout
        wanted = comparable(map(json.loads, lines.splitlines()))
        found = comparable(self.select(f"SELECT * FROM {table}"))
        self.assertTrue(wanted)
        self.assertEqual((sorted(set(found) ^ set(wanted))[:4], len(found)), ([], len(wanted)))

    def run_job_with_splits_and_merges(self, sink):
        def feed():
            self.append("job.csv", *(
                f'a{random.randrange(6)},"b,{random.randrange(4)}",{random.randrange(30)},'
                f"{1_700_000_000_000 + 50 * i - random.randrange(3500)}"
                for i in range(self.fed, self.fed + 300)))
            self.fed += 300
            self.until(lambda status: status["records_applied"] >= self.fed)
        self.append("job.csv", "a,b,v,at")
        self.engine(sink, JOB)
        for change in ("split 0", "merge 3 1", "split 3", "merge 2 4"):
            feed()
            self.wait_for(lambda: self.ctl(*change.split()).returncode == 0)
        feed()
        self.process.kill()
        self.process.wait()

    def test_tables_equal_the_results_of_every_operator(self):
        self.sink = self.tables
        self.run_job_with_splits_and_merges(self.tables)
        self.finish(*JOB, "--sink", self.tables)
        self.assertTrue(self.select("SELECT a, late_record FROM t_late WHERE operator = 'visit'"))
        for again in (None, [], ["--from-checkpoints"]):
            if again is not None:
                self.execute("UPDATE t_total SET count = 0")
                self.resink(*again)
            for name in OPERATORS:
                self.assert_results(f"t_{name}", "--operator", name)

    def test_a_table_that_was_emptied_or_dropped_is_refused_until_resink(self):
        for damage in ("DELETE FROM t", "DROP TABLE t",
                       "DROP TABLE t; DROP TABLE foreshard_progress"):
            self.engine()
            self.delivered(300)
            self.execute(damage)
            self.feed(10)
            self.assert_refused(self.process, "foreshard resink")
            self.resink()
        self.complete()
        self.assert_each_once()

    def test_a_table_of_somebody_else_is_overwritten_only_by_force(self):
        self.execute("CREATE TABLE t (mine TEXT); INSERT INTO t VALUES ('x')")
        self.feed(300)
        self.assertIn("--force", self.complete(code=2).stderr)
        self.resink(code=2)
        self.assertEqual(self.select("SELECT * FROM t"), [{"mine": "x"}])
        self.resink("--force")
        self.complete()
        self.assert_each_once()

    def test_any_keys_names_and_times_find_their_place(self):
        long = random.randbytes(1800).hex()
        keys = ["'); DROP TABLE t; --", "\\xff", "\xc3\xa4", long + "a", long + "b"]
        self.append("odd.csv", f"k,at,v,V,{'w' * 70}",
                    *(f"{key},0001-01-01 00:00:00,1e308,0.1,\xfe" for key in keys * 2))
        self.finish("--source", "csv:odd.csv", "--key", "k", "--time", "at", "--sink", self.tables,
                    "--agg", f"count, sum(v), sum(V), last({'w' * 70})",
                    "--operator", "window:sliding?size=2d&every=1d")
        rows = self.select("SELECT * FROM t")
        self.assertEqual([(row["count"], float(row["sum(v)"]), row["sum(V)_"]) for row in rows],
                         [(2, float("inf"), 0.2)] * 2 * len(keys))
        self.assertLess({keys[0], "\xe4"}, {row["key"] for row in rows})

    def test_rows_of_a_join_and_of_a_script_are_appended(self):
        self.append("l.csv", "k,at,v", "a,1700000000000,1", "b,1700000000000,2")
        self.append("r.csv", "k,at,v", "a,1700000001000,3", "a,1700000002000,4")
        self.append("n.lua", 'columns = {{seen = 0/0}, {word = "w"}}',
                    "function apply(state, record, out) state.seen = 1; out(state) end")
        self.finish("--source", "l=csv:l.csv", "--source", "r=csv:r.csv", "--key", "k",
                    "--time", "at", "--operator", "pair=join?within=9s&kind=left&select=l.v,r.v",
                    "--operator", "own=lua:n.lua", "--sink", self.tables)
        self.assert_results("t_pair", "--operator", "pair")
        self.assertEqual(self.select("SELECT seen, word FROM t_own"),
                         [{"seen": 1, "word": "w"}] * 4)


class Sqlite(OfEveryFile, OfTables, SinkTest):
    tables = "sqlite:out.db?table=t"
    sink = tables + "&form=log"

    def connect(self):
        return contextlib.closing(sqlite3.connect(self.folder / "out.db", 60))

    def select(self, query):
        with self.connect() as database:
            database.row_factory = sqlite3.Row
            return list(map(dict, database.execute(query)))

    def execute(self, script):
        with self.connect() as database:
            database.executescript(script)

    def test_the_wal_shrinks_after_it_has_grown(self):
        self.engine()
        self.delivered()
        self.execute("CREATE TABLE ballast AS SELECT zeroblob(20000000)")
        wal = self.folder / "out.db-wal"
        self.wait_for(lambda: self.delivered() or wal.stat().st_size <= 8 << 20)

    def test_a_lock_is_waited_for(self):
        with self.connect() as other:
            self.outlast(lambda: other.execute("BEGIN IMMEDIATE"), other.rollback)

    def test_resink_makes_the_same_outputs_through_splits_and_merges(self):
        self.run_job_with_splits_and_merges(immediate(self.sink))
        at_the_kill = set(map(str, self.outputs()))
        self.resink()
        self.finish(*JOB, "--sink", immediate(self.sink))
        self.assertTrue(at_the_kill < set(map(str, self.outputs())))
        before = self.outputs()
        self.resink()
        self.assertTrue(self.outputs() == before)

    def test_a_removed_file_is_noticed_without_a_new_record(self):
        self.engine()
        self.delivered(300)
        self.assertIn("data directory", self.resink(code=5).stderr)
        self.delivered(300)
        self.stop(self.process)
        self.engine()
        self.delivered()
        (self.folder / "out.db").unlink()
        self.assert_refused(self.process, "foreshard resink")
        self.assertIn("foreshard resink", self.complete(code=3).stderr)
        self.resink()
        self.complete()
        self.assert_each_once()

    def test_after_retention_the_results_come_from_checkpoints(self):
        self.sink = self.tables
        self.engine(stream=[*STREAM, "--retain-bytes", "1", "--segment-bytes", "65536",
                            "--policy", "fixed:20"])
        self.delivered(2000)
        first = min((self.folder / "data/box").glob("*/*.seg"))
        self.wait_for(lambda: self.delivered(2000) or not first.exists())
        self.stop(self.process)
        self.assertIn("--from-checkpoints", self.resink(code=3).stderr)
        self.assert_results("t")
        self.execute("DROP TABLE t")
        self.resink("--from-checkpoints")
        self.feed(KEYS // 2)
        self.complete()
        self.assert_results("t")

    def test_a_key_in_several_shards_has_a_row_for_each(self):
        self.append("in.csv", *["hot,1"] * 1000)
        self.finish(*STREAM, "--routing", "class", "--sink", self.tables)
        self.assertEqual(self.select("SELECT sum(count) AS n, count(_shard) > 1 AS parts FROM t"),
                         [{"n": 1000, "parts": 1}])

    def test_words_that_make_no_sense_are_refused_without_their_password(self):
        for sink in ("sqlite:", "sqlite:a?tabel=t", "sqlite:a?table=a;b", "sqlite:a?form=x",
                     "sqlite:a?table=" + "t" * 58, "sqlite:in.csv", "csv:a?rotate=0",
                     "csv:a?rotate=5", "csv:a?compress=gzip", "csv:a?rotate=1h&compress=rar",
                     "postgres:password=sesame", "postgres:password=a sesame?table=t",
                     "postgres://u:a/sesame@h/d?table=t", "postgres://u:a?sesame@h/d",
                     "postgre://u:sesame@h/d", "kafka:h/a,b?sasl.password=sesame",
                     "kafka:h/t?password=sesame", "nats:u:sesame@h/a.*"):
            with self.subTest(sink):
                self.assertNotIn("sesame", self.finish(*STREAM, "--sink", sink, code=2).stderr)


class Postgresql(OfEveryServer, OfTables, SinkTest):
    @classmethod
    def setUpClass(cls):
        cls.server = Postgres(cls)
        cls.tables = f"postgres:{cls.server.conninfo}?table=t"
        cls.sink = cls.tables + "&form=log"

    def setUp(self):
        super().setUp()
        self.execute("SET client_min_messages=error; DROP SCHEMA public CASCADE;"
                     "CREATE SCHEMA public")

    def select(self, query):
        lines = self.server.sql(f"SELECT row_to_json(q) FROM ({query}) q").splitlines()
        return list(map(json.loads, lines))

    def execute(self, script):
        self.server.sql(script)

    def test_each_output_is_there_once_after_kills_of_the_server(self):
        self.survive(self.server.restart)

    def test_a_server_that_freezes_is_waited_for(self):
        self.addCleanup(self.server.send, signal.SIGCONT)
        self.outlast(lambda: self.server.send(signal.SIGSTOP),
                     lambda: self.server.send(signal.SIGCONT))

    def test_a_password_is_used_and_kept_nowhere(self):
        self.execute("CREATE USER ann SUPERUSER PASSWORD 'sesame'")
        self.feed(300)
        for password, code in (("sesame2", 2), ("sesame", 0)):
            self.sink = (f"postgres://ann:{password}@127.0.0.1:{self.server.port}/postgres"
                         "?sslmode=disable&table=t&form=log")
            done = self.complete(code)
            self.assert_secret("sesame", done.stdout, done.stderr)
        self.assert_each_once()

    def test_a_password_in_a_mistyped_address_is_kept_nowhere(self):
        server, conninfo = f"127.0.0.1:{self.server.port}", self.server.conninfo
        endings = (";password=sesame", ",Pwd=sesame", ",pasword=sesame", "?password=sesame",
                   ":sesame", "password=sesame", " dbname= password=sesame", " port=sesame",
                   " sslmode=disable;password=sesame", " options='-c password=sesame'",
                   " hostaddr=127.0.0.1 host=test:sesame@localhost")
        for address in (f"//test@{server}/postgres&password=sesame", f"//test;sesame@{server}",
                        f"//test%3Asesame@{server}", *(conninfo + end for end in endings)):
            with self.subTest(address):
                done = self.finish(*STREAM, "--sink", f"postgres:{address}?table=t", code=2)
                self.assert_secret("sesame", done.stdout, done.stderr)
        for rest in (["password=sesame?table=t"], ["password", "=", "sesame?table=t"]):
            done = self.finish(*STREAM, "--sink", *f"postgres:{conninfo}".split(), *rest, code=2)
            self.assert_secret("sesame", done.stdout, done.stderr)
        for line in ("sink = postgres:password=sesame", "sink postgres://u:sesame@localhost",
                     "sink = 'postgres:password='sesame'?table=t'"):
            (self.folder / "job.toml").write_text(f"[run]\n{line}\n")
            self.assertNotIn("sesame", self.finish(*STREAM, "--config=job.toml", code=2).stderr)

    def test_a_shortened_key_has_its_whole_value_in_the_same_row(self):
        def run(*keys):
            self.append("long.csv", *(f"{key},DE" for key in keys))
            self.finish("--source", "csv:long.csv", "--key", "url,$$", "--agg", "count",
                        "--sink", self.tables)
            return self.select("SELECT * FROM t ORDER BY count")
        long = random.randbytes(3000).hex()
        self.append("long.csv", "url,$$")
        self.assertNotIn("_whole_url", run("short")[0])
        self.assertEqual(run(long, long)[1]["_whole_url"], long)
        self.execute("ALTER TABLE t DROP _whole_url")  # as earlier versions left the table
        self.assertEqual([(row["_whole_url"], row["_whole_$$"], row["count"]) for row in run(long)],
                         [(None, None, 1), (long, None, 3)])

    def test_settings_hold_in_each_transaction_and_do_not_leak_through_a_pooler(self):
        settings = ("current_setting('idle_in_transaction_session_timeout') || ' ' || "
                    "current_setting('synchronous_commit')")
        pool = self.server.start_pooler(self)
        self.server.sql("SET synchronous_commit=off", pool)
        self.sink = f"postgres:{pool}?table=t&form=log"
        self.feed(1)
        self.complete()
        self.execute(f"ALTER TABLE t ADD seen text, ALTER seen SET DEFAULT {settings}")
        self.feed(1)
        self.complete()
        self.assertEqual(self.server.sql("SELECT max(seen) FROM t"), "10s on\n")
        self.assertEqual(self.server.sql(f"SELECT {settings}", pool), "0 off\n")

    def test_a_field_may_be_named_like_a_system_column(self):
        self.append("x.csv", "k,xmin,at", "a,b,1700000000")
        self.finish("--source", "csv:x.csv", "--key", "k", "--time", "at", "--sink", self.tables,
                    "--operator", "dedup?within=1m&select=xmin")
        self.assertEqual(self.select("SELECT xmin_ FROM t"), [{"xmin_": "b"}])

    def test_a_database_that_cannot_hold_every_text_is_refused(self):
        self.execute("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0")
        self.sink += "&dbname=latin"
        self.assertIn("-E UTF8", self.complete(code=2).stderr)

    def test_its_page_runs_as_printed(self):
        run_page(self, PAGES / "postgres.md", PG=self.server.conninfo)

    def test_its_appendix_runs_as_printed(self):
        run_page(self, APPENDIX / "postgres.md", PG=self.server.conninfo)


if __name__ == "__main__":
    main()
