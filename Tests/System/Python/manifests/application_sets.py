"""validate expands the generators of ApplicationSets that need only the repository: docs/reference/validate.md."""

import json
import unittest

import yaml
from repositories import Repository, application, namespace, pod
from support import config_map, manifest

ALL = ["-R", "."]
URL = "https://example.test/team/own.git"


def application_set(generators, name, path, **spec):
    template = {key: value for key, value in application(name, path).items() if key in {"metadata", "spec"}}
    spec |= {"generators": generators, "template": template}
    return manifest("ApplicationSet", "apps", "argocd", apiVersion="argoproj.io/v1alpha1", spec=spec)


def git(**settings):
    return {"git": {"repoURL": URL, "revision": "HEAD"} | settings}


def listed(*elements):
    return {"list": {"elements": list(elements)}}


class Generators(Repository):
    def setUp(self):
        super().setUp()
        self.write({f"apps/{name}/a.yaml": [config_map(name, None)] for name in ("shop", "mail", "old")})

    def placements(self, generators, name, path, **spec):
        """Returns the ConfigMaps that get a namespace, as NAMESPACE/NAME. Each Application has its own name as its namespace."""
        self.write({"cluster/set.yaml": [application_set(generators, name, path, **spec)]})
        lines = self.command("validate", *ALL, "--render").splitlines()
        objects = yaml.safe_load_all("\n".join(line for line in lines if ": skipped: " not in line))
        return sorted("{namespace}/{name}".format(**item["metadata"]) for item in objects
                      if item["kind"] == "ConfigMap" and "namespace" in item["metadata"])

    def test_a_generated_application_gets_the_rules_of_its_namespace(self):
        self.write({"cluster/set.yaml": [application_set([git(directories=[{"path": "apps/*"}])], "{{path.basename}}", "{{path}}")],
                    "apps/shop/namespace.yaml": [namespace("shop", "baseline")], "apps/shop/pod.yaml": [pod("a", hostPID=True)]})
        for words in ALL, ["apps/shop/pod.yaml"], ["cluster/set.yaml"]:
            self.assert_errors(words, {"apps/shop/pod.yaml": "hostPID"})

    def test_folders(self):
        generators = [git(directories=[{"path": "apps/*"}, {"path": "apps/old", "exclude": True}])]
        expected = ["apps-mail/mail", "apps-shop/shop"]
        self.assertEqual(self.placements(generators, "{{path[0]}}-{{ path.basename }}", "{{path}}"), expected)
        self.assertEqual(
            self.placements(generators, "{{index .path.segments 0}}-{{.path.basename}}", "{{.path.path}}", goTemplate=True), expected)

    def test_files(self):
        self.write({"teams/a/deep/config.json": {"team": {"name": "red"}, "app": "shop"},
                    "teams/b/config.json": json.dumps([{"team": {"name": name}, "app": "mail"} for name in ("blue", "green")])})
        generators = [git(files=[{"path": "teams/**/config.json"}])]
        expected = ["blue/mail", "green/mail", "red/shop"]
        self.assertEqual(self.placements(generators, "{{team.name}}", "apps/{{app}}"), expected)
        self.assertEqual(self.placements(generators, "{{.team.name}}", "apps/{{.app}}", goTemplate=True), expected)

        self.write({"teams/a/deep/config.json": {"team": {"name": "red"}, "app": "shpo"}})
        self.assert_errors(["teams/a/deep/config.json"], {"cluster/set.yaml": "apps/shpo"})

    def test_a_matrix_with_a_selector(self):
        stages = listed({"stage": "test", "on": "yes"}, {"stage": "live", "on": "yes"}, {"stage": "demo", "on": "no"})
        matrix = {"matrix": {"generators": [stages, git(directories=[{"path": "apps/shop"}])]}, "selector": {"matchLabels": {"on": "yes"}}}
        self.assertEqual(self.placements([matrix], "{{stage}}", "{{path}}"), ["live/shop", "test/shop"])

    def test_a_template_patch(self):
        patch = "{{- if .home }}\nspec:\n  destination:\n    namespace: {{ .home }}\n{{- end }}\n"
        generators = [listed({"app": "shop", "home": "front"}, {"app": "mail"})]
        self.assertEqual(
            self.placements(generators, "{{.app}}", "apps/{{.app}}", goTemplate=True, templatePatch=patch), ["front/shop", "mail/mail"])

    def test_go_templates(self):
        parameters = {"name": "My_Shop", "tags": ["a", "b"], "off": False, "zone": {"id": 7}}
        cases = {
            "{{ .name | normalize }}": "my-shop",
            '{{ .name | lower | replace "_" "" | trunc 3 }}': "mys",
            '{{ .absent | default "d" }}{{ dig "zone" "id" 0 . }}': "d7",
            '{{ if .off }}a{{ else if eq .zone.id 7 }}b{{ else }}c{{ end }}': "b",
            "{{ range $index, $tag := .tags }}{{ $tag }}{{ $index }}{{ end }}": "a0b1",
            "{{ with .zone }}z{{ .id }}{{ len $.tags }}{{ end }}": "z72",
            'a {{- /* a comment */ -}} {{ printf "%s-%d" (last .tags) .zone.id }}': "ab-7",
            '{{ $joined := join "-" .tags }}{{ or .off $joined }}': "a-b"}
        for template, expected in cases.items():
            with self.subTest(template):
                self.assertEqual(self.placements([listed(parameters)], template, "apps/shop", goTemplate=True), [f"{expected}/shop"])

    def test_mistakes_of_a_set(self):
        self.write({"apps/named/a.yaml": [config_map("named")]})
        shop = listed({"app": "shop"})
        mistakes = {
            "two Applications": application_set([shop, shop], "{{app}}", "apps/{{app}}"),
            "invalid name": application_set([shop], "{{name}}", "apps/named"),
            "must be a string": application_set([listed({"app": 1})], "a", "apps/shop"),
            "nmae": application_set([shop], "{{.nmae}}", "apps/shop", goTemplate=True, goTemplateOptions=["missingkey=error"]),
            "write .app": application_set([shop], "{{app}}", "apps/shop", goTemplate=True),
            "fails to expand": application_set([shop], "{{ if .app }}a", "apps/shop", goTemplate=True)}
        for words, mistake in mistakes.items():
            with self.subTest(words):
                self.write({"cluster/set.yaml": [mistake]})
                self.assert_errors(ALL, {"cluster/set.yaml": words})

    def test_what_is_not_expanded_is_unchecked(self):
        others = {
            "the generator clusters": application_set([{"clusters": {}}], "{{name}}", "apps/shop"),
            "another repository": application_set([git(directories=[{"path": "*"}])], "a-{{path}}", "{{path}}"),
            "finds nothing": application_set([git(directories=[{"path": "elsewhere/*"}])], "a", "{{path}}"),
            "sha256sum": application_set([listed({"app": "shop"})], "{{ sha256sum .app }}", "apps/shop", goTemplate=True)}
        for words, other in others.items():
            with self.subTest(words):
                self.write({"cluster/set.yaml": [other]})
                self.report(*ALL)
                self.assertIn(words, self.command("validate", *ALL, "--skip=ApplicationSet", "--fail-on-unchecked", code=1))
                self.command("validate", *ALL, "--exclude=cluster/set.yaml", "--fail-on-unchecked")

    def test_the_application_that_applies_a_set_tells_the_url_of_the_checkout(self):
        self.write({"root.yaml": [application("root", "cluster")]})
        for url, expected in (URL, ["shop/shop"]), ("https://example.test/team/other.git", []):
            generators = [git(repoURL=url, directories=[{"path": "*/shop"}])]
            self.assertEqual(self.placements(generators, "{{path.basename}}", "{{path}}"), expected)

    def test_a_new_folder_is_checked_with_the_name_of_its_application(self):
        self.write({"cluster/set.yaml": [application_set([git(directories=[{"path": "apps/*"}])], "{{path.basename}}", "{{path}}")],
                    "apps/My_App/a.yaml": [config_map("a")]})
        self.assert_errors(["apps/My_App/a.yaml"], {"cluster/set.yaml": "invalid name"})


if __name__ == "__main__":
    unittest.main()
