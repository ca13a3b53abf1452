"""Logs, sessions and the proxy subresources, against backends that misbehave. Run it with `unshare --net`."""

import json
import os
import queue
import socket
import ssl
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

import websocket
from backends import ADDRESS, STREAMED, SWITCHED, TIMEOUTS, UPGRADE, Backend, Exchange, Stream, add_node, chunk, create_network, grant
from harness import PORTS, PROGRAMS, RBAC, SERVICES, TIMEOUT_SECONDS, Case, Client, Member, Pair, must_run, named, run, service, until


def fill(connection: socket.socket) -> int:
    """Writes until nothing is accepted for two seconds, and returns the number of MiB."""
    connection.settimeout(2)
    for count in range(512):
        try:
            connection.sendall(chunk(bytes(1 << 20)))
        except TimeoutError:
            return count
    return 512


class NodeCase(Case):
    def launch(self, *flags: str, client_ca: Pair | None = None) -> None:
        (self.folder / "tokens").write_text("ann-token,ann,1\n")
        self.member = Member(self, f"--token-auth-file={self.folder}/tokens", *flags, host="0.0.0.0").start()
        self.ann = Client(self.member.port, "ann-token")
        self.kubelet = Backend(
            self, Pair(self.folder / "kubelet"), client_ca.certificate if client_ca else self.member.data / "kube/ca.crt"
        )
        self.pod = add_node(self.member, "one", self.kubelet.server_port)

    def session(self, client: Client | None = None) -> Stream:
        self.kubelet.script = Exchange.echo
        stream = Stream(self, client or self.member, f"{self.pod}/exec?command=sh", UPGRADE, "POST")
        self.assertEqual((stream.status, stream.file.read(5)), (101, b"hello"))
        return stream


