"""`keelsonctl rescue` on damaged copies of etcd's directories. The undamaged etcd is the oracle.

SEED and DAMAGES come from the environment. On one result in STARTS, etcd and kube-apiserver are started, unless they have
started on the same keys and values before. With CONTROL, etcd also gets each damaged copy itself.
"""

import copy
import hashlib
import json
import os
import random
import re
import shutil
import struct
import threading
import time
import unittest
from collections import Counter

from dead_etcd import PAGE, Damage, Etcd, Life, copy_directory, encoded, overwrite, start_server, used_bytes
from harness import PEERS, PROGRAMS, Case, must_run, run

KEELSONCTL = PROGRAMS / "keelsonctl"


def fields(message):
    """Decodes a protobuf message of varints and bytes."""
    def varint(position):
        number = shift = 0
        while True:
            number |= (message[position] & 0x7F) << shift
            position, shift = position + 1, shift + 7
            if message[position - 1] < 0x80:
                return number, position

    found, position = {}, 0
    while position < len(message):
        tag, position = varint(position)
        number, position = varint(position)
        found[tag >> 3] = message[position:position + number] if tag & 7 else number
        position += number if tag & 7 else 0
    return found


def read_snapshot(path):
    """Returns each key's value and revision. It is faster than a restore, and shares no code with Keelson."""
    data = path.read_bytes()
    assert hashlib.sha256(data[:-32]).digest() == data[-32:]

    def pairs(page):
        flags, count = struct.unpack_from("<HH", data, page * PAGE + 8)
        for element in range(page * PAGE + 16, page * PAGE + 16 + 16 * count, 16):
            if flags == 1:
                yield from pairs(struct.unpack_from("<Q", data, element + 8)[0])
                continue
            position, key, value = struct.unpack_from("<III", data, element + 4)
            yield data[element + position:element + position + key], data[element + position + key:element + position + key + value]

    bucket = dict(pairs(struct.unpack_from("<Q", data, 32)[0]))[b"key"]
    records = [fields(value) for _, value in pairs(struct.unpack_from("<Q", bucket)[0]) if value]
    return {record[1]: (record.get(5, b""), record[3]) for record in records}


def values(keys):
    return {key: value for key, (value, _) in keys.items()}


class Rescuing(Case):
    def setUp(self):
        super().setUp()
        self.random, self.result = random.Random(int(os.environ["SEED"])), self.folder / "rescued.db"

    def rescue(self, *words):
        """Returns the report, or None if nothing was written."""
        self.result.unlink(missing_ok=True)
        outcome = run(KEELSONCTL, "rescue", *words, self.result, "-o", "json")
        if not self.result.exists():
            self.assertRegex(outcome.stderr, "^Error: nothing was written, because no key")
            return None
        report = json.loads(outcome.stdout)
        self.assertEqual(outcome.returncode, 0 if report["complete"] else 1, outcome.stderr)
        return report

    def restored(self, etcd=None):
        etcd = etcd or Etcd(self, self.folder / "restored")
        shutil.rmtree(etcd.data, ignore_errors=True)
        must_run(PEERS / "bin/etcdutl", "snapshot", "restore", self.result, f"--data-dir={etcd.data}", f"--name={etcd.name}",
                 f"--initial-cluster={etcd.name}={etcd.peer}", f"--initial-advertise-peer-urls={etcd.peer}")
        return etcd.launch("--heartbeat-interval=10", "--election-timeout=100").wait()

    def check_servers(self, life):
        """Fails unless etcd serves the result. Returns why kube-apiserver does not, or None."""
        etcd = self.restored()
        try:
            self.assertEqual(etcd.keys(), read_snapshot(self.result))
            revision = int(etcd.call("kv/put", {"key": encoded(b"next")})["header"]["revision"])
            self.assertGreater(revision, max(revision for _, revision in life.truth.values()))
            try:
                server, client = start_server(self, etcd.url)
            except AssertionError as error:
                return str(error)

            for resource in "configmaps", "secrets":
                client.get(f"/api/v1/{resource}")
            server.kill()
            return None
        finally:
            etcd.process.kill()

    def judge(self, life, report, may_alter=False):
        """Fails for a difference that the report does not cover. Returns the word for the result."""
        def is_lost(revision):
            return any(lost["afterRevision"] < revision <= lost.get("throughRevision", revision) for lost in report["lost"])

        found, named = read_snapshot(self.result), {item["key"].encode() for item in report["doubtful"]}
        is_altered = False
        for key in (found.keys() | life.truth.keys()) - named:
            value, revision = life.truth.get(key, (None, life.deletions.get(key, 0)))
            if found.get(key, (None,))[0] == value or is_lost(revision):
                continue
            # Nothing can show a change within a value of which there is only one copy, without a checksum.
            self.assertTrue(
                may_alter and report["unverifiedKeys"] and found.get(key, (None, 0))[1] == revision and key in life.truth,
                f"{key} is {'missing' if key not in found else 'stale' if value else 'revived'}, from revision {revision}: {report}")
            is_altered = True
        return (
            "altered" if is_altered else "complete" if report["complete"] else "exact" if values(found) == values(life.truth) else "partial"
        )


