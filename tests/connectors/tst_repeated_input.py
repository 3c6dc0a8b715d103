"""Files that would count twice or not at all stop the job, and other files do not."""
import gzip
import os
import shutil
import time
import unittest

from counting import CountingTest, rows
from walkthrough import stop_clusters

TABLE = "CREATE TABLE t (k TEXT, v INT, unused INT) WITH (path = 'in/*'{}, format = 'csv');"
SUMS = "SELECT k, sum(v) FROM t GROUP BY k"


class Copies(CountingTest):
    def read_first(self, count, *flags):
        for name in "in", "data":
            shutil.rmtree(self.folder / name, ignore_errors=True)
        self.write("in/first", "k,v\n" + rows("a", count))
        self.count("csv:in", *flags)

    def assert_stops(self, text, count, *flags):
        self.write("in/second", text)
        self.assertRegex(self.count("csv:in", *flags, code=5).stderr,
                         "in/second repeats rows of .*in/first.*--allow-copies")
        os.remove(self.folder / "in/second")
        self.assert_once(count)

    def test_a_copy_is_named_whatever_its_header_line_ends_and_compression(self):
        for count in 3, 20_000:
            self.read_first(count)
            body = rows("a", count)
            for text in ("k,v\n" + body, "K,V\n" + body, gzip.compress(f"k,v\n{body}".encode()),
                         "k,v\n" + body + "more,1\n", "k,v\n" + rows("a", count - 1),
                         f"k,v\n{body}".replace("\n", "\r\n")):
                self.assert_stops(text, count)

    def test_a_copy_of_a_deleted_file_is_named(self):
        for count in 1, 3, 20_000:
            self.read_first(count)
            self.write("kept", self.read("in/first"))
            os.remove(self.folder / "in/first")
            self.assert_stops(self.read("kept"), count)
            self.assert_stops(self.read("kept").replace("\n", "\r\n"), count)

    def test_a_rotated_copy_with_an_unknown_name_is_named(self):
        self.read_first(3, "--follow")
        self.write("in/first", "k,v\n")
        self.assert_stops("k,v\n" + rows("a", 4), 3, "--follow")

    def test_a_file_that_is_saved_again_is_noticed_also_with_follow(self):
        self.read_first(3, "--follow")
        for text in "K,v\n" + rows("a", 3), self.read("in/first").replace("\n", "\r\n"):
            self.write("in/first", text)
            self.assertIn("first was edited", self.count("csv:in", "--follow", code=5).stderr)
        self.write("in/first", "k,v\n" + rows("a", 4))
        self.count("csv:in", "--follow")
        self.assert_once(4)

    def test_files_that_share_only_a_part_are_read(self):
        texts = ["", "", "x,1\n", "x,1\na,1\n", "x,1\nb,1\n", "y,1\nb,1\n", "b,1\n"]
        for number, text in enumerate(texts):
            self.write(f"in/part{number}x", "k,v\n" + text)
            self.count("csv:in")
        self.assertEqual(self.sums(), {"x": 3, "y": 1, "a": 1, "b": 3})

    def test_copies_are_read_on_request_without_reprocessing(self):
        self.write("in/first", "k,v\na,1\n")
        self.finish("--query", TABLE.format("") + SUMS)
        self.write("in/second", "k,v\na,1\n")
        self.finish("--query", TABLE.format("") + SUMS, code=5)
        self.finish("--query", TABLE.format(", allow_copies = 'true'") + SUMS)
        self.assertEqual(self.sums(), {"a": 2})

    def test_a_later_file_needs_the_used_columns(self):
        self.write("in/first", "k,v\na,1\n")
        self.finish("--query", TABLE.format("") + SUMS)
        self.write("in/second", "k,amount\nb,1\n")
        self.assertRegex(self.finish("--query", TABLE.format("") + SUMS, code=2).stderr,
                         "in/second.*'v' not found.*union_by_name")
        self.finish("--query", TABLE.format(", union_by_name = 'true'") + SUMS)
        self.assertEqual(self.results()[1:], [["a", "1"], ["b", ""]])


