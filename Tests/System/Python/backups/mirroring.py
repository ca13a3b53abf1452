"""Runs `keelson mirror` and the history commands against a real etcd."""

import base64
import json
import re
import shutil
import signal
import time
import unittest

from harness import PEERS, PORTS, Word, must_run, run, until
from http_client import request
from mirror_case import KEELSON, KEELSONCTL, MirrorCase, read, read_copy, stamp

MAP_KEYS = "/registry/configmaps/default/"
STATE_KEY = "/keelson/kubernetes/mirror/state"
INCOMPLETE = "keelson-mirror 1 0 0 behind 0_0_-_-_0 source"
UNKNOWN = "that state is not known: the mirror did not see its source"


class EtcdCase(MirrorCase):
    def setUp(self) -> None:
        super().setUp()
        self.source_url = f"http://127.0.0.1:{next(PORTS)}"
        self.member_url = f"http://127.0.0.1:{next(PORTS)}"
        self.source = f"--endpoints={self.source_url}"
        self.login: list[str] = []
        self.start_source()
        self.control("put", "/registry/namespaces/default", json.dumps({
            "apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default", "uid": "1"}, "status": {"phase": "Active"}}))

    def start_source(self) -> None:
        self.etcd, _ = self.start_etcd(
            PEERS / "bin/etcd", f"--data-dir={self.folder}/source", "--bcrypt-cost=4", "--max-txn-ops=5000", "--unsafe-no-fsync=false",
            url=self.source_url)

    def kill_source(self) -> None:
        # A single etcd before 3.5.5 acknowledges a write before its WAL has it. A linearizable read waits for the WAL.
        read(self.source, *self.login)
        self.etcd.kill()

    def start_member(self, *flags: str) -> None:
        """Starts an ordinary member in the mirror's data directory."""
        self.member, _ = self.start_etcd(KEELSON, f"--data-dir={self.folder}/copy", *flags, url=self.member_url)
        self.copy = f"--endpoints={self.member_url}"

    def start_copy(self, *flags: str) -> None:
        self.start_member(self.target, "--allow-unencrypted-backups", "--backup-upload-interval=200ms", *flags)

    def mirror_is_refused(self, message: str, *flags: str) -> None:
        """Runs a second mirror, with a backup target of its own."""
        target = self.folder / f"target-{time.monotonic_ns()}"
        target.mkdir()
        own = [f"--backup-target=file://{target}", f"--listen-metrics-urls=http://127.0.0.1:{next(PORTS)}"]
        self.refused(message, *self.mirror_command(*own, *flags))

    def control(self, *words: Word) -> str:
        return must_run(KEELSONCTL, self.source, *self.login, *words)

    def put(self, name: str, value: str = "1") -> None:
        self.control("put", MAP_KEYS + name, json.dumps({
            "apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": "default", "uid": name},
            "data": {"v": value}}))

    def compact(self) -> None:
        self.control("compaction", str(read(self.source, *self.login)[0]))

    def add_reader(self, prefix: str) -> str:
        """Enables authentication, and returns the flag of a user who can only read a prefix."""
        for name in ("root", "reader"):
            self.control("user", "add", f"{name}:word")
            self.control("role", "add", name)
            self.control("user", "grant-role", name, name)
        self.control("role", "grant-permission", "reader", "read", prefix, "--prefix")
        self.control("auth", "enable")
        self.login = ["--user=root:word"]
        return "--user=reader:word"

    def assert_equal_again(self) -> str:
        moment = self.archived()
        self.assertEqual(read_copy(self.copy), read(self.source, *self.login)[1])
        return moment

    def lag(self) -> float:
        page = request(self.metrics, "GET", "/metrics")[1]
        return float(re.findall(r"\nkeelson_mirror_lag_seconds (\S+)", page)[0])

    def assert_unknown(self, moment: str) -> None:
        for where in (self.copy, self.target):
            self.refused(UNKNOWN, KEELSONCTL, "kube", "get", "cm", where, "--at", moment)
        self.refused(UNKNOWN, KEELSON, "open", self.target, "--at", moment, "--", "true")
        self.refused(UNKNOWN, KEELSONCTL, "backup", "export", self.target, "--at", moment, self.folder / "never.db")
        self.assertEqual([part for part in self.listing()["ranges"] if part["fromTime"] <= moment <= part["toTime"]], [])