class Streams(NodeCase):
    def test_log(self) -> None:
        self.launch()
        self.kubelet.script = lambda exchange: exchange.respond(200, "line\n")
        self.assertEqual(self.member.get(f"{self.pod}/log?tailLines=2&follow=1&other=x"), "line\n")
        request = self.kubelet.requests[0]
        self.assertEqual(request.path, "/containerLogs/default/one/c?follow=true&tailLines=2")
        self.assertEqual(request.caller, "system:keelson:kubelet-client")

        for protocol, messages in {"binary.k8s.io": [b"", b"line\n"], "base64.binary.k8s.io": ["", "bGluZQo="]}.items():
            connection = websocket.create_connection(
                f"wss://127.0.0.1:{self.member.port}{self.pod}/log", timeout=TIMEOUT_SECONDS, subprotocols=[protocol],
                sslopt={"cert_reqs": ssl.CERT_NONE}, header={"Authorization": f"Bearer {self.member.token}"})
            self.addCleanup(connection.shutdown)
            self.assertEqual([connection.recv(), connection.recv()], messages)

        lines = [b"%d\n" % number for number in range(10_000)] + [b"x" * 4_000_000, b""]
        self.kubelet.script = lambda exchange: exchange.wfile.writelines([STREAMED, *map(chunk, lines)])
        self.assertTrue(self.member.get(f"{self.pod}/log").encode() == b"".join(lines))

        self.kubelet.script = lambda exchange: exchange.respond(400, "x" * 1_000_000)
        self.assertEqual(self.member.call("GET", f"{self.pod}/log")[1]["message"], "x" * 50_000)
        self.kubelet.script = lambda exchange: exchange.wfile.write(STREAMED + chunk(b"cut"))
        self.assertNotIn(chunk(b""), Stream(self, self.member, f"{self.pod}/log").file.read())

    def test_session_carries_every_byte(self) -> None:
        self.launch()
        data, received = os.urandom(8 << 20), queue.Queue()
        self.kubelet.script = lambda exchange: (exchange.wfile.write(SWITCHED + data), exchange.connection.shutdown(socket.SHUT_WR))
        self.assertTrue(Stream(self, self.member, f"{self.pod}/exec?command=a%3Bb&command=&stdin=1", UPGRADE).file.read() == data)
        self.assertEqual(self.kubelet.requests[0].path, "/exec/default/one/c?command=a%3Bb&command=&input=1")

        self.kubelet.script = lambda exchange: (exchange.wfile.write(SWITCHED), received.put(exchange.rfile.read()))
        stream = Stream(self, self.member, f"{self.pod}/portforward", UPGRADE)
        stream.socket.sendall(data)
        stream.close()
        self.assertTrue(received.get(timeout=TIMEOUT_SECONDS) == data)

    def test_a_side_that_stops_reading_stops_the_other(self) -> None:
        self.launch()
        sent, done = queue.Queue(), threading.Event()
        self.addCleanup(done.set)
        self.kubelet.script = lambda exchange: (exchange.wfile.write(STREAMED), sent.put(fill(exchange.connection)))
        Stream(self, self.member, f"{self.pod}/log")
        self.kubelet.script = lambda exchange: (exchange.wfile.write(SWITCHED), done.wait())
        # The kernel's buffers of four sockets hold the rest.
        self.assertLess(fill(Stream(self, self.member, f"{self.pod}/attach", UPGRADE).socket), 128)
        self.assertLess(sent.get(timeout=TIMEOUT_SECONDS), 128)

    def test_idle_timeout(self) -> None:
        self.launch("--proxy-idle-timeout=1s")
        self.kubelet.script = lambda exchange: exchange.rfile.read()
        self.assertEqual(self.member.status(f"{self.pod}/log"), 504)

    def test_limit_of_one_user(self) -> None:
        self.launch()
        grant(self.member, "ann", ["create"], ["nodes/proxy"])
        self.kubelet.script = Exchange.hold

        def post(client: Client) -> Stream:
            # With its body, it counts as 128 of 2,048.
            return Stream(self, client, "/api/v1/nodes/one/proxy/", {"Content-Length": str(127 << 14)}, "POST", bytes(127 << 14))

        streams = [post(self.ann) for _ in range(17)]
        self.assertEqual([stream.status for stream in streams], [200] * 16 + [429])
        self.assertEqual(post(self.member).status, 200)
        streams[0].close()
        until(lambda: post(self.ann).status == 200, "a free place")

    def test_revocations_and_shutdown_end_streams(self) -> None:
        self.launch()
        grant(self.member, "ann", ["create"], ["pods/exec"])
        anns, administrators = self.session(self.ann), self.session()
        self.member.must("DELETE", f"{RBAC}/clusterrolebindings/ann")
        self.assertEqual(anns.file.read(), b"")
        administrators.socket.sendall(b"open")
        self.assertEqual(administrators.file.read(4), b"open")

        must_run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, *TIMEOUTS, "kube", "revoke", "kubernetes-admin")
        self.assertEqual(administrators.file.read(), b"")
        until(lambda: self.member.token not in self.member.kubeconfig.read_text(), "the new token")
        self.member.wait()
        last = self.session()
        self.assertEqual((self.member.process.stop(), last.file.read()), (0, b""))

    def test_authorization_admission_and_audit(self) -> None:
        policy, log = self.folder / "policy", self.folder / "audit"
        policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}))
        self.launch(f"--audit-policy-file={policy}", f"--audit-log-path={log}")
        grant(self.member, "ann", ["get"], ["pods/exec", "nodes/proxy"])
        for path in (f"{self.pod}/exec?command=sh", f"{self.pod}/log", "/api/v1/nodes/one/proxy/exec/default/one/c"):
            self.assertEqual(Stream(self, self.ann, path, UPGRADE).status, 403, path)

        admission = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CONNECT"], "resources": ["pods/exec"]}
        self.member.create(f"{admission}ies", named("p", spec={
            "matchConstraints": {"resourceRules": [rule]}, "validations": [{"expression": "object.command == ['sh']"}]}))
        self.member.create(f"{admission}ybindings", named("p", spec={"policyName": "p", "validationActions": ["Deny"]}))
        self.assertEqual(Stream(self, self.member, f"{self.pod}/exec?command=rm", UPGRADE).status, 422)
        self.assertEqual(self.kubelet.requests, [])

        stream = self.session()

        def stages() -> list[str]:
            return [json.loads(line)["stage"] for line in log.read_text().split("\n")[:-1] if stream.headers["Audit-ID"] in line]

        until(lambda: stages() == ["RequestReceived", "ResponseStarted"], "the start")
        stream.close()
        until(lambda: stages()[2:] == ["ResponseComplete"], "the end")

    def test_proxy(self) -> None:
        self.launch()
        server = Backend(self)
        prefix = f"{self.pod}:{server.server_port}/proxy"
        for method in ("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"):
            body = "body" if method[0] == "P" else ""
            self.member.must(method, f"{prefix}/a%2Fb/?x=1;2", body)
            request = server.requests[-1]
            self.assertEqual((request.command, request.path, request.body.decode()), (method, "/a%2Fb/?x=1;2", body))
        self.assertEqual(Stream(self, self.member, f"{prefix}?x").headers["Location"], f"{prefix}/?x")
        Stream(self, self.member, f"{prefix}/", {"Cookie": "a=1", "cookie": "b=2"})
        self.assertEqual(server.requests[-1].headers.get_all("Cookie"), ["a=1; b=2"])

        server.script = lambda exchange: exchange.respond(302, Location="/login")
        secrets = {
            "X-Remote-User": "secret",
            "X_Remote_Group": "secret",
            "Connection": "X-Hop",
            "X-Hop": "secret",
            "Impersonate-User": "secret",
            "Impersonate-Group": "system:masters",
            "Sec-WebSocket-Protocol": "chat, base64url.bearer.authorization.k8s.io.secret",
        }
        self.assertEqual(Stream(self, self.member, f"{prefix}/", secrets).headers["Location"], f"{prefix}/login")
        headers = server.requests[-1].headers
        self.assertNotRegex(str(headers), f"secret|masters|{self.member.token}")
        self.assertEqual((headers["Sec-WebSocket-Protocol"], headers["X-Forwarded-For"]), ("chat", "127.0.0.1"))

        other = Backend(self, Pair(self.folder / "other"), self.member.data / "kube/ca.crt")
        self.member.get(f"/api/v1/nodes/https:one:{other.server_port}/proxy/")
        self.assertIsNone(other.requests[0].caller)


