"""An apply set gets an image that crashes, and returns to its previous version by itself."""

import json
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import images
from processes import get, kubectl, until
from workload import fetch

CRASHING = "localhost/crashing:test"


def release(image: str) -> str:
    """Returns a migration Job, a Deployment and its Service. The migration succeeds in both images."""
    labels = {"app": "shop"}
    migration = {"restartPolicy": "Never", "containers": [{"name": "c", "image": image, "command": ["env"]}]}
    server = {"terminationGracePeriodSeconds": 0, "containers": [{
        "name": "c", "image": image, "command": ["sh", "-ec", "hostname >/tmp/name; exec httpd -f -h /tmp"],
        "readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 1}}]}
    return "\n".join(map(json.dumps, [
        {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "migrate", "annotations": {"keelson.dev/replace": "true"}},
         "spec": {"template": {"spec": migration}}},
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "shop"},
         "spec": {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": server}}},
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "shop"}, "spec": {"selector": labels, "ports": [{"port": 80}]}}]))


def check(kubeconfig: Path) -> None:
    def apply(image: str, *flags: str) -> subprocess.CompletedProcess[str]:
        words = ["keelsonctl", "apply", f"--kubeconfig={kubeconfig}", "-f", "-", "--applyset=shop", "--prune"]
        words += ["--wait", "--rollback-on-failure"]
        return subprocess.run([*words, *flags], input=release(image), capture_output=True, text=True, timeout=400, check=False)

    # Its shell finds no httpd.
    broken = images.Image()
    broken.add_programs("/bin", "sh")
    broken.load({CRASHING: {}})
    first = apply(images.BUSYBOX)
    assert first.returncode == 0, first
    address, done = get("service", "shop")["spec"]["clusterIP"], threading.Event()
    name = until("the Service", lambda: fetch(address, "name", seconds=1))

    def send() -> None:
        while not done.wait(0.1):
            assert fetch(address, "name") == name

    with ThreadPoolExecutor() as pool:
        traffic = pool.submit(send)
        try:
            second = apply(CRASHING, "--timeout=8s")
            until("the crashing pod to go", lambda: len(get("pods", "--selector=app=shop")["items"]) == 1)
        finally:
            done.set()
        traffic.result()
    assert second.returncode == 1, second
    assert "job.batch/migrate replaced" in second.stdout, second
    assert "deployment.apps/shop in default: " in second.stderr, second
    for workload in get("job/migrate", "deployment/shop")["items"]:
        assert workload["spec"]["template"]["spec"]["containers"][0]["image"] == images.BUSYBOX
    kubectl("delete", "job/migrate", "deployment/shop", "service/shop", "secret/shop", "--wait=false")
