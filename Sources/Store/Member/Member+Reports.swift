package import KeelsonPrimitives
internal import Synchronization

/// What a member has said about its own health. Only the program knows the format.
package enum ReportOutcome: Sendable {
  case report(Bytes)
  /// The member runs a release that has no such reports.
  case earlierRelease
  /// The member cannot be reached, or is too busy, starting or stopping.
  case noResponse
}

extension Member {
  private static let reportTimeout = Duration.seconds(3)

  /// Sets the function that writes this member's report. It runs on a reader thread, and is released by `stop`.
  package func writeReports(with body: @escaping @Sendable () -> Bytes) {
    shared.reporter.withLock { $0 = body }
  }

  /// Asks a member, which may be this one, for its report. It needs no leader.
  package func report(of member: MemberID) async -> ReportOutcome {
    await withCheckedContinuation { continuation in
      if member == id {
        return shared.report {
          continuation.resume(returning: $0.map { .report($0) } ?? .noResponse)
        }
      }
      guard let messenger = shared.peers else { return continuation.resume(returning: .noResponse) }

      messenger.call(member, .report, [], timeout: Self.reportTimeout) { result in
        switch result {
        case .success(let bytes): continuation.resume(returning: .report(bytes))
        case .failure(let error):
          continuation.resume(returning: error.isFromEarlierRelease ? .earlierRelease : .noResponse)
        }
      }
    }
  }
}

extension SharedMemberState {
  /// Calls `completion` with this member's report, or with nil if it cannot write one now.
  func report(completion: @escaping @Sendable (Bytes?) -> Void) {
    guard let write = reporter.withLock({ $0 }), let pool = readers.withLock({ $0 }),
      pool.run(in: .short, { completion(write()) })
    else { return completion(nil) }
  }
}

extension PeerCallError {
  /// Whether the peer lacks a method that every member of this release serves.
  var isFromEarlierRelease: Bool {
    guard case .refused(let refusal) = self else { return false }
    // An earlier release takes every method that it does not know for one of the leader's.
    return refusal.code == .unknownMethod || refusal.code == .notLeader
  }
}
