internal import KeelsonDocuments
public import KeelsonPrimitives

/// The standard API verbs as a bit set.
public struct VerbSet: OptionSet, Hashable, Sendable {
  public let rawValue: UInt16

  /// The wildcard, which also stands for the verbs that have no bit.
  public static let all = VerbSet(rawValue: .max)

  private static let names = [
    "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection",
  ]

  public init(rawValue: UInt16) { self.rawValue = rawValue }

  /// Creates the set of one verb, which is empty if the verb is not a standard one.
  public init(_ verb: ByteString) {
    let index = Self.names.firstIndex { $0 == verb }
    rawValue = index.map { 1 << UInt16($0) } ?? 0
  }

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

  /// Creates the set for the verbs of a rule, where `*` means all verbs.
  public init(_ verbs: [ByteString]) {
    self = verbs.contains("*") ? .all : verbs.reduce([]) { $0.union(VerbSet($1)) }
  }
}