class Damages(Rescuing):
    def test_nothing_is_lost_in_silence(self):
        lives = [Life(self, self.folder / f"life-{purges}", self.random, purges=purges) for purges in (True, False)]
        outcomes, controls, started, obstacles = Counter(), Counter(), Counter(), {}
        for number in range(int(os.environ["DAMAGES"])):
            life = lives[number % 3 == 2]
            directory = copy_directory(life.first.data, self.folder / "damaged")
            kinds = self.random.choice([
                [self.random.choice(Damage.OF_DATABASE)]] * 3 + [[self.random.choice(Damage.OF_LOG)],
                [self.random.choice(Damage.OF_DATABASE), self.random.choice(Damage.OF_LOG)]])
            damage = Damage(directory, self.random, life.earlier)
            for kind in kinds:
                getattr(damage, kind)()

            # A kubelet starts etcd before anyone can rescue it, and etcd may then cut its log.
            control = None
            if os.environ.get("CONTROL"):
                controls[self.control(life, copy_directory(directory, self.folder / "control"))] += 1
            if self.random.random() < 0.15:
                control = self.control(life, directory)

            # If etcd has gone on from an earlier state, the snapshot is no older one of that history.
            has_snapshot = self.random.random() < 0.2 and control != "silently wrong"

            with self.subTest(number=number, kinds=kinds, after_start=control):
                report = self.rescue(directory, *[f"--snapshot={life.snapshot}"] * has_snapshot)
                outcome = self.judge(life, report, may_alter=kinds[0] in Damage.ALTERING) if report else "nothing"
                if report and number % int(os.environ["STARTS"]) == 0:
                    content = hash(frozenset(values(read_snapshot(self.result)).items()))
                    if content not in obstacles:
                        obstacles[content] = self.check_servers(life)
                    started[content] += 1
                    if obstacles[content]:
                        # A flipped bit can make one of kube-apiserver's own roles invalid.
                        self.assertEqual(outcome, "altered", obstacles[content])
                        outcome = "unusable"
                outcomes[outcome] += 1

        print(f"results: {dict(outcomes)}; tried on {started.total()}, {len(started)} of them different; etcd alone: {dict(controls)}")
        self.assertLessEqual(outcomes["nothing"] + outcomes["unusable"], 1 + 0.05 * outcomes.total())
        self.assertGreater(outcomes["complete"], 0.3 * outcomes.total())

    def control(self, life, directory):
        etcd = copy.copy(life.first)
        etcd.data = directory
        etcd.launch(*life.flags, "--heartbeat-interval=10", "--election-timeout=100")
        etcd.process.may_crash = True
        # An etcd that cannot serve may still accept a request, and never respond.
        deadline = threading.Timer(4, etcd.process.child.kill)
        deadline.start()
        outcome = "dead"
        while outcome == "dead" and etcd.process.child.poll() is None:
            try:
                outcome = "exact" if values(etcd.keys()) == values(life.truth) else "silently wrong"
            except (OSError, AssertionError):
                time.sleep(0.1)
        deadline.cancel()
        etcd.process.kill()
        return outcome


class ThreeMembers(Rescuing):
    def test_the_others_fill_in(self):
        life = Life(self, self.folder / "life", self.random, members=3)
        alone = self.rescue(life.first.data)
        self.assertIn("of 3 members, 1 has shown", alone["lost"][0]["reason"], alone)

        for number in range(int(os.environ["DAMAGES"])):
            directories = [copy_directory(member.data, self.folder / member.name) for member in life.members]
            first = self.random.choice(Damage.OF_DATABASE)
            # Between two copies of a value that differ, only a third can decide.
            second = ["flipped_log", "zeroed_metas"] + ["missing_database"] * (first not in Damage.ALTERING)
            kinds = [first, self.random.choice(second), self.random.choice(Damage.OF_LOG)]
            for directory, kind in zip(directories, kinds, strict=True):
                getattr(Damage(directory, self.random, life.earlier), kind)()
            with self.subTest(number=number, kinds=kinds):
                report = self.rescue(*directories)
                self.assertEqual(self.judge(life, report), "complete", report)
        self.assertIsNone(self.check_servers(life))


