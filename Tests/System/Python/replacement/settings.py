"""Service ranges, admission flags, --runtime-config and --event-ttl."""

import ipaddress
import unittest
from typing import Any

from harness import CRDS, MAPS, PODS, PROGRAMS, RBAC, SERVICES, Case, Client, Member, encryption, must_run, named, pod, run, service, until

CIDRS = "/apis/networking.k8s.io/v1/servicecidrs"


def condition(client: Client, path: str) -> tuple[str, str]:
    found = client.get(path).get("status", {}).get("conditions", [{}])[0]
    return found.get("status", ""), found.get("reason", "")


class ServiceRanges(Case):
    def assert_in(self, address: str, cidr: str) -> None:
        self.assertIn(ipaddress.ip_address(address), ipaddress.ip_network(cidr))

    def test_flags_and_store(self) -> None:
        member = Member(self).start("--service-cluster-ip-range=10.43.0.0/16", "--service-node-port-range=2000-2009")
        self.assertEqual(member.get(f"{SERVICES}/kubernetes")["spec"]["clusterIP"], "10.43.0.1")
        self.assertIn("IP Address:10.43.0.1", must_run("openssl", "x509", "-text", "-in", member.data / "kube/server.crt"))
        for name, flags in [("a", []), ("b", []), ("c", ["--service-cluster-ip-range=10.7.0.0/16"])]:
            spec = member.create(SERVICES, service(name, type="NodePort"))["spec"]
            self.assert_in(spec["clusterIP"], "10.43.0.0/16")
            self.assertIn(spec["ports"][0]["nodePort"], range(2000, 2010))
            member.restart(*flags)
        self.assertIn("--service-cluster-ip-range has no effect", member.process.log.read_text())
        self.assert_in(member.create(SERVICES, service("d"))["spec"]["clusterIP"], "10.43.0.0/16")

        both = service("both", ipFamilyPolicy="RequireDualStack")
        self.assertEqual(member.status(SERVICES, "POST", both), 422)
        member.restart("--service-cluster-ip-range=10.43.0.0/16,fd00::/108")
        until(lambda: len(member.get(f"{CIDRS}/kubernetes")["spec"]["cidrs"]) == 2, "the second family")
        self.assert_in(member.create(SERVICES, both)["spec"]["clusterIPs"][1], "fd00::/108")
        first = member.get(f"{SERVICES}/both")["spec"]["clusterIPs"][:1]
        refusal = member.call("PATCH", f"{SERVICES}/both", {"spec": {"clusterIPs": first}})[1]["message"]
        self.assertIn("must be 'SingleStack' to release the secondary cluster IP", refusal)

    def test_ipv6_first(self) -> None:
        member = Member(self).start("--service-cluster-ip-range=fd00::/64,10.0.0.0/24")
        self.assertEqual(member.get(f"{SERVICES}/kubernetes")["spec"]["clusterIPs"], ["fd00::1"])
        self.assert_in(member.create(SERVICES, service("a"))["spec"]["clusterIP"], "fd00::/64")
        self.assert_in(member.create(SERVICES, service("b", ipFamilies=["IPv4"]))["spec"]["clusterIP"], "10.0.0.0/24")

    def test_added_range(self) -> None:
        member = Member(self).start("--service-cluster-ip-range=10.0.0.0/29")
        for number in range(5):
            member.create(SERVICES, service(f"s{number}"))
        self.assertIn("range is full", member.call("POST", SERVICES, service("more"))[1]["message"])
        member.create(CIDRS, named("more", spec={"cidrs": ["10.9.0.0/24"]}))
        self.assert_in(member.create(SERVICES, service("more"))["spec"]["clusterIP"], "10.9.0.0/24")
        manifest = self.folder / "service.yaml"
        manifest.write_text("{apiVersion: v1, kind: Service, metadata: {name: imported}, spec: {ports: [{port: 80}]}}")
        must_run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "apply", "-f", manifest)
        self.assert_in(member.get(f"{SERVICES}/imported")["spec"]["clusterIP"], "10.9.0.0/24")

        until(lambda: condition(member, f"{CIDRS}/more") == ("True", ""), "the range to be ready")
        member.must("DELETE", f"{CIDRS}/more")
        until(lambda: condition(member, f"{CIDRS}/more") == ("False", "Terminating"), "the range to be in use")
        self.assertEqual(member.status(SERVICES, "POST", service("late")), 500)
        for name in ["more", "imported"]:
            member.must("DELETE", f"{SERVICES}/{name}")
        until(lambda: member.status(f"{CIDRS}/more") == 404, "the deletion")


