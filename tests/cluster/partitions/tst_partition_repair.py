"""A real nats-server loses the newest messages of a cluster's streams, as after a power cut."""
import collections
import json
import os
import shutil
import signal
import unittest

from brokers import NatsServer
from partitioned import NatsOrders, PartitionedTest, worker_pids


class PartitionRepairTest(PartitionedTest):
    def start(self, roles=("edge",), **job):
        self.orders = NatsOrders(self, inputs=2, keyed=False)
        self.server = self.orders.server
        self.start_cluster(roles=roles, partitions=2, policy="fixed:300", **job, query=f"""
            CREATE TABLE orders (shop TEXT) WITH (connector = 'nats', stream = 'ORDERS',
                url = '{self.server.address}', subject = '{self.orders.subjects}');
            SELECT shop, count(*) AS n FROM orders GROUP BY shop""")
        self.feed()
        self.server.process.send_signal(signal.SIGSTOP)
        shutil.copytree(self.server.folder, self.folder / "synced")
        self.server.process.send_signal(signal.SIGCONT)
        self.feed()

    def feed(self, count=200):
        self.orders.send(count)
        shops = collections.Counter(json.loads(line)["shop"] for line in self.orders.lines)
        self.assert_results("shop,n\n" + "".join(f"{s},{n}\n" for s, n in sorted(shops.items())))

    def lose_tails(self, pattern="F*", deleted=False):
        self.server.kill()
        streams = list((self.folder / "synced").glob(f"jetstream/*/streams/{pattern}"))
        self.assertTrue(streams)
        for stream in streams:
            place = self.server.folder / stream.relative_to(self.folder / "synced")
            shutil.rmtree(place)
            if not deleted:
                shutil.copytree(stream, place)
        self.server.start()
        self.orders.client = self.server.client()

    def kill(self, machine):
        machine.end()
        self.wait_for(lambda: not worker_pids(machine))

    def await_repair(self, what):
        self.wait_for(lambda: f"the broker has lost acknowledged {what}" in self.machines[0].ctl(
            "events", check=False).stdout)

    def await_problem(self, text):
        self.until(lambda status: any(text in row["problem"] for row in status["partitions"]))

    def test_running_workers_repair_all_streams(self):
        self.start()
        self.lose_tails()

        self.feed()
        self.await_repair("log entries")

    def test_deleted_streams_are_rebuilt_for_an_empty_directory(self):
        self.start()
        machine, = self.machines
        machine.end(signal.SIGTERM)
        self.lose_tails(deleted=True)
        machine.start()

        self.feed()
        self.await_repair("checkpoint objects")
        self.kill(machine)
        shutil.rmtree(machine.data / "partitions")
        machine.start()
        self.feed()

    def test_previous_owner_repairs_a_partition_that_has_moved(self):
        self.start(roles=("edge", "node"))
        self.move(0)
        self.feed()
        for machine in self.machines:
            self.kill(machine)
        self.lose_tails()
        for machine in self.machines:
            machine.start()

        self.feed()
        self.await_repair("log entries")

    def test_unread_shuffle_messages_are_sent_again(self):
        self.start()
        machine, = self.machines
        sent = self.running(lambda status: not status["source"]["shuffle"]["busy"]
                            and status["source"]["shuffle"]["rows_sent"] >= 28)["source"]["shuffle"]
        receiver = worker_pids(machine)[1]
        os.kill(receiver, signal.SIGSTOP)
        self.orders.send(200)
        self.until(lambda status: status["source"]["shuffle"]["rows_sent"] > sent["rows_sent"])
        self.lose_tails("*_s-*")
        os.kill(receiver, signal.SIGKILL)

        self.feed(0)
        self.await_repair("shuffle messages")

    def test_job_names_the_loss_until_the_copy_returns(self):
        self.start()
        machine, = self.machines
        machine.end(signal.SIGTERM)
        (machine.data / "partitions/0").rename(self.folder / "away")
        self.lose_tails("*_p-0")
        machine.start()

        self.await_problem("are missing: the log was deleted or has lost acknowledged messages")
        (self.folder / "away/copy").rename(machine.data / "partitions/0/copy")
        self.feed()

    def test_commands_refuse_a_short_log_until_it_is_repaired(self):
        self.start()
        machine, = self.machines
        machine.end(signal.SIGTERM)
        self.lose_tails("*_p-0")

        def assert_refused(command):
            done = machine.call(command, check=False)
            self.assertNotEqual(done.returncode, 0, done.stdout)
            self.assertIn("has lost acknowledged messages", done.stderr)
        assert_refused("verify")
        (machine.data / "partitions/0").rename(self.folder / "away")
        assert_refused("results")
        (self.folder / "away").rename(machine.data / "partitions/0")
        (machine.data / "log.ends").unlink()
        assert_refused("results")
        machine.start()
        self.feed()

    def start_with_own_repository(self, **job):
        server = NatsServer(self)
        self.append("in.csv", "k,note")
        self.start_cluster("--replica", f"jetstream:{server.address}", "--checkpoints",
                           f"dir:{self.folder}/checkpoints", roles=("edge",), partitions=1,
                           policy="fixed:50", source=f"csv:{self.folder}/in.csv", key="k", **job)
        return server

    def assert_waits_for_its_checkpoints(self, problem, rows):
        machine, = self.machines
        checkpoints = self.folder / "checkpoints"
        machine.end(signal.SIGTERM)
        expected = machine.call("results").stdout
        shutil.rmtree(machine.data / "partitions")
        shutil.copytree(checkpoints, self.folder / "away")
        for path in checkpoints.glob("*/*"):
            path.unlink()
        machine.start()

        self.await_problem("checkpoints are missing, and " + problem)
        shutil.copytree(self.folder / "away", checkpoints, dirs_exist_ok=True)
        self.running()
        self.assert_results(expected)
        self.append("in.csv", *(f"k{i}," for i in range(20)))
        self.until(lambda status: status["records_applied"] == rows + 20)

    def test_checkpoints_that_return_late_count_again(self):
        nats, rows = self.start_with_own_repository(retain_bytes=1).client(), 0
        while nats.api("STREAM.LIST")["streams"][0]["state"]["first_seq"] < 10:
            self.append("in.csv", *(f"k{i % 20},{os.urandom(500).hex()}" for i in range(500)))
            rows += 500
            self.until(lambda status: status["records_applied"] == rows)

        self.assert_waits_for_its_checkpoints("the records that they cover are trimmed", rows)

    def test_split_shard_waits_for_its_checkpoints(self):
        self.start_with_own_repository()
        self.machines[0].ctl("--partition", 0, "split", 0)
        self.append("in.csv", *(f"k{i}," for i in range(200)))
        self.until(lambda status: status["records_applied"] == 200)
        self.wait_for(lambda: len(list(self.folder.glob("checkpoints/*/2-*"))) >= 2)

        self.assert_waits_for_its_checkpoints("only they have the state of shard 2", 200)

    def test_other_partition_notices_a_loss_that_no_machine_knows(self):
        self.start()
        self.assert_unknown_loss_is_noticed("*_p-0")

    def test_other_partition_notices_a_lost_restart(self):
        self.start()
        os.kill(worker_pids(self.machines[0])[0], signal.SIGKILL)
        self.feed()
        self.assert_unknown_loss_is_noticed("*_[ps]*-0")

    def assert_unknown_loss_is_noticed(self, streams):
        machine, = self.machines
        self.kill(machine)
        shutil.rmtree(machine.data / "partitions/0")
        (machine.data / "log.ends").unlink()
        self.lose_tails(streams)
        machine.start()

        self.await_problem("partition 0 has resumed without batches")


if __name__ == "__main__":
    unittest.main()
