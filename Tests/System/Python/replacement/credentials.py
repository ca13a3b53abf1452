"""Serving certificates, token keys, CA bundles and anonymous requests."""

import base64
import http.server
import json
import re
import ssl
import threading
import unittest
from pathlib import Path

from harness import MAPS, PEERS, PORTS, PROGRAMS, RBAC, Case, Client, Member, Pair, must_run, named, run, until

KUBECTL = PEERS / "bin/kubectl"


def decoded(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "==")


class ServingCertificates(Case):
    def test_given_certificate(self) -> None:
        ca = Pair(self.folder / "serving-ca")
        serving = Pair(self.folder / "serving", ca, "serverAuth", hosts="DNS:api.example.test")
        serving.certificate.write_text(serving.certificate.read_text() + ca.certificate.read_text())
        member = Member(self, f"--tls-cert-file={serving.certificate}", f"--tls-private-key-file={serving.key}").start()
        must_run(KUBECTL, "--kubeconfig", member.kubeconfig, "get", "namespaces")
        user = self.folder / "ann.kubeconfig"
        must_run(
            PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "kube", "user", "ann", "--out", user,
            "--server", f"https://127.0.0.1:{member.port}", "--certificate-authority", ca.certificate)
        self.assertIn("ann", must_run(KUBECTL, "--kubeconfig", user, "--tls-server-name=api.example.test", "auth", "whoami"))
        until(lambda: ca.certificate.read_text() in str(member.call("GET", f"{MAPS}/kube-root-ca.crt")[1].get("data", {}).get("ca.crt")),
              "pods to trust the serving CA")
        intruder = Pair(self.folder / "intruder", ca, "clientAuth", "/O=system:masters/CN=intruder")
        self.assertEqual(Client(member.port, pair=intruder).status(MAPS), 401, "the serving CA verifies no clients")

    def test_replaced_files(self) -> None:
        first, second = Pair(self.folder / "first"), Pair(self.folder / "second")
        serving, renewed = Pair(self.folder / "serving", first, "serverAuth"), Pair(self.folder / "renewed", second, "serverAuth")
        clients = self.folder / "clients.crt"
        clients.write_text(first.certificate.read_text() + first.key.read_text())
        member = Member(
            self, f"--tls-cert-file={serving.certificate}", f"--tls-private-key-file={serving.key}", f"--client-ca-file={clients}").start()

        def published(path: str, field: str) -> list[bool]:
            text = member.call("GET", path)[1].get("data", {}).get(field, "")
            self.assertNotIn("PRIVATE KEY", text)
            return [ca.certificate.read_text() in text for ca in [first, second]]

        authentication = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"
        until(lambda: published(authentication, "client-ca-file") == [True, False], "the client CA")
        serving.certificate.write_text(renewed.certificate.read_text())
        clients.write_text(first.certificate.read_text() + second.certificate.read_text())
        until(lambda: published(authentication, "client-ca-file") == [True, True], "the added client CA")
        until(lambda: published(f"{MAPS}/kube-root-ca.crt", "ca.crt") == [True, False], "the CA that is still served")

        must_run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "kube", "revoke", "kubernetes-admin")
        until(lambda: member.token not in member.kubeconfig.read_text(), "a new kubeconfig despite the broken pair")
        member.wait()
        serving.key.write_text(renewed.key.read_text())
        until(lambda: published(f"{MAPS}/kube-root-ca.crt", "ca.crt") == [True, True], "both CAs")
        self.assertEqual(Client(member.port, member.token, ca=second.certificate).status(MAPS), 200)

    def test_generated_certificate(self) -> None:
        file = self.folder / "certs/apiserver.crt"
        member = Member(self, f"--cert-dir={file.parent}").start()
        first = file.read_text()
        member.restart()
        self.assertEqual(file.read_text(), first)
        self.assertEqual(Client(member.port, member.token, ca=file).status(MAPS), 200)

    def test_client_cas_and_key_form(self) -> None:
        ca = Pair(self.folder / "other-ca")
        member = Member(self, f"--client-ca-file={ca.certificate}").start()
        handshake = run("openssl", "s_client", "-connect", f"127.0.0.1:{member.port}").stdout
        self.assertRegex(handshake, r"client certificate CA names\nCN ?= ?keelson-kubernetes\nCN ?= ?other-ca")
        published = member.get("/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication")
        self.assertIn(ca.certificate.read_text(), published["data"]["client-ca-file"])
        key = base64.b64decode(re.findall(r"client-key-data: (\S+)", member.kubeconfig.read_text())[0])
        self.assertTrue(key.startswith(b"-----BEGIN EC PRIVATE KEY-----"))


