"""Loads with many CRDs, tenants, watches or Services. Only a row marked "all" should grow with the scale."""

import time
from collections.abc import Callable, Iterator

from harness import CRDS, named, service, until

from object_bench import samples
from object_bench.client import JSON, Client, Watch
from object_bench.loads import OPENAPI_PROTOBUF, creator, getter, published_change, watched
from object_bench.samples import GROUP, Object, name
from object_bench.server import MERGE, TABLE, Server, scope

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
NAMESPACES = "/api/v1/namespaces"
OPENAPI_FORMS = (JSON, OPENAPI_PROTOBUF)
SETTINGS = {f"key{number}": samples.checksum(number) for number in range(30)}


def labeled(number: int, labels: Object, **fields: object) -> Object:
    return {"metadata": {"name": name(number), "labels": labels}, **fields}


def remove(client: Client, path: str) -> None:
    client.call("DELETE", path)
    until(lambda: not client.succeeds("GET", path) and client.status == 404, f"the deletion of {path}")


def install(client: Client, number: int) -> str:
    """Creates a CRD of 50 kB, lists its objects as an informer would, and returns their path."""
    group = f"p{number // 5}.{GROUP}"
    schema = samples.schema_of({f"block{number}x{block}": [{f"setting{n}": "" for n in range(9)}] for block in range(10)})
    client.call("POST", CRDS, samples.definition(f"Part{number}", f"part{number}s", schema, schema, group))
    path = f"/apis/{group}/v1/namespaces/default/part{number}s"
    until(lambda: client.succeeds("GET", path), "the CRD")
    return path


def crds(server: Server, scale: int) -> None:
    title, count = "100 CRDs of 50 kB", 100 * scale
    before = server.mebibytes()
    server.row(f"{title}: create one", install, count)
    # This reads all values, so that etcd's are resident too.
    server.api.call("GET", CRDS)
    time.sleep(5)
    server.rows[f"{title}: MiB of memory, all"] = server.mebibytes() - before

    server.row(f"{title}: list as a table, each", getter(f"{CRDS}?resourceVersion=0", TABLE), each=count, workers=1)
    change = published_change(server, lambda n: f"part{5 * n}s.p{n}.{GROUP}", lambda n: f"/openapi/v3/apis/p{n}.{GROUP}/v1")
    server.row(f"{title}: change one, and the first OpenAPI v3 of its group", change, 10, workers=1)
    for row, requests in (("", 2), (f"{title}: OpenAPI v2 as JSON and protobuf in turn, all", 6)):
        server.row(row, lambda client, number: client.call("GET", "/openapi/v2", accept=OPENAPI_FORMS[number % 2]), requests, workers=1)
    server.row(f"{title}: metrics, all", getter("/metrics", "text/plain"), workers=1)
    # kube-apiserver leaves this to a controller manager.
    if server.api.json("GET", "/version")["gitVersion"].endswith("+keelson"):
        paths = [f"{NAMESPACES}/{server.namespace()}" for _ in range(20)]
        server.row(f"{title}: delete an empty namespace", lambda client, number: remove(client, paths[number]), len(paths), workers=1)


def tenant_policy(server: Server, resource: str) -> None:
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": [resource]}
    server.api.call("POST", f"{ADMISSION}/validatingadmissionpolicies", named(resource, spec={
        "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}, "matchConstraints": {"resourceRules": [rule]},
        "validations": [{"expression": "!(object.metadata.name in params.data)"}]}))


def tenant_binding(policy: str, namespace: str, reference: Object) -> Object:
    return named(f"{policy}-{namespace}", spec={
        "policyName": policy, "validationActions": ["Deny"], "matchResources": scope(namespace),
        "paramRef": reference | {"namespace": "default", "parameterNotFoundAction": "Deny"}})


def policies(server: Server, scale: int) -> None:
    count = 100 * scale
    server.api.call("POST", NAMESPACES, named(name(0)))
    server.row("", creator(f"{NAMESPACES}/default/configmaps", lambda n: labeled(n, {"tenant": name(n)}, data=SETTINGS)), count)

    def measure(title: str, resource: str, reference: Callable[[str], Object]) -> None:
        tenant_policy(server, resource)
        bind = creator(f"{ADMISSION}/validatingadmissionpolicybindings", lambda n: tenant_binding(resource, name(n), reference(name(n))))
        server.row(f"100 policy bindings, {title}: create one", bind, count)
        path = f"{NAMESPACES}/{name(0)}/{resource}"
        until(lambda: b"failed expression" in server.api.attempt("POST", f"{path}?dryRun=All", named("key0")), "the policy")
        # kube-apiserver loads changed bindings once a second.
        time.sleep(2)
        server.row(f"100 policy bindings, {title}: a write that one matches", creator(path, lambda n: named(name(n))), workers=1)

    measure("parameters by name", "secrets", lambda tenant: {"name": tenant})
    measure("parameters by label", "serviceaccounts", lambda tenant: {"selector": {"matchLabels": {"tenant": tenant}}})