class Edits(CountingTest):
    def test_no_other_partition_reads_a_file_again_whose_header_was_edited(self):
        self.addCleanup(stop_clusters, self)
        names = [f"in/part{letter}" for letter in "abcdef"]
        for name in names:
            self.write(name, "k,v\n" + rows(name, 2))
        self.write("job.sql", TABLE.format("").replace(", unused INT", "")
                   + "CREATE MATERIALIZED VIEW copied AS SELECT * FROM t")
        self.call("start", "--data", "c", "--sql", "job.sql", "--machines", 1, "--partitions", 3)

        def read_rows():
            return self.call("results", "--data", "c", code=None).stdout.split()[1:]
        self.wait_for(lambda: len(read_rows()) == 12)
        for name in names:
            self.write(name, "K", "r+b")
        self.wait_for(lambda: "was edited" in self.call("status", "--data", "c", code=None).stdout)

        for name in names:
            self.write(name, "k", "r+b")
            self.write(name, f"last{name},1\n", "ab")
        found = self.wait_for(lambda: str(now := read_rows()).count("last") == 6 and now)
        self.assertEqual((len(found), len(set(found))), (18, 18))

    def test_an_edit_beyond_256_mib_is_noticed(self):
        self.write("in", "k,v,note\n")
        for _ in range(27):
            self.write("in", f"a,1,{'x' * 99_995}\n" * 100, "ab")
        self.count("csv:in")
        with open(self.folder / "in", "r+b") as file:
            file.seek(-1_000_000, os.SEEK_END)
            file.write(b"b")
        self.assertIn("has changed since it was read", self.count("csv:in", code=5).stderr)


class LastRow(CountingTest):
    def age(self, name):
        os.utime(self.folder / name, (time.time() - 3600,) * 2)

    def test_it_is_read_when_the_writer_has_left_and_must_not_continue(self):
        for source in "csv:in/a", "csv:in":
            shutil.rmtree(self.folder / "data", ignore_errors=True)
            self.write("in/a", "k,v\na,1\nb,7")
            with open(self.folder / "in/a", "ab"):
                self.age("in/a")
                engine = self.start(*self.flags(source))
                self.wait_applied(1)
                time.sleep(0.5)
                self.assertEqual(self.status()["records_applied"], 1)
            self.wait_applied(2)
            self.write("in/a", "c,2\n", "ab")
            self.assertEqual(engine.wait(60), 2)
            self.write("in/a", "k,v\na,1\nb,7\nc,2\n", "r+b")
            self.count(source)
            self.assertEqual((self.sums(), self.rejects()), ({"a": 1, "b": 7, "c": 2}, []))

    def test_a_recent_one_may_still_be_completed(self):
        self.write("in", "k,v\na,1\nb,7")
        engine = self.start(*self.flags("csv:in"))
        self.wait_applied(1)
        time.sleep(0.5)
        self.write("in", "5\n", "ab")
        self.wait_applied(2)
        self.stop(engine)
        self.assertEqual(self.sums(), {"a": 1, "b": 75})

    def test_the_only_line_and_that_of_a_whole_compressed_file_are_read(self):
        self.write("in/a", '{"k": "a", "v": 1}')
        self.write("in/b", gzip.compress(b'{"k": "b", "v": 1}\n{"k": "c", "v": 1}'))
        self.write("in/c", gzip.compress(b'{"k": "d", "v": 1}\n{"k": "e", "v": 1}')[:-8])
        for name in "abc":
            self.age("in/" + name)
        engine = self.start(*self.flags("jsonl:in"))
        self.wait_applied(4)
        self.stop(engine)
        self.assertEqual(self.sums(), dict.fromkeys("abcd", 1))


if __name__ == "__main__":
    unittest.main()
