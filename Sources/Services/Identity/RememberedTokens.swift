internal import Primitives
internal import Synchronization

/// What is known of tokens whose signatures were checked: that costs tens of microseconds, and clients send one token often.
public final class RememberedTokens<Finding: Sendable>: Sendable {
  private struct State {
    var findings: [String: Finding] = [:]
    /// Bytes of the tokens.
    var byteCount = 0
  }

  private let state = Mutex(State())

  /// Nothing is known yet.
  public init() {}

  /// What is known of a token; nil: nothing.
  public func finding(for token: String) -> Finding? { state.withLock { $0.findings[token] } }

  /// Keeps what was found out. At the bound all that is known is forgotten, and found out again.
  public func note(_ finding: Finding, for token: String) {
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

  /// Forgets all tokens.
  public func forgetAll() { state.withLock { $0 = State() } }
}
