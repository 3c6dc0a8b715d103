"""A damaged history file is reported, although it is opened before the first election."""
import unittest

from program import ProgramTest


class DamagedHistory(ProgramTest):
    def test_three_members_warn(self):
        job = ("--source", "csv:in", "--key", "k", "--members", "3")
        self.append("in", "k", "a")
        self.finish(*job)
        (self.folder / "data/history.sqlite").write_text("not a database")
        self.start(*job)
        self.wait_for(lambda: "history-problem" in self.ctl("events", "--json").stdout)


if __name__ == "__main__":
    unittest.main()
