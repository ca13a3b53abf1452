"""`keelsonctl kube init-cluster` without a node, which node/joining.py adds. Run it with `unshare --net`."""

import os
import subprocess
import unittest
from unittest import mock

from backends import ADDRESS, TIMEOUTS, Backend, create_network
from harness import PROGRAMS, Case, Member, Pair, run


class InitCluster(Case):
    def kube(self, *words: str) -> subprocess.CompletedProcess[str]:
        return run(PROGRAMS / "keelsonctl", "--endpoints", self.member.endpoint, *TIMEOUTS, "kube", *words)

    def init(self, *flags: str) -> subprocess.CompletedProcess[str]:
        return self.kube("init-cluster", f"--out={self.folder}/out", *flags)

    def state(self) -> dict[str, object]:
        files = {path.name: path.stat().st_mtime_ns for path in (self.folder / "out").iterdir()}
        return files | {plural: self.member.get(f"/api/v1/{plural}")["items"] for plural in ("secrets", "configmaps")}

    def test_reruns(self) -> None:
        self.member = Member(self, f"--advertise-address={ADDRESS}", host="0.0.0.0").start()
        refused = self.init("--pod-network-cidr=10.77.0.0/16")
        self.assertEqual((refused.returncode, refused.stdout), (1, ""))
        self.assertIn("with --anonymous-auth and --enable-bootstrap-token-auth", refused.stderr)

        self.member.restart("--anonymous-auth", "--enable-bootstrap-token-auth")
        line = self.init().stdout
        self.assertRegex(line, rf"^kubeadm join {ADDRESS}:{self.member.port} --token \w{{6}}\.\w{{16}} \S+ sha256:\w{{64}}\n$")
        self.assertEqual((self.folder / "out/admin.kubeconfig").stat().st_mode & 0o777, 0o600)
        self.assertIn("--cluster-cidr=10.77.0.0/16", (self.folder / "out/kube-controller-manager.env").read_text())
        (self.folder / "out/kube-scheduler.env").write_text("edited")
        before, again = self.state(), self.init()
        self.assertEqual((again.stdout, self.state()), (line, before))
        self.assertNotRegex(again.stderr, "created|wrote|replaced")
        self.assertIn("kube-scheduler.env, which has other settings", again.stderr)

        stranger = Backend(self, Pair(self.folder / "stranger"))
        self.assertEqual((self.init(f"--server=https://{ADDRESS}:{stranger.server_port}").returncode, self.state()), (2, before))

        self.assertEqual(self.kube("revoke", "system:kube-scheduler").returncode, 0)
        self.assertEqual(self.init().stdout, line)
        self.assertEqual([name for name, value in self.state().items() if value != before[name]], ["kube-scheduler.kubeconfig"])

    def test_errors(self) -> None:
        self.member = Member(self).start()
        self.assertRegex(self.init().stderr, "--listen-kube-urls.*--server")
        self.assertIn("https://HOST:PORT is expected", self.init("--server=http://localhost").stderr)
        self.assertIn("a CIDR is expected", self.init("--pod-network-cidr=10").stderr)

        scheduler = self.folder / "kube-scheduler"
        scheduler.write_text("#!/bin/sh\necho Kubernetes v1.99.0\n")
        scheduler.chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"):
            self.assertIn(f"{scheduler} is Kubernetes v1.99.0, but the API is that of Kubernetes 1.", self.init().stderr)
        self.assertFalse((self.folder / "out").exists())


if __name__ == "__main__":
    create_network()
    unittest.main()
