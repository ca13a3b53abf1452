"""A client that writes over a new connection each time, and never retries."""

import http.client
import json
import ssl
import threading
from pathlib import Path

from processes import note


class Load(threading.Thread):
    """Posts `body` for the duration of a `with` block, and fails at its end if a request did."""

    def __init__(self, address: str, path: str, body: object, ca: Path, certificate: Path, key: Path) -> None:
        super().__init__()
        self.address, self.path, self.body = address, path, json.dumps(body)
        self.tls = ssl.create_default_context(cafile=ca)
        self.tls.load_cert_chain(certificate, key)
        self.stopping = threading.Event()
        self.successes = 0
        self.failures: list[str] = []

    def run(self) -> None:
        while not self.stopping.wait(0.03):
            connection = http.client.HTTPSConnection(self.address, context=self.tls, timeout=60)
            try:
                connection.request("POST", self.path, self.body, {"Content-Type": "application/json"})
                response = connection.getresponse()
                text = response.read()
                if response.status >= 300:
                    raise http.client.HTTPException(response.status, text)
                self.successes += 1
            except (OSError, http.client.HTTPException) as error:
                self.failures.append(repr(error))
            finally:
                connection.close()

    def __enter__(self) -> None:
        self.start()

    def __exit__(self, error_type: object, *_: object) -> None:
        self.stopping.set()
        self.join()
        summary = f"{self.address}: {self.successes} writes, {len(self.failures)} failures {self.failures[:5]}"
        note(summary)
        if error_type is None:
            assert self.successes and not self.failures, summary
