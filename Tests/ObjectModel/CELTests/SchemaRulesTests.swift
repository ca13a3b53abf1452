import KeelsonCEL
import KeelsonPrimitives
import Testing

@Suite("CRD validation rules")
struct SchemaRulesTests {
  private static let schema: TestData = [
    "type": "object",
    "properties": [
      "spec": [
        "type": "object",
        "x-kubernetes-validations": [
          ["rule": "!has(self.colour) || self.size < 100", "message": "no colour for large ones"],
          [
            "rule": "self.size <= self.most",
            "messageExpression": "'at most %d'.format([self.most])",
            "fieldPath": ".size", "reason": "FieldValueForbidden",
          ],
          ["rule": "self.size >= oldSelf.size", "message": "must not shrink"],
          [
            "rule": "!oldSelf.hasValue() || oldSelf.value().most == self.most",
            "optionalOldSelf": true,
          ],
        ],
        "properties": [
          "size": ["type": "integer"], "most": ["type": "integer"], "colour": ["type": "string"],
          "ports": [
            "type": "array", "x-kubernetes-list-type": "map",
            "x-kubernetes-list-map-keys": ["port"],
            "items": [
              "type": "object",
              "x-kubernetes-validations": [["rule": "self.name == oldSelf.name"]],
              "properties": ["port": ["type": "integer"], "name": ["type": "string"]],
            ],
          ],
          "labels": [
            "type": "object",
            "additionalProperties": [
              "type": "string", "x-kubernetes-validations": [["rule": "self != 'bad'"]],
            ],
          ],
        ],
      ]
    ],
  ]

  private func violations(_ spec: TestData, replacing old: TestData? = nil) -> [ByteString] {
    let rules = SchemaRules(schema: Self.schema)
    var budget = CostBudget()
    let found = rules.violations(
      of: ["spec": spec] as TestData, replacing: old.map { ["spec": $0] as TestData },
      budget: &budget)
    #expect(budget.units < ExpressionLimits.objectCost)
    return found.map { violation in
      "\(violation.path.text): \(violation.message) \(violation.reason)"
        + (violation.isUnchanged ? " unchanged" : "")
    }
  }

  @Test("an object that satisfies them has no violation")
  func valid() { #expect(violations(["size": 3, "most": 5, "labels": ["a": "b"]]).isEmpty) }

  @Test("a violation has the rule's message, field and reason")
  func messages() {
    #expect(
      violations(["size": 100, "most": 5, "colour": "red", "labels": ["a": "bad"]]) == [
        "spec: no colour for large ones FieldValueInvalid",
        "spec.size: at most 5 FieldValueForbidden",
        "spec.labels[a]: failed rule: self != 'bad' FieldValueInvalid",
      ])
  }

