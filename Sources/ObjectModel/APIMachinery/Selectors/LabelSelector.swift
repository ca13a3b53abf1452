public import KeelsonDocuments
public import KeelsonPrimitives

/// A label selector, such as `app=web,tier!=db,env in (a,b),!old`.
public struct LabelSelector: Hashable, Sendable {
  public enum Requirement: Hashable, Sendable {
    case exists(ByteString)
    case isAbsent(ByteString)
    case isOneOf(ByteString, [ByteString])
    /// The `notin` or `!=` operator, which also matches an object that lacks the label.
    case isNoneOf(ByteString, [ByteString])
    case isGreater(ByteString, Int64)
    case isLess(ByteString, Int64)

    package var key: ByteString {
      switch self {
      case .exists(let key), .isAbsent(let key), .isOneOf(let key, _), .isNoneOf(let key, _),
        .isGreater(let key, _), .isLess(let key, _):
        key
      }
    }
  }

  public let requirements: [Requirement]

  /// Parses the syntax of kubectl's `-l`. An empty selector matches every object.
  public init(_ text: ByteString) throws(SelectionError) {
    var parser = LabelSelectorParser(text)
    requirements = try parser.requirements()
  }

  package init(requirements: [Requirement]) { self.requirements = requirements }

  public func matches(_ object: Value) -> Bool {
    matches(labels: object[path: "metadata", "labels"])
  }

  public func matches(labels: Value?) -> Bool {
    requirements.allSatisfy { Self.isFulfilled($0, by: labels) }
  }

  private static func isFulfilled(_ requirement: Requirement, by labels: Value?) -> Bool {
    switch requirement {
    case .exists(let key): labels?[key] != nil
    case .isAbsent(let key): labels?[key] == nil
    case .isOneOf(let key, let values):
      labels?[key]?.string.map { value in values.contains { $0 == value } } ?? false
    case .isNoneOf(let key, let values):
      labels?[key]?.string.map { value in !values.contains { $0 == value } } ?? true
    case .isGreater(let key, let bound): number(labels?[key]).map { $0 > bound } ?? false
    case .isLess(let key, let bound): number(labels?[key]).map { $0 < bound } ?? false
    }
  }

  private static func number(_ label: Value?) -> Int64? { label?.string.flatMap { Int64($0) } }
}
