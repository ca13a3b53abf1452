"""Renders and lints a chart with many sets of values, and validates the result against Kubernetes' schemas.

Usage: render_chart.py CHART [lint] [schemas] < CASES, where CASES is a JSON list of {"name", "file" or "values", "upgrade"}. Prints
a JSON list of {"name", "error", "lint", "objects": {FILE: [OBJECT]}, "problems", "notes"}; the error is Helm's message. "lint" and
"problems" are null unless the arguments ask for these checks.
"""

import json
import os
import re
import sys

import yaml
from helm import HelmError, helm

chart, *checks = sys.argv[1:]
os.environ["KUBECONFIG"] = os.devnull


def render(case):
    result = {"name": case["name"], "error": None, "lint": None, "objects": {}, "problems": None, "notes": ""}
    words, values = [chart, "--namespace=store", *(["--values", case["file"]] if "file" in case else [])], case.get("values")
    # Only an installation prints the notes, and only `template` renders an upgrade without a release.
    command = ["template", "--is-upgrade"] if case.get("upgrade") else ["install", "--dry-run=client"]
    try:
        text, _, result["notes"] = helm(*command, "keelson", *words, values=values).partition("\nNOTES:\n")
        if "lint" in checks:
            result["lint"] = re.findall(r"\[(?:WARNING|ERROR)\].*", helm("lint", "--strict", *words, values=values))
    except HelmError as error:
        return {**result, "error": str(error)}
    for document in text.replace("\nMANIFEST:\n", "\n").split("---\n# Source: keelson/templates/")[1:]:
        file, _, body = document.partition("\n")
        result["objects"].setdefault(file, []).append(yaml.load(body, getattr(yaml, "CSafeLoader", yaml.SafeLoader)))
    if "schemas" in checks:
        # The import alone takes longer than a rendering.
        import kubernetes_schema

        result["problems"] = [
            f"{file}: {problem}"
            for file, objects in result["objects"].items()
            for thing in objects
            for problem in kubernetes_schema.problems(thing)
        ]
    return result


json.dump([render(case) for case in json.load(sys.stdin)], sys.stdout)
