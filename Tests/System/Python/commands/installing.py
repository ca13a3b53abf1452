"""The installer and the steps of the GitHub Action, with a release on a loopback server."""

import functools
import hashlib
import http.server
import io
import json
import platform
import re
import shlex
import tarfile
import threading
import unittest
from pathlib import Path

from harness import PORTS, PROGRAMS
from support import Commands

ROOT = Path(__file__).resolve().parents[4]
ARCHITECTURE = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
NAMES = ["keelson", "keelsonctl", "kubectl-keelson", "kubectl_complete-keelson"]
MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings, namespace: default}\n"
BINDING = """apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: everyone}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated"}]
"""


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class ReleaseCase(Commands):
    def setUp(self):
        super().setUp()
        self.served = self.folder / "served"
        self.served.mkdir()
        server = http.server.ThreadingHTTPServer(("127.0.0.1", next(PORTS)), functools.partial(QuietHandler, directory=self.served))
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def publish(self, version, script=None, architecture=ARCHITECTURE):
        """Serves a release in which a shell script stands for each program, and returns the tarball's checksum."""
        name = f"keelson-{version}-linux-{architecture}"
        tarball = self.served / f"{name}.tar.gz"
        content = f"#!/bin/sh\n{script or f'echo {version}'}\n".encode()
        with tarfile.open(tarball, "w:gz") as archive:
            for program in NAMES:
                entry = tarfile.TarInfo(f"{name}/bin/{program}")
                entry.size = len(content)
                entry.mode = 0o755
                archive.addfile(entry, io.BytesIO(content))

        checksum = hashlib.sha256(tarball.read_bytes()).hexdigest()
        others = f"{'0' * 64}  {name}.image.tar.gz\n{'0' * 64}  kubectl-{name}.tgz\n"
        (self.served / "SHA256SUMS").write_text(f"{others}{checksum}  {tarball.name}\n")
        return checksum


class Installer(ReleaseCase):
    def install(self, *words, code=0):
        return self.command("sh", str(ROOT / "deploy/install.sh"), *words, code=code)

    def installed(self):
        return self.command(f"{self.folder}/.local/bin/kubectl-keelson").stdout.strip()

    def test_installs_and_upgrades(self):
        self.publish("1.0.0")
        self.assertIn("Installed Keelson 1.0.0", self.install(self.url).stdout)
        self.install(self.url + "/", "--sha256", self.publish("1.1.0"))
        self.assertEqual(self.installed(), "1.1.0")

        self.install("served", "--prefix", "my tools")
        self.assertEqual(self.command("", "my tools/bin/keelson").stdout, "1.1.0\n")

    def test_the_folder_for_programs_may_be_a_link(self):
        for folder in ".local", "dotfiles/programs":
            (self.folder / folder).mkdir(parents=True)
        (self.folder / ".local/bin").symlink_to(self.folder / "dotfiles/programs")
        for version in "1.0.0", "1.1.0":
            self.publish(version)
            self.install(self.url)
            self.assertEqual(self.installed(), version)

    def test_a_failure_names_its_cause_and_keeps_the_installed_release(self):
        def refused(message, *words):
            self.assertIn(message, self.install(*words or [self.url], code=1).stderr)
            self.assertEqual(self.installed(), "1.0.0")
            self.assertEqual([path.name for path in (self.folder / ".local/opt").iterdir()], ["keelson"])

        self.publish("1.0.0")
        self.install(self.url)
        refused("cannot download", self.url + "/misspelled")
        refused("has no TLS", self.url.replace("127.0.0.1", "127.0.0.1@127.0.0.2"))

        self.publish("2.0.0")
        refused("instead of " + "1" * 64, self.url, "--sha256", "1" * 64)
        with (self.served / f"keelson-2.0.0-linux-{ARCHITECTURE}.tar.gz").open("ab") as tarball:
            tarball.write(b"damage")
        refused("has the checksum")

        self.publish("2.0.0")
        self.write(".local/opt/keelson/data", "precious")
        refused("data is no part of a release")

        self.publish("2.0.0", architecture="riscv64")
        refused(f"no tarball for {ARCHITECTURE}")
        self.publish("2.0.0", """for version in 2.100 2.99; do echo "libc.so.6: version 'GLIBC_$version' not found"; done >&2; exit 1""")
        refused("needs glibc 2.100 or newer, and this system has glibc 2.")

    def test_an_enabled_unit_that_would_lose_its_command_stops_the_upgrade(self):
        self.publish("1.0.0")
        prefix = self.folder / "local"
        units = self.folder / "etc/systemd/system"
        units.mkdir(parents=True)
        self.write("keelson-mirror.service", f"ExecStart={prefix}/bin/keelsonctl mirror unix:///copy.sock\n")
        self.write("keelson-backup.service", f"ExecStart={prefix}/lib/keelson/keelson-backup /backups 7\n")
        self.write("keelson-backup.timer", "[Timer]\n")
        with_units = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" /etc && exec "$@"', str(self.folder / "etc")]
        install = [*with_units, "sh", str(ROOT / "deploy/install.sh"), "served", "--prefix"]

        for name in "multi-user.target.wants/keelson-mirror.service", "timers.target.wants/keelson-backup.timer":
            link = units / name
            link.parent.mkdir()
            link.symlink_to(self.folder / link.name)
            for spelling in str(prefix), "local/":
                self.assertIn(f"end the backups of {link.name}", self.command(*install, spelling, code=1).stderr)
            self.command(*install, "other")
            link.unlink()
        self.assertFalse(prefix.exists())

        # The timer is an edited copy, and only the installation has its service.
        shipped = prefix / "lib/systemd/system"
        shipped.mkdir(parents=True)
        (self.folder / "keelson-backup.service").rename(shipped / "keelson-backup.service")
        link.symlink_to(self.folder / link.name)
        self.assertIn(f"end the backups of {link.name}", self.command(*install, str(prefix), code=1).stderr)
        link.unlink()
        self.command(*install, str(prefix))

    def test_another_installation_stays(self):
        self.publish("1.0.0")
        for path in "first/bin/keelsonctl", "second/opt/keelson/data":
            (self.folder / path).parent.mkdir(parents=True)
            self.write(path, "precious")
            self.assertIn("another installation", self.install(self.url, "--prefix", path.split("/")[0], code=1).stderr)
            self.assertEqual((self.folder / path).read_text(), "precious")


