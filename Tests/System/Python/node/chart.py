"""Tests the Helm chart in a cluster that kubeadm has created, with Keelson as its etcd. The recipes need `kubectl exec`.

Usage: chart.py [CLASS[.TEST]]...
"""

import base64
import re
import signal
import unittest
from pathlib import Path

import images
import kubeadm
import sandbox
import yaml
from load import Load
from node import Node
from processes import CHECKOUT, CommandError, kubectl, log_tails, note, run, until, write
from release import BUILD_COMMAND, CHART, RECIPES, VALUES, Release

RELEASED = CHECKOUT / "Tests/System/Charts/keelson-0.7.0.tgz"


def setUpModule() -> None:
    try:
        node = Node()
        images.load_keelson(BUILD_COMMAND)
        kubeadm.init(node)
        node.add_volumes(80)
    except Exception:
        note(log_tails() + log_tails("pods/*/*/*.log"))
        raise


class Essentials(Release):
    def setUp(self) -> None:
        super().setUp()
        # On a busy machine a process stalls for seconds. An election fails the writes in flight.
        write(self.folder / "values.json", VALUES | {"extraArgs": ["--election-timeout=4000"]})

    def test_every_recipe_has_a_test(self) -> None:
        calls = re.findall(r'self\.recipe\("([^"]+)"(?:, (\d))?', Path(__file__).read_text())
        blocks = {(heading, index) for heading, codes in RECIPES.items() for index in range(len(codes))}
        self.assertEqual({(heading, int(index or 0)) for heading, index in calls}, blocks)

    def test_install_scale_and_restart(self) -> None:
        self.recipe("Run Keelson in Kubernetes")
        self.assertIn("kube-system", self.recipe("The Kubernetes API"))
        self.recipe("The Kubernetes API", 1)
        self.assertIn("ann", kubectl("--kubeconfig", self.folder / "ann.kubeconfig", "auth", "whoami"))
        self.recipe("The etcd API")
        self.recipe("The etcd API", 1)
        self.control(0, "put", "kept", "yes")
        self.check_ports_require_their_own_certificate()

        first = self.ready_pods()
        self.recipe("Adding members")
        self.expect_store(3)
        before = self.ready_pods()
        self.assertLess(first.items(), before.items())

        note("a rolling restart")
        etcd = Load(self.host("keelson") + ":2379", "/v3/kv/put", {"key": "bG9hZA=="}, *self.secret("keelson-etcd-client"))
        with etcd, self.kubernetes_load():
            self.kubectl("rollout", "restart", "statefulset/keelson")
            self.expect_store(3)
        self.assertFalse(before.items() & self.ready_pods().items())

    def check_ports_require_their_own_certificate(self) -> None:
        clients, peers = self.secret("keelson-etcd-client"), self.secret("keelson-etcd-peer")
        for port, own, other in ((2379, clients, peers), (2380, peers, clients)):
            curl = ["curl", "-sS", "--cacert", own[0], f"https://{self.host('keelson-0.keelson-headless')}:{port}/version"]
            run(*curl, "--cert", own[1], "--key", own[2])
            self.assertRaises(CommandError, run, *curl, "--cert", other[1], "--key", other[2])
            self.assertRaises(CommandError, run, *curl)

    def kubernetes_load(self) -> Load:
        settings = yaml.safe_load((self.folder / "keelson.kubeconfig").read_text())
        fields = settings["clusters"][0]["cluster"] | settings["users"][0]["user"]
        files = [write(self.folder / name, base64.b64decode(fields[f"{name}-data"]).decode())
                 for name in ("certificate-authority", "client-certificate", "client-key")]
        body = {"metadata": {"generateName": "load-"}}
        return Load(self.host("keelson-kube") + ":6443", "/api/v1/namespaces/default/configmaps", body, *files)

    def test_upgrade_restore_and_lost_volumes(self) -> None:
        self.install("replicaCount=3", RELEASED)
        self.control(0, "put", "kept", "yes")
        self.upgrade("replicaCount=3")
        self.expect_store(3)

        self.save_snapshot()
        self.control(0, "put", "kept", "overwritten")
        self.recipe("Restoring a snapshot", 1)
        self.expect_store(3)

        # The release still has cluster.state=new and the snapshot, but it has used its bootstrap.
        self.control(0, "put", "kept", "newer")
        self.recipe("A lost volume")
        self.expect_store(3, kept="newer")
        self.lose_volumes(0, 1, 2)
        self.expect_waiting(0, 1, 2)


