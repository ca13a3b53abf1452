"""What keeps Flux or Argo CD from deploying objects that are valid: docs/reference/validate.md."""

import json
import unittest

from harness import PEERS, Member
from repositories import ORDER_SCHEMA, Repository, application, flux, pod
from support import ORDERS, annotated, binding, config_map, control, manifest, text, workload

ALL = ["-R", "."]
SOURCES = "source.toolkit.fluxcd.io/v1"


def bootstrap(*orders):
    """Returns the files of a cluster as `flux bootstrap` leaves them."""
    return {"cluster/sync.yaml": [flux("flux-system", "./cluster")], "cluster/orders.yaml": list(orders)}


def release(name, namespace="default", **spec):
    return manifest("HelmRelease", name, namespace, apiVersion="helm.toolkit.fluxcd.io/v2", spec=spec)


def copy(origin, destination):
    return {"from": f"@own/{origin}", "to": f"@artifact/{destination}"}


def syncing(app, *options):
    return app | {"spec": app["spec"] | {"syncPolicy": {"syncOptions": list(options)}}}


def placed(item, namespace="default"):
    return item | {"metadata": item["metadata"] | {"namespace": namespace}}


class Deployments(Repository):
    def warnings(self, *words, code=0):
        return [(warning["file"].removeprefix("./"), warning["message"]) for warning in self.report(*words, code=code)["warnings"]]

    def assert_clean(self, *words):
        self.assertEqual(self.warnings(*words), [])


