"""The demo, repeated on a cluster of real processes."""
import contextlib
import os
import pathlib
import subprocess
import unittest

from program import PROGRAM, ProgramTest


class DemoCluster(ProgramTest):
    def processes(self):
        """The command lines that name the demo's folder."""
        lines = []
        for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
            with contextlib.suppress(OSError):
                lines.append(path.read_text("latin-1"))
        return [line for line in lines if str(self.folder) in line]

    def until(self, condition):
        def met():
            status = self.status()
            return status and condition(status)
        self.wait_for(met)

    def open_console(self, scenario):
        homes = dict.fromkeys(("HOME", "TMPDIR", "XDG_CONFIG_HOME", "XDG_DATA_HOME"), self.folder)
        console = subprocess.Popen(
            [PROGRAM.with_name("foreshard-console"), "--scenario", scenario],
            env=os.environ | homes | {"QT_QPA_PLATFORM": "offscreen"})
        self.addCleanup(console.wait)
        self.addCleanup(console.kill)
        return console

    def test_the_sample_runs_on_partitions_and_its_machines_stop_with_a_killed_console(self):
        console = self.open_console("sample-cluster")
        socket = self.wait_for(lambda: next(self.folder.glob("*/cluster/m0/ctl.sock"), None))
        self.endpoint = f"ipc://{socket}"
        self.until(lambda status: status["records_applied"] > 0 and len(status["partitions"]) == 3)

        console.kill()

        self.wait_for(lambda: not self.processes())

    def test_the_demo_starts_machines_and_leaves_nothing_when_the_console_quits(self):
        console = self.open_console("daily-peak-cluster")
        socket = self.wait_for(lambda: next(self.folder.glob("foreshard-*/m0/ctl.sock"), None))
        self.endpoint = f"ipc://{socket}"

        self.until(lambda status: status["records_applied"] > 0)
        self.until(lambda status: sum(node["state"] == "up" for node in status["nodes"]) >= 2)
        self.assertGreaterEqual(sum("\0serve\0" in line for line in self.processes()), 2)

        console.terminate()

        self.assertEqual(console.wait(), 0)
        self.wait_for(lambda: not self.processes())
        self.assertEqual(list(self.folder.glob("foreshard-console-*")), [])


if __name__ == "__main__":
    unittest.main()
