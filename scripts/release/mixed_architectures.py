"""The checks of scripts/release/try-arm64, which runs them in network and process namespaces of their own.

    mixed_architectures.py FOLDER

FOLDER/amd64 and FOLDER/arm64 have the programs. Each check leaves its data and logs in a folder beside them.
"""
import json
import os
import subprocess
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "Tests/System/Python/node"))
import readme  # noqa: E402

# Unoptimised programs under an emulator are very slow.
TIMEOUT_SECONDS = 300
KUBERNETES = ("--listen-kube-urls https://127.0.0.1:6443 --enable-proxying=false "
              "--listen-client-urls http://127.0.0.1:2379 --allow-unauthenticated-etcd")


class Failure(Exception):
    pass


def expect_equal(what: str, got: object, wanted: object) -> None:
    if got != wanted:
        raise Failure(f"{what}: expected {str(wanted)[:500]}, but got {str(got)[:500]}")


def wait_until(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"timed out waiting until {what}")
        time.sleep(0.5)


@dataclass
class Programs:
    """Runs shell commands in the current folder, with the programs of one architecture."""

    folder: Path

    @property
    def architecture(self) -> str:
        return self.folder.name

    @property
    def environment(self) -> dict[str, str]:
        return {
            "PATH": f"{self.folder}:{ROOT}/.peers/bin:/usr/bin:/bin",
            "HOME": os.getcwd(),
            "KUBECONFIG": "data/keelson/kube/admin.kubeconfig",
            "KEELSONCTL_MEMBER_SETTINGS": "",
            "KEELSONCTL_DIAL_TIMEOUT": "60s",
            "KEELSONCTL_COMMAND_TIMEOUT": "120s",
        }

    def attempt(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["bash", "-c", command], env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT_SECONDS
        )

    def run(self, command: str) -> str:
        result = self.attempt(command)
        if result.returncode != 0:
            raise Failure(f"on {self.architecture}, `{command}` exited with {result.returncode}:\n{result.stdout}{result.stderr}")
        return result.stdout

    @contextmanager
    def start(self, flags: str) -> Iterator["Member"]:
        log = Path(f"member-{len(list(Path().glob('member-*')))}-{self.architecture}.log")
        with log.open("w") as output:
            process = subprocess.Popen(["bash", "-c", f"exec keelson {flags}"], env=self.environment, stdout=output, stderr=output)

        try:
            yield Member(process, log)
        finally:
            process.kill()
            process.wait()

    @contextmanager
    def serve(self, flags: str) -> Iterator["Member"]:
        with self.start(flags) as member:
            member.wait_until_ready()
            yield member

    def contents(self, endpoint: str = "127.0.0.1:2379") -> list[object]:
        """Returns all keys with their values, revisions and leases."""
        records: list[object] = json.loads(self.run(f"keelsonctl --endpoints {endpoint} get '' --prefix -o json"))["kvs"]
        return records


@dataclass
class Member:
    process: subprocess.Popen[bytes]
    log: Path

    def is_ready(self) -> bool:
        if self.process.poll() is not None:
            raise Failure(f"a member exited with {self.process.returncode}; see {self.log.resolve()}")
        return "ready to serve client requests" in self.log.read_text()

    def wait_until_ready(self) -> None:
        wait_until(f"{self.log} says that the member is ready", self.is_ready)

    def stop(self) -> None:
        self.process.terminate()
        expect_equal("the exit code of a stopped member", self.process.wait(TIMEOUT_SECONDS), 0)


def check_session(programs: Programs) -> None:
    with programs.serve(f"--data-dir data/keelson {KUBERNETES}") as member:
        version = json.loads(programs.run("kubectl get --raw /version"))
        expect_equal("the server's platform", version["platform"], f"linux/{programs.architecture}")

        data = os.path.abspath("data/keelson")
        readme.check_session(lambda script: programs.run(f"mkdir session && cd session\n{script}"), data, str(ROOT))
        member.stop()


def write_keys(programs: Programs, prefix: str) -> None:
    """Writes a large value, bytes that are negative as a signed char, and a key with a lease."""
    programs.run(f"head -c 500000 /dev/urandom | keelsonctl put {prefix}/large")
    programs.run(f"keelsonctl put {prefix}/größe ÿ")

    lease = programs.run("keelsonctl lease grant 3600").split()[1]
    programs.run(f"keelsonctl put {prefix}/leased value --lease {lease}")


