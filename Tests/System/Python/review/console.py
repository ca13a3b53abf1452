"""The console in Chromium. With SCREENSHOTS=FOLDER, it saves each view at desktop and phone width."""

import base64
import json
import os
import re
import shlex
import unittest
from pathlib import Path
from urllib.parse import quote, unquote

from browser import Browser, start_console
from harness import PEERS, PORTS, PROGRAMS, Case, must_run, named, until
from support import Cluster, archive_and_compact, binding, core, manifest, next_second, rbac, rfc3339, rule, write_kubeconfig

EXAMPLES = Path(__file__).parents[4] / "examples/manifests"
MARKUP = "<img src=x onerror=alert(1)>'$(id)"
VALUE = "correct-horse-battery"
ENTER = "\ue007"


class BrowserCase(Case):
    def setUp(self):
        super().setUp()
        self.page = Browser(self)

    def check(self, name, *texts):
        """Waits for a view, and checks what must hold for all of them."""
        page = self.page
        text = page.wait_for(*texts)
        self.assertNotIn(VALUE, text)
        self.assertNotIn(base64.b64encode(VALUE.encode()).decode(), text)
        self.assertEqual(page.run("return document.querySelectorAll('main img').length"), 0)
        for width, theme in [(390, "dark"), (1200, "light")]:
            page.show(width, theme)
            self.assertLessEqual(page.run("return document.documentElement.scrollWidth"), width, name)
            if folder := os.environ.get("SCREENSHOTS"):
                page.save(Path(folder) / f"{name}-{width}.png")
        return text


