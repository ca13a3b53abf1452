"""Generates objects of every kind that have many structures and few values, so that most defaults are missing."""

import csv
import json
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from differential.kind_requests import Schemas
from harness import Client

STORAGE_PATHS = Path(__file__).parents[4] / "scripts/generate/tables/kubernetes-storage-paths.tsv"
VALUES_BY_TYPE = {
    "Quantity": "2", "IntOrString": 2, "Time": "2001-02-03T04:05:06Z", "MicroTime": "2001-02-03T04:05:06.000007Z",
    "RawExtension": {"a": 1}, "ObjectMeta": {"labels": {"a": "b"}}, "JSONSchemaProps": {"type": "object"},
}
ADDRESS_FIELDS = {"clusterIP", "clusterIPs", "ip", "podIP", "hostIP"}
# Every valid object has these, although the schemas do not say so. A missing `timeAdded` would be the time of each read.
ALWAYS_SET = {"data", "devices", "lastTransitionTime", "parentRef", "timeAdded"}


def fetch(server: Client, path: str) -> Any:
    """kube-apiserver sends some of its JSON documents as plain text."""
    content = server.get(path)
    return json.loads(content) if isinstance(content, str) else content


class Kind(NamedTuple):
    api_version: str
    name: str
    path: str
    folder: str
    is_namespaced: bool


class SparseObjects:
    def __init__(self, server: Client, seed: int) -> None:
        self.dice, self.schemas, self.kinds = random.Random(seed), Schemas(set()), []
        documents = dict.fromkeys(fetch(server, "/openapi/v3")["paths"])
        for row in csv.DictReader(STORAGE_PATHS.read_text().splitlines(), delimiter="\t"):
            api_version = f"{row['group']}/{row['version']}".removeprefix("core/")
            root = "api/v1" if api_version == "v1" else f"apis/{api_version}"
            if root not in documents:
                continue
            document = documents[root] = documents[root] or fetch(server, f"/openapi/v3/{root}")
            self.schemas.types |= document["components"]["schemas"]
            path = f"/{root}/{row['plural']}"
            if path in document["paths"]:
                folder = row["storage_prefix"].removeprefix("/registry")
                self.kinds.append(Kind(api_version, row["kind"], path, folder, row["namespaced"] == "true"))

    def objects(self, kind: Kind, count: int) -> Iterator[tuple[str, Any]]:
        """Yields objects with their keys below the store's prefix."""
        group, _, version = kind.api_version.rpartition("/")
        identity = {"group": group, "version": version, "kind": kind.name}
        [schema] = [each for each in self.schemas.types.values() if identity in each.get("x-kubernetes-group-version-kind", [])]
        schema = schema | {"id": f"{group or 'core'}.{version}.{kind.name}"}
        for number in range(count):
            name = f"sparse-{kind.api_version.replace('/', '-')}-{number}"
            metadata = {"name": name, "uid": name, "creationTimestamp": VALUES_BY_TYPE["Time"]}
            if kind.is_namespaced:
                metadata["namespace"] = "default"
            content = self.value(schema, "", depth=0) | {"apiVersion": kind.api_version, "kind": kind.name, "metadata": metadata}
            yield kind.folder + "default/" * kind.is_namespaced + name, content

    def value(self, schema: Any, field: str, depth: int) -> Any:
        if (name := schema.get("id", "").rpartition(".")[2]) in VALUES_BY_TYPE:
            return VALUES_BY_TYPE[name]
        if "enum" in schema:
            return self.dice.choice(schema["enum"])
        match schema.get("type"):
            case "string" if field in ADDRESS_FIELDS:
                return "127.0.0.9"
            case "string":
                return "YQ==" if schema.get("format") == "byte" else "a"
            case "integer" | "number":
                return 2
            case "boolean":
                return self.dice.random() < 0.5
            case "array":
                return [self.value(self.schemas.resolved(schema["items"]), field, depth)]
        if "additionalProperties" in schema:
            return {"cpu": self.value(self.schemas.member(schema, ""), field, depth)}

        result = {}
        for name in self.schemas.fields(schema):
            member = self.schemas.member(schema, name)
            is_structure = "properties" in self.schemas.resolved(member.get("items", member))
            chance = (0.9 if depth < 3 else 0.6) if is_structure else 0.25
            if name in schema.get("required", []) or name in ALWAYS_SET or self.dice.random() < chance:
                result[name] = self.value(member, name, depth + 1)
        return without_contradictions(result, schema.get("id", ""))


def without_contradictions(fields: dict[str, Any], type_name: str) -> dict[str, Any]:
    """Repairs the combinations that kube-apiserver never stores, and reads differently from a member."""
    if type_name.endswith("Strategy") and fields.get("type") in ("OnDelete", "Recreate"):
        return {"type": fields["type"]}
    if type_name in ("autoscaling.v2.MetricSpec", "autoscaling.v2.MetricStatus"):
        amount = {"target": {"type": "AverageValue", "averageValue": "2"}} if "Spec" in type_name else {"current": {"averageValue": "2"}}
        return {"type": "Resource", "resource": {"name": "memory"} | amount}
    if type_name == "core.v1.Service" and fields.get("spec", {}).get("type") != "LoadBalancer":
        fields.pop("status", None)
    return fields
