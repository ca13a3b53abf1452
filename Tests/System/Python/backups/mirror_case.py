"""What the tests of `keelson mirror` share."""

import base64
import json
import time
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from harness import PEERS, PORTS, PROGRAMS, Case, Process, Word, must_run, run, until
from http_client import request

KEELSON = PROGRAMS / "keelson"
KEELSONCTL = PROGRAMS / "keelsonctl"
ETCDCTL = PEERS / "bin/etcdctl"
# The value and the lease of each key.
State = dict[bytes, tuple[str, int]]


def stamp(moment: float) -> str:
    return datetime.fromtimestamp(moment, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def seconds(text: str) -> float:
    return datetime.fromisoformat(text).timestamp()


def decode(response: dict[str, Any]) -> State:
    return {base64.b64decode(pair["key"]): (pair.get("value", ""), int(pair.get("lease", 0))) for pair in response.get("kvs", [])}


def read(*flags: Word) -> tuple[int, State]:
    """Returns the revision and the keys of a store."""
    found = json.loads(must_run(ETCDCTL, "get", *flags, "", "--prefix", "-w", "json", "--dial-timeout=60s", "--command-timeout=60s"))
    return found["header"]["revision"], decode(found)


def read_copy(*flags: Word) -> State:
    return {key: value for key, value in read(*flags)[1].items() if not key.startswith(b"/keelson/kubernetes/mirror/")}


class MirrorCase(Case):
    mirror: Process
    source_url: str

    def setUp(self) -> None:
        super().setUp()
        (self.folder / "target").mkdir()
        self.target_url = f"file://{self.folder}/target"
        self.target = f"--backup-target={self.target_url}"
        self.metrics = f"http://127.0.0.1:{next(PORTS)}"
        self.copy_url = f"unix://{self.folder}/copy/copy.sock"
        self.copy = f"--endpoints={self.copy_url}"

    def mirror_command(self, *flags: str) -> list[Word]:
        return [
            KEELSON, "mirror", f"--source-endpoints={self.source_url}", f"--data-dir={self.folder}/copy", self.target,
            "--allow-unencrypted-backups", "--backup-upload-interval=200ms", f"--listen-metrics-urls={self.metrics}", *flags]

    def start_mirror(self, *flags: str) -> None:
        self.mirror = self.start(*self.mirror_command(*flags))
        self.mirror.wait_until(lambda: request(self.metrics, "GET", "/readyz").status == 200)

    def listing(self) -> dict[str, Any]:
        timelines = json.loads(must_run(KEELSONCTL, "backup", "list", self.target, "-w", "json"))["timelines"]
        return {"ranges": [], "unseen": [], **(timelines[0] if timelines else {})}

    def await_seen(self, moment: float) -> None:
        """Waits until the mirror has confirmed that it has everything up to a time."""
        def has_seen() -> bool:
            fields = run(ETCDCTL, self.copy, "get", "/keelson/kubernetes/mirror/state", "--print-value-only").stdout.split()
            return bool(fields) and fields[4] == "current" and int(fields[5].split("_")[1]) > moment * 1e9

        self.mirror.wait_until(has_seen, interval=0.4)

    def archived(self) -> str:
        """Returns a time that the target offers for good, with everything that the source has now."""
        def offered() -> str | None:
            # A member dates its revisions to a tenth of a second.
            soon = time.time() + 0.11
            self.await_seen(soon)
            moment = stamp(soon)
            later = until(lambda: [part for part in self.listing()["ranges"] if moment < part["toTime"]], "the upload", interval=0.4)
            # On a busy machine, the mirror may have fallen behind just then.
            return moment if later[0]["fromTime"] <= moment else None

        self.await_seen(time.time())
        return until(offered, "a moment that the mirror has seen")

    def refused(self, message: str, *words: Word) -> str:
        result = run(*words)
        self.assertNotEqual(result.returncode, 0, f"{words}: {result.stdout}")
        self.assertRegex(result.stderr, message)
        return result.stderr

    def serve(self, data: Path) -> tuple[Process, str]:
        """Starts an etcd on a restored directory, and returns it with the flag that reaches it."""
        process, url = self.start_etcd(PEERS / "bin/etcd", f"--data-dir={data}", "--heartbeat-interval=10", "--election-timeout=100")
        return process, f"--endpoints={url}"

    def exported(self, *flags: Word) -> tuple[Process, str]:
        """Serves an exported moment."""
        path = self.folder / f"export-{time.monotonic_ns()}"
        must_run(KEELSONCTL, "backup", "export", self.target, *flags, path.with_suffix(".db"))
        must_run(PEERS / "bin/etcdutl", "snapshot", "restore", path.with_suffix(".db"), "--data-dir", path)
        return self.serve(path)
