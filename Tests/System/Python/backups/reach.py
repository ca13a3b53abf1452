"""Commands say how far back a history reaches, and a kube-apiserver with the documented flags leaves it to the member."""

import json
import re
import unittest

from harness import MAPS, PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, Member, Word, must_run, named, run, until

CONTROL = PROGRAMS / "keelsonctl"
TIME = r" \(\d{4}-\S+Z\)"
WARNING = "start that with --etcd-compaction-interval=0"
LEDGER = {"apiVersion": "v1", "kind": "ConfigMap", **named("ledger")}


class ReachCase(Case):
    endpoint = ""

    def control(self, *words: Word) -> str:
        return must_run(CONTROL, f"--endpoints={self.endpoint}", *words)

    def error(self, source: str, *words: Word) -> str:
        result = run(CONTROL, *words, source)
        self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
        return result.stderr

    def revision(self) -> int:
        return int(json.loads(self.control("put", "marker", "", "-w", "json"))["header"]["revision"])


class Sources(ReachCase):
    def lose_ledger(self) -> int:
        """Compacts the deletion of a ConfigMap, and returns the compacted revision."""
        manifest = self.folder / "ledger.json"
        manifest.write_text(json.dumps(LEDGER))
        self.control("apply", "-f", manifest)
        self.control("kube", "delete", "cm", "ledger")
        self.assertIn("first revision", self.error(f"--endpoints={self.endpoint}", "kube", "recover", "cm/legder", "--dry-run"))
        revision = self.revision()
        self.control("compaction", str(revision))
        return revision

    def check(self, source: str, reach: str) -> None:
        export = ["kube", "export", "--out", f"{self.folder}/export", "--revision=1"]
        for words in (["kube", "get", "cm", "--revision=1"], export, ["kube", "history", "cm/ledger"]):
            self.assertRegex(self.error(source, *words), reach, words)

    def check_recovery(self, source: str, reach: str) -> None:
        for flags in ([], ["--revision=1"]):
            self.assertRegex(self.error(source, "kube", "recover", "cm/ledger", "--dry-run", *flags), reach, flags)

    def test_member(self) -> None:
        member = Member(self, "--unsafe-no-fsync").start()
        self.endpoint = member.endpoint
        sources = [f"--endpoints={member.endpoint}", f"--kubeconfig={member.kubeconfig}"]
        for source in sources:
            self.assertRegex(self.error(source, "kube", "get", "cm", "--at=24h"), f"--at 24h: .* revision 1{TIME}, because nothing older")

        revision = self.lose_ledger()
        for source in sources:
            self.check(source, f"begins at revision {revision}{TIME}, because a client")
        self.check_recovery(sources[0], f"begins at revision {revision}{TIME}, because a client")
        self.control("put", "compact_rev_key", str(revision))
        for source in sources:
            self.assertIn("because a kube-apiserver", self.error(source, "kube", "get", "cm", "--at=24h"))

        snapshot = self.folder / "backup.db"
        self.control("snapshot", "save", snapshot)
        self.check(f"--snapshot={snapshot}", f"begins at revision {revision}, because .* before the store was backed up")
        lost = self.error(sources[0], "kube", "recover", "cm/ledger", "--dry-run", f"--snapshot={snapshot}")
        self.assertIn(f"begins at revision {revision}, because", lost)

    def test_etcd(self) -> None:
        _, self.endpoint = self.start_etcd(PEERS / "bin/etcd")
        source = f"--endpoints={self.endpoint}"
        revision = self.lose_ledger()
        self.check(source, f"begins at revision {revision}, because older versions are compacted")
        self.control("put", "compact_rev_key", str(revision))
        self.check_recovery(source, f"begins at revision {revision}, because a kube-apiserver")


class BehindAPIServer(ReachCase):
    def start_apiserver(self, interval: str) -> None:
        port = next(PORTS)
        self.admin = self.files.client(port)
        self.apiserver = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *self.files.flags(port, self.endpoint), "--endpoint-reconciler-type=none",
            f"--etcd-compaction-interval={interval}")
        self.apiserver.wait_until(lambda: self.admin.status("/readyz") == 200, interval=0.5)
        until(lambda: self.admin.status("/api/v1/namespaces/default") == 200, "the namespace")

    def delete_ledger(self) -> None:
        self.admin.create(MAPS, LEDGER)
        self.admin.must("DELETE", f"{MAPS}/ledger")

    def test_compaction(self) -> None:
        store, self.endpoint = self.start_etcd(PROGRAMS / "keelson", "--auto-compaction-mode=adaptive")
        self.files = EnvtestFiles(self.folder)
        source = f"--endpoints={self.endpoint}"
        recovery = ["kube", "recover", "cm/ledger", "--dry-run"]

        self.start_apiserver("0")
        self.delete_ledger()
        self.control(*recovery)
        self.assertEqual(self.control("get", "compact_rev_key"), "")
        self.assertNotIn(WARNING, store.log.read_text())
        self.apiserver.kill()

        self.start_apiserver("1s")
        until(lambda: run(CONTROL, *recovery, source).returncode != 0, "a compaction", interval=0.5)
        first = re.findall(r"begins at revision (\d+).* a kube-apiserver", self.error(source, *recovery))[0]
        until(lambda: f"revision {first} " not in self.error(source, *recovery), "another compaction", interval=0.5)
        self.assertEqual(store.log.read_text().count(WARNING), 1)


if __name__ == "__main__":
    unittest.main()
