"""`keelson open` shows a backup as it was, and neither changes nor contacts anything."""

import base64
import json
import lzma
import os
import re
import select
import shlex
import socket
import subprocess
import time
import unittest
from pathlib import Path

from harness import (
    CRDS,
    MAPS,
    PEERS,
    PODS,
    PORTS,
    PROGRAMS,
    RBAC,
    Case,
    Client,
    EnvtestFiles,
    Member,
    encryption,
    must_run,
    named,
    pod,
    run,
)
from http_client import request
from sparse_objects import SparseObjects

OPEN = [PROGRAMS / "keelson", "open"]
KUBECTL = PEERS / "bin/kubectl"
SECRETS = "/api/v1/namespaces/default/secrets"


class Opening(Case):
    def open(self, *arguments):
        self.process = self.start(*OPEN, *arguments, environment=os.environ)
        self.process.wait_until(lambda: "Ctrl-C" in self.process.log.read_text())
        [path] = re.findall("export KUBECONFIG=(.*)", self.process.log.read_text())
        self.config = Path(shlex.split(path)[0])
        port, token = re.findall(r'(?s)https://127\.0\.0\.1:(\d+).*token: "(\w+)"', self.config.read_text())[0]
        return Client(int(port), token)

    def control(self, *words):
        return must_run(PROGRAMS / "keelsonctl", "--endpoints", self.endpoint, *words)

    def save(self):
        self.control("snapshot", "save", self.folder / "state.db")
        return self.folder / "state.db"

    def start_member(self, *flags):
        member = Member(self, "--unsafe-no-fsync", *flags).start()
        self.endpoint = member.endpoint
        return member


