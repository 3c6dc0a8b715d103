"""Every fact in released/*.txt still holds: a later program may only add to its interface."""
import os
import subprocess
import unittest

from interface import facts_of
from program import PROGRAM, ROOT
from released_cases import RELEASED

CONSOLE = PROGRAM.with_name("foreshard-console")
CONSOLE_FLAGS = {
    "77feb7e": "demo open connect read-only view theme size screenshot after",
    "accdd02": "scenario profile keys language completion",
}


class ReleasedInterface(unittest.TestCase):
    def test_nothing_that_was_released_is_gone_or_changed(self):
        now = facts_of(PROGRAM, ROOT / "resources/include/foreshard/plugin.h")
        lists = sorted(RELEASED.glob("*.txt"))
        self.assertLessEqual({"77feb7e", "accdd02", "cc1581b7", "096060b0"},
                             {path.stem for path in lists})
        for path in lists:
            with self.subTest(path.stem):
                lost = [fact for fact in path.read_text().splitlines() if fact not in now]
                self.assertFalse(lost, "\n" + "\n".join(lost))

    @unittest.skipUnless(CONSOLE.exists(), "no console was built")
    def test_console_keeps_its_flags(self):
        text = subprocess.check_output([CONSOLE, "--help"], text=True,
                                       env={**os.environ, "QT_QPA_PLATFORM": "offscreen"})
        for flag in " ".join(CONSOLE_FLAGS.values()).split():
            self.assertRegex(text, rf"--{flag}\s")


if __name__ == "__main__":
    unittest.main()
