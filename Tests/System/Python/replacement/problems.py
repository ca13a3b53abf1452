"""What members report and do while their Kubernetes API does not serve, and while they shut down."""

import base64
import json
import re
import time
import unittest
from pathlib import Path

from harness import MAPS, PROGRAMS, TIMEOUT_SECONDS, Case, Member, must_run, named, start_cluster, until

BOTH_READY = "/readyz?include=kubernetes"


def problems(member: Member) -> list[str]:
    return re.findall(r'keelson_problem{problem="(\w+)"} 1', member.etcd("/metrics").content)


def write_key(path: Path, name: str) -> str:
    """Writes an encryption configuration, and returns the flag that names it."""
    key = {"name": name, "secret": base64.b64encode(name.encode().ljust(32)).decode()}
    path.write_text(json.dumps({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": [{"secretbox": {"keys": [key]}}, {"identity": {}}]}]}))
    return f"--encryption-provider-config={path}"


class Problems(Case):
    def test_probes_page_metrics_and_log_agree(self) -> None:
        keys = self.folder / "keys"
        member = Member(self, write_key(keys, "original"), sockets=True).start()
        self.assertEqual(problems(member), [])
        self.assertIn("[+]kubernetes ok", member.etcd(BOTH_READY + "&verbose").content)
        member.process.stop()
        write_key(keys, "other")
        member.start()

        expected = ["kubernetes_unavailable", "key_mismatch", "controllers_stalled"]
        until(lambda: all(name in member.process.log.read_text() for name in expected), "the log")
        self.assertEqual(problems(member), expected)
        recent = member.etcd("/metrics/recent").content
        self.assertEqual([problem["name"] for problem in recent["problems"]], expected)
        status, checks, _ = member.etcd(BOTH_READY)
        self.assertEqual(status, 503)
        self.assertIn("[-]kubernetes failed", checks)
        for path in ("/livez", "/health", "/readyz"):
            self.assertEqual(member.etcd(path).status, 200, path)

        # Key names are not for clients without credentials.
        self.assertIn("original", member.process.log.read_text())
        self.assertNotIn("original", json.dumps(recent) + checks)

        write_key(keys, "original")
        until(lambda: not problems(member), "the recovery")
        self.assertEqual(member.etcd(BOTH_READY).status, 200)
        self.assertEqual(member.status(MAPS), 200)

    def test_leader_without_keys_hands_over(self) -> None:
        members = start_cluster([Member(self, name=f"m{index}") for index in range(3)])

        # The restart moves the leadership to the others, which then lack the key.
        able, *others = members
        able.restart(write_key(self.folder / "keys", "original"))
        until(lambda: all(member.etcd("/readyz/kubernetes").status == 503 for member in others), "the mismatch")
        until(lambda: "etcd_server_is_leader 1" in able.etcd("/metrics").content, "the transfer", interval=0.5)
        able.create("/api/v1/namespaces", named("shop"))
        until(lambda: able.status("/api/v1/namespaces/shop/serviceaccounts/default") == 200, "the controllers")
        for member in members:
            self.assertEqual(member.etcd("/readyz").status, 200, "the etcd API stays ready")

    def test_member_serves_during_the_shutdown_delay(self) -> None:
        member = Member(self).start("--shutdown-delay-duration=1h")
        member.process.child.terminate()
        until(lambda: "[-]shutdown failed" in member.etcd("/readyz").content, "the probe")
        self.assertIn("[-]shutdown failed", member.call("GET", "/readyz")[1])
        self.assertEqual((member.etcd("/livez").status, member.status("/livez")), (200, 200))
        member.create(MAPS, named("late"))
        must_run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "put", "late", "yes")
        self.assertEqual(member.process.stop(), 1, "a second signal ends the delay")

    def test_open_request_completes_after_the_delay(self) -> None:
        member = Member(self).start("--shutdown-delay-duration=1s")
        body = json.dumps(named("last")).encode()
        connection = member.connect()
        self.addCleanup(connection.close)
        connection.send("POST", MAPS, body[:1], {"Content-Length": str(len(body))})

        start = time.monotonic()
        member.process.child.terminate()
        with self.assertRaises(OSError):
            while time.monotonic() < start + TIMEOUT_SECONDS:
                member.etcd("/livez")
                time.sleep(0.02)
        self.assertGreaterEqual(time.monotonic() - start, 1)
        connection.socket.send(body[1:])
        self.assertEqual(connection.socket.getresponse().status, 201)
        connection.close()
        self.assertEqual(member.process.child.wait(TIMEOUT_SECONDS), 0)


if __name__ == "__main__":
    unittest.main()
