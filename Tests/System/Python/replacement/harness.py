"""Starts servers on loopback, and makes their certificates.

The environment names the folder of our programs (PROGRAMS), that of the peers (PEERS), and 64 free ports (FIRST_PORT).
"""

import base64
import itertools
import json
import os
import re
import signal
import ssl
import subprocess
import tempfile
import time
import unittest
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any, TypeVar

from http_client import Connection, Response, request, tls_context

PROGRAMS = Path(os.environ["PROGRAMS"])
PEERS = Path(os.environ["PEERS"])
CRASH_SIGNALS = {signal.SIGILL, signal.SIGTRAP, signal.SIGABRT, signal.SIGBUS, signal.SIGFPE, signal.SIGSEGV}
PORTS = itertools.cycle(range(int(os.environ["FIRST_PORT"]), int(os.environ["FIRST_PORT"]) + 64))
TIMEOUT_SECONDS = 90
MAPS = "/api/v1/namespaces/default/configmaps"
PODS = "/api/v1/namespaces/default/pods"
SERVICES = "/api/v1/namespaces/default/services"
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
# For a member whose test uses plain ports on loopback, and backups without a key.
OPEN_MEMBER = {"KEELSON_ALLOW_UNAUTHENTICATED_ETCD": "true", "KEELSON_ALLOW_UNENCRYPTED_BACKUPS": "true"}
RBAC = "/apis/rbac.authorization.k8s.io/v1"

Found = TypeVar("Found")
Word = str | Path


def until(condition: Callable[[], Found | None], what: str, interval: float = 0.05) -> Found:
    """Returns the first true result. A refused connection counts as false."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        try:
            if found := condition():
                return found
        except (ConnectionError, ssl.SSLError, FileNotFoundError):
            pass
        time.sleep(interval)
    raise AssertionError(f"timed out waiting for {what}")


def inherited() -> dict[str, str]:
    """Returns the environment without the tests' own variables, which would stop a member."""
    return {name: value for name, value in os.environ.items() if not name.startswith("KEELSON_")}


def run(*words: Word, environment: Mapping[str, str] | None = None, stdin: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        words, input=stdin, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False,
        env={**inherited(), **(environment or {})})


def must_run(*words: Word, environment: Mapping[str, str] | None = None) -> str:
    result = run(*words, environment=environment)
    assert result.returncode == 0, f"{words}: {result.stdout}{result.stderr}"
    return result.stdout


def named(name: str, **fields: object) -> dict[str, Any]:
    return {"metadata": {"name": name}, **fields}


def pod(name: str, **container: object) -> dict[str, Any]:
    return named(name, spec={"containers": [{"name": "c", "image": "i", **container}]})


def service(name: str, **spec: object) -> dict[str, Any]:
    return named(name, spec={"ports": [{"port": 80}], **spec})


class Pair:
    """A certificate with its key, signed by another pair or by itself. One without a usage is a CA."""

    def __init__(
        self, path: Path, by: "Pair | None" = None, usage: str = "", subject: str = "", hosts: str = "IP:127.0.0.1",
    ) -> None:
        self.certificate, self.key = path.with_suffix(".crt"), path.with_suffix(".key")
        extensions = [f"basicConstraints=critical,CA:{'FALSE' if usage else 'TRUE'}"]
        if usage:
            extensions += [f"extendedKeyUsage={usage}", f"subjectAltName={hosts}"]
        signer: list[Word] = ["-CA", by.certificate, "-CAkey", by.key] if by else []
        must_run(
            "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2",
            "-subj", subject or f"/CN={path.name}", "-keyout", self.key, "-out", self.certificate, *signer,
            *(f"-addext={extension}" for extension in extensions))


