internal import Documents
public import Primitives

/// Whose client certificates count no longer, as the members keep it in the store.
///
/// A user's certificates are revoked all at once, by the time at which they begin: so nobody needs to have seen them.
public struct StoredRevocations: Hashable, Sendable {
  /// Where they lie.
  public static let key = Bytes("/keelson/kubernetes/revocations".utf8)
  /// Users that there may be.
  public static let usersMax = 10_000

  /// From when on a user's certificates have to begin to count, in seconds since 1970.
  private var notBefore: [String: Int64] = [:]

  /// No certificate is revoked.
  public init() {}

  /// Reads what lies in the store; nil if it is something else.
  public init?(_ stored: Bytes) {
    guard let users = (try? Value(json: stored))?["users"]?.object else { return nil }
    for user in users.members {
      guard case .integer(let cutoff) = user.value else { return nil }
      notBefore[user.name] = cutoff
    }
  }

  /// As they lie in the store.
  public var encoded: Bytes {
    var users = Value.Object()
    for (user, cutoff) in notBefore.sorted(by: { isOrdered($0.key, before: $1.key) }) {
      users[user] = .integer(cutoff)
    }
    return Value.object(["users": .object(users)]).json
  }

  /// When a user's certificates have to begin at the earliest; nil: none was revoked.
  public func minNotBefore(of user: String) -> Int64? { notBefore[user] }

  /// Whether these revoke every certificate that `other` revokes.
  public func include(_ other: StoredRevocations) -> Bool {
    other.notBefore.allSatisfy { user, cutoff in (notBefore[user] ?? .min) >= cutoff }
  }

  /// Revokes the certificates that a user has.
  /// - Parameter now: in seconds since 1970.
  /// - Returns: false if there is no room.
  public mutating func revoke(_ user: String, at now: Int64) -> Bool {
    // Whoever has got a new one since the last time loses that, too.
    let cutoff = max(now, (notBefore[user] ?? 0) + 1)
    if notBefore[user] == nil, notBefore.count >= Self.usersMax { return false }
    notBefore[user] = cutoff
    return true
  }
}
