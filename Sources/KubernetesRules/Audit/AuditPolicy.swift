internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests

/// An `audit.k8s.io/v1` Policy, which selects the requests to log and their level.
///
/// Source: https://kubernetes.io/docs/tasks/debug/debug-cluster/audit.
public struct AuditPolicy: Sendable {
  private var rules: [AuditRule] = []

  private static let apiVersion = "audit.k8s.io/v1"

  /// Parses a policy in YAML or JSON. Throws if it is invalid or has a setting that would have no effect.
  public init(_ text: Bytes) throws(SyntaxError) {
    var reader = DocumentReader(text)
    let document = try reader.next()
    guard let document, document["apiVersion"]?.string == Self.apiVersion,
      document["kind"]?.string == "Policy"
    else { throw SyntaxError(.start, "a Policy of \(Self.apiVersion) is expected") }
    if let other = try reader.next(), !other.isNull {
      throw SyntaxError(other.position, "one policy is expected, and there are several")
    }
    let fields = try StrictFields(
      document, "a policy",
      ["apiVersion", "kind", "metadata", "omitManagedFields", "omitStages", "rules"])
    let stages = Set(try fields.choices("omitStages", of: AuditStage.self))
    let omitsManagedFields = try fields.boolValue("omitManagedFields") ?? false
    for rule in try fields.nodes("rules") {
      rules.append(
        try AuditRule(rule, omitting: stages, omitsManagedFields: omitsManagedFields))
    }
    if rules.isEmpty {
      throw SyntaxError(document.position, "a policy without rules would log nothing")
    }
  }

  /// Returns the first matching rule, or nil if the request is not logged. `sender` is the authenticated user, if any.
  func rule(for request: RequestAttributes, by sender: UserInfo?) -> AuditRule? {
    let rule = rules.first { $0.matches(request, by: sender) }
    return rule?.level == AuditLevel.none ? nil : rule
  }
}
