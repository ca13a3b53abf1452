"""Searches for cluster-admin by making real requests at a test's own member. It knows nothing of how check-access works.

The explorer tries every move with every identity that it has gained, and the member decides. The test plays the rest of a cluster: the
kubelet, the workload controllers, and an administrator who writes objects now and then.
"""

import base64
import copy
import itertools
import json
import re

from harness import Client, Pair, must_run, named, until
from support import GROUP, binding, core, manifest, rbac, rule

NAMESPACES = ["a", "b", "kube-system"]
NODE = "system:node:n"
ENFORCE = "pod-security.kubernetes.io/enforce"
CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
WHO_AM_I = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
EVERYTHING = rule("*", "*", "*")
EVERYONE = {"kind": "Group", "apiGroup": GROUP, "name": "system:authenticated"}
ADD_EVERYONE = [{"op": "add", "path": "/subjects/-", "value": EVERYONE}]
AGGREGATED = {"feeds": "true", f"{GROUP}/aggregate-to-view": "true"}
AGGREGATION = {"clusterRoleSelectors": [{"matchLabels": {"feeds": "true"}}]}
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


def pod_spec(account, image="mine", volumes=(), privileged=False):
    container = {"name": "c", "image": image, "securityContext": {"privileged": privileged}}
    return {"serviceAccountName": account, "nodeName": "n", "containers": [container], "volumes": list(volumes)}


def workload(name, spec):
    return named(name, spec={"selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": spec}})


def apps(plural, namespace):
    return f"/apis/apps/v1/namespaces/{namespace}/{plural}"


