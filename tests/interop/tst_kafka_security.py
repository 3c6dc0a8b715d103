"""TLS, logins, and exactly the permissions that the manual lists, on Apache Kafka."""
import ctypes
import functools
import json
import os
import re
import subprocess
import unittest
from unittest import mock

from broker_source import BrokerSourceTest, rows
from brokers import Kafka
from handbook import blocks
from java_client import unique_name
from jvm import write_properties
from kafka_cluster import KafkaCluster
from order_job import RECOVERY_SECONDS_MAX, OrderJobTest
from program import PROGRAM, ROOT, ProgramTest
from sinks import SinkTest

GUIDE = ROOT / "docs/reference/connectors/kafka_source.md"
PAGE = ROOT / "docs/appendix/connectors/kafka_source.md"
PASSWORD = "sesame"


@functools.cache
def secure_kafka():
    return KafkaCluster(unittest.addModuleCleanup, secure=True)


def grant_documented(user, purpose, topic=""):
    rows = re.findall(rf"^\| {purpose} \| ([\w ]+) `(.+?)` \| (.+) \|$", PAGE.read_text(), re.M)
    assert rows, purpose
    for resource, name, operations in rows:
        secure_kafka().client.allow(
            user, resource.upper().replace(" ", "_"), name.replace("TOPIC", topic),
            *re.sub(r"\B(?=[A-Z])", "_", operations).upper().split(", "))


def sasl_login(mechanism="SCRAM-SHA-512", protocol="SASL_SSL"):
    """The client settings of a user without permissions."""
    user = "plain" if mechanism == "PLAIN" else unique_name()
    if mechanism != "PLAIN":
        secure_kafka().client.add_user(user, PASSWORD, mechanism)
    return {"security.protocol": protocol, "sasl.mechanism": mechanism, "sasl.username": user,
            "sasl.password": PASSWORD,
            "ssl.ca.location": secure_kafka().certificates / "broker.crt"}


class Logins(ProgramTest):
    def setUp(self):
        super().setUp()
        self.kafka = secure_kafka()
        self.input, self.output = self.kafka.client.create(), unique_name()
        self.kafka.client.send(self.input, [json.dumps({"n": n}) for n in range(3)])

    def copy(self, settings, code=0, source=True, sink=True):
        """Runs a job whose source, sink or both log in with `settings`."""
        write_properties(self.folder / "login", settings)
        address = self.kafka.address_for(settings["security.protocol"])
        brokers = {True: f"brokers = '{address}', settings = 'login'",
                   False: f"brokers = '{self.kafka.address}'"}
        done = self.finish("--query", f"""
            CREATE TABLE a (n BIGINT)
            WITH (connector = 'kafka', topic = '{self.input}', {brokers[source]});
            CREATE TABLE b WITH (connector = 'kafka', topic = '{self.output}', {brokers[sink]});
            INSERT INTO b SELECT n FROM a""", code=code)
        self.assertNotIn(PASSWORD, done.stdout + done.stderr)
        return done.stderr

    def assert_works(self, settings, user=None):
        user = user or settings["sasl.username"]
        grant_documented(user, "Source", self.input)
        grant_documented(user, "Sink", self.output)
        self.assertNotIn("authorization", self.copy(settings))
        self.wait_for(lambda: [0, 1, 2] == sorted(
            json.loads(message.value)["n"] for message in self.kafka.client.read(self.output)))

    def assert_refused(self, settings, cause):
        self.assertRegex(self.copy(settings, code=2, sink=False), cause)
        self.assertRegex(self.copy(settings, code=2, source=False), cause)

    def test_scram_sha_512_over_tls(self):
        self.assert_works(sasl_login())

    def test_the_login_of_the_manual(self):
        settings = sasl_login()
        grant_documented(settings["sasl.username"], "Source", self.input)
        table = next(text for _, text in blocks(GUIDE) if "KAFKA_PASSWORD" in text)
        for shown, actual in {"orders": self.input, "shop": settings["sasl.username"],
                              "/etc/kafka/ca.pem": settings["ssl.ca.location"]}.items():
            table = table.replace(f"'{shown}'", f"'{actual}'")
        self.enterContext(mock.patch.dict(os.environ, BROKERS=self.kafka.address_for("SASL_SSL"),
                                          KAFKA_PASSWORD=PASSWORD))
        self.finish("--query", table + "SELECT count(*) AS n FROM orders")
        self.assertEqual(self.results(), [["n"], ["3"]])

    def test_scram_sha_256_without_tls(self):
        self.assert_works(sasl_login("SCRAM-SHA-256", "SASL_PLAINTEXT"))

    def test_plain_over_tls(self):
        self.assert_works(sasl_login("PLAIN"))

    def test_client_certificate(self):
        files = self.kafka.certificates
        self.assert_works({"security.protocol": "SSL", "ssl.ca.location": files / "broker.crt",
                           "ssl.certificate.location": files / "client.crt",
                           "ssl.key.location": files / "client.key"}, user="CN=client")

    def test_the_systems_library_logs_in_or_names_the_version_that_kafka_4_needs(self):
        folder = subprocess.check_output(["pkg-config", "--variable=libdir", "rdkafka"], text=True)
        library = f"{folder.strip()}/librdkafka.so.1"
        settings = sasl_login()
        self.enterContext(mock.patch.dict(os.environ, LD_PRELOAD=library))
        if ctypes.CDLL(library).rd_kafka_version() >= 0x02060100:
            self.assert_works(settings)
        else:
            self.assert_refused(settings, "needs librdkafka 2.6.1.*install the foreshard package")

    def test_wrong_password_is_refused(self):
        self.assert_refused(sasl_login() | {"sasl.password": PASSWORD + "2"}, "invalid credentials")

    def test_a_login_without_a_sasl_protocol_is_explained(self):
        write_properties(self.folder / "login", sasl_login(protocol="PLAINTEXT"))
        query = f"""CREATE TABLE a (n BIGINT) WITH (connector = 'kafka', topic = '{self.input}',
            brokers = '{self.kafka.address_for("SASL_PLAINTEXT")}', settings = 'login');
            SELECT count(*) FROM a"""
        with open(self.folder / "log", "w") as log:
            engine = subprocess.Popen([PROGRAM, "run", "--data", "data", "--predictor", "off",
                                       "--query", query], cwd=self.folder, stderr=log)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        self.wait_for(lambda: "sent only if security.protocol is sasl_ssl" in self.read("log"))

    def test_untrusted_broker_is_refused(self):
        other = self.kafka.certificates / "client.crt"
        self.assert_refused(sasl_login() | {"ssl.ca.location": other}, "certificate verify failed")

    def test_user_without_permissions_is_refused(self):
        self.assert_refused(sasl_login(), "authorization failed")

    def test_user_who_may_only_describe_is_refused(self):
        settings = sasl_login()
        for topic in self.input, self.output + "*":
            self.kafka.client.allow(settings["sasl.username"], "TOPIC", topic, "DESCRIBE")
        self.assert_refused(settings, "authorization failed")


