"""The time from a snapshot file to a list of its pods: with `keelson open`, and with etcdutl, etcd and kube-apiserver."""

import os
import re
import time
from collections.abc import Callable
from pathlib import Path

from harness import PEERS, PROGRAMS, Case, Member, must_run

from object_bench.client import PROTOBUF, Client
from object_bench.server import METADATA, Server, fields

QUOTA = "--quota-backend-bytes=8589934592"


def make_snapshot(case: Case, count: int) -> Path:
    """Saves a store with so many pods of 17 kB, in etcd's format."""
    member = Member(case, "--unsafe-no-fsync", QUOTA).start()
    server = Server(Client(member.port, member.token), [], case.folder)
    path, body = server.pods(server.namespace())
    server.row("", lambda client, number: client.call("POST", path, body(number), PROTOBUF, PROTOBUF), count)

    snapshot = case.folder / "snapshot.db"
    saving = case.start(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "snapshot", "save", snapshot)
    if saving.child.wait():
        raise RuntimeError(saving.log.read_text())
    member.process.kill()
    return snapshot


def open_snapshot(case: Case, snapshot: Path) -> Client:
    process = case.start(PROGRAMS / "keelson", "open", snapshot, environment={"TMPDIR": str(case.folder)})
    process.wait_until(lambda: "Ctrl-C" in process.log.read_text(), interval=0.01)
    [kubeconfig] = re.findall("KUBECONFIG='?([^'\\n]*)", process.log.read_text())
    port, token = re.findall(r'(?s)127\.0\.0\.1:(\d+).*token: "(\w+)"', Path(kubeconfig).read_text())[0]
    return Client(int(port), token)


def restore(case: Case, snapshot: Path) -> list[str]:
    """Restores a snapshot with etcdutl, and returns the flags with which etcd serves it."""
    directory = f"--data-dir={case.folder}/restored"
    must_run(PEERS / "bin/etcdutl", "snapshot", "restore", snapshot, directory)
    return [directory, QUOTA]


def seconds_until_listed(serve: Callable[[Case, Path], Client], case: Case, snapshot: Path, count: int) -> float:
    # What an earlier step has written must not slow this one down.
    os.sync()
    start = time.monotonic()
    response = serve(case, snapshot).call("GET", "/api/v1/pods", accept=METADATA, zipped=False)
    seconds = time.monotonic() - start

    _, content, *_ = fields(response[4:])
    listed = sum(number == 2 for number, _, _ in fields(content[1]))
    if listed != count:
        raise RuntimeError(f"the list has {listed} of {count} pods")
    return seconds