class Others(Release):
    def test_only_member_waits_for_permission_to_start_empty(self) -> None:
        self.install("replicaCount=1")
        self.control(0, "put", "kept", "yes")
        self.lose_volumes(0)
        self.expect_waiting(0)
        self.upgrade("cluster.state=new")
        self.expect_store(1, kept="")
        self.helm("rollback", 1)
        self.lose_volumes(0)
        self.expect_waiting(0)

    def test_manifests(self) -> None:
        def values(name: str) -> str:
            # A prune of most objects would be refused.
            secrets = ({"apiVersion": "v1", "kind": "Secret", "metadata.name": each} for each in (name, "stays"))
            fields = (f"manifests[{index}].{path}={text}" for index, secret in enumerate(secrets) for path, text in secret.items())
            return "pruneManifests=true," + ",".join(fields)

        def secrets() -> list[str]:
            return re.findall(r"secret/(\S+)", self.control(0, "kube", "get", "secrets", "-o", "name"))

        self.install("replicaCount=1," + values("first"))
        until("the first manifest", lambda: secrets() == ["first", "stays"])
        pods = self.ready_pods()
        self.upgrade(values("second"))
        # A change of the pod makes the kubelet update its volumes at once.
        self.kubectl("annotate", "pod", "keelson-0", "changed=yes")
        until("the second manifest", lambda: secrets() == ["second", "stays"])
        self.assertEqual(self.ready_pods(), pods)

    def test_silent_peers_and_kubectl_scale(self) -> None:
        self.install("replicaCount=1")
        self.control(0, "put", "kept", "yes")
        self.kubectl("scale", "statefulset/keelson", "--replicas=3")
        self.expect_store(3)
        self.send_signal(1, signal.SIGSTOP)
        self.lose_volumes(0)
        self.expect_waiting(0)
        self.send_signal(1, signal.SIGCONT)
        self.expect_store(3)

        self.upgrade("replicaCount=3")
        self.upgrade("replicaCount=5", "--force-conflicts")
        self.expect_store(5)
        self.recipe("Removing members")
        self.expect_store(3)

    def test_helm_template_bootstraps_once(self) -> None:
        def apply(chart: Path) -> None:
            values = f"--set=replicaCount=3,{plain}" + ",allowUnauthenticatedEtcd=true" * (chart == CHART)
            self.kubectl("apply", "--filename=-", stdin=self.helm("template", chart, "--skip-tests", "--values=values.json", values))

        plain = self.values_without_tls()
        apply(RELEASED)
        self.settle(3)
        # First the record is the last release's, and then it is one that this chart has made.
        for _ in range(2):
            apply(CHART)
            self.expect_store(3, kept="")
            apply(CHART)
            self.lose_volumes(0, 1, 2)
            self.expect_waiting(0, 1, 2)
            self.kubectl("delete", "configmap/keelson-bootstrap")

    def test_lost_quorum(self) -> None:
        self.install("replicaCount=3")
        self.control(1, "put", "kept", "yes")
        self.recipe("A lost quorum")
        self.expect_store(3)
        # The next start is not forced.
        self.kubectl("delete", "pod/keelson-1")
        self.expect_store(3)

    def test_bad_upgrade_stops_at_the_first_pod(self) -> None:
        self.install("replicaCount=3")
        self.control(0, "put", "kept", "yes")
        self.upgrade("kube.encryption.enabled=true")
        self.expect_store(3)
        others = self.ready_pods()
        del others["keelson-2"]
        self.upgrade("kube.encryption.enabled=false")
        self.wait_for_log(2, "--encryption-provider-config")
        self.assertRaisesRegex(CommandError, "keelson-test-ready", self.helm, "test")
        self.assertIn("[-]kubernetes", self.kubectl("logs", "keelson-test-ready"))
        self.assertEqual(self.ready_pods(), others)
        run("curl", "-sSfk", f"https://{self.host('keelson-kube')}:6443/readyz")

        self.helm("rollback")
        self.expect_store(3)
        self.helm("test")

    def test_own_certificates(self) -> None:
        self.recipe("Your own certificates")
        self.upgrade("test.clientSecretName=keelson-control")
        self.lose_volumes(1)
        self.settle(3)
        self.helm("test")

    def test_member_without_a_peer_port_gets_others(self) -> None:
        self.install(f"replicaCount=1,{self.values_without_tls()}", RELEASED)
        self.control(0, "put", "kept", "yes")
        self.upgrade("allowUnauthenticatedEtcd=true")
        self.recipe("Adding members", 1)
        self.recipe("Adding members")
        self.expect_store(3)

    def test_new_release_from_a_snapshot(self) -> None:
        self.install("replicaCount=1")
        self.control(0, "put", "kept", "yes")
        self.save_snapshot()
        self.uninstall()
        self.recipe("Restoring a snapshot")
        self.expect_store(3)

    def test_new_release_from_a_backup_target(self) -> None:
        # A shared volume takes the place of the bucket.
        kubectl("create", "namespace", self.namespace)
        self.claim("archive")
        write(self.folder / "values.json", VALUES | {
            "extraVolumes": [{"name": "archive", "persistentVolumeClaim": {"claimName": "archive"}}],
            "extraVolumeMounts": [{"name": "archive", "mountPath": "/archive"}]})
        target = {"s3://backups/store": "file:///archive"}
        self.install("replicaCount=1")
        self.control(0, "put", "kept", "yes")
        self.recipe("Backups", replacing=target)
        self.wait_for_log(0, "a full backup is complete")
        self.assertIn("AWS_ACCESS_KEY_ID=", self.kubectl("exec", "keelson-0", "--", "env"))

        self.uninstall()
        self.recipe("Restoring from a backup target", replacing=target)
        self.expect_store(3)
        until("a backup of the new timeline", lambda: self.control(0, "backup", "list").count("Restorable") == 2)

    def values_without_tls(self) -> str:
        """Returns values for the released chart, with which today's image opens its ports as the released one did."""
        kubectl("create", "namespace", self.namespace)
        self.kubectl("create", "configmap", "open-ports", "--from-literal=KEELSON_ALLOW_UNAUTHENTICATED_ETCD=true")
        return "tls.generate=false,peer.tls.generate=false,extraEnvFrom[0].configMapRef.name=open-ports"

    def uninstall(self) -> None:
        self.helm("uninstall", "--wait")
        self.kubectl("delete", "pvc/data-keelson-0")


if __name__ == "__main__":
    sandbox.enter()
    # The daemons end with the sandbox, which Python would report as a leak.
    unittest.main(verbosity=2, warnings="ignore")
