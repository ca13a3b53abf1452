"""Parses the schema of Kubernetes' types. docs/adr/0006-schema.md describes its format."""


class Field:
    """NAME=NUMBERS^:TYPE MARKS"""

    def __init__(self, word, package):
        head, rest = word.split(":", 1)
        self.name, _, numbers = head.partition("=")
        self.wrapped = numbers.endswith("^")
        self.path = [int(number) for number in numbers.rstrip("^").split("/")] if numbers else []
        end = 1
        while end < len(rest) and rest[end] not in "!*@%+#|":
            end += 1
        self.type, marks = rest[:end], rest[end:]
        self.package = package
        # Whether Go distinguishes a zero value from an absent field.
        self.is_pointer = "*" in marks.split("#")[0].split("|")[0]
        # Whether the field is a struct that is never absent in Go.
        self.is_whole = marks.endswith("#{}")
        self.keeps_zero = self.is_pointer or "#" in marks
        # References default to an empty name in the schema, but omit it from their JSON.
        if self.name == "name" and marks.endswith('#""') and "!" not in marks:
            self.keeps_zero = False
        self.is_schema = "/" in self.type


class Schema:
    """The types by package and name, the kinds by version and name, and the kinds that are stored as protobuf."""

    def __init__(self, path):
        self.types, self.kinds, self.stored = {}, {}, []
        package = -1
        for line in open(path, encoding="utf-8"):
            words = line.strip().split(" ")
            if not line.startswith("    ") or words[0] == "schema":
                continue
            if words[0] == "package":
                package += 1
                version = words[2] if len(words) > 2 else ""
            elif words[0] == "resource":
                if words[9] == "protobuf":
                    self.stored.append((words[8], words[3]))
            else:
                name = words[0].rstrip("!-")
                key = (package, name)
                self.types[key] = [Field(word, package) for word in words[1:]]
                if "!" in words[0]:
                    self.kinds[(version, name)] = key


def target(code, package):
    """Returns the package and name of the type that a code refers to."""
    number, dot, name = code.partition(".")
    return (int(number), name) if dot else (package, code)
