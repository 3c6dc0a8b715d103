"""Checks the links of every Markdown page, and runs the README and the tutorial as printed.

The `sh` blocks of a page run in one shell. A `text` block is the standard output of the `sh` block
before it; `...` at the end of a line matches the rest of that line.
"""
import os
import pathlib
import re
import select
import shlex
import signal
import socket
import subprocess
import tempfile
import time
import unittest
import urllib.parse

import write_lists

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAM = pathlib.Path(os.environ.get("FORESHARD", ROOT / "build/bin/foreshard")).absolute()
README = ROOT / "README.md"
TUTORIAL = ROOT / "docs/start/tutorial.md"
DEMOS = ROOT / "docs/appendix/demos.md"
ONE_PROCESS = ROOT / "docs/appendix/one-process.md"
PATIENCE = 120  # seconds; only a failing test waits this long

FENCE = re.compile(r"^ *```(\w*)\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)
LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)|^\[[^\]]+\]: +(\S+)", re.MULTILINE)
QUERY = re.compile(r"foreshard (results.*|ctl .* nodes)|.*psql .* -c .SELECT .*")
ADDRESS = re.compile(r"127\.0\.0\.1(:| -p )(\d+)")
DEMO = re.compile(r"foreshard run --scenario .*")


def pages(root):
    """All Markdown files outside hidden folders and build folders."""
    for folder, children, files in os.walk(root):
        here = pathlib.Path(folder)
        children[:] = sorted(
            name for name in children
            if not name.startswith(".") and not (here / name / "CMakeCache.txt").exists()
            and not (here == root and re.fullmatch(r"build(-.*)?", name)))
        yield from (here / name for name in sorted(files) if name.endswith(".md"))


def prose(page):
    return FENCE.sub("", page.read_text("utf-8"))


def anchors(page):
    """The anchors that GitHub generates for the page's headings."""
    found = set()
    for heading in re.findall(r"^#+ +(.*?) *$", prose(page), re.MULTILINE):
        title = re.sub(r"\]\([^)]*\)", "", heading).lower()
        anchor = slug = re.sub(r"[^\w\- ]", "", title).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        found.add(anchor)
    return found


def relative_links(page):
    """Each link as written, with the file that it points to and its anchor."""
    for inline, reference in LINK.findall(re.sub(r"`[^`\n]*`", "", prose(page))):
        url = urllib.parse.urlsplit(inline or reference)
        if not url.scheme and not url.netloc:
            target = page.parent / urllib.parse.unquote(url.path) if url.path else page
            yield inline or reference, target.resolve(), urllib.parse.unquote(url.fragment)


def broken_links(root):
    return [f"{page.relative_to(root)}: {link}"
            for page in pages(root) for link, target, anchor in relative_links(page)
            if not target.exists() or not target.is_relative_to(root)
            or (anchor and target.suffix == ".md" and anchor not in anchors(target))]


def steps(page):
    """Pairs of a script and its expected output, which is None if the page shows none."""
    found = []
    for language, text in FENCE.findall(page.read_text("utf-8")):
        if language == "sh":
            found.append([text, None])
        elif language == "text":
            found[-1][1] = text
    return found


def matches(expected, printed):
    """Whether the output is as shown. The width of table columns does not matter."""
    def lines(text):
        return [" ".join(line.split()) for line in text.splitlines()]

    shown, actual = lines(expected), lines(printed)
    return len(shown) == len(actual) and all(
        got.startswith(line.removesuffix("...")) if line.endswith("...") else got == line
        for line, got in zip(shown, actual))


class FolderTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()


