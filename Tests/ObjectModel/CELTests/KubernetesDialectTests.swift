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
      ("format.byte().validate('').hasValue()", "true"),
    ])
  func results(source: ByteString, expected: ByteString) { #expect(outcome(source) == expected) }

  @Test(
    "errors",
    arguments: [
      "0.0 / 0.0 < 1.0", "uint('+1')", "double('0x1')", "ip('::1') == dyn(1)",
      "dyn([1])[?dyn(null)]",
      "dyn([[1]]).isSorted()", "['a', 'a'].transformMapEntry(i, v, {v: i})",
    ])
  func errors(source: ByteString) { #expect(outcome(source).hasPrefix("error: ")) }

  @Test(
    "expressions that compile, but that a new policy must not have",
    arguments: [
      "math.abs(1) == 1", "cel.bind(x, true, x)", "[dyn(1), 2] == []", "int('a') == 1",
      "dyn([])[dyn(null)] == 1", "{1: 'a'}[1u] == 'a'",
    ])
  func restrictions(source: ByteString) throws {
    _ = try Expression(source)
    #expect(Expression.restriction(of: source, variables: [], allowsPatchTypes: false) != nil)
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
