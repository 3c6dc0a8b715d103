"""Planted faults are named and notified, and a healthy job is not.

Run `./dev cluster AlertProcess`, `AlertCluster`, `AlertFileJob`, `AlertPsqlJob`, `AlertWatching`,
`AlertCalm` or `AlertMaintenance` as root on an idle machine. FORESHARD_SECONDS is the length of the
calm run. Lower FORESHARD_COST on a computer that is too slow to clear the backlog.
"""
import json
import math
import random
import signal
import subprocess
import threading
import time
import unittest

from alerting import AlertingTest, NamedJobAlerting
from cpu_group import CpuGroup
from postgres import Postgres
from trials import asked, tell

SCORE = """CREATE FUNCTION score(cost BIGINT) RETURNS BIGINT LANGUAGE lua AS $$
    local hash = 0
    for i = 1, cost do hash = (hash * 31 + i) % 1000003 end
    return hash $$;
"""
SCORED = SCORE + "SELECT buyer, max(score(cost)) AS best FROM t GROUP BY buyer"
NAMED_WITHIN_SECONDS = 30
OF_ALL_JOBS = "broker-unavailable", "disk-full", "starved-machine", "no-quorum"


class Faults:
    SCORE_CALL = "score() in line 7"

    def named(self, code, *words):
        """The fault has just begun."""
        began = time.monotonic()
        while not self.webhook.about(code) and time.monotonic() - began < NAMED_WITHIN_SECONDS + 15:
            time.sleep(0.1)
        seconds, texts = time.monotonic() - began, [one["text"] for one in self.webhook.received]
        tell(f"{code} after {seconds:.0f} s: {texts}")
        diagnosis = self.ctl("diagnosis").stdout or texts[0]  # a refused row ends the engine
        self.assertLess(seconds, NAMED_WITHIN_SECONDS, diagnosis)
        self.assertEqual(self.webhook.about(code)[0]["incident"]["causes"][0]["code"], code)
        if self.JOB and code not in OF_ALL_JOBS:
            self.assertIn('job "watched": ', self.webhook.about(code)[0]["text"])
        for word in words:
            self.assertIn(word, diagnosis.splitlines()[0])

    @staticmethod
    def workers_of(machine):
        return subprocess.check_output(["pgrep", "-f", f"{machine.data} .*--worker"],
                                       text=True).split()

    def begin_with_database(self):
        database = Postgres(type(self))
        self.begin(sink=f"postgres:{database.conninfo}?table=counts")
        self.wait_for(lambda: self.ask("status")["sink"]["rows"])
        return database

    def test_slow_function(self):
        self.begin(SCORED)
        self.change = lambda row: row | {"cost": 3_000_000}
        self.named("slow-function", self.SCORE_CALL)

    def test_hot_key(self):
        """Before an aggregate, a function would be spread evenly whatever the keys are."""
        self.begin(SCORE + "SELECT buyer, score(cost + lag(cost, 1, 0) OVER (PARTITION BY buyer "
                   "ORDER BY ts)) AS best FROM t")
        self.change = lambda row: row | {"cost": 400_000} | ({"buyer": 7} if row["n"] % 9 else {})
        self.named("hot-key", "key '7'")

    def test_multiplying_join(self):
        self.begin("SELECT a.n % 10 AS digit, sum(b.n) AS total FROM t a "
                   "JOIN t b ON a.buyer = b.buyer GROUP BY 1")
        self.rate, self.change = 3000, lambda row: row | {"buyer": row["n"] % 4}
        self.named("multiplying-join")

    def test_slow_sink(self):
        self.begin_with_database().sql("""
            CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS
                $$ BEGIN PERFORM pg_sleep(0.05); RETURN NEW; END $$;
            CREATE TRIGGER slow BEFORE INSERT ON counts FOR EACH ROW EXECUTE FUNCTION slow()""")
        self.named("slow-sink")

    def test_refusing_sink(self):
        self.begin_with_database().sql("ALTER TABLE counts ADD CHECK (orders < 0) NOT VALID")
        self.named("sink-refusing")

    def test_unreachable_broker(self):
        self.begin()
        self.orders.server.kill()
        self.named("broker-unavailable")

    def test_quiet_partition(self):
        self.begin("SELECT window_start, count(*) AS orders FROM "
                   "TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' SECOND)) GROUP BY 1")
        self.inputs = [0, 1]
        self.named("watermark-held", "ORDERS/2")

    def test_rejected_rows(self):
        self.begin()
        self.change = lambda row: row | ({"buyer": "nobody"} if row["n"] % 5 == 0 else {})
        self.named("rows-rejected")

    def test_full_disk(self):
        disk = self.own_hosts[0].folder
        subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=400m,mode=700", "disk", disk])
        self.addCleanup(subprocess.check_call, ["umount", "--lazy", disk])
        self.begin()
        subprocess.run(["dd", "if=/dev/zero", f"of={disk}/filler", "bs=1M"], capture_output=True)
        self.named("disk-full")

    def test_spilling(self):
        self.begin(state_memory="1MB")
        self.rate, self.change = 10_000, lambda row: row | {"buyer": random.randrange(200_000)}
        self.named("spilling")

    def test_starved_machine(self):
        group = CpuGroup(self, "starved")
        self.begin(SCORED)
        self.change = lambda row: row | {"cost": 100_000}
        for pid in self.workers_of(self.machines[1]) if self.ON_CLUSTER else [self.engine.pid]:
            (group.path / "cgroup.procs").write_text(str(pid))
        group.limit(0.03)
        self.named("starved-machine")


