"""Each kind of path that check-access reports is carried out, on this test's own member.

A mock plays the kubelet: it requests a pod's token with the node's credentials, and returns it as the output of any command.
"""

import base64
import json
import unittest

from harness import Case, Client, Pair, must_run, named, pod, until
from http_client import Connection
from mock_server import MockServer
from support import GROUP, Cluster, binding, core, manifest, rbac, rule

CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
SIGNER = "kubernetes.io/kube-apiserver-client"
CSR_RULES = [
    rule("create get", "certificatesigningrequests", "certificates.k8s.io"),
    rule("update", "certificatesigningrequests/approval", "certificates.k8s.io"),
    rule("approve", "signers", "certificates.k8s.io", SIGNER),
]
# For each user: the namespace and the rules of the role, and the steps that must be reported.
CASES = {
    "binder": ("", [rule("create", "clusterrolebindings", GROUP), rule("bind", "clusterroles", GROUP, "cluster-admin")], "bind"),
    "escalator": ("", [rule("escalate patch", "clusterroles", GROUP, "escalator")], "escalate"),
    "impersonator": ("", [rule("impersonate", "users", names="x"), rule("impersonate", "groups")], "impersonate admin"),
    "minter": ("ops", [rule("create", "serviceaccounts/token", names="strong")], "token admin"),
    "approver": ("", CSR_RULES, "csr admin"),
    "reader": ("ops", [rule("get", "secrets", names="strong")], "secret admin"),
    "writer": ("ops", [rule("create get", "secrets")], "secret admin"),
    "runner": ("ops", [rule("create", "pods")], "pod admin"),
    "debugger": ("ops", [rule("create", "pods/exec")], "exec admin"),
    "prober": ("", [rule("create", "nodes/proxy")], "node-proxy admin"),
    "tenant": ("ops", [rule("create", "rolebindings", GROUP), rule("bind", "clusterroles", GROUP)], "bind impersonate admin"),
    "indirect": ("", [rule("impersonate", "users", names="minter")], "impersonate token admin"),
    "breaker": ("default", [rule("create", "pods")], "escape node admin"),
    # These lack one part of a path.
    "no-bind": ("", [rule("create", "clusterrolebindings", GROUP), rule("bind", "clusterroles", GROUP, "view")], ""),
    "no-role": ("", [rule("escalate patch", "clusterroles", GROUP, "view")], ""),
    "no-user": ("", [rule("impersonate", "groups")], ""),
    "no-signer": ("", CSR_RULES[:2], ""),
    "elsewhere": ("confined", [rule("create get", "pods secrets serviceaccounts/token pods/exec")], ""),
}
TOKEN = core("serviceaccounts/strong/token", "ops")


def is_admin(client, headers=None):
    """Only a holder of all rights may hand them on, and read Secrets too."""
    role = named("proof", rules=[rule("*", "*", "*")])
    return (
        client.call("POST", rbac("roles") + "?dryRun=All", role, headers)[0] == 201
        and client.call("GET", "/api/v1/secrets", None, headers)[0] == 200
    )


def token_secret(name):
    return {
        "type": "kubernetes.io/service-account-token",
        "metadata": {"name": name, "annotations": {"kubernetes.io/service-account.name": "strong"}},
    }


def strong_pod(name):
    return named(name, spec=pod(name)["spec"] | {"serviceAccountName": "strong", "nodeName": "n"})


