"""What `revoke` ends, and what a restore keeps of it."""

import base64
import json
import re
import shutil
import unittest

from harness import PEERS, PROGRAMS, Case, must_run, named, run, until
from support import Cluster, binding, core, rbac, rule

SECRETS = core("secrets")


def token_secret(name):
    metadata = {"name": name, "annotations": {"kubernetes.io/service-account.name": "ci"}}
    return {"metadata": metadata, "type": "kubernetes.io/service-account-token"}


class Shop(Case):
    """Ann, Bob and the accounts `ci` and `deploy` may edit the namespace `default`."""

    def open(self, *flags):
        self.cluster = Cluster(self, *flags, users={"ann": [], "bob": [], "eve": []})
        self.ann, self.bob = self.cluster.client("ann"), self.cluster.client("bob")
        until(lambda: self.cluster.status(core("serviceaccounts/default")) == 200, "the default objects")
        for name in ("ci", "deploy"):
            self.cluster.create(core("serviceaccounts"), named(name))
        self.cluster.create(rbac("rolebindings", "default"), binding("team", "edit", "ann", "bob", "sa/default/ci", "sa/default/deploy"))
        until(lambda: self.ann.status(SECRETS) == 200, "the role")

    def statuses(self, *tokens):
        return [self.cluster.client(token).status(SECRETS) for token in tokens]

    def revoke(self, *words):
        return self.cluster.attempt("kube", "revoke", *words)

    def plugin(self, *words, config=None):
        environment = {"PATH": str(PROGRAMS), "KUBECONFIG": str(config or self.cluster.kubeconfig), "HOME": str(self.folder)}
        return run(PEERS / "bin/kubectl", "keelson", "revoke", *words, environment=environment)


class Revoking(Shop):
    def test_tokens_end_with_their_maker(self):
        self.open()
        for revoke in self.revoke, self.plugin:
            own = self.ann.token_of("ci")
            second = self.cluster.client(own).token_of("deploy")
            other = self.bob.token_of("ci")
            self.assertEqual(self.statuses(own, second, other), [200, 200, 200])
            watch = self.start(PEERS / "bin/kubectl", f"--kubeconfig={self.cluster.config_of(second)}", "get", "sa", "--watch")
            watch.wait_until(lambda watch=watch: "deploy" in watch.log.read_text())

            result = revoke("ann")
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertEqual(self.statuses(own, second, other), [401, 401, 200])
            self.assertIn("tokens stay valid: any from the members' token file", result.stderr)
            until(lambda watch=watch: watch.child.poll() is not None, "the end of the watch")

    def test_tokens_that_name_no_maker(self):
        """The member's own key signs the claims of an earlier release."""
        key = self.folder / "token.key"
        must_run("openssl", "genrsa", "-out", key, "2048")
        self.open(f"--service-account-signing-key-file={key}", f"--service-account-key-file={key}")
        header, body, _ = self.ann.token_of("ci").split(".")
        claims = json.loads(base64.urlsafe_b64decode(body + "=="))
        self.assertEqual(claims.pop("keelson.dev/makers"), {"ann": 0})

        def encoded(data):
            return base64.urlsafe_b64encode(data).decode().rstrip("=")

        signed = self.folder / "signed"
        signed.write_text(f"{header}.{encoded(json.dumps(claims).encode())}")
        must_run("openssl", "dgst", "-sha256", "-sign", key, "-out", self.folder / "signature", signed)
        token = f"{signed.read_text()}.{encoded((self.folder / 'signature').read_bytes())}"

        self.cluster.grant("eve", rule("get", "pods"), namespace="default")
        self.assertEqual(self.revoke("eve").returncode, 0)
        self.assertEqual(self.statuses(token), [200])

        self.cluster.must("PUT", rbac("rolebindings", "default") + "/team", binding("team", "edit", "sa/default/ci"))
        self.assertIn("In default,", self.revoke("ann").stdout)
        self.assertEqual(self.statuses(token), [401])

    def test_token_secrets_are_listed(self):
        self.open()
        self.ann.create(SECRETS, token_secret("hers"))
        self.bob.create(SECRETS, token_secret("his"))
        self.cluster.client(self.ann.token_of("ci")).create(SECRETS, token_secret("borrowed"))

        def listed(revoke):
            result = revoke("ann")
            names = re.findall(r"the Secret default/(\w+)", result.stderr)
            self.assertEqual(result.returncode, 1 if names else 0, result.stderr)
            return names

        stored = until(lambda: self.cluster.get(f"{SECRETS}/hers").get("data", {}).get("token"), "the token")
        for revoke in self.revoke, self.plugin:
            requested = self.cluster.client(base64.b64decode(stored).decode()).token_of("deploy")
            self.assertEqual(self.statuses(requested), [200])
            self.assertEqual(listed(revoke), ["borrowed", "hers"])
            self.assertEqual(self.statuses(requested), [401])
        for name in ("borrowed", "hers"):
            self.cluster.must("DELETE", f"{SECRETS}/{name}")
        self.assertEqual(listed(self.revoke), [])

        # Without its history, a Secret may be anyone's.
        self.cluster.must("PATCH", f"{SECRETS}/his", {"metadata": {"labels": {"a": "b"}}})
        self.cluster.ctl("compaction", "--physical", self.cluster.get(SECRETS)["metadata"]["resourceVersion"])
        for revoke in self.revoke, self.plugin:
            self.assertEqual(listed(revoke), ["his"])

    def test_names(self):
        self.open()
        self.cluster.grant("group/people", rule("create", "configmaps"), namespace="default")
        for revoke in self.revoke, self.plugin:
            for name, hint in ("anne", 'did you mean "ann"'), ("eve", "--allow-unknown"), ("system:serviceaccounts", "is a group"):
                result = revoke(name)
                self.assertEqual((result.returncode, result.stdout), (1, ""))
                self.assertIn(hint, result.stderr)
        self.assertEqual(self.cluster.ctl("get", "/keelson/kubernetes/revocations"), "")

        self.cluster.client("eve").create(core("configmaps"), named("trace"))
        self.assertEqual(self.revoke("eve").returncode, 0)
        self.assertEqual(self.plugin("stranger", "--allow-unknown").returncode, 0)

    def test_the_plugin_needs_a_right(self):
        self.open()
        config = self.cluster.config_of("bob")
        self.assertIn('cannot revoke resource "users"', self.plugin("ann", config=config).stderr)
        self.cluster.grant("bob", rule("revoke", "users", "keelson.dev"))
        self.assertEqual(self.plugin("ann", config=config).returncode, 0)

        old = self.cluster.token
        self.assertEqual(self.plugin("kubernetes-admin").returncode, 0)
        self.assertEqual(self.statuses(old), [401])


