"""What the commands of the review make of the closure: indirect access, the summary of a diff, and gates for CI."""

import json
import unittest
from pathlib import Path

from harness import Case, named, until
from objects import AGGREGATED, AGGREGATION, ENFORCE, apps, pod_spec, token_secret, workload
from support import GROUP, Cluster, binding, core, manifest, rbac, rule

STRONG = manifest("ClusterRoleBinding", binding("strong", "cluster-admin", "sa/default/s"))


def confined(namespace="default"):
    return manifest("Namespace", {"metadata": {"name": namespace, "labels": {ENFORCE: "baseline"}}})


def deployment(spec):
    return workload("web", spec) | {"apiVersion": "apps/v1", "kind": "Deployment"}


def ann_may(*words, kind="Role"):
    return [manifest(kind, named("ann", rules=[rule(*words)])), manifest(f"{kind}Binding", binding("ann", "ann", "ann", kind=kind))]


class Paths(Case):
    def start_cluster(self, *users):
        """Starts a member in which a deployment tool's account has all rights."""
        cluster = self.cluster = Cluster(self, users=dict.fromkeys(users))
        cluster.create("/api/v1/namespaces", named("cd"))
        cluster.create(core("serviceaccounts", "cd"), named("deployer"))
        cluster.create(rbac("rolebindings"), binding("deployer", "cluster-admin", "sa/cd/deployer"))
        until(lambda: "rolebindings" in json.dumps(cluster.get(rbac("roles/admin"))["rules"]), "the aggregated roles")
        until(lambda: "serviceaccounts/token" in json.dumps(cluster.get(rbac("roles/admin"))["rules"]), "the aggregated roles")
        return cluster

    def chains(self, *flags):
        items = self.cluster.report("check-access", *flags)["items"]
        return {item["subject"]: " ".join(step["technique"] for step in item["chain"]) for item in items if item["check"] == "escalation"}

    def assert_ann_escalates(self, *objects):
        self.assertIn("User ann", self.chains("-f", self.cluster.write(*objects)))

    def who(self, *words):
        return {item["name"]: item["via"] for item in self.cluster.report("who-can", *words)["items"]}

    def test_rules_that_name_the_pods_of_a_workload(self):
        cluster = self.cluster = Cluster(self)
        objects = [workload("db", pod_spec("default", privileged=True)) | {"apiVersion": "apps/v1", "kind": "StatefulSet"}]
        for user, pod in [("ann", "db-0"), ("bob", "web-0")]:
            objects.append(manifest("Role", named(user, rules=[rule("create", "pods/exec", names=pod)])))
            objects.append(manifest("RoleBinding", binding(user, user, user, kind="Role")))
        self.assertEqual(list(self.chains("-f", cluster.write(*objects))), ["User ann"])

    def test_a_workload_in_an_undeclared_namespace(self):
        cluster = self.cluster = Cluster(self)
        objects = [workload("agent", pod_spec("default", privileged=True)) | {"apiVersion": "apps/v1", "kind": "DaemonSet"}]
        objects[0]["metadata"]["namespace"] = "monitoring"
        for user, right in [("ann", "create pods/exec"), ("bob", "get pods/exec"), ("eve", "get pods/log")]:
            objects.append(manifest("ClusterRole", named(user, rules=[rule(*right.split())])))
            objects.append(manifest("ClusterRoleBinding", binding(user, user, user)))
        self.assertEqual(sorted(self.chains("-f", cluster.write(*objects))), ["User ann", "User bob"])

    def test_a_capability_that_opens_the_node(self):
        self.cluster = Cluster(self)
        for capability, subjects in [("SYS_MODULE", ["User ann"]), ("NET_BIND_SERVICE", [])]:
            spec = pod_spec("default")
            spec["containers"][0]["securityContext"]["capabilities"] = {"add": [capability]}
            self.assertEqual(list(self.chains("-f", self.cluster.write(deployment(spec), *ann_may("create", "pods/exec")))), subjects)

    def test_manifests_imply_replica_sets(self):
        self.cluster = Cluster(self)
        self.assert_ann_escalates(deployment(pod_spec("default")), *ann_may("patch", "replicasets", "apps"))

    def test_manifests_imply_accounts(self):
        cluster = self.cluster = Cluster(self)
        group = manifest("ClusterRoleBinding", binding("all", "cluster-admin", "group/system:serviceaccounts:default"))
        web = deployment(pod_spec("s"))
        for name, objects in {
            "bound": [STRONG, web, *ann_may("create", "pods")],
            "pod": [group, web, *ann_may("create", "pods/exec")],
            "token": [group, manifest("Secret", token_secret("t", "s")), *ann_may("get", "secrets", "", "t")],
            "rule": [group, *ann_may("impersonate", "serviceaccounts", "", "s")],
        }.items():
            with self.subTest(name):
                self.assert_ann_escalates(confined(), *objects)
        self.assertIn("missing-account", cluster.attempt("kube", "check-access", "-f", cluster.write(STRONG, web)).stdout)

    def test_manifests_of_one_name(self):
        cluster = self.cluster = Cluster(self)
        role, first = ann_may("create", "pods")
        bindings = [first, manifest("RoleBinding", binding("ann", "view", "bob"))]
        alike = [first, first | {"subjects": [first["subjects"][0] | {"apiGroup": GROUP}]}]
        alike += [deployment(pod_spec("s", image)) for image in ["old", "new"]]
        self.assertNotIn("incomplete", cluster.report("check-access", "-f", cluster.write(role, *alike)))
        self.assert_ann_escalates(role, *(each | {"metadata": {"generateName": "g-"}} for each in bindings))
        self.assert_ann_escalates(STRONG, deployment(pod_spec("s")), deployment(pod_spec("default")), *ann_may("create", "pods/exec"))
        tokens = [manifest("Secret", token_secret("t", account)) for account in ["s", "default"]]
        self.assert_ann_escalates(STRONG, *tokens, *ann_may("get", "secrets"))
        for title, objects in {
            "RoleBinding default/ann": [role, *bindings],
            "Namespace default": [manifest("Namespace", named("default")), confined()],
        }.items():
            result = cluster.attempt("kube", "check-access", "-f", cluster.write(*objects))
            self.assertEqual((result.returncode, result.stdout), (2, ""))
            self.assertIn(title, result.stderr)
        self.assertTrue(cluster.report("who-can", "create", "pods", "-f", cluster.write(role, *bindings))["incomplete"])

    def test_manifests_add_to_default_roles(self):
        self.cluster = Cluster(self)
        for bound, role in [("edit", named("edit")), ("view", named("system:aggregate-to-view", rules=[rule("create", "pods")]))]:
            with self.subTest(bound):
                self.assert_ann_escalates(manifest("ClusterRole", role), manifest("RoleBinding", binding("ann", bound, "ann")))

    def test_manifests_aggregate_roles_without_labels(self):
        self.cluster = Cluster(self)
        selector = {"matchExpressions": [{"key": "kubernetes.io/bootstrapping", "operator": "DoesNotExist"}]}
        self.assert_ann_escalates(
            manifest("ClusterRole", named("plain", rules=[rule("create", "pods")])),
            manifest("ClusterRole", named("all", aggregationRule={"clusterRoleSelectors": [selector]})),
            manifest("RoleBinding", binding("ann", "all", "ann")),
        )

    def test_own_rules_of_an_aggregated_role(self):
        cluster = self.cluster = Cluster(self)
        role, bound = ann_may("*", "pods", kind="ClusterRole")
        path = cluster.write(role | {"aggregationRule": AGGREGATION}, bound)
        self.assertEqual([item["check"] for item in cluster.report("check-access", "-f", path)["items"]], ["escalation", "wildcard"])

    def test_rare_ways_to_an_account(self):
        self.cluster = Cluster(self)
        objects = [confined(), STRONG, deployment(pod_spec("s")), manifest("Pod", named("old", spec=pod_spec("default")))]
        node = rule("impersonate:arbitrary-node", "nodes", "authentication.k8s.io")
        for user, kind, *rules in [
            ("evictor", "Role", rule("create patch", "pods pods/eviction", names="old")),
            ("founder", "Role", rule("create patch escalate bind", "roles", GROUP, "new"), rule("create", "rolebindings", GROUP)),
            ("proxy", "ClusterRole", node, rule("impersonate-on:arbitrary-node:create", "serviceaccounts/token")),
            ("harmless", "ClusterRole", node, rule("impersonate-on:arbitrary-node:get", "pods")),
        ]:
            objects += [manifest(kind, named(user, rules=rules)), manifest(f"{kind}Binding", binding(user, user, user, kind=kind))]
        self.assertEqual(list(self.chains("-f", self.cluster.write(*objects))), ["User evictor", "User founder", "User proxy"])

    def test_bootstrap_tokens(self):
        cluster = self.cluster = Cluster(self)
        cluster.create(rbac("rolebindings"), binding("joiners", "cluster-admin", "group/system:bootstrappers:workers"))
        for user, verb, name in [("reader", "list", ""), ("writer", "update", "bootstrap-token-abcdef"), ("harmless", "get", "other")]:
            cluster.grant(user, rule(verb, "secrets", names=name), namespace="kube-system")
        self.assertEqual(self.chains(), {"User reader": "secret admin", "User writer": "secret admin"})

    def test_indirect_results_of_workloads(self):
        cluster = self.cluster = Cluster(self)
        path = cluster.write(confined(), *ann_may("create", "deployments", "apps"))
        for request, via in [("create pods", "indirect"), ("get configmaps/settings", "indirect"), ("create services", None)]:
            self.assertEqual(self.who(*request.split(), "--indirect", "-f", path).get("ann"), via, request)
        path = cluster.write(STRONG, deployment(pod_spec("s")))
        self.assertEqual(self.who("create", "services", "--indirect", "-f", path)["system:nodes"], "indirect")
        grant = manifest("RoleBinding", binding("nodes", "edit", "group/system:nodes"))
        self.assertIn("Group system:nodes", self.chains("-f", path, "-f", cluster.write(grant)))

    def test_a_wrong_prefix(self):
        cluster = Cluster(self)
        result = cluster.attempt("kube", "check-access", "--etcd-prefix=/other", "-o", "sarif")
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn("give --etcd-prefix", result.stdout)
        self.assertTrue(cluster.report("who-can", "get", "secrets", "--etcd-prefix=/other")["incomplete"])

    def test_chains_that_combine_rights(self):
        cluster = self.start_cluster("limited")
        cluster.grant("grantor", rule("create", "rolebindings", GROUP), rule("bind", "clusterroles", GROUP, "admin edit view"))
        cluster.grant("feeder", rule("create escalate", "clusterroles", GROUP))
        cluster.create(rbac("rolebindings"), binding("feeder", "view", "feeder"))
        # Two identities each have one of the two rights that a request needs.
        cluster.grant("half", rule("create", "clusterrolebindings", GROUP), rule("impersonate", "users", names="other-half"))
        cluster.grant("other-half", rule("bind", "clusterroles", GROUP))
        # An impersonated user cannot impersonate.
        cluster.grant("first", rule("impersonate", "users", names="second"))
        cluster.grant("second", rule("impersonate", "serviceaccounts"))
        for user, verb in [("limited", "create"), ("harmless", "get")]:
            identity = rule("impersonate:serviceaccount", "serviceaccounts", "authentication.k8s.io")
            cluster.grant(user, identity, rule(f"impersonate-on:serviceaccount:{verb}", "serviceaccounts/token"), namespace="cd")

        self.assertEqual(
            self.chains(),
            {
                "User grantor": "bind impersonate admin",
                "User feeder": "aggregate",
                "User half": "impersonate delegate bind",
                "User second": "impersonate admin",
                "User limited": "impersonate token admin",
            },
        )
        headers = {"Impersonate-User": "system:serviceaccount:cd:deployer"}
        self.assertEqual(cluster.client("limited").call("POST", core("serviceaccounts/deployer/token", "cd"), {}, headers)[0], 201)

    def test_etcd_users(self):
        cluster = self.start_cluster("ann")
        cluster.create(core("secrets", "cd"), named("db"))
        for name, permission in {
            "backup": "read keelson.dev/maintenance/snapshot",
            "one-binding": "write /registry/clusterrolebindings/x",
            "one-role": "write /registry/clusterroles/system:basic-user",
            "pods": "write /registry/pods/cd/ --prefix",
            "reader": "read /registry/secrets/cd/ --prefix",
            "maps": "readwrite /registry/configmaps/ --prefix",
        }.items():
            cluster.ctl("user", "add", name, "--no-password")
            cluster.ctl("role", "add", name)
            cluster.ctl("role", "grant-permission", name, *permission.split())
            cluster.ctl("user", "grant-role", name, name)
        cluster.enable_etcd_authentication()

        expected = {"backup": "etcd", "one-binding": "etcd", "one-role": "etcd escalate", "pods": "etcd pod admin"}
        self.assertEqual(self.chains(), {f"EtcdUser {name}": steps for name, steps in expected.items()})
        readers = {name for name, via in self.who("read", "secrets/db", "-n", "cd").items() if via == "etcd API"}
        self.assertEqual(readers, {"root", "backup", "reader"})
        cluster.create(
            core("secrets", "cd"),
            {
                "type": "kubernetes.io/service-account-token",
                "metadata": {"name": "t", "annotations": {"kubernetes.io/service-account.name": "deployer"}},
            },
        )
        self.assertEqual(self.chains()["EtcdUser reader"], "etcd secret admin")

    def test_who_can_and_rights(self):
        cluster = self.start_cluster("ann")
        users = {
            "lister": "list secrets",
            "getter": "get secrets",
            "patcher": "patch secrets",
            "runner": "create pods",
            "debugger": "create pods/exec",
        }
        for user, right in users.items():
            cluster.grant(user, rule(*right.split()), namespace="default")
        cluster.grant("far", rule("create", "serviceaccounts/token"), namespace="cd")

        def known(*words):
            return {name: via.split()[0] for name, via in self.who(*words).items() if name in [*users, "far", "ann"]}

        direct = {"lister": "RoleBinding", "getter": "RoleBinding"}
        self.assertEqual(known("get", "secrets/db"), {"getter": "RoleBinding"})
        self.assertEqual(known("read", "secrets/db"), direct)
        self.assertEqual(known("read", "secrets", "-A"), direct)
        self.assertEqual(known("read", "secrets/db", "--indirect"), direct | dict.fromkeys(["patcher", "runner", "far"], "indirect"))
        self.assertEqual(known("read", "secrets/db", "-n", "kube-public", "--indirect"), {"far": "indirect"})
        self.assertEqual(known("create", "pods/exec"), {"debugger": "RoleBinding"})
        self.assertEqual(known("create", "pods/exec/"), {"runner": "RoleBinding"})

        cluster.define("planets", "Planet")
        rules = [rule("get list", "pods nodes namespaces"), rule("get", "planets", "example.test"), rule("impersonate", "users")]
        cluster.create(rbac("roles"), named("wide", rules=[*rules, rule("bind get", "clusterroles", GROUP)]))
        wide = manifest("RoleBinding", binding("wide", "wide", "ann"))
        summary = cluster.attempt("kube", "diff", "-f", cluster.write(wide)).stdout
        cluster.create(rbac("rolebindings", "default"), wide)
        rows = [(row["resource"], row["verbs"]) for row in cluster.report("rights", "ann")["items"]]
        self.assertEqual(rows, [("namespaces", ["get"]), ("pods", ["get", "list"]), (f"clusterroles.{GROUP}", ["bind"])])
        self.assertEqual([line for line in summary.splitlines() if line.startswith("#")], [
            f"# User ann gains {','.join(verbs)} {resource} in default" for resource, verbs in rows
        ])  # fmt: skip
        self.assertEqual(known("get", "nodes", "-A"), {})

    def test_diff_begins_with_what_matters(self):
        cluster = self.start_cluster("ann")

        def summary(kind, body, namespace=None):
            path = cluster.write(manifest(kind, body | {"metadata": body["metadata"] | {"namespace": namespace}}))
            return [line for line in cluster.attempt("kube", "diff", "-f", path).stdout.splitlines() if line.startswith("#")]

        self.assertRegex(
            summary("RoleBinding", binding("b", "edit", "ann"), "cd")[0], "^# User ann can become cluster-admin: .*cd/deployer"
        )
        self.assertEqual(summary("RoleBinding", binding("b", "edit", "ann"), "default")[0], "# User ann can newly read secrets in default")
        self.assertEqual(summary("ClusterRoleBinding", binding("b", "cluster-admin", "ann"))[0], "# User ann becomes cluster-admin")
        self.assertNotIn("newly", " ".join(summary("RoleBinding", binding("b", "view", "ann"), "cd")))

        # A subject whose own bindings stay the same can gain too.
        cluster.grant("ann", rule("create", "pods"), namespace="default")
        lines = summary("ClusterRoleBinding", binding("b", "cluster-admin", "sa/default/new"))
        self.assertEqual([line.split(":")[0] for line in lines[:2]], [
            "# ServiceAccount default/new becomes cluster-admin", "# User ann can become cluster-admin"
        ])  # fmt: skip

    def test_diff_reviews_all_planned_objects(self):
        cluster = self.start_cluster("ann")
        cluster.create(core("serviceaccounts"), named("s"))
        cluster.create(rbac("rolebindings"), STRONG)
        extra = manifest("ClusterRole", {"metadata": {"name": "extra", "labels": AGGREGATED}, "rules": [rule("get", "nodes")]})
        cluster.create(rbac("roles"), extra)
        cluster.create(rbac("roles"), named("sum", aggregationRule=AGGREGATION))
        cluster.create(rbac("rolebindings"), binding("sum", "sum", "bob"))
        until(lambda: cluster.get(rbac("roles/sum")).get("rules"), "the aggregated role")

        mounting = deployment(pod_spec("default", volumes=[{"name": "v", "secret": {"secretName": "db"}}]))
        for line, objects in {
            'User ann can newly read secrets "db" in default': [mounting, *ann_may("create", "pods/exec")],
            "User ann can become cluster-admin": [manifest("Secret", token_secret("t", "s")), *ann_may("get", "secrets", "", "t")],
            "User bob loses get nodes": [extra | {"rules": [rule("get", "pods")]}],
        }.items():
            for source in [], [f"--kubeconfig={cluster.kubeconfig}"]:
                result = cluster.attempt("kube", "diff", "-f", cluster.write(*objects), *source)
                self.assertIn(f"# {line}", result.stdout, result.stderr)

    def test_diff_of_an_idle_workload(self):
        cluster = self.start_cluster("ann")
        cluster.create(rbac("rolebindings"), STRONG)
        cluster.grant("ann", rule("create", "pods/exec"), namespace="default")
        web = deployment(pod_spec("s"))
        web["spec"]["replicas"] = 0
        self.assertIn("# User ann can become",
                      cluster.attempt("kube", "diff", "-f", cluster.write(web, *ann_may("get", "services"))).stdout)
        cluster.create(apps("deployments", "default"), web)
        for replicas in 0, 1:
            web["spec"] |= {"replicas": replicas, "minReadySeconds": 1}
            summary = cluster.attempt("kube", "diff", "-f", cluster.write(web, *ann_may("get", "services"))).stdout
            self.assertEqual("# User ann can become cluster-admin" in summary, replicas > 0, summary)

    def test_gate(self):
        cluster = self.start_cluster("ann")
        files = cluster.write(
            manifest("ClusterRole", named("ci", rules=[rule("create", "pods serviceaccounts/token"), rule("*", "configmaps")])),
            manifest("ClusterRoleBinding", binding("ci", "ci", "ci")),
        )
        self.assertEqual(list(self.chains("-f", files)), ["User ci"])

        def check(*flags, accepted=None):
            if accepted is not None:
                (self.folder / "accepted").write_text(json.dumps({"accepted": accepted}))
                flags += (f"--accepted={self.folder}/accepted",)
            return cluster.attempt("kube", "check-access", "-f", files, *flags)

        path = {"check": "escalation", "subject": "User ci", "reason": "It deploys everything."}
        wildcard = {"check": "wildcard", "subject": "ClusterRole ci", "reason": "It owns the ConfigMaps."}
        self.assertEqual([check(f"--fail-on={level}").returncode for level in ["high", "never", "severe"]], [1, 0, 128])
        self.assertEqual(cluster.attempt("kube", "check-access", files).stdout, check().stdout)
        self.assertEqual(check("--fail-of=high").returncode, 128)
        self.assertEqual([check(f"--fail-on={level}", accepted=[path]).returncode for level in ["low", "medium"]], [1, 0])
        passed = check(accepted=[path, wildcard])
        self.assertEqual((passed.returncode, passed.stdout), (0, "No findings.\n"))
        stale = check(accepted=[path, wildcard, path | {"subject": "User gone"}])
        self.assertEqual(
            (stale.returncode, stale.stdout), (1, "stale: User gone is accepted for escalation, but has no such finding [low]\n")
        )
        for invalid in [[path | {"reason": ""}], [path | {"check": "escalations"}], [path | {"until": "May"}], ["User ci"], {}]:
            result = check(accepted=invalid)
            self.assertEqual((result.returncode, result.stdout), (2, ""), invalid)
        self.assertEqual(check(f"--accepted={self.folder}/missing").returncode, 2)

        baseline = self.folder / "baseline.yaml"
        self.assertEqual([check(f"--{flag}={baseline}").returncode for flag in ["write-accepted", "accepted"]], [0, 0])
        self.assertEqual(check(f"--write-accepted={baseline}", accepted=[path]).returncode, 128)
        # Neither another file nor the result of an incomplete check is written over.
        texts = [Path(files).read_text(), baseline.read_text()]
        self.assertEqual(check(f"--write-accepted={files}").returncode, 2)
        ambiguous = cluster.write(manifest("Namespace", named("default")), confined())
        self.assertEqual(cluster.attempt("kube", "check-access", "-f", ambiguous, f"--write-accepted={baseline}").returncode, 2)
        self.assertEqual([Path(files).read_text(), baseline.read_text()], texts)

        (self.folder / "top/below").mkdir(parents=True)
        (self.folder / "top/empty.yaml").write_text("")
        self.assertEqual(cluster.attempt("kube", "check-access", "-f", self.folder / "top").returncode, 2)
        (self.folder / "top/harmless.json").write_text(json.dumps(named("a", apiVersion="v1", kind="ConfigMap")))
        (self.folder / "top/below/roles.yaml").write_text("")
        self.assertEqual(cluster.attempt("kube", "check-access", "-f", self.folder / "top").returncode, 0)
        (self.folder / "top/below/roles.yaml").write_text(Path(files).read_text())
        unread = cluster.attempt("kube", "check-access", "-f", self.folder / "top")
        self.assertEqual(unread.returncode, 2)
        self.assertIn("top/below", unread.stderr)

        [run] = json.loads(check("-o", "sarif", accepted=[path]).stdout)["runs"]
        self.assertEqual([(each["ruleId"], each["level"]) for each in run["results"]], [("wildcard", "note")])
        self.assertEqual(run["results"][0]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], f"file://{files}")

        # The administrator of a namespace can become cluster-admin, but cannot see that.
        cluster.create(rbac("rolebindings", "cd"), binding("ann", "admin", "ann"))
        self.assertIn("User ann", self.chains())
        blind = cluster.attempt("kube", "check-access", f"--kubeconfig={cluster.config_of('ann', 'cd')}")
        self.assertEqual((blind.returncode, blind.stdout), (2, ""))
        self.assertIn("the check is incomplete", blind.stderr)


unittest.main()
