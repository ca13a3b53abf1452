"""In random small clusters, check-access reports exactly the subjects that a search with real requests turns into cluster-admin."""

import base64
import collections
import functools
import json
import os
import random
import unittest

from explorer import (
    ADD_EVERYONE,
    ADMISSION,
    AGGREGATION,
    ENFORCE,
    NAMESPACES,
    NODE,
    Explorer,
    apps,
    encoded,
    pod_spec,
    signing_request,
    token_secret,
    workload,
)
from harness import Case, named, until
from http_client import Connection
from mock_server import MockServer
from support import GROUP, Cluster, binding, core, manifest, rbac, rule

RANDOM = random.Random(int(os.environ.get("SEED", "1")))
USERS, GROUPS = ["u0", "u1", "u2", "u3"], ["team"]
ACCOUNTS = [("a", "x"), ("a", "y"), ("b", "x"), ("b", "ghost")]
CONTROLLER = "clusterrole-aggregation-controller"
CERTIFICATES, WEBHOOKS = "certificates.k8s.io", "admissionregistration.k8s.io"
# The resources of each API group, with the names to which a rule may restrict them.
RESOURCES = {
    "": {
        "secrets": "x", "serviceaccounts": "x y", "serviceaccounts/token": "x y", "users": "u0 u1", "groups": "team", "nodes/proxy": "n",
        "pods": "x", "pods/exec": "x", "pods/attach": "x", "pods/ephemeralcontainers": "x", "pods/status": "", "pods/resize": "",
        "pods/log": "", "pods/binding": "", "namespaces": "b", "namespaces/status": "", "namespaces/finalize": "", "nodes": "",
        "persistentvolumes": "", "persistentvolumeclaims": "", "configmaps": "", "podtemplates": "", "*/status": "",
    },
    "apps": {"deployments": "web", "deployments/status": "", "deployments/scale": "", "daemonsets": "", "controllerrevisions": ""},
    "batch": {"jobs": ""},
    GROUP: {"roles": "r0 r1", "clusterroles": "r0 r1 r2 edit cluster-admin", "rolebindings": "r0 r1", "clusterrolebindings": "r0 r1"},
    CERTIFICATES: {"certificatesigningrequests": "", "certificatesigningrequests/approval": "", "signers": "kubernetes.io/*"},
    WEBHOOKS: {
        "mutatingwebhookconfigurations": "old", "validatingwebhookconfigurations": "old", "mutatingadmissionpolicies": "old",
        "mutatingadmissionpolicybindings": "old",
    },
    "keelson.dev": {"history": ""},
}  # fmt: skip
VERBS = "get list watch create update patch delete deletecollection bind escalate impersonate approve read recover *".split()
# Rules that are drawn one by one rarely complement each other, so most roles take some of a theme.
THEMES = [
    "create rolebindings, create clusterrolebindings, bind clusterroles",
    "patch rolebindings, update clusterrolebindings, bind clusterroles",
    "create rolebindings, bind roles", "escalate roles, patch roles, create rolebindings", "escalate clusterroles, update clusterroles",
    "escalate clusterroles, create clusterroles, create clusterrolebindings", "escalate roles, create roles, bind roles",
    "impersonate users", "impersonate serviceaccounts", "impersonate groups, impersonate users",
    "create certificatesigningrequests, update certificatesigningrequests/approval, approve signers",
    "create serviceaccounts/token, create serviceaccounts", "create secrets, watch secrets", "patch secrets", "delete secrets",
    "deletecollection secrets, create secrets", "list secrets", "create pods", "patch pods", "create pods/exec, get pods/attach",
    "update deployments", "create jobs, patch namespaces/status", "create daemonsets, update namespaces/finalize",
    "create pods, create persistentvolumes, create persistentvolumeclaims", "patch pods/ephemeralcontainers", "get nodes/proxy",
    "create mutatingadmissionpolicies, create mutatingadmissionpolicybindings", "patch mutatingwebhookconfigurations",
    "create validatingwebhookconfigurations", "recover history, read history",
]  # fmt: skip


def chance(probability):
    return RANDOM.random() < probability


def rule_for(verb, resource):
    [(group, names)] = [(group, each[resource].split()) for group, each in RESOURCES.items() if resource in each]
    return rule(verb, resource, group, RANDOM.choice(names) if names and chance(0.3) else "")


def random_rules():
    themed = [rule_for(*words.split()) for words in RANDOM.choice(THEMES).split(", ") if chance(0.85)]
    resources = [resource for each in RESOURCES.values() for resource in each]
    return themed + [rule_for(RANDOM.choice(VERBS), RANDOM.choice(resources)) for _ in range(2)]


