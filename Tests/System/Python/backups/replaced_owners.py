"""`recover --overwrite` on owners and dependents whose names have been reused."""

import base64
import unittest

from harness import MAPS, PROGRAMS, Case, Member, run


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

    def recover(self, *words):
        command = [PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, "kube", "recover", "configmaps"]
        return run(*command, *words, "--overwrite", "--yes")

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

    def test_an_adopted_object_keeps_its_dependents(self):
        worker = self.create("worker")
        revision, past = self.save_and_delete("boss")
        self.set_owners("worker", self.create("boss"))
        later = self.create("later", worker)

        self.assert_recovers("--all", "--revision", revision, live=[*past, worker, later])

    def test_the_deletion_of_an_object_that_should_stay_is_reported(self):
        worker = self.create("worker")
        revision, past = self.save_and_delete("boss")
        self.set_owners("worker", self.create("middle", self.create("boss")))

        result = self.recover("--all", "--revision", revision, "--force")
        self.assertEqual(self.missing([*past, worker]), [], result.stdout)
        # The collector usually wins this race. The report must match either outcome.
        key = base64.b64encode(b"/registry/configmaps/default/worker").decode()
        was_deleted = self.member.etcd("/v3/kv/range", {"key": key}).content["kvs"][0]["version"] == "1"
        self.assertEqual("! configmap/worker in default was deleted" in result.stdout, was_deleted, result.stdout)
        self.assertEqual(result.returncode, int(was_deleted), result.stderr)


if __name__ == "__main__":
    unittest.main()
