"""Runs the release's image under containerd, as docs/start/install.md shows it for Docker."""

import json
import re
import shlex
import shutil
from pathlib import Path
from typing import Any

import images
import sandbox
from manual import code_blocks
from node import Node, single_member
from processes import CHECKOUT, create, get, kubectl, log_tails, note, run, until
from readme import check_session

GUIDE = code_blocks("docs/start/install.md")
DOCUMENTS = "/usr/share/doc/keelson"
WORK = Path("/var/lib/work")
NO_RIGHTS = {"runAsNonRoot": True, "allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}


def start(name: str, container: dict[str, Any]) -> None:
    mounts = [{"name": "data", "mountPath": "/var/lib/keelson"}, {"name": "temporary", "mountPath": "/tmp"},
              {"name": "work", "mountPath": "/work", "readOnly": True}]
    create({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": {
        "restartPolicy": "Never", "enableServiceLinks": False, "automountServiceAccountToken": False,
        "containers": [{"name": "main", "image": "keelson", "imagePullPolicy": "Never", "volumeMounts": mounts, **container}],
        "volumes": [{"name": "data", "emptyDir": {}}, {"name": "temporary", "emptyDir": {}},
                    {"name": "work", "hostPath": {"path": str(WORK)}}]}})


def bash(script: str) -> str:
    return kubectl("exec", "member", "--", "bash", "-c", f"PATH=$PATH:/work; cd $(mktemp -d) || exit\n{script}")


def serve() -> None:
    start("member", {"securityContext": NO_RIGHTS | {"readOnlyRootFilesystem": True}})
    until("the member", lambda: "ready to serve" in kubectl("logs", "member"))
    assert bash("awk '/^(Uid|CapEff)/ { print $2 }' /proc/1/status").split() == ["10001", "0" * 16]
    assert "Read-only file system" in bash("touch /var/tmp/file 2>&1; true")
    check_session(bash, "/var/lib/keelson/data", "/work")

    # Settings for systemd would lead keelsonctl to another data directory.
    assert bash("keelsonctl put greeting hello 2>&1") == "OK\n"
    for name in ("keelson", "keelsonctl", "kubectl-keelson", "etcd", "etcdctl"):
        bash(f"/usr/local/bin/{name} --help")
    bash("test -s /etc/ssl/certs/ca-certificates.crt -a -s /usr/share/zoneinfo/Europe/Zurich")

    assert bash(f"find {DOCUMENTS} -maxdepth 1 -type f -printf '%f\\n' | sort").split() == ["LICENSE", "copyright", "keelson.cdx.json"]
    assert bash(f"find {DOCUMENTS} -mindepth 2 -type f ! -path '*/libraries/*'") == ""
    parts = json.loads(bash(f"cat {DOCUMENTS}/keelson.cdx.json"))["components"]
    assert "boringssl" in [part["name"] for part in parts]
    # The base's libraries have other versions than the build machine's.
    assert sorted(part["name"][:10] for part in parts if part["purl"].startswith("pkg:deb/")) == ["libarchive", "librocksdb"]
    assert "The BoringSSL Authors" in bash(f"cat {DOCUMENTS}/copyright")
    bash(f"test -s {DOCUMENTS}/libraries/librocksdb*")


def use_as_tool() -> None:
    """Runs the guide's commands as a user whom the image does not know, and who alone may read the files."""
    shutil.copytree(CHECKOUT / "examples/manifests", WORK / "manifests")
    run("keelsonctl", "kube", "apply", "-f", WORK / "manifests/00-namespace.yaml")
    run("keelsonctl", "snapshot", "save", WORK / "etcd-snapshot.db")
    run("chown", "-R", "501", WORK)

    commands = re.findall(r"--entrypoint (\S+) keelson (.*)", GUIDE["The tools in a container"][0].replace("\\\n", ""))
    for (program, words), shown in zip(commands, [" valid", "shop "], strict=True):
        start(program, {"command": [program, *shlex.split(words)], "workingDir": "/work", "env": [{"name": "HOME", "value": "/tmp"}],
                        "securityContext": NO_RIGHTS | {"runAsUser": 501}})
        until(f"{program} to end", lambda name=program: get("pod", name)["status"]["phase"] in ("Succeeded", "Failed"))
        output = kubectl("logs", program)
        assert get("pod", program)["status"]["phase"] == "Succeeded" and shown in output, output


def main() -> None:
    node = Node()
    images.load_keelson("docker build -t keelson:latest .")
    node.join(single_member())
    WORK.mkdir()
    shutil.copy(shutil.which("kubectl"), WORK)
    shutil.copytree(CHECKOUT / "examples/manifests", WORK / "examples/manifests")
    serve()
    use_as_tool()


if __name__ == "__main__":
    sandbox.enter()
    try:
        main()
    except Exception:
        note(log_tails() + log_tails("pods/*/*/*.log"))
        raise
