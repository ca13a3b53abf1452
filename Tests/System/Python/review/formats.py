"""Later releases must read the records in records-1.json, so never rewrite that file.

It has the writes of `kube user carol --group devs`, and then those of one version of the apply set `shop`, in order and in base64.
The clock stood at 2090, so the certificate is dated after any revocation. Nobody has its key.
"""

import json
import unittest
from pathlib import Path

from harness import Case, must_run
from support import Cluster

HISTORY = "/apis/keelson.dev/v1/history?namespace=default&resource=configmaps"
LEVEL_5 = Path(__file__).parents[3] / "Store/MemberTests/Released/member-5.tar.gz"


class Formats(Case):
    def test_format_1(self):
        # Other controllers would write between the records of the batch.
        cluster = Cluster(self, "--kube-controllers=namespace")
        *others, index = json.loads(Path(__file__).with_name("records-1.json").read_text())
        for records in [others, [index]]:
            response = cluster.etcd("/v3/kv/txn", {"success": [{"request_put": each} for each in records]})
            revision = int(response.content["header"]["revision"])

        # Apart from its batch, the index has no author.
        entry = cluster.get(f"{HISTORY}&all=true&before={revision + 1}")["items"][0]
        self.assertEqual((entry["applySet"]["name"], entry["applySet"]["version"]), ("shop", 1))
        self.assertEqual([change["name"] for change in entry["changes"]], ["a", "b"])

        # Without a stored CA, the certificate does not count as that of a former one.
        cluster.ctl("del", "/keelson/kubernetes/authority")
        [issued] = cluster.report("users")["items"]
        self.assertEqual([issued[field] for field in ("user", "groups", "origin", "status")], ["carol", ["devs"], "keelsonctl", "valid"])
        result = cluster.attempt("kube", "revoke", "carol")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn(issued["id"], result.stderr)

    def test_feature_level_5(self):
        must_run("tar", "-xzf", LEVEL_5, "-C", self.folder)
        (self.folder / "data").rename(self.folder / "m")
        cluster = Cluster(self, "--auto-compaction-retention=0")

        self.assertEqual(cluster.get("/apis/resource.k8s.io/v1/devicetaintrules/broken")["spec"]["taint"]["effect"], "NoSchedule")
        self.assertIn("budget of 1.0 KiB", cluster.attempt("put", "/tenant/k", "v" * 2000).stderr)
        self.assertEqual([item["author"] for item in cluster.get(f"{HISTORY}&name=settings")["items"]], [
            {"user": "kubernetes-admin", "manager": "second"}, {"user": "ann", "impersonator": "kubernetes-admin", "manager": "first"}])
        archived = cluster.ctl("kube", "history", "configmap/gone", f"--backup-target=file://{self.folder}/target")
        self.assertRegex(archived, r"created, .*, by kubernetes-admin \(first\)\n\n.* deleted, .*, by kubernetes-admin \(cleaner\)\n")


unittest.main()
