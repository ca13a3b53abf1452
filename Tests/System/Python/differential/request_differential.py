"""Runs scenarios against a kube-apiserver and a member, and prints those whose outcomes differ.

Usage: request_differential.py PORT_OF_THE_APISERVER PORT_OF_THE_MEMBER
Both know the tokens `secret`, of an administrator, and `plain`, of the user `dev`.
"""

import sys
import time
from collections.abc import Callable

from kind_comparison import Server
from kind_requests import JSON

NAMESPACE = "/api/v1/namespaces/default"
POD = {"containers": [{"name": "a", "image": "a"}]}
APPLY = "application/apply-patch+yaml"
CHECKS = [
    "authorizer.requestResource.check('create').allowed()",
    "authorizer.requestResource.check('delete').allowed()",
    "authorizer.requestResource.namespace('other').check('create').allowed()",
    "authorizer.group('').resource('configmaps').namespace('default').name('a').check('get').allowed()",
    "authorizer.group('').resource('configmaps').namespace('default').name('b').check('get').allowed()",
    "authorizer.group('').resource('configmaps').subresource('status').namespace('default').check('create').allowed()",
    "authorizer.group('').resource('pods').fieldSelector('a=b').labelSelector('(').check('list').errored()",
    "authorizer.path('/version').check('get').allowed()",
    "authorizer.path('/metrics').check('get').allowed()",
    "authorizer.serviceAccount('default', 'robot').group('').resource('configmaps').namespace('default').check('create').allowed()",
    "authorizer.serviceAccount('default', 'other').group('').resource('configmaps').namespace('default').check('create').allowed()",
    "authorizer.requestResource.check('create').reason().contains('RoleBinding')",
    "authorizer.serviceAccount('default', 'A_b').path('/').check('get').allowed()",
    "authorizer.path(' ').check('get').allowed()",
    "[1, 2, 3].all(x, authorizer.requestResource.check('create').allowed())",
]


def created(server: Server, path: str, body: JSON) -> None:
    response = server.call("POST", path, body)
    assert response.status in (201, 409), response


def eventually(outcome: Callable[[], JSON], is_final: Callable[[JSON], bool]) -> JSON:
    """kube-apiserver's admission and authorization read caches that lag."""
    deadline = time.monotonic() + 20
    while not is_final(found := outcome()) and time.monotonic() < deadline:
        time.sleep(0.1)
    return found


def yaml_bodies(server: Server) -> JSON:
    outcomes = []
    for validation in ("Strict", "Warn", "Ignore"):
        for index, data in enumerate(('{"a": "1", "b": "2",}', "\n  a: one\n  a: two")):
            for method, media_type in (("POST", "application/yaml"), ("PATCH", APPLY)):
                name = f"{validation}-{index}-{method}".lower()
                head = f'"apiVersion": "v1", "kind": "ConfigMap", "metadata": {{"name": "{name}"}}'
                body = f'{{{head}, "data": {data}}}' if index == 0 else head.replace(", ", "\n") + "\ndata: " + data
                path = f"{NAMESPACE}/configmaps{'/' + name if method == 'PATCH' else ''}?fieldManager=a&fieldValidation={validation}"
                response = server.call(method, path, body.encode(), media_type)
                outcomes.append((name, response.status, response.body.get("data"), 'line 6: key "a" already set in map' in response.body.get("message", "")))
    return outcomes


def parameters(server: Server) -> JSON:
    table = "application/json;as=Table;v=v1;g=meta.k8s.io"
    review = {"spec": {"nonResourceAttributes": {"path": "/", "verb": "get"}}}
    path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
    targets = ("/api/v1/namespaces", "/version", "/apis", "/livez", "/nowhere", "/api/v1/namespaces/default/pods/none/log")
    return [server.call("GET", f"{target}?timeout={timeout}").status for target in targets for timeout in ("soon", "5", "", "30s")] + [
        server.call("POST", path, review, accept=accept).status for accept in (table, table + ",application/json")
    ]


def kind_in_patch(server: Server) -> JSON:
    path, labels = "/apis/apps/v1/namespaces/default/deployments", {"app": "a"}
    created(server, path, {"metadata": {"name": "a"}, "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": POD}}})
    responses = [
        server.call("PATCH", path + target, {"kind": kind, "spec": {"replicas": 3}}, f"application/{patch}-patch+json")
        for target, kind in (("/a/scale", "Deployment"), ("/a", "Other"))
        for patch in ("strategic-merge", "merge")
    ]
    return [(response.status, response.body["kind"]) for response in responses]


