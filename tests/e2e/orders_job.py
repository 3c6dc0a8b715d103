"""The SQL job of the fault suites, its generated input, and a model of what it must produce.

The job has a grouping, two windowed stages and their join, a view, a file sink and a SQLite sink.
"""
import collections
import contextlib
import csv
import dataclasses
import datetime
import io
import json
import os
import random
import shutil
import signal
import sqlite3
import subprocess

from program import PROGRAM, SLOWDOWN, ProgramTest, rows_of

START_MS = 1_772_359_200_000
WINDOW_MS = 2000
SEED = int(os.environ.get("FORESHARD_E2E_SEED", 1))
# A file's name, and the options of its table.
FORMATS = {
    "csv": ("orders.csv", ""),
    "json": ("orders.jsonl", ""),
    "lines": ("orders.log", r""", format = 'lines', pattern =
        '^(?<id>\d+) \[(?<ts>[^\]]+)\] "(?<shop>.*)" (?<cents>\S+) '"""),
}
JOB = """
SET on_error = 'skip';
CREATE TABLE orders (id BIGINT, shop TEXT, cents BIGINT NOT NULL, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '1' SECOND) WITH (path = '{path}'{options});
CREATE MATERIALIZED VIEW shops AS
    SELECT shop, count(*) AS n, sum(cents) AS total, min(cents) AS low, max(cents) AS high
    FROM orders GROUP BY shop;
CREATE TABLE sizes WITH (connector = 'sqlite', path = 'sizes.db', mode = '{mode}');
INSERT INTO sizes SELECT n, count(*) AS shops, sum(total) AS total FROM shops GROUP BY n;
CREATE TABLE shares WITH (path = 'out/{sink}', mode = '{mode}');
INSERT INTO shares WITH w AS (
    SELECT shop, window_start, window_end, min(id) AS id, sum(cents) AS total
    FROM tumble(orders, ts, INTERVAL '2' SECOND) GROUP BY shop, window_start, window_end
), everyone AS (
    SELECT window_start, window_end, sum(total) AS total FROM w GROUP BY window_start, window_end)
SELECT w.id, w.shop, w.total, e.total AS whole FROM w JOIN everyone e
    ON w.window_start = e.window_start AND w.window_end = e.window_end
"""


@dataclasses.dataclass(frozen=True)
class Order:
    id: int
    shop: str
    cents: int | str  # A text makes the row invalid.
    ms: int
    note: str


def random_order(number, chance, is_multiline):
    """One shop has a third of the orders. Times are out of order, but never late."""
    shop = chance.randrange(400)
    suffix = {7: ', "quoted"', 9: "\nsecond line" * is_multiline, 11: " ä€"}.get(shop % 50, "")
    return Order(
        number, "hot" if chance.random() < 0.33 else f"shop {shop}{suffix}",
        "unknown" if number % 125 == 77 else chance.randrange(-800, 800),
        START_MS + 20 * number + chance.randrange(900),
        "\udcff\udcfe is not UTF-8" if chance.random() < 0.01 else "plain")


def line_of(order, input_format):
    time = datetime.datetime.fromtimestamp(order.ms / 1000, datetime.UTC)
    fields = {"id": order.id, "shop": order.shop, "cents": order.cents,
              "ts": time.replace(tzinfo=None).isoformat(" ", "milliseconds"), "note": order.note}
    end = "\r\n" if order.id % 10 == 0 else "\n"
    if input_format == "json":
        return json.dumps(fields, ensure_ascii=False) + end
    if input_format == "lines":
        return '{id} [{ts}] "{shop}" {cents} {note}'.format(**fields) + end
    text = io.StringIO()
    csv.writer(text, lineterminator=end).writerow(fields.values())
    return text.getvalue()


