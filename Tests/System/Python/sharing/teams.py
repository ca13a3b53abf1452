"""Namespaces, objects and watches for the tests of a shared store."""

import json
from collections.abc import Iterator
from typing import Any

from harness import CRDS, PEERS, PROGRAMS, Case, Client, named, run, until
from review.support import Cluster, binding, core, rbac

NAMESPACES = "/api/v1/namespaces"
ALL_MAPS = "/api/v1/configmaps"


def config_map(name: str, size: int = 1, **metadata: object) -> dict[str, Any]:
    return {"metadata": {"name": name, **metadata}, "data": {"a": "x" * size}}


def titles(items: list[dict[str, Any]]) -> list[str]:
    return [f"{item['metadata'].get('namespace', '')}/{item['metadata']['name']}" for item in items]


def things(namespace: str = "") -> str:
    return f"/apis/example.test/v1/{f'namespaces/{namespace}/' if namespace else ''}things"


def define_things(api: Client) -> None:
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    api.create(
        CRDS,
        named(
            "things.example.test",
            spec={
                "group": "example.test",
                "scope": "Namespaced",
                "names": {"plural": "things", "kind": "Thing"},
                "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}],
            },
        ),
    )
    until(lambda: api.status(things()) == 200, "the CRD")


def thing(name: str, size: int = 1) -> dict[str, Any]:
    return {"apiVersion": "example.test/v1", "kind": "Thing", **config_map(name, size)}


def events(case: Case, client: Client, path: str) -> Iterator[dict[str, Any]]:
    """Starts a watch, and returns its events."""
    connection = client.connect()
    case.addCleanup(connection.close)
    response = connection.stream("GET", path)
    case.assertEqual(response.status, 200)
    return map(json.loads, response)


class Teams(Cluster):
    """A member without the ConfigMaps that controllers add to namespaces."""

    def __init__(self, case: Case, namespaces: list[str], *flags: str) -> None:
        super().__init__(case, "--kube-controllers=*,-root-ca-cert-publisher", *flags)
        until(lambda: self.status(rbac("roles") + "/keelson:list-visible") == 200, "the default roles")
        for role, resource in [("view", "configmaps"), ("edit", "secrets"), ("edit", "pods/log")]:
            until(lambda role=role, resource=resource: f'"{resource}"' in json.dumps(self.call("GET", f"{rbac('roles')}/{role}")), role)
        for name in namespaces:
            self.create(NAMESPACES, named(name))

    def bind(self, role: str, namespace: str = "", holder: str = "ann") -> str:
        """Returns the path of the new binding."""
        self.create(rbac("rolebindings", namespace), binding(f"{holder}-{role}", role, holder))
        return f"{rbac('rolebindings', namespace)}/{holder}-{role}"

    def add(self, namespace: str, name: str, **metadata: object) -> None:
        self.create(core("configmaps", namespace), config_map(name, **metadata))

    def kubectl(self, *words: str, user: str = "ann") -> tuple[str, str]:
        """Returns the output and the errors of kubectl, which finds the plugin."""
        plugin = self.case.folder / "kubectl-keelson"
        if not plugin.exists():
            plugin.symlink_to(PROGRAMS / "keelsonctl")
        environment = {"KUBECONFIG": str(self.config_of(user)), "PATH": str(self.case.folder), "HOME": str(self.case.folder)}
        result = run(PEERS / "bin/kubectl", *words, environment=environment)
        return result.stdout, result.stderr
