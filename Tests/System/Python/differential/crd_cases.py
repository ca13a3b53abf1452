"""Generates random CRDs and CEL expressions for crd_differential.py."""

import copy
import random
import re
from typing import Any

JSON = dict[str, Any]

STRING: JSON = {"type": "string"}
INTEGER: JSON = {"type": "integer"}
RULES = "x-kubernetes-validations"
LIST_TYPE = "x-kubernetes-list-type"
MAP_KEYS = "x-kubernetes-list-map-keys"
PRESERVE = "x-kubernetes-preserve-unknown-fields"
EMBEDDED = "x-kubernetes-embedded-resource"
INT_OR_STRING = "x-kubernetes-int-or-string"


def struct(**properties: JSON) -> JSON:
    return {"type": "object", "properties": properties}


def array(items: JSON, **keywords: Any) -> JSON:
    return {"type": "array", "items": items, **keywords}


def crd(schema: JSON) -> JSON:
    """Returns a valid CRD with one version."""
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": "cases.shop.example"},
        "spec": {"group": "shop.example", "scope": "Cluster", "names": {"plural": "cases", "kind": "Case"}, "versions": [version]},
    }


def unshared(value: Any) -> Any:
    """Returns a copy in which no two places hold the same dictionary or list."""
    if isinstance(value, dict):
        return {key: unshared(member) for key, member in value.items()}
    return [unshared(element) for element in value] if isinstance(value, list) else value


def valid_crd() -> JSON:
    """Returns the CRD that the mutations start from."""
    port = {**struct(name={**STRING, "maxLength": 9}, number=INTEGER), "required": ["name"]}
    spec = struct(
        name={**STRING, "maxLength": 20},
        size={**INTEGER, "minimum": 1},
        port={INT_OR_STRING: True},
        tags=array(STRING, **{LIST_TYPE: "set"}),
        ports=array(port, maxItems=8, **{LIST_TYPE: "map", MAP_KEYS: ["name"]}),
        rows=array(struct(name=STRING)),
        notes={"type": "object", "additionalProperties": STRING},
        template={**struct(kind=STRING, metadata=struct(name=STRING, labels={"type": "object", "additionalProperties": STRING})), EMBEDDED: True},
    )
    return unshared(crd(struct(metadata=struct(name=STRING), spec=spec, status={"type": "object", PRESERVE: True})))


JUNCTORS: list[JSON] = [
    {}, {"required": ["name"]}, STRING, {"description": "d", "title": "t"}, {"nullable": True}, {"default": 1}, {"pattern": "("},
    {"properties": {"name": {"minLength": 1}}}, {"properties": {"spec": {"properties": {"other": {}}}}}, {"properties": {"metadata": {}}},
    {"items": {"type": "string"}}, {"additionalProperties": True}, {"additionalProperties": False}, {PRESERVE: True}, {LIST_TYPE: "atomic"},
    {RULES: [{"rule": "true"}]}, {"anyOf": [INTEGER, STRING]}, {"not": {INT_OR_STRING: True}}, {"uniqueItems": True},
]

RULE_FIELDS: dict[str, list[Any]] = {
    "rule": [
        "true", "", " ", "self == oldSelf", "self", "self.size() > 0", "self.name != ''", "has(self.spec)", "self > 1", "true &&\ntrue", "1 +",
        "oldSelf.hasValue()", "self.all(x, self.all(y, x == y))", "self.matches('^[a-z]+$')", "self.metadata.name.size() < 9", "self.shout()",
        "self.kind == 'A'", "math.abs(1) == 1", "base64.encode(b'') == ''", "cel.bind(a, true, a)", "'a'.reverse() == 'a'", "dyn(true)",
        "[1, dyn(2)].size() == 2", "type(self) == duration", "self.name == 'a' || self.name == 'b'", "quantity('1').sign() == 1",
    ],
    "message": ["m", " ", "a\nb", "a\n"],
    "messageExpression": [
        "'m'", " ", "1", "self", "'is ' + self", "'is ' + string(self)", "'%s and %d'.format(['a', 1])", "'%d'.format(['a'])", "'%s'.format([])",
        "'%s'.format([1, 2])", "'%s'.format([self])", "'%q'.format([1])", "'%f %%'.format([1])",
    ],
    "reason": ["FieldValueForbidden", "FieldValueDuplicate", "Other", ""],
    "fieldPath": [".name", "['name']", ".spec.name", ".notes['a.b']", ".other", "name", " ", ".", ".ports[0]", ".a\n"],
    "optionalOldSelf": [True, False],
}

