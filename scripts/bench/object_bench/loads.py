"""The requests of controllers, operators, Helm and `kubectl get`. A row marked "each" is per listed object."""

import time
from collections.abc import Callable

from harness import CRDS, named, until

from object_bench import samples
from object_bench.client import JSON, PROTOBUF, Client, Watch
from object_bench.samples import GROUP, Object, name
from object_bench.server import APPLY, JSON_PATCH, MERGE, METADATA, POD_RULES, STRATEGIC, TABLE, Request, Server, scope

Maker = Callable[[int, int], Object]
FORMS = {"as protobuf": PROTOBUF, "as protobuf without gzip": PROTOBUF, "as JSON": JSON, "metadata": METADATA, "as a table": TABLE}
DISCOVERY = f"{JSON};g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
OPENAPI_PROTOBUF = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"
PUBLICATION_SECONDS = 0.2


def getter(path: Callable[[int], str] | str, accept: str = JSON, zipped: bool = True) -> Request:
    return lambda client, number: client.call("GET", path if isinstance(path, str) else path(number), accept=accept, zipped=zipped)


def creator(path: str, make: Callable[[int], Object]) -> Request:
    return lambda client, number: client.call("POST", path, make(number))


def applier(path: str, make: Callable[[int], Object], manager: str = "pipeline", suffix: str = "") -> Request:
    query = f"{suffix}?fieldManager={manager}&force=true"
    return lambda client, number: client.call("PATCH", f"{path}/{name(number)}{query}", make(number), APPLY)


def status_patcher(path: str, make: Callable[[int], Object], kind: str = STRATEGIC, accept: str = PROTOBUF) -> Request:
    return lambda client, number: client.call(
        "PATCH", f"{path}/{name(number)}/status?fieldManager=kubelet", {"status": make(number)}, kind, accept)


def lists(server: Server, title: str, path: str, *forms: str) -> None:
    for form in forms:
        request = getter(path, FORMS[form], "gzip" not in form)
        # Keelson caches the rows of tables, and the objects that a list has decrypted.
        if form == "as a table":
            server.row(f"{title}: first list {form}, each", request, 1, each=server.objects, workers=1)
        server.row(f"{title}: list {form}, each", request, each=server.objects, workers=1)


def initial_events(server: Server, title: str, path: str, accept: str) -> None:
    def request(client: Client, _: int) -> None:
        watch = Watch(client, path, "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true", accept)
        watch.wait_for(server.objects + 1)
        watch.close()

    server.row(f"{title}: initial events of a watch, each", request, each=server.objects, workers=1)


def watched(server: Server, path: str, write: Request, accept: str, selectors: list[str], receivers: int = 0) -> Request:
    """Returns a request that ends when its event has reached the first `receivers` of the watches, or all."""
    version = server.version(f"{path}?limit=1")
    watches = [Watch(server.api, path, f"resourceVersion={version}&labelSelector={selector}", accept) for selector in selectors]
    written = 0

    def request(client: Client, number: int) -> None:
        nonlocal written
        write(client, number)
        written += 1
        for watch in watches[:receivers or len(watches)]:
            watch.wait_for(written)

    # The watches end with the last reference to the request.
    return request


def applies(server: Server, title: str, path: str, make: Maker, then: Request | None = None, changes: bool = True) -> None:
    unchanged = applier(path, lambda number: make(number, 0))
    server.row(f"{title}: create by apply", unchanged, server.objects)
    if then:
        server.row("", then, server.objects)
    server.row(f"{title}: first apply without a change", unchanged, server.objects)
    server.writes(f"{title}: apply without a change", path, unchanged, changes=False)
    if changes:
        server.writes(f"{title}: apply a change", path, applier(path, lambda number: make(number, next(server.serial))))


