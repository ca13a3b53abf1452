"""The HTTP client of the Python tests."""

import http.client
import json
import socket
import ssl
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple

TIMEOUT_SECONDS = 120
Headers = Mapping[str, str] | None


class Response(NamedTuple):
    status: int
    # The body, which is decoded if it is JSON.
    content: Any
    headers: http.client.HTTPMessage

    @property
    def warnings(self) -> list[str]:
        return self.headers.get_all("Warning", [])


def tls_context(ca: Path | None = None) -> ssl.SSLContext:
    """Without a CA, the server is not verified."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if ca:
        context.load_verify_locations(ca)
    else:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path: str) -> None:
        super().__init__("localhost")
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(TIMEOUT_SECONDS)
        self.sock.connect(self.path)


class Connection:
    """A persistent connection to `http://HOST:PORT`, `https://HOST:PORT` or `unix://PATH`, for one request at a time."""

    def __init__(self, url: str, token: str = "", tls: ssl.SSLContext | None = None) -> None:
        scheme, _, address = url.partition("://")
        self.url, self.token = url, token
        self.socket = (
            http.client.HTTPSConnection(address, context=tls or tls_context(), timeout=TIMEOUT_SECONDS) if scheme == "https"
            else UnixConnection(address) if scheme == "unix" else http.client.HTTPConnection(address, timeout=TIMEOUT_SECONDS))

    def send(self, method: str, path: str, body: object = None, headers: Headers = None) -> None:
        """Sends a body that is no string as JSON, and as a merge patch with PATCH."""
        fields = {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        if self.token:
            fields["Authorization"] = f"Bearer {self.token}"
        data = body if body is None or isinstance(body, str | bytes) else json.dumps(body).encode()
        self.socket.request(method, path, data, {**fields, **(headers or {})})

    def stream(self, method: str, path: str, body: object = None, headers: Headers = None) -> http.client.HTTPResponse:
        """Returns the response before its body is read."""
        self.send(method, path, body, headers)
        return self.socket.getresponse()

    def call(self, method: str, path: str, body: object = None, headers: Headers = None) -> Response:
        response = self.stream(method, path, body, headers)
        text = response.read().decode()
        is_json = text and "json" in response.getheader("Content-Type", "")
        return Response(response.status, json.loads(text) if is_json else text, response.headers)

    def close(self) -> None:
        self.socket.close()


def request(
    url: str, method: str, path: str, body: object = None, headers: Headers = None, token: str = "", tls: ssl.SSLContext | None = None,
) -> Response:
    """Sends one request on a connection of its own."""
    with closing(Connection(url, token, tls)) as connection:
        return connection.call(method, path, body, headers)
