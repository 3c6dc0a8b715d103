"""A schema registry on loopback after Confluent's API reference, and messages from the encoders of
Apache Avro and of protoc."""
import base64
import http.server
import json
import subprocess
import threading
import urllib.parse

AVRO_ENCODER = """
import datetime, io, sys, avro.io, avro.schema
from decimal import Decimal
writer = avro.io.DatumWriter(avro.schema.parse(sys.argv[1]))
for value in eval(sys.stdin.read()):
    out = io.BytesIO()
    writer.write(value, avro.io.BinaryEncoder(out))
    print(out.getvalue().hex())
"""


def record(name, **fields):
    return {"type": "record", "name": name,
            "fields": [field(*one) for one in fields.items()]}


def field(name, kind, **attributes):
    return {"name": name, "type": kind, **attributes}


def record_of(name, *fields, **attributes):
    return {"type": "record", "name": name, "fields": list(fields), **attributes}


def avro(schema, *values):
    lines = subprocess.check_output(  # Debian's Python has the library
        ["/usr/bin/python3", "-BWignore", "-c", AVRO_ENCODER, json.dumps(schema)],
        input=repr(values), text=True)
    return [bytes.fromhex(line) for line in lines.splitlines()]


def protobuf(folder, file, message, text):
    return subprocess.check_output(["protoc", f"--encode={message}", file], cwd=folder,
                                   input=text.encode())


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        registry = self.server
        path = tuple(map(urllib.parse.unquote, self.path.split("?")[0].split("/")[1:]))
        registry.requests.append(path)
        login = self.headers.get("Authorization", "")
        if login.startswith("Basic "):
            login = base64.b64decode(login[6:]).decode()
        subject = urllib.parse.parse_qs(self.path.partition("?")[2]).get("subject", [])
        if (*path, *subject) in registry.pages:  # an id in the context of that subject
            path = (*path, *subject)
        if registry.outage == "closed":
            return
        if registry.outage:
            status, body = registry.outage, {"error_code": 50001, "message": "Store error"}
        elif login != registry.login:
            status, body = 401, {"error_code": 401, "message": "Unauthorized"}
        elif path[0] in registry.forbidden:
            status, body = 403, {"error_code": 40301, "message": "Denied"}
        elif path in registry.pages:
            status, body = 200, registry.pages[path]
        else:
            code = {"schemas": 40403, "subjects": 40401}.get(path[0], 404)
            status, body = 404, {"error_code": code, "message": "Not found"}
        self.send_response(status)
        self.send_header("Content-Type", "application/vnd.schemaregistry.v1+json")
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_):
        pass


class Registry(http.server.HTTPServer):
    """`outage` is None, an HTTP status, or "closed" for no answer."""

    def __init__(self, test):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.pages, self.requests, self.login, self.outage = {}, [], "", None
        self.forbidden = ()
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def add(self, schema, kind=None, subject=None, references=()):
        """Returns the five bytes that begin a message of this schema."""
        number = 300 + len(self.pages)
        page = {"schema": schema if kind else json.dumps(schema)}
        if kind:
            page["schemaType"] = kind
        if references:
            page["references"] = [{"name": one, "subject": one, "version": 1} for one in references]
        self.pages["schemas", "ids", str(number)] = page
        if subject:
            for version in ("1", "latest"):
                self.pages["subjects", subject, "versions", version] = dict(
                    page, subject=subject, version=1, id=number)
        return number.to_bytes(5, "big")

    def avro(self, schema, *values, subject=None):
        head = self.add(schema, subject=subject)
        return [head + body for body in avro(schema, *values)]