class AlertProcess(Faults, AlertingTest):
    def test_the_end_of_a_backlog(self):
        self.change = lambda row: row | {"cost": asked("COST", 70_000)}
        self.begin(SCORED, nodes=1)
        self.engine.send_signal(signal.SIGSTOP)
        time.sleep(40)
        self.engine.send_signal(signal.SIGCONT)

        def announced():
            outlooks = self.ask("diagnosis")["diagnosis"]["outlooks"]
            return next((one["at_ms"] for one in outlooks if one["code"] == "backlog"), None)
        at, now = self.wait_for(announced) / 1000, time.time()
        self.wait_for(lambda: self.ask("status")["records_applied"] >= self.sent - self.rate, 300)
        took = time.time() - now
        tell(f"announced {at - now:.0f} s, and took {took:.0f} s")
        self.assertLess(abs(at - now - took), 0.2 * took)


class ClusterFaults(Faults):
    def test_lost_quorum(self):
        self.begin()
        for machine in self.machines[:2]:
            machine.end()
        self.named("no-quorum")


class AlertFileJob(ClusterFaults, NamedJobAlerting):
    pass


class AlertPsqlJob(ClusterFaults, NamedJobAlerting):
    FROM_FILE = False
    SCORE_CALL = "score() in line"


class AlertCluster(ClusterFaults, AlertingTest):
    ON_CLUSTER = True

    def test_a_thawed_follower_reports_no_loss_of_the_quorum(self):
        self.begin()
        follower = min((one for one in self.machines if one is not self.leader()),
                       key=lambda one: one.name)
        for sent, seconds in (signal.SIGSTOP, 20), (signal.SIGCONT, 5):
            follower.process.send_signal(sent)
            time.sleep(seconds)
        self.notified("machine-unreachable", "resolved")
        self.assertEqual(self.webhook.about("no-quorum"), [])


class AlertWatching(AlertingTest):
    ON_CLUSTER = True

    def test_reading_the_history_causes_no_election(self):
        groups = [CpuGroup(self, host.name) for host in self.own_hosts]
        self.rate = 50
        self.begin()
        for machine, group in zip(self.machines, groups):
            for pid in subprocess.check_output(["pgrep", "-f", f"{machine.data}[ /]"]).split():
                (group.path / "cgroup.procs").write_bytes(pid)
            group.limit(0.1)
        term = self.wait_for(lambda: self.ask("status"))["raft"]["term"]
        for _ in range(20):
            self.assertEqual(self.ctl("samples").returncode, 0)
            time.sleep(2)
        self.assertEqual(self.ask("status")["raft"]["term"], term)


class AlertCalm(AlertingTest):
    ON_CLUSTER = True

    def test_varying_load(self):
        self.change = lambda row: row | {"buyer": row["n"] % 1000}
        self.begin()
        for second in range(asked("SECONDS", 3600)):
            self.rate = round(400 + 380 * math.sin(second / 40)) * (5 if second % 120 < 5 else 1)
            time.sleep(1)
        tell(f"{self.sent} rows, and the notifications {self.webhook.received}")
        self.assertEqual(self.ask("incidents")["incidents"], [])


class AlertMaintenance(AlertingTest):
    ON_CLUSTER = True

    def watch_sink(self, pauses):
        sizes, grown = {}, {}
        while self.rate:
            for path in self.folder.glob("out.p?.jsonl"):
                size, now = path.stat().st_size, time.monotonic()
                if size != sizes.get(path):
                    pauses.append(now - grown.get(path, now))
                    sizes[path], grown[path] = size, now
            time.sleep(0.01)

    def test_a_rolling_restart(self):
        self.begin()
        pauses = []
        threading.Thread(target=self.watch_sink, args=[pauses], daemon=True).start()
        for node, machine in enumerate(self.machines):
            self.wait_for(lambda name=machine.name: self.ask("safe-to-stop", name))
            done = self.ctl("prepare-stop", machine.name)
            self.assertEqual(done.returncode, 0, done.stderr)
            machine.end(signal.SIGTERM)
            machine.start()
            self.wait_for(lambda node=node: self.ask("cordon", "--lift", node))
            time.sleep(3)
            tell(f"{machine.name}: the longest pause so far is {max(pauses):.2f} s")
        self.stop_input()

        def buyers():
            return sorted(json.loads(line)["buyer"] for path in self.folder.glob("out.p?.jsonl")
                          for line in path.read_text().split("\n")[:-1])
        self.wait_for(lambda: buyers() == list(range(self.sent)))
        self.assertEqual(self.webhook.received, [])
        self.assertLess(max(pauses), 1)


if __name__ == "__main__":
    unittest.main()
