"""Works with discovered kinds, including one CRD, through the dynamic client of the package `kubernetes`.

Usage: KUBECONFIG=FILE kubernetes_dynamic.py
"""

import os
import tempfile
import unittest

from kubernetes import config, dynamic
from kubernetes.dynamic import exceptions

connection = config.new_client_from_config()


def definition(group, *versions):
    """Returns a CRD for the kind `Offer` with a percentage. The first of its versions is the storage version."""
    schema = {
        "type": "object",
        "properties": {
            "spec": {
                "type": "object",
                "properties": {
                    "percent": {"type": "integer", "minimum": 1, "maximum": 99},
                    "days": {"type": "array", "items": {"type": "string"}, "x-kubernetes-list-type": "set"},
                    "note": {"type": "string", "default": "none"},
                },
            },
        },
    }
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "offers." + group},
        "spec": {
            "group": group,
            "scope": "Namespaced",
            "names": {"kind": "Offer", "plural": "offers"},
            "versions": [
                {"name": version, "served": True, "storage": number == 0, "schema": {"openAPIV3Schema": schema}}
                for number, version in enumerate(versions)
            ],
        },
    }


class Dynamic(unittest.TestCase):
    def setUp(self):
        self.folder = tempfile.TemporaryDirectory()
        self.addCleanup(self.folder.cleanup)
        self.server = self.connect()

    def connect(self):
        """Returns a client that caches the server's discovery data in a file."""
        return dynamic.DynamicClient(connection, cache_file=os.path.join(self.folder.name, "kinds"))

    def kind(self, version, kind):
        return self.server.resources.get(api_version=version, kind=kind)

    def test_kinds(self):
        """Discovery leads to each of the server's kinds."""
        kinds = self.kind("v1", "ConfigMap"), self.kind("apps/v1", "Deployment"), self.kind("v1", "Namespace")
        self.assertEqual([kind.namespaced for kind in kinds], [True, True, False])
        self.assertIn("scale", kinds[1].subresources)
        self.assertEqual(self.connect().resources.get(kind="Deployment", group="apps").name, "deployments")
        self.assertTrue(self.server.version["kubernetes"]["gitVersion"].startswith("v1."))

    def test_custom_kind(self):
        """A CRD is created, served in both of its versions, and deleted with its objects."""
        definitions = self.kind("apiextensions.k8s.io/v1", "CustomResourceDefinition")
        definitions.create(definition("first.example", "v1", "v2"))
        for event in definitions.watch(name="offers.first.example", timeout=20):
            conditions = event["object"].to_dict().get("status", {}).get("conditions", [])
            if {"type": "Established", "status": "True"}.items() <= dict(conditions[-1] if conditions else {}).items():
                break
        self.server = self.connect()
        old, new = self.kind("first.example/v1", "Offer"), self.kind("first.example/v2", "Offer")
        body = {"metadata": {"name": "spring"}, "spec": {"percent": 10}}
        body.update(apiVersion="first.example/v1", kind="Offer")
        self.assertEqual(old.create(body, namespace="default").spec.to_dict(), {"percent": 10, "note": "none"})
        with self.assertRaises(exceptions.UnprocessibleEntityError) as refusal:
            body["metadata"]["name"] = "summer"
            body["spec"]["percent"] = 100
            old.create(body, namespace="default")
        self.assertIn("spec.percent", refusal.exception.summary())
        patch = {"spec": {"percent": 20}}
        patched = new.patch(patch, "spring", "default", content_type="application/merge-patch+json")
        self.assertEqual((patched.apiVersion, patched.spec.percent), ("first.example/v2", 20))
        self.assertEqual([offer.spec.percent for offer in old.get(namespace="default").items], [20])

        definitions.delete("offers.first.example")
        for event in definitions.watch(name="offers.first.example", timeout=20):
            if event["type"] == "DELETED":
                break
        with self.assertRaises(exceptions.NotFoundError):
            old.get(namespace="default")

    def test_apply(self):
        """Two field managers apply their own fields, and get conflicts on each other's."""
        maps = self.kind("v1", "ConfigMap")

        def apply(manager, force=None, **data):
            body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "shared"}, "data": data}
            return maps.server_side_apply(
                body, namespace="default", field_manager=manager, force_conflicts=force).data.to_dict()

        self.assertEqual(apply("one", a="1", b="1"), {"a": "1", "b": "1"})
        self.assertEqual(apply("two", c="2"), {"a": "1", "b": "1", "c": "2"})
        with self.assertRaises(exceptions.ConflictError) as refusal:
            apply("two", b="2", c="2")
        self.assertIn('conflict with "one"', refusal.exception.summary())
        self.assertEqual(apply("two", True, b="2", c="2"), {"a": "1", "b": "2", "c": "2"})
        self.assertEqual(apply("one", a="1"), {"a": "1", "b": "2", "c": "2"})
        self.assertEqual(apply("two"), {"a": "1"})

    def test_watch(self):
        """A watch sends the initial events, marks their end, and continues with changes."""
        secrets = self.kind("v1", "Secret")
        body = {"metadata": {"name": "first", "labels": {"watched": "yes"}}, "stringData": {"n": "1"}}
        secrets.create(body, namespace="default")
        events = secrets.watch(
            namespace="default", label_selector="watched", timeout=20, allow_watch_bookmarks=True,
            send_initial_events=True, resource_version_match="NotOlderThan")

        def expect(kind, name):
            event = next(events)
            self.assertEqual((event["type"], event["raw_object"]["metadata"].get("name")), (kind, name))
            return event["raw_object"]["metadata"]

        version = expect("ADDED", "first")["resourceVersion"]
        mark = expect("BOOKMARK", None)
        self.assertEqual(mark["annotations"], {"k8s.io/initial-events-end": "true"})
        self.assertGreaterEqual(int(mark["resourceVersion"]), int(version))
        secrets.create({"metadata": {"name": "second"}}, namespace="default")
        label = {"metadata": {"labels": {"watched": "yes"}}}
        secrets.patch(label, "second", "default", content_type="application/merge-patch+json")
        expect("ADDED", "second")
        label["metadata"]["labels"]["watched"] = None
        secrets.patch(label, "first", "default", content_type="application/merge-patch+json")
        expect("DELETED", "first")
        secrets.delete("second", "default")
        expect("DELETED", "second")


if __name__ == "__main__":
    unittest.main()
