"""Draws CEL expressions, and the documents that they read.

Most expressions have the right types. Some have an operand of another type, which `dyn` may hide from the type checker.
"""

import re
from dataclasses import dataclass, field, replace
from random import Random

# The fields of a document, with their CEL types.
FIELDS = {
    "text": "string",
    "word": "string",
    "number": "int",
    "count": "int",
    "ratio": "double",
    "flag": "bool",
    "texts": "strings",
    "tags": "strings",
    "numbers": "ints",
    "notes": "map",
    "part": "part",
    "parts": "parts",
    "port": "dyn",
}
TEXTS = [
    *["", "a", "b", "ab", "A", "a-b", " a ", "a,b,,c", "é", "ü€𝄞", "0", "1", "-1", "+1", "1.5", "1e3", "0x1", "true", "T", "50%"],
    *["1Gi", "100m", "1.5k", "1h30m", "-1.5s", "2024-02-29T23:59:59Z", "2020-01-01T01:00:00.5+02:00", "1.2.3", "v1.2", "1.0.0-rc.1"],
    *["10.0.0.1", "10.0.0.0/8", "10.0.0.1/24", "::1", "::ffff:1.2.3.4", "fe80::/10", "https://a.test:8/p%20q?x=1&x=2", "/path"],
]
INTEGERS = [0, 1, 2, 3, -1, 7, 100]


def quoted(*texts):
    return [f"'{text}'" for text in texts]


LITERALS = {
    "bool": ["true", "false"],
    "int": [*map(str, INTEGERS * 2), "9223372036854775807", "-9223372036854775808"],
    "uint": ["0u", "1u", "2u", "18446744073709551615u"],
    "double": ["0.0", "1.0", "2.0", "1.5", "-0.5", "2.5", "1e6", "1e21", "1e-5", "9007199254740993.0"],
    "string": quoted(*TEXTS[:8] * 3, *TEXTS),
    "bytes": ["b''", "b'a'", "b'ab'", "b'\\xff'"],
    "time": [f"timestamp('{text}')" for text in ["2024-02-29T23:59:59Z", "1970-01-01T00:00:00Z", "2020-06-01T01:02:03.456+02:00"]],
    "span": [f"duration('{text}')" for text in ["0s", "1h30m", "-1.5s", "2500ms"]],
    "ints": ["[]", "[1]", "[1, 2, 3]", "[2, 1, 2]"],
    "strings": ["[]", "['a']", "['a', 'b']", "['b', 'a', 'b']"],
    "map": ["{}", "{'a': 'b'}", "{'a': '', 'a-b': '1'}"],
    "dyn": ["dyn(null)", "dyn(1)", "dyn('a')", "dyn(1.0)", "dyn([])", "dyn({})"],
    "quantity": [f"quantity('{text}')" for text in ["0", "1", "1Gi", "100m", "-1.5k", "1000m"]],
    "ip": [f"ip('{text}')" for text in ["10.0.0.1", "127.0.0.1", "::1", "0.0.0.0", "fe80::1", "224.0.0.1"]],
    "cidr": [f"cidr('{text}')" for text in ["10.0.0.0/8", "10.0.0.1/24", "::/0", "fe80::/10"]],
    "url": [f"url('{text}')" for text in ["https://a.test:8/p%20q?x=1&x=2", "/path", "http://[::1]:80"]],
    "semver": [f"semver('{text}')" for text in ["1.2.3", "1.0.0-rc.1", "1.0.0", "1.0.0+b"]],
    "pattern": quoted("a", "^a+$", "[0-9]+", "", "b*", "(?i)A|,", "."),
    "key": quoted("a", "b", "a-b", "text", "number"),
    "index": ["0", "0", "1", "2", "-1"],
    "zone": quoted("UTC", "+02:00", "-08:30", "Nowhere"),
    "order": ["<", "<=", ">", ">=", "==", "!="],
    "equality": ["==", "!="],
    "arithmetic": ["+", "-", "*", "/"],
    "component": [f"get{name}" for name in ["FullYear", "Month", "Date", "DayOfMonth", "DayOfWeek", "DayOfYear", "Hours", "Milliseconds"]],
    "unit": ["getHours", "getMinutes", "getSeconds", "getMilliseconds"],
    "format": ["dns1123Label", "dns1123Subdomain", "dns1035Label", "qualifiedName", "labelValue", "uri", "byte", "date", "datetime"],
}
ORDERED = ["bool", "int", "uint", "double", "string", "bytes", "time", "span"]
TYPES = [*ORDERED, *["int", "string", "ints", "strings", "map", "part", "parts", "dyn"] * 2, "quantity", "ip", "cidr", "url", "semver"]

