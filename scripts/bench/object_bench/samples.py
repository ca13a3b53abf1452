"""Objects with the size and shape of real ones. A mark in each can be replaced, to change it without parsing it."""

import base64
import hashlib
import random
from typing import Any

Object = dict[str, Any]
TIME = "2026-01-01T00:00:00Z"
GROUP = "bench.example"


def mark(number: int) -> str:
    return f"mark-{number:09}"


def name(number: int) -> str:
    return f"item-{number:06}"


def checksum(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()


def labels(number: int) -> Object:
    """Ten objects share a name."""
    common = {"name": f"shop-{number // 10}", "part-of": "storefront", "version": "4.18.2", "managed-by": "pipeline"}
    own = {f"{GROUP}/shard": f"s{number % 20}", "team": "checkout"}
    return {f"app.kubernetes.io/{key}": value for key, value in common.items()} | own


def header(api_version: str, kind: str, number: int) -> Object:
    annotations = {f"{GROUP}/checksum": checksum(number), f"{GROUP}/owner": "checkout"}
    metadata = {"name": name(number), "labels": labels(number), "annotations": annotations}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata}


def conditions(message: str, *types: str) -> list[Object]:
    messages = [message] + ["as wanted"] * (len(types) - 1)
    return [
        {"type": kind, "status": "True", "reason": "Reconciled", "message": text, "lastTransitionTime": TIME}
        for kind, text in zip(types, messages, strict=True)]


def container(title: str, variables: int, port: int = 0) -> Object:
    fields = [{"name": f"POD_{key.upper()}", "valueFrom": {"fieldRef": {"fieldPath": f"metadata.{key}"}}} for key in ("name", "namespace")]
    made: Object = {
        "name": title, "image": f"registry.example/shop/{title}:4.18.2", "args": [f"--option-{n}=value-{n}" for n in range(5)],
        "env": [{"name": f"SHOP_SETTING_{n}", "value": f"http://backend-{n}.shop.svc:8080"} for n in range(variables)] + fields,
        "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}, "limits": {"cpu": "2", "memory": "1Gi"}},
        "securityContext": {"allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True, "capabilities": {"drop": ["ALL"]}},
        "volumeMounts": [{"name": volume, "mountPath": f"/var/run/{volume}"} for volume in ("settings", "keys", "scratch")]}
    if port:
        probe = {"httpGet": {"path": "/health", "port": port}, "initialDelaySeconds": 5, "periodSeconds": 10}
        made |= {"ports": [{"name": title, "containerPort": port}], "livenessProbe": probe, "readinessProbe": probe}
    return made


def pod_spec() -> Object:
    term = {"labelSelector": {"matchLabels": {"team": "checkout"}}, "topologyKey": "kubernetes.io/hostname"}
    return {
        "initContainers": [container("prepare", 1)], "containers": [container("web", 12, 8080), container("proxy", 8, 15020)],
        "volumes": [
            {"name": "settings", "configMap": {"name": "settings"}}, {"name": "keys", "secret": {"secretName": "keys"}},
            {"name": "scratch", "emptyDir": {}}],
        "securityContext": {"runAsNonRoot": True, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}},
        "affinity": {"podAntiAffinity": {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 50, "podAffinityTerm": term}]}}}


def pod(owner: str) -> Object:
    made: Object = header("v1", "Pod", 0) | {"spec": pod_spec() | {"nodeName": "node-0"}}
    made["metadata"]["annotations"][f"{GROUP}/mark"] = mark(0)
    reference = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": name(0), "uid": owner, "blockOwnerDeletion": True}
    made["metadata"]["ownerReferences"] = [reference]
    return made


def pod_status(number: int) -> Object:
    def status(title: str, state: Object) -> Object:
        image = f"registry.example/shop/{title}"
        return {
            "name": title, "ready": True, "restartCount": 0, "started": "running" in state, "state": state, "image": f"{image}:4.18.2",
            "imageID": f"{image}@sha256:{checksum(title)}", "containerID": f"containerd://{checksum(number, title)}"}

    return {
        "phase": "Running", "startTime": TIME, "hostIP": f"10.0.0.{number % 50 + 1}",
        "podIP": f"10.{8 + number // 62_500}.{number // 250 % 250}.{number % 250 + 1}",
        "conditions": conditions("started", "Ready", "Initialized", "ContainersReady", "PodScheduled", "PodReadyToStartContainers"),
        "initContainerStatuses": [status("prepare", {"terminated": {"exitCode": 0, "reason": "Completed"}})],
        "containerStatuses": [status(title, {"running": {"startedAt": TIME}}) for title in ("web", "proxy")]}


