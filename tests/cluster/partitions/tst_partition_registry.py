"""A partition that reads Avro recovers without the schema registry."""
import shutil
import unittest

from brokers import NatsServer
from partitioned import PartitionedTest
from registry import Registry, field, record, record_of


class PartitionRegistryTest(PartitionedTest):
    def test_a_lost_disk_is_restored_with_the_rows_of_the_earlier_reader_schema(self):
        registry, server = Registry(self), NatsServer(self)
        client = server.client()
        client.stream("S", "s.*")
        messages = registry.avro(record("R", n="long"), *({"n": n**5} for n in range(500)))

        def register(default):
            registry.add(record_of("R", field("n", "long"), field("k", "string", default=default)),
                         subject="S-value")

        register("a")
        self.start_cluster(roles=("edge",), partitions=2, policy="fixed:600000", query=f"""
            CREATE TABLE t (k TEXT) WITH (connector = 'nats', url = '{server.address}',
                stream = 'S', subject = 's.{{0..1}}', format = 'avro', registry = '{registry.url}');
            SELECT k, count(*) AS n FROM t GROUP BY k""")
        machine, = self.machines
        for subject in ("s.0", "s.1"):
            client.publish(subject, *messages)
        self.assert_results("k,n\na,1000\n")

        machine.end()
        shutil.rmtree(machine.data / "partitions")
        register("b")
        registry.outage, registry.requests = 503, []
        machine.start()

        self.running()
        self.assert_results("k,n\na,1000\n")
        self.assertEqual(registry.requests, [])
        registry.outage = None
        client.publish("s.0", *messages)
        self.assert_results("k,n\na,1000\nb,500\n")


if __name__ == "__main__":
    unittest.main()
