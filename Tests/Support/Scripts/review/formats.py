"""Later releases must read the records in records-1.json, so never rewrite that file.

It has the writes of `kube user carol --group devs`, and then those of one version of the apply set `shop`, in order and in base64.
The clock stood at 2090, so the certificate is dated after any revocation. Nobody has its key.
"""

import json
import unittest
from pathlib import Path

from harness import Case
from support import Cluster


class Formats(Case):
    def test_format_1(self):
        # Other controllers would write between the records of the batch.
        cluster = Cluster(self, "--kube-controllers=namespace")
        *others, index = json.loads(Path(__file__).with_name("records-1.json").read_text())
        for records in [others, [index]]:
            response = cluster.etcd("/v3/kv/txn", {"success": [{"request_put": each} for each in records]})
            revision = int(response.content["header"]["revision"])

        entry = cluster.get(f"/apis/keelson.dev/v1/history?namespace=default&resource=configmaps&before={revision + 1}")["items"][0]
        self.assertEqual((entry["applySet"]["name"], entry["applySet"]["version"]), ("shop", 1))
        self.assertEqual([change["name"] for change in entry["changes"]], ["a", "b"])

        # Without a stored CA, the certificate does not count as that of a former one.
        cluster.ctl("del", "/keelson/kubernetes/authority")
        [issued] = cluster.report("users")["items"]
        self.assertEqual([issued[field] for field in ("user", "groups", "origin", "status")], ["carol", ["devs"], "keelsonctl", "valid"])
        result = cluster.attempt("kube", "revoke", "carol")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn(issued["id"], result.stderr)


unittest.main()
