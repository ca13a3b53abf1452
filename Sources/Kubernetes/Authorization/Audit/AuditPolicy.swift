internal import APIMachinery
public import Documents
public import Primitives
internal import Requests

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
    let fields = try AuditFields(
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

/// Reads a map in an audit policy. Unknown fields are rejected, because a typo would silently drop audit events.
struct AuditFields {
  private let node: Node

  /// `title` names the map in error messages, and `known` lists its allowed fields.
  init(_ node: Node, _ title: String, _ known: [String]) throws(SyntaxError) {
    self.node = node
    guard let members = node.members else {
      throw SyntaxError(node.position, "\(title) is a map, not \(node.kindName)")
    }
    for member in members where !known.contains(member.name) {
      throw SyntaxError(
        member.position,
        "\(title) has no field \(member.name); it may have \(known.joined(separator: ", "))")
    }
  }

  func nodes(_ name: String) throws(SyntaxError) -> [Node] {
    guard let list = node[name], !list.isNull else { return [] }
    if let elements = list.elements { return elements }
    throw SyntaxError(list.position, "\(name) is a list, not \(list.kindName)")
  }

  func strings(_ name: String) throws(SyntaxError) -> [String] {
    var strings: [String] = []
    for element in try nodes(name) {
      guard let text = element.string else {
        throw SyntaxError(element.position, "\(name) must contain strings, not \(element.kindName)")
      }
      strings.append(text)
    }
    return strings
  }

  func boolValue(_ name: String) throws(SyntaxError) -> Bool? {
    guard let found = node[name], !found.isNull else { return nil }
    if let boolValue = found.value.boolValue { return boolValue }
    throw SyntaxError(found.position, "\(name) is true or false, not \(found.kindName)")
  }

  func choices<Choice: RawRepresentable<String> & CaseIterable>(
    _ name: String, of type: Choice.Type
  ) throws(SyntaxError) -> [Choice] {
    var choices: [Choice] = []
    for element in try nodes(name) {
      guard let choice = element.string.flatMap(Choice.init(rawValue:)) else {
        let known = type.allCases.map(\.rawValue).joined(separator: ", ")
        throw SyntaxError(element.position, "\(name) may have \(known)")
      }
      choices.append(choice)
    }
    return choices
  }
}
