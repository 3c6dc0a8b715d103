"""stranger.py crowd|noise|deaf|haste SECONDS KEYS|- HOST:PORT=KEY...: misbehaves at those ports.

crowd: holds 5,000 connections, and replaces what is closed. noise: garbage; with keys behind the
handshake, in envelopes that hold. deaf: asks for snapshots, and reads none. haste: asks 100
times a second."""
import os
import pathlib
import random
import resource
import socket
import struct
import sys
import time
import types

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / name) for name in ("tests/connectors", "tests/operators", "resources/examples")]
sys.modules["zmq"] = types.ModuleType("zmq")  # the example needs it only to send
from curve import Wire
from producer import crc32c

HOW, SECONDS, KEYS, *PORTS = sys.argv[1:]
END = time.monotonic() + int(SECONDS)
COMMAND, MACHINE_MESSAGE, STATUS, SUBSCRIBE = 20, 91, 0, 7


def envelope(kind, data, pointers):
    body = struct.pack("<IHH", 0, len(data) // 8, 1 if pointers else 0) + data + pointers
    payload = struct.pack("<II", 0, len(body) // 8) + body
    head = struct.pack("<HHI", kind, 0, len(payload))
    return b"FSV1" + head + struct.pack("<I", crc32c(head + payload)) + payload


def connect(keyed):
    address, key = random.choice(PORTS).split("=")
    connection = socket.create_connection(address.split(":"), timeout=1)
    if not keyed:
        return connection
    wire = Wire(connection)
    wire.log_in(pathlib.Path(KEYS, "curve.key").read_bytes(), bytes.fromhex(key))
    return wire


def cluster_id():
    """The first word of the roster's data; a viewer has none."""
    roster = pathlib.Path(KEYS).with_name("roster")
    return roster.read_bytes()[32:40] if roster.exists() else os.urandom(8)


def sparse(words):
    return bytes(random.choice((0, 0, 0, 0, 1, 2, 4, random.randrange(256))) for _ in range(8 * words))


def crowd(held):
    for _ in range(20):
        held.append(connect(False))
    while len(held) > 5000:
        held.pop(0).close()
    time.sleep(0.02 if len(held) < 5000 else 0.2)


def noise(_):
    time.sleep(0.02)
    if KEYS == "-":
        with connect(False) as connection:
            greeting = random.choice((b"", b"\xff" + bytes(8) + b"\x7f\x03\x01CURVE".ljust(55, b"\0")))
            connection.sendall(greeting + random.randbytes(random.randrange(5000)))
        return
    wire = connect(True)
    with wire.socket:
        for _ in range(50):
            inner = struct.pack("<IHH", 0, random.randrange(6), random.randrange(5)) + sparse(24)
            head = struct.pack("<IHH", 1, random.randrange(6), 0) + cluster_id()
            wire.say(random.choice((envelope(MACHINE_MESSAGE, head, inner),
                                    envelope(COMMAND, sparse(5), inner),
                                    envelope(random.randrange(256), sparse(4), inner))))
            time.sleep(0.002)


def deaf(held):
    if len(held) < 10:
        held.append(connect(True))
    wire = held.pop(0)
    wire.say(envelope(COMMAND, struct.pack("<QHHIQ", 1, 0, SUBSCRIBE, 0, 0), b""))
    held.append(wire)
    time.sleep(0.2)


def haste(_):
    wire = connect(True)
    with wire.socket:
        for n in range(100):
            wire.say(envelope(COMMAND, struct.pack("<QHHIQ", n + 1, 0, STATUS, 0, 0), b""))
            assert wire.socket.recv(1 << 20)
            time.sleep(0.01)


resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
kept, done, failed = [], 0, 0
while time.monotonic() < END:
    try:
        globals()[HOW](kept)
        done += 1
    except (OSError, AssertionError, IndexError):
        failed += 1
        time.sleep(0.01)
print(f"  {HOW} with the key {pathlib.Path(KEYS).name}: {done} rounds, {failed} turned away, "
      f"{len(kept)} connections held", file=sys.stderr)
sys.exit(done == 0)
