"""`undo` through both APIs, from the history, a snapshot and the backups."""

import json
import shlex
import time
import unittest
from datetime import UTC, datetime

from harness import PROGRAMS, Case, named, run, service, until
from support import Cluster, archive_and_compact, audit_flags, core

POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
CLAIM = {
    "metadata": {"name": "data", "finalizers": ["example.test/hold"]},
    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}


class Undoing(Case):
    def start_member(self, *flags):
        self.cluster = Cluster(self, *flags, users={"ann": ["system:masters"], "bob": ["system:masters"], "eve": []})
        self.ann, self.bob = self.cluster.client("ann"), self.cluster.client("bob")
        self.api = f"--kubeconfig={self.cluster.kubeconfig}"
        for name in "changed", "deleted":
            self.cluster.create(core("configmaps"), named(name, data={"k": "good"}))
        self.before = self.state()

    def state(self):
        items = [item for plural in ("configmaps", "services") for item in self.cluster.get(core(plural))["items"]]
        names = {"changed", "deleted", "created"}
        states = {item["metadata"]["name"]: (item["metadata"]["uid"], item.get("data")) for item in items}
        return {name: state for name, state in states.items() if name in names}

    def revision(self):
        return f"--revision={self.cluster.get(core('configmaps'))['metadata']['resourceVersion']}"

    def since(self):
        # A member dates its revisions to a tenth of a second.
        time.sleep(0.25)
        moment = datetime.now(UTC).isoformat(timespec="milliseconds")
        time.sleep(0.25)
        return f"--since={moment}"

    def accident(self):
        self.ann.must("PATCH", core("configmaps/changed"), {"data": {"k": "bad"}})
        self.ann.must("DELETE", core("configmaps/deleted"))
        self.ann.create(core("services"), service("created"))

    def undo(self, *words, code=0):
        result = self.cluster.attempt("kube", "undo", *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def test_an_accident_is_undone_and_so_is_its_undo(self):
        self.start_member()
        for flags in [self.api], []:
            since = self.since()
            self.accident()
            broken = self.state()
            self.bob.create(core("secrets"), {"metadata": {"generateName": "bystander"}})
            command = [since, "--author=ann", *flags]
            self.assertIn("--yes skips the question", self.undo(*command, code=1))
            self.assertIn("1 object would be recovered, 1 changed back, 1 deleted", self.undo(*command, "--dry-run"))
            self.assertEqual(self.state(), broken)

            output = self.undo(*command, "--yes")
            self.assertRegex(output, r"(?s)~ configmap/changed in default, changed by ann.*-  k: bad\n\+  k: good\n")
            self.assertRegex(output, r"\+ configmap/deleted in default, deleted by ann.*\n- service/created in default, created by ann")
            self.assertEqual(self.state(), self.before)
            self.assertIn("0 objects recovered, 0 changed back, 0 deleted, 2 already as before", self.undo(*command, "--yes"))

            reverse = shlex.split(output.partition("To reverse this undo: keelsonctl kube undo")[2].splitlines()[0])
            self.undo(*reverse, "--yes")
            self.assertEqual(self.state(), broken)
            self.undo(*command, "--yes", "--overwrite")
            self.assertEqual(self.state(), self.before)
        self.assertEqual(len(self.cluster.get(core("secrets"))["items"]), 2)

    def test_what_needs_a_flag_is_listed_and_left(self):
        self.start_member()
        start = self.revision()
        self.accident()
        self.ann.create(core("persistentvolumeclaims"), CLAIM)
        self.bob.must("PATCH", core("configmaps/changed"), {"data": {"k": "bob's"}})

        output = self.undo(start, "--author=ann", "--yes", self.api, code=1)
        self.assertRegex(output, r"! configmap/changed in default: bob .*has changed data.k since; --overwrite")
        self.assertRegex(output, r"! persistentvolumeclaim/data in default: .*--delete-volumes")
        self.assertEqual(self.state(), self.before | {"changed": (self.before["changed"][0], {"k": "bob's"})})

        self.assertIn("is terminating", self.undo(start, "--author=ann", "--yes", "--overwrite", "--delete-volumes", self.api))
        self.assertEqual(self.state(), self.before)

    def test_slips_change_nothing(self):
        self.start_member()
        start = self.revision()
        self.accident()
        broken = self.state()
        self.assertIn("needs the start of a period", self.undo("--author=ann", "--yes", code=128))
        self.assertIn("has no change by people or their tools that matches", self.undo(start, "--author=an", "--yes", code=1))
        self.assertIn("is empty", self.undo(start, "-l", " ", "--yes", self.api, code=1))
        self.assertIn("ends before it starts", self.undo(start, "--until-revision=2", "--yes", code=1))
        as_eve = f"--kubeconfig={self.cluster.config_of('eve')}"
        self.assertIn('cannot read resource "history"', self.undo(start, "--yes", as_eve, code=1))
        request = {"objects": [{"resource": "*"}], "at": "2", "undo": {"autor": "ann"}}
        self.assertEqual(self.cluster.status("/apis/keelson.dev/v1/recover", "POST", request), 400)
        self.assertEqual(self.state(), broken)

        # The store is younger than either period. The second is a time of day in another zone.
        self.assertIn("1 changed back", self.undo(start, "configmap/changed", "--dry-run"))
        self.assertIn("configmap/chnged has no change", self.undo(start, "configmap/changed", "configmap/chnged", "--dry-run", code=1))
        preview = self.undo("--since", "1h", "--author=ann", "--dry-run")
        self.assertIn("- service/created", preview)
        self.assertRegex(preview, r"\n  keelsonctl kube undo --author=ann --dry-run --revision=\d+ --until-revision=\d+\n")
        zone = f"TEST{datetime.now(UTC).hour - 12:+}"
        local = run(PROGRAMS / "keelsonctl", "kube", "undo", "--since=11:00", "services", "--dry-run", self.api, environment={"TZ": zone})
        self.assertIn("- service/created", local.stdout)
        self.assertIn("the period moves with the clock", preview)
        self.assertIn("the period has no end", local.stderr)

        self.cluster.ctl("compaction", self.revision().removeprefix("--revision="))
        self.assertRegex(self.undo("--since=1h", "--yes", code=1), "--since 1h: .* it begins at revision .*a client has compacted it")

    def test_a_policy_that_denies_everything_is_undone_and_audited(self):
        self.start_member(*audit_flags(self.folder))
        start = self.revision()
        self.ann.create(core("configmaps"), named("created"))
        rules = [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]
        spec = {"matchConstraints": {"resourceRules": rules}, "validations": [{"expression": "false"}]}
        self.ann.create(f"{POLICIES}ies", named("no", spec=spec))
        self.ann.create(f"{POLICIES}ybindings", named("no", spec={"policyName": "no", "validationActions": ["Deny"]}))
        until(lambda: self.ann.status(core("configmaps/created?dryRun=All"), "DELETE") == 422, "the policy")

        self.assertIn("3 deleted", self.undo(start, "--yes", self.api))
        self.assertEqual(self.state(), self.before)

        def deletions():
            events = map(json.loads, (self.folder / "audit.log").read_text().splitlines())
            own = [event for event in events if "keelson.dev/recovered-revision" in event.get("annotations", {})]
            return [event["verb"] for event in own if event["stage"] == "ResponseComplete"]

        until(lambda: deletions() == ["delete"] * 3, "the audit events")

    def test_backups_and_snapshots_reach_beyond_the_history(self):
        (self.folder / "target").mkdir()
        target = f"file://{self.folder}/target"
        self.start_member(f"--backup-target={target}", "--backup-upload-interval=20ms", "--backup-drill=false")
        snapshot = self.folder / "before.db"
        self.cluster.ctl("snapshot", "save", snapshot)
        for source in ["--from-backups", "--author=ann", self.api], [f"--backup-target={target}"], [f"--snapshot={snapshot}"]:
            archive_and_compact([self.cluster])
            period = [] if "snapshot" in source[0] else [self.since()]
            self.accident()
            archive_and_compact([self.cluster])
            self.assertIn("1 object recovered, 1 changed back, 1 deleted", self.undo(*period, *source, "--yes"))
            self.assertEqual(self.state(), self.before)

        other = self.folder / "other"
        other.mkdir()
        self.folder = other
        self.start_member()
        self.assertIn("another cluster", self.undo(f"--snapshot={snapshot}", "--yes", code=1))

    def test_recover_returns_a_release_record_from_before_its_uninstallation(self):
        self.start_member()
        record = core("secrets/sh.helm.release.v1.web.v1")
        labels = {"owner": "helm", "status": "deployed"}
        self.ann.create(core("secrets"), {"metadata": {"name": "sh.helm.release.v1.web.v1", "labels": labels}})
        self.ann.must("PATCH", record, {"metadata": {"labels": {"status": "uninstalling"}}})
        self.ann.must("DELETE", core("configmaps/deleted"))
        self.ann.must("DELETE", record)

        hint = self.cluster.attempt("kube", "recover", "secrets", "-l", "owner=helm", "--yes", self.api).stderr
        self.assertEqual(self.cluster.get(record)["metadata"]["labels"]["status"], "deployed")
        self.assertIn("configmap/deleted went in the same series of deletions", hint)
        self.undo(*shlex.split(hint.partition("keelsonctl kube undo")[2]), "--yes")
        self.assertEqual(self.state(), self.before)


if __name__ == "__main__":
    unittest.main()
