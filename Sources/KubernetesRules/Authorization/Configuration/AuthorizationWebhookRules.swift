package import KeelsonAPIMachinery
internal import KeelsonCEL
package import KeelsonDocuments
package import KeelsonPrimitives

/// Which requests an authorization webhook is asked about, and what its failure means.
package struct AuthorizationWebhookRules: Sendable {
  /// The name in metrics. kube-apiserver gives this one to a webhook that flags configure.
  package private(set) var name = "default"
  package private(set) var deniesOnFailure = false
  private var conditions: [Expression] = []

  private static let conditionsMax = 64

  package init() {}

  init(_ webhook: ConfigurationField, named name: ByteString) throws(ConfigurationField.Failure) {
    self.name = name
    deniesOnFailure = try webhook["failurePolicy"].choice("NoOpinion", "Deny") == "Deny"
    let listed = try webhook["matchConditions"].elements()
    if listed.count > Self.conditionsMax {
      throw webhook["matchConditions"].failure("has more than \(Self.conditionsMax) conditions")
    }
    for condition in listed {
      _ = try webhook["matchConditionSubjectAccessReviewVersion"].choice("v1")
      try condition.allow("expression")
      conditions.append(try condition["expression"].condition(over: Self.request))
    }
  }

  package var hasConditions: Bool { !conditions.isEmpty }

  /// Returns whether all match conditions hold for the spec of a v1 SubjectAccessReview.
  /// - Throws: if one of them fails, and none is false.
  package func matches(_ spec: Value) throws(APIError) -> Bool {
    let request = ExpressionNode(Self.withEmptyFields(spec))
    var failure: ByteString?
    for condition in conditions {
      var budget = CostBudget()
      do throws(EvaluationError) {
        guard case .bool(true) = try condition.evaluate([ExpressionValue(request)], budget: &budget)
        else { return false }
      } catch { failure = "the match condition '\(condition.source)' failed: \(error.message)" }
    }
    if let failure { throw .internalError(failure) }
    return true
  }

  /// Conditions can read the fields that a review omits because they are empty.
  private static func withEmptyFields(_ spec: Value) -> Value {
    func filled(_ object: Value, _ names: [ByteString], with empty: Value) -> Value {
      names.reduce(object) { $0.with($1, $0[$1] ?? empty) }
    }
    var spec = filled(spec, ["user", "uid"], with: .string(""))
    spec = filled(filled(spec, ["groups"], with: .array([])), ["extra"], with: .emptyObject)
    return spec.with(
      "resourceAttributes",
      spec["resourceAttributes"].map { filled($0, resourceFields, with: .string("")) })
  }

  private static let resourceFields = [
    "namespace", "verb", "group", "version", "resource", "subresource", "name",
  ]

  private static let request = {
    func object(
      _ name: ByteString, strings: [ByteString],
      _ others: KeyValuePairs<ByteString, ExpressionType> = [:]
    )
      -> ExpressionType
    {
      let fields = strings.map { ($0, ExpressionType.string) } + others.map { ($0.key, $0.value) }
      return .object(
        ObjectType(name: "kubernetes." + name, fields: fields.map { .init(name: $0.0, type: $0.1) })
      )
    }
    let requirement = object(
      "SelectorRequirement", strings: ["key", "operator"], ["values": .list(.string)])
    let selector = object(
      "SelectorAttributes", strings: ["rawSelector"], ["requirements": .list(requirement)])
    let resource = object(
      "ResourceAttributes", strings: resourceFields,
      ["fieldSelector": selector, "labelSelector": selector])
    let others: KeyValuePairs<ByteString, ExpressionType> = [
      "groups": .list(.string), "extra": .map(.string, .list(.string)),
      "resourceAttributes": resource,
      "nonResourceAttributes": object("NonResourceAttributes", strings: ["path", "verb"]),
    ]
    return ExpressionVariable(
      "request", object("SubjectAccessReviewSpec", strings: ["user", "uid"], others))
  }()
}