class Building(Deployments):
    def test_an_undefined_variable_stops_a_kustomization(self):
        self.write(bootstrap(flux("shop", "shop", postBuild={"substitute": {"DOMAIN": "example.test"}})) | {
            "shop/typo.yaml": [config_map("a", home="https://${DOMIAN}/")],
            "shop/script.yaml": [config_map("b", run="echo ${HOME}")],
            "shop/fine.yaml": [config_map("c", run="echo $HOME $${HOME} ${PORT:=80} ${DOMAIN}")]})
        for words in ALL, ["shop/typo.yaml", "shop/script.yaml"]:
            report = self.assert_errors(words, {"shop/typo.yaml": "did you mean DOMAIN?", "shop/script.yaml": "write $${HOME}"})
            self.assertEqual(report["unknownVariables"], [])

        self.report(*ALL, "--var=DOMIAN=a", "--var=HOME=b")
        self.assertEqual(self.report(*ALL, "--allow-undefined-variables")["unknownVariables"], ["DOMIAN", "HOME"])
        self.write({"install.yaml": [config_map("flags", gates="StrictPostBuildSubstitutions=false")]})
        self.assertEqual(self.rendered()["a"]["data"], {"home": "https:///"})

    def test_an_undefined_variable_is_reported_where_it_is_written(self):
        generator = {"name": "scripts", "namespace": "default", "files": ["run.sh"]}
        self.write(bootstrap(flux("shop", "shop", postBuild={"substitute": {"A": "a"}})) | {
            "shop/kustomization.yaml": {"resources": ["a.yaml"], "patches": [{"path": "patch.yaml"}], "configMapGenerator": [generator]},
            "shop/a.yaml": [pod("a", "default")], "shop/patch.yaml": [pod("a", "default", "shop:${TAG}")],
            "shop/run.sh": "set -e\n\necho ${HOME}\n"})
        report = self.assert_errors(ALL, {"shop/patch.yaml": "TAG", "shop/run.sh": "HOME"})
        self.assertCountEqual([error["line"] for error in report["errors"]], [2, 3])

    def test_an_undefined_variable_names_the_source_that_has_it(self):
        self.write(bootstrap(
            flux("mail", "mail", postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]}),
            flux("shop", "shop", postBuild={"substitute": {"APP": "shop"}}),
            config_map("settings", "flux-system", ZONE="a")))
        self.write({f"{name}/a.yaml": [config_map(name, zone="${ZONE}")] for name in ("mail", "shop")})
        self.assert_errors(ALL, {"shop/a.yaml": "add the ConfigMap settings"})

    def test_flux_substitutes_only_if_it_has_variables_or_is_told_to(self):
        self.write({"shop/a.yaml": [config_map("a", size="x${SIZE:=2}")]})
        for settings, size in ({}, "x${SIZE:=2}"), ({"substituteStrategy": "Always"}, "x2"):
            self.write(bootstrap(flux("shop", "shop", postBuild=settings)))
            self.assertEqual(self.rendered()["a"]["data"], {"size": size})

    def test_the_name_of_a_variable(self):
        self.write(bootstrap(flux("shop", "shop", postBuild={"substitute": {"cluster-name": "one"}})) | {"shop/a.yaml": [config_map("a")]})
        self.assert_errors(ALL, {"cluster/orders.yaml": "cluster-name"})

    def test_a_file_that_is_no_manifest(self):
        self.write(bootstrap(flux("shop", "shop")) | {"shop/a.yaml": [config_map("a")], "shop/values.yaml": "replicas: 2\n"})
        for words in ALL, ["shop/values.yaml"]:
            report = self.assert_errors(words, {"shop/values.yaml": ".sourceignore"})
            self.assertNotIn("other-tool", str(report["unchecked"]))
        self.write({".sourceignore": "values.yaml\n"})
        self.report(*ALL)

        (self.root / ".sourceignore").unlink()
        self.write({"cluster/sync.yaml": [], "cluster/orders.yaml": [application("shop", "shop")]})
        self.report(*ALL)

    def test_a_listed_file_that_flux_ignores(self):
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [config_map("a")], ".sourceignore": "a.yaml\n"})
        self.assert_errors(ALL, {"shop/kustomization.yaml": "is missing when Flux builds"})

    def test_a_folder_that_flux_ignores(self):
        self.write(bootstrap(flux("shop", "shop")) | {"shop/a.yaml": [config_map("a")], ".sourceignore": "/*\n!/cluster/\n"})
        self.assert_errors(ALL, {"cluster/orders.yaml": "shop is missing when Flux builds"})

    def test_an_artifact_has_only_what_its_generator_copies(self):
        def generate(path, *folders):
            copies = [copy(f"apps/{folder}/**", f"{folder}/") for folder in folders]
            generator = manifest("ArtifactGenerator", "a", "flux-system", apiVersion="source.extensions.fluxcd.io/v1beta1", spec={
                "sources": [{"alias": "own", "kind": "GitRepository", "name": "flux-system"}],
                "artifacts": [{"name": "apps", "copy": copies}]})
            order = flux("apps", path, source="apps", targetNamespace="default")
            order["spec"]["sourceRef"]["kind"] = "ExternalArtifact"
            self.write({"clusters/staging/apps.yaml": [order], "clusters/staging/artifacts.yaml": [generator]})

        self.write({"apps/base/kustomization.yaml": {"resources": ["a.yaml"]}, "apps/base/a.yaml": [pod("a")],
                    "apps/staging/kustomization.yaml": {"resources": ["../base"]}})
        generate("./staging", "base", "staging")
        self.assertEqual(self.rendered("--only-applied")["a"]["metadata"]["namespace"], "default")
        self.assert_clean(*ALL)
        generate("./stagign", "base", "staging")
        self.assert_errors(ALL, {"clusters/staging/apps.yaml": "copies nothing to ./stagign"})
        generate("./staging", "staging")
        self.assertIn("does not copy it", str(self.report(*ALL, code=1)["errors"]))

    def write_artifact(self, path, *copies, kind="GitRepository", name="flux-system", below=""):
        generator = manifest("ArtifactGenerator", "a", "flux-system", apiVersion="source.extensions.fluxcd.io/v1beta1", spec={
            "sources": [{"alias": "own", "kind": kind, "name": name}], "artifacts": [{"name": "shop", "copy": list(copies)}]})
        order = flux("shop", path, source="shop")
        order["spec"]["sourceRef"]["kind"] = "ExternalArtifact"
        self.write({f"{below}cluster/order.yaml": [order], f"{below}cluster/generator.yaml": [generator]})

    def test_an_artifact_is_followed_if_it_keeps_the_layout_of_its_files(self):
        self.write({"apps/shop/a.yaml": [pod("a")], "extras/b.yaml": [config_map("b")]})
        whole = copy("apps/**", "")
        for path, copies in [
                ("./", [whole]), ("./shop", [whole]), ("./apps", [copy("apps/", "")]), ("./new", [copy("apps/shop/**", "new/")]),
                ("./apps/shop", [copy("apps/shop/", "apps/shop/")]),
                ("./apps", [copy("apps/**", "apps/"), copy("extras/b.yaml", "extras/")])]:
            with self.subTest(path=path, copies=copies):
                self.write_artifact(path, *copies)
                self.assert_errors(ALL, {"apps/shop/a.yaml": "Flux has no default"})

        for copies in [whole, copy("extras/**", "")], [whole | {"exclude": ["a.yaml"]}], [copy("apps/*/*.yaml", "")]:
            with self.subTest(copies=copies):
                self.write_artifact("./", *copies)
                self.assertIn("artifact", [group["cause"] for group in self.report(*ALL)["unchecked"]])
                self.command("validate", *ALL, "--skip=Kustomization,ArtifactGenerator", "--fail-on-unchecked", code=1)

    def test_mistakes_of_an_artifact_generator(self):
        self.write({"apps/a.yaml": [config_map("a")]})
        self.write_artifact("./", copy("aps/**", ""))
        self.assert_errors(ALL, {"cluster/order.yaml": "takes this path from aps"})
        self.write_artifact("./", copy("apps/**", ""), name="flux-sytem")
        self.assertIn("did you mean flux-system/flux-system?", str(self.warnings(*ALL)))

    def test_an_artifact_may_be_made_of_a_packed_subfolder(self):
        self.write({"kubernetes/apps/shop/kustomization.yaml": {"resources": ["a.yaml"]}, "kubernetes/apps/shop/a.yaml": [pod("a")]})
        self.write_artifact("./apps/shop", copy("apps/shop/**", "apps/shop/"), kind="OCIRepository", below="kubernetes/")
        self.assert_errors(ALL, {"kubernetes/apps/shop/a.yaml": "Flux has no default"})

    def test_the_value_files_of_a_chart(self):
        self.write({"chart/Chart.yaml": "name: chart\n", "chart/live.yaml": "a: b\n"})
        self.write({"cluster/a.yaml": [application("shop", "chart", helm={"valueFiles": ["live.yaml", "$other/a.yaml", "lvie.yaml"]})]})
        self.assert_errors(ALL, {"cluster/a.yaml": "lvie.yaml does not exist"})
        self.write({"cluster/a.yaml": [application("shop", "chart", helm={"valueFiles": ["lvie.yaml"], "ignoreMissingValueFiles": True})]})
        self.report(*ALL)

    def test_flux_runs_no_helm_for_a_kustomization(self):
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/kustomization.yaml": {"resources": ["a.yaml"], "helmCharts": [{"name": "shop"}]}, "shop/a.yaml": [config_map("a")]})
        self.assert_errors(ALL, {"shop/kustomization.yaml": "use a HelmRelease"})

    def test_an_object_that_occurs_twice(self):
        self.write(bootstrap(flux("shop", "shop")) | {"shop/a.yaml": [config_map("a")], "shop/copy.yaml": [config_map("a")]})
        for words in ALL, ["shop/a.yaml"]:
            self.assert_errors(words, {"shop/copy.yaml": "shop/a.yaml has the ConfigMap a too"})

    def test_an_encrypted_secret_needs_decryption(self):
        secret = manifest("Secret", "a", "default", stringData={"k": "ENC[AES256_GCM,data:YQ==,type:str]"}, sops={"mac": "ENC[a]"})
        self.write(bootstrap(flux("shop", "shop")) | {"shop/a.yaml": [secret]})
        self.assert_errors(ALL, {"shop/a.yaml": "has no decryption"})
        self.write(bootstrap(flux("shop", "shop", decryption={"provider": "sops"})))
        self.report(*ALL)

    def test_argo_cd_has_its_own_variables(self):
        settings = {"commonLabels": {"app": "${ARGOCD_APP_NAME}"}, "images": ["shop:$ARGOCD_APP_SOURCE_TARGET_REVISION"]}
        self.write({"cluster/a.yaml": [application("shop", "shop", targetRevision="v2", kustomize=settings)],
                    "shop/kustomization.yaml": {"resources": ["a.yaml"]},
                    "shop/a.yaml": [pod("a"), config_map("b", k="${ARGOCD_APP_NAME}")]})
        objects = self.rendered()
        self.assertEqual((objects["a"]["metadata"]["labels"], objects["a"]["spec"]["containers"][0]["image"]), ({"app": "shop"}, "shop:v2"))
        self.assertEqual(objects["b"]["data"], {"k": "${ARGOCD_APP_NAME}"})

    def test_only_argo_cd_restricts_what_kustomize_loads(self):
        self.write({"cluster/a.yaml": [flux("shop", "shop")],
                    "shop/kustomization.yaml": {"resources": ["../common/a.yaml"]}, "common/a.yaml": [config_map("a")]})
        self.report(*ALL)

        self.write({"cluster/a.yaml": [application("shop", "shop")]})
        self.assert_errors(ALL, {"shop/kustomization.yaml": "--load-restrictor LoadRestrictionsNone"})
        self.report(*ALL, "--load-restrictor=LoadRestrictionsNone")
        self.write({"argocd.yaml": [config_map("argocd-cm", **{"kustomize.buildOptions": "--load-restrictor LoadRestrictionsNone"})]})
        self.report(*ALL)

    def test_a_source_of_argo_cd_has_one_type(self):
        self.write({"cluster/a.yaml": [application("shop", "shop", kustomize={"namePrefix": "a-"})], "shop/a.yaml": [config_map("a")]})
        self.assert_errors(ALL, {"cluster/a.yaml": "has no kustomization"})
        self.write({"cluster/a.yaml": [application("shop", "shop", kustomize={"namePrefix": "a-"}, directory={"recurse": True})]})
        self.assert_errors(ALL, {"cluster/a.yaml": "both kustomize and directory"})
        self.write({"cluster/a.yaml": [application("shop", "shop", helm={"valueFiles": ["values.yaml"]})]})
        self.assert_errors(ALL, {"cluster/a.yaml": "has no Chart.yaml"})

    def test_argo_cd_refuses_an_ambiguous_application(self):
        self.write({"cluster/a.yaml": [application("shop", "/shop")], "shop/a.yaml": [config_map("a")]})
        self.assert_errors(ALL, {"cluster/a.yaml": "starts with /"})
        app = application("shop", "shop")
        app["spec"]["destination"]["name"] = "in-cluster"
        self.write({"cluster/a.yaml": [app]})
        self.assert_errors(ALL, {"cluster/a.yaml": "either a name or a server"})

    def test_an_application_stays_within_its_project(self):
        def allow(repository, **destination):
            spec = {"sourceRepos": [repository], "destinations": [destination]}
            self.write({"cluster/project.yaml": [manifest("AppProject", "team", "argocd", apiVersion="argoproj.io/v1alpha1", spec=spec)]})

        app = application("shop", "shop")
        self.write({"cluster/a.yaml": [app | {"spec": app["spec"] | {"project": "team"}}], "shop/a.yaml": [config_map("a", None)]})
        self.write({"shop/namespace.yaml": [manifest("Namespace", "shop")]})
        for destination in {"server": "*", "namespace": "sh*"}, {"name": "in-cluster", "namespace": "shop"}:
            allow("https://example.test/team/own", **destination)
            self.assert_clean(*ALL)
        for destination in {"server": "*", "namespace": "team"}, {"server": "https://far.example.test", "namespace": "*"}:
            allow("*", **destination)
            for words in ALL, ["cluster/a.yaml"], ["cluster/project.yaml"]:
                self.assert_errors(words, {"cluster/a.yaml": "among its destinations"})
        allow("https://example.test/other/*", server="*", namespace="shop")
        self.assertIn("among its sourceRepos", str(self.warnings(*ALL)))
        self.write({"shop/a.yaml": [config_map("a", "default")]})
        self.assert_errors(ALL, {"shop/a.yaml": "does not have the namespace default"})

    def test_the_destinations_of_a_project(self):
        local, far = {"server": "https://kubernetes.default.svc"}, {"server": "https://far.example.test"}
        named = {"name": "in-cluster"}
        # The cluster of the project's entry, that of the Application, and whether Argo CD may permit it.
        clusters = [
            (local, local, True), (local, named, True), (named, local, True), (local, far, False), (named | local, far, False),
            (far, named, False), (far, {"name": "far"}, True), ({"name": "far"}, far, True), ({"name": "near"}, {"name": "far"}, False),
            ({"server": "https://*.example.test"}, far, True), (far, {"server": far["server"] + "/"}, True)]

        for entry, cluster, is_permitted in clusters:
            project = manifest("AppProject", "team", "argocd", apiVersion="argoproj.io/v1alpha1", spec={
                "sourceRepos": ["*"], "destinations": [entry | {"namespace": "shop"}]})
            for home, other, is_within in ("shop", "shop", True), ("shop", "default", False), ("", "shop", False):
                app = application("shop", "shop")
                app["spec"] |= {"project": "team", "destination": cluster | {"namespace": home}}
                self.write({"cluster/a.yaml": [project, app], "shop/a.yaml": [config_map("a", other)]})
                with self.subTest(entry=entry, cluster=cluster, home=home, other=other):
                    self.report(*ALL, code=0 if is_permitted and is_within else 1)


