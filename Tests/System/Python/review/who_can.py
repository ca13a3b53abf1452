"""For random roles, bindings, pods and etcd permissions, who-can lists exactly those whose real requests succeed."""

import base64
import collections
import os
import random
import unittest

from harness import Case, named, pod
from support import Cluster, binding, core, rbac, rule

RANDOM = random.Random(int(os.environ.get("SEED", "1")))
NAMESPACES, NAMES, RESOURCES = ["a", "ab"], ["x", "xy"], ["secrets", "configmaps", "services"]
METHODS = {"get": "GET", "list": "GET", "create": "POST", "patch": "PATCH", "delete": "DELETE"}
USERS = {
    "ann": ["red"],
    "bob": ["red", "blue"],
    "red": [],
    "boss": ["system:masters"],
    "system:node:n1": ["system:nodes"],
    "system:node:n2": ["system:nodes"],
}
SUBJECTS = ["ann", "bob", "red", "group/red", "group/blue", "sa/a/robot", "sa/ab/robot", "group/system:serviceaccounts:a"]
ETCD_USERS = ["e0", "e1", "e2"]


def some(words, most=2):
    return " ".join(RANDOM.sample(words, RANDOM.randint(1, most)))


def key_of(resource, namespace, name):
    return f"/registry/{'services/specs' if resource == 'services' else resource}/" + (f"{namespace}/{name}" if namespace else "")


def key_range(key, end=""):
    end = end or (key[:-1] + "0" if key.endswith("/") else "")
    return {"key": base64.b64encode(key.encode()).decode(), "range_end": base64.b64encode(end.encode()).decode()}


def random_key():
    return key_of(RANDOM.choice(RESOURCES), RANDOM.choice([*NAMESPACES, ""]), RANDOM.choice([*NAMES, ""]))


