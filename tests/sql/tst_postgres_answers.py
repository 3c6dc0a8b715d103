"""Random queries over all types give PostgreSQL's rows, through kills and splits.

FORESHARD_SEEDS, such as 1-200, chooses other queries.
"""
import json
import os
import random
import re
import shutil
import signal
import unittest
from unittest import mock

from postgres import Postgres
from program import FLINK, THOROUGH, ProgramTest
from random_sql import FAILING_QUERIES, QUERIES, STAR_QUERIES, Grammar

FIRST, LAST = map(int, os.environ.get("FORESHARD_SEEDS", "1-40" if THOROUGH else "1-3").split("-"))
# PostgreSQL reads our rows into the types of its own answer, so spellings do not matter.
DIFFERENCE = """CREATE TEMP TABLE expected{n} AS {query};
    WITH found AS (SELECT * FROM json_populate_recordset(NULL::expected{n}, $j$[{rows}]$j$))
    SELECT 'v{n} ' || side || ' ' || to_jsonb(d) FROM (
        (SELECT 'extra' AS side, * FROM (TABLE found EXCEPT ALL TABLE expected{n}) a LIMIT 2)
        UNION ALL
        (SELECT 'missing', * FROM (TABLE expected{n} EXCEPT ALL TABLE found) b LIMIT 2)) d;"""


