"""What members report and do while their Kubernetes API does not serve, and while they shut down."""

import base64
import http.client
import json
import re
import time
import unittest
from pathlib import Path

from harness import MAPS, PROGRAMS, TIMEOUT_SECONDS, Case, Member, must_run, named, until

BOTH_READY = "/readyz?include=kubernetes"


def page(member: Member, path: str) -> tuple[int, str]:
    connection = http.client.HTTPConnection(member.endpoint.removeprefix("http://"), timeout=TIMEOUT_SECONDS)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def problems(member: Member) -> list[str]:
    return re.findall(r'keelson_problem{problem="(\w+)"} 1', page(member, "/metrics")[1])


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
        member = Member(self, write_key(keys, "original")).start()
        self.assertEqual(problems(member), [])
        self.assertIn("[+]kubernetes ok", page(member, BOTH_READY + "&verbose")[1])
        member.process.stop()
        write_key(keys, "other")
        member.start()

        expected = ["kubernetes_unavailable", "key_mismatch", "controllers_stalled"]
        until(lambda: all(name in member.process.log.read_text() for name in expected), "the log")
        self.assertEqual(problems(member), expected)
        recent = page(member, "/metrics/recent")[1]
        self.assertEqual([problem["name"] for problem in json.loads(recent)["problems"]], expected)
        status, checks = page(member, BOTH_READY)
        self.assertEqual(status, 503)
        self.assertIn("[-]kubernetes failed", checks)
        for path in ("/livez", "/health", "/readyz"):
            self.assertEqual(page(member, path)[0], 200, path)

        # Key names are not for clients without credentials.
        self.assertIn("original", member.process.log.read_text())
        self.assertNotIn("original", recent + checks)

        write_key(keys, "original")
        until(lambda: not problems(member), "the recovery")
        self.assertEqual(page(member, BOTH_READY)[0], 200)
        self.assertEqual(member.status(MAPS), 200)

    def test_leader_without_keys_hands_over(self) -> None:
        members = [Member(self, name=f"m{index}") for index in range(3)]
        cluster = ",".join(f"m{index}={member.peer}" for index, member in enumerate(members))
        for member in members:
            member.launch(f"--initial-cluster={cluster}")
        for member in members:
            member.wait()

        # The restart moves the leadership to the others, which then lack the key.
        able, *others = members
        able.restart(write_key(self.folder / "keys", "original"))
        until(lambda: all(page(member, "/readyz/kubernetes")[0] == 503 for member in others), "the mismatch")
        until(lambda: "etcd_server_is_leader 1" in page(able, "/metrics")[1], "the transfer", interval=0.5)
        able.create("/api/v1/namespaces", named("shop"))
        until(lambda: able.status("/api/v1/namespaces/shop/serviceaccounts/default") == 200, "the controllers")
        for member in members:
            self.assertEqual(page(member, "/readyz")[0], 200, "the etcd API stays ready")

    def test_member_serves_during_the_shutdown_delay(self) -> None:
        member = Member(self).start("--shutdown-delay-duration=1h")
        member.process.child.terminate()
        until(lambda: "[-]shutdown failed" in page(member, "/readyz")[1], "the probe")
        self.assertIn("[-]shutdown failed", member.call("GET", "/readyz")[1])
        self.assertEqual((page(member, "/livez")[0], member.status("/livez")), (200, 200))
        member.create(MAPS, named("late"))
        must_run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "put", "late", "yes")
        self.assertEqual(member.process.stop(), 1, "a second signal ends the delay")

    def test_open_request_completes_after_the_delay(self) -> None:
        member = Member(self).start("--shutdown-delay-duration=1s")
        body = json.dumps(named("last")).encode()
        connection = http.client.HTTPSConnection(member.host, member.port, context=member.tls, timeout=TIMEOUT_SECONDS)
        self.addCleanup(connection.close)
        headers = {"Authorization": f"Bearer {member.token}", "Content-Type": "application/json", "Content-Length": str(len(body))}
        connection.request("POST", MAPS, body[:1], headers)

        start = time.monotonic()
        member.process.child.terminate()
        with self.assertRaises(OSError):
            while time.monotonic() < start + TIMEOUT_SECONDS:
                page(member, "/livez")
                time.sleep(0.02)
        self.assertGreaterEqual(time.monotonic() - start, 1)
        connection.send(body[1:])
        self.assertEqual(connection.getresponse().status, 201)
        connection.close()
        self.assertEqual(member.process.child.wait(TIMEOUT_SECONDS), 0)


if __name__ == "__main__":
    unittest.main()
