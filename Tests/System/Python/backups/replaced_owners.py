"""`recover --overwrite` on owners and dependents whose names have been reused."""

import base64
import re
import unittest

from harness import MAPS, PROGRAMS, Case, Member, named, run, until

PODS = "/api/v1/namespaces/default/pods"
ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts"


def references(*owners):
    return [{"apiVersion": "v1", "kind": "ConfigMap", "name": owner["name"], "uid": owner["uid"]} for owner in owners]


class ReplacedOwners(Case):
    def setUp(self):
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync").start()

    def create(self, name, *owners, **metadata):
        return self.member.create(MAPS, {"metadata": {"name": name, "ownerReferences": references(*owners), **metadata}})["metadata"]

    def create_and_delete(self, name, *owners):
        created = self.create(name, *owners)
        self.member.must("DELETE", f"{MAPS}/{name}")
        return created

    def set_owners(self, name, *owners):
        self.member.must("PATCH", f"{MAPS}/{name}", {"metadata": {"ownerReferences": references(*owners)}})

    def orphan(self, name):
        self.member.must("DELETE", f"{MAPS}/{name}?propagationPolicy=Orphan")
        until(lambda: self.member.status(f"{MAPS}/{name}") == 404, "the collector")

    def replace_boss(self, dependents, collection=MAPS):
        """Creates "boss" again, and lets it adopt the dependents."""
        self.orphan("boss")
        successor = self.create("boss")
        for each in dependents:
            self.member.must("PATCH", f"{collection}/{each['name']}", {"metadata": {"ownerReferences": references(successor)}})
        return successor

    def version(self, name):
        key = base64.b64encode(f"/registry/configmaps/default/{name}".encode()).decode()
        return int(self.member.etcd("/v3/kv/range", {"key": key}).content["kvs"][0]["version"])

    def recover_objects(self, *words):
        return run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, "kube", "recover", *words, "--overwrite", "--yes")

    def recover(self, *words):
        return self.recover_objects("configmaps", *words)

    def assert_recovers(self, *words, live, code=0):
        result = self.recover(*words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        self.assertEqual(self.missing(live), [], result.stdout + result.stderr)

    def missing(self, objects):
        uids = {item["metadata"]["uid"] for item in self.member.get(MAPS)["items"]}
        return [each["name"] for each in objects if each["uid"] not in uids]

    def test_a_live_owner_counts_if_its_overwrite_is_rejected(self):
        # Each past parent is rejected for another reason: its owner is gone, is replaced, or is being deleted.
        self.create_and_delete("replaced")
        roots = [self.create("gone"), self.create("replaced"), self.create("held", finalizers=["example.com/hold"])]
        expected = []
        for root in roots:
            parent = root["name"] + "-parent"
            self.create_and_delete(parent, root)
            live = self.create(parent)
            expected += [live, self.create_and_delete(f"{parent}-created", live), self.create_and_delete(f"{parent}-overwritten", live)]
            self.create(f"{parent}-overwritten")
        self.member.must("DELETE", f"{MAPS}/gone")
        self.member.must("DELETE", f"{MAPS}/held")

        self.assert_recovers("replaced", *(each["name"] for each in expected), live=expected, code=1)

    def test_a_detached_owner_is_no_pending_deletion(self):
        self.create_and_delete("root")
        parent = self.create_and_delete("parent", self.create("root"))
        self.assert_recovers("parent", live=[parent])
        self.set_owners("parent")
        child = self.create_and_delete("child", parent)
        self.create("child")

        self.assert_recovers("root", "parent", "child", live=[parent, child], code=1)

    def save_and_delete(self, *names):
        """Creates and deletes objects. Returns a revision that has them, and their metadata."""
        # Each filler is a transaction between "boss" and "worker", which gives the collector time to act.
        created = [self.create(name) for name in [*names, *(f"filler-{number}" for number in range(300))]]
        for each in created:
            self.member.must("DELETE", f"{MAPS}/{each['name']}")
        return created[-1]["resourceVersion"], created

    def test_dependents_return_although_the_collector_deletes_their_successors(self):
        names = [f"worker-{number}" for number in range(40)]
        revision, past = self.save_and_delete("boss", *names)
        boss = self.create("boss")
        for name in names:
            self.create(name, boss)

        self.assert_recovers("--all", "--revision", revision, live=past)

    def test_adopted_objects_are_written_before_they_lose_their_owners(self):
        boss = self.create("boss")
        worker = self.create("worker")
        middle = self.create("middle", boss)
        # The group of the past owner takes several transactions.
        past = [self.create(f"filler-{number}", boss) for number in range(200)]
        self.member.create("/api/v1/namespaces", {"metadata": {"name": "team", "ownerReferences": references(middle)}})
        account = self.member.create(ACCOUNTS, named("robot"))
        self.orphan("boss")
        self.orphan("middle")
        successor = self.create("middle", self.create("boss"))
        adopted = [f"{MAPS}/worker", f"{ACCOUNTS}/robot", "/api/v1/namespaces/team"]
        for path in adopted:
            self.member.must("PATCH", path, {"metadata": {"ownerReferences": references(successor)}})
        later = self.create("later", worker)

        result = self.recover_objects(
            "configmap/boss", "configmap/worker", "serviceaccount/robot", "namespace/team",
            "--revision", account["metadata"]["resourceVersion"])
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)
        self.assertEqual(self.missing([boss, middle, worker, later, *past]), [])

    def test_more_adopted_objects_than_fit_in_a_transaction(self):
        boss = self.create("boss")
        workers = [self.create(f"worker-{number:03}", boss) for number in range(150)]
        successor = self.replace_boss(workers)
        later = self.create("later", workers[-1])
        words = ["boss", "--revision", workers[-1]["resourceVersion"]]

        refusal = self.recover(*words).stderr
        self.assertRegex(refusal, "could delete configmap/later in default, .*configmap/worker-149")
        self.assertIn("add --force", refusal)
        self.assertEqual(self.missing([successor, later, *workers]), [])

        result = self.recover(*words, "--force")
        self.assertEqual(self.missing([boss, *workers]), [], result.stdout)
        # How many the collector deletes depends on timing. The report must name exactly those.
        recreated = [worker["name"] for worker in workers if self.version(worker["name"]) == 1]
        self.assertCountEqual(re.findall(r"! configmap/(\S+) in default was deleted", result.stdout), recreated)
        self.assertEqual(result.returncode, 1 if recreated else 0, result.stderr)

    def test_the_warning_follows_the_transaction_limit_of_the_server(self):
        self.member.restart("--max-txn-ops=16")
        boss = self.create("boss")
        workers = [self.create(f"worker-{number}", boss) for number in range(30)]
        successor = self.replace_boss(workers)
        words = ["boss", "--revision", workers[-1]["resourceVersion"]]

        warning = self.recover(*words).stderr
        self.assertEqual(re.findall(r"configmap/(\S+)", warning), sorted(worker["name"] for worker in workers)[15:])
        self.assertEqual(self.missing([successor, *workers]), [])

        for worker in workers:
            self.set_owners(worker["name"])
        self.assert_recovers(*words, live=[boss, *workers])

    def test_a_recovered_dependent_of_an_adopted_pod_counts_as_a_loss(self):
        until(lambda: self.member.status(f"{ACCOUNTS}/default") == 200, "the default account")
        owners = references(self.create("boss"))
        spec = {"containers": [{"name": "main", "image": "pause"}]}
        manifests = [{"metadata": {"name": f"pod-{number:02}", "ownerReferences": owners}, "spec": spec} for number in range(40)]
        pods = [self.member.create(PODS, manifest)["metadata"] for manifest in manifests]
        metadata = {"name": "scratch", "ownerReferences": [references(pods[-1])[0] | {"kind": "Pod"}]}
        # A ServiceAccount sorts after the Pods, so it does not move its Pod into the first transaction.
        revision = self.member.create(ACCOUNTS, {"metadata": metadata})["metadata"]["resourceVersion"]
        self.member.must("PATCH", f"{ACCOUNTS}/scratch", {"metadata": {"labels": {"changed": "yes"}}})
        successor = self.replace_boss(pods, PODS)

        self.assertIn("could delete serviceaccount/scratch in default\n", self.recover("boss", "--revision", revision).stderr)
        self.assertEqual(self.missing([successor]), [])


if __name__ == "__main__":
    unittest.main()
