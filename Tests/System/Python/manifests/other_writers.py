"""Apply sets and the manifests folder beside kubectl, Helm and other users."""

import re
import time
import unittest
from pathlib import Path

from folder import problems, publish, wait
from harness import MAPS, PEERS, SERVICES, Case, Member, must_run, run, until
from support import APPLY, binding, collection, config_map, control, manifest, must_apply, text, workload

CHART = Path(__file__).parents[2] / "Charts/login"
WEB = collection("Deployment", "default") + "/web"
FROM_SECRET = {"name": "DATABASE", "valueFrom": {"secretKeyRef": {"name": "database", "key": "url"}}}
PRIVILEGED = '{"spec": {"template": {"spec": {"containers": [{"name": "c", "securityContext": {"privileged": true}}]}}}}'
EDITED_PORT = '{"spec": {"ports": [{"name": "http", "port": 8080}]}}'


def web(image):
    return workload("Deployment", "web", "web", {"image": image, "env": [FROM_SECRET]})


def front():
    return manifest("Service", "front", "default", spec={"ports": [{"name": "http", "port": 80}]})


class Writers(Case):
    def start_member(self, *flags):
        self.member = Member(self, "--unsafe-no-fsync", *flags).start()
        self.api = f"--kubeconfig={self.member.kubeconfig}"

    def kubectl(self, *words, stdin=""):
        result = run(PEERS / "bin/kubectl", self.api, f"--cache-dir={self.folder}/cache", *words, stdin=stdin)
        assert result.returncode == 0, result.stderr

    def apply(self, objects, *flags, name="shop", api=None, code=0):
        return control("apply", "-f", "-", f"--applyset={name}", "--prune", api or self.api, *flags, stdin=text(objects), code=code)

    def container(self):
        return self.member.get(WEB)["spec"]["template"]["spec"]["containers"][0]

    def ports(self):
        return [port["port"] for port in self.member.get(f"{SERVICES}/front")["spec"]["ports"]]

    def user_with(self, name, *rules):
        """Creates a ServiceAccount with rights in the default namespace, and returns the flag for its kubeconfig."""
        role = manifest("Role", name, rules=[{"apiGroups": [""], **rule} for rule in rules])
        bound = binding(name, "default", name, f"system:serviceaccount:default:{name}")
        must_apply(self.member, [manifest("ServiceAccount", name), role, bound])
        without_certificate = re.sub(r" *client-\w+-data: .*\n", "", self.member.kubeconfig.read_text())
        file = self.folder / f"{name}.kubeconfig"
        file.touch(mode=0o600)
        file.write_text(without_certificate.replace(self.member.token, self.member.token_of(name)))
        return f"--kubeconfig={file}"


