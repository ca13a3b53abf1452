"""The feed of revisions that `keelson mirror`, `migrate-from` and `make-mirror` share, against a real etcd."""

import base64
import json
import re
import signal
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness import PEERS, PORTS, Pair, Process, must_run, run, until
from http_client import request
from mirror_case import ETCDCTL, KEELSON, KEELSONCTL, MirrorCase, State, read


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def migrated(url: str) -> State:
    """Returns a destination's keys, without those with which the commands keep their state."""
    return {key: value for key, value in read(f"--endpoints={url}")[1].items() if not key.startswith(b"/keelson/")}


def metric(url: str, name: str) -> float:
    return sum(map(float, re.findall(rf"(?m)^{re.escape(name)}\S* (\S+)", request(url, "GET", "/metrics").content)))


class Feed(MirrorCase):
    def start_source(self, *source_flags: str) -> None:
        self.etcd, self.source_url = self.start_etcd(PEERS / "bin/etcd", *source_flags)
        self.source = f"--endpoints={self.source_url}"

    def start_mirror(self, *flags: str) -> None:
        super().start_mirror(*flags)
        self.await_seen(time.time())

    def transact(self, *operations: dict[str, Any]) -> None:
        self.assertEqual(request(self.source_url, "POST", "/v3/kv/txn", {"success": operations}).status, 200)

    def put(self, values: dict[str, str]) -> None:
        self.transact(*({"requestPut": {"key": encoded(key), "value": encoded(value)}} for key, value in values.items()))

    def changes(self, store: str, count: int) -> list[tuple[int, str]]:
        """Returns the revisions and values of the first changes of the key `counted`."""
        watch = self.start(ETCDCTL, store, "watch", "counted", "--rev=1", "-w", "json")
        found: list[tuple[int, str]] = []

        def has_all() -> bool:
            responses = map(json.loads, watch.log.read_text().split("\n")[:-1])
            found[:] = [(event["kv"]["mod_revision"], event["kv"]["value"]) for response in responses for event in response["Events"]]
            return len(found) >= count

        watch.wait_until(has_all, interval=0.5)
        watch.kill()
        return found

    def test_backlog(self) -> None:
        count = 7_500
        self.start_source()
        self.start_mirror()
        self.mirror.kill()
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda number: self.put({"counted": str(number)}), range(count)))
        watches = metric(self.source_url, 'grpc_server_started_total{grpc_method="Watch"')
        self.start_mirror()

        self.assertNotIn("comparing", self.mirror.log.read_text())
        self.assertLess(metric(self.metrics, "etcd_disk_wal_fsync_duration_seconds_count"), count / 4)
        self.assertGreaterEqual(metric(self.source_url, 'grpc_server_started_total{grpc_method="Watch"') - watches, count // 1_000)
        copied = self.changes(self.copy, count)
        self.assertEqual([value for _, value in copied], [value for _, value in self.changes(self.source, count)])
        self.assertEqual(len({revision for revision, _ in copied}), count)

    def test_large_values_after_small_ones(self) -> None:
        self.start_source()
        # The second pair of prefixes gives no hint that the sizes change.
        for small, large, is_dropped in (("/registry/events/", "/registry/secrets/", False), ("a/", "b/", True)):
            for start in range(0, 400, 100):
                self.put({f"{small}{number:03}": "e" for number in range(start, start + 100)})
            for number in range(40):
                self.put({f"{large}{number}": "s" * 500_000})
            sent = metric(self.source_url, "etcd_network_client_grpc_sent_bytes_total")
            _, url = self.start_etcd(KEELSON)
            migration = self.start(KEELSONCTL, f"--endpoints={url}", "--command-timeout=60s", "migrate-from", self.source_url)
            migration.wait_until(lambda migration=migration: "copied 440 keys" in migration.log.read_text(), interval=0.2)
            migration.kill()

            # A response that is too large is sent once more, in parts.
            sent = metric(self.source_url, "etcd_network_client_grpc_sent_bytes_total") - sent
            self.assertEqual(sent > 30e6, is_dropped, sent)
            self.assertTrue(migrated(url) == read(self.source)[1])
            must_run(KEELSONCTL, self.source, "del", "", "--prefix")

    def test_outdated_token(self) -> None:
        key = self.folder / "token.key"
        must_run("openssl", "ecparam", "-name", "prime256v1", "-genkey", "-noout", "-out", key)
        self.start_source("--bcrypt-cost=4", f"--auth-token=jwt,priv-key={key},sign-method=ES256")
        for words in ("user add root:word", "role add root", "user grant-role root root", "auth enable"):
            must_run(KEELSONCTL, self.source, *words.split())
        self.start_mirror("--source-user=root:word")
        must_run(KEELSONCTL, self.source, "--user=root:word", "role", "add", "other")
        self.await_seen(time.time())
        self.assertNotIn("interrupted", self.mirror.log.read_text())

    def test_make_mirror_through_a_proxy_that_hides_revisions(self) -> None:
        self.start_source()
        proxy = f"127.0.0.1:{next(PORTS)}"
        self.start(PEERS / "bin/etcd", "grpc-proxy", "start", self.source.replace("http://", ""), f"--listen-addr={proxy}",
                   "--namespace=own/", f"--data-dir={self.folder}/proxy")
        self.put({"own/first": "1"})
        _, url = self.start_etcd(KEELSON)
        mirror = self.start(KEELSONCTL, f"--endpoints={proxy}", "--command-timeout=60s", "make-mirror", url)
        mirror.wait_until(lambda: b"first" in migrated(url), interval=0.2)
        self.put({"other": "1"})
        self.put({"own/last": "1"})
        mirror.wait_until(lambda: b"last" in migrated(url), interval=0.2)

    def test_key_that_changes_twice_in_a_revision(self) -> None:
        self.start_source()
        others = [self.start_etcd(KEELSON)[1] for _ in range(2)]
        self.put({"first": "1"})
        self.start_mirror()
        self.start(KEELSONCTL, self.source, "make-mirror", others[0])
        self.start(KEELSONCTL, f"--endpoints={others[1]}", "migrate-from", self.source_url)
        for url in others:
            until(lambda url=url: b"first" in migrated(url), "the first copy", interval=0.2)

        # etcd does not notice that a range without an end has the key.
        self.transact(
            {"requestPut": {"key": encoded("twice"), "value": encoded("1")}},
            {"requestDeleteRange": {"key": encoded("t"), "rangeEnd": encoded("\0")}})
        self.put({"last": "1"})
        for url in [self.copy_url, *others]:
            until(lambda url=url: migrated(url).keys() == {b"first", b"last"}, "the changes", interval=0.2)
        self.assertEqual(self.mirror.log.read_text().count("comparing"), 1)


class OneProcess(MirrorCase):
    def setUp(self) -> None:
        super().setUp()
        self.ca = Pair(self.folder / "ca")
        self.client = Pair(self.folder / "client", self.ca, "clientAuth")
        self.plain = f"http://127.0.0.1:{next(PORTS)}"
        self.secure = f"https://127.0.0.1:{next(PORTS)}"
        self.source = f"--endpoints={self.plain}"

    def start_source(self) -> Process:
        server = Pair(self.folder / "server", self.ca, "serverAuth,clientAuth")
        return self.start_etcd(
            PEERS / "bin/etcd", f"--listen-client-urls={self.plain},{self.secure}", "--client-cert-auth", "--unsafe-no-fsync=false",
            f"--trusted-ca-file={self.ca.certificate}", f"--cert-file={server.certificate}", f"--key-file={server.key}", url=self.plain)[0]

    def start_with_tls(self, **environment: str) -> None:
        self.mirror = self.start(
            KEELSON, "mirror", "--source-endpoints", self.secure, f"--source-cacert={self.ca.certificate}",
            f"--source-cert={self.client.certificate}", f"--data-dir={self.folder}/copy", f"--listen-metrics-urls={self.metrics}",
            "--backup-upload-interval=200ms", "--allow-unencrypted-backups",
            environment={"KEELSON_SOURCE_KEY": str(self.client.key), "KEELSON_BACKUP_TARGET": self.target_url} | environment)
        self.mirror.wait_until(lambda: request(self.metrics, "GET", "/readyz").status == 200)

    def is_ready(self) -> bool:
        return request(self.metrics, "GET", "/readyz?include=mirror").status == 200

    def test_from_a_source_that_is_down_to_renewed_certificates(self) -> None:
        # Neither an image's settings nor those of an etcd may expose the copy, or move it.
        exposed = f"http://127.0.0.1:{next(PORTS)}"
        self.start_with_tls(KEELSON_LISTEN_CLIENT_URLS=exposed, KEELSON_LISTEN_KUBE_URLS="https://127.0.0.1:1", ETCD_WAL_DIR="/proc/none")
        self.mirror.wait_until(lambda: "interrupted" in self.mirror.log.read_text())
        self.assertRaises(OSError, request, exposed, "GET", "/health")
        self.assertEqual((self.folder / "copy/copy.sock").stat().st_mode & 0o077, 0)
        self.assertFalse(self.is_ready())
        self.assertGreater(metric(self.metrics, "keelson_mirror_lag_seconds"), 0)

        self.mirror.child.send_signal(signal.SIGSTOP)
        etcd = self.start_source()
        must_run(KEELSONCTL, self.source, "put", "a", "1")
        self.mirror.child.send_signal(signal.SIGCONT)
        self.mirror.wait_until(lambda: self.is_ready() and "a restore drill passed" in self.mirror.log.read_text(), interval=0.2)
        [drill] = [line for line in self.mirror.log.read_text().splitlines() if "a restore drill" in line]
        self.assertGreater(int(re.findall(r"keys\W+(\d+)", drill)[0]), 1)

        etcd.stop()
        self.ca = Pair(self.folder / "ca")
        self.client = Pair(self.folder / "client", self.ca, "clientAuth")
        self.start_source()
        must_run(KEELSONCTL, self.source, "put", "b", "2")
        self.await_seen(time.time())
        self.assertEqual(self.mirror.stop(), 0)

        self.start_with_tls()
        self.assertEqual(read(self.exported("--at", self.archived())[1])[1], read(self.source)[1])
        self.assertNotIn("comparing", self.mirror.log.read_text())

    def test_target_that_cannot_be_written(self) -> None:
        self.start_source()
        self.start_with_tls(KEELSON_BACKUP_TARGET=f"file://{self.folder}/absent")
        self.mirror.wait_until(lambda: "has not written a backup" in request(self.metrics, "GET", "/readyz?include=mirror").content)
        (self.folder / "absent").mkdir()
        self.mirror.wait_until(self.is_ready, interval=0.2)

    def test_settings_of_the_separate_mirror(self) -> None:
        done = run(KEELSON, "mirror", environment={"KEELSON_SOURCE_ENDPOINTS": self.secure, "KEELSONCTL_ENDPOINTS": self.plain})
        self.assertIn(f"KEELSONCTL_ENDPOINTS is {self.plain}", done.stderr)

    def test_slips(self) -> None:
        source, target = f"--source-endpoints={self.secure}", f"--backup-target={self.target_url}"
        for advice, words in {
            "--source-endpoints is required": [target], "--backup-target is required": [source],
            "did you mean --source-endpoints": [f"--endpoints={self.secure}", target], "name the etcd with": [self.secure, target],
            "no flag --listen-client-urls": [source, target, "--listen-client-urls=http://127.0.0.1:1"],
            "--data-dir must be a short path": [source, target, "--data-dir=a,b"],
            "need each other": [source, target, "--source-cert=client.crt"],
        }.items():
            done = run(KEELSON, "mirror", f"--data-dir={self.folder}/copy", *words)
            self.assertIn(advice, done.stderr)
            self.assertEqual(done.returncode, 2)
        absent = self.folder / "absent"
        for files in [f"--source-cacert={absent}"], [f"--source-cert={absent}", f"--source-key={self.client.key}"]:
            self.refused(
                "absent", KEELSON, "mirror", source, target, *files, f"--data-dir={self.folder}/copy",
                f"--listen-metrics-urls={self.metrics}", "--allow-unencrypted-backups")


if __name__ == "__main__":
    unittest.main()
