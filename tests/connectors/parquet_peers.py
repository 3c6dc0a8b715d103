"""pyarrow, DuckDB and Polars, as independent readers and writers of Parquet, and an S3 server."""
import hashlib
import importlib
import os
import sys
import unittest
from xml.sax.saxutils import escape

import jvm
from program import PROGRAM
from repositories import S3, S3Handler

PACKAGES = "pyarrow==27.0.0", "duckdb==2.0.1", "polars==2.2.0", "polars-runtime-32==2.2.0"
IS_ENABLED = os.environ.get("FORESHARD_PARQUET") or (
    PROGRAM.with_name("libforeshard_parquet.so").exists()
    and not os.environ.get("FORESHARD_NO_JAVA"))
needs_parquet = unittest.skipUnless(IS_ENABLED, "needs Apache Arrow: ./dev test --all installs it")


class Lazy:
    """A module that is installed at its first use."""

    def __init__(self, name):
        self._name = name

    def __getattr__(self, member):
        def install(folder):
            jvm.run_tool(sys.executable, "-m", "pip", "install", "--quiet", "--no-deps",
                         "--no-compile", "--only-binary", ":all:", "--target", folder, *PACKAGES,
                         attempts=jvm.DOWNLOAD_ATTEMPTS)
        if self._name not in sys.modules:
            folder = jvm.fill_once(jvm.cache_path("parquet", PACKAGES, sys.version), install)
            sys.path.insert(0, str(folder))
        return getattr(importlib.import_module(self._name), member)


pa, pq, duckdb, polars = map(Lazy, ("pyarrow", "pyarrow.parquet", "duckdb", "polars"))


def duck(query):
    with duckdb.connect(config={"autoinstall_known_extensions": False}) as connection:
        return connection.execute(query).fetchall()


def write_file(path, columns, **options):
    """The file appears at once."""
    path.parent.mkdir(parents=True, exist_ok=True)
    pq.write_table(pa.table(columns), path.with_name(".new"), **options)
    path.with_name(".new").rename(path)


def orders(numbers):
    return {"n": list(numbers), "shop": [f"s{n % 3}" for n in numbers],
            "total": [n * n % 97 for n in numbers]}


def order_rows(count):
    return list(zip(*orders(range(count)).values()))


def read_folder(folder, columns="n, shop, total"):
    """The sorted rows, as pyarrow reads them."""
    if not any(folder.rglob("*.parquet")):
        return []
    return sorted(zip(*pq.read_table(folder, columns=columns.split(", ")).to_pydict().values()))


def assert_folder(test, folder, expected, columns="n, shop, total"):
    for rows in (read_folder(folder, columns),
                 sorted(polars.read_parquet(folder).select(columns.split(", ")).rows()),
                 sorted(duck(f"SELECT {columns} FROM '{folder}/**/*.parquet'"))):
        test.assertEqual(len(rows), len(expected))
        test.assertEqual([pair for pair in zip(rows, expected) if pair[0] != pair[1]][:3], [])


class LakeHandler(S3Handler):
    """Adds ranges, conditional writes, and the details of a listing."""

    def reply(self, status, key, body=b""):
        self.send_response(status)
        self.send_header("ETag", f'"{self.server.tags.get(key)}"')
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def entry(self, key):
        return (f"<Key>{escape(key)}</Key><LastModified>2026-03-01T10:00:00.000Z</LastModified>"
                f"<ETag>&quot;{self.server.tags[key]}&quot;</ETag>"
                f"<Size>{len(self.server.objects.get(key, b''))}</Size>")

    def put_object(self, key, body):
        if not key.startswith(self.server.writable):
            self.refuse(403, "AccessDenied")
        elif not self.server.create(key, body) and self.headers["If-None-Match"] == "*":
            self.refuse(412, "PreconditionFailed")
        elif self.server.loses_reply():
            self.refuse(500, "InternalError")
        else:
            self.reply(200, key)

    def get_object(self, key, body):
        first, last = self.headers["Range"].removeprefix("bytes=").split("-")
        part = body[int(first):int(last or len(body)) + 1]
        self.server.bytes_sent += len(part)
        self.reply(206 if part else 416, key, part)


class Lake(S3):
    """`loses_reply` decides whether a successful PUT is answered with an error, and `writable` is
    the prefix of the keys that may be put."""

    def __init__(self, test):
        super().__init__(test)
        self.RequestHandlerClass = LakeHandler
        self.tags, self.bytes_sent, self.loses_reply = {}, 0, lambda: False
        self.writable = ""
        settings = {"endpoint": f"http://127.0.0.1:{self.server_port}", "region": "eu-north-1"}
        self.options = ", ".join(f"{name} = '{value}'" for name, value in settings.items())

    def create(self, key, body):
        if key not in self.objects:
            self.tags[key] = hashlib.md5(body).hexdigest()
        return self.objects.setdefault(key, body) is body

    def upload(self, folder):
        for path in folder.rglob("*.parquet"):
            self.create(str(path.relative_to(folder.parent)), path.read_bytes())

    def download(self, folder):
        for key, body in list(self.objects.items()):
            (folder / key).parent.mkdir(parents=True, exist_ok=True)
            (folder / key).write_bytes(body)
