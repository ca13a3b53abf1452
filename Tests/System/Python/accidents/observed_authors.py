"""`kube observe-authors` at real kube-apiservers. It runs in a network namespace of its own. SEED and WRITES come from the environment."""

import json
import os
import random
import re
import signal
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import (
    MAPS,
    OPEN_MEMBER,
    PEERS,
    PROGRAMS,
    Case,
    Client,
    EnvtestFiles,
    Pair,
    encryption,
    kubeconfig,
    must_run,
    named,
    run,
    until,
)
from live_cluster import NAMESPACES, deployment, path

CHART = Path(__file__).parents[2] / "Charts/storefront"
WEBHOOK = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/keelson-authors"
USERS = ["ann", "bob", "cem", "dai"]
NAMES = [f"c{number}" for number in range(8)]
ROUND_WRITES = 2_000


class Node:
    """A member and its kube-apiserver, with a loopback of their own."""

    def __init__(self, case, number):
        self.case, self.name, self.address = case, f"m{number}", f"10.98.0.{10 + number}"
        holder = case.start("unshare", "--net", "sh", "-c", "echo ready; exec sleep 3600")
        holder.wait_until(holder.log.read_text)
        self.inside = ["nsenter", f"--target={holder.child.pid}", "--net"]
        must_run(
            "ip", "link", "add", self.name, "up", "master", "nodes", "type", "veth", "peer", "name", "eth0", "netns", str(holder.child.pid)
        )
        case.addCleanup(must_run, "ip", "link", "delete", self.name)
        must_run(*self.inside, "sh", "-c", f"ip link set lo up; ip link set eth0 up; ip address add {self.address}/24 dev eth0")
        self.pair = Pair(case.folder / self.name, case.etcd_ca, "serverAuth", hosts=f"IP:127.0.0.1,IP:{self.address}")
        self.peer = f"http://{self.address}:2380"

    def start_member(self, nodes, *flags):
        self.member = self.case.start(
            *self.inside, PROGRAMS / "keelson", f"--name={self.name}", f"--data-dir={self.case.folder / self.name}.data",
            "--unsafe-no-fsync", "--listen-client-urls=https://0.0.0.0:2379", f"--advertise-client-urls=https://{self.address}:2379",
            f"--cert-file={self.pair.certificate}", f"--key-file={self.pair.key}", "--client-cert-auth",
            f"--trusted-ca-file={self.case.etcd_ca.certificate}", f"--listen-peer-urls={self.peer}",
            f"--initial-advertise-peer-urls={self.peer}", "--election-timeout=3000",
            "--initial-cluster=" + ",".join(f"{node.name}={node.peer}" for node in nodes), *flags, environment=OPEN_MEMBER)

    def start_server(self, *flags, store="127.0.0.1"):
        case = self.case
        self.member.wait_until(lambda: "ready to serve client requests" in self.member.log.read_text())
        self.server = case.start(
            *self.inside, PEERS / "kubernetes/bin/kube-apiserver", *case.files.flags(6443, f"https://{store}:2379"),
            "--bind-address=0.0.0.0", f"--advertise-address={self.address}", "--endpoint-reconciler-type=none",
            f"--etcd-cafile={case.etcd_ca.certificate}", f"--etcd-certfile={case.root.certificate}", f"--etcd-keyfile={case.root.key}",
            "--etcd-compaction-interval=0", *flags)
        self.server.wait_until(lambda: self.client().status("/readyz") == 200, interval=0.5)

    def client(self, user="ann", token=""):
        client = Client(6443, token, None if token else self.case.pairs[user])
        client.host = self.address
        return client

    def observe(self, *words, code=0):
        result = run(*self.inside, PROGRAMS / "keelsonctl", "kube", "observe-authors", self.case.config("ann"), *words)
        self.case.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def control(self, *words):
        case = self.case
        return must_run(
            PROGRAMS / "keelsonctl", f"--endpoints=https://{self.address}:2379", f"--cacert={case.etcd_ca.certificate}",
            f"--cert={case.root.certificate}", f"--key={case.root.key}", "--command-timeout=80s", *words)

    def operations(self, *words):
        return json.loads(self.control("kube", "history", "--since=1h", "-o", "json", *words))["items"]

    def changes(self, *words):
        found = [change for operation in self.operations(*words) for change in operation["changes"] + operation["consequences"]]
        return sorted(found, key=lambda change: change["revision"])

    def calls(self):
        metrics = self.client().get("/metrics")
        return sum(map(int, re.findall(r'\napiserver_admission_webhook_request_total\{.*"authors.keelson.dev".*\} (\d+)', metrics)))


