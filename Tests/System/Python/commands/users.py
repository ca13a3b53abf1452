"""`kube user` through both APIs, and what the access review knows of its users."""

import json
import re
import unittest

from harness import PEERS, PORTS, EnvtestFiles, Member, kubeconfig, until
from proxies import Proxy
from support import Commands


class Users(Commands):
    def user_can(self, request, file="ann.kubeconfig"):
        return self.command(f"kubectl --kubeconfig {file} auth can-i {request}", code=None).stdout == "yes\n"


class AtMember(Users):
    def setUp(self):
        super().setUp()
        self.member = self.use(Member(self, "--unsafe-no-fsync").start())
        self.control = f"keelsonctl --endpoints {self.member.endpoint} kube"
        self.command("kubectl create namespace shop")
        # A privileged pod on this node could read the cluster's keys.
        self.member.create("/api/v1/nodes", {"metadata": {"name": "n", "labels": {"node-role.kubernetes.io/control-plane": ""}}})

    def ctl(self, line, **options):
        return self.command(f"{self.control} {line}", **options)

    def state(self):
        """Returns the certificates, CSRs, bindings and files that the command may add."""
        objects = self.command("kubectl get csr,rolebindings -A -o name").stdout
        return self.ctl("users").stdout, objects, {file.name: file.read_text() for file in self.folder.glob("*.kubeconfig")}

    def test_guide(self):
        """guides/access.py runs the page. Here the store has a control plane node, which the label protects."""
        self.command("kubectl label namespace shop pod-security.kubernetes.io/enforce=baseline")
        self.assertNotIn("cluster-admin", self.plugin("user ann -n shop --clusterrole edit").stderr)
        self.assertTrue(self.user_can("create deployments"))
        self.assertEqual(self.plugin("check-access").stdout, "No findings.\n")
        self.assertFalse(self.user_can("create deployments -n default"))
        self.assertEqual((self.folder / "ann.kubeconfig").stat().st_mode & 0o777, 0o600)

    def test_both_apis(self):
        for name, run in ("ann", self.plugin), ("bob", self.ctl):
            file = f"{name}.kubeconfig"
            self.command(f"kubectl create namespace {name}")
            first = run(f"user {name} -n {name} --clusterrole edit --group devs --days 3 --allow-escalation")
            self.assertEqual(first.stdout, file + "\n")
            self.assertIn(f"works at 127.0.0.1:{self.member.port}", first.stderr)
            self.assertTrue(self.user_can("create deployments", file))
            self.assertIn("devs", self.command(f"kubectl --kubeconfig {file} auth whoami").stdout)

            self.assertIn(f"{name} can become cluster-admin", first.stderr)
            self.command(re.findall("kubectl label .*", first.stderr)[0])
            self.plugin("check-access")

            before = self.state()
            again = run(f"user {name} -n {name} --clusterrole edit")
            self.assertEqual((again.stdout, again.stderr.count("Kept")), (first.stdout, 3))
            self.assertNotIn("Warning", again.stderr)
            self.assertEqual(self.state(), before)

            self.command(f"kubectl create role {name} -n shop --verb get --resource pods/log --resource-name web")
            run(f"user {name} -n shop --role {name}")
            self.assertTrue(self.user_can("get pods/web --subresource log -n shop", file))
            self.assertEqual(self.state()[2], before[2])

    def test_roles_that_lead_to_cluster_admin(self):
        for name, run in ("ann", self.plugin), ("bob", self.ctl):
            self.command(f"kubectl create namespace {name}")
            # A way that the user has already is no reason to open another.
            run(f"user {name} -n shop --clusterrole edit --allow-escalation")
            (self.folder / f"{name}.kubeconfig").unlink()
            self.command(f"kubectl label namespace {name} pod-security.kubernetes.io/enforce=privileged")

            before, line = self.state(), f"user {name} -n {name} --clusterrole edit"
            refusal = run(line, code=1).stderr
            self.assertIn(f"{name} can become cluster-admin", refusal)
            self.assertEqual(self.state(), before)
            self.command(re.findall("kubectl label .*", refusal)[0])
            run(line)

        self.command("kubectl create clusterrolebinding robot --clusterrole cluster-admin --serviceaccount ann:default")
        self.assertIn("No Pod Security level", self.plugin("user carol -n ann --clusterrole edit", code=1).stderr)
        self.plugin("user carol -n ann --clusterrole view")

    def test_groups_that_lead_to_cluster_admin(self):
        self.command("kubectl create clusterrolebinding admins --clusterrole cluster-admin --group admins")
        for name, run in ("ann", self.plugin), ("bob", self.ctl):
            self.command(f"kubectl create namespace {name}")
            self.command(f"kubectl create rolebinding team -n {name} --clusterrole edit --group {name}-team")
            before, line = self.state(), f"user {name} --group {name}-team"
            for role in "", " -n shop --clusterrole view":
                refusal = run(line + role, code=1).stderr
                self.assertIn(f"the group {name}-team, {name} can become cluster-admin", refusal)
            self.assertEqual(self.state(), before)

            run(f"{line} --allow-escalation --out -")
            self.command(re.findall("kubectl label .*", refusal)[0])
            run(line)
            run(f"user {name}-admin --group admins")

    def test_a_role_adds_to_earlier_groups(self):
        self.command("kubectl create clusterrolebinding robot --clusterrole cluster-admin --serviceaccount shop:default")
        for verb in "get", "create":
            self.command(f"kubectl create role {verb} -n shop --verb {verb} --resource secrets")
        self.command("kubectl create rolebinding readers -n shop --role get --group readers")
        for name, run in ("ann", self.plugin), ("bob", self.ctl):
            run(f"user {name} --group readers")
            before = self.state()
            for out in "", " --out second.kubeconfig":
                refusal = run(f"user {name} -n shop --role create{out}", code=1).stderr
                self.assertIn(f"{name} can become cluster-admin", refusal)
            self.assertEqual(self.state(), before)
            run(f"user {name} -n shop --clusterrole view")
            run(f"user {name}-alone -n shop --role create")

    def test_slips(self):
        self.plugin("user ann")
        self.write("notes.kubeconfig", "notes")
        self.command("kubectl create rolebinding bob-view -n shop --clusterrole view --user carol")
        before = self.state()
        for run in self.plugin, self.ctl:
            for line, code, error in [
                ("bob -n shpo --clusterrole edit", 1, "kubectl create namespace shpo"),
                ("bob -n shop --clusterrole edti", 1, "view, edit and admin"),
                ("bob -n shop --role edit", 1, "use --clusterrole"),
                ("bob --clusterrole edit", 128, "with -n"),
                ("bob -n shop --clusterrole view", 1, "other subjects"),
                ("bob --out missing/bob", 6, "no such file"),
                ("ann", 6, "file exists"),
                ("ann -n shop --clusterrole edit --days 2", 6, "file exists"),
                ("ann -n shop --clusterrole edit --group devs", 6, 'not in the group "devs"'),
                ("bob -n shop --clusterrole edit --out ann.kubeconfig", 6, 'for "ann"'),
                ("notes -n shop --clusterrole edit", 6, "file exists"),
            ]:
                self.assertIn(error, run(f"user {line}", code=code).stderr, line)
        self.assertIn("system:masters", self.plugin("user bob --group system:masters", code=1).stderr)
        self.assertIn("--certificate-authority", self.plugin("user bob --insecure-skip-tls-verify", code=128).stderr)
        self.assertEqual(self.state(), before)

        # Ann may ask for a certificate, but neither approve it nor bind a role.
        self.command("kubectl create clusterrole asker --verb create,delete,get --resource csr,namespaces,clusterroles,rolebindings")
        self.command("kubectl create clusterrolebinding asker --clusterrole asker --user ann")
        self.assertIn("approval", self.plugin("user bob --kubeconfig ann.kubeconfig", code=1).stderr)
        self.assertIn("not currently held", self.plugin("user bob -n shop --clusterrole edit --kubeconfig ann.kubeconfig", code=1).stderr)
        self.assertEqual(self.state(), before)

    def test_other_servers(self):
        closed = f"https://127.0.0.1:{next(PORTS)}"
        unreached = self.ctl(f"user ann -n shop --clusterrole view --server {closed}")
        self.assertIn("does not work from here", unreached.stderr)
        self.assertIn(closed, (self.folder / "ann.kubeconfig").read_text())

        self.assertIn("https://", self.ctl(f"user bob -n shop --clusterrole view --server 127.0.0.1:{self.member.port}", code=128).stderr)

        self.command("keelsonctl pki ca --dir other")
        wrong = "--kube-ca-file other/ca.crt --kube-ca-key-file other/ca.key"
        self.assertIn("nothing was written", self.ctl(f"user bob -n shop --clusterrole view {wrong}", code=2).stderr)
        self.assertIn("does not work from here", self.ctl(f"user bob {wrong}").stderr)

        proxy = Proxy(self, "socks5", self.member.port, "admin:secret")
        self.command(f"kubectl config set-cluster keelson --proxy-url socks5://admin:secret@{proxy.address} --tls-server-name localhost")
        written = self.plugin("user carol --out -").stdout
        self.assertIn(f'proxy-url: "{proxy.url}"', written)
        self.assertIn('tls-server-name: "localhost"', written)

        self.command("kubectl config set-cluster keelson --tls-server-name store.example.test")
        self.assertIn("--kube-cert-sans", self.plugin("user dave", code=2).stderr)

    def test_recorded_groups(self):
        self.ctl("user ann --group devs")
        self.command("kubectl create rolebinding devs -n shop --clusterrole edit --group devs")
        question = "can ann get secrets -n shop"
        self.assertIn("certificates of ann: devs", self.ctl(question).stderr)
        self.assertIn("secrets", self.ctl("rights ann").stdout)
        self.ctl(f"{question} --group staff", code=1)
        self.assertIn("--group", self.plugin(question, code=1).stderr)

        for run in self.plugin, self.ctl:
            self.assertEqual(run("can kubernetes-admin get pods", code=1).stdout.split()[0], "unknown")

        self.ctl("revoke ann")
        self.assertIn("--group", self.ctl(question, code=1).stderr)


