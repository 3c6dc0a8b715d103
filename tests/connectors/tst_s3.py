"""The s3: repository: credentials, addresses, large objects and refusals. libcurl resolves every
name under .localhost to loopback."""
import json
import os
import shutil
import unittest

from counting import CountingTest
from repositories import SECRET, Peer
from s3_servers import FaultyS3, SeaweedFs

LARGE = (64 << 20) + 1  # five parts
VALID = "to+ken="


class S3Test(CountingTest):
    def expect(self, peer, text, *call):
        return self.wait_for(lambda: text in (reply := peer.ask(*call)) and reply)

    def round_trip(self, peer, name="object1", size=10):
        peer.put(name, size)
        self.assertEqual(peer.ask("wait"), "ok 0")
        self.assertEqual(self.expect(peer, "ok ", "get", name), f"ok {size}")


class Credentials(S3Test):
    def setUp(self):
        super().setUp()
        self.server = FaultyS3(self)
        for name in [name for name in os.environ if name.startswith("AWS_")
                     and name != "AWS_EC2_METADATA_DISABLED"]:
            del os.environ[name]
        os.environ["HOME"] = str(self.folder)

    def replace(self, name, text):
        self.write(name + ".new", text)
        (self.folder / (name + ".new")).rename(self.folder / name)

    def write_profile(self, path, name, token):
        self.replace(path, f"[{name}]\r\n# a comment\nAWS_ACCESS_KEY_ID=tester\r\n"
                           f"aws_secret_access_key = {SECRET}\naws_session_token = {token}\n"
                           "[other]\naws_access_key_id = other\n")

    def write_output(self, token, expiration):
        self.replace("output", json.dumps({
            "Version": 1, "AccessKeyId": "tester", "SecretAccessKey": SECRET,
            "SessionToken": token, "Expiration": f"{expiration}-01-01T00:00:00+00:00"}))

    def peer_with_process(self, command):
        os.environ["AWS_PROFILE"] = "shop"
        self.write(".aws/config",
                   f"[profile shop]\ncredential_process = cd {self.folder} && {command}\n")
        return Peer(self, self.server.uri)

    def test_renewed_file_is_used_without_a_restart(self):
        self.write_profile(".aws/credentials", "default", "expired")
        peer = Peer(self, self.server.uri)
        peer.put("waiting", 1)
        self.expect(peer, "renew those of the profile", "trouble")
        self.write_profile(".aws/credentials", "default", VALID)
        self.round_trip(peer)
        self.assertIn("waiting", self.server.names())

    def test_variables_select_file_and_profile(self):
        self.write_profile("keys", "shop", VALID)
        os.environ["AWS_SHARED_CREDENTIALS_FILE"] = str(self.folder / "keys")
        self.assertRegex(Peer(self, self.server.uri).opened, "^invalid .*profile default .*/keys")
        os.environ["AWS_PROFILE"] = "shop"
        self.round_trip(Peer(self, self.server.uri))
        self.write("keys", "#" * (1 << 20), "ab")
        self.assertIn("larger than 1 MiB", Peer(self, self.server.uri).opened)

    def test_process_runs_again_after_a_refusal_and_at_expiry(self):
        self.write_output("expired", 2200)
        peer = self.peer_with_process("echo >> runs && cat output")
        self.expect(peer, "ExpiredToken", "list")
        self.write_output(VALID, 2001)
        self.round_trip(peer)
        runs = self.read("runs")
        (self.folder / "output").unlink()
        self.wait_for(lambda: peer.ask("list") and self.read("runs") != runs)
        self.round_trip(peer, "while-the-server-accepts-the-old-keys")

    def test_failing_process_is_reported_without_its_output(self):
        for command, cause in (("echo sesame; exit 3", "failed"), ("echo sesame", "not JSON"),
                               ("yes sesame", "1 MiB")):
            self.assertNotIn("sesame", self.expect(self.peer_with_process(command), cause, "list"))

    def test_hanging_process_is_killed_at_the_end(self):
        peer = self.peer_with_process("echo $$ > pid && exec sleep 100")
        peer.put("waiting", 1)
        pid = int(self.wait_for(lambda: self.read("pid")))
        peer.process.stdin.close()
        self.wait_for(lambda: not os.path.exists(f"/proc/{pid}"))


