"""What validate and check-access need a process for: flags, kustomize, servers and reports.

ManifestRepositoriesTests has the rules for reading a repository, in memory.
"""

import json
import os
import ssl
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer

import yaml
from harness import PEERS, Case, Member, must_run
from support import ORDERS, binding, config_map, control, manifest, text

ADMISSION = {"apiVersion": "admissionregistration.k8s.io/v1"}
ALL = ["-R", "."]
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


def bootstrap(*objects):
    """Returns the files of a cluster as `flux bootstrap` leaves them."""
    return {"cluster/sync.yaml": [flux("flux-system", "./cluster")], "cluster/apps.yaml": list(objects)}


def release(name, **spec):
    return manifest("HelmRelease", name, "default", apiVersion="helm.toolkit.fluxcd.io/v2", spec=spec)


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

    def access(self, code):
        """Returns the report, without the error that follows an incomplete one."""
        return json.JSONDecoder().raw_decode(self.command("kube", "check-access", "-R", "-f", ".", "-o", "json", code=code))[0]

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
    def test_unread_input_fails_every_command(self):
        url, requests = self.serve({})
        self.write({"app/a.yaml": [config_map("a")], "app/team/b.yaml": [config_map("b")],
                    "remote/kustomization.yaml": {"resources": ["a.yaml", f"{url}/base.yaml"]}, "remote/a.yaml": [config_map("a")]})
        for folder, cause, pattern in ("app", "subfolder", "team"), ("remote", "remote-base", url):
            self.assertIn(f"--allow-unchecked {cause}", self.command("validate", "-f", folder, code=1))
            self.command("validate", "-f", folder, "--render", code=1)
            self.assertIn("incomplete", self.command("kube", "check-access", "-f", folder, code=2))
            for words in ["validate"], ["kube", "check-access"]:
                for flag in f"--exclude={pattern}", f"--allow-unchecked={cause}":
                    self.command(*words, "-f", folder, flag)
        self.assertEqual(requests, [])
        self.assertIn("unrendered-chart", self.command("validate", "-f", "app", "--allow-unchecked=charts", code=2))

    def test_each_flag_reaches_the_reader(self):
        self.write(bootstrap(flux("shop", "shop", postBuild={"substitute": {"A": "a"}})) | {
            "shop/a.yaml": [config_map("a", k="${B}")], "examples/a.yaml": [config_map("B")],
            "argo/a.yaml": [application("mail", "mail")], "mail/kustomization.yaml": {"resources": ["../common/a.yaml"]},
            "common/a.yaml": [config_map("c")], "new.yaml": [manifest("Order", "a", spec={"courier": {}})],
            "../schemas/order_v1.json": ORDER_SCHEMA})
        self.assert_errors(ALL, {
            "shop/a.yaml": "B is not defined", "examples/a.yaml": "metadata.name", "mail/kustomization.yaml": "outside"})
        for flag in "--var=B=b", "--allow-undefined-variables":
            self.report(*ALL, flag, "--only-applied", "--load-restrictor=LoadRestrictionsNone")
        self.assert_errors(["new.yaml", "--schema-location=../schemas"], {"new.yaml": "courier"})
        self.report("new.yaml", "--schema-location=../schemas", "--allow-unchecked=unlisted-field")
        self.assertIn("between 1.30 and 1.37", self.command("validate", ".", "--kubernetes-version=1.29", code=2))

    def test_empty_input_and_a_missing_kustomize(self):
        self.write({"blank.yaml": "\n", "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [pod("a")]})
        self.assertIn("hold no objects", self.command("validate", "-f", "blank.yaml", code=2))
        self.assertIn("needs kustomize or kubectl", control("validate", "shop", code=2, cwd=self.root, env={"PATH": str(self.folder)}))

    def test_k_takes_the_folders_that_kustomize_takes(self):
        self.write({"../base/kustomization.yaml": {"resources": ["a.yaml"]}, "../base/a.yaml": [config_map("a")],
                    "kustomization.yaml": {"resources": ["../base"]}})
        self.assertIn("1 valid", self.command("validate", "-k", "."))
        self.assert_errors(["."], {"kustomization.yaml": "outside the repository"})
        self.write({"../base/kustomization.yml": {"resources": []}})
        self.assertIn("more than one", self.command("validate", "-k", ".", code=2))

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

    def test_keelsons_own_kinds(self):
        schedule = manifest("CompactionPolicy", "a", apiVersion="keelson.dev/v1", spec={"nope": 1})
        self.write({"a.yaml": [schedule]})
        self.assertIn('"nope"', self.command("validate", "a.yaml", code=1))


class Access(Repository):
    def test_a_broken_path_does_not_end_the_review(self):
        admin = binding("ann", "kube-system", "admin", "ann", "ClusterRole")
        self.write(bootstrap(flux("shop", "shop"), flux("users", "users")) | {"users/a.yaml": [admin], "shop/a.yaml": [config_map("a")]})
        complete = self.access(1)["items"]
        for files in ({"shop/a.yaml": [binding("a", "default", "view", "ann", "Nope")]}, {"shop/a.yaml": "kind: [\napiVersion: v1"},
                      {"shop/kustomization.yaml": {"resources": ["gone.yaml"]}}, bootstrap(flux("shop", "shpo"), flux("users", "users"))):
            self.write(files)
            report = self.access(2)
            self.assertEqual([item["check"] for item in report["items"]], [item["check"] for item in complete])
            self.assertTrue(report["incomplete"])
            self.assertRegex(str(report["unseen"]), r"(shop/\w+|cluster/apps)\.yaml:")

    def test_files_that_no_cluster_applies_fail_nothing(self):
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/a.yaml": [config_map("a")], "examples/a.yaml": [binding("a", "default", "view", "ann", "Nope")],
            "old/kustomization.yaml": {"resources": ["gone.yaml"]}})
        self.assertRegex(self.command("kube", "check-access", "-R", "-f", "."), "Not seen: the invalid parts of .*examples/a.yaml")

        # A set that is not expanded may apply them.
        generated = manifest("ApplicationSet", "a", "argocd", apiVersion="argoproj.io/v1alpha1", spec={"generators": [{"clusters": {}}]})
        self.write({"shop/set.yaml": [generated]})
        self.access(2)
        words = ["kube", "check-access", "-R", "-f", ".", "--exclude=examples", "--exclude=old"]
        self.command(*words)
        self.assertIn("--allow-unchecked application-set", self.command(*words, "--fail-on-unchecked", code=2))

    def test_a_baseline_holds_for_its_clusters_from_any_folder(self):
        admin = binding("ann", "kube-system", "admin", "ann", "ClusterRole")
        self.write({f"clusters/{name}/a.yaml": [flux("apps", name)] for name in ("staging", "live")})
        self.write({"examples/a.yaml": [binding("bob", "kube-system", "admin", "bob", "ClusterRole")]})
        self.write({"staging/a.yaml": [admin], "live/a.yaml": [config_map("a")]})
        self.command("kube", "check-access", "-R", "-f", "../repo", "--write-accepted=../accepted.yaml")
        words = ["kube", "check-access", "-R", "-f", ".", "--accepted=../accepted.yaml"]
        self.command(*words)
        for source in "staging", "examples":
            self.write({"live/a.yaml": (self.root / source / "a.yaml").read_text()})
            self.assertIn("clusters/live", self.command(*words, code=1))

    def test_a_baseline_survives_a_new_folder_of_applications(self):
        self.write({"root/a.yaml": [application("shop", "shop")],
                    "shop/a.yaml": [binding("a", "kube-system", "admin", "ann", "ClusterRole")]})
        self.command("kube", "check-access", "-R", "-f", ".", "--write-accepted=../accepted.yaml")
        self.write({"monitoring/a.yaml": [application("logs", "logs")], "logs/a.yaml": [config_map("a")]})
        self.command("kube", "check-access", "-R", "-f", ".", "--accepted=../accepted.yaml")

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


