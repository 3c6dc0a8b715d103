"""`cluster init` against an Apache Kafka that has ACLs."""
import unittest

from kafka_cluster import KafkaCluster
from program import ProgramTest, reserve_port


class TopicOptionsTest(ProgramTest):
    def test_init_quotes_each_refusal_until_the_options_fit(self):
        kafka = KafkaCluster(self.addCleanup, secure=True)
        kafka.client.add_user("ann", "secret")
        (self.folder / "job.toml").write_text('[run]\nsource = "csv:in/*.csv"\nkey = "k"\n')

        def init(options, password="secret", code=2):
            replica = (f"kafka:{kafka.address_for('SASL_PLAINTEXT')}?sasl.username=ann"
                       "&security.protocol=SASL_PLAINTEXT&sasl.mechanisms=SCRAM-SHA-512"
                       f"&sasl.password={password}{options}")
            return self.call("cluster", "init", "--data", "m", "--config", "job.toml",
                             "--address", f"127.0.0.1:{reserve_port()}", "--partitions", 2,
                             "--checkpoints", f"dir:{self.folder}/saved", "--replica", replica,
                             code=code).stderr

        self.assertIn("invalid credentials", init("", password="wrong"))
        kafka.client.allow("ann", "TOPIC", "team*", "CREATE", "DESCRIBE", "DELETE")
        self.assertIn("Authorization failed", init(""))
        for missing in "WRITE", "READ":
            self.assertIn("authorization failed", init("&prefix=team"))
            kafka.client.allow("ann", "TOPIC", "team*", missing)
        self.assertIn("Unknown topic config name", init("&prefix=team&topic-config=no.such=1"))
        self.assertIn("could delete", init("&prefix=team&topic-config=retention.ms=1"))
        self.assertIn("replication factor of 1",
                      init("&prefix=team&topic-config=unclean.leader.election.enable=", code=0))
        self.wait_for(lambda: not any("trial" in name for name in kafka.client.topics()))


if __name__ == "__main__":
    unittest.main()