class AtKubeAPIServer(Users):
    def test_user_and_separate_events(self):
        files, port = EnvtestFiles(self.folder), next(PORTS)
        stores = [self.start_etcd(PEERS / "bin/etcd")[1] for _ in range(2)]
        flags = ["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", f"--etcd-servers-overrides=/events#{stores[1]}"]
        server = self.start(PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, stores[0]), *flags)
        admin = files.client(port)
        server.wait_until(lambda: all(admin.status(path) == 200 for path in ("/readyz", "/api/v1/namespaces/default")))
        config = kubeconfig(self.folder / "config", port, files.serving_ca.certificate, files.admin)
        self.environment["KUBECONFIG"] = str(config)
        self.start(
            PEERS / "kubernetes/bin/kube-controller-manager",
            f"--kubeconfig={config}",
            "--secure-port=0",
            "--leader-elect=false",
            "--controllers=csrsigning,clusterrole-aggregation",
            f"--cluster-signing-cert-file={files.client_ca.certificate}",
            f"--cluster-signing-key-file={files.client_ca.key}",
        )

        # The revisions of the Events' store have nothing to do with those of the Services.
        event = {"metadata": {"name": "first"}, "involvedObject": {"kind": "Pod", "name": "web", "namespace": "default"}}
        admin.create("/api/v1/namespaces/default/events", event)
        self.assertIn("event/first", self.plugin("get services,events -o name").stdout)

        until(lambda: json.loads(self.command("kubectl get clusterrole view -o json").stdout)["rules"], "the aggregated role")
        self.assertIn("shortened", self.plugin("user ann -n default --clusterrole view --days 30").stderr)
        self.assertTrue(self.user_can("list pods"))


unittest.main()
