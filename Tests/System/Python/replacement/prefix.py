"""keelsonctl on the store of a kube-apiserver that has its own prefix, and encrypts Secrets."""

import json
import re
import unittest

from harness import PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, Member, Word, encryption, must_run, named, run

SECRETS = "/api/v1/namespaces/default/secrets"


class Prefix(Case):
    def test_commands(self) -> None:
        _, store = self.start_etcd(PROGRAMS / "keelson")
        files, port = EnvtestFiles(self.folder), next(PORTS)
        keys, api = encryption(self.folder / "keys", ["secrets"], "a"), files.client(port)
        server = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, store), keys, "--etcd-prefix=tenant/one/",
            "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none")
        server.wait_until(lambda: api.status("/api/v1/namespaces/default") == 200 and api.status("/readyz") == 200)
        api.create(SECRETS, named("first", data={"a": "b25l"}))
        plain: list[Word] = [PROGRAMS / "keelsonctl", "--endpoints", store]
        control = [*plain, "--etcd-prefix=tenant/one/"]
        manifest = self.folder / "secret.json"
        manifest.write_text(json.dumps(named("second", apiVersion="v1", kind="Secret", data={"a": "dHdv"})))

        for wrong in [[], [encryption(self.folder / "wrong", ["secrets"], "b")]]:
            self.assertIn("the stored secrets are encrypted", run(*control, "apply", "-f", manifest, *wrong).stderr)
        self.assertEqual(api.status(f"{SECRETS}/second"), 404)
        must_run(*control, "apply", "-f", manifest, keys)
        self.assertEqual(api.get(f"{SECRETS}/second")["data"], {"a": "dHdv"})

        for words in ["get secrets", "get secret first", "history secret first", "decode /tenant/one/secrets/default/first"]:
            self.assertIn("b25l", must_run(*control, "kube", *words.split(), "-o", "yaml", keys))
        watch = self.start(*control, "kube", "get", "secrets", "-w", "--output-watch-events", keys)
        watch.wait_until(lambda: "first" in watch.log.read_text())
        must_run(*control, "kube", "delete", "secret", "first", keys)
        watch.wait_until(lambda: "DELETED" in watch.log.read_text())
        must_run(*control, "kube", "recover", "secret", "first", "--yes", keys)
        self.assertEqual(api.get(f"{SECRETS}/first")["data"], {"a": "b25l"})

        self.assertIn("2 objects", must_run(*control, "kube", "export", "--out", self.folder / "out", "--include-secrets", keys))
        self.assertIn("only the objects under /registry", run(*control, "kube", "preflight", keys).stdout)
        rotated = encryption(self.folder / "rotated", ["secrets"], "b", "a")
        self.assertIn("2 values rewritten", must_run(*control, "kube", "reencrypt", rotated))
        self.assertIn("b25l", must_run(*control, "kube", "get", "secrets", "-o", "yaml", rotated))
        self.assertEqual(must_run(*plain, "get", "--prefix", "/registry", "--keys-only"), "")


class Rotation(Case):
    def use(self, endpoint: str) -> None:
        self.control: list[Word] = [PROGRAMS / "keelsonctl", "--command-timeout=60s", "--dial-timeout=60s", "--endpoints", endpoint]

    def keys(self, letters: str) -> str:
        return encryption(self.folder / f"keys-{letters}", ["secrets"], *letters)

    def ctl(self, *words: Word) -> str:
        return must_run(*self.control, *words)

    def apply(self, *flags: str) -> None:
        manifest = self.folder / "secret.json"
        manifest.write_text(json.dumps(named("s", apiVersion="v1", kind="Secret", data={"a": "dHdv"})))
        self.ctl("apply", "-f", manifest, "--applyset=shop", "--prune", *flags)

    def snapshot(self) -> Word:
        self.ctl("snapshot", "save", self.folder / "snapshot")
        return self.folder / "snapshot"

    def test_apply_sets_have_the_keys_of_their_prefix(self) -> None:
        self.use(Member(self, self.keys("m")).start().endpoint)
        self.apply("--etcd-prefix=/a", self.keys("a"))
        self.assertRegex(self.ctl("kube", "reencrypt", self.keys("m")), "^0 values")
        self.ctl("snapshot", "restore", self.snapshot(), "--data-dir", self.folder / "restored", self.keys("m"))

    def test_apply_sets_are_rewritten(self) -> None:
        self.use(self.start_etcd(PROGRAMS / "keelson")[1])
        self.apply("--etcd-prefix=/a", self.keys("a"))
        self.ctl("kube", "reencrypt", "--etcd-prefix=/a", self.keys("ba"))
        self.apply("--etcd-prefix=/a", self.keys("b"))

    def test_what_is_denied_is_not_checked(self) -> None:
        self.use(self.start_etcd(PROGRAMS / "keelson")[1])
        for words in [
            "user add root:secret", "user grant-role root root", "user add ann:secret", "role add a", "user grant-role ann a",
            "role grant-permission a --prefix readwrite /a/", "auth enable",
        ]:
            self.ctl(*words.split())
        report = self.ctl("kube", "reencrypt", "--user=ann:secret", "--etcd-prefix=/a", self.keys("ba"))
        self.assertRegex(report, "Not checked.*/applysets/a/")
        self.assertNotIn("no longer needed", report)

    def test_another_prefix_needs_the_key(self) -> None:
        self.use(self.start_etcd(PROGRAMS / "keelson")[1])
        self.apply("--etcd-prefix=/a", self.keys("a"))
        snapshot = self.snapshot()
        reencrypt = ["kube", "reencrypt", self.keys("ba")]
        for flags in [[], ["--etcd-prefix=/b"]]:
            report = self.ctl(*reencrypt, *flags)
            self.assertRegex(report, "/a/secrets/default/s .*--etcd-prefix")
            self.assertNotIn("no longer needed", report)
        self.ctl(*reencrypt, "--etcd-prefix=/a")
        self.ctl("compaction", re.findall(r"compacted to revision (\d+)", self.ctl(*reencrypt))[0])
        self.assertIn("no longer needed", self.ctl(*reencrypt))
        self.assertIn("1 backup", self.ctl(*reencrypt, "--snapshot", snapshot))

    def test_value_above_the_request_limit(self) -> None:
        member = Member(self, "--max-request-bytes=65536").start(self.keys("a"))
        self.use(member.endpoint)
        member.create(SECRETS, named("large", stringData={"a": "x" * 100_000}))
        member.restart(self.keys("ba"))
        member.process.wait_until(lambda: run(*self.control, "kube", "reencrypt", "--dry-run", self.keys("ba")).returncode == 0)
        self.assertNotIn("in the store", self.ctl("kube", "reencrypt", self.keys("ba")))


if __name__ == "__main__":
    unittest.main()
