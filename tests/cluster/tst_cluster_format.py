"""The data format of a new cluster. move_trials.py has the upgrade from an older program."""
import unittest

from machines import ClusterTest


class NewCluster(ClusterTest):
    def test_it_writes_format_6_and_stamps_every_machine(self):
        status = self.found(self.hosts(2), ("edge,node", "node"))
        self.assertEqual(status["data_format"], 6)
        self.assertEqual([one["data_format"] for one in status["machines"]], [6, 6])
        for machine in self.machines:
            self.assertEqual((machine.data / "FORMAT").read_text(), "foreshard data format 6\n")
            self.assertIn("the cluster writes data format 6\n",
                          machine.call("cluster", "status").stdout)
        node = self.machines[1]
        node.end()
        (node.data / "FORMAT").write_text("foreshard data format 7\n")
        refused = node.call("serve", check=False)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("it has data format 7", refused.stderr)


if __name__ == "__main__":
    unittest.main()
