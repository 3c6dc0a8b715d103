"""Real processes join and leave a cluster under load: by hand, and through `local` and `exec:`."""
import contextlib
import json
import os
import pathlib
import re
import signal
import unittest

from elastic import ElasticTest
from machines import Service
from partitioned import worker_pids
from program import PROGRAM, rows_of


def children_of(machine):
    """Without its workers."""
    children = []
    for thread in pathlib.Path(f"/proc/{machine.process.pid}/task").iterdir():
        with contextlib.suppress(OSError):  # the thread has exited
            children += map(int, (thread / "children").read_text().split())
    return [pid for pid in children if pid not in worker_pids(machine).values()]


def is_running(pid):
    try:
        return bool(pathlib.Path(f"/proc/{pid}/cmdline").read_bytes())
    except OSError:
        return False


class Elastic(ElasticTest):
    def test_nodes_join_and_leave_by_live_moves(self):
        hosts = self.hosts(2)
        self.start_alone(hosts[0], balance="off")
        patient = "--drain-timeout=100"  # a move on an overloaded test host exceeds the default
        second = self.add(hosts[1], "node").start(patient)
        third = self.elastic("third", flags=[patient])
        self.settled(3)
        self.assertEqual(second.end(signal.SIGTERM), 0)
        self.settled(2, machines=3)
        second.start(patient)
        self.settled(3)
        second.call("cluster", "leave")
        self.assertEqual([node["id"] for node in self.settled(2)["nodes"]], [0, 2])
        self.assertEqual(third.end(signal.SIGTERM), 0)
        self.settled(1)
        third.start(patient)
        self.assertEqual([node["id"] for node in self.settled(2)["nodes"]], [0, 1])
        self.assert_undisturbed()
        self.assert_all_counted()

    def test_local_children_follow_the_wanted_count_and_end_with_their_parent(self):
        leader = self.start_alone(self.hosts(1)[0], provision_delay="300ms")
        for count in 3, 2:
            self.scale(count)
            self.settled(count)
        self.wait_for(lambda: re.search(r"is in service, \d+ ms after the request", leader.said()))
        self.assert_undisturbed()
        self.wait_for(lambda: not (leader.data / "provisioner/1").exists())
        [child] = children_of(leader)
        os.kill(child, signal.SIGKILL)
        self.wait_for(lambda: "autoscale-0 was killed by signal 9" in leader.said())
        [child] = self.wait_for(lambda: children_of(leader))
        self.settled(2)
        leader.end()
        self.wait_for(lambda: not is_running(child))
        leader.start()
        self.settled(2)
        self.assertEqual(leader.said().count("a token ("), 1)
        self.assert_all_counted()

    def test_a_command_that_fails_hangs_or_is_late_costs_no_data(self):
        script, request = self.folder / "scale.sh", self.folder / "request"

        def behave(text):
            script.with_suffix(".new").write_text(text)
            script.with_suffix(".new").rename(script)

        behave("echo no quota >&2; exit 7")
        self.start_alone(self.hosts(1)[0], provisioner=f"exec:sh {script}", provision_timeout="2s")
        self.scale(2)
        self.problem("exited with code 7 (no quota)")
        behave("sleep 100")
        self.problem("exceeded --provision-timeout")
        behave("echo $FORESHARD_NODE_COUNT $FORESHARD_NODE_PREFIX $FORESHARD_TOKEN_FILE"
               f" > {request}.new; mv {request}.new {request}")
        self.problem("has not joined")
        count, prefix, token = request.read_text().split()
        self.assertEqual(count, "1")
        self.token = pathlib.Path(token).read_text()
        node = self.elastic(prefix + "0")
        self.settled(2)
        self.until(lambda status: not status["capacity"]["problem"])
        self.scale(1)
        self.wait_for(lambda: request.read_text().startswith("0 "))
        node.end()  # already drained, so even SIGKILL restores nothing
        self.settled(1)
        self.assert_undisturbed()
        self.assert_all_counted()

    def test_threads_enter_and_leave_service_in_one_process(self):
        host = self.hosts(1)[0]
        data, endpoint = host.folder / "data", f"ipc://{host.folder}/ctl.sock"
        self.append("in.csv", "k,v")
        engine = Service(host, "run", [
            PROGRAM, "run", "--source", f"csv:{self.folder}/in.csv", "--follow", "--key", "k",
            "--value", "v", "--data", data, "--nodes", 1, "--autoscale", "1..4",
            "--predictor", "off", "--listen", endpoint]).start()

        def has(nodes, records):
            done = host.run(PROGRAM, "ctl", "--connect", endpoint, "status", "--json", check=False)
            status = json.loads(done.stdout) if done.returncode == 0 else None
            return (status and status["records_applied"] == records
                    and {one["state"] for one in status["shards"]} == {"live"}
                    and {one["state"] for one in status["nodes"]} == {"up"}
                    and len(status["nodes"]) == len({s["node"] for s in status["shards"]}) == nodes
                    and status)

        self.wait_for(lambda: has(1, 0))
        for step, count in enumerate([4, 1, 3], 1):
            host.run(PROGRAM, "ctl", "--connect", endpoint, "autoscale", "auto", "--nodes",
                     f"{count}..{count}")
            self.append("in.csv", *(f"{key},1" for key in range(200)))
            last = self.wait_for(lambda: has(count, 200 * step))
        self.assertEqual((last["recovery_count"], last["restore_count"]), (0, 0))
        self.assertEqual(engine.end(signal.SIGTERM), 0)
        results = rows_of(host.run(PROGRAM, "results", "--data", data).stdout)[1:]
        self.assertEqual([row[1] for row in results], ["3"] * 200)

    def test_invalid_settings_are_refused(self):
        host = self.hosts(1)[0]
        server = f"kubernetes:nodes?server=http://{host.at('unused')}"
        for value, advice in [("exec:", "use local"), ("kubernetes:", "invalid StatefulSet"),
                              ("kubernetes:a/b/c", "invalid StatefulSet"),
                              (f"{server}&token=secret", "invalid option"),
                              (f"{server}&token={self.folder}/token", "unencrypted")]:
            with self.assertRaisesRegex(AssertionError, advice):
                self.add(host, "edge,node", provisioner=value)
        with self.assertRaisesRegex(AssertionError, "--provision-timeout"):
            self.add(host, "edge,node", provision_timeout="0")
        self.append("in.csv", "k", "1")
        done = host.run(PROGRAM, "run", "--source", f"csv:{self.folder}/in.csv", "--key", "k",
                        "--data", host.folder / "run", "--provisioner", "exec:true", check=False)
        self.assertEqual(done.returncode, 2)
        self.assertIn("supports only local", done.stderr)


if __name__ == "__main__":
    unittest.main()
