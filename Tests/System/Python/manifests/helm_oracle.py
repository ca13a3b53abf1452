"""A chart as a Helm release and as an apply set: both must write their hooks in the same order, and leave the same objects.

Each chart has a `scenario.json`: the `values` of all its releases, and one more for each of two `upgrades`.
"""

import base64
import json
import os
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

from harness import PEERS, PROGRAMS, Case, Member, must_run, named, run, until
from support import collection, control
from tasks import Tasks

HELM = PEERS / "kubernetes/bin/helm"
KUBECTL = PEERS / "bin/kubectl"
NAME = "shop"
OWN_CHART = Path(__file__).parents[2] / "Charts/ledger"
# What each tool records on an object, and what differs between two stores.
BOOKKEEPING = {
    "meta.helm.sh/release-name", "meta.helm.sh/release-namespace", "app.kubernetes.io/managed-by", "applyset.kubernetes.io/part-of",
    "kubectl.kubernetes.io/last-applied-configuration", "uid", "resourceVersion", "generation", "creationTimestamp", "managedFields",
    "controller-uid", "batch.kubernetes.io/controller-uid", "clusterIP", "clusterIPs", "nodePort", "status",
    "kubernetes.io/service-account.uid"}
RUNTIME_STATE = {"events", "leases", "ipaddresses"}
UNWATCHED = ("/registry/events/", "/registry/leases/", "/registry/masterleases/", "/registry/ranges/", "/registry/ipaddresses/",
             f"/registry/secrets/{NAME}/sh.helm.release.")
TOKEN = "kubernetes.io/service-account-token"
PARENT = f"/registry/secrets/{NAME}/{NAME}"


def comparable(value):
    if isinstance(value, dict):
        # Each store signs its own tokens, and has its own CA.
        if value.get("type") == TOKEN:
            value = value | {"data": sorted(value.get("data", {}))}
        members = {name: comparable(member) for name, member in value.items() if name not in BOOKKEEPING}
        return {name: member for name, member in members.items() if member not in ({}, [], None)}
    if isinstance(value, list):
        return [comparable(item) for item in value]
    # Admission gives the token volume of each Pod a random name.
    return "token" if isinstance(value, str) and value.startswith("kube-api-access-") else value


class Side:
    """A member in which one tool manages the chart."""

    def __init__(self, case, name, chart):
        self.member = Member(case, "--unsafe-no-fsync", name=name).start()
        self.member.create("/api/v1/namespaces", named(NAME))
        self.tasks = Tasks(case, self.member)
        self.chart = chart
        self.etcd = f"--endpoints={self.member.endpoint}"
        self.flags = [f"--namespace={NAME}", f"--kubeconfig={self.member.kubeconfig}"]
        self.environment = {"HOME": str(case.folder / f"{name}-home")}

    def helm(self, *words):
        return run(HELM, *words, *self.flags, environment=self.environment)

    def mark(self):
        """Writes a key that delimits a step, and returns its revision."""
        return json.loads(control("put", "/mark", "x", "-w=json", self.etcd))["header"]["revision"]

    def step(self, verb, arguments, fails):
        """Returns the exit code, the output, and the creations and deletions of objects."""
        self.tasks.succeeds = lambda _task: not fails
        first = self.mark()
        result = getattr(self, verb)(*arguments)
        return result.returncode, result.stdout + result.stderr, self.changes(first + 1, self.mark())

    def changes(self, first, last):
        words = [PROGRAMS / "keelsonctl", "watch", "--prefix", "/", f"--rev={first}", "--prev-kv", "-w=json", self.etcd]
        changes = []
        with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as watch:
            try:
                for event in (event for line in watch.stdout for event in json.loads(line)["Events"]):
                    if event["kv"]["mod_revision"] >= last:
                        return changes
                    self.note(event, changes)
            finally:
                watch.kill()
        raise AssertionError("the watch has ended")

    def note(self, event, changes):
        """Adds the change of a hook. Helm writes the other objects in its own order, so those count as one change."""
        key = base64.b64decode(event["kv"]["key"]).decode()
        if not key.startswith("/registry/") or key.startswith(UNWATCHED) or key == PARENT:
            return
        is_deletion = "value" not in event["kv"]
        value = base64.b64decode(event["prev_kv" if is_deletion else "kv"]["value"])
        # The member fills in a token Secret at a time of its own.
        if key.startswith("/registry/secrets/") and TOKEN.encode() in value and event["kv"].get("version", 0) > 1:
            return
        if b"helm.sh/hook" not in value:
            change = "objects"
        elif is_deletion or event["kv"]["version"] == 1:
            change = f"{'delete' if is_deletion else 'create'} {key}"
        else:
            return
        if changes[-1:] != [change]:
            changes.append(change)

    def objects(self):
        def has_settled():
            crds = self.member.get(collection("CustomResourceDefinition"))["items"]
            served = {each["name"] for each in self.member.get("/apis")["groups"] if "k8s.io" not in each["name"] and "." in each["name"]}
            is_deleting = any("deletionTimestamp" in crd["metadata"] for crd in crds)
            secrets = self.member.get("/api/v1/secrets")["items"]
            has_tokens = all("token" in secret.get("data", {}) for secret in secrets if secret["type"] == TOKEN)
            return has_tokens and not is_deleting and served - {"keelson.dev"} <= {crd["spec"]["group"] for crd in crds}

        until(has_settled, "deleted CRDs to go, and tokens to be issued")
        found = {}
        with closing(self.member.connect()) as connection:
            def get(path):
                return connection.call("GET", path)[1]

            for group in "/api/v1", *(f"/apis/{each['preferredVersion']['groupVersion']}" for each in get("/apis")["groups"]):
                for resource in get(group)["resources"]:
                    if {"list", "create"} <= set(resource["verbs"]) and resource["name"] not in RUNTIME_STATE:
                        for item in get(f"{group}/{resource['name']}")["items"]:
                            found[resource["kind"], item["metadata"].get("namespace"), item["metadata"]["name"]] = comparable(item)
        return {key: item for key, item in found.items()
                if item.get("type") != "helm.sh/release.v1" and key != ("Secret", NAME, NAME) and key[2] != "kube-root-ca.crt"}


