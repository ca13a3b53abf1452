"""keelsonctl kube export, through the etcd API and with each kind of kubeconfig."""

import itertools
import json
import subprocess
import unittest
from typing import Any

from harness import MAPS, PROGRAMS, RBAC, SERVICES, Case, Member, Pair, Word, named, run, service, until


class Exports(Case):
    def setUp(self) -> None:
        super().setUp()
        self.ca = Pair(self.folder / "ca")
        self.member = Member(self, f"--client-ca-file={self.ca.certificate}").start()
        until(lambda: self.member.status(f"{MAPS}/kube-root-ca.crt") == 200, "the CA bundle")
        until(lambda: self.member.status("/api/v1/namespaces/default/serviceaccounts/default") == 200, "the account")
        self.numbers = itertools.count()

    def control(self, *words: Word) -> subprocess.CompletedProcess[str]:
        return run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, *words)

    def export(self, *words: Word, error: str = "") -> dict[str, str]:
        self.out = self.folder / f"out{next(self.numbers)}"
        self.result = self.control("kube", "export", "--out", self.out, *words)
        self.assertEqual(self.result.returncode != 0, bool(error), self.result.stderr)
        self.assertIn(error, self.result.stderr)
        return {str(path.relative_to(self.out)): path.read_text() for path in self.out.rglob("*") if path.is_file()}

    def test_round_trip(self) -> None:
        member = self.member
        owner = member.create(MAPS, named("kustomization", data={"a": "no", "b": "1\n"}))["metadata"]
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": owner["name"], "uid": owner["uid"]}
        member.create(MAPS, {"metadata": {"name": "owned", "ownerReferences": [reference]}})
        for name in ["..a", "A:b", "a:b", "x" * 253, "x" * 252]:
            member.create(f"{RBAC}/namespaces/default/roles", named(name))
        member.create(SERVICES, service("web"))
        member.create(SERVICES, service("headless", clusterIP="None"))
        member.create("/api/v1/namespaces/default/secrets", named("s", stringData={"a": "b"}))
        template = {"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "i"}]}}
        member.create("/apis/batch/v1/namespaces/default/jobs", named("j", spec={"template": template}))
        member.create(member.define("widgets", "Widget"), named("w", apiVersion="example.test/v1", kind="Widget", spec={"a": 1}))

        self.assertNotIn("default/secrets/s.yaml", self.export())
        self.assertIn("(owned by another object): configmap/owned in default", self.result.stderr)
        everything = ["-A", "--include-secrets", "--exclude", "kube-*"]
        files = self.export(*everything)
        self.assertEqual(self.export(*everything, "--kubeconfig", member.kubeconfig), files)
        self.assertEqual(sum("/roles." in name for name in files), 5)
        self.assertIn("_cluster/widgets.example.test/w.yaml", files)
        self.assertNotRegex("\n".join(files), r"/\.|kustomization|owned|kube-")
        self.assertNotRegex("".join(files.values()), r"uid|resourceVersion|managedFields|\nstatus|clusterIP: \d")
        self.assertIn("clusterIP: None", files["default/services/headless.yaml"])
        self.assertEqual((self.out / "default/secrets/s.yaml").stat().st_mode & 0o777, 0o600)
        self.assertIn("is not empty", self.control("kube", "export", "--out", self.out).stderr)

        for target in [member, Member(self, name="other").start()]:
            self.member = target
            applied = self.control("apply", "-R", "-f", self.out)
            self.assertEqual(applied.returncode, 0, applied.stderr)
            self.assertEqual(self.export(*everything), files)

    def test_selection(self) -> None:
        for number in range(104):
            self.member.create(MAPS, {"metadata": {"name": f"m{number}", "labels": {"odd": str(number % 2)}}})
        for selector in ["--selector=", "--selector= ", "--field-selector=,"]:
            self.assertEqual(self.control("kube", "delete", "configmaps", selector).returncode, 128)
        self.assertEqual(len(self.export("cm", "-l", "odd=1", "--kubeconfig", self.member.kubeconfig)), 52)
        self.export("secrets", error="--include-secrets")

        self.control("put", "/registry/configmaps/default/unreadable", "garbage")
        self.assertEqual(self.export("cm", error="configmap/unreadable in default"), {})
        self.assertEqual(len(self.export("cm", "--exclude", "configmaps/unread*")), 104)

    def test_kubeconfigs(self) -> None:
        def export(user: dict[str, Any], error: str = "", cluster: dict[str, Any] | None = None) -> None:
            server = {"server": f"https://127.0.0.1:{self.member.port}/", "certificate-authority": "m/kube/ca.crt"}
            (self.folder / "config").write_text(json.dumps({
                "current-context": "other", "users": [{"name": "u", "user": user}],
                "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u", "namespace": "kube-public"}}],
                "clusters": [{"name": "c", "cluster": server | (cluster or {})}]}))
            files = self.export("cm", "--kubeconfig", self.folder / "config", "--context", "c", error=error)
            self.assertEqual(list(files), [] if error else ["kube-public/configmaps/a.yaml"])

        def plugin(status: dict[str, str], code: str = "0") -> dict[str, Any]:
            version = "client.authentication.k8s.io/v1"
            reply = json.dumps({"apiVersion": version, "kind": "ExecCredential", "status": status})
            return {"exec": {
                "apiVersion": version, "command": "./plugin", "args": [code], "provideClusterInfo": True,
                "env": [{"name": "REPLY", "value": reply}]}}

        self.member.create("/api/v1/namespaces/kube-public/configmaps", named("a"))
        token = {"token": self.member.token}
        pair = Pair(self.folder / "ann", self.ca, "clientAuth", "/O=system:masters/CN=ann")
        (self.folder / "token").write_text(self.member.token + "\n")
        (self.folder / "plugin").write_text('#!/bin/sh\necho "$KUBERNETES_EXEC_INFO" >"$0.info"\nprintf %s "$REPLY"\nexit "$1"\n')
        (self.folder / "plugin").chmod(0o700)

        export({"tokenFile": "token"})
        export({"token": "wrong"}, "401")
        export({"client-certificate": "ann.crt", "client-key": "ann.key"})
        export({"client-certificate": "ann.crt", "client-key": "ca.key"}, "client certificate")
        export(plugin(token))
        self.assertIn("certificate-authority-data", json.loads((self.folder / "plugin.info").read_text())["spec"]["cluster"])
        export(plugin({"clientCertificateData": pair.certificate.read_text(), "clientKeyData": pair.key.read_text()}))
        export(plugin(token, "3"), "exited with 3")
        export({**token, "as": "bob"}, 'User "bob" cannot list')
        export({**token, "as": "bob", "as-groups": ["system:masters"], "as-user-extra": {"a/b": ["c"]}})
        export(token, cluster={"tls-server-name": "localhost"})
        export(token, "certificate", {"tls-server-name": "other.test"})
        export(token, "certificate", {"certificate-authority": "ca.crt"})
        export(token, cluster={"certificate-authority": "", "insecure-skip-tls-verify": True})
        self.export("--kubeconfig", self.folder / "config", error='no context "other"')


if __name__ == "__main__":
    unittest.main()