class Admission(Case):
    def test_disabled_plugins(self) -> None:
        member = Member(self).start()
        member.create("/api/v1/namespaces/default/resourcequotas", named("none", spec={"hard": {"secrets": "0"}}))
        member.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", named("down", webhooks=[{
            "name": "down.example.test", "sideEffects": "None", "admissionReviewVersions": ["v1"],
            "clientConfig": {"service": {"namespace": "default", "name": "missing"}},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["limitranges"]}]}]))
        until(lambda: member.get("/api/v1/namespaces/default/resourcequotas/none").get("status"), "the quota")

        def effects() -> dict[str, Any]:
            def attempt(path: str, body: object) -> Any:
                return member.call("POST", f"/api/v1/{path}?dryRun=All", body)[1]

            spec = attempt("namespaces/default/pods", pod("p"))["spec"]
            claim = named("c", spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}})
            return {
                "ServiceAccount": "volumes" in spec, "Priority": "priority" in spec, "DefaultTolerationSeconds": "tolerations" in spec,
                "TaintNodesByCondition": "taints" in attempt("nodes", named("n"))["spec"],
                "StorageObjectInUseProtection": "finalizers" in attempt("namespaces/default/persistentvolumeclaims", claim)["metadata"],
                "NamespaceLifecycle": "code" in attempt("namespaces/missing/configmaps", named("a")),
                "ResourceQuota": "code" in attempt("namespaces/default/secrets", named("a")),
                "ValidatingAdmissionWebhook": "code" in attempt("namespaces/default/limitranges", named("a"))}

        plugins = list(effects())
        self.assertTrue(all(effects().values()), effects())
        for disabled in [plugins[::2], plugins[1::2]]:
            member.restart(*(f"--disable-admission-plugins={name}" for name in disabled))
            self.assertEqual(effects(), {name: name not in disabled for name in plugins})
            deletion = member.status("/api/v1/namespaces/kube-public?dryRun=All", "DELETE")
            self.assertEqual(deletion, 200 if "NamespaceLifecycle" in disabled else 403)

    def test_pod_right_after_namespace(self) -> None:
        member = Member(self).start()
        for number in range(20):
            member.create("/api/v1/namespaces", named(f"n{number}"))
            self.assertEqual(member.create(f"/api/v1/namespaces/n{number}/pods", pod("p"))["spec"]["serviceAccountName"], "default")
        member.restart("--kube-controllers=garbagecollector")
        member.create("/api/v1/namespaces", named("bare"))
        self.assertEqual(member.status("/api/v1/namespaces/bare/pods", "POST", pod("p")), 403, "nothing would create the account")

    def test_privileged(self) -> None:
        privileged = pod("p", securityContext={"privileged": True})
        member = Member(self).start()
        member.create(PODS, privileged)
        member.restart("--allow-privileged=false")
        member.create(PODS, pod("plain"))
        member.must("PATCH", f"{PODS}/p/status", {"status": {"phase": "Running"}})
        job = named("j", spec={"template": {"spec": {**privileged["spec"], "restartPolicy": "Never"}}})
        for path, body, start in [(PODS, privileged, "spec"), ("/apis/batch/v1/namespaces/default/jobs", job, "spec.template.spec")]:
            self.assertIn(
                f"{start}.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy",
                member.call("POST", path, body)[1]["message"])


class RuntimeConfig(Case):
    def test_crds_and_rbac_without_pods(self) -> None:
        member = Member(self).start()
        member.create(PODS, pod("kept"))
        member.restart("--runtime-config=api/all=false,apiextensions.k8s.io/v1,rbac.authorization.k8s.io/v1,v1/namespaces")
        things = member.define("things", "Thing")
        member.create(things, named("a", apiVersion="example.test/v1", kind="Thing"))
        member.define("others", "Other")
        member.must("DELETE", f"{CRDS}/others.example.test")
        until(lambda: member.status("/apis/example.test/v1/others") == 404, "the CRD to go")
        for path in [PODS, MAPS, f"{PODS}/kept/status", "/apis/apps", "/apis/apps/v1", "/openapi/v3/apis/apps/v1"]:
            self.assertEqual(member.status(path), 404, path)
        self.assertEqual(member.status("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", "POST", {}), 404)
        for path in [f"{RBAC}/clusterroles/admin", f"{things}/a", "/openapi/v3/apis/rbac.authorization.k8s.io/v1"]:
            self.assertEqual(member.status(path), 200, path)
        groups = [group["name"] for group in member.get("/apis")["groups"]]
        self.assertEqual(groups, ["rbac.authorization.k8s.io", "apiextensions.k8s.io", "example.test"])
        self.assertEqual({resource["name"].split("/")[0] for resource in member.get("/api/v1")["resources"]}, {"namespaces"})
        member.restart()
        self.assertEqual(member.status(f"{PODS}/kept"), 200)


class Events(Case):
    def test_lifetime(self) -> None:
        member = Member(self).start("--event-ttl=1s")
        events = "/api/v1/namespaces/default/events"
        member.create(events, named("e", involvedObject={"kind": "Pod", "namespace": "default", "name": "p"}))
        until(lambda: member.status(f"{events}/e") == 404, "the event's deletion")


class Encryption(Case):
    def test_unknown_resources(self) -> None:
        unknown = ["secret", "secrets, configmaps", "deployments", "deployment.apps", "*.app", "a.b.test, c.b.test"]
        known = ["secrets", "events", "deployments.apps", "*.batch", "widgets.example.test"]
        member = Member(self)
        refusal = run(PROGRAMS / "keelson", *member.flags, encryption(self.folder / "keys", unknown + known, "a"))
        self.assertNotEqual(refusal.returncode, 0)
        self.assertEqual([name for name in unknown + known if f"'{name}'" in refusal.stderr], unknown)
        member.start(encryption(self.folder / "keys", known, "a"))


if __name__ == "__main__":
    unittest.main()
