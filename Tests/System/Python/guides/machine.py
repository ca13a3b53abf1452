"""A reader's terminal on a machine where Keelson is installed.

A machine is one shell in namespaces of its own. Machine mN has the address 10.0.0.N, and can reach only the other machines of its test.
It has its own /etc, /run, /usr/local/bin and data directories. All machines share the home directory /home/ann, and /mnt.
"""

import os
import select
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path

from every_feature import CLIENT_TIMEOUTS
from harness import PEERS, PROGRAMS, must_run

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parents[3]
COMMAND_SECONDS = 150


@dataclass
class Result:
    code: int
    output: str


class Machine:
    def __init__(self, name: str, folder: Path, first: "Machine | None") -> None:
        self.folder = folder
        self.name = name
        self.count = 0

        # None of the caller's variables applies, such as a proxy, a kubeconfig or a cloud's credentials.
        tools = [HERE / "bin", "/usr/local/bin", PEERS / "bin", PEERS / "kubernetes/bin", PEERS / "python/bin", PEERS / "minio/bin"]
        environment = {
            "PATH": ":".join(map(str, [*tools, "/usr/sbin:/usr/bin:/sbin:/bin"])), "HOME": "/home/ann", "USER": "ann", "LANG": "C.UTF-8",
            "PROGRAMS": str(PROGRAMS), "CHECKOUT": str(CHECKOUT), "SHARED": str(folder), "PYTHONDONTWRITEBYTECODE": "1",
            "AWS_EC2_METADATA_DISABLED": "true", **CLIENT_TIMEOUTS}
        # The kernel ends all processes of the machine with its shell.
        self.shell = subprocess.Popen(
            ["unshare", "--net", "--mount", "--propagation=private", "--uts", "--pid", "--mount-proc", "--kill-child", "bash"],
            env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.send(f". {shlex.quote(str(HERE / 'machine.sh'))} {name}")

        if first:
            must_run("ip", "link", "add", "uplink", "netns", str(self.shell.pid), "type", "veth",
                     "peer", "name", name, "netns", str(first.shell.pid))
            first.must_run(f"ip link set {name} master eth0 up")
            self.must_run("ip link set uplink master eth0 up")

    def close(self) -> None:
        self.shell.kill()
        self.shell.communicate()

    def send(self, line: str) -> int:
        assert self.shell.stdin and self.shell.stdout
        self.shell.stdin.write(f"{line}\necho $?\n")
        self.shell.stdin.flush()

        has_ended = select.select([self.shell.stdout], [], [], COMMAND_SECONDS)[0]
        code = self.shell.stdout.readline() if has_ended else ""
        return int(code) if code else -1

    def run(self, script: str, stops_at_error: bool = False) -> Result:
        """Runs a script in the machine's shell, so that its variables and its directory stay. The code is -1 if it does not end."""
        self.count += 1
        name = f"{self.name}-{self.count}"
        if stops_at_error:
            script = f"trap 'return $?' ERR\n{script}"
        (self.folder / f"{name}.sh").write_text(script + "\n")

        code = self.send(f". /run/shared/{name}.sh < /dev/null > /run/shared/{name}.out 2>&1; code=$?; trap - ERR; (exit $code)")
        output = self.folder / f"{name}.out"
        return Result(code, output.read_text(errors="replace") if output.exists() else "the machine did not start")

    def must_run(self, script: str) -> None:
        result = self.run(script, stops_at_error=True)
        assert result.code == 0, f"{script}\nended with {result.code}:\n{result.output}"

    def keep_running(self, command: str, ready: str) -> None:
        """Starts a command as in another terminal, and waits until it has printed the text `ready`."""
        log = f"/run/terminal-{self.count}.log"
        self.must_run(f"set -m\n( {command}\n) > {log} 2>&1 &\nterminal=$!\nset +m")
        if ready:
            self.must_run(f"eventually grep -qF -- {shlex.quote(ready)} {log}")


def prepare(folder: Path) -> None:
    """Creates what all machines of a test share."""
    for name in ("home", "mnt"):
        (folder / name).mkdir()
    os.chmod(folder / "mnt", 0o1777)
