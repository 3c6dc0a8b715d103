"""A change that cannot succeed leaves the results, the slots and the locks as they were."""
import signal
import time
import unittest

from changing import BY_SHOP, GenerationTest
from partitioned import NatsOrders
from postgres_source import Database, logical_server


class RecreatedSource(GenerationTest):
    def test_a_recreated_stream_is_not_taken_for_the_one_that_was_read(self):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.orders.send(40)
        self.start_cluster(roles=("edge",), partitions=1, **self.settings(self.QUERY))
        self.wait_for(lambda: sum(row[1] for row in self.sunk()) == 40)
        # The new logs have the position, and need none of the earlier messages.
        self.change("--partitions", 2)
        job = "--config", self.job(BY_SHOP), "--reprocess"
        self.change(*job, "--dry-run")
        self.machines[0].ctl("job", "pause")
        self.orders.client.api("STREAM.DELETE.ORDERS")
        self.orders.client.stream("ORDERS", "orders.*")
        for count in 10, 50:  # fewer messages than were read, and then more
            self.orders.send(count)
            self.assertRegex(self.change(*job, check=False).stderr,
                             "has lost messages that the job has read.*--accept-partial")
        self.assertEqual(sum(row[1] for row in self.sunk()), 40)


class InPostgres(GenerationTest):
    @classmethod
    def setUpClass(cls):
        cls.server = logical_server(cls)

    def setUp(self):
        super().setUp()
        self.db = Database(self, self.server)
        self.db.sql("""CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1), (2);
            CREATE TABLE a (k bigint PRIMARY KEY, n bigint CHECK (n > 0));
            CREATE TABLE b (LIKE a INCLUDING ALL)""")
        self.start_cluster("--replica", self.jetstream([self.clients]), roles=("edge",),
                           partitions=1, query=self.query(1))
        self.assert_total(3)

    def query(self, factor):
        return self.db.tables("t") + "".join(
            f"""CREATE TABLE {name} (k BIGINT PRIMARY KEY, n BIGINT)
                WITH (connector = 'postgres', url = '{self.db.url}');
            INSERT INTO {name} SELECT id % 2, sum(id * {factor}) FROM t GROUP BY 1;"""
            for name in "ab")

    def to(self, factor):
        return "--config", self.write_job(query=self.query(factor)), "--reprocess"

    def assert_total(self, total):
        self.assert_soon(lambda: [self.db.sql(f"SELECT sum(n) FROM {name}") for name in "ab"],
                         [str(total)] * 2)

    def test_a_frozen_command_loses_its_locks_and_abandoned_slots_are_dropped(self):
        slot = self.db.slot("slot_name")
        frozen = self.start_change("change.built:1:stop", *self.to(2))
        self.await_stop(frozen)
        self.assertEqual(self.db.slot("count(*)"), "2")
        self.db.sql("INSERT INTO t VALUES (4)")
        self.assert_total(7)
        frozen.kill()
        self.assert_ends(frozen, -signal.SIGKILL)

        self.assertIn("a_n_check", self.change(*self.to(-1), check=False).stderr)

        self.assertEqual(self.db.slot("slot_name"), slot)
        self.assertEqual(self.db.sql("SELECT pubname FROM pg_publication"), slot)

    def test_a_running_command_keeps_one_transaction_open_while_it_waits_for_another(self):
        self.db.sql("""CREATE TABLE gate AS SELECT 1;
            CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN
                WHILE EXISTS (SELECT FROM gate) LOOP PERFORM pg_sleep(0.1); END LOOP;
                RETURN OLD; END';
            CREATE TRIGGER slow BEFORE DELETE ON b FOR EACH ROW EXECUTE FUNCTION slow()""")
        command = self.start_change(None, *self.to(2))
        sessions = "SELECT pid FROM pg_stat_activity WHERE "
        self.wait_for(lambda: self.db.sql(sessions + "wait_event = 'PgSleep'"))
        time.sleep(12)  # longer than the timeout of an idle transaction
        self.assertTrue(self.db.sql(sessions + """wait_event IS DISTINCT FROM 'PgSleep'
            AND backend_xid IS NOT NULL AND xact_start < now() - interval '12 s'"""))
        self.db.sql("DELETE FROM gate")
        self.assert_ends(command, 0)
        self.assert_total(6)


if __name__ == "__main__":
    unittest.main()
