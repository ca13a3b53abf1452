"""keelsonctl's validate, diff, apply and rollback."""

import json
import os
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from xml.etree import ElementTree

from harness import MAPS, PEERS, PROGRAMS, Case, Member, encryption, must_run, run, until
from support import ORDERS, binding, config_map, control, manifest, must_apply, text


class Files(Case):
    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content if isinstance(content, str) else text(content))
        return path

    def validate(self, *words, **options):
        return control("validate", *words, cwd=self.folder, **options)

    def test_exit_codes(self):
        self.write("good.yaml", [config_map("a")])
        self.write("bad.yaml", [config_map("A")])
        assert self.validate("good.yaml") == "1 valid, 0 invalid, 0 skipped\n"
        assert self.validate("-f", "bad.yaml", code=1).startswith("bad.yaml:2:")
        for words in ["missing.yaml"], ["-f", "-"], ["--unknown"], ["-f"], ["good.yaml", "--with", "bad.yaml"]:
            self.validate(*words, code=2)

    def test_formats_keep_text_as_text(self):
        name = 'a,b:<c> "d"%.yaml'
        self.write(name, [config_map("good"), config_map("a") | {"<x>&\n::error::": 1}])
        error, = json.loads(self.validate(name, "-o", "json", code=1))["errors"]
        assert (error["file"], error["line"]) == (name, 4)
        cases = ElementTree.fromstring(self.validate(name, "-o", "junit", code=1)).findall("*/testcase")
        assert [(case.get("classname"), len(case)) for case in cases] == [(name, 1), (name, 0)]
        result, = json.loads(self.validate(name, "-o", "sarif", code=1))["runs"][0]["results"]
        assert result["locations"][0]["physicalLocation"]["artifactLocation"]["uri"] == "a,b%3A%3Cc%3E%20%22d%22%25.yaml"
        annotation, _totals = self.validate(name, "-o", "github", code=1).splitlines()
        assert annotation.startswith('::error file=a%2Cb%3A<c> "d"%25.yaml,line=4,col=')

    def test_names_cannot_add_links_or_reorder_text(self):
        self.write("a.yaml", [config_map("a") | {"[fix](https://example.test)\u009b\u202e\u2066": 1}])
        assert r"\u{9b}\u{202e}\u{2066}" in self.validate("a.yaml", code=1)
        result, = json.loads(self.validate("a.yaml", "-o", "sarif", code=1))["runs"][0]["results"]
        assert r"\[fix\](https://example.test)\\u{9b}\\u{202e}\\u{2066}" in result["message"]["text"]

    def test_hidden_and_excluded_files(self):
        for name in ".a.yaml", ".git/a.yaml", "x/values.yaml", "x/tests/a.yaml", "y/old/a.yaml":
            self.write(f"in/{name}", "[")
        self.write("in/x/a.yaml", [config_map("a")])
        excluded = ["--exclude=values.*", "--exclude=tests/", "--exclude=y/**"]
        assert self.validate("-R", "in", *excluded).startswith("1 valid")

    def test_a_pattern_may_begin_with_the_folder(self):
        self.write("in/old/a.yaml", "[")
        self.write("in/a.yaml", [config_map("a")])
        for folder in "in", "./in", "./in/":
            for pattern in "in/old", "./in/old/", "./in/*/a.yaml":
                assert self.validate("-R", folder, "--exclude", pattern).startswith("1 valid"), (folder, pattern)
        for pattern in "*/a.yaml", "?*/a.yaml", "[a-z]*/a.yaml":
            assert self.validate("-R", "./in", "--exclude", pattern).startswith("1 valid"), pattern

    def test_a_forgotten_recursive_flag_writes_nothing(self):
        member = Member(self, "--unsafe-no-fsync").start()
        for name in "a", "sub/b":
            item = config_map(name.split("/")[-1])
            item["metadata"]["labels"] = {"app": "shop"}
            self.write(f"in/{name}.yaml", [item])

        for selection in "--selector=app=shop", "--applyset=shop":
            words = ["-f", self.folder / "in", selection, "--prune", f"--kubeconfig={member.kubeconfig}"]
            control("apply", "-R", *words)
            assert "subfolders with manifests were not read" in control("apply", *words, code=1)
            assert "in/sub/b.yaml" in control("kube", "diff", *words, code=2)
            assert "Warning" not in control("apply", *words, "-f", self.folder / "in/sub")
            # A set never prunes what it has adopted, so the next round must create the object.
            member.must("DELETE", f"{MAPS}/b")

        control("apply", "-R", *words)
        assert "were not read" in control("apply", "-f", self.folder / "in", f"--endpoints={member.endpoint}", code=1)
        (self.folder / "in/linked").symlink_to(self.write("other/c.yaml", [config_map("c")]).parent)
        assert "in/linked/c.yaml" in control("apply", "-R", *words, code=1)
        (self.folder / "in/linked").unlink()
        assert "configmap/b pruned" in control("apply", *words, "--exclude=sub")

    def test_kustomization(self):
        self.write("in/base/a.yaml", [config_map("a")])
        self.write("in/base/kustomization.yaml", "resources: [a.yaml]\nnamePrefix: new-\n")
        assert "needs kustomize" in self.validate("-R", "in", env=os.environ | {"PATH": str(self.folder)}, code=2)
        environment = os.environ | {"PATH": str(PEERS / "bin"), "KUBECONFIG": os.devnull}
        assert "configmap/new-a" in self.validate("-k", "in/base", "-o", "junit", env=environment)
        self.validate("-k", "in", env=environment, code=2)

    def test_repository(self):
        # Nothing here can fetch the remote base, because git is not in PATH.
        environment = os.environ | {"PATH": str(PEERS / "bin"), "KUBECONFIG": os.devnull}
        remote = "file:///missing/repository.git//base?ref=v1"
        files = {
            "base/kustomization.yaml": "resources: [order.yaml, map.yaml]\n",
            "base/order.yaml": [manifest("Order", "a")],
            "base/map.yaml": "# A comment.\nkind: ConfigMap\napiVersion: v1\nmetadata: {name: a}\ndata:\n  k: v\n",
            "staging/kustomization.yaml": "resources: [../base]\nnamePrefix: new-\n",
            "production/kustomization.yaml": "resources: [../base]\npatches: [{path: patch.yaml}]\n",
            "production/patch.yaml": [config_map("a", None) | {"$patch": "merge"}],
            "remote/kustomization.yaml": f"resources: [own.yaml, '{remote}']\n",
            "remote/own.yaml": [config_map("own")],
            "component/kustomization.yaml": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [a.yaml]\n",
            "component/a.yaml": [config_map("${APP}")],
            "flux.yaml": "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nspec:\n  postBuild: {}\n",
            "crds/orders.yaml": [ORDERS],
            "chart/Chart.yaml": "apiVersion: v2\nname: chart\n",
            "chart/templates/a.yaml": "apiVersion: v1\n{{- if .Values.a }}\n",
            "mkdocs.yml": "site_name: !ENV name\n",
            "playbook.yaml": "- hosts: all\n"}
        for name, content in files.items():
            self.write(name, content)
        words = ["-R", "-f", ".", "--skip", "Kustomization", "--fetch-remote-bases"]
        assert f"./remote/kustomization.yaml:1:1: '{remote}': " in self.validate(*words, env=environment, code=1)
        words.append(f"--exclude={remote}")
        output = self.validate(*words, env=environment)
        assert output.endswith("\n7 valid, 0 invalid, 8 skipped\n"), output
        assert remote in output

        self.write("base/map.yaml", files["base/map.yaml"] + "  'a b': c\n")
        self.write("forgotten.yaml", "metadata: {name: a}\n")
        self.write("broken/kustomization.yaml", "resources: [missing.yaml]\n")
        errors = json.loads(self.validate(*words, "-o", "json", env=environment, code=1))["errors"]
        assert {(error["file"], error["line"]) for error in errors} == {
            ("./base/map.yaml", 7), ("./forgotten.yaml", 1), ("./broken/kustomization.yaml", 1)}


