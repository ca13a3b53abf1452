"""Each command that reads objects prints the same from each source."""

import re
import shutil
import unittest
from datetime import UTC, datetime

from harness import RBAC, Member, until
from support import SAMPLES, Commands, revision, wait_for_archive

# Manifests lack what servers add, such as UIDs, so only some commands can agree with them.
WITH_MANIFESTS = [
    "get deployments,services,coupons -n shop -o name",
    "get configmap storefront -n shop -o jsonpath={.data}",
    "get coupons -A",
    "who-can get configmaps/storefront -n shop",
    "rights sa/shop/storefront",
    "can system:serviceaccount:shop:storefront get configmaps/storefront -n shop",
    "check-access",
    "api-resources --api-group shop.example.com",
    "export --out out -n shop deployments,coupons,roles",
]
WITH_STORES = [
    "get all,coupons,configmaps,nodes -n shop -o yaml --show-managed-fields",
    "get pods,secrets -A -o wide",
    "describe deployment storefront -n shop",
    "explain coupons.spec",
    "history configmap/storefront -n shop -o yaml",
    "history configmap/gone -n shop",
    "export --out out -n shop",
    "diff -f changed.yaml",
]
PLUGIN = {"get", "history", "who-can", "rights", "check-access", "export", "diff"}


def masked(text):
    """Hides ages, and what only some sources have: the times and authors of versions, and the clients of the etcd API."""
    text = re.sub(r"(?m)^EtcdClient .*\n", "", re.sub(r" AGE +", " AGE ", text))
    return re.sub(r"(?m) +(\d+[sm])+( +|$)", " AGE ", re.sub(r"(?m)^((# )?revision .*?)(, \d{4}-.*Z)?(, by .*)?$", r"\1", text))


class Sources(Commands):
    def output(self, program, line, flags):
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        prefix = "kube" if program == "keelsonctl" else ""
        result = self.command(f"{program} {prefix} {line}", *flags, code=None)
        self.assertTrue(result.stdout, result.stderr)
        files = {str(path): path.read_text() for path in (self.folder / "out").rglob("*.yaml")}
        return result.returncode, masked(result.stdout), files

    def test_table(self):
        member = self.use(Member(self, "--unsafe-no-fsync", *self.backup_flags()).start())
        etcd, api, target = f"--endpoints={member.endpoint}", f"--kubeconfig={member.kubeconfig}", f"--backup-target=file://{self.folder}/backups"
        self.plugin("apply -f", SAMPLES)
        for line in (
            "create configmap gone",
            "delete configmap gone",
            "create configmap gone",
            "delete configmap gone",
            "label configmap storefront a=b",
        ):
            self.command(f"kubectl {line} -n shop")
        self.write("changed.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: storefront, namespace: shop}\ndata: {currency: CHF}")
        for path in ("serviceaccounts/default", "configmaps/kube-root-ca.crt"):
            until(lambda path=path: member.status(f"/api/v1/namespaces/shop/{path}") == 200, path)
        until(lambda: "coupons" in str(member.get(f"{RBAC}/clusterroles/admin")["rules"]), "the aggregated roles")

        past = revision(member)
        lines = WITH_MANIFESTS + WITH_STORES
        expected = {line: self.output("keelsonctl", line, [etcd]) for line in lines}
        self.command("keelsonctl snapshot save first.db", etcd)
        wait_for_archive(member)
        self.compare(expected, [[api], ["--snapshot=first.db"], [target]])
        # Times are accurate to a tenth of a second, so this one lies between many commands that write nothing.
        time = datetime.now(UTC).isoformat()
        self.compare({line: expected[line] for line in WITH_MANIFESTS}, [["-f", SAMPLES]])
        self.compare({line: expected[line] for line in lines if line.split()[0] in PLUGIN}, [[]], "kubectl keelson")

        self.command("kubectl delete deployment/storefront configmap/storefront rolebindings/storefront-reads-settings -n shop")
        self.command("keelsonctl snapshot save second.db", etcd)
        wait_for_archive(member)
        self.assertNotEqual(self.output("keelsonctl", lines[0], [etcd]), expected[lines[0]])
        self.compare(expected, [[etcd, f"--at={time}"], ["--snapshot=second.db", f"--revision={past}"], [target, f"--revision={past}"]])
        # A member plans only against its current state.
        del expected["diff -f changed.yaml"]
        self.compare(expected, [[api, f"--at={time}"]])

    def compare(self, expected, sources, program="keelsonctl"):
        self.maxDiff = None
        for flags in sources:
            for line, output in expected.items():
                with self.subTest(line=line, flags=flags):
                    self.assertEqual(self.output(program, line, flags), output)


unittest.main()
