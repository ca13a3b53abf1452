"""Every command that reads a snapshot accepts the same inputs, and names the same causes."""

import gzip
import json
import os
import subprocess
import time
import unittest
import unittest.mock
import zipfile
from pathlib import Path

from bucket import Bucket
from harness import PEERS, PROGRAMS, Case, Word, must_run, run, until

KEELSONCTL = PROGRAMS / "keelsonctl"
FIXTURES = Path(__file__).parent / "etcd-3.6"
CREDENTIALS = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_EC2_METADATA_DISABLED": "true"}


class Inputs(Case):
    def setUp(self) -> None:
        super().setUp()
        # It commits its database only when it must, so the last writes are only in its log.
        self.etcd, url = self.start_etcd(
            PEERS / "bin/etcd", f"--data-dir={self.folder}/data", "--unsafe-no-fsync=false", "--backend-batch-interval=1h")
        self.store = f"--endpoints={url}"
        self.live = "--endpoints=" + self.start_etcd(PROGRAMS / "keelson")[1]
        self.put_namespace("default")

    def put_namespace(self, name: str) -> None:
        namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "uid": name}, "status": {"phase": "Active"}}
        must_run(KEELSONCTL, self.store, "put", f"/registry/namespaces/{name}", json.dumps(namespace))

    def outcomes(self, name: Word, stdin: bytes = b"") -> dict[str, subprocess.CompletedProcess[bytes]]:
        commands: dict[str, list[Word]] = {
            "open": [PROGRAMS / "keelson", "open", name, "--", PEERS / "bin/kubectl", "get", "namespaces"],
            "recover": [KEELSONCTL, self.live, "kube", "recover", "namespace/shop", "--snapshot", name, "--dry-run"],
            "get": [KEELSONCTL, "kube", "get", "namespaces", "--snapshot", name],
            "usage": [KEELSONCTL, "kube", "usage", "--snapshot", name],
            "preflight": [KEELSONCTL, "kube", "preflight", "--snapshot", name],
            "hashkv": [KEELSONCTL, "hashkv", name],
            "restore": [KEELSONCTL, "snapshot", "restore", name, "--data-dir", self.folder / f"restored-{time.monotonic_ns()}"]}
        scratch = self.folder / "scratch"
        scratch.mkdir()
        environment = os.environ | CREDENTIALS | {"TMPDIR": str(scratch)}
        found = {
            command: subprocess.run(words, input=stdin, capture_output=True, env=environment, timeout=120, check=False)
            for command, words in commands.items()}
        # This fails if a command has left a copy behind.
        scratch.rmdir()
        return found

    def assert_read(self, name: Word, stdin: bytes = b"") -> str:
        """Returns the hash of an input with the namespaces default and shop."""
        found = self.outcomes(name, stdin)
        for command, done in found.items():
            self.assertEqual(done.returncode, 0, f"{command} of {name}: {done.stderr!r}")
        for command in ("open", "recover", "get"):
            self.assertIn(b"shop", found[command].stdout, f"{command} of {name}")
        self.assertIn(b"2 objects checked", found["preflight"].stdout)
        return found["hashkv"].stdout.decode()

    def assert_refused(self, name: Word, cause: str) -> None:
        for command, done in self.outcomes(name).items():
            self.assertEqual(done.returncode, 1, f"{command} of {name}")
            self.assertIn(cause, done.stderr.decode(), command)

    def test_places_and_packings(self) -> None:
        self.put_namespace("shop")
        snapshot = self.folder / "snapshot.db"
        must_run(KEELSONCTL, self.store, "snapshot", "save", snapshot)
        expected = must_run(KEELSONCTL, "hashkv", snapshot)

        with zipfile.ZipFile(self.folder / "k3s.zip", "w", zipfile.ZIP_DEFLATED) as archive:
            archive.write(snapshot, "etcd-snapshot-node-1")
        bucket = Bucket(self)
        bucket.objects["daily/k3s.zip"] = (self.folder / "k3s.zip").read_bytes()
        self.assertEqual(self.assert_read(f"s3://b/daily/k3s.zip?endpoint={bucket.endpoint}"), expected)
        self.assertEqual(self.assert_read("-", gzip.compress(snapshot.read_bytes())), expected)

        database = self.folder / "data/member/snap/db"
        self.assert_refused(database, "a running etcd is using it")
        self.etcd.stop()
        self.assertEqual(self.assert_read(database), expected)

    def test_data_directory_with_writes_in_its_log(self) -> None:
        must_run(KEELSONCTL, self.store, "snapshot", "save", self.folder / "commits.db")
        self.put_namespace("shop")
        # A single etcd before 3.5.5 acknowledges a write before its WAL has it. A linearizable read waits for the WAL.
        must_run(KEELSONCTL, self.store, "get", "any")
        self.assert_refused(self.folder / "data", "a server runs in")
        self.etcd.kill()

        bare = run(KEELSONCTL, "kube", "get", "ns", "--snapshot", self.folder / "data/member/snap/db")
        self.assertNotIn("shop", bare.stdout)
        self.assertIn("lacks the last writes", bare.stderr)
        expected = self.assert_read(self.folder / "data")
        must_run("tar", "-C", self.folder / "data/member", "-cf", self.folder / "data.tar", "--exclude=*.tmp", ".")
        self.assertEqual(must_run(KEELSONCTL, "hashkv", self.folder / "data.tar"), expected)

    def test_other_files(self) -> None:
        (self.folder / "delta").write_bytes(gzip.compress(b'[{"etcdEvent":{"kv":{}},"time":"2026-01-01T00:00:00Z"}]'))
        self.assert_refused(self.folder / "delta", "delta snapshot of Gardener")

    def test_files_of_etcd_3_6(self) -> None:
        """etcd 3.6.13 wrote them after a restore with --bump-revision, and printed their hashes. It was killed in the directory."""
        for fixture in (FIXTURES / "bumped.db.gz", FIXTURES / "killed.tar.gz"):
            expected = fixture.with_suffix(".hash").read_text()
            self.assertEqual(self.assert_read(fixture).split(",")[0], expected.strip(), fixture.name)

    def test_preflight_names_what_a_default_member_would_refuse(self) -> None:
        _, url = self.start_etcd(PEERS / "bin/etcd", "--max-request-bytes=3000000")
        self.store = f"--endpoints={url}"
        self.put_namespace("default")
        run(KEELSONCTL, self.store, "--max-request-bytes=3000000", "put", "/other/large", stdin="x" * 1_600_000)
        self.assertRegex(must_run(KEELSONCTL, self.store, "kube", "preflight"), r"--max-request-bytes.*\n  /other/large")


