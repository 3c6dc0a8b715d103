"""Clients with a list of endpoints. Proxies in front of one engine stand for its members."""
import json
import os
import select
import shutil
import socket
import subprocess
import sys
import threading

from program import PROGRAM
from sinks import STREAM, SinkTest, main

CUT = "add table inet cut; add chain inet cut in { type filter hook input priority 0; }; " \
      "add rule inet cut in meta l4proto tcp drop"


class Member:
    """Passes bytes on while it `runs`. `trap` sees what a client sends, behind its back."""

    def __init__(self, target):
        self.target, self.sockets, self.carried, self.trap = target, [], 0, lambda data: None
        self.runs = threading.Event()
        self.runs.set()
        self.door = socket.create_server(("127.0.0.1", 0))
        self.endpoint = "tcp://%s:%d" % self.door.getsockname()
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        try:
            while True:
                threading.Thread(target=self.carry, args=self.door.accept()[:1],
                                 daemon=True).start()
        except OSError:
            self.door.close()

    def carry(self, client):
        try:
            with client, socket.create_connection(self.target) as engine:
                self.sockets.append(client)
                while True:
                    source = select.select([client, engine], [], [])[0][0]
                    if not (data := source.recv(1 << 16)):
                        return
                    self.runs.wait()
                    (engine if source is client else client).sendall(data)
                    if source is client:
                        self.carried += len(data)
                        self.trap(data)
        except OSError:
            pass

    def kill(self):
        for one in (self.door, *self.sockets):
            try:
                one.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass


class Lists(SinkTest):
    def free_port(self):
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()

    def members(self, target, count=3):
        members = [Member(target) for _ in range(count)]
        for member in members:
            self.addCleanup(member.kill)
            self.addCleanup(member.runs.set)
        return members, ",".join(member.endpoint for member in members)

    def serve(self, *arguments):
        self.engine("null:", arguments)
        self.until(lambda status: status["state"] == "running")

    def listen(self):
        address = self.free_port()
        self.endpoint = "tcp://%s:%d" % address
        self.serve(*STREAM, "--insecure")
        return self.members(address)

    def make_keys(self, role):
        for name in ("member", "client", "other"):
            self.call("keys", "new", name)
        self.call("keys", "allow", "member", role, "client", "client/curve.pub")
        self.call("keys", "allow", "client", "edge", "a", "member/curve.pub")
        self.call("keys", "allow", "client", "control", "b", "other/curve.pub")

    def producer(self, *arguments):
        producer = self.enterContext(subprocess.Popen(
            [PROGRAM, "produce", *arguments, "-"], cwd=self.folder, stdin=subprocess.PIPE))
        self.addCleanup(producer.kill)
        return producer

    def push(self, producer, count=2000):
        rows = range(self.fed, self.fed + count)
        producer.stdin.write(b"".join(b'{"k":"a","n":%d}\n' % n for n in rows))
        producer.stdin.flush()
        self.fed += count
        self.until(lambda status: status["records_applied"] >= self.fed)

    def assert_pushed_once(self):
        self.stop(self.process)
        lines = self.call("rebuild", "--data", "data").stdout.splitlines()
        self.assertEqual([json.loads(line)["n"] for line in lines], list(range(self.fed)))

    def test_ctl_finds_the_member_that_answers_and_names_all_when_none_does(self):
        members, endpoints = self.listen()
        members[0].kill()
        members[1].runs.clear()
        self.call("ctl", "--connect", endpoints, "split", 0)
        self.until(lambda status: len(status["shards"]) == 5)
        two = endpoints.rpartition(",")[0]
        said = self.call("ctl", "--connect", two, "status", code=1).stderr
        self.assertIn(members[0].endpoint + " is unreachable", said)
        self.assertIn(members[1].endpoint + " is frozen", said)

    def test_a_command_whose_member_falls_silent_is_not_repeated_and_that_is_said(self):
        members, endpoints = self.listen()
        for member in members:  # only a command has the name of its actor
            member.trap = lambda data, runs=member.runs: b"ctl\0" in data and runs.clear()
        said = self.call("ctl", "--connect", endpoints, "split", 0, code=1).stderr
        self.assertIn("may or may not have been applied", said)
        self.assertEqual(sum(not member.runs.is_set() for member in members), 1)
        self.until(lambda status: len(status["shards"]) == 5)

    def test_produce_goes_on_exactly_once_when_members_die_and_freeze(self):
        address = self.free_port()
        stream = ("--source", "zmq:tcp://%s:%d" % address, "--key", "k", "--insecure")
        self.serve(*stream)
        members, endpoints = self.members(address)
        producer = self.producer("--to", "zmq:" + endpoints)

        def in_use():
            before = {member: member.carried for member in members}
            self.push(producer)
            return max(members, key=lambda member: member.carried - before[member])
        in_use().kill()
        frozen = in_use()
        frozen.runs.clear()
        self.assertIsNot(in_use(), frozen)
        producer.stdin.close()
        self.assertEqual(producer.wait(60), 0)
        # The next engine still knows the producer, whose old chunks a member may yet pass on.
        self.assertEqual([part["state"] for part in self.status()["source"]["parts"]], ["idle"])
        frozen.runs.set()
        self.assert_pushed_once()

    def test_with_keys_each_member_is_named_and_may_be_an_edge(self):
        self.make_keys("operator")
        address = self.free_port()
        self.endpoint = "tcp://%s:%d" % address
        self.engine("null:", (*STREAM, "--keys", "member"))
        impostor = Member(address)
        self.addCleanup(impostor.kill)
        self.endpoint = f"{impostor.endpoint.replace('//', '//b@')}, tcp://a@%s:%d" % address
        self.wait_for(lambda: self.ctl("--keys", "client", "checkpoint", 0).returncode == 0)
        self.endpoint = self.endpoint.replace("a@", "")
        self.assertIn("tcp://NAME@HOST:PORT", self.ctl("--keys", "client", "status").stderr)

    def test_a_dialer_gives_up_a_connection_that_is_cut_and_comes_back(self):
        if "FORESHARD_OWN_NETWORK" not in os.environ:
            tools = all(map(shutil.which, ("unshare", "nft", "ip", "ss")))
            if not tools or subprocess.run(["unshare", "-n", "nft", CUT]).returncode != 0:
                self.skipTest("needs root, nftables and iproute2")
            subprocess.run(["unshare", "-n", sys.executable, "-B", __file__,
                            self.id().partition(".")[2]], check=True,
                           env={**os.environ, "FORESHARD_OWN_NETWORK": "1"})
            return
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        self.make_keys("producer")
        self.serve("--source", "zmq:tcp://127.0.0.1:7071", "--key", "k", "--keys", "member")
        producer = self.producer("--keys", "client", "--to", "zmq:tcp://a@127.0.0.1:7071")
        self.push(producer)
        subprocess.run(["nft", CUT], check=True)
        # Left to the system there would be one try at a time, and ever more seldom.
        self.wait_for(lambda: subprocess.check_output(["ss", "-Ht", "state", "syn-sent"])
                      .count(b"\n") == 2)
        subprocess.run(["nft", "delete table inet cut"], check=True)
        self.push(producer)
        producer.stdin.close()
        self.assertEqual(producer.wait(60), 0)
        self.assert_pushed_once()


if __name__ == "__main__":
    main()
