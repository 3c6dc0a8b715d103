"""Every machine of a cluster serves whole views, also after a partition has changed its owner."""
import collections
import json
import unittest
import unittest.mock

from machines import Machine
from partitioned import NatsOrders, PartitionedTest
from postgres_source import logical_server
from program import ROOT, ProgramTest, reserve_port
from serving import Subscription, connect
from walkthrough import follow


class Cluster(PartitionedTest):
    def setUp(self):
        super().setUp()
        start = Machine.start
        self.enterContext(unittest.mock.patch.object(
            Machine, "start", lambda one: start(one, "--pg-listen", one.host.at("pg"))))
        self.orders = NatsOrders(self, keyed=False)
        self.orders.send(200)
        self.query = f"""CREATE TABLE o (customer TEXT, total BIGINT)
            WITH (uri = '{self.orders.uri}');
            CREATE MATERIALIZED VIEW spent AS SELECT customer, sum(total) FROM o GROUP BY 1"""

    def client(self, machine):
        return connect(self, machine.host.port("pg"))

    def check_all_machines(self, partitions, changes):
        self.orders.send(200)
        spent = collections.Counter()
        for order in map(json.loads, self.orders.lines):
            spent[order["customer"]] += order["total"]
        expected = sorted(spent.items())
        for run in [self.client(one).execute for one in self.machines if one.runs()]:
            self.wait_for(lambda on=run: on("TABLE spent ORDER BY 1").fetchall() == expected)
            for row in expected:
                self.assertEqual(run("SELECT * FROM spent WHERE customer = %s", row[:1]).fetchall(),
                                 [row])
            self.assertEqual(run("SELECT count(DISTINCT partition) FROM shards").fetchall(),
                             [(partitions,)])
        while changes.next_commit() != expected:
            pass

    def test_partitions_through_a_move_and_the_loss_of_a_machine(self):
        self.query = "SET dialect = 'postgresql';" + self.query + """;
            CREATE MATERIALIZED VIEW lists AS SELECT ARRAY[count(*) > 0] AS list FROM o"""
        self.start_cluster(roles=("edge", "node", "node"), partitions=2, query=self.query)
        changes = Subscription(self.client(self.machines[0]), "spent")
        self.check_all_machines(2, changes)
        lists = self.client(self.machines[2]).execute("TABLE lists")
        self.assertEqual(lists.description[0].type_code, 1000)  # boolean[]
        self.move(0)
        self.check_all_machines(2, changes)
        if self.owner(0) is self.machines[0]:
            self.move(0)
        self.owner(0).end()
        self.check_all_machines(2, changes)

    def test_cluster_up_passes_the_address_to_its_first_machine(self):
        port = reserve_port()
        self.append("job.sql", self.query)
        self.addCleanup(self.call, "stop", "--data", "up")
        self.call("start", "--data", "up", "--sql", "job.sql", "--machines", 1,
                  "--pg-listen", f"127.0.0.1:{port}")
        client = connect(self, port)
        total = sum(json.loads(line)["total"] for line in self.orders.lines)
        self.wait_for(lambda: sum(row[1] for row in client.execute("TABLE spent")) == total)

    def test_a_default_cluster_through_a_restart_of_its_edge(self):
        self.found(self.hosts(2), ("edge", "node"), source=None, key=None, value=None, shards=2,
                   query=self.query)
        changes = Subscription(self.client(self.machines[1]), "spent")
        self.check_all_machines(1, changes)
        self.machines[0].end()
        self.machines[0].start()
        self.check_all_machines(1, changes)


class LiveViewPage(ProgramTest):
    def test_it_runs_as_printed(self):
        server = logical_server(type(self))

        def slots():
            return server.sql("SELECT slot_name FROM pg_replication_slots").strip()
        follow(self, ROOT / "docs/jobs/live-view.md",
               {"127.0.0.1:5432": f"127.0.0.1:{server.port}",
                "127.0.0.1:5434": f"127.0.0.1:{reserve_port()}",
                "foreshard_5f1c0a9e27b3d846": slots}, PGUSER="test")
        self.assertEqual(slots(), "")


if __name__ == "__main__":
    unittest.main()
