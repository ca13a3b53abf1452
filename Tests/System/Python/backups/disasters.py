"""A cluster that has changed since its first day comes back, or a command says what it lacks."""

import os
import re
import shutil
import socket
import time
import unittest

from harness import Client, named, until
from machines import Site, listing


class Disasters(Site):
    def test_replaced_members(self) -> None:
        self.use_backups()
        first = self.bootstrap()
        replaced = self.add()
        reinstalled = self.add(separate_log=True)
        first.control("snapshot", "save", self.folder / "early.db")
        self.add()
        self.remove(replaced)
        first.control("put", "order", "tea")
        self.wait_until_saved()
        self.assertFalse(first.has_problem("settings_outdated"))

        # The flags of the first member name no other.
        first.lose_data()
        first.start()
        self.wait_until_saved()
        until(lambda: any(self.target.glob(f"*/keys/{self.identifier(first).lstrip('0')}-*")), "the first member's fingerprint")

        for machine in self.machines:
            machine.lose_data()
        reinstalled.record.unlink()
        voters = listing(self.machines)
        self.assertIn(f"the backup: {voters}\n", reinstalled.restore(code=1))
        self.assertFalse((reinstalled.data / "member").exists())
        self.assertIn(replaced.peer, first.control("snapshot", "restore", self.folder / "early.db", "--data-dir", first.data, code=1))

        # Earlier releases kept the voters neither in the target nor in the record.
        hidden = [first.record, *self.target.glob("*/voters")]
        for path in hidden:
            path.rename(self.folder / path.name)
        self.assertIn("members have used it", first.restore(code=1))
        self.assertIn("the members were not checked", reinstalled.restore())
        for path in hidden:
            (self.folder / path.name).rename(path)
        first.lose_data()
        reinstalled.lose_data()

        # A restore that does not see the settings leaves the members to the first start.
        self.assertIn(voters, first.control("backup", "restore", "--data-dir", self.folder / "copy"))
        (self.folder / "copy").rename(first.data)
        self.assertIn(f"--initial-cluster={voters}", first.refusal())
        first.lose_data()

        for machine in self.machines:
            flags = [f"--initial-cluster={voters}"] if machine is reinstalled else []
            self.assertIn(f"has 3 voters: {voters}\n", machine.restore(*flags))
        edited = listing([first, replaced])
        first.settings["INITIAL_CLUSTER"] = edited
        self.assertIn(f"restore again on all machines, with --initial-cluster={edited}", first.refusal())
        first.settings["INITIAL_CLUSTER"] = listing([first])
        self.start_all()
        # Once the cluster has run, the flag no longer matters.
        first.process.stop()
        first.settings["INITIAL_CLUSTER"] = edited
        first.start()
        self.assertRegex(self.check(), "(?s)ok voters: 3 of 3.*skipped Kubernetes API.*ok backups")
        self.assertIn("tea", reinstalled.control("get", "order"))

        self.assertIn("has 3 instead of 5", first.control("cluster", "check", "--voters=5", "--timeout=0s", code=1))
        reinstalled.process.stop()
        self.assertIn("FAILED voters", first.control("cluster", "check", "--voters=3", "--timeout=0s", code=1))

    def test_first_members(self) -> None:
        first = self.bootstrap(3)
        first.control("snapshot", "save", self.folder / "state.db")
        restore = ["snapshot", "restore", str(self.folder / "state.db"), "--data-dir"]
        for machine in self.machines:
            machine.lose_data()
        # An earlier release ignores the settings, as this one does for a copy.
        first.control(*restore, self.folder / "copy")
        (self.folder / "copy").rename(first.data)
        for machine in self.machines[1:]:
            machine.control(*restore, machine.data)
            machine.take_new_address()
        for machine in self.machines:
            machine.settings["INITIAL_CLUSTER"] = listing(self.machines)
        self.start_all()
        self.check()

    def test_founder_without_the_token(self) -> None:
        self.use_backups()
        first = self.bootstrap(3)
        identifiers = [self.identifier(machine) for machine in self.machines]
        del self.machines[2].settings["INITIAL_CLUSTER_TOKEN"]
        self.wait_until_saved()
        first.control("snapshot", "save", self.folder / "state.db")

        for source in (["backup", "restore"], ["snapshot", "restore", str(self.folder / "state.db")]):
            for machine in self.machines:
                machine.lose_data()
            printed = [machine.control(*source, "--data-dir", machine.data) for machine in self.machines]
            self.assertIn("must print the same cluster ID", printed[2])
            self.start_all()
            self.check()
            self.assertEqual([self.identifier(machine) for machine in self.machines], identifiers)

    def test_checks_that_test_nothing(self) -> None:
        self.use_backups()
        machine = self.bootstrap()
        keys = self.write_keys(self.keys, "a")
        self.check()
        self.assertIn("keys were not tested", machine.control("backup", "verify", keys))
        machine.control("put", "/other/secrets/shop/prices", "k8s:enc:aesgcm:v1:lost:" + "x" * 40)
        self.assertIn("skipped Secrets", machine.control("cluster", "check", "--voters=1", keys))
        self.assertRegex(machine.control("backup", "verify", keys, code=1), "FAILED.*/other/secrets.*--etcd-prefix")

        with socket.create_server(("127.0.0.1", 0)) as silent:
            urls = f"--metrics-urls=http://127.0.0.1:{silent.getsockname()[1]}"
            report = machine.control("cluster", "check", "--voters=1", "--timeout=300ms", "--dial-timeout=60s", urls, code=1)
        self.assertIn("did not end within --timeout", report)

    def test_forced_at_a_new_address(self) -> None:
        machine = self.bootstrap()
        # The log still has this update when the member is forced.
        machine.control("member", "update", self.identifier(machine), "--peer-urls", machine.peer)
        machine.process.kill()
        machine.take_new_address()
        machine.start("--force-new-cluster")
        self.assertIn("with an empty disk, this member would not start", machine.log)
        machine.process.kill()
        machine.settings.update(INITIAL_CLUSTER="", BOOTSTRAP_RECORD="")
        machine.start()
        self.assertIn(machine.peer, machine.control("member", "list"))
        self.assertFalse(machine.has_problem("settings_outdated"))

        other = self.add()
        until(lambda: machine.has_problem("settings_outdated"), "the report of the flags")
        machine.wait_for(f"--initial-cluster={listing(self.machines)}")

        # The other member keeps calling with its old history, on two connections.
        machine.process.kill()
        start = time.monotonic()
        machine.start("--force-new-cluster")
        machine.wait_for("a member that connected was refused")
        time.sleep(2)
        other.process.kill()
        reasons = [re.findall('"error":"(.*?)"', line)[0] for line in machine.log.splitlines() if "connected was refused" in line]
        self.assertLessEqual(max(map(reasons.count, reasons)), 1 + (time.monotonic() - start) // 60)

    def test_old_log(self) -> None:
        machine = self.bootstrap(separate_log=True)
        snapshot = self.folder / "good.db"
        machine.control("put", "order", "tea")
        machine.control("snapshot", "save", snapshot)
        machine.control("del", "order")
        machine.process.stop()
        shutil.rmtree(machine.data)
        restore = ["snapshot", "restore", str(snapshot), "--data-dir"]
        self.assertIn(f"{machine.log_disk} is not empty", machine.control(*restore, machine.data, code=1))

        # The second log has no label, like one of an earlier release.
        shutil.rmtree(machine.data)
        machine.control(*restore, self.folder / "copy")
        (self.folder / "copy").rename(machine.data)
        [label] = machine.log_disk.glob("log-of-*")
        for _ in range(2):
            self.assertIn(f"the log in {machine.log_disk} was not written for", machine.refusal())
            label.unlink(missing_ok=True)

        shutil.rmtree(machine.log_disk)
        shutil.copytree(machine.data / "member/log", machine.log_disk)
        machine.start()
        self.assertIn("tea", machine.control("get", "order"))

    def test_rotated_keys(self) -> None:
        self.use_backups()
        self.use_encryption()
        machine = self.bootstrap()
        token = re.findall(r"token: (\S+)", (machine.data / "kube/admin.kubeconfig").read_text())[0]
        Client(machine.kube_port, token).create("/api/v1/namespaces/default/secrets", named("prices"))
        self.assertRegex(self.check(), "ok Kubernetes API.*\nok Secrets: 1 of 1")
        self.assertIn("store the configuration again", self.rotate_encryption_key())
        self.rotate_backup_key()
        machine.wait_for("store the key file again")
        machine.control("snapshot", "save", self.folder / "state.db")
        self.check()
        machine.lose_data()

        kept = self.folder / "kept.yaml"
        self.assertIn("no keys were tested", machine.control("backup", "verify"))
        self.assertIn("read all values", machine.control("backup", "verify", self.write_keys(kept, "ba")))
        self.assertIn("aesgcm:v1:b", machine.control("backup", "verify", self.write_keys(kept, "a"), code=1))
        # The newer backup has the old key only in its history.
        self.assertRegex(machine.control("backup", "verify", self.write_keys(kept, "b"), code=1), "(?s)FAILED.*aesgcm:v1:a.*\nok ")
        machine.control("backup", "restore", "--data-dir", self.folder / "copy", self.write_keys(kept, "b"))

        self.write_keys(self.keys, "a")
        for source in (["backup", "restore"], ["snapshot", "restore", str(self.folder / "state.db")]):
            self.assertIn("aesgcm:v1:b", machine.control(*source, "--data-dir", machine.data, code=1))
            self.assertFalse((machine.data / "member").exists())
            machine.record.unlink(missing_ok=True)
            self.assertIn("has not finished: repeat it", machine.refusal("--new-store"))
        machine.restore("--skip-key-check")
        self.target.rename(self.folder / "unmounted")
        machine.start()
        report = machine.control("cluster", "check", "--voters=1", "--timeout=0s", code=1)
        self.assertRegex(report, "FAILED Kubernetes API.*key_mismatch.*\nFAILED Secrets.*prices.*\nFAILED backups")
        self.write_keys(self.keys, "b")
        (self.folder / "unmounted").rename(self.target)
        self.check()

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_commands_of_root(self) -> None:
        machine = self.bootstrap(separate_log=True)
        snapshot = self.folder / "state.db"
        machine.control("put", "order", "tea")
        machine.control("snapshot", "save", snapshot)
        machine.lose_data()
        machine.data.mkdir()
        os.chown(machine.data, 65534, 65534)

        def files_of_root() -> set[str]:
            return {file.name for file in (*machine.data.rglob("*"), *machine.log_disk.iterdir()) if file.stat().st_uid == 0}

        machine.control("snapshot", "restore", snapshot, "--data-dir", machine.data)
        self.assertEqual(files_of_root(), {"lost+found"})
        (machine.data / "member/soft").symlink_to(machine.record)
        (machine.data / "member/hard").hardlink_to(snapshot)
        machine.control("defrag", "--data-dir", machine.data)
        self.assertEqual(files_of_root(), {"lost+found", "soft", "hard"})


if __name__ == "__main__":
    unittest.main()
