"""A running engine serves its results and isolates a hot SQL key."""
import json
import unittest

from program import ProgramTest


class ServedResults(ProgramTest):
    def served(self, *flags, code=0):
        return self.call("results", "--connect", self.endpoint, *flags, code=code)

    def applies(self, records):
        self.wait_for(lambda: (self.status() or {}).get("records_applied", 0) >= records)

    def test_results_equal_those_of_the_directory(self):
        self.append("in.csv", "k,v,t", *(f"k{n * n % 11},{n / 4},{1_700_000_000 + n}"
                                         for n in range(200)))
        self.start("--source", "csv:in.csv", "--follow", "--key", "k", "--value", "v",
                   "--time", "t", "--operator", "all=aggregate",
                   "--operator", "minutes=window:tumbling?size=1m", "--operator", "top=topk?k=3")
        self.applies(200)
        for flags in ((), ("--key", "k4"), ("--as-of", 50), ("--format", "jsonl"),
                      ("--where", "count > 20", "--order-by", "sum desc", "--limit", 2),
                      ("--operator", "minutes"), ("--operator", "top", "--limit", 2)):
            own = self.call("results", "--data", "data", *flags)
            self.assertGreater(own.stdout.count("\n"), 1)
            served = self.served(*flags)
            self.assertEqual((served.stdout, served.stderr), (own.stdout, own.stderr))
        self.assertIn("has the key k2", self.served("--key", "k2", code=1).stderr)
        self.assertIn("only a SQL job", self.served("--view", "v", code=2).stderr)
        self.assertIn("no partitions", self.served("--partition", 0, code=2).stderr)
        self.assertIn("k4", self.call("locate", "--connect", self.endpoint, "--offset", 3).stdout)

    def test_hot_sql_key_gets_its_own_shard(self):
        self.append("in.csv", "shop,day")
        self.start("--follow", "--query", """
            CREATE TABLE t (shop TEXT, day DATE)
            WITH (connector = 'file', format = 'csv', path = 'in.csv');
            SELECT shop, day, count(*) AS n FROM t GROUP BY shop, day""")
        rounds, key = [], "big,2024-05-06"

        def hot():
            self.append("in.csv", *[key] * 20, *(f"s{n},2024-05-06" for n in range(5)))
            rounds.append(1)
            return [one for one in (self.status() or {}).get("shards", [])
                    if (one["busiest_key"] or {}).get("key") == key]
        self.wait_for(hot)
        self.assertIn("not the hottest key", self.ctl("isolate", "other").stderr)
        self.assertIn("no such stage", self.ctl("isolate", key, "--stage", 2).stderr)
        self.assertIn("omit --over", self.ctl("isolate", key, "--over", 2).stderr)
        done = self.ctl("isolate", key)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.wait_for(lambda: any(one["slots"][0][1] - one["slots"][0][0] == 1 for one in hot()))
        self.assertIn("already has 1 shard", self.ctl("isolate", key).stderr)
        self.wait_for(lambda: [20 * len(rounds)] + [len(rounds)] * 5 == [
            json.loads(line)["n"] for line in self.served("--format", "jsonl").stdout.splitlines()])


if __name__ == "__main__":
    unittest.main()
