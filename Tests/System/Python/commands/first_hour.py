"""What new users meet first. It uses the default ports, so it needs a network namespace of its own."""

import socket
import unittest

from harness import PORTS, PROGRAMS, Member, must_run, until
from http_client import request
from support import SAMPLES, Commands

assert [name for _, name in socket.if_nameindex()] == ["lo"], "run it with `unshare --net`"
must_run("ip", "link", "set", "lo", "up")


class Server(Commands):
    def test_keelsonctl_names_its_server(self):
        near = self.use(Member(self, "--unsafe-no-fsync", "--listen-client-urls=http://127.0.0.1:2379", name="near").start())
        far = Member(self, "--unsafe-no-fsync", name="far").start()
        del self.environment["KEELSONCTL_ENDPOINTS"]
        for name in "ad":
            self.command(f"kubectl create configmap {name}")
        self.command("keelsonctl kube delete configmap a")

        # A copy of a kubeconfig does not lead keelsonctl to the member's data directory.
        self.use(far)
        self.environment["KUBECONFIG"] = str(self.write("far.kubeconfig", far.kubeconfig.read_text()))
        refused = self.command("keelsonctl kube delete configmap d", code=128)
        self.assertIn("another store than the etcd API at 127.0.0.1:2379", refused.stderr)
        self.assertEqual(
            self.command("keelsonctl kube delete configmap d --endpoints=localhost:2379").stderr, "Using the etcd API at localhost:2379\n"
        )
        both = self.command(f"keelsonctl kube history configmap d --endpoints={far.endpoint} --kubeconfig={near.kubeconfig}")
        self.assertIn("--endpoints has no effect", both.stderr)


class FirstHour(Commands):
    def test_make_run(self):
        def start():
            script = self.start(f"{SAMPLES}/../../scripts/build/run-with-samples", PROGRAMS, self.folder / "data")
            self.addCleanup(script.stop)
            script.wait_until(lambda: "Ctrl-C" in script.log.read_text())
            return script

        self.environment["KUBECONFIG"] = f"{self.folder}/data/keelson/kube/admin.kubeconfig"
        first = start()
        self.command("kubectl scale deployment storefront -n shop --replicas 4")
        self.command("kubectl delete namespace shop")
        first.stop()
        start()
        self.command("kubectl get namespace shop", code=1)
        self.plugin("recover namespace/shop --yes")
        self.assertEqual(self.command("kubectl get deployment storefront -n shop -o jsonpath={.spec.replicas}").stdout, "4")

    def test_no_drift_after_other_tools(self):
        self.use(Member(self, "--unsafe-no-fsync").start())
        for name, write in [("one", "apply --server-side"), ("two", "create"), ("three", "apply")]:
            self.write("web.yaml", self.command(f"kubectl create deployment {name} --image example --dry-run=client -o yaml").stdout)
            self.command(f"kubectl {write} -f web.yaml")
            self.assertEqual(self.plugin("diff -f web.yaml").stdout, "")

    def test_hints(self):
        member = Member(self, "--unsafe-no-fsync", "--bcrypt-cost=4").start()
        self.environment["KEELSONCTL_ENDPOINTS"] = member.endpoint
        self.assertIn("keelsonctl kube get pods", self.command("keelsonctl get pods").stderr)
        self.assertIn("keelsonctl kube get pods", self.command("keelsonctl get pods -n shop", code=1).stderr)
        self.assertEqual(self.command("keelsonctl get greeting").stderr, "")
        self.assertIn("HTTPS server", request(f"http://127.0.0.1:{member.port}", "GET", "/version").content)
        for flag, url in [("listen-client-urls", member.endpoint), ("listen-peer-urls", member.peer), ("listen-kube-urls", member.url)]:
            second = Member(self, f"--{flag}={url}", "--allow-unauthenticated-etcd", name=flag)
            self.assertIn(f"--{flag}: cannot listen", self.command("keelson", *second.flags, code=1).stderr)
        self.command("keelsonctl user add root:secret")
        self.command("keelsonctl auth enable")
        self.assertIn("give --user", self.command("keelsonctl kube get pods", code=1).stderr)

        plain, _ = self.start_etcd(PROGRAMS / "keelson")
        plain.wait_until(lambda: "the Kubernetes API is off" in plain.log.read_text())

    def test_admin_kubeconfig_keeps_additions(self):
        member = self.use(Member(self, "--unsafe-no-fsync").start())
        self.command("kubectl config set-credentials ann --token secret")
        self.command("kubectl config set-context mine --cluster keelson --user kubernetes-admin --namespace kube-public")
        self.command("kubectl config use-context mine")
        edited = member.kubeconfig.read_text()
        member.process.stop()
        member.launch()
        member.process.wait_until(lambda: "ready to serve" in member.process.log.read_text())
        self.assertEqual(member.kubeconfig.read_text(), edited)

        for flags, names in [([], "keelson mine"), (["--kube-cluster-name=shop"], "mine shop"), ([], "keelson mine")]:
            member.restart(f"--listen-kube-urls=https://127.0.0.1:{next(PORTS)}", *flags)
            self.assertEqual(self.command("kubectl config get-contexts -o name").stdout.split(), names.split())
            self.assertIn("ann", self.command("kubectl config get-users").stdout.split())
            until(lambda: "kube-public" in self.command("kubectl get serviceaccounts -o yaml").stdout, "the user's own context")


unittest.main()
