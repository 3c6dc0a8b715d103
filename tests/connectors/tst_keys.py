"""tcp with keys: who is let in, what he may do, and what the others can do about it."""
import atexit
import functools
import json
import shutil
import socket
import struct
import subprocess
import tempfile
import time

from curve import Wire
from handbook import run_page
from program import PROGRAM, ROOT, rows_of
from sinks import STREAM, SinkTest, main

ROLES = {"ann": "operator", "vic": "viewer", "pia": "producer", "sam": "sink", "pam": "predictor",
         "max": "control"}
# ZeroMQ never reads from the second peer of one name; then a heartbeat is due.
TWINS = """
import sys, time, zmq
twins = [zmq.Context.instance().socket(zmq.DEALER) for _ in range(2)]
for twin in twins:
    twin.routing_id = b"twin"
    twin.connect(sys.argv[1])
    for _ in range(200):
        twin.send(b"x")
    time.sleep(0.2)
twin.close()
time.sleep(2)
"""


@functools.cache
def key_folders():
    """The folder with everybody's keys. Each test gets a copy."""
    folder = tempfile.mkdtemp()
    atexit.register(shutil.rmtree, folder)

    def keys(*words):
        subprocess.run([PROGRAM, "keys", *words], cwd=folder, check=True, stdout=subprocess.DEVNULL)
    for name in ("engine", "eve", *ROLES):
        keys("new", name)
    for name in ("eve", *ROLES):
        keys("allow", name, "control", "engine", "engine/curve.pub")
    for name, role in ROLES.items():
        keys("allow", "engine", role, name, f"{name}/curve.pub")
    return folder


