"""Producers of three makes push into the real program: every line is there once, and in order."""
import os
import random
import subprocess
import threading
import time
import unittest

from program import PROGRAM, ROOT, ProgramTest

KILLS = int(os.environ.get("FORESHARD_KILLS", 4))
ROWS = int(os.environ.get("FORESHARD_ROWS", 30_000))
EXAMPLES = ROOT / "resources/examples"
PYTHON = ("/usr/bin/python3", "-B")  # the one that has pyzmq
# Sends the message of each line that it reads, and prints the answer.
BY_HAND = """
import sys, zmq
from producer import *
socket = zmq.Context().socket(zmq.DEALER)
socket.connect(sys.argv[1])
for line in sys.stdin:
    socket.send(eval(line))
    try:
        print(*decode_answer(socket.recv()))
    except ValueError as refusal:
        print(refusal)
"""


def row(who, n):
    return b'{"who":%d,"n":%d}\n' % (who, n)


def chunk(producer, n, lines):
    return f"encode_chunk({producer}, {n}, {n}, {lines!r})"


def by_hand(door, *messages):
    return subprocess.run([*PYTHON, "-c", BY_HAND, door], cwd=EXAMPLES, check=True,
                          input="\n".join(messages), stdout=subprocess.PIPE, text=True,
                          timeout=60).stdout.splitlines()


class Producers(ProgramTest):
    def setUp(self):
        super().setUp()
        self.door = f"ipc://{self.folder}/in"
        self.enough = threading.Event()
        self.addCleanup(self.enough.set)
        self.written = {}

    def engine(self, *more):
        return self.start("--source", f"zmq:{self.door}", "--key", "who", "--value", "n",
                          "--shards", "4", "--nodes", "2", *more)

    def feed(self, who, pipe):
        """A trickle until it is enough, and then what is left of its share of the rows."""
        n = 0
        with pipe:
            while not self.enough.wait(0.01) or n < ROWS / 3:
                pipe.write(b"".join(row(who, i) for i in range(n, n + 50)))
                pipe.flush()
                self.written[who] = n = n + 50

    def start_producers(self):
        commands = [(PROGRAM, "produce", "--patience", "0", "--to", f"zmq:{self.door}", "-"),
                    (PROGRAM.with_name("example_producer"), self.door),
                    (*PYTHON, EXAMPLES / "producer.py", self.door)]
        producers = [subprocess.Popen(command, stdin=subprocess.PIPE) for command in commands]
        for who, producer in enumerate(producers):
            self.addCleanup(producer.wait)
            self.addCleanup(producer.kill)
            threading.Thread(target=self.feed, args=(who, producer.stdin), daemon=True).start()
        return producers

    def stop(self, engine):
        engine.terminate()
        self.assertEqual(engine.wait(60), 0)

    def test_every_line_is_there_once_through_kills(self):
        producers = self.start_producers()
        chance = random.Random(16)
        for kill in range(KILLS):
            # At a rate, batches end inside chunks.
            engine = self.engine("--rate", "max" if kill % 2 else "3000")
            self.wait_for(lambda: (self.status() or {}).get("records_in"))
            time.sleep(chance.random() * 0.3)
            engine.kill()
            engine.wait()
        engine = self.engine()
        self.enough.set()
        self.assertEqual([producer.wait(500) for producer in producers], [0, 0, 0])
        self.stop(engine)
        seen = dict.fromkeys(self.written, 0)
        with subprocess.Popen([PROGRAM, "rebuild", "--data", self.folder / "data"],
                              stdout=subprocess.PIPE) as stream:
            for line in stream.stdout:
                who = int(line[7:8])
                self.assertEqual(line, row(who, seen[who]))
                seen[who] += 1
        self.assertEqual(seen, self.written)
        self.assertEqual({int(one[0]): (int(one[1]), int(one[2])) for one in self.results()[1:]},
                         {who: (n, n * (n - 1) // 2) for who, n in seen.items()})

    def test_chunks_of_many_producers_are_recognised_after_a_kill(self):
        chunks = [chunk(who, 1, b"".join(row(key, 1) for key in range(8))) for who in range(1, 301)]
        engine = self.engine()
        self.assertEqual([one.split()[0] for one in by_hand(self.door, *chunks)], ["1"] * 300)
        engine.kill()
        engine.wait()
        engine = self.engine()
        self.assertEqual(by_hand(self.door, *chunks), ["1 65536"] * 300)
        self.stop(engine)
        self.assertEqual([one[1] for one in self.results()[1:]], ["300"] * 8)

    def test_what_is_no_chunk_is_refused_with_the_reason(self):
        self.engine()
        good = chunk(7, 1, row(0, 0))
        cases = {repr(row(0, 0)): "not a valid chunk", "b''": "not a valid chunk", good + "[:-1] + b'x'": "checksum",
                 chunk(7, 1, b"half"): "line break", chunk(7, 0, row(0, 0)): "count from 1",
                 good: "1 65536", chunk(7, 0, b""): "1 0"}
        for wanted, answer in zip(cases.values(), by_hand(self.door, *cases), strict=True):
            self.assertIn(wanted, answer)

    def test_examples_are_short(self):
        for name in "producer.cpp", "producer.py":
            self.assertLessEqual((EXAMPLES / name).read_text().count("\n"), 200)

    def test_a_compressed_file_is_not_sent_as_lines(self):
        self.append("lines.jsonl", "{}")
        subprocess.run(["gzip", "lines.jsonl"], cwd=self.folder, check=True)
        done = self.call("produce", "--to", f"zmq:ipc://{self.folder}/nobody", "lines.jsonl.gz",
                         code=2)
        self.assertIn("gzip", done.stderr)

    def test_a_slow_producer_gives_up_too(self):
        self.append("slow.jsonl", *["{}"] * 10_000)
        done = self.call("produce", "--to", f"zmq:ipc://{self.folder}/nobody", "--rate", 20,
                         "--patience", 0.5, "slow.jsonl", code=1)
        self.assertIn("may also have been ingested", done.stderr)


if __name__ == "__main__":
    unittest.main()
