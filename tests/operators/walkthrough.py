"""Follows a task page of the manual whose job runs in the background, on a local cluster.

Each `sh` block runs in a shell of its own. If a `text` block follows, the commands only read, and
are repeated until they print that text. A block after "`NAME.ext`:" is written to that file.
Blocks that begin with "# on " name another host, and are left to tst_cluster_hosts.
"""
import os
import pathlib
import re
import subprocess
import sys
import time

from handbook import BLOCK
from program import PROGRAM, SLOWDOWN

WAIT_SECONDS_MAX = 120 * SLOWDOWN


def stop_clusters(test):
    for lock in test.folder.glob("*/up.lock"):
        test.call("stop", "--data", lock.parent, code=None)


def follow(test, page, replacements, send=None, **variables):
    """Works in the folder of `test`, a ProgramTest, and stops the cluster when the test ends.

    `replacements` maps texts of the page, such as addresses, to the test's own or to functions
    that return them. `send` gets the lines of each `json` block.
    """
    test.maxDiff = None
    test.addCleanup(stop_clusters, test)
    path = f"{PROGRAM.parent}:{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}"
    environment = dict(os.environ, PATH=path, PSQLRC=os.devnull, **variables)

    def replacement(match):
        actual = replacements[match[0]]
        return actual() if callable(actual) else actual

    def adapted(text):
        return re.sub("|".join(map(re.escape, replacements)) or "(?!)", replacement, text)

    def run(script, expected):
        deadline = time.monotonic() + WAIT_SECONDS_MAX
        while True:
            done = subprocess.run(["bash", "-e", "-o", "pipefail", "-c", script], cwd=test.folder,
                                  env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                                  text=True, timeout=WAIT_SECONDS_MAX)
            if expected in (None, done.stdout) or time.monotonic() > deadline:
                break
            time.sleep(0.3)
        test.assertEqual(done.returncode, 0, script + done.stderr)
        if expected is not None:
            test.assertEqual(done.stdout, expected, script)

    blocks = BLOCK.findall(page.read_text())
    outputs = [text if language == "text" else None for _, language, text in blocks[1:]] + [None]
    for shown in replacements:
        test.assertTrue(any(shown in text for _, _, text in blocks), f"no block has {shown}")
    test.assertTrue(any(outputs), "the page shows no output")
    for (file, language, text), expected in zip(blocks, outputs):
        if text.startswith("# on "):
            continue
        if language == "sh":
            run(adapted(text), expected)
            continue
        test.assertIsNone(expected, f"no command prints:\n{expected}")
        if file:
            (test.folder / file).write_text(adapted(text))
        elif language == "json":
            send(text.splitlines())
        else:
            test.assertEqual(language, "text", f"this block is not tested:\n{text}")
