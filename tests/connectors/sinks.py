"""What the tests of all sinks share: a stream, a checker of its outputs, and kills."""
import collections
import os
import random
import signal
import subprocess
import sys
import time
import unittest

from program import PROGRAM, ROOT, THOROUGH, ProgramTest

KILLS = int(os.environ.get("FORESHARD_KILLS", 3 if THOROUGH else 2))
PAGES = ROOT / "docs/reference/connectors"
APPENDIX = ROOT / "docs/appendix/connectors"
KEYS = 101
STREAM = ("--source", "csv:in.csv", "--key", "k", "--value", "v", "--shards", "4", "--nodes", "2")


def main(lanes=3):
    """The tests mostly wait, so they run side by side, unless some are asked for by name."""
    if sys.argv[1:] not in ([], ["-v"]):
        unittest.main()
    suites = unittest.defaultTestLoader.loadTestsFromName("__main__")
    names = [test.id().removeprefix("__main__.") for suite in suites for test in suite]
    runs = [subprocess.Popen([sys.executable, "-B", *sys.argv, *names[lane::lanes]],
                             stderr=subprocess.PIPE) for lane in range(min(lanes, len(names)))]
    for run in runs:
        sys.stderr.buffer.write(run.communicate()[1])
    sys.exit(any(run.returncode for run in runs))


def immediate(sink):
    return sink + ("&" if "?" in sink else "?") + "mode=immediate"


class SinkTest(ProgramTest):
    """A subclass sets `sink`, and gives what it holds as outputs(): dictionaries, in its order."""

    def setUp(self):
        super().setUp()
        self.fed = 0
        self.append("in.csv", "k,v")

    def feed(self, count):
        """A record's value is its offset; the header has 0."""
        offsets = range(self.fed + 1, self.fed + 1 + count)
        self.append("in.csv", *(f"k{i % KEYS},{i}" for i in offsets))
        self.fed += count

    def spawn(self, *arguments, **variables):
        with open(self.folder / "said", "a") as said:
            self.process = subprocess.Popen([PROGRAM, *arguments], cwd=self.folder, stderr=said,
                                            env={**os.environ, **variables})
        self.addCleanup(self.process.wait)
        self.addCleanup(self.process.kill)
        return self.process

    def engine(self, sink=None, stream=STREAM):
        return self.spawn("run", "--data", "data", "--predictor", "off", "--listen", self.endpoint,
                          *stream, "--sink", sink or immediate(self.sink))

    def complete(self, code=0):
        return self.finish(*STREAM, "--sink", immediate(self.sink), code=code)

    def resink(self, *arguments, code=0):
        if "--sink" not in arguments and isinstance(self, OfEveryServer):
            arguments += ("--sink", self.sink)
        return self.call("resink", "--data", "data", *arguments, code=code)

    def retry(self, *arguments, code=0):
        """Of values with a $ in front."""
        return self.call("retry", "--rejects", "--data", "data", "--let", "v=ltrim(v,'$')",
                         *arguments, code=code)

    def until(self, condition):
        def holds():
            self.assertIsNone(self.process.poll(), self.read("said"))
            return (status := self.status()) and condition(status)
        try:
            self.wait_for(holds)
        except AssertionError as failure:
            failure.add_note(self.read("said")[-3000:])
            raise

    def delivered(self, count=1):
        """Returns when the sink has confirmed so many more records, and all before."""
        self.feed(count)
        self.until(lambda s: s["records_applied"] == self.fed and s["sink"]["caught_up"])

    def stop(self, process):
        process.terminate()
        self.assertEqual(process.wait(60), 0, self.read("said"))

    def assert_refused(self, process, words):
        self.assertGreater(process.wait(60), 0)
        self.assertIn(words, self.read("said"))
        self.assertNotIn("foreshard: running:", self.read("said"))

    def assert_each_once(self, gone=()):
        rows = [*gone, *self.outputs()]
        offsets = collections.Counter(int(row["offset"]) for row in rows)
        wrong = [(i, offsets[i]) for i in range(1, self.fed + 1) if offsets[i] != 1]
        self.assertEqual(wrong[:5], [])
        self.assertEqual(len({(row["shard"], row["n"], row["i"]) for row in rows}), self.fed)
        counts, sums = collections.Counter(), collections.Counter()
        for row in rows:
            key = f"k{int(row['offset']) % KEYS}"
            counts[key] += 1
            sums[key] += int(row["offset"])
            self.assertEqual((row["key"], int(row["count"]), float(row["sum"])),
                             (key, counts[key], sums[key]))

    def kill_often(self, kill_and_start):
        """Mostly while rows are on their way; now and then while the last kill is being mended."""
        for kill in range(KILLS):
            if kill % 4 != 3:
                self.delivered()
            for _ in range(random.randint(1, 10)):
                self.feed(100)
                time.sleep(random.uniform(0, 0.01))
            kill_and_start()
        self.delivered()

    def replace(self, start):
        self.process.kill()
        self.assertEqual(self.process.wait(), -9, self.read("said"))
        start()

    def survive(self, kill_and_start):
        self.engine()
        self.kill_often(kill_and_start)
        self.stop(self.process)
        self.assert_each_once()

    def outlast(self, leave, come_back):
        """It is said that the server is away; the engine ends without it, and starts without it."""
        self.engine()
        self.delivered(300)
        leave()
        self.feed(300)
        self.until(lambda status: "is not accepting rows" in status["sink"]["problem"])
        self.wait_for(lambda: "is not accepting rows" in self.read("said"))
        self.stop(self.process)
        self.engine()
        self.until(lambda status: status["sink"]["problem"])
        come_back()
        self.delivered()
        self.stop(self.process)
        self.assert_each_once()

    def assert_secret(self, secret, *texts):
        self.assertNotIn(secret, "".join(texts))
        for path in (self.folder / "data").rglob("*"):
            self.assertFalse(path.is_file() and secret.encode() in path.read_bytes(), path)


