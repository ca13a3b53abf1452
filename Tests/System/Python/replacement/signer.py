"""Service account tokens that an external signer signs."""

import base64
import json
import os
import re
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

import grpc
from harness import PROGRAMS, Case, Client, Member, must_run, run, until

ACCOUNT = "/api/v1/namespaces/default/serviceaccounts/default"


def encoded(data: bytes) -> bytes:
    return base64.urlsafe_b64encode(data).rstrip(b"=")


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: bytes | int) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


class Signer:
    """Signs with the key `signing`, under the ID in `header`. `listed` maps IDs to keys, and `hidden` has IDs that only verify."""

    def __init__(self, case: Case) -> None:
        self.case, self.folder = case, case.folder
        for name in "ab":
            (self.folder / name).write_text(must_run("openssl", "genrsa", "2048"))
            must_run("openssl", "pkey", "-in", self.folder / name, "-pubout", "-outform", "DER", "-out", self.folder / f"{name}.der")
        self.signing, self.header = "a", {"alg": "RS256", "kid": "one", "typ": "JWT"}
        self.listed, self.hidden = {"one": "a"}, set[str]()
        self.refresh_seconds, self.fetches = 3600, 0

    def start(self, address: str) -> None:
        methods = {"Metadata": lambda *_: field(1, 7200), "FetchKeys": self.fetch_keys, "Sign": self.sign}
        handlers = {name: grpc.unary_unary_rpc_method_handler(method) for name, method in methods.items()}
        self.server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("v1.ExternalJWTSigner", handlers)])
        self.server.add_insecure_port(f"unix-abstract:{address[1:]}" if address.startswith("@") else f"unix:{address}")
        self.server.start()
        self.case.addCleanup(self.stop)

    def stop(self) -> None:
        self.server.stop(0).wait()

    def fetch_keys(self, *_: object) -> bytes:
        self.fetches += 1
        keys = [
            field(1, name.encode()) + field(2, (self.folder / f"{key}.der").read_bytes()) + field(3, name in self.hidden)
            for name, key in self.listed.items()]
        return b"".join(field(1, key) for key in keys) + field(2, field(1, 1_700_000_000)) + field(3, self.refresh_seconds)

    def sign(self, request: bytes, _: object) -> bytes:
        header, signature = self.signed(request[3:])
        return field(1, header) + field(2, signature)

    def signed(self, claims: bytes) -> tuple[bytes, bytes]:
        header = encoded(json.dumps(self.header).encode())
        result = run("openssl", "dgst", "-sha256", "-hex", "-sign", self.folder / self.signing, stdin=(header + b"." + claims).decode())
        return header, encoded(bytes.fromhex(result.stdout.split()[-1]))