class Links(FolderTest):
    def test_every_relative_link_and_anchor_exists(self):
        self.assertLessEqual({README, TUTORIAL}, set(pages(ROOT)))
        self.assertEqual(broken_links(ROOT), [])

    def test_every_page_of_the_manual_is_reachable_from_the_readme(self):
        reached, waiting = set(), [README]
        while waiting:
            page = waiting.pop()
            if page not in reached and page.suffix == ".md" and page.exists():
                reached.add(page)
                waiting += [target for _, target, _ in relative_links(page)]
        self.assertEqual(set(pages(ROOT / "docs")) - reached, set())

    def test_the_index_lists_every_page_once(self):
        index = ROOT / "docs/README.md"
        listed = [target for _, target, _ in relative_links(index)]
        self.assertCountEqual([index, *listed], pages(ROOT / "docs"))

    def test_the_format_index_is_complete(self):
        listed = {target for _, target, _ in relative_links(ROOT / "docs/internals/modules.md")}
        formats = {page for page in pages(ROOT) if page.name == "FORMAT.md"}
        self.assertTrue(formats)
        self.assertEqual(formats - listed, set())

    def test_pages_named_in_code_and_in_the_manual_page_exist(self):
        named = {path for folder in ("app", "engine", "installer", "ui")
                 for file in (ROOT / folder).rglob("*") if file.is_file()
                 for path in re.findall(rb"docs/[\w/-]+\.md", file.read_bytes())}
        self.assertTrue(named)
        self.assertEqual([path for path in named if not (ROOT / path.decode()).exists()], [])

    def test_missing_files_and_anchors_are_reported(self):
        (self.folder / "build").mkdir()
        (self.folder / "build/skipped.md").write_text("[a](gone.md)\n")
        (self.folder / "other.md").write_text("# The `--key` flag\n# Twice\n# Twice\n")
        (self.folder / "page.md").write_text(
            "# Top\n[a](other.md#the---key-flag) [b](other.md#twice-1) [c](#top)\n"
            "[d](https://example.org/x) `[e](code.md)`\n```\n# Comment\n[f](fenced.md)\n```\n"
            "![g](gone.png) [`h`](other.md#gone) [i](#comment)\n\n[j]: gone.md\n")
        self.assertEqual(broken_links(self.folder),
                         ["page.md: gone.png", "page.md: other.md#gone", "page.md: #comment",
                          "page.md: gone.md"])


class Readme(unittest.TestCase):
    def test_it_has_at_most_800_words(self):
        self.assertLessEqual(len(README.read_text("utf-8").split()), 800)


class Guide(unittest.TestCase):
    maxDiff = None

    def test_it_has_about_30000_words(self):
        words = sum(len(page.read_text("utf-8").split()) for page in pages(ROOT / "docs")
                    if not {"appendix", "internals"} & set(page.relative_to(ROOT).parts))
        self.assertLessEqual(words, 32_000, "move rare options and rules to the appendix")

    def test_the_generated_lists_are_current(self):
        for name, text in write_lists.pages().items():
            with self.subTest(name):
                self.assertEqual((write_lists.FOLDER / name).read_text(), text, "run ./dev lists")


