"""Runs the plugin through kubectl, and keelsonctl."""

import os
import re
import subprocess

from every_feature import CLIENT_TIMEOUTS
from harness import PEERS, PORTS, PROGRAMS, TIMEOUT_SECONDS, Case, until

SAMPLES = os.path.realpath(f"{__file__}/../../../../../examples/manifests")
PATH = f"{PROGRAMS}:{PEERS}/bin:{os.environ['PATH']}"


class Commands(Case):
    def setUp(self):
        super().setUp()
        # Nothing listens at this endpoint, so a command that must not use the etcd API would fail.
        self.environment = {"PATH": PATH, "HOME": str(self.folder), "KEELSONCTL_ENDPOINTS": f"127.0.0.1:{next(PORTS)}", **CLIENT_TIMEOUTS}

    def command(self, line, *words, code=0, **options):
        """Runs a command line and further words, and checks the exit code unless it is None."""
        options = options or {"input": ""}
        result = subprocess.run(
            [*line.split(), *words],
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
            cwd=self.folder,
            env=self.environment,
            **options,
        )
        self.assertIn(code, (None, result.returncode), f"{line} {words}: {result.stdout}{result.stderr}")
        return result

    def plugin(self, line, *words, **options):
        return self.command(f"kubectl keelson {line}", *words, **options)

    def use(self, member):
        self.environment["KUBECONFIG"] = str(member.kubeconfig)
        until(lambda: member.status("/api/v1/namespaces/default/serviceaccounts/default") == 200, "the default objects")
        return member

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return self.folder / name

    def backup_flags(self):
        (self.folder / "backups").mkdir()
        return f"--backup-target=file://{self.folder}/backups", "--backup-upload-interval=100ms"


def revision(member):
    return int(member.get("/api/v1/namespaces")["metadata"]["resourceVersion"])


def wait_for_archive(member):
    wanted = revision(member)
    until(
        lambda: float(re.findall(r"(?m)^keelson_archive_restorable_revision (\S+)", member.etcd("/metrics").content)[0]) >= wanted,
        "the archive",
    )