class Workflow(Case):
    def test_through_both_apis(self):
        keys = encryption(self.folder / "keys.json", ["secrets"], "a")
        member = Member(self, keys).start()
        direct, api = [f"--endpoints={member.endpoint}", keys], [f"--kubeconfig={member.kubeconfig}"]
        words = ["-f", "-", "--applyset", "shop", "--prune"]
        first = text([config_map("a", k="one"), manifest("Secret", "b", stringData={"k": "swordfish"})])
        second = text([config_map("a", k="two"), config_map("c")])

        assert control("apply", *words, *direct, stdin=first).endswith("0 failed; version 1\n")
        control("snapshot", "save", self.folder / "first.db", direct[0])
        assert b"swordfish" not in (self.folder / "first.db").read_bytes()
        for target in direct, api, [f"--snapshot={self.folder}/first.db", keys]:
            assert control("kube", "diff", *words, *target, stdin=first) == ""
            diff = control("kube", "diff", *words, *target, stdin=second, code=1)
            assert "-  k: one\n+  k: two\n" in diff
            assert "-  k: '*** (" in diff
        control("kube", "diff", *words, *api, stdin=second + "---\n[", code=2)
        assert "nothing was written" in control("apply", *words, *api, stdin=second + "---\n[", code=1)
        assert "secret/b pruned" in control("apply", *words, "--diff", *api, stdin=second)

        control("compaction", member.get(MAPS)["metadata"]["resourceVersion"], direct[0])
        rollback = ["kube", "rollback", "shop"]
        assert "+  k: one" in control(*rollback, *api, stdin="n\n", code=1)
        assert member.status(f"{MAPS}/c") == 200
        control(*rollback, *api, stdin="y\n")
        control("kube", "diff", *words, *api, stdin=first)
        control(*rollback, "--to", "2", "--yes", *direct)
        control("kube", "diff", *words, *api, stdin=second)
        assert control(*rollback, "--list", *api).splitlines()[4].endswith("rollback to 2")

        member.must("DELETE", "/api/v1/namespaces/default/secrets/shop")
        versions = ["get", "/keelson/kubernetes/applysets/", "--prefix", "--keys-only", direct[0]]
        until(lambda: not control(*versions), "the versions to be deleted", interval=1)

    def test_export_by_the_admin_of_a_namespace(self):
        member = Member(self).start()
        must_apply(member, [config_map("a"), binding("ann", "default", "admin", "ann", "ClusterRole")])
        config = self.folder / "kubeconfig"
        config.write_text(member.kubeconfig.read_text().replace("token:", "as: ann\n    token:"))
        until(lambda: member.call("GET", MAPS, headers={"Impersonate-User": "ann"})[0] == 200, "the role's rules")
        output = control("kube", "export", "--out", self.folder / "out", f"--kubeconfig={config}")
        assert "(this user may not list them): all podtemplates" in output, output
        assert (self.folder / "out/default/configmaps/a.yaml").exists()
        control("kube", "export", "--out", self.folder / "other", "-n", "kube-system", f"--kubeconfig={config}", code=1)

    def test_a_throttled_apply_says_once_why_it_waits(self):
        busy = {"message": "too much history"}
        responses = [(429, {"Retry-After": "1"}, busy), (429, {}, busy), (200, {}, {"summary": {"created": 1}})]

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                status, headers, content = responses.pop(0)
                body = json.dumps(content).encode()
                self.send_response_only(status)
                for name, value in (headers | {"Content-Length": len(body), "Connection": "close"}).items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body)

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        config, file = self.folder / "kubeconfig", self.folder / "a.yaml"
        config.write_text(json.dumps({
            "current-context": "c", "contexts": [{"name": "c", "context": {"cluster": "c"}}],
            "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{server.server_port}"}}]}))
        file.write_text(text([config_map("a")]))

        result = run(PROGRAMS / "keelsonctl", "apply", "-f", file, f"--kubeconfig={config}")
        assert "1 created" in result.stdout, result
        assert result.stderr.count("too much history") == 1, result

    def test_sets_follow_the_convention_of_kubectl(self):
        member = Member(self).start()
        file, parent = self.folder / "a.yaml", "/api/v1/namespaces/default/secrets/shop"
        file.write_text(text([config_map("a"), manifest("Role", "b")]))
        words = ["apply", "-f", file, "-n", "default", "--applyset", "shop", "--prune", f"--kubeconfig={member.kubeconfig}"]
        kubectl = ["env", "KUBECTL_APPLYSET=true", PEERS / "bin/kubectl", *words, "--validate=false"]
        control(*words)
        assert 'managed by tooling "keelson"' in run(*kubectl).stderr

        member.must("PATCH", parent, {"metadata": {"annotations": {"applyset.kubernetes.io/tooling": "kubectl/v1"}}})
        assert "belongs to" in control(*words, code=1)
        file.write_text(text([config_map("a")]))
        assert "role.rbac.authorization.k8s.io/b pruned" in must_run(*kubectl)


if __name__ == "__main__":
    unittest.main()