class Console(BrowserCase):
    def setUp(self):
        super().setUp()
        (self.folder / "backups").mkdir()
        (self.folder / "key").write_bytes(base64.b64encode(bytes(range(32))))
        flags = f"--backup-target=file://{self.folder}/backups", f"--backup-key-file={self.folder}/key"
        cluster = self.cluster = Cluster(self, *flags, users={"ann": [], "eve": []})
        cluster.ctl("apply", "-f", EXAMPLES, "--applyset=shop", f"--kubeconfig={cluster.kubeconfig}")
        cluster.grant("ann", rule("get list", "configmaps"), namespace="shop", name="support")
        cluster.create(core("secrets?fieldManager=terraform", "shop"), named("payments", stringData={"password": VALUE}))
        owner = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "storefront",
            "uid": cluster.get(core("configmaps/storefront", "shop"))["metadata"]["uid"],
        }
        cluster.must("PATCH", core("secrets/payments?fieldManager=terraform", "shop"), {"metadata": {"ownerReferences": [owner]}})
        cluster.create(core("configmaps?fieldManager=kubectl-create", "shop"), named("banner", data={"text": "Winter sale"}))
        self.delete_banner()

    def delete_banner(self):
        self.assertEqual(self.cluster.call("DELETE", core("configmaps/banner", "shop"), None, {"User-Agent": "kubectl/v1"})[0], 200)

    def changes(self):
        page = self.page
        page.go("#/changes?namespace=shop")
        page.wait_for("apply set shop, version 1")
        self.cluster.must("PATCH", core("configmaps/storefront?fieldManager=kubectl-edit", "shop"), {"data": {"currency": "CHF"}})
        page.click("summary", "modifiedConfigMap shop/storefront")
        self.check("changes", "-  currency: EUR", "+  currency: CHF")
        page.click("summary", "deletedConfigMap shop/banner")
        page.click("summary", "created secrets/payments")
        page.click("details details summary", "createdSecret shop/payments")
        page.click("summary", "apply set")
        page.click("details details summary", "Deployment shop/storefront")
        self.check("deleted", "keelsonctl kube recover configmaps/banner -n shop --kubeconfig=", "password: '***", "+  replicas: 2")
        page.go("#/changes?namespace=nowhere")
        self.check("empty", "No changes")
        self.assertEqual(self.pick(""), ["", "default", "kube-node-lease", "kube-public", "kube-system", "shop", "nowhere"])

    def pick(self, namespace):
        """Chooses a namespace, and returns the choices."""
        choices = self.page.run(
            "const picker = document.querySelector('select[name=namespace]'); picker.value = arguments[0];"
            "picker.dispatchEvent(new Event('change', {bubbles: true})); return [...picker.options].map(option => option.value)",
            namespace,
        )
        self.page.wait_for("Namespace")
        return choices

    def diff_context(self):
        rules = [rule("get list", "pods services", names="a b c"), rule("create get list patch update watch", "secrets")]
        self.cluster.create(rbac("roles", "shop"), named("operator", rules=rules))
        rules[1]["verbs"].append("delete")
        self.cluster.must("PATCH", rbac("roles/operator?fieldManager=kubectl-edit", "shop"), {"rules": rules})
        self.page.go("#/changes?namespace=shop")
        self.page.click("summary", "modifiedRole shop/operator")
        self.assertNotIn("- services", self.check("context", "rules:", "- apiGroups:", "- secrets", "+  - delete"))
        self.page.run("for (const fold of document.querySelectorAll('button.fold')) fold.click()")
        self.page.wait_for("- services", "name: operator")

    def apply_sets(self):
        page, cluster = self.page, self.cluster
        kubeconfig = f"--kubeconfig={cluster.kubeconfig}"
        file = self.folder / "billing.yaml"
        for rate in "seven", "nine":
            items = [manifest("ConfigMap", named("taxes", data={"rate": rate})),
                     manifest("Secret", named("bank", stringData={"password": VALUE + rate}))]
            file.write_text("\n---\n".join(map(json.dumps, items)))
            cluster.ctl("kube", "apply", "-f", file, "--wait", "--applyset=billing", kubeconfig)
        cluster.ctl("kube", "rollback", "billing", "--yes", kubeconfig)
        cluster.must("PATCH", core("configmaps/taxes"), {"data": {"rate": "zero"}})

        page.go("#/sets")
        self.check("sets", "billing\tdefault\t1 changed\tready\t3\tnot waited for", "shop\tdefault\t1 changed")
        self.assertEqual(page.run("return document.getElementById('cluster').textContent"), "keelson")
        page.click("td a", "billing")
        page.click("summary", "changedConfigMap default/taxes")
        self.check("drift", "-  rate: seven", "+  rate: zero")
        page.click("summary", "Version 2 ready")
        page.click("details details summary", "taxes")
        page.click("details details summary", "bank")
        self.check("set", "back to version 1", "+  rate: nine", "+  password: '***", "taxes\tConfigMap\tdefault\tchanged\n",
                   "unknown changed data.rate")
        self.assertIn("+  rate: nine", cluster.ctl(*shlex.split(self.offered("rollback"))[1:], "--dry-run"))

        page.go("#/changes?namespace=default")
        text = self.check("rollback", "billing, version 3, back to 1", "The history begins here")
        self.assertEqual(text.count("apply set billing"), 3)
        self.assertNotIn("kube-root-ca.crt", text)
        page.click("a", "Show them")
        page.click("summary", "created namespaces/default")
        page.wait_for("What controllers did in consequence", "kube-root-ca.crt")
        page.go("#/objects?resource=deployments.apps")
        self.check("columns", "READY\tUP-TO-DATE", "storefront\tshop\t0/2")

    def editor(self):
        """The kubeconfig names no namespace, and the user may not list any."""
        self.cluster.create(rbac("rolebindings", "shop"), binding("eve", "edit", "eve"))
        self.page.open(start_console(self, self.cluster.config_of("eve"))[1])
        self.assertNotIn("Access denied", self.check("editor", "Deployment\n"))
        self.assertEqual(self.pick("shop"), ["", "shop"])

    def objects(self):
        page = self.page
        page.type("2")
        page.wait_for("Name contains")
        page.type("/payments" + ENTER)
        self.check("search", "payments\tSecret")
        self.assertEqual(page.run("return location.hash"), "#/objects?text=payments")
        page.type("\ue00cj" + ENTER)
        self.check("secret", "password: '***", "storefront\tConfigMap")
        page.click("td a", "storefront")
        self.check("object", "currency: CHF", "payments\tSecret")
        page.click("summary", "created")
        page.click("a", "This version")
        page.wait_for("The change in revision", "currency: EUR")

    def access(self):
        page, cluster = self.page, self.cluster
        cluster.create(rbac("rolebindings"), binding("deployer", "cluster-admin", "sa/shop/default"))
        cluster.grant(MARKUP, rule("create", "pods"), rule("*", "configmaps"), namespace="shop", name="developers")
        page.go("#/access?verb=get&resource=configmaps&namespace=shop")
        self.check("who-can", "RoleBinding shop/support", MARKUP, "Not seen: etcd")
        page.go("#/access?resource=secrets/payments&namespace=shop")
        self.check("indirect", f"User {MARKUP} starts a pod that mounts")
        page.click("td a", MARKUP)
        self.check("rights", "deletecollection", "configmaps", "✓")
        page.click("a", "Findings")
        self.check("findings", f"User {MARKUP} starts a pod", "wildcard")

    def markup(self):
        # Only the etcd API stores such a label.
        role = json.dumps(manifest("ClusterRole", {"metadata": {"name": MARKUP, "labels": {"a": MARKUP}}}))
        self.cluster.ctl("put", f"/registry/clusterroles/{MARKUP}", role)
        self.page.go("#/objects?text=onerror")
        self.page.click("td a", MARKUP)
        self.check("markup", f"ClusterRole {MARKUP}", f"a={MARKUP}", "a: '<img")
        self.cluster.ctl("del", f"/registry/clusterroles/{MARKUP}")
        self.page.type("1")
        self.page.click("summary", "deleted clusterroles")
        self.page.click("details details summary", "deletedClusterRole")
        self.check("quoted", "kube recover")
        self.cluster.ctl(*shlex.split(self.offered("recover"))[1:], "--yes")
        self.assertIn("labels", self.cluster.ctl("get", f"/registry/clusterroles/{MARKUP}"))

    def restricted(self):
        page = self.page
        console, url = start_console(self, self.cluster.config_of("ann", "shop"))
        page.open(url.split("#")[0])
        page.wait_for("The token is missing")
        page.open(url)
        self.assertNotIn("Secret\n", page.wait_for("ConfigMap\n", "kinds were not counted").split("Core")[1])
        self.assertEqual(page.run("return location.hash"), "#/objects?namespace=shop")
        page.type("1")
        self.check("denied", "Access denied", "history.keelson.dev")
        self.cluster.grant("ann", rule("read", "history", "keelson.dev"), namespace="shop")
        for route, expected in [
            ("objects?namespace=shop&text=store", "kinds were not searched"),
            ("changes?namespace=shop", "shop/banner"),
            ("changes", "Access denied"),
            ("objects", "Access denied"),
            ("objects?resource=configmaps&namespace=shop&name=storefront", "currency: CHF"),
            ("objects?resource=secrets&namespace=shop", "Access denied"),
            ("access/findings", "Access denied"),
            ("health", "Access denied"),
            ("keys", "Keys need the etcd API"),
        ]:
            page.go(f"#/{route}")
            self.assertNotRegex(page.wait_for(expected), "payments|apply set |deployer|database", route)

        self.cluster.grant("ann", rule("list", "clusterroles clusterrolebindings", "rbac.authorization.k8s.io"))
        page.go("#/access/findings")
        self.assertNotIn("No findings", page.wait_for("The report is incomplete", "Not seen: rolebindings"))

        page.go("#/changes?namespace=shop")
        page.wait_for("shop/banner", "lacks the changes of objects that you may not list")
        self.cluster.process.stop()
        self.check("disconnected", "Disconnected")
        self.cluster.start().create(core("configmaps", "shop"), named("back"))
        self.assertNotIn("Disconnected", page.wait_for("shop/back"))
        console.stop()
        page.wait_for("the ui command does not respond")

    def opened_snapshot(self):
        snapshot = self.folder / "state.db"
        self.cluster.ctl("snapshot", "save", snapshot)
        self.cluster.must("DELETE", core("configmaps/storefront", "shop"))
        opened = self.start(PROGRAMS / "keelson", "open", snapshot, "--", PROGRAMS / "keelsonctl", "kube", "ui", "--port=0")
        self.addCleanup(opened.stop)
        opened.wait_until(lambda: "Ctrl-C" in opened.log.read_text())

        self.page.open(re.findall(r"http://\S+", opened.log.read_text())[0])
        self.check("opened-changes", "Namespace")
        self.page.go("#/objects?namespace=shop&text=storefront")
        self.check("opened", "storefront\tDeployment", "storefront\tConfigMap")
        self.page.go("#/objects?resource=configmaps&namespace=shop&name=storefront")
        self.check("opened-object", "currency: ")
        self.page.go("#/sets")
        self.check("opened-sets", "shop\tdefault\t1 changed")

    def test_authors_and_backups(self):
        page, cluster = self.page, self.cluster
        until(lambda: list(self.folder.glob("backups/*/*/*.json")), "a full backup")
        cluster.create(rbac("rolebindings"), binding("admins", "cluster-admin", "eve"))
        cluster.create(core("configmaps"), named("prices", data={"tea": "old"}))
        cluster.client("eve").must("PATCH", core("configmaps/prices?fieldManager=editor"), {"data": {"tea": "new"}})
        page.open(start_console(self, cluster.kubeconfig)[1])
        page.wait_for("kubernetes-admin")
        page.go("#/changes?user=eve")
        self.assertNotIn("banner", self.check("author", "eve (editor)", "default/prices"))

        archive_and_compact([cluster])
        page.go("#/changes?user=eve&namespace=default")
        page.click("button", "from the backups")
        page.click("summary", "eve (editor)")
        self.check("backups", "-  tea: old", "+  tea: new")
        page.go("#/objects?resource=configmaps&namespace=default&name=prices")
        page.click("summary", "eve (editor)")
        page.click("button", "Read the change from the backups")
        page.click("button", "Show older versions from the backups")
        self.check("versions", "-  tea: old", "created")
        self.assertEqual(page.errors(), [])

    def offered(self, verb):
        """Returns the first command with a verb that the page shows."""
        script = "return [...document.querySelectorAll('.command code')].map(code => code.textContent)"
        return until(lambda: [text for text in self.page.run(script) if f" {verb} " in text], verb)[0]

    def undone(self):
        """Returns the words of the first `undo` command, between its name and the flags that select the server."""
        return shlex.split(self.offered("undo"))[3:-2]

    def test_period_and_undo(self):
        page, cluster = self.page, self.cluster
        until(lambda: list(self.folder.glob("backups/*/*/*.json")), "a full backup")
        page.call("/goog/cdp/execute", cmd="Emulation.setTimezoneOverride", params={"timezoneId": "Asia/Kolkata"})

        def write(name, **headers):
            created = cluster.call("POST", core("configmaps", "shop"), named(name), headers)[1]
            return int(created["metadata"]["resourceVersion"])

        cluster.grant(MARKUP, rule("create", "configmaps"), namespace="shop")
        start = next_second()
        first, last = (write(name, **{"Impersonate-User": MARKUP}) for name in ["first", "last"])
        for number in range(3):
            write(f"derived-{number}", **{"User-Agent": "kube-controller-manager/v1"})
        end = next_second()
        write("later", **{"User-Agent": "k9s/v1"})

        page.open(start_console(self, cluster.kubeconfig)[1])
        page.wait_for("kubernetes-admin")
        page.go("#/changes?namespace=shop")
        self.assertNotRegex(page.wait_for("shop/later", "by controllers left out"), "derived|kube-root-ca|To undo")
        page.run(
            "document.querySelectorAll('[type=datetime-local]').forEach((input, index) => {"
            "input.value = arguments[index]; input.dispatchEvent(new Event('input')) })",
            *(rfc3339(seconds + 19800)[:-1] for seconds in (start, end)),
        )
        page.click("button", "Filter")
        self.assertNotRegex(self.check("period", "3 changes by controllers left out", "The period begins here"), "later|banner|derived")
        self.assertIn(f"since={rfc3339(start)}&until={rfc3339(end)}", unquote(page.run("return location.hash")))
        self.assertEqual(self.undone(), ["--revision", str(first - 1), "--until-revision", str(last), "-n", "shop"])

        page.go("#/changes?namespace=shop&resource=configmaps&controllers=true")
        page.click("summary", "configmaps/derived-0")
        page.click("details details summary", "derived-0")
        self.assertNotIn("To undo", page.wait_for("name: derived-0"))
        page.click("summary", "configmaps/first, configmaps/last")
        self.assertRegex(" ".join(self.undone()), rf"^{first}-{last}\.\w+$")
        self.assertIn("2 deleted", cluster.ctl(*shlex.split(self.offered("undo"))[1:], "--dry-run"))
        page.click("a", "Changes from here on")
        self.assertNotIn("banner", page.wait_for("shop/later", "in this list"))

        archive_and_compact([cluster])
        page.go(f"#/changes?resource=configmaps&since={rfc3339(start)}&user={quote(MARKUP)}")
        page.click("button", "from the backups")
        self.check("undo", "configmaps/first")
        selection = ["configmaps", "--revision", str(first - 1), "--until-revision", str(last)]
        self.assertEqual(self.undone(), [*selection, f"--author={MARKUP}", "--from-backups"])
        must_run("sh", "-c", self.offered("undo") + " --yes", environment={"PATH": f"{PROGRAMS}:{os.environ['PATH']}"})
        self.assertEqual([cluster.status(core(f"configmaps/{name}", "shop")) for name in ["first", "last", "later"]], [404, 404, 200])
        self.assertEqual(page.errors(), [])

    def test_commands_reach_the_shown_server(self):
        page, cluster = self.page, self.cluster
        programs = self.folder / "bin"
        programs.mkdir()
        for name in "keelsonctl", "kubectl-keelson":
            (programs / name).symlink_to(PROGRAMS / "keelsonctl")
        (programs / "kubectl").symlink_to(PEERS / "bin/kubectl")
        plugin, path = programs / "kubectl-keelson", f"{programs}:{os.environ['PATH']}"

        # After the console has started, its kubeconfig gets another current context.
        config, empty = self.folder / "ann's config", self.folder / "empty"
        admin = json.loads(cluster.config_of(cluster.token).read_text())
        empty.write_text("{}")
        unused = f"https://127.0.0.1:{next(PORTS)}"
        elsewhere = write_kubeconfig(self.folder, unused, cluster.data / "kube/ca.crt", "none")
        server = f"--server=https://ann:{VALUE}@127.0.0.1:{cluster.port}"
        overrides = [server, f"--token={cluster.token}", "--as=bob", "--as-group=system:masters"]

        for words, variable, author in [
            ([programs / "keelsonctl", "kube", "ui", f"--kubeconfig={os.path.relpath(config)}"], elsewhere, "kubernetes-admin"),
            ([plugin, "ui"], config, "kubernetes-admin"),
            ([programs / "keelsonctl", "kube", "ui"], f"{empty}:{config}", "kubernetes-admin"),
            ([plugin, "ui", *overrides], elsewhere, "bob"),
        ]:
            config.write_text(json.dumps(admin))
            console = self.start(*words, "--port=0", environment={"KUBECONFIG": str(variable)})
            console.wait_until(lambda console=console: "Ctrl-C" in console.log.read_text())
            config.write_text(json.dumps(admin | {"current-context": "other"}))
            page.open(re.findall(r"http://\S+", console.log.read_text())[0])
            page.click("summary", "deletedConfigMap shop/banner")
            line = self.offered("recover")
            self.assertNotIn(cluster.token, line)
            self.assertNotIn(VALUE, line)

            shell = {"PATH": path, "KUBECONFIG": str(elsewhere), "KEELSONCTL_ENDPOINTS": unused, "TOKEN": cluster.token}
            must_run("sh", "-c", f"cd / && {line} --yes", environment=shell)
            newest = cluster.get("/apis/keelson.dev/v1/history?resource=configmaps&namespace=shop&name=banner")["items"][0]
            self.assertEqual(newest["author"]["user"], author)
            self.delete_banner()

    def test_views(self):
        self.page.open(start_console(self, self.cluster.kubeconfig)[1])
        self.page.wait_for("kubernetes-admin")
        self.assertEqual(self.page.run("return location.hash"), "#/changes")
        self.changes()
        self.objects()
        self.access()
        self.markup()
        self.page.type("4")
        self.check("health", "Timeline", "passed", "Releases", "No upgrade waits to be finalized")
        self.assertGreater(self.page.run("return document.querySelector('.bar .range').offsetWidth"), 0)
        self.page.click("button", "Theme")
        self.assertEqual(self.page.run("return getComputedStyle(document.body).backgroundColor"), "rgb(16, 21, 26)")
        self.page.type("5")
        self.check("storage", "clusterroles", "of its quota of 2.0")
        self.page.go("#/storage?namespace=shop")
        self.assertNotIn("clusterroles", self.check("storage-namespace", "deployments\tshop", "secrets\tshop"))
        self.diff_context()
        self.apply_sets()
        self.editor()
        self.restricted()
        self.opened_snapshot()
        self.assertEqual(self.page.errors(), [])


