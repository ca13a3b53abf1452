"""Random edits of a Flux repository: validate fails exactly if `flux build` or a real kube-apiserver does.

Whether an edit is a mistake often depends on the Kustomization, so the test does not know it in advance.
validate may also report an edit as unchecked, which the test counts. `EDITS` in the environment sets their number.
"""

import json
import os
import random
import shutil
import unittest
from collections import Counter

import yaml
from harness import PEERS, PORTS, PROGRAMS, EnvtestFiles, named, run, until
from repositories import Repository, flux
from support import ORDERS, collection, config_map, manifest, text, workload

KUBERNETES_VERSION = "1.34"
APPLY = {"Content-Type": "application/apply-patch+yaml"}
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
# YAML 1.1 reads these as booleans, numbers or null, and YAML 1.2 only some of them.
WORDS = ["yes", "no", "on", "off", "y", "N", "Off", "true", "False", "~", "null",
         "010", "0o10", "0x10", "1_000", "1e3", "1:30", "2001-01-01"]


class App:
    """A valid folder, and the Kustomization that applies it."""

    def __init__(self, rng, number):
        self.rng = rng
        self.group = f"case{number}.example.test"
        self.settings = {}
        # The folders and the settings of further Kustomizations, by name.
        self.others = {}
        # Texts that stand in the files without quotes.
        self.words = []
        if rng.random() < 0.4:
            self.settings["targetNamespace"] = "shop"
        if rng.random() < 0.6:
            self.settings["postBuild"] = {"substitute": {"DOMAIN": "example.test", "COUNT": "2"}}

        self.deployment = workload("Deployment", "web", "web", {"image": "web:1"})
        self.container = self.deployment["spec"]["template"]["spec"]["containers"][0]
        self.service = manifest("Service", "web", spec={"ports": [{"name": "http", "port": 80}]})
        self.map = config_map("settings", home="/")
        self.objects = [self.deployment, self.service, self.map]
        for item in self.objects:
            item["metadata"]["namespace"] = "shop"

        self.files = {"web.yaml": [self.deployment, self.service], "settings.yaml": [self.map]}
        self.kustomization = {"resources": list(self.files)} if rng.random() < 0.5 else None

    def add_file(self, name, content):
        self.files[name] = content
        if self.kustomization and self.rng.random() < 0.5:
            self.kustomization["resources"].append(name)

    def add_listed(self, name, content):
        self.files[name] = content
        if self.kustomization:
            self.kustomization["resources"].append(name)

    def contents(self):
        files = self.files | ({"kustomization.yaml": self.kustomization} if self.kustomization else {})
        contents = {}
        for name, (own, settings) in (self.others | {"shop": (files, self.settings)}).items():
            contents[f"cluster/{name}.yaml"] = [flux(name, f"./{name}", **settings)]
            contents |= {f"{name}/{path}": self.with_words(content) for path, content in own.items()}
        return contents

    def with_words(self, content):
        if not self.words or isinstance(content, str):
            return content
        written = yaml.dump_all(content) if isinstance(content, list) else yaml.dump(content)
        for index, word in enumerate(self.words):
            written = written.replace(f"WORD{index}", word)
        return written

    def word(self):
        self.words.append(self.rng.choice(WORDS))
        return f"WORD{len(self.words) - 1}"

    def dependencies(self):
        return {name: [entry["name"] for entry in settings.get("dependsOn", [])]
                for name, (_, settings) in (self.others | {"shop": (None, self.settings)}).items()}

    # Edits

    def edit_variable_in_text(self):
        self.map["data"]["home"] = self.rng.choice(
            ["https://${DOMAIN}/", "${DOMIAN}", "echo ${HOME}", "echo $HOME $${HOME}", "port ${PORT:=80}", "${DOMAIN", "${LIST[0]}"])

    def edit_variable_as_number(self):
        value = self.rng.choice(["${COUNT}", "${REPLICAS:=3}", "${DOMAIN}"])
        holder, field = self.rng.choice([(self.deployment["spec"], "replicas"), (self.map["data"], "count")])
        holder[field] = value

    def edit_variable_name(self):
        self.map["data"]["home"] = "${DOMAIN}"
        name = self.rng.choice(["cluster-name", "cluster.name", "1ST", "_first", "lower_case"])
        self.settings["postBuild"] = {"substitute": {"DOMAIN": "a", name: "one"}}

    def edit_substitution_switch(self):
        self.map["data"]["home"] = "${UNDEFINED}"
        place = self.rng.choice(["labels", "annotations"])
        self.map["metadata"][place] = {"kustomize.toolkit.fluxcd.io/substitute": self.rng.choice(["disabled", "enabled"])}

    def edit_other_file(self):
        name = self.rng.choice(["values.yaml", "values.yml", "values.json", "notes.md", "deep/values.yaml"])
        self.add_file(name, self.rng.choice(['{"replicas": 2}\n', "# nothing\n"]))

    def edit_copy(self):
        copy = config_map("settings", self.rng.choice(["shop", "shop", "default"]), home="/copy")
        self.add_file(self.rng.choice(["copy.yaml", "deep/copy.yaml"]), [copy])

    def edit_renamed_file(self):
        self.files["renamed.yaml"] = self.files.pop("settings.yaml")

    def edit_syntax(self):
        self.files["settings.yaml"] = text([self.map]) + self.rng.choice(["---\n", "---\nkind: [\n", "\t- a\n"])

    def edit_namespace(self):
        metadata = self.rng.choice(self.objects)["metadata"]
        del metadata["namespace"]
        if self.rng.random() < 0.4:
            metadata["namespace"] = self.rng.choice(["shpo", "default"])

    def edit_name(self):
        self.rng.choice(self.objects)["metadata"]["name"] = self.rng.choice(["Web", "web.shop", "web_1", "web-1"])

    def edit_repeated_key(self):
        second = self.rng.choice(["A", "B"])
        self.container["env"] = [{"name": "A", "value": "x"}, {"name": second, "value": "z"}]

    def edit_repeated_port(self):
        other = {"name": "other", "protocol": self.rng.choice(["TCP", "UDP"])}
        if self.rng.random() < 0.5:
            self.container["ports"] = [{"name": "http", "containerPort": 80}, other | {"containerPort": 80}]
        else:
            self.service["spec"]["ports"].append(other | {"port": 80})

    def edit_field(self):
        self.container.update(self.rng.choice([
            {"imagePullPolicy": "Sometimes"}, {"imagePullPolicy": "Always"}, {"comand": ["run"]}, {"env": [{"name": "A", "value": 1}]},
            {"resources": {"limits": {"cpu": 1}}}, {"resources": {"limits": {"memory": "1GB"}}}, {"args": None}]))

    def edit_annotation(self):
        # Not labels: `flux build` quotes such a value, but the controller drops all labels of the object, so validate reports it.
        self.map["metadata"]["annotations"] = {"a": self.rng.choice([80, True, "text"])}

    def edit_api_version(self):
        self.deployment["apiVersion"] = self.rng.choice(["apps/v1beta1", "v1", "extensions/v1"])

    def edit_patch(self):
        operation = {"op": self.rng.choice(["add", "replace"]), "path": self.rng.choice(["/spec/replicas", "/spec/none/a"]), "value": 2}
        self.settings["patches"] = [{"target": {"kind": self.rng.choice(["Deployment", "Job"])}, "patch": yaml.dump([operation])}]

    def edit_word_as_string(self):
        holder = self.rng.choice([self.map["data"], self.map["metadata"].setdefault("annotations", {})])
        holder["cache"] = self.word()

    def edit_word_as_key(self):
        self.map["data"][self.word()] = "a"

    def edit_word_in_typed_field(self):
        holder, field = self.rng.choice([
            (self.container, "tty"), (self.deployment["spec"], "paused"), (self.deployment["spec"], "replicas"),
            (self.container, "workingDir")])
        holder[field] = self.word()

    def edit_word_in_kustomization(self):
        self.kustomization = self.kustomization or {"resources": list(self.files)}
        self.kustomization |= self.rng.choice([
            {"images": [{"name": "web", "newTag": self.word()}]}, {"commonAnnotations": {"a": self.word()}}, {"namespaze": "shop"}])

    def edit_file_name(self):
        name = self.rng.choice([
            "extra.yml", "extra.YAML", "extra.json", "extra.yaml.txt", "extra", ".extra.yaml", ".hidden/extra.yaml", "my extra.yaml",
            "Chart.yaml", "templates/extra.yaml", "deep/kustomization.yaml", "deep/kustomization.yml", "deep/Kustomization",
            "deep/Kustomization.yaml", "deep/kustomization.json"])
        self.add_file(name, [config_map(self.rng.choice(["extra", "EXTRA"]), "shop")])

    def edit_subfolder(self):
        """Flux searches a plain folder, but takes a subfolder with a kustomization as a whole."""
        self.kustomization = None
        self.files["deep/good.yaml"] = [config_map("good", "shop")]
        self.files[self.rng.choice(["deep/bad.yaml", "deep/er/bad.yml"])] = self.rng.choice([[config_map("BAD", "shop")], "replicas: 2\n"])
        name = self.rng.choice(["kustomization.yaml", "kustomization.yml", "Kustomization", "kustomisation.yaml"])
        self.files[f"deep/{name}"] = self.rng.choice([{"resources": ["good.yaml"]}, {"resources": ["good.yaml"], "namespaze": "a"}, {}])

    def edit_order_of_crd(self):
        crd = manifest("CustomResourceDefinition", f"orders.{self.group}", spec=ORDERS["spec"] | {"group": self.group})
        self.add_listed("order.yaml", [manifest("Order", "a", "shop", apiVersion=f"{self.group}/v1")])
        place = self.rng.choice(["together", "before", "unordered", "after", "long after"])
        if place == "together":
            self.add_listed("z-crd.yaml", [crd])
            return

        waits_for = {"after": "shop", "long after": "middle"}.get(place)
        self.others["crds"] = ({"crd.yaml": [crd]}, {"dependsOn": [{"name": waits_for}]} if waits_for else {})
        self.others["middle"] = ({"a.yaml": [config_map("middle", "shop")]}, {"dependsOn": [{"name": "shop"}]})
        if place == "before":
            self.settings["dependsOn"] = [{"name": "crds"}]

    def edit_setting_of_another_release(self):
        self.settings["patchesStrategicMerge"] = [manifest("Deployment", "web", "shop", spec={"replicas": self.rng.choice([2, "two"])})]


