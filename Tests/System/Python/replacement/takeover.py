"""Moves a cluster from a real etcd and kube-apiserver to Keelson and back, with tokens, Secrets, Services and a Helm release."""

import base64
import ipaddress
import json
import unittest
from pathlib import Path
from typing import Any

from harness import (
    MAPS,
    PEERS,
    PORTS,
    PROGRAMS,
    RBAC,
    SERVICES,
    Case,
    Client,
    Member,
    Pair,
    Process,
    kubeconfig,
    must_run,
    named,
    run,
    service,
    until,
)

SCRIPTS = Path(__file__).parent.parent
KEELSONCTL = PROGRAMS / "keelsonctl"
SECRETS = "/api/v1/namespaces/default/secrets"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"


class Takeover(Case):
    def setUp(self) -> None:
        super().setUp()
        self.port, self.ca = next(PORTS), Pair(self.folder / "ca")
        serving = Pair(self.folder / "apiserver", self.ca, "serverAuth")
        admin = Pair(self.folder / "admin", self.ca, "clientAuth", "/O=system:masters/CN=admin")
        self.admin = Client(self.port, pair=admin, ca=self.ca.certificate)
        self.admin_config = self.kubeconfig("admin", admin)
        self.ann_config = self.kubeconfig("ann", Pair(self.folder / "ann", self.ca, "clientAuth"))
        self.manager_config = self.kubeconfig(
            "manager", Pair(self.folder / "manager", self.ca, "clientAuth", "/CN=system:kube-controller-manager"))
        self.signing_key, public_key = self.folder / "sa.key", self.folder / "sa.pub"
        self.signing_key.write_text(must_run("openssl", "genrsa", "-traditional"))
        public_key.write_text(must_run("openssl", "pkey", "-pubout", "-in", self.signing_key))
        encryption = self.folder / "encryption.json"
        encryption.write_text(json.dumps({
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [{
                "resources": ["secrets"],
                "providers": [{"aescbc": {"keys": [{"name": "one", "secret": base64.b64encode(b"k" * 32).decode()}]}}]}]}))
        self.encryption = f"--encryption-provider-config={encryption}"
        # Both servers get these. Keelson reads the Service ranges from the store.
        self.flags = [
            f"--tls-cert-file={serving.certificate}", f"--tls-private-key-file={serving.key}", f"--client-ca-file={self.ca.certificate}",
            f"--service-account-key-file={public_key}", f"--service-account-signing-key-file={self.signing_key}",
            "--service-account-issuer=https://kubernetes.default.svc.cluster.local", "--authorization-mode=Node,RBAC", self.encryption]
        self.tokens: list[str] = []
        self.addresses = {"10.43.0.1"}

    def kubeconfig(self, name: str, pair: Pair) -> Path:
        return kubeconfig(self.folder / f"{name}.kubeconfig", self.port, self.ca.certificate, pair)

    def start_api_server(self, etcd: str) -> Process:
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", f"--etcd-servers={etcd}", "--bind-address=127.0.0.1", f"--secure-port={self.port}",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.43.0.0/16", "--service-node-port-range=20000-20099",
            *self.flags)
        process.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)
        return process

    def helm(self, command: str) -> int:
        return json.loads(must_run(
            PEERS / "kubernetes/bin/helm", command, "front", SCRIPTS.parent / "Charts/shop", "--namespace=shop", "--output=json",
            "--create-namespace" if command == "install" else "--set=replicas=3",
            environment={"KUBECONFIG": str(self.admin_config), "HOME": str(self.folder)}))["version"]

    def run_controller_manager(self, replicas: int) -> None:
        """Runs it until the release's Deployment has its pods, and the token Secret is filled in."""
        process = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", f"--kubeconfig={self.manager_config}", "--secure-port=0",
            "--use-service-account-credentials", f"--service-account-private-key-file={self.signing_key}",
            f"--root-ca-file={self.ca.certificate}", "--leader-elect=false",
            "--controllers=deployment,replicaset,serviceaccount,serviceaccount-token,root-ca-cert-publisher,clusterrole-aggregation")
        process.wait_until(
            lambda: len(self.admin.get("/api/v1/namespaces/shop/pods")["items"]) == replicas
            and "token" in self.admin.get(f"{SECRETS}/robot").get("data", {})
            and self.admin.status(f"{MAPS}/kube-root-ca.crt") == 200, interval=0.2)
        process.kill()

    def check(self, stage: str, earlier: list[str]) -> None:
        """Checks that everything from the earlier stages works, and adds a Secret, a token and a Service."""
        self.admin.create(SECRETS, named(stage, stringData={"text": f"secret of {stage}"}))
        self.tokens.append(self.admin.token_of("robot"))
        for token in self.tokens:
            robot = Client(self.port, token, ca=self.ca.certificate)
            for name in [*earlier, stage]:
                self.assertEqual(base64.b64decode(robot.get(f"{SECRETS}/{name}")["data"]["text"]).decode(), f"secret of {name}")
        kubectl: list[str | Path] = [PEERS / "bin/kubectl", "--kubeconfig", self.ann_config, "get", "secrets", stage]
        must_run(*kubectl)
        self.assertIn("Forbidden", run(*kubectl, "--namespace=shop").stderr)
        self.assertIn(self.ca.certificate.read_text(), self.admin.get(f"{MAPS}/kube-root-ca.crt")["data"]["ca.crt"])

        for taken in self.addresses:
            self.assertEqual(self.admin.status(SERVICES, "POST", service("twin", clusterIP=taken)), 422)
        spec = self.admin.create(SERVICES, service(stage, type="NodePort"))["spec"]
        self.assertIn(ipaddress.ip_address(spec["clusterIP"]), ipaddress.ip_network("10.43.0.0/16"))
        self.assertIn(spec["ports"][0]["nodePort"], range(20000, 20100))
        self.addresses.add(spec["clusterIP"])

    def fill(self) -> None:
        self.admin.create("/api/v1/namespaces/default/serviceaccounts", named("robot"))
        self.admin.create(SECRETS, {
            "metadata": {"name": "robot", "annotations": {"kubernetes.io/service-account.name": "robot"}},
            "type": "kubernetes.io/service-account-token"})
        self.admin.create(f"{RBAC}/namespaces/default/roles", named("reader", rules=[
            {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}]))
        self.admin.create(f"{RBAC}/namespaces/default/rolebindings", named(
            "reader", roleRef={"kind": "Role", "name": "reader"},
            subjects=[{"kind": "User", "name": "ann"}, {"kind": "ServiceAccount", "name": "robot"}]))
        self.admin.create("/api/v1/nodes", named("worker"))
        self.assertEqual(self.helm("install"), 1)
        self.run_controller_manager(replicas=1)
        self.tokens.append(base64.b64decode(self.admin.get(f"{SECRETS}/robot")["data"]["token"]).decode())

    def check_preflight(self, etcd: str) -> None:
        self.admin.create(API_SERVICES, named("v1.meters.test", spec={
            "group": "meters.test", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "service": {"name": "meters", "namespace": "default"}}))
        must_run(KEELSONCTL, "--endpoints", etcd, "put", "/registry/podsecuritypolicy/old", "x")
        result = run(KEELSONCTL, "--endpoints", etcd, "kube", "preflight")
        self.assertEqual(result.returncode, 1)
        self.assertRegex(result.stdout, (
            r"(?s)problem: values are encrypted.*/registry/secrets/default/first.*problem: resources are not served[^\n]*\n"
            r"  /registry/podsecuritypolicy/ \(1\)\nnote: aggregated APIs[^\n]*\n  v1.meters.test\nnote: kubectl logs and exec"))
        self.admin.must("DELETE", f"{API_SERVICES}/v1.meters.test")
        must_run(KEELSONCTL, "--endpoints", etcd, "del", "/registry/podsecuritypolicy/old")

    def local_api_services(self) -> dict[str, Any]:
        # This group is not served by default in kube-apiserver 1.34.
        items = [item for item in self.admin.get(API_SERVICES)["items"] if item["spec"].get("group") != "storagemigration.k8s.io"]
        return {item["metadata"]["name"]: (item["metadata"]["labels"], item["spec"]) for item in items}

    def test_there_and_back(self) -> None:
        etcd, url = self.start_etcd(PEERS / "bin/etcd")
        server = self.start_api_server(url)
        self.fill()
        self.check("first", [])
        self.check_preflight(url)
        api_services = self.local_api_services()
        server.stop()
        snapshot = self.folder / "etcd.db"
        must_run(PEERS / "bin/etcdctl", "--endpoints", url, "--dial-timeout=60s", "snapshot", "save", snapshot)
        etcd.stop()
        self.assertNotIn(b"secret of first", snapshot.read_bytes())
        report = must_run(KEELSONCTL, "kube", "preflight", "--snapshot", snapshot, self.encryption)
        self.assertRegex(report, r"from 10.43.0.0/16, and NodePorts from 20000-20099\n\d+ objects checked, 0 problems")

        member = Member(self, *self.flags, port=self.port)
        must_run(KEELSONCTL, "snapshot", "restore", snapshot, "--name=m", "--data-dir", member.data, "--initial-cluster=m=http://localhost:2380")
        member.start()
        self.check("second", ["first"])
        self.assertEqual(self.helm("upgrade"), 2)
        self.run_controller_manager(replicas=3)
        # The controllers take over when kube-apiserver's Lease has expired, or is deleted.
        must_run(
            PEERS / "bin/kubectl", "--kubeconfig", self.admin_config, "delete", "leases", "-n", "kube-system",
            "-l", "apiserver.kubernetes.io/identity")
        self.admin.must("DELETE", API_SERVICES)
        until(lambda: self.local_api_services() == api_services, "the APIServices that kube-apiserver had")
        self.admin.define("things", "Thing")

        way_back = self.folder / "keelson.db"
        must_run(KEELSONCTL, "--endpoints", member.endpoint, "snapshot", "save", way_back)
        member.process.stop()
        self.assertNotIn(b"secret of second", way_back.read_bytes())
        must_run(PEERS / "bin/etcdutl", "snapshot", "restore", way_back, "--data-dir", self.folder / "restored")
        self.start_api_server(self.start_etcd(PEERS / "bin/etcd", f"--data-dir={self.folder}/restored")[1])
        self.check("third", ["first", "second"])
        self.assertEqual(self.helm("upgrade"), 3)
        self.admin.get("/apis/example.test/v1/things")


if __name__ == "__main__":
    unittest.main()
