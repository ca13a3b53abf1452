"""Held hostPath volumes beside a real kube-controller-manager, which erases them once they are released."""

import json
import tempfile
import time
import unittest
from pathlib import Path

from disks import CLAIMS, VOLUMES, claim, control, held, status, volume
from harness import PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, Member, encryption, kubeconfig, must_run, start_cluster, until

CONTROLLERS = "persistentvolume-binder-controller,persistentvolume-protection-controller,persistentvolumeclaim-protection-controller"
POLICY = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/keelson-volume-hold"
BINDING = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/keelson-volume-hold"
BINDING_KEY = "/registry/validatingadmissionpolicybindings/keelson-volume-hold"
GRACE_SECONDS = 10


def wait(condition, what):
    return until(condition, what, interval=0.3)


class Disks(Case):
    """A subclass sets `admin`, and the flags `api` and `etcd` for keelsonctl."""

    def setUp(self):
        super().setUp()
        # The controller erases only directories below /tmp.
        disks = tempfile.TemporaryDirectory(dir="/tmp")
        self.addCleanup(disks.cleanup)
        self.disks = Path(disks.name)

    def start_manager(self):
        self.manager = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", self.api, "--secure-port=0", f"--controllers={CONTROLLERS}",
            "--pvclaimbinder-sync-period=1s", "--leader-elect=false")

    def bind(self, name):
        (self.disks / name).mkdir()
        (self.disks / name / "table").write_text("rows")
        self.admin.create(VOLUMES, volume(name, self.disks / name))
        self.admin.create(CLAIMS, claim(name, volumeName=name))
        wait(lambda: self.is_bound(name), f"the binding of {name}")

    def is_bound(self, name):
        return all(self.admin.get(f"{path}/{name}")["status"]["phase"] == "Bound" for path in (VOLUMES, CLAIMS))

    def has_data(self, name):
        return (self.disks / name / "table").exists()

    def denials(self, name):
        return sum("Keelson holds the volume" in line and f'\\"{name}\\"' in line for line in self.manager.log.read_text().splitlines())

    def delete_claim(self, name):
        """Returns once the controller has tried to release the volume."""
        before = self.denials(name)
        self.admin.must("DELETE", f"{CLAIMS}/{name}")
        wait(lambda: self.denials(name) > before or not self.has_data(name), f"the controller's attempt at {name}")
        self.assertTrue(self.has_data(name))

    def await_erasure(self, name):
        wait(lambda: not self.has_data(name) and self.admin.status(f"{VOLUMES}/{name}") == 404, f"the erasure of {name}")

    def check_long_hold(self):
        for name in "restored", "recreated", "deleted":
            self.bind(name)
        revision = self.admin.get(CLAIMS)["metadata"]["resourceVersion"]
        for name in "restored", "recreated", "deleted":
            self.delete_claim(name)
        self.admin.create(CLAIMS, claim("recreated"))
        self.admin.must("DELETE", f"{VOLUMES}/deleted")
        wait(lambda: set(held(self.etcd)) == {"restored", "recreated", "deleted"}, "the held volumes")

        control("kube", "recover", "pvc/restored", f"--revision={revision}", "--yes", self.etcd)
        wait(lambda: set(held(self.etcd)) == {"recreated", "deleted"}, "the claim's return")
        self.assertTrue(self.is_bound("restored"))
        self.assertTrue(self.has_data("recreated"))
        self.assertTrue(self.has_data("deleted"))

        control("kube", "release-volume", "recreated", "--yes", self.etcd)
        self.await_erasure("recreated")
        control("kube", "release-volume", "deleted", "--yes", self.api)
        wait(lambda: self.admin.status(f"{VOLUMES}/deleted") == 404, "the volume's deletion")
        self.delete_claim("restored")

    def check_expiry(self, name, meanwhile):
        self.bind(name)
        start = time.monotonic()
        self.delete_claim(name)
        meanwhile()
        self.await_erasure(name)
        self.assertGreaterEqual(time.monotonic() - start, GRACE_SECONDS)


class OnKeelsonsAPI(Disks):
    def use(self, member):
        self.admin, self.api, self.etcd = member, f"--kubeconfig={member.kubeconfig}", f"--endpoints={member.endpoint}"
        self.start_manager()

    def test_data_survives_until_its_release(self):
        member = Member(self, "--unsafe-no-fsync").start()
        self.use(member)
        self.check_long_hold()
        member.restart("--volume-grace-period=0")
        self.await_erasure("restored")

    def test_the_next_leader_releases_a_volume(self):
        flags = "--unsafe-no-fsync", f"--volume-grace-period={GRACE_SECONDS}s", "--election-timeout=3000"
        members = start_cluster([Member(self, *flags, name=f"m{index}") for index in range(3)])
        leader = wait(lambda: next((m for m in members if "\netcd_server_is_leader 1" in m.get("/metrics")), None), "a leader")
        self.use(next(member for member in members if member is not leader))
        self.check_expiry("a", leader.process.stop)


