"""Chains of authorizers: ABAC, what webhooks are asked, and changes of --authorization-config.

With COMPARE=1, a real kube-apiserver gets the same files and requests, and must behave the same.
"""

import json
import os
import random
import re
import unittest

from harness import PEERS, PORTS, Case, Client, EnvtestFiles, Member, named, until
from mock_server import MockServer
from support import binding, core, rbac, rule, write_kubeconfig

REVIEWS = "/apis/authorization.k8s.io/v1"
NODE, ROLES = {"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}


def policy(**spec):
    return {"apiVersion": "abac.authorization.kubernetes.io/v1beta1", "kind": "Policy", "spec": spec}


def random_policy(draw):
    fields = {
        "user": ["", "*", *[f"u{number}" for number in range(8)]],
        "group": ["", "", "", "g0", "g1", "system:unauthenticated"],
        "namespace": ["", "*", "a", "b"],
        "resource": ["", "*", "pods", "nodes"],
        "readonly": [True, False],
    }
    is_versioned = draw.random() < 0.8
    if is_versioned:
        fields |= {"apiGroup": ["", "*", "apps"], "nonResourcePath": ["", "*", "/a", "/a/*", "/a**"]}
    spec = {name: value for name, values in fields.items() if (value := draw.choice(values))}
    return policy(**spec) if is_versioned else spec


def random_review(draw):
    groups = draw.sample(["g0", "g1", "system:authenticated", "system:unauthenticated"], draw.randrange(3))
    spec = {"user": f"u{draw.randrange(9)}", "groups": groups}
    verb = draw.choice(["get", "list", "watch", "create", "delete", "head"])
    if draw.random() < 0.3:
        return spec | {"nonResourceAttributes": {"verb": verb, "path": draw.choice(["/", "/a", "/a/", "/a/b", "/ab"])}}
    fields = {"namespace": ["", "a", "b"], "group": ["", "apps"], "resource": ["pods", "nodes", "secrets"], "subresource": ["", "log"]}
    return spec | {"resourceAttributes": {"verb": verb} | {name: draw.choice(values) for name, values in fields.items()}}


def requirement(key, operator, *values):
    return {"key": key, "operator": operator} | ({"values": list(values)} if values else {})


class Authorizers(Case):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.mock, self.reviews = MockServer(self, self.respond), []
        (self.folder / "tokens").write_text("ann,ann,1\nbob,bob,2\n")

    def respond(self, path, _headers, body):
        self.reviews.append(body["spec"])
        status = {"allowed": path == "/allow", "denied": path == "/deny"}
        return 200, {"apiVersion": body["apiVersion"], "kind": body["kind"], "status": status}

    def start_member(self, *flags):
        return Member(self, f"--token-auth-file={self.folder / 'tokens'}", *flags).start()

    def compare(self, observe, *flags):
        """Returns what `observe` sees at a member."""
        member = self.start_member(*flags)
        ours = observe(member)
        if not os.environ.get("COMPARE"):
            return ours

        member.process.stop()
        files = EnvtestFiles(self.folder)
        peer, (_, etcd) = files.client(next(PORTS)), self.start_etcd(PEERS / "bin/etcd")
        usual = [flag for flag in files.flags(peer.port, etcd) if "authorization-mode" not in flag]
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *usual, *flags, f"--token-auth-file={self.folder / 'tokens'}",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
        )
        process.wait_until(lambda: peer.status("/readyz") == 200 and peer.status("/api/v1/namespaces/default") == 200, 0.5)
        self.assertEqual(ours, observe(peer))
        return ours

    def abac(self, mode, *policies):
        path = self.folder / "policies.jsonl"
        path.write_text("".join(json.dumps(each) + "\n" for each in policies))
        return f"--authorization-mode={mode}", f"--authorization-policy-file={path}"

    def webhook(self, name):
        kubeconfig = write_kubeconfig(self.folder, f"{self.mock.url}/{name}", self.mock.ca, name)
        return {"type": "Webhook", "name": name, "webhook": {
            "timeout": "30s", "subjectAccessReviewVersion": "v1", "failurePolicy": "Deny",
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": str(kubeconfig)}}}

    def configure(self, *authorizers):
        content = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration", "authorizers": authorizers}
        (self.folder / "new").write_text(json.dumps(content))
        return f"--authorization-config={(self.folder / 'new').replace(self.folder / 'authorization.json')}"

    def test_abac_alone(self):
        def observe(server):
            server.create(rbac("rolebindings"), binding("unused", "cluster-admin", "bob"))
            ann, bob = Client(server.port, "ann"), Client(server.port, "bob")
            rules = ann.create(f"{REVIEWS}/selfsubjectrulesreviews", {"spec": {"namespace": "default"}})["status"]
            statuses = [
                ann.status(core("configmaps")), ann.status(core("configmaps"), "POST", named("a")), ann.status(core("secrets")),
                bob.status(core("configmaps")), bob.status("/version"), bob.status("/healthz"),
            ]
            return statuses, rules["resourceRules"], rules["incomplete"]

        flags = self.abac(
            "ABAC",
            policy(user="ann", namespace="default", resource="configmaps", readonly=True),
            policy(user="*", apiGroup="authorization.k8s.io", resource="selfsubjectrulesreviews"),
        )
        listed = [{"verbs": ["get", "list", "watch"], "apiGroups": [""], "resources": ["configmaps"]}]
        self.assertEqual(self.compare(observe, *flags), ([200, 403, 403, 403, 403, 403], listed, False))

    def test_abac_beside_rbac(self):
        def observe(server):
            server.create(rbac("roles", "default"), named("writer", rules=[rule("create", "roles", "rbac.authorization.k8s.io")]))
            server.create(rbac("rolebindings", "default"), binding("writer", "writer", "ann", kind="Role"))
            ann = Client(server.port, "ann")
            until(lambda: ann.status(rbac("roles", "default"), "POST", named("empty")) == 201, "the binding")
            passed_on = ann.status(rbac("roles", "default"), "POST", named("reader", rules=[rule("get", "secrets")]))
            return ann.status(core("secrets")), passed_on

        flags = self.abac("Node,RBAC,ABAC", policy(user="ann", namespace="default", resource="secrets"))
        self.assertEqual(self.compare(observe, *flags), (200, 403))

    @unittest.skipUnless(os.environ.get("COMPARE"), "kube-apiserver is the oracle")
    def test_seeded_policies(self):
        draw = random.Random(int(os.environ.get("SEED", "1")))
        flags = self.abac("ABAC", *[random_policy(draw) for _ in range(20)])
        specs = [random_review(draw) for _ in range(600)]

        def observe(server):
            return [(spec, server.create(f"{REVIEWS}/subjectaccessreviews", {"spec": spec})["status"]) for spec in specs]

        self.assertEqual({status["allowed"] for _, status in self.compare(observe, *flags)}, {True, False})

    def test_public_paths_need_a_decision_for_an_impersonation(self):
        def observe(server):
            ann = Client(server.port, "ann")
            return [ann.call("GET", path, headers=headers)[0] for headers in ({}, {"Impersonate-User": "bob"}) for path in paths]

        paths = ["/version", "/healthz"]
        self.assertEqual(self.compare(observe, "--authorization-mode=RBAC"), [200, 200, 403, 403])

    def test_a_webhook_can_deny_public_paths(self):
        member = self.start_member(self.configure(self.webhook("deny"), ROLES))
        self.assertEqual([Client(member.port, "ann").status(path) for path in ("/version", "/readyz")], [403, 403])
        self.assertEqual(Client(member.port).status("/readyz"), 200)

    def test_selectors_that_a_webhook_gets(self):
        fields = [requirement("spec.nodeName", "In", "n"), requirement("metadata.name", "NotIn", "a")]
        labels = [requirement("tier", "In", "b", "a"), requirement("app", "Exists")]
        unknown = requirement("x", "Newer")

        def asked():
            attributes = [each for each in self.reviews if each["user"] == "ann"][-1]["resourceAttributes"]
            return [attributes[name]["requirements"] for name in ("fieldSelector", "labelSelector")]

        def observe(server):
            query = "fieldSelector=spec.nodeName=n,metadata.name!=a&labelSelector=tier%20in%20(b,a),app"
            Client(server.port, "ann").get(core(f"pods?{query}"))
            of_query = asked()
            attributes = {
                "verb": "list", "resource": "pods",
                "fieldSelector": {"requirements": [*fields, unknown]}, "labelSelector": {"requirements": [*labels, unknown]},
            }
            review = server.create(f"{REVIEWS}/subjectaccessreviews", {"spec": {"user": "ann", "resourceAttributes": attributes}})
            return of_query, asked(), review["status"]["evaluationError"]

        of_query, of_review, error = self.compare(observe, self.configure(self.webhook("allow")))
        self.assertEqual(of_query, [fields[::-1], [requirement("app", "Exists"), requirement("tier", "In", "a", "b")]])
        self.assertEqual(of_review, [fields, labels])
        self.assertEqual(error.count("partially ignored"), 2)

    def test_changes_of_the_configuration(self):
        member = self.start_member(self.configure(NODE, ROLES))
        ann = Client(member.port, "ann")

        def has_problem():
            return "authorization_not_applied" in json.dumps(member.get("/apis/keelson.dev/v1/health"))

        def metric(pattern):
            return re.findall(f"(?m)^apiserver_authorization_config_controller_{pattern}", str(member.get("/metrics")))

        self.assertEqual(ann.status(core("secrets")), 403)
        self.configure(NODE, ROLES, self.webhook("allow"))
        until(lambda: ann.status(core("secrets")) == 200, "the new webhook")

        for mistake, message in [([NODE, self.webhook("deny")], "needs a restart"), ([NODE, ROLES, {"type": "Webhok"}], "is Webhok")]:
            self.configure(*mistake)
            until(lambda message=message: message in member.process.log.read_text(), "the error in the log")
            self.assertTrue(has_problem())
            self.assertEqual(ann.status(core("secrets")), 200)

        with_webhook = metric(r"last_config_info(.*)")
        self.configure(ROLES, NODE)
        until(lambda: not has_problem(), "the end of the problem")
        self.assertEqual(ann.status(core("secrets")), 403)
        self.assertNotEqual(metric(r"last_config_info(.*)"), with_webhook)
        self.assertEqual(dict(metric(r'automatic_reloads_total.*status="(\w+)"\} (\d+)')), {"success": "2", "failure": "2"})


unittest.main()
