"""Reads the descriptions that `kubectl explain` shows, by the rules of FieldDescriptions.swift."""
import re
from collections import defaultdict

from generator import ROOT

FOLDER = ROOT / "Sources/ObjectModel/APIMachinery/Schema/Descriptions"


def short_name(type_name: str) -> str:
    return ".".join(type_name.split(".")[-3:])


class FieldDescriptions:
    def __init__(self) -> None:
        self.types: dict[str, str] = {}
        self.fields: defaultdict[str, dict[str, str]] = defaultdict(dict)
        for file in sorted(FOLDER.glob("FieldDescriptions+*.swift")):
            literal = file.read_text(encoding="utf-8").split('"""')[1]
            self.add(re.findall(r"^    (.+)$", literal, re.MULTILINE))

    def add(self, lines: list[str]) -> None:
        names: list[str] = []
        for line in lines:
            word, _, text = line.strip().partition(" ")
            if line.startswith(" "):
                for name in names:
                    self.fields[name][word] = text
            else:
                names = word.split(",")
                if text:
                    self.types[word] = text

    def of_type(self, type_name: str) -> str:
        return self.types.get(short_name(type_name), "")

    def of_field(self, field: str, type_name: str, is_kind: bool) -> str:
        name = short_name(type_name)
        patterns = ["*"] if is_kind else sorted(key for key in self.fields if key != "*" and key[0] == "*" and name.endswith(key[1:]))
        for key in [name, *patterns[:1]]:
            if field in self.fields[key]:
                return self.fields[key][field]
        return ""
