"""Several sources of different kinds in one job."""
import json
import subprocess
import unittest

from broker_source import SMALL, STALE, BrokerSourceTest, rows
from brokers import Kafka, NatsServer
from program import PROGRAM, rows_of

START = 1_700_000_040  # of a minute
TIMED = "(n TIMESTAMP, WATERMARK FOR n AS n - INTERVAL '0' SECOND)"
MINUTES = "SELECT count(*) AS c FROM tumble(t, n, INTERVAL '1' MINUTE) GROUP BY window_start"


class MixedSources(BrokerSourceTest):
    def kafka(self, values):
        """Each of two partitions gets every other value."""
        kafka = Kafka(self)
        topic = kafka.topic(2)
        for i, value in enumerate(values):
            kafka.send(topic, value, i % 2)
        kafka.flush()
        return f"kafka:{kafka.brokers}/{topic}?refresh=50"

    def nats(self, values):
        server = NatsServer(self)
        client = server.client()
        client.stream("S", "s")
        client.publish("s", *values)
        return f"nats:{server.address}/S?refresh=50"

    def files(self, name, values):
        """Enough files for a ledger."""
        (self.folder / name).mkdir()
        for i in range(20):
            self.append(f"{name}/{i}.json", *values[i::20])
        return f"jsonl:{name}"

    def kill_twice(self, *job):
        for _ in range(2):
            engine = self.start(*SMALL, *job, "--rate", "1500")
            self.wait_for_status(lambda status: status["records_in"] >= 300 or (
                status["source"]["next_offset"] > 3000))
            engine.kill()
            engine.wait()

    def test_sql_reads_each_row_once_and_on_time_through_kills_and_reprocessing(self):
        values = rows(START, START + 1200)
        uris = [self.files("a", values), self.kafka(values), self.nats(values),
                self.files("b", values)]
        tables = "".join(f"CREATE TABLE t{i} {TIMED} WITH (uri = '{uri}');"
                         for i, uri in enumerate(uris))
        union = " UNION ALL ".join(f"SELECT * FROM t{i}" for i in range(4))
        query = f"{tables} CREATE VIEW t AS {union}; {MINUTES}"
        self.kill_twice("--query", query)
        self.finish(*SMALL, "--query", query)
        self.assertEqual(self.results()[1:], [["240"]] * 20)
        self.finish(*SMALL, "--query", query.replace("'1' MINUTE", "'2' MINUTE"), "--reprocess")
        self.assertEqual(self.results()[1:], [["480"]] * 10)
        self.call("verify", "--data", "data")

    def test_the_join_of_flags_reads_kafka_and_nats(self):
        values = rows(START, START + 2000)
        job = ("--source", "a=" + self.kafka(values), "--source", "b=" + self.nats(values),
               "--key", "key", "--time", "n", "--operator", "join?within=1s")
        self.kill_twice(*job)
        self.finish(*SMALL, *job)
        pairs = self.results()[1:]
        self.assertEqual((len(pairs), len(set(map(tuple, pairs)))), (2000, 2000))

    def test_standard_input_is_resent_or_continued(self):
        def run(numbers, code=0):
            done = subprocess.run(
                [PROGRAM, "run", "--data", "data", "--predictor", "off", "--until-end", *SMALL,
                 "--source", "a=jsonl:a", "--source", "b=jsonl:-", "--value", "n"], text=True,
                input="\n".join(numbers) + "\n", cwd=self.folder, capture_output=True, timeout=120)
            self.assertEqual(done.returncode, code, done.stderr)

        self.append("a", *rows(10))
        run(rows(10, 500))
        run(rows(10, 400) + rows(401, 600), STALE)
        run(rows(10, 600))
        run(rows(600, 700))
        self.assert_each_once(range(700))

    def test_what_producers_were_acknowledged_survives_a_kill(self):
        door = f"zmq:ipc://{self.folder}/door"
        for first in (0, 2000):
            self.append("a", *rows(first, first + 1000))
            self.append(f"b{first}", *rows(first + 1000, first + 2000))
            engine = self.follow("a=jsonl:a", "--source", "b=" + door)
            self.wait_for_records(1000)
            self.call("produce", "--to", door, f"b{first}")
            engine.kill()
            engine.wait()
        self.assertEqual(self.rebuilt(), rows(4000))

    def test_single_files_become_followed_ones_and_rejects_name_their_file(self):
        job = ("a=csv:a.csv", "--source", "b=csv:b.csv", "--max-rejects", "9")
        self.append("a.csv", "key,n", "k,1")
        self.append("b.csv", "n,key", "2,k")
        self.take(*job, "--agg", "max(n)")
        self.append("b.csv", "4,k")
        (self.folder / "b.csv").rename(self.folder / "b.csv.1")
        self.append("b.csv", "key,n", "k,8", "k,x")
        for more in (["max(n)"], ["sum(n)", "--reprocess"]):
            self.take(*job, "--follow", "--agg", *more)
            listed = json.loads(self.call("rejects", "--data", "data", "--json").stdout)["rejects"]
            self.assertEqual([(one["origin"], one["line"]) for one in listed],
                             [(str(self.folder / "b.csv"), 3)])
        self.assertEqual(self.counts(), {"k": 15})

    def check_windows_close(self, other):
        self.append("t", *rows(START, START + 121))
        self.append("u", *rows(START, START + 1))
        self.start(*SMALL, "--sink", "csv:out.csv?view=w", "--query", f"""
            CREATE TABLE u {other}; CREATE TABLE t {TIMED} WITH (uri = 'jsonl:t');
            CREATE MATERIALIZED VIEW v AS SELECT * FROM u;
            CREATE MATERIALIZED VIEW w AS {MINUTES}""")
        self.wait_for(lambda: self.read("out.csv").count("\n") >= 3)
        self.assertIn("60", [row[-2] for row in rows_of(self.read("out.csv"))[1:3]])

    def test_a_file_without_event_time_holds_no_watermark(self):
        self.check_windows_close("(n BIGINT) WITH (uri = 'jsonl:u')")

    def test_an_empty_stream_without_event_time_holds_no_watermark(self):
        self.check_windows_close(f"(n BIGINT) WITH (uri = '{self.nats([])}')")

    def test_an_idle_stream_releases_the_watermark(self):
        self.check_windows_close(f"{TIMED} WITH (uri = '{self.nats([])}', idle = '200ms')")


if __name__ == "__main__":
    unittest.main()
