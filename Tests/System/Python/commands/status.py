"""`status`, the backup target that a member names, and colour on terminals."""

import json
import os
import pty
import re
import signal
import subprocess
import unittest
from datetime import datetime
from types import SimpleNamespace

from harness import PEERS, PORTS, PROGRAMS, RBAC, TIMEOUT_SECONDS, Member, named, start_cluster, until
from support import Commands

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: settings}}\ndata: {{currency: {}}}\n"
ENABLE_AUTH = ("user add root:secret", "user grant-role root root", "auth enable")
COLOUR = re.compile(r"\x1b\[\d+m")


class StatusCase(Commands):
    def control(self, member, line, **options):
        return self.command(f"keelsonctl --endpoints {member.endpoint} {line}", **options)

    def report(self, member, condition=bool, flags=""):
        """Returns the first report that meets a condition, and checks the exit code of each."""

        def ask():
            result = self.control(member, f"status -o json {flags}", code=None)
            if not result.stdout:
                return None
            report = json.loads(result.stdout)
            self.assertEqual(result.returncode, ["healthy", "warning", "error"].index(report["health"]))
            return report if condition(report) else None

        return until(ask, "the status", interval=0.3)

    def store(self, *flags):
        """Starts a member that serves only the etcd API."""
        member = Member(self, "--unsafe-no-fsync", *flags, name=f"store-{next(PORTS)}")
        member.flags = [flag for flag in member.flags if not flag.startswith("--listen-kube-urls")]
        member.launch()
        member.process.wait_until(lambda: "ready to serve client requests" in member.process.log.read_text())
        return member


def problems(report):
    return {problem["name"]: problem["members"] for problem in report["problems"]}


def is_healthy(report):
    return report["health"] == "healthy"


class Cluster(StatusCase):
    def test_members_fail_one_after_another(self):
        key = self.write("key", "A" * 43 + "=")
        flags = ("--unsafe-no-fsync", *self.backup_flags(), f"--backup-key-file={key}")
        members = {member.name: member for member in start_cluster([Member(self, *flags, name=name, sockets=True) for name in "abc"])}
        report = self.report(members["a"], lambda report: is_healthy(report) and "lastDrill" in report["backups"])
        leader, follower, other = (members[row["name"]] for row in sorted(report["members"], key=lambda row: row["role"]))

        # Only the leader knows the backups, and the plugin reaches only a follower.
        self.use(follower)
        text = self.plugin("status").stdout
        self.assertRegex(text, rf"(?m)^{leader.name} +leader +\d+\.\d+")
        for fact in ("No upgrade waits", "Space: ", "Undo: ", "restorable up to 2", "1, encrypted", "passed at 2", "valid until 2"):
            self.assertIn(fact, text)
        self.assertLessEqual(len(text.splitlines()), 24)
        self.assertNotIn(str(self.folder), text + self.plugin("status -o json").stdout)

        # A member that hangs keeps its connections.
        other.process.child.send_signal(signal.SIGSTOP)
        self.assertIn(f"the problems of {other.name}, because it does not respond", self.plugin("status", code=1).stdout)
        other.process.kill()
        report = self.report(follower, lambda report: len(problems(report).get("peer_unreachable", [])) == 2)
        self.assertEqual(report["health"], "warning")
        self.assertEqual([row["name"] for row in report["members"] if not row["responds"]], [other.name])

        for line in ENABLE_AUTH:
            self.control(leader, line)
        leader.process.kill()
        until(lambda: self.plugin("status", code=None).returncode == 2, "the loss of the leader", interval=0.3)
        text = self.plugin("status", code=2).stdout
        self.assertRegex(text, r"Error: there is no leader.*\n.*Start the missing members")
        self.assertIn("Not checked: the backups", text)
        self.assertEqual(text.count("(no response)"), 2)

        self.assertIn("name another one with --endpoints", self.control(leader, "status", code=2).stderr)

        # A login needs a leader, but the member's own problems do not.
        text = self.control(follower, "status --user root:secret --command-timeout 1s", code=2).stdout
        self.assertIn("Error: there is no leader", text)
        self.assertIn("Not checked: everything else", text)
        self.assertNotIn("Backups:", text)

    def test_a_member_without_the_backup_target(self):
        complete = Member(self, "--unsafe-no-fsync", *self.backup_flags(), name="a")
        start_cluster([complete, Member(self, "--unsafe-no-fsync", name="b")])
        self.assertEqual(problems(self.report(complete))["backup_target_missing"], ["b"])

    def test_the_plugin_needs_the_right_of_the_health_page(self):
        member = self.use(Member(self, "--unsafe-no-fsync", sockets=True).start())
        refused = self.plugin("status --as ann", code=2)
        self.assertIn('cannot get resource "health"', refused.stderr)
        self.assertEqual(refused.stdout, "")

        rule = {"verbs": ["get"], "apiGroups": ["keelson.dev"], "resources": ["health"]}
        member.create(f"{RBAC}/clusterroles", named("monitor", rules=[rule]))
        self.command("kubectl create clusterrolebinding ann --user ann --clusterrole monitor")
        self.assertRegex(self.plugin("status --as ann -n shop").stdout, "Backups: +off")


