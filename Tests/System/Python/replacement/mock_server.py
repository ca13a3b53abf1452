"""An HTTPS server on loopback that stands in for an issuer, a webhook or a kubelet."""

import contextlib
import http.server
import json
import select
import socket
import socketserver
import ssl
import threading

from harness import PORTS, Pair


class MockServer(http.server.ThreadingHTTPServer):
    """`respond` gets the path, the headers and the decoded body, and returns a status and a JSON value."""

    request_queue_size = 128

    def __init__(self, case, respond):
        super().__init__(("127.0.0.1", next(PORTS)), Handler)
        self.respond, self.url = respond, f"https://127.0.0.1:{self.server_port}"
        authority = Pair(case.folder / f"mock-ca-{self.server_port}")
        pair = Pair(case.folder / f"mock-{self.server_port}", authority, "serverAuth", hosts="IP:127.0.0.1,IP:192.0.2.1,DNS:mock.test")
        self.ca = authority.certificate
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pair.certificate, pair.key)
        self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)

    def require_client_certificate(self, authority):
        self.socket.context.load_verify_locations(authority.certificate)
        self.socket.context.verify_mode = ssl.CERT_REQUIRED


class MockProxy(socketserver.ThreadingTCPServer):
    """An HTTP proxy that leads every tunnel to one mock server. `requests` holds the request lines."""

    allow_reuse_address = daemon_threads = True

    def __init__(self, case, server):
        super().__init__(("127.0.0.1", next(PORTS)), Tunnel)
        self.target, self.requests, self.url = server.server_address, [], f"http://127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=[0.05], daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)


class Tunnel(socketserver.StreamRequestHandler):
    def handle(self):
        self.server.requests.append(self.rfile.readline().decode().strip())
        while self.rfile.readline().strip():
            pass
        with socket.create_connection(self.server.target) as target, contextlib.suppress(ConnectionError):
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            other = {self.request: target, target: self.request}
            while data := (side := select.select(list(other), [], [])[0][0]).recv(65536):
                other[side].sendall(data)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, value = self.server.respond(self.path.split("?")[0], self.headers, body and json.loads(body))
        text = json.dumps(value).encode()
        if protocol := self.headers["Upgrade"]:
            self.wfile.write(
                f"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: {protocol}\r\n\r\n".encode() + text + b"\n"
            )
            return
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self):
        self.do_POST()

    def log_message(self, *_):
        pass
