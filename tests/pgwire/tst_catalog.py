"""CREATE, ALTER and DROP in a cluster, and the jobs that they start and stop."""
import contextlib
import json
import os
import re
import shutil
import sqlite3
import time
import unittest
import unittest.mock

import psycopg
from brokers import NatsClient
from catalog_cluster import CatalogTest
from postgres import Postgres
from serving import PASSWORD, Subscription


class Catalog(CatalogTest):
    def streams(self):
        port, password = re.search(r':(\d+)".*password: "(\w+)"',
                                   self.read("foreshard-cluster/nats.conf"), re.S).groups()
        client = NatsClient(int(port), {"user": "foreshard", "pass": password})
        names = client.api("STREAM.NAMES")["streams"] or []
        client.close()
        return set(names) - {"FS_table_commits"}

    def test_the_printed_command_leads_to_a_live_view(self):
        self.assertEqual(self.psql("""
            CREATE TABLE orders (customer text, total int);
            INSERT INTO orders VALUES ('ann', 20), ('bob', 35);
            CREATE MATERIALIZED VIEW spent AS SELECT customer, sum(total) FROM orders GROUP BY 1;
            INSERT INTO orders VALUES ('ann', 10);
            SELECT * FROM spent ORDER BY 1;"""), "ann|30\nbob|35\n")
        status = self.operate("--job", "spent", "--partition", 0, "status", "--json")
        self.assertIn("FS_table_", json.loads(status)["source"]["uri"])
        port = self.port
        self.restart_cluster()
        self.assertEqual(self.port, port)
        self.rows("INSERT INTO orders VALUES ('bob', 1)")
        self.assertEqual(self.rows("TABLE spent ORDER BY 1"), [("ann", 30), ("bob", 36)])

    def test_a_backup_restores_the_objects_and_rows_in_a_new_cluster(self):
        self.rows(r"""
            CREATE SECRET token AS 'hidden';
            CREATE SCHEMA shop;
            CREATE TABLE shop."Item" (id int PRIMARY KEY, note text, price numeric(8, 2), f float8,
                at timestamptz, day date, j jsonb, tags text[], ok boolean DEFAULT true);
            CREATE TABLE clicks (id int, note text);
            CREATE TABLE unused (id int);
            CREATE MATERIALIZED VIEW counted AS SELECT id, count(*) FROM clicks GROUP BY id;
            CREATE SINK copied FROM clicks WITH (path = 'copied.jsonl');
            INSERT INTO shop."Item" VALUES (1, E'a\tb\n\\.', 1.5, 0.1, '2026-03-01 10:00:00.25+02',
                '2026-03-01', '{"a": ["x\ty"]}', ARRAY['a,b', NULL], false);
            INSERT INTO shop."Item" (id, note) VALUES (2, ''), (3, 'gone'), (4, NULL);
            UPDATE shop."Item" SET price = 7 WHERE id = 2;
            DELETE FROM shop."Item" WHERE id = 3;
            INSERT INTO clicks SELECT i % 3, repeat('x', 1000) FROM generate_series(1, 2500) i""")
        queries = ['TABLE shop."Item" ORDER BY 1', "TABLE counted ORDER BY 1",
                   "SELECT count(*), sum(length(note)) FROM clicks"]
        before, objects = [self.rows(query) for query in queries], self.rows("SHOW OBJECTS")
        self.call("backup", "--data", self.cluster / "m0", "--to", "saved")
        self.assertNotIn("hidden", self.read("saved/catalog.sql"))
        self.call("stop")
        shutil.rmtree(self.cluster)
        for written in self.folder.glob("copied.*"):
            written.unlink()
        self.start_cluster()
        self.psql("\\set token again\n\\i saved/catalog.sql\n\\i saved/sinks.sql")
        self.assertEqual([self.rows(query) for query in queries], before)
        self.assertCountEqual(self.rows("SHOW OBJECTS"), objects)

    def test_a_new_function_cannot_change_a_view(self):
        self.rows("CREATE TABLE t (a int); CREATE VIEW v AS SELECT abs(a) FROM t")
        self.assertIn('view "v" calls', self.assert_fails(
            "0A000", "CREATE FUNCTION abs(x int) RETURNS int RETURN 42"))

    def test_an_encoded_password_is_refused(self):
        self.assert_fails("22023", "CREATE TABLE t (a int) WITH (connector = 'postgres', "
                                   "url = 'postgresql://127.0.0.1:1/a?pass%77ord=x')")

    def test_a_drill_kills_one_jobs_worker(self):
        self.rows("CREATE TABLE t (a int); CREATE MATERIALIZED VIEW v AS SELECT count(*) FROM t")
        self.await_rows("TABLE v", [(0,)])
        self.wait_for(lambda: self.jobs()["v"].state == "running")
        card = self.operate("--job", "v", "drill", "kill-worker", 0)
        self.assertIn("partition 0 resumed", card)

    def test_objects_keep_their_dependencies_through_renaming(self):
        before = self.streams()
        self.rows("""
            CREATE SCHEMA shop;
            CREATE TABLE shop.orders (id int PRIMARY KEY, total int);
            CREATE TABLE orders (id int, note text);
            CREATE FUNCTION gross(net int) RETURNS int RETURN net * 2;
            CREATE VIEW shop.large (id, gross) AS SELECT id, gross(total) FROM shop.orders
                WHERE total / 10 > 0;
            CREATE MATERIALIZED VIEW noted AS WITH orders AS (TABLE shop.large)
                SELECT o.gross, n.note FROM orders o JOIN public.orders n USING (id);
            CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM noted;
            INSERT INTO shop.orders VALUES (1, 9), (2, 30);
            INSERT INTO orders VALUES (1, 'small'), (2, 'large')""")
        self.rows("ALTER SCHEMA shop RENAME TO store; ALTER TABLE store.orders RENAME TO sales;"
                  "ALTER MATERIALIZED VIEW noted RENAME TO notes")
        self.assertEqual(self.rows("TABLE store.large"), [(2, 60)])
        self.assertEqual(self.rows("TABLE notes"), [(60, "large")])
        self.assertEqual(self.rows("TABLE counted"), [(1,)])
        self.assertIn(("store.large", "view", "store.sales, gross"), self.rows("SHOW OBJECTS"))
        for state, statement in [
                ("2BP01", "DROP TABLE store.sales"), ("2BP01", "DROP FUNCTION gross(int)"),
                ("2BP01", "DROP SCHEMA store"), ("2BP01", "ALTER FUNCTION gross RENAME TO g"),
                ("42809", "DROP VIEW notes"), ("42P01", "DROP TABLE sales"),
                ("42P07", "ALTER TABLE notes RENAME TO orders"), ("42P06", "CREATE SCHEMA public"),
                ("42P07", "CREATE VIEW orders AS SELECT 1"), ("3F000", "CREATE TABLE a.b (c int)"),
                ("42703", "CREATE MATERIALIZED VIEW v AS SELECT missing FROM orders"),
                ("22023", "CREATE MATERIALIZED VIEW v WITH (size = 1) AS TABLE orders"),
                ("0A000", "CREATE TABLE t (a int UNIQUE)"),
                ("0A000", "CREATE INDEX ON orders (id)")]:
            with self.subTest(statement):
                self.assert_fails(state, statement)

        script = [self.rows(f"SHOW CREATE {kind} {name}")[0][1]
                  for name, kind, _ in self.rows("SHOW OBJECTS")]
        self.rows("DROP SCHEMA store CASCADE; DROP TABLE IF EXISTS orders, missing;"
                  "DROP FUNCTION gross")
        self.assertEqual(self.rows("SHOW OBJECTS"), [])
        self.wait_for(lambda: self.streams() == before
                      and not list((self.cluster / "m0/jobs").iterdir()))
        self.rows(";".join(script))
        self.rows("INSERT INTO store.sales VALUES (3, 10); INSERT INTO orders VALUES (3, 'new')")
        self.assertEqual(self.rows("TABLE notes"), [(20, "new")])

    def test_a_transaction_changes_the_catalog_at_its_commit(self):
        other, before = self.connect(), self.streams()
        create = "BEGIN; CREATE TABLE t (n int); INSERT INTO t VALUES (1)"
        self.rows(create + "; CREATE MATERIALIZED VIEW v AS TABLE t")
        self.assertEqual(self.rows("TABLE t"), [(1,)])
        self.assertEqual(self.rows("TABLE v"), [(1,)])
        self.append("in.csv", "n", "1")
        self.rows(f"CREATE TABLE i (n int) WITH (path = '{self.folder}/in.csv');"
                  "CREATE MATERIALIZED VIEW w AS TABLE i")
        self.assertIn("COMMIT first", self.assert_fails("55000", "TABLE w"))
        self.assert_fails("42P01", "TABLE t", on=other)
        self.rows("ROLLBACK")
        self.rows(create)
        self.rows("CREATE VIEW t AS SELECT 2 AS n", on=other)
        self.assert_fails("42P07", "COMMIT")
        self.assertEqual((self.rows("TABLE t"), self.streams()), ([(2,)], before))

    def test_subscriptions_stay_open_while_other_views_come_and_go(self):
        self.rows("CREATE TABLE t (n int); CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM t;"
                  "INSERT INTO t VALUES (1)")
        self.assertEqual(self.rows("TABLE total"), [(1,)])
        changes = Subscription(self.connect(), "total")
        self.assertEqual(changes.next_commit(), [(1,)])
        self.rows("CREATE MATERIALIZED VIEW other WITH (partitions = 2) AS "
                  "SELECT n, count(*) FROM t GROUP BY n")
        self.await_rows("TABLE other", [(1, 1)])
        self.rows("DROP MATERIALIZED VIEW other")
        self.rows("INSERT INTO t VALUES (2)")
        self.assertEqual(changes.next_commit(), [(3,)])
        self.rows("DROP MATERIALIZED VIEW total")
        with self.assertRaisesRegex(psycopg.Error, "dropped"):
            changes.next_commit()

    def test_the_statements_of_a_job_file_give_its_results(self):
        self.append("orders.csv", "at,customer,total", "2026-03-01 10:00:05,ann,20",
                    "2026-03-01 10:00:40,ann,35", "2026-03-01 10:01:05,bob,7")
        job = """
            CREATE TABLE orders (at timestamp, customer text, total int,
                WATERMARK FOR at AS at - INTERVAL '1' SECOND) WITH (path = '{0}/orders.csv');
            CREATE TABLE spent WITH (connector = 'sqlite', path = '{0}/{1}.db');
            CREATE VIEW windows AS SELECT * FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(at),
                INTERVAL '1' MINUTE));
            INSERT INTO spent SELECT customer, sum(total) / 2 AS half FROM windows
                GROUP BY window_start, window_end, customer"""
        self.finish("--query", "SET dialect = 'postgresql';" + job.format(self.folder, "run"))
        self.rows(job.format(self.folder, "typed"))

        def stored(name):
            try:
                with sqlite3.connect(self.folder / name) as database:
                    return sorted(database.execute("SELECT customer, half FROM spent"))
            except sqlite3.OperationalError:
                return None
        self.assertEqual(stored("run.db"), [("ann", 27), ("bob", 3)])
        self.wait_for(lambda: self.jobs()["spent_sink"].records == 3)
        self.wait_for(lambda: any(stored(one.name) for one in self.folder.glob("typed*.db")))

    def test_a_job_in_trouble_is_reported_while_the_others_run(self):
        self.append("changes.jsonl", '{"op": "c", "after": {"id": 1}}')
        self.rows(f"""
            CREATE TABLE changes (id int PRIMARY KEY)
                WITH (path = '{self.folder}/changes.jsonl', format = 'debezium-json');
            CREATE MATERIALIZED VIEW broken AS TABLE changes;
            CREATE TABLE t (n int); CREATE MATERIALIZED VIEW sound AS TABLE t""")
        self.await_rows("TABLE broken", [(1,)])
        self.append("changes.jsonl", '{"op": "c", "after": {"id": "x"}}')
        self.wait_for(lambda: self.jobs()["broken"].state == "failing")

        def is_refused_or_noticed():
            told = []
            reader = self.connect()
            reader.add_notice_handler(lambda notice: told.append(notice.message_primary))
            try:
                reader.execute("TABLE broken")
            except psycopg.Error as error:
                told.append(str(error))
            reader.close()
            return "cannot apply the change" in str(told)
        self.wait_for(is_refused_or_noticed)
        self.await_rows("SELECT view_name, problem <> '' FROM foreshard.freshness ORDER BY 1",
                        [("broken", True), ("sound", False)])
        self.rows("INSERT INTO t VALUES (1)")
        self.assertEqual(self.rows("TABLE sound"), [(1,)])
        self.endpoint = f"ipc://{self.cluster}/m0/ctl.sock"
        self.wait_for(lambda: "cannot apply the change" in self.ctl("diagnosis").stdout)
        self.assertRegex(self.ctl("diagnosis").stdout, '^job "broken": ')
        self.assertRegex(self.ctl("--job", "sound", "diagnosis").stdout, "^Caught up")
        self.assertRegex(self.ctl("jobs").stdout, r"sound +materialized view +running +m0")
        self.assertEqual([job["name"] for job in self.status()["jobs"]], ["broken", "sound"])
        self.assertIn("there is no job", self.ctl("--job", "t", "status").stderr)
        audit = self.call("history", "--data", self.cluster / "m0", "--kind", "command").stdout
        self.assertRegex(audit, r'create materialized view "+sound')
        self.assertIn("operator (SQL login)", audit)

    def test_only_an_operator_changes_anything(self):
        self.rows("CREATE TABLE t (n int); INSERT INTO t VALUES (7);"
                  "CREATE VIEW half AS SELECT n / 2 AS n FROM t")
        reader = self.connect("foreshard", PASSWORD)
        self.assertEqual(self.rows("TABLE half", on=reader), [(3,)])
        for statement in ("INSERT INTO t VALUES (1)", "DROP VIEW half", "TRUNCATE t",
                          "COPY t FROM STDIN", "BEGIN READ WRITE; CREATE SCHEMA s"):
            self.assertIn("login is read-only", self.assert_fails("25006", statement, on=reader))
        self.assertEqual(self.post("t", '{"n": 1}', login=f"foreshard:{PASSWORD}")[0], 403)
        self.assertEqual(self.rows("TABLE t"), [(7,)])

    def job_status(self, job):
        return json.loads(self.operate("--job", job, "status", "--json"))

    def deploy(self, query, *flags):
        (self.folder / "job.sql").write_text(
            f"CREATE TABLE i WITH (path = '{self.folder}/in.csv');"
            f"CREATE MATERIALIZED VIEW deployed AS {query}")
        self.operate("job.sql", *flags, command="deploy")

    def test_deployments_leave_the_other_jobs_and_the_connections_running(self):
        self.rows("CREATE TABLE t (n int); INSERT INTO t VALUES (7);"
                  "CREATE MATERIALIZED VIEW own AS SELECT n / 2 AS n FROM t")
        changes = self.connect().cursor().stream("SUBSCRIBE own")
        self.assertIn(3, next(changes))
        self.append("in.csv", "n", "3")
        joined = "SELECT * FROM own JOIN deployed USING (n)"
        began = time.monotonic()
        self.deploy("SELECT n FROM i")
        self.await_rows(joined, [(3,)])
        self.await_rows("SELECT state, measured_at > '2020-01-01' FROM foreshard.freshness "
                        "WHERE view_name = 'deployed'", [("running", True)])
        self.assertEqual([job.kind for job in self.jobs().values()],
                         ["deployed job", "materialized view"])
        self.assertIn("deployed job", self.assert_fails("42P07", "DROP VIEW deployed"))
        self.deploy("SELECT n + 1 AS n FROM i", "--reprocess")
        self.operate("job", "repartition", 2)
        self.rows("INSERT INTO t VALUES (8)")
        self.assertIn(4, next(changes))
        self.await_rows(joined, [(4,)])
        elapsed = time.monotonic() - began
        self.assertGreater(self.job_status("own")["partitions"][0]["uptime_seconds"], elapsed - 3)
        self.assertNotIn("restarting", self.read("foreshard-cluster/m0.log"))
        changes.close()

    def test_a_cluster_that_began_with_a_job_gets_an_operator(self):
        self.append("in.csv", "n", "3")
        self.call("stop")
        shutil.rmtree(self.cluster)
        self.append("job.sql", f"CREATE TABLE i WITH (path = '{self.folder}/in.csv');",
                    "CREATE MATERIALIZED VIEW deployed AS SELECT n FROM i")
        self.enterContext(unittest.mock.patch.dict(os.environ, FORESHARD_PG_PASSWORD=""))
        self.printed = self.call("start", "--machines", 1, "--sql", "job.sql",
                                 "--pg-listen", f"127.0.0.1:{self.http_port}").stdout
        self.assertEqual(self.psql("CREATE TABLE t AS SELECT 4 AS n; TABLE t"), "4\n")

    def test_a_replacement_with_the_same_query_keeps_the_job(self):
        create = "CREATE OR REPLACE MATERIALIZED VIEW total {} AS SELECT sum(n) {} FROM t"
        self.rows("CREATE TABLE t (n int); INSERT INTO t VALUES (7);" + create.format("", "")
                  + "; CREATE VIEW reader AS TABLE total")
        notices = []
        self.db.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        self.assertEqual(self.rows("TABLE total"), [(7,)])
        folders = list((self.cluster / "m0/jobs").iterdir())
        self.rows(create.format("WITH (policy = 'fixed:700')", "").replace("SELECT", "select "))
        self.assertIn("keeps its job", notices[-1])
        self.wait_for(lambda: {shard["interval_ms"] for shard in self.job_status("total")["shards"]}
                      == {700})
        self.assertIn("fixed:700", self.rows("SHOW CREATE MATERIALIZED VIEW total")[0][-1])
        self.assert_fails("22023", create.format("WITH (policy = 'often')", ""))
        self.assert_fails("2BP01", create.format("", "+ 1"))
        self.rows("INSERT INTO t VALUES (1)")
        self.assertEqual(self.rows("TABLE reader"), [(8,)])
        self.assertEqual(list((self.cluster / "m0/jobs").iterdir()), folders)
        self.rows("DROP VIEW reader;" + create.format("", "+ 1"))
        self.assertIn("has a new job", notices[-1])
        self.assertEqual(self.rows("TABLE total"), [(9,)])

    def test_a_limit_on_rejected_rows_changes_without_a_new_job(self):
        notices = []
        self.db.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        self.rows("CREATE TABLE t (n int)")
        create = "CREATE OR REPLACE MATERIALIZED VIEW v WITH ({}) AS SELECT sum(n) FROM t"
        self.rows(create.format("shards = 4"))
        for limit, outcome in (5, "has a new job"), (6, "keeps its job"):
            self.rows(create.format(f"shards = 4, max_rejects = {limit}"))
            self.assertIn(outcome, notices[-1])

    def test_a_session_reads_its_writes_through_two_shuffles(self):
        self.rows("CREATE TABLE t (n int); CREATE MATERIALIZED VIEW v WITH (partitions = 3) AS "
                  "SELECT sum(c) FROM (SELECT n % 7, count(*) AS c FROM t GROUP BY 1) AS g")
        notices = []
        self.db.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        for writes in range(1, 11):
            self.rows("INSERT INTO t SELECT generate_series(1, 20)")
            self.assertEqual(self.rows("TABLE v"), [(20 * writes,)], notices)

    def test_a_job_returns_to_an_earlier_version(self):
        create = "CREATE OR REPLACE MATERIALIZED VIEW total {} AS SELECT sum(n) {} FROM t"
        self.rows("CREATE TABLE t (n int); INSERT INTO t VALUES (7)")
        for options, query in [("", ""), ("", ""), ("WITH (policy = 'fixed:700')", ""),
                               ("WITH (partitions = 2)", "+ 1")]:
            self.rows(create.format(options, query))
        self.assertEqual(self.rows("TABLE total"), [(8,)])
        self.rows("ALTER TABLE t RENAME TO u; CREATE TABLE t (n int)")
        self.rows(self.rows("SHOW VERSIONS total")[0][-1])
        self.restart_cluster()
        self.assertEqual(self.rows("TABLE total"), [(7,)])
        versions = json.loads(self.operate("--job", "total", "--json", "job", "versions"))
        self.assertEqual(
            [(one["version"], one["change"], one["partitions"]) for one in versions["versions"]],
            [(1, "created", 1), (2, "other options", 1), (3, "replaced by a new job", 2),
             (4, "replaced by a new job", 1)])
        self.assertIn("CREATE OR REPLACE",
                      self.ctl("--job", "total", "job", "roll-back", 2).stderr)
        self.assert_fails("42809", "SHOW VERSIONS t")

    def test_a_replaced_sink_rewrites_its_destination_only_when_asked_to(self):
        self.rows("CREATE TABLE t (n int); INSERT INTO t SELECT generate_series(1, 20)")

        def in_table():
            with contextlib.closing(sqlite3.connect(self.folder / "out.db", timeout=60)) as db:
                with contextlib.suppress(sqlite3.OperationalError):
                    return sorted(n for n, in db.execute("SELECT n FROM copy"))

        def in_files():
            with contextlib.suppress(FileNotFoundError):
                return sorted(json.loads(line)["n"] for path in self.folder.glob("out.p*.jsonl")
                              for line in path.read_text().splitlines(True) if line[-1] == "\n")
        for read, place in [
                (in_table, f"connector = 'sqlite', path = '{self.folder}/out.db', table = 'copy'"),
                (in_files, f"path = '{self.folder}/out.jsonl'")]:
            create = f"CREATE OR REPLACE SINK {{}} WITH ({place}{{}}) AS SELECT n * {{}} n FROM t"
            self.rows(create.format("s", ", partitions = 2", 1))
            self.wait_for(lambda: read() == list(range(1, 21)))
            self.assertIn("rewrite = true", self.assert_fails("42000", create.format("s", "", 2)))
            self.assertIn('sink "s" writes there', self.assert_fails(
                "42000", create.format("other", ", rewrite = true", 2)))
            for factor, count in (2, 1), (3, 3):
                self.rows(create.format("s", f", rewrite = true, partitions = {count}", factor))
                self.wait_for(lambda: read() == [n * factor for n in range(1, 21)])
            self.rows("DROP SINK s;" + create.format("other", ", rewrite = true", 4))
            self.wait_for(lambda: read() == [n * 4 for n in range(1, 21)])
            if read is in_table:
                self.rows("DROP SINK other")
        self.restart_cluster()
        self.rows("INSERT INTO t VALUES (21)")
        self.wait_for(lambda: in_files() == [n * 4 for n in range(1, 22)])