class Action(ReleaseCase):
    def run_action(self, **inputs):
        """Runs the shell steps as a runner does. Returns the last one's result, and the number of findings in each SARIF file."""
        text = (ROOT / "action.yml").read_text()
        inputs = {"release-url": self.url, "path": "my manifests"} | {name.replace("_", "-"): value for name, value in inputs.items()}
        outputs = self.write("outputs", "")
        self.environment |= {"GITHUB_ACTION_PATH": str(ROOT), "RUNNER_TEMP": str(self.folder), "GITHUB_OUTPUT": str(outputs)}
        for variable, name in re.findall(r"(?m)^ +([A-Z0-9_]+): \$\{\{ inputs\.(\S+) }}$", text):
            self.environment[variable] = inputs.get(name, "")

        install, check = re.findall(r"(?m)^      run: (.*)$", text)
        self.command("bash -eo pipefail -c", install)
        result = self.command("bash -eo pipefail -c", check, code=None)
        files = dict(line.split("=", 1) for line in outputs.read_text().splitlines())
        return result, {name: len(json.loads(Path(file).read_text())["runs"][0]["results"]) for name, file in files.items()}

    def test_findings_fail_the_job_and_are_uploaded(self):
        checksum = self.publish("1.0.0", f'exec {shlex.quote(str(PROGRAMS))}/"${{0##*/}}" "$@"')
        (self.folder / "my manifests/base").mkdir(parents=True)
        self.write("my manifests/base/map.yaml", MAP)
        result, findings = self.run_action(sha256=checksum)
        self.assertEqual((result.returncode, findings), (0, {"validate": 0, "check-access": 0}), result)

        self.write("my manifests/base/map.yaml", MAP + "dta: {}\n")
        self.write("my manifests/binding.yaml", BINDING)
        result, findings = self.run_action(check_access_args="--exclude base")
        self.assertEqual((result.returncode, findings["validate"]), (1, 1), result)
        self.assertGreater(findings["check-access"], 0)
        self.assertIn("\nmy manifests/base/map.yaml:4", result.stdout)

        result, findings = self.run_action(validate_args="--exclude\n'base'", check_access_args="--exclude base --fail-on never")
        self.assertEqual(result.returncode, 0, result)
        self.assertIn("cluster-admin to all users", result.stdout)

        # The findings of the baseline do not fail the job.
        baseline = {"accepted": "my accepted.yaml", "validate_args": "--exclude base", "check_access_args": "--exclude base"}
        self.assertIn("--write-accepted my accepted.yaml", self.run_action(**baseline)[0].stdout)
        self.command(f"{PROGRAMS}/keelsonctl kube check-access -f", "my manifests/binding.yaml", "--write-accepted=my accepted.yaml")
        result, findings = self.run_action(**baseline)
        self.assertEqual((result.returncode, findings), (0, {"validate": 0, "check-access": 0}), result)
        result, findings = self.run_action(**baseline | {"check_access_args": "--exclude base --accepted missing.yaml"})
        self.assertIn("missing.yaml: it cannot be read", result.stdout)

        # A check that could not run has no results, and its flags are no shell code.
        result, findings = self.run_action(validate_args="--misspelled $(touch${IFS}ran)", check_access_args="--misspelled")
        self.assertEqual((result.returncode, findings), (1, {}), result)
        self.assertFalse((self.folder / "ran").exists())


if __name__ == "__main__":
    unittest.main()
