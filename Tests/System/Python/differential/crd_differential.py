"""Sends the same random CRDs to a member and a kube-apiserver as dry runs, and prints where their responses differ.

Usage: KUBECONFIG=FILE crd_differential.py KUBECONFIG_OF_THE_APISERVER SEED CRDS EXPRESSIONS
"""

import collections
import http.client
import json
import math
import os
import random
import re
import sys
import time
from pathlib import Path
from typing import Any, NamedTuple

from crd_cases import JSON, RULES, array, crd, expression, expression_schema, mutated_crd, struct, valid_crd
from http_client import Connection

PATH = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
RULE_COST_LIMIT = 10_000_000


class Verdict(NamedTuple):
    status: int
    causes: set[tuple[str, str, str]]
    warnings: set[str]


def comparable(cause: JSON) -> tuple[str, str, str]:
    """Drops the parts of a cause that depend on Go's structs, its order of maps, or the wording of the CEL compiler."""
    field, message = cause.get("field", ""), cause["message"]
    message = re.sub(r"(?s)(compilation|instantiation) failed: .*", r"\1 failed", message)
    message = re.sub(r"(?s)^Invalid value: [\[{].*: (only \[|must have exactly one|must contain unique|must only have a single)", r"\1", message)
    message = re.sub(r"(?s)(must result in valid metadata).*", r"\1", message)
    if re.search(r"\.default\b", field) and not re.search("must |should |evaluating rule", message):
        # For a violated rule, 1.34 shows the schema's type where later versions and the member show the value.
        message = re.sub(r'^(Invalid|Duplicate) value(: ("[^"]*"|[\d.]+))?', "", message)
    return "" if "contributed to" in message else field, cause.get("reason", ""), message


class Server:
    def __init__(self, kubeconfig: str) -> None:
        text = Path(kubeconfig).read_text()
        token, port = re.findall(r'token"?: "?([\w-]+)', text)[0], re.findall(r'https://[^\s"]+:(\d+)', text)[0]
        self.connection = Connection(f"https://127.0.0.1:{port}", token)

    def call(self, method: str, path: str, body: Any = None) -> tuple[Verdict, JSON]:
        kind = "application/json-patch+json" if method == "PATCH" else "application/json"
        response = self.connection.call(method, PATH + path, body, {"Content-Type": kind})
        content = response.content
        causes = {comparable(cause) for cause in content.get("details", {}).get("causes", [])}
        # Only later versions of kube-apiserver, and the member, add this cause to that of a mistyped number.
        causes = {cause for cause in causes if "Checked value must be" not in cause[2]}
        return Verdict(response.status, causes, set(response.warnings)), content

    def dry_run(self, method: str, path: str, body: Any) -> Verdict:
        return self.call(method, path + "?dryRun=All", body)[0]

    def establish(self, definition: JSON) -> None:
        """Creates a CRD, which the other server may already have created in a shared store."""
        verdict, content = self.call("POST", "", definition)
        assert verdict.status in (201, 409), content
        deadline = time.monotonic() + 60
        while True:
            content = self.call("GET", "/" + definition["metadata"]["name"])[1]
            if any((item["type"], item["status"]) == ("Established", "True") for item in content["status"].get("conditions") or []):
                return
            assert time.monotonic() < deadline, content
            time.sleep(0.05)


