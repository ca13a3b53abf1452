"""What operators rely on: conversion, the parameters of policies, and results that their suites compare with kube-apiserver's."""

import base64
import json
import unittest
from contextlib import closing
from http.client import HTTPSConnection

from harness import CRDS, MAPS, PROGRAMS, SERVICES, TIMEOUT_SECONDS, Case, Member, must_run, named, run, service, until
from review_webhook import ReviewWebhook

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
MERGE = {"Content-Type": "application/merge-patch+json"}
STRING = {"type": "string"}


def things(version="v1", namespace="default"):
    return f"/apis/example.test/{version}/namespaces/{namespace}/things"


def thing(name, version="v1", labels=None, **spec):
    return {"apiVersion": f"example.test/{version}", "kind": "Thing", "metadata": {"name": name, "labels": labels}, "spec": spec}


def versions(fields, stored="v1", **more):
    part = {"type": "object", "properties": fields}
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": part, "status": part}}}
    return [{"name": name, "served": True, "storage": name == stored, "schema": schema, **more} for name in ("v1", "v2")]


def rule(group, *resources):
    return {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": resources}


class Operators(Case):
    def setUp(self):
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync", "--runtime-config=resource.k8s.io/v1beta2=true").start()

    def define(self, served, **spec):
        names = {"plural": "things", "kind": "Thing"}
        self.member.create(CRDS, named("things.example.test", spec={
            "group": "example.test", "scope": "Namespaced", "names": names, "versions": served, **spec}))
        until(lambda: self.member.status(things()) == 200, "the CRD")

    def webhook(self, respond):
        hook = ReviewWebhook(self.folder, respond)
        self.addCleanup(hook.close)
        return hook.client_config()

    def patch(self, path, change):
        status, body = self.member.call("PATCH", path, change, MERGE)
        self.assertEqual(status, 200, body)

    def get_bytes(self, path, accept):
        """Returns the status and the body, or the first event of a watch in protobuf."""
        with closing(HTTPSConnection(self.member.host, self.member.port, timeout=TIMEOUT_SECONDS, context=self.member.tls)) as connection:
            connection.request("GET", path, headers={"Accept": accept, "Authorization": f"Bearer {self.member.token}"})
            response = connection.getresponse()
            length = int.from_bytes(response.read(4), "big") if "watch" in path else None
            return response.status, response.read(length)

    def test_conversion(self):
        converted = []

        def convert(_, request):
            converted.extend(item["metadata"]["name"] for item in request["objects"])
            for item in request["objects"]:
                item["apiVersion"] = request["desiredAPIVersion"]
                item["metadata"]["labels"]["converted"] = "yes"
            return {"result": {"status": "Success"}, "convertedObjects": request["objects"]}

        def select(version, selector):
            return [item["metadata"]["name"] for item in self.member.get(f"{things(version)}?labelSelector={selector}")["items"]]

        hook = {"clientConfig": self.webhook(convert), "conversionReviewVersions": ["v1"]}
        self.define(versions({"a": STRING}, stored="v2"), conversion={"strategy": "Webhook", "webhook": hook})
        self.member.create(things("v2"), thing("old", "v2", {"id": "old"}))
        self.patch(f"{CRDS}/things.example.test", {"spec": {"versions": versions({"a": STRING})}})
        for number in range(70):
            self.member.create(things(), thing(f"t{number}", labels={"id": f"t{number}"}))

        # The index of the storage version cannot know the labels that the webhook adds.
        self.assertEqual(select("v1", "converted%3Dyes"), ["old"])
        self.assertEqual(select("v1", "id%3Dt3"), ["t3"])
        self.assertEqual(converted, ["old"])
        self.assertEqual(len(select("v2", "converted%3Dyes")), 70)

        self.patch(f"{things()}/t3", {"metadata": {"labels": {"id": "t4"}}})
        converted.clear()
        for version in ("v1", "v2", "v2"):
            self.assertEqual(select(version, "id%3Dt4"), ["t3", "t4"])
        self.assertEqual(self.member.get(f"{things('v2')}/t5")["apiVersion"], "example.test/v2")
        self.assertEqual(converted, ["t3"])

        # Both sides of a diff have passed the webhook.
        changed = json.dumps(thing("t6", "v2", {"id": "new"}))
        diff = run(PROGRAMS / "keelsonctl", "kube", "diff", "-f", "-", "--kubeconfig", self.member.kubeconfig, stdin=changed).stdout
        self.assertRegex(diff, r"\n\+ +id: new")
        self.assertRegex(diff, r"\n +converted:")

        # A write of this one would pass the webhook, which adds its label.
        self.member.must("DELETE", f"{things()}/old")
        access = ["--kubeconfig", self.member.kubeconfig]
        must_run(PROGRAMS / "keelsonctl", "kube", "export", "things", "--out", self.folder / "export", *access)
        self.assertIn("70 unchanged", must_run(PROGRAMS / "keelsonctl", "apply", "-R", "-f", self.folder / "export", *access))

    def test_parameters_are_converted_together(self):
        sizes = []

        def convert(_, request):
            sizes.append(len(request["objects"]))
            objects = [item | {"apiVersion": request["desiredAPIVersion"], "spec": {"a": item["metadata"]["name"]}}
                       for item in request["objects"]]
            return {"result": {"status": "Success"}, "convertedObjects": objects}

        hook = {"clientConfig": self.webhook(convert), "conversionReviewVersions": ["v1"]}
        self.define(versions({"a": STRING}), conversion={"strategy": "Webhook", "webhook": hook})
        for number in range(20):
            self.member.create(things(), thing(f"t{number}", labels={"id": f"t{number}"}, a="x" * 20_000))
        self.member.create(f"{ADMISSION}/validatingadmissionpolicies", named("p", spec={
            "paramKind": {"apiVersion": "example.test/v2", "kind": "Thing"}, "matchConstraints": {"resourceRules": [rule("", "services")]},
            "validations": [{"expression": "object.metadata.name != params.spec.a"}]}))
        reference = {"selector": {"matchLabels": {"id": "t7"}}, "parameterNotFoundAction": "Deny"}
        self.member.create(f"{ADMISSION}/validatingadmissionpolicybindings", named("p", spec={
            "policyName": "p", "paramRef": reference, "validationActions": ["Deny"]}))

        self.assertEqual([self.member.status(SERVICES, "POST", service(name)) for name in ["t6", "t7"]], [201, 422])
        self.assertEqual(set(sizes), {13, 7})

    def test_binding_that_only_a_mutation_matches(self):
        """The parameters of a binding cannot be chosen by the object that the client has sent."""
        common = {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}, "matchConstraints": {"resourceRules": [rule("", "services")]}}
        label = "Object{metadata: Object.metadata{labels: {'team': string(params.data.next)}}}"
        self.member.create(f"{ADMISSION}/mutatingadmissionpolicies", named("p", spec={
            **common, "reinvocationPolicy": "Never",
            "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": label}}]}))
        self.member.create(f"{ADMISSION}/validatingadmissionpolicies", named("p", spec={
            **common, "validations": [{"expression": "object.metadata.name != params.data.banned"}]}))
        for team in "abc":
            own = {"matchLabels": {"team": team}}
            self.member.create(MAPS, {"metadata": {"name": team, "labels": {"team": team}}, "data": {"next": "b", "banned": team}})
            spec = {"policyName": "p", "matchResources": {"objectSelector": own}}
            spec["paramRef"] = {"selector": own, "parameterNotFoundAction": "Allow"}
            self.member.create(f"{ADMISSION}/mutatingadmissionpolicybindings", named(team, spec=spec))
            self.member.create(f"{ADMISSION}/validatingadmissionpolicybindings", named(team, spec={**spec, "validationActions": ["Deny"]}))

        def statuses():
            bodies = [service(name) | {"metadata": {"name": name, "labels": {"team": "a"}}} for name in "abc"]
            return [self.member.status(f"{SERVICES}?dryRun=All", "POST", body) for body in bodies]

        self.assertEqual(statuses(), [201, 422, 201])
        self.patch(f"{MAPS}/c", {"metadata": {"labels": {"team": "b"}}})
        self.assertEqual(statuses(), [201, 422, 422])

    def test_nulls_of_a_webhook(self):
        pointers = []

        def mutate(*_):
            patch = json.dumps([{"op": "add", "path": pointers[-1], "value": None}])
            return {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}

        self.define(versions({
            "plain": STRING, "defaulted": STRING | {"default": "x"}, "nullable": STRING | {"nullable": True},
            "map": {"type": "object", "additionalProperties": STRING},
            "list": {"type": "array", "items": {"type": "object", "properties": {"a": STRING}}},
        }, subresources={"status": {}}))
        self.member.create(things(), thing("stored", map={}, list=[{}]))
        self.member.create(f"{ADMISSION}/mutatingwebhookconfigurations", named("m", webhooks=[{
            "name": "m.example.test", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
            "rules": [rule("example.test", "things", "things/status")], "clientConfig": self.webhook(mutate)}]))

        invalid = ["/spec", "/spec/plain", "/spec/map/k", "/spec/list/0/a"]
        for pointer in [*invalid, "/spec/defaulted", "/spec/nullable", "/spec/unknown", "/status", "/metadata/labels"]:
            pointers.append(pointer)
            created = self.member.call("POST", f"{things()}?dryRun=All", thing("new", map={}, list=[{}], plain=None))
            patched = self.member.call("PATCH", f"{things()}/stored?dryRun=All", {"spec": {"defaulted": "y"}}, MERGE)
            self.assertEqual((created[0], patched[0]), (422, 422) if pointer in invalid else (201, 200), (pointer, created, patched))
        for pointer, status in (("/spec/plain", 200), ("/status/plain", 422)):
            pointers.append(pointer)
            self.assertEqual(self.member.call("PATCH", f"{things()}/stored/status", {"status": {"plain": "a"}}, MERGE)[0], status)

    def test_texts_and_forms(self):
        log = self.member.process.log.read_text()
        self.assertIn("resource.k8s.io/v1beta2/resourceclaims", log)
        self.assertNotIn("v1beta2/devicetaintrules", log)

        link = STRING | {"maxLength": 99, "x-kubernetes-validations": [{"rule": "url(self).getScheme() == 'https'"}]}
        columns = [{"name": name, "type": "string", "jsonPath": f".spec.{name}"} for name in ("note", "link")]
        self.define(versions({"link": link, "note": STRING}, additionalPrinterColumns=columns))
        for text, reason in {
            "": "empty url", "shop": "invalid URI for request", "://a": "missing protocol scheme",
            "http://a b/": 'invalid character " " in host name', "http://a:x/": 'invalid port ":x" after host',
            "http://[::1": "missing ']' in host", "http://[::1]x/": 'invalid port "x" after host',
            "http://a/%zz": 'invalid URL escape "%zz"', "http://u^@a/": "net/url: invalid userinfo",
        }.items():
            self.assertIn(f'parse "{text}": {reason} ', self.member.call("POST", things(), thing("a", link=text))[1]["message"])

        self.member.create("/api/v1/namespaces", named("shop"))
        path = things(namespace="shop")
        uid = self.member.create(path, thing("a", note=""))["metadata"]["uid"]
        table = self.member.call("GET", path, headers={"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"})[1]
        self.assertEqual(table["rows"][0]["cells"], ["a", "", None])

        protobuf = "application/vnd.kubernetes.protobuf"
        self.assertEqual(self.get_bytes(path, protobuf)[0], 406)
        for suffix, kind in (("", "List"), ("?limit=1", "List"), ("/a", ""), ("?watch=1", "")):
            accept = f"{protobuf};as=PartialObjectMetadata{kind};v=v1;g=meta.k8s.io"
            status, body = self.get_bytes(path + suffix, accept)
            self.assertEqual(status, 200, body)
            self.assertRegex(str(body), f"(?s)k8s.*PartialObjectMetadata{kind}.*{uid}")

        self.member.must("DELETE", "/api/v1/namespaces/shop")
        until(lambda: self.member.status("/api/v1/namespaces/shop") == 404, "the end of the namespace")
        self.assertEqual(self.member.get(path)["items"], [])


if __name__ == "__main__":
    unittest.main()
