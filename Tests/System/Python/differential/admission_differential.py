"""Sends the same requests to a member and a kube-apiserver, and prints where their admission differs.

Usage: KUBECONFIG=FILE admission_differential.py KUBECONFIG_OF_THE_APISERVER SEED PODS

The kube-apiserver is 1.34. What 1.36 has added is checked on the member alone.
"""

import collections
import json
import os
import random
import sys
import time
from collections.abc import Iterator
from typing import Any, NamedTuple

from admission_cases import CLAIMS, POLICIES, SAMPLES, named, pod, random_pod
from crd_cases import JSON
from crd_differential import Server
from every_feature import until

NAMESPACES = "/api/v1/namespaces"
SECURITY = "pod-security.kubernetes.io/"


class Response(NamedTuple):
    status: int
    message: str
    warnings: list[str]


class Client(Server):
    content: JSON = {}

    def send(self, method: str, path: str, body: Any = None, user: str = "") -> Response:
        response = self.connection.call(method, path, body, {"Impersonate-User": user} if user else {})
        self.content = response.content
        warnings = [text for text in response.warnings if "PodSecurity" in text or ": privileged" in text]
        return Response(response.status, self.content["message"] if response.status >= 400 else "", warnings)

    def must(self, method: str, path: str, body: Any = None) -> JSON:
        response = self.send(method, path, body)
        assert response.status < 300, (path, response)
        return self.content

    def namespace(self, name: str, labels: JSON | None = None) -> str:
        self.must("POST", NAMESPACES, {"metadata": {"name": name, "labels": labels or {}}})
        self.send("POST", f"{NAMESPACES}/{name}/serviceaccounts", named("default"))
        return f"{NAMESPACES}/{name}"

    def eventually(self, status: int, method: str, path: str, body: Any = None, user: str = "") -> Response:
        """Repeats a request until a kube-apiserver's caches have caught up with the earlier ones."""
        for _ in range(200):
            if (response := self.send(method, path, body, user)).status == status:
                return response
            time.sleep(0.1)
        raise AssertionError((path, status, response))

    def allow(self, user: str, resources: list[str], verbs: list[str], names: list[str]) -> None:
        rbac, name = "/apis/rbac.authorization.k8s.io/v1", f"role-{random.getrandbits(40)}"
        rule = {"apiGroups": ["*"], "resources": resources, "verbs": verbs, "resourceNames": names}
        self.must("POST", rbac + "/clusterroles", named(name, rules=[rule]))
        binding = named(name, roleRef={"kind": "ClusterRole", "name": name}, subjects=[{"kind": "User", "name": user}])
        self.must("POST", rbac + "/clusterrolebindings", binding)


def pod_security(client: Client, seed: int, count: int) -> Iterator[Any]:
    generator, paths = random.Random(seed), []
    for level in ("baseline", "restricted"):
        for minor in (0, 7, 18, 19, 22, 23, 25, 27, 29, 31, 32, 34):
            labels = {SECURITY + "enforce": level, SECURITY + "enforce-version": f"v1.{minor}"}
            paths.append(client.namespace(f"{level}-{minor}", labels))
    for _ in range(count):
        path, template = generator.choice(paths), random_pod(generator)
        response = client.send("POST", path + "/pods?dryRun=All", template)
        # Validation, which comes first, is not the subject here.
        yield template, response if response.status != 422 else None
        response = client.send("POST", path + "/podtemplates?dryRun=All", named("t", template=template))
        yield template, response if response.status != 422 else None


