"""Volumes, claims and commands for the tests of held volumes."""

import json

from harness import PROGRAMS, named, run

VOLUMES = "/api/v1/persistentvolumes"
CLAIMS = "/api/v1/namespaces/default/persistentvolumeclaims"
RELEASED = "keelson.dev/released-claim"


def volume(name, path, **spec):
    """With a class of its own, the volume is bound to no other claim."""
    return named(name, spec={
        "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": str(path)},
        "persistentVolumeReclaimPolicy": "Delete", "storageClassName": name, **spec})


def claim(name, **spec):
    return named(name, spec={
        "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}, "storageClassName": name, **spec})


def control(*words, code=0, stdin=""):
    result = run(PROGRAMS / "keelsonctl", *words, stdin=stdin)
    assert result.returncode == code, f"{words}: exit code {result.returncode}: {result.stdout}{result.stderr}"
    return result.stdout + result.stderr


def status(source):
    """The exit code depends on the cluster's health, which does not matter here."""
    result = run(PROGRAMS / "keelsonctl", "status", "-o", "json", source)
    assert result.stdout, result.stderr
    return json.loads(result.stdout)


def held(source):
    """Returns the seconds that are left, by the name of the volume."""
    return {entry.get("name"): entry["secondsLeft"] for entry in status(source).get("volumes", {}).get("next", [])}
