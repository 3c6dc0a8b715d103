"""Parquet files that pyarrow and DuckDB have written, as a source."""
import datetime
import json
import random
import re
import shutil
import subprocess
import unittest
from decimal import Decimal
from uuid import UUID

from parquet_peers import Lake, duck, needs_parquet, order_rows, orders, pa, write_file
from program import PROGRAM, SANITIZED, SKIP_ERRORS, ProgramTest

TABLE = "CREATE TABLE t WITH (path = 'in', format = 'parquet');"
COUNT = "SELECT count(*) AS c, sum(n) AS s FROM t"


class WithoutTheModule(ProgramTest):
    def test_the_error_says_how_to_get_it(self):
        alone = shutil.copy(PROGRAM, self.folder)
        for i, flags in enumerate((["--source", "parquet:in", "--key", "k"],
                                   ["--query", TABLE + COUNT],
                                   ["--source", "synth:mixed?count=1", "--sink", "parquet:out"])):
            done = subprocess.run([alone, "run", "--data", f"d{i}", "--until-end", *flags],
                                  cwd=self.folder, capture_output=True, text=True, timeout=120)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn("install the package foreshard-parquet, or run `./dev parquet`",
                          done.stderr)


@needs_parquet
class ParquetSource(ProgramTest):
    maxDiff = None

    def write(self, name, columns, **options):
        write_file(self.folder / "in" / name, columns, **options)

    def query(self, sql, *flags):
        self.finish("--query", sql, *flags)
        return self.results()[1:]

    def fresh(self, sql, *flags):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        return self.query(sql, *flags)

    def test_names_that_differ_only_in_case_are_not_merged(self):
        self.write("a.parquet", {"a": [1], "A": [2]})
        refused = self.finish("--query", TABLE + "SELECT * FROM t", code=2)
        self.assertIn("has two columns named A", refused.stderr)

    def applied(self):
        return (self.status() or {}).get("records_applied")

    def assert_counted(self, count):
        self.assertEqual(self.results()[1:], [[str(count), str(sum(range(count)))]])

    def assert_columns(self, expected):
        """Both directly and through the JSON copy of each row."""
        for table in TABLE, TABLE.replace(")", ", copy_rows = 'true')"):
            empty, full = sorted(self.fresh(table + "SELECT * FROM t"))
            self.assertEqual((full, empty), (list(expected), [""] * len(full)))

    def test_types_of_pyarrow(self):
        moment = datetime.datetime(1969, 12, 31, 23, 59, 58, 123456)
        wide = "-12345678901234567890.123456789012345678"
        nested = pa.struct({"at": pa.date32(), "items": pa.list_(pa.decimal128(5, 2))})
        cases = [
            (pa.bool_(), False, "false"), (pa.int8(), -7, "-7"),
            (pa.int64(), 2**63 - 1, str(2**63 - 1)), (pa.uint64(), 2**64 - 1, str(2**64 - 1)),
            (pa.float32(), 0.1, "0.1"), (pa.float64(), -12.5, "-12.5"),
            (pa.float64(), 0.1 + 0.2, "0.30000000000000004"), (pa.float64(), 100.0, "100"),
            (pa.decimal128(9, 2), Decimal("-0.05"), "-0.05"),
            (pa.decimal128(38, 18), Decimal(wide), wide),
            (pa.decimal256(60, 0), 10**50, str(10**50)),
            (pa.date32(), datetime.date(9999, 12, 31), "9999-12-31"),
            (pa.timestamp("us", "UTC"), moment, "1969-12-31T23:59:58.123456Z"),
            (pa.timestamp("ms", "Asia/Tokyo"), 1500, "1970-01-01T00:00:01.500Z"),
            (pa.timestamp("ns"), 1_000_001_999, "1970-01-01T00:00:01.000001"),
            (pa.time64("us"), moment.time(), "23:59:58.123456"),
            (pa.duration("ms"), 90_500, "00:01:30.500"),
            (pa.string(), 'a,"b"\n\0c', 'a,"b"\n\0c'), (pa.large_string(), "large", "large"),
            (pa.string_view(), "more than twelve bytes", "more than twelve bytes"),
            (pa.dictionary(pa.int8(), pa.string()), "word", "word"),
            (pa.binary(), b"\0\xff", "\\x00ff"), (pa.null(), None, ""),
            (pa.large_list(pa.list_(pa.int32())), [[1, None], [], None], "[[1,null],[],null]"),
            (pa.map_(pa.int32(), pa.string()), [(1, "x")], '{"1":"x"}'),
            (nested, {"at": moment.date(), "items": [Decimal("1.10")]},
             '{"at":"1969-12-31","items":[1.10]}')]
        # A NUL sends the whole row through the JSON parser.
        for some in cases, [case for case in cases if "\0" not in case[2]]:
            self.write("a.parquet", {f"c{i}": pa.array([None, value], kind)
                                     for i, (kind, value, _) in enumerate(some)})
            self.assert_columns([case[2] for case in some])

    def test_types_of_duckdb(self):
        uuid = "123e4567-e89b-12d3-a456-426614174000"
        cases = {"1.5::DECIMAL(4, 1)": "1.5", "-1.25::DECIMAL(18, 3)": "-1.250",
                 "12.4::DECIMAL(38, 18)": "12.400000000000000000", f"'{uuid}'::UUID": uuid,
                 "TIMESTAMPTZ '2026-03-01 10:00:00.000001+02'": "2026-03-01T08:00:00.000001Z",
                 "TIMESTAMP '0001-01-01 00:00:00'": "0001-01-01T00:00:00.000",
                 "TIME '01:02:03'": "01:02:03", "DATE '2026-03-01'": "2026-03-01",
                 "'{\"a\":\n1}'::JSON": '{"a": 1}',
                 "[{'k': MAP {'x': [true]}}]": '[{"k":{"x":[true]}}]'}
        (self.folder / "in").mkdir()
        columns = ", ".join(f"if(i = 0, {value}, NULL) c{n}" for n, value in enumerate(cases))
        duck(f"COPY (SELECT {columns} FROM range(2) t(i)) TO '{self.folder}/in/a.parquet'")
        self.assert_columns(cases.values())

    def test_numbers_of_every_length_keep_their_value(self):
        chance = random.Random(1)
        numbers = sorted({sign * n for power in range(18) for sign in (1, -1) for n in (
            10**power, 10**power - 1, *(chance.randrange(10**power) for _ in range(30)))})
        columns = {f"d{scale}": [Decimal(n).scaleb(-scale) for n in numbers]
                   for scale in (0, 2, 7, 8, 18)} | {"f": [n / 1000 for n in numbers]}
        self.write("a.parquet", columns)
        rows = sorted((*map(Decimal, row[:-1]), float(row[-1]))
                      for row in self.query(TABLE + "SELECT * FROM t"))
        for row, expected in zip(rows, zip(*columns.values()), strict=True):
            self.assertEqual(row, expected)

    def test_declared_columns_reach_into_nested_values(self):
        self.write("a.parquet", {"Who": [{"name": f"u{n % 2}"} for n in range(9000)],
                                 "sizes": [[n] * (n % 3) for n in range(9000)]}, row_group_size=700)
        rows = self.query("CREATE TABLE t (who JSON, sizes BIGINT[]) WITH (path = 'in/a.parquet');"
                          "SELECT who ->> 'name' AS name, sum(sizes[2]) AS s FROM t GROUP BY 1")
        self.assertEqual(rows, [["u0", str(sum(range(2, 9000, 6)))],
                                ["u1", str(sum(range(5, 9000, 6)))]])

    def test_nested_values_have_their_types(self):
        for name, price in ("a", "1.10"), ("b", "2.205"):
            self.write(f"{name}.parquet", {"item": [{"price": Decimal(price)}], "ns": [[9, 10]]})
        self.assertEqual(self.query(TABLE + "SELECT sum(item.price) p, sum(ns[2]) n, "
                                    "max(item ->> 'price') j, max(ns[1] / ns[2]) q FROM t"),
                         [["3.305", "20", "2.205", "0"]])

    def test_binary_values_are_strings_unless_they_are_declared_as_bytes(self):
        word = "Zürich".encode()
        self.write("a.parquet", {"S": [word], "b": [b"a"], "n": [b"12"], "e": [b""], "h": [b"\xff"],
                                 "l": [[{"w": word}]], "j": [b'{"k": 1}'], "u": [bytes(16)]})
        for copies in "false", "true":
            rows = self.fresh(
                "CREATE TABLE t (s TEXT, b BYTEA, n INT, e TEXT, h TEXT, l ARRAY<ROW<w TEXT>>, "
                f"j JSON, u UUID) WITH (path = 'in/a.parquet', copy_rows = '{copies}'); SELECT b, "
                "n, h, j ->> 'k' AS k, u FROM t WHERE s = 'Zürich' AND l[1].w = s AND e = ''")
            self.assertEqual(rows, [["\\x61", "12", "\\xff", "1", str(UUID(int=0))]])

    def test_int96_is_an_instant_if_the_footer_says_so(self):
        late = datetime.datetime(2026, 3, 1, 23, 30)
        for n, (zone, keys) in enumerate(((None, {"org.apache.spark.version": "3.5.1"}),
                                          ("UTC", None), (None, None))):
            table = pa.table({"n": [n], "ts": pa.array([late], pa.timestamp("us", zone))},
                             metadata=keys)
            self.write(f"{n}.parquet", table, use_deprecated_int96_timestamps=True)
        rows = self.query(f"SET time_zone = 'Europe/Berlin'; {TABLE} SELECT n, ts::date d FROM t")
        self.assertEqual(rows, [["0", "2026-03-02"], ["1", "2026-03-02"], ["2", "2026-03-01"]])

    def test_a_later_file_is_not_rounded_to_the_inferred_scale(self):
        def write(name, rows):
            self.write(name, {"d": [Decimal(row[0]) for row in rows],
                              "l": [[{"p": Decimal(row[1])}] for row in rows]})
        write("a.parquet", [("1.10", "1.10")])
        job = SKIP_ERRORS + TABLE + "SELECT sum(d) AS d, sum(l[1].p) AS p FROM t"
        self.query(job)
        write("b.parquet", [("0.0049", "1"), ("1", "0.0049"), ("2.5000", "2.5000")])
        self.assertEqual(self.query(job), [["3.60", "3.60"]])
        self.assertRegex(self.call("rejects", "--data", "data").stdout,
                         "(?s)column d: '0.0049' .* inferred.*column l: .* inferred")
        self.assertEqual(self.query(job, "--reprocess"), [["4.6049", "4.6049"]])

    def test_infinite_values_are_read_as_in_a_changelog_in_the_dialect_of_postgresql(self):
        (self.folder / "in").mkdir()
        duck("COPY (SELECT 'NaN'::DOUBLE a, '-inf'::FLOAT b, 'infinity'::DATE c, "
             f"'-infinity'::TIMESTAMPTZ d) TO '{self.folder}/in/a.parquet'")
        done = self.finish("--query", f"{SKIP_ERRORS} {TABLE} SELECT * FROM t")
        self.assertIn("NaN or infinity in table t", done.stderr)
        self.assertEqual(self.results()[1:], [["", "", "9999-12-31", "0001-01-01T00:00:00.000Z"]])

    def test_large_rows_are_rejected_in_bounded_memory(self):
        notes = pa.DictionaryArray.from_arrays([0] * 3000 + [1] * 400 + [0], ["a", "x" * 2**21])
        for keeps_dictionary in False, True:
            self.write("a.parquet", {"note": notes}, store_schema=keeps_dictionary,
                       dictionary_pagesize_limit=2**23)
            shutil.rmtree(self.folder / "data", ignore_errors=True)
            engine = self.start("--query", SKIP_ERRORS + TABLE + "SELECT count(note) AS c FROM t")
            self.wait_for(lambda: self.applied() == 3001)
            peak = re.search(r"VmHWM:\s*(\d+)", self.read(f"/proc/{engine.pid}/status"))
            engine.terminate()
            engine.wait()
            self.assertEqual(self.results()[1:], [["3001"]])
            if not SANITIZED:
                self.assertLess(int(peak[1]), 700_000)

    def test_a_row_beyond_the_memory_budget_fails_its_file(self):
        notes = pa.DictionaryArray.from_arrays([0] * 400, ["x" * 2**20])
        self.write("a.parquet", {"notes": pa.ListArray.from_arrays([0, 400], notes)},
                   store_schema=False, dictionary_pagesize_limit=2**23)
        done = self.finish("--query", TABLE + "SELECT count(notes) AS c FROM t", code=None)
        self.assertGreater(done.returncode, 0)
        self.assertIn("a.parquet has a page or a row that is too large", done.stderr)

    def test_reprocessing_with_a_higher_limit_reads_a_large_row(self):
        self.write("a.parquet", {"notes": [["a"], ["x" * 2**19] * 3]})
        job = SKIP_ERRORS + TABLE + "SELECT count(notes) AS c FROM t"
        self.assertIn("--record-max", self.finish("--query", job, code=None).stderr)
        self.assertEqual(self.results()[1:], [["1"]])
        self.assertEqual(self.query(job, "--reprocess", "--record-max", "4MiB"), [["2"]])

    def test_markers_are_skipped_and_other_differences_from_the_folder_are_reported(self):
        self.write("k=1/a.parquet", {"n": [0, 1]})
        self.write("k=1/b.parquet.gzip", {"n": [7]})
        for name in "k=1_$folder$", "k=2":
            self.append("in/" + name)
        self.assertIn("b.parquet.gzip are skipped", self.finish("--query", TABLE + COUNT).stderr)
        self.assert_counted(2)
        self.write("k=1/rewritten.parquet", {"n": [2, 1, 0]})
        (self.folder / "in/k=1/a.parquet").unlink()
        self.assertIn("a.parquet was deleted after", self.finish("--query", TABLE + COUNT).stderr)

    def test_partition_folders_are_columns_and_patterns_select_files(self):
        duck("COPY (SELECT i n, DATE '2026-03-01' + (i % 2)::INT AS day, ['a/b c', NULL][i // 2 + "
             f"1] shop FROM range(4) t(i)) TO '{self.folder}/in' (FORMAT parquet, PARTITION_BY "
             "(day, shop))")
        self.write("_temporary/x.parquet", {"n": [9]})
        self.append("in/README.md", "no data")
        self.assertEqual(self.query(TABLE + "SELECT n, day + 1 AS d, coalesce(shop, '-') s FROM t"),
                         [["0", "2026-03-02", "a/b c"], ["1", "2026-03-03", "a/b c"],
                          ["2", "2026-03-02", "-"], ["3", "2026-03-03", "-"]])
        for pattern, total in ("in/**/*.parquet", "6"), ("in/day=*-0?/shop=a*", "1"):
            self.assertEqual(self.fresh(TABLE.replace("'in'", repr(pattern)) + COUNT)[0][1], total)

    def test_a_copied_or_compacted_file_stops_the_job(self):
        self.write("a.parquet", {"n": range(100)})
        self.write("b.parquet", {"n": [*range(50), *range(100, 150)]})
        self.finish("--query", TABLE + COUNT)
        for rows in range(100), range(200):
            self.write("c.parquet", {"n": rows})
            self.assertRegex(self.finish("--query", TABLE + COUNT, code=5).stderr,
                             "c.parquet repeats rows of .*a.parquet")
        (self.folder / "in/a.parquet").unlink()
        self.finish("--query", TABLE + COUNT, code=5)
        self.assertEqual(self.results()[1][0], "200")

    def test_files_may_lack_a_used_column_only_on_request(self):
        self.write("a.parquet", {"n": pa.array([1], pa.int32())})
        self.write("b.parquet", {"note": ["new"], "n": [Decimal("2.5")]})
        self.write("c.parquet", {"n": pa.array([], pa.int32())})
        wrong = "CREATE TABLE t (notes TEXT) WITH (path = 'in/*.parquet'); SELECT * FROM t"
        self.assertIn("no Parquet file has the column 'notes'",
                      self.finish("--query", wrong, code=2).stderr)
        self.assertRegex(self.finish("--query", TABLE + "SELECT * FROM t", code=2).stderr,
                         "a.parquet has no column 'note'.*union_by_name")
        union = TABLE.replace("'in'", "'in', union_by_name = 'true'")
        self.assertEqual(self.fresh(union + "SELECT * FROM t"), [["1.0", ""], ["2.5", "new"]])

    def test_damaged_files_get_a_clear_error_and_lose_nothing(self):
        self.write("a.parquet", orders(range(100)))
        self.write("b.parquet", orders(range(100, 200)), write_page_checksum=True)
        path = self.folder / "in/b.parquet"
        whole = path.read_bytes()
        for content, problem in ((whole[:-9], "is truncated"), (b"", "is truncated"),
                                 (b"n,shop\n1,a\n2,b\n", "is not a Parquet file"),
                                 (whole[:100] + bytes(20) + whole[120:], "is damaged"),
                                 (whole[:-300] + whole[-8:], "is damaged")):
            path.write_bytes(content)
            done = self.finish("--query", TABLE + COUNT, code=None)
            self.assertGreater(done.returncode, 0)
            self.assertIn(f"in/b.parquet {problem}", done.stderr)
        path.write_bytes(whole)
        self.query(TABLE + COUNT)
        self.assert_counted(200)

    def test_a_live_job_waits_for_an_unfinished_file_and_reads_the_others(self):
        self.write("a.parquet", orders(range(10)))
        whole = (self.folder / "in/a.parquet").read_bytes()
        (self.folder / "in/a.parquet").write_bytes(whole[:50])
        self.write("b.parquet", orders(range(10, 30)))
        engine = self.start("--query", TABLE + COUNT)
        self.wait_for(lambda: "a.parquet is truncated" in json.dumps(self.status()))
        self.write("new/c.parquet", orders(range(30, 35)))
        (self.folder / "in/a.parquet").write_bytes(whole)
        self.wait_for(lambda: self.applied() == 35)
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.assert_counted(35)

    def test_touched_renamed_and_deleted_files_count_once_and_a_replaced_one_is_refused(self):
        for i in range(40):
            self.write(f"{i}.parquet", orders([i]))
        self.query(TABLE + COUNT)
        (self.folder / "in/0.parquet").touch()
        (self.folder / "in/1.parquet").rename(self.folder / "in/one.parquet")
        (self.folder / "in/2.parquet").unlink()
        self.write("3.parquet", orders([40]))
        self.assertIn("3.parquet was replaced",
                      self.finish("--query", TABLE + COUNT, code=None).stderr)
        (self.folder / "in/3.parquet").rename(self.folder / "in/three.parquet")
        self.query(TABLE + COUNT)
        self.assert_counted(41)

    def test_files_are_merged_by_event_time_through_a_kill_and_reprocessing(self):
        for i in range(70):
            times = pa.array(range(i, 14_000, 70), pa.timestamp("ms"))
            self.write(f"shop={i}/a.parquet", {"ts": times, "v": [2] * 200},
                       use_deprecated_int96_timestamps=i % 2 == 0)
        job = ("CREATE TABLE t (ts TIMESTAMP, v INT, WATERMARK FOR ts AS ts) WITH (path = "
               "'in/*/*.parquet'); SELECT window_start, {} AS c FROM tumble(t, ts, INTERVAL '1' "
               "SECOND) GROUP BY window_start, window_end")
        engine = self.start("--query", job.format("count(*)"), "--rate", "3000")
        self.wait_for(self.applied)
        engine.kill()
        engine.wait()
        self.assertEqual([row[1] for row in self.query(job.format("count(*)"))], ["1000"] * 14)
        self.assertEqual([row[1] for row in self.query(job.format("sum(v)"), "--reprocess")],
                         ["2000"] * 14)

    def test_an_inferred_local_time_stays_local_in_the_zone_of_the_job(self):
        self.write("a.parquet", {"ts": [datetime.datetime(2026, 3, 1, hour) for hour in (0, 23)]})
        rows = self.query(
            "SET time_zone = 'Europe/Berlin'; CREATE TABLE t (WATERMARK FOR ts AS ts) WITH (path = "
            "'in/a.parquet'); SELECT window_start, count(*) AS c FROM tumble(t, ts, INTERVAL '1' "
            "DAY) GROUP BY window_start, window_end")
        self.assertEqual(rows, [["2026-03-01T00:00:00.000", "2"]])

    def test_reprocessing_and_rebuild_read_the_files_again_unless_rows_were_copied(self):
        other = "SELECT sum(total) AS s FROM t"
        expected = [[str(sum(row[2] for row in order_rows(6000)))]]
        self.write("a.parquet", orders(range(10)))
        self.write("b.parquet", orders(range(10, 6000)), row_group_size=1000)
        self.query(TABLE + COUNT)
        self.assertEqual(self.query(TABLE + other, "--reprocess"), expected)
        lines = self.call("rebuild", "--data", "data").stdout.splitlines()
        self.assertTrue([tuple(json.loads(line).values()) for line in lines] == order_rows(6000))
        (self.folder / "in/a.parquet").unlink()
        self.assertIn("a.parquet was deleted or replaced",
                      self.finish("--query", TABLE + COUNT, "--reprocess", code=None).stderr)
        self.assertEqual(self.results()[1:], expected)

        copying = TABLE.replace(")", ", copy_rows = 'true')")
        self.write("a.parquet", orders(range(10)))
        self.fresh(copying + COUNT)
        (self.folder / "in/a.parquet").unlink()
        self.assertEqual(self.query(copying + other, "--reprocess"), expected)

    def test_a_join_with_csv_names_a_rejected_row(self):
        self.write("a.parquet", {"n": ["1", "oops", "3"], "shop": ["a", "a", "b"]})
        self.append("shops.csv", "shop,city", "a,Oslo", "b,Rome")
        job = (SKIP_ERRORS + "CREATE TABLE s WITH (path = 'shops.csv');"
               "CREATE TABLE t (n INT, shop TEXT) WITH (path = 'in/a.parquet');"
               "SELECT {}, city FROM t JOIN s USING (shop)")
        self.assertEqual(self.query(job.format("n")), [["1", "Oslo"], ["3", "Rome"]])
        self.assertIn("'oops' is not a valid INT", self.call("rejects", "--data", "data").stdout)
        self.assertEqual(self.query(job.format("n * 2 AS m"), "--reprocess"),
                         [["2", "Oslo"], ["6", "Rome"]])

    def test_flags_give_the_results_of_csv(self):
        self.write("a.parquet", orders(range(500)))
        self.append("a.csv", "n,shop,total", *("%d,%s,%d" % row for row in order_rows(500)))
        results = []
        for source in "csv:a.csv", "parquet:in":
            self.finish("--source", source, "--key", "shop", "--value", "total", "--where", "n > 9")
            results.append(self.results())
            shutil.rmtree(self.folder / "data")
        self.assertEqual(len(results[0]), 4)
        self.assertEqual(*results)

    def test_s3_sends_only_the_used_columns_and_an_outage_loses_nothing(self):
        lake = Lake(self)
        self.write("k=a b/a.parquet",
                   {"n": range(2000), "blob": [random.randbytes(4000) for _ in range(2000)]})
        lake.upload(self.folder / "in")
        engine = self.start(
            "--query", f"CREATE TABLE t WITH (path = 's3://bucket/in', {lake.options}); {COUNT}")
        self.wait_for(lambda: self.applied() == 2000)
        self.assertLess(lake.bytes_sent, 1_000_000)
        lake.away()
        self.wait_for(lambda: "no reply" in json.dumps(self.status()))
        for i in range(60):
            self.write(f"{i}.parquet", {"n": [2000 + i]})
        lake.upload(self.folder / "in")
        lake.back()
        self.wait_for(lambda: self.applied() == 2060)
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.assert_counted(2060)

    def test_a_restore_keeps_a_table_whose_input_s3_has_lost(self):
        lake = Lake(self)
        self.append("job.sql", f"""CREATE TABLE t WITH (path = 's3://bucket/in', {lake.options});
            CREATE TABLE o WITH (connector = 'sqlite', path = 'out.db');
            CREATE MATERIALIZED VIEW v AS SELECT n, count(*) AS c FROM t GROUP BY n;
            INSERT INTO o SELECT * FROM v""")
        for n in range(3):
            self.write(f"{n}.parquet", {"n": [n]})
            lake.upload(self.folder / "in")
            self.finish("--sql", "job.sql")
            if n == 0:
                self.call("backup", "--data", "data", "--to", "b")
        restore = "restore", "--from", "b", "--sql", "job.sql", "--resink", "--data"

        lost = lake.objects.pop("in/1.parquet")
        self.assertIn("lacks input that the sink reflects",
                      self.call(*restore, "second", code=3).stderr)

        lake.objects["in/1.parquet"] = lost
        del lake.objects["in/0.parquet"]
        self.call(*restore, "third")


if __name__ == "__main__":
    unittest.main()
