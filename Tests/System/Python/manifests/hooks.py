"""Hooks in whole programs: clients that die or overlap, timeouts, the folder, and reading a set back."""

import json
import os
import signal
import subprocess
import unittest

from folder import problems, publish, wait
from harness import MAPS, PROGRAMS, TIMEOUT_SECONDS, Case, Member, until
from support import APPLY, apply, binding, collection, config_map, control, hook, job, manifest, must_apply, quota, text, workload
from tasks import Tasks, ending

JOBS = collection("Job", "default")


def release(value, events="pre-upgrade"):
    return [config_map("settings", k=value), hook(job("migrate", value), events)]


def image(task):
    return task["spec"]["template"]["spec"]["containers"][0]["image"]


class Sets(Case):
    def setUp(self):
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync").start()
        self.api = f"--kubeconfig={self.member.kubeconfig}"

    def apply(self, objects, *flags, code=0):
        return control("apply", "-f", "-", "--applyset=shop", "--prune", "--prune-most", self.api, *flags, stdin=text(objects), code=code)

    def value(self):
        return self.member.get(f"{MAPS}/settings")["data"]["k"]

    def outcomes(self):
        return [version["outcome"] for version in self.member.get(f"{APPLY}?applySet=shop")["versions"]]


class Hooks(Sets):
    def begin(self, objects, *flags, target=None):
        """Starts an apply, and returns it once its Job exists."""
        file = self.folder / "input.yaml"
        file.write_text(text(objects))
        words = [PROGRAMS / "keelsonctl", "apply", "-f", file, "--applyset=shop", "--prune", "--command-timeout=60s", target or self.api]
        command = self.enterContext(subprocess.Popen([*words, *flags], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(command.kill)
        assert any("job.batch/migrate created" in line for line in command.stdout)
        return command

    def end_job(self, succeeds):
        self.member.must("PATCH", f"{JOBS}/migrate/status", {"status": ending("jobs", succeeds)})

    def test_the_same_command_continues_after_its_client_has_died(self):
        self.apply(release("1"))
        self.begin(release("2")).kill()
        uid = self.member.get(f"{JOBS}/migrate")["metadata"]["uid"]
        self.assertIn("another upgrade of the apply set waits for the pre-upgrade hook job.batch/migrate", self.apply(release("3"), code=1))
        self.assertRegex(control("kube", "applyset", "status", "shop", self.api), r"upgrade unfinished[^$]*Hooks: the pre-upgrade hook")
        self.assertEqual(self.value(), "1")

        self.end_job(True)
        self.assertIn("; version 2", self.apply(release("2")))
        self.assertEqual(self.member.get(f"{JOBS}/migrate")["metadata"]["uid"], uid)

    def test_a_job_that_goes_at_once_is_judged_by_its_history(self):
        self.apply(release("0"))
        endings = [(True, 0, "; version"), (False, 1, "BackoffLimitExceeded"), (None, 1, "deleted before it had ended")]
        for target in self.api, f"--endpoints={self.member.endpoint}":
            for succeeds, code, message in endings:
                command = self.begin(release(f"v{succeeds}".lower()), target=target)
                os.kill(command.pid, signal.SIGSTOP)
                if succeeds is not None:
                    self.end_job(succeeds)
                self.member.must("DELETE", f"{JOBS}/migrate?propagationPolicy=Background")
                os.kill(command.pid, signal.SIGCONT)
                self.assertEqual(command.wait(TIMEOUT_SECONDS), code)
                self.assertIn(message, command.stdout.read())

    def test_an_unknown_ending_causes_no_rollback(self):
        self.apply(release("1", "post-upgrade"))
        command = self.begin(release("2", "post-upgrade"), "--wait", "--rollback-on-failure")
        os.kill(command.pid, signal.SIGSTOP)
        # A user's requests take turns, so this one outlasts any that the command has just sent.
        self.member.get("/apis/keelson.dev/v1/apply?view=sets")
        self.member.must("DELETE", f"{JOBS}/migrate?propagationPolicy=Background")
        etcd = f"--endpoints={self.member.endpoint}"
        control("compaction", str(json.loads(control("put", "mark", "x", "-w=json", etcd))["header"]["revision"]), etcd)
        os.kill(command.pid, signal.SIGCONT)
        self.assertEqual(command.wait(TIMEOUT_SECONDS), 1)
        self.assertIn("its outcome is unknown", command.stdout.read())
        self.assertEqual(self.value(), "2")

    def test_a_timeout_fails_the_hook_and_a_rollback_returns_to_the_last_version(self):
        self.apply([config_map("settings", k="0")])
        self.apply([config_map("settings", k="1")])
        self.assertIn("not complete after 1s; the objects were not written", self.apply(release("2"), "--timeout=1s", code=1))
        control("kube", "rollback", "shop", "--yes", self.api)
        self.assertEqual(self.value(), "1")

    def test_post_hooks_follow_the_wait_and_their_failure_is_rolled_back(self):
        Tasks(self, self.member, lambda task: image(task) != "bad")
        flags = ["--wait", "--rollback-on-failure"]
        self.assertRegex(self.apply(release("1", "post-install"), *flags), r"1 object ready\njob.batch/migrate created")
        for events in "pre-upgrade", "post-upgrade":
            self.assertRegex(self.apply(release("bad", events), *flags, code=1), r"BackoffLimitExceeded; .*; rolled back to version 1")
            self.assertEqual(self.value(), "1")

        output = self.apply([*release("2", "post-upgrade"), job("never", "i")], "--wait", "--timeout=1s", code=1)
        self.assertNotIn("migrate", output)
        self.assertEqual(self.outcomes(), ["ready", "failed", "unknown", "failed"])

    def test_a_deletion_goes_on_without_a_hook_that_fails(self):
        Tasks(self, self.member, lambda _task: False)
        self.apply(release("1", "pre-delete"))
        words = ["kube", "applyset", "delete", "shop", "--yes", self.api]
        self.assertIn("the objects were not deleted", control(*words, code=1))
        self.assertEqual(self.value(), "1")
        self.assertIn("1 pruned", control(*words, "--no-hooks"))

    def test_a_plain_request_is_refused(self):
        status, response = apply(self.member, release("1", "pre-install"), "applySet=shop")
        self.assertEqual((status, response["hooks"]["state"]), (422, "due"))
        self.assertEqual(self.member.status(f"{JOBS}/migrate"), 404)

    def test_a_prune_without_space_needs_the_flag_to_skip_hooks(self):
        self.apply([*release("1"), config_map("leaving")])
        must_apply(self.member, [quota(**{"keelson.dev/storage": "1"})])
        until(lambda: self.member.status(f"{MAPS}?dryRun=All", "POST", config_map("probe")) != 201, "the budget")
        self.assertIn("--no-hooks", self.apply(release("1"), code=1))
        self.assertIn("configmap/leaving pruned", self.apply(release("1"), "--no-hooks"))

    def test_a_hook_does_not_take_a_member_along(self):
        owner = hook(config_map("owner"), "pre-install,pre-upgrade")
        self.apply([config_map("settings", k="1"), owner])
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": self.member.get(f"{MAPS}/owner")["metadata"]["uid"]}
        self.member.must("PATCH", f"{MAPS}/settings", {"metadata": {"ownerReferences": [reference]}})
        self.assertIn("would then delete configmap/settings", self.apply([config_map("settings", k="2"), owner], code=1))


class Folder(Case):
    def test_the_objects_wait_for_their_hook(self):
        folder = self.folder / "manifests"
        events = "pre-install,pre-upgrade"
        cleanup = hook(config_map("after"), "post-upgrade")
        publish(folder, all=[*release("1", events), cleanup])
        member = Member(self, "--unsafe-no-fsync", f"--manifests-dir={folder}", "--manifests-interval=1s").start()
        tasks = Tasks(self, member, lambda task: image(task) != "bad")

        def value():
            return member.call("GET", f"{MAPS}/settings")[1].get("data", {}).get("k")

        wait(lambda: value() == "1", "the installation")
        publish(folder, all=[*release("bad", events), cleanup])
        wait(lambda: problems(member), "the failed hook to be reported")
        self.assertIn("the pre-upgrade hook job.batch/migrate", member.process.log.read_text())
        member.must("DELETE", f"{MAPS}/settings")
        wait(lambda: value() == "1", "drift to be undone")

        publish(folder, all=[*release("2", events), cleanup])
        wait(lambda: member.status(f"{MAPS}/after") == 200 and not problems(member), "the upgrade")
        member.must("DELETE", f"{MAPS}/settings")
        wait(lambda: value() == "2", "drift to be undone")
        self.assertEqual(len(tasks.ended), 3)


class ReadingBack(Sets):
    def test_versions_and_drift(self):
        web = workload("Deployment", "web", "web", {"image": "web"})
        for value in "one", "two":
            self.apply([config_map("settings", k=value), manifest("Secret", "key", stringData={"k": f"secret-{value}"}), web])
        shown = control("kube", "applyset", "show", "shop", "1", self.api)
        difference = control("kube", "applyset", "diff", "shop", self.api)
        self.assertIn("k: one", shown)
        self.assertIn("--- configmap/settings in default, version 1\n+++ configmap/settings in default, version 2\n", difference)
        self.assertNotIn("secret-", shown + difference)

        status = ["kube", "applyset", "status", "--exit-code", self.api]
        self.assertRegex(control(*status, "-A"), r"default +shop +2 +not waited for +none +1 waiting")
        self.member.must("PATCH", collection("Deployment", "default") + "/web/scale?fieldManager=kubectl", {"spec": {"replicas": 0}})
        self.member.must("PATCH", f"{MAPS}/settings?fieldManager=kubectl-edit", {"data": None})
        self.member.must("DELETE", collection("Secret", "default") + "/key")
        self.assertIn("2 changed, 1 missing", control(*status, "-A", code=1))
        fields = control(*status, "shop", code=1)
        self.assertRegex(fields, r"deployment.apps/web +spec.replicas +added +\S*admin \(kubectl\)")
        self.assertRegex(fields, r"configmap/settings +data.k +removed +\S*admin \(kubectl-edit\)")
        self.assertRegex(fields, r"secret/key +- +deleted +\S*admin")
        control(*status, "other", code=2)
        control(*status, "-n", "misspelt", code=2)

    def test_a_team_lists_the_sets_of_its_namespaces(self):
        self.apply([config_map("settings")])
        must_apply(self.member, [config_map("theirs", "kube-public")], "applySet=theirs&namespace=kube-public")
        must_apply(self.member, [binding("ann", "default", "edit", "ann", "ClusterRole")])

        def sets():
            return self.member.call("GET", f"{APPLY}?view=sets", None, {"Impersonate-User": "ann"})

        self.assertEqual(sets()[0], 403)
        must_apply(self.member, [binding("ann", None, "keelson:list-visible", "ann", "ClusterRole") | {"kind": "ClusterRoleBinding"}])
        response = sets()[1]
        self.assertEqual([item["name"] for item in response["items"]], ["shop"])
        self.assertIn("other namespaces", response["omitted"])


if __name__ == "__main__":
    unittest.main()
