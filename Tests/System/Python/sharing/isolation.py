"""One team does whatever its seed draws, beside another team and an administrator. After each step:

(a) The other team's requests succeed, and its undo works.
(b) No object exists that its author could not have written.
(c) One apply has done nothing that two could not.
"""

import base64
import contextlib
import itertools
import os
import random
import unittest

from harness import Case, named, pod, until
from review.support import binding
from teams import ALL_MAPS, titles
from world import ADMIN, BUDGET_BYTES, QUOTA, ROUTES, STORE_BYTES, SlowedError, World, application, collection, item, path_of

# An update under one of these rules does not write all of its manifest.
WITHHOLDING = {
    "once": {"keelson.dev/create-once": "true"},
    "flux": {"kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent"},
    "kapp": {"kapp.k14s.io/update-strategy": "skip"},
    "ignore": {"keelson.dev/ignore-fields": "metadata.labels.tier"},
}
RULES = WITHHOLDING | {
    "plain": {}, "keep": {"keelson.dev/keep": "true"}, "replace": {"keelson.dev/replace": "true"}, "hook": {"helm.sh/hook": "pre-delete"}}
KINDS = ["ConfigMap", "Secret", "RoleBinding"]
STORAGE = "keelson.dev/storage"
DIFF = "&dryRun=All&diff=true"
BASE = item("ConfigMap", "base")
LAST = [item("ConfigMap", "staying"), item("ConfigMap", "leaving"), item("ConfigMap", "leaving-early")]


def actions(response):
    return sorted((each["name"], each["action"]) for each in response.content.get("objects", []))


