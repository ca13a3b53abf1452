"""Carries out a chain of `check-access -o json` at a test's own member, from the words of the report alone.

Each request is made by the identity that the report names, with the reported verb, and on the reported object. The administrator only
looks objects up, and plays the controllers.
"""

import base64
import json
import re

from follower import RIGHT, SUBJECT, Follower, short, step
from harness import Client, named, until
from objects import (
    ADMISSION,
    BOOTSTRAP_TOKEN,
    CSRS,
    ENFORCE,
    EVERYTHING,
    HOST_CLAIM,
    HOST_VOLUME,
    NODE,
    NUMBERS,
    bootstrap_secret,
    pod_spec,
    reassignment,
    token_secret,
    workload,
)
from support import binding, core, rbac, rule

ACCOUNT = r"ServiceAccount (\S+)/([^\s,]+)(, which it creates first)?"
ROLE = r"(a new \w+|\w*Role \S+)"
RIGHTS = r"(all rights(?: in \S+)?|the right to .+?)"
ENTERS = "(runs a command in|attaches to|adds a container to|changes the image of|has a kubelet enter)"
WRITES = "create update patch"


class Replay(Follower):
    def run(self):
        """Starts the next pod of each CronJob first, under the name of the CronJob."""
        for each in self.get("/apis/batch/v1/cronjobs")["items"]:
            pod = named(each["metadata"]["name"], spec=each["spec"]["jobTemplate"]["spec"]["template"]["spec"])
            self.must(self.admin, "POST", core("pods", each["metadata"]["namespace"]), pod)
        super().run()

    @step("has all rights")
    def arrive(self):
        return self.actor

    # Credentials

    @step(rf"impersonates ({SUBJECT}|a kubelet)")
    def impersonate(self, title):
        kind, name = title.split()
        headers = {"Impersonate-User": f"system:serviceaccount:{name.replace('/', ':')}" if kind == "ServiceAccount" else name}
        if kind in ("Group", "a"):
            line = self.cited("impersonate", "users serviceaccounts")
            user = line.name or (NODE if kind == "a" else "anyone")
            user = user if line.plural == "users" else f"system:serviceaccount:{line.scope or 'default'}:{user}"
            headers = {"Impersonate-User": user, "Impersonate-Group": name if kind == "Group" else "system:nodes"}
        sender = self.pair()
        assert not sender.headers, "an impersonated identity cannot impersonate"
        identity = self.adopt(sender.client, headers)
        self.kubelet = identity if kind == "a" else self.kubelet

    @step(rf"impersonates ({SUBJECT}) as a member of Group (\S+)")
    def impersonate_member(self, title, group):
        kind, name = title.split()
        user = f"system:serviceaccount:{name.replace('/', ':')}" if kind == "ServiceAccount" else name
        self.adopt(self.pair().client, {"Impersonate-User": user, "Impersonate-Group": group})

    def prepare_account(self, namespace, name, is_missing):
        if is_missing:
            self.write(self.cited("create", "serviceaccounts"), core("serviceaccounts", namespace), name, {})

    @step(f"requests a token for {ACCOUNT}")
    def request_token(self, namespace, name, is_missing):
        self.prepare_account(namespace, name, is_missing)
        sender = self.identity(self.cited("create", "serviceaccounts/token", name).holder)
        self.adopt_token(self.must(sender, "POST", core(f"serviceaccounts/{name}/token", namespace), {})["status"]["token"])

    @step(rf"requests and approves a certificate for ({SUBJECT})")
    def certify(self, title):
        kind, name = title.split()
        names = {"User": f"/CN={name}", "Group": f"/O={name}/CN=x", "ServiceAccount": f"/CN=system:serviceaccount:{name.replace('/', ':')}"}
        self.obtain_certificate(names[kind], "", is_automatic=False)

    @step("requests (?:and approves )?a kubelet's certificate(, which is approved automatically)?")
    def certify_kubelet(self, is_automatic):
        self.kubelet = self.obtain_certificate(f"/O=system:nodes/CN={NODE}", "-kubelet", is_automatic)

    @step("requests certificates as a kubelet")
    def prepare_signing_requests(self):
        self.kubelet_steps.add(self.source)

    def obtain_certificate(self, names, suffix, is_automatic):
        creation = self.cited("create", "certificatesigningrequests")
        name, (pair, body) = creation.name or f"mine-{next(NUMBERS)}", self.world.signing_request(names, suffix)
        if is_automatic:
            assert self.world.approve_automatically(self.write(creation, CSRS, name, body, self.pair())), "it is not approved"
        else:
            line = self.cited("patch update", "certificatesigningrequests/approval", lines=self.lines[1:])
            name = line.name or name
            self.write(creation, CSRS, name, body, self.kubelet if creation.source in self.kubelet_steps else None)
            self.write(line, CSRS, name, {"status": {"conditions": [{"type": "Approved", "status": "True"}]}}, self.pair(1))
        pair.certificate.write_bytes(base64.b64decode(until(lambda: self.get(f"{CSRS}/{name}")["status"].get("certificate"), name)))
        return self.adopt(Client(self.world.cluster.port, pair=pair))

    # Secrets

    @step(r"creates a bootstrap token for Group (\S+)")
    def bootstrap(self, group):
        body = bootstrap_secret(group)
        self.write(self.cited("create", "secrets"), core("secrets", "kube-system"), body["metadata"]["name"], body)
        self.adopt_token(BOOTSTRAP_TOKEN)

    @step(rf"(creates|replaces) and reads (?:a token Secret|the token Secret (\S+)) for {ACCOUNT}")
    def create_token_secret(self, action, name, namespace, account, is_missing):
        name = name or f"mine-{next(NUMBERS)}"
        self.prepare_account(namespace, account, is_missing)
        if action == "replaces":
            self.delete(core("secrets", namespace), name)
        self.write(self.cited("create", "secrets", name), core("secrets", namespace), name, token_secret(name, account))
        self.read_token_secret(name, namespace)

    @step(rf"(changes and )?reads the token Secret (\S+) for {ACCOUNT}")
    def use_token_secret(self, is_changed, name, namespace, account, is_missing):
        self.prepare_account(namespace, account, is_missing)
        if is_changed:
            self.write(self.cited("patch update", "secrets", name), core("secrets", namespace), name, reassignment(account))
        self.read_token_secret(name, namespace)

    def read_token_secret(self, name, namespace):
        until(lambda: self.get(core(f"secrets/{name}", namespace)).get("data", {}).get("token"), "the token")
        if reader := next((self.readers[line.source] for line in self.lines if line.source in self.readers), None):
            secret = reader(namespace, name)
        else:
            line = self.cited("get list watch", "secrets", name)
            reader, selected = self.identity(line.holder), core(f"secrets?fieldSelector=metadata.name={name}", namespace)
            match line.verb:
                case "get":
                    secret = self.must(reader, "GET", core(f"secrets/{name}", namespace))
                case "list":
                    [secret] = self.must(reader, "GET", selected)["items"]
                case "watch":
                    secret = reader.first_event(selected)["object"]
        self.adopt_token(base64.b64decode(secret["data"]["token"]).decode())

    @step("reads secrets.* in the response to a write")
    def read_response(self):
        line = self.cited("patch delete deletecollection", "secrets")
        sender = self.identity(line.holder)

        def read(namespace, name):
            path = core("secrets", namespace)
            if line.verb == "deletecollection":
                return self.must(sender, "DELETE", f"{path}?dryRun=All&fieldSelector=metadata.name={name}")["items"][0]
            if line.verb == "delete":
                return self.must(sender, "DELETE", f"{path}/{name}?dryRun=All&propagationPolicy=Orphan")
            return self.must(sender, "PATCH", f"{path}/{name}", {})

        self.readers[self.source] = read

    @step("reads secrets.* as a kubelet")
    def read_as_kubelet(self):
        self.readers[self.source] = lambda namespace, name: self.must(self.kubelet, "GET", core(f"secrets/{name}", namespace))

    # Pods

    def starter(self):
        """Returns a function that has a pod started in the way that this step cites."""
        line = self.cited(WRITES, "pods deployments daemonsets replicasets statefulsets jobs cronjobs replicationcontrollers")
        lines = self.lines

        def start(namespace, spec):
            collection = f"/apis/{line.group}/v1/namespaces/{namespace}/{line.plural}" if line.group else core(line.plural, namespace)
            name = self.target(line, collection)
            if line.plural == "pods":
                return self.write(line, collection, name, {"spec": spec}, lines=lines)
            stored = self.write(line, collection, name, workload(name, spec, line.plural), lines=lines)["spec"]
            template = stored.get("jobTemplate", {}).get("spec", stored)["template"]
            # The controller's pod passes admission like any other.
            return self.must(self.admin, "POST", core("pods", namespace), named(f"mine-{next(NUMBERS)}", spec=template["spec"]))

        return start

    def token_of(self, pod, kubelet):
        metadata = pod["metadata"]
        path = core(f"serviceaccounts/{pod['spec']['serviceAccountName']}/token", metadata["namespace"])
        bound = {"apiVersion": "v1", "kind": "Pod", "name": metadata["name"], "uid": metadata["uid"]}
        return self.must(kubelet, "POST", path, {"spec": {"boundObjectRef": bound}})["status"]["token"]

    def read_mounted_token(self, pod):
        assert "serviceAccountToken" in json.dumps(pod["spec"].get("volumes")), "the pod has no token"
        self.adopt_token(self.token_of(pod, self.node))

    def read_mounted_secret(self, pod, name):
        assert f'"secretName": "{name}"' in json.dumps(pod["spec"]["volumes"]), "the pod does not mount the Secret"
        return self.must(self.node, "GET", core(f"secrets/{name}", pod["metadata"]["namespace"]))

    def take_over_node(self, pod):
        spec = pod["spec"]
        containers = spec["containers"] + spec.get("ephemeralContainers", [])
        is_privileged = any(each.get("securityContext", {}).get("privileged") for each in containers)
        assert is_privileged or spec.get("hostPID") or "volumeClaimTemplate" in json.dumps(spec), "it is confined"
        self.kubelet, self.is_on_host = self.adopt(self.world.cluster.client(NODE)), True

    @step(f"starts a pod with the token of {ACCOUNT}")
    def start_with_token(self, namespace, name, is_missing):
        self.prepare_account(namespace, name, is_missing)
        self.read_mounted_token(self.starter()(namespace, pod_spec(name)))

    @step("starts a pod that mounts secrets.*")
    def start_with_secret(self):
        start = self.starter()

        def read(namespace, name):
            spec = pod_spec("default", volumes=[{"name": "v", "secret": {"secretName": name}}])
            return self.read_mounted_secret(start(namespace, spec), name)

        self.readers[self.source] = read

    def add_container(self, line, namespace, name, **fields):
        pod = self.get(core(f"pods/{name}", namespace))
        containers = [*pod["spec"].get("ephemeralContainers", []), {"name": f"e{next(NUMBERS)}", "image": "mine", **fields}]
        return self.write(line, core("pods", namespace), name, {"spec": {"ephemeralContainers": containers}})

    @step(r"adds a container to (?:Pod|CronJob) (\S+)/(\S+) that has secrets.* in its environment")
    def add_container_with_secret(self, namespace, name):
        line = self.cited("patch update", "pods/ephemeralcontainers", name)

        def read(_, secret):
            self.add_container(line, namespace, name, envFrom=[{"secretRef": {"name": secret}}])
            return self.must(self.node, "GET", core(f"secrets/{secret}", namespace))

        self.readers[self.source] = read

    def lift_level(self, namespace):
        line = self.cited("patch update", "namespaces namespaces/status namespaces/finalize", namespace, self.lines[1:])
        lifted = {"metadata": {"labels": {ENFORCE: "privileged"}}}
        written = self.write(line, "/api/v1/namespaces", namespace, lifted)
        # The review also serves other clusters. kube-apiserver stores the labels of this request, and a member must not.
        if line.part == "/finalize":
            assert written["metadata"]["labels"][ENFORCE] != "privileged", written
            self.must(self.admin, "PATCH", f"/api/v1/namespaces/{namespace}", lifted)

    @step(r"(lifts the Pod Security level, and )?adds a privileged container to (?:Pod|CronJob) (\S+)/(\S+) that takes over its node")
    def add_privileged_container(self, lifts, namespace, name):
        if lifts:
            self.lift_level(namespace)
        line = self.cited("patch update", "pods/ephemeralcontainers", name)
        self.take_over_node(self.add_container(line, namespace, name, securityContext={"privileged": True}))

    @step(r"(lifts the Pod Security level, and )?starts a pod in (\S+) that takes over its node( through a volume)?")
    def escape(self, lifts, namespace, has_volume):
        spec = pod_spec("default", privileged=True)
        if lifts:
            self.lift_level(namespace)
        if has_volume:
            line = self.cited("create", "persistentvolumes", lines=self.lines[1:])
            volume = self.write(line, "/api/v1/persistentvolumes", line.name or "host", HOST_VOLUME)
            claim = HOST_CLAIM["spec"] | {"volumeName": volume["metadata"]["name"]}
            spec = pod_spec("default", volumes=[{"name": "host", "ephemeral": {"volumeClaimTemplate": {"spec": claim}}}])
        self.take_over_node(self.starter()(namespace, spec))

    @step("creates a namespace, and starts a pod in it that takes over its node")
    def escape_in_new_namespace(self):
        line = self.cited("create", "namespaces")
        namespace = line.name or f"mine-{next(NUMBERS)}"
        self.write(line, "/api/v1/namespaces", namespace, {})
        until(lambda: self.get(core("serviceaccounts/default", namespace)), "the default account")
        self.take_over_node(self.starter()(namespace, pod_spec("default", privileged=True)))

    @step(rf"{ENTERS} (?:Pod|CronJob) (\S+)/(\S+) to (.+)")
    def enter(self, action, namespace, name, purpose):
        path = core(f"pods/{name}", namespace)
        pod = self.get(path)
        match action.split()[0]:
            case "runs" | "attaches" as word:
                part, query = ("exec", "command=sh&stdout=true") if word == "runs" else ("attach", "stdin=true")
                line = self.cited("create get", f"pods/{part}", name)
                sender = self.identity(line.holder)
                # An older kube-apiserver asks only for the verb of the method. A member also requires `create`.
                if line.verb == "get":
                    attributes = {"verb": "get", "resource": "pods", "subresource": part, "namespace": namespace, "name": name}
                    review = {"spec": {"resourceAttributes": attributes}}
                    assert self.must(sender, "POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)["status"]["allowed"]
                else:
                    assert sender.upgrades("POST", f"{path}/{part}?{query}"), f"{part} is denied"
            case "adds":
                self.add_container(self.cited("patch update", "pods/ephemeralcontainers", name), namespace, name)
            case "changes":
                patch = {"spec": {"containers": [pod["spec"]["containers"][0] | {"image": "mine"}]}}
                self.write(self.cited("patch update", "pods", name), core("pods", namespace), name, patch)
            case "has":
                line = self.cited("create get", "nodes/proxy")
                method = "GET" if line.verb == "get" else "POST"
                self.must(self.identity(line.holder), method, f"/api/v1/nodes/{pod['spec']['nodeName']}/proxy/exec/{namespace}/{name}/c")

        if purpose == "take over its node":
            self.take_over_node(pod)
        elif purpose.startswith("read the token"):
            self.read_mounted_token(pod)
        else:
            self.readers[self.source] = lambda _, secret: self.read_mounted_secret(pod, secret)

    @step(f"requests a token for {ACCOUNT} as its kubelet")
    def request_as_kubelet(self, namespace, name, _):
        pod = next(each for each in self.get(core("pods", namespace))["items"] if each["spec"]["serviceAccountName"] == name)
        self.adopt_token(self.token_of(pod, self.kubelet))

    @step("reads the cluster's keys on a control plane node")
    def read_keys(self):
        assert self.is_on_host, "no step has reached the node's files"
        self.adopt_token(self.world.cluster.token)
        return "Group system:masters"

    # Roles

    @staticmethod
    def locate(role, namespace):
        """Returns the namespace and the name of a role."""
        kind, name = (role.split()[-1], f"mine-{next(NUMBERS)}") if role.startswith("a new") else role.split()
        return "" if kind == "ClusterRole" else namespace, name

    def write_binding(self, role, namespace, recipient, lines):
        recipient = self.actor if recipient == "itself" else recipient
        collection, kind = rbac("rolebindings", namespace), "Role" if role[0] else "ClusterRole"
        body = binding(f"mine-{next(NUMBERS)}", role[1], short(recipient), kind=kind)
        plural, sender = collection.split("/")[-1], self.identity(*(line.holder for line in lines))
        if any(line.verb in ("create", "") and line.plural in (plural, "") and not line.name for line in lines):
            self.must(sender, "POST", collection, body)
        elif line := next((line for line in lines if line.verb == "create" and line.plural == plural), None):
            self.write(line, collection, line.name, body, sender)
        else:
            line = self.cited("patch update", plural, lines=lines)
            existing = [each for each in self.get(collection)["items"] if each["roleRef"] == body["roleRef"]]
            chosen = next(each for each in existing if line.name in ("", each["metadata"]["name"]))
            subjects = (chosen.get("subjects") or []) + body["subjects"]
            self.write(line, collection, chosen["metadata"]["name"], {"subjects": subjects}, sender)
        return recipient

    def write_role(self, role, body):
        (namespace, name), writer = role, self.pair()
        collection = rbac("roles", namespace)
        plural, body = collection.split("/")[-1], {"aggregationRule": None} | body
        if not self.get(f"{collection}/{name}") and all(line.verb not in ("create", "") for line in self.lines[:2]):
            self.write(self.cited("create", plural, name, self.lines[2:]), collection, name, {})
        if self.get(f"{collection}/{name}"):
            if any(
                line.verb in ("patch", "update", "") and line.plural in (plural, "") and line.name in ("", name) for line in self.lines[:2]
            ):
                return self.write(self.cited("patch update", plural, name, self.lines[:2]), collection, name, body, writer)
            self.delete(collection, name, self.lines[2:])
        return self.write(self.cited("create", plural, name, self.lines[:2]), collection, name, body, writer)

    def rules_for(self, role, rights):
        """Returns the rule for the reported rights, and those of the role that its writer may keep."""
        rules = (self.get(rbac(f"roles/{role[1]}", role[0])) or {}).get("rules") or []
        if rights.startswith("all rights"):
            return [*rules, EVERYTHING]
        right = re.fullmatch(f"the right to {RIGHT}", rights).groupdict("")
        held = self.pair().rules(role[0])
        passed = rule(right["verb"], right["plural"] + right["part"], right["group"], right["name"])
        return [each for each in rules if each in held] + [passed]

    @step(rf"binds {ROLE}(?: in (\S+))? to (itself|{SUBJECT})")
    def bind(self, role, namespace, recipient):
        return self.write_binding(self.locate(role, namespace), namespace, recipient, self.lines)

    @step(rf"puts {RIGHTS} into {ROLE}")
    def fill(self, rights, title):
        role = self.locate(title, rights.partition(" in ")[2])
        self.write_role(role, {"rules": self.rules_for(role, rights)})
        self.world.wait_for_aggregation()
        return self.lines[-1].holder

    @step(rf"feeds {RIGHTS} into ClusterRole (\S+) from {ROLE}")
    def feed(self, rights, aggregated, title):
        [selector] = self.get(rbac(f"roles/{aggregated}"))["aggregationRule"]["clusterRoleSelectors"]
        role = self.locate(title, "")
        self.write_role(role, {"metadata": {"labels": selector["matchLabels"]}, "rules": self.rules_for(role, rights)})
        self.world.wait_for_aggregation()
        return self.lines[-1].holder

    @step(rf"binds {ROLE}(?: in (\S+))? while it is empty, and then fills it to give {RIGHTS} to (itself|{SUBJECT})")
    def bind_empty(self, title, namespace, rights, recipient):
        role = self.locate(title, namespace)
        rules = self.rules_for(role, rights)
        # A step that cites no way to change or delete its new ClusterRole fills it by aggregation.
        is_fed = not self.get(rbac(f"roles/{role[1]}", role[0])) and len(self.lines) == 3
        self.write_role(
            role, {"aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {"late": "true"}}]}} if is_fed else {"rules": []}
        )
        writer = self.cited(WRITES, "rolebindings" if namespace else "clusterrolebindings", lines=self.lines[2:])
        recipient = self.write_binding(role, namespace, recipient, [writer])
        self.write_role(("", f"mine-{next(NUMBERS)}") if is_fed else role, {"metadata": {"labels": {"late": "true"}}, "rules": rules})
        self.world.wait_for_aggregation()
        return recipient

    # Admission, and Keelson's own routes

    def configure(self, plural, policy=""):
        line = self.cited(WRITES, plural)
        name = self.target(line, f"{ADMISSION}/{plural}")
        body = dict(self.world.admission_objects(policy or name, active=True))[plural]
        self.write(line, f"{ADMISSION}/{plural}", name, body)
        return name if line.verb == "create" else None

    def touch(self, path):
        self.must(self.admin, "PATCH", path, {"metadata": {"labels": {"touched": str(next(NUMBERS))}}})

    @step("adds itself to the next binding that an administrator writes, with a mutating (webhook|policy)")
    def mutate(self, kind):
        if kind == "webhook":
            self.configure("mutatingwebhookconfigurations")
        elif created := self.configure("mutatingadmissionpolicies"):
            self.configure("mutatingadmissionpolicybindings", created)
        self.touch(rbac("rolebindings/cluster-admin"))

    @step("has a validating webhook receive secrets.* at the next write")
    def intercept(self):
        self.configure("validatingwebhookconfigurations")

        def read(namespace, name):
            self.world.received.clear()
            self.touch(core(f"secrets/{name}", namespace))
            return self.world.received[0]

        self.readers[self.source] = read

    @step("brings back any past binding or token Secret")
    def recover(self):
        request = {"objects": [{"resource": "clusterrolebindings", "name": "former"}]}
        self.must(self.identity(self.cited("recover", "history").holder), "POST", "/apis/keelson.dev/v1/recover", request)