class Sets(Writers):
    def setUp(self):
        super().setUp()
        self.start_member()

    def test_an_apply_and_a_rollback_overwrite_conflicting_edits(self):
        def edit():
            self.kubectl("set", "env", "deployment/web", "DATABASE=standby", "DEBUG=1")
            self.kubectl("patch", "service/front", "--type=merge", "-p", EDITED_PORT)

        def check(output, image):
            self.assertRegex(output, r"deployment.apps/web: the manifest overwrites .*DATABASE.*, which kubectl-set ")
            self.assertRegex(output, r"service/front: the manifest overwrites .*8080.*, which kubectl-patch ")
            self.assertEqual(self.container()["image"], image)
            self.assertCountEqual(self.container()["env"], [FROM_SECRET, {"name": "DEBUG", "value": "1"}])
            self.assertEqual(self.ports(), [80])

        self.apply([web("web:1"), front()])
        edit()
        check(self.apply([web("web:2"), front()]), "web:2")
        edit()
        check(control("kube", "rollback", "shop", "--yes", self.api), "web:1")

        control("kube", "rollback", "shop", "--yes", "--remove-drift", self.api)
        self.assertEqual(self.container()["env"], [FROM_SECRET])

    def test_a_member_is_pruned_after_kubectl_replace(self):
        base, contractor = config_map("base"), binding("contractor", "default", "edit", "contractor", "ClusterRole")
        for repairs_label in True, False:
            self.apply([base, contractor])
            self.kubectl("replace", "-f", "-", stdin=text([contractor]))
            if repairs_label:
                self.apply([base, contractor])
            self.assertIn("rolebinding.rbac.authorization.k8s.io/contractor pruned", self.apply([base]))
            self.assertEqual(self.member.status(collection("RoleBinding", "default") + "/contractor"), 404)

    def test_a_member_is_pruned_although_kubectl_has_replaced_all_its_fields(self):
        self.apply([config_map("base"), manifest("ServiceAccount", "robot")])
        self.await_next_second()
        self.kubectl("replace", "-f", "-", stdin=text([manifest("ServiceAccount", "robot", imagePullSecrets=[{"name": "registry"}])]))
        self.assertIn("serviceaccount/robot pruned", self.apply([config_map("base")]))

    def test_an_object_that_a_colleague_has_created_in_place_of_a_member_is_never_deleted(self):
        def keep_absent_member(name, _):
            control("apply", "-f", "-", f"--applyset={name}", self.api, stdin=text([config_map(f"{name}-base", k="2")]))

        def keep_unwritten_member(name, member):
            self.apply([config_map(f"{name}-base", k="2"), member], name=name)

        def move_another_member(name, _):
            self.apply([config_map(f"{name}-base")], "--take-ownership", name="other")

        for name, write_version in ("absent", keep_absent_member), ("unwritten", keep_unwritten_member), ("moved", move_another_member):
            with self.subTest(name):
                member = config_map(name, k="ours")
                if name == "unwritten":
                    member["metadata"]["annotations"] = {"keelson.dev/create-once": "true"}
                self.apply([config_map(f"{name}-base"), member], name=name)
                self.kubectl("delete", "configmap", name)
                self.kubectl("create", "configmap", name, "--from-literal=k=theirs")
                self.await_next_second()

                write_version(name, member)
                control("kube", "applyset", "delete", name, "--yes", self.api)
                self.assertEqual(self.member.get(f"{MAPS}/{name}")["data"], {"k": "theirs"})

    def await_next_second(self):
        """Objects and versions are dated in whole seconds."""
        time.sleep(1.01 - time.time() % 1)

    def test_an_added_field_is_drift_until_it_is_removed(self):
        release = [web("web:1")]
        self.apply(release)
        self.kubectl("patch", "deployment/web", "-p", PRIVILEGED)
        status = control("kube", "applyset", "status", "shop", self.api)
        self.assertRegex(status, r"deployment.apps/web +changed")
        self.assertRegex(status, r"deployment.apps/web +\S*securityContext\S* +added +\S+ \(kubectl-patch\)")

        warning = r"kubectl-patch .* added \S*securityContext.*--remove-drift"
        diff = ["kube", "diff", "-f", "-", "--applyset=shop", self.api]
        self.assertRegex(control(*diff, stdin=text(release)), warning)
        self.assertRegex(control(*diff, "--remove-drift", stdin=text(release), code=1), r"\n- +privileged: true")
        self.assertRegex(self.apply(release), warning)
        self.assertEqual(self.container()["securityContext"], {"privileged": True})

        self.apply(release, "--remove-drift")
        self.assertNotIn("securityContext", self.container())
        self.assertRegex(control("kube", "applyset", "status", "shop", self.api), r"deployment.apps/web +none")

    def test_a_rollback_waits_and_records_its_outcome(self):
        self.apply([config_map("settings", k="1")])
        self.apply([config_map("settings", k="2"), web("web:1")])
        roll_back = ["kube", "rollback", "shop", "--yes", "--wait", self.api]
        self.assertIn("1 object ready", control(*roll_back))
        # No controller runs the Deployment.
        self.assertIn("1 object did not become ready", control(*roll_back, "--timeout=1ms", code=1))

        versions = self.member.get(f"{APPLY}?applySet=shop")["versions"]
        self.assertEqual([version["outcome"] for version in versions], ["unknown", "unknown", "ready", "failed"])

        control(*roll_back, "--timeout=1ms", code=1)
        self.assertEqual(self.member.get(f"{MAPS}/settings")["data"], {"k": "2"})

    def test_an_object_moves_for_a_user_who_may_change_both_sets(self):
        old_base, new_base, moving = config_map("old-base"), config_map("new-base"), config_map("moving", k="1")
        self.apply([old_base, moving], name="old")
        self.apply([new_base], name="new")
        uid = self.member.get(f"{MAPS}/moving")["metadata"]["uid"]

        maps = {"resources": ["configmaps"], "verbs": ["*"]}
        parents = {"resources": ["secrets"], "verbs": ["get", "patch"]}
        one = self.user_with("one", maps, parents | {"resourceNames": ["new"]})
        both = self.user_with("both", maps, parents | {"resourceNames": ["new", "old"]})
        wanted = [new_base, moving]
        self.assertRegex(self.apply(wanted, name="new", api=both, code=1), "the apply set old in default; --take-ownership")
        refusal = self.apply(wanted, "--take-ownership", name="new", api=one, code=1)
        self.assertIn("whose parent you may not get and patch", refusal)
        self.assertIn("configmap/moving", control("kube", "applyset", "status", "old", self.api))

        self.assertIn("it moves here from the apply set old", self.apply(wanted, "--take-ownership", name="new", api=both))
        self.assertNotIn("configmap/moving", control("kube", "applyset", "status", "old", self.api))
        control("kube", "applyset", "delete", "old", "--yes", self.api)
        self.assertEqual(self.member.get(f"{MAPS}/moving")["metadata"]["uid"], uid)
        self.assertIn("configmap/moving pruned", self.apply([new_base], name="new", api=both))

    def test_a_chart_keeps_its_generated_password(self):
        api = self.user_with("deployer", {"resources": ["configmaps", "secrets"], "verbs": ["get", "create", "patch", "delete"]})

        def release(*flags, code=0):
            rendered = must_run(PEERS / "kubernetes/bin/helm", "template", "login", CHART, "-n", "default", api, *flags)
            return control("apply", "-f", "-", "-n", "default", "--applyset=login", "--prune", api, stdin=rendered, code=code)

        def password():
            return self.member.get(collection("Secret", "default") + "/login-admin")["data"]["password"]

        recipe = ["--dry-run=server", "--take-ownership"]
        self.assertNotIn("Warning", release(*recipe))
        generated = password()

        # Without a server, lookup finds nothing.
        self.assertRegex(release("--is-upgrade", code=1), "secret/login-admin.* value of password.*" + " ".join(recipe))
        self.assertEqual(password(), generated)

        self.assertNotIn("Warning", release(*recipe, "--is-upgrade", "--set=greeting=welcome"))
        self.assertEqual(self.member.get(f"{MAPS}/login-settings")["data"], {"greeting": "welcome", "isUpgrade": "true"})
        self.assertEqual(password(), generated)


