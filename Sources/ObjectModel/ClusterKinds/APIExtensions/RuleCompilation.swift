internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Compiles the validation rules of one CRD schema, and checks their estimated costs.
struct RuleCompilation {
  private var errors = SchemaErrors()
  private var total: Estimate = 0
  /// The expressions that contribute the most to `total`, in descending order.
  private var mostExpensive: [(field: ByteString, cost: Estimate)] = []

  private static let ruleLimit = Estimate(ExpressionLimits.estimatedRuleCost)
  private static let schemaLimit = Estimate(ExpressionLimits.estimatedSchemaCost)
  /// An error about the total names at most four expressions, and none below a hundredth of the limit.
  private static let contribution = (
    countMax: 4, costMin: Estimate(ExpressionLimits.estimatedSchemaCost / 100)
  )

  /// - Parameter occurrences: how many values of an object the node can apply to; nil if the schema sets no bound.
  /// - Parameter uncorrelatable: the outermost enclosing list whose elements cannot be matched with their old values.
  mutating func check(_ node: SchemaNode, occurrences: Estimate?, uncorrelatable: SchemaNode?) {
    let rules = node.list("x-kubernetes-validations")
    if rules.isEmpty { return }
    guard let analyzer = RuleAnalyzer(schema: ExpressionNode(node.value), isRoot: node.isRoot)
    else {
      return errors.add(
        FieldError(
          .internalError, node.field("x-kubernetes-validations"),
          "Internal error: internal error: failed to construct type information for "
            + "x-kubernetes-validations rules: unable to convert structural schema to CEL declarations"
        ))
    }
    for rule in rules {
      switch analysis(of: "rule", in: rule, analyzer) {
      case .success(let analysis):
        charge(analysis.cost * (occurrences ?? analyzer.occurrencesMax), to: "rule", of: rule)
        if rule.has("messageExpression"),
          case .success(let message) = self.analysis(of: "messageExpression", in: rule, analyzer)
        {
          charge(message.cost, to: "messageExpression", of: rule)
        }
        checkOldSelf(rule, isUsed: analysis.usesOldSelf, uncorrelatable)
      case .failure(.instantiation(_, let usesOldSelf)):
        checkOldSelf(rule, isUsed: usesOldSelf, uncorrelatable)
      case .failure:
        checkOldSelf(rule, isUsed: false, uncorrelatable)
      }
    }
  }

  private mutating func analysis(
    of field: ByteString, in rule: SchemaNode, _ analyzer: RuleAnalyzer
  ) -> Result<RuleAnalyzer.Analysis, RuleAnalyzer.Failure> {
    let isRule = field == "rule"
    let result = analyzer.analyze(
      rule.value.string(field), as: isRule ? .bool : .string,
      hasOptionalOldSelf: rule.value["optionalOldSelf"] == true)

    let detail: ByteString
    switch result {
    case .success: return result
    case .failure(.instantiation(let reason, _)):
      detail = "\(isRule ? "program" : "messageExpression") instantiation failed: \(reason)"
    case .failure(.compilation(let issues)):
      detail = "\(isRule ? "" : "messageExpression ")compilation failed: \(issues.text)"
    case .failure(.resultType):
      detail =
        isRule
        ? "cel expression must evaluate to a bool" : "messageExpression must evaluate to a string"
    }
    errors.add(
      FieldError(
        .invalid, rule.field(field),
        "Invalid value: \(GoStruct.text(rule.value, as: .validationRule)): \(detail)"))
    return result
  }

  private mutating func checkOldSelf(
    _ rule: SchemaNode, isUsed: Bool, _ uncorrelatable: SchemaNode?
  ) {
    if isUsed, let uncorrelatable {
      errors.invalid(
        rule, "rule",
        "oldSelf cannot be used on the uncorrelatable portion of the schema within "
          + uncorrelatable.path)
    } else if !isUsed, rule.value["optionalOldSelf"]?.boolValue != nil {
      errors.invalid(rule, "optionalOldSelf", "may not be set if oldSelf is not used in rule")
    }
  }

  // MARK: Cost

  private mutating func charge(_ cost: Estimate, to field: ByteString, of rule: SchemaNode) {
    if cost > Self.ruleLimit {
      errors.add(Self.excess(rule.field(field), "estimated \(field) cost", cost, Self.ruleLimit))
    }
    total += cost
    let rank = mostExpensive.count { $0.cost >= cost }
    guard cost >= Self.contribution.costMin, rank < Self.contribution.countMax else { return }
    mostExpensive.insert((rule.field(field), cost), at: rank)
    mostExpensive = Array(mostExpensive.prefix(Self.contribution.countMax))
  }

  /// Returns the errors of all checked rules, and those of their total cost.
  func errors(of root: SchemaNode) -> [FieldError] {
    guard total > Self.schemaLimit else { return errors.all }
    let detail =
      "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema"
    let subject = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema"
    return errors.all + mostExpensive.map { .forbidden($0.field, detail) }
      + [Self.excess(root.path, subject, total, Self.schemaLimit)]
  }

  private static func excess(
    _ field: ByteString, _ subject: ByteString, _ cost: Estimate, _ limit: Estimate
  ) -> FieldError {
    .forbidden(
      field,
      "\(subject) exceeds budget by factor of \(cost.factor(over: limit)) (try simplifying the rule, "
        + "or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are "
        + "declared)")
  }
}
