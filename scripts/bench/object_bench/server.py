"""A server under load: what the loads set up in it, and how a row is measured."""

import itertools
import re
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from harness import CRDS, RBAC, named, until

from object_bench import samples
from object_bench.client import JSON, PROTOBUF, Client
from object_bench.samples import GROUP, Object, name
from object_bench.webhooks import Webhooks

APPLY, MERGE, STRATEGIC = "application/apply-patch+yaml", "application/merge-patch+json", "application/strategic-merge-patch+json"
JSON_PATCH = "application/json-patch+json"
TABLE = f"{JSON};as=Table;v=v1;g=meta.k8s.io"
METADATA = ",".join(f"{form};as=PartialObjectMetadataList;g=meta.k8s.io;v=v1" for form in (PROTOBUF, JSON))
POD_RULES = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["pods"]}]
WORKERS, ROW_SECONDS, ROW_CPU_SECONDS, ROW_REQUESTS = 4, 1.5, 1.0, 4_000

Request = Callable[[Client, int], object]


def fields(message: bytes) -> Iterator[tuple[int, bytes, bytes]]:
    """Yields the number, the payload and the encoding of each field of a protobuf message."""
    def varint(offset: int) -> tuple[int, int]:
        end = next(index for index in itertools.count(offset) if message[index] < 128) + 1
        return sum((byte & 127) << 7 * index for index, byte in enumerate(message[offset:end])), end

    start = 0
    while start < len(message):
        tag, offset = varint(start)
        length, offset = varint(offset)
        end = offset + (length if tag & 7 == 2 else 0)
        yield tag >> 3, message[offset:end], message[start:end]
        start = end


def field(number: int, payload: bytes) -> bytes:
    digits = [len(payload) >> shift & 127 for shift in range(0, max(1, len(payload).bit_length()), 7)]
    return bytes([number << 3 | 2, *(digit | 128 for digit in digits[:-1]), digits[-1]]) + payload


def as_request(response: bytes) -> bytes:
    """Removes the status, and the metadata that the server sets, from an object in protobuf."""
    kind, content, *_ = fields(response[4:])
    metadata, spec, *_ = fields(content[1])
    own = b"".join(encoded for number, _, encoded in fields(metadata[1]) if number not in (5, 6, 7, 8, 17))
    return response[:4] + kind[2] + field(2, field(1, own) + spec[2])


