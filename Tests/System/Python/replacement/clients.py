"""Requests of client libraries and tools that kubectl does not make."""

import base64
import json
import ssl
import unittest
from typing import Any

import websocket
from harness import CRDS, MAPS, PEERS, RBAC, TIMEOUT_SECONDS, Case, Client, Member, must_run, named, run, until

API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"


class WebSockets(Case):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member(self, "--kube-controllers=garbagecollector").start()

    def connect(self, query: str = "", **options: Any) -> websocket.WebSocket:
        options.setdefault("header", {"Authorization": f"Bearer {self.member.token}"})
        socket = websocket.create_connection(
            f"wss://127.0.0.1:{self.member.port}{MAPS}?watch=true{query}", timeout=TIMEOUT_SECONDS,
            sslopt={"cert_reqs": ssl.CERT_NONE}, **options)
        self.addCleanup(socket.shutdown)
        return socket

    def test_events(self) -> None:
        sizes = {"a": 0, "b": 1_000, "c": 200_000}
        for name, size in sizes.items():
            self.member.create(MAPS, named(name, data={"text": "\n" * size}))
        text = self.connect("&pretty=true")
        binary = self.connect(header={"Authorization": f"Bearer {self.member.token}", "Accept": "application/vnd.kubernetes.protobuf"})
        for name, size in sizes.items():
            event = json.loads(text.recv())
            self.assertEqual((event["type"], event["object"]["metadata"]["name"]), ("ADDED", name))
            self.assertEqual(len(event["object"]["data"]["text"]), size)
            opcode, message = binary.recv_data()
            self.assertEqual((opcode, message[:7]), (websocket.ABNF.OPCODE_BINARY, b"\n\x05ADDED"))
        text.send("ignored" * 50_000)
        text.ping("still there")
        self.assertEqual(text.recv_data(control_frame=True), (websocket.ABNF.OPCODE_PONG, b"still there"))
        self.member.must("DELETE", f"{MAPS}/a")
        self.assertEqual(json.loads(text.recv())["type"], "DELETED")

    def test_ends(self) -> None:
        def watches() -> int:
            lines = self.member.get("/metrics").splitlines()
            return sum(int(line.split()[-1]) for line in lines if line.startswith("etcd_debugging_mvcc_watcher_total"))

        closed = (websocket.ABNF.OPCODE_CLOSE, b"\x03\xe8")
        self.assertEqual(self.connect("&timeoutSeconds=1").recv_data(), closed)
        self.member.create(MAPS, named("a"))
        sockets = [self.connect() for _ in range(3)]
        for socket in sockets:
            socket.recv()
        self.member.create(MAPS, named("b"))
        for socket in sockets:
            socket.recv()
        count = watches()
        sockets[0].send_close()
        frame = sockets[0].recv_frame()
        self.assertEqual((frame.opcode, frame.data), closed)
        sockets[1].shutdown()
        until(lambda: watches() <= count - 2, "the watches to end")
        self.member.process.child.terminate()
        self.assertEqual(sockets[2].recv_frame().opcode, websocket.ABNF.OPCODE_CLOSE)

    def test_invalid_frames(self) -> None:
        mask = bytes(4)
        # Unmasked, with a reserved bit, with a reserved opcode, a fragmented ping, and too long.
        for frame, code in [(b"\x81\x00", 1002), (b"\xc1\x80" + mask, 1002), (b"\x83\x80" + mask, 1002), (b"\x09\x80" + mask, 1002),
                            (b"\x82\xff" + (1 << 30).to_bytes(8), 1009)]:
            socket = self.connect("&labelSelector=none")
            socket.sock.sendall(frame)
            closing = socket.recv_frame()
            self.assertEqual((closing.opcode, closing.data), (websocket.ABNF.OPCODE_CLOSE, code.to_bytes(2)))

    def test_token_in_subprotocol(self) -> None:
        def protocols(token: str) -> list[str]:
            encoded = base64.urlsafe_b64encode(token.encode()).decode().rstrip("=")
            return [f"base64url.bearer.authorization.k8s.io.{encoded}", "base64.binary.k8s.io"]

        self.assertEqual(self.connect(header={}, subprotocols=protocols(self.member.token)).subprotocol, "base64.binary.k8s.io")
        for offered, status in [(protocols("wrong"), 401), (["base64.binary.k8s.io"], 403)]:
            with self.assertRaises(websocket.WebSocketBadStatusException) as raised:
                self.connect(header={}, subprotocols=offered)
            self.assertEqual(raised.exception.status_code, status)


