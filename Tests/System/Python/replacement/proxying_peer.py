"""A real kube-apiserver as the reference for errors, and then as an extension. Run it with `unshare --net`."""

import json
import re
import unittest
from typing import Any

from backends import (
    API_SERVICES,
    HEADER_FLAGS,
    Backend,
    Stream,
    add_node,
    create_network,
    front_proxy_ca,
    grant,
    register,
    start_api_server,
    wait_for_reason,
)
from harness import CRDS, PEERS, PODS, PROGRAMS, SERVICES, Case, Member, Pair, must_run, named, pod, run, service, until

PEARS = "/apis/fruit.test/v1/namespaces/shop/pears"


class Peer(Case):
    maxDiff = None

    def test_each_flag_is_known_or_has_a_hint(self) -> None:
        def flags(program: Any) -> set[str]:
            return set(re.findall(r"(?m)^ +(?:-\w, )?(--[\w-]+)", must_run(program, "--help")))

        missing = flags(PEERS / "kubernetes/bin/kube-apiserver") - flags(PROGRAMS / "keelson") - {"--help", "--version"}
        self.assertIn("--etcd-servers", missing)
        self.assertEqual([flag for flag in missing if "unknown flag" in run(PROGRAMS / "keelson", f"{flag}=x", "--version").stderr], [])

    def test_errors_and_aggregation(self) -> None:
        self.member = Member(self).start()
        self.process, self.peer, self.files = start_api_server(
            self,
            f"--requestheader-client-ca-file={front_proxy_ca(self.member)}",
            *HEADER_FLAGS,
            "--disable-admission-plugins=NamespaceLifecycle",
            # With an old etcd, the cache fails a new watch if no event comes within three seconds.
            "--watch-cache=false",
        )
        self.compare_errors()
        self.aggregate()

    def compare_errors(self) -> None:
        kubelet = Backend(self, Pair(self.folder / "kubelet"))
        kubelet.script = lambda exchange: exchange.respond(int(exchange.path[-3:]), "the reason")
        several = {"containers": [{"name": name, "image": "i"} for name in "ab"], "initContainers": [{"name": "i", "image": "i"}]}
        for client in (self.member, self.peer):
            add_node(client, "one", kubelet.server_port)
            client.create("/api/v1/nodes", named("bare"))
            client.create(SERVICES, service("web"))
            for name, spec in {"free": {}, "lost": {"nodeName": "gone"}, "bare": {"nodeName": "bare"}, "several": several}.items():
                client.create(PODS, named(name, spec=pod(name)["spec"] | spec))

        queries = [
            "container=x",
            "tailLines=-1",
            "tailLines=x",
            "limitBytes=0",
            "sinceSeconds=0",
            "sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z",
            *(f"tailLines={status}" for status in (400, 403, 404, 500)),
        ]
        paths = [
            *(
                f"{PODS}/{name}/{part}"
                for name in ("none", "free", "lost", "bare", "several")
                for part in ("log", "exec", "attach", "portforward", "proxy/")
            ),
            *(f"{PODS}/one/log?{query}" for query in queries),
            f"{PODS}/one/exec?container=x",
            f"{PODS}/one/exec",
            f"{PODS}/ftp:one:1/proxy/",
            *(f"{SERVICES}/{name}/proxy/" for name in ("none", "none:80", "web", "web:81")),
            *(f"/api/v1/nodes/{name}/proxy/" for name in ("none", "bare", "a:b:c:d")),
        ]
        for path in paths:
            with self.subTest(path):
                self.assertEqual(self.member.call("GET", path), self.peer.call("GET", path))

    def kubectl(self, *words: str) -> Any:
        return run(PEERS / "bin/kubectl", "--kubeconfig", self.member.kubeconfig, f"--cache-dir={self.folder}", "-nshop", *words)

    def aggregate(self) -> None:
        schema = {"type": "object", "properties": {"taste": {"type": "string", "description": "How sweet it is."}}}
        self.peer.create(CRDS, named("pears.fruit.test", spec={
            "group": "fruit.test", "scope": "Namespaced", "names": {"plural": "pears", "kind": "Pear", "shortNames": ["pe"]},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}]}))
        until(lambda: "apis/fruit.test/v1" in self.peer.get("/openapi/v3") and self.peer.status(PEARS) == 200, "the CRD", 0.5)
        register(self.member, "fruit.test", self.peer.port, self.files.serving_ca)
        self.member.create("/api/v1/namespaces", named("shop"))

        watch = Stream(self, self.member, f"{PEARS}?watch=1")
        manifest = self.folder / "pear.json"
        manifest.write_text(json.dumps(named("first", apiVersion="fruit.test/v1", kind="Pear", taste="sweet")))
        self.assertEqual(self.kubectl("apply", f"--filename={manifest}").stdout, "pear.fruit.test/first created\n")
        self.assertIn(b'{"type":"ADDED","object":{"apiVersion":"fruit.test/v1"', watch.file.read(int(watch.file.readline(), 16)))
        self.assertIn("How sweet it is.", self.kubectl("explain", "pears.taste").stdout)

        grant(self.member, "ann", ["list"], ["pears"], "fruit.test")
        self.assertIn('User "ann" cannot list', self.kubectl("get", "pe", "--as=ann").stderr)
        grant(self.peer, "ann", ["list"], ["pears"], "fruit.test")
        until(lambda: "first" in self.kubectl("get", "pe", "--as=ann").stdout, "the extension's own RBAC")

        self.member.must("DELETE", "/api/v1/namespaces/shop")
        until(lambda: self.member.status("/api/v1/namespaces/shop") == 404, "the namespace to go", 0.2)
        self.assertEqual(self.peer.get(PEARS)["items"], [])

        self.process.kill()
        self.assertEqual(self.member.status(PEARS), 503)
        wait_for_reason(self.member, f"{API_SERVICES}/v1.fruit.test", "FailedDiscoveryCheck")
        self.assertEqual((self.member.status(PEARS), self.kubectl("get", "namespaces").returncode), (503, 0))


if __name__ == "__main__":
    create_network()
    unittest.main()
