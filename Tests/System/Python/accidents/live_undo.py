"""Undoes deletions while a real kube-controller-manager is at them, and never restarts it."""

import os
import random
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from database_operator import DatabaseOperator
from harness import PROGRAMS, named, run
from live_cluster import CRDS, NAMESPACES, VOLUMES, LiveCluster, deployment, owned, path, reference, wait

HOLD = ["example.test/hold"]
DATABASES = "/apis/example.test/v1/namespaces/default/databases"
CRD = named("databases.example.test", spec={
    "group": "example.test", "scope": "Namespaced", "names": {"plural": "databases", "kind": "Database"},
    "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}]})


def contents(items):
    return {
        item["metadata"]["name"]: (item["metadata"]["uid"], item["metadata"].get("finalizers"), item.get("spec"), item.get("data"))
        for item in items if "deletionTimestamp" not in item["metadata"]}


class Accidents(LiveCluster):
    def check_owner_with_dependents(self):
        self.create_namespace("owners")
        maps = path("configmaps", "owners")
        owner = self.admin.create(maps, named("owner"))
        for number in range(60):
            self.admin.create(maps, owned(f"m{number}", reference(owner)))
        before = contents(self.admin.get(maps)["items"])

        # The collector needs seconds for these, so the undo begins during the cascade.
        period = self.period()
        self.admin.must("DELETE", f"{maps}/owner")
        self.keelson("undo", period, "-n", "owners", "--yes")
        self.assertFalse(self.is_cached_as_absent(owner, "owners"))
        self.assertEqual(contents(self.admin.get(maps)["items"]), before)

        leases = self.admin.get(path("leases", "kube-system"))["items"]
        self.assertNotIn("keelson-probe", str(leases) + self.keelson("history", "leases", "-A", "--since=1h"))

    def check_relabelling(self):
        self.create_namespace("labels")
        self.admin.create(path("deployments", "labels"), deployment("web"))
        wait(lambda: len(self.living("pods", "labels")) == 2, "the pods")

        period = self.period()
        self.kubectl("label", "deployments,replicasets,pods", "--all", "app=shop", "--overwrite", "-n", "labels")
        wait(lambda: len(self.living("pods", "labels")) >= 4, "the replacements")
        self.keelson("undo", period, "-n", "labels", "--yes")
        wait(lambda: [pod["metadata"]["labels"]["app"] for pod in self.living("pods", "labels")] == ["web", "web"], "two pods")

    def check_namespace_that_waits_for_its_pods(self):
        self.create_namespace("slow")
        self.admin.create(path("deployments", "slow"), deployment("web", finalizers=HOLD))
        wait(lambda: len(self.living("pods", "slow")) == 2, "the pods")
        before = self.admin.get(f"{NAMESPACES}/slow")

        period = self.period()
        self.admin.must("DELETE", f"{NAMESPACES}/slow")
        wait(lambda: not self.living("pods", "slow"), "the termination of the pods")
        self.assertIn("it stops terminating", self.keelson("undo", period, "-n", "slow", "--yes"))
        self.assertEqual(contents([self.admin.get(f"{NAMESPACES}/slow")]), contents([before]))
        wait(lambda: len(self.living("pods", "slow")) == 2, "new pods")

    def check_terminating_crd(self):
        self.admin.create(CRDS, CRD)
        wait(lambda: self.admin.status(DATABASES) == 200, "the CRD")
        for number in range(40):
            metadata = {"name": f"d{number}", "finalizers": HOLD if number % 8 == 0 else None}
            self.admin.create(DATABASES, {"apiVersion": "example.test/v1", "kind": "Database", "metadata": metadata})
        before = contents(self.admin.get(DATABASES)["items"])

        period = self.period()
        self.admin.must("DELETE", f"{CRDS}/databases.example.test")
        output = self.keelson("undo", period, "--yes")
        self.assertRegex(output, r"finalizers of .*database.example.test/d8 in default")
        self.assertEqual(contents(self.admin.get(DATABASES)["items"]), before)
        self.admin.create(DATABASES, named("new", apiVersion="example.test/v1", kind="Database"))

    def recreate(self, operator):
        """Deletes a database, and applies its manifest again. Returns the old one, and the start of the accident."""
        old = operator.create()
        period = self.period()
        self.admin.must("DELETE", operator.path)
        wait(lambda: self.admin.status(operator.path) == 404, "the finalizer")
        operator.create()
        return old, period

    def check_return(self, old, operator):
        wait(lambda: operator.servers == {old["metadata"]["uid"]}, "the old database's server alone")
        self.assertEqual(contents([self.admin.get(operator.path)]), contents([old]))

    def check_replaced_database(self):
        with DatabaseOperator(self.admin, DATABASES, "orders") as operator:
            old, period = self.recreate(operator)
            self.assertIn("operators first finalize the live", self.keelson("undo", period, "database/orders", "--yes"))
            self.check_return(old, operator)

    def check_replaced_database_of_stalled_operator(self):
        with DatabaseOperator(self.admin, DATABASES, "stock") as operator:
            old, _ = self.recreate(operator)
            operator.is_stalled = True
            command = ["recover", "database/stock", "--overwrite", "--yes"]
            result = run(PROGRAMS / "keelsonctl", "kube", *command, self.source)
            self.assertEqual(result.returncode, 1, result.stdout + result.stderr)
            self.assertRegex(result.stdout, r"! database.example.test/stock in default: .* example.test/drop has not finished")

            operator.is_stalled = False
            self.keelson(*command)
            self.check_return(old, operator)

    def check_all(self):
        self.check_owner_with_dependents()
        self.check_relabelling()
        self.check_namespace_that_waits_for_its_pods()
        self.check_terminating_crd()
        self.check_replaced_database()
        self.check_replaced_database_of_stalled_operator()

    def test_on_keelsons_api(self):
        self.start_on_keelsons_api()
        self.check_all()

    def test_behind_kube_apiserver(self):
        self.start_behind_kube_apiserver()
        self.check_all()


class Moments(LiveCluster):
    """Namespaces with 200 objects and five volumes are deleted side by side, and each is undone at a moment of its own."""

    RESOURCES = "configmaps", "secrets", "serviceaccounts", "services", "deployments", "persistentvolumeclaims"
    SIDE_BY_SIDE = 5

    def fill(self, namespace):
        self.create_namespace(namespace)
        files = [self.create_disk(namespace, f"disk{number}") for number in range(5)]
        for number in range(5):
            self.admin.create(path("deployments", namespace), deployment(f"web{number}"))
            self.admin.create(path("services", namespace), named(f"web{number}", spec={"ports": [{"port": 80}]}))
            self.admin.create(path("serviceaccounts", namespace), named(f"robot{number}"))
        for number in range(90):
            owner = self.admin.create(path("configmaps", namespace), named(f"m{number}", data={"k": f"{number}"}))
            owners = [reference(owner)] if number % 3 == 0 else []
            self.admin.create(path("secrets", namespace), owned(f"s{number}", *owners, stringData={"k": f"{number}"}))
        wait(lambda: len(self.living("pods", namespace)) == 10, "the pods")
        return files

    def state(self, namespace):
        state = {resource: contents(self.admin.get(path(resource, namespace))["items"]) for resource in self.RESOURCES}
        state["configmaps"].pop("kube-root-ca.crt", None)
        volumes = [item for item in self.admin.get(VOLUMES)["items"] if item["metadata"]["name"].startswith(f"{namespace}-")]
        phases = [item["status"]["phase"] for item in volumes + self.living("persistentvolumeclaims", namespace)]
        return state, contents([self.admin.get(f"{NAMESPACES}/{namespace}"), *volumes]), phases

    def delete_and_undo(self, namespace, moments):
        files = self.fill(namespace)
        before = self.state(namespace)
        for seconds, source in moments:
            period = self.period()
            self.admin.must("DELETE", f"{NAMESPACES}/{namespace}")
            time.sleep(seconds)
            output = f"after {seconds:.1f} s:\n" + self.keelson("undo", period, "-n", namespace, "--yes", source=source)
            wait(lambda: len(self.living("pods", namespace)) == 10, f"the pods of {namespace} {output}")
            self.assertEqual(self.state(namespace), before, output)
            self.assertEqual([file.read_text() for file in files], [file.parent.name for file in files])

    def check_moments(self):
        numbers = random.Random(int(os.environ["SEED"]))
        # The controller starts after five seconds, and most of its work is done in the next ten.
        moments = [
            (numbers.uniform(0, 60 if number % 4 == 3 else 15), numbers.choice([self.source, self.etcd]))
            for number in range(int(os.environ["MOMENTS"]))]
        count = min(len(moments), self.SIDE_BY_SIDE)
        with ThreadPoolExecutor(count) as pool:
            list(pool.map(self.delete_and_undo, [f"shop{number}" for number in range(count)], [moments[n::count] for n in range(count)]))

    def test_on_keelsons_api(self):
        self.start_on_keelsons_api()
        self.check_moments()

    def test_behind_kube_apiserver(self):
        self.start_behind_kube_apiserver()
        self.check_moments()


if __name__ == "__main__":
    unittest.main()
