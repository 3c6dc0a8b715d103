"""One partition reads a PostgreSQL database, and shuffles its changes to the others."""
import unittest

from partitioned import PartitionedTest
from postgres_source import BANK_TABLES, BANK_TOTALS, Database, logical_server
from program import rows_of


class PartitionPostgres(PartitionedTest):
    @classmethod
    def setUpClass(cls):
        cls.server = logical_server(cls)

    def setUp(self):
        super().setUp()
        self.db = Database(self, self.server)

    def wait_for_view(self, query, data):
        expected = self.db.rows(query)
        self.wait_for(lambda: expected == sorted(
            rows_of(self.call("results", "--data", data, code=None).stdout)[1:]))

    def wait_for_slot(self):
        end = self.db.sql("SELECT pg_current_wal_lsn()")
        self.wait_for(lambda: self.db.slot(f"active AND confirmed_flush_lsn > '{end}'") == "t")

    def test_pgbench_through_a_move_and_the_loss_of_a_machine(self):
        stop = self.db.start_bank()
        self.start_cluster("--replica", self.jetstream([self.clients]), partitions=2, shards=1,
                           query=self.db.tables(*BANK_TABLES) + BANK_TOTALS)
        self.wait_for_slot()
        self.move(0)
        if self.owner(0) is self.machines[0]:
            self.move(0)
        self.wait_for_slot()
        self.machines[1].end()
        self.running(lambda status: status["source"]["retained_wal_bytes"] > 0)
        self.wait_for_slot()
        stop()
        self.wait_for_view(BANK_TOTALS, self.machines[0].data)
        self.assertEqual(self.db.slot("count(*)"), "1")

    def test_cluster_up_brings_its_own_broker_and_reprocessing_takes_a_new_snapshot(self):
        self.db.sql("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2)")
        query = "SELECT sum(id) AS n FROM t"
        self.append("job.sql", self.db.tables("t") + query)
        self.addCleanup(self.call, "stop", "--data", "up")
        self.call("start", "--data", "up", "--sql", "job.sql", "--machines", 1)
        self.wait_for_view(query, "up/m0")
        slot = self.db.slot("slot_name")
        self.db.sql("CREATE TABLE r (id int PRIMARY KEY, at timestamptz)")
        self.append("versions.sql", self.db.tables("t", "r (WATERMARK FOR at AS at)")
                    + "SELECT a.id FROM r a JOIN r FOR SYSTEM_TIME AS OF a.at b ON a.id = b.id")
        self.assertIn("only the current version", self.call(
            "cluster", "settings", "--data", "up/m0", "--sql", "versions.sql", "--reprocess",
            code=3).stderr)
        query = "SELECT max(id) AS n FROM t"
        self.append("next.sql", self.db.tables("t") + query)
        done = self.call("cluster", "settings", "--data", "up/m0", "--sql", "next.sql",
                         "--reprocess")
        self.assertIn(f"dropped replication slot {slot}", done.stderr)
        self.db.sql("INSERT INTO t VALUES (7)")
        self.wait_for_view(query, "up/m0")
        self.assertEqual(self.db.slot("count(*)"), "1")


if __name__ == "__main__":
    unittest.main()