class Client:
    """A client of the Kubernetes API. Without a CA, it does not verify the server."""

    def __init__(self, port: int, token: str = "", pair: Pair | None = None, ca: Path | None = None) -> None:
        self.host, self.port, self.token = "127.0.0.1", port, token
        self.tls = tls_context(ca)
        # Each request has its own handshake, and this curve is fast also in an unoptimised member.
        self.tls.set_ecdh_curve("prime256v1")
        if pair:
            self.tls.load_cert_chain(pair.certificate, pair.key)

    @property
    def url(self) -> str:
        return f"https://{self.host}:{self.port}"

    def connect(self) -> Connection:
        return Connection(self.url, self.token, self.tls)

    def call(
        self, method: str, path: str, body: object = None, headers: Mapping[str, str] | None = None,
    ) -> tuple[int, Any]:
        """Returns the status and the body, which is decoded if it is JSON."""
        return request(self.url, method, path, body, headers, self.token, self.tls)[:2]

    def status(self, path: str, method: str = "GET", body: object = None) -> int:
        return self.call(method, path, body)[0]

    def must(self, method: str, path: str, body: object = None) -> Any:
        status, content = self.call(method, path, body)
        assert status < 300, f"{method} {path}: {status} {content}"
        return content

    def get(self, path: str) -> Any:
        return self.must("GET", path)

    def create(self, path: str, body: object) -> Any:
        return self.must("POST", path, body)

    def user(self) -> str:
        review = self.create("/apis/authentication.k8s.io/v1/selfsubjectreviews", {})
        return str(review["status"]["userInfo"]["username"])

    def token_of(self, account: str, namespace: str = "default") -> str:
        return str(self.create(f"/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token", {})["status"]["token"])

    def define(self, plural: str, kind: str) -> str:
        """Creates a cluster-scoped CRD, and returns the path of its objects."""
        schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
        self.create(CRDS, named(f"{plural}.example.test", spec={
            "group": "example.test", "scope": "Cluster", "names": {"plural": plural, "kind": kind},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}]}))
        until(lambda: self.status(f"/apis/example.test/v1/{plural}") == 200, "the CRD")
        return f"/apis/example.test/v1/{plural}"


class Process:
    def __init__(self, log: Path, words: Sequence[Word], environment: Mapping[str, str] | None = None) -> None:
        self.log, self.may_crash = log, False
        with log.open("w") as output:
            self.child = subprocess.Popen(words, stdout=output, stderr=output, env={**inherited(), **(environment or {})})

    def wait_until(self, condition: Callable[[], object], interval: float = 0.05) -> None:
        until(lambda: self.child.poll() is not None or condition(), f"{self.child.args!r}", interval)
        assert self.child.poll() is None, self.log.read_text()[-3000:]

    def stop(self) -> int:
        self.child.terminate()
        return self.child.wait(TIMEOUT_SECONDS)

    def kill(self) -> None:
        """Also fails if the process has crashed, or was printing its backtrace."""
        self.child.kill()
        number = -self.child.wait()
        if number > 0 and not self.may_crash:
            before, report, after = self.log.read_text(errors="replace").partition("*** Signal ")
            assert not report and number not in CRASH_SIGNALS, f"{self.log.name} crashed: {before[-1000:]}{report}{after[:2500]}"


class Case(unittest.TestCase):
    """A test with a folder of its own, whose processes end with it."""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def start(self, *words: Word, environment: Mapping[str, str] | None = None) -> Process:
        process = Process(self.folder / f"{Path(words[0]).name}-{time.monotonic_ns()}.log", words, environment)
        self.addCleanup(process.kill)
        return process

    def start_etcd(self, program: Path, *flags: str, url: str = "") -> tuple[Process, str]:
        """Starts a store with the flags that envtest gives to etcd, and returns it with its URL."""
        url = url or f"http://127.0.0.1:{next(PORTS)}"
        process = self.start(
            program, "--listen-peer-urls=http://localhost:0", f"--advertise-client-urls={url}", f"--listen-client-urls={url}",
            "--unsafe-no-fsync=true", f"--data-dir={self.folder}/etcd-{url[-5:]}", *flags)
        process.wait_until(lambda: request(url, "GET", "/health").status == 200, interval=0.002)
        return process, url


