"""`history` groups writes into operations, and `undo` reverses one of them, through both APIs."""

import json
import os
import pty
import subprocess
import unittest

from harness import PROGRAMS, TIMEOUT_SECONDS, Case, inherited, named, until
from support import Cluster, archive_and_compact, core, manifest

KEELSONCTL = PROGRAMS / "keelsonctl"


class Operations(Case):
    def start_member(self, *flags):
        self.cluster = Cluster(self, *flags, users={"ann": ["system:masters"], "bob": ["system:masters"]})
        self.sources = [f"--kubeconfig={self.cluster.kubeconfig}", f"--endpoints={self.cluster.endpoint}"]

    def create(self, user, *names, **metadata):
        for name in names:
            self.cluster.client(user).create(core("configmaps?fieldManager=terraform"), {"metadata": {"name": name} | metadata})

    def names(self):
        return sorted({item["metadata"]["name"] for item in self.cluster.get(core("configmaps"))["items"]} - {"kube-root-ca.crt"})

    def history(self, *words):
        return json.loads(self.cluster.ctl("kube", "history", "-o", "json", *words))["items"]

    def undo(self, *words, code=0):
        result = self.cluster.attempt("kube", "undo", *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def test_an_id_selects_one_command(self):
        (self.folder / "target").mkdir()
        self.start_member(f"--backup-target=file://{self.folder}/target", "--backup-upload-interval=20ms", "--backup-drill=false")
        until(lambda: list(self.folder.glob("target/*/*/*.json")), "a full backup")
        self.create("ann", "a", labels={"app": "web"})
        self.create("bob", "b")
        self.create("ann", "c", "d", annotations={"note": "x"})

        listed = [self.history("--since=1h", "--people", source) for source in self.sources]
        self.assertEqual(listed[0], listed[1])
        ann, bob = listed[0]
        self.assertEqual(ann["summary"], "created configmaps/a, configmaps/c, configmaps/d")
        self.assertEqual(bob["author"], {"user": "bob", "manager": "terraform"})
        for source in self.sources:
            self.assertEqual([item["id"] for item in self.history("-l", "app=web", source)], [ann["id"]])
            self.assertEqual(self.history("--release=web", source), [])
            self.assertRegex(self.cluster.ctl("kube", "history", "--author=bob", source), rf"\n{bob['id']} .* created configmaps/b +bob")
            self.assertEqual([item["object"]["metadata"]["name"] for item in self.history("cm/b", source)], ["b"])

            self.assertIn("is not the ID of an operation", self.undo(ann["id"][:-1], "--yes", source, code=128))
            self.assertIn("exclude each other", self.undo(ann["id"], "--since=1h", "--yes", source, code=128))
            self.assertIn("none of the selected objects", self.undo(ann["id"], "--except=cm/b", "--yes", source, code=1))
            self.assertIn("3 deleted", self.undo(ann["id"], "--dry-run", source))
        self.assertEqual(self.names(), ["a", "b", "c", "d"])

        self.undo(ann["id"], "--except=cm/c", "--except=configmap/d", "--yes", self.sources[0])
        self.assertEqual(self.names(), ["b", "c", "d"])

        archive_and_compact([self.cluster])
        for source in self.sources:
            self.assertEqual([item["id"] for item in self.history("--author=ann", "--from-backups", source)], [ann["id"]])
        self.undo(ann["id"], "--yes", self.sources[1])
        self.assertEqual(self.names(), ["b"])

    def test_a_namespace_narrows_an_id_and_shows_its_own_deletion(self):
        self.start_member()
        self.cluster.create("/api/v1/namespaces", named("shop"))
        for namespace, name in [("shop", "a"), ("default", "b"), ("shop", "c")]:
            self.cluster.client("ann").create(core("configmaps", namespace), named(name))
        for source in self.sources:
            [shown] = self.history("--author=ann", "-n", "shop", source)
            self.assertIn("2 deleted", self.undo(shown["id"], "--dry-run", source))

        self.cluster.client("bob").must("DELETE", "/api/v1/namespaces/shop")
        until(lambda: self.cluster.status("/api/v1/namespaces/shop") == 404, "the deletion")
        for source in self.sources:
            deletion = self.history("--since=1h", "-n", "shop", source)[-1]
            self.assertEqual(deletion["summary"], "deleted namespaces/shop")
            self.assertLessEqual({"a", "c"}, {change["name"] for change in deletion["consequences"]})
            self.assertIn("+ configmap/c in shop", self.undo(deletion["id"], "--dry-run", source))

    def test_apply(self):
        self.start_member()
        file = self.folder / "maps.yaml"
        file.write_text("\n---\n".join(json.dumps(manifest("ConfigMap", named(name))) for name in "ab"))
        self.cluster.ctl("kube", "apply", "-f", file, "--applyset=maps", self.sources[0])

        [applied] = self.history("--since=1h", "--people", "-n", "default", self.sources[0])
        self.assertEqual((applied["summary"], applied["tool"]), ("apply set maps, version 1: 2 objects created", "keelson"))
        self.undo(applied["id"], "--yes", self.sources[0])
        self.assertEqual(self.names(), [])

    def test_undo_asks_on_a_terminal(self):
        self.start_member()
        self.create("ann", "a")
        self.create("bob", "b")
        for answers, code, left in [("3\n", 1, ["a", "b"]), ("2\ny\n", 0, ["b"])]:
            primary, terminal = pty.openpty()
            self.addCleanup(os.close, primary)
            self.addCleanup(os.close, terminal)
            os.write(primary, answers.encode())
            result = subprocess.run(
                [KEELSONCTL, "kube", "undo", "-n", "default", self.sources[0]], stdin=terminal, env=inherited(),
                capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False)
            self.assertRegex(result.stderr, r"\n2 .* created configmaps/a +ann.*\n1 .* created configmaps/b +bob")
            self.assertEqual((result.returncode, self.names()), (code, left), result.stderr)

    def test_watch(self):
        self.start_member()
        self.create("ann", "old")
        watches = [self.start(KEELSONCTL, "kube", "history", "--watch", "--since=1h", "--people", source) for source in self.sources]
        for watch in watches:
            watch.wait_until(lambda watch=watch: "configmaps/old" in watch.log.read_text())

        self.create("bob", "a", "b")
        self.cluster.client("ann").must("DELETE", core("configmaps/old"))
        for watch in watches:
            watch.wait_until(lambda watch=watch: "deleted configmaps/old" in watch.log.read_text())
            self.assertEqual(watch.log.read_text().count("created configmaps/a, configmaps/b"), 1)
            self.assertEqual(watch.log.read_text().count("created configmaps/old"), 1)


unittest.main()
