"""A SQL job with three shuffles, from Kafka to Kafka and PostgreSQL, and its expected output."""
import collections
import json
import os
import random
import sys
import threading
import time

from java_client import compacted
from partitioned import PartitionedTest
from postgres import Postgres

SEED = int(os.environ.get("FORESHARD_SEED", 1))
PARTITIONS = 3
RECOVERY_SECONDS_MAX = 150
JOB = """
CREATE TABLE orders (id BIGINT, customer TEXT) WITH ({kafka}, topic = 'orders');
CREATE TABLE payments (order_id BIGINT, amount BIGINT) WITH ({kafka}, topic = 'payments');
CREATE VIEW paid AS SELECT id, customer, amount FROM orders JOIN payments ON id = order_id;
CREATE VIEW tiers AS
SELECT spent % 100 AS tier, count(*) AS customers, sum(spent) AS revenue
FROM (SELECT customer, sum(amount) AS spent FROM paid GROUP BY customer) AS totals
GROUP BY spent % 100;
CREATE TABLE paid_topic WITH ({kafka}, topic = 'paid');
CREATE TABLE tiers_topic WITH ({kafka}, topic = 'tiers');
CREATE TABLE paid_table WITH (connector = 'postgres', url = '{postgres}');
CREATE TABLE tiers_table WITH (connector = 'postgres', url = '{postgres}');
INSERT INTO paid_topic SELECT * FROM paid;
INSERT INTO paid_table SELECT * FROM paid;
INSERT INTO tiers_topic SELECT * FROM tiers;
INSERT INTO tiers_table SELECT * FROM tiers;
"""

Order = collections.namedtuple("Order", "id customer amount")
Tier = collections.namedtuple("Tier", "tier customers revenue")


def report(text):
    print(f"{time.strftime('%T')} {text}", file=sys.stderr, flush=True)


def expected_tiers(orders):
    spent, tiers = collections.Counter(), collections.defaultdict(list)
    for order in orders:
        spent[order.customer] += order.amount
    for total in spent.values():
        tiers[total % 100].append(total)
    return [Tier(tier, len(totals), sum(totals)) for tier, totals in tiers.items()]


def as_rows(kind, objects):
    return [kind(*(one[field] for field in kind._fields)) for one in objects]


class Publisher:
    """Sends random orders and their payments with Java's idempotent producer."""

    def __init__(self, client):
        self.orders = []
        self._client, self._random = client, random.Random(SEED)
        self._stopped, self._thread = threading.Event(), None

    def send(self, count):
        new = [Order(n, f"c{self._random.randrange(300)}", self._random.randint(1, 500))
               for n in range(len(self.orders), len(self.orders) + count)]
        self.orders += new
        self._client.send("orders", [
            (one.customer, json.dumps({"id": one.id, "customer": one.customer})) for one in new],
            wait=False)
        self._client.send("payments", [
            (str(one.id), json.dumps({"order_id": one.id, "amount": one.amount})) for one in new],
            wait=False)

    def start(self):
        """Sends about 200 orders per second until stop()."""
        def run():
            while not self._stopped.wait(0.25):
                self.send(50)
        self._thread = threading.Thread(target=run)
        self._thread.start()

    def stop(self):
        self._stopped.set()
        if self._thread:
            self._thread.join()


class OrderJobTest(PartitionedTest):
    def prepare_job(self, kafka):
        self.kafka, self.client = kafka, kafka.client
        self.postgres = Postgres(type(self))
        for topic in "orders", "payments", "paid", "tiers":
            self.client.create(topic, PARTITIONS)
        self.publisher = Publisher(self.client)
        self.addCleanup(self.publisher.stop)
        self.consumed = []  # by a consumer that runs through all faults

    def start_job(self, protocol="PLAINTEXT", login=None):
        """Starts three machines. `login` is a file of client settings."""
        brokers = self.kafka.address_for(protocol)
        options = f"connector = 'kafka', brokers = '{brokers}'"
        flags = ["--checkpoints", f"dir:{self.folder}/checkpoints"]
        if login:
            options += f", settings = '{login}'"
            flags += ["--replica", f"kafka:{brokers}?settings={login}"]
        self.start_cluster(*flags, roles=("edge",) * 3, partitions=PARTITIONS,
                           query=JOB.format(kafka=options, postgres=self.postgres.conninfo))
        self.assertIn("shuffle", self.machines[0].call("explain").stdout)
        self.wait_for(lambda: self.postgres.sql("SELECT to_regclass('paid_table')").strip())

    def consume(self):
        messages = self.client.follow("paid")
        self.consumed += as_rows(Order, (json.loads(message.value) for message in messages))
        return self.consumed

    def wait_for_orders(self, count):
        """Waits until the Java consumer and PostgreSQL have all of the first `count` orders."""
        self.wait_for(lambda: sum(order.id < count for order in self.consume()) >= count,
                      RECOVERY_SECONDS_MAX)
        query = f"SELECT count(*) FROM paid_table WHERE id < {count}"
        self.wait_for(lambda: int(self.postgres.sql(query)) >= count, RECOVERY_SECONDS_MAX)

    def wait_for_progress(self):
        """Waits for orders that have not been sent yet. Returns the seconds that this took."""
        start = time.monotonic()
        self.wait_for_orders(len(self.publisher.orders) + 50)
        return time.monotonic() - start

    def wait_for_replicas(self):
        self.wait_for(lambda: all(len(one.in_sync) == len(one.replicas)
                                  for one in self.client.partitions(*self.client.topics())))

    def leaders(self, prefix):
        """The leading broker of each partition of the topics that start with `prefix`."""
        topics = sorted(topic for topic in self.client.topics() if topic.startswith(prefix))
        return [self.kafka.brokers[one.leader] for one in self.client.partitions(*topics)]

    def coordinators(self):
        """The transaction coordinator of each Kafka sink of each partition."""
        return [self.kafka.brokers[one.coordinator]
                for _, one in sorted(self.client.transactions().items())]

    def table(self, kind, name):
        lines = self.postgres.sql(f"SELECT row_to_json(t) FROM {name} t").splitlines()
        return as_rows(kind, map(json.loads, lines))

    def assert_output_is_exact(self):
        self.publisher.stop()
        self.client.flush()
        orders = self.publisher.orders
        tiers = expected_tiers(orders)
        self.wait_for_orders(len(orders))
        outputs = {
            "topic tiers": (tiers, lambda: as_rows(Tier, compacted(self.client.read("tiers")))),
            "table tiers": (tiers, lambda: self.table(Tier, "tiers_table")),
            "table paid": (orders, lambda: self.table(Order, "paid_table")),
            "topic paid": (orders, lambda: as_rows(
                Order, (json.loads(message.value) for message in self.client.read("paid")))),
            "live consumer": (orders, self.consume),
        }
        for name, (rows, read) in outputs.items():
            expected, deadline = collections.Counter(rows), time.monotonic() + 60
            while (found := collections.Counter(read())) != expected:
                self.assertLess(time.monotonic(), deadline,
                                f"{name}: missing {list(expected - found)[:5]}, "
                                f"unexpected {list(found - expected)[:5]}")
                time.sleep(0.25)