# Templates by result type, separated by semicolons. `$int` is an operand, `$?int` an optional one, and `$int[x:string]` one that can
# use the variable x. In one template, `T` is the result's type, `A` any one type, and `O` any one ordered type.
# `has` of an optional value is compared with true, because cel-go yields the optional itself in a branch of `?:`.
TEMPLATES = {
    "bool": """
        ($bool && $bool); ($bool || $bool); ($bool && $bool || $bool); !$bool; bool($string); ($A $equality $A); ($A $equality $A);
        ($O $order $O); ($int $order $int); ($int % 2 == 0); ($string $order $string); (size($string) % 2 == 0); ($int $order $double);
        ($uint $order $int); ($dyn $order $A); ($A $equality null); ($dyn == null); ($?A $equality $?A); $?A.hasValue(); $?A.hasValue();
        ($A in [$A, $A]); ($string in $strings); ($int in $ints); ($key in $map); ($dyn in $dyn); ($part in $parts);
        has($root.$field); has($root.$field.text); has($part.text); has($map.a); has($dyn.a);
        (has($?part.number) == true); (has($root.?part.text) == true);
        (type($A) == type($A)); (type($dyn) == int); (type($dyn) == string); (type($dyn) == null_type); (type($root.$field) == list);
        $string.startsWith($string); $string.endsWith($string); $string.contains($string); $string.matches($pattern);
        matches($string, $string); $ints.all(x, $bool[x:int]); $strings.exists(x, $bool[x:string]); $ints.exists_one(x, $bool[x:int]);
        $parts.all(x, $bool[x:part]); $parts.exists(x, $bool[x:part]); $map.all(x, $bool[x:string]); $dyn.exists(x, $bool[x:dyn]);
        $map.exists(x, y, $bool[x:string,y:string]); $strings.all(x, y, $bool[x:int,y:string]); $ints.existsOne(x, y, $bool[x:int,y:int]);
        $ints.isSorted(); $strings.isSorted(); [$O, $O].isSorted(); sets.contains($ints, $ints); sets.equivalent($strings, $strings);
        sets.intersects($strings, $strings); isURL($string); isIP($string); isCIDR($string); isQuantity($string); isSemver($string);
        isSemver($string, $bool); ip.isCanonical($string); $ip.isLoopback(); $ip.isGlobalUnicast(); $ip.isUnspecified();
        $ip.isLinkLocalUnicast(); $ip.isLinkLocalMulticast(); $cidr.containsIP($ip); $cidr.containsIP($string); $cidr.containsCIDR($cidr);
        $cidr.containsCIDR($string); $quantity.isInteger(); $quantity.isLessThan($quantity); $semver.isGreaterThan($semver);
        format.$format().validate($string).hasValue(); format.named($string).hasValue(); ($key in $url.getQuery());
        $dyn.hasValue(); ($dyn.orValue($A) == $A)""",
    "int": """
        ($int $arithmetic $int); ($int % $int); -($int); int($O); int($double); int($string); int($dyn); size($string); size($dyn);
        $string.size(); size($bytes); size($strings); $ints.size(); size($map); size($parts); $ints[$index]; $ints.sum(); $ints.min();
        $ints.max(); $ints.indexOf($int); $strings.lastIndexOf($string); $string.indexOf($string); $string.indexOf($string, $int);
        $string.lastIndexOf($string); $string.lastIndexOf($string, $int); $part.number; $part.number; $time.$component();
        $time.$component($zone); $span.$unit(); $quantity.asInteger(); $quantity.compareTo($quantity); sign($quantity); $ip.family();
        $cidr.prefixLength(); $semver.minor(); $semver.compareTo($semver); size($map.filter(x, $bool[x:string]));
        size([?$?A.or(optional.none()), ?$?A.or(optional.none())])""",
    "uint": "($uint $arithmetic $uint); ($uint % $uint); uint($int); uint($double); uint($string)",
    "double": """
        ($double $arithmetic $double); -($double); double($int); double($uint); double($string); double($dyn);
        [$double, $double].sum(); $quantity.asApproximateFloat()""",
    "string": """
        ($string + $string); string($O); string($O); string($dyn); string($ip); string($cidr); $strings[$index]; $map[$key]; $map.a;
        $part.text; $part.text; $string.charAt($int); $string.lowerAscii(); $string.upperAscii(); $string.trim();
        $string.substring($int); $string.substring($int, $int); $string.replace($string, $string); $string.replace($string, $string, $int);
        $strings.join(); $strings.join($string); $strings.max(); strings.quote($string); $string.find($pattern); '%s'.format([$O]);
        '%s'.format([$ints]); '%s %d'.format([$strings, $int]); '%s'.format([$dyn]); '%.2f'.format([$double]); '%x'.format([$O]);
        $url.getHost(); $url.getHostname(); $url.getPort(); $url.getScheme(); $url.getEscapedPath()""",
    "bytes": "($bytes + $bytes); bytes($string)",
    "time": "timestamp($string); timestamp($int); ($time + $span); ($span + $time); ($time - $span)",
    "span": "duration($string); ($span + $span); ($span - $span); ($time - $time); [$span, $span].sum()",
    "ints": """
        [$int, $int]; ($ints + $ints); $ints.filter(x, $bool[x:int]); $strings.map(x, $int[x:string]); $parts.map(x, $int[x:part]);
        $ints.map(x, $bool[x:int], $int[x:int]); $strings.transformList(x, y, $int[x:int,y:string]);
        [?$?int.or(optional.none()), $int];
        optional.unwrap([$?int, $?int])""",
    "strings": """
        [$string, $string]; ($strings + $strings); $strings.filter(x, $bool[x:string]); $parts.map(x, $string[x:part]);
        $string.split($string); $string.split($string, $int); $string.findAll($pattern); $string.findAll($pattern, $int);
        [$?string].unwrapOpt()""",
    "map": """
        {$key: $string}; {$key: $string, $string: $string}; {?$key: $?string.or(optional.none())};
        $map.transformMap(x, y, $string[x:string,y:string]);
        $strings.transformMapEntry(x, y, {y: $string[x:int]})""",
    "part": "$parts[$index]",
    "parts": "[$part]; ($parts + $parts); $parts.filter(x, $bool[x:part])",
    "dyn": "dyn($A); dyn($A); dyn($root.$field); $dyn.text; $dyn[$index]; $dyn[$key]; $dyn[$dyn]; ($dyn $arithmetic $dyn); -($dyn)",
    "quantity": "quantity($string); $quantity.add($quantity); $quantity.sub($int)",
    "ip": "ip($string); $cidr.ip()",
    "cidr": "cidr($string); $cidr.masked()",
    "url": "url($string)",
    "semver": "semver($string); semver($string, $bool)",
    "?string": "$map[?$key]; $map.?a; $strings[?$index]; $part.?text; $?part.text; $?map[$key]; $?map[?$key]; $strings.first()",
    "?int": "$ints[?$index]; $part.?number; $?part.?number; $?ints[$index]; $ints.last()",
    "?part": "$parts[?$index]; $?parts[$index]",
    "?dyn": "$dyn.?text; $dyn[?$dyn]; $dyn[?$index]; $?dyn.text; $?dyn[$index]",
    "any": "($bool ? $T : $T); $?T.orValue($T); $?T.orValue($T); $?T.value(); [$T, $T][$index]; {'a': $T}.a; [$A].map(x, $T[x:A])[0]",
    "?any": """
        optional.of($T); optional.ofNonZeroValue($T); optional.none(); $?T.or($?T); $?A.optMap(x, $T[x:A]); $?A.optFlatMap(x, $?T[x:A]);
        ($bool ? $?T : $?T)""",
}
# The list functions that Kubernetes 1.35 accepts in new expressions.
NEWER_TEMPLATES = {
    "ints": "$ints.sort(); $ints.distinct(); $ints.slice($int, $int); lists.range($index); [$ints, $ints].flatten()",
    "strings": "$strings.reverse(); $strings.sort(); $strings.distinct(); $strings.sortBy(x, x + 'a')",
}
# Extensions of cel-go that Kubernetes does not have, and other slips of people who know them.
FOREIGN = [
    *["math.greatest(1, 2) == 2", "base64.encode(b'a') == ''", "cel.bind(x, 1, x == 1)", "'ab'.reverse() == 'ba'"],
    "int(duration('1s')) > 0",
    *["quantity('1').sign() == 1", "[1, 'a'].size() == 2", "type(1) == duration", "duration(1) > duration('0s')", "{1: 2}[1u] == 2"],
]
OPERAND = re.compile(r"\$(\??\w+)(?:\[(\w:[\w:,]+)\])?")


