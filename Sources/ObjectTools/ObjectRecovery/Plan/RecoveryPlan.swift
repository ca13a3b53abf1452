internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonPrimitives
internal import KeelsonSerialization
package import KeelsonStoredObjects

/// The steps from the live state to a goal, for `recover` and `undo` alike (ADR 39).
package struct RecoveryPlan: Sendable {
  /// In key order.
  package internal(set) var steps: [RecoveryStep]
  package internal(set) var notices: [RecoveryNotice] = []
  /// The live objects that may be deleted because the plan changes the UID at a key, which
  /// controllers take for a deletion. The plan must not run without the user's consent.
  package private(set) var losses: [ByteString] = []
  /// What the user must allow for `losses`.
  package private(set) var harms: Set<Harm> = []
  /// The objects that return with another one. A deletion that is under way adds to them.
  let followers: Set<Bytes>
  /// The revisions from the first write to the last, once the plan has run. For an undo, they have
  /// no other writes.
  package internal(set) var writtenRevisions: ClosedRange<Revision>?
  var commitCount: Int64 = 0
  let order: WriteOrder
  let overwrites: Bool
  package let isUndo: Bool

  /// Makes a plan without I/O. Each step is first decided alone. Then those that would not last, or
  /// would do harm, are rejected until the rest can go ahead together.
  package init(from state: LiveState, to goal: RecoveryGoal) {
    var outcome = Outcome(of: state.steps(towards: goal), goal, state)
    while case let rejections = outcome.rejections(), !rejections.isEmpty {
      var remaining = outcome.steps
      for (index, conflict) in rejections {
        remaining[index].action = .conflict(conflict)
      }
      outcome = Outcome(of: remaining, goal, state)
    }

    steps = outcome.steps
    order = WriteOrder(of: &steps, outcome.before, operationsMax: state.operationsMax)
    followers = Set(
      outcome.steps.filter { $0.returns && outcome.dependsOnReturning($0) }.map(\.key))
    overwrites = goal.overwrites
    isUndo = goal.isUndo
    add(outcome.notices() + goal.notices)
    describeLosses(of: outcome)
  }

  private mutating func describeLosses(of outcome: Outcome) {
    let found = outcome.losses(besides: order.endangered.map { steps[$0] })
    var all = Set(found.map(\.description))
    if isUndo {
      // What the flags of an undo do not allow has become a conflict.
      let allowed = Set(outcome.losses().map(\.description))
      add(allowed.isEmpty ? [] : [.alsoDeletes(allowed.sorted())])
      all.subtract(allowed)
    }

    losses = all.sorted()
    if outcome.hasUnknownLosses, !isUndo || steps.contains(where: \.isReplacement) {
      losses.append("encrypted objects, which only --encryption-provider-config can rule out")
    }

    if !losses.isEmpty {
      harms.insert(.deletedDependents)
    }
    if found.contains(where: { $0.isData && all.contains($0.description) }) {
      harms.insert(.erasedVolume)
    }
  }

  mutating func add(_ new: [RecoveryNotice]) {
    var known = Set(notices)
    notices += new.filter { known.insert($0).inserted }
  }

  /// A checksum of which versions are written and deleted, and of what goes with them. It stays the
  /// same while controllers carry out a deletion that the plan takes back.
  package var digest: ByteString {
    let decided = steps.lazy.filter {
      $0.changesStore && ($0.isReplacement || !followers.contains($0.key))
    }
    var checksum = decided.reduce(0 as UInt32) { checksum, step in
      // Controllers may go on changing an object that is deleted.
      let version: ByteString = step.isWritten ? "\(step.revision)" : "-"
      let write: ByteString = " \(version) \(step.isCancellation ? "" : step.live?.uid ?? "")\n"
      return CRC32C.checksum(step.key + write.utf8, continuing: checksum)
    }
    for case .alsoDeletes(let objects) in notices {
      checksum = CRC32C.checksum(Bytes(objects.joined(separator: ", ").utf8), continuing: checksum)
    }

    let text = ByteString(checksum, radix: 16)
    if losses.isEmpty { return text }
    let lost = CRC32C.checksum(Bytes(losses.joined(separator: ", ").utf8), continuing: 0)
    return text + ByteString(lost, radix: 16)
  }
}
