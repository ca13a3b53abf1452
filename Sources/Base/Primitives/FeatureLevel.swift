/// The version of the formats that members share: log entries and replicated state.
///
/// A release that extends either raises the newest level by one, and uses the extension only once the cluster has
/// reached that level. This allows rolling upgrades.
public struct FeatureLevel: RawRepresentable, Hashable, Comparable, Sendable {
  public let rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  /// The level of a member that has not started yet, and so has not published one.
  public static let unknown = FeatureLevel(rawValue: 0)
  /// The level that every release supports.
  public static let first = FeatureLevel(rawValue: 1)
  /// Adds the IDs of members' data directories, so that a member that has lost its data is detected.
  public static let instances = FeatureLevel(rawValue: 2)
  /// Adds the ID of the store's history, the write times of revisions, and transactions that may exceed the quota to
  /// finish a deletion.
  public static let timelines = FeatureLevel(rawValue: 3)
  /// Adds transactions whose writes get consecutive revisions.
  public static let batches = FeatureLevel(rawValue: 4)
  /// Adds the kinds and fields of Kubernetes 1.37 to stored objects.
  public static let kubernetes1dot37 = FeatureLevel(rawValue: 5)
  /// Adds the authors of changes to log entries, the store and backups.
  public static let authors = kubernetes1dot37
  public static let newest = kubernetes1dot37

  public static func < (left: FeatureLevel, right: FeatureLevel) -> Bool {
    left.rawValue < right.rawValue
  }
}

extension FeatureLevel: CustomStringConvertible {
  public var description: String { "\(rawValue)" }
}
