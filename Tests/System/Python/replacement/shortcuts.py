"""What a member skips in reads and applies changes no response, with encryption and after a restart."""

import base64
import json
import random
import unittest

from harness import RBAC, Case, Client, Member, encryption, named, until

SECRETS = "/api/v1/namespaces/default/secrets"
APPLY = {"Content-Type": "application/apply-patch+yaml"}


def shaped(shape):
    return {"Accept": f"application/json;as={shape};v=v1;g=meta.k8s.io"}


class Shortcuts(Case):
    def check_reads(self, member, path):
        """Derives each partial response from the whole list."""
        items = member.get(path)["items"]
        self.assertEqual(len(items), 12)
        metadata = [item["metadata"] for item in items]
        for query in ("", "?limit=50"):
            listed = member.call("GET", path + query, headers=shaped("PartialObjectMetadataList"))[1]
            self.assertEqual([item["metadata"] for item in listed["items"]], metadata)
        rows = member.call("GET", path, headers=shaped("Table"))[1]["rows"]
        self.assertEqual([(row["cells"][0], row["object"]["metadata"]) for row in rows], [(own["name"], own) for own in metadata])
        for selector, wanted in (("tier%3Da", {"a"}), ("tier!%3Da", {"b", None}), ("!tier", {None})):
            selected = [item for item in items if item["metadata"].get("labels", {}).get("tier") in wanted]
            self.assertEqual(member.get(f"{path}?labelSelector={selector}")["items"], selected)

    def test_encrypted_reads(self):
        member = Member(self, encryption(self.folder / "keys", ["secrets", "things.example.test"], "a")).start()
        things, dice = member.define("things", "Thing"), random.Random(1)
        for number in range(12):
            data = {"k": base64.b64encode(dice.randbytes(dice.choice([10, 5_000, 60_000]))).decode()}
            metadata = {"name": f"o{number:02}", "annotations": {"note": '<"é\u2028' * dice.choice([1, 2_000])}}
            metadata["labels"] = [{"tier": "a"}, {"tier": "b"}, {}][number % 3]
            member.create(SECRETS, {"metadata": metadata, "data": data})
            member.create(things, {"apiVersion": "example.test/v1", "kind": "Thing", "metadata": metadata, "data": data, "spec": data})
        for key in (b"/registry/secrets/default/o00", b"/registry/example.test/things/o00"):
            stored = member.etcd("/v3/kv/range", {"key": base64.b64encode(key).decode()}).content["kvs"][0]["value"]
            self.assertTrue(base64.b64decode(stored).startswith(b"k8s:enc:"))
        for path in (SECRETS, things):
            self.check_reads(member, path)
        member.restart()
        for path in (SECRETS, things):
            self.check_reads(member, path)

    def test_unchanged_apply(self):
        (self.folder / "tokens").write_text("ann,ann,1\n")
        (self.folder / "policy").write_text(json.dumps({
            "apiVersion": "audit.k8s.io/v1", "kind": "Policy", "omitStages": ["RequestReceived"],
            "rules": [{"level": "RequestResponse", "users": ["ann"]}]}))
        log = self.folder / "audit"
        member = Member(
            self, f"--token-auth-file={self.folder}/tokens", f"--audit-policy-file={self.folder}/policy", f"--audit-log-path={log}",
        ).start()
        binding = named("ann", roleRef={"kind": "ClusterRole", "name": "cluster-admin"}, subjects=[{"kind": "User", "name": "ann"}])
        member.create(f"{RBAC}/clusterrolebindings", binding)

        def apply():
            body = named("m", apiVersion="v1", kind="ServiceAccount", automountServiceAccountToken=False)
            return Client(member.port, "ann").call("PATCH", "/api/v1/namespaces/default/serviceaccounts/m?fieldManager=m", body, APPLY)

        # The second apply finds that nothing changes, and the later ones are recognized.
        created = apply()[1]
        self.assertEqual([apply() for _ in range(3)], [(200, created)] * 3)
        member.must("DELETE", f"{RBAC}/clusterrolebindings/ann")
        self.assertEqual(apply()[0], 403)

        until(lambda: log.read_text().count("\n") >= 5, "the audit events")
        # An event is queued when its request has ended, which can be after the client's next one.
        events = sorted(map(json.loads, log.read_text().splitlines()), key=lambda event: event["requestReceivedTimestamp"])
        self.assertEqual([event["responseStatus"]["code"] for event in events], [201, 200, 200, 200, 403])
        for field in ("requestObject", "responseObject", "annotations"):
            self.assertEqual([event[field] for event in events[2:4]], [events[1][field]] * 2)


if __name__ == "__main__":
    unittest.main()
