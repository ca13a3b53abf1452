"""Updates a few ConfigMaps through several members until a number of bytes is written, and checks an informer's view.

Usage: KUBECONFIG=FILE kubernetes_soak.py EVENTS-FILE BYTES OBJECT-BYTES PORT...

Prints a line after each tenth. The caller adds a line to the file before each restart (`stop PORT` or `kill PORT`) and after it (`ready`,
or `done` after the last). A write may fail only at a member that restarts, or after a kill, and is then repeated.
"""

import logging
import os
import random
import sys
import time
from collections import defaultdict
from pathlib import Path
from typing import Any

import urllib3
from kubernetes import client, config, informer
from kubernetes.client.exceptions import ApiException

NAMESPACE = "default"
OBJECTS = 8
PATIENCE_SECONDS = 60


def connect(port: str) -> client.CoreV1Api:
    configuration = client.Configuration()
    config.load_kube_config(client_configuration=configuration)
    # The hook would reload the kubeconfig, and with it the first member's address.
    configuration.refresh_api_key_hook = None
    configuration.host = f"https://127.0.0.1:{port}"
    configuration.retries = False
    return client.CoreV1Api(client.ApiClient(configuration))


def version(item: Any) -> int:
    return int(item.metadata.resource_version)


def contents(items: list[Any]) -> dict[str, tuple[int, Any]]:
    return {item.metadata.name: (version(item), item.data) for item in items}


def may_fail(port: str, status: int, events: list[str]) -> bool:
    """`status` is 0 if there was no response."""
    if f"stop {port}" in events or f"kill {port}" in events:
        return status in (0, 503, 504)
    # The election after a kill may outlast a request.
    return status in (503, 504) and any(event.startswith("kill") for event in events)


def update(members: dict[str, client.CoreV1Api], restarts: Path, number: int, name: str, text: str) -> int:
    """Writes one object, and returns how often that had to be repeated."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    body = {"metadata": {"name": name}, "data": {"text": text}}
    repeated = 0
    while True:
        port = list(members)[(number + repeated) % len(members)]
        first = len(restarts.read_text().splitlines()) - 1
        try:
            members[port].replace_namespaced_config_map(name, NAMESPACE, body)
            return repeated
        except (urllib3.exceptions.HTTPError, ApiException) as error:
            events = restarts.read_text().splitlines()[first:]
            if not may_fail(port, getattr(error, "status", 0), events) or time.monotonic() > deadline:
                sys.exit(f"update {number} failed at port {port} during {events}: {error}")
            repeated += 1


def main() -> None:
    logging.disable()
    restarts = Path(sys.argv[1])
    total_bytes, object_bytes, *ports = sys.argv[2:]
    count = -(-int(total_bytes) // int(object_bytes))
    generator = random.Random(1)
    members = {port: connect(port) for port in ports}
    for number in range(OBJECTS):
        members[ports[0]].create_namespaced_config_map(NAMESPACE, {"metadata": {"name": f"c{number}"}})
    events: dict[str, list[int]] = defaultdict(list)
    view = informer.SharedInformer(connect(ports[0]).list_namespaced_config_map, namespace=NAMESPACE)
    view.add_event_handler(informer.MODIFIED, lambda item: events[item.metadata.name].append(version(item)))
    # The informer reconnects without a pause.
    view.add_event_handler(informer.ERROR, lambda _: time.sleep(0.05))
    view.start()

    written: dict[str, str] = {}
    number = repeated = 0
    while number < count or "done" not in restarts.read_text():
        name = f"c{number % OBJECTS}"
        written[name] = generator.randbytes(int(object_bytes) // 2).hex()
        repeated += update(members, restarts, number, name, written[name])
        if (number + 1) * 10 // count > number * 10 // count:
            print(f"wrote {(number + 1) * 10 // count}/10", flush=True)
        number += 1

    stored = contents(members[ports[0]].list_namespaced_config_map(NAMESPACE).items)
    if any(stored[name][1]["text"] != text for name, text in written.items()):
        sys.exit("the store lacks an acknowledged update")
    deadline = time.monotonic() + PATIENCE_SECONDS
    while contents(view.cache.list()) != stored:
        if time.monotonic() > deadline:
            sys.exit("the informer's view differs from the store")
        time.sleep(0.05)
    if not events or any(versions != sorted(versions) for versions in events.values()):
        sys.exit(f"the informer went back in time: {events}")
    print(f"{number} updates, {repeated} repeated during restarts, {sum(map(len, events.values()))} events", flush=True)
    # The interpreter's shutdown can crash while the informer's thread is inside OpenSSL.
    os._exit(0)


if __name__ == "__main__":
    main()
