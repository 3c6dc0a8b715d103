"""Facts meet small tables in one stage, and stay exact when those tables change or grow."""
import json
import random
import unittest

from brokers import Kafka, NatsServer
from postgres import Postgres
from program import ProgramTest, rows_of

COLUMNS = {"sales": "id BIGINT, buyer TEXT, item BIGINT, total BIGINT",
           "buyers": "buyer TEXT PRIMARY KEY, land TEXT",
           "items": "item BIGINT, kind TEXT"}
VIEWS = {
    "kinds": """SELECT land, kind, count(*) AS n, sum(total) AS s FROM sales
        JOIN buyers USING (buyer) JOIN items USING (item) GROUP BY land, kind""",
    "large": """SELECT id, land, kind FROM items RIGHT JOIN sales USING (item)
        LEFT JOIN buyers USING (buyer) WHERE total > 95"""}


class StarTest(ProgramTest):
    """`buyers` is a changelog. A key of `items` may have several rows, and some keys have none."""
    BUYERS = ", envelope = 'upsert');"

    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def setUp(self):
        super().setUp()
        self.chance = random.Random(1)
        self.tables = {name: {} for name in COLUMNS}
        self.sold = 0

    def write(self, table, lines):
        self.append(f"{table}.jsonl", *lines)

    def source(self, table):
        return f"path = '{self.folder}/{table}.jsonl'"

    def add(self, table, rows, **more):
        names = [column.split()[0] for column in COLUMNS[table].split(", ")]
        stored = self.tables[table]
        for row in rows:
            stored[row[0] if table == "buyers" else len(stored)] = dict(zip(names, row))
        self.write(table, [json.dumps(dict(zip(names, row)) | more) for row in rows])

    def sell(self, count):
        below = self.chance.randrange
        self.add("sales", [(self.sold + n, f"b{below(40)}" if below(20) else None, below(14),
                            below(100)) for n in range(count)], note="x" * 400)
        self.sold += count

    def fill(self):
        self.add("buyers", [(f"b{n}", f"l{n % 4}") for n in range(30)])
        self.add("items", [(n, f"k{n % 3}") for n in range(10)])
        self.sell(3000)

    def change(self):
        below = self.chance.randrange
        self.sell(100)
        self.add("buyers", [(f"b{below(40)}", f"m{self.sold}") for _ in range(4)])
        self.add("items", [(below(14), f"k{below(4)}") for _ in range(2)])

    def job(self, views=VIEWS):
        return "".join(
            f"CREATE TABLE {name} ({columns}) WITH ({self.source(name)}"
            + (self.BUYERS if name == "buyers" else ");")
            for name, columns in COLUMNS.items()) + "".join(
            f"CREATE MATERIALIZED VIEW {name} AS {query};" for name, query in views.items())

    def answer(self, query):
        script = "".join(
            f"""CREATE TEMP TABLE {name} ({COLUMNS[name]}); INSERT INTO {name} SELECT * FROM
            json_populate_recordset(NULL::{name}, '{json.dumps(list(rows.values()))}');"""
            for name, rows in self.tables.items())
        script += f"COPY ({query}) TO STDOUT (FORMAT csv);"
        return sorted(rows_of(self.postgres.script(script)))

    def explain(self, *flags, before=""):
        return self.call("explain", "--query", before + self.job(), *flags).stdout


