"""`foreshard bench sources`, which checks every round itself, at a small size."""
import json
import unittest

from program import ProgramTest


class BenchSources(ProgramTest):
    def test_every_source_is_measured_beside_its_loop(self):
        report = json.loads(self.call("bench", "sources", "--rows", 40_001, "--rounds", 1,
                                      "--directory", self.folder, "--json").stdout)
        names = [name + end for name in ("csv", "gzip", "jsonl", "kafka", "jetstream")
                 for end in ("_loop", "_source", "")] + ["zmq_loop", "zmq"]
        self.assertEqual([(one["name"], one["rounds"][0]["items"]) for one in report["figures"]],
                         [(name, 40_001) for name in names])
        self.assertEqual(list(self.folder.iterdir()), [])


if __name__ == "__main__":
    unittest.main()
