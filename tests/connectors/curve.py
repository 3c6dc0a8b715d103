"""CurveZMQ by hand (rfc.zeromq.org/spec/26), to do what libzmq would not."""
import ctypes
import os
import socket
import struct

SODIUM = ctypes.CDLL("libsodium.so.23")
SODIUM.sodium_init()


def call(name, size, *arguments):
    out = ctypes.create_string_buffer(size)
    assert getattr(SODIUM, f"crypto_{name}")(out, *arguments) == 0
    return out.raw


def shared(public, secret):
    return call("box_beforenm", 32, public, secret)


def box(text, nonce, key):
    return call("box_easy_afternm", len(text) + 16, text, ctypes.c_uint64(len(text)), nonce, key)


def unbox(text, nonce, key):
    size = len(text)
    return call("box_open_easy_afternm", size - 16, text, ctypes.c_uint64(size), nonce, key)


class Wire:
    def __init__(self, connection):
        self.socket, self.nonce, self.key = connection, 0, bytes(32)
        connection.sendall(b"\xff" + bytes(8) + b"\x7f\x03\x01CURVE".ljust(55, b"\0"))
        self.read(64)

    def read(self, size):
        data = self.socket.recv(size, socket.MSG_WAITALL)
        if len(data) < size:
            raise ConnectionError("closed")
        return data

    def receive(self):
        return self.read(int.from_bytes(self.read(8 if self.read(1)[0] & 2 else 1), "big"))

    def send(self, head, purpose, text, command=True):
        self.nonce += 1
        nonce = struct.pack(">Q", self.nonce)
        body = head + nonce + box(text, b"CurveZMQ" + purpose + nonce, self.key)
        self.socket.sendall(struct.pack(">BQ", 6 if command else 2, len(body)) + body)

    def log_in(self, secret, listener):
        passing, nonce = os.urandom(32), os.urandom(16)
        public = call("scalarmult_base", 32, passing)
        self.key = shared(listener, passing)
        self.send(b"\x05HELLO\x01\x00" + bytes(72) + public, b"HELLO---", bytes(64))
        welcome = self.receive()
        welcome = unbox(welcome[24:], b"WELCOME-" + welcome[8:24], self.key)
        self.key = shared(welcome[:32], passing)
        vouch = box(public + listener, b"VOUCH---" + nonce, shared(welcome[:32], secret))
        text = call("scalarmult_base", 32, secret) + nonce + vouch + b"\x0bSocket-Type\0\0\0\x06"
        self.send(b"\x08INITIATE" + welcome[32:], b"INITIATE", text + b"DEALER")
        assert self.receive().startswith(b"\x05READY")

    def say(self, text, more=False):
        self.send(b"\x07MESSAGE", b"MESSAGEC", bytes([more]) + text, command=False)
