"""The base of the chart's tests: one release in a namespace of its own, and the recipes of the chart's README."""

import base64
import itertools
import re
import signal
import unittest
import uuid
from pathlib import Path
from typing import Any

from manual import code_blocks
from node import VOLUMES
from processes import CHECKOUT, CommandError, create, get, kubectl, log_tails, note, run, until, write

CHART = CHECKOUT / "charts/keelson"
RECIPES = code_blocks("charts/keelson/README.md")
BUILD_COMMAND = RECIPES["Run Keelson in Kubernetes"][0].splitlines()[0]
# Each installation gets these, so that pods fit on the node and are noticed sooner. The time to fail stays the same.
VALUES = {
    "image": {"repository": "registry.example.com/keelson", "tag": BUILD_COMMAND.split(":")[1].split()[0], "pullPolicy": "Never"},
    "resources": {"requests": {"cpu": "10m", "memory": "32Mi"}},
    "startupProbe": {"periodSeconds": 1, "failureThreshold": 300}, "readinessProbe": {"periodSeconds": 1, "failureThreshold": 15}}
PRELUDE = """
trap 'jobs -p | xargs -r kill || true' EXIT
export KEELSONCTL_DIAL_TIMEOUT=30s KEELSONCTL_COMMAND_TIMEOUT=60s
docker() { :; }
helm() { if [ $1 = install ]; then command helm "$@" --values values.json; else command helm "$@"; fi; }
"""
NUMBERS = itertools.count(1)


class Release(unittest.TestCase):
    def setUp(self) -> None:
        self.namespace = f"store{next(NUMBERS)}"
        self.folder = write(f"{self.namespace}/values.json", VALUES).parent
        (self.folder / "charts").symlink_to(CHART.parent)

    def run(self, result: Any = None) -> None:
        before = len(result.failures + result.errors)
        super().run(result)
        try:
            if len(result.failures + result.errors) > before:
                note(self.kubectl("get", "pods,pvc,events"))
                note(log_tails(f"pods/{self.namespace}_*/*/*.log", lines=20))
            kubectl("delete", "namespace", self.namespace, "--wait=false", "--ignore-not-found")
        except (CommandError, OSError) as error:
            # An exception would keep unittest from printing the failures that it has collected.
            if result.wasSuccessful():
                raise
            note(str(error))

    def recipe(self, heading: str, index: int = 0, replacing: dict[str, str] | None = None) -> str:
        """Executes a code block of the README. The image is already on the node."""
        note(heading)
        script = RECIPES[heading][index]
        for old, new in (replacing or {}).items():
            script = script.replace(old, new)
        script = re.sub(r"\bstore\b", self.namespace, script)
        # A user waits for the forwarded port before typing on.
        script = re.sub(r"(\d+):\d+ &\n", r"\g<0>until ss -Hltn src 127.0.0.1:\1 | grep . >/dev/null; do sleep 0.1; done\n", script)
        return run("bash", "-eo", "pipefail", "-c", PRELUDE + script, cwd=self.folder, seconds=400)

    def kubectl(self, *words: object, stdin: str = "") -> str:
        return kubectl("--namespace", self.namespace, *words, stdin=stdin)

    def get(self, *words: str) -> Any:
        return get("--namespace", self.namespace, *words)

    def helm(self, command: str, *words: object) -> str:
        note(f"helm {command}")
        return run("helm", command, "keelson", "--namespace", self.namespace, *words, cwd=self.folder, seconds=400)

    def install(self, values: str, chart: Path = CHART) -> None:
        self.helm("install", chart, "--create-namespace", "--wait", "--values=values.json", "--set", values)

    def upgrade(self, values: str, *flags: str) -> None:
        self.helm("upgrade", CHART, "--reuse-values", "--set", values, *flags)

    def control(self, ordinal: int, *words: str) -> str:
        return self.kubectl("exec", f"keelson-{ordinal}", "--", "keelsonctl", "--dial-timeout=30s", "--command-timeout=30s", *words)

    def host(self, service: str) -> str:
        return f"{service}.{self.namespace}.svc.cluster.local"

    def secret(self, name: str) -> list[Path]:
        """Saves a Secret, and returns its CA, certificate and key."""
        data = self.get("secret", name)["data"]
        return [write(self.folder / name / key, base64.b64decode(data[key]).decode()) for key in ("ca.crt", "tls.crt", "tls.key")]

    def claim(self, name: str) -> Path:
        """Creates a claim, and returns the directory of its volume."""
        create({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name, "namespace": self.namespace},
                "spec": {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}})
        return VOLUMES / until("a volume", lambda: self.get("pvc", name)["spec"].get("volumeName"))

    def save_snapshot(self) -> None:
        """Saves snapshot.db to a new claim `backups`, as a file that only root can read."""
        ca, certificate, key = self.secret("keelson-etcd-client")
        run("keelsonctl", "--endpoints", f"https://{self.host('keelson-0.keelson-headless')}:2379", "--cacert", ca, "--cert", certificate,
            "--key", key, "--dial-timeout=30s", "snapshot", "save", self.claim("backups") / "snapshot.db")

    def pods(self) -> list[Any]:
        return self.get("pods", "--selector=app.kubernetes.io/name=keelson")["items"]

    def ready_pods(self) -> dict[str, str]:
        """Returns their UIDs by name."""
        return {
            pod["metadata"]["name"]: pod["metadata"]["uid"] for pod in self.pods() if "deletionTimestamp" not in pod["metadata"]
            and any(each["type"] == "Ready" and each["status"] == "True" for each in pod["status"].get("conditions", []))}

    def send_signal(self, ordinal: int, number: signal.Signals) -> None:
        container = self.get("pod", f"keelson-{ordinal}")["status"]["containerStatuses"][0]["containerID"].rpartition("/")[2]
        run("ctr", "--namespace=k8s.io", "tasks", "kill", "--signal", number.name, container)

    def lose_volumes(self, *ordinals: int) -> None:
        self.kubectl("delete", "--wait=false", *(f"pvc/data-keelson-{ordinal}" for ordinal in ordinals))
        # With a grace period, the pods would stop one after another, and repair each other.
        self.kubectl("delete", "--now", *(f"pod/keelson-{ordinal}" for ordinal in ordinals))

    def wait_for_log(self, ordinal: int, text: str) -> None:
        until(f"keelson-{ordinal} to log {text!r}", lambda: text in self.kubectl("logs", f"keelson-{ordinal}"))

    def expect_waiting(self, *ordinals: int) -> None:
        for ordinal in ordinals:
            self.wait_for_log(ordinal, "has no data, and waits: it may not bootstrap")
            self.kubectl("exec", f"keelson-{ordinal}", "--", "sh", "-c", "test ! -e /var/lib/keelson/data")

    def settle(self, count: int) -> None:
        self.kubectl("rollout", "status", "statefulset/keelson", "--timeout=240s")
        until(f"{count} ready pods", lambda: len(self.ready_pods()) == count)

    def expect_store(self, count: int, kept: str = "yes") -> None:
        """Checks that the pods are the voters of one store, in which the key `kept` has this value."""
        self.settle(count)
        until(f"{count} voters", lambda: re.findall(r"(true|false)\n", self.control(0, "member", "list")) == ["false"] * count)
        value = uuid.uuid4().hex
        self.control(0, "put", "kept-later", value)
        for ordinal in range(count):
            self.assertEqual(self.control(ordinal, "get", "--prefix", "kept", "--print-value-only").split(), [*kept.split(), value])
