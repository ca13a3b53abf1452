"""Reads the commands and files that the documentation shows."""

import re

from processes import CHECKOUT


def code_blocks(page: str, language: str = "sh") -> dict[str, list[str]]:
    """Returns a page's code blocks in this language, by the heading above them."""
    blocks: dict[str, list[str]] = {}
    heading = ""
    for title, kind, code in re.findall(r"(?ms)^#+ ([^\n]+)|^```(\w*)\n(.*?)^```", (CHECKOUT / page).read_text()):
        heading = title or heading
        if kind == language:
            blocks.setdefault(heading, []).append(code)
    return blocks
