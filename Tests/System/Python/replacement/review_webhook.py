"""An admission or conversion webhook on loopback, in the process that uses it."""

import base64
import json
import ssl
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from harness import Pair

Object = dict[str, Any]


class ReviewWebhook:
    def __init__(self, folder: Path, respond: Callable[[str, Object], Object]) -> None:
        """`respond` gets the name in the webhook's URL and a review's request, and returns its response."""
        class Handler(BaseHTTPRequestHandler):
            protocol_version, disable_nagle_algorithm, wbufsize = "HTTP/1.1", True, -1

            def do_POST(self) -> None:
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                request = review.pop("request")
                review["response"] = {"uid": request["uid"]} | respond(self.path[1:].partition("?")[0], request)
                body = json.dumps(review).encode()
                self.send_response_only(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        class Server(ThreadingHTTPServer):
            request_queue_size = 128

        self.ca = Pair(folder / "webhook-ca")
        pair = Pair(folder / "webhook", self.ca, "serverAuth")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pair.certificate, pair.key)
        self.server = Server(("127.0.0.1", 0), Handler)
        self.server.socket = tls.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def client_config(self, name: str = "") -> Object:
        bundle = base64.b64encode(self.ca.certificate.read_bytes()).decode()
        return {"url": f"https://127.0.0.1:{self.server.server_port}/{name}", "caBundle": bundle}

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
