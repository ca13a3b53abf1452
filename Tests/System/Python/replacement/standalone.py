"""The program under the name kube-apiserver."""

import os
import re
import unittest
from pathlib import Path

from harness import (
    MAPS,
    PEERS,
    PODS,
    PORTS,
    PROGRAMS,
    RBAC,
    SERVICES,
    Case,
    Client,
    EnvtestFiles,
    Member,
    Pair,
    Process,
    must_run,
    named,
    pod,
    run,
    until,
)


class Standalone(Case):
    def setUp(self) -> None:
        super().setUp()
        self.assets = Path(must_run(
            PROGRAMS / "keelsonctl", "envtest", self.folder / "bin/assets", environment={"PATH": str(PEERS / "bin")}).strip())
        self.files = EnvtestFiles(self.folder)
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        self.etcd = self.start_etcd(self.assets / "etcd")[1]

    def launch(self, port: int, **environment: str) -> Process:
        return self.start(
            self.assets / "kube-apiserver", *self.files.flags(port, self.etcd),
            environment={"TMPDIR": str(self.temporary), **environment})

    def wait_for(self, process: Process, port: int) -> Client:
        process.wait_until(lambda: Client(port).status("/healthz") == 200, interval=0.002)
        return self.files.client(port)

    def serve(self, **environment: str) -> tuple[Process, Client]:
        port = next(PORTS)
        process = self.launch(port, **environment)
        return process, self.wait_for(process, port)

    def test_envtest(self) -> None:
        self.assertRegex(must_run(self.assets / "kube-apiserver", "--version"), r"^Kubernetes v1\.\d+\.\d+\+keelson\n$")
        self.assertNotIn("--insecure-port", must_run(self.assets / "kube-apiserver", "--help"))
        must_run(self.assets / "kubectl", "version", "--client")
        process, client = self.serve(ETCD_NAME="other", KEELSON_DATA_DIR=str(self.folder / "unused"))
        self.assertEqual(client.get(f"{SERVICES}/kubernetes")["spec"]["clusterIP"], "10.0.0.1")
        client.get(f"{RBAC}/clusterrolebindings/system:discovery")
        client.create(PODS, pod("p", securityContext={"privileged": True}))
        client.create("/api/v1/namespaces/default/serviceaccounts", named("robot"))
        self.assertEqual(Client(client.port, client.token_of("robot")).status(MAPS), 403)
        client.define("things", "Thing")
        self.assertEqual(client.get(MAPS)["items"], [], "no controller has published the CA")
        self.assertIn("does not use --etcd-servers", process.log.read_text())
        self.assertEqual(must_run(PROGRAMS / "keelsonctl", "--endpoints", self.etcd, "get", "--prefix", ""), "")

    def test_large_objects_and_history(self) -> None:
        client = self.serve()[1]
        first = client.create(MAPS, named("large"))["metadata"]["resourceVersion"]
        for letter in "abcdefghijklmnopqrstuvwxyz" * 4:
            client.must("PATCH", f"{MAPS}/large", {"data": {"text": letter * 1_000_000}})
        self.assertEqual(client.get(f"{MAPS}/large")["data"]["text"], "z" * 1_000_000)
        past = client.get(f"{MAPS}?resourceVersion={int(first) + 1}&resourceVersionMatch=Exact")
        self.assertEqual(past["items"][0]["data"]["text"], "a" * 1_000_000)

    def test_controllers_on_request(self) -> None:
        client = self.serve(KEELSON_KUBE_CONTROLLERS="namespace")[1]
        client.create("/api/v1/namespaces", named("brief"))
        client.must("DELETE", "/api/v1/namespaces/brief")
        until(lambda: client.status("/api/v1/namespaces/brief") == 404, "the namespace to go")

    def test_kwokctl(self) -> None:
        ca, port = self.files.client_ca, next(PORTS)
        admin = Pair(self.folder / "kwok", ca, "serverAuth,clientAuth", "/O=system:masters/CN=kwok-admin")
        process = self.start(
            self.assets / "kube-apiserver", "--etcd-prefix=/registry", "--allow-privileged=true", "--endpoint-reconciler-type=none",
            "--admission-control=", "--runtime-config=api/legacy=false,api/alpha=false", "--max-requests-inflight=0",
            "--max-mutating-requests-inflight=0", "--enable-priority-and-fairness=false", f"--etcd-servers={self.etcd}",
            "--authorization-mode=Node,RBAC", "--bind-address=127.0.0.1", f"--secure-port={port}",
            f"--tls-cert-file={admin.certificate}", f"--tls-private-key-file={admin.key}", f"--client-ca-file={ca.certificate}",
            f"--service-account-key-file={admin.key}", f"--service-account-signing-key-file={admin.key}",
            "--service-account-issuer=https://kubernetes.default.svc.cluster.local", f"--proxy-client-key-file={admin.key}",
            f"--proxy-client-cert-file={admin.certificate}", f"--requestheader-client-ca-file={ca.certificate}",
            "--requestheader-allowed-names=", "--requestheader-extra-headers-prefix=X-Remote-Extra-",
            "--requestheader-group-headers=X-Remote-Group", "--requestheader-username-headers=X-Remote-User", "--v=4",
            environment={"TMPDIR": str(self.temporary)})
        client = Client(port, pair=admin, ca=ca.certificate)
        process.wait_until(lambda: client.status("/healthz") == 200)
        self.assertNotIn("taints", client.create("/api/v1/nodes", named("n"))["spec"])
        self.assertIn('User "ann" cannot', client.call("GET", MAPS, headers={"X-Remote-User": "ann"})[1]["message"])

    def test_etcd_starts_later(self) -> None:
        self.etcd, port = f"http://127.0.0.1:{next(PORTS)}", next(PORTS)
        process = self.launch(port)
        process.wait_until(lambda: "waiting for --etcd-servers" in process.log.read_text())
        self.assertRaises(ConnectionRefusedError, Client(port).status, "/healthz")
        self.start_etcd(self.assets / "etcd", url=self.etcd)
        self.wait_for(process, port)

    def test_refusals(self) -> None:
        def refusal(*flags: str) -> str:
            result = run(
                self.assets / "kube-apiserver", "--bind-address=127.0.0.1", f"--secure-port={next(PORTS)}", *flags,
                environment={"TMPDIR": str(self.temporary)})
            self.assertNotEqual(result.returncode, 0)
            self.assertEqual(list(self.temporary.iterdir()), [])
            return result.stderr

        self.assertIn("--tracing-config-file is not supported", refusal("--tracing-config-file=a.yaml"))
        self.assertIn("missing", refusal(f"--client-ca-file={self.folder}/missing"))
        etcd = self.start_etcd(PEERS / "bin/etcd")[1]
        must_run(PROGRAMS / "keelsonctl", "--endpoints", etcd, "put", "/other/namespaces/default", "x")
        self.assertIn("holds a cluster under /other/", refusal(f"--etcd-servers={etcd}", "--etcd-prefix=other"))
        must_run(PROGRAMS / "keelsonctl", "--endpoints", etcd, "put", "/registry/namespaces/default", "x")
        self.assertIn("holds a cluster", refusal(f"--etcd-servers={etcd}"))

        member = Member(self).start()
        self.etcd = member.endpoint
        self.assertEqual(self.serve()[0].stop(), 0, "a member's own default objects are no cluster")
        member.create(MAPS, named("settings"))
        self.assertIn("holds a cluster", refusal(f"--etcd-servers={member.endpoint}"))

        (self.assets / "etcd").unlink()
        (self.assets / "etcd").write_text("the real one")
        self.assertIn("is not a link", run(PROGRAMS / "keelsonctl", "envtest", self.assets).stderr)

    def test_many_at_once(self) -> None:
        count = 20 if os.environ.get("KEELSON_TEST_LONG") else 5
        self.serve()[0].kill()
        abandoned = list(self.temporary.iterdir())
        before = set(self.folder.iterdir())
        processes = {port: self.launch(port) for port in [next(PORTS) for _ in range(count)]}
        for port, process in processes.items():
            self.wait_for(process, port).create(MAPS, named("only-once"))
        listeners = must_run("ss", "--listening", "--numeric", "--processes", "--tcp", "--udp", "--unix")
        for process in processes.values():
            self.assertEqual(len(re.findall(f"pid={process.child.pid},", listeners)), 1)
        self.assertEqual((len(abandoned), abandoned[0].exists(), len(list(self.temporary.iterdir()))), (1, False, count))
        self.assertEqual([process.stop() for process in processes.values()], [0] * count)
        self.assertEqual(list(self.temporary.iterdir()), [])
        self.assertEqual({path.suffix for path in set(self.folder.iterdir()) - before}, {".log"})


if __name__ == "__main__":
    unittest.main()
