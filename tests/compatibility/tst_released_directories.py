"""Every data directory in released/ still opens, and a newer format is refused."""
import os
import shutil
import subprocess
import time
import unittest

from archive_cases import valid_orders
from program import PROGRAM
from released_cases import STAMP, ReleasedTest, cases_in

READERS = (["verify"], ["results"], ["rebuild"], ["locate", "--offset", "5"], ["rejects"],
           ["deadletter"], ["history"])
OTHERS = (["why", "--shard", "0"], ["rehearse", "move 0 1"], ["retry", "--rejects"], ["resink"],
          ["serve"], ["member", "--number", "1", "--join", "ipc://engine"], ["cluster", "status"],
          ["cluster", "leave"], ["cluster", "token"], ["cluster", "settings"])


class ReleasedDirectories(ReleasedTest):
    def test_each_resumes_to_the_results_of_an_uninterrupted_run(self):
        cases = cases_in("*")
        self.assertLessEqual({"77feb7e/finished", "accdd02/finished", "format-3/finished",
                              "format-3-lz4/lz4-frames-killed", "format-3-merged/merged-killed",
                              "format-3-rows/row-files-killed",
                              "format-3-pipeline/pipeline-killed", "cc1581b7/sql-spilled-killed",
                              "plan-3/decimal-sums-killed", "format-4/sql-changes-killed",
                              "plan-4/sql-overall-killed", "plan-5/sql-subqueries-killed",
                              "plan-6/sql-types-killed", "plan-7/sql-revised-killed",
                              "plan-8/pipeline-killed", "096060b0/sql-edited",
                              "plan-9-clock/sql-clock-killed", "e40478d1/finished"},
                             set(cases))
        for case in cases:
            with self.subTest(case):
                self.unpack(case)
                self.assert_resumes_exactly()

    def test_unnest_keeps_the_stored_plan_that_adds_doubles(self):
        self.unpack("cc1581b7/unnest-killed")
        with open(self.input, "a") as stream:
            stream.write('{"after": {"item": "new", "parts": [1.10, 2.20]}}\n')
        self.resume()
        self.assertIn(f"new,{1.1 + 2.2},", self.call("results").stdout)

    def test_a_new_plan_with_decimal_sums_has_a_version_that_cc1581b7_refuses(self):
        self.unpack("plan-3/decimal-sums-killed")
        shutil.rmtree(self.data)
        self.resume()
        self.assertIn(b"foreshard-plan 9 ", (self.data / "stream.schema").read_bytes())

    def test_a_stored_plan_names_the_results_that_reprocessing_corrects(self):
        self.unpack("plan-4/sql-overall-killed")
        run = ("run", *self.arguments, "--predictor", "off", "--until-end")
        self.assertIn("has no row while its input is empty", self.call(*run).stderr)
        self.call(*run, "--reprocess")
        self.assertIn(b"foreshard-plan 8 ", (self.data / "stream.schema").read_bytes())
        self.assertNotIn("stored plan", self.call(*run).stderr)

    def test_an_added_view_has_typed_arrays_and_the_stored_views_are_kept(self):
        self.unpack("plan-8-arrays/sql-arrays-killed")
        self.assertIn("untyped elements", self.resume().stderr)
        with open(self.folder / "job.sql", "a") as job:
            job.write("CREATE MATERIALIZED VIEW added AS SELECT min(parts) FROM orders;")
        for _ in range(2):
            self.resume()
            self.assertEqual(self.call("results").stdout, self.read("results.csv"))
            self.assertEqual(self.call("results", "--view", "first").stdout,
                             self.read("first.view"))
        least = min({order["item"]: order["total"] for order in valid_orders()}.values())
        self.assertEqual(self.rows_in("view", "added"), [[f"[{least:.3f},0.500]"]])

    def test_linked_frames_and_partial_rows_replay(self):
        self.unpack("plan-7/sql-large-blocks")
        shutil.rmtree(self.data / "checkpoint")
        (self.data / "SEAL").unlink()
        self.resume()
        self.assertEqual(self.call("results").stdout, (self.folder / "results.csv").read_text())
        self.assertEqual(self.call("results", "--view", "copied").stdout,
                         (self.folder / "copied.view").read_text())

    def test_stored_savepoint_restores(self):
        for case in "format-3-savepoint/savepoint-killed", "096060b0/sql-savepoint":
            with self.subTest(case):
                self.unpack(case)
                self.assert_savepoint_restores()

    def assert_savepoint_restores(self):
        restore = [PROGRAM, "ctl", "--connect", "ipc://ctl", "savepoint", "rewind", "early"]
        with subprocess.Popen([PROGRAM, "run", "--data", "d", *self.arguments, "--adopt-source",
                               "--predictor", "off", "--listen", "ipc://ctl"],
                              cwd=self.folder) as engine:
            deadline = time.monotonic() + 60  # The engine refuses while the shard recovers.
            while True:
                done = subprocess.run(restore, cwd=self.folder, capture_output=True, text=True)
                if done.returncode == 0 or time.monotonic() > deadline:
                    break
                time.sleep(0.2)
            engine.terminate()
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assert_resumes_exactly()

    def test_commands_that_only_read_change_nothing(self):
        self.unpack("accdd02/finished")
        before = self.files()
        for command in READERS:
            self.call(*command)
        after = self.files()
        self.assertEqual({name: after[name] for name in after if ".sqlite-" not in name}, before)

    def test_engine_stamps_before_its_first_append(self):
        self.unpack("accdd02/killed-with-sink")
        self.resume(crash_at="control.commit.before:1", code=-9)
        self.assertEqual(self.read("d/FORMAT"), STAMP)

    def test_refused_start_does_not_stamp(self):
        self.unpack("accdd02/finished")
        self.call("run", "--source", "csv:in.csv", "--key", "item", "--until-end", code=2)
        self.assertFalse((self.data / "FORMAT").exists())

    def test_every_command_refuses_a_newer_format_by_name(self):
        self.unpack("accdd02/killed-with-sink")
        self.call("rebuild", "--proof", "proof.json")
        (self.data / "FORMAT").write_text("foreshard data format 7\n")
        before = self.files()
        for command in (*READERS, *OTHERS, ["verify", "--proof", "proof.json"],
                        ["run", *self.arguments, "--until-end"]):
            with self.subTest(command[0]):
                self.assertIn("it has data format 7, and this program reads formats up to 6",
                              self.call(*command, code=2).stderr)
        self.assertEqual(self.files(), before)

    @unittest.skipUnless(PROGRAM.with_name("foreshard-console").exists(), "no console was built")
    def test_console_refuses_a_newer_format_by_name(self):
        self.unpack("accdd02/finished")
        (self.data / "FORMAT").write_text("foreshard data format 7\n")
        done = subprocess.run(
            [PROGRAM.with_name("foreshard-console"), "--open", self.data], capture_output=True,
            text=True, timeout=60,
            env={**os.environ, "QT_QPA_PLATFORM": "offscreen", "XDG_CONFIG_HOME": self.folder})
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("it has data format 7", done.stderr)

    def test_damaged_stamp_is_named(self):
        self.unpack("accdd02/finished")
        (self.data / "FORMAT").write_text("")
        self.assertIn("d/FORMAT", self.call("verify", code=4).stderr)


if __name__ == "__main__":
    unittest.main()