class Listings(Case):
    def test_listing_that_ends_early(self) -> None:
        bucket = Bucket(self)
        bucket.is_like_rclone = True
        self.enterContext(unittest.mock.patch.dict(os.environ, CREDENTIALS))

        member, url = self.start_etcd(
            PROGRAMS / "keelson", "--allow-unencrypted-backups", f"--backup-target={bucket.url}", "--backup-upload-interval=100ms")
        member.wait_until(lambda: "a restore drill passed" in member.log.read_text())
        must_run(KEELSONCTL, f"--endpoints={url}", "put", "key", "value")
        until(lambda: b"keelson-end 1 2\n" in bucket.objects.values(), "the record of the end")
        must_run(KEELSONCTL, f"--endpoints={url}", "put", "key", "last")
        member.stop()
        ends = [request for request in bucket.requests if request.method == "PUT" and request.key.endswith("/end")]
        self.assertEqual(len(ends), 2, "one after the first upload, and one at the stop")
        export: list[Word] = [KEELSONCTL, "backup", "export", "--backup-target", bucket.url, self.folder / "newest.db"]
        self.assertIn("revision 3", must_run(*export))

        bucket.unlisted = "/changes/"
        for words in (export, [KEELSONCTL, "backup", "verify", "--backup-target", bucket.url]):
            done = run(*words)
            self.assertEqual(done.returncode, 1)
            self.assertIn("up to revision 3 were uploaded", done.stdout + done.stderr)

        _, url = self.start_etcd(PROGRAMS / "keelson")
        for number in range(12):
            run(KEELSONCTL, f"--endpoints={url}", "put", f"large/{number}", stdin=os.urandom(750_000).hex())
        must_run(KEELSONCTL, f"--endpoints={url}", "backup", "create", "--allow-unencrypted-backups", "--backup-target", bucket.url)
        self.assertTrue(any("uploadId" in request.query for request in bucket.requests))


if __name__ == "__main__":
    unittest.main()