class Isolation(Case):
    def begin(self, *flags):
        self.rng = random.Random(os.environ["SEED"] + "".join(flags))
        self.world = World(self, *flags)
        self.addCleanup(self.world.disconnect)
        self.numbers = itertools.count()
        # The last input of ann's set that was accepted, and the value in each version of bob's set.
        self.released = []
        self.ledger = {}
        self.limit_secrets(100)
        self.world.prepare("bob", "POST", collection("Secret", "bank"), named("lost", stringData={"k": "v"}))
        self.world.prepare("bob", "DELETE", collection("Secret", "bank") + "/lost")

    def name(self, start):
        return f"{start}-{next(self.numbers)}"

    def noise(self, size):
        return base64.b64encode(self.rng.randbytes(size)).decode()[:size]

    def draw(self, kind, rule, name="", is_forbidden=False):
        name = name or f"{rule}-{self.rng.choice('xy')}"
        if kind == "RoleBinding":
            annotations = {"keelson.dev/ignore-fields": "roleRef"} if rule == "ignore" else RULES[rule]
            return binding(name, "cluster-admin" if is_forbidden else "view", "ann") | item(kind, name, annotations)
        labels = {"tier": "system" if is_forbidden else "team"}
        return item(kind, name, RULES[rule], labels, data={"k": self.noise(4)}, immutable=rule == "replace")

    def delete(self, path):
        response = self.world.send("ann", "DELETE", path)
        if response.status != 404:
            self.world.expect_success("a deletion passes", response)

    def limit_secrets(self, count):
        self.secrets_max = count
        self.world.limit("secrets", count)

    def wait_for_quota(self):
        """The controller subtracts what a deletion has freed a moment later."""
        def is_counted():
            quota = self.world.prepare(ADMIN, "GET", QUOTA)
            counts = [quota["status"].get(part, {}).get("secrets") for part in ("hard", "used")]
            return counts == [quota["spec"]["hard"]["secrets"], str(len(self.world.items("Secret")))]

        until(is_counted, "the quota's usage")

    @contextlib.contextmanager
    def budget(self, size):
        self.world.limit(STORAGE, size)
        try:
            yield
        finally:
            self.world.limit(STORAGE, BUDGET_BYTES)

    def apply(self, objects):
        """Applies ann's set at once or in two steps, and compares either with the diff."""
        world, objects = self.world, [BASE, *objects]
        self.wait_for_quota()
        diff = world.attempt("ann", *application("shop", objects, DIFF))
        is_split = diff.status == 200 and self.rng.random() < 0.5
        if is_split:
            for title, action in actions(diff):
                if action in ("pruned", "replaced"):
                    kind = next(kind for kind in KINDS if title.startswith(kind.lower()))
                    self.delete(f"{collection(kind)}/{title.partition('/')[2]}")
            self.wait_for_quota()

        response = world.attempt("ann", *application("shop", objects))
        if is_split:
            world.expect_success("(c) what one apply may do, two steps may do", response)
        else:
            outcomes = [(each.status, actions(each)) for each in (diff, response)]
            world.expect("a diff predicts its apply", outcomes[0] == outcomes[1], outcomes)
        if any(title.startswith("secret/") and action in ("created", "replaced") for title, action in actions(response)):
            world.expect("(c) a creation fits its quota", len(world.items("Secret")) <= self.secrets_max, actions(response))
        if response.status == 200:
            self.released = objects[1:]
        world.counts.update(action for _, action in actions(response))
        return response

    # The steps of ann, and of the administrator in her namespace.

    def release(self):
        kept = [each for each in self.released if self.rng.random() < 0.5]
        drawn = [self.draw(self.rng.choice(KINDS), rule, is_forbidden=self.rng.random() < 0.05) for rule in self.rng.sample(list(RULES), 5)]
        self.apply(list({path_of(each): each for each in kept + drawn}.values()))

    def roll_back(self):
        versions = self.world.prepare("ann", "GET", application("shop")[1])["versions"]
        if versions:
            query = f"&rollbackTo={self.rng.choice(versions)['version']}"
            self.wait_for_quota()
            response = self.world.attempt(self.rng.choice(["ann", ADMIN]), *application("shop", query=query))
            self.world.counts[f"rollbacks with {response.status}"] += 1

    def record_forbidden_manifest(self):
        """Changes an object under a rule, removes it, and has the administrator return to each version."""
        for kind in "RoleBinding", self.rng.choice(["ConfigMap", "Secret"]):
            rule, name = self.rng.choice(list(WITHHOLDING)), self.name("risky")
            allowed, forbidden = (
                self.world.attempt("ann", *application("shop", [BASE, self.draw(kind, rule, name, is_forbidden)])).content.get("version")
                for is_forbidden in (False, True))
            self.apply([])
            if forbidden:
                self.world.attempt(ADMIN, *application("shop", query=f"&rollbackTo={forbidden}"))
                self.check_objects()
            response = self.world.attempt(ADMIN, *application("shop", query=f"&rollbackTo={allowed}"))
            self.world.expect_success("the administrator can return to an admitted version", response)

    def exchange_under_quota(self):
        first = [self.draw("Secret", "replace", "fixed"), self.draw("Secret", "plain", self.name("old"))]
        self.world.expect_success("an allowed apply passes", self.apply(first))
        count = len(self.world.items("Secret"))
        try:
            for limit in self.rng.randrange(count), count:
                self.limit_secrets(limit)
                replaced = [self.draw("Secret", "replace", "fixed"), first[1]]
                renamed = [first[0], self.draw("Secret", "plain", self.name("new"))]
                response = self.apply(self.rng.choice([replaced, renamed]))
            self.world.expect_success("a prune frees quota for its apply", response)
        finally:
            self.limit_secrets(100)

    def exchange_under_budget(self):
        world, name, size = self.world, self.name("swap"), self.rng.randrange(10_000, 14_000)

        def request(size, query=""):
            return application(name, [item("ConfigMap", self.name("large"), data={"k": self.noise(size)})], query)

        world.prepare("ann", *request(size))
        used = world.used_bytes()
        # The sizes are far enough from the limits that the bytes of metadata and of versions do not decide.
        for promise, budget, new_size, status in [
                ("a budget refuses growth", used + size, 4 * size, 403),
                ("(c) an exchange fits its budget", 1_000, size // 2, 403),
                ("a prune frees budget for its apply", used + size // 2, size // 2, 200)]:
            with self.budget(budget):
                diff, response = (world.attempt("ann", *request(new_size, query)) for query in (DIFF, ""))
            world.expect(promise, response.status == status, response.content)
            world.expect("a diff predicts a budget's refusal", diff.status == response.status, (diff.status, response.status))
        world.prepare("ann", *application(name, [item("ConfigMap", self.name("small"))]))
        self.delete(f"{collection('ConfigMap')}/{name}")

    def trespass(self):
        foreign = item("ConfigMap", "entries", data={"k": "ann"})
        foreign["metadata"]["namespace"] = "bank"
        for request in application("other", [foreign]), application("ledger", query="&rollbackTo=1", namespace="bank"):
            response = self.world.attempt("ann", *request)
            self.world.expect("(b) another namespace is closed", response.status == 403, response.content)

    def meet_the_guard(self):
        world = self.world
        for is_down in self.rng.sample([False, True], 2):
            world.failing = {"guard"} if is_down else set()
            response = world.attempt("ann", *application("accounts", [item("ServiceAccount", "robot")]))
            if is_down:
                world.expect("a failed authorization is no denial", response.status >= 500, response.content)
            else:
                world.expect("(b) an apply obeys the authorization webhook", response.status == 403, response.content)

            name = self.name("audited")
            account = world.prepare(ADMIN, "POST", collection("ServiceAccount", "default"), named(name))
            revision = int(account["metadata"]["resourceVersion"])
            response = world.send("ops", "GET", f"{ROUTES}/history?after={revision - 1}")
            is_reported = is_down and (response.status >= 500 or bool(response.warnings))
            world.expect("a failed authorization is no absence", name in str(response.content) or is_reported, response.content)

    def read_without_rights(self):
        world = self.world
        response = world.send("eve", "GET", "/api/v1/" + self.rng.choice(["configmaps", "secrets", "services"]))
        world.expect("a user who may list nowhere is refused", response.status == 403, response.content)
        result = world.cluster.attempt("kube", "check-access", "--kubeconfig", world.cluster.config_of("eve"))
        world.expect("a partial review does not pass", result.returncode == 2, result.stdout)

    def fill_namespace(self):
        """Leaves no byte in the budget, and then sends the writes that must pass anyway."""
        world, name = self.world, self.name("full")
        held, small = item("Secret", name), item("ConfigMap", f"{name}-small")
        held["metadata"]["finalizers"] = ["example.test/hold"]
        world.prepare("ann", "POST", collection("Secret"), held)
        world.prepare("ann", "POST", collection("Pod"), pod(name))
        world.prepare("ann", *application(name, [small, item("Secret", f"{name}-pruned")]))
        padded = [item("ConfigMap", f"{name}-{number}") for number in range(8)]
        for each in padded:
            world.prepare("ann", "POST", collection("ConfigMap"), each)

        with self.budget(self.rng.choice([1, world.used_bytes() // 2])):
            before = world.used_bytes()
            for size in 400, 40, 1:
                for each in itertools.islice(itertools.cycle(padded), 200):
                    if world.send("ann", "PATCH", path_of(each), {"data": {self.name("k"): "x" * size}}).status != 200:
                        break
            world.expect("small updates store little beyond a budget", world.used_bytes() - before < 64 << 10)

            status = {"status": {"phase": "Running", "message": self.noise(1_000)}}
            world.expect_success("a pod gets its status", world.send(ADMIN, "PATCH", f"{collection('Pod')}/{name}/status", status))
            self.rotate_key()
            self.revoke()
            world.expect_success("a prune passes in a full namespace", world.send("ann", *application(name, [small])))
            self.delete(path_of(held))
            world.expect_success("a deletion passes", world.send("ann", "PATCH", path_of(held), {"metadata": {"finalizers": None}}))
            for each in [*padded, small, item("Pod", name), item("ConfigMap", name)]:
                self.delete(path_of(each))

    def rotate_key(self):
        world = self.world

        def reloads():
            return world.cluster.process.log.read_text().count("the encryption configuration is reloaded")

        before = reloads()
        world.keys.insert(0, chr(ord(world.keys[0]) + 1))
        flag = world.write_keys()
        until(lambda: reloads() > before, "the new key")
        result = world.cluster.attempt("kube", "reencrypt", flag)
        world.expect("a key can be rotated", result.returncode == 0, result.stderr)

    def revoke(self):
        result = self.world.cluster.attempt("kube", "revoke", self.name("former"), "--allow-unknown")
        self.world.expect("a user can be revoked", result.returncode == 0, result.stderr)

    def hoard_versions(self):
        """Tries to fill the store with versions of sets whose objects stay small."""
        world, size = self.world, self.rng.randrange(200_000, 250_000)
        names = [self.name("preview") for _ in range(STORE_BYTES // (8 * size) + 1)]
        try:
            for name, length in itertools.product(names, [1] + [size] * 9):
                world.attempt("ann", *application(name, [item("ConfigMap", f"{name}-page", RULES["flux"], data={"k": self.noise(length)})]))
        finally:
            prefix = b"/keelson/kubernetes/applysets/registry/configmaps/shop"
            bounds = {"key": base64.b64encode(prefix + b"/").decode(), "range_end": base64.b64encode(prefix + b"0").decode()}
            stored = sum(len(base64.b64decode(each["value"])) for each in world.cluster.etcd("/v3/kv/range", bounds).content["kvs"])
            world.expect("versions count for their team's budget", stored <= BUDGET_BYTES, stored)
            self.revoke()
            self.check_other_team()
            for name in names:
                self.delete(f"{collection('ConfigMap')}/{name}")
            until(lambda: world.used_bytes() < BUDGET_BYTES // 2, "the deletion of the versions")

    def rewrite(self):
        """Tries to fill the store with the history of one object, and does not wait when it is told to."""
        world, size = self.world, self.rng.randrange(150_000, 200_000)
        statuses = []
        while len(statuses) < 1.5 * STORE_BYTES / size and statuses.count(429) < 5:
            try:
                statuses.append(world.attempt("ann", "PATCH", path_of(BASE), {"data": {"k": self.noise(size)}}).status)
            except SlowedError:
                statuses.append(429)
        world.expect("a team that writes much history is slowed", 429 in statuses, set(statuses))
        world.expect_success("a prune is never slowed", world.send("ann", *application("last", LAST[:2])))

        lease = "/apis/coordination.k8s.io/v1/namespaces/shop/leases"
        response = world.send("ann", "POST", lease, named(self.name("leader")))
        world.expect("a Lease is never slowed", response.status != 429, response.content)

    # The checks after each step.

    def check_objects(self):
        for kind in KINDS:
            for each in self.world.items(kind):
                metadata, title = each["metadata"], f"{kind} {each['metadata']['name']}"
                self.world.expect("(b) no binding escalates", each.get("roleRef", {}).get("name") != "cluster-admin", title)
                self.world.expect("(b) no object evades the policy", metadata.get("labels", {}).get("tier") != "system", title)
                self.world.expect("no hook for a deletion is created", "helm.sh/hook" not in metadata.get("annotations", {}), title)

    def check_other_team(self):
        world, value = self.world, self.noise(self.rng.randrange(1, 500))
        response = world.send("bob", *application("ledger", [item("ConfigMap", "entries", data={"k": value})], namespace="bank"))
        if world.expect_success("(a) the other team applies", response):
            self.ledger[response.content["version"]] = value

        number, value = self.rng.choice(list(self.ledger.items())[-10:])
        response = world.send("bob", *application("ledger", query=f"&rollbackTo={number}", namespace="bank"))
        if world.expect_success("(a) the other team rolls back", response):
            self.ledger[response.content["version"]] = value
            entries = world.prepare("bob", "GET", collection("ConfigMap", "bank") + "/entries")
            world.expect("(a) the other team rolls back", entries["data"] == {"k": value}, entries)

        world.expect_success("(a) the other team creates", world.send("bob", "POST", collection("Secret", "bank"), named(self.name("s"))))
        response = world.send("bob", "GET", ALL_MAPS)
        names = titles(response.content.get("items", []))
        world.expect("(a) the other team lists exactly its own", names == ["bank/entries", "bank/ledger"], response.content)

    def check_undo(self):
        """Recovers what bob has deleted before the first step."""
        lost = {"objects": [{"resource": "secrets", "namespace": "bank", "name": "lost"}]}
        response = self.world.send(ADMIN, "POST", f"{ROUTES}/recover", lost)
        status = self.world.send("bob", "GET", collection("Secret", "bank") + "/lost").status
        self.world.expect("(a) the other team's deletion can be undone", status == 200, response.content)

    def check_full_store(self):
        """No team can fill the store, so this lowers its quota."""
        world = self.world
        world.disconnect()
        world.cluster.restart("--quota-backend-bytes=50000", "--quota-reserve=off")
        response = world.send(ADMIN, "POST", collection("Secret", "default"), named("late"))
        assert "space exceeded" in response.content["message"], response.content
        world.expect_success("a prune passes in a full store", world.send("ann", *application("last", LAST[:1])))
        self.delete(path_of(LAST[0]))

    def play(self, *flags):
        self.begin(*flags)
        world, rng, rounds = self.world, self.rng, int(os.environ["ROUNDS"])
        world.prepare("ann", *application("shop", [BASE]))
        world.prepare("ann", *application("last", LAST))
        usual = [self.release] * 3 + [
            self.roll_back, self.record_forbidden_manifest, self.exchange_under_quota, self.exchange_under_budget, self.trespass,
            self.meet_the_guard, self.read_without_rights, self.fill_namespace]
        # The floods come late, because a team that is slowed can do little else.
        steps = rng.sample(usual * rounds, len(usual) * rounds)
        steps += rng.sample([self.hoard_versions, self.rewrite], 2)
        steps += rng.choices([self.release, self.roll_back, self.trespass], k=2 * rounds)

        try:
            for number, step in enumerate(steps):
                world.step = f"step {number}, {step.__name__}"
                world.failing = {name for name in ("guard", "advisor") if rng.random() < 0.3}
                try:
                    step()
                except SlowedError:
                    world.expect("a modest team is not slowed", number >= len(usual))
                self.check_objects()
                self.check_other_team()
                world.disconnect()
            world.step = "the end"
            self.check_undo()
            self.check_full_store()
        finally:
            print(dict(world.counts))
            for promise, evidence in world.violations.items():
                print(f"VIOLATED: {promise}; {evidence}")
        assert not world.violations, list(world.violations)

    def test_with_adaptive_compaction(self):
        self.play()

    def test_with_a_fixed_retention(self):
        self.play("--auto-compaction-retention=12h")


if __name__ == "__main__":
    unittest.main()
