"""Every change has an author: at all members, after kills and restores, in backups, and in the commands."""

import base64
import json
import os
import random
import re
import shutil
import unittest
from collections import defaultdict

from harness import PROGRAMS, Case, Client, Member, encryption, must_run, named, pod, run, start_cluster, until
from support import Cluster, archive_and_compact, binding, core, manifest, rbac, rule

HISTORY = "/apis/keelson.dev/v1/history?"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases"
USERS = ["ann", "bob", "eve"]
ADMIN = "kubernetes-admin"


def backup_flags(folder):
    (folder / "target").mkdir()
    return f"--backup-target=file://{folder}/target", "--backup-upload-interval=20ms", "--backup-drill=false"


def entries(client, query):
    """Returns the items of all pages, newest first, and continues in the backups."""
    page, source, found = client.get(HISTORY + query), "", []
    while True:
        assert "gap" not in page, page
        found += page["items"]
        if "backupsBefore" in page:
            page["before"], source = page["backupsBefore"], "&backups=true"
        if "before" not in page:
            return found
        page = client.get(f"{HISTORY}{query}&before={page['before']}{source}")


def wait_for_backup(folder, count=1):
    until(lambda: len(list(folder.glob("target/*/*/*.json"))) >= count, "a full backup")


class Model(Case):
    """Each write is repeated until its effect is visible, so that a change of the leader does no harm."""

    def test_every_shown_author_is_right(self):
        self.rng, self.versions, self.number = random.Random(os.environ["SEED"]), defaultdict(list), 0
        (self.folder / "tokens").write_text("".join(f"{user},{user},1,system:masters\n" for user in USERS))
        flags = [f"--token-auth-file={self.folder}/tokens", "--bcrypt-cost=4", "--unsafe-no-fsync", *backup_flags(self.folder)]
        members = start_cluster([Member(self, *flags, name=name) for name in "abc"])
        wait_for_backup(self.folder)
        for words in [("user", "add", "root:root"), ("auth", "enable")]:
            must_run(PROGRAMS / "keelsonctl", "--endpoints", members[0].endpoint, "--command-timeout=60s", *words)

        for _ in range(int(os.environ["ROUNDS"])):
            victim = self.rng.choice(members)
            for _ in range(8):
                self.step(self.rng.choice(members))
            victim.process.kill()
            for _ in range(12):
                self.step(self.rng.choice([member for member in members if member is not victim]))
            victim.start()
        self.replace_disk(victim)
        for member in members:
            until(lambda member=member: member.status(HISTORY) == 200, "a leader")
            self.check(member)

        archive_and_compact(members, "--user=root:root")
        self.check(self.rng.choice(members))
        for member in members:
            member.process.stop()
        self.check_restore()

    def replace_disk(self, member):
        """The member gets all its authors in a snapshot from the leader."""
        until(lambda: member.status(HISTORY) == 200, "the member to catch up")
        member.process.kill()
        shutil.rmtree(member.data / "member")
        member.start().process.wait_until(lambda: "the snapshot that the leader sent is in place" in member.process.log.read_text())

    def step(self, member):
        self.number += 1
        rng, value, user = self.rng, str(self.number), self.rng.choice(USERS)
        client, names = Client(member.port, user), rng.sample("uvwxyz", 3)
        author, headers = {"user": user, "manager": f"tool-{value}"}, {"User-Agent": f"tool-{value}/1.0"}
        if rng.random() < 0.3:
            author |= {"user": f"as-{user}", "impersonator": user}
            headers |= {"Impersonate-User": f"as-{user}", "Impersonate-Group": "system:masters"}
        maps = [manifest("ConfigMap", {"metadata": {"name": name, "namespace": "default"}, "data": {"step": value}}) for name in names]
        path, key = core(f"configmaps/{names[0]}"), f"/registry/configmaps/default/{names[0]}"
        kind = rng.choice(["write", "write", "batch", "etcd", "delete", "etcd-delete"] if self.exists(names[0]) else ["write", "batch"])

        def control(*words):
            run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "--command-timeout=60s", "--user=root:root", *words)

        def is_done():
            status, content = client.call("GET", path)
            if status == 404 if "delete" in kind else status == 200 and content["data"]["step"] == value:
                return True
            match kind:
                case "write" if status == 404:
                    client.call("POST", core("configmaps"), maps[0], headers)
                case "write" if status == 200:
                    client.call("PUT", path, maps[0], headers)
                case "batch":
                    text = "\n---\n".join(["# Manifests", *map(json.dumps, maps)])
                    # An unknown field manager counts as a controller.
                    apply = "/apis/keelson.dev/v1/apply?allow=force-conflicts"
                    client.call("POST", apply, text, headers | {"Content-Type": "application/yaml"})
                case "delete":
                    client.call("DELETE", path, None, headers)
                case "etcd" if status == 200:
                    del content["metadata"]["resourceVersion"]
                    control("put", key, json.dumps(content | {"data": {"step": value}}))
                case "etcd-delete":
                    control("del", key)
            return False

        until(is_done, f"step {value}: {kind}", interval=0)
        client.call("POST", LEASES, named(f"lease-{value}"))
        if kind == "batch":
            author["manager"] = "keelson"
        if "etcd" in kind:
            author = {"user": "root", "manager": "etcd-api"}
        for name in names if kind == "batch" else names[:1]:
            self.versions[name].append(("deleted" if "delete" in kind else "modified" if self.exists(name) else "created", author))

    def exists(self, name):
        return bool(self.versions.get(name)) and self.versions[name][-1][0] != "deleted"

    def timeline(self, member, query=""):
        shown = defaultdict(list)
        for entry in reversed(entries(member, f"namespace=default&resource=configmaps{query}")):
            for change in entry["changes"]:
                if change["name"] != "kube-root-ca.crt":
                    shown[change["name"]].append((change["action"], entry["author"]))
        return shown

    def check(self, member):
        self.assertEqual(self.timeline(member), self.versions)
        user = self.rng.choice(USERS)
        own = {name: [each for each in versions if user in each[1].values()] for name, versions in self.versions.items()}
        self.assertEqual(self.timeline(member, f"&user={user}"), {name: versions for name, versions in own.items() if versions})
        for name, versions in self.versions.items():
            found = {item["revision"]: item for item in entries(member, f"namespace=default&resource=configmaps&name={name}&complete=true")}
            self.assertEqual([(item["action"], item["author"]) for _, item in sorted(found.items())], versions)

    def check_restore(self):
        restored = Member(self, "--unsafe-no-fsync", name="restored")
        must_run(PROGRAMS / "keelsonctl", "backup", "restore", f"--backup-target=file://{self.folder}/target",
                 f"--data-dir={restored.data}")
        restored.start()
        for name in filter(self.exists, self.versions):
            [item] = restored.get(f"{HISTORY}namespace=default&resource=configmaps&name={name}")["items"]
            self.assertEqual(item["author"], self.versions[name][-1][1])


