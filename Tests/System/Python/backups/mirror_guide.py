"""Runs the commands of run-beside-etcd.md, and its unit, beside a real etcd, kube-apiserver and kube-controller-manager."""

import base64
import os
import random
import re
import shutil
import time
import unittest
from pathlib import Path

from harness import PEERS, PORTS, PROGRAMS, EnvtestFiles, Pair, Process, encryption, kubeconfig, must_run, named, pod, service, until
from mirror_case import KEELSONCTL, MirrorCase, State, read, read_copy, seconds, stamp

ROOT = Path(__file__).parents[4]
GUIDE = (ROOT / "docs/control-plane/run-beside-etcd.md").read_text()
KEY, FILE, _, SETTINGS = re.findall(r"(?s)```(?:sh|ini)\n(.*?)```", GUIDE.partition("## Start the mirror in a pod")[0])
SETUP = f"{KEY}echo '{FILE}' >> /etc/keelson/mirror.env"
TARGET = '--backup-target "$KEELSON_BACKUP_TARGET"'
ROUNDS = 4 if os.environ.get("KEELSON_TEST_LONG") else 1
SHOP = "/api/v1/namespaces/shop"
APPS = "/apis/apps/v1/namespaces/shop"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"


class Guide(MirrorCase):
    def setUp(self) -> None:
        super().setUp()
        for name in ("etc/keelson", "etc/kubernetes/pki/etcd", "var/lib"):
            (self.folder / name).mkdir(parents=True)
        self.source_url = f"https://127.0.0.1:{next(PORTS)}"
        self.copy = f"--endpoints=unix://{self.folder}/var/lib/keelson-mirror/copy.sock"
        self.key = f"--backup-key-file={self.folder}/etc/keelson/mirror.key"
        self.replacements = {
            "/etc/": f"{self.folder}/etc/", "/var/lib/": f"{self.folder}/var/lib/",
            "/usr/local/bin": str(PROGRAMS), "https://127.0.0.1:2379": self.source_url, ":2481": f":{next(PORTS)}",
            "s3://backups/prod": self.target_url, "-g keelson": ""}
        self.commands = re.findall(r"(?m)^\$ (?!curl)(.*)", GUIDE)
        self.states: list[State] = []
        self.start_cluster()

    def start_cluster(self) -> None:
        pki = self.folder / "etc/kubernetes/pki/etcd"
        ca = Pair(pki / "ca")
        server = Pair(pki / "server", ca, "serverAuth,clientAuth")
        Pair(pki / "healthcheck-client", ca, "clientAuth")
        # Only the mirror and the guide's commands need the port with TLS.
        plain = f"http://127.0.0.1:{next(PORTS)}"
        self.source = f"--endpoints={plain}"
        self.start_etcd(
            PEERS / "bin/etcd", f"--listen-client-urls={plain},{self.source_url}", "--client-cert-auth",
            f"--trusted-ca-file={ca.certificate}", f"--cert-file={server.certificate}", f"--key-file={server.key}", url=plain)

        files = EnvtestFiles(self.folder)
        port = next(PORTS)
        self.admin = files.client(port)
        self.kubeconfig = kubeconfig(self.folder / "kubeconfig", port, files.serving_ca.certificate, files.admin)
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, plain), "--endpoint-reconciler-type=none",
            "--etcd-compaction-interval=0", encryption(self.folder / "etc/kubernetes/encryption.yaml", ["secrets"], "k"))
        process.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)
        self.start_manager()

    def start_manager(self) -> None:
        self.manager = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", f"--kubeconfig={self.kubeconfig}", "--secure-port=0",
            "--controllers=deployment,replicaset,namespace,garbagecollector", "--leader-elect-lease-duration=90s",
            "--leader-elect-renew-deadline=60s")
        self.manager.wait_until(lambda: self.admin.status(LEASE) == 200, interval=0.2)

    def local(self, text: str) -> str:
        return re.sub("|".join(map(re.escape, self.replacements)), lambda found: self.replacements[found[0]], text)

    def shell(self, script: str) -> str:
        return must_run(
            "bash", "-ec", f"exec 2>&1; cd {self.folder}\n{self.local(script)}",
            environment={"PATH": f"{PROGRAMS}:{PEERS}/bin:{os.environ['PATH']}"})

    def command(self, part: str, moment: str = "", fails: bool = False) -> str:
        """Runs the command of the guide that has some words."""
        [line] = [line for line in self.commands if part in line]
        self.commands.remove(line)
        line = line.replace(TARGET, f"{TARGET} --encryption-provider-config=/etc/kubernetes/encryption.yaml")
        return self.shell(SETTINGS + "! " * fails + re.sub(r"\d{4}-\S+Z", moment, line))

    def start_unit(self, name: str, **more: str) -> Process:
        unit = self.local((ROOT / f"deploy/systemd/{name}.service").read_text())
        [file] = re.findall(r"(?m)^EnvironmentFile=(.*)", unit)
        [command] = re.findall(r"(?m)^ExecStart=(.*)", unit)
        for credential, source in re.findall(r"(?m)^LoadCredential=(.*):(.*)", unit):
            shutil.copy(source, self.folder / credential)
        unit = unit.replace("%d", str(self.folder))
        settings = " ".join([*re.findall(r"(?m)^Environment=(.*)", unit), Path(file).read_text()])
        return self.start(*command.split(), environment=dict(word.split("=", 1) for word in settings.split()) | more)

    def start_mirror(self) -> None:
        self.mirror = self.start_unit("keelson-etcd-mirror", KEELSON_BACKUP_UPLOAD_INTERVAL="200ms")
        self.archived()

    def identities(self) -> set[tuple[str, str]]:
        lists = [f"{SHOP}/{kind}" for kind in ("secrets", "configmaps", "services", "pods")]
        lists += [f"{APPS}/deployments", f"{APPS}/replicasets"]
        objects = [self.admin.get(SHOP)] + [item for path in lists for item in self.admin.get(path)["items"]]
        return {(item["metadata"]["uid"], item.get("spec", {}).get("clusterIP", "")) for item in objects}

    def fill(self) -> None:
        self.admin.create("/api/v1/namespaces", named("shop"))
        self.admin.create(f"{SHOP}/secrets", named("password", stringData={"text": "swordfish"}))
        self.admin.create(f"{SHOP}/configmaps", named("prices"))
        self.admin.create(f"{SHOP}/services", service("web"))
        template = {"metadata": {"labels": {"app": "web"}}, "spec": pod("web")["spec"]}
        self.admin.create(f"{APPS}/deployments", named("web", spec={"selector": {"matchLabels": {"app": "web"}}, "template": template}))
        until(lambda: self.admin.get(f"{SHOP}/pods")["items"] and self.admin.get(f"{SHOP}/events")["items"], "the pod", interval=0.2)

    def change(self) -> None:
        self.admin.must("PUT", f"{SHOP}/configmaps/prices", named("prices", data={"tea": str(time.monotonic_ns())}))

    def record_source(self) -> None:
        """Remembers the source's states that are new, before a compaction removes them."""
        last = read(self.source)[0]
        self.states += [read(self.source, f"--rev={revision}")[1] for revision in range(self.recorded + 1, last + 1)]
        self.recorded = last

    def interrupt(self, compacts: bool, delay: float) -> str:
        """Kills the mirror just after a write, and returns a time at which it was down."""
        self.change()
        time.sleep(delay)
        self.mirror.kill()
        self.change()
        down = stamp(time.time())
        if compacts:
            self.change()
            self.record_source()
            must_run(KEELSONCTL, self.source, "compaction", str(self.recorded))
        self.start_mirror()
        return down

    def check_offered_moments(self, downtimes: list[str], chance: random.Random) -> None:
        ranges = self.listing()["ranges"]
        self.record_source()
        self.assertGreater(len(ranges), len(downtimes))
        position = 0
        for part in ranges:
            self.assertEqual([moment for moment in downtimes if part["fromTime"] <= moment <= part["toTime"]], [])
            for revision in range(part["fromRevision"], part["toRevision"] + 1):
                state = read_copy(self.copy, f"--rev={revision}")
                self.assertTrue(state in self.states[position:], f"the source never had revision {revision}, or had it earlier")
                position = self.states.index(state, position)

            # The start of a range is the time that is closest to a comparison.
            between = stamp(chance.uniform(seconds(part["fromTime"]), seconds(part["toTime"])))
            for moment in [part["fromTime"]] + ([between, part["toTime"]] if ROUNDS > 1 else []):
                process, store = self.exported(self.key, "--at", moment)
                self.assertTrue(read(store)[1] in self.states, f"the source never had the state of {moment}")
                process.kill()

    def await_garbage_collector(self) -> None:
        """Has the controllers look at the recovered pod, and waits until they have handled a later object."""
        [item] = self.admin.get(f"{SHOP}/pods")["items"]
        item["metadata"]["ownerReferences"][0]["blockOwnerDeletion"] = False
        self.admin.must("PUT", f"{SHOP}/pods/{item['metadata']['name']}", item)
        owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "gone"}
        self.admin.create(f"{SHOP}/configmaps", {"metadata": {"name": "orphan", "ownerReferences": [owner]}})
        until(lambda: self.admin.status(f"{SHOP}/configmaps/orphan") == 404, "the garbage collector", interval=0.2)

    def test_guide(self) -> None:
        chance = random.Random(1)
        self.recorded = read(self.source)[0] - 1
        self.shell(SETUP)
        self.start_mirror()
        self.fill()
        self.archived()
        downtimes = [self.interrupt(compacts, chance.uniform(0, 0.01)) for compacts in [False, True] * ROUNDS]
        before = self.archived()
        identities = self.identities()

        self.admin.must("DELETE", SHOP)
        until(lambda: self.admin.status(SHOP) == 404, "the deletion", interval=0.5)
        self.archived()
        self.record_source()
        must_run(KEELSONCTL, self.source, "compaction", str(self.recorded))
        self.assertIn("changes may be lost", self.command("backup list"))
        self.assertRegex(self.command("kube history", fails=True), r"(?s)deleted [^\n]* <unknown>\n.*has missed changes")
        self.assertRegex(self.command("keelson open", before), r"password +Opaque +1")
        # This reads every revision, and the recovery's probes of the garbage collector add more than a thousand.
        self.check_offered_moments(downtimes, chance)

        self.manager.kill()
        # The next manager would otherwise wait until the Lease expires.
        self.admin.must("DELETE", LEASE)
        self.start_manager()
        self.command("kube recover")
        self.await_garbage_collector()
        self.assertEqual(self.identities(), identities)
        self.assertEqual(base64.b64decode(self.admin.get(f"{SHOP}/secrets/password")["data"]["text"]), b"swordfish")
        self.archived()
        for state in (read(self.source)[1], read_copy(self.copy)):
            self.assertTrue(base64.b64decode(state[b"/registry/secrets/shop/password"][0]).startswith(b"k8s:enc:aesgcm:"))

        self.command("backup export", before)
        self.command("etcdutl")
        _, restored = self.serve(self.folder / "var/lib/etcd-restored")
        state = read(restored)[1]
        self.assertTrue(state in self.states)
        lease = next(lease for key, (_, lease) in state.items() if key.startswith(b"/registry/events/shop/"))
        self.assertIn("TTL(3660s)", must_run(KEELSONCTL, restored, "lease", "timetolive", f"{lease:x}"))
        self.assertEqual(self.identities(), identities)
        self.assertEqual(self.commands, [])


if __name__ == "__main__":
    unittest.main()
