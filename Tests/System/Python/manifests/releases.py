"""The life of an apply set: outcomes, changing CRDs, status and deletion."""

import json
import os
import signal
import subprocess
import unittest

from harness import MAPS, PROGRAMS, TIMEOUT_SECONDS, Case, Member, until
from support import (
    APPLY,
    annotated,
    apply,
    binding,
    collection,
    config_map,
    control,
    hook,
    job,
    manifest,
    must_apply,
    orders_with,
    quota,
    text,
)

JOBS = collection("Job", "default")
ORDERS = collection("Order", "default")
CRD = collection("CustomResourceDefinition") + "/orders.example.test"
SET = "applySet=shop&prune=true&allow=prune-most"
FLUX = "kustomize.toolkit.fluxcd.io/"


def messages(response):
    return "\n".join(entry["message"] for entry in response["errors"] + response["warnings"])


def actions(response):
    return {item["name"].split("/")[1]: item["action"] for item in response["objects"]}


class Releases(Case):
    def setUp(self):
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync").start()
        self.api = f"--kubeconfig={self.member.kubeconfig}"
        self.targets = [self.api, f"--endpoints={self.member.endpoint}"]

    def apply(self, *objects, query=SET, user=None):
        return must_apply(self.member, objects, query, user)

    def roll_back(self, version, user=None, more=""):
        return self.apply(query=f"{SET}&rollbackTo={version}{more}", user=user)

    def grant(self, user, verbs, resources, namespace="default"):
        name = "-".join([user, *verbs.split(), *resources.split()])
        role = manifest("ClusterRole", name, rules=[{"apiGroups": ["*"], "resources": resources.split(), "verbs": verbs.split()}])
        bound = binding(name, namespace, name, user, "ClusterRole") | ({} if namespace else {"kind": "ClusterRoleBinding"})
        self.apply(role, bound, query="")

    def read(self, query, user):
        return self.member.call("GET", f"{APPLY}?{query}", None, {"Impersonate-User": user})

    def outcomes(self):
        return [version["outcome"] for version in self.member.get(f"{APPLY}?applySet=shop")["versions"]]

    def own(self, path, *owner_paths):
        owners = [owner | owner["metadata"] for owner in map(self.member.get, owner_paths)]
        references = [{key: owner[key] for key in ["apiVersion", "kind", "name", "uid"]} for owner in owners]
        references[0]["controller"] = True
        self.member.must("PATCH", path, {"metadata": {"ownerReferences": references}})

    def test_owners_of_what_stays(self):
        def owner(value):
            return annotated(config_map("owner", k=value), {"keelson.dev/replace": "true"}) | {"immutable": True}

        def assert_refused(query, *objects):
            response = apply(self.member, objects, query)[1]
            assert "would then delete configmap/data" in messages(response), response
            assert self.member.get(f"{MAPS}/owner")["data"] == {"k": "1"}

        base = config_map("base")
        data = annotated(config_map("data"), {"keelson.dev/keep": "true"})
        self.apply(base)
        self.apply(base, owner("1"), data)
        self.member.create(MAPS, config_map("between"))
        self.own(f"{MAPS}/between", f"{MAPS}/owner")
        self.own(f"{MAPS}/data", f"{MAPS}/between")
        assert_refused(SET, base, data)
        assert_refused(SET, base, owner("2"), data)
        assert_refused(SET, base, owner("2"))
        assert_refused(f"{SET}&rollbackTo=1&skip=configmap/data")

        self.own(f"{MAPS}/data", "/api/v1/namespaces/default/secrets/shop")
        assert_refused(f"{SET}&delete=true")
        self.own(f"{MAPS}/data", f"{MAPS}/owner", f"{MAPS}/base")
        self.member.must("PATCH", f"{MAPS}/owner", {"metadata": {"finalizers": ["example.test/slow"]}})
        assert actions(self.apply(base, data))["owner"] == "pruned"
        assert_refused(SET, data)

    def test_the_namespace_of_what_stays(self):
        inner = manifest("ConfigMap", "inner", "team")
        self.apply(config_map("base", k="1"), manifest("ClusterRole", "tenant"))
        self.apply(config_map("base", k="2"), manifest("ClusterRole", "tenant"), manifest("Namespace", "team"), inner)
        warnings = messages(self.apply(query=f"{SET}&rollbackTo=1&skip=configmap/inner&pruneContents=true"))
        assert "it holds configmaps that are not pruned" in warnings

        self.own("/api/v1/namespaces/team", collection("ClusterRole") + "/tenant")
        assert "would then delete namespace/team" in messages(apply(self.member, [inner], SET)[1])

    def test_owners_across_versions(self):
        base, owner = config_map("base"), config_map("owner")
        free = annotated(config_map("data"), {"keelson.dev/keep": "true"})
        reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": "any"}
        owned = free | {"metadata": free["metadata"] | {"ownerReferences": [reference]}}
        self.apply(base, owner, owned)
        assert "it owns objects of the input" in messages(self.apply(base, owned))

        self.apply(base, free)
        assert "--skip configmap/data" in messages(apply(self.member, [], f"{SET}&rollbackTo=1&skip=configmap/owner")[1])
        self.apply(base, owner, free)
        self.apply(query=f"{SET}&rollbackTo=1&skip=configmap/owner")
        [linked] = self.member.get(f"{MAPS}/data")["metadata"]["ownerReferences"]
        assert linked["uid"] == self.member.get(f"{MAPS}/owner")["metadata"]["uid"]

        # A kept object protects itself, even when it has left the set.
        assert "it leaves the apply set" in messages(self.apply(base, owner))
        assert "would then delete configmap/data" in messages(apply(self.member, [base], SET)[1])
        self.own("/api/v1/namespaces/default/secrets/shop", f"{MAPS}/base")
        assert "would then delete secret/shop" in messages(apply(self.member, [config_map("other")], SET)[1])

    def test_a_member_that_a_controller_takes_over(self):
        self.apply(config_map("base"), config_map("data", k="old"))
        self.own(f"{MAPS}/data", f"{MAPS}/base")
        assert "a controller has taken it over" in messages(self.apply(config_map("base")))
        self.member.must("PATCH", f"{MAPS}/data", {"data": {"k": "rotated"}})
        self.apply(config_map("base", k="3"))
        assert actions(self.roll_back(2)) == {"base": "configured"}

        self.apply(config_map("base"), config_map("operator"))
        self.own(f"{MAPS}/data", f"{MAPS}/operator")
        assert "would then delete configmap/data" in messages(apply(self.member, [], f"{SET}&rollbackTo=1&skip=configmap/data")[1])

    def test_a_service_as_owner(self):
        owner = manifest("Service", "owner", spec={"ports": [{"port": 80}]})
        owner["metadata"]["finalizers"] = ["example.test/slow"]
        data = config_map("data")
        data["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Service", "name": "owner", "uid": "exported"}]
        self.apply(owner, data)
        assert "it owns objects of the input" in messages(self.apply(data))
        assert actions(self.apply(config_map("data")))["owner"] == "pruned"
        assert "--skip configmap/data" in messages(apply(self.member, [], f"{SET}&rollbackTo=1&skip=service/owner")[1])

    def test_objects_that_go_without_an_owner_reference(self):
        token = manifest("Secret", "token", type="kubernetes.io/service-account-token")
        staying = [manifest("Endpoints", "db"), annotated(token, {"kubernetes.io/service-account.name": "robot"})]
        owners = [manifest("Service", "db", spec={"ports": [{"port": 80}]}), manifest("ServiceAccount", "robot")]
        self.apply(*staying, *owners, config_map("other"))
        assert "together with" not in messages(self.apply(*staying, *owners))
        warnings = messages(self.apply(*staying))
        assert "together with service/db" in warnings
        assert "together with serviceaccount/robot" in warnings

    def test_owners_in_a_prune_without_a_set(self):
        base, data, owner = (config_map(name) for name in ["base", "data", "owner"])
        for each in base, data, owner:
            each["metadata"]["labels"] = {"app": "shop"}
        prune = "atomic=false&prune=true&labelSelector=app%3Dshop&allow=prune-most"
        data = annotated(data, {"keelson.dev/keep": "true"})
        self.apply(data, owner, query="")
        self.own(f"{MAPS}/data", f"{MAPS}/owner")
        for remaining in data, base:
            assert "would then delete configmap/data" in messages(apply(self.member, [remaining], prune)[1])

        base["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": "exported"}]
        self.apply(base, owner, query="")
        assert "it owns objects of the input" in messages(self.apply(base, query=prune))
        assert self.member.status(f"{MAPS}/owner") == 200

    def test_a_prune_without_space_hides_no_failure(self):
        self.apply(config_map("settings"), job("broken", "i"))
        self.apply(query="applySet=shop&version=1&outcome=failed")
        self.apply(quota(**{"keelson.dev/storage": "1"}), query="")
        until(lambda: self.member.status(f"{MAPS}?dryRun=All", "POST", config_map("probe")) != 201, "the budget")
        # A rollback to this version would bring the pruned Job back.
        control("apply", "-f", "-", "--applyset=shop", "--prune", "--prune-most", "--wait", self.api, stdin=text([config_map("settings")]))
        assert self.outcomes() == ["failed"]
        assert control("kube", "rollback", "shop", "--list", self.api).split()[:5] == ["VERSION", "TIME", "USER", "OBJECTS", "CHANGE"]

    def release(self, outcome, value):
        response = self.apply(config_map("settings", k=value))
        self.apply(query=f"applySet=shop&version={response['version']}&outcome={outcome}")
        return response

    def assert_returns_to(self, version):
        words = ["apply", "-f", "-", "--applyset=shop", "--prune", "--prune-most",
                 "--wait", "--timeout=1ms", "--rollback-on-failure", self.api]
        self.assertIn(f"rolled back to version {version}\n", control(*words, stdin=text([job("migrate", "i")]), code=1))

    def test_failures_never_displace_the_last_good_version(self):
        self.release("ready", "good")
        self.release("failed", "a")
        self.release("failed", "b")
        # This version repeats a failure, even when version 2 has gone.
        self.roll_back(2)
        for number in range(10):
            self.release("failed", str(number))
        self.assertEqual(self.outcomes(), ["ready"] + ["failed"] * 9)
        self.assert_returns_to(1)
        self.assertEqual(self.member.get(f"{MAPS}/settings")["data"], {"k": "good"})
        self.apply(config_map("settings", k="next"))
        self.assertEqual(self.outcomes(), ["failed"] * 8 + ["unknown"] * 2)

    def test_a_restored_failure_is_remembered(self):
        self.release("failed", "bad")
        self.release("ready", "good")
        self.roll_back(1)
        for number in range(9):
            self.release("failed", str(number))
        self.assert_returns_to(2)

    def test_a_budget_never_displaces_the_last_good_version(self):
        self.apply(quota(**{"keelson.dev/storage": "190k"}), query="")
        probe = config_map("probe", k="x" * 200_000)
        until(lambda: self.member.status(f"{MAPS}?dryRun=All", "POST", probe) != 201, "the budget")
        self.release("ready", "a" * 40_000)
        self.release("failed", "b" * 40_000)
        self.assertIn("version 1 stays", messages(self.release("failed", "c" * 40_000)))
        self.assertEqual(self.outcomes(), ["ready", "failed"])
        self.assert_returns_to(1)

    def test_a_wait_takes_no_credit_for_a_newer_version(self):
        def order(ready):
            return manifest("Order", "own", status={"conditions": [{"type": "Ready", "status": ready}]})

        self.apply(orders_with({"status": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}), query="")
        code, output = self.wait_while_stopped([order("False")], self.api, lambda: self.apply(order("True")))
        self.assertEqual((code, self.outcomes()), (0, ["unknown", "unknown"]))
        assert "version 1 is not recorded as ready" in output
        assert "order.example.test/own" in control("kube", "applyset", "status", "shop", self.api)

    def test_a_crd_that_is_not_served_keeps_its_objects(self):
        others = [manifest("Namespace", "team"), manifest("Order", "own")]
        self.apply(orders_with({}), others[0], manifest("Namespace", "empty"))
        wide = orders_with({"note": {"type": "string"}})
        self.apply(wide, *others, query="applySet=shop")
        self.apply(manifest("Order", "theirs", "team", note="n"), query="")
        wide["spec"]["versions"][0]["served"] = False
        self.apply(wide, query="applySet=shop")
        status, refusal = apply(self.member, [], f"{SET}&rollbackTo=1")
        self.assertEqual(status, 409)
        self.assertIn("going back drops note", refusal["errors"][0]["message"])
        assert "orders.example.test" not in actions(self.roll_back(1, more="&leaveCRDs=true"))
        deletion = "applySet=shop&delete=true"
        assert self.apply(query=deletion + "&pruneContents=true&dryRun=All")["summary"]["pruned"] == 3
        response = self.apply(query=deletion)
        self.assertEqual(actions(response), {"empty": "pruned"})
        assert "not pruned, because its kind is not served" in messages(response)

    def test_flux_marks_and_namespaces(self):
        assert "Flux would not create" in messages(self.apply(annotated(config_map("new"), {FLUX + "ssa": "Ignore"}), query=""))
        marks = {"a": {"annotations": {FLUX + "reconcile": "disabled"}}, "b": {"labels": {FLUX + "ssa": "Ignore"}}}
        self.apply(*(config_map(name, k="1") for name in "abc"))
        for name, metadata in marks.items():
            self.member.must("PATCH", f"{MAPS}/{name}", {"metadata": metadata})
        changed = [config_map(name, k="2") for name in "abc"]
        assert actions(self.apply(*changed)) == {"c": "configured"}
        assert control("apply", "-f", "-", self.targets[1], stdin=text(changed)).count("protects it") == 2
        assert self.apply(changed[2])["summary"]["pruned"] == 0
        assert [self.member.get(f"{MAPS}/{name}")["data"]["k"] for name in marks] == ["1", "1"]

        chart = text([config_map("near", None), config_map("far", "kube-system")])
        words = ["apply", "-f", "-", "-n", "kube-public", "--applyset=wide", "--wait", self.api]
        assert "--allow-other-namespaces" in control(*words, stdin=chart, code=1)
        control(*words, "--allow-other-namespaces", stdin=chart)
        status = json.loads(control("kube", "applyset", "status", "wide", "-A", "-o", "json", self.api))
        assert (status["namespace"], status["outcome"]) == ("kube-public", "ready")
        assert [member["namespace"] for member in status["members"]] == ["kube-public", "kube-system"]

    def wait_while_stopped(self, objects, target, act, *flags):
        """Applies and waits. `act` runs while the command is stopped, so that no poll can see its steps."""
        file = self.folder / "input.yaml"
        file.write_text(text(objects))
        words = [PROGRAMS / "keelsonctl", "apply", "-f", file, "--applyset=shop", "--prune", "--prune-most",
                 "--wait", "--command-timeout=60s", target]
        with subprocess.Popen([*words, *flags], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
            try:
                assert any("; version" in line for line in command.stdout)
                os.kill(command.pid, signal.SIGSTOP)
                act()
                os.kill(command.pid, signal.SIGCONT)
                return command.wait(TIMEOUT_SECONDS), command.stdout.read()
            finally:
                command.kill()

    def test_a_wait_sees_every_state(self):
        time = "2026-01-01T00:00:00Z"
        endings = [
            (["SuccessCriteriaMet", "Complete"], {"completionTime": time}, 0, "2 objects ready"),
            ([], {}, 1, "deleted before it was seen to be ready"),
            (["FailureTarget", "Failed"], {}, 1, "job.batch/migrate in default: Why")]
        for target in self.targets:
            for types, more, code, message in endings:
                status = {"startTime": time, "conditions": [{"type": name, "status": "True", "reason": "Why"} for name in types], **more}

                def finish(status=status):
                    self.member.must("PATCH", f"{JOBS}/migrate/status", {"status": status})
                    self.member.must("DELETE", f"{JOBS}/migrate?propagationPolicy=Background")

                objects = [config_map("settings", k=message), job("migrate", "i")]
                result = self.wait_while_stopped(objects, target, finish)
                assert result[0] == code, result
                assert message in result[1], result

        words = ["apply", "-f", "-", "--applyset=shop", "--prune", "--prune-most", "--wait", self.api]
        assert self.outcomes() == ["ready", "failed", "failed"] * 2
        output = control(*words, "--timeout=1ms", "--rollback-on-failure", stdin=text([job("never", "i")]), code=1)
        assert "rolled back to version 4" in output

    def test_a_resumed_job_must_run(self):
        resumed = job("migrate", "i")
        suspended = resumed | {"spec": resumed["spec"] | {"suspend": True}}
        self.apply(suspended)
        self.member.must("PATCH", f"{JOBS}/migrate/status", {"status": {"conditions": [{"type": "Suspended", "status": "True"}]}})
        words = ["apply", "-f", "-", "--applyset=shop", "--wait", self.api]
        assert "1 object ready" in control(*words, stdin=text([suspended]))
        assert "not complete" in control(*words, "--timeout=1ms", stdin=text([resumed]), code=1)

    def test_a_crd_whose_names_are_corrected(self):
        def crd(name, short_name):
            names = {"plural": f"{name}s", "kind": name.title(), "shortNames": [short_name]}
            return manifest("CustomResourceDefinition", f"{name}s.example.test", spec=orders_with({})["spec"] | {"names": names})

        words = ["apply", "-f", "-", "--wait", "--atomic", self.api]
        self.apply(orders_with({}), crd("offer", "of"), query="")
        # The second CRD is new. It sorts before the holder of the name, and often has the same creation time.
        for name in "offer", "bid":
            assert "ShortNamesConflict" in control(*words, stdin=text([crd(name, "orders")]), code=1)
            assert "1 object ready" in control(*words, stdin=text([crd(name, name[0])]))
        assert "NotAccepted" not in str(self.member.get(CRD))
        assert "2 objects ready" in control(*words, stdin=text([crd("bid", "o"), crd("offer", "f")]))

    def test_a_crd_that_kube_apiserver_has_stored(self):
        self.apply(orders_with({}), query="")
        self.apply(manifest("Order", "adopted"), query="")
        self.apply(orders_with({}), manifest("Order", "adopted"))
        crd = self.member.get(CRD) | {"apiVersion": "apiextensions.k8s.io/v1beta1"}
        crd["spec"] |= {"version": "v1", "validation": crd["spec"]["versions"][0].pop("schema"), "preserveUnknownFields": False}
        key = "/registry/apiextensions.k8s.io/customresourcedefinitions/orders.example.test"
        control("put", key, json.dumps(crd), f"--endpoints={self.member.endpoint}")
        for number, target in enumerate(self.targets):
            assert "1 created" in control("apply", "-f", "-", target, stdin=text([manifest("Order", f"o{number}")]))
        assert messages(self.apply(config_map("other"))).count("it leaves the apply set") == 2

    def test_a_custom_owner_outside_the_input(self):
        dependent = config_map("receipt")
        dependent["metadata"]["ownerReferences"] = [{"apiVersion": "example.test/v1", "kind": "Order", "name": "own", "uid": "exported"}]
        self.apply(orders_with({}), manifest("Order", "own"), dependent, query="")
        self.assertEqual(actions(self.apply(dependent, query="")), {"receipt": "unchanged"})

    def test_two_crds_of_one_kind(self):
        crds = [manifest("CustomResourceDefinition", f"{plural}.twins.test",
                         spec=orders_with({})["spec"] | {"group": "twins.test", "names": {"plural": plural, "kind": "Photo"}})
                for plural in ["photos", "photoes"]]
        photo = manifest("Photo", "a", apiVersion="twins.test/v1")
        crds[0]["spec"]["versions"][0]["served"] = False
        assert "both claim its kind" in control("apply", "-f", "-", "--atomic", self.api, stdin=text([*crds, photo]), code=1)

        for crd in crds:
            self.member.create(CRD.rpartition("/")[0], crd)
        assert self.member.status("/apis/twins.test/v1/photoes") == 404

    def test_the_deadline_of_an_earlier_rollout(self):
        path = "/apis/apps/v1/namespaces/default/deployments/web"

        def deployment(image):
            template = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "c", "image": image}]}}
            spec = {"selector": {"matchLabels": {"app": "web"}}, "template": template}
            return manifest("Deployment", "web", apiVersion="apps/v1", spec=spec)

        def report(*messages):
            """Plays the controller. Each message is that of an exceeded deadline, and None is a success."""
            status = dict.fromkeys(["replicas", "updatedReplicas", "readyReplicas", "availableReplicas"], 1)
            status["observedGeneration"] = self.member.get(path)["metadata"]["generation"]
            for message in messages:
                exceeded = {"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded", "message": message}
                self.member.must("PATCH", f"{path}/status", {"status": status | {"conditions": message and [exceeded]}})

        for target in self.targets:
            self.apply(deployment("broken"))
            report("first")
            code, output = self.wait_while_stopped([deployment("worse")], target, lambda: report("first", "second"))
            assert code == 1, output
            assert "ProgressDeadlineExceeded: second" in output
            code, output = self.wait_while_stopped([deployment("fixed")], target, lambda: report("second", None))
            assert code == 0, output

    def test_an_unseen_ending_causes_no_rollback(self):
        self.grant("ann", "get create patch delete", "configmaps secrets jobs")
        config = self.folder / "kubeconfig"
        config.write_text(self.member.kubeconfig.read_text().replace("token:", "as: ann\n    token:"))
        self.apply(config_map("settings"))
        code, output = self.wait_while_stopped(
            [job("migrate", "i")], f"--kubeconfig={config}",
            lambda: self.member.must("DELETE", f"{JOBS}/migrate?propagationPolicy=Background"), "--rollback-on-failure")
        assert "the outcome of 1 object is unknown; not rolled back" in output, output
        assert (code, self.outcomes()) == (1, ["unknown", "unknown"])

    def test_rights_and_budgets(self):
        for value in "first-value", "second-value":
            self.apply(config_map("a", k="1"), manifest("Secret", "far", "kube-system", stringData={"k": value}))
        outcome = "applySet=shop&version=2&outcome=failed"
        assert self.read("view=sets&namespace=default", "ann")[0] == 403
        self.grant("ann", "get list patch delete", "secrets")
        assert self.read("view=sets", "ann")[0] == 403
        assert "configmaps" in self.read("view=sets&namespace=default", "ann")[1]["omitted"]
        for status, response in [
            self.read("applySet=shop&view=status", "ann"), self.read("applySet=shop&view=changes&version=2", "ann"),
            apply(self.member, [], outcome, "ann"), apply(self.member, [], "applySet=shop&delete=true", "ann"),
        ]:
            assert status == 403
            assert "far" not in str(response)

        self.grant("ann", "get", "secrets configmaps", None)
        assert [member["drift"] for member in self.read("applySet=shop&view=status", "ann")[1]["members"]] == ["none", "none"]
        assert apply(self.member, [], "applySet=shop&delete=true", "ann")[0] == 403
        assert self.read("applySet=shop&view=changes&version=2", "ann")[0] == 403
        self.grant("ann", "read", "history", None)
        changes = self.read("applySet=shop&view=changes&version=2", "ann")[1]["changes"]
        assert "+  k: '***" in changes[0]["diff"]
        assert "-value" not in str(changes)

        self.apply(quota(**{"keelson.dev/storage": "1"}), query="")
        until(lambda: self.member.status(f"{MAPS}?dryRun=All", "POST", config_map("probe")) != 201, "the budget")
        self.apply(query=outcome)
        assert self.outcomes() == ["unknown", "failed"]
        assert self.apply(query="applySet=shop&delete=true")["summary"]["pruned"] == 2

    def test_crds(self):
        narrow = orders_with({"size": {"type": "integer", "maximum": 5}})
        wide = orders_with({"size": {"type": "integer"}, "note": {"type": "string"}})
        self.apply(narrow, config_map("settings", k="1"), manifest("Order", "own", size=1))
        self.apply(wide, config_map("settings", k="2"), manifest("Order", "own", size=1, note="n"))
        assert actions(self.roll_back(1))["orders.example.test"] == "configured"
        self.roll_back(2)
        self.apply(manifest("Order", "large", size=9), manifest("Order", "hidden", "kube-system", note="n"), query="")

        output = control("kube", "diff", "-f", "-", self.api, stdin=text([narrow]), code=2)
        assert "note of order.example.test/hidden in kube-system" in output
        assert "order.example.test/large in default becomes invalid: size" in output
        self.grant("ann", "get patch", "customresourcedefinitions", None)
        self.grant("ann", "get list patch", "orders configmaps secrets")
        output = messages(self.apply(narrow, query="dryRun=All&allow=drop-fields", user="ann"))
        assert "/large" in output
        assert "hidden" not in output
        assert "that you may not list" in output

        assert apply(self.member, [], f"{SET}&rollbackTo=1")[0] == 409
        leave = "&leaveCRDs=true"
        response = self.roll_back(1, "ann", leave)
        assert actions(response) == {"settings": "configured", "own": "configured"}
        assert "going back drops stored fields" in messages(response)
        assert "going back drops note of order.example.test/hidden" in messages(self.roll_back(1, more=leave))

        old = wide["spec"]["versions"][0]
        wide["spec"]["versions"] = [old | {"name": "v2"}]
        for crd in wide, annotated(wide, {"keelson.dev/replace": "true"}), hook(wide, "pre-upgrade"):
            output = messages(apply(self.member, [crd], SET)[1])
            assert "storage migration" in output
            self.assertNotRegex(output, "delete|keelson.dev/replace")
        wide["spec"]["versions"].append(old | {"storage": False})
        self.apply(wide, config_map("settings", k="3"))
        assert "its stored version v2" in messages(self.roll_back(2, more=leave))
        assert self.member.get(f"{MAPS}/settings")["data"] == {"k": "2"}

    def test_status_and_deletion(self):
        self.apply(config_map("adopted"), query="")
        self.apply(orders_with({}), job("waiting", "i"),
                   annotated(config_map("kept"), {"helm.sh/resource-policy": "keep"}),
                   *(config_map(name, k="1") for name in ("adopted", "changed", "missing")))
        self.apply(manifest("Order", "theirs"), query="applySet=configmap/shop-data")
        self.member.must("PATCH", f"{MAPS}/changed?fieldManager=kubectl-patch", {"data": {"k": "2"}})
        self.member.must("PATCH", f"{MAPS}/kept", {"data": {"of": "another writer"}})
        self.member.must("DELETE", f"{MAPS}/missing")

        for target in self.targets:
            self.assertRegex(control("kube", "applyset", "list", "-A", target),
                             r"default +shop +1 +not waited for +6 .*\n.*configmap/shop-data")
            members = json.loads(control("kube", "applyset", "status", "shop", "-o", "json", target))["members"]
            assert {member["name"]: member["drift"] for member in members if member["drift"] != "none"} == {
                "changed": "changed", "missing": "missing"}
            assert "configmap/changed pruned (dry run)" in control("kube", "applyset", "delete", "shop", target, stdin="n\n", code=1)
        assert "waiting: not complete" in control("kube", "applyset", "status", "shop", self.api)

        assert "2 pruned; apply set shop deleted\n" in control("kube", "applyset", "delete", "shop", self.api, stdin="y\n")
        for path in f"{MAPS}/adopted", f"{MAPS}/kept", CRD:
            assert not self.member.get(path)["metadata"].get("labels")
        self.member.get(f"{ORDERS}/theirs")
        assert "there is no apply set" in control("kube", "applyset", "delete", "shop", "--yes", self.api, code=1)
        control("kube", "applyset", "delete", "configmap/shop-data", "--yes", self.targets[1])
        assert control("get", "--prefix", "/keelson/kubernetes/applysets/", self.targets[1]) == ""


if __name__ == "__main__":
    unittest.main()