KEYWORDS: dict[str, list[Any]] = {
    "type": [None, "string", "integer", "object", "array", "null", "text"],
    "format": ["date-time", "int32", "colour", "uuid"],
    "pattern": ["^a+$", "(?!x)a", "(a", "a)", "[a", "a**", "a{2,1}", "(a{50}){50}", "\\p{Alpha}", "a\\", "\\1", "*", "[z-a]"],
    "default": ["a", "", 0, 2, 1.5, [], ["a", "a"], [1], [{}], {}, {"name": "a"}, {"name": 1}, {"other": 1}, {"size": 0}, {"name": None},
                {"apiVersion": "v1", "kind": "A"}, {"apiVersion": "v1", "kind": "A", "metadata": {"name": "a/b"}}, "a/b/c"],
    "enum": [["a"], [2]],
    "required": [["name"], ["other"], []],
    "nullable": [True, False],
    "uniqueItems": [True],
    "maxLength": [0, 5],
    "maxItems": [None, 0, 10_000],
    "maxProperties": [3],
    "description": ["d"],
    "example": [1],
    "items": [None, STRING, {}, [STRING], struct(name=STRING), array(STRING, **{LIST_TYPE: "set"}), {PRESERVE: True}],
    "properties": [None, {"kind": INTEGER}, {"name": {}}, {"name": array(STRING)}, {"generateName": STRING}, {"metadata": STRING}],
    "additionalProperties": [True, False, STRING, {}, {**STRING, "default": 1}],
    "anyOf": [[INTEGER, STRING], [STRING, INTEGER]],
    "id": ["a"], "$schema": ["a"], "$ref": ["#/a"], "additionalItems": [False], "patternProperties": [{"a": STRING}],
    "definitions": [{"a": {"type": "text"}}], "dependencies": [{"a": ["b"]}],
    PRESERVE: [True, False, None],
    EMBEDDED: [True],
    INT_OR_STRING: [True],
    LIST_TYPE: [None, "atomic", "set", "map", "bag"],
    MAP_KEYS: [None, ["name"], ["number"], ["name", "name"], ["other"]],
    "x-kubernetes-map-type": ["atomic", "granular", "whole"],
}

SERVICE = {"name": "a", "namespace": "b"}
CLIENTS: list[JSON | None] = [
    None, {}, {"url": "https://a.example/b", "service": SERVICE}, {"service": {"name": "a"}}, {"service": {**SERVICE, "port": 0}},
    {"service": SERVICE, "caBundle": "Cg=="},
    *({"url": url} for url in ["https://a.example/b", "http://a.example", "a.example", "https:///a", "https://u@a.example?q#f", ""]),
    *({"service": {**SERVICE, "path": path}} for path in ["/", "//", "/a/b/", "ab", "/a//B"]),
]

# Dotted paths in a CRD, each with the values that a mutation may give it. None removes a field.
SPEC_FIELDS: dict[str, list[Any]] = {
    "group": [None, "shop", "Shop.example", "shop.k8s.io", "kubernetes.io", "shopk8s.io"],
    "scope": [None, "Namespaced", "cluster"],
    "names.plural": [None, "1cases", "others"],
    "names.singular": ["Case", "one"],
    "names.kind": [None, "1Case", "Other", "A" * 60],
    "names.listKind": ["Case", "A_List"],
    "names.shortNames": [["c"], ["c", "C", ""]],
    "names.categories": [["all"], ["a.b"]],
    "preserveUnknownFields": [True, False],
    "conversion": [{}, {"strategy": "Other"}, {"strategy": "Webhook"}, {"strategy": "None", "webhook": {"conversionReviewVersions": ["v1"]}}],
}

VERSION_FIELDS: dict[str, list[Any]] = {
    "name": [None, "V1", "v2", "v1"],
    "storage": [True, False],
    "served": [False],
    "schema": [None],
    "deprecated": [True],
    "deprecationWarning": ["old", "", "é\n", "a" * 257],
    "subresources.status": [{}],
    "subresources.scale": [
        {}, {"specReplicasPath": ".spec.size", "statusReplicasPath": ".status.size", "labelSelectorPath": ".status.selector"},
        {"specReplicasPath": ".status.size", "statusReplicasPath": "status.size", "labelSelectorPath": ".selector"},
    ],
    "additionalPrinterColumns": [
        [{}], [{"name": "A", "type": "date", "format": "date-time", "jsonPath": ".a["}], [{"name": "A", "type": "text", "format": "uri", "jsonPath": "a"}],
    ],
    "selectableFields": [
        [{"jsonPath": path} for path in paths]
        for paths in [
            [".spec.name", ".spec.size"], [".spec.name", ".spec.name", ""], [".metadata.name", ".spec.tags", ".spec.port"],
            ["spec.name", ".spec['name']", ".spec.other", ".spec."], [f".spec.notes.n{number}" for number in range(9)],
        ]
    ],
}


