"""`kubectl keelson` through a real kubectl, with only a kubeconfig."""

import json
import re
import unittest

from harness import PEERS, PORTS, EnvtestFiles, Member, encryption, kubeconfig, until
from support import SAMPLES, Commands, revision, wait_for_archive

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {}}}\ndata: {{currency: {}}}\n"
RECOVER = "/apis/keelson.dev/v1/recover"


class Conventions(Commands):
    def test_without_a_kubeconfig(self):
        self.assertIn(" 0 invalid", self.plugin("validate -f", SAMPLES).stdout)
        self.assertIn("set KUBECONFIG", self.plugin("get pods", code=6).stderr)
        self.assertIn("only keelsonctl uses the etcd API", self.plugin("get pods --endpoints=127.0.0.1:1", code=1).stderr)
        self.assertIn("Did you mean this?\n\thistory", self.plugin("histroy", code=1).stderr)
        self.assertIn("--as", self.plugin("get pods --as", "", code=1).stderr)
        for name in re.findall(r"(?m)^  ([a-z][a-z-]+)  ", self.plugin("--help").stdout):
            page = self.plugin(f"{name} --help").stdout
            if f"USAGE: keelsonctl kube {name} " in page:
                self.assertIn(f"\n  keelsonctl kube {name}", self.plugin(name, code=1).stderr)
                continue
            self.assertIn(f"USAGE: kubectl keelson {name} ", page)
            self.assertNotRegex(page, "keelsonctl |--endpoints")
        for name in "apply", "rollback", "applyset delete":
            self.assertNotIn("etcd", self.plugin(f"{name} --help").stdout)

    def test_kubeconfigs(self):
        stores = {
            name: self.use(Member(self, "--unsafe-no-fsync", f"--kube-cluster-name={name}", name=name).start()) for name in ("one", "two")
        }
        self.environment["KUBECONFIG"] = f"missing:{stores['two'].kubeconfig}:{stores['one'].kubeconfig}"
        for name in stores:
            self.command(f"kubectl create configmap in-{name} -n kube-public --context {name}")
        self.assertIn("in-two", self.plugin("-n kube-public get configmaps").stdout)
        self.assertIn("in-one", self.plugin("get configmaps -nkube-public --context one").stdout)
        self.assertIn("in-one", self.plugin("get configmaps -A --cluster=one --user one").stdout)
        self.assertIn('User "ann" cannot list', self.plugin("get configmaps --as ann", code=1).stderr)
        self.plugin("get configmaps --as ann --as-group system:masters")
        self.command("kubectl config set-context --current --namespace kube-public")
        self.assertIn("created", self.plugin("history configmap/in-two").stdout)

        for line, candidate in [
            ("wh", "who-can"),
            ("apply --prun", "--prune"),
            ("get --context o", "one"),
            ("get -n kube-p", "kube-public"),
            ("history configmap in", "in-two"),
            ("history --context one -n kube-public cm/", "cm/in-one"),
            ("history -o t", "table"),
        ]:
            self.assertIn(candidate, self.command(f"kubectl __complete keelson {line}").stdout.split(), line)
        self.assertEqual(self.command("kubectl __complete keelson apply -f x").stdout.split(), [":0"])

        # The default file, with a credential plugin beside it.
        one = stores["one"]
        del self.environment["KUBECONFIG"]
        (self.folder / ".kube/bin").mkdir(parents=True)
        credential = {"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": one.token}}
        self.write(".kube/bin/print-token", f"#!/bin/sh\necho '{json.dumps(credential)}'").chmod(0o700)
        self.command(f"kubectl config set-cluster c --server={one.url} --certificate-authority={one.data}/kube/ca.crt")
        program = f"--exec-command={self.folder}/.kube/bin/print-token --exec-interactive-mode=Never"
        self.command(f"kubectl config set-credentials u {program} --exec-api-version={credential['apiVersion']}")
        self.command("kubectl config set-context c --cluster=c --user=u --namespace=kube-public")
        self.command("kubectl config use-context c")
        self.assertIn("in-one", self.plugin("get configmaps").stdout)
        self.assertIn("status 401", self.plugin("get configmaps --token wrong", code=1).stderr)


