"""--authentication-config and the token and authorization webhooks.

With COMPARE=1, a real kube-apiserver gets the same flags and requests, and must behave the same.
"""

import base64
import json
import os
import time
import unittest
from pathlib import Path

import yaml
from harness import PEERS, PORTS, PROGRAMS, Case, Client, EnvtestFiles, Member, must_run, named, run, until
from mock_server import MockProxy, MockServer
from support import binding, core, manifest, rbac, rule, write_kubeconfig

WHOAMI = "/apis/authentication.k8s.io/v1/selfsubjectreviews"
STAFF = {"aud": "kube", "email": "ann@example.test", "sub": "7", "hd": "example.test", "roles": ["dev", "ops"], "jti": "j1"}
ROBOTS = {"aud": ["other", "ci"], "sub": "build", "teams": "a,,b", "level": 3, "repo": {"owner": "shop"}}
# The issuer, the claims, and the user name if the token is valid.
TOKENS = [
    ("staff", STAFF, "ann@example.test"),
    ("staff", STAFF | {"roles": "dev", "email_verified": True}, "ann@example.test"),
    ("staff", STAFF | {"roles": None, "jti": 1}, "ann@example.test"),
    ("robots", ROBOTS, "shop:build"),
    ("robots", ROBOTS | {"teams": "", "tags": ["x", "", "y"]}, "shop:build"),
    ("robots", ROBOTS | {"tags": None}, "shop:build"),
    ("robots", ROBOTS | {"ci.test/name": "other", "ci.test/teams": ["c"], "run-id": "4", "namespace": ["n"]}, "shop:other"),
    # These are not the claims that the rules name.
    ("robots", ROBOTS | {"is__dash__blocked": True, "a__b__c": True, "x__if__": True, "xif": True}, "shop:build"),
    ("staff", STAFF | {"nbf": "1.5", "iat": "1", "exp": str(2**33)}, "ann@example.test"),
    ("staff", STAFF | {"nbf": None}, "ann@example.test"),
    *(
        ("staff", STAFF | change, None)
        for change in [
            {"aud": "ci"},
            {"exp": 1},
            {"nbf": 2**33},
            {"nbf": str(2**33)},
            {"nbf": "soon"},
            {"nbf": True},
            {"iat": []},
            {"hd": "other"},
            {"email_verified": False},
            {"email_verified": "true"},
            {"email": 1},
            {"sub": 7},
            {"roles": [1]},
        ]
    ),
    *(
        ("robots", ROBOTS | change, None)
        for change in [
            {"aud": "other"},
            {"level": 2},
            {"level": "3"},
            {"repo": {}},
            {"repo": {"owner": "system"}},
            {"teams": "system:masters"},
            {"tags": [1]},
            {"is-blocked": True},
            {"a__b": True},
            {"_-.": True},
            {"namespace": "kube-system"},
            {"repo": {"owner": "shop", "is-fork": True}},
            {"repo": {"owner": "shop", "a__b__c": True}},
            {"jobs": [{"if": True}]},
        ]
    ),
    ("robots", STAFF, None),
    ("unknown", STAFF, None),
]
HOOK_USER = {"username": "hook", "uid": "9", "groups": ["g"], "extra": {"example.test/a": ["b"]}}
# The authorization webhook decides by the name of the ConfigMap. RBAC allows those that end with "bound".
DECISIONS = {"allowed": {"allowed": True}, "denied": {"allowed": False, "denied": True, "reason": "not today"}}


