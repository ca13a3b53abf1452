"""Ages a cluster by the steps that SEED draws, and then recovers it from two disasters.

With the folder PREVIOUS, three of four seeds begin with its programs, and upgrade from them.
"""

import json
import os
import random
import re
import unittest
from pathlib import Path
from typing import Any

from harness import PROGRAMS, Client, must_run, named, until
from machines import Machine, Site, listing

SEED = int(os.environ["SEED"])
PREVIOUS = os.environ.get("PREVIOUS", "")
SECRETS = "/api/v1/namespaces/default/secrets"


class AgeingMachine(Machine):
    """A machine with TLS on its peer port, which starts the site's current release."""

    site: "Ageing"

    def take_new_address(self) -> None:
        super().take_new_address()
        self.peer = self.peer.replace("http:", "https:")
        self.settings.update(
            LISTEN_PEER_URLS=self.peer, INITIAL_ADVERTISE_PEER_URLS=self.peer, PEER_TRUSTED_CA_FILE=self.site.pki / "ca.crt",
            PEER_CERT_FILE=self.folder / "peer.crt", PEER_KEY_FILE=self.folder / "peer.key", PEER_CLIENT_CERT_AUTH="true")
        self.renew_certificate()

    def renew_certificate(self) -> None:
        must_run(PROGRAMS / "keelsonctl", "pki", "peer", "127.0.0.1", "--dir", self.site.pki)
        for name in ("peer.crt", "peer.key"):
            (self.site.pki / name).rename(self.folder / name)

    def launch(self, *flags: str) -> None:
        self.process = self.site.start(self.site.programs / "keelson", *flags, environment=self.environment)


