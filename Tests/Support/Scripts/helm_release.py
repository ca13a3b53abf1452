"""Installs, upgrades, rolls back and uninstalls a chart with Helm's engine, and checks the resulting objects.

Usage: KUBECONFIG=FILE helm_release.py CHART
"""

import base64
import gzip
import json
import sys
import threading
import unittest

import helm_python as helm
from kubernetes import config, dynamic

chart = sys.argv.pop()
server = dynamic.DynamicClient(config.new_client_from_config())
maps = server.resources.get(api_version="v1", kind="ConfigMap")
secrets = server.resources.get(api_version="v1", kind="Secret")
deployments = server.resources.get(api_version="apps/v1", kind="Deployment")
TIMEOUT_SECONDS = 30
RELEASES = "owner=helm,name=front"


class Releases(unittest.TestCase):
    def open(self, namespace):
        """Works in a namespace of its own, which Helm creates."""
        self.namespace = namespace
        self.helm = helm.Config(namespace=namespace)
        self.addCleanup(self.helm.close)

    def install(self, wait=None, **values):
        return self.helm.install(
            chart, "front", values, create_namespace=True, wait=wait, timeout=TIMEOUT_SECONDS)

    def upgrade(self, **values):
        return self.helm.upgrade(chart, "front", values, timeout=TIMEOUT_SECONDS)

    def settings(self):
        return maps.get("front-settings", self.namespace).data.to_dict()

    def replicas(self):
        return deployments.get("front", self.namespace).spec.replicas

    def names(self, kind):
        return [thing.metadata.name for thing in kind.get(namespace=self.namespace).items]

    def statuses(self):
        return [revision["status"] for revision in self.helm.history("front")]

    def test_life(self):
        """A release with a CRD and a custom resource is installed, upgraded, rolled back and uninstalled."""
        self.open("life")
        self.assertEqual(self.install(replicas=2)["status"], "deployed")
        self.assertEqual((self.settings(), self.replicas()), ({"color": "blue", "revision": "1"}, 2))
        offers = server.resources.get(api_version="shop.example/v1", kind="Offer")
        self.assertEqual(offers.get("front", "life").spec.percent, 10)
        (record,) = secrets.get(namespace="life", label_selector=RELEASES + ",status=deployed").items
        self.assertEqual((record.type, record.metadata.labels.version), ("helm.sh/release.v1", "1"))
        with self.assertRaises(helm.HelmError):
            self.install()

        self.assertEqual(self.upgrade(replicas=3, color="red", isAnnounced=True)["revision"], 2)
        self.assertEqual((self.settings(), self.replicas()), ({"color": "red", "revision": "2"}, 3))
        self.assertIn("front-announcement", self.names(maps))
        hook = secrets.get("front-before", "life").data.revision
        self.assertEqual(base64.b64decode(hook), b"2")

        self.helm.rollback("front", version=1, timeout=TIMEOUT_SECONDS)
        self.assertEqual((self.settings(), self.replicas()), ({"color": "blue", "revision": "1"}, 2))
        self.assertNotIn("front-announcement", self.names(maps))
        self.assertEqual(self.statuses(), ["superseded", "superseded", "deployed"])
        self.assertEqual([(release["name"], release["revision"]) for release in self.helm.list()], [("front", 3)])

        self.helm.uninstall("front", timeout=TIMEOUT_SECONDS)
        self.assertEqual(self.helm.list(all_states=True), [])
        self.assertEqual((self.names(deployments), self.names(offers)), ([], []))
        self.assertEqual(self.names(secrets), ["front-before"])  # a hook's objects are not part of the release

    def test_wait(self):
        """Helm watches the installed objects until they are ready."""
        self.open("wait")

        def run():
            """Simulates a cluster's controllers and kubelets for the first deployment that appears."""
            for event in deployments.watch(namespace="wait", timeout=TIMEOUT_SECONDS):
                status = {
                    "observedGeneration": event["object"].metadata.generation,
                    "conditions": [
                        {"type": "Available", "status": "True", "reason": "MinimumReplicasAvailable"},
                        {"type": "Progressing", "status": "True", "reason": "NewReplicaSetAvailable"},
                    ],
                }
                for count in ("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"):
                    status[count] = event["object"].spec.replicas
                deployments.status.patch({"status": status}, "front", "wait")
                break

        thread = threading.Thread(target=run)
        thread.start()
        self.assertEqual(self.install(wait="watcher", replicas=2)["status"], "deployed")
        thread.join()

    def test_conflict(self):
        """Another manager's fields are not overwritten, and the release reports the conflict."""
        self.open("conflict")
        self.install()
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "front-settings"}, "data": {"color": "black"}}
        maps.server_side_apply(body, namespace="conflict", field_manager="painter", force_conflicts=True)
        with self.assertRaises(helm.HelmError) as refusal:
            self.upgrade(color="red")
        self.assertIn('conflict with "painter"', str(refusal.exception))
        self.assertEqual(self.statuses(), ["deployed", "failed"])
        self.assertEqual(self.settings()["color"], "black")

    def test_three_way_patches(self):
        """A Helm 3 release keeps using three-way patches, which change only what the chart changes."""
        self.open("patches")
        self.install(replicas=2)
        (record,) = secrets.get(namespace="patches", label_selector=RELEASES).items
        release = json.loads(gzip.decompress(base64.b64decode(base64.b64decode(record.data.release))))
        self.assertEqual(release.pop("apply_method"), "ssa")
        text = base64.b64encode(base64.b64encode(gzip.compress(json.dumps(release).encode()))).decode()
        secrets.patch({"data": {"release": text}}, record.metadata.name, "patches")
        deployments.patch({"spec": {"replicas": 7, "paused": True}}, "front", "patches")

        self.upgrade(replicas=2, color="red")
        self.assertEqual(self.settings(), {"color": "red", "revision": "2"})
        deployment = deployments.get("front", "patches")
        self.assertEqual((deployment.spec.replicas, deployment.spec.paused), (2, True))
        managed = maps.get("front-settings", "patches").metadata.managedFields
        self.assertEqual([entry.operation for entry in managed], ["Apply", "Update"])


if __name__ == "__main__":
    unittest.main()
