"""keelsonctl on a member's machine, where it reads the member's settings."""

import contextlib
import json
import os
import unittest

from harness import Member, until
from support import Commands


class MemberMachine(Commands):
    def setUp(self):
        super().setUp()
        self.key = self.write("key", "A" * 43 + "=")
        self.member = Member(self, "--unsafe-no-fsync", *self.backup_flags(), f"--backup-key-file={self.key}").start()
        self.target = f"file://{self.folder}/backups"
        settings = {
            "KEELSONCTL_ENDPOINTS": self.member.endpoint,
            "KEELSON_DATA_DIR": self.folder / "restored",
            "KEELSON_WAL_DIR": self.folder / "log",
            "KEELSON_BACKUP_TARGET": self.target,
            "KEELSON_BACKUP_KEY_FILE": self.key,
        }
        self.settings = self.write("keelson.env", "".join(f'{name}="{value}"\n' for name, value in settings.items()))
        self.environment["KEELSONCTL_MEMBER_SETTINGS"] = str(self.settings)
        self.closed_endpoint = self.environment.pop("KEELSONCTL_ENDPOINTS")
        self.backup = until(self.newest_backup, "a full backup")

    def newest_backup(self):
        timelines = json.loads(self.command("keelsonctl backup list -o json").stdout)["timelines"]
        return timelines and timelines[0]["backups"] and timelines[0]["backups"][-1]["id"]

    def test_commands_use_the_members_server_and_target(self):
        self.assertEqual(self.command("keelsonctl put greeting hello").stderr, f"Using the member's settings in {self.settings}\n")
        self.assertEqual(self.command(f"keelsonctl --endpoints {self.member.endpoint} get greeting").stderr, "")
        self.command(f"keelsonctl backup verify --backup-target {self.target}/")
        created = self.command("keelsonctl backup create").stdout.split()[1]
        self.assertIn("default", self.command(f"keelsonctl kube get namespaces --at {created}").stdout)

        # Another target gets neither the member's key nor its credentials.
        (self.folder / "other").mkdir()
        self.environment["KEELSON_BACKUP_TARGET"] = f"file://{self.folder}/other"
        self.command("keelsonctl backup create --allow-unencrypted-backups")
        self.key.unlink()
        self.command("keelsonctl backup verify")

    def test_a_restore_of_the_member_reads_its_settings_whichever_server_is_named(self):
        self.environment["ETCDCTL_ENDPOINTS"] = self.closed_endpoint
        self.write("start", "").chmod(0o755)
        restored = self.command(f"keelsonctl backup restore --at {self.backup} --data-dir restored")
        self.assertTrue(os.listdir(self.folder / "log"))
        self.assertTrue(restored.stderr.endswith(f"\n  {self.folder}/start\n"), restored.stderr)

        # The script would not load a second file.
        self.environment["KEELSONCTL_MEMBER_SETTINGS"] += f":{self.write('default', f'KEELSON_DATA_DIR={self.folder}/moved')}"
        moved = self.command("keelsonctl backup restore --data-dir moved --wal-dir moved-log")
        self.assertTrue(moved.stderr.endswith("as usual, with its settings.\n"), moved.stderr)

        # A copy gets nothing of the member's.
        self.assertIn("--backup-target is needed", self.command("keelsonctl backup restore --data-dir copy", code=128).stderr)

    def test_a_restore_does_not_choose_between_a_named_server_and_the_members_target(self):
        restore = f"keelsonctl --endpoints {self.closed_endpoint} backup restore --data-dir restored"
        self.assertIn("give --backup-target, or leave out --endpoints", self.command(restore, code=128).stderr)
        self.command(f"{restore} --backup-target {self.target}")

    def test_a_user_who_cannot_read_the_members_key_adds_no_plain_backup(self):
        # With no earlier backup in the target, only the settings show that the member encrypts.
        (self.folder / "empty").mkdir()
        self.settings.write_text(self.settings.read_text().replace(self.target, f"file://{self.folder}/empty"))
        self.key.chmod(0)
        without_privileges = "setpriv --bounding-set=-dac_override,-dac_read_search" if os.geteuid() == 0 else ""

        refused = self.command(f"{without_privileges} keelsonctl backup create", code=128).stderr
        self.assertIn(f"Not using {self.key}, which you cannot read", refused)
        self.assertIn("give --backup-key-file, or --allow-unencrypted", refused)
        self.assertEqual(os.listdir(self.folder / "empty"), [])

    def test_a_target_that_the_member_names_must_have_its_backups(self):
        self.environment["KEELSONCTL_ENDPOINTS"] = self.member.endpoint
        self.command(f"keelsonctl backup restore --backup-key-file {self.key} --data-dir copy")

        # As on two machines, this path leads the member to its volume, and the command to another cluster's backups.
        (self.folder / "machine/volume").mkdir(parents=True)
        (self.folder / "volume").symlink_to("backups")
        with contextlib.chdir(self.folder / "machine"):
            remote = Member(self, "--unsafe-no-fsync", "--backup-target=file:///proc/self/cwd/volume", name="remote").start()
        until(lambda: os.listdir(self.folder / "machine/volume"), "the member's first backup")
        self.assertIn("no backups of this store", self.command(f"keelsonctl --endpoints {remote.endpoint} backup create", code=1).stderr)
        self.assertEqual(len(os.listdir(self.folder / "backups")), 1)


if __name__ == "__main__":
    unittest.main()
