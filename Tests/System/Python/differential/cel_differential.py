"""Gives seeded CEL expressions to a member and a kube-apiserver, in each place that takes one, and compares their verdicts.

A verdict is "refused", or for each of several inputs "true", "false" or "error". The environment has SEED, and the number of
EXPRESSIONS for each place. KUBE_APISERVER can name another release of kube-apiserver.
"""

import base64
import collections
import json
import os
import re
import unittest
from pathlib import Path
from random import Random

from cel_cases import Grammar, documents, schema
from harness import CRDS, PEERS, PORTS, PROGRAMS, Case, Client, EnvtestFiles, Member, must_run, named, run, until
from mock_server import MockServer

SEED, COUNT = int(os.environ["SEED"]), int(os.environ["EXPRESSIONS"])
KUBE_APISERVER = Path(os.environ.get("KUBE_APISERVER", PEERS / "kubernetes/bin/kube-apiserver"))
ADMISSION = "/apis/admissionregistration.k8s.io/v1"
THINGS = "/apis/cel.test/v1/namespaces/default/things"
# The expressions of one policy, webhook configuration, CRD or issuer.
BATCH_SIZE = 50
ISSUERS_MAX = 64

REQUEST_OPERANDS = {
    "string": ["request.name", "request.operation", "request.subResource", "request.kind.kind", "request.userInfo.uid", "object.kind"],
    "bool": ["request.dryRun", "has(request.subResource)", "has(object.metadata.labels)", "has(oldObject.spec)"],
    "strings": ["request.userInfo.groups"],
    "dyn": ["request.options.dryRun", "request.userInfo.extra.a", "oldObject.spec"],
    "?string": ["request.?subResource", "oldObject.?metadata.?name", "object.metadata.?labels.tier"],
}
VARIABLES = {"number": "object.spec.number", "text": "oldObject.spec.text", "maybe": "object.spec.?texts", "nothing": "null"}
POLICY_OPERANDS = REQUEST_OPERANDS | {
    "int": ["variables.number"],
    "string": [*REQUEST_OPERANDS["string"], "variables.text", "namespaceObject.metadata.name", "namespaceObject.status.phase"],
    "map": ["namespaceObject.metadata.labels", "namespaceObject.metadata.annotations"],
    "dyn": [*REQUEST_OPERANDS["dyn"], "params", "dyn(variables.nothing)"],
    "?strings": ["variables.maybe"],
    "?int": ["variables.?number", "params.?spec.?number"],
}

# `index` numbers the batches of one place.
Batch = collections.namedtuple("Batch", "index expressions documents")


def crd(plural, kind, spec):
    root = {"type": "object", "properties": {"spec": spec}}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": root}}
    names = {"plural": plural, "kind": kind}
    return named(f"{plural}.cel.test", spec={"group": "cel.test", "scope": "Namespaced", "names": names, "versions": [version]})


def resource(kind, name, document):
    return named(name, apiVersion="cel.test/v1", kind=kind, spec=document)


def causes(response):
    return response.content["details"]["causes"] if response.status == 422 else []


def cited(response, pattern):
    """Returns the indices that the fields of a response's causes contain."""
    assert response.status in (201, 422), response.content
    return {int(match[1]) for cause in causes(response) if (match := re.search(pattern, cause["field"]))}


def verdict(passed, negation_passed):
    """Where an error has no message of its own, it shows in that neither an expression nor its negation is true."""
    assert not (passed and negation_passed)
    return "true" if passed else "false" if negation_passed else "error"


class Place:
    """`refused` returns the indices of the expressions that a server rejects. `install` stores the rest, as a dictionary by index,
    and `evaluate` returns their verdicts for each input."""

    roots = ("object.spec", "object.spec", "oldObject.spec")
    extras = REQUEST_OPERANDS
    is_typed = False
    # Whether a member may accept expressions that the peer refuses.
    is_lenient = False

    def __init__(self, connection):
        self.connection = connection

    def must(self, method, path, body=None):
        response = self.connection.call(method, path, body)
        assert response.status < 300, response.content
        return response.content


