"""Values that clients write and read, compared with PostgreSQL, and their way through a backup."""
import json
import shutil
import stat
import subprocess
import unittest
import urllib.request

import psycopg
from catalog_cluster import CatalogTest
from postgres import BIN
from postgres_source import Database, logical_server

TIMES = ["2026-07-01 10:00:00", "2026/07/01 10:00", "2026-7-1 9:05:03.25", "2026-07-01T10:00:00Z",
         "2026-10-25 02:30:00", "2026-03-29 02:30:00", "2026-03-01 +01", "2026-03-01", "20260301",
         "20260301T101500", "07/04/2026 1:30 PM", "July 4, 2026 12:10 am", "04-Jul-2026", "epoch",
         "Sat, 04 Jul 2026 10:00:00 EST", "2026-07-01 10:00 Asia/Tokyo", "2026-07-01 10:00 UTC+2",
         "2026-07-01 23:59:59.9999996-0930", "1850-01-01 00:00:00+00:53:28", "2026-02-28 24:00",
         " 2026-07-01 10:00:00.120 CEST ", "2026-02-30", "2026-07-01 25:00", "soon", ""]
INPUTS = {
    "smallint": ["7", " +7 ", "-32768", "32768", "1.5", "x", ""],
    "bigint": ["9223372036854775807", "9223372036854775808"],
    "real": ["1.1", "1e6", "123456", "1e-5", "1e39", "1e-50"],
    "float8": ["0.1", "1e15", "123456789012345", "1e-5", "1e400", "1e-400"],
    "numeric(5, 2)": ["1.005", "-7", "999.995", "1e2", "x"],
    "numeric": ["0." + "123456789" * 12, "1e30"],
    "boolean": ["t", " NO ", "maybe"],
    "varchar(3)": ["abc", "ab    ", "abcd", "äöü", ""],
    "char(3)": ["a", "abcd"],
    "uuid": ["{A0EEBC999C0B4EF8BB6D6BB9BD380A11}", "a0ee"],
    "bytea": ["\\x00ff", "a\\\\b\\001", "\\xf"],
    "timestamptz": TIMES,
    "timestamp": TIMES,
    "timestamptz(0)": ["2026-07-01 10:00:00.5"],
    "date": TIMES,
    "time": ["10:00", "9:05:03.250", "10:00:00+01", "10:00:00 -05:30", "1:30 pm", "24:00",
             "2026-03-01 10:00", "25:00", "2026-03-01"],
    "interval": ["30 hours", "1 day 30:00:00.5", "1 day -2 hours", "-1 day +02:00", "-13 months",
                 "1.5 days", "2 weeks", "P1Y2M3DT40H", "0", "-0.25 seconds", "long"],
    "jsonb": ['{"b": [1, null], "a": "x"}', '"text"', "{"],
    "int[]": ["{1,NULL,Null}", '{ 1 , "2" }', "{}", "{{1,2},{3,4}}", "{1.5}", "{1,x}", "{1,{2}}",
              "{{1},{2,3}}", "{3000000000}", "7", "{1"],
    "text[]": [r'{a\,b,"c\"d", e f ,"NULL",nuLL,1.50,""}', "{a}b"],
    "varchar(2)[]": ["{ab}", "{abc}"],
    "numeric(3, 1)[]": ["{1.25,2}", "{100}"],
    "boolean[]": ["{yes,f}", "{2}"],
    "uuid[]": ["{A0EEBC999C0B4EF8BB6D6BB9BD380A11}", "{a}"],
    "date[]": ["{2026/03/01}", "{2026-02-30}", "{45293}"],
    "timestamptz[]": ['{"2026-10-25 02:30","2026-03-01 10:00:00.5-05"}', "{x}"],
    "timestamp[]": ['{"2026-03-01 10:00-05"}'],
    "interval[]": ['{"30 hours","1 month"}'],
    "jsonb[]": [r'{"{\"b\":1,\"a\":2}",7}', "{x}"],
}
EXPRESSIONS = """timestamp '2026-05-04 08:00:01.25'; time '08:00:01.100'; interval '30 hours'
    interval '1 day -2 hours'; interval '1 year 30 hours'; -interval '1 day 2 hours'
    2 * interval '20 hours'; timestamp '2026-05-04' - timestamp '2026-05-01 12:00'
    extract(hour FROM interval '30 hours'); 1e20::float8; ROW(8, 'pear'); ROW(n, s, '', NULL)::text
    ROW(at, ARRAY[1, 2], ROW(true, 'a"b'), i); ARRAY[ROW(n, s)]; t; t::text; row_to_json(t)
    json_build_object('a', n, 'b', json_build_array(s, i)); to_json(ARRAY[n, 2]); to_jsonb(i)
    i::text; i + i; i * 1.5; -i; i + interval '40 hours'; at + i; extract(day FROM i)
    extract(hour FROM i); justify_hours(i); date_trunc('hour', i); to_char(i, 'DD HH24')
    sum(i); avg(i); max(i); json_agg(n ORDER BY n); json_agg(t ORDER BY n); json_agg(at ORDER BY n)
    jsonb_agg(jsonb_build_object('n', n) ORDER BY n); json_object_agg(s, n ORDER BY n)
    json_agg(ARRAY[n] ORDER BY n); jsonb_agg(t ORDER BY n) -> 0; json_agg(n) FILTER (WHERE n > 9)"""
