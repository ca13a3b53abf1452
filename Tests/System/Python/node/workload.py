"""Pods that depend on a token, a Secret, a ConfigMap and a volume, and report what they see over HTTP."""

import base64
import contextlib
import json
import threading
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import images
from processes import create, get, kubectl, until

# A CGI program that reads the Secret through the Service kubernetes, without retries.
READ_SECRET = """#!/bin/sh
printf 'Content-Type: text/plain\\r\\n\\r\\n'
cd /var/run/secrets/kubernetes.io/serviceaccount
curl -sS --max-time 30 --cacert ca.crt -H "Authorization: Bearer $(cat token)" \\
  "https://$KUBERNETES_SERVICE_HOST/api/v1/namespaces/default/secrets/stage" 2>&1
"""
SERVE = """echo "$STAGE" >>/www/volume/starts
ln -s /var/run/secrets/kubernetes.io/serviceaccount /www/account
exec httpd -f -h /www
"""


def server(name: str) -> list[dict[str, Any]]:
    """Returns a Deployment and its Service."""
    labels = {"app": name}
    volumes = {"secret": {"secret": {"secretName": "stage"}}, "volume": {"persistentVolumeClaim": {"claimName": "starts"}},
               "cgi-bin": {"configMap": {"name": "cgi", "defaultMode": 0o755}}}
    pod = {
        "serviceAccountName": "reader", "terminationGracePeriodSeconds": 1,
        "volumes": [{"name": volume, **source} for volume, source in volumes.items()],
        "containers": [{
            "name": "httpd", "image": images.BUSYBOX, "command": ["sh", "-ec", SERVE], "env": [{"name": "STAGE", "value": name}],
            "volumeMounts": [{"name": volume, "mountPath": f"/www/{volume}"} for volume in volumes]}]}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
         "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}},
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": {"selector": labels, "ports": [{"port": 80}]}}]


def fetch(host: str, path: str, seconds: float = 60) -> str:
    with urllib.request.urlopen(f"http://{host}/{path}", timeout=seconds) as response:
        return response.read().decode()


def secret_from_api(host: str) -> str:
    response = fetch(host, "cgi-bin/secret")
    assert '"kind": "Secret"' in response, f"a pod's request failed: {response}"
    return base64.b64decode(json.loads(response)["data"]["name"]).decode()


class Workload:
    """One pod, the resident, runs all the time. Each check starts another."""

    def __init__(self) -> None:
        kubectl("create", "serviceaccount", "reader")
        kubectl("create", "role", "reader", "--verb=get", "--resource=secrets")
        kubectl("create", "rolebinding", "reader", "--role=reader", "--serviceaccount=default:reader")
        kubectl("create", "secret", "generic", "stage", "--from-literal=name=resident")
        kubectl("create", "configmap", "cgi", f"--from-literal=secret={READ_SECRET}")
        create({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "starts"},
                "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}})
        self.started: list[str] = []
        self.resident = self.start("resident")

    def start(self, name: str) -> str:
        """Starts a pod, and returns the address of its Service once that responds."""
        create(*server(name))
        self.started.append(name)
        address = get("service", name)["spec"]["clusterIP"]
        until(f"the pod {name}", lambda: fetch(address, "volume/starts", seconds=1))
        return address

    def check(self, stage: str) -> None:
        """Checks that a pod starts, that both pods see a change of the Secret, and that no container has restarted."""
        kubectl("patch", "secret", "stage", "--patch", json.dumps({"stringData": {"name": stage}}))
        for host in (self.start(stage), self.resident):
            assert secret_from_api(host) == stage
            until("the mounted Secret", lambda host=host: fetch(host, "secret/name") == stage)
        starts = until("the Service's name", lambda: fetch(f"{stage}.default.svc.cluster.local", "volume/starts")).split()
        assert starts == self.started, starts
        kubectl("delete", "deployment,service", stage, "--wait=false")

    @contextlib.contextmanager
    def serving(self, *, with_api: bool) -> Iterator[None]:
        """Sends requests to the resident meanwhile, which may make it call the API. None must fail."""
        done = threading.Event()

        def send() -> None:
            while not done.wait(0.2):
                # httpd measures a file before it opens it, so it may truncate a Secret that changes.
                assert secret_from_api(self.resident) if with_api else fetch(self.resident, "volume/starts")

        with ThreadPoolExecutor() as pool:
            traffic = pool.submit(send)
            try:
                yield
            finally:
                done.set()
            traffic.result()
