package import KeelsonPrimitives
package import KeelsonSnapshotFile

/// Why a key may not be as it was when etcd stopped.
package enum RescueDoubt: String, CaseIterable, Sendable {
  /// It is in no member's tree, and writes are lost that may have deleted it.
  case mayBeDeleted
  /// The version that was found had been replaced or deleted, and a newer one may be lost.
  case outdated
  /// Its value cannot be what its key says.
  case damaged
  /// The last request for it may have failed, or one that is taken to have failed may not.
  case uncertainWrite
  /// Its copies differ, or its value has a block of zeros.
  case disputed

  /// Whether the result lacks such a key, unless the user asks for it.
  package var isLeftOut: Bool { [.mayBeDeleted, .outdated, .damaged].contains(self) }
}

/// Revisions whose writes may be missing. Any key may have been created, changed or deleted in them.
package struct LostWrites: Hashable, Sendable {
  package enum Cause: Hashable, Sendable {
    /// No database is left, and the log's beginning was purged.
    case beforeLog
    case pages
    /// The entries of the log that are missing or damaged.
    case hole(ClosedRange<LogIndex>)
    /// etcd has dropped entries from its log, and has gone on without them.
    case fork
    /// The log may have gone on.
    case endOfLog
    /// Too few members have a log with its end, and a majority acknowledges a write.
    case otherMembers(given: Int, voters: Int)
  }

  package let after: Int64
  /// Nil if the last one is unknown.
  package internal(set) var through: Int64?
  package let cause: Cause

  init(after: Int64, through: Int64? = nil, cause: Cause) {
    self.after = after
    self.through = through
    self.cause = cause
  }

  var isInDatabase: Bool { cause == .pages }
}

/// What a rescue has found.
package struct RescueReport: Sendable {
  package struct DoubtfulKey: Sendable {
    package let key: Bytes
    package let doubt: RescueDoubt
    package let isIncluded: Bool
  }

  /// The number of keys in the result.
  package internal(set) var keyCount = 0
  /// How many of them come from a single page, in which a flipped bit could go unnoticed.
  package internal(set) var unverifiedCount = 0
  /// The revision of the result.
  package internal(set) var revision = Revision.zero
  /// The damaged places in the files. They need not have cost anything.
  package internal(set) var damage: [String] = []
  package internal(set) var lost: [LostWrites] = []
  /// In key order.
  package internal(set) var doubtful: [DoubtfulKey] = []
  /// Whether some of etcd's own users or roles are lost.
  package internal(set) var lacksAccess = false
  /// Whether the given snapshot may be the one from which the cluster was restored.
  package internal(set) var mayHaveOrigin = false
  /// The voters of the old cluster, if a database lists them.
  package internal(set) var members: [SnapshotMember] = []

  /// Whether the result has every write that etcd may have acknowledged.
  package var isComplete: Bool { lost.isEmpty && doubtful.isEmpty && !lacksAccess }
}

package enum RescueError: Error, Equatable, CustomStringConvertible {
  case differentClusters
  case sameMember
  case foreignSnapshot
  case tooManyKeys
  case nothingFound
  /// The user has asked for a key that is not doubtful.
  case notDoubtful(Bytes)

  package var description: String {
    switch self {
    case .differentClusters:
      "the directories belong to different clusters, or one is from before a restore"
    case .sameMember:
      "two directories are of the same member: give the older one's member/snap/db in --snapshot"
    case .foreignSnapshot:
      "the snapshot does not fit the directories: it is newer, of another cluster, or from before a restore"
    case .tooManyKeys: "the files have more than \(RescueLimits.rescuedKeys) keys"
    case .nothingFound: "no key was found in any page or entry"
    case .notDoubtful(let key):
      "\(String(decoding: key, as: UTF8.self).debugDescription) names no key that is left out"
    }
  }
}