COPIES = [
    ("(FORMAT csv, HEADER)", b'a,b\r1,"x\ry"\r2,z\r'),
    ("", b"1\tx\r2\ty\r\\.\r"),
    ("(FORMAT csv)", b"1,x\n2,y\rz\n"),
    ("(FORMAT csv)", b"1,x\r2,y\n"),
    ("(FORMAT 'csv', HEADER false, QUOTE '\"', ESCAPE '\"', ENCODING 'UTF8', FREEZE off)", b"1,x"),
    ("(FORMAT csv, QUOTE '''', ESCAPE E'\\\\', DELIMITER E'\\t')", b"1\t'a\\'b\\\\c\\d'\n"),
    ("(FORMAT csv, FORCE_NULL (a), FORCE_NOT_NULL (b))", b'"",\n'),
    ("(FORMAT csv, HEADER match)", b"a,b\n1,x\n"),
    ("(FORMAT csv, HEADER match)", b"b,a\n1,x\n"),
    ("(ENCODING 'latin1', NULL 'none')", b"none\tcaf\xe9\n"),
    ("WITH DELIMITER AS ';' NULL AS '-' CSV HEADER FORCE NOT NULL b", b"a;b\n-;-\n"),
    ("(FORMAT csv, FORMAT text)", b"1,x\n"),
    ("(QUOTE '\"')", b"1\tx\n"),
]


def literal(text):
    return "'" + text.replace("'", "''") + "'"