class Results(Repository):
    def sarif(self, *words, code):
        [run] = json.loads(self.command(*words, "-R", "-f", ".", "-o", "sarif", code=code))["runs"]
        places = [(result["ruleId"], result["locations"][0]["physicalLocation"]) for result in run["results"]]
        return [(rule, place["artifactLocation"]["uri"], place["region"]["startLine"]) for rule, place in places]

    def test_charts_are_counted(self):
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/a.yaml": [release("a"), release("b"), binding("ann", "default", "of-a-chart", "ann")]})
        self.assertEqual(self.report(*ALL)["summary"]["unrenderedCharts"], 2)
        self.assertIn("2 Helm charts were not rendered", self.command("validate", *ALL, "--ignore-missing-schemas"))

        [finding] = self.access(1)["items"]
        self.assertEqual((finding["check"], finding["charts"]), ("missing-role", ["HelmRelease default/a", "HelmRelease default/b"]))

    def test_each_result_has_its_file_and_line(self):
        role = manifest("ClusterRole", "all", rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}])
        quota = manifest("ResourceQuota", "pods", "default", spec={"hard": {"pods": "1"}})
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/kustomization.yaml": {"resources": ["a.yaml", "b.yaml"]},
            "shop/a.yaml": [quota, role], "shop/b.yaml": [config_map("a"), config_map("b"), binding("ann", "default", "absent", "ann")],
            "../accepted.yaml": "accepted:\n- {check: wildcard, subject: ClusterRole all, reason: Intended.}\n"})
        self.assertEqual(self.sarif("validate", "--skip=Kustomization", code=0), [("manifest", "shop/a.yaml", 2)])
        self.assertCountEqual(
            self.sarif("kube", "check-access", code=1), [("wildcard", "shop/a.yaml", 4), ("missing-role", "shop/b.yaml", 6)])
        self.assertEqual(self.sarif("kube", "check-access", "--accepted=../accepted.yaml", code=1), [("missing-role", "shop/b.yaml", 6)])

    def test_an_error_in_piped_input_names_its_object_and_template(self):
        rendered = f"---\n# Source: shop/templates/pod.yaml\n{json.dumps(pod('a', 'shop', dnsPolicy='Nope'))}\n"
        errors = control("validate", "-f", "-", stdin=rendered + text([config_map("B")]), code=1).splitlines()
        self.assertIn("(in Pod shop/a, from shop/templates/pod.yaml)", errors[0])
        self.assertIn("(in ConfigMap default/B)", errors[1])

    def test_sarif_names_skipped_charts(self):
        self.write({"a.yaml": [config_map("a")], "chart/Chart.yaml": {"apiVersion": "v2", "name": "c"}, "chart/templates/a.yaml": "{{x}}"})
        for words in ["validate"], ["kube", "check-access"]:
            [invocation] = json.loads(self.command(*words, "-R", "-f", ".", "-o", "sarif"))["runs"][0]["invocations"]
            self.assertTrue(invocation["executionSuccessful"])
            self.assertIn("Helm charts", str(invocation["toolExecutionNotifications"]))


