"""Aggregated APIs and front proxies, with a scripted extension. Run it with `unshare --net`."""

import json
import threading
import unittest
from typing import Any

from backends import (
    ADDRESS,
    API_SERVICES,
    AUTHENTICATION,
    HEADER_FLAGS,
    TIMEOUTS,
    UPGRADE,
    Backend,
    Exchange,
    Stream,
    create_network,
    front_proxy_ca,
    grant,
    register,
    wait_for_reason,
)
from harness import MAPS, PROGRAMS, RBAC, SERVICES, Case, Client, Member, Pair, must_run, named, until

VERSION, REGISTRATION = "/apis/fruit.test/v1", f"{API_SERVICES}/v1.fruit.test"
PEARS = f"{VERSION}/namespaces/default/pears"
NAMESPACES = "/api/v1/namespaces"


class Extension(Case):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / "tokens").write_text("ann-token,ann,7,cooks\n")
        self.member, ca = Member(self, f"--token-auth-file={self.folder}/tokens").start(), Pair(self.folder / "ca")
        self.serving = Pair(self.folder / "serving", ca, "serverAuth", hosts="DNS:extension.default.svc")
        self.server = Backend(self, self.serving, front_proxy_ca(self.member))
        self.server.script, self.objects = self.serve, Exchange.respond
        register(self.member, "fruit.test", self.server.server_port, ca)

    def serve(self, exchange: Exchange) -> None:
        if "/pears" not in exchange.path:
            resources = [
                {"name": name, "kind": "Pear", "namespaced": True, "verbs": ["list", "delete", "deletecollection"]}
                for name in ("pears", "pears/status")
            ]
            # Simple servers end a body by closing the socket.
            exchange.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps({"resources": resources}).encode())
            return
        self.last = exchange
        self.objects(exchange)

    def discovered(self) -> Any:
        accept = {"Accept": "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"}
        groups = self.member.call("GET", "/apis", headers=accept)[1]["items"]
        self.assertEqual([group["metadata"]["name"] for group in groups[1:4]], ["apps", "fruit.test", "events.k8s.io"])
        return groups[2]["versions"][0]

    def test_requests(self) -> None:
        self.assertEqual(self.discovered()["resources"][0]["subresources"][0]["subresource"], "status")
        self.assertIn("pears/status", self.member.get(VERSION))
        self.assertEqual(self.member.get("/apis/fruit.test")["preferredVersion"]["version"], "v1")
        ann = Client(self.member.port, "ann-token")
        self.assertEqual(ann.status(PEARS), 403)
        self.check_lists_are_not_filtered()
        grant(self.member, "ann", ["list"], ["pears"], "fruit.test")
        forged = {"X-Remote-User": "root", "X-Remote-Group": "system:masters", "X-Remote-Extra-A": "b", "Connection": "X-Remote-User"}
        self.assertEqual(ann.call("GET", PEARS, headers=forged)[0], 200)
        self.assertEqual(self.last.caller, "front-proxy-client")
        self.assertEqual([field for field in self.last.headers.items() if field[0].startswith(("x-remote", "auth"))], [
            ("x-remote-user", "ann"), ("x-remote-uid", "7"), ("x-remote-group", "cooks"), ("x-remote-group", "system:authenticated")])

        self.member.call("GET", PEARS, headers={"Impersonate-User": "ann", "Impersonate-Extra-a.test%2fb": "c"})
        self.assertEqual((self.last.headers["X-Remote-User"], self.last.headers["X-Remote-Extra-a.test%2Fb"]), ("ann", "c"))
        for path in (f"{PEARS}/../../other/pears", f"{PEARS}/a/b%2f..%2f..", "/apis/fruit.test/v2/pears"):
            self.assertEqual(self.member.status(path), 404, path)
        self.objects = Exchange.echo
        self.assertEqual(Stream(self, self.member, f"{PEARS}/a/console", UPGRADE).file.read(5), b"hello")

    def check_lists_are_not_filtered(self) -> None:
        """The extension would return the objects of all namespaces."""
        grant(self.member, "bob", ["list-visible"], ["*"], "*")
        self.member.create(f"{RBAC}/namespaces/default/rolebindings", named(
            "bob", roleRef={"kind": "ClusterRole", "name": "cluster-admin"}, subjects=[{"kind": "User", "name": "bob"}]))
        for path, status in [("/api/v1/configmaps", 200), (PEARS, 200), (f"{VERSION}/pears", 403)]:
            self.assertEqual(self.member.call("GET", path, headers={"Impersonate-User": "bob"})[0], status, path)

    def test_flags(self) -> None:
        ca = Pair(self.folder / "proxy-ca")
        own, server = Pair(self.folder / "own", ca, "clientAuth"), Backend(self, self.serving, ca.certificate)
        server.script = self.serve
        # Only the ClusterIP leads to this server. The endpoint is still the first one.
        self.member.create("/apis/networking.k8s.io/v1/servicecidrs", named("local", spec={"cidrs": ["192.0.2.0/24"]}))
        self.member.must("DELETE", f"{SERVICES}/extension")
        self.member.create(SERVICES, named("extension", spec={"clusterIP": ADDRESS, "ports": [{"port": server.server_port}]}))
        self.member.must("PATCH", REGISTRATION, {"spec": {"service": {"port": server.server_port}}})
        self.member.restart(
            "--enable-aggregator-routing=false", f"--proxy-client-cert-file={own.certificate}", f"--proxy-client-key-file={own.key}")
        until(lambda: self.member.status(PEARS) == 200, "the extension")
        self.assertEqual((self.last.server, self.last.caller), (server, "own"))

        self.member.restart("--enable-proxying=false")
        wait_for_reason(self.member, REGISTRATION, "NotProxied")
        self.assertEqual(self.member.status(PEARS), 404)

    def test_cve_2022_3172_no_redirect_is_passed_on(self) -> None:
        self.objects = lambda exchange: exchange.respond(307, Location="/elsewhere")
        self.assertEqual(self.member.status(PEARS), 502)
        self.objects = lambda exchange: exchange.respond(304)
        self.assertEqual(self.member.status(PEARS), 304)

    def test_availability(self) -> None:
        def expect(reason: str, **service: object) -> str:
            self.member.must("PATCH", REGISTRATION, {"spec": {"service": service}})
            message = wait_for_reason(self.member, REGISTRATION, reason)
            self.assertEqual((self.member.status(PEARS), self.discovered()["freshness"]), (503, "Stale"))
            return message

        local = Backend(self, Pair(self.folder / "local"), host="127.0.0.1")
        self.member.create(SERVICES, named("local", spec={"type": "ExternalName", "externalName": "localhost"}))
        self.member.create(SERVICES, named("other", spec={"ports": [{"port": 443}]}))
        self.assertIn("address not allowed", expect("FailedDiscoveryCheck", name="local", port=local.server_port))
        expect("ServicePortError", name="other")
        expect("EndpointsNotFound", port=443)
        piece = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/extension"
        self.member.must("PATCH", piece, {"metadata": {"labels": {"kubernetes.io/service-name": "other"}}})
        self.assertIn("for another name", expect("FailedDiscoveryCheck"))
        self.member.must("PATCH", piece, {"endpoints": []})
        expect("MissingEndpoints")
        self.member.must("DELETE", REGISTRATION)
        self.assertEqual(self.member.status(PEARS), 404)

    def test_a_hung_extension_holds_only_namespaces(self) -> None:
        pears, recovered = {"a", "b"}, threading.Event()

        def store(exchange: Exchange) -> None:
            if exchange.command == "DELETE" and "/pears?" in exchange.path:
                exchange.respond(405)
                return
            if exchange.command == "DELETE":
                pears.discard(exchange.path.split("?")[0].removeprefix(f"{VERSION}/namespaces/shop/pears/"))
            exchange.respond(200, {"items": [named(name) for name in pears]})

        self.objects = store
        self.server.script = lambda exchange: recovered.wait() and self.serve(exchange)
        self.member.create(NAMESPACES, named("shop"))
        self.member.must("DELETE", f"{NAMESPACES}/shop")
        for name, version, kind in (("owned", "fruit.test/v1", "Pear"), ("orphan", "v1", "Secret")):
            self.member.create(
                MAPS, {"metadata": {"name": name, "ownerReferences": [{"apiVersion": version, "kind": kind, "name": "a", "uid": "1"}]}}
            )
        until(lambda: self.member.status(f"{MAPS}/orphan") == 404, "the garbage collector")
        self.discovered()
        self.assertIn("fruit.test/v1", wait_for_reason(self.member, f"{NAMESPACES}/shop", "DiscoveryFailed"))

        recovered.set()
        until(lambda: self.member.status(f"{NAMESPACES}/shop") == 404, "the namespace to go", 0.2)
        self.assertEqual((pears, self.member.status(f"{MAPS}/owned")), (set(), 200))


