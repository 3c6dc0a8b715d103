"""A PostgreSQL server in a temporary folder, for all tests of a class."""
import contextlib
import glob
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time

from program import reserve_port

BIN = pathlib.Path(os.environ.get("FORESHARD_POSTGRES")
                   or os.path.dirname(max(glob.glob("/usr/lib/postgresql/*/bin/initdb"))))
USER = "nobody" if os.getuid() == 0 else None  # it does not run as root


class Postgres:
    """The user `test` needs no password; all others do. Each of `settings` is NAME=VALUE."""

    def __init__(self, test_class, *settings):
        self.folder = pathlib.Path(tempfile.mkdtemp())
        test_class.addClassCleanup(shutil.rmtree, self.folder)
        if USER:
            shutil.chown(self.folder, USER)
        subprocess.run([BIN / "initdb", "-N", "-U", "test", "-E", "UTF8", "--no-locale",
                        self.folder], user=USER, cwd="/", check=True, capture_output=True)
        (self.folder / "pg_hba.conf").write_text("host all test all trust\nhost all all all md5\n")
        with open(self.folder / "postgresql.conf", "a") as file:
            file.writelines(setting + "\n" for setting in settings)
        self.port = reserve_port()
        self.conninfo = f"host=127.0.0.1 port={self.port} dbname=postgres user=test"
        self.process = None
        test_class.addClassCleanup(self.stop)
        self.start()

    def start(self):
        end = time.monotonic() + 60
        while subprocess.run([BIN / "pg_isready", "-q", "-d", self.conninfo]).returncode:
            assert time.monotonic() < end, "PostgreSQL does not start"
            if not self.process or self.process.poll() is not None:
                # Without fsync: a kill takes nothing from the page cache.
                self.process = subprocess.Popen(
                    [BIN / "postgres", "-F", "-D", self.folder, "-h", "127.0.0.1", "-k", "", "-p",
                     str(self.port), "--dynamic_shared_memory_type=mmap", "--shared_buffers=16MB"],
                    user=USER, cwd="/", stderr=subprocess.DEVNULL)
            time.sleep(0.02)

    def send(self, number):
        """To all of its processes."""
        self.process.send_signal(signal.SIGSTOP)
        children = subprocess.run(["pgrep", "-P", str(self.process.pid)], capture_output=True)
        for pid in [*map(int, children.stdout.split()), self.process.pid]:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def restart(self):
        self.send(signal.SIGKILL)
        self.process.wait()
        self.start()

    def stop(self):
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait()

    def start_pooler(self, test):
        """PgBouncer in transaction mode with one server session. Returns its CONNINFO."""
        (self.folder / "users").write_text('"test" ""\n')
        (self.folder / "pool.ini").write_text(
            f"[databases]\npostgres = host=127.0.0.1 port={self.port}\n[pgbouncer]\n"
            f"unix_socket_dir = {self.folder}\nauth_type = trust\nauth_file = users\n"
            "pool_mode = transaction\ndefault_pool_size = 1\n")
        pooler = subprocess.Popen([shutil.which("pgbouncer") or "/usr/sbin/pgbouncer", "-q",
                                   "pool.ini"], user=USER, cwd=self.folder)
        test.addCleanup(pooler.wait)
        test.addCleanup(pooler.kill)
        conninfo = f"host={self.folder} port=6432 dbname=postgres user=test"
        test.wait_for(lambda: subprocess.call([BIN / "pg_isready", "-q", "-d", conninfo]) == 0)
        return conninfo

    def script(self, text):
        """As sql(), for a text that is too long for a command line."""
        return subprocess.run([BIN / "psql", "-XqAt", "-v", "ON_ERROR_STOP=1", self.conninfo],
                              check=True, env={"PGTZ": "UTC"}, input=text, stdout=subprocess.PIPE,
                              encoding="utf-8").stdout

    def sql(self, text, conninfo=None):
        conninfo = conninfo or self.conninfo
        return subprocess.run([BIN / "psql", "-XqAt", conninfo, "-c", text], check=True,
                              env={"PGTZ": "UTC"}, stdout=subprocess.PIPE, encoding="utf-8").stdout
