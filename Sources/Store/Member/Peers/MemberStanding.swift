internal import KeelsonPrimitives

/// What a member has proved when it was asked for a log index (ADR 56). The raw value is the wire
/// code.
package enum MemberStanding: UInt8, Sendable {
  case silent = 0
  /// A synced write has not completed in time, or the log or the engine is stalled.
  case stalled = 1
  case stopping = 2
  /// The disks work, but the log lacks the index.
  case behind = 3
  /// The log has the index, but the member is starting, applying entries, or without a leader.
  case storing = 4
  case serving = 5
  /// A disk has so little free space that the member may stop with the next writes.
  case full = 6

  /// Whether the member could acknowledge the next entry at once, and intends to go on.
  var countsForQuorum: Bool { self == .storing || self == .serving }

  /// The word for the standing in the cluster's report, which keelsonctl reads.
  package var name: String { "\(self)" }

  /// What is wrong with the member, as the rest of a sentence that starts with its name.
  var fault: String? {
    switch self {
    case .silent: "does not respond"
    case .stalled: "has a disk that does not complete writes in time"
    case .full: "has a disk that is almost full"
    case .stopping: "is stopping"
    case .behind: "is still catching up with the log"
    case .storing: "does not serve yet"
    case .serving: nil
    }
  }

  init(_ response: Result<Bytes, PeerCallError>) {
    switch response {
    case .success(let bytes): self = bytes.first.flatMap(Self.init) ?? .silent
    // Release 0.4.0 lacks the method, so its response is all that is known of it.
    case .failure(.refused(let refusal)):
      self = [.unknownMethod, .notLeader].contains(refusal.code) ? .serving : .silent
    case .failure: self = .silent
    }
  }

  /// Returns why the cluster needs a voter, or nil if a quorum of the other voters serves.
  static func obstacleToStop(others: [(name: String, standing: Self)]) -> String? {
    let quorum = (others.count + 1) / 2 + 1
    let serving = others.count { $0.standing == .serving }
    guard serving < quorum else { return nil }

    let summary = "the quorum is \(quorum), and \(serving) of the other voters can serve and write"
    let faults = others.compactMap { name, standing in standing.fault.map { "\(name) \($0)" } }
    return ([summary] + faults).joined(separator: "; ")
  }
}
