package import KeelsonKubernetesRuntime
package import KeelsonMember
package import KeelsonPrimitives

/// Logs requests that exceed a latency threshold, with a breakdown of their time. Rate-limited.
package final class SlowRequestLog: Sendable {
  package struct Request {
    /// The `verb` label of the request metrics.
    package var verb: ByteString
    /// The resource with its subresource. Empty for a non-resource request.
    package var resource: ByteString
    /// The path with the query.
    package var target: ByteString
    package var user: ByteString
    package var remoteAddress: ByteString

    package init(
      verb: ByteString, resource: ByteString, target: ByteString, user: ByteString,
      remoteAddress: ByteString
    ) {
      self.verb = verb
      self.resource = resource
      self.target = target
      self.user = user
      self.remoteAddress = remoteAddress
    }

  }

  package let nanosecondsMax: Int64
  private let log: @Sendable (MemberNotice) -> Void
  private let allowance = LogRateLimiter()
  /// A blocked loop makes many requests slow, whose lines must not crowd out that of the cause.
  private let blockedLoopAllowance = LogRateLimiter()

  /// The maximum number of bytes logged of a client-supplied string.
  private static let textMax = 256

  package init(nanosecondsMax: Int64, _ log: @escaping @Sendable (MemberNotice) -> Void) {
    self.nanosecondsMax = nanosecondsMax
    self.log = log
  }

  /// Returns whether a request was slow. The time that the client took to read the response does not count.
  package func includes(nanoseconds: Int64, _ times: RequestTimes) -> Bool {
    nanoseconds - times[.client] > nanosecondsMax
  }

  package func note(_ request: Request, nanoseconds: Int64, _ times: RequestTimes) {
    guard let suppressed = allowance.take() else { return }
    var details = Self.details(of: request, nanoseconds: nanoseconds)
    var parts = RequestTimes.Part.allCases.map { ("\($0)", times[$0]) }
    // The time that was not spent waiting went into decoding, validation and encoding.
    parts.append(("work", nanoseconds - parts.reduce(0) { $0 + $1.1 }))
    for (name, time) in parts where time >= 1_000_000 {
      details.append(.init("\(name)-ms", "\(time / 1_000_000)"))
    }
    if let longest = parts.max(by: { $0.1 < $1.1 }) { details.append(.init("longest", longest.0)) }
    if suppressed > 0 { details.append(.init("others", "\(suppressed)")) }
    log(MemberNotice(.warning, "a request took long", details))
  }

  package func noteBlockedLoop(by request: Request, nanoseconds: Int64) {
    guard blockedLoopAllowance.take() != nil else { return }
    let details = Self.details(of: request, nanoseconds: nanoseconds)
    log(MemberNotice(.warning, "a request blocked its event loop", details))
  }

  private static func details(of request: Request, nanoseconds: Int64) -> [MemberNotice.Detail] {
    var details = [
      MemberNotice.Detail("verb", request.verb), .init("request", quoted(request.target)),
      .init("user", quoted(request.user)), .init("remote", request.remoteAddress),
      .init("took-ms", "\(nanoseconds / 1_000_000)"),
    ]
    if !request.resource.isEmpty { details.append(.init("resource", request.resource)) }
    return details
  }

  /// Quotes, escapes and truncates a client-supplied string.
  private static func quoted(_ text: ByteString) -> ByteString {
    if text.utf8.count <= textMax { return ByteString(text.debugDescription) }
    return ByteString(ByteString(decoding: text.utf8.prefix(textMax)).debugDescription) + "…"
  }
}
