"""Writes clusters with a released program, for tst_released_clusters.

Usage: PYTHONPATH=../operators:../connectors write_clusters.py FORESHARD ARCHIVE.tar.xz [KIND...]

A cluster is a folder with the machines `a`, `b` and `c`, the JetStream store `js`, the sink
`out.db`, and `expected.json`, which is computed here. The machines are killed with windows open,
and half of the input is published afterwards. The kind `versions` has run two earlier versions of
the job, which `versions.json` lists.
"""
import collections
import contextlib
import json
import pathlib
import random
import sys
import tarfile
from typing import Any

from archived_cluster import MACHINES, NATS_PORT, ArchivedCluster, enter_namespaces
from brokers import NatsClient

KINDS = {"single-reader": [], "partitioned": ["--partitions", "3"],
         "versions": ["--partitions", "3"]}
ORDERS = 1200
START = 1_772_359_200
JOB = """CREATE TABLE orders (at TIMESTAMP, customer TEXT, cents BIGINT,
    WATERMARK FOR at AS at - INTERVAL '2' MINUTE)
    WITH (connector = 'nats', url = '127.0.0.1:{port}', stream = 'ORDERS{{0..2}}');
CREATE TABLE minutes WITH (connector = 'sqlite', path = '{folder}/out.db', form = 'log');
INSERT INTO minutes SELECT customer, window_start, count(*) AS orders, sum(cents) AS cents
    FROM tumble(orders, at, INTERVAL '1' MINUTE) GROUP BY customer, window_start, window_end;
CREATE MATERIALIZED VIEW sizes AS SELECT orders, count(*) AS customers, sum(cents) AS cents
    FROM (SELECT customer, count(*) AS orders, sum(cents) AS cents FROM orders GROUP BY customer)
    GROUP BY orders;
"""


def draw_orders() -> list[Any]:
    """The last order of each stream is late enough to close the windows of the first ORDERS."""
    chance = random.Random(1)
    return [{"at": START + second, "customer": f"c{chance.randrange(40)}",
             "cents": chance.randrange(10_000)} for second in [*range(ORDERS), *[ORDERS + 600] * 3]]


def counts_and_sums(rows: list[Any]) -> list[list[Any]]:
    """Groups the rows by all columns but the last, which is added up."""
    groups = collections.defaultdict(list)
    for *key, value in rows:
        groups[tuple(key)].append(value)
    return sorted([*key, len(values), sum(values)] for key, values in groups.items())


def sizes_of(orders: list[Any]) -> list[list[Any]]:
    customers = counts_and_sums([(one["customer"], one["cents"]) for one in orders])
    return counts_and_sums([row[1:] for row in customers])


def minutes_of(orders: list[Any]) -> list[list[Any]]:
    return counts_and_sums([(one["customer"], one["at"] // 60 * 60, one["cents"])
                            for one in orders])


def publish(client: NatsClient, orders: list[Any]) -> None:
    for n, order in enumerate(orders):
        client.publish(f"orders.{n % 3}", json.dumps(order))


def write_job(cluster: ArchivedCluster, factor: int) -> None:
    """The view counts each customer `factor` times."""
    sql = JOB.format(port=NATS_PORT, folder=cluster.folder)
    if factor > 1:
        sql = sql.replace("count(*) AS customers", f"{factor} * count(*) AS customers")
    (cluster.folder / "job.sql").write_text(sql)


def deploy_versions(cluster: ArchivedCluster) -> None:
    for factor in 2, 1:
        write_job(cluster, factor)
        done = cluster.call("deploy", "--data", cluster.leader(), "job.sql", "--reprocess")
        assert done.returncode == 0, done.stderr
    (cluster.folder / "versions.json").write_text(cluster.job("versions", "--json"))


def start_machines(cluster: ArchivedCluster, flags: list[str]) -> None:
    (cluster.folder / "job.toml").write_text(
        '[run]\nsql = "job.sql"\npredictor = "off"\nshards = 2\npolicy = "fixed:500"\n')
    command = ["init", "--config", "job.toml", "--replica", f"jetstream:127.0.0.1:{NATS_PORT}",
               *flags]
    for port, name in enumerate(MACHINES, 7401):
        done = cluster.call("cluster", *command, "--data", name, "--name", name, "--host", name,
                            "--roles", "edge,node", "--address", f"127.0.0.1:{port}")
        if done.returncode != 0:
            sys.exit(done.stderr)
        if command[0] == "init":
            command = ["join", "--token", done.stdout.strip()]
        cluster.serve(name)
        cluster.leader()
    cluster.wait_for("all machines to vote and work", lambda: is_spread(cluster.status()))


def is_spread(status: Any) -> bool:
    if not status:
        return False
    voters = [one for one in status["raft"]["members"] if one["role"] != "learner"]
    owners = ({one["machine"] for one in status["partitions"] if one["state"] == "running"}
              if status.get("partitions") else {one["node"] for one in status["shards"]})
    return len(voters) == len(owners) == len(MACHINES)


def write_cluster(program: pathlib.Path, name: str) -> pathlib.Path:
    orders = draw_orders()
    first, second = orders[:ORDERS // 2], orders[ORDERS // 2:]
    with ArchivedCluster(program, name) as broker:
        broker.folder.mkdir()
        broker.start_broker()
        client = broker.enter_context(contextlib.closing(NatsClient(NATS_PORT, {})))
        for n in range(3):
            client.stream(f"ORDERS{n}", f"orders.{n}")
        publish(client, first[:30])
        with ArchivedCluster(program, name) as cluster:
            write_job(cluster, 3 if name == "versions" else 1)
            start_machines(cluster, KINDS[name])
            if name == "versions":
                deploy_versions(cluster)
            publish(client, first[30:])
            cluster.wait_for("the view", lambda: cluster.view_rows() == sizes_of(first))
            cluster.wait_for("a row in the sink", cluster.sink_rows)
        publish(client, second)
    (broker.folder / "log").unlink()
    (broker.folder / "expected.json").write_text(
        json.dumps({"sizes": sizes_of(orders), "minutes": minutes_of(orders[:ORDERS])}))
    return broker.folder


def main(program: str, archive: str, *kinds: str) -> None:
    if not enter_namespaces():
        sys.exit("write clusters: namespaces are not available: run this script as root")
    with tarfile.open(archive, "w:xz") as tar:
        for name in kinds or ("single-reader", "partitioned"):
            tar.add(write_cluster(pathlib.Path(program).resolve(), name), name)


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