def deployment(number: int, change: int = 0) -> Object:
    template = {"metadata": {"labels": labels(number), "annotations": {f"{GROUP}/mark": mark(change)}}, "spec": pod_spec()}
    spec = {"replicas": 3, "selector": {"matchLabels": {"team": "checkout"}}, "template": template}
    return header("apps/v1", "Deployment", number) | {"spec": spec}


def service(number: int, _change: int = 0) -> Object:
    ports = [{"name": "web", "port": 80, "targetPort": 8080}, {"name": "metrics", "port": 9090}]
    return header("v1", "Service", number) | {"spec": {"selector": {"team": "checkout"}, "ports": ports}}


def release(number: int, size: int = 45_000) -> Object:
    """Helm's record of a release: compressed manifests in Base64, which the Secret encodes again."""
    data = base64.b64encode(base64.b64encode(random.Random(number).randbytes(size))).decode()
    own = {"owner": "packager", "name": f"release-{number // 10}", "status": mark(0), "version": str(number % 10)}
    metadata = {"name": name(number), "labels": own}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": f"{GROUP}/release.v1", "data": {"release": data}}


def certificate(number: int) -> Object:
    """A Secret with the size of a certificate and its key, and the labels of a release."""
    return release(number, 3_000) | {"type": "Opaque"}


def source(number: int) -> Object:
    return {"repository": "https://git.example/shop/deploy.git", "path": f"apps/shop-{number}"}


def delivery(number: int, change: int = 0) -> Object:
    """A GitOps tool's record of an application. Its status is far larger than its spec."""
    values = "".join(f"component{n}:\n  enabled: true\n  replicas: {n}\n  host: c{n}.shop.example\n" for n in range(10))
    parameters = [{"name": f"setting.{n}", "value": f"value-{n}"} for n in range(6)]
    return header(f"{GROUP}/v1", "Delivery", number) | {"spec": {
        "project": "shop", "source": source(number) | {"revision": mark(change), "values": values, "parameters": parameters},
        "destination": {"server": "https://cluster.example", "namespace": f"shop-{number}"},
        "policy": {"prune": True, "heal": True, "options": ["a=true", "b=false"]}}}


def delivery_status(number: int) -> Object:
    kinds = ("Deployment", "Service", "ConfigMap")
    place = {"group": "apps", "version": "v1", "namespace": f"shop-{number}"}
    parts = [place | {"kind": kinds[n % 3], "name": f"part-{n}"} for n in range(30)]
    return {
        "conditions": conditions(mark(0), "Ready", "Synced"), "revision": checksum(number)[:40],
        "resources": [part | {"state": "Synced", "health": {"state": "Healthy"}} for part in parts],
        "results": [part | {"phase": "Succeeded", "message": f"{part['name']} is unchanged"} for part in parts],
        "history": [{"id": n, "revision": checksum(number, n)[:40], "at": TIME, "source": source(number)} for n in range(10)]}


def route(number: int, change: int = 0) -> Object:
    """A traffic route. Its schema has defaults, patterns and CEL rules at each level."""
    def rule(n: int) -> Object:
        tenants = [mark(change if n == 0 else 0), mark(0)]
        return {
            "matches": [
                {"path": {"value": f"/shop/v{n}/part-{part}"}, "headers": [{"name": "x-tenant", "value": tenant}]}
                for part, tenant in enumerate(tenants)],
            "steps": [{"type": "SetHeader", "setHeader": {"name": "x-route", "value": f"r{n}"}}],
            "targets": [{"name": f"shop-{n}-{part}", "port": 8080} for part in range(2)]}

    return header(f"{GROUP}/v1", "Route", number) | {"spec": {"hosts": [f"shop-{number}.example"], "rules": [rule(n) for n in range(6)]}}


def route_status(_number: int) -> Object:
    return {"conditions": conditions(mark(0), "Ready", "Accepted")}


def keyed(key: str) -> Object:
    return {"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": [key]}


