"""The server side of one SCRAM-SHA-512 login (RFC 5802), for the test broker."""
import base64
import hashlib
import hmac
import secrets

ITERATIONS = 4096


class ScramLogin:
    def __init__(self, password, exact_nonce):
        """Kafka 4 compares the whole nonce; Kafka 3.9 compares only its end."""
        self._salt = secrets.token_bytes(16)
        self._secret = hashlib.pbkdf2_hmac("sha512", password.encode(), self._salt, ITERATIONS)
        self._exact_nonce = exact_nonce
        self._nonce = None
        self._transcript = []
        self.succeeded = False

    def respond(self, message):
        """None: the login is refused."""
        return self._verify(message) if self._nonce else self._challenge(message)

    def _challenge(self, message):
        self._nonce = message.rpartition(b",r=")[2] + secrets.token_hex(8).encode()
        challenge = b"r=%b,s=%b,i=%d" % (self._nonce, base64.b64encode(self._salt), ITERATIONS)
        self._transcript = [message.split(b",", 2)[2], challenge]
        return challenge

    def _verify(self, message):
        unsigned, _, proof = message.rpartition(b",p=")
        nonce = unsigned.rpartition(b",r=")[2]
        if not nonce.endswith(self._nonce) or self._exact_nonce and nonce != self._nonce:
            return None
        transcript = b",".join([*self._transcript, unsigned])
        client_key, server_key = (hmac.digest(self._secret, name, "sha512")
                                  for name in (b"Client Key", b"Server Key"))
        signature = hmac.digest(hashlib.sha512(client_key).digest(), transcript, "sha512")
        if bytes(map(int.__xor__, signature, base64.b64decode(proof))) != client_key:
            return None
        self.succeeded = True
        return b"v=" + base64.b64encode(hmac.digest(server_key, transcript, "sha512"))
