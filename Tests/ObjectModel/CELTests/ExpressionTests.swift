import KeelsonCEL
import KeelsonPrimitives
import Testing

/// Each case is an expression and its result.
@Suite("Expressions")
struct ExpressionTests {
  @Test(
    "literals and operators",
    arguments: [
      ("1 + 2 * 3 - 4 / 2", "5"), ("-7 / 2", "-3"), ("-7 % 3", "-1"),
      ("-9223372036854775808", "-9223372036854775808"),
      ("9223372036854775807 + 1", "error: integer overflow"),
      ("-9223372036854775808 / -1", "error: integer overflow"),
      ("1 / 0", "error: division by zero"),
      ("1 % 0", "error: modulus by zero"), ("0u - 1u", "error: integer overflow"),
      ("0xffu", "255u"), ("1e3", "1000.0d"), (".5 + 1.0", "1.5d"), ("2.0 * 1e308", "infd"),
      ("!!true && !false", "true"), ("--5", "5"), ("---5", "-5"),
      ("1 == 1.0", "refused: found no matching overload for '_==_' applied to '(int, double)'"),
      ("dyn(1) == 1.0 && dyn(1u) == 1", "true"), ("1 < 1.5 && 2u > 1", "true"),
      ("0.0 / 0.0 == 0.0 / 0.0", "false"), ("'a' < 'b' && b'a' <= b'a' && false < true", "true"),
      ("'\\u00e9' == 'e\\u0301'", "false"), ("r'\\d' + \"\\x41\\101\\n\"", "'\\dAA\n'"),
      ("b'\\xff\\u'", "refused: an unknown escape sequence"), ("'''a\n'b'''", "'a\n'b'"),
      ("true ? 1 : 2", "1"), ("false ? 1 : true ? 2 : 3", "2"), ("1 // one\n + 1", "2"),
      ("[1, 2] + [3]", "[1, 2, 3]"), ("{'a': 1, 'b': 2}['b']", "2"),
      ("{'a': 1}.b", "error: no such key: b"),
      ("[1, 2][2]", "error: index out of bounds: 2"), ("{1: 'a'}[dyn(1.0)]", "'a'"),
      ("2 in [1, 2] && 'a' in {'a': 1}", "true"),
      ("{'a.b': 1}.`a.b`", "1"),
      ("type(1u) == uint && type([]) == list && type(type(1)) == type", "true"),
    ])
  func operators(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "errors that do not affect the result are absorbed",
    arguments: [
      ("1 / 0 > 0 || true", "true"), ("1 / 0 > 0 && false", "false"), ("true || 1 / 0 > 0", "true"),
      ("1 / 0 > 0 || false", "error: division by zero"),
      ("false || 1 % 0 > 0 || 1 / 0 > 0", "error: modulus by zero"),
      ("[1, 0, 2].exists(x, 2 / x == 1)", "true"), ("[0, 1].all(x, 1 / x == 2)", "false"),
      ("[0, 1].all(x, 1 / x == 1)", "error: division by zero"),
      ("[1, 0].exists_one(x, 1 / x == 1)", "error: division by zero"),
    ])
  func absorption(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "macros",
    arguments: [
      ("has({'a': 1}.a) && !has({'a': 1}.b)", "true"),
      ("has(1)", "refused: invalid argument to has() macro"),
      ("[1, 2, 3].map(x, x > 1, x * 2)", "[4, 6]"),
      ("{'a': 1, 'b': 2}.filter(k, k > 'a')", "['b']"),
      ("[3, 4].exists(i, v, i == 1 && v == 4)", "true"), ("[1, 2].existsOne(i, v, v > 1)", "true"),
      ("['a', 'b'].transformList(i, v, i > 0, v + 'x')", "['bx']"),
      ("{'a': 1}.transformMap(k, v, v + 1)", "{'a': 2}"),
      ("['a'].transformMapEntry(i, v, {v: i})", "{'a': 0}"),
      ("[3, 1, 2].sortBy(x, -x)", "[3, 2, 1]"),
      ("cel.bind(x, 2, cel.bind(y, x * x, x + y))", "6"),
      ("[[1, 2], [3]].map(x, x.map(y, y + size(x)))", "[[3, 4], [4]]"),
      ("[1].map(x.y, 1)", "refused: argument must be a simple name"),
      ("[1].all(x, x)", "refused: expected type 'bool' but found 'int'"),
    ])
  func macros(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "optional values",
    arguments: [
      ("{'a': {'b': 1}}.?a.?b.orValue(0)", "1"), ("{'a': {'b': 1}}.?a.?c.orValue(0)", "0"),
      ("[1][?3].hasValue()", "false"), ("optional.of(1).orValue(1 / 0)", "1"),
      ("optional.none().value()", "error: optional.none() dereference"),
      ("optional.of(2).optMap(x, x * 2)", "optional(4)"),
      ("optional.of(2).optFlatMap(x, optional.none()).or(optional.of(5)).value()", "5"),
      ("{?'a': optional.none(), ?'b': optional.of(1)}", "{'b': 1}"),
      ("[?optional.of(1), 2]", "[1, 2]"),
      ("optional.ofNonZeroValue('')", "optional()"),
    ])
  func optionals(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  /// The results are those of kube-apiserver.
  @Test(
    "a value that is neither a list nor a map has no keys",
    arguments: [
      ("has(dyn(null).a)", "false"), ("has(dyn(1).a)", "false"), ("has(dyn('x').a)", "false"),
      ("has(dyn(quantity('1')).a)", "false"), ("has(dyn(null).?a.b)", "false"),
      ("dyn(null).?a.b", "optional()"), ("dyn(null)[?'a']", "optional()"),
      ("dyn('x')[?0]", "optional()"), ("optional.of(dyn(null)).a", "optional()"),
      ("{'a': dyn(null)}.?a.b", "optional()"), ("{true: dyn(0)}[?true].a", "optional()"),
      ("dyn(null).a", "error: no such key: a"), ("dyn(null)['a']", "error: no such key: a"),
      ("dyn('x')[0]", "error: no such key: 0"), ("has(dyn(null).a.b)", "error: no such key: a"),
      ("has(dyn([1]).a)", "error: unsupported index type 'string' in list"),
      ("dyn([1]).a", "error: unsupported index type 'string' in list"),
    ])
  func presence(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "errors are found before evaluation, with their position",
    arguments: [
      ("a + 1", "1:1: undeclared reference to 'a' (in container '')"),
      ("1 + 'a'", "1:3: found no matching overload for '_+_' applied to '(int, string)'"),
      ("'a'.shout()", "1:10: undeclared reference to 'shout' (in container '')"),
      (
        "'ä'.matches(1)", "1:12: found no matching overload for 'matches' applied to 'string.(int)'"
      ),
      ("'a'.matches('(')", "1:12: invalid matches argument: missing closing ): `(`"),
      ("duration('1 hour')", "1:9: invalid duration argument"),
      ("1 +", "1:4: expected an expression, not the end"),
      ("(1", "1:3: expected ')', not the end"), ("self.a\n  .c", "2:3: undefined field 'c'"),
      ("self.b.all(x, x)", "1:5: undefined field 'b'"),
      ("for + 1", "1:1: reserved identifier: for"),
      ("[1, 'a']", "1:5: expected type 'int' but found 'string'"), ("1 = 2", "1:3: unexpected '='"),
      ("Foo{a: 1}", "1:4: undeclared reference to 'Foo' (in container '')"),
      ("9223372036854775808", "1:1: invalid int literal"),
    ])
  func issues(source: ByteString, expected: ByteString) throws {
    let inner = ExpressionType.object(ObjectType(fields: [.init(name: "d", type: .int)]))
    let type = ExpressionType.object(ObjectType(fields: [.init(name: "a", type: inner)]))
    let issue = try #require(throws: ExpressionIssues.self) {
      try Expression(source, variables: [ExpressionVariable("self", type)])
    }.issues[0]
    #expect("\(issue.line):\(issue.column): \(issue.message)" == expected)
  }

