"""Measures a job whose state is five times --state-memory, beside the same job in memory.

Prints speed, CPU time, peak memory, whether the results are equal, and the pause when a shard with
the whole state moves under load. The default size needs about 6 GB of disk and 4 GB of memory.
"""
import argparse
import hashlib
import json
import math
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time

PROGRAM = os.environ.get("FORESHARD", pathlib.Path(__file__).resolve().parents[2]
                         / "build/bin/foreshard")
JOB = ["--key", "key", "--agg", "count, sum(value), min(value), max(value), last(note)",
       "--predictor", "off", "--nodes", "2"]
# Rows of 100 bytes. A log-uniform rank follows Zipf's law with exponent 1.
GENERATOR = """BEGIN { srand(1); print "key,value,note"; scale = log(ranks)
    for (i = 0; i < rows; i++) printf "customer-%010d,%d,%s\\n", exp(rand() * scale), i % 997, note
}"""
RANKS = 10**9
BYTES_PER_KEY = 166
STATE_PER_LIMIT = 5.15  # just over 1 GB at the default limit
MB = 1 << 20


def rows_for(keys):
    """Inverts the expected number of distinct keys by fixed-point iteration."""
    euler_gamma, per_log = 0.5772, keys
    for _ in range(10):
        per_log = keys / (math.log(RANKS / per_log) + 1 - euler_gamma)
    return round(per_log * math.log(RANKS))


def start(folder, *flags):
    return subprocess.Popen([PROGRAM, "run", "--source", f"csv:{folder}/in.csv", "--data",
                             folder / "data", *JOB, *map(str, flags)])


def measure(folder, name, *flags):
    shutil.rmtree(folder / "data", ignore_errors=True)
    os.sync()  # so that this run does not pay for the deletion
    began = time.monotonic()
    engine = start(folder, "--until-end", "--report", folder / "report.json", *flags)
    _, status, usage = os.wait4(engine.pid, 0)
    seconds, cpu = time.monotonic() - began, usage.ru_utime + usage.ru_stime
    if status != 0:
        raise SystemExit(f"the run {name} failed")
    report = json.loads((folder / "report.json").read_text())
    resident, spilled = (sum(node[f"state_{kind}_bytes"] for node in report["nodes"]) / MB
                         for kind in ("resident", "spilled"))
    print(f"{name}: {seconds:.1f} s, {cpu:.1f} s of CPU, peak RSS {usage.ru_maxrss / 1024:.0f} MB, "
          f"{resident:.0f} MB resident, {spilled:.0f} MB spilled", flush=True)
    return {"seconds": seconds, "cpu": cpu, "rss": usage.ru_maxrss / 1024,
            "state": report["operators"][0]["state_bytes"] / MB}


def digest_of_results(folder):
    with subprocess.Popen([PROGRAM, "results", "--data", folder / "data"],
                          stdout=subprocess.PIPE) as results:
        digest = hashlib.file_digest(results.stdout, "sha1").digest()
    if results.returncode != 0:
        raise SystemExit("`results` failed")
    return digest


def ask(folder, words, holds=lambda answer: True):
    """Repeats a command until its answer satisfies `holds`."""
    for _ in range(400):
        done = subprocess.run([PROGRAM, "ctl", "--connect", f"ipc://{folder}/engine", "--json",
                               *words.split()], capture_output=True)
        if done.returncode == 0 and holds(answer := json.loads(done.stdout)):
            return answer
        time.sleep(0.3)
    raise SystemExit(f"`ctl {words}` did not succeed")


def feed(folder, engine):
    """Appends about 10,000 records a second, nearly half of them for spilled keys."""
    with open(folder / "in.csv", "rb") as old, open(folder / "in.csv", "ab", 0) as source:
        old.readline()
        while engine.returncode is None:
            source.write(b"".join(old.readlines(10_000)))
            time.sleep(0.01)


def move_pauses(folder, *flags):
    """Merges all shards into one, and moves that three times while records arrive."""
    engine = start(folder, "--listen", f"ipc://{folder}/engine", *flags)
    try:
        ask(folder, "reshard 1")
        status = ask(folder, "status", lambda now: len(now["shards"]) == 1)
        threading.Thread(target=feed, args=(folder, engine), daemon=True).start()
        shard, pauses = status["shards"][0], []
        for node in 1 - shard["node"], shard["node"], 1 - shard["node"]:
            time.sleep(1)
            ask(folder, f"move {shard['id']} {node}")
            status = ask(folder, "status", lambda now: now["shards"][0]["node"] == node
                         and now["moves_recent"][-1]["phase"] == "done")
            pauses.append(status["moves_recent"][-1]["pause_ms"])
        return pauses
    finally:
        engine.kill()
        engine.wait()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--limit", type=int, default=200, help="in MB (200)")
    parser.add_argument("--shards", type=int, default=8)
    options = parser.parse_args()
    shards = ("--shards", options.shards)
    limited = (*shards, "--state-memory", f"{options.limit}MB")
    rows = rows_for(STATE_PER_LIMIT * options.limit * MB / BYTES_PER_KEY)
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        with open(folder / "in.csv", "wb") as source:
            subprocess.run(["awk", "-v", f"rows={rows}", "-v", f"ranks={RANKS}", "-v",
                            "note=" + "n" * 75, GENERATOR], stdout=source, check=True)
            os.fsync(source)
        plain = measure(folder, "without a limit", *shards)
        expected = digest_of_results(folder)
        fits = measure(folder, "within the limit", *shards, "--state-memory", "1TB")
        spilled = measure(folder, "spilled", *limited)
        print(f"serialized state: {plain['state'] / options.limit:.2f} times the limit")
        print(f"peak RSS: {spilled['rss'] / options.limit:.2f} times the limit")
        for label, run in ("spilled", spilled), ("within the limit", fits):
            print(f"speed {label}: {plain['seconds'] / run['seconds']:.2f} "
                  f"({plain['cpu'] / run['cpu']:.2f} by CPU time)", flush=True)
        if digest_of_results(folder) != expected:
            raise SystemExit("the results differ")
        print("the results are equal", flush=True)
        print(f"pauses moving {plain['state']:.0f} MB: {move_pauses(folder, *limited)} ms")


if __name__ == "__main__":
    main()
