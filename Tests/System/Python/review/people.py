"""`kube history --people` shows what people and their tools did, from every source."""

import json
import re
import unittest

from harness import PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, encryption, kubeconfig, must_run, named, pod, run, until
from support import Cluster, archive_and_compact, core, manifest, next_second, rfc3339

KEELSONCTL = PROGRAMS / "keelsonctl"
MANAGER = "kube-controller-manager"
# The garbage collector leaves an object alone if it does not know the kind of its owner.
OWNED = {"ownerReferences": [{"apiVersion": "example.test/v1", "kind": "Fleet", "name": "web", "uid": "1", "controller": True}]}


def history(*words):
    """Returns the change and the object of each row, and the notes."""
    result = run(KEELSONCTL, "kube", "history", "--command-timeout=60s", "-o", "table", *words)
    assert result.returncode == 0, result.stderr
    rows = [re.split(r" {3,}", line) for line in result.stdout.splitlines()[1:]]
    return [f"{row[2]} {row[4]}" for row in rows], result.stderr


def write_as_api_server(endpoint, between=lambda: None):
    """Stores what kube-apiserver would for Helm, kubectl and controllers. Returns people's changes, and the number of the others."""
    stored = {}

    def put(name, manager, subresource=None, metadata=None, **fields):
        old = stored.get(name, manifest("Pod", {"metadata": {"name": name, "namespace": "shop", "uid": name, "managedFields": []}}))
        entry = {"manager": manager, "operation": "Update"} | ({"subresource": subresource} if subresource else {})
        entries = old["metadata"]["managedFields"]
        stored[name] = old | fields | {"metadata": old["metadata"] | (metadata or {}) | {"managedFields": [*entries, entry]}}
        must_run(KEELSONCTL, endpoint, "put", f"/registry/pods/shop/{name}", json.dumps(stored[name]))

    put("tool", "helm")
    put("web-1", MANAGER, metadata=OWNED)
    put("web-2", MANAGER, metadata=OWNED)
    between()
    put("tool", "kubelet", "status", status={"phase": "Running"})
    put("web-1", "kubelet", "status", status={"phase": "Running"})
    put("web-1", "kubectl-label", metadata={"labels": {"debug": "yes"}})
    put("tool", "helm", metadata={"deletionTimestamp": "2026-01-31T12:00:00Z"})
    for name in "tool", "web-2":
        must_run(KEELSONCTL, endpoint, "del", f"/registry/pods/shop/{name}")
    return ["created pods/tool", "modified pods/web-1", "deleted pods/tool"], 6


