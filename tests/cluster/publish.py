"""publish.py ADDRESS: prints the bytes a second that a stream with three replicas takes in messages of
64 KiB, with 128 under way."""
import json
import os
import socket
import sys
import time

MESSAGES, UNDER_WAY, BODY = 4000, 128, os.urandom(64 << 10)
server = socket.create_connection((sys.argv[1], 4222))
answers = server.makefile("rb")


def send(subject, body):
    server.sendall(f"PUB {subject} answer {len(body)}\r\n".encode() + body + b"\r\n")


def receive():
    while not (line := answers.readline()).startswith(b"MSG"):
        assert line
        if line.startswith(b"PING"):
            server.sendall(b"PONG\r\n")
    assert "error" not in json.loads(answers.readline())


server.sendall(b'CONNECT {"verbose":false}\r\nSUB answer 1\r\n')
send("$JS.API.STREAM.CREATE.raw",
     json.dumps({"name": "raw", "subjects": ["raw"], "num_replicas": 3}).encode())
receive()
began = time.monotonic()
for n in range(MESSAGES + UNDER_WAY):
    if n < MESSAGES:
        send("raw", BODY)
    if n >= UNDER_WAY:
        receive()
print(MESSAGES * len(BODY) / (time.monotonic() - began))
