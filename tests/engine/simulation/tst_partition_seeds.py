"""Simulated partitioned clusters stay exact, and their faults really occur."""
import json
import os
import subprocess
import unittest

from program import SLOWDOWN, THOROUGH

SEEDS = 100 if THOROUGH else 20
REPEATED = 10 if THOROUGH else 4
LOST_TAIL_SEEDS = 200 if THOROUGH else 24
PROTOCOL_SEEDS = 100 if THOROUGH else 10
CHANGE_SEEDS = 100 if THOROUGH else 40  # the rarest methods occur in one seed of twenty


def simulate(*arguments):
    return subprocess.run([os.environ["FORESHARD"], "simulate", "--json", *arguments],
                          capture_output=True, text=True, timeout=500 * SLOWDOWN)


def reports(*arguments):
    run = simulate(*arguments)
    lines = [json.loads(line) for line in run.stdout.splitlines()]
    failures = [(line["again"], line["violation"]) for line in lines if "violation" in line]
    assert run.returncode == 0, (failures, run.stderr)
    return lines


class PartitionSeeds(unittest.TestCase):
    def test_seeds_pass_and_repeat_exactly(self):
        *seeds, total = reports("--faults", "partitions", "--seed", f"1..{SEEDS}")
        again = reports("--faults", "partitions", "--seed", f"{SEEDS - REPEATED + 1}..{SEEDS}")

        self.assertEqual(total["passed"], SEEDS)
        self.assertEqual(again[:-1], seeds[-REPEATED:])
        for event in ("zombie_messages", "workers_fenced", "cuts_read_again", "rows_shuffled",
                      "late_messages", "leader_changes_checked", "splits_assigned",
                      "savepoints_checked",
                      "merges_assigned"):
            self.assertGreater(total["counts"][event], 0, event)

    def assert_exact_with(self, faults, *events, count=PROTOCOL_SEEDS):
        *seeds, total = reports("--faults", faults, "--seed", f"1..{count}")

        self.assertEqual(total["passed"], count)
        self.assertEqual(reports("--faults", faults, "--seed", "2")[0], seeds[1])
        for event in events:
            self.assertGreater(total["counts"].get(event, 0), 0, event)

    def test_the_number_of_partitions_changes_exactly(self):
        self.assert_exact_with("generations", "generations_switched", "logs_retired")

    def test_every_method_of_changing_a_job_is_exact(self):
        methods = ("edit", "reread", "continue", "reprocess", "savepoint", "repartition", "restore")
        self.assert_exact_with("changes", "inputs_expired", "inputs_recreated", "sinks_emptied",
                               *(f"method_{name}" for name in methods), count=CHANGE_SEEDS)

    def test_no_worker_of_a_new_generation_starts_from_the_old_table(self):
        reports("--faults", "generations", "--seed", "900003")

    def test_forwarded_chunks_count_once(self):
        self.assert_exact_with("producers", "chunks_sent", "chunks_repeated", "rows_shuffled")

    def test_added_sinks_get_every_output_once(self):
        self.assert_exact_with("sink-changes", "sink_changes", "sink_changes_continued",
                               "outputs_replayed")
        reports("--faults", "sink-changes", "--seed", "1200245")  # merged before the first record

    def test_a_moved_partition_is_restored_exactly(self):
        self.assert_exact_with("moves", "moves", "moves_to_zombies")

    def test_lost_tails_are_repaired(self):
        total = reports("--faults", "lost-tails", "--seed", f"1..{LOST_TAIL_SEEDS}")[-1]

        self.assertEqual(total["passed"], LOST_TAIL_SEEDS)
        for event in "messages_lost", "objects_lost", "power_cuts", "broker_restarts":
            self.assertGreater(total["counts"][event], LOST_TAIL_SEEDS // 2, event)

    def test_lost_copies_stop_the_job_unless_it_is_exact(self):
        total = reports("--faults", "lost-copies", "--seed", f"1..{SEEDS // 2}")[-1]

        self.assertIn(total["counts"]["stopped_by_loss"], range(1, total["passed"]))
        self.assertGreater(total["counts"]["sink_outages"], 0)

    def test_rare_losses_are_named(self):
        for seed, loss in ((65, "outputs in a sink that is down"), (225, "the same"),
                           (7035, "a whole log"), (7052, "batches with outputs"),
                           (7072, "all checkpoints since a split"), (7118, "the start of a log")):
            with self.subTest(loss, seed=seed):
                reports("--faults", "lost-copies", "--seed", str(seed))

    def test_a_large_cluster_reports_the_sum_of_all_control(self):
        report, = reports("--nodes", "7", "--shards", "100", "--partitions", "3", "--plans", "20")

        self.assertEqual(report["edges_reading"], 3)
        self.assertGreater(report["records"], 2000)
        self.assertLess(report["edge_recovery_seconds"], 5)  # virtual
        quiet = next(phase for phase in report["phases"] if phase["name"] == "quiet")
        self.assertGreater(quiet["all_control"], quiet["control"] + quiet["coordinator"])

    def test_more_partitions_than_nodes_are_refused(self):
        run = simulate("--nodes", "2", "--shards", "100", "--partitions", "3")

        self.assertNotEqual(run.returncode, 0)
        self.assertIn("no more than --nodes", run.stdout + run.stderr)


if __name__ == "__main__":
    unittest.main()