def pods(server: Server) -> None:
    title, (path, body) = "pod (17 kB)", server.pods(server.namespace())
    server.row(f"{title}: create", lambda client, number: client.call("POST", path, body(number), PROTOBUF, PROTOBUF), server.objects)
    server.row("", status_patcher(path, samples.pod_status), server.objects)
    beat = status_patcher(path, lambda _: {"conditions": [{"type": "Ready", "message": f"beat {next(server.serial)}"}]})
    server.writes(f"{title}: patch the status", path, beat)
    server.writes(f"{title}: update", path, server.updater(path, PROTOBUF))
    for form in ("as protobuf", "as JSON"):
        server.row(f"{title}: get {form}", getter(lambda number: f"{path}/{name(number % server.objects)}", FORMS[form]))
    lists(server, title, path, *FORMS)
    initial_events(server, title, path, PROTOBUF)
    for count, watches in ((1, "1 watch"), (100, "100 watches")):
        server.writes(f"{title}: patch the status, {watches}", path, watched(server, path, beat, PROTOBUF, [""] * count), workers=1)
    server.row(f"{title}: delete", lambda client, number: client.call(
        "DELETE", f"{path}/{name(number)}?gracePeriodSeconds=0", accept=PROTOBUF), server.objects)


def workloads(server: Server) -> None:
    namespace = server.namespace()
    applies(server, "Deployment", f"/apis/apps/v1/namespaces/{namespace}/deployments", samples.deployment)
    applies(server, "Service", f"/api/v1/namespaces/{namespace}/services", samples.service, changes=False)


def custom_writes(server: Server, title: str, crd: Object, make: Maker, status: Callable[[int], Object]) -> tuple[str, Request]:
    """Returns the path of the objects, and a request that updates the status of one."""
    path = server.define(crd)
    # kube-apiserver delays creates in the first seconds of a CRD.
    time.sleep(5)
    applies(server, title, path, make, then=status_patcher(path, status, MERGE, JSON))
    update = server.updater(path, JSON, "/status")
    server.writes(f"{title}: update the status", path, update)
    return path, update


def custom(server: Server) -> None:
    title, names = "custom resource (14 kB)", server.objects // 10
    path, update = custom_writes(server, title, samples.DELIVERIES, samples.delivery, samples.delivery_status)
    server.row(f"{title}: get", getter(lambda number: f"{path}/{name(number % server.objects)}"))
    lists(server, title, path, "as JSON", "metadata", "as a table")
    selected = getter(lambda number: f"{path}?labelSelector=app.kubernetes.io/name%3Dshop-{number % names}")
    server.row(f"{title}: list 10 of {server.objects} by a label", selected, workers=1)
    initial_events(server, title, path, JSON)
    for watches, selectors, receivers in (
        ("1 watch", [""], 0), ("100 watches", [""] * 100, 0), ("20 watches by label, all match", ["team%3Dcheckout"] * 20, 0),
        ("20 watches by label, none else", [""] + [f"{GROUP}/paused"] * 20, 1),
    ):
        server.writes(f"{title}: update, {watches}", path, watched(server, path, update, JSON, selectors, receivers), workers=1)


def routes(server: Server) -> None:
    custom_writes(server, "route with CEL rules", samples.ROUTES, samples.route, samples.route_status)


def release_selector(server: Server, path: str) -> Request:
    """Returns Helm's request for the ten Secrets of one release."""
    names = server.objects // 10
    return getter(lambda number: f"{path}?labelSelector=owner%3Dpackager,name%3Drelease-{number % names}", PROTOBUF)


def secrets(server: Server) -> None:
    title, path = "release Secret (80 kB)", f"/api/v1/namespaces/{server.namespace()}/secrets"
    server.row(f"{title}: create", creator(path, samples.release), server.objects)
    update = server.updater(path, PROTOBUF)
    server.writes(f"{title}: update", path, update)
    server.row(f"{title}: get", getter(lambda number: f"{path}/{name(number % server.objects)}", PROTOBUF))
    server.row(f"{title}: list 10 of {server.objects} by labels", release_selector(server, path), workers=1)
    lists(server, title, path, "metadata", "as a table")
    server.writes(f"{title}: update, 20 watches", path, watched(server, path, update, PROTOBUF, [""] * 20), workers=1)


