"""A changed SQL job keeps the state, sinks and looked-up values of its unchanged outputs."""
import contextlib
import csv
import json
import os
import shutil
import signal
import sqlite3
import time
import unittest
from unittest import mock

from brokers import Kafka, NatsServer
from parquet_peers import needs_parquet, read_folder, write_file
from postgres_source import PostgresSourceTest
from program import ProgramTest

SALES = """CREATE TABLE sales (item TEXT, shop TEXT, n BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts)
    WITH (path = 'sales.csv');
    CREATE TABLE prices (item TEXT, price BIGINT) WITH (path = 'prices.csv');"""
SHOPS = "CREATE TABLE shops (shop TEXT, town TEXT) WITH (path = 'shops.csv');"
PRICED = "sales s JOIN prices FOR SYSTEM_TIME AS OF proctime() AS p ON p.item = s.item"
REVENUE = f"SELECT s.item, sum(n * price) AS total FROM {PRICED} GROUP BY s.item"
PIECES = "SELECT shop, sum(n) AS n FROM sales GROUP BY shop"
TOWNS = "SELECT town, sum(n) AS n FROM sales JOIN shops USING (shop) GROUP BY town"
MINUTES = "SELECT sum(n) FROM tumble({}, ts, INTERVAL '{}' MINUTE) GROUP BY window_start"


class EditTest(ProgramTest):
    def setUp(self):
        super().setUp()
        self.tables = SALES
        self.append("sales.csv", "item,shop,n,ts")
        self.append("shops.csv", "shop,town", "a,Bern", "b,Chur")
        self.sell("tea,a,2", "jam,b,1")
        self.price(4)

    def sell(self, *rows, minute=0, name="sales.csv"):
        self.append(name, *(f"{row},2026-03-01 10:{minute:02}:00" for row in rows))

    def price(self, price):
        (self.folder / "prices.csv").write_text(f"item,price\ntea,{price}\njam,{price}\n")

    def job(self, **views):
        return "--nodes", "2", "--shards", "2", "--query", self.tables + "".join(
            f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in views.items())

    def sql(self, *flags, code=0, **views):
        return self.finish(*self.job(**views), *flags, code=code)

    def dry_run(self, *flags, **views):
        return json.loads(self.sql("--dry-run", "--json", *flags, **views).stdout)

    def assert_views(self, **expected):
        self.assertEqual({name: " ".join(map(",".join, self.results("--view", name)[1:]))
                          for name in expected}, expected)
        self.call("verify", "--data", "data")

    def database(self, statement):
        with contextlib.closing(sqlite3.connect(self.folder / "out.db")) as database:
            return sorted(database.execute(statement))

    def expire(self, feed, **views):
        """Calls `feed` until retention has deleted the first records."""
        engine = self.start(*self.job(**views), "--retain-age", "1s", "--policy", "fixed:100")
        first = self.wait_for(lambda: sorted(self.folder.glob("data/box/0/*.seg")))[0]
        self.wait_for(lambda: feed() or not first.exists())
        engine.terminate()
        self.assertEqual(engine.wait(), 0)
        self.sql(**views)