class Databases(CatalogTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls, "wal_level=logical")

    def test_a_secret_is_used_and_never_shown_and_slots_are_dropped(self):
        database = self.enterContext(psycopg.connect(self.postgres.conninfo, autocommit=True))
        database.execute("CREATE USER app SUPERUSER PASSWORD 'hunter2';"
                         "CREATE TABLE items (id int PRIMARY KEY, price int);"
                         "INSERT INTO items VALUES (1, 5)")
        url = f"url = 'postgres://app@127.0.0.1:{self.postgres.port}/postgres'"
        self.assertIn("CREATE SECRET", self.assert_fails(
            "22023", f"CREATE TABLE t WITH (connector = 'postgres', {url}, password = 'hunter2')"))
        self.rows(f"""
            CREATE SECRET login AS 'hunter2';
            CREATE TABLE items WITH (connector = 'postgres-cdc', {url}, password = SECRET login);
            ALTER TABLE items RENAME TO prices;
            CREATE TABLE sales (item int, pieces int);
            CREATE MATERIALIZED VIEW revenue AS SELECT item, sum(pieces * price) AS amount
                FROM sales JOIN prices ON item = id GROUP BY item;
            CREATE SINK report FROM revenue
                WITH (connector = 'postgres', {url}, password = SECRET login);
            INSERT INTO sales VALUES (1, 2)""")
        self.await_rows("TABLE revenue", [(1, 10)])
        database.execute("UPDATE items SET price = 6")
        self.wait_for(lambda: self.rows("SELECT to_regclass('report')", on=database) != [(None,)]
                      and self.rows("SELECT item, amount FROM report", on=database) == [(1, 12)])
        self.assert_fails("0A000", "CREATE TABLE t WITH (path = SECRET login)")
        self.assert_fails("2BP01", "TRUNCATE sales")
        shown = [self.rows(f"SHOW CREATE {kind} {name}")
                 for name, kind, _ in self.rows("SHOW OBJECTS")]
        for command in ("status", "events"):
            shown.append(self.operate("--job", "report", "--partition", 0, "--json", command))
        self.assertIn("password = SECRET login", str(shown))
        self.assertNotIn("hunter2", str(shown) + self.read("foreshard-cluster/m0.log"))

        slots = "SELECT count(*) FROM pg_replication_slots"
        self.assertEqual(self.rows(slots, on=database), [(2,)])
        self.rows("DROP SECRET login CASCADE")
        self.wait_for(lambda: self.rows(slots, on=database) == [(0,)])
        self.assertEqual(self.rows("TABLE sales"), [(1, 2)])


if __name__ == "__main__":
    unittest.main()
