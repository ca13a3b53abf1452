"""A rehearsal of the next upgrade: with TEST_NEWEST_LEVEL=6, a store keeps level 5 until the upgrade is finalized."""

import json
import time
import unittest
from pathlib import Path
from typing import Any

from harness import PROGRAMS, Case, Member, must_run, until
from review.support import Cluster

LEVEL_5 = Path(__file__).parents[3] / "Store/MemberTests/Released/member-5.tar.gz"
WEEK = 7 * 86_400
# A member looks at its clock twice a second.
TICKS_SECONDS = 1.5


def status(cluster: Cluster) -> dict[str, Any]:
    return json.loads(cluster.ctl("upgrade", "status", "-o", "json"))


class Finalizing(Case):
    def upgraded(self, *flags: str, seconds_before: int = 0) -> Cluster:
        must_run("tar", "-xzf", LEVEL_5, "-C", self.folder, "data")
        (self.folder / "data").rename(self.folder / "m")
        self.set_clock(seconds_before)
        return Cluster(self, *flags)

    def set_clock(self, seconds: int) -> None:
        """This is format 1 of the file, which later releases must read."""
        (self.folder / "m/upgrade-clock").write_text(f"1 6 {seconds}\n")

    def test_clock_and_hold(self) -> None:
        # The clock is left from an upgrade that was undone, so it must not count.
        cluster = self.upgraded(seconds_before=WEEK)
        self.assertIn(status(cluster)["secondsLeft"], range(WEEK - 300, WEEK + 1))
        self.assertRegex(cluster.ctl("upgrade", "status"), r"at feature level 5\. It rises to 6 in (7d0h|6d23h)")
        self.assertRegex(cluster.etcd("/metrics").content, r"\nkeelson_feature_level_wait_seconds 604\d{3}\n")
        self.assertEqual(cluster.get("/apis/keelson.dev/v1/health")["upgrade"]["nextLevel"], 6)

        self.assertIn("the upgrade is held", cluster.ctl("upgrade", "hold"))
        cluster.process.stop()
        self.set_clock(WEEK)
        cluster.start("--force-new-cluster")
        time.sleep(TICKS_SECONDS)
        self.assertEqual(status(cluster)["level"], 5)

        cluster.ctl("upgrade", "resume")
        until(lambda: status(cluster)["level"] == 6, "the finalization")
        self.assertIn("No upgrade waits", cluster.ctl("upgrade", "finalize"))

    def test_at_once(self) -> None:
        cluster = self.upgraded("--upgrade-finalize-after=0s")
        until(lambda: status(cluster)["level"] == 6, "the finalization")

    def test_needs_all_members_and_a_backup(self) -> None:
        target = self.folder / "target"
        flags = [f"--backup-target=file://{target}", "--election-timeout=5000"]
        cluster = self.upgraded(*flags)
        cluster.ctl("member", "update", status(cluster)["members"][0]["id"], f"--peer-urls={cluster.peer}")
        cluster.restart(f"--initial-advertise-peer-urls={cluster.peer}")
        second = Member(self, *flags, name="second")
        cluster.ctl("member", "add", "second", "--learner", f"--peer-urls={second.peer}")
        self.assertIn("does not respond", cluster.attempt("upgrade", "finalize").stderr)

        peers = f"--initial-cluster=m={cluster.peer},second={second.peer}"
        second.launch(peers, "--initial-cluster-state=existing", f"--initial-advertise-peer-urls={second.peer}")
        until(lambda: status(cluster).get("nextLevel") == 6, "the second member")
        cluster.ctl("upgrade", "hold")
        command = self.start(PROGRAMS / "keelsonctl", "upgrade", "finalize", environment=cluster.environment)
        command.wait_until(lambda: "Waiting for a full backup: " in command.log.read_text())
        self.assertEqual(status(cluster)["level"], 5)

        target.mkdir()
        until(lambda: command.child.poll() is not None, "the command")
        self.assertRegex(command.log.read_text(), r"is at feature level 6\.\n.*\n  keelsonctl backup restore .* --revision \d+")
        self.assertFalse(status(cluster)["held"])


unittest.main()