class TokenKeys(Case):
    def test_forms(self) -> None:
        member = Member(self).start()
        until(lambda: member.status("/api/v1/namespaces/default/serviceaccounts/default") == 200, "the account")
        tokens = [member.token_of("default")]
        commands = {
            "RS256": ["genrsa", "-traditional"], "ES256": ["ecparam", "-name", "prime256v1", "-genkey"],
            "ES384": ["ecparam", "-name", "secp384r1", "-genkey"], "ES512": ["ecparam", "-name", "secp521r1", "-genkey"]}
        for algorithm, command in commands.items():
            (self.folder / algorithm).write_text(must_run("openssl", *command))
            member.restart(f"--service-account-signing-key-file={self.folder / algorithm}")
            tokens.append(member.token_of("default"))
            header = json.loads(decoded(tokens[-1].split(".")[0]))
            key = member.get("/openid/v1/jwks")["keys"][0]
            self.assertEqual((header["alg"], key["alg"], header["kid"]), (algorithm, algorithm, key["kid"]))
            self.assertIn(algorithm, member.get("/.well-known/openid-configuration")["id_token_signing_alg_values_supported"])
            if key["kty"] == "EC":
                public = "".join(must_run("openssl", "pkey", "-pubout", "-in", self.folder / algorithm).splitlines()[1:-1])
                self.assertTrue(base64.b64decode(public).endswith(b"\x04" + decoded(key["x"]) + decoded(key["y"])))
        self.assertEqual([Client(member.port, token).status("/api") for token in tokens], [200, 401, 401, 401, 200])

        several = self.folder / "several"
        several.write_text(
            must_run("openssl", "rsa", "-RSAPublicKey_out", "-in", self.folder / "RS256")
            + must_run("openssl", "pkey", "-pubout", "-in", self.folder / "ES256")
            + must_run("openssl", "req", "-x509", "-subj", "/CN=signer", "-key", self.folder / "ES384"))
        member.restart(f"--service-account-key-file={several}", f"--service-account-key-file={self.folder / 'ES512'}")
        for token in [*tokens, member.token_of("default")]:
            self.assertEqual(Client(member.port, token).user(), "system:serviceaccount:default:default")


class Anonymous(Case):
    def test_modes(self) -> None:
        member = Member(self).start()
        info = "/api/v1/namespaces/kube-public/configmaps"
        member.create(info, named("cluster-info"))
        member.create(f"{RBAC}/namespaces/kube-public/roles", named("info", rules=[
            {"apiGroups": [""], "resources": ["configmaps"], "resourceNames": ["cluster-info"], "verbs": ["get"]}]))
        member.create(f"{RBAC}/namespaces/kube-public/rolebindings", named(
            "info", roleRef={"kind": "Role", "name": "info"}, subjects=[{"kind": "User", "name": "system:anonymous"}]))
        users = self.folder / "tokens"
        users.write_text("ann-token,ann,1\n")
        for flags, anonymous, ann in [
            ([], [403, 403, 200, 403], 403), (["--anonymous-auth"], [200, 403, 200, 403], 403),
            (["--anonymous-auth=false"], [401] * 4, 403), (["--authorization-mode=AlwaysAllow"], [403, 403, 200, 403], 201),
            (["--authorization-mode=AlwaysAllow", "--anonymous-auth"], [401] * 4, 201),
        ]:
            member.restart(f"--token-auth-file={users}", *flags)
            paths = [f"{info}/cluster-info", info, "/healthz", "/metrics"]
            self.assertEqual([Client(member.port).status(path) for path in paths], anonymous, flags)
            binding = named("ann", roleRef={"kind": "ClusterRole", "name": "cluster-admin"})
            self.assertEqual(Client(member.port, "ann-token").status(f"{RBAC}/clusterrolebindings?dryRun=All", "POST", binding), ann)

        # No setting makes the Kubernetes API serve without TLS.
        member.process.stop()
        plain = run(PROGRAMS / "keelson", *(flag.replace("https://", "http://") for flag in member.flags))
        self.assertNotEqual(plain.returncode, 0)
        self.assertRegex(plain.stderr, "--listen-kube-urls.*https")


