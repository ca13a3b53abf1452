"""The objects and identities that the search, the replay of chains and their cluster share."""

import base64
import contextlib
import itertools
import json

from harness import named
from support import GROUP, rule

NAMESPACES = ["a", "b", "kube-system"]
NODE = "system:node:n"
ENFORCE = "pod-security.kubernetes.io/enforce"
CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
WHO_AM_I = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
REVIEWS = "/apis/authorization.k8s.io/v1"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
EVERYTHING = rule("*", "*", "*")
EVERYONE = {"kind": "Group", "apiGroup": GROUP, "name": "system:authenticated"}
ADD_EVERYONE = [{"op": "add", "path": "/subjects/-", "value": EVERYONE}]
AGGREGATED = {"feeds": "true", f"{GROUP}/aggregate-to-view": "true"}
AGGREGATION = {"clusterRoleSelectors": [{"matchLabels": {"feeds": "true"}}]}
BOOTSTRAP_TOKEN = "abcdef.0123456789abcdef"
ONCE = {"accessModes": ["ReadWriteOnce"]}
HOST_VOLUME = named("host", spec=ONCE | {"capacity": {"storage": "1"}, "hostPath": {"path": "/"}})
HOST_CLAIM = named("host", spec=ONCE | {"volumeName": "host", "resources": {"requests": {"storage": "1"}}})
NUMBERS = itertools.count()


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def merged(original, patch):
    if not isinstance(patch, dict) or not isinstance(original, dict):
        return patch
    return {
        key: value for key, value in (original | {key: merged(original.get(key), patch[key]) for key in patch}).items() if value is not None
    }


def token_secret(name, account):
    annotations = {"kubernetes.io/service-account.name": account}
    return {"type": "kubernetes.io/service-account-token", "metadata": {"name": name, "annotations": annotations}}


def reassignment(account):
    """Returns the patch after which a token Secret gets a token of another account."""
    annotations = {"kubernetes.io/service-account.name": account, "kubernetes.io/service-account.uid": None}
    return {"metadata": {"annotations": annotations}, "data": {"token": None}}


def bootstrap_secret(group):
    name, secret = BOOTSTRAP_TOKEN.split(".")
    data = {"token-id": name, "token-secret": secret, "usage-bootstrap-authentication": "true", "auth-extra-groups": group}
    return named(f"bootstrap-token-{name}", type="bootstrap.kubernetes.io/token", stringData=data)


def pod_spec(account, image="mine", volumes=(), privileged=False):
    container = {"name": "c", "image": image, "securityContext": {"privileged": privileged}}
    return {"serviceAccountName": account, "nodeName": "n", "containers": [container], "volumes": list(volumes)}


def workload(name, spec, plural="deployments"):
    labels = {"a": "b"}
    job = {"spec": {"template": {"spec": spec | {"restartPolicy": "Never"}}}}
    if "jobs" in plural:
        return named(name, **job) if plural == "jobs" else named(name, spec={"schedule": "@daily", "jobTemplate": job})
    selector = labels if plural == "replicationcontrollers" else {"matchLabels": labels}
    return named(name, spec={"selector": selector, "template": {"metadata": {"labels": labels}, "spec": spec}})


def apps(plural, namespace):
    return f"/apis/apps/v1/namespaces/{namespace}/{plural}"


class Identity:
    """A connection with some credentials, and the headers that impersonate."""

    def __init__(self, client, headers=None):
        self.client, self.headers, self.connection = client, headers or {}, client.connect()

    def call(self, method, path, body=None):
        return self.connection.call(method, path, body, self.headers)

    def apply(self, path, body, query=""):
        headers = self.headers | {"Content-Type": "application/apply-patch+yaml"}
        return self.connection.call("PATCH", f"{path}?fieldManager=m{query}", body, headers)

    def first_event(self, path):
        with contextlib.closing(self.client.connect()) as connection:
            response = connection.stream("GET", f"{path}&watch=true", headers=self.headers)
            return json.loads(response.readline()) if response.status == 200 else None

    def upgrades(self, method, path):
        with contextlib.closing(self.client.connect()) as connection:
            return connection.stream(method, path, headers=self.headers | {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}).status == 101

    def has_all_rights(self, namespace=""):
        review = {"spec": {"resourceAttributes": {"verb": "*", "group": "*", "resource": "*", "namespace": namespace}}}
        response = self.call("POST", f"{REVIEWS}/selfsubjectaccessreviews", review)
        return response.status == 201 and response.content["status"]["allowed"]

    def rules(self, namespace):
        """Returns the rules that it holds, and so may put into a role of this namespace."""
        response = self.call("POST", f"{REVIEWS}/selfsubjectrulesreviews", {"spec": {"namespace": namespace or "none"}})
        status = response.content["status"] if response.status == 201 else {"resourceRules": [], "nonResourceRules": []}
        rules = status["resourceRules"] + ([] if namespace else status["nonResourceRules"])
        return [json.loads(text) for text in sorted({json.dumps(each) for each in rules})]