def conversion(server: Server, scale: int) -> None:
    title, count = "300 objects with a conversion webhook", 300 * scale
    crd = samples.definition("Machine", "machines", samples.schema_of(SETTINGS), {"type": "object"}, versions=2)
    hook = {"clientConfig": server.webhooks.client_config("convert"), "conversionReviewVersions": ["v1"]}
    crd["spec"]["conversion"] = {"strategy": "Webhook", "webhook": hook}
    stored = server.define(crd)
    header = {"apiVersion": f"{GROUP}/v1", "kind": "Machine"}
    server.row("", creator(stored, lambda n: labeled(n, {"set": f"s{n // 10}"}, spec=SETTINGS) | header), count)

    converted = stored.replace("/v1/", "/v2/")
    selector = "?resourceVersion=0&labelSelector=set%3Ds1"
    for row, path, each in (
        ("get", f"{converted}/{name(0)}", 1), ("list, each", f"{converted}?resourceVersion=0", count),
        ("list 10 by a label, all", converted + selector, 1), ("list 10 by a label in the storage version", stored + selector, 1),
    ):
        server.api.call("GET", path)
        server.row(f"{title}: {row}", getter(path), each=each, workers=1)


def watchers(server: Server, scale: int) -> None:
    path = f"{NAMESPACES}/{server.namespace()}/configmaps"
    server.api.call("POST", path, labeled(0, {"app": "shop", "shard": "s0"}, data=SETTINGS))

    def write(client: Client, number: int) -> None:
        client.call("PATCH", f"{path}/{name(0)}", {"data": {"round": str(number)}}, MERGE)

    selectors = [f"app%3Dshop,shard%3Ds{number}" for number in range(200 * scale)]
    server.row("200 watches on `app=shop,shard=N`: patch an object", watched(server, path, write, JSON, selectors, 1), workers=1)


def services(server: Server, scale: int) -> None:
    path = f"{NAMESPACES}/{server.namespace()}/services"

    def cycle(client: Client, _: int) -> None:
        client.call("POST", path, service("brief"))
        client.call("DELETE", f"{path}/brief")

    server.row("1,000 Services: create one", creator(path, lambda number: service(name(number))), 1_000 * scale)
    server.row("1,000 Services: create and delete one", cycle, workers=1)


def churn_round(api: Client, number: int) -> None:
    """Adds a tenant with a CRD, a binding, a token, objects and watches, and removes all of it."""
    tenant = name(number)
    home = f"{NAMESPACES}/{tenant}"
    api.call("POST", NAMESPACES, named(tenant))
    binding = tenant_binding("services", tenant, {"name": name(0)})
    api.call("POST", f"{ADMISSION}/validatingadmissionpolicybindings", binding)
    parts = install(api, number).replace("/default/", f"/{tenant}/")
    group = parts.split("/")[2]
    watches = [Watch(api, parts, f"labelSelector=shard%3D{tenant}-{shard}", JSON) for shard in range(5)]

    for shard in range(10):
        api.call("POST", parts, labeled(shard, {"shard": f"{tenant}-{shard}"}, apiVersion=f"{group}/v1", kind=f"Part{number}"))
        api.call("POST", f"{home}/services", service(name(shard)))
    api.call("GET", f"/openapi/v3/apis/{group}/v1")
    api.call("POST", f"{home}/serviceaccounts", named("robot"))
    robot = api.another(api.json("POST", f"{home}/serviceaccounts/robot/token", {"spec": {}})["status"]["token"])
    robot.call("GET", "/api")
    robot.socket.close()
    for watch in watches:
        watch.wait_for(1)
        watch.close()

    api.call("DELETE", f"{ADMISSION}/validatingadmissionpolicybindings/{binding['metadata']['name']}")
    remove(api, home)
    remove(api, f"{CRDS}/part{number}s.{group}")


def churn(server: Server, minutes: float) -> Iterator[tuple[float, int, list[float]]]:
    """Yields for each tenth of the time its last minute, the number of rounds so far, and the resident MiB after each round."""
    server.api.call("POST", f"{NAMESPACES}/default/configmaps", named(name(0), data=SETTINGS))
    tenant_policy(server, "services")
    start = time.monotonic()
    for tenth in range(1, 11):
        sizes: list[float] = []
        while not sizes or time.monotonic() - start < 6 * minutes * tenth:
            churn_round(server.api, rounds := next(server.serial))
            sizes.append(server.mebibytes())
        yield minutes * tenth / 10, rounds, sizes


GROUPS: dict[str, Callable[[Server, int], None]] = {load.__name__: load for load in (crds, policies, conversion, watchers, services)}
