"""The jobs that write_archive.py stores, their input, and their results according to SQLite."""
import contextlib
import csv
import dataclasses
import json
import random
import sqlite3
from typing import Any

ROWS = 3000
STREAM = "--source csv:in.csv --key customer --nodes 2 --shards 4 --policy fixed:200"
SINK = "--value total --sink jsonl:out.jsonl"
SQL = "--sql job.sql --nodes 2 --shards 2 --policy fixed:200"
ORDERS = """CREATE TABLE orders (at TIMESTAMP, customer TEXT, region TEXT, item TEXT,
    total DECIMAL(10, 2), WATERMARK FOR at AS at - INTERVAL '1' SECOND) WITH (uri = 'csv:in.csv');
"""
# The state of plan version 7.
SELF_JOIN = """SELECT a.customer, count(*), max(b.total) FROM orders a LEFT JOIN orders b
    ON a.item = b.item AND a.customer = b.customer AND b.total > 900 GROUP BY a.customer"""
REVISED = ORDERS + SELF_JOIN + """;
CREATE MATERIALIZED VIEW sliding AS SELECT window_end, min(total), count(DISTINCT customer)
    FROM hop(orders, at, INTERVAL '5' SECOND, INTERVAL '2' MINUTE)
    GROUP BY window_start, window_end;
CREATE MATERIALIZED VIEW minutes AS SELECT window_end, region, sum(total)
    FROM tumble(orders, at, INTERVAL '1' MINUTE) GROUP BY region, window_start, window_end;
"""
# Large blocks give linked frames and partial rows.
LARGE_BLOCKS = """CREATE TABLE lines (line TEXT)
    WITH (path = 'in.csv', delimiter = '|', columns = 'line');
SELECT right(line, 1), count(*), max(line)
    FROM lines, unnest(string_to_array('a,b', ',')) AS copies(copy) GROUP BY 1;
CREATE MATERIALIZED VIEW copied AS SELECT line, substr(line, 2) AS rest FROM lines;
"""
# The types and operators of plan version 6.
PRECISE = """CREATE TABLE orders (at TIMESTAMP, customer TEXT, item CHAR(4) PRIMARY KEY,
    total NUMERIC, WATERMARK FOR at AS at - INTERVAL '1' SECOND) WITH (uri = 'csv:in.csv');
SET state_ttl = '30000 days';
SELECT item, sum(total), count(DISTINCT customer) FROM orders GROUP BY item;
CREATE MATERIALIZED VIEW middle AS SELECT customer, median(total), max(total::DECIMAL(38, 2))
    FROM orders WHERE at > now() - INTERVAL '30000' DAY GROUP BY customer;
CREATE MATERIALIZED VIEW growing AS SELECT window_end, percentile(b.total, 0.9) FROM cumulate((
    SELECT a.at, b.total FROM orders a JOIN orders FOR SYSTEM_TIME AS OF a.at b ON b.item = 'i1'
    AND a.item = b.item), at, '1m', '5m') b GROUP BY window_start, window_end"""
# The dialect, conditions that follow the clock, and a temporal join that corrects its rows.
CLOCK = """SET dialect = 'postgresql';
CREATE TABLE orders (at TIMESTAMPTZ, customer CITEXT, item VARCHAR(9), total DECIMAL(9, 2))
    WITH (path = 'in.csv');
CREATE TABLE prices (at TIMESTAMPTZ, item TEXT PRIMARY KEY, total DECIMAL(9, 2),
    WATERMARK FOR at AS at) WITH (path = 'in.csv');
SELECT customer, count(*) FILTER (WHERE at > now() - INTERVAL '30000' DAY) FROM orders GROUP BY 1;
CREATE MATERIALIZED VIEW priced AS SELECT o.item, p.total
    FROM (SELECT item, max(at) AS at FROM orders GROUP BY item) o
    JOIN prices FOR SYSTEM_TIME AS OF o.at AS p ON p.item = o.item"""
