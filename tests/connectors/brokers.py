"""Kafka and NATS for the tests beside this file. Each belongs to a ProgramTest and ends with it."""
import atexit
import collections
import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import uuid

from program import PROGRAM, ROOT, reserve_port

sys.path.append(str(ROOT / "tests/interop"))
from java_client import JavaClient, unique_name  # noqa: E402
from kafka_cluster import KafkaCluster  # noqa: E402

NATS_SERVER = shutil.which("nats-server") or "/usr/sbin/nats-server"

KafkaMessage = collections.namedtuple("KafkaMessage", "partition offset key value headers")
NatsMessage = collections.namedtuple("NatsMessage", "subject reply headers value")


def wait_for_private_broker(data: pathlib.Path) -> None:
    """It outlives its killed machine by a second, and writes to the data directory as it exits."""
    deadline = time.monotonic() + 60
    with contextlib.suppress(OSError, ValueError):
        command = pathlib.Path(f"/proc/{int((data / 'broker/nats.pid').read_text())}/cmdline")
        while b"nats" in command.read_bytes():
            assert time.monotonic() < deadline, "the private broker has outlived its machine"
            time.sleep(0.05)


def nats_version():
    """Of NATS_SERVER, such as (2, 9)."""
    text = subprocess.check_output([NATS_SERVER, "-v"], text=True)
    return tuple(map(int, re.search(r"(\d+)\.(\d+)", text).groups()))


def as_bytes(value):
    return value if isinstance(value, bytes) else str(value).encode()


def to_word(value):
    return "-" if value is None else "x" + as_bytes(value).hex()


def from_word(word):
    return None if word == "-" else bytes.fromhex(word[1:])


@functools.cache
def shared_brokers():
    """Apache Kafka for all tests that harm no broker. Their topics need unique names."""
    return os.environ.get("FORESHARD_KAFKA") or KafkaCluster(atexit.register).address


@functools.cache
def shared_java_client():
    return JavaClient(atexit.register, shared_brokers())


class Kafka:
    """A librdkafka client of `brokers`, or else of shared_brokers(). With `mock`, it
    uses librdkafka's mock cluster, which has three brokers that can fail, keeps 5 MB of a
    partition, and shows aborted messages to every reader."""

    def __init__(self, test, mock=False, brokers=None):
        self.mock = mock
        command = [PROGRAM.parents[1] / "tests/kafka_peer"]
        if not mock:
            command.append(brokers or shared_brokers())
        self.peer = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                     text=True)
        test.addCleanup(self.peer.communicate)
        test.addCleanup(self.peer.kill)
        self.brokers = self.peer.stdout.readline().strip()

    @property
    def java(self):
        return shared_java_client()

    def ask(self, *words):
        print(*words, file=self.peer.stdin, flush=True)
        lines = []
        while (line := self.peer.stdout.readline()) != "ok\n":
            assert line, f"kafka_peer has ended at {words}"
            lines.append(line.split())
        return lines

    def topic(self, partitions=1, name=None):
        name = name or unique_name()
        self.ask("create", name, partitions)
        return name

    def send(self, topic, value, partition=0, key=None, time=0, headers=()):
        """It has arrived after flush(). `headers`: pairs."""
        print("send", topic, partition, time, to_word(key), to_word(value),
              *(to_word(part) for pair in headers for part in pair), file=self.peer.stdin)

    def flush(self):
        self.ask("flush")

    def read(self, topic):
        """All that a read-committed reader gets, partition by partition."""
        messages = []
        for partition, offset, *words in self.ask("read", topic):
            key, value, *rest = map(from_word, words)
            headers = {name.decode(): text for name, text in zip(rest[::2], rest[1::2])}
            messages.append(KafkaMessage(int(partition), int(offset), key, value, headers))
        return messages

    def committed(self, group, topic):
        """The group's offset in each partition; negative: none."""
        return [int(offset) for offset, in self.ask("committed", group, topic)]

    def down(self, *brokers):
        """This and what follows is for the mock cluster only."""
        for broker in brokers or (1, 2, 3):
            self.ask("down", broker)

    def up(self, *brokers):
        for broker in brokers or (1, 2, 3):
            self.ask("up", broker)

    def fail(self, api_key, error_code):
        """The next request of that kind gets that error; both as in Kafka's protocol."""
        self.ask("fail", api_key, error_code)