def encrypted(server: Server) -> None:
    """Both servers encrypt Secrets in this group. The peer keeps them in its memory in clear text."""
    for title, make in (("encrypted Secret (4 kB)", samples.certificate), ("encrypted release Secret (80 kB)", samples.release)):
        path = f"/api/v1/namespaces/{server.namespace()}/secrets"
        server.row("", creator(path, make), server.objects)
        lists(server, title, path, "as a table", "metadata", "as protobuf", "as protobuf without gzip")
        server.row(f"{title}: list 10 of {server.objects} by labels", release_selector(server, path), workers=1)


def policy(namespace: str) -> dict[str, Object]:
    checks = [
        "c.image.startsWith('registry.example/') && !c.image.endsWith(':latest')", "c.securityContext.allowPrivilegeEscalation == false",
        "has(c.resources.limits) && 'memory' in c.resources.limits", "c.env.all(e, !e.name.matches('(?i)password|secret'))"]
    expressions = ["'team' in object.metadata.labels"] + [f"variables.all.all(c, {check})" for check in checks]
    return {
        "validatingadmissionpolicies": {"spec": {
            "matchConstraints": {"resourceRules": POD_RULES}, "validations": [{"expression": text} for text in expressions],
            "variables": [{"name": "all", "expression": "object.spec.containers + object.spec.initContainers"}]}},
        "validatingadmissionpolicybindings": {
            "spec": {"policyName": namespace, "validationActions": ["Deny"], "matchResources": scope(namespace)}}}


def admitted(server: Server, feature: str, mutating: int = 0, validating: int = 0, patches: bool = True) -> None:
    """Measures the writes of a service account, in a namespace that has one feature of admission."""
    namespace, count = server.namespace(), server.objects // 2
    api, (path, body) = server.operator(namespace), server.pods(namespace)
    if feature == "a quota":
        quotas = f"/api/v1/namespaces/{namespace}/resourcequotas"
        hard = {"pods": "100000", "requests.cpu": "100000", "requests.memory": "1000Ti", "limits.memory": "1000Ti"}
        server.api.call("POST", quotas, named("team", spec={"hard": hard}))
        server.api.call("PATCH", f"{quotas}/team/status", {"status": {"hard": hard, "used": dict.fromkeys(hard, "0")}}, MERGE)

    def is_in_force() -> bool:
        server.webhooks.called.clear()
        trials = body(0), body(0).replace(b"registry.", b"elsewhere")
        allowed = [api.succeeds("POST", f"{path}?dryRun=All", trial, PROTOBUF) for trial in trials]
        return allowed == [True, feature != "a policy"] and len(server.webhooks.called) == mutating + validating

    def create(client: Client, number: int) -> None:
        client.call("POST", path, body(number), PROTOBUF, PROTOBUF)

    def label(client: Client, number: int) -> None:
        patch = {"metadata": {"labels": {"round": samples.mark(next(server.serial))}}}
        client.call("PATCH", f"{path}/{name(number % count)}", patch, STRATEGIC, PROTOBUF)

    with server.admission(namespace, policy(namespace) if feature == "a policy" else server.hooks(namespace, mutating, validating)):
        until(is_in_force, feature)
        server.row(f"{feature}: create a pod", create, count, api=api)
        if patches:
            server.row("", status_patcher(path, samples.pod_status), count)
            server.writes(f"{feature}: patch a pod's label", path, label, api=api)


def admission(server: Server) -> None:
    for feature in ("RBAC only", "a policy", "a quota"):
        admitted(server, feature)
    admitted(server, "1 webhook", validating=1)
    admitted(server, "4 mutating and 2 validating webhooks", mutating=4, validating=2)


