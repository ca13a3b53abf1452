"""Prunes and replacements beside a real kube-controller-manager."""

import itertools
import os
import random
import re
import tempfile
import unittest
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path

from harness import PEERS, Case, Member, Pair, until
from support import annotated, apply, collection, config_map, control, manifest, must_apply, text, workload

CONTROLLERS = [
    "endpoints-controller", "garbage-collector-controller", "persistentvolume-binder-controller",
    "persistentvolume-protection-controller", "persistentvolumeclaim-protection-controller", "serviceaccount-token-controller",
    "statefulset-controller"]
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager"
KEEP = {"keelson.dev/keep": "true"}
VARIANTS = ["Delete", "Retain", "token", "selector", "no-selector"]


def name_of(item):
    return item["metadata"]["name"]


def collection_of(item):
    return collection(item["kind"], None if item["kind"] == "PersistentVolume" else "default")


def path_of(item):
    return f"{collection_of(item)}/{name_of(item)}"


def title_of(item):
    return f"{item['kind'].lower()}/{name_of(item)}"


def titles_in(message):
    return set(re.findall(r"\b[a-z]+/[a-z0-9-]+", message))


def claim_spec(size):
    return {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}


def wait(condition, what):
    return until(condition, what, interval=0.2)


class Role(Enum):
    """What an object is to the apply set."""

    OUTSIDER = "it is no member"
    STAYS = "it is a member that stays in the input"
    LEAVES = "it is a member that leaves the input"


@dataclass
class Family:
    """An object with one that depends on it, and perhaps a ConfigMap that owns the first."""

    name: str
    variant: str
    parent: dict
    dependent: dict
    owner: dict | None = None
    roles: dict = field(default_factory=dict)
    deletes_set: bool = False

    @property
    def objects(self):
        return [item for item in (self.owner, self.parent, self.dependent) if item]

    def having(self, *roles):
        return [item for item in self.objects if self.roles.get(title_of(item)) in roles]

    def is_kept(self, item):
        return KEEP.items() <= item["metadata"].get("annotations", {}).items()


