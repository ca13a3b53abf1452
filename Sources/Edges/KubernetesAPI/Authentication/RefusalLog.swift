internal import Member

/// Tells the log why proofs are refused, and never what they are: a line for each, unless they are too many.
final class RefusalLog: Sendable {
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()

  init(_ log: @escaping @Sendable (MemberNotice) -> Void) { self.log = log }

  /// Takes note of a refusal.
  /// - Parameter proof: what is refused, such as `a bearer token`.
  /// - Parameter address: where the request came from.
  func note(_ proof: String, _ reason: String, from address: String) {
    guard let untold = allowance.take() else { return }
    var details = [
      MemberNotice.Detail("reason", reason), MemberNotice.Detail("client", address),
    ]
    if untold > 0 { details.append(.init("others", "\(untold)")) }
    log(MemberNotice(.warning, "\(proof) is refused", details))
  }
}
