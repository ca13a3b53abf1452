"""Recovers objects from random histories, through every route, and compares the result with a model.

The histories have few names, so names are reused. They also have several owners for one object, finalizers, all propagation
policies, encryption, compactions, full backups and earlier recoveries. SEED and ROUNDS come from the environment.
"""

import os
import random
import re
import unittest
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

from harness import PROGRAMS, Case, Member, Word, encryption, must_run, named, run, until
from recovery_oracle import HALT, KINDS, History, Key, State, contents, family, is_alive, is_halted, owners, survivors, uid

NAMESPACES = ["red", "blue"]
ALLOWANCES = ["--force", "--delete-volumes", "--into-new-namespace"]
FINALIZER = "example.test/hold"
BACKUPS = "/apis/keelson.dev/v1/backups"
OBJECT_LINE = re.compile(r"^([+~=!]) ([a-z]+)[a-z0-9.]*/([\w.-]+)(?: in (\w+))?(?:: (.*))?$", re.MULTILINE)


@dataclass
class Request:
    words: list[Word]
    # The revision from which each object must come.
    revisions: dict[Key, int]
    named: set[Key]


class Report:
    def __init__(self, words: list[Word]) -> None:
        result = run(PROGRAMS / "keelsonctl", "kube", "recover", *words)
        self.code, self.text = result.returncode, result.stdout + result.stderr
        self.marks = {Key(kind, name, place): mark for mark, kind, name, place, _ in OBJECT_LINE.findall(result.stdout)}
        self.written = {key for key, mark in self.marks.items() if mark in "+~"}
        self.is_refused = "nothing was written" in result.stderr
        self.losses = "".join(re.findall(r"could delete (.*)", result.stderr))


def has_pending_work(key: Key, state: State) -> bool:
    """Whether a controller is going to change or delete an object, or to fill a Namespace."""
    item = state[key]
    finalizers = set(item["metadata"].get("finalizers", []))
    if not is_alive(item):
        is_emptied = key.kind == "namespace" and not any(other.container == key for other in state)
        return bool(finalizers - {FINALIZER}) or is_emptied

    defaults = {Key("serviceaccount", "default", key.name), Key("configmap", "kube-root-ca.crt", key.name)}
    if key.kind == "namespace" and not defaults <= state.keys():
        return True
    if key.namespace and not is_alive(state.get(key.container)):
        return True
    return not owners(item) <= {uid(other) for other in state.values()}


