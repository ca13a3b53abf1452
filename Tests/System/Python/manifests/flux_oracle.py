"""Random edits of a Flux repository: validate fails exactly if `flux build` or a real kube-apiserver does.

Whether an edit is a mistake often depends on the Kustomization, so the test does not know it in advance.
"""

import os
import random
import shutil
import unittest
from collections import Counter

import yaml
from harness import PEERS, PORTS, EnvtestFiles, named, run
from repositories import Repository, flux
from support import collection, config_map, manifest, text, workload

KUBERNETES_VERSION = "1.34"
APPLY = {"Content-Type": "application/apply-patch+yaml"}


class App:
    """A valid folder, and the Kustomization that applies it."""

    def __init__(self, rng):
        self.rng = rng
        self.settings = {}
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

    def contents(self):
        files = self.files | ({"kustomization.yaml": self.kustomization} if self.kustomization else {})
        order = {"cluster/shop.yaml": [flux("shop", "./shop", **self.settings)]}
        return order | {f"shop/{name}": content for name, content in files.items()}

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

    def failure(self):
        """Returns the step at which Flux would fail, with its message. The flag turns on the default of kustomize-controller 1.9."""
        built = run(
            PEERS / "flux/bin/flux", "build", "kustomization", "shop", "--dry-run", "--strict-substitute", f"--path={self.root}/shop",
            f"--kustomization-file={self.root}/cluster/shop.yaml", f"--kubeconfig={os.devnull}")
        if built.returncode != 0:
            return "build", built.stderr

        for item in filter(None, yaml.safe_load_all(built.stdout)):
            resource = collection(item["kind"], item["metadata"].get("namespace"))
            path = f"{resource}/{item['metadata']['name']}?dryRun=All&fieldManager=kustomize-controller&force=true"
            status, response = self.admin.call("PATCH", path, yaml.dump(item), APPLY)
            if status >= 300:
                return "apply", response
        return None, ""

    def test_random_edits(self):
        rng = random.Random(os.environ["SEED"])
        counts = Counter()

        for number in range(len(EDITS) * int(os.environ["ROUNDS"]) // 3):
            edit = EDITS[number % len(EDITS)]
            app = App(rng)
            getattr(app, edit)()
            shutil.rmtree(self.root)
            (self.root / ".git").mkdir(parents=True)
            self.write(app.contents() | {"cluster/namespace.yaml": [manifest("Namespace", "shop")]})

            step, message = self.failure()
            counts[step] += 1
            with self.subTest(edit, message=message, files=app.contents()):
                self.command(
                    "validate", "-R", ".", "--skip=Kustomization", "--only-applied", "--strict-references",
                    f"--kubernetes-version={KUBERNETES_VERSION}", code=1 if step else 0)

        print(dict(counts))
        self.assertCountEqual(counts, ["build", "apply", None])


if __name__ == "__main__":
    unittest.main()
