"""Keelson starts in etcd's place, on its data directory."""

import collections
import itertools
import json
import os
import random
import re
import shutil
import socket
import subprocess
import time
import unittest

from etcd_nodes import ETCD, KEELSON, KEELSONCTL, READY, Node, Writer, encoded, listing, make_nodes, start_all
from harness import PEERS, PORTS, Case, must_run, run, until


class TakeoverCase(Case):
    def etcd(self, count: int, *flags: str) -> list[Node]:
        nodes = make_nodes(self, count)
        start_all(nodes, ETCD, listing(nodes), *flags)
        return nodes

    def assert_have(self, nodes: list[Node], acknowledged: dict[str, int]) -> None:
        for node in nodes:
            self.assertEqual(acknowledged.items() - node.revisions().items(), set(), node.name)

    def assert_fenced(self, node: Node) -> None:
        before = node.files()
        self.assertIn(b"keelsonctl kubeadm move-back", before["snap/db"])
        self.assertIn("failed to open database", node.refusal(ETCD))
        self.assertEqual(node.files(), before)


class Basics(TakeoverCase):
    def test_three_members(self) -> None:
        nodes = first, second, third = self.etcd(3)
        identities = [node.identity() for node in nodes]
        writer = Writer(first)
        writer.advance()
        must_run(KEELSON, *third.flags, "--check-settings")

        third.process.stop()
        before = third.files()
        third.start(KEELSON)
        third.wait_for("still runs etcd")
        self.assertEqual(third.probe("/livez").status, 200)
        status, line, _ = third.probe("/readyz")
        self.assertEqual(status, 503)
        self.assertRegex(line, r"^waiting for .*m0 \(https.*\n$")
        self.assertEqual(third.files(), before)

        # The member that waits now lacks writes, and the others are killed with some in flight.
        writer.advance()
        second.process.kill()
        first.process.kill()
        acknowledged = writer.stop()
        start_all([first, second], KEELSON)
        third.wait_for("You can delete this folder")
        self.assert_have(nodes, acknowledged)
        self.assertEqual([node.identity() for node in nodes], identities)
        self.assert_have(nodes, {"new": third.put("new")})

        third.process.stop()
        self.assert_fenced(third)
        shutil.rmtree(third.data / "member/etcd-old")
        start_all([third], KEELSON)
        self.assert_have([third], acknowledged)


