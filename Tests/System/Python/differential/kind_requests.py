"""Derives random, mostly plausible objects and patches from example objects and a server's OpenAPI schemas."""

import collections
import copy
import random
from collections.abc import Iterator
from typing import Any, NamedTuple

JSON = Any

PLAIN_STRINGS = ["a", "b", "c", "web", "example.com", "example.com/a"]
ODD_STRINGS = [
    "", "A_b", "a.b", "-a", "a b", " a", "/a", "../a", "a/../b", "a/b/c", "a:b", "a=b", "a%b", ".", "*", "*.example.com", "0", "7", "50%",
    "1h", "192.0.2.1", "192.0.02.1", "127.0.0.1", "2001:db8::1", "192.0.2.0/24", "192.0.2.1/24", "kubernetes.io/a", "é", "<\u2028>",
    "x" * 64, "x" * 254,
]
INTEGERS = [0, 0, 1, 1, 2, 3, 5, 30, 80, 100, 101, 600, 3600, 65535, 65536, -1, 2**31 - 1]
QUANTITIES = ["0", "1", "2", "100m", "0.5", "1500m", "1Mi", "1Gi", "1024Mi", "2Gi", "1e3", "-1", "0.0001", "100E", 3]
RESOURCE_NAMES = ["cpu", "cpu", "memory", "memory", "storage", "ephemeral-storage", "hugepages-2Mi", "example.com/gpu", "pods", "a"]
MAP_KEYS = ["a", "b", "c", "app", "example.com/a", "A_b", "a b", ""]
TIMES = ["2001-02-03T04:05:06Z", "2011-02-03T04:05:06Z", "2001-02-03T06:05:06+02:00", "2101-02-03T04:05:06Z"]
FINALIZERS = ["example.com/a", "example.com/a", "example.com/b", "plain", "a b"]
# Clients choose only these fields of an object's metadata.
CLIENT_METADATA = ["labels", "annotations", "finalizers", "ownerReferences"]


class Schemas:
    """The types of OpenAPI v3 documents, and the example values that were seen for their fields."""

    def __init__(self, hidden_fields: set[str]) -> None:
        self.types: dict[str, JSON] = {}
        self.examples: dict[str, list[JSON]] = collections.defaultdict(list)
        self.hidden_fields = hidden_fields

    def resolved(self, schema: JSON) -> JSON:
        """Follows a reference. The result's `id` is a short type name such as `core.v1.PodSpec`."""
        reference = schema.get("$ref") or schema.get("allOf", [{}])[0].get("$ref")
        if not reference:
            return schema
        name = reference.rpartition("/")[2]
        extensions = {key: value for key, value in schema.items() if key.startswith("x-")}
        return self.types[name] | extensions | {"id": ".".join(name.split(".")[-3:])}

    def member(self, schema: JSON, name: str) -> JSON:
        found = schema.get("properties", {}).get(name) or schema.get("additionalProperties")
        return self.resolved(found) if isinstance(found, dict) else {}

    def fields(self, schema: JSON) -> list[str]:
        if schema.get("id") == "meta.v1.ObjectMeta":
            return CLIENT_METADATA
        fixed = ("apiVersion", "kind", "metadata") if "x-kubernetes-group-version-kind" in schema and "metadata" in schema["properties"] else ()
        return [name for name in schema.get("properties", {}) if name not in fixed and f"{schema.get('id')}.{name}" not in self.hidden_fields]

    def containers(self, value: JSON, schema: JSON) -> Iterator[tuple[JSON, JSON]]:
        """Yields every object and list in a value, with its schema."""
        if isinstance(value, dict):
            yield value, schema
            for name, member in value.items():
                yield from self.containers(member, self.member(schema, name))
        elif isinstance(value, list) and "items" in schema:
            yield value, schema
            for element in value:
                yield from self.containers(element, self.resolved(schema["items"]))

    def learn(self, example: JSON, schema: JSON) -> None:
        for value, inner in self.containers(example, schema):
            if isinstance(value, dict) and "id" in inner:
                self.examples[inner["id"]].append(value)
                for name, member in value.items():
                    self.examples[f"{inner['id']}.{name}"].append(member)


