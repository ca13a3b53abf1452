"""A cluster with every feature on that must not change any result.

Its three members are restored from a backup. They encrypt all resources, audit all requests, back up continuously, and require
a password in the etcd API. Mutating and validating webhooks and policies match every request, and allow it.

    with Cluster(programs, folder, ports) as cluster:
        cluster.follower().call("GET", "/api/v1/namespaces")

As a program it only restores the members, prints their flags as a line of JSON, and serves the webhooks until it is killed.
"""

import argparse
import base64
import contextlib
import http.server
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, Self, TypeVar

import http_client

ROOT_USER = "root:secret"
NAME = "allow-everything"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
TIMEOUT_SECONDS = 120
# On a busy machine a process stalls for seconds. An election fails the writes in flight.
ELECTION_FLAG = "--election-timeout=4000"
CLIENT_TIMEOUTS = {"KEELSONCTL_DIAL_TIMEOUT": "30s", "KEELSONCTL_COMMAND_TIMEOUT": "60s"}

Found = TypeVar("Found")
JSON = dict[str, Any]


def until(what: str, condition: Callable[[], Found | None]) -> Found:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not (found := condition()):
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)
    return found


def run(*words: str | Path) -> str:
    result = subprocess.run(
        words, input="", capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False, env=os.environ | CLIENT_TIMEOUTS)
    assert result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"
    return result.stdout


def random_key() -> str:
    return base64.b64encode(os.urandom(32)).decode()


class Webhook(http.server.ThreadingHTTPServer):
    """An admission webhook on loopback. `decide` gets the path and the request, and returns fields of the response."""

    request_queue_size = 256

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True
        server: "Webhook"

        def do_POST(self) -> None:
            review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            request = review.pop("request")
            response = {"uid": request["uid"], "allowed": True} | self.server.decide(self.path.partition("?")[0], request)
            body = json.dumps(review | {"response": response}).encode()
            self.send_response_only(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def __init__(self, folder: Path, decide: Callable[[str, JSON], JSON] = lambda _path, _request: {}) -> None:
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.decide = decide
        certificate, key = folder / "webhook.crt", folder / "webhook.key"
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=webhook",
            "-addext", "subjectAltName=IP:127.0.0.1", "-days", "2", "-keyout", key, "-out", certificate)
        self.bundle = base64.b64encode(certificate.read_bytes()).decode()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def handle_error(self, request: socket.socket | tuple[bytes, socket.socket], client_address: Any) -> None:
        # A member that is killed breaks its connections.
        if not isinstance(sys.exception(), OSError):
            super().handle_error(request, client_address)

    def entry(self, path: str) -> JSON:
        """Returns an element of a configuration's `webhooks` that matches everything."""
        client = {"url": f"https://127.0.0.1:{self.server_port}{path}", "caBundle": self.bundle}
        return {"name": "everything.example.com", "clientConfig": client, "rules": rules("*"), "sideEffects": "None",
                "admissionReviewVersions": ["v1"], "timeoutSeconds": 30}