class AdmissionPlace(Place):
    def __init__(self, connection):
        super().__init__(connection)
        self.must("POST", CRDS, crd("things", "Thing", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}))
        until(lambda: self.connection.call("GET", THINGS).status == 200, "the CRD")

    def rules(self, batch):
        return [{"apiGroups": ["cel.test"], "apiVersions": ["*"], "resources": ["things"], "operations": ["*"]}]

    def selector(self, batch):
        return {"matchLabels": {"batch": str(batch.index)}}

    def thing(self, batch, name, document):
        thing = resource("Thing", f"{name}-{batch.index}", document)
        thing["metadata"]["labels"] = self.selector(batch)["matchLabels"]
        return thing

    def writes(self, batch):
        """Returns an update for each document, a create, which has no old object, and a delete, which has no new one."""
        stored = self.must("POST", THINGS, self.thing(batch, "stored", batch.documents[0]))
        path = f"{THINGS}/{stored['metadata']['name']}?dryRun=All"
        create = ("POST", THINGS + "?dryRun=All", self.thing(batch, "new", batch.documents[0]))
        return [*(("PUT", path, stored | {"spec": document}) for document in batch.documents), create, ("DELETE", path, None)]


class Policies(AdmissionPlace):
    roots = (*AdmissionPlace.roots, "object.spec", "params.spec")
    extras = POLICY_OPERANDS

    def policy(self, batch, validations):
        spec = {
            "failurePolicy": "Ignore",
            "paramKind": {"apiVersion": "cel.test/v1", "kind": "Thing"},
            "matchConstraints": {"resourceRules": self.rules(batch), "objectSelector": self.selector(batch)},
            "variables": [{"name": name, "expression": expression} for name, expression in VARIABLES.items()],
            "validations": [{"expression": expression, "message": message} for message, expression in validations],
        }
        return named(f"p{batch.index}", spec=spec)

    def refused(self, batch):
        policy = self.policy(batch, [("m", expression) for expression in batch.expressions])
        return cited(self.connection.call("POST", ADMISSION + "/validatingadmissionpolicies?dryRun=All", policy), r"validations\[(\d+)")

    def install(self, batch, expressions):
        validations = [("active", "false")]
        for index, expression in expressions.items():
            validations += [(f"false{index}", expression), (f"true{index}", f"!({expression})")]
        self.must("POST", ADMISSION + "/validatingadmissionpolicies", self.policy(batch, validations))

        binding = {"policyName": f"p{batch.index}", "validationActions": ["Warn"]}
        # Without a reference, `params` is null.
        if batch.index % 2 == 0:
            self.must("POST", THINGS, resource("Thing", f"params-{batch.index}", batch.documents[1]))
            binding["paramRef"] = {"name": f"params-{batch.index}", "namespace": "default", "parameterNotFoundAction": "Allow"}
        self.must("POST", ADMISSION + "/validatingadmissionpolicybindings", named(f"b{batch.index}", spec=binding))

    def evaluate(self, batch, expressions):
        for write in self.writes(batch):

            def messages(write=write):
                found = {re.findall(r"\w+", warning)[-1] for warning in self.connection.call(*write).warnings}
                return "active" in found and found

            found = until(messages, "the policy")
            yield {index: verdict(f"true{index}" in found, f"false{index}" in found) for index in expressions}


