internal import KeelsonMember
internal import KeelsonPrimitives

/// Logs why credentials were rejected, with a rate limit. It never logs the credentials themselves.
final class AuthenticationFailureLog: Sendable {
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()

  init(_ log: @escaping @Sendable (MemberNotice) -> Void) { self.log = log }

  /// Logs that the client at `address` presented an invalid `credential`, such as `a bearer token`.
  func note(_ credential: ByteString, _ reason: ByteString, from address: ByteString) {
    guard let suppressed = allowance.take() else { return }
    var details = [
      MemberNotice.Detail("reason", reason), MemberNotice.Detail("client", address),
    ]
    if suppressed > 0 { details.append(.init("others", "\(suppressed)")) }
    log(MemberNotice(.warning, "\(credential) is refused", details))
  }
}