EDITS = sorted(name for name in vars(App) if name.startswith("edit_"))


class Oracle(Repository):
    def setUp(self):
        super().setUp()
        _, url = self.start_etcd(PEERS / "bin/etcd")
        files = EnvtestFiles(self.folder)
        port = next(PORTS)
        self.admin = files.client(port)
        server = self.start(PEERS / "kubernetes/bin/kube-apiserver", *files.flags(port, url), "--endpoint-reconciler-type=none")
        server.wait_until(lambda: self.admin.status("/readyz") == 200 and self.admin.status("/api/v1/namespaces/default") == 200, 0.5)
        self.admin.create("/api/v1/namespaces", named("shop"))

    def failure(self, app):
        """Returns the step at which a Kustomization fails for good, with its message. Flux tries each again until none succeeds."""
        waiting = app.dependencies()
        while waiting:
            failures = {name: self.reconcile(name) for name, needed in waiting.items() if not waiting.keys() & needed}
            if all(step for step, _ in failures.values()):
                return next(iter(failures.values()))
            waiting = {name: needed for name, needed in waiting.items() if name not in failures or failures[name][0]}
        return None, ""

    def reconcile(self, name):
        """Builds and applies one Kustomization. The flag turns on the default of kustomize-controller 1.9."""
        built = run(
            PEERS / "flux/bin/flux", "build", "kustomization", name, "--dry-run", "--strict-substitute", f"--path={self.root}/{name}",
            f"--kustomization-file={self.root}/cluster/{name}.yaml", f"--kubeconfig={os.devnull}")
        if built.returncode != 0:
            return "build", built.stderr

        # The API server gets the text that Flux has built, because Python reads some words differently.
        documents = [(yaml.safe_load(document), document) for document in built.stdout.split("\n---\n") if document.strip("-\n")]
        for item, document in sorted(documents, key=lambda pair: pair[0]["kind"] != "CustomResourceDefinition"):
            status, response = self.apply(item, document)
            if status >= 300:
                return "apply", response
        return None, ""

    def apply(self, item, document):
        """Only CRDs are really written, because later objects need them."""
        query = f"{item['metadata']['name']}?fieldManager=kustomize-controller&force=true"
        if item["kind"] == "CustomResourceDefinition":
            result = self.admin.call("PATCH", f"{CRDS}/{query}", document, APPLY)
            until(lambda: self.admin.status(f"/apis/{item['spec']['group']}/v1/orders") == 200, "the CRD is served")
            return result
        resource = collection(item["kind"], item["metadata"].get("namespace"))
        if item["kind"] == "Order":
            resource = resource.replace("example.test/v1", item["apiVersion"])
        return self.admin.call("PATCH", f"{resource}/{query}&dryRun=All", document, APPLY)

    def verdict(self):
        result = run(
            PROGRAMS / "keelsonctl", "validate", "-R", self.root, "--skip=Kustomization", "--only-applied", "--strict-references",
            "-o", "json", f"--kubernetes-version={KUBERNETES_VERSION}",
            environment={"PATH": str(PEERS / "bin"), "KUBECONFIG": os.devnull})
        self.assertIn(result.returncode, [0, 1], result.stderr)
        is_unchecked = any(group["cause"] == "unmodelled-setting" for group in json.loads(result.stdout)["unchecked"])
        return "invalid" if result.returncode else "unchecked" if is_unchecked else "valid", result.stdout

    def test_random_edits(self):
        rng = random.Random(os.environ["SEED"])
        counts = Counter()

        for number in range(int(os.environ.get("EDITS", len(EDITS) * int(os.environ["ROUNDS"]) // 4))):
            edit = EDITS[number % len(EDITS)]
            app = App(rng, number)
            getattr(app, edit)()
            shutil.rmtree(self.root)
            (self.root / ".git").mkdir(parents=True)
            self.write(app.contents() | {"cluster/namespace.yaml": [manifest("Namespace", "shop")]})

            step, message = self.failure(app)
            verdict, report = self.verdict()
            counts[step, verdict] += 1
            with self.subTest(edit, message=message, files=app.contents()):
                is_unmodelled = "patchesStrategicMerge" in app.settings
                self.assertEqual(verdict, "unchecked" if is_unmodelled else "invalid" if step else "valid", report)

        print(dict(counts))
        self.assertEqual({step for step, _ in counts}, {"build", "apply", None})


if __name__ == "__main__":
    unittest.main()