class Restoring(Shop):
    def setUp(self):
        super().setUp()
        (self.folder / "backups").mkdir()
        key = self.folder / "backup.key"
        key.touch(mode=0o600)
        key.write_bytes(base64.b64encode(bytes(range(32))))
        self.target = [f"--backup-target=file://{self.folder}/backups", f"--backup-key-file={key}"]
        self.open(*self.target, "--backup-upload-interval=100ms")

    def moment(self):
        """Returns the flags that restore the present state, once the target has it."""
        revision = json.loads(self.cluster.ctl("put", "mark", "", "-w", "json"))["header"]["revision"]

        def archived():
            found = re.search(r"\nkeelson_archive_restorable_revision (\S+)", self.cluster.etcd("/metrics").content)
            return found and float(found[1]) >= revision

        until(archived, "the upload")
        return f"--revision={revision}"

    def timelines(self):
        return {f"--timeline={path.parent.name}" for path in (self.folder / "backups").glob("*/full")}

    def restore(self, *flags):
        self.moment()
        self.cluster.process.stop()
        shutil.rmtree(self.cluster.data)
        result = self.cluster.attempt("backup", "restore", *self.target, f"--data-dir={self.cluster.data}", *flags)
        self.assertEqual(result.returncode, 0, result.stderr)
        self.cluster.start()
        return result.stderr

    def test_revocations_stay(self):
        anns, bobs, administrators = self.ann.token_of("ci"), self.bob.token_of("ci"), self.cluster.token
        self.cluster.ctl("user", "add", "app:leaked")
        before = [self.moment(), *self.timelines()]
        for name in ("ann", "kubernetes-admin"):
            self.cluster.ctl("kube", "revoke", name)
        self.cluster.wait()
        self.cluster.must("DELETE", core("serviceaccounts/deploy"))
        self.cluster.ctl("user", "delete", "app")
        # The damage may include the revocations themselves.
        self.cluster.ctl("del", "/keelson/kubernetes/revocations")

        said = self.restore(*before)
        self.assertIn("kept the later revocations of: ann, kubernetes-admin\n", said)
        self.assertIn("restored moment:\n  ServiceAccount default/deploy\n  etcd user app\n", said)
        self.assertNotIn("valid again", said)
        self.assertEqual(self.statuses(anns, administrators, bobs, self.cluster.token), [401, 401, 200, 200])

        # These are only in a later timeline.
        self.cluster.ctl("kube", "revoke", "bob")
        newer = self.ann.token_of("ci")
        self.cluster.ctl("kube", "rotate-token-key", "--keep=0")
        said = self.restore(*before)
        self.assertIn("revocations of: ann, bob, kubernetes-admin\n", said)
        self.assertEqual(self.statuses(anns, bobs, newer, self.bob.token_of("ci")), [401, 401, 401, 200])

        self.assertIn("valid again", self.restore(*before, "--allow-revoked"))
        self.assertEqual(self.statuses(anns, bobs, administrators), [200, 200, 200])

    def test_another_store_in_the_target_gives_no_keys(self):
        token = self.ann.token_of("ci")
        before = [self.moment(), *self.timelines()]
        self.cluster.process.stop()
        shutil.rmtree(self.cluster.data)
        self.cluster.start("--new-store")
        self.cluster.ctl("kube", "revoke", "kubernetes-admin")

        said = self.restore(*before)
        self.assertNotIn("kept", said)
        self.assertNotIn("warning", said)
        self.assertEqual(self.statuses(token), [200])


unittest.main()
