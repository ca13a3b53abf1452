package import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The users whose revocation ends a service account token: the one who requested it, and the
/// makers of the token with which it was requested.
///
/// Each has the cutoff of the user's last revocation at that time, or zero. Every revocation raises
/// that cutoff, so no clocks are compared, and the store keeps nothing for each token.
package struct TokenMakers: Hashable, Sendable {
  /// The name of the claim, which kube-apiserver ignores.
  static let claim: ByteString = "keelson.dev/makers"
  /// The most users in a chain of tokens. A request that would add another is forbidden.
  static let countMax = 16

  private var cutoffs: [ByteString: Int64] = [:]

  package init() {}

  /// Returns nil if the claim is malformed.
  init?(_ claim: Value) {
    guard let members = claim.object?.members else { return nil }
    for member in members {
      guard case .integer(let cutoff) = member.value else { return nil }
      cutoffs[member.name] = cutoff
    }
  }

  /// Finds the makers of a new token.
  /// - Parameter requester: the user whom `sender` impersonates, or else the same.
  /// - Parameter credential: the claims of the sender's service account token, if it has one.
  package init(
    sender: UserInfo, requester: UserInfo, credential: ServiceAccountClaims?,
    _ revocations: StoredRevocations
  ) throws(APIError) {
    // A kubelet's tokens belong to its pods, which go on when the kubelet gets a new certificate.
    if sender.node != nil, requester.name == sender.name { return }

    cutoffs = credential?.makers.cutoffs ?? [:]
    var names = [sender.name, requester.name]
    // Whoever could create tokens in its namespace may hold a token that names no maker. A pod's
    // is left out, because operators hand out tokens that must outlive an administrator.
    if let credential, credential.makers.isEmpty, credential.pod == nil {
      names += ["", credential.namespace].map(StoredRevocations.name(ofAccountsIn:))
    }
    for name in names {
      cutoffs[name] = min(cutoffs[name] ?? .max, revocations.minNotBefore(of: name) ?? 0)
    }
    guard cutoffs.count <= Self.countMax else {
      throw APIError(
        403, "Forbidden",
        "the token would come from a chain of more than \(Self.countMax) users and service accounts"
      )
    }
  }

  var isEmpty: Bool { cutoffs.isEmpty }

  /// Whether one of the users was revoked before the token was made.
  package var followRevocation: Bool { cutoffs.values.contains { $0 != 0 } }

  var value: Value {
    .object(Value.Object(keepingLast: cutoffs.map { .init($0, .integer($1)) }))
  }

  /// Returns a user who has been revoked since the token was made.
  func revoked(by revocations: StoredRevocations) -> ByteString? {
    cutoffs.filter { revocations.minNotBefore(of: $0.key) ?? 0 > $0.value }.keys.min()
  }
}
