"""An aggregate without GROUP BY has its row before the job's first record."""
import json
import unittest

from program import ProgramTest

TABLE = "CREATE TABLE t (v BIGINT) WITH (path = 't.jsonl');"
COUNT = "SELECT count(*) AS n, sum(v) AS total FROM t"


class EmptyInput(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("t.jsonl")

    def test_a_sink_gets_the_row_once_and_then_its_changes(self):
        job = "--query", TABLE + COUNT, "--sink", "jsonl:o.jsonl"
        for _ in range(2):
            self.finish(*job)
            self.assertEqual(self.results()[1:], [["0", ""]])
            self.assertEqual(json.loads(self.read("o.jsonl"))["n"], 0)
        self.call("verify", "--data", "data")
        self.append("t.jsonl", '{"v": 7}')
        self.finish(*job)
        self.assertEqual(self.results()[1:], [["1", "7"]])
        self.call("verify", "--data", "data")
        self.assertEqual(self.call("rebuild", "--data", "data").stdout, '{"v": 7}\n')

    def test_reprocessing_rewrites_the_sink(self):
        self.finish("--query", TABLE + COUNT, "--sink", "jsonl:o.jsonl")
        self.finish("--query", TABLE + "SELECT count(*) + 1 AS n FROM t", "--sink", "jsonl:o.jsonl",
                    "--reprocess")
        self.assertEqual(json.loads(self.read("o.jsonl"))["n"], 1)

    def test_a_running_job_with_a_file_and_a_producer(self):
        self.start("--follow", "--query", TABLE + f"""
            CREATE TABLE u (v BIGINT) WITH (uri = 'zmq:ipc://{self.folder}/in');
            SELECT count(*) AS n FROM (SELECT v FROM t UNION ALL SELECT v FROM u)""")
        for count in 0, 1:
            self.wait_for(lambda: f"n\n{count}\n" == self.call(
                "results", "--connect", self.endpoint, code=None).stdout)
            self.append("t.jsonl", '{"v": 7}')

    def test_the_query_and_the_path_can_still_change(self):
        self.finish("--query", TABLE + COUNT)
        self.finish("--query", TABLE + "SELECT count(*) + 1 FROM t")
        self.assertEqual(self.results()[1:], [["1"]])
        self.append("u.jsonl", '{"v": 7}')
        self.finish("--query", TABLE.replace("t.jsonl", "u.jsonl") + COUNT)
        self.assertEqual(self.results()[1:], [["1", "7"]])


if __name__ == "__main__":
    unittest.main()
