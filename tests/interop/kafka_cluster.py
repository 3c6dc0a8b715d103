"""Apache Kafka in KRaft mode, on loopback.

As a program, runs a command with FORESHARD_KAFKA set to the address of a new cluster.
"""
import argparse
import contextlib
import functools
import os
import secrets
import subprocess
import sys

from java_client import JavaClient
from jvm import Jvm, run_tool, temporary_folder, write_properties
from program import reserve_port

SECURE_PROTOCOLS = ("SSL", "SASL_PLAINTEXT", "SASL_SSL")
# These settings save memory, threads and waiting. Clients see the behaviour of the defaults.
SMALL_BROKER = {
    "num.network.threads": 1,
    "num.io.threads": 4,
    "background.threads": 2,
    "group.coordinator.threads": 1,
    "group.initial.rebalance.delay.ms": 0,
    "offsets.topic.num.partitions": 3,
    "transaction.state.log.num.partitions": 3,
    "log.cleaner.dedupe.buffer.size": 4 << 20,
    "log.index.size.max.bytes": 256 << 10,
    "log.cleaner.backoff.ms": 1000,
    "log.initial.task.delay.ms": 1000,
    "log.retention.check.interval.ms": 1000,
}
# By default, a dead broker stays leader for 9 s, and its successor process waits as long.
QUICK_FAILOVER = {"broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 500}


def write_certificate(folder, name):
    """Writes a self-signed certificate for 127.0.0.1 to NAME.crt and its key to NAME.key."""
    run_tool("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
             "-nodes", "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1",
             "-keyout", f"{name}.key", "-out", f"{name}.crt", cwd=folder)


def security_settings(folder):
    for name in "broker", "client":
        write_certificate(folder, name)
    (folder / "broker.pem").write_text(
        (folder / "broker.key").read_text() + (folder / "broker.crt").read_text())
    scram = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
    plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_plain="sesame";'
    logins = {"SCRAM-SHA-256": scram, "SCRAM-SHA-512": scram, "PLAIN": plain}
    return {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users": "User:ANONYMOUS",
        "ssl.keystore.type": "PEM",
        "ssl.keystore.location": folder / "broker.pem",
        "ssl.truststore.type": "PEM",
        "ssl.truststore.location": folder / "client.crt",
        "listener.name.ssl.ssl.client.auth": "required",
        "sasl.enabled.mechanisms": ",".join(logins),
        **{f"listener.name.{listener}.{mechanism.lower()}.sasl.jaas.config": module
           for listener in ("sasl_plaintext", "sasl_ssl") for mechanism, module in logins.items()},
    }


class Broker(Jvm):
    """A process with the roles of broker and controller."""

    def __init__(self, add_cleanup, node_id, addresses):
        super().__init__(add_cleanup, "kafka", "kafka.Kafka", heap="1g")
        self.node_id, self.addresses = node_id, addresses
        self.data = self.folder / "data"

    def format(self, cluster_id, settings):
        listeners = ",".join(f"{name}://{address}" for name, address in self.addresses.items())
        path = write_properties(self.folder / "server.properties", settings | {
            "node.id": self.node_id, "log.dirs": self.data, "listeners": listeners})
        run_tool(*self.command("kafka.tools.StorageTool", "format", "-t", cluster_id, "-c", path))

    def start(self, wait=True):
        """The broker becomes ready only while a majority of the cluster runs."""
        self.spawn("server.properties", options=[
            "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
            "-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info"])
        if wait:
            self.wait_until_ready()

    def wait_until_ready(self):
        self.wait_for_log("Kafka Server started")


class KafkaCluster:
    """`add_cleanup` is a test's addCleanup or addClassCleanup. `address` needs no login and has
    every permission. A `secure` cluster also has the listeners of SECURE_PROTOCOLS, whose users
    have only the permissions that are granted to them."""

    def __init__(self, add_cleanup, size=1, secure=False, settings=None, host="127.0.0.1"):
        self._add_cleanup = add_cleanup
        listeners = ("PLAINTEXT", "CONTROLLER", *(SECURE_PROTOCOLS if secure else ()))
        self.brokers = {
            node: Broker(add_cleanup, node, {one: f"{host}:{reserve_port()}" for one in listeners})
            for node in range(1, size + 1)}
        self.address = self.address_for("PLAINTEXT")
        replicas, majority = min(size, 3), min(size, 3) // 2 + 1
        common = SMALL_BROKER | {
            "process.roles": "broker,controller",
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": ",".join(
                f"{node}@{one.addresses['CONTROLLER']}" for node, one in self.brokers.items()),
            "listener.security.protocol.map": ",".join(
                f"{name}:{name.replace('CONTROLLER', 'PLAINTEXT')}" for name in listeners),
            "default.replication.factor": replicas,
            "min.insync.replicas": majority,
            "offsets.topic.replication.factor": replicas,
            "transaction.state.log.replication.factor": replicas,
            "transaction.state.log.min.isr": majority,
        }
        if secure:
            self.certificates = temporary_folder(add_cleanup)
            common |= security_settings(self.certificates)
        cluster_id = secrets.token_hex(11)
        for broker in self.brokers.values():
            broker.format(cluster_id, common | (settings or {}))
        self.restore()

    def address_for(self, protocol):
        return ",".join(broker.addresses[protocol] for broker in self.brokers.values())

    @functools.cached_property
    def client(self):
        return JavaClient(self._add_cleanup, self.address)

    def kill(self):
        for broker in self.brokers.values():
            broker.kill()

    def restore(self):
        """Thaws or starts every broker, and waits until all are ready."""
        for broker in self.brokers.values():
            if broker.is_running():
                broker.thaw()
            else:
                broker.start(wait=False)
        for broker in self.brokers.values():
            broker.wait_until_ready()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=1, help="the number of brokers")
    parser.add_argument("command", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    if not arguments.command:
        parser.error("the command is missing")
    with contextlib.ExitStack() as cleanups:
        address = KafkaCluster(cleanups.callback, arguments.size).address
        return subprocess.call(arguments.command, env=os.environ | {"FORESHARD_KAFKA": address})


if __name__ == "__main__":
    sys.exit(main())