class Applying(Deployments):
    def test_flux_has_no_default_namespace(self):
        role = manifest("ClusterRole", "reader")
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/a.yaml": [pod("a")], "shop/b.yaml": [release("b", None)], "shop/c.yaml": [role]})
        self.assert_errors([*ALL, "--namespace=default"], dict.fromkeys(["shop/a.yaml", "shop/b.yaml"], "Flux has no default"))
        self.write(bootstrap(flux("shop", "shop", targetNamespace="default")))
        self.assert_clean(*ALL)

    def test_only_a_crd_tells_whether_a_custom_resource_needs_a_namespace(self):
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/a.yaml": [manifest("Order", "a")], "../schemas/order_v1.json": ORDER_SCHEMA, "../crd.yaml": [ORDERS]})
        self.assertIn("if Order is cluster-scoped", str(self.warnings(*ALL, "--schema-location=../schemas")))
        self.assert_errors([*ALL, "--with=../crd.yaml"], {"shop/a.yaml": "Flux has no default"})

        self.write({"shop/a.yaml": [manifest("Order", "a", "defualt")]})
        self.assertIn("did you mean default?", str(self.warnings(*ALL)))
        self.write({"shop/crd.yaml": [ORDERS | {"spec": ORDERS["spec"] | {"scope": "Cluster"}}]})
        self.assert_clean(*ALL)

    def test_a_server_side_apply_needs_unique_keys(self):
        ports = [{"name": name, "containerPort": 80} for name in ("http", "metrics")]
        variables = [{"name": "A", "value": value} for value in "xz"]
        self.write({"shop/ports.yaml": [placed(workload("Deployment", "a", "a", {"image": "i", "ports": ports}))],
                    "shop/variables.yaml": [placed(workload("Deployment", "b", "b", {"image": "i", "env": variables}))]})
        errors = dict.fromkeys(["shop/ports.yaml", "shop/variables.yaml"], "duplicate entries")

        for order in flux("shop", "shop"), syncing(application("shop", "shop"), "ServerSideApply=true"):
            self.write({"cluster/a.yaml": [order]})
            self.assert_errors(ALL, errors)
        self.write({"cluster/a.yaml": [application("shop", "shop")]})
        self.report(*ALL)

    def test_a_client_side_apply_copies_the_object_into_an_annotation(self):
        large = config_map("board", json="a" * 300_000)
        self.write({"cluster/a.yaml": [application("shop", "shop")], "shop/a.yaml": [large]})
        self.assert_errors(ALL, {"shop/a.yaml": "ServerSideApply=true"})

        for option in "ServerSideApply=true", "Replace=true":
            self.write({"cluster/a.yaml": [syncing(application("shop", "shop"), option)]})
            self.report(*ALL)
        self.write({"cluster/a.yaml": [application("shop", "shop")],
                    "shop/a.yaml": [annotated(large, {"argocd.argoproj.io/sync-options": "Prune=false, ServerSideApply=true"})]})
        self.report(*ALL)


