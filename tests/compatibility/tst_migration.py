"""The migration of data format 1: killed at any point, refused where it cannot be done."""
import collections
import csv
import ctypes
import fcntl
import io
import itertools
import json
import os
import resource
import struct
import subprocess
import unittest

from program import PROGRAM, THOROUGH
from released_cases import ReleasedTest

KILLED = "77feb7e/killed-with-sink"
# Points of the disk layer that a migration passes, besides its own.
DISK_POINTS = ("rename.before", "rename.after")


def without_root_privilege():
    """In a child process: file modes apply to root, too."""
    pr_capbset_drop, cap_dac_override = 24, 1
    if os.geteuid() == 0 and ctypes.CDLL(None).prctl(pr_capbset_drop, cap_dac_override, 0, 0, 0):
        raise OSError("CAP_DAC_OVERRIDE cannot be dropped")


def crc32c(data):
    crc = 0xffffffff
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
    return crc ^ 0xffffffff


def dead_letter(offset, key, raw):
    """An envelope of type 120 with the Cap'n Proto struct DeadLetter."""
    key_words, raw_words = (data + bytes(-len(data) % 8) for data in (key, raw))
    message = (struct.pack("<IHH IIq", 0, 2, 4, crc32c(raw), 3, 0)
               + struct.pack("<IHH", 3 << 2, 3, 0)  # pointers: place, key, raw, no reason
               + struct.pack("<II", 5 << 2 | 1, len(key) << 3 | 2)
               + struct.pack("<II", (4 + len(key_words) // 8) << 2 | 1, len(raw) << 3 | 2)
               + bytes(8) + struct.pack("<IIQQ", 0, 0, 1, offset) + key_words + raw_words)
    payload = struct.pack("<II", 0, len(message) // 8) + message
    head = struct.pack("<HHI", 120, 0, len(payload))
    return b"FSV1" + head + struct.pack("<I", crc32c(head + payload)) + payload


class Migration(ReleasedTest):
    def points(self):
        listed = subprocess.check_output([PROGRAM, "crash-points"], text=True).split()
        points = [word for word in listed if word.startswith("migration.")]
        self.assertIn("migration.committed", points)
        return points

    def assert_migrated(self):
        for name in ("assignment", "manifest", "format1.migration"):
            self.assertFalse((self.data / name).exists(), name)

    def flip_byte(self, name, position):
        content = bytearray((self.data / name).read_bytes())
        content[position] ^= 0xff
        (self.data / name).write_bytes(content)

    def assert_refused(self, code, *words, **how):
        before = self.files()
        message = self.call("results", code=code, **how).stderr
        for word in ("migrate d from data format 1", *words):
            self.assertIn(word, message)
        self.assertEqual(self.files(), before)

    def test_kill_at_early_and_late_passings_of_every_point_loses_nothing(self):
        for point in (*self.points(), *DISK_POINTS):
            for passing in (n + 1 if THOROUGH else 4 ** n for n in itertools.count()):
                self.unpack(KILLED)
                if self.call("verify", crash_at=f"{point}:{passing}", code=None).returncode == 0:
                    self.assertGreater(passing, 1, f"{point} was not reached")
                    break
                with self.subTest(f"{point}:{passing}"):
                    self.assert_resumes_exactly()
                    self.assert_migrated()

    def test_kill_at_each_point_in_turn_loses_nothing_of_a_sealed_directory(self):
        for case in ("77feb7e/finished", "77feb7e/trimmed"):
            with self.subTest(case):
                self.unpack(case)
                for point in self.points():
                    self.call("results", crash_at=f"{point}:1", code=-9)
                self.assert_resumes_exactly()
                self.assert_migrated()

    def test_old_files_stay_until_the_new_ones_are_verified(self):
        self.unpack(KILLED)
        before = self.files()
        self.call("verify", crash_at="migration.verified:1", code=-9)
        self.assertLessEqual(before.items(), self.files().items())

    def test_any_first_command_migrates_once(self):
        for command in (["results"], ["history"], ["resink"], ["run", "--until-end"]):
            with self.subTest(command[0]):
                self.unpack(KILLED)
                more = [*self.arguments, "--predictor", "off"] if command[0] == "run" else []
                self.assertIn("has data format 1", self.call(*command, *more).stderr)
                self.assert_migrated()
                self.assertNotIn("format 1", self.call("verify").stderr)

    def test_results_as_of_an_offset_before_the_migration_are_exact(self):
        self.unpack("77feb7e/finished")
        rows = list(csv.DictReader(io.StringIO(self.read("in.csv"))))
        for offset in (2, 3000, 5990):
            expected = collections.Counter(row["customer"] for row in rows[:offset - 1]
                                           if (row["total"] or "").replace(".", "").isdigit())
            results = self.call("results", "--as-of", str(offset)).stdout
            self.assertEqual({row["key"]: int(row["count"])
                              for row in csv.DictReader(io.StringIO(results))}, expected)

    def test_trimmed_directory_gives_no_results_that_lack_removed_records(self):
        self.unpack("77feb7e/trimmed")
        self.assertIn("first available offset",
                      self.call("results", "--as-of", "5700", code=3).stderr)

    def test_sink_that_is_written_anew_continues_exactly(self):
        self.unpack(KILLED)
        self.call("resink")
        self.call("verify")
        self.assert_resumes_exactly()

    def test_dead_letter_after_the_last_checkpoint_stays_left_out(self):
        self.unpack(KILLED)
        offset = len(self.call("rebuild").stdout.splitlines()) - 1
        line = self.read("in.csv").splitlines(keepends=True)[offset]
        key = line.split(",")[1]
        self.unpack(KILLED)
        with open(self.data / "deadletter/000000000001.seg", "ab") as log:
            log.write(dead_letter(offset, key.encode(), line.encode()))
        letters = json.loads(self.call("deadletter", "--json").stdout)["dead_letters"]
        self.assertEqual([(one["offset"], one["key"]) for one in letters], [(offset, key)])
        self.resume()
        self.call("verify")
        self.assert_sink_is_exact(more_rows=-1)
        self.assertNotIn(f'"offset":{offset},', self.read("out.jsonl"))

    def test_damaged_checkpoints_are_replaced_by_a_replay(self):
        self.unpack(KILLED)
        (self.data / "checkpoint/1/000000000001.seg").write_bytes(b"")
        self.assert_resumes_exactly()

    def test_damaged_frame_is_named_and_nothing_changes(self):
        for case in (KILLED, "77feb7e/finished"):
            with self.subTest(case):
                self.unpack(case)
                self.flip_byte("box/0/000000000001.seg", 5000)
                self.assert_refused(4, "d/box/0/000000000001.seg")

    def test_lost_box_is_a_gap_and_nothing_changes(self):
        self.unpack(KILLED)
        (self.data / "box/0/000000000001.seg").unlink()
        self.assert_refused(3, "is incomplete")

    def test_failed_write_leaves_the_old_directory(self):
        self.unpack(KILLED)
        self.assert_refused(1, preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE,
                                                                     (10_000, 10_000)))
        self.assert_resumes_exactly()

    def test_locked_directory_is_refused(self):
        self.unpack(KILLED)
        with open(self.data / "LOCK") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assert_refused(5, "LOCK")

    def test_read_only_directory_is_refused(self):
        self.unpack(KILLED)
        self.data.chmod(0o555)
        self.addCleanup(self.data.chmod, 0o755)
        self.assert_refused(5, "read-only", preexec_fn=without_root_privilege)

    @unittest.skipUnless(os.geteuid() == 0, "only root can give files away")
    def test_directory_of_another_user_is_refused(self):
        self.unpack(KILLED)
        for path in self.data.rglob("*"):
            os.chown(path, 65534, 65534)
        self.assert_refused(5, "belong to user 65534")


if __name__ == "__main__":
    unittest.main()
