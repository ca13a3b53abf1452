"""Random applies and rollbacks with all rules, adopted objects, a webhook, a quota and unrelated writers, against a model."""

import os
import random
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace

from every_feature import Webhook
from harness import MAPS, Case, Member, pod, until
from support import apply, binding, collection, config_map, guard, manifest, must_apply, quota

# Each name is that of a ConfigMap, and starts with its rule. The user `ann` may not delete the webhook.
NAMES = [f"{rule}-{number}" for rule in ("plain", "keep", "replace", "once", "ignore", "judged") for number in range(2)]
HOOK = "hook"
ANNOTATIONS = {"keep": {"keelson.dev/keep": "true"}, "replace": {"keelson.dev/replace": "true"},
               "once": {"keelson.dev/create-once": "true"}, "ignore": {"keelson.dev/ignore-fields": "data.k"}}
LIMIT = 8
SET = "applySet=shop"


def rule(name):
    return name.split("-")[0]


@dataclass(frozen=True)
class Stored:
    value: str
    # Changes whenever the object is created.
    identity: float
    is_adopted: bool = False


class DeniedError(Exception):
    pass


class Rules(Case):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(os.environ["SEED"])
        self.member = Member(self).start()
        self.webhook = Webhook(self.folder, lambda _path, _request: {"allowed": False})
        self.addCleanup(self.webhook.server_close)
        self.stored, self.versions, self.uids, self.counts = {}, [{}], {}, Counter()
        self.numbered = {}

    def manifest(self, name, value):
        if name == HOOK:
            return guard(HOOK, self.webhook, "judged")
        item = config_map(name, k=value) | {"immutable": rule(name) == "replace"}
        item["metadata"]["annotations"] = ANNOTATIONS.get(rule(name), {})
        return item

    def after_two_applies(self, wanted, user):
        """Returns the objects after one apply that only prunes, and another that only writes. Each step is judged alone."""
        stored, members = dict(self.stored), self.versions[-1]
        for name in members.keys() & stored.keys() - wanted.keys():
            if name == HOOK and user:
                raise DeniedError("rights")
            if rule(name) != "keep" and not stored[name].is_adopted:
                del stored[name]
        is_judging, count = HOOK in stored, len(self.stored.keys() - {HOOK})

        for name, value in wanted.items():
            old = stored.get(name)
            if old is None:
                new = None if rule(name) == "once" and name in members else Stored(value, self.rng.random())
            else:
                new = replace(old, is_adopted=old.is_adopted or name not in members)
                if rule(name) == "replace" and value != old.value:
                    new = replace(new, value=value, identity=self.rng.random())
                elif rule(name) not in ("once", "ignore"):
                    new = replace(new, value=value)
            if is_judging and rule(name) == "judged" and (new != old or name not in members):
                raise DeniedError("webhook")
            stored |= {name: new} if new else {}
        # One ConfigMap holds the cluster's CA.
        if len(stored.keys() - {HOOK}) > max(count, LIMIT - 1):
            raise DeniedError("quota")
        return stored

    def act_as_another_user(self):
        """Creates an object that the set may adopt, or deletes one that it has created once. Sometimes it frees the quota."""
        for name in sorted(self.stored.keys() - self.versions[-1].keys()):
            if self.rng.random() < 0.3:
                self.member.must("DELETE", f"{MAPS}/{name}")
                del self.stored[name]
        name = self.rng.choice([name for name in NAMES if rule(name) in ("plain", "ignore", "once")])
        if name in self.stored and rule(name) == "once":
            self.member.must("DELETE", f"{MAPS}/{name}")
            del self.stored[name]
        elif name not in self.stored and name not in self.versions[-1] and self.member.status(MAPS, "POST", config_map(name, k="x")) == 201:
            self.stored[name] = Stored("x", self.rng.random())

    def step(self):
        rng, user = self.rng, self.rng.choice([None, "ann"])
        if len(self.versions) > 2 and rng.random() < 0.3:
            number, wanted = rng.choice(list(self.numbered.items())[-9:])
            objects, query = [], f"{SET}&rollbackTo={number}"
        else:
            names = ["replace-0", *rng.sample(NAMES, rng.randint(2, 6))]
            wanted = {name: rng.choice("ab") for name in names} | ({HOOK: ""} if rng.random() < 0.4 else {})
            objects, query = [self.manifest(name, value) for name, value in wanted.items()], f"{SET}&prune=true"

        # Usage that a deletion has freed is subtracted a moment later.
        until(lambda: self.usage() == len(self.stored.keys() - {HOOK}) + 1, "the quota's usage")
        status, response = apply(self.member, objects, query, user)
        try:
            self.stored = self.after_two_applies(wanted, user)
        except DeniedError as denial:
            assert status != 200, (denial, wanted, response)
            self.counts[f"denied by {denial}"] += 1
        else:
            assert status == 200, (wanted, response)
            self.versions.append(wanted)
            self.numbered[response["version"]] = wanted
            self.counts["adopted"] += any(self.stored[name].is_adopted for name in wanted.keys() & self.stored.keys())
            self.counts.update(item["action"] for item in response["objects"])

        live = {item["metadata"]["name"]: item for item in self.member.get(MAPS)["items"] if item["metadata"]["name"] in NAMES}
        assert {name: item["data"]["k"] for name, item in live.items()} == {
            name: item.value for name, item in self.stored.items() if name != HOOK}
        for name, item in live.items():
            assert self.uids.setdefault(self.stored[name].identity, item["metadata"]["uid"]) == item["metadata"]["uid"]
        assert len(set(self.uids.values())) == len(self.uids)

    def usage(self):
        return int(self.member.get(collection("ResourceQuota", "default") + "/q")["status"].get("used", {}).get("configmaps", -1))

    def interfere(self, is_done):
        while not is_done.wait(0.02):
            self.member.create(collection("Pod", "default"), pod(f"p{self.counts['pods']}"))
            self.counts["pods"] += 1

    def test_random_history(self):
        rights = [{"apiGroups": [""], "resources": ["*"], "verbs": ["*"]},
                  {"apiGroups": ["admissionregistration.k8s.io"], "resources": ["*"], "verbs": ["get", "create", "patch"]}]
        must_apply(self.member, [
            quota(configmaps=str(LIMIT), pods="100000"), manifest("ClusterRole", "ann", rules=rights),
            binding("ann", None, "ann", "ann", "ClusterRole") | {"kind": "ClusterRoleBinding"}])
        is_done = threading.Event()
        with ThreadPoolExecutor() as pool:
            writer = pool.submit(self.interfere, is_done)
            try:
                for _ in range(4 * int(os.environ["ROUNDS"])):
                    self.act_as_another_user()
                    self.step()
            finally:
                is_done.set()
            writer.result()
        print(dict(self.counts))
        assert min(self.counts[action] for action in ("created", "configured", "replaced", "pruned")) > 0, self.counts


if __name__ == "__main__":
    unittest.main()