def assign(target: JSON, path: str, value: Any) -> None:
    *parents, name = path.split(".")
    for parent in parents:
        target = target.setdefault(parent, {})
    if value is None:
        target.pop(name, None)
    else:
        target[name] = unshared(value)


def nodes(schema: Any) -> list[JSON]:
    if not isinstance(schema, dict):
        return []
    children = [*schema.get("properties", {}).values(), schema.get("items"), schema.get("additionalProperties")]
    return [schema] + [node for child in children for node in nodes(child)]


def mutate_schema(schema: JSON, dice: random.Random) -> None:
    node = dice.choice(nodes(schema) + [schema])
    for _ in range(dice.choice([1, 1, 2, 3])):
        kind = dice.random()
        if kind < 0.3:
            fields = ["rule"] + dice.sample(sorted(RULE_FIELDS), dice.randrange(3))
            node.setdefault(RULES, []).append({field: dice.choice(RULE_FIELDS[field]) for field in fields})
        elif kind < 0.42:
            junctor = dice.choice(["allOf", "anyOf", "oneOf", "not"])
            assign(node, junctor, dice.choice(JUNCTORS) if junctor == "not" else dice.sample(JUNCTORS, dice.choice([1, 2])))
        else:
            keyword = "default" if kind < 0.57 else dice.choice(sorted(KEYWORDS))
            assign(node, keyword, dice.choice(KEYWORDS[keyword]))


def mutated_crd(dice: random.Random) -> JSON:
    """Returns `valid_crd` with a few random changes, which may or may not be valid."""
    result = valid_crd()
    spec = result["spec"]
    versions = spec["versions"]
    if dice.random() < 0.2:
        versions.append({**copy.deepcopy(versions[0]), "name": "v2", "storage": False})
    for _ in range(dice.choice([1, 1, 2])):
        version, kind = dice.choice(versions), dice.random()
        if kind < 0.08:
            field = dice.choice(sorted(SPEC_FIELDS))
            assign(spec, field, dice.choice(SPEC_FIELDS[field]))
            approval = dice.choice(["", "unapproved", "https://a.example/1", "yes"])
            result["metadata"]["annotations"] = {"api-approved.kubernetes.io": approval}
        elif kind < 0.13:
            reviews = dice.choice([["v1"], ["v1"], [], ["v2"], ["v1beta1", "v1beta1", "V"]])
            spec["conversion"] = {"strategy": "Webhook", "webhook": {"clientConfig": dice.choice(CLIENTS), "conversionReviewVersions": reviews}}
        elif kind < 0.3:
            for field in dice.sample(sorted(VERSION_FIELDS), dice.choice([1, 2])):
                assign(version, field, dice.choice(VERSION_FIELDS[field]))
        # kube-apiserver fails with an internal error if it looks for selectable fields in a malformed schema.
        elif "schema" in version and not any("selectableFields" in other for other in versions):
            mutate_schema(version["schema"]["openAPIV3Schema"], dice)
            break
    if any("selectableFields" in version for version in versions) and not all("schema" in version for version in versions):
        return mutated_crd(dice)
    schemas = [node for version in versions for node in nodes(version.get("schema", {}).get("openAPIV3Schema"))]
    return mutated_crd(dice) if any(has_ambiguous_default(node) for node in schemas) else result


def has_ambiguous_default(node: JSON) -> bool:
    """Whether kube-apiserver checks the default by other rules than the same value in a custom resource."""
    if "default" not in node:
        return False
    is_loose = "type" not in node or INT_OR_STRING in node or PRESERVE in node
    has_closed_junctor = any("'additionalProperties': False" in str(node.get(name)) for name in ("allOf", "anyOf", "oneOf", "not"))
    return "format" in node or has_closed_junctor or is_loose and RULES in node