class Sources(Case):
    def start_cluster(self, *flags):
        (self.folder / "target").mkdir()
        url = f"file://{self.folder}/target"
        self.cluster = Cluster(self, f"--backup-target={url}", "--backup-upload-interval=20ms", "--backup-drill=false", *flags)
        self.api, self.etcd = f"--kubeconfig={self.cluster.kubeconfig}", f"--endpoints={self.cluster.endpoint}"
        self.target = f"--backup-target={url}"
        until(lambda: list(self.folder.glob("target/*/*/*.json")), "a full backup")

    def sources(self):
        """Yields the flag of each source. The last two read the backups, because the store is compacted by then."""
        yield from [self.api, self.etcd]
        archive_and_compact([self.cluster])
        yield from [self.api, self.target]

    def test_with_authors_in_a_period(self):
        self.start_cluster(encryption(self.folder / "keys", ["secrets"], "a"))

        def write(agent, method, path, body=None):
            status, content = self.cluster.call(method, core(path), body, {"User-Agent": f"{agent}/v1"})
            self.assertLess(status, 300, content)

        until(lambda: self.cluster.status(core("serviceaccounts/default")) == 200, "the default account")
        until(lambda: self.cluster.status(core("configmaps/kube-root-ca.crt")) == 200, "the CA's ConfigMap")
        write("kubectl", "POST", "configmaps", named("before"))
        since = next_second()
        write("helm", "POST", "secrets", named("release"))
        write("helm", "POST", "configmaps", {"metadata": {"name": "held", "finalizers": ["example.test/hold"]}})
        for number in range(5):
            write(MANAGER, "POST", "pods", pod(f"web-{number}"))
        write("helm", "DELETE", "configmaps/held")
        write(MANAGER, "PUT", "configmaps/held", self.cluster.get(core("configmaps/held")) | {"metadata": {"name": "held"}})
        write("helm", "DELETE", "secrets/release")
        end = next_second()
        write("kubectl", "DELETE", "configmaps/before")

        period = ["-n", "default", f"--since={rfc3339(since)}", f"--until={rfc3339(end)}"]
        expected = ["created secrets/release", "created configmaps/held", "deleted configmaps/held", "deleted secrets/release"]
        for source in self.sources():
            self.assertEqual(history("--people", *period, source), (expected, "6 changes by controllers left out\n"), source)
            rows, notes = history(*period, source)
            self.assertEqual(len(rows), 10, source)
            self.assertIn("modified configmaps/held", rows)
            self.assertEqual(notes, "Note: controllers made 6 of these 10 changes; --people leaves them out\n", source)
            self.assertEqual(history("secrets", *period, source)[1], "", source)

        versions, _ = history("configmap/before", period[-1], self.target)
        self.assertEqual([row.split()[0] for row in versions], ["created"])
        for words in [("--people", "configmap/before"), ("--since=1m", "--until=2m")]:
            self.assertEqual(self.cluster.attempt("kube", "history", *words).returncode, 128, words)
        self.assertEqual(self.cluster.status("/apis/keelson.dev/v1/history?controllers=hide"), 400)

    def test_behind_kube_apiserver(self):
        self.start_cluster()
        self.cluster.create("/api/v1/namespaces", named("shop"))
        starts = []
        expected, others = write_as_api_server(self.etcd, lambda: starts.append(rfc3339(next_second())))
        for source in self.sources():
            # The states that tell who has deleted an object are older than the period.
            found = history("pods", "--people", f"--since={starts[0]}", source)
            self.assertEqual(found, (expected[1:], f"{others - 2} changes by controllers left out\n"), source)

        rows, notes = history("pods", "--people", "--since=1h", self.api)
        self.assertEqual(rows, expected)
        self.assertIn(f"{others} changes", notes)

    def test_etcd(self):
        etcd = f"--endpoints={self.start_etcd(PEERS / 'bin/etcd')[1]}"
        expected, others = write_as_api_server(etcd)
        self.assertEqual(history("--people", etcd), (expected, f"{others} changes by controllers left out\n"))

    def test_period_before_the_history(self):
        cluster = Cluster(self)
        revision = cluster.create(core("configmaps"), named("old"))["metadata"]["resourceVersion"]
        cluster.ctl("compaction", revision)
        for source in f"--kubeconfig={cluster.kubeconfig}", f"--endpoints={cluster.endpoint}":
            self.assertRegex(history("--since=1h", source)[1], rf"begins at revision {revision}\b.*because a client has compacted it")


class RealCluster(Case):
    def test_helm_beside_controllers(self):
        files, port = EnvtestFiles(self.folder), next(PORTS)
        _, store = self.start_etcd(PROGRAMS / "keelson")
        server = self.start(PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, store), "--endpoint-reconciler-type=none")
        api, config = files.client(port), kubeconfig(self.folder / "config", port, files.serving_ca.certificate, files.admin)
        server.wait_until(lambda: api.status("/readyz") == 200, interval=0.5)
        manager = self.start(
            PEERS / "kubernetes/bin" / MANAGER, f"--kubeconfig={config}", "--secure-port=0", "--leader-elect=false",
            "--controllers=deployment,replicaset,serviceaccount,root-ca-cert-publisher,endpoint,endpointslice,garbagecollector")

        chart = self.folder / "chart"
        (chart / "templates").mkdir(parents=True)
        (chart / "Chart.yaml").write_text("{apiVersion: v2, name: web, version: 1.0.0}")
        (chart / "templates/web.yaml").write_text("""
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: web}]}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
""")
        for words, pods in [
            (["install", "web", chart, "--create-namespace", "--set=replicas=3"], 3),
            (["upgrade", "web", chart, "--set=replicas=1"], 1),
            (["uninstall", "web"], 0),
        ]:
            must_run(PEERS / "kubernetes/bin/helm", *words, "--namespace=shop", f"--kubeconfig={config}")
            manager.wait_until(lambda pods=pods: len(api.get(core("pods", "shop"))["items"]) == pods, interval=0.2)

        rows, notes = history("--people", "--since=1h", "-n", "shop", f"--endpoints={store}")
        workload = [row for row in rows if "secrets/sh.helm.release" not in row]
        expected = [f"{action} {name}/web" for action in ["created", "deleted"] for name in ["deployments.apps", "services"]]
        self.assertCountEqual(workload, [*expected, "modified deployments.apps/web", "created namespaces/shop"])
        self.assertIn("deleted secrets/sh.helm.release.v1.web.v2", rows)
        self.assertIn("changes by controllers left out", notes)


unittest.main()