class Keys(SinkTest):
    def setUp(self):
        super().setUp()
        shutil.copytree(key_folders(), self.folder, dirs_exist_ok=True)
        self.endpoint = self.free_endpoint()

    def free_endpoint(self):
        """Its port stays bound, so that nobody gets it by chance; it can be listened at."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return "tcp://%s:%d" % holder.getsockname()

    def allow(self, folder, role, name):
        self.call("keys", "allow", folder, role, name, f"{name}/curve.pub")

    def ctl(self, *arguments, who="ann"):
        return super().ctl("--keys", who, *arguments)

    def serve(self, *arguments, stream=STREAM):
        self.engine("null:", (*stream, "--keys", "engine", *arguments))
        self.until(lambda status: status["state"] == "running")

    def title(self, name):
        return f"{name} (key {self.read(f'{name}/curve.pub')[:8]})"

    def history(self):
        return self.call("history", "--data", "data", "--json").stdout

    def connect(self, origin="127.0.0.1"):
        address = self.endpoint.removeprefix("tcp://").split(":")
        return self.enterContext(socket.create_connection(address, source_address=(origin, 0)))

    def log_in(self, who):
        wire = Wire(self.connect())
        wire.log_in((self.folder / who / "curve.key").read_bytes(),
                    bytes.fromhex(self.read("engine/curve.pub")))
        return wire

    def test_its_page_runs_as_printed(self):
        run_page(self, ROOT / "docs/appendix/keys.md",
                 ADDRESS=self.endpoint.removeprefix("tcp://"))

    def test_a_viewer_changes_nothing_and_an_operator_is_named(self):
        self.serve()
        self.assertEqual(self.ctl("status", who="vic").returncode, 0)
        changes = ("move 0 1", "split 0", "merge 0 1", "interval 0 300", "checkpoint 0", "drain 0",
                   "drill kill-node 0", "reshard 8", "balance auto", "undo", "stop")
        for words in changes:
            done = self.ctl(*words.split(), who="vic")
            self.assertEqual((done.returncode, "has read-only access" in done.stderr), (5, True), done)
        status = self.status()
        self.assertEqual(status["refused_messages"], len(changes))
        self.assertEqual([shard["epoch"] for shard in status["shards"]], [1] * 4)
        self.assertEqual(self.ctl("move", 0, 1).returncode, 0)
        self.stop(self.process)
        self.assertIn(self.title("ann"), self.history())
        self.assertIn(self.title("vic") + " sent a command", self.history())

    def test_no_key_an_unknown_one_and_another_role_hear_nothing(self):
        self.serve()
        self.call("keys", "revoke", "vic", "engine")
        self.allow("vic", "control", "eve")  # to him the engine is an impostor
        askers = [self.spawn("ctl", "--connect", self.endpoint, *keys, "stop")
                  for keys in ([], ["--keys", "eve"], ["--keys", "pia"], ["--keys", "vic"])]
        self.assertEqual([asker.wait(60) for asker in askers], [1] * 4)
        self.assertEqual(self.status()["state"], "running")
        self.assertGreaterEqual(self.status()["refused_messages"], 2)
        self.assertIn(self.title("pia") + " was refused: its role is producer", self.read("said"))
        self.assertIn(self.read("eve/curve.pub")[:8] + " was refused", self.read("said"))

    def test_an_operator_cannot_speak_as_a_part_of_the_engine(self):
        self.serve()
        wire = self.log_in("ann")
        for kind in range(1, 101):  # the head of an envelope decides
            wire.say(b"FSV1" + struct.pack("<HHII", kind, 0, 0, 0))
        self.until(lambda status: status["refused_messages"] == 100)
        self.stop(self.process)
        self.assertIn(self.title("ann") + " sent a message of type", self.history())

    def test_a_message_of_endless_parts_ends_its_connection(self):
        self.serve()
        wire = self.log_in("vic")
        with self.assertRaises(ConnectionError):
            for _ in range(200):
                wire.say(bytes(500_000), more=True)
        self.assertTrue(self.status())

    def test_a_listener_that_leaves_out_its_proof_hears_nothing(self):
        impostor = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        self.spawn("ctl", "--keys", "ann", "--connect", "tcp://%s:%d" % impostor.getsockname(),
                   "status", MALLOC_CONF="zero:true")  # libzmq's key is then known, until WELCOME
        wire = Wire(self.enterContext(impostor.accept()[0]))
        wire.receive()
        wire.send(b"\x05READY", b"READY---", b"\x0bSocket-Type\0\0\0\x06DEALER")
        self.assertRaises(ConnectionError, wire.receive)

    def test_a_peer_that_leaves_with_its_queue_full_ends_nothing(self):
        self.endpoint = f"ipc://{self.folder}/socket"
        self.serve()
        subprocess.run(["/usr/bin/python3", "-c", TWINS, self.endpoint], check=True)
        self.stop(self.process)

    def test_a_damaged_list_does_not_hinder_a_revocation(self):
        self.append("engine/allowed", "rubbish", self.read("engine/allowed"))
        self.call("keys", "revoke", "engine", "ann")
        self.assertNotIn("ann", self.call("keys", "list", "engine").stdout)

    def test_neither_strangers_nor_one_key_keep_the_door_full(self):
        self.serve()
        for _ in range(140):
            self.log_in("vic").say(b"here")
        self.wait_for(self.status)
        for _ in range(500):
            self.connect("127.0.0.2")
        self.assertTrue(self.status())

    def test_a_revoked_producer_is_cut_off_and_goes_on_when_allowed_again(self):
        source = f"zmq:{self.free_endpoint()}"
        self.serve(stream=("--source", source, "--key", "k"))
        producer = self.enterContext(subprocess.Popen(
            [PROGRAM, "produce", "--keys", "pia", "--to", source, "-"], cwd=self.folder,
            stdin=subprocess.PIPE))
        self.addCleanup(producer.kill)
        row = json.dumps({"k": "a", "text": "x" * 1000}).encode() + b"\n"
        producer.stdin.write(row * 30_000)  # more than a door lets pass without a message's end
        producer.stdin.flush()
        self.until(lambda status: status["records_applied"] == 30_000)
        self.call("keys", "revoke", "engine", "pia")
        time.sleep(1.1)
        producer.stdin.write(row)
        producer.stdin.close()
        self.until(lambda status: status["refused_messages"])
        self.assertEqual(self.status()["records_applied"], 30_000)
        self.allow("engine", "producer", "pia")
        self.assertEqual(producer.wait(60), 0)
        self.stop(self.process)
        self.assertEqual(self.results()[1][:2], ["a", "30001"])

    def outputs(self):
        names, *rows = rows_of(self.read("out.csv"))
        return [dict(zip(names, row)) for row in rows]

    def test_sink_predictor_and_member_prove_themselves_and_outlast_kills(self):
        sink, predictor, members = (self.free_endpoint() for _ in range(3))
        self.spawn("sink", "--keys", "sam", "--listen", sink, "--out", "csv:out.csv")
        self.spawn("predictor", "--keys", "pam", "--listen", predictor)
        self.spawn("member", "--keys", "max", "--join", members, "--number", "1", "--data", "one")

        def start():
            self.spawn("run", "--data", "data", "--listen", self.endpoint, *STREAM, "--members",
                       "3", "--members-at", members, "--predictor", predictor,
                       "--sink", f"zmq:{sink}?mode=immediate", FORESHARD_KEYS="engine")
        start()
        self.kill_often(lambda: self.replace(start))
        self.until(lambda status: self.feed(10) or status["predictor"]["model"])
        self.delivered()
        self.stop(self.process)
        self.assert_each_once()

    def test_of_several_engines_one_is_named(self):
        self.serve()
        self.allow("ann", "control", "eve")
        self.assertIn("tcp://NAME@HOST:PORT", self.ctl("status").stderr)
        self.endpoint = self.endpoint.replace("//", "//engine@")
        self.assertTrue(self.status())

    def test_what_would_not_be_safe_is_refused(self):
        def refusal(endpoint, *more):
            return self.finish(*STREAM, "--listen", endpoint, *more, code=2).stderr
        self.assertIn("--keys", refusal("tcp://192.0.2.1:7070"))
        self.assertIn("--keys", refusal("tcp://192.0.2.1:7070", "--insecure"))
        self.assertIn("--keys", self.call("ctl", "--connect", "tcp://192.0.2.1:7070", "status",
                                          code=2).stderr)
        self.assertIn("keys new", refusal(self.endpoint, "--keys", "nobody"))
        (self.folder / "eve/curve.key").chmod(0o640)
        (self.folder / "vic/allowed").chmod(0o660)
        for name in ("eve", "vic"):
            self.assertIn("accessible to other users", refusal(self.endpoint, "--keys", name))
        self.append("ann/allowed", "king eve " + "0" * 64)
        self.assertIn("allowed, line 2: unknown role", refusal(self.endpoint, "--keys", "ann"))
        for name, file, code in (("ann", "eve/curve.pub", 5), ("two", "ann/curve.pub", 5),
                                 ("a b", "eve/curve.pub", 2), ("eve", "eve/curve.key", 2)):
            self.call("keys", "allow", "engine", "viewer", name, file, code=code)
        self.assertEqual(len(self.call("keys", "list", "engine").stdout.splitlines()), len(ROLES))
        # Last, because the data directory keeps its members.
        self.assertIn("--insecure", refusal(self.endpoint, "--members", "3", "--members-at",
                                            self.endpoint.replace("127.0.0.1", "localhost")))


if __name__ == "__main__":
    main()
