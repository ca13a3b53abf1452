"""Installs, upgrades, rolls back and uninstalls a chart with helm, and checks the resulting objects.

Usage: KUBECONFIG=FILE helm_release.py CHART
"""

import base64
import json
import sys
import threading
import unittest

from helm import HelmError, helm
from kubernetes import config, dynamic

chart = sys.argv.pop()
server = dynamic.DynamicClient(config.new_client_from_config())
maps = server.resources.get(api_version="v1", kind="ConfigMap")
secrets = server.resources.get(api_version="v1", kind="Secret")
deployments = server.resources.get(api_version="apps/v1", kind="Deployment")
TIMEOUT_SECONDS = 30
RELEASES = "owner=helm,name=front"


class Releases(unittest.TestCase):
    def helm(self, *words, **values):
        return json.loads(helm(*words, "-n", self.namespace, "--output=json", values=values))

    def install(self, *flags, **values):
        return self.helm("install", "front", chart, "--create-namespace", *flags, **values)["info"]

    def upgrade(self, **values):
        return self.helm("upgrade", "front", chart, **values)

    def settings(self):
        return maps.get("front-settings", self.namespace).data.to_dict()

    def replicas(self):
        return deployments.get("front", self.namespace).spec.replicas

    def names(self, kind):
        return [thing.metadata.name for thing in kind.get(namespace=self.namespace).items]

    def statuses(self):
        return [revision["status"] for revision in self.helm("history", "front")]

    def test_life(self):
        """A release with a CRD and a custom resource is installed, upgraded, rolled back and uninstalled."""
        self.namespace = "life"
        self.assertEqual(self.install(replicas=2)["status"], "deployed")
        self.assertEqual((self.settings(), self.replicas()), ({"color": "blue", "revision": "1"}, 2))
        offers = server.resources.get(api_version="shop.example/v1", kind="Offer")
        self.assertEqual(offers.get("front", "life").spec.percent, 10)
        (record,) = secrets.get(namespace="life", label_selector=RELEASES + ",status=deployed").items
        self.assertEqual((record.type, record.metadata.labels.version), ("helm.sh/release.v1", "1"))
        with self.assertRaises(HelmError):
            self.install()

        self.assertEqual(self.upgrade(replicas=3, color="red", isAnnounced=True)["version"], 2)
        self.assertEqual((self.settings(), self.replicas()), ({"color": "red", "revision": "2"}, 3))
        self.assertIn("front-announcement", self.names(maps))
        hook = secrets.get("front-before", "life").data.revision
        self.assertEqual(base64.b64decode(hook), b"2")

        helm("rollback", "front", "1", "-n", "life")
        self.assertEqual((self.settings(), self.replicas()), ({"color": "blue", "revision": "1"}, 2))
        self.assertNotIn("front-announcement", self.names(maps))
        self.assertEqual(self.statuses(), ["superseded", "superseded", "deployed"])
        self.assertEqual([(release["name"], release["revision"]) for release in self.helm("list")], [("front", "3")])

        helm("uninstall", "front", "-n", "life")
        self.assertEqual(self.helm("list"), [])
        self.assertEqual((self.names(deployments), self.names(offers)), ([], []))
        self.assertEqual(self.names(secrets), ["front-before"])  # a hook's objects are not part of the release

    def test_wait(self):
        """Helm watches the installed objects until they are ready."""
        self.namespace = "wait"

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
        self.assertEqual(self.install("--wait=watcher", replicas=2)["status"], "deployed")
        thread.join()

    def test_conflict(self):
        """Another manager's fields are not overwritten, and the release reports the conflict."""
        self.namespace = "conflict"
        self.install()
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "front-settings"}, "data": {"color": "black"}}
        maps.server_side_apply(body, namespace="conflict", field_manager="painter", force_conflicts=True)
        with self.assertRaises(HelmError) as refusal:
            self.upgrade(color="red")
        self.assertIn('conflict with "painter"', str(refusal.exception))
        self.assertEqual(self.statuses(), ["deployed", "failed"])
        self.assertEqual(self.settings()["color"], "black")

    def test_three_way_patches(self):
        """A release that is installed as Helm 3 does keeps using three-way patches, which change only what the chart changes."""
        self.namespace = "patches"
        self.install("--server-side=false", replicas=2)
        deployments.patch({"spec": {"replicas": 7, "paused": True}}, "front", "patches")

        self.upgrade(replicas=2, color="red")
        self.assertEqual(self.settings(), {"color": "red", "revision": "2"})
        deployment = deployments.get("front", "patches")
        self.assertEqual((deployment.spec.replicas, deployment.spec.paused), (2, True))
        managed = maps.get("front-settings", "patches").metadata.managedFields
        self.assertEqual([entry.operation for entry in managed], ["Update"])


if __name__ == "__main__":
    unittest.main()
