"""A view follows its table through migrations, restores and failovers, or the job says why not.

FORESHARD_SEEDS=A..B selects the random sequences, and FORESHARD_POSTGRES the server's bin folder.
"""
import copy
import os
import random
import re
import shlex
import shutil
import signal
import subprocess
import unittest

from postgres_source import PostgresSourceTest

FIRST, LAST = map(int, os.environ.get("FORESHARD_SEEDS", "1..2").split(".."))
COMMAND = r"`foreshard (pg-slots recopy --[^`]*)`"


class Migrations(PostgresSourceTest):
    def test_ordinary_migrations_need_no_copy(self):
        self.sql("""CREATE TYPE mood AS ENUM ('a'); ALTER TABLE t ADD m mood DEFAULT 'a',
            ADD s varchar(3) DEFAULT 'x', ADD d numeric(5, 2) DEFAULT 1.5""")
        self.sql("VACUUM FULL t")  # the first rewrite also alters columns added with a default
        self.define("SELECT id, m, s, d FROM t")
        self.assert_caught_up()
        for change in ("ALTER TABLE t ALTER s TYPE text, ALTER d TYPE numeric(9, 2), DROP v",
                       "ALTER TABLE t ALTER d SET NOT NULL; GRANT SELECT (s) ON t TO PUBLIC",
                       "ALTER TYPE mood ADD VALUE 'b'", "UPDATE t SET m = 'b' WHERE id = 1"):
            self.sql("UPDATE t SET d = d + 1", change)
        self.assert_caught_up()
        self.sql("ALTER TABLE t RENAME TO u", "VACUUM FULL u", "DELETE FROM u WHERE id = 2")
        self.query = "SELECT id, m, s, d FROM u"
        self.assert_caught_up()
        self.define("SELECT id, m, s, d FROM t", options=", table = 'u'")
        self.assert_refused("--adopt-source")
        self.query = "SELECT id, m, s, d FROM u"
        self.assert_caught_up("--adopt-source")
        self.assert_caught_up()
        self.assertEqual(self.events("t"), 1)

    def test_undeclared_columns_are_neither_stored_nor_need_privileges(self):
        self.sql("""ALTER TABLE t ADD note text DEFAULT 'private'; CREATE PUBLICATION p FOR TABLE t;
            CREATE USER reader REPLICATION PASSWORD 'x'; GRANT SELECT (id, v) ON t TO reader""")
        self.define(self.query, "t (id INT PRIMARY KEY, v INT)",
                    options=", user = 'reader', password = 'x', publication = 'p'")
        self.assertIn("created replication slot", self.finish(*self.job).stderr)
        self.sql("GRANT SELECT ON t TO reader; INSERT INTO t VALUES (3, 3)")
        self.assert_caught_up()
        self.assertNotIn("private", self.call("rebuild", "--data", "data").stdout)

    def test_a_failed_start_leaves_nothing_on_the_server(self):
        self.sql("ALTER TABLE t ADD s text DEFAULT 'word'")
        self.define("SELECT s FROM t", "t (id INT PRIMARY KEY, s INT)")
        self.assert_refused("not a valid")
        self.assertEqual(self.db.slot("1") + self.sql("TABLE pg_publication"), "")

    def test_generated_columns_and_new_partitions_do_not_block_updates(self):
        self.sql("""ALTER TABLE t ADD g int GENERATED ALWAYS AS (v) STORED, REPLICA IDENTITY FULL;
            CREATE TABLE p (v int) PARTITION BY LIST (v); ALTER TABLE p REPLICA IDENTITY FULL""")
        self.define("SELECT v FROM t UNION ALL SELECT v FROM p", "t", "p")
        self.assert_caught_up()
        self.sql("CREATE TABLE q PARTITION OF p DEFAULT; INSERT INTO p VALUES (1)",
                 "UPDATE p SET v = 5; UPDATE t SET v = 6")
        self.assert_refused("ALTER TABLE public.q REPLICA IDENTITY FULL")
        for change in "ALTER TABLE q REPLICA IDENTITY FULL", "UPDATE p SET v = 7":
            self.sql(change)
            self.assert_caught_up()