class Escalation(Case):
    maxDiff = None

    def mounted_token(self, name):
        kubelet = self.cluster.client("system:node:n")
        bound = {"apiVersion": "v1", "kind": "Pod", "name": name, "uid": kubelet.get(core(f"pods/{name}", "ops"))["metadata"]["uid"]}
        return kubelet.create(TOKEN, {"spec": {"boundObjectRef": bound}})["status"]["token"]

    def prepare(self):
        cluster = self.cluster
        kubelet = MockServer(self, lambda path, *_: (200, self.mounted_token(path.split("/")[3])))
        cluster.create(
            "/api/v1/nodes",
            named(
                "n",
                status={
                    "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
                    "daemonEndpoints": {"kubeletEndpoint": {"Port": kubelet.server_port}},
                },
            ),
        )
        cluster.create("/api/v1/namespaces", named("ops"))
        cluster.create(
            "/api/v1/namespaces", {"metadata": {"name": "confined", "labels": {"pod-security.kubernetes.io/enforce": "baseline"}}}
        )
        cluster.create(core("serviceaccounts", "ops"), named("strong"))
        cluster.create(rbac("rolebindings"), binding("strong", "cluster-admin", "sa/ops/strong"))
        cluster.create(core("secrets", "ops"), token_secret("strong"))
        cluster.create(core("pods", "ops"), strong_pod("resident"))
        for user, (namespace, rules, _) in CASES.items():
            cluster.grant(user, *rules, namespace=namespace, name=user)
        cluster.ctl("user", "add", "raw:secret")
        cluster.ctl("role", "add", "raw")
        cluster.ctl("role", "grant-permission", "raw", "write", "/registry/", "--prefix")
        cluster.ctl("user", "grant-role", "raw", "raw")
        cluster.enable_etcd_authentication()

    def certificate(self, client):
        pair = Pair(self.folder / "requested")
        request = must_run("openssl", "req", "-new", "-key", pair.key, "-subj", "/CN=system:serviceaccount:ops:strong")
        csr = client.create(
            CSRS, named("c", spec={"signerName": SIGNER, "usages": ["client auth"], "request": base64.b64encode(request.encode()).decode()})
        )
        client.must("PUT", f"{CSRS}/c/approval", csr | {"status": {"conditions": [{"type": "Approved", "status": "True"}]}})
        pair.certificate.write_bytes(
            base64.b64decode(until(lambda: client.get(f"{CSRS}/c")["status"].get("certificate"), "the certificate"))
        )
        return pair

    def tokens(self, user):
        """Yields the tokens of the strong account that users obtain."""

        def read(client, name):
            token = until(lambda: client.get(core(f"secrets/{name}", "ops")).get("data", {}).get("token"), "the token")
            return base64.b64decode(token).decode()

        yield user("minter").token_of("strong", "ops")
        yield user("indirect").call("POST", TOKEN, {}, {"Impersonate-User": "minter"})[1]["status"]["token"]
        yield read(user("reader"), "strong")
        user("writer").create(core("secrets", "ops"), token_secret("mine"))
        yield read(user("writer"), "mine")
        user("tenant").create(rbac("rolebindings", "ops"), binding("mine", "cluster-admin", "tenant"))
        yield user("tenant").token_of("strong", "ops")
        self.assertIn("serviceAccountToken", json.dumps(user("runner").create(core("pods", "ops"), strong_pod("mine"))["spec"]["volumes"]))
        yield self.mounted_token("mine")
        privileged = pod("mine", securityContext={"privileged": True})
        self.assertEqual(user("elsewhere").status(core("pods", "confined"), "POST", privileged), 403)
        user("breaker").create(core("pods"), privileged)
        yield self.mounted_token("resident")
        yield user("prober").must("POST", "/api/v1/nodes/n/proxy/run/ops/resident/c?cmd=cat")
        yield self.output_of_exec("debugger")

    def output_of_exec(self, token):
        connection = Connection(self.cluster.url, token, self.cluster.tls)
        self.addCleanup(connection.close)
        headers = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
        response = connection.stream("POST", core("pods/resident/exec?command=cat&stdout=true", "ops"), headers=headers)
        self.assertEqual(response.status, 101)
        return json.loads(response.fp.readline())

    def test_reported_paths_work(self):
        users = dict.fromkeys([*CASES, "raw"]) | {"system:node:n": ["system:nodes"]}
        cluster = self.cluster = Cluster(self, "--proxy-allow-loopback", "--job-objects", users=users)
        until(lambda: cluster.status(rbac("roles/keelson:backup-admin")) == 200, "the roles for backups")
        self.assertEqual(cluster.ctl("kube", "check-access"), "No findings.\n")

        self.prepare()
        found = {item["subject"]: " ".join(step["technique"] for step in item["chain"]) for item in cluster.report("check-access")["items"]}
        self.assertEqual(found, {f"User {name}": steps for name, (_, _, steps) in CASES.items() if steps} | {"EtcdUser raw": "etcd"})
        user = cluster.client
        self.assertEqual([name for name in users if is_admin(user(name))], [])

        for number, token in enumerate(self.tokens(user)):
            self.assertTrue(is_admin(user(token)), (number, token))
        self.assertTrue(is_admin(user("impersonator"), {"Impersonate-User": "x", "Impersonate-Group": "system:masters"}))
        self.assertTrue(is_admin(user("tenant"), {"Impersonate-User": "system:serviceaccount:ops:strong"}))
        self.assertTrue(is_admin(Client(cluster.port, pair=self.certificate(user("approver")))))
        user("binder").create(rbac("rolebindings"), binding("mine", "cluster-admin", "binder"))
        self.assertTrue(is_admin(user("binder")))
        user("escalator").must("PATCH", rbac("roles/escalator"), {"rules": [rule("*", "*", "*")]})
        self.assertTrue(is_admin(user("escalator")))

        # The certificate's record outlives its CSR.
        cluster.must("DELETE", f"{CSRS}/c")
        self.assertEqual([(item["origin"], item["status"]) for item in cluster.report("users")["items"]], [("CSR", "valid")])

        cluster.environment["KEELSONCTL_USER"] = "raw:secret"
        cluster.ctl(
            "put", "/registry/clusterrolebindings/raw", json.dumps(manifest("ClusterRoleBinding", binding("raw", "cluster-admin", "raw")))
        )
        until(lambda: is_admin(user("raw")), "the binding")


unittest.main()
