"""Lists what scripts and plug-ins can rely on in a foreshard program, one fact a line.

Usage: interface.py FORESHARD [PLUGIN_HEADER] > interface.txt
"""
import contextlib
import http.client
import json
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import time
from typing import Any, Callable, Iterator, Optional

STREAM = "--source csv:in.csv --key k --value v --nodes 2 --shards 4 --predictor off"
CTL = "ctl --connect ipc://engine"
RECORDS = 200
QUERY = """CREATE TABLE t (k TEXT, v BIGINT) WITH (path = 'in.csv');
SELECT k, sum(v) AS total FROM t GROUP BY k"""
# Commands that print JSON: for a running engine, and for the directory that it leaves.
LIVE = ("status", "nodes", "shards", "checkpoints", "events", "locate --offset 5",
        "checkpoint 0", "interval 0 300", "policy fixed:100", "--dry-run move 2 1")
STORED = ("verify --json", "locate --offset 5 --json", "results --format jsonl",
          "deadletter --json", "rejects --json", "history --kind move --json")
EXITS = ("--version", "--help", "no-such-command", "run --no-such-flag",
         "verify --data d", "verify --data missing", "verify --data damaged",
         "results --data d --as-of 999999", "locate --data d --offset 999999",
         "run --source csv:missing.csv --key k --data other --until-end --predictor off",
         "run --source csv:in.csv --key missing --data third --until-end --predictor off",
         "run --source csv:in.csv --key v --data d --until-end --predictor off")
LIVE_EXITS = (f"run {STREAM} --data d --until-end", f"{CTL} move 99 1",
              f"{CTL} --expect-version 999 move 2 1")


