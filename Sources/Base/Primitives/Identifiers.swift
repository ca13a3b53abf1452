/// A position in the replicated log, from 1; 0 stands for "before the first entry".
public struct LogIndex: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The index before the first log entry.
  public static let zero = LogIndex(0)

  @inlinable
  public var next: LogIndex { LogIndex(rawValue + 1) }

  @inlinable
  public static func < (left: LogIndex, right: LogIndex) -> Bool { left.rawValue < right.rawValue }

  public var description: String { String(rawValue) }
}

/// A Raft term, starting at 1. Each election increments it.
public struct Term: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// The term before the first election.
  public static let zero = Term(0)

  @inlinable
  public var next: Term { Term(rawValue + 1) }

  @inlinable
  public static func < (left: Term, right: Term) -> Bool { left.rawValue < right.rawValue }

  public var description: String { String(rawValue) }
}

/// A revision of the store: it grows by one with every transaction that writes. An empty store is at 1.
public struct Revision: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  public var rawValue: Int64

  @inlinable
  public init(rawValue: Int64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: Int64) { self.rawValue = rawValue }

  /// Means "unspecified" in requests. No write has this revision.
  public static let zero = Revision(0)

  @inlinable
  public var next: Revision { Revision(rawValue + 1) }

  @inlinable
  public static func < (left: Revision, right: Revision) -> Bool { left.rawValue < right.rawValue }

  public var description: String { String(rawValue) }
}

/// Identifies one write: its transaction's revision, and its index within the transaction, from 0.
public struct SubRevision: Hashable, Comparable, Sendable, CustomStringConvertible {
  public var main: Revision
  public var sub: Int64

  @inlinable
  public init(main: Revision, sub: Int64) {
    self.main = main
    self.sub = sub
  }

  @inlinable
  public static func < (left: SubRevision, right: SubRevision) -> Bool {
    left.main != right.main ? left.main < right.main : left.sub < right.sub
  }

  public var description: String { "\(main).\(sub)" }
}

/// A lease ID. 0 means no lease.
public struct LeaseID: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  public var rawValue: Int64

  @inlinable
  public init(rawValue: Int64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: Int64) { self.rawValue = rawValue }

  public static let none = LeaseID(0)

  @inlinable
  public static func < (left: LeaseID, right: LeaseID) -> Bool { left.rawValue < right.rawValue }

  /// Sixteen hexadecimal digits, as etcd's tools print it.
  public var description: String { hexadecimal(UInt64(bitPattern: rawValue)) }
}

public struct MemberID: RawRepresentable, Hashable, Comparable, Sendable, CustomStringConvertible {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// No member, for example no known leader.
  public static let none = MemberID(0)

  @inlinable
  public static func < (left: MemberID, right: MemberID) -> Bool { left.rawValue < right.rawValue }

  /// Hexadecimal digits without leading zeroes, as etcd's tools print it.
  public var description: String { String(rawValue, radix: 16) }
}

public struct ClusterID: RawRepresentable, Hashable, Sendable, CustomStringConvertible {
  public var rawValue: UInt64

  @inlinable
  public init(rawValue: UInt64) { self.rawValue = rawValue }

  @inlinable
  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  /// Hexadecimal digits without leading zeroes, as etcd's tools print it.
  public var description: String { String(rawValue, radix: 16) }
}

/// Formats an integer as sixteen lower-case hexadecimal digits.
public func hexadecimal(_ number: UInt64) -> String {
  let digits = String(number, radix: 16)
  return String(repeating: "0", count: 16 - digits.count) + digits
}
