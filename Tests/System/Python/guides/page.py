"""Reads the steps of a guide, and compares what a command prints with what the guide shows.

A code block is a step if it is one of these:

- A block after "`NAME`:" is that file. An `ini` block holds settings, and is added to the end of its file.
- An `ini` block after "restart the member:" is added to the service's settings, and the service is restarted.
- A `console` block has commands with their output. The prompt `m2$` names a machine, and `$` is the machine m1.
- A `sh` block is a script that must succeed, whatever it prints.

In an output, a line with only `…` stands for any number of lines, and `…` within a line for any text.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

FIRST_MACHINE = "m1"
ELEMENT = re.compile(
    r"(?ms)^#+ (?P<heading>[^\n]+)|"
    r"(?:(?:`(?P<file>[\w./~-]+)`|(?P<restart>restart the member)(?:\]\(\S+\))?):\n\n)?^```(?P<language>\w*)\n(?P<code>.*?)^```")
SETTINGS = "/etc/keelson/keelson.env"
PROMPT = re.compile(r"(m\d)?\$ (.*)")
HERE_DOCUMENT = re.compile(r"<<-? ?'?(\w+)'?")

# What differs from run to run: the start of a row of `backup list`, times, UIDs, other IDs and hashes, ages, sizes, revisions,
# and the addresses of Services.
VARYING = [
    r"\d{8}t\d{6}z-\d+-\w+( +\S+Z +\d+)?",
    r"\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d(\.\d+)?)?Z?)?", r"\b\d\d:\d\d:\d\d\b", r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b",
    r"\b(?=[a-f]*\d)[0-9a-f]{6,64}\b", r"\b(\d+(\.\d+)?(µs|ms|s|m|h|d|y))+\b", r"\b\d+(\.\d+)? ?([kMG]|[KMG]i)?B\b",
    r"(?<=[Rr]evision )\d+", r"(?<=[Rr]evisions )\d+( to \d+)?", r"\b10\.96\.\d+\.\d+\b"]


@dataclass
class File:
    heading: str
    name: str
    text: str
    is_addition: bool


@dataclass
class Command:
    heading: str
    text: str
    machine: str = FIRST_MACHINE
    # The output that the page shows, and the index of its first line. A script has none.
    shown: list[str] | None = None
    shown_at: int = 0


@dataclass
class Page:
    path: Path
    steps: list[File | Command] = field(default_factory=list)

    def __post_init__(self) -> None:
        text = self.path.read_text()
        heading = ""
        for element in ELEMENT.finditer(text):
            language = element["language"]
            if element["heading"]:
                heading = element["heading"]
            elif language == "console":
                self.steps += commands(heading, element["code"].splitlines(), text.count("\n", 0, element.start("code")))
            elif language == "sh":
                self.steps.append(Command(heading, element["code"]))
            elif element["restart"]:
                self.steps += [File(heading, SETTINGS, element["code"], is_addition=True), Command(heading, "systemctl restart keelson")]
            elif element["file"]:
                self.steps.append(File(heading, element["file"], element["code"], is_addition=language == "ini"))

    def rewrite(self, outputs: Sequence[tuple[Command, list[str]]]) -> None:
        """Replaces the outputs of some commands, which are in the page's order."""
        lines = self.path.read_text().split("\n")
        for command, output in reversed(outputs):
            lines[command.shown_at:command.shown_at + len(command.shown or [])] = output
        self.path.write_text("\n".join(lines))


def commands(heading: str, lines: list[str], first_index: int) -> Iterator[Command]:
    index = 0
    while index < len(lines):
        prompt = PROMPT.fullmatch(lines[index])
        assert prompt, f"line {first_index + index + 1} has no prompt"

        text = prompt[2]
        index += 1
        while is_incomplete(text):
            text += "\n" + lines[index]
            index += 1

        start = index
        while index < len(lines) and not PROMPT.fullmatch(lines[index]):
            index += 1
        yield Command(heading, text, prompt[1] or FIRST_MACHINE, lines[start:index], first_index + start)


def is_incomplete(command: str) -> bool:
    if document := HERE_DOCUMENT.search(command):
        return not command.endswith("\n" + document[1])
    return command.endswith(("\\", "|"))


def matches(shown: Sequence[str], printed: Sequence[str], varying: Sequence[str] = ()) -> bool:
    def masked(lines: Sequence[str]) -> Iterator[str]:
        for line in filter(str.strip, lines):
            for pattern in [*varying, *VARYING]:
                line = re.sub(pattern, "#", line)
            # The widths of a table's columns vary with its cells.
            yield re.sub(r"([-─])\1+", r"\1\1", " ".join(line.split()))

    pattern = "".join(r"(.*\n)*?" if line == "…" else re.escape(line).replace("…", ".*") + "\n" for line in masked(shown))
    return re.fullmatch(pattern, "".join(line + "\n" for line in masked(printed))) is not None