def observed_user(change):
    return change["author"]["user"] if change["author"]["manager"].startswith("observed") else None


class Writer:
    """One user's racing requests. Each result that only this request can have had goes into `made`."""

    def __init__(self, client, user, namespace, seed, generated):
        self.connection, self.user, self.random = client.connect(), user, random.Random(f"{seed} {user} {namespace}")
        self.maps, self.deployments = path("configmaps", namespace), path("deployments", namespace)
        # The names that the server has generated, for all writers.
        self.generated = generated
        # By revision, and for deletions by UID.
        self.made = {}
        self.uids = {}
        # A deletecollection also lists what another request has deleted.
        self.swept = set()

    def call(self, method, url, body=None):
        response = self.connection.call(method, url, body)
        assert response.status < 300 or response.status in (404, 409), response.content
        return response.content if response.status < 300 else None

    def note(self, result, former=None):
        if result and result["metadata"]["resourceVersion"] != former:
            self.made[int(result["metadata"]["resourceVersion"])] = self.user

    def run(self, count):
        actions = (
            [self.create] * 5 + [self.patch] * 3 + [self.replace] * 3 + [self.scale] * 2 + [self.delete] * 2 + [self.sweep, self.dry_run]
        )
        while len(self.made) < count:
            self.random.choice(actions)(f"{self.maps}/{self.random.choice(NAMES + self.generated[-3:])}")
        self.connection.close()
        return self

    def metadata(self):
        """A sweep deletes by name. If names returned, its answer would not say which object it has deleted."""
        if self.random.random() < 0.2:
            return {"generateName": "g-", "labels": {"maker": self.user}}
        return {"name": self.random.choice(NAMES)}

    def create(self, _):
        if created := self.call("POST", self.maps, {"metadata": self.metadata()}):
            self.note(created)
            if "generateName" in created["metadata"]:
                self.generated.append(created["metadata"]["name"])
            self.uids[int(created["metadata"]["resourceVersion"])] = created["metadata"]["uid"]

    def patch(self, url):
        self.note(self.call("PATCH", url, {"data": {"k": str(self.random.random())}}))

    def replace(self, url):
        """Others may write the same content."""
        if current := self.call("GET", url):
            self.note(self.call("PUT", url, current | {"data": {"k": self.random.choice("abc")}}), current["metadata"]["resourceVersion"])

    def scale(self, _):
        url = f"{self.deployments}/d{self.random.randrange(2)}/scale"
        current = self.call("GET", url)
        self.note(self.call("PUT", url, current | {"spec": {"replicas": self.random.randrange(6)}}), current["metadata"]["resourceVersion"])

    def delete(self, url):
        if status := self.call("DELETE", url):
            self.made[status["details"]["uid"]] = self.user

    def sweep(self, _):
        listed = self.call("DELETE", f"{self.maps}?labelSelector=maker%3D{self.user}")
        self.swept |= {item["metadata"]["uid"] for item in listed["items"] or []}

    def dry_run(self, url):
        self.call("DELETE", url + "?dryRun=All")
        self.call("PATCH", url + "?dryRun=All", {"data": {"k": self.random.choice("abc")}})


