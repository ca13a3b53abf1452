"""Proxies on loopback. Each connection leads to one loopback port, whatever host the client asks for."""

import base64
import contextlib
import select
import socket
import socketserver
import ssl
import threading


class Proxy(socketserver.ThreadingTCPServer):
    """An HTTP, HTTPS or SOCKS5 proxy, which records the hosts that it is asked for."""

    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, case, scheme, target_port, login="", pair=None, host="127.0.0.1"):
        super().__init__((host, 0), SOCKSHandler if scheme == "socks5" else HTTPHandler)
        self.target_port = target_port
        self.login = login.encode()
        self.pair = pair
        self.address = f"{host}:{self.server_address[1]}"
        self.url = f"{scheme}://{self.address}"
        self.hosts = []
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        case.addCleanup(self.server_close)
        case.addCleanup(self.shutdown)


class Handler(socketserver.BaseRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            if self.server.pair:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(self.server.pair.certificate, self.server.pair.key)
                self.request = context.wrap_socket(self.request, server_side=True)
            with self.request:
                self.negotiate()

    def read(self, count):
        data = b""
        while len(data) < count:
            if not (part := self.request.recv(count - len(data))):
                raise ConnectionError
            data += part
        return data

    def relay(self, first=b""):
        with socket.create_connection(("127.0.0.1", self.server.target_port)) as target:
            target.sendall(first)
            other = {target: self.request, self.request: target}
            while ready := select.select(list(other), [], [], 30)[0]:
                for end in ready:
                    if not (data := end.recv(1 << 16)):
                        return
                    other[end].sendall(data)


class HTTPHandler(Handler):
    def negotiate(self):
        head = b""
        while not head.endswith(b"\r\n\r\n"):
            head += self.read(1)
        if self.server.login and base64.b64encode(self.server.login) not in head:
            self.request.sendall(b"HTTP/1.1 407 Proxy Authentication Required\r\ncontent-length: 0\r\n\r\n")
            return

        method, target = head.decode().split()[:2]
        self.server.hosts.append(target.removeprefix("http://").rpartition(":")[0])
        if method == "CONNECT":
            self.request.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        self.relay(b"" if method == "CONNECT" else head)


class SOCKSHandler(Handler):
    def field(self):
        return self.read(self.read(1)[0])

    def negotiate(self):
        self.read(1)
        method = 2 if self.server.login else 0
        if method not in self.field():
            self.request.sendall(b"\x05\xff")
            return
        self.request.sendall(bytes([5, method]))

        if self.server.login:
            self.read(1)
            is_known = self.field() + b":" + self.field() == self.server.login
            self.request.sendall(b"\x01\x00" if is_known else b"\x01\x01")
            if not is_known:
                return

        kind = self.read(4)[3]
        if kind == 3:
            self.server.hosts.append(self.field().decode())
        else:
            family, size = (socket.AF_INET, 4) if kind == 1 else (socket.AF_INET6, 16)
            self.server.hosts.append(socket.inet_ntop(family, self.read(size)))
        self.read(2)
        self.request.sendall(b"\x05\x00\x00\x01" + bytes(6))
        self.relay()