class Views(EditTest):
    def test_views_are_added_changed_and_removed_beside_one_that_is_kept(self):
        self.sql(revenue=REVENUE)
        self.price(9)
        self.assertEqual(self.sql("--dry-run", pieces=PIECES, revenue=REVENUE).stdout,
                         "apply: pieces is computed from the stored input of sales; "
                         "revenue is kept\n")
        self.sell("tea,b,1")
        self.assertIn(" 0 recoveries", self.sql(pieces=PIECES, revenue=REVENUE).stderr)
        self.assert_views(revenue="jam,4 tea,17", pieces="a,2 b,2")
        self.assertIn("6 $slots20 32768 131072 0 1024 ", self.read("data/stream.schema"))
        changed = {"pieces": PIECES.replace("sum", "max"), "revenue": REVENUE}
        self.assertRegex(self.sql(code=2, **changed).stderr, "pieces is recomputed.*--reprocess")
        self.sql("--reprocess", **changed)
        self.assert_views(revenue="jam,4 tea,17", pieces="a,2 b,1")
        planned = self.dry_run(revenue=REVENUE)
        self.assertEqual([planned[key] for key in ("action", "kept", "computed", "removed")],
                         ["reprocess", ["revenue"], [], ["pieces"]])
        self.sql("--reprocess", revenue=REVENUE)
        self.assert_views(revenue="jam,4 tea,17")
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, self.read("sales.csv"))
        self.sql("--reprocess", revenue=REVENUE)
        self.assert_views(revenue="jam,9 tea,27")

    def test_a_view_on_a_kept_view_starts_from_its_rows(self):
        old = {"revenue": REVENUE, "lines": f"SELECT shop, n * price AS due FROM {PRICED}"}
        self.sql(**old)
        self.price(9)
        new = old | {"most": "SELECT max(total), count(*) FROM revenue",
                     "dues": "SELECT shop, sum(due) FROM lines WHERE due > 4 GROUP BY shop",
                     "nothing": "SELECT count(*) FROM revenue WHERE total < 0"}
        self.sql("--prepare", **new)
        self.assert_views(most="8,2", dues="a,8", nothing="0")
        self.sell("jam,a,1")
        self.sql(**new)
        self.assert_views(revenue="jam,13 tea,8", most="13,2", dues="a,17")

    def test_only_outputs_with_the_same_rows_are_kept(self):
        self.tables += "CREATE VIEW large AS SELECT * FROM sales WHERE n > 1;"
        pairs = "SELECT x.n FROM sales x JOIN sales y ON x.item = y.item"
        views = {"v1": PIECES, "v2": "SELECT count(*) FROM large", "v3": pairs, "v4": REVENUE,
                 "v5": MINUTES.format("sales", 1), "v6": "SELECT n FROM sales ORDER BY n LIMIT 1",
                 "v7": "SELECT count(*) FROM sales"}
        self.sql(**views)
        *flags, text = self.job(**views)
        for old, new, changed in (
                ("sum(n) AS n", "SUM((sales.n)) AS m", ""), ("n > 1", "n > 2", "v2"),
                ("sum(n) AS n", "sum(DISTINCT n) AS n", "v1"), ("x.n", "y.n", "v3"),
                ("x JOIN", "x LEFT JOIN", "v3"), ("= s.item", "= s.shop", "v4"),
                ("'1' MINUTE", "'2' MINUTE", "v5"), ("AS ts", "AS ts - INTERVAL '1' SECOND", "v5"),
                ("n LIMIT", "n DESC LIMIT", "v6"),
                ("n BIGINT", "n DECIMAL(9, 1)", "v1 v2 v3 v4 v5 v6")):
            with self.subTest(new):
                planned = self.finish(*flags, text.replace(old, new), "--dry-run", "--json")
                self.assertEqual(json.loads(planned.stdout)["kept"],
                                 [name for name in views if name not in changed])

    def test_a_view_is_kept_although_a_new_one_changes_its_plan(self):
        self.tables += f"""CREATE VIEW shared AS SELECT s.item, sum(n * price) AS total,
            max(shop) AS shop FROM {PRICED} GROUP BY s.item;"""
        tea = "SELECT total FROM shared WHERE item = 'tea'"
        self.sql(tea=tea)
        self.price(9)
        self.sell("tea,c,1")
        self.sql(tea=tea, places="SELECT item, shop FROM shared")
        self.assert_views(tea="17", places="jam,b tea,c")

    def test_open_windows_stay_open_and_new_windows_have_the_same_late_rows(self):
        self.sql(pieces=PIECES)
        self.sell("tea,a,10", minute=2)
        self.sell("late,a,100")
        views = {"pieces": PIECES, "one": MINUTES.format("sales", 1)}
        self.sql("--keep-open", **views)
        views["two"] = MINUTES.format("sales", 2)
        self.sql("--keep-open", "--sink", "csv:two.csv?view=two", **views)
        self.assert_views(one="3", two="3")
        self.assertEqual(self.results("--view", "two", "--open-windows")[1:], [["3"], ["10"]])
        self.sell("tea,a,20", minute=2)
        self.sql("--sink", "csv:two.csv?view=two", **views)
        self.assert_views(one="3 30", two="3 30")

    def test_shards_are_split_and_merged_before_and_after_an_edit(self):
        self.sell(*(f"tea,s{i},1" for i in range(50)))
        views = {"pieces": PIECES}
        for count in 3, 1:
            engine = self.start(*self.job(**views)[4:])
            self.wait_for(lambda c=count: self.ctl("reshard", c).returncode == 0)
            self.wait_for(lambda c=count: len((status := self.status())["shards"])
                          == 1 + c * len({one["stage"] for one in status["shards"]} - {0}))
            engine.terminate()
            engine.wait()
            views["sums"] = "SELECT sum(n), count(*) FROM pieces"
        self.sell(*(f"tea,s{i},1" for i in range(50)))
        self.finish(*self.job(**views)[4:])
        self.assert_views(sums="103,52")

    def test_a_long_history_gives_the_results_of_a_new_job(self):
        for minute in range(30):
            self.sell(*(f"tea,{i % 50:060},{i % 7}" for i in range(2000)), minute=minute)
        old = {"lines": f"SELECT shop, n * price AS due FROM {PRICED}"}
        new = {"dues": "SELECT shop, sum(due) FROM lines GROUP BY shop",
               "minutes": MINUTES.format("sales", 7),
               "pairs": f"SELECT sum(p.n) FROM sales JOIN ({PIECES}) p USING (shop)"}
        self.sql(**old)
        self.sql(**old, **new)
        edited = [self.results("--view", name) for name in new]
        shutil.rmtree(self.folder / "data")
        self.sql(**old, **new)
        self.assertEqual(edited, [self.results("--view", name) for name in new])

    def test_retention_does_not_affect_kept_views(self):
        self.expire(lambda: self.sell("tea,a,0"), revenue=REVENUE)
        self.price(9)
        views = {"revenue": REVENUE, "total": "SELECT sum(total) FROM revenue"}
        self.sql(**views)
        views["pieces"] = "SELECT sum(n) FROM sales"
        self.assertTrue(self.dry_run(**views)["partial"])
        self.assertIn("--accept-partial", self.sql(code=3, **views).stderr)
        self.sell("jam,a,1")
        self.sql("--accept-partial", **views)
        self.assert_views(revenue="jam,13 tea,8", total="21", pieces="1")

    def test_expired_rows_between_stages_are_not_needed(self):
        self.sell(*(f"{i:0200},s,0" for i in range(400)))
        views = {"items": "SELECT count(*) FROM (SELECT DISTINCT upper(item) FROM sales)"}
        engine = self.start(*self.job(**views), "--retain-derived", "1s", "--policy", "fixed:100",
                            "--segment-bytes", "65536")
        self.wait_for(lambda: self.sell("tea,s,0") or any(self.folder.glob("data/box/*/*.expired")))
        engine.terminate()
        engine.wait()
        self.sql(pieces=PIECES, **views)
        self.assert_views(items="402", pieces="a,2 b,1 s,0")


