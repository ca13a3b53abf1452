"""A webhook server for tests. The path of a request selects its behaviour.

Usage: admission_webhook.py CERTIFICATE_FILE
It generates a certificate for 127.0.0.1 and for the service `hook` in the namespace `shop`, and prints its port.
"""

import base64
import http.server
import json
import ssl
import subprocess
import sys
import threading
import time

# Set when /colors gets a request. /patient waits for that.
asked = threading.Event()


def label(request):
    """Gives each object a label."""
    labels = dict(request["object"]["metadata"].get("labels", {}), team="shop")
    steps = [{"op": "add", "path": "/metadata/labels", "value": labels}]
    patch = base64.b64encode(json.dumps(steps).encode()).decode()
    return {"allowed": True, "patchType": "JSONPatch", "patch": patch}


def colors(request):
    """Denies one colour, and warns of another."""
    asked.set()
    color = request["object"].get("data", {}).get("color")
    if color == "red":
        return {"allowed": False, "status": {"message": "red is sold out"}}
    return {"allowed": True, "warnings": ["green is nearly sold out"] if color == "green" else []}


def patient(request):
    """Responds only after /colors has got a request."""
    asked.clear()
    print("waiting", flush=True)
    return {"allowed": asked.wait(60)}


def late(request):
    """Responds too late."""
    time.sleep(60)
    return {"allowed": True}


def convert(request):
    """Converts gadgets to another version: v1 has a size with its unit, v2 a number."""
    version = request["desiredAPIVersion"]
    for gadget in request["objects"]:
        gadget["apiVersion"] = version
        spec = gadget["spec"]
        if version.endswith("/v2"):
            gadget["spec"] = {"amount": int(spec["size"].split()[0])}
        else:
            gadget["spec"] = {"size": "%d ml" % spec["amount"]}
    return {"result": {"status": "Success"}, "convertedObjects": request["objects"]}


class Webhook(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # members reuse connections

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        answers = {"/label": label, "/colors": colors, "/patient": patient, "/late": late,
                   "/convert": convert}
        response = answers[self.path.split("?")[0]](review["request"])
        response["uid"] = review["request"]["uid"]
        answer = {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response}
        body = json.dumps(answer).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *values):
        pass


certificate = sys.argv[1]
key = certificate + ".key"
names = "subjectAltName=IP:127.0.0.1,DNS:hook.shop.svc"
subprocess.run(
    ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
     "-subj", "/CN=hook", "-addext", names, "-days", "2", "-keyout", key, "-out", certificate],
    check=True, capture_output=True)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(certificate, key)
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Webhook)
server.daemon_threads = True
# Each connection's own thread performs the TLS handshake.
server.socket = context.wrap_socket(
    server.socket, server_side=True, do_handshake_on_connect=False)
print(server.server_address[1], flush=True)
server.serve_forever()
