"""A blocking HTTP/2 client that accepts gzip, as client-go does."""

import gzip
import json
import socket
from collections.abc import Iterator
from typing import Any

from h2 import config, connection, events  # type: ignore[import-not-found]
from http_client import TIMEOUT_SECONDS, tls_context

JSON, PROTOBUF = "application/json", "application/vnd.kubernetes.protobuf"
WINDOW = 2**31 - 1


def unzipped(body: bytes) -> bytes:
    return gzip.decompress(body) if body.startswith(b"\x1f\x8b") else body


class Client:
    """One connection, for one request at a time."""

    def __init__(self, port: int, token: str) -> None:
        self.port, self.token, self.status = port, token, 0
        tls = tls_context()
        tls.set_alpn_protocols(["h2"])
        self.socket = tls.wrap_socket(socket.create_connection(("127.0.0.1", port), TIMEOUT_SECONDS))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.session = connection.H2Connection(config.H2Configuration(header_encoding="utf-8"))
        self.session.initiate_connection()
        # Like Go's, the windows are so large that they hardly ever need an update.
        self.session.update_settings({4: 2**30})
        self.session.increment_flow_control_window(WINDOW - 65_535)
        self.backlog: list[Any] = []
        # kube-apiserver closes a connection whose preface is late.
        self.socket.sendall(self.session.data_to_send())

    def another(self, token: str = "") -> "Client":
        return Client(self.port, token or self.token)

    def receive(self) -> None:
        self.socket.sendall(self.session.data_to_send())
        if not (data := self.socket.recv(1 << 20)):
            raise ConnectionError("the server has closed the connection")
        self.backlog += self.session.receive_data(data)

    def send(self, method: str, path: str, body: bytes, headers: dict[str, str]) -> None:
        stream = self.session.get_next_available_stream_id()
        fields = {":method": method, ":scheme": "https", ":authority": "localhost", ":path": path}
        fields |= {"authorization": f"Bearer {self.token}", "user-agent": "operator", **headers}
        self.session.send_headers(stream, list(fields.items()), end_stream=not body)
        while body:
            size = min(len(body), self.session.local_flow_control_window(stream), self.session.max_outbound_frame_size)
            if size == 0:
                self.receive()
                continue
            self.session.send_data(stream, body[:size], end_stream=size == len(body))
            body = body[size:]

    def parts(self) -> Iterator[bytes]:
        """Yields an empty part when the status has arrived, and then the parts of the body."""
        while True:
            while not self.backlog:
                self.receive()
            event = self.backlog.pop(0)
            if isinstance(event, events.ResponseReceived):
                self.status = int(dict(event.headers)[":status"])
                yield b""
            elif isinstance(event, events.DataReceived):
                self.session.acknowledge_received_data(event.flow_controlled_length, event.stream_id)
                yield event.data
            elif isinstance(event, events.StreamEnded):
                return

    def attempt(self, method: str, path: str, body: object = b"", kind: str = JSON, accept: str = JSON, zipped: bool = True) -> bytes:
        """Returns the response's body as it was sent. A body that is not bytes is sent as JSON."""
        data = body if isinstance(body, bytes) else json.dumps(body, separators=(",", ":")).encode()
        headers = {"accept": accept} | ({"accept-encoding": "gzip"} if zipped else {})
        self.send(method, path, data, headers | ({"content-type": kind, "content-length": str(len(data))} if data else {}))
        return b"".join(self.parts())

    def call(self, method: str, path: str, body: object = b"", kind: str = JSON, accept: str = JSON, zipped: bool = True) -> bytes:
        response = self.attempt(method, path, body, kind, accept, zipped)
        if self.status >= 300:
            raise RuntimeError(f"{method} {path}: {self.status} {response[:500]!r}")
        return response

    def succeeds(self, method: str, path: str, body: object = b"", kind: str = JSON, accept: str = JSON) -> bool:
        self.attempt(method, path, body, kind, accept)
        return self.status < 300

    def text(self, path: str, accept: str = JSON) -> bytes:
        return unzipped(self.call("GET", path, accept=accept))

    def json(self, method: str, path: str, body: object = b"") -> Any:
        return json.loads(unzipped(self.call(method, path, body)))


class Watch:
    """A watch on a connection of its own."""

    def __init__(self, api: Client, path: str, query: str, accept: str) -> None:
        self.client, self.accept, self.count, self.rest = api.another(), accept, 0, b""
        self.client.send("GET", f"{path}?watch=1&{query}", b"", {"accept": accept})
        self.body = self.client.parts()
        next(self.body)
        if self.client.status != 200:
            raise RuntimeError(f"watch {path}?{query}: {self.client.status}")

    def wait_for(self, count: int) -> None:
        """Reads until there have been so many events."""
        while self.count < count:
            part = next(self.body)
            if self.accept == JSON:
                self.count += part.count(b"\n")
                continue
            self.rest += part
            while len(self.rest) >= (end := 4 + int.from_bytes(self.rest[:4], "big")):
                self.rest, self.count = self.rest[end:], self.count + 1

    def close(self) -> None:
        self.client.socket.close()
