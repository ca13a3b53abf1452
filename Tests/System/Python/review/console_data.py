"""What the console's pages read, without a browser: keys, the counts of kinds, and the diffs of drift."""

import base64
import unittest
from urllib.parse import urlencode

from browser import start_console
from harness import PEERS, PORTS, PROGRAMS, Case, must_run, named, run
from http_client import request
from support import Cluster, core, manifest, rule

COUNTS = "/apis/keelson.dev/v1/search?kinds=true&counts=true"


class Console:
    """A client of a running console."""

    def __init__(self, case, *flags):
        self.url, self.token = start_console(case, None, *flags)[1].split("/#token=")

    def call(self, name="keys", **query):
        return request(self.url, "GET", f"/api/{name}?{urlencode(query)}", token=self.token)

    def get(self, name="keys", **query):
        response = self.call(name, **query)
        assert response.status == 200, response.content
        return response.content

    def pages(self, link, **query):
        """Returns the items of all pages, each of which names the next one in `link`."""
        page = self.get(**query)
        return page["items"] + (self.pages(link, **query | {link: page[link]}) if link in page else [])

    def names(self, prefix=""):
        return [item["name"] for item in self.pages("continue", prefix=prefix)]

    def actions(self, key):
        return [item["action"] for item in self.pages("before", key=key)]


def put(endpoint, values):
    """Writes keys and values of any bytes in one transaction."""
    puts = [
        {"requestPut": {"key": base64.b64encode(key).decode(), "value": base64.b64encode(value).decode()}} for key, value in values.items()
    ]
    assert request(endpoint, "POST", "/v3/kv/txn", {"success": puts}).status == 200


class Keys(Case):
    def test_tree(self):
        cluster = Cluster(self)
        long = b"/long/" + b"n" * 600
        keys = [b"plain", b"/app/", b"/app/a", b"/app/a/b", b"/app/a0", b"/keelson0", b"/registry", b"/registry0", long]
        odd = {b"/odd/\x00\n": r"\x00\x0a", b'/odd/"\\ +&': r'"\\ +&', "/odd/é".encode(): "é", b"/odd/\xff\xff": r"\xff\xff"}
        put(cluster.endpoint, {key: b"v" for key in [*keys, *odd]})
        for start in 0, 100:
            put(cluster.endpoint, {b"/many/%03d%s" % (n, b"/k" * (n % 2)): b"" for n in range(start, start + 100)})
        console = Console(self, f"--endpoints={cluster.endpoint}")

        self.assertEqual(console.names(), ["/", "plain"])
        self.assertEqual(console.names("/"), ["app/", "keelson0", "long/", "many/", "odd/", "registry", "registry0"])
        self.assertEqual(console.names("/app/"), ["", "a", "a/", "a0"])
        self.assertEqual(console.names("/reg"), ["istry", "istry0"])
        self.assertEqual(console.names("/many/"), [f"{n:03}{'/' * (n % 2)}" for n in range(200)])
        self.assertLessEqual(len(console.get(prefix="/many/")["items"]), 100)
        self.assertEqual(console.names("/long/"), ["n" * 512])
        self.assertEqual(console.names("/long/" + "n" * 512), ["n" * 88])
        self.assertEqual(console.names("/odd/"), list(odd.values()))
        for item in console.get(prefix="/odd/")["items"]:
            self.assertEqual(console.get(key=item["key"], revision=item["revision"])["text"], "v")

        self.assertEqual(console.get(prefix="/r", **{"continue": "/registry/a"})["items"][0]["key"], "/registry0")
        for query in [
            {"prefix": "/registry/"},
            {"key": "/keelson/a"},
            {"key": r"\x2fregistry/namespaces/default"},
            {"key": "a\\"},
            {"key": "plain", "revision": 0},
        ]:
            self.assertEqual(console.call(**query).status, 400, query)
        self.assertEqual(console.call("search").status, 404)

    def test_history(self):
        for program in PROGRAMS / "keelson", PEERS / "bin/etcd":
            with self.subTest(program.name):
                self.check_history(self.start_etcd(program)[1])

    def check_history(self, endpoint):
        def control(line):
            must_run(PROGRAMS / "keelsonctl", f"--endpoints={endpoint}", "--command-timeout=60s", *line.split())

        # These are the revisions 2 to 9.
        for line in "put k one", "put k two", "del k", "put other v", "put k three", "put k four", "put gone last", "del gone":
            control(line)
        put(endpoint, {b"binary": bytes(range(256)) * 20, b"large": b"line\n" * 20_000})
        console = Console(self, f"--endpoints={endpoint}", "--command-timeout=60s")

        self.assertEqual(console.actions("k"), ["modified", "created", "deleted", "modified", "created"])
        self.assertEqual(console.actions("gone"), ["deleted", "created"])
        self.assertEqual(console.actions("never"), [])
        self.assertIn("-one\n+two\n", console.get(key="k", revision=3)["diff"])
        self.assertEqual(console.get(key="gone", revision=9)["text"], "last")
        binary, large = (console.get(key=key, revision=10) for key in ["binary", "large"])
        self.assertEqual((binary["text"][:8], binary["bytes"], binary["shownBytes"]), ("00 01 02", 5120, 4096))
        self.assertEqual((len(large["text"]), large["bytes"]), (65_536, 100_000))

        control("compaction 8")
        page = console.get(key="k")
        self.assertEqual(([item["revision"] for item in page["items"]], page["isCompacted"]), ([7], True))
        self.assertEqual(console.get(key="k", revision=7), {"text": "four", "bytes": 4, "shownBytes": 4})
        self.assertEqual(console.call(key="k", revision=3).status, 410)
        self.assertEqual(console.actions("gone"), ["deleted", "created"])

    def test_only_the_etcd_api_gives_rights(self):
        cluster = Cluster(self)
        put(cluster.endpoint, {b"/app/a": b"mine", b"/bank/a": b"theirs", b"/bank/gone": b"theirs"})
        cluster.ctl("del", "/bank/gone")
        for line in "user add app:secret", "role add app", "role grant-permission app read /app/ --prefix", "user grant-role app app":
            cluster.ctl(*line.split())
        cluster.enable_etcd_authentication()
        flags = f"--endpoints={cluster.endpoint}", f"--kubeconfig={cluster.kubeconfig}", "--command-timeout=60s", "--dial-timeout=60s"

        console = Console(self, *flags, "--user=app:secret")
        self.assertEqual(console.get("session")["username"], "kubernetes-admin")
        self.assertEqual(console.names("/app/"), ["a"])
        revision = console.get(key="/app/a")["items"][0]["revision"]
        for query in {}, {"prefix": "/bank/"}, {"key": "/bank/a"}, {"key": "/bank/gone"}, {"key": "/bank/a", "revision": revision}:
            self.assertEqual(console.call(**query).status, 403, query)
        self.assertEqual(console.names("/app/"), ["a"])
        cluster.ctl("user", "revoke-role", "app", "app")
        self.assertEqual(console.call(prefix="/app/").status, 403)
        self.assertEqual(Console(self, f"--kubeconfig={cluster.kubeconfig}").call(prefix="/app/").status, 404)

        for words, message in [
            (flags, "give --user or --cert"),
            ([*flags, "--user=app:wrong"], "authentication failed"),
            (["--user=app:secret"], "needs --endpoints"),
            ([], "to browse keys, give --endpoints"),
            ([f"--endpoints=127.0.0.1:{next(PORTS)}", "--dial-timeout=100ms", "--command-timeout=100ms"], "Error"),
        ]:
            result = run(PROGRAMS / "keelsonctl", "kube", "ui", "--port=0", *words, environment={"KUBECONFIG": f"{self.folder}/none"})
            self.assertIn(message, result.stderr)
            self.assertEqual(result.stdout, "")