class NatsServer:
    """nats-server with JetStream. After kill(), start() brings it back on its port and files."""

    def __init__(self, test, *arguments):
        self.test, self.arguments, self.port = test, arguments, reserve_port()
        self.folder = pathlib.Path(tempfile.mkdtemp())
        test.addCleanup(shutil.rmtree, self.folder)
        test.addCleanup(self.kill)
        self.start()
        self.address = f"127.0.0.1:{self.port}"

    def start(self):
        self.process = subprocess.Popen(
            [NATS_SERVER, "-js", "-a", "127.0.0.1", "-p", str(self.port), "-sd", self.folder,
             "--ports_file_dir", self.folder, *self.arguments], stderr=subprocess.DEVNULL)
        self.test.wait_for((self.folder / f"nats-server_{self.process.pid}.ports").exists)

    def kill(self):
        self.process.kill()
        self.process.wait()

    def client(self, **login):
        """Good until the server is killed. `login`: fields of CONNECT."""
        client = NatsClient(self.port, login)
        self.test.addCleanup(client.close)
        return client


class NatsClient:
    """Enough of the NATS protocol to fill and to read a stream."""

    def __init__(self, port, login, host="127.0.0.1"):
        self.socket = socket.create_connection((host, port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.inbox = f"_INBOX.{uuid.uuid4().hex}"
        hello = json.dumps({"verbose": False, "headers": True, "no_responders": True, **login})
        self.socket.sendall(f"CONNECT {hello}\r\nSUB {self.inbox} 1\r\n".encode())

    def close(self):
        self.input.close()
        self.socket.close()

    def _send(self, subject, values, headers=None):
        lines = "".join(f"{name}: {text}\r\n" for name, text in (headers or {}).items())
        head = f"NATS/1.0\r\n{lines}\r\n".encode() if headers else b""
        verb = f"HPUB {subject} {self.inbox} {len(head)}" if head else f"PUB {subject} {self.inbox}"
        self.socket.sendall(b"".join(
            f"{verb} {len(head) + len(value)}\r\n".encode() + head + value + b"\r\n"
            for value in map(as_bytes, values)))

    def _receive(self):
        began = time.monotonic()
        while True:
            verb, *words = self.input.readline().decode().split() or ["-ERR", "closed"]
            if verb == "-ERR":
                raise ConnectionError(" ".join(words))
            if verb == "PING":
                if time.monotonic() - began > self.socket.gettimeout():
                    raise TimeoutError("the server only pings")
                self.socket.sendall(b"PONG\r\n")
            if verb in ("MSG", "HMSG"):
                body = self.input.read(int(words.pop()) + 2)[:-2]
                head = int(words.pop()) if verb == "HMSG" else 0
                lines = body[:head].decode().split("\r\n")[1:-2]
                return NatsMessage(words[0], "".join(words[2:]),
                                   dict(line.split(": ", 1) for line in lines), body[head:])

    def _answer(self):
        answer = json.loads(self._receive().value)
        assert "error" not in answer, answer
        return answer

    def api(self, what, **request):
        """api("STREAM.INFO.ORDERS")"""
        self._send(f"$JS.API.{what}", [json.dumps(request) if request else ""])
        return self._answer()

    def stream(self, name, *subjects, **config):
        self.api(f"STREAM.CREATE.{name}", name=name, subjects=subjects, **config)

    def publish_once(self, subject, values_by_id):
        """May be repeated within the stream's duplicate window."""
        for identity, value in values_by_id.items():
            self._send(subject, [value], {"Nats-Msg-Id": identity})
        for _ in values_by_id:
            self._answer()

    def publish(self, subject, *values, headers=None):
        """Returns when a stream has acknowledged them all."""
        for first in range(0, len(values), 1000):
            some = values[first:first + 1000]
            self._send(subject, some, headers)
            for _ in some:
                self._answer()

    def subscribe(self, *subjects):
        """Yields their messages until the connection ends."""
        for number, subject in enumerate(subjects, 2):
            self.socket.sendall(f"SUB {subject} {number}\r\n".encode())
        while True:
            yield self._receive()

    def read(self, stream):
        """All messages of the stream, in order."""
        reader = self.api(f"CONSUMER.CREATE.{stream}", stream_name=stream,
                          config={"ack_policy": "none"})
        messages = []
        while count := min(1000, reader["num_pending"] - len(messages)):
            self._send(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{reader['name']}", [count])
            messages += [self._receive() for _ in range(count)]
        return messages
