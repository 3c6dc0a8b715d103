"""Every cluster in released/clusters resumes, and delivers each result exactly once."""
import json
import shutil
import subprocess
import unittest

from archived_cluster import HOME, MACHINES, ArchivedCluster, enter_namespaces
from program import PROGRAM
from released_cases import RELEASED

ISOLATED = __name__ == "__main__" and enter_namespaces()


@unittest.skipUnless(ISOLATED, "mount and network namespaces are not available")
class ReleasedClusters(unittest.TestCase):
    def assert_resumes(self, cluster):
        expected = json.loads((cluster.folder / "expected.json").read_text())
        self.assertTrue(0 < len(cluster.sink_rows()) < len(expected["minutes"]))
        cluster.start_broker()
        for machine in MACHINES:
            cluster.serve(machine)
        cluster.wait_for("the view", lambda: cluster.view_rows() == expected["sizes"])
        cluster.wait_for("the sink", lambda: len(cluster.sink_rows()) >= len(expected["minutes"]))
        cluster.wait_for("verify to pass",
                         lambda: cluster.call("verify", "--data", cluster.leader()).returncode == 0)
        self.assertEqual(cluster.sink_rows(), expected["minutes"])
        self.assertEqual({process.poll() for process in cluster.processes}, {None})

    def assert_each_release_resumes(self, name):
        archives = sorted(RELEASED.glob("clusters/*.tar.xz"))
        self.assertLessEqual({"cc1581b7.tar.xz", "format-4.tar.xz"}, {one.name for one in archives})
        for archive in archives:
            with self.subTest(archive.name), ArchivedCluster(PROGRAM.resolve(), name) as cluster:
                subprocess.run(["tar", "-xJf", archive, "-C", HOME, "--no-same-owner", name],
                               check=True)
                cluster.callback(shutil.rmtree, cluster.folder, ignore_errors=True)
                self.assert_resumes(cluster)

    def test_a_cluster_with_a_single_reader_resumes(self):
        self.assert_each_release_resumes("single-reader")

    def test_a_single_readers_input_is_imported_from_the_replica_if_no_edge_has_it(self):
        with ArchivedCluster(PROGRAM.resolve(), "single-reader") as cluster:
            subprocess.run(["tar", "-xJf", RELEASED / "clusters/cc1581b7.tar.xz", "-C", HOME,
                            "--no-same-owner", "single-reader"], check=True)
            cluster.callback(shutil.rmtree, cluster.folder, ignore_errors=True)
            for machine in MACHINES:
                shutil.rmtree(cluster.folder / machine / "box")
            self.assert_resumes(cluster)
            # Also on the edges that have not led: 1,200 orders and three that close the windows.
            streams = {cluster.call("rebuild", "--data", one).stdout for one in MACHINES}
            self.assertEqual([stream.count("}\n") for stream in streams], [1203])

    def test_a_partitioned_cluster_resumes(self):
        self.assert_each_release_resumes("partitioned")


if __name__ == "__main__":
    unittest.main()