def published_change(server: Server, crd: Callable[[int], str], document: Callable[[int], str], accept: str = JSON) -> Request:
    """Returns a request that changes a CRD, and ends when a document shows the change.

    One server builds its documents when a CRD changes, and the other when they are requested, so only the sum can be compared.
    """
    def request(client: Client, number: int) -> None:
        mark = samples.mark(next(server.serial))
        client.call("PATCH", f"{CRDS}/{crd(number)}", [
            {"op": "add", "path": "/spec/names/shortNames", "value": [mark]},
            {"op": "add", "path": "/spec/versions/0/schema/openAPIV3Schema/description", "value": mark}], JSON_PATCH)
        # The peer publishes in the background. A request that comes too early would be counted against it.
        time.sleep(PUBLICATION_SECONDS)
        until(lambda: mark.encode() in client.text(document(number), accept), "the change of a CRD", PUBLICATION_SECONDS)

    return request


def definitions(server: Server) -> None:
    count = server.objects // 5

    def define(client: Client, number: int) -> None:
        client.call("POST", CRDS, samples.cloud_definition(number))
        until(lambda: client.succeeds("GET", f"/apis/g{number % 8}.{GROUP}/v1/cloud{number}s"), "the CRD")

    def changed(number: int) -> str:
        return f"cloud{number}s.g{number}.{GROUP}"

    def group_document(number: int) -> str:
        return f"/openapi/v3/apis/g{number}.{GROUP}/v1"

    server.row("CRD (150 kB): create, and list its objects", define, count)
    # Each of the eight groups is changed once, so no request finds a part of its OpenAPI document in a cache.
    for title, document, accept in (("discovery", lambda _: "/apis", DISCOVERY), ("OpenAPI v3 of a group", group_document, JSON)):
        server.row(f"{title}: change a CRD, and the first request", published_change(server, changed, document, accept), 8, workers=1)
        server.row(f"{title}: again", getter(document(0), accept), workers=1)

    server.row("OpenAPI v2: first request", lambda client, _: until(
        lambda: client.succeeds("GET", "/openapi/v2", accept=OPENAPI_PROTOBUF), "OpenAPI v2"), 1, workers=1)
    server.row("OpenAPI v2: again", getter("/openapi/v2", OPENAPI_PROTOBUF), workers=1)
    server.row("CRD (150 kB): list metadata, each", getter(CRDS, METADATA), each=count, workers=1)


def growth(server: Server) -> None:
    """The rows that show how a cost grows. They are not part of the median."""
    for count in (1, 2, 4, 8, 16):
        admitted(server, f"mutating webhooks, {count}", mutating=count, patches=False)

    def fill(path: str, make: Callable[[int, int], Object], size: int) -> None:
        server.row("", lambda client, number: client.call("POST", path, make(number, size)), 100)

    def padded(number: int, size: int) -> Object:
        made = samples.delivery(number)
        made["spec"]["source"]["values"] = "v" * size
        return made

    for kilobytes in (20, 100, 500):
        for kind, path, make in (
            ("Secrets", f"/api/v1/namespaces/{server.namespace()}/secrets", samples.release),
            ("custom resources", server.define(samples.DELIVERIES), padded),
        ):
            fill(path, make, kilobytes * (750 if kind == "Secrets" else 1000))
            server.row(f"metadata of {kind} of {kilobytes} kB, each", getter(path, METADATA), each=100, workers=1)

    path, body = server.pods(server.namespace())
    server.row("", lambda client, number: client.call("POST", path, body(number), PROTOBUF, PROTOBUF), 10_000)
    for operator, selector in (("!=", "team!%3Dcheckout"), ("!label", "!team"), ("label", "canary")):
        server.row(f"a `{operator}` selector that rejects 10,000 pods", getter(f"{path}?labelSelector={selector}", PROTOBUF), workers=1)


GROUPS: dict[str, Callable[[Server], None]] = {
    load.__name__: load for load in (pods, workloads, custom, routes, secrets, encrypted, admission, definitions, growth)}
