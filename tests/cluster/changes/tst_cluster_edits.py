"""`cluster settings` changes a SQL job while input arrives, and keeps its unchanged views."""
import collections
import contextlib
import csv
import json
import sqlite3
import unittest

from changing import BY_SHOP, GenerationTest
from partitioned import NatsOrders


class Edits(GenerationTest):
    def setUp(self):
        super().setUp()
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.views = {"spent": self.QUERY, "rated": """SELECT n, rate FROM t
            JOIN rates FOR SYSTEM_TIME AS OF proctime() AS r ON r.shop = t.shop"""}
        self.sinks = [f"sqlite:{self.folder}/out.db?view=spent&table=results",
                      f"csv:{self.folder}/rated.csv?view=rated"]
        self.append("towns.csv", "shop,town", *(f"s{i},t{i % 2}" for i in range(7)))
        self.rate(1)
        self.orders.send(50)

    def rate(self, rate):
        self.append("next.csv", "shop,rate", *(f"s{i},{rate}" for i in range(7)))
        (self.folder / "next.csv").rename(self.folder / "rates.csv")

    def current(self):
        return self.settings(
            f"""CREATE TABLE rates (shop TEXT, rate BIGINT) WITH (path = '{self.folder}/rates.csv');
            CREATE TABLE towns (shop TEXT, town TEXT) WITH (path = '{self.folder}/towns.csv');"""
            + "".join(f"CREATE MATERIALIZED VIEW {name} AS {query};"
                      for name, query in self.views.items()),
            "n BIGINT, customer TEXT, shop TEXT, total BIGINT", sink=self.sinks)

    def edit(self, *flags, check=True):
        return self.change("--config", self.write_job(**self.current()), *flags, check=check)

    def rated(self, files="rated.p*.csv"):
        return sorted((int(row["n"]), row["rate"]) for path in self.folder.glob(files)
                      for row in csv.DictReader(path.read_text().split("\n")[:-1]))

    def change_rates(self):
        self.wait_for(lambda: len(self.rated("rated*.csv")) == 50)
        self.rate(2)
        self.start_input()

    def shops(self, columns):
        with contextlib.closing(sqlite3.connect(self.folder / "shops.db", timeout=60)) as sink:
            with contextlib.suppress(sqlite3.OperationalError):
                return dict(sink.execute(f"SELECT {columns} FROM shops"))
        return {}

    def assert_kept(self):
        self.assert_all_counted()
        self.assert_soon(lambda: [n for n, _ in self.rated()], list(range(len(self.orders.lines))))
        self.assertEqual({rate for _, rate in self.rated()[:50]}, {"1"})

    def test_views_and_tables_change_through_a_kill_and_another_number_of_partitions(self):
        self.start_cluster(partitions=2, **self.current())
        self.change_rates()
        self.views |= {"shops": BY_SHOP, "total": "SELECT sum(orders) AS n FROM spent"}
        self.sinks.append(f"sqlite:{self.folder}/shops.db?view=shops&table=shops")
        self.assertEqual(self.edit("--dry-run").stdout,
                         "apply: spent is kept; rated is kept; shops is computed from the stored "
                         "input of t; total is computed from the current rows of spent\n")
        self.edit()
        self.wait_for(lambda: len(self.shops("shop, orders")) == 7)
        self.views["shops"] = "SELECT town, count(*) AS n FROM t JOIN towns USING (shop) GROUP BY 1"
        self.assertRegex(self.edit(check=False).stderr, "shops is recomputed.*add --reprocess")
        self.killed_change("change.committed", "--config", self.write_job(**self.current()),
                           "--reprocess")
        self.wait_for(lambda: len(self.shops("town, n")) == 2)
        self.assertIn("an interrupted command", self.edit("--reprocess").stdout)
        self.runs_with(2)
        self.change("--partitions", 1)
        self.runs_with(1)
        self.assert_kept()
        rows = self.stop_input()
        self.assert_soon(lambda: self.shops("town, n"),
                         collections.Counter(f"t{int(row['shop'][1]) % 2}" for row in rows))
        self.assert_results(f"n\n{len(rows)}\n", "--view", "total")

    def test_input_that_the_logs_lack_must_be_accepted_and_a_backup_has_the_edited_job(self):
        self.start_cluster(roles=("edge",), partitions=1, **self.current())
        self.wait_for(lambda: len(self.rated()) == 50)
        self.change("--partitions", 2)
        self.change_rates()
        self.views["total"] = "SELECT count(*) AS n FROM t"
        self.assertIn("total is computed from the source", self.edit("--dry-run").stdout)
        self.orders.server.client().api("STREAM.PURGE.ORDERS", seq=10)
        self.assertIn("--accept-partial", self.edit(check=False).stderr)
        self.edit("--accept-partial")
        self.machines[0].call("backup", "--to", self.folder / "backup", "--stop")
        self.lose_cluster()
        self.start_cluster("--from", self.folder / "backup", roles=("edge",), partitions=2,
                           **self.current())
        self.assert_kept()
        self.assert_results(f"n\n{len(self.orders.lines) - 50}\n", "--view", "total")

    def test_a_change_from_now_on_does_not_copy_a_long_input(self):
        def job(least):
            return self.settings(
                f"SELECT shop, count(*) AS n FROM t WHERE total >= {least} GROUP BY shop",
                "shop TEXT, total BIGINT", sink=f"sqlite:{self.folder}/shops.db?table=shops")

        def send(count, total):
            row = b'{"shop":"big","total":%d}' % total
            link.sendall(b"PUB orders.0 %d\r\n%s\r\n" % (len(row), row) * count)
        link = self.orders.server.client().socket
        self.start_cluster(roles=("edge",), partitions=2, **job(0))
        for sent in range(1, 21):
            send(50_000, 1)
            self.assert_soon(lambda: self.orders.client.api("STREAM.INFO.ORDERS")["state"]
                             ["messages"], 50 + sent * 50_000)
        self.wait_for(lambda: self.running()["records_applied"] == 1_000_050)

        done = self.change("--config", self.write_job(**job(2)), "--from-now")

        self.assertIn("the stored input is dropped", done.stderr)
        send(5, 1)
        send(7, 2)
        self.assert_soon(lambda: self.shops("shop, n").get("big"), 1_000_007)

    def test_a_new_output_waits_until_every_partition_has_loaded_its_new_table(self):
        self.start_cluster(partitions=2, **self.current())
        self.change_rates()
        (self.folder / "towns.csv").unlink()
        self.append("towns.csv", "shop,town", *(f"s{i},t" for i in range(200_000, 0, -1)))
        self.views["unknown"] = """SELECT DISTINCT t.shop FROM t
            LEFT JOIN towns ON towns.shop = t.shop WHERE town IS NULL"""
        self.sinks.append(f"csv:{self.folder}/unknown.csv?view=unknown&plain=true")
        self.edit()
        self.assert_kept()
        self.assert_soon(lambda: [line for path in self.folder.glob("unknown.p*.csv")
                                  for line in path.read_text().split()[1:]], ["insert,s0"])

    def test_the_plan_names_the_files_of_removed_partitions(self):
        self.start_cluster(roles=("edge",), partitions=2, **self.current())
        self.wait_for(lambda: len(self.rated()) == 50)

        plan = self.edit("--reprocess", "--partitions", 1, "--dry-run")

        self.assertIn("rated.p1.csv, whose partition was removed", plan.stdout + plan.stderr)

    def test_both_filters_of_a_window_change_from_now_on_and_its_subjects_continue(self):
        def job(least, sums):
            return self.settings(
                f"""SELECT min(n) AS n FROM tumble(t, ts, INTERVAL '20' SECOND)
                WHERE total >= {least} GROUP BY window_start, shop HAVING sum(total) > {sums}""",
                "n BIGINT, shop TEXT, total BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts",
                sink=f"nats:{self.orders.server.address}/out")

        def assert_published():
            windows = collections.defaultdict(list)
            for row in map(json.loads, self.orders.lines[:-10]):
                if row["n"] < 50 or row["total"] >= 4:
                    windows[row["n"] // 20, row["shop"]].append(row)
            self.assert_soon(
                lambda: sorted(json.loads(one.value)["n"]
                               for one in self.orders.server.client().read("OUT")),
                sorted(rows[0]["n"] for (window, _), rows in windows.items()
                       if sum(row["total"] for row in rows) > (10 if window < 2 else 20)))
        self.orders.client.stream("OUT", "out.*")
        self.start_cluster(roles=("edge",), partitions=2, **job(0, 10))
        assert_published()
        self.wait_for(lambda: self.running()["records_applied"] == 50)

        self.change("--config", self.write_job(**job(4, 20)), "--from-now")

        self.orders.send(40)
        assert_published()
        self.change("--partitions", 1)
        self.orders.send(40)
        assert_published()


if __name__ == "__main__":
    unittest.main()
