"""Undoes everyday accidents beside a real kube-apiserver, kube-controller-manager and Helm, on Keelson and on a mirrored etcd."""

import json
import time
import unittest
from pathlib import Path

from harness import PEERS, PORTS, PROGRAMS, EnvtestFiles, kubeconfig, must_run, run, until
from mirror_case import KEELSONCTL, MirrorCase, stamp

CHART = Path(__file__).parents[2] / "Charts/storefront"
SHOP = "/api/v1/namespaces/shop"
DEPLOYMENT = "/apis/apps/v1/namespaces/shop/deployments/web"
POLICY = "/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies/deny-all"
RBAC = "/apis/rbac.authorization.k8s.io/v1"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"
OBJECTS = [
    SHOP, DEPLOYMENT, f"{SHOP}/serviceaccounts/default", f"{RBAC}/clusterroles/web", f"{RBAC}/namespaces/shop/rolebindings/web",
    *(f"{SHOP}/{resource}/web" for resource in ("services", "configmaps", "secrets", "serviceaccounts"))]


class Accidents(MirrorCase):
    def start_cluster(self, store):
        _, url = self.start_etcd(store)
        self.source_url, self.source = url, f"--endpoints={url}"
        files = EnvtestFiles(self.folder)
        port = next(PORTS)
        self.admin = files.client(port)
        self.kubeconfig = f"--kubeconfig={kubeconfig(self.folder / 'kubeconfig', port, files.serving_ca.certificate, files.admin)}"
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, url), "--endpoint-reconciler-type=none",
            "--etcd-compaction-interval=0")
        process.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)
        manager = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", self.kubeconfig, "--secure-port=0",
            "--controllers=deployment,replicaset,namespace,garbagecollector,serviceaccount,endpoint,endpointslice",
            "--leader-elect-lease-duration=90s", "--leader-elect-renew-deadline=60s")
        manager.wait_until(lambda: self.admin.status(LEASE) == 200, interval=0.2)

    def helm(self, *words):
        folders = {f"HELM_{name}_HOME": str(self.folder / "helm") for name in ("CACHE", "CONFIG", "DATA")}
        return must_run(PEERS / "kubernetes/bin/helm", *words, "-n", "shop", self.kubeconfig, environment=folders)

    def pod_images(self):
        return [pod["spec"]["containers"][0]["image"] for pod in self.admin.get(f"{SHOP}/pods")["items"]]

    def state(self):
        objects = [self.admin.get(path) for path in OBJECTS]
        release = json.loads(self.helm("status", "web", "-o", "json"))
        contents = [(item["metadata"]["uid"], item.get("spec"), item.get("data")) for item in objects]
        return contents, release["version"], release["info"]["status"]

    def await_image(self, image):
        """No pod becomes ready, so a rollout keeps the old pod beside the new one."""
        def is_rolled_out():
            deployment = self.admin.get(DEPLOYMENT)
            return deployment["status"].get("observedGeneration") == deployment["metadata"]["generation"] and image in self.pod_images()

        until(is_rolled_out, f"a pod of {image}", interval=0.2)

    def undo(self, accident, *selection):
        before = self.state()
        since = self.now()
        accident()
        self.now()

        command = [KEELSONCTL, self.source, "kube", "undo", f"--since={since}", *selection, *self.history, "--yes"]
        result = run(*command)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertEqual(self.state(), before)
        self.assertEqual(self.admin.status(POLICY), 404)
        self.await_image("storefront:1")

        self.helm("upgrade", "web", CHART)
        self.assertEqual(self.state(), (before[0], before[1] + 1, "deployed"))
        return result.stdout

    def uninstall(self):
        self.helm("uninstall", "web")
        until(lambda: not self.pod_images(), "the garbage collector", interval=0.2)

    def remove_all(self):
        self.uninstall()
        self.admin.must("DELETE", SHOP)
        until(lambda: self.admin.status(SHOP) == 404, "the deletion", interval=0.5)
        self.now()
        hint = run(KEELSONCTL, self.source, "kube", "recover", "namespace/shop", *self.history, "--dry-run").stderr
        self.assertRegex(hint, r"deployment.apps/web.*\n  keelsonctl kube undo --revision \d+ --until-revision \d+ -n shop")

    def change_image(self):
        self.helm("upgrade", "web", CHART, "--set=image=storefront:bad")
        self.await_image("storefront:bad")

    def scale(self, replicas):
        must_run(PEERS / "bin/kubectl", self.kubeconfig, f"--cache-dir={self.folder}/cache",
                 "-n", "shop", "scale", "deployment/web", replicas)
        self.await_image("storefront:1")

    def check_accidents(self):
        self.helm("install", "web", CHART, "--create-namespace")
        self.await_image("storefront:1")
        self.undo(self.uninstall, "--release=web")
        self.undo(self.remove_all, "-n", "shop")
        output = self.undo(lambda: self.helm("upgrade", "web", CHART, "--set=denyAll=true"))
        self.assertIn("- networkpolicy.networking.k8s.io/deny-all in shop, created by helm\n", output)
        # The second scaling leaves managedFields as they are, and the controller's status follows at once.
        self.scale("--replicas=2")
        self.undo(lambda: self.scale("--replicas=3"))
        self.scale("--replicas=1")
        until(lambda: len(self.pod_images()) == 1, "the scaling", interval=0.2)
        output = self.undo(self.change_image)
        self.assertRegex(output, r"\n-.* image: storefront:bad\n")

        # The controller ends the rollout once the good pod is ready.
        [good] = [pod for pod in self.admin.get(f"{SHOP}/pods")["items"] if pod["spec"]["containers"][0]["image"] == "storefront:1"]
        ready = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        self.admin.must("PATCH", f"{SHOP}/pods/{good['metadata']['name']}/status", {"status": ready})
        until(lambda: self.pod_images() == ["storefront:1"], "the end of the bad pod", interval=0.2)

    def test_on_keelson(self):
        def now():
            # A member dates its revisions to a tenth of a second.
            time.sleep(0.25)
            moment = stamp(time.time())
            time.sleep(0.25)
            return moment

        self.now, self.history = now, []
        self.start_cluster(PROGRAMS / "keelson")
        self.check_accidents()
        self.check_operation()

    def check_operation(self):
        before = self.state()
        self.uninstall()
        listed = must_run(KEELSONCTL, self.source, "kube", "history", "--release=web", "-o", "json")
        operations = json.loads(listed)["items"]
        self.assertRegex(operations[0]["summary"], r"^helm install web: \d+ objects created$")
        self.assertEqual(operations[-1]["summary"], operations[0]["summary"].replace("install", "uninstall").replace("created", "deleted"))
        self.assertIn("pods", {change["resource"] for change in operations[-1]["consequences"]})

        must_run(KEELSONCTL, self.source, "kube", "undo", operations[-1]["id"], "--yes")
        self.assertEqual(self.state(), before)

    def test_on_a_mirrored_etcd(self):
        self.now, self.history = self.archived, [self.target]
        self.start_cluster(PEERS / "bin/etcd")
        self.start_mirror()
        self.check_accidents()


if __name__ == "__main__":
    unittest.main()
