"""Random releases with hooks, outcomes and a changing CRD, among drift and another team's object, against a model."""

import os
import random
import unittest
from collections import Counter
from dataclasses import dataclass, replace

from harness import MAPS, Case, Member
from support import APPLY, collection, config_map, control, hook, manifest, must_apply, orders_with, text

SET = "applySet=shop&prune=true"
HOOKS = {"install": "pre-install", "upgrade": "post-upgrade", "both": "post-install,pre-upgrade", "never": "pre-delete"}
THEIRS = collection("Order", "default") + "/theirs"
CRD = collection("CustomResourceDefinition") + "/orders.example.test"


@dataclass(frozen=True)
class Release:
    value: str
    hook_value: str
    # Whether the CRD has the field that the other team uses.
    has_note: bool
    is_broken: bool

    def objects(self):
        fields = {"status": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        status = {"conditions": [{"type": "Stalled", "status": str(self.is_broken)}]}
        return [orders_with(fields | ({"note": {"type": "string"}} if self.has_note else {})), manifest("Order", "own", status=status),
                config_map("settings", k=self.value),
                *(hook(config_map(name, k=self.hook_value) | {"immutable": True}, events) for name, events in HOOKS.items())]


@dataclass
class Version:
    release: Release
    restores: int = 0
    outcome: str = "unknown"


class Model(Case):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(os.environ["SEED"])
        self.member = Member(self, "--unsafe-no-fsync").start()
        self.versions = []
        self.stored_numbers = []
        # The value of each hook that exists, and the version that has created it.
        self.hooks = {}
        self.uids = {}
        self.has_theirs = False
        self.counts = Counter()

    def expect_rollback(self, number):
        current, wanted = self.versions[-1], self.versions[number - 1].release
        if self.has_theirs and current.release.has_note and not wanted.has_note:
            wanted = replace(wanted, has_note=True)
            self.counts["CRD left"] += 1
        if wanted != current.release or (current.outcome == "failed" and number != len(self.versions)):
            self.add(Version(wanted, number))

    def apply(self, release, waits):
        is_new = not self.versions or release != self.versions[-1].release
        strips = self.has_theirs and self.versions[-1].release.has_note and not release.has_note
        if is_new:
            self.add(Version(release))
            for name in "both", "upgrade" if len(self.versions) > 1 else "install":
                self.hooks[name] = (release.hook_value, len(self.versions))

        if waits and is_new:
            output = control("apply", "-f", "-", "--applyset=shop", "--prune", "--wait", "--rollback-on-failure",
                             f"--kubeconfig={self.member.kubeconfig}", stdin=text(release.objects()), code=int(release.is_broken))
            self.versions[-1].outcome = "failed" if release.is_broken else "ready"
            self.counts[self.versions[-1].outcome] += 1
            good = self.good_numbers()
            if release.is_broken and good:
                assert f"rolled back to version {good[-1]}\n" in output, output
                self.expect_rollback(good[-1])
        else:
            output = str(must_apply(self.member, release.objects(), SET))
        assert ("theirs in default loses note" in output) == strips, output

    def add(self, version):
        if len(self.stored_numbers) == 10:
            self.stored_numbers.remove(min(set(self.stored_numbers) - set(self.good_numbers()[-1:])))
        self.versions.append(version)
        self.stored_numbers.append(len(self.versions))

    def good_numbers(self):
        return [number for number in self.stored_numbers if not self.has_failed(number)]

    def has_failed(self, number):
        version = self.versions[number - 1]
        return version.outcome == "failed" or (bool(version.restores) and self.has_failed(version.restores))

    def disturb(self):
        name = self.rng.choice(["settings", "both", "upgrade", "theirs", "theirs"])
        if name != "theirs":
            self.member.call("DELETE", f"{MAPS}/{name}")
            self.hooks.pop(name, None)
        elif self.has_theirs:
            self.member.must("DELETE", THEIRS)
            self.has_theirs = False
        elif self.versions[-1].release.has_note:
            must_apply(self.member, [manifest("Order", "theirs", note="n")])
            self.has_theirs = True

    def check(self):
        live = {item["metadata"]["name"]: item for item in self.member.get(MAPS)["items"]}
        release = self.versions[-1].release
        assert live["settings"]["data"]["k"] == release.value
        assert ("'note'" in str(self.member.get(CRD)["spec"])) == release.has_note
        assert live.keys() & HOOKS.keys() == self.hooks.keys()
        for name, (value, number) in self.hooks.items():
            assert live[name]["data"]["k"] == value
            assert self.uids.setdefault((name, number), live[name]["metadata"]["uid"]) == live[name]["metadata"]["uid"]
        assert len(set(self.uids.values())) == len(self.uids)
        recorded = {version["version"]: version["outcome"] for version in self.member.get(f"{APPLY}?applySet=shop")["versions"]}
        assert recorded == {number: self.versions[number - 1].outcome for number in self.stored_numbers}

    def test_random_history(self):
        rng = self.rng
        for _ in range(3 * int(os.environ["ROUNDS"])):
            action = rng.choice(["release", "release", "repeat", "rollback"]) if self.versions else "release"
            if action == "rollback":
                number = rng.choice(self.stored_numbers)
                must_apply(self.member, [], f"{SET}&rollbackTo={number}")
                self.expect_rollback(number)
            elif action == "repeat":
                self.apply(self.versions[-1].release, waits=False)
            else:
                self.apply(Release(rng.choice("ab"), rng.choice("ab"), rng.random() < 0.6, rng.random() < 0.5), rng.random() < 0.5)
            self.counts[action] += 1
            self.check()
            self.disturb()
        print(dict(self.counts))


if __name__ == "__main__":
    unittest.main()