class Member(Client):
    """A member with the Kubernetes API, and its administrator's client.

    Its etcd and peer ports are open on loopback, which `status` reports. With `sockets`, they are Unix sockets instead.
    """

    def __init__(self, case: Case, *flags: str, name: str = "m", port: int = 0, host: str = "127.0.0.1", sockets: bool = False) -> None:
        super().__init__(port or next(PORTS))
        self.case, self.name, self.data = case, name, case.folder / name
        self.endpoint, self.peer = f"http://127.0.0.1:{next(PORTS)}", f"http://127.0.0.1:{next(PORTS)}"
        if sockets:
            self.endpoint, self.peer = f"unix://{self.data}.client", f"unix://{self.data}.peer"
        self.kubeconfig = self.data / "kube/admin.kubeconfig"
        self.wrapper: list[str] = []
        self.flags = [
            f"--name={name}", f"--data-dir={self.data}", f"--listen-client-urls={self.endpoint}",
            f"--listen-peer-urls={self.peer}", f"--listen-kube-urls=https://{host}:{self.port}", *flags]

    def launch(self, *flags: str) -> None:
        self.process = self.case.start(*self.wrapper, PROGRAMS / "keelson", *self.flags, *flags, environment=OPEN_MEMBER)

    def wait(self) -> None:
        self.process.wait_until(lambda: "ready to serve client requests" in self.process.log.read_text())
        self.token = re.findall(r"token: (\S+)", self.kubeconfig.read_text())[0]

    def start(self, *flags: str) -> "Member":
        self.launch(*flags)
        self.wait()
        return self

    def restart(self, *flags: str) -> None:
        self.process.stop()
        self.start(*flags)

    def etcd(self, path: str, body: object = None, headers: Mapping[str, str] | None = None) -> Response:
        """Gets a page from the port of the etcd API, or posts a body to its JSON gateway."""
        return request(self.endpoint, "GET" if body is None else "POST", path, body, headers)


def start_cluster(members: list[Member]) -> list[Member]:
    """Starts members as one new cluster, and waits until all serve."""
    peers = ",".join(f"{member.name}={member.peer}" for member in members)
    for member in members:
        member.flags += [f"--initial-cluster={peers}", f"--initial-advertise-peer-urls={member.peer}"]
        member.launch()
    for member in members:
        member.wait()
    return members


def kubeconfig(path: Path, port: int, ca: Path, pair: Pair) -> Path:
    def data(file: Path) -> str:
        return base64.b64encode(file.read_bytes()).decode()

    path.write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": f"https://127.0.0.1:{port}", "certificate-authority-data": data(ca)}}],
        "users": [{"name": "u", "user": {"client-certificate-data": data(pair.certificate), "client-key-data": data(pair.key)}}]}))
    return path


def encryption(path: Path, resources: Sequence[str], *letters: str, reads_plain: bool = False, provider: str = "aesgcm") -> str:
    """Writes a configuration with a key for each letter, and returns its flag."""
    keys = [{"name": letter, "secret": base64.b64encode(letter.encode() * 32).decode()} for letter in letters]
    path.write_text(json.dumps({
        "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
        "resources": [{"resources": resources, "providers": [{provider: {"keys": keys}}] + [{"identity": {}}] * reads_plain}]}))
    return f"--encryption-provider-config={path}"


class EnvtestFiles:
    """The certificates that controller-runtime's envtest makes, and its command line."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.serving_ca, self.client_ca = Pair(folder / "serving-ca"), Pair(folder / "client-ca")
        self.signer = Pair(folder / "sa-signer")
        Pair(folder / "apiserver", self.serving_ca, "serverAuth")
        self.admin = Pair(folder / "admin", self.client_ca, "clientAuth", "/O=system:masters/CN=admin")

    def flags(self, port: int, etcd: str) -> list[str]:
        return [
            "--allow-privileged=true", "--authorization-mode=RBAC", "--bind-address=127.0.0.1", f"--cert-dir={self.folder}",
            f"--client-ca-file={self.client_ca.certificate}", "--disable-admission-plugins=ServiceAccount",
            f"--etcd-servers={etcd}", f"--secure-port={port}", f"--service-account-issuer=https://127.0.0.1:{port}/",
            f"--service-account-key-file={self.signer.certificate}", f"--service-account-signing-key-file={self.signer.key}",
            "--service-cluster-ip-range=10.0.0.0/24"]

    def client(self, port: int) -> Client:
        return Client(port, pair=self.admin, ca=self.serving_ca.certificate)
