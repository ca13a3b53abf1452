"""What admission webhooks, policies, Pod Security and quotas see and leave behind, as in kube-apiserver."""

import base64
import json
import threading
import time
import unittest

from harness import MAPS, PODS, PROGRAMS, Case, Member, Pair, named, pod, run, until
from mock_server import MockServer
from support import Cluster, core, manifest, rule

ADMISSION = "/apis/admissionregistration.k8s.io/v1"
LABEL_PATCH = [{"op": "add", "path": "/metadata/labels", "value": {"a": "b"}}]


def rules(resource="configmaps"):
    return [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": [resource]}]


class AdmissionCase(Case):
    def start_audited(self, *flags):
        policy = self.folder / "policy.json"
        policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Request"}]}))
        self.log = self.folder / "audit.log"
        return Cluster(self, f"--audit-policy-file={policy}", f"--audit-log-path={self.log}", "--audit-log-mode=blocking", *flags)

    def event(self, response):
        """In blocking mode, the last event is written before the response."""
        events = [json.loads(line) for line in self.log.read_text().splitlines()]
        [event] = [each for each in events if (each["auditID"], each["stage"]) == (response.headers["Audit-Id"], "ResponseComplete")]
        return event

    def call(self, client, *request):
        connection = client.connect()
        self.addCleanup(connection.close)
        return connection.call(*request)

    def configuration(self, **plugins):
        path = self.folder / "admission.json"
        entries = [{"name": name, "configuration": {"apiVersion": "apiserver.config.k8s.io/v1", **body}} for name, body in plugins.items()]
        path.write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AdmissionConfiguration", "plugins": entries}))
        return f"--admission-control-config-file={path}"


class BlockingAudit(AdmissionCase):
    def test_a_refused_watch_is_logged_before_its_response(self):
        member = self.start_audited()
        response = self.call(member.client("ann"), "GET", MAPS + "?watch=1")
        self.assertEqual(self.event(response)["responseStatus"]["code"], 403)

    def test_a_rule_for_bodies_logs_none_of_a_configmap(self):
        member = self.start_audited()
        event = self.event(self.call(member, "POST", MAPS, named("a", data={"k": "v"})))
        self.assertEqual(event["level"], "Metadata")
        self.assertNotIn("requestObject", event)


class Policies(AdmissionCase):
    def add_policy(self, member, name, expression, actions):
        spec = {"matchConstraints": {"resourceRules": rules()}, "validations": [{"expression": expression, "message": name}]}
        member.create(ADMISSION + "/validatingadmissionpolicies", named(name, spec=spec))
        binding = named(name, spec={"policyName": name, "validationActions": actions})
        member.create(ADMISSION + "/validatingadmissionpolicybindings", binding)

    def test_deleting_a_collection_is_admitted_like_deleting_its_objects(self):
        member = self.start_audited()
        for name in "ab":
            member.create(MAPS, named(name))
        member.grant("ann", rule("deletecollection", "configmaps"))
        member.grant("ann", rule("get", "secrets"))
        self.add_policy(member, "readers", "authorizer.group('').resource('secrets').check('get').allowed()", ["Deny"])
        self.add_policy(member, "noted", "oldObject.metadata.name != 'a'", ["Warn", "Audit"])

        response = self.call(member.client("ann"), "DELETE", MAPS)

        self.assertEqual(response.status, 200, response.content)
        self.assertEqual(len(response.warnings), 1)
        self.assertIn("noted", response.warnings[0])
        self.assertIn("noted", self.event(response)["annotations"]["validation.policy.admission.k8s.io/validation_failure"])

    def test_deleting_a_collection_is_no_way_around_a_protected_name(self):
        member = Cluster(self)
        member.create(MAPS, named("kept"))
        self.add_policy(member, "protection", "request.name != 'kept'", ["Deny"])
        self.assertEqual(member.status(MAPS, "DELETE"), 422)
        self.assertEqual(member.status(MAPS + "/kept"), 200)

    def test_a_policy_can_forbid_deleting_a_collection_by_the_missing_name(self):
        member = Cluster(self)
        member.create(MAPS, named("a"))
        self.add_policy(member, "singly", "has(request.name)", ["Deny"])
        self.assertEqual(member.status(MAPS, "DELETE"), 422)
        self.assertEqual(member.status(MAPS + "/a", "DELETE"), 200)

    def test_a_mutating_policy_of_v1beta1_needs_a_flag_and_is_stored_as_before(self):
        beta = ADMISSION + "beta1"
        member = Cluster(self)
        self.assertEqual(member.status(beta + "/mutatingadmissionpolicies"), 404)

        member.restart("--runtime-config=admissionregistration.k8s.io/v1beta1=true")
        mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": "Object{data: {'a': 'b'}}"}}
        spec = {"matchConstraints": {"resourceRules": [rules()[0] | {"operations": ["CREATE"]}]}, "mutations": [mutation],
                "reinvocationPolicy": "Never"}
        member.create(beta + "/mutatingadmissionpolicies", named("add", spec=spec))
        member.create(beta + "/mutatingadmissionpolicybindings", named("add", spec={"policyName": "add"}))

        self.assertEqual(member.create(MAPS, named("a"))["data"], {"a": "b"})
        self.assertEqual(member.get(ADMISSION + "/mutatingadmissionpolicies/add")["spec"]["failurePolicy"], "Fail")
        stored = member.ctl("get", "/registry/mutatingadmissionpolicies/add", "--print-value-only")
        self.assertEqual(json.loads(stored)["apiVersion"], "admissionregistration.k8s.io/v1beta1")

    def test_a_reserved_word_may_be_escaped(self):
        member = Cluster(self)
        self.add_policy(member, "escaped", "request.__namespace__ != 'default'", ["Deny"])
        self.assertTrue(member.call("POST", MAPS, named("a"))[1]["message"].endswith("denied request: escaped"))

    def test_a_stored_expression_that_kubernetes_rejects_keeps_working(self):
        member = Cluster(self)
        spec = {"matchConstraints": {"resourceRules": rules()}, "validations": [{"expression": "math.abs(-1) == 2", "message": "old"}]}
        policy = named("old", apiVersion="admissionregistration.k8s.io/v1", kind="ValidatingAdmissionPolicy", spec=spec)
        policies = ADMISSION + "/validatingadmissionpolicies"
        self.assertIn("undeclared reference to 'math'", member.call("POST", policies, policy)[1]["message"])

        policy["metadata"]["uid"] = "1"
        member.ctl("put", "/registry/validatingadmissionpolicies/old", json.dumps(policy))
        binding = named("old", spec={"policyName": "old", "validationActions": ["Deny"]})
        member.create(ADMISSION + "/validatingadmissionpolicybindings", binding)
        member.must("PATCH", policies + "/old", {"spec": {"validations": [{"expression": "true"}, *spec["validations"]]}})
        self.assertTrue(member.call("POST", MAPS, named("a"))[1]["message"].endswith("denied request: old"))


class Webhooks(AdmissionCase):
    def setUp(self):
        super().setUp()
        self.seen, self.calls = {}, []
        self.mock = MockServer(self, self.respond)

    def respond(self, path, headers, review):
        self.seen[path] = headers["Authorization"]
        self.request = review["request"]
        response = {"uid": review["request"]["uid"], "allowed": True}
        patches = {"/label": LABEL_PATCH, "/damage": [{"op": "remove", "path": "/metadata/managedFields/0/fieldsType"}]}
        patches["/relabel"] = [LABEL_PATCH[0] | {"value": {"a": "c"}}]
        self.calls.append(path)
        if path in patches:
            response |= {"patchType": "JSONPatch", "patch": base64.b64encode(json.dumps(patches[path]).encode()).decode()}
        if path == "/slow":
            time.sleep(3)
        if path == "/stuck":
            time.sleep(12)
        return 500 if path == "/broken" else 200, {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response}

    def test_a_slow_request_is_logged_with_the_time_of_its_impersonation(self):
        member = self.start_audited()
        self.register(member, "validating", "slow", timeoutSeconds=1)
        headers = {"Impersonate-User": "bob", "Impersonate-Group": "system:masters"}
        name = "apiserver.latency.k8s.io/impersonation"

        event = self.event(self.call(member, "POST", MAPS, named("a"), headers))

        self.assertRegex(event["annotations"][name], r"^\d+µs$")

    def test_only_webhooks_see_reviews_and_only_if_a_feature_gate_is_off(self):
        everything = [{"apiGroups": ["authentication.k8s.io"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}]
        member = Cluster(self)
        self.register(member, "validating", "review", rules=everything)
        spec = {"matchConstraints": {"resourceRules": everything}, "validations": [{"expression": "false"}]}
        member.create(ADMISSION + "/validatingadmissionpolicies", named("none", spec=spec))
        binding = named("none", spec={"policyName": "none", "validationActions": ["Deny"]})
        member.create(ADMISSION + "/validatingadmissionpolicybindings", binding)

        member.user()
        self.assertEqual(self.calls, [])

        member.restart("--feature-gates=ExcludeAdmissionWebhookVirtualResources=false")
        member.user()
        self.assertEqual(self.request["kind"]["kind"], "SelfSubjectReview")

    def register(self, member, kind, *paths, resource="configmaps", **fields):
        webhooks = [
            {
                "name": f"{path}.example.test",
                "admissionReviewVersions": ["v1"],
                "sideEffects": "None",
                "failurePolicy": "Ignore",
                "rules": rules(resource),
                "clientConfig": {"url": f"{self.mock.url}/{path}", "caBundle": base64.b64encode(self.mock.ca.read_bytes()).decode()},
                **fields,
            }
            for path in paths
        ]
        member.create(f"{ADMISSION}/{kind}webhookconfigurations", named(resource, webhooks=webhooks))

    def test_the_audit_log_says_what_each_webhook_did(self):
        member = self.start_audited()
        self.register(member, "mutating", "allow", "label", "broken", resource="serviceaccounts")
        self.register(member, "validating", "broken", resource="serviceaccounts")

        annotations = self.event(self.call(member, "POST", core("serviceaccounts"), named("a")))["annotations"]

        def call(index):
            return json.loads(annotations[f"mutation.webhook.admission.k8s.io/round_0_index_{index}"])

        self.assertEqual([call(index)["mutated"] for index in range(3)], [False, True, False])
        self.assertEqual(call(1), {"configuration": "serviceaccounts", "webhook": "label.example.test", "mutated": True})
        self.assertEqual(json.loads(annotations["patch.webhook.admission.k8s.io/round_0_index_1"])["patch"], LABEL_PATCH)
        self.assertEqual(annotations["failed-open.mutation.webhook.admission.k8s.io/round_0_index_2"], "broken.example.test")
        self.assertEqual(annotations["failed-open.validating.webhook.admission.k8s.io/round_0_index_0"], "broken.example.test")

    def test_the_patch_of_a_secret_is_not_logged(self):
        member = self.start_audited()
        self.register(member, "mutating", "label", resource="secrets")
        annotations = self.event(self.call(member, "POST", core("secrets"), named("a")))["annotations"]
        self.assertEqual([name for name in annotations if "webhook" in name], ["mutation.webhook.admission.k8s.io/round_0_index_0"])

    def test_a_request_that_times_out_in_a_webhook_writes_nothing(self):
        member = Cluster(self)
        self.register(member, "validating", "slow")
        self.assertEqual(member.status(MAPS + "?timeout=1s", "POST", named("a")), 504)
        self.assertEqual(member.status(MAPS + "/a"), 404)

    def test_a_webhook_that_hangs_does_not_keep_a_member_from_getting_ready(self):
        member = Cluster(self)
        self.register(member, "validating", "stuck", resource="serviceaccounts")
        for index in range(40):
            member.create("/api/v1/namespaces", named(f"team-{index}"))

        member.restart()

        until(lambda: member.status("/readyz") == 200, "readiness")
        self.assertLess(len(member.must("GET", "/api/v1/serviceaccounts")["items"]), 40)

    def test_a_webhook_is_reinvoked_even_for_the_object_that_it_has_seen(self):
        member = Cluster(self)
        self.register(member, "mutating", "label", "relabel", resource="secrets", reinvocationPolicy="IfNeeded")
        member.create(core("secrets"), named("a"))
        self.assertEqual(self.calls, ["/label", "/relabel"] * 2)

    def test_a_webhook_that_prefers_http2_is_called_over_http1(self):
        # The mock speaks only HTTP/1.1, so a client that accepted this offer would not be understood.
        self.mock.socket.context.set_alpn_protocols(["h2", "http/1.1"])
        member = Cluster(self)
        self.register(member, "validating", "plain", resource="secrets", failurePolicy="Fail")
        member.create(core("secrets"), named("a"))
        self.assertEqual(self.calls, ["/plain"])

    def test_a_webhook_recognizes_the_deletion_of_a_collection(self):
        member = Cluster(self)
        member.create(core("secrets"), named("a"))
        conditions = [{"name": "collection", "expression": "request.operation == 'DELETE' && !has(request.name)"}]
        self.register(member, "validating", "allow", resource="secrets", matchConditions=conditions)
        member.must("DELETE", core("secrets"))
        self.assertEqual((self.request.get("name"), self.request["oldObject"]["metadata"]["name"]), (None, "a"))

    def test_damaged_managed_fields_are_restored(self):
        member = Cluster(self)
        before = member.create(MAPS, named("a", data={"a": "b"}))["metadata"]["managedFields"]
        self.register(member, "mutating", "damage")
        response = self.call(member, "PATCH", MAPS + "/a", {})
        self.assertEqual(response.content["metadata"]["managedFields"], before)
        self.assertIn("managedFields was in an invalid state after admission", response.warnings[0])

    def kubeconfig(self, name, users):
        path = self.folder / name
        path.write_text(json.dumps({"kind": "Config", "users": [{"name": host, "user": user} for host, user in users.items()]}))
        return {"kind": "WebhookAdmissionConfiguration", "kubeConfigFile": str(path)}

    def test_each_kind_of_webhook_gets_the_credentials_for_its_host(self):
        authority = Pair(self.folder / "clients")
        pair = Pair(self.folder / "member", authority, "clientAuth")
        self.mock.require_client_certificate(authority)
        identity = {"client-certificate": str(pair.certificate), "client-key": str(pair.key)}
        address = self.mock.url.removeprefix("https://")
        exact = {address: identity | {"token": "exact"}, "127.0.0.1": {"token": "443"}, "*": {"token": "any"}}
        flag = self.configuration(
            MutatingAdmissionWebhook=self.kubeconfig("mutating", exact),
            ValidatingAdmissionWebhook=self.kubeconfig("validating", {"*.example.test": {"token": "other"}, "*": identity}),
        )
        member = Cluster(self, flag)
        self.register(member, "mutating", "first")
        self.register(member, "validating", "second")
        member.create(MAPS, named("a"))
        self.assertEqual(self.seen, {"/first": "Bearer exact", "/second": None})

    def test_unusable_credentials_stop_the_start(self):
        first, second = Pair(self.folder / "first"), Pair(self.folder / "second")
        cases = {
            "exec is not supported": {"exec": {"command": "c"}},
            "user *: ": {"client-certificate": str(first.certificate), "client-key": str(second.certificate)},
        }
        for message, user in cases.items():
            flag = self.configuration(MutatingAdmissionWebhook=self.kubeconfig("users", {"*": user}))
            self.assertIn(message, run(PROGRAMS / "keelson", *Member(self).flags, flag).stderr)


class Plugins(AdmissionCase):
    def test_a_pod_waits_a_moment_for_the_default_account(self):
        member = Cluster(self, "--kube-controllers=")
        self.assertEqual(member.status(PODS, "POST", pod("alone")), 403)

        statuses = []
        request = threading.Thread(target=lambda: statuses.append(member.status(PODS, "POST", pod("early"))))
        request.start()
        time.sleep(0.2)
        member.create(core("serviceaccounts"), named("default"))
        request.join()
        self.assertEqual(statuses, [201])

    def test_pod_security_counts_each_write_once(self):
        exemptions = {"apiVersion": "pod-security.admission.config.k8s.io/v1", "exemptions": {"runtimeClasses": [], "usernames": ["ann"]}}
        member = Cluster(self, self.configuration(PodSecurity={"kind": "PodSecurityConfiguration", **exemptions}))
        member.grant("ann", rule("create", "pods"))
        labels = {"pod-security.kubernetes.io/enforce": "baseline", "pod-security.kubernetes.io/audit": "restricted"}
        member.must("PATCH", "/api/v1/namespaces/default", {"metadata": {"labels": labels}})
        privileged = pod("p", securityContext={"privileged": True})

        member.create(PODS, pod("a"))
        self.assertEqual(member.status(PODS, "POST", privileged), 403)
        member.client("ann").create(PODS, privileged)

        def total(*words):
            return sum(float(line.split()[-1]) for line in member.get("/metrics").splitlines() if all(word in line for word in words))

        evaluations = "pod_security_evaluations_total{"
        self.assertEqual(total(evaluations, '"enforce"', '"allow"', '"baseline"'), 1)
        self.assertEqual(total(evaluations, '"enforce"', '"deny"'), 1)
        self.assertEqual(total(evaluations, '"audit"', '"deny"', '"restricted"'), 2)
        self.assertEqual(total("pod_security_exemptions_total{"), 1)

    def test_limited_resources_need_a_quota(self):
        critical = {"scopeName": "PriorityClass", "operator": "In", "values": ["system-node-critical"]}
        limited = [{"resource": "pods", "matchScopes": [critical]}, {"resource": "services", "matchContains": ["nodeports"]}]
        member = Cluster(self, self.configuration(ResourceQuota={"kind": "ResourceQuotaConfiguration", "limitedResources": limited}))
        important = pod("important")
        important["spec"]["priorityClassName"] = "system-node-critical"
        atomic = ("/apis/keelson.dev/v1/apply?namespace=default", "POST", manifest("Pod", important))
        exposure = (core("services") + "/s", "PATCH", {"spec": {"type": "NodePort"}})

        member.create(PODS, pod("plain"))
        member.create(core("services"), named("s", spec={"ports": [{"port": 80}]}))
        self.assertIn("insufficient quota to match these scopes", member.call("POST", PODS, important)[1]["message"])
        self.assertIn("insufficient quota to match these scopes", json.dumps(member.call("POST", atomic[0], atomic[2])[1]))
        self.assertIn("insufficient quota to consume: services.nodeports", member.call("PATCH", exposure[0], exposure[2])[1]["message"])

        quotas = core("resourcequotas")
        member.create(quotas, named("critical", spec={"hard": {"pods": "5"}, "scopeSelector": {"matchExpressions": [critical]}}))
        member.create(quotas, named("ports", spec={"hard": {"services.nodeports": "1"}}))
        until(lambda: all(quota["status"] for quota in member.get(quotas)["items"]), "the count")
        self.assertEqual(member.status(*exposure), 200)
        self.assertEqual(member.status(*atomic), 200)
        self.assertEqual(member.get(quotas + "/critical")["status"]["used"], {"pods": "1"})


class Authorization(AdmissionCase):
    def test_a_denial_hides_which_methods_a_resource_has(self):
        member = Cluster(self)
        for method, path, status in [("OPTIONS", PODS, 405), ("GET", core("bindings"), 405), ("GET", core("bindings") + "/a", 404)]:
            self.assertEqual((member.client("ann").status(path, method), member.status(path, method)), (403, status))

    def test_without_rbac_only_probes_get_the_public_paths(self):
        member = Cluster(self, "--authorization-mode=AlwaysDeny")
        for path in ("/healthz", "/version"):
            self.assertEqual([client.status(path) for client in (member.client(""), member, member.client("ann"))], [200, 200, 403])

    def test_the_status_page_is_for_monitors(self):
        member = Cluster(self, users={"ann": [], "monitor": ["system:monitoring"]})
        self.assertEqual(member.client("ann").status("/statusz"), 403)
        self.assertRegex(member.client("monitor").get("/statusz"), r"Started: 20\S+Z\nUp: 0 hr \d+ min")

    def test_the_audit_log_says_what_allowed_an_impersonation(self):
        member = self.start_audited()
        request = (member.client("ann"), "GET", PODS, None, {"Impersonate-User": "bob"})
        self.assertNotIn("authorization.k8s.io/decision", self.event(self.call(*request)).get("annotations", {}))

        member.grant("ann", rule("impersonate:user-info", "users", "authentication.k8s.io"), rule("impersonate-on:user-info:list", "pods"))
        event = self.event(self.call(*request))
        self.assertEqual(event["authenticationMetadata"], {"impersonationConstraint": "impersonate:user-info"})
        self.assertEqual(event["annotations"]["authorization.k8s.io/decision"], "forbid")

    def test_each_impersonation_is_counted_once(self):
        member = Cluster(self)
        request = (member.client("ann"), "GET", PODS, None, {"Impersonate-User": "bob"})
        self.call(*request)
        member.grant("ann", rule("impersonate", "users"))
        self.call(*request)

        counts = [line for line in member.get("/metrics").splitlines() if line.startswith("apiserver_impersonation_") and "_total" in line]
        self.assertCountEqual(
            [line.removeprefix("apiserver_impersonation_") for line in counts],
            [
                'attempts_total{decision="allowed",mode="legacy"} 1',
                'attempts_total{decision="denied",mode=""} 1',
                'authorization_attempts_total{decision="allowed",mode="legacy"} 1',
                'authorization_attempts_total{decision="denied",mode="legacy"} 1',
                'authorization_attempts_total{decision="denied",mode="user-info"} 2',
            ],
        )

    def test_a_deleted_public_binding_returns_with_the_subjects_of_discovery(self):
        member = Cluster(self)
        bindings = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/system:"
        hardened = {"metadata": {"annotations": {"rbac.authorization.kubernetes.io/autoupdate": "false"}}}
        subjects = member.must("PATCH", bindings + "discovery", hardened)["subjects"]
        member.must("DELETE", bindings + "public-info-viewer")

        member.process.stop()
        member.launch()
        until(lambda: member.status("/readyz") == 200, "readiness", interval=0.001)
        self.assertEqual(member.get(bindings + "public-info-viewer")["subjects"], subjects)


class StoredTokens(AdmissionCase):
    def setUp(self):
        super().setUp()
        self.member, self.secret = Cluster(self), core("secrets") + "/token"
        self.member.create(core("serviceaccounts"), named("robot"))
        metadata = {"name": "token", "annotations": {"kubernetes.io/service-account.name": "robot"}}
        self.member.create(core("secrets"), {"metadata": metadata, "type": "kubernetes.io/service-account-token"})
        token = until(lambda: self.member.get(self.secret).get("data", {}).get("token"), "the token")
        self.robot = self.member.client(base64.b64decode(token).decode())

    def label(self, name, value):
        self.member.must("PATCH", self.secret, {"metadata": {"labels": {f"kubernetes.io/legacy-token-{name}": value}}})

    def test_a_use_is_recorded_once_a_day(self):
        def last_used():
            return self.member.get(self.secret)["metadata"]["labels"]["kubernetes.io/legacy-token-last-used"]

        tracking = self.member.get(core("configmaps", "kube-system") + "/kube-apiserver-legacy-service-account-token-tracking")
        self.label("last-used", "2020-01-01")
        self.robot.get("/api")
        until(lambda: last_used() >= tracking["data"]["since"], "the label")

        self.label("last-used", time.strftime("%Y-%m-%d", time.gmtime(time.time() + 3600)))
        before = self.member.get(self.secret)
        for _ in range(20):
            self.robot.get("/api")
        self.assertEqual(self.member.get(self.secret), before)

    def test_an_invalidated_token_works_only_without_its_label(self):
        self.assertEqual(self.robot.status("/api"), 200)
        self.label("invalid-since", "2026-01-01")
        self.assertEqual(self.robot.status("/api"), 401)
        self.label("invalid-since", None)
        self.assertEqual(self.robot.status("/api"), 200)

    def test_only_a_generated_token_gets_a_warning(self):
        self.assertEqual(self.call(self.robot, "GET", "/api").warnings, [])
        self.member.must("PATCH", core("serviceaccounts") + "/robot", {"secrets": [{"name": "token"}]})
        self.assertIn("instead of auto-generated", self.call(self.robot, "GET", "/api").warnings[0])


if __name__ == "__main__":
    unittest.main()
