public import KeelsonPrimitives
internal import Synchronization

/// A cache of token verification results. Verifying a signature takes tens of microseconds, and clients reuse their
/// tokens.
public final class TokenVerificationCache<Finding: Sendable>: Sendable {
  private struct State {
    var findings: [ByteString: Finding] = [:]
    var byteCount = 0
  }

  private let state = Mutex(State())

  public init() {}

  public func finding(for token: ByteString) -> Finding? { state.withLock { $0.findings[token] } }

  /// Caches a result. A full cache is emptied first.
  public func note(_ finding: Finding, for token: ByteString) {
    let byteCount = token.utf8.count
    state.withLock { state in
      if state.findings[token] == nil {
        if state.findings.count >= IdentityLimits.verifiedTokens
          || state.byteCount + byteCount > IdentityLimits.verifiedTokenBytes
        {
          state = State()
        }
        state.byteCount += byteCount
      }
      state.findings[token] = finding
    }
  }

  public func forgetAll() { state.withLock { $0 = State() } }
}
