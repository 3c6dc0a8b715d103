"""The command line of the real console."""
import configparser
import os
import subprocess
import unittest

from program import PROGRAM, ProgramTest

SETTINGS = "foreshard/foreshard-console.ini"
GUARDED, READ_ONLY = "1", "2"


class ConsoleOptions(ProgramTest):
    def setUp(self):
        super().setUp()
        (self.folder / "foreshard").mkdir()
        self.append(SETTINGS, "[clusters]", "size=2",
                    r"1\kind=1", r"1\name=laptop", rf"1\where=ipc://{self.folder}/other",
                    r"2\kind=1", r"2\name=orders", rf"2\where={self.endpoint}",
                    rf"2\mode={GUARDED}")

    def console(self, *arguments):
        console = subprocess.Popen(
            [PROGRAM.with_name("foreshard-console"), *arguments], stderr=subprocess.PIPE, text=True,
            env={**os.environ, "QT_QPA_PLATFORM": "offscreen", "XDG_CONFIG_HOME": self.folder,
                 "XDG_RUNTIME_DIR": self.folder, "XDG_DATA_HOME": self.folder})
        self.addCleanup(console.stderr.close)
        self.addCleanup(console.wait)
        self.addCleanup(console.kill)
        return console

    def first(self, group):
        kept = configparser.ConfigParser(interpolation=None)
        kept.read(self.folder / SETTINGS)
        return tuple(kept.get(group, "1\\" + field, fallback=None) for field in ("name", "mode"))

    def look(self, *arguments):
        console = self.console(*arguments)
        self.wait_for(lambda: self.first("clusters")[0] == "orders")
        console.terminate()
        self.assertEqual(console.wait(60), 0)

    def test_profile_opens_its_cluster_in_its_mode(self):
        self.look("--profile", "orders")
        self.assertEqual(self.first("open"), ("orders", GUARDED))

    def test_read_only_goes_before_a_profile(self):
        self.look("--profile", "orders", "--read-only")
        self.assertEqual(self.first("open"), ("orders", READ_ONLY))

    def test_read_only_leaves_the_saved_mode(self):
        self.look("--connect", self.endpoint, "--read-only")
        self.assertEqual(self.first("clusters"), ("orders", GUARDED))

    def test_file_entry_of_the_released_console_becomes_a_job_that_keeps_its_data(self):
        self.append("in.csv", "k", "a")
        (self.folder / SETTINGS).unlink()
        self.append(SETTINGS, "[clusters]", "size=1", r"1\kind=3",
                    rf'1\where="[\"csv:{self.folder}/in.csv\",\"\",\"k\",\"\",\"1000\"]"')
        data = self.folder / "foreshard/data/in-csv"
        console = self.console("--profile", "in.csv")
        self.wait_for((data / "stream.schema").exists)
        console.terminate()
        said = console.communicate(timeout=90)[1]
        self.assertEqual(console.returncode, 0, said)
        self.assertTrue((data / "SEAL").exists())
        self.assertEqual(self.first("open")[0], "in.csv")

    def test_unknown_profile_is_refused_with_those_there_are(self):
        console = self.console("--profile", "ord\x1b[2J")
        said = console.communicate(timeout=60)[1]
        self.assertEqual(console.returncode, 2)
        self.assertIn("use one of laptop, orders", said)
        self.assertNotIn("\x1b", said)


if __name__ == "__main__":
    unittest.main()
