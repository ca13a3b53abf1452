"""A member in a memory cgroup gets every kind of request at its documented limit, from many clients at once."""

import base64
import json
import os
import random
import re
import time
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import grpc
from harness import TIMEOUT_SECONDS, Case, Member, encryption, named, until
from http_client import Connection
from mock_server import MockServer

MIB = 1 << 20
SEED = int(os.environ.get("SEED", "1"))
CLIENTS = 40
REQUESTS = int(os.environ.get("REQUESTS", "240"))
ROUTES = "/apis/keelson.dev/v1"
# The data of a Secret or ConfigMap, the value of a put, and the body of a Kubernetes request, less their envelopes.
DATA_BYTES = MIB - 1024
VALUE_BYTES = 3 * MIB // 2 - 1024
BODY_BYTES = 3 * MIB - 1024
SERVED, BUSY, TOO_LARGE = "served", "busy", "too large"


def core(namespace, resource):
    return f"/api/v1/namespaces/{namespace}/{resource}"


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, content: bytes) -> bytes:
    """Encodes a length-delimited field of a protobuf message."""
    return varint(number << 3 | 2) + varint(len(content)) + content


def prefix(key):
    return field(1, key + b"/") + field(2, key + b"0")


def nested(message, number):
    """Yields the length-delimited fields with this number. Other fields must be of that kind, or varints."""
    position = 0

    def read_varint():
        nonlocal position
        value, shift = 0, 0
        while True:
            byte = message[position]
            position += 1
            value |= (byte & 127) << shift
            shift += 7
            if byte < 128:
                return value

    while position < len(message):
        tag, length = read_varint(), read_varint()
        if tag & 7 == 2:
            position += length
            if tag >> 3 == number:
                yield message[position - length:position]


def read_all(responses):
    for _ in responses:
        pass


def memory_group(case, mebibytes):
    """Makes a cgroup with a limit, as a container has. In version 1 it lies below the test's own."""
    own = re.search(r"^\d+:memory:(.*)$", Path("/proc/self/cgroup").read_text(), re.MULTILINE)
    folder = Path("/sys/fs/cgroup" + (f"/memory{own[1]}" if own else "")) / f"keelson-test-{os.getpid()}"
    try:
        folder.mkdir()
        case.addCleanup(folder.rmdir)
        (folder / ("memory.limit_in_bytes" if own else "memory.max")).write_text(str(mebibytes * MIB))
    except OSError as error:
        case.skipTest(f"no memory cgroup: {error}")
    return folder


def confine(member: Member, mebibytes: int) -> None:
    group = memory_group(member.case, mebibytes)
    member.wrapper = ["sh", "-c", f'echo $$ > {group}/cgroup.procs && exec "$@"', "sh"]


