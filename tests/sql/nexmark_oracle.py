"""The Nexmark queries, computed by SQLite. Times are milliseconds there."""
import csv
import datetime
import functools
import re
import sqlite3

TIME = re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d")
NUMBER = re.compile(r"-?\d+(\.\d+)?(e[-+]?\d+)?")
SESSIONS = """(
    SELECT bidder, min(date_time) OVER whole AS window_start,
        max(date_time) OVER whole + 10000 AS window_end
    FROM (SELECT *, sum(opens) OVER (PARTITION BY bidder ORDER BY date_time) AS number FROM (
        SELECT *, coalesce(date_time - lag(date_time) OVER (
            PARTITION BY bidder ORDER BY date_time) > 10000, 1) AS opens FROM bid))
    WINDOW whole AS (PARTITION BY bidder, number))"""
HOPS = """(
    SELECT *, window_start + 10000 AS window_end FROM (
        SELECT *, (date_time / 2000 - column1) * 2000 AS window_start
        FROM bid, (VALUES (0), (1), (2), (3), (4))))"""
REWRITES = (
    (r"INTERVAL '(\d+)' SECOND", r"\g<1>000"),
    (r"tumble\((\w+), (\w+), (\d+)\)",
     r"(SELECT *, \2 / \3 * \3 AS window_start, (\2 / \3 + 1) * \3 AS window_end FROM \1)"),
    (r"hop\(bid, date_time, 2000, 10000\)", HOPS),
    (r"session\(bid, date_time, 10000\)", SESSIONS),
    (r"FOR SYSTEM_TIME AS OF proctime\(\)", ""),
    (r"proctime\(\)", "0"),
    (r"extract\(HOUR FROM (\w+)\)", r"(\1 / 3600000 % 24)"),
    (r"to_char\((\w+), 'YYYY-MM-DD'\)", r"date(\1 / 1000, 'unixepoch')"),
    (r"to_char\((\w+), 'HH24:MI'\)", r"strftime('%H:%M', \1 / 1000, 'unixepoch')"),
    (r"price \* 0\.908", "price * 908 / 1000.0"),
    (r"char_length", "length"),
    # Equal rows rank in order of arrival, except that the newest row wins a deduplication.
    (r"price DESC\)", "price DESC, rowid)"),
    (r"date_time DESC\)", "date_time DESC, rowid DESC)"))


@functools.lru_cache(maxsize=1 << 17)  # Many queries return the same fields.
def value_of(text):
    """A CSV field as SQLite holds it."""
    if NUMBER.fullmatch(text):
        return int(text) if text.lstrip("-").isdigit() else float(text)
    if TIME.match(text):
        moment = datetime.datetime.fromisoformat(text).replace(tzinfo=datetime.UTC)
        return round(moment.timestamp() * 1000)
    return text or None


def regexp_extract(text, pattern, group):
    found = re.search(pattern, text)
    return found and found[group]


class Oracle:
    def __init__(self, folder):
        self.database = sqlite3.connect(":memory:")
        self.database.create_function("regexp_extract", 3, regexp_extract)
        self.database.create_function("split_part", 3, lambda text, at, n: text.split(at)[n - 1])
        for path in folder.glob("*.csv"):
            header, *rows = csv.reader(path.read_text().splitlines())
            self.database.execute(f"CREATE TABLE {path.stem} ({', '.join(header)})")
            self.database.executemany(
                f"INSERT INTO {path.stem} VALUES ({', '.join('?' * len(header))})",
                (list(map(value_of, row)) for row in rows))

    def rows(self, query):
        for pattern, replacement in REWRITES:
            query = re.sub(pattern, replacement, query)
        return [tuple(value_of(cell) if isinstance(cell, str) else cell for cell in row)
                for row in self.database.execute(query)]
