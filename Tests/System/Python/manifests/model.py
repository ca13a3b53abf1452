"""Random applies and rollbacks of one set, beside other writers and while leaders are killed, against a model."""

import contextlib
import http.client
import json
import os
import random
import re
import threading
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

from harness import PROGRAMS, Case, Member, run, until
from support import APPLY, ORDERS, apply, collection, config_map, control, is_leader, leader_of, manifest, must_apply, start_members, text

KINDS = ["ConfigMap", "Order"]
SLOTS = [(kind, namespace, f"o{number}") for kind in KINDS for namespace in ("default", "team") for number in range(5)]
FIXED = [ORDERS, manifest("Namespace", "team")]
SET = "applySet=shop"
# What a request to a member that is killed may raise.
BROKEN = (OSError, http.client.HTTPException)


def slot(item):
    return item.get("kind", "ConfigMap"), item["metadata"]["namespace"], item["metadata"]["name"]


def contents(items):
    return {slot(item): item["data"] for item in items if slot(item) in SLOTS}


def read(member):
    """Returns the data of all objects in SLOTS at the current revision, or None during an election."""
    status, maps = member.call("GET", collection("ConfigMap"))
    if status != 200:
        return None
    status, orders = member.call(
        "GET", f"{collection('Order')}?resourceVersion={maps['metadata']['resourceVersion']}&resourceVersionMatch=Exact")
    return contents(maps["items"] + orders["items"]) if status == 200 else None


def watch(member, revision, count):
    """Returns the first events of ConfigMaps after a revision, up to that of the ConfigMap `end`."""
    with contextlib.closing(member.connect()) as connection:
        response, events = connection.stream("GET", f"{collection('ConfigMap')}?watch=1&resourceVersion={revision}"), []
        while len(events) < count and not is_complete(events):
            events.append(json.loads(response.readline()))
        return events


def is_complete(events):
    return bool(events) and events[-1]["object"]["metadata"]["name"] == "end"


class Model(Case):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(os.environ["SEED"])
        self.members = start_members(self)
        self.versions, self.seen, self.counts = [], [], Counter()
        self.is_done = threading.Event()

    def interfere(self, rng):
        """Annotates random objects, and records every state that a read shows."""
        while not self.is_done.wait(0.05):
            member, (kind, namespace, name) = rng.choice(self.members), rng.choice(SLOTS)
            with contextlib.suppress(*BROKEN):
                patch = {"metadata": {"annotations": {"other": str(rng.random())}}}
                self.counts["patches"] += member.status(f"{collection(kind, namespace)}/{name}", "PATCH", patch) == 200
                self.seen.append(read(member))

    def draw(self):
        """Returns a request's objects and query, and the state after it."""
        rng = self.rng
        if len(self.versions) > 1 and rng.random() < 0.3:
            number = rng.randint(max(1, len(self.versions) - 9), len(self.versions) - 1)
            return [], f"{SET}&rollbackTo={number}", self.versions[number - 1]
        chosen = {key: {field: str(rng.random()) for field in rng.sample("abc", 2)} for key in rng.sample(SLOTS, rng.randint(1, 12))}
        objects = FIXED + [manifest(kind, name, namespace, data=data) for (kind, namespace, name), data in chosen.items()]
        rng.shuffle(objects)
        if not self.versions or rng.random() < 0.7:
            return objects, f"{SET}&prune=true", chosen
        return objects, SET, self.versions[-1] | chosen

    def step(self, pool, kills):
        member, before = self.rng.choice(self.members), self.versions[-1]
        objects, query, after = self.draw()
        if objects:
            assert apply(member, [*objects, config_map("INVALID")], query)[0] == 422
        started = time.monotonic()
        planned = must_apply(member, objects, f"{query}&dryRun=All")
        seconds = time.monotonic() - started
        assert read(member) == before

        if kills:
            leader = leader_of(self.members)
            request = pool.submit(apply, member, objects, query)
            time.sleep(self.rng.uniform(0.5, 1.5) * seconds)
            leader.process.kill()
            is_acknowledged = not isinstance(request.exception(), BROKEN) and request.result()[0] == 200
            leader.start()
            for other in self.members:
                state = until(lambda other=other: read(other), "a leader")
            assert state == after or (state == before and not is_acknowledged)
            self.counts["kills after the commit" if state == after else "kills before the commit"] += 1
        else:
            applied = must_apply(member, objects, query)
            # Only a commit has a revision.
            revision = applied.pop("revision", None)
            assert revision or after == before
            assert applied == planned
            assert (state := read(self.rng.choice(self.members))) == after
        self.counts["applies" if objects else "rollbacks"] += 1
        if state != before:
            self.versions.append(state)
        assert member.get(f"{APPLY}?{SET}")["versions"][-1]["version"] == len(self.versions)

    def check_resumed_watches(self, start):
        self.members[0].create(collection("ConfigMap", "default"), config_map("end"))
        whole, resumed, cache = watch(self.members[0], start, count=10**6), [], {}
        while not is_complete(resumed):
            revision = resumed[-1]["object"]["metadata"]["resourceVersion"] if resumed else start
            resumed += watch(self.rng.choice(self.members), revision, count=self.rng.randint(1, 8))
        assert resumed == whole
        for event in resumed:
            cache[slot(event["object"])] = None if event["type"] == "DELETED" else event["object"]
        assert contents(filter(None, cache.values())) == {key: data for key, data in self.versions[-1].items() if key[0] == "ConfigMap"}

    def test_random_history(self):
        first, maps = self.members[0], collection("ConfigMap", "default")
        start = first.get(maps)["metadata"]["resourceVersion"]
        objects, query, state = self.draw()
        must_apply(first, objects, query)
        self.versions.append(state)
        # One bystander has the set's label, as a controller's copy would.
        copy = config_map("copy")
        copy["metadata"]["labels"] = first.get("/api/v1/namespaces/team")["metadata"]["labels"]
        must_apply(first, [copy])
        must_apply(first, [config_map("other")], "applySet=other")
        bystanders = {name: first.get(f"{maps}/{name}") for name in ("copy", "other")}

        with ThreadPoolExecutor() as pool:
            writer = pool.submit(self.interfere, random.Random(self.rng.random()))
            try:
                until(lambda: self.counts["patches"], "the other writer to start")
                for number in range(int(os.environ["ROUNDS"])):
                    self.step(pool, kills=number % 5 == 3)
            finally:
                self.is_done.set()
            writer.result()
        assert [state for state in self.seen if state is not None and state not in self.versions] == []
        assert {name: first.get(f"{maps}/{name}") for name in bystanders} == bystanders
        self.check_resumed_watches(start)

        api = f"--kubeconfig={first.kubeconfig}"
        control("kube", "export", "-A", "--out", self.folder / "export", api)
        output = control("apply", "--diff", "-R", "-f", self.folder / "export", api)
        assert "\n0 created, 0 configured" in output, output
        print(dict(self.counts), len(self.seen), "reads")


