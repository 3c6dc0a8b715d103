#!/usr/bin/python3
"""Pushes the lines of standard input into `foreshard run --source zmq:ENDPOINT`, each once.

    producer.py ipc:///tmp/in.sock < orders.jsonl

It needs pyzmq alone, and waits for an engine as long as it takes. The handbook's page on producers
describes the messages.
"""
import collections
import os
import secrets
import struct
import sys
import time

import zmq

PRODUCE, PRODUCED = 80, 81
READ_BYTES = 64 << 10
LINE_BYTES_MAX = 16 << 20
PATIENCE_SECONDS = 0.25


def crc_of_byte(crc):
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc


CRC_TABLE = [crc_of_byte(byte) for byte in range(256)]


def crc32c(data):
    """Nearly all time goes here: for more than some megabytes a second, take a library's."""
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[crc & 0xFF ^ byte] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def encode_chunk(producer, n, oldest, lines):
    body = struct.pack("<IHHQQQII", 0, 3, 1, producer, n, oldest, 1, len(lines) * 8 + 2)
    body += lines + bytes(-len(lines) % 8)
    payload = struct.pack("<II", 0, len(body) // 8) + body
    head = struct.pack("<HHI", PRODUCE, 0, len(payload))
    return b"FSV1" + head + struct.pack("<I", crc32c(head + payload)) + payload


def decode_answer(message):
    """The number up to which all is durable, and the credit. ValueError: a refusal."""
    checksum = struct.pack("<I", crc32c(message[4:12] + message[16:]))
    if message[:6] != b"FSV1" + struct.pack("<H", PRODUCED) or message[12:16] != checksum:
        raise ValueError("the reply is not from an engine: check the endpoint")
    words, n, credit = struct.unpack_from("<H10xQ8xQ", message, 28)
    pointer = 32 + 8 * words
    distance, length = struct.unpack_from("<II", message, pointer)
    if length // 8 > 1:
        text = pointer + 8 + distance // 4 * 8
        raise ValueError(message[text:text + length // 8 - 1].decode(errors="replace"))
    return n, credit


class Producer:
    def __init__(self, context, endpoint):
        self.socket = context.socket(zmq.DEALER)
        self.socket.immediate = True  # nothing piles up for an engine that is away
        self.socket.linger = 1000
        self.socket.connect(endpoint)
        self.id = secrets.randbits(64) or 1
        self.durable = 0
        self.sent = collections.deque()  # the chunks behind number `durable`
        self.unsent = collections.deque()  # and those behind them
        self.sent_bytes = 0
        self.credit = 0
        self.deadline = 0

    def send(self, n, lines):
        try:
            self.socket.send(encode_chunk(self.id, n, self.durable + 1, lines), zmq.DONTWAIT)
        except zmq.Again:
            pass  # as if it were lost on the way

    def send_what_is_due(self):
        if not self.sent or time.monotonic() > self.deadline:
            if self.sent:
                self.unsent.extendleft(reversed(self.sent))
                self.sent.clear()
                self.sent_bytes = self.credit = 0
            self.deadline = time.monotonic() + PATIENCE_SECONDS
        while self.unsent and (not self.sent or self.sent_bytes < self.credit):
            self.sent.append(self.unsent.popleft())
            self.sent_bytes += len(self.sent[-1])
            self.send(self.durable + len(self.sent), self.sent[-1])

    def take_answers(self):
        while self.socket.poll(0):
            n, self.credit = decode_answer(self.socket.recv())
            while self.durable < n:
                if self.sent:
                    self.sent_bytes -= len(self.sent.popleft())
                else:
                    self.unsent.popleft()
                self.durable += 1
                self.deadline = time.monotonic() + PATIENCE_SECONDS

    def leave(self):
        self.send(0, b"")
        self.socket.close()


def push_all(producer, source):
    """Reads the descriptor `source` only while there is credit, so that its writer waits, too."""
    poller = zmq.Poller()
    poller.register(producer.socket, zmq.POLLIN)
    rest, ended = b"", False
    while not ended or producer.sent or producer.unsent:
        poller.register(source, 0 if ended or producer.unsent else zmq.POLLIN)
        if source in dict(poller.poll(50)):
            data = os.read(source, READ_BYTES)
            ended = not data
            rest += b"\n" if ended and rest else data
            lines, line_end, rest = rest.rpartition(b"\n")
            if len(rest) > LINE_BYTES_MAX:
                raise ValueError("a line is longer than 16 MiB: check the line endings")
            if line_end:
                producer.unsent.append(lines + line_end)
        producer.take_answers()
        producer.send_what_is_due()


def main():
    if len(sys.argv) != 2 or "://" not in sys.argv[1]:
        sys.exit("usage: producer.py ipc:///tmp/in.sock < LINES")
    context = zmq.Context()
    try:
        producer = Producer(context, sys.argv[1].removeprefix("zmq:"))
        push_all(producer, sys.stdin.fileno())
    except (ValueError, OSError, zmq.ZMQError) as error:
        sys.exit(f"producer: {error}")
    producer.leave()
    context.term()


if __name__ == "__main__":
    main()