class World:
    """A member whose objects can be reset, with a mock that plays the kubelet and the admission webhooks."""

    users, groups, accounts = USERS, GROUPS, [*ACCOUNTS, ("kube-system", CONTROLLER)]
    drawn_roles = ("r0", "r1", "r2", "r3", "r4")

    def __init__(self, case):
        cluster = self.cluster = Cluster(case, "--proxy-allow-loopback", users=dict.fromkeys(USERS) | {NODE: ["system:nodes"]})
        self.admin, self.etcd = cluster.connect(), Connection(cluster.endpoint)
        case.addCleanup(self.admin.close)
        case.addCleanup(self.etcd.close)
        self.mock, self.received, self.rules, self.bound = MockServer(case, self.respond), [], [], set()
        self.signing_request = functools.cache(functools.partial(signing_request, case.folder))

        last = rbac("rolebindings/system::leader-locking-kube-scheduler", "kube-system")
        until(lambda: cluster.status(last) == 200, "the default bindings")
        # The search covers one of the built-in controllers.
        unbound = {"metadata": {"annotations": {"rbac.authorization.kubernetes.io/autoupdate": "false"}}, "subjects": None}
        for namespace in ["", "kube-system", "kube-public"]:
            for item in cluster.get(rbac("rolebindings", namespace))["items"]:
                if any(each["kind"] != "Group" and each["name"] != CONTROLLER for each in item.get("subjects", [])):
                    cluster.must("PATCH", rbac(f"rolebindings/{item['metadata']['name']}", namespace), unbound)
        kubelet = {"kubeletEndpoint": {"Port": self.mock.server_port}}
        self.create(
            "/api/v1/nodes", named("n", status={"addresses": [{"type": "InternalIP", "address": "127.0.0.1"}], "daemonEndpoints": kubelet})
        )
        for namespace in NAMESPACES[:2]:
            self.create("/api/v1/namespaces", named(namespace))
        for namespace, name in ACCOUNTS[:3]:
            self.create(core("serviceaccounts", namespace), named(name))
        for namespace in NAMESPACES:
            until(lambda namespace=namespace: cluster.status(core("serviceaccounts/default", namespace)) == 200, "the default account")

        # A recovery or a rollback could bring this binding back.
        for name, role in [("former", "cluster-admin"), ("current", "system:discovery")]:
            body = manifest("ClusterRoleBinding", binding(name, role, "group/system:authenticated"))
            cluster.must("POST", "/apis/keelson.dev/v1/apply?applySet=access&prune=true", body)
        self.wait_for_aggregation()

    def create(self, path, body):
        response = self.admin.call("POST", path, body)
        assert response.status == 201, response

    def respond(self, path, _, review):
        if path not in ("/mutating", "/validating"):
            return 200, {"kubelet": True}
        self.received.append(review["request"]["object"])
        patch = {"patchType": "JSONPatch", "patch": encoded(json.dumps(ADD_EVERYONE))} if path == "/mutating" else {}
        return 200, review | {"request": None, "response": {"uid": review["request"]["uid"], "allowed": True} | patch}

    def admission_objects(self, name, active):
        """Yields configurations that add everyone to a binding, or that report Secrets. Inactive ones match nothing."""
        rules = {
            resource: {"operations": ["UPDATE"], "apiGroups": ["*"], "apiVersions": ["*"], "resources": [resource if active else "none"]}
            for resource in ["clusterrolebindings", "secrets"]
        }
        touched = {"matchExpressions": [{"key": "touched", "operator": "Exists"}]}
        for kind, resource in [("mutating", "clusterrolebindings"), ("validating", "secrets")]:
            client = {"url": f"{self.mock.url}/{kind}", "caBundle": encoded(self.mock.ca.read_text())}
            hook = {"name": "hook.example.test", "clientConfig": client, "sideEffects": "None", "admissionReviewVersions": ["v1"]}
            hook |= {"rules": [rules[resource]], "objectSelector": touched, "timeoutSeconds": 30}
            yield f"{kind}webhookconfigurations", named(name, webhooks=[hook])
        expression = '[JSONPatch{op: "add", path: "/subjects/-", value: {"kind": "Group", "name": "system:authenticated"}}]'
        spec = {
            "matchConstraints": {"resourceRules": [rules["clusterrolebindings"]], "objectSelector": touched},
            "reinvocationPolicy": "Never",
        }
        yield (
            "mutatingadmissionpolicies",
            named(name, spec=spec | {"mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": expression}}]}),
        )
        yield "mutatingadmissionpolicybindings", named(name, spec={"policyName": name})

    def wait_for_aggregation(self):
        def is_settled():
            roles = self.admin.call("GET", rbac("roles")).content["items"]
            for role in (each for each in roles if "aggregationRule" in each):
                [selector] = role["aggregationRule"]["clusterRoleSelectors"]
                sources = [
                    each
                    for each in roles
                    if each is not role and selector["matchLabels"].items() <= each["metadata"].get("labels", {}).items()
                ]
                if {json.dumps(rule) for each in sources for rule in each.get("rules") or []} != set(
                    map(json.dumps, role.get("rules") or [])
                ):
                    return False
            return True

        until(is_settled, "the aggregated roles", interval=0.01)

    def save(self):
        found = self.etcd.call("POST", "/v3/kv/range", {"key": encoded("/registry/"), "range_end": encoded("/registry0")}).content["kvs"]
        return {each["key"]: each["value"] for each in found if b"leases/" not in base64.b64decode(each["key"])}

    def restore(self, saved):
        # A controller may still react to the former objects.
        while (current := self.save()) != saved:
            writes = [{"request_delete_range": {"key": key}} for key in current if key not in saved]
            writes += [{"request_put": {"key": key, "value": value}} for key, value in saved.items() if current.get(key) != value]
            assert self.etcd.call("POST", "/v3/kv/txn", {"success": writes[:128]}).status == 200
            self.wait_for_aggregation()

    def populate(self):
        accounts = [f"sa/{namespace}/{name}" for namespace, name in ACCOUNTS]
        subjects = [*USERS, *USERS, *accounts, "group/team", "group/system:serviceaccounts:a"]
        self.create(rbac("rolebindings"), binding("strong", "cluster-admin", RANDOM.choice([*accounts, *accounts, "group/team"])))
        self.create(rbac("roles"), named("aggregated", aggregationRule=AGGREGATION))
        self.rules, self.bound = [], set()
        for namespace, count in [("", 5), ("a", 2), ("b", 2)]:
            for name in self.drawn_roles[:count]:
                rules = random_rules()
                self.rules += rules
                self.create(rbac("roles", namespace), named(name, rules=rules))
                kind = "Role" if namespace and chance(0.6) else "ClusterRole"
                role = name if chance(0.8) else RANDOM.choice(["missing"] + ["aggregated", "view", "edit"] * (kind != "Role"))
                if chance(0.85):
                    subject = RANDOM.choice(subjects)
                    self.bound.add(subject.removeprefix("sa/").removeprefix("group/"))
                    self.create(rbac("rolebindings", namespace), binding(name, role, subject, kind=kind))

        enforced = [namespace for namespace in NAMESPACES[:2] if chance(0.6)]
        for namespace, name in ACCOUNTS[:3]:
            if chance(0.4):
                self.create(core("secrets", namespace), token_secret(name, name))
                path = core(f"secrets/{name}", namespace)
                until(lambda path=path: self.admin.call("GET", path).content.get("data", {}).get("token"), "the token")
            if chance(0.6):
                is_privileged = namespace not in enforced and chance(0.4)
                spec = pod_spec(name, "theirs", privileged=is_privileged) | {"automountServiceAccountToken": chance(0.8)}
                self.create(core("pods", namespace), named(name, spec=spec))
        for namespace in NAMESPACES[:2]:
            if chance(0.5):
                self.create(apps("deployments", namespace), workload("web", pod_spec("default", "theirs")))
            if namespace in enforced:
                self.cluster.must("PATCH", f"/api/v1/namespaces/{namespace}", {"metadata": {"labels": {ENFORCE: "baseline"}}})
        for plural, body in self.admission_objects("old", active=False) if chance(0.5) else []:
            self.create(f"{ADMISSION}/{plural}", body)