class References(Deployments):
    def setUp(self):
        super().setUp()
        self.write({"shop/a.yaml": [config_map("a")], "mail/a.yaml": [config_map("b")]})

    def test_an_object_of_flux_must_be_in_a_bootstrapped_cluster(self):
        charts = manifest("HelmRepository", "charts", "flux-system", apiVersion=SOURCES)
        image = manifest("OCIRepository", "image", "default", apiVersion=SOURCES)
        self.write(bootstrap(flux("shop", "shop"), flux("mail", "mail", dependsOn=[{"name": "shpo"}]), charts, image) | {
            "shop/chart.yaml": [release("a", chart={"spec": {"sourceRef": {"kind": "HelmRepository", "name": "charts"}}})],
            "shop/kind.yaml": [release("b", chartRef={"kind": "HelmChart", "name": "image"})],
            "shop/good.yaml": [release("c", chartRef={"kind": "OCIRepository", "name": "image"}, dependsOn=[{"name": "b"}])]})
        self.assert_errors(ALL, {
            "cluster/orders.yaml": "did you mean flux-system/shop?", "shop/chart.yaml": "did you mean flux-system/charts?",
            "shop/kind.yaml": "did you mean OCIRepository default/image?"})
        self.assert_clean("shop/good.yaml")
        self.assert_errors(["shop/chart.yaml"], {"shop/chart.yaml": "no HelmRepository default/charts"})

    def test_a_renamed_object_breaks_references_outside_the_input(self):
        self.write(bootstrap(flux("shop", "shop", dependsOn=[{"name": "mail"}])) | {"cluster/mail.yaml": [flux("post", "mail")]})
        self.assert_errors(["cluster/mail.yaml"], {"cluster/orders.yaml": "no Kustomization flux-system/mail"})
        self.assert_clean("mail/a.yaml")

    def test_a_patch_outside_the_input_may_resolve_a_reference(self):
        operation = {"op": "replace", "path": "/metadata/name", "value": "database"}
        patch = {"target": {"kind": "HelmRelease"}, "patch": json.dumps([operation])}
        self.write(bootstrap(flux("shop", "shop"), flux("mail", "mail")) | {
            "mail/kustomization.yaml": {"resources": ["a.yaml"], "patches": [patch]}, "mail/a.yaml": [release("b")],
            "shop/a.yaml": [release("a", dependsOn=[{"name": "database"}])]})
        self.assert_clean("shop/a.yaml")

    def test_an_object_that_comes_too_late_for_a_new_cluster(self):
        self.write({"shop/namespace.yaml": [manifest("Namespace", "shop")], "shop/a.yaml": [config_map("settings", "flux-system", A="a")],
                    "mail/a.yaml": [config_map("b", "shop")]})
        variables = {"substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]}
        self.write(bootstrap(flux("shop", "shop"), flux("mail", "mail", postBuild=variables)))
        self.assert_clean(*ALL)

        self.write(bootstrap(flux("shop", "shop", dependsOn=[{"name": "mail"}], postBuild=variables), flux("mail", "mail")))
        self.assert_errors([*ALL, "--strict-references"], {
            "cluster/orders.yaml": "needs the ConfigMap flux-system/settings first", "mail/a.yaml": "needs the Namespace shop first"})

    def test_a_dependency_that_is_switched_off(self):
        self.write(bootstrap(flux("apps", "apps")) | {
            "apps/kustomization.yaml": {"resources": ["shop.yaml"]},
            "apps/shop.yaml": [flux("shop", "shop", dependsOn=[{"name": "mail"}])], "apps/mail.yaml": [flux("mail", "mail")]})
        self.assert_errors(ALL, {"apps/shop.yaml": "apps/mail.yaml has one of that name"})

    def test_another_repository_may_supply_what_is_missing(self):
        other = manifest("GitRepository", "other", "flux-system", apiVersion=SOURCES, spec={"url": "https://example.test/team/other"})
        self.write(bootstrap(flux("shop", "shop", dependsOn=[{"name": "database"}]), flux("far", "elsewhere", source="other"), other))
        self.assertIn("no Kustomization flux-system/database", str(self.warnings(*ALL)))
        self.assert_errors([*ALL, "--strict-references"], {"cluster/orders.yaml": "database"})

    def test_an_installer_creates_the_first_source(self):
        order = flux("shop", "shop")
        order["spec"]["sourceRef"]["kind"] = "OCIRepository"
        self.write({"cluster/a.yaml": [order]})
        self.assert_clean(*ALL)
        self.write({"cluster/b.yaml": [flux("mail", "mail", source="flux-sytem")], "cluster/a.yaml": [flux("shop", "shop")]})
        self.assertIn("did you mean flux-system/flux-system?", str(self.warnings(*ALL)))

    def test_a_folder_that_is_applied_by_hand_may_belong_to_another_cluster(self):
        self.write(bootstrap(flux("shop", "shop")) | {"extras/a.yaml": [flux("mail", "mail", dependsOn=[{"name": "shop"}])]})
        self.assertEqual([file for file, _ in self.warnings(*ALL)], ["extras/a.yaml"])

    def test_flags_settle_what_may_be_made_elsewhere(self):
        values = [{"kind": "Secret", "name": "login"}, {"kind": "ConfigMap", "name": "absent", "optional": True}]
        self.write(bootstrap(flux("shop", "shop"), flux("mail", "mail", targetNamespace="mail")) | {
            "shop/release.yaml": [release("a", valuesFrom=values), manifest("Secret", "logins", "default")],
            "../others.yaml": [manifest("Secret", "login", "default"), manifest("Namespace", "mail")]})
        missing = {"cluster/orders.yaml": "no Namespace mail", "shop/release.yaml": "did you mean default/logins?"}
        self.assertCountEqual([file for file, _ in self.warnings(*ALL)], missing)
        self.assert_errors([*ALL, "--strict-references"], missing)
        self.assert_clean(*ALL, "--strict-references", "--with=../others.yaml")

        server = f"--kubeconfig={Member(self).start().kubeconfig}"
        self.assert_errors([*ALL, "--with-cluster", server], missing)
        self.command("apply", "-f", "../others.yaml", server)
        self.assert_clean(*ALL, "--with-cluster", server)

    def test_objects_that_a_controller_creates(self):
        external = manifest("ExternalSecret", "a", "flux-system", apiVersion="external-secrets.io/v1", spec={
            "target": {"name": "login"}, "data": [{"secretKey": "USER"}]})
        self.write(bootstrap(external, flux("shop", "shop", postBuild={"substituteFrom": [{"kind": "Secret", "name": "login"}]})) | {
            "shop/a.yaml": [config_map("a", user="${USER}")],
            "shop/release.yaml": [release("a", targetNamespace="new", install={"createNamespace": True})]})
        self.assert_clean(*ALL, "--strict-references")
        self.write({"shop/a.yaml": [config_map("a", user="${USR}")]})
        self.assert_errors(ALL, {"shop/a.yaml": "did you mean USER?"})

    def test_the_project_and_the_namespace_of_an_application(self):
        app = application("shop", "shop")
        self.write({"cluster/a.yaml": [app | {"spec": app["spec"] | {"project": "team"}}], "shop/a.yaml": [pod("a")]})
        warnings = str(self.warnings(*ALL))
        self.assertIn("no AppProject team", warnings)
        self.assertIn("no Namespace shop", warnings)
        self.write({"cluster/a.yaml": [syncing(app, "CreateNamespace=true")]})
        self.assert_clean(*ALL)

    def test_cycles(self):
        self.write(bootstrap(flux("shop", "shop", dependsOn=[{"name": "mail"}]), flux("mail", "mail", dependsOn=[{"name": "shop"}])))
        self.assert_errors(ALL, {"cluster/orders.yaml": "dependency cycle"})

        self.write({"apps/a.yaml": [flux("shop", "shop", dependsOn=[{"name": "apps"}])]} | bootstrap(flux("apps", "apps")))
        self.report(*ALL)
        self.write(bootstrap(flux("apps", "apps", wait=True)))
        self.assert_errors(ALL, {"apps/a.yaml": "has wait: true"})


class UnappliedFiles(Deployments):
    def setUp(self):
        super().setUp()
        self.write(bootstrap(flux("shop", "shop")) | {
            "shop/kustomization.yaml": {"resources": ["a.yaml"]}, "shop/a.yaml": [config_map("a")],
            "shop/forgotten.yaml": [config_map("b")], "shop/values.yaml": "replicas: 2\n", "examples/a.yaml": [config_map("c")]})

    def test_a_forgotten_manifest_is_reported(self):
        for words in ALL, ["shop/forgotten.yaml"]:
            [(file, message)] = self.warnings(*words)
            self.assertEqual(file, "shop/forgotten.yaml")
            self.assertIn("shop/kustomization.yaml does not list it", message)

    def test_a_moved_file_is_checked_with_what_still_names_its_old_place(self):
        (self.root / "shop/a.yaml").rename(self.root / "shop/moved.yaml")
        self.assert_errors(["shop/moved.yaml"], {"shop/kustomization.yaml": "a.yaml does not exist"})
        (self.root / "shop").rename(self.root / "store")
        (self.root / "store/moved.yaml").rename(self.root / "store/a.yaml")
        self.assert_errors(["store/a.yaml", "store/kustomization.yaml"], {"cluster/orders.yaml": "no folder shop"})

    def test_a_run_can_be_limited_to_what_is_applied(self):
        self.write({"shop/forgotten.yaml": [config_map("B")], "examples/a.yaml": [config_map("C")]})
        self.assert_errors(ALL, dict.fromkeys(["shop/forgotten.yaml", "examples/a.yaml"], "metadata.name"))
        report = self.report(*ALL, "--only-applied")
        self.assertEqual(len([group for group in report["unchecked"] if group["cause"] == "unapplied"]), 2)

        self.write({"shop/a.yaml": [config_map("A")]})
        self.assert_errors([*ALL, "--only-applied"], {"shop/a.yaml": "metadata.name"})

    def test_only_applied_files_stop_check_access(self):
        invalid = [binding("a", "default", "view", "ann", "Nope")]
        self.write({"examples/a.yaml": invalid, "old/kustomization.yaml": {"resources": ["gone.yaml"]}})
        output = self.command("kube", "check-access", "-R", "-f", ".")
        self.assertRegex(output, "Not seen: the invalid parts of .*examples/a.yaml")
        self.write({"shop/a.yaml": invalid})
        self.command("kube", "check-access", "-R", "-f", ".", code=2)


class Results(Deployments):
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


class Kinds(Deployments):
    def test_a_release_lacks_what_later_ones_added(self):
        claim = manifest("DeviceClass", "a", apiVersion="resource.k8s.io/v1", spec={})
        self.write({"kind.yaml": [claim], "field.yaml": [pod("a", resources={"limits": {"cpu": "1"}})]})
        self.assert_errors(
            [".", "--kubernetes-version=1.30"], {"kind.yaml": "release with it is 1.34", "field.yaml": "release with it is 1.32"})
        self.assert_errors([".", "--kubernetes-version=v1.33.2"], {"kind.yaml": "in Kubernetes 1.33"})
        self.report(".", "--kubernetes-version=1.34")
        self.assertIn("between 1.30 and 1.37", self.command("validate", ".", "--kubernetes-version=1.29", code=2))

    def test_keelsons_own_kinds(self):
        schedule = manifest("CompactionPolicy", "a", apiVersion="keelson.dev/v1", spec={"nope": 1})
        self.write({"a.yaml": [schedule]})
        self.assertIn('"nope"', self.command("validate", "a.yaml", code=1))

    def test_a_flat_folder_or_a_single_file_of_schemas(self):
        self.write({"a.yaml": [manifest("Order", "a", spec={"size": 6})], "b.yaml": [manifest("Order", "b") | {"kind": "Other"}]})
        for index, name in enumerate(["order_v1.json", "order-example-v1.json", "order.json"]):
            self.write({f"../flat{index}/{name}": ORDER_SCHEMA})
            for location in f"../flat{index}", f"../flat{index}/{name}":
                report = self.assert_errors([".", f"--schema-location={location}"], {"a.yaml": "too large"})
                self.assertEqual([group["subject"] for group in report["unchecked"]], ["example.test/v1/Other"])

    def test_a_download_is_repeated(self):
        url, requests = self.serve({"/example.test/order_v1.json": [(429, ""), (502, ""), (200, json.dumps(ORDER_SCHEMA))]})
        self.write({"a.yaml": [manifest("Order", "a", spec={"size": 6})]})
        self.assert_errors(["a.yaml", f"--schema-location={url}"], {"a.yaml": "too large"})
        self.assertEqual(len(requests), 3)


class SingleFiles(Deployments):
    def test_kustomize_runs_only_for_the_builds_that_matter(self):
        names = [f"app{number}" for number in range(6)]
        self.write(bootstrap(*(flux(name, name, targetNamespace="default") for name in names)))
        for name in names:
            self.write({f"{name}/kustomization.yaml": {"resources": ["a.yaml"]}, f"{name}/a.yaml": [release(name, dependsOn=[])]})
        self.write({"app0/a.yaml": [release("a", dependsOn=[{"name": "app5"}])],
                    "../bin/kubectl": f'#!/bin/sh\necho >> {self.folder}/runs\nexec {PEERS}/bin/kubectl "$@"\n'})
        (self.folder / "bin/kubectl").chmod(0o755)

        environment = {"PATH": str(self.folder / "bin")}
        control("validate", "--ignore-missing-schemas", "--strict-references", "app0/a.yaml", cwd=self.root, env=environment)
        self.assertEqual((self.folder / "runs").read_text(), "\n")

    def test_replacements_tie_only_their_sources_to_other_objects(self):
        def replacing(field):
            target = {"select": {"name": "shop"}, "fieldPaths": [f"spec.{field}"], "options": {"create": True}}
            return {"resources": ["shop.yaml", "mail.yaml", "source.yaml"],
                    "replacements": [{"source": {"kind": "ConfigMap", "fieldPath": f"data.{field}"}, "targets": [target]}]}

        self.write(bootstrap(flux("apps", "apps")) | {
            "apps/kustomization.yaml": replacing("targetNamespace"),
            "apps/source.yaml": [config_map("a", targetNamespace="default", path="new")],
            "apps/shop.yaml": [flux("shop", "shop")], "apps/mail.yaml": [flux("mail", "mail")],
            "shop/a.yaml": [pod("a")], "mail/a.yaml": [config_map("B")], "new/a.yaml": [pod("a")]})
        for name in "shop/a.yaml", "apps/shop.yaml":
            self.assert_clean(name)
        self.assert_errors(["apps/source.yaml"], {"mail/a.yaml": "metadata.name"})

        self.write({"apps/kustomization.yaml": replacing("path")})
        self.assert_errors(["new/a.yaml"], {"new/a.yaml": "Flux has no default"})


if __name__ == "__main__":
    unittest.main()
