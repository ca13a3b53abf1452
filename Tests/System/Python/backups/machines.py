"""Members whose settings are in the environment, as under systemd, and what the manual does to them."""

import base64
import os
import re
import shutil
from pathlib import Path

from harness import PORTS, PROGRAMS, TIMEOUT_SECONDS, Case, Word, encryption, run, until
from http_client import request


class Machine:
    def __init__(self, site: "Site", name: str, separate_log: bool = False) -> None:
        self.site = site
        self.name = name
        self.folder = site.folder / name
        self.folder.mkdir()
        self.data = self.folder / "data"
        self.log_disk = self.folder / "log"
        self.record = self.folder / "record"
        self.endpoint = f"http://127.0.0.1:{next(PORTS)}"
        self.settings: dict[str, Word] = {
            "NAME": name, "DATA_DIR": self.data, "BOOTSTRAP_RECORD": self.record, "LISTEN_CLIENT_URLS": self.endpoint,
            "UNSAFE_NO_FSYNC": "true", "STRICT_RECONFIG_CHECK": "false", **site.shared}
        if "ENCRYPTION_PROVIDER_CONFIG" in self.settings:
            self.kube_port = next(PORTS)
            self.settings["LISTEN_KUBE_URLS"] = f"https://127.0.0.1:{self.kube_port}"
            self.settings["ALLOW_UNAUTHENTICATED_ETCD"] = "true"
        if separate_log:
            (self.log_disk / "lost+found").mkdir(parents=True)
            self.settings["WAL_DIR"] = self.log_disk
        self.take_new_address()

    def take_new_address(self) -> None:
        self.peer = f"http://127.0.0.1:{next(PORTS)}"
        self.settings.update(LISTEN_PEER_URLS=self.peer, INITIAL_ADVERTISE_PEER_URLS=self.peer)

    @property
    def environment(self) -> dict[str, str]:
        return {"KEELSONCTL_ENDPOINTS": self.endpoint, **{f"KEELSON_{name}": str(value) for name, value in self.settings.items()}}

    @property
    def log(self) -> str:
        return self.process.log.read_text()

    def launch(self, *flags: str) -> None:
        self.process = self.site.start(PROGRAMS / "keelson", *flags, environment=self.environment)

    def wait_for(self, text: str = "ready to serve client requests") -> None:
        self.process.wait_until(lambda: text in self.log)

    def start(self, *flags: str) -> None:
        self.launch(*flags)
        self.wait_for()

    def refusal(self, *flags: str) -> str:
        """Returns the log of a start that must fail."""
        self.launch(*flags)
        assert self.process.child.wait(TIMEOUT_SECONDS) == 1, self.log
        return self.log

    def attempt(self, *words: Word) -> tuple[int, str]:
        result = run(PROGRAMS / "keelsonctl", *words, "--command-timeout=60s", environment=self.environment)
        return result.returncode, result.stdout + result.stderr

    def control(self, *words: Word, code: int = 0) -> str:
        found, text = self.attempt(*words)
        assert found == code, f"{self.name}: {words}: {text}"
        return text

    def restore(self, *flags: Word, code: int = 0) -> str:
        return self.control("backup", "restore", "--data-dir", self.data, *flags, code=code)

    def has_problem(self, name: str) -> bool:
        return f'keelson_problem{{problem="{name}"}} 1' in request(self.endpoint, "GET", "/metrics").content

    def lose_data(self) -> None:
        self.process.kill()
        shutil.rmtree(self.data)
        for file in self.log_disk.glob("*"):
            if file.name != "lost+found":
                file.unlink()


def listing(machines: list[Machine]) -> str:
    return ",".join(f"{machine.name}={machine.peer}" for machine in sorted(machines, key=lambda machine: machine.name))


