"""Runs the helm among the peers."""

import json
import os
import subprocess
import tempfile
from typing import Any


class HelmError(Exception):
    """helm has failed with this output."""


def helm(*words: str, values: dict[str, Any] | None = None) -> str:
    """Returns the standard output. Of the caller's settings, only KUBECONFIG applies."""
    command = [os.environ["KEELSON_PEERS"] + "/kubernetes/bin/helm", *words, *(["--values=-"] if values else [])]
    with tempfile.TemporaryDirectory() as home:
        result = subprocess.run(
            command, input=json.dumps(values), env={"HOME": home, "KUBECONFIG": os.environ["KUBECONFIG"]},
            capture_output=True, text=True, timeout=120, check=False)
    if result.returncode:
        raise HelmError(result.stdout + result.stderr)
    return result.stdout