class Keys(BrowserCase):
    def test_tree_and_history(self):
        page, cluster = self.page, Cluster(self)
        key = f"/app/{MARKUP}"
        for words in [key, "first"], [key, "mode: fast\nretries: 3"], ["/app/locks/a", "1"], ["/app/old", "bye"], ["/bank/pin", VALUE]:
            cluster.ctl("put", *words)
        cluster.ctl("del", key)
        cluster.ctl("del", "/app/old")
        for value in f"mode: safe\nnote: {MARKUP}", f"mode: fast\nnote: {MARKUP}":
            cluster.ctl("put", key, value)

        page.open(start_console(self, None, f"--endpoints={cluster.endpoint}")[1])
        page.click("td a", "/")
        self.assertNotIn("Changes", self.check("keys-root", "app/", "bank/", "are left out"))
        page.click("td a", "app/")
        self.check("keys", f"{MARKUP}\t2", "locks/")
        page.click("td a", MARKUP)
        page.click("summary", "modified")
        page.click("button", "before this creation")
        self.check("key", f"note: {MARKUP}", "-mode: safe", "+mode: fast", "deleted")
        page.go("#/keys?prefix=/app/old")
        page.click("a", "Show the key of this name")
        self.check("key-deleted", "Value before the deletion", "bye")

        for line in "user add app:secret", "role add app", "role grant-permission app read /app/ --prefix", "user grant-role app app":
            cluster.ctl(*line.split())
        cluster.enable_etcd_authentication()
        page.open(start_console(self, cluster.kubeconfig, f"--endpoints={cluster.endpoint}", "--user=app:secret")[1])
        page.wait_for("kubernetes-admin")
        page.type("7")
        self.check("keys-denied", "Access denied", "Enter one that your roles allow")
        page.type("//app/" + ENTER)
        page.wait_for("locks/")
        page.go("#/keys?key=/bank/pin")
        self.check("key-denied", "Access denied")
        self.assertEqual(page.errors(), [])


