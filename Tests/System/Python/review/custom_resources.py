"""Rules of CRDs and custom resources in which a member must agree with kube-apiserver."""

import base64
import json
import unittest

from harness import CRDS, Case, named, until
from mock_server import MockServer
from support import Cluster

THINGS = "/apis/example.test/v1/namespaces/default/things"
OPEN = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
APPLY = {"Content-Type": "application/apply-patch+yaml"}


def crd(schema, group="example.test"):
    version = {"name": "v1", "served": True, "storage": True, "subresources": {"status": {}}, "schema": {"openAPIV3Schema": schema}}
    spec = {"group": group, "scope": "Namespaced", "names": {"plural": "things", "kind": "Thing"}, "versions": [version]}
    return named(f"things.{group}", spec=spec)


def thing(**fields):
    return named("a", apiVersion="example.test/v1", kind="Thing") | fields


class CustomResources(Case):
    def setUp(self):
        super().setUp()
        self.member = Cluster(self)

    def test_a_write_without_a_namespace_is_not_found(self):
        self.member.create(CRDS, crd(OPEN))
        for method in ("POST", "DELETE"):
            self.assertEqual(self.member.status("/apis/example.test/v1/things", method, thing()), 404)

    def test_the_default_of_embedded_metadata_keeps_its_fields(self):
        metadata = {"type": "object", "default": {"name": "inner", "unknown": "u"}}
        template = {"type": "object", "x-kubernetes-embedded-resource": True, "properties": {"metadata": metadata}}
        self.member.create(CRDS, crd({"type": "object", "properties": {"template": template}}))
        created = self.member.create(THINGS, thing(template={"apiVersion": "v1", "kind": "Pod"}))
        self.assertEqual(created["template"]["metadata"], {"name": "inner"})

    def test_applying_a_status_owns_no_metadata(self):
        self.member.create(CRDS, crd(OPEN))
        self.member.create(THINGS, thing(metadata={"name": "a", "labels": {"a": "user"}}))
        applied = thing(metadata={"name": "a", "labels": {"a": "operator"}}, status={"ready": True})

        status, result = self.member.call("PATCH", THINGS + "/a/status?fieldManager=operator", applied, APPLY)

        self.assertEqual(status, 200, result)
        self.assertEqual(result["metadata"]["labels"], {"a": "user"})
        [owned] = [entry["fieldsV1"] for entry in result["metadata"]["managedFields"] if entry["manager"] == "operator"]
        self.assertEqual(list(owned), ["f:status"])

    def test_applying_a_status_removes_no_metadata_that_it_was_recorded_to_own(self):
        self.member.create(CRDS, crd(OPEN))
        fields = {"f:metadata": {"f:labels": {"f:a": {}}}, "f:status": {"f:ready": {}}}
        entry = {"manager": "operator", "operation": "Apply", "subresource": "status", "apiVersion": "example.test/v1"}
        metadata = {"name": "a", "namespace": "default", "uid": "1", "labels": {"a": "b"}}
        metadata["managedFields"] = [entry | {"fieldsType": "FieldsV1", "fieldsV1": fields}]
        self.member.ctl("put", "/registry/example.test/things/default/a", json.dumps(thing(metadata=metadata, status={"ready": False})))

        status, result = self.member.call("PATCH", THINGS + "/a/status?fieldManager=operator", thing(status={"ready": True}), APPLY)

        self.assertEqual(status, 200, result)
        self.assertEqual((result["metadata"]["labels"], result["status"]), ({"a": "b"}, {"ready": True}))

    def test_a_crd_is_stored_as_v1(self):
        self.member.create(CRDS, crd(OPEN))
        key = "/registry/apiextensions.k8s.io/customresourcedefinitions/things.example.test"
        stored = self.member.ctl("get", "--print-value-only", key)
        self.assertEqual(json.loads(stored)["apiVersion"], "apiextensions.k8s.io/v1")

    def test_an_object_that_lacks_a_newly_required_field_can_lose_its_finalizer(self):
        self.member.create(CRDS, crd(OPEN | {"required": ["spec"]}))
        metadata = {"name": "a", "namespace": "default", "uid": "1", "finalizers": ["example.test/f"]}
        self.member.ctl("put", "/registry/example.test/things/default/a", json.dumps(thing(metadata=metadata)))

        self.assertEqual(self.member.status(THINGS, "POST", thing(metadata={"name": "b"})), 422)
        stored = self.member.get(THINGS + "/a")
        del stored["metadata"]["finalizers"]
        self.assertEqual(self.member.status(THINGS + "/a", "PUT", stored), 200)

    def test_malformed_stored_metadata_is_not_served_and_blocks_no_update(self):
        self.member.create(CRDS, crd(OPEN))
        usable = {"name": "a", "namespace": "default", "uid": "1", "labels": {"a": "b"}, "generation": 1}
        for flaw in [{"generation": None}, {"generation": 1.5}, {"annotations": {"a": 1}}, {"unknown": "u"}, {"finalizers": [1]}]:
            self.member.ctl("put", "/registry/example.test/things/default/a", json.dumps(thing(metadata=usable | flaw)))
            for served in (self.member.get(THINGS + "/a"), *self.member.get(THINGS)["items"]):
                del served["metadata"]["resourceVersion"]
                self.assertEqual(served["metadata"], usable)
            self.member.must("PATCH", THINGS + "/a", {"size": 1})

    def test_a_rule_for_the_api_version_is_not_ratcheted(self):
        definition = crd({"type": "object", "properties": {"apiVersion": {"type": "string", "pattern": "/v1$"}}})
        versions = definition["spec"]["versions"]
        versions.append(versions[0] | {"name": "v2", "storage": False})
        self.member.create(CRDS, definition)
        self.member.create(THINGS, thing())

        patch = {"metadata": {"labels": {"a": "b"}}}
        status, result = self.member.call("PATCH", THINGS.replace("/v1/", "/v2/") + "/a", patch)

        self.assertEqual(status, 422, result)
        self.assertEqual([cause["field"] for cause in result["details"]["causes"]], ["apiVersion"])
        self.member.must("PATCH", THINGS + "/a", patch)

    def test_a_crd_from_before_pruning_prunes_nothing(self):
        schema = {"openAPIV3Schema": {"properties": {"known": {"type": "string"}}}}
        spec = crd(OPEN)["spec"] | {"versions": [{"name": "v1", "served": True, "storage": True}], "validation": schema}
        stored = named("things.example.test", apiVersion="apiextensions.k8s.io/v1beta1", kind="CustomResourceDefinition", spec=spec)
        stored["metadata"]["uid"] = "1"
        self.member.ctl("put", "/registry/apiextensions.k8s.io/customresourcedefinitions/things.example.test", json.dumps(stored))
        until(lambda: self.member.status(THINGS) == 200, "the CRD")

        status, result = self.member.call("PATCH", THINGS + "/a?fieldManager=m", thing(spec={"size": 1}), APPLY)
        self.assertEqual((status, result.get("spec")), (201, {"size": 1}), result)

    def test_a_condition_tells_the_approval_of_a_protected_group(self):
        def condition():
            conditions = self.member.get(CRDS + "/things.sigs.k8s.io")["status"]["conditions"]
            return [(each["status"], each["reason"]) for each in conditions if each["type"] == "KubernetesAPIApprovalPolicyConformant"]

        definition = crd(OPEN, "sigs.k8s.io")
        definition["metadata"]["annotations"] = {"api-approved.kubernetes.io": "unapproved, an experiment"}
        self.member.create(CRDS, definition)
        until(lambda: condition() == [("False", "UnapprovedAnnotation")], "the condition")

        approved = {"metadata": {"annotations": {"api-approved.kubernetes.io": "https://example.test/1"}}}
        self.member.must("PATCH", CRDS + "/things.sigs.k8s.io", approved)
        until(lambda: condition() == [("True", "ApprovedAnnotation")], "the approval")

    def test_conversions_are_forgotten_when_the_crd_changes_back(self):
        calls = []

        def convert(_, __, review):
            calls.append(review["request"]["uid"])
            objects = [each | {"apiVersion": review["request"]["desiredAPIVersion"]} for each in review["request"]["objects"]]
            response = {"uid": calls[-1], "result": {"status": "Success"}, "convertedObjects": objects}
            return 200, {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response}

        mock = MockServer(self, convert)
        client = {"url": mock.url, "caBundle": base64.b64encode(mock.ca.read_bytes()).decode()}
        webhook = {"strategy": "Webhook", "webhook": {"clientConfig": client, "conversionReviewVersions": ["v1"]}}
        definition = crd(OPEN)
        definition["spec"]["versions"].append(definition["spec"]["versions"][0] | {"name": "v2", "storage": False})
        self.member.create(CRDS, definition)
        self.member.create(THINGS, thing())

        for count in (1, 2):
            self.member.must("PATCH", CRDS + "/things.example.test", {"spec": {"conversion": {"strategy": "None", "webhook": None}}})
            self.member.must("PATCH", CRDS + "/things.example.test", {"spec": {"conversion": webhook}})
            for _ in range(2):
                self.member.get(THINGS.replace("v1", "v2") + "/a")
            self.assertEqual(len(calls), count)


if __name__ == "__main__":
    unittest.main()
