"""Reports pod statuses as the kubelets of their nodes would, without running any pod.

Usage: kubelets.py NODE=KUBECONFIG...

A pod runs as soon as it is bound to its node, and one that is never restarted terminates at once. The script runs
until it is killed, or until the API rejects a request.
"""

import datetime
import os
import sys
import threading
import time
import traceback

from kubernetes import client, config
from kubernetes.client.exceptions import ApiException

RESOURCES = {"cpu": "4", "memory": "8Gi", "pods": "110"}
# The intervals between two polls of a node's pods, and between two heartbeats.
PAUSE_SECONDS = 0.2
BEAT_SECONDS = 10


class Kubelet(threading.Thread):
    def __init__(self, node, file, number):
        super().__init__()
        self.core = client.CoreV1Api(config.new_client_from_config(file))
        self.node, self.network, self.pods_begun = node, "10.%d.0." % number, 0

    def run(self):
        labels = {"kubernetes.io/hostname": self.node}
        self.core.create_node({
            "metadata": {"name": self.node, "labels": labels},
            "status": {"capacity": RESOURCES, "allocatable": RESOURCES}})
        beat = 0
        while True:
            if time.monotonic() > beat:
                ready = {**condition("Ready", True), "reason": "KubeletReady", "lastHeartbeatTime": now()}
                self.core.patch_node_status(self.node, {"status": {"conditions": [ready]}})
                beat = time.monotonic() + BEAT_SECONDS
            for pod in self.core.list_pod_for_all_namespaces(field_selector="spec.nodeName=" + self.node).items:
                try:
                    self.look(pod)
                except ApiException as refusal:
                    # Another client changed the pod first, which the next poll shows.
                    if refusal.status not in (404, 409):
                        raise
            time.sleep(PAUSE_SECONDS)

    def look(self, pod):
        if pod.metadata.deletion_timestamp:
            options = {"gracePeriodSeconds": 0, "preconditions": {"uid": pod.metadata.uid}}
            self.core.delete_namespaced_pod(pod.metadata.name, pod.metadata.namespace, body=options)
        elif pod.status.phase == "Pending":
            self.pods_begun += 1
            address = self.network + str(self.pods_begun)
            state = {"running": {"startedAt": now()}}
            self.tell(pod, "Running", state, startTime=now(), podIP=address, podIPs=[{"ip": address}])
        elif pod.status.phase == "Running" and pod.spec.restart_policy != "Always":
            self.tell(pod, "Succeeded", {"terminated": {"exitCode": 0, "finishedAt": now()}})

    def tell(self, pod, phase, state, **more):
        runs = phase == "Running"
        containers = [
            {"name": each.name, "image": each.image, "imageID": "", "ready": runs, "restartCount": 0, "state": state}
            for each in pod.spec.containers]
        conditions = {"Initialized": True, "Ready": runs, "ContainersReady": runs}
        status = {
            "phase": phase, "conditions": [condition(*each) for each in conditions.items()],
            "containerStatuses": containers, **more}
        change = {"metadata": {"uid": pod.metadata.uid}, "status": status}
        self.core.patch_namespaced_pod_status(pod.metadata.name, pod.metadata.namespace, change)


def now():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def condition(kind, is_so):
    return {"type": kind, "status": str(is_so), "lastTransitionTime": now()}


def fail(problem):
    """Ends the whole process with one thread's error."""
    traceback.print_exception(problem.exc_type, problem.exc_value, problem.exc_traceback)
    sys.stderr.flush()
    os._exit(1)


threading.excepthook = fail
for place, argument in enumerate(sys.argv[1:]):
    Kubelet(*argument.split("=", 1), place).start()
