internal import FoundationEssentials
package import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// A request to read a range of keys.
///
/// ```swift
/// var request = RangeRequest(.prefix("/registry/pods/"))
/// request.limit = 500
/// let page = try await client.range(request)
/// ```
public struct RangeRequest: Sendable, Hashable {
  /// The field to sort by.
  public enum SortTarget: Sendable, Hashable, CaseIterable {
    /// By key, bytewise.
    case key
    /// By version.
    case version
    /// By the revision that created the key.
    case created
    /// By the revision that last changed the key.
    case modified
    /// By value, bytewise.
    case value
  }

  /// The sort direction.
  public enum SortOrder: Sendable, Hashable {
    /// The server's default, which is ascending.
    case none
    /// Smallest first.
    case ascending
    /// Greatest first.
    case descending
  }

  /// The keys to read.
  public var keys: KeySelection
  /// The maximum number of records; 0 means no limit.
  public var limit: Int64 = 0
  /// The revision to read at; zero means the newest.
  public var revision: Revision
  /// The sort direction.
  public var sortOrder = SortOrder.none
  /// The field to sort by.
  public var sortTarget = SortTarget.key
  /// Whether the member may respond from its local state, which is faster but can be stale.
  public var isSerializable = false
  /// Whether to omit the values.
  public var keysOnly = false
  /// Whether to return only the count, without records.
  public var countOnly = false
  /// The lower bound on the mod revision of the records; zero means no bound.
  public var minModRevision = Revision.zero
  /// The upper bound on the mod revision of the records; zero means no bound.
  public var maxModRevision = Revision.zero
  /// The lower bound on the create revision of the records; zero means no bound.
  public var minCreateRevision = Revision.zero
  /// The upper bound on the create revision of the records; zero means no bound.
  public var maxCreateRevision = Revision.zero

  /// Creates a request for these keys, at the current or the given revision.
  public init(_ keys: KeySelection, revision: Revision = .zero) {
    self.keys = keys
    self.revision = revision
  }

  package var message: Etcdserverpb_RangeRequest {
    var message = Etcdserverpb_RangeRequest()
    message.key = Data(keys.key)
    message.rangeEnd = Data(keys.rangeEnd)
    message.limit = limit
    message.revision = revision.rawValue
    message.sortOrder =
      switch sortOrder {
      case .none: .none
      case .ascending: .ascend
      case .descending: .descend
      }
    message.sortTarget =
      switch sortTarget {
      case .key: .key
      case .version: .version
      case .created: .create
      case .modified: .mod
      case .value: .value
      }
    message.serializable = isSerializable
    message.keysOnly = keysOnly
    message.countOnly = countOnly
    message.minModRevision = minModRevision.rawValue
    message.maxModRevision = maxModRevision.rawValue
    message.minCreateRevision = minCreateRevision.rawValue
    message.maxCreateRevision = maxCreateRevision.rawValue
    return message
  }
}