class Commands(FolderTest):
    def setUp(self):
        super().setUp()
        self.log = self.folder / "stderr"
        self.ports = {}
        self.addCleanup(self.stop_clusters)

    def stop_clusters(self):
        """Their processes have left the shell's process group."""
        for lock in self.folder.rglob("up.lock"):
            subprocess.run([PROGRAM, "stop", "--data", lock.parent], capture_output=True,
                           timeout=PATIENCE)

    def start(self, *command):
        """Starts a process group, which is killed when the test ends."""
        environment = dict(os.environ, PATH=f"{PROGRAM.parent}:{os.environ['PATH']}",
                           TMPDIR=str(self.folder), PGUSER="test", PSQLRC=os.devnull)
        with open(self.log, "ab") as log:
            process = self.enterContext(subprocess.Popen(
                command, cwd=self.folder, env=environment, stdin=subprocess.PIPE,
                stdout=subprocess.PIPE, stderr=log, bufsize=0, start_new_session=True))
        self.addCleanup(self.kill_group, process)
        return process

    @staticmethod
    def kill_group(process):
        try:
            os.killpg(process.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass

    def errors(self):
        return self.log.read_text("utf-8", "replace")

    def free_address(self, match):
        """Replaces a page's port. The socket stays bound, so no parallel test gets the port."""
        if match[2] not in self.ports:
            holder = self.enterContext(socket.socket())
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            holder.bind(("127.0.0.1", 0))
            self.ports[match[2]] = holder.getsockname()[1]
        return f"127.0.0.1{match[1]}{self.ports[match[2]]}"

    def execute(self, shell, script):
        """Runs a block in the shell. Returns whether all commands succeeded, and the output."""
        script = ADDRESS.sub(self.free_address, script)
        output = self.folder / "stdout"
        output.unlink(missing_ok=True)  # a background job may still write to the previous file
        shell.stdin.write(f"failed=0\n{{\n{script}}} < /dev/null > {shlex.quote(str(output))}\n"
                          "echo $failed\n".encode())
        ready, _, _ = select.select([shell.stdout], [], [], PATIENCE)
        self.assertTrue(ready, f"timed out:\n{script}\n{self.errors()}")
        return shell.stdout.readline() == b"0\n", output.read_text("utf-8")

    def follow(self, page):
        shell = self.start("bash")
        shell.stdin.write(b"set -o pipefail; trap failed=1 ERR\n")
        self.assertTrue(any(expected for _, expected in steps(page)), "the page shows no output")
        for script, expected in steps(page):
            # Like a reader, repeat a query until a background engine has caught up.
            repeatable = all(map(QUERY.fullmatch, script.splitlines()))
            deadline = time.monotonic() + (PATIENCE if repeatable else 0)
            while True:
                succeeded, printed = self.execute(shell, script)
                if succeeded and (expected is None or matches(expected, printed)):
                    break
                if time.monotonic() >= deadline:
                    self.fail(f"{script}\nexpected:\n{expected}\nprinted:\n{printed}\n"
                              f"standard error:\n{self.errors()}")
                time.sleep(0.2)

    def test_readme_runs_as_printed(self):
        self.follow(README)

    def test_tutorial_runs_as_printed(self):
        self.follow(TUTORIAL)

    def test_jobs_in_psql_run_as_printed(self):
        self.follow(ROOT / "docs/jobs/catalog.md")

    def test_a_sql_job_in_one_process_runs_as_printed(self):
        self.follow(ONE_PROCESS)

    def test_only_the_endless_demo_is_outside_the_executed_blocks(self):
        for page in README, TUTORIAL, DEMOS, ONE_PROCESS:
            for language, text in FENCE.findall(page.read_text("utf-8")):
                if language != "sh":
                    self.assertNotRegex(DEMO.sub("", text), r"(?m)^ *foreshard ")

    def test_headless_demo_runs_until_interrupted(self):
        command = shlex.split(DEMO.search(DEMOS.read_text("utf-8"))[0])
        demo = self.start(*command)
        query = [PROGRAM, "results", "--limit", "1", "--data", command[command.index("--data") + 1]]
        deadline = time.monotonic() + PATIENCE
        while subprocess.run(query, cwd=self.folder, capture_output=True,
                             timeout=PATIENCE).stdout.count(b"\n") < 2:
            self.assertIsNone(demo.poll(), self.errors())
            self.assertLess(time.monotonic(), deadline, self.errors())
            time.sleep(0.2)
        demo.send_signal(signal.SIGINT)
        demo.communicate(timeout=PATIENCE)
        self.assertEqual(demo.returncode, 0, self.errors())

    def test_a_different_output_is_noticed(self):
        self.assertTrue(matches("a  b ...\n1,2\n", " a b c d\n1,2\n"))
        for printed in "a bc d\n1,2\n", "a b c\n1,23\n", "a b c\n", "a b c\n1,2\n3\n":
            self.assertFalse(matches("a b ...\n1,2\n", printed), printed)

    def test_a_failing_command_inside_a_block_is_noticed(self):
        page = self.folder / "page.md"
        page.write_text("```sh\nfalse | cat\necho done\n```\n\n```text\ndone\n```\n")
        with self.assertRaisesRegex(AssertionError, "false"):
            self.follow(page)


if __name__ == "__main__":
    unittest.main()
