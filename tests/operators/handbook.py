"""Follows a page of the handbook: each `sh` block runs, and prints the `text` block behind it."""
import os
import re
import subprocess

from program import PROGRAM, ROOT


def blocks(page):
    return re.findall(r"^```(\w+)\n(.*?)^```$", page.read_text(), re.MULTILINE | re.DOTALL)


def run_page(test, page, topics=None, **variables):
    """`test` is a ProgramTest. `topics` maps the page's Kafka topics to unique names."""
    test.maxDiff = None
    folder = test.folder / page.stem
    folder.mkdir()
    environment = dict(os.environ, PATH=f"{PROGRAM.parent}:{os.environ['PATH']}",
                       CPATH=str(ROOT / "resources/include"), **variables)
    printed = None
    for language, text in blocks(page):
        if language == "sh":
            for name, unique in (topics or {}).items():
                text = text.replace(f"$BROKERS/{name}", f"$BROKERS/{unique}")
            done = subprocess.run(["bash", "-e", "-c", text], cwd=folder, env=environment,
                                  capture_output=True, text=True, timeout=120)
            test.assertEqual(done.returncode, 0, done.stderr)
            printed = done.stdout
        elif language == "text":
            test.assertEqual(printed, text)
    test.assertIsNotNone(printed)