def rules(*operations: str) -> list[JSON]:
    return [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": operations, "resources": ["*/*"]}]


def admission_objects(webhook: Webhook) -> dict[str, JSON]:
    """Returns the webhooks and policies by resource."""
    mutation = {"patchType": "JSONPatch", "jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/kind', value: request.kind.kind}]"}}
    validation = {"expression": "object != null || oldObject != null"}
    return {
        "mutatingwebhookconfigurations": {"webhooks": [webhook.entry("/mutate")]},
        "validatingwebhookconfigurations": {"webhooks": [webhook.entry("/validate")]},
        "mutatingadmissionpolicies": {"spec": {
            "matchConstraints": {"resourceRules": rules("CREATE", "UPDATE", "CONNECT")}, "mutations": [mutation],
            "failurePolicy": "Fail", "reinvocationPolicy": "IfNeeded"}},
        "mutatingadmissionpolicybindings": {"spec": {"policyName": NAME}},
        "validatingadmissionpolicies": {"spec": {"matchConstraints": {"resourceRules": rules("*")}, "validations": [validation]}},
        "validatingadmissionpolicybindings": {"spec": {"policyName": NAME, "validationActions": ["Deny"]}},
    }


class Member:
    def __init__(self, cluster: "Cluster", name: str, host: str, ports: Sequence[int]) -> None:
        self.cluster, self.name = cluster, name
        self.endpoint, self.peer_url = f"http://{host}:{ports[0]}", f"http://{host}:{ports[1]}"
        self.url = f"https://{host}:{ports[2]}"
        self.data = cluster.folder / name
        self.kubeconfig, self.ca_file = self.data / "kube/admin.kubeconfig", self.data / "kube/ca.crt"
        self.log, self.audit_log = cluster.folder / f"{name}.log", cluster.folder / f"{name}.audit"
        self.identity = [f"--name={name}", f"--data-dir={self.data}", f"--initial-advertise-peer-urls={self.peer_url}"]
        self.flags = [
            *self.identity, f"--listen-client-urls={self.endpoint}", f"--advertise-client-urls={self.endpoint}",
            f"--listen-peer-urls={self.peer_url}", f"--listen-kube-urls={self.url}", f"--audit-log-path={self.audit_log}"]
        self.process: subprocess.Popen[bytes] | None = None
        self.log_offset = 0

    @property
    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def launch(self, *flags: str) -> None:
        with self.log.open("ab") as log:
            self.log_offset = log.tell()
            command = [str(self.cluster.programs / "keelson"), *self.flags, *self.cluster.flags, *flags]
            # The tests' own variables would stop a member. Its peers use plain ports on loopback.
            environment = {name: value for name, value in os.environ.items() if not name.startswith("KEELSON_")}
            environment["KEELSON_ALLOW_UNAUTHENTICATED_ETCD"] = "true"
            self.process = subprocess.Popen(command, stdout=log, stderr=log, env=environment)

    def wait(self) -> None:
        def is_ready() -> bool:
            assert self.is_running, f"{self.log.read_text()[-3000:]}{self.name} exited before it was ready"
            return b"ready to serve client requests" in self.log.read_bytes()[self.log_offset:]

        until(f"{self.name} to be ready", is_ready)

    def start(self, *flags: str) -> None:
        self.launch(*flags)
        self.wait()

    def stop(self) -> None:
        assert self.process
        self.process.terminate()
        code = self.process.wait(TIMEOUT_SECONDS)
        assert code == 0, f"{self.log.read_text()[-3000:]}{self.name} exited with {code}"

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            code = self.process.wait()
            # A member that has crashed lives on while it prints its backtrace.
            has_report = b"*** Signal " in self.log.read_bytes()[self.log_offset:]
            is_expected = code >= 0 or -code in (signal.SIGKILL, signal.SIGTERM)
            assert is_expected and not has_report, f"{self.log.read_text()[-3000:]}{self.name} crashed"

    def control(self, *words: str | Path) -> str:
        """Runs keelsonctl as root."""
        return self.cluster.keelsonctl(f"--endpoints={self.endpoint}", f"--user={ROOT_USER}", *words)

    def is_leader(self) -> bool:
        status = json.loads(self.control("endpoint", "status", "-w", "json"))[0]["Status"]
        return bool(status["header"]["member_id"] == status.get("leader"))

    def call(self, method: str, path: str, body: JSON | None = None) -> Any:
        """Sends an administrator's request to the Kubernetes API, which must succeed."""
        token = re.findall(r"token: (\S+)", self.kubeconfig.read_text())[0]
        response = http_client.request(self.url, method, path, body, token=token, tls=http_client.tls_context(self.ca_file))
        assert response.status < 300, f"{method} {path}: {response.status} {response.content!r}"
        return response.content


class Cluster:
    """`ports` has the client, peer and Kubernetes port of each member in turn, and `flags` are for all members."""

    def __init__(
        self, programs: Path, folder: Path, ports: Sequence[int], hosts: Sequence[str] = ("127.0.0.1",) * 3, flags: Sequence[str] = (),
    ) -> None:
        self.programs, self.folder = programs, folder.resolve()
        self.members = [Member(self, f"m{index}", host, ports[3 * index:]) for index, host in enumerate(hosts)]
        self.original = Member(self, "original", hosts[0], ports)
        self.initial_cluster = "--initial-cluster=" + ",".join(f"{member.name}={member.peer_url}" for member in self.members)
        for member in self.members:
            member.flags.append(self.initial_cluster)

        target, key, audit_policy = self.folder / "backups", self.folder / "backup.key", self.folder / "audit.json"
        target.mkdir(parents=True)
        key.write_text(random_key() + "\n")
        audit_policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "RequestResponse"}]}))
        self.encryption_file = self.folder / "encryption.json"
        self.encryption_keys: dict[str, str] = {}
        self.set_encryption_keys("key1")
        self.webhook = Webhook(self.folder)
        self.backup_flags = [f"--backup-target=file://{target}", f"--backup-key-file={key}"]
        self.flags = [
            f"--encryption-provider-config={self.encryption_file}", f"--audit-policy-file={audit_policy}", "--bcrypt-cost=4",
            f"--backup-target=file://{target}", f"--backup-key-file={key}", ELECTION_FLAG, *flags]

    def __enter__(self) -> Self:
        try:
            self.create_backup()
            self.restore()
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        with contextlib.ExitStack() as stack:
            stack.callback(self.webhook.server_close)
            stack.callback(self.webhook.shutdown)
            for member in self.members:
                stack.callback(member.kill)

    def keelsonctl(self, *words: str | Path) -> str:
        keys = [f"--encryption-provider-config={self.encryption_file}"] if "kube" in words else []
        return run(self.programs / "keelsonctl", *words, *keys)

    def set_encryption_keys(self, *names: str) -> None:
        """Replaces the members' file. The first key writes."""
        keys = [{"name": name, "secret": self.encryption_keys.setdefault(name, random_key())} for name in names]
        rule = {"resources": ["*.*"], "providers": [{"aesgcm": {"keys": keys}}]}
        draft = self.encryption_file.with_suffix(".new")
        draft.write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": [rule]}))
        draft.replace(self.encryption_file)

    def create_backup(self) -> None:
        """Configures a cluster of one member, and backs it up."""
        member = self.original
        try:
            member.start(f"--initial-cluster={member.name}={member.peer_url}", "--shutdown-delay-duration=0s")
            for resource, body in admission_objects(self.webhook).items():
                member.call("POST", f"{ADMISSION}/{resource}", {"metadata": {"name": NAME}} | body)
            self.keelsonctl(f"--endpoints={member.endpoint}", "user", "add", ROOT_USER)
            self.keelsonctl(f"--endpoints={member.endpoint}", "auth", "enable")
            member.control("backup", "create", *self.backup_flags)
            member.stop()
        finally:
            member.kill()

    def restore(self, *flags: str) -> None:
        """Creates the members' data directories from the backups. `flags` are for `keelsonctl backup restore`."""
        for member in self.members:
            self.keelsonctl("backup", "restore", *self.backup_flags, *member.identity, self.initial_cluster, *flags)

    def start(self) -> None:
        for member in self.members:
            member.launch()
        for member in self.members:
            member.wait()

    def leader(self) -> Member:
        return until("a leader", lambda: next((member for member in self.members if member.is_running and member.is_leader()), None))

    def follower(self) -> Member:
        leader = self.leader()
        return next(member for member in self.members if member.is_running and member is not leader)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path, help="the folder of keelson and keelsonctl")
    parser.add_argument("folder", type=Path, help="the folder for all files")
    parser.add_argument("ports", type=int, nargs=9)
    parser.add_argument("--flag", action="append", default=[], help="an argument for all members")
    parser.add_argument("--restore-flag", action="append", default=[], help="an argument for keelsonctl backup restore")
    options = parser.parse_args()
    cluster = Cluster(options.programs, options.folder, options.ports, flags=options.flag)
    cluster.create_backup()
    cluster.restore(*options.restore_flag)
    print(json.dumps([member.flags + cluster.flags for member in cluster.members]), flush=True)
    threading.Event().wait()


if __name__ == "__main__":
    main()
