"""Follows a page of the handbook: each `sh` block runs, and prints the `text` block behind it.

A block after a line "`NAME.ext`:" is written to that file first.
"""
import os
import re
import subprocess

from program import PROGRAM, ROOT

BLOCK = re.compile(r"(?:`([\w-]+\.\w+)`:\n+)?^```(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def blocks(page):
    return [(language, text) for _, language, text in BLOCK.findall(page.read_text())]


def run_page(test, page, topics=None, **variables):
    """`test` is a ProgramTest. `topics` maps the page's Kafka topics to unique names."""
    test.maxDiff = None
    folder = test.folder / f"{page.parent.name}-{page.stem}"
    folder.mkdir()
    environment = dict(os.environ, PATH=f"{PROGRAM.parent}:{os.environ['PATH']}",
                       CPATH=str(ROOT / "resources/include"), **variables)
    printed = None
    for file, language, text in BLOCK.findall(page.read_text()):
        if language != "text":
            for name, unique in (topics or {}).items():
                text = text.replace(f"$BROKERS/{name}", f"$BROKERS/{unique}")
                text = text.replace(f"topic = '{name}'", f"topic = '{unique}'")
        if file:
            (folder / file).write_text(text)
        elif language == "sh":
            done = subprocess.run(["bash", "-e", "-c", text], cwd=folder, env=environment,
                                  capture_output=True, text=True, timeout=120)
            test.assertEqual(done.returncode, 0, done.stderr)
            printed = done.stdout
        elif language == "text":
            test.assertEqual(printed, text)
    test.assertIsNotNone(printed)
