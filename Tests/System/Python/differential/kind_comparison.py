"""Sends requests to a Kubernetes API server, and compares the responses and stored objects of two."""

import datetime
import http.client
import json
import re
import time
from collections.abc import Iterator
from typing import NamedTuple

from kind_requests import JSON
from http_client import Connection

# A kube-apiserver's own controllers write the status of these kinds, at a time of their choice.
CONTROLLED_KINDS = ("APIService", "CustomResourceDefinition", "FlowSchema")
# The fields whose values each server picks at random.
ALLOCATED = re.compile(r"\.metadata\.uid|\.spec\.(clusterIP|clusterIPs\[\]|healthCheckNodePort|ports\[\]\.nodePort|volumes\[\]\.name)")
TIMESTAMP = re.compile(r'"(2\d{3}-\d\d-\d\dT[\d:]{8})[.\d]*Z"')
ABSENT = "<absent>"
PANIC = "the connection was closed"


class Response(NamedTuple):
    status: int
    body: JSON
    warnings: list[str]

    @property
    def causes(self) -> list[JSON]:
        return (self.body.get("details") or {}).get("causes") or [] if self.status >= 400 else []


class Difference(NamedTuple):
    """`signature` is the same for differences that probably have the same cause."""

    signature: str
    reference: JSON
    member: JSON


def canonical(body: JSON) -> bytes:
    """Encodes as Go does. kube-apiserver compares embedded JSON byte by byte."""
    return json.dumps(body, separators=(",", ":"), sort_keys=True).encode()


class Server:
    def __init__(self, port: int, token: str) -> None:
        self.port, self.connection = port, Connection(f"https://127.0.0.1:{port}", token)

    def call(self, method: str, path: str, body: JSON = None, media_type: str = "application/json", accept: str = "application/json") -> Response:
        data = body if body is None or isinstance(body, bytes) else canonical(body)
        try:
            response = self.connection.call(method, path, data, {"Content-Type": media_type, "Accept": accept})
        except http.client.RemoteDisconnected:
            # kube-apiserver closes the connection if a handler panics.
            self.connection.close()
            return Response(500, {"message": PANIC}, [])
        content = {"message": response.content} if isinstance(response.content, str) else response.content
        return Response(response.status, content, sorted(response.warnings))


def differing_leaves(left: JSON, right: JSON, path: str = "") -> Iterator[tuple[str, JSON, JSON]]:
    if isinstance(left, dict) and isinstance(right, dict):
        for name in sorted(left | right):
            yield from differing_leaves(left.get(name, ABSENT), right.get(name, ABSENT), f"{path}.{name}")
    elif isinstance(left, list) and isinstance(right, list) and len(left) == len(right):
        for pair in zip(left, right):
            yield from differing_leaves(*pair, path + "[]")
    elif left != right or isinstance(left, bool) != isinstance(right, bool):
        yield path, left, right


class Aliases:
    """Translates between the UIDs, addresses and names that kube-apiserver has allocated and those of the member."""

    def __init__(self) -> None:
        self.pairs: dict[str, str] = {}
        self.times: dict[str, str] = {}

    def learn(self, reference: JSON, member: JSON, requested: str) -> None:
        """`requested` is the text of all requests so far. A value that a client chose has no alias."""
        self.times = {}
        for path, *values in differing_leaves(reference, member):
            # The servers may have handled a request in different seconds. An update must send each its own timestamps.
            if all(TIMESTAMP.fullmatch(json.dumps(value)) for value in values):
                theirs, ours = (f'"{path.rpartition(".")[2]}": "{value}"' for value in values)
                self.times[theirs] = ours
            texts = [value if isinstance(value, str) else f'Port": {value}' for value in values]
            # One server may pick the NodePort that the other has picked for another port.
            is_new = not any(text in requested for text in texts) and texts[0] not in self.pairs and texts[1] not in self.pairs.values()
            if ALLOCATED.fullmatch(path) and is_new and all(isinstance(value, (str, int)) and value not in (ABSENT, "None") for value in values):
                self.pairs[texts[0]] = texts[1]

    def translated(self, value: JSON, *, to_member: bool) -> JSON:
        pairs = self.pairs | self.times if to_member else {member: reference for reference, member in self.pairs.items()}
        if not pairs:
            return value
        pattern = "(" + "|".join(map(re.escape, pairs)) + r")(?!\d)"
        return json.loads(re.sub(pattern, lambda match: pairs[match[0]], json.dumps(value)))


