"""Random releases with hooks, outcomes and a changing CRD, among drift and another team's object, against a model."""

import os
import random
import unittest
from collections import Counter
from dataclasses import dataclass, replace

from harness import MAPS, Case, Member
from support import APPLY, apply, collection, config_map, control, hook, job, manifest, must_apply, orders_with, text
from tasks import Tasks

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

    def strips(self, release):
        return self.has_theirs and self.versions[-1].release.has_note and not release.has_note

    def roll_back(self, number):
        query = f"{SET}&rollbackTo={number}"
        if self.strips(self.versions[number - 1].release):
            status, response = apply(self.member, [], query)
            assert status == 409 and "going back drops note" in response["message"], response
            query += "&leaveCRDs=true"
        must_apply(self.member, [], query)
        self.expect_rollback(number)

    def expect_rollback(self, number):
        current, wanted = self.versions[-1], self.versions[number - 1].release
        if self.strips(wanted):
            wanted = replace(wanted, has_note=True)
            self.counts["CRD left"] += 1
        if number != len(self.versions) and (wanted != current.release or current.outcome == "failed"):
            self.add(Version(wanted, number))

    def apply(self, release, waits):
        is_new = not self.versions or release != self.versions[-1].release or self.has_failed(len(self.versions))
        strips = self.strips(release)
        waits = waits and is_new
        is_broken = waits and release.is_broken
        if is_new:
            self.add(Version(release))
            pre, post = ("both", "upgrade") if len(self.versions) > 1 else ("install", "both")
            # The hooks after the objects run only once those are ready.
            for name in [pre] if is_broken else [pre, post]:
                self.hooks[name] = (release.hook_value, len(self.versions))

        flags = (["--wait", "--rollback-on-failure"] if waits else []) + (["--drop-fields"] if strips else [])
        output = control("apply", "-f", "-", "--applyset=shop", "--prune", *flags,
                         f"--kubeconfig={self.member.kubeconfig}", stdin=text(release.objects()), code=int(is_broken))
        if waits:
            self.versions[-1].outcome = "failed" if is_broken else "ready"
            self.counts[self.versions[-1].outcome] += 1
            good = self.good_numbers()
            if is_broken and good:
                assert f"rolled back to version {good[-1]}\n" in output, output
                self.expect_rollback(good[-1])
        assert ("the change drops note of order.example.test/theirs" in output) == strips, output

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
        self.apply(Release("a", "a", has_note=True, is_broken=False), waits=False)
        for _ in range(3 * int(os.environ["ROUNDS"])):
            action = rng.choice(["release", "release", "repeat", "rollback"])
            if action == "rollback":
                self.roll_back(rng.choice(self.stored_numbers))
            elif action == "repeat":
                self.apply(self.versions[-1].release, waits=False)
            else:
                self.apply(Release(rng.choice("ab"), rng.choice("ab"), rng.random() < 0.6, rng.random() < 0.5), rng.random() < 0.5)
            self.counts[action] += 1
            self.check()
            self.disturb()
        print(dict(self.counts))


class Verdicts(Case):
    """Whatever came before, an apply succeeds exactly if its input is good. No model of versions or hooks is involved."""

    # The settings, and the image of the hook after them. Its Job fails if either is bad.
    INPUTS = (("good", "a", "i"), ("other", "b", "i"), ("settings", "bad", "i"), ("image", "a", "bad"), ("hookless", "a", None))

    def setUp(self):
        super().setUp()
        self.member = Member(self, "--unsafe-no-fsync").start()
        Tasks(self, self.member, self.succeeds)

    def succeeds(self, task):
        settings = self.member.get(f"{MAPS}/{task['metadata']['name']}")
        return "bad" not in (settings["data"]["k"], task["spec"]["template"]["spec"]["containers"][0]["image"])

    def versions(self):
        return self.member.get(f"{APPLY}?applySet={self.name}")["versions"]

    def step(self, verb, subject, *options):
        query = f"applySet={self.name}"
        if verb == "delete":
            self.member.call("DELETE", f"{self.job}?propagationPolicy=Background" if subject == "job" else f"{MAPS}/{self.name}-extra")
        elif verb == "rollback":
            versions = self.versions()
            number = versions[(int(subject) - 1) % len(versions)]["version"]
            must_apply(self.member, [], f"{query}&rollbackTo={number}" + (f"&skip=configmap/{self.name}" if options else ""))
        elif subject == "extra":
            must_apply(self.member, [config_map(f"{self.name}-extra")], query)
        else:
            value, image = next(rest for name, *rest in self.INPUTS if name == subject)
            objects = [config_map(self.name, k=value)] + ([hook(job(self.name, image), "post-install,post-upgrade")] if image else [])
            flags = [f"--applyset={self.name}", f"--kubeconfig={self.member.kubeconfig}", *options]
            flags += (["--wait"] if verb == "wait" else []) + (["--prune-most"] if "--prune" in options else [])
            control("apply", "-f", "-", *flags, stdin=text(objects), code=int("bad" in (value, image)))

    def play(self, histories):
        for number, history in enumerate(histories):
            self.name = f"set{number}"
            self.job = f"{collection('Job', 'default')}/{self.name}"
            with self.subTest(history):
                for step in history.split(", "):
                    self.step(*step.split())

    def test_known_histories(self):
        self.play([
            "apply good, apply image, rollback 1, rollback 2, wait image",
            "apply settings, apply good, rollback 1, wait settings",
            "wait good, apply settings, apply extra, rollback 1 skip, wait settings",
            "wait image, apply extra, wait image",
            "apply image, apply other, rollback 1, wait extra, apply image",
            "apply extra, wait image, delete extra, delete job, wait image",
            "apply extra, apply image, delete extra, wait hookless, wait image",
            "wait image, delete job, wait hookless --prune, wait image",
            "apply image, delete job, wait hookless --prune, wait image",
        ])

    def test_random_histories(self):
        rng = random.Random(os.environ["SEED"])

        def history():
            inputs = [f" {rng.choice(self.INPUTS)[0]} {rng.choice(['', '--prune'])}" for _ in range(3)]
            steps = [verb + words for words in inputs for verb in ("apply", "wait")]
            others = [f"wait{words} --rollback-on-failure" for words in inputs] + [f"rollback {number}" for number in range(1, 5)]
            others += ["rollback 1 skip", "delete job", "delete extra", "apply extra"]
            return ", ".join([rng.choice(steps), *rng.choices(steps + others, k=6), "wait" + rng.choice(inputs)])

        self.play(history() for _ in range(int(os.environ["ROUNDS"]) // 10))


if __name__ == "__main__":
    unittest.main()
