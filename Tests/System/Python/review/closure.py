"""In small clusters, check-access reports every subject that a search with real requests makes cluster-admin, and each chain works."""

import collections
import json
import os
import random
import re
import unittest

from explorer import Explorer
from harness import Case, named, until
from objects import ADMISSION, AGGREGATION, ENFORCE, NAMESPACES, Identity, apps, pod_spec, token_secret, workload
from replay import Replay
from support import GROUP, binding, core, rbac, rule
from world import ACCOUNTS, CONTROLLER, USERS, World

RANDOM = random.Random(int(os.environ.get("SEED", "1")))
IS_LONG = bool(os.environ.get("KEELSON_TEST_LONG"))
CERTIFICATES, WEBHOOKS = "certificates.k8s.io", "admissionregistration.k8s.io"
# The resources of each API group, with the names to which a rule may restrict them.
RESOURCES = {
    "": {
        "secrets": "x", "serviceaccounts": "x y", "serviceaccounts/token": "x y", "users": "u0 u1", "groups": "team", "nodes/proxy": "n",
        "pods": "x z", "pods/exec": "x", "pods/attach": "x", "pods/ephemeralcontainers": "x", "pods/status": "", "pods/resize": "",
        "pods/log": "", "pods/binding": "", "namespaces": "b", "namespaces/status": "", "namespaces/finalize": "", "nodes": "",
        "persistentvolumes": "", "persistentvolumeclaims": "", "configmaps": "", "podtemplates": "", "*/status": "",
    },
    "apps": {"deployments": "web", "deployments/status": "", "deployments/scale": "", "daemonsets": "", "controllerrevisions": ""},
    "batch": {"jobs": ""},
    GROUP: {"roles": "r0 r1", "clusterroles": "r0 r1 r2 edit cluster-admin", "rolebindings": "r0 r1", "clusterrolebindings": "r0 r1"},
    CERTIFICATES: {
        "certificatesigningrequests": "", "certificatesigningrequests/approval": "", "certificatesigningrequests/nodeclient": "",
        "signers": "kubernetes.io/*",
    },
    WEBHOOKS: {
        "mutatingwebhookconfigurations": "old", "validatingwebhookconfigurations": "old", "mutatingadmissionpolicies": "old",
        "mutatingadmissionpolicybindings": "old",
    },
    "keelson.dev": {"history": ""},
}  # fmt: skip
VERBS = "get list watch create update patch delete deletecollection bind escalate impersonate approve read recover *".split()
# Rules that are drawn one by one rarely complement each other, so most roles take some of a theme.
THEMES = [
    "create rolebindings, create clusterrolebindings, bind clusterroles",
    "patch rolebindings, update clusterrolebindings, bind clusterroles",
    "create rolebindings, bind roles", "escalate roles, patch roles, create rolebindings", "escalate clusterroles, update clusterroles",
    "escalate clusterroles, create clusterroles, create clusterrolebindings", "escalate roles, create roles, bind roles",
    "impersonate users", "impersonate serviceaccounts", "impersonate groups, impersonate users",
    "create certificatesigningrequests, update certificatesigningrequests/approval, approve signers",
    "create serviceaccounts/token, create serviceaccounts", "create secrets, watch secrets", "patch secrets", "delete secrets",
    "deletecollection secrets, create secrets", "list secrets", "create pods", "patch pods", "create pods/exec, get pods/attach",
    "update deployments", "create jobs, patch namespaces/status", "create daemonsets, update namespaces/finalize",
    "create pods, create persistentvolumes, create persistentvolumeclaims", "patch pods/ephemeralcontainers", "get nodes/proxy",
    "create mutatingadmissionpolicies, create mutatingadmissionpolicybindings", "patch mutatingwebhookconfigurations",
    "create validatingwebhookconfigurations", "recover history, read history",
]  # fmt: skip
# The scope of the roles, and two rights that are useful only together.
HALVES = [
    ("", ["bind clusterroles", "create clusterrolebindings"]),
    ("", ["update certificatesigningrequests/approval, create certificatesigningrequests", "approve signers"]),
    ("a/", ["bind clusterroles", "patch rolebindings, create rolebindings"]),
    ("a/", ["impersonate serviceaccounts", "get pods"]),
]
# Paths that random clusters rarely have. The account a/x has all rights and a pod, and u0 may impersonate u1 and u2.
# Each case has the techniques of u0's chain, and the holder, name and rules of each role.
BECOME = "impersonate serviceaccounts"
APPROVE, APPROVAL = "approve signers, create certificatesigningrequests", "update certificatesigningrequests/approval"
JOIN = "create certificatesigningrequests, create certificatesigningrequests/nodeclient"
REPLACE = "create roles, delete roles, escalate roles"
SPARE = "get configmaps"
CASES = [
    # A right moves through a Role, a named ClusterRole, a missing role, a replaced one and an aggregated one.
    ("impersonate delegate impersonate admin", ("u0", "a/own", SPARE), ("u1", "a/other", f"{BECOME}, patch roles own")),
    (
        "impersonate delegate csr admin",
        ("u0", "own", APPROVE), ("u0", "spare", SPARE), ("u1", "other", f"{APPROVAL}, update clusterroles spare"),
    ),
    ("impersonate delegate impersonate admin", ("u0", "a/missing", None), ("u1", "a/other", f"{BECOME}, create roles")),
    ("impersonate delegate impersonate admin", ("u0", "a/own", "delete roles own"), ("u1", "a/other", f"{BECOME}, create roles")),
    ("impersonate delegate impersonate admin", ("u0", "a:view", None), ("u1", "other", f"{BECOME}, create clusterroles")),
    # A writer of all ClusterRoles uses one that every user holds.
    ("impersonate delegate impersonate admin", ("u1", "other", f"{BECOME}, update clusterroles")),
    # The edit would drop the other right, the role is another's, or a ClusterRole cannot take a right in one namespace.
    ("", ("u0", "own", APPROVE), ("u1", "other", f"{APPROVAL}, update clusterroles own")),
    ("", ("u3", "a/own", SPARE), ("u1", "a/other", f"{BECOME}, patch roles own")),
    ("", ("u0", "a:own", SPARE), ("u1", "a/other", BECOME), ("u1", "writer", "patch clusterroles own")),
    # The right to write is passed on first, a third identity passes a right along, or it receives both.
    ("impersonate delegate delegate impersonate admin", ("u0", "a/own", "create rolebindings"), ("u1", "a/other", BECOME)),
    (
        "impersonate impersonate delegate delegate impersonate admin",
        ("u0", "a/own", SPARE), ("u1", "a/other", f"{BECOME}, patch roles spare"),
        ("u2", "a/spare", ""), ("u2", "a/relay", "patch roles own"),
    ),
    (
        "impersonate impersonate delegate delegate csr admin",
        ("u0", "own", f"{APPROVE}, patch clusterroles one"), ("u1", "other", f"{APPROVAL}, patch clusterroles two"),
        ("u2", "one", ""), ("u2", "two", ""),
    ),
    # A role can be replaced only with rights from another one.
    ("", ("u0", "a/own", REPLACE)),
    ("escalate token admin", ("u0", "a/own", REPLACE), ("u0", "a/spare", SPARE)),
    # A binding is open while its role is empty.
    (
        "impersonate delegate impersonate admin",
        ("u0", "a/own", "patch rolebindings spare"), ("u1", "a/other", f"{BECOME}, patch roles spare"), ("u3", "a/spare", SPARE),
    ),
    ("escalate", ("u0", "own", "escalate clusterroles spare, patch clusterroles spare, patch clusterrolebindings"), ("u3", "spare", SPARE)),
    # Only an apply can use a right to create one name, and only if that name is free.
    ("pod admin", ("u0", "a/own", "create pods z, patch pods z")),
    ("", ("u0", "a/own", "create pods z, update pods z")),
    # An impersonated user gets the rights of an impersonated group too.
    (
        "impersonate impersonate csr admin",
        ("u0", "own", "impersonate groups team"), ("u1", "other", APPROVE), ("group/team", "team", APPROVAL),
    ),
    # The token Secret of a/y can be issued again for a/x.
    ("response secret admin", ("u0", "a/own", "patch secrets y")),
    ("", ("u0", "a/own", "get secrets y, create secrets")),
    # A bootstrap token is a Secret in kube-system, and one identity needs both rights for automatic approval.
    ("secret csr node admin", ("u0", "kube-system/own", "create secrets"), (f"group/{World.joiners}", "other", JOIN)),
    ("", ("u0", "b/own", "create secrets"), (f"group/{World.joiners}", "other", JOIN)),
    ("", ("u0", "own", "create certificatesigningrequests"), ("u1", "other", "create certificatesigningrequests/nodeclient")),
]  # fmt: skip


