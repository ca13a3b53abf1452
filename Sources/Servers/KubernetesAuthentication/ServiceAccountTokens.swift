internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonEnvironment
internal import KeelsonIdentity
internal import KeelsonKubernetesMetrics
internal import KeelsonKubernetesRuntime
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Authenticates service account tokens. The signature is verified once, and every request checks that the bound
/// objects still exist.
final class ServiceAccountTokens: Sendable {
  private struct Verified: Sendable {
    let claims: ServiceAccountClaims
    let keyDigest: ByteString
    /// The store keys of the objects that the token is bound to.
    let requiredKeys: [Bytes]
    var requester: UserInfo
    /// The mod revisions of the bound objects at the last successful validation. Empty before the first.
    var revisions: [Revision] = []
    /// The Unix time at which the cached validation expires, even if the bound objects do not change.
    var end = Int64.max
    /// The generation of the revocations that the token has last passed.
    var passedRevocations: UInt64?
  }

  private let rules: TokenRules
  private let keyring: TokenKeyring
  private let store: DecryptingStore
  private let revoked: RevokedCredentials
  private let metrics: AuthenticationMetrics
  private let clock = LinuxClock()
  private let verified = TokenVerificationCache<Verified>()
  let uses = TokenUseRecorder()

  /// How soon a use of a stored token is recorded again if its Secret does not show it.
  private static let retrySeconds: Int64 = 60

  init(
    _ rules: TokenRules, _ keyring: TokenKeyring, _ store: DecryptingStore,
    _ revoked: RevokedCredentials, _ metrics: AuthenticationMetrics
  ) {
    self.rules = rules
    self.keyring = keyring
    self.store = store
    self.revoked = revoked
    self.metrics = metrics
  }

  /// Returns whether the token's signature is cached as valid.
  func hasVerified(_ token: ByteString) -> Bool { verified.finding(for: token) != nil }

  /// Authenticates a token for `audiences`. Returns nil if the result must wait.
  /// - Parameter isFinalAttempt: whether a read barrier has passed and this thread may block on disk I/O. Otherwise a
  ///   rejection that depends on the store is not final.
  func review(_ text: ByteString, for audiences: [ByteString], isFinalAttempt: Bool) -> TokenResult?
  {
    do throws(APIError) {
      guard let keys = isFinalAttempt ? try keyring.refresh() : keyring.current else { return nil }
      if var cached = verified.finding(for: text),
        keys.contains(where: { $0.digest == cached.keyDigest })
      {
        return try review(text, &cached, for: audiences, isFinalAttempt: isFinalAttempt)
      }
      guard let token = JSONWebToken(Bytes(text.utf8), bytesMax: KubernetesLimits.bearerTokenBytes)
      else {
        return .unauthenticated(nil)
      }
      let named = keys.filter { token.keyID ?? "" == "" || $0.id == token.keyID }
      if named.isEmpty {
        return isFinalAttempt ? .unauthenticated("invalid signature, no keys found") : nil
      }
      guard let key = named.first(where: { $0.hasSigned(token) }) else {
        return .unauthenticated("invalid signature")
      }
      guard let claims = ServiceAccountClaims(token.claims), rules.accepts(issuer: claims.issuer)
      else { return .unauthenticated("service account token claims could not be validated") }
      var new = Verified(
        claims: claims, keyDigest: key.digest, requiredKeys: claims.requiredKeys,
        requester: claims.requester)
      return try review(text, &new, for: audiences, isFinalAttempt: isFinalAttempt)
    } catch {
      return .unauthenticated(error.message)
    }
  }

  private func review(
    _ text: ByteString, _ cached: inout Verified, for audiences: [ByteString], isFinalAttempt: Bool
  ) throws(APIError) -> TokenResult? {
    let claims = cached.claims
    let shared = (claims.isStored ? rules.audiences : claims.audiences)
      .filter { audiences.contains($0) }
    guard !shared.isEmpty else {
      return .unauthenticated(
        "token audiences \(Self.list(claims.audiences)) is invalid for the target audiences "
          + Self.list(audiences))
    }
    let now = clock.wallTime().seconds
    if let errorMessage = claims.errorMessage(at: now) { return .unauthenticated(errorMessage) }
    let records = cached.requiredKeys.map { store.raw.get($0, in: 0..<$0.count).record }
    let revisions = records.map { $0?.revision.main ?? .zero }
    // It is read before the revocations, so that the next request notices a concurrent one.
    let generation = revoked.generation
    if revisions != cached.revisions || now > cached.end || generation != cached.passedRevocations {
      if let errorMessage = claims.errorMessage(after: revoked.revocations) {
        return .unauthenticated(errorMessage)
      }
      cached.passedRevocations = generation

      var found: [StoredRecord?] = []
      for (key, record) in zip(cached.requiredKeys, records) {
        let resident = record.flatMap(store.resident)
        let needsRead = record != nil && resident == nil
        if needsRead, !isFinalAttempt { return nil }
        found.append(needsRead ? try store.readRecord(key) : resident.map(StoredRecord.init))
      }
      cached.end = .max
      if claims.isStored { noteUse(of: text, &cached, found, at: now) }
      if let errorMessage = claims.errorMessage(of: text, about: found, at: now, end: &cached.end) {
        return isFinalAttempt ? .unauthenticated(errorMessage) : nil
      }
      cached.revisions = found.map { $0?.modRevision ?? .zero }
      verified.note(cached, for: text)
    }
    if let renewal = claims.renewal { metrics.noteRenewable(isStale: now > renewal) }
    return .user(cached.requester, audiences: shared)
  }

  /// Records the use of a token from a Secret, also of an invalidated one.
  /// - Parameter records: the ServiceAccount and the Secret.
  private func noteUse(
    of text: ByteString, _ cached: inout Verified, _ records: [StoredRecord?], at now: Int64
  ) {
    guard records.count > 1, let account = records[0],
      let secret = records[1].flatMap(StoredToken.init), secret.holds(text)
    else { return }

    cached.requester.hasGeneratedToken = secret.isGenerated(for: account)
    let lastSecondOfDay = now - now % 86_400 + 86_399
    cached.end = uses.note(secret, at: now) ? lastSecondOfDay : now + Self.retrySeconds
  }

  private static func list(_ audiences: [ByteString]) -> ByteString {
    "[" + audiences.map { "\"\($0)\"" }.joined(separator: " ") + "]"
  }
}
