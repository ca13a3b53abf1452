internal import KeelsonPrimitives

/// The objects of the last folder that the cluster has applied, as far as this member can tell.
///
/// The apply set does not say, because it also has members that have left the folder.
struct LastGoodFolder {
  /// Nil if other members may have applied a folder that this one has not seen.
  var keys: Set<Bytes>?
  /// The digest that a majority last had, and whether this member has tried to apply that folder.
  private var majority: (digest: ByteString, wasTried: Bool)?
  private var voteCounts: [Bytes: Int64] = [:]

  var hasTriedMajority: Bool { majority?.wasTried == true }

  /// Returns whether this member may have missed a folder since the last call.
  mutating func observe(_ votes: FolderVotes) -> Bool {
    var hasMissed = votes.haveSkipped(since: voteCounts)
    voteCounts = votes.counts
    if let digest = votes.majority, digest != majority?.digest {
      hasMissed = hasMissed || !hasTriedMajority
      majority = (digest, wasTried: false)
    }
    if hasMissed { keys = nil }
    return hasMissed
  }

  /// Whether the observed majority still stands, and has done so all along.
  func isCurrent(_ votes: FolderVotes) -> Bool {
    votes.majority == majority?.digest && !votes.haveSkipped(since: voteCounts)
  }

  mutating func noteAttempt() { majority?.wasTried = true }
}
