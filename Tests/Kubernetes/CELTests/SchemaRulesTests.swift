import CEL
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

  private func violations(_ spec: TestData, replacing old: TestData? = nil) -> [String] {
    let rules = SchemaRules(schema: Self.schema)
    #expect(rules.problems.isEmpty)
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

  @Test("problems of the rules themselves name their field")
  func problems() {
    let schema: TestData = [
      "type": "object",
      "properties": [
        "spec": [
          "type": "object", "properties": ["size": ["type": "integer"]],
          "x-kubernetes-validations": [
            ["rule": "self.sise > 0"], ["rule": "self.size"], ["rule": "true", "fieldPath": ".a"],
            ["rule": "true", "messageExpression": "1"],
          ],
        ],
        "list": [
          "type": "array",
          "items": ["type": "string", "x-kubernetes-validations": [["rule": "self == oldSelf"]]],
        ],
      ],
    ]
    let rule = "properties[spec].x-kubernetes-validations"
    #expect(
      SchemaRules(schema: schema).problems.map { "\($0.path): \($0.message)" } == [
        "\(rule)[0].rule: compilation failed: ERROR: <input>:1:5: undefined field 'sise'\n | self.sise > 0\n | ....^",
        "\(rule)[1].rule: must evaluate to a bool",
        "\(rule)[2].fieldPath: fieldPath must be a valid path: does not refer to a valid field",
        "\(rule)[3].messageExpression: must evaluate to a string",
        "properties[list].items.x-kubernetes-validations[0].rule: oldSelf cannot be used on the uncorrelatable portion of the schema",
      ])
  }

  @Test("an unknown function is reported by name")
  func missingFunction() {
    let schema: TestData = [
      "type": "object", "x-kubernetes-validations": [["rule": "self.kind.shout() == 'A'"]],
    ]
    #expect(SchemaRules(schema: schema).problems.map(\.missingFunction) == ["shout"])
  }

  @Test("when the budget is exhausted, evaluation stops and the object has a violation")
  func budget() {
    let schema: TestData = [
      "type": "object",
      "properties": [
        "a": [
          "type": "array",
          "items": [
            "type": "integer",
            "x-kubernetes-validations": [
              ["rule": "lists.range(900).all(x, lists.range(900).all(y, true))"]
            ],
          ],
        ]
      ],
    ]
    var budget = CostBudget()
    let violations = SchemaRules(schema: schema).violations(
      of: ["a": .list(Array(repeating: 1, count: 30))] as TestData, budget: &budget)
    #expect(violations.count == 1)
    #expect(violations.last?.message.contains("cost budget") == true)
  }
}