class InOneProcess(StarTest):
    def setUp(self):
        super().setUp()
        self.fill()

    def assert_views(self, views=VIEWS):
        for name, query in views.items():
            self.assertEqual(sorted(self.results("--view", name)[1:]), self.answer(query), name)

    def test_explain_shows_the_choice_and_its_reason(self):
        plan = self.explain()
        self.assertEqual(plan.count(": star join on "), 2)
        self.assertRegex(plan, r"joined in one stage: at most 2 kB against 1\d+ kB of facts")
        self.assertRegex(plan, "outer table: items; key item; copied to each bucket")
        self.assertNotIn("star join", self.explain(before="SET plan = 'written';"))
        stages = json.loads(self.explain("--json", "--partitions", 2))["stages"]
        readers = [one["summary"] for one in stages if one["inputs"][0].get("source") == "sales"]
        self.assertEqual([summary[:9] for summary in readers], ["star join"] * 2)
        self.assertEqual(sum("broadcast" in one for one in stages), 4)

    def test_a_large_table_with_the_key_of_the_join_is_not_taken_for_facts(self):
        job = self.job({"v": "SELECT count(*) FROM sales JOIN items ON id = items.item"})
        self.assertIn("star join", self.call("explain", "--query", job).stdout)
        self.assertNotIn("star join", self.call(
            "explain", "--query", job.replace("id BIGINT", "id BIGINT PRIMARY KEY")).stdout)

    def test_results_stay_exact_through_splits_moves_and_a_kill(self):
        job = "--query", self.job(), "--shards", "1", "--nodes", "2", "--policy", "fixed:50"
        engine = self.start(*job)
        for shard in self.wait_for(lambda: (self.status() or {}).get("shards"))[1:]:
            self.change()
            self.wait_for(lambda s=shard: self.ctl("split", s["id"]).returncode == 0)
            self.wait_for(lambda s=shard: self.ctl("move", s["id"], 1 - s["node"]).returncode == 0)
        engine.kill()
        engine.wait()
        self.change()
        stages = json.loads(self.finish(*job).stdout)["stages"]
        self.assertEqual({stage["unmatched"] for stage in stages}, {0})
        self.assert_views()
        self.call("verify", "--data", "data")

    def test_a_table_that_outgrows_the_choice_is_spilled(self):
        job = "--query", self.job(), "--state-memory", "4MB"
        self.finish(*job)
        self.add("items", [(n, "k" * 100) for n in range(12, 20_000)])
        self.finish(*job)
        self.change()
        report = json.loads(self.finish(*job).stdout)
        self.assertEqual(sum("star join" in stage["summary"] for stage in report["stages"]), 2)
        self.assertTrue(any(node["state_spilled_bytes"] for node in report["nodes"]))
        self.assert_views()

    def test_a_view_is_added_and_the_others_are_kept(self):
        self.finish("--query", self.job())
        views = VIEWS | {"more": VIEWS["kinds"].replace("sum(total)", "max(id)")}
        self.change()
        self.assertIn("kinds is kept", self.finish("--query", self.job(views)).stderr)
        self.change()
        self.finish("--query", self.job(views))
        self.assert_views(views)

    def test_a_filter_after_a_named_join_changes_from_now_on(self):
        job = self.job({}) + """CREATE VIEW j AS SELECT * FROM sales JOIN items USING (item);
            CREATE MATERIALIZED VIEW a AS SELECT id FROM j WHERE total > {};
            CREATE MATERIALIZED VIEW b AS SELECT count(*) FROM j"""
        self.assertIn("star join", self.finish("--query", job.format(100)).stdout)
        self.sell(50)
        self.finish("--query", job.format(-1), "--from-now")
        self.assertEqual(sorted(self.results("--view", "a")[1:]), self.answer(
            "SELECT id FROM sales JOIN items USING (item) WHERE id >= 3000"))

    def test_locate_finds_the_keys_of_every_table(self):
        self.finish("--query", self.job({"kinds": VIEWS["kinds"]}))
        self.assertRegex(self.call("locate", "--data", "data", "--key", "b7").stdout,
                         r"join-2 has \d+ rows with this buyer")
        self.assertRegex(self.call("locate", "--data", "data", "--key", "7").stdout,
                         r"join-2 has \d+ rows with this item")


class OnCluster(StarTest):
    # The state of a changelog cannot be divided. A buyer's newest land is also the highest.
    BUYERS = "); CREATE VIEW buyers AS SELECT buyer, max(land) AS land FROM moves GROUP BY buyer;"

    def job(self, views=VIEWS):
        return super().job(views).replace("TABLE buyers", "TABLE moves").replace(" PRIMARY KEY", "")

    def setUp(self):
        super().setUp()
        self.server = NatsServer(self)
        self.client = self.server.client()
        for name in COLUMNS:
            self.client.stream(name, f"{name}.*")

    def write(self, table, lines):
        inputs = 3 if table == "sales" else 1
        for n in range(inputs):
            self.client.publish(f"{table}.{n}", *lines[n::inputs])

    def source(self, table):
        subject = "sales.{0..2}" if table == "sales" else f"{table}.0"
        return (f"connector = 'nats', url = '{self.server.address}', stream = '{table}', "
                f"subject = '{subject}'")

    def assert_views(self):
        for name, query in VIEWS.items():
            self.wait_for(lambda n=name, rows=self.answer(query): rows == sorted(rows_of(self.call(
                "results", "--connect", "ipc://c/m0/ctl.sock", "--view", n, code=None).stdout)[1:]))

    def test_partitions_get_all_tables_also_after_their_number_changes(self):
        self.fill()
        self.append("job.sql", self.job())
        self.append("job.toml", "[run]", 'sql = "job.sql"', 'predictor = "off"', "shards = 1")
        self.addCleanup(self.call, "stop", "--data", "c")
        self.call("start", "--config", "job.toml", "--data", "c", "--machines", 1,
                  "--partitions", 3)
        ctl = "ctl", "--connect", "ipc://c/m0/ctl.sock"
        for partitions in 2, 3:
            self.change()
            self.assert_views()
            self.assertIn("dividing the state",
                          self.call(*ctl, "job", "repartition", partitions).stderr)
        self.change()
        self.assert_views()
        stages = json.loads(self.call(*ctl, "status", "--json").stdout)["stages"]
        self.assertEqual(sum("star join" in stage["summary"] for stage in stages), 2)


class OnServers(ProgramTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls, "wal_level=logical")

    def test_a_topic_and_a_database_table_are_measured(self):
        kafka = Kafka(self)
        topic = kafka.topic(2)
        self.postgres.sql("CREATE TABLE items (item BIGINT PRIMARY KEY, kind TEXT);"
                          "INSERT INTO items VALUES (1, 'a')")
        job = f"""CREATE TABLE items WITH (connector = 'postgres-cdc',
                url = '{self.postgres.conninfo}');
            CREATE TABLE sales (item BIGINT) WITH (uri = 'kafka:{kafka.brokers}/{topic}');
            SELECT kind FROM sales JOIN items USING (item)"""
        self.assertNotIn("star join", self.call("explain", "--query", job).stdout)
        for n in range(10_000):
            kafka.send(topic, '{"item":1}', n % 2)
        kafka.flush()
        self.assertIn("at most 9 kB against 1280 kB", self.call("explain", "--query", job).stdout)


if __name__ == "__main__":
    unittest.main()
