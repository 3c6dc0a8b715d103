"""The Parquet sink, read by pyarrow, DuckDB and Polars. FORESHARD_KILLS is the number of kills."""
import collections
import datetime
import itertools
import os
import random
import re
import shutil
import signal
import time
import unittest
from decimal import Decimal

from handbook import run_page
from parquet_peers import (Lake, assert_folder, duck, needs_parquet, order_rows, orders, polars, pq,
                           read_folder, write_file)
from program import FLINK, ROOT, THOROUGH, ProgramTest
from s3_servers import SeaweedFs

KILLS = int(os.environ.get("FORESHARD_KILLS", 50 if THOROUGH else 5))
# Version 1 of a staging entry, with the row (1, 's1', 1) of copy_job().
STAGED_ENTRY = bytes.fromhex(
    "46535053010000009be27ab97917013e000000000000000000000000000000000000000000000000c37e266307d4"
    "8a370068e5cf8b0100000068e5cf8b0100000057000000666f7265736861726420310a73747265616d2034303032"
    "3234343334373036353433333739350a7772697465722031363931303533333135383631333937313435330a636f"
    "6d6d69747320320a73686172642e3420310a1c0000006e203120300a73686f7020313120300a746f74616c203120"
    "300a310a0000000000000000000000000300050100000000000000000302000000733105010000000000000000cd"
    "f83032")


def copy_job(options="", query="SELECT * FROM t", path="out"):
    return ("--query", "CREATE TABLE t WITH (path = 'in/*.parquet'); CREATE TABLE o WITH (path = "
            f"'{path}', format = 'parquet', partition_by = 'shop' {options});INSERT INTO o {query}")