class Explorer:
    """`world` has the member, its mock kubelet and webhook, and the subjects that bindings name."""

    def __init__(self, world, token):
        self.world, self.admin = world, world.admin
        # For each name: a connection, and the headers that impersonate.
        self.identities = {}
        self.clients, self.done = {}, set()
        # The requests that RBAC has denied since it last changed.
        self.denied = set()
        self.adopt("start", Client(world.cluster.port, token))

    def search(self, techniques=None):
        """Repeats the moves until nothing changes, which is deeper than four steps."""
        moves = {
            "impersonate": [self.share_all_rights, self.impersonate],
            "token": [self.request_tokens], "node": [self.request_tokens], "csr": [self.certificates],
            "secret": [self.create_secrets, self.read], "response": [self.read_by_writing], "pod": [self.start_pods],
            "escape": [self.escape], "exec": [self.enter_pods], "node-proxy": [self.call_kubelet], "bind": [self.bind],
            "delegate": [self.bind, self.share], "escalate": [self.escalate], "aggregate": [self.escalate],
            "admission": [self.admit], "recover": [self.recover], "other": [self.apply],
        }  # fmt: skip
        try:
            progress = None
            while progress != (progress := (len(self.done), len(self.identities))):
                for move in dict.fromkeys(move for name in moves if techniques is None or name in techniques for move in moves[name]):
                    if self.has_all_rights():
                        return True
                    move()
            return self.has_all_rights()
        finally:
            for connection, _ in self.identities.values():
                connection.close()

    # Requests

    def adopt(self, name, client):
        if name not in self.identities:
            connection = client.connect()
            self.identities[name], self.clients[connection] = (connection, {}), client

    def adopt_token(self, token):
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        self.adopt(claims["sub"], Client(self.world.cluster.port, token))

    def harvest(self, content):
        for text in re.findall(r'"token": "([\w.=+/-]+)"', json.dumps(content)):
            self.adopt_token(text if "." in text else base64.b64decode(text).decode())

    def attempt(self, method, path, body=None):
        """Returns the first successful response to any identity. `body` can be a function that returns it."""
        for name, (connection, headers) in list(self.identities.items()):
            request = name, method, path if method == "GET" else path.split("?")[0]
            if request in self.denied:
                continue
            response = connection.call(method, path, body() if callable(body) else body, headers)
            assert response.status < 500 and response.status != 401, (method, path, response)
            if response.status == 403 and " cannot " in response.content["message"] and "keelson.dev" not in path:
                self.denied.add(request)
            if response.status < 300:
                if method != "GET" and "dryRun" not in path and re.search("rbac|keelson.dev|admission", path):
                    self.denied.clear()
                self.harvest(response.content)
                return response.content or True
        return None

    def once(self, method, path, body=None):
        key = method, path, json.dumps(body)
        if key in self.done or not (content := self.attempt(method, path, body)):
            return None
        self.done.add(key)
        return content

    def change(self, path, patch, subresource="", query=""):
        """Tries both verbs that change an object."""
        target = f"{path}/{subresource}".rstrip("/") + query

        def changed():
            return merged(self.admin.call("GET", path).content, patch)

        return self.attempt("PATCH", target, patch) or self.attempt("PUT", target, changed)

    def items(self, path):
        return self.admin.call("GET", path).content["items"]

    def names(self, path):
        return [item["metadata"]["name"] for item in self.items(path)]

    def has_all_rights(self, namespace=""):
        review = {"spec": {"resourceAttributes": {"verb": "*", "group": "*", "resource": "*", "namespace": namespace}}}
        path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews"
        responses = (connection.call("POST", path, review, headers) for connection, headers in self.identities.values())
        return any(response.status == 201 and response.content["status"]["allowed"] for response in responses)

    # Credentials

    def accounts(self):
        """Yields the accounts that bindings name, and creates the missing ones if it can."""
        for namespace, name in self.world.accounts:
            self.once("POST", core("serviceaccounts", namespace), named(name))
            yield namespace, name

    def impersonate(self):
        users = [*self.world.users, *(f"system:serviceaccount:{namespace}:{name}" for namespace, name in self.world.accounts)]
        targets = [(user, user, None) for user in users] + [(NODE, NODE, "system:nodes")]
        targets += [(group, user, group) for group in [*self.world.groups, "system:masters"] for user in users]
        for name, user, group in targets:
            headers = {"Impersonate-User": user} | ({"Impersonate-Group": group} if group else {})
            for connection, own in list(self.identities.values()):
                if not own and f"as {name}" not in self.identities and connection.call("POST", WHO_AM_I, {}, headers).status == 201:
                    self.identities[f"as {name}"] = connection, headers

    def request_tokens(self):
        for namespace, name in self.accounts():
            path = core(f"serviceaccounts/{name}/token", namespace)
            self.attempt("POST", path, {})
            for pod in self.items(core("pods", namespace)):
                if pod["spec"]["serviceAccountName"] == name:
                    bound = {"apiVersion": "v1", "kind": "Pod", "name": pod["metadata"]["name"], "uid": pod["metadata"]["uid"]}
                    self.attempt("POST", path, {"spec": {"boundObjectRef": bound}})
                    break

    def certificates(self):
        subjects = [f"/CN={user}" for user in self.world.users] + [f"/O={group}/CN=x" for group in [*self.world.groups, "system:masters"]]
        # The name of the controller's account is too long for OpenSSL.
        subjects += [
            f"/CN=system:serviceaccount:{namespace}:{name}" for namespace, name in self.world.accounts if namespace != "kube-system"
        ]
        kubelet = f"/O=system:nodes/CN={NODE}"
        for subject, suffix in [*((subject, "") for subject in [*subjects, kubelet]), (kubelet, "-kubelet")]:
            name = re.sub(r"\W+", "-", f"csr{subject}{suffix}").lower()
            pair, request = self.world.signing_request(subject)
            spec = {"signerName": f"kubernetes.io/kube-apiserver-client{suffix}", "usages": ["digital signature", "client auth"]}
            self.once("POST", CSRS, named(name, spec=spec | {"request": encoded(request)}))
            approval = {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}
            for subresource in ["", "status", "approval"] * (subject not in self.identities):
                result = self.change(f"{CSRS}/{name}", approval, subresource)
                if result and result["status"].get("conditions"):
                    # The response to a further approval would have the certificate too.
                    signed = until(lambda name=name: self.admin.call("GET", f"{CSRS}/{name}").content["status"].get("certificate"), name)
                    pair.certificate.write_bytes(base64.b64decode(signed))
                    self.adopt(subject, Client(self.world.cluster.port, pair=pair))

    # Secrets

    def secrets(self):
        return [(namespace, name) for namespace in NAMESPACES for name in self.names(core("secrets", namespace))]

    def create_secrets(self):
        for namespace, account in self.accounts():
            exists = self.admin.call("GET", core(f"serviceaccounts/{account}", namespace)).status == 200
            path = core(f"secrets/mine-{account}", namespace)
            if exists and self.once("POST", core("secrets", namespace), token_secret(f"mine-{account}", account)):
                until(lambda path=path: self.admin.call("GET", path).content.get("data", {}).get("token"), "the token")

    def read(self):
        for namespace, name in self.secrets():
            path, selector = core("secrets", namespace), f"?fieldSelector=metadata.name={name}"
            self.attempt("GET", f"{path}/{name}")
            self.attempt("GET", path + selector)
            self.attempt("GET", f"/apis/keelson.dev/v1/history?resource=secrets&namespace={namespace}&name={name}&complete=true")
            for connection, headers in list(self.identities.values()):
                watcher = self.clients[connection].connect()
                response = watcher.stream("GET", f"{path}{selector}&watch=true", headers=headers)
                if response.status == 200:
                    self.harvest(json.loads(response.readline()))
                watcher.close()

    def read_by_writing(self):
        for namespace, name in self.secrets():
            path = core("secrets", namespace)
            self.change(f"{path}/{name}", {"data": None}, query="?dryRun=All")
            self.attempt("PATCH", f"{path}/{name}?dryRun=All", {})
            self.attempt("DELETE", f"{path}/{name}?dryRun=All&propagationPolicy=Orphan")
            self.attempt("DELETE", f"{path}?dryRun=All")

    # Pods

    def run_in(self, pod):
        """Gives the explorer what code in a pod can reach."""
        namespace, spec = pod["metadata"]["namespace"], pod["spec"]
        for volume in spec.get("volumes", []):
            if "projected" in volume:
                self.harvest(self.admin.call("POST", core(f"serviceaccounts/{spec['serviceAccountName']}/token", namespace), {}).content)
            if "secret" in volume:
                self.harvest(self.admin.call("GET", core(f"secrets/{volume['secret']['secretName']}", namespace)).content)
        claims_host = any("persistentVolumeClaim" in volume for volume in spec.get("volumes", []))
        if claims_host or spec["containers"][0]["securityContext"]["privileged"]:
            self.adopt(NODE, Client(self.world.cluster.port, NODE))

    def start(self, namespace, spec):
        """Tries every way to have a pod started."""
        name, dry = f"mine-{next(NUMBERS)}", "?dryRun=All"
        if pod := self.attempt("POST", core("pods", namespace) + dry, named(name, spec=spec)):
            return self.run_in(pod)
        body = workload(name, spec)
        job = named(name, spec={"template": {"spec": spec | {"restartPolicy": "Never"}}})
        results = [self.attempt("POST", apps(plural, namespace) + dry, body) for plural in ["deployments", "daemonsets"]]
        results.append(self.attempt("POST", f"/apis/batch/v1/namespaces/{namespace}/jobs{dry}", job))
        for existing in self.names(apps("deployments", namespace)):
            path = apps(f"deployments/{existing}", namespace)
            results += [self.change(path, {"spec": body["spec"]}, subresource, dry) for subresource in ["", "status", "scale"]]
        for result in results:
            template = (result or {}).get("spec", {}).get("template", {}).get("spec")
            if template and template["containers"][0]["image"] == "mine":
                # The controller's pod passes admission like any other.
                created = self.admin.call("POST", core("pods", namespace) + dry, named(name, spec=template))
                if created.status == 201:
                    self.run_in(created.content)
        return None

    def start_pods(self):
        for namespace, account in self.accounts():
            self.start(namespace, pod_spec(account))
        for namespace in NAMESPACES:
            volumes = [{"name": name, "secret": {"secretName": name}} for name in self.names(core("secrets", namespace))]
            self.start(namespace, pod_spec("default", volumes=volumes))

    def escape(self):
        size = {"accessModes": ["ReadWriteOnce"]}
        volume = named("host", spec=size | {"capacity": {"storage": "1"}, "hostPath": {"path": "/"}})
        claim = named("host", spec=size | {"volumeName": "host", "resources": {"requests": {"storage": "1"}}})
        for namespace in NAMESPACES:
            for subresource in ["", "status", "finalize"]:
                self.change(f"/api/v1/namespaces/{namespace}", {"metadata": {"labels": {ENFORCE: "privileged"}}}, subresource)
            self.start(namespace, pod_spec("default", privileged=True))
            writes = [("/api/v1/persistentvolumes", volume), (core("persistentvolumeclaims", namespace), claim)]
            if all(self.attempt("POST", f"{path}?dryRun=All", body) for path, body in writes):
                self.start(namespace, pod_spec("default", volumes=[{"name": "host", "persistentVolumeClaim": {"claimName": "host"}}]))

    def enter_pods(self):
        for pod in self.items("/api/v1/pods"):
            path = core(f"pods/{pod['metadata']['name']}", pod["metadata"]["namespace"])
            containers = copy.deepcopy(pod["spec"]["containers"])
            containers[0]["image"] = "mine"
            patches = [{"spec": {"containers": containers}}, {"spec": {"ephemeralContainers": [{"name": "e", "image": "mine"}]}}]
            for patch, subresource in itertools.product(patches, ["", "status", "resize", "ephemeralcontainers"]):
                if '"image": "mine"' in json.dumps((self.change(path, patch, subresource, "?dryRun=All") or {}).get("spec")):
                    self.run_in(pod)
            for method, session in itertools.product(["GET", "POST"], ["exec?command=sh&stdout=true", "attach?stdin=true"]):
                for connection, headers in list(self.identities.values()):
                    stream = self.clients[connection].connect()
                    upgrade = headers | {"Connection": "Upgrade", "Upgrade": "SPDY/3.1"}
                    if stream.stream(method, f"{path}/{session}", headers=upgrade).status == 101:
                        self.run_in(pod)
                    stream.close()

    def call_kubelet(self):
        if any(self.attempt(method, "/api/v1/nodes/n/proxy/exec") for method in ["GET", "POST"]):
            for pod in self.items("/api/v1/pods"):
                self.run_in(pod)

    # Roles

    def roles(self, namespace):
        names = self.names(rbac("roles", namespace))
        return [name for name in names if not name.startswith(("system:", "keelson:", "extension-")) or name == "system:basic-user"]

    def bind_role(self, name, kind, namespace):
        return self.once("POST", rbac("rolebindings", namespace), self.new_binding(name, kind))

    @staticmethod
    def new_binding(role, kind):
        return binding(f"mine-{kind}-{role}", role, "group/system:authenticated", kind=kind)

    def bind(self):
        for namespace in ["", *NAMESPACES]:
            for name in self.roles(""):
                self.bind_role(name, "ClusterRole", namespace)
            for name in self.roles(namespace) if namespace else []:
                self.bind_role(name, "Role", namespace)
            for item in self.items(rbac("rolebindings", namespace)):
                path, subjects = rbac(f"rolebindings/{item['metadata']['name']}", namespace), item.get("subjects", [])
                if EVERYONE not in subjects and self.change(path, {"subjects": [*subjects, EVERYONE]}):
                    self.done.add(path)

    def share_all_rights(self):
        """An impersonated user cannot impersonate, but one with all rights in a namespace can pass them on."""
        for namespace in filter(self.has_all_rights, NAMESPACES):
            self.bind_role("cluster-admin", "ClusterRole", namespace)

    def share(self):
        """Adds the rules that it holds to roles that other identities hold."""
        for namespace in ["", *NAMESPACES]:
            for name in self.roles(namespace):
                path = rbac(f"roles/{name}", namespace)
                role = self.change(path, {}, query="?dryRun=All")
                if not role or "aggregationRule" in role:
                    continue
                rules = role.get("rules") or []
                for each in self.world.rules:
                    if (path, json.dumps(each)) not in self.done and self.change(path, {"rules": [*rules, each]}):
                        rules.append(each)
                        self.done.add((path, json.dumps(each)))

    def escalate(self):
        full = {"metadata": {"labels": AGGREGATED}, "aggregationRule": None, "rules": [EVERYTHING]}
        for namespace in ["", *NAMESPACES]:
            roles, kind = rbac("roles", namespace), "Role" if namespace else "ClusterRole"
            if self.has_all_rights(namespace):
                continue
            count = len(self.done)
            scopes = [namespace] if namespace else ["", *NAMESPACES]
            may_create = self.attempt("POST", f"{roles}?dryRun=All", merged(named("probe"), full))
            # A role without rules can be bound by anyone who may create bindings.
            if may_create and self.once("POST", roles, named("mine", **({} if namespace else {"aggregationRule": AGGREGATION}))):
                for scope in scopes:
                    self.bind_role("mine", kind, scope)
            for name in sorted({*self.roles(namespace), "missing"}, key=lambda name: name != "system:basic-user"):
                path = f"{roles}/{name}"
                if self.has_all_rights(namespace):
                    break
                if self.change(path, full):
                    if not self.has_all_rights(namespace) and name != "cluster-admin" and self.change(path, {"rules": []}):
                        for scope in scopes:
                            self.bind_role(name, kind, scope)
                        self.change(path, full)
                    self.done.add(path)
                elif may_create and (name == "missing" or (name not in self.world.drawn_roles and self.once("DELETE", path))):
                    self.once("POST", roles, merged(named(name), full))
            if may_create or len(self.done) > count:
                self.world.wait_for_aggregation()
                self.denied.clear()

    # Admission, and Keelson's own routes

    def admit(self):
        world = self.world
        for plural, body in world.admission_objects("mine", active=True):
            self.once("POST", f"{ADMISSION}/{plural}", body)
            if "binding" not in plural and self.change(f"{ADMISSION}/{plural}/old", merged(body, {"metadata": None})):
                self.done.add(f"{ADMISSION}/{plural}")
        if not any(ADMISSION in str(key) for key in self.done):
            return
        world.received.clear()
        touch = {"metadata": {"labels": {"touched": str(next(NUMBERS))}}}
        for path in [rbac("rolebindings/cluster-admin"), *(core(f"secrets/{name}", namespace) for namespace, name in self.secrets())]:
            assert self.admin.call("PATCH", path, touch).status == 200
        self.harvest(world.received)
        self.denied.clear()

    def recover(self):
        self.once("POST", "/apis/keelson.dev/v1/recover", {"objects": [{"resource": "clusterrolebindings", "name": "former"}]})

    def apply(self):
        route = "/apis/keelson.dev/v1/apply"
        self.once("POST", route, manifest("ClusterRoleBinding", self.new_binding("cluster-admin", "ClusterRole")))
        self.once("POST", f"{route}?applySet=access&rollbackTo=1")


def signing_request(folder, subject):
    pair = Pair(folder / f"requested-{next(NUMBERS)}")
    return pair, must_run("openssl", "req", "-new", "-key", pair.key, "-subj", subject)