class MatchConditions(AdmissionPlace):
    """Each expression and its negation guard a webhook, which responds with a warning."""

    def __init__(self, connection, mock):
        super().__init__(connection)
        self.mock = mock

    @staticmethod
    def respond(path, _, review):
        response = {"uid": review["request"]["uid"], "allowed": True, "warnings": [path[1:]]}
        return 200, {"apiVersion": review["apiVersion"], "kind": review["kind"], "response": response}

    def configuration(self, batch, conditions):
        def webhook(name, expression):
            return {
                "name": f"{name}.cel.test",
                "admissionReviewVersions": ["v1"],
                "sideEffects": "None",
                "failurePolicy": "Ignore",
                "timeoutSeconds": 30,
                "clientConfig": {"url": f"{self.mock.url}/{name}", "caBundle": base64.b64encode(self.mock.ca.read_bytes()).decode()},
                "rules": self.rules(batch),
                "objectSelector": self.selector(batch),
                "matchConditions": [{"name": "c", "expression": expression}],
            }

        return named(f"w{batch.index}", webhooks=[webhook(*condition) for condition in conditions])

    def refused(self, batch):
        body = self.configuration(batch, [(f"w{index}", expression) for index, expression in enumerate(batch.expressions)])
        return cited(self.connection.call("POST", ADMISSION + "/validatingwebhookconfigurations?dryRun=All", body), r"webhooks\[(\d+)")

    def install(self, batch, expressions):
        conditions = [("active", "true")]
        for index, expression in expressions.items():
            conditions += [(f"true{index}", expression), (f"false{index}", f"!({expression})")]
        self.must("POST", ADMISSION + "/validatingwebhookconfigurations", self.configuration(batch, conditions))

    evaluate = Policies.evaluate


class CRDRules(Place):
    roots = ("self", "self", "oldSelf")
    extras = {}
    is_typed = True

    def crd(self, batch, rules):
        spec = schema()
        spec["properties"]["serial"] = {"type": "integer"}
        spec["x-kubernetes-validations"] = [{"rule": rule, "message": f"#{name}"} for name, rule in rules]
        return crd(f"rules{batch.index}", f"Rule{batch.index}", spec)

    def refused(self, batch):
        response = self.connection.call("POST", CRDS + "?dryRun=All", self.crd(batch, enumerate(batch.expressions)))
        return cited(response, r"validations\[(\d+)")

    def path(self, batch):
        return f"/apis/cel.test/v1/namespaces/default/rules{batch.index}"

    def install(self, batch, expressions):
        """The old object is stored before there are rules."""
        definition = self.must("POST", CRDS, self.crd(batch, []))
        until(lambda: self.connection.call("GET", self.path(batch)).status == 200, "the CRD")
        self.must("POST", self.path(batch), resource(f"Rule{batch.index}", "stored", batch.documents[0]))
        versions = self.crd(batch, [("active", "false"), *expressions.items()])["spec"]["versions"]
        self.must("PATCH", f"{CRDS}/{definition['metadata']['name']}", {"spec": {"versions": versions}})

    def evaluate(self, batch, expressions):
        stored = self.must("GET", self.path(batch) + "/stored")
        for document in batch.documents:
            # An unchanged spec would pass by ratcheting.
            update = ("PUT", self.path(batch) + "/stored?dryRun=All", stored | {"spec": document | {"serial": 1}})
            verdicts = dict.fromkeys(expressions, "true")
            for cause in until(lambda update=update: causes(self.connection.call(*update)), "the rules"):
                text, _, name = cause["message"].rpartition("#")
                if name != "active":
                    verdicts[int(name)] = "error" if text.endswith("rule: ") else "false"
            yield verdicts


