"""The loads of scripts/bench/check-instructions, which counts the server's instructions between two lines of output."""

import sys
from collections.abc import Callable

from object_bench import loads, samples
from object_bench.client import JSON, PROTOBUF
from object_bench.server import MERGE, METADATA, TABLE, Server

OBJECTS = 20


def serve(server: Server) -> None:
    """For each line with a kind and a count: prepares, prints a line, reads one, sends the requests, and prints a line."""
    path = server.define(samples.DELIVERIES)
    for number in range(OBJECTS):
        loads.applier(path, samples.delivery)(server.api, number)
        loads.status_patcher(path, samples.delivery_status, MERGE, JSON)(server.api, number)

    def creation() -> Callable[..., object]:
        namespace = server.namespace()
        pods, body = server.pods(namespace)
        for resource, content in server.hooks(namespace, mutating=4, validating=0).items():
            server.api.call("POST", f"/apis/admissionregistration.k8s.io/v1/{resource}", {"metadata": {"name": namespace}} | content)
        return lambda client, number: client.call("POST", pods, body(number), PROTOBUF, PROTOBUF)

    preparations: dict[str, Callable[[], Callable[..., object]]] = {
        "metadata": lambda: loads.getter(path, METADATA), "table": lambda: loads.getter(path, TABLE), "webhooks": creation,
        "watch": lambda: loads.watched(server, path, server.updater(path, JSON, "/status"), JSON, ["team%3Dcheckout"] * 20)}
    while words := sys.stdin.readline().split():
        request = preparations[words[0]]()
        request(server.api, 0)
        if words[0] == "webhooks" and len(server.webhooks.called) != 4:
            sys.exit("the webhooks were not called")
        print("prepared", flush=True)
        sys.stdin.readline()
        for number in range(1, int(words[1]) + 1):
            request(server.api, number if words[0] == "webhooks" else number % OBJECTS)
        print("done", flush=True)