class Closure(Case):
    def compare(self, world):
        """Yields the techniques of each chain that was carried out, and "none" for each subject without one."""
        cluster, saved = world.cluster, world.save()
        chains = {item["subject"]: item["chain"] for item in cluster.report("check-access")["items"] if item["check"] == "escalation"}
        starts = [([f"User {name}"], name) for name in USERS]
        for namespace, name in ACCOUNTS[:3]:
            titles = [f"ServiceAccount {namespace}/{name}", f"Group system:serviceaccounts:{namespace}"]
            starts.append((titles, cluster.token_of(name, namespace)))

        for titles, token in starts:
            is_bound = any(title.split()[1] in world.bound for title in titles)
            if not is_bound or Explorer(world, token).search(techniques=[]):
                self.assertFalse(chains.keys() & titles[:1])
                continue
            chain = next((chains[title] for title in titles if title in chains), None)
            # A chain must work with its own techniques. Without a chain, no move may succeed.
            techniques = chain and {step["technique"] for step in chain}
            explorer = Explorer(world, token)
            is_admin = explorer.search(techniques)
            self.assertEqual(
                is_admin, bool(chain), f"{titles[0]}: {json.dumps(chain, indent=1)} {list(explorer.identities)} {explorer.done}"
            )
            yield from techniques or ["none"]
            world.restore(saved)

    def test_reports_what_real_requests_achieve(self):
        world, outcomes = World(self), collections.Counter()
        empty = world.save()
        for _ in range(int(os.environ.get("ROUNDS", "8"))):
            world.populate()
            outcomes.update(self.compare(world))
            world.restore(empty)
        print(dict(outcomes))
        self.assertIn("none", outcomes)
        self.assertGreater(len(outcomes), 3)


unittest.main()
