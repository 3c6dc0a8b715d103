"""Records flow while the predictor module is being loaded, however long that takes."""
import shutil
import subprocess
import unittest

from program import PROGRAM, ROOT, ProgramTest

# The loader calls the resolver while it holds all its locks.
SLOW_MODULE = """#include <sys/stat.h>
#include <unistd.h>
static void nothing(void) {}
static void (*resolve(void))(void)
{
    mkdir("loading", 0700);
    while (access("loading", F_OK) == 0) usleep(10000);
    return nothing;
}
static void resolved(void) __attribute__((ifunc("resolve")));
void use(void) { resolved(); }
"""
JOB = """CREATE TABLE t (k BIGINT, v BIGINT) WITH (path = 'in.jsonl');
SELECT a.k, count(*) AS n, max(b.v) AS top FROM t a JOIN t b USING (k) GROUP BY a.k"""


class ModelLoading(ProgramTest):
    def install_with_slow_module(self):
        programs = self.folder / "bin"
        programs.mkdir()
        shutil.copytree(ROOT / "resources/model", self.folder / "share/foreshard/model")
        subprocess.run(["cc", "-shared", "-fPIC", "-Wl,-z,now", "-x", "c", "-o",
                        programs / "libforeshard_predictor.so", "-"],
                       input=SLOW_MODULE, text=True, check=True)
        return shutil.copy(PROGRAM, programs)

    def checkpoints(self):
        return {(shard["id"], shard["last_checkpoint"]["id"]) for shard in self.status()["shards"]
                if shard["last_checkpoint"]}

    def test_outputs_and_checkpoints_continue(self):
        self.append("in.jsonl", '{"k":0,"v":0}')
        engine = subprocess.Popen(
            [self.install_with_slow_module(), "run", "--data", "data", "--query", JOB,
             "--checkpoints", "dir:checkpoints", "--policy", "fixed:200", "--sink",
             "jsonl:out.jsonl", "--listen", self.endpoint], cwd=self.folder)
        self.addCleanup(engine.wait)
        self.addCleanup(engine.kill)
        self.wait_for((self.folder / "loading").exists)

        for key in 1, 2:
            before = self.checkpoints()
            self.append("in.jsonl", *(f'{{"k":{key},"v":{v}}}' for v in range(300)))
            self.wait_for(lambda: f'"k":{key},"n":90000' in self.read("out.jsonl"))
            self.wait_for(lambda: self.checkpoints() - before)

        self.assertEqual(self.status()["predictor"]["answered"], 0)


if __name__ == "__main__":
    unittest.main()
