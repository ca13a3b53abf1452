"""A member has backups without a setting, and refuses the starts that would lose or expose them."""

import base64
import json
import os
import re
import shlex
import shutil
import signal
import unittest
from pathlib import Path

from harness import MAPS, PORTS, PROGRAMS, TIMEOUT_SECONDS, Case, Member, Word, must_run, named, run, start_cluster, until
from http_client import request

QUICK = "--backup-upload-interval=20ms"
NEEDS_KEY = "--allow-unencrypted-backups=false"


def put(endpoint: str, key: str, value: bytes = b"v") -> int:
    body = {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value).decode()}
    return int(request(endpoint, "POST", "/v3/kv/put", body).content["header"]["revision"])


def ranges(folder: Path) -> list[tuple[int, int]]:
    """Returns the revisions that a directory of backups can restore."""
    result = run(PROGRAMS / "keelsonctl", "backup", "list", f"--backup-target=file://{folder}", "-o", "json")
    timelines = json.loads(result.stdout)["timelines"] if result.returncode == 0 else []
    return [(each["fromRevision"], each["toRevision"]) for timeline in timelines for each in timeline["ranges"]]


def archive(endpoint: str, folder: Path, key: str = "k") -> int:
    """Writes a key, waits until a directory has it, and returns the revision."""
    revision = put(endpoint, key)
    until(lambda: any(end >= revision for _, end in ranges(folder)), f"revision {revision} in {folder}")
    return revision