  @Test("all issues are shown, as an API server shows them")
  func issueText() throws {
    let type = ExpressionType.object(ObjectType(fields: []))
    let issues = try #require(throws: ExpressionIssues.self) {
      try Expression("self.sise > 0 &&\n  a.b()", variables: [ExpressionVariable("self", type)])
    }
    #expect(
      issues.text == """
        ERROR: <input>:1:5: undefined field 'sise'
         | self.sise > 0 &&
         | ....^
        ERROR: <input>:2:3: undeclared reference to 'a' (in container '')
         |   a.b()
         | ..^
        ERROR: <input>:2:6: undeclared reference to 'b' (in container '')
         |   a.b()
         | .....^
        """)
  }

  @Test("data is read in place, by the names and types of its schema")
  func data() throws {
    let fields: [ObjectType.Field] = [
      .init(name: "a-b", type: .double), .init(name: "when", type: .timestamp),
      .init(name: "namespace", type: .string),
      .init(name: "names", type: .unordered(.string, keys: [])),
      .init(name: "any", type: .dyn),
    ]
    let type = ExpressionType.object(ObjectType(fields: fields))
    let data: TestData = [
      "a-b": 3, "when": "2024-02-29T12:00:00+01:00", "namespace": "x", "names": ["b", "a"],
      "any": ["n": [1, 2.5, nil]],
    ]
    let variable = (ExpressionVariable("self", type), try ExpressionValue(data, as: type))
    for (source, expected) in [
      ("self.a__dash__b / 2.0", "1.5d"), ("self.when.getDayOfYear()", "59"),
      ("self.__namespace__", "'x'"), ("self.names == ['a', 'b']", "true"),
      ("self.names + ['a', 'c']", "['b', 'a', 'c']"), ("self.any.n[1] + 1.0", "3.5d"),
      ("self.any.n[2] == null && !has(self.any.m)", "true"), ("size(self.any.n)", "3"),
    ] {
      #expect(outcome(source, [variable]) == expected, "\(source)")
    }
  }
}
