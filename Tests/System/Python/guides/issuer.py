"""Stands in for the OIDC issuer login.example.com, and for kubelogin, on a machine of machine.py.

`serve` publishes the issuer's key. `token CLIENT` prints Ann's ID token. `get-token FLAGS` is kubelogin after a login.
"""

import base64
import http.server
import json
import ssl
import subprocess
import sys
import time

URL = "https://login.example.com"
# The test creates these. One key serves TLS and signs the tokens.
CERTIFICATE = "/run/issuer.crt"
KEY = "/run/issuer.key"


def encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def token(issuer: str, client: str) -> str:
    claims = {"iss": issuer, "aud": client, "sub": "7", "exp": int(time.time()) + 600, "email": "ann@example.com", "groups": ["shop-team"]}
    text = ".".join(encoded(json.dumps(part).encode()) for part in [{"alg": "RS256", "kid": "k"}, claims])
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", KEY], input=text.encode())
    return f"{text}.{encoded(signature)}"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        modulus = subprocess.check_output(["openssl", "rsa", "-in", KEY, "-noout", "-modulus"], text=True).strip().partition("=")[2]
        documents = {
            "/.well-known/openid-configuration": {"issuer": URL, "jwks_uri": f"{URL}/keys"},
            "/keys": {"keys": [{"kty": "RSA", "kid": "k", "e": "AQAB", "n": encoded(bytes.fromhex(modulus))}]},
        }
        body = json.dumps(documents[self.path]).encode()

        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def serve() -> None:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(CERTIFICATE, KEY)
    server = http.server.HTTPServer(("127.0.0.1", 443), Handler)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    server.serve_forever()


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["serve"]:
            serve()
        case ["token", client]:
            print(token(URL, client))
        case ["get-token", *arguments]:
            flags = dict(argument.split("=") for argument in arguments)
            status = {"token": token(flags["--oidc-issuer-url"], flags["--oidc-client-id"])}
            print(json.dumps({"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": status}))
        case _:
            sys.exit(__doc__)
