"""Writes Markdown blocks."""
import re
from collections.abc import Iterable, Sequence


def prose(text: str) -> str:
    """Escapes what Markdown would interpret, outside of code spans."""
    return re.sub(r"`[^`]*`|[*<]", lambda found: found[0] if found[0].startswith("`") else "\\" + found[0], text)


def table(header: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    lines = [header, ["---"] * len(header), *rows]
    return "\n".join("| " + " | ".join(cell.replace("|", "\\|") for cell in line) + " |" for line in lines)


def code(language: str, text: str) -> str:
    return f"```{language}\n{text.strip()}\n```"


def origin(source: str) -> str:
    return f"`scripts/generate/reference-pages` writes this page from {source}."
