"""Webhooks that allow everything. Those whose names start with `mutate` add a label to new objects, and `convert` changes versions."""

import base64
import json
from pathlib import Path

from review_webhook import ReviewWebhook

from object_bench.samples import GROUP, Object


class Webhooks(ReviewWebhook):
    def __init__(self, folder: Path) -> None:
        self.called: set[str] = set()
        super().__init__(folder, self.respond)

    def respond(self, name: str, request: Object) -> Object:
        self.called.add(name)
        if name == "convert":
            objects = [item | {"apiVersion": request["desiredAPIVersion"]} for item in request["objects"]]
            return {"result": {"status": "Success"}, "convertedObjects": objects}
        if name.startswith("mutate") and request["operation"] == "CREATE":
            patch = json.dumps([{"op": "add", "path": f"/metadata/labels/{name}", "value": "done"}])
            return {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}
        return {"allowed": True}

    def entry(self, name: str) -> Object:
        """Returns a webhook of a configuration, without its rules."""
        return {
            "name": f"{name}.{GROUP}", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
            "clientConfig": self.client_config(name)}
