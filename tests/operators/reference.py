"""What the operators are to compute, written from the handbook with whole lists in memory.

A record is a dict with its fields as text, and with `key` (a tuple), `ms` and `line`. An operator
gives its rows and the lines of its late records.
"""
import collections
import datetime
import decimal
import math
import re
import statistics

EPOCH = datetime.datetime(1970, 1, 1)


class Near:
    """A number that may lie anywhere between two others."""

    def __init__(self, a, b):
        self.low, self.high = sorted((a, b))

    def __repr__(self):
        return f"{self.low}..{self.high}"


def iso(ms):
    return (EPOCH + datetime.timedelta(milliseconds=ms)).isoformat(timespec="milliseconds") + "Z"


def one_aggregate(call, records):
    if call == "count":
        return len(records)
    name, field, *more = re.split(r"[(,]", call[:-1])
    texts = [r[field] for r in records if r[field] != ""]
    if name == "distinct":
        n = len(set(texts))
        return n if n <= 256 else Near(n * (1 - 4 * 0.016), n * (1 + 4 * 0.016))
    if not texts or (name == "stddev" and len(texts) < 2):
        return ""
    if name in ("first", "last"):
        return texts[0 if name == "first" else -1]
    numbers = sorted(0.0 if text == "-" else float(text) for text in texts)
    if name == "quantile":
        exact = numbers[max(0, math.ceil(float(more[0]) * len(numbers)) - 1)]
        return Near(exact * (1 - 1 / 128), exact)
    if name == "stddev":
        exact = statistics.stdev(numbers)
        return Near(exact * (1 - 1e-12), exact * (1 + 1e-12))
    if name in ("sum", "avg"):
        total = float(sum(decimal.Decimal(0 if text == "-" else text) for text in texts))
        return total if name == "sum" else total / len(texts)
    return {"min": min, "max": max}[name](numbers)


def aggregated(calls, records):
    return [one_aggregate(call, records) for call in calls]


def by_key(records):
    groups = collections.defaultdict(list)
    for record in records:
        groups[record["key"]].append(record)
    return groups


def filtered(records, condition):
    """The records that pass, each with the `latest` time so far; the others advance it too."""
    latest = -math.inf
    for record in records:
        latest = max(latest, record["ms"])
        if condition(record):
            yield dict(record, latest=latest)


def with_watermark(records, lateness):
    latest = -math.inf
    for record in records:
        latest = max(latest, record.get("latest", record["ms"]))
        yield record, latest - lateness


def in_time(records, lateness):
    marked = list(with_watermark(records, lateness))
    return ([r for r, mark in marked if r["ms"] >= mark],
            [r["line"] for r, mark in marked if r["ms"] < mark])


def aggregate(records, calls):
    return [[*key, *aggregated(calls, own)] for key, own in by_key(records).items()], []


def windows(records, calls, size, every, lateness):
    groups, late = collections.defaultdict(list), []
    for record, mark in with_watermark(records, lateness):
        starts = range(record["ms"] // every * every, record["ms"] - size, -every)
        if starts[-1] + size <= mark:
            late.append(record["line"])
        for start in starts:
            if start + size > mark:
                groups[record["key"], start].append(record)
    return [[*key, iso(start), iso(start + size), *aggregated(calls, own)]
            for (key, start), own in groups.items()], late


def sessions(records, calls, gap, lateness):
    records, late = in_time(records, lateness)
    rows = []
    for key, own in by_key(records).items():
        runs = []
        for ms, i in sorted((r["ms"], i) for i, r in enumerate(own)):
            if not runs or ms - own[runs[-1][-1]]["ms"] > gap:
                runs.append([])
            runs[-1].append(i)
        rows += [[*key, iso(own[run[0]]["ms"]), iso(own[run[-1]]["ms"] + gap),
                  *aggregated(calls, [own[i] for i in sorted(run)])] for run in runs]
    return rows, late


def top(rows, k, width):
    """Of rows that end with their count, after `width` columns of the key: the best by window."""
    groups = collections.defaultdict(list)
    for row in sorted(rows, key=lambda row: (-row[-1], ",".join(row[:width]).encode())):
        groups[tuple(row[width:-1])].append(row)
    return [row for best in groups.values() for row in best[:k]]


def top_records(records, k, field):
    def value(record):
        return 0.0 if record[field] == "-" else float(record[field])
    return [[*key, str(rank), value(record), record["line"]]
            for key, own in by_key(r for r in records if r[field] != "").items()
            for rank, record in enumerate(sorted(own, key=value, reverse=True)[:k], 1)], []


def dedup(records, within, lateness):
    records, late = in_time(records, lateness)
    rows = []
    for key, own in by_key(records).items():
        passed = []
        for record in own:
            if all(abs(record["ms"] - ms) >= within for ms in reversed(passed)):
                passed.append(record["ms"])
                rows.append([*key, iso(record["ms"]), record["line"]])
    return rows, late


def join(database, records, within, lateness, kind, before=None):
    """`records` have a `side`; SQL does the joining. A pair needs its earlier record buffered."""
    marked = list(with_watermark(records, lateness))
    late = [r["line"] for r, mark in marked if r["ms"] < mark and "" not in r["key"]]
    for side in "ab":
        database.execute(f"CREATE TABLE {side} (key, ms, number, mark)")
        database.executemany(f"INSERT INTO {side} VALUES (?, ?, ?, ?)",
                             [(None if "" in r["key"] else repr(r["key"]), r["ms"], i, mark)
                              for i, (r, mark) in enumerate(marked) if r["side"] == side])
    database.execute("CREATE INDEX near ON b (key, ms)")
    pairs = database.execute(
        f"SELECT a.number, b.number FROM a {kind} JOIN b ON a.key = b.key "
        f"AND b.ms BETWEEN a.ms - {within if before is None else before} AND a.ms + {within} "
        f"AND iif(a.number < b.number, a.ms, b.ms) + {within} >= max(a.mark, b.mark)")

    def cells(i):
        return ["", ""] if i is None else [iso(records[i]["ms"]), records[i]["line"]]
    return [[*records[b if a is None else a]["key"], *cells(a), *cells(b)] for a, b in pairs], late