class WhoCan(Case):
    def etcd(self, token, path, **body):
        status, content, _ = self.cluster.etcd(f"/v3/{path}", body, {"Authorization": token} if token else {})
        self.assertIn(status, (200, 403) if path.startswith("kv/") else (200,), content)
        return content if status == 200 else None

    def log_in(self, name):
        return self.etcd("", "auth/authenticate", name=name, password="secret")["token"]

    def setUp(self):
        super().setUp()
        cluster = self.cluster = Cluster(self, users=USERS)
        cluster.enable_etcd_authentication()
        # Each client, with the rows of the report that stand for it.
        self.clients = {
            name: (
                cluster.client(name),
                {("User", name), ("Node", name.removeprefix("system:node:")), *(("Group", each) for each in groups)},
            )
            for name, groups in USERS.items()
        }
        for namespace in NAMESPACES:
            cluster.create("/api/v1/namespaces", named(namespace))
            cluster.create(core("serviceaccounts", namespace), named("robot"))
            rows = {("ServiceAccount", f"{namespace}/robot"), ("Group", f"system:serviceaccounts:{namespace}")}
            self.clients[f"{namespace}/robot"] = cluster.client(cluster.token_of("robot", namespace)), rows
            for name in NAMES:
                for resource in RESOURCES:
                    cluster.create(core(resource, namespace), self.body(resource, name))
        for name in ETCD_USERS:
            self.etcd(self.log_in("root"), "auth/user/add", name=name, password="secret")

    @staticmethod
    def body(resource, name):
        return named(name, spec={"clusterIP": "None"}) if resource == "services" else named(name)

    def random_objects(self):
        for namespace in ["", *NAMESPACES]:
            for name in ["r0", "r1", "r2"]:
                yield (
                    rbac("roles", namespace),
                    named(
                        name,
                        rules=[
                            rule(
                                some([*METHODS, "*"], 3),
                                some([*RESOURCES, "*", "*/status", "services/status"]),
                                RANDOM.choice(["", "", "*", "apps"]),
                                RANDOM.choice(["", "", *NAMES]),
                            )
                            for _ in range(3)
                        ],
                    ),
                )
                kind = RANDOM.choice(["Role", "ClusterRole"]) if namespace else "ClusterRole"
                yield rbac("rolebindings", namespace), binding(name, f"r{RANDOM.randrange(4)}", *some(SUBJECTS).split(), kind=kind)
        for namespace in NAMESPACES:
            for node in ["n1", "n2"]:
                body = pod(node, envFrom=[{source: {"name": RANDOM.choice(NAMES)}} for source in ["secretRef", "configMapRef"]])
                body["spec"] |= {"nodeName": node, "serviceAccountName": "robot"}
                yield core("pods", namespace), body

    def grant_random_keys(self, root):
        for name in ETCD_USERS:
            self.etcd(root, "auth/role/add", name=name)
            for _ in range(3):
                keys = key_range(*sorted({random_key() for _ in range(RANDOM.randint(1, 2))}))
                self.etcd(root, "auth/role/grant", name=name, perm={"permType": RANDOM.choice(["READ", "WRITE", "READWRITE"]), **keys})
            for user in some(ETCD_USERS).split():
                self.etcd(root, "auth/user/grant", user=user, role=name)

    def compare(self, tokens):
        verb, resource = RANDOM.choice([*METHODS, "get"]), RANDOM.choice(RESOURCES)
        namespace = RANDOM.choice(NAMESPACES + [""] * (verb == "list"))
        name = {"list": "", "create": "new"}.get(verb, RANDOM.choice(NAMES))
        is_status = resource == "services" and verb in ("get", "patch") and RANDOM.random() < 0.5
        words = [verb, f"{resource}/{name}".rstrip("/"), f"--namespace={namespace}" if namespace else "-A"] + [
            "--subresource=status"
        ] * is_status
        # With -A, the report also has those who may list only one namespace.
        items = [item for item in self.cluster.report("who-can", *words)["items"] if namespace or not item["via"].startswith("RoleBinding")]
        rows = {(item["kind"], item["name"]) for item in items}

        path = core(resource, namespace) if namespace else f"/api/v1/{resource}"
        path += f"/{name}" * (name in NAMES) + "/status" * is_status + "?dryRun=All"
        body = {"create": self.body(resource, name), "patch": {}}.get(verb)
        for user, (client, own) in self.clients.items():
            status = client.status(path, METHODS[verb], body)
            self.assertIn(status, (200, 201) if own & rows else (403,), f"{user}: {words}: {rows}")
            yield "node" if "node" in user else "master" if user == "boss" else "rbac", status < 300

        # Both branches of a transaction are authorized, and only the empty one runs.
        operation = {"get": "request_range", "list": "request_range", "delete": "request_delete_range"}.get(verb, "request_put")
        keys = {field: text for field, text in key_range(key_of(resource, namespace, name)).items() if text}
        for user, token in tokens.items():
            succeeds = self.etcd(token, "kv/txn", failure=[{operation: keys}]) is not None
            self.assertEqual(("EtcdUser", user) in rows, succeeds, f"{user}: {words}")
            yield "root" if user == "root" else "etcd", succeeds

    def test_matches_real_requests(self):
        outcomes = collections.Counter()
        for _ in range(int(os.environ.get("ROUNDS", "2"))):
            paths = [f"{path}/{self.cluster.create(path, body)['metadata']['name']}" for path, body in self.random_objects()]
            self.grant_random_keys(self.log_in("root"))
            tokens = {name: self.log_in(name) for name in ["root", *ETCD_USERS]}
            for _ in range(10):
                outcomes.update(self.compare(tokens))
            for path in paths:
                self.cluster.must("DELETE", path + "?gracePeriodSeconds=0")
            for name in ETCD_USERS:
                self.etcd(tokens["root"], "auth/role/delete", role=name)
        print(dict(outcomes))
        for source in ["rbac", "node", "etcd"]:
            self.assertTrue(outcomes[source, True] and outcomes[source, False], outcomes)


unittest.main()
