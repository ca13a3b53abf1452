"""Cluster-wide lists and watches of a user with the verb list-visible."""

import base64
import json
import unittest
from typing import Any

from harness import Case, encryption, until
from mock_server import MockServer
from review.support import audit_flags, binding, core, rbac, rule, write_kubeconfig
from teams import ALL_MAPS, NAMESPACES, Teams, define_things, events, thing, things, titles

VISIBLE = ["a-b/one", "a-b/two", "a/one", "a/two"]


class Visible(Case):
    def start_teams(self, *flags: str) -> Teams:
        """ann may view the namespaces a and a-b. In key order, hidden ones come before, between and after them."""
        namespaces = ["0-hidden", "a", "a-b", "a-hidden", "hidden"]
        cluster = Teams(self, namespaces, *flags)
        for namespace in namespaces:
            cluster.add(namespace, "one", labels={"kind": "first"})
            cluster.add(namespace, "two")
        for namespace in ["a", "a-b"]:
            cluster.bind("view", namespace)
        self.ann = cluster.client("ann")
        return cluster

    def listed(self, path: str) -> list[str]:
        body = self.ann.get(path)
        self.assertNotIn("hidden", json.dumps(body))
        return titles(body["items"])

    def test_lists(self) -> None:
        cluster = self.start_teams(*audit_flags(self.folder))
        ann = self.ann
        cluster.grant("ann", rule("*", "secrets", names="a"))
        cluster.bind("keelson:list-visible", "a")
        self.assertEqual([ann.status(path) for path in [ALL_MAPS, NAMESPACES, "/api/v1/secrets"]], [403] * 3)
        cluster.bind("keelson:list-visible")

        output, errors = cluster.kubectl("get", "configmaps", "-A", "--no-headers", "--chunk-size=3")
        self.assertEqual(["/".join(line.split()[:2]) for line in output.splitlines()], VISIBLE)
        self.assertIn("Warning: the result is filtered", errors)
        _, errors = cluster.kubectl("keelson", "export", "configmaps", "-A", "--out", str(self.folder / "export"))
        self.assertIn("left out (those outside the namespaces in which you have access): configmaps", errors)
        self.assertIn("cannot impersonate", cluster.kubectl("keelson", "usage", "-n", "a", "--as", "bob")[1])
        self.assertEqual(cluster.kubectl("get", "namespaces", "-o", "name")[0], "namespace/a\nnamespace/a-b\n")
        self.assertEqual(cluster.kubectl("auth", "can-i", "list", "configmaps", "-A")[0], "no\n")
        for query, expected in [
            ("labelSelector=kind", ["a-b/one", "a/one"]),
            ("fieldSelector=metadata.name=two", ["a-b/two", "a/two"]),
            ("fieldSelector=metadata.namespace=hidden", []),
            ("fieldSelector=metadata.namespace=hidden,metadata.name=one", []),
            ("fieldSelector=metadata.namespace=a,metadata.name=one", ["a/one"]),
            ("resourceVersion=0", VISIBLE),
        ]:
            self.assertEqual(self.listed(f"{ALL_MAPS}?{query}"), expected, query)
        self.assertEqual(self.listed(f"{NAMESPACES}?fieldSelector=metadata.name=hidden"), [])
        self.assertEqual(ann.status("/api/v1/secrets"), 403)
        partial = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
        self.assertEqual(titles(ann.call("GET", ALL_MAPS, headers=partial)[1]["items"]), VISIBLE)
        for method, path in [("GET", "/api/v1/nodes"), ("GET", core("configmaps", "hidden")), ("GET", f"{NAMESPACES}/hidden")]:
            self.assertEqual(ann.status(path, method), 403, path)
        self.assertIn(ann.status(ALL_MAPS, "DELETE"), [403, 405])
        self.assertEqual(len(cluster.get(ALL_MAPS + "?labelSelector=kind")["items"]), 5)

        self.check_pages(cluster)
        define_things(cluster)
        cluster.grant("ann", rule("list", "things", "example.test"), namespace="a")
        for namespace in ["a", "a-b"]:
            cluster.create(things(namespace), thing("t"))
        self.assertEqual(self.listed(things()), ["a/t"])

        cluster.grant("ann", rule("get", "namespaces", names="default"))
        self.assertEqual(self.listed(NAMESPACES), ["/a", "/a-b", "/default"])
        self.check_reviews(cluster)
        cluster.grant("ann", rule("get", "namespaces"))
        self.assertEqual(ann.get(NAMESPACES)["items"], cluster.get(NAMESPACES)["items"])
        self.check_unfiltered_requests(cluster)

    def check_unfiltered_requests(self, cluster: Teams) -> None:
        """Each of these would succeed in part if it were filtered."""
        cluster.bind("edit", "a")
        self.assertIn(self.ann.status(ALL_MAPS, "DELETE"), [403, 405])
        self.assertEqual(self.listed(ALL_MAPS), VISIBLE)

        cluster.ctl("user", "add", "ann:word")
        cluster.enable_etcd_authentication()
        cluster.restart("--authorization-mode=registry")
        cluster.environment["KEELSONCTL_USER"] = "ann:word"
        read = ["get", "--prefix", "--keys-only"]
        self.assertIn("/a/one", cluster.ctl(*read, "/registry/configmaps/a/"))
        self.assertIn("permission denied", cluster.attempt(*read, "/registry/configmaps/").stderr)

    def check_pages(self, cluster: Teams) -> None:
        tokens, counts = [""], []
        for _ in VISIBLE:
            metadata = self.ann.get(f"{ALL_MAPS}?limit=1&continue={tokens[-1]}")["metadata"]
            tokens.append(metadata.get("continue", ""))
            counts.append(metadata.get("remainingItemCount"))
            self.assertNotIn(b"hidden", base64.urlsafe_b64decode(tokens[-1] + "=="))
        self.assertEqual((counts, tokens[-1]), ([3, 2, 1, None], ""))
        foreign = cluster.get(f"{ALL_MAPS}?limit=1")["metadata"]["continue"]
        self.assertEqual(self.listed(f"{ALL_MAPS}?limit=9&continue={foreign}"), VISIBLE)
        cluster.must("DELETE", cluster.bind("view", "hidden"))
        self.assertEqual(self.ann.status(f"{ALL_MAPS}?limit=1&continue={tokens[1]}"), 410)

    def check_reviews(self, cluster: Teams) -> None:
        log = self.folder / "audit.log"
        until(lambda: '"keelson.dev/visible-namespaces":"a,a-b,default"' in log.read_text(), "the audit event")
        suggestion = cluster.report("suggest-role", "ann", "--audit-log", str(log))
        rules = [each for item in suggestion["items"] if item["kind"] == "ClusterRole" for each in item["rules"]]
        self.assertIn("list-visible", [verb for each in rules for verb in each["verbs"]])
        self.assertNotIn("list", [verb for each in rules for verb in each["verbs"]])
        report = cluster.report("who-can", "list", "configmaps", "-A")
        self.assertEqual({item["via"].split()[0] for item in report["items"] if item["name"] == "ann"}, {"RoleBinding"})
        self.assertIn("User ann has list-visible", " ".join(report["notes"]))

    def test_programs_get_no_partial_list(self) -> None:
        cluster = self.start_teams()
        cluster.create(rbac("rolebindings"), binding("everyone", "keelson:list-visible", "group/system:authenticated"))

        def status(user: str, path: str = ALL_MAPS) -> int:
            return cluster.call("GET", path, headers={"Impersonate-User": user})[0]

        lost = cluster.bind("view", holder="dns")
        self.assertEqual(status("dns"), 200)
        cluster.must("DELETE", lost)
        cluster.grant("dns", rule("get update", "leases", "coordination.k8s.io"), namespace="a")
        for path in [ALL_MAPS, NAMESPACES, ALL_MAPS + "?watch=true&timeoutSeconds=1"]:
            self.assertEqual(status("dns", path), 403, path)

        for user in ["system:serviceaccount:a:dashboard", "system:node:n1", "system:autoscaler"]:
            cluster.bind("view", "a", user)
            self.assertEqual(status(user), 403, user)
            cluster.bind("keelson:list-visible", holder=user)
            self.assertEqual(status(user), 200, user)

        for query, expected in [
            ("status.phase=Running", 200),
            ("spec.nodeName=n1", 403),
            ("status.phase=Running,spec.nodeName!=", 403),
            ("spec.nodeName=n1&watch=true&timeoutSeconds=1", 403),
        ]:
            self.assertEqual(status("ann", f"/api/v1/pods?fieldSelector={query}"), expected, query)

    def test_watches(self) -> None:
        cluster = self.start_teams(encryption(self.folder / "keys", ["configmaps"], "a"))
        cluster.bind("keelson:list-visible")

        def watch(query: str) -> Any:
            return events(self, self.ann, f"{ALL_MAPS}?watch=true&{query}")

        def revision() -> str:
            return str(self.ann.get(ALL_MAPS)["metadata"]["resourceVersion"])

        def assert_expired(stream: Any) -> None:
            self.assertEqual([(event["type"], event["object"]["code"]) for event in stream], [("ERROR", 410)])

        start = revision()
        initial = watch("sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true")
        self.assertEqual(titles([next(initial)["object"] for _ in VISIBLE]), VISIBLE)
        self.assertEqual(next(initial)["type"], "BOOKMARK")
        cluster.bind("view", "hidden", holder="bob")
        resumed = watch(f"resourceVersion={start}")
        cluster.bind("edit", "a")
        cluster.add("hidden", "three")
        cluster.add("a", "three")
        for stream in [initial, resumed]:
            self.assertEqual(titles([next(stream)["object"]]), ["a/three"])

        # No object changes, so only the grant can end these watches.
        grant = cluster.bind("view", "hidden")
        for stream in [initial, resumed, watch(f"resourceVersion={start}")]:
            assert_expired(stream)

        start = revision()
        stream = watch(f"resourceVersion={start}")
        cluster.must("DELETE", grant)
        cluster.add("hidden", "four")
        assert_expired(stream)
        cluster.restart()
        assert_expired(watch(f"resourceVersion={start}"))

        start = revision()
        stream = watch(f"resourceVersion={start}")
        cluster.bind("view")
        assert_expired(stream)
        assert_expired(watch(f"resourceVersion={start}"))

        # An unfiltered watch survives a restart, as it does without the verb.
        start = revision()
        cluster.add("hidden", "five")
        cluster.restart()
        self.assertEqual(titles([next(watch(f"resourceVersion={start}"))["object"]]), ["hidden/five"])

    def test_webhook_denials(self) -> None:
        def respond(_path: str, _headers: object, body: dict[str, Any]) -> tuple[int, object]:
            request = body["spec"].get("resourceAttributes", {})
            denied = request.get("namespace") == "a-b" or (request.get("resource"), request.get("verb"), request.get("namespace")) in [
                ("pods", "list", None),
                ("services", "list-visible", None),
            ]
            return 200, {**body, "status": {"allowed": False, "denied": denied}}

        mock = MockServer(self, respond)
        config = write_kubeconfig(self.folder, mock.url, mock.ca, "member")
        cluster = self.start_teams(f"--authorization-webhook-config-file={config}", "--authorization-mode=Webhook,RBAC")
        cluster.bind("keelson:list-visible")
        self.assertEqual(self.listed(ALL_MAPS), ["a/one", "a/two"])
        self.assertEqual(self.listed(NAMESPACES), ["/a"])
        self.assertEqual([self.ann.status(f"/api/v1/{plural}") for plural in ["pods", "services"]], [403, 403])


unittest.main()
