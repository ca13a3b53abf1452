"""--authorization-config and --admission-control-config-file.

With COMPARE=1, a real kube-apiserver gets the same files and requests, and must behave the same.
"""

import json
import os
import socket
import unittest

from harness import PEERS, PORTS, PROGRAMS, Case, Client, EnvtestFiles, Member, named, request, run, until
from mock_server import MockServer
from support import binding, core, manifest, rbac, rule, write_kubeconfig

VERSION = "apiserver.config.k8s.io/v1"
POD_SECURITY = {
    "apiVersion": "pod-security.admission.config.k8s.io/v1",
    "kind": "PodSecurityConfiguration",
    "defaults": {"enforce": "baseline", "warn": "restricted", "warn-version": "v1.25"},
    "exemptions": {"usernames": ["bob"], "namespaces": ["exempt"], "runtimeClasses": ["sandbox"]},
}
# The name of a ConfigMap holds the responses of the webhooks `guard` and `second`. RBAC allows those that end with "bound".
DECISIONS = {
    "allow-deny": 404,
    "deny-allow": 403,
    "pass-allow": 404,
    "pass-deny-bound": 403,
    "pass-pass": 403,
    "pass-pass-bound": 404,
    "fail-allow-bound": 500,
    "pass-fail-bound": 404,
    "pass-fail": 500,
    # The conditions of `guard` exclude the first of these, and fail for the second.
    "deny-allow-unmatched": 404,
    "allow-allow-error": 500,
    # The webhook `silent` comes first for this one, and never responds.
    "allow-allow-late": 500,
}
CONDITIONS = [
    "request.resourceAttributes.name.endsWith('-error') ? request.extra['missing'] == [] : true",
    "has(request.resourceAttributes) && request.resourceAttributes.namespace == 'default'",
    "request.resourceAttributes.resource == 'configmaps' && request.resourceAttributes.subresource == ''",
    "!request.resourceAttributes.name.endsWith('-unmatched') && 'system:authenticated' in request.groups",
    "!request.resourceAttributes.?labelSelector.requirements.orValue([]).exists(each, each.key == 'open')",
]


def pod(name, **spec):
    return named(name, spec={"containers": [{"name": "c", "image": "i"}], **spec})


def namespace(name, **labels):
    return {"metadata": {"name": name, "labels": {f"pod-security.kubernetes.io/{mode}": level for mode, level in labels.items()}}}


