"""A writer tries to store FACTOR times the quota, while 1,000 nodes and another team keep writing."""

import base64
import itertools
import json
import os
import threading
import unittest
from collections.abc import Callable
from contextlib import closing

from harness import PEERS, PORTS, PROGRAMS, Case, Client, EnvtestFiles, Member, must_run, named, until
from http_client import Connection, request
from review.support import core
from teams import NAMESPACES, config_map, define_things, thing, things

QUOTA, SIZE, NODES = 16 << 20, 200_000, 1_000
FLAGS = [f"--quota-backend-bytes={QUOTA}"]
TEAMS = ["quiet", *(f"team-{number}" for number in range(9))]
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


class Others(threading.Thread):
    """Renews the nodes' Leases in turn. In between, nodes report their status and the team replaces a ConfigMap."""

    def __init__(self, api: Client) -> None:
        super().__init__(daemon=True)
        self.connection, self.failures, self.count, self.ends = api.connect(), [], 0, threading.Event()
        for node in range(NODES):
            self.write("POST", "/api/v1/nodes", named(f"n{node}"))
            self.write("POST", LEASES, named(f"n{node}", spec={"holderIdentity": f"n{node}"}))

    def write(self, method: str, path: str, body: object = None) -> None:
        response = self.connection.call(method, path, body)
        self.count += 1
        if response.status >= 300:
            self.failures.append(f"{method} {path}: {response.content}")

    def run(self) -> None:
        for step in itertools.takewhile(lambda _: not self.ends.wait(0.005), itertools.count()):
            self.write("PATCH", f"{LEASES}/n{step % NODES}", {"spec": {"renewTime": f"2030-01-01T00:00:00.{step:06}Z"}})
            if step % 10 == 0:
                self.write("PATCH", f"/api/v1/nodes/n{step // 10 % NODES}/status", {"status": {"nodeInfo": {"bootID": str(step)}}})
                self.write("POST", core("configmaps", "quiet"), config_map(f"m{step}", 5_000))
                self.write("DELETE", f"{core('configmaps', 'quiet')}/m{step}")


class Flood(Case):
    def test_member(self) -> None:
        member = Member(self, "--unsafe-no-fsync", *FLAGS).start()
        self.check(member, member.endpoint)

    def test_kube_apiserver(self) -> None:
        _, store = self.start_etcd(PROGRAMS / "keelson", *FLAGS)
        files, port = EnvtestFiles(self.folder), next(PORTS)
        server = self.start(
            PEERS / "kubernetes/bin/kube-apiserver",
            *files.flags(port, store),
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
        )
        api = files.client(port)
        server.wait_until(lambda: api.status("/readyz") == 200)
        self.check(api, store)

    def check(self, api: Client, store: str) -> None:
        until(lambda: api.status(f"{NAMESPACES}/kube-node-lease") == 200, "the system namespaces")
        for name in TEAMS:
            api.create(NAMESPACES, named(name))
        define_things(api)
        api.create(core("resourcequotas", "team-1"), named("storage", spec={"hard": {"keelson.dev/storage": "1Ki"}}))
        self.assertIn("storage budget of 1.0 KiB", api.call("POST", things("team-1"), thing("a", 2_000))[1]["message"])
        api.must("DELETE", core("resourcequotas/storage", "team-1"))
        others = Others(api)
        others.start()
        control = [PROGRAMS / "keelsonctl", "--endpoints", store, "--command-timeout=60s", "--dial-timeout=60s"]

        def metric(name: str) -> float:
            lines = request(store, "GET", "/metrics").content.splitlines()
            return sum(float(line.split()[-1]) for line in lines if line.startswith(name + " "))

        def flood(group: str, write: Callable[[int], tuple], delete: Callable[[], object]) -> None:
            results = [write(number) for number in range(int(os.environ["FACTOR"]) * QUOTA // SIZE)]

            def is_full() -> bool:
                """Behind a kube-apiserver, the last flood takes space until the member has compacted it."""
                results.append(write(len(results)))
                return results[-1][0] >= 300 and metric(f'keelson_storage_bytes{{group="{group}"}}') > 0.7 * QUOTA

            until(is_full, "the writer to fill the store")
            errors = [str(result[1]) for result in results if result[0] >= 300]
            self.assertLess((len(results) - len(errors)) * SIZE, QUOTA)
            self.assertEqual([error for error in errors if f"{group} uses" not in error], [])
            report = json.loads(must_run(*control, "kube", "usage", "-o", "json"))
            self.assertEqual([each["name"] for each in report["groups"] if each.get("dominant")], [group])
            # These are the two conditions of the alert KeelsonGroupFillsStore.
            dominant = f'keelson_storage_dominant{{group="{group}"}}'
            self.assertEqual(metric(dominant), 1)
            self.assertGreater(metric("keelson_quota_used_bytes"), 0.6 * QUOTA)
            count = others.count
            until(lambda: others.count > count + 300, "the others to write into the full store")

            delete()
            self.assertEqual(metric(dominant), 0)
            self.assertLess(write(0)[0], 300)
            delete()

        with closing(api.connect()) as kube, closing(Connection(store)) as etcd:
            maps = core("configmaps", "team-0")
            flood(
                "resource configmaps in namespace team-0",
                lambda number: kube.call("POST", maps, config_map(f"m{number}", SIZE)),
                lambda: api.must("DELETE", maps),
            )
            flood(
                "resource things.example.test",
                lambda number: kube.call("POST", things(TEAMS[number % 10]), thing(f"t{number}", SIZE)),
                lambda: [api.must("DELETE", things(name)) for name in TEAMS],
            )
            flood(
                "prefix /raw/",
                lambda number: etcd.call("POST", "/v3/kv/put", {"key": encoded(f"/raw/{number}/a"), "value": encoded("x" * SIZE)}),
                lambda: must_run(*control, "del", "--prefix", "/raw/"),
            )

        self.assertTrue(others.is_alive())
        others.ends.set()
        others.join()
        self.assertEqual(others.failures[:3], [])
        self.assertEqual(must_run(*control, "alarm", "list"), "")


unittest.main()
