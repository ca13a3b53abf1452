"""Compares two kinds with the alpha versions in which kube-apiserver 1.34 has them. Their fields differ, so each case has two forms."""

import base64
import itertools
import time
import unittest

from harness import PEERS, PORTS, Case, EnvtestFiles, Member, Pair, must_run

KEYS = {
    "ED25519": ["ed25519"], "P256": ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"], "P224": ["ec", "-pkeyopt", "ec_paramgen_curve:P-224"],
    "P521": ["ec", "-pkeyopt", "ec_paramgen_curve:P-521"], "RSA2048": ["rsa:2048"], "RSA3072": ["rsa:3072"]}
REQUESTS = "/apis/certificates.k8s.io/{}/namespaces/default/podcertificaterequests"
MIGRATIONS = "/apis/storagemigration.k8s.io/{}/storageversionmigrations"
# ValidateStorageVersionMigrationUpdate names `spec` in 1.36.
RENAMED = {"spec.pkixPublicKey": "spec.stubPKCS10Request", "resource": "spec"}


def stamp(seconds, form="%Y-%m-%dT%H:%M:%SZ"):
    return time.strftime(form, time.gmtime(seconds))


def conditions(*types, status="True", time_field="lastTransitionTime"):
    return {"conditions": [{"type": name, "status": status, "reason": "Because", time_field: "2026-01-01T00:00:00Z"} for name in types]}