class TrustAnchors(Case):
    def setUp(self) -> None:
        super().setUp()
        self.root = Pair(self.folder / "root")
        self.middle = Pair(self.folder / "middle", self.root)
        self.leaf = Pair(self.folder / "leaf", self.middle, "serverAuth,clientAuth")
        self.sibling = Pair(self.folder / "sibling", self.middle, "serverAuth,clientAuth")

    def test_webhooks(self) -> None:
        paths: list[str] = []

        class Webhook(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                paths.append(self.requestline.split()[1].split("?")[0])
                review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                review["response"] = {"uid": review.pop("request")["uid"], "allowed": True}
                body = json.dumps(review).encode()
                self.send_response_only(200)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.leaf.certificate, self.leaf.key)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", next(PORTS)), Webhook)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        member = Member(self).start()
        hooks = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
        for anchor, host, status in [
            (self.middle, "127.0.0.1", 201), (self.leaf, "127.0.0.1", 201), (self.sibling, "127.0.0.1", 500),
            (self.root, "127.0.0.1", 500), (self.leaf, "localhost", 500),
        ]:
            member.create(hooks, named("check", webhooks=[{
                "name": "check.example.test", "sideEffects": "None", "admissionReviewVersions": ["v1"],
                "clientConfig": {
                    "url": f"https://{host}:{server.server_port}//old/../check/./",
                    "caBundle": base64.b64encode(anchor.certificate.read_bytes()).decode()},
                "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"]}]}]))
            self.assertEqual(member.status("/api/v1/namespaces/default/secrets?dryRun=All", "POST", named("a")), status, anchor.key)
            member.must("DELETE", f"{hooks}/check")
        self.assertEqual(paths, ["/check"] * 2)

    def crl(self, ca: Pair, revoked: Pair | None) -> str:
        index, settings = self.folder / "index", self.folder / "ca.cnf"
        index.write_text("")
        settings.write_text(f"[ca]\ndefault_ca=c\n[c]\ndatabase={index}\ndefault_md=sha256\ndefault_crl_days=2\n")
        command: list[str | Path] = ["openssl", "ca", "-config", settings, "-cert", ca.certificate, "-keyfile", ca.key]
        if revoked:
            must_run(*command, "-revoke", revoked.certificate)
        return must_run(*command, "-gencrl")

    def test_clients_with_crls(self) -> None:
        bundle, crls = self.folder / "bundle", self.folder / "crls"
        for anchors, lists, statuses in [
            ([self.middle], self.crl(self.middle, self.sibling), [200, 401]),
            ([self.middle], self.crl(self.root, None), [401, 401]),
            ([self.middle, self.root], self.crl(self.middle, None) + self.crl(self.root, self.middle), [401, 401]),
        ]:
            bundle.write_text("".join(anchor.certificate.read_text() for anchor in anchors))
            crls.write_text(lists)
            member = Member(self, f"--client-ca-file={bundle}", f"--kube-client-crl-file={crls}").start()
            self.assertEqual([Client(member.port, pair=pair).status("/api") for pair in [self.leaf, self.sibling]], statuses)
            member.process.stop()

    def test_etcd_api(self) -> None:
        url = f"https://127.0.0.1:{next(PORTS)}"
        Member(
            self, f"--listen-client-urls={url}", f"--cert-file={self.leaf.certificate}", f"--key-file={self.leaf.key}",
            f"--trusted-ca-file={self.sibling.certificate}").start()
        for anchor, client, works in [
            (self.middle, self.sibling, True), (self.leaf, self.sibling, True), (self.sibling, self.sibling, False),
            (self.leaf, self.leaf, False),
        ]:
            result = run(
                PROGRAMS / "keelsonctl", "--endpoints", url, "--cacert", anchor.certificate, "--cert", client.certificate,
                "--key", client.key, "put", "a", "b")
            self.assertEqual(result.returncode == 0, works, result.stderr)


if __name__ == "__main__":
    unittest.main()
