internal import Member

/// Tells the log why proofs are refused, and never what they are: a line for each, unless they are too many.
final class AuthenticationFailureLog: Sendable {
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()

  init(_ log: @escaping @Sendable (MemberNotice) -> Void) { self.log = log }

  /// Takes note of a refusal.
  /// - Parameter credential: what is refused, such as `a bearer token`.
  /// - Parameter address: where the request came from.
  func note(_ credential: String, _ reason: String, from address: String) {
    guard let suppressed = allowance.take() else { return }
    var details = [
      MemberNotice.Detail("reason", reason), MemberNotice.Detail("client", address),
    ]
    if suppressed > 0 { details.append(.init("others", "\(suppressed)")) }
    log(MemberNotice(.warning, "\(credential) is refused", details))
  }
}
