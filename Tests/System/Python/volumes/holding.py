"""The hold of volumes on Keelson's Kubernetes API. The test plays the PV controller."""

import json
import unittest

from disks import CLAIMS, RELEASED, VOLUMES, claim, control, held, status, volume
from harness import PORTS, PROGRAMS, RBAC, Case, EnvtestFiles, Member, encryption, named, run, until


class Holding(Case):
    def start_member(self, *flags):
        self.member = Member(self, "--unsafe-no-fsync", *flags, sockets=True).start()
        self.api, self.etcd = f"--kubeconfig={self.member.kubeconfig}", f"--endpoints={self.member.endpoint}"

    def bind(self, name):
        uid = self.member.create(CLAIMS, claim(name, volumeName=name))["metadata"]["uid"]
        self.member.create(VOLUMES, volume(name, "/nowhere", claimRef={"namespace": "default", "name": name, "uid": uid}))
        self.member.must("PATCH", f"{VOLUMES}/{name}/status", {"status": {"phase": "Bound"}})

    def delete_claim(self, name):
        self.member.must("DELETE", f"{CLAIMS}/{name}")
        until(lambda: self.member.status(f"{CLAIMS}/{name}") == 404, "the claim to go")

    def may_be_released(self, name):
        code, response = self.member.call("PATCH", f"{VOLUMES}/{name}/status?dryRun=All", {"status": {"phase": "Released"}})
        self.assertIn(code, (200, 403), response)
        return code == 200

    def test_a_volume_is_held_by_default_until_it_is_released(self):
        self.start_member()
        for name in "abcd":
            self.bind(name)
        for name in "abc":
            self.delete_claim(name)
        until(lambda: set(held(self.api)) == set("abc"), "the held volumes")
        self.assertFalse(self.may_be_released("a"))
        self.assertEqual(status(self.etcd)["volumes"]["graceSeconds"], 3600)
        self.assertRegex(control("status", self.etcd), r"(?s)Volumes: +3 held; the first is erased in \d+m.*\na +default/a +\d+m")

        user = self.folder / "ann.kubeconfig"
        control("kube", "user", "ann", f"--out={user}", f"--server={self.member.url}", self.etcd)
        rule = {"apiGroups": ["keelson.dev"], "resources": ["health"], "verbs": ["get"]}
        self.member.create(f"{RBAC}/clusterroles", named("monitor", rules=[rule]))
        self.member.create(f"{RBAC}/clusterrolebindings", named(
            "ann", roleRef={"kind": "ClusterRole", "name": "monitor"}, subjects=[{"kind": "User", "name": "ann"}]))
        seen = status(f"--kubeconfig={user}")["volumes"]
        self.assertEqual(seen["held"], 3)
        self.assertNotIn("default", json.dumps(seen))

        self.assertIn('no held volume "d"', control("kube", "release-volume", "a", "d", "--yes", self.api, code=1))
        self.assertIn("deleted claim default/a", control("kube", "release-volume", "a", self.api, stdin="n\n", code=1))
        self.assertFalse(self.may_be_released("a"))
        control("kube", "release-volume", "a", self.api, stdin="y\n")
        self.assertEqual([self.may_be_released(name) for name in "abcd"], [True, False, False, False])
        control("kube", "release-volume", "--all", "--yes", self.etcd)
        self.assertEqual([self.may_be_released(name) for name in "abcd"], [True, True, True, False])
        until(lambda: not held(self.api), "the end of the holds")

        for flags in [], ["--off"]:
            self.assertIn("--volume-grace-period", control("kube", "hold-volumes", *flags, self.api, code=1))
        self.member.restart("--volume-grace-period=0")
        self.assertTrue(self.may_be_released("d"))

    def test_the_leader_ends_the_hold_and_renews_it_for_a_claim_that_returns(self):
        keys = encryption(self.folder / "keys.json", ["persistentvolumes", "persistentvolumeclaims"], "a")
        self.start_member("--volume-grace-period=2s", keys)
        self.bind("a")
        key = "/registry/persistentvolumeclaims/default/a"
        stored = json.loads(control("get", key, "-w", "json", self.etcd))["kvs"][0]
        self.delete_claim("a")
        until(lambda: self.may_be_released("a"), "the end of the hold")

        control("kube", "recover", "pvc/a", f"--revision={stored['mod_revision']}", "--yes", self.api)
        until(lambda: RELEASED not in self.member.get(f"{VOLUMES}/a")["metadata"].get("annotations", {}), "the new hold")
        self.assertFalse(self.may_be_released("a"))

    def test_the_server_for_envtest_holds_nothing(self):
        files, port, program = EnvtestFiles(self.folder), next(PORTS), self.folder / "kube-apiserver"
        program.symlink_to(PROGRAMS / "keelson")
        self.member = files.client(port)
        self.start(program, *files.flags(port, "")).wait_until(lambda: self.member.status("/readyz") == 200)
        self.bind("a")
        self.assertTrue(self.may_be_released("a"))

    def test_the_flag_needs_the_kubernetes_api(self):
        refusal = run(PROGRAMS / "keelson", "--check-settings", f"--data-dir={self.folder}/m", "--volume-grace-period=1h")
        self.assertEqual(refusal.returncode, 2)
        self.assertIn("hold-volumes", refusal.stderr)


if __name__ == "__main__":
    unittest.main()
