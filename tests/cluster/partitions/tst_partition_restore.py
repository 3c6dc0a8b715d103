"""A partition's new owner, when the broker has deleted input or the partition log."""
import json
import shutil
import signal
import unittest

from partitioned import NatsOrders, PartitionedTest, worker_pids


class PartitionRestoreTest(PartitionedTest):
    def feed(self, orders):
        orders.send(300)
        self.running(lambda status: status["records_applied"] >= len(orders.lines))

    def check_deleted_input(self, orders, **job):
        self.start_cluster(roles=("edge",), partitions=1, **job)
        machine, = self.machines
        self.feed(orders)
        self.run_alone()
        self.assertEqual(machine.end(signal.SIGTERM), 0)
        orders.client.api("STREAM.PURGE.ORDERS")
        shutil.rmtree(machine.data / "partitions")
        self.assertEqual(json.loads(machine.call("verify", "--json").stdout)["records"], 0)

        machine.start()
        self.assert_as_alone()
        self.feed(orders)
        self.run_alone()
        self.assert_as_alone()
        rebuilt = machine.call("rebuild", "--partition", 0, "--from", 300).stdout
        self.assertEqual(rebuilt.splitlines(), orders.lines[300:])

    def test_checkpointed_input_may_be_deleted(self):
        orders = NatsOrders(self, inputs=1)
        self.check_deleted_input(orders, source=orders.uri, key="customer", value="total")

    def test_checkpointed_input_of_a_sql_job_may_be_deleted(self):
        orders = NatsOrders(self, inputs=1)
        self.check_deleted_input(orders, query=f"""
            CREATE TABLE orders (shop TEXT, total BIGINT)
            WITH (connector = 'nats', url = '{orders.server.address}', stream = 'ORDERS');
            CREATE MATERIALIZED VIEW shops AS SELECT shop, sum(total) FROM orders GROUP BY shop""")

    def test_directory_of_a_running_worker_is_restored_without_a_backup(self):
        orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, source=orders.uri, key="customer")
        machine, = self.machines
        self.feed(orders)

        shutil.rmtree(machine.data / "partitions", ignore_errors=True)  # the worker still writes
        orders.send(300)

        self.wait_for(lambda: "restores the directory from the broker" in machine.said())
        self.run_alone()
        self.assert_as_alone()
        self.assertNotRegex(machine.said(), "backup.*from the broker")

    def test_damaged_format_stamp_names_the_directory_to_delete(self):
        orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, source=orders.uri, key="customer")
        machine, = self.machines
        self.feed(orders)
        machine.end()
        folder = machine.data / "partitions" / "0"
        (folder / "FORMAT").write_text("junk")

        machine.start()
        self.wait_for(lambda: f"no format number: delete {folder}, " in machine.said())
        folder.rename(self.folder / "damaged")

        orders.send(300)
        self.run_alone()
        self.assert_as_alone()

    def test_local_files_replace_deleted_input_and_a_deleted_log(self):
        orders = NatsOrders(self, inputs=1)
        self.start_cluster(roles=("edge",), partitions=1, source=orders.uri, key="customer",
                           policy="fixed:600000")
        machine, = self.machines
        for _ in range(2):  # a checkpoint may be due in one round
            self.feed(orders)
            machine.end()
            self.wait_for(lambda: not worker_pids(machine))
            orders.client.api("STREAM.PURGE.ORDERS")
            error = machine.call("results", check=False).stderr
            machine.start()
            if error:
                break
        self.assertIn("read the input of batch", error)
        self.feed(orders)  # the local buffer boxes still have that input

        log, = [name for name in orders.client.api("STREAM.NAMES")["streams"] if "p-0" in name]
        orders.client.api(f"STREAM.DELETE.{log}")
        self.feed(orders)
        self.assertIn("the log was deleted", machine.said())


if __name__ == "__main__":
    unittest.main()