class Store(StatusCase):
    def test_a_full_store(self):
        member = self.store("--quota-backend-bytes=200000")
        self.report(member, is_healthy)
        until(lambda: self.control(member, f"put key-{next(PORTS)}", input="x" * 90_000, code=None).returncode, "a full store")
        self.report(member, lambda report: "store_full" in problems(report))
        self.assertRegex(self.control(member, "kube status", code=2).stdout, r"Error: the store is full.*\n.*--quota-backend-bytes")

    def test_uploads_that_fail(self):
        member = self.store(*self.backup_flags())
        self.report(member, lambda report: "restorable" in report["backups"])
        (self.folder / "backups").rename(self.folder / "elsewhere")
        self.control(member, "put a b")
        self.report(member, lambda report: report["backups"]["uploadsFail"])
        self.assertIn("uploads fail", self.control(member, "status", code=None).stdout)

    def test_a_mirror_and_its_source(self):
        etcd, source = self.start_etcd(PEERS / "bin/etcd")
        self.assertIn("it is etcd", self.command(f"keelsonctl --endpoints {source} status", code=2).stderr)

        copy = SimpleNamespace(endpoint=f"unix://{self.folder}/copy/copy.sock")
        self.start(
            PROGRAMS / "keelson", "mirror", f"--source-endpoints={source}", f"--data-dir={self.folder}/copy",
            f"--listen-metrics-urls=http://127.0.0.1:{next(PORTS)}", "--allow-unencrypted-backups", *self.backup_flags())
        self.report(copy, lambda report: is_healthy(report) and "mirrorLagSeconds" in report)
        self.assertRegex(self.control(copy, "status").stdout, r"Mirror: +at most \d+s behind")

        # The copy goes on with its backups, but they no longer show the present of the source.
        etcd.kill()
        report = self.report(copy, lambda report: report["mirrorLagSeconds"] >= 3 and "restorable" in report["backups"])
        age = datetime.fromisoformat(report["time"]) - datetime.fromisoformat(report["backups"]["restorable"]["time"])
        self.assertGreaterEqual(age.total_seconds(), 3)

    def test_backup_commands_ask_for_the_target(self):
        self.assertIn("has none", self.control(self.store(), "backup list", code=128).stderr)

        key = self.write("key", "A" * 43 + "=")
        member = self.store(*self.backup_flags(), f"--backup-key-file={key}")
        self.report(member, lambda report: "lastFullBackup" in report["backups"])
        listing = self.control(member, "backup list")
        self.assertIn("Restorable", listing.stdout)
        self.assertEqual(listing.stderr, f"Using the backup target of {member.endpoint}: file://{self.folder}/backups\n")

        # The member keeps its key to itself.
        self.control(member, "backup verify", code=1)
        self.assertIn("ok ", self.control(member, f"backup verify --backup-key-file {key}").stdout)
        self.control(member, f"backup export --backup-key-file {key} state.db")

        # Every user may see the status, but only root the target.
        for line in ("user add ann:secret", *ENABLE_AUTH):
            self.control(member, line)
        self.report(member, flags="--user ann:secret")
        self.assertIn("permission denied", self.control(member, "backup list --user ann:secret", code=128).stderr)
        self.assertIn("Restorable", self.control(member, "backup list --user root:secret").stdout)


class Terminal(StatusCase):
    def shown(self, line, end=None, **variables):
        """Returns what a command writes to a terminal until it exits, or has written a text."""
        primary, terminal = pty.openpty()
        self.addCleanup(os.close, primary)
        environment = {**self.environment, "TERM": "xterm", **variables}
        words = ["timeout", str(TIMEOUT_SECONDS), *line.split()]
        output = b""
        with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal, cwd=self.folder, env=environment) as child:
            os.close(terminal)
            try:
                while not (end and end.encode() in output):
                    output += os.read(primary, 65536)
            except OSError:
                # The last writer has closed the terminal.
                pass
            child.terminate()
        return output.decode().replace("\r\n", "\n")

    def test_commands(self):
        self.use(Member(self, "--unsafe-no-fsync", sockets=True).start())
        for currency in ("CHF", "EUR"):
            self.write("map.yaml", MAP.format(currency))
            self.plugin("apply -f map.yaml")
        self.write("map.yaml", MAP.format("USD"))

        def check(line, coloured, code=0):
            piped = self.plugin(line, code=code).stdout
            shown = self.shown(f"kubectl keelson {line}")
            self.assertIn(coloured, shown)
            self.assertIn(piped, COLOUR.sub("", shown))
            self.assertIn(piped, self.shown(f"kubectl keelson {line}", NO_COLOR="1"))
            self.assertNotIn("\x1b", piped)

        check("diff -f map.yaml", "\x1b[31m-  currency: EUR\x1b[0m\n\x1b[32m+  currency: USD\x1b[0m\n", code=1)
        check("apply -f map.yaml --dry-run", "\x1b[33mconfigured\x1b[0m")
        check("history configmap/settings", "\x1b[32m+  currency: EUR\x1b[0m\n")
        self.command("kubectl delete configmap settings")
        check("recover configmap/settings --dry-run", "\x1b[32m+ configmap/settings")
        self.assertRegex(self.shown("kubectl keelson status"), r"\x1b\[32mThe cluster is healthy")
        self.assertNotIn("\x1b", self.shown("kubectl keelson status -o json"))
        self.assertNotIn("\x1b", self.shown("kubectl keelson status", TERM="dumb"))

    def test_the_log(self):
        member = Member(self, "--unsafe-no-fsync")
        line = " ".join(["keelson", *(flag for flag in member.flags if "kube-urls" not in flag)])
        ready = "ready to serve client requests"
        shown = self.shown(f"{line} --log-outputs stderr,file.log", ready)
        self.assertRegex(shown, rf"(?m)^\x1b\[2m[\dT:-]+Z\x1b\[0m \x1b\[32minfo\x1b\[0m  {ready}")
        self.assertIn(f'"msg":"{ready}"', (self.folder / "file.log").read_text())
        self.assertIn(f'"msg":"{ready}', self.shown(line, ready, NO_COLOR="1"))
        self.assertIn(f'"msg":"{ready}', self.shown(f"{line} --log-format json", ready))


if __name__ == "__main__":
    unittest.main()
