"""A cluster with a real kube-controller-manager, on Keelson's Kubernetes API or behind a kube-apiserver."""

import tempfile
from pathlib import Path

from harness import PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, Member, kubeconfig, must_run, named, run, until

CONTROLLERS = [
    "daemonset", "deployment", "endpointslice", "garbagecollector", "namespace", "persistentvolume-binder", "pv-protection",
    "pvc-protection", "replicaset", "root-ca-cert-publisher", "serviceaccount"]
GROUPS = {"deployments": "apps", "replicasets": "apps", "endpointslices": "discovery.k8s.io", "leases": "coordination.k8s.io"}
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
NAMESPACES = "/api/v1/namespaces"
VOLUMES = "/api/v1/persistentvolumes"


def wait(condition, what):
    return until(condition, what, interval=0.3)


def path(resource, namespace):
    group = f"apis/{GROUPS[resource]}" if resource in GROUPS else "api"
    return f"/{group}/v1/namespaces/{namespace}/{resource}"


def reference(owner):
    return {"apiVersion": owner["apiVersion"], "kind": owner["kind"], "name": owner["metadata"]["name"], "uid": owner["metadata"]["uid"]}


def owned(name, *references, **fields):
    return {"metadata": {"name": name, "ownerReferences": list(references)}, **fields}


def deployment(name, **pod_metadata):
    template = {"metadata": {"labels": {"app": name}, **pod_metadata}, "spec": {"containers": [{"name": "c", "image": "web:1"}]}}
    return named(name, spec={"replicas": 2, "selector": {"matchLabels": {"app": name}}, "template": template})


class LiveCluster(Case):
    """`source` makes keelsonctl use the API that the manual names for this kind of cluster."""

    def start_on_keelsons_api(self):
        self.admin = Member(self, "--unsafe-no-fsync").start()
        self.api = self.source = f"--kubeconfig={self.admin.kubeconfig}"
        self.etcd = f"--endpoints={self.admin.endpoint}"
        self.start_manager()

    def start_behind_kube_apiserver(self):
        _, url = self.start_etcd(PROGRAMS / "keelson")
        files, port = EnvtestFiles(self.folder), next(PORTS)
        self.admin = files.client(port)
        self.api = f"--kubeconfig={kubeconfig(self.folder / 'kubeconfig', port, files.serving_ca.certificate, files.admin)}"
        self.etcd = self.source = f"--endpoints={url}"
        server = self.start(PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, url), "--endpoint-reconciler-type=none")
        server.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)
        must_run(PROGRAMS / "keelsonctl", "kube", "hold-volumes", self.api)
        self.start_manager()

    def start_manager(self):
        self.manager = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", self.api, "--secure-port=0", f"--controllers={','.join(CONTROLLERS)}",
            "--leader-elect-lease-duration=90s", "--leader-elect-renew-deadline=60s")
        self.manager.wait_until(lambda: "Proceeding to collect garbage" in self.manager.log.read_text(), interval=0.3)
        # The controller erases only directories below /tmp.
        disks = tempfile.TemporaryDirectory(dir="/tmp")
        self.addCleanup(disks.cleanup)
        self.disks = Path(disks.name)

    def kubectl(self, *words):
        return must_run(PEERS / "bin/kubectl", self.api, f"--cache-dir={self.folder}/cache", *words)

    def keelson(self, *words, source=None):
        result = run(PROGRAMS / "keelsonctl", "kube", *words, source or self.source)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        return result.stdout

    def period(self):
        return f"--revision={self.admin.get(NAMESPACES)['metadata']['resourceVersion']}"

    def living(self, resource, namespace):
        return [item for item in self.admin.get(path(resource, namespace))["items"] if "deletionTimestamp" not in item["metadata"]]

    def create_namespace(self, name):
        self.admin.create(NAMESPACES, named(name))
        wait(lambda: self.living("serviceaccounts", name), "the default account")

    def create_disk(self, namespace, name):
        """Returns a file on a bound volume with the reclaim policy Delete."""
        volume = f"{namespace}-{name}"
        (self.disks / volume).mkdir()
        (self.disks / volume / "table").write_text(volume)
        common = {"accessModes": ["ReadWriteOnce"], "storageClassName": volume}
        self.admin.create(VOLUMES, named(volume, spec={
            **common, "capacity": {"storage": "1Gi"}, "hostPath": {"path": str(self.disks / volume)},
            "persistentVolumeReclaimPolicy": "Delete"}))
        claims = path("persistentvolumeclaims", namespace)
        self.admin.create(claims, named(name, spec={**common, "resources": {"requests": {"storage": "1Gi"}}}))
        wait(lambda: self.admin.get(f"{claims}/{name}")["status"]["phase"] == "Bound", f"the binding of {volume}")
        return self.disks / volume / "table"

    def is_cached_as_absent(self, owner, namespace):
        """The collector deletes an object only if it takes both its owners for absent."""
        leases = path("leases", namespace)
        invented = {"apiVersion": "v1", "kind": "ConfigMap", "name": "none", "uid": "none"}
        self.admin.create(leases, owned("check", reference(owner), invented))

        def references():
            code, probe = self.admin.call("GET", f"{leases}/check")
            return 0 if code == 404 else len(probe["metadata"]["ownerReferences"])

        wait(lambda: references() < 2, "the collector")
        return self.admin.status(f"{leases}/check", "DELETE") == 404