# Windows, top-N, a join, OVER, an append-only view and a changing one.
PIPELINE = ORDERS + """CREATE VIEW minutes AS
    SELECT customer, window_end, count(DISTINCT item) AS items, sum(total) AS total
    FROM hop(orders, at, INTERVAL '1' MINUTE, INTERVAL '2' MINUTE)
    GROUP BY customer, window_start, window_end;
CREATE VIEW best AS SELECT * FROM (
    SELECT *, row_number() OVER (PARTITION BY customer ORDER BY total DESC, window_end) AS place
    FROM minutes) ranked WHERE place <= 3;
CREATE VIEW visits AS SELECT customer, count(*) AS orders
    FROM session(orders, at, INTERVAL '20' SECOND) GROUP BY customer, window_start, window_end;
CREATE MATERIALIZED VIEW summary AS
    SELECT items, count(*) AS pairs, max(total) AS most, sum(orders) AS orders
    FROM best JOIN visits USING (customer) GROUP BY items;
CREATE MATERIALIZED VIEW recent AS SELECT at, sum(total) OVER (
    PARTITION BY item ORDER BY at ROWS BETWEEN 2 PRECEDING AND CURRENT ROW) AS total FROM orders;
"""

# Queries that mean the same in Foreshard and in SQLite.
TOTALS = """SELECT customer, count(*) AS n, sum(total) AS spent, min(total) AS least,
    max(total) AS most FROM orders GROUP BY customer"""
RANKED = """SELECT * FROM (
    SELECT *, row_number() OVER (PARTITION BY item ORDER BY spent DESC, customer) AS place
    FROM (SELECT item, customer, sum(total) AS spent FROM orders GROUP BY item, customer))
    WHERE place <= 2"""
RECENT = """SELECT item, sum(total) OVER (PARTITION BY item ORDER BY at ROWS 2 PRECEDING) AS spent
    FROM orders WHERE total > 900"""
PAIRS = """SELECT a.item, count(*) AS pairs, count(DISTINCT b.customer) AS customers
    FROM orders a LEFT JOIN orders b ON a.total = b.total AND a.at < b.at GROUP BY a.item"""

OPERATORS = f"""{ORDERS}CREATE MATERIALIZED VIEW ranked AS {RANKED};
CREATE MATERIALIZED VIEW recent AS {RECENT};
CREATE MATERIALIZED VIEW pairs AS {PAIRS};
"""
SINKS = f"""{ORDERS}CREATE TABLE totals WITH (connector = 'sqlite', path = 'out.db');
CREATE TABLE minutes WITH (path = 'minutes.jsonl');
INSERT INTO totals {TOTALS};
INSERT INTO minutes SELECT item, sum(total) AS spent
    FROM tumble(orders, at, INTERVAL '1' MINUTE) GROUP BY item, window_start, window_end;
{TOTALS};
"""
SPILLED = ORDERS + """SELECT customer, count(*) AS items, max(spent) AS most FROM (
    SELECT customer, rpad(item, 4000, '.'), sum(total) AS spent FROM orders GROUP BY 1, 2)
    GROUP BY customer;
"""
# Plans before version 5 keep no empty group and no order.
OVERALL = "SELECT count(*) AS n, max(total) AS most FROM orders ORDER BY most LIMIT 1"
ABOVE_MEAN = """SELECT region, count(*) AS n FROM orders o
    WHERE total > (SELECT avg(total) FROM orders WHERE item = o.item) GROUP BY region
    UNION ALL SELECT 'none', count(*) FROM orders WHERE total < 0 ORDER BY n DESC"""
