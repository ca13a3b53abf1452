internal import KeelsonDocuments
public import KeelsonPrimitives

/// The revocations of users, as kept in the store.
///
/// A user's certificates are revoked together by their `notBefore` time, so their serial numbers need not be known.
/// The same entry ends the tokens that the user has made (`TokenMakers`). An entry with the name of a group of service
/// accounts ends those of their tokens that name no maker.
public struct StoredRevocations: Hashable, Sendable {
  public static let key = Bytes("/keelson/kubernetes/revocations".utf8)
  public static let usersMax = 10_000

  /// The earliest accepted `notBefore` for each user, in seconds since 1970.
  private var notBefore: [ByteString: Int64] = [:]

  public init() {}

  /// Decodes the stored value; nil if it is malformed.
  public init?(_ stored: Bytes) {
    guard let users = (try? Value(json: stored))?["users"]?.object else { return nil }
    for user in users.members {
      guard case .integer(let cutoff) = user.value else { return nil }
      notBefore[user.name] = cutoff
    }
  }

  public var encoded: Bytes {
    let users = Value.Object(keepingLast: notBefore.map { .init($0, .integer($1)) })
    return Value.object(["users": .object(users)]).json
  }

  public var isEmpty: Bool { notBefore.isEmpty }

  /// Returns the earliest accepted `notBefore` for a user, or nil if none of the user's certificates were revoked.
  public func minNotBefore(of user: ByteString) -> Int64? { notBefore[user] }

  /// Whether these revoke every certificate that `other` revokes.
  public func include(_ other: StoredRevocations) -> Bool {
    other.notBefore.allSatisfy { user, cutoff in (notBefore[user] ?? .min) >= cutoff }
  }

  /// Adds the revocations of `other`, and returns the names whose cutoff has risen, in order.
  ///
  /// It can exceed `usersMax`, because no revocation may be lost.
  package mutating func merge(_ other: StoredRevocations) -> [ByteString] {
    let later = other.notBefore.filter { $0.value > notBefore[$0.key] ?? .min }
    notBefore.merge(later) { $1 }
    return later.keys.sorted()
  }

  private static let allAccounts: ByteString = "system:serviceaccounts"

  /// Returns the name of the entry for the service accounts of a namespace, or of all if it is empty.
  package static func name(ofAccountsIn namespace: ByteString) -> ByteString {
    namespace.isEmpty ? allAccounts : "\(allAccounts):\(namespace)"
  }

  package static func isForAccounts(_ name: ByteString) -> Bool {
    name == allAccounts || name.hasPrefix(allAccounts + ":")
  }

  func endsUnattributedTokens(in namespace: ByteString, issuedAt seconds: Int64) -> Bool {
    let cutoffs = [notBefore[Self.allAccounts], notBefore[Self.name(ofAccountsIn: namespace)]]
    return cutoffs.contains { $0 ?? .min >= seconds }
  }

  /// Revokes all of a user's certificates as of `now` (seconds since 1970). Returns false if `usersMax` is reached.
  public mutating func revoke(_ user: ByteString, at now: Int64) -> Bool {
    // Always advance the cutoff, so that certificates issued since the last revocation are covered too.
    let cutoff = max(now, (notBefore[user] ?? 0) + 1)
    if notBefore[user] == nil, notBefore.count >= Self.usersMax { return false }
    notBefore[user] = cutoff
    return true
  }
}
