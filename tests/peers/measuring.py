"""What the comparisons with other engines share: timed processes, a warm Flink, and the report."""
import argparse
import collections
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time

import jvm

Cost = collections.namedtuple("Cost", "seconds cpu peak_mb", defaults=[0])


def parse_arguments(description, jobs, add=lambda parser: None):
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", nargs="+", choices=jobs, default=list(jobs), metavar="JOB")
    add(parser)
    return parser.parse_args()


def work_folder(cleanups):
    """On the project's disk, because the temporary folder may be in memory."""
    jvm.CACHE.mkdir(parents=True, exist_ok=True)
    return pathlib.Path(cleanups.enter_context(tempfile.TemporaryDirectory(dir=jvm.CACHE)))


def output_of(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    if done.returncode != 0:
        sys.exit(f"{command[0]} failed with exit code {done.returncode}: {done.stderr[-2000:]}")
    return done.stdout


def cost_of(*command, **options):
    os.sync()
    with tempfile.TemporaryFile("w+") as log, tempfile.NamedTemporaryFile("r") as peak:
        begin = time.monotonic()
        # A direct child would inherit the peak memory of this process.
        process = subprocess.Popen(["time", "-f%M", "-o", peak.name, *command], stdout=log,
                                   stderr=log, **options)
        _, status, usage = os.wait4(process.pid, 0)
        seconds = time.monotonic() - begin
        process.returncode = os.waitstatus_to_exitcode(status)
        log.seek(0)
        if process.returncode != 0:
            sys.exit(f"{command[0]} failed: {log.read()[-2000:]}")
        return Cost(seconds, usage.ru_utime + usage.ru_stime, int(peak.read()) / 1024)


def median_cost(costs):
    return Cost(*map(statistics.median, zip(*costs)))


def print_row(*cells):
    texts = (f"{cell:.2f}" if isinstance(cell, float) else str(cell) for cell in cells)
    print("| " + " | ".join(texts) + " |", flush=True)


def print_summary(ratios):
    print(f"Geometric mean {statistics.geometric_mean(ratios):.2f}, lowest {min(ratios):.2f}")


def java_command(jars, main_class, *options):
    """With the optimising compiler, unlike the JVMs of the tests."""
    return ["setpriv", "--pdeathsig", "KILL", "java", *options, "-XX:+UseParallelGC",
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-Djava.net.preferIPv4Stack=true",
            "-cp", jvm.class_path(jars, main_class), main_class]


class LocalCluster:
    """Three machines with default settings, until `cleanups` ends."""

    def __init__(self, cleanups, program, sql):
        self.program, self.folder = program, work_folder(cleanups)
        (self.folder / "job.sql").write_text(sql)
        (self.folder / "job.toml").write_text('[run]\nsql = "job.sql"\n')
        cleanups.callback(subprocess.run, [program, "stop", "--data", "c"],
                          cwd=self.folder, capture_output=True)
        self.call("start", "--config", "job.toml", "--data", "c", "--partitions", "3")

    def call(self, *words):
        return output_of(self.program, *words, cwd=self.folder)

    def status(self):
        endpoint = f"ipc://{self.folder}/c/m0/ctl.sock"
        return json.loads(self.call("ctl", "--connect", endpoint, "status", "--json"))

    def pids(self, machine=""):
        return list(map(int, output_of("pgrep", "-f", f"{self.folder}/c/{machine}").split()))


class Flink:
    """See interop/java/FlinkTimer.java."""

    def __init__(self, cleanups, folder):
        self._folder = folder
        packages = "lang", "io", "net", "nio", "time", "util", "util.concurrent.atomic"
        opens = (f"--add-opens=java.base/java.{name}=ALL-UNNAMED" for name in packages)
        self._process = cleanups.enter_context(subprocess.Popen(
            java_command("flink", "FlinkTimer", "-Xms2g", "-Xmx6g", f"-Djava.io.tmpdir={folder}",
                         *opens),
            cwd=folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
            stderr=cleanups.enter_context(open(folder / "flink.log", "w"))))

    def _ask(self, command, sql=""):
        (self._folder / "flink.sql").write_text(sql)
        os.sync()
        print(command, self._folder / "flink.sql", file=self._process.stdin, flush=True)
        words = self._process.stdout.readline().split()
        if words[:1] != ["ok"]:
            lines = (self._folder / "flink.log").read_text().splitlines()
            sys.exit("Flink failed:\n" + "\n".join(one for one in lines if one[:1] != "\t")[-3000:])
        return words[1:]

    def run(self, sql):
        return Cost(*map(float, self._ask("run", sql)))

    def start(self, sql):
        self._ask("start", sql)

    def cancel(self):
        self._ask("cancel")