CHANGES = f"""CREATE TABLE orders (item TEXT PRIMARY KEY, customer TEXT, total DOUBLE)
    WITH (path = 'in.jsonl', format = 'debezium-json');
{TOTALS};
"""
LATEST_TOTALS = TOTALS.replace("orders", "(SELECT *, max(at) FROM orders GROUP BY item)")
# From plan version 9 on, the state of `first` has the order of the elements.
ARRAYS = """CREATE TABLE orders (item TEXT PRIMARY KEY, customer TEXT, parts DECIMAL(9, 3)[])
    WITH (path = 'in.jsonl', format = 'debezium-json');
CREATE MATERIALIZED VIEW letters AS SELECT (split(customer, '1'))[1] AS head, count(DISTINCT parts)
    FROM orders GROUP BY 1;
CREATE MATERIALIZED VIEW first AS SELECT item, parts FROM orders ORDER BY parts, item LIMIT 9;
"""


@dataclasses.dataclass
class Case:
    flags: str
    killed: bool = False
    first_run: str = ""  # flags of the archived run only
    command: str = ""  # for `ctl`, before the archived run is killed
    sql: str = ""  # replaces STREAM
    views: tuple[str, ...] = ()  # besides the first
    events: bool = False  # the input is change_events() in in.jsonl
    # A query for SQLite by output: "results", "view NAME", "table NAME" or "file NAME".
    expected: dict[str, str] = dataclasses.field(default_factory=dict)


CASES = {
    "finished": Case("--value total"),
    "killed-with-sink": Case(SINK, killed=True, expected={"results": TOTALS}),
    "trimmed": Case("--value total --retain-bytes 50000 --segment-bytes 16384",
                    first_run="--rate 1000"),
    "trimmed-killed": Case(f"{SINK} --retain-bytes 20000 --segment-bytes 16384", killed=True,
                           expected={"results": TOTALS}),
    "moved-csv-sink": Case("--value total --sink csv:out.csv?mode=immediate", killed=True,
                           first_run="--drill move:150", expected={"results": TOTALS}),
    "few-keys": Case(f"{SINK} --key region", killed=True),
    "no-value": Case("", killed=True),
    "by-class": Case("--value total --routing class", killed=True),
    "dead-letters": Case(f"{SINK} --operator aggregate?poison=throw:c40", killed=True),
    "standard-input": Case("--value total --source csv:-", killed=True),
    "compressed": Case("--value total --compress --segment-bytes 16384", first_run="--rate 2000"),
    "windows-killed": Case("--time at --agg count,sum(total),distinct(item),last(item) "
                           "--operator window:sliding?size=2m&every=1m&lateness=2s", killed=True),
    "merged-killed": Case("--source csv:in*.csv --time at --value total --sink jsonl:out.jsonl "
                          "--sink sqlite:out.db --operator window:tumbling?size=1m", killed=True),
    "row-files-killed": Case("--time at --key item --agg count --shards 1 --segment-bytes 16384 "
                             "--operator window:sliding?size=20s&every=300ms", killed=True),
    "savepoint-killed": Case(SINK, killed=True, command="savepoint create 0 early"),
    "pipeline-killed": Case(SQL, killed=True, sql=PIPELINE, views=("recent",)),
    "sessions": Case("--time at --value total --members 3 "
                     "--operator window:session?gap=20s&lateness=5s"),
    "spilled-killed": Case(
        f"--key total --let label=item||'{'.' * 2000}' --agg count,last(label) --state-memory 1MB "
        "--where total<>'none'",
        killed=True, expected={"results": f"""SELECT total, n, item || '{'.' * 2000}' FROM (
            SELECT total, count(*) AS n, item, max(at) FROM orders GROUP BY total)"""}),
    "unnest-killed": Case(
        "--source jsonl:in.jsonl --unnest after.parts --key after.item "
        "--agg sum(after.parts),avg(after.parts)", killed=True, events=True,
        expected={"results": "SELECT item, sum(total + 0.5), avg(total + 0.5) / 2 FROM orders "
                             "GROUP BY item"}),
    # Tenths are short decimals, and the tiny values are not.
    "decimal-sums-killed": Case(
        "--source jsonl:in.jsonl --unnest after.parts --key after.item --let tenth=after.parts/10 "
        "--let tiny=after.parts/1073741824 --agg sum(tenth),sum(tiny)", killed=True, events=True,
        expected={"results": "SELECT item, sum(total + 0.5) / 10, sum(total + 0.5) / 1073741824 "
                             "FROM orders GROUP BY item"}),
    "sql-operators-killed": Case(SQL, killed=True, sql=OPERATORS, expected={
        "view ranked": RANKED, "view recent": RECENT, "view pairs": PAIRS}),
    "sql-sinks-killed": Case(SQL, killed=True, sql=SINKS, expected={
        "results": TOTALS, "table totals": TOTALS,
        "file minutes.jsonl": "SELECT item, sum(total) FROM orders GROUP BY item, at / 60000"}),
    "sql-spilled-killed": Case(f"{SQL} --state-memory 1MB", killed=True, sql=SPILLED, expected={
        "results": """SELECT customer, count(*), max(spent) FROM (
            SELECT customer, sum(total) AS spent FROM orders GROUP BY 1, item) GROUP BY 1"""}),
    "sql-overall-killed": Case(SQL, killed=True, sql=ORDERS + OVERALL,
                               expected={"results": OVERALL}),
    "sql-subqueries-killed": Case(SQL, killed=True, sql=ORDERS + ABOVE_MEAN,
                                  expected={"results": ABOVE_MEAN}),
    "sql-types-killed": Case(SQL, killed=True, sql=PRECISE, expected={"results": """
        SELECT item, sum(total), count(DISTINCT customer) FROM orders GROUP BY item"""}),
    "sql-revised-killed": Case(SQL, killed=True, sql=REVISED, views=("sliding", "minutes"),
                               expected={"results": SELF_JOIN}),
    "sql-large-blocks": Case("--sql job.sql --nodes 1 --shards 1", sql=LARGE_BLOCKS,
                             views=("copied",)),
    "sql-arrays-killed": Case(SQL, killed=True, sql=ARRAYS, events=True, views=("first",)),
    "sql-clock-killed": Case(SQL, killed=True, sql=CLOCK, views=("priced",)),
    "sql-changes-killed": Case(SQL, killed=True, sql=CHANGES, events=True,
                               expected={"results": LATEST_TOTALS}),
}


