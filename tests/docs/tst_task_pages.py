"""Runs the guide's tasks on a local cluster, as printed."""
import unittest

from program import ROOT, ProgramTest
from walkthrough import follow


class TaskPages(ProgramTest):
    def test_starting_a_local_cluster(self):
        follow(self, ROOT / "docs/operating/clusters.md", {})

    def test_writing_a_job(self):
        follow(self, ROOT / "docs/jobs/sql.md", {})

    def test_changing_a_job(self):
        follow(self, ROOT / "docs/jobs/changing-a-job.md", {})

    def test_backing_up_and_restoring(self):
        follow(self, ROOT / "docs/operating/backups.md", {})


if __name__ == "__main__":
    unittest.main()
