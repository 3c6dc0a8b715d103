"""Every command of the handbook's pages on operators runs as printed, and prints what they show."""
import os
import re
import subprocess
import unittest

from program import PROGRAM, ROOT, ProgramTest

PAGES = ROOT / "resources/handbook/operators"


def blocks(page):
    return re.findall(r"^```(\w+)\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL)


class OperatorHandbook(ProgramTest):
    def follow(self, page):
        folder = self.folder / page.stem
        folder.mkdir()
        environment = dict(os.environ, PATH=f"{PROGRAM.parent}:{os.environ['PATH']}",
                           CPATH=str(ROOT / "resources/include"))
        printed = None
        for language, text in blocks(page):
            if language == "sh":
                done = subprocess.run(["bash", "-e", "-c", text], cwd=folder, env=environment,
                                      capture_output=True, text=True, timeout=120)
                self.assertEqual(done.returncode, 0, done.stderr)
                printed = done.stdout
            elif language == "text":
                self.assertEqual(printed, text)
        self.assertIsNotNone(printed)

    def test_pages(self):
        self.maxDiff = None
        for page in sorted(PAGES.glob("*.md")):
            if not page.stem.endswith("_de"):
                with self.subTest(page.name):
                    self.follow(page)
                    self.assertEqual(blocks(PAGES / f"{page.stem}_de.md"), blocks(page))


if __name__ == "__main__":
    unittest.main()