class Command(Rescuing):
    def setUp(self):
        super().setUp()
        self.etcd = Etcd(self, self.folder / "etcd")
        self.etcd.launch(f"--initial-cluster=m0={self.etcd.peer}").wait()

    def etcdctl(self, *words, stdin=""):
        return run(PEERS / "bin/etcdctl", f"--endpoints={self.etcd.url}", *words, stdin=stdin)

    def error(self, *words):
        result = run(KEELSONCTL, *words)
        self.assertNotEqual(result.returncode, 0)
        return result.stderr

    def digest(self):
        return {path: hashlib.sha256(path.read_bytes()).digest() for path in self.etcd.data.rglob("*") if path.is_file()}

    def test_refused_requests_stay_refused(self):
        lease = self.etcdctl("lease", "grant", "900").stdout.split()[1]
        for line in (
            "put a/1 x",
            "put a/2 x",
            "put b x",
            f"put leased x --lease={lease}",
            "del a/ --prefix",
            "user add root:r",
            "user add ann:a",
            "role add own",
            "role grant-permission own readwrite ann/ --prefix",
            "user grant-role ann own",
            "auth enable",
            "--user=ann:a put ann/1 x",
            "--user=ann:a put b stolen",
            "--user=ann:a del b",
            "--user=root:r put kept x --ignore-value",
        ):
            self.etcdctl(*line.split())
        self.etcdctl("--user=root:r", "txn", stdin='value("b") = "x"\n\nput then x\n\nput else x\n\n')
        while self.etcd.ends_with_sector():
            self.etcdctl("--user=root:r", "put", "b", "x")
        self.assertIn("a server runs", self.error("rescue", self.etcd.data, self.result))
        self.etcd.process.kill()
        (self.etcd.data / "member/snap/db").unlink()

        before = self.digest()
        self.assertIn("keelsonctl rescue", self.error("snapshot", "restore", self.etcd.data, f"--data-dir={self.folder}/new"))
        self.assertIn("must stay as it is", self.error("rescue", self.etcd.data, self.etcd.data / "out.db"))
        self.assertIn("is not etcd's data directory", self.error("rescue", self.etcd.data / "member", self.result))
        self.assertIn("names no key", self.error("rescue", self.etcd.data, self.result, "--keep=b"))
        output = must_run(KEELSONCTL, "rescue", self.etcd.data, self.result)
        self.assertIn("It has every write", output)
        self.assertIn("exists", self.error("rescue", self.etcd.data, self.result))
        self.assertEqual(self.digest(), before)
        self.assertEqual(values(read_snapshot(self.result)), dict.fromkeys([b"b", b"leased", b"ann/1", b"then"], b"x"))

        must_run(KEELSONCTL, "snapshot", "restore", self.result, f"--data-dir={self.folder}/keelson")
        self.etcd = self.restored()
        self.assertEqual([self.etcdctl("--user=ann:a", "put", key, "y").returncode for key in ("ann/2", "b")], [0, 1])
        self.assertIn("leased", self.etcdctl("--user=root:r", "lease", "timetolive", lease, "--keys").stdout)

    def fill(self, prefix, count=30):
        for number in range(count):
            self.etcd.call("kv/put", {"key": encoded(b"%s%d" % (prefix, number)), "value": encoded(prefix + b"x" * 2000)})
        while self.etcd.ends_with_sector():
            self.etcd.call("kv/put", {"key": encoded(prefix + b"0"), "value": encoded(prefix + b"x" * 2000)})
        return values(self.etcd.keys())

    def save(self, name):
        must_run(PEERS / "bin/etcdctl", f"--endpoints={self.etcd.url}", "snapshot", "save", self.folder / name)
        return self.folder / name

    def check_advice(self, directory):
        self.assertIn("keelsonctl rescue", self.error("snapshot", "restore", directory, f"--data-dir={directory}-new"))
        takeover = run(
            PROGRAMS / "keelson", f"--data-dir={directory}", f"--listen-client-urls={self.etcd.url}", f"--listen-peer-urls={self.etcd.peer}"
        )
        self.assertIn("keelsonctl rescue", takeover.stderr)

    def test_the_printed_steps_stop_at_a_failure_and_can_be_repeated(self):
        truth = self.fill(b"a")
        self.etcd.process.kill()
        manifests = self.folder / "manifests"
        manifests.mkdir()
        steps = "\n".join(line for line in must_run(KEELSONCTL, "rescue", self.etcd.data, self.result).splitlines() if line[:1] == " ")
        steps = steps.replace("/var/lib/etcd", str(self.etcd.data)).replace("/etc/kubernetes", str(self.folder))

        before = self.digest()
        self.assertNotEqual(run("bash", "-c", f"PATH=/usr/bin:/bin\netcdutl() {{ false; }}\n{steps}").returncode, 0)
        self.assertEqual((self.digest(), manifests.exists()), (before, False))
        for _ in range(2):
            must_run("bash", "-c", f"PATH={PEERS}/bin:$PATH\n{steps}")
            self.assertEqual(list(manifests.iterdir()), [])
        self.assertEqual(len(list(self.etcd.data.glob("damaged/member*"))), 2)
        self.assertEqual(values(self.etcd.launch().wait().keys()), truth)

    def test_a_cut_log_or_a_bad_page_stops_the_others(self):
        self.fill(b"a")
        self.save("committed.db")
        self.etcd.process.kill()
        cut, zeroed = (copy_directory(self.etcd.data, self.folder / name) for name in ("cut", "zeroed"))
        log, database = max(cut.glob("member/wal/*.wal")), zeroed / "member/snap/db"
        os.truncate(log, used_bytes(log) // 2 // PAGE * PAGE)
        for found in re.finditer(rb"\n\x03a15", database.read_bytes()):
            overwrite(database, found.start() // PAGE * PAGE, bytes(PAGE))
        for directory in cut, zeroed:
            self.check_advice(directory)

    def test_a_snapshot_from_before_a_restore_has_no_place_in_the_log(self):
        self.fill(b"/old")
        origin = self.save("origin.db")
        self.etcd.process.kill()
        shutil.copy(origin, self.result)
        self.restored(self.etcd)
        self.etcdctl("del", "/old1")
        self.fill(b"new", 60)
        later = self.save("later.db")
        truth = self.fill(b"last")
        self.etcd.process.kill()
        (self.etcd.data / "member/snap/db").unlink()

        for snapshot, flags, is_complete in (origin, ["--keep=/"], False), (later, [], True):
            self.assertEqual(self.rescue(self.etcd.data, f"--snapshot={snapshot}", *flags)["complete"], is_complete)
            self.assertEqual(values(read_snapshot(self.result)), truth)
        self.assertIn(
            "of the same member",
            self.error("rescue", self.etcd.data, copy_directory(self.etcd.data, self.folder / "copy"), self.folder / "x"),
        )

    def begin_on_a_snapshot(self):
        self.fill(b"a")
        shutil.copy(self.save("origin.db"), self.result)
        self.etcd.process.kill()
        self.restored(self.etcd)

    def write_if(self, key, revision, request):
        self.etcdctl("txn", stdin=f'mod("{key}") = "{revision}"\n\n{request}\n\n\n')

    def test_refused_requests_from_before_a_restore_are_no_damage(self):
        self.begin_on_a_snapshot()
        self.write_if("a1", 500, "del a1")
        self.write_if("a2", 500, "put a2 refused")
        self.write_if("event", 0, "put event refused --lease=77")
        self.etcdctl("put", "plain", "refused", "--lease=77")
        truth = self.fill(b"b")
        self.save("committed.db")
        self.etcd.process.kill()

        report = self.rescue(self.etcd.data)
        self.assertEqual((report["complete"], report["damage"]), (True, []), report)
        self.assertEqual(values(read_snapshot(self.result)), truth)

    def test_the_log_corrects_a_stale_last_page(self):
        self.begin_on_a_snapshot()
        self.etcdctl("lease", "revoke", self.etcdctl("lease", "grant", "900").stdout.split()[1])
        self.fill(b"b")
        old = self.save("old.db").read_bytes()[:-32]
        for number in range(8):
            self.write_if(f"created{number}", 0, f"put created{number} {'x' * 600}")
        index = max(re.findall(rb"(?s)consistent_index.{8}", self.save("new.db").read_bytes()))
        revisions = self.etcd.keys()
        self.etcd.process.kill()
        (self.etcd.data / "member/snap/db").write_bytes(re.sub(rb"(?s)consistent_index.{8}", lambda _: index, old))

        report = self.rescue(self.etcd.data)
        self.assertEqual(values(read_snapshot(self.result)).keys() ^ revisions.keys(), set(), report)
        self.assertIn("a page of it is stale", str(report["damage"]))

        log = max(self.etcd.data.glob("member/wal/*.wal"))
        overwrite(log, log.read_bytes().index(b"created3") // 512 * 512, bytes(512))
        first_missing = min(revision for key, (_, revision) in revisions.items() if key.startswith(b"created"))
        self.assertEqual(self.rescue(self.etcd.data)["lost"][0]["afterRevision"], first_missing - 1)

    def test_a_stale_index_replays_nothing_twice(self):
        self.fill(b"a")
        index = max(re.findall(rb"(?s)consistent_index.{8}", self.save("old.db").read_bytes()))
        self.write_if("gone", 0, "put gone x")
        self.write_if("gone", self.etcd.keys()[b"gone"][1], "del gone")
        self.etcd.compact()
        truth = self.fill(b"b")
        new = self.save("new.db").read_bytes()[:-32]
        self.etcd.process.kill()
        (self.etcd.data / "member/snap/db").write_bytes(re.sub(rb"(?s)consistent_index.{8}", lambda _: index, new))

        report = self.rescue(self.etcd.data)
        self.assertEqual(values(read_snapshot(self.result)).keys() ^ truth.keys(), set(), report)

    def test_the_log_that_etcd_has_cut_is_read(self):
        truth = self.fill(b"a", 60)
        self.save("committed.db")
        self.etcd.process.kill()
        log = max(self.etcd.data.glob("member/wal/*.wal"))
        overwrite(log, log.read_bytes().index(b"a30") // 512 * 512 + 512, bytes(512))
        self.etcd.launch().process.wait_until(lambda: log.stat().st_size < 1 << 20)
        self.etcd.process.kill()

        self.check_advice(self.etcd.data)
        self.assertTrue(self.rescue(self.etcd.data)["complete"])
        self.assertEqual(values(read_snapshot(self.result)), truth)
        (self.etcd.data / "member/snap/db").unlink()
        self.assertFalse(self.rescue(self.etcd.data)["complete"])
        self.assertIn(b"a59", read_snapshot(self.result))

    def test_a_start_of_etcd_hides_no_loss(self):
        self.fill(b"a")
        self.etcd.process.kill()
        log = max(self.etcd.data.glob("member/wal/*.wal"))
        os.truncate(log, log.read_bytes().index(b"a20") + 1000)
        (self.etcd.data / "member/snap/db").unlink()
        self.etcd.launch().wait()
        self.fill(b"b")
        self.etcd.process.kill()

        self.check_advice(self.etcd.data)
        self.assertIn("etcd has dropped entries", self.rescue(self.etcd.data)["lost"][0]["reason"])

    def test_a_new_log_beside_an_old_snapshot_is_not_complete(self):
        self.fill(b"a", 600)
        self.etcd.process.wait_until(lambda: list(self.etcd.data.glob("member/snap/*.snap")))
        self.etcd.process.kill()
        shutil.rmtree(self.etcd.data / "member/wal")
        (self.etcd.data / "member/snap/db").unlink()
        self.etcd.launch(f"--initial-cluster=m0={self.etcd.peer}").wait()
        self.fill(b"b")
        self.etcd.process.kill()

        self.assertFalse(self.rescue(self.etcd.data)["complete"])

    def test_a_hole_is_no_torn_end(self):
        self.fill(b"")
        self.etcd.process.kill()
        log = max(self.etcd.data.glob("member/wal/*.wal"))
        overwrite(log, used_bytes(log) // 2 // PAGE * PAGE, bytes(PAGE))

        self.check_advice(self.etcd.data)
        (self.etcd.data / "member/snap/db").unlink()
        self.assertIn("the log lacks the entries", self.rescue(self.etcd.data)["lost"][0]["reason"])
        self.assertIn(b"29", read_snapshot(self.result))

    def test_what_may_be_deleted_returns_only_on_request(self):
        keys = [b"/other/configmaps/default/a", b"/other/rolebindings/default/a"]
        for key in keys:
            self.etcd.call("kv/put", {"key": encoded(key), "value": "AA=="})
        self.save("older.db")
        self.etcd.process.kill()
        shutil.rmtree(self.etcd.data / "member/wal")
        (self.etcd.data / "member/snap/db").write_bytes(b"")

        older = self.etcd.data, f"--snapshot={self.folder}/older.db"
        for flags, kept in ([], []), (["--keep-doubtful"], keys[:1]), (["--keep=/other/rolebindings/"], keys[1:]):
            report = self.rescue(*older, *flags)
            self.assertEqual(list(read_snapshot(self.result)), kept)
            self.assertEqual(
                [(item["key"].encode(), item["reason"]) for item in report["doubtful"]], [(key, "mayBeDeleted") for key in keys]
            )


if __name__ == "__main__":
    unittest.main()