class Restores(Case):
    def test_every_moment_has_one_whole_version(self):
        target, moments = self.folder / "backups", []
        target.mkdir()
        member = Member(self, f"--backup-target=file://{target}").start()
        until(lambda: run(PROGRAMS / "keelsonctl", "backup", "export", f"--backup-target=file://{target}",
                          self.folder / "first").returncode == 0,
              "the first backup", interval=0.5)
        for version in range(6):
            must_apply(member, [config_map(f"m{number}", k=f"version-{version}") for number in range(300)])
            moments.append(datetime.now(UTC))
            time.sleep(0.2)
        # A shutdown gives the last uploads only two seconds.
        revision = int(member.get(collection("ConfigMap", "default") + "/m0")["metadata"]["resourceVersion"])
        restorable = r"\nkeelson_archive_restorable_revision (\d+)"
        until(lambda: int(re.findall(restorable, member.get("/metrics"))[0]) >= revision, "the last upload", interval=0.5)
        member.process.stop()

        counts = set()
        for step in range(16):
            moment, file = moments[0] + (moments[-2] - moments[0]) * step / 15, self.folder / f"{step}.db"
            control("backup", "export", f"--backup-target=file://{target}", f"--at={moment:%FT%T.%fZ}", file)
            diff = control("kube", "diff", "-f", "-", f"--snapshot={file}", stdin=text(config_map(f"m{n}", k="") for n in range(300)),
                           code=1)
            counts |= set(Counter(re.findall(r"version-\d", diff)).items())
        assert len(counts) > 1
        assert {count for _, count in counts} == {300}


class Limits(Case):
    def test_sizes(self):
        # The members share their processors, and each copies and syncs an entry of 50 MB.
        members = start_members(self, lambda _index: ["--election-timeout=8000"])
        follower = next(member for member in members if not is_leader(member))
        for letter in "ab":
            objects = [config_map(f"m{number}", k=letter * 8400) for number in range(2000)]
            assert len(must_apply(follower, objects, SET)["objects"]) == 2000
        assert must_apply(follower, [], f"{SET}&rollbackTo=1")["summary"]["configured"] == 2000

    def test_refusal(self):
        member = Member(self).start()
        for count, size in (10_001, 1), (150, 200_000):
            assert apply(member, [config_map(f"m{number}", k="a" * size) for number in range(count)], SET)[0] == 413
        assert member.status(collection("ConfigMap", "default") + "/m0") == 404


if __name__ == "__main__":
    unittest.main()
