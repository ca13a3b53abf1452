"""The reference of Keelson's own kinds, from the CRDs that a member stores, and from examples/jobs."""
import json
import os
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from generator import ROOT

from reference.markdown import code, origin, prose, table

EXAMPLES = {
    "BackupSchedule": "backup-schedule.yaml", "Backup": "backup.yaml", "RestoreDrill": "restore-drill.yaml",
    "CompactionPolicy": "compaction-policy.yaml"}
START_SECONDS = 90


def page(programs: Path) -> list[str]:
    blocks = [
        "# Keelson's kinds",
        "A member with `--backup-target` or `--job-objects` serves four cluster-scoped kinds in `keelson.dev/v1`. `kubectl get keelson`\n"
        "lists their objects. [Set up backups](../operate/set-up-backups.md) shows how to use them.\n"
        + origin("their CRDs and from [examples/jobs](../../examples/jobs)"),
    ]
    schemas = stored_schemas(programs)
    for kind, example in EXAMPLES.items():
        schema = schemas[kind]
        blocks += [f"## {kind}", prose(schema["description"]), code("yaml", (ROOT / "examples/jobs" / example).read_text())]

        if settings := list(fields("spec", schema["properties"]["spec"])):
            blocks.append(table(["field", "type", "description"], settings))
        status = schema["properties"]["status"]["properties"]
        blocks.append("The status has the fields " + ", ".join(f"`{name}`" for name in sorted(status)) + ".")
    return blocks


def fields(path: str, schema: dict[str, Any]) -> Iterator[list[str]]:
    for name, field in sorted(schema.get("properties", {}).items()):
        yield [f"`{path}.{name}`", field["type"], prose(field["description"])]
        yield from fields(f"{path}.{name}", field)


def stored_schemas(programs: Path) -> dict[str, Any]:
    """Starts a member, and returns the schemas of its CRDs by kind."""
    environment = {"PATH": os.environ["PATH"]}
    with tempfile.TemporaryDirectory() as folder:
        socket = f"unix://{folder}/client"
        member = subprocess.Popen(
            [programs / "keelson", f"--data-dir={folder}/data", f"--listen-client-urls={socket}", "--listen-peer-urls=http://127.0.0.1:0",
             "--listen-kube-urls=https://127.0.0.1:0", "--job-objects", "--log-level=error"], env=environment)
        try:
            deadline = time.monotonic() + START_SECONDS
            while member.poll() is None and time.monotonic() < deadline:
                listing = subprocess.run(
                    [programs / "keelsonctl", f"--endpoints={socket}", "kube", "get", "crds", "-o", "json"],
                    env=environment, capture_output=True, text=True, check=False)
                crds = [crd["spec"] for crd in json.loads(listing.stdout)["items"]] if listing.returncode == 0 else []
                if len(crds) >= len(EXAMPLES):
                    schemas = {crd["names"]["kind"]: crd["versions"][0]["schema"]["openAPIV3Schema"] for crd in crds}
                    if schemas.keys() != EXAMPLES.keys():
                        raise SystemExit(f"each of these kinds needs an example: {', '.join(schemas)}")
                    return schemas
                time.sleep(0.1)
            raise SystemExit("the member did not store its CRDs")
        finally:
            member.kill()
            member.wait()