def chance(probability):
    return RANDOM.random() < probability


def rule_for(verb, resource):
    [(group, names)] = [(group, each[resource].split()) for group, each in RESOURCES.items() if resource in each]
    return rule(verb, resource, group, RANDOM.choice(names) if names and chance(0.3) else "")


def random_rules():
    themed = [rule_for(*words.split()) for words in RANDOM.choice(THEMES).split(", ") if chance(0.85)]
    resources = [resource for each in RESOURCES.values() for resource in each]
    return themed + [rule_for(RANDOM.choice(VERBS), RANDOM.choice(resources)) for _ in range(2)]


def parsed(text):
    """Parses rules such as `bind clusterroles view, create pods`."""
    groups = {resource: group for group, each in RESOURCES.items() for resource in each}
    return [rule(verb, resource, groups[resource], *name) for verb, resource, *name in map(str.split, filter(None, text.split(", ")))]


def give(world, holder, role, rules):
    """Binds a role such as `name`, `a/name`, or `a:name` for a ClusterRole in a RoleBinding. With rules, it also creates the role."""
    namespace, separator, name = re.fullmatch(r"(?:([\w-]+)([/:]))?(.+)", role).groups("")
    if rules is not None:
        world.create(rbac("roles", namespace * (separator == "/")), named(name, rules=parsed(rules)))
    if holder:
        world.create(rbac("rolebindings", namespace), binding(name, name, holder, kind="Role" if separator == "/" else "ClusterRole"))