@dataclass(frozen=True)
class Grammar:
    """`roots` are the expressions that hold documents. `extras` has further operands of one place, by type."""

    random: Random
    roots: list
    extras: dict = field(default_factory=dict)
    has_list_functions: bool = False
    variables: dict = field(default_factory=dict)

    def condition(self):
        if self.random.random() < 0.005:
            return self.random.choice(FOREIGN)
        return self.compound("bool", self.random.choice([1, 1, 2, 2, 3]))

    def operand(self, kind, depth):
        if kind == "root":
            return self.random.choice(self.roots)
        if kind == "field":
            return self.random.choice(list(FIELDS))
        if kind.lstrip("?") not in TYPES:
            return self.random.choice(LITERALS[kind])

        # An optional element of the type dyn, as in `[?dyn(1)]`, makes kube-apiserver panic. The templates call `or` for that reason.
        roll = self.random.uniform(0.03 if kind.startswith("?") else 0, 1)
        if roll < 0.01:
            return self.simple(self.random.choice(TYPES))
        if roll < 0.03:
            # Bytes are left to the template `dyn($A)`, because `dyn(b'') in [1]` also makes kube-apiserver panic.
            return f"dyn({self.simple(self.random.choice(TYPES).replace('bytes', 'string'))})"
        if depth > 0 and roll < 0.7:
            return self.compound(kind, depth)
        return self.simple(kind)

    def simple(self, kind):
        variables = [name for name, declared in self.variables.items() if declared == kind]
        if variables and self.random.random() < 0.7:
            return self.random.choice(variables)

        content, selector = kind.lstrip("?"), ".?" if kind.startswith("?") else "."
        reads = [f"{root}{selector}{name}" for root in self.roots for name, declared in FIELDS.items() if declared == content]
        sources = [reads, reads, LITERALS.get(kind, []), self.extras.get(kind, [])]
        if not any(sources):
            return f"optional.of({self.simple(content)})"
        return self.random.choice(self.random.choice([source for source in sources if source]))

    def compound(self, kind, depth):
        own = [TEMPLATES.get(kind), self.has_list_functions and NEWER_TEMPLATES.get(kind)]
        templates = ";".join(filter(None, own))
        if not templates or self.random.random() < 0.2:
            templates = TEMPLATES["?any" if kind.startswith("?") else "any"]
        template = self.random.choice(templates.split(";")).strip()

        parameters = {"T": kind.lstrip("?"), "A": self.random.choice(TYPES), "O": self.random.choice(ORDERED)}
        template = re.sub(r"(?<=[$?:])[TAO]\b", lambda match: parameters[match[0]], template)

        def fill(match):
            declared = dict(pair.split(":") for pair in match[2].split(",")) if match[2] else {}
            return replace(self, variables=self.variables | declared).operand(match[1], depth - 1)

        return OPERAND.sub(fill, template)


