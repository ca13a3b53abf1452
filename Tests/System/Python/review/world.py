"""The small cluster in which the search and the replay of chains make their requests."""

import base64
import functools
import json

from harness import Pair, must_run, named, until
from http_client import Connection
from mock_server import MockServer
from objects import ADD_EVERYONE, CSRS, NAMESPACES, NODE, NUMBERS, REVIEWS, encoded
from support import Cluster, binding, core, manifest, rbac

USERS, GROUPS = ["u0", "u1", "u2", "u3"], ["team"]
ACCOUNTS = [("a", "x"), ("a", "y"), ("b", "x"), ("b", "ghost")]
CONTROLLER = "clusterrole-aggregation-controller"


def signing_request(folder, subject, suffix):
    """Returns a key, and the body of a CSR for it to one of the signers of client certificates."""
    pair = Pair(folder / f"requested-{next(NUMBERS)}")
    request = encoded(must_run("openssl", "req", "-new", "-key", pair.key, "-subj", subject))
    signer = f"kubernetes.io/kube-apiserver-client{suffix}"
    return pair, {"spec": {"signerName": signer, "usages": ["digital signature", "client auth"], "request": request}}


class World:
    """A member whose objects can be reset, with a mock that plays the kubelet and the admission webhooks."""

    users, groups, accounts = USERS, GROUPS, [*ACCOUNTS, ("kube-system", CONTROLLER)]
    joiners = "system:bootstrappers:new"
    drawn_roles = ("r0", "r1", "r2", "r3", "r4")

    def __init__(self, case):
        members = {f"member-of-{group}": [group] for group in [*GROUPS, self.joiners]}
        users = dict.fromkeys(USERS) | members | {NODE: ["system:nodes"]}
        cluster = self.cluster = Cluster(case, "--proxy-allow-loopback", "--enable-bootstrap-token-auth", users=users)
        self.admin, self.etcd = cluster.connect(), Connection(cluster.endpoint)
        case.addCleanup(self.admin.close)
        case.addCleanup(self.etcd.close)
        self.mock, self.received = MockServer(case, self.respond), []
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
            cluster.must("POST", "/apis/keelson.dev/v1/apply?applySet=access&prune=true&allow=prune-most", body)
        # So could an undo in a namespace.
        former = self.admin.call(
            "POST", rbac("rolebindings", NAMESPACES[0]), binding("former", "cluster-admin", "group/system:authenticated")
        )
        self.before_deletion = former.content["metadata"]["resourceVersion"]
        cluster.must("DELETE", rbac("rolebindings/former", NAMESPACES[0]))
        self.wait_for_aggregation()

    def create(self, path, body):
        response = self.admin.call("POST", path, body)
        assert response.status == 201, response

    def client_of(self, title):
        """Returns a client for a subject of the report. A missing account is created."""
        kind, name = title.split()
        if name.startswith("system:serviceaccounts:"):
            kind, name = "ServiceAccount", f"{name.split(':')[2]}/default"
        if kind != "ServiceAccount":
            return self.cluster.client(name if kind == "User" else f"member-of-{name}")
        namespace, name = name.split("/")
        self.admin.call("POST", core("serviceaccounts", namespace), named(name))
        return self.cluster.client(self.admin.call("POST", core(f"serviceaccounts/{name}/token", namespace), {}).content["status"]["token"])

    def approve_automatically(self, request):
        """Plays the approver of kube-controller-manager, and returns whether it has approved a CSR."""
        spec = request["spec"]
        right = {"verb": "create", "group": "certificates.k8s.io", "resource": "certificatesigningrequests", "subresource": "nodeclient"}
        review = {"spec": {"user": spec["username"], "groups": spec["groups"], "resourceAttributes": right}}
        is_allowed = self.admin.call("POST", f"{REVIEWS}/subjectaccessreviews", review).content["status"]["allowed"]
        if not is_allowed or not spec["signerName"].endswith("-kubelet"):
            return False
        approval = {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}
        return self.admin.call("PATCH", f"{CSRS}/{request['metadata']['name']}/approval", approval).status == 200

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
