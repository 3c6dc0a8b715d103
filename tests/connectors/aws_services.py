"""STS and the metadata services of a container and an instance, in one mock on loopback."""
import json
import urllib.parse

from parquet_peers import Lake, LakeHandler
from repositories import SECRET

ROLES = "/latest/meta-data/iam/security-credentials/"


class AwsHandler(LakeHandler):
    def grant(self, token_name, token="to+ken="):
        self.server.grants += 1
        return {"AccessKeyId": "tester", "SecretAccessKey": SECRET, token_name: token,
                "Expiration": f"{self.server.expiry_year}-01-01T00:00:00Z"}

    def do_POST(self):
        """STS. The role `job` trusts the web identity and the role `base`."""
        body = self.rfile.read(int(self.headers["Content-Length"]))
        form = dict(urllib.parse.parse_qsl(body.decode()))
        self.server.forms.append(form)
        if form["Action"] == "AssumeRole":
            is_trusted = self.is_signed("/", {}, body, "sts", "of-base")
        else:
            is_trusted = form["WebIdentityToken"] == self.server.identity
        if not is_trusted:
            return self.answer(403, "<Error><Code>AccessDenied</Code><Message>No trust in "
                                    f"{form.get('WebIdentityToken')}</Message></Error>".encode())
        keys = self.grant("SessionToken", "of-base" if "/base" in form["RoleArn"] else "to+ken=")
        self.answer(200, "".join(f"<{name}>{keys[name]}</{name}>" for name in keys).encode())

    def serve_instance(self):
        session = self.server.session
        if self.command == "PUT" and self.headers["X-aws-ec2-metadata-token-ttl-seconds"]:
            self.answer(200 if session else 405, (session or "").encode())
        elif self.headers["X-aws-ec2-metadata-token"] != session:
            self.answer(401)
        elif self.path == ROLES and self.server.identity:
            self.answer(200, b"job")
        elif self.path == ROLES + "job":
            self.answer(200, json.dumps(self.grant("Token")).encode())
        else:
            self.answer(404)

    def refuse(self, status, code):
        if "/eu-north-1/" in self.headers["Authorization"]:
            return super().refuse(status, code)
        self.server.wrong_regions += 1
        self.answer(400, b"<Code>AuthorizationHeaderMalformed</Code><Region>eu-north-1</Region>")

    def do_GET(self):
        if self.path.startswith("/latest/"):
            self.serve_instance()
        elif self.path == "/container" and self.headers["Authorization"] == self.server.identity:
            self.answer(200, json.dumps(self.grant("Token")).encode())
        elif self.path == "/container":
            self.answer(401)
        elif self.command == "GET" and self.server.faults:
            self.refuse(*self.server.faults.pop())
        else:
            super().do_GET()

    do_PUT = do_GET


class Aws(Lake):
    """Also an S3 server, which accepts the granted keys."""

    def __init__(self, test):
        super().__init__(test)
        self.RequestHandlerClass = AwsHandler
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.identity, self.session, self.expiry_year = "sesame+1", "session", 2200
        self.forms, self.faults, self.grants, self.wrong_regions = [], [], 0, 0
