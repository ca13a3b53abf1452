"""A proxy in front of an S3 server on loopback that injects faults. It also mocks the AWS sources of credentials.

Usage: s3_fault_proxy.py PORT UPSTREAM_PORT KEY_ID SECRET

GET /_fault/NAME replaces the fault, and GET /_count returns how often it has struck. As a forward proxy, it connects
every host to the upstream port.
"""

import base64
import http.client
import http.server
import json
import selectors
import socket
import sys
import threading
import time
import urllib.parse

PORT, UPSTREAM, KEY_ID, SECRET = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3], sys.argv[4]
TOKEN = "mock-token"
lock = threading.Lock()
fault, count = "none", 0
seen: set[str] = set()


def strikes(name: str, once_for: str | None = None) -> bool:
    """Returns whether the fault is active, and counts it. With `once_for`, each such request is hit only once."""
    global count
    with lock:
        if fault != name or once_for in seen:
            return False
        if once_for is not None:
            seen.add(once_for)
        count += 1
        return True


def error(code: str) -> bytes:
    return f'<?xml version="1.0"?><Error><Code>{code}</Code><Message>injected</Message></Error>'.encode()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, format: str, *args: object) -> None:
        pass

    def respond(self, status: int, body: bytes, headers: list[tuple[str, str]] | None = None) -> None:
        self.send_response(status)
        for name, value in headers or []:
            if name.lower() in ("etag", "content-range", "x-amz-bucket-region"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def drop(self) -> None:
        self.close_connection = True

    def do_CONNECT(self) -> None:
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(b"ann:p@ss").decode():
            return self.respond(407, b"")
        with socket.create_connection(("127.0.0.1", UPSTREAM)) as upstream, selectors.DefaultSelector() as selector:
            self.wfile.write(b"HTTP/1.1 200 Connection established\r\n\r\n")
            selector.register(upstream, selectors.EVENT_READ, self.connection)
            selector.register(self.connection, selectors.EVENT_READ, upstream)
            while (events := selector.select(30)) and (data := events[0][0].fileobj.recv(65536)):
                events[0][0].data.sendall(data)
        self.drop()

    def serve(self) -> None:
        global fault, count
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        url = urllib.parse.urlsplit(self.path)
        if url.path.startswith("/_fault/"):
            with lock:
                fault, count = url.path.removeprefix("/_fault/"), 0
                seen.clear()
            self.respond(200, b"")
        elif url.path == "/_count":
            self.respond(200, str(count).encode())
        elif url.path.startswith(("/_sts", "/_container", "/latest/")):
            self.serve_credentials(url.path, body)
        else:
            self.serve_storage(url, body)

    do_GET = do_PUT = do_POST = do_DELETE = serve

    def serve_credentials(self, path: str, body: bytes) -> None:
        fields = {"AccessKeyId": KEY_ID, "SecretAccessKey": SECRET, "Expiration": "2100-01-01T00:00:00Z"}
        form = urllib.parse.parse_qs(body.decode())
        has_session = self.headers["X-aws-ec2-metadata-token"] == TOKEN
        if path == "/_sts" and form.get("WebIdentityToken") == [TOKEN] and form.get("RoleArn") == ["arn:aws:iam::1:role/a"]:
            inner = "".join(f"<{name}>{value}</{name}>" for name, value in fields.items())
            result = f"<AssumeRoleWithWebIdentityResult><Credentials>{inner}</Credentials></AssumeRoleWithWebIdentityResult>"
            self.respond(200, f"<AssumeRoleWithWebIdentityResponse>{result}</AssumeRoleWithWebIdentityResponse>".encode())
        elif path == "/latest/api/token" and self.command == "PUT" and self.headers["X-aws-ec2-metadata-token-ttl-seconds"]:
            self.respond(200, TOKEN.encode())
        elif path == "/latest/meta-data/iam/security-credentials/" and has_session:
            self.respond(200, b"node-role\n")
        elif path.endswith("/node-role") and has_session or path == "/_container" and self.headers["Authorization"] == TOKEN:
            self.respond(200, json.dumps(fields).encode())
        else:
            self.respond(403, b"<ErrorResponse>" + error("InvalidIdentityToken")[21:] + b"</ErrorResponse>")

    def serve_storage(self, url: urllib.parse.SplitResult, body: bytes) -> None:
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        path = url.path + ("?" + url.query if url.query else "")
        request = f"{self.command} {path}"
        is_put, is_completion = self.command == "PUT", self.command == "POST" and "uploadId" in query
        if strikes("outage"):
            return self.drop()
        if strikes("unavailable", request):
            return self.respond(503, error("SlowDown"))
        if (is_put or is_completion) and strikes("error-in-200", request):
            return self.respond(200, b" \n " + error("InternalError"))
        if query.get("list-type") and "continuation-token" not in query and strikes("empty-pages"):
            # MinIO's token is the name after which the listing continues.
            token = base64.b64encode((query.get("start-after") or query["prefix"] + "!").encode()).decode()
            page = f"<IsTruncated>true</IsTruncated><NextContinuationToken>{token}</NextContinuationToken>"
            return self.respond(200, f"<ListBucketResult>{page}</ListBucketResult>".encode())
        if self.headers["If-None-Match"] and strikes("no-conditions"):
            return self.respond(501, error("NotImplemented"))
        if (self.command == "DELETE" or is_put and not self.headers["Content-MD5"]) and strikes("locked"):
            return self.respond(403, error("AccessDenied"))
        is_download: bool = self.command == "GET" and path.endswith(".data")
        if query.get("partNumber") == "2" and strikes("hang") or is_download and strikes("hang-data"):
            while fault.startswith("hang"):
                time.sleep(0.05)
            return self.drop()

        upstream = http.client.HTTPConnection("127.0.0.1", UPSTREAM, timeout=60)
        try:
            upstream.putrequest(self.command, path, skip_host=True, skip_accept_encoding=True)
            for name, value in self.headers.items():
                upstream.putheader(name, value)
            if is_put and body and strikes("cut-uploads", request):
                upstream.endheaders(body[: len(body) // 2])
                return self.drop()
            upstream.endheaders(body)
            response = upstream.getresponse()
            status, headers, content = response.status, response.getheaders(), response.read()
        finally:
            upstream.close()
        if (is_put or is_completion) and (strikes("lost-responses", request) or strikes("ignored-conditions", request)):
            return self.drop()
        if status == 412 and strikes("ignored-conditions"):
            status, content = 200, b""
        if status == 206 and url.path.endswith(".data") and strikes("corruption"):
            content = content[:-1] + bytes([content[-1] ^ 1])
        self.respond(status, content, headers)


server = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
print("ready", flush=True)
server.serve_forever()