class Directories(TakeoverCase):
    def test_sole_member_keeps_history_leases_and_its_url(self) -> None:
        [node] = make_nodes(self, 1)
        # A log on another file system must be copied.
        log = f"/dev/shm/keelson-test-{os.getpid()}"
        self.addCleanup(shutil.rmtree, log, ignore_errors=True)
        node.flags.append(f"--wal-dir={log}")
        start_all([node], ETCD, "--backend-batch-interval=1h")
        identity, first = node.identity(), node.put("key", "old")
        lease = node.call("lease/grant", {"TTL": 600})["ID"]
        node.call("kv/put", {"key": encoded("key"), "value": encoded("new"), "lease": lease})
        node.revisions()
        self.assertIn("a server runs in", run(KEELSON, *node.flags).stderr)
        node.process.kill()

        start_all([node], KEELSON, "--initial-cluster=stale=https://127.0.0.1:1")
        self.assertEqual(node.identity(), identity)
        self.assertEqual(node.ctl("get", "key", f"--rev={first}", "--print-value-only"), "old\n")
        self.assertEqual(node.call("lease/timetolive", {"ID": lease, "keys": True})["keys"], [encoded("key")])
        self.assertEqual(node.put("next"), first + 2)
        node.process.stop()
        self.assert_fenced(node)
        start_all([node], KEELSON)
        self.assertIn("next", node.revisions())

    def test_a_period_has_exactly_its_writes_or_is_refused(self) -> None:
        marks: list[str] = []

        def mark() -> None:
            """Notes a whole second at which nothing is written."""
            second = int(time.time() + 1.3)
            time.sleep(second + 1 - time.time())
            marks.append(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(second)))

        def create(key: str, kind: str, **metadata: str) -> None:
            metadata |= {"name": key.rsplit("/", 1)[1], "uid": key, "creationTimestamp": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
            node.put(f"/registry/{key}", json.dumps({"apiVersion": "v1", "kind": kind, "metadata": metadata}))

        def kube(*words: str) -> subprocess.CompletedProcess[str]:
            return run(KEELSONCTL, f"--endpoints={node.client}", "kube", *words)

        # The ConfigMap cN is written between the marks N and N + 1, and Keelson takes over after c1.
        [node] = self.etcd(1)
        mark()
        create("namespaces/shop", "Namespace")
        for number in range(4):
            create(f"configmaps/shop/c{number}", "ConfigMap", namespace="shop")
            mark()
            if number == 1:
                node.process.stop()
                start_all([node], KEELSON)
                until(lambda: run(KEELSONCTL, f"--endpoints={node.client}", "backup", "list").returncode == 0, "the first backup")

        for first, last in itertools.combinations(range(len(marks)), 2):
            period = [f"--since={marks[first]}", f"--until={marks[last]}"]
            expected = {f"c{number}" for number in range(first, last)}
            for start in period[0], f"--revision={first + 2}":
                for source in [], ["--from-backups"]:
                    result = kube("undo", "configmaps", start, period[1], *source, "--dry-run")
                    planned = set(re.findall(r"^- configmap/(\w+)", result.stdout, re.MULTILINE))
                    must_work = first > 2 and not source
                    self.assertEqual(planned, expected if must_work or result.returncode == 0 else set(), result)

            result = kube("history", *period)
            if set(re.findall(r"configmaps/(\w+)", result.stdout)) != expected:
                self.assertIn("have no times, and are not shown", result.stderr, result)

        self.assertIn("configmaps/c0", kube("history", "--people").stdout)
        self.assertIn("give --author ann", kube("undo", f"--since={marks[3]}", "--user=ann", "--yes").stderr)
        self.assertIn("/registry/configmaps/shop/c3", node.revisions())

    def test_wrong_settings_leave_the_directory_to_etcd(self) -> None:
        [node] = self.etcd(1)
        kept = {"key": node.put("key")}
        node.process.stop()
        before = node.files()
        taken = socket.create_server(("127.0.0.1", next(PORTS)))
        self.addCleanup(taken.close)
        secure, missing = node.client.replace("http:", "https:"), self.folder / "missing.key"
        for words, flags in (
            ("missing.key", [f"--listen-client-urls={secure}", f"--cert-file={self.folder}/peer.crt", f"--key-file={missing}"]),
            ("missing.key", [f"--peer-key-file={missing}"]),
            ("already in use", [f"--listen-client-urls=http://127.0.0.1:{taken.getsockname()[1]}"]),
            ("already in use", [f"--listen-kube-urls=https://127.0.0.1:{taken.getsockname()[1]}", "--allow-unauthenticated-etcd"]),
            ("has no authentication", [f"--listen-kube-urls=https://127.0.0.1:{next(PORTS)}", "--allow-unauthenticated-etcd=false"]),
            ("keys of etcd's v2 API", ["--enable-v2=true"]),
        ):
            self.assertIn(words, node.refusal(KEELSON, *flags))
            self.assertEqual(node.files(), before, flags)
        start_all([node], ETCD)
        self.assert_have([node], kept)

    def restore_with_etcdutl(self, nodes: list[Node], *flags: str) -> None:
        """Follows a runbook, one machine after another, on a cluster that has run Keelson."""
        start_all(nodes, KEELSON, listing(nodes), *flags)
        kept = {"/registry/namespaces/kept": nodes[0].put("/registry/namespaces/kept", "{}")}
        nodes[0].ctl("snapshot", "save", self.folder / "snapshot.db")
        nodes[0].put("/registry/namespaces/later", "{}")

        for node in nodes:
            node.process.stop()
            must_run(
                PEERS / "bin/etcdutl", "snapshot", "restore", self.folder / "snapshot.db", "--data-dir", self.folder / "new",
                f"--name={node.name}", f"--initial-advertise-peer-urls={node.peer}", listing(nodes))
            (node.data / "member").rename(self.folder / f"{node.name}.old")
            (self.folder / "new/member").rename(node.data / "member")
            (self.folder / "new").rmdir()
            node.start(KEELSON, *flags)
            if node is not nodes[-1]:
                node.wait_for("To complete a restore")
        for node in nodes:
            node.wait_for(READY)
            self.assertEqual(node.revisions(), kept)

    def assert_backed_up(self, node: Node, target: str) -> None:
        """The restored store must get backups, although the old one has left some with higher revisions."""
        node.put("/registry/namespaces/restored", "{}")

        def keys() -> bool:
            shutil.rmtree(self.folder / "check", ignore_errors=True)
            timelines = re.findall(r"(?m)^Timeline (\w+)", run(KEELSONCTL, "backup", "list", f"--backup-target={target}").stdout)
            flags = [f"--backup-target={target}", f"--data-dir={self.folder}/check", *(f"--timeline={name}" for name in timelines[-1:])]
            if run(KEELSONCTL, "backup", "restore", *flags).returncode:
                return False
            process, url = self.start_etcd(KEELSON, f"--data-dir={self.folder}/check")
            found = must_run(KEELSONCTL, f"--endpoints={url}", "get", "/registry/", "--prefix", "--keys-only").split()
            process.stop()
            return found == ["/registry/namespaces/kept", "/registry/namespaces/restored"]

        until(keys, "a backup of the restored store", interval=1)

    def test_etcdutl_restore_of_one_member_with_a_local_archive(self) -> None:
        [node] = make_nodes(self, 1)
        self.restore_with_etcdutl([node])
        self.assert_backed_up(node, f"file://{node.data}/local-archive")

    def test_etcdutl_restore_of_three_members_with_backups(self) -> None:
        nodes, target = make_nodes(self, 3), f"file://{self.folder}/backups"
        (self.folder / "backups").mkdir()
        self.restore_with_etcdutl(nodes, f"--backup-target={target}", "--allow-unencrypted-backups")
        self.assert_backed_up(nodes[0], target)

    def test_new_restored_and_older_directories_are_fenced(self) -> None:
        [node] = make_nodes(self, 1)
        start_all([node], KEELSON)
        kept = {"key": node.put("key")}
        node.ctl("snapshot", "save", self.folder / "snapshot.db")
        node.process.stop()
        self.assert_fenced(node)

        (node.data / "member/snap/db").write_text("damaged")
        start_all([node], KEELSON)
        node.process.stop()
        self.assert_fenced(node)

        # An etcd could start on the directory of an earlier release.
        shutil.rmtree(node.data / "member/snap")
        (node.data / "member/fenced").unlink()
        start_all([node], ETCD)
        node.process.stop()
        start_all([node], KEELSON)
        self.assertEqual(node.revisions(), kept)
        node.process.stop()
        self.assert_fenced(node)

        shutil.copy(self.folder / "snapshot.db", node.data / "member/snap/db")
        self.assertIn("both Keelson and etcd", node.refusal(KEELSON))
        shutil.rmtree(node.data)
        must_run(KEELSONCTL, "snapshot", "restore", self.folder / "snapshot.db", "--data-dir", node.data)
        self.assert_fenced(node)

    def test_restore_of_a_directory_keeps_the_peer_url(self) -> None:
        [node] = self.etcd(1)
        node.process.stop()
        must_run(KEELSONCTL, "snapshot", "restore", node.data, "--data-dir", self.folder / "new")
        _, url = self.start_etcd(KEELSON, f"--data-dir={self.folder}/new")
        self.assertIn(node.peer, must_run(KEELSONCTL, f"--endpoints={url}", "member", "list"))

    def test_restore_of_a_followers_directory_needs_consent_and_has_its_whole_log(self) -> None:
        nodes = self.etcd(2, "--backend-batch-interval=1h")
        nodes[0].put("last")
        for node in nodes:
            node.process.kill()
        for node in nodes:
            words = [KEELSONCTL, "snapshot", "restore", node.data, "--data-dir", f"{node.data}.new"]
            self.assertIn("--allow-missing-writes", run(*words).stderr)
            must_run(*words, "--allow-missing-writes")
            _, url = self.start_etcd(KEELSON, f"--data-dir={node.data}.new")
            self.assertIn("last", must_run(KEELSONCTL, f"--endpoints={url}", "get", "last"))


class Members(TakeoverCase):
    def test_declared_member_returns(self) -> None:
        nodes = first, second, third = self.etcd(3)
        third.process.kill()
        acknowledged = {"key": until(lambda: first.put("key"), "a write")}
        for node in (first, second):
            node.process.stop()
        first.start(KEELSON)
        first.wait_for("--takeover-without=m2")
        first.process.stop()
        start_all([first, second], KEELSON, "--takeover-without=m2")

        third.start(ETCD)
        third.wait_for("is starting a new election")
        acknowledged["later"] = first.put("later")
        third.process.kill()
        start_all([third], KEELSON)
        self.assert_have(nodes, acknowledged)
        first.process.stop()
        until(lambda: third.put("with the vote of the third"), "a write")

    def test_members_with_the_certificates_that_etcd_has_made(self) -> None:
        nodes = make_nodes(self, 2)
        for node in nodes:
            node.flags = [flag for flag in node.flags if not flag.startswith("--peer-")] + ["--peer-auto-tls"]
        start_all(nodes, ETCD, listing(nodes))
        acknowledged = {"key": nodes[0].put("key")}
        for node in nodes:
            node.process.kill()
        start_all(nodes, KEELSON)
        self.assert_have(nodes, acknowledged)

    def test_forced_member_continues_alone(self) -> None:
        nodes = self.etcd(3)
        nodes[0].put("key")
        nodes[0].process.stop()
        nodes[0].start(KEELSON, "--force-new-cluster")
        nodes[0].wait_for("--force-new-cluster is refused")
        nodes[1].process.kill()
        nodes[0].wait_for(READY)
        self.assertEqual(list(nodes[0].revisions()), ["key"])
        self.assertEqual(len(nodes[0].identity()[2]), 1)

    def test_promoted_learner_votes_and_another_is_left_out(self) -> None:
        nodes = first, second, third = make_nodes(self, 3)
        start_all([first], ETCD, "--snapshot-count=5")
        for count, node in ((2, second), (3, third)):
            added = until(lambda node=node: first.call("cluster/member/add", {"peerURLs": [node.peer], "isLearner": True}), "a learner")
            start_all([node], ETCD, listing(nodes[:count]), "--initial-cluster-state=existing")
            if node is second:
                until(lambda added=added: first.call("cluster/member/promote", {"ID": added["member"]["ID"]}), "the promotion")
        acknowledged = {"key": first.put("key")}
        for node in reversed(nodes):
            node.process.stop()

        third.start(KEELSON)
        third.wait_for("this member is a learner")
        first.start(KEELSON)
        first.wait_for(f"({second.peer}), which does not respond")
        start_all([second], KEELSON)
        self.assert_have([first, second], acknowledged)
        self.assertEqual(sorted(name for _, name, _ in first.identity()[2]), ["m0", "m1"])

    def test_unfinished_change_of_members_is_left_to_etcd(self) -> None:
        first, second = self.etcd(2, "--strict-reconfig-check=false")
        leader, follower = (first, second) if first.call("maintenance/status", {})["leader"] == first.identity()[1] else (second, first)
        follower.process.kill()
        run(KEELSONCTL, f"--endpoints={leader.client}", "--command-timeout=1s", "member", "add", "m9", "--peer-urls=https://127.0.0.1:1")
        leader.process.kill()

        before = leader.files()
        for node in (leader, follower):
            node.start(KEELSON)
        follower.wait_for("during a change of members")
        self.assertTrue(leader.probe("/readyz").content.startswith("cannot take over"))
        self.assertEqual(leader.files(), before)

    def test_empty_member_does_not_join_an_etcd(self) -> None:
        nodes = make_nodes(self, 2)
        start_all(nodes[:1], ETCD)
        for state in ("existing", "new"):
            self.assertIn("cannot join an etcd", nodes[1].refusal(KEELSON, listing(nodes), f"--initial-cluster-state={state}"))

    def test_emptied_member_that_names_only_itself_begins_no_cluster(self) -> None:
        nodes = first, *others = self.etcd(3)
        acknowledged = {"key": first.put("key")}

        def start_empty() -> None:
            first.process.kill()
            shutil.rmtree(first.data)
            first.start(KEELSON)
            first.wait_for("begins no cluster")

        start_empty()
        for node in others:
            node.process.kill()
        for node in others:
            node.start(KEELSON)
            node.wait_for("without this cluster's data")
        start_empty()

        for node in nodes:
            node.process.stop()
        start_all(others, KEELSON, "--takeover-without=m0")
        shutil.rmtree(first.data)
        start_all([first], KEELSON, listing(nodes), "--initial-cluster-state=existing")
        self.assert_have(nodes, acknowledged)

    def test_joining_member_says_what_it_waits_for(self) -> None:
        nodes = make_nodes(self, 2)
        silent = socket.create_server(("127.0.0.1", int(nodes[0].peer.rpartition(":")[2])))
        self.addCleanup(silent.close)
        log = nodes[1].refusal(KEELSON, listing(nodes), "--initial-cluster-state=existing")
        self.assertIn(f"waits for a member at {nodes[0].peer}", log)


class Kills(Case):
    """VOTERS, KILLS and SEED come from the environment."""

    # The files that show how far a killed member had come, from the last step to the first.
    STAGES = ("version", "takeover/chosen", "takeover/*/member", "takeover/*/engine", "etcd-old", "snap")

    def test_kills(self) -> None:
        seed, left = int(os.environ["SEED"]), int(os.environ["KILLS"])
        numbers = random.Random(seed)
        self.stages: collections.Counter[str] = collections.Counter()
        while left > 0:
            case = TakeoverCase()
            case.setUp()
            try:
                left -= self.take_over(case, numbers, left)
            finally:
                case.doCleanups()
        print(f"seed {seed}, kills by stage: {dict(self.stages)}")

    def take_over(self, case: TakeoverCase, numbers: random.Random, limit: int) -> int:
        """Moves a new etcd under writers, and returns the number of kills."""
        nodes = case.etcd(int(os.environ["VOTERS"]), "--snapshot-count=20")
        acknowledged = {f"large/{number}": nodes[0].put(f"large/{number}", "x" * 500_000) for number in range(12)}
        writers = [Writer(node) for node in nodes]
        for writer in writers:
            writer.advance()
        for node in numbers.sample(nodes, len(nodes)):
            time.sleep(numbers.uniform(0, 0.2))
            node.process.kill()
            node.start(KEELSON)

        kills = 0
        while kills < limit and (unfinished := [node for node in nodes if not (node.data / "member/version").exists()]):
            node = numbers.choice(unfinished)
            # Steps take milliseconds or seconds, so a kill follows the start of one.
            step = numbers.choice(["snap", "takeover", "takeover/*/engine", "takeover/*/member*", "etcd-old", "takeover/chosen"])
            node.process.wait_until(lambda node=node, step=step: self.has_reached(node, step), interval=0.001)
            time.sleep(numbers.choice([0, 0.002, 0.02, 0.1]) * numbers.random())
            node.process.kill()
            kills += 1
            self.stages[next(name for name in self.STAGES if any(node.data.glob(f"member/{name}")))] += 1
            if numbers.random() < 0.3:
                self.roll_back(case, node, len(nodes) == 1, acknowledged)
            node.start(KEELSON)

        for node in nodes:
            node.wait_for(READY)
        for writer in writers:
            writer.advance()
            acknowledged |= writer.stop()
        case.assert_have(nodes, acknowledged)
        return kills

    def has_reached(self, node: Node, step: str) -> bool:
        has_begun = "taking over etcd's data" in node.process.log.read_text()
        return (node.data / "member/version").exists() or (has_begun and any(node.data.glob(f"member/{step}")))

    def roll_back(self, case: TakeoverCase, node: Node, is_alone: bool, acknowledged: dict[str, int]) -> None:
        """Puts etcd back for a moment. It must have its data, or refuse to start."""
        if node.files("member/snap")["db"].startswith(b"keelson-fence"):
            return case.assert_fenced(node)
        node.start(ETCD)
        node.wait_for("starting etcd server")
        if is_alone:
            case.assert_have([node], acknowledged)
        return node.process.kill()


if __name__ == "__main__":
    unittest.main()
