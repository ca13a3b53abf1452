"""The plugin takes the kubeconfigs that kubectl takes, or names what it lacks. Real kubectl is the oracle."""

import base64
import http.server
import json
import threading
import time
import unittest

from harness import Member, Pair
from proxies import Proxy
from support import Commands

NAMESPACE = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default"}}


class Oracle(Commands):
    def configure(self, cluster, user):
        config = {
            "current-context": "c",
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
            "clusters": [{"name": "c", "cluster": cluster}],
            "users": [{"name": "u", "user": user}],
        }
        self.environment["KUBECONFIG"] = str(self.write("config", json.dumps(config)))

    def kubectl(self):
        return self.command("kubectl get --raw /api/v1/namespaces/default --request-timeout=20s", code=None)

    def compare(self, error="", lacks=False):
        """Checks that the plugin works, or has this error. kubectl must agree, unless the plugin lacks a feature."""
        theirs = self.kubectl()
        self.assertEqual(theirs.returncode == 0, lacks or not error, theirs.stderr)
        ours = self.plugin("get namespace default -o name --request-timeout=20s", code=None)
        self.assertEqual(ours.stdout, "" if error else "namespace/default\n", ours.stderr)
        self.assertIn(error, ours.stderr)
        self.assertNotIn("secret", ours.stderr)


class AtMember(Oracle):
    def setUp(self):
        super().setUp()
        self.member = self.use(Member(self, "--unsafe-no-fsync").start())
        self.ca = self.member.data / "kube/ca.crt"

    def check(self, cluster=None, error="", *, host="127.0.0.1", user=None, variables=None):
        with self.subTest(cluster=cluster, host=host, user=user, variables=variables):
            server = {"server": f"https://{host}:{self.member.port}", "certificate-authority": str(self.ca)}
            self.configure(server | (cluster or {}), user or {"token": self.member.token})
            usual = self.environment
            self.environment = usual | (variables or {})
            try:
                self.compare(error)
            finally:
                self.environment = usual

    def test_proxies(self):
        proxy_ca = Pair(self.folder / "proxy-ca")
        pair = Pair(self.folder / "proxy", proxy_ca, "serverAuth", hosts="IP:127.0.0.2,DNS:localhost")
        member_ca = self.ca
        self.ca = self.write("both.crt", member_ca.read_text() + proxy_ca.certificate.read_text())
        by_name = {"tls-server-name": "localhost"}

        for scheme in "http", "https", "socks5":
            tls = pair if scheme == "https" else None
            proxy = Proxy(self, scheme, self.member.port, pair=tls, host="127.0.0.2")
            self.check({"proxy-url": proxy.url})
            self.assertEqual(proxy.hosts, ["127.0.0.1"] * 2)
            # The certificate must be for the kubeconfig's host, which only the proxy resolves.
            self.check({"proxy-url": proxy.url}, "another name", host="127.0.0.3")
            self.check(by_name, host="api.example.test", variables={"HTTPS_PROXY": proxy.url})
            self.assertEqual(proxy.hosts[-2:], ["api.example.test"] * 2)

            guarded = Proxy(self, scheme, self.member.port, "ann:secret@1", tls, "127.0.0.2")
            self.check({"proxy-url": f"{scheme}://ann:secret%401@{guarded.address}"})
            self.check({"proxy-url": f"{scheme}://ann:secret@{guarded.address}"}, "the proxy refused")
            self.check({"proxy-url": guarded.url}, "the proxy refused")

        socks = Proxy(self, "socks5", self.member.port)
        self.check(by_name | {"proxy-url": socks.url}, host="[::1]")
        self.assertEqual(socks.hosts, ["::1"] * 2)
        self.check({"proxy-url": f"socks4://ann:secret@{socks.address}"}, "http, https or socks5")

        secure = Proxy(self, "https", self.member.port, pair=pair, host="127.0.0.2")
        self.check({"proxy-url": secure.url, "certificate-authority": str(member_ca)}, "cannot connect to the proxy")
        misnamed = Proxy(self, "https", self.member.port, pair=pair)
        self.check({"proxy-url": misnamed.url}, "cannot connect to the proxy")
        self.assertEqual(secure.hosts + misnamed.hosts, [])

    def test_verification(self):
        self.check({"tls-server-name": "127.0.0.1"}, host="localhost")
        self.check({"tls-server-name": "127.0.0.3"}, "another name")

        system = {"certificate-authority": ""}
        other = Pair(self.folder / "other").certificate
        (self.folder / "authorities").mkdir()
        self.write("authorities/any-name", self.ca.read_text())
        self.check(system, "certificate")
        self.check(system, variables={"SSL_CERT_FILE": str(self.ca)})
        self.check(system, "certificate", variables={"SSL_CERT_FILE": str(other)})
        self.check(system, variables={"SSL_CERT_FILE": "missing", "SSL_CERT_DIR": "missing:authorities"})
        self.check(system, "SSL_CERT_FILE", variables={"SSL_CERT_FILE": "missing", "SSL_CERT_DIR": "missing"})
        self.check({"certificate-authority": str(other)}, "certificate", variables={"SSL_CERT_FILE": str(self.ca)})

        damaged = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
        self.write("authorities/damaged", damaged)
        self.check(system, variables={"SSL_CERT_DIR": "authorities"})

    def test_users(self):
        token = self.member.token
        self.check(user={"token": token, "tokenFile": "missing"})
        self.check(user={"tokenFile": "missing"}, error="missing")
        self.check(user={"token": "wrong", "tokenFile": str(self.write("token", token))})
        self.check({"server": f"HTTPS://127.0.0.1:{self.member.port}/?a=b"})

        account = self.member.token_of("default")
        self.command(f"kubectl create clusterrolebinding a --clusterrole view --serviceaccount default:default --token {token}")
        issuer = {"idp-issuer-url": self.member.url, "client-id": "c"}
        claims = base64.urlsafe_b64encode(json.dumps({"exp": int(time.time()) - 60}).encode()).decode().rstrip("=")
        self.check(user={"auth-provider": {"name": "oidc", "config": issuer | {"id-token": account}}})
        self.check(user={"auth-provider": {"name": "oidc", "config": issuer | {"id-token": f"e30.{claims}.c"}}}, error="id-token")
        self.check(user={"auth-provider": {"name": "gcp"}}, error="use an exec plugin")


