"""A user without the verb `recover` undoes with their own rights. SEED and ROUNDS come from the environment."""

import json
import os
import random
import unittest

from harness import PEERS, PROGRAMS, Case, must_run, named, run, until
from support import Cluster, audit_flags, binding, core, rbac, rule

NAMESPACES = "/api/v1/namespaces"
POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
UNDO = "/apis/keelson.dev/v1/undo"
GROUPS = {"deployments": "apps", "jobs": "batch", "roles": "rbac.authorization.k8s.io", "rolebindings": "rbac.authorization.k8s.io"}


def path(resource, namespace):
    return f"/apis/{GROUPS[resource]}/v1/namespaces/{namespace}/{resource}" if resource in GROUPS else core(resource, namespace)


def template(**container):
    return {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": "web:1", **container}]}}


class Team(Case):
    def start_member(self, *flags):
        self.cluster = Cluster(self, *flags, users={"ann": ["team"]})
        self.ann = self.cluster.client("ann")
        until(lambda: self.cluster.status(rbac("roles") + "/keelson:history-reader") == 200, "the default roles")

    def add_namespace(self, name, role=None):
        self.cluster.create(NAMESPACES, named(name))
        for each in filter(None, [role, "keelson:history-reader"]):
            self.cluster.create(rbac("rolebindings", name), binding(each, each, "group/team"))

    def period(self):
        return f"--revision={self.cluster.get(NAMESPACES)['metadata']['resourceVersion']}"

    def undo(self, *words, code=0, namespace="shop"):
        result = run(PROGRAMS / "keelsonctl", "kube", "undo", *words, f"--kubeconfig={self.cluster.config_of('ann', namespace)}")
        if code is not None:
            self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout + result.stderr

    def forbid(self, name, expression):
        rules = [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE", "UPDATE", "DELETE"], "resources": ["*"]}]
        condition = {"name": "ann", "expression": "request.userInfo.username == 'ann'"}
        self.cluster.create(
            POLICIES + "ies",
            named(
                name,
                spec={
                    "matchConstraints": {"resourceRules": rules},
                    "matchConditions": [condition],
                    "validations": [{"expression": f"!({expression})"}],
                },
            ),
        )
        self.cluster.create(POLICIES + "ybindings", named(name, spec={"policyName": name, "validationActions": ["Deny"]}))


class Accidents(Team):
    def setUp(self):
        super().setUp()
        self.start_member(*audit_flags(self.folder))
        self.add_namespace("shop", "edit")
        until(lambda: self.ann.status(core("secrets", "shop")) == 200, "the role edit")

    def test_an_operation_returns_with_its_dependents_and_field_managers(self):
        owner = self.ann.create(core("configmaps", "shop") + "?fieldManager=helm", named("owner", data={"a": "1"}))
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": owner["metadata"]["uid"]}
        self.ann.create(core("secrets", "shop"), {"metadata": {"name": "child", "ownerReferences": [reference]}})
        account = self.ann.create(core("serviceaccounts", "shop"), named("ci"))
        token = self.cluster.token_of("ci", "shop")
        address = self.ann.create(core("services", "shop"), named("web", spec={"type": "NodePort", "ports": [{"port": 80}]}))["spec"]
        self.ann.create(
            path("jobs", "shop"), named("waits", spec={"template": template() | {"spec": template()["spec"] | {"restartPolicy": "Never"}}})
        )
        for each in "configmaps/owner", "serviceaccounts/ci", "services/web":
            self.ann.must("DELETE", core(each, "shop") + "?fieldManager=kubectl")
        self.ann.must("DELETE", path("jobs", "shop") + "/waits?propagationPolicy=Background")
        until(lambda: self.ann.status(core("secrets/child", "shop")) == 404, "the garbage collector")

        listed = must_run(
            PROGRAMS / "keelsonctl", "kube", "history", "--since=1h", "-o", "json", f"--kubeconfig={self.cluster.config_of('ann', 'shop')}"
        )
        deletions = [
            change["revision"] for item in json.loads(listed)["items"] for change in item["changes"] if change["action"] == "deleted"
        ]
        period = f"--revision={min(deletions) - 1}"
        self.assertIn("5 objects would be recovered", self.undo(period, "--dry-run"))
        self.assertEqual(self.ann.status(core("configmaps/owner", "shop")), 404)
        output = self.undo(period, "--yes")
        self.assertIn("Using the namespace shop", output)
        self.assertRegex(output, r"To reverse this undo: .* -n shop")

        back = self.ann.get(core("configmaps/owner", "shop"))["metadata"]
        self.assertNotEqual(back["uid"], owner["metadata"]["uid"])
        self.assertEqual(back["managedFields"], owner["metadata"]["managedFields"])
        self.assertEqual(self.ann.get(core("secrets/child", "shop"))["metadata"]["ownerReferences"], [reference | {"uid": back["uid"]}])
        self.assertEqual(self.ann.get(core("services/web", "shop"))["spec"], address)
        self.assertNotEqual(self.ann.get(core("serviceaccounts/ci", "shop"))["metadata"]["uid"], account["metadata"]["uid"])
        self.assertEqual(self.cluster.client(token).status("/api"), 401)
        self.assertIn("0 objects recovered, 0 changed back, 0 deleted, 5 already as before", self.undo(period, "--yes"))

        def audited():
            events = map(json.loads, (self.folder / "audit.log").read_text().splitlines())
            return [event for event in events if event["stage"] == "ResponseComplete" and event["verb"] == "create"
                    and event["objectRef"].get("name") == "owner" and "dryRun" not in event["requestURI"]]
        until(lambda: len(audited()) == 2, "the audit log")
        self.assertEqual({event["user"]["username"] for event in audited()}, {"ann"})

    def test_what_needs_an_administrator_is_named_and_left(self):
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}, "volumeName": "disk"}
        self.ann.create(core("persistentvolumeclaims", "shop"), named("data", spec=claim))
        self.ann.create(core("pods", "shop"), named("done", spec=template()["spec"]))
        self.cluster.must("PATCH", core("pods/done/status", "shop"), {"status": {"phase": "Succeeded"}})
        self.ann.create(core("configmaps", "shop"), {"metadata": {"name": "held", "finalizers": ["example.test/hold"]}})
        self.ann.create(core("pods", "shop"), named("root", spec=template(securityContext={"privileged": True})["spec"]))
        for name in "one", "two":
            self.ann.create(core("secrets", "shop"), named(name))
        period = self.period()
        for each in "persistentvolumeclaims/data", "pods/done", "pods/root", "configmaps/held", "secrets/one", "secrets/two":
            self.ann.must("DELETE", core(each, "shop"))
        until(lambda: self.ann.status(core("persistentvolumeclaims/data", "shop")) == 404, "the claim's deletion")
        self.cluster.must("PATCH", f"{NAMESPACES}/shop", {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}})
        self.cluster.create(core("resourcequotas", "shop"), named("few", spec={"hard": {"secrets": "1"}}))
        until(lambda: self.cluster.get(core("resourcequotas/few", "shop"))["status"].get("used"), "the quota's usage")

        output = self.undo(period, "--author=ann", "--yes", code=1)
        for line in ("claim/data in shop: a new claim", "pod/done in shop: it has finished", "pod/root in shop: violates PodSecurity",
                     "configmap/held in shop: only an administrator", "secret/two in shop: exceeded quota"):
            self.assertIn(line, output)
        self.assertEqual([item["metadata"]["name"] for item in self.ann.get(core("secrets", "shop"))["items"]], ["one"])

    def test_undos_build_on_each_other(self):
        owner = self.ann.create(core("configmaps", "shop"), named("owner", data={"a": "1"}))
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": owner["metadata"]["uid"]}
        self.ann.create(core("secrets", "shop"), {"metadata": {"name": "child", "ownerReferences": [reference]}})
        before_patch = self.period()
        patched = self.ann.must("PATCH", core("configmaps/owner", "shop"), {"data": {"a": "2"}})["metadata"]["resourceVersion"]
        self.ann.must("DELETE", core("configmaps/owner", "shop"))
        until(lambda: self.ann.status(core("secrets/child", "shop")) == 404, "the garbage collector")
        deletion = f"--revision={patched}", self.period().replace("--", "--until-")

        self.undo(*deletion, "--except=secret/child", "--yes")
        uid = self.ann.get(core("configmaps/owner", "shop"))["metadata"]["uid"]
        self.undo(*deletion, "--yes")
        self.assertEqual(self.ann.get(core("secrets/child", "shop"))["metadata"]["ownerReferences"], [reference | {"uid": uid}])
        self.assertIn("2 already as before", self.cluster.ctl("kube", "undo", *deletion, "--yes"))

        self.undo(before_patch, f"--until-revision={patched}", "--yes")
        back = self.ann.get(core("configmaps/owner", "shop"))
        self.assertEqual((back["metadata"]["uid"], back["data"]), (uid, {"a": "1"}))

    def test_an_owner_can_be_taken_back_after_a_return(self):
        owner = self.ann.create(core("configmaps", "shop"), named("owner"))
        self.ann.create(core("configmaps", "shop"), named("child"))
        before_patch = self.period()
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": owner["metadata"]["uid"]}
        patched = self.ann.must("PATCH", core("configmaps/child", "shop"), {"metadata": {"ownerReferences": [reference]}})["metadata"][
            "resourceVersion"
        ]
        self.ann.must("DELETE", core("configmaps/owner", "shop"))
        until(lambda: self.ann.status(core("configmaps/child", "shop")) == 404, "the garbage collector")

        self.undo(f"--revision={patched}", "--yes")
        self.undo(before_patch, f"--until-revision={patched}", "--yes")
        self.assertNotIn("ownerReferences", self.ann.get(core("configmaps/child", "shop"))["metadata"])

    def test_hidden_objects_are_neither_lost_nor_passed_over(self):
        period = self.period()
        owner = self.ann.create(core("configmaps", "shop"), named("owner"))
        end = self.period().replace("--", "--until-")
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": owner["metadata"]["uid"]}
        self.cluster.create(rbac("roles", "shop"), {"metadata": {"name": "hidden", "ownerReferences": [reference]}})
        output = self.undo(period, end, "--yes", code=1)
        self.assertIn("would also delete objects that you may not list", output)
        self.assertNotIn("hidden", output)

        period = self.period()
        self.ann.must("DELETE", core("configmaps/owner", "shop"))
        until(lambda: self.cluster.status(rbac("roles/hidden", "shop")) == 404, "the garbage collector")
        self.assertIn("also changed objects that you may not list", self.undo(period, "--yes", code=1))

        marks = {"annotations": {"meta.helm.sh/release-name": "web"}}
        objects = {
            core("secrets", "shop"): named("sh.helm.release.v1.web.v1"), rbac("roles", "shop"): {"metadata": {"name": "web"} | marks},
            rbac("rolebindings", "shop"): binding("web", "web", "bob", kind="Role") | {"metadata": {"name": "web"} | marks}}
        for url, body in objects.items():
            self.cluster.create(url, body)
        period = self.period()
        for url, body in objects.items():
            self.cluster.must("DELETE", f"{url}/{body['metadata']['name']}")
        output = self.undo(period, "--dry-run", code=1)
        self.assertIn("also changed objects that you may not list", output)
        self.assertNotIn("rbac", output)
        self.cluster.create(rbac("rolebindings", "shop"), binding("admin", "admin", "ann"))
        self.undo(period, "--release=web", "--yes")
        self.assertEqual(self.ann.status(rbac("rolebindings/web", "shop")), 200)

    def test_a_budget_refuses_the_whole(self):
        self.ann.create(core("configmaps", "shop"), named("large", data={"a": "x" * 200_000}))
        period = self.period()
        self.ann.must("DELETE", core("configmaps/large", "shop"))
        self.cluster.create(core("resourcequotas", "shop"), named("storage", spec={"hard": {"keelson.dev/storage": "100Ki"}}))
        for flags in [], ["--force"]:
            self.assertIn("budget", self.undo(period, "--author=ann", "--yes", *flags, code=1))
        self.assertEqual(self.ann.status(core("configmaps/large", "shop")), 404)

    def test_other_places_and_times_are_out_of_reach(self):
        period = self.period()
        self.cluster.create(core("secrets", "shop"), named("former-tenant"))
        middle = self.period()
        self.cluster.must("DELETE", core("secrets/former-tenant", "shop"))
        self.cluster.must("DELETE", f"{NAMESPACES}/shop")
        until(lambda: self.cluster.status(f"{NAMESPACES}/shop") == 404, "the namespace's deletion")
        self.add_namespace("shop", "edit")
        for start in period, middle:
            self.assertNotIn("former-tenant", self.undo(start, "--diff", "--yes", code=1))

        self.assertIn("give it with -n", self.undo(period, "-A", code=1))
        self.assertIn('cannot read resource "history"', self.undo(period, "-n", "default", code=1))
        self.assertIn("only an administrator", self.undo(period, "--from-backups", code=1))
        everything = {"objects": [{"resource": "*"}], "at": "1"}
        for body in everything, everything | {"undo": {"namespace": "default"}}:
            self.assertEqual(self.ann.status(UNDO + "?namespace=shop", "POST", body), 400)
        self.assertEqual(self.ann.status(UNDO, "POST", everything | {"undo": {}}), 403)

    def test_a_new_user_can_undo_a_helm_command(self):
        config = self.folder / "bob.kubeconfig"
        self.cluster.ctl(
            "kube", "user", "bob", "-n", "shop", "--clusterrole=edit", f"--out={config}", f"--kubeconfig={self.cluster.kubeconfig}"
        )
        chart = self.folder / "chart"

        def helm(*words):
            return must_run(PEERS / "kubernetes/bin/helm", *words, f"--kubeconfig={config}", environment={"HOME": str(self.folder)})

        def control(*words):
            return must_run(PROGRAMS / "keelsonctl", "kube", *words, f"--kubeconfig={config}")

        helm("create", chart)
        helm("install", "web", chart)
        helm("uninstall", "web")
        control("undo", json.loads(control("history", "--release=web", "-o", "json"))["items"][-1]["id"], "--yes")
        helm("upgrade", "web", chart, "--set=replicaCount=3")
        self.assertEqual(self.ann.get(path("deployments", "shop") + "/web-chart")["spec"]["replicas"], 3)

        findings = self.cluster.attempt("kube", "check-access", "-o", "json").stdout
        self.assertNotIn("history-reader", findings)


