"""Moments, paths and durations in the commands that got them last. SpellingTests checks that all commands parse them."""

import os
import time
import unittest
from datetime import UTC, datetime

from harness import MAPS, Member, named
from support import Commands, wait_for_archive

KEY = "/registry/configmaps/default/prices"


class Spellings(Commands):
    def setUp(self):
        super().setUp()
        self.member = self.use(Member(self, "--unsafe-no-fsync", *self.backup_flags()).start())
        self.environment["KEELSONCTL_ENDPOINTS"] = self.member.endpoint
        self.member.create(MAPS, named("prices", data={"k": "good"}))

    def spoil(self):
        self.member.must("PATCH", f"{MAPS}/prices", {"data": {"k": "bad"}})

    def value(self):
        return self.member.get(f"{MAPS}/prices")["data"]["k"]

    def test_moments(self):
        # A member dates its revisions to a tenth of a second.
        time.sleep(0.25)
        moment = datetime.now(UTC).isoformat(timespec="milliseconds")
        time.sleep(0.25)
        backup = self.command("keelsonctl backup create").stdout.split()[1]
        self.spoil()

        self.assertIn("k: good", self.command(f"keelsonctl kube decode {KEY} --at {moment}").stdout)
        self.assertIn("k: bad", self.command(f"keelsonctl kube decode {KEY} --revision 0").stdout)
        self.assertIn("backup export --at", self.command(f"keelsonctl kube decode {KEY} --at {backup}", code=128).stderr)
        self.assertIn("give --backup-target", self.command(f"keelsonctl kube undo --at {backup}", code=128).stderr)
        self.assertIn("exclude each other", self.plugin("undo --at 1m --since 1m", code=128).stderr)

        # The member would not check that the backup is one of its own.
        for command in "undo", "recover":
            self.assertIn("or its time", self.plugin(f"{command} configmap/prices --at {backup} --from-backups --yes", code=128).stderr)

        # The printed command must select the same state.
        wait_for_archive(self.member)
        self.environment["KEELSON_BACKUP_TARGET"] = f"file://{self.folder}/backups"
        planned = self.command(f"keelsonctl kube undo --at {backup} --dry-run")
        del self.environment["KEELSON_BACKUP_TARGET"]
        repeated = planned.stderr.splitlines()[-1]
        self.assertRegex(repeated, "--backup-target=.* --timeline=")
        self.assertIn("configmap/prices", self.command(repeated).stdout)

        for line in (
            f"kubectl keelson undo --at {moment}",
            f"kubectl keelson undo --at {moment} --from-backups",
            f"keelsonctl kube undo --at {backup} --backup-target file://{self.folder}/backups",
        ):
            wait_for_archive(self.member)
            self.command(f"{line} configmap/prices --yes")
            self.assertEqual(self.value(), "good", line)
            self.spoil()

    def test_paths_durations_and_warnings(self):
        self.plugin("export shop configmaps")
        self.assertEqual(os.listdir(self.folder / "shop/default"), ["configmaps"])
        self.assertIn("write ./configmaps", self.plugin("export configmaps", code=128).stderr)
        self.assertFalse((self.folder / "configmaps").exists())
        self.plugin("export ./configmaps")

        self.command("keelsonctl snapshot save --out backup.db")
        self.assertIn("objects checked, 0 problems", self.command("keelsonctl kube preflight backup.db").stdout)

        self.assertIn("TTL(300s)", self.command("keelsonctl lease grant 5m").stdout)
        self.assertIn("a whole number of seconds", self.command("keelsonctl lease grant 1500ms", code=128).stderr)

        self.assertIn("system:masters bypasses RBAC", self.command("keelsonctl kube user ann --group system:masters").stderr)
        self.assertNotIn("bypasses", self.command("keelsonctl kube user bob --group devs").stderr)


if __name__ == "__main__":
    unittest.main()
