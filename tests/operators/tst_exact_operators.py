"""Every operator against reference.py, while nodes, leaders and the process die, and shards change."""
import datetime
import heapq
import json
import os
import random
import re
import sqlite3
import time
import unittest

import reference
from program import ROOT, SLOWDOWN, ProgramTest, rows_of

SECOND, DAY = 1000, 86_400_000
# With all operators side by side; all 200,000 take minutes.
REVIEWS = int(os.environ.get("FORESHARD_REVIEWS", 20_000))
LOG = (r'^(?P<client>\S+) \S+ \S+ \[(?P<time>[^\]]+)\] "\S+ (?P<path>\S+)[^"]*" '
       r'(?P<status>\d+) (?P<bytes>\d+|-)')


def public_lines(name):
    path = ROOT.parent / "shared/data/streams" / name
    if not path.exists():
        raise unittest.SkipTest("public data that is no part of the project")
    return path.read_text("latin-1").rstrip("\n").split("\n")


class Stream:
    """`unit`: a span of time that suits it. `number`, `text`: two of its fields."""
    head = []
    patience = 1  # times the usual lateness

    def counts(self, _record):
        return True


class Reviews(Stream):
    format, unit, number, text = "csv", DAY, "rating", "reviewerId"
    flags = ["--key", "vendorId", "--time", "date"]
    patience = 40  # it is years out of order

    def __init__(self, most=None):
        header, *lines = public_lines("reviews.csv")
        self.head = [header]
        self.records = [dict(zip(header.split(","), line.split(",")), line=line)
                        for line in lines[:most]]
        for record in self.records:
            since = datetime.datetime.fromisoformat(record["date"]) - reference.EPOCH
            record.update(key=(record["vendorId"],), ms=int(since.total_seconds()) * SECOND)


class WebLog(Stream):
    format, unit, number, text = "lines", 10 * SECOND, "bytes", "path"
    flags = ["--pattern", LOG, "--key", "client,status", "--time", "time"]

    def __init__(self):
        self.records = [dict(re.match(LOG, line, re.ASCII).groupdict(), line=line)
                        for line in public_lines("apache_access.log")]
        for record in self.records:
            moment = datetime.datetime.strptime(record["time"], "%d/%b/%Y:%H:%M:%S %z")
            record.update(key=(record["client"], record["status"]),
                          ms=int(moment.timestamp()) * SECOND)