class Model(Team):
    """The oracle is the API itself: the user sends the same requests in a twin namespace."""

    RESOURCES = ("configmaps", "secrets", "serviceaccounts", "deployments", "roles", "rolebindings")
    VERBS = ("list", "create", "update", "patch", "delete")

    def body(self, resource, name):
        draw = self.random
        value = f"value-{resource}-{draw.randrange(10**9)}"
        fields = {
            "deployments": lambda: {
                "spec": {"selector": {"matchLabels": {"app": "web"}}, "template": template(image=draw.choice(["web", "banned"]))}
            },
            "roles": lambda: {"rules": [rule(draw.choice(self.VERBS), draw.choice(self.RESOURCES[:3]))]},
            "rolebindings": lambda: binding(name, "view" if name.endswith("0") else "keelson:history-reader", draw.choice(["bob", "eve"])),
        }.get(resource, dict)()
        return fields | {
            "metadata": {"name": name, "labels": {"tier": draw.choice(["open", "open", "locked"])}, "annotations": {"note": value}}
        }

    def everywhere(self, method, resource, name, body=None):
        for namespace in self.twins:
            self.cluster.must(method, path(resource, namespace) + ("" if method == "POST" else f"/{name}"), body)

    def state(self, namespace):
        def content(item):
            metadata = {field: item["metadata"].get(field) for field in ("name", "labels", "annotations")}
            return {field: value for field, value in item.items() if field not in ("status", "apiVersion", "kind")} | {"metadata": metadata}

        return {(resource, item["metadata"]["name"]): content(item) for resource in self.RESOURCES
                for item in self.cluster.get(path(resource, namespace))["items"] if item["metadata"]["name"].startswith("o-")}

    def test_undo_is_what_the_user_could_do(self):
        self.random = random.Random(int(os.environ["SEED"]))
        self.start_member()
        self.outcomes = set()
        for number in range(int(os.environ["ROUNDS"])):
            with self.subTest(round=number):
                self.check_round(number)
        self.assertEqual(self.outcomes, {"undone", "refused", "hidden"})

    def check_round(self, number):
        draw = self.random
        self.twins = own, twin = f"own-{number}", f"twin-{number}"
        rights = {resource: [verb for verb in self.VERBS if draw.random() < 0.75] for resource in self.RESOURCES}
        rules = [rule(" ".join(verbs), resource, GROUPS.get(resource, "")) for resource, verbs in rights.items() if verbs]
        for namespace in self.twins:
            self.add_namespace(namespace)
            self.cluster.grant("ann", *rules, namespace=namespace)
        names = [(resource, f"o-{resource}-{index}") for resource in self.RESOURCES for index in range(3)]
        for resource, name in draw.sample(names, 12):
            self.everywhere("POST", resource, name, self.body(resource, name))

        before, period = self.state(own), self.period()
        for resource, name in draw.sample(names, 12):
            method = draw.choice(["PUT", "DELETE"]) if (resource, name) in before else "POST"
            self.everywhere(method, resource, name, None if method == "DELETE" else self.body(resource, name))
        expression = draw.choice([
            "object != null && object.metadata.?labels.?tier.orValue('') == 'locked'",
            "oldObject != null && oldObject.metadata.?labels.?tier.orValue('') == 'locked'",
            "object != null && request.resource.resource == 'deployments' && object.spec.template.spec.containers[0].image == 'banned'"])
        self.forbid(f"policy-{number}", f"request.namespace in ['{own}', '{twin}'] && {expression}")

        after = self.state(own)
        hidden = [key for key in names if "list" not in rights[key[0]]]
        left = self.undo_by_hand(twin, [key for key in names if key not in hidden], before, after)
        output = self.undo(
            period, "--diff", "--yes", "--restore-credentials", namespace=own, code=1 if left or self.state(twin) == after else 0
        )

        self.assertEqual(self.state(own), self.state(twin), output)
        for _, name in left:
            self.assertRegex(output, rf"! \S+/{name} in {own}: ")
        for resource, name in hidden:
            self.assertNotIn(name, output)
            self.assertNotIn(f"value-{resource}", output)
            self.outcomes.add("hidden")

    def undo_by_hand(self, namespace, keys, before, after):
        """Returns the objects whose request the API refuses."""
        left = []
        for key in (key for key in keys if before.get(key) != after.get(key)):
            url = path(key[0], namespace)
            method = "POST" if key not in after else "PUT" if key in before else "DELETE"
            status = self.ann.status(url if method == "POST" else f"{url}/{key[1]}", method, before.get(key))
            self.assertIn(status, (200, 201, 403, 422))
            self.outcomes.add("undone" if status < 300 else "refused")
            left += [key] * (status >= 300)
        return left


if __name__ == "__main__":
    unittest.main()
