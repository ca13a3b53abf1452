"""Reads what OpenAPI documents leave out from the Go packages of Kubernetes' API: field numbers, pointers, defaults and enums."""
import json
import re
from dataclasses import dataclass
from pathlib import Path

SCALAR_ZEROS = {"string": '""', "bool": "false", "int32": "0", "int64": "0", "int": "0", "float64": "0"}
# A declaration or a field, after its comment.
COMMENT = r"((?:[ \t]*//.*\n|[ \t]*\n)*)"


@dataclass
class Field:
    """A field of a Go struct. The name is empty if JSON inlines its members."""

    name: str
    type: str
    is_omitted_when_empty: bool
    comment: str

    def marker(self, name: str) -> str:
        """Returns the value of a comment such as `+default=1`, or the empty string."""
        return ",".join(re.findall(rf"// \+{name}=(.*\S)", self.comment))


class Package:
    """The types of one Go package, which is a folder below a root that contains `k8s.io`."""

    def __init__(self, root: Path, path: str) -> None:
        self.root, self.folder = root, root / path
        files = [file for file in sorted(self.folder.glob("*.go")) if not re.search(r"_test|generated", file.name)]
        self.text = "\n".join(file.read_text(encoding="utf-8") for file in files)
        self.imports: dict[str, str] = {}
        for alias, imported in re.findall(r'^(?:import)?\s+(\w*) ?"(k8s\.io/\S+)"$', self.text, re.M):
            self.imports.setdefault(alias or imported.rsplit("/", 1)[1], imported)
        self.structs = {
            name: list(parse_fields(body))
            for name, body in re.findall(r"^type (\w+) struct \{(?:\}|(.*?)^\})", self.text, re.M | re.S)}
        self.named = {
            name: (base, "// +enum" in comment)
            for comment, name, base in re.findall(rf"^{COMMENT}type (\w+) (?:= )?(?!struct)(\S+)", self.text, re.M)}

    def resolve(self, name: str) -> tuple["Package", str]:
        """Returns the package and the name of a type or constant, such as `metav1.Time`."""
        alias, _, name = name.rpartition(".")
        return (package(self.root, self.imports.get(alias, alias)) if alias else self), name

    def fields(self, name: str) -> dict[str, tuple["Package", Field]]:
        """Returns the fields of a struct by their JSON names, each with the package that declares it."""
        found = {}
        for field in self.structs.get(name, []):
            if field.name:
                found[field.name] = (self, field)
            else:
                owner, inner = self.resolve(field.type.lstrip("*"))
                found.update(owner.fields(inner))
        return found

    def scalar(self, name: str) -> str:
        """Returns the basic type below a named one, or the empty string if it is not a scalar."""
        if name in SCALAR_ZEROS:
            return name
        if not re.fullmatch(r"[\w.]+", name):
            return ""
        owner, name = self.resolve(name)
        return owner.scalar(owner.named[name][0]) if name in owner.named else ""

    def enum(self, name: str) -> list[str]:
        """Returns the values of a string type that is marked `+enum`, also behind a pointer or in a list."""
        name = re.sub(r"^(\*|\[\])+", "", name)
        if not re.fullmatch(r"[\w.]+", name):
            return []
        owner, name = self.resolve(name)
        base, is_enum = owner.named.get(name, ("", False))
        if not is_enum:
            return owner.enum(base) if base else []
        values = re.findall(rf'^\s*(?:const )?\w+\s+(?:{name}\s*= |= {name}\()(".*?"|[\w.]+)', owner.text, re.M)
        return sorted({owner.constant(value) for value in values})

    def constant(self, expression: str) -> str:
        """Returns the value of a string literal, or of the name of a string constant."""
        if expression.startswith('"'):
            return expression[1:-1]
        owner, name = self.resolve(expression)
        return str(re.findall(rf'\b{name}\s.*= "(.*?)"', owner.text)[0])

    def declared_default(self, field: Field) -> str:
        """Returns the JSON of a field's `+default`, or the empty string."""
        value = field.marker("default")
        reference = re.fullmatch(r"ref\((.*)\)", value)
        return json.dumps(self.constant(reference[1])) if reference else value

    def messages(self) -> list[tuple[str, str, str, str]]:
        """Returns the message, name, number and type of each field in generated.proto."""
        file = self.folder / "generated.proto"
        text = re.sub(r"//.*", "", file.read_text(encoding="utf-8")) if file.exists() else ""
        rows: list[tuple[str, str, str, str]] = []
        for name, body in re.findall(r"^message (\w+) \{(.*?)^\}", text, re.M | re.S):
            members = re.findall(r"^\s*(.*\S) (\w+) = (\d+)", body, re.M)
            rows += [(name, member, number, kind.replace(" .", " ").replace(", ", ",").replace(",.", ","))
                     for kind, member, number in members] or [(name, "(empty)", "", "")]
        return rows


def parse_fields(body: str) -> list[Field]:
    fields = []
    for comment, declaration, name, options in re.findall(
            rf'^{COMMENT}\t([^/`\n]+?)\s+`[^`\n]*?json:"([^",]*)([^"]*)"', body, re.M):
        if name != "-":
            fields.append(Field(name, declaration.split()[-1], "omit" in options, comment))
    return fields


_packages: dict[Path, Package] = {}


def package(root: Path, path: str) -> Package:
    if root / path not in _packages:
        _packages[root / path] = Package(root, path)
    return _packages[root / path]
