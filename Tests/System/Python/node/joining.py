"""Starts the new cluster of replace-kube-apiserver.md, with a real `kubeadm join`.

The sandbox has no systemd, so this file also runs as `systemctl`, and starts what the units name.
"""

import configparser
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import images
import sandbox
from manual import code_blocks
from node import KUBELET, Node
from processes import Daemon, get, inherited, log_tails, note, run, until, write

PAGE = "docs/control-plane/replace-kube-apiserver.md"
# The other settings are the cluster's.
SANDBOX_SETTINGS = {name: value for name, value in KUBELET.items() if name not in ("clusterDNS", "clusterDomain", "rotateCertificates")}


def systemctl(verb: str, *words: str) -> None:
    if verb == "enable":
        for path in words[1:]:
            unit = configparser.ConfigParser()
            unit.read(path)
            Daemon(Path(path).stem, "sh", "-fc", ". {environmentfile}; exec {execstart}".format_map(unit["Service"]))
    elif verb in ("start", "restart"):
        Daemon(
            "kubelet",
            "kubelet",
            "--config=/var/lib/kubelet/config.yaml",
            "--kubeconfig=/etc/kubernetes/kubelet.conf",
            "--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf",
            "--config-dir",
            write("kubelet/sandbox.conf", SANDBOX_SETTINGS).parent,
        )


def session(heading: str, replacements: dict[str, str]) -> str:
    """Runs the commands under a heading, compares their output with the page's, and returns the last one."""
    for step in code_blocks(PAGE, "console")[heading][0].split("$ ")[1:]:
        command, shown = step.split("\n", 1)
        for old, new in replacements.items():
            command = command.replace(old, new)
        if command.startswith("export "):
            os.environ.update([command.removeprefix("export ").split("=")])
            continue
        result = subprocess.run(shlex.split(command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=400, check=False)
        pattern = re.sub("ADDRESS|TOKEN|HASH|TIME", r"\\S+", re.escape(shown)).replace("…\\\n", "(?s:.*)")
        assert result.returncode == 0 and re.fullmatch(pattern, result.stdout), f"$ {command}\n{result.stdout}"
    return result.stdout


def main() -> None:
    Node()
    stand_in = write("bin/systemctl", f'#!/bin/sh\nexec {sys.executable} {__file__} "$@"\n')
    stand_in.chmod(0o755)
    os.environ.update(PATH=f"{stand_in.parent}:{os.environ['PATH']}", KEELSONCTL_DIAL_TIMEOUT="30s", KEELSONCTL_COMMAND_TIMEOUT="60s")

    settings = dict(line.split("=", 1) for line in code_blocks(PAGE, "ini")["Start a member"][0].splitlines())
    # keelsonctl finds the member's socket by this variable.
    os.environ["KEELSON_DATA_DIR"] = settings["KEELSON_DATA_DIR"] = "/var/lib/control-plane"
    member = Daemon("keelson", "keelson", env=inherited() | settings)
    until("the member", lambda: "ready to serve client requests" in member.log.read_text())
    os.environ.pop("KUBECONFIG", None)
    printed = session("Start the controller manager and the scheduler", {}).split()[-5::2]
    # The preflight checks would run modprobe.
    session("Join a node", {"ADDRESS:6443": printed[0], "TOKEN": printed[1], "HASH": f"{printed[2]} --skip-phases=preflight"})
    note("the node has joined")
    session("Run a pod", {"=busybox": f"={images.BUSYBOX}"})

    # A privileged pod must not run in the sandbox, so the add-ons are only created.
    run("kubectl", "label", "namespace", "kube-system", "pod-security.kubernetes.io/enforce=baseline")
    run("kubectl", "cordon", sandbox.HOSTNAME)
    session("Add Services and DNS", {})
    get("--namespace=kube-system", "daemonset/kube-proxy")
    assert get("--namespace=kube-system", "service/kube-dns")["spec"]["clusterIP"] in Path("/var/lib/kubelet/config.yaml").read_text()


if __name__ == "__main__":
    if sys.argv[1:]:
        sandbox.require_inside()
        systemctl(*sys.argv[1:])
        sys.exit()
    sandbox.enter()
    try:
        main()
    except Exception:
        note(log_tails())
        raise
