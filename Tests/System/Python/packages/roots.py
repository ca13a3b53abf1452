"""Fresh installations of Debian, in which a member has a network of its own."""

import contextlib
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

from processes import run, until

ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND": "noninteractive"}
# Mounts end with their namespace, so none can stay in a directory that is then removed.
UNSHARE = ["unshare", "--mount", "--pid", "--fork", "--kill-child"]


class Root:
    def __init__(self, path: Path, suite: str) -> None:
        self.path = path
        self.network: list[str] = []
        self.machine: list[str] = []
        # Another package with the function of usr-is-merged would pull in all of Perl.
        merged = ["--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr", "--include=usr-is-merged"] if suite == "bookworm" else []
        excluded = [f"--dpkgopt=path-exclude=/usr/share/{folder}/*" for folder in ("info", "locale", "man")]
        run("unshare", "--mount", "mmdebstrap", "--variant=apt", "--include=curl", *merged, *excluded, suite, path, seconds=900)
        shutil.copy(Path(os.environ["KEELSON_PEERS"], "bin/kubectl"), path / "usr/local/bin")

    def words(self, script: str, user: str) -> list[str]:
        if self.machine:
            return [*self.machine, "runuser", f"--user={user}", "--", "bash", "-c", script]
        return [*self.network, *UNSHARE, f"--mount-proc={self.path}/proc", "chroot", f"--userspec={user}", str(self.path),
                "bash", "-c", f"cd $(mktemp -d) || exit\n{script}"]

    def bash(self, script: str, user: str = "root") -> str:
        """Runs a script in an empty folder. While a member runs, the script is in its network."""
        return run(*self.words(script, user), env=ENVIRONMENT, seconds=900)

    def install(self, package: Path, *flags: str) -> None:
        shutil.copy(package, self.path / "opt/keelson.deb")
        if not self.machine:
            self.bash("apt-get update")
        self.bash(f"apt-get install -y --no-install-recommends {' '.join(flags)} /opt/keelson.deb")

    @contextlib.contextmanager
    def member(self, command: str, user: str) -> Iterator[None]:
        """Runs a member, and checks that it stops cleanly."""
        log = self.path.with_suffix(".log")
        with log.open("w") as output:
            process = subprocess.Popen(
                ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh", *self.words(f"exec {command}", user)],
                env=ENVIRONMENT, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            until("the member", lambda: process.poll() is not None or "ready to serve" in log.read_text())
            assert process.poll() is None, log.read_text()
            self.network = ["nsenter", f"--net=/proc/{process.pid}/ns/net"]
            yield

            run("kill", "-TERM", Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().strip())
            assert process.wait(timeout=60) == 0, log.read_text()
        finally:
            self.network = []
            process.kill()
            process.wait()

    @contextlib.contextmanager
    def booted(self) -> Iterator[None]:
        """Runs the root's systemd, without a network. Meanwhile, scripts run beside it."""
        log = self.path.with_suffix(".boot")
        with log.open("w") as output:
            process = subprocess.Popen(
                ["systemd-nspawn", f"--directory={self.path}", "--boot", "--private-network", "--register=no", "--keep-unit",
                 "--console=pipe", "--link-journal=no"], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        try:
            def init() -> str:
                assert process.poll() is None, log.read_text()
                children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
                return next((pid for pid in children if Path(f"/proc/{pid}/comm").read_text() == "systemd\n"), "")

            self.machine = ["nsenter", "--all", f"--target={until('systemd', init)}"]
            until("the boot", lambda: self.bash("systemctl is-active multi-user.target"))
            yield
        finally:
            self.machine = []
            process.terminate()
            process.wait(timeout=120)

    def service(self) -> contextlib.AbstractContextManager[None]:
        """Runs the package's member with the program, user and variables of its unit."""
        unit = (self.path / "usr/lib/systemd/system/keelson.service").read_text().replace("%S", "/var/lib").replace("%l", "machine")

        def values(key: str) -> list[str]:
            return re.findall(rf"(?m)^{key}=-?(.*)", unit)

        settings = (self.path / values("EnvironmentFile")[0].lstrip("/")).read_text()
        variables = [*values("Environment"), *re.findall(r"(?m)^KEELSON_.*", settings)]
        return self.member(" ".join(["env", *variables, *values("ExecStart")]), values("User")[0])