class Backups(Case):
    def control(self, endpoint: str, *words: Word, code: int = 0) -> str:
        result = run(PROGRAMS / "keelsonctl", "--endpoints", endpoint, *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def refusal(self, member: Member, *flags: str) -> str:
        """Starts a member that must exit, and returns its reason."""
        member.launch(*flags)
        self.assertIn(member.process.child.wait(TIMEOUT_SECONDS), (1, 2))
        log = member.process.log.read_text()
        self.assertNotIn("ready to serve", log)
        last = log.splitlines()[-1]
        return str(json.loads(last)["error"]) if last.startswith("{") else last

    def has_problem(self, member: Member, name: str) -> bool:
        return f'keelson_problem{{problem="{name}"}} 1' in member.etcd("/metrics").content


class LocalArchive(Backups):
    def test_every_member_recovers_what_was_compacted(self) -> None:
        members = start_cluster([Member(self, QUICK, name=name) for name in "abc"])
        first = members[0]
        for member in members:
            archive(first.endpoint, member.data / "local-archive")

        for member in members:
            first.create(MAPS, named(member.name, data={"currency": "EUR"}))
            first.must("DELETE", f"{MAPS}/{member.name}")
            self.control(first.endpoint, "compaction", str(archive(first.endpoint, member.data / "local-archive")))
            # The member reads its archive for one API, and keelsonctl does for the other.
            api = ["--kubeconfig", member.kubeconfig] if member.name != "c" else []
            history = self.control(member.endpoint, "kube", "history", f"cm/{member.name}", "-o", "yaml", "--from-backups", *api)
            self.assertIn("currency: EUR", history)
            self.control(member.endpoint, "kube", "recover", f"cm/{member.name}", "--from-backups", "--yes", *api)
            self.assertEqual(first.get(f"{MAPS}/{member.name}")["data"], {"currency": "EUR"})

        self.assertIn("Restorable:", self.control(first.endpoint, "backup", "list"))
        self.assertIn("local archive", self.control(first.endpoint, "backup", "create", code=128))
        self.assertRegex(run(PROGRAMS / "keelsonctl", "--endpoints", first.endpoint, "status").stdout, r"Backups: +local since")

        # A member that has lost its data rejoins, and continues the archive that it had.
        last = members[2]
        last.process.stop()
        shutil.rmtree(last.data / "member")
        last.start()
        archive(first.endpoint, last.data / "local-archive")
        self.assertEqual(len(list((last.data / "local-archive").glob("*/full"))), 1)

    def test_history_fails_across_a_gap(self) -> None:
        member = Member(self).start(QUICK)
        folder = member.data / "local-archive"
        archive(member.endpoint, folder)
        member.create(MAPS, named("prices"))
        self.control(member.endpoint, "compaction", str(archive(member.endpoint, folder)))
        commands = [
            ["kube", "history", *what, "--from-backups", *api]
            for what in (["cm/prices"], ["--since=1h"]) for api in ([], ["--kubeconfig", str(member.kubeconfig)])]
        for command in commands:
            self.control(member.endpoint, *command)

        self.assertIn("configmaps/prices", self.control(member.endpoint, "kube", "history", "--since=1h"))

        member.restart("--backup-target=none")
        member.must("DELETE", MAPS + "/prices")
        member.create(MAPS, named("prices"))
        self.control(member.endpoint, "compaction", str(put(member.endpoint, "k")))
        member.restart(QUICK)
        until(lambda: len(ranges(folder)) == 2, "the full backup after the gap")
        for command in commands:
            self.assertIn("the backups have a gap", self.control(member.endpoint, *command, code=1))

    def test_only_a_lasting_store_of_objects_keeps_one(self) -> None:
        def start(*flags: str) -> tuple[str, Path]:
            url = f"http://127.0.0.1:{next(PORTS)}"
            self.start_etcd(PROGRAMS / "keelson", *flags, url=url)
            return url, self.folder / f"etcd-{url[-5:]}/local-archive"

        others = [start(), start("--unsafe-no-fsync=false", "--backup-target=none")]
        for url, _ in others:
            put(url, "/registry/configmaps/default/a")
        plain, folder = start("--unsafe-no-fsync=false", QUICK)
        put(plain, "/config/a")
        for url, unused in [*others, (plain, folder)]:
            self.assertIn("has none", self.control(url, "backup", "list", code=128))
            self.assertFalse(unused.exists())

        archive(plain, folder, "/registry/configmaps/default/a")
        self.assertIn("Restorable:", self.control(plain, "backup", "list"))


class Refusals(Backups):
    def setUp(self) -> None:
        super().setUp()
        self.target, self.key = self.folder / "the target", self.folder / "key"
        self.target.mkdir()
        self.key.write_bytes(base64.b64encode(os.urandom(32)))
        self.flags = [f"--backup-target=file://{self.target}", QUICK, "--backup-drill=false"]

    def follow_advice(self, reason: str) -> None:
        words = shlex.split(re.findall(r"keelsonctl (backup restore .*) ; ", reason)[0])
        must_run(PROGRAMS / "keelsonctl", *words)

    def test_a_new_timeline_needs_a_key(self) -> None:
        member = Member(self, NEEDS_KEY)
        self.assertIn("--backup-key-file", self.refusal(member, *self.flags))
        member.start()
        create = ["backup", "create", self.flags[0]]
        without = run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, *create,
                      environment={"KEELSON_ALLOW_UNENCRYPTED_BACKUPS": "false"})
        self.assertIn("--allow-unencrypted-backups", without.stderr)
        member.process.stop()
        self.assertIn("--backup-key-file", self.refusal(member, *self.flags))
        self.assertEqual(list(self.target.iterdir()), [])

        member.start(*self.flags, "--allow-unencrypted-backups")
        archive(member.endpoint, self.target)
        self.assertFalse(self.has_problem(member, "backups_unencrypted"))
        member.restart(*self.flags)
        archive(member.endpoint, self.target)
        self.assertIn("the backups are not encrypted", self.control(member.endpoint, "status", code=2))

        # Another target is new again, and lacks nothing that the first one had.
        other = self.folder / "other"
        other.mkdir()
        member.process.stop()
        moved = [*self.flags, f"--backup-target=file://{other}"]
        self.assertIn("--backup-key-file", self.refusal(member, *moved))
        member.start(*moved, f"--backup-key-file={self.key}")
        archive(member.endpoint, other)
        self.assertNotIn("disappeared", member.process.log.read_text())

    def test_an_empty_member_prints_the_restore(self) -> None:
        for name, flags in {"remote": [*self.flags, f"--backup-key-file={self.key}"], "local": [QUICK]}.items():
            with self.subTest(name):
                member = Member(self, *flags, name=name).start()
                folder = self.target if name == "remote" else member.data / "local-archive"
                member.create(MAPS, named("prices"))
                archive(member.endpoint, folder)
                member.process.stop()
                shutil.rmtree(member.data / "member")
                self.follow_advice(self.refusal(member))
                member.start().get(MAPS + "/prices")
                member.process.stop()

    def test_the_check_refuses_unusable_credentials(self) -> None:
        profile = self.folder / "profile"
        variables = {"AWS_CONFIG_FILE": "/dev/null", "AWS_SHARED_CREDENTIALS_FILE": str(profile), "AWS_EC2_METADATA_DISABLED": "true"}
        target = f"s3://b/p?region=r&endpoint=http://127.0.0.1:{next(PORTS)}"
        for lines, code in {"aws_access_key_id = a\naws_secret_access_key = b": 0, "aws_access_key_id = a": 2, "role_arn = r": 2}.items():
            profile.write_text(f"[default]\n{lines}\n")
            result = run(PROGRAMS / "keelson", "--check-settings", f"--data-dir={self.folder}/m", f"--backup-target={target}",
                         f"--backup-key-file={self.key}", environment=variables)
            self.assertEqual((result.returncode, "AWS profile" in result.stderr), (code, code != 0), result.stderr)

    def test_new_store_acts_once(self) -> None:
        member = Member(self, *self.flags)
        self.assertIn("cannot tell", self.refusal(member, f"--backup-target=file://{self.folder}/unmounted"))
        archive(member.start().endpoint, self.target)
        member.process.stop()
        shutil.rmtree(member.data)

        member.start("--new-store")
        until(lambda: list(self.target.glob("*/marks/new-store")) and len(ranges(self.target)) == 2, "the new timeline")
        member.process.stop()
        shutil.rmtree(member.data)
        self.assertIn("--new-store has no effect", self.refusal(member, "--new-store"))
        self.assertIn("add --new-store", self.refusal(member))
        member.start("--new-store")

    def test_a_local_archive_guards_like_a_target(self) -> None:
        member = Member(self, QUICK).start("--new-store")
        folder = member.data / "local-archive"
        member.create(MAPS, named("prices"))
        archive(member.endpoint, folder)
        until(lambda: list(folder.glob("*/marks/new-store")), "the mark")
        member.process.stop()
        shutil.rmtree(member.data / "member")
        self.assertIn("--new-store has no effect", self.refusal(member, "--new-store"))

        flags = [*self.flags, f"--backup-key-file={self.key}"]
        self.follow_advice(self.refusal(member, *flags))
        member.start(*flags).get(MAPS + "/prices")

    def test_a_cluster_restores_one_local_archive(self) -> None:
        members = start_cluster([Member(self, QUICK, name=name) for name in "abc"])
        current, other, behind = members
        archive(behind.endpoint, behind.data / "local-archive")
        behind.process.stop()
        until(lambda: current.status(MAPS, "POST", named("late")) in (201, 409), "a leader")
        archive(current.endpoint, current.data / "local-archive")
        current.process.stop()
        other.process.stop()
        for member in members:
            shutil.rmtree(member.data / "member")
        behind.launch()
        behind.process.wait_until(lambda: "copy the local archive with the highest revision" in behind.process.log.read_text())
        behind.process.kill()

        copy = shutil.copytree(current.data / "local-archive", self.folder / "copy")
        for member in members:
            must_run(PROGRAMS / "keelsonctl", "backup", "restore", f"--backup-target=file://{copy}", "--data-dir", member.data)
        for member in members:
            member.launch()
        for member in members:
            member.wait()
        behind.get(MAPS + "/late")

    def test_a_survivor_that_is_behind_is_not_forced(self) -> None:
        behind, current, third = start_cluster([Member(self, *self.flags, name=name) for name in "abc"])
        behind.process.stop()
        until(lambda: current.status(MAPS, "POST", named("late")) in (201, 409), "a leader")
        archive(current.endpoint, self.target)
        # Nothing is flushed, so only the logs have the last writes.
        for member in (current, third):
            member.process.child.send_signal(signal.SIGKILL)
            member.process.child.wait()

        self.assertIn("newer writes", self.refusal(behind, "--force-new-cluster"))
        self.assertFalse((behind.data / "forced").exists())

        # An empty member waits for its peers, and joins them when they return.
        shutil.rmtree(behind.data)
        behind.launch()
        behind.process.wait_until(lambda: "keelsonctl backup restore" in behind.process.log.read_text())
        current.launch()
        third.launch()
        for member in (current, third, behind):
            member.wait()
        behind.get(MAPS + "/late")

        archive(current.endpoint, self.target)
        behind.process.stop()
        third.process.stop()
        current.process.kill()
        current.start("--force-new-cluster").get(MAPS + "/late")


