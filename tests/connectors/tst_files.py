"""Files as they live: many of them, rotated, cut, replaced, moved. FORESHARD_ROTATIONS=500 for more."""
import gzip
import os
import random
import re
import shutil
import subprocess
import time
import unittest

from counting import CountingTest, rows
from program import PROGRAM

ROTATIONS = int(os.environ.get("FORESHARD_ROTATIONS", 40))
SEED = int(os.environ.get("FORESHARD_SEED", 1))


class Files(CountingTest):
    def table(self, name, prefix, count):
        self.write(name, "k,v\n" + rows(prefix, count))

    def move(self, old, new):
        os.rename(self.folder / old, self.folder / new)

    def test_a_replaced_file_is_reported_before_the_job_fails(self):
        self.table("in.csv", "a", 1)
        self.table("new.csv", "b", 2)
        with open(self.folder / "log", "w") as log, subprocess.Popen(
                [PROGRAM, "run", "--data", "data", "--source", "csv:in.csv", "--key", "k",
                 "--predictor", "off", "--listen", self.endpoint], cwd=self.folder, stderr=log):
            self.wait_for(lambda: (self.status() or {}).get("records_applied"))
            self.move("new.csv", "in.csv")
        self.assertRegex(self.read("log"), "(?s)in.csv was renamed.*now refers to a different file")

    def test_many_files_are_read_in_order_and_once(self):
        for i in range(300):
            self.table(f"in/part{i}.csv", f"f{i}-", 1)
        self.table("in/.hidden.csv", "hidden", 1)
        os.symlink("part1.csv", self.folder / "in/same.csv")
        self.count("csv:in/*.csv")
        self.assertEqual(re.findall(r"f(\d+)", self.rebuilt()), [str(i) for i in range(300)])
        self.write("in/part7.csv", "more,1\n", "ab")
        self.move("in/part8.csv", "in/renamed.csv")
        os.remove(self.folder / "in/part9.csv")
        self.write("in/other.csv", gzip.compress(b"v,k\n1,packed"))
        self.count("csv:in/*.csv")
        self.assert_once(302)
        self.assertEqual(self.rejects(), [])
        for ledger in self.folder.glob("data/source.files.*"):
            ledger.unlink()
        self.count("csv:in/*.csv", code=4)

    def test_order_by_time_and_files_with_the_same_rows(self):
        for name, prefix, changed in (("a", "new", 3), ("b", "old", 1), ("c", "old", 2)):
            self.table(f"in/{name}", prefix, 1)
            os.utime(self.folder / "in" / name, (changed, changed))
        self.count("csv:in", "--file-order", "time", "--allow-copies")
        self.assertEqual(re.findall("old|new", self.rebuilt()), ["old", "old", "new"])

    def test_file_that_only_begins_like_the_one_beside_it_is_no_copy(self):
        self.write("in/stock.csv", "k,v\n" + rows("item", 5000) + "now,1\n")
        self.write("in/stock-2026-03-01.csv", "k,v\n" + rows("item", 5000) + rows("old", 5000))
        self.count("csv:in/*.csv")
        self.assertEqual(sum(self.sums().values()), 15_001)

    def test_numbered_copy_that_the_pattern_matches_is_gone_on_in(self):
        self.table("in/app.log", "a", 2)
        self.count("csv:in", "--follow")
        self.write("in/app-1.log.gz", gzip.compress(b"k,v\n" + rows("a", 3).encode()))
        os.remove(self.folder / "in/app.log")
        self.table("in/app.log", "b", 1)
        self.count("csv:in", "--follow")
        self.assert_once(4)

    def test_closed_files_of_the_sink_are_not_among_the_source(self):
        self.write("in/a.gz", gzip.compress(b"k,v\na,1\n"))
        done = self.count("csv:in/*.gz", "--sink", "csv:in/o.csv?rotate=1kB&compress=gzip", code=2)
        self.assertIn("among the source's files", done.stderr)

    def test_pattern_that_matches_nothing_or_the_sink_is_refused(self):
        self.assertIn("no file matches", self.count("csv:*.csv", code=1).stderr)
        self.count("csv:*.csv", "--sink", "csv:out.csv", code=2)

    def test_single_file_is_followed_from_where_it_stood(self):
        self.table("a.csv.3", "history", 5)
        self.table("a.csv", "old", 20)
        self.count("csv:a.csv")
        self.write("a.csv", "unread,1\n", "ab")
        self.move("a.csv", "a.csv.2")
        self.table("a.csv.1", "between", 9)
        self.table("a.csv", "new", 40)
        self.assertIn("--follow", self.count("csv:a.csv", code=5).stderr)
        self.assertIn("a.csv.3 was skipped", self.count("csv:a.csv", "--follow").stderr)
        self.assert_once(70)

    def test_file_that_is_edited_or_shortened_is_not_read_twice(self):
        self.table("a.csv", "a", 30_000)
        whole = self.read("a.csv")
        self.count("csv:a.csv", "--follow")
        for text in (whole.replace("a9000,1", "a9000,2"), whole[:-900]):
            self.write("a.csv", text)
            self.assertIn("edited or truncated", self.count("csv:a.csv", "--follow", code=5).stderr)
        self.write("a.csv", whole + "more,1\n")
        self.count("csv:a.csv", "--follow")
        self.assert_once(30_001)

    def test_copy_that_lacks_the_last_rows_is_not_read_again(self):
        self.table("a.csv", "a", 20)
        self.count("csv:a.csv", "--follow")
        self.table("a.csv.1", "a", 18)
        self.write("a.csv", bytes(500) + b"k,v\nbehind a hole,1\n")
        self.count("csv:a.csv", "--follow")
        self.assert_once(21)
        self.assertEqual(self.reasons(), [(22, "lost-input")])

    def test_writer_of_a_removed_file_is_heard_out_and_a_link_is_followed(self):
        self.table("real/one", "a", 3)
        os.symlink("real/one", self.folder / "current")
        engine = self.start(*self.flags("csv:current", "--follow"))
        self.wait_applied(3)
        with open(self.folder / "real/one", "a") as writer:
            self.table("real/two", "b", 3)
            os.symlink("real/two", self.folder / "next")
            self.move("next", "current")
            os.remove(self.folder / "real/one")
            writer.write("late,1\ntorn,1")
        self.wait_until(lambda status: status["source"]["records_rejected"] == 1)
        self.stop(engine)
        self.count("csv:current", "--follow")
        self.assert_once(7)
        self.assertEqual(self.reasons(), [(6, "torn-row")])

    def test_file_with_other_columns_stops_the_run_until_it_is_corrected(self):
        engine = self.start(*self.flags("csv:in/", "--follow"))
        self.wait_until(lambda status: "no file matches" in status["problem"])
        self.table("in/a", "a", 2)
        self.wait_applied(2)
        self.write("in/b", "other,columns\n1,2\n")
        self.assertEqual(engine.wait(60), 2)
        self.assertIn("in/b", self.count("csv:in/", "--follow", code=2).stderr)
        self.table("in/b", "b", 2)
        self.count("csv:in/", "--follow")
        self.assert_once(4)

    def test_fifo_outlives_its_writers_and_the_engine(self):
        os.mkfifo(self.folder / "pipe")
        for life in range(2):
            engine = self.start(*self.flags("csv:pipe", "--follow"))
            for writer in (2 * life, 2 * life + 1):
                self.write("pipe", "k,v\n" + rows(f"w{writer}-", 3) + "torn,1")
                self.wait_until(lambda status: status["source"]["records_rejected"] > writer % 2)
            self.stop(engine)
        self.assert_once(12)

    def test_source_under_another_name(self):
        self.table("in/a.csv", "a", 3)
        for name in ("in/a.csv", "./in//a.csv", self.folder / "in/a.csv"):
            self.count(f"csv:{name}")
        self.move("in/a.csv", "b.csv")
        self.table("other.csv", "other", 9)
        self.assertIn("--adopt-source", self.count("csv:b.csv", code=2).stderr)
        self.count("csv:other.csv", "--adopt-source", code=5)
        self.count("csv:b.csv", "--adopt-source")
        self.write("b.csv", "more,1\n", "ab")
        self.count("csv:b.csv")
        self.assert_once(4)

    def test_followed_file_is_adopted_under_another_name(self):
        self.table("a.csv", "a", 3)
        self.count("csv:a.csv", "--follow")
        self.table("b.csv", "a", 3)
        os.remove(self.folder / "a.csv")
        self.count("csv:b.csv", "--follow", "--adopt-source")
        self.count("csv:b.csv", "--follow")
        self.assert_once(3)

    def test_name_that_leads_nowhere_or_elsewhere_is_refused(self):
        self.table("in/a.csv", "a", 3)
        self.count("csv:in/")
        self.move("in", "away")
        self.count("csv:in/", code=1)
        self.table("other/a.csv", "b", 3)
        os.symlink("other", self.folder / "in")
        self.count("csv:in/", code=5)
        self.count("csv:in/", "--adopt-source")
        self.assert_once(6)

    def test_rotated_names_count_from_the_first_start_on(self):
        self.write("a.csv", "")
        self.count("csv:a.csv", "--follow")
        for name in ("a.1.csv", "a-2026-03-01.csv", "a.csv.1.old", "a.csv-20260301", "a-2.csv"):
            self.table(name, name, 1)
        self.count("csv:a.csv", "--follow")
        self.write("a.1.csv.gz", gzip.compress(self.read("a.1.csv").encode()))
        self.write("a.1.csv", random.Random(1).randbytes(50_000))  # as shred does
        self.count("csv:a.csv", "--follow")
        self.assert_once(4)

    def test_bare_header_is_not_taken_for_an_earlier_generation(self):
        self.table("in/a.csv.1", "a", 3)
        self.table("in/a.csv", "b", 0)
        self.count("csv:in", "--follow")
        self.write("in/a.csv.2.gz", gzip.compress(self.read("in/a.csv.1").encode()))
        os.remove(self.folder / "in/a.csv.1")
        self.write("in/a.csv", "")
        self.count("csv:in", "--follow")
        self.assert_once(3)

    def test_file_that_an_empty_one_has_replaced_is_named(self):
        self.table("a.csv", "a", 1)
        self.count("csv:a.csv", "--follow")
        self.write("new", "")
        self.move("new", "a.csv")
        self.count("csv:a.csv", "--follow")
        self.assertEqual(self.reasons(), [(3, "lost-input")])

    def test_new_file_that_begins_with_all_of_an_old_one_counts_whole(self):
        self.table("d1/a.csv", "a", 1)
        self.count("csv:d?/a.csv", "--follow")
        self.table("d2/a.csv", "a", 2)
        shutil.rmtree(self.folder / "d1")
        self.count("csv:d?/a.csv", "--follow")
        self.write("d2/a.csv.1.gz", gzip.compress(self.read("d2/a.csv").encode()))
        time.sleep(0.05)  # times of files go in steps of some milliseconds
        self.table("new", "a", 3)
        self.move("new", "d2/a.csv")
        self.count("csv:d?/a.csv", "--follow")
        self.assertEqual(self.sums(), {"a0": 3, "a1": 2, "a2": 1})

    def test_folder_that_was_copied_elsewhere_is_adopted(self):
        self.table("in/a.csv", "a", 3)
        self.count("csv:in")
        shutil.copytree(self.folder / "in", self.folder / "new")
        self.table("new/b.csv", "b", 3)
        self.count("csv:new", "--adopt-source")
        self.assert_once(6)