@needs_parquet
class ParquetSink(ProgramTest):
    def setUp(self):
        super().setUp()
        self.out, self.sent = self.folder / "out", 0

    def send(self, count):
        write_file(self.folder / f"in/{self.sent}.parquet",
                   orders(range(self.sent, self.sent + count)), row_group_size=1000)
        self.sent += count

    def files(self):
        return sorted(self.out.rglob("*.parquet"))

    def entries(self):
        return sorted(self.folder.glob("_foreshard.out/0-*/0*"))

    def await_staged(self):
        self.wait_for(lambda: (status := self.status()) and status["sink"]["rows"] == self.sent)

    def start_with_abandoned_log(self, job):
        """Returns when the engine has published and moved it, as only the sink's writer does."""
        (self.out / "_foreshard/7").mkdir()
        (self.out / f"_foreshard/7/{1:020}").write_bytes(STAGED_ENTRY)
        engine = self.start(*job)
        self.wait_for(lambda: any(self.out.glob("*/*-p7-*.parquet")))
        self.wait_for(lambda: not any(name.startswith("0") and name != f"{4:020}"
                                      for name in os.listdir(self.out / "_foreshard/7")))
        return engine

    def run_with_kills(self, job, entries):
        """Each run gets new input, and is killed soon after its next few staging entries."""
        def newest():
            return max((int(str(name)[-20:]) for name in entries()), default=0)
        for _ in range(KILLS):
            self.send(3000)
            goal = newest() + random.randint(1, 3)
            engine = self.start(*job, "--rate", "15000")
            self.wait_for(lambda: newest() >= goal or engine.poll() is not None)
            time.sleep(random.uniform(0, 0.25))
            engine.kill()
            self.assertEqual(engine.wait(), -signal.SIGKILL)
        self.finish(*job)

    def test_kills_lose_and_repeat_nothing(self):
        self.run_with_kills(copy_job(", rotate = '20kB,100ms'"), self.entries)
        assert_folder(self, self.out, order_rows(self.sent))
        self.assertEqual(list(self.folder.glob("_foreshard.out/*/tmp*")), [])

    def test_kills_and_lost_replies_on_s3_lose_and_repeat_nothing(self):
        lake, puts = Lake(self), itertools.count(1)
        lake.loses_reply = lambda: next(puts) % 11 == 0
        job = copy_job(f", rotate = '20kB,100ms', {lake.options}", path="s3://bucket/out")
        self.run_with_kills(job, lambda: [key for key in list(lake.objects) if key[0] == "_"])
        lake.download(self.folder)
        assert_folder(self, self.out, order_rows(self.sent))

        lake.loses_reply = lambda: False
        self.call("resink", "--data", "data")
        shutil.rmtree(self.out)
        lake.download(self.folder)
        assert_folder(self, self.out, order_rows(self.sent))

    @unittest.skipUnless(shutil.which("weed"), "SeaweedFS is not on PATH")
    def test_rows_pass_through_a_real_s3_server(self):
        server = f", endpoint = 'http://127.0.0.1:{SeaweedFs(self).port}', region = 'us-east-1'"
        job = copy_job(server + ", rotate = '2MB', compress = 'none'", path="s3://bucket/a b")
        self.send(100_000)
        engine = self.start(*job)
        self.await_staged()
        engine.kill()
        engine.wait()
        self.send(100)
        self.finish(*job)
        self.call("run", "--data", "back", "--until-end", "--sink", "parquet:out", "--query",
                  f"CREATE TABLE t WITH (path = 's3://bucket/a b' {server}); SELECT * FROM t")
        assert_folder(self, self.out, order_rows(self.sent))

    def test_rows_are_confirmed_while_the_files_wait_to_roll(self):
        self.send(20_000)
        wide = "SELECT *, repeat('x', 1000) AS filler FROM t"
        engine = self.start(*copy_job(", rotate = '1h'", wide), "--shards", "1")
        self.await_staged()
        self.assertEqual(self.files(), [])
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.assertEqual((len(self.files()), len(self.entries())), (3, 1))
        assert_folder(self, self.out, order_rows(self.sent))

    def test_readers_open_the_folder_while_rows_are_staged(self):
        self.out.mkdir(0o750)
        self.send(10)
        job = copy_job(", rotate = '1h'")
        self.finish(*job)
        self.send(10)
        self.start(*job)
        self.wait_for(lambda: (status := self.status()) and status["sink"]["rows"] >= 10)
        assert_folder(self, self.out, order_rows(10))
        self.assertEqual(duck(f"SELECT count(*) FROM read_parquet('{self.out}')"), [(10,)])
        self.assertEqual((self.folder / "_foreshard.out").stat().st_mode, self.out.stat().st_mode)

    def test_a_lost_staging_folder_is_reported_and_a_deleted_sink_starts_anew(self):
        self.send(10)
        self.finish(*copy_job())
        (self.folder / "_foreshard.out").rename(self.folder / "away")
        self.assertRegex(self.finish(*copy_job(), code=None).stderr, "_foreshard.out/.* is missing")
        (self.folder / "away").rename(self.folder / "_foreshard.out")
        for name in "out", "data":
            shutil.rmtree(self.folder / name)
        self.finish(*copy_job())
        assert_folder(self, self.out, order_rows(10))

    def test_rows_are_staged_inside_until_the_sink_may_write_beside_its_folder(self):
        lake = Lake(self)
        for option, lake.writable in (", staging = 'inside'", ""), ("", "out/"), ("", ""):
            self.assertEqual([key for key in lake.objects if not key.startswith("out/")], [])
            self.send(10)
            done = self.finish(*copy_job(f", {lake.options}{option}", path="s3://bucket/out"))
            self.assertEqual("Polars needs the pattern" in done.stderr, bool(lake.writable))
        lake.download(self.folder)
        assert_folder(self, self.out, order_rows(30))

    def test_nested_values_are_typed_only_in_the_dialect_of_postgresql(self):
        item = {"price": Decimal("1.10"), "day": datetime.date(2026, 3, 1), "raw": b"\xff",
                "tags": ['a"\n', "", None], "paid": False, "rate": 1e-30}
        columns = {"n": [1, 2, 3], "item": [item, None, dict.fromkeys(item)],
                   "items": [[item, None], [], None], "grid": [[[1], [], None], None, [[2, None]]]}
        write_file(self.folder / "in/a.parquet", columns)
        query = "CREATE TABLE t WITH (path = 'in/a.parquet'); SELECT * FROM t"
        self.finish("--sink", "parquet:out", "--query", query)
        assert_folder(self, self.out, list(zip(*columns.values())), ", ".join(columns))
        shutil.rmtree(self.folder / "data")
        self.finish("--sink", "parquet:json", "--query", FLINK + query)
        self.assertEqual(read_folder(self.folder / "json", "n, grid")[0], (1, "[[1],[],null]"))

    def test_an_invalid_member_is_null_with_a_warning(self):
        self.append("a.jsonl", '{"r": {"N": 1e2, "d": 15e-1, "bad": 1.5}}')
        done = self.finish("--sink", "parquet:out", "--query", "SET dialect = 'postgresql'; CREATE "
                           "TABLE t (r ROW<n INT, d DECIMAL(5, 2), bad INT>) WITH (path = "
                           "'a.jsonl'); SELECT r FROM t")
        self.assertRegex(done.stderr, "column r: .* written as NULL")
        assert_folder(self, self.out, [({"n": 100, "d": Decimal("1.50"), "bad": None},)], "r")

    def test_types(self):
        wide = "-12345678901234567890.123456789012345678"
        moment = datetime.datetime(1969, 3, 1, 10, 0, 0, 1)
        cases = [("BOOLEAN", "true", True), ("BIGINT", 2**63 - 1, 2**63 - 1), ("DOUBLE", 0.1, 0.1),
                 ("DECIMAL(9, 2)", "-0.05", Decimal("-0.05")), ("NUMERIC", 12, Decimal(12)),
                 ("NUMERIC", "-0." + "6" * 20, Decimal("-0." + "6" * 17 + "7")),
                 ("DECIMAL(38, 18)", wide, Decimal(wide)), ("DATE", moment.date(), moment.date()),
                 ("TIMESTAMP_NTZ", moment, moment), ("TIME", moment.time(), moment.time()),
                 ("BYTEA", "\\x00ff", b"\0\xff"), ("JSON", "[1]", "[1]"), ("TEXT", '""', ""),
                 ("TEXT", "caf\xe9", "caf\ufffd"),
                 ("TIMESTAMPTZ", moment, moment.replace(tzinfo=datetime.timezone.utc))]
        self.append("a.csv", "n" + "".join(f",c{i}" for i in range(len(cases))),
                    "1" + "".join(f",{case[1]}" for case in cases), "2" + "," * len(cases))
        columns = "".join(f", c{i} {case[0]}" for i, case in enumerate(cases))
        done = self.finish("--sink", "parquet:out?compress=none", "--query", "CREATE TABLE t (n INT"
                           f"{columns}) WITH (path = 'a.csv', encoding = 'UTF-8'); SELECT * FROM t")
        self.assertEqual(re.findall(r"column (c\d+): .* like it are (\w+)", done.stderr),
                         [("c13", "written"), ("c5", "rounded")])
        self.assertEqual(polars.read_parquet(self.out).shape, (2, len(cases) + 1))
        expected = [(1, *(case[2] for case in cases)), (2, *[None] * len(cases))]
        self.assertEqual(sorted(zip(*pq.read_table(self.out).to_pydict().values())), expected)
        expected[0] = (*expected[0][:-1], moment)
        self.assertEqual(duck("SELECT * REPLACE (make_timestamp(epoch_us(c14)) AS c14) FROM "
                              f"'{self.out}/*.parquet' ORDER BY n"), expected)

    def test_any_text_can_name_a_partition_folder(self):
        shops = ["../up", "a=b c%20", "", "NULL", "Zürich", None]
        write_file(self.folder / "in/a.parquet", {"n": range(6), "shop": shops})
        self.finish(*copy_job())
        assert_folder(self, self.out, list(enumerate(shops)), "n, shop")

    def test_changes_add_up_to_the_result(self):
        job = copy_job(query="SELECT shop, count(*) AS n FROM t GROUP BY shop")
        for _ in range(2):
            self.send(30)
            self.finish(*job)
        net = collections.Counter()
        for change, *row in read_folder(self.out, "_op, shop, n"):
            net[tuple(row)] += {"insert": 1, "delete": -1}[change]
        self.assertEqual(net, collections.Counter((f"s{i}", 20) for i in range(3)))

    def test_a_job_made_of_flags_writes_its_key_and_results(self):
        self.append("a.csv", "k,v", "a,1.5")
        self.finish("--source", "csv:a.csv", "--key", "k", "--value", "v", "--sink", "parquet:out/")
        assert_folder(self, self.out, [("a", 1, 1.5)], "key, count, sum")

    def test_resink_and_reprocessing_replace_only_the_files_of_the_job(self):
        self.send(100)
        self.finish(*copy_job())
        self.files()[0].unlink()
        write_file(self.out / "shop=s9/theirs.parquet", {"n": [999], "total": [0]})
        self.assertIn("deletes 2 Parquet files", self.call("resink", "--data", "data").stderr)
        assert_folder(self, self.out, order_rows(100) + [(999, "s9", 0)])
        self.send(100)
        self.finish(*copy_job(query="SELECT * FROM t WHERE n >= 50"), "--reprocess")
        assert_folder(self, self.out, order_rows(200)[50:] + [(999, "s9", 0)])

    def test_lost_staging_entries_are_reported_until_resink(self):
        self.send(100)
        job = copy_job(", rotate = '1h'")
        engine = self.start(*job)
        self.await_staged()
        engine.kill()
        engine.wait()
        self.entries()[0].unlink()
        self.assertRegex(self.finish(*job, code=None).stderr, "02 is missing: .*foreshard resink")
        self.call("resink", "--data", "data")
        self.finish(*job)
        shutil.rmtree(self.out / "_foreshard")
        self.assertIn("foreshard resink", self.finish(*job, code=None).stderr)
        self.assertIn("resink --force", self.call("resink", "--data", "data", code=None).stderr)
        self.call("resink", "--data", "data", "--force")
        assert_folder(self, self.out, order_rows(100))

    def test_a_frozen_writer_adds_nothing_after_its_successor_has_trimmed_the_log(self):
        self.send(100)
        job = copy_job(", rotate = '100ms'")
        self.finish(*job)
        shutil.copytree(self.folder / "data", self.folder / "copy")
        frozen = self.start_with_abandoned_log(job)
        frozen.send_signal(signal.SIGSTOP)
        self.send(100)
        self.call("run", "--data", "copy", "--until-end", *job)
        self.send(100)
        frozen.send_signal(signal.SIGCONT)
        self.assertGreater(frozen.wait(120), 0)
        assert_folder(self, self.out, sorted(order_rows(200) + [(1, "s1", 1)]))

    def test_an_abandoned_log_of_version_1_is_published(self):
        self.send(1)
        self.finish(*copy_job())
        self.start_with_abandoned_log(copy_job())
        assert_folder(self, self.out, order_rows(2))

    def test_mistakes_are_refused(self):
        self.send(3)
        self.finish(*copy_job(path="taken"))
        self.append("file", "mine")
        for job, problem in (
                (copy_job(path="taken"), "another data directory"),
                (copy_job(path="file"), "a Parquet sink writes a folder"),
                (copy_job(path="in/out.parquet"), "would be read as input"),
                (copy_job(", compress = 'zip'"), "zstd, snappy, gzip or none"),
                (copy_job(", staging = 'above'"), "beside or inside"),
                (copy_job(", rotate = '2GB'"), "at most 1GiB"),
                (copy_job(query="SELECT n FROM t"), "there is no column 'shop'"),
                (copy_job(query="SELECT shop FROM t"), "names every column"),
                (copy_job(query="SELECT n, repeat(shop, 200) AS shop FROM t"), "is too long"),
                (copy_job(query="SELECT shop, repeat('9', 39)::DECIMAL(40, 0) AS d FROM t"),
                 "cast the column to TEXT")):
            with self.subTest(problem):
                shutil.rmtree(self.folder / "data", ignore_errors=True)
                self.assertIn(problem, self.finish(*job, code=2).stderr)
        self.assertEqual(self.read("file"), "mine\n")

    def test_the_manual_runs_as_printed(self):
        run_page(self, ROOT / "docs/reference/connectors/parquet.md")


if __name__ == "__main__":
    unittest.main()