class Issuers:
    """An OIDC issuer for each batch. A token's claim `rule` selects one expression or its negation, and all other rules pass."""

    def __init__(self, case):
        self.folder, self.mock = case.folder, MockServer(case, self.respond)
        self.key, self.signatures = case.folder / "issuer.key", {}
        must_run("openssl", "genrsa", "-out", self.key, "2048")
        self.modulus = bytes.fromhex(must_run("openssl", "rsa", "-in", self.key, "-noout", "-modulus").split("=")[1])

    @staticmethod
    def encoded(data):
        return base64.urlsafe_b64encode(data).decode().rstrip("=")

    def respond(self, path, *_):
        if path == "/keys":
            return 200, {"keys": [{"kty": "RSA", "kid": "k", "e": "AQAB", "n": self.encoded(self.modulus)}]}
        return 200, {"issuer": f"{self.mock.url}/{path.split('/')[1]}", "jwks_uri": f"{self.mock.url}/keys"}

    def configuration(self, rules_by_issuer):
        def authenticator(name, rules):
            return {
                "issuer": {"url": f"{self.mock.url}/{name}", "certificateAuthority": self.mock.ca.read_text(), "audiences": ["a"]},
                "claimMappings": {"username": {"claim": "sub", "prefix": ""}},
                "claimValidationRules": [{"expression": f"claims.rule != '{rule}' || ({expression})"} for rule, expression in rules],
            }

        path = self.folder / "authentication.json"
        jwt = [authenticator(*pair) for pair in rules_by_issuer.items()]
        path.write_text(json.dumps({"apiVersion": "apiserver.config.k8s.io/v1", "kind": "AuthenticationConfiguration", "jwt": jwt}))
        return f"--authentication-config={path}"

    def token(self, issuer, document, rule):
        claims = {"iss": f"{self.mock.url}/{issuer}", "aud": "a", "sub": "ann", "exp": 2**33, "rule": rule, "spec": document}
        text = ".".join(self.encoded(json.dumps(part).encode()) for part in [{"alg": "RS256", "kid": "k"}, claims])
        if text not in self.signatures:
            self.signatures[text] = run("openssl", "dgst", "-sha256", "-hex", "-sign", self.key, stdin=text).stdout.split()[-1]
        return f"{text}.{self.encoded(bytes.fromhex(self.signatures[text]))}"


class ClaimRules(Place):
    # A member accepts some rules that the peer's type checker refuses, such as `[false, claims.flag][0]`.
    is_lenient = True
    roots = ("claims.spec", "claims.spec", "claims.spec", "claims.absent")
    extras = {"string": ["claims.sub"], "double": ["claims.exp"], "?string": ["claims.?sub", "claims[?'email']"], "dyn": ["claims.spec"]}

    def __init__(self, issuers, command, start):
        """`command` is the server's command line, and `start` starts it with one more flag."""
        self.issuers, self.command, self.start = issuers, command, start
        self.rules, self.connection = {}, None

    def refused(self, batch):
        """The last rule never compiles, so that the server exits. A member names only the first error."""
        refused, rest = set(), [*enumerate(batch.expressions), (None, "+")]
        while rest:
            output = run(*self.command, self.issuers.configuration({"i": rest})).stderr
            positions = {int(number) for number in re.findall(r"claimValidationRules\[(\d+)\]", output)}
            assert positions, output
            refused |= {rest[position][0] for position in positions}
            rest = rest[max(positions) + 1 :]
        return refused - {None}

    def install(self, batch, expressions):
        pairs = [((f"true{index}", expression), (f"false{index}", f"!({expression})")) for index, expression in expressions.items()]
        self.rules[f"i{batch.index}"] = [rule for pair in pairs for rule in pair]

    def accepts(self, batch, document, rule):
        token = self.issuers.token(f"i{batch.index}", document, rule)
        review = self.must("POST", "/apis/authentication.k8s.io/v1/tokenreviews", {"spec": {"token": token}})
        return review["status"].get("authenticated", False)

    def evaluate(self, batch, expressions):
        self.connection = self.connection or self.start(self.issuers.configuration(self.rules))
        until(lambda: self.accepts(batch, {}, "none"), "the issuer", interval=1)
        for document in batch.documents:
            passed = {index for index in expressions if self.accepts(batch, document, f"true{index}")}
            failed = {index for index in expressions.keys() - passed if self.accepts(batch, document, f"false{index}")}
            yield {index: verdict(index in passed, index in failed) for index in expressions}


