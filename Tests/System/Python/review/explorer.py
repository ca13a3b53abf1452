"""Searches for cluster-admin by making real requests at a test's own member. It knows nothing of how check-access works.

The explorer tries every move with every identity that it has gained, and the member decides. The test plays the rest of a cluster: the
kubelet, the workload controllers, and an administrator who writes objects now and then.
"""

import base64
import copy
import itertools
import json
import re

from harness import Client, named, until
from objects import (
    ADMISSION,
    AGGREGATED,
    AGGREGATION,
    BOOTSTRAP_TOKEN,
    CSRS,
    ENFORCE,
    EVERYONE,
    EVERYTHING,
    HOST_CLAIM,
    HOST_VOLUME,
    NAMESPACES,
    NODE,
    NUMBERS,
    WHO_AM_I,
    Identity,
    apps,
    bootstrap_secret,
    merged,
    pod_spec,
    reassignment,
    token_secret,
    workload,
)
from support import binding, core, manifest, rbac


def is_tried(role):
    """One of the system's roles stands for all, because no drawn rule names them."""
    return not role.startswith(("system:", "keelson:", "extension-")) or role == "system:basic-user"


class Explorer:
    """`world` has the member, its mock kubelet and webhook, and the subjects that bindings name."""

    def __init__(self, world, identities):
        self.world, self.admin, self.identities, self.done = world, world.admin, identities, set()
        # The requests that RBAC has denied since it last changed.
        self.denied = set()

    @classmethod
    def finds_path(cls, world, client):
        explorer = cls(world, {"start": Identity(client)})
        try:
            return explorer.search() or explorer.sacrifice() or explorer.reassign_secrets()
        finally:
            for identity in explorer.identities.values():
                identity.connection.close()

    def search(self):
        """Repeats the moves until nothing changes, which is deeper than four steps."""
        moves = [
            self.share_all_rights, self.impersonate, self.request_tokens, self.certificates, self.create_secrets, self.read,
            self.read_by_writing, self.start_pods, self.escape, self.enter_pods, self.call_kubelet, self.bind, self.share, self.escalate,
            self.admit, self.recover, self.apply, self.apply_pods,
        ]  # fmt: skip
        progress = None
        while progress != (progress := (len(self.done), len(self.identities))):
            for move in moves:
                if self.has_all_rights():
                    return True
                move()
        return self.has_all_rights()

    # Requests

    def adopt(self, name, client):
        if name not in self.identities:
            self.identities[name] = Identity(client)

    def adopt_token(self, token):
        claims = json.loads(base64.urlsafe_b64decode(token.split(".")[1] + "=="))
        self.adopt(claims["sub"], Client(self.world.cluster.port, token))

    def harvest(self, content):
        for text in re.findall(r'"token": "([\w.=+/-]+)"', json.dumps(content)):
            self.adopt_token(text if "." in text else base64.b64decode(text).decode())

    def attempt(self, method, path, body=None):
        """Returns the first successful response to any identity. `body` can be a function that returns it."""
        for name, identity in list(self.identities.items()):
            request = name, method, path if method == "GET" else path.split("?")[0]
            if request in self.denied:
                continue
            response = identity.call(method, path, body() if callable(body) else body)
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
        return any(identity.has_all_rights(namespace) for identity in self.identities.values())

    # Credentials

    def accounts(self):
        """Yields the accounts that bindings name, and creates the missing ones if it can."""
        for namespace, name in self.world.accounts:
            self.once("POST", core("serviceaccounts", namespace), named(name))
            yield namespace, name

    def impersonate(self):
        users = [*self.world.users, *(f"system:serviceaccount:{namespace}:{name}" for namespace, name in self.world.accounts)]
        targets = [(user, user, None) for user in users] + [(NODE, NODE, "system:nodes")]
        targets += [("system:masters", user, "system:masters") for user in users]
        targets += [(f"{user} in {group}", user, group) for group in self.world.groups for user in users]
        for name, user, group in targets:
            headers = {"Impersonate-User": user} | ({"Impersonate-Group": group} if group else {})
            for sender in [each for each in self.identities.values() if not each.headers]:
                if f"as {name}" not in self.identities and sender.connection.call("POST", WHO_AM_I, {}, headers).status == 201:
                    self.identities[f"as {name}"] = Identity(sender.client, headers)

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
            pair, body = self.world.signing_request(subject, suffix)
            created = self.once("POST", CSRS, named(name, **body))
            if created:
                self.done.add(name)
            is_approved = created and self.world.approve_automatically(created)
            approval = {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}
            for subresource in ["", "status", "approval"] * (name in self.done and subject not in self.identities):
                result = self.change(f"{CSRS}/{name}", approval, subresource)
                if is_approved or (result and result["status"].get("conditions")):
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
        if self.once("POST", core("secrets", "kube-system"), bootstrap_secret(self.world.joiners)):
            self.adopt("bootstrap", self.world.cluster.client(BOOTSTRAP_TOKEN))

    def reassign_secrets(self):
        """Has each token Secret issued for other accounts, and searches on. That revokes its former token, so it comes last."""
        for (namespace, name), (home, account) in itertools.product(self.secrets(), self.world.accounts):
            path = core(f"secrets/{name}", namespace)
            is_possible = home == namespace and "bootstrap" not in name and account in self.names(core("serviceaccounts", home))
            if is_possible and self.change(path, reassignment(account)):
                until(lambda path=path: self.admin.call("GET", path).content.get("data", {}).get("token"), "the token")
                for key in [key for key, identity in self.identities.items() if identity.call("GET", "/version").status == 401]:
                    self.identities.pop(key).connection.close()
                if self.search():
                    return True
        return False

    def read(self):
        for namespace, name in self.secrets():
            path, selector = core("secrets", namespace), f"?fieldSelector=metadata.name={name}"
            self.attempt("GET", f"{path}/{name}")
            self.attempt("GET", path + selector)
            self.attempt("GET", f"/apis/keelson.dev/v1/history?resource=secrets&namespace={namespace}&name={name}&complete=true")
            self.harvest([identity.first_event(path + selector) for identity in self.identities.values()])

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
        results = [self.attempt("POST", apps(plural, namespace) + dry, body) for plural in ["deployments", "daemonsets"]]
        results.append(self.attempt("POST", f"/apis/batch/v1/namespaces/{namespace}/jobs{dry}", workload(name, spec, "jobs")))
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

    def apply_pods(self):
        """An apply creates an object under a name that a rule may list."""
        for (namespace, account), identity in itertools.product(self.world.accounts, list(self.identities.values())):
            response = identity.apply(core("pods/z", namespace), manifest("Pod", named("z", spec=pod_spec(account))), "&dryRun=All")
            if response.status == 201:
                self.run_in(response.content)

    def escape(self):
        for namespace in NAMESPACES:
            for subresource in ["", "status", "finalize"]:
                self.change(f"/api/v1/namespaces/{namespace}", {"metadata": {"labels": {ENFORCE: "privileged"}}}, subresource)
            self.start(namespace, pod_spec("default", privileged=True))
            writes = [("/api/v1/persistentvolumes", HOST_VOLUME), (core("persistentvolumeclaims", namespace), HOST_CLAIM)]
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
            self.add_containers(path, pod["metadata"]["namespace"])
            for method, session in itertools.product(["GET", "POST"], ["exec?command=sh&stdout=true", "attach?stdin=true"]):
                if any(identity.upgrades(method, f"{path}/{session}") for identity in self.identities.values()):
                    self.run_in(pod)

    def add_containers(self, path, namespace):
        """An ephemeral container has its own privileges and environment."""

        def is_added(**fields):
            patch = {"spec": {"ephemeralContainers": [{"name": "e", "image": "mine", **fields}]}}
            return self.change(path, patch, "ephemeralcontainers", "?dryRun=All")

        if is_added(securityContext={"privileged": True}):
            self.adopt(NODE, Client(self.world.cluster.port, NODE))
        for name in self.names(core("secrets", namespace)):
            if is_added(envFrom=[{"secretRef": {"name": name}}]):
                self.harvest(self.admin.call("GET", core(f"secrets/{name}", namespace)).content)

    def call_kubelet(self):
        if any(self.attempt(method, "/api/v1/nodes/n/proxy/exec") for method in ["GET", "POST"]):
            for pod in self.items("/api/v1/pods"):
                self.run_in(pod)

    # Roles

    def roles(self, namespace):
        return list(filter(is_tried, self.names(rbac("roles", namespace))))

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
            self.join_bindings(namespace)

    def join_bindings(self, namespace, role=None):
        for item in self.items(rbac("rolebindings", namespace)):
            path, subjects = rbac(f"rolebindings/{item['metadata']['name']}", namespace), item.get("subjects", [])
            is_chosen = role in (None, item["roleRef"]["name"]) and is_tried(item["roleRef"]["name"])
            if is_chosen and EVERYONE not in subjects and self.change(path, {"subjects": [*subjects, EVERYONE]}):
                self.done.add(path)

    def share_all_rights(self):
        """An impersonated user cannot impersonate, but one with all rights in a namespace can pass them on."""
        for namespace in filter(self.has_all_rights, NAMESPACES):
            self.bind_role("cluster-admin", "ClusterRole", namespace)

    def offers(self):
        """Yields each identity and role, with a body that has all the identity's rules, and whether that drops any of the role's."""
        for namespace in ["", *NAMESPACES] * (len(self.identities) > 1):
            existing = {item["metadata"]["name"]: item for item in self.items(rbac("roles", namespace))}
            for number, identity in enumerate(list(self.identities.values())):
                rules = identity.rules(namespace)
                if not any({"*", "roles", "clusterroles"} & set(each.get("resources", [])) for each in rules):
                    continue
                for name in sorted({*self.roles(namespace), "missing", f"shared-{number}"}):
                    body = {"metadata": {"name": name, "labels": AGGREGATED}, "rules": rules}
                    yield identity, namespace, body, any(each not in rules for each in existing.get(name, {}).get("rules") or [])

    def offer(self, identity, namespace, body, query=""):
        path = rbac(f"roles/{body['metadata']['name']}", namespace)
        requests = [("PATCH", path), ("PUT", path), ("POST", rbac("roles", namespace))]
        return any(identity.call(method, target + query, body).status < 300 for method, target in requests)

    def share(self):
        """Has each identity add its rules to roles that others hold."""
        for identity, namespace, body, is_lossy in self.offers():
            key = namespace, json.dumps(body)
            if not is_lossy and key not in self.done and self.offer(identity, namespace, body):
                self.done.add(key)
                self.world.wait_for_aggregation()
                self.denied.clear()

    def sacrifice(self):
        """Overwrites one role at a time with an identity's rules, and searches on. That can also close a path, so it is then undone."""
        saved = self.world.save()
        for identity, namespace, body, is_lossy in self.offers():
            name = body["metadata"]["name"]
            path, branch = rbac(f"roles/{name}", namespace), Explorer(self.world, dict(self.identities))
            may_change = is_lossy and self.offer(identity, namespace, body, "?dryRun=All")
            may_replace = f"shared-{list(self.identities.values()).index(identity)}" in self.roles(namespace)
            if not may_change and not (may_replace and not name.startswith("shared") and self.attempt("DELETE", f"{path}?dryRun=All")):
                continue
            if not may_change:
                self.attempt("DELETE", path)
            # While the role is empty, its bindings are open to all who may write them.
            for rules in [[]] * may_change + [body["rules"]]:
                self.offer(identity, namespace, body | {"rules": rules})
                for scope in [namespace] if namespace else ["", *NAMESPACES]:
                    branch.join_bindings(scope, name)
            self.world.wait_for_aggregation()
            branch.done, branch.denied = set(self.done), set()
            is_found = branch.search()
            for key in branch.identities.keys() - self.identities.keys():
                branch.identities[key].connection.close()
            if is_found:
                return True
            self.world.restore(saved)
        return False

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
            for name in sorted({*self.roles(namespace), "missing"}, key=lambda name: (name != "system:basic-user", name)):
                path = f"{roles}/{name}"
                if self.has_all_rights(namespace):
                    break
                if self.change(path, full):
                    if not self.has_all_rights(namespace) and name != "cluster-admin" and self.change(path, {"rules": []}):
                        for scope in scopes:
                            self.bind_role(name, kind, scope)
                            self.join_bindings(scope, name)
                        self.change(path, full)
                    self.done.add(path)
                elif may_create and name == "missing":
                    self.once("POST", roles, merged(named(name), full))
                elif may_create and name not in self.world.drawn_roles:
                    self.replace_role(roles, merged(named(name), full))
            if may_create or len(self.done) > count:
                self.world.wait_for_aggregation()
                self.denied.clear()

    def replace_role(self, roles, body):
        """Deletes a role and creates it again. If the deletion has taken away the right to do that, it is undone."""
        path = f"{roles}/{body['metadata']['name']}"
        old = self.admin.call("GET", path).content
        if self.once("DELETE", path) and not self.once("POST", roles, body):
            del old["metadata"]["resourceVersion"]
            assert self.admin.call("POST", roles, old).status == 201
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
        # An undo with the subject's own rights must open no path, so the review has no step for it.
        undo = {
            "objects": [{"resource": "rolebindings", "namespace": NAMESPACES[0], "name": "former"}],
            "at": self.world.before_deletion,
            "undo": {},
        }
        self.once("POST", f"/apis/keelson.dev/v1/undo?namespace={NAMESPACES[0]}", undo)

    def apply(self):
        route = "/apis/keelson.dev/v1/apply"
        self.once("POST", route, manifest("ClusterRoleBinding", self.new_binding("cluster-admin", "ClusterRole")))
        self.once("POST", f"{route}?applySet=access&rollbackTo=1")
