"""The controller of docs/develop/write-a-controller.md runs under its suggested role, and under no smaller one."""

import re
import sys
import unittest
from pathlib import Path

import yaml
from harness import Case, named, until
from support import NUMBERS, Cluster, audit_flags, binding, core, rbac

TUTORIAL = (Path(__file__).parents[4] / "docs/develop/write-a-controller.md").read_text()
GREETINGS = "/apis/example.com/v1/namespaces/default/greetings"


class Suggestion(Case):
    def save(self, name):
        (self.folder / name).write_text(re.search(rf"`{name}`:\s+```\w+\n(.*?)```", TUTORIAL, re.DOTALL)[1])
        return self.folder / name

    def controller_works(self, cluster, config):
        """Returns whether the controller reconciles a new Greeting. If not, it must have been denied."""
        name = f"greeting-{next(NUMBERS)}"
        cluster.create(GREETINGS, named(name, apiVersion="example.com/v1", kind="Greeting", spec={"who": "you"}))
        process = self.start(
            sys.executable, self.save("controller.py"), environment={"KUBECONFIG": str(config), "TMPDIR": str(self.folder)}
        )
        until(lambda: process.child.poll() is not None or "status" in cluster.get(f"{GREETINGS}/{name}"), "the controller")
        works = process.child.poll() is None
        process.kill()
        if works:
            self.assertEqual(cluster.get(core(f"configmaps/{name}"))["data"], {"text": "Hello, you!"})
        else:
            self.assertIn("is forbidden", process.log.read_text())
        return works

    def test_role_is_sufficient_and_minimal(self):
        cluster = Cluster(self, *audit_flags(self.folder))
        cluster.ctl("apply", "-f", self.save("crd.yaml"))
        until(lambda: cluster.status(GREETINGS) == 200, "the CRD")
        cluster.create(core("serviceaccounts"), named("greeter"))
        cluster.create(rbac("rolebindings"), binding("all", "cluster-admin", "sa/default/greeter"))
        config, log = cluster.config_of(cluster.token_of("greeter")), self.folder / "audit.log"
        self.assertTrue(self.controller_works(cluster, config))

        until(lambda: re.search(r'"ResponseComplete","requestURI":"[^"]*/status.*\n', log.read_text()), "the log")
        text = cluster.ctl("kube", "suggest-role", "sa/default/greeter", f"--audit-log={log}")
        self.assertIn("# Used only in part: * *.*", text)
        (self.folder / "role.yaml").write_text(text)
        cluster.must("DELETE", rbac("rolebindings/all"))
        cluster.ctl("apply", "-f", self.folder / "role.yaml", f"--kubeconfig={cluster.kubeconfig}")
        self.assertTrue(self.controller_works(cluster, config))

        removals = [(role, rule, verb) for role in yaml.safe_load_all(text) for rule in role.get("rules", []) for verb in rule["verbs"]]
        self.assertEqual(len(removals), 4)
        for role, rule, verb in removals:
            path = rbac(f"roles/{role['metadata']['name']}", role["metadata"].get("namespace", ""))
            rest = [rule | {"verbs": [other]} for other in rule["verbs"] if other != verb]
            cluster.must("PATCH", path, {"rules": [other for other in role["rules"] if other is not rule] + rest})
            self.assertFalse(self.controller_works(cluster, config), (rule, verb))
            cluster.must("PATCH", path, {"rules": role["rules"]})


unittest.main()
