"""Logs, sessions and proxies to a real kubelet, through one member."""

import hashlib
import os
import pty
import re
import subprocess
import time
from pathlib import Path

import images
import kubernetes
import kubernetes.stream
from processes import Daemon, create, get, kubectl, run, until
from workload import fetch

POD = "talker"
COPIED_BYTES = 200_000_000


def check(server: str) -> None:
    """Needs the Service `resident`."""
    command = ["kubectl", f"--server={server}"]
    container = {"name": "cat", "image": images.BUSYBOX, "stdin": True, "command": ["sh", "-c", "echo started; exec cat"]}
    create({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": POD}, "spec": {"containers": [container]}})
    until("the pod", lambda: get("pod", POD)["status"]["phase"] == "Running")
    _logs_and_attach(command)
    _exec(command)
    _copy(command)

    run(*command, "debug", POD, f"--image={images.BUSYBOX}", "--container=debugger", "--profile=baseline", "--stdin", "--",
        "head", "-n1", stdin="debugged\n")
    until("the debugger's log", lambda: run(*command, "logs", POD, "--container=debugger") == "debugged\n")

    forwarder = Daemon("port-forward", *command, "port-forward", "--address=127.0.0.1", "service/resident", ":80")
    address = until("the forwarded port", lambda: re.findall(r"from (\S+) ->", forwarder.log.read_text()))[0]
    assert fetch(address, "volume/starts").startswith("resident\n")
    forwarder.stop()
    assert run(*command, "get", "--raw=/api/v1/namespaces/default/services/resident:80/proxy/volume/starts").startswith("resident\n")
    assert run(*command, "get", "--raw=/api/v1/nodes/node/proxy/healthz") == "ok"

    client = kubernetes.config.new_client_from_config(os.environ["KUBECONFIG"])
    client.configuration.host = server
    execute = kubernetes.client.CoreV1Api(client).connect_get_namespaced_pod_exec
    assert kubernetes.stream.stream(execute, POD, "default", command=["echo", "python"], stdout=True) == "python\n"
    kubectl("delete", "pod", POD, "--now", "--wait=false")


def _logs_and_attach(command: list[str]) -> None:
    follower = Daemon("logs", *command, "logs", "--follow", POD)
    until("the first line", lambda: follower.log.read_text() == "started\n")
    attached = Daemon("attach", *command, "attach", "--stdin", POD, stdin=subprocess.PIPE, bufsize=0)
    # containerd connects the input before the output, so the first line may not return.
    until("the echo", lambda: attached.process.stdin.write(b"typed\n") and "typed" in attached.log.read_text())
    until("the next line", lambda: follower.log.read_text().startswith("started\ntyped\n"))
    follower.stop()
    attached.stop()


def _exec(command: list[str]) -> None:
    assert run(*command, "exec", "--stdin", POD, "--", "wc", "-c", stdin="x" * 100_000).strip() == "100000"
    ends = pty.openpty()
    result = subprocess.run(
        [*command, "exec", "--stdin", "--tty", POD, "--", "sh", "-c", "test -t 0 && exit 7"],
        stdin=ends[1],
        capture_output=True,
        timeout=120,
        check=False,
    )
    for end in ends:
        os.close(end)
    assert result.returncode == 7, result


def _copy(command: list[str]) -> None:
    file, data = Path("copied"), os.urandom(COPIED_BYTES)
    file.write_bytes(data)
    run(*command, "cp", file, f"{POD}:/tmp/copied")
    file.unlink()
    reading = ["timeout", "300", *command, "exec", POD, "--", "sh", "-c", "cat /tmp/copied; exit 7"]
    with subprocess.Popen(reading, stdout=subprocess.PIPE) as reader:
        digest = hashlib.sha256(reader.stdout.read(COPIED_BYTES - 1_000_000))
        # The command ends meanwhile, and kubectl sends a ping every five seconds.
        time.sleep(6)
        digest.update(reader.stdout.read())
    assert (digest.digest(), reader.returncode) == (hashlib.sha256(data).digest(), 7)
