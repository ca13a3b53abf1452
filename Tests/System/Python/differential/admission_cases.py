"""Objects for admission_differential.py: random pods, and a sample of each kind that has a writable subresource."""

import base64
import random
import subprocess
from typing import Any

from crd_cases import JSON

CLAIMS = "/apis/resource.k8s.io/v1/namespaces/%s/resourceclaims"
POLICIES = "/apis/admissionregistration.k8s.io/v1"


def named(name: str, **fields: Any) -> JSON:
    return {"metadata": {"name": name}, **fields}


def pod(name: str, spec: JSON | None = None, **container: Any) -> JSON:
    return named(name, spec={"containers": [{"name": "c", "image": "i", **container}], **(spec or {})})


def random_pod(generator: random.Random) -> JSON:
    """Returns a pod that is compliant except for a few random fields."""
    rate = generator.choice([0.02, 0.1, 0.3])

    def some(choices: dict[str, list[Any]]) -> JSON:
        return {name: generator.choice(values) for name, values in choices.items() if generator.random() < rate}

    def present(fields: JSON) -> JSON:
        return {name: value for name, value in fields.items() if value is not None}

    profiles = [None, {"type": "Unconfined"}, {"type": "Localhost", "localhostProfile": "p"}]
    shared: dict[str, list[Any]] = {
        "runAsNonRoot": [None, False, True], "runAsUser": [0, 7], "seccompProfile": profiles, "appArmorProfile": profiles,
        "seLinuxOptions": [{"type": "container_engine_t"}, {"type": "spc_t", "role": "r"}, {"user": "u"}, {"level": "s0"}],
    }
    capabilities = [None, {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}, {"add": ["SYS_ADMIN", "CHOWN", "BPF"]}, {"drop": ["all"]}]

    def container(name: str, port: int) -> JSON:
        context = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}} | some(
            shared | {"allowPrivilegeEscalation": [None, True], "capabilities": capabilities, "privileged": [True, False]})
        probe = {generator.choice(["httpGet", "tcpSocket"]): {"port": 1, "host": generator.choice(["", "a.test", "b.test"])}}
        fields: dict[str, list[Any]] = {"ports": [[{"containerPort": port, "hostPort": port}], [{"containerPort": port}]]}
        if name != "init":
            fields |= {"readinessProbe": [probe], "lifecycle": [{"preStop": probe}]}
        return {"name": name, "image": "i", "securityContext": present(context)} | some(fields)

    sysctls = ["net.ipv4.ip_local_reserved_ports", "net.ipv4.tcp_fin_timeout", "net.ipv4.tcp_rmem", "kernel.msgmax", "kernel.shm_rmid_forced"]
    context = {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}} | some(
        shared | {"sysctls": [[{"name": name, "value": "1"} for name in generator.sample(sysctls, 2)]]})
    sources = [{"hostPath": {"path": "/"}}, {"nfs": {"server": "s", "path": "/"}}, {"emptyDir": {}}, {}]
    volumes = [{"name": f"v{index}"} | generator.choice(sources) for index in range(3)]
    spec = {"containers": [container("z", 9), container("a", 10)], "securityContext": present(context)} | some({
        "initContainers": [[container("init", 11)]], "volumes": [volumes, volumes[:1]], "hostPID": [True], "hostIPC": [True],
        "hostNetwork": [True], "hostUsers": [False]})
    if generator.random() < 0.1:
        windows = {"windowsOptions": {"hostProcess": generator.random() < 0.5}, "runAsNonRoot": True}
        spec = {"os": {"name": "windows"}, "hostNetwork": True, "securityContext": windows, "containers": [{"name": "a", "image": "i"}]}
    annotations = some({
        "container.apparmor.security.beta.kubernetes.io/a": ["unconfined", "runtime/default"],
        "seccomp.security.alpha.kubernetes.io/pod": ["unconfined", "docker/default"]})
    if "os" in spec or "appArmorProfile" in spec["securityContext"]:
        # Whether the annotation is then copied to the container's field is up to the Pod's strategy.
        annotations.pop("container.apparmor.security.beta.kubernetes.io/a", None)
    return {"metadata": {"name": "p", "annotations": annotations}, "spec": spec}


def signing_request() -> str:
    command = "openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj /CN=a".split()
    return base64.b64encode(subprocess.run(command, capture_output=True, check=True).stdout).decode()


TEMPLATE: JSON = {"metadata": {"labels": {"a": "b"}}, "spec": pod("p")["spec"]}
WORKLOAD: JSON = {"selector": {"matchLabels": {"a": "b"}}, "template": TEMPLATE}
JOB: JSON = {"template": {"spec": pod("p", {"restartPolicy": "Never"})["spec"]}}
STORAGE: JSON = {"accessModes": ["ReadWriteOnce"]}
RULE: JSON = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["nothing"]}
SPECS: dict[str, JSON] = {
    "namespaces": {}, "nodes": {}, "resourcequotas": {}, "poddisruptionbudgets": {}, "pods": TEMPLATE["spec"],
    "services": {"ports": [{"port": 80}]}, "replicationcontrollers": {"template": TEMPLATE},
    "persistentvolumes": STORAGE | {"capacity": {"storage": "1Gi"}, "hostPath": {"path": "/a"}},
    "persistentvolumeclaims": STORAGE | {"resources": {"requests": {"storage": "1Gi"}}},
    "deployments": WORKLOAD, "replicasets": WORKLOAD, "statefulsets": WORKLOAD, "daemonsets": WORKLOAD,
    "jobs": JOB, "cronjobs": {"schedule": "@daily", "jobTemplate": {"spec": JOB}},
    "horizontalpodautoscalers": {"maxReplicas": 2, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d"}},
    "ingresses": {"defaultBackend": {"service": {"name": "s", "port": {"number": 80}}}}, "servicecidrs": {"cidrs": ["10.200.0.0/24"]},
    "certificatesigningrequests": {"request": signing_request(), "signerName": "x.test/s", "usages": ["client auth"]},
    "flowschemas": {"priorityLevelConfiguration": {"name": "sample"}},
    "prioritylevelconfigurations": {"type": "Limited", "limited": {"limitResponse": {"type": "Reject"}}},
    "validatingadmissionpolicies": {"matchConstraints": {"resourceRules": [RULE]}, "validations": [{"expression": "true"}]},
    "volumeattachments": {"attacher": "x.test", "nodeName": "n", "source": {"persistentVolumeName": "v"}},
    "resourceclaims": {"devices": {"requests": [{"name": "r", "exactly": {"deviceClassName": "gpu"}}]}},
}
VERSION: JSON = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
SAMPLES: dict[str, JSON] = {plural: named("sample", spec=spec) for plural, spec in SPECS.items()} | {
    "apiservices": named("v1.y.test", spec={"group": "y.test", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1}),
    "customresourcedefinitions": named(
        "samples.x.test", spec={"group": "x.test", "scope": "Cluster", "names": {"kind": "Sample", "plural": "samples"}, "versions": [VERSION]}),
}