class Tables(EditTest):
    def add_and_remove_a_table(self, sell):
        """The new table is declared first, so the old one gets another number."""
        self.sql(revenue=REVENUE)
        self.price(9)
        self.tables = SHOPS + self.tables
        sell("tea,b,1")
        self.sql(revenue=REVENUE, towns=TOWNS)
        self.assert_views(revenue="jam,4 tea,17", towns="Bern,2 Chur,2")
        sell("jam,a,1")
        self.sql("--reprocess", revenue=REVENUE, pieces=PIECES)
        self.assert_views(revenue="jam,13 tea,17", pieces="a,3 b,2")
        self.assertNotIn("Bern", self.call("rebuild", "--data", "data").stdout)
        self.sql(revenue=REVENUE, pieces=PIECES, towns=TOWNS)
        self.sql("--reprocess", revenue=REVENUE, pieces=PIECES, towns=TOWNS)
        self.assert_views(revenue="jam,18 tea,27", towns="Bern,3 Chur,2")

    def test_beside_a_file(self):
        self.add_and_remove_a_table(self.sell)

    def test_beside_a_set_of_files(self):
        self.tables = SALES.replace("sales.csv", "sales*.csv")
        for i in range(20):
            self.append(f"sales{i}.csv", "n,item,shop,ts", f"0,tea,a,2026-03-01 10:00:{i:02}")
        self.add_and_remove_a_table(self.sell)

    def test_beside_a_topic(self):
        kafka = Kafka(self)
        topic = kafka.topic(2)
        self.tables = SALES.replace("path = 'sales.csv'", f"uri = 'kafka:{kafka.brokers}/{topic}'")

        def sell(row):
            item, shop, n = row.split(",")
            kafka.send(topic, json.dumps({"item": item, "shop": shop, "n": int(n)}), int(n) % 2)
            kafka.flush()
        sell("tea,a,2")
        sell("jam,b,1")
        self.add_and_remove_a_table(sell)

    @needs_parquet
    def test_beside_parquet_files(self):
        self.tables = SALES.replace("'sales.csv'", "'in', format = 'parquet'")

        def sell(row):
            item, shop, n = row.split(",")
            write_file(self.folder / f"in/{item}-{shop}.parquet",
                       {"item": [item], "shop": [shop], "n": [int(n)]})
        sell("tea,a,2")
        sell("jam,b,1")
        self.add_and_remove_a_table(sell)

    @needs_parquet
    def test_a_parquet_file_is_added_and_a_parquet_sink_is_replaced(self):
        sink = "--sink", "parquet:out?view=lines"
        self.sql(*sink, pieces=PIECES, lines="SELECT item FROM sales")
        write_file(self.folder / "shops.parquet", {"shop": ["a", "b"], "town": ["Bern", "Chur"]})
        self.tables += SHOPS.replace("csv", "parquet")
        self.sql(*sink, "--reprocess", pieces=PIECES,
                 lines="SELECT town, n FROM sales JOIN shops USING (shop)")
        self.assertEqual(read_folder(self.folder / "out", "town, n"), [("Bern", 2), ("Chur", 1)])

    def test_a_table_on_a_server_is_checked_before_it_is_added(self):
        server = NatsServer(self)
        self.sql(pieces=PIECES)
        self.tables += SHOPS.replace("path = 'shops.csv'", f"uri = 'nats:{server.address}/SHOPS'")
        self.assertIn("read the new table shops",
                      self.sql(code=None, pieces=PIECES, towns=TOWNS).stderr)
        client = server.client()
        client.stream("SHOPS", "shops")
        client.publish("shops", '{"shop": "a", "town": "Bern"}')
        self.sell("tea,a,1")
        self.sql(pieces=PIECES, towns=TOWNS)
        self.assert_views(pieces="a,3 b,1", towns="Bern,3")

    def test_the_old_rows_of_a_new_table_are_not_late(self):
        self.sell("tea,a,10", minute=30)
        self.sql("--keep-open", one=MINUTES.format("sales", 1))
        self.tables += """CREATE TABLE web (n BIGINT, ts TIMESTAMP, WATERMARK FOR ts AS ts)
            WITH (path = 'web.csv');
            CREATE VIEW united AS SELECT n, ts FROM sales UNION ALL SELECT * FROM web;"""
        views = {"one": MINUTES.format("sales", 1), "two": MINUTES.format("united", 1)}
        self.assertIn("new table web", self.sql(code=None, **views).stderr)
        self.assertNotIn("web", self.call("explain", "--data", "data").stdout)
        self.append("web.csv", "n,ts", "100,2026-03-01 10:00:00")
        self.sql(**views)
        self.assert_views(one="3 10", two="10 103")