def input_text() -> str:
    chance = random.Random(1)
    lines = ["at,customer,region,item,total"]
    for n in range(ROWS):
        customer = 40 if n % 400 == 7 else int(chance.paretovariate(0.7)) % 40
        total = "none" if n % 1000 == 500 else str(chance.randrange(4000) / 4)
        lines.append(f"{1772359200000 + 250 * n},c{customer},r{n % 2},i{n % 30},{total}")
    return "\n".join(lines) + "\n"


def valid_orders() -> list[dict[str, Any]]:
    """Totals are quarters, so that their sums are exact as doubles."""
    return [{**row, "at": int(row["at"]), "total": float(row["total"])}
            for row in csv.DictReader(input_text().splitlines()) if row["total"] != "none"]


def change_events() -> str:
    """Debezium events in which each order replaces the previous one of its item."""
    latest: dict[str, Any] = {}
    text = ""
    for order in valid_orders():
        before = latest.get(order["item"])
        latest[order["item"]] = after = {**order, "parts": [order["total"], 0.5]}
        text += json.dumps({"op": "u" if before else "c", "before": before, "after": after}) + "\n"
    return text


def expected_rows(case: Case) -> dict[str, list[Any]]:
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        database.execute("CREATE TABLE orders (at, customer, region, item, total)")
        database.executemany("INSERT INTO orders VALUES (:at, :customer, :region, :item, :total)",
                             valid_orders())
        return {output: database.execute(query).fetchall()
                for output, query in case.expected.items()}
