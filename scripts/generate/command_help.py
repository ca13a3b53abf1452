"""Parses what the programs print for --help."""
import os
import re
import subprocess
import sys
from collections.abc import Iterator

FLAG = r"(?:-\w, )?--?[\w-]+(?:/--[\w-]+)?(?: <[^>]+>)?"
# A flag, an argument or a command, and its description.
ENTRY = re.compile(rf"  ({FLAG}|<\S+|\w[\w-]*)(?: +(.*))?$")
TITLE = re.compile(r"([A-Z][\w' -]*):$")

# Each entry is a term and its description.
Entries = list[list[str]]


def printed_help(program: str, *words: str) -> str:
    # Wide enough that no line is wrapped, because a continuation could be mistaken for the next entry.
    environment = {**os.environ, "COLUMNS": "10000"}
    return subprocess.run([program, *words], env=environment, stdout=subprocess.PIPE, check=True, text=True).stdout


class Help:
    """The parsed --help output of a command."""

    def __init__(self, program: str, words: list[str]) -> None:
        self.name = " ".join([os.path.basename(program)] + words)
        self.usage = ""
        self.paragraphs: list[list[str]] = [[]]
        self.example: list[str] = []
        self.sections: dict[str, Entries] = {}

        self.parse(printed_help(program, *words, "--help" if words else "--help-all").splitlines())
        self.summary = " ".join(self.paragraphs.pop(0)).removeprefix(self.name + " ").removesuffix(".")

    def parse(self, lines: list[str]) -> None:
        title = None
        for line in lines:
            if line.startswith("USAGE: "):
                self.usage = line.removeprefix("USAGE: ")
                title = "Usage"
            elif match := TITLE.match(line):
                title = match[1]
            elif line and not line.startswith(" "):
                title = None
                self.paragraphs[-1].append(line.removeprefix("OVERVIEW: "))
            elif title == "Example":
                self.example.append(line[2:])
            elif title == "Usage":
                self.usage = self.usage or line.strip()
            elif not line:
                self.paragraphs += [[]] if self.paragraphs[-1] else []
            elif title and not line.startswith("  See '"):
                self.add(line, self.sections.setdefault(title, []))

        self.paragraphs = [lines for lines in self.paragraphs if lines]
        while self.example and not self.example[-1]:
            self.example.pop()

    def add(self, line: str, entries: Entries) -> None:
        if line.startswith("   "):
            entries[-1][1] = (entries[-1][1] + " " + line.strip()).strip()
            return

        match = ENTRY.match(line)
        if not match:
            sys.exit(f"{self.name} --help has a line that is no flag, argument or command: {line}")
        entries.append([match[1], match[2] or ""])

    def commands(self) -> list[str]:
        return [entry[0] for title, entries in self.sections.items() if "SUBCOMMANDS" in title for entry in entries]

    def own_sections(self) -> Iterator[tuple[str, Entries]]:
        """Returns the sections that not every command has."""
        for title, entries in self.sections.items():
            own = [entry for entry in entries if entry[0] not in ("--version", "-h, --help")]
            if own and title != "GLOBAL OPTIONS" and "SUBCOMMANDS" not in title:
                yield title, own
