"""The Kubernetes provisioner, against a mock and against a real kube-apiserver on the loopback.

The tests play the kubelet: they start and stop a process for each replica.
"""
import http.client
import http.server
import json
import os
import re
import shutil
import signal
import ssl
import threading
import tomllib
import unittest

from elastic import ElasticTest
from hosts import Loopback
from machines import Machine, Service
from program import PROGRAM, ROOT

MANIFESTS = ROOT / "installer/kubernetes"
NAME = "foreshard-node"
SCALE = f"/apis/apps/v1/namespaces/default/statefulsets/{NAME}/scale"


class MockApi(http.server.BaseHTTPRequestHandler):
    def do_PATCH(self):
        patch = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.headers["Authorization"] != "Bearer valid":
            code, reply = 401, {"kind": "Status", "message": "Unauthorized"}
        elif (self.path, self.headers["Content-Type"]) != (SCALE, "application/merge-patch+json"):
            code, reply = 400, {"kind": "Status", "message": "unexpected request"}
        else:
            self.server.replicas = patch["spec"]["replicas"]
            code, reply = 200, {"kind": "Scale", **patch}
        body = json.dumps(reply).encode()
        self.send_response(code)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Kubernetes(ElasticTest):
    namespace = "default"

    def setUp(self):
        super().setUp()
        self.host = self.hosts(1)[0]
        self.cert, self.key = self.certificate("api")
        self.bearer = self.folder / "bearer"

    def certificate(self, name):
        cert, key = self.folder / f"{name}.crt", self.folder / f"{name}.key"
        self.host.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                      "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}", "-addext",
                      "subjectAltName=IP:127.0.0.1", "-out", cert, "-keyout", key)
        return cert, key

    def shrink_from_two_pods(self, replicas):
        """Returns the remaining pod."""
        self.wait_for(lambda: replicas() == 2)
        high = self.elastic(f"{NAME}-1")  # first, so that it has the lower node number
        self.settled(2)
        low = self.elastic(f"{NAME}-0")
        self.settled(3)
        self.scale(2)
        self.wait_for(lambda: replicas() == 1)
        self.assertNotIn(high.name, {one["machine"] for one in self.until(bool)["partitions"]})
        self.assertEqual(high.end(signal.SIGTERM), 0)
        self.settled(2)
        self.assert_undisturbed()
        return low

    def start_mock(self):
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), MockApi))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.cert, self.key)
        server.socket, server.replicas = tls.wrap_socket(server.socket, server_side=True), 0
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def test_the_example_job_orders_its_minimum_of_pods(self):
        server = self.start_mock()
        job = tomllib.loads((MANIFESTS / "job.toml").read_text())["run"]
        self.bearer.write_text("valid\n")
        self.start_alone(self.host, autoscale=job["autoscale"], provisioner=(
            f"{job['provisioner']}?server=https://127.0.0.1:{server.server_port}"
            f"&token={self.bearer}&cacert={self.cert}"))
        self.wait_for(lambda: server.replicas == 2)  # the minimum counts three edge pods

    def test_the_example_job_is_valid_sql(self):
        text = (MANIFESTS / "job.sql").read_text()
        self.assertIn("kafka:9092", text)
        (self.folder / "job.sql").write_text(text.replace("kafka:9092", self.host.at("kafka")))
        self.assertIn("customer", self.call("explain", "--sql", self.folder / "job.sql").stdout)

    def test_with_a_mock_and_the_address_of_a_pods_environment(self):
        server = self.start_mock()
        self.host.environment.update(KUBERNETES_SERVICE_HOST="127.0.0.1",
                                     KUBERNETES_SERVICE_PORT=str(server.server_port))
        authority, _ = self.certificate("other")
        self.bearer.write_text("expired\n")
        self.start_alone(self.host, provisioner=(
            f"kubernetes:default/{NAME}?token={self.bearer}&cacert={authority}"))
        self.scale(3)
        self.problem("SSL peer certificate")
        shutil.copy(self.cert, authority)
        self.problem("HTTP 401 (Unauthorized)")
        self.bearer.write_text("valid\n")
        self.shrink_from_two_pods(lambda: server.replicas).end()
        self.elastic(f"{NAME}-0", folder="empty-disk")
        self.wait_for(lambda: self.machines[0].said().count("joins as node") == 3)
        self.settled(2)
        self.assert_all_counted()

    def api(self, path, body=None):
        """Sends a request as the administrator. Returns None after an error."""
        connection = http.client.HTTPSConnection(
            self.host.at("api"), timeout=60, context=ssl.create_default_context(cafile=self.cert))
        try:
            connection.request("POST" if body else "GET", path, body, {
                "Authorization": "Bearer admin", "Content-Type": "application/yaml"})
            reply = connection.getresponse()
            self.assertIsNone(reply.getheader("Warning"))
            return json.load(reply) if reply.status < 300 else None
        except OSError:
            return None
        finally:
            connection.close()

    def start_api_server(self):
        url, peers = (f"http://{self.host.at(purpose)}" for purpose in ("etcd", "etcd-peers"))
        Service(self.host, "etcd", [
            "etcd", "--data-dir", self.folder / "etcd", "--listen-client-urls", url,
            "--advertise-client-urls", url, "--listen-peer-urls", peers]).start()
        (self.folder / "users.csv").write_text("admin,admin,1,system:masters\n")
        Service(self.host, "apiserver", [
            "kube-apiserver", f"--etcd-servers={url}", "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
            f"--secure-port={self.host.port('api')}", "--authorization-mode=RBAC",
            f"--tls-cert-file={self.cert}", f"--tls-private-key-file={self.key}",
            f"--token-auth-file={self.folder}/users.csv", "--service-account-issuer=test",
            f"--service-account-key-file={self.cert}",
            f"--service-account-signing-key-file={self.key}"]).start()
        self.wait_for(lambda: self.api("/api/v1/namespaces/default"), 180)

    def create(self, kind, manifest="nodes.yaml"):
        """Creates that object of a manifest."""
        documents = (MANIFESTS / manifest).read_text().split("---\n")
        [text] = [one for one in documents if f"\nkind: {kind}\n" in one]
        version = re.search("^apiVersion: (.*)", text, re.MULTILINE)[1]
        group = "/api/v1" if version == "v1" else f"/apis/{version}"
        self.assertTrue(self.api(
            f"{group}/namespaces/{self.namespace}/{kind.lower()}s?fieldValidation=Strict", text),
            kind)

    def assert_manifests_are_valid(self):
        self.namespace = "strict"
        self.assertTrue(self.api("/api/v1/namespaces", json.dumps({"metadata": {
            "name": "strict", "labels": {"pod-security.kubernetes.io/warn": "restricted"}}})))
        for manifest in ("edges.yaml", "nodes.yaml"):
            for kind in re.findall("^kind: (.*)", (MANIFESTS / manifest).read_text(), re.MULTILINE):
                self.create(kind, manifest)

    def test_edge_pods_enroll_and_answer_their_probes(self):
        token = self.folder / "token"
        options = ("--config", self.write_settings(), "--replica", self.jetstream([self.host]))

        def enroll(pod):
            return self.host.spawn(
                ROOT / "installer/container/foreshard-enroll", pod.data, pod.name,
                pod.host.at("machines"), token, *options,
                env=dict(os.environ, PATH=f"{PROGRAM.parent}:{os.environ['PATH']}"))

        def answers(pod, path):
            return self.host.run("curl", "-fs", "--noproxy", "*", pod.host.at("metrics") + path,
                                 check=False).returncode == 0

        self.machines = [Machine(Loopback(self, f"pod{n}"), f"foreshard-edge-{n}", "edge,node")
                         for n in range(2)]
        paths = re.findall(r"{path: (/\w+)", (MANIFESTS / "edges.yaml").read_text())
        self.assertEqual(len(paths), 2)
        for pod, enrolling in [(pod, enroll(pod)) for pod in self.machines]:
            self.assertEqual(enrolling.wait(120), 0)
            self.host.run("chmod", "-R", "g+rw", pod.data)  # the kubelet applies fsGroup again
            self.assertEqual(enroll(pod).wait(60), 0)  # a restarted pod
            pod.start("--metrics", pod.host.at("metrics"))
            self.wait_for(lambda: all(answers(pod, path) for path in paths))
            token.write_text(self.machines[0].call("cluster", "token").stdout)
        self.assertEqual(len(self.whole()["machines"]), 2)

    @unittest.skipUnless(shutil.which("kube-apiserver") and shutil.which("etcd"),
                         "kube-apiserver or etcd is not installed")
    def test_with_a_real_api_server_and_the_example_manifest(self):
        self.start_api_server()
        self.create("ServiceAccount")
        self.create("Role")
        issued = self.api("/api/v1/namespaces/default/serviceaccounts/foreshard-edge/token",
                          "spec: {}")
        self.bearer.write_text(issued["status"]["token"])
        self.start_alone(self.host, provisioner=(
            f"kubernetes:{NAME}?server=https://{self.host.at('api')}"
            f"&token={self.bearer}&cacert={self.cert}"))
        self.scale(3)
        self.problem("HTTP 403")
        self.create("RoleBinding")
        self.problem("HTTP 404")
        self.create("StatefulSet")

        def replicas():
            return self.api(SCALE)["spec"].get("replicas", 0)

        self.shrink_from_two_pods(replicas)
        self.scale(1)
        self.wait_for(lambda: replicas() == 0)
        self.assert_all_counted()
        self.assert_manifests_are_valid()


if __name__ == "__main__":
    unittest.main()