class Rights(Commands):
    def start_member(self, *flags):
        policy = self.write(
            "policy.json", json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]})
        )
        tokens = self.write("tokens", "ann,ann,1\n")
        return self.use(
            Member(
                self,
                "--unsafe-no-fsync",
                f"--token-auth-file={tokens}",
                f"--audit-policy-file={policy}",
                f"--audit-log-path={self.folder}/audit.log",
                *flags,
            ).start()
        )

    def grant(self, name, verbs, resources, namespace=""):
        rule = {"verbs": verbs.split(), "apiGroups": ["*"], "resources": resources.split()}
        role = {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": name}, "rules": [rule]}
        self.command("kubectl create -f -", input=json.dumps(role))
        kind = f"rolebinding -n {namespace}" if namespace else "clusterrolebinding"
        self.command(f"kubectl create {kind} {name} --clusterrole {name} --user ann")

    def test_every_command(self):
        member = self.start_member()
        self.command(
            f"kubectl config set-cluster c --kubeconfig ann --server={member.url} --certificate-authority={member.data}/kube/ca.crt"
        )
        for line in ("set-credentials ann --token ann", "set-context c --cluster c --user ann", "use-context c"):
            self.command(f"kubectl config --kubeconfig ann {line}")
        self.grant("owner", "*", "*", "default")
        self.grant("reviewer", "list", "roles rolebindings clusterroles clusterrolebindings")

        def ann(line, **options):
            return self.plugin(f"{line} --kubeconfig ann", **options)

        for currency in ("EUR", "CHF"):
            past = revision(member)
            self.write("map.yaml", MAP.format("settings", currency))
            ann("validate -f map.yaml")
            self.assertIn(f"+  currency: {currency}", ann("diff -f map.yaml", code=1).stdout)
            ann("apply -f map.yaml --applyset shop --prune")
        self.assertIn("EUR", ann(f"get configmap/settings -o yaml --revision {past}").stdout)
        self.assertIn("version 3", ann("rollback shop --yes").stdout)
        self.assertEqual(ann("history configmap/settings -o table").stdout.count("modified"), 2)
        self.assertIn("1 object exported", ann("export --out out configmaps").stdout)
        self.assertIn("ann", ann("who-can get secrets").stdout)
        self.assertIn("clusterroles", ann("rights ann --group system:authenticated").stdout)
        self.assertIn("owner", ann("check-access", code=1).stdout)
        until(lambda: '"resource":"configmaps"' in (self.folder / "audit.log").read_text(), "the audit log")
        self.assertIn("kind: Role", ann("suggest-role ann --audit-log audit.log").stdout)
        console = self.start(
            "/usr/bin/env", "kubectl", "keelson", "ui", "--port=0", f"--kubeconfig={self.folder}/ann", environment=self.environment
        )
        console.wait_until(lambda: "#token=" in console.log.read_text())

        # Every right in a namespace is not enough for a write that skips admission.
        self.command("kubectl delete configmap settings")
        self.assertIn("needs the verb recover", ann("recover configmap/settings --yes", code=1).stderr)
        self.grant("rescuer", "recover", "history")
        self.assertIn("1 object recovered", ann("recover configmap/settings --yes").stdout)

        def recoveries():
            events = [json.loads(line) for line in (self.folder / "audit.log").read_text().split("\n")[:-1]]
            return [
                event
                for event in events
                if "keelson.dev/recovered-revision" in event.get("annotations", {}) and event["stage"] == "ResponseComplete"
            ]

        [event] = until(recoveries, "the audit event")
        self.assertEqual(
            (event["user"]["username"], event["verb"], event["objectRef"]["name"], event["responseStatus"]["code"]),
            ("ann", "create", "settings", 201),
        )

    def test_recovery_with_the_members_keys(self):
        key = self.write("backup.key", self.command("openssl rand -base64 32").stdout)
        member = self.start_member(encryption(self.folder / "keys", ["secrets"], "a"), *self.backup_flags(), f"--backup-key-file={key}")
        self.plugin("apply -f", SAMPLES)
        identities = "kubectl get all,secrets,coupons -n shop -o custom-columns=:.metadata.uid,:.spec.clusterIP,:.data"
        before = self.command(identities).stdout
        secret = member.get("/api/v1/namespaces/shop/secrets")["items"][0]
        for line in (f"history secret/{secret['metadata']['name']} -o yaml", "get secrets -o yaml --at 0s"):
            shown = self.plugin(f"{line} -n shop").stdout
            self.assertTrue("***" in shown and not any(value in shown for value in secret["data"].values()), shown)
        self.assertIn("masks Secrets", self.plugin("export --out out --include-secrets --at 0s", code=128).stderr)

        self.command("kubectl delete namespace shop")
        self.assertIn("--yes skips the question", self.plugin("recover namespace/shop", code=1).stderr)
        request = {"objects": [{"resource": "namespaces", "name": "shop"}]}
        self.assertIn("changed since the preview", member.create(RECOVER, request | {"plan": "0"})["refusal"])
        for bad in ({"dryrun": True}, {"dryRun": "All"}, {"at": "soon"}, {"objects": [{"resource": "secrets", "Name": "a"}]}):
            self.assertEqual(member.status(RECOVER, "POST", request | bad), 400, bad)
        self.assertEqual(member.status("/api/v1/namespaces/shop"), 404)
        self.plugin("recover namespace/shop", input="y\n")
        self.assertEqual(self.command(identities).stdout, before)

        self.command("kubectl delete namespace shop")
        wait_for_archive(member)
        self.command(f"keelsonctl --endpoints={member.endpoint} compaction {revision(member)}")
        self.assertIn("From timeline", self.plugin("recover namespace/shop --from-backups --dry-run").stdout)
        self.assertIn("From timeline", self.plugin("recover namespace/shop --yes").stdout)
        self.assertEqual(self.command(identities).stdout, before)


class OtherServer(Commands):
    def test_kube_apiserver(self):
        files, port = EnvtestFiles(self.folder), next(PORTS)
        _, store = self.start_etcd(PEERS / "bin/etcd")
        server = self.start(
            PEERS / "kubernetes/bin/kube-apiserver",
            *files.flags(port, store),
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
        )
        server.wait_until(lambda: all(files.client(port).status(path) == 200 for path in ("/readyz", "/api/v1/namespaces/default")))
        self.environment["KUBECONFIG"] = str(kubeconfig(self.folder / "config", port, files.serving_ca.certificate, files.admin))
        self.command("kubectl create -f", self.write("map.yaml", MAP.format("settings", "EUR")))
        self.assertIn("1 object exported", self.plugin("export --out out").stdout)
        self.assertIn("system:masters", self.plugin("who-can get secrets").stdout)
        self.assertIn("about the namespace", self.plugin("who-can get secrets").stderr)
        self.assertIn("settings", self.plugin("get configmaps").stdout)
        for line in (
            "apply -f map.yaml",
            "diff -f map.yaml",
            "rollback a",
            "history cm/settings",
            "get cm --at 1s",
            "recover cm/a",
        ):
            for user in ("", "--as ann"):
                self.assertIn("it is a kube-apiserver", self.plugin(f"{line} {user}", code=None).stderr, line)


unittest.main()