class FrontProxy(Case):
    def test_authentication(self) -> None:
        ca, users = Pair(self.folder / "ca"), Pair(self.folder / "users")
        member = Member(
            self,
            f"--requestheader-client-ca-file={ca.certificate}",
            "--requestheader-allowed-names=gate",
            f"--client-ca-file={users.certificate}",
            *HEADER_FLAGS,
        ).start()

        def review(signer: Pair | None, name: str, headers: dict[str, str]) -> Any:
            client = Client(member.port, pair=signer and Pair(self.folder / name, signer, "clientAuth"))
            status, body = client.call("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", {}, headers)
            return body["status"]["userInfo"] if status == 201 else status

        ann = {"X-Remote-User": "ann", "X-Remote-Uid": "7", "X-Remote-Group": "cooks", "X-Remote-Extra-A%2Fb": "c"}
        self.assertEqual(
            review(ca, "gate", ann), {"username": "ann", "uid": "7", "groups": ["cooks", "system:authenticated"], "extra": {"a/b": ["c"]}}
        )
        self.assertEqual(review(users, "gate", ann)["username"], "gate")
        forged = Pair(self.folder / "forged", subject="/CN=ca")
        self.assertEqual(
            [review(ca, "other", ann), review(ca, "gate", {}), review(forged, "gate", ann), review(None, "", ann)], [401, 401, 401, 403]
        )
        self.assertEqual(json.loads(member.get(AUTHENTICATION)["data"]["requestheader-allowed-names"]), ["gate", "front-proxy-client"])

    def test_rotation_keeps_other_proxies(self) -> None:
        member, other = Member(self).start(), Pair(self.folder / "other").certificate.read_text()

        def published() -> str:
            return front_proxy_ca(member).read_text()

        own = published()
        member.must("PATCH", AUTHENTICATION, {"data": {"requestheader-client-ca-file": other}})
        until(lambda: published() == own + other, "the merged CAs")
        rotate = [PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, *TIMEOUTS, "kube", "rotate-ca"]
        must_run(*rotate)
        until(lambda: published().count("BEGIN") == 3, "the next CA")
        remaining = published().removeprefix(own)
        must_run(*rotate, "--finish", "--ignore-pods")
        until(lambda: published() == remaining, "the old CA to go")


if __name__ == "__main__":
    create_network()
    unittest.main()
