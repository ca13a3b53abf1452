"""A request for several objects has an audit event for each resource."""

import json
import unittest

from harness import Case, named
from support import Cluster, audit_flags, binding, core, manifest, rbac, rule

ROUTES = "/apis/keelson.dev/v1/"


class Auditing(Case):
    def test_a_rule_for_a_resource_sees_history_and_search(self):
        flags = audit_flags(self.folder)
        rules = [{"level": "Metadata", "resources": [{"group": "", "resources": ["configmaps"]}]}]
        (self.folder / "policy.json").write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": rules}))
        requests = {
            "past": ("history?resource=configmaps&at=2200-01-01T00:00:00Z", "list", None),
            "versions": ("history?resource=configmaps&namespace=default&name=prices", "get", "prices"),
            "timeline": ("history?namespace=default", "list", None),
            "search": ("search?text=pri", "list", None),
        }
        cluster = Cluster(self, *flags, users={name: ["system:masters"] for name in [*requests, "recover"]} | {"eve": []})
        cluster.create(core("configmaps"), named("prices"))
        cluster.grant("eve", rule("read", "history", "keelson.dev"))
        for user, (path, _, _) in requests.items():
            self.assertIn("prices" if user != "versions" else "created", json.dumps(cluster.client(user).get(ROUTES + path)))
        self.assertEqual(cluster.client("eve").status(ROUTES + requests["past"][0]), 403)
        cluster.must("DELETE", core("configmaps/prices"))
        cluster.ctl("kube", "recover", "configmap/prices", "--dry-run", f"--kubeconfig={cluster.config_of('recover')}")

        cluster.process.stop()
        events = [json.loads(line) for line in (self.folder / "audit.log").read_text().splitlines()]
        logged = [(event["user"]["username"], event["verb"], event["objectRef"].get("name"), event["responseStatus"]["code"])
                  for event in events if event["stage"] == "ResponseComplete" and event["user"]["username"] != "kubernetes-admin"]
        expected = [(user, verb, name, 200) for user, (_, verb, name) in requests.items()]
        self.assertCountEqual(logged, [*expected, ("eve", "list", None, 403), ("recover", "get", "prices", 200)])

    def test_an_apply_works_with_its_suggested_role(self):
        cluster = Cluster(self, *audit_flags(self.folder), users={"ci": []})

        def deploy(version):
            maps = [manifest("ConfigMap", named(name, data={"version": version})) for name in ["app", f"release-{version}"]]
            cluster.ctl("apply", "-f", cluster.write(*maps), "--applyset=app", "--prune", f"--kubeconfig={cluster.config_of('ci')}")

        cluster.create(rbac("rolebindings"), binding("wide", "cluster-admin", "ci"))
        deploy("1")
        deploy("2")
        cluster.restart()
        roles = self.folder / "roles.yaml"
        roles.write_text(cluster.ctl("kube", "suggest-role", "ci", f"--audit-log={self.folder}/audit.log"))
        self.assertNotIn("keelson.dev", roles.read_text())
        cluster.ctl("apply", "-f", roles)
        cluster.must("DELETE", rbac("rolebindings") + "/wide")
        deploy("3")
        self.assertEqual(cluster.status(core("configmaps/release-2")), 404)


unittest.main()
