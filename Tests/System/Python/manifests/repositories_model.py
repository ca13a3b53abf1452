"""Random repositories with one known mistake: validate must report it, however the input names its file."""

import json
import os
import random
import shutil
import unittest
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from harness import PEERS
from repositories import Repository, application, flux, namespace, pod, policy
from support import config_map, control, manifest, orders_with, text

# Flux takes only YAML from a folder, and the search of a folder skips hidden files. A kustomization may name any file.
VISIBLE_NAMES = ["{}.yaml", "{}.yml", "my {}.yaml", "system:{}.yaml", "{}-größe.yaml", "{}[1].yaml", "deep/er/{}.yaml"]
APPLIED_NAMES = [*VISIBLE_NAMES, ".{}.yaml", ".hidden/{}.yaml"]
LISTED_NAMES = [*APPLIED_NAMES, "{}.json", "{}.txt", "{}"]

ORDER_FIELDS = {"note": {"type": "string"}, "size": {"type": "integer", "maximum": 5}}
RULES = {
    "crd": [orders_with({"spec": {"type": "object", "properties": ORDER_FIELDS}})],
    "policy": policy("!has(object.spec.subdomain)"),
    "level": [namespace("shop", "baseline")],
}


@dataclass(frozen=True)
class Mistake:
    kind: str
    spec: dict
    # A part of the error's message.
    sign: str


WRONG_FIELDS = [Mistake("Pod", {"dnsPolicy": "Nope"}, "Nope"), Mistake("Pod", {"hostnme": "a"}, "hostnme")]
BROKEN_RULES = [
    Mistake("Pod", {"subdomain": "a"}, "denied request"),
    Mistake("Pod", {"hostPID": True}, "PodSecurity"),
    Mistake("Order", {"size": 6}, "spec.size"),
]


@dataclass(frozen=True)
class Site:
    """A manifest or a patch in which a mistake can be planted."""

    path: str
    app: str
    role: str
    # Whether it reaches the cluster that has the rules.
    has_rules: bool


class Layout:
    """A valid repository with two apps that share no file. Only the first cluster has rules."""

    def __init__(self, rng, uses_kustomize):
        self.rng = rng
        self.files = {}
        self.sites = []
        self.tool = rng.choice([None, "flux", "argo"])
        self.clusters = ["one", "two"][:rng.randint(1, 2)]
        self.orders = {cluster: [] for cluster in self.clusters}

        self.add_rules(uses_kustomize and len(self.clusters) == 1)
        if uses_kustomize:
            self.add_overlays("cart")
        else:
            self.add_plain_app("cart")
        self.add_plain_app("mail")
        if self.tool:
            for cluster in self.clusters:
                self.add_cluster(cluster)

    def apply(self, cluster, name, folder, is_plain):
        if self.tool == "flux":
            order = flux(name, self.rng.choice(["", "./"]) + folder)
        else:
            order = application(name, folder, directory={"recurse": is_plain})
        self.orders[cluster].append(order)

    def add_cluster(self, cluster):
        orders = self.orders[cluster]
        self.rng.shuffle(orders)
        order = flux if self.tool == "flux" else application
        style = self.rng.choice(["by hand", "bootstrap", "nested"])

        if style == "bootstrap":
            orders.append(order("flux-system", f"clusters/{cluster}"))
        elif style == "nested":
            self.files[f"orders/{cluster}/all.yaml"] = orders
            orders = [order("root", f"orders/{cluster}")]
        self.files[f"clusters/{cluster}/all.yaml"] = orders

    def add_rules(self, uses_kustomize):
        listed = self.rng.choice(list(RULES)) if uses_kustomize else None
        for name, objects in RULES.items():
            is_plain = name != listed
            file = self.rng.choice(APPLIED_NAMES if is_plain else LISTED_NAMES).format(name)
            self.files[f"rules/{name}/{file}"] = objects
            if not is_plain:
                self.files[f"rules/{name}/kustomization.yaml"] = {"resources": [file]}
            self.apply("one", name, f"rules/{name}", is_plain)

    def add_site(self, app, folder, role, names, cluster="one"):
        """Returns the path of the new file within its folder."""
        file = self.rng.choice(names).format(role)
        path = f"{folder}/{file}"
        site = Site(path, app, role, has_rules=bool(self.tool) and cluster == "one")
        self.sites.append(site)

        if role == "manifest":
            self.files[path] = [pod(app, "shop")]
        else:
            self.files[path] = [manifest("Pod", app, "shop", spec={"hostname": role})]
        if site.has_rules:
            self.files[path].append(manifest("Order", app, "shop", spec={"note": role}))

        # A folder without a visible manifest is refused as input.
        for parent in folder, Path(path).parent:
            self.files.setdefault(f"{parent}/neighbour.yaml", [config_map(f"neighbour-{len(self.files)}")])
        return file

    def add_plain_app(self, app):
        self.add_site(app, f"apps/{app}", "manifest", APPLIED_NAMES if self.tool else VISIBLE_NAMES)
        for cluster in self.clusters:
            self.apply(cluster, app, f"apps/{app}", is_plain=True)

    def add_overlays(self, app):
        root = f"apps/{app}"
        # By default, Argo CD refuses a file outside the folder of its kustomization.
        home = self.rng.choice(["base", "base" if self.tool == "argo" else "shared"])
        resource = self.add_site(app, f"{root}/{home}", "manifest", LISTED_NAMES)
        base = self.rng.choice(["kustomization.yaml", "kustomization.yml", "Kustomization"])
        self.files[f"{root}/base/{base}"] = {"resources": [f"../{home}/{resource}"]}

        common = {"resources": ["../base"]}
        if self.rng.random() < 0.5:
            patch = self.add_site(app, f"{root}/extra", "component", LISTED_NAMES)
            self.files[f"{root}/extra/kustomization.yaml"] = {"kind": "Component", "patches": [{"path": patch}]}
            common["components"] = ["../extra"]

        for cluster in self.clusters:
            folder = f"{root}/{cluster}"
            patch = self.add_site(app, folder, "patch", LISTED_NAMES, cluster)
            patches = self.rng.choice([{"patches": [{"path": patch}]}, {"patchesStrategicMerge": [patch]}])
            self.files[f"{folder}/kustomization.yaml"] = common | patches | {"namePrefix": f"{cluster}-"}
            self.apply(cluster, app, folder, is_plain=False)

    def planted(self, site, mistake):
        """Returns the text of a site with the mistake in it."""
        return text(item | {"spec": item["spec"] | mistake.spec} if item["kind"] == mistake.kind else item
                    for item in self.files[site.path])