def open_channel(member: Member) -> grpc.Channel:
    options = [("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1), ("grpc.enable_http_proxy", 0)]
    return grpc.insecure_channel(member.endpoint.removeprefix("http://"), options)


def metric(member, name):
    """Returns the sum over all labels."""
    values = re.findall(rf"^{name}(?:{{.*}})? (\S+)$", member.etcd("/metrics").content, re.MULTILINE)
    assert values, name
    return sum(map(float, values))


def put_values(member: Member, key: bytes, count: int, value: bytes) -> None:
    """Writes keys with a prefix, in transactions of about 1 MB."""
    step = min(100, MIB // len(value))
    with open_channel(member) as channel:
        for first in range(0, count, step):
            puts = (field(1, b"%s/%05d" % (key, n)) + field(2, value) for n in range(first, min(count, first + step)))
            channel.unary_unary("/etcdserverpb.KV/Txn")(b"".join(field(2, field(2, put)) for put in puts), timeout=TIMEOUT_SECONDS)


class Requests:
    """Each method sends one kind of request once, and returns its outcome. Its argument picks the user and the object."""

    def __init__(self, case, mebibytes):
        tokens = case.folder / "tokens"
        tokens.write_text("".join(f'token{n},user{n},{n},"system:masters"\n' for n in range(CLIENTS)))
        (case.folder / "backups").mkdir()
        self.member = Member(
            case, f"--token-auth-file={tokens}", encryption(case.folder / "keys", ["secrets"], "a"),
            f"--backup-target=file://{case.folder}/backups")
        confine(self.member, mebibytes)
        self.member.start()
        self.noise = random.Random(SEED).randbytes(2 * MIB)
        self.text = self.noise.hex()
        self.deletions = {}

    def secret(self, name, size):
        return named(name, data={"release": base64.b64encode(self.noise[:size]).decode()})

    def config_map(self, name, size):
        return named(name, apiVersion="v1", kind="ConfigMap", data={"text": self.text[:size]})

    def fill(self, namespace, resource, objects):
        self.member.create("/api/v1/namespaces", named(namespace))
        with closing(self.member.connect()) as connection:
            for body in objects:
                assert connection.call("POST", core(namespace, resource), body).status == 201

    def add_releases(self):
        self.fill("releases", "secrets", (self.secret(f"s{n}", 100_000) for n in range(300)))

    def add_bulk(self, count):
        """Adds values of 47,500 bytes, which no other request reads."""
        put_values(self.member, b"bulk", count, self.noise[:47_500])

    def add_accident(self, namespace, count):
        self.fill(namespace, "configmaps", (self.config_map(f"c{n}", DATA_BYTES) for n in range(count)))
        start = self.member.get("/api/v1/namespaces")["metadata"]["resourceVersion"]
        for n in range(count):
            self.member.must("DELETE", f"{core(namespace, 'configmaps')}/c{n}")
        self.deletions[namespace] = start

    def add_large_values(self):
        self.first_put = int(self.member.get("/api/v1/namespaces")["metadata"]["resourceVersion"]) + 1
        for n in range(CLIENTS):
            assert self.put(n) == SERVED

    def add_webhook(self):
        """The webhook replaces the data of each ConfigMap in one namespace, so its response is large too."""
        patch = json.dumps([{"op": "add", "path": "/data/text", "value": self.text[1:DATA_BYTES]}])
        verdict = {"allowed": True, "patchType": "JSONPatch", "patch": base64.b64encode(patch.encode()).decode()}

        def respond(path, headers, review):
            response = verdict | {"uid": review["request"]["uid"]}
            return 200, {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response}

        server = MockServer(self.member.case, respond)
        self.fill("hooked", "configmaps", [])
        self.member.create("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", named("large", webhooks=[{
            "name": "large.example.test", "sideEffects": "None", "admissionReviewVersions": ["v1"], "timeoutSeconds": 30,
            "clientConfig": {"url": server.url, "caBundle": base64.b64encode(server.ca.read_bytes()).decode()},
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "hooked"}},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["configmaps"]}]}]))

    def add_versions(self):
        """Gives an apply set a first version of large objects, and a second one without their data."""
        for size in DATA_BYTES, 1:
            items = [self.config_map(f"versioned{index}", size) for index in range(2)]
            body = {"apiVersion": "v1", "kind": "List", "items": items}
            self.member.create(f"{ROUTES}/apply?defaultNamespace=applied&applySet=app", body)

    def add_everything(self):
        self.add_releases()
        self.fill("large", "configmaps", (self.config_map(f"c{n}", DATA_BYTES) for n in range(CLIENTS)))
        self.fill("applied", "configmaps", [])
        self.widgets = self.member.define("widgets", "Widget")
        self.add_versions()
        self.add_webhook()
        self.add_large_values()
        self.add_accident("slip", 4)
        self.add_accident("disaster", 100)

    def send(self, n, method, path, body=None, headers=None, url=None):
        """Reads the response at about 50 MB/s, as a client that decodes it."""
        with closing(Connection(url or self.member.url, "" if url else f"token{n % CLIENTS}", self.member.tls)) as connection:
            response = connection.stream(method, path, body, headers)
            start = response.read(500)
            while response.read(MIB):
                time.sleep(0.02)
        if response.status == 429:
            assert url or response.getheader("Retry-After"), start
            return BUSY
        assert response.status < 300 or response.status == 413, (response.status, start)
        return TOO_LARGE if response.status == 413 else SERVED

    def call(self, method, message, read=None):
        """`read` consumes the responses of a stream."""
        with open_channel(self.member) as channel:
            try:
                if read:
                    read(channel.unary_stream(method)(message, timeout=TIMEOUT_SECONDS))
                else:
                    channel.unary_unary(method)(message, timeout=TIMEOUT_SECONDS)
            except grpc.RpcError as error:
                if error.code() == grpc.StatusCode.INVALID_ARGUMENT and "memory" in error.details():
                    return TOO_LARGE
                assert error.code() == grpc.StatusCode.RESOURCE_EXHAUSTED, error
                assert "space exceeded" not in error.details(), error
                return BUSY
        return SERVED

    def page(self, n):
        return self.send(n, "GET", "/api/v1/secrets?limit=500")

    def page_of_large_objects(self, n):
        accept = ["application/json", "application/vnd.kubernetes.protobuf", "application/yaml"][n % 3]
        return self.send(n, "GET", core("large", "configmaps") + "?limit=10000", headers={"Accept": accept})

    def whole_list(self, n):
        return self.send(n, "GET", core("large", "configmaps"), headers={"Accept-Encoding": ["gzip", "identity"][n % 2]})

    def watch(self, n):
        return self.send(n, "GET", core("large", "configmaps") + "?watch=true&timeoutSeconds=2")

    def watch_deletions(self, n):
        """The record of a deletion is small, but its event has the whole object."""
        query = f"?watch=true&timeoutSeconds=2&resourceVersion={self.deletions['disaster']}"
        return self.send(n, "GET", core("disaster", "configmaps") + query)

    def get(self, n):
        return self.send(n, "GET", f"{core('large', 'configmaps')}/c{n % CLIENTS}")

    def patch(self, n):
        return self.send(n, "PATCH", f"{core('large', 'configmaps')}/c{n % CLIENTS}", {"data": {"run": str(n)}})

    def create(self, n):
        body = json.dumps(self.secret(f"new{n}", DATA_BYTES)).ljust(BODY_BYTES)
        return self.send(n, "POST", core("default", "secrets"), body)

    def create_through_webhook(self, n):
        return self.send(n, "POST", core("hooked", "configmaps") + "?dryRun=All", self.config_map(f"h{n}", DATA_BYTES))

    def create_dense(self, n):
        """Small values take many times their size once they are decoded."""
        body = named(f"w{n}", apiVersion="example.test/v1", kind="Widget", spec=[{"a": 0}] * (VALUE_BYTES // 8))
        return self.send(n, "POST", self.widgets + "?dryRun=All", json.dumps(body, separators=(",", ":")))

    def delete_collection(self, n):
        return self.send(n, "DELETE", core("releases", "secrets") + "?dryRun=All&fieldSelector=metadata.name=s1")

    def history(self, n):
        return self.send(n, "GET", f"{ROUTES}/history?resource=configmaps&namespace=large&name=c{n % CLIENTS}")

    def apply(self, n, count=2, size=DATA_BYTES):
        items = [self.config_map(f"a{n}-{index}", size) for index in range(count)]
        return self.send(n, "POST", f"{ROUTES}/apply?defaultNamespace=applied", {"apiVersion": "v1", "kind": "List", "items": items})

    def apply_most_bytes(self, n):
        return self.apply(n, count=32)

    def apply_most_objects(self, n):
        return self.apply(n, count=10_000, size=100)

    def rollback(self, n):
        return self.send(n, "POST", f"{ROUTES}/apply?namespace=applied&applySet=app&rollbackTo=1&dryRun=All&diff=true")

    def backup(self, n):
        self.member.create(f"{ROUTES}/backups", named(f"b{n}", apiVersion="keelson.dev/v1", kind="Backup"))
        return SERVED

    def undo(self, n, namespace="slip", **fields):
        body = {"objects": [{"resource": "configmaps"}], "at": self.deletions[namespace], "dryRun": True}
        return self.send(n, "POST", f"{ROUTES}/recover", body | {"undo": {"namespace": namespace}} | fields)

    def undo_disaster(self, n):
        return self.undo(n, "disaster")

    def recover_disaster(self, n):
        body = {"objects": [{"resource": "configmaps", "namespace": "disaster"}], "dryRun": True, "diff": True}
        return self.send(n, "POST", f"{ROUTES}/recover", body)

    def put(self, n):
        return self.call("/etcdserverpb.KV/Put", field(1, b"large/%d" % (n % CLIENTS)) + field(2, self.noise[:VALUE_BYTES]))

    def range(self, _):
        # The last field is a limit of 20 keys.
        return self.call("/etcdserverpb.KV/Range", prefix(b"large") + bytes([3 << 3, 20]))

    def range_stream(self, _):
        return self.call("/etcdserverpb.KV/RangeStream", prefix(b"large"), read_all)

    def range_stream_with_pause(self, _):
        def read(responses):
            next(responses)
            time.sleep(4)
            read_all(responses)

        return self.call("/etcdserverpb.KV/RangeStream", prefix(b"large"), read)

    def watch_keys(self, key, start):
        """Reads 20 MiB of past events, with their previous values."""
        def read(responses):
            count = 0
            while count < 20 * MIB:
                count += len(next(responses))

        creation = prefix(key) + bytes([3 << 3]) + varint(start) + bytes([6 << 3, 1])
        return self.call("/etcdserverpb.Watch/Watch", field(1, creation), read)

    def etcd_watch(self, _):
        return self.watch_keys(b"large", self.first_put)

    def etcd_watch_deletions(self, _):
        return self.watch_keys(b"/registry/configmaps/disaster", int(self.deletions["disaster"]) + 1)

    def gateway_range(self, n):
        body = {"key": base64.b64encode(b"large/").decode(), "range_end": base64.b64encode(b"large0").decode(), "limit": 4}
        return self.send(n, "POST", "/v3/kv/range", body, url=self.member.endpoint)

    def batch(self, _, count=3):
        puts = (field(1, b"batch/%d" % index) + field(2, self.noise[:DATA_BYTES]) for index in range(count))
        return self.call("/keelson.v1.Batch/Txn", b"".join(field(2, field(2, put)) for put in puts))

    def batch_most_bytes(self, n):
        return self.batch(n, count=64)

    def snapshot(self, _):
        return self.call("/etcdserverpb.Maintenance/Snapshot", b"", read_all)


# A member with 256 MiB serves each of these when it is idle.
ORDINARY = [
    Requests.page, Requests.page_of_large_objects, Requests.whole_list, Requests.watch, Requests.get, Requests.patch,
    Requests.create, Requests.delete_collection, Requests.history, Requests.apply, Requests.undo,
    Requests.watch_deletions, Requests.create_through_webhook, Requests.rollback, Requests.backup,
    Requests.etcd_watch, Requests.etcd_watch_deletions,
    Requests.put, Requests.range, Requests.range_stream, Requests.gateway_range, Requests.batch, Requests.snapshot]
# It may refuse these for good.
EXTREME = [
    Requests.apply_most_bytes, Requests.apply_most_objects, Requests.undo_disaster, Requests.recover_disaster,
    Requests.batch_most_bytes, Requests.create_dense]


class Limits(Case):
    def together(self, requests, kinds):
        """Sends the requests from all clients, and counts their outcomes. A small write follows each, and must pass."""
        def send(n):
            outcome = kinds[n](requests, n)
            requests.member.create(core("default", "configmaps"), {"metadata": {"generateName": "small-"}})
            return kinds[n].__name__, outcome

        with ThreadPoolExecutor(CLIENTS) as clients:
            outcomes = [clients.submit(send, n) for n in range(len(kinds))]
        self.assertIsNone(requests.member.process.child.poll(), requests.member.process.log.read_text()[-2000:])
        return Counter(outcome.result() for outcome in outcomes)

    def mix(self, mebibytes, bulk_keys=0):
        requests = Requests(self, mebibytes)
        requests.add_bulk(bulk_keys)
        requests.add_everything()
        generator = random.Random(SEED)
        kinds = EXTREME + ORDINARY + generator.choices(ORDINARY * 3 + EXTREME, k=REQUESTS)
        generator.shuffle(kinds)
        outcomes = self.together(requests, kinds)
        peak = re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{requests.member.process.child.pid}/status").read_text())[1]
        print(f"{mebibytes} MiB, peak resident {int(peak) >> 10} MiB: {sorted(outcomes.items())}")
        self.assertNotIn("keys and leases use too much memory", requests.member.process.log.read_text())

        def phases():
            return {backup.get("status", {}).get("phase") for backup in requests.member.get(f"{ROUTES}/backups")["items"]}

        until(lambda: phases() == {"Completed"}, "the backups")
        for n, kind in enumerate(ORDINARY, len(kinds)):
            until(lambda: metric(requests.member, "keelson_request_memory_bytes") == 0, "the release of all reservations")
            self.assertEqual(kind(requests, n), SERVED, kind.__name__)

    def test_mix_in_256_mebibytes(self):
        self.mix(256)

    def test_mix_in_512_mebibytes(self):
        self.mix(512)

    def test_mix_beside_a_full_store(self):
        self.mix(1024, bulk_keys=10_000)

    def test_forty_paged_lists(self):
        requests = Requests(self, 512)
        requests.add_releases()
        self.assertIn(("page", SERVED), self.together(requests, [Requests.page] * CLIENTS))

        names, token = [], ""
        while token is not None:
            page = requests.member.get(f"/api/v1/secrets?limit=500&continue={token}")
            self.assertLess(len(page["items"]), 300)
            names += [item["metadata"]["name"] for item in page["items"] if item["metadata"]["namespace"] == "releases"]
            token = page["metadata"].get("continue")
        self.assertEqual(names, sorted(f"s{n}" for n in range(300)))

    def test_forty_watches_of_large_deletions(self):
        requests = Requests(self, 256)
        requests.add_accident("disaster", 100)
        requests.add_large_values()
        outcomes = self.together(requests, [Requests.watch_deletions, Requests.etcd_watch_deletions, Requests.etcd_watch] * (CLIENTS // 3))
        self.assertEqual({outcome for _, outcome in outcomes}, {SERVED})

    def test_clients_that_pause(self):
        requests = Requests(self, 256)
        requests.add_large_values()
        self.assertIn(("range_stream_with_pause", SERVED), self.together(requests, [Requests.range_stream_with_pause] * CLIENTS))
        self.assertGreater(metric(requests.member, "keelson_delayed_requests_total"), 0)
        self.assertEqual(metric(requests.member, "keelson_stalled_connections_total"), 0)

    def test_clients_that_stop_reading(self):
        requests = Requests(self, 256)
        requests.add_large_values()
        channels = [self.enterContext(open_channel(requests.member)) for _ in range(CLIENTS)]
        streams = [channel.unary_stream("/etcdserverpb.KV/RangeStream")(prefix(b"large")) for channel in channels]
        until(lambda: metric(requests.member, "keelson_delayed_requests_total") > 0, f"{len(streams)} streams to fill the budget")

        self.assertEqual(requests.range_stream(0), SERVED)
        self.assertGreater(metric(requests.member, "keelson_stalled_connections_total"), 0)

    def test_undo_of_a_busy_period(self):
        requests = Requests(self, 256)
        requests.add_accident("slip", 1)
        requests.fill("reports", "configmaps", [requests.config_map("report", 900_000)])
        requests.deletions["reports"] = requests.deletions["slip"]
        for n in range(250):
            requests.member.must("PATCH", core("reports", "configmaps") + "/report", {"data": {"run": str(n)}})
        self.assertEqual(requests.undo(0, "reports"), TOO_LARGE)
        self.assertEqual(requests.undo(0, "slip", dryRun=False), SERVED)
        self.assertEqual(requests.member.status(core("slip", "configmaps") + "/c0"), 200)


class ValuesOnDisk(Case):
    """A member without the Kubernetes API keeps unused values only on disk."""

    VALUE = random.Random(SEED).randbytes(10_000)
    # The `prev_kv` fields of a deletion and of a watch.
    DELETE_WITH_VALUES = bytes([3 << 3, 1])
    WATCH_WITH_VALUES = bytes([6 << 3, 1])

    def start_member(self, mebibytes, keys, value=VALUE):
        self.member = Member(self)
        self.member.flags = [flag for flag in self.member.flags if not flag.startswith("--listen-kube-urls")]
        confine(self.member, mebibytes)
        self.member.launch()
        self.member.process.wait_until(lambda: "ready to serve client requests" in self.member.process.log.read_text())
        put_values(self.member, b"cold", keys, value)
        until(lambda: metric(self.member, "keelson_values_on_disk") > keys // 2, "the eviction of the values")

    def call(self, method, message):
        with open_channel(self.member) as channel:
            return channel.unary_unary(f"/etcdserverpb.KV/{method}")(message, timeout=TIMEOUT_SECONDS)

    def count_values(self, message, number, value=VALUE):
        """Counts the key-value pairs in a field that have the value."""
        return sum(next(nested(pair, 5), None) == value for pair in nested(message, number))

    def assert_refused_for_good(self, method, message):
        with self.assertRaises(grpc.RpcError) as refusal:
            self.call(method, message)
        self.assertEqual(refusal.exception.code(), grpc.StatusCode.INVALID_ARGUMENT)
        self.assertRegex(refusal.exception.details(), r"the request needs more than the \d+ MiB of memory")
        self.assertIn("select less at a time, or give the member more memory", refusal.exception.details())

    def test_concurrent_reads_wait_for_memory(self):
        self.start_member(512, 5_000)

        def unary_range():
            return self.count_values(self.call("Range", prefix(b"cold")), 2)

        def transaction():
            [step] = nested(self.call("Txn", field(2, field(1, prefix(b"cold")))), 3)
            return self.count_values(next(nested(step, 1)), 2)

        def gateway():
            keys = {"key": base64.b64encode(b"cold/").decode(), "range_end": base64.b64encode(b"cold0").decode()}
            response = self.member.etcd("/v3/kv/range", keys | {"limit": 2_000})
            self.assertEqual(response.status, 200, response.content)
            return len(response.content["kvs"])

        with ThreadPoolExecutor(12) as clients:
            counts = list(clients.map(lambda read: read(), [unary_range, transaction, gateway] * 4))
        self.assertEqual(counts, [5_000, 5_000, 2_000] * 4)
        self.assertGreater(metric(self.member, "keelson_delayed_requests_total"), 0)
        until(lambda: metric(self.member, "keelson_request_memory_bytes") == 0, "the release of all reservations")

    def test_requests_that_can_never_fit(self):
        value = self.VALUE * 10
        self.start_member(256, 1_200, value)
        self.assert_refused_for_good("Range", prefix(b"cold"))
        self.assert_refused_for_good("Txn", field(2, field(1, prefix(b"cold"))))
        self.assert_refused_for_good("DeleteRange", prefix(b"cold") + self.DELETE_WITH_VALUES)
        self.assertEqual(self.count_values(self.call("Range", field(1, b"cold/00000")), 2, value), 1)

    def test_deletion_returns_values_that_fit_the_budget(self):
        self.start_member(512, 6_000)
        self.assertEqual(self.count_values(self.call("DeleteRange", prefix(b"cold") + self.DELETE_WITH_VALUES), 3), 6_000)

    def watch_deletion(self, mebibytes, keys, watches):
        self.start_member(mebibytes, keys)
        creation = field(1, prefix(b"cold") + self.WATCH_WITH_VALUES)
        channels = [self.enterContext(open_channel(self.member)) for _ in range(watches)]
        streams = [channel.unary_stream("/etcdserverpb.Watch/Watch")(creation, timeout=3 * TIMEOUT_SECONDS) for channel in channels]
        for stream in streams:
            next(stream)

        def previous_values(stream):
            counts = []
            while len(counts) < keys:
                response = next(stream)
                events = list(nested(response, 11))
                self.assertTrue(events, f"the watch was cancelled: {response.hex()}")
                counts += [self.count_values(event, 3) for event in events]
            return Counter(counts)

        with ThreadPoolExecutor(watches) as clients:
            received = [clients.submit(previous_values, stream) for stream in streams]
            self.call("DeleteRange", prefix(b"cold"))
        self.assertIsNone(self.member.process.child.poll(), self.member.process.log.read_text()[-2000:])
        self.assertEqual([counts.result() for counts in received], [{1: keys}] * watches)

    def test_gateway_watches_of_a_deletion(self):
        """Their JSON is not streamed, so a watch that finds no memory gets an error, and resumes later."""
        count = 3_400
        self.start_member(512, count)
        keys = {"key": base64.b64encode(b"cold/").decode(), "range_end": base64.b64encode(b"cold0").decode()}

        def watch(**fields):
            connection = self.enterContext(closing(Connection(self.member.endpoint, "", self.member.tls)))
            stream = connection.stream("POST", "/v3/watch", {"create_request": keys | {"prev_kv": True} | fields})
            return stream, int(json.loads(stream.readline())["result"]["header"]["revision"])

        def outcome(stream):
            line = json.loads(stream.readline())
            return len(line["result"]["events"]) if "result" in line else line["error"]["message"].split("; ")[-1]

        streams, revisions = zip(*(watch() for _ in range(8)), strict=True)
        with ThreadPoolExecutor(len(streams)) as clients:
            outcomes = clients.map(outcome, streams)
            self.call("DeleteRange", prefix(b"cold"))
        self.assertLessEqual(set(outcomes), {count, "try again, or use gRPC"})

        until(lambda: metric(self.member, "keelson_request_memory_bytes") == 0, "the release of all reservations")
        resumed, _ = watch(start_revision=revisions[0] + 1)
        self.assertEqual(outcome(resumed), count)

    def test_twenty_watches_of_a_deletion(self):
        self.watch_deletion(512, keys=5_000, watches=20)

    def test_four_watches_of_a_huge_deletion(self):
        self.watch_deletion(1024, keys=30_000, watches=4)


if __name__ == "__main__":
    unittest.main()