class Schema:
    """Draws the transactions of one migration, and remembers the names that result."""

    def __init__(self):
        self.names = {"a": "a", "p": "p"}
        self.columns = {"a": "v", "p": "v"}
        self.labels = ["first", "second"]
        self.parts = [0]

    def query(self):
        return " UNION ALL ".join(f"SELECT '{key}' AS t, id, {self.columns[key]}, m, s FROM {name}"
                                  for key, name in self.names.items())

    def writes(self, draw):
        return "".join(f"""
            INSERT INTO {name} (id, k, {self.columns[key]}, m) SELECT nextval('ids'),
                {draw.choice(self.parts)}, n, '{draw.choice(self.labels)}'
                FROM generate_series(1, 4) n;
            UPDATE {name} SET {self.columns[key]} = {draw.randrange(99)}, id = -id
                WHERE id % 3 = {draw.randrange(3)};
            DELETE FROM {name} WHERE abs(id) % 7 = {draw.randrange(7)};"""
                       for key, name in self.names.items())

    def migration(self, draw, n):
        key, kind = draw.choice("ap"), draw.randrange(11)
        table, column, parent = self.names[key], self.columns[key], self.names["p"]
        if kind == 0:
            self.names[key] = f"t{n}"
            return [f"ALTER TABLE {table} RENAME TO t{n}"]
        if kind == 1:
            self.columns[key] = f"v{n}"
            return [f"ALTER TABLE {table} RENAME {column} TO v{n}"]
        if kind in (2, 3):
            action = "ADD VALUE" if kind == 2 else f"RENAME VALUE '{self.labels.pop()}' TO"
            self.labels.append(f"l{n}")
            return [f"ALTER TYPE mood {action} 'l{n}'"]
        if kind == 4:
            self.parts.append(n)
            return [f"CREATE TABLE p{n} PARTITION OF {parent} FOR VALUES IN ({n})"]
        if kind == 5:
            self.parts.append(n)
            return [f"CREATE UNLOGGED TABLE p{n} (LIKE {parent}); INSERT INTO p{n} (id, k) "
                    f"VALUES (nextval('ids'), {n}); ALTER TABLE p{n} SET LOGGED",
                    f"ALTER TABLE {parent} ATTACH PARTITION p{n} FOR VALUES IN ({n})"]
        if kind == 6 and len(self.parts) > 1:
            action = draw.choice(["DROP TABLE", f"ALTER TABLE {parent} DETACH PARTITION"])
            return [f"{action} p{self.parts.pop()}"]
        return [draw.choice([
            f"TRUNCATE {table}", f"TRUNCATE p{draw.choice(self.parts)}", f"VACUUM FULL {table}",
            f"ALTER TABLE {table} ALTER {column} TYPE bigint USING {column} + {draw.randrange(2)}",
            f"ALTER TABLE {table} ALTER s TYPE varchar({10 + n}), ALTER s SET DEFAULT '{n}'",
            f"ALTER TABLE {table} DROP IF EXISTS unused, ADD c{n} int DEFAULT 1",
            f"GRANT SELECT ({column}) ON {table} TO PUBLIC",
            "ALTER TABLE p0 SET UNLOGGED; UPDATE p0 SET s = id; ALTER TABLE p0 SET LOGGED"])]


class RandomSequences(PostgresSourceTest):
    def copy_files(self, source, target, promotes=False):
        self.server.process.send_signal(signal.SIGQUIT)
        self.server.process.wait()
        shutil.rmtree(target, ignore_errors=True)
        subprocess.run(["cp", "-a", source, target], check=True)
        if promotes:
            (target / "standby.signal").touch()
        self.server.start()
        if promotes:
            self.sql("SELECT pg_promote()")

    def restore(self, draw, schema):
        """Returns the schema of the backup. The job has read changes that the backup lacks."""
        self.copy_files(self.server.folder, self.folder / "backup")
        saved = copy.deepcopy(schema)
        self.sql(*schema.migration(draw, 900), schema.writes(draw))
        self.finish(*self.job)
        self.copy_files(self.folder / "backup", self.server.folder, draw.random() < 0.5)
        self.sql(saved.writes(draw), "CREATE TABLE filler AS SELECT generate_series(1, 30000)")
        done = self.finish(*self.job, code=None)
        if done.returncode != 0:
            self.assertEqual(done.returncode, 3, done.stderr)
            self.call(*shlex.split(re.search(COMMAND, done.stderr)[1]))
        return saved

    def run_sequence(self, seed):
        draw, schema = random.Random(seed), Schema()
        self.sql("""CREATE SEQUENCE ids; CREATE TYPE mood AS ENUM ('first', 'second');
            CREATE TABLE a (id int, k int, unused int, v int, m mood, s varchar(9),
                PRIMARY KEY (id, k));
            CREATE TABLE p (LIKE a INCLUDING ALL) PARTITION BY LIST (k);
            CREATE TABLE p0 PARTITION OF p FOR VALUES IN (0)""", schema.writes(draw))
        self.define(schema.query(), "a", "p")
        self.assert_caught_up()
        for turn, mode in enumerate(draw.sample(["stopped", "stopped", "running", "restored"], 4)):
            if mode == "restored":
                schema = self.restore(draw, schema)
            if mode == "running":
                engine = self.start(*self.job)
                self.source(lambda now: [one["state"] for one in now["parts"]] == ["streaming"])
            for step in range(draw.randint(1, 5)):
                self.sql(schema.writes(draw), *schema.migration(draw, 10 * turn + step + 1))
            self.query = schema.query()
            if mode == "running":
                self.wait_for_view()
                self.assertIsNone(engine.poll())
                engine.kill()
                engine.wait()
            self.assert_caught_up()
        self.call("pg-slots", "drop", "--url", self.db.url, "--slot", self.db.slot("slot_name"))
        self.server.sql(f"DROP DATABASE {self.db.name}")


for number in range(FIRST, LAST + 1):
    setattr(RandomSequences, f"test_seed_{number}", lambda self, n=number: self.run_sequence(n))

if __name__ == "__main__":
    unittest.main()
