import KeelsonCEL
import KeelsonPrimitives
import Testing

/// Where cel-go, as Kubernetes configures it, departs from the language's specification or goes beyond it.
@Suite("CEL as Kubernetes evaluates it")
struct KubernetesDialectTests {
  @Test(
    "results",
    arguments: [
      ("duration('2500ms').getMilliseconds()", "2500"),
      (
        "string(timestamp('2020-06-01T01:02:03+02:00') + duration('1h'))",
        "'2020-06-01T02:02:03+02:00'"
      ),
      ("{'a': 1, 'a': 2}", "{'a': 2}"),
      ("'ab'.indexOf('b', 5)", "-1"),
      ("dyn(1).orValue(2)", "1"),
      ("1 / 0 in []", "false"),
      ("type([1.5].filter(x, false).sum()) == double", "true"),
      ("'%s'.format([{'a': ['b']}])", #"'{"a":["b"]}'"#),
      ("'%.1f'.format([-1234567.0])", "'-1,234,567.0'"),
      (
        "[quantity('1.5k'), quantity('1000m'), quantity('1.5Gi')].map(q, q.isInteger())",
        "[true, false, false]"
      ),
      ("optional.of(1).optMap(x, ip('::1')).hasValue()", "true"),
      ("optional.of(1).optMap(x, optional.of(2)) == optional.of(dyn(2))", "true"),
      ("(true ? optional.of(url('/a')) : optional.none()) != optional.of(url('/a'))", "true"),
      ("(true ? [optional.of(ip('::1'))][0] : optional.none()).value().family()", "6"),
      ("['.', '-', '+k', '', '..'].map(q, isQuantity(q))", "[true, true, true, false, false]"),
      ("quantity('1').add(1) == quantity('2')", "true"),
      ("quantity('2') != quantity('1').add(1)", "true"),
      ("[quantity('2')] == [quantity('1').add(1)]", "true"),
      ("size([dyn(null), dyn([1, 2])].flatten())", "3"),
      ("size({dyn([1]): 1, dyn([1]): 2, dyn(null): 3, dyn(null): 4})", "3"),
      ("!!dyn(1)", "1"),
      ("dyn(['b', 'a']).reverse().sort()", "['a', 'b']"),
      ("dyn(null).sort() == [] || true", "true"),
      ("sign(quantity('1Gi').sub(-9223372036854775808))", "-1"),
      ("1.5 in {1.5: 1}", "true"),
      ("format.byte().validate('').hasValue()", "true"),
    ])
  func results(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "errors",
    arguments: [
      "0.0 / 0.0 < 1.0", "uint('+1')", "double('0x1')", "ip('::1') == dyn(1)",
      "dyn([1])[?dyn(null)]",
      "dyn([[1]]).isSorted()", "['a', 'a'].transformMapEntry(i, v, {v: i})",
      "dyn(null).distinct() == [] || true", "[1 / 0].sort() == [] || true",
      "[0].sortBy(x, 1 / x) == [] || true", "[dyn(1), dyn(2.0)].sort()", "dyn([[1]]).sort()",
      "timestamp(0).getMilliseconds('Nowhere')",
      "quantity('2') == quantity('1').add(1)", "dyn({'a': 1}).sortBy(x, x)",
      "dyn(['a']).sortBy(x, x + 'a').isSorted()", "-dyn(true)", "duration(dyn(1))",
      "dyn('ab').reverse()",
      "optional.of(1).optMap(x, ip('::1')).value() != ip('::2')",
      "optional.of(1).optFlatMap(x, optional.of(quantity('1'))).orValue(quantity('2'))",
      "(true ? optional.of(semver('1.0.0')) : optional.none()) == optional.of(semver('1.0.0'))",
      "[optional.of(cidr('::/0'))].map(x, x.value())",
    ])
  func errors(source: ByteString) { #expect(outcome(source).hasPrefix("error: ")) }

  @Test(
    "expressions that compile, but that a new policy must not have",
    arguments: [
      "math.abs(1) == 1", "cel.bind(x, true, x)", "[dyn(1), 2] == []", "int('a') == 1",
      "dyn([])[dyn(null)] == 1", "{1: 'a'}[1u] == 'a'", "matches('+1', 'a')", "dyn(1)[[1]] == 1",
      "[dyn({}).?a[0], dyn({}).?b] == []", "[dyn([])[?0], dyn([]).last()] == []",
      "dyn({}).?a['b'].orValue(0) == 1.0",
    ])
  func restrictions(source: ByteString) throws {
    _ = try Expression(source)
    #expect(Expression.restriction(of: source, variables: [], allowsPatchTypes: false) != nil)
  }

  @Test(
    "an element of a literal takes its type from the others if cel-go leaves it open",
    arguments: [
      "[['a'], dyn([]).reverse()] == []", "[?dyn({}).?a[0].or(optional.none()), 1] == []",
      "[dyn({}).?a['b'].orValue(''), 'c'] == []",
    ])
  func openTypes(source: ByteString) throws {
    _ = try Expression(source)
    #expect(Expression.restriction(of: source, variables: [], allowsPatchTypes: false) == nil)
  }

  @Test("a list of objects in a custom resource cannot be searched for another type")
  func membership() {
    let schema: TestData = [
      "type": "object",
      "properties": ["parts": ["type": "array", "items": ["type": "object"]]],
      "x-kubernetes-validations": [["rule": "!(dyn(1u) in self.parts)"]],
    ]
    func count(_ object: TestData) -> Int {
      var budget = CostBudget()
      let rules = SchemaRules(schema: schema, isRoot: false)
      return rules.violations(of: object, replacing: object, budget: &budget).count
    }

    #expect(count(["parts": []]) == 0)
    #expect(count(["parts": [["a": 1]]]) == 1)
  }

  private static let schema: TestData = [
    "type": "object", "x-kubernetes-preserve-unknown-fields": true,
    "properties": ["size": ["type": "integer", "nullable": true]],
    "x-kubernetes-validations": [
      ["rule": "!has(self.size) || self.size > 0", "message": "positive"],
      ["rule": "self == oldSelf", "message": "immutable"],
    ],
  ]

  private func violations(_ object: TestData, replacing old: TestData) -> [ByteString] {
    var budget = CostBudget()
    return SchemaRules(schema: Self.schema, isRoot: false).violations(
      of: object, replacing: old, budget: &budget
    ).map(\.message)
  }

  @Test("a field of a custom resource that is null counts as absent")
  func nullFields() {
    #expect(violations(["size": nil], replacing: ["size": nil]).isEmpty)
    #expect(violations(["size": nil], replacing: ["size": 1]) == ["immutable"])
  }

  @Test("objects are also compared by the fields that their schema does not declare")
  func undeclaredFields() {
    #expect(violations(["other": 1], replacing: ["other": 1]).isEmpty)
    #expect(violations(["other": 1], replacing: ["other": 2]) == ["immutable"])
  }
}