class Requests(S3Test):
    def setUp(self):
        super().setUp()
        self.server = FaultyS3(self)
        self.peer = Peer(self, self.server.uri)

    def test_bucket_may_be_in_the_host_or_the_path(self):
        def peer_at(place):
            return Peer(self, f"s3:http://{place % self.server.server_port}?region=eu-north-1")
        names = [f"n{i:02}" for i in range(60)]  # two pages
        for name in names:
            self.round_trip(self.peer, name)
        for place in ("bucket.s3.localhost:%d/some/where", "bucket.localhost:%d/some/where",
                      "gateway.s3.localhost:%d/bucket/some/where"):
            self.assertEqual(self.expect(peer_at(place), "ok ", "list").split()[1:], names)
        self.round_trip(bare := peer_at("bucket.s3.localhost:%d"))
        self.assertEqual(self.expect(bare, "ok ", "list"), "ok object1")

    def test_multipart_upload_resumes_after_failures(self):
        self.server.faults = {"PUT3": [(503, "SlowDown")], "POST": [(200, "InternalError")]}
        self.round_trip(self.peer, size=LARGE)
        steps = self.server.steps
        self.assertFalse({"create", "PUT1"} & set(steps[steps.index("PUT3"):]))
        self.assertGreater(steps.count("POST"), 1)

    def test_discarded_upload_starts_again(self):
        self.server.faults = {"PUT2": [(404, "NoSuchUpload")]}
        self.round_trip(self.peer, size=LARGE)
        self.assertGreater(self.server.steps.count("create"), 1)

    def test_upload_that_cannot_succeed_is_aborted(self):
        self.server.faults = {"PUT1": [(413, "")] * 100}
        self.peer.put("large", LARGE)
        self.expect(self.peer, "ok 1", "refused")
        self.wait_for(lambda: "DELETE" in self.server.steps)

    def test_put_waits_longer_for_a_slow_server(self):
        self.server.delay = 6.5
        self.round_trip(self.peer)

    def test_advice_fits_the_refusal(self):
        for status, code, advice in (
                (503, "SlowDown", "request rate"), (500, "InternalError", "server is failing"),
                (403, "AccessDenied", "allow these"), (403, "RequestTimeTooSkewed", "clock"),
                (404, "NoSuchBucket", "create it"), (301, "PermanentRedirect", "another region"),
                (400, "AuthorizationHeaderMalformed", "?region=REGION"), (405, "", "proxy")):
            self.server.faults = {"DELETE": [(status, code)] * 100}
            self.assertIn(advice, self.expect(self.peer, f"with {status}", "remove", "a"))

    def test_refusal_quotes_the_server(self):
        self.server.faults = {"DELETE": [(403, "AccessDenied")] * 100}
        self.expect(self.peer, '403 AccessDenied ("Rule 7 applies.")', "remove", "a")

    def test_refusals_that_may_pass_are_retried(self):
        self.server.faults = {"PUT": [(403, "AccessDenied")] * 3 + [(405, "")] * 3}
        self.round_trip(self.peer)

    def test_put_that_cannot_succeed_stops_the_run_and_loses_nothing(self):
        self.write("in", "k,v\na,1\na,2\n")
        os.environ["AWS_SESSION_TOKEN"] = "expired"
        self.assertIn("AWS_SESSION_TOKEN has expired",
                      self.count("csv:in", "--checkpoints", self.server.uri, code=2).stderr)
        os.environ["AWS_SESSION_TOKEN"] = VALID
        self.count("csv:in")
        self.assertEqual(self.sums(), {"a": 3})


@unittest.skipUnless(shutil.which("weed"), "SeaweedFS is not on PATH")
class RealServer(S3Test):
    def test_objects_and_checkpoints_in_both_address_styles(self):
        port = SeaweedFs(self).port
        uris = (f"s3:http://127.0.0.1:{port}/bucket/a/b",
                f"s3:http://bucket.s3.localhost:{port}/a/b")
        for uri, other in uris, reversed(uris):
            writer, reader = Peer(self, uri), Peer(self, other)
            sizes = {"empty": 0, "large": LARGE, "small": 1000}
            for name, size in sizes.items():
                self.round_trip(writer, name, size)
            self.assertEqual(self.expect(reader, "ok ", "list").split()[1:], list(sizes))
            for name in sizes:
                self.assertEqual(reader.ask("remove", name), "ok")
                self.assertRegex(writer.ask("get", name), "^not.found")
        self.anew("csv", "k,v\na,1\na,2\n", "--checkpoints", uris[1])
        shutil.rmtree(self.folder / "data/checkpoint")
        self.assertEqual(self.sums(), {"a": 3})
        self.call("verify", "--data", "data")
        os.environ["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.expect(Peer(self, uris[1]), "the credentials are wrong", "list")


if __name__ == "__main__":
    unittest.main()
