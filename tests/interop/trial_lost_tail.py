"""Apache Kafka restarts with the second half of each internal topic missing."""
import unittest

from kafka_cluster import QUICK_FAILOVER, KafkaCluster
from partitioned import FileOrders, PartitionedTest, worker_pids


class LostTail(PartitionedTest):
    def feed(self, orders):
        orders.send(300)
        self.run_alone()
        self.assert_as_alone()

    def test_results_stay_exact(self):
        kafka = KafkaCluster(self.addCleanup, settings=QUICK_FAILOVER)
        broker, orders = kafka.brokers[1], FileOrders(self)
        orders.send(300)
        self.start_cluster("--replica", f"kafka:{kafka.address}", "--checkpoints",
                           f"dir:{self.folder}/checkpoints", roles=("edge",), follow=True,
                           query=f"""
            CREATE TABLE orders (shop TEXT, total BIGINT)
            WITH (connector = 'file', path = '{self.folder}/orders-*.jsonl', format = 'json');
            SELECT shop, sum(total) FROM orders GROUP BY shop""")
        machine, = self.machines
        for workers_die in False, True:
            self.feed(orders)
            self.feed(orders)
            repairs = machine.said().count("restored from the local copy")
            broker.kill()
            if workers_die:
                machine.end()
                self.wait_for(lambda: not worker_pids(machine))
            for segment in broker.data.glob("foreshard-*/*.log"):
                segment.write_bytes(segment.read_bytes()[:segment.stat().st_size // 2])
            broker.start()
            if workers_die:
                machine.start()

            self.feed(orders)
            self.assertGreater(machine.said().count("restored from the local copy"), repairs)


if __name__ == "__main__":
    unittest.main()