class Comparison:
    def __init__(self, ours: Server, theirs: Server) -> None:
        self.servers = ours, theirs
        self.counts: collections.Counter[str] = collections.Counter()

    def report(self, case: str, ours: Any, theirs: Any) -> None:
        self.counts["differences"] += 1
        print(f"{case}\n  only the member: {ours}\n  only kube-apiserver: {theirs}")

    def compare(self, method: str, path: str, body: Any) -> None:
        member, peer = self.servers
        ours = member.dry_run(method, path, body)
        try:
            theirs = peer.dry_run(method, path, body)
        except http.client.RemoteDisconnected:
            # Some invalid CRDs make kube-apiserver's validation panic, so there are no causes to compare.
            self.counts["panics of kube-apiserver"] += 1
            if ours.status != 422:
                self.report(f"{method} {json.dumps(body)}", ours, "a panic")
            return

        self.counts[f"{method} {theirs.status}"] += 1
        # kube-apiserver blames a default for a rule that does not compile, where the member names the rule.
        blames_default = any("rule compile error" in message for _, _, message in theirs.causes)
        if (ours.status != theirs.status) if blames_default else (ours != theirs):
            parts = [{verdict.status, *verdict.causes, *verdict.warnings} for verdict in (ours, theirs)]
            self.report(f"{method} {json.dumps(body)}", parts[0] - parts[1], parts[1] - parts[0])

    def compare_crds(self, dice: random.Random, count: int) -> None:
        """Sends each CRD as a new one, or as the update of a valid one."""
        stored = valid_crd()
        stored["metadata"]["name"] = "stored.shop.example"
        stored["spec"]["names"] = {"plural": "stored", "kind": "Stored"}
        for server in reversed(self.servers):
            server.establish(stored)
        for _ in range(count):
            case = mutated_crd(dice)
            spec = case["spec"]
            if dice.random() < 0.7:
                case["metadata"]["name"] = f"cases.{spec.get('group', 'shop.example').lower()}"
                self.compare("POST", "", case)
            else:
                spec["names"] = {key: {"cases": "stored", "Case": "Stored"}.get(str(name), name) for key, name in spec["names"].items()}
                self.compare("PATCH", "/stored.shop.example", [{"op": "replace", "path": "/spec", "value": spec}])

    def compare_costs(self, dice: random.Random, count: int) -> None:
        """Compares the estimated costs of expressions.

        An error shows the cost with seven digits if it is less than 1.5 times the limit. Each expression is therefore repeated on
        the elements of lists with another `maxItems`, until its cost is in that range.
        """
        schema = expression_schema(dice)
        pending = {RULE_COST_LIMIT: [expression(dice, dice.choice([1, 2, 3, 4])) for _ in range(count)]}
        while pending:
            lists = {f"n{n}": array({**schema, RULES: [{"rule": rule} for rule in rules]}, maxItems=n) for n, rules in pending.items()}
            verdicts = [server.dry_run("POST", "", crd(struct(**lists))) for server in self.servers]
            assert verdicts[0].status == verdicts[1].status != 500, verdicts
            sent, pending = pending, collections.defaultdict(list)
            for n, rules in sent.items():
                for index, rule in enumerate(rules):
                    suffix = f"[n{n}].items.{RULES}[{index}].rule"
                    ours, theirs = (" ".join(sorted(text for field, _, text in verdict.causes if field.endswith(suffix))) for verdict in verdicts)
                    factor = re.search(r"factor of (more than )?([\d.]+)x", theirs)
                    if ours != theirs:
                        self.report(f"{rule} for {n} elements", ours, theirs)
                    elif not factor:
                        self.counts["invalid rules" if theirs else "cheap rules"] += 1
                    elif float(factor[2]) >= 1.5 and n > 1:
                        # Rounding to a power of 1.25 lets expressions share their lists.
                        wanted = n * 1.4 / float(factor[2])
                        pending[max(1, int(1.25 ** math.floor(math.log(wanted, 1.25))))].append(rule)
                    else:
                        self.counts["exact costs" if float(factor[2]) < 1.5 else "expensive rules"] += 1


def main(kubeconfig: str, seed: int, crds: int, expressions: int) -> int:
    comparison = Comparison(Server(os.environ["KUBECONFIG"]), Server(kubeconfig))
    dice = random.Random(seed)
    comparison.compare_crds(dice, crds)
    for _ in range(expressions // 50):
        comparison.compare_costs(dice, 50)
    print(dict(sorted(comparison.counts.items())))
    return 1 if comparison.counts["differences"] else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], *map(int, sys.argv[2:])))