def value(random, kind):
    match kind:
        case "string":
            return random.choice(TEXTS[:8] * 3 + TEXTS)
        case "int":
            return random.choice(INTEGERS)
        case "double":
            return random.choice([0, 2, 1.5, -0.25])
        case "bool":
            return random.random() < 0.5
        case "strings":
            return random.sample(TEXTS[:6], random.randrange(4))
        case "ints":
            return random.choices(INTEGERS, k=random.randrange(4))
        case "map":
            return {key: value(random, "string") for key in random.sample(["a", "b", "a-b"], random.randrange(4))}
        case "part":
            return {name: value(random, FIELDS[name]) for name in random.sample(["text", "number"], random.choice([0, 1, 2, 2]))}
        case "parts":
            return [value(random, "part") for _ in range(random.randrange(3))]
    return value(random, random.choice(["int", "string"]))


def documents(random, is_typed):
    """Returns complete documents, and others with missing fields, nulls and, unless a schema forbids them, wrong types."""

    def complete():
        return {name: value(random, kind) for name, kind in FIELDS.items()}

    def some():
        return random.sample(list(FIELDS), len(FIELDS) // 2)

    present = some()
    sparse = {name: content for name, content in complete().items() if name in present}
    nulls = complete() | dict.fromkeys(some())
    mistyped = complete() | {name: value(random, random.choice(list(FIELDS.values()))) for name in some()}
    return [complete(), sparse, nulls, complete() if is_typed else mistyped]


def schema():
    """Returns the schema of a document. Its bounds keep the estimated cost of rules low."""
    string, integer = {"type": "string", "maxLength": 40}, {"type": "integer"}
    part = {"type": "object", "properties": {"text": string, "number": integer}}
    schemas = {
        "string": string,
        "int": integer,
        "double": {"type": "number"},
        "bool": {"type": "boolean"},
        "strings": {"type": "array", "maxItems": 4, "items": string},
        "ints": {"type": "array", "maxItems": 4, "items": integer},
        "map": {"type": "object", "maxProperties": 4, "additionalProperties": string},
        "part": part,
        "parts": {"type": "array", "maxItems": 4, "items": part},
        "dyn": {"x-kubernetes-int-or-string": True, "maxLength": 40},
    }
    properties = {name: schemas[kind] | {"nullable": True} for name, kind in FIELDS.items()}
    properties["tags"]["x-kubernetes-list-type"] = "set"
    return {"type": "object", "properties": properties}