def eviction(server: Server) -> JSON:
    created(server, NAMESPACE + "/serviceaccounts", {"metadata": {"name": "default"}})
    created(server, NAMESPACE + "/pods", {"metadata": {"name": "a"}, "spec": POD | {"nodeName": "a"}})
    outcomes = []
    for query in ("?dryRun=All", "", ""):
        status = server.call("POST", f"{NAMESPACE}/pods/a/eviction{query}", {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "a"}}).status
        conditions = server.call("GET", NAMESPACE + "/pods/a").body["status"].get("conditions", [])
        outcomes.append((status, [[condition[key] for key in ("type", "status", "reason", "message")] for condition in conditions]))
    return outcomes


def unset_time_in_map(server: Server) -> JSON:
    path, outcomes = "/apis/policy/v1/namespaces/default/poddisruptionbudgets", []
    for name, unset in (("null", None), ("zero", "0001-01-01T00:00:00Z")):
        budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": name}}
        created(server, path, budget)
        for manager, status in (("a", {"disruptedPods": {"a": unset}}), ("b", {"currentHealthy": 1})):
            response = server.call("PATCH", f"{path}/{name}/status?fieldManager={manager}&force=true", budget | {"status": status}, APPLY)
            outcomes.append((response.status, server.call("GET", f"{path}/{name}").body["status"]))
        before = server.call("GET", f"{path}/{name}").body
        for spelling in (None, "0001-01-01T00:00:00Z", "0001-01-01T01:00:00+01:00"):
            same = before | {"status": before["status"] | {"disruptedPods": {"a": spelling}}}
            response = server.call("PUT", f"{path}/{name}/status", same)
            outcomes.append((response.status, response.body == before))
    return outcomes


def default_ingress_class(server: Server) -> JSON:
    group = "/apis/networking.k8s.io/v1"
    # The second is newer, or else first by name.
    for name in ("b", "a"):
        metadata = {"name": name, "annotations": {"ingressclass.kubernetes.io/is-default-class": "true"}}
        created(server, group + "/ingressclasses", {"metadata": metadata, "spec": {"controller": "example.com/a"}})
    ingress = {"metadata": {"name": "a"}, "spec": {"defaultBackend": {"service": {"name": "a", "port": {"number": 80}}}}}
    return eventually(
        lambda: server.call("POST", group + "/namespaces/default/ingresses?dryRun=All", ingress).body.get("spec", {}).get("ingressClassName"),
        lambda name: name == "a",
    )


def authorizer_in_policy(server: Server) -> JSON:
    rbac, group = "/apis/rbac.authorization.k8s.io/v1/namespaces/default", "/apis/admissionregistration.k8s.io/v1"
    rule = {"apiGroups": [""], "resources": ["configmaps"]}
    created(server, rbac + "/roles", {"metadata": {"name": "a"}, "rules": [rule | {"verbs": ["create"]}, rule | {"verbs": ["get"], "resourceNames": ["a"]}]})
    subjects = [{"kind": "User", "name": "dev"}, {"kind": "ServiceAccount", "name": "robot", "namespace": "default"}]
    created(server, rbac + "/rolebindings", {"metadata": {"name": "a"}, "roleRef": {"kind": "Role", "name": "a"}, "subjects": subjects})
    validations = [{"expression": f"object.metadata.name != 'check-{index}' || {check}"} for index, check in enumerate([*CHECKS, "false"])]
    spec = {
        "matchConstraints": {"resourceRules": [rule | {"apiVersions": ["v1"], "operations": ["CREATE"]}]},
        "matchConditions": [{"name": "a", "expression": "!authorizer.path('/metrics').check('get').allowed()"}],
        "validations": validations,
    }
    created(server, group + "/validatingadmissionpolicies", {"metadata": {"name": "a"}, "spec": spec})
    created(server, group + "/validatingadmissionpolicybindings", {"metadata": {"name": "a"}, "spec": {"policyName": "a", "validationActions": ["Deny"]}})
    user = Server(server.port, "plain")

    def outcome(client: Server, index: int) -> tuple[int, bool]:
        response = client.call("POST", NAMESPACE + "/configmaps?dryRun=All", {"metadata": {"name": f"check-{index}"}})
        return response.status, "resulted in error" in response.body.get("message", "")

    assert eventually(lambda: outcome(user, len(CHECKS)), lambda found: found[0] == 422)[0] == 422
    return [outcome(server, len(CHECKS))] + [(check, outcome(user, index)) for index, check in enumerate(CHECKS)]


def main() -> int:
    servers = [Server(int(port), "secret") for port in sys.argv[1:3]]
    failures = 0
    for scenario in (yaml_bodies, parameters, kind_in_patch, eviction, unset_time_in_map, default_ingress_class, authorizer_in_policy):
        reference, member = (scenario(server) for server in servers)
        if reference != member:
            failures += 1
            print(f"{scenario.__name__}\n  kube-apiserver: {reference}\n  member: {member}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