class Generator(NamedTuple):
    schemas: Schemas
    dice: random.Random

    def chance(self, probability: float) -> bool:
        return self.dice.random() < probability

    def field(self, owner: JSON, name: str, depth: int = 0) -> JSON:
        key = f"{owner.get('id')}.{name}"
        if key == "meta.v1.ObjectMeta.finalizers":
            return [self.dice.choice(FINALIZERS)]
        if self.schemas.examples.get(key) and self.chance(0.55):
            return copy.deepcopy(self.dice.choice(self.schemas.examples[key]))
        return self.value(self.schemas.member(owner, name), depth)

    def value(self, schema: JSON, depth: int = 0) -> JSON:
        choice, name = self.dice.choice, schema.get("id", "")
        if self.chance(0.02):
            return None
        if name.endswith(".Quantity"):
            return choice(QUANTITIES)
        if name.endswith(".IntOrString"):
            return choice([0, 1, 2, 80, -1, "web", "0%", "25%", "150%", "80", ""])
        if name == "meta.v1.Time":
            return choice(TIMES)
        if name == "meta.v1.MicroTime":
            return choice(["2001-02-03T04:05:06.000007Z", "2011-02-03T06:05:06.000000+02:00"])
        if "enum" in schema and self.chance(0.85):
            return choice(schema["enum"])
        match schema.get("type"):
            case "string" if schema.get("format") == "byte":
                return choice(["", "YQ==", "AAEC/w=="])
            case "string":
                return choice(PLAIN_STRINGS if self.chance(0.55) else ODD_STRINGS)
            case "integer" | "number":
                return choice(INTEGERS)
            case "boolean":
                return self.chance(0.5)
            case "array":
                return [self.value(self.schemas.resolved(schema["items"]), depth + 1) for _ in range(choice([0, 1, 1, 1, 2]))]
        return self.structure(schema, depth)

    def structure(self, schema: JSON, depth: int) -> JSON:
        if "properties" not in schema:
            element = self.schemas.member(schema, "")
            keys = RESOURCE_NAMES if element.get("id", "").endswith(".Quantity") else MAP_KEYS[: 5 if self.chance(0.8) else None]
            return {self.dice.choice(keys): self.value(element, depth + 1) if element else "a" for _ in range(self.dice.choice([0, 1, 1, 2]))}
        if schema.get("id") != "meta.v1.ObjectMeta" and self.schemas.examples.get(schema.get("id")) and self.chance(0.3):
            return copy.deepcopy(self.dice.choice(self.schemas.examples[schema["id"]]))
        fields = self.schemas.fields(schema)
        names = [name for name in schema.get("required", []) if self.chance(0.95)]
        names += self.dice.sample(fields, min(len(fields), self.dice.choice([0, 1, 1, 2]) if depth < 3 else 0))
        return {name: self.field(schema, name, depth + 1) for name in names}

    def mutated(self, original: JSON, schema: JSON, below: str | None = None) -> JSON:
        """Makes up to three changes. `below` confines them to one top-level field."""
        result = copy.deepcopy(original)
        if below and not isinstance(result.get(below), dict):
            result[below] = {}
        for _ in range(self.dice.choice([0, 1, 1, 1, 1, 2, 3])):
            if below:
                places = list(self.schemas.containers(result[below], self.schemas.member(schema, below)))
            else:
                # The main resource ignores the status, so changes to it would test little.
                places = [(result, schema)] + [
                    place for name in result if name != "status" for place in self.schemas.containers(result[name], self.schemas.member(schema, name))
                ]
            value, inner = self.dice.choice(places)
            if isinstance(value, list):
                self.mutate_list(value, inner)
            else:
                self.mutate_object(value, inner)
        return result

    def mutate_list(self, elements: list[JSON], schema: JSON) -> None:
        action = self.dice.choice(["insert", "insert", "remove", "replace", "shuffle", "repeat"]) if elements else "insert"
        if action in ("remove", "replace"):
            del elements[self.dice.randrange(len(elements))]
        if action in ("insert", "replace"):
            elements.insert(self.dice.randint(0, len(elements)), self.value(self.schemas.resolved(schema["items"])))
        if action == "shuffle":
            self.dice.shuffle(elements)
        if action == "repeat":
            elements.append(copy.deepcopy(self.dice.choice(elements)))

    def mutate_object(self, members: dict[str, JSON], schema: JSON) -> None:
        fields = self.schemas.fields(schema)
        present = [name for name in members if name in fields or "properties" not in schema]
        if present and self.chance(0.2):
            del members[self.dice.choice(present)]
        elif present and self.chance(0.4) or fields:
            name = self.dice.choice(present if present and (not fields or self.chance(0.4)) else fields)
            members[name] = self.field(schema, name)
        else:
            members.update(self.structure(schema, 0))

    def subset(self, value: JSON, schema: JSON, keeps: tuple[str, ...] = ("apiVersion", "kind", "metadata", "name")) -> JSON:
        """Drops random fields and list elements, as in the configuration of one of several appliers."""
        if isinstance(value, list) and schema.get("x-kubernetes-list-type") in ("map", "set"):
            keys = tuple(schema.get("x-kubernetes-list-map-keys", ()))
            return [self.subset(element, self.schemas.resolved(schema["items"]), keys) for element in value if self.chance(0.8)]
        if not isinstance(value, dict) or schema.get("x-kubernetes-map-type") == "atomic":
            return value
        return {name: self.subset(member, self.schemas.member(schema, name)) for name, member in value.items() if name in keeps or self.chance(0.8)}

    def merge_patch(self, old: JSON, new: JSON, schema: JSON | None = None) -> JSON:
        """Returns a JSON merge patch, or a strategic one if there is a schema."""
        if not isinstance(old, dict) or not isinstance(new, dict):
            return new
        patch = {name: None for name in old if name not in new}
        for name, value in new.items():
            if name in old and old[name] == value:
                continue
            inner = None if schema is None else self.schemas.member(schema, name)
            if inner and "merge" in inner.get("x-kubernetes-patch-strategy", "") and isinstance(value, list) and isinstance(old.get(name), list):
                patch |= self.list_patch(name, old[name], value, inner)
            else:
                patch[name] = self.merge_patch(old.get(name), value, inner)
        return patch

    def list_patch(self, name: str, old: list[JSON], new: list[JSON], schema: JSON) -> JSON:
        key = schema.get("x-kubernetes-patch-merge-key")
        if not key:
            return {name: [item for item in new if item not in old], f"$deleteFromPrimitiveList/{name}": [item for item in old if item not in new]}
        if not all(isinstance(item, dict) and key in item for item in old + new) or self.chance(0.1):
            return {name: [*new, {"$patch": "replace"}]}
        before, after = ({item[key]: item for item in items} for items in (old, new))
        element = self.schemas.resolved(schema["items"])
        items = [self.merge_patch(before.get(item[key]), item, element) | {key: item[key]} for item in new if item not in old]
        patch = {name: items + [{key: gone, "$patch": "delete"} for gone in before if gone not in after]}
        return patch | {f"$setElementOrder/{name}": [{key: item[key]} for item in new]} if self.chance(0.5) else patch


def json_patch(old: JSON, new: JSON, pointer: str = "") -> list[JSON]:
    if old == new:
        return []
    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        return [operation for index, pair in enumerate(zip(old, new)) for operation in json_patch(*pair, f"{pointer}/{index}")]
    if not isinstance(old, dict) or not isinstance(new, dict):
        return [{"op": "replace", "path": pointer, "value": new}]
    operations: list[JSON] = []
    for name in old | new:
        path = pointer + "/" + name.replace("~", "~0").replace("/", "~1")
        if name not in new:
            operations.append({"op": "remove", "path": path})
        else:
            operations += json_patch(old[name], new[name], path) if name in old else [{"op": "add", "path": path, "value": new[name]}]
    return operations