class Basics(EtcdCase):
    def test_kill_and_compaction(self) -> None:
        reader = self.add_reader("").replace("--user", "--source-user")
        lease = self.control("lease", "grant", "3600").split()[1]
        self.control("put", "leased", "x", f"--lease={lease}")
        self.put("lost")
        self.start_mirror(reader)
        first = self.assert_equal_again()
        first_state = read_copy(self.copy)

        self.mirror.kill()
        self.put("late")
        down = stamp(time.time())
        self.control("del", MAP_KEYS + "late")
        self.start_mirror(reader)
        self.assert_equal_again()
        self.assertNotIn("comparing", self.mirror.log.read_text())
        self.assert_unknown(down)
        for where in (self.copy, self.target):
            history = run(KEELSONCTL, "kube", "history", "cm/late", "-o", "table", where)
            self.assertRegex(history.stdout, r"created +<unknown> +\d+ +<unknown>\n.*deleted +<unknown> +0 +<unknown>\n")
            self.assertIn("the mirror did not see its source from", history.stderr)
        self.assertRegex(must_run(KEELSONCTL, self.copy, "kube", "history", "--since=1h"), r"\n\S+ +<unknown> .*deleted.*late +<unknown>")
        self.assertIn("1 object would be", self.control("kube", "recover", "cm/late", self.target, "--dry-run"))
        self.refused(f"--endpoints {self.source_url} .*--backup-target", KEELSONCTL, self.copy, "kube", "recover", "cm/late", "--yes")

        self.mirror.kill()
        self.put("lost", "2")
        self.control("del", MAP_KEYS + "lost")
        self.compact()
        self.start_mirror(reader)
        self.assert_equal_again()
        self.refused("the mirror has missed changes", KEELSONCTL, self.copy, "kube", "history", "--since=1h")
        recover = ["kube", "recover", "cm/lost", self.target, "--dry-run"]
        error = self.refused("a later version may be lost", KEELSONCTL, self.source, *self.login, *recover)
        last = int(re.findall(r"--revision (\d+)", error)[0])
        self.assertIn("1 object would be", self.control(*recover, f"--revision={last}"))
        for where in (self.copy, self.target):
            self.refused(UNKNOWN, KEELSONCTL, "kube", "get", "cm", where, f"--revision={last + 1}")
        snapshot = self.folder / "copy.db"
        must_run(KEELSONCTL, self.copy, "snapshot", "save", snapshot)
        preview = run(KEELSONCTL, self.source, *self.login, "kube", "recover", "cm/lost", "--snapshot", snapshot, "--dry-run")
        self.assertRegex(preview.stderr, "warning: .*changes may be lost")

        restored = self.folder / "restored"
        must_run(KEELSONCTL, "backup", "restore", self.target, "--at", first, "--data-dir", restored)
        member, url = self.start_etcd(KEELSON, f"--data-dir={restored}")
        for store in (self.exported("--at", first)[1], f"--endpoints={url}"):
            self.assertEqual(read(store)[1], first_state)
            self.assertIn("TTL(3600s)", must_run(KEELSONCTL, store, "lease", "timetolive", lease))

        member.stop()
        self.mirror_is_refused("is not a mirror's copy", reader, f"--data-dir={restored}")
        self.mirror_is_refused("the source is a mirror's copy", f"--source-endpoints={self.copy_url}", f"--data-dir={self.folder}/second")
        self.mirror.stop()
        self.start_copy("--allow-unauthenticated-etcd", f"--listen-kube-urls=https://127.0.0.1:{next(PORTS)}")
        self.member.wait_until(lambda: "the store is a mirror's copy" in self.member.log.read_text())
        self.assertEqual(read_copy(self.copy), read(self.source, *self.login)[1])

        for mark in self.folder.glob("target/*/marks/unseen_*"):
            mark.unlink(missing_ok=True)
        self.refused(UNKNOWN, KEELSONCTL, "kube", "get", "cm", self.target, f"--revision={last + 1}")