class Schemas(Repository):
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

    def test_a_flat_folder_or_a_single_file_of_schemas(self):
        self.write({"a.yaml": [manifest("Order", "a", spec={"size": 6})], "b.yaml": [manifest("Order", "b") | {"kind": "Other"}]})
        for index, name in enumerate(["order_v1.json", "order-example-v1.json", "order.json"]):
            self.write({f"../flat{index}/{name}": ORDER_SCHEMA})
            for location in f"../flat{index}", f"../flat{index}/{name}":
                report = self.assert_errors([".", f"--schema-location={location}"], {"a.yaml": "too large"})
                self.assertEqual([group["subject"] for group in report["unchecked"]], ["example.test/v1/Other"])

    def test_catalogs_invent_no_kinds(self):
        location = "--schema-location=../schemas"
        unserved = ORDERS | {"spec": ORDERS["spec"] | {"versions": [ORDERS["spec"]["versions"][0] | {"served": False}]}}
        self.write({"../schemas/example.test/order_v1.json": ORDER_SCHEMA, "../on.yaml": [ORDERS], "../off.yaml": [unserved],
                    "a.yaml": [manifest("Order", "a")], "case.yaml": [manifest("Order", "b") | {"kind": "ORder"}]})
        self.assertIn("no kind Order", self.command("validate", "a.yaml", location, "--with=../off.yaml", code=1))
        self.assert_errors([".", location, "--with=../on.yaml"], {"case.yaml": "no kind ORder"})
        self.write({"../schemas/example.test/order_v1.json": ORDER_SCHEMA | {"x-kubernetes-group-version-kind": [{"kind": "Order"}]}})
        self.assert_errors([".", location], {"case.yaml": "no kind ORder"})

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

    def test_a_download_is_repeated(self):
        url, requests = self.serve({"/example.test/order_v1.json": [(429, ""), (502, ""), (200, json.dumps(ORDER_SCHEMA))]})
        self.write({"a.yaml": [manifest("Order", "a", spec={"size": 6})]})
        self.assert_errors(["a.yaml", f"--schema-location={url}"], {"a.yaml": "too large"})
        self.assertEqual(len(requests), 3)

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


class Clusters(Repository):
    def test_the_cluster_has_what_a_reference_needs(self):
        self.write(bootstrap(flux("mail", "mail", targetNamespace="mail")) | {
            "mail/a.yaml": [config_map("a")], "../others.yaml": [manifest("Namespace", "mail")]})
        server = f"--kubeconfig={Member(self).start().kubeconfig}"
        self.assert_errors([*ALL, "--with-cluster", server], {"cluster/apps.yaml": "no Namespace mail"})
        self.command("apply", "-f", "../others.yaml", server)
        self.assertEqual(self.report(*ALL, "--with-cluster", server)["warnings"], [])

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
