"""S3 servers on loopback: a mock with multipart uploads and injected faults, and SeaweedFS."""
import hashlib
import json
import os
import subprocess
import time
import urllib.parse
import uuid
from unittest import mock
from xml.etree import ElementTree

from program import reserve_port
from repositories import S3, SECRET, S3Handler


class FaultyHandler(S3Handler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        url = urllib.parse.urlsplit(self.path)
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        virtual = self.headers["Host"].startswith("bucket.")
        bucket, _, key = ("bucket" + url.path if virtual else url.path[1:]).partition("/")
        step = "create" if "uploads" in query else self.command + query.get("partNumber", "")
        self.server.steps.append(step)
        if self.headers["x-amz-security-token"] == "expired":
            self.refuse(400, "ExpiredToken")
        elif not self.is_signed(url.path, query, body):
            self.refuse(403, "SignatureDoesNotMatch")
        elif self.server.faults.get(step):
            self.refuse(*self.server.faults[step].pop(0))
        elif bucket != "bucket":
            self.refuse(403, "AccessDenied")
        elif step == "create" or "uploadId" in query:
            self.multipart(key, query, body)
        elif self.command == "PUT":
            time.sleep(self.server.delay)
            self.server.objects[key] = body
            self.answer(200)
        elif key in self.server.objects:
            self.answer(200, self.server.objects[key])
        elif key:
            self.refuse(404, "NoSuchKey")
        else:
            self.answer(200, self.page(query))

    do_PUT = do_POST = do_DELETE = do_GET

    def multipart(self, key, query, body):
        uploads, upload = self.server.uploads, query.get("uploadId", f"+/{uuid.uuid4()}=")
        if "uploads" in query:
            uploads[upload] = {}
            self.answer(200, f"<Result><UploadId>{upload}</UploadId></Result>".encode())
        elif self.command == "PUT":
            etag = f'"{hashlib.sha1(body).hexdigest()}"'
            uploads[upload][query["partNumber"], etag] = body
            self.send_response(200)
            self.send_header("etag", etag)
            self.send_header("Content-Length", "0")
            self.end_headers()
        elif self.command == "POST":
            self.server.objects[key] = b"".join(
                uploads[upload][part.findtext("{*}PartNumber"), part.findtext("{*}ETag")]
                for part in ElementTree.fromstring(body))
            self.answer(200, b"  <CompleteMultipartUploadResult/>")
        else:
            self.answer(204)


class FaultyS3(S3):
    """`steps` logs the requests, such as "PUT2" for a second part. `faults` maps a step to the
    (status, code) of its next replies."""

    def __init__(self, test):
        super().__init__(test)
        self.RequestHandlerClass = FaultyHandler
        self.steps, self.faults, self.uploads, self.delay = [], {}, {}, 0
        os.environ["no_proxy"] = "*"


class SeaweedFs:
    """The `weed` on PATH, with a bucket named "bucket"."""

    def __init__(self, test):
        folder = test.folder / "weed"
        folder.mkdir()
        keys = {"accessKey": "tester", "secretKey": SECRET}
        (folder / "users").write_text(json.dumps(
            {"identities": [{"name": "tester", "credentials": [keys], "actions": ["Admin"]}]}))
        test.enterContext(mock.patch.dict(
            os.environ, AWS_ACCESS_KEY_ID="tester", AWS_SECRET_ACCESS_KEY=SECRET,
            AWS_SESSION_TOKEN="", HOME=str(folder), no_proxy="*"))
        flags = {f"{service}.port{kind}": reserve_port()
                 for service in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
        self.port = flags["s3.port"]
        flags |= {"dir": folder, "ip": "127.0.0.1", "ip.bind": "127.0.0.1", "s3": "true",
                  "s3.config": "users", "s3.domainName": "s3.localhost", "volume.max": 30,
                  "master.volumeSizeLimitMB": 256}
        usage = subprocess.run(["weed", "server", "-h"], capture_output=True, text=True)
        for name, value in ("master.telemetry", "false"), ("s3.port.iceberg", 0):
            if name in usage.stdout + usage.stderr:  # only in newer versions
                flags[name] = value
        server = subprocess.Popen(
            ["weed", "server", *(f"-{name}={value}" for name, value in flags.items())],
            cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        test.addCleanup(server.wait)
        test.addCleanup(server.kill)
        test.wait_for(self._create_bucket)

    def _create_bucket(self):
        return subprocess.run(
            ["curl", "--fail", "--request", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user",
             f"tester:{SECRET}", "--header", f"x-amz-content-sha256:{hashlib.sha256().hexdigest()}",
             f"http://127.0.0.1:{self.port}/bucket"], capture_output=True).returncode == 0
