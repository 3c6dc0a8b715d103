"""A control group that limits and measures the processor time of a test host. Root only."""
import os
import pathlib

ROOT = pathlib.Path("/sys/fs/cgroup")
PERIOD_US = 50_000


def cpu_seconds(pid):
    fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class CpuGroup:
    def __init__(self, test, name):
        self.unified = not (ROOT / "cpu").is_dir()
        self.path = (ROOT if self.unified else ROOT / "cpu") / f"foreshard-{os.getpid()}-{name}"
        self.path.mkdir()
        test.addCleanup(self.path.rmdir)
        test.addCleanup(test.wait_for, lambda: not self.pids())
        # The prefix of a command that is to run in the group.
        self.enter = ("sh", "-c", 'echo $$ > "$0"; exec "$@"', self.path / "cgroup.procs")

    def limit(self, cores):
        if self.unified:
            (self.path / "cpu.max").write_text(f"{int(cores * PERIOD_US)} {PERIOD_US}")
        else:
            (self.path / "cpu.cfs_period_us").write_text(str(PERIOD_US))
            (self.path / "cpu.cfs_quota_us").write_text(str(int(cores * PERIOD_US)))

    def pids(self):
        return (self.path / "cgroup.procs").read_text().split()
