"""Imports images into the node's containerd: the release's, and others that it builds from this machine's programs."""

import gzip
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from processes import run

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
    """Imports the release's image under the names that these `docker build` commands give it. Their RUN_AS only sets the user."""
    (released,) = Path(os.environ["KEELSON_TEST_FILES"]).glob("*.image.tar.gz")
    with tempfile.NamedTemporaryFile() as saved:
        with gzip.open(released) as packed:
            shutil.copyfileobj(packed, saved)
        saved.flush()

        with tarfile.open(saved.name) as archive:
            (image,) = json.load(archive.extractfile("manifest.json"))
            original = archive.extractfile(image["Config"]).read()

        # Of two entries with one name, the later one counts.
        with tarfile.open(saved.name, "a") as archive:
            manifest = []
            for number, command in enumerate(commands):
                configuration = json.loads(original)
                for user in re.findall(r"--build-arg RUN_AS=(\S+)", command):
                    configuration["config"]["User"] = user
                _add(archive, f"{number}.json", json.dumps(configuration).encode())
                manifest.append({"RepoTags": re.findall(r" -t (\S+)", command), "Config": f"{number}.json", "Layers": image["Layers"]})
            _add(archive, "manifest.json", json.dumps(manifest).encode())
        run("ctr", "--namespace=k8s.io", "images", "import", saved.name)