class Commands(Case):
    def history(self, *words):
        """Returns the change, and the columns from the object or the size on, of each row."""
        rows = [re.split(r" {3,}", line) for line in self.cluster.ctl("kube", "history", "-o", "table", *words).splitlines()[1:]]
        return [(row[2], *row[4:]) for row in rows]

    def test_exemptions(self):
        cluster = Cluster(self)
        cluster.create(core("pods"), pod("web"))
        cluster.must("PATCH", core("pods/web/status"), {"status": {"phase": "Running"}})
        cluster.must("PATCH", core("pods/web/status?fieldManager=sly"), {"metadata": {"labels": {"app": "db"}}})
        cluster.create(LEASES, named("lock"))

        def authors(query):
            return [item.get("author") for item in entries(cluster, f"namespace=default&{query}")]

        labelled, status, created = authors("resource=pods&name=web")
        self.assertEqual((labelled, status, created["user"]), ({"user": ADMIN, "manager": "sly"}, None, ADMIN))
        self.assertEqual(authors("resource=leases"), [None])
        [account] = until(lambda: authors("resource=serviceaccounts"), "the default account")
        self.assertRegex(account["user"], "^system:keelson:.*account")

        # The right to read one object does not show who has changed another.
        cluster.create(core("secrets", "kube-public"), named("other"))
        revision = cluster.get(HISTORY + "namespace=kube-public&resource=secrets")["items"][0]["revision"]
        self.assertNotIn("author", cluster.get(f"{HISTORY}namespace=default&resource=pods&name=web&revision={revision}"))

    def test_approvals_and_managers(self):
        cluster = Cluster(self, users={"ann": ["system:masters"]})
        ann, requests = cluster.client("ann"), "/apis/certificates.k8s.io/v1/certificatesigningrequests"
        pem = must_run("openssl", "req", "-new", "-newkey", "ed25519", "-nodes", "-keyout", self.folder / "key", "-subj", "/CN=new")
        spec = {"signerName": "example.test/people", "usages": ["client auth"], "request": base64.b64encode(pem.encode()).decode()}
        for verdict in ["Approved", "Denied"]:
            cluster.create(requests, named(verdict.lower(), spec=spec))
            ann.must("PATCH", f"{requests}/{verdict.lower()}/approval", {"status": {"conditions": [{"type": verdict, "status": "True"}]}})
        cluster.create(core("resourcequotas"), named("maps", spec={"hard": {"configmaps": "9"}}))
        until(lambda: ann.status(core("configmaps?fieldManager=caf%C3%A9+1"), "POST", named("counted")) == 201, "the quota")
        changes = [(each["action"], each["name"]) for entry in entries(cluster, "user=ann") for each in entry["changes"]]
        self.assertEqual(changes, [("created", "counted"), ("modified", "denied"), ("modified", "approved")])

        for encoded, code in {"%0A": "000A", "%1B": "001B", "%C2%9B": "009B", "%C2%A0": "00A0", "%E2%80%AE": "202E"}.items():
            for method, path in [("POST", "configmaps"), ("PUT", "configmaps/counted"), ("PATCH", "configmaps/counted")]:
                status, refusal = ann.call(method, core(f"{path}?fieldManager=%C3%A9{encoded}"), named("counted"))
                self.assertEqual(status, 422)
                self.assertIn(f"invalid character U+{code} (at position 2)", refusal["message"])
        agent = {"User-Agent": "to\u202eol/1".encode()}
        created = ann.call("POST", core("configmaps"), named("by-agent", data={"a": "b"}), agent)[1]
        self.assertEqual(created["metadata"]["managedFields"][0]["manager"], "tool")

    def test_history_and_recover(self):
        flags = [*backup_flags(self.folder), encryption(self.folder / "keys", ["secrets"], "a")]
        cluster = self.cluster = Cluster(self, *flags, users={"ann": [], "bob": []})
        wait_for_backup(self.folder)
        cluster.create(rbac("rolebindings"), binding("editors", "cluster-admin", "ann"))
        ann, admin = cluster.client("ann"), f"--kubeconfig={cluster.kubeconfig}"
        ann.create(core("secrets?fieldManager=helm"), named("db", stringData={"password": "first-value"}))
        ann.must("PATCH", core("secrets/db?fieldManager=helm"), {"stringData": {"password": "second-value"}})
        cluster.call("DELETE", core("secrets/db"), None, {"Impersonate-User": "ann", "User-Agent": "kubectl/v1"})
        authors = ["ann (helm)", "ann (helm)", f"{ADMIN} as ann (kubectl)"]
        changes = list(zip(["created", "modified", "deleted"], ["secrets/db"] * 3, authors, strict=True))

        keys = flags[-1]
        for source in [admin, keys]:
            self.assertEqual([row[-1] for row in self.history("secret/db", source)], authors)
            self.assertEqual(self.history("--user", "ann", source), changes)
            self.assertEqual(self.history("secrets", "--since", "1h", "-n", "default", source), changes)
            self.assertIn(f"note: {authors[2]} deleted secret/db\n", cluster.ctl("kube", "recover", "secret/db", "--dry-run", source))
        self.assertIn('knows the user "bob"', cluster.attempt("kube", "history", "--author", "bob", admin).stderr)
        for period in ["1d", "0d1h"]:
            self.assertEqual(self.history("secrets", "--since", period, "-n", "default", admin), changes)
        self.assertEqual(cluster.attempt("kube", "history", "--since", "1d1", admin).returncode, 128)
        self.assertIn("--author bob", cluster.attempt("kube", "history", "secret/db", "--user", "bob", admin).stderr)
        self.assertEqual(len(self.history("secret/db", "--author", ADMIN, admin)), 1)

        archive_and_compact([cluster])
        self.assertEqual([row[-1] for row in self.history("secret/db", admin)], authors)
        self.assertEqual(self.history("--user", "ann", admin), [])
        self.assertEqual(self.history("--user", "ann", "--from-backups", admin), changes)
        self.assertEqual(self.history("--user", "ann", "--since", "1h", admin), changes)
        self.assertEqual(self.history("--user", "ann", f"--backup-target=file://{self.folder}/target"), changes)
        text = cluster.ctl("kube", "history", "secret/db", "--from-backups", admin)
        self.assertEqual(re.findall(r"Z, by (.*)", text), authors)
        self.assertIn("+  password: '***", text)

        secret = HISTORY + "namespace=default&resource=secrets&name=db&backups=true"
        change = cluster.get(f"{secret}&revision={cluster.get(secret)['items'][1]['revision']}")
        self.assertRegex(change["diff"], r"-  password: .*\n\+  password: ")
        self.assertNotIn(base64.b64encode(b"second-value").decode(), json.dumps(change) + text)
        cluster.grant("bob", rule("read", "history", "keelson.dev"))
        self.assertEqual(cluster.client("bob").status(secret), 403)
        self.assertEqual(cluster.client("bob").get(HISTORY + "backups=true")["items"], [])


unittest.main()
