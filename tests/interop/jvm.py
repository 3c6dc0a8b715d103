"""Java programs for the tests: jars from the POMs in maven/, cached outside the source tree."""
import fcntl
import functools
import hashlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest

HERE = pathlib.Path(__file__).resolve().parent
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache",
                     "foreshard-interop")
COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies"
DOWNLOAD_ATTEMPTS = 3
START_SECONDS_MAX = 180
# Many short-lived JVMs share few processors, so start-up time matters more than peak speed.
QUICK_START = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xlog:disable")
# Compiling the methods that run only a few hundred times costs more than interpreting them.
LATE_COMPILATION = "-XX:CompileThresholdScaling=5.0"


def run_tool(*command, attempts=1, **options):
    if not shutil.which(command[0]):
        raise RuntimeError(f"{command[0]} is not installed: run ./dev interop install")
    for _ in range(attempts):
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              **options)
        if done.returncode == 0:
            return
    raise RuntimeError(f"{command[0]} failed:\n{done.stdout[-4000:]}{done.stderr[-4000:]}")


def cache_path(name, *inputs):
    return CACHE / f"{name}-{hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]}"


def fill_once(folder, fill):
    """Creates `folder` atomically with fill(temporary folder), unless it exists."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not folder.exists():
            partial = folder.with_name(folder.name + ".partial")
            shutil.rmtree(partial, ignore_errors=True)
            partial.mkdir()
            fill(partial)
            partial.rename(folder)
    return folder


@functools.cache
def jar_folder(name):
    """The runtime dependencies of maven/NAME.xml."""
    if os.environ.get("FORESHARD_NO_JAVA"):
        raise unittest.SkipTest("needs Apache Kafka: ./dev test --all installs it")
    pom = HERE / f"maven/{name}.xml"

    def download(folder):
        print(f"Installing the jars of {name} into {CACHE}", file=sys.stderr)
        options = " ".join([*QUICK_START, os.environ.get("MAVEN_OPTS", "")])
        run_tool("mvn", "--batch-mode", "--quiet", "--strict-checksums", "--update-snapshots",
                 "--file", pom, COPY_JARS, "-DincludeScope=runtime", f"-DoutputDirectory={folder}",
                 attempts=DOWNLOAD_ATTEMPTS, env=os.environ | {"MAVEN_OPTS": options})
    return fill_once(cache_path(name, pom.read_text()), download)


@functools.cache
def class_path(name, main_class):
    """The jars of maven/NAME.xml, and java/MAIN_CLASS.java if that file exists."""
    jars = ":".join(map(str, sorted(jar_folder(name).glob("*.jar"))))
    source = HERE / f"java/{main_class}.java"
    if not source.exists():
        return jars

    def compile_source(folder):
        run_tool("javac", *(f"-J{option}" for option in QUICK_START), "-proc:none", "--release",
                 "25", "-cp", jars, "-d", folder / "classes", source)
        shutil.make_archive(folder / "classes", "zip", folder / "classes")
    folder = fill_once(cache_path(main_class, jars, source.read_text()), compile_source)
    return f"{jars}:{folder}/classes.zip"


def write_properties(path, settings):
    path.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
    return path


def temporary_folder(add_cleanup):
    folder = pathlib.Path(tempfile.mkdtemp(prefix="interop-"))
    add_cleanup(shutil.rmtree, folder)
    return folder


class Jvm:
    """A Java process that can be killed, frozen and started again. It never outlives the thread
    that started it. The classes of the first run become a class data archive for later runs."""

    def __init__(self, add_cleanup, jars, main_class, heap="512m"):
        self.folder = temporary_folder(add_cleanup)
        self.log = self.folder / "log"
        self.process = None
        self._main_class = main_class
        self._java = ["java", *QUICK_START, "-Xms64m", f"-Xmx{heap}",
                      "-cp", class_path(jars, main_class)]
        self._archive = cache_path("archive", main_class, self._java,
                                   os.stat(shutil.which("java")).st_mtime)
        self._loaded_classes = self.folder / "classes.txt"
        self._log_start = 0
        self._was_ready = False
        add_cleanup(self.kill)

    def command(self, *arguments):
        return ["setpriv", "--pdeathsig", "KILL", *self._java, LATE_COMPILATION,
                f"-Djava.io.tmpdir={self.folder}",
                *(f"-XX:SharedArchiveFile={path}" for path in self._archive.glob("*.jsa")),
                "-Djava.net.preferIPv4Stack=true", "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS", *arguments]

    def spawn(self, *arguments, options=(), **pipes):
        if not self._archive.exists():
            options = (*options, f"-XX:DumpLoadedClassList={self._loaded_classes}")
        with open(self.log, "ab") as log:
            self._log_start, self._was_ready = log.tell(), False
            self.process = subprocess.Popen(
                self.command(*options, self._main_class, *arguments), cwd=self.folder,
                **{"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log} | pipes)

    def output(self):
        """The log of the latest start."""
        with open(self.log, "rb") as log:
            log.seek(self._log_start)
            return log.read().decode(errors="replace")

    def wait_for_log(self, text):
        deadline = time.monotonic() + START_SECONDS_MAX
        while text not in self.output():
            if not self.is_running() or time.monotonic() > deadline:
                raise RuntimeError(f"{self._main_class} did not start:\n{self.output()[-4000:]}")
            time.sleep(0.1)
        self._was_ready = True

    def is_running(self):
        return self.process is not None and self.process.poll() is None

    def freeze(self):
        self.process.send_signal(signal.SIGSTOP)

    def thaw(self):
        self.process.send_signal(signal.SIGCONT)

    def kill(self, how=signal.SIGKILL):
        if self.is_running():
            self.process.send_signal(how)
            self.process.communicate(timeout=START_SECONDS_MAX)
        if self._was_ready:
            fill_once(self._archive, self._write_archive)

    def _write_archive(self, folder):
        whole_lines = self._loaded_classes.read_text().rpartition("\n")[0]
        self._loaded_classes.write_text(whole_lines + "\n")
        # Without an archive the program only starts more slowly, so a failure is ignored.
        subprocess.run([*self._java, "-Xshare:dump", f"-XX:SharedArchiveFile={folder}/classes.jsa",
                        f"-XX:SharedClassListFile={self._loaded_classes}"], capture_output=True,
                       cwd=self.folder)


if __name__ == "__main__":
    for path in sorted(HERE.glob("maven/*.xml")):
        print(jar_folder(path.stem))