class Values(CatalogTest):
    @classmethod
    def setUpClass(cls):
        cls.postgres = logical_server(cls)

    def setUp(self):
        super().setUp()
        self.oracle = self.enterContext(psycopg.connect(self.postgres.conninfo, autocommit=True))
        self.oracle.execute("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        self.on_both("SET TIME ZONE 'Europe/Berlin'")

    def on_both(self, script):
        for connection in (self.oracle, self.db):
            for statement in script.split(";"):
                connection.execute(statement)

    @staticmethod
    def outcome(connection, statement, data=None):
        """The types and texts of the result, or the class of the error."""
        try:
            if data is not None:
                with connection.cursor().copy(statement) as copy:
                    copy.write(data)
                return "copied"
            result = connection.execute(statement).pgresult
        except psycopg.Error as error:
            return error.sqlstate[:2]
        columns = range(result.nfields)
        return ([result.ftype(i) for i in columns],
                [[result.get_value(row, i) for i in columns] for row in range(result.ntuples)])

    def assert_same(self, statement, data=None, with_types=True):
        ours, theirs = (self.outcome(one, statement, data) for one in (self.db, self.oracle))
        with self.subTest(statement, data=data):
            start = 0 if with_types or isinstance(theirs, str) else 1
            self.assertEqual(ours[start:], theirs[start:])

    def test_every_way_in_gives_postgresqls_value_which_can_be_found(self):
        columns = ", ".join(f"c{i} {kind}" for i, kind in enumerate(INPUTS))
        self.on_both(f"CREATE TABLE plain (n int, {columns});"
                     f"CREATE TABLE keyed (n int PRIMARY KEY, {columns})")
        cases = [(f"c{i}", kind, text) for i, kind in enumerate(INPUTS) for text in INPUTS[kind]]
        for n, (column, kind, text) in enumerate(cases):
            line = f"{n}\t" + text.replace("\\", "\\\\") + "\n"
            self.assert_same(f"COPY plain (n, {column}) FROM STDIN", line)
            self.assert_same(f"INSERT INTO keyed (n, {column}) VALUES ({n}, {literal(text)})")
            self.assert_same(f"SELECT {column} FROM plain WHERE n = {n}", with_types=False)
            if self.rows(f"SELECT 1 FROM keyed WHERE n = {n}", on=self.oracle):
                self.assert_same(f"SELECT n FROM keyed WHERE {column} = {literal(text)} ORDER BY n")
                self.assert_same(f"SELECT {literal(text)}::{kind}", with_types=False)
            self.assert_same(f"UPDATE keyed SET {column} = {literal(text)} WHERE n = 0")
        for table in ("plain", "keyed"):
            self.on_both(f"CREATE MATERIALIZED VIEW of_{table} AS TABLE {table}")
            for i in range(len(INPUTS)):
                for name in (table, f"of_{table}"):
                    self.assert_same(f"SELECT n, c{i} FROM {name} WHERE c{i} IS NOT NULL "
                                     "ORDER BY n", with_types=False)
        self.on_both("CREATE TABLE texts (s text)")
        self.on_both("INSERT INTO texts VALUES " + ", ".join(f"({literal(s)})" for s in TIMES[:-4]))
        self.assert_same("SELECT s::timestamptz, s::timestamp, s::date FROM texts ORDER BY 1, 2, 3")

    def test_clients_get_postgresqls_texts_and_types(self):
        self.on_both("""CREATE TABLE t (n int, s text, at timestamptz, i interval);
            INSERT INTO t VALUES (1, 'a, "b"', '2026-03-28 12:00:00.5', '1 day 30 hours'),
                (2, 'c', NULL, interval '-25 hours')""")
        for expression in EXPRESSIONS.replace("\n", ";").split(";"):
            order = "" if any(f in expression for f in ("agg(", "sum(", "avg(", "max(")) else "n"
            self.assert_same(f"SELECT {expression} FROM t" + (order and " ORDER BY n"),
                             with_types=expression != " t")  # a table has no type of its own
        query = "SELECT ROW(n, s, NULL::int), i, interval '30 hours' FROM t ORDER BY n"
        self.assertEqual(*(one.cursor(binary=True).execute(query).fetchall()
                           for one in (self.db, self.oracle)))
        self.on_both("CREATE MATERIALIZED VIEW v AS SELECT jsonb_agg(s ORDER BY n), sum(i) FROM t")
        self.assert_same("TABLE v")

    def test_keys_and_definitions_decide_what_is_stored(self):
        self.on_both("""CREATE TABLE terms (length interval PRIMARY KEY, n int);
            INSERT INTO terms VALUES ('1 month', 1), ('24 hours', 2)""")
        self.rows("CREATE MATERIALIZED VIEW of_terms AS TABLE terms")
        for statement in ["INSERT INTO terms VALUES ('30 days', 3)",
                          "INSERT INTO terms VALUES ('1 day', 4) ON CONFLICT (length) "
                          "DO UPDATE SET n = EXCLUDED.n",
                          "UPDATE terms SET length = '720 hours' WHERE length = '30 days'",
                          "TABLE terms ORDER BY n"]:
            self.assert_same(statement)
        self.assertEqual(self.outcome(self.db, "TABLE of_terms ORDER BY n"),
                         self.outcome(self.oracle, "TABLE terms ORDER BY n"))
        self.rows("CREATE TABLE taps (at timestamptz, j jsonb, WATERMARK FOR at AS at)")
        self.assert_fails("23502", "INSERT INTO taps (j) VALUES ('1')")
        self.assert_fails("22P02", "INSERT INTO taps VALUES (now(), 'null')")
        self.assertIn("in the future", self.assert_fails(
            "22003", "INSERT INTO taps VALUES (now(), '1'), (now() + interval '25 hours', '2')"))
        self.assertEqual(self.outcome(self.db, "COPY taps FROM STDIN", b"9026-03-01\t3\n"), "22")
        self.rows("INSERT INTO taps VALUES (now() + interval '23 hours', '4')")
        self.assertEqual(self.rows("SELECT j FROM taps"), [(4,)])

        self.on_both("""CREATE TABLE sales (n int, at timestamptz DEFAULT '2026-03-02 00:00');
            CREATE VIEW campaign AS SELECT n, '2026-03-02' AS label, at::date >= '2026-03-02' AS d
                FROM sales WHERE at >= '2026-03-02' AND at <> ALL ('{2026-03-03}');
            SET TIME ZONE 'Asia/Tokyo'; INSERT INTO sales (n) VALUES (1);
            INSERT INTO sales VALUES (2, '2026-03-01 22:00Z'), (3, '2026-03-02 23:00Z')""")
        self.assert_same("TABLE sales ORDER BY n")
        self.assert_same("TABLE campaign ORDER BY n")

        self.on_both("CREATE TABLE t (a int, b text)")
        for options, data in COPIES:
            ours, theirs = (self.outcome(one, f"COPY t FROM STDIN {options}", data)
                            for one in (self.db, self.oracle))
            self.assertEqual(ours == "copied", theirs == "copied", (options, data, ours))
        self.assertEqual(self.outcome(self.db, "COPY t FROM STDIN", b"1\tx\n\\.\n2\ty\n"), "22")
        self.assert_same('TABLE t ORDER BY a, b COLLATE "C"')
        with self.db.cursor().copy("COPY t TO STDOUT (FORMAT csv, HEADER off, NULL '')") as copy:
            self.assertIn(b"2,z\n", [bytes(line) for line in copy])
        request = urllib.request.Request(
            f"http://127.0.0.1:{self.http_port}/tables/t", b"a,b\r7,d\xe9j\xe0\r",
            {"Content-Type": 'text/csv; charset="ISO-8859-1"', "Content-Encoding": "identity",
             "Authorization": self.authorization()})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as reply:
            self.assertEqual(json.load(reply), {"rows": 1})
        self.assertEqual(self.rows("SELECT b FROM t WHERE a = 7"), [("déjà",)])
        self.assertEqual(self.post("t", "a\n1\n", "text/csv; charset=utf-16")[0], 415)

    def restore(self, script, *variables):
        """In a client with unusual settings."""
        return subprocess.run(
            [BIN / "psql", "-Xq", "-h", "127.0.0.1", "-p", self.port, "-U", "operator", "-f",
             self.folder / script, *(f"--set={one}" for one in ("AUTOCOMMIT=off", *variables))],
            env={"PGPASSWORD": self.password, "PGTZ": "America/New_York",
                 "PGCLIENTENCODING": "LATIN1", "PGOPTIONS": "-c search_path=nowhere"},
            capture_output=True, text=True, timeout=120)

    def replace_cluster(self):
        (self.folder / "saved").mkdir(0o755)
        self.call("backup", "--data", self.cluster / "m0", "--to", "saved")
        self.call("stop")
        shutil.rmtree(self.cluster)
        self.start_cluster()

    def test_a_restore_gives_the_same_rows_whatever_the_clients_settings(self):
        script = """CREATE SECRET "pw-a" AS 'one'; CREATE SECRET pw_a AS 'two';
            CREATE TABLE rates (c text PRIMARY KEY, rate int, at timestamptz, i interval,
                WATERMARK FOR at AS at);
            CREATE TABLE paid (pw_a int, c text, at timestamptz, WATERMARK FOR at AS at);
            CREATE VIEW late AS SELECT (ARRAY[7, 8])[1:pw_a] FROM paid
                WHERE at > '2026-03-01 11:00';
            CREATE MATERIALIZED VIEW worth AS SELECT pw_a, rate, p.at::date FROM paid p
                LEFT JOIN rates FOR SYSTEM_TIME AS OF p.at r ON r.c = p.c;
            CREATE SINK copied FROM paid WITH (path = 'copied.jsonl', rewrite = true);
            INSERT INTO rates VALUES ('€', 1, '2026-02-01', '30 hours'),
                ('x', 5, '2026-02-01', '0');
            UPDATE rates SET rate = 2, at = '2026-03-01 11:00' WHERE c = '€';
            DELETE FROM rates WHERE c = 'x';
            UPDATE rates SET rate = 3, at = '2026-03-09';
            INSERT INTO paid VALUES (1, '€', '2026-03-01 00:30'), (2, '€', '2026-03-01 12:00');
            INSERT INTO paid VALUES (3, '€', '2026-03-10');
            SET TIME ZONE 'UTC';
            CREATE MATERIALIZED VIEW days AS SELECT at::date, count(*) FROM paid GROUP BY 1"""
        for statement in script.split(";"):
            self.rows(statement)
        self.assertIn('sink "copied" writes there', self.assert_fails(
            "22000", "CREATE SINK again FROM rates WITH (path = './copied.jsonl')"))
        rates = "SELECT rate FROM worth WHERE pw_a < 3 ORDER BY pw_a"
        self.await_rows(rates, [(1,), (2,)])
        queries = [f"TABLE {name} ORDER BY 1" for name in ("rates", "paid", "late", "days")]
        queries.append("SELECT * FROM worth WHERE pw_a < 3 ORDER BY 1")
        before = [self.outcome(self.db, query) for query in queries]
        self.wait_for(lambda: "".join(map(self.read, self.folder.glob("copied*.jsonl"))))

        self.replace_cluster()

        for script in ("catalog.sql", "sinks.sql"):
            self.assertEqual(stat.S_IMODE((self.folder / "saved" / script).stat().st_mode), 0o600)
        self.assertNotEqual(self.restore("saved/catalog.sql", "pw_a=two").returncode, 0)
        done = self.restore("saved/catalog.sql", "pw_a=two", "pw_a_2=one")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_rows(rates, [(1,), (2,)])
        self.assertEqual([self.outcome(self.db, query) for query in queries], before)
        self.assertIn("rewrite = true", self.restore("saved/sinks.sql").stderr)

    def test_a_restored_view_replaces_its_replication_slot(self):
        shop = Database(self, self.postgres)
        shop.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)")
        self.rows(shop.tables("t") + "CREATE MATERIALIZED VIEW v AS TABLE t")
        self.await_rows("TABLE v", [(1,)])
        old = shop.slot("slot_name")

        self.replace_cluster()
        shop.sql("INSERT INTO t VALUES (2)")
        done = self.restore("saved/catalog.sql")

        self.assertEqual(done.returncode, 0, done.stderr)
        self.await_rows("TABLE v ORDER BY 1", [(1,), (2,)])
        self.assertEqual(shop.slot(f"count(*), bool_or(slot_name = '{old}')"), "1|f")

    def test_a_batch_counts_once_if_it_is_repeated_after_a_restore(self):
        self.rows("CREATE TABLE plain (n int); CREATE TABLE keyed (n int PRIMARY KEY)")
        batches = [(table, f'[{{"n": {n}}}, {{"n": {n + 1}}}]', str(n))
                   for table in ("plain", "keyed") for n in (1, 3)]
        for table, body, key in batches:
            self.post(table, body, Idempotency_Key=key)
        self.rows("DELETE FROM keyed WHERE n < 4")

        self.replace_cluster()
        self.assertEqual(self.restore("saved/catalog.sql").returncode, 0)

        for table, body, key in batches:
            self.assertEqual(self.post(table, body, Idempotency_Key=key), (200, {"rows": 2}))
        self.assertEqual(self.rows("TABLE plain ORDER BY 1"), [(1,), (2,), (3,), (4,)])
        self.assertEqual(self.rows("TABLE keyed"), [(4,)])


if __name__ == "__main__":
    unittest.main()