class Flags(NodeCase):
    def test_kubelet_certificates(self) -> None:
        ca = Pair(self.folder / "ca")
        client = Pair(self.folder / "client", ca, "clientAuth")
        self.launch(f"--kubelet-certificate-authority={ca.certificate}", f"--kubelet-client-certificate={client.certificate}",
                    f"--kubelet-client-key={client.key}", client_ca=ca)
        self.assertIn("not signed by a trusted CA", self.member.call("GET", f"{self.pod}/log")[1]["message"])
        for name, host, status in (("right", ADDRESS, 200), ("wrong", "127.0.0.1", 500)):
            kubelet = Backend(self, Pair(self.folder / name, ca, "serverAuth", hosts=f"IP:{host}"))
            self.assertEqual(self.member.status(add_node(self.member, name, kubelet.server_port) + "/log"), status)

        def caller() -> str:
            self.member.get(f"{self.pod}/log?insecureSkipTLSVerifyBackend=true")
            return self.kubelet.requests[-1].caller

        self.assertEqual(caller(), "client")
        Pair(self.folder / "client", ca, "clientAuth", "/CN=renewed")
        until(lambda: caller() == "renewed", "the new certificate", 0.3)

    def test_off(self) -> None:
        self.launch("--enable-proxying=false")
        self.assertEqual({self.member.status(f"{self.pod}/{name}") for name in ("log", "exec", "attach", "portforward", "proxy/")}, {501})

    def test_errors(self) -> None:
        for flag, text in {"--etcd-servers=x": "its own store", "--insecure-port=1": "--listen-kube-urls",
                           "--kubelet-client-key=x": "must be given together", "--requestheader-client-ca-file=x": "can't be read"}.items():
            self.assertIn(text, run(PROGRAMS / "keelson", flag, f"--data-dir={self.folder}/data").stderr)