def encoded(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class SignIn(Case):
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.mock, self.reviews, self.moduli = MockServer(self, self.respond), [], {}
        self.config = self.folder / "authentication.json"

    def respond(self, path, headers, body):
        name = path.split("/")[1]
        if path.endswith("/keys"):
            return 200, {"keys": [{"kty": "RSA", "kid": "k", "e": "AQAB", "n": self.moduli[name]}]}
        if path in ("/staff/.well-known/openid-configuration", "/robots/elsewhere"):
            return 200, {"issuer": f"{self.mock.url}/{name}", "jwks_uri": f"{self.mock.url}/{name}/keys"}
        if headers["Authorization"] != "Bearer member":
            return 401, {}

        spec = body["spec"]
        self.reviews.append({"apiVersion": body["apiVersion"], **spec})
        attributes = spec.get("resourceAttributes", {})
        word = (spec.get("token") or attributes.get("name", "")).split("-")[0]
        if word == "broken" or (word == "flaky" and self.reviews.count(self.reviews[-1]) == 1):
            return 400 if word == "broken" else 500, {}
        if name == "tokens":
            status = {
                "authenticated": word in ("good", "flaky", "foreign"),
                "user": HOOK_USER,
                "audiences": ["other"] * (word == "foreign"),
                "error": "the directory is unreachable" * (word == "unchecked"),
            }
        else:
            status = DECISIONS.get(word, {"allowed": attributes.get("namespace") == "kube-public"})
        return 200, {"apiVersion": body["apiVersion"], "kind": body["kind"], "status": status}

    def token(self, issuer, claims, signer=None):
        claims = {"iss": f"{self.mock.url}/{issuer}", "exp": int(time.time()) + 3600, **claims}
        text = ".".join(encoded(json.dumps(part).encode()) for part in [{"alg": "RS256", "kid": "k"}, claims])
        (self.folder / "signed").write_text(text)
        key = self.folder / (signer or (issuer if issuer in self.moduli else "staff"))
        must_run("openssl", "dgst", "-sha256", "-sign", key, "-out", self.folder / "signature", self.folder / "signed")
        return f"{text}.{encoded((self.folder / 'signature').read_bytes())}"

    def issuers(self):
        def issuer(name, **fields):
            return {"url": f"{self.mock.url}/{name}", "certificateAuthority": self.mock.ca.read_text(), **fields}

        return [
            {
                "issuer": issuer("staff", audiences=["kube"]),
                "claimValidationRules": [{"claim": "hd", "requiredValue": "example.test"}],
                "claimMappings": {
                    "username": {"claim": "email", "prefix": ""},
                    "groups": {"claim": "roles", "prefix": "staff:"},
                    "uid": {"claim": "sub"},
                },
            },
            {
                "issuer": issuer(
                    "robots", audiences=["kube", "ci"], audienceMatchPolicy="MatchAny", discoveryURL=f"{self.mock.url}/robots/elsewhere"
                ),
                "claimValidationRules": [
                    {"expression": "claims.level / 2.0 > 1", "message": "too low"},
                    {"expression": "!has(claims.is__dash__blocked) && !has(claims.a__underscores__b) && !has(claims.___dash____dot__)"},
                    {"expression": "!has(claims.a__b__c) && !has(claims.x__if__) && !has(claims.repo.a__b__c)"},
                    {"expression": "!claims.repo[?'is__dash__fork'].hasValue() && !(has(claims.jobs) && has(claims.jobs[0].__if__))"},
                ],
                "claimMappings": {
                    "username": {"expression": "claims.repo.owner + ':' + claims.?ci__dot__test__slash__name.orValue(claims.sub)"},
                    "groups": {"expression": "dyn(claims.?ci__dot__test__slash__teams.orValue(claims.teams.split(','))).map(t, t)"},
                    "uid": {"expression": "string(claims.?run__dash__id.orValue(claims.level))"},
                    "extra": [
                        {"key": "example.test/tags", "valueExpression": "claims.?tags.orValue('')"},
                        {"key": "example.test/place", "valueExpression": "claims.?__namespace__.orValue('')"},
                    ],
                },
                "userValidationRules": [
                    {"expression": "!user.username.startsWith('system:') && user.groups.all(g, !g.startsWith('system:'))"},
                    {"expression": "!('kube-system' in user.extra.?example__dot__test__slash__place.orValue([]))"},
                ],
            },
        ]

    def configure(self, issuers):
        draft = self.folder / "draft"
        draft.write_text(
            json.dumps(
                {
                    "apiVersion": "apiserver.config.k8s.io/v1",
                    "kind": "AuthenticationConfiguration",
                    "jwt": issuers,
                    "anonymous": {"enabled": True, "conditions": [{"path": "/livez"}]},
                }
            )
        )
        draft.replace(self.config)

    def webhook_flags(self, mode):
        def config(path):
            return write_kubeconfig(self.folder, f"{self.mock.url}/{path}", self.mock.ca, "member")

        return [
            f"--authentication-token-webhook-config-file={config('tokens')}",
            "--api-audiences=api",
            f"--authorization-webhook-config-file={config('access')}",
            f"--authorization-mode={mode}",
        ]

    @staticmethod
    def user(server, token):
        status, review = Client(server.port, token).call("POST", WHOAMI, {})
        assert status in (201, 401), review
        return review["status"]["userInfo"] if status == 201 else None

    def observe_users(self, server):
        until(lambda: self.user(server, self.token("staff", STAFF)) and self.user(server, self.token("robots", ROBOTS)), "the issuers", 0.5)
        users = [self.user(server, self.token(issuer, claims)) for issuer, claims, _ in TOKENS]
        self.assertEqual([user and user["username"] for user in users], [name for _, _, name in TOKENS])
        self.assertEqual(
            users[4], {"username": "shop:build", "uid": "3", "groups": ["system:authenticated"], "extra": {"example.test/tags": ["x", "y"]}}
        )
        self.assertEqual([users[6][field] for field in ("uid", "groups")], ["4", ["c", "system:authenticated"]])
        self.assertEqual(users[6]["extra"], {"example.test/place": ["n"]})
        self.assertIsNone(self.user(server, self.token("staff", STAFF, signer="robots")))
        self.assertEqual([Client(server.port).status(path) for path in ("/livez", "/version")], [200, 401])

        self.reviews.clear()
        for token, is_valid, calls in [
            ("good", True, 1),
            ("bad", False, 1),
            ("foreign", False, 1),
            ("flaky", True, 2),
            ("broken", False, 2),
            ("unchecked", False, 2),
        ]:
            for _ in range(2):
                self.assertEqual(self.user(server, token), HOOK_USER | {"groups": ["g", "system:authenticated"]} if is_valid else None)
            self.assertEqual(sum(review.get("token") == token for review in self.reviews), calls, token)
        return users, self.reviews[0]

    def bind(self, server):
        server.create(rbac("roles"), named("bound", rules=[rule("get", "configmaps", names="bound denied-bound broken-bound")]))
        server.create(rbac("rolebindings"), binding("bound", "bound", "hook"))
        client = Client(server.port, "good")
        until(lambda: client.status(core("configmaps/bound")) == 404, "the binding")
        self.reviews.clear()
        return client

    def observe_decisions(self, server):
        client = self.bind(server)
        for name, status in {"allowed": 404, "other": 403, "denied-bound": 403, "broken": 500, "broken-bound": 404}.items():
            self.assertEqual([client.status(core(f"configmaps/{name}")) for _ in range(2)], [status] * 2, name)
        client.get(core("pods?labelSelector=a%3Db,!c&fieldSelector=spec.nodeName%3Dn", "kube-public"))
        self.assertEqual(client.status("/metrics"), 403)
        # Only the webhook allows the verb escalate, which is checked in the middle of the write.
        client.create(rbac("roles", "kube-public"), named("wide", rules=[rule("get", "pods")]))
        sent = list(self.reviews)
        review = server.create(
            "/apis/authorization.k8s.io/v1/subjectaccessreviews",
            {"spec": {"user": "x", "resourceAttributes": {"verb": "get", "resource": "configmaps", "name": "denied"}}},
        )
        self.assertEqual(review["status"], DECISIONS["denied"])
        return sent, client.call("GET", core("configmaps/denied"))[1]["message"]

    def observe_reload(self, server):
        staff, robot = self.token("staff", STAFF), self.token("robots", ROBOTS)
        self.assertTrue(self.user(server, staff) and self.user(server, robot))
        issuer = self.issuers()[0]
        issuer["claimMappings"]["username"]["prefix"] = "new:"
        self.configure([issuer])
        until(lambda: self.user(server, staff)["username"] == "new:ann@example.test" and not self.user(server, robot), "the reload", 0.5)

    def check_denial_after_failure(self, member):
        member.create(rbac("roles", "default"), named("writer", rules=[rule("*", "configmaps")]))
        member.create(rbac("rolebindings", "default"), binding("writer", "writer", "hook", kind="Role"))
        both = manifest("List", {"items": [manifest("ConfigMap", named(name)) for name in ("broken-first", "denied-second")]})
        self.assertEqual(Client(member.port, "good").status("/apis/keelson.dev/v1/apply?namespace=default", "POST", both), 403)

    def make_keys(self):
        for name in ["staff", "robots"]:
            must_run("openssl", "genrsa", "-out", self.folder / name, "2048")
            self.moduli[name] = encoded(
                bytes.fromhex(must_run("openssl", "rsa", "-in", self.folder / name, "-noout", "-modulus").split("=")[1])
            )

    def test_users_and_decisions(self):
        self.make_keys()
        self.configure(self.issuers())
        files = EnvtestFiles(self.folder)
        flags = [
            f"--authentication-config={self.config}",
            "--authorization-webhook-cache-unauthorized-ttl=10m",
            "--authentication-token-webhook-cache-ttl=10m",
            *self.webhook_flags("Webhook,RBAC"),
        ]
        member = Member(self, *flags, f"--client-ca-file={files.client_ca.certificate}").start()

        def observe(server):
            certified = Client(server.port, pair=files.admin).create(WHOAMI, {})["status"]
            return [certified, *self.observe_users(server), *self.observe_decisions(server), self.observe_reload(server)]

        ours = observe(member)
        self.check_denial_after_failure(member)
        self.configure([{"isuer": {}}])
        until(lambda: "authentication_not_applied" in json.dumps(member.get("/apis/keelson.dev/v1/health")), "the problem")
        self.assertTrue(self.user(member, self.token("staff", STAFF)))
        if not os.environ.get("COMPARE"):
            return

        member.process.stop()
        self.configure(self.issuers())
        peer, (_, etcd) = files.client(next(PORTS)), self.start_etcd(PEERS / "bin/etcd")
        usual = [flag for flag in files.flags(peer.port, etcd) if "authorization-mode" not in flag]
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *usual, *flags, "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"
        )
        process.wait_until(lambda: peer.status("/readyz") == 200 and peer.status("/api/v1/namespaces/kube-public") == 200, 0.5)
        self.assertEqual(ours, observe(peer))

    @unittest.skipUnless(os.environ.get("COMPARE"), "needs Helm")
    def test_system_names(self):
        self.make_keys()
        staff, robots = self.issuers()
        staff["claimMappings"]["groups"]["prefix"] = ""
        del robots["userValidationRules"]
        self.configure([staff, robots])
        plain = [self.token("staff", STAFF), self.token("robots", ROBOTS)]
        reserved = [
            self.token("staff", STAFF | {"roles": ["system:masters"]}),
            self.token("robots", ROBOTS | {"teams": "system:nodes"}),
            self.token("robots", ROBOTS | {"repo": {"owner": "system"}, "sub": "kube-scheduler"}),
        ]
        flags = [f"--oidc-issuer-url={self.mock.url}/staff", "--oidc-client-id=kube", f"--oidc-ca-file={self.mock.ca}"]
        flags.append("--oidc-groups-claim=roles")

        member = Member(self)
        for settings, issuers, count in ([f"--authentication-config={self.config}"], 2, 3), (flags, 1, 1):
            for is_allowed in False, True:
                member.start(*settings, f"--allow-oidc-system-names={is_allowed}")
                until(lambda issuers=issuers: all(self.user(member, token) for token in plain[:issuers]), "the issuers", 0.5)
                self.assertEqual([bool(self.user(member, token)) for token in reserved[:count]], [is_allowed] * count)
                member.process.stop()

    def test_chart(self):
        values = self.folder / "values.json"
        values.write_text(json.dumps({"kube": {"oidcIssuers": self.issuers()}}))
        chart = Path(__file__).parents[4] / "charts/keelson"
        text = must_run(PEERS / "kubernetes/bin/helm", "template", "keelson", chart, "-f", values, "--kubeconfig=/dev/null")
        objects = {(each["kind"], each["metadata"]["name"]): each for each in yaml.safe_load_all(text) if each}
        spec = objects["StatefulSet", "keelson"]["spec"]["template"]["spec"]
        [volume] = [each["configMap"]["name"] for each in spec["volumes"] if each["name"] == "authentication"]
        [folder] = [each["mountPath"] for each in spec["containers"][0]["volumeMounts"] if each["name"] == "authentication"]
        self.assertIn(f"--authentication-config={folder}/config.yaml", spec["containers"][0]["args"])

        self.make_keys()
        self.config.write_text(objects["ConfigMap", volume]["data"]["config.yaml"])
        member = Member(self, f"--authentication-config={self.config}").start()
        until(lambda: self.user(member, self.token("robots", ROBOTS)), "the issuer", 0.5)

    def test_webhook_after_rbac(self):
        member = Member(
            self,
            *self.webhook_flags("Node,RBAC,Webhook"),
            "--authorization-webhook-version=v1",
            "--authorization-webhook-cache-authorized-ttl=0s",
        ).start()
        client = self.bind(member)
        self.assertEqual([client.status(core(f"configmaps/{name}")) for name in ("denied-bound", "allowed", "allowed")], [404] * 3)
        self.assertEqual([review["groups"] for review in self.reviews if "user" in review], [["g", "system:authenticated"]] * 2)

        for namespace, status in [("kube-public", 200), ("default", 403)]:
            self.assertEqual(
                client.status(f"/apis/keelson.dev/v1/apply?namespace={namespace}", "POST", manifest("ConfigMap", named("new"))), status
            )
        self.assertEqual(len(client.get("/apis/keelson.dev/v1/search?namespace=kube-public&text=new")["items"]), 1)
        self.assertEqual(
            client.get(core("configmaps?watch=true&timeoutSeconds=3&fieldSelector=metadata.name%3Dnew", "kube-public"))["type"], "ADDED"
        )

    def start_behind_proxy(self, host):
        """Starts a member whose issuer and webhooks are at a host that only the proxy knows."""
        proxy, self.mock.url = MockProxy(self, self.mock), f"https://{host}"
        self.configure(self.issuers()[:1])
        member = Member(self, f"--authentication-config={self.config}", *self.webhook_flags("RBAC,Webhook"), name=host)
        member.wrapper = ["env", f"HTTPS_PROXY={proxy.url}", "NO_PROXY=other.test"]
        return member.start(), proxy

    def test_proxy(self):
        self.make_keys()
        for host in "mock.test", "192.0.2.1":
            member, proxy = self.start_behind_proxy(host)
            until(lambda member=member: self.user(member, self.token("staff", STAFF)), "the issuer", 0.5)
            self.assertEqual(Client(member.port, "good").status(core("configmaps/allowed")), 404)
            self.assertEqual(set(proxy.requests), {f"CONNECT {host}:443 HTTP/1.1"})

    def test_certificate_for_the_proxy_is_refused(self):
        self.make_keys()
        member, _ = self.start_behind_proxy("192.0.2.2")
        self.assertEqual(Client(member.port, "good").status(core("configmaps/allowed")), 401)
        self.assertEqual(self.reviews, [])

        self.assertIsNone(self.user(member, self.token("staff", STAFF)))
        refusal = "openid-configuration: the certificate is for another name"
        until(lambda: refusal in member.process.log.read_text(), "the log")

    def test_mistakes_stop_the_start(self):
        staff = self.issuers()[0]
        for issuers, flags, message in [
            ([staff | {"claimValidationRule": []}], [], "jwt[0].claimValidationRule is not a supported field"),
            ([staff | {"userValidationRules": {"expression": "false"}}], [], "must be a list"),
            ([staff | {"userValidationRules": [{"expression": "user.name == ''"}]}], [], "does not compile"),
            ([staff | {"claimMappings": {"username": {"claim": "sub"}}}], [], "prefix is required"),
            ([staff | {"claimMappings": {"username": {"expression": "claims.email"}}}], [], "email_verified"),
            ([staff, staff], [], "jwt[1].issuer.url"),
            ([staff], ["--oidc-client-id=x"], "cannot be combined"),
            ([staff], ["--authorization-mode=RBAC,Webhook"], "need each other"),
            ([staff], self.webhook_flags("registry,Webhook"), "only with"),
        ]:
            self.configure(issuers)
            result = run(PROGRAMS / "keelson", *Member(self).flags, f"--authentication-config={self.config}", *flags)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(message, result.stderr)


unittest.main()
