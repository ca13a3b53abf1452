package import KeelsonPrimitives
internal import Synchronization

extension Member {
  private static let reportTimeout = Duration.seconds(3)

  /// Sets the function that writes this member's report. It runs on a reader thread, and is released by `stop`.
  package func writeReports(with body: @escaping @Sendable () -> Bytes) {
    shared.reporter.withLock { $0 = body }
  }

  /// Asks a member, which may be this one, for its report. It needs no leader. Only the program knows the format.
  /// - Returns: nil if the member cannot be reached, or is too busy, starting or stopping.
  package func report(of member: MemberID) async -> Bytes? {
    await withCheckedContinuation { (continuation: CheckedContinuation<Bytes?, Never>) in
      if member == id { return shared.report { continuation.resume(returning: $0) } }
      guard let messenger = shared.peers else { return continuation.resume(returning: nil) }

      messenger.call(member, .report, [], timeout: Self.reportTimeout) { result in
        continuation.resume(returning: try? result.get())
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