class Objects(Case):
    def test_counts_and_drift(self):
        cluster = Cluster(self)
        file = cluster.write(manifest("ConfigMap", named("taxes", data={"rate": "seven"})))
        cluster.ctl("kube", "apply", "-f", file, "--applyset=billing", f"--kubeconfig={cluster.kubeconfig}")
        cluster.must("PATCH", core("configmaps/taxes"), {"data": {"rate": "zero"}})
        cluster.create(core("podtemplates", "kube-public"), named("t", template={"spec": {"containers": [{"name": "c", "image": "i"}]}}))
        cluster.grant("ann", rule("get list", "configmaps secrets podtemplates"), namespace="default")

        def counts(client, query=""):
            return {item["resource"]: item["count"] for item in client.get(COUNTS + query)["items"]}

        self.assertEqual(counts(cluster)["namespaces"], 4)
        self.assertEqual(counts(cluster)["podtemplates"], 1)
        self.assertEqual(counts(cluster.client("ann")), {})
        own = counts(cluster.client("ann"), "&namespace=default")
        self.assertEqual((sorted(own), own["podtemplates"]), (["configmaps", "podtemplates", "secrets"], 0))

        console = Console(self, f"--kubeconfig={cluster.config_of('ann')}")
        (member,) = console.get("sets", applySet="billing", view="status", diff="true")["members"]
        self.assertEqual(member["drift"], "changed")
        self.assertIn("history", member["omitted"])
        self.assertNotIn("seven", str(member))
        cluster.grant("ann", rule("read", "history", "keelson.dev"), namespace="default")
        (member,) = console.get("sets", applySet="billing", view="status", diff="true")["members"]
        self.assertIn("-  rate: seven\n+  rate: zero\n", member["diff"])


unittest.main()
