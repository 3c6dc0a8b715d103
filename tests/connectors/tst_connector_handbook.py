"""The pages on sources and sinks run as printed. Those that need a server are run by its test."""
import re
import unittest

from handbook import blocks, run_page
from program import ROOT, ProgramTest


class ConnectorHandbook(ProgramTest):
    def test_pages(self):
        pages = sorted((ROOT / "docs/reference/connectors").glob("*.md"))
        self.assertTrue(pages)
        pages += [ROOT / "docs/operating/monitoring.md", ROOT / "docs/jobs/changing-a-job.md"]
        for page in pages:
            commands = "".join(text for language, text in blocks(page) if language == "sh")
            has_its_test = re.search(r"\$(ADDRESS|BROKERS|NATS|PG|TOKEN)\b|'parquet'", commands)
            if not has_its_test:
                with self.subTest(page.name):
                    run_page(self, page)


if __name__ == "__main__":
    unittest.main()
