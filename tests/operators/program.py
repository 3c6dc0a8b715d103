"""The real program in a folder of its own, for the tests beside this file."""
import atexit
import csv
import io
import json
import os
import pathlib
import socket
import subprocess
import tempfile
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("FORESHARD", ROOT / "build/bin/foreshard"))
THOROUGH = os.environ.get("FORESHARD_THOROUGH") == "1"
# A sanitizer multiplies the program's time and memory. The test presets set this.
SANITIZED = "FORESHARD_SANITIZED" in os.environ
SLOWDOWN = 4 if SANITIZED else 1
FLINK = "SET dialect = 'flink';"
SKIP_ERRORS = "SET on_error = 'skip';"
# No test may ask the metadata service of a cloud instance, also if it is run without ctest.
os.environ["AWS_EC2_METADATA_DISABLED"] = "true"


def reserve_port():
    """A loopback port that stays bound until exit, so that the kernel assigns it to no other test.
    A server that sets SO_REUSEADDR can listen on it."""
    holder = socket.socket()
    atexit.register(holder.close)
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return holder.getsockname()[1]


def polling_pauses(longest):
    """Pauses in seconds. They grow while polls are expensive, as those that run the program are."""
    pause = 0.02
    while True:
        poll_start = time.monotonic() + pause
        yield pause
        is_expensive = time.monotonic() - poll_start > 0.01
        pause = min(1.4 * pause, longest) * SLOWDOWN if is_expensive else 0.02


def rows_of(text):
    return list(csv.reader(io.StringIO(text, newline="")))


class ProgramTest(unittest.TestCase):
    POLL_SECONDS_MAX = 0.5

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.endpoint = f"ipc://{self.folder}/engine"

    def append(self, name, *lines):
        with open(self.folder / name, "a", encoding="latin-1") as file:
            file.writelines(line + "\n" for line in lines)

    def read(self, name):
        path = self.folder / name
        return path.read_text("latin-1") if path.exists() else ""

    def call(self, *arguments, code=0):
        done = subprocess.run([PROGRAM, *map(str, arguments)], cwd=self.folder,
                              timeout=120 * SLOWDOWN, stdin=subprocess.DEVNULL,
                              capture_output=True, encoding="latin-1")
        if code is not None:
            self.assertEqual(done.returncode, code, done.stderr)
        return done

    def finish(self, *arguments, code=0):
        return self.call("run", "--data", "data", "--predictor", "off", "--until-end",
                         "--report", "-", *arguments, code=code)

    def start(self, *arguments):
        engine = subprocess.Popen([PROGRAM, "run", "--data", "data", "--predictor", "off",
                                   "--listen", self.endpoint, *arguments], cwd=self.folder)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        return engine

    def ctl(self, *arguments):
        return self.call("ctl", "--connect", self.endpoint, *arguments, code=None)

    def status(self):
        done = self.ctl("status", "--json")
        return json.loads(done.stdout) if done.returncode == 0 else None

    def results(self, *arguments):
        return rows_of(
            self.call("results", "--data", "data", "--escape-formulas=false", *arguments).stdout)

    def wait_for(self, condition):
        end = time.monotonic() + 60 * SLOWDOWN
        pauses = polling_pauses(self.POLL_SECONDS_MAX)
        while not (answer := condition()):
            self.assertLess(time.monotonic(), end, "it never came")
            time.sleep(next(pauses))
        return answer
