"""A member skips what has crashed it twice while it was loaded, and fails closed. The crashes are planted."""

import http.client
import json
import unittest
from collections.abc import Callable
from contextlib import suppress

from harness import MAPS, RBAC, SERVICES, Case, Client, Member, named, service, until

ADMISSION = "/apis/admissionregistration.k8s.io/v1/"
RULES = [{"operations": ["CREATE"], "apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]}]


class Crashes(Case):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync").start()

    def crash_twice(self, key: str, request: Callable[[], object] = lambda: None) -> None:
        """Afterwards the member runs, with the bug still planted."""
        def has_died() -> bool:
            with suppress(OSError, http.client.HTTPException):
                request()
            return member.process.child.poll() is not None

        member = self.member
        member.process.stop()
        member.wrapper = ["env", "SWIFT_BACKTRACE=enable=no", f"TEST_TRAPPING_KEY={key}"]
        for _ in range(2):
            member.launch()
            member.process.may_crash = True
            until(has_died, "the crash")
            self.assertIn("a planted bug", member.process.log.read_text())
        member.start()
        self.assertTrue(any("objects_skipped" in line and key in line for line in member.process.log.read_text().splitlines()))

    def check_admission(self, plural: str, **fields: object) -> None:
        member = self.member
        member.create("/api/v1/namespaces/default/serviceaccounts", named("ann"))
        member.create(ADMISSION + plural, named("a", **fields))
        self.crash_twice(f"/registry/{plural}/a (load)", lambda: member.status(MAPS, "POST", named("m")))
        status, error = member.call("POST", MAPS, named("m"))
        self.assertEqual(status, 503)
        self.assertIn(f"/registry/{plural}/a", error["message"])
        self.assertEqual(member.status("/api/v1/namespaces/default/serviceaccounts/ann/token", "POST", {}), 503)
        self.assertEqual(member.status(MAPS + "/m"), 404)
        member.must("DELETE", f"{ADMISSION}{plural}/a")
        member.create(MAPS, named("m"))

    def test_policy(self) -> None:
        self.check_admission("validatingadmissionpolicies", spec={
            "failurePolicy": "Ignore", "matchConstraints": {"resourceRules": RULES}, "validations": [{"expression": "false"}]})

    def test_webhook(self) -> None:
        self.check_admission("mutatingwebhookconfigurations", webhooks=[{
            "name": "a.example.test", "failurePolicy": "Ignore", "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "clientConfig": {"service": {"name": "absent", "namespace": "default"}}, "rules": RULES}])

    def test_role(self) -> None:
        member = self.member
        member.create("/api/v1/namespaces/default/serviceaccounts", named("ann"))
        for name in "configmaps", "services":
            member.create(RBAC + "/clusterroles", named(name, rules=[{"apiGroups": [""], "resources": [name], "verbs": ["list"]}]))
            member.create(RBAC + "/clusterrolebindings", named(
                name, roleRef={"kind": "ClusterRole", "name": name}, subjects=[{"kind": "Group", "name": "system:serviceaccounts"}]))
        ann = Client(member.port, member.token_of("ann"))
        self.assertEqual(ann.status(MAPS), 200)
        self.crash_twice("/registry/clusterroles/configmaps (load)", lambda: ann.status(MAPS))
        self.assertEqual((ann.status(MAPS), ann.status(SERVICES)), (403, 200))

    def test_service(self) -> None:
        member = self.member
        twin = service("b", clusterIP=member.create(SERVICES, service("a"))["spec"]["clusterIP"])
        self.crash_twice("/registry/services/specs/default/a (load)", lambda: member.status(SERVICES, "POST", twin))
        self.assertEqual(member.status(SERVICES, "POST", twin), 503)

    def test_manifests(self) -> None:
        member, file = self.member, self.folder / "manifests/a.json"
        file.parent.mkdir()
        file.write_text(json.dumps(named("first", apiVersion="v1", kind="ConfigMap")))
        member.flags.append(f"--manifests-dir={file.parent}")
        self.crash_twice("--manifests-dir")
        member.process.wait_until(lambda: "these files have crashed" in member.process.log.read_text())
        self.assertEqual(member.status(MAPS + "/first"), 404)

        member.wrapper = []
        member.restart()
        file.write_text(json.dumps(named("second", apiVersion="v1", kind="ConfigMap")))
        until(lambda: member.status(MAPS + "/second") == 200, "the corrected folder")


if __name__ == "__main__":
    unittest.main()
