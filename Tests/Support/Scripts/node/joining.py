"""Executes docs/control-plane.md, with a real `kubeadm join`.

The sandbox has no systemd, so this file also runs as `systemctl`, and starts what the units name.
"""

import configparser
import os
import shlex
import sys
from pathlib import Path

import images
import sandbox
from manual import code_blocks
from node import KUBELET, Node
from processes import Daemon, get, log_tails, note, run, until, write

BLOCKS = code_blocks("docs/control-plane.md")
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


def main() -> None:
    Node()
    stand_in = write("bin/systemctl", f'#!/bin/sh\nexec {sys.executable} {__file__} "$@"\n')
    stand_in.chmod(0o755)
    os.environ.update(PATH=f"{stand_in.parent}:{os.environ['PATH']}", KEELSONCTL_DIAL_TIMEOUT="30s", KEELSONCTL_COMMAND_TIMEOUT="60s")

    lines = BLOCKS["A control plane"][0].replace("=busybox", f"={images.BUSYBOX}").splitlines()
    serve, init, join, start_pod, logs = (shlex.split(line, comments=True) for line in lines)
    member = Daemon("keelson", *serve[:-1])
    until("the member", lambda: "ready to serve client requests" in member.log.read_text())
    printed = run(*init).split()
    assert printed[:2] == join[:2] and printed[3::2] == join[3::2], printed
    # The preflight checks would run modprobe.
    run(*printed, "--skip-phases=preflight")
    note("the node has joined")
    run(*start_pod)
    until("the log", lambda: run(*logs) == "hello\n")

    # A privileged pod must not run in the sandbox, so the add-ons are only created.
    os.environ["KUBECONFIG"] = logs[2]
    run("kubectl", "label", "namespace", "kube-system", "pod-security.kubernetes.io/enforce=baseline")
    run("kubectl", "cordon", sandbox.HOSTNAME)
    run("sh", "-ec", BLOCKS["Services and DNS"][0])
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