class AlphaKinds(Case):
    maxDiff = None

    def send(self, title, method, path, alpha, stable=None):
        """Sends a request to both servers, and compares the status and the fields and reasons of the causes."""
        outcomes = []
        for server, version, body in ((self.peer, "v1alpha1", alpha), (self.member, "v1", stable or alpha)):
            status, content = server.call(method, path.format(version), body)
            causes = content.get("details", {}).get("causes", []) if status >= 400 else []
            outcomes.append((status, {(RENAMED.get(cause["field"], cause["field"]), cause["reason"]) for cause in causes}, content))
        with self.subTest(title):
            self.assertEqual(outcomes[0][:2], outcomes[1][:2], [outcome[2].get("message") for outcome in outcomes])
        self.statuses.append(outcomes[0][0])
        return [outcome[2] for outcome in outcomes]

    def encoded(self, *command):
        must_run("openssl", *command, "-out", self.folder / "out")
        return base64.b64encode((self.folder / "out").read_bytes()).decode()

    def request(self, title, key="ED25519", **changes):
        """Creates a PodCertificateRequest, and returns its path and both objects."""
        file, name = self.folder / f"{key}.key", f"r{next(self.numbers)}"
        if not file.exists():
            must_run("openssl", "req", "-newkey", *KEYS[key], "-nodes", "-subj", "/CN=p", "-keyout", file, "-out", file.with_suffix(".csr"))
        spec = {
            "signerName": "example.test/web", "podName": "p", "podUID": "1", "serviceAccountName": "a", "serviceAccountUID": "2",
            "nodeName": "n", "nodeUID": "3", **changes}
        # The alpha version has a public key and its signature of the pod's UID, in place of a certificate request.
        (self.folder / "uid").write_text(spec["podUID"] or "none")
        padding = ["-pkeyopt", "rsa_padding_mode:pss"] if key.startswith("RSA") else []
        digest = [] if key == "ED25519" else ["-digest", "sha256"]
        alpha = {
            "pkixPublicKey": self.encoded("pkey", "-in", file, "-pubout", "-outform", "DER"),
            "proofOfPossession": self.encoded("pkeyutl", "-sign", "-rawin", "-inkey", file, "-in", self.folder / "uid", *digest, *padding)}
        stable = {"stubPKCS10Request": self.encoded("req", "-in", file.with_suffix(".csr"), "-outform", "DER")}
        bodies = ({"metadata": {"name": name}, "spec": spec | proof} for proof in (alpha, stable))
        return f"{REQUESTS}/{name}", self.send(title, "POST", REQUESTS, *bodies)

    def issued(self, key="ED25519", age=0, lifetime=7200, refresh=1200):
        begin, form = int(time.time()) - age, "%y%m%d%H%M%SZ"
        (self.folder / "index").write_text("")
        (self.folder / "ca.cnf").write_text(
            f"[ca]\ndefault_ca=own\n[own]\ndatabase={self.folder}/index\nnew_certs_dir={self.folder}\nserial={self.folder}/serial\n"
            "policy=any\n[any]\ncommonName=optional\n")
        chain = must_run(
            "openssl", "ca", "-batch", "-notext", "-rand_serial", "-md", "sha256", "-config", self.folder / "ca.cnf",
            "-cert", self.ca.certificate, "-keyfile", self.ca.key, "-in", self.folder / f"{key}.csr",
            "-startdate", stamp(begin, form), "-enddate", stamp(begin + lifetime, form))
        times = {"notBefore": stamp(begin), "notAfter": stamp(begin + lifetime), "beginRefreshAt": stamp(begin + refresh)}
        return conditions("Issued") | {"certificateChain": chain} | times

    def check_requests(self):
        for key in KEYS:
            self.request(key, key)
        names = ["", "A_b", "a.b", "x" * 254]
        for field, values in {
            "signerName": ["", "web", "example/web", "example.test/", "example.test/A", "kubernetes.io/web"], "podName": names,
            "serviceAccountName": names, "nodeName": names, "podUID": ["x" * 128, "x" * 129], "nodeUID": ["", "x" * 129],
            "serviceAccountUID": ["", "x" * 129], "maxExpirationSeconds": [0, 3599, 3600, 91 * 86400, 91 * 86400 + 1],
        }.items():
            for value in values:
                self.request(f"{field}={value}"[:40], **{field: value})
        self.request("a long lifetime from Kubernetes", signerName="kubernetes.io/web", maxExpirationSeconds=86401)

        path, created = self.request("defaults")
        self.assertEqual(*(made["spec"]["maxExpirationSeconds"] for made in created))
        for patch in ({"spec": {"podName": "q"}}, {"metadata": {"labels": {"a": "b"}}}, {"status": conditions("Denied")}):
            self.assertEqual(*(bool(changed.get("status")) for changed in self.send(f"{patch}", "PATCH", path, patch)))

        good = self.issued()
        statuses = {
            "issued": good, "denied": conditions("Denied"), "failed": conditions("Failed"), "two outcomes": conditions("Denied", "Failed"),
            "another type": conditions("Approved"), "false": conditions("Denied", status="False"), "no chain": conditions("Issued"),
            "denied with a chain": good | conditions("Denied"), "no outcome": good | {"conditions": []},
            "another key": self.issued("P256"), "no PEM": good | {"certificateChain": "text"},
            "a key in the chain": good | {"certificateChain": good["certificateChain"] + self.ca.key.read_text()},
            "with its CA": good | {"certificateChain": good["certificateChain"] + self.ca.certificate.read_text()},
            "short": self.issued(lifetime=3599), "long": self.issued(lifetime=86401), "old": self.issued(age=1000),
            "future": self.issued(age=-1000), "early refresh": self.issued(refresh=599), "late refresh": self.issued(refresh=6601)}
        for field in ("notBefore", "notAfter", "beginRefreshAt"):
            statuses |= {f"no {field}": good | {field: None}, f"another {field}": good | {field: stamp(1e9)}}
        for title, status in statuses.items():
            path, _ = self.request(title)
            self.send(title, "PATCH", f"{path}/status", {"status": status})
            self.send(f"{title}, then failed", "PATCH", f"{path}/status", {"status": conditions("Failed")})

    def migration(self, title, **resource):
        name = f"m{next(self.numbers)}"
        bodies = ({"metadata": {"name": name}, "spec": {"resource": resource | more}} for more in ({"version": "v1"}, {}))
        self.send(title, "POST", MIGRATIONS, *bodies)
        return f"{MIGRATIONS}/{name}"

    def check_migrations(self):
        self.migration("no resource")
        path = self.migration("a group", group="apps", resource="deployments")
        self.send("a label", "PATCH", path, {"metadata": {"labels": {"a": "b"}}})
        self.send("another resource", "PATCH", path, {"spec": {"resource": {"resource": "secrets"}}})
        # 1.34 also rejects Running beside a result. ValidateStorageVersionMigrationStatusUpdate of 1.36 does not.
        for steps in (
            ["x"], ["7", "7", "8", ""], [("Running",), ("Succeeded",), ("Running",)], [("Failed",), ("Succeeded",)],
            [("Succeeded", "Failed")],
        ):
            path = self.migration("secrets", resource="secrets")
            for step in steps:
                forms = [
                    {"resourceVersion": step} if isinstance(step, str) else conditions(*step, time_field=field)
                    for field in ("lastUpdateTime", "lastTransitionTime")]
                self.send(f"{step} of {steps}", "PATCH", f"{path}/status", *({"status": form} for form in forms))

    def test_verdicts(self):
        files, port = EnvtestFiles(self.folder), next(PORTS)
        process = self.start(
            PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, self.start_etcd(PEERS / "bin/etcd")[1]),
            "--feature-gates=PodCertificateRequest=true,StorageVersionMigrator=true",
            "--runtime-config=certificates.k8s.io/v1alpha1=true,storagemigration.k8s.io/v1alpha1=true")
        self.member, self.peer = Member(self).start(), files.client(port)
        process.wait_until(lambda: self.peer.status("/api/v1/namespaces/default") == 200, interval=0.2)
        self.numbers, self.statuses, self.ca = itertools.count(), [], Pair(self.folder / "ca")
        self.check_requests()
        self.check_migrations()
        self.assertEqual(set(self.statuses), {200, 201, 422})


if __name__ == "__main__":
    unittest.main()