def pod_updates(client: Client) -> Iterator[Any]:
    path = client.namespace("later")
    for name in ("a", "b", "c"):
        client.must("POST", path + "/pods", pod(name, securityContext={"privileged": True}))
    enforcing = {"metadata": {"labels": {SECURITY + "enforce": "baseline"}}}
    until("all pods in the cache", lambda: "2 other pods" in str(client.send("PATCH", path + "?dryRun=All", enforcing).warnings))
    for label, value in [("enforce-version", "1.30"), ("enforce", "baseline"), ("warn", "baseline"), ("enforce-version", "v1.30")]:
        yield client.send("PATCH", path, {"metadata": {"labels": {SECURITY + label: value}}})
    container = client.must("GET", path + "/pods/a")["spec"]["containers"][0]
    update = ("PATCH", path + "/pods/a?dryRun=All", {"spec": {"containers": [container | {"image": "new"}]}})
    until("the last label in the cache", lambda: "v1.30" in client.send(*update).message)
    yield client.send(*update)
    yield client.send("PATCH", path + "/pods/a", {"metadata": {"labels": {"a": "b"}}, "spec": {"priority": None, "activeDeadlineSeconds": 9}})
    yield client.send("PATCH", path + "/pods/a/ephemeralcontainers", {"spec": {"ephemeralContainers": [{"name": "e", "image": "i"}]}})
    for subresource in ("", "/status"):
        annotations = {"container.apparmor.security.beta.kubernetes.io/c": "unconfined"}
        yield client.send("PATCH", path + "/pods/a" + subresource, {"metadata": {"annotations": annotations}}).status


def plugins(client: Client) -> Iterator[Any]:
    path = client.namespace("plugins")
    client.must("POST", path + "/pods", pod("p", resources={"limits": {"cpu": "1"}}))
    limits = [{"type": "Container", "max": {"cpu": "2"}}, {"type": "PersistentVolumeClaim", "max": {"storage": "5Gi"}}]
    client.must("POST", path + "/limitranges", named("l", spec={"limits": limits}))
    container = client.must("GET", path + "/pods/p")["spec"]["containers"][0]
    for cpu, status in (("8", 403), ("2", 200)):
        resized = container | {"resources": {"limits": {"cpu": cpu}, "requests": {"cpu": "1"}}}
        yield client.eventually(status, "PATCH", path + "/pods/p/resize?dryRun=All", {"spec": {"containers": [resized]}})

    for name, grows in (("fixed", False), ("growing", True)):
        client.must("POST", "/apis/storage.k8s.io/v1/storageclasses", named(name, provisioner="x.test/p", allowVolumeExpansion=grows))
        claim = {"accessModes": ["ReadWriteOnce"], "storageClassName": name, "resources": {"requests": {"storage": "1Gi"}}}
        client.must("POST", path + "/persistentvolumeclaims", named(name, spec=claim))
        client.must("PATCH", f"{path}/persistentvolumeclaims/{name}/status", {"status": {"phase": "Bound"}})
        for size, status in (("2Gi", 200 if grows else 403), ("9Gi", 403)):
            change = {"spec": {"resources": {"requests": {"storage": size}}}}
            yield client.eventually(status, "PATCH", f"{path}/persistentvolumeclaims/{name}?dryRun=All", change)

    classes = "/apis/scheduling.k8s.io/v1/priorityclasses"
    client.must("POST", classes, named("first", value=1, globalDefault=True))
    client.must("POST", classes, named("second", value=2))
    yield client.eventually(403, "POST", classes + "?dryRun=All", named("third", value=3, globalDefault=True))
    yield client.send("PATCH", classes + "/second", {"globalDefault": True})
    yield client.send("PATCH", classes + "/first", {"description": "still the default"})

    account = {"metadata": {"name": "strict", "annotations": {"kubernetes.io/enforce-mountable-secrets": "true"}}, "secrets": [{"name": "mine"}]}
    client.must("POST", path + "/serviceaccounts", account)
    for secret in ("other", "mine"):
        uses: list[JSON] = [{"envFrom": [{"secretRef": {"name": secret}}]}, {"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": secret, "key": "k"}}}]}]
        extras: list[JSON] = [{"volumes": [{"name": "v", "secret": {"secretName": secret}}]}, {"imagePullSecrets": [{"name": secret}]}]
        for extra in extras + [{"initContainers": [{"name": "i", "image": "i"} | use]} for use in uses]:
            yield client.send("POST", path + "/pods?dryRun=All", pod("s", {"serviceAccountName": "strict"} | extra))
        client.must("POST", path + "/pods", pod(secret, {"serviceAccountName": "strict"}))
        debugger = {"name": "e", "image": "i"} | uses[0]
        response = client.send("PATCH", f"{path}/pods/{secret}/ephemeralcontainers", {"spec": {"ephemeralContainers": [debugger]}})
        # kube-apiserver refuses with 500, and the member with 403.
        yield response.message.split("forbidden: ")[-1]

    spec = {"devices": {"requests": [{"name": "r", "exactly": {"deviceClassName": "gpu", "adminAccess": True}}]}}
    client.namespace("devices", {"resource.kubernetes.io/admin-access": "true"})
    for namespace in ("plugins", "devices"):
        yield client.send("POST", CLAIMS % namespace, named("c", spec=spec))
        yield client.send("POST", (CLAIMS % namespace).replace("claims", "claimtemplates"), named("t", spec={"spec": spec}))


