"""The pages on sources and sinks run as printed. Those that need a server are run by its test."""
import re
import unittest

from handbook import blocks, run_page
from program import ROOT, ProgramTest

DOCS = ROOT / "docs"
HAS_ITS_TEST = re.compile(r"\$\{?(ADDRESS|BROKERS|NATS|PG|TOKEN)\b|\bparquet\b")


def pages_in(folder):
    return sorted((DOCS / folder).glob("*.md"))


def runs_here(page):
    shown = blocks(page)
    return any(language == "sh" for language, _ in shown) and not any(
        HAS_ITS_TEST.search(text) for language, text in shown if language != "text")


class ConnectorHandbook(ProgramTest):
    def run_pages(self, pages):
        self.assertTrue(pages)
        for page in pages:
            with self.subTest(str(page.relative_to(DOCS))):
                run_page(self, page)

    def test_guide_pages(self):
        self.run_pages(list(filter(runs_here, pages_in("reference/connectors"))))

    def test_appendix_pages(self):
        self.run_pages(list(filter(runs_here, pages_in("appendix/connectors"))))

    def test_event_time_and_rejects(self):
        self.run_pages([DOCS / "jobs/event-time.md", DOCS / "jobs/rejects.md"])

    def test_monitoring(self):
        self.run_pages([DOCS / "appendix/monitoring.md"])

    def test_changes(self):
        self.run_pages([DOCS / "appendix/changes.md"])

    def test_every_guide_page_opens_with_a_table_in_sql(self):
        pages = pages_in("reference/connectors")
        self.assertTrue(pages)
        for page in pages:
            with self.subTest(page.name):
                # Unlike blocks(), this also finds a block without a language.
                first = re.search(r"^ *```(\w*)\n(.*?)^ *```$", page.read_text(),
                                  re.MULTILINE | re.DOTALL)
                self.assertIsNotNone(first)
                self.assertEqual(first[1], "sql")
                self.assertIn("CREATE TABLE", first[2])


if __name__ == "__main__":
    unittest.main()
