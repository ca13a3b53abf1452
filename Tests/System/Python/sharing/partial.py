"""Commands that get a partial result, and authorization webhooks that deny or fail."""

import json
import re
import threading
import unittest
from collections.abc import Callable
from typing import Any

from harness import Case, named, until
from mock_server import MockServer
from review.support import GROUP, audit_flags, binding, core, manifest, rbac, rule, write_kubeconfig
from teams import ALL_MAPS, NAMESPACES, Teams, config_map, titles

OWN = "/apis/keelson.dev/v1"
OUTSIDE = "those outside the namespaces in which you have access"
FAILURE = "the SubjectAccessReview webhook failed"
HOST_POD = named("host", spec={"hostPID": True, "containers": [{"name": "c", "image": "i"}]})


def maps(namespace: str, *names: str) -> dict[str, Any]:
    return manifest("List", {"items": [manifest("ConfigMap", config_map(name, namespace=namespace)) for name in names]})


class Partial(Case):
    def start_teams(self, *flags: str) -> Teams:
        """ann may do everything in the namespace a, and nothing in b."""
        cluster = self.cluster = Teams(self, ["a", "b"], "--disable-admission-plugins=ServiceAccount", *flags)
        cluster.must("PATCH", f"{NAMESPACES}/a", {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}})
        cluster.add("a", "own")
        cluster.add("b", "foreign")
        cluster.bind("cluster-admin", "a")
        cluster.bind("keelson:list-visible")
        cluster.grant("ann", rule("read recover", "history", "keelson.dev"))
        self.ann = cluster.client("ann")
        return cluster

    def start_guarded(self, policy: str, *flags: str, timeout: str = "30s") -> Teams:
        """`self.decide` returns "pass", "deny" or "fail" for the attributes of each review."""
        self.decide: Callable[[dict[str, Any]], object] = lambda _: "pass"
        self.reviews: list[dict[str, Any]] = []

        def respond(_path: str, _headers: object, body: dict[str, Any]) -> tuple[int, object]:
            request = body["spec"]["resourceAttributes"]
            self.reviews.append(request)
            word = self.decide(request)
            return 400 if word == "fail" else 200, {**body, "status": {"allowed": False, "denied": word == "deny"}}

        mock = MockServer(self, respond)
        # A member that has timed out closes its connection.
        mock.handle_error = lambda *_: None
        webhook = {
            "timeout": timeout,
            "failurePolicy": policy,
            "cacheUnauthorizedRequests": False,
            "subjectAccessReviewVersion": "v1",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "matchConditions": [
                {"expression": "has(request.resourceAttributes) && request.user == 'ann'"},
                {"expression": "request.resourceAttributes.name != 'error' || request.extra['missing'] == []"},
            ],
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": str(write_kubeconfig(self.folder, mock.url, mock.ca, "m"))},
        }
        chain = [{"type": "Webhook", "name": "guard", "webhook": webhook}, {"type": "RBAC", "name": "rbac"}]
        config = self.folder / "chain.json"
        config.write_text(
            json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthorizationConfiguration", "authorizers": chain})
        )
        return self.start_teams(f"--authorization-config={config}", *flags)

    def respond_to(self, word: str, **attributes: str) -> None:
        self.decide = lambda request: word if attributes.items() <= request.items() else "pass"

    def command(self, *words: object) -> Any:
        return self.cluster.attempt(*words, "--kubeconfig", self.cluster.config_of("ann"))

    def expect(self, status: int, text: str, method: str, path: str, body: object = None, **options: Any) -> None:
        found, response = self.ann.call(method, path, body, **options)
        self.assertEqual(found, status, response)
        self.assertIn(text, json.dumps(response))

    def test_commands_say_what_is_missing(self) -> None:
        cluster = self.start_teams()
        cluster.grant("ann", rule("list", "clusterroles clusterrolebindings", GROUP))

        check = self.command("kube", "check-access", "--fail-on=never", "-o", "sarif")
        self.assertEqual(check.returncode, 2, check.stderr)
        [invocation] = json.loads(check.stdout)["runs"][0]["invocations"]
        self.assertFalse(invocation["executionSuccessful"])
        self.assertIn(f"rolebindings: {OUTSIDE}", json.dumps(invocation))
        for words in [["check-access"], ["who-can", "get", "secrets", "-A"], ["rights", "bob"]]:
            report = json.loads(self.command("kube", *words, "-o", "json").stdout)
            self.assertIn(f"rolebindings: {OUTSIDE}", report["unseen"], words)
            self.assertTrue(report["incomplete"], words)
        self.assertNotIn("incomplete", json.loads(self.command("kube", "who-can", "get", "secrets", "-n", "a", "-o", "json").stdout))
        self.assertIn(OUTSIDE, self.command("kube", "can", "bob", "get", "secrets", "-n", "b").stderr)

        for verb in ["get", "describe"]:
            self.assertEqual(self.command("kube", verb, "configmaps", "-A").stderr, f"Warning: the list of configmaps lacks {OUTSIDE}\n")
        self.assertEqual(self.command("kube", "get", "configmaps", "-n", "a").stderr, "")

        # The notice is the same if nothing was hidden, so it does not tell who has changed something.
        for selection in ["--since=1h", "--author=nobody"]:
            self.assertIn("lacks the changes of objects that you may not list", self.command("kube", "history", selection).stderr)
        self.assertNotIn("omitted", self.ann.get(f"{OWN}/history?namespace=a"))

        for verb in ["diff", "apply"]:
            result = self.command("kube", verb, "-f", cluster.write(maps("a", "new")), "--prune", "-l", "!tier")
            self.assertNotEqual(result.returncode, 0)
            self.assertIn("cannot list", result.stderr)

        revision = json.loads(cluster.ctl("put", "/registry/configmaps/a/damaged", "?", "-w", "json"))["header"]["revision"]
        past = self.command("kube", "get", "configmaps", "-n", "a", f"--revision={revision}")
        self.assertIn("lacks those that cannot be decoded", past.stderr)
        self.assertEqual(past.returncode, 1)

    def test_a_failure_is_no_denial_and_no_absence(self) -> None:
        cluster = self.start_guarded("Deny", *audit_flags(self.folder))
        cluster.bind("admin", "b")
        self.expect(200, "member", "POST", f"{OWN}/apply?namespace=a&applySet=set", maps("a", "member"))

        self.respond_to("fail", namespace="b")
        for path in [
            ALL_MAPS,
            f"{ALL_MAPS}?watch=true",
            NAMESPACES,
            f"{OWN}/history",
            f"{OWN}/search?namespace=b",
            f"{OWN}/search?namespaces=true",
        ]:
            self.expect(500, FAILURE, "GET", path)
        self.expect(500, FAILURE, "POST", f"{OWN}/apply", maps("b", "new"))
        for words in [["kube", "history", "--since=1h"], ["kube", "export", "configmaps", "-A", "--out", self.folder / "export"]]:
            result = self.command(*words)
            self.assertNotEqual(result.returncode, 0, words)
            self.assertIn(FAILURE, result.stderr)

        self.respond_to("fail", name="member")
        self.expect(500, FAILURE, "POST", f"{OWN}/apply?namespace=a&applySet=set&prune=true", maps("a", "other"))
        self.expect(500, FAILURE, "POST", f"{OWN}/apply?namespace=a&applySet=set&rollbackTo=1")
        self.respond_to("fail", verb="impersonate")
        self.expect(500, FAILURE, "GET", ALL_MAPS, headers={"Impersonate-User": "bob"})

        # The verb bind matters only for a role whose rights ann lacks.
        self.respond_to("fail", verb="bind")
        wide = manifest("RoleBinding", binding("wide", "cluster-admin", "bob"))
        self.expect(500, FAILURE, "POST", rbac("rolebindings", "b"), wide)
        self.expect(500, FAILURE, "POST", f"{OWN}/apply?namespace=b", wide)
        self.expect(201, "wide", "POST", rbac("rolebindings", "a"), wide)

        self.expect(403, "violates PodSecurity", "POST", core("pods", "a"), HOST_POD)
        log = self.folder / "audit.log"
        until(lambda: '"pod-security.kubernetes.io/enforce-policy":"baseline:latest"' in log.read_text(), "the audit event")
        events = map(json.loads, log.read_text().splitlines()[:-1])
        failed = next(each for each in events if each["requestURI"] == ALL_MAPS and each["stage"] == "ResponseComplete")
        self.assertEqual(failed["annotations"], {"authorization.k8s.io/reason": "internal error"})

        cluster.bind("cluster-admin")
        self.assertNotIn("omitted", self.ann.get(f"{OWN}/history"))
        self.respond_to("deny", namespace="b")
        self.assertIn("omitted", self.ann.get(f"{OWN}/history"))

    def test_no_opinion_leaves_decisions_to_rbac(self) -> None:
        self.start_guarded("NoOpinion")
        self.check_metrics()
        self.respond_to("fail")
        self.assertEqual(titles(self.ann.get(ALL_MAPS)["items"]), ["a/own"])
        self.expect(403, "violates PodSecurity", "POST", core("pods", "a"), HOST_POD)
        self.expect(200, "two", "POST", f"{OWN}/apply", maps("a", "one", "two"))
        self.expect(500, FAILURE, "GET", core("configmaps", "b"))
        self.assertIn(FAILURE, self.ann.get(f"{OWN}/search?namespace=b")["omitted"])
        history = self.command("kube", "history", "--since=1h")
        self.assertIn("configmaps/own", history.stdout)
        self.assertIn(FAILURE, history.stderr)

    def check_metrics(self) -> None:
        self.decide = lambda request: request["name"]
        for name, status in {"pass": 404, "deny": 403, "fail": 404, "error": 404}.items():
            self.assertEqual(self.ann.status(core(f"configmaps/{name}", "a")), status)
        self.ann.get("/apis")
        series = re.findall(r"(?m)^apiserver_authorization_(\w+_(?:total|count))\{(.*)\} (\S+)", self.cluster.etcd("/metrics").content)
        self.assertEqual(
            {" ".join([name, *re.findall('"(.*?)"', labels)]): float(value) for name, labels, value in series},
            {
                "decisions_total allowed rbac RBAC": 4,
                "decisions_total denied guard Webhook": 1,
                "match_condition_evaluation_errors_total guard Webhook": 1,
                "match_condition_evaluation_seconds_count guard Webhook": 5,
                "match_condition_exclusions_total guard Webhook": 1,
                "webhook_duration_seconds_count guard error": 1,
                "webhook_duration_seconds_count guard success": 2,
                "webhook_evaluations_fail_open_total guard error": 1,
                "webhook_evaluations_total guard error": 1,
                "webhook_evaluations_total guard success": 2,
            },
        )

    def test_an_apply_names_a_webhook_that_hangs(self) -> None:
        cluster = self.start_guarded("NoOpinion", timeout="500ms")
        released = threading.Event()
        self.addCleanup(released.set)
        self.decide = lambda _: released.wait()
        self.expect(500, FAILURE, "POST", f"{OWN}/apply", maps("a", *[f"m{number}" for number in range(30)]))
        self.assertEqual(cluster.status(core("configmaps/m0", "a")), 404)
        self.assertIn('fail_open_total{name="guard",result="timeout"}', cluster.etcd("/metrics").content)

    def test_a_webhook_gets_the_version_and_the_selectors(self) -> None:
        cluster = self.start_guarded("Deny")
        labels = "a=b,c notin (d,e),f,!g"
        query = f"?labelSelector={labels.replace(' ', '+')}&fieldSelector=metadata.name!=x"
        self.ann.get(core("configmaps", "a") + query)
        [listed] = self.reviews
        self.assertEqual([each["operator"] for each in listed["labelSelector"]["requirements"]], ["In", "NotIn", "Exists", "DoesNotExist"])

        raw = listed | {"labelSelector": {"rawSelector": labels}, "fieldSelector": {"rawSelector": "metadata.name!=x"}}
        for asked, sent in [(listed, listed), (raw, listed), (listed | {"version": ""}, listed | {"version": "*"})]:
            self.reviews.clear()
            cluster.create("/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": {"user": "ann", "resourceAttributes": asked}})
            self.assertEqual(self.reviews, [sent])
        self.ann.get(ALL_MAPS + query)
        self.assertEqual(self.reviews[-1], listed)
        self.ann.status("/apis/other.test/v3/namespaces/a/configmaps" + query)
        self.assertEqual(self.reviews[-1], listed | {"group": "other.test", "version": "v3"})

        spec = {"maxReplicas": 1, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}
        for version in ["v1", "v2"]:
            self.reviews.clear()
            scaler = {"apiVersion": f"autoscaling/{version}", "kind": "HorizontalPodAutoscaler", **named(version, spec=spec)}
            self.expect(200, version, "POST", f"{OWN}/apply?namespace=a", scaler)
            self.assertEqual({each["version"] for each in self.reviews}, {version})

    def test_a_recovery_stops_at_a_veto(self) -> None:
        cluster = self.start_guarded("Deny")
        path = core("configmaps/foreign", "b")
        cluster.must("DELETE", path)
        request = {"objects": [{"resource": "configmaps", "namespace": "b", "name": "foreign"}]}
        for word, verb, status, text in [
            ("deny", "get", 403, "cannot get"),
            ("deny", "create", 403, "cannot create"),
            ("fail", "create", 500, FAILURE),
        ]:
            self.respond_to(word, verb=verb, namespace="b")
            for is_dry_run in [True, False]:
                self.expect(status, text, "POST", f"{OWN}/recover", request | {"dryRun": is_dry_run})
        self.assertEqual(cluster.status(path), 404)

        # ann has no role in b, and needs none.
        self.respond_to("deny", verb="update")
        self.expect(200, "foreign", "POST", f"{OWN}/recover", request)
        revision = cluster.get(path)["metadata"]["resourceVersion"]
        cluster.must("PATCH", path, {"data": {"a": "changed"}})
        self.expect(403, "cannot update", "POST", f"{OWN}/recover", request | {"at": revision, "overwrite": True})


unittest.main()
