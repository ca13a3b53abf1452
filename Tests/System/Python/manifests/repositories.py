"""validate and check-access on Flux and Argo CD repositories: docs/manifests/check-in-ci.md."""

import json
import os
import ssl
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

import yaml
from harness import PEERS, Case, Member, must_run
from support import ORDERS, binding, config_map, control, manifest, orders_with, text

ADMISSION = {"apiVersion": "admissionregistration.k8s.io/v1"}
ORDER_SCHEMA = {"type": "object", "properties": {"spec": {
    "type": "object", "additionalProperties": False, "required": ["most"],
    "x-kubernetes-validations": [
        {"rule": "!has(self.size) || self.size <= self.most", "message": "too large"},
        {"rule": "!has(self.link) || self.link.startsWith('/')", "message": "not absolute"}],
    "properties": {
        "size": {"type": ["integer", "null"]}, "most": {"type": "integer", "default": 5},
        "link": {"type": "string", "pattern": "^[/a-c]+$"}, "mode": {"type": "string", "enum": ["fast"]},
        "port": {"oneOf": [{"type": "string"}, {"type": "integer"}]}, "extra": {"type": "object"}}}}}


def flux(name, path, source="flux-system", **spec):
    spec |= {"path": path, "sourceRef": {"kind": "GitRepository", "name": source}}
    return manifest("Kustomization", name, "flux-system", apiVersion="kustomize.toolkit.fluxcd.io/v1", spec=spec)


def application(name, path, server="https://kubernetes.default.svc", **source):
    source = {"repoURL": "https://example.test/team/own.git", "path": path} | source
    spec = {"source": source, "destination": {"server": server, "namespace": name}}
    return manifest("Application", name, "argocd", apiVersion="argoproj.io/v1alpha1", spec=spec)


def pod(name, namespace=None, image="shop", **spec):
    return manifest("Pod", name, namespace, spec={"containers": [{"name": "c", "image": image}]} | spec)


def namespace(name, level):
    return manifest("Namespace", name) | {"metadata": {"name": name, "labels": {"pod-security.kubernetes.io/enforce": level}}}


def policy(expression, parameters=None):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    spec = {"validations": [{"expression": expression}], "matchConstraints": {"resourceRules": [rule]}}
    bound = {"policyName": "p", "validationActions": ["Deny"]}
    if parameters:
        spec["paramKind"] = {"apiVersion": "v1", "kind": "ConfigMap"}
        bound["paramRef"] = {"name": parameters, "namespace": "default", "parameterNotFoundAction": "Deny"}
    return [manifest("ValidatingAdmissionPolicy", "p", spec=spec) | ADMISSION,
            manifest("ValidatingAdmissionPolicyBinding", "p", spec=bound) | ADMISSION]


class Repository(Case):
    def setUp(self):
        super().setUp()
        self.root = self.folder / "repo"
        (self.root / ".git").mkdir(parents=True)

    def write(self, files):
        for name, content in files.items():
            path = self.root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text(content) if isinstance(content, list) else json.dumps(content) if isinstance(content, dict) else content)

    def command(self, *words, code=0):
        variables = {"PATH": str(PEERS / "bin"), "KUBECONFIG": os.devnull, "XDG_CACHE_HOME": str(self.folder / "cache")}
        return control(*words, code=code, cwd=self.root, env=os.environ | variables)

    def report(self, *words, code=0):
        return json.loads(self.command("validate", "--ignore-missing-schemas", "-o", "json", *words, code=code))

    def assert_errors(self, words, expected):
        """Checks that exactly these files have one error each, with these words in it."""
        report = self.report(*words, code=1)
        errors = [(error["file"].removeprefix("./"), error["message"]) for error in report["errors"]]
        self.assertCountEqual([file for file, _ in errors], expected, errors)
        for file, message in errors:
            self.assertIn(expected[file], message)
        return report

    def rendered(self, *words):
        return {item["metadata"]["name"]: item for item in yaml.safe_load_all(self.command("validate", "-R", ".", "--render", *words))}

    def access(self, code):
        return json.loads(self.command("kube", "check-access", "-R", "-f", ".", "-o", "json", code=code))

    def serve(self, responses, tls=None):
        """Returns the URL of a server with a status and a body for each path, or a list of these, and the list of its requests."""
        requests = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                requests.append(self.path)
                response = responses.get(self.path, (404, ""))
                status, body = response.pop(0) if isinstance(response, list) else response
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                if status == 302:
                    self.send_header("Location", body)
                self.end_headers()
                self.wfile.write(body.encode())

            def log_message(self, *_):
                pass

        server = HTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        server.handle_error = lambda *_: None
        threading.Thread(target=server.serve_forever, args=[0.02], daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}", requests