class Release(Side):
    def install(self, *values):
        return self.helm("install", NAME, self.chart, *values)

    def upgrade(self, *values):
        return self.helm("upgrade", NAME, self.chart, *values)

    def roll_back(self, *number):
        return self.helm("rollback", NAME, *number)

    def delete(self):
        return self.helm("uninstall", NAME)


class ApplySet(Side):
    def control(self, *words, stdin=""):
        return run(PROGRAMS / "keelsonctl", "kube", *words, *self.flags, "--command-timeout=60s", stdin=stdin)

    def install(self, *values):
        crds = must_run(HELM, "show", "crds", self.chart, environment=self.environment)
        if crds.strip():
            assert run(KUBECTL, self.flags[1], "create", "-f", "-", stdin=crds, environment=self.environment).returncode == 0
        return self.apply(*values)

    def upgrade(self, *values):
        return self.apply("--is-upgrade", *values)

    def apply(self, *flags):
        rendered = self.helm("template", NAME, self.chart, "--dry-run=server", "--take-ownership", "--skip-tests", *flags)
        assert rendered.returncode == 0, rendered.stderr
        return self.control("apply", "-f", "-", f"--applyset={NAME}", "--prune", "--allow-other-namespaces", stdin=rendered.stdout)

    def roll_back(self, *number):
        return self.control("rollback", NAME, "--yes", *(f"--to={each}" for each in number))

    def delete(self):
        return self.control("applyset", "delete", NAME, "--yes")


class Comparison(Case):
    maxDiff = None

    def compare(self, chart):
        scenario = json.loads((chart / "scenario.json").read_text())
        values = [f"--set={value}" for value in scenario["values"]]
        second, third = (values + [f"--set={value}"] for value in scenario["upgrades"])
        steps = [("install", values, False), ("upgrade", second, False), ("upgrade", third, True), ("roll_back", [], False),
                 ("roll_back", ["1"], False), ("delete", [], False)]

        sides = [Release(self, "helm", chart), ApplySet(self, "set", chart)]
        with ThreadPoolExecutor() as pool:
            # The two stores have their own certificates and addresses.
            own = set().union(*pool.map(Side.objects, sides))
            for verb, arguments, fails in steps:
                (helm_code, helm_output, helm_changes), (code, output, changes) = pool.map(
                    lambda side, step=(verb, arguments, fails): side.step(*step), sides)
                expected, found = (
                    {key: item for key, item in objects.items() if key not in own} for objects in pool.map(Side.objects, sides))
                print(f"{chart.name}: {verb}, exit code {code}, {len(found)} objects, {len(changes)} changes")

                with self.subTest(f"{verb} {arguments}"):
                    self.assertEqual((helm_code, code), (int(fails), int(fails)), helm_output + output)
                    self.assertEqual(changes, helm_changes, output)
                    self.assertEqual(sorted(found, key=str), sorted(expected, key=str), output)
                    for key, item in expected.items():
                        self.assertEqual(found[key], item, key)


class OwnChart(Comparison):
    def test_ledger(self):
        self.compare(OWN_CHART)


@unittest.skipUnless("CHART" in os.environ, "CHART names no public chart")
class PublicChart(Comparison):
    def test_chart(self):
        self.compare(Path(os.environ["CHART"]))


if __name__ == "__main__":
    unittest.main()
