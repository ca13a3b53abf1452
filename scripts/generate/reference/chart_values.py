"""The reference of the charts' values, from the comments in their values.yaml."""
import json
from collections.abc import Iterator

import yaml  # type: ignore[import-untyped]
from generator import ROOT

from reference.markdown import origin, prose, table


def page() -> list[str]:
    blocks = [
        "# Chart values",
        "The chart [keelson](../../charts/keelson/README.md) runs members, and\n"
        "[keelson-mirror](../control-plane/run-beside-etcd.md) backs up an etcd. Both refuse unknown values.\n"
        + origin("the comments in their `values.yaml`"),
    ]
    for chart in ("keelson", "keelson-mirror"):
        text = (ROOT / "charts" / chart / "values.yaml").read_text(encoding="utf-8")
        values = rows("", yaml.compose(text), text.splitlines())
        blocks += [f"## {chart}", table(["value", "default", "meaning"], values)]
    return blocks


def rows(prefix: str, mapping: yaml.MappingNode, lines: list[str]) -> Iterator[list[str]]:
    """A map is one row if none of its entries has a comment, and every row needs one."""
    for key, value in mapping.value:
        path = prefix + key.value
        if has_comments(value, lines):
            yield from rows(path + ".", value, lines)
        elif meaning := comment(key, lines):
            yield [f"`{path}`", f"`{json.dumps(yaml.safe_load(yaml.serialize(value)))}`", prose(meaning)]
        else:
            raise SystemExit(f"the value {path} has no comment")


def has_comments(node: yaml.Node, lines: list[str]) -> bool:
    if not isinstance(node, yaml.MappingNode) or node.flow_style:
        return False
    return any(comment(key, lines) or has_comments(value, lines) for key, value in node.value)


def comment(key: yaml.Node, lines: list[str]) -> str:
    end = start = key.start_mark.line
    while start > 0 and lines[start - 1].lstrip().startswith("#"):
        start -= 1
    return " ".join(line.strip().removeprefix("# ") for line in lines[start:end])
