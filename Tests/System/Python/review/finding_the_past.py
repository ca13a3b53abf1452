"""`history`, `undo` and `recover` continue into the backups by themselves, through both APIs."""

import json
import shutil
import time
import unittest
from datetime import UTC, datetime

from harness import PEERS, PROGRAMS, Case, must_run, named, run, until
from support import Cluster, archive_and_compact, core

USERS = {"ann": ["system:masters"], "bob": ["system:masters"], "eve": []}


class Past(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "target").mkdir()
        self.target = f"--backup-target=file://{self.folder}/target"
        self.cluster = Cluster(self, self.target, "--backup-upload-interval=20ms", "--backup-drill=false", users=USERS)
        self.ann, self.bob = self.cluster.client("ann"), self.cluster.client("bob")
        self.apis = [f"--kubeconfig={self.cluster.kubeconfig}"], []
        archive_and_compact([self.cluster])

    def kube(self, *words, code=0):
        result = self.cluster.attempt("kube", *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def now(self):
        # A member dates its revisions to a tenth of a second.
        time.sleep(0.25)
        moment = datetime.now(UTC).isoformat(timespec="milliseconds")
        time.sleep(0.25)
        return moment

    def create(self, *names):
        for name in names:
            self.cluster.create(core("configmaps"), named(name, data={"k": "good"}))

    def data(self, name):
        return self.cluster.get(core(f"configmaps/{name}"))["data"]["k"]

    def timelines(self):
        return json.loads(must_run(PROGRAMS / "keelsonctl", "backup", "list", self.target, "-o", "json"))["timelines"]

    def test_an_undo_reads_the_backups_and_then_the_store(self):
        for number, api in enumerate(self.apis):
            old, recent, others = (f"{name}{number}" for name in ("old", "recent", "others"))
            self.create(old, recent, others)
            since = f"--since={self.now()}"
            self.ann.must("DELETE", core(f"configmaps/{old}"))
            archive_and_compact([self.cluster])

            # These are not uploaded, so only the store knows their authors.
            self.cluster.restart("--backup-upload-interval=1h")
            self.ann.must("PATCH", core(f"configmaps/{recent}"), {"data": {"k": "bad"}})
            self.bob.must("PATCH", core(f"configmaps/{others}"), {"data": {"k": "bob's"}})
            output = self.kube("undo", since, "--author=ann", "--yes", *api)
            self.assertRegex(output, "From timeline .* and the store's history")
            self.assertEqual([self.data(name) for name in (old, recent, others)], ["good", "good", "bob's"])
            self.cluster.restart()

    def test_recover_and_history_find_a_compacted_deletion(self):
        for number, api in enumerate(self.apis):
            name = f"prices{number}"
            self.create(name, f"live{number}")
            moment = self.now()
            self.ann.must("DELETE", core(f"configmaps/{name}"))
            archive_and_compact([self.cluster])

            self.assertRegex(self.kube("history", f"cm/{name}", "-o", "table", *api), "deleted .* ann")
            self.assertIn(f"configmaps/{name}", self.kube("history", f"--until={moment}", *api))
            self.assertIn(f"+ configmap/{name}", self.kube("recover", f"cm/{name}", f"--at={moment}", "--dry-run", *api))
            self.assertIn("deleted configmap/", self.kube("recover", f"cm/{name}", "--yes", *api))
            self.assertEqual(self.data(name), "good")
            # The last state of a live object is no deletion.
            self.assertIn("has no such deletion either", self.kube("recover", f"cm/live{number}", "--overwrite", "--yes", *api, code=1))

    def test_a_repeated_selector_does_not_reach_older_deletions(self):
        self.create("old", "recent")
        self.cluster.must("DELETE", core("configmaps/old"))
        archive_and_compact([self.cluster])
        self.cluster.must("DELETE", core("configmaps/recent"))
        self.kube("recover", "configmaps", "--all", "--yes")
        self.kube("recover", "configmaps", "--all", "--yes", code=1)
        self.assertEqual(self.cluster.status(core("configmaps/old")), 404)

    def test_the_target_may_come_from_the_members_settings(self):
        self.create("prices")
        self.cluster.must("DELETE", core("configmaps/prices"))
        archive_and_compact([self.cluster])
        settings = {"KEELSONCTL_ENDPOINTS": self.cluster.endpoint, "KEELSON_BACKUP_TARGET": self.target.partition("=")[2]}
        for flags in ["--from-backups"], []:
            result = run(PROGRAMS / "keelsonctl", "kube", "recover", "cm/prices", "--dry-run", *flags, environment=settings)
            self.assertIn("+ configmap/prices", result.stdout, result.stderr)

    def test_a_gap_fails_each_command(self):
        self.create("prices", "stock")
        since = f"--since={self.now()}"
        self.ann.must("DELETE", core("configmaps/prices"))
        archive_and_compact([self.cluster])

        flags = self.cluster.flags
        self.cluster.flags = [flag for flag in flags if not flag.startswith("--backup-")]
        self.cluster.restart("--backup-target=none")
        self.ann.must("PATCH", core("configmaps/stock"), {"data": {"k": "later"}})
        self.ann.must("DELETE", core("configmaps/stock"))
        revision = json.loads(self.cluster.ctl("put", "k", "v", "-w", "json"))["header"]["revision"]
        self.cluster.ctl("compaction", "--physical", str(revision))
        self.assertIn("The store has no backups", self.kube("undo", since, "--yes", code=1))
        self.cluster.flags = flags
        self.cluster.restart()
        until(lambda: len(self.timelines()[0]["ranges"]) == 2, "the full backup after the gap")

        for api in self.apis:
            self.assertIn("nothing was written, because the backups lack", self.kube("undo", since, "--yes", *api, code=1))
            self.assertIn("a later version may be lost", self.kube("recover", "cm/stock", "--yes", *api, code=1))
            self.assertIn("the backups have a gap", self.kube("history", since, *api, code=1))
        self.assertEqual(self.cluster.status(core("configmaps/prices")), 404)
        self.assertIn("known only by their result", self.kube("undo", since, "configmaps", "--from-backups", "--yes", code=1))
        self.assertEqual(self.data("prices"), "good")

    def test_a_restore_names_the_earlier_timeline(self):
        self.create("prices")
        since = f"--since={self.now()}"
        self.ann.must("DELETE", core("configmaps/prices"))
        archive_and_compact([self.cluster])
        earlier = self.timelines()[0]["timeline"]

        self.cluster.process.stop()
        shutil.rmtree(self.cluster.data)
        must_run(PROGRAMS / "keelsonctl", "backup", "restore", self.target, f"--data-dir={self.cluster.data}", "--name=m")
        self.cluster.start()
        archive_and_compact([self.cluster])

        for api in self.apis:
            for command in f"history {since} --people", "history cm/prices", f"undo {since} --yes", "recover cm/prices --yes":
                output = self.kube(*command.split(), *api, code=1)
                self.assertIn(f"add --timeline {earlier}", output)
                self.assertNotIn("lack the revisions", output)
            self.assertRegex(self.kube("history", since, f"--timeline={earlier}", *api), "deleted .*configmaps/prices +ann")
            self.assertRegex(self.kube("history", "cm/prices", "-o", "table", f"--timeline={earlier}", *api), "deleted .* ann")
            self.assertIn("+ configmap/prices", self.kube("recover", "cm/prices", f"--timeline={earlier}", "--dry-run", *api))

        self.cluster.grant("eve", {"verbs": ["read"], "resources": ["history"], "apiGroups": ["keelson.dev"]})
        eve = f"--kubeconfig={self.cluster.config_of('eve')}"
        self.assertIn("may choose a timeline", self.kube("history", since, f"--timeline={earlier}", eve, code=1))

    def test_a_period_may_begin_before_the_cluster(self):
        self.ann.create(core("configmaps"), named("mistake"))
        archive_and_compact([self.cluster])
        self.assertIn("- configmap/mistake", self.kube("undo", "--since=1h", "--author=ann", "--dry-run"))


class Etcd(Case):
    def test_an_undo_finds_its_selection_without_an_index(self):
        _, url = self.start_etcd(PEERS / "bin/etcd")

        def control(*words):
            return must_run(PROGRAMS / "keelsonctl", f"--endpoints={url}", *words)

        def store(name, *owners):
            references = [{"apiVersion": "v1", "kind": "ConfigMap", "name": owner, "uid": owner} for owner in owners]
            metadata = {"name": name, "namespace": "shop", "uid": name, "ownerReferences": references}
            control("put", f"/registry/configmaps/shop/{name}", json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}))

        control("put", "/registry/namespaces/shop", json.dumps({"apiVersion": "v1", "kind": "Namespace", **named("shop")}))
        store("owner")
        store("owned", "owner")
        store("bystander")
        for name in "owner", "owned", "bystander":
            control("del", f"/registry/configmaps/shop/{name}")

        undo = ["kube", "undo", "--revision=5", "-n", "shop", "--dry-run"]
        self.assertIn("2 objects would be recovered", control(*undo, "configmap/owner"))
        self.assertIn("3 objects would be recovered", control(*undo))


if __name__ == "__main__":
    unittest.main()
