"""Measures what the workers of a job with two shuffles cost."""
import collections
import contextlib
import os
import pathlib
import time

from partitioned import PartitionedTest, worker_pids

Cost = collections.namedtuple("Cost", "connections threads percent wakeups")
ESTABLISHED = "01"


def connections(pid):
    files = set()
    for path in pathlib.Path(f"/proc/{pid}/fd").iterdir():
        with contextlib.suppress(OSError):
            files.add(os.readlink(path))
    table = pathlib.Path(f"/proc/{pid}/net/tcp").read_text().splitlines()
    return len(files & {f"socket:[{row[9]}]" for row in map(str.split, table)
                        if row[3] == ESTABLISHED})


def wakeups(pids):
    """By thread."""
    counts = collections.Counter()
    for pid in pids:
        for path in pathlib.Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(OSError):
                words = (path / "status").read_text().split()
                counts[path] = int(words[words.index("voluntary_ctxt_switches:") + 1])
    return counts


def cpu_time(pids):
    # The clock id that clock_getcpuclockid() returns on Linux.
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids)


class TwoShufflesTest(PartitionedTest):
    def start_job(self, orders, *flags):
        """Starts a partition for each input, and waits for the result of some orders."""
        self.orders = orders
        self.start_cluster(*flags, roles=("edge",), partitions=orders.inputs, query=f"""
            CREATE TABLE t (n BIGINT) WITH (uri = '{orders.uri}');
            SELECT c, count(*) AS groups_of_size
            FROM (SELECT n % 200 AS k, count(*) AS c FROM t GROUP BY n % 200) GROUP BY c""")
        self.assert_counts_more()

    def assert_counts_more(self):
        self.orders.send(1000)
        self.assert_results(f"c,groups_of_size\n{len(self.orders.lines) // 200},200\n")

    def reported_and_used(self, seconds):
        """The workers' reported load, and the processors that they used just before."""
        pids = worker_pids(self.machines[0]).values()
        began, used = time.monotonic(), cpu_time(pids)
        time.sleep(seconds)
        used = (cpu_time(pids) - used) / (time.monotonic() - began)
        return sum(one["load"] for one in self.running()["partitions"]), used

    def cost(self, seconds):
        """The mean of the workers; `percent` is of a core, and `wakeups` are per second."""
        pids = worker_pids(self.machines[0]).values()
        self.assertEqual(len(pids), self.orders.inputs)
        began, before, used = time.monotonic(), wakeups(pids), cpu_time(pids)
        time.sleep(seconds)
        used, after, span = cpu_time(pids) - used, wakeups(pids), time.monotonic() - began
        totals = (sum(map(connections, pids)), len(after), 100 * used / span,
                  (after - before).total() / span)
        return Cost(*(round(total / len(pids), 2) for total in totals))
