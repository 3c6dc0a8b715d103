"""Every cluster in released/clusters resumes, and delivers each result exactly once."""
import contextlib
import itertools
import json
import shutil
import subprocess
import unittest

from archived_cluster import HOME, ORDERS_HOME, MACHINES, ArchivedCluster, enter_namespaces
from brokers import wait_for_private_broker
from program import PROGRAM
from released_cases import RELEASED

ISOLATED = __name__ == "__main__" and enter_namespaces()
ORDERS_ARCHIVES = "clusters/096060b0.tar.xz", "clusters/e40478d1.tar.xz"


@contextlib.contextmanager
def unpacked(archive, name):
    home = ORDERS_HOME if archive in ORDERS_ARCHIVES else HOME
    with ArchivedCluster(PROGRAM.resolve(), name, home) as cluster:
        subprocess.run(["tar", "-xJf", RELEASED / archive, "-C", home, "--no-same-owner",
                        "--no-anchored", name], check=True)
        cluster.callback(shutil.rmtree, cluster.folder, ignore_errors=True)
        for machine in MACHINES:
            cluster.callback(wait_for_private_broker, cluster.folder / machine)
        yield cluster


@unittest.skipUnless(ISOLATED, "mount and network namespaces are not available")
class ReleasedClusters(unittest.TestCase):
    def assert_resumes(self, cluster, crash_points=()):
        expected = json.loads((cluster.folder / "expected.json").read_text())
        self.assertTrue(0 < len(cluster.sink_rows()) < len(expected["minutes"]))
        if (cluster.folder / "js").exists():
            cluster.start_broker()
        for machine in MACHINES:
            cluster.serve(machine, crash_points)
        cluster.wait_for("the new format", lambda: cluster.status().get("data_format") == 6)
        cluster.wait_for("the conversion", lambda: any(
            one["state"] in ("running", "done") for one in cluster.status().get("partitions", [])))
        cluster.wait_for("the view", lambda: cluster.view_rows() == expected["sizes"])
        cluster.wait_for("the sink", lambda: len(cluster.sink_rows()) >= len(expected["minutes"]))
        cluster.wait_for("verify to pass",
                         lambda: cluster.call("verify", "--data", cluster.leader()).returncode == 0)
        self.assertEqual(cluster.sink_rows(), expected["minutes"])
        self.assertEqual({process.poll() for process in cluster.processes}, {None})
        self.assertEqual(cluster.crashes, set(crash_points))

    def assert_each_release_resumes(self, name):
        archives = sorted(RELEASED.glob("clusters/*.tar.xz"))
        self.assertLessEqual({"cc1581b7.tar.xz", "format-4.tar.xz", "096060b0.tar.xz",
                              "e40478d1.tar.xz"}, {one.name for one in archives})
        for archive in archives:
            with self.subTest(archive.name), unpacked(f"clusters/{archive.name}", name) as cluster:
                self.assert_resumes(cluster)

    def test_a_cluster_with_a_single_reader_resumes(self):
        self.assert_each_release_resumes("single-reader")

    def test_a_single_readers_input_is_imported_from_the_replica_if_no_edge_has_it(self):
        with unpacked("clusters/cc1581b7.tar.xz", "single-reader") as cluster:
            for machine in MACHINES:
                shutil.rmtree(cluster.folder / machine / "box")
            self.assert_resumes(cluster)
            # Also on the edges that have not led: 1,200 orders and three that close the windows.
            streams = {cluster.call("rebuild", "--data", one).stdout for one in MACHINES}
            self.assertEqual([stream.count("}\n") for stream in streams], [1203])

    def test_a_kill_at_each_step_of_the_conversion_loses_nothing(self):
        listed = subprocess.check_output([PROGRAM, "crash-points"], text=True).split()
        points = [word for word in listed if word.startswith("conversion.")]  # in their order
        self.assertGreaterEqual(len(points), 5)
        for release, name in ("e40478d1", "no-broker"), ("cc1581b7", "single-reader"):
            with self.subTest(name), unpacked(f"clusters/{release}.tar.xz", name) as cluster:
                self.assert_resumes(cluster, points)

    def test_a_partitioned_cluster_resumes(self):
        self.assert_each_release_resumes("partitioned")

    def test_a_killed_cluster_and_one_without_a_broker_resume(self):
        for archive, name in itertools.product(ORDERS_ARCHIVES,
                                               ("partitioned-killed", "no-broker")):
            with self.subTest(f"{archive} {name}"), unpacked(archive, name) as cluster:
                self.assert_resumes(cluster)

    def test_a_cluster_keeps_its_versions_and_rolls_back(self):
        archives = sorted(RELEASED.glob("versions/*.tar.xz"))
        self.assertTrue(archives)
        for archive in archives:
            with self.subTest(archive.name), unpacked(archive, "versions") as cluster:
                self.assert_resumes(cluster)
                self.assertEqual(json.loads(cluster.job("versions", "--json")),
                                 json.loads((cluster.folder / "versions.json").read_text()))
                expected = json.loads((cluster.folder / "expected.json").read_text())
                cluster.job("roll-back", "2", "--reprocess")
                doubled = [[size, 2 * count, cents] for size, count, cents in expected["sizes"]]
                cluster.wait_for("the earlier view", lambda: cluster.view_rows() == doubled)
                cluster.wait_for("the sink", lambda: cluster.sink_rows() == expected["minutes"])


if __name__ == "__main__":
    unittest.main()