class Faults(EtcdCase):
    def setUp(self) -> None:
        super().setUp()
        self.start_mirror()
        self.archived()

    def test_kills_and_restores(self) -> None:
        self.mirror.kill()
        self.put("a")
        self.control("snapshot", "save", self.folder / "old.db")
        self.start_mirror()
        self.assert_equal_again()
        self.kill_source()
        self.start_source()
        self.put("b")
        self.assert_equal_again()
        self.assertNotIn("comparing", self.mirror.log.read_text())

        # The source first overtakes the mirror's position with another history, and then stays behind it.
        for names, reason in (("cde", "the copy differs"), ("", "has gone back")):
            self.mirror.child.send_signal(signal.SIGSTOP)
            self.kill_source()
            shutil.rmtree(self.folder / "source")
            must_run(PEERS / "bin/etcdutl", "snapshot", "restore", self.folder / "old.db", "--data-dir", self.folder / "source")
            self.start_source()
            for name in names:
                self.put(name)
            self.mirror.child.send_signal(signal.SIGCONT)
            self.assert_equal_again()
            self.assertIn(reason, self.mirror.log.read_text())

    def test_stalled_source(self) -> None:
        lease = self.control("lease", "grant", "3600").split()[1]
        self.control("put", "leased", "x", f"--lease={lease}")
        self.archived()
        self.etcd.child.send_signal(signal.SIGSTOP)
        until(lambda: self.lag() > 6 and self.listing()["unseen"][-1]["toTime"] is None, "the lag", interval=0.5)
        self.assertIn("TTL(3000003600s)", must_run(KEELSONCTL, self.copy, "lease", "timetolive", lease))

        # A later full backup does not make the time before it known.
        stalled = stamp(time.time())
        must_run(KEELSONCTL, self.copy, "backup", "create", "--allow-unencrypted-backups", self.target)
        self.assert_unknown(stalled)
        self.assertIn("did not see its source after", run(KEELSONCTL, "kube", "get", "cm", self.target).stderr)
        self.etcd.child.send_signal(signal.SIGCONT)
        self.control("lease", "revoke", lease)
        until(lambda: "found 0 leases" in must_run(KEELSONCTL, self.copy, "lease", "list"), "the end of the lease", interval=0.5)
        self.assert_equal_again()
        self.assert_unknown(stalled)
        until(lambda: self.lag() < 5, "the end of the lag")

    def test_lease_granted_again(self) -> None:
        def grant(ttl: int) -> None:
            self.assertEqual(request(self.source_url, "POST", "/v3/lease/grant", {"ID": 7, "TTL": ttl}).status, 200)
            self.control("put", "leased", "x", "--lease=7")

        grant(100)
        self.await_seen(time.time())
        for ttl, case in ((200, "lag"), (300, "restart"), (400, "comparison")):
            with self.subTest(case):
                if case == "lag":
                    self.mirror.child.send_signal(signal.SIGSTOP)
                else:
                    self.mirror.kill()
                self.control("lease", "revoke", "7")
                grant(ttl)
                if case == "comparison":
                    self.compact()
                if case == "lag":
                    self.mirror.child.send_signal(signal.SIGCONT)
                else:
                    self.start_mirror()
                store = self.exported("--at", self.assert_equal_again())[1]
                if case == "restart":
                    self.assertNotIn("comparing", self.mirror.log.read_text())
                self.assertIn(f"TTL({ttl}s)", must_run(KEELSONCTL, store, "lease", "timetolive", "7"))

    def test_large_revisions(self) -> None:
        def put_at_once(count: int, size: int) -> None:
            value = base64.b64encode(b"v" * size).decode()
            puts = [{"requestPut": {"key": base64.b64encode(b"many/%d" % n).decode(), "value": value}} for n in range(count)]
            self.assertEqual(request(self.source_url, "POST", "/v3/kv/txn", {"success": puts}).status, 200)

        put_at_once(3_000, 1)
        self.assert_equal_again()
        found = json.loads(must_run(KEELSONCTL, self.copy, "get", "many/", "--prefix", "-w", "json"))
        self.assertEqual(len({pair["mod_revision"] for pair in found["kvs"]}), 1)
        self.control("del", "many/", "--prefix")
        self.assert_equal_again()
        self.assertEqual(self.mirror.log.read_text().count("comparing"), 1)
        put_at_once(2, 600_000)
        self.assert_equal_again()