class ExternalSigner(Case):
    def setUp(self) -> None:
        super().setUp()
        self.signer, self.socket = Signer(self), str(self.folder / "signer.sock")

    def start_member(self) -> Member:
        self.signer.start(self.socket)
        member = Member(self, f"--service-account-signing-endpoint={self.socket}").start()
        until(lambda: member.status(ACCOUNT) == 200, "the account")
        return member

    def test_tokens_come_from_the_signer_within_its_limit(self) -> None:
        self.socket = f"@keelson-test-signer-{os.getpid()}"
        self.signer.listed |= {'"two"': "b", "old": "b"}
        self.signer.hidden = {"old"}
        member = self.start_member()

        issued = member.create(ACCOUNT + "/token", {"spec": {"expirationSeconds": 86400}})

        self.assertEqual(issued["spec"]["expirationSeconds"], 7200)
        self.assertEqual(Client(member.port, issued["status"]["token"]).user(), "system:serviceaccount:default:default")
        self.assertEqual([key["kid"] for key in member.get("/openid/v1/jwks")["keys"]], ["one", '"two"'])
        [gauge] = [line for line in member.get("/metrics").splitlines() if line.startswith("apiserver_externaljwt_")]
        self.assertEqual(float(gauge.split()[1]), 1_700_000_000)

    def test_an_unusable_response_issues_no_token(self) -> None:
        self.signer.listed["old"], self.signer.hidden = "a", {"old"}
        member, usual = self.start_member(), self.signer.header
        for flaw, reason in [({"alg": "none"}, "algorithm"), ({"typ": "x"}, "type"), ({"kid": ""}, "key ID"), ({"kid": "old"}, "excluded"),
                             ({"jku": "x"}, "only alg")]:
            self.signer.header = usual | flaw
            status, result = member.call("POST", ACCOUNT + "/token", {"spec": {}})
            self.assertEqual(status, 500)
            self.assertIn(reason, result["message"])

    def test_a_new_key_works_at_once_but_clients_cannot_flood_the_signer(self) -> None:
        member = self.start_member()
        claims = member.token_of("default").split(".")[1].encode()
        # Another member would have issued this token.
        self.signer.signing, self.signer.header["kid"] = "b", "two"
        header, signature = self.signer.signed(claims)
        client = Client(member.port, b".".join([header, claims, signature]).decode())

        start, fetches = time.monotonic(), self.signer.fetches
        with ThreadPoolExecutor(10) as pool:
            self.assertEqual(set(pool.map(client.status, ["/api"] * 50)), {401})
        self.assertLessEqual(self.signer.fetches - fetches, 1 + 10 * (time.monotonic() - start))

        self.signer.listed["two"] = "b"
        self.assertEqual(client.status("/api"), 200)

    def test_a_key_outlives_an_outage_but_not_its_replacement(self) -> None:
        self.signer.refresh_seconds = 1
        member = self.start_member()
        client = Client(member.port, member.token_of("default"))

        self.signer.stop()
        until(lambda: "the keys of the token signer can't be fetched" in member.process.log.read_text(), "the warning")
        self.assertEqual(client.status("/api"), 200)
        self.assertEqual(member.status(ACCOUNT + "/token", "POST", {"spec": {}}), 500)

        self.signer.signing, self.signer.listed = "b", {"one": "b"}
        self.signer.start(self.socket)
        until(lambda: client.status("/api") == 401, "the old key to go")
        self.assertEqual(Client(member.port, member.token_of("default")).status("/api"), 200)

    def test_a_member_waits_for_the_signer_and_keeps_its_earlier_tokens(self) -> None:
        member = Member(self).start()
        until(lambda: member.status(ACCOUNT) == 200, "the account")
        client = Client(member.port, member.token_of("default"))

        member.restart(f"--service-account-signing-endpoint={self.socket}")
        until(lambda: "the signer of service account tokens" in member.process.log.read_text(), "the problem")
        self.signer.start(self.socket)
        until(lambda: client.status("/api") == 200, "the API")

        refusal = run(PROGRAMS / "keelsonctl", f"--endpoints={member.endpoint}", "kube", "rotate-token-key").stderr
        advice = re.findall(r"'keelsonctl (del \S+)'", refusal)[0]
        must_run(PROGRAMS / "keelsonctl", f"--endpoints={member.endpoint}", *advice.split())
        until(lambda: client.status("/api") == 401, "the stored key to go")
        self.assertEqual([key["kid"] for key in member.get("/openid/v1/jwks")["keys"]], ["one"])

    def test_conflicting_flags_are_refused(self) -> None:
        flags = [*Member(self).flags, "--allow-unauthenticated-etcd", f"--service-account-signing-endpoint={self.socket}"]
        result = run(PROGRAMS / "keelson", *flags, f"--service-account-signing-key-file={self.folder / 'a'}")
        self.assertIn("cannot be combined", result.stderr)

        self.signer.start(self.socket)
        process = self.start(PROGRAMS / "keelson", *flags, "--service-account-max-token-expiration=3h")
        process.wait_until(lambda: "exceeds the signer's limit of 7200 seconds" in process.log.read_text())


if __name__ == "__main__":
    unittest.main()