class Observed(Case):
    def setUp(self):
        super().setUp()
        self.assertNotEqual(os.readlink("/proc/self/ns/net"), os.readlink(f"/proc/{os.getppid()}/ns/net"))
        for command in "link set lo up", "link add nodes up type bridge", "address add 10.98.0.1/24 dev nodes":
            must_run("ip", *command.split())
        self.addCleanup(must_run, "ip", "link", "delete", "nodes")

        self.files, self.etcd_ca = EnvtestFiles(self.folder), Pair(self.folder / "etcd-ca")
        self.root = Pair(self.folder / "root", self.etcd_ca, "clientAuth")
        self.pairs = {user: Pair(self.folder / user, self.files.client_ca, "clientAuth", f"/O=system:masters/CN={user}") for user in USERS}
        self.pairs["manager"] = Pair(self.folder / "manager", self.files.client_ca, "clientAuth", "/CN=system:kube-controller-manager")
        self.ca = f"--cacert={self.etcd_ca.certificate}"

    def config(self, user):
        return f"--kubeconfig={kubeconfig(self.folder / f'{user}.conf', 6443, self.files.serving_ca.certificate, self.pairs[user])}"

    def start_nodes(self, count, *server_flags):
        nodes = [Node(self, number) for number in range(count)]
        for node in nodes:
            node.start_member(nodes)
        for node in nodes:
            node.start_server(*server_flags)
        return nodes

    def race(self, nodes):
        outcomes = Counter()
        total = int(os.environ["WRITES"])
        for start in range(0, total, ROUND_WRITES):
            outcomes += self.race_in(f"race-{start}", nodes, min(ROUND_WRITES, total - start))
        print(f"authors on {len(nodes)} of {sum(outcomes.values())} writes: {dict(outcomes)}")
        self.assertEqual(outcomes["wrong"], 0)
        self.assertGreaterEqual(outcomes["right"], 0.98 * sum(outcomes.values()))

    def race_in(self, namespace, nodes, count):
        admin = nodes[0].client()
        admin.create(NAMESPACES, named(namespace))
        first = max(
            int(admin.create(path("deployments", namespace), deployment(name))["metadata"]["resourceVersion"]) for name in ("d0", "d1")
        )
        seed, generated = os.environ["SEED"], []
        writers = [Writer(nodes[index % len(nodes)].client(user), user, namespace, seed, generated) for index, user in enumerate(USERS)]
        with ThreadPoolExecutor(len(writers)) as pool:
            list(pool.map(lambda writer: writer.run(count // len(writers)), writers))

        made = {uid: writer.user for writer in writers for uid in writer.swept} | {
            key: user for each in writers for key, user in each.made.items()
        }
        uids = {revision: uid for writer in writers for revision, uid in writer.uids.items()}
        histories = [
            [(change["revision"], change["action"], change["name"], observed_user(change)) for change in node.changes("-n", namespace)]
            for node in nodes
        ]
        self.assertEqual(histories, histories[:1] * len(nodes))

        outcomes, living = Counter(), {}
        for revision, action, name, user in (change for change in histories[0] if change[0] > first):
            if action == "created":
                living[name] = uids[revision]
            truth = made[living[name] if action == "deleted" else revision]
            outcomes["unknown" if user is None else "right" if user == truth else "wrong"] += 1
        self.assertGreaterEqual(sum(outcomes.values()), count)
        return outcomes


class OneMember(Observed):
    def test_racing_users(self):
        (node,) = self.start_nodes(1)
        self.assertIn("Authors are observed", node.observe(self.ca))
        self.race([node])

    def test_a_cluster_with_controllers(self):
        (node,) = self.start_nodes(1)
        admin = node.client()
        self.assertIn("needs --cacert", node.observe(code=128))
        self.assertIn("no certificate", node.observe(f"--cacert={self.etcd_ca.key}", code=1))
        self.assertIn("reaches no member", node.observe(f"--cacert={self.files.client_ca.certificate}", code=1))
        self.assertEqual(admin.status(WEBHOOK), 404)
        node.observe(self.ca, "--port=2399")
        node.observe(self.ca)
        self.assertEqual(re.findall(r"\S+:2399", must_run(*node.inside, "ss", "-Hltn")), ["127.0.0.1:2399"])

        self.check_silent_control_plane(node)
        self.check_helm(node)
        self.check_operator(node)
        self.check_namespace(node)

        node.observe("--off")
        until(lambda: ":2399" not in must_run(*node.inside, "ss", "-Hltn"), "the port to close")
        admin.create(MAPS, named("later"))
        self.assertIsNone(observed_user(node.changes("-n", "default")[-1]))

    def check_silent_control_plane(self, node):
        calls = node.calls()
        self.start(
            *node.inside, PEERS / "kubernetes/bin/kube-controller-manager", self.config("manager"), "--secure-port=0",
            "--use-service-account-credentials", "--leader-elect-lease-duration=90s", "--leader-elect-renew-deadline=60s",
            "--controllers=deployment,replicaset,namespace,garbagecollector,serviceaccount,endpoint,endpointslice")
        admin = node.client()
        admin.create(NAMESPACES, named("shop"))
        admin.create(path("deployments", "shop"), deployment("own"))
        admin.user()
        until(lambda: len(admin.get(path("pods", "shop"))["items"]) == 2, "the pods", interval=0.3)
        time.sleep(3)
        self.assertEqual(node.calls() - calls, 2)

    def check_helm(self, node):
        def helm(user, *words):
            folders = {f"HELM_{name}_HOME": str(self.folder / "helm") for name in ("CACHE", "CONFIG", "DATA")}
            return must_run(*node.inside, PEERS / "kubernetes/bin/helm", *words, "-n", "shop", self.config(user), environment=folders)

        helm("ann", "install", "web", CHART)
        node.client("cem").create(path("configmaps", "shop"), named("notes"))
        helm("bob", "uninstall", "web")
        node.client("cem").must("DELETE", path("configmaps", "shop") + "/notes")

        install, uninstall = node.operations("--release=web", "--people")
        self.assertEqual((install["author"]["user"], uninstall["author"]["user"], uninstall["observed"]), ("ann", "bob", True))
        self.assertEqual(uninstall["summary"], install["summary"].replace("install", "uninstall").replace("created", "deleted"))
        self.assertRegex(node.control("kube", "history", "-n", "shop", "--author=cem"), r"deleted configmaps/notes +cem \(observed\)")

        node.control("kube", "undo", "--since=1h", "--author=bob", "--yes")
        self.assertEqual(json.loads(helm("ann", "status", "web", "-o", "json"))["info"]["status"], "deployed")
        self.assertEqual(node.client().status(path("configmaps", "shop") + "/notes"), 404)

        # A stall takes the author from a part of a command.
        node.member.child.send_signal(signal.SIGSTOP)
        time.sleep(1.5)
        node.member.child.send_signal(signal.SIGCONT)
        records, record = path("secrets", "shop"), "sh.helm.release.v1.web.v9"
        start = node.client("dai").create(records, {"metadata": {"name": record, "labels": {"status": "pending-upgrade"}}})["metadata"][
            "resourceVersion"
        ]
        node.client("dai").must("PATCH", path("services", "shop") + "/web?fieldManager=helm", {"metadata": {"labels": {"part": "yes"}}})
        node.observe(self.ca)
        end = node.client("dai").must("PATCH", f"{records}/{record}", {"metadata": {"labels": {"status": "deployed"}}})["metadata"][
            "resourceVersion"
        ]
        for revision in int(start) - 1, int(end) - 1:
            with self.assertRaisesRegex(AssertionError, "only a part of a Helm command"):
                node.control("kube", "undo", f"--revision={revision}", "--author=dai", "--dry-run")

        # An earlier write without an author is no part of a later command.
        node.client("bob").must("PATCH", path("services", "shop") + "/web?fieldManager=helm", {"metadata": {"labels": {"later": "yes"}}})
        node.control("kube", "undo", f"--revision={start}", "--author=bob", "--dry-run")

    def check_namespace(self, node):
        """Its controller writes a status after the person's deletion."""
        admin, namespace = node.client(), f"{NAMESPACES}/team"
        admin.create(NAMESPACES, named("team"))
        revision = admin.create(path("configmaps", "team"), named("notes"))["metadata"]["resourceVersion"]
        admin.must("DELETE", namespace)
        until(lambda: admin.status(namespace) == 404, "the namespace to go", interval=0.3)

        node.control("kube", "undo", f"--revision={revision}", "--yes")
        self.assertEqual(admin.status(path("configmaps", "team") + "/notes"), 200)

    def check_operator(self, node):
        """The deletion of a person's object is no accident if a pod has made it."""
        admin = node.client()
        admin.create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", named(
            "operator", roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
            subjects=[{"kind": "ServiceAccount", "namespace": "shop", "name": "default"}]))
        own = admin.create(
            path("pods", "shop"), named("operator", spec={"serviceAccountName": "default", "containers": [{"name": "c", "image": "i"}]})
        )
        request = {"spec": {"boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": own["metadata"]["name"]}}}
        token = admin.create(path("serviceaccounts", "shop") + "/default/token", request)["status"]["token"]

        revision = admin.create(MAPS + "?fieldManager=kubectl-create", named("pruned"))["metadata"]["resourceVersion"]
        until(lambda: node.client(token=token).status(MAPS + "/pruned", "DELETE") == 200, "the binding")
        admin.create(MAPS, named("mistake"))
        self.assertEqual(node.changes("-n", "default")[-2]["author"]["manager"], "observed in operator")
        self.assertIn(
            "pruned in default look like a program's", node.control("kube", "undo", f"--revision={revision}", "-n", "default", "--yes")
        )
        self.assertEqual([admin.status(f"{MAPS}/{name}") for name in ("pruned", "mistake")], [404, 404])

    def test_of_encrypted_objects_only_plain_secrets_get_an_author(self):
        (node,) = self.start_nodes(1, encryption(self.folder / "keys", ["configmaps", "secrets"], "a", reads_plain=True))
        node.observe(self.ca)
        admin = node.client()
        admin.create(path("serviceaccounts", "kube-system"), named("ci"))
        admin.create("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", named(
            "ci", roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
            subjects=[{"kind": "ServiceAccount", "namespace": "kube-system", "name": "ci"}]))
        pipeline = node.client(token=admin.token_of("ci", "kube-system"))

        for resource, users in ("configmaps", [None, None]), ("secrets", ["bob", "cem"]):
            node.client("bob").create(path(resource, "default"), named("a"))
            for user, labels in ("dai", {}), ("cem", {"labels": {"a": "b"}}):
                node.client(user).must("PATCH", path(resource, "default") + "/a", {"metadata": labels})
            pipeline.must("DELETE", path(resource, "default") + "/a")
            self.assertEqual(
                [observed_user(change) for change in node.changes(resource, "-n", "default")],
                [*users, "system:serviceaccount:kube-system:ci"],
            )


class ThreeMembers(Observed):
    def test_each_hears_its_own_server(self):
        nodes = self.start_nodes(3)
        for node in nodes:
            node.observe(self.ca)
        self.race(nodes)

        # This kube-apiserver now needs its member only for the webhook.
        first = nodes[0]
        first.server.kill()
        first.start_server(store=nodes[1].address)
        self.assertIn("does not get kube-apiserver's writes", first.observe(self.ca, code=1))
        self.assertEqual(first.client().status(WEBHOOK), 200)

        first.member.child.send_signal(signal.SIGSTOP)
        self.addCleanup(first.member.child.send_signal, signal.SIGCONT)
        for number in range(8):
            first.client("bob").create(MAPS, named(f"frozen-{number}"))
        self.assertEqual([observed_user(change) for change in nodes[1].changes("configmaps", "-n", "default")], [None] * 8)


if __name__ == "__main__":
    unittest.main()