def create_token_secret(world, namespace, name):
    world.create(core("secrets", namespace), token_secret(name, name))
    until(lambda: world.admin.call("GET", core(f"secrets/{name}", namespace)).content.get("data", {}).get("token"), "the token", 0.01)


def split_rights(world):
    """Divides two rights that one request needs between two users, one of which may write some role. Only some draws have a path."""
    first, second = RANDOM.sample(USERS, 2)
    scope, halves = RANDOM.choice(HALVES)
    own, other = RANDOM.sample(halves, 2)
    plural = "roles" if scope else "clusterroles"
    writes = RANDOM.choice(["patch {} spare", "update {} spare", "patch {} own", "create {}", "create {0}, delete {0} spare"]).format(
        plural
    )
    give(world, first, "link", f"impersonate users {second}")
    give(world, first, f"{scope}own", own)
    give(world, RANDOM.choice([first, first, second]), f"{scope}spare", RANDOM.choice(["get configmaps", "get configmaps", None]))
    give(world, second, f"{scope}other", f"{other}, {writes}")
    return {first, second}


def populate(world):
    """Fills the cluster at random, and returns the subjects of its bindings."""
    accounts = [f"sa/{namespace}/{name}" for namespace, name in ACCOUNTS]
    subjects = [*USERS, *USERS, *accounts, "group/team", "group/system:serviceaccounts:a"]
    world.create(rbac("rolebindings"), binding("strong", "cluster-admin", RANDOM.choice([*accounts, *accounts, "group/team"])))
    world.create(rbac("roles"), named("aggregated", aggregationRule=AGGREGATION))
    bound = set()
    for namespace, count in [("", 5), ("a", 2), ("b", 2)]:
        for name in world.drawn_roles[:count]:
            world.create(rbac("roles", namespace), named(name, rules=random_rules()))
            kind = "Role" if namespace and chance(0.6) else "ClusterRole"
            role = name if chance(0.8) else RANDOM.choice(["missing"] + ["aggregated", "view", "edit"] * (kind != "Role"))
            if chance(0.85):
                subject = RANDOM.choice(subjects)
                bound.add(subject.removeprefix("sa/").removeprefix("group/"))
                world.create(rbac("rolebindings", namespace), binding(name, role, subject, kind=kind))

    if chance(0.5):
        bound |= split_rights(world)

    enforced = [namespace for namespace in NAMESPACES[:2] if chance(0.6)]
    for namespace, name in ACCOUNTS[:3]:
        if chance(0.4):
            create_token_secret(world, namespace, name)
        if chance(0.6):
            is_privileged = namespace not in enforced and chance(0.4)
            secrets = world.admin.call("GET", core("secrets", namespace)).content["items"]
            volumes = [{"name": "s", "secret": {"secretName": each["metadata"]["name"]}} for each in secrets[:1] if chance(0.3)]
            spec = pod_spec(name, "theirs", volumes, is_privileged) | {"automountServiceAccountToken": chance(0.8)}
            world.create(core("pods", namespace), named(name, spec=spec))
    for namespace in NAMESPACES[:2]:
        if chance(0.5):
            world.create(apps("deployments", namespace), workload("web", pod_spec("default", "theirs")))
        if namespace in enforced:
            world.cluster.must("PATCH", f"/api/v1/namespaces/{namespace}", {"metadata": {"labels": {ENFORCE: "baseline"}}})
    for plural, body in world.admission_objects("old", active=False) if chance(0.5) else []:
        world.create(f"{ADMISSION}/{plural}", body)
    return bound


