"""Members and a kube-controller-manager agree on who signs CSRs, and on the CAs that pods trust."""

import base64
import unittest

from harness import MAPS, PEERS, PROGRAMS, Case, Member, Pair, Process, must_run, named, run, until

CSRS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases"


class Signing(Case):
    def approve(self, member: Member, name: str) -> None:
        request = must_run(
            "openssl", "req", "-new", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
            "-keyout", self.folder / "csr.key", "-subj", f"/CN={name}")
        member.create(CSRS, named(name, spec={
            "signerName": "kubernetes.io/kube-apiserver-client", "usages": ["client auth"],
            "request": base64.b64encode(request.encode()).decode()}))
        member.must("PATCH", f"{CSRS}/{name}/approval", {"status": {"conditions": [{"type": "Approved", "status": "True"}]}})

    def issuer(self, member: Member, name: str) -> str:
        path = self.folder / "issued.crt"
        path.write_bytes(base64.b64decode(until(lambda: member.get(f"{CSRS}/{name}")["status"].get("certificate"), "the certificate")))
        return must_run("openssl", "x509", "-in", path, "-noout", "-issuer")

    def start_manager(self, member: Member, *flags: str) -> Process:
        return self.start(
            PEERS / "kubernetes/bin/kube-controller-manager", f"--kubeconfig={member.kubeconfig}", "--secure-port=0",
            "--leader-elect=false", *flags)

    def test_manager_signs_after_a_takeover(self) -> None:
        ca = Pair(self.folder / "former-ca")
        serving = Pair(self.folder / "apiserver", ca, "serverAuth")
        member = Member(
            self, f"--tls-cert-file={serving.certificate}", f"--tls-private-key-file={serving.key}", f"--client-ca-file={ca.certificate}")
        member.start()
        self.approve(member, "alone")
        self.assertIn("keelson", self.issuer(member, "alone"))

        # The manager is down, so a member that signed would win the race.
        member.create(LEASES, named("kube-controller-manager"))
        self.approve(member, "waiting")
        manager = self.start_manager(
            member, "--controllers=csrsigning", f"--cluster-signing-cert-file={ca.certificate}", f"--cluster-signing-key-file={ca.key}")
        self.assertIn("former-ca", self.issuer(member, "waiting"))
        manager.kill()

        member.restart("--kube-controllers=*,csrsigning")
        self.approve(member, "explicit")
        self.assertIn("keelson", self.issuer(member, "explicit"))

    def test_rotation_waits_for_every_namespace(self) -> None:
        member = Member(self, "--kube-controllers=-root-ca-cert-publisher").start()
        bundle = member.data / "kube/ca.crt"
        member.create(MAPS, named("kube-root-ca.crt", data={"ca.crt": bundle.read_text()}))
        rotate = [PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "kube", "rotate-ca"]
        must_run(*rotate)
        serving = (member.data / "kube/server.crt").read_text()

        refused = run(*rotate, "--finish", "--force")
        self.assertEqual(refused.returncode, 1)
        self.assertRegex(refused.stderr, r"(?s)lacks the new CA.*: default\..*--root-ca-file")
        self.assertEqual((member.data / "kube/server.crt").read_text(), serving)

        self.start_manager(member, "--controllers=root-ca-cert-publisher", f"--root-ca-file={bundle}")
        until(lambda: member.get(f"{MAPS}/kube-root-ca.crt")["data"]["ca.crt"] == bundle.read_text(), "the new bundle")
        must_run(*rotate, "--finish")


if __name__ == "__main__":
    unittest.main()