def subresources(client: Client) -> Iterator[Any]:
    """Yields which metadata a write to each subresource of each kind changes."""
    client.namespace("kinds")
    owner = client.must("GET", client.namespace("new"))["metadata"]["uid"]
    change = {"labels": {"new": "x"}, "annotations": {"new": "x"}, "finalizers": ["x.test/new"],
              "ownerReferences": [{"apiVersion": "v1", "kind": "Namespace", "name": "new", "uid": owner}]}
    groups = [f"/apis/{group['preferredVersion']['groupVersion']}" for group in client.must("GET", "/apis")["groups"] if group["name"] != "keelson.dev"]
    for root in sorted(groups + ["/api/v1"]):
        for resource in sorted(client.must("GET", root)["resources"], key=lambda each: str(each["name"])):
            plural, _, subresource = resource["name"].partition("/")
            if not subresource or subresource == "proxy" or "update" not in resource["verbs"]:
                continue
            # kube-apiserver 1.34 serves these in no stable version.
            if plural in ("podcertificaterequests", "devicetaintrules", "storageversionmigrations"):
                continue
            collection, sample = f"{root}/{'namespaces/kinds/' * resource['namespaced']}{plural}", SAMPLES[plural]
            path = f"{collection}/{sample['metadata']['name']}"
            if client.send("GET", path).status == 404:
                client.must("POST", collection, sample)
            for _ in range(50):
                before, body = client.must("GET", path), client.must("GET", f"{path}/{subresource}" if subresource == "scale" else path)
                body["metadata"] |= change | {"finalizers": body["metadata"].get("finalizers", []) + ["x.test/new"]}
                # Controllers write some of the samples too.
                if (response := client.send("PUT", f"{path}/{subresource}", body)).status != 409:
                    break
            after = client.must("GET", path)
            changed = [field for field in change if "new" in json.dumps(after["metadata"].get(field))]
            assert client is not ours or "ownerReferences" not in changed and after.get("spec") == before.get("spec"), resource["name"]
            # kube-apiserver lets some kinds' `status` change their owners, and these all metadata. In 1.36, CRDs cannot.
            if client is theirs and resource["name"] in ("namespaces/finalize", "customresourcedefinitions/status"):
                changed = []
            yield resource["name"], response.status, [field for field in changed if field != "ownerReferences"]
            client.must("PATCH", path, {"metadata": {field: before["metadata"].get(field) for field in change} | {"labels": {"new": None}, "annotations": {"new": None}}})


def policies(client: Client) -> Iterator[Any]:
    path = client.namespace("policies")
    client.must("POST", path + "/pods", pod("p"))
    resources = ["bindings", "serviceaccounts/token", "pods/exec", "pods/attach", "pods/portforward", "pods/proxy", "validatingwebhookconfigurations",
                 "validatingadmissionpolicies"]
    shown = ("[request.operation, request.kind.kind, request.resource.resource, request.?subResource.orValue(''), request.name,"
             " string(object.?container.orValue('')), string(object.?tty.orValue(false)), string(object.?spec.?expirationSeconds.orValue(0))].join(' ')")
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": resources}
    validation = {"expression": "false", "messageExpression": shown}
    client.must("POST", POLICIES + "/validatingadmissionpolicies", named("no", spec={"matchConstraints": {"resourceRules": [rule]}, "validations": [validation]}))
    client.must("POST", POLICIES + "/validatingadmissionpolicybindings", named("no", spec={"policyName": "no", "validationActions": ["Deny"]}))
    yield client.eventually(422, "POST", POLICIES + "/validatingwebhookconfigurations?dryRun=All", named("w"))
    yield client.send("POST", path + "/serviceaccounts/default/token", {"spec": {}})
    for target in ("/bindings", "/pods/p/binding"):
        yield client.send("POST", path + target + "?dryRun=All", named("p", target={"name": "n"}))
    for target in ("exec?command=ls&container=c&tty=true", "attach?stdout=true", "portforward?ports=80", "proxy/a"):
        yield client.send("POST", f"{path}/pods/p/{target}")
    yield client.send("DELETE", POLICIES + "/validatingadmissionpolicies/no")


