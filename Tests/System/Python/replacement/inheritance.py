"""What a member inherits from a kube-apiserver or an earlier release: objects without defaults, roles and flags."""

import base64
import http.client
import json
import shlex
import socket
import subprocess
import unittest

from harness import (
    MAPS,
    PODS,
    PORTS,
    PROGRAMS,
    RBAC,
    SERVICES,
    TIMEOUT_SECONDS,
    Case,
    Client,
    Member,
    named,
    pod,
    run,
    service,
    until,
)

CONTROL = PROGRAMS / "keelsonctl"
MERGE = {"Content-Type": "application/merge-patch+json"}
POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"


class Inheritance(Case):
    def store(self, key, kind, content, as_json=False):
        """Writes an object as protobuf or JSON, past the Kubernetes API. Returns its revision."""
        content["metadata"] |= {"uid": key, "creationTimestamp": "2020-06-01T00:00:00Z"}
        if "/default/" in key:
            content["metadata"]["namespace"] = "default"
        text = json.dumps({"apiVersion": "v1", "kind": kind} | content).encode()
        value = text if as_json else subprocess.run([CONTROL, "kube", "encode"], input=text, capture_output=True, check=True).stdout
        body = {"key": base64.b64encode(f"/registry/{key}".encode()).decode(), "value": base64.b64encode(value).decode()}
        return self.member.etcd("/v3/kv/put", body)[1]["header"]["revision"]

    def watch(self, path):
        connection = http.client.HTTPSConnection("127.0.0.1", self.member.port, timeout=TIMEOUT_SECONDS, context=self.member.tls)
        self.addCleanup(connection.close)
        connection.request("GET", f"{path}&watch=true", headers={"Authorization": f"Bearer {self.member.token}"})
        return (json.loads(line) for line in connection.getresponse())

    def names(self, path):
        return [each["metadata"]["name"] for each in self.member.get(path)["items"]]

    def test_a_status_write_cannot_shed_a_policy(self):
        member = Member(self, "--unsafe-no-fsync").start()
        path = "/api/v1/namespaces/default"
        member.must("PATCH", path, {"metadata": {"labels": {"guard": "on"}}})
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["namespaces", "namespaces/status"]}
        constraints = {"namespaceSelector": {"matchLabels": {"guard": "on"}}, "resourceRules": [rule]}
        member.create(f"{POLICIES}ies", named("frozen", spec={"matchConstraints": constraints, "validations": [{"expression": "false"}]}))
        member.create(f"{POLICIES}ybindings", named("frozen", spec={"policyName": "frozen", "validationActions": ["Deny"]}))
        removal = {"metadata": {"labels": {"guard": None}}}
        self.assertEqual(member.status(f"{path}/status", "PATCH", removal), 422)
        self.assertEqual(member.status(path, "PATCH", removal), 200)

    def test_defaults(self):
        member = self.member = Member(self, "--unsafe-no-fsync").start()
        label = {"kubernetes.io/metadata.name": "old"}
        by_label = "/api/v1/namespaces?labelSelector=kubernetes.io/metadata.name=old"
        live = self.watch(by_label)
        revision = self.store("namespaces/old", "Namespace", named("old"))
        namespace = member.get("/api/v1/namespaces/old")
        self.assertEqual((namespace["metadata"]["labels"], namespace["status"]), (label, {"phase": "Active"}))
        self.assertEqual(namespace["metadata"]["resourceVersion"], revision)
        self.assertEqual(self.names(by_label), ["old"])
        for events in (live, self.watch(by_label), self.watch(f"{by_label}&resourceVersion={int(revision) - 1}")):
            self.assertEqual(next(events), {"type": "ADDED", "object": namespace})

        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "DELETE"], "resources": ["secrets", "namespaces"]}
        constraints = {"namespaceSelector": {"matchLabels": label}, "resourceRules": [rule]}
        member.create(f"{POLICIES}ies", named("frozen", spec={"matchConstraints": constraints, "validations": [{"expression": "false"}]}))
        member.create(f"{POLICIES}ybindings", named("frozen", spec={"policyName": "frozen", "validationActions": ["Deny"]}))
        self.assertIn("denied request", member.call("POST", "/api/v1/namespaces/old/secrets", named("a"))[1]["message"])
        manifest = self.folder / "secret.json"
        manifest.write_text(json.dumps(named("a", apiVersion="v1", kind="Secret")))
        for source in (["--endpoints", member.endpoint], ["--kubeconfig", member.kubeconfig]):
            self.assertIn("denied request", run(CONTROL, "apply", *source, "-n", "old", "-f", manifest).stderr)

        deletion = run(CONTROL, "--endpoints", member.endpoint, "kube", "delete", "namespace", "old")
        self.assertIn("denied request", deletion.stderr)

        # A record in another form reaches a write as it is stored.
        self.store("namespaces/old", "Namespace", named("old"), as_json=True)
        self.assertEqual(member.status("/api/v1/namespaces/old", "DELETE"), 422)
        self.store("namespaces/ending", "Namespace", {"metadata": {"name": "ending", "finalizers": ["example.com/a"]}}, as_json=True)
        member.must("DELETE", "/api/v1/namespaces/ending")
        self.assertEqual(self.names("/api/v1/namespaces?labelSelector=kubernetes.io/metadata.name=ending"), ["ending"])

        # The second Secret is too large for an event loop.
        opaque = self.watch("/api/v1/namespaces/default/secrets?fieldSelector=type=Opaque")
        for name, data in {"small": {"a": "YWJj"}, "large": {"a": "YWJj" * 40_000}}.items():
            self.store(f"secrets/default/{name}", "Secret", named(name, data=data))
            self.assertEqual(next(opaque)["object"]["data"], data)
            member.must("DELETE", f"/api/v1/namespaces/default/secrets/{name}")
            self.assertEqual(next(opaque)["type"], "DELETED")

        # A key whose former version was complete is checked again, and a partial update keeps the defaults.
        member.create(PODS, pod("web"))
        self.store("pods/default/web", "Pod", pod("web"))
        self.assertEqual(self.names(f"{PODS}?fieldSelector=spec.restartPolicy=Always"), ["web"])
        spec = member.get(f"{PODS}/web")["spec"]
        self.assertEqual(spec["containers"][0]["imagePullPolicy"], "Always")
        self.assertEqual(member.call("PATCH", f"{PODS}/web/status", {"status": {"message": "a"}}, MERGE)[1]["spec"], spec)
        self.assertEqual(member.get(f"{PODS}/web")["spec"], spec)

        self.store("services/specs/default/web", "Service", service("web", clusterIP="10.96.0.77"))
        spec = member.get(f"{SERVICES}/web")["spec"]
        self.assertEqual((spec["clusterIPs"], spec["ipFamilies"], spec["ipFamilyPolicy"]), (["10.96.0.77"], ["IPv4"], "SingleStack"))
        self.store("persistentvolumeclaims/default/data", "PersistentVolumeClaim", named("data"))
        self.assertEqual(member.get("/api/v1/namespaces/default/persistentvolumeclaims/data")["status"], {"phase": "Pending"})

    def test_stored_ip_family(self):
        member = self.member = Member(self, "--unsafe-no-fsync").start("--service-cluster-ip-range=fd00::/112")
        until(lambda: self.names("/apis/networking.k8s.io/v1/servicecidrs"), "the ServiceCIDR")
        self.store("services/specs/default/web", "Service", service("web", clusterIP="None", selector={"app": "web"}))
        member.restart()
        self.assertEqual(member.get(f"{SERVICES}/web")["spec"]["ipFamilies"], ["IPv6"])

        # These records reach a write as they are stored. Each kind of write must start from what a read shows.
        path, change = f"{SERVICES}/json", {"metadata": {"annotations": {"a": "b"}}}
        writes = [("PATCH", path, change, MERGE), ("PATCH", f"{path}/status", change, MERGE), ("DELETE", path)]
        for selector, families in (({"app": "web"}, ["IPv6"]), ({}, ["IPv6", "IPv4"])):
            for write in writes:
                with self.subTest(selector=selector, write=write[:2]):
                    old = service("json", clusterIP="None", selector=selector)
                    old["metadata"]["finalizers"] = ["example.com/a"]
                    self.store("services/specs/default/json", "Service", old, as_json=True)
                    spec = member.get(path)["spec"]
                    self.assertEqual(spec["ipFamilies"], families)
                    self.assertEqual(member.call(*write)[1]["spec"], spec)
                    self.assertEqual(member.get(path)["spec"], spec)

    def test_retired_role(self):
        member = Member(self, "--unsafe-no-fsync").start()
        name = "system:controller:service-ca-cert-publisher"
        role, binding = f"{RBAC}/clusterroles/{name}", f"{RBAC}/clusterrolebindings/{name}"
        metadata = {
            "name": name, "labels": {"kubernetes.io/bootstrapping": "rbac-defaults"},
            "annotations": {"rbac.authorization.kubernetes.io/autoupdate": "true"}}
        rules = [
            {"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create", "update"]},
            {"apiGroups": ["", "events.k8s.io"], "resources": ["events"], "verbs": ["create", "patch", "update"]}]
        account = {"kind": "ServiceAccount", "namespace": "kube-system", "name": "service-ca-cert-publisher"}
        member.create(f"{RBAC}/clusterroles", {"metadata": metadata, "rules": rules})
        member.create(f"{RBAC}/clusterrolebindings", {
            "metadata": metadata, "roleRef": {"kind": "ClusterRole", "name": name}, "subjects": [account]})
        own = f"{RBAC}/namespaces/default/rolebindings"
        member.create(own, named("own", roleRef={"kind": "ClusterRole", "name": name}, subjects=[{"kind": "User", "name": "bob"}]))
        member.restart()
        until(lambda: member.status(binding) == 404, "the deletion of the binding")
        self.assertEqual(member.status(role), 200)

        member.must("DELETE", f"{own}/own")
        member.restart()
        until(lambda: [member.status(role), member.status(binding)] == [404, 404], "the deletion")

    def limits(self, *limits):
        content = {"apiVersion": "eventratelimit.admission.k8s.io/v1alpha1", "kind": "Configuration", "limits": limits}
        (self.folder / "limits.json").write_text(json.dumps(content))
        (self.folder / "admission.json").write_text(json.dumps({
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration",
            "plugins": [{"name": "EventRateLimit", "path": "limits.json"}]}))
        return f"--admission-control-config-file={self.folder}/admission.json"

    def preflight(self, *command):
        manifest = self.folder / "kube-apiserver.yaml"
        manifest.write_text(json.dumps(pod("kube-apiserver", command=command)))
        return run(CONTROL, "--endpoints", self.member.endpoint, "kube", "preflight", "--apiserver-manifest", manifest)

    def test_hardened_flags(self):
        member = self.member = Member(self, "--unsafe-no-fsync").start()
        member.create(PODS, pod("old", image="i:1"))
        member.create(SERVICES, service("old", externalIPs=["192.0.2.1", "192.0.2.2"]))

        refused = self.preflight(
            "/go-runner", "/bin/kube-apiserver", "--audit-webhook-config-file", "a", "--typo", "--request-timeout=5m",
            "--enable-admission-plugins=AlwaysDeny,Priority", "--enable-admission-plugins=PodNodeSelector",
            "--feature-gates=CBORServingAndStorage=true", "--authorization-mode=ABAC,RBAC", "--advertise-address=$(IP)",
            "--etcd-compaction-interval=0",
            "--etcd-servers-overrides=/secrets#http://127.0.0.1:1", "--etcd-servers-overrides=/events#http://127.0.0.1:1",
            self.limits({"type": "Server", "qps": 0, "burst": 1}))
        self.assertEqual(refused.returncode, 1)
        self.assertIn("9 problems", refused.stderr, refused.stdout)
        for text in ("audit-webhook", "typo", "AlwaysDeny", "PodNodeSelector", "CBOR", "ABAC", "variable", "qps", "other stores"):
            self.assertRegex(refused.stdout, f"problem: .*{text}")
        self.assertIn("warning: --request-timeout", refused.stdout)
        self.assertNotIn("--auto-compaction-retention", refused.stdout)
        self.assertRegex(refused.stdout, "needs no .*--etcd-compaction-interval")
        for text in ("--enable-admission-plugins=Priority\n", "--disable-admission-plugins=NodeRestriction\n"):
            self.assertIn(text, refused.stdout)
        self.assertIn("runs kube-apiserver directly", self.preflight("etcd").stderr)
        broken = self.folder / "broken.yaml"
        broken.write_text("kind: Pod\nmetadata:\n\tname: a\n")
        failure = run(CONTROL, "--endpoints", member.endpoint, "kube", "preflight", "--apiserver-manifest", broken)
        self.assertRegex(failure.stderr, r"\AError: \S+/broken.yaml:3:1: .*\n\Z")

        sign_in = self.folder / "authentication.json"
        empty = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": []}
        for content in ({}, {"anonymous": {"enabled": False}}):
            sign_in.write_text(json.dumps(empty | content))
            report = self.preflight("kube-apiserver", f"--authentication-config={sign_in}").stdout
            self.assertEqual("--anonymous-auth=true" in report, not content, report)

        accepted = self.preflight(
            "kube-apiserver", "--authorization-mode=Node,RBAC", "--bind-address=127.0.0.1", f"--secure-port={member.port}",
            "--enable-admission-plugins=NodeRestriction,AlwaysPullImages,DenyServiceExternalIPs,EventRateLimit",
            "--etcd-servers=https://127.0.0.1:1", "--profiling=false", "--service-cluster-ip-range=10.96.0.0/12",
            "--tls-min-version=VersionTLS12", "--tls-cipher-suites=TLS_AES_128_GCM_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "--v=2",
            self.limits({"type": "Namespace", "qps": 1, "burst": 2}))
        self.assertEqual(accepted.returncode, 0, accepted.stdout + accepted.stderr)
        member.restart(*(shlex.split(line)[0] for line in accepted.stdout.splitlines() if line.startswith("  --")))
        self.check_pull_policy(member)
        self.check_external_ips(member)
        self.check_event_rate(member)

    def test_flag_combinations(self):
        self.member = Member(self, "--unsafe-no-fsync").start()
        refused = self.preflight(
            "kube-apiserver", "--authorization-mode=Node", "--enable-admission-plugins=EventRateLimit",
            "--audit-log-maxage=30", "--oidc-client-id=a")
        self.assertEqual(refused.returncode, 1)
        for text in ('mode is "Node"', "needs limits", "needs --audit-log-path", "specified together"):
            self.assertRegex(refused.stdout, f"problem: .*{text}")

        policy = self.folder / "policy.json"
        policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}))
        accepted = self.preflight(
            "kube-apiserver", f"--audit-policy-file={policy}", f"--audit-log-path={self.folder}/audit.log",
            "--authorization-mode=Node,Webhook", f"--authorization-webhook-config-file={self.folder}/absent")
        self.assertEqual(accepted.returncode, 0, accepted.stdout)
        self.assertRegex(accepted.stdout, "warning: .*absent cannot be read here")
        self.assertFalse((self.folder / "audit.log").exists())

    def check_pull_policy(self, api):
        new = pod("new", image="i:1", imagePullPolicy="Never")
        new["spec"] |= {"initContainers": [{"name": "first", "image": "i:1"}], "volumes": [{"name": "v", "image": {"reference": "i:1"}}]}
        spec = api.create(PODS, new)["spec"]
        self.assertEqual([each["imagePullPolicy"] for each in spec["containers"] + spec["initContainers"]], ["Always"] * 2)
        self.assertEqual(spec["volumes"][0]["image"]["pullPolicy"], "Always")

        old = api.call("PATCH", f"{PODS}/old", {"spec": {"activeDeadlineSeconds": 9}}, MERGE)[1]
        self.assertEqual(old["spec"]["containers"][0]["imagePullPolicy"], "IfNotPresent")
        old["spec"]["containers"][0]["image"] = "private:1"
        self.assertEqual(api.status(f"{PODS}/old", "PUT", old), 422)

    def check_external_ips(self, api):
        self.assertEqual(api.status(SERVICES, "POST", service("new", externalIPs=["192.0.2.1"])), 403)
        api.create(SERVICES, service("new"))
        changes = [{"spec": {"externalIPs": [address]}} for address in ("192.0.2.1", "192.0.2.2")]
        self.assertEqual([api.call("PATCH", f"{SERVICES}/old", change, MERGE)[0] for change in changes], [200, 403])

    def check_event_rate(self, api):
        def report(namespace, query=""):
            event = {"metadata": {"generateName": "a"}, "involvedObject": {"namespace": namespace}}
            return api.call("POST", f"/api/v1/namespaces/{namespace}/events{query}", event)

        self.assertEqual([report("default")[0] for _ in range(2)], [201, 201])
        until(lambda: "limit reached on type Namespace for key default" in report("default")[1].get("message", ""), "the limit", 0)
        self.assertEqual([report("default", "?dryRun=All")[0], report("kube-system")[0]], [201, 201])
        until(lambda: report("default")[0] == 201, "a new token")

    def test_spellings(self):
        member, port = Member(self), next(PORTS)
        for flag, text in {
            "--secure-port=1": "give only one", "--profiling": "can only be false", "--v=a": "a number",
            "--feature-gates=CBORServingAndStorage=true": "only the defaults", "--enable-admission-plugins=EventRateLimit": "needs limits",
        }.items():
            self.assertIn(text, run(PROGRAMS / "keelson", *member.flags, flag).stderr)
        suites = ["--tls-cipher-suites=FIRST", "--tls-cipher-suites=SECOND"]
        self.assertIn("FIRST is not supported", run(PROGRAMS / "keelson", *member.flags, *suites).stderr)

        member.flags = [flag for flag in member.flags if not flag.startswith("--listen-kube-urls")]
        member.start(
            "--unsafe-no-fsync", "--bind-address", "127.0.0.1", f"--secure-port={port}", "--logging-format=text", "--profiling=false",
            "--service-account-lookup", "--feature-gates=RotateKubeletServerCertificate=true", "--etcd-compaction-interval=5m")
        Client(port, member.token).get(MAPS)
        self.assertNotEqual(member.process.log.read_text()[0], "{")

        # Each flag replaces only its own part of the variable.
        for address, flag in {"127.0.0.1:1": f"--secure-port={port}", f"127.0.0.2:{port}": "--bind-address=127.0.0.1"}.items():
            member.wrapper = ["env", f"KEELSON_LISTEN_KUBE_URLS=https://{address}"]
            member.restart("--unsafe-no-fsync", flag)
            Client(port, member.token).get(MAPS)
            self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.2", port))


if __name__ == "__main__":
    unittest.main()