class RandomQueries(ProgramTest):
    forms = QUERIES
    keys = 60

    @classmethod
    def setUpClass(cls):
        cls.postgres = Postgres(cls)

    def write_rows(self, count):
        for _ in range(count):
            key = self.chance.randrange(self.keys) if self.changes else len(self.table)
            line = self.table[key] = self.grammar.row(key)
            if self.changes and self.chance.random() < 0.2:
                del self.table[key]
                line = {"_key": json.dumps({"id": key}), "_tombstone": True}
            self.append("t.jsonl", json.dumps(line))
            if self.forms is STAR_QUERIES:
                self.facts.append(self.grammar.row(len(self.facts)))
                self.append("f.jsonl", json.dumps(self.facts[-1] | {"padding": "x" * 50_000}))

    def split_and_kill(self, job):
        engine = self.start(*job)
        shards = self.wait_for(lambda: (self.status() or {}).get("shards"))
        own = [shard["id"] for shard in shards if shard["slots"]]
        for _ in range(4):
            self.write_rows(10)
            self.wait_for(lambda: self.ctl("split", random.choice(own)).returncode == 0)
        self.assertIsNone(engine.poll())
        engine.kill()
        engine.wait()

    def check(self, seed):
        self.chance, self.table = random.Random(f"{seed} {self.changes}"), {}
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.facts = []
        for name in "t.jsonl", "f.jsonl":
            (self.folder / name).unlink(missing_ok=True)
        self.grammar = Grammar(self.chance, is_postgres=bool(self.setting))
        queries = [self.grammar.query(form) for form in self.forms]
        envelope = ", envelope = 'upsert'" if self.changes else ""
        facts = (f"CREATE TABLE f ({self.grammar.declaration().replace(' PRIMARY KEY', '')}) "
                 "WITH (path = 'f.jsonl');\n") * (self.forms is STAR_QUERIES)
        job = ("--query", f"{self.setting or FLINK}{facts}"
               f"CREATE TABLE t ({self.grammar.declaration()}) "
               f"WITH (path = 't.jsonl'{envelope});\n"
               + "".join(f"CREATE MATERIALIZED VIEW v{n} AS {query};\n"
                         for n, query in enumerate(queries)),
               "--shards", "1", "--nodes", "2", "--policy", "fixed:20")
        if self.forms is FAILING_QUERIES:
            return self.check_failures(job, queries)
        self.write_rows(60)
        with mock.patch.dict(os.environ, FORESHARD_CRASH_AT="frame.apply.after:5"):
            self.finish(*job, code=-signal.SIGKILL)
        self.split_and_kill(job)
        self.write_rows(40)
        report = json.loads(self.finish(*job).stdout)
        self.assertEqual({(stage["first_value_error"], stage["unmatched"])
                          for stage in report["stages"]}, {("", 0)}, job[1])
        if facts:
            self.assertTrue(any("star join" in one["summary"] for one in report["stages"]), job[1])
        self.compare(queries)

    def check_failures(self, job, queries):
        """Changes a few rows at a time, so that the views enter and leave the error state."""
        failing = set()
        for _ in range(8):
            self.write_rows(3)
            code = self.finish(*job, code=None).returncode
            before, failing = failing, self.failing_in_postgres(queries)
            self.assertEqual(code, 1 if failing else 0, job[1])
            for n in failing:
                done = self.call("results", "--data", "data", "--view", f"v{n}", code=None)
                self.assertIn(f"view v{n} is in error", done.stderr, queries[n])
            self.compare(queries, failing)
            self.recoveries += len(before - failing)

    def failing_in_postgres(self, queries):
        script = self.tables_script() + "CREATE TEMP TABLE failed (n int);"
        for n, query in enumerate(queries):
            script += f"""DO $d$ BEGIN CREATE TEMP TABLE tried{n} AS {query}; EXCEPTION
                WHEN data_exception THEN INSERT INTO failed VALUES ({n}); END $d$;"""
        return set(map(int, self.postgres.script(script + "TABLE failed").split()))

    def tables_script(self):
        columns = re.sub(r"TEXT(\[])?", r'\g<0> COLLATE "C"', self.grammar.declaration())
        script = "SET timezone = 'UTC'; SET intervalstyle = 'postgres';"
        for name, rows in ("t", list(self.table.values())), ("f", self.facts):
            script += f"""CREATE TEMP TABLE {name} ({columns}); INSERT INTO {name}
                SELECT * FROM json_populate_recordset(NULL::{name}, $j${json.dumps(rows)}$j$);"""
        return script

    def compare(self, queries, failing=()):
        script = self.tables_script()
        for n, query in enumerate(queries):
            if n in failing:
                continue
            printed = self.call("results", "--data", "data", "--view", f"v{n}", "--format", "jsonl")
            rows = printed.stdout.encode("latin-1").decode().splitlines()
            script += DIFFERENCE.format(n=n, query=query, rows=",".join(rows))
        differences = self.postgres.script(script).splitlines()
        wrong = [f"{line}\n  {queries[int(line.split()[0][1:])]}" for line in differences]
        self.assertFalse(bool(wrong), "\n".join(wrong))

    def check_seeds(self, changes, setting=""):
        self.changes, self.setting = changes, setting
        for seed in range(FIRST, LAST + 1):
            with self.subTest(seed=seed):
                self.check(seed)

    def test_inserts(self):
        self.check_seeds(changes=False)

    def test_changes(self):
        self.check_seeds(changes=True)

    def test_inserts_in_the_dialect_postgresql(self):
        self.check_seeds(changes=False, setting="SET dialect = 'postgresql';\n")

    def test_changes_in_the_dialect_postgresql(self):
        self.check_seeds(changes=True, setting="SET dialect = 'postgresql';\n")

    def test_a_view_is_in_error_exactly_while_postgresql_fails(self):
        self.forms, self.keys, self.recoveries = FAILING_QUERIES, 5, 0
        self.check_seeds(changes=True, setting="SET dialect = 'postgresql';\n")
        self.assertGreater(self.recoveries, 0)

    def test_star_joins_with_a_growing_table(self):
        self.forms = STAR_QUERIES
        self.check_seeds(changes=False)

    def test_star_joins_with_a_changing_table(self):
        self.forms = STAR_QUERIES
        self.check_seeds(changes=True, setting="SET dialect = 'postgresql';\n")


if __name__ == "__main__":
    unittest.main()
