"""Runs a three-machine cluster at fixed paths and ports, for writing or resuming an archive.

A cluster stores absolute paths and addresses, so it can only resume where it was written. Both
exist in private mount and network namespaces. The archived keys protect nothing else.
"""
import contextlib
import json
import os
import pathlib
import signal
import socket
import sqlite3
import subprocess
import sys
import time
from typing import Any, Callable, Sequence

from brokers import NATS_SERVER

HOME = pathlib.Path("/var/local")
ORDERS_HOME = pathlib.Path("/srv/orders")
# Links keep the rest of /srv visible, because the checkout may be there.
MOUNTS = f"""mount -t tmpfs tmpfs {HOME}; mkdir {HOME}/.srv; mount --rbind /srv {HOME}/.srv
    mount -t tmpfs tmpfs /srv; mkdir {ORDERS_HOME}
    find {HOME}/.srv -mindepth 1 -maxdepth 1 ! -name orders -exec ln -s {{}} /srv ';'"""
MACHINES = "abc"
NATS_PORT = 4222


def enter_namespaces(own_host: bool = False) -> bool:
    """Restarts this script in private namespaces. False: the system does not allow them.

    With `own_host`, it also has its own host name, and all its processes end with it.
    """
    host = ["--uts", "--pid", "--fork", "--kill-child", "--mount-proc"] if own_host else []
    if os.environ.get("FORESHARD_ISOLATED") == str(os.getpid()):
        return True
    isolated = ["unshare", *(["--map-root-user"] if os.getuid() else []), "--mount", "--net",
                *host, "sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; "
                f'{MOUNTS}; exec "$@"', "sh"]
    if subprocess.run([*isolated, "true"]).returncode != 0:
        return False
    os.execvpe("unshare", [*isolated, sys.executable, "-B", *sys.argv],
               {**os.environ, "FORESHARD_ISOLATED": str(1 if own_host else os.getpid())})


class ArchivedCluster(contextlib.ExitStack):
    """Leaving its context kills the machines and then stops the broker."""

    def __init__(self, program: pathlib.Path, name: str, home: pathlib.Path = HOME) -> None:
        super().__init__()
        self.program, self.folder = program, home / name
        self.processes: list[subprocess.Popen[bytes]] = []
        self.armed: dict[subprocess.Popen[bytes], tuple[str, Sequence[str]]] = {}
        self.crashes: set[str] = set()

    def spawn(self, ending: signal.Signals, *command: Any, **variables: str) -> None:
        with open(self.folder / "log", "a") as log:
            process = subprocess.Popen(command, cwd=self.folder, stdout=log, stderr=log,
                                       process_group=0, env=os.environ | variables)
        self.processes.append(process)

        def end() -> None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, ending)  # includes a machine's partition workers
            process.wait()
        self.callback(end)

    def start_broker(self) -> None:
        def listens() -> bool:
            with socket.socket() as probe:
                return probe.connect_ex(("127.0.0.1", NATS_PORT)) == 0
        self.spawn(signal.SIGINT, NATS_SERVER, "-a", "127.0.0.1", "-p", str(NATS_PORT), "-js",
                   "-sd", "js")
        self.wait_for("the broker", listens)

    def serve(self, machine: str, crash_points: Sequence[str] = ()) -> None:
        """The machine is killed at each of the points in turn, and wait_for() restarts it."""
        variables = {"FORESHARD_CRASH_AT": f"{crash_points[0]}:1"} if crash_points else {}
        self.spawn(signal.SIGKILL, self.program, "serve", "--data", machine, **variables)
        if crash_points:
            self.armed[self.processes[-1]] = machine, crash_points

    def restart_crashed(self) -> list[int | None]:
        """Returns the exit codes of the other processes."""
        codes = {process: process.poll() for process in self.processes}
        for process in list(self.armed):
            if codes[process] == -signal.SIGKILL:
                machine, (point, *later) = self.armed.pop(process)
                self.crashes.add(point)
                self.processes.remove(process)
                codes[process] = None
                self.serve(machine, later)
        return list(codes.values())

    def call(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *arguments], cwd=self.folder, capture_output=True,
                              text=True, timeout=120)

    def wait_for(self, what: str, condition: Callable[[], Any]) -> Any:
        deadline = time.monotonic() + 120
        while not (answer := condition()):
            codes = self.restart_crashed()
            if time.monotonic() > deadline or set(codes) != {None}:
                raise AssertionError(f"gave up waiting for {what}; exit codes {codes}\n"
                                     + (self.folder / "log").read_text("latin-1")[-3000:])
            time.sleep(0.2)
        return answer

    def status(self) -> Any:
        return json.loads(self.call("cluster", "status", "--json", "--data", "a").stdout or "{}")

    def leader(self) -> str:
        return self.wait_for("a leader", lambda: next(
            (one["name"] for one in self.status().get("machines", []) if one["leads"]), ""))

    def job(self, *arguments: str) -> str:
        """The output of `ctl job`."""
        done = self.call("ctl", "--connect", f"ipc://{self.leader()}/ctl.sock", "job", *arguments)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def view_rows(self) -> list[list[int]]:
        lines = self.call("results", "--data", self.leader()).stdout.splitlines()
        return sorted([*map(int, line.split(","))] for line in lines[1:])

    def sink_rows(self) -> list[list[Any]]:
        """The table is a log, so a row that was delivered twice appears twice."""
        with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as database:
            return sorted(map(list, database.execute(
                "SELECT customer, 0 + strftime('%s', window_start), orders, cents FROM minutes")))
