"""No two sinks of a cluster write to one file or table."""
import os
import unittest

import psycopg
from catalog_cluster import CatalogTest


class SinkDestinations(CatalogTest):
    def deploy(self, sink, *flags, code=None):
        (self.folder / "job.sql").write_text("""
            CREATE TABLE t (n INT) WITH (path = 'in.csv');
            CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM t;
        """ + (sink and f"CREATE TABLE o WITH ({sink}); INSERT INTO o SELECT * FROM t;"))
        return self.call("deploy", "job.sql", *flags, code=code)

    def assert_not_deployed(self, sink, writer, *flags):
        done = self.deploy(sink, *flags)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(f'sink "{writer}" writes there', done.stderr)

    def test_a_second_sink_is_refused_before_the_first_has_written(self):
        self.append("in.csv", "n", "1")
        (self.folder / "out").mkdir()
        os.symlink("out", self.folder / "link")
        table = "connector = 'sqlite', path = '{}/out.db', table = '{}'".format
        self.rows("CREATE TABLE p (n int)")
        self.rows("CREATE SINK in_file FROM p WITH (path = 'out/a.csv')")
        self.rows(f"CREATE SINK in_table FROM p WITH ({table('out', 'copy')})")

        with self.assertRaisesRegex(psycopg.Error, 'sink "in_table" writes there'):
            self.rows(f"CREATE SINK again FROM p WITH ({table('link', 'COPY')})")
        self.assert_not_deployed("path = 'link/a.csv'", "in_file")
        self.deploy("", code=0)
        self.assert_not_deployed(table("link", "copy"), "in_table")
        self.assert_not_deployed("path = 'out/a.csv'", "in_file", "--reprocess")
        self.deploy(table("out", "other"), code=0)


if __name__ == "__main__":
    unittest.main()