class OfEverySink:
    def test_added_as_a_second_sink_it_gets_each_output_once_through_kills(self):
        first = (*STREAM, "--sink", immediate("jsonl:first.txt"))
        self.feed(300)
        self.finish(*first)
        killed = self.spawn("run", "--data", "data", *first, "--sink", immediate(self.sink),
                            FORESHARD_CRASH_AT="change.sink.filled:1")
        self.assertEqual(killed.wait(60), -9, self.read("said"))
        self.engine(stream=first)
        self.kill_often(lambda: self.replace(lambda: self.engine(stream=first)))
        self.stop(self.process)
        self.assert_each_once()
        self.assertEqual(len(self.read("first.txt").splitlines()), self.fed)

    def test_reprocessing_replaces_its_rows_unless_it_is_a_broker(self):
        is_broker = self.sink.startswith(("kafka:", "nats:"))
        sink = ("--sink", self.sink)
        self.feed(300)
        self.finish(*STREAM[:4], "--agg", "avg(v)", *STREAM[6:], *(() if is_broker else sink))
        self.feed(100)
        self.finish(*STREAM, *sink, "--reprocess")
        if is_broker:
            self.assertIn("take them back",
                          self.finish(*STREAM, *sink, "--reprocess", code=2).stderr)
        self.assert_each_once()

    def test_each_output_is_there_once_after_kills_of_the_engine(self):
        self.survive(lambda: self.replace(self.engine))

    def test_each_output_is_there_once_after_kills_of_the_sink_process(self):
        def start():
            self.spawn("sink", "--listen", f"ipc://{self.folder}/sink", "--out", self.sink)
        engine = self.engine(immediate(f"zmq:ipc://{self.folder}/sink"))
        start()
        self.kill_often(lambda: self.replace(start))
        self.stop(engine)
        self.stop(self.process)
        self.assert_each_once()


class OfEveryFile:
    def test_it_is_found_from_any_folder_and_may_move(self):
        self.feed(300)
        self.append("in.csv", "k0,$1")
        self.complete()
        other = self.folder / "other"
        other.mkdir()
        for words, said in ((["resink"], rb"foreshard: rewriting sink \S+ deletes .*\n"),
                            (["retry", "--rejects", "--let", "v=ltrim(v,'$')"], b"")):
            done = subprocess.run([PROGRAM, *words, "--data", "../data"], cwd=other,
                                  capture_output=True)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stderr, rb"\A" + said + rb"\Z")
        self.sink = self.sink.replace(":", f":{self.folder}/")
        self.complete()
        self.sink = self.sink.replace("/out.", "/other/out.")
        self.assertIn("was created with", self.complete(code=2).stderr)
        self.assertEqual(list(other.iterdir()), [])
        for path in self.folder.glob("out.*"):
            path.rename(other / path.name)
        self.complete()
        self.assertRegex(self.resink().stdout, "301 outputs.*:other/out")


class OfEveryServer:
    def test_its_address_may_change_and_is_never_taken_from_the_directory(self):
        self.feed(100)
        self.complete()
        self.feed(100)
        self.append("in.csv", "k0,$1")
        self.sink = self.sink.replace("127.0.0.1", "localhost")
        self.complete()
        self.assert_each_once()
        for done in (self.call("resink", "--data", "data", code=2), self.retry(code=2)):
            self.assertIn("--sink is missing", done.stderr)


class OfEveryStore(OfEverySink):
    def test_a_stranger_is_refused_and_a_successor_fences_the_writer(self):
        def run(data, code):
            return self.call("run", "--data", data, "--predictor", "off", "--until-end", *STREAM,
                             "--sink", immediate(self.sink), code=code)
        self.feed(300)
        self.complete()
        zombie = self.engine()
        self.delivered()
        zombie.send_signal(signal.SIGSTOP)  # an older copy would be refused
        os.waitpid(zombie.pid, os.WUNTRACED)
        subprocess.run(["cp", "-a", "data", "copy"], cwd=self.folder, check=True)
        zombie.send_signal(signal.SIGCONT)
        self.assertRegex(run("other", 2).stderr, "another data directory.*resink")
        self.assertIsNone(zombie.poll())
        run("copy", 0)
        self.assert_refused(zombie, "another writer has taken it over")
        self.assert_each_once()