class Hardening(Case):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.mock, self.reviews = MockServer(self, self.respond), []

    def respond(self, path, _headers, body):
        name = body["spec"]["resourceAttributes"].get("name", "deny-allow")
        self.reviews.append((path, name, body["apiVersion"]))
        word = name.split("-")[path == "/second"]
        status = {"allowed": word == "allow", "denied": word == "deny"}
        return 400 if word == "fail" else 200, {"apiVersion": body["apiVersion"], "kind": body["kind"], "status": status}

    def write(self, name, content):
        (self.folder / name).write_text(json.dumps(content))
        return self.folder / name

    def webhook(self, name, conditions=(), url="", **fields):
        kubeconfig = write_kubeconfig(self.folder, url or f"{self.mock.url}/{name}", self.mock.ca, "member")
        usual = {
            "timeout": "30s",
            "subjectAccessReviewVersion": "v1",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "failurePolicy": "Deny",
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": str(kubeconfig)},
            "matchConditions": [{"expression": each} for each in conditions],
        }
        return {"type": "Webhook", "name": name, "webhook": usual | fields}

    def authorization(self, *authorizers):
        content = {"apiVersion": VERSION, "kind": "AuthorizationConfiguration", "authorizers": authorizers}
        return f"--authorization-config={self.write('authorization.json', content)}"

    def admission(self, *plugins):
        content = {"apiVersion": VERSION, "kind": "AdmissionConfiguration", "plugins": plugins}
        return f"--admission-control-config-file={self.write('admission.json', content)}"

    def observe_decisions(self, server):
        names = " ".join(name for name in DECISIONS if name.endswith("bound"))
        server.create(rbac("roles"), named("bound", rules=[rule("get", "configmaps", names=names), rule("create", "pods")]))
        server.create(rbac("rolebindings"), binding("bound", "bound", "ann", "bob"))
        ann = Client(server.port, "ann")
        until(lambda: ann.status(core("configmaps/pass-pass-bound")) == 404, "the binding")
        self.reviews.clear()

        self.assertEqual({name: ann.status(core(f"configmaps/{name}")) for name in DECISIONS}, DECISIONS)
        self.assertEqual([ann.status(core(f"configmaps?labelSelector={label}")) for label in ("open", "other")], [200, 403])
        self.assertEqual([ann.status(path) for path in ("/version", "/metrics")], [200, 403])
        first = list(self.reviews)
        self.reviews.clear()
        # Only the approvals of `second` are not cached.
        self.assertEqual([ann.status(core(f"configmaps/{name}")) for name in ("allow-deny", "pass-allow", "pass-pass")], [404, 404, 403])
        self.assertEqual(self.reviews, [("/second", "pass-allow", "authorization.k8s.io/v1beta1")])
        return first

    def observe_pods(self, server):
        def create(path, body, user=None):
            response = request(server.url, "POST", path, body, None, user or server.token, Client(server.port).tls if user else server.tls)
            return response[0], response[2].get("Warning"), response[1].get("message")

        server.create("/apis/node.k8s.io/v1/runtimeclasses", named("sandbox", handler="sandbox"))
        results = [
            create("/api/v1/namespaces", each)
            for each in [namespace("plain"), namespace("open", enforce="privileged"), namespace("exempt", enforce="restricted")]
        ]
        self.assertIn("is exempt from Pod Security", results[2][1])
        for place, body, user, status, warns in [
            ("plain", pod("usual"), "ann", 201, True),
            ("plain", pod("host", hostPID=True), "ann", 403, False),
            ("plain", pod("host", hostPID=True), None, 403, False),
            ("plain", pod("by-user", hostPID=True), "bob", 201, False),
            ("plain", pod("by-class", hostPID=True, runtimeClassName="sandbox"), "ann", 201, False),
            ("open", pod("by-label", hostPID=True), "ann", 201, True),
            ("exempt", pod("by-namespace", hostPID=True), "ann", 201, False),
        ]:
            results.append(create(core("pods", place), body, user))
            self.assertEqual((results[-1][0], bool(results[-1][1])), (status, warns), results[-1])
        return results

    def test_decisions_and_pods(self):
        self.write("pod-security.json", POD_SECURITY)
        (self.folder / "tokens").write_text("ann,ann,1\nbob,bob,2\n")
        second = self.webhook(
            "second",
            ["has(request.resourceAttributes) && request.resourceAttributes.resource == 'configmaps' && request.user == 'ann'"],
            failurePolicy="NoOpinion",
            subjectAccessReviewVersion="v1beta1",
            cacheAuthorizedRequests=False,
            unauthorizedTTL="10m",
        )
        guard = self.webhook("guard", CONDITIONS, unauthorizedTTL="10m")
        listener = self.enterContext(socket.create_server(("127.0.0.1", next(PORTS))))
        silent = self.webhook(
            "silent",
            ["request.?resourceAttributes.name.orValue('').endsWith('-late')"],
            f"https://127.0.0.1:{listener.getsockname()[1]}",
            timeout="200ms",
        )
        flags = [
            self.authorization({"type": "Node", "name": "node"}, silent, guard, second, {"type": "RBAC", "name": "rbac"}),
            self.admission({"name": "PodSecurity", "path": "pod-security.json"}),
            f"--token-auth-file={self.folder / 'tokens'}",
            "--disable-admission-plugins=ServiceAccount",
        ]
        member = Member(self, *flags).start()
        ours = self.observe_decisions(member), self.observe_pods(member)
        status, refusal = member.call("POST", "/apis/keelson.dev/v1/apply?namespace=plain", manifest("Pod", pod("applied", hostPID=True)))
        self.assertGreaterEqual(status, 400)
        self.assertIn("violates PodSecurity", json.dumps(refusal))
        if not os.environ.get("COMPARE"):
            return

        member.process.stop()
        files = EnvtestFiles(self.folder)
        peer, (_, etcd) = files.client(next(PORTS)), self.start_etcd(PEERS / "bin/etcd")
        usual = [flag for flag in files.flags(peer.port, etcd) if "authorization-mode" not in flag]
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *usual, *flags, "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"
        )
        process.wait_until(lambda: peer.status("/readyz") == 200 and peer.status("/api/v1/namespaces/default") == 200, 0.5)
        self.assertEqual(ours, (self.observe_decisions(peer), self.observe_pods(peer)))

    def assert_refused(self, message, *flags):
        result = run(PROGRAMS / "keelson", *Member(self).flags, *flags)
        self.assertNotEqual(result.returncode, 0)
        self.assertIn(message, result.stderr)

    def test_mistakes_stop_the_start(self):
        roles = {"type": "RBAC", "name": "rbac"}
        for authorizers, message in [
            ([], "authorizers is required"),
            ([roles, roles], "authorizers[1].name is a duplicate"),
            ([{"type": "ABAC", "name": "abac"}], "supported: Node, RBAC, Webhook"),
            ([self.webhook("a", timeout="31s")], "at most 30s"),
            ([self.webhook("a", failurePolicy="deny")], "failurePolicy is deny"),
            ([self.webhook("a", matchCondition=[])], "matchCondition is not a supported field"),
            ([self.webhook("a", ["request.usr == ''"])], "does not compile"),
            ([self.webhook("a", ["request.user"])], "must evaluate to bool"),
            ([self.webhook("a", connectionInfo={"type": "InClusterConfig"})], "supported: KubeConfigFile"),
        ]:
            self.assert_refused(message, self.authorization(*authorizers))
        self.assert_refused("cannot be combined", self.authorization(roles), "--authorization-mode=RBAC")

        for change, message in [
            ({"defaults": {"enforce": "strict"}}, "defaults.enforce must be"),
            ({"defaults": {"enforce-version": "1.30"}}, "defaults.enforce-version must be"),
            ({"exemptions": {"users": ["a"]}}, "exemptions.users is not a supported field"),
            ({"exemptions": {"namespaces": ["kube-*"]}}, "is no valid name"),
        ]:
            self.assert_refused(message, self.admission({"name": "PodSecurity", "configuration": POD_SECURITY | change}))
        self.assert_refused("supported: PodSecurity", self.admission({"name": "ImagePolicyWebhook", "path": "limits.yaml"}))
        self.assert_refused("missing.yaml", self.admission({"name": "PodSecurity", "path": "missing.yaml"}))


unittest.main()