class Generated(Stream):
    """It begins before 1970, and many records lie on the borders of windows."""
    format, unit, number, text = "jsonl", 5 * SECOND, "net", "item"
    flags = ["--key", "user.id", "--time", "at", "--let", "net=price * 0.5 - 100",
             "--where", "item NOT LIKE '%7' AND (price IS NULL OR price > 10)"]

    def __init__(self):
        draw = random.Random(15)
        self.records = []
        for i in range(12_000):
            ms = (i // 10 - 500 - draw.choice([0, 0, 0, 1, 5, 10, 11, 40])) * SECOND
            user, item = f"u{int(draw.paretovariate(0.3)) % 900}", f"i{draw.randrange(5000)}"
            price = None if i % 50 == 0 else draw.randrange(1000)
            row = {"user": {"id": user}, "at": reference.iso(ms), "item": item, "price": price}
            self.records.append(dict(row, key=(user,), ms=ms, line=json.dumps(row),
                                     net="" if price is None else str(price * 0.5 - 100)))

    def counts(self, record):
        price = record["price"]
        return not record["item"].endswith("7") and (price is None or price > 10)


class ExactOperators(ProgramTest):
    def write(self, name, stream, records):
        self.append(name, *stream.head, *(record["line"] for record in records))
        return ["--source", f"{name}={stream.format}:{name}"]

    def reshape(self):
        """Returns once a split, a merge and the leader's death were accepted."""
        def merge():
            shards = [s["id"] for s in self.wait_for(self.status)["shards"] if s["slots"]]
            return self.ctl("merge", *random.sample(shards, 2)).returncode == 0

        def split():
            shards = self.wait_for(self.status)["shards"]
            return shards and self.ctl("split", random.choice(shards)["id"]).returncode == 0
        self.wait_for(split)
        self.wait_for(merge)
        self.wait_for(lambda: self.ctl("drill", "kill-leader").returncode == 0)

    def disturbed(self, flags, records):
        flags = [*flags, "--sink", "csv:out.csv", "--members", "3"]
        for life in range(2):
            # These runs must not reach the end of a file, which would then hold the watermark.
            engine = self.start(*flags, "--rate", str(records // 8 // SLOWDOWN),
                                "--drill", "kill-node:700", "--drill", "move:300")
            self.wait_for(lambda: (self.status() or {}).get("records_applied"))
            if life == 0:
                self.reshape()
            time.sleep(random.uniform(0.4, 0.8))
            self.assertIsNone(engine.poll())
            engine.kill()
            engine.wait()
        return {one["name"]: one for one in json.loads(self.finish(*flags).stdout)["operators"]}

    def same_rows(self, got, wanted):
        self.assertEqual(len(got), len(wanted))
        self.assertTrue(wanted)
        texts = next((i for i, cell in enumerate(wanted[0]) if not isinstance(cell, str)), None)
        for row, right in zip(sorted(got), sorted(wanted, key=lambda row: row[:texts])):
            self.assertEqual(len(row), len(right))
            for cell, value in zip(row, right):
                fits = (value.low <= float(cell) <= value.high if isinstance(value, reference.Near)
                        else (cell if isinstance(value, str) else float(cell)) == value)
                if not fits:
                    self.fail(f"{row} instead of {right}")

    def check(self, flags, records, operators):
        """`operators`: by name the text, the rows and the late lines."""
        for name, (text, _, _) in operators.items():
            flags += ["--operator", f"{name}={text}"]
        figures = self.disturbed(flags, len(records))
        columns, *outputs = rows_of(self.read("out.csv"))
        width = len(records[0]["key"])
        for name, (text, wanted, late) in operators.items():
            with self.subTest(name):
                header, *rows = self.results("--operator", name)
                ranked = text.startswith("topk?agg")
                self.same_rows(rows, reference.top(wanted, 10, width) if ranked else wanted)
                own = [row for row in outputs if row[6] == name]
                self.assertCountEqual([row[-2] for row in own if row[7] == "late"], late)
                self.assertEqual(figures[name]["late"], len(late))
                if "lateness" in text:
                    places = [columns.index(column) for column in header[width:]]
                    self.same_rows([row[5].split(",") + [row[i] for i in places]
                                    for row in own if row[7] == "final"], wanted)
                    self.assertEqual(figures[name]["open"], 0)
                else:
                    self.assertEqual(len({row[4] for row in own}), len(own))
                    self.assertTrue(name == "best" or len(own) == len(records))

    def one_source(self, stream):
        records, u = list(reference.filtered(stream.records, stream.counts)), stream.unit
        wait = stream.patience * u
        few = ["count", f"sum({stream.number})", f"last({stream.text})"]
        calls = few + [f"{name}({stream.number})" for name in ("avg", "min", "max", "stddev")] + [
            f"quantile({stream.number},0.75)", f"first({stream.text})", f"distinct({stream.text})"]
        flags = self.write("a", stream, stream.records) + stream.flags + ["--agg", ",".join(calls)]
        self.check(flags, records, {
            "tumbling": (f"window:tumbling?size={6 * u}ms&lateness=0&early={u}ms",
                         *reference.windows(records, calls, 6 * u, 6 * u, 0)),
            "sliding": (f"window:sliding?size={5 * u}ms&every={2 * u}ms&lateness={wait}ms&agg="
                        + ",".join(few), *reference.windows(records, few, 5 * u, 2 * u, wait)),
            "session": (f"window:session?gap={u}ms&lateness={2 * wait}ms",
                        *reference.sessions(records, calls, u, 2 * wait)),
            "dedup": (f"dedup?within={u}ms&lateness={2 * wait}ms",
                      *reference.dedup(records, u, 2 * wait)),
            "distinct": (f"distinct?of={stream.text}", *reference.aggregate(records, calls[-1:])),
            "top": ("topk?agg=count", *reference.aggregate(records, ["count"])),
            "tops": (f"topk?agg=count&size={30 * u}ms&lateness={u}ms",
                     *reference.windows(records, ["count"], 30 * u, 30 * u, u)),
            "best": (f"topk?k=3&of={stream.number}",
                     *reference.top_records(records, 3, stream.number))})
        half = len(stream.records) // 2
        self.same_rows(
            self.results("--operator", "sliding", "--as-of", half + len(stream.head))[1:],
            reference.windows(reference.filtered(stream.records[:half], stream.counts), few,
                              5 * u, 2 * u, wait)[0])

    def two_sources(self, stream):
        sides = {side: [dict(record, side=side) for record in stream.records[i::2]]
                 for i, side in enumerate("ab")}
        flags = [word for side, own in sides.items() for word in self.write(side, stream, own)]
        merged = heapq.merge(*sides.values(), key=lambda record: record["ms"])
        records = list(reference.filtered(merged, stream.counts))
        within, lateness = min(stream.unit // 5, 600 * SECOND), 2 * stream.patience * stream.unit
        self.check(flags + stream.flags, records, {
            kind: (f"join?within={within}ms&lateness={lateness}ms&kind={kind}"
                   + ("" if before is None else f"&before={before}ms"),
                   *reference.join(sqlite3.connect(":memory:"), records, within, lateness, kind,
                                   before))
            for kind, before in (("inner", None), ("left", None), ("full", within // 3))})
        self.assertTrue(self.call("rebuild", "--data", "data", "--source", "b").stdout
                        == self.read("b"))

    def test_reviews(self):
        self.one_source(Reviews(REVIEWS))

    def test_reviews_joined(self):
        self.two_sources(Reviews(REVIEWS))

    def test_web_log(self):
        self.one_source(WebLog())

    def test_web_log_joined(self):
        self.two_sources(WebLog())

    def test_generated(self):
        self.one_source(Generated())

    def test_generated_joined(self):
        self.two_sources(Generated())

    def test_reviews_by_day_after_twenty_kills(self):
        stream = Reviews()
        flags = self.write("a", stream, stream.records) + stream.flags + [
            "--agg", "count,avg(rating)", "--operator", "0=window:tumbling?size=1d",
            "--operator", "1106=window:tumbling?size=1d&lateness=1106d", "--sink", "csv:out.csv"]
        for _ in range(20):
            engine = self.start(*flags, "--rate", str(30_000 // SLOWDOWN))
            time.sleep(random.uniform(0.15, 0.45) * SLOWDOWN)
            engine.kill()
            self.assertEqual(engine.wait(), -9)
        self.assertLess(json.loads(self.finish(*flags).stdout)["records_in"], len(stream.records))
        outputs = rows_of(self.read("out.csv"))
        for days in 0, 1106:
            wanted, late = reference.windows(stream.records, ["count", "avg(rating)"], DAY, DAY,
                                             days * DAY)
            self.assertEqual(bool(late), days == 0)
            self.same_rows(self.results("--operator", days)[1:], wanted)
            self.same_rows([[row[5], *row[8:-2]] for row in outputs
                            if row[6:8] == [str(days), "final"]], wanted)


if __name__ == "__main__":
    unittest.main()