def json_facts(name: str, value: Any, path: str = "") -> Iterator[str]:
    """The path of each key, and its type unless it is null. Elements of an array count as one."""
    kinds = {dict: "object", list: "array", str: "string", bool: "boolean"}
    if path:
        yield f"json {name}: {path}"
        if value is not None:
            yield f"json {name}: {path} is {kinds.get(type(value), 'number')}"
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from json_facts(name, inner, f"{path}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from json_facts(name, inner, f"{path}[]")


def abi_facts(header: pathlib.Path, folder: pathlib.Path) -> Iterator[str]:
    """Constants, declarations and the memory layout of the plug-in header."""
    text = re.sub(r"//.*", "", header.read_text())
    yield from (f"abi {name} {value}" for name, value in re.findall(r"#define (\w+) +(\d+)", text))
    yield from (f"abi {line}" for line in re.findall(r"^FORESHARD_EXPORT (.*);", text, re.M))
    prints = ""
    for struct, body in re.findall(r"typedef struct (\w+) \{(.*?)\}", text, re.S):
        prints += f'printf("abi {struct} has %zu bytes\\n", sizeof({struct}));\n'
        for member in (" ".join(part.split()) for part in body.split(";")[:-1]):
            name = re.findall(r"\(\*(\w+)\)|(\w+)$", member)[0]
            prints += (f'printf("abi {struct} at %zu: {member}\\n", '
                       f'offsetof({struct}, {name[0] or name[1]}));\n')
    source = f'#include <stdio.h>\n#include "{header}"\nint main(void) {{\n{prints}}}\n'
    subprocess.run(["cc", "-x", "c", "-o", folder / "layout", "-"], input=source, text=True,
                   check=True)
    yield from subprocess.check_output([folder / "layout"], text=True).splitlines()


class Probe:
    """Runs one program in a scratch folder. What the program lacks yields no facts."""

    def __init__(self, program: pathlib.Path, folder: pathlib.Path) -> None:
        self.program, self.folder = program, folder

    def call(self, words: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run([self.program, *words.split()], cwd=self.folder, timeout=300,
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def documents(self, words: str) -> list[Any]:
        text, found = self.call(words).stdout.strip(), []
        while text.startswith(("{", "[")):
            document, end = json.JSONDecoder().raw_decode(text)
            found.append(document)
            text = text[end:].lstrip()
        return found

    def keys(self, name: str, words: str) -> Iterator[str]:
        for document in self.documents(words):
            yield from json_facts(name, document)

    def exits(self, commands: tuple[str, ...]) -> Iterator[str]:
        return (f"exit {self.call(words).returncode}: {words}" for words in commands)

    def commands(self, command: str = "") -> Iterator[str]:
        section = ""
        listing = self.call(f"{command} --help-all").stdout or self.call(f"{command} --help").stdout
        for line in listing.splitlines():
            if not line.startswith(" "):
                section = line
            elif flags := re.match(r"  (-[-\w,]+)", line):
                yield from (f"flag foreshard{command} {flag}" for flag in flags[1].split(","))
            elif section.endswith("ommands:") and (name := re.match(r"  ([a-z][-\w]*)", line)):
                yield f"command foreshard{command} {name[1]}"
                yield from self.commands(f"{command} {name[1]}")

    def wait_for(self, condition: Callable[[Any], Any]) -> None:
        end = time.monotonic() + 60
        while not any(map(condition, self.documents(f"{CTL} status --json"))):
            if time.monotonic() > end:
                raise TimeoutError(f"the engine did not reach a state: see {self.folder}/log")
            time.sleep(0.05)

    @staticmethod
    def metrics(port: int) -> Iterator[str]:
        """The page is renewed less often than the status, so this waits for what that has shown."""
        end, text = time.monotonic() + 60, ""
        while not (re.search(r"^foreshard_recoveries_total [1-9]", text, re.M)
                   and "\nforeshard_latency_seconds" in text):
            if time.monotonic() > end:
                raise TimeoutError("the metrics do not show the recovery and the latency")
            time.sleep(0.05)
            page = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
            with contextlib.closing(page):
                page.request("GET", "/metrics")
                text = page.getresponse().read().decode()
        yield from (f"metric {kind}" for kind in re.findall(r"^# TYPE (.*)", text, re.M))
        for name, labels in re.findall(r"^(\w+)\{(.*)\}", text, re.M):
            yield from (f"metric {name} label {one}" for one in re.findall(r'(\w+)="', labels))

    def append_records(self) -> None:
        with open(self.folder / "in.csv", "a") as source:
            source.writelines(f"k{n % 20},{n}\n" for n in range(RECORDS))

    def live(self, metrics_port: Optional[int]) -> Iterator[str]:
        """Of an engine that has had a reject, a dead letter, a move and a recovery."""
        self.wait_for(lambda status: status["records_applied"] >= RECORDS)
        self.call(f"{CTL} move 0 1")
        self.wait_for(lambda status: status["moves"])
        self.call(f"{CTL} drill kill-node 0")
        self.wait_for(lambda status: status["recoveries"]
                      and all(shard["state"] == "live" for shard in status["shards"]))
        self.append_records()
        self.wait_for(lambda status: status["records_applied"] >= 2 * RECORDS)
        self.wait_for(lambda status: all(shard["last_checkpoint"] for shard in status["shards"]))
        self.wait_for(lambda status: status.get("output_latency_10s_us", "not in this release"))
        for words in LIVE:
            yield from self.keys(f"ctl {words}", f"{CTL} --json {words}")
        yield from self.exits(LIVE_EXITS)
        if metrics_port:
            yield from self.metrics(metrics_port)

    def engine(self) -> Iterator[str]:
        (self.folder / "in.csv").write_text("k,v\nk0,junk\npoison,1\n")
        self.append_records()
        words = (f"run {STREAM} --data d --listen ipc://engine --sink jsonl:out.jsonl "
                 "--policy fixed:100 --operator aggregate?poison=throw:poison --report report.json")
        with socket.socket() as holder, open(self.folder / "log", "w") as log:
            holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            holder.bind(("127.0.0.1", 0))  # reserves the port
            port = holder.getsockname()[1] if "--metrics" in self.call("run -h").stdout else None
            words += f" --metrics 127.0.0.1:{port}" if port else ""
            engine = subprocess.Popen([self.program, *words.split()], cwd=self.folder, stderr=log)
            try:
                yield from self.live(port)
                engine.terminate()
                yield f"exit {engine.wait(60)}: run after SIGTERM"
            finally:
                engine.kill()
                engine.wait()

    def stored(self) -> Iterator[str]:
        for words in STORED:
            yield from self.keys(words, f"{words} --data d")
        self.call("rebuild --data d --proof proof.json")
        yield from self.keys("verify --proof --json", "verify --data d --proof proof.json --json")
        yield from self.keys("sink --verify --json", "sink --verify out.jsonl --json")
        for name in ("report.json", "proof.json", "out.jsonl"):
            text = (self.folder / name).read_text()
            yield from json_facts(name, json.JSONDecoder().raw_decode(text)[0])
        subprocess.run(["cp", "-r", "d", "damaged"], cwd=self.folder, check=True)
        with open(self.folder / "damaged/box/0/000000000001.seg", "r+b") as segment:
            segment.seek(160)
            segment.write(b"damage")
        yield from self.exits(EXITS)

    def sql(self) -> Iterator[str]:
        (self.folder / "job.sql").write_text(QUERY)
        yield from self.keys("explain --json", "explain --sql job.sql --json")
        run = "run --sql job.sql --data sql --shards 2 --until-end --predictor off --report -"
        for report in self.documents(f"{run} --max-rejects 9 --sink jsonl:changes.jsonl"):
            yield from json_facts("report of a SQL job", report["stages"], ".stages")
            for line in (self.folder / "changes.jsonl").read_text().splitlines():
                yield from json_facts("changes.jsonl", json.loads(line))
            yield from self.keys("results of a SQL job", "results --data sql --format jsonl")
            yield from self.exits(("results --data sql --view missing", "explain --query SELEC"))

    def facts(self) -> set[str]:
        return {*self.commands(), *self.engine(), *self.stored(), *self.sql(),
                *self.keys("simulate --json", "simulate --seed 7 --json")}


def facts_of(program: pathlib.Path, header: Optional[pathlib.Path]) -> set[str]:
    with tempfile.TemporaryDirectory() as scratch:
        folder = pathlib.Path(scratch)
        return Probe(program, folder).facts() | set(abi_facts(header, folder) if header else ())


def main(program: str, header: str = "") -> None:
    """Prints only what three runs agree on, and no key twice."""
    paths = pathlib.Path(program).resolve(), pathlib.Path(header).resolve() if header else None
    facts = set.intersection(*(facts_of(*paths) for _ in range(3)))
    typed = {fact.rpartition(" is ")[0] for fact in facts}
    print("\n".join(sorted(facts - typed)))


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    main(*sys.argv[1:])
