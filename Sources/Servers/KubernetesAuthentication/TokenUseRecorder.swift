package import KeelsonAuthentication
package import KeelsonDocuments
internal import KeelsonPrimitives
internal import Synchronization

/// Labels the Secret of a token on its first use of a day. No request waits for that, or fails with it.
package final class TokenUseRecorder: Sendable {
  /// Patches a token's Secret, and then calls the completion.
  package typealias Writer =
    @Sendable (StoredToken, Value, _ completion: @escaping @Sendable () -> Void) -> Void

  private struct State {
    /// Nil in a server that must not write.
    var writer: Writer?
    /// The Secrets that are being patched.
    var pending: Set<[ByteString]> = []
  }

  /// A use that finds so many patches pending is recorded by a later request.
  private static let pendingMax = 64

  private let state = Mutex(State())

  package func start(_ writer: @escaping Writer) { state.withLock { $0.writer = writer } }

  /// Returns whether the Secret records the use already.
  func note(_ token: StoredToken, at seconds: Int64) -> Bool {
    guard let patch = token.patch(recordingUseAt: seconds) else { return true }
    let name = [token.namespace, token.name]
    let writer = state.withLock { state -> Writer? in
      guard state.writer != nil, state.pending.count < Self.pendingMax,
        state.pending.insert(name).inserted
      else { return nil }
      return state.writer
    }
    writer?(token, patch) { self.state.withLock { _ = $0.pending.remove(name) } }
    return false
  }
}
