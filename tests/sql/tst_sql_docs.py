"""Runs the SQL examples of the manual.

A block after a line "`NAME.ext`:" is a file. A `sql` block without an output holds for the rest of
its page. Any other is run, and a `text` block after it is the output of `foreshard results`, or of
`foreshard explain` if it begins with "Source". A job that needs a server is only explained. `sh`
blocks are skipped, so a job that its page deploys to a cluster runs in one process here.
"""
import re
import shutil
import unittest

from program import ROOT, ProgramTest

PAGES = [ROOT / "docs/jobs/sql.md", ROOT / "docs/start/coming-from-flink.md",
         ROOT / "docs/appendix/tuning/sql-jobs.md",
         *sorted((ROOT / "docs/reference/sql").glob("*.md")),
         *sorted((ROOT / "docs/appendix/sql").glob("*.md"))]
BLOCK = re.compile(r"(?:`([\w-]+\.\w+)`:\n+)?^```(\w*)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
OUTPUT = re.compile(r"(^|;)\s*(SELECT|WITH|INSERT|CREATE MATERIALIZED)\b", re.IGNORECASE)
SERVER = re.compile(r"(?<!dialect )= *'(upsert-)?(kafka|nats|zmq|postgres)")


class SqlDocs(ProgramTest):
    maxDiff = None

    def output_of(self, job, explained):
        (self.folder / "job.sql").write_text(re.sub(r"\$\{(\w+)}", r"\1", job), "utf-8")
        if explained:
            return self.call("explain", "--sql", "job.sql").stdout
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.finish("--sql", "job.sql", "--shards", 2, "--nodes", 1)
        printed = self.call("results", "--data", "data", code=None)
        return (printed.stdout or printed.stderr).encode("latin-1").decode()

    def follow(self, page):
        """Returns the number of outputs that were compared."""
        declared, compared = "", 0
        blocks = [block for block in BLOCK.findall(page.read_text("utf-8")) if block[1] != "sh"]
        blocks.append(("", "", ""))
        for (name, language, text), (_, following, shown) in zip(blocks, blocks[1:]):
            if language != "sql":
                if name:
                    (self.folder / name).write_text(text, "utf-8")
            elif not OUTPUT.search(re.sub(r"--.*", "", text)):
                declared += text
            else:
                with self.subTest(page=page.name, sql=text):
                    job = declared + text
                    printed = self.output_of(job, SERVER.search(job) or shown.startswith("Source "))
                    if following == "text":
                        compared += 1
                        self.assertEqual(printed, shown)
        return compared

    def test_examples_print_what_their_pages_show(self):
        self.assertGreater(sum(map(self.follow, PAGES)), len(PAGES))


if __name__ == "__main__":
    unittest.main()