class Changelogs(EditTest):
    SUM = "SELECT sum(n), count(*) FROM t"

    def declare(self, key):
        self.tables = f"""CREATE TABLE t (tag TEXT, id BIGINT {key}, note TEXT, n BIGINT)
            WITH (path = 't.jsonl', envelope = 'debezium');"""
        for i in range(20):
            self.change("c", None, self.row(i))

    @staticmethod
    def row(i, **values):
        return {"tag": f"t{i % 2}", "id": i, "note": "long", "n": 1} | values

    def change(self, op, before, after):
        self.append("t.jsonl", json.dumps({"op": op, "before": before, "after": after}))

    def test_a_new_view_reads_the_table_after_retention_has_deleted_its_changes(self):
        self.declare("PRIMARY KEY")
        self.change("d", self.row(19), None)
        self.expire(lambda: self.change("u", None, self.row(0)), sums=self.SUM)
        self.change("u", None, self.row(7, n=5))
        self.sql(sums=self.SUM, high="SELECT sum(n) FROM t WHERE id > 5")
        self.assert_views(sums="23,19", high="17")

    def test_unchanged_values_are_kept_when_a_new_view_needs_another_column(self):
        self.declare("PRIMARY KEY")
        notes = "SELECT note, sum(n) FROM t GROUP BY note"
        self.sql(notes=notes)
        self.change("u", None, self.row(1, n=5, note="__debezium_unavailable_value"))
        self.change("u", None, self.row(2, n=3, tag="__debezium_unavailable_value"))
        self.sql(notes=notes, tags="SELECT tag, note, sum(n) FROM t GROUP BY tag, note")
        self.assert_views(notes="long,26", tags="t0,long,12 t1,long,14")

    def test_rows_stay_in_their_buckets_when_a_new_view_needs_another_column(self):
        for key in "", "PRIMARY KEY":
            self.setUp()
            self.declare(key)
            self.sql(sums=self.SUM)
            for i in range(5):
                self.change("d", self.row(i), None)
            views = {"sums": self.SUM, "tags": "SELECT tag, count(*) FROM t GROUP BY tag"}
            self.sql(**views)
            self.assert_views(sums="15,15", tags="t0,7 t1,8")
            self.assertEqual(self.dry_run(**views)["action"], "resume")


