"""Compares the admission chains of a kube-apiserver and a member: what webhooks see, and which step rejects a request first.

Usage: chain_differential.py PORT_OF_THE_APISERVER PORT_OF_THE_MEMBER
Both run NodeRestriction and OwnerReferencesPermissionEnforcement. They know the tokens `secret`, of an administrator, `plain`, of
the user `dev`, and `node`, of the node `n1`.
"""

import base64
import json
import re
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from every_feature import ADMISSION, Webhook, until
from kind_comparison import Server, differing_leaves
from kind_requests import JSON

NAMESPACES = "/api/v1/namespaces"
HOME = NAMESPACES + "/chain"
TOKEN = HOME + "/serviceaccounts/default/token"
AUTHENTICATION, AUTHORIZATION = "/apis/authentication.k8s.io/v1", "/apis/authorization.k8s.io/v1"
VARYING = re.compile(r"[0-9a-f]{8}-[0-9a-f-]{27}|\d{4}-\d\d-\d\dT[\d:]{8}Z")


def named(name: str, **fields: JSON) -> JSON:
    return {"metadata": {"name": name}, **fields}


def patching(path: str, value: JSON) -> JSON:
    patch = json.dumps([{"op": "add", "path": path, "value": value}])
    return {"/mutating": {"patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}}


class Chain:
    def __init__(self, port: int, is_reference: bool) -> None:
        self.is_reference = is_reference
        self.admin, self.user, self.node = (Server(port, token) for token in ("secret", "plain", "node"))
        self.reviews: dict[str, JSON] = {}
        self.verdicts: dict[str, JSON] = {}

    def decide(self, path: str, request: JSON) -> JSON:
        # Since 1.37, no webhook is called for reviews. So the reference's calls have no effect, and any call by a member differs.
        if self.is_reference and request["kind"]["kind"].endswith("Review"):
            return {}
        # A member records no managers in the bodies that it neither stores nor returns.
        (request["object"] or {}).get("metadata", {}).pop("managedFields", None)
        if request["kind"]["kind"] == "TokenRequest":
            # A member omits these where kube-apiserver sends null.
            request["object"]["spec"].setdefault("audiences", None)
            request["object"]["status"].setdefault("expirationTimestamp", None)
        self.reviews[path] = request
        return {"warnings": [path]} | self.verdicts.get(path, {})

    def create(self, path: str, body: JSON) -> JSON:
        response = self.admin.call("POST", path, body)
        assert response.status == 201, response
        return response.body

    def allow(self, user: str, verb: str, resource: str, group: str = "") -> None:
        rbac, name = "/apis/rbac.authorization.k8s.io/v1/namespaces/chain", f"{verb}-{resource.replace('/', '-')}"
        self.create(rbac + "/roles", named(name, rules=[{"apiGroups": [group], "resources": [resource], "verbs": [verb]}]))
        self.create(rbac + "/rolebindings", named(name, roleRef={"kind": "Role", "name": name}, subjects=[{"kind": "User", "name": user}]))
        plural, _, subresource = resource.partition("/")
        attributes = {"namespace": "chain", "verb": verb, "group": group, "resource": plural, "subresource": subresource}
        review = {"spec": {"user": user, "resourceAttributes": attributes}}
        until(name, lambda: self.create(AUTHORIZATION + "/subjectaccessreviews", review)["status"]["allowed"])

    def outcome(self, client: Server, path: str, body: JSON, verdicts: JSON = None, method: str = "POST") -> JSON:
        self.reviews, self.verdicts = {}, verdicts or {}
        response = client.call(method, path, body, "application/merge-patch+json" if method == "PATCH" else "application/json")
        outcome = {"request": f"{client.connection.token} {method} {path} {body} {verdicts}", "status": response.status,
                   "reviews": self.reviews, "warnings": response.warnings,
                   "message": response.body.get("message"), "spec": response.body.get("spec")}
        self.verdicts = {}
        return json.loads(VARYING.sub("", json.dumps(outcome)))

    def owner_references(self) -> Iterator[JSON]:
        maps = HOME + "/configmaps"
        version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
        crd = {"group": "chain.test", "scope": "Namespaced", "names": {"plural": "owners", "kind": "Owner"}, "versions": [version]}
        self.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", named("owners.chain.test", spec=crd))

        def owned(name: str, api_version: str, kind: str, blocks: bool) -> JSON:
            owner = {"apiVersion": api_version, "kind": kind, "name": "o", "uid": kind, "blockOwnerDeletion": blocks}
            return {"metadata": {"name": name, "ownerReferences": [owner]}}

        kinds = [("apps/v1", "Deployment"), ("chain.test/v1", "Owner"), ("v1", "Node"), ("v1", "Unknown"), ("apps/v1beta1", "Deployment")]
        self.create(maps, owned("blocking", *kinds[0], True))
        self.create(maps, owned("owned", *kinds[0], False))
        self.allow("dev", "create", "configmaps")
        probe = owned("new", *kinds[1], True)
        until("the CRD", lambda: "RESTMapping" not in self.user.call("POST", maps, probe).body["message"])
        for permission in [("patch", "configmaps"), ("delete", "configmaps"), ("update", "deployments/finalizers", "apps"),
                           ("update", "owners/finalizers", "chain.test"), ("update", "nodes/finalizers")]:
            self.allow("dev", *permission)
            yield self.outcome(self.user, maps + "/owned?dryRun=All", {"metadata": {"ownerReferences": None}}, method="PATCH")
            for kind in kinds:
                for blocks in (False, True):
                    yield self.outcome(self.user, maps + "?dryRun=All", owned("new", *kind, blocks))
                    for name in ("owned", "blocking"):
                        yield self.outcome(self.user, f"{maps}/{name}?dryRun=All", owned(name, *kind, blocks), method="PATCH")
        yield self.outcome(self.admin, maps, owned("new", "v1", "Unknown", True))

    def unstored_requests(self, webhook: Webhook) -> Iterator[JSON]:
        spec = {"containers": [{"name": "a", "image": "a"}]}
        self.create(HOME + "/serviceaccounts", named("default"))
        self.create(HOME + "/pods", named("free", spec=spec))
        uid = self.create(HOME + "/pods", named("placed", spec=spec | {"nodeName": "n1"}))["metadata"]["uid"]
        for resource in ("serviceaccounts/token", "pods/eviction", "pods/binding"):
            self.allow("system:node:n1", "create", resource)
        conditions = [{"name": "test", "expression": "request.userInfo.username in ['boss', 'system:node:n1']"}]
        for phase in ("mutating", "validating"):
            entry = webhook.entry("/" + phase) | {"matchConditions": conditions}
            self.create(f"{ADMISSION}/{phase}webhookconfigurations", named("chain", webhooks=[entry]))
        bound = {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "placed", "uid": uid}}
        until("the webhooks", lambda: len(self.outcome(self.admin, TOKEN, {})["reviews"]) == 2)
        until("the pod", lambda: self.node.call("POST", TOKEN, {"spec": bound}).status != 404)

        binding = named("free", target={"kind": "Node", "name": "n1"})
        by_nodes = [(TOKEN, {"spec": each}) for each in ({}, bound, bound | {"audiences": ["a"]}, bound | {"expirationSeconds": 1})]
        by_nodes += [(f"{HOME}/pods/{name}/eviction?dryRun=All", named(name)) for name in ("free", "placed", "missing")]
        by_nodes += [(HOME + "/pods/free/binding?dryRun=All", binding)]
        access = {"resourceAttributes": {"namespace": "missing", "verb": "get", "resource": "pods"}}
        others = [
            *((TOKEN, {"metadata": {field: "other"}}) for field in ("name", "namespace", "uid")),
            (TOKEN.replace("default", "missing"), {}), (TOKEN.replace("chain", "missing"), {}),
            (HOME + "/bindings?dryRun=All", binding), (HOME + "/bindings", binding | named("missing")),
            (HOME + "/pods/missing/binding", named("missing")), (HOME + "/pods/free/eviction", named("other")),
            (HOME + "/pods/free/exec?command=ls&stdout=true&container=a", None), (HOME + "/pods/missing/portforward?ports=80", None),
            (AUTHENTICATION + "/tokenreviews", {"spec": {"token": "plain"}}), (AUTHENTICATION + "/tokenreviews", {}),
            (AUTHENTICATION + "/selfsubjectreviews", {}), (AUTHORIZATION + "/selfsubjectaccessreviews", {"spec": access}),
            (AUTHORIZATION + "/selfsubjectrulesreviews", {"spec": {"namespace": "chain"}}),
            (AUTHORIZATION + "/subjectaccessreviews", {"spec": access}),
            (AUTHORIZATION + "/namespaces/missing/localsubjectaccessreviews", {"spec": access | {"user": "dev"}}),
        ]
        for verdicts in ({}, {"/mutating": {"allowed": False}}, {"/validating": {"allowed": False}}):
            yield from (self.outcome(self.admin, *request, verdicts) for request in by_nodes + others)
            yield from (self.outcome(self.node, *request, verdicts) for request in by_nodes)

        for client in (self.admin, self.node):
            yield self.outcome(client, TOKEN, {"spec": bound}, patching("/spec/audiences", ["patched"]))
        yield self.outcome(self.admin, AUTHORIZATION + "/subjectaccessreviews", {"spec": access}, patching("/spec/user", "dev"))
        for request in ((TOKEN, {}), by_nodes[-1], by_nodes[-3], (HOME + "/configmaps", named("moved"))):
            yield self.outcome(self.admin, *request, patching("/metadata/namespace", "default"))

        self.admin.call("DELETE", HOME)
        until("the deletion", lambda: self.admin.call("POST", HOME + "/configmaps?dryRun=All", named("late")).status == 403)
        yield from (self.outcome(self.admin, *request) for request in by_nodes + others)
        for phase in ("mutating", "validating"):
            self.admin.call("DELETE", f"{ADMISSION}/{phase}webhookconfigurations/chain")
        until("no webhooks", lambda: not self.outcome(self.admin, NAMESPACES + "?dryRun=All", named("late"))["reviews"])

    def outcomes(self) -> list[JSON]:
        self.create(NAMESPACES, named("chain"))
        with tempfile.TemporaryDirectory() as folder:
            return [*self.owner_references(), *self.unstored_requests(Webhook(Path(folder), self.decide))]


def main() -> int:
    reference, member = (Chain(int(port), port == sys.argv[1]).outcomes() for port in sys.argv[1:3])
    for theirs, ours in zip(reference, member, strict=True):
        for path, left, right in differing_leaves(theirs, ours):
            print(f"{ours['request']}\n  {path}: kube-apiserver {json.dumps(left)[:300]}, member {json.dumps(right)[:300]}")
    print(f"{len(member)} requests with the statuses {sorted({each['status'] for each in reference})}")
    return int(reference != member)


if __name__ == "__main__":
    sys.exit(main())
