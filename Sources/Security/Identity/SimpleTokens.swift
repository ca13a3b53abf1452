public import KeelsonAccess
public import KeelsonEnvironment
public import KeelsonPrimitives
internal import Synchronization

/// This member's simple tokens. Each use of a token resets its TTL.
public final class SimpleTokens: Sendable {
  private struct Entry {
    var user: AccessName
    var end: MonotonicTime
  }

  private let entries = Mutex<[Bytes: Entry]>([:])
  private let lifetime: Duration
  private let clock: any Clock
  private let maxCount: Int

  /// Creates a token store whose tokens expire `lifetime` after their last use (`--auth-token-ttl`).
  public init(
    lifetime: Duration, clock: any Clock, maxCount: Int = IdentityLimits.simpleTokens
  ) {
    self.lifetime = lifetime
    self.clock = clock
    self.maxCount = maxCount
  }

  /// The number of tokens, including expired ones that have not been removed yet.
  public var count: Int { entries.withLock { $0.count } }

  /// Adds a token for a user. At the token limit, evicts expired tokens, and then the one that expires first.
  public func assign(_ token: Bytes, to user: AccessName) {
    let now = clock.now()
    entries.withLock { entries in
      if entries.count >= maxCount {
        entries = entries.filter { $0.value.end > now }
        if entries.count >= maxCount, let first = entries.min(by: { $0.value.end < $1.value.end }) {
          entries[first.key] = nil
        }
      }
      entries[token] = Entry(user: user, end: now + lifetime)
    }
  }

  /// Returns a token's user and resets its TTL; nil if it is unknown or expired. Cost: a lock and a lookup.
  public func user(of token: Bytes) -> AccessName? {
    let now = clock.now()
    return entries.withLock { entries in
      guard let index = entries.index(forKey: token) else { return nil }
      guard entries.values[index].end > now else {
        entries.remove(at: index)
        return nil
      }
      entries.values[index].end = now + lifetime
      return entries.values[index].user
    }
  }

  public func void(_ user: AccessName) {
    entries.withLock { $0 = $0.filter { $0.value.user != user } }
  }

  public func invalidateAll() { entries.withLock { $0.removeAll() } }
}
