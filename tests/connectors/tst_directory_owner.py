"""Root never leaves files in another user's data directory."""
import os
import re
import shutil
import subprocess
import unittest

from counting import CountingTest
from program import PROGRAM

USER = 65534
RETRY = ("retry", "--rejects", "--let", "v=rtrim(v, 'kg')")
INIT = ("cluster", "init", "--config", "job.toml", "--address", "127.0.0.1:1")


@unittest.skipUnless(os.geteuid() == 0, "only root can act as another user")
class DirectoryOwner(CountingTest):
    def setUp(self):
        super().setUp()
        os.chown(self.folder, USER, USER)
        self.data = self.folder / "data"
        self.write("in", "k,v\nnuts,3\nnuts,4kg\nrice,1\n")
        (self.folder / "in").chmod(0o644)
        self.job = self.flags("csv:in", "--sink", "jsonl:out", "--predictor", "off", "--until-end")

    def hand_over(self):
        subprocess.run(["chown", "-R", f"{USER}:{USER}", self.folder], check=True)

    def contents(self):
        return {path: (path.stat().st_uid, path.is_file() and path.read_bytes())
                for path in self.data.rglob("*")}

    def assert_refused(self, *command):
        before = self.contents()
        message = self.call(*command, "--data", "data", code=5).stderr
        self.assertIn(f"belong to user {USER}", message)
        self.assertEqual(self.contents(), before)
        return message

    def call_with(self, prefix, *command, code=0):
        if not (self.folder / "program").exists():  # the user may be unable to reach the build
            shutil.copy(PROGRAM, self.folder / "program")
            (self.folder / "program").chmod(0o755)
        done = subprocess.run([*prefix.split(), "./program", *command, "--data", "data"],
                              cwd=self.folder, capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stderr

    def create_stream(self):
        self.call("run", "--data", "data", *self.job)
        self.hand_over()

    def test_writers_are_refused(self):
        self.create_stream()
        for command in (RETRY, ("run", *self.job), ("run", *self.job, "--reprocess"), ("resink",),
                        ("member", "--join", self.endpoint, "--number", "1")):
            self.assert_refused(*command)
        (self.data / "LOCK").unlink()
        self.assert_refused(*RETRY)
        (self.data / "reprocess.committed").mkdir()  # which even a reader would install
        self.assert_refused("results")

    def test_readers_work_and_leave_nothing(self):
        self.create_stream()
        for command in (("results",), ("rebuild",), ("verify",), ("rejects",), ("deadletter",),
                        ("history",), (*RETRY, "--dry-run"), ("run", *self.job, "--dry-run")):
            self.call(*command, "--data", "data")
            self.assertEqual({owner for owner, _ in self.contents().values()}, {USER}, command)

    def test_advice_to_run_as_the_owner_works(self):
        self.create_stream()
        prefix = re.search("`(setpriv.*?)`", self.assert_refused(*RETRY))[1]
        self.call_with(prefix, *RETRY)
        self.call_with(prefix, "run", *self.job)
        self.assertEqual(self.sums(), {"nuts": 7, "rice": 1})

    def test_advice_to_take_the_directory_over_works(self):
        self.create_stream()
        command = re.search("`(chown.*?)`", self.assert_refused(*RETRY))[1]
        subprocess.run(command.split(), cwd=self.folder, check=True)
        os.chown(self.data, USER, USER)  # as with a container's volume
        self.call(*RETRY, "--data", "data")
        self.assertEqual(self.sums(), {"nuts": 7, "rice": 1})

    def test_machine_directory_is_protected(self):
        self.write("job.toml", f'[run]\nsource = "csv:{self.folder}/in"\nkey = "k"\n')
        init = (*INIT, "--checkpoints", f"dir:{self.folder}/kept")
        self.call(*init, "--data", "data")
        self.hand_over()
        self.assert_refused(*init)
        self.assert_refused("cluster", "settings", "--config", "job.toml")
        prefix = re.search("`(setpriv.*?)`", self.assert_refused("serve"))[1]
        (self.data / "LEFT").touch(0o600)  # as `cluster leave` by root does
        self.assertIn("has left its cluster", self.call_with(prefix, "serve", code=2))


if __name__ == "__main__":
    unittest.main()