class Ageing(Site):
    machines: list[AgeingMachine]

    def test_history(self) -> None:
        self.random = random.Random(SEED)
        upgrades = [None, self.hold_upgrade, self.undo_upgrade, self.finalize_upgrade]
        upgrade = upgrades[SEED % 4] if PREVIOUS else None
        self.programs = Path(PREVIOUS) if upgrade else PROGRAMS
        self.begin()

        changes = [self.rotate_encryption_key, self.rotate_backup_key, self.rotate_ca, self.rotate_token_key, self.renew_certificates]
        changes += self.random.choices([self.replace_machine, self.move_machine], [3, 2], k=4)
        self.random.shuffle(changes)
        first, second = self.random.choices([self.lose_disk, self.lose_quorum, self.lose_cluster], k=2)
        steps = [*changes[:5], first, *changes[5:], second]
        if upgrade:
            steps.insert(0, upgrade)

        for number, step in enumerate(steps):
            print(step.__name__, flush=True)
            self.random.shuffle(self.machines)
            self.machines[0].control("put", f"step/{number}", "done")
            self.client(self.machines[0]).create(SECRETS, named(f"step-{number}", stringData={"state": "done"}))
            # An earlier release may not save the voters.
            if step != upgrade:
                self.wait_until_saved()
            step()
            self.check()
            self.check_data(number + 1)

    def begin(self) -> None:
        self.pki = self.folder / "pki"
        must_run(PROGRAMS / "keelsonctl", "pki", "ca", "--dir", self.pki)
        self.use_backups()
        self.use_encryption()
        first = self.bootstrap(self.random.choice([1, 3]), separate_log=self.toss())
        print(f"{len(self.machines)} founders", flush=True)

        self.held_level: int | None = None
        self.kept_ca = self.folder / "kept-ca.crt"
        self.copy_ca()
        self.admin_token = re.findall(r"token: (\S+)", (first.data / "kube/admin.kubeconfig").read_text())[0]
        self.client(first).create("/api/v1/namespaces/default/serviceaccounts", named("app"))
        self.tokens = [self.client(first).token_of("app")]
        self.grow()

    def new_machine(self, separate_log: bool = False) -> Machine:
        self.machine_count += 1
        self.machines.append(AgeingMachine(self, f"m{self.machine_count}", separate_log))
        if separate_log and self.programs != PROGRAMS:
            # An earlier release may refuse this folder.
            (self.machines[-1].log_disk / "lost+found").rmdir()
        return self.machines[-1]

    def client(self, machine: Machine, token: str = "") -> Client:
        return Client(machine.kube_port, token or self.admin_token, ca=self.kept_ca)

    def copy_ca(self) -> None:
        self.kept_ca.write_text((self.machines[0].data / "kube/ca.crt").read_text())

    def check_data(self, count: int) -> None:
        """Each member has every write, and clients need no other CA or token than before."""
        for machine in self.machines:
            self.assertEqual(machine.control("get", "step/", "--prefix").count("done"), count)
            secrets = self.client(machine).get(SECRETS)["items"]
            self.assertEqual([secret["data"] for secret in secrets], [{"state": "ZG9uZQ=="}] * count)
            for token in self.tokens:
                self.assertEqual(self.client(machine, token).user(), "system:serviceaccount:default:app")
        if self.held_level:
            self.assertEqual(self.upgrade_status()["level"], self.held_level, "a held upgrade has become final")

    def toss(self) -> bool:
        return self.random.random() < 0.5

    def grow(self) -> None:
        while len(self.machines) < 3:
            self.add(separate_log=self.toss())

    def replace_machine(self) -> None:
        self.remove(self.machines[-1])
        self.grow()

    def move_machine(self) -> None:
        self.move(self.machines[-1])

    def rotate_ca(self) -> None:
        old = self.kept_ca.read_text()
        machine = self.machines[0]
        machine.control("kube", "rotate-ca")
        self.copy_ca()

        def is_published() -> bool:
            maps = self.client(machine).get("/api/v1/configmaps?fieldSelector=metadata.name=kube-root-ca.crt")["items"]
            return all(each["data"]["ca.crt"].count("BEGIN") == 2 for each in maps)

        until(is_published, "the new CA in all namespaces")
        machine.control("kube", "rotate-ca", "--finish")
        self.copy_ca()
        self.assertNotIn(old, self.kept_ca.read_text())

    def rotate_token_key(self) -> None:
        self.machines[0].control("kube", "rotate-token-key")
        self.tokens.append(self.client(self.machines[0]).token_of("app"))

    def renew_certificates(self) -> None:
        for machine in self.machines:
            machine.renew_certificate()

    def install(self, programs: Path) -> None:
        """Restarts one member after the other with these programs, and the leader last."""
        def leads(machine: Machine) -> bool:
            status = json.loads(machine.control("endpoint", "status", "-w", "json"))[0]["Status"]
            return bool(status.get("leader") == status["header"]["member_id"])

        def wait_until_healthy() -> None:
            until(lambda: self.machines[0].attempt("endpoint", "health", "--cluster")[0] == 0, "healthy members")

        self.programs = programs
        wait_until_healthy()
        for machine in sorted(self.machines, key=leads):
            machine.process.stop()
            machine.start()
            wait_until_healthy()

    def upgrade_status(self) -> Any:
        return json.loads(self.machines[0].control("upgrade", "status", "-o", "json"))

    def hold_upgrade(self) -> None:
        self.install(PROGRAMS)
        self.machines[0].control("upgrade", "hold")
        self.held_level = self.upgrade_status()["level"]

    def undo_upgrade(self) -> None:
        """The saved voters go stale under the earlier release, and the next upgrade must correct them."""
        self.hold_upgrade()
        self.wait_until_saved()
        self.install(Path(PREVIOUS))
        self.replace_machine()
        self.install(PROGRAMS)

    def finalize_upgrade(self) -> None:
        self.install(PROGRAMS)
        self.machines[0].control("upgrade", "finalize")
        self.assertFalse(self.upgrade_status()["pending"])

    def lose_disk(self) -> None:
        self.machines[-1].lose_data()
        self.machines[-1].start()

    def delete_timeline(self) -> None:
        [voters] = self.target.glob("*/voters/*")
        self.machines[0].control("backup", "prune", "--timeline", voters.parents[1].name, "--all", "--yes")

    def lose_quorum(self) -> None:
        for machine in self.machines:
            machine.process.kill()
        del self.machines[1:]
        [survivor] = self.machines
        if self.toss():
            survivor.take_new_address()
            survivor.settings["INITIAL_CLUSTER"] = listing(self.machines)
        self.delete_timeline()
        survivor.start("--force-new-cluster")
        survivor.process.stop()
        survivor.start()
        self.grow()

    def lose_cluster(self) -> None:
        for machine in self.machines:
            machine.lose_data()
        voters = listing(self.machines)
        for machine in self.machines:
            if self.toss():
                machine.record.unlink()
            code, text = machine.attempt("backup", "restore", "--data-dir", machine.data)
            if code:
                self.assertFalse(machine.record.exists(), text)
                self.assertIn(f"the backup: {voters}\n", text)
                text = machine.restore(f"--initial-cluster={voters}")
            self.assertIn(f"has 3 voters: {voters}\n", text)
        self.delete_timeline()
        self.start_all()


if __name__ == "__main__":
    unittest.main()
