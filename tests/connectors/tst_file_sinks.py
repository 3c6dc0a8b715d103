"""jsonl: and csv: with rotation and compression, and `resink` of them."""
import csv
import gzip
import itertools
import json
import subprocess

from sinks import OfEveryFile, OfEverySink, SinkTest, main


def text_of(path):
    if path.suffix == ".zst":
        return subprocess.check_output(["zstd", "-dc", path], text=True)
    return gzip.decompress(path.read_bytes()).decode() if path.suffix == ".gz" else path.read_text()


class RotatedFiles(OfEveryFile, OfEverySink, SinkTest):
    sink = "jsonl:out.txt?rotate=10kB&compress=gzip"

    def closed(self):
        return sorted(self.folder.glob("out.0*"))

    def outputs(self):
        self.assertEqual(list(self.folder.glob(".out*")), [])
        self.assertTrue(self.closed())
        self.call("sink", "--verify", "out.txt")
        rows = []
        for path in [*self.closed(), self.folder / "out.txt"]:
            lines = text_of(path).splitlines()
            rows += csv.DictReader(lines) if self.sink.startswith("csv") else map(json.loads, lines)
            self.assertEqual(rows[-1]["i"], rows[-1]["of"])
        return rows

    def test_a_kill_at_any_step_of_a_rotation_costs_nothing(self):
        self.sink = "csv:out.txt?rotate=1kB&compress=zstd"
        sink = ("sink", "--listen", f"ipc://{self.folder}/sink", "--out", self.sink)
        engine = self.engine(f"zmq:ipc://{self.folder}/sink?mode=immediate")
        points = ("rename.before", "folder.sync.after")
        for point, passing in itertools.product(points, range(1, 7)):
            process = self.spawn(*sink, FORESHARD_CRASH_AT=f"{point}:{passing}")
            self.wait_for(lambda: self.feed(20) or process.poll() is not None)
            self.assertEqual(process.returncode, -9, self.read("said"))
        self.spawn(*sink)
        self.delivered()
        self.stop(engine)
        self.wait_for(lambda: not list(self.folder.glob(".out*")))  # a shutdown stops compressing
        self.stop(self.process)
        self.assert_each_once()
        self.assertEqual({path.suffix for path in self.closed()}, {".zst"})

    def test_time_closes_a_file_that_has_rows_and_it_may_be_taken_away(self):
        self.sink = "csv:out.txt?rotate=1GB,100ms"
        for number in (1, 2):
            self.engine()
            self.delivered()
            closed, = self.wait_for(self.closed)
            self.stop(self.process)
            self.assertEqual(self.closed(), [self.folder / f"out.00000{number}.txt"])
            self.assertIn("1 rows", self.call("sink", "--verify", closed).stdout)
            closed.unlink()

    def test_a_closed_file_of_another_sink_is_never_overwritten(self):
        self.append("out.000002.txt.gz", "mine")
        self.assertIn("would be overwritten", self.complete(code=2).stderr)
        self.assertIn("move such files", self.resink("--sink", self.sink, "--force", code=2).stderr)
        mine = (self.folder / "out.000002.txt.gz").rename(self.folder / "mine")
        self.engine()
        self.delivered()
        mine = mine.rename(self.folder / "out.000001.txt.gz")
        self.delivered(300)
        self.stop(self.process)
        self.assertIn("does not belong", self.read("said"))
        self.assertEqual(mine.read_text(), "mine\n")
        mine.unlink()
        self.complete()
        self.assert_each_once()

    def test_resink_removes_only_its_own_closed_files(self):
        for compress in ("", "&compress=gzip", "&compress=zstd"):
            self.sink = "csv:out.txt?rotate=1kB" + compress
            self.feed(200)
            self.complete()
        reused, dated = self.closed()[0], self.folder / "out.202601.txt"
        reused.rename(dated)
        reused.write_text("mine")
        self.resink("--force")
        self.assertEqual((self.closed(), dated.exists()), ([reused], True))

    def test_resink_writes_through_a_link(self):
        self.sink = "jsonl:link"
        (self.folder / "link").symlink_to("real")
        self.feed(10)
        self.complete()
        self.append("real", "edited")
        self.resink()
        self.assertTrue((self.folder / "link").is_symlink())
        self.assertEqual(self.read("real").count("\n"), 10)

    def test_a_removed_file_is_refused_until_resink_has_come_to_its_end(self):
        for _ in range(2):
            self.feed(1000)
            self.complete()
        for path in self.folder.glob("out.*"):
            path.unlink()
        self.assertIn("foreshard resink", self.complete(code=3).stderr)
        killed = self.spawn("resink", "--data", "data", "--sink", self.sink,
                            FORESHARD_CRASH_AT="rename.after:6")
        self.assertEqual(killed.wait(), -9)
        self.assertIn("did not finish", self.complete(code=3).stderr)
        self.assertIn("2000 outputs", self.resink("--sink", self.sink).stdout)
        self.feed(1000)
        self.complete()
        self.assert_each_once()


if __name__ == "__main__":
    main()
