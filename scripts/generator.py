"""Reads the tables in scripts/tables, and writes or checks the source files that are generated from them."""
import csv
import sys
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
# The Kubernetes release that the tables describe.
RELEASE = "1.36.2"
# The strings and booleans in a CRD whose zero value is invalid, and so must reach validation.
CRD_POINTERS = {
    "CustomResourceDefinitionVersion": ("deprecationWarning",),
    "JSONSchemaProps": ("x-kubernetes-preserve-unknown-fields",),
    "ValidationRule": ("optionalOldSelf", "reason"),
    "WebhookClientConfig": ("url",),
}


def table(name: str, columns: str) -> list[dict[str, str]]:
    """Returns the rows of a table, which must have the space-separated columns."""
    with open(ROOT / "scripts/tables" / name, newline="", encoding="utf-8") as file:
        rows = csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE)
        missing = set(columns.split()) - set(rows.fieldnames or [])
        if missing:
            sys.exit(f"{name} lacks the columns {', '.join(sorted(missing))}")
        return list(rows)


@cache
def pointer_fields() -> set[tuple[str, str, str]]:
    rows = table("kubernetes-pointer-fields.tsv", "package type field")
    return {(row["package"].replace("/", "."), row["type"], row["field"]) for row in rows}


def is_pointer(row: dict[str, str], package: str, name: str) -> bool:
    """Returns whether a scalar field of the type `name` differs between absent and zero."""
    go_package = package.replace("io.k8s.", "k8s.io.", 1)
    if go_package.startswith("k8s.io.api.") or any(known == go_package for known, _, _ in pointer_fields()):
        return (go_package, name, row["field"]) in pointer_fields()
    # kubectl lacks the types of CRDs. In those, optional numbers are pointers, and a few other fields.
    if "apiextensions" in package and row["field"] in CRD_POINTERS.get(name, ()):
        return True
    return row["fieldType"].startswith(("integer:", "number:")) and not row["default"]


def write(target: str, text: str) -> None:
    """Writes a generated file. With --check on the command line, only fails if the file differs."""
    path = ROOT / target
    if sys.argv[1:] == ["--check"]:
        if path.read_text(encoding="utf-8") != text:
            sys.exit(f"{target} is out of date: run scripts/{Path(sys.argv[0]).name}")
    elif sys.argv[1:]:
        sys.exit(f"usage: {sys.argv[0]} [--check]")
    else:
        path.write_text(text, encoding="utf-8")
        print(f"wrote {target}")
