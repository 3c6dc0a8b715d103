"""The systemd units of installer/: their rating, and the program under their settings."""
import ctypes
import errno
import hashlib
import json
import os
import re
import socket
import subprocess
import unittest
import zipfile
from unittest import mock

from counting import CountingTest
from program import PROGRAM, ROOT, reserve_port
from repositories import S3

STREAM, MACHINE = (ROOT / f"installer/{name}@.service"
                   for name in ("foreshard", "foreshard-machine"))
ALLOW, FAIL, EQUALS = 0x7FFF0000, 0x50000, 4  # from seccomp.h


def setting(name, unit=STREAM):
    return " ".join(re.findall(f"^{name}=(.*)", unit.read_text(), re.MULTILINE)).split()


def analyze(*arguments):
    return subprocess.check_output(["systemd-analyze", *arguments], text=True)


def system_calls(names):
    for name in names:
        if name.startswith("@"):
            listed = analyze("syscall-filter", name)
            yield from system_calls(re.findall(r"^ +([@\w-]+)$", listed, re.MULTILINE))
        else:
            yield name


class Comparison(ctypes.Structure):
    _fields_ = [("argument", ctypes.c_uint), ("operator", ctypes.c_int),
                ("value", ctypes.c_uint64), ("unused", ctypes.c_uint64)]


def unit_filter():
    """A function that applies SystemCallFilter and RestrictAddressFamilies to its process."""
    library = ctypes.CDLL("libseccomp.so.2")
    library.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(library.seccomp_init(FAIL | errno.EPERM))
    number = library.seccomp_syscall_resolve_name
    for name in set(system_calls(setting("SystemCallFilter"))) - {"socket"}:
        library.seccomp_rule_add_array(rules, ALLOW, number(name.encode()), 0, None)
    for family in setting("RestrictAddressFamilies"):
        first = Comparison(0, EQUALS, getattr(socket, family), 0)
        library.seccomp_rule_add_array(rules, ALLOW, number(b"socket"), 1, ctypes.byref(first))

    def load():
        assert library.seccomp_load(rules) == 0
    return load


class Units(CountingTest):
    def setUp(self):
        super().setUp()
        variables = dict(pair.split("=") for pair in setting("Environment"))
        # LeakSanitizer needs ptrace, which the filter denies.
        self.enterContext(mock.patch.dict(os.environ, variables, LSAN_OPTIONS="detect_leaks=0"))

    def start_confined(self, *arguments):
        process = subprocess.Popen([PROGRAM, *arguments, "--data", "data"], cwd=self.folder,
                                   preexec_fn=unit_filter())
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def test_exposure_is_below_4(self):
        for unit in STREAM, MACHINE:
            report = analyze("security", "--offline=true", unit)
            self.assertLess(float(re.search(r"exposure level for \S+ ([\d.]+)", report)[1]), 4)

    def test_both_units_have_the_same_sandbox(self):
        self.assertEqual(*(unit.read_text().split("# The sandbox.")[1]
                           for unit in (STREAM, MACHINE)))

    def test_a_worker_without_memory_does_not_stop_its_machine(self):
        self.assertIn("\nOOMPolicy=continue\n", MACHINE.read_text())

    def test_exceeded_reject_limit_is_not_restarted(self):
        self.write("in", "k,v\na,1\nb,none\nc,2\n")
        self.assertIn("--max-rejects", self.count("csv:in", "--max-rejects", "0", code=1).stderr)
        self.write("in", "d,none\n", "ab")
        engine = self.start(*self.flags("csv:in", "--max-rejects", "0", "--report", "no/folder"))
        self.assertEqual(engine.wait(60), 1)
        self.assertIn("1", setting("RestartPreventExitStatus"))

    def test_other_failures_are_restarted(self):
        self.count("csv:not-mounted-yet", code=os.EX_TEMPFAIL)
        self.assertNotIn(str(os.EX_TEMPFAIL), setting("RestartPreventExitStatus"))

    def test_lua_sinks_and_sockets_work_under_the_filter(self):
        self.write("in", "k,value,note\na,1,x\na,2,risen\n")
        bucket = S3(self)
        engine = self.start_confined(
            "run", "--source", "csv:in", "--key", "k", "--predictor", "off", "--until-end",
            "--operator", f"lua:{ROOT}/resources/examples/rises.lua", "--sink", "jsonl:out",
            "--sink", "sqlite:out.db?table=t", "--checkpoints", bucket.uri,
            "--listen", f"tcp://127.0.0.1:{reserve_port()}", "--insecure")
        self.assertEqual(engine.wait(120), 0)
        self.assertIn("risen", self.read("out"))
        self.assertIn("risen", self.read("out.db") + self.read("out.db-wal"))
        self.assertTrue(bucket.names())

    def test_machine_leads_under_the_filter(self):
        self.write("in", "k\na\n")
        self.write("job.toml", f'[run]\nsource = "csv:{self.folder}/in"\nkey = "k"\n')
        self.call("cluster", "init", "--data", "data", "--config", "job.toml", "--address",
                  f"127.0.0.1:{reserve_port()}", "--checkpoints", f"dir:{self.folder}/kept")
        self.endpoint = f"ipc://{self.folder}/data/ctl.sock"
        machine = self.start_confined("serve")
        self.wait_applied(1)
        self.stop(machine)

    @unittest.skipUnless(any(PROGRAM.parents[1].glob("*/*foreshard_predictor*")), "needs LibTorch")
    def test_model_sandbox_works_under_the_filter(self):
        bundled, model = ROOT / "resources/model/shard_predictor.pt", self.folder / "own.pt"
        model.write_bytes(bundled.read_bytes())
        with zipfile.ZipFile(model, "a") as archive:
            archive.comment = b"Only a model with another checksum runs in the sandbox."
        manifest = json.loads(bundled.with_suffix(".json").read_text())
        manifest.update(name="own", version=1,
                        sha256=hashlib.sha256(model.read_bytes()).hexdigest())
        self.write("own.json", json.dumps(manifest))
        self.write("in", "k,v\na,1\n")
        self.start_confined("run", *self.flags("csv:in"), "--model", model,
                            "--listen", self.endpoint)
        self.wait_until(lambda status: status["predictor"]["model"].startswith("own 1"))


if __name__ == "__main__":
    unittest.main()
