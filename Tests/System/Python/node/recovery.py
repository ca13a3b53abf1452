"""Deletes a namespace with a running StatefulSet and an encrypted Secret, and recovers it."""

import time
from collections.abc import Callable

import images
from node import VOLUMES, Node
from processes import create, get, kubectl, until

NAMESPACE = "--namespace=ledger"
KINDS = "statefulsets,controllerrevisions,pods,persistentvolumeclaims,secrets,configmaps,serviceaccounts,services"
REPLICAS = 2
# Each start leaves a line in the volume, and the pod keeps touching a file there.
PROGRAM = 'echo "$word" >>/data/ledger; while :; do echo >/data/alive; sleep 1; done'


def identities() -> set[tuple[str, str, str]]:
    items = [item for item in get(KINDS, NAMESPACE)["items"] if "deletionTimestamp" not in item["metadata"]]
    return {(item["kind"], item["metadata"]["name"], item["metadata"]["uid"]) for item in items}


def wait_for_pods(starts: int) -> None:
    """A recovered status says nothing, so this looks at what the containers write."""
    for file in VOLUMES.glob("*/alive"):
        file.unlink()
    until("the StatefulSet's containers", lambda: len(list(VOLUMES.glob("*/alive"))) == REPLICAS)
    lines = [file.read_text().split() for file in VOLUMES.glob("*/ledger")]
    assert lines == [["swordfish"] * starts] * REPLICAS, lines
    until("ready pods", lambda: get("statefulset/db", NAMESPACE)["status"].get("readyReplicas") == REPLICAS)
    until("bound volumes", lambda: {volume["status"]["phase"] for volume in get("persistentvolumes")["items"]} == {"Bound"})


def start_database(node: Node) -> None:
    node.add_volumes(REPLICAS)
    kubectl("create", "namespace", "ledger")
    kubectl("create", "secret", "generic", "db", NAMESPACE, "--from-literal=word=swordfish")
    kubectl("create", "service", "clusterip", "db", NAMESPACE, "--tcp=80")
    labels = {"app": "db"}
    container = {"name": "db", "image": images.BUSYBOX, "command": ["sh", "-ec", PROGRAM], "envFrom": [{"secretRef": {"name": "db"}}],
                 "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
    claim = {"metadata": {"name": "data"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}}}
    create({"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db", "namespace": "ledger"}, "spec": {
        "replicas": REPLICAS, "serviceName": "db", "podManagementPolicy": "Parallel", "selector": {"matchLabels": labels},
        "persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"}, "volumeClaimTemplates": [claim],
        "template": {"metadata": {"labels": labels}, "spec": {"terminationGracePeriodSeconds": 1, "containers": [container]}}}})
    wait_for_pods(starts=1)


def delete_and_recover(node: Node, kube: Callable[..., str]) -> Callable[[], None]:
    """Returns the check that is due a minute later."""
    start_database(node)
    before = identities()
    kubectl("delete", "namespace", "ledger")
    kube("recover", "namespace/ledger", "--yes")
    due = time.monotonic() + 60
    wait_for_pods(starts=2)

    def check() -> None:
        time.sleep(max(0, due - time.monotonic()))
        assert identities() == before, identities() ^ before
        wait_for_pods(starts=2)

    return check