class PostgresTables(PostgresSourceTest):
    def test_a_table_joins_and_leaves_the_slot_without_another_snapshot_of_the_others(self):
        self.sql("CREATE TABLE u (id int PRIMARY KEY, w int); INSERT INTO u VALUES (1, 5), (3, 7)")
        kept = "; CREATE MATERIALIZED VIEW kept AS SELECT max(id) FROM t"
        for query, flags in (("SELECT count(*) FROM t", []),
                             ("SELECT v, w FROM t JOIN u USING (id)", ["--reprocess"]),
                             ("SELECT sum(v) FROM t", ["--reprocess"])):
            self.define(query + kept, "u", "t")
            self.query = query
            self.assert_caught_up(*flags)
            self.sql("INSERT INTO t SELECT max(id) + 1, 1 FROM t; UPDATE u SET w = w + 1")
        self.assertEqual((self.results("--view", "kept")[1:], self.events("r")), ([["4"]], 2))

    def test_a_new_output_commits_nothing_before_the_snapshot_of_its_new_table(self):
        self.sql("CREATE TABLE paid (id int PRIMARY KEY); INSERT INTO paid SELECT id FROM t")
        query = "SELECT count(*) FROM t"
        self.define(query, "paid", "t")
        self.assert_caught_up()
        self.define(query + """; CREATE TABLE alerts WITH (path = 'alerts.csv', plain = 'true');
            INSERT INTO alerts SELECT t.id FROM t LEFT JOIN paid p ON p.id = t.id
            WHERE p.id IS NULL""", "paid", "t")
        self.query = query
        self.assert_caught_up()
        self.sql("DELETE FROM paid WHERE id = 1")
        self.assert_caught_up()
        self.assertEqual(self.read("alerts.csv").split()[1:], ["insert,1"])