class Closure(Case):
    def setUp(self):
        super().setUp()
        self.world = World(self)
        self.empty = self.world.save()

    def findings(self):
        return {item["subject"]: item for item in self.world.cluster.report("check-access")["items"] if item["check"] == "escalation"}

    def replay(self, finding):
        saved = self.world.save()
        try:
            Replay(self.world, finding).run()
        finally:
            self.world.restore(saved)

    def search(self, title):
        saved = self.world.save()
        is_found = Explorer.finds_path(self.world, self.world.client_of(title))
        self.world.restore(saved)
        return is_found

    def is_admin(self, title):
        identity = Identity(self.world.client_of(title))
        self.addCleanup(identity.connection.close)
        return identity.has_all_rights()

    def test_random_clusters(self):
        counts = collections.Counter()
        starts = [[f"User {name}"] for name in USERS]
        starts += [[f"ServiceAccount {namespace}/{name}", f"Group system:serviceaccounts:{namespace}"] for namespace, name in ACCOUNTS[:3]]
        for number in range(int(os.environ.get("ROUNDS", "8"))):
            bound, findings = populate(self.world), self.findings()
            for finding in findings.values():
                self.replay(finding)
                counts.update(["chains", *{step["technique"] for step in finding["chain"]}])
            for titles in starts:
                if self.is_admin(titles[0]):
                    self.assertNotIn(titles[0], findings)
                    continue
                is_suspect = not findings.keys() & titles and any(title.split()[1] in bound for title in titles)
                # A search takes about 2,000 requests, and a chain only a few.
                if is_suspect and (IS_LONG or counts["searches"] <= number // 3):
                    self.assertFalse(self.search(titles[0]), f"{titles[0]} is not reported in round {number}")
                    counts["searches"] += 1
            self.world.restore(self.empty)
        print(dict(counts))
        self.assertIn("searches", counts)
        self.assertGreater(len(counts), 4)

    def prepare(self, *roles):
        world = self.world
        world.restore(self.empty)
        world.create(rbac("rolebindings"), binding("strong", "cluster-admin", "sa/a/x"))
        world.create(core("pods", "a"), named("x", spec=pod_spec("x")))
        create_token_secret(world, "a", "y")
        for role in [("u0", "link-1", "impersonate users u1"), ("u0", "link-2", "impersonate users u2"), *roles]:
            give(world, *role)
        return self.findings().get("User u0", {"chain": []})

    def confine(self, node_role="control-plane"):
        """Gives every namespace a Pod Security level, and leaves the node as the only way to all rights."""
        cluster = self.world.cluster
        cluster.must("DELETE", rbac(f"rolebindings/system:controller:{CONTROLLER}"))
        cluster.must("PATCH", "/api/v1/nodes/n", {"metadata": {"labels": {f"node-role.kubernetes.io/{node_role}": ""}}})
        for each in cluster.get("/api/v1/namespaces")["items"]:
            cluster.must("PATCH", f"/api/v1/namespaces/{each['metadata']['name']}", {"metadata": {"labels": {ENFORCE: "baseline"}}})

    def test_rare_paths(self):
        for techniques, *roles in CASES:
            with self.subTest(roles):
                self.assert_chain(techniques, self.prepare(*roles))

        # A kubelet's credentials do not open the files of its node.
        self.prepare(("u0", "own", JOIN), ("u3", "b/own", "create pods"))
        self.world.cluster.must("DELETE", rbac("rolebindings/strong"))
        self.world.cluster.must("PATCH", "/api/v1/nodes/n", {"metadata": {"labels": {"node-role.kubernetes.io/control-plane": ""}}})
        findings = self.findings()
        self.assertEqual(list(findings), ["User u3"])
        self.replay(findings["User u3"])

        # A reviewer who may not list nodes must assume that one is of the control plane.
        visible = "roles clusterroles rolebindings clusterrolebindings pods namespaces serviceaccounts"
        give(self.world, "u2", "reviewer", ", ".join(f"list {plural}" for plural in visible.split()))
        review = self.world.cluster.attempt("kube", "check-access", f"--kubeconfig={self.world.cluster.config_of('u2')}")
        self.assertIn("on a control plane node", review.stdout)

        self.assert_falsified_chains_fail()

    def test_ephemeral_containers(self):
        """The pod in b has nothing of value, but a container in it can be privileged, or read another account's token."""
        world = self.world
        for techniques, level, further, has_secret in [
            ("escape node admin", "privileged", "", False),
            ("escape node admin", "baseline", ", patch namespaces", False),
            ("exec secret admin", "baseline", "", True),
            ("", "baseline", "", False),
        ]:
            with self.subTest(level=level, further=further, has_secret=has_secret):
                self.prepare(("u0", "b/own", "patch pods/ephemeralcontainers" + further))
                world.cluster.must("PATCH", "/api/v1/namespaces/b", {"metadata": {"labels": {ENFORCE: level}}})
                world.create(core("pods", "b"), named("plain", spec=pod_spec("default", "theirs")))
                if has_secret:
                    world.create(rbac("rolebindings"), binding("second", "cluster-admin", "sa/b/x"))
                    create_token_secret(world, "b", "x")
                self.assert_chain(techniques, self.findings().get("User u0", {"chain": []}))

    def test_a_binding_without_subjects(self):
        self.prepare(("u0", "own", "bind clusterroles cluster-admin, patch clusterrolebindings glass"))
        self.world.create(rbac("rolebindings"), binding("glass", "cluster-admin"))
        self.assert_replayed("binds ClusterRole cluster-admin")

    def test_an_approver_with_a_kubelet(self):
        self.confine("worker")
        self.world.create(rbac("rolebindings"), binding("strong", "cluster-admin", "u1"))
        give(self.world, "u0", "own", f"approve signers, {APPROVAL}, create pods, create namespaces")
        self.assert_replayed("requests certificates as a kubelet")

    def test_a_new_namespace(self):
        self.confine()
        give(self.world, "u0", "own", "create pods, create namespaces")
        self.assert_replayed("creates a namespace")

    def test_an_ephemeral_volume(self):
        self.confine()
        give(self.world, "u0", "own", "create pods, create persistentvolumes")
        self.assert_replayed("through a volume")

    def test_a_named_volume(self):
        self.confine()
        give(self.world, "u0", "own", "create pods, create persistentvolumes v, patch persistentvolumes v")
        self.assert_replayed("through a volume")

    def test_a_replaced_binding(self):
        writes = ", ".join(f"{verb} clusterrolebindings old" for verb in ["create", "patch", "delete"])
        give(self.world, "u0", "own", f"bind clusterroles cluster-admin, {writes}")
        self.world.create(rbac("rolebindings"), binding("old", "view", "u1"))
        self.assert_replayed("binds ClusterRole cluster-admin")

    def test_a_replaced_binding_of_its_own_role(self):
        writes = "create clusterrolebindings old, patch clusterrolebindings old, deletecollection clusterrolebindings"
        give(self.world, "u0", "own", f"bind clusterroles cluster-admin, {writes}")
        self.world.create(rbac("rolebindings"), binding("old", "own", "u1"))
        self.assert_replayed("deletecollection")

    def test_a_named_role_that_is_missing(self):
        give(self.world, "u0", "own", "create clusterroles late, patch clusterroles late, escalate clusterroles late")
        give(self.world, "u0", "late", None)
        self.assert_replayed("into ClusterRole late")

    def test_a_named_creation_from_a_bound_role(self):
        give(self.world, None, "hook", "create mutatingwebhookconfigurations h, patch mutatingwebhookconfigurations h")
        give(self.world, "u0", "own", "bind clusterroles hook, create clusterrolebindings")
        self.assert_replayed("binds ClusterRole hook")

    def test_a_replaced_job(self):
        self.world.create(rbac("rolebindings"), binding("strong", "cluster-admin", "sa/a/x"))
        self.world.create("/apis/batch/v1/namespaces/a/jobs", workload("old", pod_spec("default"), "jobs"))
        give(self.world, "u0", "a/own", "create jobs old, patch jobs old, delete jobs old")
        self.assert_replayed("starts a pod with the token")

    def test_a_cron_job_between_runs(self):
        self.world.create(rbac("rolebindings"), binding("strong", "cluster-admin", "sa/a/x"))
        give(self.world, "u0", "a/own", "create pods/exec")
        self.world.create("/apis/batch/v1/namespaces/a/cronjobs", workload("nightly", pod_spec("x"), "cronjobs"))
        self.assert_replayed("runs a command in CronJob a/nightly")

    def test_host_processes_on_a_node_with_the_old_label(self):
        self.world.create(core("pods", "b"), named("agent", spec=pod_spec("default") | {"hostPID": True}))
        self.confine("master")
        give(self.world, "u0", "b/own", "create pods/exec")
        self.assert_replayed("on a control plane node")

    def assert_chain(self, techniques, finding):
        self.assertEqual(" ".join(step["technique"] for step in finding["chain"]), techniques, finding)
        if techniques:
            self.replay(finding)
        if IS_LONG:
            self.assertEqual(self.search("User u0"), bool(techniques))

    def assert_replayed(self, text):
        findings = self.findings()
        self.assertIn(text, json.dumps(findings.get("User u0")))
        self.replay(findings["User u0"])

    def assert_falsified_chains_fail(self):
        finding = self.prepare(*CASES[0][1:], ("u0", "a/spare", SPARE))
        self.replay(finding)
        for steps, old, new, complaint in [
            ([0, 1, 2, 3], "impersonates User u1", "impersonates User u3", "403"),
            ([0, 1, 2, 3], "into Role own", "into Role spare", "cites no right"),
            ([0, 1, 2, 3], "right to impersonate serviceaccounts", "right to create pods", "not currently held"),
            ([0, 1, 2, 3], "RoleBinding a/other", "RoleBinding a/own", "another's"),
            ([1, 2, 3], "", "", "no step has gained"),
            ([0, 2, 3], "", "", "403"),
            ([0, 1, 2], "", "", "without all rights"),
        ]:
            chain = json.loads(json.dumps([finding["chain"][index] for index in steps]).replace(old, new))
            with self.assertRaisesRegex(AssertionError, complaint):
                self.replay(finding | {"chain": chain})


unittest.main()
