"""The Kafka sink on a broker that times out transactions, forgets ids and limits batches."""
import json
import signal
import unittest

from brokers import Kafka
from java_client import unique_name
from kafka_cluster import KafkaCluster
from sinks import SinkTest

STRICT_BROKER = {
    "message.max.bytes": 4096,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 500,
    "transaction.remove.expired.transaction.cleanup.interval.ms": 500,
    "transactional.id.expiration.ms": 5000,
    "producer.id.expiration.check.interval.ms": 500,
    "producer.id.expiration.ms": 2000,
}


class Transactions(SinkTest):
    @classmethod
    def setUpClass(cls):
        cls.kafka = KafkaCluster(cls.addClassCleanup, settings=STRICT_BROKER)

    def setUp(self):
        super().setUp()
        self.client = self.kafka.client
        self.topic = unique_name()
        self.sink = f"kafka:{self.kafka.address}/{self.topic}?transaction.timeout.ms=3000"

    def outputs(self):
        return [json.loads(message.value)
                for message in Kafka(self, brokers=self.kafka.address).read(self.topic)]

    def state(self):
        transaction = self.client.transactions().get(f"foreshard-{self.topic}")
        return transaction.state if transaction else "expired"

    def freeze_until_a_transaction_times_out(self):
        def attempt():
            self.process.send_signal(signal.SIGCONT)
            self.feed(5000)
            if not any(self.state() == "Ongoing" for _ in range(200)):
                return False
            self.process.send_signal(signal.SIGSTOP)
            self.wait_for(lambda: self.state().startswith(("Complete", "Empty", "expired")))
            return self.state() == "CompleteAbort"
        self.engine()
        self.delivered(100)
        self.wait_for(attempt)

    def test_rows_of_a_timed_out_transaction_are_written_again(self):
        self.freeze_until_a_transaction_times_out()
        self.process.send_signal(signal.SIGCONT)
        self.delivered(100)
        self.assert_each_once()

    def test_id_expires_while_the_writer_is_frozen_in_a_transaction(self):
        self.freeze_until_a_transaction_times_out()
        self.wait_for(lambda: self.state() == "expired")
        self.process.send_signal(signal.SIGCONT)
        self.delivered(100)
        self.assert_each_once()

    def test_id_expires_while_the_job_is_idle_and_while_it_is_stopped(self):
        self.engine()
        self.delivered(100)
        self.wait_for(lambda: self.state() == "expired")
        self.delivered(100)
        self.stop(self.process)
        self.wait_for(lambda: self.state() == "expired")
        self.feed(100)
        self.complete()
        self.assert_each_once()

    def test_batches_fit_the_limit_of_a_new_and_of_an_existing_topic(self):
        for _ in range(2):
            self.feed(1000)
            self.complete()
        self.assert_each_once()

    def test_brokers_that_are_away_are_waited_for(self):
        self.outlast(self.kafka.kill, self.kafka.restore)

    def test_timeout_above_the_brokers_limit_is_refused(self):
        self.sink = self.sink.replace("ms=3000", "ms=3600000")
        self.assertIn("transaction.max.timeout.ms", self.complete(code=2).stderr)


if __name__ == "__main__":
    unittest.main()
