"""Updates a few ConfigMaps through several members until a number of bytes is written, and checks an informer's view.

Usage: KUBECONFIG=FILE kubernetes_soak.py BYTES OBJECT-BYTES PORT...

Prints a line after each tenth. A write may fail only because its member or the leader is restarting, and is then repeated.
"""

import logging
import os
import random
import sys
import time
from collections import defaultdict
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
    configuration.host = f"https://127.0.0.1:{port}"
    configuration.retries = False
    return client.CoreV1Api(client.ApiClient(configuration))


def version(item: Any) -> int:
    return int(item.metadata.resource_version)


def contents(items: list[Any]) -> dict[str, tuple[int, Any]]:
    return {item.metadata.name: (version(item), item.data) for item in items}


def update(members: list[client.CoreV1Api], number: int, name: str, text: str) -> int:
    """Writes one object, and returns how often that had to be repeated."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    body = {"metadata": {"name": name}, "data": {"text": text}}
    repeated = 0
    while True:
        try:
            members[(number + repeated) % len(members)].replace_namespaced_config_map(name, NAMESPACE, body)
            return repeated
        except (urllib3.exceptions.HTTPError, ApiException) as error:
            # The member may be stopping or starting, and the election after a kill may outlast a request.
            is_refusal = isinstance(error, ApiException) and error.status not in (0, 503, 504)
            if is_refusal or time.monotonic() > deadline:
                sys.exit(f"update {number} was refused: {error}")
            repeated += 1


def main() -> None:
    logging.disable()
    total_bytes, object_bytes, *ports = sys.argv[1:]
    count = -(-int(total_bytes) // int(object_bytes))
    generator = random.Random(1)
    members = [connect(port) for port in ports]
    for number in range(OBJECTS):
        members[0].create_namespaced_config_map(NAMESPACE, {"metadata": {"name": f"c{number}"}})
    events: dict[str, list[int]] = defaultdict(list)
    view = informer.SharedInformer(connect(ports[0]).list_namespaced_config_map, namespace=NAMESPACE)
    view.add_event_handler(informer.MODIFIED, lambda item: events[item.metadata.name].append(version(item)))
    # The informer reconnects without a pause.
    view.add_event_handler(informer.ERROR, lambda _: time.sleep(0.05))
    view.start()

    written: dict[str, str] = {}
    repeated = 0
    for number in range(count):
        name = f"c{number % OBJECTS}"
        written[name] = generator.randbytes(int(object_bytes) // 2).hex()
        repeated += update(members, number, name, written[name])
        if (number + 1) * 10 // count > number * 10 // count:
            print(f"wrote {(number + 1) * 10 // count}/10", flush=True)

    stored = contents(members[0].list_namespaced_config_map(NAMESPACE).items)
    if any(stored[name][1]["text"] != text for name, text in written.items()):
        sys.exit("the store lacks an acknowledged update")
    deadline = time.monotonic() + PATIENCE_SECONDS
    while contents(view.cache.list()) != stored:
        if time.monotonic() > deadline:
            sys.exit("the informer's view differs from the store")
        time.sleep(0.05)
    if not events or any(versions != sorted(versions) for versions in events.values()):
        sys.exit(f"the informer went back in time: {events}")
    print(f"{count} updates, {repeated} repeated during restarts, {sum(map(len, events.values()))} events", flush=True)
    # The interpreter's shutdown can crash while the informer's thread is inside OpenSSL.
    os._exit(0)


if __name__ == "__main__":
    main()
