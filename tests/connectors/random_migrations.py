"""Seeded sequences of writes, migrations, restores and failovers, for any way to run a job.

FORESHARD_SEEDS=A..B selects the sequences, and FORESHARD_POSTGRES the server's bin folder.
"""
import copy
import os
import random
import re
import shlex
import shutil
import signal
import subprocess

RECOPY = r"`foreshard (pg-slots recopy --[^`]*)`"
# The job's plan cannot hold the values after these, so the job must stop and name --reprocess.
TYPE_CHANGES = ("ALTER TABLE a ALTER d TYPE numeric(9, 4); UPDATE a SET d = d + 0.0001",
                "ALTER TABLE p ALTER d TYPE numeric; UPDATE p SET d = d + 0.001",
                "ALTER TABLE a ALTER f TYPE numeric",
                "ALTER TABLE a DROP CONSTRAINT a_pkey, ADD PRIMARY KEY (id)")


class Schema:
    """Draws the transactions of one migration, and remembers the names that result."""

    def __init__(self):
        self.names = {"a": "a", "p": "p"}
        self.columns = {"a": "v", "p": "v"}
        self.labels = ["first", "second"]
        self.parts = [0]

    def query(self):
        return " UNION ALL ".join(
            f"SELECT '{key}' AS t, id, {self.columns[key]}, m, s, d::float8 AS d, f::float8 AS f "
            f"FROM {name}" for key, name in self.names.items())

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
            f"ALTER TABLE {table} ALTER d TYPE numeric({10 + n}, 4)",
            f"GRANT SELECT ({column}) ON {table} TO PUBLIC",
            "ALTER TABLE p0 SET UNLOGGED; UPDATE p0 SET s = id; ALTER TABLE p0 SET LOGGED"])]


class RandomMigrations:
    """For a test with a `server` and a `db`. Its methods run the job `self.sql_text`:

    start_job()     returns while the job runs
    stop_job(draw)
    await_view()    waits until the view equals `self.query`, or returns why the job has stopped
    catch_up()      the same for a stopped job, which is stopped again afterwards
    reprocess()     follows the advice to use --reprocess
    """

    def __init_subclass__(cls, seeds):
        super().__init_subclass__()
        first, last = map(int, os.environ.get("FORESHARD_SEEDS", seeds).split(".."))
        for number in range(first, last + 1):
            setattr(cls, f"test_seed_{number}", lambda self, n=number: self.run_sequence(n))

    def copy_files(self, source, target, promotes=False):
        self.server.process.send_signal(signal.SIGQUIT)
        self.server.process.wait()
        shutil.rmtree(target, ignore_errors=True)
        subprocess.run(["cp", "-a", source, target], check=True)
        if promotes:
            (target / "standby.signal").touch()
        self.server.start()
        if promotes:
            self.db.sql("SELECT pg_promote()")

    def migrate(self, draw, schema, first):
        for step in range(draw.randint(1, 5)):
            self.db.sql(schema.writes(draw), *schema.migration(draw, first + step))
        self.query = schema.query()

    def restore(self, draw, schema):
        """Returns the schema of the backup. The job has read changes that the backup lacks."""
        self.copy_files(self.server.folder, self.folder / "backup")
        saved, keeps_running = copy.deepcopy(schema), draw.random() < 0.5
        self.migrate(draw, schema, 900)
        self.start_job()
        self.assertIsNone(self.await_view())
        if not keeps_running:
            self.stop_job(draw)
        self.copy_files(self.folder / "backup", self.server.folder, draw.random() < 0.5)
        self.db.sql(saved.writes(draw), "CREATE TABLE filler AS SELECT generate_series(1, 30000)")
        self.query = saved.query()
        if not keeps_running:
            self.start_job()
        if cause := self.await_view():
            self.assertRegex(cause, RECOPY)
            self.call(*shlex.split(re.search(RECOPY, cause)[1]))
        self.stop_job(draw)
        return saved

    def create_tables(self, draw):
        schema = Schema()
        self.db.sql("""CREATE SEQUENCE ids; CREATE TYPE mood AS ENUM ('first', 'second');
            CREATE TABLE a (id int, k int, unused int, v int, m mood, s varchar(9),
                d numeric(5, 2) DEFAULT 1.25, f float8 DEFAULT 0.5, PRIMARY KEY (id, k));
            CREATE TABLE p (LIKE a INCLUDING ALL) PARTITION BY LIST (k);
            CREATE TABLE p0 PARTITION OF p FOR VALUES IN (0)""", schema.writes(draw))
        self.query = schema.query()
        self.sql_text = (draw.choice(["SET dialect = 'flink';", ""])
                         + self.db.tables("a", "p") + self.query)
        return schema

    def run_sequence(self, seed):
        draw = random.Random(seed)
        schema = self.create_tables(draw)
        self.start_job()
        self.assertIsNone(self.await_view())
        if draw.random() < 0.3:
            self.db.sql(draw.choice(TYPE_CHANGES), schema.writes(draw))
            self.assertIn("--reprocess", self.await_view() or "")
            self.reprocess()
            self.assertIsNone(self.await_view())
        self.stop_job(draw)
        for turn, mode in enumerate(draw.sample(["stopped", "stopped", "running", "restored"], 4)):
            if mode == "restored":
                schema = self.restore(draw, schema)
            if mode == "running":
                self.start_job()
            self.migrate(draw, schema, 10 * turn + 1)
            if mode == "running":
                self.assertIsNone(self.await_view())
                self.call("compare", "--data", self.DATA)
                self.stop_job(draw)
            else:
                self.assertIsNone(self.catch_up())
        self.wait_for(lambda: self.db.slot("bool_or(active)") == "f")
        self.call("pg-slots", "drop", "--url", self.db.url, "--slot", self.db.slot("slot_name"))
        self.server.sql(f"DROP DATABASE {self.db.name}")
