"""Data directories that a real etcd has written behind a real kube-apiserver, and the damage that disks do to them."""

import base64
import json
import os
import shutil
import signal
import struct
from pathlib import Path
from typing import Any

from harness import PEERS, PORTS, Case, EnvtestFiles, must_run, named, until
from http_client import request

# ETCD names another release.
ETCD = Path(os.environ.get("ETCD") or PEERS / "bin/etcd")
PAGE = 4096
RBAC = "/apis/rbac.authorization.k8s.io/v1/namespaces/default"
CORE = "/api/v1/namespaces/default"


def encoded(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Etcd:
    def __init__(self, case: Case, data: Path, name: str = "m0"):
        self.case, self.data, self.name = case, data, name
        self.url, self.peer = f"http://127.0.0.1:{next(PORTS)}", f"http://127.0.0.1:{next(PORTS)}"

    def launch(self, *flags: str) -> "Etcd":
        self.process = self.case.start(
            ETCD,
            f"--name={self.name}",
            f"--data-dir={self.data}",
            f"--listen-client-urls={self.url}",
            f"--advertise-client-urls={self.url}",
            f"--listen-peer-urls={self.peer}",
            f"--initial-advertise-peer-urls={self.peer}",
            "--max-wals=1",
            "--snapshot-count=500",
            "--log-level=error",
            *flags,
        )
        return self

    def wait(self) -> "Etcd":
        self.process.wait_until(lambda: request(self.url, "GET", "/health").status == 200)
        return self

    def call(self, path: str, body: Any) -> Any:
        response = request(self.url, "POST", f"/v3/{path}", body)
        assert response.status == 200, response.content
        return response.content

    def keys(self):
        """Returns each key's value and revision, without kube-apiserver's note of its compactions."""
        pairs = self.call("kv/range", {"key": "AA==", "range_end": "AA=="}).get("kvs", [])
        found = {base64.b64decode(pair["key"]): (base64.b64decode(pair.get("value", "")), int(pair["mod_revision"])) for pair in pairs}
        found.pop(b"compact_rev_key", None)
        return found

    def ends_with_sector(self):
        """One log in 64 does. A rescue cannot tell it from one whose last sectors were zeroed."""
        return used_bytes(max(self.data.glob("member/wal/*.wal"))) % 512 == 0

    def compact(self):
        revision = int(self.call("kv/put", {"key": encoded(b"mark"), "value": "AA=="})["header"]["revision"])
        self.call("kv/compaction", {"revision": revision - 1, "physical": True})


def start_server(case, url):
    """Returns a kube-apiserver and its client."""
    if not hasattr(case, "files"):
        case.files = EnvtestFiles(case.folder)
    port = next(PORTS)
    client = case.files.client(port)
    server = case.start(
        PEERS / "kubernetes/bin/kube-apiserver",
        *case.files.flags(port, url),
        "--endpoint-reconciler-type=none",
        "--etcd-compaction-interval=0",
    )
    try:
        server.wait_until(lambda: client.status("/readyz") == 200, interval=0.3)
    except AssertionError:
        # A long run comes back to this port.
        server.kill()
        raise
    return server, client


class Life:
    """A cluster that is killed in the middle of its work.

    `truth` has its keys, `deletions` the revision of each key's last deletion, and `earlier` older copies of the first database.
    """

    def __init__(self, case, folder, random, members=1, purges=True):
        self.case, self.random, self.earlier, self.snapshot = case, random, [], folder / "older.db"
        folder.mkdir()
        self.members = [Etcd(case, folder / f"m{number}", f"m{number}") for number in range(members)]
        self.flags = ["--initial-cluster=" + ",".join(f"{member.name}={member.peer}" for member in self.members)]
        self.first = self.members[0]
        self.restart()
        watch = case.start(PEERS / "bin/etcdctl", f"--endpoints={self.first.url}", "watch", "--prefix", "", "-w", "json")
        server, client = start_server(case, self.first.url)
        self.widgets, self.connection = client.define("widgets", "Widget"), client.connect()

        self.work(250)
        if purges:
            self.purge_log()
        for member in self.members:
            member.call("maintenance/defragment", {})
        must_run(PEERS / "bin/etcdctl", f"--endpoints={self.first.url}", "snapshot", "save", self.snapshot)
        for _ in range(3):
            self.first.compact()
            self.work(120)
            self.copy_database()
        self.work(30)
        self.connection.close()
        server.kill()

        # The linearizable reads wait for the logs.
        self.truth = [member.keys() for member in self.members][0]
        while any(member.ends_with_sector() for member in self.members):
            self.first.call("kv/put", {"key": encoded(b"mark"), "value": "AQ=="})
            self.truth = [member.keys() for member in self.members][0]
        for process in [member.process for member in self.members] + [watch]:
            process.kill()
        self.deletions = self.read_deletions(watch.log)

    def restart(self):
        for member in self.members:
            member.launch(*self.flags)
        for member in self.members:
            member.wait()

    def purge_log(self):
        """Fills the log's first file. etcd deletes it after the next Raft snapshot."""
        for _ in range(64):
            self.first.call("kv/put", {"key": encoded(b"filling"), "value": encoded(bytes(1_000_000))})
        self.first.call("kv/deleterange", {"key": encoded(b"filling")})
        self.first.compact()
        for number in range(520):
            self.first.call("kv/put", {"key": encoded(b"counter"), "value": encoded(b"%d" % number)})
        until(
            lambda: not any(list(member.data.glob("member/wal/0000000000000000-*")) for member in self.members), "the purge", interval=0.5
        )

    def copy_database(self):
        self.first.process.child.send_signal(signal.SIGSTOP)
        self.earlier.append((self.first.data / "member/snap/db").read_bytes())
        self.first.process.child.send_signal(signal.SIGCONT)

    def work(self, count):
        """Some creations find their name taken, which the log does not tell from the others."""
        draw = self.random
        for _ in range(count):
            text = draw.randbytes(draw.choice([20, 200, 200, 900, 5000])).hex()
            path, fields = draw.choice([
                (f"{CORE}/configmaps", {"data": {"text": text}}), (f"{CORE}/secrets", {"stringData": {"text": text}}),
                (f"{RBAC}/rolebindings", {"roleRef": {"kind": "ClusterRole", "name": "view"}}),
                (f"{CORE}/events", {"involvedObject": {"namespace": "default"}}),
                (self.widgets, {"apiVersion": "example.test/v1", "kind": "Widget", "text": text})])
            name = f"o{draw.randrange(40)}"
            method = draw.choice(["POST", "POST", "POST", "PATCH", "PATCH", "DELETE"])
            body = {"POST": named(name, **fields), "PATCH": {"metadata": {"annotations": {"note": text[:50]}}}}.get(method)
            response = self.connection.call(method, path if method == "POST" else f"{path}/{name}", body)
            assert response.status in (200, 201, 404, 409), response.content

    @staticmethod
    def read_deletions(log):
        # The last line may be unfinished.
        responses = [json.loads(line) for line in log.read_text().split("\n")[:-1] if line.startswith('{"Header"')]
        events = [event for response in responses for event in response["Events"] or []]
        return {base64.b64decode(event["kv"]["key"]): event["kv"]["mod_revision"] for event in events if event.get("type")}


def copy_directory(source, target):
    """Keeps the log's preallocated zeros as a hole."""
    shutil.rmtree(target, ignore_errors=True)
    must_run("cp", "-r", "--sparse=always", source, target)
    return target


def used_bytes(log):
    offset = 0
    with log.open("rb") as file:
        while (head := os.pread(file.fileno(), 8, offset)) and (field := int.from_bytes(head, "little")):
            offset += 8 + (field & (1 << 56) - 1) + (field >> 56 & 7)
    return offset


def overwrite(path: Path, offset: int, data: bytes) -> None:
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), data, offset)


