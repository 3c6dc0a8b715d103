"""Every fact in interface.txt holds. A removal edits that list, and the changelog names it."""
import os
import pathlib
import subprocess
import unittest

from interface import facts_of
from program import PROGRAM, ROOT

CONSOLE = PROGRAM.with_name("foreshard-console")
CONSOLE_FLAGS = ("demo open connect read-only view theme size screenshot after scenario profile "
                 "keys language completion")


class ReleasedInterface(unittest.TestCase):
    def test_nothing_that_is_listed_is_gone_or_changed(self):
        now = facts_of(PROGRAM, ROOT / "resources/include/foreshard/plugin.h")
        listed = pathlib.Path(__file__).with_name("interface.txt").read_text().splitlines()
        self.assertGreater(len(listed), 2000)
        lost = [fact for fact in listed if fact not in now]
        self.assertFalse(lost, "\n" + "\n".join(lost))

    @unittest.skipUnless(CONSOLE.exists(), "no console was built")
    def test_console_keeps_its_flags(self):
        text = subprocess.check_output([CONSOLE, "--help"], text=True,
                                       env={**os.environ, "QT_QPA_PLATFORM": "offscreen"})
        for flag in CONSOLE_FLAGS.split():
            self.assertRegex(text, rf"--{flag}\s")


if __name__ == "__main__":
    unittest.main()