  @Test("an evaluation error is a violation with the reason")
  func errors() {
    #expect(
      violations(["size": 1]) == [
        "spec: no such key: most evaluating rule: self.size <= self.most FieldValueInvalid"
      ])
  }

  @Test("transition rules run when there is an old value, matching list elements by their keys")
  func oldSelf() {
    let old: TestData = [
      "size": 4, "most": 5, "ports": [["port": 1, "name": "a"], ["port": 2, "name": "b"]],
    ]
    #expect(
      violations(
        [
          "size": 3, "most": 6,
          "ports": [
            ["port": 2, "name": "x"], ["port": 1, "name": "a"], ["port": 3, "name": "c"],
          ],
        ],
        replacing: old) == [
          "spec: must not shrink FieldValueInvalid",
          "spec: failed rule: !oldSelf.hasValue() || oldSelf.value().most == self.most FieldValueInvalid",
          "spec.ports[0]: failed rule: self.name == oldSelf.name FieldValueInvalid",
        ])
  }

  @Test("a violation reports whether its value is unchanged")
  func unchanged() {
    let old: TestData = ["size": 1, "most": 5, "labels": ["a": "bad"]]
    #expect(
      violations(["size": 2, "most": 5, "labels": ["a": "bad", "b": "bad"]], replacing: old) == [
        "spec.labels[a]: failed rule: self != 'bad' FieldValueInvalid unchanged",
        "spec.labels[b]: failed rule: self != 'bad' FieldValueInvalid",
      ])
  }

  @Test("sets of timestamps, bytes and doubles are equal in any order")
  func sets() {
    for (type, format, values): (TestData, TestData, [TestData]) in [
      ("string", "duration", ["1s", "2s"]), ("string", "byte", ["AA==", "AQ=="]),
      ("number", nil, [0.5, 1.5]),
    ] {
      let rules = SchemaRules(
        schema: [
          "type": "object",
          "properties": [
            "set": [
              "type": "array", "x-kubernetes-list-type": "set",
              "items": ["type": type, "format": format],
              "x-kubernetes-validations": [["rule": "self == oldSelf"]],
            ]
          ],
        ] as TestData)
      var budget = CostBudget()
      let found = rules.violations(
        of: ["set": .list(values)] as TestData,
        replacing: ["set": .list(values.reversed())] as TestData, budget: &budget)
      #expect(found.isEmpty, "\(found)")
    }
  }

  @Test("an unchanged list is detected once for all its elements")
  func manyUnchanged() {
    let rules = SchemaRules(
      schema: [
        "type": "object",
        "properties": [
          "list": [
            "type": "array",
            "items": ["type": "integer", "x-kubernetes-validations": [["rule": "self < 0"]]],
          ]
        ],
      ] as TestData)
    let object: TestData = ["list": .list(Array(repeating: 1, count: 20_000))]
    var budget = CostBudget()
    let found = rules.violations(of: object, replacing: object, budget: &budget)
    #expect(found.count == 20_000 && found.allSatisfy(\.isUnchanged))
  }

  /// Returns the messages for rules on each of 30 list elements.
  private func messages(_ rules: TestData, budget: Int = ExpressionLimits.objectCost)
    -> [ByteString]
  {
    let items: TestData = ["type": "integer", "x-kubernetes-validations": rules]
    let schema: TestData = ["type": "array", "items": items]
    var budget = CostBudget(units: budget)
    return SchemaRules(schema: schema, isRoot: false)
      .violations(of: TestData.list(Array(repeating: 1, count: 30)), budget: &budget)
      .map(\.message)
  }

  @Test("a rule that does not compile is skipped")
  func invalidRule() {
    #expect(Set(messages([["rule": "self.shout()"], ["rule": "false"]])) == ["failed rule: false"])
  }

  @Test("a field whose name is a reserved word needs no escaping")
  func reservedWord() {
    let schema: TestData = [
      "type": "object", "properties": ["namespace": ["type": "string"]],
      "x-kubernetes-validations": [
        ["rule": "self.namespace != self.__namespace__", "messageExpression": "self.namespace"]
      ],
    ]
    var budget = CostBudget()
    let found = SchemaRules(schema: schema).violations(
      of: ["namespace": "shop"] as TestData, budget: &budget)
    #expect(found.map(\.message) == ["shop"])
  }

  @Test("a cost limit ends the validation, with a message that names the limit")
  func costLimits() {
    let stopped = "no further validation rules will be run"
    let costly = "string(lists.range(2000000).size())"
    let rule: TestData = [["rule": .string("\(costly) == ''"), "message": "m"]]
    let message: TestData = [["rule": "false", "messageExpression": .string(costly)]]
    #expect(
      messages(rule) == [
        "'operation cancelled: actual cost limit exceeded': \(stopped) due to call cost exceeds "
          + "limit for rule: m"
      ])
    #expect(
      messages(message) == [
        "\(stopped) due to call cost exceeds limit for messageExpression: \"\(costly)\""
      ])
    #expect(
      messages([["rule": "lists.range(900).size() > 0"]], budget: 10_000) == [
        "validation failed due to running out of cost budget, \(stopped)"
      ])
    #expect(
      messages(message, budget: 10_000) == [
        "messageExpression evaluation failed due to running out of cost budget, \(stopped)"
      ])
  }
}
