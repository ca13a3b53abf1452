"""An apply is planned for its result: what it frees, removes and replaces, and what others write meanwhile."""

import contextlib
import json
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from every_feature import Webhook
from harness import MAPS, PEERS, Case, Member, run, until
from support import APPLY, ORDERS, apply, binding, collection, config_map, control, guard, manifest, must_apply, quota, start_members, text

SET = "applySet=configmap/shop&prune=true"
ROLLBACK = "applySet=configmap/shop&rollbackTo="
SERVICES = collection("Service", "default")


def service(name, node_port=None, **spec):
    return manifest("Service", name, "default", spec={"type": "NodePort", "ports": [{"port": 80, "nodePort": node_port}], **spec})


def annotated(item, **rules):
    item["metadata"]["annotations"] = {f"keelson.dev/{name}": value for name, value in rules.items()}
    return item


def used(member, resource):
    return member.get(collection("ResourceQuota", "default") + "/q")["status"].get("used", {}).get(resource)


class Results(Case):
    def start_webhook(self, decide):
        webhook = Webhook(self.folder, lambda _path, request: decide(request))
        self.addCleanup(webhook.server_close)
        return webhook

    def start_audited(self):
        log, policy = self.folder / "audit.log", self.folder / "policy.json"
        policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}))
        member = Member(self, f"--audit-log-path={log}", f"--audit-policy-file={policy}").start()

        def writes(name):
            member.process.stop()
            return [event for event in map(json.loads, log.read_text().splitlines())
                    if event["stage"] == "ResponseComplete" and event.get("objectRef", {}).get("name") == name and event["verb"] != "get"]

        return member, writes

    def test_a_prune_frees_ports_addresses_and_quota(self):
        member = Member(self).start()
        must_apply(member, [quota(services="2", secrets="1")])
        must_apply(member, [service("front", 30080), manifest("Secret", "a")], SET)
        address = member.get(f"{SERVICES}/front")["spec"]["clusterIP"]
        renamed = [service("storefront", 30080, clusterIP=address), manifest("Secret", "b")]
        assert "exceeded quota" in apply(member, [*renamed, manifest("Secret", "c")], SET)[1]["message"]
        assert member.call("POST", f"{APPLY}?{SET}", "# Nothing.", {"Content-Type": "application/yaml"})[0] == 400
        assert must_apply(member, renamed, SET)["summary"]["pruned"] == 2
        assert member.get(f"/apis/networking.k8s.io/v1/ipaddresses/{address}")["spec"]["parentRef"]["name"] == "storefront"
        assert member.status(collection("Service", "kube-public"), "POST", service("x", 30080) | {"metadata": {"name": "x"}}) == 422

    def test_a_lowered_quota_allows_no_exchange(self):
        member = Member(self).start()

        def secret(name, value="1"):
            return annotated(manifest("Secret", name, immutable=True, stringData={"k": value}), replace="true")

        must_apply(member, [secret("a"), secret("b"), service("s")], SET)
        lowered = quota(secrets="1", services="0")
        assert "exceeded quota" in apply(member, [lowered, secret("a"), secret("c")], SET)[1]["message"]
        must_apply(member, [lowered])
        until(lambda: used(member, "secrets") == "2", "the quota's usage")
        for objects in [secret("a"), secret("c")], [secret("a"), secret("b", "2")], [service("t")]:
            for mode in "&dryRun=All&diff=true", "":
                assert "exceeded quota" in apply(member, objects, SET + mode)[1]["message"]
        must_apply(member, [secret("a"), secret("b"), service("s", type="ClusterIP")], SET)
        must_apply(member, [secret("c")], SET)

    def test_unrelated_writers_cause_no_new_plan(self):
        # The ranges are so small that the other writer takes what the plan has picked.
        member = Member(self, "--service-cluster-ip-range=10.0.0.0/27", "--service-node-port-range=30000-30019").start()
        calls = []

        def decide(request):
            calls.append(request["name"])
            for number in range(4):
                member.create(SERVICES, service(f"{request['name']}-{number}"))
            return {}

        must_apply(member, [guard("w", self.start_webhook(decide), "busy")])
        for name, query in ("busy-a", SET), ("busy-b", "atomic=false"):
            ours = [service(f"{name}-own-{number}") for number in range(5)]
            # Dependents are planned last.
            last = config_map(name)
            last["metadata"]["ownerReferences"] = [{"apiVersion": "v1", "kind": "Service", "name": f"{name}-own-0", "uid": "new"}]
            must_apply(member, [quota(services=str(40 + len(calls))), *ours, last], query)
        assert calls == ["busy-a", "busy-b"]

        specs = [item["spec"] for item in member.get(SERVICES)["items"] if item["metadata"]["name"] != "kubernetes"]
        assert len({spec["clusterIP"] for spec in specs}) == len({spec["ports"][0]["nodePort"] for spec in specs}) == 18
        assert len(member.get("/apis/networking.k8s.io/v1/ipaddresses")["items"]) == 19
        until(lambda: used(member, "services") == "19", "the quota's usage")

    def test_writers_at_another_member(self):
        first, _, last = start_members(self)
        must_apply(first, [quota(configmaps="100000")])
        is_done, created = threading.Event(), []

        def write():
            while not is_done.wait(0.01):
                created.append(first.create(MAPS, config_map(f"other-{len(created)}")))

        ours = [config_map(f"own-{number}") for number in range(200)] + [service("own")]
        with ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                until(lambda: created, "the other writer")
                must_apply(last, ours, SET)
            finally:
                is_done.set()
            writer.result()
        until(lambda: used(first, "configmaps") == str(len(first.get(MAPS)["items"])), "the quota's usage")

    def test_what_others_take_meanwhile_is_not_given_twice(self):
        member, others = Member(self).start(), []

        def decide(_request):
            while others:
                member.create(*others.pop())
            return {}

        must_apply(member, [guard("w", self.start_webhook(decide), "busy"), quota(secrets="1")])
        until(lambda: used(member, "secrets") == "0", "the quota's usage")
        others.append((collection("Secret", "default"), manifest("Secret", "theirs")))
        assert "exceeded quota" in apply(member, [manifest("Secret", "ours"), config_map("busy")])[1]["message"]
        others.append((SERVICES, service("theirs", 30080)))
        assert "already allocated" in apply(member, [service("ours", 30080), config_map("busy")])[1]["message"]

    def test_a_removed_webhook_does_not_judge(self):
        member, writes = self.start_audited()
        webhook = self.start_webhook(lambda _request: {"allowed": False})
        verbs = ["get", "create", "patch"]
        must_apply(member, [manifest("ClusterRole", "ann", rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": verbs}]),
                            binding("ann", None, "ann", "ann", "ClusterRole") | {"kind": "ClusterRoleBinding"}])
        empty = guard("w", webhook, "judged") | {"webhooks": []}
        for first in [config_map("judged", k="1")], [config_map("judged", k="1"), empty]:
            number = must_apply(member, first, SET)["version"]
            must_apply(member, [config_map("judged", k="2"), guard("w", webhook, "judged")], SET)
            assert apply(member, [config_map("judged", k="3"), guard("w", webhook, "judged")], SET)[0] != 200
            if empty not in first:
                assert apply(member, [], f"{ROLLBACK}{number}", user="ann")[0] == 403
            must_apply(member, [], f"{ROLLBACK}{number}")
            assert member.get(f"{MAPS}/judged")["data"] == {"k": "1"}
        notes = [event["annotations"].get("apply.keelson.dev/removed-admission")
                 for event in writes("judged") if event["responseStatus"]["code"] < 300]
        assert notes == [None, None, "validatingwebhookconfiguration.admissionregistration.k8s.io/w", None, notes[2]]

    def test_a_replacement_is_a_deletion_and_a_creation(self):
        member, writes = self.start_audited()

        def fixed(value):
            return annotated(config_map("fixed", k=value) | {"immutable": True}, replace="true")

        webhook = self.start_webhook(lambda request: {"allowed": "refused" not in str(request)})
        must_apply(member, [fixed("1"), guard("w", webhook, "fixed")])
        start = member.get(MAPS)["metadata"]["resourceVersion"]
        assert apply(member, [fixed("refused"), config_map("other")], "atomic=false")[0] != 200
        assert must_apply(member, [fixed("2")])["objects"][0]["action"] == "replaced"
        member.must("DELETE", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/w")
        assert "configmap/fixed replaced" in control("apply", "-f", "-", f"--endpoints={member.endpoint}", stdin=text([fixed("3")]))

        with contextlib.closing(member.connect()) as connection:
            response = connection.stream("GET", f"{MAPS}?watch=1&resourceVersion={start}&fieldSelector=metadata.name%3Dfixed")
            events = [json.loads(response.readline()) for _ in range(4)]
        assert [(event["type"], event["object"]["data"]["k"]) for event in events] == [
            ("DELETED", "1"), ("ADDED", "2"), ("DELETED", "2"), ("ADDED", "3")]
        assert [(event["verb"], event["responseStatus"]["code"]) for event in writes("fixed")][1:5] == [
            ("delete", 409), ("create", 400), ("delete", 200), ("create", 201)]

    def test_deleting_the_parent_names_the_members(self):
        member = Member(self).start()
        rules = [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["get", "delete"]}]
        must_apply(member, [manifest("Role", "ann", rules=rules), binding("ann", "default", "ann", "ann")])
        must_apply(member, [config_map("a"), manifest("Secret", "private")], SET)
        assert "secret/private in default" in control("kube", "delete", "configmap/shop", "--dry-run", f"--endpoints={member.endpoint}")
        words = [f"--kubeconfig={member.kubeconfig}", "--as=ann", "delete", "configmap", "shop", "--wait=false"]
        assert "which stay: configmap/a in default, 1 not shown" in run(PEERS / "bin/kubectl", f"--cache-dir={self.folder}", *words).stderr


class Waiting(Case):
    def test_success_failure_and_timeout(self):
        member = Member(self).start()
        words = ["apply", "-f", "-", "--applyset=shop", "--prune", "--wait", "--rollback-on-failure"]
        api = f"--kubeconfig={member.kubeconfig}"

        def order(condition, status):
            return text([ORDERS, manifest("Order", "a", status={"conditions": [{"type": condition, "status": status, "reason": "Why"}]})])

        assert "no earlier version" in control(*words, api, stdin=order("Stalled", "True"), code=1)
        for target in api, f"--endpoints={member.endpoint}":
            assert "2 objects ready" in control(*words, target, stdin=order("Ready", "True"))
            for failing, more in (order("Stalled", "True"), []), (order("Ready", "False"), ["--timeout=1s"]):
                output = control(*words, target, *more, stdin=failing, code=1)
                assert "order.example.test/a in default: Why" in output
                assert member.get(collection("Order", "default") + "/a")["status"]["conditions"][0] == {
                    "type": "Ready", "status": "True", "reason": "Why"}

        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(control, *words, api, stdin=order("Ready", "Unknown"), code=1)
            until(lambda: "Unknown" in str(member.get(collection("Order", "default"))), "the first apply")
            control("apply", "-f", "-", "--applyset=shop", api, stdin=order("Stalled", "True"))
            assert "not rolled back" in waiting.result()

        template = {"spec": {"restartPolicy": "Never", "containers": [{"name": "c", "image": "i"}]}}
        job = manifest("Job", "j", spec={"template": template}) | {"apiVersion": "batch/v1"}
        assert "will not become ready" in control("apply", "-f", "-", "--wait", "--timeout=1s", api, stdin=text([job]), code=1)


if __name__ == "__main__":
    unittest.main()