class HiddenTopics(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.client, settings = secure_kafka().client, sasl_login()
        self.topic = self.client.create()
        self.permission = settings["sasl.username"], "TOPIC", self.topic, "READ"
        self.client.allow(*self.permission)
        self.client.allow(settings["sasl.username"], "GROUP", "foreshard", "READ")
        write_properties(self.folder / "login", settings)
        self.pattern = (f"kafka:{secure_kafka().address_for('SASL_SSL')}/^{self.topic}.*"
                        "?refresh=50&on-loss=skip&settings=login")

    def write(self, values):
        self.client.send(self.topic, values)

    def losses(self):
        return sum(f"{self.topic}/0 is missing" in line for line in self.rebuilt())

    def test_hidden_topic_resumes_at_its_position(self):
        self.write(rows(5))
        engine = self.follow(self.pattern)
        self.wait_for_records(5)
        self.client.revoke(*self.permission)
        self.wait_for_status(lambda status: status["source"]["records_rejected"])
        self.write(rows(5, 8))
        self.client.allow(*self.permission)
        self.wait_for_records(8)
        self.stop(engine)
        self.assert_each_once(range(8))

    def test_hidden_topic_keeps_its_position_across_restarts_and_each_absence_is_one_loss(self):
        self.write(rows(5))
        self.take(self.pattern)
        for absences in (1, 2):
            self.client.revoke(*self.permission)
            self.take(self.pattern, code=None)
            self.take(self.pattern)
            self.client.allow(*self.permission)
            self.take(self.pattern)
            self.assertEqual(self.losses(), absences)
        self.assert_each_once(range(5))

    def test_topic_recreated_after_a_recorded_deletion_is_read_from_its_start(self):
        self.write(rows(5))
        self.take(self.pattern)
        for shorter_then_longer in (rows(5, 7), rows(7, 20)):
            self.client.delete(self.topic)
            self.take(self.pattern, code=None)
            self.client.create(self.topic)
            self.write(shorter_then_longer)
            self.take(self.pattern)
        self.assertEqual(self.losses(), 2)
        self.assert_each_once(range(20))


class HiddenLimit(SinkTest):
    def outputs(self):
        return [json.loads(one.value)
                for one in Kafka(self, brokers=secure_kafka().address).read(self.topic)]

    def test_advice_for_a_limit_that_cannot_be_read_works(self):
        client, settings = secure_kafka().client, sasl_login()
        self.topic = client.create(config={"max.message.bytes": 4096})
        grant_documented(settings["sasl.username"], "Sink", self.topic)
        client.revoke(settings["sasl.username"], "TOPIC", self.topic, "DESCRIBE_CONFIGS")
        write_properties(self.folder / "login", settings)
        self.sink = f"kafka:{secure_kafka().address_for('SASL_SSL')}/{self.topic}?settings=login"
        self.feed(1000)
        self.assertIn("batch.size=", self.complete(code=2).stderr)
        self.sink += "&batch.size=4096"
        self.complete()
        self.assert_each_once()


class Cluster(OrderJobTest):
    def catch_up(self):
        """Sends one batch only, because a stream of orders makes each recovery expensive."""
        self.publisher.send(50)
        self.wait_for_orders(len(self.publisher.orders))

    def put_orders_in_flight(self):
        """Sends orders until the first of them reaches the sink, and then some more."""
        before = len(self.publisher.orders)
        self.wait_for(lambda: self.publisher.send(20) or len(self.consume()) > before,
                      RECOVERY_SECONDS_MAX)
        self.publisher.send(50)

    def test_shuffling_job_with_scram_and_tls_survives_a_machine_and_a_broker_kill(self):
        self.prepare_job(secure_kafka())
        settings = sasl_login()
        for purpose, topic in (("Source", "orders"), ("Source", "payments"), ("Sink", "paid"),
                               ("Sink", "tiers"), ("Cluster", "")):
            grant_documented(settings["sasl.username"], purpose, topic)
        self.start_job("SASL_SSL", write_properties(self.folder / "login", settings))
        self.catch_up()

        self.put_orders_in_flight()
        self.machines[2].end()
        self.catch_up()
        self.put_orders_in_flight()
        self.kafka.kill()
        self.kafka.restore()
        self.catch_up()

        self.assert_output_is_exact()
        self.running(lambda status: not any(one["problem"] for one in status["partitions"]))


if __name__ == "__main__":
    unittest.main()
