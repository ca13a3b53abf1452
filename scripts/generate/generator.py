"""Reads the tables in scripts/generate/tables, and writes or checks the source files that are generated from them."""
import csv
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def table(name: str, columns: str) -> list[dict[str, str]]:
    """Returns the rows of a table, which must have the space-separated columns."""
    with open(ROOT / "scripts/generate/tables" / name, newline="", encoding="utf-8") as file:
        rows = csv.DictReader(file, delimiter="\t", quoting=csv.QUOTE_NONE)
        missing = set(columns.split()) - set(rows.fieldnames or [])
        if missing:
            sys.exit(f"{name} lacks the columns {', '.join(sorted(missing))}")
        return list(rows)


# The Kubernetes release that the tables describe.
RELEASE = table("kubernetes-release.tsv", "release")[0]["release"]


def write(target: str, text: str) -> None:
    """Writes a generated file. With --check on the command line, only fails if the file differs."""
    path = ROOT / target
    if sys.argv[1:] == ["--check"]:
        if path.read_text(encoding="utf-8") != text:
            sys.exit(f"{target} is out of date: run scripts/generate/{Path(sys.argv[0]).name}")
    elif sys.argv[1:]:
        sys.exit(f"usage: {sys.argv[0]} [--check]")
    else:
        path.write_text(text, encoding="utf-8")
        print(f"wrote {target}")