class Controllers(Case):
    def setUp(self):
        super().setUp()
        # The controller manager erases a hostPath volume only below /tmp.
        disks = tempfile.TemporaryDirectory(dir="/tmp")
        self.addCleanup(disks.cleanup)
        self.disks = Path(disks.name)

        self.member = Member(self, "--unsafe-no-fsync", "--volume-grace-period=0").start()
        self.api = f"--kubeconfig={self.member.kubeconfig}"
        manager = self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", self.api, "--secure-port=0", f"--controllers={','.join(CONTROLLERS)}",
            f"--service-account-private-key-file={Pair(self.folder / 'signer').key}", "--pvclaimbinder-sync-period=1s",
            "--kube-api-qps=500", "--kube-api-burst=500", "--leader-elect-lease-duration=90s", "--leader-elect-renew-deadline=60s")
        manager.wait_until(lambda: self.member.status(LEASE) == 200, interval=0.2)
        self.numbers = itertools.count()
        self.settle()

    def family(self, variant, has_owner=False):
        name = f"{variant.lower()}-{next(self.numbers)}"
        if variant == "token":
            parent = manifest("ServiceAccount", name)
            secret = manifest("Secret", name, type="kubernetes.io/service-account-token")
            dependent = annotated(secret, {"kubernetes.io/service-account.name": name})
        elif variant == "selector":
            parent = manifest("Service", name, spec={"ports": [{"port": 80}], "selector": {"app": name}})
            dependent = manifest("Endpoints", name)
        elif variant == "no-selector":
            parent = manifest("Service", name, spec={"ports": [{"port": 80}]})
            dependent = manifest("Endpoints", name, subsets=[{"addresses": [{"ip": "192.0.2.1"}], "ports": [{"port": 80}]}])
        else:
            (self.disks / name).mkdir()
            (self.disks / name / "table").write_text("rows")
            # With a class of its own, the volume is bound to no other claim.
            parent = manifest("PersistentVolumeClaim", name, spec=claim_spec("1Gi") | {"storageClassName": name, "volumeName": name})
            dependent = manifest("PersistentVolume", name, spec={
                "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": str(self.disks / name)},
                "persistentVolumeReclaimPolicy": variant, "storageClassName": name})
        return Family(name, variant, parent, dependent, owner=config_map(name) if has_owner else None)

    def has_data(self, family):
        return (self.disks / family.name / "table").exists()

    def is_connected(self, family):
        """Whether the controllers have bound the volume, filled the token or created the Endpoints."""
        status, dependent = self.member.call("GET", path_of(family.dependent))
        if status != 200:
            return False
        if dependent["kind"] == "PersistentVolume":
            return all(item["status"]["phase"] == "Bound" for item in (dependent, self.member.get(path_of(family.parent))))
        return family.variant != "token" or "token" in dependent.get("data", {})

    def connect(self, families):
        for family in families:
            wait(lambda family=family: self.is_connected(family), f"the controllers to connect {family.name}")
            if family.owner:
                uid = self.member.get(path_of(family.owner))["metadata"]["uid"]
                reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": family.name, "uid": uid}
                self.member.must("PATCH", path_of(family.parent), {"metadata": {"ownerReferences": [reference]}})

    def gone(self, family):
        """Returns the titles of the objects that are deleted or terminating."""
        titles = set()
        for item in family.objects:
            status, stored = self.member.call("GET", path_of(item))
            assert status in (200, 404), stored
            if status == 404 or "deletionTimestamp" in stored["metadata"]:
                titles.add(title_of(item))
        return titles

    def settle(self):
        """Lets each controller work through new objects, which enter its queue after all earlier changes."""
        probes = [self.family(variant, has_owner=True) for variant in ("Delete", "token", "selector")]
        for probe in probes:
            for item in probe.objects[:2] if probe.variant == "selector" else probe.objects:
                self.member.create(collection_of(item), item)
        self.connect(probes)

        for probe in probes:
            self.member.must("DELETE", path_of(probe.owner))
        for probe in probes:
            wait(lambda probe=probe: self.member.status(path_of(probe.dependent)) == 404, f"the deletion of {probe.name}")

    def draw(self, rng, variant, role, is_kept):
        family = self.family(variant, has_owner=rng.random() < 0.4)
        family.deletes_set = rng.random() < 0.3
        if family.owner:
            family.roles[title_of(family.owner)] = rng.choice([Role.LEAVES, Role.LEAVES, Role.STAYS])
            family.roles[title_of(family.parent)] = rng.choice(list(Role))
        else:
            family.roles[title_of(family.parent)] = rng.choice([Role.LEAVES] * 4 + [Role.STAYS])

        # The endpoints controller creates the Endpoints of a Service with a selector.
        if variant != "selector":
            family.roles[title_of(family.dependent)] = role
            if is_kept:
                family.dependent["metadata"].setdefault("annotations", {}).update(KEEP)
        if family.deletes_set:
            family.roles = {title: Role.LEAVES if role is Role.STAYS else role for title, role in family.roles.items()}
        return family

    def install(self, family):
        # The token controller deletes a Secret whose ServiceAccount does not exist yet.
        if family.parent in family.having(Role.OUTSIDER):
            must_apply(self.member, [family.parent])
        must_apply(self.member, [config_map(f"{family.name}-base"), *family.having(Role.STAYS, Role.LEAVES)], f"applySet=set-{family.name}")
        if family.dependent in family.having(Role.OUTSIDER):
            must_apply(self.member, [family.dependent])

    def prune(self, family, query=""):
        query += "&allow=delete-volumes,prune-most"
        if family.deletes_set:
            return apply(self.member, [], f"applySet=set-{family.name}&delete=true{query}")
        staying = [config_map(f"{family.name}-base"), *family.having(Role.STAYS)]
        return apply(self.member, staying, f"applySet=set-{family.name}&prune=true{query}")

    def predict_and_prune(self, family):
        """Returns what the dry run says will go, and whether it has refused. A refused prune is then made by hand."""
        status, preview = self.prune(family, "&dryRun=All")
        assert self.prune(family)[0] == status, family

        if status != 200:
            assert not self.gone(family), (family, preview)
            refusals = [re.search(r"would then delete (\S+)", error["message"]) for error in preview["errors"]]
            assert refusals and all(refusals), (family, preview)
            for item in reversed(family.having(Role.LEAVES)):
                if not family.is_kept(item):
                    self.member.must("DELETE", path_of(item))
            return set().union(*(titles_in(refusal[1]) for refusal in refusals)), True

        predicted = {item["name"] for item in preview["objects"] if item["action"] == "pruned"} - {f"configmap/{family.name}-base"}
        for warning in preview["warnings"]:
            if warning["message"].startswith(("these will be deleted with it:", "its deletion erases")):
                predicted |= titles_in(warning["message"])
            elif "be deleted together with" in warning["message"]:
                predicted |= titles_in(warning["file"])
        # A preview does not name what a controller has made for its own use.
        if family.variant == "selector" and title_of(family.parent) in predicted:
            predicted.add(title_of(family.dependent))
        return predicted, False

    def test_a_dry_run_names_what_the_controllers_delete(self):
        rng = random.Random(os.environ["SEED"])
        cases = list(itertools.product(VARIANTS, Role, [False, True])) * max(1, int(os.environ["ROUNDS"]) // 6)
        families = [self.draw(rng, *case) for case in cases]
        for family in families:
            self.install(family)
        self.connect(families)

        predictions = [self.predict_and_prune(family) for family in families]
        for family, (predicted, _) in zip(families, predictions, strict=True):
            wait(lambda family=family, predicted=predicted: predicted <= self.gone(family), f"the deletion of {predicted} in {family}")
        self.settle()

        for family, (predicted, is_refused) in zip(families, predictions, strict=True):
            gone = self.gone(family)
            if is_refused:
                # A token or an Endpoints object that is not kept causes only a warning.
                protected = [
                    item for item in family.objects
                    if family.is_kept(item) or item in family.having(Role.STAYS) and item["kind"] not in ("Secret", "Endpoints")]
                gone &= set(map(title_of, protected))
            self.assertEqual(gone, predicted, family)
            if family.variant in ("Delete", "Retain") and title_of(family.dependent) not in self.gone(family):
                assert self.has_data(family), family

    def test_a_prune_does_not_erase_a_kept_volume(self):
        family = self.family("Delete")
        volume, claim = annotated(family.dependent, KEEP), family.parent
        prune = ["apply", "-f", "-", "--applyset=shop", "--prune", self.api]
        control(*prune, stdin=text([volume, claim]))
        self.connect([family])

        refusal = control(*prune, stdin=text([volume]), code=1)
        self.assertIn(f"would then delete {title_of(volume)}", refusal)
        self.assertIn("reclaim policy to Retain", refusal)
        # The apply would undo a policy that only the stored volume has.
        retain = {"persistentVolumeReclaimPolicy": "Retain"}
        self.member.must("PATCH", path_of(volume) + "?fieldManager=kubectl-patch", {"spec": retain})
        self.assertIn(f"would then delete {title_of(volume)}", control(*prune, stdin=text([volume]), code=1))
        self.assertEqual(self.gone(family), set())

        retained = volume | {"spec": volume["spec"] | retain}
        control(*prune, stdin=text([retained, claim]))
        control(*prune, stdin=text([retained]))
        wait(lambda: self.member.get(path_of(volume))["status"]["phase"] == "Released", "the volume's release")
        self.settle()
        self.assertEqual(self.gone(family), {title_of(claim)})
        assert self.has_data(family)

    def test_a_rollback_gives_a_claim_its_retained_volume(self):
        family = self.family("Retain")
        claim = family.parent
        del claim["spec"]["volumeName"]
        self.member.create(collection_of(family.dependent), family.dependent)
        prune = ["apply", "-f", "-", "--applyset=shop", "--prune", self.api]
        control(*prune, stdin=text([config_map("base"), claim]))
        self.connect([family])
        control(*prune, stdin=text([config_map("base")]))
        wait(lambda: self.member.get(path_of(family.dependent))["status"]["phase"] == "Released", "the volume's release")

        empty = family.dependent | {"metadata": {"name": "empty"}}
        self.member.create(collection_of(empty), empty)
        control("kube", "rollback", "shop", "--yes", "--wait", self.api)
        self.connect([family])
        self.assertEqual(self.member.get(path_of(claim))["spec"]["volumeName"], family.name)

    def database(self, name, policy, size, app):
        item = workload("StatefulSet", name, app, {"image": "db:1"})
        item["spec"] |= {
            "replicas": 2, "podManagementPolicy": "Parallel",
            "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": claim_spec(size)}]}
        if policy:
            item["spec"]["persistentVolumeClaimRetentionPolicy"] = {"whenDeleted": policy}
        return annotated(item, {"keelson.dev/replace": "true"})

    def metadata_of(self, kind, name):
        """Returns the metadata of a StatefulSet's pods or claims, without those that are terminating."""
        items = [item["metadata"] for item in self.member.get(collection(kind, "default"))["items"]]
        return [item for item in items if re.fullmatch(rf"(data-)?{name}-\d", item["name"]) and "deletionTimestamp" not in item]

    def uids(self, kind, name):
        return {item["uid"] for item in self.metadata_of(kind, name)}

    def is_running(self, name, policy):
        """Whether a StatefulSet has counted its pods, and owns them and the claims that its policy deletes."""
        stored = self.member.get(f"{collection('StatefulSet', 'default')}/{name}")
        dependents = self.metadata_of("Pod", name) + (self.metadata_of("PersistentVolumeClaim", name) if policy else [])
        owners = [owner["uid"] for item in dependents for owner in item.get("ownerReferences", [])]
        return stored["status"]["replicas"] == 2 and owners == [stored["metadata"]["uid"]] * (4 if policy else 2)

    def test_a_replaced_stateful_set_keeps_its_pods_and_claims(self):
        targets = [self.api, f"--endpoints={self.member.endpoint}"]
        cases = {f"db{number}": case for number, case in enumerate(
            itertools.product(["Delete", None], targets, [[], ["--partial"]], [False, True]))}
        for name, (policy, target, flags, _) in cases.items():
            control("apply", "-f", "-", target, *flags, stdin=text([self.database(name, policy, "1Gi", app=name)]))
        for name, (policy, *_) in cases.items():
            wait(lambda name=name, policy=policy: self.is_running(name, policy), f"the pods and claims of {name}")
        pods = {name: self.uids("Pod", name) for name in cases}
        claims = {name: self.uids("PersistentVolumeClaim", name) for name in cases}

        for name, (policy, target, flags, changes_selector) in cases.items():
            larger = self.database(name, policy, "2Gi", app=f"new-{name}" if changes_selector else name)
            self.assertIn(f"statefulset.apps/{name} replaced", control("apply", "-f", "-", target, *flags, stdin=text([larger])))
        for name, (policy, *_) in cases.items():
            wait(lambda name=name, policy=policy: self.is_running(name, policy), f"the successor of {name}: {cases[name]}")
        self.settle()

        for name, (*_, changes_selector) in cases.items():
            self.assertEqual(len(claims[name]), 2)
            self.assertEqual(self.uids("PersistentVolumeClaim", name), claims[name], cases[name])
            self.assertEqual(self.uids("Pod", name) & pods[name], set() if changes_selector else pods[name], cases[name])


if __name__ == "__main__":
    unittest.main()
