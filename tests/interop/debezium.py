"""Debezium's PostgreSQL connector in a standalone Kafka Connect worker, on loopback."""
import json
import urllib.request

from jvm import Jvm, jar_folder, write_properties
from postgres import Postgres
from program import reserve_port

JSON_CONVERTER = "org.apache.kafka.connect.json.JsonConverter"


def logical_postgres(test_class):
    """A PostgreSQL server that allows logical replication."""
    postgres = Postgres(test_class)
    postgres.sql("ALTER SYSTEM SET wal_level = logical")
    postgres.stop()
    postgres.start()
    return postgres


class Debezium(Jvm):
    """Writes each table to the topic PREFIX.SCHEMA.TABLE. Apart from the addresses and the choice
    of PostgreSQL's built-in decoder, the settings are the defaults, plus `settings`."""

    def __init__(self, add_cleanup, brokers, postgres, prefix="db", settings=None):
        super().__init__(add_cleanup, "connect", "org.apache.kafka.connect.cli.ConnectStandalone",
                         heap="1g")
        self._url = f"http://127.0.0.1:{reserve_port()}"
        (self.folder / "plugins").mkdir()
        (self.folder / "plugins/debezium").symlink_to(jar_folder("debezium"))
        write_properties(self.folder / "worker.properties", {
            "bootstrap.servers": brokers,
            "listeners": self._url,
            "key.converter": JSON_CONVERTER,
            "value.converter": JSON_CONVERTER,
            "offset.storage.file.filename": self.folder / "offsets",
            "offset.flush.interval.ms": 10_000,  # as in Kafka's sample file
            "plugin.path": self.folder / "plugins",
            "plugin.discovery": "service_load",  # Scanning all classes would take much longer.
        })
        write_properties(self.folder / "connector.properties", {
            "name": "postgres",
            "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
            "plugin.name": "pgoutput",
            "topic.prefix": prefix,
            "database.hostname": "127.0.0.1",
            "database.port": postgres.port,
            "database.user": "test",
            "database.dbname": "postgres",
        } | (settings or {}))
        self.start()

    def start(self, wait=True):
        self.spawn("worker.properties", "connector.properties")
        if wait:
            self.wait_until_ready()

    def wait_until_ready(self):
        """Returns when the snapshot has been read and the connector follows the WAL."""
        self.wait_for_log("Starting streaming")

    def has_stored_offsets(self):
        """A worker that is killed before it has stored an offset takes a new snapshot."""
        return (self.folder / "offsets").exists()

    def task(self):
        """The task's "state", and its "trace" after a failure."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"{self._url}/connectors/postgres/tasks/0/status", timeout=60) as response:
            return json.load(response)
