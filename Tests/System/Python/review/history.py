"""The routes for history, search and health, and the guards of `keelsonctl kube ui`."""

import base64
import json
import re
import unittest

from harness import PROGRAMS, Case, encryption, named, pod, until
from http_client import request
from support import Cluster, core, manifest, rule

HISTORY, SEARCH = "/apis/keelson.dev/v1/history?", "/apis/keelson.dev/v1/search?"
VALUE = "correct-horse-battery"
SECRET = {"metadata": {"name": "db", "annotations": {"copy": VALUE}}, "stringData": {"password": VALUE}}


def pages(client, path, cursor="before"):
    page = client.get(path)
    yield from page["items"]
    while cursor in page:
        page = client.get(f"{path}&{cursor}={str(page[cursor]).replace('+', '%2B')}")
        yield from page["items"]


def changes(client, query):
    return [(change["action"], change["name"]) for entry in pages(client, HISTORY + query) for change in entry["changes"]]


class History(Case):
    def assert_masked(self, value):
        text = json.dumps(value)
        self.assertIn("password", text)
        self.assertNotIn(VALUE, text)
        self.assertNotIn(base64.b64encode(VALUE.encode()).decode(), text)

    def test_routes(self):
        keys = encryption(self.folder / "keys", ["secrets"], "a")
        cluster = Cluster(self, keys, users={"ann": [], "bob": []})
        cluster.create(core("pods"), pod("web"))
        cluster.must("PATCH", core("pods/web/status"), {"status": {"phase": "Running"}})
        cluster.create("/apis/coordination.k8s.io/v1/namespaces/default/leases", named("lock"))
        maps = [manifest("ConfigMap", named(f"map-{number}")) for number in range(120)]
        cluster.ctl(
            "apply", "-f", cluster.write(manifest("Secret", SECRET), *maps), "--applyset=shop", f"--kubeconfig={cluster.kubeconfig}"
        )
        cluster.must("PATCH", core("secrets/db"), {"stringData": {"password": "other"}})
        cluster.must("DELETE", core("configmaps/map-0"))

        [applied] = [entry for entry in pages(cluster, HISTORY) if "applySet" in entry]
        self.assertEqual((applied["count"], applied["applySet"]["name"], applied["applySet"]["user"]), (121, "shop", "kubernetes-admin"))
        shown = set(changes(cluster, "namespace=default"))
        routine = {("status", "web"), ("created", "lock")}
        self.assertEqual(shown & routine, set())
        self.assertLessEqual({("deleted", "map-0"), ("modified", "db"), ("created", "web")}, shown)
        self.assertLessEqual(routine, set(changes(cluster, "namespace=default&all=true")))
        self.assertEqual(len(list(pages(cluster, SEARCH + "text=map-", "continue"))), 119)

        secret = HISTORY + "namespace=default&resource=secrets&name=db"
        new, old = (version["revision"] for version in cluster.get(secret)["items"])
        for path in [f"{secret}&revision={new}", f"{secret}&revision={old}", HISTORY + "resource=secrets&at=2200-01-01T00:00:00Z"]:
            self.assert_masked(cluster.get(path))
        cluster.create(core("secrets", "kube-public"), named("db", stringData={"password": "other"}))
        listed = cluster.get(HISTORY + "resource=secrets&at=2200-01-01T00:00:00Z")["items"]
        masks = {item["data"]["password"] for item in listed if item["metadata"]["name"] == "db"}
        self.assertEqual(len(masks), 2, "a mask confirms a guess")
        self.check_rights(cluster, secret)
        for query in [
            "before=x",
            "after=9223372036854775807",
            "name=db",
            "resource=secrets&name=default/db",
            "resource=pods&at=x",
            "namespace=a/b",
        ]:
            self.assertEqual(cluster.status(HISTORY + query), 400, query)

        cluster.ctl("compaction", str(new))
        self.assertEqual(changes(cluster, "namespace=default&resource=secrets"), [])
        self.assertEqual([version["revision"] for version in cluster.get(secret)["items"]], [new])
        self.assertNotIn("diff", cluster.get(f"{secret}&revision={new}"))

    def test_oversized_transaction(self):
        cluster = Cluster(self)
        cluster.grant("ann", rule("read", "history", "keelson.dev"), namespace="default")

        def encoded(key):
            return base64.b64encode(f"/registry/other.test/{key}".encode()).decode()

        for first in range(0, 20_100, 100):
            cluster.etcd("/v3/kv/txn", {"success": [{"requestPut": {"key": encoded(f"k{first + n}")}} for n in range(100)]})
        revision = int(cluster.etcd("/v3/kv/deleterange", {"key": encoded("k"), "rangeEnd": encoded("l")}).content["header"]["revision"])
        # The records of a large deletion are written after its response, and the timeline ends before it until then.
        until(lambda: cluster.get(f"{HISTORY}after={revision - 1}")["revision"] >= revision, "the deletion")

        def authors(client, query=""):
            items = client.get(f"{HISTORY}namespace=default&after={revision - 1}{query}")["items"]
            return [item.get("author", {}).get("user") for item in items if item.get("tooLarge")]

        self.assertEqual(authors(cluster, "&user=system:anonymous"), ["system:anonymous"])
        self.assertEqual(authors(cluster.client("ann")), [None])
        self.assertEqual(authors(cluster.client("ann"), "&user=system:anonymous"), [])

    def check_rights(self, cluster, secret):
        self.assertEqual([item["name"] for item in cluster.report("who-can", "read", "history")["items"]], ["system:masters"])
        ann, bob = cluster.client("ann"), cluster.client("bob")
        cluster.grant("bob", rule("get list watch", "*", "*"))
        cluster.grant("ann", rule("read", "history", "keelson.dev"), rule("list", "pods"), namespace="default")
        cluster.grant("ann", rule("get list", "namespaces"))
        self.assertEqual(changes(ann, "namespace=default"), [("created", "web")])
        self.assertEqual([item["name"] for item in pages(ann, SEARCH + "namespace=default", "continue")], ["web"])
        self.assertEqual(ann.status(HISTORY + "namespace=default&resource=namespaces&name=kube-system"), 400)
        for client, path in [
            (bob, secret),
            (bob, HISTORY),
            (ann, HISTORY),
            (ann, secret),
            (ann, HISTORY + "namespace=kube-system"),
            (ann, HISTORY + "namespace=default&resource=secrets&at=2200-01-01T00:00:00Z"),
            (ann, SEARCH + "resource=secrets"),
            (ann, "/apis/keelson.dev/v1/health"),
            (cluster.client(""), SEARCH),
        ]:
            self.assertEqual(client.status(path), 403, path)
        self.assertEqual(cluster.call("GET", secret, None, {"Impersonate-User": "ann"})[0], 403)

    def test_console_guards(self):
        cluster = Cluster(self)
        cluster.create(core("secrets"), SECRET)
        console = self.start(PROGRAMS / "keelsonctl", "kube", "ui", "--port=0", f"--kubeconfig={cluster.kubeconfig}")
        host, token = until(lambda: re.search(r"http://(127.0.0.1:\d+)/#token=(\w+)\n", console.log.read_text()), "the URL").groups()

        def call(path, method="GET", **headers):
            return request(f"http://{host}", method, path, headers=headers, token=token)

        secret = "/api/object?apiVersion=v1&plural=secrets&namespace=default&name=db"
        self.assert_masked(call(secret).content)
        self.assertIn("default-src 'none'", call("/").headers["Content-Security-Policy"])
        self.assertEqual(call(secret, Authorization="Bearer wrong").status, 401)
        self.assertEqual(call(secret, Host="rebound.test").status, 403)
        self.assertEqual(call(secret, Origin="http://127.0.0.1:1").status, 403)
        self.assertEqual(call(secret, "DELETE").status, 405)
        self.assertEqual(call(core("secrets")).status, 404)
        for query in ["plural=secrets", "plural=secrets&name=.", "plural=namespaces&name=default/secrets", "plural=watch&name=secrets"]:
            self.assertEqual(call(f"/api/object?apiVersion=v1&{query}").status, 400, query)
        self.assertEqual(console.stop(), 0)


unittest.main()
