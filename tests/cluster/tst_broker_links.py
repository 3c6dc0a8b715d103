"""How workers use their connections to the broker."""
import threading
import time
import unittest

from brokers import NatsServer
from kafka_broker import KafkaBroker
from partition_cost import TwoShufflesTest
from partitioned import KafkaOrders, NatsOrders


class LinksTest(TwoShufflesTest):
    def assert_cheap_when_idle(self, connections, wakeups):
        """Counts wake-ups, because CPU time depends on the machine."""
        costs = []

        def is_cheap():
            costs.append(cost := self.cost(1))
            return cost.connections <= connections and cost.threads <= 60 and cost.wakeups < wakeups
        self.assertTrue(any(is_cheap() for _ in range(30)), costs)
        self.assert_counts_more()


class JetStreamLinks(LinksTest):
    def inbox_consumers(self):
        api = self.orders.client.api
        return [(stream, name) for stream in api("STREAM.NAMES")["streams"] if "_s-" in stream
                for name in api(f"CONSUMER.NAMES.{stream}")["consumers"]]

    def test_idle_workers_are_cheap_and_report_their_cpu_time(self):
        self.start_job(NatsOrders(self, inputs=6, keyed=False))
        self.assert_cheap_when_idle(connections=3, wakeups=100)
        ratios = []

        def is_true_load():
            reported, used = self.reported_and_used(2)
            ratios.append(reported / used)
            return 0.75 <= ratios[-1] <= 1.25
        self.assertTrue(any(is_true_load() for _ in range(15)), ratios)

    def test_inboxes_are_read_by_consumers_that_are_replaced_when_deleted(self):
        self.start_job(NatsOrders(self, inputs=2, keyed=False))
        self.wait_for(lambda: len(self.inbox_consumers()) == 4)
        for stream, name in self.inbox_consumers():
            self.orders.client.api(f"CONSUMER.DELETE.{stream}.{name}")
        self.assert_counts_more()
        self.wait_for(lambda: len(self.inbox_consumers()) == 4)

    def test_an_account_without_consumer_permissions_works(self):
        self.append("nats.conf", """no_auth_user: worker
            authorization {users: [
                {user: worker, password: x, permissions: {publish: {deny: "$JS.API.CONSUMER.>"}}}
            ]}""")
        logs = NatsServer(self, "-c", self.folder / "nats.conf")
        self.start_job(NatsOrders(self, inputs=2, keyed=False),
                       "--replica", f"jetstream:{logs.address}")
        self.assert_counts_more()

    def test_the_shared_connections_return_after_a_restart_of_the_server(self):
        self.start_job(NatsOrders(self, inputs=2, keyed=False))
        self.orders.server.process.terminate()
        self.orders.server.process.wait()
        self.orders.server.start()
        self.orders.client = self.orders.server.client()
        self.assert_counts_more()
        self.assert_cheap_when_idle(connections=3, wakeups=100)


class KafkaLinks(LinksTest):
    def start_on(self, broker, partitions):
        self.start_job(NatsOrders(self, inputs=partitions, keyed=False), "--replica",
                       f"kafka:{broker.address}", "--checkpoints", f"dir:{self.folder}/checkpoints")

    def test_idle_workers_are_cheap(self):
        self.start_job(KafkaOrders(self, inputs=4, keyed=False),
                       "--checkpoints", f"dir:{self.folder}/checkpoints")
        self.assert_cheap_when_idle(connections=12, wakeups=120)

    def test_rows_flow_while_a_trim_is_unanswered(self):
        broker, held, release = KafkaBroker(self), [], threading.Event()
        self.addCleanup(release.set)
        busy = set()  # the broker has a thread for each connection

        def hold_trims(request):
            if request in ("produce", "fetch"):
                busy.add(threading.current_thread())
            elif request == "delete_records":
                held.append(threading.current_thread())
                release.wait()
        self.start_on(broker, partitions=2)  # `cluster init` waits for a trim of its own
        broker.before_response = hold_trims
        self.wait_for(lambda: self.assert_counts_more() or held)
        self.assert_counts_more()
        self.assertFalse(busy.intersection(held))

    def test_a_busy_worker_trims_over_one_connection(self):
        broker, trims = KafkaBroker(self), []
        self.start_on(broker, partitions=2)

        def note_connection(request):
            if request == "delete_records":
                trims.append((threading.current_thread(), time.monotonic()))
        broker.before_response = note_connection
        self.wait_for(lambda: self.assert_counts_more() or any(
            first is second and later > at + 1 for first, at in trims for second, later in trims))

    def test_appends_to_one_broker_are_in_flight_together(self):
        broker, waiting, peaks = KafkaBroker(self), [], []
        self.start_on(broker, partitions=3)

        def replicate_slowly(request):
            if request == "produce":
                waiting.append(request)
                peaks.append(len(waiting))
                time.sleep(0.2)
                waiting.pop()
        broker.before_response = replicate_slowly
        self.assert_counts_more()
        # One node leads all logs, so one connection for each worker would allow three.
        self.assertGreater(max(peaks), 3)


if __name__ == "__main__":
    unittest.main()