class LoadingTables(EditTest):
    """Only the last row of the new table matches a stored sale."""
    ROWS = [json.dumps({"shop": shop}) for shop in [*map(str, range(3000)), "a"]]

    def add_alerts(self, uri):
        self.sql(pieces=PIECES)
        self.tables += f"""CREATE TABLE known (shop TEXT) WITH (uri = '{uri}');
            CREATE TABLE alerts WITH (path = 'alerts.csv', plain = 'true');
            INSERT INTO alerts SELECT s.shop FROM sales s LEFT JOIN known k ON k.shop = s.shop
            WHERE k.shop IS NULL;"""
        self.assertIn("until known is loaded", self.dry_run(pieces=PIECES)["message"])

    def alerts(self):
        return self.read("alerts.csv").split()[1:] if (self.folder / "alerts.csv").exists() else []

    def assert_no_false_alert(self, uri):
        self.add_alerts(uri)
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT="source.taken:5"):
            self.sql("--rate", "200", code=-signal.SIGKILL, pieces=PIECES)
        self.start(*self.job(pieces=PIECES), "--rate", "3000")
        self.assertEqual(self.wait_for(self.alerts), ["insert,b"])

    def test_a_file_is_loaded_through_a_kill(self):
        self.append("known.jsonl", *self.ROWS)
        self.assert_no_false_alert("jsonl:known.jsonl")

    def test_a_pattern_of_files_is_loaded_through_a_kill(self):
        self.append("known-1.jsonl", *self.ROWS[:1000])
        self.append("known-2.jsonl", *self.ROWS[1000:])
        self.assert_no_false_alert("jsonl:known-*.jsonl")

    def stream(self):
        server = NatsServer(self)
        self.client = server.client()
        self.client.stream("KNOWN", "known")
        return f"nats:{server.address}/KNOWN"

    def test_a_stream_is_loaded_through_a_kill(self):
        uri = self.stream()
        self.client.publish("known", *self.ROWS)
        self.assert_no_false_alert(uri)

    def test_a_stream_that_outpaces_the_job_is_loaded_up_to_its_first_end(self):
        self.add_alerts(self.stream())
        self.client.publish("known", *self.ROWS[-300:])
        self.start(*self.job(pieces=PIECES), "--rate", "1000")

        def alerts_after_more_rows():
            self.client.publish("known", *self.ROWS[:300])
            time.sleep(0.15)
            return self.alerts()
        self.assertEqual(self.wait_for(alerts_after_more_rows), ["insert,b"])

    def test_an_empty_stream_is_loaded(self):
        self.add_alerts(self.stream())
        self.start(*self.job(pieces=PIECES))
        self.wait_for(lambda: sorted(self.alerts()) == ["insert,a", "insert,b"])