def schema_of(example: object, title: str = "object") -> Object:
    """Returns a schema, with descriptions, that an example fits."""
    note = "It is optional, and the controller chooses a value if it is absent. "
    schema: Object = {"description": f"The {title} of this object. {note}{note}"}
    if isinstance(example, dict):
        return schema | {"type": "object", "properties": {key: schema_of(value, key) for key, value in example.items()}}
    if title == "conditions" and isinstance(example, list):
        return schema | keyed("type") | {"type": "array", "items": schema_of(example[0]) | {"required": ["type"]}}
    if isinstance(example, list):
        return schema | {"type": "array", "items": schema_of(example[0])}
    kind = "boolean" if isinstance(example, bool) else "integer" if isinstance(example, int) else "string"
    return schema | {"type": kind} | ({"format": "date-time"} if example == TIME else {})


def route_schema() -> Object:
    def checked(schema: Object, *rules: str) -> Object:
        return schema | {"x-kubernetes-validations": [{"rule": rule} for rule in rules]}

    def fields(required: str = "", **properties: Object) -> Object:
        return {"type": "object", "properties": properties} | ({"required": [required]} if required else {})

    def array(items: Object) -> Object:
        return {"type": "array", "maxItems": 16, "items": items}

    text: Object = {"type": "string", "maxLength": 253}
    word = text | {"pattern": r"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"}
    field = fields("name", name=word, value=text, mode=text | {"default": "Exact", "enum": ["Exact", "Pattern"]})
    path_rules = [f"!self.value.contains('{part}')" for part in ("//", "/./", "/../", "%2f", "%2F", "#", "?")]
    path_rules += ["self.value.startsWith('/')", "self.value.matches('^(?:[-A-Za-z0-9/._~]|%[0-9a-f]{2})+$')"]
    path = checked(
        fields(mode=text | {"default": "Prefix", "enum": ["Prefix", "Exact", "Pattern"]}, value=text | {"default": "/"}),
        *(f"self.mode == 'Pattern' || {rule}" for rule in path_rules))

    steps = {kind: kind[0].lower() + kind[1:] for kind in ("SetHeader", "DropHeader", "Mirror", "Redirect", "Rewrite")}
    step = checked(
        fields("type", type=text | {"enum": list(steps)}, **dict.fromkeys(steps.values(), field)),
        *(f"self.type != '{kind}' || has(self.{member})" for kind, member in steps.items()),
        *(f"self.type == '{kind}' || !has(self.{member})" for kind, member in steps.items()))
    port, weight = {"type": "integer", "minimum": 1, "maximum": 65535}, {"type": "integer", "default": 1}
    target = checked(
        fields("name", name=word, kind=text | {"default": "Service"}, port=port, weight=weight), "self.kind != 'Service' || has(self.port)")
    rule = checked(
        fields(
            matches=array(fields(path=path, headers=array(field) | keyed("name"))), targets=array(target),
            steps=checked(array(step), *(f"self.filter(s, s.type == '{kind}').size() <= 1" for kind in steps))),
        "!has(self.targets) || !has(self.steps) || self.steps.all(s, !has(s.redirect))")
    return fields(hosts=array(word), rules=checked(array(rule), "self.all(r, !has(r.matches) || r.matches.size() <= 8)"))


def definition(kind: str, plural: str, spec: Object, status: Object, group: str = GROUP, versions: int = 1) -> Object:
    version = {
        "served": True, "subresources": {"status": {}},
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec, "status": status}}},
        "additionalPrinterColumns": [
            {"name": "Ready", "type": "string", "jsonPath": '.status.conditions[?(@.type=="Ready")].status'},
            {"name": "Age", "type": "date", "jsonPath": ".metadata.creationTimestamp"}]}
    return {"metadata": {"name": f"{plural}.{group}"}, "spec": {
        "group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
        "versions": [version | {"name": f"v{n + 1}", "storage": n == 0} for n in range(versions)]}}


DELIVERIES = definition("Delivery", "deliveries", schema_of(delivery(0)["spec"]), schema_of(delivery_status(0)))
ROUTES = definition("Route", "routes", route_schema(), schema_of(route_status(0)))


def cloud_definition(number: int) -> Object:
    """A cloud provider's CRD: two versions with 300 described fields each."""
    blocks = {f"block{number}x{block}": [{f"setting{n}": ("", 0, True)[n % 3] for n in range(9)}] for block in range(10)}
    spec, status = {"wanted": blocks, "initial": blocks}, {"found": blocks, "conditions": conditions("", "Ready")}
    return definition(f"Cloud{number}", f"cloud{number}s", schema_of(spec), schema_of(status), f"g{number % 8}.{GROUP}", versions=2)
