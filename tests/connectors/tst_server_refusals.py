"""Logins and refusals of Kafka, NATS and PostgreSQL. An error quotes the server's reason."""
import os
import subprocess
import unittest
from unittest import mock

from brokers import NatsServer
from counting import SMALL, CountingTest
from kafka_broker import TOPIC_AUTHORIZATION_FAILED, KafkaBroker
from postgres_source import logical_server
from program import PROGRAM, reserve_port

OAUTH = "security.protocol=sasl_plaintext&sasl.mechanism=OAUTHBEARER"
TOKEN_COMMAND = "FORESHARD_KAFKA_TOKEN_COMMAND"


class RefusalTest(CountingTest):
    def setUp(self):
        super().setUp()
        self.enterContext(mock.patch.dict(os.environ, FORESHARD_TEMPFAIL="1"))
        self.write("in.csv", "k,v\na,1\n")

    def spawn(self, name, *flags):
        with open(self.folder / f"{name}.log", "w") as log:
            engine = subprocess.Popen([PROGRAM, "run", "--data", name, "--predictor", "off",
                                       *flags], cwd=self.folder, stderr=log)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        return engine

    def await_reason(self, name, reason):
        self.wait_for(lambda: reason in self.read(f"{name}.log"))


class Kafka(RefusalTest):
    def setUp(self):
        super().setUp()
        self.broker = KafkaBroker(self)
        self.topic = f"kafka:{self.broker.address}/t"

    def init(self, options, code):
        self.write("job.toml", f'[run]\nsource = "csv:{self.folder}/in.csv"\nkey = "k"\n')
        return self.call("cluster", "init", "--data", "new", "--config", "job.toml", "--address",
                         f"127.0.0.1:{reserve_port()}", "--partitions", 1, "--checkpoints",
                         f"dir:{self.folder}/kept", "--replica",
                         f"kafka:{self.broker.address}{options}", code=code).stderr

    def test_sink_quotes_the_topic_policy(self):
        self.broker.topic_policy = "names begin with a team"
        self.assertIn("with a team", self.count("csv:in.csv", "--sink", self.topic, code=2).stderr)

    def test_init_refuses_brokers_that_do_not_trim(self):
        self.broker.trim_error = TOPIC_AUTHORIZATION_FAILED
        self.assertRegex(self.init("", code=2), "DeleteRecords.*authorization failed")
        self.broker.trim_error = 0
        os.environ[TOKEN_COMMAND] = "echo sesame"
        self.assertNotIn("Kafka at", self.init("?" + OAUTH, code=0))

    def test_command_supplies_and_renews_tokens(self):
        os.environ[TOKEN_COMMAND] = 'echo "$FORESHARD_KAFKA_BROKERS" > asked; echo first'
        self.count("csv:in.csv", "--sink", f"{self.topic}?{OAUTH}")
        self.assertEqual(set(self.broker.tokens), {"first"})
        self.assertIn(self.broker.address, self.read("asked"))

        os.environ[TOKEN_COMMAND] = "echo >> runs; echo second 1"
        self.spawn("reader", *SMALL, "--source", f"{self.topic}?{OAUTH}")
        self.wait_for(lambda: "second" in self.broker.tokens and len(self.read("runs")) > 3)

    def test_failures_name_their_cause_and_no_token(self):
        causes = {"": "OAUTHBEARER has no tokens", "echo sesame; false": "the command failed",
                  "echo sesame soon": "is not a token", "echo wrong": "the audience differs"}
        for name, os.environ[TOKEN_COMMAND] in enumerate(causes):
            self.spawn(str(name), *SMALL, "--source", f"{self.topic}?{OAUTH}")
        for name, cause in enumerate(causes.values()):
            self.await_reason(name, cause)
            self.assertNotIn("sesame", self.read(f"{name}.log"))


class Nats(RefusalTest):
    def test_source_and_sink_quote_a_missing_permission(self):
        self.write("nats.conf", """no_auth_user: job
            authorization {users: [{user: job, password: x, permissions: {publish: "own"}}]}""")
        uri = f"nats:{NatsServer(self, '-c', self.folder / 'nats.conf').address}/t"
        self.spawn("source", *self.flags(uri))
        self.spawn("sink", *self.flags("csv:in.csv", "--sink", uri))
        for name in "source", "sink":
            self.await_reason(name, "Permissions Violation")


class Postgres(RefusalTest):
    def test_full_server_is_awaited_or_is_a_failure_that_systemd_restarts(self):
        server = logical_server(type(self))
        server.sql("""CREATE USER job PASSWORD 'sesame' REPLICATION CONNECTION LIMIT 0;
            GRANT CREATE ON DATABASE postgres TO job; GRANT ALL ON SCHEMA public TO job;
            SET ROLE job; CREATE TABLE t (k text PRIMARY KEY); INSERT INTO t VALUES ('a')""")
        os.environ["PGPASSWORD"] = "sesame"
        url = f"url = 'postgres://job@127.0.0.1:{server.port}/postgres'"
        file = "CREATE TABLE f WITH (path = 'in.csv');"
        jobs = {
            "source": f"CREATE TABLE t WITH (connector = 'postgres-cdc', {url}); SELECT k FROM t",
            "sink": f"""{file} CREATE TABLE o WITH (connector = 'postgres', {url});
                INSERT INTO o SELECT k FROM f""",
            "lookup": f"""{file} CREATE TABLE t (k TEXT) WITH (connector = 'postgres', {url});
                SELECT t.k FROM f JOIN t FOR SYSTEM_TIME AS OF proctime() ON t.k = f.k"""}

        def start(name):
            return self.spawn(name, *SMALL, "--until-end", "--query", jobs[name])
        engines = {name: start(name) for name in jobs}
        for name in jobs:
            self.await_reason(name, "too many connections for role")
        server.sql("ALTER USER job CONNECTION LIMIT -1")
        for name, engine in engines.items():
            if engine.wait(60) == os.EX_TEMPFAIL:
                engine = start(name)
            self.assertEqual(engine.wait(60), 0, self.read(f"{name}.log"))

        server.sql("REVOKE CONNECT ON DATABASE postgres FROM PUBLIC")
        self.assertEqual(start("sink").wait(60), 2)
        self.assertIn("does not have CONNECT privilege", self.read("sink.log"))


if __name__ == "__main__":
    unittest.main()
