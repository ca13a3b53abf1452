import KeelsonCEL
import KeelsonPrimitives
import Testing

/// The expected costs and verdicts are those of kube-apiserver 1.34.
@Suite("The static analysis of validation rules")
struct RuleAnalyzerTests {
  private static let name: TestData = ["type": "string", "maxLength": 50]
  private static let part: TestData = [
    "type": "object",
    "properties": ["name": name, "tags": ["type": "array", "maxItems": 7, "items": name]],
  ]
  private static let schema: TestData = [
    "type": "object",
    "properties": [
      "name": name, "namespace": name, "free": ["type": "string"], "size": ["type": "integer"],
      "port": ["x-kubernetes-int-or-string": true],
      "tags": ["type": "array", "maxItems": 10, "items": name],
      "notes": ["type": "object", "maxProperties": 5, "additionalProperties": name],
      "parts": ["type": "array", "maxItems": 3, "items": part],
    ],
  ]

  private func analyze(_ rule: ByteString) throws -> Result<
    RuleAnalyzer.Analysis, RuleAnalyzer.Failure
  > {
    try #require(RuleAnalyzer(schema: Self.schema, isRoot: false))
      .analyze(rule, as: .bool, hasOptionalOldSelf: false)
  }

  private static let costs: [(ByteString, UInt64)] = [
    ("self.size > 1", 3),
    ("self.name == oldSelf.name", 24),
    ("self.namespace == 'a'", 3),
    ("self.free.startsWith('abc')", 3),
    ("self.free.matches('a+')", 314_575),
    ("self.name.matches('^[a-z]+$')", 44),
    ("self.name.contains(self.name)", 404),
    ("self.name in self.tags", 14),
    ("self.name + self.name == self.free", 86),
    ("self.name.replace('a', 'bc') == self.free", 84),
    ("self.port == 'http' || self.port > 0", 6),
    ("'%s %d'.format([self.name, self.size]) == ''", 15),
    ("self.tags.all(t, t == self.name)", 263),
    ("self.tags.exists(t, t.lowerAscii() == 'a')", 263),
    ("self.tags.exists_one(t, has(self.name))", 34),
    ("self.tags.filter(t, t != '').map(t, t + 'x').size() > 0", 306),
    ("self.tags.join(', ').split(',').size() > 0", 610),
    ("self.tags.isSorted()", 212),
    ("sets.contains(self.tags, self.tags)", 105),
    ("self.notes.all(k, k == self.name)", 33),
    ("self.notes.all(k, v, v == self.name)", 133),
    ("self.?name.optMap(n, n.size()).orValue(0) > 0", 21),
    ("cidr(self.name).containsIP(self.name)", 48),
    ("format.dns1123Label().validate(self.name).hasValue()", 644),
    ("self.parts.all(p, p.tags.all(t, t == 'a'))", 126),
    // The inner loop gets the size of `p.name`; see `AccessPath`.
    ("self.parts.all(p, p.tags.all(t, t == p.name))", 15_621),
  ]

  @Test("the cost follows from the bounds in the schema", arguments: costs)
  func cost(_ rule: ByteString, _ expected: UInt64) throws {
    #expect(try analyze(rule).get().cost.value == expected)
  }

  @Test("a cost beyond 64 bits saturates")
  func saturation() throws {
    let rule = "self.tags.all(t, string(self.size).contains(string(self.size)))"
    #expect(try analyze(rule).get().cost.value == .max)
  }

  @Test(
    "what kube-apiserver does not compile is rejected, although it can be evaluated",
    arguments: [
      ("math.abs(1) == 1", "undeclared reference to 'math'"),
      ("cel.bind(a, true, a)", "undeclared reference to 'cel'"),
      ("quantity('1').sign() == 1", "found no matching overload for 'sign'"),
      ("duration(1) > duration('1s')", "invalid duration argument"),
      ("1 in [1, self.port]", "expected type 'int' but found 'dyn'"),
      ("'%d'.format([self.name]) == ''", "decimal clause can only be used on integers"),
      ("'%s'.format([1, 2]) == ''", "too many arguments"),
    ])
  func restrictions(_ rule: ByteString, _ expected: ByteString) throws {
    guard case .failure(.compilation(let issues)) = try analyze(rule) else {
      Issue.record("\(rule) compiles")
      return
    }
    #expect(issues.text.contains(expected))
  }

  @Test(
    "a constant that cannot be evaluated fails only after the rule has compiled",
    arguments: [
      "int('a') == oldSelf.size", "oldSelf.tags.all(t, uint(int('-1')) > 0u)",
      "oldSelf.name.find('(') == ''", "oldSelf.name.findAll('[', 2).size() > 0",
      "type(oldSelf) == duration", "oldSelf.tags.all(t, type(t) != timestamp)",
    ])
  func instantiation(_ rule: ByteString) throws {
    guard case .failure(.instantiation(_, let usesOldSelf)) = try analyze(rule) else {
      Issue.record("\(rule) has another result")
      return
    }
    #expect(usesOldSelf)
  }

  @Test("the deepest expression that parses is analyzed")
  func depth() throws {
    let rule = "self.name" + ByteString(repeating: ".trim()", count: ExpressionLimits.height - 3)
    #expect(try analyze(rule + " == ''").get().cost.value == 2 + 20 * 247)
  }
}
