"""What `run` tells a service manager, heard at a socket of the test's own."""
import contextlib
import ctypes
import os
import pathlib
import select
import socket
import unittest
import unittest.mock

from program import ProgramTest

PTRACE_DETACH, PTRACE_SEIZE, PTRACE_INTERRUPT = 17, 0x4206, 0x4207
ALL_THREADS = 0x40000000  # __WALL of waitpid(2)
STREAM = ("--source", "csv:in.csv", "--key", "k")


class Systemd(ProgramTest):
    def setUp(self):
        super().setUp()
        self.manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        self.manager.bind(str(self.folder / "notify"))
        self.enterContext(unittest.mock.patch.dict(
            os.environ, NOTIFY_SOCKET=str(self.folder / "notify"), WATCHDOG_USEC="400000"))
        self.append("in.csv", "k", "a", "a")
        self.heard = []

    def hear(self, seconds=0.1):
        """The next message; empty: none came."""
        if not select.select([self.manager], [], [], seconds)[0]:
            return ""
        self.heard.append(self.manager.recv(4096).decode())
        return self.heard[-1]

    def expect(self, beginning):
        self.wait_for(lambda: self.hear().startswith(beginning))

    def exit_code(self, engine):
        self.wait_for(lambda: self.hear() == "" and engine.poll() is not None)
        self.wait_for(lambda: self.hear(0) == "")
        return engine.returncode

    @contextlib.contextmanager
    def frozen(self, engine, name):
        """One thread stands still, and the others go on."""
        tasks = pathlib.Path(f"/proc/{engine.pid}/task").glob("*/comm")
        thread = min(int(comm.parent.name) for comm in tasks if comm.read_text() == name + "\n")
        ptrace = ctypes.CDLL(None).ptrace
        if ptrace(PTRACE_SEIZE, thread, None, None) != 0:
            self.skipTest("this system lets nobody trace a child")
        ptrace(PTRACE_INTERRUPT, thread, None, None)
        os.waitpid(thread, ALL_THREADS)
        try:
            yield
        finally:
            ptrace(PTRACE_DETACH, thread, None, None)

    def test_it_says_that_it_is_ready_how_it_does_and_that_it_stops(self):
        engine = self.start(*STREAM)
        self.expect("READY=1")
        self.assertIsNotNone(self.status())
        self.expect("STATUS=running: 2 records applied")
        self.assertNotIn("STOPPING=1", self.heard)
        engine.terminate()
        self.assertEqual(self.exit_code(engine), 0)
        self.assertEqual([self.heard.count(word) for word in ("READY=1", "STOPPING=1")], [1, 1])

    def test_start_that_fails_is_never_ready(self):
        self.assertEqual(self.exit_code(self.start("--source", "csv:absent.csv", "--key", "k")), 1)
        self.assertNotIn("READY=1", self.heard)

    def test_watchdog_is_not_fed_while_edge_or_control_hangs(self):
        engine = self.start(*STREAM)
        self.expect("WATCHDOG=1")
        for name in "fs-edge", "fs-control":
            with self.frozen(engine, name):
                self.wait_for(lambda: all(self.hear() != "WATCHDOG=1" for _ in range(8)))
            self.expect("WATCHDOG=1")

    def test_engine_that_waits_says_for_what_and_is_alive(self):
        self.start(*STREAM, "--disk-reserve", str(1 << 50))
        self.expect("STATUS=reading has stopped")
        self.expect("WATCHDOG=1")

    def test_it_goes_on_after_a_start_in_place(self):
        self.start(*STREAM, "--operator", "aggregate?poison=crash:b")
        self.expect("READY=1")
        self.append("in.csv", "b")
        self.expect("READY=1")
        self.expect("WATCHDOG=1")
        self.assertNotIn("STOPPING=1", self.heard)


if __name__ == "__main__":
    unittest.main()
