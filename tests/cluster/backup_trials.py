"""What a savepoint and a backup cost. Run it on an idle machine: `./dev cluster BackupPause`.

Variables: FORESHARD_MEGABYTES of state in each of two partitions, and FORESHARD_RUNS.
"""
import shutil
import statistics
import time
import unittest

import move_trials
from partitioned import worker_pids
from program import rows_of
from trials import asked, spread, tell


class BackupPause(move_trials.MovePause):
    test_committed = None

    def back_up(self):
        shutil.rmtree(self.folder / "backup", ignore_errors=True)
        done = self.machines[0].call("backup", "--to", self.folder / "backup")
        tell("  " + done.stderr.splitlines()[0])

    def test_immediate(self):
        self.start_with_state("immediate")
        pauses = [self.pause(self.back_up) for _ in range(asked("RUNS", 5))]
        tell(f"a backup: {spread(pauses)}")
        self.stopped.set()
        self.threads[0].join()
        self.until(lambda status: status["records_applied"] >= self.sent, 600)
        self.back_up()
        for machine in self.machines:
            machine.end()
            self.wait_for(lambda one=machine: not worker_pids(one))
        hosts, self.machines, began = self.hosts(1), [], time.monotonic()
        backup = self.folder / "backup"
        self.start_cluster("--from", backup, roles=("edge",), hosts=hosts, query=f"""
            CREATE TABLE t (k BIGINT, pad TEXT) WITH (uri = '{self.orders.uri}');
            SELECT k, count(*) AS n, length(max(pad)) AS bytes FROM t GROUP BY k""")
        tell(f"restored with three partitions in {time.monotonic() - began:.1f} s")
        rows = self.wait_for(lambda: (rows := rows_of(self.machines[0].call("results").stdout)[1:])
                             and sum(int(row[1]) for row in rows) == self.sent and rows, 300)
        self.assertEqual((len(rows), {row[2] for row in rows}), (self.keys, {str(move_trials.PAD)}))
        tell("the results are exact")
        self.assertLessEqual(statistics.median(pauses), 1)


if __name__ == "__main__":
    unittest.main()
