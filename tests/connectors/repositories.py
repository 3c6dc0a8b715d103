"""The places where checkpoints may be kept. Each belongs to a ProgramTest and ends with it, and has
uri, away(), back(), names() and damage(name)."""
import base64
import hashlib
import hmac
import http.server
import os
import subprocess
import threading
import urllib.parse
from unittest import mock
from xml.sax.saxutils import escape

from brokers import NatsServer
from program import PROGRAM, reserve_port

SECRET = "se/cret+sesame"


def flipped(data):
    return data[:-1] + bytes([data[-1] ^ 1])


class Folder:
    def __init__(self, test):
        self.path = test.folder / "kept"
        self.uri = f"dir:{self.path}"

    def away(self):
        self.path.rename(self.path.with_name("unmounted"))

    def back(self):
        self.path.with_name("unmounted").rename(self.path)

    def names(self):
        return {path.name for path in self.path.glob("*/*") if path.suffix != ".tmp"}

    def damage(self, name):
        path, = self.path.glob(f"*/{name}")
        path.write_bytes(flipped(path.read_bytes()))


class JetStream:
    def __init__(self, test):
        self.server = NatsServer(test, "--auth", "sesame")
        self.uri = f"jetstream:nats://sesame@{self.server.address}"
        self.away, self.back = self.server.kill, self.server.start

    def _api(self, what, **request):
        client = self.server.client(auth_token="sesame")
        stream, = client.api("STREAM.NAMES")["streams"]
        return client, client.api(f"STREAM.{what}.{stream}", **request)

    def _manifests(self):
        subjects = self._api("INFO", subjects_filter=">")[1]["state"].get("subjects", {})
        return {subject.split(".")[-2]: subject for subject in subjects if subject.endswith(".m")}

    def names(self):
        return set(self._manifests())

    def damage(self, name):
        subject = self._manifests()[name]
        client, answer = self._api("MSG.GET", last_by_subj=subject)
        client.publish(subject, flipped(base64.b64decode(answer["message"]["data"])))


def nats_cluster(test):
    routes = [f"nats://127.0.0.1:{reserve_port()}" for _ in range(3)]
    return [NatsServer(test, "--name", f"n{i}", "--cluster_name", "c", "--cluster", route,
                       "--routes", ",".join(routes)) for i, route in enumerate(routes)]


class S3Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def refuse(self, status, code):
        self.answer(status, f"<Error><Code>{code}</Code><Message>Rule 7 applies.</Message>"
                            "</Error>".encode())

    def is_signed(self, path, query, body, service="s3", token="to+ken="):
        """Signature Version 4, from the request as it has come."""
        scheme, _, rest = self.headers.get("Authorization", "").partition(" ")
        given = dict(part.strip().split("=", 1) for part in rest.split(","))
        names = given["SignedHeaders"].split(";")
        needed = {"host"} | {name.lower() for name in self.headers if name.lower()[:6] == "x-amz-"}
        quote = lambda text: urllib.parse.quote(text, safe="")
        canonical = "\n".join([
            self.command, urllib.parse.quote(path),
            "&".join(f"{quote(name)}={quote(value)}" for name, value in sorted(query.items())),
            "".join(f"{name}:{self.headers[name].strip()}\n" for name in sorted(names)),
            ";".join(sorted(names)), hashlib.sha256(body).hexdigest()])
        time = self.headers["x-amz-date"]
        scope = [time[:8], "eu-north-1", service, "aws4_request"]
        text = "\n".join([scheme, time, "/".join(scope),
                          hashlib.sha256(canonical.encode()).hexdigest()])
        key = f"AWS4{SECRET}".encode()
        for part in scope + [text]:
            key = hmac.digest(key, part.encode(), "sha256")
        return (scheme == "AWS4-HMAC-SHA256" and given["Signature"] == key.hex()
                and given["Credential"] == "/".join(["tester"] + scope) and needed <= set(names)
                and self.headers["x-amz-security-token"] == token)

    def entry(self, key):
        return f"<Key>{key}</Key>"

    def put_object(self, key, body):
        self.server.objects[key] = body
        self.answer(200)

    def get_object(self, key, body):
        self.answer(200, body)

    def page(self, query):
        behind = query.get("continuation-token", "+/=&")[4:]
        keys = sorted(key for key in list(self.server.objects)
                      if key.startswith(query["prefix"]) and key > behind)
        some = keys[:50]
        more = f"<NextContinuationToken>{escape('+/=&' + some[-1])}</NextContinuationToken>" \
            if keys != some else ""
        return (f"<ListBucketResult><KeyCount>{len(some)}</KeyCount>"
                f"<IsTruncated>{str(keys != some).lower()}</IsTruncated>{more}"
                + "".join(f"<Contents>{self.entry(key)}</Contents>" for key in some)
                + "</ListBucketResult>").encode()

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.awake.wait()
        if not self.server.there:
            self.close_connection = True
            return
        url = urllib.parse.urlsplit(self.path)
        path, query = urllib.parse.unquote(url.path), dict(urllib.parse.parse_qsl(url.query))
        bucket, _, key = path[1:].partition("/")
        objects = self.server.objects
        if not self.is_signed(path, query, body):
            self.refuse(403, "SignatureDoesNotMatch")
        elif bucket != "bucket":
            self.refuse(404, "NoSuchBucket")
        elif self.command == "PUT":
            self.put_object(key, body)
        elif self.command == "DELETE":
            objects.pop(key, None)
            self.answer(204)
        elif not key and query["list-type"] == "2":
            self.answer(200, self.page(query))
        elif key in objects:
            self.get_object(key, objects[key])
        else:
            self.refuse(404, "NoSuchKey")

    do_PUT = do_DELETE = do_GET


class S3(http.server.ThreadingHTTPServer):
    """Enough of S3, in memory. Without `awake` it takes requests and says nothing."""
    request_queue_size = 64

    def __init__(self, test):
        super().__init__(("127.0.0.1", 0), S3Handler)
        self.objects, self.there, self.awake = {}, True, threading.Event()
        self.awake.set()
        self.uri = f"s3:http://127.0.0.1:{self.server_port}/bucket/some/where?region=eu-north-1"
        test.enterContext(mock.patch.dict(
            os.environ, AWS_ACCESS_KEY_ID="tester", AWS_SECRET_ACCESS_KEY=SECRET,
            AWS_SESSION_TOKEN="to+ken=", no_proxy="127.0.0.1"))
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        for end in (self.server_close, self.shutdown, self.awake.set):
            test.addCleanup(end)

    def handle_error(self, *_):
        """A client was killed."""

    def away(self):
        self.there = False

    def back(self):
        self.there = True

    def names(self):
        return {key.rsplit("/", 1)[1] for key in list(self.objects)}

    def damage(self, name):
        key, = (key for key in list(self.objects) if key.endswith("/" + name))
        self.objects[key] = flipped(self.objects[key])


class Peer:
    """The engine's client of a repository, without an engine: peer/repository_peer.cpp."""

    def __init__(self, test, uri, cluster=7):
        self.process = subprocess.Popen(
            [PROGRAM.parents[1] / "tests/repository_peer", uri, str(cluster)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        for end in (self.process.stdout.close, self.process.stdin.close, self.process.wait,
                    self.process.kill):
            test.addCleanup(end)
        self.opened = self.process.stdout.readline().strip()

    def put(self, name, size):
        print("put", name, size, file=self.process.stdin, flush=True)

    def ask(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()