class Reading(Repository):
    def test_hidden_files_that_flux_applies(self):
        invalid = [config_map("NOT_A_NAME")]
        self.write({"cluster/app.yaml": [flux("app", "./app")], "app/.extra/map.yaml": invalid, "app/.github/map.yaml": invalid})
        self.assert_errors(["-R", "."], {"app/.extra/map.yaml": "NOT_A_NAME"})
        self.write({".sourceignore": "# Only the app.\r\n/*\r\n!/app/\r\n", "app/.sourceignore": ".ext*/**/*.yaml\nmap.yaml/\n*/*/**\n"})
        self.assert_errors(["-R", "."], {"app/.github/map.yaml": "NOT_A_NAME"})

    def test_flux_edits_the_kustomization(self):
        patch = {"target": {"kind": "Pod"}, "patch": json.dumps([{"op": "add", "path": "/spec/hostname", "value": "patched"}])}
        self.write({
            "cluster/all.yaml": [flux("flux-system", "./cluster"), flux(
                "shop", "./shop", targetNamespace="shop", namePrefix="new-", components=["../extra"], patches=[patch],
                images=[{"name": "shop", "newTag": "2"}], commonMetadata={"labels": {"team": "a"}})],
            "shop/kustomization.yaml": {"resources": ["pod.yaml"], "namePrefix": "old-"},
            "shop/pod.yaml": [pod("a")],
            "extra/kustomization.yaml": {
                "kind": "Component",
                "configMapGenerator": [{"name": "b", "files": ["../texts/key"], "options": {"disableNameSuffixHash": True}}]},
            "texts/key": "value"})
        objects = self.rendered()
        self.assertEqual(objects["new-a"]["metadata"], {"name": "new-a", "namespace": "shop", "labels": {"team": "a"}})
        self.assertEqual(objects["new-a"]["spec"], pod("a", image="shop:2", hostname="patched")["spec"])
        self.assertEqual(objects["new-b"]["data"], {"key": "value"})

    def test_substitution(self):
        # The results are those of `flux envsubst`.
        cases = {
            "$A $${A} $$${A}": "$A ${A} $ab.C.d", "${UNSET:=${A}x} ${UNSET:-d} ${A:+d}": "ab.C.dx d ab.C.d",
            "${#A}": 6, "${A^} ${A^^} ${A,,}": "Ab.C.d AB.C.D ab.c.d", "${A:1} ${A:1:2}": "b.C.d b.",
            "${A#*.} ${A##*.} ${A%.*} ${A%%.*}": "C.d d ab.C ab", "${A/./-} ${A//./-} ${A/#a/-} ${A/%d/-}": "ab-C.d ab-C-d -b.C.d ab.C.-",
            "${B} ${C} ${GIVEN}": "map secret flag"}
        sources = [{"kind": kind, "name": "values"} for kind in ("ConfigMap", "Secret")]
        disabled = {"name": "b", "namespace": "default", "labels": {"kustomize.toolkit.fluxcd.io/substitute": "disabled"}}
        self.write({
            "cluster/all.yaml": [flux("shop", "shop", postBuild={"substitute": {"A": "ab.C.d"}, "substituteFrom": sources}),
                                 flux("v", "v")],
            "v/all.yaml": [config_map("values", "flux-system", A="map", B="map", C="map"),
                           manifest("Secret", "values", "flux-system", data={"C": "c2VjcmV0"})],
            "shop/all.yaml": [manifest("Order", "a", spec=list(cases)), config_map("b", k="${A}") | {"metadata": disabled}]})
        objects = self.rendered("--var", "GIVEN=flag", "--var", "B=flag")
        self.assertEqual(objects["a"]["spec"], list(cases.values()))
        self.assertEqual(objects["b"]["data"], {"k": "${A}"})
        self.write({"shop/script.yaml": [config_map("c", k="${A[0]}")], "shop/deep.yaml": [config_map("d", k="${A:=" * 10_000)]})
        self.assert_errors(["-R", ".", "--var=GIVEN=flag"], {"shop/script.yaml": "${A[0]}", "shop/deep.yaml": "no valid variable"})

    def test_an_unknown_value_hides_no_other_error(self):
        unknown = {"activeDeadlineSeconds": "${N}", "dnsPolicy": "${DNS}", "tolerations": "${LIST}"}
        mounting = {"containers": [{"name": "c", "image": "shop", "volumeMounts": [{"name": "v", "mountPath": "/v"}]}],
                    "volumes": [{"name": "v", "nfs": {"server": "a", "path": "${LINK}"}}]}
        template = {"metadata": {"labels": {"app": "shop", "version": "${N}"}}, "spec": mounting}

        def deployment(app):
            spec = {"replicas": "${N}", "selector": {"matchLabels": {"app": app}}, "template": template}
            return manifest("Deployment", app, "default", apiVersion="apps/v1", spec=spec)

        login = manifest("Secret", "a", "default", type="kubernetes.io/dockerconfigjson", stringData={".dockerconfigjson": "${LIST}"})
        order = {"link": "${LINK}", "mode": "${MODE}"}
        self.write({
            "../schemas/example.test/order_v1.json": ORDER_SCHEMA,
            "cluster/all.yaml": [flux("shop", "shop", postBuild={"substituteFrom": [{"kind": "Secret", "name": "absent"}]}),
                                 namespace("safe", "baseline"), *policy("object.spec.containers.all(c, c.image == 'shop')")],
            "shop/good.yaml": [pod("${NAME}", "default", **unknown), manifest("Order", "a", spec=order | {"size": 9, "most": "${N}"})],
            "shop/related.yaml": [deployment("${NAME}"), login], "shop/selector.yaml": [deployment("other")],
            "shop/undecided.yaml": [pod("a", "default", image="${IMAGE}")],
            "shop/rule.yaml": [pod("b", "default", restartPolicy="Sometimes", **unknown)],
            "shop/policy.yaml": [pod("c", "default", image="other", **unknown)],
            "shop/security.yaml": [pod("${NAME}", "safe", hostPID=True, **unknown)],
            "shop/cel.yaml": [manifest("Order", "b", spec=order | {"size": 9})]})
        report = self.assert_errors(["-R", ".", "--schema-location=../schemas"], {
            "shop/rule.yaml": "Sometimes", "shop/policy.yaml": "denied", "shop/security.yaml": "pod/${NAME}",
            "shop/cel.yaml": "too large", "shop/selector.yaml": "app=other"})
        self.assertEqual(report["unknownVariables"], ["DNS", "IMAGE", "LINK", "LIST", "MODE", "N", "NAME"])
        self.assertEqual([group["count"] for group in report["unchecked"] if group["cause"] == "unknown-value"], [1])

    def test_rules_stay_in_their_cluster(self):
        limit = manifest("LimitRange", "a", "small", spec={"limits": [{"type": "Pod", "max": {"cpu": "1"}}]})
        self.write({
            "clusters/one/all.yaml": [flux("apps", "apps"), flux("rules", "rules")],
            "clusters/two/all.yaml": [flux("apps", "apps")],
            "rules/kustomization.yaml": {"resources": ["all.yaml"]},
            "rules/all.yaml": [ORDERS, limit, namespace("safe", "baseline"), *policy("object.metadata.name != 'denied'")],
            "apps/policy.yaml": [pod("denied", "default")], "apps/security.yaml": [pod("a", "safe", hostPID=True)],
            "apps/limit.yaml": [pod("a", "small")], "apps/order.yaml": [manifest("Order", "a", "default")]})
        denied = ["apps/policy.yaml", "apps/security.yaml", "apps/limit.yaml"]
        report = self.assert_errors(["-R", "."], dict.fromkeys(denied, "clusters/one"))
        self.assertIn(("example.test/v1/Order", 1), [(group["subject"], group["count"]) for group in report["unchecked"]])
        self.assert_errors(["apps/policy.yaml"], {"apps/policy.yaml": "denied"})
        self.report("-R", ".", "--exclude=apps")

    def test_only_kustomize_turns_annotations_into_strings(self):
        numbered = config_map("a") | {"metadata": {"name": "a", "annotations": {"port": 80}}}
        self.write({"cluster/all.yaml": [flux("shop", "shop")], "shop/a.yaml": [numbered]})
        self.assertEqual(self.rendered()["a"]["metadata"]["annotations"], {"port": "80"})
        self.write({"cluster/all.yaml": [application("shop", "shop")]})
        self.assert_errors(["-R", "."], {"shop/a.yaml": "must hold strings"})

    def test_argo_cd(self):
        self.write({
            "root.yaml": [application("root", "apps")],
            "apps/all.yaml": [
                namespace("safe", "baseline"), application("safe", "shop", directory={"recurse": True, "exclude": "{old,older}/*"}),
                application("foreign", "shop", repoURL="https://example.test/team/other"),
                application("far", "far", server="https://far.example.test")],
            "shop/below/pod.yaml": [pod("a", hostPID=True)], "shop/old/pod.yaml": [pod("b", hostPID=True)],
            "far/pod.yaml": [pod("c", "safe", hostPID=True)]})
        report = self.assert_errors(["-R", "."], {"shop/below/pod.yaml": "hostPID"})
        self.assertEqual([group["cause"] for group in report["unchecked"]], ["missing-schema", "other-source"])

    def test_edits_of_argo_cd(self):
        labels = {"app": "shop"}
        spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod("a")["spec"]}}
        self.write({
            "root.yaml": [application("root", "shop", kustomize={
                "replicas": [{"name": "a", "count": 3}, {"name": "b", "count": "4"}],
                "commonLabels": {"team": "a"}, "labelWithoutSelector": True})],
            "shop/kustomization.yaml": {"resources": ["all.yaml"], "replicas": [{"name": "a", "count": 2}]},
            "shop/all.yaml": [manifest("Deployment", name, apiVersion="apps/v1", spec=spec) for name in "ab"]})
        objects = self.rendered()
        self.assertEqual([objects[name]["spec"]["replicas"] for name in "ab"], [3, 4])
        self.assertEqual((objects["a"]["metadata"]["labels"], objects["a"]["spec"]["selector"]), ({"team": "a"}, spec["selector"]))

    def test_a_kustomization_that_is_switched_off_gets_the_patches_of_its_neighbours(self):
        patch = {"target": {"kind": "Kustomization"}, "patch": json.dumps([{"op": "add", "path": "/spec/prune", "value": True}])}
        self.write({
            "cluster/all.yaml": [flux("apps", "apps", patches=[patch])], "apps/kustomization.yaml": {"resources": ["used.yaml"]},
            "apps/used.yaml": [flux("used", "shop")], "apps/unused.yaml": [flux("unused", "shop")], "shop/a.yaml": [pod("a")]})
        self.assertIs(self.rendered()["unused"]["spec"]["prune"], True)

    def test_named_files(self):
        self.write({
            "base/kustomization.yaml": {"resources": ["pod.yaml"]}, "base/pod.yaml": [pod("a")],
            "production/kustomization.yaml": {"resources": ["../base"], "patches": [{"path": "patch.yaml"}]},
            "production/patch.yaml": [manifest("Pod", "a", spec={"hostname": "b"})],
            "chart/Chart.yaml": "apiVersion: v2\nname: chart\n", "chart/values.yaml": "kind: big\n",
            "skaffold.yaml": [manifest("Config", "a", apiVersion="skaffold/v3")],
            "unrelated.yaml": [config_map("A")], "crd.yaml": [ORDERS], "order.yaml": [manifest("Order", "a")]})
        self.assertEqual(self.command("validate", "production/patch.yaml", "order.yaml"), "2 valid, 0 invalid, 0 skipped\n")
        self.command("validate", "chart/Chart.yaml", "chart/values.yaml", "skaffold.yaml", "--fail-on-unchecked")
        self.write({"production/patch.yaml": [manifest("Pod", "a", spec={"hostname": "B"})]})
        (self.root / ".git").rmdir()
        self.assert_errors(["production/patch.yaml"], {"production/patch.yaml": "hostname"})

    def test_a_broken_manifest_is_no_file_of_another_tool(self):
        self.write({
            "tab.yaml": "apiversion: v1\nkind: Pod\nmetadata:\n\tname: a\n", "list.yaml": f"- {json.dumps(pod('a'))}\n",
            "case.yaml": "ApiVersion: v1\nKind: Pod\nMetadata: {name: a}\n", "blank.yaml": "\n",
            "group.yaml": [flux("a", "a") | {"apiVersion": "kustomize.config.k8s.io/v1beta1"}],
            "chart/Chart.yaml": "name: chart\n", "chart/templates/plain.yaml": [config_map("A")]})
        for name in "tab.yaml", "list.yaml", "case.yaml", "group.yaml", "chart/templates/plain.yaml":
            self.command("validate", name, code=1)
        self.assertIn("hold no objects", self.command("validate", "-f", "blank.yaml", code=2))

    def test_a_patch_that_erases_the_origin_hides_no_object(self):
        operation = {"op": "add", "path": "/metadata/annotations", "value": {"a": "b"}}
        patch = {"target": {"kind": "ConfigMap"}, "patch": json.dumps([operation])}
        self.write({"kustomization.yaml": {"resources": ["a.yaml"], "patches": [patch]}, "a.yaml": [config_map("A")]})
        self.assertIn("metadata.name", self.command("validate", "a.yaml", code=1))

    def test_named_files_are_checked_together(self):
        self.write({"safe.yaml": [namespace("safe", "baseline")], "shop/kustomization.yaml": {"resources": ["pod.yaml"]},
                    "shop/pod.yaml": [pod("a", "safe", hostPID=True)]})
        names = ["safe.yaml", "shop/pod.yaml"]
        self.assert_errors(names, {"shop/pod.yaml": "hostPID"})
        output = control("validate", *names, code=1, cwd=self.root, env=os.environ | {"PATH": str(self.root)})
        self.assertIn("needs kustomize", output)
        self.write({"cluster/all.yaml": [flux("shop", "shop")]})
        self.assertIn("checked apart", self.command("validate", *names))
        self.assert_errors(["--with", *names], {"shop/pod.yaml": "hostPID"})

    def test_k_takes_the_folders_that_kustomize_takes(self):
        self.write({"../base/kustomization.yaml": {"resources": ["a.yaml"]}, "../base/a.yaml": [config_map("a")],
                    "kustomization.yaml": {"resources": ["../base"]}})
        self.assertIn("1 valid", self.command("validate", "-k", "."))
        self.assert_errors(["."], {"kustomization.yaml": "outside the repository"})
        self.write({"../base/kustomization.yml": {"resources": []}})
        self.assertIn("more than one", self.command("validate", "-k", ".", code=2))

    def test_a_malformed_variable_shows_no_secret(self):
        self.write({"cluster/all.yaml": [flux("shop", "shop", postBuild={"substitute": {"A": "a"}})],
                    "shop/a.yaml": [manifest("Secret", "a", stringData={"k": "${swordfish!"})]})
        self.assertNotIn("swordfish", str(self.assert_errors(["-R", "."], {"shop/a.yaml": "malformed"})))

    def test_cycles_and_paths(self):
        self.write({
            "../outside/a.yaml": [config_map("a")], ".git/config": "secret",
            "cluster/a.yaml": [flux("a", "a")], "a/b.yaml": [flux("b", "b")], "b/a.yaml": [flux("a", "a")],
            "cluster/out.yaml": [flux("out", "../outside")], "cluster/typo.yaml": [flux("typo", "missing")],
            "one/kustomization.yaml": {"resources": ["../two"]}, "two/kustomization.yaml": {"resources": ["../one"]},
            "up/kustomization.yaml": {"Resources": ["../../outside/a.yaml"]},
            "git/kustomization.yaml": {"configMapGenerator": [{"name": "a", "files": ["k=../.git/config"]}]},
            "inline/kustomization.yaml": {"transformers": [
                json.dumps(manifest("PatchTransformer", "a", apiVersion="builtin", path=f"{self.folder}/outside/a.yaml"))]}})
        (self.root / "link.yaml").symlink_to("../outside/a.yaml")
        self.assert_errors(["-R", "."], {
            "two/kustomization.yaml": "cycle", "cluster/typo.yaml": "no folder",
            "cluster/out.yaml": "leads out", "link.yaml": "leads out",
            **{f"{name}/kustomization.yaml": "outside the repository" for name in ("up", "git", "inline")}})
        self.assertIn("outside the repository", self.command("validate", "-k", "up", code=2))

    def test_nothing_is_fetched_or_run(self):
        url, requests = self.serve({"/a.yaml": (200, text([config_map("remote")]))})
        function = {"name": "a", "annotations": {"config.kubernetes.io/function": "exec: {path: ./run}"}}
        labels = manifest("LabelTransformer", "a", apiVersion="builtin", labels={"a": "b"},
                          fieldSpecs=[{"path": "metadata/labels", "create": True}])
        self.write({
            "kustomization.yaml": {"resources": ["own.yaml", f"{url}/a.yaml"], "generators": ["plugin.yaml"],
                                   "transformers": ["labels"], "helmCharts": [{"name": "shop"}]},
            "own.yaml": [config_map("own")], "plugin.yaml": [manifest("Order", "a") | {"metadata": function}],
            "labels/kustomization.yaml": {"resources": ["labels.yaml"]}, "labels/labels.yaml": [labels],
            "run": f"#!/bin/sh\n: > {self.folder}/ran\n"})
        (self.root / "run").chmod(0o755)
        self.assertIn("\n1 valid, 0 invalid, 3 skipped\n", self.command("validate", "-R", ".", "--fail-on-unchecked", code=1))
        self.assertEqual(requests, [])
        self.assertIn("labels:\n    a: b\n  name: remote", self.command("validate", "-R", ".", "--fetch-remote-bases", "--render"))
        self.assertIn("needs Helm or a plugin", self.command("validate", "-k", ".", code=2))
        self.assertFalse((self.folder / "ran").exists())
        self.assertIn("1 valid", self.command("validate", "-k", f"{url}/a.yaml"))

    def test_input_that_is_all_left_out_names_the_remedy(self):
        url, _ = self.serve({})
        self.write({"remote/kustomization.yaml": {"resources": [f"{url}/a.yaml"]},
                    "chart/Chart.yaml": "name: chart\n", "chart/templates/a.yaml": "{{ .Values.a }}\n"})
        for folder, remedy in ("remote", "--fetch-remote-bases"), ("chart", "helm template"):
            with self.subTest(folder):
                self.assertIn(remedy, self.command("validate", "-R", "-f", folder, code=2))

    def test_a_part_that_is_left_out_excuses_only_its_patches(self):
        chart = {"helmCharts": [{"name": "shop"}], "resources": ["../own.yaml"]}
        self.write({"own.yaml": [config_map("own")], "typo/kustomization.yaml": chart | {"namespaze": "a"},
                    "patched/kustomization.yaml": chart | {"patches": [{"patch": text([pod("of-the-chart")])}]}})
        self.assertEqual(self.assert_errors(["-R", "."], {"typo/kustomization.yaml": "namespaze"})["summary"]["valid"], 1)

    def test_an_application_of_another_repository_makes_no_cluster(self):
        self.write({"rules/all.yaml": policy("false"), "apps/a.yaml": [application("a", "elsewhere")], "apps/pod.yaml": [pod("a")]})
        self.assert_errors(["-R", "."], {"apps/pod.yaml": "denied"})

    def test_check_access(self):
        role = manifest("Role", "deployer", "shop", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["create"]}])
        self.write({
            "clusters/one/all.yaml": [flux("roles", "roles"), flux("users", "users")], "clusters/two/all.yaml": [flux("users", "users")],
            "roles/kustomization.yaml": {"resources": ["all.yaml"]}, "roles/all.yaml": [namespace("shop", "privileged"), role],
            "users/all.yaml": [binding("ann", "shop", "deployer", "ann")], "../accepted.yaml": "accepted:\n- a: b\n\tc: d\n"})
        items = json.loads(self.command("kube", "check-access", "-R", "-f", ".", "-o", "json", code=1))["items"]
        self.assertEqual([(item["check"], item["clusters"]) for item in items],
                         [("escalation", ["clusters/one"]), ("missing-role", ["clusters/two"])])
        self.assertIn("accepted.yaml:3:1: ", self.command("kube", "check-access", "-k", "roles", "--accepted=../accepted.yaml", code=2))

    def test_access_is_reviewed_across_the_parts_of_no_cluster(self):
        def role(verb):
            return manifest("Role", "deployer", "shop", rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": [verb]}])

        self.write({f"{name}/kustomization.yaml": {"resources": ["all.yaml"]} for name in ("risky", "safe")})
        self.write({"risky/all.yaml": [role("create")], "safe/all.yaml": [role("get")],
                    "users.yaml": [namespace("shop", "privileged"), binding("ann", "shop", "deployer", "ann")]})
        self.assertEqual([item["check"] for item in self.access(1)["items"]], ["escalation"])
        self.write({"cluster/all.yaml": [flux("roles", "risky")]})
        self.assertEqual([item["check"] for item in self.access(1)["items"]], ["escalation"])

    def test_access_is_reviewed_for_each_form_of_a_workload(self):
        role = manifest("Role", "debugger", "shop", rules=[{"apiGroups": [""], "resources": ["pods/exec"], "verbs": ["create"]}])
        self.write({f"{name}/kustomization.yaml": {"resources": ["all.yaml"]} for name in ("risky", "safe")})
        self.write({"risky/all.yaml": [pod("a", "shop", hostPID=True)], "safe/all.yaml": [pod("a", "shop")],
                    "users.yaml": [role, binding("ann", "shop", "debugger", "ann")]})
        self.assertEqual([item["check"] for item in self.access(1)["items"]], ["escalation"])

    def test_access_names_what_it_has_not_seen(self):
        secret = binding("ann", "shop", "view", "ENC[AES256_GCM,data:YQ==,type:str]", "ClusterRole") | {"sops": {"mac": "ENC[a]"}}
        self.write({"one/app.yaml": [application("a", "a")], "two/app.yaml": [application("a", "b")],
                    "a/all.yaml": [secret], "b/all.yaml": [config_map("b")]})
        report = str(self.access(0))
        self.assertIn("SOPS", report)
        self.assertIn("paths between", report)

    def test_two_sources_with_one_path_both_count(self):
        both = application("shop", "shop")
        source = both["spec"].pop("source")
        both["spec"]["sources"] = [source | {"directory": {"include": name}} for name in ("a.yaml", "b.yaml")]
        self.write({"cluster/app.yaml": [both], "shop/a.yaml": [namespace("shop", "restricted")], "shop/b.yaml": [pod("a")]})
        self.assert_errors(["-R", "."], {"shop/b.yaml": "PodSecurity"})

    def test_rules_that_cannot_be_read_are_reported(self):
        self.write({"cluster/all.yaml": [flux("rules", "rules"), flux("apps", "apps")], "apps/pod.yaml": [pod("a", "default")],
                    "rules/all.yaml": policy("false"), "rules/kustomization.yaml": {"resources": ["all.yaml", "gone.yaml"]}})
        self.assertIn("gone.yaml", str(self.report("-R", "apps")["warnings"]))
        self.command("validate", "-R", "apps", "--fail-on-unchecked", code=1)

    def test_a_checkout_that_cannot_be_searched_is_reported(self):
        self.write({"pod.yaml": [pod("a")], "d/" * 70 + "file": ""})
        self.assertIn("nested deeper", str(self.report("pod.yaml")["warnings"]))

    def write_unconnected_applications(self):
        """Returns the errors that they have as one cluster."""
        limits = manifest("LimitRange", "small", "small", spec={"limits": [{"type": "Pod", "max": {"cpu": "1"}}]})
        self.write({
            "one/app.yaml": [application("base", "base")], "two/app.yaml": [application("shop", "shop")],
            "base/all.yaml": [limits, namespace("safe", "baseline"), *policy("object.metadata.name != 'denied'")],
            "shop/policy.yaml": [pod("denied")], "shop/limit.yaml": [pod("a", "small")],
            "shop/security.yaml": [pod("a", "safe", hostPID=True)]})
        return {"shop/policy.yaml": "denied", "shop/limit.yaml": "maximum cpu", "shop/security.yaml": "PodSecurity"}

    def test_applications_with_one_destination_share_their_rules(self):
        errors = self.write_unconnected_applications()
        self.assert_errors(["-R", "."], errors)
        self.assert_errors(["shop/limit.yaml"], {"shop/limit.yaml": "maximum cpu"})
        self.report("-R", ".", "--exclude=one")
        self.write({"one/app.yaml": [application("base", "base", server="https://far.example.test")]})
        self.report("-R", ".")
        self.write({"two/app.yaml": [application("shop", "shop", server="https://far.example.test")]})
        self.assert_errors(["-R", "."], errors)

    def test_applications_that_overlap_stay_apart(self):
        errors = self.write_unconnected_applications()
        self.write({"copy/pod.yaml": [pod("denied", "shop")], "other/pod.yaml": [pod("other")]})
        for name, path in ("shop", "other"), ("staging", "shop"), ("staging", "copy"):
            self.write({"three/app.yaml": [application(name, path)]})
            warnings = str(self.report("-R", ".")["warnings"])
            self.assertIn("LimitRanges were not applied", warnings)
            self.assertIn("namespace safe", warnings)
        self.report("shop/policy.yaml")
        self.assert_errors(["-R", ".", "--with", "base"], errors | {"copy/pod.yaml": "denied"})


class Following(Repository):
    def test_a_bootstrap_is_followed_as_it_is_rendered(self):
        def patch(path, **spec):
            patches = [{"patch": json.dumps(flux("flux-system", path, **spec))}]
            self.write({"cluster/flux-system/kustomization.yaml": {"resources": ["sync.yaml"], "patches": patches}})

        self.write({"cluster/flux-system/sync.yaml": [flux("flux-system", "cluster")],
                    "cluster/a.yaml": [pod("a", "default", dnsPolicy="${P}")]})
        patch("cluster", postBuild={"substitute": {"P": "Nope"}})
        for words in ["-R", "."], ["cluster/flux-system/kustomization.yaml"]:
            self.assert_errors(words, {"cluster/a.yaml": "Nope"})
        self.write({"moved/b.yaml": [pod("b", "default", dnsPolicy="${P}")]})
        patch("moved", postBuild={"substitute": {"P": "Nope"}})
        self.assert_errors(["-R", "."], {"moved/b.yaml": "Nope"})

    def test_an_application_that_manages_itself_patches_the_others(self):
        patch = {"patch": json.dumps(application("shop", "shop", kustomize={"namePrefix": "new-"}))}
        self.write({"apps/all.yaml": [application("shop", "shop"), application("root", "apps", kustomize={"patches": [patch]})],
                    "apps/kustomization.yaml": {"resources": ["all.yaml"]},
                    "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [pod("a")]})
        self.assertCountEqual(self.rendered(), ["root", "shop", "new-a"])

    def test_an_order_that_keeps_changing_is_reported(self):
        self.write({"cluster/all.yaml": [flux("flux-system", "cluster", postBuild={"substitute": {"A": "x${A}"}})]})
        self.assertIn("further changes", str(self.report("-R", ".")["unchecked"]))

    def test_variables_stay_in_their_cluster(self):
        remote = {"kubeConfig": {"secretRef": {"name": "far"}}, "postBuild": {"substituteFrom": [{"kind": "ConfigMap", "name": "v"}]}}
        self.write({"cluster/all.yaml": [config_map("v", "flux-system", P="hub"), flux("far", "far", **remote)],
                    "far/all.yaml": [config_map("v", "flux-system", P="far"), config_map("a", k="${P}")]})
        self.assertEqual(self.rendered()["a"]["data"], {"k": "hub"})

    def test_variables_are_substituted_before_they_are_used(self):
        orders = [flux("shop", "shop", postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "v"}]}),
                  flux("v", "v", postBuild={"substitute": {"Q": "Nope"}})]
        self.write({"v/v.yaml": [config_map("v", "flux-system", P="${Q}")], "shop/a.yaml": [pod("a", "default", dnsPolicy="${P}")]})
        for listed in orders, orders[::-1]:
            self.write({"cluster/all.yaml": listed})
            for words in ["-R", "."], ["v/v.yaml"]:
                self.assert_errors(words, {"shop/a.yaml": "Nope"})

    def test_a_mistyped_path_is_no_other_source(self):
        (self.root / "submodule").mkdir()
        self.write({
            "flux/typo.yaml": [flux("a", "shpo")], "flux/others.yaml": [flux("b", "shpo", "other"), flux("c", "submodule/shop")],
            "one/typo.yaml": [application("a", "shpo", targetRevision="HEAD")],
            "one/old.yaml": [application("b", "gone", targetRevision="v1")],
            "two/app.yaml": [application("shop", "shop")], "shop/a.yaml": [pod("a")],
            "example/cluster/all.yaml": [flux("a", "apps")], "example/apps/a.yaml": [pod("a")]})
        self.assert_errors(["-R", "."], {"flux/typo.yaml": "no folder", "one/typo.yaml": "no folder"})

    def test_a_namespace_that_argo_cd_labels(self):
        app = application("shop", "shop")
        labels = namespace("shop", "baseline")["metadata"]["labels"]
        app["spec"]["syncPolicy"] = {"syncOptions": ["CreateNamespace=true"], "managedNamespaceMetadata": {"labels": labels}}
        self.write({"cluster/app.yaml": [app], "shop/a.yaml": [pod("a", hostPID=True)]})
        self.assert_errors(["shop/a.yaml"], {"shop/a.yaml": "hostPID"})
        self.write({"shop/namespace.yaml": [namespace("shop", "privileged")]})
        self.assertIn("managedNamespaceMetadata", str(self.report("-R", ".")["unchecked"]))

    def test_an_object_that_is_also_applied_by_hand(self):
        patches = [{"patch": json.dumps(pod("a", "shop", dnsPolicy="Nope"))}]
        self.write({"cluster/kustomization.yaml": {"resources": ["all.yaml", "../shop"], "patches": patches},
                    "cluster/all.yaml": [flux("shop", "shop")],
                    "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [pod("a", "shop")]})
        self.assertNotIn("more than once", str(self.report("-R", ".")))
        for elsewhere in {"targetNamespace": "other"}, {"kubeConfig": {"secretRef": {"name": "spoke"}}}:
            self.write({"cluster/all.yaml": [flux("shop", "shop", **elsewhere)]})
            self.assert_errors(["-R", "."], {"shop/a.yaml": "Nope"})

    def test_a_namespace_of_an_application_that_is_not_followed(self):
        labels = namespace("shop", "baseline")["metadata"]["labels"]
        self.write({"cluster/app.yaml": [application("shop", "shop")], "shop/a.yaml": [pod("a", hostPID=True)]})
        for source in {"chart": "c"}, {"repoURL": "https://example.test/team/other.git"}:
            app = application("other", "elsewhere", **source)
            app["spec"]["destination"]["namespace"] = "shop"
            app["spec"]["syncPolicy"] = {"syncOptions": ["CreateNamespace=true"], "managedNamespaceMetadata": {"labels": labels}}
            self.write({"infra/app.yaml": [app]})
            self.assert_errors(["-R", "."], {"shop/a.yaml": "hostPID"})

    def test_a_second_form_of_an_order_is_reported(self):
        self.write({"cluster/all.yaml": [flux("one", "one"), flux("two", "two")], "shop/a.yaml": [pod("a", "default")],
                    "one/all.yaml": [flux("shop", "shop")], "two/all.yaml": [flux("shop", "shop", namePrefix="new-")]})
        self.assertIn("a second form", str(self.report("-R", ".")["unchecked"]))

    def test_a_tenant_may_call_its_source_flux_system(self):
        self.write({"cluster/all.yaml": [flux("a", "deploy") | {"metadata": {"name": "a", "namespace": "tenant"}}]})
        self.assertIn("deploy of", str(self.report("-R", ".")["unchecked"]))
        self.write({"cluster/all.yaml": [flux("a", "./") | {"metadata": {"name": "a", "namespace": "tenant"}}]})
        self.assertIn("of Kustomization tenant/a", str(self.report("-R", ".")["unchecked"]))

    def test_a_colon_makes_no_remote_base(self):
        self.write({"kustomization.yaml": {"resources": ["system:reader.yaml"]}})
        self.assert_errors(["-R", "."], {"kustomization.yaml": "does not exist"})

    def test_rules_outside_a_subfolder_are_reported(self):
        self.write({"rules/a.yaml": [namespace("safe", "baseline"), *policy("false")], "apps/a.yaml": [pod("a", "safe", hostPID=True)]})
        for folders in [], ["rules", "apps"]:
            self.write({f"{name}/kustomization.yaml": {"resources": ["a.yaml"]} for name in folders})
            warnings = str(self.report("-R", "apps")["warnings"])
            self.assertIn("LimitRanges of rules/a.yaml", warnings)
            self.assertIn("checked apart from rules/a.yaml", warnings)

    def test_a_policy_beside_an_order_for_another_repository(self):
        self.write({"rules/a.yaml": policy("false"), "rules/b.yaml": [flux("far", "elsewhere", source="other")],
                    "rules/c.yaml": [pod("c", "default")], "apps/a.yaml": [pod("a", "default")]})
        for name in ["apps/a.yaml", "rules/c.yaml"]:
            self.assert_errors([name], {name: "denied request"})

    def test_a_named_file_that_is_checked_unrendered(self):
        resources = ["a.yaml", "https://example.test/team/other//base"]
        self.write({"kustomization.yaml": {"resources": resources, "patches": [{"patch": json.dumps(pod("far"))}]}, "a.yaml": [pod("a")]})
        self.assertIn("Remote bases", self.command("validate", "--fail-on-unchecked", "a.yaml", code=1))

    def test_a_named_file_with_a_remote_component(self):
        components = ["https://example.test/team/other//part"]
        self.write({"kustomization.yaml": {"resources": ["a.yaml"], "components": components}, "a.yaml": [pod("a")]})
        self.assertIn("Remote bases", self.command("validate", "--fail-on-unchecked", "a.yaml", code=1))

    def test_a_directory_wins_over_a_kustomization(self):
        self.write({"cluster/a.yaml": [application("shop", "shop", directory={"recurse": True})], "shop/a.yaml": policy("false"),
                    "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/b.yaml": [pod("b", "default")]})
        self.assert_errors(["-R", "."], {"shop/b.yaml": "denied request"})
        self.assertEqual(self.report("shop/a.yaml")["warnings"], [])

    def test_rules_that_need_a_missing_kustomize(self):
        self.write({"cluster/a.yaml": [application("shop", "shop"), namespace("shop", "baseline")], "shop/a.yaml": [pod("a")],
                    "cluster/kustomization.yaml": {"resources": ["a.yaml"], "commonAnnotations": {"a": "b"}}})
        output = control("validate", "--fail-on-unchecked", "shop/a.yaml", code=1, cwd=self.root, env={"PATH": str(self.folder)})
        self.assertIn("needs kustomize or kubectl", output)

    def test_a_plugin_outside_the_input(self):
        self.write({"cluster/a.yaml": [application("shop", "shop"), application("vault", "vault", plugin={"name": "p"})],
                    "shop/a.yaml": [pod("a")], "vault/a.yaml": [pod("b")]})
        for name in ["shop/a.yaml", "vault/a.yaml"]:
            self.assertIn("plugin", self.command("validate", "--fail-on-unchecked", name, code=1))

    def test_jsonnet_in_a_named_folder(self):
        self.write({"cluster/a.yaml": [application("shop", "shop")], "shop/a.yaml": [pod("a")], "shop/b.jsonnet": "{}"})
        self.assertIn("b.jsonnet", self.command("validate", "--fail-on-unchecked", "-R", "shop", code=1))

    def test_a_hidden_file_in_a_named_folder(self):
        self.write({"cluster/a.yaml": [flux("shop", "shop")], "shop/a.yaml": [pod("a", "default")],
                    "shop/.b.yaml": [pod("b", "default", dnsPolicy="Nope")]})
        self.assert_errors(["-R", "shop"], {"shop/.b.yaml": "Nope"})

    def test_a_link_that_is_not_read_in_its_folder_is_reported(self):
        self.write({"one/a.yaml": [flux("shop", "shop")], "shop/kustomization.yaml": {"resources": ["a.yaml"]},
                    "shop/a.yaml": [pod("a", "default")], "two/b.yaml": [pod("b", "default")], "copy/a.yaml": [pod("c", "default")]})
        (self.root / "two/a.yaml").symlink_to("../one/a.yaml")
        (self.root / "copy/kustomization.yaml").symlink_to("../shop/kustomization.yaml")
        self.assertEqual(str(self.report("-R", ".")["warnings"]).count("it is a link"), 2)
        self.write({"two/sync.yaml": [flux("flux-system", "two")]})
        self.assertEqual(str(self.report("-R", ".")["warnings"]).count("it is a link"), 1)

    def test_a_named_source_of_a_replacement(self):
        replacement = {"source": {"kind": "ConfigMap", "fieldPath": "data.P"},
                       "targets": [{"select": {"kind": "Pod"}, "fieldPaths": ["spec.dnsPolicy"]}]}
        self.write({"kustomization.yaml": {"resources": ["a.yaml", "v.yaml"], "replacements": [replacement]},
                    "a.yaml": [pod("a", dnsPolicy="Default")], "v.yaml": [config_map("v", P="Nope")]})
        self.assert_errors(["v.yaml"], {"a.yaml": "Nope"})

    def test_a_patch_labels_the_namespace_of_a_chart(self):
        app = application("other", "elsewhere", chart="c")
        labels = namespace("other", "baseline")["metadata"]["labels"]
        patch = app | {"spec": {"syncPolicy": {"syncOptions": ["CreateNamespace=true"], "managedNamespaceMetadata": {"labels": labels}}}}
        self.write({"infra/kustomization.yaml": {"resources": ["a.yaml"], "patches": [{"patch": json.dumps(patch)}]},
                    "infra/a.yaml": [app], "cluster/a.yaml": [application("shop", "shop")],
                    "shop/a.yaml": [pod("a", "other", hostPID=True)]})
        self.assert_errors(["-R", "."], {"shop/a.yaml": "hostPID"})

    def test_excluded_folders_that_a_cluster_applies(self):
        self.write({"cluster/a.yaml": [application("shop", "shop"), application("vault", "vault", plugin={"name": "p"})],
                    "shop/a.yaml": [pod("a", dnsPolicy="Nope")], "vault/a.yaml": [pod("b")]})
        for start in "", "../repo/":
            self.report("-R", "../repo", "--skip=Application", "--fail-on-unchecked", f"--exclude={start}shop", f"--exclude={start}vault")

    def test_a_hidden_file_of_a_kustomization_outside_the_input(self):
        self.write({"kustomization.yaml": {"resources": ["shop/.b.yaml"]},
                    "shop/a.yaml": [pod("a")], "shop/.b.yaml": [pod("b", dnsPolicy="Nope")]})
        self.assert_errors(["shop"], {"shop/.b.yaml": "Nope"})

    def test_a_named_link_to_a_kustomization(self):
        self.write({"cluster/a.yaml": [flux("copy", "copy")], "copy/a.yaml": [pod("a", "default", dnsPolicy="Nope")],
                    "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [pod("a", "default")]})
        (self.root / "copy/kustomization.yaml").symlink_to("../shop/kustomization.yaml")
        self.assert_errors(["copy/kustomization.yaml"], {"copy/a.yaml": "Nope"})

    def test_a_hidden_policy_outside_the_input(self):
        self.write({"cluster/a.yaml": [flux("rules", "rules"), flux("shop", "shop")],
                    "rules/.a.yaml": policy("false"), "shop/a.yaml": [pod("a", "default")]})
        self.assert_errors(["shop/a.yaml"], {"shop/a.yaml": "denied"})

    def test_a_named_file_in_a_submodule(self):
        self.write({"rules.yaml": policy("true"), "a.yaml": [pod("a")], "sub/.git": "", "sub/b.yaml": [pod("b", dnsPolicy="Nope")]})
        self.assert_errors(["a.yaml", "sub/b.yaml"], {"sub/b.yaml": "Nope"})

    def test_a_file_that_argo_cd_does_not_render(self):
        self.write({"cluster/a.yaml": [application("shop", "shop")],
                    "shop/a.yaml": "# +argocd:skip-file-rendering\n" + text([pod("a", "default", dnsPolicy="Nope")])})
        self.assertRegex(str(self.report("-R", ".")["unchecked"]), "other-source.*shop/a.yaml")
        self.assert_errors(["shop/a.yaml"], {"shop/a.yaml": "Nope"})
        self.write({"cluster/a.yaml": [flux("shop", "shop")]})
        self.assert_errors(["-R", "."], {"shop/a.yaml": "Nope"})

    def test_unknown_variables_in_pod_security_labels(self):
        versioned = namespace("safe", "baseline")
        versioned["metadata"]["labels"]["pod-security.kubernetes.io/enforce-version"] = "${VERSION}"
        self.write({"cluster/a.yaml": [flux("shop", "shop", postBuild={"substituteFrom": [{"kind": "Secret", "name": "absent"}]})],
                    "shop/namespaces.yaml": [versioned, namespace("open", "${LEVEL}")],
                    "shop/a.yaml": [pod("a", "open")], "shop/b.yaml": [pod("b", "safe", hostPID=True)]})
        for name in ".", "shop/b.yaml":
            self.assert_errors(["-R", name], {"shop/b.yaml": "hostPID"})
        self.assertEqual(self.report("shop/a.yaml")["unknownVariables"], ["LEVEL"])

    def test_invalid_rules_outside_the_input_are_reported(self):
        self.write({"cluster/a.yaml": [flux("shop", "shop")], "shop/a.yaml": [pod("a", "default")],
                    "shop/rules.yaml": policy("1 +"), "shop/unrelated.yaml": [config_map("A")]})
        warnings = self.report("shop/a.yaml", "--fail-on-unchecked")["warnings"]
        self.assertEqual([warning["file"] for warning in warnings], ["shop/rules.yaml"])

    def test_unfollowed_sources_outside_the_input_are_reported(self):
        self.write({"shop/a.yaml": [pod("a")], "jsonnet/a.jsonnet": "{}",
                    "remote/kustomization.yaml": {"resources": ["https://example.test/team/other//rules"]}})
        for path in "remote", "jsonnet", "missing":
            self.write({"cluster/a.yaml": [application("shop", "shop"), application("rules", path)]})
            self.assertIn("were not followed", str(self.report("shop/a.yaml", "--fail-on-unchecked")["warnings"]))

    def test_input_that_nothing_reads_is_reported(self):
        deletion = {"patch": json.dumps(manifest("Pod", "a") | {"$patch": "delete"})}
        self.write({"shop/kustomization.yaml": {"resources": ["a.yaml", "b.yaml"], "patches": [deletion]},
                    "shop/a.yaml": [pod("a", dnsPolicy="Nope")], "shop/b.yaml": [pod("b")], "other/c.yaml": [pod("c")]})
        (self.root / "shop/more").symlink_to("../other")
        report = self.report("-R", "shop", "--fail-on-unchecked")
        self.assertEqual([warning["file"] for warning in report["warnings"]], ["shop/a.yaml"])
        self.assertIn("shop/more", str(report["unchecked"]))
        self.assertEqual(self.report("-R", ".")["unchecked"], [])

    def test_settings_that_are_ignored_are_reported(self):
        self.write({"one/all.yaml": [flux("shop", "shop", patchesStrategicMerge=[pod("a", "default")])],
                    "two/all.yaml": [application("a", "shop")],
                    "set.yaml": [manifest("ResourceSet", "apps", apiVersion="fluxcd.controlplane.io/v1", spec={})],
                    "shop/a.yaml": [pod("a", "default")], "shop/.argocd-source.yaml": {"kustomize": {"namePrefix": "new-"}},
                    ".sourceignore": ".argocd-source.yaml\n"})
        unchecked = str(self.report("-R", ".")["unchecked"])
        for setting in "patchesStrategicMerge", ".argocd-source.yaml of", "ResourceSet apps":
            self.assertIn(setting, unchecked)


class Schemas(Repository):
    def test_a_field_may_be_newer_than_the_catalog(self):
        location = "--schema-location=../schemas"
        self.write({"../schemas/example.test/order_v1.json": ORDER_SCHEMA, "new.yaml": [manifest("Order", "a", spec={"courier": {}})]})
        report = self.report("new.yaml", location)
        self.assertIn('no field "courier"', report["warnings"][0]["message"])
        self.assertEqual([group["cause"] for group in report["unchecked"]], ["unlisted-field"])
        self.command("validate", "new.yaml", location, code=1)
        self.command("validate", "new.yaml", location, "--ignore-missing-schemas", "--fail-on-unchecked", code=1)

        mistakes = {
            "sizes": {"spec": {"sizes": 1}}, "szie": {"spec": {"szie": 1}}, "labels": {"spec": {"labels": {}}},
            "size=1000": {"spec": {"size=1000": 1}}, "beside": {"beside": 1}, "inside": {"metadata": {"name": "a", "inside": 1}},
            "large": {"spec": {"courier": {}, "size": 6}}}
        self.write({f"{word}.yaml": [manifest("Order", "a") | fields] for word, fields in mistakes.items()})
        self.assert_errors([".", location], {f"{word}.yaml": word for word in mistakes})

        self.write({"../crd.yaml": [orders_with({"spec": {"type": "object", "properties": {"size": {"type": "integer"}}}})]})
        self.assert_errors(["new.yaml", location, "--with=../crd.yaml"], {"new.yaml": "courier"})

    def test_folders_and_templates(self):
        self.write({
            "../schemas/example.test/order_v1.json": ORDER_SCHEMA, "../schemas/example.test/unused_v1.json": "[", "../order_v1.json": "[",
            "good.yaml": [manifest("Order", "a", spec={"size": None, "port": 80, "extra": {"any": 1}})],
            "rule.yaml": [manifest("Order", "b", spec={"size": 6})], "typo.yaml": [manifest("Order", "c", spec={"sice": 1})],
            "missing.yaml": [manifest("Order", "d", apiVersion=version) for version in ("example.test/v2", "../v1")]
                            + [manifest("Order", "e") | {"kind": "../../order"}]})
        for location in "../schemas", "../schemas/{{ .Group }}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json":
            words = ["-R", ".", "--schema-location=default", "--schema-location=.git", f"--schema-location={location}"]
            summary = self.assert_errors(words, {"rule.yaml": "too large", "typo.yaml": "did you mean size"})["summary"]
            self.assertEqual((summary["checked"], summary["unchecked"]), (3, 3))
        for location in "../absent", "../{{.Other}}.json", "../{{.Kind}}_v1.json":
            self.command("validate", "good.yaml", f"--schema-location={location}", code=2)

        self.write({"../crds/kustomization.yaml": {"resources": ["crd.yaml"]}, "../crds/crd.yaml": [ORDERS]})
        self.command("validate", "rule.yaml", "--with=../crds", "--schema-location=../schemas")
        self.command("validate", "rule.yaml", "../crds/crd.yaml", "--schema-location=../schemas")

    def test_downloads(self):
        path = "/example.test/order_v1.json"
        other, other_requests = self.serve({})
        failures = {"/down": (503, ""), "/page": (200, "<html>"), "/away": (302, other + path),
                    "/large": (200, json.dumps(ORDER_SCHEMA) + " " * (16 << 20))}
        responses = failures | {"/moved": (302, f"/good{path}"), "/good": (200, json.dumps(ORDER_SCHEMA))}
        url, requests = self.serve({start + path: response for start, response in responses.items()})
        self.write({"a.yaml": [config_map("a"), manifest("Order", "a", spec={"size": 6})]})
        for _ in range(2):
            self.assert_errors(["a.yaml", f"--schema-location={url}/none", f"--schema-location={url}/moved"], {"a.yaml": "too large"})
        self.assertEqual(requests, [start + path for start in ("/none", "/moved", "/good")])
        for start in failures:
            output = self.command("validate", "a.yaml", "--ignore-missing-schemas", f"--schema-location={url}{start}", code=2)
            self.assertIn("cannot be read", output)
        self.assertEqual(other_requests, [])

    def test_a_damaged_schema_is_fetched_again(self):
        url, requests = self.serve({"/example.test/order_v1.json": (200, json.dumps(ORDER_SCHEMA))})
        self.write({"order.yaml": [manifest("Order", "a", spec={"size": 6})]})
        words = ["order.yaml", f"--schema-location={url}"]
        self.assert_errors(words, {"order.yaml": "too large"})

        cached, = (file for file in self.folder.glob("cache/keelson/schemas/*") if file.stat().st_size)
        os.truncate(cached, 10)
        requests.clear()
        self.assert_errors(words, {"order.yaml": "too large"})
        self.assertEqual(len(requests), 1)

    def test_https(self):
        certificate = self.folder / "server.crt"
        key = self.folder / "server.key"
        must_run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=schemas",
                 "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)
        url, _ = self.serve({"/example.test/order_v1.json": (302, "/moved"), "/moved": (200, json.dumps(ORDER_SCHEMA))}, tls)
        words = ["validate", "-f", "-", f"--schema-location={url}"]
        order = text([manifest("Order", "a", spec={"size": 6})])
        environment = os.environ | {"XDG_CACHE_HOME": str(self.folder), "SSL_CERT_FILE": ""}
        self.assertIn("trusted CA", control(*words, stdin=order, code=2, env=environment))
        self.assertIn("too large", control(*words, stdin=order, code=1, env=environment | {"SSL_CERT_FILE": str(certificate)}))

    def test_the_input_wins_over_what_the_cluster_has(self):
        rules = policy("object.metadata.name != params.data.denied", "names")
        self.write({"../old.yaml": [orders_with({"size": {"type": "integer"}}), config_map("names", denied="a"), *rules],
                    "crds/crd.yaml": [orders_with({"size": {"type": "string"}})], "pod.yaml": [pod("b"), config_map("names", denied="b")],
                    "app/kustomization.yaml": {"resources": ["order.yaml"]}, "app/order.yaml": [manifest("Order", "a") | {"size": 1}]})
        self.assert_errors(["-R", ".", "--with=../old.yaml"], {"app/order.yaml": "string", "pod.yaml": "denied"})
        self.assertIn("applied only to its own objects", self.command("validate", "-R", ".", "--with=../old.yaml", code=1))

    def test_catalogs_invent_no_kinds(self):
        location = "--schema-location=../schemas"
        unserved = ORDERS | {"spec": ORDERS["spec"] | {"versions": [ORDERS["spec"]["versions"][0] | {"served": False}]}}
        self.write({"../schemas/example.test/order_v1.json": ORDER_SCHEMA, "../on.yaml": [ORDERS], "../off.yaml": [unserved],
                    "a.yaml": [manifest("Order", "a")], "case.yaml": [manifest("Order", "b") | {"kind": "ORder"}]})
        self.assertIn("no kind Order", self.command("validate", "a.yaml", location, "--with=../off.yaml", code=1))
        self.assert_errors([".", location, "--with=../on.yaml"], {"case.yaml": "no kind ORder"})
        self.write({"../schemas/example.test/order_v1.json": ORDER_SCHEMA | {"x-kubernetes-group-version-kind": [{"kind": "Order"}]}})
        self.assert_errors([".", location], {"case.yaml": "no kind ORder"})

    def test_constraints_apply_or_are_reported(self):
        string = {"type": "string"}
        fields = {"note": {"type": ["string", "null"]}, "fixed": string | {"const": "a"}, "port": {"type": ["integer", "string"]},
                  "size": {"type": "integer", "exclusiveMinimum": 0}, "host": string | {"pattern": "(?!x)"},
                  "rule": string | {"x-kubernetes-validations": [{"rule": "self.unknown()"}]}}
        spec = {"type": "object", "required": ["note"], "properties": fields}
        self.write({"../schemas/example.test/order_v1.json": {"type": "object", "properties": {"spec": spec}}})

        def check(code, **values):
            self.write({"a.yaml": [manifest("Order", "a", spec={"note": None} | values)]})
            report = self.report("a.yaml", "--schema-location=../schemas", code=code)
            return [group["cause"] for group in report["unchecked"]]

        self.assertEqual(check(0, fixed="a", port=1, size=1), [])
        self.assertEqual(check(0, host="a", rule="a"), ["unusable-constraint"] * 2)
        for wrong in {"fixed": "b"}, {"port": True}, {"size": 0}:
            check(1, **wrong)

    def test_sarif_names_skipped_charts(self):
        self.write({"a.yaml": [config_map("a")], "chart/Chart.yaml": {"apiVersion": "v2", "name": "c"}, "chart/templates/a.yaml": "{{x}}"})
        for words in ["validate"], ["kube", "check-access"]:
            [invocation] = json.loads(self.command(*words, "-R", "-f", ".", "-o", "sarif"))["runs"][0]["invocations"]
            self.assertTrue(invocation["executionSuccessful"])
            self.assertIn("Helm charts", str(invocation["toolExecutionNotifications"]))

    def test_the_cluster_completes_the_input(self):
        member = Member(self).start()
        self.write({"../old.yaml": [ORDERS, namespace("safe", "baseline"), config_map("names", denied="b")]})
        self.command("apply", "-f", "../old.yaml", f"--kubeconfig={member.kubeconfig}")
        config = yaml.safe_load(member.kubeconfig.read_text())
        config["contexts"][0]["context"]["namespace"] = "safe"
        self.write({"../config": config, "crd.yaml": [ORDERS | {"spec": ORDERS["spec"] | {"scope": "Cluster"}}],
                    "good.yaml": [pod("a"), *policy("object.metadata.name != params.data.denied", "names")],
                    "policy.yaml": [pod("b")], "security.yaml": [pod("c", hostPID=True)]})
        self.assert_errors([".", "--with-cluster", "--kubeconfig=../config"],
                           {"crd.yaml": "immutable", "policy.yaml": "failed expression", "security.yaml": "hostPID"})

    def test_with_a_cluster(self):
        member = Member(self).start()
        server = f"--kubeconfig={member.kubeconfig}"
        rules = [ORDERS, namespace("safe", "baseline"), config_map("names", denied="b"),
                 *policy("object.metadata.name != params.data.denied", "names")]
        self.write({"../rules/.git/HEAD": "", "../rules/all.yaml": rules,
                    "../rules/app/kustomization.yaml": {"resources": ["../all.yaml"]}})
        self.command("apply", "-k", "../rules/app", server)

        self.write({"good.yaml": [pod("a"), manifest("Order", "a"), namespace("safe", "baseline")],
                    "policy.yaml": [pod("b")], "security.yaml": [pod("c", "safe", hostPID=True)]})
        report = self.assert_errors(["-R", ".", "--with-cluster", server], {"policy.yaml": "denied", "security.yaml": "hostPID"})
        self.assertEqual(report["unchecked"], [])
        self.assertEqual(member.get("/api/v1/pods")["items"], [])
        self.write({"../ann": member.kubeconfig.read_text().replace("token:", "as: ann\n    token:")})
        self.command("validate", "good.yaml", "--with-cluster", "--kubeconfig=../ann", code=2)


if __name__ == "__main__":
    unittest.main()