class Server:
    def __init__(self, api: Client, pids: list[int], folder: Path, objects: int = 200) -> None:
        self.api, self.pids, self.objects = api, pids, objects
        self.webhooks, self.serial = Webhooks(folder), itertools.count(1)
        # The CPU time of each row, in µs.
        self.rows: dict[str, float] = {}

    def cpu(self) -> float:
        # The ID of a process's CPU clock, as clock_getcpuclockid computes it.
        return sum(time.clock_gettime(~pid << 3 | 2) for pid in self.pids)

    def mebibytes(self) -> float:
        return sum(int(re.findall(r"VmRSS:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) for pid in self.pids) / 1024

    def row(self, title: str, request: Request, count: int = 0, each: int = 1, workers: int = WORKERS, api: Client | None = None) -> None:
        """Measures a request. Without a count, it repeats until a bound is reached. One worker gets all equal numbers modulo `workers`."""
        clients = [(api or self.api).another() for _ in range(workers)]
        for client in clients:
            client.call("GET", "/version")
        cpu, deadline = self.cpu(), time.monotonic() + ROW_SECONDS

        def work(worker: int) -> int:
            numbers = range(worker, count or ROW_REQUESTS, workers)
            for done, number in enumerate(numbers, 1):
                request(clients[worker], number)
                if not count and (time.monotonic() > deadline or self.cpu() - cpu > ROW_CPU_SECONDS):
                    return done
            return len(numbers)

        with ThreadPoolExecutor(workers) as pool:
            done = sum(pool.map(work, range(workers)))
        if title:
            self.rows[title] = (self.cpu() - cpu) / done / each * 1e6
        for client in clients:
            client.socket.close()

    def version(self, path: str) -> str:
        return str(self.api.json("GET", path)["metadata"]["resourceVersion"])

    def writes(
        self, title: str, path: str, request: Request, changes: bool = True, workers: int = WORKERS, api: Client | None = None,
    ) -> None:
        """Measures writes to the objects in turn, and checks their effect."""
        before = self.version(f"{path}/{name(0)}")
        self.row(title, lambda client, number: request(client, number % self.objects), workers=workers, api=api)
        if (self.version(f"{path}/{name(0)}") != before) != changes:
            raise RuntimeError(f"{title}: the object {'did not change' if changes else 'changed'}")

    def namespace(self) -> str:
        namespace = f"bench-{next(self.serial)}"
        self.api.call("POST", "/api/v1/namespaces", named(namespace))
        self.api.attempt("POST", f"/api/v1/namespaces/{namespace}/serviceaccounts", named("default"))
        return namespace

    def define(self, crd: Object) -> str:
        """Creates a CRD, and returns the path of its objects in a new namespace."""
        self.api.attempt("POST", CRDS, crd)
        path = f"/apis/{GROUP}/v1/namespaces/{self.namespace()}/{crd['spec']['names']['plural']}"
        until(lambda: self.api.succeeds("GET", path), "the CRD")
        return path

    def updater(self, path: str, kind: str, suffix: str = "") -> Request:
        """Returns a request that sends an object back with its last mark changed, as a controller's Update does."""
        bodies = [self.api.call("GET", f"{path}/{name(number)}", accept=kind, zipped=False) for number in range(self.objects)]

        def update(client: Client, number: int) -> None:
            head, _, tail = bodies[number].rpartition(b"mark-")
            body = head + samples.mark(next(self.serial)).encode() + tail[9:]
            bodies[number] = client.call("PUT", f"{path}/{name(number)}{suffix}", body, kind, kind, zipped=False)

        return update

    def pods(self, namespace: str) -> tuple[str, Callable[[int], bytes]]:
        """Returns the path of pods, and a function that makes one in protobuf from the server's own encoding."""
        owner: Object = samples.deployment(0) | {"kind": "ReplicaSet"}
        owner["spec"]["replicas"] = 0
        uid = self.api.json("POST", f"/apis/apps/v1/namespaces/{namespace}/replicasets", owner)["metadata"]["uid"]
        path = f"/api/v1/namespaces/{namespace}/pods"
        until(lambda: self.api.succeeds("POST", f"{path}?dryRun=All", samples.pod(uid)), "the ServiceAccount")
        first = as_request(self.api.call("POST", f"{path}?dryRun=All", samples.pod(uid), accept=PROTOBUF))

        def body(number: int) -> bytes:
            renamed = first.replace(name(0).encode(), name(number).encode(), 1)
            return renamed.replace(samples.checksum(0).encode(), samples.checksum(number).encode())

        return path, body

    def operator(self, namespace: str) -> Client:
        """Returns the client of a service account whose Role covers pods."""
        rules = [{"apiGroups": [""], "resources": ["pods", "pods/status"], "verbs": ["*"]}]
        self.api.call("POST", f"{RBAC}/namespaces/{namespace}/roles", named("operator", rules=rules))
        binding = named("operator", roleRef={"kind": "Role", "name": "operator"}, subjects=[{"kind": "ServiceAccount", "name": "default"}])
        self.api.call("POST", f"{RBAC}/namespaces/{namespace}/rolebindings", binding)
        token = self.api.json("POST", f"/api/v1/namespaces/{namespace}/serviceaccounts/default/token", {"spec": {}})
        return self.api.another(token["status"]["token"])

    @contextmanager
    def admission(self, namespace: str, configurations: dict[str, Object]) -> Iterator[None]:
        """Keeps admission objects, by their resource, for the duration of a block."""
        paths = {f"/apis/admissionregistration.k8s.io/v1/{resource}": content for resource, content in configurations.items()}
        for path, content in paths.items():
            self.api.call("POST", path, named(namespace) | content)
        yield
        for path in paths:
            self.api.call("DELETE", f"{path}/{namespace}")

    def hooks(self, namespace: str, mutating: int, validating: int) -> dict[str, Object]:
        """Returns webhook configurations for the pods of a namespace."""
        counts = {"mutatingwebhookconfigurations": ("mutate", mutating), "validatingwebhookconfigurations": ("check", validating)}
        return {
            resource: {"webhooks": [self.webhooks.entry(f"{prefix}{n}") | scope(namespace) | {"rules": POD_RULES} for n in range(count)]}
            for resource, (prefix, count) in counts.items() if count}


def scope(namespace: str) -> Object:
    return {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}}}