class Rotations(CountingTest):
    """Generation g of the log has the rows "g-0,1", "g-1,1"..."""

    def grow(self):
        for _ in range(self.chance.randint(1, 5)):
            count = self.chance.choice((1, 20, 1500))
            text = rows(f"{len(self.written) - 1}-", count, self.written[-1])
            cut = self.chance.randrange(len(text))
            for piece in (text[:cut], text[cut:]):
                self.write(self.log, piece, "ab")
                time.sleep(self.chance.random() / 200)
            self.written[-1] += count

    def keep_and_rotate(self, copy):
        old = sorted((int(path.suffixes[1][1:]), path) for path in self.log.parent.glob("a.csv.*"))
        for number, path in reversed(old):
            path.rename(path.with_name(path.name.replace(str(number), str(number + 1))))
        first = self.log.with_name("a.csv.1")
        (shutil.copyfile if copy else os.rename)(self.log, first)
        time.sleep(self.chance.random() / 100)
        self.write(self.log, "k,v\n")
        if self.chance.random() < 0.3:
            self.write(f"{first}.gz", gzip.compress(first.read_bytes(), 1))
            time.sleep(self.chance.random() / 100)
            first.unlink()

    def destroy(self, replace):
        # Of a file that came and went unseen, nobody can say anything.
        self.wait_applied(1)
        key = f"{len(self.written) - 1}-0"
        self.wait_for(lambda: self.call("locate", "--data", "data", "--key", key,
                                        code=None).returncode == 0)
        self.destroyed.add(len(self.written) - 1)
        self.maybe_kill(0.5)
        self.grow()
        self.write("new" if replace else self.log, "k,v\n")
        if replace:
            os.rename(self.folder / "new", self.log)

    def maybe_kill(self, chance):
        if self.chance.random() < chance and self.engine:
            self.assertIsNone(self.engine.poll())
            self.engine.kill()
            self.engine.wait()
            self.engine = None
            self.kills += 1

    def rotate_at_random(self, source):
        self.chance, self.log = random.Random(SEED), self.folder / "log/a.csv"
        self.written, self.destroyed, self.kills = [0], set(), 0
        self.write(self.log, "k,v\n")
        self.grow()
        flags = self.flags(source, "--follow")
        self.engine = self.start(*flags)
        self.wait_applied(1)
        for _ in range(ROTATIONS // 2):
            destroys = self.chance.random() < 0.25
            if not self.engine and (destroys or self.chance.random() < 0.6):
                self.engine = self.start(*flags)
            self.grow()
            (self.destroy if destroys else self.keep_and_rotate)(self.chance.random() < 0.5)
            self.written.append(0)
            self.maybe_kill(0.2)
        self.maybe_kill(1)
        self.finish(*flags)
        self.check()

    def check(self):
        sums = self.sums()
        self.assertEqual(set(sums.values()), {1})
        named = self.reasons()
        self.assertLessEqual({reason for _, reason in named}, {"lost-input"})
        self.assertLessEqual(len(named), len(self.destroyed))
        lost = 0
        for generation, written in enumerate(self.written):
            read = 0
            while sums.pop(f"{generation}-{read}", None):
                read += 1
            if read != written:
                self.assertIn(generation, self.destroyed)
                named.remove((read + 2, "lost-input"))
                lost += written - read
        self.assertEqual(sums, {})
        print(f"{len(self.written) - 1} rotations, {len(self.destroyed)} without a copy, "
              f"{self.kills} kills, {sum(self.written)} rows, {lost} destroyed unread and named")

    def test_one_name(self):
        self.rotate_at_random("csv:log/a.csv")

    def test_whole_folder(self):
        self.rotate_at_random("csv:log")


if __name__ == "__main__":
    unittest.main()