class OwnBackups(Opening):
    def test_apply_sets_under_a_prefix(self):
        keys = encryption(self.folder / "keys", ["secrets"], "a")
        self.start_member(keys)
        file = self.folder / "map.json"
        file.write_text(json.dumps(named("a", apiVersion="v1", kind="ConfigMap")))
        for prefix in "registry", "tenant":
            self.control("apply", "-f", file, f"--applyset=of-{prefix}", f"--etcd-prefix=/{prefix}", keys)
        self.open(self.save(), "--etcd-prefix=/tenant", keys)
        listed = must_run(PROGRAMS / "keelsonctl", "kube", "applyset", "list", "-A", f"--kubeconfig={self.config}")
        self.assertIn("of-tenant", listed)
        self.assertNotIn("of-registry", listed)

    def test_the_command_inherits_only_the_shells_descriptors(self):
        self.start_member()
        shell = ["sh", "-c", '"$@" ls /proc/self/fd 7</dev/null', "sh"]
        self.assertEqual(must_run(*shell, *OPEN, self.save(), "--"), must_run(*shell))

    def test_nothing_runs(self):
        encrypted = ["secrets", "rolebindings.rbac.authorization.k8s.io", "customresourcedefinitions.apiextensions.k8s.io"]
        keys = encryption(self.folder / "keys", encrypted, "a")
        member = self.start_member(keys, "--kube-controllers=*,-garbagecollector")
        member.create(SECRETS, named("prices", data={"tea": "c2V2ZW50ZWVu"}))
        member.create(PODS, pod("web"))
        orphan = named("orphan")
        orphan["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", "name": "gone", "uid": "1"}]
        member.create(MAPS, orphan)
        member.create("/api/v1/namespaces/default/serviceaccounts", named("shop"))
        token = member.token_of("shop")
        role = {"kind": "ClusterRole", "name": "cluster-admin"}
        member.create(f"{RBAC}/namespaces/default/rolebindings", named("jane", roleRef=role, subjects=[{"kind": "User", "name": "jane"}]))

        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        address = {"url": f"https://127.0.0.1:{listener.getsockname()[1]}"}
        widgets = member.define("widgets", "Widget")
        widget = member.create(widgets, named("old", apiVersion="/".join(widgets.split("/")[2:4]), kind="Widget"))
        [crd] = [each for each in member.get(CRDS)["items"] if each["spec"]["names"]["kind"] == "Widget"]
        crd["spec"]["versions"].append(crd["spec"]["versions"][0] | {"name": "v2", "storage": False})
        crd["spec"]["conversion"] = {"strategy": "Webhook", "webhook": {"clientConfig": address, "conversionReviewVersions": ["v1"]}}
        patch = {"Content-Type": "application/merge-patch+json"}
        self.assertEqual(member.call("PATCH", f"{CRDS}/{crd['metadata']['name']}", {"spec": crd["spec"]}, patch)[0], 200)
        everything = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*/*"]}
        hook = {"name": "all.example.org", "clientConfig": address, "rules": [everything], "sideEffects": "None"}
        hooks = named("all", webhooks=[hook | {"admissionReviewVersions": ["v1"]}])
        member.create("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", hooks)
        snapshot = self.save()
        member.process.kill()
        while select.select([listener], [], [], 0)[0]:
            listener.accept()[0].close()
        saved = snapshot.read_bytes()

        api = self.open(snapshot, keys)
        maps = api.get(MAPS)
        status = json.loads(self.control("snapshot", "status", snapshot, "-w", "json"))
        self.assertEqual(int(maps["metadata"]["resourceVersion"]), status["revision"])
        table = {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io"}
        rows = api.call("GET", PODS, None, table)[1]["rows"]
        self.assertEqual(api.get(f"{SECRETS}/prices")["data"], {"tea": "c2V2ZW50ZWVu"})
        self.assertEqual(api.get(widgets.replace("/v1/", "/v2/"))["items"], [widget])
        self.assertEqual(api.get(widgets.replace("/v1/", "/v2/") + "/old"), widget)

        can_i = [KUBECTL, "--kubeconfig", self.config, "auth", "can-i", "delete", "pods", "--as=jane"]
        self.assertEqual([run(*can_i, "-n", name).stdout for name in ("default", "kube-system")], ["yes\n", "no\n"])
        self.assertEqual([Client(api.port, each).status(PODS) for each in (token, member.token, "")], [401] * 3)
        api.get("/openid/v1/jwks")
        requests = [("POST", MAPS), ("DELETE", MAPS), ("PUT", f"{MAPS}/orphan"), ("GET", f"{PODS}/web/log"), ("GET", f"{PODS}/web/exec")]
        for method, path in [*requests, ("POST", "/apis/keelson.dev/v1/apply"), ("POST", widgets)]:
            self.assertIn("shows a backup", api.call(method, path, named("new"))[1]["message"])

        # Ages have a resolution of one second.
        time.sleep(1.1)
        self.assertEqual(api.call("GET", PODS, None, table)[1]["rows"], rows)
        self.assertEqual(api.get(MAPS), maps)
        self.assertEqual(select.select([listener], [], [], 0)[0], [])
        self.assertEqual(snapshot.read_bytes(), saved)

        folder = self.config.parents[1]
        self.assertEqual(folder.stat().st_mode & 0o777, 0o700)
        self.assertEqual([file for file in folder.rglob("*") if file.is_file() and b"seventeen" in file.read_bytes()], [])
        self.process.kill()
        without_keys = self.open(snapshot)
        self.assertFalse(folder.exists())
        self.assertRegex(self.process.log.read_text(), "(?s)values cannot be decrypted.*CRDs are among them")
        as_jane = without_keys.call("GET", PODS, None, {"Impersonate-User": "jane"})
        review = without_keys.call("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {"user": "jane"}})
        for _, refusal in (as_jane, review):
            self.assertIn("roles cannot be decrypted", refusal["message"])
        self.assertEqual([without_keys.status(path) for path in (PODS, SECRETS)], [200, 500])
        self.assertEqual(self.process.stop(), 0)
        self.assertFalse(self.config.parents[1].exists())

    def test_target_and_wrong_files(self):
        (self.folder / "target").mkdir()
        target = f"file://{self.folder}/target"
        member = self.start_member(f"--backup-target={target}", "--backup-upload-interval=20ms", "--backup-drill=false")
        self.control("cluster", "check", "--voters=1")
        revision = member.create(MAPS, named("settings"))["metadata"]["resourceVersion"]
        member.must("DELETE", f"{MAPS}/settings")
        self.control("cluster", "check", "--voters=1")
        saved = self.save().read_bytes()
        member.process.stop()

        command = ["--", KUBECTL, "get", "configmap", "settings", "-o", "name"]
        self.assertEqual(must_run(*OPEN, "--backup-target", target, "--revision", revision, *command), "configmap/settings\n")
        self.assertIn("NotFound", run(*OPEN, "--backup-target", target, *command).stderr)
        self.assertEqual(run(*OPEN, "--backup-target", target, "--", "/bin/sh", "-c", "exit 7").returncode, 7)
        self.assertEqual(run(*OPEN, "--backup-target", target, "--at=2001-01-01T00:00:00Z", "--", "/bin/true").returncode, 1)

        damaged = saved[:-40] + b"12345678" + saved[-32:]
        files = {"unxz": lzma.compress(saved), "empty": b"", "not a snapshot": b"kind: List\n" * 999}
        files |= {"SHA-256": damaged, "damaged": saved[:16384], "cut off": damaged[:-1], "extended": damaged + b"\n"}
        for cause, content in files.items():
            (self.folder / "file").write_bytes(content)
            done = run(*OPEN, self.folder / "file", "--", "/bin/true")
            self.assertIn(cause, done.stderr)
            self.assertEqual(done.returncode, 1)


class OtherCluster(Opening):
    maxDiff = None

    def start_apiserver(self, files, peer, flags):
        server = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *files.flags(peer.port, self.endpoint), *flags, "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none", "--watch-cache=false", "--feature-gates=ImageVolume=true,MaxUnavailableStatefulSet=true")
        server.wait_until(lambda: peer.status("/api/v1/namespaces/default") == 200 and peer.status("/readyz") == 200, interval=0.25)
        return server

    def etcd(self, method, **fields):
        body = {name: base64.b64encode(value).decode() for name, value in fields.items()}
        self.assertEqual(request(self.endpoint, "POST", f"/v3/kv/{method}", body).status, 200)

    def store_without_defaults(self, generator):
        """Stores objects of each kind: one as protobuf, and the others as JSON, which both servers also read."""
        keys = []
        for kind in generator.kinds:
            for number, (key, content) in enumerate(generator.objects(kind, 5)):
                value = json.dumps(content).encode()
                if number == 0:
                    value = subprocess.run([PROGRAMS / "keelsonctl", "kube", "encode"], input=value, capture_output=True, check=True).stdout
                keys.append(f"/tenant{key}".encode())
                self.etcd("put", key=keys[-1], value=value)
        return keys

    def test_same_objects_as_kube_apiserver(self):
        _, self.endpoint = self.start_etcd(PEERS / "bin/etcd")
        files = EnvtestFiles(self.folder)
        peer = files.client(next(PORTS))
        flags = [encryption(self.folder / "keys", ["secrets"], "a", reads_plain=True), "--etcd-prefix=/tenant"]
        server = self.start_apiserver(files, peer, flags)
        peer.create(SECRETS, named("prices", data={"tea": "b25l"}))
        # An Event has a lease.
        peer.create("/api/v1/namespaces/default/events", named("started", involvedObject={"namespace": "default"}))
        peer.define("widgets", "Widget")
        generator = SparseObjects(peer, seed=1)
        self.assertGreater(len(generator.kinds), 50)

        # The generated objects are not valid, so kube-apiserver must see them only in the history, where it does not act on them.
        server.kill()
        keys = self.store_without_defaults(generator)
        snapshot = self.save()
        for key in keys:
            self.etcd("deleterange", key=key)
        self.start_apiserver(files, peer, flags)

        self.assertIn("use --etcd-prefix /tenant", run(*OPEN, snapshot, "--", "/bin/true").stderr)
        api = self.open(snapshot, *flags)
        for kind in generator.kinds:
            shown = api.get(kind.path)
            moment = f"?resourceVersion={shown['metadata']['resourceVersion']}&resourceVersionMatch=Exact"
            for item, expected in zip(shown["items"], peer.get(kind.path + moment)["items"], strict=True):
                # These defaults are newer than the kube-apiserver of the tests.
                if kind.name == "CSIDriver":
                    expected["spec"]["preventPodSchedulingIfMissing"] = False
                if kind.name == "CSINode":
                    expected["status"] = {}
                with self.subTest(kind.path):
                    self.assertEqual(item, expected)


if __name__ == "__main__":
    unittest.main()