class Sinks(EditTest):
    LINES = f"SELECT n * price AS due FROM {PRICED}"
    SINKS = "--sink", "csv:lines.csv?view=lines", "--sink", "sqlite:out.db?view=pieces&table=t"

    def dues(self, column="due"):
        return sorted(int(row[column]) for row in csv.DictReader(self.read("lines.csv").split()))

    def test_a_run_without_an_end_fills_an_added_sink_and_continues(self):
        first = f"{SALES} CREATE MATERIALIZED VIEW pieces AS {PIECES};"
        self.finish("--query", first)
        self.start("--query", first + "CREATE TABLE lines WITH (path = 'lines.csv');"
                   f"INSERT INTO lines {self.LINES}")
        self.wait_for(self.status)
        self.sell("tea,a,3")
        self.wait_for(lambda: self.read("lines.csv").count("\n") == 4)

    def test_a_topic_continues_without_a_duplicate_unless_its_output_changes(self):
        kafka = Kafka(self)
        topic = kafka.topic(1)
        sink = "--sink", f"kafka:{kafka.brokers}/{topic}?view=lines"
        self.sql(*sink, lines=self.LINES)
        self.price(9)
        self.sell("tea,a,1")
        self.sql(*sink, lines=self.LINES.replace("due", "amount"), pieces=PIECES)
        changed = {"lines": "SELECT n AS amount FROM sales", "pieces": PIECES}
        self.assertIn("cannot take them back",
                      self.sql(*sink, "--reprocess", code=2, **changed).stderr)
        self.sql("--reprocess", **changed)
        self.assertIn("another job or view", self.sql(*sink, code=2, **changed).stderr)
        self.assertCountEqual([json.loads(message.value) for message in kafka.read(topic)],
                              [{"due": 8}, {"due": 4}, {"amount": 9}])

    def test_renamed_columns_reach_the_sinks_with_their_old_values(self):
        self.sql(*self.SINKS, lines=self.LINES, pieces=PIECES, revenue=REVENUE)
        self.price(9)
        segment = next(self.folder.glob("data/box/0/*.seg"))
        inode = segment.stat().st_ino
        self.sell("tea,a,1")
        self.sql(*self.SINKS, lines=self.LINES.replace("due", "amount"),
                 pieces=PIECES.replace("AS n", "AS sold"), income=REVENUE)
        self.assertEqual(self.dues("amount"), [4, 8, 9])
        self.assertEqual(self.database("SELECT shop, sold FROM t"), [("a", 3), ("b", 1)])
        self.assert_views(income="jam,4 tea,17")
        self.assertEqual(segment.stat().st_ino, inode)

    def test_the_old_job_stays_if_a_table_refuses_the_new_rows(self):
        self.database("CREATE TABLE t (shop TEXT PRIMARY KEY, n INTEGER CHECK (n > 0))")
        self.sql(*self.SINKS, lines=self.LINES, pieces=PIECES)
        refused = self.sql(*self.SINKS, "--reprocess", code=None, lines=self.LINES,
                           pieces=PIECES.replace("sum", "-sum"))
        self.assertIn("CHECK", refused.stderr)
        self.assertEqual(self.database("SELECT * FROM t"), [("a", 2), ("b", 1)])
        self.assert_views(pieces="a,2 b,1")

    def test_a_table_is_added_while_a_kept_sink_has_pending_rows(self):
        self.sql(*self.SINKS, lines=self.LINES, pieces=PIECES)
        self.sell("tea,a,3")
        # The second batch closes the row's round, unless the first one has done so.
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT="batch.durable:2"):
            self.sql(*self.SINKS, code=None, lines=self.LINES, pieces=PIECES)
        self.tables = SHOPS + SALES
        self.sql(*self.SINKS, "--reprocess", lines=self.LINES, pieces=TOWNS)
        self.assertEqual(self.dues(), [4, 8, 12])
        self.assertEqual(self.database("SELECT town, n FROM t"), [("Bern", 5), ("Chur", 1)])

    def test_a_killed_job_is_edited_and_the_command_is_repeated_after_any_kill(self):
        self.sql(*self.SINKS, lines=self.LINES, pieces=PIECES)
        written = self.read("lines.csv")
        self.sell("tea,a,3")
        engine = self.start(*self.job(lines=self.LINES, pieces=PIECES), *self.SINKS)
        self.wait_for(lambda: len(self.results("--view", "lines")) == 4)
        engine.kill()
        engine.wait()
        self.price(9)
        self.sell("jam,b,1")
        self.tables = SHOPS + SALES
        saved = shutil.copytree(self.folder, self.folder / "saved",
                                ignore=shutil.ignore_patterns("engine", "reserve"))
        job = *self.job(lines=self.LINES, pieces=TOWNS), *self.SINKS, "--reprocess"
        for point in ("change.built:1", "change.committed:1", "change.old.removed:4",
                      "change.new.moved:1", "change.new.moved:8", "change.sink.filled:1",
                      "source.taken:1"):
            with self.subTest(point):
                shutil.rmtree(self.folder / "data")
                for path in self.folder.glob("out.db*"):
                    path.unlink()
                shutil.copytree(saved, self.folder, dirs_exist_ok=True)
                with mock.patch.dict(os.environ, FORESHARD_CRASH_AT=point):
                    self.finish(*job, code=-signal.SIGKILL)
                self.finish(*job)
                self.assertEqual(self.dues(), [4, 8, 9, 12])
                self.assertTrue(self.read("lines.csv").startswith(written))
                self.assertEqual(self.database("SELECT town, n FROM t"), [("Bern", 5), ("Chur", 2)])


if __name__ == "__main__":
    unittest.main()