class Copy(EtcdCase):
    def follow(self) -> str:
        """Mirrors a source with a leased key, replaces the mirror by an ordinary member, and returns the lease."""
        lease = self.control("lease", "grant", "3600").split()[1]
        self.control("put", "leased", "x", f"--lease={lease}")
        self.start_mirror()
        self.await_seen(time.time())
        self.mirror.kill()
        self.start_copy("--bcrypt-cost=4")
        return lease

    def transact(self, values: dict[str, str]) -> int:
        puts = [{"requestPut": {"key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(value.encode()).decode()}}
                for key, value in values.items()]
        return request(self.member_url, "POST", "/v3/kv/txn", {"success": puts}).status

    def test_other_clients_cannot_write(self) -> None:
        lease = self.follow()
        for words in (["put", "a", "b"], ["del", "", "--prefix"], ["lease", "revoke", lease]):
            self.refused("write to its source", KEELSONCTL, self.copy, *words)
        self.assertNotEqual(self.transact({"a": "b"}), 200)
        self.assertEqual(read_copy(self.copy), read(self.source)[1])

    def test_snapshot(self) -> None:
        lease = self.follow()
        snapshot = self.folder / "copy.db"
        must_run(KEELSONCTL, self.copy, "snapshot", "save", snapshot)
        with self.subTest("a revision of the first comparison"):
            self.refused(UNKNOWN, KEELSONCTL, "kube", "get", "ns", "--snapshot", snapshot, "--revision=2")
            self.refused(UNKNOWN, KEELSONCTL, self.source, "kube", "recover", "ns/default", "--snapshot", snapshot, "--revision=3")
        restored = f"--data-dir={self.folder}/restored"
        must_run(KEELSONCTL, "snapshot", "restore", snapshot, restored)
        store = "--endpoints=" + self.start_etcd(KEELSON, restored)[1]
        self.assertIn("TTL(3600s)", must_run(KEELSONCTL, store, "lease", "timetolive", lease))
        advice = self.refused("restored from a snapshot", KEELSONCTL, store, "put", "a", "b")
        must_run(KEELSONCTL, store, *advice.split("`")[1].split())
        self.assertEqual(read(store)[1], read(self.source)[1])
        must_run(KEELSONCTL, store, "put", "a", "b")

    def test_source_that_was_never_reached(self) -> None:
        self.kill_source()
        self.start_mirror()
        until(lambda: self.lag() > 0 and any(self.folder.glob("target/*/marks/unseen_*")), "the lag and the mark", interval=0.4)
        self.assertEqual(self.listing()["ranges"], [])
        empty = stamp(time.time())

        self.mirror.kill()
        self.start_source()
        before = read(self.source)
        self.start_mirror()
        self.assert_equal_again()
        self.assertEqual(read(self.source), before, "the mirror has written to its source")
        self.refused(UNKNOWN, KEELSONCTL, "kube", "get", "cm", self.copy, "--at", empty)
        self.refused(f"{UNKNOWN}|is before the first backup", KEELSONCTL, "kube", "get", "cm", self.target, "--at", empty)

    def check_former_copy(self, *, archives_meanwhile: bool) -> None:
        self.start_copy()
        self.source = self.copy
        until(lambda: self.listing()["ranges"], "the first backup", interval=0.4)
        self.assertEqual(self.transact({STATE_KEY: INCOMPLETE}), 200)
        until(lambda: self.listing()["unseen"], "the mark", interval=0.4)
        if not archives_meanwhile:
            self.member.kill()
            self.start_member()
        self.control("del", "--prefix", "/keelson/kubernetes/mirror/")
        if not archives_meanwhile:
            self.member.stop()
            self.start_copy()

        until(lambda: self.listing()["unseen"][-1]["toTime"], "the end of the period", interval=0.4)
        self.put("a")
        until(lambda: "configmap/a" in run(KEELSONCTL, "kube", "get", "cm", "-o", "name", self.target).stdout, "the upload", interval=0.4)

    def test_former_copy_has_backups(self) -> None:
        self.check_former_copy(archives_meanwhile=True)

    def test_former_copy_has_backups_after_a_restart(self) -> None:
        self.check_former_copy(archives_meanwhile=False)

    def test_user_who_cannot_read_the_periods(self) -> None:
        self.follow()
        self.source = self.copy
        reader = self.add_reader("/registry/")
        for words in (["get", "ns", "--revision=2"], ["get", "ns", "--at", stamp(time.time())], ["history", "ns/default"]):
            self.refused("its history needs read access", KEELSONCTL, self.copy, reader, "kube", *words)

    def test_store_in_use_does_not_become_a_copy(self) -> None:
        self.start_copy()
        self.source = self.copy
        self.put("a")
        value = self.control("get", MAP_KEYS + "a", "--print-value-only")
        self.assertEqual(self.transact({MAP_KEYS + "a": value, STATE_KEY: INCOMPLETE}), 200)
        self.put("a", "2")
        self.assertEqual(self.control("kube", "history", "cm/a", "-o", "table").count("system:anonymous"), 3)
        self.control("kube", "get", "cm/a", "--revision=3")
        self.control("backup", "create", "--allow-unencrypted-backups", self.target)
        must_run(KEELSONCTL, "kube", "get", "cm/a", self.target)
        self.member.stop()
        self.mirror_is_refused("is not a mirror's copy")


class OldEtcd(EtcdCase):
    """The tests' etcd is older than 3.5.13, so its progress notifications overtake old events."""

    def test_history(self) -> None:
        self.put("kept")
        for name in "ab":
            self.put(name)
            self.control("del", MAP_KEYS + name)
        self.assertIn("2 objects would be", self.control("kube", "recover", "cm/a", "cm/b", "--dry-run"))
        self.assertIn("2 objects would be", self.control("kube", "recover", "cm", "--all", "--dry-run"))
        self.assertRegex(self.control("kube", "history", "cm/a", "-o", "table"), "created.*\n.*deleted")
        self.refused("has no deletion", KEELSONCTL, self.source, "kube", "recover", "cm/never", "--dry-run")

        self.compact()
        self.control("del", MAP_KEYS + "kept")
        self.assertIn("1 object would be", self.control("kube", "recover", "cm/kept", "--dry-run"))
        reader = self.add_reader("/registry/")
        self.refused(r"the history of etcd 3\.5\.\d+ needs", KEELSONCTL, self.source, reader, "kube", "history", "cm/kept")


if __name__ == "__main__":
    unittest.main()
