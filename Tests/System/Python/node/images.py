"""Builds container images from this machine's programs, and imports them into the node's containerd."""

import hashlib
import io
import json
import re
import shutil
import string
import subprocess
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from processes import CHECKOUT, run

BUSYBOX = "localhost/busybox:test"


def _add(archive: tarfile.TarFile, path: str, content: bytes = b"", **attributes: Any) -> None:
    entry = tarfile.TarInfo(path.lstrip("/"))
    for name, value in {"size": len(content), **attributes}.items():
        setattr(entry, name, value)
    archive.addfile(entry, io.BytesIO(content))


class Image:
    """An image with one layer."""

    def __init__(self) -> None:
        # By the path in the image: a file of this machine, or the attributes of a tar entry.
        self.entries: dict[str, Path | dict[str, Any]] = {"/tmp": {"type": tarfile.DIRTYPE, "mode": 0o1777}}
        # It brings the dynamic loader, which ldd does not list for every program.
        self.add_programs("/usr/bin", "env")

    def add_programs(self, directory: str, *programs: str | Path) -> None:
        for program in programs:
            source = Path(shutil.which(program) or program)
            self.entries[f"{directory}/{source.name}"] = source
            libraries = subprocess.run(["ldd", source], capture_output=True, text=True, check=False).stdout
            self.entries.update({path: Path(path) for path in re.findall(r"(/\S+) \(0x", libraries)})

    def load(self, configurations: dict[str, dict[str, Any]]) -> None:
        """Imports the layer under each name, with that name's OCI configuration, in the format of `docker save`."""
        with tempfile.NamedTemporaryFile() as layer, tempfile.NamedTemporaryFile() as saved:
            with tarfile.open(layer.name, "w", dereference=True) as archive:
                for path, entry in self.entries.items():
                    if isinstance(entry, Path):
                        archive.add(entry, path)
                    else:
                        _add(archive, path, **entry)
            common = {"os": "linux", "architecture": run("dpkg", "--print-architecture").strip(),
                      "rootfs": {"type": "layers", "diff_ids": ["sha256:" + hashlib.file_digest(layer, "sha256").hexdigest()]}}

            with tarfile.open(saved.name, "w") as archive:
                archive.add(layer.name, "layer.tar")
                manifest = []
                for number, (name, configuration) in enumerate(configurations.items()):
                    variables = ["PATH=/usr/local/bin:/usr/bin:/bin", *configuration.get("Env", [])]
                    _add(archive, f"{number}.json", json.dumps({**common, "config": {**configuration, "Env": variables}}).encode())
                    manifest.append({"RepoTags": [name], "Config": f"{number}.json", "Layers": ["layer.tar"]})
                _add(archive, "manifest.json", json.dumps(manifest).encode())
            run("ctr", "--namespace=k8s.io", "images", "import", saved.name)


def load_busybox() -> None:
    """Imports BUSYBOX, which also has curl. Its default command sleeps, so it serves as the pause image too."""
    image = Image()
    for applet in run("busybox", "--list").split():
        image.entries[f"/bin/{applet}"] = {"type": tarfile.SYMTYPE, "linkname": "busybox"}
    image.add_programs("/bin", "busybox", "curl")
    image.load({BUSYBOX: {"Cmd": ["sleep", "365d"]}})


def load_keelson(*commands: str) -> None:
    """Stands in for these `docker build` commands. It follows the Dockerfile's last stage, with the programs under test."""
    stage = (CHECKOUT / "deploy/Dockerfile").read_text().replace("\\\n", " ").rpartition("\nFROM ")[2]
    instructions = dict(re.findall(r"^([A-Z]+) (.*)", stage, re.MULTILINE))
    image = Image()
    # The part of Debian that the chart, its earlier versions and the recipes use.
    image.add_programs("/bin", "sh", "cat", "grep", "mkdir", "paste", "rm", "sed", "sleep", "sync", "touch")
    image.add_programs("/usr/local/bin", "keelson", "keelsonctl", CHECKOUT / "deploy/container-start")
    for target, link in re.findall(r"ln -s (\S+) (\S+)", instructions["RUN"]):
        image.entries[link] = {"type": tarfile.SYMTYPE, "linkname": target}

    configurations = {}
    for command in commands:
        arguments = dict(pair.split("=") for pair in [instructions["ARG"], *re.findall(r"--build-arg (\S+)", command)])
        configurations[re.findall(r" -t (\S+)", command)[0]] = {
            "User": string.Template(instructions["USER"]).substitute(arguments), "Env": instructions["ENV"].split(),
            "Entrypoint": json.loads(instructions["ENTRYPOINT"]), "Volumes": {instructions["VOLUME"]: {}}}
    image.load(configurations)