class FullDisk(Backups):
    def test_old_backups_go_and_no_write(self) -> None:
        mount = self.folder / "disk"
        mount.mkdir()
        script = 'mount -t tmpfs -o size=400m keelson-test "$0" && echo mounted && exec sleep 600'
        holder = self.start("unshare", "--mount", "--propagation", "private", "sh", "-c", script, mount)
        holder.wait_until(lambda: "mounted" in holder.log.read_text())
        disk = Path(f"/proc/{holder.child.pid}/root{mount}")
        folder = disk / "m/local-archive"

        member = Member(self, QUICK, f"--data-dir={mount}/m")
        member.wrapper = ["nsenter", f"--target={holder.child.pid}", "--mount"]
        member.kubeconfig = disk / "m/kube/admin.kubeconfig"
        member.start()
        first = archive(member.endpoint, folder)

        def size() -> int:
            return int(float(re.findall(r"\nkeelson_local_archive_bytes (\S+)", member.etcd("/metrics").content)[0]))

        # More changes than its share can hold.
        for _ in range(120):
            self.control(member.endpoint, "compaction", str(put(member.endpoint, "large", os.urandom(500_000))))
            self.assertLessEqual(size(), 40 << 20)
        last = archive(member.endpoint, folder)
        self.assertGreater(ranges(folder)[0][0], first)
        self.assertLess(ranges(folder)[0][0], last)

        free = shutil.disk_usage(disk).free
        with (disk / "other").open("wb") as other:
            os.posix_fallocate(other.fileno(), 0, free)
        until(lambda: self.has_problem(member, "local_archive_stopped"), "the archive to yield")
        self.assertEqual(ranges(folder), [])
        member.create(MAPS, named("written"))
        self.assertEqual(member.etcd("/readyz").status, 200)

        (disk / "other").unlink()
        archive(member.endpoint, folder)
        until(lambda: not self.has_problem(member, "local_archive_stopped"), "the archive to resume")
        member.restart()
        member.get(MAPS + "/written")


if __name__ == "__main__":
    unittest.main()
