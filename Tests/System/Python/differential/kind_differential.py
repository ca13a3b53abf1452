"""Sends the same random writes of built-in kinds to a kube-apiserver and a member, and reports where they differ.

A case is the life of one object: an example from kind_cases, changed at random, is created, then updated, patched and applied
by three managers, also through its subresources, and deleted. Each step must give the same status, the same fields and reasons
in the causes, the same stored object and the same managedFields. A case depends only on its number. Neither server may run
controllers. The run succeeds if exactly the cases in kind_cases/known.yaml differ.
"""

import argparse
import collections
import json
import random
import re
import sys
from pathlib import Path
from typing import NamedTuple

import yaml
from every_feature import until
from kind_comparison import CONTROLLED_KINDS, PANIC, Aliases, Difference, Response, Server, compare_objects, compare_responses
from kind_requests import JSON, Generator, Schemas, json_patch

FOLDER = Path(__file__).parent / "kind_cases"
MEDIA_TYPES = {
    "merge": "application/merge-patch+json",
    "strategic": "application/strategic-merge-patch+json",
    "json": "application/json-patch+json",
    "apply": "application/apply-patch+yaml",
}
# The subresources that are written, and the top-level field that each is about.
SUBRESOURCES = {"status": "status", "approval": "status", "resize": "spec", "ephemeralcontainers": "spec", "finalize": "spec", "scale": "spec"}
# Objects of these kinds restrict the others in their namespace.
RESTRICTING_KINDS = ("LimitRange", "ResourceQuota")
# For each kind that can be a default: an object that would get the default, and its field.
DEFAULTED = {
    "PriorityClass": ("/api/v1/namespaces/default/pods", {"containers": [{"name": "a", "image": "a"}]}, "priorityClassName"),
    "StorageClass": ("/api/v1/namespaces/default/persistentvolumeclaims",
                     {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1"}}}, "storageClassName"),
    "IngressClass": ("/apis/networking.k8s.io/v1/namespaces/default/ingresses", {"rules": [{"host": "a"}]}, "ingressClassName"),
}
STEPS = 7
EXAMPLES = "*/*.yaml"


class Resource(NamedTuple):
    kind: str
    path: str
    schema: JSON
    subresources: list[str]
    is_stored: bool
    examples: list[JSON]


class Request(NamedTuple):
    method: str
    path: str
    body: JSON
    media_type: str = "application/json"


class Case:
    """The requests of one case. They derive from kube-apiserver's copy of the object."""

    def __init__(self, number: int, resources: list[Resource], schemas: Schemas) -> None:
        self.generator = Generator(schemas, random.Random(number))
        dice = self.generator.dice
        # Kinds with more examples have more rules.
        self.resource = dice.choices(resources, [len(resource.examples) ** 0.5 for resource in resources])[0]
        text = json.dumps(dice.choice(self.resource.examples)).replace("{case}", str(number))
        self.example = json.loads(text.replace("{address}", f"198.18.{number // 256 % 256}.{number % 256}"))
        prefix = dice.choice(["Case_", "case.", "1-", "x" * 52]) if dice.random() < 0.04 else "case-"
        metadata = self.example.setdefault("metadata", {})
        if self.resource.is_stored:
            metadata.setdefault("name", f"{prefix}{number}")
        self.path = f"{self.resource.path}/{metadata.get('name')}"
        self.applied: dict[str, JSON] = {}

    def next_request(self, stored: JSON, step: int) -> Request:
        dice, schema = self.generator.dice, self.resource.schema
        manager = "?fieldManager=" + dice.choice(["one", "two", "three"])
        if stored is None:
            body = self.generator.mutated(self.example, schema)
            if self.resource.is_stored and dice.random() < 0.3:
                return Request("PATCH", self.path + manager, body, MEDIA_TYPES["apply"])
            return Request("POST", self.resource.path + manager, body)
        if step >= STEPS - 3 and dice.random() < 0.25:
            options = [{}, {"gracePeriodSeconds": 5}, *({"propagationPolicy": policy} for policy in ("Orphan", "Foreground", "Background"))]
            return Request("DELETE", self.path, dice.choice(options))
        subresource = dice.choice(self.resource.subresources) if self.resource.subresources and dice.random() < 0.35 else ""
        path = self.path + (subresource and "/" + subresource) + manager
        if subresource == "scale":
            # If the count stays the same, kube-apiserver writes two entries for its owner, and later keeps one at random.
            counts = [count for count in (0, 1, 3, -1) if count != stored["spec"].get("replicas")]
            return Request("PATCH", path, {"spec": {"replicas": dice.choice(counts)}}, MEDIA_TYPES["merge"])
        verb = "put" if subresource == "finalize" else dice.choice(["put", "put", "merge", "strategic", "strategic", "json", "apply", "apply"])
        if verb == "apply":
            return Request("PATCH", path + dice.choice(["", "&force=true"]), self.configuration(path, SUBRESOURCES.get(subresource)), MEDIA_TYPES[verb])
        old = stored | {"metadata": {name: value for name, value in stored["metadata"].items() if name not in ("managedFields", "resourceVersion")}}
        if self.resource.kind in CONTROLLED_KINDS:
            old.pop("status", None)
        start = old | {"status": self.example["status"]} if subresource in ("status", "approval") and "status" in self.example and dice.random() < 0.6 else old
        new = self.generator.mutated(start, schema, SUBRESOURCES.get(subresource))
        if verb == "put":
            return Request("PUT", path, new)
        patch = json_patch(old, new) if verb == "json" else self.generator.merge_patch(old, new, schema if verb == "strategic" else None)
        return Request("PATCH", path, patch, MEDIA_TYPES[verb])

    def configuration(self, path: str, below: str | None) -> JSON:
        """Changes what the manager applied last, or starts from a part of the example."""
        base = self.applied.get(path) or (self.generator.subset(self.example, self.resource.schema) if self.generator.chance(0.5) else self.example)
        if below:
            base = {name: value for name, value in base.items() if name in ("apiVersion", "kind", "metadata", below)}
        self.applied[path] = self.generator.mutated(base, self.resource.schema, below)
        return self.applied[path]


def may_intercept(body: JSON) -> bool:
    """Whether a webhook or policy in a request might match other requests. The examples match only a group that does not exist."""
    return re.search(r'"apiGroups": \[[^\]]*("\*"|""|null)|/apiGroups[^}]*("\*"|""|null)', json.dumps(body)) is not None


def remove_field(document: JSON, path: list[str]) -> None:
    for name in path[:-1]:
        document = document.get(name, {})
    document.pop(path[-1], None)


class Run:
    def __init__(self, options: argparse.Namespace, versions: JSON) -> None:
        self.options = options
        self.reference, self.member = Server(options.reference, options.token), Server(options.member, options.token)
        self.schemas = Schemas(set(versions["fields"]))
        self.added_fields = versions["addedFields"]
        self.counts: collections.Counter[str] = collections.Counter()
        self.previous: JSON = None  # The stored object before the latest request.
        for server in (self.reference, self.member):
            for namespace in ("default", "restricted"):
                server.call("POST", "/api/v1/namespaces", {"metadata": {"name": namespace}})
                server.call("POST", f"/api/v1/namespaces/{namespace}/serviceaccounts", {"metadata": {"name": "default"}})
        examples = collections.defaultdict(list)
        for file in sorted(FOLDER.glob(options.examples)):
            for example in yaml.safe_load_all(file.read_text()):
                examples[example["apiVersion"], example["kind"]].append(example)
        resources = [self.resource(*key, found) for key, found in sorted(examples.items())]
        self.resources = [resource for resource in resources if re.fullmatch(options.kinds, resource.kind)]

    def resource(self, api_version: str, kind: str, examples: list[JSON]) -> Resource:
        root = ("/apis/" if "/" in api_version else "/api/") + api_version
        group, _, version = api_version.rpartition("/")
        identity = {"group": group, "version": version, "kind": kind}

        def type_names() -> list[str]:
            return [name for name, schema in self.schemas.types.items() if identity in schema.get("x-kubernetes-group-version-kind", [])]

        if not type_names():
            self.schemas.types |= self.reference.call("GET", "/openapi/v3" + root).body["components"]["schemas"]
        schema = self.schemas.resolved({"$ref": type_names()[0]})
        for example in examples:
            if "{case}" not in json.dumps({name: value for name, value in example.items() if name != "metadata"}):
                self.schemas.learn(example, schema)
        served = self.reference.call("GET", root).body["resources"]
        entry = next(entry for entry in served if entry["kind"] == kind and "/" not in entry["name"])
        names = {entry["name"] for entry in served}
        subresources = [] if kind in CONTROLLED_KINDS else [name for name in SUBRESOURCES if f"{entry['name']}/{name}" in names]
        namespace = "/namespaces/" + ("restricted" if kind in RESTRICTING_KINDS else "default") if entry["namespaced"] else ""
        return Resource(kind, f"{root}{namespace}/{entry['name']}", schema, subresources, "get" in entry["verbs"], examples)

    def stored(self, server: Server, case: Case) -> JSON:
        def settled() -> Response | None:
            response = server.call("GET", case.path)
            if response.status != 200 or case.resource.kind not in CONTROLLED_KINDS or server is self.member:
                return response
            # The outcome of the next write can depend on the status, such as whether a CRD is established.
            conditions = response.body.get("status", {}).get("conditions")
            return response if conditions and all(each.get("reason") != "Installing" for each in conditions) else None

        response = until(f"the status of {case.path}", settled)
        if response.status != 200:
            return None
        if server is self.member and (path := self.added_fields.get(case.resource.kind)):
            remove_field(response.body, path.split("."))
            for entry in response.body["metadata"].get("managedFields", []):
                remove_field(entry.get("fieldsV1", {}), ["f:" + name for name in path.split(".")])
        return response.body

    def send(self, server: Server, case: Case, request: Request, stored: JSON) -> Response:
        if request.method != "PUT":
            return server.call(*request)
        version = stored["metadata"]["resourceVersion"]
        response = server.call("PUT", request.path, request.body | {"metadata": request.body["metadata"] | {"resourceVersion": version}})
        if response.status == 409 and case.resource.kind in CONTROLLED_KINDS:
            # The server's own controller may have written the status since the object was read.
            if (current := self.stored(server, case))["metadata"]["resourceVersion"] != version:
                return self.send(server, case, request, current)
        return response

    def play(self, case: Case, history: list[Request]) -> Difference | None:
        aliases = Aliases()
        objects = [None, None]
        for step in range(STEPS if case.resource.is_stored else 3):
            request = case.next_request(objects[0], step)
            if "admissionregistration" in request.path and may_intercept(request.body):
                continue
            history.append(request)
            self.previous = objects[0]
            responses = []
            for server, stored in zip((self.reference, self.member), objects):
                body = aliases.translated(request.body, to_member=True) if server is self.member else request.body
                responses.append(self.send(server, case, request._replace(body=body), stored))
            self.counts[f"responses with {responses[0].status}"] += 1
            if self.options.verbose:
                print(*request[:2], request.media_type, json.dumps(request.body))
                for response in responses:
                    print("  ->", response.status, response.body.get("message", "") if response.status >= 400 else "", *response.warnings)
            # Some invalid CRDs and ResourceSlices make kube-apiserver's validation panic, so there are no causes to compare.
            if responses[0].body.get("message") == PANIC and responses[1].status == 422:
                self.counts["panics of kube-apiserver"] += 1
                continue
            if difference := compare_responses(*responses, self.options.strict):
                return difference
            if request.method == "DELETE" and case.resource.kind in CONTROLLED_KINDS:
                break
            if responses[0].status < 400 and case.resource.is_stored:
                objects = [self.stored(server, case) for server in (self.reference, self.member)]
                if objects[0] is None:
                    aliases = Aliases()
                aliases.learn(*objects, json.dumps([request.body for request in history]))
                if difference := compare_objects(objects[0], aliases.translated(objects[1], to_member=False)):
                    return difference
        return None

    def case(self, number: int) -> tuple[str, Difference | None, list[Request]]:
        case, history = Case(number, self.resources, self.schemas), []
        try:
            return case.resource.kind, self.play(case, history), history
        finally:
            for server in (self.reference, self.member) if case.resource.is_stored else ():
                response = server.call("DELETE", case.path, {"gracePeriodSeconds": 0, "propagationPolicy": "Background"})
                if response.status < 400 and response.body.get("metadata", {}).get("finalizers"):
                    server.call("PATCH", case.path, {"metadata": {"finalizers": None}}, MEDIA_TYPES["merge"])
            if case.resource.kind in DEFAULTED:
                path, spec, field = DEFAULTED[case.resource.kind]
                probe = ("POST", path + "?dryRun=All", {"metadata": {"name": "probe"}, "spec": spec})
                until("kube-apiserver's admission to see the deletion", lambda: field not in self.reference.call(*probe).body["spec"])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--reference", type=int, help="the port of the kube-apiserver on loopback")
    parser.add_argument("--member", type=int, help="the port of the member's Kubernetes API on loopback")
    parser.add_argument("--token", default="secret", help="an administrator's token for both")
    parser.add_argument("--first", type=int, default=0, help="the number of the first case")
    parser.add_argument("--cases", type=int, default=500)
    parser.add_argument("--kinds", default=".*", help="a regular expression; it changes what the case numbers mean")
    parser.add_argument("--examples", default=EXAMPLES, help="a pattern of files in kind_cases; it too changes the case numbers")
    parser.add_argument("--strict", action="store_true", help="also compare warnings and messages")
    parser.add_argument("--verbose", action="store_true", help="print all requests and responses")
    parser.add_argument("--print-feature-gates", action="store_true", help="print the flags that the kube-apiserver needs, and exit")
    return parser.parse_args()


def main() -> int:
    options, versions = parse_options(), yaml.safe_load((FOLDER / "versions.yaml").read_text())
    if options.print_feature_gates:
        print("--feature-gates=" + ",".join(f"{gate}=true" for gate in versions["featureGates"]))
        print("--runtime-config=" + ",".join(f"{version}=true" for version in versions["versions"]))
        return 0
    run = Run(options, versions)
    known = yaml.safe_load((FOLDER / "known.yaml").read_text()) if (options.kinds, options.examples) == (".*", EXAMPLES) else {}
    outdated = []
    groups: dict[str, list[tuple[int, str, Difference, Request]]] = collections.defaultdict(list)
    for number in range(options.first, options.first + options.cases):
        kind, difference, history = run.case(number)
        if number in known:
            if difference and known[number] == f"{kind}: {difference.signature}":
                run.counts["known differences"] += 1
                continue
            outdated.append(number)
        if difference is None:
            continue
        description = f"{kind}: {difference.signature}: {json.dumps(difference.reference)}: {json.dumps(difference.member)}"
        stored = json.dumps(run.previous)
        if any(re.search(listed["pattern"], description) and listed.get("stored", "") in stored for listed in versions["differences"]):
            run.counts["listed differences"] += 1
        else:
            groups[difference.signature].append((number, kind, difference, history[-1]))
    for signature, found in sorted(groups.items(), key=lambda group: -len(group[1])):
        number, kind, difference, request = min(found, key=lambda entry: len(json.dumps(entry[2])))
        print(f"{len(found)} x {signature}\n  case {number}, {kind}, {request.method} {request.path.split('/')[-1]} {request.media_type[12:]}")
        print("  all:", *(f"{entry[0]} ({entry[1]})" for entry in found))
        print(f"  kube-apiserver: {json.dumps(difference.reference)[:400]}\n  member: {json.dumps(difference.member)[:400]}")
    differing = sum(map(len, groups.values()))
    print(f"{differing} of {options.cases} cases over {len(run.resources)} resources differ;", dict(sorted(run.counts.items())))
    if outdated:
        print("these cases no longer differ as known.yaml says:", *outdated)
    return 1 if differing or outdated else 0


if __name__ == "__main__":
    sys.exit(main())