class Orders:
    """An input file, and the rows that each output of the job must have after reading it."""

    def __init__(self, count, seed, input_format="csv"):
        chance = random.Random(seed)
        orders = [random_order(n, chance, input_format != "lines") for n in range(count)]
        self.path, self.options = FORMATS[input_format]
        header = "id,shop,cents,ts,note\n" if input_format == "csv" else ""
        text = header + "".join(line_of(order, input_format) for order in orders)
        text = text.rstrip("\r\n") if input_format == "csv" else text  # No last line end.
        self.bytes = text.encode(errors="surrogateescape")
        self.valid = [order for order in orders if isinstance(order.cents, int)]
        self.rejected = count - len(self.valid)

    def shops(self):
        cents = collections.defaultdict(list)
        for order in self.valid:
            cents[order.shop].append(order.cents)
        return sorted((shop, len(c), sum(c), min(c), max(c)) for shop, c in cents.items())

    def sizes(self):
        """A retraction that is lost, repeated or out of order changes these rows."""
        totals = collections.defaultdict(list)
        for _, count, total, _, _ in self.shops():
            totals[count].append(total)
        return sorted((count, len(each), sum(each)) for count, each in totals.items())

    def shares(self):
        """A watermark that overtakes a row changes these rows."""
        windows = collections.defaultdict(lambda: collections.defaultdict(list))
        for order in self.valid:
            windows[order.ms // WINDOW_MS][order.shop].append(order)
        rows = []
        for shops in windows.values():
            totals = {shop: sum(order.cents for order in shops[shop]) for shop in shops}
            whole = sum(totals.values())
            rows += [(shops[shop][0].id, shop, total, whole) for shop, total in totals.items()]
        return sorted(rows)


def survives(process, seconds):
    try:
        process.wait(seconds)
    except subprocess.TimeoutExpired:
        return True
    return False


class OrdersTest(ProgramTest):
    """Runs the job in `self.folder`, which holds its input, its data directory and its sinks."""

    def begin(self, orders, mode="committed", sink="shares.jsonl"):
        """Empties the folder, and writes the input and the job."""
        shutil.rmtree(self.folder)
        self.folder.mkdir(mode=0o700)
        (self.folder / "out").mkdir()
        self.orders, self.sink = orders, self.folder / "out" / sink
        (self.folder / orders.path).write_bytes(orders.bytes)
        (self.folder / "job.sql").write_text(
            JOB.format(path=orders.path, options=orders.options, mode=mode, sink=sink))

    def spawn(self, flags, **environment):
        with open(self.folder / "errors", "wb") as errors:
            process = subprocess.Popen(
                [PROGRAM, "run", "--sql", "job.sql", "--data", "data", "--until-end",
                 "--predictor", "off", "--report", "report.json", *flags.split()],
                cwd=self.folder, env=os.environ | environment, stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL, stderr=errors)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def assert_ends(self, process, code):
        try:
            self.assertEqual(process.wait(180 * SLOWDOWN), code, self.read("errors"))
        finally:
            process.kill()

    def assert_error(self, *words):
        """One line has the form "foreshard: what failed: cause: next step", and all the words."""
        errors = self.read("errors")
        self.assertTrue(any(
            line.startswith("foreshard: ") and line.count(": ") >= 3
            and all(word in line for word in words) for line in errors.splitlines()), errors)

    def crash(self, flags, point):
        """Fails unless the program reaches the point."""
        self.assert_ends(self.spawn(flags, FORESHARD_CRASH_AT=point), -signal.SIGKILL)

    def assert_finishes_exactly(self, flags=""):
        return self.assert_ends_exactly(self.spawn(flags))

    def assert_ends_exactly(self, process):
        """Compares every output and the stored input with the model. Returns the run's report."""
        self.assert_ends(process, 0)
        view = self.call("results", "--data", "data", "--view", "shops").stdout
        rows = rows_of(view.encode("latin-1").decode())[1:]
        self.assert_rows("shops", [(shop, *map(int, numbers)) for shop, *numbers in rows])
        with contextlib.closing(sqlite3.connect(self.folder / "sizes.db")) as database:
            self.assert_rows("sizes", database.execute("SELECT n, shops, total FROM sizes"))
        with open(self.sink, encoding="utf-8", newline="") as file:
            rows = csv.DictReader(file) if self.sink.suffix == ".csv" else map(json.loads, file)
            self.assert_rows("shares", [(int(row["id"]), row["shop"], int(row["total"]),
                                         int(row["whole"])) for row in rows])

        rebuilt = subprocess.check_output([PROGRAM, "rebuild", "--data", "data"], cwd=self.folder)
        self.assertTrue(rebuilt == self.orders.bytes, "rebuild differs from the input")
        self.call("verify", "--data", "data")
        rejects = self.call("rejects", "--data", "data").stdout
        self.assertEqual(rejects.count(": column-type: "), self.orders.rejected)
        report = json.loads(self.read("report.json"))
        self.assertEqual({(s["late"], s["unmatched"]) for s in report["stages"]}, {(0, 0)})
        self.assertEqual(report["sink"]["pending_bytes"], 0)
        return report

    def assert_rows(self, output, rows):
        found = collections.Counter(rows)
        expected = collections.Counter(getattr(self.orders, output)())
        self.assertTrue(found == expected, f"{output} lacks {list(expected - found)[:5]}, "
                                           f"and should not have {list(found - expected)[:5]}")
