"""A cluster whose etcd, taken from PATH, has users and roles or no JSON gateway."""
import shutil
import subprocess
import unittest
from unittest import mock

from brokers import wait_for_private_broker
from counting import CountingTest
from program import PROGRAM, reserve_port

PASSWORD = 'sesame: "@&\\'


class EtcdTest(CountingTest):
    def setUp(self):
        super().setUp()
        self.url = f"http://127.0.0.1:{reserve_port()}"
        self.endpoint = f"ipc://{self.folder}/data/ctl.sock"
        self.login = f"credentials={self.folder}/login"
        self.client_flags = []
        self.rows = 0
        self.write("login", f"shop:{PASSWORD}\n")
        self.write("in", "k\n")
        self.write("job.toml", f'[run]\nsource = "csv:{self.folder}/in"\nkey = "k"\nshards = 2\n'
                               'predictor = "off"\npolicy = "fixed:50"\n')

    def init(self, address, code=0):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        done = self.call("cluster", "init", "--data", "data", "--config", "job.toml",
                         "--address", f"127.0.0.1:{reserve_port()}", "--etcd", address,
                         "--checkpoints", f"dir:{self.folder}/kept", code=code)
        self.assertNotIn("sesame", done.stdout + done.stderr)
        return done.stderr


class Addresses(EtcdTest):
    def test_misplaced_password_is_neither_shown_nor_stored(self):
        host = self.url.removeprefix("http://")
        for form in ("http://u:sesame@{}", "http://u:sesame,a=b@{}", "http://u:sesame?a=b@{}",
                     "http://u:sesame{}", "u:sesame%40{}", "http://{},u:sesame", "http://{}/sesame",
                     "http://{}&password=sesame", "http://{}?password=sesame", "http://{}?sesame",
                     "http://{}?credentials=u:sesame", "http://{}?credentials=/sesame",
                     "https://{}?cacert=/ca?password=sesame", "https://{}?cacert=/ca u:sesame"):
            self.assertIn("the address of etcd", self.init(form.format(host), code=2))
            self.assertFalse((self.folder / "data").exists())


@unittest.skipUnless(shutil.which("etcd") and shutil.which("etcdctl"), "etcd is not installed")
class Servers(EtcdTest):
    def spawn(self, log, *command):
        with open(self.folder / log, "ab") as output:
            process = subprocess.Popen(command, cwd=self.folder, stdout=output, stderr=output)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def etcdctl(self, *words, check=True, text=None):
        return subprocess.run(
            ["etcdctl", "--endpoints", self.url, "--command-timeout=60s", "--dial-timeout=60s",
             *self.client_flags, *words],
            cwd=self.folder, capture_output=True, check=check, input=text, text=True)

    def start_etcd(self, *flags):
        peer = f"http://127.0.0.1:{reserve_port()}"
        self.spawn("etcd.log", "etcd", "--listen-client-urls", self.url, "--bcrypt-cost=4",
                   "--advertise-client-urls", self.url, "--listen-peer-urls", peer,
                   "--initial-advertise-peer-urls", peer, f"--initial-cluster=default={peer}",
                   "--heartbeat-interval=20", "--election-timeout=200", *flags)
        self.wait_for(lambda: self.etcdctl("get", "a", check=False).returncode == 0)

    def grant(self, right):
        self.etcdctl("role", "grant-permission", "shop", "--prefix", right, "/foreshard/")

    def enable_users(self):
        for name, password in ("root", "root"), ("shop", PASSWORD):
            self.etcdctl("user", "add", name, f"--new-user-password={password}")
            self.etcdctl("role", "add", name)
            self.etcdctl("user", "grant-role", name, name)
        self.grant("readwrite")
        self.etcdctl("auth", "enable")
        self.client_flags += ["--user", "root:root"]

    def openssl(self, command):
        subprocess.run(["openssl", *command.split()], cwd=self.folder, check=True,
                       capture_output=True)

    def serve(self):
        self.addCleanup(wait_for_private_broker, self.folder / "data")
        return self.spawn("serve.log", PROGRAM, "serve", "--data", "data", "--verbose")

    def commit_a_checkpoint(self):
        self.append("in", "a")
        self.rows += 1
        self.wait_until(lambda status: any(one["offset"] > self.rows
                                           for one in status["checkpoints"]["recent"]))

    def test_init_names_each_obstacle(self):
        self.start_etcd()
        self.enable_users()
        self.assertIn("users and roles are enabled", self.init(self.url))
        address = f"{self.url}?{self.login}"
        self.assertNotIn("no leader", self.init(address))
        self.assertEqual(self.etcdctl("get", "--prefix", "/foreshard/").stdout, "")
        self.grant("read")
        self.assertIn("grant-permission", self.init(address))
        self.write("login", "shop:not-sesame")
        self.assertIn("correct USER:PASSWORD", self.init(address))
        self.write("login", "sesame")
        self.assertIn("names no user", self.init(address))

    def test_gateway_that_is_off_is_named(self):
        self.start_etcd("--enable-grpc-gateway=false")
        self.assertRegex(self.init(self.url), "HTTP status 404.*enable-grpc-gateway")

    def test_changed_password_needs_no_restart_and_is_never_written(self):
        self.start_etcd()
        self.enable_users()
        self.init(f"{self.url}?{self.login}")
        machine = self.serve()
        self.commit_a_checkpoint()
        self.write("login", "shop:new-sesame\r\n")
        self.etcdctl("user", "passwd", "shop", "--interactive=false", text="new-sesame\n")
        self.commit_a_checkpoint()
        machine.kill()
        machine.wait()
        wait_for_private_broker(self.folder / "data")
        for path in self.folder / "serve.log", *(self.folder / "data").rglob("*"):
            self.assertFalse(path.is_file() and b"sesame" in path.read_bytes(), path)

    def test_running_cluster_logs_in_when_asked_and_renews_outdated_jwt(self):
        self.openssl("ecparam -genkey -name prime256v1 -noout -out jwt.key")
        self.start_etcd("--auth-token=jwt,priv-key=jwt.key,sign-method=ES256")
        self.init(self.url)
        with mock.patch.dict("os.environ", FORESHARD_ETCD_CREDENTIALS=f"{self.folder}/login"):
            self.serve()
        self.commit_a_checkpoint()
        self.enable_users()
        self.commit_a_checkpoint()
        self.etcdctl("role", "add", "other")  # outdates every token
        self.commit_a_checkpoint()

    def test_advice_on_a_certificate_with_a_common_name_works(self):
        for name, subject in ("named", "/CN=root"), ("nameless", "/O=shop"):
            self.openssl(f"req -x509 -newkey ed25519 -nodes -subj {subject} -out {name}.pem "
                         f"-keyout {name}.key -addext subjectAltName=IP:127.0.0.1")
        self.write("ca", self.read("named.pem") + self.read("nameless.pem"))
        self.url = self.url.replace("http", "https")
        self.client_flags = ["--cacert=ca", "--cert=named.pem", "--key=named.key"]
        self.start_etcd("--cert-file=named.pem", "--key-file=named.key", "--trusted-ca-file=ca",
                        "--client-cert-auth")
        self.enable_users()
        address = f"{self.url}?{self.login}&cacert=ca"
        self.assertIn("without a CN", self.init(address + "&cert=named.pem&key=named.key"))
        self.init(address + "&cert=nameless.pem&key=nameless.key")
        self.serve()
        self.commit_a_checkpoint()


if __name__ == "__main__":
    unittest.main()