class BehindKubeAPIServer(Disks):
    def setUp(self):
        super().setUp()
        self.files, self.port = EnvtestFiles(self.folder), next(PORTS)
        self.admin = self.files.client(self.port)
        self.api = f"--kubeconfig={kubeconfig(self.folder / 'kubeconfig', self.port, self.files.serving_ca.certificate, self.files.admin)}"
        self.store, self.url = self.start_etcd(PROGRAMS / "keelson")
        self.etcd = f"--endpoints={self.url}"

    def start_server(self, url, *flags):
        self.server = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *self.files.flags(self.port, url), "--endpoint-reconciler-type=none", *flags)
        self.server.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)

    def restart_store(self):
        self.store.stop()
        self.store, _ = self.start_etcd(PROGRAMS / "keelson", url=self.url)

    def binding_has_lease(self):
        return json.loads(control("get", BINDING_KEY, "-w", "json", self.etcd))["kvs"][0].get("lease")

    def test_the_hold_begins_and_ends_with_the_command_and_with_keelson(self):
        self.start_server(self.url)
        self.start_manager()
        self.assertIn("held for 60m", control("kube", "hold-volumes", self.api))
        self.check_long_hold()
        self.admin.must("PATCH", BINDING, {"metadata": {"labels": {"a": "b"}}})
        wait(self.binding_has_lease, "the binding's new lease")

        self.assertIn("deleted claim default/restored", control("kube", "hold-volumes", "--off", self.api, code=1))
        self.assertTrue(self.has_data("restored"))
        control("kube", "hold-volumes", "--off", "--yes", self.api)
        self.await_erasure("restored")
        self.assertEqual([self.admin.status(POLICY), self.admin.status(BINDING)], [404, 404])

        control("kube", "hold-volumes", f"--for={GRACE_SECONDS}s", self.api)
        self.assertIn(f"held for {GRACE_SECONDS}s", control("kube", "hold-volumes", self.api))
        self.check_expiry("restarted", self.restart_store)

        self.bind("moved")
        self.delete_claim("moved")
        control("snapshot", "save", self.folder / "way-back.db", self.etcd)
        self.server.kill()
        self.store.stop()
        url = f"http://127.0.0.1:{next(PORTS)}"
        must_run(PEERS / "bin/etcdutl", "snapshot", "restore", self.folder / "way-back.db", f"--data-dir={self.folder}/etcd-{url[-5:]}")
        self.start_etcd(PEERS / "bin/etcd", url=url)
        self.start_server(url)
        self.await_erasure("moved")
        self.assertIn("no Keelson leader", control("kube", "hold-volumes", self.api, code=1))

    def test_no_hold_begins_that_the_leader_could_not_end(self):
        self.start_server(self.url, encryption(self.folder / "keys.json", ["persistentvolumes"], "a"))
        control("kube", "hold-volumes", self.api)
        self.admin.create(VOLUMES, volume("a", self.disks))
        wait(lambda: "volumes_not_released" in [problem["name"] for problem in status(self.etcd)["problems"]], "the problem")

        control("kube", "hold-volumes", "--off", self.api)
        self.assertIn("must not encrypt", control("kube", "hold-volumes", self.api, code=1))
        self.assertEqual([self.admin.status(POLICY), self.admin.status(BINDING)], [404, 404])

    def test_a_policy_that_is_not_enforced_is_removed_again(self):
        self.start_server(self.url, "--disable-admission-plugins=ValidatingAdmissionPolicy")
        self.assertIn("does not enforce", control("kube", "hold-volumes", self.api, code=1))
        self.assertEqual([self.admin.status(POLICY), self.admin.status(BINDING)], [404, 404])

    def test_a_restore_keeps_the_hold(self):
        self.start_server(self.url)
        self.start_manager()
        control("kube", "hold-volumes", self.api)
        self.bind("a")
        self.delete_claim("a")
        control("snapshot", "save", self.folder / "saved.db", self.etcd)
        self.server.kill()
        self.store.stop()

        url = f"http://127.0.0.1:{next(PORTS)}"
        self.etcd = f"--endpoints={url}"
        control("snapshot", "restore", self.folder / "saved.db", f"--data-dir={self.folder}/etcd-{url[-5:]}")
        self.start_etcd(PROGRAMS / "keelson", url=url)
        denials = self.denials("a")
        self.start_server(url)
        wait(lambda: self.denials("a") > denials and "a" in held(self.etcd), "the hold in the restored store")
        self.assertTrue(self.binding_has_lease())
        self.assertTrue(self.has_data("a"))

    def test_a_server_without_admission_policies_is_refused(self):
        self.start_server(
            self.url, "--disable-admission-plugins=ValidatingAdmissionPolicy",
            "--runtime-config=admissionregistration.k8s.io/v1/validatingadmissionpolicies=false")
        self.assertIn("Kubernetes 1.30", control("kube", "hold-volumes", self.api, code=1))


if __name__ == "__main__":
    unittest.main()