def comparable(stored: JSON) -> JSON:
    """Removes what depends on the time or the store. Entries of `managedFields` are keyed, because they are sorted by time."""

    def masked(match: re.Match[str]) -> str:
        seconds = datetime.datetime.fromisoformat(match[1]).replace(tzinfo=datetime.UTC).timestamp()
        return '"<now>"' if abs(seconds - time.time()) < 86_400 else match[0]

    result = json.loads(TIMESTAMP.sub(masked, json.dumps(stored)))
    result["metadata"].pop("resourceVersion", None)
    entries = result["metadata"].pop("managedFields", [])
    if result["kind"] in CONTROLLED_KINDS:
        result.pop("status", None)
        entries = [entry for entry in entries if entry.get("subresource") != "status"]
    key = ("manager", "operation", "subresource", "apiVersion")
    return result | {"managedFields": {"(" + " ".join(entry.get(name, "") for name in key) + ")": entry.get("fieldsV1") for entry in entries}}


def generalized(path: str) -> str:
    """Removes indexes, keys and the location of a pod's template from a field path."""
    path = re.sub(r"\[[^\]]*\]", "[]", re.sub(r'k:\{.*?\}|v:".*?"', "[]", path)).replace("f:", "")
    path = re.sub(r"\(\S+ (\w+ \w*) \S*\)", r"(\1)", path)
    return re.sub(r"(spec\.)?(jobTemplate\.spec\.)?template\.spec\.", "POD.", path.lstrip("."))


def compare_responses(reference: Response, member: Response, is_strict: bool) -> Difference | None:
    """`is_strict` also compares warnings, and the ends of messages, which follow the values in Go's notation."""

    def causes(response: Response) -> set[tuple[str, ...]]:
        return {
            (cause.get("field", ""), cause.get("reason", "").removeprefix("FieldValue"), cause.get("message", "").rpartition(": ")[2] if is_strict else "")
            for cause in response.causes
        }

    def text(response: Response) -> str:
        return f"{response.status} {response.body.get('message', '') if response.status >= 400 else ''}"

    missing, extra = sorted(causes(reference) - causes(member)), sorted(causes(member) - causes(reference))
    statuses = "" if reference.status == member.status else f"status {reference.status}/{member.status} "
    if missing or extra:
        field, reason, _ = (missing or extra)[0]
        return Difference(f"{statuses}{'missing' if missing else 'extra'} cause {generalized(field)} {reason}", text(reference), text(member))
    if statuses:
        words = re.sub(r'"[^"]*"|\d+', "", text(max(reference, member, key=lambda response: response.status)))
        return Difference(statuses + words.strip()[:50], text(reference), text(member))
    if is_strict and reference.warnings != member.warnings:
        first = min(set(reference.warnings) ^ set(member.warnings), default="")
        return Difference(f"warning {generalized(first)[7:70]}", reference.warnings, member.warnings)
    return None


def compare_objects(reference: JSON, member: JSON) -> Difference | None:
    if reference is None or member is None:
        return None if reference is member else Difference("existence", reference is not None, member is not None)
    leaves = sorted(differing_leaves(comparable(reference), comparable(member)), key=lambda leaf: leaf[0].startswith(".managedFields"))
    return Difference(f"stored {generalized(leaves[0][0])}", leaves[0][1], leaves[0][2]) if leaves else None
