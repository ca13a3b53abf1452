"""A namespace shows its users nothing of an earlier namespace with the same name."""

import base64
import unittest
from contextlib import closing

from harness import Case, named, until
from support import Cluster, archive_and_compact, core, rbac, rule

HISTORY = "/apis/keelson.dev/v1/history?namespace=shop"
MAPS = core("configmaps", "shop")
READS = rule("get list watch", "configmaps")
READS_HISTORY = rule("read", "history", "keelson.dev")


class NextTenant(Case):
    """Bob's rights come from the new namespace, and Ann's are cluster-wide. Carol and Dave have some of each."""

    def setUp(self):
        super().setUp()
        (self.folder / "backups").mkdir()
        key = self.folder / "backup.key"
        key.touch(mode=0o600)
        key.write_bytes(base64.b64encode(bytes(range(32))))
        flags = [f"--backup-target=file://{self.folder}/backups", f"--backup-key-file={key}", "--backup-upload-interval=100ms"]
        self.cluster = cluster = Cluster(self, *flags, users={"ann": [], "bob": [], "carol": [], "dave": []})
        until(lambda: list((self.folder / "backups").glob("*/full/*.json")), "the first full backup")

        cluster.create("/api/v1/namespaces", named("shop"))
        self.old = int(cluster.create(MAPS, named("settings", data={"a": "former"}))["metadata"]["resourceVersion"])
        cluster.create(MAPS, named("the-former", data={"a": "former"}))
        self.next_page = cluster.get(f"{MAPS}?limit=1")["metadata"]["continue"]
        cluster.must("DELETE", "/api/v1/namespaces/shop")
        until(lambda: cluster.status("/api/v1/namespaces/shop") == 404, "the deletion")

        self.created = int(cluster.create("/api/v1/namespaces", named("shop"))["metadata"]["resourceVersion"])
        self.new = int(cluster.create(MAPS, named("settings", data={"a": "present"}))["metadata"]["resourceVersion"])
        cluster.grant("ann", READS, READS_HISTORY)
        cluster.grant("bob", READS, READS_HISTORY, namespace="shop")
        for name, wide, narrow in ("carol", READS, READS_HISTORY), ("dave", READS_HISTORY, READS):
            cluster.grant(name, wide)
            cluster.grant(name, narrow, namespace="shop")

    def text(self, user, path):
        with closing(self.cluster.client(user).connect()) as connection:
            response = connection.stream("GET", path)
            content = response.read().decode()
        self.assertIn(response.status, (200, 404, 410), f"{user} {path}: {content}")
        return content

    def check(self, path, trace="former", users=("bob", "carol", "dave")):
        self.assertIn(trace, self.text("ann", path), path)
        for user in users:
            self.assertNotIn(trace, self.text(user, path), f"{user} {path}")

    def test_lists_watches_and_history(self):
        watch = f"{MAPS}?watch=1&timeoutSeconds=1&resourceVersion="
        exact = f"{MAPS}?resourceVersionMatch=Exact&resourceVersion="
        for path in f"{exact}{self.old}", f"{MAPS}?continue={self.next_page}", f"{watch}{self.old}":
            self.check(path, users=["bob"])
            self.assertIn("Expired", self.text("bob", path))
        self.assertIn("present", self.text("bob", f"{watch}{self.created}"))
        self.assertIn("present", self.text("bob", f"{exact}{self.new}"))

        maps = f"{HISTORY}&resource=configmaps"
        one = f"{maps}&name=settings"
        for path in HISTORY, f"{maps}&at={self.old}", f"{maps}&at={self.old}&object=settings", f"{one}&revision={self.old}":
            self.check(path)
        for path in f"{one}&complete=true", f"{one}&complete=true&continue=1", f"{one}&complete=true&at={self.old}":
            self.check(path)
        self.check(f"{one}&before={self.old + 1}", "created")
        self.check("/apis/keelson.dev/v1/history", users=["dave"])
        self.assertIn("present", self.text("bob", f"{one}&complete=true"))

        archive_and_compact([self.cluster])
        for path in HISTORY, f"{one}&complete=true", f"{one}&revision={self.old}":
            self.check(f"{path}&backups=true")
        self.assertIn("present", self.text("bob", f"{one}&complete=true&backups=true"))


class OpenWatch(Case):
    def test_a_watch_that_has_fallen_behind(self):
        """Ann does not read her watch while the namespace belongs to others, so nothing ends it."""
        cluster = Cluster(self)
        cluster.create("/api/v1/namespaces", named("shop"))
        cluster.grant("ann", READS, namespace="shop")
        connection = cluster.client("ann").connect()
        self.addCleanup(connection.close)
        watch = connection.stream("GET", f"{MAPS}?watch=1&timeoutSeconds=50")
        for number in range(16):
            cluster.create(MAPS, named(f"ballast-{number}", data={"a": "x" * 1_000_000}))

        cluster.must("DELETE", rbac("rolebindings", "shop"))
        cluster.create(MAPS, named("the-former"))
        cluster.must("DELETE", "/api/v1/namespaces/shop")
        until(lambda: cluster.status("/api/v1/namespaces/shop") == 404, "the deletion")
        cluster.create("/api/v1/namespaces", named("shop"))
        cluster.grant("ann", READS, namespace="shop")

        events = watch.read().decode().splitlines()
        self.assertFalse(any("the-former" in event for event in events))
        self.assertIn("Expired", events[-1][:1000])


unittest.main()
