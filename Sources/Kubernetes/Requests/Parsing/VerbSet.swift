internal import Documents

/// The verbs that nearly all requests and rules have, as bits.
public struct VerbSet: OptionSet, Hashable, Sendable {
  public let rawValue: UInt16

  /// Every verb, also those that have no bit.
  public static let all = VerbSet(rawValue: .max)

  private static let names = [
    "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection",
  ]

  public init(rawValue: UInt16) { self.rawValue = rawValue }

  /// The bit of a verb; none if it is not a usual one.
  public init(_ verb: String) {
    let index = Self.names.firstIndex { isSame($0, verb) }
    rawValue = index.map { 1 << UInt16($0) } ?? 0
  }

  /// The bit of what a request does.
  public init(_ verb: Verb) {
    let index: UInt16 =
      switch verb {
      case .get: 0
      case .list: 1
      case .watch: 2
      case .create: 3
      case .update: 4
      case .patch: 5
      case .delete: 6
      case .deleteCollection: 7
      }
    self.init(rawValue: 1 << index)
  }

  /// Those of a rule.
  public init(_ verbs: [String]) {
    self = containsExact(verbs, "*") ? .all : verbs.reduce([]) { $0.union(VerbSet($1)) }
  }
}