class Folder(Writers):
    def follow(self, objects, *flags):
        self.manifests = self.folder / "manifests"
        self.publish(objects, ["bob", "first", "second"])
        self.start_member(f"--manifests-dir={self.manifests}", "--manifests-interval=1s", *flags)
        wait(lambda: self.member.status(collection("RoleBinding", "bank") + "/team") == 200, "the first version")

    def publish(self, objects, users):
        """Publishes one team's objects, and the users who have rights in another team's namespace."""
        team = binding("team", "bank", "edit", "", "ClusterRole") | {"subjects": [{"kind": "User", "name": user} for user in users]}
        publish(self.manifests, shop=objects, bank=[manifest("Namespace", "bank"), team])

    def users(self):
        return [subject["name"] for subject in self.member.get(collection("RoleBinding", "bank") + "/team")["subjects"]]

    def folder_status(self):
        return re.findall("Folder: (.*)",
                          control("kube", "applyset", "status", "configmap/keelson-manifests", "-n", "kube-system", self.api))[0]

    def warning_events(self):
        events = self.member.get("/api/v1/namespaces/kube-system/events")["items"]
        return "\n".join(event["message"] for event in events if event["type"] == "Warning")

    def test_blocked_objects_are_left_out_and_broken_input_applies_nothing(self):
        base = [front(), config_map("frozen", k="1"), manifest("Namespace", "counted"), manifest("Namespace", "full")]
        self.follow(base)
        self.kubectl("patch", "service/front", "--type=merge", "-p", EDITED_PORT)
        self.kubectl("patch", "configmap/frozen", "-p", '{"immutable": true, "data": {"k": "by hand"}}')
        for namespace, hard in ("counted", {"configmaps": "0"}), ("full", {"keelson.dev/storage": "1"}):
            self.member.create(collection("ResourceQuota", namespace), manifest("ResourceQuota", "q", spec={"hard": hard}))
            probe = collection("ConfigMap", namespace) + "?dryRun=All"
            until(lambda probe=probe, namespace=namespace: self.member.status(probe, "POST", config_map("p", namespace)) == 403, namespace)

        release = [*base, config_map("extra", "counted"), config_map("extra", "full")]
        self.publish(release, ["bob", "second"])
        wait(lambda: self.users() == ["bob", "second"], "the revocation")
        self.assertEqual(self.ports(), [80])
        self.assertEqual(self.member.get(f"{MAPS}/frozen")["data"], {"k": "by hand"})
        blocked = {"configmap/frozen in default": "immutable", "configmap/extra in counted": "quota", "configmap/extra in full": "budget"}
        for report in self.folder_status, self.warning_events:
            wait(lambda report=report: all(place in report() for place in blocked), f"the objects in {report.__name__}")
        for place, cause in blocked.items():
            self.assertRegex(self.member.process.log.read_text(), f"is left out.*{cause}.*{place}")
        wait(lambda: problems(self.member) == ["manifests_not_applied"], "the problem")

        self.publish([*release, config_map("INVALID")], ["bob"])
        wait(lambda: self.folder_status().startswith("not applied"), "the broken folder to be reported")
        self.assertEqual(self.users(), ["bob", "second"])

        for path in f"{MAPS}/frozen", collection("ResourceQuota", "counted") + "/q", collection("ResourceQuota", "full") + "/q":
            self.member.must("DELETE", path)
        self.publish(release, ["bob"])
        wait(lambda: self.folder_status() == "applied" and not problems(self.member), "the whole folder")
        self.assertEqual(self.users(), ["bob"])
        self.assertEqual(self.member.get(f"{MAPS}/frozen")["data"], {"k": "1"})
        for namespace in "counted", "full":
            self.assertEqual(self.member.status(collection("ConfigMap", namespace) + "/extra"), 200)

    def test_drift_is_removed_only_with_the_flag(self):
        self.follow([web("web:1")])
        self.kubectl("patch", "deployment/web", "-p", PRIVILEGED)
        wait(lambda: re.search("kubectl-patch .* added .*securityContext", self.member.process.log.read_text()), "the warning")
        self.assertIn("securityContext", self.container())

        self.member.restart("--manifests-remove-drift")
        wait(lambda: "securityContext" not in self.container(), "the drift to be removed")


if __name__ == "__main__":
    unittest.main()