class Requests(Case):
    def test_unusual_forms(self) -> None:
        member = Member(self).start()
        copy = {"metadata": {"name": "copy", "resourceVersion": "7"}}
        self.assertEqual([member.status(MAPS + query, "POST", copy) for query in ["?dryRun=All", ""]], [201, 500])
        member.create(MAPS, named("a"))
        namespaces = {item["metadata"]["namespace"] for item in member.get("/api/v1/namespaces//configmaps")["items"]}
        self.assertLessEqual({"default", "kube-system"}, namespaces)
        for path in ["/api/v1/namespaces//configmaps/a", "/api/v1/namespaces//nodes", "/api/v1/namespaces//status"]:
            self.assertEqual(member.status(path), 404, path)
        self.assertEqual(member.status(f"{MAPS}/a", "DELETE", "null"), 200)

    def test_metrics(self) -> None:
        users = self.folder / "tokens"
        users.write_text("ann-token,ann,1\nmonitor-token,monitor,2,system:monitoring\n")
        member = Member(self, f"--token-auth-file={users}").start()
        member.get("/readyz")
        monitor = Client(member.port, "monitor-token")
        until(lambda: member.status(f"{RBAC}/clusterrolebindings/system:monitoring") == 200, "the default roles")
        self.assertIn("apiserver_request_total{", monitor.get("/metrics"))
        self.assertIn('kubernetes_healthchecks_total{name="etcd",status="success",type="readyz"} 1\n', monitor.get("/metrics/slis"))
        self.assertEqual([Client(member.port, "ann-token").status(path) for path in ["/metrics", "/metrics/slis"]], [403, 403])

    def test_api_services(self) -> None:
        member = Member(self).start()
        self.assertEqual(member.get(f"{API_SERVICES}/v1.apps")["status"]["conditions"][0]["reason"], "Local")
        things = member.define("things", "Thing")
        until(lambda: member.status(f"{API_SERVICES}/v1.example.test") == 200, "the CRD's APIService")
        thing = {"apiVersion": "example.test/v1", "kind": "Thing"}
        member.create(things, {**thing, "metadata": {"name": "kept", "finalizers": ["example.test/keep"]}})
        member.must("DELETE", f"{CRDS}/things.example.test")
        self.assertEqual(member.status(things, "POST", named("late", **thing)), 403)
        member.must("PATCH", f"{things}/kept", {"metadata": {"finalizers": None}})
        until(lambda: member.status(f"{API_SERVICES}/v1.example.test") == 404, "the APIService to go with the CRD")

        member.create(API_SERVICES, named("v1.meters.test", spec={
            "group": "meters.test", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "service": {"name": "none", "namespace": "default"}}))
        conditions = until(lambda: member.get(f"{API_SERVICES}/v1.meters.test")["status"].get("conditions"), "a condition")
        self.assertEqual((conditions[0]["status"], conditions[0]["reason"]), ("False", "ServiceNotFound"))


class Writes(Case):
    def test_quotas_get_their_own_versions(self) -> None:
        member, quotas = Member(self, "--kube-controllers=garbagecollector").start(), "/api/v1/namespaces/default/resourcequotas"
        for name in "ab":
            member.create(quotas, named(name, spec={"hard": {"configmaps": "9"}}))
            member.must("PATCH", f"{quotas}/{name}/status", {"status": {"hard": {"configmaps": "9"}, "used": {"configmaps": "0"}}})
        created = member.create(MAPS, named("m"))
        self.assertEqual(created, member.get(f"{MAPS}/m"))
        first = int(created["metadata"]["resourceVersion"])
        versions = {int(quota["metadata"]["resourceVersion"]) for quota in member.get(quotas)["items"]}
        self.assertEqual(versions, {first + 1, first + 2})

    def test_only_an_apply_may_be_large(self) -> None:
        member, body = Member(self).start(), self.folder / "body"
        apply = "/apis/keelson.dev/v1/apply"
        for path, size, code in [(MAPS, 4 << 20, 413), (apply, 48 << 20, 401), (apply, (48 << 20) + 1, 413)]:
            body.write_bytes(b" " * size)
            response = must_run(
                "curl", "-sk", "--http1.1", "--expect100-timeout", "60", "--noproxy", "*", "-H", "Authorization: Bearer wrong",
                "--data-binary", f"@{body}", f"https://127.0.0.1:{member.port}{path}")
            self.assertEqual(json.loads(response)["code"], code)
            # kubectl uses HTTP/2, and declares no length.
            result = run(
                PEERS / "bin/kubectl", "--kubeconfig=/dev/null", f"--server=https://127.0.0.1:{member.port}", "--token=wrong",
                "--insecure-skip-tls-verify", "create", "--raw", path, "-f", body)
            self.assertIn("Unauthorized" if code == 401 else "RequestEntityTooLarge", result.stderr)


if __name__ == "__main__":
    unittest.main()