class Vulnerabilities(NodeCase):
    """CVE-2022-3172 is in aggregation.py. AddressRulesTests has link-local addresses, and a name whose address changes."""

    def assert_refused(self, path: str) -> None:
        status, body = self.member.call("GET", path, headers=UPGRADE)
        self.assertEqual((status, body["message"].split(":")[0]), (400, "address not allowed"), path)

    def test_cve_2018_1002105_no_tunnel_without_101(self) -> None:
        self.launch()
        rest, second = queue.Queue(), b"GET /pods HTTP/1.1\r\nHost: kubelet\r\n\r\n"
        refusal = b"HTTP/1.1 400 Bad Request\r\nContent-Length: 2\r\n\r\nno"
        self.kubelet.script = lambda exchange: (exchange.wfile.write(refusal), rest.put(exchange.rfile.read()))
        stream = Stream(self, self.member, f"{self.pod}/exec", UPGRADE, then=second * 100)
        self.assertEqual((stream.status, stream.file.read()), (400, chunk(b"no") + chunk(b"")))
        self.assertEqual(rest.get(timeout=TIMEOUT_SECONDS), b"")

        self.kubelet.script = Exchange.echo
        for headers in ({}, UPGRADE | {"Upgrade": "h2c"}):
            self.assertEqual(Stream(self, self.member, "/api/v1/nodes/one/proxy/", headers).status, 502)

    def test_cve_2018_1002102_no_redirect_is_followed(self) -> None:
        self.launch()
        target = Backend(self)
        self.kubelet.script = lambda exchange: exchange.respond(302, Location=f"http://{ADDRESS}:{target.server_port}/")
        self.assertEqual([Stream(self, self.member, f"{self.pod}/{name}", UPGRADE).status for name in ("log", "exec")], [502, 502])
        self.assertEqual(target.requests, [])

    def test_cve_2020_8559_an_upgrade_gets_no_redirect(self) -> None:
        self.launch()
        for status in (200, 302, 307):
            self.kubelet.script = lambda exchange, status=status: exchange.respond(status, Location="/elsewhere")
            stream = Stream(self, self.member, f"{self.pod}/exec", UPGRADE)
            self.assertEqual((stream.status, stream.headers["Location"]), (502, None))

    def test_cve_2022_3294_a_node_cannot_name_the_member(self) -> None:
        metrics = next(PORTS)
        self.launch("--proxy-allow-loopback", f"--listen-metrics-urls=http://0.0.0.0:{metrics}")
        for port in (int(self.member.endpoint.split(":")[2]), int(self.member.peer.split(":")[2]), metrics, self.member.port):
            for host in ("127.0.0.1", ADDRESS):
                pod = add_node(self.member, f"{host}-{port}", port, host)
                for path in (f"{pod}/log", f"{pod}/exec", f"{pod}:{port}/proxy/", f"/api/v1/nodes/{host}-{port}/proxy/"):
                    self.assert_refused(path)

        def copy(source: socket.socket, target: socket.socket) -> None:
            while data := source.recv(65_536):
                target.sendall(data)

        # Behind a load balancer the member cannot recognise its address, but its certificate is no user.
        with socket.create_server((ADDRESS, 0)) as balancer, ThreadPoolExecutor(3) as pool:
            balancer.settimeout(TIMEOUT_SECONDS)
            add_node(self.member, "balanced", balancer.getsockname()[1])
            response = pool.submit(self.member.call, "GET", "/api/v1/nodes/balanced/proxy/api/v1/nodes/one/proxy/")
            with balancer.accept()[0] as front, socket.create_connection((ADDRESS, self.member.port)) as back:
                pool.map(copy, (front, back), (back, front))
                self.assertIn('User "system:anonymous" cannot get', response.result()[1]["message"])

    def test_cve_2020_8562_the_resolved_address_is_checked(self) -> None:
        self.launch()
        local = Backend(self, Pair(self.folder / "local"), host="127.0.0.1")
        pods = [add_node(self.member, name, local.server_port, host) for name, host in {"a": "localhost", "b": "::ffff:127.0.0.1"}.items()]
        for pod in pods:
            self.assert_refused(f"{pod}/log")
        self.assertEqual(local.requests, [])
        self.member.restart("--proxy-allow-loopback")
        self.member.get(f"{pods[0]}/log")

    def test_cve_2021_25737_endpoints_must_be_pods(self) -> None:
        self.launch()
        local = named("web", addressType="IPv4", endpoints=[{"addresses": ["127.0.0.1"]}])
        self.assertEqual(self.member.status("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", "POST", local), 422)

        server = Backend(self)
        add_node(self.member, "local", server.server_port, "127.0.0.1")
        self.member.create(SERVICES, service("web"))
        for namespace, name, status in (
            ("default", "none", 503),
            ("default", "local", 503),
            ("other", "one", 503),
            ("default", "one", 200),
        ):
            address = {"ip": ADDRESS, "targetRef": {"kind": "Pod", "namespace": namespace, "name": name}}
            self.member.must("PUT", "/api/v1/namespaces/default/endpoints/web", named(
                "web", subsets=[{"addresses": [address], "ports": [{"port": server.server_port}]}]))
            self.assertEqual(self.member.status(f"{SERVICES}/web:80/proxy/"), status, name)


if __name__ == "__main__":
    create_network()
    unittest.main()