def newer_rules(client: Client) -> None:
    path = client.namespace("users", {SECURITY + "enforce": "restricted"})
    tight = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}, "runAsUser": 0}
    for users, context, status in ((True, {}, 403), (False, {}, 201), (False, {"procMount": "Unmasked"}, 403)):
        assert client.send("POST", path + "/pods?dryRun=All", pod("p", {"hostUsers": users}, securityContext=tight | context)).status == status

    path, zone = client.namespace("nodes"), {"topology.kubernetes.io/zone": "z"}
    client.must("POST", "/api/v1/nodes", {"metadata": {"name": "n", "labels": zone | {"other": "x"}}, "status": {"allocatable": {"cpu": "2"}}})
    assert client.must("POST", path + "/pods", pod("placed", {"nodeName": "n"}))["metadata"]["labels"] == zone
    client.must("POST", path + "/pods", pod("p", resources={"requests": {"cpu": "1"}}))
    client.must("POST", path + "/pods/p/binding", named("p", target={"kind": "Node", "name": "n"}))
    assert client.must("GET", path + "/pods/p")["metadata"]["labels"] == zone
    for cpu, message in (("2", ""), ("2500m", "cpu, requested: 2500, allocatable: 2000")):
        resize = {"spec": {"containers": [{"name": "c", "resources": {"requests": {"cpu": cpu}}}]}}
        response = client.send("PATCH", path + "/pods/p/resize", resize)
        assert response.status == (403 if message else 200) and response.message.endswith(message), response

    device = {"driver": "gpu.test", "pool": "p", "device": "d"}
    allocation = {"allocation": {"devices": {"results": [{"request": "r"} | device]}}}
    client.must("POST", CLAIMS % "nodes", SAMPLES["resourceclaims"])
    client.allow("ann", ["resourceclaims/status"], ["patch"], [])
    client.allow("ann", ["resourceclaims/driver"], ["arbitrary-node:patch"], ["other.test"])
    for change, resource, verb, names in ((allocation, "binding", "patch", []), ({"devices": [device]}, "driver", "arbitrary-node:patch", ["gpu.test"])):
        request = ("PATCH", CLAIMS % "nodes" + "/sample/status", {"status": change}, "ann")
        assert f'requires resource="resourceclaims/{resource}"' in client.send(*request).message
        client.allow("ann", ["resourceclaims/" + resource], [verb], names)
        assert client.send(*request).status == 200


def requests(client: Client) -> Iterator[tuple[str, Any]]:
    yield from (("pod security", each) for each in pod_security(client, int(sys.argv[2]), int(sys.argv[3])))
    for group in (pod_updates, subresources, plugins, policies):
        yield from ((group.__name__, each) for each in group(client))


ours, theirs = Client(os.environ["KUBECONFIG"]), Client(sys.argv[1])
counts: collections.Counter[str] = collections.Counter()
for (title, here), (_, there) in zip(requests(ours), requests(theirs), strict=True):
    if title == "pod security":
        if here[1] is None or there[1] is None:
            continue
        title += " violated" if here[1].message or here[1].warnings else " met"
    counts[title] += 1
    if here != there:
        counts["differences"] += 1
        print(f"{title}\n  here: {here}\n  there: {there}")
newer_rules(ours)
print(dict(counts))
sys.exit(1 if counts["differences"] else 0)
