"""Usage reports, the budgets of namespaces, resources and prefixes, and the reserve."""

import json
import unittest
from typing import Any

from harness import PEERS, PROGRAMS, Case, encryption, must_run, named, run, until
from review.support import core
from teams import NAMESPACES, Teams, config_map, define_things, thing, things

QUOTAS = core("resourcequotas", "shop")
MAPS = core("configmaps", "shop")


def groups(output: str) -> dict[str, Any]:
    return {group["name"]: group for group in json.loads(output)["groups"]}


class Budgets(Case):
    def test_namespace(self) -> None:
        cluster = Teams(self, ["shop", "other"], encryption(self.folder / "keys", ["resourcequotas"], "a"))
        cluster.bind("edit", "shop")
        ann = cluster.client("ann")
        ann.create(MAPS, config_map("held", 60_000, finalizers=["example.test/hold"]))
        cluster.create(QUOTAS, named("storage", spec={"hard": {"keelson.dev/storage": "100Ki"}}))

        for path, body in [(MAPS, config_map("more", 50_000)), (core("secrets", "shop"), named("more", stringData={"a": "x" * 50_000}))]:
            status, error = ann.call("POST", path, body)
            self.assertEqual(status, 403)
            self.assertRegex(
                error["message"], r"namespace shop uses \S+ KiB of its storage budget of 100.0 KiB.*kubectl keelson usage -n shop"
            )
        cluster.create(core("configmaps", "other"), config_map("more", 200_000))

        def used() -> int:
            return int(
                cluster.get(f"{QUOTAS}/storage").get("status", {}).get("used", {}).get("keelson.dev/storage", "0").removesuffix("Ki")
            )

        self.assertIn(until(used, "the quota's status"), range(59, 64))
        report = groups(cluster.kubectl("keelson", "usage", "-n", "shop", "-o", "json")[0])
        self.assertEqual(report["namespace shop"]["budgetBytes"], 102_400)
        self.assertEqual(report["resource configmaps in namespace shop"]["keys"], 1)
        self.assertEqual({group["namespace"] for group in report.values()}, {"shop"})
        for words in [["-n", "other"], ["-A"]]:
            self.assertIn("forbidden", cluster.kubectl("keelson", "usage", *words)[1])

        # Far above its budget, the namespace can still replace and delete objects.
        cluster.must("PATCH", f"{QUOTAS}/storage", {"spec": {"hard": {"keelson.dev/storage": "1"}}})
        ann.must("PATCH", f"{MAPS}/held", {"data": {"a": "y" * 60_000}})
        ann.must("DELETE", f"{MAPS}/held")
        self.assertEqual(ann.status(f"{MAPS}/held", "PATCH", {"data": {"b": "y" * 100_000}}), 403)
        ann.must("PATCH", f"{MAPS}/held", {"metadata": {"finalizers": None}})
        self.assertEqual(ann.status(MAPS, "POST", config_map("small")), 403)
        cluster.must("PATCH", f"{QUOTAS}/storage", {"spec": {"hard": {"keelson.dev/storage": "1Mi"}}})
        ann.create(MAPS, config_map("more", 500_000))

    def test_recovery_above_the_budget(self) -> None:
        cluster = Teams(self, ["shop"])
        cluster.create(MAPS, config_map("large", 60_000))
        cluster.create(core("secrets", "shop"), named("late"))
        cluster.create(QUOTAS, named("storage", spec={"hard": {"keelson.dev/storage": "1Ki"}}))
        cluster.must("DELETE", f"{NAMESPACES}/shop")
        until(lambda: cluster.status(f"{NAMESPACES}/shop") == 404, "the deletion")
        cluster.bind("cluster-admin")
        _, errors = cluster.kubectl("keelson", "recover", "namespace/shop", "--yes")
        for path in [f"{NAMESPACES}/shop", core("secrets", "shop") + "/late", f"{QUOTAS}/storage"]:
            self.assertEqual(cluster.status(path), 200, errors)

    def test_resources_and_prefixes(self) -> None:
        cluster = Teams(self, ["shop"])
        define_things(cluster)
        cluster.ctl("put", "/app/logs/a", "x" * 3_000)
        self.assertEqual(
            cluster.ctl("budget", "set", "--prefix", "/app/logs/", "4Ki"), "prefix /app/logs/ has a budget of 4.0 KiB, and uses 3.0 KiB\n"
        )
        self.assertIn("resource things.example.test has", cluster.ctl("budget", "set", "thing", "10k"))
        for words in [
            ["things", "500m"],
            ["things", "-1"],
            ["things", "lots"],
            ["nothings", "1Mi"],
            ["--prefix", "/keelson/a", "1Mi"],
            ["things"],
        ]:
            self.assertNotEqual(cluster.attempt("budget", "set", *words).returncode, 0, words)

        cluster.restart()
        self.assertEqual(list(groups(cluster.ctl("budget", "list", "-o", "json"))), ["prefix /app/logs/", "resource things.example.test"])
        refused = run(PEERS / "bin/etcdctl", "--endpoints", cluster.endpoint, "--dial-timeout=60s", "put", "/app/logs/b", "x" * 2_000)
        self.assertIn("database space exceeded: prefix /app/logs/ uses 3.0 KiB", refused.stderr)
        self.assertEqual(cluster.status(things("shop"), "POST", thing("a", 11_000)), 403)
        cluster.create(things("shop"), thing("a", 8_000))
        metrics = cluster.etcd("/metrics").content
        self.assertIn('apiserver_storage_objects{resource="things.example.test"} 1\n', metrics)
        self.assertIn('keelson_storage_budget_used_ratio{group="prefix /app/logs/"} 0.7', metrics)

        cluster.ctl("budget", "delete", "things.example.test")
        self.assertIn("has no budget", cluster.attempt("budget", "delete", "things").stderr)
        cluster.create(things("shop"), thing("b", 11_000))

    def test_snapshots(self) -> None:
        """etcd's snapshot gives the same report as a member with the same history."""
        _, etcd = self.start_etcd(PEERS / "bin/etcd")
        _, keelson = self.start_etcd(PROGRAMS / "keelson")
        control = [PROGRAMS / "keelsonctl", "--command-timeout=60s", "--dial-timeout=60s", "--endpoints"]
        for endpoint in [etcd, keelson]:
            for key, size in [
                ("/registry/pods/a/1", 900),
                ("/registry/pods/b/1", 50),
                ("/t/1", 10),
                ("/t/2", 7),
                ("/registry/pods/a/1", 99),
            ]:
                must_run(*control, endpoint, "put", key, "x" * size)
            must_run(*control, endpoint, "del", "/t/2")
        must_run(*control, etcd, "snapshot", "save", self.folder / "etcd.db")

        offline = groups(must_run(PROGRAMS / "keelsonctl", "kube", "usage", "--snapshot", self.folder / "etcd.db", "-o", "json"))
        live = groups(must_run(*control, keelson, "kube", "usage", "-o", "json"))
        self.assertEqual([(name, group["keys"]) for name, group in offline.items()][::5], [("resource pods", 2), ("prefix /t/", 1)])
        history = {name: group.pop("historyBytes") for name, group in live.items()}
        self.assertIn(history["namespace a"], range(900, 1_000))
        self.assertEqual(history["namespace b"], 0)
        self.assertEqual({name: {**group, "growthBytes": group["bytes"]} for name, group in offline.items()}, live)
        self.assertIn("it is etcd", run(*control, etcd, "budget", "set", "--prefix", "/t/", "1Mi").stderr)

    def test_reserve(self) -> None:
        cluster = Teams(self, ["shop", "quiet"], "--quota-backend-bytes=4000000")
        results = [cluster.call("POST", MAPS, config_map(f"m{number}", 300_000)) for number in range(16)]
        self.assertEqual([status for status, _ in results], [201] * 12 + [500] * 4)
        self.assertIn("resource configmaps in namespace shop uses 3.4 MiB", results[-1][1]["message"])
        for number in range(2):
            cluster.create(core("configmaps", "quiet"), config_map(f"m{number}", 200_000))
        self.assertEqual(cluster.ctl("alarm", "list"), "")
        self.assertIn("Warning: resource configmaps in namespace shop takes", cluster.attempt("kube", "usage").stderr)

        cluster.must("DELETE", f"{NAMESPACES}/shop")
        until(lambda: cluster.status(f"{NAMESPACES}/shop") == 404, "the deletion")
        cluster.create(core("configmaps", "quiet"), config_map("large", 1_000_000))


unittest.main()