def check_backups(writer: Programs, reader: Programs) -> None:
    """A snapshot, and an encrypted target with a full backup and later changes, open and restore with the same contents."""
    target = f"--backup-target file://{os.getcwd()}/target --backup-key-file backup.key"
    list_objects = "kubectl get configmaps,secrets,deployments,coupons -n shop -o json"
    writer.run("mkdir target && openssl rand -base64 32 > backup.key")

    with writer.serve(f"--data-dir data/keelson {KUBERNETES}") as member:
        writer.run("keelsonctl kube apply -f examples/manifests")
        objects = json.loads(writer.run(list_objects))["items"]
        member.stop()

    # Without the Kubernetes API, no controller writes between a backup and the listing that it is compared with.
    with writer.serve(f"--data-dir data/keelson {target}") as member:
        wait_until("the target has a full backup", lambda: writer.attempt(f"keelsonctl backup export {target} first.db").returncode == 0)
        write_keys(writer, "later")
        writer.run("keelsonctl snapshot save snapshot.db")
        contents = writer.contents()
        member.stop()

    reader.run(f"keelsonctl backup verify {target}")
    for command, source in [("snapshot", "snapshot.db"), ("backup", target)]:
        opened = json.loads(reader.run(f"keelson open {source} -- {list_objects}"))["items"]
        expect_equal(f"the objects of the opened {command}", opened, objects)

        reader.run(f"keelsonctl {command} restore {source} --data-dir from-{command}")
        with reader.serve(f"--data-dir from-{command}"):
            expect_equal(f"the keys of the restored {command}", reader.contents(), contents)


def check_data_directory(writer: Programs, reader: Programs) -> None:
    """A data directory moves after a clean stop, and after a kill that leaves the last writes only in the log."""
    with writer.serve("--data-dir data") as member:
        write_keys(writer, "stopped")
        contents = writer.contents()
        member.stop()

    with reader.serve("--data-dir data"):
        expect_equal("the keys after a stop", reader.contents(), contents)
        write_keys(reader, "killed")
        contents = reader.contents()

    with writer.serve("--data-dir data"):
        expect_equal("the keys after a kill", writer.contents(), contents)


def check_cluster(most: Programs, other: Programs) -> None:
    """Each member of a mixed cluster leads in turn, and then all have the same keys and the same hash."""
    peers = [f"http://127.0.0.1:{2380 + 100 * index}" for index in range(3)]
    clients = [f"http://127.0.0.1:{2379 + 100 * index}" for index in range(3)]
    cluster = ",".join(f"m{index}={peer}" for index, peer in enumerate(peers))
    control = f"keelsonctl --endpoints {','.join(clients)}"

    with ExitStack() as stack:
        members = []
        for index, programs in enumerate([most, most, other]):
            flags = (
                f"--name m{index} --data-dir m{index} --initial-cluster {cluster} --heartbeat-interval 500 --election-timeout 5000"
                f" --listen-peer-urls {peers[index]} --initial-advertise-peer-urls {peers[index]}"
                f" --listen-client-urls {clients[index]} --advertise-client-urls {clients[index]}"
            )
            members.append(stack.enter_context(programs.start(flags)))

        for member in members:
            member.wait_until_ready()

        for status in json.loads(other.run(f"{control} endpoint status -o json")):
            leader = status["Status"]["header"]["member_id"]
            other.run(f"{control} move-leader {leader:x}")
            write_keys(most, f"{leader:x}")

        # These reads are linearizable, so all members have applied everything before their hashes are compared.
        contents = [other.contents(client) for client in clients]
        expect_equal("the numbers of keys", [len(records) for records in contents], [9, 9, 9])
        expect_equal("the members' keys", contents, [contents[0]] * 3)

        hashes = json.loads(other.run(f"{control} endpoint hashkv -o json"))
        expect_equal("the members' hashes", [entry["HashKV"]["hash"] for entry in hashes], [hashes[0]["HashKV"]["hash"]] * 3)


def passes(folder: Path, check: Callable[..., None], *programs: Programs) -> bool:
    name = "-".join([check.__name__.removeprefix("check_"), *(each.architecture for each in programs)])
    (folder / name).mkdir()
    os.chdir(folder / name)
    Path("examples").symlink_to(ROOT / "examples")

    start = time.monotonic()
    try:
        check(*programs)
    except (Failure, AssertionError, subprocess.TimeoutExpired):
        print(f"FAILED {name}\n{traceback.format_exc()}", flush=True)
        return False

    print(f"passed {name} in {time.monotonic() - start:.0f} s", flush=True)
    return True


def main() -> int:
    folder = Path(sys.argv[1]).resolve()
    amd64 = Programs(folder / "amd64")
    arm64 = Programs(folder / "arm64")

    results = [passes(folder, check_session, arm64)]
    for check in (check_backups, check_data_directory, check_cluster):
        results.append(passes(folder, check, amd64, arm64))
        results.append(passes(folder, check, arm64, amd64))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