class Expressions(Case):
    def setUp(self):
        super().setUp()
        self.files, self.port = EnvtestFiles(self.folder), next(PORTS)
        self.member = Member(self, f"--client-ca-file={self.files.client_ca.certificate}", "--unsafe-no-fsync")
        flags = self.files.flags(self.port, self.start_etcd(PEERS / "bin/etcd")[1])
        self.peer_command = [KUBE_APISERVER, *flags, "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none"]
        # New expressions can use the functions of the previous release.
        self.has_list_functions = int(must_run(KUBE_APISERVER, "--version").split(".")[1]) > 34

    def connect(self, port):
        """Both servers see the same user."""
        connection = Client(port, pair=self.files.admin).connect()
        self.addCleanup(connection.close)
        return connection

    def start_member(self, *flags):
        return self.connect(self.member.start(*flags).port)

    def start_peer(self, *flags):
        client = self.files.client(self.port)
        process = self.start(*self.peer_command, *flags)
        process.wait_until(lambda: client.status("/readyz") == client.status("/api/v1/namespaces/default") == 200, interval=0.2)
        return self.connect(self.port)

    def draw(self, place):
        random = Random(f"{SEED} {type(place).__name__}")
        grammar = Grammar(random, place.roots, place.extras, self.has_list_functions)
        sizes = [min(BATCH_SIZE, COUNT - start) for start in range(0, COUNT, BATCH_SIZE)]
        return [
            Batch(index, [grammar.condition() for _ in range(size)], documents(random, place.is_typed)) for index, size in enumerate(sizes)
        ]

    def compare(self, ours, theirs):
        counts, differences, accepted = collections.Counter(), [], []
        for batch in self.draw(ours):
            here, there = ours.refused(batch), theirs.refused(batch)
            counts["refused"] += len(here & there)
            counts["refused only by the peer"] += len(there - here)
            differences += [f"only the member refuses: {batch.expressions[index]}" for index in here - there]
            if not ours.is_lenient:
                differences += [f"only the peer refuses: {batch.expressions[index]}" for index in there - here]

            expressions = {index: expression for index, expression in enumerate(batch.expressions) if index not in here | there}
            ours.install(batch, expressions)
            theirs.install(batch, expressions)
            accepted.append((batch, expressions))

        for batch, expressions in accepted:
            here, there = list(ours.evaluate(batch, expressions)), list(theirs.evaluate(batch, expressions))
            for index, expression in expressions.items():
                pairs = [(own[index], other[index]) for own, other in zip(here, there, strict=True)]
                counts.update(other for _, other in pairs)
                if wrong := [position for position, (own, other) in enumerate(pairs) if own != other]:
                    differences.append(self.describe(batch, expression, wrong[0], *pairs[wrong[0]]))

        print(f"{type(ours).__name__}: {COUNT} expressions, {len(differences)} differences, {dict(counts)}")
        self.assertFalse(len(differences), "\n" + "\n".join(sorted(differences, key=len)))
        self.assertLess(counts["refused"], COUNT / 2)
        self.assertLessEqual({"true", "false", "error"}, set(counts))

    @staticmethod
    def describe(batch, expression, position, own, other):
        def read(document):
            return json.dumps({name: content for name, content in document.items() if re.search(rf"\b{name}\b", expression)})

        inputs = [*map(read, batch.documents), "a create", "a delete"]
        old = f" after {inputs[0]}" if "old" in expression else ""
        return f"{own} instead of {other}: {expression} for {inputs[position]}{old}"

    def test_policies(self):
        self.compare(Policies(self.start_member()), Policies(self.start_peer()))

    def test_match_conditions(self):
        mock = MockServer(self, MatchConditions.respond)
        self.compare(MatchConditions(self.start_member(), mock), MatchConditions(self.start_peer(), mock))

    def test_crd_rules(self):
        self.compare(CRDRules(self.start_member()), CRDRules(self.start_peer()))

    def test_claim_rules(self):
        self.assertLessEqual(COUNT, BATCH_SIZE * ISSUERS_MAX)
        issuers = Issuers(self)
        ours = ClaimRules(issuers, [PROGRAMS / "keelson", *self.member.flags], self.start_member)
        self.compare(ours, ClaimRules(issuers, self.peer_command, self.start_peer))


if __name__ == "__main__":
    unittest.main()