class Damage:
    """Each method is one kind."""

    OF_DATABASE = ("zeroed_pages", "swapped_pages", "stale_pages", "flipped_bits", "zeroed_metas", "cut_database", "missing_database")
    ALTERING = ("swapped_pages", "stale_pages", "flipped_bits")
    OF_LOG = ("hole_in_log", "flipped_log", "cut_log", "missing_log")

    def __init__(self, directory, random, earlier):
        self.random, self.earlier = random, earlier
        self.database, self.log = directory / "member/snap/db", max(directory.glob("member/wal/*.wal"))
        self.content = self.database.read_bytes()
        self.pages = max(struct.unpack_from("<Q", self.content, start + 56)[0] for start in (0, PAGE))
        self.log_bytes = used_bytes(self.log)

    def some_pages(self):
        return self.random.sample(range(self.pages), self.random.choice([1, 1, 2, 8]))

    def zeroed_pages(self):
        for page in self.some_pages():
            overwrite(self.database, page * PAGE, bytes(PAGE))

    def swapped_pages(self):
        pair = self.random.sample(range(self.pages), 2)
        for page, other in pair, pair[::-1]:
            overwrite(self.database, page * PAGE, self.content[other * PAGE:(other + 1) * PAGE])

    def stale_pages(self):
        """The disk has lost some writes."""
        old = self.random.choice(self.earlier)
        changed = [
            start
            for start in range(0, min(len(old), self.pages * PAGE), PAGE)
            if old[start : start + PAGE] != self.content[start : start + PAGE]
        ]
        for start in self.random.sample(changed, min(len(changed), self.random.choice([1, 2, 8]))):
            overwrite(self.database, start, old[start:start + PAGE])

    def flipped_bits(self):
        for page in self.some_pages():
            # The structure is at the start of a page.
            offset = page * PAGE + self.random.randrange(self.random.choice([32, 256, PAGE]))
            overwrite(self.database, offset, bytes([self.content[offset] ^ 1 << self.random.randrange(8)]))

    def zeroed_metas(self):
        overwrite(self.database, 0, bytes(2 * PAGE))

    def cut_database(self):
        os.truncate(self.database, self.random.choice([0, self.random.randrange(self.pages * PAGE)]))

    def missing_database(self):
        self.database.unlink()

    def hole_in_log(self):
        size = self.random.choice([512, PAGE, 16 * PAGE])
        overwrite(self.log, self.random.randrange(self.log_bytes) // size * size, bytes(size))

    def flipped_log(self):
        offset = self.random.randrange(self.log_bytes)
        with self.log.open("rb") as file:
            overwrite(self.log, offset, bytes([os.pread(file.fileno(), 1, offset)[0] ^ 1 << self.random.randrange(8)]))

    def cut_log(self):
        os.truncate(self.log, self.random.randrange(self.log_bytes))

    def missing_log(self):
        self.log.unlink()
