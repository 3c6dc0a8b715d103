"""A proxy in front of a test's NatsServer that edits the responses of the JetStream API."""
import contextlib
import json
import socket
import socketserver
import threading

API_RESPONSE = b'{"type":"io.nats.jetstream.api.v1.'


class Relay(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError), socket.create_connection(self.server.target) as target:
            for end in (target, self.request):
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            threading.Thread(target=self._forward_requests, args=(target,), daemon=True).start()
            with target.makefile("rb") as responses:
                for line in responses:
                    self.request.sendall(self._edited(line, responses))

    def _forward_requests(self, target):
        with contextlib.suppress(OSError), self.request.makefile("rb") as requests:
            for line in requests:
                has_body = line.startswith((b"PUB ", b"HPUB "))
                body = requests.read(int(line.split()[-1]) + 2) if has_body else b""
                if not (has_body and self.server.drops(line.split()[1].decode())):
                    target.sendall(line + body)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def _edited(self, line, responses):
        if not line.startswith((b"MSG ", b"HMSG ")):
            return line
        head, size = line.rsplit(b" ", 1)
        body = responses.read(int(size) + 2)[:-2]
        if body.startswith(API_RESPONSE):
            response = json.loads(body)
            if "error" not in response:
                self.server.edits.get(response["type"].rsplit(".", 1)[1], lambda _: None)(response)
                body = json.dumps(response, separators=(",", ":")).encode()
        return b"%b %d\r\n%b\r\n" % (head, len(body), body)


class NatsProxy(socketserver.ThreadingTCPServer):
    """`edits` maps a type such as "stream_info_response" to a function that edits in place.

    `drops` gets the subject of each published message and returns whether to discard it.
    """
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, test, server):
        super().__init__(("127.0.0.1", 0), Relay)
        self.target = "127.0.0.1", server.port
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.edits = {}
        self.drops = lambda _: False
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    @contextlib.contextmanager
    def leaderless(self, **cluster):
        """Describes every stream as a replica does that has only the first message."""
        def edit(info):
            info["cluster"] = {"name": "c", **(cluster or {"replicas": [{"name": "other"}]})}
            info["config"]["num_replicas"] = 3
            info["state"].update(messages=1, first_seq=1, last_seq=1)
        self.edits = {"stream_info_response": edit}
        yield
        self.edits = {}
