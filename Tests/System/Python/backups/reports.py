"""Commands report only what is true about backups, recoveries and keys."""

import base64
import collections
import json
import os
import re
import shutil
import subprocess
import time
import unittest
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from bucket import Bucket
from harness import CRDS, MAPS, PEERS, PROGRAMS, Case, Member, Pair, Word, encryption, must_run, named, run, until

SECRETS = "/api/v1/namespaces/default/secrets"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"
JOBS = "/apis/keelson.dev/v1"
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_ACCESS_KEY_ID="id", AWS_SECRET_ACCESS_KEY="secret")


def owned(name: str, owner: dict[str, Any]) -> dict[str, Any]:
    reference = {key: (owner | owner["metadata"])[key] for key in ["apiVersion", "kind", "name", "uid"]}
    return {"metadata": {"name": name, "ownerReferences": [reference]}}


class Reports(Case):
    def start_member(self, *flags: str) -> Member:
        self.member = Member(self, "--unsafe-no-fsync", *flags).start()
        return self.member

    def start_archiving(self, target: str) -> None:
        self.member = Member(self, "--unsafe-no-fsync").start(
            f"--backup-target={target}", "--backup-upload-interval=20ms", "--backup-drill=false")
        self.archive()

    def control(self, *words: Word, code: int = 0) -> str:
        result = run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def metric(self, name: str) -> float:
        return float(re.findall(rf"\nkeelson_archive_{name} (\S+)", self.member.etcd("/metrics").content)[0])

    def archive(self, value: bytes = b"") -> int:
        """Writes a key, waits until the archive has it, and returns the revision."""
        response = self.member.etcd("/v3/kv/put", {"key": "aw==", "value": base64.b64encode(value).decode()})
        revision = int(response.content["header"]["revision"])
        until(lambda: self.metric("restorable_revision") >= revision, "the upload")
        return revision

    def test_directory(self) -> None:
        folder = self.folder / "target"
        folder.mkdir()
        target = f"--backup-target=file://{folder}"
        self.start_archiving(f"file://{folder}")
        self.check_job_objects()
        self.check_instance_is_secret()

        self.member.create(MAPS, named("prices", data={"tea": "old"}))
        self.archive()
        lost = self.archive()
        self.member.must("PATCH", MAPS + "/prices", {"data": {"tea": "new"}})
        self.member.must("DELETE", MAPS + "/prices")
        self.control("compaction", str(self.archive()))
        self.member.restart()
        self.control("backup", "verify", target)
        for file in folder.glob("*/changes/*"):
            end, start = (int(position[:19]) for position in file.name.split("-")[:2])
            if start < lost <= end:
                file.unlink()
        self.check_manual_backup(folder)
        self.assertIn("has a gap", self.control("backup", "verify", target, code=1))
        self.assertIn("has a gap", self.control("kube", "recover", "configmap/prices", "--yes", target, code=1))
        self.assertEqual(self.member.status(MAPS + "/prices"), 404)

    def check_job_objects(self) -> None:
        schedule = JOBS + "/backupschedules/default"
        until(lambda: self.member.status(schedule) == 200 and self.member.status(JOBS + "/backups") == 200, "the job objects")
        for spec in ({"timeZone": "Europe/Munich"}, {"schedule": "daily"}, {"schedule": "0 0 30 2 *"}):
            self.assertEqual(self.member.status(schedule, "PATCH", {"spec": spec}), 422, spec)
        self.member.must("PATCH", schedule, {"spec": {"timeZone": "Europe/Berlin"}})
        self.member.create(JOBS + "/backups", named("now", apiVersion="keelson.dev/v1", kind="Backup"))
        must_run(PEERS / "bin/kubectl", "--kubeconfig", self.member.kubeconfig,
                 "wait", "backup/now", "--for=condition=Ready", "--timeout=80s")

        for path in (schedule, JOBS + "/backups/now"):
            for field in ("target", "keyFile"):
                _, error = self.member.call("PATCH", path + "?fieldValidation=Strict", {"spec": {field: "file:///elsewhere"}})
                self.assertIn("unknown field", error["message"])
        for resource in ("backupschedules", "backups"):
            self.assertNotIn(str(self.folder), json.dumps(self.member.get(f"{JOBS}/{resource}")))

    def check_instance_is_secret(self) -> None:
        """The random ID of the data directory proves membership to a peer, so no client may learn it."""
        instance = int((self.member.data / "member/instance").read_text(), 16)
        self.control("snapshot", "save", self.folder / "seen.db")
        responses = [self.member.etcd(path, {}) for path in ("/v3/cluster/member/list", "/v3/maintenance/status")]
        responses += [self.member.etcd(path) for path in ("/metrics", "/debug/vars")]
        self.assertEqual({response.status for response in responses}, {200})
        seen = (self.folder / "seen.db").read_bytes() + str([response.content for response in responses]).encode()
        for form in (b"%x" % instance, b"%d" % instance, instance.to_bytes(8, "big"), instance.to_bytes(8, "little")):
            self.assertEqual(seen.count(form), 0, form)

    def check_manual_backup(self, folder: Path) -> None:
        owner = os.geteuid() or 65534
        for path in (folder, *folder.rglob("*")):
            os.chown(path, owner, -1)
        self.control("backup", "create", f"--backup-target=file://{folder}")
        self.assertEqual({file.stat().st_uid for file in folder.glob("*/full/*")}, {owner})

        # Retention spares backups without a schedule: this one, and that of the Backup object.
        listing = json.loads(must_run(PROGRAMS / "keelsonctl", "backup", "list", f"--backup-target=file://{folder}", "-w", "json"))
        self.assertEqual([backup["schedule"] for backup in listing["timelines"][0]["backups"]].count(""), 2)

    def test_timelines(self) -> None:
        target = f"--backup-target=file://{self.folder}"
        self.start_archiving(f"file://{self.folder}")
        created = self.member.create(MAPS, named("prices"))["metadata"]["resourceVersion"]
        self.member.must("DELETE", MAPS + "/prices")
        revision = self.archive()
        self.member.restart("--force-new-cluster")
        [listed] = json.loads(self.control("backup", "list", "-w", "json", target))["timelines"]
        timeline = listed["timeline"]
        moment = r"\d{4}-\S+Z"

        recover = ["kube", "recover", "configmap/prices", "--dry-run", target]
        self.assertIn("choose another with --timeline", self.control(*recover, code=1))
        for point, used in (([], r"\d+"), ([f"--revision={created}"], created)):
            text = self.control(*recover, f"--timeline={timeline}", *point)
            self.assertRegex(text, f"From timeline {timeline} .* at revision {used}, written by {moment}:")
        for command in (["export", self.folder / "export.db"], ["restore", f"--data-dir={self.folder}/copy"]):
            self.assertIn("is after the last archived change", self.control("backup", *command, target, "--at=0s", code=1))
            text = self.control("backup", *command, target, f"--revision={revision}")
            self.assertRegex(text, f"(?s)revision {revision} .*of {moment} in timeline {timeline}")

    def test_named_backup(self) -> None:
        target = f"--backup-target=file://{self.folder}"
        self.start_archiving(f"file://{self.folder}")
        backup, revision = re.findall(r"backup (\S+) .* revision (\d+)", self.control("backup", "create", target))[0]
        self.archive(b"a mistake")

        advice = "For the state of that backup, give --at in place of --backup\n"
        for command in (["export", self.folder / "newest.db"], ["restore", f"--data-dir={self.folder}/newest"]):
            self.assertIn(advice, self.control("backup", *command, target, f"--backup={backup}"))
        self.assertIn(b"a mistake", (self.folder / "newest.db").read_bytes())

        text = self.control("backup", "export", self.folder / "named.db", target, f"--backup={backup}", f"--revision={revision}")
        self.assertNotIn("warning", text)
        self.assertNotIn(b"a mistake", (self.folder / "named.db").read_bytes())

        self.assertNotIn("warning", self.control("backup", "export", self.folder / "at.db", target, f"--at={backup}"))
        self.assertNotIn(b"a mistake", (self.folder / "at.db").read_bytes())

    def test_history_before_the_last_full_backup(self) -> None:
        target = f"--backup-target=file://{self.folder}"
        self.start_member().create(MAPS, named("early"))
        self.member.restart(f"--backup-target=file://{self.folder}", "--backup-upload-interval=20ms", "--backup-drill=false")
        self.archive()
        created = self.member.create(MAPS, named("prices"))["metadata"]["resourceVersion"]
        self.member.must("DELETE", MAPS + "/prices")
        self.control("compaction", str(self.archive()))
        self.control("backup", "create", target)

        for source in (target, f"--kubeconfig={self.member.kubeconfig}"):
            listed = run(PROGRAMS / "keelsonctl", "kube", "history", "--since=1h", "-o", "table", source)
            self.assertRegex(listed.stdout, r"\n\d{4}-\S+Z +\d+ +deleted +default +configmaps/prices")
            # The period begins before the first backup.
            self.assertRegex(listed.stderr, r"Warning: .* the revisions 2 to \d+")

        versions = ["kube", "history", "configmap/prices", "-o", "table", target]
        self.assertRegex(self.control(*versions), r"created +\d{4}-.*\n.* deleted +\d{4}-")
        self.assertNotIn("deleted", self.control(*versions, f"--revision={created}"))

    def test_leader_with_another_key(self) -> None:
        target = f"file://{self.folder}"
        members = [Member(self, "--unsafe-no-fsync", f"--backup-target={target}", "--backup-upload-interval=20ms", name=n) for n in "ab"]
        cluster = ",".join(f"{member.data.name}={member.peer}" for member in members)
        for member in members:
            member.data.with_suffix(".key").write_bytes(base64.b64encode(b"k" * 32))
            member.launch(f"--backup-key-file={member.data}.key", f"--initial-advertise-peer-urls={member.peer}",
                          f"--initial-cluster={cluster}", "--backup-drill=false")
        for member in members:
            member.wait()

        def metrics(member: Member) -> str:
            return member.get("/metrics")

        odd = self.member = until(lambda: next((m for m in members if "\nkeelson_archive_active 1" in metrics(m)), None), "a leader")
        self.archive()
        odd.data.with_suffix(".key").write_bytes(base64.b64encode(b"o" * 32))
        [self.member] = [member for member in members if member is not odd]
        until(lambda: self.metric("active"), "the handover", 0.2)
        revision = self.archive()
        self.assertEqual(['problem="backup_key_mismatch"} 1' in metrics(member) for member in (odd, self.member)], [True, False])
        self.assertIn("has the wrong key",
                      self.control("backup", "create", "--backup-target", target, f"--backup-key-file={odd.data}.key", code=1))
        self.control("backup", "export", self.folder / "export.db", "--backup-target", target, f"--backup-key-file={self.member.data}.key",
                     f"--revision={revision}")

    def test_times_outlast_an_outage_a_new_leader_and_a_compaction(self) -> None:
        bucket = Bucket(self)
        members = [Member(self, "--unsafe-no-fsync", f"--backup-target={bucket.url}", name=name) for name in "ab"]
        cluster = ",".join(f"{member.data.name}={member.peer}" for member in members)
        for member in members:
            member.launch(f"--initial-advertise-peer-urls={member.peer}", f"--initial-cluster={cluster}",
                          "--backup-upload-interval=20ms", "--backup-drill=false")
        for member in members:
            member.wait()
        self.member = until(lambda: next((m for m in members if "\nkeelson_archive_active 1" in m.get("/metrics")), None), "a leader")
        self.archive()

        bucket.errors = {method: [(503, b"")] * 10_000 for method in ("GET", "PUT")}
        moments = {}
        for _ in range(3):
            revision = self.member.create(MAPS, {"metadata": {"generateName": "a"}})["metadata"]["resourceVersion"]
            # Times have a resolution of 0.1 s.
            time.sleep(0.25)
            moments[int(revision)] = f"{datetime.now(UTC):%FT%T.%fZ}"
            time.sleep(0.05)

        [follower] = [member for member in members if member is not self.member]
        identity = int(follower.etcd("/v3/maintenance/status", {}).content["header"]["member_id"])
        self.control("move-leader", f"{identity:x}")
        self.member = follower
        self.control("compaction", "--physical", revision)
        bucket.errors = {}
        self.archive()

        for revision, moment in moments.items():
            text = self.control("backup", "export", self.folder / f"{revision}.db", f"--backup-target={bucket.url}", f"--at={moment}")
            exported = int(re.findall(r"revision (\d+)", text)[-1])
            # Controllers write too.
            self.assertEqual([known for known in moments if known <= exported][-1:], [revision], text)

    def test_bucket(self) -> None:
        bucket = Bucket(self)
        bucket.version = "3"
        target = f"--backup-target={bucket.url}&sse=aws:kms&sse-kms-key-id=alias/backups"
        self.start_archiving(target.removeprefix("--backup-target="))
        self.assertEqual(self.metric("target_versioned"), 1)
        # Writes do not wait for a target that hangs.
        bucket.responds.clear()
        self.member.create(MAPS, named("prices"))
        until(lambda: bucket.has_held_a_request, "the upload")
        self.member.must("DELETE", MAPS + "/prices")
        bucket.responds.set()
        for _ in range(9):
            self.archive(os.urandom(1_000_000))
        self.member.restart()

        for command in (["backup", "export", self.folder / "export.db"], ["kube", "recover", "configmap/prices", "--dry-run"]):
            count = len(bucket.requests)
            self.control(*command, target)
            reads = collections.Counter((request.key, request.headers["range"]) for request in bucket.requests[count:] if request.key)
            self.assertEqual(set(reads.values()), {1}, reads)
        self.assertLess((self.folder / "export.db").stat().st_size, 2_000_000)

        # The history makes this a multipart upload, whose parts must not have the headers.
        self.control("backup", "create", target)
        writes = {(request.method, "uploadId" in request.query, request.headers.get("x-amz-server-side-encryption"),
                   request.headers.get("x-amz-server-side-encryption-aws-kms-key-id"))
                  for request in bucket.requests if request.method in ("PUT", "POST")}
        self.assertEqual(writes, {(method, *rest) for method in ("PUT", "POST")
                                  for rest in ((False, "aws:kms", "alias/backups"), (True, None, None))})
        self.assertIn("the bucket is versioned", self.control("backup", "prune", "--backup-retention=1", "--yes", target))

    def test_passing_errors(self) -> None:
        bucket = Bucket(self)
        (self.folder / "token").write_text("token")
        identity = {"AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "",
                    "AWS_WEB_IDENTITY_TOKEN_FILE": str(self.folder / "token"), "AWS_ROLE_ARN": "role",
                    "AWS_ENDPOINT_URL_STS": bucket.endpoint + "/sts"}
        for status, code in ((503, ""), (400, "Throttling"), (400, "IDPCommunicationError"), (400, "InvalidIdentityToken")):
            bucket.errors = {"GET": [(520, b"")], "POST": [(status, f"<R><Error><Code>{code}</Code></Error></R>".encode())]}
            must_run(PROGRAMS / "keelsonctl", "backup", "list", "--backup-target", bucket.url, environment=identity)
            self.assertFalse(any(bucket.errors.values()))

    def test_frozen_target(self) -> None:
        bucket = Bucket(self)
        bucket.responds.clear()
        with subprocess.Popen([PROGRAMS / "keelsonctl", "backup", "list", "--backup-target", bucket.url],
                              stderr=subprocess.PIPE) as command:
            line = command.stderr.readline()
            bucket.responds.set()
            self.assertEqual((line, command.wait()), (b"waiting for s3://b/ to respond\n", 0))

    def test_recovery(self) -> None:
        keys = encryption(self.folder / "keys", ["secrets"], "a")
        member = self.start_member(keys)
        owner = member.create(MAPS, named("owner"))
        member.create(SECRETS, owned("db", owner))
        self.control("snapshot", "save", self.folder / "old.db")
        member.must("DELETE", MAPS + "/owner")
        until(lambda: member.status(SECRETS + "/db") == 404, "the garbage collector")

        recover = ["kube", "recover", "configmap/owner", "--yes"]
        self.assertIn("! secret/db in default is gone too", self.control(*recover, "--dry-run", code=1))
        self.control(*recover, code=1)
        self.assertIn("1 object recovered", self.control(*recover, keys))

        member.create(SECRETS, named("parent"))
        member.must("DELETE", SECRETS + "/parent")
        member.create(MAPS, owned("child", member.create(SECRETS, named("parent"))))
        self.assertIn("could delete configmap/child", self.control("kube", "recover", "secret/parent", "--overwrite", "--yes", code=1))
        member.must("DELETE", SECRETS + "/parent")

        # Nothing shows that a key in a snapshot is the members' key of the same name.
        member.must("DELETE", SECRETS + "/db")
        refusal = self.control("kube", "recover", "secret/db", "--yes", "--snapshot", self.folder / "old.db", code=1)
        self.assertIn("cannot be decrypted", refusal)
        self.assertEqual(member.get(SECRETS)["items"], [])

    def test_recovery_with_a_retired_key_first(self) -> None:
        def keys(*letters: str) -> str:
            return encryption(self.folder / "keys", ["secrets"], *letters)

        def apply(name: str, letter: str) -> None:
            (self.folder / "secret.json").write_text(json.dumps(named(name, apiVersion="v1", kind="Secret")))
            must_run(*control, "apply", "-f", self.folder / "secret.json", keys(letter))

        control = [PROGRAMS / "keelsonctl", "--endpoints", self.start_etcd(PROGRAMS / "keelson")[1]]
        must_run(*control, "put", "/registry/apiregistration.k8s.io/apiservices/v1.", "{}")
        apply("old", "a")
        must_run(*control, "del", "/registry/secrets/default/old")
        recover = [*control, "kube", "recover", "secret/old", "--dry-run"]
        self.assertIn("no stored secrets show which key", run(*recover, keys("a", "b")).stdout)
        self.assertEqual(run(*recover, keys("a", "b"), "--force").returncode, 1)
        must_run(*recover, keys("a", "b"), "--skip-key-check")
        apply("new", "b")
        self.assertIn("with aesgcm:v1:b, and may lack the first key", run(*recover, keys("a", "b")).stdout)
        self.assertIn("1 object would be recovered", must_run(*recover, keys("b", "a")))

    def test_recovery_after_a_crd_has_dropped_a_version(self) -> None:
        member = self.start_member()
        widgets = member.define("widgets", "Widget")
        created = member.create(widgets, named("old", apiVersion="example.test/v1", kind="Widget"))
        member.must("DELETE", f"{widgets}/old")
        crd = f"{CRDS}/widgets.example.test"
        first = member.get(crd)["spec"]["versions"][0]
        second = first | {"name": "v2"}
        member.must("PATCH", crd, {"spec": {"versions": [first | {"storage": False}, second]}})
        member.must("PATCH", f"{crd}/status", {"status": {"storedVersions": ["v2"]}})
        self.assertIn("before their CRD drops the version v1", self.control("kube", "recover", "widget/old", "--dry-run"))

        member.must("PATCH", crd, {"spec": {"versions": [second]}})
        self.assertIn("has dropped the version v1", self.control("kube", "recover", "widget/old", "--yes", code=1))
        flags = ["--overwrite", "--yes", "--revision", created["metadata"]["resourceVersion"]]
        self.assertIn("would lose the version v2", self.control("kube", "recover", "crd/widgets.example.test", *flags, code=1))
        self.assertEqual(member.get("/apis/example.test/v2/widgets")["items"], [])

    def test_recovery_of_a_name_that_was_used_again(self) -> None:
        def replace(value: str) -> None:
            self.member.must("DELETE", MAPS + "/prices")
            self.member.create(MAPS, named("prices", data={"tea": value}))

        def preview(*words: Word) -> str:
            return self.control("kube", "recover", *words, "--overwrite", "--dry-run", "--diff")

        (self.folder / "target").mkdir()
        target = f"file://{self.folder}/target"
        snapshot = self.folder / "backup.db"
        self.start_archiving(target)
        self.member.create(MAPS, named("prices", data={"tea": "first"}))
        self.member.create(MAPS, named("lasting"))
        replace("second")
        self.control("snapshot", "save", snapshot)
        self.assertIn("+  tea: first", preview("configmap/prices", "--snapshot", snapshot))

        replace("third")
        self.assertIn("+  tea: second", preview("configmap/prices", "--snapshot", snapshot))
        self.member.must("PATCH", MAPS + "/lasting", {"data": {"tea": "new"}})
        output = preview("configmaps", "--all", "--snapshot", snapshot)
        self.assertIn("+  tea: second", output)
        self.assertNotIn("lasting", output)

        # The newest full backup has only the replacement.
        self.control("compaction", str(self.archive()))
        self.member.create(f"{JOBS}/backups", named("now", apiVersion="keelson.dev/v1", kind="Backup"))
        until(lambda: self.member.process.log.read_text().count("a full backup is complete") == 2, "the backup")
        output = preview("configmap/prices", "configmap/lasting", "--backup-target", target)
        self.assertIn("+  tea: second", output)
        self.assertIn("configmap/lasting exists, and no deletion", output)

    def test_recovery_of_an_owned_namespace(self) -> None:
        member = self.start_member()
        tenants = member.define("tenants", "Tenant")
        tenant = member.create(tenants, named("first", apiVersion="example.test/v1", kind="Tenant"))
        team = "/api/v1/namespaces/team"
        member.create("/api/v1/namespaces", owned("team", tenant))
        member.create(f"{team}/secrets", named("password"))
        bindings = "/apis/rbac.authorization.k8s.io/v1/namespaces/team/rolebindings"
        member.create(bindings, owned("team", tenant) | {"roleRef": {"kind": "ClusterRole", "name": "edit"}})
        for namespace in ["team", "default"]:
            member.create(f"/api/v1/namespaces/{namespace}/resourcequotas", owned("team", tenant))
        member.create(SECRETS, owned("indirect", member.create(MAPS, owned("elsewhere", member.get(team)))))
        member.must("DELETE", f"{tenants}/first")
        until(lambda: member.status(f"{SECRETS}/indirect") == 404, "the deletion")

        self.assertIn("its owner tenant/first is gone", self.control("kube", "recover", "namespace/team", "--yes", code=1))
        self.assertEqual(member.status(f"{team}/secrets/password"), 404)
        self.assertIn("+ secret/password in team", self.control("kube", "recover", "tenant/first", "--dry-run"))

        member.must("DELETE", f"{CRDS}/tenants.example.test")
        until(lambda: member.status(f"{CRDS}/tenants.example.test") == 404, "the deletion of the CRD")
        output = self.control("kube", "recover", "namespace/team", "--dry-run", code=1)
        self.assertIn("its owner tenant/first is gone", output)
        self.assertIn("secret/indirect in default", output)

        self.control("kube", "recover", "crd/tenants.example.test", "--yes")
        self.control("kube", "recover", "tenant/first", "--yes")
        paths = [f"{team}/secrets/password", team, f"{bindings}/team"]
        secret, namespace, binding = (int(member.get(path)["metadata"]["resourceVersion"]) for path in paths)
        self.assertLess(secret, namespace)
        self.assertLess(namespace, binding)

    def test_recovery_of_a_replaced_object(self) -> None:
        member = self.start_member()
        for value in ["first", "second"]:
            metadata = {"name": "prices", "annotations": {"keelson.dev/replace": "true"}}
            content = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "immutable": True, "data": {"tea": value}}
            (self.folder / "map.json").write_text(json.dumps(content))
            self.control("apply", "--atomic", "-f", self.folder / "map.json")
        member.create(SECRETS, owned("generated", member.get(MAPS + "/prices")))

        recover = ["kube", "recover", "configmap/prices", "--overwrite", "--yes"]
        self.assertIn("could delete secret/generated in default", self.control(*recover, code=1))
        self.assertEqual(member.get(MAPS + "/prices")["data"], {"tea": "second"})
        self.assertIn("could delete secret/generated in default", self.control(*recover, "--force"))
        self.assertIn("0 objects recovered", self.control(*recover))
        self.assertEqual(member.get(MAPS + "/prices")["data"], {"tea": "first"})

    def test_recovery_over_a_newer_namespace(self) -> None:
        keys = encryption(self.folder / "keys", ["secrets"], "a")
        member = self.start_member(keys)
        team = "/api/v1/namespaces/team"

        def install(volume: str) -> None:
            member.create("/api/v1/namespaces", named("team"))
            member.create(f"{team}/serviceaccounts", named("robot"))
            spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}, "volumeName": volume}
            member.create(f"{team}/persistentvolumeclaims", named("data", spec=spec))

        install("old")
        binding = named("former", roleRef={"kind": "ClusterRole", "name": "edit"}, subjects=[{"kind": "User", "name": "ann"}])
        member.create("/apis/rbac.authorization.k8s.io/v1/namespaces/team/rolebindings", binding)
        member.must("DELETE", team)
        until(lambda: member.status(team) == 404, "the deletion")
        install("new")
        self.assertIn("may be another tenant's", self.control("kube", "recover", "rolebindings", "--all", "-A", "--yes", code=1))
        metadata = {"name": "token", "annotations": {"kubernetes.io/service-account.name": "robot"}}
        member.create(f"{team}/secrets", {"metadata": metadata, "type": "kubernetes.io/service-account-token"})
        until(lambda: "data" in member.get(f"{team}/secrets/token"), "the token")

        recover = ["kube", "recover", "namespace/team", "--yes"]
        self.assertIn("former in team: it belonged to another namespace", self.control(*recover, keys, "--dry-run", code=1))
        recover.append("--into-new-namespace")
        self.assertIn("persistentvolume/new with its data, secret/token in team", self.control(*recover, keys, "--overwrite", code=1))
        self.assertIn("encrypted objects, which only", self.control(*recover, "--overwrite", code=1))
        self.assertEqual(member.get(f"{team}/persistentvolumeclaims/data")["spec"]["volumeName"], "new")

    def test_recovery_checks_again_after_its_question(self) -> None:
        member = self.start_member()
        team = "/api/v1/namespaces/team"
        member.create("/api/v1/namespaces", named("team"))
        member.create(f"{team}/secrets", named("password"))
        member.must("DELETE", f"{team}/secrets/password")
        words = [PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "kube", "recover", "secret/password", "-n", "team"]
        with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as command:
            self.assertTrue(any("+ secret/password" in line for line in command.stdout))
            member.must("DELETE", team)
            until(lambda: member.status(team) == 404, "the deletion")
            self.control("compaction", member.get(MAPS)["metadata"]["resourceVersion"])
            self.assertIn("changed since the preview", command.communicate("y\n")[1])
        self.assertEqual(member.status(f"{team}/secrets/password"), 404)

    def test_recovery_of_two_owners_of_one_name(self) -> None:
        member = self.start_member()
        for name in ["first", "second"]:
            member.create(MAPS, owned("shared", member.create(MAPS, named(name))) | {"data": {"of": name}})
            member.must("DELETE", f"{MAPS}/{name}")
            until(lambda: member.status(f"{MAPS}/shared") == 404, "the collector")
        output = self.control("kube", "recover", "configmaps", "first", "second", "--dry-run", "--diff")
        self.assertIn("of: second", output)
        self.assertIn("not all of them return: configmap/shared in default.", output)

        member.create(MAPS, named("first"))
        self.assertIn("them return: configmap/first in default.", self.control("kube", "recover", "configmaps", "--all", "--dry-run"))

    def test_recovery_of_a_volume(self) -> None:
        member = self.start_member("--disable-admission-plugins=StorageObjectInUseProtection")
        volume = "/api/v1/persistentvolumes/disk"
        spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/data"},
                "persistentVolumeReclaimPolicy": "Delete", "claimRef": {"namespace": "default", "name": "old", "uid": "1"}}
        created = member.create("/api/v1/persistentvolumes", named("disk", spec=spec))
        member.must("DELETE", volume)
        output = self.control("kube", "recover", "pv/disk", "--yes", code=1)
        self.assertIn("may have erased its data", output)
        self.assertIn("keep that, because it has no lasting claim", output)
        self.assertEqual(member.get(volume)["spec"], created["spec"] | {"persistentVolumeReclaimPolicy": "Retain"})
        self.assertIn("1 already present", self.control("kube", "recover", "pv/disk", "--yes"))

        member.must("PATCH", volume, {"spec": {"claimRef": {"name": "new", "uid": "2"}}})
        member.must("PATCH", f"{volume}/status", {"status": {"phase": "Bound"}})
        self.assertIn("binding of persistentvolumeclaim/new", self.control("kube", "recover", "pv/disk", "--overwrite", "--yes", code=1))
        self.assertEqual(member.get(volume)["spec"]["claimRef"]["name"], "new")

        # The status says that it is bound, but no such claim exists.
        member.must("PATCH", volume, {"metadata": {"finalizers": ["example.test/hold"]}, "spec": spec})
        member.must("DELETE", volume)
        self.assertIn("gets the reclaim policy Retain", self.control("kube", "recover", "pv/disk", "--overwrite", "--dry-run"))

    def test_recovery_of_a_claim_whose_volume_is_reserved_by_name(self) -> None:
        member = self.start_member("--disable-admission-plugins=StorageObjectInUseProtection")
        claims = "/api/v1/namespaces/default/persistentvolumeclaims"
        modes = {"accessModes": ["ReadWriteOnce"]}
        size = {"storage": "1Gi"}
        for name, reserved_for, phase, code in [("a", "a", "Pending", 0), ("b", "other", "Pending", 1), ("c", "c", "Bound", 1)]:
            volume = {"capacity": size, "hostPath": {"path": "/data"}, "claimRef": {"namespace": "default", "name": reserved_for}}
            member.create("/api/v1/persistentvolumes", named(name, spec=modes | volume))
            member.create(claims, named(name, spec=modes | {"volumeName": name, "resources": {"requests": size}}))
            member.must("PATCH", f"{claims}/{name}/status", {"status": {"phase": phase}})
            member.must("DELETE", f"{claims}/{name}")

            output = self.control("kube", "recover", f"pvc/{name}", "--yes", code=code)
            self.assertEqual("is not bound to this claim" in output, code == 1, output)

    def test_recovery_of_a_crd_whose_kind_is_taken(self) -> None:
        member = self.start_member()
        member.create(member.define("photoes", "Photo"), named("old", apiVersion="example.test/v1", kind="Photo"))
        member.must("DELETE", f"{CRDS}/photoes.example.test")
        until(lambda: member.status(f"{CRDS}/photoes.example.test") == 404, "the deletion")
        photos = member.define("photos", "Photo")

        output = self.control("kube", "recover", "crd/photoes.example.test", "--yes", code=1)
        self.assertIn("crd/photos.example.test has its name", output)
        self.assertIn("/old: its CRD cannot be recovered", output)
        self.assertEqual(member.status(photos), 200)

    def test_recovery_during_the_deletion_of_a_container(self) -> None:
        member = self.start_member()
        held = {"metadata": {"name": "held", "finalizers": ["example.test/hold"]}}
        accounts, roles = "/api/v1/namespaces/default/serviceaccounts", "/apis/rbac.authorization.k8s.io/v1/clusterroles"
        member.create(accounts, held)
        metadata = {"name": "token", "annotations": {"kubernetes.io/service-account.name": "held"}}
        member.create(SECRETS, {"metadata": metadata, "type": "kubernetes.io/service-account-token"})
        photos = member.define("photos", "Photo")
        member.must("PATCH", f"{CRDS}/photos.example.test", owned("photos.example.test", member.create(roles, held)))
        member.create(photos, named("old", apiVersion="example.test/v1", kind="Photo"))
        for path in [f"{SECRETS}/token", f"{photos}/old", f"{accounts}/held", f"{roles}/held"]:
            member.must("DELETE", path)

        output = self.control("kube", "recover", "secret/token", "photo/old", "--dry-run", code=1)
        self.assertIn("token in default will be deleted with serviceaccount/held", output)
        self.assertIn("old will be deleted with clusterrole", output)

        member.must("PATCH", f"{accounts}/held", {"metadata": {"finalizers": None}})
        self.assertIn("recover serviceaccount/held too", self.control("kube", "recover", "secret/token", "--dry-run", code=1))
        self.control("kube", "recover", "secret/token", "serviceaccount/held", "--dry-run")

    def test_revision_within_a_full_backup(self) -> None:
        (self.folder / "target").mkdir()
        target = f"--backup-target=file://{self.folder}/target"
        self.start_member()

        def write(name: str) -> str:
            return self.member.create(MAPS, named(name, data={"tea": "old"}))["metadata"]["resourceVersion"]

        write("prices")
        self.member.must("PATCH", MAPS + "/prices", {"data": {"tea": "new"}})
        self.member.must("DELETE", MAPS + "/prices")
        self.control("backup", "create", "--allow-unencrypted-backups", target)
        compacted = write("first")
        self.control("compaction", write("second"))
        self.control("backup", "create", target)

        recover = ["kube", "recover", "configmap/prices", "--yes", target]
        self.assertIn("has a gap", self.control(*recover, "--revision", compacted, code=1))
        advised = re.findall(r"--revision (\d+) takes", self.control(*recover, code=1))[0]
        self.assertIn(f"at revision {advised},", self.control(*recover, "--revision", advised))
        self.assertEqual(self.member.get(MAPS + "/prices")["data"], {"tea": "new"})

    def test_revision_that_a_restore_skipped(self) -> None:
        (self.folder / "target").mkdir()
        target, snapshot = f"--backup-target=file://{self.folder}/target", self.folder / "saved.db"
        self.start_member()
        created = int(self.member.create(MAPS, named("prices"))["metadata"]["resourceVersion"])
        self.control("snapshot", "save", snapshot)
        self.member.process.stop()
        shutil.rmtree(self.member.data)
        self.control("snapshot", "restore", snapshot, "--data-dir", self.member.data, "--no-mark-compacted")
        self.member.start()
        self.member.must("DELETE", MAPS + "/prices")
        self.control("backup", "create", "--allow-unencrypted-backups", target)

        recover = ["kube", "recover", "configmap/prices", "--yes", target]
        self.assertIn("not in the archive", self.control(*recover, f"--revision={created + 10_000}", code=1))
        self.control(*recover, f"--revision={created}")
        self.assertEqual(self.member.status(MAPS + "/prices"), 200)

    def test_migration_into_the_same_store(self) -> None:
        other_name = self.start_member().endpoint.replace("127.0.0.1", "localhost")
        output = self.control("migrate-from", "--overwrite", "--cut-over", "--cut-over-timeout=1s", other_name, code=128)
        self.assertIn("the source is the destination", output)

    def test_token_key_files(self) -> None:
        pair = Pair(self.folder / "signer")
        member = self.start_member()
        self.assertIn("All members use the new key", self.control("kube", "rotate-token-key"))
        for flag, file in (("--service-account-signing-key-file", pair.key), ("--service-account-key-file", pair.certificate)):
            member.restart(f"{flag}={file}")
            self.assertIn(flag, self.control("kube", "rotate-token-key", "--keep=0", code=1))


if __name__ == "__main__":
    unittest.main()
