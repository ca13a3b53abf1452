"""A small metrics API behind the aggregation layer, for `kubectl top` and the real autoscaler."""

import datetime
import http.server
import json
import ssl
import threading

import images
from processes import create, get, kubectl, run, until
from sandbox import ADDRESS

VERSION = "metrics.k8s.io/v1beta1"


class Metrics(http.server.BaseHTTPRequestHandler):
    """Reports that each of `pods` uses 64 MiB."""

    pods: list[str] = []

    def do_GET(self) -> None:
        if self.path.partition("?")[0].endswith("/pods"):
            sample = {"timestamp": datetime.datetime.now(datetime.UTC).strftime("%FT%TZ"), "window": "30s",
                      "containers": [{"name": "busybox", "usage": {"cpu": "5m", "memory": "64Mi"}}]}
            items = [{"metadata": {"name": name, "namespace": "default"}, **sample} for name in self.pods]
            body = {"apiVersion": VERSION, "kind": "PodMetricsList", "items": items}
        else:
            body = {"apiVersion": "v1", "kind": "APIResourceList", "groupVersion": VERSION,
                    "resources": [{"name": "pods", "kind": "PodMetrics", "namespaced": True, "verbs": ["get", "list"]}]}
        content = json.dumps(body).encode()
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


def _serve() -> int:
    """Accepts only the published front-proxy CA, and returns the port."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=metrics", "-keyout", "metrics.key", "-out", "metrics.crt")
    published = get("configmap", "--namespace=kube-system", "extension-apiserver-authentication")["data"]
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cadata=published["requestheader-client-ca-file"])
    tls.verify_mode = ssl.CERT_REQUIRED
    tls.load_cert_chain("metrics.crt", "metrics.key")
    server = http.server.ThreadingHTTPServer((ADDRESS, 0), Metrics)
    server.socket = tls.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


def check(server: str) -> None:
    create(
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "metrics"}, "spec": {"ports": [{"port": 443}]}},
        {"apiVersion": "v1", "kind": "Endpoints", "metadata": {"name": "metrics"},
         "subsets": [{"addresses": [{"ip": ADDRESS}], "ports": [{"port": _serve()}]}]},
        {"apiVersion": "apiregistration.k8s.io/v1", "kind": "APIService", "metadata": {"name": "v1beta1.metrics.k8s.io"}, "spec": {
            "group": "metrics.k8s.io", "version": "v1beta1", "groupPriorityMinimum": 100, "versionPriority": 100,
            "service": {"namespace": "default", "name": "metrics"}, "insecureSkipTLSVerify": True}})
    kubectl("create", "deployment", "scaled", f"--image={images.BUSYBOX}", "--", "sh", "-c", "trap exit TERM; sleep 1d & wait")

    def running() -> list[str]:
        return [pod["metadata"]["name"] for pod in get("pods", "--selector=app=scaled", "--field-selector=status.phase=Running")["items"]]

    Metrics.pods = until("the pod", running)
    # It also refreshes kubectl's cache, which `top` would not.
    until("the discovery", lambda: "PodMetrics" in kubectl(f"--server={server}", "api-resources"))
    assert kubectl(f"--server={server}", "top", "pods", "--no-headers").split() == [*Metrics.pods, "5m", "64Mi"]
    kubectl("autoscale", "deployment", "scaled", "--max=2", "--memory=16Mi")
    until("the second pod", lambda: len(running()) == 2)
    kubectl("delete", "--wait=false", "hpa/scaled", "deployment/scaled", "apiservice/v1beta1.metrics.k8s.io", "service/metrics")