def expression_schema(dice: random.Random, depth: int = 2) -> JSON:
    """Returns the schema of the objects in `EXPRESSIONS`, with random bounds."""

    def bounded(schema: JSON, keyword: str) -> JSON:
        return {**schema, keyword: dice.randrange(1, 60)} if dice.random() < 0.9 else schema

    schema = struct(
        text=bounded(STRING, "maxLength"),
        namespace=bounded(STRING, "maxLength"),
        mode={**STRING, "enum": ["a", "b" * dice.randrange(1, 40)]},
        data=bounded({**STRING, "format": "byte"}, "maxLength"),
        time={**STRING, "format": dice.choice(["date", "date-time"])},
        span={**STRING, "format": "duration"},
        number=INTEGER,
        flag={"type": "boolean"},
        port=bounded({INT_OR_STRING: True}, "maxLength"),
        texts=bounded(array(bounded(STRING, "maxLength")), "maxItems"),
        numbers=bounded(array(INTEGER), "maxItems"),
        notes=bounded({"type": "object", "additionalProperties": bounded(STRING, "maxLength")}, "maxProperties"),
    )
    schema["required"] = dice.sample(sorted(schema["properties"]), dice.randrange(4))
    if depth > 0:
        schema["properties"]["parts"] = bounded(array(expression_schema(dice, depth - 1)), "maxItems")
    return schema


