internal import KeelsonAccess
internal import Synchronization

/// Records which users' tokens were invalidated and when, so that running calls authorized by them can be ended. The
/// mere expiry of a token does not end a running call.
final class InvalidatedTokens: Sendable {
  private struct State {
    /// The sequence number of the last invalidation of all tokens.
    var ofAll: UInt64 = 0
    var ofUser: [AccessName: UInt64] = [:]
  }

  private let state = Mutex(State())
  private let number = Atomic<UInt64>(0)
  /// The maximum number of tracked users. Beyond it, the oldest entry is treated as an invalidation of all tokens, so
  /// calls not rechecked since then must authenticate again.
  private static let usersMax = 10_000

  /// The number of token invalidations so far. Cost: one atomic load.
  var count: UInt64 { number.load(ordering: .acquiring) }

  /// Records that the tokens of one user, or of all users, were invalidated.
  func note(_ void: AccessOutcome.VoidTokens) {
    state.withLock { state in
      let count = number.load(ordering: .relaxed) + 1
      switch void {
      case .none: return
      case .all:
        state.ofAll = count
        state.ofUser = [:]
      case .of(let user):
        if state.ofUser.count >= Self.usersMax,
          let oldest = state.ofUser.min(by: { $0.value < $1.value })
        {
          state.ofAll = oldest.value
          state.ofUser[oldest.key] = nil
        }
        state.ofUser[user] = count
      }
      number.store(count, ordering: .releasing)
    }
  }

  /// Returns whether a user's tokens were invalidated after the first `count` invalidations.
  func includes(tokensOf user: AccessName, since count: UInt64) -> Bool {
    state.withLock { $0.ofAll > count || $0.ofUser[user, default: 0] > count }
  }
}
