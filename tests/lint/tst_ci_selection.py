"""CI finds its base and the suites of a change, and a long run can be resumed."""
import fnmatch
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / ".ci"))
from changes import LAYERS, Suites  # noqa: E402

HOUR = 3600


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def script(self, name, *arguments, code=0, **variables):
        done = subprocess.run([sys.executable, "-B", ROOT / ".ci" / name, *arguments],
                              cwd=self.folder, capture_output=True, text=True,
                              env={**os.environ, "FORESHARD_BASE": "", **variables})
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return (done.stdout + done.stderr).strip()


class Base(InFolder):
    def git(self, *arguments, at=0):
        return subprocess.check_output(
            ["git", "-c", "user.name=A", "-c", "user.email=a@example.com", *arguments], text=True,
            cwd=self.folder, env={**os.environ, "GIT_COMMITTER_DATE": f"{10**9 + at} +0000"})

    def commit_at(self, *times):
        self.git("init", "-q", "-b", "main")
        for at in times:
            (self.folder / "file").write_text(str(at))
            self.git("add", "file")
            self.git("commit", "-qm", "Change", at=at)
        return self.git("rev-list", "--reverse", "HEAD").split()

    def follow(self, commit):
        self.git("branch", "-f", "upstream", commit)
        self.git("branch", "-q", "--set-upstream-to", "upstream")

    def test_a_fresh_clone_checks_the_latest_series_of_commits(self):
        commits = self.commit_at(0, 9 * HOUR, 20 * HOUR, 21 * HOUR, 23 * HOUR)
        self.assertEqual(self.script("changes.py", "base"), commits[1])
        self.follow(commits[-1])
        self.assertEqual(self.script("changes.py", "base"), commits[1])

    def test_a_branch_is_compared_with_its_upstream(self):
        commits = self.commit_at(0, 9 * HOUR, 10 * HOUR, 11 * HOUR)
        self.follow(commits[2])
        self.assertEqual(self.script("changes.py", "base"), commits[2])
        self.follow(commits[3])
        (self.folder / "new").touch()
        self.assertEqual(self.script("changes.py", "base"), commits[3])

    def test_the_variable_decides_and_must_name_a_commit(self):
        commits = self.commit_at(0, 9 * HOUR, 10 * HOUR)
        self.assertEqual(self.script("changes.py", "base", FORESHARD_BASE="HEAD~1"), commits[1])
        self.assertIn("is not a commit",
                      self.script("changes.py", "base", FORESHARD_BASE="other", code=1))

    def test_the_base_is_unknown_without_a_pause_or_a_repository(self):
        self.assertEqual(self.script("changes.py", "base"), "")
        self.commit_at(0, HOUR)
        self.assertEqual(self.script("changes.py", "base"), "")


class Selection(unittest.TestCase):
    suites = Suites(ROOT)

    def test_every_pattern_matches_a_suite(self):
        for pattern in " ".join(LAYERS.values()).split():
            self.assertTrue(fnmatch.filter(self.suites.paths.values(), pattern), pattern)

    def test_an_unknown_change_and_the_common_layer_need_every_slow_suite(self):
        for changed in None, ["engine/common/base/result.h"], ["new_folder/a.cpp"]:
            self.assertLessEqual(set(self.suites.slow), set(self.suites.needed_for(changed)))
        self.assertEqual(self.suites.needs_of(None), ["kafka", "lint", "parquet", "postgres"])

    def test_a_layer_selects_its_suites_and_downloads(self):
        changed = ["ui/workbench/workbench.cpp"]
        self.assertIn("tst_desktop_story", self.suites.needed_for(changed))
        self.assertNotIn("tst_cluster", self.suites.needed_for(changed))
        self.assertEqual(self.suites.needs_of(changed), ["lint"])
        self.assertEqual(self.suites.needed_for(["CHANGELOG.md"]), [])
        self.assertEqual(self.suites.needs_of(["CHANGELOG.md"]), [])

    def test_a_quick_suite_runs_again_if_it_has_skipped_kafka(self):
        self.assertNotIn("tst_kafka_partitioner", self.suites.slow)
        self.assertIn("tst_kafka_partitioner",
                      self.suites.needed_for(["engine/connectors/broker/feed_runner.cpp"]))

    def test_a_changed_suite_comes_first_and_a_helper_selects_its_users(self):
        names = self.suites.needed_for(["tests/e2e/tst_endings.cpp", "tests/sql/nexmark_oracle.py"])
        self.assertEqual(names[:2], ["tst_endings", "tst_endings_serial"])
        self.assertIn("tst_nexmark", names)
        self.assertNotIn("tst_cluster", names)


class Parts(InFolder):
    def setUp(self):
        super().setUp()
        (self.folder / "build/bin").mkdir(parents=True)
        (self.folder / "build/reports").mkdir()
        (self.folder / "CMakePresets.json").write_text(json.dumps({
            "version": 3, "configurePresets": [{"name": "dev", "binaryDir": "${sourceDir}/build"}],
            "testPresets": [{"name": "dev", "configurePreset": "dev"}]}))
        (self.folder / "build/CTestTestfile.cmake").write_text("".join(
            f'add_test({name} sh "{self.folder}/{name}")\n' for name in "abc"))
        for name in "abc":
            self.write_suite(name, "true")

    def write_suite(self, name, command):
        (self.folder / name).write_text(f"printf {name} >>{self.folder}/ran; {command}")

    def ran(self, *arguments, code=0):
        (self.folder / "ran").write_text("")
        self.printed = self.script("run_parts.py", "dev", "build", *arguments, code=code)
        return (self.folder / "ran").read_text()

    def test_a_resumed_run_repeats_only_failures_until_a_program_changes(self):
        self.write_suite("b", "false")
        self.assertEqual(self.ran("--resume", code=1), "abc")
        self.assertEqual(self.ran("--resume", code=1), "b")
        self.write_suite("b", "true")
        self.assertEqual(self.ran("--resume"), "b")
        self.assertEqual(self.ran("--resume"), "")
        self.assertEqual(self.ran(), "abc")
        (self.folder / "build/bin/foreshard").touch()
        self.assertEqual(self.ran("--resume"), "abc")

    def test_a_suite_with_a_sanitizer_finding_is_repeated(self):
        self.write_suite("c", "echo 'a.cpp:1: runtime error: overflow' >reports/report.1")
        self.assertEqual(self.ran("--resume"), "abc")
        self.assertEqual(self.ran("--resume"), "c")

    def test_parts_cover_each_suite_once(self):
        self.assertEqual([self.ran("--part", part) for part in ("1/2", "2/2")], ["ac", "b"])
        self.assertEqual(self.ran("--only", "c", "a"), "ca")
        self.assertEqual(self.ran("-R", "b"), "b")
        self.assertEqual(self.ran("--part", "3/2", code=2), "")
        self.assertEqual(self.ran("-R", "none", code=1), "")

    def test_a_time_limit_lets_running_suites_end_and_names_the_others(self):
        self.write_suite("a", "sleep 3")
        self.assertEqual(self.ran("--minutes", "0.04"), "a")
        self.assertIn("--resume to run: b c", self.printed)
        self.assertEqual(self.ran("--resume"), "bc")


if __name__ == "__main__":
    unittest.main()