# Templates by result type. `<type>` is a subexpression, in which `<type x:type …>` also declares variables. `child` and
# `leaf` are the types of the objects in `parts`, one and two levels down. The first templates of each
# type, up to the None, end the recursion.
EXPRESSIONS: dict[str, list[str | None]] = {
    "bool": [
        "<object>.flag", "has(<object>.text)", None,
        "<string> == <string>", "<string> != <string>", "<string> < <string>", "<int> >= <int>", "<int> == <int>", "<bytes> <= <bytes>",
        "<strings> == <strings>", "<map> != <map>", "<dyn> == <dyn>", "<dyn> < <dyn>", "<dyn> > <int>", "<dyn> >= <string>", "self == oldSelf",
        "<time> < <time>", "<time> - <time> == <object>.span", "<string> in <strings>", "<string> in <map>", "<int> in <dyn>",
        "(<bool>) && (<bool>)", "(<bool>) || (<bool>) || (<bool>)", "!(<bool>)", "!!(<bool>)", "((<bool>) ? (<bool>) : (<bool>))",
        "<string>.startsWith(<string>)", "<string>.endsWith(<string>)", "<string>.contains(<string>)", "<string>.matches('^[a-z]+(-[a-z]+)*$')",
        "<string>.matches(<object>.text)", "matches(<string>, 'a+')", "<strings>.isSorted()", "<ints>.isSorted()", "type(<dyn>) == string",
        "type(<dyn>) == google.protobuf.Duration", "sets.contains(<strings>, <strings>)", "sets.equivalent(<ints>, <ints>)",
        "sets.intersects(<strings>, <strings>)", "isURL(<string>)", "url(<string>) == url(<string>)", "isIP(<string>)", "isCIDR(<string>)",
        "ip.isCanonical(<string>)", "ip(<string>) == cidr(<string>).ip()", "ip(<string>).isLoopback()", "cidr(<string>).containsIP(<string>)",
        "cidr(<string>).masked().containsIP(ip(<string>))", "cidr(<string>).containsCIDR(<string>)", "cidr(<string>).containsCIDR(cidr(<string>))",
        "isQuantity(<string>)", "quantity(<string>).add(<int>).isLessThan(quantity(<string>))", "quantity(<string>) == quantity(<string>)",
        "isSemver(<string>, true)", "semver(<string>) == semver(<string>)", "format.dns1123Label().validate(<string>).hasValue()",
        "format.named(<string>).value() == format.uri()", "<optional>.hasValue()", "<optional> == <optional>", "<object>.?number == optional.of(<int>)",
        "<strings>.all(s, <bool s:string>)", "<strings>.exists(s, <bool s:string>)", "<ints>.exists_one(i, <bool i:int>)", "<map>.all(k, <bool k:string>)",
        "<map>.exists(k, v, <bool k:string v:string>)", "<strings>.all(i, s, <bool i:int s:string>)", "<ints>.existsOne(i, j, <bool i:int j:int>)",
        "self.parts.all(c, <bool c:child>)", "self.parts.all(c, c.parts.exists(l, <bool c:child l:leaf>))",
        "self.parts.filter(c, <bool c:child>).all(c, <bool c:child>)", "self.parts.exists(c, c.texts.all(s, <bool c:child s:string>))",
    ],
    "string": [
        "<object>.text", "<object>.text", "<object>.mode", "<object>.__namespace__", "'a'", "'some longer téxt'", None,
        "(<string> + <string>)", "(<dyn> + <string>)", "((<bool>) ? <string> : <string>)", "<strings>[<int>]", "<map>[<string>]", "<map>.a",
        "<string>.lowerAscii()", "<string>.upperAscii()", "<string>.trim()", "<string>.substring(1)", "<string>.charAt(<int>)", "<object>.namespace",
        "<string>.replace(<string>, <string>)", "<string>.replace('ab', 'cde', 2)", "<string>.find('[0-9]+')", "<strings>.join()", "<strings>.join(<string>)",
        "<strings>.min()", "strings.quote(<string>)", "'%s is %d'.format([<string>, <int>])", "string(<int>)", "string(<bytes>)", "string(<dyn>)",
        "<optional>.orValue(<string>)", "<optional>.value()", "url(<string>).getHost()", "self.?parts[0].text.value()",
    ],
    "int": [
        "<object>.number", "1", None,
        "size(<string>)", "<strings>.size()", "(<int> + <int>)", "(<int> % <int>)", "(-<object>.number)", "int(<string>)", "<ints>[0]", "<ints>.sum()", "<ints>.max()",
        "<string>.indexOf(<string>)", "<strings>.lastIndexOf(<string>)", "<time>.getHours()", "semver(<string>).major()", "sign(quantity(<string>))",
        "<object>.?number.optMap(i, <int i:int>).orValue(0)",
    ],
    "strings": [
        "<object>.texts", "['a', 'bcd']", None,
        "[<string>, <string>]", "(<strings> + <strings>)", "((<bool>) ? <strings> : <strings>)", "<string>.split(',')", "<string>.split(',', 3)",
        "<string>.findAll('a+')", "<strings>.filter(s, <bool s:string>)", "<strings>.map(s, <string s:string>)", "<map>.map(k, <bool k:string>, <string k:string>)",
        "self.parts.map(c, <string c:child>)", "<map>.transformList(k, v, <string k:string v:string>)", "[?<optional>]", "[<optional>].unwrapOpt()",
    ],
    "ints": ["<object>.numbers", "[1, 2, 3]", None, "<strings>.map(s, <int s:string>)", "<ints>.transformList(i, j, i < j, <int i:int>)"],
    "map": [
        "<object>.notes", None,
        "{<string>: <string>}", "<map>.transformMap(k, v, <string k:string v:string>)", "<map>.transformMap(k, v, <bool v:string>, v)",
        "<strings>.transformMapEntry(i, s, {s: <string s:string>})",
    ],
    "optional": [
        "<object>.?text", None,
        "optional.of(<string>)", "<map>[?<string>]", "<strings>[?0]", "<strings>.first()", "<optional>.or(<optional>)", "<optional>.optMap(s, <string s:string>)",
        "<optional>.optFlatMap(s, <optional s:string>)",
    ],
    "bytes": ["<object>.data", "b'abc'", None, "bytes(<string>)", "(<bytes> + <bytes>)"],
    "time": ["<object>.time", None, "timestamp(<object>.text)", "(<time> + <object>.span)"],
    "dyn": ["<object>.port", None, "dyn(<string>)", "dyn(<object>.texts)", "(<dyn> + <dyn>)", "<dyn>.a", "<dyn>[0]"],
    "object": ["self", "self", "oldSelf", None, "self.parts[0]"],
}


def expression(dice: random.Random, depth: int, result: str = "bool", variables: dict[str, str] | None = None) -> str:
    """Returns a random expression of a type, for the schema from `expression_schema`."""
    scope = variables or {}
    usable = [name for name, kind in scope.items() if kind == result or result == "object" and kind in ("child", "leaf")]
    if usable and dice.random() < 0.6:
        return dice.choice(usable)
    templates = EXPRESSIONS[result]
    end = templates.index(None)
    is_simple = depth <= 0 or result != "bool" and dice.random() < 0.5
    template = dice.choice(templates[:end] if is_simple else templates[end + 1 :])

    def fill(match: re.Match[str]) -> str:
        declared = dict(word.split(":") for word in match[2].split())
        return expression(dice, depth - 1, match[1], {**scope, **declared})

    return re.sub(r"<([a-z]+)((?: \w:[a-z]+)*)>", fill, template or "")
