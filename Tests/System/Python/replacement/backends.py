"""Scripted kubelets, pods and extensions. Their addresses exist only in a new network namespace: use `unshare --net`."""

import base64
import http.client
import http.server
import json
import socket
import ssl
import sys
import threading
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from harness import (
    PEERS,
    PODS,
    PORTS,
    RBAC,
    SERVICES,
    TIMEOUT_SECONDS,
    Case,
    Client,
    EnvtestFiles,
    Member,
    Pair,
    Process,
    must_run,
    named,
    pod,
    until,
)

ADDRESS = "192.0.2.10"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
AUTHENTICATION = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"
UPGRADE = {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
SWITCHED = b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n\r\n"
STREAMED = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
TIMEOUTS = ["--command-timeout=60s", "--dial-timeout=30s"]
HEADER_FLAGS = [
    "--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
    "--requestheader-uid-headers=X-Remote-Uid", "--requestheader-extra-headers-prefix=X-Remote-Extra-"]


def create_network() -> None:
    assert "UP" not in must_run("ip", "link"), "this is not a new network namespace"
    must_run("ip", "link", "set", "lo", "up")
    must_run("ip", "address", "add", ADDRESS, "dev", "lo")


def chunk(data: bytes) -> bytes:
    return b"%x\r\n%b\r\n" % (len(data), data)


class Exchange(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: "Backend"

    def serve(self) -> None:
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        certificate = isinstance(self.connection, ssl.SSLSocket) and self.connection.getpeercert()
        self.caller = certificate["subject"][-1][0][1] if certificate else None
        self.close_connection = True
        self.server.requests.append(self)
        self.server.script(self)

    do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = serve

    def respond(self, status: int = 200, body: object = "", **headers: str) -> None:
        content = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response_only(status)
        media_type = "text/plain" if isinstance(body, str) else "application/json"
        for name, value in {"Content-Type": media_type, "Content-Length": str(len(content)), "Connection": "close", **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def echo(self) -> None:
        self.wfile.write(SWITCHED + b"hello")
        while data := self.connection.recv(65_536):
            self.wfile.write(data)

    def hold(self) -> None:
        self.wfile.write(STREAMED + chunk(b"first\n"))
        self.rfile.read()


class Backend(http.server.ThreadingHTTPServer):
    """A server that records its requests, and passes them to `script`."""

    request_queue_size = 1_024

    def __init__(self, case: Case, pair: Pair | None = None, client_ca: Path | None = None, host: str = ADDRESS) -> None:
        super().__init__((host, 0), Exchange)
        self.requests: list[Exchange] = []
        self.script: Callable[[Exchange], object] = Exchange.respond
        if pair:
            tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            tls.load_cert_chain(pair.certificate, pair.key)
            if client_ca:
                tls.load_verify_locations(client_ca)
                tls.verify_mode = ssl.CERT_OPTIONAL
            self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)


class Stream:
    """A request of which only the response's head has been read."""

    def __init__(
        self, case: Case, client: Client, path: str, headers: Mapping[str, str] | None = None, method: str = "GET", then: bytes = b"",
    ) -> None:
        self.socket = client.tls.wrap_socket(
            socket.create_connection((client.host, client.port), TIMEOUT_SECONDS), server_hostname=client.host
        )
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = self.socket.makefile("rb")
        case.addCleanup(self.close)
        fields = {"Host": "api", **({"Authorization": f"Bearer {client.token}"} if client.token else {}), **(headers or {})}
        lines = [f"{method} {path} HTTP/1.1", *(f"{name}: {value}" for name, value in fields.items()), "", ""]
        self.socket.sendall("\r\n".join(lines).encode() + then)
        self.status = int(self.file.readline().split()[1])
        self.headers = http.client.parse_headers(self.file)

    def close(self) -> None:
        self.file.close()
        self.socket.close()


def add_node(client: Client, name: str, port: int, host: str = ADDRESS) -> str:
    """Creates a Node and a pod with this name and address, and returns the pod's path."""
    client.create("/api/v1/nodes", named(name, status={
        "addresses": [{"type": "InternalIP", "address": host}], "daemonEndpoints": {"kubeletEndpoint": {"Port": port}}}))
    client.create(PODS, named(name, spec=pod(name)["spec"] | {"nodeName": name}))
    if host[0].isdigit():
        client.must("PATCH", f"{PODS}/{name}/status", {"status": {"podIP": host, "podIPs": [{"ip": host}]}})
    return f"{PODS}/{name}"


def grant(client: Client, user: str, verbs: list[str], resources: list[str], group: str = "") -> None:
    client.create(f"{RBAC}/clusterroles", named(user, rules=[{"apiGroups": [group], "resources": resources, "verbs": verbs}]))
    client.create(f"{RBAC}/clusterrolebindings", named(
        user, roleRef={"kind": "ClusterRole", "name": user}, subjects=[{"kind": "User", "name": user}]))


def front_proxy_ca(member: Member) -> Path:
    path = member.case.folder / "published.crt"
    path.write_text(member.get(AUTHENTICATION)["data"]["requestheader-client-ca-file"])
    return path


def register(client: Client, group: str, port: int, ca: Pair) -> None:
    """Registers the server at `port` for GROUP/v1, behind the Service `extension`."""
    client.create(SERVICES, named("extension", spec={"ports": [{"port": 443}]}))
    client.create("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
        "metadata": {"name": "extension", "labels": {"kubernetes.io/service-name": "extension"}},
        "addressType": "IPv4", "endpoints": [{"addresses": [ADDRESS]}], "ports": [{"port": port}]})
    client.create(API_SERVICES, named(f"v1.{group}", spec={
        "group": group, "version": "v1", "groupPriorityMinimum": 17_790, "versionPriority": 1,
        "service": {"namespace": "default", "name": "extension"}, "caBundle": base64.b64encode(ca.certificate.read_bytes()).decode()}))
    wait_for_reason(client, f"{API_SERVICES}/v1.{group}", "Passed")


def wait_for_reason(client: Client, path: str, reason: str) -> str:
    """Waits for a condition of an object, and returns its message."""
    found = until(lambda: [each for each in client.get(path)["status"].get("conditions", []) if each["reason"] == reason], reason, 0.2)
    return str(found[0]["message"])


def start_api_server(case: Case, *flags: str) -> tuple[Process, Client, EnvtestFiles]:
    """Starts a kube-apiserver with its etcd."""
    files, port = EnvtestFiles(case.folder), next(PORTS)
    Pair(case.folder / "apiserver", files.serving_ca, "serverAuth", hosts="IP:127.0.0.1,DNS:extension.default.svc")
    process = case.start(
        PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, case.start_etcd(PEERS / "bin/etcd")[1]), "--bind-address=0.0.0.0",
        f"--advertise-address={ADDRESS}", *flags)
    client = files.client(port)
    process.wait_until(lambda: client.status("/readyz") == client.status("/api/v1/namespaces/default") == 200, interval=0.5)
    return process, client, files
