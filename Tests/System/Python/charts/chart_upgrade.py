"""Installs and upgrades Keelson's chart. Only a real upgrade can look up the release and reuse its values.

Usage: KUBECONFIG=FILE chart_upgrade.py [CLASS] OLD-CHART CHART, where OLD-CHART is the last release's.
"""

import sys
import unittest
from typing import Any

from helm import HelmError, helm
from kubernetes import client, config

chart = sys.argv.pop()
old_chart = sys.argv.pop()
server = config.new_client_from_config()
core = client.CoreV1Api(server)
apps = client.AppsV1Api(server)


class Upgrades(unittest.TestCase):
    def install(self, namespace: str, path: str, values: dict[str, Any]) -> None:
        self.namespace = namespace
        helm("install", "keelson", path, "-n", namespace, "--create-namespace", values=values)

    def upgrade(self, values: dict[str, Any], reuse: bool) -> None:
        helm("upgrade", "keelson", chart, "-n", self.namespace, "--reuse-values" if reuse else "--reset-values", values=values)

    def stateful_set(self) -> dict[str, Any]:
        return apps.read_namespaced_stateful_set("keelson", self.namespace).spec.to_dict()

    def flags(self) -> set[str]:
        return set(self.stateful_set()["template"]["spec"]["containers"][0]["args"])

    def service(self, name: str) -> dict[str, Any]:
        return core.read_namespaced_service(name, self.namespace).spec.to_dict()

    def certificates(self) -> dict[str, dict[str, str]]:
        found = core.list_namespaced_secret(self.namespace, label_selector="app.kubernetes.io/name=keelson")
        return {secret.metadata.name: secret.data for secret in found.items}

    def interface(self) -> dict[str, Any]:
        """Returns the settings that clients and members rely on until they restart, and the immutable fields."""
        return {
            "flags": self.flags() - {"--allow-unauthenticated-etcd"},
            "set": {key: value for key, value in self.stateful_set().items() if key != "template"},
            "services": [self.service("keelson"), self.service("keelson-headless")],
        }


class Essentials(Upgrades):
    def test_new_release_keeps_its_certificates(self) -> None:
        self.install("new", chart, {})
        template, certificates = self.stateful_set()["template"], self.certificates()
        self.assertEqual(sorted(certificates), ["keelson-etcd-client", "keelson-etcd-peer", "keelson-etcd-server"])
        for reuse in (False, True):
            self.upgrade({"replicaCount": 3}, reuse)
            self.assertEqual((self.stateful_set()["template"], self.certificates()), (template, certificates))
            self.assertEqual([port["name"] for port in self.service("keelson")["ports"]], ["client"])

        # A deleted Secret is replaced together with the other one of its CA. It does not open the port.
        core.delete_namespaced_secret("keelson-etcd-client", "new")
        self.upgrade({}, reuse=True)
        renewed = self.certificates()
        self.assertEqual(self.stateful_set()["template"], template)
        self.assertEqual(renewed["keelson-etcd-peer"], certificates["keelson-etcd-peer"])
        self.assertNotEqual(renewed["keelson-etcd-client"], certificates["keelson-etcd-client"])
        self.assertEqual(renewed["keelson-etcd-client"]["ca.crt"], renewed["keelson-etcd-server"]["ca.crt"])
        self.assertNotEqual(renewed["keelson-etcd-client"]["ca.crt"], renewed["keelson-etcd-peer"]["ca.crt"])


class Others(Upgrades):
    def test_old_release_keeps_its_certificates(self) -> None:
        for reuse in (False, True):
            with self.subTest(reuse=reuse):
                self.install(f"default-{reuse}".lower(), old_chart, {"replicaCount": 3})
                before = self.interface(), self.certificates()
                self.upgrade({"replicaCount": 3}, reuse)
                self.assertEqual((self.interface(), self.certificates()), before)

                # GitOps tools go back by an upgrade to the older chart.
                helm("upgrade", "keelson", old_chart, "-n", self.namespace, "--reset-values", values={"replicaCount": 3})
                self.assertEqual((self.interface(), self.certificates()), before)

    def test_old_release_keeps_its_ports(self) -> None:
        for reuse, count in ((False, 1), (True, 3)):
            with self.subTest(reuse=reuse):
                values: dict[str, Any] = {"replicaCount": count}
                plain = {"tls": {"generate": False}, "peer": {"tls": {"generate": False}}, "service": {"includeKube": True}}
                self.install(f"old-{count}", old_chart, values | plain)
                before = self.interface()
                with self.assertRaisesRegex(HelmError, "the etcd port asks for no certificate"):
                    self.upgrade(values, reuse)

                values["allowUnauthenticatedEtcd"] = True
                for _ in range(2):
                    self.upgrade(values, reuse)
                    self.assertEqual(self.interface(), before)
                    self.assertEqual(self.certificates(), {})

                self.upgrade({"tls": {"generate": True}}, reuse=True)
                # The port stays closed when the value is dropped, and members keep their URLs.
                self.upgrade(values, reuse=False)
                self.assertIn("--client-cert-auth", self.flags())
                self.assertEqual("--listen-peer-urls=http://0.0.0.0:2380" in self.flags(), count == 3)

    def test_release_without_a_record_is_refused(self) -> None:
        self.install("unrecorded", old_chart, {})
        core.patch_namespaced_service("keelson-headless", self.namespace, {"metadata": {"annotations": {"keelson.dev/defaults": None}}})
        with self.assertRaisesRegex(HelmError, "Upgrade it to chart 0.7.0 first"):
            self.upgrade({}, reuse=True)

    def test_release_keeps_its_encryption_key(self) -> None:
        values = {"kube": {"encryption": {"enabled": True}}}
        self.install("encrypted", chart, values)
        key = self.certificates()["keelson-encryption"]
        for reuse in (False, True):
            self.upgrade(values, reuse)
            self.assertEqual(self.certificates()["keelson-encryption"], key)
        helm("uninstall", "keelson", "-n", self.namespace)
        self.assertEqual(self.certificates(), {"keelson-encryption": key})

    def test_release_with_own_certificates_scales_without_a_restart(self) -> None:
        tls = {"enabled": True, "serverSecretName": "server"}
        self.install("own", chart, {"tls": tls, "cluster": {"clientSecretName": "control"}})
        before = self.stateful_set()["template"], self.certificates()
        for count in (3, 1, 3):
            self.upgrade({"replicaCount": count}, reuse=True)
            self.assertEqual((self.stateful_set()["template"], self.certificates()), before)

    def test_only_member_gets_the_peer_certificate_before_others_join(self) -> None:
        values = {"tls": {"enabled": True, "serverSecretName": "server"}}
        change = {"cluster": {"clientSecretName": "control"}, "peer": {"tls": {"generate": True}}}
        for namespace, path in (("closed-old", old_chart), ("closed-new", chart)):
            with self.subTest(namespace):
                self.install(namespace, path, values)
                with self.assertRaisesRegex(HelmError, "First upgrade with replicaCount=1,peer.listen=true"):
                    self.upgrade({**change, "replicaCount": 3}, reuse=True)
                self.upgrade({**change, "peer": {**change["peer"], "listen": True}}, reuse=True)
                template = self.stateful_set()["template"]
                self.upgrade({"replicaCount": 3}, reuse=True)
                self.assertEqual(self.stateful_set()["template"], template)


if __name__ == "__main__":
    unittest.main()