class RecoveryModel(Case):
    def setUp(self) -> None:
        super().setUp()
        self.random = random.Random(int(os.environ["SEED"]))
        self.steps: list[str] = []
        self.finalized: set[Key] = set()
        self.keys = encryption(self.folder / "keys", ["secrets"], "a")
        (self.folder / "target").mkdir()
        self.target = f"file://{self.folder}/target"
        flags = [f"--backup-target={self.target}", "--backup-upload-interval=20ms", "--backup-drill=false"]
        self.member = Member(self, "--unsafe-no-fsync", self.keys, *flags).start()
        self.member.define("tenants", "Tenant")
        self.connection = self.member.connect()
        self.addCleanup(self.connection.close)
        until(lambda: self.member.status(BACKUPS) == 200, "the job objects")
        self.backup_count = 1
        self.wait_for_backups()
        self.history = History(self.revision())
        self.compacted = self.history.first

    def call(self, method: str, path: str, body: object = None) -> Any:
        response = self.connection.call(method, path, body)
        self.assertLess(response.status, 300, response.content)
        if method != "GET":
            self.steps.append(f"after {self.history.last}: {method} {path} {body}")
        return response.content

    def revision(self) -> int:
        return int(self.call("GET", KINDS["tenant"].path())["metadata"]["resourceVersion"])

    def read(self, revision: int) -> State:
        state = {}
        for name, kind in KINDS.items():
            field = "metadata.namespace" if kind.is_namespaced else "metadata.name"
            selector = ",".join(f"{field}!={place}" for place in ["default", "kube-system", "kube-public", "kube-node-lease"])
            query = f"resourceVersion={revision}&resourceVersionMatch=Exact&fieldSelector={selector}"
            for item in self.call("GET", f"{kind.path()}?{query}")["items"]:
                del item["metadata"]["resourceVersion"]
                state[Key(name, item["metadata"]["name"], item["metadata"].get("namespace", ""))] = item
        return state

    def settle(self) -> None:
        def is_settled() -> bool:
            for revision in range(self.history.last, self.revision()):
                self.history.append(self.read(revision + 1))
            return not any(has_pending_work(key, self.history.now) for key in self.history.now)

        until(is_settled, "the controllers", interval=0.01)

    def wait_for_backups(self) -> None:
        until(lambda: self.member.process.log.read_text().count("a full backup is complete") >= self.backup_count, "the backup")
        revision = self.revision()
        metric = re.compile(r"\nkeelson_archive_restorable_revision (\S+)")
        until(lambda: float(metric.findall(self.member.etcd("/metrics").content)[0]) >= revision, "the upload")

    def some(self, keys: Iterable[Key], count: int) -> list[Key]:
        ordered = sorted(keys)
        return self.random.sample(ordered, min(count, len(ordered)))

    def own_objects(self) -> list[Key]:
        """Leaves out those that controllers maintain."""
        return [key for key, item in self.history.now.items() if is_alive(item) and key.name not in ("default", "kube-root-ca.crt")]

    def create(self) -> None:
        kind = self.random.choice(["tenant", "configmap", "configmap", "secret", "rolebinding"])
        key = Key(kind, self.random.choice("abc"), self.random.choice(NAMESPACES) if KINDS[kind].is_namespaced else "")
        state = self.history.now
        if key.namespace and not is_alive(state.get(key.container)):
            key = key.container
        if key in state:
            return

        candidates = [other for other in self.own_objects() if other.namespace in ("", key.namespace)]
        references = [
            {"apiVersion": KINDS[owner.kind].api_version, "kind": KINDS[owner.kind].name, "name": owner.name, "uid": uid(state[owner])}
            for owner in self.some(candidates, self.random.choice([0, 1, 1, 2] if key.namespace else [0, 0, 1]))]
        body = named(key.name, apiVersion=KINDS[key.kind].api_version, kind=KINDS[key.kind].name)
        body["metadata"] |= {"ownerReferences": references, "labels": {"tier": self.random.choice(["web", "db"])}}
        if key.kind != "namespace" and self.random.random() < 0.2:
            body["metadata"]["finalizers"] = [FINALIZER]
        if key.kind == "rolebinding":
            body["roleRef"] = {"kind": "ClusterRole", "name": "edit"}
        self.call("POST", KINDS[key.kind].path(key.namespace), body)

    def change(self) -> None:
        for key in self.some(self.own_objects(), 1):
            self.call("PATCH", key.path, {"metadata": {"annotations": {"step": str(len(self.steps))}}})

    def delete(self) -> None:
        for key in self.some(self.own_objects(), 1):
            policies = ["Background"] if key.kind == "namespace" else ["Background", "Background", "Foreground", "Orphan"]
            if self.history.now[key]["metadata"].get("finalizers"):
                # The owner would outlast its foreground deletion, so no state would show that dependents are still to go.
                policies.remove("Foreground")
            self.call("DELETE", key.path, {"propagationPolicy": self.random.choice(policies)})

    def finalize(self) -> None:
        held = [key for key, item in self.history.now.items() if not is_alive(item) and key.kind != "namespace"]
        for key in self.some(held, 1):
            self.call("PATCH", key.path, {"metadata": {"finalizers": None}})

    def compact(self) -> None:
        if self.compacted < self.history.last:
            self.wait_for_backups()
            self.compacted = self.random.randint(self.compacted + 1, self.history.last)
            self.steps.append(f"compaction at {self.compacted}")
            must_run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, "compaction", "--physical", str(self.compacted))

    def back_up(self) -> None:
        self.backup_count += 1
        self.call("POST", BACKUPS, named(f"b{self.backup_count}", apiVersion="keelson.dev/v1", kind="Backup"))
        self.wait_for_backups()

    def route(self, name: str) -> list[Word]:
        etcd = ["--endpoints", self.member.endpoint, self.keys]
        member = ["--kubeconfig", self.member.kubeconfig]
        snapshot = self.folder / "snapshot.db"
        if name == "snapshot":
            must_run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, "snapshot", "save", snapshot)
        self.wait_for_backups()
        return {
            "etcd": etcd, "member": member, "snapshot": [*etcd, "--snapshot", snapshot],
            "target": [*etcd, "--backup-target", self.target], "backups": [*member, "--from-backups"],
        }[name]

    def request(self) -> Request | None:
        route = self.random.choice(["etcd", "member", "snapshot", "target", "backups"])
        is_archived = route in ("target", "backups")
        since = self.history.first if is_archived else self.compacted
        words = self.route(route) + self.random.choice([[], [], ["--overwrite"], ["--overwrite", *ALLOWANCES]])

        if self.random.random() < 0.25:
            revision = self.random.randint(since, self.history.last)
            candidates = {key: revision for key, item in self.history.states[revision].items() if is_alive(item)}
            words += ["--revision", str(revision)]
        else:
            candidates = self.history.deletions(since)
        if not candidates:
            return None

        # In a backup target, selectors search only since the last full backup.
        if is_archived or self.random.random() < 0.6:
            namespace = self.some(candidates, 1)[0].namespace or "red"
            keys = self.some([key for key in candidates if key.namespace in ("", namespace)], self.random.choice([1, 1, 2, 4]))
            words += ["-n", namespace, *(f"{key.kind}/{key.name}" for key in keys)]
            return Request(words, self.history.selection({key: candidates[key] for key in keys}, are_named=True), set(keys))

        kinds = sorted({key.kind for key in self.some(candidates, 3)})
        roots = {
            key: revision for key, revision in candidates.items()
            if key.kind in kinds and self.history.states[revision][key]["metadata"].get("labels", {}).get("tier") == "web"
            and ("--revision" in words or not is_alive(self.history.now.get(key)))}
        return Request([*words, ",".join(kinds), "-A", "-l", "tier=web"], self.history.selection(roots, are_named=False), set())

    def operate(self) -> None:
        """Finalizes the objects for which a recovery waits."""
        for key, item in self.read(self.revision()).items():
            if is_halted(item) and FINALIZER in item["metadata"]["finalizers"]:
                self.call("PATCH", key.path, {"metadata": {"finalizers": [HALT]}})
                self.finalized.add(key)

    def command(self, request: Request, flag: str) -> Report:
        self.finalized = set()
        with ThreadPoolExecutor() as pool:
            running = pool.submit(Report, [*request.words, flag])
            until(lambda: self.operate() or running.done(), "the command")
        report = running.result()
        self.steps.append(f"after {self.history.last}: recover {' '.join(map(str, request.words))} {flag}\n{report.text}")
        self.settle()
        return report

    def expected_mark(self, key: Key, request: Request, before: State, planned: State) -> str | None:
        past = self.history.states[request.revisions[key]]
        live, overwrites = before.get(key), "--overwrite" in request.words
        is_same = live and uid(live) == uid(past[key])
        if is_same and (contents(live), owners(live)) == (contents(past[key]), owners(past[key])):
            return None
        is_cancelled = is_same and not is_alive(live)
        if live and not overwrites and not is_cancelled:
            return "=" if is_same and key not in request.named else "!"

        is_terminating = key.kind == "namespace" and live and not is_alive(live) and not is_same
        lacks_namespace = key.namespace and not is_alive(planned.get(key.container))
        lacks_owner = owners(past[key]) and not owners(past[key]) & {uid(item) for item in planned.values()}
        if is_terminating or lacks_namespace or lacks_owner:
            return "!"
        if key in survivors(before) - survivors(planned | {key: past[key]}):
            return "!"

        is_other_namespace = uid(past.get(key.container)) != uid(planned.get(key.container)) if key.namespace else live
        is_other_namespace = is_other_namespace and key.kind != "tenant"
        if is_other_namespace and not is_same and "--into-new-namespace" not in request.words:
            return "!"
        return "~" if live and not is_cancelled else "+"

    def check_plan(self, request: Request, report: Report, before: State) -> State:
        """Returns the state that the reported writes lead to."""
        self.assertLessEqual(set(report.marks), set(request.revisions))
        planned = before | {key: self.history.states[request.revisions[key]][key] for key in report.written}
        for key, revision in request.revisions.items():
            self.assertEqual(report.marks.get(key), self.expected_mark(key, request, before, planned), f"{key} of {revision}")

        self.assertEqual(report.is_refused, bool(report.losses) and "--force" not in request.words)
        if not report.losses:
            self.assertLessEqual(survivors(before), survivors(planned))
        is_complete = bool(request.revisions) and set(request.revisions) <= survivors(planned)
        fails = not is_complete or "!" in report.marks.values() or report.is_refused
        self.assertEqual(report.code, int(fails))
        return planned

    def check_state(self, expected: State, losses: str = "") -> None:
        """Nothing may differ, apart from what the command has named as a loss, and what goes with that."""
        titles = re.findall(r"([a-z]+)[a-z0-9.]*/([\w.-]+)(?: in (\w+))?", losses)
        lost = {key for title in titles for key in family(Key(*title), expected)}
        uids = {uid(item) for item in self.history.now.values()}
        for key in expected.keys() - lost:
            if is_alive(expected[key]):
                self.assertEqual(contents(self.history.now.get(key)), contents(expected[key]), key)
                self.assertEqual(owners(self.history.now[key]), owners(expected[key]) & uids, key)
        self.assertLessEqual(set(self.own_objects()), set(expected))

    def recover(self, executes: bool) -> bool:
        """Returns whether the command has written something."""
        request, before = self.request(), self.history.now
        if request is None:
            return False
        preview = self.command(request, "--dry-run")
        planned = self.check_plan(request, preview, before)
        self.check_state(before)
        if not executes or not preview.written:
            return False

        report = self.command(request, "--yes")
        self.assertEqual((report.marks, report.code), (preview.marks, preview.code))
        if report.is_refused:
            self.check_state(before)
        else:
            self.check_state(planned, report.losses)
            replaced = {key for key in report.written & before.keys() if uid(before[key]) != uid(planned[key])}
            self.assertEqual(self.finalized, {key for key in replaced if FINALIZER in before[key]["metadata"].get("finalizers", [])})
        return not report.is_refused

    def test_recoveries(self) -> None:
        weights = {self.create: 50, self.change: 8, self.delete: 20, self.finalize: 6, self.compact: 1, self.back_up: 1}
        recovery_count = 0
        try:
            for _ in range(int(os.environ["ROUNDS"])):
                for step in self.random.choices(list(weights), list(weights.values()), k=20):
                    step()
                    self.settle()
                # Most commands are previews, because each execution waits for the controllers.
                recovery_count += sum(self.recover(executes=number >= 4) for number in range(6))
        except AssertionError as error:
            raise AssertionError("\n".join(self.steps)) from error
        self.assertGreater(recovery_count, 0)


if __name__ == "__main__":
    unittest.main()