@unittest.skipUnless("CHARTS" in os.environ, "CHARTS names no folder of rendered charts")
class Charts(BrowserCase):
    def test_every_page(self):
        page, cluster = self.page, Cluster(self)
        for name in "cert-manager", "ingress-nginx", "podinfo":
            cluster.create("/api/v1/namespaces", named(name))
            file = f"{os.environ['CHARTS']}/{name}.yaml"
            flags = f"--applyset={name}", f"--namespace={name}", "--allow-other-namespaces", f"--kubeconfig={cluster.kubeconfig}"
            cluster.ctl("kube", "apply", "-f", file, *flags)
        controller = "/apis/apps/v1/namespaces/ingress-nginx/deployments/ingress-nginx-controller"
        cluster.must("PATCH", f"{controller}?fieldManager=kubectl-edit", {"spec": {"replicas": 3, "paused": True}})
        cluster.must("DELETE", core("configmaps/ingress-nginx-controller", "ingress-nginx"))
        cluster.create("/apis/cert-manager.io/v1/clusterissuers", named("self-signed", spec={"selfSigned": {}}))

        page.open(start_console(self, cluster.kubeconfig)[1])
        self.check("charts-changes", "apply set podinfo", "apply set cert-manager")
        page.click("summary", "apply set ingress-nginx")
        self.check("charts-operation", "To undo this operation", "Deployment ingress-nginx/ingress-nginx-controller")
        page.type("2")
        text = self.check("charts-kinds", "Deployment\n6", "CustomResourceDefinition\n6", "cert-manager.io\nClusterIssuer\n1")
        self.assertLess(text.index("Deployment\n6"), text.index("ClusterRole\n", text.index("Workloads")))
        page.click(".kinds a", "Deployment")
        self.check("charts-deployments", "ingress-nginx-controller\tingress-nginx\t0/3")

        page.type("6")
        self.check("charts-sets", "cert-manager\tnone\t3 waiting", "ingress-nginx\t1 changed 1 missing", "podinfo\tnone\t2 waiting")
        page.click("td a", "ingress-nginx")
        page.click("summary", "changedDeployment")
        page.click("summary", "missingConfigMap")
        self.check("charts-drift", "-kind: ConfigMap")
        lines = page.run("return [...document.querySelectorAll('details:has(.changed) :is(ins, del)')].map(line => line.textContent)")
        self.assertEqual(sorted(lines), ["+  paused: true\n", "+  replicas: 3\n", "-  replicas: 1\n"])

        for name, route, expected in [
            ("crd", "objects?resource=customresourcedefinitions.apiextensions.k8s.io&name=issuers.cert-manager.io", "kind: Issuer"),
            ("who-can", "access?verb=list&resource=secrets", "cert-manager-cainjector"),
            ("findings", "access/findings", "Not seen"),
            ("health", "health", "Continuous backups are off"),
            ("storage", "storage", "customresourcedefinitions"),
        ]:
            page.go(f"#/{route}")
            self.check(f"charts-{name}", expected)
        self.assertEqual(page.errors(), [])


unittest.main()