class Model(Repository):
    def setUp(self):
        super().setUp()
        self.rng = random.Random(os.environ["SEED"])
        self.counts = Counter()

    def validate(self, path, code, excluding=None):
        """Names a path in a random way, from a random directory, and returns the errors."""
        directory = self.rng.choice([self.root, self.folder, self.root / "rules", path.parent])
        relative = os.path.relpath(path, directory)
        name = self.rng.choice([relative, f"./{relative}", str(path)])

        words = self.rng.choice([[name], ["-f", name]])
        if excluding:
            words += ["--exclude", self.rng.choice([excluding, f"{name}/{excluding}"])]
        output = control("validate", "--ignore-missing-schemas", "-o", "json", "-R", *words, code=code, cwd=directory,
                         env={"PATH": str(PEERS / "bin"), "KUBECONFIG": os.devnull, "TMPDIR": str(self.folder)})

        report = json.loads(output)
        self.assertNotIn("none of its objects", str(report["warnings"]))
        return report["errors"]

    def check(self, layout, site, mistake):
        file = self.root / site.path
        folder = self.root / self.rng.choice(Path(site.path).parents[:-1])
        link = self.folder / "link.yaml"
        link.unlink(missing_ok=True)
        link.symlink_to(file)

        self.write(layout.files)
        for path in self.root, self.rng.choice([folder, file]):
            self.validate(path, code=0)

        file.write_text(layout.planted(site, mistake))
        for path in self.root, folder, self.rng.choice([file, file, link]):
            self.assertIn(mistake.sign, str(self.validate(path, code=1)), path)

        # The mistake does not fail input that leaves it out.
        other = "mail" if site.app == "cart" else "cart"
        self.validate(self.root / "apps" / other, code=0)
        self.validate(self.root / "apps", code=0, excluding=site.app)

    def test_random_repositories(self):
        for number in range(max(1, int(os.environ["ROUNDS"]) // 3)):
            shutil.rmtree(self.root)
            (self.root / ".git").mkdir(parents=True)

            layout = Layout(self.rng, uses_kustomize=number % 4 == 0)
            site = self.rng.choice(layout.sites)
            mistake = self.rng.choice(WRONG_FIELDS + BROKEN_RULES if site.has_rules else WRONG_FIELDS)
            self.counts.update([layout.tool or "no cluster", site.role, mistake.sign])
            with self.subTest(number, tool=layout.tool, site=site.path, mistake=mistake.sign, files=sorted(layout.files)):
                self.check(layout, site, mistake)
        print(dict(self.counts))


if __name__ == "__main__":
    unittest.main()