class Scripted(http.server.BaseHTTPRequestHandler):
    """Sends the server's `failures` to each client, and then a namespace."""

    def do_GET(self):
        self.rfile.read(int(self.headers["content-length"] or 0))
        requests = self.server.requests.setdefault(self.headers["user-agent"], [])
        requests.append(self.command)
        status, headers = [*self.server.failures, (200, {})][min(len(requests) - 1, len(self.server.failures))]

        body = json.dumps(NAMESPACE if status == 200 else {"kind": "Status", "message": "busy"}).encode()
        self.send_response(status)
        for name, value in (headers | {"content-type": "application/json", "content-length": len(body)}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        self.do_GET()

    def log_message(self, *_):
        pass


class AtMock(Oracle):
    def setUp(self):
        super().setUp()
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Scripted)
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)
        self.address = f"127.0.0.1:{self.server.server_port}"
        self.configure({"server": self.address}, {})
        self.respond()

    def respond(self, *failures):
        self.server.failures = failures
        self.server.requests = {}

    def test_retry_after(self):
        now = {"Retry-After": "0"}
        for failures, error in [
            ([(429, now), (500, now), (503, now), (504, now)], ""),
            ([(503, now)] * 10, ""),
            ([(503, now)] * 11, "busy"),
            ([(503, {})], "busy"),
            ([(403, now)], "busy"),
        ]:
            self.respond(*failures)
            self.compare(error)
            theirs, ours = self.server.requests.values()
            self.assertEqual(ours, theirs, failures)

        # Unlike kubectl, the plugin does not repeat a write that may have been applied.
        self.respond((503, now), (504, now))
        manifest = self.write("namespace.json", json.dumps(NAMESPACE))
        self.assertIn("busy", self.plugin("apply -f", manifest, code=1).stderr)
        self.assertEqual(list(self.server.requests.values()), [["POST", "POST"]])

    def test_without_tls(self):
        for scheme in "http", "socks5":
            proxy = Proxy(self, scheme, self.server.server_port)
            self.configure({"server": f"http://{self.address}", "proxy-url": proxy.url}, {})
            self.compare()
            self.assertEqual(proxy.hosts, ["127.0.0.1"] * 2)

    def test_what_it_lacks(self):
        self.respond((307, {"Location": "/elsewhere"}))
        self.compare("redirects are not followed", lacks=True)

        self.respond()
        ca = Pair(self.folder / "ca")
        proxy = Proxy(self, "https", self.server.server_port, pair=Pair(self.folder / "proxy", ca, "serverAuth"))
        self.environment["SSL_CERT_FILE"] = str(ca.certificate)
        self.configure({"server": self.address, "proxy-url": proxy.url}, {})
        self.compare("only for an https server", lacks=True)


unittest.main()
