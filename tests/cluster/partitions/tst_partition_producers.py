"""Producers, zmq: sinks and generators on a partitioned cluster."""
import collections
import csv
import json
import os
import signal
import subprocess
import unittest

from brokers import NatsServer
from partitioned import PartitionedTest, worker_pids
from program import PROGRAM

QUERY = ("CREATE TABLE t (customer TEXT, total BIGINT) WITH (connector = 'zmq', endpoint = '{}');"
         "SELECT customer, count(*) AS orders, sum(total) AS spent FROM t GROUP BY customer")
UNUSED = "tcp://127.0.0.1:1"  # every edge has --producers


class ProducerTest(PartitionedTest):
    def setUp(self):
        super().setUp()
        self.replica = "--replica", f"jetstream:{NatsServer(self).address}"
        self.sums, self.producers = collections.defaultdict(lambda: [0, 0]), []

    def lines(self, count):
        first, text = sum(one[0] for one in self.sums.values()), ""
        for n in range(first, first + count):
            row = {"customer": f"c{n * n % 101}", "total": 1 + n % 13}
            self.sums[row["customer"]][0] += 1
            self.sums[row["customer"]][1] += row["total"]
            text += json.dumps(row) + "\n"
        return text

    def start_producers(self, partitions):
        """Their ids are random, so it starts as many as give every partition one."""
        to = ",".join(f"tcp://{one.name}@{one.host.at('producers')}" for one in self.machines
                      if "edge" in one.roles)
        keys, reached = self.keys_for("producer"), set()
        while len(reached) < partitions:
            chunks = self.folder / f"chunks{len(self.producers)}.txt"
            self.producers.append(self.clients.spawn(
                PROGRAM, "produce", "--to", f"zmq:{to}", "--keys", keys, "--patience", 0,
                "--chunks", chunks, "-", stdin=subprocess.PIPE, stderr=subprocess.DEVNULL,
                bufsize=0))
            self.producers[-1].stdin.write(self.lines(1).encode())
            self.wait_for(lambda: chunks.exists() and chunks.read_text().endswith("\n"))
            reached.add(int(chunks.read_text().split()[0], 16) % partitions)

    def push(self, count=150):
        for producer in self.producers:
            producer.stdin.write(self.lines(count).encode())

    def finish(self):
        for producer in self.producers:
            producer.stdin.close()
        self.assertEqual({producer.wait(120) for producer in self.producers}, {0})

    def assert_counted(self, machine):
        def counted():
            rows = list(csv.reader(machine.call("results", check=False).stdout.splitlines()))[1:]
            return {row[0]: [int(row[1]), int(float(row[2]))] for row in rows}
        try:
            self.wait_for(lambda: counted() == self.sums)
        finally:
            self.assertEqual(counted(), self.sums)


class PartitionProducers(ProducerTest):
    def check_every_line_counts_once(self, **job):
        self.start_cluster(*self.replica, roles=("edge", "node"), partitions=2, **job)
        edge, node = self.machines
        self.start_producers(2)
        self.push()
        self.assert_counted(edge)
        self.push()
        self.move(0)
        self.push()
        os.kill(worker_pids(self.owner(1))[1], signal.SIGKILL)
        self.push()
        if self.owner(1) is edge:
            self.move(1)
        self.push()
        node.end()
        self.push()
        self.finish()
        self.assert_counted(edge)

    def test_a_sql_job_counts_every_line_once_through_a_move_a_kill_and_a_failover(self):
        self.check_every_line_counts_once(query=QUERY.format(UNUSED))

    def test_a_flag_job_counts_every_line_once_through_a_move_a_kill_and_a_failover(self):
        self.check_every_line_counts_once(source=f"zmq:{UNUSED}", key="customer", value="total")

    def test_an_edge_takes_over_the_endpoint_of_another_on_its_host(self):
        endpoint = f"ipc://{self.folder}/in.sock"
        self.start_cluster(*self.replica, roles=("edge", "edge", "control"), partitions=1,
                           query=QUERY.format(endpoint))
        for edge in self.machines[:2]:
            edge.end(signal.SIGTERM)
            at = edge.command.index("--producers")
            del edge.command[at:at + 2]
            edge.start()
            self.running()
        first, second, _ = self.machines
        self.wait_for(lambda: "this machine takes it once it is free" in second.said())
        for _ in range(2):
            self.clients.run(PROGRAM, "produce", "--to", f"zmq:{endpoint}", "--patience", 0, "-",
                             input=self.lines(100))
            if first.runs():
                first.end()
        self.assert_counted(second)


class OnePartition(ProducerTest):
    def test_a_zmq_sink_gets_each_change_once_through_a_move_and_a_kill(self):
        endpoint, out = f"ipc://{self.folder}/sink.sock", self.folder / "out.csv"
        self.clients.spawn(PROGRAM, "sink", "--listen", endpoint, "--out", f"csv:{out}",
                           stderr=subprocess.DEVNULL)
        self.start_cluster(*self.replica, partitions=1,
                           query=QUERY.format(UNUSED), sink=f"zmq:{endpoint}")

        def is_complete():
            rows = collections.Counter()
            for row in csv.DictReader(out.read_text().splitlines() if out.exists() else []):
                key = row["customer"], row["orders"], row["spent"]
                rows[key] += 1 if row["_op"] == "insert" else -1
            return {key: count for key, count in rows.items() if count} == {
                (key, str(count), str(spent)): 1 for key, (count, spent) in self.sums.items()}
        self.start_producers(1)
        self.push()
        self.wait_for(is_complete)
        self.push()
        self.move(0)
        self.push()
        os.kill(worker_pids(self.owner(0))[0], signal.SIGKILL)
        self.push()
        self.finish()
        self.wait_for(is_complete)

    def test_a_generator_gives_the_results_of_one_process_through_a_move_and_a_kill(self):
        self.start_cluster(*self.replica, partitions=1, source="synth:uniform?count=6000&keys=50",
                           rate=1000)
        self.running(lambda status: status["records_applied"] > 0)
        self.move(0)
        os.kill(worker_pids(self.owner(0))[0], signal.SIGKILL)
        self.call("run", "--source", "synth:uniform?count=6000&keys=50", "--data", "alone",
                  "--until-end", "--predictor", "off")
        self.assert_as_alone()


if __name__ == "__main__":
    unittest.main()
