"""Every command of the pages on flag-defined jobs runs as printed, and prints what they show."""
import unittest

from handbook import run_page
from program import ROOT, ProgramTest


class OperatorHandbook(ProgramTest):
    def test_pages(self):
        pages = sorted((ROOT / "docs/appendix/flag-jobs").glob("*.md"))
        self.assertTrue(pages)
        for page in pages:
            with self.subTest(page.name):
                run_page(self, page)


if __name__ == "__main__":
    unittest.main()
