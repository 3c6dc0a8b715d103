"""Operators that use event time equal plain models on disordered input with a hot key."""
import collections
import random
import shutil
import unittest

from nexmark_oracle import value_of
from program import ProgramTest

START = 1_772_359_200_000
DELAY = 2000
TABLE = """CREATE TABLE t (id BIGINT, k BIGINT, v BIGINT, ts TIMESTAMP,
    WATERMARK FOR ts AS ts - INTERVAL '2' SECOND) WITH (uri = 'csv:t.csv');
"""
CALLS = "SELECT k, window_start, window_end, count(*), count(DISTINCT v) AS d, max(v) FROM"
GROUPS = "GROUP BY k, window_start, window_end"
Row = collections.namedtuple("Row", "id k v ts watermark")


def summary(key, start, end, rows):
    return (key, start, end, len(rows), len({row.v for row in rows}), max(row.v for row in rows))


class LateRows(ProgramTest):
    def setUp(self):
        super().setUp()
        chance, latest = random.Random(1), 0
        self.rows = []
        for n in range(3000):
            time = START + 100 * (n // 10 - chance.randrange(90 if n % 7 == 0 else 15))
            latest = max(latest, time)
            key = chance.choice([0, chance.randrange(60)])
            self.rows.append(Row(n, key, chance.randrange(200), time, latest - DELAY))
        self.append("t.csv", "id,k,v,ts", *(",".join(map(str, row[:4])) for row in self.rows))

    def assert_gives(self, query, wanted):
        """The input arrives once as one block, and once in many."""
        (self.folder / "job.sql").write_text(TABLE + query)
        wanted = collections.Counter(wanted)
        self.assertGreater(len(wanted), 20)
        for rate in ("max", 10_000):
            shutil.rmtree(self.folder / "data", ignore_errors=True)
            self.finish("--sql", "job.sql", "--rate", rate)
            got = collections.Counter(tuple(map(value_of, row)) for row in self.results()[1:])
            self.assertEqual((list(wanted - got)[:3], list(got - wanted)[:3]), ([], []), rate)

    def windows(self, size, step):
        windows = collections.defaultdict(list)
        for row in self.rows:
            for start in range(row.ts // step * step, max(row.ts, row.watermark) - size, -step):
                windows[row.k, start, start + size].append(row)
        return windows

    def timely_rows_by_key(self):
        keys = collections.defaultdict(list)
        for row in sorted(self.rows, key=lambda row: row.ts):
            if row.ts >= row.watermark:
                keys[row.k].append(row)
        return keys.values()

    def test_a_late_row_counts_in_its_open_windows(self):
        self.assert_gives(
            f"{CALLS} hop(t, ts, INTERVAL '2' SECOND, INTERVAL '5' SECOND) {GROUPS}",
            [summary(*window, rows) for window, rows in self.windows(5000, 2000).items()])

    def test_sessions_merge(self):
        sessions = []
        for rows in self.timely_rows_by_key():
            for before, row in zip([None, *rows], rows):
                if before is None or row.ts - before.ts > 1000:
                    sessions.append([])
                sessions[-1].append(row)
        self.assert_gives(
            f"{CALLS} session(t, ts, INTERVAL '1' SECOND) {GROUPS}",
            [summary(rows[0].k, rows[0].ts, rows[-1].ts + 1000, rows) for rows in sessions])

    def test_top_of_each_window_keeps_ties(self):
        self.assert_gives(
            """SELECT id FROM (SELECT id, rank() OVER (
                PARTITION BY k, window_start, window_end ORDER BY v / 10) AS place
            FROM tumble(t, ts, INTERVAL '5' SECOND)) AS ranked WHERE place <= 2""",
            [(row.id,) for rows in self.windows(5000, 5000).values() for row in rows
             if sum(other.v // 10 < row.v // 10 for other in rows) < 2])

    def test_over_waits_for_the_watermark(self):
        self.assert_gives(
            "SELECT id, sum(v) OVER (PARTITION BY k ORDER BY ts ROWS 3 PRECEDING) FROM t",
            [(row.id, sum(other.v for other in rows[max(0, n - 3):n + 1]))
             for rows in self.timely_rows_by_key() for n, row in enumerate(rows)])

    def test_a_late_row_joins_the_rows_that_are_still_kept(self):
        left, right = self.rows[::2], self.rows[1::2]
        pairs = [(a.id, b.id) for a in left for b in right
                 if a.k == b.k and 0 <= b.ts - a.ts <= 9000 and a.v == b.v + 1
                 and (a.ts + 9000 >= b.watermark if a.id < b.id else b.ts >= a.watermark)]
        matched = {number for pair in pairs for number in pair}
        self.assert_gives(
            """SELECT a.id, b.id AS other FROM (SELECT * FROM t WHERE id % 2 = 0) a
            FULL JOIN (SELECT * FROM t WHERE id % 2 = 1) b ON a.k = b.k AND a.v - b.v = 1
                AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '9' SECOND""",
            pairs + [(a.id, None) for a in left if a.id not in matched]
            + [(None, b.id) for b in right if b.id not in matched])


if __name__ == "__main__":
    unittest.main()