class Site(Case):
    def setUp(self) -> None:
        super().setUp()
        self.shared: dict[str, Word] = {}
        self.machines: list[Machine] = []
        self.machine_count = 0
        self.target = self.folder / "target"
        self.backup_key = self.folder / "backup.key"
        self.keys = self.folder / "encryption.yaml"
        self.key_names = "a"

    def use_backups(self) -> None:
        self.target.mkdir()
        self.backup_key.write_bytes(base64.b64encode(os.urandom(32)))
        self.shared.update(
            BACKUP_TARGET=f"file://{self.target}", BACKUP_KEY_FILE=self.backup_key, BACKUP_UPLOAD_INTERVAL="20ms", BACKUP_DRILL="false")

    def use_encryption(self) -> None:
        self.write_keys(self.keys, self.key_names)
        self.shared["ENCRYPTION_PROVIDER_CONFIG"] = self.keys

    def write_keys(self, path: Path, names: str) -> str:
        encryption(self.folder / "next", ["secrets"], *names)
        (self.folder / "next").rename(path)
        return f"--encryption-provider-config={path}"

    def new_machine(self, separate_log: bool = False) -> Machine:
        self.machine_count += 1
        self.machines.append(Machine(self, f"m{self.machine_count}", separate_log))
        return self.machines[-1]

    def bootstrap(self, count: int = 1, separate_log: bool = False) -> Machine:
        for _ in range(count):
            self.new_machine(separate_log)
        for machine in self.machines:
            machine.settings.update(INITIAL_CLUSTER=listing(self.machines), INITIAL_CLUSTER_TOKEN="first")
        self.start_all()
        return self.machines[0]

    def start_all(self) -> None:
        for machine in self.machines:
            machine.launch()
        for machine in self.machines:
            machine.wait_for()

    def check(self) -> str:
        return self.machines[0].control("cluster", "check", f"--voters={len(self.machines)}", "--timeout=80s")

    def identifier(self, machine: Machine) -> str:
        return str(re.findall(rf"(\w+), started, {machine.name},", self.machines[0].control("member", "list"))[0])

    def add(self, separate_log: bool = False) -> Machine:
        new = self.new_machine(separate_log)
        printed = self.machines[0].control("member", "add", new.name, "--peer-urls", new.peer, "--learner", "--promote-when-ready")
        new.settings.update(re.findall(r'ETCD_(\w+)="(.*)"', printed))
        new.start()
        return new

    def remove(self, machine: Machine) -> None:
        identifier = self.identifier(machine)
        self.machines.remove(machine)
        machine.process.stop()
        self.machines[0].control("put", "removing", machine.name)
        self.machines[0].control("member", "remove", identifier)

    def move(self, machine: Machine) -> None:
        machine.take_new_address()
        self.machines[0].control("member", "update", self.identifier(machine), "--peer-urls", machine.peer)
        machine.process.stop()
        machine.settings["INITIAL_CLUSTER"] = listing(self.machines)
        machine.start()

    def rotate_encryption_key(self) -> str:
        new = chr(ord(self.key_names[0]) + 1)
        for names in (self.key_names + new, new + self.key_names):
            counts = {machine: machine.log.count("configuration is reloaded") for machine in self.machines}
            self.write_keys(self.keys, names)
            until(lambda counts=counts: all(each.log.count("configuration is reloaded") > counts[each] for each in counts), "the reload")
        self.key_names = new + self.key_names
        until(lambda: self.machines[0].attempt("kube", "reencrypt", "--dry-run")[0] == 0, "the members to publish their keys")
        return self.machines[0].control("kube", "reencrypt")

    def rotate_backup_key(self) -> None:
        known = set(self.target.glob("*/full/*.json"))
        (self.folder / "next").write_bytes(base64.b64encode(os.urandom(32)) + b"\n" + self.backup_key.read_bytes())
        (self.folder / "next").rename(self.backup_key)
        until(lambda: set(self.target.glob("*/full/*.json")) - known, "a backup with the new key")

    def wait_until_saved(self) -> None:
        """Waits until the target has the data, and both it and the bootstrap records have the voters."""
        self.check()
        line = f" {listing(self.machines)}\n"
        until(lambda: all("voters" + line in machine.record.read_text() for machine in self.machines), "the records")
        until(lambda: [file.read_text().split()[2:3] for file in self.target.glob("*/voters/*")] == [line.split()], "the target")
