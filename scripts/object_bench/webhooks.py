"""Admission webhooks that allow everything. Those whose names start with `mutate` add a label to new objects."""

import base64
import json
import re
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from harness import Pair

from object_bench.samples import GROUP, Object


class Webhooks:
    def __init__(self, folder: Path) -> None:
        called: set[str] = set()

        class Handler(BaseHTTPRequestHandler):
            protocol_version, disable_nagle_algorithm, wbufsize = "HTTP/1.1", True, -1

            def do_POST(self) -> None:
                review, name = self.rfile.read(int(self.headers["Content-Length"])), self.path[1:].partition("?")[0]
                called.add(name)
                response: Object = {"uid": re.findall(rb'"uid":"([^"]+)"', review[:200])[0].decode(), "allowed": True}
                if name.startswith("mutate") and b'"operation":"CREATE"' in review:
                    patch = json.dumps([{"op": "add", "path": f"/metadata/labels/{name}", "value": "done"}])
                    response |= {"patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}
                body = json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response}).encode()
                self.send_response_only(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        class Server(ThreadingHTTPServer):
            request_queue_size = 128

        self.called, self.ca = called, Pair(folder / "webhook-ca")
        pair, tls = Pair(folder / "webhook", self.ca, "serverAuth"), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pair.certificate, pair.key)
        self.server = Server(("127.0.0.1", 0), Handler)
        self.server.socket = tls.wrap_socket(self.server.socket, server_side=True)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def entry(self, name: str) -> Object:
        """Returns a webhook of a configuration, without its rules."""
        bundle = base64.b64encode(self.ca.certificate.read_bytes()).decode()
        return {
            "name": f"{name}.{GROUP}", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
            "clientConfig": {"url": f"https://127.0.0.1:{self.server.server_port}/{name}", "caBundle": bundle}}
